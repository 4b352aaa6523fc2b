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

Chains are named "family table chain". Named sets are inlined, and verdict maps are expanded to one rule per entry. A condition that cannot
be evaluated from the listing is called undecidable, and has the field None.
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing.lines import Scan, lines
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from .packet_filter import Chain, Match, Rule, new_condition, new_rule, undecidable_condition


class Ruleset(TypedDict):
    """The tables (named "family name"), chains and rules of nftables, in the order printed."""

    tables: list[str]
    chains: list[Chain]
    rules: list[Rule]


class _Element(NamedTuple):
    """An element of a set or map."""

    key: str
    value: list[str]  # the words of a map's value, such as a verdict


_MAX_LINE_LENGTH = 65536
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
_UNTRANSLATED_EXTENSION = re.compile(r"# xt_(\w+)")
# nft 0.9 prints the target "mangle" of arptables as a comment with its options, such as "# --mangle-ip-s 10.0.0.1".
_ARP_MANGLE_OPTIONS = ("--mangle-ip-s", "--mangle-ip-d", "--mangle-mac-s")

# Match fields, named as in packet_filter.py. Any other field makes a rule undecidable.
_FIELD_BY_EXPRESSION = {
    "ip saddr": "source",
    "ip daddr": "destination",
    "ip protocol": "protocol",
    "ip frag-off": "fragment",
    "ip length": "length",
    "meta length": "length",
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
    "arp saddr": "arp_source",
    "arp daddr": "arp_destination",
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
_ADDRESSING_FIELDS = ("source", "destination", "source_port", "port", "source_mac", "destination_mac")
_PROTOCOLS_WITH_PORTS = ("tcp", "udp", "sctp", "dccp", "udplite", "th")
_FIELD_PREFIXES = frozenset(
    [*_PROTOCOLS_WITH_PORTS, *"ip ip6 icmp icmpv6 igmp arp ether vlan ct meta esp ah comp gre geneve vxlan frag rt hbh dst mh".split()]
)
_META_KEYS = frozenset(
    "iif oif iifname oifname iiftype oiftype mark skuid skgid pkttype cpu iifgroup oifgroup cgroup nftrace l4proto".split()
)
_INEQUALITIES = ("<", "<=", ">", ">=")
_HIGHEST_PORT = 65535
# Statements that neither test the packet nor accept or drop it.
_ACTIONS = frozenset("log masquerade snat dup fwd tproxy set update add delete mangle offload last flow continue".split())
# Statements that depend on state which the listing does not show, such as a rate limit.
_STATEFUL_STATEMENTS = frozenset("limit quota numgen jhash symhash socket osf ipsec exthdr tunnel meter #".split())
_ARGUMENT_TERMINATORS = frozenset([*_VERDICTS, "jump", "goto", "counter", "vmap", "dnat", "redirect", "notrack", "xt"])
_STATEMENTS = _ACTIONS | _STATEFUL_STATEMENTS | (_ARGUMENT_TERMINATORS - {"vmap"})  # everything that does not start with a field
_RULE_START_WORDS = _ACTIONS | _STATEFUL_STATEMENTS | _FIELD_PREFIXES | _META_KEYS | _ARGUMENT_TERMINATORS | {"fib"}
_CONDITION_START_WORDS = _STATEFUL_STATEMENTS | _FIELD_PREFIXES | _META_KEYS | {"fib", "@ll", "@nh", "@th", "@ih"}
# A field's name after one of these words is an argument, not a new condition: "log flags tcp options", "meta mark set ct mark".
_WORDS_BEFORE_OPERAND = frozenset("set add update delete flags to snat fwd tproxy jhash ct meta rt socket original reply . & | ^".split())


def parse(text: str) -> Parsed[Ruleset]:
    """Parse `nft list ruleset` into tables, chains and rules. An empty rule set is valid."""
    scan = Scan(text)
    reader = _RulesetReader()
    for line in lines(text):
        stripped = line.text.strip()
        if not line.terminated or len(stripped) > _MAX_LINE_LENGTH or not reader.read(stripped):
            scan.reject(line)
    return scan.result(reader.ruleset, understood=bool(reader.ruleset["tables"]) or not scan.unparsed)


class _RulesetReader:
    """A line-by-line parser that tracks the open table, chain or set, and collects the result in `ruleset`."""

    def __init__(self) -> None:
        self.ruleset = Ruleset(tables=[], chains=[], rules=[])
        self._current_table: str | None = None  # "FAMILY NAME"
        self._current_chain: Chain | None = None
        self._named_sets: dict[str, list[_Element]] = {}
        self._open_object_lines: list[str] = []  # the lines so far of an unfinished set, map or other object

    def read(self, line: str) -> bool:
        """Parse a stripped line according to the enclosing block (set, chain or table), and return whether it was recognised."""
        if self._open_object_lines:
            self._read_in_object(line)
            return True
        if not line or line.startswith("#"):
            return True
        if line == "}":
            self._close_block()
            return True
        if self._current_chain:
            return self._read_in_chain(self._current_chain, line)
        if self._current_table:
            return self._read_in_table(line)
        return self._start_table(line)

    def _close_block(self) -> None:
        """Handle a closing brace: end the current chain, or the table if no chain is open."""
        if self._current_chain:
            self._current_chain = None
        else:
            self._current_table = None

    def _start_table(self, line: str) -> bool:
        """Open the table declared by a line such as "table inet firewall {", and return False for any other line."""
        head = _TABLE.match(line)
        if head is None:
            return False
        family, name = head.groups()
        self._current_table = f"{family} {name}"
        self._named_sets = {}
        self.ruleset["tables"].append(self._current_table)
        return True

    def _read_in_table(self, line: str) -> bool:
        """Parse a line directly inside a table, and return whether it was recognised.

        The line may open a chain or another object such as a set, or give the table's flags or comment, which are ignored.
        """
        if "{" not in line:
            return line.startswith(("flags", "comment"))
        head = _OBJECT.match(line)
        if head is not None and head["kind"] == "chain":
            name = f"{self._current_table} {head['name']}"
            self._current_chain = Chain(name=name, hook=None, priority=None, policy=None, packets=None, bytes=None, links=[])
            self.ruleset["chains"].append(self._current_chain)
        else:
            self._read_in_object(line)
        return True

    def _read_in_object(self, line: str) -> None:
        """Buffer a line of a set, map or other object. Once its braces are balanced, store the elements of a set or map by its name."""
        self._open_object_lines.append(line)
        if not line.endswith("}"):
            return
        text = " ".join(self._open_object_lines)
        if _has_open_brace(text):
            return
        self._open_object_lines = []
        head = _OBJECT.match(text)
        if head is not None and head["kind"] in ("set", "map"):
            element_list = _ELEMENTS.search(text)
            tokens = _TOKEN.findall(element_list.group(1)) if element_list else []
            self._named_sets[head["name"]] = _parse_elements(tokens)

    def _read_in_chain(self, chain: Chain, line: str) -> bool:
        """Parse a chain's setting or rule, and return whether the line was recognised.

        A rule that starts with an unknown word is reported as unrecognised, but is still added, because it may affect packets.
        """
        if _read_chain_setting(chain, line):
            return True
        rules = _RuleReader(line, chain["name"], self._named_sets).rules()
        self.ruleset["rules"].extend(rules)
        return bool(rules) and _begins_like_a_rule(line)


def _begins_like_a_rule(line: str) -> bool:
    """Return whether a line starts with a known nft keyword, or with a raw payload expression such as "@th,16,16"."""
    first_word = line.split(None, 1)[0]
    return first_word in _RULE_START_WORDS or first_word.startswith("@")


def _has_open_brace(text: str) -> bool:
    """Return whether the text has an unclosed brace outside quoted strings."""
    unquoted = _QUOTED.sub("", text)
    return unquoted.count("{") > unquoted.count("}")


def _read_chain_setting(chain: Chain, line: str) -> bool:
    """Apply a line such as "type filter hook input priority filter; policy drop;" to `chain`.

    Returns:
        True if the line is the chain's hook, policy or comment, and False for any other line, such as a rule.
    """
    if base_chain := _HOOK.match(line):
        hook, devices, priority, policy = base_chain.groups("")
        chain["hook"] = hook
        chain["priority"] = _parse_priority(priority)
        chain["links"] = re.findall(r"[\w.@-]+", devices)
        chain["policy"] = _VERDICTS.get(policy or "accept")
    elif line.startswith("policy "):  # releases before 0.9 print it on a line of its own
        chain["policy"] = _VERDICTS.get(line[len("policy ") :].rstrip(";").strip())
    else:
        return line.startswith('comment "') and line.count('"') == 2
    return True


def _parse_priority(text: str) -> int | None:
    """Convert a chain priority such as "filter - 1" or "-300" to a number, or return None if its name is unknown."""
    words = text.replace("+ ", "").replace("- ", "-").split()
    name, adjustment = [*words, ""][:2]  # the adjustment is optional
    base = _PRIORITIES.get(name, maybe_integer(name))
    if base is None:
        return None
    return base + (maybe_integer(adjustment) or 0)


def _parse_elements(tokens: list[str]) -> list[_Element]:
    """Parse the comma-separated elements of a set or map from the tokens between its braces.

    An element is "KEY [OPTIONS] [: VALUE]", such as "10.0.0.1 . 22 timeout 1h : accept". The options are dropped.
    """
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
    """Return the range of ports that satisfies an inequality, such as "0-1023" for "< 1024"."""
    if operator == "<":
        return f"0-{bound - 1}"
    if operator == "<=":
        return f"0-{bound}"
    lowest = bound + 1 if operator == ">" else bound
    return f"{lowest}-{_HIGHEST_PORT}"


class _RuleReader:
    """A parser that consumes the tokens of one nft rule from left to right."""

    def __init__(self, line: str, chain: str, sets: dict[str, list[_Element]]) -> None:
        """Split the rule on `line` into tokens. `sets` holds the table's named sets and maps, which the rule may refer to."""
        self._rule_template = new_rule(chain, line)  # the fields shared by all rules that this line expands to
        self._named_sets = sets
        # Strip twice, because a rule may end with both 'comment "…"' and "# handle N".
        without_comments = _COMMENT.sub("", _COMMENT.sub("", line).rstrip())
        # Rewrite "# xt_NAME", an iptables extension that nft cannot translate, as the statement 'xt "NAME"'.
        self._tokens: list[str] = _TOKEN.findall(_UNTRANSLATED_EXTENSION.sub(r'xt "\1"', without_comments))
        self._token_index = 0
        self._conditions: list[Match] = []
        self._packet_changing_rules: list[Rule] = []  # statements that change the packet without ending the rule

    def rules(self) -> list[Rule]:
        """Convert the nft rule into iptables-style rules, each of which has a single target.

        Statements that change the packet (such as mark) come first, followed by the verdict, or by one rule per entry of a verdict map. A
        line with neither becomes one rule without a target.
        """
        while self._peek():
            verdicts = self._read_statement()
            if verdicts is not None:
                return self._packet_changing_rules + verdicts
        return self._packet_changing_rules or [self._build_rule(target=None)]

    def _peek(self) -> str:
        """Return the next token without consuming it, or "" at the end of the rule."""
        return self._tokens[self._token_index] if self._token_index < len(self._tokens) else ""

    def _consume(self) -> str:
        """Consume and return the next token, or "" at the end of the rule."""
        token = self._peek()
        self._token_index += 1
        return token

    def _consume_if(self, *tokens: str) -> bool:
        """Consume the next token if it is one of `tokens`, and return whether it was."""
        if self._peek() not in tokens:
            return False
        self._token_index += 1
        return True

    def _build_rule(self, target: str | None, goto: bool = False, option: str | None = None, extra_match: Match | None = None) -> Rule:
        """Build a rule with this target from the conditions and counters parsed so far.

        `option` is the target's argument, such as a mark. `extra_match` is a condition for this rule only, such as a verdict map's key.
        """
        matches = [*self._conditions, extra_match] if extra_match else list(self._conditions)
        return {**self._rule_template, "target": target, "goto": goto, "option": option, "matches": matches}

    def _build_jump(self, keyword: str, chain: str, extra_match: Match | None = None) -> Rule:
        """Build a rule whose target is another chain of the same table. `keyword` is "jump" or "goto"."""
        table = self._rule_template["chain"].rsplit(" ", 1)[0]  # chains are named "FAMILY TABLE CHAIN"
        return self._build_rule(f"{table} {chain}", goto=keyword == "goto", extra_match=extra_match)

    def _read_statement(self) -> list[Rule] | None:
        """Consume one match or statement.

        Returns:
            The resulting rules if the statement ends the rule, as a verdict, jump or DNAT does, or None if parsing should continue.
        """
        token = self._peek()
        if token not in _STATEMENTS:
            return self._read_field_statement()
        self._token_index += 1
        if token in _VERDICTS:
            return [self._build_rule(_VERDICTS[token])]
        if token in ("jump", "goto"):
            return [self._build_jump(token, self._consume())]
        if token in ("dnat", "redirect"):
            destination = "".join(self._tokens[self._token_index :]).rpartition("to")[2]  # "dnat to 10.0.0.1:80"
            return [self._build_rule(token.upper(), option=destination)]
        if token == "xt":
            return self._read_extension()
        if token == "#" and self._consume_if(*_ARP_MANGLE_OPTIONS):
            return [self._build_rule("SET_ARP", option=self._consume())]
        if token == "notrack":
            self._packet_changing_rules.append(self._build_rule("NOTRACK"))
        elif token == "counter":
            self._read_counter()
        else:
            self._skip_statement(token)
        return None

    def _read_field_statement(self) -> list[Rule] | None:
        """Consume a field and its verdict map ("ct state vmap …"), assignment ("meta mark set 1") or comparison ("udp dport 6677").

        An assignment becomes a MARK rule, a SET rule if it overwrites an address or a port, or a SET_ARP rule with the new address.

        Returns:
            The rules of a verdict map, or None if parsing should continue.
        """
        field = self._read_concatenation()
        if self._consume_if("vmap"):
            return self._read_verdict_map(field)
        if not self._consume_if("set"):
            self._read_comparison(field)
        elif field == "mark":
            self._packet_changing_rules.append(self._read_mark())
        elif field in ("arp_source", "arp_destination"):
            self._packet_changing_rules.append(self._build_rule("SET_ARP", option="".join(self._skip_arguments())))
        else:
            self._skip_arguments()
            if field in _ADDRESSING_FIELDS:
                self._packet_changing_rules.append(self._build_rule("SET", option=field))
        return None

    def _read_extension(self) -> list[Rule] | None:
        """Consume the rest of "xt match NAME" or "xt target NAME", an iptables extension that nft cannot translate.

        Returns:
            The finished rule for a target, whose name is in upper case. None for a match, which is added as a condition that cannot be
            evaluated, unless it is only a comment.
        """
        self._consume_if("match", "target")
        name = self._consume().strip('"')
        if name.isupper():
            return [self._build_rule(name)]
        if name == "mangle":  # the target of arptables, whose options newer versions of nft leave out
            return [self._build_rule("SET_ARP")]
        if name != "comment":
            self._conditions.append(undecidable_condition(name))
        return None

    def _read_counter(self) -> None:
        """Consume the rest of "counter packets 7 bytes 420" and store the numbers, or skip the rest of "counter name NAME"."""
        words = self._tokens[self._token_index : self._token_index + 4]
        if len(words) == 4 and words[::2] == ["packets", "bytes"]:
            self._rule_template["packets"] = maybe_integer(words[1])
            self._rule_template["bytes"] = maybe_integer(words[3])
            self._token_index += 4
        elif self._consume_if("name"):
            self._token_index += 1

    def _skip_statement(self, keyword: str) -> None:
        """Skip the arguments of a statement that is not modelled, such as "log" or "limit".

        If the statement depends on run-time state, as a rate limit or quota does, add a condition that cannot be evaluated.
        """
        arguments = self._skip_arguments(stop_at_condition=keyword not in _STATEFUL_STATEMENTS)
        # "add @set { ip saddr limit rate 1/second }" matches only below the limit.
        if keyword in _STATEFUL_STATEMENTS or "limit" in arguments or "over" in arguments:
            self._conditions.append(undecidable_condition(keyword))

    def _skip_arguments(self, stop_at_condition: bool = True) -> list[str]:
        """Consume and return a statement's arguments: the tokens up to the next verdict, counter or the like outside braces.

        Args:
            stop_at_condition: Also stop at the next condition, such as "tcp dport 22". A field that is merely an operand, like "ct mark" in
                "meta mark set ct mark", does not start one.
        """
        skipped = []
        depth = 0
        while self._peek():
            at_condition = self._peek() in _CONDITION_START_WORDS and self._tokens[self._token_index - 1] not in _WORDS_BEFORE_OPERAND
            if depth == 0 and (self._peek() in _ARGUMENT_TERMINATORS or (stop_at_condition and at_condition)):
                break
            token = self._consume()
            depth = max(0, depth + _DEPTH_CHANGE.get(token, 0))
            skipped.append(token)
        return skipped

    def _read_concatenation(self) -> str | None:
        """Consume one or more fields, such as "ip saddr . tcp dport", and return their names ("source . port"); None if any is unknown."""
        fields = [self._read_field()]
        while self._consume_if("."):
            fields.append(self._read_field())
        known_fields = [field for field in fields if field is not None]
        return " . ".join(known_fields) if len(known_fields) == len(fields) else None

    def _read_field(self) -> str | None:
        """Consume a field such as "ip saddr", and return its name in Match ("source"), or None if it is not supported.

        A field that implies a protocol, as "tcp dport" and "ip6 saddr" do, also adds a condition for that protocol.
        """
        prefix = self._consume()
        if prefix == "fib":
            return self._read_route_lookup()
        if prefix == "arp":
            return self._read_arp_field()
        if prefix in _META_KEYS:
            return _FIELD_BY_EXPRESSION.get(f"meta {prefix}")
        if prefix not in _FIELD_PREFIXES:
            return None
        name = self._consume()
        if name in ("original", "reply"):  # a conntrack tuple, such as "ct original ip saddr", is skipped as unsupported
            self._consume_if("ip")
            self._token_index += 1
            return None
        if name == "option":  # skip the option's name and field: "tcp option maxseg size 1400", "tcp option sack-perm exists"
            self._token_index += 1
            if self._peek() not in ("exists", "missing"):
                self._token_index += 1
        if prefix in _PROTOCOLS_WITH_PORTS and prefix != "th":  # "th" is the transport header of any protocol
            self._conditions.append(new_condition("protocol", [prefix]))
        if prefix in _PROTOCOLS_WITH_PORTS and name in ("dport", "sport"):
            return "port" if name == "dport" else "source_port"
        if prefix in ("ip6", "icmpv6"):
            self._conditions.append(new_condition("family", ["ipv6"]))
        return _FIELD_BY_EXPRESSION.get(f"{prefix} {name}")

    def _read_arp_field(self) -> str | None:
        """Consume the rest of a field such as "arp daddr ip" or "arp operation", and return its name in Match, or None."""
        name = self._consume()
        if name not in ("saddr", "daddr"):
            return "arp_header"
        is_ip_address = self._consume() == "ip"
        return _FIELD_BY_EXPRESSION[f"arp {name}"] if is_ip_address else None

    def _read_route_lookup(self) -> str | None:
        """Consume the rest of a "fib" expression, and return its field name in Match, or None if it is not supported.

        "fib saddr . iif oif" looks up the route back to the sender, so it is a reverse path test. "fib daddr type" gives an address type.
        """
        words = ["fib"]
        while self._peek() and words[-1] not in ("type", "oif", "oifname", "check"):
            words.append(self._consume())
        if words[:2] == ["fib", "saddr"] and words[-1] != "type":
            return "reverse_path"
        return _FIELD_BY_EXPRESSION.get(" ".join(words))

    def _read_comparison(self, field: str | None) -> None:
        """Consume the optional mask, optional operator and values after a field, and add them to the rule as a condition.

        Masked values are stored as "VALUE/MASK", and an inequality as a port range. `field` is None if the field is not supported.
        """
        mask = self._read_bits() if self._consume_if("&", "and") else ""
        operator = self._consume() if self._peek() in ("==", "!=", "!", *_INEQUALITIES) else "=="
        values = self._read_values()
        if self._consume_if("/"):  # tcp flags syn / fin,syn,rst,ack
            mask = self._read_bits()
        if mask:
            values = [f"{','.join(values)}/{mask}"]
        if operator in _INEQUALITIES and len(values) == 1 and values[0].isdecimal():
            values = [_port_range(operator, int(values[0]))]
        self._conditions.append(new_condition(field, values, negated=operator.startswith("!")))

    def _read_bits(self) -> str:
        """Consume a bit mask such as "(fin | syn)", "fin,syn" or "0x4000", and return its parts joined by commas."""
        words = [self._consume()]
        if words[0] == "(":
            while self._peek() and words[-1] != ")":
                words.append(self._consume())
        while self._consume_if(",", "|"):
            words.append(self._consume())
        return ",".join(word for word in words if word not in "(),|")

    def _read_values(self) -> list[str]:
        """Consume and return the values to compare with: "22", "established,related", a set "{ 22, 80 }" or a named set "@ports"."""
        if self._peek() == "{":
            return [element.key for element in self._read_anonymous_set()]
        if self._peek().startswith("@"):
            return self._named_set_values(self._consume()[1:])
        values = [self._read_value()]
        while self._consume_if(",", "|"):
            values.append(self._read_value())
        return values

    def _named_set_values(self, name: str) -> list[str]:
        """Return the values of a named set.

        An unknown or oversized set gives [], which marks the condition as impossible to evaluate. An empty set therefore gives the
        placeholder ["none"] instead.
        """
        elements = self._named_sets.get(name)
        if elements is None or len(elements) > _MAX_ELEMENTS:
            return []
        return [element.key for element in elements] or ["none"]

    def _read_value(self) -> str:
        """Consume one value, which may be a concatenation such as "10.0.0.1 . 22", and return it without quotes."""
        parts = [self._consume().strip('"')]
        while self._consume_if("."):
            parts.append(self._consume().strip('"'))
        return " . ".join(parts)

    def _read_anonymous_set(self) -> list[_Element]:
        """Consume an inline set or map from its "{" to the matching "}", and return its elements."""
        start = self._token_index + 1
        depth = 0
        while self._peek():
            depth += _DEPTH_CHANGE.get(self._consume(), 0)
            if depth == 0:
                break
        return _parse_elements(self._tokens[start : self._token_index - 1])

    def _read_mark(self) -> Rule:
        """Consume the value in "meta mark set 0x1" and return a MARK rule, whose option is None unless the value is a plain number."""
        words = self._skip_arguments()
        is_number = len(words) == 1 and words[0][0].isdigit()
        return self._build_rule("MARK", option=words[0] if is_number else None)

    def _read_verdict_map(self, field: str | None) -> list[Rule]:
        """Expand the inline or named map after "vmap" into one rule per entry, which compares `field` with the entry's key.

        If the map is unknown, too large or redacted, either verdict is possible. The result is then an ACCEPT and a DROP rule, each with a
        condition that cannot be evaluated.
        """
        is_inline = self._peek() == "{"  # otherwise the token is "@NAME"
        entries = self._read_anonymous_set() if is_inline else self._named_sets.get(self._peek()[1:])
        if entries is None or len(entries) > _MAX_ELEMENTS or any(map(_is_redacted, entries)):
            return [self._build_rule(target, extra_match=undecidable_condition("vmap")) for target in ("ACCEPT", "DROP")]
        rules = []
        for key, verdict in entries:
            condition = None if key == "*" else new_condition(field, [key])
            if len(verdict) > 1:  # "jump CHAIN" or "goto CHAIN"
                rules.append(self._build_jump(verdict[0], verdict[-1], extra_match=condition))
            elif verdict:
                rules.append(self._build_rule(_VERDICTS.get(verdict[0]), extra_match=condition))
        return rules


def _is_redacted(entry: _Element) -> bool:
    """Return whether the redaction of secrets has masked part of a map entry's value."""
    return any("***" in word for word in entry.value)
