"""Test the diagnosis: its format, its completeness, and its independence of the order of its inputs."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Waiver
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Run
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from msgspec.structs import replace

from tests.support.reports.report_cases import broken_fleet, finding, healthy_fleet, symptoms

SCHEMA = schema_of(Diagnosis)
VALIDATOR = jsonschema.Draft202012Validator(SCHEMA)


def validated_diagnosis(inputs: DiagnosisInput) -> dict:
    """Build the diagnosis, validate it against its schema, and return it."""
    result = diagnosis(inputs)
    VALIDATOR.validate(result)
    return result


@pytest.fixture(scope="module")
def broken() -> dict:
    """Return the diagnosis of broken_fleet()."""
    return validated_diagnosis(broken_fleet())


def undescribed_fields(schema: object) -> Iterator[str]:
    if isinstance(schema, dict):
        yield from (name for name, field in schema.get("properties", {}).items() if "description" not in field and "$ref" not in field)
        for inner in schema.values():
            yield from undescribed_fields(inner)


def test_the_schema_is_valid_and_describes_every_field() -> None:
    jsonschema.Draft202012Validator.check_schema(SCHEMA)
    assert list(undescribed_fields(SCHEMA)) == []


def test_causes_are_numbered_and_sum_up_their_symptoms(broken: dict) -> None:
    lost_quorum, low_mtu = broken["causes"]
    assert (lost_quorum["number"], low_mtu["number"]) == (1, 2)
    assert lost_quorum["explains"]["findings"] == 18  # the quorum, 12 connections, 2 agents, 2 BGP sessions and the API
    assert low_mtu["explains"]["findings"] == 3  # paths from or to the host with that MTU
    assert lost_quorum["symptoms"][0]["hosts"] == ["api1", "compute1", "compute2", "compute3", "gateway1", "gateway2"]


def test_the_verdict_of_a_broken_fleet_has_its_faults_and_its_gap(broken: dict) -> None:
    assert broken["verdict"] == {
        "outcome": "faults",
        "source": "live",
        "scope": "",
        "not_checked": [
            {
                "text": "1 host did not respond: compute7",
                "hosts": ["compute7"],
                "fix": "check that the host is up, and that SSH reaches it at the address and port in the inventory",
            }
        ],
        "worst": "fail",
        "threshold": "fail",
        "exceeded": True,
        "tool_failed": False,
        "tested_pairs": 0,
    }


def test_an_unresponsive_host_lists_the_peers_that_cannot_reach_it_either(broken: dict) -> None:
    """In broken_fleet(), compute7 is down, and the pings to it from compute2 and zk1 are lost."""
    hosts = broken["coverage"]["hosts"]
    [unresponsive] = [host for host in hosts["incomplete"] if host["state"] == "not_reached"]
    assert hosts["total"] == 16
    assert unresponsive["not_reached_by"] == ["compute2", "zk1"]
    assert unresponsive["reached_by"] == []


def test_unknown_findings_are_grouped_by_their_reason(broken: dict) -> None:
    slow_tool, lost_host = broken["unknown"]
    assert {"reason": "nodetool did not respond within 10 s", "count": 4, "unresponsive": False}.items() <= slow_tool.items()
    assert {"reason": "the host was not reached", "count": 2, "unresponsive": True}.items() <= lost_host.items()


def test_warnings_are_grouped_by_check_and_waived_failures_are_listed_apart(broken: dict) -> None:
    """In broken_fleet(), two clocks are off, and the lost carrier of a spare port on compute8 is waived."""
    [warning], [waived] = broken["warnings"], broken["waived"]
    assert (warning["check"], warning["count"]) == ("underlay.time.offset", 2)
    assert waived["subject"]["host"] == "compute8"


def test_a_healthy_fleet_has_nothing_to_report_but_its_coverage() -> None:
    result = validated_diagnosis(healthy_fleet())
    assert result["causes"] == result["unconfirmed"] == result["warnings"] == result["unknown"] == result["next"] == []
    assert result["verdict"]["worst"] == "pass"
    assert result["coverage"]["checks"] == {"total": 14, "checked": 13, "partly_checked": 0, "not_checked": 0, "not_applicable": 1}


def test_the_order_of_findings_and_hosts_does_not_matter() -> None:
    inputs = broken_fleet()
    shuffler = random.Random(1)
    findings, hosts = list(inputs.findings), list(inputs.hosts)
    shuffler.shuffle(findings)
    shuffler.shuffle(hosts)
    assert json.dumps(diagnosis(replace(inputs, findings=findings, hosts=hosts))) == json.dumps(diagnosis(inputs))


def test_every_failure_appears_even_if_no_cause_mentions_it() -> None:
    """Each failure is a cause, a symptom, unconfirmed or waived. One that no cause mentions becomes a cause of its own."""
    stray = finding("operator.own", "compute3", message="three is one too many")
    inputs = broken_fleet()
    result = validated_diagnosis(replace(inputs, findings=[*inputs.findings, stray]))
    assert result["causes"][-1]["title"] == "compute3: three is one too many"
    shown = [entry for cause in result["causes"] for entry in cause["findings"]]
    shown += [entry for cause in result["causes"] for group in cause["symptoms"] for entry in group["findings"]]
    shown += result["unconfirmed"] + [entry for entry in result["waived"] if entry["status"] == "fail"]
    failed = [entry for entry in [*inputs.findings, stray] if entry.status == "fail"]
    assert {(entry["check"], entry["subject"]["text"]) for entry in shown} == {(entry.check, str(entry.subject)) for entry in failed}


@pytest.mark.parametrize(
    ("status", "threshold", "exceeded"),
    [
        ("fail", "fail", True), ("fail", "warn", True), ("fail", "never", False), ("warn", "fail", False), ("warn", "warn", True),
        ("unknown", "warn", False), ("pass", "warn", False), ("info", "warn", False),
    ],
)  # fmt: skip
def test_the_verdict_is_exceeded_if_the_worst_status_reaches_the_threshold(status: str, threshold: str, exceeded: bool) -> None:
    result = validated_diagnosis(
        DiagnosisInput(hosts=[], findings=[finding("a.b", "h", status), finding("a.c", "h", "pass")], run=Run(threshold=threshold))
    )
    assert (result["verdict"]["worst"], result["verdict"]["exceeded"]) == (status, exceeded)


def test_a_waived_failure_is_listed_but_is_no_cause_and_leaves_the_verdict_alone() -> None:
    waived = finding("a.b", "h", waiver=Waiver("known", "2027-01-01"))
    result = validated_diagnosis(DiagnosisInput(hosts=[], findings=[waived]))
    assert len(result["waived"]) == 1
    assert result["causes"] == []
    assert result["verdict"]["worst"] == "pass"


def test_a_crashed_check_is_reported_as_a_failure_of_the_tool() -> None:
    crashed = finding("a.b", "h", "error", reason="ZeroDivisionError")
    result = validated_diagnosis(DiagnosisInput(hosts=[], findings=[crashed], tool_errors=["facts of h: KeyError"]))
    assert result["verdict"]["tool_failed"]
    assert result["tool_errors"] == ["a.b on h: ZeroDivisionError", "facts of h: KeyError"]


def test_a_cause_that_only_warns_is_a_warning() -> None:
    root, effect = finding("a.root", "h", "warn", "one server is down"), finding("a.effect", "h", "warn")
    result = validated_diagnosis(
        DiagnosisInput(hosts=[], findings=[root, effect], causes=[Cause("redundancy is lost", (root,), symptoms([effect], "a.root"))])
    )
    assert result["causes"] == []
    assert [(entry["check"], entry["title"]) for entry in result["warnings"]] == [("a.root", "redundancy is lost")]


def test_warnings_of_a_check_that_differ_are_represented_by_the_first() -> None:
    findings = [finding("a.root", host, "warn", f"{host} gave partial output: {host}.log") for host in ("h1", "h2")]
    assert [entry["title"] for entry in validated_diagnosis(DiagnosisInput(hosts=[], findings=findings))["warnings"]] == [
        "2 similar warnings, such as: h1 gave partial output: h1.log"
    ]


def test_a_symptom_explained_twice_counts_once() -> None:
    root, effect = finding("a.root", "h"), finding("a.effect", "h")
    twice = (*symptoms([effect], "a.root"), *symptoms([effect], "a.middle"))
    (cause,) = validated_diagnosis(DiagnosisInput(hosts=[], findings=[root, effect], causes=[Cause("t", (root,), twice)]))["causes"]
    assert cause["explains"]["findings"] == 1
    assert cause["symptoms"][0]["explained_by"] == ["a.middle", "a.root"]


def test_an_unresponsive_host_lists_the_peers_that_do_reach_it() -> None:
    findings = [finding("underlay.ping.peer", "a", "pass", peer="b", kind="pair"), finding("meta.host.answered", "b")]
    result = validated_diagnosis(
        DiagnosisInput(hosts=[HostSummary("a"), HostSummary("b", state="not_reached")], findings=findings, unconfirmed=[findings[1]])
    )
    assert result["coverage"]["hosts"]["incomplete"][0]["reached_by"] == ["a"]


def test_a_run_without_any_result_is_incomplete_although_nothing_failed() -> None:
    verdict = validated_diagnosis(DiagnosisInput(hosts=[], findings=[]))["verdict"]
    assert verdict["worst"] == "pass"
    assert verdict["outcome"] == "incomplete"
    assert verdict["exceeded"] is True


def test_an_unknown_finding_names_its_null_fields_for_the_author_of_the_check() -> None:
    unknown = finding("site.mtu", "compute1", "unknown", reason="a value is missing", values={"name": "eth0", "mtu": None})
    [group] = validated_diagnosis(replace(healthy_fleet(), findings=[unknown]))["unknown"]
    assert group["missing_fields"] == {"site.mtu": ["mtu"]}


def test_a_gap_of_the_whole_cloud_comes_before_those_of_hosts() -> None:
    of_hosts = [finding("underlay.time.offset", host, "unknown", reason="no time daemon") for host in ("compute1", "compute2")]
    of_cloud = finding("topology.sync", "", "unknown", reason="Neutron does not respond")
    result = validated_diagnosis(replace(healthy_fleet(), findings=[*of_hosts, of_cloud]))
    assert [group["reason"] for group in result["unknown"]] == ["Neutron does not respond", "no time daemon"]
