# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the filters that tc lists, with their conditions in the common format of firewall rules.

Example input:
    ### eth0 ingress
    filter protocol ip pref 49152 u32 chain 0
    filter protocol ip pref 49152 u32 chain 0 fh 800: ht divisor 1
    filter protocol ip pref 49152 u32 chain 0 fh 800::800 order 2048 key ht 800 bkt 0 terminal flowid not_in_hw
      match 00110000/00ff0000 at 8
        action order 1: gact action drop
         random type none pass val 0
         index 1 ref 1 bind 1 installed 95 sec used 2 sec firstused 90 sec
        Action statistics:
        Sent 20188 bytes 14 pkt (dropped 14, overlimits 0 requeues 0)
"""

from __future__ import annotations

import ipaddress
import re
from typing import Iterator, Literal, TypedDict

from ..annotated import Annotated
from ..collector.command import COMMAND_NOT_FOUND
from ..evidence import Evidence, Missing, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from .kernel import has_tc_filters
from .packet_filter import Match, new_condition, undecidable_condition

Effect = Literal["pass", "continue", "drop", "divert", "unknown"]


class Filter(TypedDict):
    """One filter of an interface."""

    link: Annotated[str, "The interface."]
    hook: Annotated[str, "ingress or egress, or root for a filter of the root queueing discipline."]
    preference: Annotated[int, "Filters with a smaller number come first. It also identifies the filter."]
    classifier: Annotated[str, "Its type, such as u32, flower, matchall or bpf."]
    matches: Annotated[list[Match], "Conditions, all of which must hold; empty for any packet."]
    effect: Annotated[Effect, "What it does to a matching packet; divert gives it another interface or header."]
    rewrites: Annotated[list[str], "The fields that it overwrites, such as destination, port, destination_mac, tunnel or checksum."]
    action: Annotated[str, "The action that decides this, as tc prints it; empty if it has none."]
    packets: Annotated[int | None, "Packets that have reached that action since it was added (count)."]
    idle_s: Annotated[int | None, "Time since the last of them, or since it was added, in seconds."]


_COMMAND = "underlay.filters"
_FAILED_DUMP = "Dump terminated"
_SECTION = re.compile(r"### (\S{1,64}) (ingress|egress|root)")
_FILTER = re.compile(r"filter (?:parent \S+ )?protocol (\S+) pref ([0-9]{1,10}) (\w+)(?: chain ([0-9]+))?(.*)")
# Before its filters, each classifier prints a line about itself, and u32 one about each hash table.
_HEADING = re.compile(r"(?: fh [0-9a-f]+: ht divisor [0-9]+)?")
_U32_KEY = re.compile(r"match ([0-9a-f]{8})/([0-9a-f]{8}) at (\S+)(?: \(success [0-9]+ ?\))?")
_ACTION = re.compile(r"(?:action order [0-9]+: +|(?=police ))(.*)")
_IGNORED_LINE = re.compile(r"(?:not_in_hw|in_hw|skip_hw|skip_sw|random type none|used_hw_stats|no_percpu|cookie)\b.*")
_LAST_USE = re.compile(r" used ([0-9]{1,12}) sec")
_PACKETS = re.compile(r"Sent [0-9]{1,20} bytes ([0-9]{1,20}) pkt")
# These do not take the packet away, so their control word decides.
_CONTINUING_ACTION = re.compile(
    r"gact |mirred \(\w+ Mirror|skbedit|csum|connmark|ctinfo|sample|Simple|vlan +pop|pedit|skbmod|nat |tunnel_key"
)
_DIVERTING_ACTION = re.compile(r"mirred \(\w+ Redirect|(?:vlan|mpls) +push|skbmod .*set etype|ife encode")
_FIELD_BY_ACTION = {
    "skbmod .*(?:set dmac|swap mac)": "destination_mac",
    "skbmod .*set smac": "source_mac",
    "skbedit .*ptype (?!host)": "packet_type",
    "nat egress": "source",
    "nat ingress": "destination",
    "tunnel_key": "tunnel",
}
_NAT_NETWORK = re.compile(r"nat (egress|ingress) ([0-9./]{7,18}) ")
# pedit keeps the bits in its mask. Without a header's name, the offset counts from the IP header.
_PEDIT_KEY = re.compile(r"key #[0-9]+ +at (?:(\w+)\+)?(-?[0-9]{1,5}): (?:val|add) [0-9a-f]{8} mask ([0-9a-f]{8})")
_PEDIT_FIELDS = {("eth", "0"): "destination_mac", ("eth", "8"): "source_mac", ("ipv4", "12"): "source", ("ipv4", "16"): "destination"}
_PORT_WORDS = (("tcp", "0"), ("udp", "0"), ("ipv4", "20"))
_IP_HEADER_BYTES = 20
# A policer names its actions for the packets above and within its rate.
_DROPS_AT_ANY_RATE = re.compile(r"police .* action (?:drop|reclassify)/(?:drop|reclassify)\b")
_CONTROL_WORD = re.compile(r"\b(pass|pipe|continue|drop|trap|reclassify|goto|jump|stolen)\b")
# "reclassify" meets the same filter again, until the kernel drops the packet.
_EFFECT_OF_CONTROL_WORD: dict[str, Effect] = {"pass": "pass", "continue": "continue", "drop": "drop", "trap": "drop", "reclassify": "drop"}
_MAX_ACTION_LENGTH = 200
_READABLE_CLASSIFIERS = ("matchall", "u32", "flower", "basic")
_FLOWER_FIELDS = {
    "eth_type": "family",
    "ip_proto": "protocol",
    "src_ip": "source",
    "dst_ip": "destination",
    "src_port": "source_port",
    "dst_port": "port",
}
# The fields of an IPv4 header without options, and of the ports behind it, by the offset and mask of their word.
_U32_NUMBERS = {("8", 0x00FF0000): "protocol", ("20", 0xFFFF0000): "source_port", ("20", 0x0000FFFF): "port"}
_U32_ADDRESSES = {"12": "source", "16": "destination"}


def parse_tc_filter(text: str) -> Parsed[list[Filter]]:
    """Parse `tc -s filter show`, with a header "### LINK HOOK" before each listing, into a list of filters in the order printed.

    A condition that is not understood has the field None.
    """
    scan = Scan(text)
    reader = _Reader()
    for line, stripped in scan.complete_lines():
        if not reader.read(stripped, is_indented=line.text[0].isspace()):
            scan.reject(line)
    return scan.result(reader.filters, understood=reader.place is not None)


class _Reader:
    """A line-by-line parser that collects the filters in `filters`."""

    def __init__(self) -> None:
        self.filters: list[Filter] = []
        self.place: tuple[str, str] | None = None  # the interface and the hook
        self._current: Filter | None = None
        self._is_in_actions = False
        self._is_decided = False  # an action of the current filter has ended the list of actions
        self._is_past_decision = False  # the lines are about a later action
        self._has_hash_tables = False

    def read(self, line: str, is_indented: bool) -> bool:
        """Parse a stripped line, and return whether it was recognised."""
        if section := _SECTION.fullmatch(line):
            self.place = section[1], section[2]
            self._current, self._has_hash_tables = None, False
            return True
        if self.place and (head := _FILTER.fullmatch(line)):
            self._start_filter(self.place, *head.groups(""))
            return True
        if self._current is None or not is_indented:
            return False
        if not _IGNORED_LINE.fullmatch(line):
            self._read_detail(self._current, line)
        return True

    def _start_filter(self, place: tuple[str, str], protocol: str, preference: str, classifier: str, chain: str, rest: str) -> None:
        # u32 lists its other hash tables before the one with which it begins. They see only the packets that a filter sends there.
        is_table = " ht divisor " in rest
        if is_table:
            self._has_hash_tables = not re.search(r"fh 8[0-9a-f]{2}:", rest)
        if _HEADING.fullmatch(rest):
            self._current = None
            return
        matches = [] if protocol == "all" else [new_condition("family", [protocol])]
        is_behind_jump = chain not in ("", "0") or (classifier == "u32" and self._has_hash_tables)
        if is_behind_jump or classifier not in _READABLE_CLASSIFIERS:
            matches.append(undecidable_condition(classifier))
        effect: Effect = "pass"
        if "direct-action" in rest:
            effect = "unknown"
        elif " link " in rest:
            effect = "continue"
        link, hook = place
        self._current = Filter(
            link=link,
            hook=hook,
            preference=int(preference),
            classifier=classifier,
            matches=matches,
            effect=effect,
            rewrites=[],
            action="",
            packets=None,
            idle_s=None,
        )
        self._is_in_actions = self._is_decided = self._is_past_decision = False
        self.filters.append(self._current)

    def _read_detail(self, tc_filter: Filter, line: str) -> None:
        """Add a condition or an action to a filter. The conditions are printed first."""
        if action := _ACTION.fullmatch(line):
            self._is_in_actions = True
            self._is_past_decision = self._is_decided
            if not self._is_decided:
                self._read_action(tc_filter, action[1])
        elif not self._is_in_actions:
            tc_filter["matches"] += _conditions(line)
        elif not self._is_past_decision:
            self._read_action_detail(tc_filter, line)

    def _read_action(self, tc_filter: Filter, action: str) -> None:
        """Apply the next action of a filter."""
        tc_filter["action"] = action[:_MAX_ACTION_LENGTH]
        tc_filter["rewrites"] += (field for pattern, field in _FIELD_BY_ACTION.items() if re.match(pattern, action))
        if action.startswith("csum (iph"):
            tc_filter["rewrites"] = [field for field in tc_filter["rewrites"] if field != "checksum"]
        if nat := _NAT_NETWORK.match(action):
            tc_filter["matches"].append(new_condition(_FIELD_BY_ACTION[f"nat {nat[1]}"], [nat[2]]))
        if effect := _effect_of(action):
            tc_filter["effect"] = effect
            self._is_decided = True

    def _read_action_detail(self, tc_filter: Filter, line: str) -> None:
        if line.startswith("random type"):
            tc_filter["action"] = f"{tc_filter['action']} {line}"[:_MAX_ACTION_LENGTH]
            tc_filter["effect"] = "unknown"
            self._is_decided = True
        elif key := _PEDIT_KEY.fullmatch(line):
            tc_filter["rewrites"] += _edited_fields(header=key[1] or "ipv4", offset=key[2], kept_bits=int(key[3], 16))
        elif last_use := _LAST_USE.search(line):
            tc_filter["idle_s"] = int(last_use[1])
        elif packets := _PACKETS.match(line):
            tc_filter["packets"] = int(packets[1])


def _effect_of(action: str) -> Effect | None:
    """Return what an action does to a packet, or None if it hands the packet on to the next action."""
    if _DIVERTING_ACTION.match(action):
        return "divert"
    if _DROPS_AT_ANY_RATE.match(action):
        return "drop"
    if not _CONTINUING_ACTION.match(action):
        return "unknown"
    control = _CONTROL_WORD.search(action)
    if control is None or control[1] == "pipe":
        return None
    return _EFFECT_OF_CONTROL_WORD.get(control[1], "unknown")


def _edited_fields(header: str, offset: str, kept_bits: int) -> Iterator[str]:
    """Yield the field that a key of pedit overwrites, and "checksum" if it is in the IP header, which pedit does not correct."""
    if (header, offset) in _PORT_WORDS:
        yield "source_port" if kept_bits & 0xFFFF == 0xFFFF else "port"
    else:
        yield _PEDIT_FIELDS.get((header, offset), "other")
    if header == "ipv4" and 0 <= int(offset) < _IP_HEADER_BYTES:
        yield "checksum"


def _conditions(line: str) -> list[Match]:
    """Convert a key of u32, such as "match c0000200/ffffff00 at 12", or of flower, such as "dst_port 6677"."""
    if key := _U32_KEY.fullmatch(line):
        return list(_u32_conditions(int(key[1], 16), int(key[2], 16), offset=key[3]))
    name, _space, value = line.partition(" ")
    is_masked_port = name.endswith("_port") and "/" in value
    if name not in _FLOWER_FIELDS or is_masked_port:
        return [undecidable_condition(name)]
    if name == "ip_proto" and re.fullmatch("[0-9a-f]{2}", value):  # flower has no name for GRE, and prints its number in hexadecimal
        value = str(int(value, 16))
    return [new_condition(_FLOWER_FIELDS[name], [value])]


def _u32_conditions(value: int, mask: int, offset: str) -> Iterator[Match]:
    """Yield a condition for each field that a 32-bit word of the packet is compared with, and an undecidable one for any other bits."""
    prefix_length = bin(mask).count("1")
    is_netmask = bin(mask).rstrip("0").count("0") == 1 and mask >> 31
    if offset in _U32_ADDRESSES and is_netmask:
        yield new_condition(_U32_ADDRESSES[offset], [f"{ipaddress.IPv4Address(value)}/{prefix_length}"])
        return
    for (field_offset, field_mask), field in _U32_NUMBERS.items():
        if offset == field_offset and mask & field_mask == field_mask:
            lowest_bit = field_mask & -field_mask
            yield new_condition(field, [str((value & field_mask) // lowest_bit)])
            mask &= ~field_mask
    if mask:
        yield undecidable_condition("u32")


@subsystem("filters", [_COMMAND, "underlay.kernel_modules"], groups=["compute", "gateway"])
def build(evidence: Evidence) -> list[Filter]:
    """List the tc filters of all interfaces. Without tc, the kernel's modules may show that there are none.

    Raises:
        NotApplicable: The command was not run on this host.
        Missing: The output is unusable.
    """
    evidence.require_command(_COMMAND)
    if evidence.exit_code(_COMMAND) == COMMAND_NOT_FOUND and has_tc_filters(evidence.untracked_copy()) is False:
        return []
    if _FAILED_DUMP in evidence.stderr(_COMMAND):  # the other interfaces may have been listed
        raise Missing(f"{_COMMAND}: {evidence.error_line(_COMMAND)}", _COMMAND)
    return evidence.read(_COMMAND, parse_tc_filter)
