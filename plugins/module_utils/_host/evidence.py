# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Access to one host's collected output, with helpers for missing data."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Callable, Collection, Iterable, Literal, Mapping, Optional, Sequence, Tuple, TypeVar

from .collector.command import DEADLINE_PASSED
from .parsing.lines import strip_ansi
from .parsing.memo import memoised
from .parsing.parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed
from .parsing.sections import Section, placed, sections

T = TypeVar("T")
U = TypeVar("U")
N = TypeVar("N", int, float)
Builder = TypeVar("Builder", bound=Callable[..., Any])

# A command's result (collector.command.Output). Duck-typed, because this code also runs on managed hosts: state, exit_code, stdout, stderr,
# truncated, reason, started, duration_ms.
Output = Any
# By command ID and round.
Outputs = Mapping[Tuple[str, int], Output]
# The exit codes that count as success; None accepts any, as when the code is only that of the last of several commands.
ExitCodes = Optional[Collection[int]]
Parser = Callable[[str], Parsed[T]]
Generation = Literal["legacy", "v5"]

# The shell's exit codes for a command that it could not start.
NOT_EXECUTABLE = 126
COMMAND_NOT_FOUND = 127
# The states of a command that ran to its end.
FINISHED = ("ok", "failed")
# The states of a host that returned nothing.
NOT_COLLECTED = ("not_reached", "failed")

_UNFINISHED = {
    "timeout": "timed out",
    "killed": "was killed",
    "abandoned": "hung and was abandoned",
    "not_run": "was not run",
}

# Shells put their name and a line number of our script in front of this error.
_NOT_FOUND = re.compile(r"(?:\S*sh|main|environment)(?:\[\d+\])?: (?:.*: )?(\S+): (?:command |inaccessible or )?not found.*")
_ISO_TIME = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d{1,6})?")
_PACKAGE_VERSION = re.compile(r"^(?:midolman|midonet-cluster|midonet-api)\s+(?:\d+:)?(\d+)\.\d+", re.MULTILINE)
_MAX_LINE_LENGTH = 160


class Missing(Exception):
    """Raised by a builder when the subsystem's facts are unavailable. The message is a short reason for the operator."""


class NotApplicable(Exception):
    """Raised by a builder if the host is known not to have the subsystem."""


