# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`nft list ruleset`: chains and rules of nftables in the terms of iptables.

table inet firewall {
        chain input {
                type filter hook input priority filter; policy drop;
                ct state established,related accept
                iifname "eth1" udp dport 6677 counter packets 7 bytes 420 accept
        }
}

Chains are named "family table chain". Named sets are inlined, and verdict maps are expanded to one rule per entry.
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing.lines import Scan, lines
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from .packet_filter import Chain, Match, Rule, match, new_rule


class Ruleset(TypedDict):
    """Tables as "family name", chains and rules in the tool's order."""

    tables: list[str]
    chains: list[Chain]
    rules: list[Rule]


class _Element(NamedTuple):
    """An element of a set or map."""

    key: str
    value: list[str]  # the words of a map's value, such as a verdict


_MAX_LENGTH = 65536
_MAX_ELEMENTS = 5000
_VERDICTS = {"accept": "ACCEPT", "drop": "DROP", "return": "RETURN", "queue": "QUEUE", "reject": "REJECT", "synproxy": "SYNPROXY"}
_PRIORITIES = {"raw": -300, "mangle": -150, "dstnat": -100, "filter": 0, "security": 50, "srcnat": 100}
_HOOK = re.compile(r"type \S+ hook (\S+)(?: devices? (?:= )?(.*?))? priority ([^;]{1,40})(?:; policy (\S+?))?;?(?: comment .*)?$")
_TABLE = re.compile(r"table ([a-z0-9]{2,8}) (\S{1,128}) \{")
_OBJECT = re.compile(r"(?P<kind>[a-z]+) (?P<name>\S{1,128}) \{")
_DEPTH_CHANGE = {"{": 1, "}": -1}
_ELEMENTS = re.compile(r'elements = \{((?:"[^"]*"|[^}"])*)\}')
_TOKEN = re.compile(r'"[^"]*"|\*{3}REDACTED\([\w=,]+\)\*{3}|[{},:()|&]|[^\s{},":()|&]+(?::[^\s{},":()|&]+)*')
_QUOTED = re.compile(r'"[^"]*"')
_COMMENT = re.compile(r' ?comment "[^"]*"$| ?# handle [0-9]+$')
# iptables extensions that nft cannot translate: matches in lower case, targets in upper case.
_UNKNOWN_TO_NFT = re.compile(r"# xt_(\w+)")

# Match fields, named as in packet_filter.py. Any other field makes a rule undecidable.
_FIELDS = {
    "ip saddr": "source",
    "ip daddr": "destination",
    "ip protocol": "protocol",
    "ip frag-off": "fragment",
    "meta iifname": "in_link",
    "meta iif": "in_link",
    "meta oifname": "out_link",
    "meta oif": "out_link",
    "meta l4proto": "protocol",
    "meta nfproto": "family",
    "meta protocol": "family",
    "meta mark": "mark",
    "meta pkttype": "packet_type",
    "ct state": "state",
    "ct status": "state",
    "ct mark": "mark",
    "tcp flags": "flags",
    "icmp type": "icmp_type",
    "icmpv6 type": "icmp_type",
    "fib daddr type": "destination_type",
    "fib saddr type": "source_type",
}
_WITH_PORTS = ("tcp", "udp", "sctp", "dccp", "udplite", "th")
_FIELD_PREFIXES = frozenset(
    [*_WITH_PORTS, *"ip ip6 icmp icmpv6 igmp arp ether vlan ct meta esp ah comp gre geneve vxlan frag rt hbh dst mh".split()]
)
_META = frozenset("iif oif iifname oifname iiftype oiftype mark skuid skgid pkttype cpu iifgroup oifgroup cgroup nftrace l4proto".split())
_INEQUALITIES = ("<", "<=", ">", ">=")
_HIGHEST_PORT = 65535
# Statements that neither match nor decide, and those that match on something that is not in the rules.
_ACTIONS = frozenset("log masquerade snat dup fwd tproxy set update add delete mangle offload last flow continue".split())
_UNDECIDABLE = frozenset("limit quota numgen jhash symhash socket osf ipsec exthdr tunnel meter #".split())
_ENDS = frozenset([*_VERDICTS, "jump", "goto", "counter", "vmap", "dnat", "redirect", "notrack", "xt"])
_STATEMENTS = _ACTIONS | _UNDECIDABLE | (_ENDS - {"vmap"})  # everything that does not start with a field
_BEGINNINGS = _ACTIONS | _UNDECIDABLE | _FIELD_PREFIXES | _META | _ENDS | {"fib"}


