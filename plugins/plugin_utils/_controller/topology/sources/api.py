# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the topology from the responses of MidoNet's REST API.

This module knows the API's paths, except those that the plain kinds declare. In a path template, {} is the UUID of the parent object.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from msgspec import Struct

from .....module_utils._host.api.rest import Responses, read_objects
from .....module_utils._host.evidence import Evidence
from .....module_utils._host.parsing.json_text import get_str
from ..model import (
    ArpEntry,
    BgpNetwork,
    BgpPeer,
    Binding,
    Bridge,
    BrokenObject,
    Chain,
    Group,
    Host,
    Interface,
    Lease,
    MacEntry,
    PartialCatalog,
    PartialListing,
    Port,
    PortGroup,
    Route,
    Router,
    Rule,
    Subnet,
    Topology,
    Zone,
    ZoneMember,
)
from ..model.kinds import KindCatalog
from ..model.partial_collections import OwnerCatalog, concatenate
from .decoding import Malformed, Raw, decode, is_test_object, require_type
from .rules import RuleDecoder

_PORTS = "/ports"
_ROUTES = "/routers/{}/routes"
_RULES = "/chains/{}/rules"
_SUBNETS = "/bridges/{}/dhcp"
_MAC_TABLE = "/bridges/{}/mac_table"
_ARP_TABLE = "/bridges/{}/arp_table"
_GROUP_ADDRESSES = "/ip_addr_groups/{}/ip_addrs"
_PORT_GROUPS = "/port_groups"
_GROUP_PORTS = "/port_groups/{}/ports"
# All other keys of a rule are its condition.
_RULE_KEYS = frozenset("id chainId position type uri properties meterName action flowAction natTargets jumpChainId jumpChainName".split())


class _DecodedList(Struct, frozen=True):
    """The decoded objects of one API response.

    Attributes:
        malformed: The UUIDs of the objects that could not be decoded.
        is_whole: Whether the list is complete apart from those objects.
    """

    entries: list[Any]
    malformed: set[str]
    is_whole: bool


def _decoder[T](model_class: Callable[..., T], **extra_fields: Any) -> Callable[[Raw], T]:
    """Return a function that decodes one API object into `model_class`, and also sets `extra_fields` on it."""
    return partial(decode, model_class, "api", **extra_fields)


