# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test resolving VMs by name and UUID, in a recorded cloud whose ports are assigned to made-up VMs."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.observe.attachment import Attachment
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.pairs import choose_pair
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    resolve_endpoint,
    resolve_vm,
    with_missing_ports,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import NeutronPort, Owner
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud

SHOP_UUID, OTHER_UUID = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
SHOP = Owner(server=SHOP_UUID, server_name="Shop-1", project="p1", project_name="acme")
FLOATING_IP_OF_WEB1, IP_OF_WEB1, IP_OF_DB1 = "203.0.113.21", "10.0.1.11", "10.0.2.11"


def rivals_vm(name: str) -> Owner:
    return Owner(server=OTHER_UUID, server_name=name, project="p2", project_name="rival")


def cloud(**vms_by_port: Owner):
    """Return a fresh copy of the recorded topology in which these ports belong to these VMs."""
    topology = recorded_cloud.parse(recorded_cloud.listings())
    for port, vm in vms_by_port.items():
        topology.ports[resolve_endpoint(topology, port)["port"]].server = vm.server
    topology.directory.add(vms_by_port.values())
    return topology


def ports_of(topology, asked: str) -> list[str]:
    """Return the names of the ports that a VM's name or UUID resolves to."""
    return [endpoint["names"][0] for endpoint in resolve_vm(topology, asked)]


def shown_name(topology, port: str, address: str = "") -> str:
    """Return the name that reports give to a port, if need be for one of its addresses."""
    return names.port(topology, resolve_endpoint(topology, port)["port"], address).name


# ---- finding a VM


@pytest.mark.parametrize("asked", [SHOP_UUID, "shop-1", "ACME/shop-1", "p1/shop-1"])
def test_a_vm_stands_for_all_its_ports_unless_an_address_selects_one(asked):
    topology = cloud(web1=SHOP, db1=SHOP)
    assert ports_of(topology, asked) == ["web1", "db1"]
    assert ports_of(topology, f"{IP_OF_DB1}@{asked}") == ["db1"]


def test_a_second_port_that_only_neutron_has_is_a_trouble_of_the_vm():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[OTHER_UUID] = NeutronPort(id=OTHER_UUID, device_id=SHOP_UUID)
    [port] = with_missing_ports(topology, resolve_vm(topology, "shop-1"))
    assert OTHER_UUID in port["troubles"][-1]


def test_an_ambiguous_name_lists_projects_and_uuids():
    topology = cloud(web1=SHOP, app1=rivals_vm("shop-1"))
    with pytest.raises(EndpointNotFound, match=f"matches 2 VMs.*acme/Shop-1 is {SHOP_UUID}.*rival/shop-1 is {OTHER_UUID}"):
        resolve_vm(topology, "shop-1")


@pytest.mark.parametrize("identifier", [SHOP_UUID, IP_OF_DB1, FLOATING_IP_OF_WEB1, "acme/shop-1", "8.8.8.8", "external"])
def test_a_tenant_cannot_capture_an_identifier_by_naming_a_vm_and_its_port_after_it(identifier):
    topology = cloud(web1=SHOP, app1=rivals_vm(identifier))
    impostor = resolve_endpoint(topology, f"rival/{identifier}")
    topology.neutron.ports[impostor["port"]].name = identifier
    assert impostor["server"] == OTHER_UUID
    assert resolve_endpoint(topology, identifier)["server"] != OTHER_UUID


@pytest.mark.parametrize(("asked", "error"), [("shop-1", "has no port in MidoNet"), ("shop-2", "give the VM's UUID")])
def test_a_vm_without_a_port_is_distinguished_from_an_unknown_one(asked, error):
    """Nova knows shop-1, but nothing knows shop-2."""
    topology = cloud()
    topology.directory.add([SHOP])
    with pytest.raises(EndpointNotFound, match=error):
        resolve_vm(topology, asked)


@pytest.mark.parametrize(("source", "chosen"), [("app2", "app1"), ("web2", "db1"), ("external", "app1")])
def test_a_trace_to_a_vm_with_two_ports_takes_the_nearest_and_notes_both(source, chosen):
    """The port app1 is on app2's network, and db1 behind web2's router. Both have a floating IP, so from outside it is a tie."""
    topology = cloud(db1=SHOP, app1=SHOP)
    both_ports = resolve_vm(topology, SHOP_UUID)
    pair = choose_pair(topology, resolve_vm(topology, source), both_ports)
    assert pair.destination["names"][0] == chosen
    [note] = pair.notes
    assert all(endpoint["port"] in note for endpoint in both_ports)


