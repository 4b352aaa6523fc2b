# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Results of probing the tunnel peers in round 2."""

from __future__ import annotations

import re
from typing import (
    Literal,
    TypedDict,
    TypeVar,
    cast,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, Parser, convert_each, subsystem, sum_of_known
from ..parsing.sections import sections
from . import arping, ping, tracepath

PingError = Literal["frag_needed", "message_too_long", "unreachable", "failed"]


class Ping(TypedDict):
    peer: Annotated[str | None, "The peer's address."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    duplicates: Annotated[int | None, "Further replies to the same packets (count)."]
    loss_ratio: Annotated[float | None, "Share of packets without a reply (0 to 1)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]
    answered_again: Annotated[bool, "It got no reply, but another ping to the same peer did, perhaps over another path."]
    error: Annotated[
        PingError | None,
        "frag_needed: a router on the path cannot pass the packet; message_too_long: the host itself cannot send it; unreachable: "
        "no route or no answer to ARP; failed: ping could not run; null: none was reported.",
    ]


class FullSizePing(TypedDict):
    peer: Annotated[str | None, "The peer's address."]
    payload_bytes: Annotated[int | None, "Bytes of payload in each ICMP message; the packet is 28 bytes longer."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    loss_ratio: Annotated[float | None, "Share of packets without a reply (0 to 1)."]
    error: Annotated[
        PingError | None,
        "frag_needed: a router on the path cannot pass the packet; message_too_long: the host itself cannot send it; unreachable: "
        "no route or no answer to ARP; failed: ping could not run; null: none was reported.",
    ]
    path_mtu: Annotated[int | None, "The MTU reported in the error, in bytes; null without one."]


class Arping(TypedDict):
    peer: Annotated[str, "The peer's address."]
    link: Annotated[str | None, "The interface."]
    sent: Annotated[int | None, "Requests sent (count)."]
    received: Annotated[int | None, "Answers (count)."]
    macs: Annotated[list[str], "MAC addresses that replied. More than one indicates a duplicate address."]


class Path(TypedDict):
    peer: Annotated[str, "The peer's address."]
    path_mtu_bytes: Annotated[int | None, "The path MTU reported by routers, in bytes."]
    reached: Annotated[bool, "The probe reached the peer."]
    hops: Annotated[list[str | None], "The address of each hop; null for hops that did not reply."]
    error: Annotated[str | None, "The last error reported by a hop: host_unreachable, network_unreachable, prohibited, …"]


class Probes(TypedDict):
    """Results of pinging the tunnel peers."""

    ping: Annotated[list[Ping] | None, "Small packets, by peer."]
    ping_full_size: Annotated[list[FullSizePing] | None, "Full-size packets with the don't-fragment bit, by peer."]
    arping: Annotated[
        list[Arping] | None,
        "ARP probes of on-link peers that did not answer pings; null without a second round.",
    ]
    paths: Annotated[
        list[Path] | None,
        "Traced paths to peers that did not answer full-size pings; null without a second round.",
    ]


T = TypeVar("T")

_SMALL = "underlay.ping"
_FULL_SIZE = "underlay.ping_full_size"


PING_HEADERS = 28  # bytes of an IPv4 echo request that are not payload
# The trailer that the collector appends to a program's output.
_EXIT_CODE_LINE = re.compile(r"^rc=[0-9]{1,3}\n?\Z", re.MULTILINE)


@subsystem("probes", [_SMALL, _FULL_SIZE], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Probes:
    """Pings of both sizes, and the probes that follow up on the peers that did not answer them."""
    small = evidence.read_optional(_SMALL, ping.parse, round_number=2, accept=None)
    full_size = evidence.read_optional(_FULL_SIZE, ping.parse, round_number=2, accept=None)
    if small is None and full_size is None:
        raise Missing(evidence.describe_gaps())
    retries = _follow_ups(evidence, _SMALL, "again", ping.parse_one)
    answered_again = {peer for peer, retry in retries if retry["received"]}
    return Probes(
        ping=convert_each(lambda probe: _small_ping(probe, probe["peer"] in answered_again), small),
        ping_full_size=convert_each(_full_size_ping, full_size),
        arping=None if small is None else _arpings(evidence),
        paths=None if full_size is None else _paths(evidence),
    )


def _small_ping(probe: ping.Ping, answered_again: bool) -> Ping:
    return Ping(
        peer=probe["peer"],
        sent=probe["sent"],
        received=probe["received"],
        duplicates=probe["duplicates"],
        loss_ratio=probe["loss_ratio"],
        rtt_avg_ms=probe["rtt_avg_ms"],
        answered_again=answered_again,
        error=cast("PingError | None", probe["error"]),
    )


def _full_size_ping(probe: ping.Ping) -> FullSizePing:
    return FullSizePing(
        peer=probe["peer"],
        payload_bytes=probe["payload_bytes"],
        sent=probe["sent"],
        received=probe["received"],
        loss_ratio=probe["loss_ratio"],
        error=cast("PingError | None", probe["error"]),
        path_mtu=probe["path_mtu"],
    )


def _follow_ups(evidence: Evidence, command_id: str, program: str, parse: Parser[T]) -> list[tuple[str, T]]:
    """(peer, data) for each section "PEER PROGRAM" of a ping command."""
    text = evidence.stdout(command_id, round_number=2)
    if program not in text:
        return []
    results = []
    for section in sections(text):
        peer, _space, section_program = section.name.partition(" ")
        if section_program != program:
            continue
        without_trailer = section._replace(text=_EXIT_CODE_LINE.sub("", section.text))
        result = evidence.parse_section(command_id, without_trailer, parse)
        if result is not None:
            results.append((peer, result))
    return results


def _arpings(evidence: Evidence) -> list[Arping]:
    return [_arping(peer, probes) for peer, probes in _follow_ups(evidence, _SMALL, "arping", arping.parse)]


def _arping(peer: str, probes: list[arping.Probe]) -> Arping:
    return Arping(
        peer=peer,
        link=next((probe["link"] for probe in probes if probe["link"]), None),
        sent=sum_of_known(probe["sent"] for probe in probes),
        received=sum_of_known(probe["received"] for probe in probes),
        macs=sorted({reply["mac"] for probe in probes for reply in probe["replies"]}),
    )


def _paths(evidence: Evidence) -> list[Path]:
    return [_path(peer, trace) for peer, trace in _follow_ups(evidence, _FULL_SIZE, "tracepath", tracepath.parse)]


def _path(peer: str, trace: tracepath.Path) -> Path:
    return Path(
        peer=peer,
        path_mtu_bytes=trace["path_mtu"],
        reached=trace["reached"],
        hops=[hop["address"] for hop in trace["hops"]],
        error=next((hop["error"] for hop in reversed(trace["hops"]) if hop["error"]), None),
    )
