# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode the collector's output stream, including noisy and truncated streams."""

from __future__ import annotations

import random
from unittest.mock import ANY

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
    """Format one of the collector's marker lines."""
    return f"\n=={NONCE} {' '.join(map(str, words))}\n"


def frame(index: int, stdout: str = "", stderr: str = "", code: object = 0, ms: int = 10, limit_ms: int = 5000, end: str = "") -> str:
    """Format the output of COMMANDS[index], which ran for `ms` milliseconds. The exit code "-" means that there was none."""
    return mark("out", index, 50, limit_ms) + stdout + mark("err", index, code, ms) + stderr + mark("end", index, *end.split())


HOST_TIME_S = 1795360794.5  # 2026-11-22 15:19:54.5 UTC
HELLO = mark("hello", 1, HOST_TIME_S, "v5", 10)
BYE = mark("bye", 120)
WHOLE = HELLO + frame(0, "first\n") + frame(1, "second", stderr="warn\n", code=3) + frame(2, "") + BYE


def test_a_whole_stream_has_the_hosts_generation_and_clock():
    collected = decode(WHOLE, NONCE, COMMANDS)
    assert collected.complete and collected.reason == ""
    assert collected.generation == "v5"
    assert (collected.host_epoch_s, collected.host_epoch_error_s) == (HOST_TIME_S, 0.0)
    assert collected.after_hello_ms == 120 - 10  # from HELLO to BYE


def test_a_whole_stream_has_the_output_of_each_command():
    first, second, third = decode(WHOLE, NONCE, COMMANDS, round=2).outputs
    assert (first.command_id, first.round, first.started) == ("a.one", 2, "2026-11-22T15:19:54Z")
    assert (first.state, first.stdout) == ("ok", "first\n")
    assert (second.state, second.exit_code, second.stdout, second.stderr, second.reason) == ("failed", 3, "second", "warn\n", "warn")
    assert (third.state, third.stdout, third.duration_ms) == ("ok", "", 10)


def test_login_banners_and_carriage_returns_are_ignored():
    text = "Welcome!\r\nlast login" + WHOLE.replace("\n", "\r\n") + "Connection closed.\r\n"
    collected = decode(text, NONCE, COMMANDS)
    assert collected.complete
    assert collected.outputs[1].exit_code == 3 and collected.outputs[1].stdout == "second"
    assert decode("x" * 1_000_000 + WHOLE, NONCE, COMMANDS).complete


def test_markers_with_another_nonce_are_ordinary_text():
    forged = WHOLE.replace(NONCE, "f" * 32)
    collected = decode(HELLO + frame(2, forged) + mark("bye", 5), NONCE, COMMANDS)
    assert collected.outputs[2].stdout == forged
    assert [output.state for output in collected.outputs] == ["not_run", "not_run", "ok"]
    assert decode(forged, NONCE, COMMANDS).reason == "the host's shell did not run the collector"


@pytest.mark.parametrize("share", [i / 40 for i in range(41)])
def test_a_truncated_stream_gives_every_command_a_result_or_a_reason(share):
    collected = decode(WHOLE[: int(len(WHOLE) * share)], NONCE, COMMANDS)
    assert [output.command_id for output in collected.outputs] == ["a.one", "a.two", "a.three"]
    assert collected.complete == (share == 1)
    assert bool(collected.reason) != collected.complete
    for output in collected.outputs:
        assert output.state in ("ok", "failed") or output.reason


