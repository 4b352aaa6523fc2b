# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse iptables rules from `iptables-save`, or from `iptables -L` where that is missing."""

from __future__ import annotations

import re
from collections import Counter
from typing import NamedTuple, Sequence, TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas
from .packet_filter import LEGACY, NF_TABLES, Chain, Match, Rule, new_condition, new_rule, on_one_line, undecidable_condition


class PacketFilter(TypedDict):
    """An iptables rule set. `loaded` is False if the table is not loaded; `hidden` quotes, by back end, a warning about rules not shown."""

    loaded: bool
    hidden: dict[str, str]
    chains: list[Chain]
    rules: list[Rule]


_NOT_LOADED = "is not loaded"
# iptables-save names its back end only in some releases, so the collector does too.
NF_TABLES_HEADING = re.compile(r"^# .*(?:\(nf_tables\)|by xtables-save)", re.MULTILINE)
_BACKEND_BY_WARNING = {"legacy tables present": LEGACY, "incompatible": NF_TABLES, "tables of nf_tables were not listed": NF_TABLES}
_REMARK = re.compile(r'--(?:comment|n?f?log-prefix) "(?:[^"\\]|\\.){0,256}"(?!\S)')
_COUNTERS = re.compile(r"\[([0-9]{1,20}):([0-9]{1,20})\]")
_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|\S+')
_PORTS = re.compile(r"[0-9]{1,5}(?::[0-9]{1,5})?")
_MAX_LINE_LENGTH = 8192

_PRIORITIES = {"raw": -300, "mangle": -150, "nat": -100, "filter": 0, "security": 50}
_SOURCE_NAT_PRIORITY = 100
_NF_TABLES_SECURITY_PRIORITY = 150
_HOOKS = frozenset(["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"])
_HOOKS_OF_TABLE: dict[str, set[str]] = {"filter": {"INPUT", "FORWARD", "OUTPUT"}, "raw": {"PREROUTING", "OUTPUT"}}

# Options with one value, and the field that they compare.
_FIELD_BY_OPTION: dict[str, str] = {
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
    "--mac-source": "source_mac",
    "--mark": "mark",
    "--length": "length",
    "--icmp-type": "icmp_type",
}
# Options without a value, and the (field, values) that each one matches.
_VALUELESS_OPTIONS: dict[str, tuple[str, list[str]]] = {
    "--syn": ("flags", ["SYN/FIN,SYN,RST,ACK"]),
    "-f": ("fragment", ["yes"]),
    "--physdev-is-bridged": ("bridge_port", ["+"]),
}
# Match extensions whose options are in the tables above. Others (set, limit, recent, …) cannot be evaluated.
_SUPPORTED_EXTENSIONS = frozenset(
    "tcp udp sctp dccp icmp multiport state conntrack comment iprange addrtype pkttype physdev mac mark length".split()
)
_ADDRESS_TYPES = ("source_type", "destination_type")
_TARGET_OPTIONS = ("--to-destination", "--to-source", "--to", "--to-ports", "--set-xmark", "--set-mark")
_MARK_COPY = re.compile(r"--(save|restore)-mark(?: --nfmask (\w+) --ctmask (\w+))?")
_ALL_BITS = "0xffffffff"


class _Counters(NamedTuple):
    packets: int | None = None
    bytes: int | None = None


def parse_iptables_save(text: str) -> Parsed[PacketFilter]:
    """Parse `iptables-save` (with or without -c) or `iptables -S`.

    Example input:
        *filter
        :INPUT DROP [12:3456]
        [7:420] -A INPUT -p udp -m udp --dport 6677 -j ACCEPT
        COMMIT

    Returns:
        The chains and rules of all tables, in the order printed. Chains outside the filter table are prefixed with their table, as in "nat
        PREROUTING".
    """
    scan = Scan(_REMARK.sub(on_one_line, text))
    reader = _SaveReader()
    understood = False
    for line, stripped in scan.complete_lines():
        if len(stripped) > _MAX_LINE_LENGTH or not reader.read(stripped):
            scan.reject(line)
        else:
            understood = True
    _qualify_jump_targets(reader.ruleset)
    return scan.result(reader.ruleset, understood)


