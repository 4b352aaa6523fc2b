# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert one rule of `nft list ruleset` into iptables-style rules, each of which has a single target.

Only what is listed here is understood. Any other condition gets the field None, and any other statement the target UNKNOWN.
"""

from __future__ import annotations

import re
from typing import Callable, Mapping

from ..parsing.numbers import maybe_integer
from .nft_values import CATCH_ALL, CONCATENATION, INEQUALITIES, Element, Elements, Operand, Tokens, set_condition, value_condition
from .packet_filter import UNKNOWN_TARGET, Match, Rule, new_condition, undecidable_condition

_OPERATOR_WORDS = {"lt": "<", "gt": ">"}  # in rules that nft translates from iptables
_HANDLE = re.compile(r" ?# handle [0-9]+$")
# iptables extensions that nft cannot translate: matches in lower case, targets in upper case.
_UNTRANSLATED_EXTENSION = re.compile(r"# xt_(\w+)")
# The translation of multiport's --ports, which is the same with and without "!".
_EITHER_PORT = re.compile(r"\w+ sport \. \w+ dport \{ 0-65535 \. [^}]*\}")
# nft 0.9 prints the target "mangle" of arptables as a comment with its options, such as "# --mangle-ip-s 10.0.0.1".
_ARP_MANGLE_OPTIONS = ("--mangle-ip-s", "--mangle-ip-d", "--mangle-mac-s")
_VERDICTS = {"accept": "ACCEPT", "drop": "DROP", "return": "RETURN", "continue": None}
_ALL_BITS = 0xFFFFFFFF

# Match fields, named as in packet_filter.py. Any other field makes a rule undecidable.
_FIELD_BY_EXPRESSION = {
    "ip saddr": "source",
    "ip daddr": "destination",
    "ip protocol": "protocol",
    "ip frag-off": "fragment",
    "ip length": "length",
    "meta length": "length",
    "udp length": "udp_length",
    "meta iifname": "in_link",
    "meta iif": "in_link",
    "meta oifname": "out_link",
    "meta oif": "out_link",
    "meta l4proto": "protocol",
    "meta nfproto": "family",
    "meta protocol": "family",
    "ether type": "family",
    "ether saddr": "source_mac",
    "ether daddr": "destination_mac",
    "arp saddr ip": "arp_source",
    "arp daddr ip": "arp_destination",
    **{f"arp {name}": "arp_header" for name in ("operation", "htype", "ptype", "hlen", "plen")},
    "meta mark": "mark",
    "meta pkttype": "packet_type",
    "ct state": "state",
    "ct status": "status",
    "ct mark": "connection_mark",
    "tcp flags": "flags",
    "icmp type": "icmp_type",
    "fib daddr type": "destination_type",
    "fib saddr type": "source_type",
    **{f"fib saddr{keys} {result}": "reverse_path" for keys in ("", " . mark", " . iif", " . mark . iif") for result in ("oif", "check")},
    **{f"{protocol} dport": "port" for protocol in ("tcp", "udp", "th")},
    **{f"{protocol} sport": "source_port" for protocol in ("tcp", "udp", "th")},
}
_TRANSPORT_HEADERS = frozenset("tcp udp udplite sctp dccp icmp igmp esp ah comp".split())
_IPV6_HEADERS = frozenset("ip6 icmpv6 frag hbh dst mh srh exthdr".split())
_FIELD_PREFIXES = _TRANSPORT_HEADERS | _IPV6_HEADERS | frozenset("ip th arp ether vlan ct meta rt socket osf ipsec tunnel".split())
_META_KEYS = frozenset(
    "iif oif iifname oifname iiftype oiftype ibrname obrname mark skuid skgid pkttype cpu iifgroup oifgroup cgroup nftrace l4proto".split()
)
_HASHES = ("numgen", "jhash", "symhash")
_EXPRESSION_STARTS = _FIELD_PREFIXES | _META_KEYS | {"fib", "@ll", "@nh", "@th", "@ih", *_HASHES}
# Words after which a field's name goes on: "ct original ip saddr", "ipsec in reqid", "arp saddr ip", "tcp option maxseg".
_QUALIFIERS = re.compile(r"(?:ct|rt|ipsec)(?: original| reply| in| out| ip6?)+|arp [sd]addr|\w+ (?:option|chunk)")
_BINARY_OPERATORS = ("&", "|", "^", "<<", ">>")
# The fields that can be set without an effect on the packet's way.
_HARMLESS_ASSIGNMENT = re.compile(
    r"meta (?:nftrace|priority|secmark)|ct (?:secmark|helper|label|event|timeout|expectation)|ip ecn|tcp option .*"
)
_LOG_OPTIONS = ("prefix", "level", "group", "snaplen", "queue-threshold")
_NAT_FLAGS = ("random", "fully-random", "persistent", ",")


class _NotUnderstood(Exception):
    """The rest of a rule has an unknown form."""


def begins_like_a_rule(line: str) -> bool:
    """Return whether a line starts with a keyword of nft, or with a raw payload expression such as "@th,16,16"."""
    first_word = re.split("[ ,]", line, maxsplit=1)[0]
    return first_word in _EXPRESSION_STARTS or first_word in _STATEMENTS or first_word in _UNMODELLED_WORDS or line[0] == "("


class RuleReader:
    """A parser that consumes the tokens of one nft rule from left to right.

    Attributes:
        inline_chain: The name given to the chain that the rule opens with "jump {", or "".
    """

    def __init__(self, template: Rule, line: str, sets: Mapping[str, Elements]) -> None:
        """Split a line into tokens. `template` has the fields that all its rules share, and `sets` the table's named sets and maps."""
        self._template = template
        self._named_sets = sets
        self._sees_frames = template["chain"].startswith(("netdev ", "bridge ", "arp "))
        line = _EITHER_PORT.sub("xt match multiport", line) if "0-65535 . " in line else line
        self._tokens = Tokens(_UNTRANSLATED_EXTENSION.sub(r'xt "\1"', _HANDLE.sub("", line)) if "#" in line else line)
        self._conditions: list[Match] = []
        self._rules: list[Rule] = []
        self.inline_chain = ""

    def rules(self) -> list[Rule]:
        """Return a rule for each statement that changes the packet, and then one for the verdict or for each entry of a verdict map.

        Each has the conditions to its left. A line with none of these becomes one rule without a target.
        """
        try:
            while self._tokens.peek() not in ("", "comment"):
                self._read_statement()
        except _NotUnderstood:
            self._add(UNKNOWN_TARGET)
        if not self._rules:
            self._add(None)
        return self._rules

    def _add(self, target: str | None, option: str | None = None, goto: bool = False, key: Match | None = None) -> None:
        """Add a rule with the conditions and counters so far. `key` is a condition for this entry of a verdict map only."""
        matches = [*self._conditions, key] if key else list(self._conditions)
        self._rules.append({**self._template, "target": target, "goto": goto, "option": option, "matches": matches})

    def _require(self, field: str, value: str, negated: bool = False) -> None:
        """Add a condition that nft implies, and does not print."""
        condition = new_condition(field, [value], negated)
        if condition not in self._conditions:
            self._conditions.append(condition)

    def _read_statement(self) -> None:
        """Consume one match or statement."""
        if self._tokens.peek() in _STATEMENTS:
            keyword = self._tokens.take()
            _STATEMENTS[keyword](self, keyword)
            return
        names = [self._read_field()]
        while self._tokens.take_if("."):
            names.append(self._read_field())
        if self._tokens.take_if("set"):
            self._read_assignment(names[0])
            return
        operand = Operand(self._field_of(names), self._tokens.value() if self._tokens.take_if("&") else "")
        if self._tokens.take_if("vmap"):
            self._read_verdict_map(operand)
        else:
            self._read_comparison(operand)

    # --- conditions

    def _read_field(self) -> str:
        """Consume and return the name of a field, such as "ip saddr", and add the conditions that it implies."""
        tokens = self._tokens
        prefix = tokens.take()
        if prefix not in _EXPRESSION_STARTS:
            raise _NotUnderstood
        if prefix in _META_KEYS:
            name = f"meta {prefix}"
        elif prefix == "fib":
            name = " ".join([prefix, *self._take_through("type", "oif", "oifname", "check")])
        elif prefix in _HASHES:
            name = " ".join([prefix, *self._take_through("mod"), tokens.take()])
            self._skip_options("seed", "offset")
        elif prefix.startswith("@"):
            name = "".join([prefix, *(tokens.take() for _unused in range(4))])  # "@th,16,16"
        else:
            name = self._read_qualified_name(prefix)
        if tokens.peek() != "missing":  # a TCP option is also missing from a UDP packet
            self._add_implied_conditions(name)
        return name

    def _read_qualified_name(self, prefix: str) -> str:
        name = f"{prefix} {self._tokens.take()}"
        while _QUALIFIERS.fullmatch(name):
            name += f" {self._tokens.take()}".rstrip() or " ?"
        is_option = " option " in name or " chunk " in name
        if (is_option and self._tokens.peek() not in ("exists", "missing")) or (name == "ct count" and self._tokens.peek() == "over"):
            name += f" {self._tokens.take()}"
        return name

    def _take_through(self, *last_words: str) -> list[str]:
        words = [self._tokens.take()]
        while words[-1] not in last_words:
            if not self._tokens.peek():
                raise _NotUnderstood
            words.append(self._tokens.take())
        return words

    def _add_implied_conditions(self, name: str) -> None:
        prefix = name.partition(" ")[0]
        if prefix in _TRANSPORT_HEADERS:
            self._require("protocol", prefix)
        elif prefix in _IPV6_HEADERS:
            self._require("family", "ipv6")
        elif prefix == "arp":
            self._require("protocol", "arp")
        elif self._sees_frames and (prefix in ("ip", "th") or name == "meta l4proto"):
            self._require("protocol", "arp", negated=True)

    def _field_of(self, names: list[str]) -> str | None:
        """Return the field that Match has for these concatenated expressions, or None if any is not supported."""
        fields = [_FIELD_BY_EXPRESSION.get(name, "") for name in names]
        # Above the link layer, a packet may have no Ethernet header.
        if not all(fields) or ("ether type" in names and not self._sees_frames):
            return None
        return CONCATENATION.join(fields)

    def _read_comparison(self, operand: Operand) -> None:
        """Consume the optional operator and the values after a field, and add them to the rule as a condition."""
        tokens = self._tokens
        operator = tokens.take_if("==", "!=", "!", *INEQUALITIES, *_OPERATOR_WORDS)
        operator = _OPERATOR_WORDS.get(operator, operator)
        if tokens.peek() in ("", "map", *_BINARY_OPERATORS):
            raise _NotUnderstood
        if tokens.peek().startswith(("{", "@")):
            self._conditions.append(set_condition(operand, operator, self._read_elements()))
            return
        value = tokens.value()
        if tokens.take_if("/"):  # tcp flags syn / fin,syn,rst,ack
            operand = Operand(operand.field, tokens.value())
        self._conditions.append(value_condition(operand, operator, value))

    def _read_elements(self) -> Elements | None:
        """Consume a set or map in braces, or its "@NAME". An unknown name gives None."""
        return self._tokens.elements() if self._tokens.peek() == "{" else self._named_sets.get(self._tokens.take()[1:])

    # --- verdicts

    def _read_verdict(self, keyword: str) -> None:
        self._add(_VERDICTS[keyword])

    def _read_jump(self, keyword: str) -> None:
        if self._tokens.take_if("{"):
            self.inline_chain = f"{self._template['chain']}#{self._template['number']}"
        self._add(self.inline_chain or self._chain_named(self._tokens.take()), goto=keyword == "goto")

    def _chain_named(self, name: str) -> str:
        table = self._template["chain"].rsplit(" ", 1)[0]
        return f"{table} {name}"

    def _read_verdict_map(self, operand: Operand) -> None:
        """Expand the inline or named map after "vmap" into one rule per entry, which compares a field with the entry's key."""
        entries = self._read_elements()
        if entries is None or not entries.are_known or entries.may_change:
            raise _NotUnderstood
        for key, verdict in sorted(entries.listed, key=lambda entry: entry.key == CATCH_ALL):
            condition = None if key == CATCH_ALL else set_condition(operand, "", Elements([Element(key, [])]))
            if verdict[:1] in (["jump"], ["goto"]):
                self._add(self._chain_named(verdict[-1]), goto=verdict[0] == "goto", key=condition)
            else:
                self._add(_VERDICTS.get(" ".join(verdict), UNKNOWN_TARGET), key=condition)

    def _read_reject(self, _keyword: str) -> None:
        words = self._tokens.rest()
        if "tcp" in words:
            self._require("protocol", "tcp")
        elif "icmpv6" in words:
            self._require("family", "ipv6")
        elif "icmp" in words and self._sees_frames:
            self._require("protocol", "arp", negated=True)
        self._add("REJECT")

    def _read_queue(self, _keyword: str) -> None:
        self._tokens.rest()
        self._add("QUEUE")

    def _read_nat(self, keyword: str) -> None:
        """Consume the rest of "dnat ip to 10.0.0.1:80" or "masquerade". The option is all that follows "to", without flags."""
        if self._tokens.take_if("ip", "ip6") == "ip6":
            self._require("family", "ipv6")
        self._tokens.take_if("to")
        self._add(keyword.upper(), option=" ".join(word for word in self._tokens.rest() if word not in _NAT_FLAGS))

    def _read_extension(self, _keyword: str) -> None:
        """Consume the rest of "xt match NAME" or "xt target NAME", an iptables extension whose options nft does not show."""
        self._tokens.take_if("match", "target")
        name = self._tokens.take().strip('"')
        if name.isupper():
            self._add(name)
        elif name == "mangle":  # the target of arptables
            self._add("SET_ARP")
        elif name != "comment":
            self._conditions.append(undecidable_condition(name))

    def _read_remark(self, _keyword: str) -> None:
        if not self._tokens.take_if(*_ARP_MANGLE_OPTIONS):
            raise _NotUnderstood
        self._add("SET_ARP", option=self._tokens.take())
        self._tokens.rest()

    # --- statements that change the packet

    def _read_notrack(self, _keyword: str) -> None:
        self._add("NOTRACK")

    def _read_assignment(self, name: str) -> None:
        """Consume the value in a statement such as "meta mark set 0x1", and add a rule for it unless it changes nothing."""
        value = self._read_new_value()
        field = _FIELD_BY_EXPRESSION.get(name, name.replace(" ", "_"))
        if field in ("mark", "connection_mark"):
            self._add(*_mark_rule(name.partition(" ")[0], value))
        elif field in ("arp_source", "arp_destination"):
            self._add("SET_ARP", option=value)
        elif name == "ip dscp":
            self._add("DSCP")
        elif not _HARMLESS_ASSIGNMENT.fullmatch(name):
            self._add("SET", option=f"{field} {value}")

    def _read_new_value(self) -> str:
        """Consume and return a value such as "1", "ct mark & 0xff" or "ip saddr map @marks". A map without the key ends the rule."""
        tokens = self._tokens
        words: list[str] = []
        while not words or words[-1] in (".", ",", *_BINARY_OPERATORS):
            words.append(self._read_field() if tokens.peek() in _EXPRESSION_STARTS else tokens.take())
            if operator := tokens.take_if(".", ",", *_BINARY_OPERATORS):
                words.append(operator)
        if "(" in words:
            raise _NotUnderstood
        if "ct mark" in words:
            self._require("connection_mark", "0/0")  # without a connection, reading it ends the rule too
        if tokens.take_if("map"):
            self._read_elements()
            self._conditions.append(undecidable_condition("map"))
            words.append("map")
        return " ".join(words)

    # --- statements that leave the packet alone

    def _read_counter(self, _keyword: str) -> None:
        """Consume the rest of "counter packets 7 bytes 420" and store the numbers, or skip the rest of "counter name NAME"."""
        if self._tokens.take_if("packets"):
            self._template["packets"] = maybe_integer(self._tokens.take())
        if self._tokens.take_if("bytes"):
            self._template["bytes"] = maybe_integer(self._tokens.take())
        if self._tokens.take_if("name"):
            self._read_new_value()

    def _skip_options(self, *names: str) -> None:
        while self._tokens.take_if(*names):
            self._tokens.take()

    def _skip_log(self, _keyword: str) -> None:
        self._skip_options(*_LOG_OPTIONS)
        while self._tokens.take_if("flags"):
            self._tokens.take_if("tcp", "ip")
            self._tokens.value()

    def _skip_harmless(self, _keyword: str) -> None:
        """Skip the rest of "last used 5s" or "flow add @flowtable"."""
        self._skip_options("used", "add", "offload")

    def _read_set_update(self, keyword: str) -> None:
        """Skip the rest of "add @set { ip saddr }" or "meter NAME size 8 { … }". A limit or a protocol's field in it is a condition."""
        self._tokens.take()
        self._skip_options("size")
        if self._tokens.peek() != "{":
            raise _NotUnderstood
        words = set(self._tokens.braces())
        if words & ({"limit", "quota"} | _EXPRESSION_STARTS) - {"ip"} or self._sees_frames:
            self._conditions.append(undecidable_condition(keyword))

    def _read_limit(self, keyword: str) -> None:
        """Skip the rest of "limit rate over 5/second burst 5 packets" or "quota 5 mbytes used 1 kbytes", whose state is not listed."""
        tokens = self._tokens
        self._skip_options("name")
        while tokens.take_if("rate", "over", "until", "burst", "used") or _AMOUNT.fullmatch(tokens.peek()):
            if _AMOUNT.fullmatch(tokens.peek()):
                tokens.take()
        self._conditions.append(undecidable_condition(keyword))


