# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The bound of a comparison holds if one tenant's connections depend on another tenant's objects.

Each case wires both snapshots in the same odd way, and then changes the later one. Acme has web1, app1 and db1, and Globex has shop1.
"""

from __future__ import annotations

from collections.abc import Callable
from itertools import count

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import (
    ArpEntry,
    Chain,
    Condition,
    Group,
    LoadBalancer,
    MacEntry,
    NatTarget,
    PartialListing,
    Pool,
    PoolMember,
    Port,
    PortGroup,
    Route,
    Rule,
    Topology,
    Vip,
)

from tests.analysis.playbooks.compare.test_bound import compared_both_ways
from tests.support.clouds.known_clouds import editable_topology

ANYWHERE = "0.0.0.0/0"
WEB, WEB_FLOATING, ACME_GATEWAY = "10.0.1.11", "203.0.113.21", "203.0.113.111"
SHOP, SHOP_FLOATING, GLOBEX_GATEWAY = "10.0.3.11", "203.0.113.23", "203.0.113.104"
SPARE_PUBLIC, SPARE_ON_WEB, FAR = "203.0.113.77", "10.0.1.50", "192.0.2.7"


def append[Entry](listing: PartialListing[Entry], entry: Entry) -> None:
    listing.fill([*listing.known, entry])


class Cloud:
    """A fresh copy of a cloud with two tenants, and the means to edit it by name."""

    def __init__(self) -> None:
        self.topology = editable_topology("ha-healthy")
        self.devices = {device.name: device for device in (*self.topology.routers.values(), *self.topology.bridges.values())}
        self._ids = (f"added-{number}" for number in count())

    def finished(self) -> Topology:
        for bridge in self.topology.bridges.values():
            vars(bridge).clear()
        return self.topology.without_caches()

    def vm(self, name: str) -> Port:
        return next(self.topology.ports[port.id] for port in self.topology.neutron.ports.values() if port.name == name)

    def link(self, device: str, peer: str) -> Port:
        return next(port for port in self.devices[device].ports.known if port.peer and port.peer.device.name == peer)

    def chain(self, uuid: str) -> str:
        self.topology.chains[uuid] = Chain(uuid)
        self.topology.chains[uuid].rules.fill([])
        return uuid

    def group(self, uuid: str, *addresses: str) -> str:
        self.topology.address_groups[uuid] = Group(uuid)
        self.topology.address_groups[uuid].members.fill(list(addresses))
        return uuid

    def prepend(self, chain: str, kind: str, condition: Condition | None = None, **fields) -> None:
        rules = self.topology.rules_of(chain)
        rules.fill([Rule(next(self._ids), chain, 1, kind, condition or Condition(), **fields), *rules.known])

    def dnat(self, router: str, target: str, port: int = 0, **condition) -> None:
        device, targets = self.devices[router], [NatTarget(target, target, port, port)]
        self.prepend(device.in_filter, "dnat", Condition(**condition), nat_targets=targets, action="accept")
        self.prepend(device.out_filter, "rev_dnat", action="continue")

    def snat(self, router: str, target: str, **condition) -> None:
        targets = [NatTarget(target, target, 0, 0)]
        self.prepend(self.devices[router].out_filter, "snat", Condition(**condition), nat_targets=targets, action="accept")

    def route(self, router: str, destination: str, gateway: str | None, port: Port | None = None, source: str = ANYWHERE) -> None:
        device, port = self.devices[router], port or self.link(router, "public")
        append(device.routes, Route(device.id, "normal", destination, source, next(self._ids), gateway, port.id))

    def arp(self, network: str, address: str, mac: str | None) -> None:
        bridge = self.devices[network]
        others = [entry for entry in bridge.arp_table.known if entry.address != address]
        bridge.arp_table.fill([*others, ArpEntry(bridge.id, address, mac)] if mac else others)

    def open_vms(self) -> None:
        for name in ("web1", "app1", "db1", "shop1"):
            self.prepend(self.vm(name).out_filter, "accept")


# Wiring that both snapshots share


def as_recorded(_cloud: Cloud) -> None:
    pass


def routed_between_tenants(cloud: Cloud) -> None:
    cloud.route("r-acme", "10.0.3.0/24", GLOBEX_GATEWAY)
    cloud.route("r-globex", "10.0.1.0/24", ACME_GATEWAY)
    for router in ("r-acme", "r-globex"):
        cloud.prepend(cloud.devices[router].out_filter, "accept", Condition(source="10.0.0.0/16", destination="10.0.0.0/16"))


def route_by_floating_ip(cloud: Cloud) -> None:
    cloud.route("r-acme", "10.0.3.1/24", SHOP_FLOATING)


def route_by_source(cloud: Cloud) -> None:
    cloud.route("r-acme", "10.0.0.0/8", GLOBEX_GATEWAY, source=f"{WEB}/32")


def route_through_foreign_port(cloud: Cloud) -> None:
    cloud.route("r-acme", "10.0.3.0/24", None, cloud.link("r-globex", "shop"))


def edge_routes_to_shop(cloud: Cloud) -> None:
    cloud.route("edge", "10.0.3.0/24", GLOBEX_GATEWAY)


def replies_detour_through_globex(cloud: Cloud) -> None:
    cloud.route("edge", f"{WEB_FLOATING}/32", GLOBEX_GATEWAY)
    cloud.prepend(cloud.devices["r-globex"].out_filter, "accept", Condition(destination=f"{WEB_FLOATING}/32"))


def dnat_to_shop(cloud: Cloud) -> None:
    cloud.dnat("r-acme", SHOP_FLOATING, 80, destination=f"{FAR}/32")


def dnat_by_group(cloud: Cloud) -> None:
    cloud.dnat("r-acme", SHOP_FLOATING, 80, destination_group=cloud.group("far", FAR))


def dnat_of_all_but_one_network(cloud: Cloud) -> None:
    cloud.dnat("r-acme", SHOP_FLOATING, 80, destination="10.0.0.0/8", inverted=["destination"])


def dnat_twice(cloud: Cloud) -> None:
    cloud.dnat("r-acme", "192.0.2.8", 81, destination=f"{FAR}/32")
    cloud.dnat("edge", SHOP_FLOATING, 80, destination="192.0.2.8/32")


def dnat_after_routing(cloud: Cloud) -> None:
    targets, condition = [NatTarget(SHOP_FLOATING, SHOP_FLOATING, 0, 0)], Condition(destination=f"{SPARE_PUBLIC}/32")
    cloud.prepend(cloud.devices["r-acme"].out_filter, "dnat", condition, nat_targets=targets, action="continue")


def snat_borrows_from_globex(cloud: Cloud) -> None:
    cloud.arp("public", SPARE_PUBLIC, cloud.link("r-globex", "public").mac)
    cloud.snat("r-acme", SPARE_PUBLIC, source=f"{WEB}/32")
    cloud.dnat("r-globex", WEB_FLOATING, destination=f"{SPARE_PUBLIC}/32")
    cloud.prepend(cloud.devices["r-globex"].out_filter, "accept", Condition(destination=f"{WEB_FLOATING}/32"))


def balancer_with_foreign_member(cloud: Cloud) -> None:
    topology = cloud.topology
    topology.balancers["balancer"] = LoadBalancer("balancer", True)
    topology.pools["pool"] = Pool("pool", True, "balancer")
    topology.vips["vip"] = Vip("vip", True, "pool", FAR, 80)
    topology.pool_members["member"] = PoolMember("member", True, "pool", SHOP_FLOATING, 8080, weight=1)
    cloud.devices["r-acme"].balancer_id = "balancer"
    topology.pool_members["private"] = PoolMember("private", True, "pool", SHOP, 8080, weight=1)
    routed_between_tenants(cloud)


def shared_chain(cloud: Cloud) -> None:
    cloud.chain("shared")
    for name in ("db1", "shop1"):
        cloud.prepend(cloud.vm(name).out_filter, "jump", jump_chain="shared")


def shared_group(cloud: Cloud) -> None:
    cloud.group("banned")
    for name in ("db1", "shop1"):
        cloud.prepend(cloud.vm(name).out_filter, "drop", Condition(source_group="banned"))


def mac_entry_for(cloud: Cloud, port: Port, mac: str) -> None:
    """Let the network web send frames for a spare address out of a port of another network."""
    web = cloud.devices["web"]
    cloud.arp("web", SPARE_ON_WEB, mac)
    append(web.mac_table, MacEntry(web.id, mac, port.id))
    cloud.route("r-globex", "10.0.1.0/24", ACME_GATEWAY)
    cloud.prepend(cloud.devices["r-globex"].out_filter, "accept", Condition(destination=f"{WEB}/32"))
    cloud.dnat("r-globex", SHOP, 80, destination=f"{SPARE_ON_WEB}/32")


def mac_entry_for_gateway_link(cloud: Cloud) -> None:
    mac_entry_for(cloud, cloud.link("public", "r-globex"), str(cloud.link("r-globex", "public").mac))


def mac_entry_for_private_link(cloud: Cloud) -> None:
    mac_entry_for(cloud, cloud.link("shop", "r-globex"), str(cloud.link("r-globex", "shop").mac))


def mac_entry_for_edge_link(cloud: Cloud) -> None:
    mac_entry_for(cloud, cloud.link("public", "edge"), str(cloud.link("edge", "public").mac))
    cloud.route("edge", f"{SPARE_ON_WEB}/32", GLOBEX_GATEWAY)


def state_shared_between_tenants(cloud: Cloud) -> None:
    cloud.topology.port_groups.clear()
    group = cloud.topology.port_groups["both"] = PortGroup("both", stateful=True)
    group.members.fill([cloud.vm("app1").id, cloud.vm("shop1").id])


def jump_to_spare_chain(cloud: Cloud) -> None:
    cloud.prepend(cloud.devices["r-acme"].in_filter, "jump", Condition(source=f"{FAR}/32"), jump_chain=cloud.chain("spare"))


def foreign_group_without_jump(cloud: Cloud) -> None:
    """Put web1 into the security group of shop1 in Neutron only, so that its filters do not reach that group's chains."""
    web, shop = (cloud.topology.neutron.ports[cloud.vm(name).id] for name in ("web1", "shop1"))
    web.security_groups = [*web.security_groups, *shop.security_groups]


