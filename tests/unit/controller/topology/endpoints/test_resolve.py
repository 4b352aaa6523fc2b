# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test resolving a VM by any of its identifiers, and the problems of its port that come with it."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import (
    EndpointNotFound,
    inventory_names,
)

from tests.support.clouds.topology_sketch import built
from tests.support.traces.layout import IP_A, IP_B, IP_C1, MAC_B
from tests.support.traces.two_vms import PORT_A, PORT_B, TwoVms


@pytest.fixture
def cloud() -> TwoVms:
    return TwoVms()


@pytest.mark.parametrize("asked", [IP_B, PORT_B, MAC_B.upper(), "tap-c2", "vm-c2"])
def test_a_vm_is_found_by_its_address_port_mac_tap_and_dhcp_name(cloud: TwoVms, asked: str) -> None:
    vm = cloud.endpoint(asked)
    assert (vm["port"], vm["host"], vm["network_name"]) == (PORT_B, "c2.example.org", "blue")


def test_a_vms_host_is_found_in_the_inventory_by_its_short_name(cloud: TwoVms) -> None:
    """MidoNet calls the VM's host c2.example.org, and the inventory calls it c2.

    Each inventory name comes with the address that Ansible connects to, or None. No MidoNet host has 192.0.2.7, so only the name can match.
    """
    names = inventory_names(built(cloud.sketch), {"c1": None, "c2": "192.0.2.7"})
    assert names[cloud.endpoint(IP_B)["host_id"]] == "c2"


@pytest.mark.parametrize(
    ("asked", "error"), [("10.0.0.9", "no VM has the address 10.0.0.9 in 10.0.0.0/24"), ("vm-9", "no virtual port has vm-9")]
)
def test_an_unused_address_of_the_cloud_or_an_unknown_name_is_refused(cloud: TwoVms, asked: str, error: str) -> None:
    with pytest.raises(EndpointNotFound, match=re.escape(error)):
        cloud.endpoint(asked)


def test_an_address_outside_the_cloud_has_no_port(cloud: TwoVms) -> None:
    assert cloud.endpoint("198.51.100.7")["port"] == ""


def test_an_address_that_two_vms_have_is_refused(cloud: TwoVms) -> None:
    for lease in cloud.sketch["leases"]:
        lease["address"] = IP_B
    with pytest.raises(EndpointNotFound, match="matches 2 VMs"):
        cloud.endpoint(IP_B)


def test_a_dead_agent_is_a_trouble_of_its_vm(cloud: TwoVms) -> None:
    cloud.sketch["hosts"][1]["alive"] = False
    assert cloud.endpoint(IP_B)["troubles"] == ["The agent on c2.example.org has no session with NSDB"]


def test_a_disabled_and_unbound_port_has_both_troubles_and_none_of_its_former_host(cloud: TwoVms) -> None:
    cloud.sketch["hosts"][1]["alive"] = False
    cloud.port_b.update(host_id=None, vif="v", admin_up=False)
    assert cloud.endpoint(IP_B)["troubles"] == ["The port is administratively down", "The port is not bound to any host in MidoNet"]


# ---- Neutron

B_IN_NEUTRON = {
    "id": PORT_B,
    "name": "db",
    "status": "active",
    "mac": MAC_B,
    "addresses": [IP_B],
    "security_groups": None,
    "kind": "compute:nova",
}


def test_a_vm_is_found_by_its_name_in_neutron_and_has_no_trouble_if_both_agree(cloud: TwoVms) -> None:
    cloud.sketch["neutron"] = {"ports": [B_IN_NEUTRON]}
    assert cloud.endpoint("db")["troubles"] == []


def test_another_mac_and_address_in_neutron_are_troubles(cloud: TwoVms) -> None:
    cloud.sketch["neutron"] = {"ports": [B_IN_NEUTRON | {"mac": "fa:16:3e:00:00:99", "addresses": ["10.0.0.3"], "status": "down"}]}
    about_mac, about_address = cloud.endpoint("tap-c2")["troubles"]
    assert about_mac.startswith("Its MAC address is ")
    assert about_address.startswith("Its address is 10.0.0.3 ")


def test_a_port_that_only_neutron_has_is_refused_with_that_reason(cloud: TwoVms) -> None:
    only_in_neutron = B_IN_NEUTRON | {"id": "lost", "name": "gone", "mac": None, "addresses": ["10.0.0.9"]}
    cloud.sketch["neutron"] = {"ports": [B_IN_NEUTRON, only_in_neutron]}
    with pytest.raises(EndpointNotFound, match=r"10\.0\.0\.9 is port lost in Neutron, but MidoNet has no such port"):
        cloud.endpoint("10.0.0.9")


# ---- VMs that have sent nothing for a while


@pytest.fixture
def silent_vms(cloud: TwoVms) -> TwoVms:
    """Put both VMs on c1, and let their entries in the MAC table expire. A tap has its VM's MAC address, but beginning with fe."""
    cloud.sketch["table_entries"] = []
    cloud.port_b["host_id"] = "id-c1"
    link_local_addresses_of_taps = ["fe80:0:0:0:fc16:3eff:fe00:1", "fe80:0:0:0:fc16:3eff:fe00:2"]
    cloud.sketch["hosts"][0]["addresses"] = [IP_C1, *link_local_addresses_of_taps]
    return cloud


def test_silent_vms_are_found_by_the_mac_addresses_of_their_taps(silent_vms: TwoVms) -> None:
    silent_vms.sketch["interfaces"] = [
        {"host": "id-c1", "name": "tap-c1", "mac": "fe:16:3e:00:00:01"},
        {"host": "id-c1", "name": "tap-c2", "mac": "fe:16:3e:00:00:02"},
    ]
    assert silent_vms.endpoint(IP_A)["port"] == PORT_A
    assert silent_vms.endpoint(IP_B)["port"] == PORT_B


def test_a_silent_vm_is_found_on_its_unbound_port_by_the_name_of_its_tap(silent_vms: TwoVms) -> None:
    silent_vms.port_b.update(host_id=None, interface=None)
    silent_vms.sketch["interfaces"] = [{"host": "id-c1", "name": f"tap{PORT_B[:11]}", "mac": "fe:16:3e:00:00:02"}]
    silent_vms.sketch["hosts"][0]["addresses"] = []
    assert silent_vms.endpoint(IP_B)["troubles"] == ["The port is not bound to any host in MidoNet"]


def test_the_port_of_a_silent_vm_is_never_guessed(silent_vms: TwoVms) -> None:
    """The MAC addresses of the taps are not listed by name here, so either port on c1 could be b's."""
    with pytest.raises(EndpointNotFound, match="has a DHCP entry"):
        silent_vms.endpoint(IP_B)