_AMOUNT = re.compile(r"(?:[0-9]+|packets|[kmg]?bytes)(?:/[a-z]+)?")
_STATEMENTS: dict[str, Callable[[RuleReader, str], None]] = {
    **dict.fromkeys(_VERDICTS, RuleReader._read_verdict),
    **dict.fromkeys(["jump", "goto"], RuleReader._read_jump),
    **dict.fromkeys(["dnat", "snat", "redirect", "masquerade"], RuleReader._read_nat),
    **dict.fromkeys(["add", "update", "delete", "meter"], RuleReader._read_set_update),
    **dict.fromkeys(["limit", "quota"], RuleReader._read_limit),
    **dict.fromkeys(["last", "flow"], RuleReader._skip_harmless),
    "reject": RuleReader._read_reject,
    "queue": RuleReader._read_queue,
    "notrack": RuleReader._read_notrack,
    "counter": RuleReader._read_counter,
    "log": RuleReader._skip_log,
    "xt": RuleReader._read_extension,
    "#": RuleReader._read_remark,
}
_UNMODELLED_WORDS = frozenset("dup fwd tproxy synproxy set reset gre gretap geneve vxlan rt0 rt2".split())


def _mark_rule(owner: str, value: str) -> tuple[str, str | None]:
    """Return the target and option with which iptables would set the mark of the packet ("meta") or of its connection ("ct").

    The option is None if the new mark is unknown.
    """
    target = "MARK" if owner == "meta" else "CONNMARK"
    if re.fullmatch(r"0x[0-9a-f]+|[0-9]+", value):
        return target, value
    expression = re.fullmatch(r"(meta|ct) mark(?: & (0x[0-9a-f]+))?(?: ([|^]) (0x[0-9a-f]+))?", value)
    if expression is None:
        return target, None
    source, kept, operator, bits = expression[1], int(expression[2] or hex(_ALL_BITS), 16), expression[3], int(expression[4] or "0", 16)
    if source == owner:
        cleared = ~kept & _ALL_BITS | (bits if operator == "|" else 0)
        return target, f"{bits:#x}/{cleared:#x}"
    if operator:
        return target, None
    return "CONNMARK", f"restore {_ALL_BITS:#x}/{kept:#x}" if owner == "meta" else f"save {kept:#x}/{_ALL_BITS:#x}"
