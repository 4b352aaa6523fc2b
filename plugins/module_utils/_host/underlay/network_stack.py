# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the kernel's network stack: reverse path filtering, error counters, carrier changes and conntrack."""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict, cast

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, counter_deltas, share, subsystem
from ..parsing.lines import Line, Scan
from ..parsing.numbers import maybe_integer, maybe_integers
from ..parsing.parsed import OK, Parsed, blank
from . import ip_neigh
from .kernel_files import ACTIVITY, RESOURCES, read_activity, read_resources, read_second_activity


class ReversePathFilter(TypedDict):
    """The rp_filter setting of one interface."""

    link: Annotated[str, "The interface."]
    own: Annotated[int | None, "Its own setting: 0 off, 1 strict, 2 loose."]
    effective: Annotated[int | None, "The effective setting, the higher of its own and the global one: 0 off, 1 strict, 2 loose."]


class ProxyEntry(TypedDict):
    """A proxy ARP entry for a single address."""

    address: Annotated[str, "The address that the host answers for."]
    link: Annotated[str | None, "The interface on which it answers; null for all."]


class ProxyArp(TypedDict):
    """Where the host answers ARP requests for addresses that it routes elsewhere; null if unknown."""

    links: Annotated[list[str], "The interfaces with proxy_arp on; all means every interface."]
    entries: Annotated[list[ProxyEntry] | None, "Proxy entries for single addresses; null if they could not be listed."]


class Counters(TypedDict):
    """Counters since boot."""

    received_packets: Annotated[int | None, "IPv4 packets received (count)."]
    reverse_path_drops: Annotated[int | None, "Packets dropped by the reverse path filter (count)."]
    address_errors: Annotated[int | None, "Packets dropped because they were not addressed to this host (count)."]
    no_routes: Annotated[int | None, "Packets not sent because there was no route (count)."]
    reassembly_failures: Annotated[int | None, "Fragments that could not be reassembled (count)."]
    fragmentation_failures: Annotated[int | None, "Packets too large for the next hop that could not be fragmented (count)."]
    header_errors: Annotated[int | None, "Packets dropped for a bad header or an expired TTL (count)."]
    udp_checksum_errors: Annotated[int | None, "UDP packets dropped for a bad checksum (count)."]
    udp_buffer_errors: Annotated[int | None, "UDP packets dropped because a receive buffer was full (count)."]
    listen_overflows: Annotated[int | None, "TCP connections dropped because a listen queue was full (count)."]


class Delta(Counters):
    """Counter deltas between the two samples; null without a second sample."""

    seconds: Annotated[float, "Time between the samples, in seconds."]


class Discard(TypedDict):
    """A kernel counter of discarded packets that increased between the two samples."""

    counter: Annotated[str, "The kernel's name of the counter, as nstat prints it."]
    dropped: Annotated[int, "The counter's increase between the samples (count)."]
    passed: Annotated[int, "Packets of the same protocol and direction that were not discarded in that time (count)."]


class CarrierChanges(TypedDict):
    """The number of carrier changes of one interface."""

    link: Annotated[str, "The interface."]
    changes: Annotated[int | None, "Carrier changes since the interface was created (count)."]
    delta: Annotated[int | None, "Carrier changes between the two samples (count)."]


class Sysctl(TypedDict):
    """One network sysctl."""

    name: Annotated[str, "Its name, such as net.core.somaxconn."]
    value: Annotated[str, "Its value."]


class Stack(TypedDict):
    """The network stack: reverse path filtering, errors and carrier changes."""

    ip_forward: Annotated[bool | None, "The host forwards IPv4 packets."]
    reverse_path_filter: Annotated[list[ReversePathFilter] | None, "The rp_filter setting of each interface; null if unknown."]
    proxy_arp: ProxyArp | None
    sysctls: Annotated[list[Sysctl], "Other network sysctls."]
    counters: Counters | None
    delta: Delta | None
    discards: Annotated[list[Discard] | None, "Every counter of discarded packets that grew; null without a second sample."]
    carrier_changes: Annotated[list[CarrierChanges] | None, "Carrier changes per interface; null before Linux 3.15."]
    member_failures: Annotated[list[CarrierChanges] | None, "Link failures that bonds counted, per member; null without bonds."]


