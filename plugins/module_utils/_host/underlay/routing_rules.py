# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the IPv4 policy routing rules. With non-default rules, the main table alone does not determine a packet's route."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, subsystem
from ..parsing.lines import each_line
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section
from .routes import Route, route_parser, usable_routes


class Rule(TypedDict):
    """One policy routing rule. A selector that is None matches any packet."""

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
    """A policy routing rule with the routes of its table."""

    usual: Annotated[bool, "It is one of the three default rules."]
    routes: Annotated[list[Route] | None, "Routes in its table, without the kernel's own local ones; null for main or if not reported."]
    local_destinations: Annotated[list[str] | None, "For the table local, the addresses and networks that it delivers to the host itself."]


_COMMAND = "underlay.ip_route"


# The (priority, table) of the kernel's default rules.
_DEFAULT_RULES = ((0, "local"), (32766, "main"), (32767, "default"))
_SELECTORS = ("inverted", "source", "destination", "in_link", "out_link", "mark", "other")
_PRIORITY = re.compile(r"([0-9]{1,10}):")
_ACTIONS = ("blackhole", "unreachable", "prohibit", "nop")
_FIELDS = {"from": "source", "to": "destination", "iif": "in_link", "dev": "in_link", "oif": "out_link", "fwmark": "mark"}
_OTHER_KEYWORDS = frozenset(
    "tos dsfield dscp flowlabel uidrange ipproto sport dport suppress_prefixlength suppress_ifgroup protocol proto"
    " tun_id realms map-to".split()
)
_FLAGS = ("l3mdev", "[detached]", "masquerade")


def parse_ip_rule(text: str) -> Parsed[list[Rule]]:
    """Parse `ip rule show` into a list of rules in the order printed, which is by priority.

    Example input:
        0:      from all lookup local
        1000:   from 10.20.0.15 fwmark 0x10/0xff iif eth1 lookup 100
        32766:  from all lookup main
    """
    return each_line(text, _parse_rule)


def _parse_rule(line: str) -> Rule | None:
    """Parse a line such as "1000: from 10.20.0.15 lookup 100", or return None if it has an unknown word, no priority or no action."""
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
    """Store an `ip rule` option such as "iif eth1" in `rule`, and return False if the keyword is unknown or has no value."""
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
    elif keyword in _OTHER_KEYWORDS:
        rule["other"].append(f"{keyword} {value}")
    else:
        return False
    return True


@subsystem("routing_rules", [_COMMAND])
def build(evidence: Evidence) -> list[RoutingRule]:
    """List the policy routing rules, each with the routes of the table that it looks up.

    Raises:
        Missing: The output has no usable list of rules.
    """
    listings = evidence.sections(_COMMAND)
    rules = evidence.parse_nonblank_section(_COMMAND, listings.get("rules"), parse_ip_rule)
    if rules is None:
        raise Missing(f"{_COMMAND} does not list the rules", _COMMAND)
    routing_rules = []
    for rule in rules:
        table = listings.get(f"table {rule['table']}")
        routes = _table_routes(evidence, table)
        destinations = _local_destinations(listings.get("local destinations")) if rule["table"] == "local" else None
        routing_rules.append(RoutingRule(**rule, usual=_is_default(rule), routes=routes, local_destinations=destinations))
    return routing_rules


def _table_routes(evidence: Evidence, table: Section | None) -> list[Route] | None:
    """Parse the output section of one routing table, or return None if it is absent or not understood."""
    routes = evidence.parse_section(_COMMAND, table, route_parser(evidence))
    return None if routes is None else usable_routes(routes)


def _local_destinations(listing: Section | None) -> list[str] | None:
    """Return the listed destinations, or None if there are none. A host that answers has some, so its ip has then failed."""
    return (listing.text.split() or None) if listing else None


def _is_default(rule: Rule) -> bool:
    """Return whether the rule is one of the kernel's three defaults, which look up the local, main and default tables."""
    matches_all_packets = not any(map(rule.get, _SELECTORS))
    return matches_all_packets and rule["action"] == "lookup" and (rule["priority"], rule["table"]) in _DEFAULT_RULES