def parse(text: str) -> Parsed[Ruleset]:
    """The whole rule set."""
    scan = Scan(text)
    reader = _RulesetReader()
    for line in lines(text):
        stripped = line.text.strip()
        if not line.terminated or len(stripped) > _MAX_LENGTH or not reader.read(stripped):
            scan.reject(line)
    return scan.result(reader.ruleset, understood=bool(reader.ruleset["tables"]) or not scan.unparsed)


class _RulesetReader:
    """Reads a rule set line by line."""

    def __init__(self) -> None:
        self.ruleset = Ruleset(tables=[], chains=[], rules=[])
        self._table = ""
        self._chain: Chain | None = None
        self._sets: dict[str, list[_Element]] = {}
        self._object_lines: list[str] = []  # of a set, map or other object that has not ended

    def read(self, line: str) -> bool:
        """Read a stripped line. Returns False if it is not understood."""
        if self._object_lines:
            self._read_in_object(line)
            return True
        if not line or line.startswith("#"):
            return True
        if line == "}":
            self._close_block()
            return True
        if self._chain:
            return self._read_in_chain(self._chain, line)
        if self._table:
            return self._read_in_table(line)
        return self._start_table(line)

    def _close_block(self) -> None:
        if self._chain:
            self._chain = None
        else:
            self._table = ""

    def _start_table(self, line: str) -> bool:
        head = _TABLE.match(line)
        if head is None:
            return False
        family, name = head.groups()
        self._table = f"{family} {name}"
        self._sets = {}
        self.ruleset["tables"].append(self._table)
        return True

    def _read_in_table(self, line: str) -> bool:
        if "{" not in line:
            return line.startswith(("flags", "comment"))
        head = _OBJECT.match(line)
        if head is not None and head["kind"] == "chain":
            name = f"{self._table} {head['name']}"
            self._chain = Chain(name=name, hook=None, priority=None, policy=None, packets=None, bytes=None, links=[])
            self.ruleset["chains"].append(self._chain)
        else:
            self._read_in_object(line)
        return True

    def _read_in_object(self, line: str) -> None:
        """Collect a line of a set, map or other object. At the closing brace, store the elements if it is a set or map."""
        self._object_lines.append(line)
        if not line.endswith("}"):
            return
        text = " ".join(self._object_lines)
        if _has_open_brace(text):
            return
        self._object_lines = []
        head = _OBJECT.match(text)
        if head is not None and head["kind"] in ("set", "map"):
            listed = _ELEMENTS.search(text)
            tokens = _TOKEN.findall(listed.group(1)) if listed else []
            self._sets[head["name"]] = _elements(tokens)

    def _read_in_chain(self, chain: Chain, line: str) -> bool:
        if _read_chain_setting(chain, line):
            return True
        rules = _RuleReader(line, chain["name"], self._sets).rules()
        self.ruleset["rules"].extend(rules)
        return bool(rules) and _begins_like_a_rule(line)


def _begins_like_a_rule(line: str) -> bool:
    first_word = line.split(None, 1)[0]
    return first_word in _BEGINNINGS or first_word.startswith("@")


def _has_open_brace(text: str) -> bool:
    unquoted = _QUOTED.sub("", text)
    return unquoted.count("{") > unquoted.count("}")


