# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A planner that hangs is told from one that computes or waits for a long time."""

from __future__ import annotations

import itertools
import os
import socket
import threading
import time

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import planner, watchdog

HOUR_S = 3600
IDLE, BUSY = 0, 1  # shares of a processor
BLOCKED_ALARM_S, ENDLESS_LOOP_ALARM_S = 120, 610


def seconds_until_alarm(monkeypatch, *processor_shares: float, announced_wait_s: float = 0, record: str = "") -> float | None:
    """Observe processes that each use a constant share of a processor, and return when the alarm comes, or None after an hour."""
    observer = watchdog.Watchdog(1, announced_wait_s)
    for elapsed_s in itertools.takewhile(lambda seconds: seconds <= HOUR_S, itertools.count(watchdog.POLL_S, watchdog.POLL_S)):
        used = {pid: 1000 + load * elapsed_s for pid, load in enumerate(processor_shares)}
        monkeypatch.setattr(watchdog, "processor_seconds", lambda _group, used=used: used)
        if observer.poll(record):
            return elapsed_s
    return None


@pytest.mark.parametrize(
    ("processor_shares", "alarm_s"),
    [
        pytest.param([IDLE], BLOCKED_ALARM_S, id="blocked"),
        pytest.param([0.001], BLOCKED_ALARM_S, id="polling"),
        pytest.param([BUSY], ENDLESS_LOOP_ALARM_S, id="endless loop"),
        pytest.param([0.05], None, id="overloaded controller"),
        pytest.param([IDLE, 0.05], None, id="only its child works"),
        pytest.param([], None, id="no /proc"),
    ],
)
def test_only_a_hang_raises_the_alarm(monkeypatch, processor_shares, alarm_s):
    assert seconds_until_alarm(monkeypatch, *processor_shares) == alarm_s


def test_an_announced_wait_is_no_hang_until_it_is_overdue(monkeypatch):
    assert seconds_until_alarm(monkeypatch, IDLE, announced_wait_s=900) == 900 + BLOCKED_ALARM_S


def test_each_megabyte_of_a_record_allows_five_more_seconds_of_work(monkeypatch, tmp_path):
    (tmp_path / "hosts/zk1").mkdir(parents=True)
    with (tmp_path / "hosts/zk1/topology.evidence").open("wb") as evidence:
        evidence.truncate(400_000_000)
    assert seconds_until_alarm(monkeypatch, BUSY, record=str(tmp_path)) == ENDLESS_LOOP_ALARM_S + 400 * 5


def test_compressed_evidence_counts_with_about_its_plain_size(tmp_path):
    (tmp_path / "topology.evidence.gz").write_bytes(bytes(100))
    assert watchdog._evidence_bytes(str(tmp_path)) == 1000


def test_the_processor_time_is_that_of_the_main_thread():
    clock = time.pthread_getcpuclockid(threading.main_thread().ident)
    before_s = time.clock_gettime(clock)
    measured_s = watchdog.processor_seconds(os.getpgrp())[os.getpid()]
    assert before_s - 0.1 <= measured_s <= time.clock_gettime(clock) + 0.1


def test_an_announced_wait_lasts_until_the_next_complete_message(monkeypatch):
    """The planner announces a wait, and then sends a line in two pieces."""
    ours, planners = socket.socketpair()
    pieces = iter([b'{"wait_s": 900}\n', b'"a li', b'ne"\n'])
    announced = []

    def send_next(_connection, announced_wait_s):
        announced.append(announced_wait_s)
        if piece := next(pieces, None):
            planners.sendall(piece)
        else:
            planners.close()

    monkeypatch.setattr(planner, "_wait_for_data", send_next)
    with ours:
        assert list(planner._messages(ours))[-1] == "a line"
    assert announced == [0, 900, 900, 0]
