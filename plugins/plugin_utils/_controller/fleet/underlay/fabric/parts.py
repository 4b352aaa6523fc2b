# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the faults of the path probes: the part in words, the hosts behind it, and the VMs on both sides (docs/internals/verdict.md)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from typing import Annotated, get_args

from msgspec import field

from ....texts import sentence
from ....texts.plain import listed, natural
from ....topology.running_vms import has_running_vm
from ...builders import fleet_fact
from ...entry import Built
from ...index import Fleet
from .faults import Fault, PartKind
from .loss_significance import LossStatus, OtherPackets
from .path_probe_plan import ProbedZone
from .path_probes import AssessedFault, PathLoss, ProbeResults, ZoneResults, example_of
from .paths import hops_reached
from .probe_series import Series, kind_of_loss

_MOST_NAMED_RACKS = 4


class FabricPart(PathLoss, kw_only=True):
    """A part of the network that loses path probes, or the whole network if none does."""

    name: Annotated[str, "The part, in words."]
    part: Annotated[
        PartKind, "uplink, host, switch, link, racks for the way between two, rack for that to all others, or network if none stands out."
    ]
    place: Annotated[
        list[str], "uplink: host, interface and leaf; link: rack, spine and leaf; switch: its address; rack: the rack; racks: both."
    ] = field(default_factory=list)
    tunnel_zone: Annotated[str, "Name of the tunnel zone."] = ""
    leaves: Annotated[str, "The leaves at which to start looking, in words."] = ""
    racks: Annotated[list[str], "The racks of the tunnel endpoints, its own and then the most lossy first."] = field(default_factory=list)
    spines: Annotated[list[str], "The addresses of the spines that its lossy flows cross."] = field(default_factory=list)
    flows: Annotated[int, "Lossy flows that it explains (count)."] = 0
    flows_ratio: Annotated[float, "The share of all flows between the racks on its sides that lost a packet, 0 to 1."] = 0
    hosts: Annotated[list[str], "Inventory names of the hosts behind it, servers included."] = field(default_factory=list)
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs on both sides."] = field(default_factory=list)
    is_redundant: Annotated[bool, "Flows between the same hosts avoid it, so other paths can take its traffic."] = False
    ends_at_leaf: Annotated[bool, "Only flows that leave its rack are lost, before they reach a spine."] = False
    has_zookeeper: Annotated[bool, "A ZooKeeper server is behind it."] = False
    has_gateway: Annotated[bool, "A gateway is on one of its sides."] = False


@fleet_fact("fabric_parts")
def build_fabric_parts(fleet: Fleet, probe_results: ProbeResults, other_packets: OtherPackets) -> Built[Iterable[FabricPart] | None]:
    """List the parts of the network that lose path probes, or else the network as a whole; null if no probe had a result."""
    verdicts = ((results, verdict) for results in probe_results.zones for verdict in results.verdicts)
    parts = [_fabric_part(fleet, results, verdict) for results, verdict in verdicts if not _is_left_to_pairs(verdict, other_packets)]
    if not parts and any(pair.loss for pair in probe_results.pairs):
        parts = [FabricPart(name="the network", part="network", loss="none")]
    # Two zones may cross the same switch, and two losses may both be in the network as a whole.
    worst_last = sorted(parts, key=lambda part: get_args(LossStatus).index(part.standing), reverse=True)
    return list({part.name: part for part in worst_last}.values()), probe_results.source


def _is_left_to_pairs(verdict: AssessedFault, others: OtherPackets) -> bool:
    """Return whether the checks of pairs describe a fault better: it is on one host or between two, or the pings say more."""
    fault = verdict.fault
    if verdict.standing != "confirmed":
        return False
    pairs = set(map(frozenset, fault.pairs))
    is_partition = fault.is_total and pairs.issubset(others.without_pings)
    has_known_mtu = kind_of_loss(fault.flows) == "large" and pairs.issubset(others.with_path_mtu)
    return fault.part.kind == "host" or (fault.part.kind == "network" and (len(pairs) == 1 or is_partition or has_known_mtu))


