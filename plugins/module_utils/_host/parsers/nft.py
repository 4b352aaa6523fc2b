# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`nft list ruleset`, and the same with -j: chains and rules of nftables in the terms of iptables.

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
from typing import Dict, Iterator, List, Optional, Tuple, TypedDict

from . import _json, _nft_json
from ._lines import lines, outcome, unread
from ._numbers import maybe_integer
from ._packet_filter import Chain, Match, Rule, match, rule
from ._parsed import Parsed, Unread


class Ruleset(TypedDict):
    """Tables as "family name", chains and rules in the tool's order."""

    tables: List[str]
    chains: List[Chain]
    rules: List[Rule]


# Elements of a named set or map: the words of each, and of a map's value.
Elements = List[Tuple[str, List[str]]]

_LONGEST = 65536
_MOST_ELEMENTS = 5000
_VERDICTS = {"accept": "ACCEPT", "drop": "DROP", "return": "RETURN", "queue": "QUEUE", "reject": "REJECT", "synproxy": "SYNPROXY"}
_PRIORITIES = {"raw": -300, "mangle": -150, "dstnat": -100, "filter": 0, "security": 50, "srcnat": 100}
_HOOK = re.compile(r"type \S+ hook (\S+)(?: devices? (?:= )?(.*?))? priority ([^;]{1,40})(?:; policy (\S+?))?;?(?: comment .*)?$")
_TABLE = re.compile(r"table ([a-z0-9]{2,8}) (\S{1,128}) \{")
_OBJECT = re.compile(r"([a-z]+) (\S{1,128}) \{")
_ELEMENTS = re.compile(r'elements = \{((?:"[^"]*"|[^}"])*)\}')
_TOKEN = re.compile(r'"[^"]*"|\*{3}REDACTED\([\w=,]+\)\*{3}|[{},:()|&]|[^\s{},":()|&]+(?::[^\s{},":()|&]+)*')
_QUOTED = re.compile(r'"[^"]*"')
_COMMENT = re.compile(r' ?comment "[^"]*"$| ?# handle [0-9]+$')
# iptables extensions that nft cannot translate: matches in lower case, targets in upper case.
_UNKNOWN_TO_NFT = re.compile(r"# xt_(\w+)")

# Match fields, named as in _packet_filter. Any other field makes a rule undecidable.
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
_TWO_WORDS = frozenset(
    [*_WITH_PORTS, *"ip ip6 icmp icmpv6 igmp arp ether vlan ct meta esp ah comp gre geneve vxlan frag rt hbh dst mh".split()]
)
_META = frozenset("iif oif iifname oifname iiftype oiftype mark skuid skgid pkttype cpu iifgroup oifgroup cgroup nftrace l4proto".split())
_ORDER = {"<": (0, -1), "<=": (0, 0), ">": (1, 65535), ">=": (0, 65535)}
# Statements that neither match nor decide, and those that match on something that is not in the rules.
_ACTIONS = frozenset("log masquerade snat dup fwd tproxy set update add delete mangle offload last flow continue".split())
_OPEN = frozenset("limit quota numgen jhash symhash socket osf ipsec exthdr tunnel meter #".split())
_ENDS = frozenset([*_VERDICTS, "jump", "goto", "counter", "vmap", "dnat", "redirect", "notrack", "xt"])
_STATEMENTS = _ACTIONS | _OPEN | {"counter", "notrack", "xt"}
_BEGINNINGS = _ACTIONS | _OPEN | _TWO_WORDS | _META | _ENDS | {"fib"}


def parse(text: str) -> Parsed[Ruleset]:
    """The whole rule set, in either form."""
    if not _json.is_json(text):
        return _parse(text)
    plain, not_read = _nft_json.as_text(text)
    found = _parse(plain).data
    return outcome(text, found, any(found.values()) or not not_read, not_read)


def _parse(text: str) -> Parsed[Ruleset]:
    reader = _Tables()
    not_read: List[Unread] = []
    for line in lines(text):
        said = line.text.strip()
        if not line.terminated or len(said) > _LONGEST or not reader.read(said):
            not_read.append(unread(line))
    return outcome(text, reader.data, bool(reader.data["tables"]) or not not_read, not_read)


