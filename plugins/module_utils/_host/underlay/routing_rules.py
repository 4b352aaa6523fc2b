# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IPv4 policy routing rules. With non-default rules, the main table alone does not determine the route."""

from __future__ import annotations

from ..annotated import Annotated
from ..evidence import Evidence, Missing, subsystem
from ..parsing.sections import Section
from . import ip_route, ip_rule
from .routes import Route, usable_routes


class RoutingRule(ip_rule.Rule):
    usual: Annotated[bool, "It is one of the three default rules."]
    routes: Annotated[list[Route] | None, "Routes in its table; null for the default tables or if not reported."]


_COMMAND = "underlay.ip_route"


# Priority and table.
_DEFAULT_RULES = ((0, "local"), (32766, "main"), (32767, "default"))
_SELECTORS = ("inverted", "source", "destination", "in_link", "out_link", "mark", "other")


@subsystem("routing_rules", [_COMMAND])
def build(evidence: Evidence) -> list[RoutingRule]:
    """The rules, each with the routes of the table that it looks up."""
    listings = evidence.sections(_COMMAND)
    rules = evidence.parse_section_if_any(_COMMAND, listings.get("rules"), ip_rule.parse)
    if rules is None:
        raise Missing(f"{_COMMAND} does not list the rules")
    routing_rules = []
    for rule in rules:
        table = listings.get(f"table {rule['table']}")
        routing_rules.append(RoutingRule(**rule, usual=_is_default(rule), routes=_routes(evidence, table)))
    return routing_rules


def _routes(evidence: Evidence, table: Section | None) -> list[Route] | None:
    """The routes of a table; None if it was not listed or not understood."""
    if table is None:
        return None
    if not table.text.strip():
        return []
    routes = evidence.parse_section(_COMMAND, table, ip_route.parse)
    return None if routes is None else usable_routes(routes)


def _is_default(rule: ip_rule.Rule) -> bool:
    """Whether this is one of the three default rules."""
    matches_all_packets = not any(map(rule.get, _SELECTORS))
    return matches_all_packets and rule["action"] == "lookup" and (rule["priority"], rule["table"]) in _DEFAULT_RULES
