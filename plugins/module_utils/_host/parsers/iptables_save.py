# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`iptables-save -c`: chains and rules of all tables with their counters; also without counters, and `iptables -S`.

*filter
:INPUT DROP [12:3456]
[7:420] -A INPUT -p udp -m udp --dport 6677 -j ACCEPT
COMMIT

Chains outside the filter table are prefixed with their table ("nat PREROUTING").
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Dict, List, Optional, Set, Tuple, TypedDict

from ._lines import nonblank, outcome, unread
from ._numbers import maybe_integer
from ._packet_filter import Chain, Match, Rule, match, rule
from ._parsed import Parsed


class PacketFilter(TypedDict):
    """`loaded` is False if the table is not loaded. `hidden` quotes the tool's warning about rules that it cannot show."""

    loaded: bool
    hidden: Optional[str]
    chains: List[Chain]
    rules: List[Rule]


NOT_LOADED = "is not loaded"
_HIDDEN = ("legacy tables present", "is incompatible, use")
_COUNTERS = re.compile(r"\[([0-9]{1,20}):([0-9]{1,20})\]")
_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|\S+')
_PORTS = re.compile(r"[0-9]{1,5}(?::[0-9]{1,5})?")
_LONGEST = 8192

_PRIORITIES = {"raw": -300, "mangle": -150, "nat": -100, "filter": 0, "security": 50}
_HOOKS = frozenset(["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"])
_ENTRIES: Dict[str, Set[str]] = {"filter": {"INPUT", "FORWARD", "OUTPUT"}, "raw": {"PREROUTING", "OUTPUT"}}

# Options with one value, and the field that they compare.
_FIELDS: Dict[str, str] = {
    "-p": "protocol",
    "-s": "source",
    "-d": "destination",
    "-i": "in_link",
    "-o": "out_link",
    "--dport": "port",
    "--dports": "port",
    "--destination-port": "port",
    "--destination-ports": "port",
    "--sport": "source_port",
    "--sports": "source_port",
    "--source-port": "source_port",
    "--source-ports": "source_port",
    "--state": "state",
    "--ctstate": "state",
    "--src-range": "source",
    "--dst-range": "destination",
    "--src-type": "source_type",
    "--dst-type": "destination_type",
    "--pkt-type": "packet_type",
    "--physdev-in": "bridge_port",
    "--mark": "mark",
    "--icmp-type": "icmp_type",
}
# Options without a value.
_FLAGS: Dict[str, Tuple[str, List[str]]] = {
    "--syn": ("flags", ["SYN/FIN,SYN,RST,ACK"]),
    "-f": ("fragment", ["yes"]),
    "--physdev-is-bridged": ("bridge_port", ["+"]),
    "--physdev-is-in": ("bridge_port", ["+"]),
}
# Matches whose options are in the tables above. Others (set, limit, recent, …) may hold or not.
_PLAIN_MATCHES = frozenset("tcp udp sctp dccp icmp multiport state conntrack comment iprange addrtype pkttype physdev mark".split())
_OPTIONS = ("--to-destination", "--to-ports", "--set-xmark", "--set-mark", "--notrack")


def parse(text: str) -> Parsed[PacketFilter]:
    """Chains and rules of all tables in the tool's order."""
    data = PacketFilter(loaded=True, hidden=None, chains=[], rules=[])
    not_read = []
    table = "filter"
    anything = False
    for line, stripped in nonblank(text):
        understood = line.terminated and len(stripped) <= _LONGEST
        if understood and stripped.startswith("*") and len(stripped.split()) == 1:
            table = stripped[1:]
        elif understood and stripped.startswith("#"):
            data["loaded"] = data["loaded"] and not stripped.endswith(NOT_LOADED)
            if any(words in stripped for words in _HIDDEN):
                data["hidden"] = stripped.lstrip("# ")[:200]
        elif not (understood and (stripped == "COMMIT" or _line(data, table, stripped))):
            not_read.append(unread(line))
            continue
        anything = True
    names = {one["name"] for one in data["chains"]}
    for one in data["rules"]:
        # Jump targets can only be resolved once all chains are known.
        target = f"{one['chain'].rpartition(' ')[0]} {one['target']}"
        one["target"] = target if target in names else one["target"]
    return outcome(text, data, anything, not_read)


