# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fleet: all hosts, indexed by name, address and NSDB ID, and the virtual topology."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from sys import intern
from typing import Any, NamedTuple

from ....module_utils._host.facts.topology import Host as NsdbHost
from ....module_utils._host.facts.topology import Topology
from ....module_utils._host.parsers._parsed import blank
from ..network import ip
from ..network.addresses import is_address, is_everywhere, is_local, short_name
from ..speed.packed import PackedList
from .entry import Entry
from .hosts import Host

_LONGEST_REASON = 240  # characters for each host: the reason is repeated in findings about every host
_MOST_REASONS = 3
_NSDB_COMMAND = "topology.nsdb"
_REST_COMMAND = "topology.rest"
_RULES_COMMAND = "topology.rules"


class NsdbBinding(NamedTuple):
    """A virtual port that NSDB binds to an interface of a host."""

    host: str  # inventory name; empty when no single host has the ID
    interface: str
    port: str
    host_id: str


class FleetAddress(NamedTuple):
    """An IPv4 address of a host."""

    position: int  # in the order of the hosts and of their addresses
    host: Host
    address: str


@dataclass
class Fleet:
    """All hosts and their lookup indexes. Read-only once built."""

    hosts: list[Host]
    by_name: dict[str, Host] = field(default_factory=dict)
    by_address: dict[str, list[str]] = field(default_factory=dict)
    by_id: dict[str, list[str]] = field(default_factory=dict)
    topology: Topology = field(default_factory=lambda: blank(Topology))  # from NSDB, or else from the API
    topology_host: str = ""  # the host that read it
    topology_reason: str = ""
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
        for binding in self.topology["bindings"] or ():
            host_id = binding["host_id"]
            interface = (binding["interface"] or "").strip()
            port = (binding["port"] or "").strip()
            if host_id and interface:
                bindings.add(NsdbBinding(self.member(host_id), interface, port, intern(host_id)))
        return self.new_list(sorted(bindings))

    @cached_property
    def test_hosts(self) -> dict[str, str]:
        """The hosts of a connectivity test, by the address of their first endpoint."""
        tests = ((host.name, host.facts["connectivity"]) for host in self.agents if host.state("connectivity") in ("known", "partial"))
        return {test["endpoints"][0]["address"]: name for name, test in tests if test}

    def new_list(self, entries: Iterable[Any] = ()) -> PackedList[Any]:
        """A list for many entries per host, which is compressed if the hosts are."""
        hosts_are_packed = bool(self.hosts) and not isinstance(self.hosts[-1].facts, dict)
        return PackedList(entries, compress=hosts_are_packed)

    @property
    def has_read_nsdb(self) -> bool:
        """Whether the topology comes from NSDB itself, and not from the API."""
        return self.topology.get("source") == "nsdb"

    @property
    def topology_source(self) -> str:
        """Where the topology comes from, for use in a sentence."""
        return "NSDB" if self.has_read_nsdb else "the API"

    def is_complete(self, *command_ids: str) -> bool:
        """Whether the topology lists from these commands, or from the reading of NSDB that replaces them, are complete."""
        if self.has_read_nsdb:
            command_ids = (_NSDB_COMMAND,)
        host = self.by_name.get(self.topology_host)
        return host is None or host.is_complete("topology", *command_ids)

    def shared(self, command_id: str) -> list[Entry]:
        """The evidence of the topology, which applies to the whole fleet."""
        if not self.topology_host:
            return []
        evidence = _topology_evidence(self.by_name[self.topology_host])
        if self.has_read_nsdb:
            command_id = _NSDB_COMMAND
        elif _REST_COMMAND in evidence and command_id not in evidence:
            command_id = _REST_COMMAND
        return [{"host": self.topology_host, "item": command_id}]

    def inside(self, network: str) -> list[FleetAddress]:
        """The IPv4 addresses in a network (address/length), in the order of the hosts and of their addresses.

        Each prefix length gets an index on first use, because scanning the fleet for every host would be quadratic.
        """
        address, _slash, digits = network.partition("/")
        number = ip.ipv4(address)
        if number is None or not digits.isdecimal() or int(digits) > ip.IPV4_BITS:
            return []
        length = int(digits)
        if length not in self._by_prefix:
            self._by_prefix[length] = self._group_by_prefix(length)
        return self._by_prefix[length].get(ip.prefix(number, length), [])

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
        if says and (address == "localhost" or is_local(address)):
            return says
        owner = self.named(address)
        if owner:
            return owner
        if is_address(address):
            return address
        return self.named(short_name(address)) or None

    def member(self, host_id: str) -> str:
        """The inventory host with an identity in NSDB; empty when none or several have it."""
        holders = self.by_id.get(host_id, ())
        return holders[0] if len(holders) == 1 else ""


