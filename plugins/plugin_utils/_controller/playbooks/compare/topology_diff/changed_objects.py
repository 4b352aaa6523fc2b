# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the objects that differ between two snapshots, and the places where a packet can meet them.

Only what is listed here has a place. A difference in any other kind or field raises Unbounded, so that all connections are compared.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from functools import cache, cached_property
from operator import attrgetter
from typing import Any, cast

from msgspec import Struct, field
from msgspec.structs import astuple

from ....topology.model import Bridge, Chain, Condition, Group, NeutronPort, NeutronSubnet, PartialListing, Port, Router, Topology
from ....topology.model.partial_collections import PartialCatalog
from ....topology.model.services import LoadBalancer, Pool, PoolMember, Vip
from ....topology.symbolic.symbolic_cloud import SymbolicCloud


class Unbounded(Exception):
    """A difference may affect any connection. The message names it, for tests and debugging."""


class _Fields(Struct, frozen=True):
    """The fields of one kind of object.

    Attributes:
        local: Those that only matter to packets which meet the object.
        skipped: Those that the engine does not read, or whose effect is compared in another way.
    """

    local: str
    skipped: str = ""


_DEVICE = "id admin_up in_filter out_filter in_mirrors out_mirrors"
_POOL_ENDPOINT = "id admin_up pool_id address port"
FIELDS: dict[type, _Fields] = {
    Port: _Fields(
        "id kind device_id peer_id host_id interface vif server admin_up active mac address network vlan in_filter out_filter "
        "container_id vtep_id insertions served_insertions vni peering_table tunnel_address role qos_policy_id "
        "in_mirrors post_in_mirrors pre_out_mirrors out_mirrors",
        skipped="project tunnel_key bgp_sessions device peer",
    ),
    Bridge: _Fields(f"{_DEVICE} qos_policy_id subnets mac_table", skipped="name project ports router_ports arp_table"),
    Router: _Fields(
        f"{_DEVICE} asn redirect_filter forward_filter balancer_id routes bgp_peers bgp_networks", skipped="name project ports arp_table"
    ),
    Chain: _Fields("id name rules", skipped="project"),
    Group: _Fields("id members", skipped="addresses_with_port"),
    NeutronPort: _Fields(
        "id mac addresses network_id kind device_id port_security address_pairs security_groups",
        skipped="name status host admin_up project",
    ),
    NeutronSubnet: _Fields("id network_id prefix gateway routes", skipped="name dhcp dns_servers pools project"),
    LoadBalancer: _Fields("id admin_up"),
    Pool: _Fields("id admin_up balancer_id monitor_id mapping_status"),
    Vip: _Fields(_POOL_ENDPOINT),
    PoolMember: _Fields(f"{_POOL_ENDPOINT} weight status status_by_host"),
}
_LOCATED_LISTS = ("ports", "bridges", "routers", "chains", "address_groups", "balancers", "pools", "vips", "pool_members", "neutron")
_LOCATED_NEUTRON_LISTS = ("ports", "subnets")
# The engine reads these only through what _compare_derived() and _ports_with_other_vms() compare, or not at all.
_SKIPPED_LISTS = (
    "origin", "hosts", "zones", "neutron_answers", "changes", "broken", "test_chains", "neutron_copy_ages_s", "write_times_s",
    "overlaps_writes", "history", "last_known", "reported_addresses", "directory", "_missing_chains", "_missing_groups",
)  # fmt: skip
_SKIPPED_NEUTRON_LISTS = ("networks", "routers", "floating_ips", "security_groups", "security_group_rules")


class Places(Struct):
    """The UUIDs of the ports and devices at which packets can meet a difference.

    Attributes:
        addresses_by_bridge: The IP addresses that have another entry in a bridge's ARP table.
    """

    ports: set[str] = field(default_factory=set)
    devices: set[str] = field(default_factory=set)
    addresses_by_bridge: dict[str, set[str]] = field(default_factory=dict)


