"""Test that the JUnit XML is valid for any text, and has one failure for each problem to repair."""

from __future__ import annotations

import xml.etree.ElementTree as ET  # only our own output is parsed

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.junit import junit
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from tests.support.reports.report_cases import HOSTS, broken_fleet, finding, healthy_fleet

ROLES = {host: host.rstrip("0123456789") for host in HOSTS}


def parsed(inputs: DiagnosisInput) -> ET.Element:
    return ET.fromstring(junit(diagnosis(inputs), inputs.findings, ROLES).encode("utf-8"))


def test_a_case_for_each_check_and_role() -> None:
    cases = {
        (case.get("classname"), case.get("name")): {one.tag: one.get("message") or one.text for one in case}
        for case in parsed(broken_fleet()).iter("testcase")
    }
    assert {" ".join(name) for name, told in cases.items() if "failure" in told} == {
        "midonet.simulation.zk zookeeper.process",
        "midonet.underlay.compute meta.host.answered",
        "midonet.underlay.compute underlay.mtu.consistent",
        "midonet.underlay.compute underlay.ping.peer",
        "midonet.underlay.zk underlay.ping.peer",
        "midonet.underlay.zk underlay.resource.disk",
        "midonet.verdict verdict",
    }
    assert cases["midonet.simulation.zk", "zookeeper.process"] == {
        "failure": "1 of 3 failed: ZooKeeper has no quorum: zk2 and zk3 do not serve"
    }
    quorum = "ZooKeeper has no quorum: zk2 and zk3 do not serve"
    assert cases["midonet.simulation.compute", "agent.process.midolman"] == {"skipped": f"2 of 2 explained: follows from: {quorum}"}
    assert cases["midonet.underlay.compute", "underlay.time.offset"]["system-out"].startswith("2 of 2 warned")


def test_counts_agree() -> None:
    root = parsed(broken_fleet())
    for suite in root:
        cases = list(suite.iter("testcase"))
        for attribute, tag in (("failures", "failure"), ("errors", "error"), ("skipped", "skipped")):
            assert int(suite.get(attribute)) == sum(case.find(tag) is not None for case in cases)
        assert int(suite.get("tests")) == len(cases)
    for attribute in ("tests", "failures", "errors", "skipped"):
        assert int(root.get(attribute)) == sum(int(suite.get(attribute)) for suite in root)


def test_healthy_fleet_has_its_passes() -> None:
    root = parsed(healthy_fleet())
    assert (root.get("tests"), root.get("failures"), root.get("errors"), root.get("skipped")) == ("67", "0", "0", "1")
    assert root.find("testsuite[@name='underlay']/testcase").get("classname") == "midonet.underlay.api"


def test_our_own_failures_are_errors() -> None:
    inputs = healthy_fleet()
    broken = finding("a.b", "h", "error", reason="boom")
    root = parsed(replace(inputs, findings=[*inputs.findings, broken], tool_errors=["facts of h: KeyError"]))
    assert [suite.get("name") for suite in root if suite.get("errors") != "0"] == ["verdict", "underlay", "tool"]


@given(st.text(), st.binary())
def test_any_words(text: str, raw: bytes) -> None:
    words = text + raw.decode("utf-8", "surrogateescape") + "\x00\x1b]]>&<\"'\ufffe\ud800"
    found = [
        finding("a.b", words, status, words, reason=words, remedy=words, name=words, peer=words)
        for status in ("fail", "warn", "unknown", "error", "pass")
    ]
    root = parsed(DiagnosisInput(hosts=[], findings=found, tool_errors=[words]))
    assert (root.get("errors"), root.get("failures")) == ("2", "1")  # the verdict is an error too


def test_a_failure_s_message_is_the_title_of_its_cause() -> None:
    cause = diagnosis(broken_fleet())["causes"][0]
    failure = parsed(broken_fleet()).find(f".//testcase[@name='{cause['findings'][0]['check']}']/failure")
    assert failure.get("message").endswith(cause["title"])
    assert cause["findings"][0]["message"] in failure.text
