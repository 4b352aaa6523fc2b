"""Decode the collector's output stream, including noisy and truncated streams."""

from __future__ import annotations

import random

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import decode

NONCE = "0123456789abcdef" * 2
COMMANDS = [
    Command("a.one", "a", "x", {"any": "x"}, cap_bytes=100),
    Command("a.two", "a", "x", {"any": "x"}, timeout_s=2),
    Command("a.three", "a", "x", {"any": "x"}),
]


def mark(*words: object) -> str:
    return f"\n=={NONCE} {' '.join(map(str, words))}\n"


def one(number: int, out: str = "", err: str = "", code: object = 0, ms: int = 10, limit: int = 5000, end: str = "") -> str:
    return mark("out", number, 50, limit) + out + mark("err", number, code, ms) + err + mark("end", number, *end.split())


HELLO = mark("hello", 1, "1795360794.5", "v5", 10)
WHOLE = HELLO + one(0, "first\n") + one(1, "second", "warn\n", 3) + one(2, "") + mark("bye", 120)


def test_a_whole_stream():
    collected = decode(WHOLE, NONCE, COMMANDS, round=2)
    assert (collected.complete, collected.reason, collected.generation) == (True, "", "v5")
    assert (collected.host_epoch_s, collected.host_epoch_error_s, collected.after_hello_ms) == (1795360794.5, 0.0, 110)
    first, second, third = collected.outputs
    assert (first.command_id, first.round, first.state, first.stdout, first.started) == (
        "a.one",
        2,
        "ok",
        "first\n",
        "2026-11-22T15:19:54Z",
    )
    assert (second.state, second.exit_code, second.stdout, second.stderr, second.reason) == ("failed", 3, "second", "warn\n", "warn")
    assert (third.state, third.stdout, third.duration_ms) == ("ok", "", 10)


def test_noise_and_carriage_returns():
    text = "Welcome!\r\nlast login" + WHOLE.replace("\n", "\r\n") + "Connection closed.\r\n"
    collected = decode(text, NONCE, COMMANDS)
    assert collected.complete
    assert collected.outputs[1].exit_code == 3 and collected.outputs[1].stdout == "second"
    assert decode("x" * 1_000_000 + WHOLE, NONCE, COMMANDS).complete


def test_other_nonces_are_text():
    forged = WHOLE.replace(NONCE, "f" * 32)
    collected = decode(HELLO + one(2, forged) + mark("bye", 5), NONCE, COMMANDS)
    assert collected.outputs[2].stdout == forged
    assert [output.state for output in collected.outputs] == ["not_run", "not_run", "ok"]
    assert decode(forged, NONCE, COMMANDS).reason == "the host's shell did not run the collector"


@pytest.mark.parametrize("share", [i / 40 for i in range(41)])
def test_cut_anywhere_what_came_is_kept(share):
    collected = decode(WHOLE[: int(len(WHOLE) * share)], NONCE, COMMANDS)
    assert [output.command_id for output in collected.outputs] == ["a.one", "a.two", "a.three"]
    assert collected.complete == (share == 1)
    assert bool(collected.reason) != collected.complete
    for output in collected.outputs:
        assert output.state in ("ok", "failed") or output.reason


def test_states():
    def state(**more):
        output = decode(HELLO + one(1, "x", **more) + mark("bye", 9), NONCE, COMMANDS).outputs[1]
        return output.state, output.reason

    assert state(code=143, ms=2100, limit=2000) == ("timeout", "still running after 2 s")
    assert state(code="-", ms=2100, limit=2000) == ("timeout", "still running after 2 s")
    assert state(code=137, ms=800, limit=700) == ("timeout", "the host deadline passed while it was running")
    assert state(code=143, ms=30, limit=2000) == ("failed", "exit code 143")
    assert state(code="-", ms=30, limit=2000)[0] == "killed"
    assert state(code="-", end="abandoned")[0] == "abandoned"
    assert state(code=1, ms=2500, limit=2000) == ("failed", "exit code 1")
    cut = decode(HELLO + mark("out", 1, 5, 2000) + "half", NONCE, COMMANDS)
    assert (cut.outputs[1].state, cut.outputs[1].stdout, cut.outputs[1].reason) == ("killed", "half", "the output was cut off")
    skipped = decode(HELLO + mark("skip", 1) + mark("bye", 9), NONCE, COMMANDS)
    assert skipped.complete and "deadline" in skipped.outputs[1].reason


def test_the_cap():
    collected = decode(HELLO + one(0, "y" * 101, code=141) + one(2, "y" * 100) + mark("bye", 9), NONCE, COMMANDS)
    assert (collected.outputs[0].truncated, len(collected.outputs[0].stdout), collected.outputs[0].state) == (True, 100, "ok")
    assert not collected.outputs[2].truncated


def test_several_streams():
    first = HELLO + one(0, "first\n") + mark("bye", 100)
    second = HELLO + one(1, "second") + one(2, "third") + mark("bye", 200)
    collected = decode(first + second, NONCE, COMMANDS)
    assert collected.complete and [output.state for output in collected.outputs] == ["ok"] * 3
    broken = decode(first + second[:80], NONCE, COMMANDS)
    assert not broken.complete and broken.outputs[0].state == "ok"


def test_busybox_date_tells_no_fraction():
    collected = decode(WHOLE.replace("1795360794.5", "1795360794.%N"), NONCE, COMMANDS)
    assert (collected.host_epoch_s, collected.host_epoch_error_s) == (1795360794.5, 0.5)
    assert decode(WHOLE.replace("1795360794.5", "garbage"), NONCE, COMMANDS).host_epoch_s is None


def test_nothing_raises():
    rng = random.Random(7)
    pieces = [mark(kind, *args) for kind in ("hello", "out", "err", "end", "skip", "bye", "x") for args in ((), (0,), (1, 2, 3))]
    pieces += ["\udcff\x00\r", "\ud800", NONCE, "==", "9" * 30, mark("out", 10**20), mark("out", -1), mark("hello", 1, "9" * 12, "v5")]
    for _ in range(500):
        text = "".join(rng.choice(pieces) for _ in range(rng.randrange(30)))
        collected = decode(text, NONCE, COMMANDS)
        assert len(collected.outputs) == 3
    for text in (b"\xff\xfe\x00", b"", "x"):
        assert not decode(text, NONCE, COMMANDS).complete
