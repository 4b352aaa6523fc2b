# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Topology class: the root of the model, with the queries that involve more than one object."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable
from functools import cached_property
from typing import Annotated

from msgspec import field
from msgspec.structs import replace

from ...grouping import group_by
from ...inventory.nova_vms import NovaState
from ...network.ip import PRIVATE_NETWORKS, is_ipv4, is_within
from .chains import Chain, Group, PortGroup, Rule
from .devices import ArpEntry, BgpPeer, Bridge, Device, Lease, MacEntry, Port, Route, Router, Subnet
from .history import History
from .hosts import Binding, Host, Zone, ZoneMember
from .neutron import NeutronObjects, NeutronPort, NeutronResponse, is_neutron_service_port
from .origin import BrokenObject, Change, Origin
from .owners import NameDirectory, Owner
from .partial_collections import NotRead, NotSimulated, OwnerCatalog, PartialCatalog, PartialListing, catalog, concatenate, unread
from .releases import SINCE_5, AgentBehaviour
from .services import Services
from .vm_addresses import VmAddress, find_addresses_by_port, find_macs_by_port, may_be_vm_without_neutron

# Neutron's translation names a chain after its object: OS_SG_<id>_INGRESS, OS_PRE_ROUTING_<id>.
_CHAIN_NAME = re.compile(r"(?P<prefix>[A-Z0-9_]+)_(?P<owner>[0-9a-f-]{36})(?P<suffix>_[A-Z_]+)?")