class _Tables:
    """Reads a rule set line by line."""

    def __init__(self) -> None:
        self.data = Ruleset(tables=[], chains=[], rules=[])
        self._table = ""
        self._chain: Optional[Chain] = None
        self._sets: Dict[str, Elements] = {}
        self._open: List[str] = []  # lines of a set, map or other object that has not ended

    def read(self, said: str) -> bool:
        """Read a line; False when it is not understood."""
        if self._open:
            self._object(said)
        elif said == "}":
            self._table, self._chain = self._table if self._chain else "", None
        elif said and not said.startswith("#"):
            return self._in_chain(self._chain, said) if self._chain else self._in_table(said) if self._table else self._begin(said)
        return True

    def _begin(self, said: str) -> bool:
        head = _TABLE.match(said)
        if head is None:
            return False
        self._table, self._sets = f"{head.group(1)} {head.group(2)}", {}
        self.data["tables"].append(self._table)
        return True

    def _in_table(self, said: str) -> bool:
        head = _OBJECT.match(said)
        if head is not None and head.group(1) == "chain":
            name = f"{self._table} {head.group(2)}"
            self._chain = Chain(name=name, hook=None, priority=None, policy=None, packets=None, bytes=None, links=[])
            self.data["chains"].append(self._chain)
        elif "{" in said:
            self._object(said)
        return "{" in said or said.startswith(("flags", "comment"))

    def _object(self, said: str) -> None:
        """Keep the elements of a set or map when its last line has come."""
        self._open.append(said)
        whole = " ".join(self._open)
        if said.endswith("}") and _braces(whole) <= 0:
            head, elements = _OBJECT.match(whole), _ELEMENTS.search(whole)
            if head is not None and head.group(1) in ("set", "map"):
                self._sets[head.group(2)] = _elements(_TOKEN.findall(elements.group(1))) if elements else []
            self._open = []

    def _in_chain(self, chain: Chain, said: str) -> bool:
        if _about_chain(chain, said):
            return True
        rules = list(_Reader(said, chain["name"], self._sets).rules())
        self.data["rules"].extend(rules)
        return bool(rules) and _begins_like_a_rule(said)


def _begins_like_a_rule(said: str) -> bool:
    first = said.split(None, 1)[0]
    return first in _BEGINNINGS or first.startswith("@")


def _braces(said: str) -> int:
    bare = _QUOTED.sub("", said)
    return bare.count("{") - bare.count("}")


def _about_chain(chain: Chain, said: str) -> bool:
    """Parse a line that describes the chain itself."""
    hook = _HOOK.match(said)
    if hook:
        chain["hook"], chain["priority"] = hook.group(1), _priority(hook.group(3))
        chain["links"] = re.findall(r"[\w.@-]+", hook.group(2) or "")
        chain["policy"] = _VERDICTS.get(hook.group(4) or "accept")
    elif said.startswith("policy "):  # releases before 0.9 print it on a line of its own
        chain["policy"] = _VERDICTS.get(said[7:].rstrip(";").strip())
    else:
        return said.startswith('comment "') and said.count('"') == 2
    return True


def _priority(said: str) -> Optional[int]:
    """ "filter - 1", "-300" """
    name, more = [*said.replace("+ ", "").replace("- ", "-").split(), ""][:2]
    base = _PRIORITIES.get(name, maybe_integer(name))
    return None if base is None else base + (maybe_integer(more) or 0)


def _elements(tokens: List[str]) -> Elements:
    """The elements between braces: "10.0.0.1 . 22 timeout 1h : accept"."""
    found: Elements = []
    key: List[str] = []
    value: Optional[List[str]] = None
    skipping = False
    for token in [*tokens, ","]:
        if token == ",":
            if key:
                found.append((" ".join(key), value or []))
            key, value, skipping = [], None, False
        elif token == ":":
            value, skipping = [], False
        elif value is not None:
            value.append(token)
        elif skipping or token in ("timeout", "expires", "comment", "counter", "limit"):
            skipping = True
        else:
            key.append(token.strip('"'))
    return found


