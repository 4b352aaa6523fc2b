# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow the cloud's packets through each host, and ask the same questions of every interface on their way (docs/internals/hops.md).

A VM's packet passes its tap, the tunnel port and the underlay's interface, or an uplink or trunk. A metadata request passes the interface
`metadata`, and the agent's own connections pass the interfaces of its routes. None of this needs traffic.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Annotated, cast

from msgspec import Struct, field
from msgspec.structs import asdict, replace

from .....module_utils._host.underlay.links import Link
from .....module_utils._host.underlay.tc_filter import Filter
from .....module_utils._host.underlay.tc_qdisc import Queue
from ...texts import t
from ...three_valued import certain
from ...topology.explain import names
from ...topology.model import group_by
from ..agent import metadata
from ..agent.bindings import Purposes
from ..builders import fleet_fact, intermediate
from ..entry import Built, Facts, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.dhcp import USUAL_VM_MTU, VmMtus
from ..overlay.tunnels import PORT_OF_TYPE, Endpoint
from .links import LinkUses
from .packet_filter import link_rule
from .packet_matches import FirstPacket
from .required_traffic import RequiredTraffic
from .traffic_control import Obstacle, dropped_packets, filter_obstacles, queue_obstacles


class Hop(HostEntry, kw_only=True):
    """An interface that the cloud's packets pass inside a host."""

    name: Annotated[str | None, "Name of the interface."] = None
    interface: Annotated[Link | None, "Its flags, settings and counters."] = None
    used_for: Annotated[list[str] | None, "What it carries: vm, metadata, or the uses in used_links."] = None
    in_datapath: Annotated[bool | None, "It is a tunnel port, tap, uplink or trunk, so it carries the VMs' packets as they are."] = None
    vm: Annotated[str | None, "On a tap, the name of its VM or port; null if it has none."] = None
    vm_ports: Annotated[list[str], "The UUID of that port, if there is one."] = field(default_factory=list)
    packet_bytes: Annotated[int | None, "The largest IP packet that must pass, in bytes; on a tap, the smaller of its VM's MTUs."] = None
    largest_vm_mtu: Annotated[int | None, "On a tap, the larger of DHCP's and Neutron's MTU, or the usual one, in bytes."] = None
    is_blocked_by_queue: Annotated[bool | None, "A queueing discipline is known to drop its packets."] = None
    queue: Annotated[Obstacle | None, "That queueing discipline."] = None
    is_blocked_by_filter: Annotated[bool | None, "A tc filter, or an nftables rule of the interface itself, is known to drop them."] = None
    filter: Annotated[Obstacle | None, "That filter or rule."] = None
    filters_our_packets: Annotated[bool | None, "A filter drops the cloud's packets or may do so; null if no filter is known."] = None
    suspects: Annotated[list[str], "Settings that may drop them, such as an XDP program."] = field(default_factory=list)


class _Way(Struct, frozen=True):
    """What is known about a hop before its settings are read. Hop describes the fields."""

    name: str
    used_for: list[str]
    in_datapath: bool = False
    packet_bytes: int | None = None
    largest_vm_mtu: int | None = None
    port: str = ""


_EVIDENCE = ("underlay.ip_link", "underlay.queues", "underlay.filters")
_BOUND_USES = ("uplink", "trunk")
_VM_PROTOCOLS = ("tcp", "udp")


