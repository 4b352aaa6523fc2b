# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test each check on a small fleet: healthy, without evidence, and with the edits of cases.yml."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from simulator import healthy
from simulator.output_edits import NodeEdit

from tests.support.checks.check_cases import CASES, Case, CaseEdit
from tests.support.checks.small_fleet import CHECKS, Hosts, evaluate, healthy_hosts, hosts_with

REPORTED_STATUSES = {"fail", "warn", "info"}


def edited_hosts(host: str, command: str, **keys: Any) -> Hosts:
    """Return the facts of all hosts, after one edit with these keys of OutputEdit."""
    evidence = healthy.evidence(host)
    CaseEdit(hosts=[host], command=command, **keys).apply(host, evidence)
    return hosts_with({host: (evidence, healthy.host(host))})


def findings_on(host: str, check_id: str, hosts: Hosts) -> list[Finding]:
    """Evaluate one check, and return its findings about one host."""
    return [finding for finding in evaluate([check_id], hosts) if finding.subject.host == host]


def except_with_status(findings: list[Finding], *statuses: str) -> list[Finding]:
    """Return the findings that have none of these statuses."""
    return [finding for finding in findings if finding.status not in statuses]


@pytest.fixture(scope="module")
def healthy_findings() -> list[Finding]:
    return evaluate(CHECKS, healthy_hosts())


@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_check_finds_what_its_case_expects(case: Case) -> None:
    expect = case.expect
    findings = evaluate([case.check], hosts_with(case.changed_hosts()), case.status_in_nova, case.expectations)

    of_subject = list(filter(expect.is_about, findings))
    matching = [finding for finding in of_subject if finding.status == expect.status]
    assert matching, [(str(finding.subject), finding.status, finding.message, finding.reason) for finding in findings]
    assert not any(finding.status == "error" for finding in of_subject)
    assert not any("a necessary value" in finding.reason for finding in findings), "the check needs an unknown_reason"
    for finding in matching:
        assert expect.says in finding.message + finding.reason
        assert expect.fix_says in finding.remedy
        if expect.never_says:
            assert expect.never_says not in finding.message
        if finding.status in ("unknown", "skipped"):
            assert finding.reason
        elif not expect.may_show_unknown:
            assert "unknown" not in finding.message
        if finding.status in ("fail", "warn"):
            assert finding.remedy


def test_every_check_has_a_case_without_evidence() -> None:
    assert {case.check for case in CASES if case.expect.status == "unknown"} == CHECKS.keys()


def test_every_check_that_can_report_something_has_a_case_in_which_it_does() -> None:
    can_report = {check.id for check in CHECKS.values() for status, _condition in check.status_conditions if status in REPORTED_STATUSES}
    report_in_a_case = {case.check for case in CASES if case.expect.status in REPORTED_STATUSES}
    assert can_report - report_in_a_case == set()


def test_every_check_passes_in_the_healthy_fleet_or_in_a_case(healthy_findings: list[Finding]) -> None:
    pass_when_healthy = {finding.check for finding in healthy_findings if finding.status == "pass"}
    pass_in_a_case = {case.check for case in CASES if case.expect.status in ("pass", "info")}
    assert pass_when_healthy | pass_in_a_case == CHECKS.keys()


def test_nothing_is_reported_about_the_healthy_fleet(healthy_findings: list[Finding]) -> None:
    assert except_with_status(healthy_findings, "pass", "skipped") == []


def test_a_passed_check_names_its_evidence(healthy_findings: list[Finding]) -> None:
    without_evidence = {finding.check for finding in healthy_findings if finding.status == "pass" and not finding.evidence}
    assert without_evidence <= {"meta.host.answered"}  # it reads no command


def test_if_no_host_responds_that_is_the_only_failure_and_no_check_passes() -> None:
    unresponsive = {"state": "not_reached", "reason": "timed out", "clock": {}}
    findings = evaluate(CHECKS, hosts_with({name: ({}, healthy.host(name) | unresponsive) for name in healthy.NAMES}))
    results = {(finding.check, finding.status) for finding in except_with_status(findings, "unknown", "skipped")}
    assert results == {("meta.host.answered", "fail")}
    assert {finding.check for finding in findings} == CHECKS.keys()


