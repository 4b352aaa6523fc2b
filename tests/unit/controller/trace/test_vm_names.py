# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test resolving VMs by name and UUID, in a recorded cloud whose ports are assigned to made-up VMs."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import NeutronPort, Owner
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.pairs import choose_pair
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
    resolve_vm,
    with_missing_ports,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.observe.attachment import Attachment
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud

ONE, TWO = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
SHOP = Owner(ONE, "Shop-1", "p1", "acme")


def cloud(**owners_by_port: Owner):
    topology = recorded_cloud.topology_of(recorded_cloud.listings("healthy"))
    for name, owner in owners_by_port.items():
        topology.ports[resolve_endpoint(topology, name)["port"]].server = owner.server
    topology.directory.add(owners_by_port.values())
    return topology


def ports(topology, asked: str) -> list[str]:
    return [end["names"][0] for end in resolve_vm(topology, asked)]


@pytest.mark.parametrize("asked", [ONE, "shop-1", "ACME/shop-1", "p1/shop-1"])
def test_a_vm_stands_for_all_its_ports(asked):
    topology = cloud(web1=SHOP, db1=SHOP)
    assert ports(topology, asked) == ["web1", "db1"]
    assert ports(topology, f"10.0.2.11@{asked}") == ["db1"]


def test_a_port_that_only_neutron_has_is_not_passed_over():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[TWO] = NeutronPort(id=TWO, device_id=ONE)
    [port] = with_missing_ports(topology, resolve_vm(topology, "shop-1"))
    assert TWO in port["troubles"][-1]


def test_an_ambiguous_name_lists_projects_and_uuids():
    topology = cloud(web1=SHOP, app1=Owner(TWO, "shop-1", "p2", "rival"))
    with pytest.raises(EndpointNotFound, match=f"matches 2 VMs.*acme/Shop-1 is {ONE}.*rival/shop-1 is {TWO}"):
        ports(topology, "shop-1")


@pytest.mark.sweep
@pytest.mark.parametrize("name", [ONE, "10.0.2.11", "203.0.113.21", "acme/shop-1", "8.8.8.8", "external"])
def test_no_name_takes_the_place_of_an_identifier(name):
    topology = cloud(web1=SHOP, app1=Owner(TWO, name, "p2", "rival"))
    posing = resolve_endpoint(topology, f"rival/{name}")
    topology.neutron.ports[posing["port"]].name = name
    assert posing["server"] == TWO != resolve_endpoint(topology, name)["server"]


def test_a_vm_without_a_port_is_distinguished_from_an_unknown_one():
    topology = cloud()
    topology.directory.add([SHOP])
    for asked, reason in (("shop-1", "has no port in MidoNet"), ("shop-2", "give the VM's UUID")):
        with pytest.raises(EndpointNotFound, match=reason):
            ports(topology, asked)


@pytest.mark.parametrize(("other", "chosen"), [("app2", "app1"), ("web2", "db1"), ("external", "app1")])
def test_a_trace_takes_the_nearest_port_and_names_the_other(other, chosen):
    topology = cloud(db1=SHOP, app1=SHOP)
    both = resolve_vm(topology, ONE)
    pair = choose_pair(topology, resolve_vm(topology, other), both)
    [note] = pair.notes
    assert pair.destination["names"][0] == chosen
    assert all(end["port"] in note for end in both)


def test_a_hostile_name_stays_in_its_quotes_and_out_of_subjects():
    topology = cloud(web1=replace(SHOP, server_name='a" `id`\n\x1b\u202e' + "x" * 200))
    port = names.port(topology, resolve_endpoint(topology, ONE)["port"])
    assert port.name == r'acme/"a\" \x60id\x60\n\x1b\u202e' + "x" * 53 + '…" at 10.0.1.11'
    assert names.with_stable_name(topology, port).name == "web1"


def name_of(topology, asked: str, address: str = "") -> str:
    return names.port(topology, resolve_endpoint(topology, asked)["port"], address).name


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        pytest.param(Owner(TWO, "Shop-1", "p2", "rival"), "acme/Shop-1", id="namesake in another project"),
        pytest.param(replace(SHOP, server=TWO), "acme/Shop-1 at 10.0.1.11", id="namesake"),
        pytest.param(replace(SHOP, server=TWO, project="p2"), "acme/Shop-1 at 10.0.1.11", id="namesake in another domain"),
        pytest.param(SHOP, "acme/Shop-1 at 10.0.1.11", id="second port"),
    ],
)
def test_the_address_is_added_only_to_an_ambiguous_name(other, expected):
    topology = cloud(web1=SHOP, db1=other)
    assert name_of(topology, "web1") == resolve_endpoint(topology, "web1")["label"] == expected
    assert name_of(topology, "web1", "203.0.113.21") == "acme/Shop-1 at 203.0.113.21"


def test_namesakes_with_one_address_are_told_apart_by_their_ports():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[TWO] = NeutronPort(id=TWO, device_id=TWO, addresses=["10.0.1.11"])
    assert name_of(topology, "web1") == "acme/Shop-1"
    topology.directory.add([replace(SHOP, server=TWO)])
    assert names.port(topology, TWO).name == "acme/Shop-1 on port 22222222"


def test_a_port_of_an_unknown_vm_keeps_its_address_and_cannot_pose_as_a_vm():
    topology = cloud(web1=SHOP)
    port = topology.neutron.ports[TWO] = NeutronPort(id=TWO, device_id=TWO, project="p1", addresses=["10.0.1.9"])
    assert names.port(topology, TWO).name == f"10.0.1.9 of VM {TWO} in project acme"
    port.name = "acme/Shop-1"
    assert names.port(topology, TWO).name == '"acme/Shop-1"'
    assert names.with_stable_name(topology, names.port(topology, TWO)).name == port.name


@pytest.mark.parametrize("name", ["db at 10.0.0.1", "a/b", "a;", "a,b", "(a", "a.", "a\u3164b"])
def test_a_name_that_could_be_misread_is_quoted(name):
    assert names.vm(replace(SHOP, server_name=name)) == f'acme/"{name}"'


@pytest.mark.parametrize(("asked", "name"), [(ONE, "acme/Shop-1"), ("203.0.113.21", "203.0.113.21"), ("db1", "db1")])
def test_a_trace_names_the_vm_unless_it_is_about_one_of_its_addresses(asked, name):
    assert Attachment(resolve_endpoint(cloud(web1=SHOP), asked), "", None, frozenset()).name == name


def test_a_waiver_may_use_any_name_of_a_vm():
    topology = cloud(web1=SHOP)
    assert {"web1", ONE, "acme/Shop-1"} <= set(names.spellings(topology, resolve_endpoint(topology, ONE)["port"]))