def _read_chain_setting(chain: Chain, line: str) -> bool:
    """Read a line that describes the chain itself. Returns False for any other line."""
    if base_chain := _HOOK.match(line):
        hook, devices, priority, policy = base_chain.groups("")
        chain["hook"] = hook
        chain["priority"] = _priority(priority)
        chain["links"] = re.findall(r"[\w.@-]+", devices)
        chain["policy"] = _VERDICTS.get(policy or "accept")
    elif line.startswith("policy "):  # releases before 0.9 print it on a line of its own
        chain["policy"] = _VERDICTS.get(line[len("policy ") :].rstrip(";").strip())
    else:
        return line.startswith('comment "') and line.count('"') == 2
    return True


def _priority(text: str) -> int | None:
    """Read "filter - 1" or "-300"."""
    name, adjustment = [*text.replace("+ ", "").replace("- ", "-").split(), ""][:2]
    base = _PRIORITIES.get(name, maybe_integer(name))
    if base is None:
        return None
    return base + (maybe_integer(adjustment) or 0)


def _elements(tokens: list[str]) -> list[_Element]:
    """The elements between braces: "10.0.0.1 . 22 timeout 1h : accept"."""
    elements: list[_Element] = []
    key: list[str] = []
    value: list[str] | None = None
    in_options = False
    for token in [*tokens, ","]:
        if token == ",":
            if key:
                elements.append(_Element(" ".join(key), value or []))
            key = []
            value = None
            in_options = False
        elif token == ":":
            value = []
        elif value is not None:
            value.append(token)
        elif token in ("timeout", "expires", "comment", "counter", "limit"):
            in_options = True
        elif not in_options:
            key.append(token.strip('"'))
    return elements


def _port_range(operator: str, bound: int) -> str:
    """The ports that satisfy an inequality: "0-1023" for "< 1024"."""
    if operator == "<":
        return f"0-{bound - 1}"
    if operator == "<=":
        return f"0-{bound}"
    lowest = bound + 1 if operator == ">" else bound
    return f"{lowest}-{_HIGHEST_PORT}"


