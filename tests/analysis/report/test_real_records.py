# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the wording of the screens and reports of real records."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import ask
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_condition import PortOnHost
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_state import find_vm_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds.known_clouds import real_analysis
from tests.support.records import unpack
from tests.support.runs.nova_stand_in import openstack


@pytest.mark.parametrize(
    ("name", "phrases"),
    [
        (
            "connectivity-tcp-dropped",  # the tunnel device of gw1 drops incoming TCP
            ["loses bridged TCP", "tunnel.protocols", "gw1 → compute2", "working tunnels — except on gw1"],
        ),
        ("connectivity-delayed", ["took 1350 ms", "took 1328 ms"]),  # compute1 delays its tunnel packets
        # The firewall of compute2 accepts one UDP packet a second.
        ("connectivity-udp-rate-limit", ["compute2: the firewall stops some packets of udp/6677"]),
        ("connectivity-no-route-back", ["broken external connectivity"]),  # the upstream router has no route to the cloud
        ("2015.06-tomcat-stopped", ["may affect VMs, but none could be identified"]),  # Tomcat runs the API
        ("cloud-edge-disabled-in-neutron", ["last changed 40 s ago"]),
        ("cloud-changed-while-cluster-down", ["change port db1 last changed 30 min ago"]),  # db1 got a floating IP only in Neutron
        ("nova-two-unbound-one-crashed", ["`openstack server start 06c5c38e-0126-44d4-9546-1c2d0fc00403`", "`mm-ctl --bind-port b56aac0d"]),
        ("dead-member-under-hash", ["affects 1 VM: port "]),  # a member of compute1's bond passes nothing but LACP
        ("stale-floating-ip-moved", ["affects 2 VMs: ports web3 and app2"]),  # gw1's agent missed the move of a floating IP to web3
    ],
)
def test_the_screen_of_a_real_record_has_each_phrase_exactly_once(name, phrases):
    text = " ".join(screen(real_analysis(name).diagnosis).split())
    assert {phrase: text.count(phrase) for phrase in phrases} == dict.fromkeys(phrases, 1), text


def test_a_function_that_is_not_offered_has_no_exceptions():
    """The agent of a gateway is dead, but a function that the cloud does not offer must not read "except on" that gateway."""
    functions = real_analysis("gateway-agent-killed").diagnosis["functions"]
    details = [function["detail"] for function in functions if function["state"] == "not_offered"]
    assert details
    assert not any("except on" in detail for detail in details)


def test_background_is_left_to_the_verbose_screen():
    diagnosis = real_analysis("demo-broken").diagnosis
    short, verbose = screen(diagnosis), screen(diagnosis, is_verbose=True)
    for phrase in ("Replayed 16 of 66", "explains 3 failures", "Changed in the topology", "after each fix", "no test port was created"):
        assert phrase in verbose
        assert phrase not in short
    assert any("gw1 joined NSDB" in change["text"] for change in diagnosis["changes"])
    assert "joined NSDB" not in short


def test_the_statistics_of_a_check_are_on_the_short_screen_if_the_run_asked_for_that_check():
    """The count of replayed flows is a note of agent.flows.replayed, which is otherwise only on the verbose screen."""
    diagnosis = real_analysis("demo-broken").diagnosis
    assert "Replayed 16 of 66" in screen({**diagnosis, "selection": {"checks": ["agent.flows.replayed"]}})


def test_a_failed_bgp_session_keeps_the_namespace_by_which_it_is_joined_to_its_causes():
    [root] = real_analysis("bgp-peer-down").diagnosis["causes"][0]["findings"]
    assert root["check"] == "bgp.session"
    assert root["values"]["namespace"]


def test_backticks_in_a_vm_s_name_do_not_become_a_command_in_its_fix():
    libvirt = copy.deepcopy(facts_of(real_analysis("nova-two-unbound-one-crashed").record, "gw1")["libvirt"])
    port = PortOnHost("gw1", "tapc1f1f8f4-2b")  # of the crashed VM
    find_vm_state(libvirt, port).domain["name"] = "`true`"
    remedy = find_vm_state(libvirt, port).remedy
    assert "true" in remedy
    assert "`" not in remedy


def test_a_blocked_trace_mentions_a_recent_change_of_rules_only_for_the_service_that_it_concerns():
    """In this record, the rule for tcp/5432 was deleted. No rule ever allowed tcp/22."""
    topology = real_analysis("demo-after-change").topology
    ends = [resolve_endpoint(topology, address) for address in ("10.0.1.11", "10.0.2.11")]  # web1 and db1

    def summary(service: str) -> str:
        return ask(topology, build_question(topology, *ends, Traffic(parse_service(service)))).summary

    assert "before: an ingress rule for tcp/5432" in summary("tcp/5432")
    assert summary("tcp/22").endswith("lets tcp/22 in from 10.0.1.11")


def test_a_cause_gets_the_vm_s_name_and_project_once_nova_has_been_asked(tmp_path, monkeypatch):
    record = Record.open(unpack("cloud-migration-half-done", tmp_path))
    diagnosis = Analysis(record).diagnosis
    [cause] = diagnosis["causes"]
    assert cause["title"] == "db2 runs on gw1, but its port is bound to compute1"
    [vm] = cause["impact"]["vms"]
    with openstack({vm["project"]: "acme"}, [{"id": vm["vm_id"], "name": "billing", "tenant_id": vm["project"]}]) as nova:
        for name, value in nova.environment.items():
            monkeypatch.setenv(name, value)
        assert nova_lookup.fetch_vm_names(record, diagnosis, "", pytest.fail)
    [cause] = Analysis(record).diagnosis["causes"]
    assert cause["title"] == "acme/billing runs on gw1, but its port is bound to compute1"
    assert cause["impact"]["projects"][0]["name"] == "acme"


def test_the_report_quotes_an_object_of_the_topology_as_a_few_fields_with_host_names(tmp_path):
    record = Record.open(unpack("demo-broken", tmp_path))
    Analysis(record).write_reports()
    assert "<samp>Port: host_id compute1 · interface_name tap9a56d4f9-e1 · admin_state_up true" in record.read_text("report.html")