class ApiSource:
    """A loader that fills a topology from one host's API responses. Failed requests are recorded as gaps in the evidence.

    Attributes:
        has_read_any: Whether at least one response was usable.
    """

    def __init__(self, evidence: Evidence, topology: Topology) -> None:
        self._responses = Responses(evidence)
        self._topology = topology
        self._rule_decoder = RuleDecoder("api")
        self.has_read_any = False

    def read_all(self) -> None:
        """Decode all collected responses into the topology, and link its objects. Lists without a usable response stay unread."""
        topology = self._topology
        self._fill_catalog(topology.ports, _PORTS, "Port", Port)
        self._read_hosts_and_zones()
        self._fill_catalog(topology.routers, "/routers", "Router", Router)
        self._fill_catalog(topology.bridges, "/bridges", "Network", Bridge)
        self._fill_catalog(topology.chains, "/chains", "Chain", Chain)
        self._read_plain_kinds()
        self._read_bgp()
        for router, path in self._requested_paths(topology.routers, _ROUTES):
            self._fill_listing(router.routes, path, "Route", _decoder(Route, router_id=router.id))
        for host, path in self._requested_paths(topology.hosts, "/hosts/{}/interfaces"):
            self._fill_listing(host.interfaces, path, "Interface", _decoder(Interface))
        self._read_bridge_details()
        self._read_rules()
        self._read_groups()
        topology.link()
        self._mark_owners_of_malformed_ports()
        _set_api_paths(topology)

    def _mark_owners_of_malformed_ports(self) -> None:
        """Mark the port lists that lack a malformed port as incomplete, using the routes to find each such port's router."""
        routers_by_port = {route.port_id: route.router_id for route in self._topology.routes.known}
        for uuid in self._topology.ports.malformed:
            self._topology.note_malformed_port(uuid, routers_by_port.get(uuid), has_routes=uuid in routers_by_port)

    def read_vteps(self) -> None:
        """Fill in only the hardware VTEPs, for a topology from a ZooKeeper snapshot that lacks them."""
        self._fill_kind(self._topology.vteps)

    def _read_hosts_and_zones(self) -> None:
        """Fill in the hosts with their port bindings, and the tunnel zones with their members."""
        topology = self._topology
        self._fill_catalog(topology.hosts, "/hosts", "Host", Host)
        self._fill_catalog(topology.zones, "/tunnel_zones", "TunnelZone", Zone)
        for zone, path in self._requested_paths(topology.zones, "/tunnel_zones/{}/hosts"):
            self._fill_listing(zone.members, path, "ZoneMember", _decoder(ZoneMember, zone_id=zone.id))
        for host, path in self._requested_paths(topology.hosts, "/hosts/{}/ports"):
            self._fill_listing(host.bindings, path, "Binding", _decoder(Binding, host_id=host.id))

    def _read_bgp(self) -> None:
        """Fill in the BGP peers and advertised networks, which belong to routers in 5.x and to ports up to 2015.06."""
        for router, path in self._requested_paths(self._topology.routers, "/routers/{}/bgp_peers"):
            self._fill_listing(router.bgp_peers, path, "BgpPeer", _decoder(BgpPeer, router_id=router.id))
        for router, path in self._requested_paths(self._topology.routers, "/routers/{}/bgp_networks"):
            self._fill_listing(router.bgp_networks, path, "BgpNetwork", _decoder(BgpNetwork))
        self._read_legacy_bgp()

    def _read_legacy_bgp(self) -> None:
        """Fill in the per-port BGP peers of MidoNet up to 2015.06, and their advertised networks. Only bound ports were queried."""
        label = self._topology.port_bgp_peers.label
        lists: list[PartialListing[BgpPeer]] = []
        for port_id, path in self._responses.paths_like("/ports/{}/bgps").items():
            port_peers: PartialListing[BgpPeer] = PartialListing(label)
            self._fill_listing(port_peers, path, "BgpPeer", _decoder(BgpPeer, port_id=port_id))
            lists.append(port_peers)
        self._topology.port_bgp_peers = concatenate(label, lists, is_whole=all(peers.is_whole for peers in lists))
        for peer in self._topology.port_bgp_peers.known:
            self._fill_listing(peer.bgp_networks, f"/bgps/{peer.id}/ad_routes", "BgpNetwork", _decoder(BgpNetwork))

    def _read_bridge_details(self) -> None:
        """Fill in each bridge's DHCP subnets, DHCP host entries, ARP table and MAC table."""
        bridges = self._topology.bridges
        for bridge, path in self._requested_paths(bridges, _SUBNETS):
            self._fill_listing(bridge.subnets, path, "Dhcp", _decoder(Subnet, bridge_id=bridge.id))
        for subnet in self._topology.subnets.known:
            subnet.leases.location = f"/bridges/{subnet.bridge_id}/dhcp/{subnet.network.replace('/', '_')}/hosts"
            self._fill_listing(subnet.leases, subnet.leases.location, "Lease", _decoder(Lease, bridge_id=subnet.bridge_id))
        for bridge, path in self._requested_paths(bridges, _ARP_TABLE):
            self._fill_listing(bridge.arp_table, path, "ArpEntry", _decoder(ArpEntry, bridge_id=bridge.id))
        for bridge, path in self._requested_paths(bridges, _MAC_TABLE):
            self._fill_listing(bridge.mac_table, path, "MacEntry", _decoder(MacEntry, bridge_id=bridge.id))

    def _read_rules(self) -> None:
        """Fill in each chain's rules, sorted by position."""
        for chain, path in self._requested_paths(self._topology.chains, _RULES):
            self._fill_listing(chain.rules, path, "Rule", partial(self._decode_rule, chain.id))
            chain.rules.known.sort(key=lambda rule: rule.position)

    def _decode_rule(self, chain_id: str, raw: Raw) -> Rule:
        """Decode a rule from the API, which puts the fields of the condition next to the rule's own fields."""
        condition_fields = {key: value for key, value in raw.items() if key not in _RULE_KEYS}
        return self._rule_decoder.decode_rule(raw, raw.get("type"), condition_fields, chain_id=chain_id)

    def _read_groups(self) -> None:
        """Fill in the port groups, and the members of address groups and port groups.

        Members were requested only for groups that are stateful or used by a rule. The API's 404 shows that a group does not exist.
        """
        topology = self._topology
        requested = (item for template in (_GROUP_ADDRESSES, _GROUP_PORTS) for item in self._responses.paths_like(template).items())
        absent = {uuid for uuid, path in requested if self._responses.is_absent(path)}
        topology.address_groups.absent = topology.port_groups.absent = absent
        self._read_members(topology.address_groups, _GROUP_ADDRESSES, Group, member_key="addr")
        self._fill_catalog(topology.port_groups, _PORT_GROUPS, "PortGroup", PortGroup)
        was_requested = self._responses.get(_PORT_GROUPS) is not None
        topology.port_groups_failed = was_requested and not topology.port_groups.is_whole
        self._read_members(topology.port_groups, _GROUP_PORTS, PortGroup, member_key="portId")

    def _read_members[G: Group](self, groups: PartialCatalog[G], template: str, make_group: Callable[[str], G], member_key: str) -> None:
        """Fill in the members of each group for which they were requested.

        A group whose members were returned is added to `groups`, and a group that gave HTTP 404 is removed.

        Args:
            template: The API path of a group's members, with {} for the group's UUID.
            make_group: A function that creates a group from its UUID, if it is not in `groups` yet.
            member_key: The JSON key that holds a member's address or port UUID.
        """
        for uuid, path in self._responses.paths_like(template).items():
            group = groups.get(uuid) or make_group(uuid)
            self._fill_listing(group.members, path, "GroupMember", lambda raw: require_type(str, raw.get(member_key)))
            if group.members.was_read:
                groups.fill([group], groups.is_whole)
            elif uuid in groups.absent:
                groups.pop(uuid, None)

    def _read_plain_kinds(self) -> None:
        """Fill in the catalog of each kind that Services declares with a path in the API. The other kinds stay unread."""
        for catalog in self._topology.kind_catalogs.values():
            if catalog.kind.api_path:
                self._fill_kind(catalog)

    def _fill_kind(self, catalog: KindCatalog[Any]) -> None:
        self._fill_catalog(catalog, catalog.kind.api_path, catalog.kind.node, catalog.kind.model_class)

    # Reading a single response

    def _requested_paths[T](self, owners: OwnerCatalog[T], template: str) -> Iterator[tuple[T, str]]:
        """Yield (parent object, API path) for each request that matches a template such as "/routers/{}/routes"."""
        return ((owners.resolve(uuid), path) for uuid, path in self._responses.paths_like(template).items())

    def _fill_catalog[T](self, catalog: PartialCatalog[T], path: str, kind: str, model_class: Callable[..., T]) -> None:
        """Fill a catalog from the response for an API path. Without a usable response, the catalog stays unread.

        Args:
            kind: The NSDB class, such as "Port", under which malformed objects are reported.
        """
        body = self._decode_response(path, kind, _decoder(model_class))
        if body:
            catalog.fill(body.entries, body.is_whole)
            catalog.malformed = body.malformed

    def _fill_listing[T](self, listing: PartialListing[T], path: str, kind: str, convert: Callable[[Raw], T]) -> None:
        """Fill a list from the response for an API path, decoding each object with `convert`.

        Without a usable response, the list stays unread. A malformed object makes it incomplete.

        Args:
            kind: The NSDB class, such as "Port", under which malformed objects are reported.
        """
        body = self._decode_response(path, kind, convert)
        if body:
            listing.fill(body.entries, is_whole=body.is_whole and not body.malformed)

    def _decode_response(self, path: str, kind: str, convert: Callable[[Raw], Any]) -> _DecodedList | None:
        """Decode each object in the response for an API path, or return None if the request failed or was never sent.

        Malformed objects go to `topology.broken`. The temporary objects of connectivity tests are left out too, and their chains go to
        `topology.test_chains`.

        Args:
            kind: The NSDB class, such as "Port", under which malformed objects are reported.
        """
        results = self._responses.read_object(path, lambda text: read_objects(text, partial(_decode_or_report, kind, convert)))
        if results is None:
            return None
        self.has_read_any = True
        broken = [result for result in results if isinstance(result, BrokenObject)]
        self._topology.broken += broken
        self._topology.test_chains += [result for result in results if isinstance(result, Chain) and is_test_object(result)]
        entries = [result for result in results if not isinstance(result, BrokenObject) and not is_test_object(result)]
        return _DecodedList(entries, {entry.id for entry in broken}, is_whole=path in self._responses.complete_paths)


