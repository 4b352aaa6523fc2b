# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode the NSDB layout of MidoNet up to 2015.06, which stores relations as child nodes, as in bridges/ID/dhcp/SUBNET/hosts/MAC."""

from __future__ import annotations

from functools import partial
from typing import ClassVar

from .....module_utils._host.parsing.json_text import get_str
from ...grouping import group_by
from ..model import (
    BgpNetwork,
    BgpPeer,
    Binding,
    Bridge,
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
    Port,
    PortGroup,
    Route,
    Router,
    Rule,
    SecurityGroup,
    Subnet,
    Zone,
    ZoneMember,
)
from ..model.history import Node
from .decoding import decode, list_in, require_type
from .nodes import NEUTRON_KINDS, NodeSource, fill_well_formed, path_part, uuid_of
from .rules import raw_condition_fields

_RULE_KEYS = frozenset(("at", "type", "action", "chainId", "condition", "jumpToChainID", "dnat", "natTargets"))


class LegacySource(NodeSource):
    """A loader that fills a topology from a snapshot of /midonet/v1."""

    dialect = "legacy"
    kinds_by_list: ClassVar = {
        "hosts": "Host HostAlive Interface Binding",
        "zones": "TunnelZone ZoneMember",
        "bindings": "Port PortActive",
        "bridges": "Network Dhcp Lease MacEntry VlanMacEntry ArpEntry",
        "routers": "Router Route LearnedRoute RouterArpEntry",
        "chains": "Chain RuleList Rule",
        "test_chains": "Chain",
        "address_groups": "IPAddrGroup GroupAddress",
        "port_groups": "PortGroup GroupPort",
        "neutron": f"{NEUTRON_KINDS} SecurityGroupRule",
    }

    def read_all(self) -> None:
        """Decode the whole snapshot into the topology, and link its objects. Lists whose nodes were cut off stay unread."""
        topology = self.topology
        self._fill_hosts()
        self.fill_catalog(topology.zones, "TunnelZone", partial(self.decode_node, Zone))
        self.fill_children({zone.id: zone.members for zone in topology.zones.values()}, "ZoneMember", _decode_zone_member)
        self.fill_catalog(topology.ports, "Port", self._decode_port, also_needs=["PortActive"])
        self.fill_catalog(topology.bridges, "Network", partial(self.decode_node, Bridge))
        self.fill_catalog(topology.routers, "Router", partial(self.decode_node, Router))
        topology.link()
        self._mark_owners_of_malformed_ports()
        self._fill_routes()
        self._fill_bgp()
        self._fill_dhcp()
        self.fill_tables(
            mac=self.entries_by_device(self.topology.bridges, "MacEntry", "VlanMacEntry"),
            arp=self.entries_by_device(self.topology.bridges, "ArpEntry"),
            router_arp=self.entries_by_device(self.topology.routers, "RouterArpEntry"),
        )
        self._fill_chains()
        self._fill_groups()
        self.fill_plain_kinds()
        self.fill_neutron_copy()

    def _fill_hosts(self) -> None:
        """Fill in the hosts with their interfaces and port bindings. A host is alive if it has a "HostAlive" node."""
        hosts = self.topology.hosts
        alive = self.nodes_by_uuid("HostAlive")
        self.fill_catalog(hosts, "Host", lambda node: self.decode_node(Host, node, alive=uuid_of(node) in alive), also_needs=["HostAlive"])
        self.fill_children({host.id: host.interfaces for host in hosts.values()}, "Interface", partial(decode, Interface, "legacy"))
        self.fill_children({host.id: host.bindings for host in hosts.values()}, "Binding", _decode_binding)

    def _decode_port(self, node: Node) -> Port:
        """Decode a port, which is active if it has a "PortActive" node."""
        return self.decode_node(Port, node, active=uuid_of(node) in self.nodes_by_uuid("PortActive"))

    def _mark_owners_of_malformed_ports(self) -> None:
        """Mark the port lists that lack a malformed port as incomplete.

        Devices do not list their ports in this layout, so the routes are used to find the port's router.
        """
        routers_by_port = {get_str(route, "nextHopPort"): get_str(route, "routerId") for route in self.nodes("Route")}
        for uuid in self.topology.ports.malformed:
            self.topology.note_malformed_port(uuid, routers_by_port.get(uuid), has_routes=uuid in routers_by_port)

    def _fill_routes(self) -> None:
        """Fill in each router's configured routes, followed by the routes learned through BGP.

        "LearnedRoute" nodes also repeat the configured routes, so only those flagged as learned are added. A malformed node might be a
        learned route, so it makes the router's list incomplete.
        """
        if not self.received_all("Route", "LearnedRoute"):
            return
        routers = self.topology.routers.values()
        self.fill_children(
            {router.id: router.routes for router in routers}, "Route", _decode_configured_route, owner_of=partial(get_str, name="routerId")
        )
        learned_nodes = group_by((node for node in self.nodes("LearnedRoute") if node.get("learned") or "malformed" in node), uuid_of)
        for router in routers:
            learned = [self.try_decode("LearnedRoute", node, _decode_learned_route) for node in learned_nodes.get(router.id, ())]
            is_whole = router.routes.is_whole and None not in learned
            router.routes.fill([*router.routes.known, *filter(None, learned)], is_whole)

    def _fill_bgp(self) -> None:
        """Fill in the BGP peers of router ports and the networks advertised to each peer, unless some of their nodes were cut off."""
        if not self.topology.router_ports or not self.received_all("BgpPeer", "BgpStatus", "BgpNetwork"):
            return
        peers = self.topology.port_bgp_peers
        fill_well_formed(peers, [self.try_decode("BgpPeer", node, self._decode_bgp_peer) for node in self.nodes("BgpPeer")])
        networks = {peer.id: peer.bgp_networks for peer in peers.known}
        self.fill_children(networks, "BgpNetwork", partial(self.decode_node, BgpNetwork), owner_of=partial(get_str, name="bgpId"))

    def _decode_bgp_peer(self, node: Node) -> BgpPeer:
        """Decode a BGP peer together with its separate status node. Without that node, the session counts as down."""
        state = self.nodes_by_uuid("BgpStatus").get(uuid_of(node), {})
        return self.decode_node(BgpPeer, {"bgpStatus": "DOWN", **state, **node})

    def _fill_dhcp(self) -> None:
        """Fill in the DHCP subnets and their host entries.

        Subnets have no UUID in this layout, so an entry is matched to its subnet by the [bridge, network] at the start of its path.
        """
        self.fill_children({bridge.id: bridge.subnets for bridge in self.topology.bridges.values()}, "Dhcp", _decode_subnet)
        leases = {str([subnet.bridge_id, subnet.network]): subnet.leases for subnet in self.topology.subnets.known}
        self.fill_children(leases, "Lease", _decode_lease, owner_of=lambda node: str(node["at"][:2]))

    def _fill_chains(self) -> None:
        """Fill in the chains. A separate "RuleList" node lists each chain's rules in order, and they are decoded on first use."""
        chains = self.topology.chains
        self.fill_catalog(chains, "Chain", self.decode_chain)
        for node in self.nodes("RuleList"):
            chain = chains.get(uuid_of(node))
            rule_ids = self.try_decode("RuleList", node, lambda rule_list: list_in(rule_list, "ruleList", str))
            if chain and rule_ids is not None:
                chain.rules.fill_on_demand(partial(self.fill_rules, chain, rule_ids))

    def decode_rule(self, node: Node, chain_id: str, position: int) -> Rule:
        """Decode the rule at a position in a chain, counting from 1.

        Raises:
            Malformed: A required field is missing, or a value is invalid.
        """
        condition_fields = raw_condition_fields(node, _RULE_KEYS)
        return self.rule_decoder.decode_rule(
            node, _rule_type(node), condition_fields, id=uuid_of(node), chain_id=chain_id, position=position
        )

    def _fill_groups(self) -> None:
        """Fill in address groups and port groups. Each member is the name of a child node of its group."""
        address_groups = self.topology.address_groups
        port_groups = self.topology.port_groups
        self.fill_catalog(address_groups, "IPAddrGroup", lambda node: Group(uuid_of(node)))
        self.fill_catalog(port_groups, "PortGroup", partial(self.decode_node, PortGroup))
        self.fill_children({group.id: group.members for group in address_groups.values()}, "GroupAddress", partial(path_part, index=1))
        self.fill_children({group.id: group.members for group in port_groups.values()}, "GroupPort", partial(path_part, index=1))

    def fill_neutron_copy(self) -> None:
        """Fill in MidoNet's copy of Neutron's objects.

        Security group rules are read from their own nodes, because a group's node has only the rules that it was created with.
        """
        copy = self.topology.neutron
        self.fill_catalog(copy.networks, "NeutronNetwork", partial(self.decode_neutron_node, NeutronNetwork))
        self.fill_catalog(copy.subnets, "NeutronSubnet", partial(self.decode_neutron_node, NeutronSubnet))
        self.fill_catalog(copy.routers, "NeutronRouter", partial(self.decode_neutron_node, NeutronRouter))
        self.fill_catalog(copy.ports, "NeutronPort", partial(self.decode_neutron_node, NeutronPort))
        self.fill_catalog(copy.floating_ips, "FloatingIp", partial(self.decode_neutron_node, FloatingAddress))
        self.fill_catalog(
            copy.security_groups, "SecurityGroup", partial(self.decode_neutron_node, SecurityGroup), also_needs=["SecurityGroupRule"]
        )
        self.fill_catalog(
            copy.security_group_rules, "SecurityGroupRule", partial(self.decode_neutron_node, GroupRule), also_needs=["SecurityGroup"]
        )


