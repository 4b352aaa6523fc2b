# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the screens of real records show each expected phrase exactly once."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of, topology_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import ask
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_state import PortOnHost, find_vm_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack


@pytest.fixture
def record_named(tmp_path):
    return lambda name: Record.open(unpack(name, tmp_path))


@pytest.mark.parametrize(
    ("name", "phrases"),
    [
        (
            "connectivity-tcp-dropped",
            ["loses bridged TCP", "tunnel.protocols", "gw1 → compute2", "seen working tunnels — except on gw1"],
        ),
        ("connectivity-delayed", ["took 1350 ms", "took 1328 ms"]),
        ("connectivity-udp-rate-limit", ["fix Check first whether the firewall rules that only compute2 has"]),
        ("connectivity-no-route-back", ["broken external connectivity"]),
        ("2015.06-tomcat-stopped", ["which VMs it affects, if any, is not known"]),
        ("cloud-edge-disabled-in-neutron", ["last changed 40 s ago"]),
        ("cloud-changed-while-cluster-down", ["change port db1 last changed 30 min ago"]),
        ("nova-two-unbound-one-crashed", ["`openstack server start 06c5c38e-0126-44d4-9546-1c2d0fc00403`", "`mm-ctl --bind-port b56aac0d"]),
        ("dead-member-under-hash", ["affects 1 VM: port "]),
        ("stale-floating-ip-moved", ["affects 2 VMs: ports web3 and app2"]),
    ],
)
def test_each_phrase_is_there_once(record_named, name, phrases):
    text = " ".join(screen(Analysis(record_named(name)).diagnosis).split())
    assert {phrase: text.count(phrase) for phrase in phrases} == dict.fromkeys(phrases, 1), text


def test_a_function_that_is_not_offered_has_no_exceptions(record_named):
    functions = Analysis(record_named("gateway-agent-killed")).diagnosis["functions"]
    details = [function["detail"] for function in functions if function["state"] == "not_offered"]
    assert details
    assert not any("except on" in detail for detail in details)


def test_background_is_left_to_the_verbose_screen(record_named):
    diagnosis = Analysis(record_named("demo-broken")).diagnosis
    short, verbose = screen(diagnosis), screen(diagnosis, is_verbose=True)
    for phrase in ("Replayed 16 of 66", "explains 3 failures", "Changed in the topology", "after each fix", "no test port was created"):
        assert (phrase in short, phrase in verbose) == (False, True), phrase
    assert any("gw1 joined NSDB" in change["text"] for change in diagnosis["changes"])
    assert "joined NSDB" not in short
    assert "Replayed 16 of 66" in screen({**diagnosis, "selection": {"checks": ["agent.flows.replayed"]}})


def test_a_session_keeps_the_namespace_by_which_its_causes_are_joined(record_named):
    [root] = Analysis(record_named("bgp-peer-down")).diagnosis["causes"][0]["findings"]
    assert root["check"] == "bgp.session"
    assert root["values"]["namespace"]


def test_a_vm_s_name_cannot_mark_a_command(record_named):
    libvirt = facts_of(record_named("nova-two-unbound-one-crashed"), "gw1")["libvirt"]
    port = PortOnHost("gw1", "tapc1f1f8f4-2b")
    find_vm_state(libvirt, port).domain["name"] = "`true`"
    remedy = find_vm_state(libvirt, port).remedy
    assert "true" in remedy
    assert "`" not in remedy


def test_a_missing_rule_is_dated_only_by_a_rule_for_its_service(record_named):
    topology = topology_of(record_named("demo-after-change"))
    ends = [resolve_endpoint(topology, address) for address in ("10.0.1.11", "10.0.2.11")]

    def summary(service: str) -> str:
        return ask(topology, build_question(topology, *ends, Traffic(parse_service(service)))).summary

    assert "before: security group rules" in summary("tcp/5432")
    assert summary("tcp/22").endswith("lets tcp/22 in from 10.0.1.11")
