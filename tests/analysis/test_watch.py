"""Intermittent faults in the lab are named with their host and period, and are never called fixed from one sample."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.collect import outages_so_far
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import previous_causes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording

from tests.support import RECORDED

RECORDS = RECORDED / "watch"


@pytest.fixture(scope="module")
def records(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Record]:
    directory = tmp_path_factory.mktemp("watch")
    for path in RECORDS.glob("*.tar.xz"):
        extract_recording(path, directory)
    return {path.name: Record.open(path) for path in directory.iterdir()}


def roots(diagnosis: dict[str, Any]) -> dict[tuple[str, str], str]:
    """Return the description of each cause, keyed by the check and host of its first finding."""
    return {(cause["findings"][0]["check"], cause["findings"][0]["subject"]["host"]): cause["description"] for cause in diagnosis["causes"]}


def test_a_healthy_cloud_stays_healthy(records: dict[str, Record]) -> None:
    diagnosis = Analysis(records["healthy"]).save_diagnosis()
    assert (diagnosis["verdict"]["outcome"], diagnosis["timeline"]) == ("healthy", [])
    assert diagnosis["counts"]["by_check"]["underlay.watch.host"]["pass"] == 5


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("outage", {("underlay.watch.host", "compute2"): r"for about 3 s, 3[01] s apart"}),
        ("pause", {("zookeeper.watch.answers", "zk1"): "every 12 s", ("bgp.watch.session", "gw1"): "15 s apart"}),
        ("flap", {("underlay.watch.link", "compute1"): "eth1 .* 2 s every 7 s.*all pings of compute1", ("bgp.session.stable", "gw1"): ""}),
    ],
)
def test_each_fault_is_one_cause(records: dict[str, Record], name: str, expected: dict[tuple[str, str], str]) -> None:
    titles = roots(Analysis(records[name]).save_diagnosis())
    assert titles.keys() == expected.keys()
    for root, pattern in expected.items():
        assert re.search(pattern, titles[root])


def test_the_report_draws_every_outage(records: dict[str, Record]) -> None:
    record = records["outage"]
    analysis = Analysis(record)
    diagnosis = analysis.save_diagnosis()
    assert analysis.write_reports() == []
    assert (diagnosis["timeline"][0]["label"], len(diagnosis["timeline"][0]["outages"])) == ("all pings of compute2", 2)
    assert record.read_text("report.html").count('<rect class="bad"') == sum(len(row["outages"]) for row in diagnosis["timeline"])


def run_on(day: int, record: Record, directory: Path, **manifest: Any) -> dict[str, Any]:
    """Diagnose a copy of the record as the run of that day."""
    copy = Record.open(shutil.copytree(record.path, directory / f"2026-12-{day}T03-00-00", ignore=shutil.ignore_patterns("findings")))
    copy.update_manifest(manifest)
    return Analysis(copy).save_diagnosis()


@pytest.mark.parametrize(("turns", "minutes"), [(1, 2), (3, 4), (1000, 120)])
def test_a_loss_is_watched_for_more_than_two_periods(records: dict[str, Record], turns: int, minutes: int, tmp_path: Path) -> None:
    command = run_on(10, records["outage"], tmp_path, turns=turns)["next"][0]["action"]
    assert "diagnostics.troubleshoot" in command and command.endswith(f"-e midonet_minutes={minutes}")


def test_a_loss_stays_open_until_a_long_watch(records: dict[str, Record], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    title = run_on(10, records["outage"], tmp_path, finished=None)["causes"][0]["title"]  # ended by Ctrl-C
    healthy = records["healthy"]
    assert run_on(11, healthy, tmp_path)["history"] == [f"not checked again: {title}; needs a watch with -e midonet_minutes=2"]
    assert run_on(12, healthy, tmp_path, watch_s=120)["history"] == [f"not checked again: {title}; the watch sampled only 24 s"]
    monkeypatch.setattr(previous_causes, "_seconds_sampled", lambda _record, _host: 110)
    assert run_on(13, healthy, tmp_path, watch_s=120)["history"] == [f"not seen in 120 s: {title}"]


def test_a_loss_that_returns_under_another_check_is_not_fixed(records: dict[str, Record], tmp_path: Path) -> None:
    run_on(10, records["flap"], tmp_path)
    earlier = run_on(11, records["pause"], tmp_path)["earlier_causes"]
    outcomes = {cause["findings"][0]["check"]: cause["outcome"] for cause in earlier}
    assert outcomes == {"underlay.watch.link": "unchecked", "bgp.session.stable": "replaced"}


@pytest.mark.parametrize(
    ("check", "subject", "outcome"),
    [
        ("underlay.packets.discarded", {"kind": "counter", "name": "UdpInCsumErrors", "key": "UdpInCsumErrors"}, "unseen"),
        ("underlay.ping.peer", {"kind": "pair", "peer": "zk1"}, "unchecked"),
    ],
    ids=["a counter that stands still", "a pair that was not probed"],
)
def test_a_subject_without_a_finding(records, check, subject, outcome, tmp_path, monkeypatch) -> None:
    diagnosis = run_on(10, records["outage"], tmp_path)
    root = diagnosis["causes"][0]["findings"][0]
    root.update(check=check, subject=root["subject"] | subject)
    Record.open(tmp_path / "2026-12-10T03-00-00").write_json("diagnosis.json", diagnosis)
    monkeypatch.setattr(previous_causes, "_seconds_sampled", lambda _record, _host: 110)
    assert run_on(11, records["healthy"], tmp_path, watch_s=120)["earlier_causes"][0]["outcome"] == outcome


def test_each_outage_is_a_line(records: dict[str, Record]) -> None:
    assert outages_so_far(records["healthy"], "zk1") == []
    lines = [line for line in outages_so_far(records["pause"], "zk1") if line.endswith(" UTC  ZooKeeper on zk1: silent")]
    assert len(set(lines)) == len(lines) >= 3
