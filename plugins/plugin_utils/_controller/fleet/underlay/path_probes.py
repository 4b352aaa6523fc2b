# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the path probes: what each pair of hosts loses, and which parts of the fabric are at fault (docs/internals/fabric.md)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Annotated, Literal

from msgspec import Struct, field

from .....module_utils._host.underlay.path_probes import SEND, PathProbes, ProbedPeer, RepeatedFlow
from ...texts import t
from ...topology.model import group_by
from ...topology.running_vms import has_running_vm
from ..agent.agents import tunnel_udp_port
from ..builders import fleet_fact, intermediate
from ..entry import Built, Entry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import Endpoint
from .fabric_faults import CONFIRMING_LOSS, End, Fault, LossyFlow, Traffic, locate_faults
from .packet_filter import verdict_of
from .packet_matches import FirstPacket

Loss = Literal["none", "all", "whole_flows", "large", "scattered"]

_NOT_SENT = "no path probes were sent"
_MOSTLY = 0.9
# A firewall rejects with ICMP, and Linux sends six such errors at once, and then one a second. The other connections time out.
_MOST_REJECTIONS = 9
_MOST_VOTES = 3  # of one pair's TCP connections: as many as its repeated datagram flows would have
_PARTS_BEYOND_HOSTS = ("uplink", "link", "racks", "switch", "rack")


class PathLoss(Struct, kw_only=True):
    """What some flows of the path probes lose, and one of them as an example."""

    loss: Annotated[
        Loss | None,
        "all: every flow loses everything; whole_flows: some do; large: some lose their full-size packets; scattered: some lose a share.",
    ] = None
    arrived: Annotated[bool | None, "Some probes got through."] = None
    loss_ratio: Annotated[float | None, "The share of packets that the lossy flows lost, 0 to 1."] = None
    size_bytes: Annotated[int | None, "Size of the full-size probes, IP header included, in bytes."] = None
    from_address: Annotated[str | None, "Source address of the example."] = None
    to_address: Annotated[str | None, "Its destination address."] = None
    source_port: Annotated[int | None, "Its source port."] = None
    udp_port: Annotated[int | None, "Its destination port."] = None


