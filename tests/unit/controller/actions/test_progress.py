"""Test the progress counter of a collection round, and the status line."""

from __future__ import annotations

import os
import sys

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import base, display, progress


def test_it_names_who_is_missing() -> None:
    counter = progress.Progress("round 1", 1000, 30)
    counter.stop()
    for number in range(999):
        counter.started(f"compute{number}", 0)
    assert counter.line(1) == "round 1: 0 of 1,000 responded, waiting for compute0, compute1, compute2 and 996 more"
    for number in range(998):
        counter.done(f"compute{number}", responded=number > 1)
    counter.started("gw1", 100)
    assert counter.line(109) == "round 1: 996 of 1,000 responded, waiting for compute998, gw1, 21 s left"


def test_a_watch_is_not_waiting_for_responses() -> None:
    counter = progress.Progress("round 1", 11, 600, watches=True)
    counter.stop()
    for number in range(11):
        counter.started(f"compute{number}", 0)
    assert counter.line(60) == "watching 11 hosts, 540 s left"


@pytest.mark.parametrize(
    ("opened", "expected"), [(os.openpty, b"\r\x1b[K\x1b[?7lround 1: 0 of 2 responded"), (os.pipe, b"round 1: 0 of 2 responded\n")]
)
def test_in_place_only_on_a_terminal(monkeypatch: pytest.MonkeyPatch, opened, expected: bytes) -> None:
    monkeypatch.setattr(progress, "_FIRST_LOG_S", 0.05)
    monkeypatch.setenv("TERM", "xterm")
    reading, writing = opened()
    counter = progress.Progress("round 1", 2, 30, writing)
    shown = os.read(reading, 1000)
    counter.stop()
    os.close(reading)
    os.close(writing)
    assert shown.startswith(expected)


def test_other_output_erases_the_status_line_once(capfd: pytest.CaptureFixture[str]) -> None:
    stdout, stderr = display._GuardedStream(sys.stdout), display._GuardedStream(sys.stdout)
    stdout.write(display.status_line("analysing"))
    stderr.write("warning\n")
    stdout.write("result\n")
    assert capfd.readouterr().out.endswith("analysing\x1b[?7h\r\x1b[Kwarning\nresult\n")


def test_a_log_gets_each_activity_but_few_of_its_updates(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(display, "_IS_TERMINAL", False)
    logged: list[str] = []
    action = base.BaseAction.__new__(base.BaseAction)
    action.say = logged.append
    for text in ("reading: 900", "reading: 1,800", "checking: 1", "checking: 2"):
        action.show_progress(text)
    monkeypatch.setattr(base, "_LOG_INTERVAL_S", 0)
    action.show_progress("checking: 3")
    assert logged == ["reading: 900", "checking: 1", "checking: 3"]
