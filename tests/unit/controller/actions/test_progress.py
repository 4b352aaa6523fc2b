"""Test the progress counter of a collection round."""

from __future__ import annotations

import os

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import progress


def test_it_names_who_is_missing() -> None:
    counter = progress.Progress(1000, 30)
    counter.stop()
    for number in range(999):
        counter.started(f"compute{number}", 0)
    assert counter.line(1) == "0 of 1,000 responded, waiting for compute0, compute1, compute2 and 996 more"
    for number in range(998):
        counter.done(f"compute{number}", responded=number > 1)
    counter.started("gw1", 100)
    assert counter.line(109) == "996 of 1,000 responded, waiting for compute998, gw1, 21 s left"


def test_a_watch_is_not_waiting_for_responses() -> None:
    counter = progress.Progress(11, 600, watches=True)
    counter.stop()
    for number in range(11):
        counter.started(f"compute{number}", 0)
    assert counter.line(60) == "watching 11 hosts, 540 s left"


@pytest.mark.parametrize(("opened", "expected"), [(os.openpty, b"\r\x1b[K0 of 2 responded"), (os.pipe, b"0 of 2 responded\n")])
def test_in_place_only_on_a_terminal(monkeypatch: pytest.MonkeyPatch, opened, expected: bytes) -> None:
    monkeypatch.setattr(progress, "_LOG_S", 0.05)
    monkeypatch.setenv("TERM", "xterm")
    reading, writing = opened()
    counter = progress.Progress(2, 30, writing)
    shown = os.read(reading, 1000)
    counter.stop()
    os.close(reading)
    os.close(writing)
    assert shown.startswith(expected)
