"""Test that the JUnit XML is valid for any text, and has one failure for each problem to repair."""

from __future__ import annotations

import xml.etree.ElementTree as ET  # only our own output is parsed

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.junit import junit
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from tests.support.reports.report_cases import HOSTS, broken_fleet, finding, healthy_fleet

ROLES = {host: host.rstrip("0123456789") for host in HOSTS}


def junit_of(inputs: DiagnosisInput) -> ET.Element:
    """Return the root element of the JUnit report."""
    return ET.fromstring(junit(diagnosis(inputs), inputs.findings, ROLES).encode("utf-8"))


def results_of(root: ET.Element, classname: str, check: str) -> dict[str, str]:
    """Return the children of one test case, such as failure or skipped, as {tag: message}."""
    case = root.find(f".//testcase[@classname='{classname}'][@name='{check}']")
    return {child.tag: child.get("message") or child.text for child in case}


def test_each_root_cause_and_unconfirmed_failure_fails_the_case_of_its_check_and_role() -> None:
    """The root causes are a full disk, a stopped ZooKeeper and a low MTU. That compute7 answers neither SSH nor pings is unconfirmed."""
    failed_cases = junit_of(broken_fleet()).findall(".//testcase[failure]")
    assert {f"{case.get('classname')} {case.get('name')}" for case in failed_cases} == {
        "midonet.simulation.zk zookeeper.process",
        "midonet.underlay.compute meta.host.answered",
        "midonet.underlay.compute underlay.mtu.consistent",
        "midonet.underlay.compute underlay.ping.peer",
        "midonet.underlay.zk underlay.ping.peer",
        "midonet.underlay.zk underlay.resource.disk",
        "midonet.verdict verdict",
    }


def test_a_cause_fails_its_symptom_is_skipped_and_a_warning_is_only_printed() -> None:
    """ZooKeeper is stopped on one of three servers, which explains two failed agents. Two clocks are slightly off."""
    root = junit_of(broken_fleet())
    title = "ZooKeeper has no quorum: zk2 and zk3 do not serve"
    assert results_of(root, "midonet.simulation.zk", "zookeeper.process") == {"failure": f"1 of 3 failed: {title}"}
    assert results_of(root, "midonet.simulation.compute", "agent.process.midolman") == {
        "skipped": f"2 of 2 explained: follows from: {title}"
    }
    assert results_of(root, "midonet.underlay.compute", "underlay.time.offset")["system-out"].startswith("2 of 2 warned")


def test_the_counts_of_each_suite_match_its_cases_and_add_up_to_the_totals() -> None:
    root = junit_of(broken_fleet())
    for suite in root:
        cases = list(suite.iter("testcase"))
        for attribute, tag in (("failures", "failure"), ("errors", "error"), ("skipped", "skipped")):
            assert int(suite.get(attribute)) == sum(case.find(tag) is not None for case in cases)
        assert int(suite.get("tests")) == len(cases)
    for attribute in ("tests", "failures", "errors", "skipped"):
        assert int(root.get(attribute)) == sum(int(suite.get(attribute)) for suite in root)


def test_a_healthy_fleet_has_a_passing_case_for_each_check_and_role() -> None:
    """There are 13 checks on 5 roles, one skipped check, and the verdict."""
    root = junit_of(healthy_fleet())
    assert {"tests": "67", "failures": "0", "errors": "0", "skipped": "1"}.items() <= root.attrib.items()
    assert root.find("testsuite[@name='underlay']/testcase").get("classname") == "midonet.underlay.api"


def test_crashes_of_the_tool_are_errors_and_make_the_verdict_an_error() -> None:
    inputs = healthy_fleet()
    crashed = finding("a.b", "h", "error", reason="boom")  # in the layer underlay, by default
    root = junit_of(replace(inputs, findings=[*inputs.findings, crashed], tool_errors=["facts of h: KeyError"]))
    assert [suite.get("name") for suite in root if suite.get("errors") != "0"] == ["verdict", "underlay", "tool"]


@given(st.text(), st.binary())
def test_the_xml_is_well_formed_whatever_text_a_host_prints(text: str, raw: bytes) -> None:
    hostile = text + raw.decode("utf-8", "surrogateescape") + "\x00\x1b]]>&<\"'\ufffe\ud800"
    findings = [
        finding("a.b", hostile, status, hostile, reason=hostile, remedy=hostile, name=hostile, peer=hostile)
        for status in ("fail", "warn", "unknown", "error", "pass")
    ]
    root = junit_of(DiagnosisInput(hosts=[], findings=findings, tool_errors=[hostile]))
    assert (root.get("errors"), root.get("failures")) == ("2", "1")  # the verdict is an error too


def test_a_failure_s_message_is_the_title_of_its_cause() -> None:
    cause = diagnosis(broken_fleet())["causes"][0]
    failure = junit_of(broken_fleet()).find(f".//testcase[@name='{cause['findings'][0]['check']}']/failure")
    assert failure.get("message").endswith(cause["title"])
    assert cause["findings"][0]["message"] in failure.text
