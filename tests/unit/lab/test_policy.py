# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stand-in agent turns the virtual topology into rules and flows."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from lab.fleet import load
from standin import datapath, policy
from standin.tenant import Tenant

RECORDED = Path(__file__).resolve().parents[2] / "recorded" / "midonet-5.6.0" / "neutron-copy.txt"


def test_a_rule_has_a_direction_a_service_and_a_prefix() -> None:
    assert list(policy.parse("in:tcp/22").values()) == ["ingress", "tcp", 22, 22, None]
    assert list(policy.parse("out:udp/5-9:10.0.0.4").values()) == ["egress", "udp", 5, 9, "10.0.0.4/32"]
    assert list(policy.parse("in:any:10.0.0.0/24").values()) == ["ingress", None, None, None, "10.0.0.0/24"]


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
    vm = topology["vm_ports"][-1]
    vm.update(policy.group(["in:tcp/22"]))
    own, other = (policy.chains(topology, fleet.hosts[name].host_id) for name in ("compute4", "gw1"))
    assert own["sender"]
    assert not other["sender"]
    assert own["receiver"] == other["receiver"] != []


def test_groups_are_served_with_the_fields_of_the_real_api() -> None:
    real = next(json.loads(line) for line in RECORDED.read_text().splitlines() if "security_group_rules" in line)[0]
    topology = load("default").topology()
    vm = topology["vm_ports"][0]
    vm.update(policy.group(["in:tcp/22"]), floating="none")
    copy = Tenant(topology).neutron()
    [group] = copy["security_groups"]
    assert set(group) == set(real)
    assert set(group["security_group_rules"][0]) == set(real["security_group_rules"][0])
    assert copy["ports"][0]["security_groups"] == [group["id"]]
    assert vm["port"] not in [one["port_id"] for one in copy["floating_ips"]]


def test_a_lost_rule_is_neither_served_nor_enforced_and_a_stale_one_only_enforced() -> None:
    fleet = load("default")
    topology, host = fleet.topology(), fleet.hosts["gw1"].host_id
    vm = topology["vm_ports"][0]

    def has_ssh() -> tuple[bool, bool, bool]:
        made = Tenant(topology).objects()
        return "'port_range_min': 22" in str(made["neutron"]), "'start': 22" in str(made["rules"]), ">= 22" in policy.script(topology, host)

    vm.update(policy.group(["in:tcp/22"]))
    assert has_ssh() == (True, True, True)
    vm.update(policy.lose(vm, "in:tcp/22"))
    assert has_ssh() == (True, False, False)
    vm.update(policy.stale(["in:tcp/22"]))
    assert has_ssh() == (True, False, True)


def test_tracked_traffic_has_flows_by_connection_and_none_for_pings() -> None:
    ping, tcp = (("mac-a", "mac-b", "a", "b", protocol) for protocol in ("icmp", "tcp"))
    sets = {"tap/1": {ping: 1}, "tap/3": {ping: 2, tcp: 3}, "tap/3/ports": {("a", "b", "tcp", 40000, 22): 3}}
    assert datapath.flows_of("tap", sets) == {(*ping, 1): 1, (*tcp, 3, 40000, 22): 3}
