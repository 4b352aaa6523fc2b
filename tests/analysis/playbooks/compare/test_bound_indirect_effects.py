# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The bound of a comparison holds if a change acts at a distance: on replies, through the transit, or by way of shared tables.

Each case wires both snapshots in the same way, and then changes the later one. Acme has web1, app1 and db1, and Globex has shop1.
"""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import (
    Bridge,
    Condition,
    LoadBalancer,
    MacEntry,
    NatTarget,
    NeutronPort,
    Pool,
    PoolMember,
    Port,
    Router,
    Topology,
    Vip,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.devices import HostRoute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.neutron import NeutronRoute
from msgspec.structs import replace

from tests.analysis.playbooks.compare.test_bound import compared_both_ways
from tests.analysis.playbooks.compare.test_bound_between_tenants import (
    ANYWHERE,
    FAR,
    GLOBEX_GATEWAY,
    SHOP,
    SHOP_FLOATING,
    SPARE_ON_WEB,
    SPARE_PUBLIC,
    WEB,
    WEB_FLOATING,
    Cloud,
    append,
    as_recorded,
    disable_globex,
    disable_shop,
    routed_between_tenants,
)

EDGE, APP, GUEST, SPARE_ON_SHOP = "203.0.113.1", "10.0.2.12", "203.0.113.50", "10.0.3.50"
FAR_NETWORK = "192.0.2.0/24"
UNUSED_MAC = "fa:16:3e:ff:ff:ff"


class GrowingCloud(Cloud):
    """The cloud with two tenants, and the means to add and delete ports and devices."""

    def finished(self) -> Topology:
        self.topology = self.topology.without_caches()
        self.topology.neutron = replace(self.topology.neutron)
        self.topology.link()
        return super().finished()

    def neutron_port(self, name: str) -> NeutronPort:
        return self.topology.neutron.ports[self.vm(name).id]

    def gateway_mac(self, router: str) -> str:
        return str(self.link(router, "public").mac)

    def add_port(self, device: str, address: str | None = None, **fields) -> Port:
        """Add a port to a network or, with an address in a /24, to a router."""
        port = Port(next(self._ids), "router" if address else "bridge", self.devices[device].id, tunnel_key=1, **fields)
        if address:
            port.address, port.network, port.mac = address, f"{address.rpartition('.')[0]}.0/24", self._new_mac()
        self.topology.ports[port.id] = port
        self.finished()
        return port

    def connect(self, one: Port, other: Port) -> None:
        one.peer_id, other.peer_id = other.id, one.id
        one.role = other.role = "link"
        self.finished()

    def add_router(self, name: str) -> None:
        router = Router(name, name, admin_up=True, in_filter=self.chain(f"{name}-in"), out_filter=self.chain(f"{name}-out"))
        for listing in (router.routes, router.arp_table, router.bgp_peers, router.bgp_networks):
            listing.fill([])
        self.devices[name] = self.topology.routers[name] = router

    def add_network(self, name: str) -> None:
        bridge = Bridge(name, name, admin_up=True)
        for listing in (bridge.subnets, bridge.mac_table, bridge.arp_table):
            listing.fill([])
        self.devices[name] = self.topology.bridges[name] = bridge

    def attach(self, router: str, network: str, address: str) -> Port:
        """Link a router to a network, and give it the route to that network."""
        port = self.add_port(router, address)
        self.connect(port, self.add_port(network))
        self.route(router, str(port.network), None, port)
        return port

    def add_vm(self, name: str, network: str, address: str) -> None:
        """Add a running VM without filters."""
        port = self.add_port(network, host_id=self.vm("web1").host_id, interface=f"tap-{name}", active=True)
        fields = {"name": name, "mac": self._new_mac(), "addresses": [address], "network_id": port.device_id, "device_id": name}
        self.topology.neutron.ports[port.id] = replace(self.neutron_port("web1"), id=port.id, security_groups=[], **fields)

    def add_balancer(self, router: str, vip: str, *members: str) -> None:
        """Give a router a load balancer with one VIP. The balancer and its pool have the router's name as their UUID."""
        topology = self.topology
        topology.balancers[router], topology.pools[router] = LoadBalancer(router, True), Pool(router, True, router)
        topology.vips[vip] = Vip(vip, True, router, vip, 80)
        for address in members:
            topology.pool_members[address] = PoolMember(address, True, router, address, 8080, weight=1)
        self.devices[router].balancer_id = router

    def skip_snat(self, router: str, **condition) -> None:
        self.prepend(self.devices[router].out_filter, "accept", Condition(**condition))

    def publish(self, router: str, floating: str, fixed: str) -> None:
        """Give a fixed address a floating IP."""
        self.arp("public", floating, self.gateway_mac(router))
        self.dnat(router, fixed, destination=f"{floating}/32")
        self.snat(router, floating, source=f"{fixed}/32")

    def _new_mac(self) -> str:
        return f"fa:16:3e:00:00:{len(self.topology.ports):02x}"


