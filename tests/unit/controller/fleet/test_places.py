# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test for false alarms about shared tunnel zones, the location of taps, unbound uplinks and DHCP settings."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet

from tests.support.checks.partial_facts import complete
from tests.support.clouds import topology_sketch

Facts = dict[str, Any]
PORT = "11f2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000"


TAP = f"tap{PORT[:11]}"


def host(name: str, group: str = "compute", **subsystems: Any) -> Facts:
    """Return the facts of a host whose agent has the ID id-NAME."""
    info = {"name": name, "groups": [group], "answer": "complete", "generation": "legacy"}
    return {"host": info, "about": {}, "agent": {"host_id": f"id-{name}"}, **subsystems}


def link(name: str, **fields: Any) -> Facts:
    return {"name": name, "admin_up": True, "carrier": True, "oper_state": "up", "mtu": 1500, **fields}


def fleet_fact(name: str, hosts: list[Facts], /, **topology: Any) -> list[Facts]:
    """Build one fleet fact from these hosts and an API host. The keywords are the lists of topology_sketch."""
    api = {**host("api", "api"), "agent": None}
    return fleet.build(map(complete, [*hosts, api]), topology_sketch.built(topology, is_whole=True))[name]


# ---- tunnel zones


def zones(**zone_by_host: str) -> Facts:
    return {
        "zones": [{"id": zone, "name": zone, "type": "vxlan"} for zone in sorted({*zone_by_host.values()})],
        "members": [{"zone": zone, "host_id": f"id-{name}", "address": "10.0.0.1"} for name, zone in zone_by_host.items()],
    }


def bridge_port(bridge: str, host_name: str, **fields: Any) -> Facts:
    return {"id": f"{bridge}-{host_name}", "kind": "bridge", "device": bridge, "host_id": f"id-{host_name}", **fields}


def test_two_hosts_that_share_a_network_but_no_zone_are_both_reported() -> None:
    """Neither zone is larger, so neither host can be called the odd one."""
    ports = [bridge_port("net", "a"), bridge_port("net", "b")]
    entries = fleet_fact("zone_company", [host("a"), host("b")], **zones(a="zone1", b="zone2"), ports=ports)
    assert {entry["host"]: entry["apart"] for entry in entries} == {"a": ["b"], "b": ["a"]}


def test_hosts_whose_vms_share_no_network_may_be_in_different_zones() -> None:
    ports = [bridge_port("net", "a"), bridge_port("other net", "b")]
    entries = fleet_fact("zone_company", [host("a"), host("b")], **zones(a="zone1", b="zone2"), ports=ports)
    assert [entry["apart_count"] for entry in entries] == [0, 0]


@pytest.mark.parametrize(("zone_of_gateway", "hosts_apart"), [("zone1", 0), ("zone3", 2)])
def test_a_gateway_must_share_a_zone_with_some_compute_hosts_but_not_with_all(zone_of_gateway: str, hosts_apart: int) -> None:
    hosts = [host("a"), host("b"), host("g", "gateway")]
    entries = fleet_fact("zone_company", hosts, **zones(a="zone1", b="zone2", g=zone_of_gateway), ports=[])
    assert {entry["host"]: entry["apart_count"] for entry in entries} == {"a": 0, "b": 0, "g": hosts_apart}


# ---- taps


def test_a_tap_whose_name_is_not_derived_from_a_port_s_id_is_not_matched_across_hosts() -> None:
    hosts = [host("a", links=[link("tap0", carrier=False)]), host("b", links=[link("tap0")])]
    assert fleet_fact("taps", hosts, bindings=[{"host_id": "id-a", "interface": "tap0", "port": PORT}]) == []