# Changes to the later snapshot


def disable_shop(cloud: Cloud) -> None:
    cloud.vm("shop1").admin_up = False


def disable_globex(cloud: Cloud) -> None:
    cloud.devices["r-globex"].admin_up = False


def drop_in_shared_chain(cloud: Cloud) -> None:
    cloud.prepend("shared", "drop")


def ban_web(cloud: Cloud) -> None:
    cloud.group("banned", WEB, WEB_FLOATING)


def disable_member(cloud: Cloud) -> None:
    cloud.topology.pool_members["private"].admin_up = False


def forget_shop_address(cloud: Cloud) -> None:
    cloud.arp("public", SHOP_FLOATING, None)


def steal_web_address(cloud: Cloud) -> None:
    cloud.arp("public", WEB_FLOATING, cloud.link("r-globex", "public").mac)


def move_shop_to_gateway(cloud: Cloud) -> None:
    cloud.vm("shop1").host_id = cloud.vm("db1").host_id


def delete_chain(cloud: Cloud) -> None:
    del cloud.topology.chains["spare"]


def rename_group_chain(cloud: Cloud) -> None:
    topology = cloud.topology
    group = topology.neutron.ports[cloud.vm("shop1").id].security_groups[0]
    next(chain for chain in topology.chains.values() if chain.name == f"OS_SG_{group}_INGRESS").name = "renamed"
    disable_shop(cloud)