def _decode_zone_member(node: Node) -> ZoneMember:
    """Decode a tunnel zone member, whose path holds the UUIDs of the zone and the host."""
    return decode(ZoneMember, "legacy", node, zone_id=uuid_of(node), host_id=path_part(node, 1))


def _decode_binding(node: Node) -> Binding:
    """Decode a port binding, whose path holds the UUIDs of the host and the port."""
    return decode(Binding, "legacy", node, host_id=uuid_of(node), port_id=path_part(node, 1))


def _decode_configured_route(node: Node) -> Route:
    """Decode a static route, whose path holds its own UUID and whose data names its router."""
    return decode(Route, "legacy", node, id=uuid_of(node), router_id=require_type(str, node.get("routerId")))


def _decode_learned_route(node: Node) -> Route:
    """Decode a route learned through BGP, whose path holds the UUID of its router."""
    return decode(Route, "legacy", node, router_id=uuid_of(node))


def _decode_subnet(node: Node) -> Subnet:
    """Decode a DHCP subnet, whose path holds the bridge's UUID and the subnet's prefix."""
    return decode(Subnet, "legacy", {**node, "subnetAddr": path_part(node, 1)}, bridge_id=uuid_of(node))


def _decode_lease(node: Node) -> Lease:
    """Decode a DHCP host entry, whose path starts with the bridge's UUID."""
    return decode(Lease, "legacy", node, bridge_id=uuid_of(node))


def _rule_type(node: Node) -> str:
    """Return a rule node's type under the name that the API uses, such as accept, jump or rev_snat. The case is not normalised.

    A literal rule has only a fixed action, which the API uses as its type.

    Raises:
        Malformed: A required field is missing, or a value is invalid.
    """
    kind = require_type(str, node.get("type"))
    if kind == "Literal":
        return require_type(str, node.get("action"))
    translation = "dnat" if node.get("dnat") else "snat"
    return {"ForwardNat": translation, "ReverseNat": f"rev_{translation}"}.get(kind, kind)
