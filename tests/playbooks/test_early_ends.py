"""A run that ends early says why, and leaves no green JUnit report. test_planner.py covers signals and killed processes."""

from __future__ import annotations

import errno
import json
import os
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.delivery import unfinished
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.outcome import Outcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import collect
from junitparser import JUnitXml

from tests.support.runs.runner import ROOT

HEALTHY = ROOT / "tests/inventories/demo-healthy"
SMOKE = ("ansible-playbook", "midonet.diagnostics.smoke", "-i", str(ROOT / "tests/inventories/demo"), "--limit", "zookeeper")
OPTIONS = ("-e", f"midonet_replay={HEALTHY} midonet_layers=zookeeper midonet_accept_incomplete=true")


@pytest.fixture
def latest(tmp_path):
    """Return the link "latest", which leads to an earlier run."""
    (tmp_path / "records/earlier").mkdir(parents=True)
    link = tmp_path / "records/latest"
    link.symlink_to("earlier")
    return link


def errors_in(record: Path) -> list[str]:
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
    ended = in_process.run(*SMOKE, *OPTIONS)
    (record,) = in_process.records()
    assert ended.code == 4 and "cannot be written: No space left on device" in ended.lines[-1], ended.output
    assert f"midonet.diagnostics.analyse -i localhost, -e midonet_record=records/{record.name} " in ended.lines[-1]
    assert errors_in(latest) == [ended.lines[-1].removeprefix("ERROR: ")]


def test_a_temporary_disk_that_is_full_from_the_start_is_named(in_process, latest, monkeypatch):
    fill_temporary_disk(monkeypatch, 0)
    ended = in_process.run(*SMOKE, *OPTIONS)
    assert ended.code == 4 and "No space left on device" in ended.output and "analyse" not in ended.output, ended.output
    assert not latest.is_symlink()


@pytest.mark.parametrize(
    ("playbook", "options", "is_kept"), [("smoke", {}, False), ("smoke", {"midonet_dry_run": True}, True), ("analyse", {}, True)]
)
def test_a_refused_run_leaves_no_earlier_report_in_place_of_its_own(in_process, latest, playbook, options, is_kept):
    in_process.refusal(playbook, {"midonet_require": "metadata", **options})
    assert latest.is_symlink() == is_kept


def test_the_latest_report_fails_until_the_run_has_written_its_own(in_process, latest, monkeypatch):
    while_running = []
    round_1_jobs = collect.round_1_jobs

    def observe(*arguments, **options):
        while_running.extend(errors_in(latest))
        return round_1_jobs(*arguments, **options)

    monkeypatch.setattr(collect, "round_1_jobs", observe)
    assert in_process.run(*SMOKE, *OPTIONS).code == 0
    assert "was killed" in while_running[0] and errors_in(latest) == []


def test_the_latest_record_can_be_replayed(in_process, latest):
    latest.unlink()
    latest.symlink_to(HEALTHY)
    ended = in_process.run(*SMOKE, *OPTIONS, "-e", "midonet_replay=records/latest")
    assert all(host["state"] == "complete" for host in states_of(latest)), ended.output
    assert latest.resolve() == in_process.records()[0]


def states_of(record: Path) -> list[dict]:
    return [json.loads((record / "hosts" / host / "host.json").read_text()) for host in ("zk1", "zk2", "zk3")]


def test_a_crash_after_the_junit_report_is_added_to_it(in_process, latest, monkeypatch):
    monkeypatch.setattr(reports, "markdown", lambda *_given: 1 / 0)
    ended = in_process.run(*SMOKE, *OPTIONS)
    assert ended.code == 4 and "ZeroDivisionError" in errors_in(latest)[0], ended.output
    assert "functions" in [suite.name for suite in JUnitXml.fromfile(str(latest / "junit.xml"))]


@pytest.mark.parametrize("has_results", [False, True])
def test_a_full_disk_keeps_only_a_report_that_fails(tmp_path, monkeypatch, has_results):
    outcome = Outcome(record=str(tmp_path))
    unfinished.write_placeholder(outcome)
    if has_results:
        (tmp_path / "junit.xml").write_text('<testsuites><testsuite name="functions"/></testsuites>')
    monkeypatch.setattr(Directory, "write", Mock(side_effect=OSError(errno.ENOSPC, "full")))
    unfinished.mark_failed(outcome, "interrupted")
    assert (tmp_path / "junit.xml").exists() != has_results