def test_a_waiver_may_use_any_name_of_a_vm():
    topology = cloud(web1=SHOP)
    spellings = names.spellings(topology, resolve_endpoint(topology, "web1")["port"])
    assert {"web1", SHOP_UUID, "acme/Shop-1"} <= set(spellings)


# ---- naming a VM


def test_a_hostile_name_is_escaped_quoted_and_cut_and_stays_out_of_the_subjects_of_findings():
    """A name is cut to 64 characters: here the 10 hostile ones, 53 times x, and the ellipsis."""
    topology = cloud(web1=replace(SHOP, server_name='a" `id`\n\x1b\u202e' + "x" * 200))
    port = names.port(topology, resolve_endpoint(topology, SHOP_UUID)["port"])
    assert port.name == r'acme/"a\" \x60id\x60\n\x1b\u202e' + "x" * 53 + f'…" at {IP_OF_WEB1}'
    assert names.with_stable_name(topology, port).name == "web1"


@pytest.mark.parametrize(
    ("other_vm", "expected"),
    [
        pytest.param(rivals_vm("Shop-1"), "acme/Shop-1", id="namesake in another project"),
        pytest.param(replace(SHOP, server=OTHER_UUID), f"acme/Shop-1 at {IP_OF_WEB1}", id="namesake"),
        pytest.param(replace(SHOP, server=OTHER_UUID, project="p2"), f"acme/Shop-1 at {IP_OF_WEB1}", id="namesake in another domain"),
        pytest.param(SHOP, f"acme/Shop-1 at {IP_OF_WEB1}", id="second port"),
    ],
)
def test_the_address_is_added_only_to_an_ambiguous_name_or_on_request(other_vm, expected):
    topology = cloud(web1=SHOP, db1=other_vm)
    assert shown_name(topology, "web1") == expected
    assert resolve_endpoint(topology, "web1")["label"] == expected
    assert shown_name(topology, "web1", FLOATING_IP_OF_WEB1) == f"acme/Shop-1 at {FLOATING_IP_OF_WEB1}"


def test_namesakes_with_one_address_are_told_apart_by_their_ports():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[OTHER_UUID] = NeutronPort(id=OTHER_UUID, device_id=OTHER_UUID, addresses=[IP_OF_WEB1])
    assert shown_name(topology, "web1") == "acme/Shop-1"
    topology.directory.add([replace(SHOP, server=OTHER_UUID)])  # the other port's VM now has the same name
    assert names.port(topology, OTHER_UUID).name == "acme/Shop-1 on port 22222222"


def test_a_nameless_port_of_an_unknown_vm_is_shown_by_its_address():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[OTHER_UUID] = NeutronPort(id=OTHER_UUID, device_id=OTHER_UUID, project="p1", addresses=["10.0.1.9"])
    assert names.port(topology, OTHER_UUID).name == f"10.0.1.9 of VM {OTHER_UUID} in project acme"


def test_a_port_that_is_named_like_a_vm_is_quoted_except_in_the_subjects_of_findings():
    topology = cloud(web1=SHOP)
    topology.neutron.ports[OTHER_UUID] = NeutronPort(
        id=OTHER_UUID, name="acme/Shop-1", device_id=OTHER_UUID, project="p1", addresses=["10.0.1.9"]
    )
    port = names.port(topology, OTHER_UUID)
    assert port.name == '"acme/Shop-1"'
    assert names.with_stable_name(topology, port).name == "acme/Shop-1"


@pytest.mark.parametrize("name", ["db at 10.0.0.1", "a/b", "a;", "a,b", "(a", "a.", "a\u3164b"])
def test_a_name_that_could_be_misread_is_quoted(name):
    assert names.vm(replace(SHOP, server_name=name)) == f'acme/"{name}"'


@pytest.mark.parametrize(("asked", "name"), [(SHOP_UUID, "acme/Shop-1"), (FLOATING_IP_OF_WEB1, FLOATING_IP_OF_WEB1), ("db1", "db1")])
def test_a_trace_uses_the_vms_name_if_it_has_one_and_was_not_asked_for_by_its_floating_ip(asked, name):
    endpoint = resolve_endpoint(cloud(web1=SHOP), asked)
    assert Attachment(endpoint, host="", facts=None, tunnel_addresses=frozenset()).name == name