class ProbedPair(PathLoss, kw_only=True):
    """The path probes from one host to another."""

    host: Annotated[str, "Inventory name of the host that sends."]
    peer: Annotated[str, "Inventory name of the host that counts."]
    by_tcp: Annotated[bool, "The sender lacks Python or root, so it tried TCP connections."] = False
    flows: Annotated[int | None, "Flows that were sent (count)."] = None
    lossy_flows: Annotated[int | None, "Those that lost a packet (count)."] = None
    other_path_answered: Annotated[bool, "Some flows lose everything, and others get through."] = False
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class FabricPart(PathLoss, kw_only=True):
    """A part of the network that loses path probes, or the whole network if none does."""

    sender: Annotated[str, "Inventory name of the host that sent the example."] = ""
    name: Annotated[str, "The part, in words."]
    part: Annotated[str, "uplink, link, switch, rack, or racks for the route between two; network if no part is at fault."]
    place: Annotated[
        list[str], "uplink: host, interface and leaf; link: rack and spine; switch: its address; rack: the rack; racks: both."
    ] = field(default_factory=list)
    racks: Annotated[list[str], "The racks of the tunnel endpoints, its own and then the most lossy first."] = field(default_factory=list)
    spines: Annotated[list[str], "The addresses of the spines that its lossy flows cross."] = field(default_factory=list)
    flows: Annotated[int, "Lossy flows that it explains (count)."] = 0
    hosts: Annotated[list[str], "Inventory names of the hosts behind it, servers included."] = field(default_factory=list)
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs on both sides."] = field(default_factory=list)
    ends_at_leaf: Annotated[bool, "It is a leaf whose own hosts' flows alone are lost, before they reach a spine."] = False
    has_zookeeper: Annotated[bool, "A ZooKeeper server is behind it."] = False
    has_gateway: Annotated[bool, "A gateway is on one of its sides."] = False
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class ProbeCoverage(Struct, kw_only=True):
    """What the path probes have left out."""

    host: Annotated[str, "Always empty, because the entry covers the whole fleet."] = ""
    untested_hosts: Annotated[list[str] | None, "Members of tunnel zones that took no part; null if no probe had a result."]
    tcp_hosts: Annotated[list[str], "Hosts that lack Python or root, and so tried TCP connections."]
    gre_pairs: Annotated[int, "Pairs of hosts whose tunnels are GRE, and so may take paths that no probe took (count)."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


class ProbeResults(Struct, frozen=True):
    """The pairs of hosts that were probed, and the faults that explain their losses."""

    pairs: list[ProbedPair]
    faults: list[Fault]
    source: Entry


@fleet_fact("probed_pairs")
def build_probed_pairs(probe_results: ProbeResults) -> Built[Iterable[ProbedPair] | None]:
    """List the path probes from each host to each of its peers; null if none were sent."""
    return probe_results.pairs or None, probe_results.source


@fleet_fact("fabric_parts")
def build_fabric_parts(
    fleet: Fleet, probe_results: ProbeResults, endpoint_by_host: Mapping[str, Endpoint], racks: Mapping[str, str]
) -> Built[Iterable[FabricPart] | None]:
    """List the switches, links and uplinks that lose path probes, or else the network as a whole; null if none were sent."""
    if not probe_results.pairs:
        return None, probe_results.source
    faults = [fault for fault in probe_results.faults if fault.part.kind in _PARTS_BEYOND_HOSTS]
    parts = [_fabric_part(fleet, fault, endpoint_by_host, racks) for fault in faults]
    undecided = [pair.reason for pair in probe_results.pairs if pair.loss is None]
    is_untested = len(undecided) == len(probe_results.pairs)
    whole = FabricPart(name="the network", part="network", loss=None if is_untested else "none", reason=next(iter(undecided), None))
    return parts or [whole], probe_results.source


@fleet_fact("probe_coverage")
def build_probe_coverage(probe_results: ProbeResults, endpoint_by_host: Mapping[str, Endpoint]) -> Built[Iterable[ProbeCoverage] | None]:
    """Say, in a single entry, which uplinks and tunnels the path probes have not tested; null if none were sent."""
    if not probe_results.pairs:
        return None, probe_results.source
    tested = {end for pair in probe_results.pairs if pair.loss for end in (pair.host, pair.peer)}
    gre_zones = group_by((endpoint for endpoint in endpoint_by_host.values() if endpoint.zone_type == "gre"), lambda one: one.zone)
    gre_pairs = sum(len(members) * (len(members) - 1) // 2 for members in gre_zones.values())
    untested = sorted(endpoint_by_host.keys() - tested) if tested else None
    tcp_hosts = sorted({pair.host for pair in probe_results.pairs if pair.by_tcp})
    coverage = ProbeCoverage(untested_hosts=untested, tcp_hosts=tcp_hosts, gre_pairs=gre_pairs, reason=probe_results.pairs[0].reason)
    return [coverage], probe_results.source


@intermediate("probe_results")
def evaluate_probes(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], racks: Mapping[str, str]) -> ProbeResults:
    """Find the faults that explain the lossy flows, and decide what each pair of hosts loses.

    A flow counts for its pair only if it belongs to a fault. One that a host's own firewall or MTU explains has no vote on the switches.
    """
    ends = {name: End(name, racks[name], len(endpoint.uplinks) > 1) for name, endpoint in endpoint_by_host.items()}
    pairs: list[ProbedPair] = []
    traffic = []
    flows: list[LossyFlow] = []
    lost_on_hosts: list[LossyFlow] = []
    for pair, lossy in _probed_pairs(fleet, endpoint_by_host, ends):
        pairs.append(pair)
        if pair.reason:
            continue
        if lossy and _is_lost_on_a_host(fleet, pair, lossy, endpoint_by_host):
            lost_on_hosts += lossy
            continue
        traffic.append(Traffic(ends[pair.host], ends[pair.peer], pair.flows or 0, pair.lossy_flows or 0))
        flows += lossy
    faults = locate_faults(flows, traffic)
    counted = [*lost_on_hosts, *(flow for fault in faults for flow in fault.flows)]
    flows_by_pair = group_by(counted, lambda flow: (flow.sender.host, flow.receiver.host))
    for pair in pairs:
        if not pair.reason:
            _describe_loss(pair, flows_by_pair.get((pair.host, pair.peer), ()))
            pair.other_path_answered = pair.loss == "whole_flows"
    return ProbeResults(pairs, faults, about(evidence=[SEND]) if pairs else about("not_applicable", _NOT_SENT, [SEND]))


def _probed_pairs(
    fleet: Fleet, endpoints: Mapping[str, Endpoint], ends: Mapping[str, End]
) -> Iterator[tuple[ProbedPair, list[LossyFlow]]]:
    """Yield each probed pair with its flows that lost packets again. A host whose results are missing has one pair, with the reason."""
    names = {endpoint.address: name for name, endpoint in endpoints.items()}
    for name, endpoint in endpoints.items():
        host = fleet.by_name[name]
        probes = host.facts["path_probes"]
        if probes is None:
            if host.collection_state("path_probes") == "unknown":
                yield ProbedPair(host=name, peer="", reason=host.why_missing("path_probes")), []
            continue
        for probed in (probed for probed in probes["peers"] if probed["address"] in names):
            peer = fleet.by_name[names[probed["address"]]]
            pair = ProbedPair(
                host=name,
                peer=peer.name,
                by_tcp=probes["protocol"] == "tcp",
                flows=probed["flows"],
                lossy_flows=probed["lossy_flows"],
                size_bytes=probes["size_bytes"],
                from_address=endpoint.address,
                to_address=probed["address"],
                udp_port=probes["port"],
                reason=_why_untested(probes, probed, peer, endpoint),
            )
            yield pair, _confirmed_flows(probes, probed, ends[name], ends[peer.name])


def _confirmed_flows(probes: PathProbes, probed: ProbedPeer, sender: End, receiver: End) -> list[LossyFlow]:
    """Return the flows to a peer that lost packets again. TCP has repeated each lost request by itself."""
    if probes["protocol"] == "tcp":
        return [LossyFlow(sender, receiver, None, None, (), sent=1, small_lost=1, large_lost=1)] * min(probed["dead_flows"], _MOST_VOTES)
    repeated = (flow for flow in probes["flows"] if flow["peer"] == probed["address"])
    lossy = (_lossy_flow(flow, sender, receiver, _is_silent(probed)) for flow in repeated)
    return [flow for flow in lossy if flow.sent and flow.small_lost + flow.large_lost >= CONFIRMING_LOSS]


def _is_silent(probed: ProbedPeer) -> bool:
    return probed["dead_flows"] == probed["flows"]


def _why_untested(probes: PathProbes, probed: ProbedPeer, peer: Host, endpoint: Endpoint) -> str | None:
    """Return why a peer's silence shows no loss, or None if it does or the peer was not silent."""
    answered = probed["flows"] - probed["dead_flows"]
    if probes["protocol"] == "tcp" and answered <= _MOST_REJECTIONS:
        return f"{peer.name} answered {answered} of {probed['flows']} TCP connections to port {probes['port']}, which a firewall may forbid"
    if not _is_silent(probed):
        return None
    peers_probes = peer.facts["path_probes"]
    if peers_probes is None or not peers_probes["was_listening"]:
        return f"{peer.name} did not count the path probes"
    if endpoint.zone_type != "vxlan" or probes["port"] != tunnel_udp_port(peer):
        return f"no path probe reached {peer.name} on udp/{probes['port']}, which a firewall may forbid"
    return None


def _lossy_flow(flow: RepeatedFlow, sender: End, receiver: End, is_cut_off: bool) -> LossyFlow:
    small_lost, large_lost = flow["sent"] - flow["small_received"], flow["sent"] - flow["large_received"]
    hops = tuple(flow["hops"])
    return LossyFlow(sender, receiver, flow["source_port"], flow["link"], hops, flow["sent"], small_lost, large_lost, is_cut_off)


def _is_lost_on_a_host(fleet: Fleet, pair: ProbedPair, flows: Sequence[LossyFlow], endpoints: Mapping[str, Endpoint]) -> bool:
    """Return whether the MTU or the firewall of either host explains a pair's loss. The reports come back through the sender's."""
    ends = [endpoints[pair.host], endpoints[pair.peer]]
    loss = _kind_of_loss(flows)
    if loss == "large":
        return any(end.mtu is not None and end.mtu < (pair.size_bytes or 0) for end in ends)
    for receiver, sender in (ends, ends[::-1]) if loss == "all" else ():
        firewall = fleet.by_name[receiver.host].facts["firewall"]
        probe = FirstPacket("udp", pair.udp_port or 0, str(sender.address), str(receiver.address), receiver.link or "")
        if firewall and verdict_of(firewall, probe).outcome in ("drop", "reject"):
            return True
    return False


def _kind_of_loss(flows: Sequence[LossyFlow]) -> Loss:
    """Classify the loss of some flows by what most of them show."""
    if not flows:
        return "none"
    if all(flow.is_cut_off for flow in flows):
        return "all"
    sent = sum(flow.sent for flow in flows)
    if sum(flow.large_lost for flow in flows) < _MOSTLY * sent:
        return "scattered"
    return "whole_flows" if sum(flow.small_lost for flow in flows) >= sent / 2 else "large"


def _describe_loss(entry: PathLoss, flows: Sequence[LossyFlow]) -> None:
    entry.loss = _kind_of_loss(flows)
    entry.arrived = entry.loss != "all"
    if flows:
        entry.loss_ratio = sum(flow.loss_ratio for flow in flows) / len(flows)
        entry.source_port = _example(flows).source_port


def _example(flows: Sequence[LossyFlow]) -> LossyFlow:
    """Return the flow whose trace shows the most. If all are cut off, some may only lack their reports, so take the one that ends first."""
    choose = min if all(flow.is_cut_off for flow in flows) else max
    return choose(flows, key=lambda flow: sum(map(bool, flow.hops)))


def _fabric_part(fleet: Fleet, fault: Fault, endpoints: Mapping[str, Endpoint], racks: Mapping[str, str]) -> FabricPart:
    """Describe a fault: its part, the hosts behind it, and the VMs on both sides."""
    example = _example(fault.flows)
    probes = fleet.by_name[example.sender.host].facts["path_probes"]
    behind = _hosts_behind(fault, racks)
    flows_by_rack = Counter(end.rack for flow in fault.flows for end in (flow.sender, flow.receiver))
    own_racks = {racks[host] for host in behind}
    both_sides = behind if fault.part.kind == "uplink" else {host for host, rack in racks.items() if flows_by_rack[rack]}
    part = FabricPart(
        sender=example.sender.host,
        name=_name_of(fault),
        part=fault.part.kind,
        place=list(fault.part.names),
        racks=sorted({racks[host] for host in endpoints}, key=lambda rack: (rack not in own_racks, -flows_by_rack[rack], rack)),
        spines=sorted({flow.spine for flow in fault.flows if flow.spine and not flow.is_cut_off}),
        flows=len(fault.flows),
        hosts=sorted(behind),
        vm_ports=_running_vm_ports(fleet, both_sides),
        ends_at_leaf=_ends_at_leaf(fault),
        has_zookeeper=any(fleet.by_name[host].is_in("zookeeper") for host in behind),
        has_gateway=any(fleet.by_name[host].is_in("gateway") for host in both_sides),
        size_bytes=probes["size_bytes"] if probes else None,
        udp_port=probes["port"] if probes else None,
        from_address=endpoints[example.sender.host].address,
        to_address=endpoints[example.receiver.host].address,
    )
    _describe_loss(part, fault.flows)
    return part


def _hosts_behind(fault: Fault, racks: Mapping[str, str]) -> set[str]:
    """Return the hosts whose traffic may cross a part: one host, those of the racks that all its flows touch, or else all."""
    if fault.part.kind == "uplink":
        return {fault.part.names[0]}
    common = set.intersection(*({flow.sender.rack, flow.receiver.rack} for flow in fault.flows))
    if fault.part.kind == "link":
        common = {fault.part.names[0]}
    return {host for host, rack in racks.items() if rack and (rack in common or not common)}


def _name_of(fault: Fault) -> str:
    """Name a fault's part in words, with the address of a leaf if its flows agree on one."""
    kind, names = fault.part.kind, fault.part.names
    if kind == "uplink":
        return t("fabric.uplink", host=names[0], link=names[1] or None, leaf=names[2] or None)
    if kind == "racks":
        return t("fabric.racks", one=names[0], other=names[1])
    if kind == "switch":
        return _name_of_switch(fault)
    leaves = {leaf for flow in fault.flows for leaf, rack in _leaves_of(flow) if rack == names[0]}
    leaf = leaves.pop() if len(leaves) == 1 else None
    return t("fabric.link", rack=names[0], leaf=leaf, spine=names[1]) if kind == "link" else t("fabric.rack", rack=names[0], leaf=leaf)


def _name_of_switch(fault: Fault) -> str:
    address = fault.part.names[0]
    if any(flow.spine == address for flow in fault.flows):
        return t("fabric.spine", address=address)
    racks = {rack for flow in fault.flows for leaf, rack in _leaves_of(flow) if leaf == address}
    if len(racks) != 1:
        return t("fabric.switch", address=address)
    return t("fabric.leaf_or_link" if _ends_at_leaf(fault) else "fabric.rack", rack=racks.pop(), leaf=address)


def _leaves_of(flow: LossyFlow) -> Iterator[tuple[str, str]]:
    """Yield (address, rack) for the leaves of a flow that replied. A leaf may reply to its own hosts from another address."""
    if first := flow.hop(1):
        yield first, flow.sender.rack
    if flow.last_leaf and flow.receiver.has_several_uplinks:
        yield flow.last_leaf, flow.receiver.rack


def _ends_at_leaf(fault: Fault) -> bool:
    """Return whether all flows leave a switch's own rack and end there, so that one of its links may as well drop them."""
    return fault.part.kind == "switch" and all(flow.hop(1) in fault.part.names and not any(flow.hops[1:]) for flow in fault.flows)


def _running_vm_ports(fleet: Fleet, hosts: Collection[str]) -> list[str]:
    ports = (port for port in fleet.topology.ports.values() if has_running_vm(port))
    return sorted(port.id for port in ports if fleet.name_by_host_id(port.host_id or "") in hosts)
