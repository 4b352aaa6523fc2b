# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse `nft list ruleset` into the chain and rule format that is also used for iptables.

Example input:
    table inet firewall {
            chain input {
                    type filter hook input priority filter; policy drop;
                    ct state established,related accept
                    iifname "eth1" udp dport 6677 counter packets 7 bytes 420 accept
            }
    }

Chains are named "family table chain", and an inline chain after its rule, as "family table chain#3". nft_rules.py reads the rules.
"""

from __future__ import annotations

import re
from collections import Counter
from typing import TypedDict

from ..parsing.lines import Scan, lines
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .nft_rules import RuleReader, begins_like_a_rule
from .nft_values import Elements, Tokens, interface_pattern
from .packet_filter import NF_TABLES, Chain, Rule, new_rule, on_one_line


class Ruleset(TypedDict):
    """The tables (named "family name"), chains and rules of nftables, in the order printed."""

    tables: list[str]
    chains: list[Chain]
    rules: list[Rule]


_MAX_LINE_LENGTH = 65536
_POLICIES = {"accept": "ACCEPT", "drop": "DROP"}
_PRIORITIES = {"raw": -300, "mangle": -150, "dstnat": -100, "filter": 0, "security": 50, "srcnat": 100}
_BRIDGE_PRIORITIES = {"dstnat": -300, "filter": -200, "out": 100, "srcnat": 300}
_HOOK = re.compile(
    r"type (\S+) hook (\S+)(?: devices? (?:= )?(.*?))? priority ([^;]{1,40});?(?: flags offload;)?(?: policy (\w+);?)?(?: flags offload;)?"
    r"(?: comment .*)?$"
)
_TABLE = re.compile(r"table ([a-z0-9]{2,8}) (\S{1,128}) \{")
_TABLE_FLAGS = frozenset(["flags", "dormant", "owner", "persist"])
_OBJECT = re.compile(r"(?P<kind>[a-z]+) (?P<name>\S{1,128}) \{")
_ELEMENTS = re.compile(r"elements = (?=\{)")
_QUOTED = re.compile(r'"[^"]*"')
_REMARK = re.compile(r'(?:comment|prefix) "[^"]{0,256}"(?![^\s,])')
_FILLED_SET = re.compile(r"(?:add|update|delete) (?:[^@\n]{0,80} )?@([^\s{]+)")
_INLINE_CHAIN_END = re.compile(r'\}(?: comment ".*")?(?: # handle [0-9]+)?')


def parse(text: str) -> Parsed[Ruleset]:
    """Parse `nft list ruleset` into tables, chains and rules. An empty rule set is valid."""
    text = _REMARK.sub(on_one_line, text)
    scan = Scan(text)
    reader = _RulesetReader(filled_sets=set(_FILLED_SET.findall(text)))
    for line in lines(text):
        stripped = line.text.strip()
        if not line.terminated or len(stripped) > _MAX_LINE_LENGTH or not reader.read(stripped):
            scan.reject(line)
    return scan.result(reader.ruleset, understood=bool(reader.ruleset["tables"]) or not scan.unparsed)


class _RulesetReader:
    """A line-by-line parser that tracks the open table, chains or set, and collects the result in `ruleset`."""

    def __init__(self, filled_sets: set[str]) -> None:
        """Begin outside any table. `filled_sets` names the sets whose elements are changed by rules."""
        self.ruleset = Ruleset(tables=[], chains=[], rules=[])
        self._filled_sets = filled_sets
        self._current_table: str | None = None  # "FAMILY NAME"
        self._is_dormant = False
        self._open_chains: list[Chain] = []  # a chain, and the inline chains within it
        self._rule_counts: Counter[str] = Counter()
        self._named_sets: dict[str, Elements] = {}
        self._open_object_lines: list[str] = []  # the lines so far of an unfinished set, map or other object

    def read(self, line: str) -> bool:
        """Parse a stripped line according to the enclosing block (set, chain or table), and return whether it was recognised."""
        if self._open_object_lines:
            self._read_in_object(line)
        elif self._open_chains:
            return not line or self._read_in_chain(self._open_chains[-1], line)
        elif line == "}":
            self._current_table = None
        elif line and not line.startswith("#"):
            return self._read_in_table(line) if self._current_table else self._start_table(line)
        return True

    def _start_table(self, line: str) -> bool:
        """Open the table declared by a line such as "table inet firewall {", and return False for any other line."""
        head = _TABLE.match(line)
        if head is None:
            return False
        family, name = head.groups()
        self._current_table = f"{family} {name}"
        self._is_dormant = False
        self._named_sets = {}
        self.ruleset["tables"].append(self._current_table)
        return True

    def _read_in_table(self, line: str) -> bool:
        """Parse a table's flags or comment, or the first line of a chain or another object, and return whether it was recognised."""
        if line.startswith("flags"):
            flags = set(re.findall(r"\w+", line))
            self._is_dormant = "dormant" in flags
            return flags <= _TABLE_FLAGS
        if line.startswith("comment") or "{" not in line:
            return line.startswith("comment")
        head = _OBJECT.match(line)
        if head is not None and head["kind"] == "chain":
            self._open_chain(f"{self._current_table} {head['name']}")
        else:
            self._read_in_object(line)
        return True

    def _open_chain(self, name: str) -> None:
        chain: Chain = {**blank(Chain), "name": name, "backend": NF_TABLES, "dormant": self._is_dormant, "links": []}
        self._open_chains.append(chain)
        self.ruleset["chains"].append(chain)

    def _read_in_object(self, line: str) -> None:
        """Buffer a line of a set, map or other object. Once its braces are balanced, store the elements of a set or map by its name."""
        self._open_object_lines.append(line)
        if not line.endswith("}"):
            return
        text = " ".join(self._open_object_lines)
        unquoted = _QUOTED.sub("", text)
        if unquoted.count("{") > unquoted.count("}"):
            return
        self._open_object_lines = []
        head = _OBJECT.match(text)
        if head is not None and head["kind"] in ("set", "map"):
            _settings, *listed = _ELEMENTS.split(text, maxsplit=1)
            elements = Tokens(listed[0] if listed else "{ }").elements()
            self._named_sets[head["name"]] = elements._replace(may_change=head["name"] in self._filled_sets)

    def _read_in_chain(self, chain: Chain, line: str) -> bool:
        """Parse a chain's setting, rule or end, and return whether the line was recognised.

        A rule that starts with an unknown word is reported as unrecognised, but is still added, because it may affect packets.
        """
        if _INLINE_CHAIN_END.fullmatch(line):
            self._open_chains.pop()
            return True
        if _read_chain_setting(chain, line):
            return chain["hook"] is None or chain["priority"] is not None
        name = chain["name"]
        self._rule_counts[name] += 1
        reader = RuleReader(new_rule(name, line, NF_TABLES, self._rule_counts[name]), line, self._named_sets)
        self.ruleset["rules"] += reader.rules()
        if reader.inline_chain:
            self._open_chain(reader.inline_chain)
        return begins_like_a_rule(line)