# Wiring that both snapshots share


def guest_on_public(cloud: GrowingCloud) -> None:
    cloud.add_vm("guest", "public", GUEST)


def guest_routes_through_globex(cloud: GrowingCloud) -> None:
    """Let a VM on the external network send its requests and replies for a network outside the cloud to Globex's router."""
    guest_on_public(cloud)
    [subnet] = cloud.devices["public"].subnets.known
    subnet.enabled, subnet.routes = True, [HostRoute(FAR_NETWORK, GLOBEX_GATEWAY)]
    cloud.skip_snat("r-globex", destination=FAR_NETWORK)


def guest_replies_from_beyond_a_nested_subnet(cloud: GrowingCloud) -> None:
    """Let DHCP know only the lower half of the external subnet. From the upper half, Neutron's host route leads through Globex."""
    guest_on_public(cloud)
    cloud.neutron_port("guest").address_pairs = ["203.0.113.200"]
    [subnet] = cloud.devices["public"].subnets.known
    subnet.enabled, subnet.network = True, "203.0.113.0/25"
    [whole] = cloud.topology.neutron.subnets_by_network[cloud.devices["public"].id]
    whole.routes = [NeutronRoute(FAR_NETWORK, GLOBEX_GATEWAY)]
    cloud.skip_snat("r-globex", destination=FAR_NETWORK)


def guest_holds_spare_address(cloud: GrowingCloud) -> None:
    guest_on_public(cloud)
    cloud.neutron_port("guest").address_pairs = ["203.0.113.64/26"]


def outside_replies_through_globex(cloud: GrowingCloud) -> None:
    """Let Acme send what it has for one network outside the cloud through Globex's router, which includes the replies."""
    cloud.route("r-acme", FAR_NETWORK, GLOBEX_GATEWAY)
    cloud.skip_snat("r-globex", destination=FAR_NETWORK)


def replies_are_translated_towards_globex(cloud: GrowingCloud) -> None:
    """Let the edge router translate the replies to web1 to an address of Globex, whose router translates them back."""
    cloud.arp("public", SPARE_PUBLIC, cloud.gateway_mac("r-globex"))
    cloud.dnat("edge", SPARE_PUBLIC, destination=f"{WEB_FLOATING}/32")
    cloud.dnat("r-globex", WEB_FLOATING, destination=f"{SPARE_PUBLIC}/32")
    cloud.skip_snat("r-globex", destination=f"{WEB_FLOATING}/32")


def equal_routes_through_globex(cloud: GrowingCloud) -> None:
    outside_replies_through_globex(cloud)
    cloud.route("r-acme", FAR_NETWORK, EDGE)


def snat_to_spare_address(cloud: GrowingCloud) -> None:
    cloud.arp("public", SPARE_PUBLIC, cloud.gateway_mac("r-acme"))
    targets, router = [NatTarget(SPARE_PUBLIC, SPARE_PUBLIC, 1024, 65535)], cloud.devices["r-acme"]
    condition = Condition(source=f"{APP}/32", out_ports=[cloud.link("r-acme", "public").id])
    cloud.prepend(router.out_filter, "snat", condition, nat_targets=targets, action="accept")
    cloud.prepend(router.in_filter, "rev_snat", Condition(destination=f"{SPARE_PUBLIC}/32"), action="accept")


def dnat_in_a_port_filter(cloud: GrowingCloud) -> None:
    port, targets = cloud.vm("app1"), [NatTarget(SHOP_FLOATING, SHOP_FLOATING, 80, 80)]
    cloud.prepend(port.in_filter, "dnat", Condition(destination=f"{FAR}/32"), nat_targets=targets, action="continue")
    cloud.prepend(port.out_filter, "rev_dnat", action="continue")


def balancer_on_the_edge(cloud: GrowingCloud) -> None:
    cloud.add_balancer("edge", SPARE_PUBLIC, SHOP_FLOATING, WEB_FLOATING)


