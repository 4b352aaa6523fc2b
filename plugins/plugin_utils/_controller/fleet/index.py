# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fleet: all hosts, indexed by name, address and NSDB ID, and the virtual topology."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from sys import intern
from typing import Any

from msgspec import Struct, field

from ..network import ip
from ..topology.model import Host as NsdbHost
from ..topology.model import PartialCatalog, PartialListing, Topology
from .entry import Entry, about
from .hosts import Host, routed_addresses

_NSDB_COMMAND = "topology.nsdb"
_REST_COMMAND = "topology.rest"


class NsdbBinding(Struct, frozen=True, order=True):
    """A virtual port that NSDB binds to an interface of a host."""

    host: str  # inventory name; empty when no single host has the ID
    interface: str
    port: str
    host_id: str


class FleetAddress(Struct, frozen=True):
    """An IPv4 address of a host."""

    position: int  # in the order of the hosts and of their addresses
    host: Host
    address: str


class Fleet(Struct, dict=True):
    """All hosts and their lookup indexes. Read-only once built."""

    hosts: list[Host]
    topology: Topology
    by_name: dict[str, Host] = field(default_factory=dict)
    by_address: dict[str, list[str]] = field(default_factory=dict)
    by_id: dict[str, list[str]] = field(default_factory=dict)
    _by_prefix: dict[int, dict[int, list[FleetAddress]]] = field(default_factory=dict)  # by prefix length, then by prefix

    @cached_property
    def agents(self) -> list[Host]:
        return [host for host in self.hosts if host.is_agent]

    def in_group(self, group: str) -> list[Host]:
        return [host for host in self.hosts if group in host.groups]

    @cached_property
    def identities(self) -> dict[str, list[str]]:
        """The inverse of by_id: each host's IDs in NSDB."""
        ids_by_host: dict[str, list[str]] = {}
        for host_id, names in self.by_id.items():
            for name in names:
                ids_by_host.setdefault(name, []).append(host_id)
        return ids_by_host

    @cached_property
    def bindings(self) -> Iterable[NsdbBinding]:
        """NSDB's bindings, sorted and without repetitions."""
        bindings = set()
        for binding in self.topology.bindings.known:
            host_id = binding.host_id
            interface = (binding.interface or "").strip()
            port = (binding.port_id).strip()
            if host_id and interface:
                bindings.add(NsdbBinding(self.member(host_id), interface, port, intern(host_id)))
        return sorted(bindings)

    @cached_property
    def test_hosts(self) -> dict[str, str]:
        """The hosts of a connectivity test, by the address of their first endpoint."""
        tests = ((host.name, host.facts["connectivity"]) for host in self.agents if host.state("connectivity") in ("known", "partial"))
        return {test["endpoints"][0]["address"]: name for name, test in tests if test}

    @property
    def has_read_nsdb(self) -> bool:
        """Whether the topology comes from NSDB itself, and not from the API."""
        return self.topology.origin.source == "nsdb"

    @property
    def readers_time_s(self) -> float | None:
        """The clock of the host that read the topology, in seconds since 1970; None if its facts are missing."""
        reader = self.by_name.get(self.topology.origin.host)
        return reader.clock["epoch_s"] if reader else None

    def is_complete(self, *command_ids: str) -> bool:
        """Whether the topology lists from these commands, or from the reading of NSDB that replaces them, are complete."""
        cut = self.topology.origin.cut_command_ids
        if self.has_read_nsdb:
            return _NSDB_COMMAND not in cut
        return set(command_ids).isdisjoint(cut)

    def knows_hosts(self, *command_ids: str) -> bool:
        """Whether NSDB's hosts, zones and uplinks, and the ports of this run's hosts, are all known. A finished partial read has them."""
        return self.is_complete(*command_ids) or self.topology.is_finished_part

    @cached_property
    def knows_bindings(self) -> bool:
        """Tell whether all bindings are known, or all those of the hosts that a confirmation is about."""
        has_hosts_in_question = self.topology.is_finished_part and bool(self.topology.searched_hosts)
        return has_hosts_in_question or self.is_complete(_REST_COMMAND, "topology.rest_details")

    def knows_zones(self, *command_ids: str) -> bool:
        """Like knows_hosts(), and no tunnel zone or member of one is malformed."""
        has_malformed = any(broken.kind in ("TunnelZone", "ZoneMember") for broken in self.topology.broken)
        return self.knows_hosts(*command_ids) and not has_malformed

    def knows_routers(self, *command_ids: str) -> bool:
        """Like is_complete(), and no router or port of one is malformed."""
        if self.topology.is_finished_part:  # it has every router with an uplink
            return not self.topology.broken
        routers = self.topology.routers
        return self.is_complete(*command_ids) and not routers.malformed and all(router.ports.is_whole for router in routers.values())

    def shared(self, command_id: str) -> list[Entry]:
        """The host and command to cite as evidence for the topology: command_id, or the command that replaced it. Empty without a host."""
        if not self.topology.origin.host:
            return []
        evidence = self.topology.origin.command_ids
        if self.has_read_nsdb:
            command_id = _NSDB_COMMAND
        elif _REST_COMMAND in evidence and command_id not in evidence:
            command_id = _REST_COMMAND
        return [{"host": self.topology.origin.host, "item": command_id}]

    def about_list(self, objects: PartialCatalog[Any] | PartialListing[Any], *evidence: str) -> Entry:
        """The source of a fact that is known only if this list of the topology was read."""
        state = "known" if objects.was_read else "unknown"
        return about(state, self.topology.origin.reason, evidence, self.shared(_REST_COMMAND))

    def inside(self, network: str) -> list[FleetAddress]:
        """The IPv4 addresses in a network (address/length), in the order of the hosts and of their addresses.

        Each prefix length gets an index on first use, because scanning the fleet for every host would be quadratic.
        """
        if "/" not in network or not ip.is_ipv4(network):
            return []
        subnet = ip.parse_network(network)
        length = subnet.prefixlen
        if length not in self._by_prefix:
            self._by_prefix[length] = self._group_by_prefix(length)
        return self._by_prefix[length].get(ip.prefix(subnet.first, length), [])

    def _group_by_prefix(self, length: int) -> dict[int, list[FleetAddress]]:
        by_prefix: dict[int, list[FleetAddress]] = {}
        sources = ((host, source) for host in self.hosts for source in host.sources)
        for position, (host, source) in enumerate(sources):
            prefix = ip.prefix(source.number, length)
            by_prefix.setdefault(prefix, []).append(FleetAddress(position, host, source.address))
        return by_prefix

    def named(self, address: str) -> str:
        """The inventory host that has an address or name; empty when none or several have it."""
        holders = self.by_address.get(address, ())
        return holders[0] if len(holders) == 1 else ""

    def whose(self, address: str, says: str = "") -> str | None:
        """The inventory host that owns an address or name, or else the address itself. None for an unresolved name.

        says   the host that uses the name; loopback and wildcard addresses refer to it
        """
        if says and (address == "localhost" or ip.is_local(address)):
            return says
        owner = self.named(address)
        if owner:
            return owner
        if ip.is_address(address):
            return address
        return self.named(ip.short_name(address)) or None

    def is_dead(self, host_id: str) -> bool:
        """Whether NSDB shows that the agent with this identity has no session."""
        registered = self.topology.hosts.get(host_id)
        return registered is not None and registered.alive is False

    def member(self, host_id: str) -> str:
        """The inventory host with an identity in NSDB; empty when none or several have it."""
        holders = self.by_id.get(host_id, ())
        return holders[0] if len(holders) == 1 else ""


