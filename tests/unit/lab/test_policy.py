# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stand-in agent turns the virtual topology into rules and flows."""

from __future__ import annotations

import json
from typing import Any

import pytest
from lab.fleet import load
from standin import datapath, policy
from standin.tenant import Tenant

from tests.support import RECORDED

NEUTRON_COPY = RECORDED / "midonet-5.6.0" / "neutron-copy.txt"


@pytest.mark.parametrize(
    ("word", "direction", "protocol", "ports", "prefix"),
    [
        ("in:tcp/22", "ingress", "tcp", (22, 22), None),
        ("out:udp/5-9:10.0.0.4", "egress", "udp", (5, 9), "10.0.0.4/32"),
        ("in:any:10.0.0.0/24", "ingress", None, (None, None), "10.0.0.0/24"),
    ],
)
def test_a_rule_is_parsed_into_neutrons_fields(word: str, direction: str, protocol: str | None, ports: tuple, prefix: str | None) -> None:
    assert policy.parse(word) == {
        "direction": direction,
        "protocol": protocol,
        "port_range_min": ports[0],
        "port_range_max": ports[1],
        "remote_ip_prefix": prefix,
    }


@pytest.mark.parametrize("word", ["tcp/22", "in:icmp/8", "in:tcp/9-5", "in:tcp/70000", "in:any:10.0.0"])
def test_invalid_rules_are_refused(word: str) -> None:
    with pytest.raises(ValueError, match=r"not a|does not appear"):
        policy.parse(word)


def test_the_default_topology_refuses_nothing() -> None:
    fleet = load("default")
    assert policy.REFUSE not in policy.script(fleet.topology(), fleet.hosts["compute1"].host_id)


def test_egress_is_filtered_on_the_host_of_the_vm_and_ingress_on_every_host() -> None:
    fleet = load("default")
    topology = fleet.topology()
    vm = topology["vm_ports"][-1]  # on compute4
    vm.update(policy.group(["in:tcp/22"]))
    on_own_host, on_gateway = (policy.chains(topology, fleet.hosts[name].host_id) for name in ("compute4", "gw1"))
    assert on_own_host["sender"]
    assert not on_gateway["sender"]
    assert on_own_host["receiver"] == on_gateway["receiver"] != []


def test_a_security_group_is_served_with_the_fields_of_the_real_api() -> None:
    real_groups = next(json.loads(line) for line in NEUTRON_COPY.read_text().splitlines() if "security_group_rules" in line)
    topology = load("default").topology()
    topology["vm_ports"][0].update(policy.group(["in:tcp/22"]))
    neutron = Tenant(topology).neutron()
    [group] = neutron["security_groups"]
    assert group.keys() == real_groups[0].keys()
    assert group["security_group_rules"][0].keys() == real_groups[0]["security_group_rules"][0].keys()
    assert neutron["ports"][0]["security_groups"] == [group["id"]]


def test_a_vm_can_be_served_without_a_floating_ip() -> None:
    topology = load("default").topology()
    vm = topology["vm_ports"][0]
    vm.update(floating="none")
    assert vm["port"] not in [floating_ip["port_id"] for floating_ip in Tenant(topology).neutron()["floating_ips"]]


def places_with_the_ssh_rule(topology: dict[str, Any]) -> set[str]:
    """Return which of Neutron's copy, MidoNet's rules and the firewall that the agents enforce has a rule for port 22."""
    objects = Tenant(topology).objects()
    has_rule = {
        "neutron": "'port_range_min': 22" in str(objects["neutron"]),
        "midonet": "'start': 22" in str(objects["rules"]),
        "agents": ">= 22" in policy.script(topology, load("default").hosts["gw1"].host_id),
    }
    return {place for place, is_there in has_rule.items() if is_there}


def test_a_lost_rule_stays_only_in_neutron_unless_the_agents_are_stale() -> None:
    """A lost rule is one that Neutron has and MidoNet lacks. Stale agents enforce a rule whatever the API shows."""
    topology = load("default").topology()
    vm = topology["vm_ports"][0]

    vm.update(policy.group(["in:tcp/22"]))
    assert places_with_the_ssh_rule(topology) == {"neutron", "midonet", "agents"}
    vm.update(policy.lose(vm, "in:tcp/22"))
    assert places_with_the_ssh_rule(topology) == {"neutron"}
    vm.update(policy.stale(["in:tcp/22"]))
    assert places_with_the_ssh_rule(topology) == {"neutron", "agents"}


def test_tracked_traffic_has_a_flow_per_connection_and_none_for_pings() -> None:
    """Connection tracking reads a ping's identifier, which the kernel cannot match."""
    untracked, tracked = policy.DROPPED, policy.DROPPED | policy.TRACKED  # marks of the packets
    ping, tcp = (("mac-a", "mac-b", "a", "b", protocol) for protocol in ("icmp", "tcp"))
    ports = (40000, 22)
    packet_counts = {
        f"tap/{untracked}": {ping: 10},
        f"tap/{tracked}": {ping: 20, tcp: 30},
        f"tap/{tracked}/ports": {("a", "b", "tcp", *ports): 30},
    }
    assert datapath.flows_of("tap", packet_counts) == {(*ping, untracked): 10, (*tcp, tracked, *ports): 30}