def balancer_behind_balancer(cloud: GrowingCloud) -> None:
    cloud.arp("public", SPARE_PUBLIC, cloud.gateway_mac("r-globex"))
    cloud.add_balancer("r-globex", SPARE_PUBLIC, SHOP)
    cloud.add_balancer("r-acme", FAR, SPARE_PUBLIC)
    cloud.topology.pool_members[SPARE_PUBLIC].port = 80
    routed_between_tenants(cloud)
    cloud.route("r-globex", "10.0.2.0/24", cloud.link("r-acme", "public").address)


def balancer_with_too_many_members(cloud: GrowingCloud) -> None:
    cloud.add_balancer("r-acme", FAR, *(f"10.9.{number // 256}.{number % 256}" for number in range(1025)))


def shared_network(cloud: GrowingCloud) -> None:
    cloud.attach("r-acme", "shop", "10.0.3.2")
    cloud.route("r-globex", "10.0.0.0/22", "10.0.3.2", cloud.link("r-globex", "shop"))


def network_on_the_edge(cloud: GrowingCloud) -> None:
    cloud.add_network("direct")
    cloud.attach("edge", "direct", "192.0.2.1")
    cloud.add_vm("direct1", "direct", FAR)


def second_edge_router(cloud: GrowingCloud) -> None:
    """Add an edge router that is linked straight to Globex's router."""
    cloud.add_router("edge2")
    uplink = cloud.add_port("edge2", "198.18.0.2", host_id=cloud.vm("db1").host_id, interface="eth9", active=True, role="uplink")
    down, up = cloud.add_port("edge2", "198.18.1.1"), cloud.add_port("r-globex", "198.18.1.2")
    cloud.connect(down, up)
    cloud.route("edge2", ANYWHERE, "198.18.0.1", uplink)
    cloud.route("edge2", "10.0.3.0/24", None, down)
    cloud.route("r-globex", FAR_NETWORK, None, up)
    cloud.skip_snat("r-globex", out_ports=[up.id])


def third_tenant_relays(cloud: GrowingCloud) -> None:
    """Let Acme reach Globex's private network by way of a third router, which translates the source."""
    cloud.add_router("r-relay")
    cloud.attach("r-relay", "public", SPARE_PUBLIC)
    cloud.route("r-acme", "10.0.3.0/24", SPARE_PUBLIC)
    cloud.route("r-relay", "10.0.3.0/24", GLOBEX_GATEWAY)
    cloud.skip_snat("r-globex", source=f"{SHOP}/32")


def remote_group_across_tenants(cloud: GrowingCloud) -> None:
    chain = cloud.vm("web1").out_filter
    cloud.prepend(chain, "drop", Condition(source="203.0.113.0/24", ether_type=0x800, forward_flow=True))
    cloud.prepend(chain, "accept", Condition(source_group=cloud.group("partners", SHOP_FLOATING)))


def ipv6_group_across_tenants(cloud: GrowingCloud) -> None:
    cloud.group("partners")
    for number, name in enumerate(("web1", "shop1"), 1):
        cloud.neutron_port(name).addresses = [*cloud.neutron_port(name).addresses, f"2001:db8:{number}::11"]
        cloud.prepend(cloud.vm(name).out_filter, "drop", Condition(ether_type=0x86DD, source_group="partners"))


def failover_pair(cloud: GrowingCloud) -> None:
    """Let shop1 and shop2 share an address that has a floating IP."""
    cloud.add_vm("shop2", "shop", "10.0.3.12")
    cloud.vm("shop1").in_filter = None
    for name in ("shop1", "shop2"):
        cloud.neutron_port(name).address_pairs = [SPARE_ON_SHOP]
    cloud.publish("r-globex", SPARE_PUBLIC, SPARE_ON_SHOP)


def virtual_mac_on_shop(cloud: GrowingCloud) -> None:
    """Let shop1 serve a floating IP under a MAC address that no Neutron port has."""
    cloud.neutron_port("shop1").port_security, cloud.vm("shop1").in_filter = False, None
    cloud.arp("shop", SPARE_ON_SHOP, UNUSED_MAC)
    append(cloud.devices["shop"].mac_table, MacEntry(cloud.devices["shop"].id, UNUSED_MAC, cloud.vm("shop1").id))
    cloud.publish("r-globex", SPARE_PUBLIC, SPARE_ON_SHOP)


def shop_is_inactive(cloud: GrowingCloud) -> None:
    cloud.vm("shop1").active = False


