"""Test that every check can fail, pass and be unknown, starting from the hosts' raw output."""

from __future__ import annotations

from collections import defaultdict
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from simulator import healthy

from tests.support.checks.check_cases import CASES, changed_outputs
from tests.support.checks.collected_hosts import CollectedHost, fleet_views

HERE = Path(__file__).resolve().parent

ROLES = HERE.parents[3] / "roles"
CHECKS = {check.id: check for check in checks.load_checks(sorted(ROLES.glob("*/checks.yml")))}
THRESHOLDS = checks.load_thresholds(sorted(ROLES.glob("*/defaults/main.yml")))


def evaluate(ids: list[str], built: list[dict[str, Any]], status_in_nova: str = "") -> list[Any]:
    return checks.evaluate([CHECKS[one] for one in ids], built, fleet_views(built, status_in_nova), THRESHOLDS)


@pytest.fixture(scope="module")
def healthy_facts() -> dict[str, dict[str, Any]]:
    return {name: CollectedHost(evidence, healthy.host(name)) for name, evidence in healthy.fleet().items()}


def changed(case: dict[str, Any], healthy_facts: dict[str, dict[str, Any]]) -> list[dict[str, Any]]:
    """Return all hosts' facts after the case's change, rebuilding only those of the changed hosts."""
    touched = {name: CollectedHost(*collected) for name, collected in changed_outputs(case).items()}
    return list({**healthy_facts, **touched}.values())


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case['check']}-{case['expect']}-{case.get('note', '')}".rstrip("-"))
def test_case(case: dict[str, Any], healthy_facts: dict[str, dict[str, Any]]) -> None:
    found = evaluate([case["check"]], changed(case, healthy_facts), case.get("nova", ""))
    where = case.get("at", case["host"] if isinstance(case["host"], str) else "")
    of_host = [one for one in found if where in ("*", one.subject.host) and case.get("name", one.subject.name) == one.subject.name]
    statuses = {one.status for one in of_host}
    assert case["expect"] in statuses, [(str(one.subject), one.status, one.message, one.reason) for one in found]
    assert "error" not in statuses
    assert not any("a necessary value" in one.reason for one in found), "the check needs an unknown_reason"
    for one in of_host:
        if one.status == case["expect"]:
            assert case.get("says", "") in one.message + one.reason
            assert one.reason if one.status in ("unknown", "skipped") else "unknown" not in one.message or case.get("vague")
            assert "never" not in case or case["never"] not in one.message
            assert case.get("fix", "") in one.remedy
            assert one.remedy if one.status in ("fail", "warn") else True


def test_a_healthy_fleet_passes(healthy_facts: dict[str, dict[str, Any]]) -> None:
    found = evaluate(list(CHECKS), list(healthy_facts.values()))
    assert [
        (one.check, str(one.subject), one.status, one.message, one.reason) for one in found if one.status not in ("pass", "skipped")
    ] == []
    passing_cases = {case["check"] for case in CASES if case["expect"] in ("pass", "info")}
    assert {one.check for one in found if one.status == "pass"} | passing_cases == set(CHECKS)


def test_voters_outside_the_run_are_not_counted_as_down(healthy_facts: dict[str, dict[str, Any]]) -> None:
    (finding,) = evaluate(["zookeeper.quorum"], [healthy_facts["z1"]])
    assert finding.status == "unknown"
    assert "does not include 2 of the 3 voters" in finding.reason


def test_a_warning_that_may_become_a_cause_has_the_values_of_its_proof(healthy_facts: dict[str, dict[str, Any]]) -> None:
    no_prefixes = {"host": ["g1", "g2"], "item": "bgp.summary", "replace": ["01:55:33        2", "01:55:33        0"]}
    found = evaluate(["bgp.prefixes"], changed(no_prefixes, healthy_facts))
    assert [one.values["namespace"] for one in found if one.subject.host == "g1"] == ["bgp-14f2c21"]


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
def test_a_default_route_in_another_table(selector: str, status: str, healthy_facts: dict[str, dict[str, Any]]) -> None:
    rules = f"200:\t{selector} lookup 200\n32766:\tfrom all lookup main\n"
    text = f"10.0.0.0/24 dev eth0 scope link\n### rules\n{rules}### table 200\ndefault via 10.0.0.1 dev eth0\n"
    found = evaluate(["underlay.route.default"], changed({"host": "c1", "item": "underlay.ip_route", "text": text}, healthy_facts))
    assert [finding.status for finding in found if finding.subject.host == "c1"] == [status]


