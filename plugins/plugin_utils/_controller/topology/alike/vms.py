# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The running VMs, in groups that no rule, route or table tells apart."""

from __future__ import annotations

import string
from collections import defaultdict
from collections.abc import Hashable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from ...network.endpoint import Endpoint, address
from ...network.packet import DhcpAnswer
from ...network.prefixes import MalformedAddress, is_ipv4
from ..announcements import Announcements
from ..audit.cloud import Cloud
from ..explain import names
from ..links import floating_ips, shared_filters
from ..model import NotSimulated, Port, Topology, group_by
from ..simulation.dhcp import settings_for
from ..simulation.nat import is_static
from ..simulation.values import MaskedMac
from .mentions import Mentions, Own, shape
from .realms import Realms


class Member(NamedTuple):
    """One IPv4 address of a running VM, or of a load balancer.

    key       the same in every record of a cloud: the port's UUID, and for a further address that address too
    port      UUID of the VM's port; empty for a load balancer
    floating  its floating IPs: Neutron's, and all that a router translates to this address
    """

    key: str
    name: str
    port: str
    mac: str
    address: str
    floating: tuple[str, ...]

    def endpoint(self, floating: int | None = None) -> Endpoint:
        """floating: the index of the floating IP that others send to; None: they send to the fixed address."""
        dialled = self.address if floating is None else self.floating[floating]
        return Endpoint("vm", self.name, self.address, self.port, self.mac, dialled) if self.port else address(dialled)


@dataclass(frozen=True, eq=False)
class Group:
    """Members that are treated alike. device: their bridge, or the router of a load balancer."""

    members: tuple[Member, ...]
    device: str
    realm: str

    @property
    def first(self) -> Member:
        return self.members[0]

    @property
    def ports(self) -> list[str]:
        return [member.port for member in self.members if member.port]

    def other_than(self, member: Member) -> Member | None:
        """A member on another port."""
        return next((other for other in self.members if other.port != member.port), None)


