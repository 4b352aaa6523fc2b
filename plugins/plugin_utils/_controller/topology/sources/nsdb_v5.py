# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode the NSDB layout of MidoNet 5.x, which is defined by topology.proto, commons.proto and neutron.proto.

Protobuf omits fields that have their default value, so expressions like `{"admin_state_up": False, **node}` restore them. An object's
runtime state is in a separate node that a host writes, whose path holds [host UUID, object UUID].
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from functools import cached_property, partial
from typing import Any, ClassVar

from .....module_utils._host.parsing.json_text import get_str, get_strings
from ...grouping import group_by
from ...network.ip import is_in_network, is_ipv4, parse_network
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
    Vtep,
    Zone,
    ZoneMember,
)
from ..model.fields import ip_address, mac_address
from ..model.history import Node
from ..model.kinds import KindCatalog
from . import neutron
from .decoding import Malformed, decode, list_in, require_type
from .nodes import NEUTRON_KINDS, LaterTopology, NodeSource, Tables, fill_well_formed, path_part, uuid_of
from .nsdb_nodes import Tree
from .rules import raw_condition_fields

_PORT_KINDS = "Port PortActive BgpStatus"
_STATE_KINDS = ("HostAlive", "HostState", "PortActive", "BgpStatus", "MemberStatus", "ContainerStatus")
_RULE_KEYS = frozenset(("at", "type", "action", "condition", "jump_rule_data", "nat_rule_data", "transform_rule_data"))
_RULE_TYPES = {"JUMP_RULE": "jump", "TRACE_RULE": "trace", "L2TRANSFORM_RULE": "l2_transform"}
# The fields of L2 transform rules are not modelled. Messages name them as the API does, since operators see them there.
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


def _kinds_of_table(name: str) -> str:
    return f"{name}Table {name}Entry Old{name}Table Old{name}Entry"


