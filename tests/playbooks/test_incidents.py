# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Incidents outlast lost files, full disks and pruning, and a playbook lists them. Replays of real records count as the live runs here."""

from __future__ import annotations

import errno
import json
import shlex
import shutil
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.incidents import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import record_dir
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import records as record_steps

from tests.support import records
from tests.support.edits import Edit, NotInInventory, unresponsive
from tests.support.nova_edits import metadata_down_on
from tests.support.reports.metric_values import alerts_in, values_of
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import begin, count_replays_as_live, dated, finish, log_in, open_incidents
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, RunResult

FAULT = metadata_down_on("gw1")
SILENT = unresponsive("gw1")


class Timer:
    """Runs that publish their metrics, as those of the shipped timer do."""

    def __init__(self, runner: InProcess) -> None:
        self.runner = runner
        self.records = runner.path / "records"
        self.textfiles = runner.path / "textfiles"
        self.textfiles.mkdir()

    def run(self, *edits: Edit, cloud: str = "nova-healthy", options: str = "", publishes: bool = True) -> RunResult:
        source = self.runner.path / "source"
        shutil.rmtree(source, ignore_errors=True)
        replay(self.runner, records.record_with(source, edits, name=cloud).path)
        publish = "-e midonet_textfile_dir=textfiles" if publishes else ""
        return self.runner.play("troubleshoot", *shlex.split(f"{publish} {options}"))

    @property
    def published(self) -> str:
        return (self.textfiles / "midonet.prom").read_text()

    @property
    def alerts(self) -> set[tuple[str, ...]]:
        return alerts_in(self.published)


