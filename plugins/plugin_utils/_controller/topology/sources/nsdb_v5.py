# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology from the nodes of MidoNet 5.x: topology.proto, commons.proto and neutron.proto.

Protobuf leaves out a field that has its default, so `{"admin_state_up": False, **node}` puts it back. An object's state is not in
its own node, but in one that a host writes, at [host, object].
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TypeVar

from .....module_utils._host.parsing.json_text import get_str, get_strings
from .....module_utils._host.topology.nsdb_nodes import Node, Tree
from ...network.ip import is_ipv4, parse_network
from ..model import (
    BgpNetwork,
    BgpPeer,
    Bridge,
    Chain,
    Container,
    FloatingAddress,
    Group,
    GroupRule,
    Host,
    Interface,
    Lease,
    NeutronNetwork,
    NeutronPort,
    NeutronRouter,
    NeutronSubnet,
    PoolMember,
    Port,
    PortGroup,
    Route,
    Router,
    Rule,
    SecurityGroup,
    Subnet,
    Topology,
    TraceRequest,
    Zone,
    ZoneMember,
    group_by,
)
from . import neutron
from .decoding import Malformed, checked, decode, list_in
from .nodes import NodeSource, fill_well_formed, path_part, uuid_of
from .rules import matches_of_node

T = TypeVar("T")

_STATE_KINDS = ("HostAlive", "HostState", "PortActive", "BgpStatus", "MemberStatus", "ContainerStatus")
_RULE_KEYS = frozenset(("at", "type", "action", "condition", "jump_rule_data", "nat_rule_data", "transform_rule_data"))
_RULE_TYPES = {"JUMP_RULE": "jump", "TRACE_RULE": "trace", "L2TRANSFORM_RULE": "l2_transform"}
# These are not modelled. They go by the names that an operator sees in the API.
_TRANSFORM_KEYS = {"pop_vlan": "popVlan", "push_vlan": "pushVlan", "target_port_id": "targetPortId", "fail_open": "failOpen"}
_TRACED_DEVICES = {"port_id": "port", "network_id": "bridge", "router_id": "router"}
_NEUTRON_PORT_DEFAULTS = {"admin_state_up": False, "port_security_enabled": True, "security_groups": [], "fixed_ips": []}
_DEVICE_OWNERS = {
    "COMPUTE": "compute:nova",
    "DHCP": "network:dhcp",
    "FLOATINGIP": "network:floatingip",
    "ROUTER_GATEWAY": "network:router_gateway",
    "ROUTER_INTERFACE": "network:router_interface",
    "REMOTE_SITE": "network:remote_site",
    "LOADBALANCER": "neutron:LOADBALANCER",
    "LOADBALANCERV2": "neutron:LOADBALANCERV2",
}


