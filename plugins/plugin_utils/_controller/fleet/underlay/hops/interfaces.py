# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask the same questions of every interface on the packets' way through a host (docs/internals/verdict.md#hops). This needs no traffic."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Annotated, cast

from msgspec import field
from msgspec.structs import replace

from ......module_utils._host.underlay.firewall import Firewall
from ......module_utils._host.underlay.links import Link
from ......module_utils._host.underlay.packet_filter import Chain
from ......module_utils._host.underlay.tc_filter import Filter
from ......module_utils._host.underlay.tc_qdisc import DEFAULT_KINDS, Queue
from ....grouping import group_by
from ....linux.netfilter.matches import FirstPacket, match_link
from ....linux.netfilter.packet_filter import FilterResult, PacketFilter, bridge_hooks
from ....linux.routing import RouteTable
from ....linux.traffic_control import DROPS_SOME, Demand, Obstacle, dropped_packets, filter_obstacles, queue_obstacles, tap_queue_obstacles
from ....texts import sentence
from ....three_valued import certain
from ....topology.explain import names
from ....topology.relations import bandwidth_limit
from ...builders import fleet_fact
from ...entry import Built, HostEntry, about
from ...hosts import Host
from ...index import Fleet
from ...overlay.dhcp import USUAL_VM_MTU
from ..firewall.host_filter import packet_filter_of
from ..required_traffic import RequiredTraffic
from ..routing import route_table_of
from .host_paths import PathInterface, Role
from .link_losses import Loss, count_loss, count_strays, without_standby_drops


class Hop(HostEntry, kw_only=True):
    """An interface that the cloud's packets pass inside a host."""

    name: Annotated[str | None, "Name of the interface."] = None
    role: Annotated[Role | None, "Its place on the way. A link is an interface in used_links, and a member is its only one."] = None
    interface: Annotated[Link | None, "Its flags, settings and counters. Its delta leaves out what standby members discard."] = None
    used_for: Annotated[list[str] | None, "What it carries: vm, metadata, or the uses in used_links."] = None
    in_datapath: Annotated[bool | None, "It is a tunnel port, tap, uplink or trunk, so it carries the VMs' packets as they are."] = None
    vm: Annotated[str | None, "On a tap, the name of its VM or port; null if it has none."] = None
    vm_ports: Annotated[list[str], "The UUID of that port, if there is one."] = field(default_factory=list)
    packet_bytes: Annotated[int | None, "The largest IP packet that must pass, in bytes; on a tap, the smaller of its VM's MTUs."] = None
    largest_vm_mtu: Annotated[int | None, "On a tap, the larger of DHCP's and Neutron's MTU, or the usual one, in bytes."] = None
    loss: Annotated[Loss | None, "What it lost between the samples, less the stray frames that any link receives; null on a tap."] = None
    is_blocked_by_queue: Annotated[bool | None, "A queueing discipline is known to drop its packets."] = None
    queue: Annotated[Obstacle | None, "That queueing discipline."] = None
    is_blocked_by_filter: Annotated[bool | None, "A tc filter, or an nftables rule of the interface itself, is known to drop them."] = None
    filter: Annotated[Obstacle | None, "That filter or rule."] = None
    uncounted_filter: Annotated[str, "A rule that drops some of the cloud's packets, if there are any such; empty if there is none."] = ""
    unread_filter: Annotated[str, "A rule that rewrites ARP with an effect that its listing does not show; empty if there is none."] = ""
    filter_tool: Annotated[str, "The program that lists the filter or rule in question: tc or nft."] = "nft"
    has_tc: Annotated[bool | None, "The host was asked for its tc filters."] = None
    filters_our_packets: Annotated[bool | None, "A filter drops the cloud's packets or may do so; null if no filter is known."] = None
    suspects: Annotated[list[str], "Settings that may drop them, such as an XDP program."] = field(default_factory=list)


_EVIDENCE = ("underlay.ip_link", "underlay.queues", "underlay.filters")
_VM_PROTOCOLS = ("tcp", "udp")