@pytest.mark.parametrize(
    ("ending", "state", "reason"),
    [
        pytest.param({"code": 143, "ms": 2100, "limit_ms": 2000}, "timeout", "still running after 2 s", id="terminated at its timeout"),
        pytest.param({"code": "-", "ms": 2100, "limit_ms": 2000}, "timeout", "still running after 2 s", id="killed at its timeout"),
        pytest.param({"code": 137, "ms": 800, "limit_ms": 700}, "timeout", "the host deadline passed while it was running", id="deadline"),
        pytest.param({"code": 143, "ms": 30, "limit_ms": 2000}, "failed", "exit code 143", id="terminated early"),
        pytest.param({"code": "-", "ms": 30, "limit_ms": 2000}, "killed", ANY, id="killed early"),
        pytest.param({"code": "139", "ms": 30, "limit_ms": 2000}, "killed", "it died of signal 11", id="crashed"),
        pytest.param({"code": "-", "end": "abandoned"}, "abandoned", ANY, id="unkillable"),
        pytest.param({"code": 1, "ms": 2500, "limit_ms": 2000}, "failed", "exit code 1", id="failed by itself, but late"),
    ],
)
def test_the_state_follows_from_the_exit_code_and_the_duration(ending, state, reason):
    """The command's own timeout is 2 s. A lower limit means that the host's deadline was nearer."""
    output = decode(HELLO + frame(1, "x", **ending) + BYE, NONCE, COMMANDS).outputs[1]
    assert (output.state, output.reason) == (state, reason)


def test_a_command_in_which_the_stream_ends_keeps_its_output_so_far():
    output = decode(HELLO + mark("out", 1, 5, 2000) + "half", NONCE, COMMANDS).outputs[1]
    assert (output.state, output.stdout, output.reason) == ("killed", "half", "the output was cut off")


def test_a_skipped_command_is_blamed_on_the_deadline():
    collected = decode(HELLO + mark("skip", 1) + BYE, NONCE, COMMANDS)
    assert collected.complete
    assert "deadline" in collected.outputs[1].reason


def test_output_beyond_the_cap_is_truncated_and_the_resulting_sigpipe_is_no_failure():
    """Only the first command has a cap of 100 bytes. 141 is the exit code after SIGPIPE."""
    capped, _not_run, uncapped = decode(HELLO + frame(0, "y" * 101, code=141) + frame(2, "y" * 100) + BYE, NONCE, COMMANDS).outputs
    assert capped.truncated
    assert (capped.state, capped.stdout) == ("ok", "y" * 100)
    assert not uncapped.truncated


def test_the_streams_of_several_calls_are_joined_and_all_must_be_whole():
    first = HELLO + frame(0, "first\n") + mark("bye", 100)
    second = HELLO + frame(1, "second") + frame(2, "third") + mark("bye", 200)
    collected = decode(first + second, NONCE, COMMANDS)
    assert collected.complete and [output.state for output in collected.outputs] == ["ok"] * 3
    broken = decode(first + second[:80], NONCE, COMMANDS)
    assert not broken.complete and broken.outputs[0].state == "ok"


def test_a_time_without_a_fraction_is_accurate_to_half_a_second():
    """BusyBox's date prints %N literally."""
    collected = decode(WHOLE.replace(str(HOST_TIME_S), "1795360794.%N"), NONCE, COMMANDS)
    assert (collected.host_epoch_s, collected.host_epoch_error_s) == (1795360794.5, 0.5)


def test_an_unreadable_time_is_unknown():
    assert decode(WHOLE.replace(str(HOST_TIME_S), "garbage"), NONCE, COMMANDS).host_epoch_s is None


def test_random_markers_and_garbage_never_raise():
    rng = random.Random(7)
    pieces = [mark(kind, *args) for kind in ("hello", "out", "err", "end", "skip", "bye", "x") for args in ((), (0,), (1, 2, 3))]
    pieces += ["\udcff\x00\r", "\ud800", NONCE, "==", "9" * 30, mark("out", 10**20), mark("out", -1), mark("hello", 1, "9" * 12, "v5")]
    for _ in range(500):
        text = "".join(rng.choice(pieces) for _ in range(rng.randrange(30)))
        collected = decode(text, NONCE, COMMANDS)
        assert len(collected.outputs) == 3
    for text in (b"\xff\xfe\x00", b"", "x"):
        assert not decode(text, NONCE, COMMANDS).complete
