# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The whole virtual topology, and the questions that concern more than one object."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from functools import cached_property
from typing import Annotated

from msgspec import Struct, field

from ...network.ip import PRIVATE_NETWORKS, is_ipv4, is_within
from .chains import Chain, Group, PortGroup, Rule
from .devices import ArpEntry, BgpPeer, Bridge, Device, Lease, MacEntry, Port, Route, Router, Subnet
from .history import History
from .hosts import Binding, Host, Vtep, Zone, ZoneMember
from .neutron import NeutronObjects, NeutronResponse, is_neutrons_own
from .origin import BrokenObject, Change, Origin
from .owners import NameDirectory, Owner
from .partial_collections import NotRead, NotSimulated, OwnerCatalog, PartialCatalog, PartialListing, catalog, concatenate, group_by, unread
from .services import Container, LoadBalancer, Pool, PoolMember, TraceRequest, Vip

# Neutron's translation names a chain after its object: OS_SG_<id>_INGRESS, OS_PRE_ROUTING_<id>.
_CHAIN_NAME = re.compile(r"(?P<prefix>[A-Z0-9_]+)_(?P<owner>[0-9a-f-]{36})(?P<suffix>_[A-Z_]+)?")
_BALANCING = "the lists of load balancers"


class Topology(Struct, eq=False, dict=True):
    """The virtual topology. A list that was not read in full is null."""

    origin: Annotated[Origin, "Where it comes from."] = field(default_factory=Origin)
    hosts: Annotated[OwnerCatalog[Host], "The hosts of agents."] = catalog("the list of hosts", Host)
    zones: Annotated[OwnerCatalog[Zone], "Tunnel zones."] = catalog("the list of tunnel zones", Zone)
    ports: Annotated[PartialCatalog[Port], "The ports of all bridges and routers."] = catalog("the list of ports")
    bridges: Annotated[OwnerCatalog[Bridge], "Virtual bridges: Neutron's networks."] = catalog("the list of networks", Bridge)
    routers: Annotated[OwnerCatalog[Router], "Virtual routers."] = catalog("the list of routers", Router)
    chains: Annotated[OwnerCatalog[Chain], "Chains of rules."] = catalog("the list of chains", Chain)
    address_groups: Annotated[OwnerCatalog[Group], "Address groups."] = catalog("the list of address groups", Group)
    port_groups: Annotated[OwnerCatalog[PortGroup], "Port groups."] = catalog("the list of port groups", PortGroup)
    port_bgp_peers: Annotated[PartialListing[BgpPeer], "The BGP peers of router ports (2015.06)."] = unread("the BGP peers of ports")
    balancers: Annotated[PartialCatalog[LoadBalancer], "Load balancers."] = catalog(_BALANCING)
    pools: Annotated[PartialCatalog[Pool], "Their pools."] = catalog(_BALANCING)
    vips: Annotated[PartialCatalog[Vip], "Their virtual addresses."] = catalog(_BALANCING)
    pool_members: Annotated[PartialCatalog[PoolMember], "The members of the pools."] = catalog(_BALANCING)
    containers: Annotated[PartialCatalog[Container], "Service containers (5.x)."] = catalog("the list of service containers")
    traces: Annotated[PartialCatalog[TraceRequest], "Trace requests."] = catalog("the list of trace requests")
    vteps: Annotated[PartialListing[Vtep], "Hardware VTEPs; only the API knows their state."] = unread("the list of VTEPs")
    neutron: Annotated[NeutronObjects, "MidoNet's copy of what Neutron sent."] = field(default_factory=NeutronObjects)
    neutron_copy_failed: Annotated[bool, "A request to the API for that copy failed or was cut off."] = False
    neutron_answers: Annotated[list[NeutronResponse], "What Neutron itself lists; empty if it was not queried."] = field(
        default_factory=list
    )
    changes: Annotated[list[Change], "The last writes to the newest objects, newest first; empty from the API."] = field(
        default_factory=list
    )
    changing: Annotated[Collection[str], "UUIDs of objects that changed each time that they were read."] = frozenset()
    # Rules are decoded on demand, so this list grows. all_broken() has its final state.
    broken: Annotated[list[BrokenObject], "Objects that are malformed, or list one that does not exist."] = field(default_factory=list)
    test_chains: Annotated[list[Chain], "One for each connectivity test. No other list has a test's objects."] = field(default_factory=list)
    copy_ages_s: dict[str, int] = field(default_factory=dict)  # as in `changes`, for the copies of Neutron's objects
    versions: dict[str, int] = field(default_factory=dict)  # by UUID, ZooKeeper's time of the last write; only of the newest objects
    port_groups_failed: bool = False  # a request to the API for their list failed or was cut off
    overlaps_writes: bool = True  # its objects may be of different moments
    is_part: bool = False  # only what one question needs was read
    searched_names: Collection[str] = ()  # the ends of that question, in lower case
    history: History[Topology] | None = None  # if it was read from ZooKeeper's files
    last_known: Topology | None = None  # if nothing could be read: the unconfirmed state of one server's files. No check may use it
    directory: NameDirectory = field(default_factory=NameDirectory)

    _missing_chains: dict[str, list[str]] = field(default_factory=dict)
    _missing_groups: dict[str, list[str]] = field(default_factory=dict)

    def __repr__(self) -> str:
        """Show only the origin: the objects of a large cloud would fill megabytes."""
        return f"Topology(origin={self.origin!r})"

    @property
    def is_finished_part(self) -> bool:
        """Whether it is a part that has arrived in full: with all hosts, zones and uplinks, and the ports of the hosts on the path."""
        snapshot_info = self.origin.reading
        return self.is_part and self.ports.was_read and snapshot_info is not None and not snapshot_info.unread

    @cached_property
    def searched_hosts(self) -> set[str]:
        """Return the UUIDs of the hosts whose ports this part was asked for. Only a confirmation names hosts."""
        return set(self.hosts).intersection(self.searched_names)

    # Building

    def link(self) -> None:
        """Connect ports with their devices and peers. A source calls this once, when it has filled in all three."""
        for port in self.ports.values():
            port.device = self.routers.resolve(port.device_id) if port.kind == "router" else self.bridges.resolve(port.device_id)
            port.peer = self.ports.get(port.peer_id or "")
        if not self.ports.was_read:
            return
        ports_by_device = group_by(self.ports.values(), lambda port: port.device_id)
        for device in (*self.bridges.with_stubs(), *self.routers.with_stubs()):
            device.ports.fill(ports_by_device.get(device.id, ()), self.ports.is_whole)
        router_ports_by_bridge = group_by(self.router_ports, lambda port: port.peer.device_id if port.peer else None)
        for bridge in self.bridges.with_stubs():
            bridge.router_ports.fill(router_ports_by_bridge.get(bridge.id, ()), self.ports.is_whole)

    def note_malformed_port(self, port_id: str, device_id: str | None, has_routes: bool) -> None:
        """Mark the lists that a malformed port makes incomplete. Call this after link().

        A VM's port matters only to that VM. But a router's port has routes and may be an uplink, and a bridge finds its routers by its
        links. A port that no router, route or link points to is taken for a VM's.
        For any other whose owner cannot be told, every router or bridge is marked.

        device_id   the port's bridge or router, if the source can still tell
        has_routes  a route leads through the port, so it is a router's
        """
        if device_id is not None and device_id in self.routers:
            self.routers[device_id].ports.mark_incomplete()
        elif has_routes:
            for router in self.routers.values():
                router.ports.mark_incomplete()
        self._mark_bridge_on_link(port_id, device_id)

    def _mark_bridge_on_link(self, port_id: str, device_id: str | None) -> None:
        """If the port is either end of a link between a bridge and a router, that bridge's list of routers is incomplete."""
        other_end = next((port for port in self.ports.values() if port.peer_id == port_id), None)
        if other_end is None:
            return
        bridge_id = other_end.device_id if other_end.kind == "bridge" else device_id
        for bridge in self.bridges.values():
            if bridge_id is None or bridge.id == bridge_id:
                bridge.router_ports.mark_incomplete()

    def assign_owners(self) -> None:
        """Give each port its project and its server, which MidoNet stores only in its copy of Neutron's port."""
        for port in self.ports.values():
            neutron_port = self.neutron.ports.get(port.vif or port.id)
            port.project = (neutron_port and neutron_port.project) or port.device.project
            if neutron_port and not is_neutrons_own(neutron_port):
                port.server = neutron_port.device_id

    # Single objects

    def port(self, port_id: str | None) -> Port:
        """Raises NotRead if the port is not listed."""
        if port_id is None or port_id not in self.ports:
            raise NotRead(f"port {port_id} is not in the list of ports")
        return self.ports[port_id]

    def owner(self, port_id: str) -> Owner:
        """The server and project of a port, even of one that only Neutron has. What is not known is None."""
        port = self.ports.get(port_id)
        if port and port.server:
            return self.directory.owner(port.server, port.project)
        neutron_id = (port and port.vif) or port_id
        sides = (*(response.objects for response in self.neutron_answers), self.neutron)
        neutron_port = next((side.ports[neutron_id] for side in sides if neutron_id in side.ports), None)
        project = port.project if port else None
        if neutron_port is None or is_neutrons_own(neutron_port):
            return self.directory.owner(None, project)
        return self.directory.owner(neutron_port.device_id, neutron_port.project or project)

    def device(self, uuid: str) -> Device:
        """A bridge or router. One that is neither listed nor named by a port has no ports, if all ports were read."""
        candidates = (self.routers.get(uuid), self.bridges.get(uuid), self.routers.stubs.get(uuid), self.bridges.stubs.get(uuid))
        for device in filter(None, candidates):
            if device.ports.was_read:
                return device
        portless = candidates[0] or candidates[1] or Device(uuid)
        if self.ports.is_whole:
            portless.ports.fill([])
        return portless

    def addresses_in(self, group: str) -> frozenset[str]:
        """The members of an address group. Raises NotSimulated."""
        if self.is_missing_group(group):
            raise NotSimulated(f"address group {group} does not exist, so agents cannot load the rule that names it")
        return self.address_groups.resolve(group).member_set

    def extra_addresses(self, group: str) -> set[str]:
        """The IPv4 addresses in a security group's list that none of its ports has."""
        return set(self.address_groups.resolve(group).known_ipv4_addresses) - self.neutron.addresses_by_group.get(group, set())

    @cached_property
    def leftover_addresses(self) -> dict[str, set[str]]:
        """By remote group, the extra addresses that deleted ports may have left. A private subnet may have been deleted too."""
        if self.is_before_5 or not self.neutron.ports.is_intact:
            return {}
        subnets = {subnet.prefix for subnet in self.neutron.subnets.values() if is_ipv4(subnet.prefix)}
        networks = (*PRIVATE_NETWORKS, *(prefix for prefix in subnets if not is_within(prefix, PRIVATE_NETWORKS)))
        remote_groups = {rule.remote_group for rule in self.neutron.security_group_rules.values()}
        return {
            group: {address for address in self.extra_addresses(group) - self.address_groups[group].claimed if is_within(address, networks)}
            for group in sorted(self.address_groups)
            if group in remote_groups
        }

    @property
    def is_before_5(self) -> bool:
        """Whether MidoNet is 2015.06 or older. The API of those releases is recognised by its ports having no tunnel keys."""
        return self.origin.is_legacy_nsdb or not any(port.tunnel_key for port in self.ports.values())

    # Lists across all owners

    @cached_property
    def router_ports(self) -> list[Port]:
        return [port for port in self.ports.values() if port.kind == "router"]

    @cached_property
    def uplinks(self) -> dict[str, list[Port]]:
        """By router."""
        return group_by((port for port in self.router_ports if port.is_uplink), lambda port: port.device_id)

    @cached_property
    def bindings(self) -> PartialListing[Binding]:
        """According to the ports; if those were not read, according to the hosts."""
        if not self.ports.was_read:
            return self.host_bindings
        bindings: PartialListing[Binding] = PartialListing("the list of bindings")
        bindings.fill(
            (Binding(port.host_id, port.id, port.interface) for port in self.ports.values() if port.host_id), self.ports.is_intact
        )
        return bindings

    @cached_property
    def host_bindings(self) -> PartialListing[Binding]:
        return self.hosts.concatenate("the hosts' bindings", lambda host: host.bindings)

    @cached_property
    def zone_members(self) -> PartialListing[ZoneMember]:
        return self.zones.concatenate("the members of tunnel zones", lambda zone: zone.members)

    @cached_property
    def routes(self) -> PartialListing[Route]:
        return self.routers.concatenate("the routes", lambda router: router.routes)

    @cached_property
    def bgp_peers(self) -> PartialListing[BgpPeer]:
        """Of routers (5.x) and of ports (2015.06)."""
        of_routers = self.routers.concatenate("the BGP peers", lambda router: router.bgp_peers)
        return concatenate(of_routers.label, [of_routers, self.port_bgp_peers], of_routers.is_whole or self.port_bgp_peers.is_whole)

    @cached_property
    def subnets(self) -> PartialListing[Subnet]:
        return self.bridges.concatenate("the DHCP settings", lambda bridge: bridge.subnets)

    @cached_property
    def leases(self) -> PartialListing[Lease]:
        lists = [subnet.leases for subnet in self.subnets.known]
        return concatenate("the DHCP entries", lists, self.subnets.is_whole and all(leases.is_whole for leases in lists))

    @cached_property
    def mac_entries(self) -> PartialListing[MacEntry]:
        return self.bridges.concatenate("the MAC tables", lambda bridge: bridge.mac_table)

    @cached_property
    def arp_entries(self) -> PartialListing[ArpEntry]:
        return self.bridges.concatenate("the ARP tables", lambda bridge: bridge.arp_table)

    @cached_property
    def rules(self) -> PartialListing[Rule]:
        """This decodes every rule, which takes seconds in a large cloud."""
        return self.chains.concatenate("the rules", lambda chain: chain.rules)

    @cached_property
    def rules_by_id(self) -> dict[str, Rule]:
        return {rule.id: rule for rule in self.rules.known}

    @cached_property
    def routes_by_id(self) -> dict[str | None, Route]:
        return {route.id: route for route in self.routes.known}

    @cached_property
    def pool_routers(self) -> dict[str | None, str]:
        """By pool, the router of its load balancer."""
        routers = {router.balancer_id: router.id for router in self.routers.values() if router.balancer_id}
        return {pool.id: routers[pool.balancer_id] for pool in self.pools.values() if pool.balancer_id in routers}

    @cached_property
    def last_changes(self) -> dict[str | None, Change]:
        """By the UUID of the object."""
        return {change.id: change for change in reversed(self.changes)}

    def all_broken(self) -> list[BrokenObject]:
        """Every broken object. This decodes every rule."""
        for chain in self.chains.with_stubs():
            chain.rules.load()
        return list(dict.fromkeys(self.broken))

    @property
    def neutrons_own(self) -> NeutronObjects:
        """Neutron's own lists, from the first host that got its ports; all unread if none did."""
        return next((response.objects for response in self.neutron_answers if response.objects.ports.was_read), NeutronObjects())

    # Chains

    def chain_owner(self, chain_id: str | None) -> tuple[str, str]:
        """A chain's role, such as OS_SG_INGRESS, and the UUID of the object that it was made for. Both are empty for other chains."""
        chain = self.chains.get(chain_id or "")
        match = _CHAIN_NAME.fullmatch(chain.name or "") if chain else None
        if match is None:
            return "", ""
        return match["prefix"] + (match["suffix"] or ""), match["owner"]

    def chain_for(self, role: str, owner: str) -> str | None:
        """The inverse of chain_owner()."""
        return self._chains_by_owner.get((role, owner))

    @cached_property
    def _chains_by_owner(self) -> dict[tuple[str, str], str]:
        return {self.chain_owner(chain): chain for chain in self.chains}

    def rules_of(self, chain: str) -> PartialListing[Rule]:
        """The rules of the chain with this UUID. The chain may be gone: its rules then count as not read."""
        return self.chains.resolve(chain).rules

    def reachable_chains(self, chains: Iterable[str]) -> list[str]:
        """These chains and all that they jump to, as far as their rules were read."""
        reached = dict.fromkeys(chains)
        pending = list(reached)
        while pending:
            targets = [rule.jump_chain for rule in self.rules_of(pending.pop()).known if rule.jump_chain]
            pending += [chain for chain in targets if chain not in reached]
            reached.update(dict.fromkeys(targets))
        return list(reached)

    def rules_reached(self, chains: Iterable[str | None]) -> list[Rule]:
        """The rules of these chains and of all that they jump to, as far as they were read."""
        return [rule for chain in self.reachable_chains(filter(None, chains)) for rule in self.rules_of(chain).known]

    # What is known not to exist

    def is_missing_chain(self, chain: str) -> bool:
        """Whether a chain is known not to exist. An unlisted one that has rules or is changing was made after the list was read."""
        return self.chains.lacks(chain) and chain not in self.changing and not self.rules_of(chain).is_whole

    def is_missing_group(self, group: str) -> bool:
        """For an address group or a port group."""
        return self.address_groups.lacks(group) and self.port_groups.lacks(group) and group not in self.changing

    def is_missing_device(self, device: str) -> bool:
        """Whether a bridge or router is known not to exist. Only NSDB proves that: the API's lists are from different moments."""
        is_unlisted = self.bridges.lacks(device) and self.routers.lacks(device)
        return is_unlisted and self.origin.source == "nsdb" and device not in self.changing

    def missing_chains(self, device: str) -> list[str]:
        """The chains that an agent needs to load a device with all its ports, and that do not exist.

        They are given by UUID, or by name where only Neutron's security groups show that they are needed.
        """
        if device not in self._missing_chains:
            by_uuid = list(filter(self.is_missing_chain, self._chains_to_load(device)))
            by_name = (name for port in self.device(device).ports.known for name in self._missing_group_chains(port))
            self._missing_chains[device] = by_uuid or list(dict.fromkeys(by_name))
        return self._missing_chains[device]

    def missing_groups(self, device: str) -> list[str]:
        """Like missing_chains(), for the groups that any rule of those chains names, whether a packet gets as far as that rule or not."""
        if device not in self._missing_groups:
            conditions = dict.fromkeys(rule.condition for chain in self._chains_to_load(device) for rule in self.rules_of(chain).known)
            named = dict.fromkeys(group for condition in conditions for group in condition.groups)
            self._missing_groups[device] = list(filter(self.is_missing_group, named))
        return self._missing_groups[device]

    def _chains_to_load(self, device_id: str) -> list[str]:
        device = self.device(device_id)
        filters = device.filters
        for port in device.ports.known:
            # A port that is being deleted loses its binding first. Its chains may be gone by the time that they are listed.
            is_in_use = port.peer_id or port.is_active
            filters += [chain for chain in port.filters if is_in_use or chain in self.chains]
        return self.reachable_chains(filters)

    def _missing_group_chains(self, port: Port) -> list[str]:
        """Infer missing chains where the rules of a port's filter were not read, so that its jumps cannot be seen.

        The filter jumps to one chain for each of the port's security groups. Returns the names of those that are not listed.
        An unbound port is passed over, because it may be half deleted.
        """
        neutron_port = self.neutron.ports.get(port.id)
        if neutron_port is None or not self.chains.is_intact or not port.is_bound:
            return []
        names = []
        # What enters the port leaves the VM.
        for chain, direction in ((port.in_filter, "EGRESS"), (port.out_filter, "INGRESS")):
            if not chain or self.rules_of(chain).is_whole:
                continue
            groups = neutron_port.security_groups or ()
            names += [f"OS_SG_{group}_{direction}" for group in groups if not self.chain_for(f"OS_SG_{direction}", group)]
        return names
