# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that flow counters show no false loss, regardless of when flows start and end and when the two hosts are sampled."""

from __future__ import annotations

from collections import Counter
from datetime import UTC, datetime
from random import Random
from typing import NamedTuple

import pytest
import read_datapath
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from simulator import healthy

from tests.support.checks.collected_hosts import CollectedHost
from tests.support.checks.small_fleet import evaluate

pytestmark = pytest.mark.representative

DELIVERY = "overlay.tunnel.delivery"
LARGE = "overlay.tunnel.large"
BOOTED = 1_800_000_000
RUNS = 60
# In these runs, the only busy flow of the receiver ends just before its second sample.
RARE_SEEDS = (1815, 2128, 2962, 3156)


class Packet(NamedTuple):
    time: float
    size: int
    connection: int


def downloads(rng: Random) -> list[Packet]:
    """Generate the packets of short transfers, in some runs alongside a slow stream of small packets."""
    packets = stream(98, rng.uniform(0.5, 4)) if rng.random() < 0.5 else []
    for connection in range(1, rng.randint(10, 60)):
        start = rng.uniform(600, 1100)
        size = rng.choice((70, 1400))
        packets += [Packet(start + number / 500, size, connection) for number in range(rng.choice((5, 25, 150)))]
    return sorted(packets)


def stream(size: int, pause_s: float, connection: int = 0) -> list[Packet]:
    """Return packets of one size at regular intervals, from second 600 to second 1100."""
    return [Packet(600 + number * pause_s, size, connection) for number in range(int(500 / pause_s))]


def flows_at(now: float, packets: list[Packet], is_sender: bool, seed: int) -> list[read_datapath.Flow]:
    """Return the datapath's flows at time `now`.

    The sender has a flow for each connection, the receiver one for each of three ports. A flow does not count its first packet.
    """
    rng = Random(seed)
    ends: dict[int, float] = {}
    counted: dict[int, list[Packet]] = {}
    for packet in packets:
        key = packet.connection if is_sender else packet.connection % 3
        if packet.time < ends.get(key, 0):
            counted[key].append(packet)
        else:
            ends[key] = packet.time + rng.uniform(5, 60 if is_sender else 300)
            counted[key] = []
    return [flow(counted[key], is_sender) for key in counted if ends[key] > now]


def flow(packets: list[Packet], is_sender: bool) -> read_datapath.Flow:
    """Return the datapath's flow that has counted these packets."""
    source, peers = (None, {"172.16.0.12"}) if is_sender else ("172.16.0.11", set())
    used_ms = 1000 * packets[-1].time if packets else 0
    return read_datapath.Flow(2, source, peers, set(), False, len(packets), sum(packet.size for packet in packets), used_ms, False, None)


def sampled(name: str, packets: list[Packet], times: tuple[float, float], seed: int) -> dict:
    """Return the facts of the sender c1 or the receiver c2, sampled at the two times."""
    evidence = {key: output for key, output in healthy.evidence(name).items() if key[0] in ("underlay.ip_addr", "underlay.clock")}
    for round_number, now in enumerate(times, 1):
        past = [packet for packet in packets if packet.time <= now]
        port = read_datapath.Port(2, "tnvxlan-overlay", "VXLan", (len(past), 0, sum(packet.size for packet in past), 0, 0, 0, 0, 0))
        totals = read_datapath.totals(flows_at(now, past, name == "c1", seed), [], 100 * now)
        text = "\n".join(["Name: midonet", "Index: 7", read_datapath.describe_port(port), "### tunnels", *totals, ""])
        started = datetime.fromtimestamp(BOOTED + int(now), UTC).isoformat()
        evidence["overlay.datapath", round_number] = Output("overlay.datapath", round_number, exit_code=0, stdout=text, started=started)
    return CollectedHost(evidence, healthy.host(name))


def sampling_times(rng: Random, apart_s: float) -> tuple[float, float]:
    """Draw the times of a host's two samples. Those of different hosts begin up to `apart_s` apart."""
    start = 1000 + rng.uniform(0, apart_s)
    return start, start + rng.uniform(17, 21)


def statuses(sender: dict, receiver: dict) -> dict[str, str]:
    """Return the status of each of the two checks, by its ID."""
    return {finding.check: finding.status for finding in evaluate([DELIVERY, LARGE], {"c1": sender, "c2": receiver})}


@pytest.mark.parametrize("apart_s", [3, 60], ids=["one run", "slices"])
def test_without_loss_nothing_fails_and_only_arrivals_pass(apart_s: float) -> None:
    """A tunnel may pass only if a packet arrived between the receiver's samples, and in most runs it does."""
    counts: Counter[str] = Counter()
    for seed in (*range(RUNS), *RARE_SEEDS):
        rng = Random(seed)
        packets = downloads(rng)
        start, end = sampling_times(rng, apart_s)
        results = statuses(sampled("c1", packets, sampling_times(rng, apart_s), seed), sampled("c2", packets, (start, end), seed))
        assert not {"fail", "error"} & set(results.values()), seed
        assert results[DELIVERY] != "pass" or any(start < packet.time <= end for packet in packets), seed
        counts[results[DELIVERY]] += 1
    assert counts["pass"] > RUNS / 2


def test_a_dead_tunnel_is_nearly_always_found_although_flows_end() -> None:
    sent = sorted(packet for connection in range(3) for packet in stream(size=98, pause_s=1, connection=connection))
    arrived = [packet for packet in sent if packet.time < 990]  # the sampling begins at second 1000
    counts: Counter[str] = Counter()
    for seed in range(RUNS // 2):
        rng = Random(seed)
        sender = sampled("c1", sent, sampling_times(rng, apart_s=3), seed)
        receiver = sampled("c2", arrived, sampling_times(rng, apart_s=3), seed)
        counts[statuses(sender, receiver)[DELIVERY]] += 1
    # A flow that ends can cancel out what the others sent.
    assert set(counts) <= {"fail", "info", "skipped"}
    assert counts["info"] + counts["skipped"] <= counts["fail"] / 10


@pytest.mark.parametrize(
    ("receiver_s_times", "status"),
    [((998, 1022), "fail"), ((998, 1018), "skipped"), ((1002, 1022), "skipped")],
    ids=["they enclose them", "they end too early", "they begin too late"],
)
def test_large_packets_count_as_lost_only_if_the_receiver_s_samples_enclose_the_sender_s(receiver_s_times: tuple, status: str) -> None:
    small = [packet for packet in stream(size=98, pause_s=1) if packet.time > 990]
    large = [packet for packet in stream(size=1400, pause_s=1, connection=1) if packet.time > 990]
    sender = sampled("c1", sorted(small + large), times=(1000, 1020), seed=0)
    receiver = sampled("c2", small, times=receiver_s_times, seed=0)
    assert statuses(sender, receiver)[LARGE] == status