class V5Source(NodeSource):
    """Fills a topology from a reading of /midonet/zoom/0."""

    dialect = "v5"

    def __init__(self, tree: Tree, topology: Topology) -> None:
        super().__init__(tree, topology)
        self._states = {(kind, uuid_of(node), str(node["at"][-1])): node for kind in _STATE_KINDS for node in self.nodes(kind)}
        self._route_ids: dict[str, list[str]] = {}  # by the router or port that lists them

    def read_all(self) -> None:
        topology = self.topology
        self.fill_catalog(topology.hosts, "Host", self._host, also_needs=("HostAlive", "HostState"))
        self.fill_catalog(topology.zones, "TunnelZone", _zone)
        self.fill_catalog(topology.ports, "Port", self._port, also_needs=("PortActive", "BgpStatus"))
        self.fill_catalog(topology.bridges, "Network", partial(self._device, Bridge))
        self.fill_catalog(topology.routers, "Router", partial(self._device, Router))
        topology.link()
        self._complete_devices_of_part()
        self._mark_owners_of_malformed_ports()
        self._fill_routes()
        self._fill_bgp()
        self._fill_dhcp()
        self.fill_tables(["MacEntry"])
        self.fill_catalog(topology.chains, "Chain", self.chain)
        self.fill_catalog(topology.address_groups, "IPAddrGroup", _address_group)
        self.fill_catalog(topology.port_groups, "PortGroup", _port_group)
        self._fill_services()
        self._fill_neutron_copy()

    def _state(self, kind: str, host_id: str | None, uuid: str) -> Node:
        """What a host has written about an object; empty if nothing."""
        return self._states.get((kind, host_id or "", uuid), {})

    def _listing_owner(self, owner_kind: str, back_reference: str, uuid: str) -> str | None:
        """The UUID of the object whose field `back_reference` lists `uuid`, to find a malformed node's owner. None in older records."""
        return next((uuid_of(owner) for owner in self.nodes(owner_kind) if uuid in get_strings(owner, back_reference)), None)

    # Hosts

    def _host(self, node: Node) -> Host:
        """Decode a host with the interfaces that it reports. A dead host has none; they stay unread if a partial reading skipped them."""
        uuid = uuid_of(node)
        host = self.decoded(Host, node, alive=bool(self._state("HostAlive", host_id=uuid, uuid=uuid)))
        state = self._state("HostState", host_id=uuid, uuid=uuid)
        is_state_known = bool(state) or self.covers_all("HostState")
        if not is_state_known:
            return host
        interfaces = self.try_decode("HostState", state, _interfaces)
        if interfaces is not None:
            host.interfaces.fill(interfaces)
            host.addresses = [address for interface in interfaces for address in interface.addresses]
        return host

    # Devices and ports

    def _device(self, device_class: Callable[..., T], node: Node) -> T:
        self._route_ids[uuid_of(node)] = list_in(node, "route_ids", str)
        return self.decoded(device_class, {"admin_state_up": False, **node})

    def _port(self, node: Node) -> Port:
        uuid, host_id = uuid_of(node), get_str(node, "host_id")
        self._route_ids[uuid] = list_in(node, "route_ids", str)
        is_active = bool(self._state("PortActive", host_id, uuid))
        bgp_status = get_str(self._state("BgpStatus", host_id, uuid), "bgpStatus")
        return self.decoded(Port, {**node, "bgpStatus": bgp_status}, kind=_port_kind(node), active=is_active, network=_port_network(node))

    def _complete_devices_of_part(self) -> None:
        """In a partial reading, mark as complete the ports of each device that was read in full, and each bridge's router ports.

        Such a reading lacks most ports, so link() left all these lists incomplete. But it has the next hops on each of its bridges.
        """
        if self.tree.part is None or not self.topology.ports.was_read:
            return
        for device in map(self.topology.device, self.tree.part.opened):
            device.ports.fill(device.ports.known)
        for bridge in self.topology.bridges.values():
            bridge.router_ports.fill(bridge.router_ports.known)

    def _mark_owners_of_malformed_ports(self) -> None:
        ports_with_routes = {get_str(route, "next_hop_port_id") for route in self.nodes("Route")}
        for uuid in self.topology.ports.malformed:
            node = self.by_uuid("Port")[uuid]
            named = get_str(node, "router_id") or get_str(node, "network_id")
            device = named or self._listing_owner("Router", "port_ids", uuid) or self._listing_owner("Network", "port_ids", uuid)
            self.topology.note_malformed_port(uuid, device, has_routes=uuid in ports_with_routes)

    # Routes

    def _fill_routes(self) -> None:
        """A router's table has its own routes, those of its ports, and those that BGP has learned on its ports."""
        if not self.topology.ports.was_read or not self.have_arrived("LearnedRoute"):
            return
        learned_by_router = group_by(self.nodes("LearnedRoute"), self._learning_router)
        for router in self.topology.routers.values():
            owners = [router.id, *(port.id for port in router.ports.known)]
            configured = self.listed_nodes("Router", router.id, "Route", [uuid for owner in owners for uuid in self._route_ids[owner]])
            if configured is not None:
                self._fill_table(router, configured, learned_by_router.get(router.id, []))

    def _learning_router(self, learned_route: Node) -> str | None:
        port = self.topology.ports.get(str(learned_route["at"][-1]))
        return port.device_id if port else None

    def _fill_table(self, router: Router, configured: list[Node], learned: list[Node]) -> None:
        routes = [self.try_decode("Route", node, partial(_configured_route, router.id)) for node in configured]
        routes += [self.try_decode("LearnedRoute", node, partial(_learned_route, router.id)) for node in learned]
        fill_well_formed(router.routes, routes)
        if not router.ports.is_whole:
            router.routes.mark_incomplete()

    def _fill_bgp(self) -> None:
        def router_of(back_reference: str, node: Node) -> str | None:
            return get_str(node, "router_id") or self._listing_owner("Router", back_reference, uuid_of(node))

        routers = self.topology.routers.values()
        peers = {router.id: router.bgp_peers for router in routers}
        networks = {router.id: router.bgp_networks for router in routers}
        self.fill_children(
            peers, "BgpPeer", lambda node: self.decoded(BgpPeer, {"as_number": 0, **node}), partial(router_of, "bgp_peer_ids")
        )
        self.fill_children(networks, "BgpNetwork", partial(self.decoded, BgpNetwork), partial(router_of, "bgp_network_ids"))

    # DHCP

    def _fill_dhcp(self) -> None:
        def bridge_of(node: Node) -> str | None:
            return get_str(node, "network_id") or self._listing_owner("Network", "dhcp_ids", uuid_of(node))

        self.fill_children({bridge.id: bridge.subnets for bridge in self.topology.bridges.values()}, "Dhcp", _subnet, bridge_of)

    # Chains

    def chain(self, node: Node) -> Chain:
        chain = super().chain(node)
        chain.rules.fill_on_demand(partial(self.fill_rules, chain, list_in(node, "rule_ids", str)))
        return chain

    def rule(self, node: Node, chain_id: str, position: int) -> Rule:
        matches = matches_of_node(node, _RULE_KEYS)
        for key, value in checked(dict, node.get("transform_rule_data", {})).items():
            matches[_TRANSFORM_KEYS.get(key) or key] = value
        return self.rules.rule(node, _rule_type(node), matches, id=uuid_of(node), chain_id=chain_id, position=position)

    # Services

    def _fill_services(self) -> None:
        topology = self.topology
        monitored = {str(node["at"][-1]): get_str(node, "status") for node in self.nodes("MemberStatus")}
        self.fill_balancers()
        self.fill_catalog(topology.pool_members, "PoolMember", partial(self._pool_member, monitored), also_needs=["MemberStatus"])
        topology.pool_members.malformed.update(member for member, status in monitored.items() if status is None)
        self.fill_catalog(topology.containers, "ServiceContainer", self._container, also_needs=("ContainerStatus", "Port"))
        self.fill_catalog(topology.traces, "TraceRequest", self._trace_request)

    def _pool_member(self, monitored: dict[str, str | None], node: Node) -> PoolMember:
        """monitored: by member, what its health monitor says. Agents use a member that none reports on (PoolMapper.monitoredStatus)."""
        member = self.decoded(PoolMember, node)
        if member.status == "monitored":
            reported = monitored.get(member.id) or "no_monitor"
            member.status = reported.lower() if member.admin_up else "inactive"
        return member

    def _container(self, node: Node) -> Container:
        """Decode a container with the status from its port's host, or else STOPPED (as ServiceContainerResource.setStatus does)."""
        port = self.topology.ports.get(get_str(node, "port_id") or "")
        if port is None:
            return self.decoded(Container, node)
        host_id = port.host_id
        state = self._state("ContainerStatus", host_id, uuid_of(node)) or {"status_code": "STOPPED"}
        return self.decoded(Container, {**state, **node}, host_id=host_id)

    def _trace_request(self, node: Node) -> TraceRequest:
        device_kind = next((kind for key, kind in _TRACED_DEVICES.items() if key in node), None)
        return self.decoded(TraceRequest, node, device_kind=device_kind)

    # Neutron's copy

    def _fill_neutron_copy(self) -> None:
        copy = self.topology.neutron
        self.fill_catalog(copy.networks, "NeutronNetwork", lambda node: self.copied(NeutronNetwork, {"admin_state_up": False, **node}))
        self.fill_catalog(copy.subnets, "NeutronSubnet", partial(self.copied, NeutronSubnet))
        self.fill_catalog(copy.routers, "NeutronRouter", partial(self.copied, NeutronRouter))
        self.fill_catalog(copy.ports, "NeutronPort", self._neutron_port)
        self.fill_catalog(copy.floating_ips, "FloatingIp", partial(self.copied, FloatingAddress))
        self._fill_security_groups()

    def _neutron_port(self, node: Node) -> NeutronPort:
        owner = _DEVICE_OWNERS.get(checked(str, node.get("device_owner", "COMPUTE")))
        return self.copied(NeutronPort, {**_NEUTRON_PORT_DEFAULTS, **node, "device_owner": owner})

    def _fill_security_groups(self) -> None:
        """A group's node has its rules inside."""
        rules: list[GroupRule] = []

        def group_with_rules(node: Node) -> SecurityGroup:
            group = self.copied(SecurityGroup, node)
            rules.extend(neutron.rules_inside(node))
            return group

        copy = self.topology.neutron
        self.fill_catalog(copy.security_groups, "SecurityGroup", group_with_rules)
        if copy.security_groups.was_read:
            copy.security_group_rules.fill(rules, copy.security_groups.is_intact)