@pytest.fixture
def timer(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> Timer:
    """Return a timer whose only run so far found FAULT."""
    count_replays_as_live(monkeypatch)
    timer = Timer(in_process)
    assert timer.run(FAULT).code == EXIT_FAILED
    assert {severity for _incident, _check, severity in timer.alerts} == {"warning", "critical"}
    return timer


# ---- files that are lost


def damage_file(timer: Timer) -> None:
    next(timer.records.glob("incidents-*.json")).write_text('{"format": 1, "incidents": [')


def empty_roots(timer: Timer) -> None:
    file = next(timer.records.glob("incidents-*.json"))
    content = json.loads(file.read_text())
    content["incidents"][0]["roots"] = []
    file.write_text(json.dumps(content))


def delete_all_records(timer: Timer) -> None:
    shutil.rmtree(timer.records)


@pytest.mark.parametrize(
    ("lose", "note"), [(damage_file, "was damaged"), (empty_roots, "was damaged"), (delete_all_records, "was missing")]
)
def test_a_lost_file_is_reported_and_restored(timer: Timer, lose: Any, note: str) -> None:
    alerts = timer.alerts
    lose(timer)
    assert f"{note}, so the incidents were restored" in timer.run(SILENT).text
    assert timer.alerts == alerts
    assert values_of("incident_file_damaged_timestamp_seconds", timer.published)[()] > 0


def test_a_run_by_hand_restores_the_file_from_a_record(timer: Timer) -> None:
    damage_file(timer)
    ended = timer.run(publishes=False)
    assert (ended.code, "fixed: " in ended.text, "was damaged" in ended.text) == (EXIT_OK, True, True)
    assert len(list(timer.records.glob("incidents-*.damaged"))) == 1


def test_alerts_of_which_no_copy_is_left_do_not_end_in_silence(timer: Timer) -> None:
    delete_all_records(timer)
    (timer.textfiles / ".midonet-incidents.json").unlink()
    assert "lacks 1 published incident" in timer.run(SILENT).text
    assert values_of("incident_file_damaged_timestamp_seconds", timer.published)[()] > 0


def test_a_crash_in_the_update_changes_neither_the_exit_code_nor_the_alerts(timer: Timer, monkeypatch: pytest.MonkeyPatch) -> None:
    published = timer.published
    monkeypatch.setattr(stages, "updated", Mock(side_effect=ZeroDivisionError))
    ended = timer.run()
    assert (ended.code, timer.published) == (EXIT_OK, published)
    assert "the incidents and their alerts were not updated: ZeroDivisionError" in ended.text


@pytest.mark.parametrize("function", ["baseline_of", "Recheck", "with_history"])
def test_a_crash_while_following_up_is_shown_and_leaves_the_exit_code(timer: Timer, monkeypatch: pytest.MonkeyPatch, function: str) -> None:
    alerts = timer.alerts
    monkeypatch.setattr(analysis, function, Mock(side_effect=ZeroDivisionError))
    ended = timer.run()
    assert (ended.code, "were not checked again, because of an internal error" in ended.text) == (EXIT_OK, True)
    assert timer.alerts == (set() if function == "with_history" else alerts)  # that one only words what was found


# ---- space


def test_on_a_full_disk_alerts_go_on_and_one_record_is_kept_elsewhere(timer: Timer, tmp_path_factory: pytest.TempPathFactory) -> None:
    """The full disk is a stand-in: no new file can be written below the runner's directory."""
    first_alerts = timer.alerts
    memory = tmp_path_factory.mktemp("memory")
    write = Directory.write

    def write_unless_full(directory: Directory, *path: str, **arguments: Any) -> None:
        if directory.root.absolute() in (timer.records, timer.textfiles):
            raise OSError(errno.ENOSPC, "No space left on device")
        write(directory, *path, **arguments)

    with pytest.MonkeyPatch.context() as on_memory:
        on_memory.setattr(record_dir, "_MEMORY", memory)
        with pytest.MonkeyPatch.context() as full:
            full.setattr(Directory, "write", write_unless_full)
            full.setattr(record_steps, "has_free_space", lambda _directory, _hosts: False)
            timer.run(SILENT, metadata_down_on("compute1"))
            alerts = timer.alerts
            timer.run(SILENT, unresponsive("compute1"))
        assert first_alerts < alerts == timer.alerts
        assert values_of("record_dir_full", timer.published) == {(): 1}
        assert len(list(memory.glob("*/*/manifest.json"))) == 1

        timer.run(SILENT, unresponsive("compute1"))
        assert (timer.alerts, values_of("record_dir_full", timer.published)) == (alerts, {(): 0})
        assert list(memory.glob("*/incidents-*")) == []

        timer.run(SILENT, metadata_down_on("compute1"))
        assert all(Path(incident.first_record).exists() for incident in open_incidents(timer.records))


def test_the_first_record_of_an_incident_outlives_pruning_and_is_compressed(timer: Timer) -> None:
    [first] = timer.runner.records()
    for _run in range(2):
        timer.run(options="-e midonet_keep_records=1")
    kept, newest = timer.runner.records()
    assert kept == first
    assert list(first.glob("hosts/*/*.evidence")) == [] and list(newest.glob("hosts/*/*.gz")) == []
    assert timer.runner.read_record("analyse", {"midonet_record": str(first)}).code == EXIT_FAILED
    assert open_incidents(timer.records) == []


# ---- whose runs count


def test_a_second_cloud_has_its_own_incidents_and_may_not_publish_beside_the_first(timer: Timer) -> None:
    published = timer.published
    ended = timer.run(cloud="ha-bgp-session-down")
    assert (ended.code, timer.published) == (EXIT_ERROR, published)
    assert "belong to another cloud" in ended.text

    timer.runner.read_record("incidents", {})
    checks = sorted([incident["check"] for incident in cloud["incidents"]] for cloud in timer.runner.result["clouds"])
    assert checks == [["agent.metadata.proxy"], ["bgp.session"]]


def test_only_the_timers_own_waiver_ends_its_incident(timer: Timer) -> None:
    waiver = {"check": "agent.metadata.proxy", "host": "gw1", "reason": "known", "until": "2099-01-01", "accept_impact": True}
    timer.runner.write("waivers.yml", [waiver])
    timer.run(FAULT, options="-e midonet_waivers=waivers.yml", publishes=False)
    assert len(open_incidents(timer.records)) == 1
    timer.run(FAULT, options="-e midonet_waivers=waivers.yml")
    assert timer.alerts == set()


def test_a_dead_server_has_not_left_the_cloud_while_the_ensemble_counts_it(in_process: InProcess, monkeypatch: pytest.MonkeyPatch) -> None:
    count_replays_as_live(monkeypatch)
    timer = Timer(in_process)
    timer.run(cloud="ha-leader-killed")
    alerts = timer.alerts
    assert "this run leaves out 192.0.2.33" in timer.run(NotInInventory(["192.0.2.33"]), cloud="ha-leader-killed").text
    assert timer.alerts == alerts


def test_check_mode_a_replay_and_locate_change_no_incident(timer: Timer, monkeypatch: pytest.MonkeyPatch) -> None:
    log = log_in(timer.records)
    assert timer.run(options="--check", publishes=False).code == EXIT_OK
    timer.runner.play("locate", "-e", "midonet_vm=web1")
    monkeypatch.undo()
    assert timer.run(publishes=False).code == EXIT_OK
    assert log_in(timer.records) == log


# ---- the playbook


def test_the_printed_command_closes_an_incident_that_no_run_can_check(timer: Timer) -> None:
    timer.run(SILENT)
    listed = timer.runner.read_record("incidents", {})
    assert "open, last seen less than a minute ago: gw1 did not respond" in listed.text
    [command] = (line.split(maxsplit=1)[1] for line in listed.lines if line.split()[:1] == ["close"])

    assert "closed by hand" in timer.runner.run(*shlex.split(command)).text
    again = timer.runner.run(*shlex.split(command))
    assert (again.code, "there is no open incident" in again.text) == (EXIT_ERROR, True)
    timer.run(SILENT)
    assert timer.alerts == set()


def test_the_list_and_the_report_show_each_incident_and_the_periods_without_runs(in_process: InProcess) -> None:
    directory = in_process.path / "records"
    night = datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(hours=5)
    for minutes, edits in [(0, []), (15, [FAULT]), (30, [SILENT]), (45, []), (299, [])]:
        start = night + timedelta(minutes=minutes)
        record = records.record_with(in_process.path / str(minutes), edits)
        directory.mkdir(exist_ok=True)
        record = dated(Record.open(record.path.rename(directory / f"{start:%Y-%m-%dT%H-%M-%S}")), start)
        run = begin(record)
        finish(run)

    ended = in_process.read_record("incidents", {"midonet_since": night.isoformat()})
    [cloud] = in_process.result["clouds"]
    [incident] = cloud["incidents"]
    line = f"{night + timedelta(minutes=45):%H:%M}: outage, 2 VMs cause {incident['title']}"
    assert (ended.code, line in ended.text, incident["ending"]) == (EXIT_OK, True, "fixed")
    assert Path(incident["record"]) == in_process.records()[1]
    minutes = [[(datetime.fromisoformat(gap[key]) - night).seconds // 60 for key in ("start", "end")] for gap in cloud["gaps"]]
    assert list(zip([gap["kind"] for gap in cloud["gaps"]], minutes, strict=True)) == [("incomplete", [30, 31]), ("no_runs", [46, 299])]

    assert run.analysis.write_reports() == []
    report = run.record.read_text("report.html")
    assert (report.count('<rect class="incident"'), report.count('<rect class="unseen"')) == (1, 2)

    in_process.read_record("incidents", {"midonet_since": "1h"})
    assert in_process.result["clouds"][0]["incidents"] == []


def test_without_any_run_the_playbook_fails_instead_of_listing_no_incidents(ansible: Any) -> None:
    ended = ansible.playbook("incidents")
    assert (ended.code, "no live run has left a file of incidents" in ended.text) == (EXIT_ERROR, True)