class _SaveReader:
    """A line-by-line parser of iptables-save. The legacy tables come before those of nf_tables."""

    def __init__(self) -> None:
        self.ruleset = PacketFilter(loaded=True, hidden={}, chains=[], rules=[])
        self._backend = LEGACY
        self._table = "filter"
        self._rule_counts: Counter[str] = Counter()

    def read(self, line: str) -> bool:
        """Parse a stripped line, and return whether it was recognised."""
        if line.startswith("*") and len(line.split()) == 1:
            self._table = line[1:]
        elif line.startswith("#"):
            _read_comment(self.ruleset, line)
            if NF_TABLES_HEADING.match(line):
                self._backend = NF_TABLES
        else:
            return line == "COMMIT" or self._add_chain_or_rule(line)
        return True

    def _add_chain_or_rule(self, line: str) -> bool:
        """Add the chain or rule on a line to the rule set, and return whether the line was recognised.

        A rule reads "-A INPUT …". A chain reads ":INPUT DROP [12:3456]" in iptables-save, and "-P INPUT DROP" or "-N NAME" in iptables -S.
        """
        words = _TOKEN.findall(line) if '"' in line else line.split()
        counters, words = _split_counters(words)
        if len(words) < 2:
            return False
        command, name, *arguments = words
        if command == "-A":
            self._add_rule(_qualified_name(self._table, name), line, arguments, counters)
        elif command.startswith(":"):
            self._add_chain(command[1:], policy=name, counters=_split_counters(arguments)[0])
        elif command == "-P" and arguments:
            self._add_chain(name, arguments[0], counters)
        elif command == "-N" and not arguments:
            self._add_chain(name, policy="-", counters=_Counters())
        else:
            return False
        return True

    def _add_chain(self, name: str, policy: str, counters: _Counters) -> None:
        chain = _new_chain(self._backend, self._table, name, policy, counters)
        chains = self.ruleset["chains"]
        # nft can give a built-in chain's name to a chain without a hook. iptables-save then lists both.
        if name in _HOOKS:
            chains[:] = [other for other in chains if (other["backend"], other["name"]) != (chain["backend"], chain["name"])]
        chains.append(chain)

    def _add_rule(self, chain: str, line: str, options: list[str], counters: _Counters) -> None:
        place = f"{self._backend} {chain}"
        self._rule_counts[place] += 1
        rule = new_rule(chain, line, self._backend, self._rule_counts[place])
        rule["packets"], rule["bytes"] = counters
        _read_options(rule, options)
        if " --limit-iface" in line:  # the type of an address then depends on the interface
            rule["matches"] = [
                undecidable_condition("addrtype") if match["field"] in _ADDRESS_TYPES else match for match in rule["matches"]
            ]
        self.ruleset["rules"].append(rule)


def _read_comment(ruleset: PacketFilter, comment: str) -> None:
    """Update the rule set if a "#" line reports that the table is not loaded, or that iptables cannot show some rules."""
    if comment.endswith(_NOT_LOADED):
        ruleset["loaded"] = False
    for warning, backend in _BACKEND_BY_WARNING.items():
        if warning in comment:
            ruleset["hidden"][backend] = comment.lstrip("# ")[:200]


def _qualify_jump_targets(ruleset: PacketFilter) -> None:
    """Prefix each target that is a chain with its table, so that it equals the chain's name: "DOCKER" becomes "nat DOCKER".

    This runs after parsing, because only the full list of chains distinguishes a chain from a built-in target.
    """
    chain_names = {chain["name"] for chain in ruleset["chains"]}
    for rule in ruleset["rules"]:
        table = rule["chain"].rpartition(" ")[0]
        qualified = f"{table} {rule['target']}"
        if qualified in chain_names:
            rule["target"] = qualified