def _read_chain_setting(chain: Chain, line: str) -> bool:
    """Apply a line such as "type filter hook input priority filter; policy drop;" to `chain`.

    The hooks of the families arp and bridge are named as in "arp input", because IP packets pass other hooks of the same names.

    Returns:
        True if the line is the chain's hook, policy or comment, and False for any other line, such as a rule.
    """
    if base_chain := _HOOK.match(line):
        chain_type, hook, devices, priority, policy = base_chain.groups("")
        family = chain["name"].partition(" ")[0]
        chain["hook"] = f"{family} {hook}" if family in ("arp", "bridge") else hook
        chain["type"] = chain_type
        chain["priority"] = _parse_priority(priority, _BRIDGE_PRIORITIES if family == "bridge" else _PRIORITIES)
        chain["links"] = list(map(interface_pattern, re.findall(r"[\w.@*-]+", devices)))
        chain["policy"] = _POLICIES.get(policy or "accept")
    elif line.startswith("policy "):  # releases before 0.9 print it on a line of its own
        chain["policy"] = _POLICIES.get(line[len("policy ") :].rstrip(";").strip())
    else:
        return line.startswith('comment "') and line.count('"') == 2
    return True


def _parse_priority(text: str, names: dict[str, int]) -> int | None:
    """Convert a chain priority such as "filter - 1" or "-300" to a number, or return None if its name is unknown."""
    words = text.replace("+ ", "").replace("- ", "-").split()
    name, adjustment = [*words, "", ""][:2]  # the adjustment is optional
    base = names.get(name, maybe_integer(name))
    if base is None:
        return None
    return base + (maybe_integer(adjustment) or 0)