class Evidence:
    """One builder's view of a host's outputs. Each subsystem gets its own instance, from which its `about` is made.

    command_ids  the commands that the builder looked at
    unread       the number of lines that no parser understood
    gaps         why the facts are incomplete
    truncated    the round 1 commands whose lists may be incomplete, so that a missing entry proves nothing
    """

    def __init__(self, outputs: Outputs, host: Mapping[str, Any]) -> None:
        self._outputs = outputs
        self.host = host
        self.command_ids: set[str] = set()
        self.unparsed = 0
        self.gaps: list[str] = []
        self.truncated: set[str] = set()

    # The host

    @property
    def name(self) -> str:
        return str(self.host.get("name", ""))

    @property
    def groups(self) -> tuple[str, ...]:
        return tuple(self.host.get("groups") or ())

    @property
    def generation(self) -> Generation | None:
        """The detected generation: "legacy" (up to 2015.06), "v5" or None."""
        return generation(self._outputs, self.host)

    def not_obtained(self) -> list[str]:
        """Sorted IDs of the commands that were skipped, could not start or did not finish."""
        return sorted({command_id for (command_id, _round), output in self._outputs.items() if _was_not_obtained(output)})

    def error_lines(self) -> list[tuple[str, str]]:
        """(command ID, line) for each line on the standard error of any command."""
        errors = sorted((command_id, output.stderr) for (command_id, _round), output in self._outputs.items() if output.stderr)
        return [(command_id, line) for command_id, stderr in errors for line in stderr.splitlines()]

    # Raw output

    def output(self, command_id: str, round_number: int = 1) -> Output | None:
        """The output of a command in one round, or None when it was not collected."""
        self.command_ids.add(command_id)
        return self._outputs.get((command_id, round_number))

    def was_collected(self, command_id: str, round_number: int = 1) -> bool:
        """Whether an optional command was run. If it was not, that is no gap, and `about` does not list it."""
        if self.output(command_id, round_number) is None:
            self.command_ids.remove(command_id)
            return False
        return True

    def require_command(self, command_id: str) -> None:
        """Raise NotApplicable if the host answered but was not asked for this, as in a record that is older than the command."""
        responded = self.host.get("state") not in NOT_COLLECTED
        if responded and not self.was_collected(command_id):
            raise NotApplicable(not_collected(command_id))

    def stdout(self, command_id: str, round_number: int = 1) -> str:
        """What the command printed, whether or not it succeeded; empty if it was not collected."""
        return _stdout(self.output(command_id, round_number))

    def stderr(self, command_id: str) -> str:
        output = self.output(command_id)
        if output is None:
            return ""
        return output.stderr or ""

    def error_line(self, command_id: str) -> str:
        """The first line of the command's standard error, fit to be shown; empty if there is none."""
        return first_line(self.stderr(command_id))

    def exit_code(self, command_id: str) -> int | None:
        output = self.output(command_id)
        return None if output is None else output.exit_code

    def failed(self, command_id: str) -> bool:
        """Whether the command has an exit code other than 0."""
        return self.exit_code(command_id) not in (0, None)

    def timed_out(self, command_id: str) -> bool:
        """Tell whether the command has used up its own timeout, and not only the rest of the host's deadline."""
        output = self.output(command_id)
        return output is not None and output.state == "timeout" and not (output.reason or "").startswith(DEADLINE_PASSED)

    def ended_early(self, command_id: str) -> bool:
        """Whether the command's round 1 output is incomplete: it hit its size limit, or the command did not finish."""
        output = self._outputs.get((command_id, 1))
        if output is None:
            return False
        return bool(output.truncated) or output.state in _UNFINISHED

    def rounds_of(self, command_id: str) -> list[int]:
        """The rounds that have an output of the command, in order."""
        self.command_ids.add(command_id)
        return sorted(round_number for output_id, round_number in self._outputs if output_id == command_id)

    def seconds_between(self, command_id: str) -> float | None:
        """Seconds from a command's first to its second sample by the host's own clock; None when not known or not positive."""
        first = self._outputs.get((command_id, 1))
        second = self._outputs.get((command_id, 2))
        if first is None or second is None:
            return None
        start = epoch_seconds(first.started)
        end = epoch_seconds(second.started)
        if start is None or end is None or end <= start:
            return None
        return round(end - start, 6)

    # Checked output

    def text(self, command_id: str, round_number: int = 1, accept: ExitCodes = (0,)) -> str:
        """The command's output, which may be empty.

        Raises Missing if the command was not run or gave no usable output. Truncated output, or output with an unexpected exit code, is
        returned and noted as a gap.
        """
        output = self.output(command_id, round_number)
        if output is None:
            reason = not_collected(command_id)
            raise Missing(reason if round_number == 1 else f"{reason} in round {round_number}")
        text = _stdout(output)
        if output.state == "ok" and output.exit_code == 0 and not output.truncated:
            return text
        failure = _failure(command_id, output, accept)
        if failure:
            if not text.strip():
                raise Missing(failure)
            self.note_gap(failure)
        if output.truncated:
            self.note_gap(f"{command_id} was truncated at its size limit")
        if round_number == 1 and self.ended_early(command_id):
            self.truncated.add(command_id)
        return text

    def text_optional(self, command_id: str, round_number: int = 1, accept: ExitCodes = (0,)) -> str | None:
        """Like text(), but notes a gap and returns None instead of raising."""
        return self.optional(lambda: self.text(command_id, round_number, accept))

    def sections(self, command_id: str) -> dict[str, Section]:
        """The command's text() as sections_by_name(). Ignores the exit code, which only reflects the last section."""
        return _shared_sections(self.text(command_id, accept=None))

    # Parsed output

    def take(self, command_id: str, parsed: Parsed[T], empty_is_known: bool = True) -> T:
        """Return the parsed data and record any unparsed lines. Raises Missing if nothing was parsed.

        empty_is_known   an empty answer means "there are none"; when it is False, an empty answer means unknown
        """
        self.command_ids.add(command_id)
        self.unparsed += len(parsed.unparsed)
        if parsed.state == OK:
            return parsed.data
        if parsed.state == TOOL_ERROR:
            raise Missing(f"{command_id}: {parsed.error or 'the command printed an error'}")
        if parsed.state == NOT_UNDERSTOOD:
            raise Missing(f"{command_id} was not understood{_first_unparsed(parsed)}")
        if parsed.state == EMPTY and not empty_is_known:
            raise Missing(with_detail(f"{command_id} printed nothing", self.error_line(command_id)))
        if parsed.state == PARTIAL:
            self.note_gap(f"{command_id} was only partly understood{_first_unparsed(parsed)}")
            self.truncated.add(command_id)
        return parsed.data

    def take_optional(self, command_id: str, parsed: Parsed[T], empty_is_known: bool = True) -> T | None:
        """Like take(), but notes a gap and returns None instead of raising."""
        return self.optional(lambda: self.take(command_id, parsed, empty_is_known))

    def read(self, command_id: str, parse: Parser[T], round_number: int = 1, accept: ExitCodes = (0,), empty_is_known: bool = True) -> T:
        """Read and parse a command's output: text() followed by take()."""
        text = self.text(command_id, round_number, accept)
        return self.take(command_id, parse(text), empty_is_known)

    def read_optional(
        self, command_id: str, parse: Parser[T], round_number: int = 1, accept: ExitCodes = (0,), empty_is_known: bool = True
    ) -> T | None:
        """Like read(), but notes a gap and returns None instead of raising. Use it for commands that a subsystem can do without."""
        return self.optional(lambda: self.read(command_id, parse, round_number, accept, empty_is_known))

    def read_if_present(self, command_id: str, parse: Parser[T]) -> T | None:
        """Like read_optional(), but it is no gap if the command was not run or printed nothing."""
        if not self.was_collected(command_id) or not self.stdout(command_id).strip():
            return None
        return self.read_optional(command_id, parse, accept=None)

    def read_second_sample(self, command_id: str, parse: Parser[T], accept: ExitCodes = (0,)) -> T | None:
        """A command's second sample (round 2), or None. A missing one is not a gap, because smoke runs have only one round."""
        if (command_id, 2) not in self._outputs:
            return None
        # Entries missing from the second sample only lose their delta, so it never counts as truncated.
        truncated = set(self.truncated)
        sample = self.read_optional(command_id, parse, 2, accept)
        self.truncated = truncated
        return sample

    def parse_section(self, command_id: str, section: Section | None, parse: Parser[T], empty_is_known: bool = True) -> T | None:
        """Parse one section of a command's output. Returns None if it is absent, and None with a gap if it cannot be parsed."""
        if section is None:
            return None
        return self.take_optional(command_id, placed(parse(section.text), section), empty_is_known)

    def parse_section_if_any(self, command_id: str, section: Section | None, parse: Parser[T]) -> T | None:
        """Like parse_section(), but returns None without a gap if the section is blank."""
        if section is None or not section.text.strip():
            return None
        return self.parse_section(command_id, section, parse)

    # Gaps

    def optional(self, read: Callable[[], T]) -> T | None:
        """What `read` returns. If it raises Missing, note the reason as a gap and return None."""
        try:
            return read()
        except Missing as missing:
            self.note_gap(str(missing))
            return None

    def without_gaps(self) -> Evidence:
        """A view of the same outputs, whose gaps do not count for this subsystem."""
        return Evidence(self._outputs, self.host)

    def note_gap(self, reason: str) -> None:
        """Note that the facts are incomplete, and why."""
        if reason not in self.gaps:
            self.gaps.append(reason)

    def note_error_line(self, command_id: str) -> None:
        """Note the command's error_line() as a gap, if it has one."""
        error = self.error_line(command_id)
        if error:
            self.note_gap(f"{command_id}: {error}")

    def describe_gaps(self) -> str:
        """All gaps in one line; empty if there are none."""
        return "; ".join(self.gaps)

    def require_any(self, facts: Mapping[str, object], default_reason: str, besides: str = "") -> None:
        """Raise Missing unless has_any_value(). The reason is the gaps, if there are any."""
        if not has_any_value(facts, besides):
            raise Missing(self.describe_gaps() or default_reason)