@fleet_fact("hops")
def build_hops(
    fleet: Fleet, path_interfaces: Mapping[str, list[PathInterface]], required_traffic: Mapping[str, list[list[RequiredTraffic]]]
) -> Built[Iterable[Hop]]:
    """List the interfaces that the cloud's packets pass on each host, with whatever drops them there.

    A host whose interfaces are unknown has one entry with null values.
    """
    hops = []
    for host in fleet.hosts:
        if host.links is None:
            hops.append(Hop(host=host.name, reason=host.why_missing("links")))
            continue
        traffic = [service for alternatives in required_traffic[host.name] for service in alternatives]
        hops += _HostPath(fleet, host, path_interfaces.get(host.name, ()), traffic).hops()
    return hops, about(evidence=_EVIDENCE, shared=fleet.topology_evidence("topology.rest"))


class _HostPath:
    """The hops of one host, and the settings of their interfaces."""

    def __init__(self, fleet: Fleet, host: Host, path_interfaces: Sequence[PathInterface], traffic: Sequence[RequiredTraffic]) -> None:
        self._topology = fleet.topology
        self._host = host
        self._path_interfaces = path_interfaces
        self._traffic = traffic
        self._queues: dict[str, list[Queue]] = group_by(host.facts["queues"] or (), lambda queue: queue["link"])
        self._filters: dict[str, list[Filter]] = group_by(host.facts["filters"] or (), lambda tc_filter: tc_filter["link"])
        self._members: dict[str | None, list[Link]] = group_by(host.all_links.values(), lambda link: link["master"])

    def hops(self) -> Iterator[Hop]:
        """Yield an entry for each interface on the way that exists. Other checks report a missing one."""
        for hop in self._path_interfaces:
            link = self._host.link(hop.name)
            if link is None:
                continue
            member = self._only_member(hop.name)
            yield self._hop(hop, link, other_members=[] if member else self._members.get(hop.name, []))
            if member:
                yield self._hop(replace(hop, name=member["name"], role="member"), member, other_members=[])

    def _only_member(self, name: str) -> Link | None:
        """Return the one enabled member of a bond or port of a bridge, which all its packets pass, or None if there are several."""
        members = [member for member in self._members.get(name, ()) if member["admin_up"]]
        is_listed = any(hop.name == member["name"] for member in members for hop in self._path_interfaces)
        return members[0] if len(members) == 1 and not is_listed else None

    def _hop(self, hop: PathInterface, link: Link, other_members: Sequence[Link]) -> Hop:
        """Judge a hop. The obstacles of `other_members` are only suspects, because the packets may take another member."""
        queues = list(self._queue_obstacles(hop, link))
        filters = list(self._filter_obstacles(hop, link))
        queue, tc_filter = _first_blocker(queues), _first_blocker(filters)
        suspects = [(obstacle, link) for obstacle in (*queues, *filters) if not obstacle.effect]
        for member in other_members:
            suspects += ((obstacle, member) for obstacle in (*self._queue_obstacles(hop, member), *self._filter_obstacles(hop, member)))
        vm = names.port(self._topology, hop.port).name if hop.port else None
        interface = without_standby_drops(self._host, link)
        why_queue_is_unknown = self._why_unknown("queues") or self._why_unlisted(link)
        why_filter_is_unknown = self._why_unknown("filters") or self._why_packets_are_unknown(hop)
        return Hop(
            host=self._host.name,
            name=hop.name,
            role=hop.role,
            interface=interface,
            used_for=hop.used_for,
            in_datapath=hop.in_datapath,
            vm=None if vm == hop.name else vm,
            vm_ports=[hop.port] if hop.port else [],
            packet_bytes=hop.packet_bytes,
            largest_vm_mtu=hop.largest_vm_mtu,
            loss=None if hop.role == "tap" else count_loss(interface["delta"], count_strays(link)),
            is_blocked_by_queue=certain(bool(queue), not why_queue_is_unknown),
            queue=queue,
            is_blocked_by_filter=certain(bool(tc_filter), not why_filter_is_unknown),
            filter=tc_filter,
            uncounted_filter=_first_uncounted(filters),
            unread_filter=_first_unread(filters),
            filter_tool=_tool_to_prove(filters),
            has_tc=self._host.collection_state("filters") != "not_applicable",
            filters_our_packets=certain(bool(filters), self._host.lists_all("filters") and hop.name in self._filters),
            suspects=list(dict.fromkeys(f"{obstacle.name} on {place['name']}" for obstacle, place in suspects)),
            reason=why_queue_is_unknown or why_filter_is_unknown or None,
        )

    def _why_unknown(self, subsystem: str) -> str:
        """Return why a subsystem's list is incomplete, or "" if it was read in full or such a host has none."""
        is_known = self._host.lists_all(subsystem) or self._host.collection_state(subsystem) == "not_applicable"
        return "" if is_known else self._host.why_missing(subsystem)

    def _why_packets_are_unknown(self, hop: PathInterface) -> str:
        """Say so if an interface has filters, and may carry the agent's packets to servers that are unknown."""
        has_filters = hop.name in self._filters or self._has_netfilter_hook(hop.name)
        if not has_filters or hop.in_datapath or not self._host.is_agent or self._host.agent["config"]:
            return ""
        return "the agent's configuration, which names its servers, was not read"

    def _has_netfilter_hook(self, link: str) -> bool:
        hooks = ("arp ", "bridge ") if link in self._members else ("arp ",)
        chains = self._nftables_chains
        return any(str(chain["hook"]).startswith(hooks) or any(match_link(name, link) for name in chain["links"]) for chain in chains)

    def _why_unlisted(self, link: Link) -> str:
        """Say so if ip shows a qdisc that somebody has added, but tc has not listed its settings."""
        is_unlisted = link["qdisc"] not in (None, *DEFAULT_KINDS) and link["name"] not in self._queues
        return f"tc has not listed the settings of the queueing discipline {link['qdisc']} on {link['name']}" if is_unlisted else ""

    # --- obstacles

    def _queue_obstacles(self, hop: PathInterface, link: Link) -> Iterator[Obstacle]:
        name = link["name"]
        if hop.role == "tap":
            yield from tap_queue_obstacles(link)
        if name in self._queues:
            filters = self._filters.get(name, []) if self._host.lists_all("filters") else None
            yield from queue_obstacles(self._queues[name], filters, self._demand(hop, name))
        elif self._why_unlisted(link):
            yield Obstacle(f"the queueing discipline {link['qdisc']}")

    def _filter_obstacles(self, hop: PathInterface, link: Link) -> Iterator[Obstacle]:
        """Yield what an interface's XDP program, tc filters and own netfilter hooks do to the packets of a hop."""
        name = link["name"]
        if link["xdp"] is not None:
            yield Obstacle(sentence(t"the XDP program {link['xdp']}", t"the XDP program"))
        if name in self._filters:
            yield from filter_obstacles(self._filters[name], self._host.all_links, self._demand(hop, name))
        if self._has_netfilter_hook(name):
            yield from self._netfilter_obstacles(hop, name)

    @cached_property
    def _nftables_chains(self) -> list[Chain]:
        firewall = self._host.facts["firewall"]
        chains = firewall["nftables"]["chains"] if firewall and firewall["nftables"] else ()
        return [chain for chain in chains if chain["hook"] and not chain["dormant"]]

    @cached_property
    def _packet_filter(self) -> PacketFilter:
        return packet_filter_of(self._host, cast(Firewall, self._host.facts["firewall"]))

    def _netfilter_obstacles(self, hop: PathInterface, link: str) -> Iterator[Obstacle]:
        demand = self._demand(hop, link)
        has_address = any(source.link == link for source in self._host.source_addresses)
        bridge_port = self._packet_filter.network.bridge_ports.get(link)
        for packet in demand.packets:
            verdicts = [self._packet_filter.hook_verdict(hook, packet) for hook in _hooks_beside_firewall(hop, packet, has_address)]
            if packet.protocol == "arp" and bridge_port is not None:
                verdicts += (self._packet_filter.hook_verdict(hook, replace(packet, link=bridge_port)) for hook in bridge_hooks(packet))
            yield from (_rule_obstacle(verdict, packet, demand) for verdict in verdicts if verdict.blocking_action)

    # --- the packets that must pass

    def _demand(self, hop: PathInterface, link: str) -> Demand:
        carries_only_ours = hop.in_datapath or hop.role == "metadata"
        port = self._topology.ports.get(hop.port)
        return Demand(
            packets=list(self._packets(hop, link)),
            packet_bytes=hop.packet_bytes or USUAL_VM_MTU,
            sends_only_ours=carries_only_ours,
            receives_only_ours=carries_only_ours and "uplink" not in hop.used_for,
            has_bandwidth_limit=port is not None and bandwidth_limit(self._topology, port) is not None,
        )

    def _packets(self, hop: PathInterface, link: str) -> Iterator[FirstPacket]:
        """Yield examples of the packets that must pass a hop, in both directions, as the interface `link` sees them."""
        vlans = (other for other in self._path_interfaces if self._is_vlan_on(other.name, hop.name))
        tagged_uses = {use for vlan in vlans for use in vlan.used_for}
        for use in hop.used_for:
            yield from (replace(packet, is_tagged=use in tagged_uses) for packet in self._packets_of(use, hop, link))

    def _is_vlan_on(self, name: str, parent: str) -> bool:
        link = self._host.link(name)
        return link is not None and link["kind"] == "vlan" and link["parent"] == parent

    def _packets_of(self, use: str, hop: PathInterface, link: str) -> Iterator[FirstPacket]:
        if hop.role != "tunnel_port" and use != "default_route":  # the agent answers the VMs' ARP requests itself
            yield from (FirstPacket("arp", link=link, outgoing=outgoing) for outgoing in (True, False))
        if hop.in_datapath:
            yield from self._vm_packets(hop, link)
            return
        for service in self._traffic:
            if service.name == use and service.packet.link != "lo" and not service.why_maybe_unneeded:
                packets = list(service.packets_on(link))
                yield from packets
                yield from (arp for packet in packets if packet.outgoing for arp in self._arp_for(packet))

    def _arp_for(self, packet: FirstPacket) -> Iterator[FirstPacket]:
        """Yield the request and the reply that resolve the next hop of an outgoing packet, if that is known."""
        route = self._routes.lookup(packet.destination, packet.source, packet.link)
        next_hop = (route["gateway"] or packet.destination) if route else ""
        if own_address := self._host.address_in_subnet_of(next_hop):
            link = self._host.link(packet.link)
            own_mac = link["mac"] if link else None
            request = FirstPacket("arp", source=own_address, destination=next_hop, link=packet.link, outgoing=True, own_mac=own_mac)
            yield from (request, request.reversed())

    @cached_property
    def _routes(self) -> RouteTable:
        return route_table_of(self._host)

    def _vm_packets(self, hop: PathInterface, link: str) -> Iterator[FirstPacket]:
        """Yield TCP and UDP packets with unknown ports: between any addresses, and from and to each VM that the hop serves."""
        for protocol in _VM_PROTOCOLS:
            for address in ("", *self._vm_addresses(hop)):
                # A tap receives what its VM sends, and any other hop sends it.
                from_vm = FirstPacket(protocol, source=address, link=link, outgoing=hop.role != "tap", kind="vm")
                for packet in (from_vm, from_vm.reversed()):
                    yield replace(packet, checked_fields=self._checked_fields(hop, packet))

    def _checked_fields(self, hop: PathInterface, packet: FirstPacket) -> tuple[str, ...]:
        if hop.role == "tunnel_port":
            return ("tunnel",)
        port = self._topology.ports.get(hop.port)
        has_port_security = port is not None and bool(port.in_filter)
        return ("source_mac",) if has_port_security and not packet.outgoing else ()

    def _vm_addresses(self, hop: PathInterface) -> list[str]:
        """Return the addresses that VMs have on a hop: their own on a tap or tunnel port, and floating ones on an uplink."""
        if "uplink" in hop.used_for:
            return list(self._topology.neutron.associated_floating_ips)
        taps = self._path_interfaces if hop.role == "tunnel_port" else [hop]
        ports = [tap.port for tap in taps if tap.port]
        addresses = [self._topology.first_address(port) for port in ports]
        addresses += (vm.address for port in ports for vm in self._topology.addresses_by_port.get(port, ()) if not vm.is_stand_in)
        return list(filter(None, addresses))