@pytest.mark.parametrize(("left_out", "number", "status"), [("c1", 11, "pass"), ("g2", 15, "fail")])
def test_a_gateway_shares_its_zone_only_with_a_host_outside_the_run(
    left_out: str, number: int, status: str, healthy_facts: dict[str, dict[str, Any]]
) -> None:
    members = [{"host_id": f"2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a{octet}", "ip": f"172.16.0.{octet}"} for octet in (14, number)]
    zone = {"at": ["a1c9c3f5-1f0c-4d4b-8b22-0a5e4c0d0002"], "name": "tz2", "type": "VXLAN", "hosts": members}
    nsdb = {"host": "a1", "item": "topology.nsdb"}
    g1_leaves = {**nsdb, "regex": [r'\{"host_id":"[^"]*","ip":"172.16.0.14"\},', ""]}
    hosts = changed({**nsdb, "nodes": [{"kind": "TunnelZone", "add": zone}], "and": [g1_leaves]}, healthy_facts)
    found = evaluate(["overlay.zone.shared"], [host for host in hosts if host["host"]["name"] != left_out])
    assert [finding.status for finding in found if finding.subject.host == "g1"] == [status]


def test_a_finding_keeps_all_the_hosts_that_it_is_about(healthy_facts: dict[str, dict[str, Any]]) -> None:
    original = healthy_facts["c1"]
    clones = [{**original, "host": {**original["host"], "name": f"clone{number}"}} for number in range(25)]
    ids = [check.id for check in CHECKS.values() if check.definition.causes.other_hosts == "twins"]
    found = evaluate(ids, [*healthy_facts.values(), *clones])
    assert [len(finding.values["twins"]) for finding in found if finding.subject.host == "c1"] == [25]


def test_a_pass_names_its_evidence(healthy_facts: dict[str, dict[str, Any]]) -> None:
    found = evaluate(list(CHECKS), list(healthy_facts.values()))
    assert {one.check for one in found if one.status == "pass" and not one.evidence} <= {"meta.host.answered"}


def test_every_check_has_its_three_cases() -> None:
    """The healthy fleet serves as the passing case for each failing one."""
    seen = defaultdict(set)
    for case in CASES:
        seen[case["check"]].add(case["expect"])
    can_find = {name for name, check in CHECKS.items() if {status for status, _when in check.status_conditions} & {"fail", "warn", "info"}}
    lacking = {
        name: seen[name]
        for name in CHECKS
        if (name in can_find and not seen[name] & {"fail", "warn", "info"}) or "unknown" not in seen[name]
    }
    assert lacking == {}
    assert set(seen) <= set(CHECKS)


def test_an_unresponsive_fleet_is_unknown_throughout() -> None:
    """No check passes without evidence, and the only failure is that the hosts did not respond."""
    unresponsive = [
        CollectedHost({}, {**healthy.host(name), "state": "not_reached", "reason": "timed out", "clock": {}}) for name in healthy.NAMES
    ]
    found = evaluate(list(CHECKS), unresponsive)
    assert {(one.check, one.status) for one in found if one.status not in ("unknown", "skipped")} == {("meta.host.answered", "fail")}
    assert {one.check for one in found} == set(CHECKS)


def test_a_smoke_run_has_no_second_round() -> None:
    """With only one round, checks that need a second sample are skipped and none fails."""
    first = [
        CollectedHost({key: output for key, output in evidence.items() if key[1] == 1}, healthy.host(name))
        for name, evidence in healthy.fleet().items()
    ]
    found = evaluate(list(CHECKS), first)
    odd = [(one.check, str(one.subject), one.status, one.reason) for one in found if one.status not in ("pass", "skipped")]
    assert odd == []