def _interfaces(state: Node) -> list[Interface]:
    return [decode(Interface, "v5", interface) for interface in list_in(state, "interfaces", dict)]


def _zone(node: Node) -> Zone:
    zone = decode(Zone, "v5", node, id=uuid_of(node))
    zone.members.fill(decode(ZoneMember, "v5", member, zone_id=zone.id) for member in list_in(node, "hosts", dict))
    return zone


def _port_kind(node: Node) -> str:
    if "vtep_id" in node:
        return "vxlan"
    return "bridge" if "network_id" in node else "router"


def _port_network(node: Node) -> str | None:
    """The first of a router port's IPv4 subnets, which holds its address."""
    return next((str(parse_network(subnet)) for subnet in list_in(node, "port_subnet", str) if is_ipv4(subnet)), None)


def _configured_route(router_id: str, node: Node) -> Route:
    """Decode a route. Raises Malformed for a normal one without a port: a truncated node can look so, and agents fail on it."""
    route = decode(Route, "v5", {"next_hop": "PORT", **node}, id=uuid_of(node), router_id=router_id, learned=False)
    if route.type == "normal" and route.port_id is None:
        raise Malformed("a route that leads to no port")
    return route


def _learned_route(router_id: str, node: Node) -> Route:
    return decode(Route, "v5", {"next_hop": "PORT", **node}, router_id=router_id, port_id=path_part(node, 1), learned=True)


