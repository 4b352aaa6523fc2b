"""Test the diagnosis: its format, its completeness, and its independence of the order of its inputs."""

from __future__ import annotations

import json
import random

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, HostSummary, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.types import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Waiver
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Run
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from msgspec.structs import replace

from tests.support.reports.report_cases import broken_fleet, finding, healthy_fleet, symptoms

SCHEMA = schema_of(Diagnosis)


def valid(inputs: DiagnosisInput) -> dict:
    made = diagnosis(inputs)
    jsonschema.Draft202012Validator(SCHEMA).validate(made)
    return made


def test_schema_describes_everything() -> None:
    jsonschema.Draft202012Validator.check_schema(SCHEMA)

    def walk(node: object) -> None:
        if isinstance(node, dict):
            for name, inner in node.get("properties", {}).items():
                assert "description" in inner or "$ref" in inner, name
            for inner in node.values():
                walk(inner)

    walk(SCHEMA)


def test_broken_fleet() -> None:
    made = valid(broken_fleet())
    assert [(cause["number"], cause["explains"]["findings"]) for cause in made["causes"]] == [(1, 18), (2, 3)]
    assert made["verdict"] == {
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
    assert made["coverage"]["hosts"]["total"] == 16
    (unresponsive,) = [one for one in made["coverage"]["hosts"]["incomplete"] if one["state"] == "not_reached"]
    assert (unresponsive["not_reached_by"], unresponsive["reached_by"]) == (["compute2", "zk1"], [])
    assert [(one["reason"], one["count"], one["unresponsive"]) for one in made["unknown"]] == [
        ("nodetool did not respond within 10 s", 4, False),
        ("the host was not reached", 2, True),
    ]
    assert [one["subject"]["host"] for one in made["waived"]] == ["compute8"]
    assert [(one["check"], one["count"]) for one in made["warnings"]] == [("underlay.time.offset", 2)]
    assert made["causes"][0]["symptoms"][0]["hosts"] == ["api1", "compute1", "compute2", "compute3", "gateway1", "gateway2"]


def test_healthy_fleet() -> None:
    made = valid(healthy_fleet())
    assert made["causes"] == made["unconfirmed"] == made["warnings"] == made["unknown"] == made["next"] == []
    assert made["verdict"]["worst"] == "pass"
    assert made["coverage"]["checks"] == {"total": 14, "checked": 13, "partly_checked": 0, "not_checked": 0, "not_applicable": 1}


def test_nothing_at_all() -> None:
    made = valid(DiagnosisInput(hosts=[], findings=[]))
    assert made["verdict"]["worst"] == "pass"


def test_the_order_of_findings_and_hosts_does_not_matter() -> None:
    inputs = broken_fleet()
    shuffler = random.Random(1)
    findings, hosts = list(inputs.findings), list(inputs.hosts)
    shuffler.shuffle(findings)
    shuffler.shuffle(hosts)
    assert json.dumps(diagnosis(replace(inputs, findings=findings, hosts=hosts))) == json.dumps(diagnosis(inputs))


def test_no_failure_is_lost() -> None:
    """Each failure is a cause, a symptom, waived, or set aside on purpose."""
    stray = finding("operator.own", "compute3", message="three is one too many")
    inputs = broken_fleet()
    made = valid(replace(inputs, findings=[*inputs.findings, stray]))
    assert made["causes"][-1]["title"] == "compute3: three is one too many"
    shown = [one for cause in made["causes"] for one in cause["findings"]]
    shown += [one for cause in made["causes"] for group in cause["symptoms"] for one in group["findings"]]
    shown += made["unconfirmed"] + [one for one in made["waived"] if one["status"] == "fail"]
    failed = [one for one in [*inputs.findings, stray] if one.status == "fail"]
    assert {(one["check"], one["subject"]["text"]) for one in shown} == {(one.check, str(one.subject)) for one in failed}


@pytest.mark.parametrize(
    ("status", "threshold", "exceeded"),
    [
        ("fail", "fail", True), ("fail", "warn", True), ("fail", "never", False), ("warn", "fail", False), ("warn", "warn", True),
        ("unknown", "warn", False), ("pass", "warn", False), ("info", "warn", False),
    ],
)  # fmt: skip
def test_threshold(status: str, threshold: str, exceeded: bool) -> None:
    made = valid(
        DiagnosisInput(hosts=[], findings=[finding("a.b", "h", status), finding("a.c", "h", "pass")], run=Run(threshold=threshold))
    )
    assert (made["verdict"]["worst"], made["verdict"]["exceeded"]) == (status, exceeded)


def test_a_waived_failure_counts_for_nothing() -> None:
    waived = finding("a.b", "h", waiver=Waiver("known", "2027-01-01"))
    made = valid(DiagnosisInput(hosts=[], findings=[waived]))
    assert (made["verdict"]["worst"], made["causes"], len(made["waived"])) == ("pass", [], 1)


def test_a_broken_check_is_the_tools_failure() -> None:
    broken = finding("a.b", "h", "error", reason="ZeroDivisionError")
    made = valid(DiagnosisInput(hosts=[], findings=[broken], tool_errors=["facts of h: KeyError"]))
    assert made["verdict"]["tool_failed"]
    assert made["tool_errors"] == ["a.b on h: ZeroDivisionError", "facts of h: KeyError"]


def test_a_cause_that_only_warns_is_a_warning() -> None:
    root, effect = finding("a.root", "h", "warn", "one server is down"), finding("a.effect", "h", "warn")
    made = valid(
        DiagnosisInput(hosts=[], findings=[root, effect], causes=[Cause("redundancy is lost", (root,), symptoms([effect], "a.root"))])
    )
    assert made["causes"] == []
    assert [(one["check"], one["title"]) for one in made["warnings"]] == [("a.root", "redundancy is lost")]


def test_warnings_of_a_check_that_differ_are_represented_by_the_first() -> None:
    found = [finding("a.root", host, "warn", f"{host} gave partial output: {host}.log") for host in ("h1", "h2")]
    assert [one["title"] for one in valid(DiagnosisInput(hosts=[], findings=found))["warnings"]] == [
        "2 similar warnings, such as: h1 gave partial output: h1.log"
    ]


def test_a_symptom_explained_twice_counts_once() -> None:
    root, effect = finding("a.root", "h"), finding("a.effect", "h")
    twice = (*symptoms([effect], "a.root"), *symptoms([effect], "a.middle"))
    (cause,) = valid(DiagnosisInput(hosts=[], findings=[root, effect], causes=[Cause("t", (root,), twice)]))["causes"]
    assert cause["explains"]["findings"] == 1
    assert cause["symptoms"][0]["explained_by"] == ["a.middle", "a.root"]


def test_an_unresponsive_host_that_others_reach() -> None:
    found = [finding("underlay.ping.peer", "a", "pass", peer="b", kind="pair"), finding("meta.host.answered", "b")]
    made = valid(DiagnosisInput(hosts=[HostSummary("a"), HostSummary("b", state="not_reached")], findings=found, unconfirmed=[found[1]]))
    assert made["coverage"]["hosts"]["incomplete"][0]["reached_by"] == ["a"]


def test_a_run_without_any_result_is_not_healthy() -> None:
    verdict = diagnosis(DiagnosisInput(hosts=[], findings=[]))["verdict"]
    assert (verdict["outcome"], verdict["exceeded"]) == ("incomplete", True)


def test_the_author_of_a_check_finds_the_missing_fields() -> None:
    unknown = finding("site.mtu", "compute1", "unknown", reason="a value is missing", values={"name": "eth0", "mtu": None})
    [group] = valid(replace(healthy_fleet(), findings=[unknown]))["unknown"]
    assert group["missing_fields"] == {"site.mtu": ["mtu"]}


def test_what_is_unknown_of_the_whole_cloud_comes_first() -> None:
    of_hosts = [finding("underlay.time.offset", host, "unknown", reason="no time daemon") for host in ("compute1", "compute2")]
    of_cloud = finding("topology.sync", "", "unknown", reason="Neutron does not respond")
    made = valid(replace(healthy_fleet(), findings=[*of_hosts, of_cloud]))
    assert [group["reason"] for group in made["unknown"]] == ["Neutron does not respond", "no time daemon"]