class _Reader:
    """Reads the words of one rule from left to right."""

    def __init__(self, said: str, chain: str, sets: Dict[str, Elements]) -> None:
        self._chain, self._text, self._sets = chain, said, sets
        bare = _UNKNOWN_TO_NFT.sub(r'xt "\1"', _COMMENT.sub("", _COMMENT.sub("", said).rstrip()))
        self._tokens = _TOKEN.findall(bare)
        self._at = 0
        self._matches: List[Match] = []
        self._counters: Tuple[Optional[int], Optional[int]] = (None, None)

    def _peek(self) -> str:
        return self._tokens[self._at] if self._at < len(self._tokens) else ""

    def _next(self) -> str:
        token = self._peek()
        self._at += 1
        return token

    def rules(self) -> Iterator[Rule]:
        """The rule, preceded by its packet rewrites, with one rule for each entry of a verdict map."""
        changed = False
        while self._at < len(self._tokens):
            token = self._next()
            if token in _VERDICTS:
                yield self._rule(_VERDICTS[token])
                return
            if token in ("jump", "goto"):
                yield self._rule(self._target(self._next()), token == "goto")
                return
            if token in ("dnat", "redirect"):
                yield self._rule(token.upper(), option="".join(self._tokens[self._at :]).rpartition("to")[2])
                return
            if token == "xt" and self._extension().isupper():
                yield self._rule(self._tokens[self._at - 1].strip('"'))
                return
            if token not in _STATEMENTS:
                self._at -= 1
                key = self._key()
                word = self._peek()
                self._at += word in ("set", "vmap")
                if word == "vmap":
                    yield from self._map(key)
                    return
                if word != "set":
                    self._compare(key)
                elif key == "mark":
                    changed = True
                    yield self._marking()
            elif token == "notrack":
                changed = True
                yield self._rule("NOTRACK")
            elif token != "xt":
                self._pass_over(token)
        if not changed:
            yield self._rule(None)

    def _extension(self) -> str:
        """An iptables target or match that nft cannot translate. Such a match is undecidable."""
        name = self._next()
        name = (self._next() if name in ("match", "target") else name).strip('"')
        if not name.isupper() and name != "comment":
            self._matches.append(match(None, [name]))
        return name

    def _pass_over(self, token: str) -> None:
        """Skip a statement that is neither a match nor a verdict, or that matches on state outside the rules."""
        if token == "counter":
            self._count()
            return
        start = self._at
        self._skip()
        # "add @set { ip saddr limit rate 1/second }" goes on only below the limit.
        if token in _OPEN or {"limit", "over"} & {*self._tokens[start : self._at]}:
            self._matches.append(match(None, [token]))

    def _rule(self, target: Optional[str], goto: bool = False, option: Optional[str] = None, also: Optional[Match] = None) -> Rule:
        made = rule(self._chain, self._text)
        made["target"], made["goto"], made["option"] = target, goto, option
        made["matches"] = [*self._matches, *([also] if also else [])]
        made["packets"], made["bytes"] = self._counters
        return made

    def _target(self, name: str) -> str:
        return f"{self._chain.rsplit(' ', 1)[0]} {name}"

    def _count(self) -> None:
        words = self._tokens[self._at : self._at + 4]
        if words[::2] == ["packets", "bytes"]:
            self._counters = maybe_integer(words[1]), maybe_integer(words[3])
            self._at += 4
        elif words[:1] == ["name"]:
            self._at += 2

    def _skip(self) -> None:
        """Skip to the next verdict or counter, ignoring anything in braces."""
        depth = 0
        while self._at < len(self._tokens):
            token = self._peek()
            if not depth and token in _ENDS:
                return
            depth = max(0, depth + (token == "{") - (token == "}"))
            self._at += 1

    def _key(self) -> Optional[str]:
        """The field to match, or several joined by dots; None if unknown."""
        fields = [self._field()]
        while self._peek() == ".":
            self._at += 1
            fields.append(self._field())
        return None if None in fields else " . ".join(field for field in fields if field)

    def _field(self) -> Optional[str]:
        word = self._next()
        if word == "fib":
            words = [word]
            while self._peek() and words[-1] not in ("type", "oif", "oifname", "check"):
                words.append(self._next())
            return "reverse_path" if words[1] == "saddr" and words[-1] != "type" else _FIELDS.get(" ".join(words))
        if word in _META:
            return _FIELDS.get(f"meta {word}")
        if word not in _TWO_WORDS:
            return None
        second = self._next()
        if second in ("original", "reply"):
            self._at += 2 if self._tokens[self._at : self._at + 1] == ["ip"] else 1
            return None
        if word in _WITH_PORTS and second in ("dport", "sport"):
            if word != "th":
                self._matches.append(match("protocol", [word]))
            return "port" if second == "dport" else "source_port"
        if word in ("ip6", "icmpv6"):
            self._matches.append(match("family", ["ipv6"]))
        return _FIELDS.get(f"{word} {second}")

    def _compare(self, key: Optional[str]) -> None:
        """Parse the operator and values after a field."""
        mask = ""
        if self._peek() in ("&", "and"):
            self._at += 1
            mask = self._bits()
        operator = self._next() if self._peek() in ("==", "!=", "!", *_ORDER) else "=="
        values = self._values()
        if self._peek() == "/":  # tcp flags syn / fin,syn,rst,ack
            self._at += 1
            mask = self._bits()
        if mask:
            values = [f"{','.join(values)}/{mask}"]
        if operator in _ORDER and len(values) == 1 and values[0].isdigit():
            start, end = _ORDER[operator]
            values = [f"{int(values[0]) + start}-{end}" if end > 0 else f"0-{int(values[0]) + end}"]
        self._matches.append(Match(**{**match(key, values), "negated": operator.startswith("!")}))

    def _bits(self) -> str:
        """ "(fin | syn)", "fin,syn", "0x4000" """
        words = [self._next()]
        if words[0] == "(":
            while self._peek() and words[-1] != ")":
                words.append(self._next())
        while self._peek() in (",", "|"):
            words += [self._next(), self._next()]
        return ",".join(word for word in words if word not in "(),|")

    def _values(self) -> List[str]:
        """A value, values with commas, a set in its place or a named one."""
        if self._peek() == "{":
            return [key for key, _unused in self._braced()]
        if self._peek().startswith("@"):
            found = self._sets.get(self._next()[1:])
            return [] if found is None or len(found) > _MOST_ELEMENTS else [key for key, _unused in found] or ["none"]
        values = [self._value()]
        while self._peek() in (",", "|"):
            self._at += 1
            values.append(self._value())
        return values

    def _value(self) -> str:
        words = [self._next().strip('"')]
        while self._peek() == ".":
            words += [self._next(), self._next().strip('"')]
        return " ".join(words)

    def _braced(self) -> Elements:
        start, depth = self._at + 1, 0
        while self._at < len(self._tokens):
            token = self._next()
            depth += (token == "{") - (token == "}")
            if not depth:
                break
        return _elements(self._tokens[start : self._at - 1])

    def _marking(self) -> Rule:
        """meta mark set 0x1"""
        value = self._tokens[self._at : self._at + 2]
        self._skip()
        plain = value[:1] if len(value) == 1 or value[-1] in _ENDS else []
        return self._rule("MARK", option=next((one for one in plain if one[0].isdigit()), None))

    def _map(self, key: Optional[str]) -> Iterator[Rule]:
        """One rule per entry of a verdict map, or one per possible verdict if the entries are unknown."""
        name = self._peek()
        entries = self._braced() if name == "{" else self._sets.get(name[1:])
        if entries is None or len(entries) > _MOST_ELEMENTS or any("***" in word for entry in entries for word in entry[1]):
            for target in ("ACCEPT", "DROP"):
                yield self._rule(target, also=match(None, ["vmap"]))
            return
        for value, verdict in entries:
            also = None if value == "*" else match(key, [value])
            if len(verdict) > 1:
                yield self._rule(self._target(verdict[-1]), verdict[0] == "goto", also=also)
            elif verdict:
                yield self._rule(_VERDICTS.get(verdict[0]), also=also)