def _subnet(node: Node) -> Subnet:
    subnet = decode(Subnet, "v5", node, bridge_id=checked(str, node.get("network_id")))
    subnet.leases.fill(decode(Lease, "v5", host, bridge_id=subnet.bridge_id) for host in list_in(node, "hosts", dict))
    return subnet


def _address_group(node: Node) -> Group:
    group = Group(uuid_of(node))
    entries = list_in(node, "ip_addr_ports", dict)
    group.members.fill(checked(str, entry.get("ip_address")) for entry in entries)
    group.claimed = frozenset(entry["ip_address"] for entry in entries if entry.get("port_ids"))
    return group


def _port_group(node: Node) -> PortGroup:
    group = decode(PortGroup, "v5", node, id=uuid_of(node))
    group.members.fill(list_in(node, "port_ids", str))
    return group


def _rule_type(node: Node) -> str:
    """In the API's words, such as accept, jump or rev_snat. Raises Malformed."""
    kind = checked(str, node.get("type", "LITERAL_RULE"))
    if kind == "LITERAL_RULE":
        return checked(str, node.get("action", "ACCEPT"))
    if kind != "NAT_RULE":
        return _RULE_TYPES.get(kind, kind)
    nat = checked(dict, node.get("nat_rule_data", {}))
    translation = "dnat" if nat.get("dnat") else "snat"
    return f"rev_{translation}" if nat.get("reverse") else translation
