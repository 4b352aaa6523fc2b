"""Intermittent faults in the lab are named with their host and period, and are never called fixed from one sample."""

from __future__ import annotations

import re
import tarfile
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.diagnose import RunResult, after_recheck
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis import recheck
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import Criteria
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import pipeline

RECORDS = Path(__file__).parent / "watch"


@pytest.fixture(scope="module")
def records(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Record]:
    directory = tmp_path_factory.mktemp("watch")
    for path in RECORDS.glob("*.tar.xz"):
        with tarfile.open(path) as archive:
            archive.extractall(directory, filter="data")
    return {path.name: Record.open(path) for path in directory.iterdir()}


def roots(diagnosis: dict[str, Any]) -> dict[tuple[str, str], str]:
    """The title of each cause, by the check and host of its first finding."""
    return {(cause["findings"][0]["check"], cause["findings"][0]["subject"]["host"]): cause["description"] for cause in diagnosis["causes"]}


def test_a_healthy_cloud_stays_healthy(records: dict[str, Record]) -> None:
    diagnosis = pipeline.diagnose(records["healthy"])
    assert (diagnosis["verdict"]["outcome"], diagnosis["timeline"]) == ("healthy", [])
    assert diagnosis["counts"]["by_check"]["underlay.watch.host"]["pass"] == 5
    assert recheck.seconds_to_watch(diagnosis) == 0


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("outage", {("underlay.watch.host", "compute2"): r"for about 3 s, 3[01] s apart"}),
        ("pause", {("zookeeper.watch.answers", "zk1"): "every 12 s", ("bgp.watch.session", "gw1"): "15 s apart"}),
        ("flap", {("underlay.watch.link", "compute1"): "eth1 .* 2 s every 7 s.*all pings of compute1", ("bgp.session.stable", "gw1"): ""}),
    ],
)
def test_each_fault_is_one_cause(records: dict[str, Record], name: str, expected: dict[tuple[str, str], str]) -> None:
    titles = roots(pipeline.diagnose(records[name]))
    assert titles.keys() == expected.keys()
    for root, pattern in expected.items():
        assert re.search(pattern, titles[root])


def test_the_report_draws_every_outage(records: dict[str, Record]) -> None:
    record = records["outage"]
    diagnosis = pipeline.diagnose(record)
    assert pipeline.render(record, diagnosis) == []
    assert (diagnosis["timeline"][0]["label"], len(diagnosis["timeline"][0]["bad"])) == ("all pings of compute2", 2)
    assert record.read_text("report.html").count('<rect class="bad"') == sum(len(row["bad"]) for row in diagnosis["timeline"])


def test_a_loss_is_watched_for_more_than_two_periods(records: dict[str, Record]) -> None:
    assert 62 < recheck.seconds_to_watch(pipeline.diagnose(records["outage"])) <= 93


@pytest.mark.parametrize(("watched_s", "summary"), [(24, "not seen in 24 s: 1 cause"), (0, "could not be checked: 1 cause")])
def test_a_loss_is_never_fixed(records: dict[str, Record], watched_s: int, summary: str) -> None:
    assert pipeline.seconds_watched(records["healthy"], ["compute1", "compute2"]) == 24
    assert recheck.changes(pipeline.compare(records["outage"], records["healthy"]), watched_s)[1] == summary


def test_a_loss_that_returns_under_another_check_is_not_fixed() -> None:
    def cause(check: str, host: str) -> dict[str, Any]:
        finding = {"check": check, "subject": {"kind": "host", "host": host, "peer": ""}, "after": "pass"}
        return {"title": check, "judged": True, "findings": [finding]}

    gone = [cause("underlay.link.errors", "c1"), cause("underlay.link.carrier", "c2")]
    compared = {"causes": {"gone": gone, "still": [], "new": [cause("underlay.watch.host", "c1")]}, "findings": {"cleared": []}}
    assert recheck.changes(compared, 120) == (["fixed   underlay.link.carrier"], "fixed: 1 cause; not fixed: 1 cause", False)


@pytest.mark.parametrize(("after", "summary"), [(None, "not seen in 120 s: 1 cause"), ("unknown", "could not be checked: 1 cause")])
def test_a_counter_that_stands_still_has_no_finding(after: str | None, summary: str) -> None:
    finding = {"check": "underlay.packets.discarded", "after": after, "subject": {"host": "c1", "peer": ""}}
    causes = {"gone": [{"title": "discards", "judged": False, "findings": [finding]}], "still": [], "new": []}
    assert recheck.changes({"causes": causes, "findings": {"cleared": []}}, 120)[1] == summary


@pytest.mark.parametrize(("watched_s", "outcome", "exceeded"), [(24, "healthy", False), (0, "incomplete", True)])
def test_a_cause_that_could_not_be_checked_does_not_end_with_0(
    records: dict[str, Record], watched_s: int, outcome: str, exceeded: bool
) -> None:
    changed = recheck.changes(pipeline.compare(records["outage"], records["healthy"]), watched_s)
    assert after_recheck(RunResult("healthy", False, "healthy"), changed, Criteria())[:2] == (outcome, exceeded)


def test_each_outage_is_a_line(records: dict[str, Record]) -> None:
    assert pipeline.outages_so_far(records["healthy"], "zk1") == []
    lines = [line for line in pipeline.outages_so_far(records["pause"], "zk1") if line.endswith(" UTC  ZooKeeper on zk1: silent")]
    assert len(set(lines)) == len(lines) >= 3
