# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Working clouds with random changes: rules with every kind of condition, NAT, routes, table entries and states."""

from __future__ import annotations

from random import Random

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.ip import is_ipv4
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, IPV4
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import (
    Chain,
    Condition,
    Group,
    NatTarget,
    PartialListing,
    PortGroup,
    Route,
    Rule,
    Topology,
)
from msgspec.structs import force_setattr

FAR_ADDRESSES = ["192.0.2.3", "192.0.2.200", "100.64.9.9"]
_PORTS = [22, 53, 80, 443, 5432, 1023, 1024, 40000, 49152]
# The fields by which objects find each other. The model derives its indexes from them while it is loaded.
_STRUCTURE = ("id", "kind", "device", "device_id", "peer", "peer_id", "ports", "router_ports", "chain_id", "router_id", "bridge_id", "type")
_PROTOCOLS = [1, 1, 6, 6, 6, 17, 47, 132]


def addresses_in(topology: Topology) -> list[str]:
    named = [entry.address for entry in (*topology.arp_entries.known, *topology.router_ports, *topology.vips.values())]
    named += [route.destination.replace(".0/", ".9/") for route in topology.routes.known if route.destination != "0.0.0.0/0"]
    named += [address for port in topology.neutron.ports.values() for address in (*(port.addresses or ()), *(port.address_pairs or ()))]
    return sorted({address.partition("/")[0] for address in named if is_ipv4(address)}) + FAR_ADDRESSES


def random_service(random: Random) -> Service:
    protocol = random.choice(_PROTOCOLS)
    fragment = random.choice([None] * 6 + ["first", "later"])
    if fragment == "later" or protocol == 47:
        return Service(protocol, fragment=fragment)
    if protocol == 1:
        return Service(protocol, icmp=random.choice([None, None, None, (0, 0), (3, 4), (8, 1)]), fragment=fragment)
    return Service(protocol, random.choice(_PORTS), random.choice(_PORTS), fragment=fragment)