def _fabric_part(fleet: Fleet, results: ZoneResults, verdict: AssessedFault) -> FabricPart:
    fault, zone = verdict.fault, results.zone
    example = example_of(fault.flows)
    probes = next(series.probes for series in results.series if series.pair == example.pair)
    behind = _hosts_behind(fault, zone.racks)
    both_sides = behind if fault.part.kind in ("uplink", "host") else _hosts_in(_racks_of(fault), zone.racks)
    part = FabricPart(
        name=name_of(fault),
        part=fault.part.kind,
        standing=verdict.standing,
        place=list(fault.part.names),
        tunnel_zone=zone.name,
        leaves=_leaves_of(fault),
        racks=_racks_to_draw(fault, zone, behind),
        spines=sorted({spine for path in fault.paths for spine in path.spines if spine}),
        flows=len(fault.paths),
        flows_ratio=_lossy_share(fault, results.series),
        hosts=sorted(behind),
        vm_ports=_running_vm_ports(fleet, both_sides),
        is_redundant=fault.part.kind in ("uplink", "switch", "link") and not _may_be_link(fault),
        ends_at_leaf=_ends_at_leaf(fault),
        has_zookeeper=any(fleet.by_name[host].is_in("zookeeper") for host in behind),
        has_gateway=any(fleet.by_name[host].is_in("gateway") for host in both_sides),
        size_bytes=probes["size_bytes"],
        udp_port=probes["port"],
        sender=example.sender.host,
        receiver=example.receiver.host,
        from_address=zone.endpoints[example.sender.host].address,
        to_address=zone.endpoints[example.receiver.host].address,
    )
    part.describe(fault.flows)
    if part.loss == "all" and not _passes_nothing(fault):
        part.loss = "whole_flows"
    return part


def _racks_to_draw(fault: Fault, zone: ProbedZone, behind: Iterable[str]) -> list[str]:
    own_racks = {zone.racks[host] for host in behind}
    flows_by_rack = Counter(rack for flow in fault.flows for rack in flow.racks)
    return sorted({zone.racks[host] for host in zone.endpoints}, key=lambda rack: (rack not in own_racks, -flows_by_rack[rack], rack))


def _lossy_share(fault: Fault, series: Iterable[Series]) -> float:
    """Return the share of flows that lost one of their first packets, between the racks that a fault affects."""
    routes = {flow.racks for flow in fault.flows}
    counts = [one.first for one in series if frozenset((one.sender.rack, one.receiver.rack)) in routes]
    return sum(count["lossy_flows"] for count in counts) / max(1, sum(count["flows"] for count in counts))


def _passes_nothing(fault: Fault) -> bool:
    """Return whether no probe passes between the sides of a fault. With a hash of addresses, one dead path also cuts some pairs off."""
    return fault.is_total and fault.part.kind in ("host", "racks", "rack", "network") and kind_of_loss(fault.flows) == "all"


def _hosts_behind(fault: Fault, racks: Mapping[str, str]) -> set[str]:
    """Return the hosts whose traffic may cross a part: one host, those of its rack or of the racks that all its flows touch, or all."""
    part = fault.part
    if part.kind in ("uplink", "host"):
        return {part.names[0]}
    common = {part.rack} if part.rack and part.kind != "racks" else _common_racks(fault)
    return _hosts_in(common or set(filter(None, racks.values())), racks)


def _hosts_in(chosen: Collection[str], racks: Mapping[str, str]) -> set[str]:
    return {host for host, rack in racks.items() if rack in chosen}


def _common_racks(fault: Fault) -> frozenset[str]:
    return frozenset.intersection(*(flow.racks for flow in fault.flows))


def name_of(fault: Fault) -> str:
    """Name a fault's part in words, and no more exactly than the flows allow."""
    part = fault.part
    match part.kind:
        case "uplink":
            link = part.names[1] or None
            leaf = part.names[2] or None
            return sentence(
                t"the uplink {link} of {part.names[0]} to switch {leaf}",
                t"the uplink {link} of {part.names[0]}",
                t"the uplink of {part.names[0]} to switch {leaf}",
            )
        case "host":
            return f"the way to and from {part.names[0]}"
        case "link":
            leaf_name = part.names[2] or _leaf_in(part.rack, fault)
            spine = _spine_port(fault)
            return sentence(
                t"the link between the leaf {leaf_name} of {part.rack} and spine {spine}", t"a link between {part.rack} and spine {spine}"
            )
        case "switch" if not part.rack:
            return f"spine {part.names[0]} or one of its links" if _may_be_link(fault) else f"spine {part.names[0]}"
        case "racks" if _passes_nothing(fault):
            return f"the route between {part.names[0]} and {part.names[1]}"
        case "switch" | "rack":
            return _name_of_leaf(fault)
    return _name_of_network(fault)