class Population:
    """The groups of a topology. Never raises: a VM of which something was not read is a group of its own.

    unaddressed  UUIDs of the ports of the running VMs whose MAC and IPv4 address the topology does not tell
    """

    def __init__(self, topology: Topology) -> None:
        self.topology = topology
        self.cloud = Cloud(topology)
        self.realms = Realms(topology)
        self._members = {port.id: self._members_on(port) for port in self.cloud.running}
        self.unaddressed = [port_id for port_id, members in self._members.items() if not members]
        self.everywhere = Mentions()
        self.mentions: dict[str, Mentions] = defaultdict(Mentions)  # by realm
        self._read_devices()
        self._read_addresses()
        self._read_vms()

    @cached_property
    def vms(self) -> list[Group]:
        alike: dict[Hashable, list[Member]] = defaultdict(list)
        for port in self.cloud.running:
            for member in self._members[port.id]:
                alike[self._signature(port, member)].append(member)
        groups = [self._group(members, self.topology.ports[members[0].port].device_id) for members in alike.values()]
        return sorted(groups, key=lambda group: _by_name(group.first))

    @cached_property
    def balancers(self) -> list[Group]:
        """One for each address that has a VIP."""
        vips = self.topology.vips.values()
        places = dict.fromkeys((self.topology.pool_routers.get(str(vip.pool_id)), str(vip.address)) for vip in vips)
        return [self._balancer(router, vip) for router, vip in places if router and is_ipv4(vip)]

    def _balancer(self, router: str, vip: str) -> Group:
        realm = self.realms.of[router]
        floating = set(self._translated[realm].get(vip, ()))
        return self._group([Member(f"{router} {vip}", f"load balancer {vip}", "", "", vip, tuple(sorted(floating)))], router)

    def _group(self, members: list[Member], device: str) -> Group:
        return Group(tuple(sorted(members, key=_by_name)), device, self.realms.of[device])

    def describe(self, mentions: Mentions, value: str) -> Hashable:
        """The prefixes and groups among `mentions` that hold an address. Raises MalformedAddress."""
        return mentions.longest_prefix(value), frozenset(self._groups_with.get(value, set()) & mentions.groups)

    # The members

    def _members_on(self, port: Port) -> list[Member]:
        mac, addresses = self._addresses_of(port)
        name = names.port(self.topology, port.id).name
        keys = [port.id, *(f"{port.id} {further}" for further in addresses[1:])]
        return [Member(key, name, port.id, mac, fixed, self._floating(port, fixed)) for key, fixed in zip(keys, addresses, strict=False)]

    def _addresses_of(self, port: Port) -> tuple[str, list[str]]:
        """From Neutron, or else from the bridge's tables and DHCP entries."""
        wanted = self.topology.neutron.ports.get(port.id)
        if wanted:
            return str(wanted.mac), list(filter(is_ipv4, wanted.addresses or ())) if wanted.mac else []
        macs = self._macs_by_port.get(port.id, [])
        if len(macs) != 1:  # a physical network, or a VM that has been quiet
            return "", []
        return macs[0], sorted(set(filter(is_ipv4, self._addresses_by_mac.get((port.device_id, macs[0]), ()))))

    @cached_property
    def _macs_by_port(self) -> dict[str, list[str]]:
        entries = group_by(self.topology.mac_entries.known, lambda entry: entry.port_id)
        return {port: [entry.mac for entry in of_port] for port, of_port in entries.items()}

    @cached_property
    def _addresses_by_mac(self) -> dict[tuple[str, str], list[str]]:
        addresses = defaultdict(list)
        for entry in self.topology.arp_entries.known:
            addresses[entry.bridge_id, entry.mac].append(entry.address)
        for lease in self.topology.leases.known:
            addresses[lease.bridge_id, lease.mac].append(str(lease.address))
        return addresses

    def _floating(self, port: Port, fixed: str) -> tuple[str, ...]:
        realm = self.realms.of[port.device_id]
        wanted = [floating.address for floating in floating_ips(self.topology, port.id) if floating.fixed_address == fixed]
        made = self._translated[realm].get(fixed, ())
        return tuple(sorted(set(filter(is_ipv4, (*wanted, *made)))))

    @cached_property
    def _translated(self) -> dict[str, dict[str, list[str]]]:
        """Realm → fixed address → the addresses that static DNAT turns into it."""
        translated: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
        for router in self.topology.routers.values():
            for rule in self.topology.rules_reached(router.in_filters):
                is_for_one = rule.type == "dnat" and is_static(rule) and str(rule.condition.destination).endswith("/32")
                if is_for_one and rule.targets and not rule.condition.quoted_source and not rule.condition.quoted_destination:
                    translated[self.realms.of[router.id]][rule.targets[0]].append(str(rule.condition.destination).removesuffix("/32"))
        return translated

    # What the topology says about them

    def _both(self, device: str | None) -> tuple[Mentions, Mentions]:
        return self.mentions[self.realms.of.get(str(device), "")], self.everywhere

    def _read_devices(self) -> None:
        topology = self.topology
        for device in self.realms.of:
            own = {port.address for port in topology.device(device).ports.known if port.address}
            for mentions in self._both(device):
                for chain in topology.reachable_chains(shared_filters(topology, device)):
                    mentions.add_chain(chain, topology.rules_of(chain).known, own)
                for route in topology.routers[device].routes.known if device in topology.routers else ():
                    mentions.add_route(route)

    def _read_addresses(self) -> None:
        """Subnets, announced networks, and the addresses that somebody else than their port answers for or sends to."""
        subnets = [(realm, prefix) for realm, prefixes in self.realms.networks.items() for prefix in prefixes]
        pairs = [(port.network_id, pair) for port in self.topology.neutron.ports.values() for pair in port.address_pairs or ()]
        announced = [(edge, prefix) for edge, prefixes in Announcements(self.topology).networks.items() for prefix in prefixes]
        for place, prefix in (*subnets, *pairs, *announced, *self._pool_members()):
            for mentions in self._both(place):
                mentions.add_prefixes([prefix])

    def _pool_members(self) -> Iterator[tuple[str | None, str | None]]:
        """The address of each, with the router of its load balancer."""
        for member in self.topology.pool_members.values():
            yield self.topology.pool_routers.get(str(member.pool_id)), member.address

    def _read_vms(self) -> None:
        seen: set[tuple[str, str]] = set()  # realm and chain
        for port in self.cloud.running:
            members = self._members[port.id]
            realm = self.realms.of[port.device_id]
            own = {value for member in members for value in (member.port, member.mac, member.address)}
            chains = [chain for chain in self.topology.reachable_chains(port.filters) if (realm, chain) not in seen]
            seen.update((realm, chain) for chain in chains)
            hops = [hop for member in members[:1] for settings in self._dhcp(port, member) for hop in _next_hops(settings)]
            for mentions in self._both(port.device_id):
                mentions.add_prefixes(hops)
                for chain in chains:
                    mentions.add_chain(chain, self.topology.rules_of(chain).known, own if self._is_own(port, chain) else ())

    def _is_own(self, port: Port, chain: str) -> bool:
        return port.id in (self.topology.chains.resolve(chain).name or "")

    def _dhcp(self, port: Port, member: Member) -> list[DhcpAnswer]:
        with suppress(NotSimulated, MalformedAddress):
            enabled = [subnet for subnet in self.topology.bridges.resolve(port.device_id).subnets.all() if subnet.enabled is not False]
            leases = [(subnet, subnet.leases_by_mac.get(member.mac)) for subnet in enabled if is_ipv4(subnet.network)]
            return [settings_for(subnet, lease) for subnet, lease in leases if lease]
        return []

    @cached_property
    def _groups_with(self) -> dict[str, set[str]]:
        """By address or port."""
        groups = defaultdict(set)
        for group in (*self.topology.address_groups.values(), *self.topology.port_groups.values()):
            for member in group.members.known:
                groups[member].add(group.id)
        return groups

    # The signature, which is equal for members that are treated alike

    def _signature(self, port: Port, member: Member) -> Hashable:
        own = {member.port: "port", member.mac: "MAC", member.address: "address"}
        own.update((floating, f"floating {index}") for index, floating in enumerate(member.floating))
        try:
            return self._of_port(port, own), self._of_intent(member), self._of_tables(port, member), self._of_mentions(port, member, own)
        except (NotSimulated, MalformedAddress):
            return member.key

    def _of_port(self, port: Port, own: Own) -> Hashable:
        chains = self.topology.reachable_chains(port.filters)
        own = {**own, **{chain: f"chain {index}" for index, chain in enumerate(chains) if self._is_own(port, chain)}}
        rules = tuple(tuple(shape(rule, own) for rule in self.topology.rules_of(chain).all()) for chain in chains if chain in own)
        filters = tuple(own.get(str(chain), chain) for chain in (port.in_filter, port.out_filter))
        return port.device_id, port.admin_up, port.redirects, port.vlan, filters, rules

    def _of_intent(self, member: Member) -> Hashable:
        wanted = self.topology.neutron.ports.get(member.port)
        if wanted is None:
            return None
        floating = {one.address: (one.router_id, one.fixed_address == member.address) for one in floating_ips(self.topology, member.port)}
        groups = None if wanted.security_groups is None else frozenset(wanted.security_groups)
        pairs = frozenset(wanted.address_pairs or ())
        return groups, wanted.port_security, wanted.admin_up, pairs, tuple(map(floating.get, member.floating))

    def _of_tables(self, port: Port, member: Member) -> Hashable:
        topology, bridge = self.topology, port.device_id
        listed_mac, listed_port = (
            topology.bridges.resolve(bridge).mac_of_address(member.address),
            topology.bridges.resolve(bridge).port_of_mac(member.mac),
        )
        is_routers = topology.bridges.resolve(bridge).router_port_with(member.address) or topology.bridges.resolve(bridge).router_port_with(
            member.mac
        )
        offers = tuple(replace(offer, address=offer.address.replace(member.address, "")) for offer in self._dhcp(port, member))
        floating_entries = tuple(frozenset(self._arp_entries.get(floating, ())) for floating in member.floating)
        return listed_mac == member.mac or listed_mac, listed_port == member.port or listed_port, bool(is_routers), offers, floating_entries

    @cached_property
    def _arp_entries(self) -> dict[str, list[tuple[str | None, str | None]]]:
        entries = group_by(self.topology.arp_entries.known, lambda entry: entry.address)
        return {listed: [(entry.bridge_id, entry.mac) for entry in of_address] for listed, of_address in entries.items()}

    def _of_mentions(self, port: Port, member: Member, own: Own) -> Hashable:
        realm = self.realms.of[port.device_id]
        near = self.everywhere if realm in self.realms.outer else self.mentions[realm]
        addresses = [(near, member.address), *((self.everywhere, floating) for floating in member.floating)]
        said = tuple((self.describe(mentions, one), mentions.personal(one, own)) for mentions, one in addresses)
        named = frozenset({member.port, member.mac} & self.everywhere.values)
        masks = frozenset(mask for mask in near.mac_masks if member.mac in MaskedMac(mask))
        return said, named, masks, frozenset(self._groups_with.get(member.port, ()))


def _by_name(member: Member) -> tuple[str, int, str, str]:
    """web2 comes before web10."""
    return member.name.rstrip(string.digits), len(member.name), member.name, member.key


def _next_hops(settings: DhcpAnswer) -> Iterator[str | None]:
    yield settings.router
    for route in settings.routes:
        yield from route