def _hooks_beside_firewall(hop: PathInterface, packet: FirstPacket, has_address: bool) -> list[str]:
    """Return the netfilter hooks that a packet passes on a hop, except those through which the firewall's own check follows it."""
    of_link, of_arp = ("egress", "arp output") if packet.outgoing else ("ingress", "arp input")
    if hop.in_datapath:
        return [of_link]
    if packet.protocol != "arp":
        return [of_link] if packet.outgoing or not has_address else []
    # A member hands ARP on to its bond or bridge.
    return [of_link] if hop.role == "member" else [of_link, of_arp]


def _rule_obstacle(verdict: FilterResult, packet: FirstPacket, demand: Demand) -> Obstacle:
    """Describe an nftables rule that blocks some or all packets like this one.

    Where every packet is the cloud's, a rule for some of them is proved by its counter. Without one, dropping them may be a policy.
    """
    is_certain = verdict.outcome != "undecidable"
    has_real_address = bool(packet.source or packet.destination)  # a rule against forged addresses may match the other examples
    hits_ours = is_certain or (demand.sees_only_ours(packet) and has_real_address)
    is_rewrite = verdict.blocking_action == "redirect" and verdict.is_understood
    counted = ""
    if hits_ours and is_rewrite:
        effect = "overwrites an address or port of the packets"
    elif is_certain:
        effect = dropped_packets(packet)
    elif hits_ours and verdict.packets:
        effect, counted = DROPS_SOME, "it " + sentence(t"has dropped {verdict.packets:packet} of the cloud")
    else:
        is_unread = is_rewrite and packet.protocol == "arp" and has_real_address
        return Obstacle(f'the firewall rule "{verdict.quoted_rule}"', is_uncounted=hits_ours, is_unread=is_unread, tool="nft")
    return Obstacle("a firewall rule", f"{effect}: {verdict.quoted_rule}", counted=counted, tool="nft", rule=verdict.quoted_rule)


def _first_uncounted(obstacles: Iterable[Obstacle]) -> str:
    return next((obstacle.name for obstacle in obstacles if obstacle.is_uncounted), "")


def _first_unread(obstacles: Iterable[Obstacle]) -> str:
    return next((obstacle.name for obstacle in obstacles if obstacle.is_unread), "")


def _tool_to_prove(filters: Sequence[Obstacle]) -> str:
    """Return the program that lists the filter which a finding names. Only an nftables rule can be a warning."""
    blocker = _first_blocker(filters)
    return blocker.tool if blocker else "nft"


def _first_blocker(obstacles: Iterable[Obstacle]) -> Obstacle | None:
    """Return the first obstacle that is known to drop packets. That of an nftables rule names the other such rules too."""
    blockers = [obstacle for obstacle in obstacles if obstacle.effect]
    if not blockers:
        return None
    first = blockers[0]
    other_rules = dict.fromkeys(other.rule for other in blockers if other.rule not in ("", first.rule))
    if not first.rule or not other_rules:
        return first
    return replace(first, effect=f"{first.effect}; such packets are also stopped by: {'; '.join(other_rules)}")
