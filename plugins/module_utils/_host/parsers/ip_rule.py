# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Policy routing rules from `ip rule show`, with or without -j.

0:      from all lookup local
1000:   from 10.20.0.15 fwmark 0x10/0xff iif eth1 lookup 100
32766:  from all lookup main
"""

from __future__ import annotations

import re
from typing import Any, Dict, List, Optional, TypedDict

from ..annotated import Annotated
from . import _json
from ._lines import each_line, outcome
from ._parsed import Parsed, blank


class Rule(TypedDict):
    """One rule. None means any."""

    priority: Annotated[int, "Its priority; the lowest is evaluated first."]
    inverted: Annotated[bool, "The match is inverted."]
    source: Annotated[Optional[str], "Source network; null: any."]
    destination: Annotated[Optional[str], "Destination network; null: any."]
    in_link: Annotated[Optional[str], "Incoming interface; null: any."]
    out_link: Annotated[Optional[str], "Interface that the packet's socket is bound to; null: any."]
    mark: Annotated[Optional[str], "Packet mark and mask; null: any."]
    action: Annotated[str, "lookup, blackhole, unreachable, prohibit, goto or nop."]
    table: Annotated[Optional[str], "Name or number of the table, for lookup."]
    other: Annotated[List[str], "Any other matches."]


_PRIORITY = re.compile(r"([0-9]{1,10}):")
_ACTIONS = ("blackhole", "unreachable", "prohibit", "nop")
_FIELDS = {"from": "source", "to": "destination", "iif": "in_link", "dev": "in_link", "oif": "out_link", "fwmark": "mark"}
_OTHERS = frozenset(
    "tos dsfield dscp flowlabel uidrange ipproto sport dport suppress_prefixlength suppress_ifgroup protocol proto"
    " tun_id realms map-to".split()
)
_FLAGS = ("l3mdev", "[detached]", "[unresolved]", "masquerade")
_KNOWN = frozenset(
    "priority src srclen dst dstlen iif oif fwmark fwmask action table not protocol goto l3mdev uid_start uid_end dport_start dport_end"
    " sport_start sport_end suppress_prefixlen iif_detached oif_detached unresolved masquerade".split()
)


def parse(text: str) -> Parsed[List[Rule]]:
    """The rules in the tool's order, which is that of their priority."""
    return _parse_json(text) if _json.is_json(text) else each_line(text, lambda line: _rule(line.split()))


def _rule(words: List[str]) -> Optional[Rule]:
    priority = _PRIORITY.fullmatch(words[0])
    if priority is None:
        return None
    rule = _nothing(int(priority.group(1)))
    at = 1
    while at < len(words):
        word = words[at]
        value = words[at + 1] if at + 1 < len(words) else ""
        if word == "not":
            rule["inverted"] = True
        elif word in _ACTIONS:
            rule["action"] = word
        elif word in _FLAGS:
            rule["other"].append("unresolved" if word == "[unresolved]" else word)
        elif not value:
            return None
        else:
            at += 1
            if word in _FIELDS:
                rule[_FIELDS[word]] = None if value == "all" else value  # type: ignore[literal-required]
            elif word in ("lookup", "table"):
                rule["action"], rule["table"] = "lookup", value
            elif word == "goto":
                rule["action"] = "goto"
                rule["other"].append(f"goto {value}")
            elif word in _OTHERS:
                rule["other"].append(f"{word} {value}")
            else:
                return None
        at += 1
    rule["other"].sort()
    return rule if rule["action"] else None


def _nothing(priority: int) -> Rule:
    return {**blank(Rule), "priority": priority, "inverted": False, "action": "", "other": []}


def _parse_json(text: str) -> Parsed[List[Rule]]:
    records, not_read = _json.records(text)
    found = [_from_json(record) for record in records if _json.number(record, "priority") is not None]
    return outcome(text, found, bool(found) or not not_read, not_read)


def _from_json(record: Dict[str, Any]) -> Rule:
    rule = _nothing(_json.number(record, "priority") or 0)
    rule["inverted"] = "not" in record
    rule["source"] = _prefix(record, "src")
    rule["destination"] = _prefix(record, "dst")
    rule["in_link"], rule["out_link"] = _json.word(record, "iif"), _json.word(record, "oif")
    mark, mask = _json.word(record, "fwmark"), _json.word(record, "fwmask")
    rule["mark"] = f"{mark}/{mask}" if mark and mask else mark
    rule["table"] = _json.word(record, "table") or ("[l3mdev-table]" if "l3mdev" in record else None)
    rule["action"] = "lookup" if rule["table"] else "goto" if "goto" in record else _json.word(record, "action") or ""
    rule["other"] = _others(record)
    return rule


def _others(record: Dict[str, Any]) -> List[str]:
    """The remaining attributes, worded as in the plain output."""
    found = [f"{name} {value}" for name, value in record.items() if name not in _KNOWN and value is not None]
    for name, first, last in (
        ("uidrange", "uid_start", "uid_end"),
        ("dport", "dport_start", "dport_end"),
        ("sport", "sport_start", "sport_end"),
    ):
        if first in record and last in record:
            found.append(f"{name} {record[first]}-{record[last]}")
    for name, plain in (("suppress_prefixlen", "suppress_prefixlength"), ("goto", "goto")):
        if name in record:
            found.append(f"{plain} {record[name]}")
    for name, plain in (
        ("iif_detached", "[detached]"),
        ("oif_detached", "[detached]"),
        ("unresolved", "unresolved"),
        ("masquerade", "masquerade"),
    ):
        if name in record:
            found.append(plain)
    return sorted(found)


def _prefix(record: Dict[str, Any], name: str) -> Optional[str]:
    address, length = _json.word(record, name), _json.number(record, name + "len")
    if address is None or address == "all":
        return None
    return address if length is None else f"{address}/{length}"