@fleet_fact("hops")
def build_hops(
    fleet: Fleet, ways: Mapping[str, list[_Way]], required_traffic: Mapping[str, list[list[RequiredTraffic]]]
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
        hops += _HostPath(fleet, host, ways[host.name], traffic).hops()
    return hops, about(evidence=_EVIDENCE, shared=fleet.topology_evidence("topology.rest"))


@intermediate("ways")
def find_ways(
    fleet: Fleet,
    link_uses: Mapping[str, LinkUses],
    endpoints: list[Endpoint],
    purposes: Purposes,
    exempt_ports: Container[str],
    vm_mtus: VmMtus,
) -> dict[str, list[_Way]]:
    """Return the interfaces on the packets' way through each host, by host name. Some of them may not exist."""
    ways: dict[str, list[_Way]] = {host.name: [] for host in fleet.hosts}
    tunnel_bytes: dict[str, int] = {}
    for (host, zone_type), endpoint in {(endpoint.host, endpoint.zone_type): endpoint for endpoint in endpoints}.items():
        if zone_type:
            ways[host].append(_Way(PORT_OF_TYPE[zone_type], ["tunnel"], in_datapath=True, packet_bytes=vm_mtus.in_tunnels_of(endpoint)))
            tunnel_bytes[host] = vm_mtus.with_tunnel_headers(endpoint)
    for host, uses in link_uses.items():
        for name, used_for in uses.items():
            is_bound = any(use in _BOUND_USES for use in used_for)
            packet_bytes = tunnel_bytes.get(host) if "tunnel" in used_for else USUAL_VM_MTU
            ways[host].append(_Way(name, used_for, in_datapath=is_bound, packet_bytes=packet_bytes))
    for agent in fleet.in_group("compute"):
        if metadata.is_enabled(agent):
            ways[agent.name].append(_Way(metadata.INTERFACE, ["metadata"]))
    for binding, purpose in purposes.items():
        if purpose == "vm" and binding.port not in exempt_ports:
            mtus = vm_mtus.by_port.get(binding.port, ())
            smallest, largest = min(mtus, default=None), max(mtus, default=USUAL_VM_MTU)
            ways[binding.host].append(_Way(binding.interface, ["vm"], True, smallest, largest, binding.port))
    return ways


class _HostPath:
    """The hops of one host, and the settings of their interfaces."""

    def __init__(self, fleet: Fleet, host: Host, ways: Sequence[_Way], traffic: Sequence[RequiredTraffic]) -> None:
        self._topology = fleet.topology
        self._host = host
        self._ways = ways
        self._traffic = traffic
        self._queues: dict[str, list[Queue]] = group_by(host.facts["queues"] or (), lambda queue: queue["link"])
        self._filters: dict[str, list[Filter]] = group_by(host.facts["filters"] or (), lambda tc_filter: tc_filter["link"])

    def hops(self) -> Iterator[Hop]:
        """Yield an entry for each interface on the way that exists. Other checks report a missing one."""
        for way in self._ways:
            if link := self._host.link(way.name):
                yield self._hop(way, link)
                yield from (self._hop(replace(way, name=member["name"]), member) for member in self._only_member(way.name))

    def _only_member(self, name: str) -> list[Link]:
        """Return the one enabled member of a bond or port of a bridge, which all its packets pass, unless there are several."""
        members = [member for member in self._members.get(name, ()) if member["admin_up"]]
        is_listed = any(way.name == member["name"] for way in self._ways for member in members)
        return members if len(members) == 1 and not is_listed else []

    def _hop(self, way: _Way, link: Link) -> Hop:
        queues = list(self._queue_obstacles(way, way.name))
        filters = list(self._filter_obstacles(way, way.name))
        queue, tc_filter = _first_blocker(queues), _first_blocker(filters)
        suspects = [t("obstacle.on_link", name=obstacle.name, link=way.name) for obstacle in (*queues, *filters) if not obstacle.effect]
        vm = names.port(self._topology, way.port).name if way.port else None
        return Hop(
            host=self._host.name,
            name=way.name,
            interface=link,
            used_for=way.used_for,
            in_datapath=way.in_datapath,
            vm=None if vm == way.name else vm,
            vm_ports=[way.port] if way.port else [],
            packet_bytes=way.packet_bytes,
            largest_vm_mtu=way.largest_vm_mtu,
            is_blocked_by_queue=bool(queue) or self._certainly_not("queues"),
            queue=queue,
            is_blocked_by_filter=bool(tc_filter) or self._certainly_not("filters"),
            filter=tc_filter,
            filters_our_packets=certain(bool(filters), self._host.lists_all("filters") and way.name in self._filters),
            suspects=list(dict.fromkeys([*suspects, *self._member_suspects(way)])),
            reason=self._host.collection_error("queues") or self._host.collection_error("filters") or None,
        )

    def _certainly_not(self, subsystem: str) -> bool | None:
        """Return False if a subsystem was read in full or is not collected from such a host, and otherwise None."""
        is_known = self._host.lists_all(subsystem) or self._host.collection_state(subsystem) == "not_applicable"
        return False if is_known else None

    def _member_suspects(self, way: _Way) -> Iterator[str]:
        """Yield the obstacles of a bond's members and a bridge's ports as suspects, because packets may take another one."""
        for member in self._members.get(way.name, ()):
            for obstacle in (*self._queue_obstacles(way, member["name"]), *self._filter_obstacles(way, member["name"])):
                yield t("obstacle.on_link", name=obstacle.name, link=member["name"])

    @cached_property
    def _members(self) -> dict[str | None, list[Link]]:
        return group_by((self._host.links or {}).values(), lambda link: link["master"])

    def _queue_obstacles(self, way: _Way, link: str) -> Iterator[Obstacle]:
        filters = self._filters.get(link, []) if self._host.lists_all("filters") else None
        return queue_obstacles(self._queues.get(link, ()), filters, way.packet_bytes or USUAL_VM_MTU)

    def _filter_obstacles(self, way: _Way, link: str) -> Iterator[Obstacle]:
        """Yield what an interface's XDP program, tc filters and own netfilter hooks do to the packets of a hop."""
        program = self._host.all_links[link]["xdp"]
        if program is not None:
            yield Obstacle(t("obstacle.xdp", program=program))
        if link in self._filters:
            yield from filter_obstacles(self._filters[link], self._packets(way, link), way.packet_bytes or USUAL_VM_MTU)
        if link in self._links_with_chains:
            yield from self._netfilter_obstacles(way, link)

    @cached_property
    def _links_with_chains(self) -> set[str]:
        firewall = self._host.facts["firewall"]
        nftables = firewall["nftables"] if firewall else None
        return {link for chain in (nftables["chains"] if nftables else ()) for link in chain["links"]}

    def _netfilter_obstacles(self, way: _Way, link: str) -> Iterator[Obstacle]:
        for packet in self._packets(way, link):
            # The firewall's own check follows the host's incoming packets through this hook.
            if not (packet.outgoing or way.in_datapath or packet.protocol == "arp"):
                continue
            hook = "egress" if packet.outgoing else "ingress"
            rule, is_certain = link_rule(cast(Facts, self._host.facts["firewall"]), hook, asdict(packet))
            if rule:
                yield Obstacle(t("obstacle.rule", rule=rule), dropped_packets(packet) if is_certain else "")

    def _packets(self, way: _Way, link: str) -> Iterator[FirstPacket]:
        """Yield examples of the packets that must pass a hop, in both directions, as the interface `link` sees them."""
        vlans = (other for other in self._ways if self._is_vlan_on(other.name, way.name))
        tagged_uses = {use for vlan in vlans for use in vlan.used_for}
        for use in way.used_for:
            yield from (replace(packet, is_tagged=use in tagged_uses) for packet in self._packets_of(use, way, link))

    def _is_vlan_on(self, name: str, parent: str) -> bool:
        link = self._host.link(name)
        return link is not None and link["kind"] == "vlan" and link["parent"] == parent

    def _packets_of(self, use: str, way: _Way, link: str) -> Iterator[FirstPacket]:
        is_tunnel_port = way.name in PORT_OF_TYPE.values()
        if not is_tunnel_port and use != "default_route":  # the agent answers the VMs' ARP requests itself
            yield from (FirstPacket("arp", link=link, outgoing=outgoing) for outgoing in (True, False))
        if way.in_datapath:
            yield from self._vm_packets(way, link, is_tunnel_port)
            return
        for service in self._traffic:
            if service.name == use and service.packet.link != "lo" and not service.why_maybe_unneeded:
                yield from service.packets_on(link)

    def _vm_packets(self, way: _Way, link: str, is_tunnel_port: bool) -> Iterator[FirstPacket]:
        """Yield TCP and UDP packets with unknown ports: between any addresses, and from and to each VM that the hop serves."""
        ports = [other.port for other in self._ways if other.port] if is_tunnel_port else [way.port]
        addresses = [vm.address for port in ports for vm in self._topology.addresses_by_port.get(port, ())]
        for protocol in _VM_PROTOCOLS:
            for address in ("", *addresses):
                # A tap receives what its VM sends, and a tunnel port sends it.
                from_vm = FirstPacket(protocol, source=address, link=link, outgoing=is_tunnel_port)
                yield from (from_vm, from_vm.reversed())


def _first_blocker(obstacles: Iterable[Obstacle]) -> Obstacle | None:
    return next((obstacle for obstacle in obstacles if obstacle.effect), None)
