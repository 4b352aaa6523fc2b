# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules of iptables, from iptables-save or, where that is missing, from `iptables -L`."""

from __future__ import annotations

import re
from typing import NamedTuple, Sequence, TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas
from .packet_filter import Chain, Match, Rule, match, new_rule


class PacketFilter(TypedDict):
    """`loaded` is False if the table is not loaded. `hidden` quotes the tool's warning about rules that it cannot show."""

    loaded: bool
    hidden: str | None
    chains: list[Chain]
    rules: list[Rule]


_NOT_LOADED = "is not loaded"
_HIDDEN = ("legacy tables present", "is incompatible, use")
_COUNTERS = re.compile(r"\[([0-9]{1,20}):([0-9]{1,20})\]")
_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|\S+')
_PORTS = re.compile(r"[0-9]{1,5}(?::[0-9]{1,5})?")
_MAX_LENGTH = 8192

_PRIORITIES = {"raw": -300, "mangle": -150, "nat": -100, "filter": 0, "security": 50}
_HOOKS = frozenset(["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"])
_HOOKS_OF_TABLE: dict[str, set[str]] = {"filter": {"INPUT", "FORWARD", "OUTPUT"}, "raw": {"PREROUTING", "OUTPUT"}}

# Options with one value, and the field that they compare.
_FIELDS: dict[str, str] = {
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
_FLAGS: dict[str, tuple[str, list[str]]] = {
    "--syn": ("flags", ["SYN/FIN,SYN,RST,ACK"]),
    "-f": ("fragment", ["yes"]),
    "--physdev-is-bridged": ("bridge_port", ["+"]),
    "--physdev-is-in": ("bridge_port", ["+"]),
}
# Matches whose options are in the tables above. Others (set, limit, recent, …) may hold or not.
_PLAIN_MATCHES = frozenset("tcp udp sctp dccp icmp multiport state conntrack comment iprange addrtype pkttype physdev mark".split())
_TARGET_OPTIONS = ("--to-destination", "--to-ports", "--set-xmark", "--set-mark", "--notrack")


class _Counters(NamedTuple):
    packets: int | None = None
    bytes: int | None = None


def parse_iptables_save(text: str) -> Parsed[PacketFilter]:
    """`iptables-save -c`: chains and rules of all tables with their counters; also without counters, and `iptables -S`.

    *filter
    :INPUT DROP [12:3456]
    [7:420] -A INPUT -p udp -m udp --dport 6677 -j ACCEPT
    COMMIT

    Chains outside the filter table are prefixed with their table ("nat PREROUTING").

    Returns chains and rules of all tables in the tool's order.
    """
    scan = Scan(text)
    data = PacketFilter(loaded=True, hidden=None, chains=[], rules=[])
    table = "filter"
    understood = False
    for line, stripped in scan.complete_lines():
        if len(stripped) > _MAX_LENGTH:
            scan.reject(line)
            continue
        if stripped.startswith("*") and len(stripped.split()) == 1:
            table = stripped[1:]
        elif stripped.startswith("#"):
            _read_comment(data, stripped)
        elif stripped != "COMMIT" and not _add_chain_or_rule(data, table, stripped):
            scan.reject(line)
            continue
        understood = True
    _qualify_jump_targets(data)
    return scan.result(data, understood)


def _read_comment(data: PacketFilter, comment: str) -> None:
    if comment.endswith(_NOT_LOADED):
        data["loaded"] = False
    if any(warning in comment for warning in _HIDDEN):
        data["hidden"] = comment.lstrip("# ")[:200]


def _qualify_jump_targets(data: PacketFilter) -> None:
    """Prefix targets with their table if they are chains. This needs all chains to be known."""
    chain_names = {chain["name"] for chain in data["chains"]}
    for rule in data["rules"]:
        table = rule["chain"].rpartition(" ")[0]
        qualified = f"{table} {rule['target']}"
        if qualified in chain_names:
            rule["target"] = qualified


def _add_chain_or_rule(data: PacketFilter, table: str, line: str) -> bool:
    """Add the chain or rule on a line. Returns False if it is neither."""
    words = _TOKEN.findall(line) if '"' in line else line.split()
    counters, words = _split_counters(words)
    if len(words) < 2:
        return False
    command, *arguments = words
    if command == "-A":
        chain, *options = arguments
        rule = new_rule(_qualified_name(table, chain), line)
        rule["packets"], rule["bytes"] = counters
        _read_options(rule, options)
        data["rules"].append(rule)
    elif command.startswith(":"):
        policy, *rest = arguments
        counters, _rest = _split_counters(rest)
        data["chains"].append(_new_chain(table, command[1:], policy, *counters))
    elif command == "-P" and len(arguments) >= 2:
        name, policy = arguments[:2]
        data["chains"].append(_new_chain(table, name, policy, *counters))
    elif command == "-N" and len(arguments) == 1:
        data["chains"].append(_new_chain(table, arguments[0], "-", None, None))
    else:
        return False
    return True


def _new_chain(table: str, name: str, policy: str, packets: int | None, size: int | None) -> Chain:
    """Build a Chain. Only built-in chains have a hook and a priority."""
    builtin = name in _HOOKS_OF_TABLE.get(table, _HOOKS)
    return Chain(
        name=_qualified_name(table, name),
        hook=name.lower() if builtin else None,
        priority=_PRIORITIES.get(table, 0) if builtin else None,
        policy=policy if policy in ("ACCEPT", "DROP", "QUEUE", "RETURN") else None,
        packets=packets,
        bytes=size,
        links=[],
    )


def _qualified_name(table: str, name: str) -> str:
    """A chain's name, prefixed with its table unless that is filter."""
    return name if table == "filter" else f"{table} {name}"


def _split_counters(words: list[str]) -> tuple[_Counters, list[str]]:
    """Split a rule into its counters ("[8:576]" from iptables-save -c, "-c 8 576" from iptables -vS) and the other words."""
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
    """Fill in a rule's matches and target."""
    index = 0
    while index < len(words):
        negated = words[index] == "!"
        if negated:
            index += 1
        option = _word_at(words, index)
        index += 1
        if option in _FIELDS and _word_at(words, index) == "!":  # before 1.4.3: "-s ! 10.0.0.0/8"
            negated = True
            index += 1
        value = _word_at(words, index)
        if option in ("-j", "-g"):
            # The remaining options belong to the target and don't affect the match.
            rule["target"] = value or None
            rule["goto"] = option == "-g"
            rule["option"] = _target_option(words[index:])
            break
        if option == "-m" and value not in _PLAIN_MATCHES:
            end = _end_of_extension(words, index + 1)
            rule["matches"].append(_extension_match(value, words[index:end]))
            index = end
            continue
        condition = _condition(option, value, _word_at(words, index + 1))
        if condition is not None:
            rule["matches"].append({**condition, "negated": negated})
        index += _value_count(option, value)


def _word_at(words: Sequence[str], index: int) -> str:
    return words[index] if index < len(words) else ""


def _target_option(words: Sequence[str]) -> str | None:
    """The redirect target or the mark, from the words after -j."""
    for index, word in enumerate(words):
        if word in _TARGET_OPTIONS:
            return _word_at(words, index + 1)
    return None


def _end_of_extension(words: Sequence[str], index: int) -> int:
    """The index after the options of a match extension."""
    while index < len(words) and words[index] not in ("-m", "-j", "-g"):
        index += 1
    return index


def _extension_match(name: str, options: Sequence[str]) -> Match:
    """The condition for "-m NAME". Only rpfilter is understood; any other gets the field None, which means that it may or may not hold."""
    if name != "rpfilter":
        return match(None, [name])
    route = "missing" if "--invert" in options else "exists"
    return match("reverse_path", [route])


def _value_count(option: str, next_word: str) -> int:
    """How many values follow an option."""
    if option in _FLAGS or option.startswith("--limit-iface"):
        return 0
    if option == "--tcp-flags":
        return 2
    if option in _FIELDS or option in ("-m", "--comment"):
        return 1
    return 0 if next_word.startswith("-") else 1


def _condition(option: str, value: str, second_value: str) -> Match | None:
    """The condition that an option states; None if it does not restrict the rule."""
    if option in ("-m", "--comment") or option.startswith("--limit-iface"):
        return None
    if option in _FLAGS:
        return match(*_FLAGS[option])
    if option == "--tcp-flags":
        return match("flags", [f"{second_value}/{value}"])
    if option not in _FIELDS or not value:
        return match(None, [option])
    field = _FIELDS[option]
    if field == "protocol" and value in ("all", "0"):
        return None
    values = list(filter(None, value.split(",")))
    if field in ("port", "source_port"):
        return _port_match(field, values)
    return match(field, values)


def _port_match(field: str, ports: list[str]) -> Match:
    are_numeric = all(map(_PORTS.fullmatch, ports))
    return match(field if are_numeric else None, [port.replace(":", "-") for port in ports])


_CHAIN = re.compile(r"Chain (\S{1,64}) \((?:policy ([A-Z]+)(?: (\S+) packets, (\S+) bytes)?|-?[0-9]+ references?)\)")
_ROUNDED_COUNTER = re.compile(r"([0-9]{1,20})([KMGT]?)")
_UNITS = {"": 1, "K": 1000, "M": 1000**2, "G": 1000**3, "T": 1000**4}
_ADDRESS = re.compile(r"!?(?:[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F:]{2,39})(?:/[0-9A-Fa-f.:]{1,39})?")
_NETWORKS = {"loopback/8": "127.0.0.0/8", "link-local/16": "169.254.0.0/16", "default": "0.0.0.0/0"}
_ANYWHERE = ("0.0.0.0/0", "::/0", "anywhere")
_ANY = ("all", "0", "*", "any", *_ANYWHERE)
_LISTED_PORTS = re.compile(r"(?:tcp|udp|sctp) dpts?:(!?)([0-9:]{1,11})$|multiport dports (\S+)$")
_RANGE = re.compile(r"[0-9]{1,5}(?:-[0-9]{1,5})?")
_STATE = re.compile(r"(?:ct)?state (!?)(\S+)$")
_COMMENT = re.compile(r"/\* .*? \*/")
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


def parse_iptables_list(text: str) -> Parsed[PacketFilter]:
    """`iptables -L -n -v`: chains and rules with their counters; also without -v, and with -x or --line-numbers.

    Chain INPUT (policy DROP 12 packets, 3456 bytes)
     pkts bytes target     prot opt in     out     source               destination
        7   420 ACCEPT     udp  --  *      *       0.0.0.0/0            0.0.0.0/0            udp dpt:6677

    Without -v, interfaces are not printed, so every rule's matches are incomplete. Without -x, large counters are rounded (12K), including
    policy counters.

    Returns chains and rules of the one table that was listed, which is called filter here.
    """
    scan = Scan(text)
    data = PacketFilter(loaded=True, hidden=None, chains=[], rules=[])
    heading: list[str] = []
    for line, stripped in nonblank(text):
        chain = _CHAIN.fullmatch(stripped)
        words = stripped.split()
        if chain and line.terminated:
            name, policy, packets, size = chain.groups("")
            data["chains"].append(_new_chain("filter", name, policy, _count(packets), _count(size)))
            heading = []
        elif _is_heading(words):
            heading = words
        elif stripped.startswith("#"):
            if "legacy tables present" in stripped:
                data["hidden"] = stripped.lstrip("# ")[:200]
        elif not line.terminated or not _add_listed_rule(data, heading, stripped):
            scan.reject(line)
    return scan.result(data, understood=bool(data["chains"]))


def _is_heading(words: list[str]) -> bool:
    return "target" in words[:4] and "prot" in words and "source" in words


def _count(text: str) -> int | None:
    counter = _ROUNDED_COUNTER.fullmatch(text)
    if counter is None:
        return None
    digits, unit = counter.groups()
    return int(digits) * _UNITS[unit]


def _add_listed_rule(data: PacketFilter, heading: list[str], line: str) -> bool:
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
    rule["matches"] = _listed_matches(row)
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


def _listed_matches(row: _Row) -> list[Match]:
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
    return matches + list(map(_listed_extension_match, extensions))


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


def _listed_extension_match(extension: str) -> Match:
    if ports := _LISTED_PORTS.match(extension):
        negation, port_range, port_list = ports.groups()
        values = (port_range or port_list).replace(":", "-").split(",")
        are_numeric = all(map(_RANGE.fullmatch, values))
        return Match(field="port" if are_numeric else None, one_of=values, negated=negation == "!")
    if state := _STATE.match(extension):
        negation, states = state.groups()
        return match("state", split_commas(states), negated=negation == "!")
    return match(None, [extension])
