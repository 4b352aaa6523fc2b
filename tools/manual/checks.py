"""The reference of checks, and the steps of MidoNet's Troubleshooting Guide that they cover."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from generate_role_docs import Role, Threshold, load_role, load_yaml
from generated import ROOT

from .markup import table

_CONDITIONS = {"where": "Applies if", "skip_when": "Skipped if", "fails_when": "Fails if", "warns_when": "Warns if", "info_when": "Info if"}


@cache
def roles() -> list[Role]:
    """Load the roles that have checks."""
    return [load_role(path.parent) for path in sorted(ROOT.glob("roles/*/checks.yml"))]


def sections() -> Iterator[str]:
    """Yield the Markdown blocks of a section for each check, headed by its ID."""
    for role in roles():
        yield f"## Role {role.name}"
        for check in role.checks:
            yield f"(check-{check['id']})=\n### {check['id']}"
            yield check["asserts"]
            yield "\n".join(_details(check))
            if thresholds := _thresholds(check):
                rows = [(f"`{one.name}`", f"`{one.default}`", one.describes) for one in thresholds]
                yield table(("threshold", "default", "meaning"), rows)


def _details(check: dict[str, Any]) -> Iterator[str]:
    for key, label in _CONDITIONS.items():
        if key in check:
            yield f"- **{label}** `{_one_line(check[key])}`"
    if "fails_when_all" in check:
        yield f"- **Fails if** {_to_markdown(check['fails_when_all']['means'])}"
    effects = {effect for edge in check.get("explains", ()) for effect in edge.get("checks", ())}
    if effects:
        yield "- **Can explain** " + ", ".join(map(_link, sorted(effects)))
    remedy = check.get("remedy")
    by_status = remedy if isinstance(remedy, dict) else {"": remedy}
    for status, variants in by_status.items():
        label = f"Fix ({status})" if status else "Fix"
        if isinstance(variants, list):
            yield f"- **{label}**, the first that applies:"
            yield from (f"  - {_variant(variant)}" for variant in variants)
        elif variants:
            yield f"- **{label}:** {_to_markdown(variants)}"


def _variant(variant: str | dict[str, str]) -> str:
    if isinstance(variant, str):
        return _to_markdown(variant)
    return f"If `{_one_line(variant['when'])}`: {_to_markdown(variant['text'])}"


def _to_markdown(template: str) -> str:
    """Convert a check's text to Markdown, escaping all markup outside backticks."""
    text = _one_line(template)
    if re.fullmatch(r"\{[\w.:]+\}\.?", text):
        return "The report gives one for the case at hand."
    pieces = text.split("`")
    pieces[::2] = [re.sub(r"[*_<\[{]", r"\\\g<0>", piece) for piece in pieces[::2]]
    return "`".join(pieces)


def _thresholds(check: dict[str, Any]) -> list[Threshold]:
    words = set(re.findall(r"\w+", str(check)))
    return [threshold for role in roles() for threshold in role.thresholds if threshold.name in words]


def _one_line(value: object) -> str:
    return " ".join(str(value).split())


def _link(check_id: str) -> str:
    return f"{{ref}}`check-{check_id}`"


def guide_steps() -> Iterator[str]:
    """Yield a table for each part of the guide. Exit if a step is not covered, or a check names an unknown step."""
    links = _links_by_step()
    for part, steps in load_yaml(Path(__file__).with_name("guide_steps.yml")).items():
        rows = []
        for number, step in steps.items():
            covered_by = links.pop(number, [])
            if "also" in step:
                covered_by.append(step["also"])
            if not covered_by:
                raise SystemExit(f"nothing covers step {number} of the guide")
            rows.append((number, step["step"], ", ".join(covered_by)))
        yield f"## {part}"
        yield table(("number", "step", "covered by"), rows)
    if links:
        raise SystemExit(f"checks name steps that the guide lacks: {dict(links)}")


def _links_by_step() -> dict[str, list[str]]:
    links = defaultdict(list)
    for role in roles():
        for check in role.checks:
            for number in check.get("guide", ()):
                links[number].append(_link(check["id"]))
    return links
