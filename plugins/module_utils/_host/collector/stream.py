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
from .command import DEADLINE_PASSED, NO_MEMORY_FOR_JVM, Command, Output, State

# Prefix of the reason when the remote shell exits without running the collector.
NOT_RUN = "the remote shell did not run the collector"

# Reaching the size limit causes SIGPIPE, which is not a failure.
_SIGPIPE_EXIT_CODE = 141
_SIGNAL_OFFSET = 128
_FATAL_SIGNALS = (4, 6, 7, 8, 9, 11)  # on Linux: SIGILL, SIGABRT, SIGBUS, SIGFPE, SIGKILL and SIGSEGV
# What follows the nonce in a marker: its kind and its fields.
_AFTER_PREFIX = re.compile(rb"([a-z0-9]+)((?: [^ \r\n]*)*)\r?\n")
_EPOCH = re.compile(rb"(\d{1,12})(?:\.(\d{1,9}))?(?:\.%?N)?")


@dataclass(frozen=True)
class CollectorOutput:
    """The decoded result of running the collector on one host.

    Attributes:
        outputs: The commands' outputs, in the order of the commands.
        complete: The collector finished, although commands may have missed the deadline.
        reason: Why the result is incomplete; empty if it is complete.
        host_epoch_s: The host's clock when the collector started, in seconds since 1970; None if unknown.
        host_epoch_error_s: The margin of error of `host_epoch_s`.
        generation: The host's MidoNet generation: "legacy", "v5" or None.
        after_hello_ms: How long the first script ran after reading the clock; None if no script finished.
        clock: The host's clock minus the controller's ("skew_s") and its margin of error ("skew_error_s"). The transport sets this.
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
    """A line that the collector prints to delimit the commands' output.

    `start` and `end` are offsets in the stream, and include the preceding newline. core.sh prints these kinds and fields:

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
class _RawOutput:
    """The raw output and marker values of one command. `stdout` is None if the command never started."""

    stdout: bytes | None = None
    offset_ms: int | None = None
    time_limit_ms: int | None = None
    stderr: bytes = b""
    exit_code: int | None = None
    duration_ms: int | None = None
    has_end_marker: bool = False
    abandoned: bool = False
    skip_reason: str = ""
    left_out: bool = False


class _Stream:
    """The collector's output, split at its markers. Text outside a command's markers is ignored.

    Attributes:
        raw_outputs: Each command's raw output, by command number.
        hello_fields: The fields of the first "hello" marker.
        scripts_started: The number of scripts that started. There are several if the commands did not fit into one argument.
        finished_script_durations_ms: The duration of each script that finished.
    """

    def __init__(self, data: bytes, marker_prefix: bytes) -> None:
        """Split `data` at the marker lines that start with `marker_prefix`, and process each marker with the bytes that follow it."""
        self.raw_outputs: dict[int, _RawOutput] = {}
        self.hello_fields: list[bytes] = []
        self.scripts_started = 0
        self.finished_script_durations_ms: list[int] = []
        markers = list(_find_markers(data, marker_prefix))
        starts = [*(marker.start for marker in markers), len(data)]
        for marker, next_start in zip(markers, starts[1:]):
            self._read_marker(marker, data[marker.end : next_start])

    @property
    def complete(self) -> bool:
        """Whether the collector started, and every script that started also finished."""
        return 0 < self.scripts_started <= len(self.finished_script_durations_ms)

    @property
    def incomplete_reason(self) -> str:
        """The reason why the stream is incomplete, or "" if it is complete."""
        if self.complete:
            return ""
        if not self.scripts_started:
            return "the host's shell did not run the collector"
        if not self.raw_outputs:
            return "the output was cut off before the first command"
        return "the output was cut off"

    def _read_marker(self, marker: _Marker, content: bytes) -> None:
        """Process a marker, given the bytes between it and the next marker.

        "hello" and "bye" mark the start and the end of a script. All other markers belong to a command. A marker is ignored if its
        duration or command number is malformed.
        """
        if marker.kind == "hello":
            self.scripts_started += 1
            if not self.hello_fields:
                self.hello_fields = marker.fields
        elif marker.kind == "bye":
            duration_ms = _integer_field(marker.fields, 0)
            if duration_ms is not None:
                self.finished_script_durations_ms.append(duration_ms)
        else:
            command_number = _integer_field(marker.fields, 0)
            if command_number is not None:
                self._read_command_marker(self.raw_outputs.setdefault(command_number, _RawOutput()), marker, content)

    def _read_command_marker(self, raw_output: _RawOutput, marker: _Marker, content: bytes) -> None:
        """Store the fields of a command's marker, and the output that follows it, in `raw_output`.

        "out" precedes the standard output, "err" precedes the standard error, and "end" closes the command. "skip" means that time or
        memory was short, and "left" that the command was left out because of its prerequisite's result.
        """
        if marker.kind == "out":
            raw_output.offset_ms = _integer_field(marker.fields, 1)
            raw_output.time_limit_ms = _integer_field(marker.fields, 2)
            raw_output.stdout = content
        elif marker.kind == "err" and not raw_output.has_end_marker:
            raw_output.exit_code = _integer_field(marker.fields, 1)
            raw_output.duration_ms = _integer_field(marker.fields, 2)
            raw_output.stderr = content
        elif marker.kind == "end":
            if marker.fields[1:] == [b"abandoned"]:
                raw_output.abandoned = True
            raw_output.has_end_marker = True
        elif marker.kind == "skip":
            raw_output.skip_reason = _skip_reason(free_megabytes=_integer_field(marker.fields, 1))
        elif marker.kind == "left":
            raw_output.left_out = True