_SYSCTL_DIRECTORIES = ("/proc/sys/net/ipv4/", "/proc/sys/net/core/")
_RP_FILTER_FILE = re.compile(r"/proc/sys/net/ipv4/conf/(.*)/rp_filter")
_PROXY_ARP_FILE = re.compile(r"/proc/sys/net/ipv4/conf/(.*)/proxy_arp")
_CARRIER_CHANGES_FILE = re.compile(r"/sys/class/net/(.+)/carrier_changes")
_MEMBER_FAILURES_FILE = re.compile(r"/sys/class/net/(.+)/bonding_slave/link_failure_count")
# The kernel's name for each field of Counters.
_NSTAT_NAME_BY_FIELD = {
    "received_packets": "IpInReceives",
    "reverse_path_drops": "TcpExtIPReversePathFilter",
    "address_errors": "IpInAddrErrors",
    "no_routes": "IpOutNoRoutes",
    "reassembly_failures": "IpReasmFails",
    "fragmentation_failures": "IpFragFails",
    "header_errors": "IpInHdrErrors",
    "udp_checksum_errors": "UdpInCsumErrors",
    "udp_buffer_errors": "UdpRcvbufErrors",
    "listen_overflows": "TcpExtListenOverflows",
}
# Counters of discarded packets are recognised by their names, so that those of newer kernels are included.
_DISCARD_COUNTER = re.compile(
    r"Xfrm.*|(?:Ip|Udp).*(?:Errors|Discards|Fails|NoRoutes|NoPorts|UnknownProtos)|TcpExt(?:TCP.*Drop|PFMemallocDrop|ListenOverflows)"
)
# UdpInErrors includes these.
_UDP_ERROR_KINDS = ("UdpInCsumErrors", "UdpRcvbufErrors", "UdpMemErrors")
_OUTGOING = re.compile(r"Out|Snd|Frag")


@subsystem("stack", [RESOURCES, ACTIVITY])
def build_stack(evidence: Evidence) -> Stack:
    """Build the network stack's facts from the sysctls and from two samples of the kernel's counters.

    Raises:
        Missing: Neither the sysctls nor the first sample of counters is available.
    """
    resources = evidence.optional(lambda: read_resources(evidence)) or {}
    first_sample = evidence.optional(lambda: read_activity(evidence)) or {}
    if not resources and not first_sample:
        raise Missing.because_of(evidence.gaps)
    second_sample = read_second_activity(evidence) or {}
    before = _kernel_counters(evidence, first_sample)
    after = _kernel_counters(evidence, second_sample)
    counters = _select_counters(before)
    return Stack(
        ip_forward=_forwards_packets(resources),
        reverse_path_filter=_reverse_path_filters(resources),
        proxy_arp=_proxy_arp(evidence, resources),
        sysctls=[_sysctl(path, text) for path, text in resources.items() if _is_other_sysctl(path)],
        counters=counters,
        delta=_delta(counters, _select_counters(after), evidence.seconds_between(ACTIVITY)),
        discards=None if before is None or after is None else _discards(before, after),
        carrier_changes=_changes_by_link(first_sample, second_sample, _CARRIER_CHANGES_FILE),
        member_failures=_changes_by_link(first_sample, second_sample, _MEMBER_FAILURES_FILE),
    )


def _forwards_packets(files: dict[str, str]) -> bool | None:
    """Return whether IPv4 forwarding is on, or None if unknown. `files` maps paths to their contents."""
    ip_forward = maybe_integer(files.get("/proc/sys/net/ipv4/ip_forward", "").strip())
    return None if ip_forward is None else ip_forward > 0


def _is_other_sysctl(path: str) -> bool:
    """Return whether a path is a network sysctl other than the three that have dedicated fields in Stack."""
    return path.startswith(_SYSCTL_DIRECTORIES) and not path.endswith(("/rp_filter", "/proxy_arp", "/ip_forward"))