class V5Source(NodeSource):
    """A loader that fills a topology from a snapshot of /midonet/zoom/0."""

    dialect = "v5"
    kinds_by_list: ClassVar = {
        "hosts": "Host HostAlive HostState",
        "zones": "TunnelZone FloodingProxy",
        "bindings": _PORT_KINDS,
        "bridges": f"Network Dhcp OldVlanMacEntry {_kinds_of_table('Mac')} {_kinds_of_table('Arp')}",
        "routers": f"Router Route LearnedRoute BgpPeer BgpNetwork {_PORT_KINDS} {_kinds_of_table('RouterArp')}",
        "chains": "Chain Rule",
        "test_chains": "Chain",
        "address_groups": "IPAddrGroup",
        "port_groups": "PortGroup",
        "neutron": NEUTRON_KINDS,
        "pool_members": f"PoolMember MemberStatus Pool Router {_PORT_KINDS}",
        "containers": f"ServiceContainer ContainerStatus {_PORT_KINDS}",
        "vteps": "Vtep VtepState VtepConfig",
    }

    def __init__(self, tree: Tree, topology: Topology, later: LaterTopology | None = None) -> None:
        """Index the runtime state nodes by (kind, UUID of the reporting host, UUID of the object)."""
        super().__init__(tree, topology, later)
        self._states = {(kind, uuid_of(node), _described_object_id(node)): node for kind in _STATE_KINDS for node in self.nodes(kind)}
        self._route_ids: dict[str, list[str]] = {}  # by the router or port that lists them

    def read_all(self) -> None:
        """Decode the whole snapshot into the topology, and link its objects. Lists whose nodes were cut off stay unread."""
        topology = self.topology
        self.fill_catalog(topology.hosts, "Host", self._decode_host, also_needs=("HostAlive", "HostState"))
        self.fill_catalog(topology.zones, "TunnelZone", _decode_zone)
        self.fill_catalog(topology.ports, "Port", self._decode_port, also_needs=("PortActive", "BgpStatus"))
        self.fill_catalog(topology.bridges, "Network", partial(self._decode_device, Bridge))
        self.fill_catalog(topology.routers, "Router", partial(self._decode_device, Router))
        topology.link()
        self._mark_complete_port_lists()
        self._mark_owners_of_malformed_ports()
        self._fill_routes()
        self._fill_bgp()
        self._fill_dhcp()
        self.fill_catalog(topology.chains, "Chain", self.decode_chain)
        self.fill_catalog(topology.address_groups, "IPAddrGroup", _decode_address_group)
        self.fill_catalog(topology.port_groups, "PortGroup", _decode_port_group)
        self.fill_plain_kinds()
        self._fill_flooding_proxies()
        self._fill_peering_tables()
        self.fill_neutron_copy()
        self.fill_tables(mac=self._mac_tables(), arp=self._arp_tables(), router_arp=self._tables("RouterArp", topology.routers))

    def _state_node(self, kind: str, host_id: str | None, uuid: str) -> Node:
        """Return the runtime state node of a kind, such as "PortActive", that a host wrote for an object, or {} if there is none."""
        return self._states.get((kind, host_id or "", uuid), {})

    def _find_owner(self, owner_kind: str, back_reference: str, uuid: str) -> str | None:
        """Return the UUID of the object whose field `back_reference`, such as a router's "port_ids", contains `uuid`, or None.

        This finds the owner of a node that is too malformed to name it. Older records do not have these fields.
        """
        for owner in self.nodes(owner_kind):
            if uuid in get_strings(owner, back_reference):
                return uuid_of(owner)
        return None

    # Hosts

    def _decode_host(self, node: Node) -> Host:
        """Decode a host, with the interfaces and addresses that its agent reports.

        A dead host has no state node, and so no interfaces. If a partial snapshot skipped that node, the interfaces stay unread.
        """
        uuid = uuid_of(node)
        host = self.decode_node(Host, node, alive=bool(self._state_node("HostAlive", host_id=uuid, uuid=uuid)))
        state = self._state_node("HostState", host_id=uuid, uuid=uuid)
        is_state_known = bool(state) or self.requested_all("HostState")
        if not is_state_known:
            return host
        interfaces = self.try_decode("HostState", state, _decode_interfaces)
        if interfaces is not None:
            host.interfaces.fill(interfaces)
            host.addresses = [address for interface in interfaces for address in interface.addresses]
        return host

    # Devices and ports

    def _decode_device[T](self, device_class: Callable[..., T], node: Node) -> T:
        """Decode a bridge or router, and save its route UUIDs for _fill_routes(). Protobuf omits admin_state_up if it is false."""
        self._route_ids[uuid_of(node)] = list_in(node, "route_ids", str)
        return self.decode_node(device_class, {"admin_state_up": False, **node})

    def _decode_port(self, node: Node) -> Port:
        """Decode a port with the active state and BGP status that its host reports, and save its route UUIDs for _fill_routes()."""
        uuid = uuid_of(node)
        host_id = get_str(node, "host_id")
        self._route_ids[uuid] = list_in(node, "route_ids", str)
        kind = _port_kind(node)
        is_active = bool(self._state_node("PortActive", host_id, uuid))
        bgp_status = get_str(self._state_node("BgpStatus", host_id, uuid), "bgpStatus")
        return self.decode_node(Port, {**node, "bgpStatus": bgp_status}, kind=kind, active=is_active, network=_port_network(node))

    def _mark_complete_port_lists(self) -> None:
        """Mark the port lists that are complete even though the snapshot is partial.

        A partial snapshot lacks most ports, so Topology.link() has marked every list as incomplete. However, it has all ports of the
        devices in `tree.partial_scope.devices_with_all_ports`, and the router ports of each of its bridges.
        """
        if self.tree.partial_scope is None or not self.topology.ports.was_read:
            return
        for device in map(self.topology.device, self.tree.partial_scope.devices_with_all_ports):
            device.ports.fill(device.ports.known, is_whole=True)
        for bridge in self.topology.bridges.values():
            bridge.router_ports.fill(bridge.router_ports.known, is_whole=True)

    def _mark_owners_of_malformed_ports(self) -> None:
        """Mark the port lists that lack a malformed port as incomplete.

        The port's device is taken from its own node if possible, and otherwise from the router or bridge that lists the port.
        """
        ports_with_routes = {get_str(route, "next_hop_port_id") for route in self.nodes("Route")}
        for uuid in self.topology.ports.malformed:
            node = self.nodes_by_uuid("Port")[uuid]
            device = get_str(node, "router_id") or get_str(node, "network_id")
            if not device:
                device = self._find_owner("Router", "port_ids", uuid) or self._find_owner("Network", "port_ids", uuid)
            self.topology.note_malformed_port(uuid, device, has_routes=uuid in ports_with_routes)

    # Routes

    def _fill_routes(self) -> None:
        """Fill in each router's table with its own routes, its ports' routes, and the routes learned through BGP on its ports.

        A table stays unread if any of the nodes that it needs is missing from the snapshot.
        """
        if not self.topology.ports.was_read or not self.received_all("LearnedRoute"):
            return
        learned_by_router = group_by(self.nodes("LearnedRoute"), self._router_of_learned_route)
        for router in self.topology.routers.values():
            owners = [router.id, *(port.id for port in router.ports.known)]
            route_ids = [uuid for owner in owners for uuid in self._route_ids[owner]]
            configured = self.referenced_nodes("Router", router.id, "Route", route_ids)
            if configured is not None:
                self._fill_routing_table(router, configured, learned_by_router.get(router.id, []))

    def _router_of_learned_route(self, learned_route: Node) -> str | None:
        """Return the UUID of the router that learned a BGP route, or None if the port at the end of the node's path is unknown."""
        port = self.topology.ports.get(_described_object_id(learned_route))
        return port.device_id if port else None

    def _fill_routing_table(self, router: Router, configured: list[Node], learned: list[Node]) -> None:
        """Decode a router's static and BGP routes. Ports carry routes, so the table is incomplete if any of its ports is missing."""
        routes = [self.try_decode("Route", node, partial(_decode_configured_route, router.id)) for node in configured]
        routes += [self.try_decode("LearnedRoute", node, partial(_decode_learned_route, router)) for node in learned]
        fill_well_formed(router.routes, routes)
        if not router.ports.is_whole:
            router.routes.mark_incomplete()

    def _fill_bgp(self) -> None:
        """Fill in each router's BGP peers and advertised networks. Protobuf omits an AS number of 0."""

        def router_of(back_reference: str, node: Node) -> str | None:
            """Return the UUID of the router that a node names, or else of the router that lists the node in `back_reference`."""
            return get_str(node, "router_id") or self._find_owner("Router", back_reference, uuid_of(node))

        routers = self.topology.routers.values()
        peers = {router.id: router.bgp_peers for router in routers}
        networks = {router.id: router.bgp_networks for router in routers}
        self.fill_children(
            peers, "BgpPeer", lambda node: self.decode_node(BgpPeer, {"as_number": 0, **node}), owner_of=partial(router_of, "bgp_peer_ids")
        )
        self.fill_children(networks, "BgpNetwork", partial(self.decode_node, BgpNetwork), owner_of=partial(router_of, "bgp_network_ids"))

    # DHCP

    def _fill_dhcp(self) -> None:
        """Fill in each bridge's DHCP subnets and their host entries."""

        def bridge_of(node: Node) -> str | None:
            """Return the UUID of the bridge that a DHCP node names, or else of the bridge that lists the node."""
            return get_str(node, "network_id") or self._find_owner("Network", "dhcp_ids", uuid_of(node))

        self.fill_children(
            {bridge.id: bridge.subnets for bridge in self.topology.bridges.values()}, "Dhcp", _decode_subnet, owner_of=bridge_of
        )

    # Tables

    def _tables(self, name: str, devices: Collection[str]) -> Tables:
        """Return the tables that agents use, where `name` is "Mac", "Arp" or "RouterArp". A table that was not found is left out.

        A table at the path of 5.0 hides the one at the later path, even if it is empty (StateTablePaths.tablePath).
        """
        new = self.entries_by_device(devices, f"{name}Entry")
        if f"{name}Table" not in self.tree.node_counts:
            must_have_entries = self._networks_with_static_entries(name)
            return {uuid: nodes for uuid, nodes in new.items() if nodes or uuid not in must_have_entries}
        if not self.received_all(f"{name}Table", f"Old{name}Table", f"{name}Entry", f"Old{name}Entry"):
            return {}
        old = self.entries_by_device(devices, f"Old{name}Entry")
        # The history does not restore the folders of a deleted device.
        later = self._later and self._later.topology
        found: Tables = {uuid: [] for uuid in devices if later and uuid not in later.bridges and uuid not in later.routers}
        for tables, folder_kind in ((new, f"{name}Table"), (old, f"Old{name}Table")):
            found |= {uuid: nodes for uuid, nodes in tables.items() if nodes or uuid in self.nodes_by_uuid(folder_kind)}
        return found

    def _networks_with_static_entries(self, name: str) -> set[str | None]:
        """Return the networks whose "Mac" or "Arp" table every release fills for Neutron's ports.

        In a snapshot that does not list folders, such a table was not found if it has no entries. A network whose ARP table was found
        keeps its empty MAC table: that only makes the simulation flood, and the record keeps the verdict that it was stored with.
        """
        ports = self.topology.neutron.ports.values()
        if name == "Mac":
            return {port.network_id for port in ports if port.is_owned_by_nova} - set(map(uuid_of, self.nodes("ArpEntry")))
        with_entries = (port for port in ports if port.is_owned_by_nova or port.kind == "network:router_gateway")
        return {port.network_id for port in with_entries if any(map(is_ipv4, port.addresses or ()))}

    def _arp_tables(self) -> Tables:
        """Return the bridges' ARP tables like _tables(), except where it is unknown which of two counts.

        5.1.0 and 5.1.1 alone ignore the old one. Only a MAC table at the later path shows that the cloud is newer.
        """
        tables = self._tables("Arp", self.topology.bridges)
        if self.nodes("MacTable"):
            return tables
        at_both_paths = self.nodes_by_uuid("OldArpTable").keys() & map(uuid_of, self.nodes("ArpEntry"))
        return {uuid: nodes for uuid, nodes in tables.items() if uuid not in at_both_paths}

    def _mac_tables(self) -> Tables:
        """Return the bridges' MAC tables like _tables(), with the entries of all VLANs. Each VLAN's table has a path of its own."""
        tables = self._tables("Mac", self.topology.bridges)
        if "MacTable" not in self.tree.node_counts:
            return tables
        if not self.received_all("OldVlanMacEntry"):
            return {}
        tagged = group_by((node for node in self.nodes("MacEntry") if _vlan_of(node)), lambda node: str(node["at"]))
        tagged |= group_by(self.nodes("OldVlanMacEntry"), lambda node: str(node["at"]))
        by_bridge = group_by((node for nodes in tagged.values() for node in nodes), uuid_of)
        return {uuid: [*(node for node in nodes if not _vlan_of(node)), *by_bridge.get(uuid, ())] for uuid, nodes in tables.items()}

    # Chains

    def decode_chain(self, node: Node) -> Chain:
        """Decode a chain, and arrange for its rules to be decoded on first use.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        chain = super().decode_chain(node)
        chain.rules.fill_on_demand(partial(self.fill_rules, chain, list_in(node, "rule_ids", str)))
        return chain

    def decode_rule(self, node: Node, chain_id: str, position: int) -> Rule:
        """Decode the rule at a position in a chain, counting from 1.

        The fields of an L2 transform are passed on as unknown condition fields, so that the simulation reports them as not modelled.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        condition_fields = raw_condition_fields(node, _RULE_KEYS)
        for key, value in require_type(dict, node.get("transform_rule_data", {})).items():
            condition_fields[_TRANSFORM_KEYS.get(key) or key] = value
        return self.rule_decoder.decode_rule(
            node, _rule_type(node), condition_fields, id=uuid_of(node), chain_id=chain_id, position=position
        )

    # Services

    def fill_kind(self, catalog: KindCatalog[Any]) -> None:
        """Fill in the catalog of one plain kind. Some need more than their fields' keys, such as the state that a host reports."""
        node = catalog.kind.node
        if node == "PoolMember":
            self._fill_pool_members()
        elif node == "ServiceContainer":
            self.fill_catalog(catalog, node, self._decode_container, also_needs=("ContainerStatus", "Port"))
        elif node == "TraceRequest":
            self.fill_catalog(catalog, node, self._decode_trace_request)
        elif node == "Vtep":
            self.fill_catalog(catalog, node, self._decode_vtep, also_needs=("VtepState", "VtepConfig"))
        else:
            super().fill_kind(catalog)

    def _fill_pool_members(self) -> None:
        """Fill in the members of pools. A member counts as malformed if its health monitor's node has no readable status."""
        members = self.topology.pool_members
        reports: dict[str, dict[str, str | None]] = {}
        for node in self.nodes("MemberStatus"):
            reports.setdefault(_described_object_id(node), {})[str(node["at"][0])] = get_str(node, "status")
        self.fill_catalog(members, "PoolMember", partial(self._decode_pool_member, reports), also_needs=["MemberStatus"])
        members.malformed.update(member for member, by_host in reports.items() if None in by_host.values())

    def _decode_pool_member(self, reports: dict[str, dict[str, str | None]], node: Node) -> PoolMember:
        """Decode a pool member, replacing the status "monitored" with the status that its health monitor reports.

        Without a report the status is "no_monitor", and agents still use the member (MidoNet's PoolMapper.monitoredStatus). A host keeps
        its reports after the monitor has moved away, so those of the monitor's present host decide. A monitored member that is disabled
        is "inactive", whatever the reports say.

        Args:
            reports: The reported statuses, by member UUID and then by host UUID.
        """
        member = self.decode_node(PoolMember, node)
        if member.status == "monitored":
            member.status_by_host = {host: str(status).lower() for host, status in reports.get(member.id, {}).items()}
            reported = member.status_by_host.get(self._monitor_hosts.get(member.pool_id, ""), "no_monitor")
            member.status = reported if member.admin_up else "inactive"
        return member

    @cached_property
    def _monitor_hosts(self) -> dict[str | None, str]:
        """The UUID of the host that runs each pool's version 2 monitor, by the pool's UUID."""
        topology = self.topology
        ports = (port for port in topology.ports.values() if port.container_id and port.host_id)
        host_by_balancer = {topology.routers.resolve(port.device_id).balancer_id: str(port.host_id) for port in ports}
        return {pool.id: host_by_balancer.get(pool.balancer_id, "") for pool in topology.pools.values()}

    def _decode_container(self, node: Node) -> Container:
        """Decode a service container, with the status reported by the host to which its port is bound.

        Without a report the status is STOPPED, as in MidoNet's ServiceContainerResource.setStatus. Without a port there is no status.
        """
        port = self.topology.ports.get(get_str(node, "port_id") or "")
        if port is None:
            return self.decode_node(Container, node)
        host_id = port.host_id
        state = self._state_node("ContainerStatus", host_id, uuid_of(node)) or {"status_code": "STOPPED"}
        return self.decode_node(Container, {**state, **node}, host_id=host_id)

    def _decode_trace_request(self, node: Node) -> TraceRequest:
        """Decode a trace request. The ID field that is set shows whether it traces a port, a bridge or a router."""
        device_kind = next((kind for key, kind in _TRACED_DEVICES.items() if key in node), None)
        return self.decode_node(TraceRequest, node, device_kind=device_kind)

    # Hardware VTEPs and peered sites

    def _cluster_state(self, kind: str, uuid: str) -> Node:
        """Return the state node of a kind, such as "VtepState", that the cluster wrote for an object, or {} if there is none."""
        return next((node for node in self.nodes(kind) if _described_object_id(node) == uuid), {})

    def _decode_vtep(self, node: Node) -> Vtep:
        """Decode a VTEP with what the cluster reports about it. Without a report it is disconnected, as in MidoNet's VtepStateStorage."""
        uuid = uuid_of(node)
        connection = self._cluster_state("VtepState", uuid) or {"state": "VTEP_DISCONNECTED"}
        return self.decode_node(Vtep, {**self._cluster_state("VtepConfig", uuid), **connection, **node})

    def _fill_flooding_proxies(self) -> None:
        """Set the flooding proxy of each zone for VTEPs, if those nodes were read."""
        if not (self.received_all("FloodingProxy") and self.requested_all("FloodingProxy")):
            return
        for zone in (zone for zone in self.topology.zones.values() if zone.type == "vtep"):
            node = self._cluster_state("FloodingProxy", zone.id)
            zone.flooding_proxy = get_str(node, "host_id") if node else ""

    def _fill_peering_tables(self) -> None:
        """Set the table of each port with a VNI, unless its entries were not read or one of them is malformed."""
        if not (self.received_all("PeeringEntry") and self.requested_all("PeeringEntry")):
            return
        nodes_by_port = group_by(self.nodes("PeeringEntry"), uuid_of)
        for port in (port for port in self.topology.router_ports if port.vni):
            entries = [self.try_decode("PeeringEntry", node, _decode_peering_entry) for node in nodes_by_port.get(port.id, ())]
            port.peering_table = None if None in entries else dict(filter(None, entries))

    # MidoNet's copy of Neutron's objects

    def fill_neutron_copy(self) -> None:
        """Fill in MidoNet's copy of Neutron's objects. Protobuf omits a network's admin_state_up if it is false."""
        copy = self.topology.neutron
        self.fill_catalog(
            copy.networks, "NeutronNetwork", lambda node: self.decode_neutron_node(NeutronNetwork, {"admin_state_up": False, **node})
        )
        self.fill_catalog(copy.subnets, "NeutronSubnet", partial(self.decode_neutron_node, NeutronSubnet))
        self.fill_catalog(copy.routers, "NeutronRouter", partial(self.decode_neutron_node, NeutronRouter))
        self.fill_catalog(copy.ports, "NeutronPort", self._decode_neutron_port)
        self.fill_catalog(copy.floating_ips, "FloatingIp", partial(self.decode_neutron_node, FloatingAddress))
        self._fill_security_groups()

    def _decode_neutron_port(self, node: Node) -> NeutronPort:
        """Decode MidoNet's copy of a Neutron port, restoring protobuf's omitted defaults and Neutron's spelling of device_owner."""
        owner = _DEVICE_OWNERS.get(require_type(str, node.get("device_owner", "COMPUTE")))
        return self.decode_neutron_node(NeutronPort, {**_NEUTRON_PORT_DEFAULTS, **node, "device_owner": owner})

    def _fill_security_groups(self) -> None:
        """Fill in MidoNet's copy of the security groups and of their rules, which are embedded in each group's node."""
        rules: list[GroupRule] = []

        def group_with_rules(node: Node) -> SecurityGroup:
            """Decode a security group, and append its embedded rules to `rules`."""
            group = self.decode_neutron_node(SecurityGroup, node)
            rules.extend(neutron.decode_embedded_rules(node))
            return group

        copy = self.topology.neutron
        self.fill_catalog(copy.security_groups, "SecurityGroup", group_with_rules)
        if copy.security_groups.was_read:
            copy.security_group_rules.fill(rules, is_whole=copy.security_groups.is_intact)


