# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the progress counter of a collection round, and the status line."""

from __future__ import annotations

import os
import sys

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import base, display, progress

ERASE_LINE, WRAP_OFF, WRAP_ON = "\r\x1b[K", "\x1b[?7l", "\x1b[?7h"


def counter_with_started_hosts(started: int, hosts: int, deadline_s: int, watches: bool = False) -> progress.Progress:
    """Return a counter that prints nothing by itself, and on which compute0, compute1 and so on have started at time 0."""
    counter = progress.Progress("round 1", hosts, deadline_s, watches=watches)
    counter.stop()
    for number in range(started):
        counter.started(f"compute{number}", 0)
    return counter


def test_the_counter_names_the_first_three_hosts_that_it_waits_for() -> None:
    counter = counter_with_started_hosts(999, hosts=1000, deadline_s=30)
    assert counter.line(1) == "round 1: 0 of 1,000 responded, waiting for compute0, compute1, compute2 and 996 more"


def test_for_the_last_hosts_the_counter_shows_the_time_until_the_latest_deadline() -> None:
    """compute0 and compute1 end without a response. gw1 starts at 100 s, so its deadline is at 130 s."""
    counter = counter_with_started_hosts(999, hosts=1000, deadline_s=30)
    for number in range(998):
        counter.done(f"compute{number}", responded=number not in (0, 1))
    counter.started("gw1", 100)
    assert counter.line(109) == "round 1: 996 of 1,000 responded, waiting for compute998, gw1, 21 s left"


def test_during_a_watch_the_counter_shows_only_the_time_that_is_left() -> None:
    counter = counter_with_started_hosts(11, hosts=11, deadline_s=600, watches=True)
    assert counter.line(60) == "watching 11 hosts, 540 s left"


@pytest.mark.parametrize(
    ("open_output", "expected"),
    [(os.openpty, f"{ERASE_LINE}{WRAP_OFF}round 1: 0 of 2 responded"), (os.pipe, "round 1: 0 of 2 responded\n")],
    ids=["terminal", "log"],
)
def test_the_counter_overwrites_its_line_only_on_a_terminal(monkeypatch: pytest.MonkeyPatch, open_output, expected: str) -> None:
    monkeypatch.setattr(progress, "_FIRST_LOG_S", 0.05)
    monkeypatch.setenv("TERM", "xterm")
    reading, writing = open_output()
    counter = progress.Progress("round 1", 2, 30, writing)
    shown = os.read(reading, 1000).decode()
    counter.stop()
    os.close(reading)
    os.close(writing)
    assert shown.startswith(expected)


def test_other_output_erases_the_status_line_once(capfd: pytest.CaptureFixture[str]) -> None:
    stdout, stderr = display._GuardedStream(sys.stdout), display._GuardedStream(sys.stdout)
    stdout.write(display.status_line("analysing"))
    stderr.write("warning\n")
    stdout.write("result\n")
    assert capfd.readouterr().out.endswith(f"analysing{WRAP_ON}{ERASE_LINE}warning\nresult\n")


def test_a_log_gets_each_activity_but_few_of_its_updates(monkeypatch: pytest.MonkeyPatch) -> None:
    """The activity is the text before the colon. An update of it is logged only after _LOG_INTERVAL_S."""
    monkeypatch.setattr(display, "_IS_TERMINAL", False)
    logged: list[str] = []
    action = base.BaseAction.__new__(base.BaseAction)
    action.say = logged.append
    for text in ("reading: 900", "reading: 1,800", "checking: 1", "checking: 2"):
        action.show_progress(text)
    monkeypatch.setattr(base, "_LOG_INTERVAL_S", 0)
    action.show_progress("checking: 3")
    assert logged == ["reading: 900", "checking: 1", "checking: 3"]