class _RuleReader:
    """Reads the words of one rule from left to right."""

    def __init__(self, line: str, chain: str, sets: dict[str, list[_Element]]) -> None:
        self._base = new_rule(chain, line)  # what all rules of this line have in common
        self._sets = sets
        # A rule may end with a comment and then a handle.
        without_comments = _COMMENT.sub("", _COMMENT.sub("", line).rstrip())
        self._tokens: list[str] = _TOKEN.findall(_UNKNOWN_TO_NFT.sub(r'xt "\1"', without_comments))
        self._index = 0
        self._matches: list[Match] = []
        self._rewrites: list[Rule] = []  # statements that change the packet and go on

    def rules(self) -> list[Rule]:
        """The rule, preceded by its packet rewrites, with one rule for each entry of a verdict map."""
        while self._peek():
            verdicts = self._read_statement()
            if verdicts is not None:
                return self._rewrites + verdicts
        return self._rewrites or [self._rule(None)]

    def _peek(self) -> str:
        return self._tokens[self._index] if self._index < len(self._tokens) else ""

    def _next(self) -> str:
        token = self._peek()
        self._index += 1
        return token

    def _accept(self, *tokens: str) -> bool:
        """Consume the next token if it is one of these."""
        if self._peek() not in tokens:
            return False
        self._index += 1
        return True

    def _rule(self, target: str | None, goto: bool = False, option: str | None = None, also: Match | None = None) -> Rule:
        """A rule with the matches and counters that have been read so far."""
        matches = [*self._matches, also] if also else list(self._matches)
        return {**self._base, "target": target, "goto": goto, "option": option, "matches": matches}

    def _jump(self, keyword: str, chain: str, also: Match | None = None) -> Rule:
        table = self._base["chain"].rsplit(" ", 1)[0]
        return self._rule(f"{table} {chain}", goto=keyword == "goto", also=also)

    def _read_statement(self) -> list[Rule] | None:
        """Read one match or statement. Returns the resulting rules if it ends the rule, otherwise None."""
        token = self._peek()
        if token not in _STATEMENTS:
            return self._read_field_statement()
        self._index += 1
        if token in _VERDICTS:
            return [self._rule(_VERDICTS[token])]
        if token in ("jump", "goto"):
            return [self._jump(token, self._next())]
        if token in ("dnat", "redirect"):
            destination = "".join(self._tokens[self._index :]).rpartition("to")[2]
            return [self._rule(token.upper(), option=destination)]
        if token == "xt":
            return self._read_extension()
        if token == "notrack":
            self._rewrites.append(self._rule("NOTRACK"))
        elif token == "counter":
            self._read_counter()
        else:
            self._skip_statement(token)
        return None

    def _read_field_statement(self) -> list[Rule] | None:
        """Read a field, and the verdict map, assignment or comparison that follows it."""
        field = self._read_concatenation()
        if self._accept("vmap"):
            return self._read_verdict_map(field)
        if not self._accept("set"):
            self._read_comparison(field)
        elif field == "mark":
            self._rewrites.append(self._read_mark())
        return None

    def _read_extension(self) -> list[Rule] | None:
        """Read an iptables target or match that nft cannot translate. Such a match is undecidable."""
        self._accept("match", "target")
        name = self._next().strip('"')
        if name.isupper():
            return [self._rule(name)]
        if name != "comment":
            self._matches.append(match(None, [name]))
        return None

    def _read_counter(self) -> None:
        words = self._tokens[self._index : self._index + 4]
        if len(words) == 4 and words[::2] == ["packets", "bytes"]:
            self._base["packets"] = maybe_integer(words[1])
            self._base["bytes"] = maybe_integer(words[3])
            self._index += 4
        elif self._accept("name"):
            self._index += 1

    def _skip_statement(self, keyword: str) -> None:
        """Skip a statement that is neither a match nor a verdict, or that matches on state outside the rules."""
        arguments = self._skip_arguments()
        # "add @set { ip saddr limit rate 1/second }" goes on only below the limit.
        if keyword in _UNDECIDABLE or "limit" in arguments or "over" in arguments:
            self._matches.append(match(None, [keyword]))

    def _skip_arguments(self) -> list[str]:
        """Skip to the next verdict or counter, ignoring anything in braces. Returns the skipped tokens."""
        skipped = []
        depth = 0
        while self._peek():
            if depth == 0 and self._peek() in _ENDS:
                break
            token = self._next()
            depth = max(0, depth + _DEPTH_CHANGE.get(token, 0))
            skipped.append(token)
        return skipped

    def _read_concatenation(self) -> str | None:
        """The field to match, or several joined by dots; None if any is unknown."""
        fields = [self._read_field()]
        while self._accept("."):
            fields.append(self._read_field())
        return None if None in fields else " . ".join(filter(None, fields))

    def _read_field(self) -> str | None:
        """The field's name; None if unknown. A field that implies a protocol adds a match for it."""
        prefix = self._next()
        if prefix == "fib":
            return self._read_route_lookup()
        if prefix in _META:
            return _FIELDS.get(f"meta {prefix}")
        if prefix not in _FIELD_PREFIXES:
            return None
        name = self._next()
        if name in ("original", "reply"):  # ct original ip saddr
            self._accept("ip")
            self._index += 1
            return None
        if prefix in _WITH_PORTS and name in ("dport", "sport"):
            if prefix != "th":
                self._matches.append(match("protocol", [prefix]))
            return "port" if name == "dport" else "source_port"
        if prefix in ("ip6", "icmpv6"):
            self._matches.append(match("family", ["ipv6"]))
        return _FIELDS.get(f"{prefix} {name}")

    def _read_route_lookup(self) -> str | None:
        """Read the rest of "fib saddr . iif oif" or "fib daddr type"."""
        words = ["fib"]
        while self._peek() and words[-1] not in ("type", "oif", "oifname", "check"):
            words.append(self._next())
        if words[:2] == ["fib", "saddr"] and words[-1] != "type":
            return "reverse_path"
        return _FIELDS.get(" ".join(words))

    def _read_comparison(self, field: str | None) -> None:
        """Read the operator and values after a field."""
        mask = self._read_bits() if self._accept("&", "and") else ""
        operator = self._next() if self._peek() in ("==", "!=", "!", *_INEQUALITIES) else "=="
        values = self._read_values()
        if self._accept("/"):  # tcp flags syn / fin,syn,rst,ack
            mask = self._read_bits()
        if mask:
            values = [f"{','.join(values)}/{mask}"]
        if operator in _INEQUALITIES and len(values) == 1 and values[0].isdecimal():
            values = [_port_range(operator, int(values[0]))]
        self._matches.append(match(field, values, negated=operator.startswith("!")))

    def _read_bits(self) -> str:
        """Read "(fin | syn)", "fin,syn" or "0x4000"."""
        words = [self._next()]
        if words[0] == "(":
            while self._peek() and words[-1] != ")":
                words.append(self._next())
        while self._accept(",", "|"):
            words.append(self._next())
        return ",".join(word for word in words if word not in "(),|")

    def _read_values(self) -> list[str]:
        """Read a value, a list of values, an anonymous set or a named one."""
        if self._peek() == "{":
            return [element.key for element in self._read_anonymous_set()]
        if self._peek().startswith("@"):
            return self._named_set_values(self._next()[1:])
        values = [self._read_value()]
        while self._accept(",", "|"):
            values.append(self._read_value())
        return values

    def _named_set_values(self, name: str) -> list[str]:
        """The values of a named set: ["none"] if it is empty, and [] if it is unknown or too large, which makes the match undecidable."""
        elements = self._sets.get(name)
        if elements is None or len(elements) > _MAX_ELEMENTS:
            return []
        return [element.key for element in elements] or ["none"]

    def _read_value(self) -> str:
        parts = [self._next().strip('"')]
        while self._accept("."):
            parts.append(self._next().strip('"'))
        return " . ".join(parts)

    def _read_anonymous_set(self) -> list[_Element]:
        start = self._index + 1
        depth = 0
        while self._peek():
            depth += _DEPTH_CHANGE.get(self._next(), 0)
            if depth == 0:
                break
        return _elements(self._tokens[start : self._index - 1])

    def _read_mark(self) -> Rule:
        """Read the rest of "meta mark set 0x1". The mark is only known if it is a single number."""
        words = self._tokens[self._index : self._index + 2]
        self._skip_arguments()
        is_single_word = len(words) == 1 or (len(words) == 2 and words[1] in _ENDS)
        is_number = is_single_word and words[0][0].isdigit()
        return self._rule("MARK", option=words[0] if is_number else None)

    def _read_verdict_map(self, field: str | None) -> list[Rule]:
        """One rule per entry of a verdict map, or one per possible verdict if the entries are unknown."""
        entries = self._read_anonymous_set() if self._peek() == "{" else self._sets.get(self._peek()[1:])
        if entries is None or len(entries) > _MAX_ELEMENTS or any(map(_is_redacted, entries)):
            return [self._rule(target, also=match(None, ["vmap"])) for target in ("ACCEPT", "DROP")]
        rules = []
        for key, verdict in entries:
            condition = None if key == "*" else match(field, [key])
            if len(verdict) > 1:
                rules.append(self._jump(verdict[0], verdict[-1], also=condition))
            elif verdict:
                rules.append(self._rule(_VERDICTS.get(verdict[0]), also=condition))
        return rules


def _is_redacted(entry: _Element) -> bool:
    return any("***" in word for word in entry.value)
