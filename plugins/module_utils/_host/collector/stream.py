# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decode the collector's output stream (the inverse of script.py).

The stream is untrusted: it can contain login banners, binary data and forged markers, and can end anywhere. Only markers with this call's
nonce count. Bad input never raises.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import NamedTuple

from ..parsing.strings import sent_bytes
from .command import DEADLINE_PASSED, Command, Output, State

# Prefix of the reason when the remote shell exits without running the collector.
NOT_RUN = "the remote shell did not run the collector"

# Reaching the size limit causes SIGPIPE, which is not a failure.
_SIGPIPE = 141
# What follows the nonce in a marker: its kind and its fields.
_AFTER_PREFIX = re.compile(rb"([a-z0-9]+)((?: [^ \r\n]*)*)\r?\n")
_EPOCH = re.compile(rb"(\d{1,12})(?:\.(\d{1,9}))?(?:\.%?N)?")


@dataclass(frozen=True)
class CollectorOutput:
    """The result of one call.

    outputs       one for each command, in their order
    complete      the collector finished; only commands that missed the deadline are absent
    reason        why it is incomplete, or empty
    host_epoch_s  the host's clock when the collector began, seconds since 1970, None when not known
    generation    "legacy", "v5" or None

    host_epoch_error_s is the margin of error of host_epoch_s, and after_hello_ms how long the first call ran after reading the clock.
    """

    outputs: list[Output] = field(default_factory=list)
    complete: bool = False
    reason: str = ""
    host_epoch_s: float | None = None
    host_epoch_error_s: float = 0.0
    generation: str | None = None
    after_hello_ms: int | None = None
    clock: Mapping[str, float] | None = None


class _Marker(NamedTuple):
    """A line of the collector that frames output. It starts at the preceding newline. core.sh prints these kinds and fields:

    hello VERSION EPOCH GENERATION OFFSET_MS   the collector began
    out NUMBER OFFSET_MS LIMIT_MS              a command began; its standard output follows
    err NUMBER EXIT_CODE DURATION_MS           it ended; its standard error follows
    end NUMBER [abandoned]                     its standard error ended
    skip NUMBER [FREE_MB]                      there was no time or no memory for it
    left NUMBER EARLIER                        it was left out because of an earlier command's result
    bye DURATION_MS                            the collector finished
    """

    start: int
    end: int
    kind: str
    fields: list[bytes]


@dataclass
class _Frames:
    """What the stream holds about one command."""

    stdout: bytes | None = None
    offset_ms: int | None = None
    limit_ms: int | None = None
    stderr: bytes = b""
    exit_code: int | None = None
    duration_ms: int | None = None
    ended: bool = False
    abandoned: bool = False
    skip_reason: str = ""
    left_out: bool = False


class _Stream:
    """A stream, sorted into the frames of each command. Text between them is ignored."""

    def __init__(self, data: bytes, marker_prefix: bytes) -> None:
        self.frames: dict[int, _Frames] = {}
        self.hello: list[bytes] = []
        self.calls = 0
        self.call_durations_ms: list[int] = []
        markers = list(_markers(data, marker_prefix))
        starts = [*(marker.start for marker in markers), len(data)]
        for marker, next_start in zip(markers, starts[1:]):
            self._read(marker, data[marker.end : next_start])

    @property
    def complete(self) -> bool:
        """Whether every call that began also finished."""
        return 0 < self.calls <= len(self.call_durations_ms)

    @property
    def why_incomplete(self) -> str:
        """The reason, or empty if the stream is complete."""
        if self.complete:
            return ""
        if not self.calls:
            return "the host's shell did not run the collector"
        if not self.frames:
            return "the output was cut off before the first command"
        return "the output was cut off"

    def _read(self, marker: _Marker, content: bytes) -> None:
        """Take in a marker and the content between it and the next."""
        number = _integer(marker.fields, 0)
        if marker.kind == "hello":
            self.calls += 1
            self.hello = self.hello or marker.fields
        elif number is not None and marker.kind == "bye":
            self.call_durations_ms.append(number)
        elif number is not None:
            self._read_frame(self.frames.setdefault(number, _Frames()), marker, content)

    def _read_frame(self, frames: _Frames, marker: _Marker, content: bytes) -> None:
        if marker.kind == "out":
            frames.offset_ms = _integer(marker.fields, 1)
            frames.limit_ms = _integer(marker.fields, 2)
            frames.stdout = content
        elif marker.kind == "err" and not frames.ended:
            frames.exit_code = _integer(marker.fields, 1)
            frames.duration_ms = _integer(marker.fields, 2)
            frames.stderr = content
        elif marker.kind == "end":
            frames.abandoned = frames.abandoned or marker.fields[1:] == [b"abandoned"]
            frames.ended = True
        elif marker.kind == "skip":
            frames.skip_reason = _why_skipped(_integer(marker.fields, 1))
        elif marker.kind == "left":
            frames.left_out = True


