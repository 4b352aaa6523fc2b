# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traffic to and from each tunnel peer according to the datapath's flows, and its growth between the two samples."""

from __future__ import annotations

from typing import Any, Dict, List, Literal, Mapping, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import mm_dpctl, tunnel_flows
from ..parsers._sections import sections
from . import _parts
from ._context import Evidence, Missing, NotApplicable


class Growth(TypedDict):
    """Traffic between the two samples (a lower bound); null without a second sample."""

    active: Annotated[bool | None, "A packet used one of the flows in that time; null when the flows were removed."]
    packets: Annotated[int, "Packets in that time (count)."]
    bytes: Annotated[int, "Bytes in that time."]
    large_packets: Annotated[int, "New packets in flows that average at least 1200 bytes per packet (count)."]
    dropped_packets: Annotated[int, "New packets in drop flows (count)."]


class Peer(TypedDict):
    """Flow totals to or from one tunnel address."""

    address: Annotated[str, "Tunnel address of the peer."]
    direction: Annotated[Literal["to", "from"], "to: sent to the peer; from: received from it."]
    flows: Annotated[int, "Flows (count)."]
    packets: Annotated[int, "Total packets in these flows (count)."]
    bytes: Annotated[int, "Total bytes in these flows."]
    large_packets: Annotated[int, "Packets in flows that average at least 1200 bytes per packet (count)."]
    largest_mean_bytes: Annotated[int, "The highest mean packet size of any flow, in bytes."]
    dropped_packets: Annotated[int, "Packets in drop flows (count)."]
    idle_s: Annotated[float | None, "Seconds since any of the flows was last used; null if never."]
    delta: Growth | None


class Losses(TypedDict):
    """Flows that lead nowhere, exist in both samples, and carried packets in between; null without a second sample."""

    ports: Annotated[list[str], "The five ports with the most packets, by name, or by number when they have none."]
    packets: Annotated[int, "Packets on all ports between the samples (count)."]


class Tunnels(TypedDict):
    """Traffic to and from each tunnel peer, from the datapath's flows. Idle flows expire after a minute or more."""

    flows: Annotated[int, "Flows that were summed (count)."]
    seconds: Annotated[float | None, "Time between the two samples; null without a second one."]
    peers: Annotated[list[Peer], "One entry for each peer and direction."]
    drops: Annotated[Losses | None, "Flows that drop packets from local ports."]
    dead_ends: Annotated[Losses | None, "Flows that output to ports which the datapath no longer has."]


ITEMS: Tuple[str, ...] = ("overlay.datapath",)
GROUPS: Tuple[str, ...] = ("compute", "gateway")

_ITEM = "overlay.datapath"
_PART = "tunnels"
# The kernel derives the last-used time from an age in ticks, so it varies between dumps.
_JITTER_MS = 2000
_SUMS = ("flows", "packets", "bytes", "large_packets", "largest_mean_bytes", "dropped_packets")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    first = _sample(evidence, 1)
    second = _sample(evidence, 2) if evidence.output(_ITEM, 2) is not None else None
    newest = second or first
    seconds = evidence.seconds_between(_ITEM) if second else None
    return {
        "flows": newest["seen"],
        "seconds": seconds,
        "peers": _peers(first, second if seconds is not None else None),
        "drops": second and _losses(evidence, first, second, "drops"),
        "dead_ends": second and _losses(evidence, first, second, "gone"),
    }


def _losses(evidence: Evidence, first: tunnel_flows.TunnelFlows, second: tunnel_flows.TunnelFlows, kind: str) -> Dict[str, Any]:
    if not second["losses"]:
        return {"ports": [], "packets": 0}
    before, after = ({one["port"]: one["packets"] for one in sample["losses"] if one["kind"] == kind} for sample in (first, second))
    grown = {port: packets - before[port] for port, packets in after.items() if packets > before.get(port, packets)}
    ports = mm_dpctl.parse_show(evidence.text(_ITEM).partition("### ")[0]).data["ports"] if grown else []
    names = {port["no"]: port["name"] for port in ports}
    worst = sorted(grown, key=lambda port: (-grown[port], port))[:5]
    return {"ports": [names.get(port, f"port {port}") for port in worst], "packets": sum(grown.values())}


def _sample(evidence: Evidence, number: int) -> tunnel_flows.TunnelFlows:
    """One complete sample. Raises Missing, or NotApplicable for a record without flow totals."""
    text = evidence.text(_ITEM, number)
    part = {part.name: part for part in reversed(sections(text))}.get(_PART)
    if part is None:
        raise Missing("; ".join(evidence.gaps)) if evidence.gaps else NotApplicable("there is no datapath, or its flows were not summed")
    found = _parts.read(evidence, _ITEM, part, tunnel_flows.parse)
    if found is None or found["seen"] is None:
        raise Missing(f"{_ITEM}: the flows could not be read")
    seen, announced = found["seen"], found["announced"]
    if announced is not None and announced > seen == 0:
        raise Missing(f"there are {announced} flows, too many to count")
    if announced is None or seen < announced:
        raise Missing(f"{_ITEM}: {seen} of {'?' if announced is None else announced} flows were read")
    return found


def _peers(first: tunnel_flows.TunnelFlows, second: Optional[tunnel_flows.TunnelFlows]) -> List[Dict[str, Any]]:
    before = {(one["address"], one["direction"]): one for one in first["peers"]}
    after = {(one["address"], one["direction"]): one for one in second["peers"]} if second else {}
    rows = []
    for key in sorted({**before, **after}):
        newest, sample = (after[key], second) if key in after else (before[key], first)
        used = newest["last_used_ms"]
        idle = max(0, sample["at_ms"] - used) / 1000 if used and sample else None
        row = {**newest, "idle_s": idle, "delta": _grown(before.get(key), after.get(key)) if second else None}
        del row["last_used_ms"]
        rows.append(row)
    return rows


def _grown(before: Optional[Mapping[str, Any]], after: Optional[Mapping[str, Any]]) -> Dict[str, Any]:
    """Growth between the samples. This is a lower bound, because expired flows take their counters with them."""
    if after is None:
        # It may have carried something before it was removed.
        return {"active": None, "packets": 0, "bytes": 0, "large_packets": 0, "dropped_packets": 0}
    old = before or dict.fromkeys((*_SUMS, "last_used_ms"), 0)
    # The packet that makes a flow is not counted in it.
    more = after["packets"] > old["packets"] or after["flows"] > old["flows"]
    active = before is None or more or after["last_used_ms"] > old["last_used_ms"] + _JITTER_MS
    grown: Dict[str, Any] = {"active": active}
    for name in ("packets", "bytes", "large_packets", "dropped_packets"):
        renewed = after[name] < old[name]
        grown[name] = (after[name] if renewed else after[name] - old[name]) if active else 0
    return grown