def index_hosts(hosts: Iterable[Host]) -> Fleet:
    """Sort the hosts by name, and map addresses, names and NSDB IDs to inventory names."""
    ordered = sorted(hosts, key=lambda host: host.name)
    fleet = Fleet(ordered, {host.name: host for host in ordered})
    _read_topology(fleet)
    for host in fleet.hosts:
        _add_host(fleet, host)
    _add_routed_addresses(fleet)
    for registered in fleet.topology["hosts"] or ():
        _add_unreachable_host(fleet, registered)
    _add_resolved_names(fleet)
    _add_last_zookeeper_server(fleet)
    return fleet


def _read_topology(fleet: Fleet) -> None:
    """Take the topology from the host that read most of it, and say why if that is not all."""
    nsdb_readers = [host for host in fleet.hosts if _NSDB_COMMAND in _topology_evidence(host)]
    readers = [*fleet.in_group("api"), *(host for host in nsdb_readers if not host.is_in("api"))]
    if not readers:
        fleet.topology_reason = "the inventory has no API host"
        return
    best = max(readers, key=_worth_of_topology)
    topology = best.facts["topology"]
    if topology:
        fleet.topology = topology
        fleet.topology_host = best.name
        if best.state("topology") == "known":
            return
        summary = f"{fleet.topology_source} returned partial data"
    else:
        summary = "neither NSDB nor the API could be read" if nsdb_readers else "the API returned nothing"
    reasons = (f"{host.name}: {_why_no_topology(host)}" for host in readers[:_MOST_REASONS])
    fleet.topology_reason = f"{summary} ({'; '.join(reasons)})"


def _worth_of_topology(host: Host) -> tuple[bool, ...]:
    """Highest for all of NSDB, then for all that the API gives, then for a part. Only one API host is asked for ports and rules."""
    topology = host.facts["topology"]
    if not topology:
        return ()
    is_whole = host.state("topology") == "known"
    is_from_nsdb = topology.get("source") == "nsdb"
    has_ports = topology["all_ports"] is not None
    return has_ports, is_whole, is_whole and is_from_nsdb, _RULES_COMMAND in _topology_evidence(host)


def _topology_evidence(host: Host) -> Sequence[str]:
    status = host.about.get("topology")
    return status["evidence"] if status else ()


def _why_no_topology(host: Host) -> str:
    return textwrap.shorten(host.why("topology"), _LONGEST_REASON, placeholder=" …")


def _add_host(fleet: Fleet, host: Host) -> None:
    """Index the names, addresses and ID that a host reports for itself."""
    addresses = [own.address for own in host.facts["own_addresses"]]
    for name in dict.fromkeys([host.name, host.hostname, host.own_info["address"], *addresses]):
        # An inventory name means that host, whoever else uses it.
        if name and fleet.by_name.get(name, host) is host:
            fleet.by_address.setdefault(name, []).append(host.name)
    if host.host_id:
        fleet.by_id.setdefault(host.host_id, []).append(host.name)


def _add_routed_addresses(fleet: Fleet) -> None:
    """Assign addresses on lo and dummy interfaces to a host if they are unique. Routing protocols announce such addresses."""
    owners_by_address: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in host.facts["routed_addresses"]:
            owners_by_address.setdefault(address, []).append(host.name)
    for address, owners in owners_by_address.items():
        if len(owners) == 1:
            fleet.by_address.setdefault(address, owners)


def _add_unreachable_host(fleet: Fleet, registered: NsdbHost) -> None:
    """Fill in a host's ID and addresses from NSDB, if it did not report them itself."""
    name = registered["name"] or ""
    host_id = registered["id"]
    host = fleet.by_name.get(fleet.named(name) or fleet.named(short_name(name)))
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
    for address in registered["addresses"]:
        if not is_everywhere(address, ""):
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


def _add_last_zookeeper_server(fleet: Fleet) -> None:
    """If exactly one server has no known address and one server address has no owner, match them up."""
    silent = [host.name for host in fleet.in_group("zookeeper") if host.facts["addresses"] is None]
    if len(silent) != 1:
        return
    configured: set[str] = set()
    for host in fleet.hosts:
        configured.update(server["host"] for server in host.zookeeper_config["servers"] or ())
    ownerless = [address for address in configured if address and address not in fleet.by_address]
    if len(ownerless) == 1:
        fleet.by_address[ownerless[0]] = silent
