# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ZooKeeper's current latency, as opposed to its average since the start."""

from __future__ import annotations

import pytest

from tests.support.hosts.host_facts import build_facts


def srvr(average: int, received: int) -> str:
    """Return the reply to srvr, with the average latency in ms and the number of requests since the server's start."""
    return f"Zookeeper version: 3.4.8\nLatency min/avg/max: 0/{average}/1596\nReceived: {received}\nMode: follower\n"


def cons(*latest_ms: int) -> str:
    """Return the reply to cons, with each client's latest latency."""
    return "".join(f" /192.0.2.1:5000[1](queued=0,sid=0x1,llat={latency},maxlat=1596)\n" for latency in latest_ms)


@pytest.mark.parametrize(
    ("outputs", "expected"),
    [
        pytest.param({"srvr": srvr(924, 760)}, None, id="only an average"),
        pytest.param({"srvr": srvr(924, 760), "request": "4 ms\n"}, 4, id="slow after its start"),
        pytest.param({"srvr": srvr(0, 10**9), "request": "800 ms\n", "cons": cons(0)}, 800, id="slow writes after a quick year"),
        pytest.param({"srvr": srvr(0, 10**9), "cons": cons(0, 700, 900)}, 700, id="slow without Python"),  # the clients' median
        # Of two clients, the faster one counts as the median.
        pytest.param({"srvr": srvr(646, 1095), "srvr_2": srvr(582, 1212), "cons": cons(1, 900)}, 1, id="falling average"),
        # The bound is (new average * new count - (old average + 1) * old count) / new requests.
        pytest.param({"srvr": srvr(0, 10**9), "srvr_2": srvr(1, 10**9 + 50)}, 1, id="truncation"),
        pytest.param({"srvr": srvr(0, 10**9), "srvr_2": srvr(0, 10**9 + 50)}, None, id="too few new requests to show"),
        pytest.param({"srvr": srvr(9, 900), "srvr_2": srvr(99, 1000), "request": "4 ms\n"}, 900, id="slow between the samples"),
        pytest.param({"srvr": srvr(900, 900), "srvr_2": srvr(900, 1000)}, 891, id="slow ever since its start"),
        pytest.param({"srvr": srvr(900, 900), "srvr_2": srvr(900, 1000), "request": "4 ms\n"}, 4, id="only four-letter words"),
        pytest.param({"srvr": srvr(1, 9000), "srvr_2": srvr(900, 50)}, None, id="restart between the samples"),
    ],
)
def test_the_current_latency_comes_from_a_timed_request_the_clients_or_two_averages(outputs: dict[str, str], expected: int | None) -> None:
    """The output "request" is our own timed request. Two averages give a lower bound, because ZooKeeper rounds them down."""
    facts = build_facts("zookeeper", **{f"zookeeper.{name}": text for name, text in outputs.items()})
    assert facts["zookeeper"]["current_latency_ms"] == expected
