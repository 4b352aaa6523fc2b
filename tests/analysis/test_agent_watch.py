# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A confirmation round watches an agent that has received packets but shows no result. The cases edit a real agent that hung.

Any result clears the agent: processed or sent packets, or changing flows. Metrics that show nothing processed prove that it is hung.
With neither, the run is incomplete.
"""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import Round

from tests.support.analyses import diagnose, next_confirmation_round, outcome_of
from tests.support.edits import ChangeOutput, Edit, replaced, unresponsive
from tests.support.nova_edits import READER
from tests.support.records import record_with

HUNG = "nova-agent-hung-on-quiet-host"
HOSTS_CLOCK = "1798688892 2026-12-31 03:48:12 +0000\n"  # the first line of agent.metrics
MISSES_IN_FIRST_SAMPLE = 2887  # of compute1's datapath; the second sample has 30 more


def metrics(received: int, processed: int, abandoned: int = 0, flow_state: int = 0, minute: int = 48) -> Edit:
    """Return an edit after which the agent logs these packet counts for the minute up to 03:MINUTE. The watch began at 03:47."""
    counts = {
        "NetlinkMeter.notifications": received,
        "worker-0.packetsProcessed": processed,
        "worker-0.packetsDropped": abandoned,
        "worker-0.statePacketsProcessed": flow_state,
    }
    line = "2026.12.31 03:{}:10.000 compute1 - type=METER, name={}, count={}\n".format
    before = [line(minute - 1, name, 500) for name in counts]
    after = [line(minute, name, 500 + count) for name, count in counts.items()]
    return ChangeOutput(hosts=["compute1"], command="agent.metrics", stdout="".join([HOSTS_CLOCK, *before, *after]))


def in_second_sample(pattern: str, new: str) -> Edit:
    """Return an edit of the datapath's second sample."""
    return replaced("compute1", "overlay.datapath", pattern, new, rounds=[2])


def new_misses(count: int) -> Edit:
    """Return an edit after which the datapath has passed so many packets to the agent between its samples."""
    return in_second_sample(r"Misses \d+", f"Misses {MISSES_IN_FIRST_SAMPLE + count}")


def watched_for_two_minutes(record: Record) -> None:
    first_sample = record.outputs("compute1")["overlay.datapath", 1]
    record.add_evidence("compute1", [replace(first_sample, started="2026-12-31T03:46:27Z")])


NO_METRICS = ChangeOutput(hosts=["compute1"], command="agent.metrics", stdout=HOSTS_CLOCK)
ALL_PROCESSED = metrics(received=60, processed=60)
OLD_FLOW_DROPS_50_PACKETS = [
    ChangeOutput(hosts=["compute1"], command="overlay.datapath", append="port 99 drops 5\n"),
    in_second_sample("drops 5", "drops 55"),
    in_second_sample("8421", "8471"),  # the datapath's hits
]
WATCHES = {
    "the agent processes nothing": ([metrics(received=60, processed=0)], "faults"),
    "the agent abandons every packet": ([metrics(received=60, processed=0, abandoned=60)], "faults"),
    "the agent processes only flow state": ([metrics(received=60, processed=0, abandoned=55, flow_state=5)], "faults"),
    "rules drop the packets": ([ALL_PROCESSED], "healthy"),
    "rules and the rate limit drop a flood": ([metrics(received=9000, processed=600), watched_for_two_minutes], "healthy"),
    "the agent hung during its last minute": ([metrics(received=60, processed=16)], "incomplete"),
    "the good metrics are older than the watch": ([metrics(received=60, processed=60, minute=47)], "incomplete"),
    "the agent removes an expired flow": ([in_second_sample("Flows  17", "Flows  16")], "healthy"),
    "without metrics, the agent answers ARP": ([NO_METRICS, in_second_sample("Hits   8421", "Hits   8419")], "healthy"),
    "without metrics, the agent does nothing": ([NO_METRICS], "incomplete"),
    "without metrics, the agent ignores a few packets": ([NO_METRICS, new_misses(5)], "incomplete"),
    "without metrics, only an old flow drops packets": ([NO_METRICS, *OLD_FLOW_DROPS_50_PACKETS], "incomplete"),
    "the datapath cannot be read again": ([ALL_PROCESSED, in_second_sample("(?s).*", "")], "incomplete"),
    "the host stops responding": ([unresponsive("compute1")], "incomplete"),
}


@pytest.mark.parametrize(("during_watch", "outcome"), WATCHES.values(), ids=WATCHES)
def test_the_watch_decides_whether_a_suspected_agent_is_hung(during_watch, outcome, tmp_path):
    without_topology = unresponsive(READER)  # a round that only watches does not read it
    record = record_with(tmp_path, [ALL_PROCESSED], [*during_watch, without_topology], name=HUNG)
    assert outcome_of(diagnose(record)) == outcome


@pytest.mark.parametrize(
    "edits",
    [[ALL_PROCESSED, new_misses(3)], [metrics(received=5, processed=0), new_misses(0)]],
    ids=["three packets during the run", "five packets before the run"],
)
def test_an_agent_with_a_few_unanswered_packets_is_watched(edits, tmp_path):
    plan = next_confirmation_round(record_with(tmp_path, edits, name=HUNG))
    assert plan.watched_hosts == ["compute1"]
    assert not plan.reads_topology


@pytest.mark.parametrize(
    "edits", [[ALL_PROCESSED, new_misses(0)], [metrics(received=60, processed=0)]], ids=["it got no packets", "it is certainly hung"]
)
def test_an_agent_is_not_watched_if_nothing_is_in_doubt(edits, tmp_path):
    assert next_confirmation_round(record_with(tmp_path, edits, name=HUNG)) is None


@pytest.mark.parametrize(
    ("edits", "expected_s"),
    [([], collect.WATCH_LIMIT_S), ([ALL_PROCESSED], collect._AGENT_WATCH_STEP_S)],
    ids=["no result: until the limit", "a result: one step"],
)
def test_a_watch_ends_with_the_first_result_or_at_its_limit(edits, expected_s, tmp_path, monkeypatch):
    record = record_with(tmp_path, edits, name=HUNG)
    slept_s: list[float] = []
    monkeypatch.setattr(collect, "time", SimpleNamespace(time=lambda: sum(slept_s), sleep=slept_s.append))
    monkeypatch.setattr(record, "collected_at", lambda _host: 0)
    action = SimpleNamespace(_record=record, _run_round=lambda *_arguments: {"answered": 1})
    host = Mock(options=Mock(replay=""))
    host.name = "compute1"

    collect.ActionModule._watch_agent(action, host, Round(2))
    assert sum(slept_s) == expected_s
