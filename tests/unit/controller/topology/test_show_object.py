# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the proof command of a topology fault prints different output for the faulty and the healthy cloud."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names, security_groups
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import (
    object_by_source,
    port_state,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from msgspec.structs import replace

from tests.support.clouds import real_fixes, recorded_cloud

TRIALS = json.loads((real_fixes.FOLDER / "trials.json").read_text())


@pytest.mark.slow
def test_the_subject_of_each_real_fault_shows_it():
    healthy = recorded_cloud.topology_of(real_fixes.cloud("healthy").midonet)
    usual = {problem.text for problem in audit.problems(healthy)}
    unproven = []
    for fault in (name for name, trial in TRIALS.items() if "recording" not in trial):
        broken = recorded_cloud.topology_of(real_fixes.cloud(fault).midonet)
        subjects = [problem.subject.id for problem in audit.problems(broken) if problem.text not in usual]
        if subjects and json.dumps(object_by_source(broken, subjects[0])) == json.dumps(object_by_source(healthy, subjects[0])):
            unproven.append(f"{fault}: {subjects[0]}")
    assert not unproven, " ".join(unproven)


def test_a_side_that_lacks_the_object_differs_from_one_that_was_not_read():
    assert object_by_source(recorded_cloud.topology(), "unknown") == {"midonet": {}, "midonets_copy": [], "neutron": None}
    assert set(object_by_source(Topology(), "unknown").values()) == {None}
    assert port_state(recorded_cloud.topology(), "unknown") == {}
    assert port_state(Topology(), "unknown") is None


def test_a_port_is_shown_with_its_hosts_name():
    topology = recorded_cloud.topology_of({path: body for path, body in recorded_cloud.listings().items() if "/hosts/" not in path})
    port = topology.ports[recorded_cloud.uuid("port:web1")]
    [binding] = object_by_source(topology, port.id)["midonet"]["bindings"]
    assert binding.startswith(f"{port.interface} on {topology.hosts[port.host_id].name}:")


def test_a_group_and_a_subnet_are_shown_with_the_addresses_of_their_ports():
    topology = recorded_cloud.topology()
    port = topology.neutron.ports[recorded_cloud.uuid("port:web1")]
    subnet = topology.neutron.subnets_by_network[port.network_id][0]
    for uuid in (subnet.id, recorded_cloud.uuid("sg:web")):
        assert f"port {port.id}: {port.mac} 10.0.1.11" in object_by_source(topology, uuid)["midonets_copy"]


def test_a_rule_for_later_fragments_does_not_seem_to_open_every_port():
    chains = object_by_source(recorded_cloud.topology(), recorded_cloud.uuid("sg:web"))["midonet"]["chains"]
    without_port = [rule for rules in chains.values() for rule in rules if "tcp" in rule and "to port" not in rule]
    assert without_port and all("later fragments only" in rule for rule in without_port)


def test_a_group_that_is_gone_is_shown_with_the_rules_that_name_it():
    topology = recorded_cloud.topology_of(real_fixes.cloud("group-rules-left", "drifts").midonet)
    [group] = {group for rule in topology.rules.known for group in rule.condition.groups if topology.is_missing_group(group)}
    assert list(object_by_source(topology, group)["midonet"]) == ["named_by"]


def test_open_port_ranges_and_icmp_codes_are_shown():
    topology = recorded_cloud.topology()
    assert names._format_match(topology, "destination_ports", [1024, None]) == "to port 1024-65535"
    rule = next(iter(topology.neutron.security_group_rules.values()))
    for protocol, ports, shown in (("icmp", "3:3", "icmp/3/3"), ("icmp", "8:0", "icmp/8/0"), ("tcp", "3:3", "tcp/3")):
        assert shown in security_groups.describe(topology, replace(rule, protocol=protocol, ports=ports)).split()


def test_an_uplink_is_shown_without_the_members_of_its_port_group():
    topology = recorded_cloud.topology_of(recorded_cloud.listings())
    uplink = next(iter(topology.uplinks.values()))[0]
    assert object_by_source(topology, uplink.id)["midonet"]["stateful_groups"]
    topology = recorded_cloud.topology_of(recorded_cloud.listings())
    for group in topology.port_groups.values():
        group.members.fill([], is_whole=False)
    assert "stateful_groups" not in object_by_source(topology, uplink.id)["midonet"]