type Edit = Callable[[Cloud], None]

CASES: list[tuple[Edit, Edit]] = [
    (routed_between_tenants, disable_shop),
    (route_by_floating_ip, disable_shop),
    (route_by_floating_ip, forget_shop_address),
    (route_by_source, disable_shop),
    (route_through_foreign_port, disable_shop),
    (edge_routes_to_shop, disable_shop),
    (replies_detour_through_globex, disable_globex),
    (dnat_to_shop, disable_shop),
    (dnat_to_shop, forget_shop_address),
    (dnat_by_group, disable_shop),
    (dnat_of_all_but_one_network, disable_shop),
    (dnat_twice, disable_shop),
    (dnat_after_routing, disable_shop),
    (snat_borrows_from_globex, disable_globex),
    (balancer_with_foreign_member, disable_shop),
    (balancer_with_foreign_member, disable_member),
    (shared_chain, drop_in_shared_chain),
    (shared_group, ban_web),
    (mac_entry_for_gateway_link, disable_shop),
    (mac_entry_for_private_link, disable_shop),
    (mac_entry_for_edge_link, disable_shop),
    (state_shared_between_tenants, move_shop_to_gateway),
    (jump_to_spare_chain, delete_chain),
    (as_recorded, steal_web_address),
    (foreign_group_without_jump, rename_group_chain),
]


@pytest.mark.parametrize(("wire", "change"), CASES)
def test_the_bound_misses_no_changed_connection(wire, change):
    earlier, later = Cloud(), Cloud()
    for cloud in (earlier, later):
        cloud.open_vms()
        wire(cloud)
    change(later)
    result = compared_both_ways(earlier.finished(), later.finished())
    assert result.changes