def decode(
    text: str | bytes, nonce: str, commands: Sequence[Command], round: int = 1, numbers: Sequence[int] | None = None
) -> CollectorOutput:
    """Split the collector's raw output into the outputs of its commands.

    A command that was left out because of an earlier command's result gets no output.

    Args:
        text: The output of one script, or of several scripts with the same nonce in a row. A str must have been decoded with
            surrogateescape, to preserve bytes that are not UTF-8.
        nonce: The nonce that the script was compiled with. Only markers that contain it count.
        commands: The commands that the script was compiled from.
        round: The collection round to store in each output.
        numbers: The number that identifies each command in the stream; by default its position.
    """
    data = text if isinstance(text, bytes) else sent_bytes(text, errors="replace")
    marker_prefix = b"==" + nonce.encode("ascii", "replace") + b" "
    if b"\r\n" + marker_prefix in data:  # a terminal converted the line ends, and stty could not turn that off
        data = data.replace(b"\r\n", b"\n")
    stream = _Stream(data, marker_prefix)
    # A script starts with a "hello" marker, whose fields are VERSION EPOCH GENERATION OFFSET_MS.
    host_epoch_s, epoch_error = _parse_epoch(_field(stream.hello_fields, 1))

    if numbers is None:
        numbers = range(len(commands))
    outputs = []
    for number, command in zip(numbers, commands):
        raw_output = stream.raw_outputs.get(number, _RawOutput())
        if not raw_output.left_out:
            outputs.append(_build_output(command, round, raw_output, stream.incomplete_reason, host_epoch_s))

    # How long the first script ran after reading the host's clock, which is needed to estimate the clock's skew.
    after_hello_ms = None
    if stream.finished_script_durations_ms:
        hello_ms = _integer_field(stream.hello_fields, 3) or 0
        after_hello_ms = max(0, stream.finished_script_durations_ms[0] - hello_ms)

    return CollectorOutput(
        outputs=outputs,
        complete=stream.complete,
        reason=stream.incomplete_reason,
        host_epoch_s=host_epoch_s,
        host_epoch_error_s=epoch_error,
        generation=_parse_generation(_field(stream.hello_fields, 2)),
        after_hello_ms=after_hello_ms,
    )


def _find_markers(data: bytes, marker_prefix: bytes) -> Iterator[_Marker]:
    """Yield the marker lines in the collector's output, such as "==<nonce> out 3 120 5000".

    Searching for the literal prefix avoids compiling a pattern for every nonce.
    """
    last_marker_end = 0
    position = data.find(marker_prefix)
    while position >= 0:
        match = _AFTER_PREFIX.match(data, position + len(marker_prefix))
        if match is None:
            position = data.find(marker_prefix, position + 1)
            continue
        # The line break before a marker belongs to the marker, not to the output of a command.
        start = position
        for line_break in (b"\n", b"\r"):
            if start > last_marker_end and data[start - 1 : start] == line_break:
                start -= 1
        last_marker_end = match.end()
        yield _Marker(start, last_marker_end, match[1].decode("ascii"), match[2].split())
        position = data.find(marker_prefix, last_marker_end)


def _skip_reason(free_megabytes: int | None) -> str:
    """Explain why the collector skipped a command: for lack of memory if it reported the free megabytes, otherwise for lack of time."""
    if free_megabytes is None:
        return f"{DEADLINE_PASSED} before it started"
    return f"{NO_MEMORY_FOR_JVM}, and the host has only {free_megabytes} MB of memory left"


