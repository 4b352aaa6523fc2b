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
from ._lines import each_line, list_outcome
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
_FLAGS = ("l3mdev", "[detached]", "masquerade")
_KNOWN = frozenset(
    "priority src srclen dst dstlen iif oif fwmark fwmask action table not protocol goto l3mdev uid_start uid_end dport_start dport_end"
    " sport_start sport_end suppress_prefixlen iif_detached oif_detached unresolved masquerade".split()
)
# JSON keys, and their words in the plain output.
_JSON_RANGES = {"uid": "uidrange", "dport": "dport", "sport": "sport"}
_JSON_VALUES = {"suppress_prefixlen": "suppress_prefixlength", "goto": "goto"}
_JSON_FLAGS = {"iif_detached": "[detached]", "oif_detached": "[detached]", "unresolved": "unresolved", "masquerade": "masquerade"}


def parse(text: str) -> Parsed[List[Rule]]:
    """The rules in the tool's order, which is that of their priority."""
    return _parse_json(text) if _json.is_json(text) else each_line(text, _rule)


def _rule(line: str) -> Optional[Rule]:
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


def _set_option(rule: Rule, keyword: str, value: Optional[str]) -> bool:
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


def _parse_json(text: str) -> Parsed[List[Rule]]:
    records, not_read = _json.records(text)
    rules = [_from_json(record) for record in records if _json.is_int(record.get("priority"))]
    return list_outcome(text, rules, not_read)


def _from_json(record: Dict[str, Any]) -> Rule:
    mark = _json.get_str(record, "fwmark")
    mask = _json.get_str(record, "fwmask")
    table = _json_table(record)
    return Rule(
        priority=record["priority"],
        inverted="not" in record,
        source=_json_prefix(record, "src"),
        destination=_json_prefix(record, "dst"),
        in_link=_json.get_str(record, "iif"),
        out_link=_json.get_str(record, "oif"),
        mark=f"{mark}/{mask}" if mark and mask else mark,
        action="lookup" if table else _json_action(record),
        table=table,
        other=_json_other_matches(record),
    )


def _json_table(record: Dict[str, Any]) -> Optional[str]:
    table = _json.get_str(record, "table")
    if table:
        return table
    return "[l3mdev-table]" if "l3mdev" in record else None


def _json_action(record: Dict[str, Any]) -> str:
    if "goto" in record:
        return "goto"
    return _json.get_str(record, "action") or ""


def _json_other_matches(record: Dict[str, Any]) -> List[str]:
    """The remaining attributes, worded as in the plain output."""
    matches = [f"{key} {value}" for key, value in record.items() if key not in _KNOWN and value is not None]
    for key, word in _JSON_RANGES.items():
        if f"{key}_start" in record and f"{key}_end" in record:
            matches.append(f"{word} {record[f'{key}_start']}-{record[f'{key}_end']}")
    matches += [f"{word} {record[key]}" for key, word in _JSON_VALUES.items() if key in record]
    matches += [word for key, word in _JSON_FLAGS.items() if key in record]
    return sorted(matches)


def _json_prefix(record: Dict[str, Any], name: str) -> Optional[str]:
    address = _json.get_str(record, name)
    if address is None or address == "all":
        return None
    length = _json.get_int(record, name + "len")
    return address if length is None else f"{address}/{length}"