def _decode_or_report[T](kind: str, convert: Callable[[Raw], T], raw: Raw) -> T | BrokenObject | None:
    """Decode an API object with `convert`, or return a BrokenObject of the NSDB class `kind` if it is malformed.

    A malformed object without a UUID gives None, which the caller counts as unparsed output.
    """
    try:
        return convert(raw)
    except Malformed:
        uuid = get_str(raw, "id")
        return BrokenObject(kind, uuid) if uuid else None


def _set_api_paths(topology: Topology) -> None:
    """Store the API path on each list that simulations use, so that an error about an unread list can name the missing request."""
    for router in topology.routers.with_stubs():
        router.ports.location = _PORTS
        router.routes.location = _ROUTES.format(router.id)
    for bridge in topology.bridges.with_stubs():
        bridge.ports.location = bridge.router_ports.location = _PORTS
        bridge.subnets.location = _SUBNETS.format(bridge.id)
        bridge.mac_table.location = _MAC_TABLE.format(bridge.id)
        bridge.arp_table.location = _ARP_TABLE.format(bridge.id)
    filters = [chain for port in topology.ports.values() for chain in (*port.filters, *port.device.filters)]
    for chain in topology.reachable_chains([*filters, *topology.chains]):
        topology.rules_of(chain).location = _RULES.format(chain)
    for group in {group for rule in topology.rules.known for group in rule.condition.groups}:
        topology.address_groups.resolve(group).members.location = _GROUP_ADDRESSES.format(group)
        topology.port_groups.resolve(group).members.location = _GROUP_PORTS.format(group)