def test_without_a_second_round_every_check_passes_or_is_skipped() -> None:
    """A stored record may have only one round."""
    first_round = {}
    for name, evidence in healthy.fleet().items():
        first_round[name] = {key: output for key, output in evidence.items() if output.round == 1}, healthy.host(name)
    assert except_with_status(evaluate(CHECKS, hosts_with(first_round)), "pass", "skipped") == []


def test_voters_outside_the_run_are_not_counted_as_down() -> None:
    [finding] = evaluate(["zookeeper.quorum"], {"z1": healthy_hosts()["z1"]})
    assert finding.status == "unknown"
    assert "does not include 2 of the 3 voters" in finding.reason


def test_a_warning_that_may_become_a_cause_has_the_values_of_its_proof() -> None:
    """The command that proves missing prefixes runs in the BGP daemon's namespace."""
    no_prefixes = CaseEdit(hosts=["g1", "g2"], command="bgp.summary", replace=[("01:55:33        2", "01:55:33        0")])
    gateways = {name: (healthy.evidence(name), healthy.host(name)) for name in no_prefixes.hosts}
    for name, (evidence, _host) in gateways.items():
        no_prefixes.apply(name, evidence)
    [finding] = findings_on("g1", "bgp.prefixes", hosts_with(gateways))
    assert finding.values["namespace"] == "bgp-14f2c21"


@pytest.mark.parametrize(
    ("selector", "status"),
    [
        ("from all", "pass"),
        ("not from all fwmark 0xca6c", "pass"),
        ("not from all to 192.0.2.0/24", "pass"),
        ("from all to 192.0.2.0/24", "warn"),
        ("from all fwmark 0x1", "warn"),
        ("from all iif eth1", "warn"),
    ],
)
def test_a_default_route_in_another_table_counts_only_if_ordinary_traffic_uses_that_table(selector: str, status: str) -> None:
    rules = f"200:\t{selector} lookup 200\n32766:\tfrom all lookup main\n"
    routes = f"10.0.0.0/24 dev eth0 scope link\n### rules\n{rules}### table 200\ndefault via 10.0.0.1 dev eth0\n"
    [finding] = findings_on("c1", "underlay.route.default", edited_hosts("c1", "underlay.ip_route", stdout=routes))
    assert finding.status == status


@pytest.mark.parametrize(("partner", "status"), [("c1", "pass"), ("g2", "fail")])
def test_a_gateway_needs_a_compute_host_in_its_zone_even_if_the_run_lacks_that_host(partner: str, status: str) -> None:
    """The gateway g1 moves to a new zone, whose only other member is left out of the run."""
    last_octet = {"c1": 11, "g1": 14, "g2": 15}
    members = [
        {"host_id": f"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a{last_octet[name]}", "ip": f"172.16.0.{last_octet[name]}"}
        for name in ("g1", partner)
    ]
    new_zone = NodeEdit(
        "TunnelZone", add={"at": ["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002"], "name": "tz2", "type": "VXLAN", "hosts": members}
    )
    g1_in_old_zone = r'\{"host_id":"[^"]*","ip":"172.16.0.14"\},'
    hosts = edited_hosts("a1", "topology.nsdb", regex=[(g1_in_old_zone, "")], nodes=[new_zone])
    del hosts[partner]
    [finding] = findings_on("g1", "overlay.zone.shared", hosts)
    assert finding.status == status


def test_a_finding_about_a_shared_host_id_lists_all_clones_however_many() -> None:
    original = healthy_hosts()["c1"]
    clones = {f"clone{number}": {**original, "host": {**original["host"], "name": f"clone{number}"}} for number in range(25)}
    [finding] = findings_on("c1", "agent.host_id.unique", healthy_hosts() | clones)
    assert len(finding.values["twins"]) == 25
