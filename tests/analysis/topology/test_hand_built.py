# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that clouds without Neutron get the right answers from the simulator, the matrix and the checks. See tests/cases/README.md."""

from __future__ import annotations

import json
import re
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import host_facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.reachability import Matrix, build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import strict
from tests.support.clouds import hand_built_cases
from tests.support.clouds.compare_cases import has_address
from tests.support.clouds.hand_built_cases import ExpectedFindings, HandBuiltCase, Question
from tests.support.clouds.known_clouds import editable_topology, real_topology
from tests.support.clouds.real_neutron import ask_reachability

EXTERNAL_ADDRESS = "192.0.2.200"  # stands for "external" in the matrix


def covers(labels: list[str], service: str) -> bool:
    """Return whether one of the matrix's labels, such as "tcp/80-90", includes a service from an ordinary client port."""
    protocol, _slash, port = service.partition("/")
    ranges = filter(None, (re.fullmatch(rf"{protocol}/(\d+)(?:-(\d+))?(?: from port .*-65535)?", label) for label in labels))
    return "all" in labels or protocol in labels or any(int(found[1]) <= int(port or -1) <= int(found[2] or found[1]) for found in ranges)


def cell_of(matrix: Matrix, question: Question) -> str:
    """Return whether the matrix has a connection as "open", "closed" or "unknown"."""
    sender = next((vm["name"] for vm in matrix["vms"] if vm["address"] == question.source), None)
    client, server = (end.replace("external", EXTERNAL_ADDRESS) for end in (question.source, question.destination))
    for destination in matrix["destinations"]:
        leaves_the_cloud = "external" in destination["kind"] or "outside" in destination["kind"]
        has_server = has_address(destination["addresses"], destination["excepted"], server)
        if not has_server or leaves_the_cloud != (question.destination == "external"):
            continue
        rows = [row for row in destination["from_vms"] if sender in row["vms"]]
        rows += [row for row in destination["from_outside"] if not sender and has_address(row["addresses"], row["excepted"], client)]
        if any(row["result"] == "answered" and covers(row["services"], question.service) for row in rows):
            return "open"
    unknown = [row for row in matrix["not_simulated"] if (not sender or sender in row["sources"]) and "answers ARP" not in row["reason"]]
    return "unknown" if unknown or matrix["unaddressed"] else "closed"


def assert_trace(topology: Topology, question: Question) -> None:
    """Assert that a trace has one of the right verdicts, and the right words in its summary and fix."""
    answer = ask_reachability(topology, question.source, question.destination, question.service)
    explanation = answer.round_trip.explanation
    text = f"{answer.summary} {explanation.fix if explanation else ''}"
    assert answer.verdict.value in question.verdict, text
    assert re.search(question.says, text)
    if question.never_says:
        assert not re.search(question.never_says, text)


def assert_findings(analysis: Analysis, expected: ExpectedFindings) -> None:
    """Assert that the checks of the topology report what the case expects, and that no fix needs Neutron."""
    reported = (finding for results in analysis.findings.by_role.values() for finding in results.reported())
    findings = [finding for finding in reported if finding.check.startswith("topology.")]
    alarms = [f"{finding.message} {finding.remedy}" for finding in findings if finding.status in ("fail", "warn", "error")]
    gaps = [finding.reason for finding in findings if finding.status == "unknown"]
    if expected.quiet:
        assert alarms + gaps == []
    elif not (gaps and expected.or_unknown):
        assert any(re.search(expected.says, alarm) for alarm in alarms), alarms + gaps
    for alarm in alarms:
        assert not re.search(r"`(openstack|neutron) ", alarm)
        if expected.never_says:
            assert not re.search(expected.never_says, alarm)


@pytest.mark.parametrize("name", hand_built_cases.NAMES)
def test_a_hand_built_cloud_gets_the_traces_matrix_and_findings_of_its_case(name, tmp_path):
    case = hand_built_cases.load(name)
    analysis = Analysis(case.write_record(tmp_path / "record"))
    for question in case.questions:
        assert_trace(analysis.topology, question)
    if for_the_matrix := [question for question in case.questions if question.matrix]:
        matrix = build_matrix(analysis.topology)
        for question in for_the_matrix:
            assert cell_of(matrix, question) in question.matrix, question
    if case.diagnosis:
        assert_findings(analysis, case.diagnosis)
    assert analysis.diagnosis["tool_errors"] == []


@pytest.mark.parametrize("key", ["diagnosis", "says", "routes", "dport"])
def test_a_misspelled_key_anywhere_in_a_case_is_an_error(key):
    texts = (file.read_text() for file in sorted(hand_built_cases.FOLDER.glob("*.json")))
    misspelled = next(text for text in texts if f'"{key}":' in text).replace(f'"{key}":', '"typo":')
    with pytest.raises(ValueError, match="unknown field `typo`"):
        strict.convert(json.loads(misspelled), HandBuiltCase, "the case")


# ---- a real cloud whose VMs have static addresses, which no table lists (tests/recorded/hand-built)


def test_the_addresses_of_vms_that_send_are_learned_from_their_flows():
    topology = real_topology("static-healthy-pings")
    address_by_tap = {topology.ports[port].interface: entries[0].address for port, entries in topology.addresses_by_port.items()}
    assert address_by_tap == {"tap-web1": "10.40.1.11", "tap-web2": "10.40.1.12"}


@pytest.mark.parametrize(("source", "verdict"), [("10.40.1.11@tap-web1", "reaches"), ("tap-web1", "unknown")])
def test_a_trace_from_an_idle_vm_needs_its_address_from_the_user(source, verdict):
    answer = ask_reachability(real_topology("static-healthy-idle"), source, "10.40.2.11@tap-db1", "tcp/22")
    assert answer.verdict.value == verdict


def test_the_bare_address_of_an_idle_vm_is_refused_with_the_taps_that_may_have_it():
    with pytest.raises(reachability_info.UserError, match="it may be the one on tap-web1 and tap-web2"):
        ask_reachability(real_topology("static-healthy-idle"), "10.40.1.11", "10.40.2.11@tap-db1", "tcp/22")


def test_learning_an_address_parses_no_other_evidence_than_the_flows(monkeypatch):
    subsystem_of = Mock(wraps=host_facts.subsystem_of)
    monkeypatch.setattr(host_facts, "subsystem_of", subsystem_of)
    topology = editable_topology("static-healthy-pings")
    assert topology.reported_addresses
    assert {call.args[2] for call in subsystem_of.call_args_list} == {"datapath", "flow_sample"}
