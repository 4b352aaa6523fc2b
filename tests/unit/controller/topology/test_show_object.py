# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how the proof command of a topology fault shows an object: in MidoNet, in MidoNet's copy of Neutron's data, and in Neutron."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import names, security_groups
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import (
    object_by_source,
    port_state,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from msgspec.structs import replace

from tests.support.clouds import real_fixes, recorded_cloud


def test_an_unknown_object_is_empty_in_the_sources_that_were_read():
    """The recorded cloud has no answer from Neutron itself."""
    assert object_by_source(recorded_cloud.topology(), "unknown") == {"midonet": {}, "midonets_copy": [], "neutron": None}
    assert port_state(recorded_cloud.topology(), "unknown") == {}


def test_an_object_is_null_in_every_source_if_nothing_was_read():
    assert set(object_by_source(Topology(), "unknown").values()) == {None}
    assert port_state(Topology(), "unknown") is None


def test_a_binding_is_shown_with_its_hosts_name_without_the_hosts_own_lists():
    topology = recorded_cloud.parse({path: body for path, body in recorded_cloud.listings().items() if "/hosts/" not in path})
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
    assert without_port
    assert all("later fragments only" in rule for rule in without_port)


def test_a_group_that_is_gone_is_shown_with_the_rules_that_name_it():
    topology = recorded_cloud.parse(real_fixes.cloud("group-rules-left", "drifts").midonet)
    [group] = {group for rule in topology.rules.known for group in rule.condition.groups if topology.is_missing_group(group)}
    assert list(object_by_source(topology, group)["midonet"]) == ["named_by"]


def test_an_open_range_of_ports_is_shown_up_to_the_last_port():
    assert names._format_match(recorded_cloud.topology(), "destination_ports", [1024, None]) == "to port 1024-65535"


@pytest.mark.parametrize(
    ("protocol", "ports", "shown"), [("icmp", "3:3", "icmp/3/3"), ("icmp", "8:0", "icmp/8/0"), ("tcp", "3:3", "tcp/3")]
)
def test_the_ports_of_a_group_rule_are_shown_as_type_and_code_only_for_icmp(protocol, ports, shown):
    topology = recorded_cloud.topology()
    rule = replace(next(iter(topology.neutron.security_group_rules.values())), protocol=protocol, ports=ports)
    assert shown in security_groups.describe(topology, rule).split()


def test_an_uplink_is_shown_with_its_stateful_groups():
    assert object_by_source(recorded_cloud.topology(), recorded_cloud.uuid("port:uplink:gw1"))["midonet"]["stateful_groups"]


def test_an_uplink_is_shown_without_stateful_groups_if_their_members_were_not_read():
    topology = recorded_cloud.parse(recorded_cloud.listings())
    for group in topology.port_groups.values():
        group.members.fill([], is_whole=False)
    assert "stateful_groups" not in object_by_source(topology, recorded_cloud.uuid("port:uplink:gw1"))["midonet"]
