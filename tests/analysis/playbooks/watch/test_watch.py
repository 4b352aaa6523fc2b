# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose the records of the playbook watch. ../recorded/watch/NOTES.md says what happened during each."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.collect import outages_so_far
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.incidents import follow_up
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from msgspec.structs import replace
from real_records import extract_recording

from tests.support import RECORDED
from tests.support.analyses import diagnose, outcome_of, path_of_day
from tests.support.runs.live_runs import diagnose_live, edit_roots


@pytest.fixture(scope="module")
def watches(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Record]:
    """Return the records by name: healthy, outage, pause and flap."""
    directory = tmp_path_factory.mktemp("watch")
    for archive in (RECORDED / "watch").glob("*.tar.xz"):
        extract_recording(archive, directory)
    return {path.name: Record.open(path) for path in directory.iterdir()}


def test_a_watch_of_a_healthy_cloud_checks_its_five_hosts_and_shows_no_outage(watches) -> None:
    diagnosis = diagnose(watches["healthy"])
    assert outcome_of(diagnosis) == "healthy"
    assert diagnosis["timeline"] == []
    assert diagnosis["counts"]["by_check"]["underlay.watch.host"]["pass"] == 5


@pytest.mark.parametrize(
    ("name", "patterns"),
    [
        # A qdisc let compute2 send nothing for 3 s in every 30. It was in place when the run began.
        ("outage", {"underlay.watch.host@compute2": r"for about 3 s, 3[01] s apart", "underlay.link.queue@compute2": "pfifo"}),
        # ZooKeeper on zk1 was suspended every 12 s, and the upstream router cleared its BGP sessions every 15 s.
        ("pause", {"zookeeper.watch.answers@zk1": "every 12 s", "bgp.watch.session@gw1": "15 s apart"}),
        # eth1 of compute1 was down for 2 s in every 7. BGP on gw1 still remembers the resets of "pause".
        ("flap", {"underlay.watch.link@compute1": "eth1 .* 2 s every 7 s.*all pings of compute1", "bgp.session.stable@gw1": ""}),
    ],
)
def test_each_recurring_fault_is_one_cause_whose_description_gives_its_rhythm(watches, name: str, patterns: dict[str, str]) -> None:
    descriptions = {}
    for cause in diagnose(watches[name])["causes"]:
        root = cause["findings"][0]
        descriptions[f"{root['check']}@{root['subject']['host']}"] = cause["description"]

    assert descriptions.keys() == patterns.keys()
    for finding, pattern in patterns.items():
        assert re.search(pattern, descriptions[finding])


def test_the_report_draws_every_outage(watches) -> None:
    analysis = Analysis(watches["outage"])
    timeline = analysis.diagnosis["timeline"]
    assert timeline[0]["label"] == "all pings of compute2"
    assert len(timeline[0]["outages"]) == 2

    assert analysis.write_reports() == []
    drawn = analysis.record.read_text("report.html").count('<rect class="bad"')
    assert drawn == sum(len(row["outages"]) for row in timeline)


def test_a_running_watch_prints_one_line_for_each_outage(watches) -> None:
    assert outages_so_far(watches["healthy"], "zk1") == []
    lines = [line for line in outages_so_far(watches["pause"], "zk1") if line.endswith(" UTC  ZooKeeper on zk1: silent")]
    assert len(set(lines)) == len(lines) >= 3


# ---- later runs


def run_on(day: int, record: Record, directory: Path, **manifest: Any) -> Diagnosis:
    """Diagnose a copy of the record, with these changes to its manifest, as the run of that day."""
    copy = Record.open(shutil.copytree(record.path, path_of_day(directory, day), ignore=shutil.ignore_patterns("findings")))
    copy.update_manifest(manifest)
    return diagnose_live(copy)


def pretend_the_watch_sampled_110_seconds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(follow_up, "_seconds_sampled", lambda _record, _host: 110)


@pytest.mark.parametrize(("turns", "minutes"), [(1, 2), (3, 4), (1000, 120)], ids=["one turn", "three turns", "at most two hours"])
def test_the_suggested_watch_after_a_fix_covers_more_than_two_periods_in_each_turn(watches, turns, minutes, tmp_path) -> None:
    """The outage recurs every 30 s. In a large fleet, the hosts take turns in being watched.

    Each turn lasts as long as the recorded watch, a little over a minute. The total is rounded up to whole minutes.
    """
    command = run_on(10, watches["outage"], tmp_path, turns=turns)["next"][0]["action"]
    assert "diagnostics.troubleshoot" in command
    assert command.endswith(f"-e midonet_minutes={minutes}")


def test_a_recurring_loss_stays_open_until_a_watch_was_long_enough_to_see_it(watches, tmp_path, monkeypatch) -> None:
    """The healthy record has samples for only 24 s, whatever length its manifest claims. The outage recurs every 30 s."""
    qdisc, title = (cause["title"] for cause in run_on(10, watches["outage"], tmp_path, finished=None)["causes"])  # ended by Ctrl-C
    healthy = watches["healthy"]
    still_open = f"not checked again: {title}; needs a watch with -e midonet_minutes=2; last seen less than a minute ago"
    assert run_on(11, healthy, tmp_path)["history"] == [still_open, f"fixed: {qdisc}"]
    [line] = run_on(12, healthy, tmp_path, watch_s=120)["history"]
    assert line.startswith(f"not checked again: {title}; the watch sampled only 24 s")

    pretend_the_watch_sampled_110_seconds(monkeypatch)
    assert run_on(13, healthy, tmp_path, watch_s=120)["history"] == [f"not seen in 120 s: {title}"]


def test_a_loss_that_returns_under_another_check_is_replaced_and_not_fixed(watches, tmp_path) -> None:
    """The resets of gw1's BGP session are bgp.session.stable in the first run, and bgp.watch.session in the second."""
    run_on(10, watches["flap"], tmp_path)
    earlier_causes = run_on(11, watches["pause"], tmp_path)["earlier_causes"]
    outcomes = {cause["findings"][0]["check"]: cause["outcome"] for cause in earlier_causes}
    assert outcomes == {"underlay.watch.link": "unchecked", "bgp.session.stable": "replaced"}


@pytest.mark.parametrize(
    ("check", "subject", "outcome"),
    [
        ("underlay.packets.discarded", {"kind": "counter", "name": "UdpInCsumErrors", "key": "UdpInCsumErrors"}, "unseen"),
        ("underlay.ping.peer", {"kind": "pair", "peer": "zk1"}, "unchecked"),
    ],
    ids=["a counter that stands still", "a pair that was not probed"],
)
def test_an_earlier_cause_without_a_new_finding_is_unseen_only_if_it_was_watched(watches, check, subject, outcome, tmp_path, monkeypatch):
    run_on(10, watches["outage"], tmp_path)
    edit_roots(tmp_path, lambda root: replace(root, check=check, subject=replace(root.subject, **subject)))

    pretend_the_watch_sampled_110_seconds(monkeypatch)
    earlier_causes = run_on(11, watches["healthy"], tmp_path, watch_s=120)["earlier_causes"]
    assert [cause["outcome"] for cause in earlier_causes if cause["watch_s"]] == [outcome]
