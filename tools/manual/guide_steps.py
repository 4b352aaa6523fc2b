"""The index of MidoNet's Troubleshooting Guide: a command for each step, and the checks that automate it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from generate_role_docs import load_yaml

from .checks import link, roles

STEPS = Path(__file__).with_suffix(".yml")
_INTRODUCTION = """\
# MidoNet's Troubleshooting Guide

The guide describes manual checks. These are its steps, in our numbering. Each has a command that shows the same on all hosts, and the
checks that automate it. `troubleshoot` runs them all.

Add `-i INVENTORY` to each command. Replace `HOST` with a host of the inventory, `VM` and `OTHER_VM` with [names of VMs](names.md), and
`VM_ADDRESS` and `PORT_UUID` with a VM's address and port. [Filters](../tasks/one-question.md#parse-a-commands-output) parse the output
of the guide's own commands."""


def index() -> Iterator[str]:
    """Yield a section for each part of the guide. Exit if a check names an unknown step."""
    yield _INTRODUCTION
    links = _links_by_step()
    for part, steps in load_yaml(STEPS).items():
        yield f"## {part}"
        for number, step in steps.items():
            yield f"**{number}: {step['step']}**"
            yield f"```sh\n{step['command']}\n```" if "command" in step else f"No command. {step['why_none']}"
            covered_by = links.pop(number, [])
            if "also" in step:
                covered_by.append(step["also"])
            if covered_by:
                yield f"Covered by: {', '.join(covered_by)}"
    if links:
        raise SystemExit(f"checks name steps that the guide lacks: {dict(links)}")


def _links_by_step() -> dict[str, list[str]]:
    links = defaultdict(list)
    for role in roles():
        for check in role.checks:
            for number in check.get("guide", ()):
                links[number].append(link(check["id"]))
    return links