class Topology(Services, eq=False, dict=True):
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
    test_chains: Annotated[list[Chain], "One chain per connectivity test. Other lists omit test objects."] = field(default_factory=list)
    neutron_copy_ages_s: dict[str, int] = field(default_factory=dict)  # by UUID, seconds since a Neutron object's copy was written
    write_times_s: dict[str, int] = field(default_factory=dict)  # by UUID, ZooKeeper's time of the last write; only of the newest objects
    port_groups_failed: bool = False  # the API request for the port groups failed or was cut off
    overlaps_writes: bool = True  # writes may have happened during the read, so objects may be inconsistent
    is_partial_read: bool = False  # a partial snapshot, with only the objects that one query needs
    searched_names: Collection[str] = ()  # the endpoints named in that query, in lower case
    history: History[Topology] | None = None  # only if the topology was read from ZooKeeper's files
    # If nothing could be read, the state in one ZooKeeper server's files. No quorum has confirmed it, so checks must not use it.
    last_known: Topology | None = None
    agents: AgentBehaviour = SINCE_5
    uses_stand_ins: bool = False  # VMs whose address is unknown get an unused one, so that their paths can be verified
    # By port UUID, the addresses that sampled flows or the user's question tell. Only for VMs whose address no table has.
    reported_addresses: dict[str, set[VmAddress]] = field(default_factory=dict)
    directory: NameDirectory = field(default_factory=NameDirectory)

    _missing_chains: dict[str, list[str]] = field(default_factory=dict)
    _missing_groups: dict[str, list[str]] = field(default_factory=dict)

    def __repr__(self) -> str:
        """Show only the origin: the objects of a large cloud would fill megabytes."""
        return f"Topology(origin={self.origin!r})"

    def without_caches(self) -> Topology:
        """Return a shallow copy, which shares the objects but computes all that is derived from them afresh."""
        return replace(self, _missing_chains={}, _missing_groups={})

    @property
    def is_finished_partial_read(self) -> bool:
        """Whether this is a partial snapshot, read for one query, in which every requested node arrived.

        Such a snapshot has all hosts, tunnel zones and uplinks, and the ports of the hosts on the queried path.
        """
        snapshot_info = self.origin.reading
        return self.is_partial_read and self.ports.was_read and snapshot_info is not None and not snapshot_info.unread

    @cached_property
    def searched_hosts(self) -> set[str]:
        """The UUIDs of the hosts whose ports were requested for this partial snapshot. Empty if it was read for some VMs."""
        return set(self.hosts).intersection(self.searched_names)

    # Building

    def link(self) -> None:
        """Resolve each port's device and peer, and fill in the port lists of bridges and routers.

        Call this once, after loading ports, bridges and routers. The port lists stay unread if the ports were not read.
        """
        for port in self.ports.values():
            port.device = self.routers.resolve(port.device_id) if port.kind == "router" else self.bridges.resolve(port.device_id)
            port.peer = self.ports.get(port.peer_id or "")
        if not self.ports.was_read:
            return
        # Of two ports that may answer for an address, the first is simulated. That must not depend on the order of a listing.
        in_order = sorted(self.ports.values(), key=lambda port: port.id)
        ports_by_device = group_by(in_order, lambda port: port.device_id)
        for device in (*self.bridges.with_stubs(), *self.routers.with_stubs()):
            device.ports.fill(ports_by_device.get(device.id, ()), self.ports.is_whole)
        router_ports = (port for port in in_order if port.kind == "router")
        router_ports_by_bridge = group_by(router_ports, lambda port: port.peer.device_id if port.peer else None)
        for bridge in self.bridges.with_stubs():
            bridge.router_ports.fill(router_ports_by_bridge.get(bridge.id, ()), self.ports.is_whole)

    def note_malformed_port(self, port_id: str, device_id: str | None, has_routes: bool) -> None:
        """Mark the port lists that are incomplete because a port could not be decoded. Call this after link().

        A VM's port affects only that VM, so nothing is marked for it. A port counts as a VM's if no router, route or link refers to it.
        Other ports affect their whole device: a router port has routes and may be an uplink, and a bridge finds its routers through linked
        ports. If the device of such a port is unknown, all routers or all bridges are marked.

        Args:
            device_id: The UUID of the port's bridge or router, or None if it is unknown.
            has_routes: Whether a route uses the port, which shows that it is a router port.
        """
        if device_id is not None and device_id in self.routers:
            self.routers[device_id].ports.mark_incomplete()
        elif has_routes:
            for router in self.routers.values():
                router.ports.mark_incomplete()
        self._mark_bridge_on_link(port_id, device_id)

    def _mark_bridge_on_link(self, port_id: str, device_id: str | None) -> None:
        """Mark a bridge's list of router ports as incomplete if a malformed port is either end of one of its links.

        Args:
            port_id: The UUID of the malformed port.
            device_id: The UUID of its device, or None if unknown. If the bridge cannot be identified, all bridges are marked.
        """
        other_end = next((port for port in self.ports.values() if port.peer_id == port_id), None)
        if other_end is None:
            return
        bridge_id = other_end.device_id if other_end.kind == "bridge" else device_id
        for bridge in self.bridges.values():
            if bridge_id is None or bridge.id == bridge_id:
                bridge.router_ports.mark_incomplete()

    def assign_owners(self) -> None:
        """Set each port's project and VM (`server`), which MidoNet stores only in its copy of the Neutron port.

        The project defaults to that of the port's device. Ports of Neutron's services, such as DHCP, get no VM.
        """
        for port in self.ports.values():
            neutron_port = self.neutron.ports.get(port.vif or port.id)
            neutron_project = neutron_port.project if neutron_port else None
            port.project = neutron_project or port.device.project
            if neutron_port and not is_neutron_service_port(neutron_port):
                port.server = neutron_port.device_id

    # Single objects

    def port(self, port_id: str | None) -> Port:
        """Return the port with this UUID, or raise NotRead if it is not listed."""
        if port_id is None or port_id not in self.ports:
            raise NotRead(f"port {port_id} is not in the list of ports")
        return self.ports[port_id]

    def nova_state(self, port_id: str) -> NovaState:
        """Return Nova's state of the VM that a port belongs to. It is empty if Nova was not queried for that VM, or did not respond.

        Nova does not know the devices of other services either, so DELETED counts only for a port that it owns.
        """
        states = self.directory.states
        vm_id = self.owner(port_id).server if states else None
        state = states.get(vm_id or "") or NovaState()
        return NovaState() if state.is_deleted and not self.is_owned_by_nova(port_id) else state

    def is_owned_by_nova(self, port_id: str) -> bool:
        """Return whether Neutron's API, or else MidoNet's copy, shows that Nova has attached a port to the VM that owner() returns."""
        neutron_port = self._neutron_port_of(port_id)
        return neutron_port is not None and neutron_port.is_owned_by_nova and neutron_port.device_id == self.owner(port_id).server

    def has_other_owner(self, port_id: str) -> bool:
        """Return whether a port is known to belong to a service other than Nova."""
        neutron_port = self._neutron_port_of(port_id)
        return neutron_port is not None and bool(neutron_port.kind) and not neutron_port.is_owned_by_nova

    def owner(self, port_id: str) -> Owner:
        """Return the VM and project that a port belongs to, even if the port exists only in Neutron.

        Unknown fields are None. Ports of Neutron's services, such as DHCP, have no VM.
        """
        port = self.ports.get(port_id)
        if port and port.server:
            return self.directory.owner(port.server, port.project)
        neutron_port = self._neutron_port_of(port_id)
        project = port.project if port else None
        if neutron_port is None or is_neutron_service_port(neutron_port):
            return self.directory.owner(vm_id=None, project=project)
        return self.directory.owner(neutron_port.device_id, neutron_port.project or project)

    def mac_of_vm(self, port_id: str) -> str | None:
        """Return the MAC address of the VM on a port, according to Neutron or else to the bridge, or None if it is unknown."""
        neutron_port = self._neutron_port_of(port_id)
        return neutron_port.mac if neutron_port else self.macs_by_port.get(port_id)

    def first_address(self, port_id: str) -> str:
        """Return the first fixed IP that Neutron has assigned to a port, or "" if none is known."""
        neutron_port = self._find_neutron_port(port_id)
        return neutron_port.addresses[0] if neutron_port and neutron_port.addresses else ""

    @cached_property
    def port_counts_by_vm(self) -> Counter[str | None]:
        """The number of Neutron ports of each VM, by the VM's UUID."""
        return Counter(self._vms_by_port.values())

    @cached_property
    def vms_by_address(self) -> dict[str, list[str | None]]:
        """The UUID of each Neutron port's VM, by the port's first fixed IP."""
        ports_by_address = group_by(self._vms_by_port, self.first_address)
        return {address: [self._vms_by_port[port] for port in ports] for address, ports in ports_by_address.items()}

    @cached_property
    def _vms_by_port(self) -> dict[str, str | None]:
        return {port_id: self.owner(port_id).server for port_id in (*self.neutron.ports, *self.neutron_api_objects.ports)}

    def _neutron_port_of(self, port_id: str) -> NeutronPort | None:
        """Look up the Neutron port behind a virtual port, which may have an ID of its own."""
        port = self.ports.get(port_id)
        return self._find_neutron_port(port.vif if port and port.vif else port_id)

    def _find_neutron_port(self, neutron_id: str) -> NeutronPort | None:
        """Look up a port in the responses of Neutron's API, and then in MidoNet's copy of Neutron's objects."""
        for response in self.neutron_answers:
            if neutron_id in response.objects.ports:
                return response.objects.ports[neutron_id]
        return self.neutron.ports.get(neutron_id)

    def device(self, uuid: str) -> Device:
        """Return the bridge or router with this UUID, or a placeholder if it is not listed.

        A device whose ports are known is preferred, even if it is only a stub that ports refer to. Otherwise, if all of the cloud's ports
        were read, the device cannot have any, so it gets an empty port list.
        """
        router = self.routers.get(uuid)
        bridge = self.bridges.get(uuid)
        for device in (router, bridge, self.routers.stubs.get(uuid), self.bridges.stubs.get(uuid)):
            if device and device.ports.was_read:
                return device
        portless = router or bridge or Device(uuid)
        if self.ports.is_whole:
            portless.ports.fill([])
        return portless

    def addresses_in(self, group: str) -> frozenset[str]:
        """Return the addresses in the address group with this UUID.

        Raises:
            NotSimulated: The group does not exist, or its members were not read in full.
        """
        if self.is_missing_group(group):
            raise NotSimulated(f"address group {group} does not exist, so agents cannot load the rule that names it")
        return self.address_groups.resolve(group).member_set

    def extra_addresses(self, group: str) -> set[str]:
        """Return the IPv4 addresses that MidoNet lists for a security group, but that none of the group's Neutron ports has."""
        return set(self.address_groups.resolve(group).known_ipv4_addresses) - self.neutron.addresses_by_group.get(group, set())

    @cached_property
    def leftover_addresses(self) -> dict[str, set[str]]:
        """The addresses that deleted ports may have left in each security group that rules use as a remote group, by group UUID.

        An address counts if no port of the group has it, and it is in a Neutron subnet or in any private range, since a private subnet may
        have been deleted too. Empty before MidoNet 5, or if Neutron's ports were not read in full.
        """
        if self.is_before_5 or not self.neutron.ports.is_intact:
            return {}
        subnets = {subnet.prefix for subnet in self.neutron.subnets.values() if is_ipv4(subnet.prefix)}
        networks = (*PRIVATE_NETWORKS, *(prefix for prefix in subnets if not is_within(prefix, PRIVATE_NETWORKS)))
        remote_groups = {rule.remote_group for rule in self.neutron.security_group_rules.values()}
        leftovers = {}
        for group in sorted(self.address_groups):
            if group in remote_groups:
                without_port = self.extra_addresses(group) - self.address_groups[group].addresses_with_port
                leftovers[group] = {address for address in without_port if is_within(address, networks)}
        return leftovers

    @property
    def is_before_5(self) -> bool:
        """Whether MidoNet is 2015.06 or older. The API of those releases is recognised by its ports having no tunnel keys."""
        return self.origin.is_legacy_nsdb or not any(port.tunnel_key for port in self.ports.values())

    # Cloud-wide lists

    @cached_property
    def router_ports(self) -> list[Port]:
        return [port for port in self.ports.values() if port.kind == "router"]

    @cached_property
    def uplinks(self) -> dict[str, list[Port]]:
        """The uplink ports, by the UUID of their router."""
        return group_by((port for port in self.router_ports if port.is_uplink), lambda port: port.device_id)

    @cached_property
    def speaker_ports(self) -> dict[str, Port]:
        """The port of the container that runs Neutron's BGP speaker, by the UUID of its router."""
        ports = (self.ports.get(container.port_id or "") for container in self.containers.values() if container.kind == "quagga")
        return {port.device_id: port for port in ports if port}

    @cached_property
    def leftover_speaker_ports(self) -> list[Port]:
        """The ports of the speakers that have lost their last peer. MidoNet keeps them bound, but removes their interfaces."""
        peers = {router: self.routers.resolve(router).bgp_peers for router in self.speaker_ports}
        return [port for router, port in self.speaker_ports.items() if peers[router].is_whole and not peers[router].known]

    @cached_property
    def bindings(self) -> PartialListing[Binding]:
        """All bindings of ports to host interfaces, taken from the ports or, if those were not read, from the hosts' own lists."""
        if not self.ports.was_read:
            return self.host_bindings
        bindings: PartialListing[Binding] = PartialListing("the list of bindings")
        bindings.fill(
            (Binding(port.host_id, port.id, port.interface) for port in self.ports.values() if port.host_id), is_whole=self.ports.is_intact
        )
        return bindings

    @cached_property
    def host_bindings(self) -> PartialListing[Binding]:
        """All port bindings, according to the hosts' own lists."""
        return self.hosts.concatenate("the hosts' bindings", lambda host: host.bindings)

    @cached_property
    def zone_members(self) -> PartialListing[ZoneMember]:
        return self.zones.concatenate("the members of tunnel zones", lambda zone: zone.members)

    @cached_property
    def routes(self) -> PartialListing[Route]:
        return self.routers.concatenate("the routes", lambda router: router.routes)

    @cached_property
    def bgp_peers(self) -> PartialListing[BgpPeer]:
        """All BGP peers. They belong to routers in 5.x and to ports in 2015.06, so one complete list of the two is enough."""
        router_peers = self.routers.concatenate("the BGP peers", lambda router: router.bgp_peers)
        return concatenate(
            router_peers.label, [router_peers, self.port_bgp_peers], is_whole=router_peers.is_whole or self.port_bgp_peers.is_whole
        )

    @cached_property
    def subnets(self) -> PartialListing[Subnet]:
        """The DHCP subnets of all bridges."""
        return self.bridges.concatenate("the DHCP settings", lambda bridge: bridge.subnets)

    @cached_property
    def leases(self) -> PartialListing[Lease]:
        """The DHCP host entries of all subnets."""
        lists = [subnet.leases for subnet in self.subnets.known]
        return concatenate("the DHCP entries", lists, is_whole=self.subnets.is_whole and all(leases.is_whole for leases in lists))

    @cached_property
    def mac_entries(self) -> PartialListing[MacEntry]:
        return self.bridges.concatenate("the MAC tables", lambda bridge: bridge.mac_table)

    @cached_property
    def mac_entries_by_port(self) -> dict[str, list[MacEntry]]:
        return group_by(self.mac_entries.known, lambda entry: entry.port_id)

    @cached_property
    def macs_by_port(self) -> dict[str, str]:
        """The MAC address of the VM on each bridge port by the port's UUID, according to the MAC tables or else the VM's tap."""
        return find_macs_by_port(self)

    @cached_property
    def addresses_by_port(self) -> dict[str, list[VmAddress]]:
        """The addresses behind each bridge port that Neutron does not know, by the port's UUID."""
        return find_addresses_by_port(self)

    @cached_property
    def unaddressed_vm_ports(self) -> list[Port]:
        """The ports that may lead to a running VM whose address is known neither to Neutron nor to any table."""
        ports = (port for port in self.ports.values() if may_be_vm_without_neutron(self, port))
        return [port for port in ports if port.id not in self.addresses_by_port]

    @cached_property
    def arp_entries(self) -> PartialListing[ArpEntry]:
        return self.bridges.concatenate("the ARP tables", lambda bridge: bridge.arp_table)

    @cached_property
    def rules(self) -> PartialListing[Rule]:
        """The rules of all chains. The first access decodes every rule, which takes seconds in a large cloud."""
        return self.chains.concatenate("the rules", lambda chain: chain.rules)

    @cached_property
    def rules_by_id(self) -> dict[str, Rule]:
        return {rule.id: rule for rule in self.rules.known}

    @cached_property
    def routes_by_id(self) -> dict[str | None, Route]:
        return {route.id: route for route in self.routes.known}

    @cached_property
    def pool_routers(self) -> dict[str | None, str]:
        """A mapping from each pool's UUID to the UUID of the router that has its load balancer."""
        routers = {router.balancer_id: router.id for router in self.routers.values() if router.balancer_id}
        return {pool.id: routers[pool.balancer_id] for pool in self.pools.values() if pool.balancer_id in routers}

    @cached_property
    def last_changes(self) -> dict[str | None, Change]:
        """The most recent write to each recently changed object, by the object's UUID."""
        return {change.id: change for change in reversed(self.changes)}

    def all_broken(self) -> list[BrokenObject]:
        """Return every object that is malformed or refers to a missing object, without duplicates.

        Rules are decoded on demand, so this first decodes them all to find the broken ones.
        """
        for chain in self.chains.with_stubs():
            chain.rules.load()
        return list(dict.fromkeys(self.broken))

    @property
    def neutron_api_objects(self) -> NeutronObjects:
        """The objects from Neutron's own API, taken from the first response that includes ports. All lists are unread if none does."""
        for response in self.neutron_answers:
            if response.objects.ports.was_read:
                return response.objects
        return NeutronObjects()

    # Chains

    def chain_owner(self, chain_id: str | None) -> tuple[str, str]:
        """Parse a chain's name into (role, UUID of the Neutron object that the chain was created for).

        For example, OS_SG_<uuid>_INGRESS gives ("OS_SG_INGRESS", "<uuid>"). An unlisted chain or any other form of name gives ("", "").
        """
        chain = self.chains.get(chain_id or "")
        match = _CHAIN_NAME.fullmatch(chain.name or "") if chain else None
        if match is None:
            return "", ""
        role = match["prefix"] + (match["suffix"] or "")
        # 5.0.0 and 5.0.1 misspell this role, and a chain keeps its name through upgrades.
        return "OS_POST_ROUTING" if role == "OS_PORT_ROUTING" else role, match["owner"]

    def chain_for(self, role: str, owner: str) -> str | None:
        """Return the UUID of the chain with a role, such as OS_SG_INGRESS, for the Neutron object with the UUID `owner`, or None."""
        return self._chains_by_owner.get((role, owner))

    @cached_property
    def _chains_by_owner(self) -> dict[tuple[str, str], str]:
        """The UUIDs of the chains, by (role such as OS_SG_INGRESS, UUID of the Neutron object)."""
        return {self.chain_owner(chain): chain for chain in self.chains}

    def rules_of(self, chain: str) -> PartialListing[Rule]:
        """Return the rules of the chain with this UUID. If the chain no longer exists, the list counts as unread."""
        return self.chains.resolve(chain).rules

    def reachable_chains(self, chains: Iterable[str]) -> list[str]:
        """Return the UUIDs of `chains` and of every chain that they jump to, directly or indirectly. Unread rules are not followed."""
        reached = dict.fromkeys(chains)
        pending = list(reached)
        while pending:
            targets = [rule.jump_chain for rule in self.rules_of(pending.pop()).known if rule.jump_chain]
            pending += [chain for chain in targets if chain not in reached]
            reached.update(dict.fromkeys(targets))
        return list(reached)

    def rules_reached(self, chains: Iterable[str | None]) -> list[Rule]:
        """Return the known rules of the chains with these UUIDs, and of every chain that they jump to. None entries are skipped."""
        return [rule for chain in self.reachable_chains(filter(None, chains)) for rule in self.rules_of(chain).known]

    # Objects that are known not to exist

    def is_missing_chain(self, chain: str) -> bool:
        """Return whether the chain with this UUID is known not to exist.

        An unlisted chain is not missing if its rules were read or it changed during the read: it was created after the chains were listed.
        """
        return self.chains.lacks(chain) and chain not in self.changing and not self.rules_of(chain).is_whole

    def is_missing_group(self, group: str) -> bool:
        """Return whether an address group or port group is known not to exist. A group that changed during the read does not count."""
        return self.address_groups.lacks(group) and self.port_groups.lacks(group) and group not in self.changing

    def is_missing_device(self, device: str) -> bool:
        """Return whether a bridge or router is known not to exist.

        Only NSDB can prove that, because the API's lists are fetched at different times. A device that changed during the read does not
        count.
        """
        is_unlisted = self.bridges.lacks(device) and self.routers.lacks(device)
        return is_unlisted and self.origin.source == "nsdb" and device not in self.changing

    def missing_chains(self, device: str) -> list[str]:
        """Return the missing chains that prevent an agent from loading a bridge or router with all its ports.

        Returns:
            The UUIDs of the chains. If no missing UUID is found, the names of the missing chains that the ports' security groups require.
        """
        if device not in self._missing_chains:
            by_uuid = list(filter(self.is_missing_chain, self._chains_to_load(device)))
            by_name = (name for port in self.device(device).ports.known for name in self._missing_group_chains(port))
            self._missing_chains[device] = by_uuid or list(dict.fromkeys(by_name))
        return self._missing_chains[device]

    def missing_groups(self, device: str) -> list[str]:
        """Return the UUIDs of the missing address and port groups that prevent an agent from loading a bridge or router.

        The agent needs every group that a rule of the device or of its ports refers to, even if no packet reaches that rule.
        """
        if device not in self._missing_groups:
            conditions = dict.fromkeys(rule.condition for chain in self._chains_to_load(device) for rule in self.rules_of(chain).known)
            group_ids = dict.fromkeys(group for condition in conditions for group in condition.groups)
            self._missing_groups[device] = list(filter(self.is_missing_group, group_ids))
        return self._missing_groups[device]

    def _chains_to_load(self, device_id: str) -> list[str]:
        """Return the UUIDs of the chains that an agent loads with a device: its filters, its ports' filters, and their jump targets."""
        device = self.device(device_id)
        filters = device.filters
        for port in device.ports.known:
            # A port that is being deleted loses its binding first. Its chains may be gone by the time that they are listed.
            is_in_use = port.peer_id or port.is_active
            filters += [chain for chain in port.filters if is_in_use or chain in self.chains]
        return self.reachable_chains(filters)

    def _missing_group_chains(self, port: Port) -> list[str]:
        """Return the names of the security group chains that a port needs but that do not exist.

        This is a fallback for filters whose rules were not read, so that their jumps cannot be followed. A port's filter jumps to one chain
        for each of its security groups, and the chain's name follows from the group's UUID. Unbound ports are skipped, because they may be
        half deleted.
        """
        neutron_port = self.neutron.ports.get(port.id)
        if neutron_port is None or not self.chains.is_intact or not port.is_bound:
            return []
        names = []
        # The port's inbound filter handles the VM's egress traffic.
        for chain, direction in ((port.in_filter, "EGRESS"), (port.out_filter, "INGRESS")):
            if not chain or self.rules_of(chain).is_whole:
                continue
            groups = neutron_port.security_groups or ()
            names += [f"OS_SG_{group}_{direction}" for group in groups if not self.chain_for(f"OS_SG_{direction}", group)]
        return names
