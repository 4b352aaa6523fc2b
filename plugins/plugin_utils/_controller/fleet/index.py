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
    """All hosts of a run with their lookup indexes, and the virtual topology. Read-only once index_hosts() has built it.

    Attributes:
        hosts: The hosts, sorted by inventory name.
        by_name: The hosts by inventory name.
        by_address: The inventory names of the hosts that have each IP address or host name.
        by_id: The inventory names of the hosts that have each NSDB host ID. Cloned hosts can share one.
    """

    hosts: list[Host]
    topology: Topology
    by_name: dict[str, Host] = field(default_factory=dict)
    by_address: dict[str, list[str]] = field(default_factory=dict)
    by_id: dict[str, list[str]] = field(default_factory=dict)
    _by_prefix: dict[int, dict[int, list[FleetAddress]]] = field(default_factory=dict)  # by prefix length, then by prefix

    @cached_property
    def agents(self) -> list[Host]:
        """The compute hosts and gateways."""
        return [host for host in self.hosts if host.is_agent]

    def in_group(self, group: str) -> list[Host]:
        """Return the hosts of an inventory group, sorted by name."""
        return [host for host in self.hosts if group in host.groups]

    @cached_property
    def ids_by_name(self) -> dict[str, list[str]]:
        """Each host's IDs in NSDB, by inventory name."""
        ids_by_host: dict[str, list[str]] = {}
        for host_id, names in self.by_id.items():
            for name in names:
                ids_by_host.setdefault(name, []).append(host_id)
        return ids_by_host

    @cached_property
    def bindings(self) -> Iterable[NsdbBinding]:
        """NSDB's port bindings that have both a host ID and an interface, sorted and without duplicates.

        A version 1 health monitor that has moved from a dead host leaves its old port bound there for ever, and so does a BGP speaker that
        has lost its last peer. Those bindings are left out.
        """
        monitor_ports = [port for port in self.topology.ports.values() if port.role == "monitor"]
        running = {(port.device_id, port.interface) for port in monitor_ports if port.is_active}
        replaced = {port.id for port in monitor_ports if not port.is_active and (port.device_id, port.interface) in running}
        replaced.update(port.id for port in self.topology.leftover_speaker_ports)
        bindings = set()
        for binding in self.topology.bindings.known:
            host_id = binding.host_id
            interface = (binding.interface or "").strip()
            port = binding.port_id.strip()
            if host_id and interface and port not in replaced:
                bindings.add(NsdbBinding(self.name_by_host_id(host_id), interface, port, intern(host_id)))
        return sorted(bindings)

    @cached_property
    def test_hosts(self) -> dict[str, str]:
        """The names of the hosts in the connectivity test, by their first endpoint's address; empty without a test."""
        tests = (
            (host.name, host.facts["connectivity"]) for host in self.agents if host.collection_state("connectivity") in ("known", "partial")
        )
        return {test["endpoints"][0]["address"]: name for name, test in tests if test}

    @property
    def has_read_nsdb(self) -> bool:
        """Whether the topology comes from NSDB itself, and not from the API."""
        return self.topology.origin.source == "nsdb"

    @property
    def topology_reader_time_s(self) -> float | None:
        """The clock of the host that read the topology, in seconds since 1970; None if its facts are missing."""
        reader = self.by_name.get(self.topology.origin.host)
        return reader.clock["epoch_s"] if reader else None

    def is_complete(self, *command_ids: str) -> bool:
        """Return whether the topology lists fetched by these API commands were not truncated.

        If the topology was read directly from NSDB, that single command is checked instead.
        """
        truncated = self.topology.origin.cut_command_ids
        if self.has_read_nsdb:
            return _NSDB_COMMAND not in truncated
        return set(command_ids).isdisjoint(truncated)

    def knows_hosts(self, *command_ids: str) -> bool:
        """Return whether NSDB's hosts, tunnel zones and uplinks, and the ports of this run's hosts, are all known.

        They are if the output of these commands is complete, or if a deliberately partial read of NSDB ran to its end.
        """
        return self.is_complete(*command_ids) or self.topology.is_finished_partial_read

    @cached_property
    def knows_bindings(self) -> bool:
        """Whether all port bindings are known, or at least all bindings of the hosts that a confirmation round searched NSDB for."""
        covers_searched_hosts = self.topology.is_finished_partial_read and bool(self.topology.searched_hosts)
        return covers_searched_hosts or self.is_complete(_REST_COMMAND, "topology.rest_details")

    def knows_zones(self, *command_ids: str) -> bool:
        """Return whether these commands read all tunnel zones (see knows_hosts()), and no zone or member is malformed."""
        has_malformed = any(broken.kind in ("TunnelZone", "ZoneMember") for broken in self.topology.broken)
        return self.knows_hosts(*command_ids) and not has_malformed

    def knows_routers(self, *command_ids: str) -> bool:
        """Return whether these commands read all routers and their ports, and none of them is malformed."""
        if self.topology.is_finished_partial_read:  # a finished partial read includes every router with an uplink
            return not self.topology.broken
        routers = self.topology.routers
        return self.is_complete(*command_ids) and not routers.malformed and all(router.ports.is_whole for router in routers.values())

    def topology_evidence(self, command_id: str) -> list[Entry]:
        """Return the evidence to cite for a fact that comes from the virtual topology.

        Args:
            command_id: The command that normally fetches the data. If the NSDB read or the main API command supplied the data instead, that
                command is cited.

        Returns:
            [{"host": the host that read the topology, "item": command ID}], or [] if no host read it.
        """
        if not self.topology.origin.host:
            return []
        commands_run = self.topology.origin.command_ids
        if self.has_read_nsdb:
            command_id = _NSDB_COMMAND
        elif _REST_COMMAND in commands_run and command_id not in commands_run:
            command_id = _REST_COMMAND
        return [{"host": self.topology.origin.host, "item": command_id}]

    def provenance_of(self, objects: PartialCatalog[Any] | PartialListing[Any], *evidence: str) -> Entry:
        """Return the Provenance of a fleet fact that is known only if this collection of topology objects was read.

        Args:
            *evidence: The IDs of further commands, which ran on each entry's own host.
        """
        state = "known" if objects.was_read else "unknown"
        return about(state, self.topology.origin.reason, evidence, self.topology_evidence(_REST_COMMAND))

    def addresses_in(self, network: str) -> list[FleetAddress]:
        """Return the fleet's IPv4 addresses within a CIDR network, in host order; empty if `network` is not IPv4 CIDR.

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
        """Group the IPv4 addresses of all hosts by their first `length` bits."""
        by_prefix: dict[int, list[FleetAddress]] = {}
        sources = ((host, source) for host in self.hosts for source in host.source_addresses)
        for position, (host, source) in enumerate(sources):
            prefix = ip.prefix(source.number, length)
            by_prefix.setdefault(prefix, []).append(FleetAddress(position, host, source.address))
        return by_prefix

    def name_by_address(self, address: str) -> str:
        """Return the inventory name of the host with this IP address or host name, or "" if none or several have it."""
        holders = self.by_address.get(address, ())
        return holders[0] if len(holders) == 1 else ""

    def resolve_host(self, address: str, seen_from: str = "") -> str | None:
        """Resolve an IP address or host name to the inventory name of its owner.

        Args:
            seen_from: The host that uses the address. Loopback and wildcard addresses resolve to this host.

        Returns:
            The inventory name. If no single host matches, an IP address is returned unchanged and a host name gives None.
        """
        if seen_from and (address == "localhost" or ip.is_local(address)):
            return seen_from
        owner = self.name_by_address(address)
        if owner:
            return owner
        if ip.is_address(address):
            return address
        return self.name_by_address(ip.short_name(address)) or None

    def is_agent_dead(self, host_id: str) -> bool:
        """Return whether NSDB shows that the agent with this host ID has no ZooKeeper session."""
        registered = self.topology.hosts.get(host_id)
        return registered is not None and registered.alive is False

    def name_by_host_id(self, host_id: str) -> str:
        """Return the inventory name of the host with this NSDB host ID, or "" if none or several have it."""
        holders = self.by_id.get(host_id, ())
        return holders[0] if len(holders) == 1 else ""


def index_hosts(hosts: Iterable[Host], topology: Topology) -> Fleet:
    """Build the Fleet: sort the hosts, and map their addresses, names and NSDB IDs to inventory names.

    Each host's own facts are indexed first. Gaps are then filled from NSDB, name lookups, and the member lists of ZooKeeper and Cassandra.
    """
    ordered = sorted(hosts, key=lambda host: host.name)
    fleet = Fleet(ordered, topology, {host.name: host for host in ordered})
    for host in fleet.hosts:
        _add_host(fleet, host)
    _add_routed_addresses(fleet)
    for registered in fleet.topology.hosts.values():
        _add_unreachable_host(fleet, registered)
    _add_resolved_names(fleet)
    voters = (server["host"] for host in fleet.hosts for server in host.zookeeper_config["servers"] or ())
    _add_server_by_elimination(fleet, "zookeeper", voters)
    ring = (node["address"] for host in fleet.in_group("cassandra") for node in host.cassandra["ring"] or ())
    _add_server_by_elimination(fleet, "cassandra", ring)
    return fleet


def _add_host(fleet: Fleet, host: Host) -> None:
    """Index the names, addresses and ID that a host reports for itself."""
    addresses = [own_address.address for own_address in host.own_addresses]
    for name in dict.fromkeys([host.name, host.hostname, host.info["address"], *addresses]):
        # Skip another host's inventory name, which must always resolve to that host.
        if name and fleet.by_name.get(name, host) is host:
            fleet.by_address.setdefault(name, []).append(host.name)
    if host.host_id:
        fleet.by_id.setdefault(host.host_id, []).append(host.name)


def _add_routed_addresses(fleet: Fleet) -> None:
    """Index each address on a lo or dummy interface that only one host has.

    Routing protocols announce such addresses, so other hosts may use them to reach the host.
    """
    owners_by_address: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in routed_addresses(host):
            owners_by_address.setdefault(address, []).append(host.name)
    for address, owners in owners_by_address.items():
        if len(owners) == 1:
            fleet.by_address.setdefault(address, owners)


def _add_unreachable_host(fleet: Fleet, registered: NsdbHost) -> None:
    """Index the ID and addresses of an NSDB host under the inventory host of the same name, if that did not report them itself."""
    name = registered.name or ""
    host_id = registered.id
    host = fleet.by_name.get(fleet.name_by_address(name) or fleet.name_by_address(ip.short_name(name)))
    if host is None or not host_id or host.host_id:
        return
    if host_id in fleet.by_id:
        # Another host, possibly a clone, claims this ID, so the NSDB entry is ambiguous.
        if host.name not in fleet.by_id[host_id]:
            fleet.by_id[host_id].append(host.name)
        return
    fleet.by_id[host_id] = [host.name]
    if host.facts["addresses"] is not None:  # the addresses that it reported itself are already indexed
        return
    for address in registered.addresses:
        if not ip.is_host_local(address, link=""):
            fleet.by_address.setdefault(address, []).append(host.name)


def _add_resolved_names(fleet: Fleet) -> None:
    """Index each server name that the hosts looked up under the inventory hosts that own the resulting addresses."""
    owners_by_name: dict[str, set[str]] = {}
    for host in fleet.hosts:
        for lookup in host.facts["names"] or ():
            owners = set(map(fleet.name_by_address, lookup["addresses"])) - {""}
            owners_by_name.setdefault(lookup["name"], set()).update(owners)
    for name, owners in owners_by_name.items():
        if owners:
            fleet.by_address.setdefault(name, sorted(owners))


def _add_server_by_elimination(fleet: Fleet, group: str, addresses: Iterable[str | None]) -> None:
    """Match a cluster's only unclaimed address to the only host of its inventory group whose addresses are unknown.

    Args:
        addresses: The cluster's members, according to the ZooKeeper configuration or the Cassandra ring.
    """
    unresponsive = [host.name for host in fleet.in_group(group) if host.facts["addresses"] is None]
    if len(unresponsive) != 1:
        return
    ownerless = [address for address in set(addresses) if address and address not in fleet.by_address]
    if len(ownerless) == 1:
        fleet.by_address[ownerless[0]] = unresponsive