class ChangedObjects:
    """The differences between the topologies of two clouds."""

    def __init__(self, before: SymbolicCloud, after: SymbolicCloud) -> None:
        self._clouds = before, after
        self._topologies = self._earlier, self._later = before.topology, after.topology
        self._equal_conditions: set[tuple[int, int]] = set()  # by id(); many rules share one

    def places(self) -> Places:
        """Return where the differences are.

        Raises:
            Unbounded: A difference has no place.
            NotSimulated: A list that is needed was not read.
        """
        self._compare_other_lists()
        self._compare_derived()
        places = self.users_of(chains={chain.id for chain in self._changed("chains")} | set(self._chains_with_changed_groups()))
        places.ports |= {port.id for port in (*self._changed("ports"), *self._changed("neutron.ports"))}
        places.ports |= {*self._ports_with_other_vms(), *self._ports_with_other_state(), *self._ports_with_other_neighbours()}
        places.devices |= {device.id for device in (*self._changed("bridges"), *self._changed("routers"))}
        places.devices |= {subnet.network_id for subnet in self._changed("neutron.subnets")}
        places.devices |= {*self._routers_with_changed_balancers(), *self._bridges_with_reassigned_macs()}
        places.addresses_by_bridge = dict(self._changed_arp_entries())
        return places

    def users_of(self, chains: Iterable[str]) -> Places:
        """Return the ports and devices whose filters are among these chains, or jump to one of them, in either snapshot."""
        reaching, pending = set(chains), list(chains)
        while pending:
            callers = self._callers.get(pending.pop(), set()) - reaching
            reaching |= callers
            pending += callers
        places = Places()
        for topology in self._topologies if reaching else ():
            devices = (*topology.bridges.values(), *topology.routers.values())
            places.ports |= {port.id for port in topology.ports.values() if not reaching.isdisjoint(port.filters)}
            places.devices |= {device.id for device in devices if not reaching.isdisjoint(device.filters)}
        return places

    @cached_property
    def _callers(self) -> dict[str, set[str]]:
        """The UUIDs of the chains that jump to each chain."""
        callers = defaultdict(set)
        for rule in (*self._earlier.rules.known, *self._later.rules.known):
            if rule.jump_chain:
                callers[rule.jump_chain].add(rule.chain_id)
        return callers

    # What has no place

    def _compare_other_lists(self) -> None:
        """Raise Unbounded if a snapshot is incomplete, or if a list differs that is neither located nor known to be irrelevant."""
        if not all(topology.ports.is_intact and topology.rules.is_whole for topology in self._topologies):
            raise Unbounded("an incomplete snapshot")
        owners = (
            (self._earlier, self._later, (*_LOCATED_LISTS, *_SKIPPED_LISTS)),
            (self._earlier.neutron, self._later.neutron, (*_LOCATED_NEUTRON_LISTS, *_SKIPPED_NEUTRON_LISTS)),
        )
        for old, new, known in owners:
            for name in old.__struct_fields__:
                if name not in known and not self._is_same(getattr(old, name), getattr(new, name)):
                    raise Unbounded(name)

    def _compare_derived(self) -> None:
        """Raise Unbounded if something differs that the engine derives from objects all over the cloud, and applies to every connection."""
        old, new = map(_cloud_wide, self._clouds)
        for name, value in old.items():
            if value != new[name]:
                raise Unbounded(name)

    # Objects

    def _changed(self, path: str) -> Iterator[Any]:
        """Yield both versions of each object that differs in a list, such as "ports" or "neutron.ports", and each added or deleted one."""
        old, new = map(attrgetter(path), self._topologies)
        if _completeness(old) != _completeness(new):
            raise Unbounded(f"the completeness of {path}")
        for uuid in old.keys() | new.keys():
            versions = [catalog[uuid] for catalog in (old, new) if uuid in catalog]
            if len(versions) == 1 or not self._has_same_fields(*versions):
                _require_known_fields(type(versions[0]))
                yield from versions

    def _has_same_fields(self, old: Any, new: Any) -> bool:
        """Return whether two versions of an object agree in all fields that are not skipped."""
        read = _reader_of(cast(Hashable, type(old)))
        return self._is_same(read(old), read(new))

    def _is_same(self, old: Any, new: Any) -> bool:
        """Compare two values by their content. Many of the model's classes are equal only to themselves."""
        if isinstance(old, PartialCatalog) and _completeness(old) != _completeness(new):
            return False
        if old == new:
            return True
        if type(old) is not type(new):
            return False
        match old:
            case Condition():
                return self._is_same_condition(old, new)
            case list() | tuple():
                return len(old) == len(new) and all(map(self._is_same, old, new, strict=True))
            case PartialListing():
                return (old.was_read, old.is_whole) == (new.was_read, new.is_whole) and self._is_same(old.known, new.known)
            case dict():
                return old.keys() == new.keys() and all(self._is_same(old[key], new[key]) for key in old)
            case Struct():
                return self._is_same(astuple(old), astuple(new))
        return False

    def _is_same_condition(self, old: Condition, new: Condition) -> bool:
        pair = id(old), id(new)
        if pair not in self._equal_conditions and astuple(old) == astuple(new):
            self._equal_conditions.add(pair)
        return pair in self._equal_conditions

    # Differences that act at other objects than their own

    def _chains_with_changed_groups(self) -> Iterator[str]:
        """Yield the chains that have a rule which names a changed address group."""
        groups = {group.id for group in self._changed("address_groups")}
        for topology in self._topologies if groups else ():
            for rule in topology.rules.known:
                if rule.condition.source_group in groups or rule.condition.destination_group in groups:
                    yield rule.chain_id

    def _ports_with_other_vms(self) -> Iterator[str]:
        """Yield the ports whose VM has other addresses. Without Neutron, these come from tables, hosts' interfaces and sampled flows."""
        for old, new in ((self._earlier.addresses_by_port, self._later.addresses_by_port), tuple(map(_senders_by_port, self._clouds))):
            yield from (port for port in old.keys() | new.keys() if old.get(port) != new.get(port))

    def _ports_with_other_state(self) -> Iterator[str]:
        """Yield the members of each stateful port group in which a port has another host, and so gets the flow state of the others."""

        def hosts_of(topology: Topology, members: Iterable[str]) -> list[str | None]:
            return [port.host_id if (port := topology.ports.get(member)) else None for member in members]

        for group in self._later.port_groups.values():
            if group.shares_state and hosts_of(self._earlier, group.members.known) != hosts_of(self._later, group.members.known):
                yield from group.members.known

    def _ports_with_other_neighbours(self) -> Iterator[str]:
        """Yield the router ports with other wrong ARP entries. The right ones come and go with the traffic, and change nothing."""
        before, after = (cloud.null_explainer.address_resolution for cloud in self._clouds)
        for old in self._earlier.router_ports:
            new = self._later.ports.get(old.id)
            if new and before.wrong_entries(old).keys() != after.wrong_entries(new).keys():
                yield old.id

    def _routers_with_changed_balancers(self) -> Iterator[str]:
        """Yield the routers whose load balancer differs, or one of its pools, VIPs or members."""
        pool_ids = {entry.pool_id for entry in (*self._changed("vips"), *self._changed("pool_members"))}
        pools = [topology.pools[pool] for topology in self._topologies for pool in pool_ids if pool in topology.pools]
        balancers = {pool.balancer_id for pool in (*pools, *self._changed("pools"))} | {entry.id for entry in self._changed("balancers")}
        for topology in self._topologies:
            yield from (router.id for router in topology.routers.values() if router.balancer_id and router.balancer_id in balancers)

    def _bridges_with_reassigned_macs(self) -> Iterator[str]:
        """Yield the bridges that use a MAC address which a Neutron port has in only one snapshot. That decides who accepts its frames."""
        macs = set(self._earlier.neutron.port_macs) ^ set(self._later.neutron.port_macs)
        for topology in self._topologies if macs else ():
            for bridge in topology.bridges.values():
                lists: tuple[PartialListing[Any], ...] = bridge.arp_table, bridge.mac_table, bridge.router_ports
                if any(entry.mac in macs for listing in lists for entry in listing.known):
                    yield bridge.id

    def _changed_arp_entries(self) -> Iterator[tuple[str, set[str]]]:
        """Yield each bridge whose ARP table differs, with the IP addresses that it differs in."""
        for uuid in self._earlier.bridges.keys() & self._later.bridges.keys():
            old, new = (topology.bridges[uuid].arp_table for topology in self._topologies)
            if old.is_whole != new.is_whole:
                raise Unbounded("the completeness of an ARP table")
            old_macs, new_macs = ({entry.address: entry.mac for entry in table.known} for table in (old, new))
            if addresses := {address for address, _mac in old_macs.items() ^ new_macs.items()}:
                yield uuid, addresses