def _new_chain(backend: str, table: str, name: str, policy: str, counters: _Counters) -> Chain:
    """Create a chain with its policy's counters. Only built-in chains get a netfilter hook, a type and a priority."""
    builtin = name in _HOOKS_OF_TABLE.get(table, _HOOKS) and policy != "-"
    return Chain(
        name=_qualified_name(table, name),
        backend=backend,
        hook=name.lower() if builtin else None,
        type=_chain_type(table, name) if builtin else None,
        dormant=False,
        priority=_priority(backend, table, name) if builtin else None,
        policy=policy if policy in ("ACCEPT", "DROP", "QUEUE", "RETURN") else None,
        packets=counters.packets,
        bytes=counters.bytes,
        links=[],
    )


def _chain_type(table: str, name: str) -> str:
    if table == "nat":
        return "nat"
    return "route" if (table, name) == ("mangle", "OUTPUT") else "filter"


def _priority(backend: str, table: str, name: str) -> int:
    if table == "nat" and name in ("INPUT", "POSTROUTING"):
        return _SOURCE_NAT_PRIORITY
    return _NF_TABLES_SECURITY_PRIORITY if (backend, table) == (NF_TABLES, "security") else _PRIORITIES.get(table, 0)


def _qualified_name(table: str, name: str) -> str:
    """Return a chain's name prefixed with its table, as in "nat PREROUTING". The filter table gets no prefix."""
    return name if table == "filter" else f"{table} {name}"


def _split_counters(words: list[str]) -> tuple[_Counters, list[str]]:
    """Return the packet and byte counters among a line's words (both None if absent), and the remaining words.

    `iptables-save -c` prints them first, as "[8:576]". `iptables -vS` prints them as the option "-c 8 576".
    """
    bracketed = _COUNTERS.fullmatch(words[0]) if words else None
    if bracketed:
        return _Counters(*map(int, bracketed.groups())), words[1:]
    if "-c" in words:
        index = words.index("-c")
        counters = _Counters(*map(maybe_integer, words[index + 1 : index + 3]))
        if None not in counters:
            return counters, words[:index] + words[index + 3 :]
    return _Counters(), words


def _read_options(rule: Rule, words: list[str]) -> None:
    """Fill in a rule's matches and target from the words after "-A CHAIN", such as "! -i lo -p udp --dport 6677 -j ACCEPT"."""
    index = 0
    while index < len(words):
        negated = words[index] == "!"
        if negated:
            index += 1
        option = _word_at(words, index)
        index += 1
        if option in _FIELD_BY_OPTION and _word_at(words, index) == "!":  # before iptables 1.4.3: "-s ! 10.0.0.0/8"
            negated = True
            index += 1
        value = _word_at(words, index)
        if option in ("-j", "-g"):
            # The remaining options belong to the target and don't affect the match.
            rule["target"] = value or None
            rule["goto"] = option == "-g"
            rule["option"] = _target_option(value, words[index + 1 :])
            break
        if option == "-m" and value not in _SUPPORTED_EXTENSIONS:
            end = _end_of_extension(words, index + 1)
            rule["matches"].append(_extension_match(value, words[index + 1 : end]))
            index = end
            continue
        condition = _option_match(option, value, _word_at(words, index + 1))
        if condition is not None:
            rule["matches"].append({**condition, "negated": negated})
        index += _value_count(option, value)


def _word_at(words: Sequence[str], index: int) -> str:
    return words[index] if index < len(words) else ""


def _target_option(target: str, words: Sequence[str]) -> str | None:
    """Return the redirect destination or the mark from a target's words, or None if it has no option of interest.

    CONNMARK's copy of a mark gives "save NFMASK/CTMASK" or "restore NFMASK/CTMASK", and CT gives all its words.
    """
    if target == "CT":
        return " ".join(words)
    if target == "CONNMARK" and words[:1] not in (["--set-xmark"], ["--set-mark"]):
        copy = _MARK_COPY.fullmatch(" ".join(words))
        return f"{copy[1]} {copy[2] or _ALL_BITS}/{copy[3] or _ALL_BITS}" if copy else None
    if target == "CONNMARK" and len(words) > 2:  # it also shifts the mark
        return None
    for index, word in enumerate(words):
        if word in _TARGET_OPTIONS:
            return _word_at(words, index + 1)
    return "" if target == "REDIRECT" else None