def _sysctl(path: str, text: str) -> Sysctl:
    """Convert a file under /proc/sys into a sysctl with a dotted name, such as net.core.somaxconn."""
    name = path[len("/proc/sys/") :].replace("/", ".")
    return Sysctl(name=name, value=" ".join(text.split()))


def _numbers_by_link(files: dict[str, str], path_pattern: re.Pattern[str]) -> dict[str, int | None]:
    """Read a per-interface number, such as rp_filter, from the collected kernel files.

    Args:
        files: File contents by path.
        path_pattern: Matches the paths to read, and captures the interface's name.

    Returns:
        The number for each interface name, or None where the file does not hold a number.
    """
    numbers = {}
    for path, text in files.items():
        if match := path_pattern.fullmatch(path):
            numbers[match[1]] = maybe_integer(text.strip())
    return numbers


def _reverse_path_filters(files: dict[str, str]) -> list[ReversePathFilter] | None:
    """List each interface's rp_filter from `files` (contents by path), or return None if none was collected.

    The kernel applies the higher of the interface's setting and the global one, "all". "default" is not an interface.
    """
    settings = _numbers_by_link(files, _RP_FILTER_FILE)
    if not settings:
        return None
    global_setting = settings.pop("all", None)
    settings.pop("default", None)
    filters = []
    for link, link_setting in sorted(settings.items()):
        effective = None if link_setting is None or global_setting is None else max(link_setting, global_setting)
        filters.append(ReversePathFilter(link=link, own=link_setting, effective=effective))
    return filters


def _proxy_arp(evidence: Evidence, files: dict[str, str]) -> ProxyArp | None:
    """Return the host's proxy ARP interfaces and entries, or None if the collected `files` (contents by path) are incomplete."""
    settings = _numbers_by_link(files, _PROXY_ARP_FILE)
    if settings.get("all") is None or evidence.ended_early(RESOURCES):
        return None
    # "default" only applies to interfaces that are created later.
    settings.pop("default", None)
    return ProxyArp(links=sorted(link for link, setting in settings.items() if setting), entries=_proxy_entries(evidence))


def _proxy_entries(evidence: Evidence) -> list[ProxyEntry] | None:
    """List the proxy ARP entries, or return None if they cannot be parsed. The collector omits their section if there are none."""
    section = evidence.sections(RESOURCES).get("proxied")
    if section is None:
        return []
    parsed = ip_neigh.parse(section.text)
    if parsed.state != OK:
        return None
    return [ProxyEntry(address=entry["address"], link=entry["link"]) for entry in parsed.data]


def _kernel_counters(evidence: Evidence, files: dict[str, str]) -> dict[str, int] | None:
    """Return all network counters in one sample's `files` by their nstat names, or None if they are missing or cannot be parsed."""
    text = files.get("/proc/net/snmp", "") + files.get("/proc/net/netstat", "") + files.get("/proc/net/xfrm_stat", "")
    if not text:
        return None
    return evidence.unwrap_optional(ACTIVITY, parse_nstat(text))


def _select_counters(values: dict[str, int] | None) -> Counters | None:
    """Pick the fields of Counters from all the kernel's counters, which are keyed by nstat name; return None without a sample."""
    if values is None:
        return None
    return cast(Counters, {field: values.get(kernel_name) for field, kernel_name in _NSTAT_NAME_BY_FIELD.items()})


def _delta(before: Counters | None, after: Counters | None, seconds: float | None) -> Delta | None:
    """Return each counter's increase between two samples, or None if a sample or the interval is unknown, or a counter was reset."""
    if before is None or after is None or seconds is None:
        return None
    deltas = counter_deltas(before, after, _NSTAT_NAME_BY_FIELD)
    if deltas is None:
        return None
    return Delta(seconds=seconds, **cast(Counters, deltas))


