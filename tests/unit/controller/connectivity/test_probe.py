"""The pace and the retries of probe.py."""

from __future__ import annotations

import runpy
from pathlib import Path

PROBE = runpy.run_path(str(Path(__file__).parents[4] / "roles/connectivity/files/probe.py"))


def test_probes_wait_for_a_slow_agent() -> None:
    events: list[str] = []
    pace = PROBE["Pace"]()
    pace.link = object()
    pace.let_agent_catch_up = lambda: events.append("|")
    for _probe in range(20):
        pace.wait()
        events.append("p")
    assert max(map(len, "".join(events).split("|"))) == 4


def test_a_lost_probe_is_tried_again_with_more_patience() -> None:
    waits: list[float] = []
    assert PROBE["round_trip_ms"](0.15, waits.append) is None
    assert [round(seconds, 2) for seconds in waits] == [0.01, 0.02, 0.04, 0.08]