@dataclass
class Subsystem:
    """One part of a host's facts.

    build     raises Missing or NotApplicable
    commands  the IDs of the commands whose output it reads
    groups    the groups of hosts that have it; empty: all hosts
    """

    build: Callable[[Evidence], Any]
    commands: Sequence[str]
    groups: Sequence[str]


DECLARED_SUBSYSTEMS: dict[str, Subsystem] = {}


def subsystem(name: str, commands: Sequence[str], groups: Sequence[str] = ()) -> Callable[[Builder], Builder]:
    """Declare the builder of `facts.<name>`."""

    def declare(build: Builder) -> Builder:
        DECLARED_SUBSYSTEMS[name] = Subsystem(build, commands, groups)
        return build

    return declare


def has_any_value(facts: Mapping[str, object], besides: str = "") -> bool:
    """Whether any field is known, apart from the one named."""
    return any(value is not None for field, value in facts.items() if field != besides)


def not_collected(command_id: str) -> str:
    """The reason to give when a command was not run."""
    return f"{command_id} was not collected"


def with_detail(message: str, detail: str | None) -> str:
    """The message, followed by a colon and the detail if there is one."""
    return f"{message}: {detail}" if detail else message


def sections_by_name(text: str, is_name: Callable[[str], bool] | None = None) -> dict[str, Section]:
    """The sections of a text, with "" for the part before the first header."""
    return {section.name: section for section in sections(text, is_name)}


_shared_sections = memoised(sections_by_name)


def is_path(header: str) -> bool:
    """Whether a section header names a file. Other headers are comments in the file that was printed."""
    return header.startswith("/")


def file_sections(text: str) -> list[Section]:
    """The files that a command printed, each as a section named by its path."""
    return [section for section in sections(text, is_name=is_path) if section.name]