def _discards(before: dict[str, int], after: dict[str, int]) -> list[Discard]:
    """List the counters of discarded packets that increased between two samples, which are keyed by nstat name."""
    deltas = {name: count - before[name] for name, count in after.items() if name in before and count > before[name]}
    if "UdpInErrors" in deltas:
        # This total includes the more specific UDP errors, which must not be counted twice.
        deltas["UdpInErrors"] -= sum(deltas.get(name, 0) for name in _UDP_ERROR_KINDS)
    return [
        Discard(counter=name, dropped=dropped, passed=_passed_packets(name, deltas))
        for name, dropped in sorted(deltas.items())
        if dropped > 0 and _DISCARD_COUNTER.fullmatch(name)
    ]


def _passed_packets(counter: str, deltas: dict[str, int]) -> int:
    """Return how many packets got through in the same protocol and direction as a discard counter, for comparison with the drops.

    Args:
        counter: The nstat name of the discard counter, such as UdpRcvbufErrors. Any counter other than UDP's is compared with IP's total.
        deltas: The increase of the kernel's counters between the samples, by nstat name.
    """
    is_outgoing = _OUTGOING.search(counter) is not None
    if counter.startswith("Udp"):
        return deltas.get("UdpOutDatagrams" if is_outgoing else "UdpInDatagrams", 0)
    if is_outgoing:
        return deltas.get("IpOutRequests", 0)
    # Unlike the other totals, IpInReceives includes the packets that were discarded later.
    return max(0, deltas.get("IpInReceives", 0) - deltas[counter])


def _changes_by_link(
    first_sample: dict[str, str], second_sample: dict[str, str], path_pattern: re.Pattern[str]
) -> list[CarrierChanges] | None:
    """List a per-interface counter, such as carrier_changes, with its total and its increase between the samples.

    The samples map paths to file contents. `path_pattern` selects the counter's files and captures the interface's name. The result is None
    if the first sample has no such file.
    """
    before = _numbers_by_link(first_sample, path_pattern)
    if not before:
        return None
    after = _numbers_by_link(second_sample, path_pattern)
    return [CarrierChanges(link=link, changes=count, delta=_increase(count, after.get(link))) for link, count in sorted(before.items())]


def _increase(before: int | None, after: int | None) -> int | None:
    """Return a counter's increase, or None if a value is unknown or the counter was reset."""
    if before is None or after is None or after < before:
        return None
    return after - before


_SINGLE_COUNTER = re.compile(r"([A-Za-z][A-Za-z0-9]{1,60})\s+([0-9]{1,20})")
_COUNTER_ROW = re.compile(r"(?:/proc/net/[a-z0-9]{1,16}:)?([A-Za-z][A-Za-z0-9]{1,20}):((?: -?[A-Za-z0-9]{1,60})+) ?")


class _Heading(NamedTuple):
    """A line such as "TcpExt: SyncookiesSent …", which names the counters whose values follow on the next line."""

    line: Line
    names: list[str]


def parse_nstat(text: str) -> Parsed[dict[str, int]]:
    """Parse the network counters in /proc/net/snmp, /proc/net/netstat and /proc/net/xfrm_stat.

    The first two have a row of names and a row of values for each group. The last has one counter per line:

        TcpExt: SyncookiesSent IPReversePathFilter
        TcpExt: 0 9
        XfrmInNoPols                0

    A row of names without a matching row of values is reported as unparsed.

    Returns:
        The values by the names that nstat uses, such as TcpExtIPReversePathFilter and IpInReceives.
    """
    scan = Scan(text)
    counters: dict[str, int] = {}
    headings: dict[str, _Heading] = {}  # headings still waiting for their row of values, by group (TcpExt)
    for line, stripped in scan.complete_lines():
        if counter := _SINGLE_COUNTER.fullmatch(stripped):
            name, value = counter.groups()
            counters[name] = int(value)
        elif row := _COUNTER_ROW.fullmatch(stripped):
            group, row_text = row.groups()
            heading = headings.pop(group, None)
            if heading is not None:
                if _add_values(counters, group, heading.names, row_text):
                    continue
                scan.reject(heading.line)
            headings[group] = _Heading(line, row_text.split())
        else:
            scan.reject(line)
    for heading in headings.values():
        scan.reject(heading.line)
    scan.unparsed.sort(key=lambda position: position.line)
    return scan.result(counters, understood=bool(counters))