def without_neutron(cloud: GrowingCloud) -> None:
    """Forget Neutron's ports, so that the VMs' addresses come from the bridges' tables and no network is external."""
    for name in ("web1", "app1", "db1", "shop1"):
        port = cloud.vm(name)
        port.device.mac_table.fill([entry for entry in port.device.mac_table.known if entry.port_id != port.id])
        append(port.device.mac_table, MacEntry(port.device_id, str(cloud.neutron_port(name).mac), port.id))
    cloud.topology.neutron.ports.clear()
    cloud.devices["edge"].out_filter = None  # its SNAT would borrow an address of the island, which rules out a bound


def web_is_bridged_to_public(cloud: GrowingCloud) -> None:
    """Link the network web to the external network, and let web1 use Globex's router as its next hop for a network outside the cloud."""
    web, link = cloud.devices["web"], cloud.add_port("web")
    cloud.connect(link, cloud.add_port("public"))
    append(web.mac_table, MacEntry(web.id, cloud.gateway_mac("r-globex"), link.id))
    _route_web_to_globex(cloud)


def mac_entry_leads_onto_public(cloud: GrowingCloud) -> None:
    """Let the network web send the frames for Globex's router out of the gateway port of Acme's router."""
    web = cloud.devices["web"]
    append(web.mac_table, MacEntry(web.id, cloud.gateway_mac("r-globex"), cloud.link("r-acme", "public").id))
    _route_web_to_globex(cloud)


def _route_web_to_globex(cloud: GrowingCloud) -> None:
    cloud.arp("web", SPARE_ON_WEB, cloud.gateway_mac("r-globex"))
    cloud.devices["web"].subnets.known[0].routes = [HostRoute(FAR_NETWORK, SPARE_ON_WEB)]
    cloud.route("r-globex", "10.0.1.0/24", cloud.link("r-acme", "public").address)
    cloud.skip_snat("r-globex", destination=f"{WEB}/32")
    cloud.skip_snat("r-acme", source=FAR_NETWORK)


def stale_mac_entry_on_public(cloud: GrowingCloud) -> None:
    public = cloud.devices["public"]
    append(public.mac_table, MacEntry(public.id, UNUSED_MAC, "deleted-port"))


# Changes to the later snapshot


def globex_drops_return_traffic(cloud: GrowingCloud) -> None:
    cloud.prepend(cloud.devices["r-globex"].in_filter, "drop", Condition(return_flow=True))


def globex_drops_transit_traffic(cloud: GrowingCloud) -> None:
    gateway = [cloud.link("r-globex", "public").id]
    cloud.prepend(cloud.devices["r-globex"].out_filter, "drop", Condition(in_ports=gateway, out_ports=gateway))


def globex_loses_default_route(cloud: GrowingCloud) -> None:
    routes = cloud.devices["r-globex"].routes
    routes.fill([route for route in routes.known if route.destination != ANYWHERE])


def globex_takes_spare_address(cloud: GrowingCloud) -> None:
    """Give Globex a new floating IP, which is in the range of the guest's address pair."""
    cloud.publish("r-globex", SPARE_PUBLIC, SHOP)


def forget_spare_address(cloud: GrowingCloud) -> None:
    cloud.arp("public", SPARE_PUBLIC, None)


def spare_address_gets_unused_mac(cloud: GrowingCloud) -> None:
    cloud.arp("public", SPARE_PUBLIC, UNUSED_MAC)


def shop_member_fails(cloud: GrowingCloud) -> None:
    cloud.topology.pool_members[SHOP].status = "inactive"


def disable_shop_network(cloud: GrowingCloud) -> None:
    cloud.devices["shop"].admin_up = False


def close_direct_vm(cloud: GrowingCloud) -> None:
    cloud.vm("direct1").out_filter = cloud.chain("closed")
    cloud.prepend("closed", "drop", Condition(protocol=6))


def relay_loses_its_routes(cloud: GrowingCloud) -> None:
    cloud.devices["r-relay"].routes.fill([])


def empty_the_remote_group(cloud: GrowingCloud) -> None:
    cloud.group("partners")


def add_ipv6_partner(cloud: GrowingCloud) -> None:
    cloud.group("partners", "2001:db8:9::9")


def shop_starts(cloud: GrowingCloud) -> None:
    cloud.vm("shop1").active = True


def list_shop_last(cloud: GrowingCloud) -> None:
    """Change no object, but the order in which the ports are listed."""
    port = cloud.vm("shop1")
    cloud.topology.ports[port.id] = cloud.topology.ports.pop(port.id)