@cache
def _reader_of(kind: Any) -> Callable[[Any], Any]:
    """Return a function that reads all fields of an object that are not skipped, including any that FIELDS does not know."""
    skipped = FIELDS[kind].skipped.split() if kind in FIELDS else ()
    return attrgetter(*(name for name in kind.__struct_fields__ if name not in skipped))


def _require_known_fields(kind: Any) -> None:
    """Raise Unbounded if a kind of object has a field that FIELDS does not list."""
    fields = FIELDS.get(kind, _Fields(""))
    if unknown := set(kind.__struct_fields__).difference(fields.local.split(), fields.skipped.split()):
        raise Unbounded(f"{kind.__name__}.{min(unknown)}")


def _completeness(catalog: PartialCatalog[Any]) -> tuple[object, ...]:
    """Return what a list says about the objects that it lacks. An API may have told the rules or members of an object that it omits."""
    stubs = getattr(catalog, "stubs", {}).values()
    if any(isinstance(value, PartialListing) and value.known for stub in stubs for value in astuple(stub)):
        raise Unbounded(f"an object that {catalog.label} lacks")
    return catalog.was_read, catalog.is_whole, catalog.malformed, set(catalog.absent)


def _cloud_wide(cloud: SymbolicCloud) -> Mapping[str, object]:
    """Return the values that the engine derives from the whole cloud, by a name for each."""
    topology = cloud.topology
    return {
        "the source": topology.origin.source,
        "the external networks": set(topology.neutron.external_networks),
        "the cloud's own addresses": set(cloud.engine.never_outside),
        "the BGP sessions": {
            port.id: [(session.address, session.state) for session in port.bgp_sessions]
            for port in topology.router_ports
            if port.bgp_sessions
        },
    }


def _senders_by_port(cloud: SymbolicCloud) -> dict[str, list[tuple[str, str]]]:
    return {port: [(vm.mac, vm.address) for vm in vms] for port, vms in cloud.vms.by_port.items()}
