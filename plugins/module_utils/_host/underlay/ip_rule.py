# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Policy routing rules from `ip rule show`.

0:      from all lookup local
1000:   from 10.20.0.15 fwmark 0x10/0xff iif eth1 lookup 100
32766:  from all lookup main
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import each_line
from ..parsing.parsed import Parsed, blank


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


_PRIORITY = re.compile(r"([0-9]{1,10}):")
_ACTIONS = ("blackhole", "unreachable", "prohibit", "nop")
_FIELDS = {"from": "source", "to": "destination", "iif": "in_link", "dev": "in_link", "oif": "out_link", "fwmark": "mark"}
_OTHERS = frozenset(
    "tos dsfield dscp flowlabel uidrange ipproto sport dport suppress_prefixlength suppress_ifgroup protocol proto"
    " tun_id realms map-to".split()
)
_FLAGS = ("l3mdev", "[detached]", "masquerade")


def parse(text: str) -> Parsed[list[Rule]]:
    """The rules in the tool's order, which is that of their priority."""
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
