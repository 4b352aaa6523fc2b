# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The network stack: reverse path filtering, error counters and carrier changes."""

from __future__ import annotations

from functools import lru_cache
from typing import Any, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import nstat
from ..parsers._memo import memoised
from ..parsers._numbers import maybe_integer
from . import _parts
from ._context import Evidence, Missing, delta


class ReversePathFilter(TypedDict):
    link: Annotated[str, "The interface."]
    own: Annotated[int | None, "Its own setting: 0 off, 1 strict, 2 loose."]
    effective: Annotated[int | None, "The effective setting, the higher of its own and the global one: 0 off, 1 strict, 2 loose."]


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


class Growth(Counters):
    """Counter deltas between the two samples; null without a second sample."""

    seconds: Annotated[float, "Time between the samples, in seconds."]


class CarrierChanges(TypedDict):
    link: Annotated[str, "The interface."]
    changes: Annotated[int | None, "Carrier changes since the interface was created (count)."]
    delta: Annotated[int | None, "Carrier changes between the two samples (count)."]


class Sysctl(TypedDict):
    name: Annotated[str, "Its name, such as net.core.somaxconn."]
    value: Annotated[str, "Its value."]


class Stack(TypedDict):
    """The network stack: reverse path filtering, errors and carrier changes."""

    ip_forward: Annotated[bool | None, "The host forwards IPv4 packets."]
    reverse_path_filter: Annotated[list[ReversePathFilter] | None, "The rp_filter setting of each interface; null if unknown."]
    sysctls: Annotated[list[Sysctl], "Other network sysctls, used to compare a host with its peers."]
    counters: Counters | None
    delta: Growth | None
    carrier_changes: Annotated[list[CarrierChanges] | None, "Carrier changes per interface; null before Linux 3.15."]


ITEMS: Tuple[str, ...] = ("underlay.resources", "underlay.activity")
GROUPS: Tuple[str, ...] = ()

_CONF = "/proc/sys/net/ipv4/conf/"
_CARRIER = ("/sys/class/net/", "/carrier_changes")
_COUNTERS = {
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


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    settings: Dict[str, str] = {}
    before: Dict[str, str] = {}
    try:
        settings = _parts.resources(evidence)
    except Missing as missing:
        evidence.note_missing(str(missing))
    try:
        before = _parts.activity(evidence)
    except Missing as missing:
        evidence.note_missing(str(missing))
    if not settings and not before:
        raise Missing("; ".join(evidence.gaps))
    after = _parts.activity_again(evidence)
    seconds = evidence.seconds_between("underlay.activity")
    counters, later = _counters(evidence, before), _counters(evidence, after or {})
    return {
        **_settings(tuple([one for one in settings.items() if one[0].startswith(("/proc/sys/net/ipv4/", "/proc/sys/net/core/"))])),
        "counters": counters,
        "delta": delta(counters, later, seconds, tuple(_COUNTERS)),
        "carrier_changes": _carrier(before, after),
    }


@lru_cache(maxsize=16)  # the same on most hosts
def _settings(files: Tuple[Tuple[str, str], ...]) -> Dict[str, Any]:
    settings = dict(files)
    forward = maybe_integer(settings.get("/proc/sys/net/ipv4/ip_forward", "").strip())
    return {
        "ip_forward": None if forward is None else forward > 0,
        "reverse_path_filter": _filters(settings),
        "sysctls": [
            {"name": path[len("/proc/sys/") :].replace("/", "."), "value": " ".join(text.split())}
            for path, text in files
            if not path.endswith(("/rp_filter", "/ip_forward"))
        ],
    }


def _filters(files: Dict[str, str]) -> Optional[List[Dict[str, Any]]]:
    """The effective rp_filter of each interface: the higher of its own setting and the global one."""
    values = {
        path[len(_CONF) : -len("/rp_filter")]: maybe_integer(text.strip())
        for path, text in files.items()
        if path.startswith(_CONF) and path.endswith("/rp_filter")
    }
    if not values:
        return None
    everywhere = values.get("all")
    return [
        {"link": name, "own": own, "effective": None if own is None or everywhere is None else max(own, everywhere)}
        for name, own in sorted(values.items())
        if name not in ("all", "default")
    ]


def _counters(evidence: Evidence, files: Dict[str, str]) -> Optional[Dict[str, Optional[int]]]:
    text = files.get("/proc/net/snmp", "") + files.get("/proc/net/netstat", "")
    if not text:
        return None
    read = evidence.try_take("underlay.activity", nstat.parse(text))
    return None if read is None else {name: read.get(counter) for name, counter in _COUNTERS.items()}


def _carrier(before: Dict[str, str], after: Optional[Dict[str, str]]) -> Optional[List[Dict[str, Any]]]:
    """Carrier changes per interface, in total and between the samples."""
    first = _changes(before)
    if first is None:
        return None
    second = _changes(after or {}) or {}
    return [{"link": name, "changes": count, "delta": _growth(count, second.get(name))} for name, count in sorted(first.items())]


def _growth(before: Optional[int], after: Optional[int]) -> Optional[int]:
    return after - before if before is not None and after is not None and after >= before else None


def _changes(files: Dict[str, str]) -> Optional[Dict[str, Any]]:
    return {link: maybe_integer(text.strip()) for path, text in files.items() if (link := _carrier_link(path))} or None


@memoised
def _carrier_link(path: str) -> str:
    start, end = _CARRIER
    return path[len(start) : -len(end)] if path.startswith(start) and path.endswith(end) else ""
