"""The pace, the retries and the TCP exchange of probe.py."""

from __future__ import annotations

import itertools
import runpy
import socket
import threading

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.connectivity import results

from tests.support import ROOT

PROBE = runpy.run_path(str(ROOT / "roles/connectivity/files/probe.py"))
ENDPOINT = runpy.run_path(str(ROOT / "roles/connectivity/files/endpoint.py"))


def test_probes_wait_for_a_slow_agent() -> None:
    """A busy agent drops new flows once a few are waiting, so at most four probes are sent between two waits."""
    probes_in_burst = [0]
    limiter = PROBE["RateLimiter"]()
    limiter.link = object()
    limiter.let_agent_catch_up = lambda: probes_in_burst.append(0)
    for _probe in range(20):
        limiter.wait()
        probes_in_burst[-1] += 1
    assert max(probes_in_burst) == 4


def test_a_lost_probe_is_repeated_with_twice_the_timeout_until_the_time_is_used_up() -> None:
    timeouts: list[float] = []
    always_lost = timeouts.append
    assert PROBE["round_trip_ms"](0.15, always_lost) is None
    assert [round(seconds, 2) for seconds in timeouts] == [0.01, 0.02, 0.04, 0.08]


@pytest.mark.parametrize(("size", "lost_bytes"), [(PROBE["TAG_BYTES"], 0), (PROBE["BULK_BYTES"], 0), (PROBE["BULK_BYTES"], 1)])
def test_tcp_passes_only_if_the_endpoint_confirms_every_byte(monkeypatch: pytest.MonkeyPatch, size: int, lost_bytes: int) -> None:
    def answer(listener: socket.socket) -> None:
        connection, _peer = listener.accept()
        connection.recv(lost_bytes)
        ENDPOINT["confirm_stream"](connection)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        monkeypatch.setitem(PROBE["tcp"].__globals__, "ECHO_PORT", listener.getsockname()[1])
        threading.Thread(target=answer, args=(listener,), daemon=True).start()
        elapsed_ms = PROBE["tcp"](60, "127.0.0.1", size)
    assert (elapsed_ms is None) == bool(lost_bytes)


@pytest.mark.parametrize(
    ("answered", "lost", "is_erratic"),
    [
        pytest.param(lambda ports, _round: ports, 0, False, id="healthy"),
        pytest.param(lambda ports, _round: [port for port in ports if port % 2], 24, False, id="a broken path loses the same ports"),
        pytest.param(lambda ports, _round: ports[:10], 48 - 2 * 10, True, id="a token bucket passes ten in each round"),
        pytest.param(lambda ports, is_repeat: [] if is_repeat else ports[:6], 48 - 6, True, id="a ban begins after six"),
    ],
)
def test_a_rate_limit_is_distinguished_from_a_broken_path(monkeypatch, capsys, answered, lost, is_erratic) -> None:
    """The probe connects from 48 source ports, and repeats. `answered` says which of the ports get a reply in a round."""
    rounds = itertools.count()
    script = PROBE["outside"].__globals__
    monkeypatch.setitem(script, "enter", lambda _side: None)
    monkeypatch.setitem(script, "round_trip_ms", lambda *_probe: 1.0)
    monkeypatch.setitem(script, "connect_all_outside", lambda *arguments: dict.fromkeys(answered(arguments[-1], next(rounds)), 1.0))
    PROBE["outside"](1, "203.0.113.9:80")
    kind, target, *words = capsys.readouterr().out.split()
    outside = results._read_gateway_test([results.Line(kind, target, words)], None)
    assert len(outside["lost"]) == lost
    assert outside["is_erratic"] == is_erratic