def _add_values(counters: dict[str, int], group: str, names: list[str], row_text: str) -> bool:
    """Add a row of values to `counters` under `group` + name ("Ip" + "InReceives"), and return whether it has one number per name."""
    # Some are signed: TcpMaxConn is -1.
    values = maybe_integers(row_text)
    if values is None or len(values) != len(names):
        return False
    counters.update({group + name: value for name, value in zip(names, values)})
    return True


class Conntrack(TypedDict):
    """The conntrack table; not applicable without connection tracking."""

    count: Annotated[int | None, "Connections in the table (count)."]
    limit: Annotated[int | None, "The table's capacity (count)."]
    used_ratio: Annotated[float | None, "The share of the table in use (0 to 1)."]


_CONNTRACK_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_([a-z0-9_]{1,40})(?: ?= ?|:)\s*([0-9]{1,18})")
_OTHER_CONNTRACK_SETTING = re.compile(r"\S{0,80}[./](?:nf|ip)_conntrack_[a-z0-9_]{1,40}(?: ?= ?|:).*")
_COUNT = re.compile(r"[0-9]{1,20}")
_HEX = re.compile(r"[0-9a-f]{8,16}")
_PER_CPU_STATISTICS = re.compile(r"cpu=[0-9]{1,6}((?:\s+[a-z_]{1,20}=[0-9]{1,20})+)")
_NETFILTER_DIRECTORY = "/proc/sys/net/netfilter/"


@subsystem("conntrack", [RESOURCES])
def build_conntrack(evidence: Evidence) -> Conntrack:
    """Read the usage and capacity of the conntrack table from the netfilter sysctls.

    Raises:
        NotApplicable: The host does not track connections.
        Missing: The sysctls were not collected or cannot be parsed.
    """
    files = read_resources(evidence)
    text = "".join(f"{path}:{value}" for path, value in files.items() if path.startswith(_NETFILTER_DIRECTORY))
    if not text:
        raise NotApplicable("the host tracks no connections")
    return evidence.unwrap(RESOURCES, parse_conntrack(text), allow_empty=False)


def parse_conntrack(text: str) -> Parsed[Conntrack]:
    """Parse the usage and capacity of the conntrack table.

    The text may mix sysctls, /proc/net/stat/nf_conntrack, `conntrack -C` (a bare number) and `conntrack -S` (which is ignored):

        net.netfilter.nf_conntrack_count = 0
        /proc/sys/net/netfilter/nf_conntrack_max:262144
        entries  clashres found new invalid ignore delete chainlength insert insert_failed drop early_drop …
        0000002a  00000000 00000000 …
        cpu=0   found=12 invalid=3 insert=0 insert_failed=0 drop=0 early_drop=0 error=0 search_restart=0
    """
    scan = Scan(text)
    table = blank(Conntrack)
    understood = False
    heading: list[str] = []
    for line, stripped in scan.complete_lines():
        words = stripped.split()
        if setting := _CONNTRACK_SETTING.fullmatch(stripped):
            _apply_conntrack_setting(table, *setting.groups())
        elif words[0] == "entries" and "insert_failed" in words:
            heading = words
        elif len(words) == len(heading) and all(map(_HEX.fullmatch, words)):
            table["count"] = int(words[0], 16)  # the "entries" column is a total, repeated on every CPU's line
        elif _COUNT.fullmatch(stripped):
            table["count"] = int(stripped)
        elif not _OTHER_CONNTRACK_SETTING.fullmatch(stripped) and not _PER_CPU_STATISTICS.fullmatch(stripped):
            scan.reject(line)
            continue
        understood = True
    table["used_ratio"] = share(table["count"], table["limit"])
    return scan.result(table, understood)


def _apply_conntrack_setting(table: Conntrack, name: str, value: str) -> None:
    """Store the sysctl nf_conntrack_NAME in `table` if it is the entry count or the limit."""
    if name == "count":
        table["count"] = int(value)
    elif name == "max":
        table["limit"] = int(value)
