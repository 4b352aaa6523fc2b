# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test faults that were injected into a cloud with real agents (tests/recorded/neutron-faults-5.6.0)."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, Reachability

from tests.support.clouds import recorded_cloud
from tests.support.clouds.problems import vm_names

FOLDER = recorded_cloud.RECORDED.with_name("neutron-faults-5.6.0")
STORE1_INGRESS = "OS_PORT_4022b702-85e4-48ff-98d0-1073c52038b8_OUTBOUND"
ON_BACK_NETWORK = ["batch1", "store1"]
EVERY_VM = ["batch1", "idle1", "shop1", "shop2", "store1"]
WITHOUT_FLOATING_IP = ["batch1", "idle1", "shop2", "store1"]


def problems_affecting_vms(topology: Topology) -> list[audit.Problem]:
    return [problem for problem in audit.problems(topology) if problem.vms and problem.kind is not Kind.CHOICE]


def ask(topology: Topology, source: str, destination: str, port: int) -> traceroute.Answer:
    """Trace a TCP connection between two VMs, or a VM and "outside"."""
    ends = {listed.name: traceroute.vm(topology, listed.id) for listed in topology.neutron.ports.values()}
    ends["outside"] = outside()
    return traceroute.ask(topology, Question(ends[source], ends[destination], Service(TCP, port)))


def test_the_healthy_cloud_has_no_problem():
    assert problems_affecting_vms(recorded_cloud.topology("healthy", FOLDER)) == []


@pytest.mark.parametrize(
    ("variant", "connection", "phrase", "vms", "fix"),
    [
        ("reply-rule-lost", ("batch1", "shop2", 80), "lost the rule that accepts replies", ["batch1"], "repair=update"),
        ("edge-route-lost", ("outside", "shop1", 80), "lost its route", EVERY_VM, "dst 203.0.113.0/24 port 82310bb1"),
        ("network-down-in-midonet", ("shop1", "store1", 5432), "but up in Neutron", ON_BACK_NETWORK, "set state up"),
        ("dhcp-gateway-wrong", ("batch1", "shop1", 80), "10.20.2.254 instead of 10.20.2.1", ON_BACK_NETWORK, "repair=update"),
        ("dhcp-gateway-wrong", ("shop1", "store1", 5432), "10.20.2.254 instead of 10.20.2.1", ON_BACK_NETWORK, "repair=update"),
        ("arp-entry-wrong", ("batch1", "shop2", 22), "has fa:16:3e:00:00:99 for 10.20.1.12", ["shop2"], "repair=arp"),
        ("reverse-snat-lost", ("batch1", "outside", 80), "translates replies", WITHOUT_FLOATING_IP, "repair=rebuild"),
        ("interface-unlinked", ("shop1", "store1", 5432), "is not linked", ON_BACK_NETWORK, "set peer 3ed8d318"),
    ],
)
def test_a_fault_is_one_problem_and_decides_the_trace(variant, connection, phrase, vms, fix):
    """The connection works in the healthy cloud. In the recorded variant, its trace and the audit name the same fault."""
    assert ask(recorded_cloud.topology("healthy", FOLDER), *connection).verdict is Reachability.REACHES
    topology = recorded_cloud.topology(variant, FOLDER)
    [problem] = problems_affecting_vms(topology)
    assert (problem.kind, vm_names(topology, problem)) == (Kind.NOT_MADE, vms)
    assert phrase in problem.text
    assert fix in problem.fix
    explanation = ask(topology, *connection).round_trip.explanation
    assert explanation.text == problem.text
    assert explanation.is_fault


def test_a_wrong_gateway_is_found_without_the_dhcp_entries():
    """A trace between two VMs reads their subnets, but not the entries."""
    bodies = recorded_cloud.listings("dhcp-gateway-wrong", FOLDER)
    topology = recorded_cloud.parse({path: body for path, body in bodies.items() if not path.endswith("_24/hosts")})
    assert "announces the gateway 10.20.2.254" in ask(topology, "batch1", "shop1", 80).summary


def test_a_disabled_external_network_affects_the_vms_behind_its_routers():
    bodies = recorded_cloud.listings("healthy", FOLDER)
    next(bridge for bridge in bodies["/bridges"] if bridge["name"] == "public")["adminStateUp"] = False
    topology = recorded_cloud.parse(bodies)
    [problem] = problems_affecting_vms(topology)
    assert vm_names(topology, problem) == EVERY_VM


def test_a_filter_without_its_last_drop_is_too_open():
    bodies = recorded_cloud.listings("healthy", FOLDER)
    recorded_cloud.rules(bodies, STORE1_INGRESS).pop()
    topology = recorded_cloud.parse(bodies)
    [problem] = problems_affecting_vms(topology)
    assert (problem.kind, vm_names(topology, problem)) == (Kind.TOO_OPEN, ["store1"])
    assert ask(topology, "batch1", "store1", 23).verdict is Reachability.REACHES
