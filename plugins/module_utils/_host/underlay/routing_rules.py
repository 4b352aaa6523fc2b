# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IPv4 policy routing rules. With non-default rules, the main table alone does not determine the route."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, subsystem
from ..parsing.lines import each_line
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section
from .routes import Route, parse_ip_route, usable_routes


class Rule(TypedDict):
    """One rule. None means any."""

    priority: Annotated[int, "Its priority; the lowest is evaluated first."]
    inverted: Annotated[bool, "The match is inverted."]
    source: Annotated[str | None, "Source network; null: any."]
    destination: Annotated[str | None, "Destination network; null: any."]
    in_link: Annotated[str | None, "Incoming interface; null: any."]
    out_link: Annotated[str | None, "Interface that the packet's socket is bound to; null: any."]
    mark: Annotated[str | None, "Packet mark and mask; null: any."]
    action: Annotated[str, "lookup, blackhole, unreachable, prohibit, goto or nop."]
    table: Annotated[str | None, "Name or number of the table, for lookup."]
    other: Annotated[list[str], "Any other matches."]


class RoutingRule(Rule):
    usual: Annotated[bool, "It is one of the three default rules."]
    routes: Annotated[list[Route] | None, "Routes in its table; null for the default tables or if not reported."]


_COMMAND = "underlay.ip_route"


# Priority and table.
_DEFAULT_RULES = ((0, "local"), (32766, "main"), (32767, "default"))
_SELECTORS = ("inverted", "source", "destination", "in_link", "out_link", "mark", "other")
_PRIORITY = re.compile(r"([0-9]{1,10}):")
_ACTIONS = ("blackhole", "unreachable", "prohibit", "nop")
_FIELDS = {"from": "source", "to": "destination", "iif": "in_link", "dev": "in_link", "oif": "out_link", "fwmark": "mark"}
_OTHERS = frozenset(
    "tos dsfield dscp flowlabel uidrange ipproto sport dport suppress_prefixlength suppress_ifgroup protocol proto"
    " tun_id realms map-to".split()
)
_FLAGS = ("l3mdev", "[detached]", "masquerade")


def parse_ip_rule(text: str) -> Parsed[list[Rule]]:
    """Policy routing rules from `ip rule show`.

    0:      from all lookup local
    1000:   from 10.20.0.15 fwmark 0x10/0xff iif eth1 lookup 100
    32766:  from all lookup main

    Returns the rules in the tool's order, which is that of their priority.
    """
    return each_line(text, _rule)


def _rule(line: str) -> Rule | None:
    words = iter(line.split())
    priority = _PRIORITY.fullmatch(next(words))
    if priority is None:
        return None
    rule: Rule = {**blank(Rule), "priority": int(priority.group(1)), "inverted": False, "action": "", "other": []}
    for word in words:
        if word == "not":
            rule["inverted"] = True
        elif word in _ACTIONS:
            rule["action"] = word
        elif word == "[unresolved]":
            rule["other"].append("unresolved")
        elif word in _FLAGS:
            rule["other"].append(word)
        elif not _set_option(rule, word, next(words, None)):
            return None
    rule["other"].sort()
    return rule if rule["action"] else None


def _set_option(rule: Rule, keyword: str, value: str | None) -> bool:
    """Apply a keyword that takes a value. Returns False if the keyword is not known or the value is missing."""
    if value is None:
        return False
    if keyword in _FIELDS:
        rule[_FIELDS[keyword]] = None if value == "all" else value  # type: ignore[literal-required]
    elif keyword in ("lookup", "table"):
        rule["action"] = "lookup"
        rule["table"] = value
    elif keyword == "goto":
        rule["action"] = "goto"
        rule["other"].append(f"goto {value}")
    elif keyword in _OTHERS:
        rule["other"].append(f"{keyword} {value}")
    else:
        return False
    return True


@subsystem("routing_rules", [_COMMAND])
def build(evidence: Evidence) -> list[RoutingRule]:
    """The rules, each with the routes of the table that it looks up."""
    listings = evidence.sections(_COMMAND)
    rules = evidence.parse_section_if_any(_COMMAND, listings.get("rules"), parse_ip_rule)
    if rules is None:
        raise Missing(f"{_COMMAND} does not list the rules")
    routing_rules = []
    for rule in rules:
        table = listings.get(f"table {rule['table']}")
        routing_rules.append(RoutingRule(**rule, usual=_is_default(rule), routes=_routes(evidence, table)))
    return routing_rules


def _routes(evidence: Evidence, table: Section | None) -> list[Route] | None:
    """The routes of a table; None if it was not listed or not understood."""
    routes = evidence.parse_section(_COMMAND, table, parse_ip_route)
    return None if routes is None else usable_routes(routes)


def _is_default(rule: Rule) -> bool:
    """Whether this is one of the three default rules."""
    matches_all_packets = not any(map(rule.get, _SELECTORS))
    return matches_all_packets and rule["action"] == "lookup" and (rule["priority"], rule["table"]) in _DEFAULT_RULES