def index_hosts(hosts: Iterable[Host], topology: Topology) -> Fleet:
    """Sort the hosts by name, and map addresses, names and NSDB IDs to inventory names."""
    ordered = sorted(hosts, key=lambda host: host.name)
    fleet = Fleet(ordered, topology, {host.name: host for host in ordered})
    for host in fleet.hosts:
        _add_host(fleet, host)
    _add_routed_addresses(fleet)
    for registered in fleet.topology.hosts.values():
        _add_unreachable_host(fleet, registered)
    _add_resolved_names(fleet)
    voters = (server["host"] for host in fleet.hosts for server in host.zookeeper_config["servers"] or ())
    _add_last_server(fleet, "zookeeper", voters)
    ring = (node["address"] for host in fleet.in_group("cassandra") for node in host.cassandra["ring"] or ())
    _add_last_server(fleet, "cassandra", ring)
    return fleet


def _add_host(fleet: Fleet, host: Host) -> None:
    """Index the names, addresses and ID that a host reports for itself."""
    addresses = [own.address for own in host.own_addresses]
    for name in dict.fromkeys([host.name, host.hostname, host.info["address"], *addresses]):
        # An inventory name means that host, whoever else uses it.
        if name and fleet.by_name.get(name, host) is host:
            fleet.by_address.setdefault(name, []).append(host.name)
    if host.host_id:
        fleet.by_id.setdefault(host.host_id, []).append(host.name)


def _add_routed_addresses(fleet: Fleet) -> None:
    """Assign addresses on lo and dummy interfaces to a host if they are unique. Routing protocols announce such addresses."""
    owners_by_address: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in routed_addresses(host):
            owners_by_address.setdefault(address, []).append(host.name)
    for address, owners in owners_by_address.items():
        if len(owners) == 1:
            fleet.by_address.setdefault(address, owners)


def _add_unreachable_host(fleet: Fleet, registered: NsdbHost) -> None:
    """Fill in a host's ID and addresses from NSDB, if it did not report them itself."""
    name = registered.name or ""
    host_id = registered.id
    host = fleet.by_name.get(fleet.named(name) or fleet.named(ip.short_name(name)))
    if host is None or not host_id or host.host_id:
        return
    if host_id in fleet.by_id:
        # Another host, possibly a clone, claims this ID, so the NSDB entry is ambiguous.
        if host.name not in fleet.by_id[host_id]:
            fleet.by_id[host_id].append(host.name)
        return
    fleet.by_id[host_id] = [host.name]
    if host.facts["addresses"] is not None:
        return
    for address in registered.addresses:
        if not ip.is_host_local(address, ""):
            fleet.by_address.setdefault(address, []).append(host.name)


def _add_resolved_names(fleet: Fleet) -> None:
    """Index the names of servers, as hosts resolve them."""
    owners_by_name: dict[str, set[str]] = {}
    for host in fleet.hosts:
        for lookup in host.facts["names"] or ():
            owners = set(map(fleet.named, lookup["addresses"])) - {""}
            owners_by_name.setdefault(lookup["name"], set()).update(owners)
    for name, owners in owners_by_name.items():
        if owners:
            fleet.by_address.setdefault(name, sorted(owners))


def _add_last_server(fleet: Fleet, group: str, addresses: Iterable[str | None]) -> None:
    """If exactly one server has no known address and one server address has no owner, match them up."""
    unresponsive = [host.name for host in fleet.in_group(group) if host.facts["addresses"] is None]
    if len(unresponsive) != 1:
        return
    ownerless = [address for address in set(addresses) if address and address not in fleet.by_address]
    if len(ownerless) == 1:
        fleet.by_address[ownerless[0]] = unresponsive