def _described_object_id(state: Node) -> str:
    """Return the UUID of the object, such as a port, that a runtime state node describes. It is the last part of the node's path."""
    return str(state["at"][-1])


def _vlan_of(mac_entry: Node) -> object:
    return mac_entry["at"][1] if len(mac_entry["at"]) > 1 else 0


def _decode_interfaces(state: Node) -> list[Interface]:
    """Decode the network interfaces in a host's state node."""
    return [decode(Interface, "v5", interface) for interface in list_in(state, "interfaces", dict)]


def _decode_zone(node: Node) -> Zone:
    """Decode a tunnel zone and its member hosts."""
    zone = decode(Zone, "v5", node, id=uuid_of(node))
    zone.members.fill(decode(ZoneMember, "v5", member, zone_id=zone.id) for member in list_in(node, "hosts", dict))
    return zone


def _port_kind(node: Node) -> str:
    """Return "vxlan" for a port that leads to a hardware VTEP, and otherwise "bridge" or "router" according to its device."""
    if "vtep_id" in node:
        return "vxlan"
    return "bridge" if "network_id" in node else "router"


def _port_network(node: Node) -> str | None:
    """Return a router port's first IPv4 subnet, which contains the port's address, or None if it has no IPv4 subnet."""
    for subnet in list_in(node, "port_subnet", str):
        if is_ipv4(subnet):
            return str(parse_network(subnet))
    return None