def complete_lines(text: str) -> str:
    """The text without an unfinished last line."""
    return text[: text.rfind("\n") + 1]


def convert_each(convert: Callable[[T], U], values: Iterable[T] | None) -> list[U] | None:
    """Convert each entry of a list that may be unknown. An unknown list stays unknown."""
    if values is None:
        return None
    return [convert(value) for value in values]


def sum_of_known(values: Iterable[N | None]) -> N | None:
    """The sum of the values that are known; None if none is."""
    known = [value for value in values if value is not None]
    return sum(known) if known else None


def counter_deltas(before: Mapping[str, Any], after: Mapping[str, Any], names: Iterable[str]) -> dict[str, int | None] | None:
    """The growth of each named counter between two samples, or None for a counter that one of them lacks.

    None as a whole if any counter was reset (agent restart, recreated interface).
    """
    deltas: dict[str, int | None] = {}
    for name in names:
        old = before.get(name)
        new = after.get(name)
        if old is None or new is None:
            deltas[name] = None
        elif new < old:
            return None
        else:
            deltas[name] = new - old
    return deltas


def share(part: float | None, whole: float | None) -> float | None:
    """The part as a fraction of the whole; None if either is unknown or the whole is zero."""
    if part is None or not whole:
        return None
    return round(part / whole, 6)


def age_s(time_s: float | None, now_s: float | None) -> float | None:
    """Return the seconds since a time, or None if either is unknown. A time in the future has the age 0."""
    if time_s is None or now_s is None:
        return None
    return max(0.0, round(now_s - time_s, 3))


def epoch_seconds(iso_time: str | None) -> float | None:
    """Seconds since the epoch of an ISO time in UTC ("2026-11-22T03:14:07.25Z"); None for anything else."""
    match = _ISO_TIME.match(iso_time or "")
    if match is None:
        return None
    day, time, fraction = match.groups()
    try:
        moment = datetime.fromisoformat(f"{day}T{time}+00:00")
    except ValueError:
        return None
    return moment.timestamp() + float(fraction or 0)


def generation(outputs: Outputs, host: Mapping[str, Any]) -> Generation | None:
    """MidoNet's generation on a host. Tries the packages, then mm-dpctl's output format, then the collector's guess."""
    version = _PACKAGE_VERSION.search(_stdout(outputs.get(("agent.packages", 1))))
    if version:
        major = int(version[1][:6])
        # MidoNet was numbered by year (2014.11 … 2015.06) before it was numbered 5.
        return "v5" if 5 <= major < 2000 else "legacy"
    datapath = _stdout(outputs.get(("overlay.datapath", 1))).lstrip()
    if datapath.startswith("Datapath name"):
        return "legacy"
    if datapath.startswith("Name:"):
        return "v5"
    guess = host.get("generation")
    return guess if guess in ("legacy", "v5") else None


def _stdout(output: Output | None) -> str:
    if output is None:
        return ""
    return output.stdout or ""


def _failure(command_id: str, output: Output, accept: ExitCodes) -> str:
    """Why the command failed; empty if it succeeded."""
    if output.state in _UNFINISHED:
        return with_detail(f"{command_id} {_UNFINISHED[output.state]}", output.reason)
    code = output.exit_code
    if accept is None or code is None or code in accept:
        return ""
    error = first_line(output.stderr)
    if code == COMMAND_NOT_FOUND:
        return f"{command_id}: {error or 'command not found'}"
    if code == NOT_EXECUTABLE:
        return with_detail(f"{command_id} could not be run (permission denied or not executable)", error)
    return with_detail(f"{command_id} failed with exit code {code}", error)


def _was_not_obtained(output: Output) -> bool:
    if output.state in _UNFINISHED:
        return True
    return output.exit_code in (NOT_EXECUTABLE, COMMAND_NOT_FOUND) and not _stdout(output).strip()


def first_line(text: str | None, longest: int = _MAX_LINE_LENGTH) -> str:
    """The first non-blank line, shortened, without control characters or shell noise."""
    if not text:
        return ""
    for raw_line in text.splitlines():
        line = _printable(strip_ansi(raw_line)).strip()[:longest]
        if line:
            not_found = _NOT_FOUND.fullmatch(line)
            return f"command not found: {not_found[1]}" if not_found else line
    return ""


def _printable(line: str) -> str:
    if line.isprintable():
        return line
    return "".join(char if char.isprintable() else "?" for char in line)


def _first_unparsed(parsed: Parsed[Any]) -> str:
    """The first line that was not understood and its position, to append to a message."""
    if not parsed.unparsed:
        return ""
    first = parsed.unparsed[0]
    return f" (line {first.line}, column {first.column}: {first_line(first.text)[:60]!r})"