def acme_takes_the_virtual_mac(cloud: GrowingCloud) -> None:
    cloud.add_vm("web2", "web", "10.0.1.12")
    cloud.neutron_port("web2").mac = UNUSED_MAC


def delete_link_to_shop(cloud: GrowingCloud) -> None:
    port, routes = cloud.link("r-globex", "shop"), cloud.devices["r-globex"].routes
    routes.fill([route for route in routes.known if route.port_id != port.id])
    del cloud.topology.ports[port.id], cloud.topology.ports[port.peer_id], cloud.topology.neutron.ports[port.peer_id]


def add_router_between_tenants(cloud: GrowingCloud) -> None:
    cloud.add_router("r-peering")
    for router, network, prefix, far_prefix in (("r-acme", "web", "10.0.1", "10.0.3"), ("r-globex", "shop", "10.0.3", "10.0.1")):
        cloud.attach("r-peering", network, f"{prefix}.2")
        cloud.route(router, f"{far_prefix}.0/24", f"{prefix}.2", cloud.link(router, network))


def shop_gets_another_gateway(cloud: GrowingCloud) -> None:
    cloud.devices["shop"].subnets.known[0].gateway = SPARE_ON_SHOP


def shop_resolves_to_unused_mac(cloud: GrowingCloud) -> None:
    cloud.arp("shop", SHOP, UNUSED_MAC)


type Edit = Callable[[GrowingCloud], None]

CASES: list[tuple[Edit, Edit]] = [
    # Replies and NAT state
    (outside_replies_through_globex, globex_drops_transit_traffic),
    (replies_are_translated_towards_globex, globex_drops_transit_traffic),
    (equal_routes_through_globex, globex_loses_default_route),
    (snat_to_spare_address, forget_spare_address),
    (dnat_in_a_port_filter, globex_drops_return_traffic),
    # A VM on the external network
    (guest_on_public, shop_gets_another_gateway),
    (guest_routes_through_globex, globex_drops_transit_traffic),
    (guest_replies_from_beyond_a_nested_subnet, globex_drops_transit_traffic),
    (guest_holds_spare_address, globex_takes_spare_address),
    # Load balancers
    (balancer_on_the_edge, disable_shop_network),
    (balancer_behind_balancer, shop_member_fails),
    (balancer_with_too_many_members, disable_shop),
    # Other shapes of the cloud
    (shared_network, disable_globex),
    (network_on_the_edge, close_direct_vm),
    (second_edge_router, disable_shop_network),
    (third_tenant_relays, relay_loses_its_routes),
    (third_tenant_relays, delete_link_to_shop),
    (as_recorded, add_router_between_tenants),
    (without_neutron, shop_resolves_to_unused_mac),
    (without_neutron, globex_drops_return_traffic),
    # Groups, address pairs and the state of ports
    (remote_group_across_tenants, empty_the_remote_group),
    (ipv6_group_across_tenants, add_ipv6_partner),
    (failover_pair, shop_is_inactive),
    (virtual_mac_on_shop, acme_takes_the_virtual_mac),
    (shop_is_inactive, shop_starts),
    # Frames and tables of the external network
    (web_is_bridged_to_public, globex_loses_default_route),
    (mac_entry_leads_onto_public, globex_loses_default_route),
    (stale_mac_entry_on_public, spare_address_gets_unused_mac),
]


@pytest.mark.parametrize(("wire", "change"), CASES)
def test_the_bound_misses_no_indirect_effect(wire, change):
    earlier, later = GrowingCloud(), GrowingCloud()
    for cloud in (earlier, later):
        cloud.open_vms()
        wire(cloud)
    change(later)
    result = compared_both_ways(earlier.finished(), later.finished())
    assert result.changes


def test_what_a_vm_sends_to_an_address_of_its_own_is_not_compared():
    earlier, later = GrowingCloud(), GrowingCloud()
    for cloud in (earlier, later):
        cloud.open_vms()
        cloud.neutron_port("shop1").address_pairs = [SPARE_ON_SHOP]
        cloud.arp("shop", SPARE_ON_SHOP, UNUSED_MAC)
    acme_takes_the_virtual_mac(later)
    assert compared_both_ways(earlier.finished(), later.finished()).contradicted == []


def test_the_order_in_which_a_failover_pair_is_listed_is_no_change():
    earlier, later = GrowingCloud(), GrowingCloud()
    for cloud in (earlier, later):
        cloud.open_vms()
        failover_pair(cloud)
    list_shop_last(later)
    assert compared_both_ways(earlier.finished(), later.finished()).changes == []
