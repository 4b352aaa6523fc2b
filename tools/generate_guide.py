#!/usr/bin/env python3
"""Write docs/reference/guide.md: the steps of MidoNet's Troubleshooting Guide, each with the checks whose `guide` names it."""

from __future__ import annotations

from collections import defaultdict

import yaml
from generated import ROOT, update

HEAD = """# The Troubleshooting Guide, step by step

<!-- Written by `make generate`. -->

MidoNet's Troubleshooting Guide has operators check a cloud by hand, from the bottom to the top. This page lists its steps with the checks
and playbooks that do each for you. The numbers are ours. Every role's README describes its checks.
"""


def checks_by_step() -> dict[str, list[str]]:
    """The IDs of the checks that name each step."""
    checks = defaultdict(list)
    for path in sorted(ROOT.glob("roles/*/checks.yml")):
        for check in yaml.safe_load(path.read_text("utf-8"))["checks"]:
            for number in check.get("guide", ()):
                checks[number].append(check["id"])
    return checks


def page() -> str:
    """The whole page. Exits if a step is not covered, or a check names a step that does not exist."""
    checks = checks_by_step()
    lines = [HEAD]
    for part, steps in yaml.safe_load((ROOT / "tools/guide_steps.yml").read_text("utf-8")).items():
        lines += [f"## {part}", "", "| | step | covered by |", "| --- | --- | --- |"]
        for number, step in steps.items():
            covered_by = [f"`{check_id}`" for check_id in checks.pop(number, ())]
            if "also" in step:
                covered_by.append(step["also"])
            if not covered_by:
                raise SystemExit(f"nothing covers step {number} of the guide")
            lines.append(f"| {number} | {step['step']} | {', '.join(covered_by)} |")
        lines.append("")
    if checks:
        raise SystemExit(f"checks name steps that the guide lacks: {dict(checks)}")
    return "\n".join(lines)


if __name__ == "__main__":
    raise SystemExit(update({ROOT / "docs/reference/guide.md": page()}))
