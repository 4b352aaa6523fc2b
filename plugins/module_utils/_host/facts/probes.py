# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Results of probing the tunnel peers in round 2."""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, Iterable, List, Literal, Optional, Sequence, Tuple, TypedDict, TypeVar

from ..annotated import Annotated
from ..parsers import arping, ping, tracepath
from ..parsers._parsed import Parsed
from ..parsers._sections import placed, sections
from ._context import Evidence, Missing


class Ping(TypedDict):
    peer: Annotated[str | None, "The peer's address."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    loss_ratio: Annotated[float | None, "Share of packets without a reply (0 to 1)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]
    error: Annotated[
        Literal["frag_needed", "message_too_long", "unreachable", "failed"] | None,
        "frag_needed: a router on the way cannot pass the packet; message_too_long: the host itself cannot send it; unreachable: "
        "no route or no answer to ARP; failed: ping could not run; null: none was reported.",
    ]


class FullSizePing(TypedDict):
    peer: Annotated[str | None, "The peer's address."]
    payload_bytes: Annotated[int | None, "Bytes of payload in each ICMP message; the packet is 28 bytes longer."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    loss_ratio: Annotated[float | None, "Share of packets without a reply (0 to 1)."]
    error: Annotated[
        Literal["frag_needed", "message_too_long", "unreachable", "failed"] | None,
        "frag_needed: a router on the way cannot pass the packet; message_too_long: the host itself cannot send it; unreachable: "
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

ITEMS: Tuple[str, ...] = ("underlay.ping", "underlay.ping_full_size")
GROUPS: Tuple[str, ...] = ("compute", "gateway")

_ROUND = 2
# The trailer that the collector appends to a program's output.
_CODE = re.compile(r"^rc=[0-9]{1,3}\n?\Z", re.MULTILINE)
_SMALL = ("peer", "sent", "received", "loss_ratio", "rtt_avg_ms", "error")
PING_HEADERS = 28  # bytes of an IPv4 echo request that are not payload
_FULL = ("peer", "payload_bytes", "sent", "received", "loss_ratio", "error", "path_mtu")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    small = _read(evidence, "underlay.ping", _SMALL)
    full = _read(evidence, "underlay.ping_full_size", _FULL)
    if small is None and full is None:
        raise Missing("; ".join(evidence.gaps))
    asked = _others(evidence, "underlay.ping", "arping", arping.parse) if small is not None else None
    ways = _others(evidence, "underlay.ping_full_size", "tracepath", tracepath.parse) if full is not None else None
    return {
        "ping": small,
        "ping_full_size": full,
        "arping": None if asked is None else [_arping(one, peer) for peer, one in asked],
        "paths": None if ways is None else [_path(one, peer) for peer, one in ways],
    }


def _others(evidence: Evidence, item: str, program: str, parse: Callable[[str], Parsed[T]]) -> List[Tuple[str, T]]:
    """(peer, data) from a follow-up probe of the peers that did not answer."""
    output = evidence.output(item, _ROUND)
    found = []
    for part in sections(output.stdout) if output is not None and program in (output.stdout or "") else ():
        peer, _blank, said = part.name.partition(" ")
        if said == program:
            data = evidence.try_take(item, placed(parse(_CODE.sub("", part.text)), part))
            if data is not None:
                found.append((peer, data))
    return found


def _arping(probes: List[arping.Probe], peer: str) -> Dict[str, Any]:
    return {
        "peer": peer,
        "link": next((one["link"] for one in probes if one["link"]), None),
        "sent": _total(one["sent"] for one in probes),
        "received": _total(one["received"] for one in probes),
        "macs": sorted({reply["mac"] for one in probes for reply in one["replies"]}),
    }


def _total(counts: Iterable[Optional[int]]) -> Optional[int]:
    known = [count for count in counts if count is not None]
    return sum(known) if known else None


def _path(path: tracepath.Path, peer: str) -> Dict[str, Any]:
    return {
        "peer": peer,
        "path_mtu_bytes": path["path_mtu"],
        "reached": path["reached"],
        "hops": [hop["address"] for hop in path["hops"]],
        "error": next((hop["error"] for hop in reversed(path["hops"]) if hop["error"]), None),
    }


def _read(evidence: Evidence, item: str, names: Sequence[str]) -> Optional[List[Dict[str, Any]]]:
    found = evidence.read_optional(item, ping.parse, _ROUND, accept=None)
    if found is None:
        return None
    return [{name: probe[name] for name in names} for probe in found]  # type: ignore[literal-required]