def _end_of_extension(words: Sequence[str], index: int) -> int:
    """Return the index at which a match extension's options end: that of the next -m, -j or -g, or the end of the rule."""
    while index < len(words) and words[index] not in ("-m", "-j", "-g"):
        index += 1
    return index


def _extension_match(name: str, options: Sequence[str]) -> Match:
    """Return the condition for a match extension "-m NAME" whose options are not parsed one by one.

    Only rpfilter and connmark are understood. Any other extension gets the field None, which means that it cannot be evaluated.
    """
    if name == "rpfilter":
        return new_condition("reverse_path", ["missing" if "--invert" in options else "exists"])
    if name == "connmark" and "--mark" in options[-2:-1]:
        return new_condition("connection_mark", [options[-1]], negated=options[0] == "!")
    return undecidable_condition(name)


def _value_count(option: str, next_word: str) -> int:
    """Return how many values follow an iptables option. An unknown option is assumed to take one, unless another option comes next."""
    if option in _VALUELESS_OPTIONS or option.startswith("--limit-iface"):
        return 0
    if option == "--tcp-flags":
        return 2
    if option in _FIELD_BY_OPTION or option in ("-m", "--comment"):
        return 1
    return 0 if next_word.startswith("-") else 1


def _option_match(option: str, value: str, second_value: str) -> Match | None:
    """Convert an iptables option into a condition, or return None if the option does not restrict the rule.

    An unknown option gives a condition with the field None, which means that it cannot be evaluated.

    Args:
        option: The option, such as "--dport".
        value: The word after the option; empty at the end of the rule.
        second_value: The word after `value`. Only "--tcp-flags MASK FLAGS" uses it.
    """
    if option in ("-m", "--comment") or option.startswith("--limit-iface"):
        return None
    if option in _VALUELESS_OPTIONS:
        return new_condition(*_VALUELESS_OPTIONS[option])
    if option == "--tcp-flags":
        return new_condition("flags", [f"{second_value}/{value}"])
    if option not in _FIELD_BY_OPTION or not value:
        return undecidable_condition(option)
    field = _FIELD_BY_OPTION[option]
    if field == "protocol" and value in ("all", "0"):
        return None
    values = list(filter(None, value.split(",")))
    if field in ("port", "source_port", "length"):
        return _port_match(field, values)
    return new_condition(field, values)


def _port_match(field: str, ports: list[str]) -> Match:
    """Return a condition on ports or lengths, rewriting "1:1023" as "1-1023". Service names give the field None."""
    are_numeric = all(map(_PORTS.fullmatch, ports))
    return new_condition(field if are_numeric else None, [port.replace(":", "-") for port in ports])


_CHAIN = re.compile(r"Chain (\S{1,64}) \((?:policy ([A-Z]+)(?: (\S+) packets, (\S+) bytes)?|-?[0-9]+ references?)\)")
_ROUNDED_COUNTER = re.compile(r"([0-9]{1,20})([KMGT]?)")
_UNITS = {"": 1, "K": 1000, "M": 1000**2, "G": 1000**3, "T": 1000**4}
_ADDRESS = re.compile(r"!?(?:[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F:]{2,39})(?:/[0-9A-Fa-f.:]{1,39})?")
_NETWORKS = {"loopback/8": "127.0.0.0/8", "link-local/16": "169.254.0.0/16", "default": "0.0.0.0/0"}
_ANYWHERE = ("0.0.0.0/0", "::/0", "anywhere")
_WILDCARDS = ("all", "0", "*", "any", *_ANYWHERE)
_LISTED_PORTS = re.compile(r"(?:tcp|udp|sctp) dpts?:(!?)([0-9:]{1,11})$|multiport dports (\S+)$")
_RANGE = re.compile(r"[0-9]{1,5}(?:-[0-9]{1,5})?")
_STATE = re.compile(r"(?:ct)?state (!?)(\S+)$")
_COMMENT = re.compile(r"/\* .*? \*/")
# Target options affect the action, not the match.
_NOT_A_CONDITION = re.compile(r"\[goto\]|reject-with \S+|LOG (?:flags|level) .*|(?:tcp|udp|sctp)$")
# The match extensions and target options that follow the destination.
_EXTENSIONS = re.compile(
    r"(?:tcp|udp|sctp) dpts?:!?[0-9:]+|multiport dports \S+|(?:ct)?state \S+|reject-with \S+|\[goto\]|LOG (?:flags|level) .*|\S+"
)


