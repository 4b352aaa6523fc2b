"""The pace, the retries and the TCP exchange of probe.py."""

from __future__ import annotations

import itertools
import runpy
import socket
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.connectivity import results

PROBE = runpy.run_path(str(Path(__file__).parents[4] / "roles/connectivity/files/probe.py"))
ENDPOINT = runpy.run_path(str(Path(__file__).parents[4] / "roles/connectivity/files/endpoint.py"))


def test_probes_wait_for_a_slow_agent() -> None:
    events: list[str] = []
    limiter = PROBE["RateLimiter"]()
    limiter.link = object()
    limiter.let_agent_catch_up = lambda: events.append("|")
    for _probe in range(20):
        limiter.wait()
        events.append("p")
    assert max(map(len, "".join(events).split("|"))) == 4


def test_a_lost_probe_is_tried_again_with_more_patience() -> None:
    waits: list[float] = []
    assert PROBE["round_trip_ms"](0.15, waits.append) is None
    assert [round(seconds, 2) for seconds in waits] == [0.01, 0.02, 0.04, 0.08]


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
        (lambda ports, _round: ports, 0, False),
        (lambda ports, _round: [port for port in ports if port % 2], 24, False),
        (lambda ports, _round: ports[:10], 28, True),
        (lambda ports, repeated: [] if repeated else ports[:6], 42, True),
    ],
    ids=["healthy", "a broken path", "a token bucket", "a ban"],
)
def test_a_rate_limit_is_distinguished_from_a_broken_path(monkeypatch, capsys, answered, lost, is_erratic) -> None:
    rounds = itertools.count()
    script = PROBE["outside"].__globals__
    monkeypatch.setitem(script, "enter", lambda _side: None)
    monkeypatch.setitem(script, "round_trip_ms", lambda *_probe: 1.0)
    monkeypatch.setitem(script, "connect_all_outside", lambda *given: dict.fromkeys(answered(given[-1], next(rounds)), 1.0))
    PROBE["outside"](1, "203.0.113.9:80")
    kind, target, *words = capsys.readouterr().out.split()
    outside = results._read_gateway_test([results.Line(kind, target, words)], None)
    assert (len(outside["lost"]), outside["is_erratic"]) == (lost, is_erratic)