def _decode_configured_route(router_id: str, node: Node) -> Route:
    """Decode a static route. Protobuf omits the next hop type if it is the default, PORT.

    Raises:
        Malformed: A field is invalid, or a forwarding route has no port. A truncated node can look like that, and agents fail on it.
    """
    route = decode(Route, "v5", {"next_hop": "PORT", **node}, id=uuid_of(node), router_id=router_id, learned=False)
    if route.type == "normal" and route.port_id is None:
        raise Malformed("a route that leads to no port")
    return route


def _decode_learned_route(router: Router, node: Node) -> Route:
    """Decode a route learned through BGP. A speaker stores it under its container's port, which is not the one that it leaves by."""
    route = decode(Route, "v5", {"next_hop": "PORT", **node}, router_id=router.id, learned=True)
    route.port_id = route.port_id or _port_towards_peer(router, path_part(node, 1), route.gateway)
    return route


def _port_towards_peer(router: Router, learning_port_id: str, next_hop: str | None) -> str:
    """Return the outgoing port of a learned route that has only the port that learned it, as before 5.2."""
    ports = router.ports.known
    is_from_speaker = any(port.id == learning_port_id and port.container_id for port in ports)
    on_link = (port.id for port in ports if is_from_speaker and is_in_network(port.network, next_hop))
    return next(on_link, learning_port_id)