class _Row(NamedTuple):
    """A rule, split into its columns."""

    columns: dict[str, str]  # the values to the left of the source address, by column name
    source: str
    destination: str
    extensions: str  # the rest of the line, without comments
    text: str


def parse_iptables_list(text: str) -> Parsed[PacketFilter]:
    """Parse `iptables -L -n`, with or without -v, -x and --line-numbers.

    Example input:
        Chain INPUT (policy DROP 12 packets, 3456 bytes)
         pkts bytes target     prot opt in     out     source               destination
            7   420 ACCEPT     udp  --  *      *       0.0.0.0/0            0.0.0.0/0            udp dpt:6677

    Without -v, interfaces are not printed, so every rule's matches are incomplete. Without -x, large counters are rounded (12K), including
    policy counters.

    Returns:
        The chains and rules of the listed table, which is assumed to be the filter table.
    """
    scan = Scan(text)
    ruleset = PacketFilter(loaded=True, hidden={}, chains=[], rules=[])
    heading: list[str] = []
    for line, stripped in nonblank(text):
        chain = _CHAIN.fullmatch(stripped)
        words = stripped.split()
        if chain and line.terminated:
            name, policy, packets, byte_count = chain.groups("")
            counters = _Counters(_parse_counter(packets), _parse_counter(byte_count))
            ruleset["chains"].append(_new_chain(LEGACY, "filter", name, policy, counters))
            heading = []
        elif _is_heading(words):
            heading = words
        elif stripped.startswith("#"):
            _read_comment(ruleset, stripped)
        elif not line.terminated or not _add_listed_rule(ruleset, heading, stripped):
            scan.reject(line)
    return scan.result(ruleset, understood=bool(ruleset["chains"]))


def _is_heading(words: list[str]) -> bool:
    """Return whether the words are the column headings that `iptables -L` prints for each chain."""
    return "target" in words[:4] and "prot" in words and "source" in words


def _parse_counter(text: str) -> int | None:
    """Parse a counter such as "420" or "12K" (12000), or return None if the text is not a counter."""
    counter = _ROUNDED_COUNTER.fullmatch(text)
    if counter is None:
        return None
    digits, unit = counter.groups()
    return int(digits) * _UNITS[unit]


def _add_listed_rule(ruleset: PacketFilter, heading: list[str], line: str) -> bool:
    """Add a row of `iptables -L` to the most recent chain, and return whether it is a valid rule. `heading` has the column names."""
    if not ruleset["chains"] or not heading or len(line) > _MAX_LINE_LENGTH:
        return False
    row = _split_row(heading, line)
    if row is None:
        return False
    chain = ruleset["chains"][-1]["name"]
    earlier = [rule["number"] for rule in ruleset["rules"][-1:] if rule["chain"] == chain]
    rule = new_rule(chain, row.text, LEGACY, number=1 + sum(earlier))
    rule["target"] = row.columns.get("target")
    rule["goto"] = "[goto]" in row.extensions
    rule["packets"] = _parse_counter(row.columns.get("pkts", ""))
    rule["bytes"] = _parse_counter(row.columns.get("bytes", ""))
    rule["matches"] = _listed_matches(row)
    ruleset["rules"].append(rule)
    return True