def _build_output(command: Command, round: int, raw_output: _RawOutput, incomplete_reason: str, host_epoch_s: float | None) -> Output:
    """Build a command's Output from its part of the collector's stream.

    Args:
        command: The command, whose size limit is applied to the standard output.
        round: The collection round.
        raw_output: The command's raw output. Its stdout is None if the command never started.
        incomplete_reason: Why the whole stream is incomplete, or "".
        host_epoch_s: The host's time when the collector started, or None if unknown.
    """
    if raw_output.stdout is None:
        return Output(command.id, round, "not_run", reason=raw_output.skip_reason or incomplete_reason or "the collector skipped it")
    truncated = len(raw_output.stdout) > command.cap_bytes
    state, reason = _final_state(command, raw_output, truncated, incomplete_reason)
    return Output(
        command_id=command.id,
        round=round,
        state=state,
        exit_code=raw_output.exit_code,
        duration_ms=raw_output.duration_ms or 0,
        stdout=_decode_losslessly(raw_output.stdout[: command.cap_bytes]),
        stderr=_decode_losslessly(raw_output.stderr),
        truncated=truncated,
        reason=reason,
        started=_format_start_time(host_epoch_s, raw_output.offset_ms),
    )


def _final_state(command: Command, raw_output: _RawOutput, truncated: bool, incomplete_reason: str) -> tuple[State, str]:
    """Return the final state of a command that started, and the reason if that state is not "ok".

    A command that reaches its size limit (`truncated`) may die of SIGPIPE, which is not a failure. `incomplete_reason` explains why the
    whole stream ended early, and is empty if it did not.
    """
    exit_code = raw_output.exit_code
    if raw_output.abandoned:
        return "abandoned", "it could not be killed (uninterruptible sleep?)"
    if not raw_output.has_end_marker and exit_code is None:
        return "killed", incomplete_reason or "its output has no end marker"
    if exit_code == 0 or (truncated and exit_code == _SIGPIPE_EXIT_CODE):
        return "ok", ""
    timeout_reason = _timeout_reason(command, raw_output)
    if timeout_reason:
        return "timeout", timeout_reason
    if exit_code is None:
        return "killed", "another process stopped it"
    if exit_code - _SIGNAL_OFFSET in _FATAL_SIGNALS:  # what it has printed may look complete
        return "killed", f"it died of signal {exit_code - _SIGNAL_OFFSET}"
    return "failed", _last_line(raw_output.stderr) or f"exit code {exit_code}"


def _timeout_reason(command: Command, raw_output: _RawOutput) -> str:
    """Describe the time limit that stopped a command, or return "" if it did not time out.

    A command timed out if it ran for its whole limit and died of a signal. The collector shortens the limit when the host deadline is near,
    so a limit below the command's own timeout means that the deadline stopped it.
    """
    timeout_ms = round(command.timeout_s * 1000)
    time_limit_ms = timeout_ms if raw_output.time_limit_ms is None else raw_output.time_limit_ms
    was_signalled = raw_output.exit_code is None or raw_output.exit_code > 128
    reached_limit = (raw_output.duration_ms or 0) >= time_limit_ms
    if not (was_signalled and reached_limit):
        return ""
    if time_limit_ms < timeout_ms:
        return f"{DEADLINE_PASSED} while it was running"
    return f"still running after {command.timeout_s:g} s"


def _last_line(stderr: bytes) -> str:
    """Return the last non-blank line of standard error, cut to 200 characters, or "" if there is none."""
    lines = [line.strip() for line in _decode_losslessly(stderr[-2000:]).splitlines() if line.strip()]
    return lines[-1][:200] if lines else ""


def _parse_epoch(word: bytes) -> tuple[float | None, float]:
    """Parse the host's time, such as b"1700000000.25", into (seconds since 1970, margin of error in seconds).

    BusyBox's date prints only whole seconds, so the middle of that second is used. The time is None if it is malformed.
    """
    match = _EPOCH.fullmatch(word)
    if match is None:
        return None, 0.0
    seconds, fraction = match.groups()
    if fraction is None:
        return int(seconds) + 0.5, 0.5
    return float(seconds + b"." + fraction), 0.0


def _parse_generation(word: bytes) -> str | None:
    """Return the MidoNet generation that the collector detected, "legacy" or "v5", or None if it detected neither."""
    return word.decode("ascii") if word in (b"legacy", b"v5") else None


def _format_start_time(host_epoch_s: float | None, offset_ms: int | None) -> str:
    """Return the ISO 8601 start time of a command that began `offset_ms` after the collector, or "" if it is unknown or out of range."""
    if host_epoch_s is None or offset_ms is None:
        return ""
    try:
        start_time = datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(seconds=host_epoch_s, milliseconds=offset_ms)
    except OverflowError:
        return ""
    return start_time.strftime("%Y-%m-%dT%H:%M:%SZ")


def _field(fields: list[bytes], index: int) -> bytes:
    """Return a marker's field, or b"" if the marker has too few fields."""
    return fields[index] if index < len(fields) else b""


def _integer_field(fields: list[bytes], index: int) -> int | None:
    """Return a marker's field as an integer, or None if it is missing or malformed."""
    word = _field(fields, index)
    return int(word) if word.isdigit() and len(word) < 16 else None


def _decode_losslessly(data: bytes) -> str:
    return data.decode("utf-8", "surrogateescape")