def _decode_peering_entry(node: Node) -> tuple[str, str]:
    """Decode an entry of a peering table into (MAC address, address of the remote VTEP).

    Raises:
        Malformed: It is not such a pair.
    """
    try:
        mac, vtep = list_in(node, "entry", str)
        return mac_address(mac), ip_address(vtep)
    except ValueError as error:
        raise Malformed(str(error)) from error


def _decode_subnet(node: Node) -> Subnet:
    """Decode a DHCP subnet and its host entries."""
    subnet = decode(Subnet, "v5", node, bridge_id=require_type(str, node.get("network_id")))
    subnet.leases.fill(decode(Lease, "v5", host, bridge_id=subnet.bridge_id) for host in list_in(node, "hosts", dict))
    return subnet


def _decode_address_group(node: Node) -> Group:
    """Decode an address group, and record the addresses that NSDB attributes to a port."""
    group = Group(uuid_of(node))
    entries = list_in(node, "ip_addr_ports", dict)
    group.members.fill(require_type(str, entry.get("ip_address")) for entry in entries)
    group.addresses_with_port = frozenset(entry["ip_address"] for entry in entries if entry.get("port_ids"))
    return group


def _decode_port_group(node: Node) -> PortGroup:
    """Decode a port group and the UUIDs of its member ports."""
    group = decode(PortGroup, "v5", node, id=uuid_of(node))
    group.members.fill(list_in(node, "port_ids", str))
    return group


def _rule_type(node: Node) -> str:
    """Return a rule node's type under the name that the API uses, such as accept, jump or rev_snat. The case is not normalised.

    A literal rule has only a fixed action, which the API uses as its type.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    kind = require_type(str, node.get("type", "LITERAL_RULE"))
    if kind == "LITERAL_RULE":
        return require_type(str, node.get("action", "ACCEPT"))
    if kind != "NAT_RULE":
        return _RULE_TYPES.get(kind, kind)
    nat = require_type(dict, node.get("nat_rule_data", {}))
    translation = "dnat" if nat.get("dnat") else "snat"
    return f"rev_{translation}" if nat.get("reverse") else translation