def _split_row(heading: list[str], line: str) -> _Row | None:
    """Split a row of `iptables -L` into the columns named in `heading`, or return None if the row does not fit them."""
    names = heading[: heading.index("source")]
    words = list(map(_numeric_network, line.split()))
    source_index = _find_source(words, len(names))
    if source_index is None or source_index + 1 >= len(words):
        return None
    if source_index < len(names):
        # The target column is blank in a rule that only counts.
        names = [name for name in names if name != "target"]
    columns = dict(zip(names, words))
    source, destination = words[source_index : source_index + 2]
    if not _is_address(destination) or _parse_counter(columns.get("pkts", "0")) is None:
        return None
    # Anything after the destination is free text, such as "udp dpt:6677".
    column_count = source_index + 2
    extensions = "".join(line.split(None, column_count)[column_count:])
    return _Row(columns, source, destination, extensions=_COMMENT.sub("", extensions), text=" ".join(words))


def _find_source(words: list[str], column: int) -> int | None:
    """Return the index of the source address in a row of `iptables -L`, or None if it is not found.

    `column` is the index of "source" in the heading. The address comes one word earlier in a rule that only counts, because its target
    column is blank.
    """
    for index in range(max(column - 1, 0), min(column + 1, len(words))):
        if _is_address(words[index]):
            return index
    return None


def _listed_matches(row: _Row) -> list[Match]:
    """Return the conditions in a row of `iptables -L`, leaving out wildcards. Conditions that cannot be evaluated have the field None."""
    values = {
        "protocol": row.columns.get("prot"),
        "source": row.source,
        "destination": row.destination,
        "in_link": row.columns.get("in"),
        "out_link": row.columns.get("out"),
    }
    matches = []
    for field, value in values.items():
        if value and value.lstrip("!") not in _WILDCARDS:
            matches.append(new_condition(field, [value.lstrip("!")], negated=value.startswith("!")))
    if row.columns.get("opt", "--") != "--":  # this column shows the -f option
        matches.append(new_condition("fragment", ["yes"], negated=row.columns["opt"].startswith("!")))
    if "in" not in row.columns:
        # Without -v, the rule may be limited to an interface that is not shown.
        matches.append(undecidable_condition("interface"))
    extensions = [extension for extension in _EXTENSIONS.findall(row.extensions) if not _NOT_A_CONDITION.match(extension)]
    return matches + list(map(_listed_extension_match, extensions))


def _numeric_network(word: str) -> str:
    """Replace a name from /etc/networks, which iptables prints without -n, with its address: "loopback/8" becomes "127.0.0.0/8"."""
    negation = "!" if word.startswith("!") else ""
    name = word[len(negation) :]
    return negation + _NETWORKS.get(name, name)


def _is_address(word: str) -> bool:
    """Return whether a word of `iptables -L` is an address, a network or "anywhere".

    A dot or colon is required because a plain number would also match the pattern for IPv6.
    """
    if word in _ANYWHERE:
        return True
    has_separator = "." in word or ":" in word
    return has_separator and _ADDRESS.fullmatch(word) is not None


def _listed_extension_match(extension: str) -> Match:
    """Convert a match as `iptables -L` prints it, such as "udp dpt:6677" or "state NEW", into a condition.

    Only numeric destination ports and connection states can be evaluated. Anything else gets the field None.
    """
    if ports := _LISTED_PORTS.match(extension):
        negation, port_range, port_list = ports.groups()
        values = (port_range or port_list).replace(":", "-").split(",")
        are_numeric = all(map(_RANGE.fullmatch, values))
        return Match(field="port" if are_numeric else None, one_of=values, negated=negation == "!")
    if state := _STATE.match(extension):
        negation, states = state.groups()
        return new_condition("state", split_commas(states), negated=negation == "!")
    return undecidable_condition(extension)
