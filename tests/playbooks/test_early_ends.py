# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run that ends early says why, and leaves no green JUnit report. test_planner.py covers signals and killed processes."""

from __future__ import annotations

import errno
import os
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.delivery import unfinished
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.outcome import RunOutcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import collect
from junitparser import JUnitXml

from tests.support.runs.in_process import InProcess
from tests.support.runs.replays import HEALTHY_FLEET, HEALTHY_RECORD
from tests.support.runs.runner import EXIT_ERROR, EXIT_OK, RunResult


def short_smoke(in_process: InProcess, *options: str) -> RunResult:
    """Run smoke on the healthy ZooKeeper servers. It passes unless something ends it early."""
    only_zookeeper = ("--limit", "zookeeper", "-e", "midonet_layers=zookeeper midonet_accept_incomplete=true")
    return in_process.playbook("smoke", *HEALTHY_FLEET, *only_zookeeper, *options)


@pytest.fixture
def latest(tmp_path):
    """Return the link "latest", which leads to an earlier run."""
    (tmp_path / "records/earlier").mkdir(parents=True)
    link = tmp_path / "records/latest"
    link.symlink_to("earlier")
    return link


def junit_errors(record: Path) -> list[str]:
    report = JUnitXml.fromfile(str(record / "junit.xml"))
    return [result.message for suite in report for case in suite for result in case.result if case.is_error]


def fill_temporary_disk(monkeypatch: pytest.MonkeyPatch, writes_left: int) -> None:
    """Let only that many more files be written in Ansible's temporary directory. Later ones are left empty, as on a real disk."""
    write_bytes = Path.write_bytes
    allowed = iter(range(writes_left))

    def write(file: Path, data: bytes) -> int:
        if "/midonet-" in str(file) and next(allowed, None) is None:
            write_bytes(file, b"")
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        return write_bytes(file, data)

    monkeypatch.setattr(Path, "write_bytes", write)


@pytest.mark.parametrize("writes_left", [5, 8], ids=["while assigning jobs", "while saving results"])
def test_a_full_temporary_disk_is_named(in_process, latest, monkeypatch, writes_left):
    fill_temporary_disk(monkeypatch, writes_left)
    ended = short_smoke(in_process)
    (record,) = in_process.records()
    assert ended.code == EXIT_ERROR and "cannot be written: No space left on device" in ended.lines[-1], ended.output
    assert f"midonet.diagnostics.analyse -i localhost, -e midonet_record=records/{record.name} " in ended.lines[-1]
    assert junit_errors(latest) == [ended.lines[-1].removeprefix("ERROR: ")]


def test_a_temporary_disk_that_is_full_from_the_start_is_named(in_process, latest, monkeypatch):
    fill_temporary_disk(monkeypatch, writes_left=0)
    ended = short_smoke(in_process)
    assert ended.code == EXIT_ERROR and "No space left on device" in ended.output and "analyse" not in ended.output, ended.output
    assert not latest.is_symlink()


@pytest.mark.parametrize(
    ("playbook", "options", "keeps_link"),
    [
        pytest.param("smoke", {}, False, id="smoke"),
        pytest.param("smoke", {"midonet_dry_run": True}, True, id="a dry run writes no report"),
        pytest.param("analyse", {}, True, id="analyse makes no new record"),
    ],
)
def test_a_refused_run_removes_the_link_latest_if_it_would_have_moved_it(in_process, latest, playbook, options, keeps_link):
    """Otherwise a pipeline would publish the earlier run's report as that of this run."""
    impossible_option = {"midonet_require": "metadata"}
    in_process.refusal(playbook, impossible_option | options)
    assert latest.is_symlink() == keeps_link


def test_the_latest_report_fails_until_the_run_has_written_its_own(in_process, latest, monkeypatch):
    while_running = []
    round_1_jobs = collect.round_1_jobs

    def observe(*arguments, **options):
        while_running.extend(junit_errors(latest))
        return round_1_jobs(*arguments, **options)

    monkeypatch.setattr(collect, "round_1_jobs", observe)
    assert short_smoke(in_process).code == EXIT_OK
    assert "was killed" in while_running[0] and junit_errors(latest) == []


def test_the_latest_record_can_be_replayed(in_process, latest):
    latest.unlink()
    latest.symlink_to(HEALTHY_RECORD)
    ended = short_smoke(in_process, "-e", "midonet_replay=records/latest")
    assert [Record.open(latest).host(host).state for host in ("zk1", "zk2", "zk3")] == ["complete"] * 3, ended.output
    assert latest.resolve() == in_process.records()[0]


def test_a_crash_after_the_junit_report_is_added_to_it(in_process, latest, monkeypatch):
    monkeypatch.setattr(reports, "markdown", Mock(side_effect=ZeroDivisionError))
    ended = short_smoke(in_process)
    assert ended.code == EXIT_ERROR and "ZeroDivisionError" in junit_errors(latest)[0], ended.output
    assert "functions" in [suite.name for suite in JUnitXml.fromfile(str(latest / "junit.xml"))]


@pytest.mark.parametrize(("has_results", "is_kept"), [(False, True), (True, False)], ids=["the failing placeholder", "a finished report"])
def test_a_junit_report_that_cannot_be_marked_as_failed_is_kept_only_if_it_fails_already(tmp_path, monkeypatch, has_results, is_kept):
    outcome = RunOutcome(record=str(tmp_path))
    unfinished.write_placeholder(outcome)
    if has_results:
        (tmp_path / "junit.xml").write_text('<testsuites><testsuite name="functions"/></testsuites>')
    monkeypatch.setattr(Directory, "write", Mock(side_effect=OSError(errno.ENOSPC, "full")))
    unfinished.mark_failed(outcome, "interrupted")
    assert (tmp_path / "junit.xml").exists() == is_kept