def _line(data: PacketFilter, table: str, stripped: str) -> bool:
    """Read a chain or a rule; False when it is neither."""
    words = _TOKEN.findall(stripped) if '"' in stripped else stripped.split()
    packets, size, words = _counters(words)
    found: Optional[Chain] = None
    if words and words[0].startswith(":") and len(words) > 1:
        packets, size, _rest = _counters(words[2:])
        found = chain(table, words[0][1:], words[1], packets, size)
    elif words and words[0] == "-P" and len(words) > 2:
        found = chain(table, words[1], words[2], packets, size)
    elif words and words[0] == "-N" and len(words) == 2:
        found = chain(table, words[1], "-", None, None)
    elif len(words) > 1 and words[0] == "-A":
        data["rules"].append({**_rule(table, *words[1:]), "text": rule("", stripped)["text"], "packets": packets, "bytes": size})
        return True
    if found is not None:
        data["chains"].append(found)
    return found is not None


def chain(table: str, name: str, policy: str, packets: Optional[int], size: Optional[int]) -> Chain:
    """A chain of a table; the kernel's own have a hook."""
    builtin = name in _ENTRIES.get(table, _HOOKS)
    return Chain(
        name=named(table, name),
        hook=name.lower() if builtin else None,
        priority=_PRIORITIES.get(table, 0) if builtin else None,
        policy=policy if policy in ("ACCEPT", "DROP", "QUEUE", "RETURN") else None,
        packets=packets,
        bytes=size,
        links=[],
    )


def named(table: str, name: str) -> str:
    """A chain's name, prefixed with its table unless that is filter."""
    return name if table == "filter" else f"{table} {name}"


def _counters(words: List[str]) -> Tuple[Optional[int], Optional[int], List[str]]:
    """Split a rule into its counters ("[8:576]" from iptables-save -c, "-c 8 576" from iptables -vS) and the other words."""
    found = _COUNTERS.fullmatch(words[0]) if words else None
    if found is not None:
        return maybe_integer(found.group(1)), maybe_integer(found.group(2)), words[1:]
    at = words.index("-c") if "-c" in words else len(words)
    numbers = [maybe_integer(word) for word in words[at + 1 : at + 3]]
    if len(numbers) == 2 and None not in numbers:
        return numbers[0], numbers[1], words[:at] + words[at + 3 :]
    return None, None, words


@lru_cache(maxsize=256)  # hosts have the same rules, apart from the counters
def _rule(table: str, name: str, *words: str) -> Rule:
    made = rule(named(table, name), "")
    at = 0
    while at < len(words):
        negated = words[at] == "!"
        at += negated
        word, value, second = [*words[at : at + 3], "", "", ""][:3]
        if value == "!" and word in _FIELDS:  # before 1.4.3: "-s ! 10.0.0.0/8"
            negated, at = True, at + 1
            value, second = [*words[at + 1 : at + 3], "", ""][:2]
        if word in ("-j", "-g"):
            # The remaining options belong to the target and don't affect the match.
            made["target"], made["goto"] = value or None, word == "-g"
            made["option"] = next((given for option, given in zip(words[at:], [*words[at + 1 :], ""]) if option in _OPTIONS), None)
            break
        if word == "-m" and value not in _PLAIN_MATCHES:
            start = at
            at += 2
            while at < len(words) and words[at] not in ("-m", "-j", "-g"):
                at += 1
            path = "missing" if "--invert" in words[start:at] else "exists"
            made["matches"].append(match("reverse_path", [path]) if value == "rpfilter" else match(None, [value]))
            continue
        taken, found = _match(word, value, second)
        if found is not None:
            made["matches"].append(Match(field=found["field"], one_of=found["one_of"], negated=negated))
        at += taken
    return made


def _match(word: str, value: str, second: str) -> Tuple[int, Optional[Match]]:
    """Return an option's condition (or None) and the number of words it consumes."""
    if word in ("-m", "--comment"):
        return 2, None
    if word.startswith("--limit-iface"):
        return 1, None
    if word in _FLAGS:
        return 1, match(*_FLAGS[word])
    if word == "--tcp-flags":
        return 3, match("flags", [f"{second}/{value}"])
    if word not in _FIELDS or not value:
        return (1 if not value or value.startswith("-") else 2), match(None, [word])
    field, values = _FIELDS[word], [part for part in value.split(",") if part]
    if field == "protocol" and value in ("all", "0"):
        return 2, None
    if field in ("port", "source_port"):
        field = field if all(map(_PORTS.fullmatch, values)) else ""
        values = [part.replace(":", "-") for part in values]
    return 2, match(field or None, values)
