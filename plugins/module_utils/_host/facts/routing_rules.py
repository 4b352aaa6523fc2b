# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IPv4 policy routing rules. With non-default rules, the main table alone does not determine the route."""

from __future__ import annotations

from typing import Any, Dict, List, Optional, Tuple

from ..annotated import Annotated
from ..parsers import ip_route, ip_rule
from ..parsers._sections import Section
from . import _parts, _shared, routes
from ._context import Evidence, Missing


class RoutingRule(ip_rule.Rule):
    usual: Annotated[bool, "It is one of the three default rules."]
    routes: Annotated[list[routes.Route] | None, "Routes in its table; null for the default tables or if not reported."]


ITEMS: Tuple[str, ...] = ("underlay.ip_route",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.ip_route"
_USUAL = ((0, "local"), (32766, "main"), (32767, "default"))


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per rule."""
    parts = _parts.parts(evidence, _ITEM)
    found = _parts.read(evidence, _ITEM, parts.get("rules"), _shared.parse_ip_rule)
    if found is None:
        raise Missing(f"{_ITEM} does not list the rules")
    return [{**rule, "usual": _is_usual(rule), "routes": _routes(evidence, parts.get(f"table {rule['table']}"))} for rule in found]


def _routes(evidence: Evidence, part: Optional[Section]) -> Optional[List[Dict[str, Any]]]:
    """The routes of a table; none when it is empty."""
    if part is None:
        return None
    found = _parts.read(evidence, _ITEM, part, ip_route.parse)
    return routes.usable(found) if found is not None else None if part.text.strip() else []


def _is_usual(rule: ip_rule.Rule) -> bool:
    """Whether this is one of the three default rules."""
    matches = any(map(rule.get, ("inverted", "source", "destination", "in_link", "out_link", "mark", "other")))
    return not matches and rule["action"] == "lookup" and (rule["priority"], rule["table"]) in _USUAL
