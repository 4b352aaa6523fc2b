# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the engine's work grows linearly with the number of VMs in each common cloud layout. Steps are counted, not timed."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.running_vms import RunningVms
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import Disposition, Engine, header_space
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic.leg import Leg

from tests.support.clouds.small_cloud import BACK_GATEWAY, nat
from tests.support.clouds.small_neutron_cloud import NeutronCloud


def add_vm(cloud, name, bridge, address):
    mac = f"fa:16:3e:01:00:{len(cloud.neutron_ports):02x}"
    cloud.add_port(name, bridge, host_id="compute1", interface=f"tap-{name}", active=True)
    cloud.table_entries += [{"bridge": bridge, "mac": mac, "port": name}, {"bridge": bridge, "mac": mac, "address": address}]
    cloud.add_neutron_port(name, address, mac=mac)


def add_tenant(cloud, number, subnet):
    """Add a router with one network and one VM, and return the router's name."""
    router = f"r{number}"
    cloud.add_router(router)
    cloud.add_bridge(f"net{number}")
    cloud.add_router_port(f"{router}-inner", router, f"{subnet}.1", bridge=f"net{number}")
    add_vm(cloud, f"vm{number}", f"net{number}", f"{subnet}.5")
    return router


def translate(cloud, router, fixed_by_public):
    """Give a router static NAT between these public and fixed addresses."""
    cloud.filter_in(router, *(nat("dnat", fixed, destination=f"{public}/32") for public, fixed in fixed_by_public.items()))
    cloud.filter_out(router, *(nat("snat", public, source=f"{fixed}/32") for public, fixed in fixed_by_public.items()))


def attach(cloud, router, address):
    """Connect a router to network back, which serves as the external network."""
    cloud.add_router_port(f"{router}-outer", router, address, bridge="back")
    cloud.add_route("0.0.0.0/0", router=router, port=f"{router}-outer", gateway=BACK_GATEWAY)


def external_network(cloud, size):
    """Add tenants whose routers share an external network and have a floating IP each."""
    for number in range(size):
        router = add_tenant(cloud, number, "192.168.0")
        attach(cloud, router, f"10.0.2.{100 + number}")
        translate(cloud, router, {f"10.0.2.{100 + number}": "192.168.0.5"})


def provider_router(cloud, size):
    """Add tenants whose routers are linked directly to the provider's router, as before MidoNet 5.0."""
    for number in range(size):
        router = add_tenant(cloud, number, "192.168.0")
        cloud.add_router_port(f"{router}-outer", router, "169.254.255.2")
        cloud.add_port(f"to-{router}", "r", mac=f"ac:ca:ba:01:00:{number:02x}", address="169.254.255.1", network="169.254.255.0/30")
        cloud.link(f"{router}-outer", f"to-{router}")
        cloud.add_route("0.0.0.0/0", router=router, port=f"{router}-outer")
        cloud.add_route(f"198.18.0.{number}/32", port=f"to-{router}")
        translate(cloud, router, {f"198.18.0.{number}": "192.168.0.5"})


def routed_tenants(cloud, size):
    """Add tenants without NAT, to whose subnets the edge router has routes."""
    for number in range(size):
        attach(cloud, add_tenant(cloud, number, f"192.168.{number}"), f"10.0.2.{100 + number}")
        cloud.add_route(f"192.168.{number}.0/24", port="r-back", gateway=f"10.0.2.{100 + number}")


def one_large_tenant(cloud, size):
    """Add one tenant with many VMs, each with a floating IP."""
    router = add_tenant(cloud, 0, "192.168.0")
    attach(cloud, router, "10.0.2.100")
    for number in range(1, size):
        add_vm(cloud, f"vm{number}", "net0", f"192.168.0.{5 + number}")
    translate(cloud, router, {f"10.0.2.{101 + number}": f"192.168.0.{5 + number}" for number in range(size)})


def engine_steps(layout, size):
    """Build a cloud with this many more VMs, compute what each of them reaches, and return the number of steps that it took."""
    cloud = NeutronCloud()
    layout(cloud, size)
    topology = cloud.topology()
    with header_space(topology) as space, mock.patch.object(Leg, "attempt", autospec=True, side_effect=Leg.attempt) as attempt:
        engine = Engine(topology, space)
        reaches = {vm.name: engine.reach(vm) for vm in RunningVms(topology).running}
        engine.reach_from_outside("r")
        assert reaches["vm0"].at(Disposition.ANSWERED, f"vm{size - 1}")
    return attempt.call_count


@pytest.mark.parametrize("layout", [external_network, provider_router, routed_tenants, one_large_tenant])
def test_twice_the_vms_take_twice_the_steps(layout):
    assert engine_steps(layout, size=24) <= 2.05 * engine_steps(layout, size=12)