def decode(
    text: str | bytes, nonce: str, commands: Sequence[Command], round: int = 1, numbers: Sequence[int] | None = None
) -> CollectorOutput:
    """Read a stream. `text` may be several streams of the same nonce, one after the other (the argument form).

    Commands skipped because of an earlier result have no output. Decode a str with surrogateescape to preserve non-UTF-8 bytes.
    """
    data = text if isinstance(text, bytes) else sent_bytes(text, "replace")
    marker_prefix = b"==" + nonce.encode("ascii", "replace") + b" "
    if b"\r\n" + marker_prefix in data:  # a terminal converted the line ends, and stty could not turn that off
        data = data.replace(b"\r\n", b"\n")
    stream = _Stream(data, marker_prefix)
    epoch, epoch_error = _epoch(_field(stream.hello, 1))

    if numbers is None:
        numbers = range(len(commands))
    outputs = []
    for number, command in zip(numbers, commands):
        frames = stream.frames.get(number, _Frames())
        if not frames.left_out:
            outputs.append(_output(command, round, frames, stream.why_incomplete, epoch))

    after_hello_ms = None
    if stream.call_durations_ms:
        hello_ms = _integer(stream.hello, 3) or 0
        after_hello_ms = max(0, stream.call_durations_ms[0] - hello_ms)

    return CollectorOutput(
        outputs=outputs,
        complete=stream.complete,
        reason=stream.why_incomplete,
        host_epoch_s=epoch,
        host_epoch_error_s=epoch_error,
        generation=_generation(_field(stream.hello, 2)),
        after_hello_ms=after_hello_ms,
    )


def _markers(data: bytes, marker_prefix: bytes) -> Iterator[_Marker]:
    """The markers in a stream. A literal search avoids compiling a pattern for every nonce."""
    end = 0
    place = data.find(marker_prefix)
    while place >= 0:
        match = _AFTER_PREFIX.match(data, place + len(marker_prefix))
        if match is None:
            place = data.find(marker_prefix, place + 1)
            continue
        start = place
        for line_break in (b"\n", b"\r"):
            if start > end and data[start - 1 : start] == line_break:
                start -= 1
        end = match.end()
        yield _Marker(start, end, match[1].decode("ascii"), match[2].split())
        place = data.find(marker_prefix, end)


def _why_skipped(free_megabytes: int | None) -> str:
    if free_megabytes is None:
        return f"{DEADLINE_PASSED} before it started"
    return f"it needs a JVM, and the host has only {free_megabytes} MB of memory left"


def _output(command: Command, round: int, frames: _Frames, why_incomplete: str, epoch: float | None) -> Output:
    if frames.stdout is None:
        return Output(command.id, round, "not_run", reason=frames.skip_reason or why_incomplete or "the collector skipped it")
    truncated = len(frames.stdout) > command.cap_bytes
    state, reason = _state(command, frames, truncated, why_incomplete)
    return Output(
        command_id=command.id,
        round=round,
        state=state,
        exit_code=frames.exit_code,
        duration_ms=frames.duration_ms or 0,
        stdout=_text(frames.stdout[: command.cap_bytes]),
        stderr=_text(frames.stderr),
        truncated=truncated,
        reason=reason,
        started=_started(epoch, frames.offset_ms),
    )


def _state(command: Command, frames: _Frames, truncated: bool, why_incomplete: str) -> tuple[State, str]:
    """How a command that started has ended, and the reason if it did not succeed."""
    code = frames.exit_code
    if frames.abandoned:
        return "abandoned", "it could not be killed (uninterruptible sleep?)"
    if not frames.ended and code is None:
        return "killed", why_incomplete or "its output has no end marker"
    if code == 0 or (truncated and code == _SIGPIPE):
        return "ok", ""
    timeout_reason = _why_timed_out(command, frames)
    if timeout_reason:
        return "timeout", timeout_reason
    if code is None:
        return "killed", "another process stopped it"
    return "failed", _last_line(frames.stderr) or f"exit code {code}"


def _why_timed_out(command: Command, frames: _Frames) -> str:
    """Which time limit stopped a command; empty if none did."""
    timeout_ms = round(command.timeout_s * 1000)
    limit_ms = timeout_ms if frames.limit_ms is None else frames.limit_ms
    was_signalled = frames.exit_code is None or frames.exit_code > 128
    reached_limit = (frames.duration_ms or 0) >= limit_ms
    if not (was_signalled and reached_limit):
        return ""
    if limit_ms < timeout_ms:
        return f"{DEADLINE_PASSED} while it was running"
    return f"still running after {command.timeout_s:g} s"


def _last_line(stderr: bytes) -> str:
    """The last non-blank line of standard error."""
    lines = [line.strip() for line in _text(stderr[-2000:]).splitlines() if line.strip()]
    return lines[-1][:200] if lines else ""


def _epoch(word: bytes) -> tuple[float | None, float]:
    """The host's time and its margin of error (busybox date only prints whole seconds)."""
    match = _EPOCH.fullmatch(word)
    if match is None:
        return None, 0.0
    seconds, fraction = match.groups()
    if fraction is None:
        return int(seconds) + 0.5, 0.5
    return float(seconds + b"." + fraction), 0.0


def _generation(word: bytes) -> str | None:
    return word.decode("ascii") if word in (b"legacy", b"v5") else None


def _started(epoch: float | None, offset_ms: int | None) -> str:
    if epoch is None or offset_ms is None:
        return ""
    try:
        at = datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(seconds=epoch, milliseconds=offset_ms)
    except OverflowError:
        return ""
    return at.strftime("%Y-%m-%dT%H:%M:%SZ")


def _field(fields: list[bytes], index: int) -> bytes:
    """A field of a marker, or empty if it is missing."""
    return fields[index] if index < len(fields) else b""


def _integer(fields: list[bytes], index: int) -> int | None:
    """A field of a marker as a number, or None if it is missing or malformed."""
    word = _field(fields, index)
    return int(word) if word.isdigit() and len(word) < 16 else None


def _text(data: bytes) -> str:
    return data.decode("utf-8", "surrogateescape")
