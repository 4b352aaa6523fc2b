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
from typing import NamedTuple

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas
from .iptables_save import PacketFilter, new_chain
from .packet_filter import Match, match, new_rule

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
_MAX_LENGTH = 8192
# Target options affect the action, not the match.
_TARGET_OPTION = re.compile(r"\[goto\]|reject-with \S+|LOG (?:flags|level) .*|(?:tcp|udp|sctp)$")
# The match extensions and target options that follow the destination.
_EXTENSIONS = re.compile(
    r"(?:tcp|udp|sctp) dpts?:!?[0-9:]+|multiport dports \S+|(?:ct)?state \S+|reject-with \S+|\[goto\]|LOG (?:flags|level) .*|\S+"
)


class _Row(NamedTuple):
    """A rule, split into its columns."""

    columns: dict[str, str]  # those before the source, by heading
    source: str
    destination: str
    extensions: str  # the rest of the line, without comments
    text: str


def parse(text: str) -> Parsed[PacketFilter]:
    """Chains and rules of the one table that was listed, which is called filter here."""
    scan = Scan(text)
    data = PacketFilter(loaded=True, hidden=None, chains=[], rules=[])
    heading: list[str] = []
    for line, stripped in nonblank(text):
        chain = _CHAIN.fullmatch(stripped)
        words = stripped.split()
        if chain and line.terminated:
            name, policy, packets, size = chain.groups("")
            data["chains"].append(new_chain("filter", name, policy, _count(packets), _count(size)))
            heading = []
        elif _is_heading(words):
            heading = words
        elif stripped.startswith("#"):
            if "legacy tables present" in stripped:
                data["hidden"] = stripped.lstrip("# ")[:200]
        elif not line.terminated or not _add_rule(data, heading, stripped):
            scan.reject(line)
    return scan.result(data, understood=bool(data["chains"]))


def _is_heading(words: list[str]) -> bool:
    return "target" in words[:4] and "prot" in words and "source" in words


def _count(text: str) -> int | None:
    counter = _COUNTER.fullmatch(text)
    if counter is None:
        return None
    digits, unit = counter.groups()
    return int(digits) * _UNITS[unit]


def _add_rule(data: PacketFilter, heading: list[str], line: str) -> bool:
    """Add a rule to the latest chain. Returns False if the line is not a rule."""
    if not data["chains"] or not heading or len(line) > _MAX_LENGTH:
        return False
    row = _split_row(heading, line)
    if row is None:
        return False
    rule = new_rule(data["chains"][-1]["name"], row.text)
    rule["target"] = row.columns.get("target")
    rule["goto"] = "[goto]" in row.extensions
    rule["packets"] = _count(row.columns.get("pkts", ""))
    rule["bytes"] = _count(row.columns.get("bytes", ""))
    rule["matches"] = _matches(row)
    data["rules"].append(rule)
    return True


def _split_row(heading: list[str], line: str) -> _Row | None:
    """Split a rule by the columns of the heading; None if it does not fit them."""
    names = heading[: heading.index("source")]
    words = list(map(_numeric_network, line.split()))
    source_index = _find_source(words, len(names))
    if source_index is None or source_index + 1 >= len(words):
        return None
    if source_index < len(names):
        names = [name for name in names if name != "target"]
    columns = dict(zip(names, words))
    source, destination = words[source_index : source_index + 2]
    if not _is_address(destination) or _count(columns.get("pkts", "0")) is None:
        return None
    extensions = "".join(line.split(None, source_index + 2)[source_index + 2 :])
    return _Row(columns, source, destination, _COMMENT.sub("", extensions), " ".join(words))


def _find_source(words: list[str], column: int) -> int | None:
    """The index of the source address. It comes one word early in a rule that only counts, whose target is empty."""
    for index in range(max(column - 1, 0), min(column + 1, len(words))):
        if _is_address(words[index]):
            return index
    return None


def _matches(row: _Row) -> list[Match]:
    values = {
        "protocol": row.columns.get("prot"),
        "source": row.source,
        "destination": row.destination,
        "in_link": row.columns.get("in"),
        "out_link": row.columns.get("out"),
    }
    matches = []
    for field, value in values.items():
        if value and value.lstrip("!") not in _ANY:
            matches.append(match(field, [value.lstrip("!")], negated=value.startswith("!")))
    if row.columns.get("opt", "--") != "--":
        matches.append(match("fragment", ["yes"]))
    if "in" not in row.columns:
        matches.append(match(None, ["interface"]))
    extensions = [extension for extension in _EXTENSIONS.findall(row.extensions) if not _TARGET_OPTION.match(extension)]
    return matches + list(map(_extension_match, extensions))


def _numeric_network(word: str) -> str:
    """Replace a name from /etc/networks, which the tool prints without -n, with its number."""
    negation = "!" if word.startswith("!") else ""
    name = word[len(negation) :]
    return negation + _NETWORKS.get(name, name)


def _is_address(word: str) -> bool:
    if word in _ANYWHERE:
        return True
    has_separator = "." in word or ":" in word
    return has_separator and _ADDRESS.fullmatch(word) is not None


def _extension_match(extension: str) -> Match:
    if ports := _PORTS.match(extension):
        negation, port_range, port_list = ports.groups()
        values = (port_range or port_list).replace(":", "-").split(",")
        are_numeric = all(map(_RANGE.fullmatch, values))
        return Match(field="port" if are_numeric else None, one_of=values, negated=negation == "!")
    if state := _STATE.match(extension):
        negation, states = state.groups()
        return match("state", split_commas(states), negated=negation == "!")
    return match(None, [extension])
