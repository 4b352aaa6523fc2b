"""The reference of checks."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from functools import cache
from itertools import groupby

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    collection_checks,
    collection_edges,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.layers import ROLES
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import Check
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.list_checks import screen
from generate_role_docs import Role, load_role
from generated import ROOT

from .markup import menu, table

_INTRODUCTION = """\
# Checks

Each check links to its fix, thresholds and conditions. You can also [list and run checks in the terminal](../tasks/checks.md).

In the site that `make docs` builds, a check's address is `reference/checks.html#ID`. Reports link to it if the environment variable
`MIDONET_MANUAL_URL` gives the address of your copy of that site."""


@cache
def roles() -> list[Role]:
    """Load the roles, lowest layer first."""
    return [load_role(ROOT / "roles" / name) for name in ROLES]


def index() -> Iterator[str]:
    """Yield a table of checks for each role. A row has its check's ID as an anchor, which static/checks.js follows."""
    yield _INTRODUCTION
    yield "Roles: " + ", ".join(f"[{role.name}](checks/{role.name}.md)" for role in roles())
    for role in roles():
        rows = [
            (f'<span id="{check.id}"></span>{link(check.id)}', screen.severity(check), _to_markdown(check.assertion))
            for check in _checks_of(role)
        ]
        yield f"## Role {role.name}"
        yield table(("check", "severity", "passes when"), rows)


def role_menu() -> str:
    """Render the site's menu of the roles' pages."""
    return menu(f"checks/{role.name}" for role in roles())


def pages() -> dict[str, Iterable[str]]:
    """Return the blocks of each role's page, by its path below docs/reference."""
    return {f"checks/{role.name}.md": _page(role) for role in roles()}


def _page(role: Role) -> Iterator[str]:
    yield f"# Checks: {role.name}"
    yield f"{role.describes} Names in braces stand for a finding's values."
    for check in _checks_of(role):
        yield from section(check)


def _checks_of(role: Role) -> list[Check]:
    return sorted((check for check in collection_checks() if check.role == role.name), key=lambda check: check.id)


def section(check: Check) -> Iterator[str]:
    """Yield the Markdown blocks of one check: the prose first, and then its expressions, folded."""
    yield f"## {check.id}"
    yield f"{_to_markdown(check.assertion)} Highest severity: **{screen.severity(check)}**."
    yield _fixes(check)
    yield from _thresholds(check)
    yield "<details><summary>Proof, conditions and symptoms</summary>"
    yield "\n".join(_details(check))
    yield "</details>"


def _fixes(check: Check) -> str:
    texts = [(f"On *{fix.status}*: " if fix.status else "") + _to_markdown(fix.text) for fix in screen.fixes(check)]
    if len(texts) > 1:
        return "**Fix**, depending on the case:\n" + "".join(f"\n{number}. {text}" for number, text in enumerate(texts, 1))
    return f"**Fix:** {texts[0]}" if texts else ""


def _thresholds(check: Check) -> Iterator[str]:
    """Yield a paragraph for each threshold, or for several that share a description."""
    names = screen.thresholds(check)
    thresholds = (one for role in roles() for one in role.thresholds if one.name in names)
    for description, group in groupby(thresholds, lambda one: one.describes):
        defaults = ", ".join(f"`{one.name}` = `{one.default}`" for one in group)
        yield f"**Threshold:** {defaults}. {description}"


def _details(check: Check) -> Iterator[str]:
    yield f"- **Proof** `{screen.proof(check)}`"
    for label, expression in screen.conditions(check):
        yield f"- **{label.capitalize()}** `{expression}`"
    for number, fix in enumerate(screen.fixes(check), 1):
        if fix.condition:
            yield f"- **Fix {number} applies if** `{fix.condition}`"
    effects = {edge.effect for edge in collection_edges() if edge.cause == check.id}
    if effects:
        yield "- **Can explain** " + ", ".join(link(effect, folder="") for effect in sorted(effects))


def _to_markdown(text: str) -> str:
    """Convert a check's text to one line of Markdown, escaping all markup outside backticks."""
    pieces = " ".join(text.split()).split("`")
    pieces[::2] = [re.sub(r"[*_<\[{]", r"\\\g<0>", piece) for piece in pieces[::2]]
    return "`".join(pieces)


def link(check_id: str, folder: str = "checks/") -> str:
    """Return a link to a check's section. Markdown leaves the dots out of a heading's anchor."""
    [role] = (check.role for check in collection_checks() if check.id == check_id)
    return f"[{check_id}]({folder}{role}.md#{check_id.replace('.', '')})"