def _spine_port(fault: Fault) -> str:
    """Return the spine's address on a faulty link, or else the one that names the spine."""
    ports = Counter(path.spine_ports[path.flow.sender.rack != fault.part.rack] for path in fault.paths)
    return max(sorted(filter(None, ports)), key=ports.__getitem__, default=fault.part.names[1])


def _name_of_leaf(fault: Fault) -> str:
    """Name a leaf. If a rack has only one, a loss on all its paths may also come from one link that takes a share of every flow."""
    rack = fault.part.rack
    leaf = fault.part.names[0] if fault.part.kind == "switch" else _leaf_in(rack, fault)
    if _passes_nothing(fault):
        return sentence(t"the leaf {leaf} of {rack}", t"the leaf of {rack}")
    if _ends_at_leaf(fault) or _may_be_link(fault):
        return sentence(t"the leaf {leaf} of {rack} or its link to a spine", t"a leaf of {rack} or its link to a spine")
    return (
        sentence(t"the leaf {leaf} of {rack}", t"the leaf of {rack}")
        if fault.part.kind == "switch"
        else f"the network between {rack} and the other racks"
    )


def _name_of_network(fault: Fault) -> str:
    racks = _racks_of(fault)
    if len(racks) == 1:
        return f"the network within {racks[0]}"
    if len(racks) > 2 and (common := _common_racks(fault)):
        return f"the network between {min(common)} and the other racks"
    which_racks = listed(racks) if len(racks) <= _MOST_NAMED_RACKS else f"{len(racks):,} racks"
    return f"the network between {which_racks}"


def _racks_of(fault: Fault) -> list[str]:
    return sorted(set().union(*(flow.racks for flow in fault.flows)), key=natural)


def _leaves_of(fault: Fault) -> str:
    """Name the leaf of the one rack that all lossy flows touch, or else the leaves of all their racks."""
    rack, *other_racks = sorted(_common_racks(fault)) or [""]
    if not rack or other_racks:
        return "the leaves of those racks"
    return sentence(t"the leaf {_leaf_in(rack, fault)} of {rack}", t"the leaf of {rack}")


def _leaf_in(rack: str, fault: Fault) -> str | None:
    """Return the address of a rack's leaf if the flows agree on one. A rack's only leaf may reply to its own hosts from another address."""
    leaving = {path.first_leaf for path in fault.paths if path.flow.sender.rack == rack}
    entering = {path.last_leaf for path in fault.paths if path.flow.receiver.rack == rack and path.flow.receiver.has_several_uplinks}
    leaves = (leaving | entering) - {None}
    return leaves.pop() if len(leaves) == 1 else None


def _may_be_link(fault: Fault) -> bool:
    """Return whether a link of a switch may be at fault instead: some flows cross the switch without loss, or all touch one rack."""
    is_spine_of_one_rack = not fault.part.rack and bool(_common_racks(fault))
    return fault.part.kind == "switch" and (is_spine_of_one_rack or not fault.is_total)


def _ends_at_leaf(fault: Fault) -> bool:
    """Return whether all lossy flows leave the part's rack, and none is seen beyond its leaf, which did reply."""
    is_leaf = fault.part.kind in ("switch", "rack") and any(flow.hop(1) for flow in fault.flows)
    return is_leaf and all(flow.sender.rack == fault.part.rack and hops_reached(flow) <= 1 for flow in fault.flows)


def _running_vm_ports(fleet: Fleet, hosts: Collection[str]) -> list[str]:
    ports = (port for port in fleet.topology.ports.values() if has_running_vm(port))
    return sorted(port.id for port in ports if fleet.name_by_host_id(port.host_id or "") in hosts)
