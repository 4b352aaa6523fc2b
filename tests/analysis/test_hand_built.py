# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Clouds that were built without Neutron get the right answers from the simulator, the matrix and the checks. See README.md."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.matrix import build_matrix
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from formats import hand_built

from tests.support import TESTS
from tests.support.clouds import recorded_cloud
from tests.support.edits import replaced
from tests.support.records import record_with, unpack

CASES = TESTS / "cases/hand-built"
_WRITTEN_MS = hand_built.NOW_MS - 86_400_000  # the snapshot is taken a day after the last write

Case = dict[str, Any]


def analysis_of(case: Case, directory: Path) -> Analysis:
    nodes = hand_built.tree_of(case["topology"], case["release"])
    tree = {path: {"text": text, "ctime": _WRITTEN_MS, "mtime": _WRITTEN_MS, "version": 0} for path, text in nodes.items()}
    record = Record.create(directory, {"kind": "troubleshoot", "roles": ["topology"], "hosts": {"site": {"groups": ["api"]}}})
    record.write_host_output("site", ["api"], 1, "complete", "", recorded_cloud.snapshot_of(tree))
    return Analysis.open(directory)


def is_among(address: str, networks: dict[str, list[str]]) -> bool:
    def is_within(prefixes: list[str]) -> bool:
        return any(prefix == "all" or ipaddress.ip_address(address) in ipaddress.ip_network(prefix, strict=False) for prefix in prefixes)

    return is_within(networks["addresses"]) and not is_within(networks["excepted"])


def covers(labels: list[str], service: str) -> bool:
    protocol, _slash, port = service.partition("/")
    ranges = filter(None, (re.fullmatch(rf"{protocol}/(\d+)(?:-(\d+))?(?: from port .*-65535)?", label) for label in labels))
    return "all" in labels or protocol in labels or any(int(found[1]) <= int(port or -1) <= int(found[2] or found[1]) for found in ranges)


def cell_of(matrix: Any, question: Case) -> str:
    """Return whether the matrix has a connection as "open", "closed" or "unknown"."""
    sender = next((vm["name"] for vm in matrix["vms"] if vm["address"] == question["from"]), None)
    client, server = (question[end].replace("external", "192.0.2.200") for end in ("from", "to"))
    for destination in matrix["destinations"]:
        leaves_the_cloud = "external" in destination["kind"] or "outside" in destination["kind"]
        if not is_among(server, destination) or leaves_the_cloud != (question["to"] == "external"):
            continue
        rows = [row for row in destination["from_vms"] if sender in row["vms"]]
        rows += [row for row in destination["from_outside"] if not sender and is_among(client, row)]
        if any(row["result"] == "answered" and covers(row["services"], question["service"]) for row in rows):
            return "open"
    unknown = [row for row in matrix["not_simulated"] if (not sender or sender in row["sources"]) and "answers ARP" not in row["reason"]]
    return "unknown" if unknown or matrix["unaddressed"] else "closed"


def wrong_answers(analysis: Analysis, question: Case) -> Iterator[str]:
    [asked] = reachability_info._build_questions(analysis.topology, question)
    answer = traceroute.ask(analysis.topology, asked)
    explanation = answer.round_trip.explanation
    text = f"{answer.summary} {explanation.fix if explanation else ''}"
    has_right_words = re.search(question.get("says", ""), text) and not re.search(question.get("never_says", "(?!)"), text)
    if answer.verdict.value not in question["verdict"] or not has_right_words:
        yield f"{answer.verdict.value}: {text}"
    if "matrix" in question and (cell := cell_of(build_matrix(analysis.topology), question)) not in question["matrix"]:
        yield f"the matrix has {question} as {cell}"


def wrong_findings(analysis: Analysis, expected: Case) -> Iterator[str]:
    reported = (finding for results in analysis.findings.by_role.values() for finding in results.reported())
    findings = [finding for finding in reported if finding.check.startswith("topology.")]
    alarms = [f"{finding.message} {finding.remedy}" for finding in findings if finding.status in ("fail", "warn", "error")]
    unknown = [finding.reason for finding in findings if finding.status == "unknown"]
    if expected.get("never_says"):
        yield from (text for text in alarms if re.search(expected["never_says"], text))
    if expected.get("quiet"):
        yield from alarms + unknown
    elif not any(re.search(expected["says"], text) for text in alarms) and not (unknown and expected.get("or_unknown")):
        yield f"nothing says {expected['says']}: {alarms + unknown}"
    yield from (text for text in alarms if re.search(r"`(openstack|neutron) ", text))


@pytest.mark.parametrize("file", sorted(CASES.glob("*.json")), ids=lambda file: file.stem)
def test_case(file: Path, tmp_path: Path) -> None:
    case = json.loads(file.read_text("utf-8"))
    analysis = analysis_of(case, tmp_path / "record")
    wrong = [mistake for question in case.get("questions", ()) for mistake in wrong_answers(analysis, question)]
    wrong += wrong_findings(analysis, case["diagnosis"]) if "diagnosis" in case else []
    assert analysis.diagnosis["tool_errors"] == []
    assert not wrong, "\n".join(wrong)


def emptied(command: str, path: str):
    """Return an edit that empties the lists that the API returned for these paths."""
    return replaced("nsdb1", command, rf"(### \S*{path}\n[^\[]*)\[.*", r"\1[]")


IDLE = [emptied("topology.rules", "/mac_table")]
STATIC = [*IDLE, emptied("topology.subnets", "/hosts"), emptied("topology.rules", "/arp_table")]


@pytest.mark.parametrize("forgotten", [IDLE, STATIC], ids=["idle", "idle with static addresses"])
@pytest.mark.parametrize("has_reverse_snat", [True, False])
def test_a_real_cloud_is_verified_when_its_tables_are_empty(forgotten, has_reverse_snat, tmp_path):
    deletion = [] if has_reverse_snat else [emptied("topology.rules", "/chains/a4994b27-dc54-4154-880d-2ce69049d940/rules")]
    diagnosis = Analysis(record_with(tmp_path, [*forgotten, *deletion], name="2015.06-healthy")).diagnosis
    checks = [cause["findings"][0]["check"] for cause in diagnosis["causes"]]
    assert (diagnosis["verdict"]["outcome"], checks) == (("healthy", []) if has_reverse_snat else ("faults", ["topology.promises"]))


def test_flows_tell_the_addresses_that_no_table_has(tmp_path):
    topology = Analysis.open(unpack("static-healthy-pings", tmp_path)).topology
    known = {topology.ports[port].interface: entries[0].address for port, entries in topology.addresses_by_port.items()}
    assert known == {"tap-web1": "10.40.1.11", "tap-web2": "10.40.1.12"}


def test_an_address_that_no_table_has_can_be_given(tmp_path):
    topology = Analysis.open(unpack("static-healthy-idle", tmp_path)).topology

    def verdict(source: str) -> str:
        [asked] = reachability_info._build_questions(topology, {"from": source, "to": "10.40.2.11@tap-db1", "service": "tcp/22"})
        return traceroute.ask(topology, asked).verdict.value

    assert (verdict("10.40.1.11@tap-web1"), verdict("tap-web1")) == ("reaches", "unknown")
    with pytest.raises(reachability_info.UserError, match=r"it may be the one on tap-web1 and tap-web2"):
        verdict("10.40.1.11")