class TopologyMutator:
    """A source of random in-place changes to a topology.

    Apply them before anything is computed from the topology. `original` is a second copy, used for lookups.
    """

    def __init__(self, topology: Topology, original: Topology, random: Random) -> None:
        self.topology = topology
        self.random = random
        self.addresses = addresses_in(original)
        self.macs = sorted({entry.mac for entry in (*original.mac_entries.known, *original.router_ports)})
        self.ports = list(topology.ports.values())
        self.routers = list(topology.routers.values())
        self.devices = [*topology.bridges.values(), *self.routers]
        self.added = 0
        vars(topology).pop("rules", None)  # loading has cached them

    def change(self) -> None:
        changes = [self.add_filter] * 4 + [self.add_nat, self.add_route] * 2 + [self.delete] * 3 + [self.redirect_entry, self.disable]
        self.random.choice(changes)()

    def change_anything(self) -> None:
        """Make one of the usual changes, or alter a field of any object."""
        self.random.choice([self.change, self.alter_field])()

    def alter_field(self) -> None:
        """Give a random field of a random object the value that another object of its kind has, or change an address group."""
        topology, choice = self.topology, self.random.choice
        bridges = topology.bridges.values()
        kinds = [
            *(
                list(catalog.values())
                for catalog in (topology.ports, topology.bridges, topology.routers, *topology.neutron.catalogs.values())
            ),
            *(list(catalog.values()) for catalog in (topology.balancers, topology.pools, topology.vips, topology.pool_members)),
            [route for router in self.routers for route in router.routes.known],
            [rule for chain in topology.chains.values() for rule in chain.rules.known],
            [subnet for bridge in bridges for subnet in bridge.subnets.known],
            [group.members for group in (*topology.address_groups.values(), *topology.port_groups.values())],
        ]
        entries = choice([entries for entries in kinds if len(entries) > 1])
        target, donor = self.random.sample(entries, 2)
        if isinstance(target, PartialListing):
            target.fill(donor.known)
            return
        differing = [name for name in target.__struct_fields__ if name not in _STRUCTURE and getattr(target, name) != getattr(donor, name)]
        if differing:
            name = choice(differing)
            force_setattr(target, name, getattr(donor, name))

    def new_id(self) -> str:
        self.added += 1
        return f"added-{self.added}"

    def prefix(self) -> str:
        return f"{self.random.choice(self.addresses)}/{self.random.choice([1, 16, 24, 30, 32, 32])}"

    def group(self, catalog, members) -> str:
        group = PortGroup(self.new_id(), stateful=False) if catalog is self.topology.port_groups else Group(self.new_id())
        group.members.fill(members)
        catalog[group.id] = group
        return group.id

    def field_values(self):
        """Return a function that generates a random value for each field of a Condition."""
        choice, sample = self.random.choice, self.random.sample

        def ports():
            return [port.id for port in sample(self.ports, len(self.ports) // 2)]

        makers = {
            "forward_flow return_flow untagged destination_rewritten": lambda: True,
            "vlan tos": lambda: 4,
            "port_group in_port_group out_port_group": lambda: self.group(self.topology.port_groups, ports()),
            "in_ports out_ports": ports,
            "ether_type": lambda: choice([IPV4, ARP]),
            "source_mac destination_mac": lambda: choice(self.macs) + choice(["", "/ffff.ff00.0000"]),
            "protocol": lambda: choice(_PROTOCOLS),
            "source destination quoted_source quoted_destination": self.prefix,
            "source_ports destination_ports": lambda: sorted(sample([0, 3, 8, *_PORTS], 2)),
            "source_group destination_group": lambda: self.group(self.topology.address_groups, sample(self.addresses, 5)),
            "traversed_device": lambda: choice([*self.devices, *self.ports]).id,
        }
        return {name: make for names, make in makers.items() for name in names.split()}

    def insert(self, owner, side: str, kind: str, condition: Condition, **fields) -> None:
        if not getattr(owner, side):
            chain = Chain(self.new_id())
            chain.rules.fill([Rule(self.new_id(), chain.id, 1, "continue", Condition())])
            self.topology.chains[chain.id] = chain
            setattr(owner, side, chain.id)
        listing = self.topology.rules_of(getattr(owner, side))
        rules = list(listing.known)
        position = self.random.choice([0, self.random.randint(0, len(rules))])
        rules.insert(position, Rule(self.new_id(), getattr(owner, side), position + 1, kind, condition, **fields))
        listing.fill(rules)

    def add_filter(self) -> None:
        choice, makers = self.random.choice, self.field_values()
        usual = ["protocol", "source", "destination", "source_ports", "destination_ports"]
        names = self.random.sample([*makers, *usual * 3], choice([1, 1, 2, 3]))
        inverted = [name for name in (*names, "all") if self.random.random() < 0.2]
        fragments = choice([None, "any", "header", "nonheader", "unfragmented"])
        condition = Condition(**{name: makers[name]() for name in names}, inverted=inverted, fragments=fragments)
        kind = choice(["drop", "drop", "reject", "accept", "return", "jump"])
        target = choice([chain for port in self.ports for chain in port.filters] or [None]) if kind == "jump" else None
        self.insert(choice(choice([self.ports, self.devices])), choice(["in_filter", "out_filter"]), kind, condition, jump_chain=target)

    def add_nat(self) -> None:
        choice = self.random.choice
        router, action = choice(self.routers), choice(["accept", "continue", "return"])
        kind, field, side, other_side, ports = choice(
            [("dnat", "destination", "in_filter", "out_filter", (80, 80)), ("snat", "source", "out_filter", "in_filter", (1024, 65535))]
        )
        target = NatTarget(choice(self.addresses), None, *choice([ports, (0, 0)]))
        self.insert(router, side, kind, Condition(**{field: self.prefix()}), nat_targets=[target], action=action)
        self.insert(router, other_side, f"rev_{kind}", Condition(), action=action)

    def add_route(self) -> None:
        choice = self.random.choice
        port = choice([port for port in self.ports if port.kind == "router"])
        near = [address for address in self.addresses if address.rpartition(".")[0] == str(port.address).rpartition(".")[0]]
        kind = choice(["normal"] * 4 + ["blackhole"])
        destination, source = choice([self.prefix(), self.prefix(), "0.0.0.0/0"]), choice([self.prefix(), "0.0.0.0/0", "0.0.0.0/0"])
        route = Route(port.device_id, kind, destination, source, self.new_id(), choice([None, *near]), port.id, choice([0, 100]))
        port.device.routes.fill([*port.device.routes.known, route])

    def delete(self) -> None:
        topology = self.topology
        kinds = [
            [chain.rules for chain in topology.chains.values()],
            [topology.rules_of(chain) for router in self.routers for chain in topology.reachable_chains(router.filters)],
            [router.routes for router in self.routers],
            [table for bridge in topology.bridges.values() for table in (bridge.arp_table, bridge.mac_table)],
        ]
        lists = [listing.known for listing in self.random.choice(kinds) if listing.known]
        if lists:
            entries = self.random.choice(lists)
            entries.remove(self.random.choice(entries))

    def redirect_entry(self) -> None:
        choice = self.random.choice
        bridge = choice(list(self.topology.bridges.values()))
        if bridge.arp_table.known and choice([True, False]):
            choice(bridge.arp_table.known).mac = choice(self.macs)
        elif bridge.mac_table.known:
            choice(bridge.mac_table.known).port_id = choice(bridge.ports.known).id

    def disable(self) -> None:
        self.random.choice([*self.ports, *self.devices]).admin_up = False
