# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Confirmation watches an agent that received packets but shows no result. The cases are edits of a real agent that hung."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.collect import _AGENT_WATCH_STEP_S, WATCH_LIMIT_S
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import Round
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support.edits import Edit, replaced, rewritten, unresponsive
from tests.support.records import record_with

HUNG = "nova-agent-hung-on-quiet-host"
CLOCK = "1798688892 2026-12-31 03:48:12 +0000\n"


def reported(received: int, processed: int, abandoned: int = 0, minute: int = 48, state: int = 0) -> Edit:
    """Return an edit that logs these deltas of the agent's counters at `minute`. The watch began during minute 47."""
    counts = {"NetlinkMeter.notifications": received, "worker-0.packetsProcessed": processed, "worker-0.packetsDropped": abandoned}
    counts["worker-0.statePacketsProcessed"] = state
    lines = [
        f"2026.12.31 03:{minute - 1 + later}:10.000 compute1 - type=METER, name={name}, count={500 + later * count}\n"
        for later in (0, 1)
        for name, count in counts.items()
    ]
    return rewritten("compute1", "agent.metrics", lambda _text: CLOCK + "".join(lines))


def in_the_end(pattern: str, new: str) -> Edit:
    return replaced("compute1", "overlay.datapath", pattern, new, rounds=(2,))


def for_two_minutes(record) -> None:
    record.add_evidence("compute1", [replace(record.outputs("compute1")["overlay.datapath", 1], started="2026-12-31T03:46:27Z")])


NO_METRICS = rewritten("compute1", "agent.metrics", lambda _text: CLOCK)
DROPS = rewritten("compute1", "overlay.datapath", lambda text: f"{text}port 99 drops 5\n")
WATCHES = {
    "it processes nothing": ([reported(60, 0)], "faults"),
    "it gives every packet up": ([reported(60, 0, 60)], "faults"),
    "rules drop its pings": ([reported(60, 60)], "healthy"),
    "rules drop a flood of pings, and so does the rate limit": ([reported(9000, 600), for_two_minutes], "healthy"),
    "it hung during its last report": ([reported(60, 16)], "incomplete"),
    "its good report is older than the watch": ([reported(60, 60, minute=47)], "incomplete"),
    "a flow expires": ([in_the_end("Flows  17", "Flows  16")], "healthy"),
    "without metrics, it answers ARP": ([NO_METRICS, in_the_end("Hits   8421", "Hits   8419")], "healthy"),
    "without metrics, it does nothing": ([NO_METRICS], "incomplete"),
    "without metrics, it ignores a few": ([NO_METRICS, in_the_end("Misses 2917", "Misses 2892")], "incomplete"),
    "an old flow drops packets": ([NO_METRICS, DROPS, in_the_end("drops 5", "drops 55"), in_the_end("8421", "8471")], "incomplete"),
    "it takes only flow state": ([reported(60, 0, 55, state=5)], "faults"),
    "the datapath cannot be read again": ([reported(60, 60), in_the_end("(?s).*", "")], "incomplete"),
    "the host stops responding": ([unresponsive("compute1")], "incomplete"),
}


@pytest.mark.parametrize("name", WATCHES)
def test_what_a_watch_shows(name, tmp_path):
    edits, outcome = WATCHES[name]
    record = record_with(tmp_path, [reported(60, 60)], [*edits, unresponsive("192.0.2.10")], name=HUNG)
    assert Analysis(record).diagnosis["verdict"]["outcome"] == outcome


@pytest.mark.parametrize(
    ("edits", "is_watched"),
    [
        pytest.param([reported(60, 60), in_the_end("Misses 2917", "Misses 2890")], True, id="three packets"),
        pytest.param([reported(60, 60), in_the_end("Misses 2917", "Misses 2887")], False, id="no demand"),
        pytest.param([reported(5, 0), in_the_end("Misses 2917", "Misses 2887")], True, id="demand before the run"),
        pytest.param([reported(60, 0)], False, id="a certain failure"),
    ],
)
def test_who_is_watched(edits, is_watched, tmp_path):
    record = record_with(tmp_path, edits, name=HUNG)
    plan = next(plan_rounds(state_of(record), record.hosts()), None)
    assert (plan and (plan.watched_hosts, plan.reads_topology)) == ((["compute1"], False) if is_watched else None)


@pytest.mark.parametrize(("edits", "seconds"), [([], WATCH_LIMIT_S), ([reported(60, 60)], _AGENT_WATCH_STEP_S)])
def test_a_watch_ends_with_the_first_result_or_at_its_limit(edits, seconds, tmp_path, monkeypatch):
    record = record_with(tmp_path, edits, name=HUNG)
    slept: list[float] = []
    monkeypatch.setattr(record, "collected_at", lambda _host: 0)
    monkeypatch.setattr(collect, "time", SimpleNamespace(time=lambda: sum(slept), sleep=slept.append))
    action = SimpleNamespace(_record=record, _run_round=lambda *_given: {"answered": 1})
    host = Mock(options=Mock(replay=""))
    host.name = "compute1"
    collect.ActionModule._watch_agent(action, host, Round(2))
    assert sum(slept) == seconds