@pytest.mark.parametrize(
    ("links_of_a", "works_on_a"),
    [([], False), ([link(TAP)], True), ([link(TAP, carrier=False)], False)],
    ids=["a has no such tap", "a has it too", "a has it without a carrier"],
)
def test_a_tap_whose_port_is_bound_to_another_host_is_compared_with_that_host(links_of_a: list[Facts], works_on_a: bool) -> None:
    """The tap is on host b, and its port is bound to host a. `works_there` is about the tap of the same name on a."""
    hosts = [host("a", links=links_of_a), host("b", links=[link(TAP)])]
    taps = fleet_fact("taps", hosts, bindings=[{"host_id": "id-a", "interface": TAP, "port": PORT}])
    [tap_on_b] = [tap for tap in taps if tap["host"] == "b"]
    assert tap_on_b["bound_here"] is False
    assert tap_on_b["bound_host"] == "a"
    assert tap_on_b["works_there"] is works_on_a


# ---- uplinks


def uplinks_of(gateway: Facts, *ports: Facts) -> list[Facts]:
    """Return the fact uplink_ports for one gateway, and an edge router with these ports."""
    return fleet_fact("uplink_ports", [gateway], routers=[{"id": "edge", "name": "edge", "asn": 64513}], ports=list(ports), hosts=[])


def unbound_port(number: int, **fields: Any) -> Facts:
    """Return a port of the edge router that looks like an uplink which has lost its binding."""
    port = {"id": f"port-{number}", "kind": "router", "device": "edge", "admin_up": True, "active": False, "peer": None}
    return {**port, "address": f"192.0.2.{number}", **fields}


@pytest.mark.parametrize("difference", [{"peer": "port-9"}, {"active": True}, {"admin_up": False}, {"device": "tenant"}], ids=str)
def test_a_linked_active_disabled_or_tenant_port_is_not_suggested_as_the_missing_uplink(difference: Facts) -> None:
    [uplink] = uplinks_of(host("g", "gateway"), unbound_port(1, **difference))
    assert uplink["bound"] is False
    assert uplink["free_ports"] == []


def test_a_gateway_whose_interface_is_bound_to_a_bridge_lacks_no_uplink() -> None:
    gateway = host("g", "gateway", links=[link("eth2")])
    assert uplinks_of(gateway, unbound_port(1), bridge_port("net", "g", interface="eth2")) == []


def test_the_missing_uplink_is_the_port_whose_address_the_gateway_s_bgp_daemon_has() -> None:
    gateway = host("g", "gateway", bgp={"routers": [{"namespace": "bgp-1", "addresses": ["192.0.2.2/24"]}]})
    [uplink] = uplinks_of(gateway, unbound_port(1), unbound_port(2))
    assert (uplink["key"], uplink["namespace"]) == ("port-2", "bgp-1")
    assert uplink["free_ports"] == ["192.0.2.2"]


# ---- DHCP


@pytest.mark.parametrize(
    ("generation", "agent_setting", "subnet_mtu", "offered"),
    [
        ("legacy", 1500, None, 1450),
        ("legacy", 1500, 1400, 1400),
        ("legacy", None, 1500, 1500),
        ("legacy", None, None, 1450),  # the shipped default
        ("v5", 1500, 1500, 1350),
        ("v5", None, None, 1350),
    ],
)
def test_only_a_v5_agent_limits_the_mtu_that_it_offers_to_what_its_tunnel_link_carries(
    generation: str, agent_setting: int | None, subnet_mtu: int | None, offered: int
) -> None:
    """The link has an MTU of 1400, and VXLAN takes 50 bytes. A legacy agent offers the subnet's MTU, or else its own setting less 50."""
    address = {"address": "10.0.0.1", "link": "eth1", "family": "inet", "prefix_length": 24}
    agent = host("a", links=[link("eth1", mtu=1400)], addresses=[address])
    agent["host"]["generation"] = generation
    agent["agent"]["settings"] = {"of_host": True, "dhcp_mtu_bytes": agent_setting}
    subnet = {"bridge": "net", "network": "10.1.0.0/24", "mtu": subnet_mtu, "enabled": True}
    [entry] = fleet_fact(
        "announced_mtus", [agent], **zones(a="zone1"), ports=[bridge_port("net", "a")], bridges=[{"id": "net"}], subnets=[subnet]
    )
    assert entry["told"] == offered
    assert entry["room"] == 1350  # what fits through the tunnel
