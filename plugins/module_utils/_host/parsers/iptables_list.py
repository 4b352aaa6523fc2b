# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse `iptables -L -n -v` into the format of iptables_save. Also works without -v, and with -x or --line-numbers.

Chain INPUT (policy DROP 12 packets, 3456 bytes)
 pkts bytes target     prot opt in     out     source               destination
    7   420 ACCEPT     udp  --  *      *       0.0.0.0/0            0.0.0.0/0            udp dpt:6677

Without -v, interfaces are not printed, so every rule's matches are incomplete. Without -x, large counters are rounded (12K), including
policy counters.
"""

from __future__ import annotations

import re
from typing import List, Optional

from ._lines import nonblank, outcome, unread
from ._packet_filter import Match, Rule, match, rule
from ._parsed import Parsed
from .iptables_save import PacketFilter, chain

_CHAIN = re.compile(r"Chain (\S{1,64}) \((?:policy ([A-Z]+)(?: (\S+) packets, (\S+) bytes)?|-?[0-9]+ references?)\)")
_COUNTER = re.compile(r"([0-9]{1,20})([KMGT]?)")
_UNITS = {"": 1, "K": 1000, "M": 1000**2, "G": 1000**3, "T": 1000**4}
_ADDRESS = re.compile(r"!?(?:[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F:]{2,39})(?:/[0-9A-Fa-f.:]{1,39})?")
_NETWORKS = {"loopback/8": "127.0.0.0/8", "link-local/16": "169.254.0.0/16", "default": "0.0.0.0/0"}
_ANYWHERE = ("0.0.0.0/0", "::/0", "anywhere")
_ANY = ("all", "0", "*", "any", *_ANYWHERE)
_PORTS = re.compile(r"(?:tcp|udp|sctp) dpts?:(!?)([0-9:]{1,11})$|multiport dports (\S+)$")
_RANGE = re.compile(r"[0-9]{1,5}(?:-[0-9]{1,5})?")
_STATE = re.compile(r"(?:ct)?state (!?)(\S+)$")
_COMMENT = re.compile(r"/\* .*? \*/")
_LONGEST = 8192
# Target options affect the action, not the match.
_OF_TARGET = re.compile(r"\[goto\]|reject-with \S+|LOG (?:flags|level) .*|(?:tcp|udp|sctp)$")
# The parts of a rule's end that belong together.
_PARTS = re.compile(
    r"(?:tcp|udp|sctp) dpts?:!?[0-9:]+|multiport dports \S+|(?:ct)?state \S+|reject-with \S+|\[goto\]|LOG (?:flags|level) .*|\S+"
)


def parse(text: str) -> Parsed[PacketFilter]:
    """Chains and rules of the one table that was listed, which is called filter here."""
    data = PacketFilter(loaded=True, hidden=None, chains=[], rules=[])
    not_read = []
    heading: List[str] = []
    for line, stripped in nonblank(text):
        head = _CHAIN.fullmatch(stripped)
        words = stripped.split()
        if head and line.terminated:
            name, policy, packets, size = head.groups()
            data["chains"].append(chain("filter", name, policy or "-", _count(packets), _count(size)))
            heading = []
        elif "target" in words[:4] and "prot" in words and "source" in words:
            heading = words
        elif stripped.startswith("#"):
            data["hidden"] = stripped.lstrip("# ")[:200] if "legacy tables present" in stripped else data["hidden"]
        else:
            made = _rule(data["chains"][-1]["name"], heading, stripped) if data["chains"] and heading and line.terminated else None
            if made is None:
                not_read.append(unread(line))
            else:
                data["rules"].append(made)
    return outcome(text, data, bool(data["chains"]), not_read)


def _count(text: Optional[str]) -> Optional[int]:
    match = _COUNTER.fullmatch(text or "")
    return int(match.group(1)) * _UNITS[match.group(2)] if match else None


def _rule(chain: str, heading: List[str], stripped: str) -> Optional[Rule]:
    """Read a rule by the columns of the heading; the target is empty when the rule only counts."""
    if len(stripped) > _LONGEST:
        return None
    columns = heading[: heading.index("source")]
    words = [_numbered(word) for word in stripped.split()]
    # The column before the source is "opt" or "out"; the first address ends what the heading names.
    place = next((at for at, word in enumerate(words) if _is_address(word) and at >= len(columns) - 1), None)
    if place not in (len(columns), len(columns) - 1) or place is None or place + 1 >= len(words):
        return None
    if place == len(columns) - 1:
        columns = [name for name in columns if name != "target"]
    fields = dict(zip(columns, words))
    rest = _COMMENT.sub("", stripped.split(None, place + 2)[place + 2] if len(words) > place + 2 else "")
    source, destination = words[place], words[place + 1]
    if not _is_address(destination) or ("pkts" in fields and _count(fields["pkts"]) is None):
        return None
    made = rule(chain, " ".join(words))
    made["target"], made["goto"] = fields.get("target"), "[goto]" in rest
    made["packets"], made["bytes"] = _count(fields.get("pkts")), _count(fields.get("bytes"))
    compared = {"protocol": fields.get("prot"), "source": source, "destination": destination}
    compared.update({"in_link": fields.get("in"), "out_link": fields.get("out")})
    made["matches"] = [_compared(field, word) for field, word in compared.items() if word and word.lstrip("!") not in _ANY]
    if fields.get("opt", "--") != "--":
        made["matches"].append(match("fragment", ["yes"]))
    if "in" not in columns:
        made["matches"].append(match(None, ["interface"]))
    made["matches"] += [found for part in _PARTS.findall(rest) if not _OF_TARGET.match(part) for found in [_match(part)]]
    return made


def _compared(field: str, word: str) -> Match:
    found = match(field, [word.lstrip("!")])
    return Match(field=found["field"], one_of=found["one_of"], negated=word.startswith("!"))


def _numbered(word: str) -> str:
    """A network of /etc/networks by its number; without -n the tool prints names."""
    sign, name = ("!", word[1:]) if word.startswith("!") else ("", word)
    return sign + _NETWORKS.get(name, name)


def _is_address(word: str) -> bool:
    return word in _ANYWHERE or (_ADDRESS.fullmatch(word) is not None and ("." in word or ":" in word))


def _match(part: str) -> Match:
    """One match of a rule's end."""
    ports, state = _PORTS.match(part), _STATE.match(part)
    if ports:
        values = [part.replace(":", "-") for part in (ports.group(2) or ports.group(3)).split(",")]
        whole = all(_RANGE.fullmatch(value) for value in values)
        return Match(field="port" if whole else None, one_of=values, negated=ports.group(1) == "!")
    if state:
        return match("state", [name for name in state.group(2).split(",") if name], negated=state.group(1) == "!")
    return match(None, [part])
