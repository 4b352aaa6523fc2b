# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give fact builders access to one host's command output, and track what is missing from it.

A builder is a function that turns command output into the facts of one subsystem, such as "bgp". If it can produce nothing, it raises
Missing. If only a part is unavailable, it notes a gap: a short reason why the facts are incomplete.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any, Callable, Collection, Iterable, Literal, Mapping, Optional, Sequence, Tuple, TypedDict, TypeVar

from .annotated import Annotated
from .collector.command import COMMAND_NOT_FOUND, DEADLINE_PASSED, NOT_EXECUTABLE, NOT_FOUND
from .parsing.lines import strip_ansi
from .parsing.memo import memoised
from .parsing.parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed
from .parsing.sections import Section, sections, with_absolute_lines

T = TypeVar("T")
U = TypeVar("U")
N = TypeVar("N", int, float)
Builder = TypeVar("Builder", bound=Callable[..., Any])

# A command's result (collector.command.Output). Duck-typed, because this code also runs on managed hosts: state, exit_code, stdout, stderr,
# truncated, reason, started, duration_ms.
Output = Any
# One host's command results, by (command ID, collection round).
Outputs = Mapping[Tuple[str, int], Output]
# The exit codes that count as success; None accepts any, as when the code is only that of the last of several commands.
ExitCodes = Optional[Collection[int]]
Parser = Callable[[str], Parsed[T]]
Generation = Literal["legacy", "v5"]
GapKind = Literal["not_collected", "failed", "truncated", "not_understood", "incomplete"]

# The states of a command that ran to its end.
FINISHED = ("ok", "failed")
# The states of a host that returned nothing.
NOT_COLLECTED = ("not_reached", "failed")

# The states of a command that did not finish, each with its wording for messages.
_UNFINISHED_STATES = {
    "timeout": "timed out",
    "killed": "was killed",
    "abandoned": "hung and was abandoned",
    "not_run": "was not run",
}

# Shells put their name and a line number of our script in front of this error.
_NOT_FOUND = re.compile(r"(?:\S*sh|main|environment)(?:\[\d+\])?: (?:.*: )?(\S+): (?:command |inaccessible or )?not found.*")
# The last two are from `ip netns exec` and nsenter.
_MISSING_PROGRAM = re.compile(rf'(?:{NOT_FOUND}|exec of "|nsenter: failed to execute )([\w.+/-]+)(?:(?:" failed)?: No such file.*)?')
_OBSTACLE = re.compile(r"Permission denied|not permitted|: (?:command )?not found|command not found: |Dump terminated")
_ISO_TIME = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d{1,6})?")
_PACKAGE_VERSION = re.compile(r"^(?:midolman|midonet-cluster|midonet-api)\s+(?:\d+:)?(\d+)\.\d+", re.MULTILINE)
_MAX_LINE_LENGTH = 160
_MAX_SEARCHED = 1000  # characters


class Gap(TypedDict):
    """One reason why facts are missing or incomplete."""

    kind: Annotated[GapKind, "What became of the command. incomplete: its output lacks something, or no single command is to blame."]
    command_id: Annotated[str, "The command that did not give the data; empty if there is no single one."]
    text: Annotated[str, "Its part of the reason."]


class Missing(Exception):
    """Raised by a builder when the subsystem's facts are unavailable. The message is a short reason for the operator."""

    def __init__(self, reason: str, command_id: str = "", kind: GapKind = "incomplete") -> None:
        super().__init__(reason)
        self.gaps = [Gap(kind=kind, command_id=command_id, text=reason)]

    @classmethod
    def because_of(cls, gaps: Sequence[Gap], default_reason: str = "", command_id: str = "") -> Missing:
        """Return the exception for gaps that have been noted. The other arguments apply if there are none."""
        missing = cls(describe(gaps) or default_reason, command_id)
        missing.gaps = list(gaps) or missing.gaps
        return missing


def describe(gaps: Iterable[Gap]) -> str:
    """Return the reasons in one line, or "" if there are none."""
    return "; ".join(gap["text"] for gap in gaps)


class NotApplicable(Exception):
    """Raised by a builder if the host is known not to have the subsystem."""


class Evidence:
    """One host's command output, as the builder of one subsystem reads it.

    Each subsystem gets its own instance, which tracks what was read and what was missing. That becomes the subsystem's collection status
    (`about`). Methods without a `round_number` read the first collection round, unless they say otherwise.

    Attributes:
        host: The host's entry in the record, with its name, groups and collection state.
        command_ids: The commands that the builder has read.
        unparsed_line_count: The number of lines that no parser understood.
        gaps: The reasons why the facts are incomplete.
        incomplete_commands: The commands whose output was cut short or only partly parsed, so that a missing entry proves nothing.
        blank_facts: The facts that require_any() has refused, if any.
    """

    def __init__(self, outputs: Outputs, host: Mapping[str, Any]) -> None:
        self._outputs = outputs
        self.host = host
        self.command_ids: set[str] = set()
        self.unparsed_line_count = 0
        self.gaps: list[Gap] = []
        self.incomplete_commands: set[str] = set()
        self._interpreted_timeouts: set[str] = set()
        self.blank_facts: dict[str, object] | None = None

    # The host

    @property
    def name(self) -> str:
        """The host's inventory name."""
        return str(self.host.get("name", ""))

    @property
    def groups(self) -> tuple[str, ...]:
        """The host's groups, such as "compute"; empty if they are unknown."""
        return tuple(self.host.get("groups") or ())

    @property
    def generation(self) -> Generation | None:
        """The host's MidoNet generation: "legacy" (up to 2015.06), "v5", or None if unknown."""
        return generation(self._outputs, self.host)

    def not_obtained(self) -> list[str]:
        """Return the sorted IDs of the commands that were skipped, could not start or did not finish, in any round."""
        return sorted({command_id for (command_id, _round), output in self._outputs.items() if _was_not_obtained(output)})

    def lost_samples(self) -> list[str]:
        """Return the sorted IDs of the commands that ran in both rounds, and finished in only one."""
        return sorted(_lost_samples(self._outputs))

    def error_lines(self) -> list[tuple[str, str]]:
        """Return (command ID, line) for every line that a command printed to standard error, in any round."""
        errors = sorted((command_id, output.stderr) for (command_id, _round), output in self._outputs.items() if output.stderr)
        return [(command_id, line) for command_id, stderr in errors for line in stderr.splitlines()]

    # Raw output

    def output(self, command_id: str, round_number: int = 1) -> Output | None:
        """Return a command's result, or None if it was not collected, and list the command among the subsystem's sources."""
        self.command_ids.add(command_id)
        return self._outputs.get((command_id, round_number))

    def was_collected(self, command_id: str, round_number: int = 1) -> bool:
        """Return whether an optional command was collected.

        If it was not, the facts still count as complete. output() adds the command to `command_ids`, the sources that the facts cite, so
        that is undone for a missing command, unless its output from the first collection round has already been read.
        """
        first_round_was_read = command_id in self.command_ids and (command_id, 1) in self._outputs
        if self.output(command_id, round_number) is None:
            if not first_round_was_read:
                self.command_ids.remove(command_id)
            return False
        return True

    def require_command(self, command_id: str) -> None:
        """Raise NotApplicable if the host responded but the command was not collected from it.

        This happens, for example, in a record that was made before the command existed.
        """
        responded = self.host.get("state") not in NOT_COLLECTED
        if responded and not self.was_collected(command_id):
            raise NotApplicable(not_collected(command_id))

    def stdout(self, command_id: str, round_number: int = 1) -> str:
        """Return a command's standard output even if it failed, or "" if it was not collected."""
        return _stdout(self.output(command_id, round_number))

    def stderr(self, command_id: str) -> str:
        """Return a command's standard error, or "" if it was not collected."""
        output = self.output(command_id)
        if output is None:
            return ""
        return output.stderr or ""

    def error_line(self, command_id: str) -> str:
        """Return the first line of a command's standard error, cleaned up for display, or "" if there is none."""
        return first_line(self.stderr(command_id))

    def exit_code(self, command_id: str) -> int | None:
        """Return a command's exit code, or None if it has none or was not collected."""
        output = self.output(command_id)
        return None if output is None else output.exit_code

    def failed(self, command_id: str) -> bool:
        """Return whether the command exited with a code other than 0."""
        return self.exit_code(command_id) not in (0, None)

    def timed_out(self, command_id: str) -> bool:
        """Return whether the command ran into its own timeout.

        A command that was stopped by the deadline for the whole host does not count, because it did not get its full time.
        """
        output = self.output(command_id)
        has_timed_out = output is not None and output.state == "timeout" and not (output.reason or "").startswith(DEADLINE_PASSED)
        if has_timed_out:
            self._interpreted_timeouts.add(command_id)
        return has_timed_out

    def ended_early(self, command_id: str) -> bool:
        """Return whether the command's round 1 output is incomplete, because it hit its size limit or the command did not finish."""
        output = self._outputs.get((command_id, 1))
        if output is None:
            return False
        return bool(output.truncated) or output.state in _UNFINISHED_STATES

    def unfinished_commands(self) -> list[str]:
        """Return the sorted IDs of the commands whose output was read although they did not finish in round 1.

        A command is left out if the builder has asked timed_out() about it, because a server that stops answering is then itself the fact.
        """
        uninterpreted = self.command_ids - self._interpreted_timeouts
        return sorted(command_id for command_id in uninterpreted if _stopped_half_way(self._outputs.get((command_id, 1))))

    def rounds_of(self, command_id: str) -> list[int]:
        """Return the numbers of the collection rounds that have output of the command, in ascending order."""
        self.command_ids.add(command_id)
        return sorted(round_number for output_id, round_number in self._outputs if output_id == command_id)

    def started_s(self, command_id: str, round_number: int) -> float | None:
        """Return when the command began, in seconds since 1970 by the host's clock, or None if that is unknown."""
        output = self._outputs.get((command_id, round_number))
        return epoch_seconds(output.started) if output else None

    def seconds_between(self, command_id: str) -> float | None:
        """Return the seconds between the command's starts in rounds 1 and 2, by the host's clock.

        The result is None if either time is unknown or the interval is not positive.
        """
        start = self.started_s(command_id, 1)
        end = self.started_s(command_id, 2)
        if start is None or end is None or end <= start:
            return None
        return round(end - start, 6)

    def seconds_before(self, command_id: str) -> float | None:
        """Return the seconds from the start of the host's first command to that of this one, or None if a time is unknown."""
        own = self._outputs.get((command_id, 1))
        first_start = min((output.started for output in self._outputs.values() if output.started), default="")
        return age_s(epoch_seconds(first_start), epoch_seconds(own.started) if own else None)

    # Checked output

    def text(self, command_id: str, round_number: int = 1, accept: ExitCodes = (0,)) -> str:
        """Return a command's standard output, and keep track of any failure or truncation.

        The output may be empty. If it is truncated, or the command failed after printing something, it is still returned, and the facts are
        marked as incomplete.

        Args:
            accept: The exit codes that count as success; None accepts any.

        Raises:
            Missing: The command was not collected, or failed without printing anything.
        """
        output = self.output(command_id, round_number)
        if output is None:
            reason = not_collected(command_id)
            if round_number != 1:
                raise Missing(f"{reason} in round {round_number}", command_id)
            raise Missing(reason, command_id, "not_collected")
        text = _stdout(output)
        if was_stopped_silently(output):
            raise Missing(
                _describe_failure(command_id, output, accept) or f"{command_id}: {first_line(output.stderr)}", command_id, "failed"
            )
        if output.state == "ok" and output.exit_code == 0 and not output.truncated:
            return text
        failure = _describe_failure(command_id, output, accept)
        if failure:
            if not text.strip():
                raise Missing(failure, command_id, "failed")
            self.note_gap(failure, command_id, "failed")
        if output.truncated:
            self.note_gap(f"{command_id} was truncated at its size limit", command_id, "truncated")
        if round_number == 1 and self.ended_early(command_id):
            self.incomplete_commands.add(command_id)
        return text

    def text_optional(self, command_id: str, round_number: int = 1, accept: ExitCodes = (0,)) -> str | None:
        """Return a command's standard output like text(), but mark the facts as incomplete and return None if it is unavailable."""
        return self.optional(lambda: self.text(command_id, round_number, accept))

    def sections(self, command_id: str) -> dict[str, Section]:
        """Split a command's output at its "### name" headers, and return the sections by name.

        The exit code is ignored, because it only reflects the last section. The result is cached and must not be changed.

        Raises:
            Missing: The command's output is unavailable.
        """
        return _cached_sections(self.text(command_id, accept=None))

    # Parsed output

    def unwrap(self, command_id: str, parsed: Parsed[T], allow_empty: bool = True) -> T:
        """Return the data in a parser's result, and mark the facts as incomplete if only part of the output was parsed.

        Args:
            command_id: The command whose output was parsed.
            allow_empty: True if empty output means "there are no entries", False if it means that the data is unknown.

        Raises:
            Missing: The output is an error message, was not understood at all, or is empty while `allow_empty` is False.
        """
        self.command_ids.add(command_id)
        self.unparsed_line_count += len(parsed.unparsed)
        if parsed.state == OK:
            return parsed.data
        if parsed.state == TOOL_ERROR:
            raise Missing(f"{command_id}: {parsed.error or 'the command printed an error'}", command_id, "failed")
        if parsed.state == NOT_UNDERSTOOD:
            raise Missing(f"{command_id} was not understood{_describe_first_unparsed(parsed)}", command_id, "not_understood")
        if parsed.state == EMPTY and not allow_empty:
            raise Missing(with_detail(f"{command_id} printed nothing", self.error_line(command_id)), command_id)
        if parsed.state == PARTIAL:
            self.note_gap(f"{command_id} was only partly understood{_describe_first_unparsed(parsed)}", command_id, "not_understood")
            self.incomplete_commands.add(command_id)
        return parsed.data

    def unwrap_optional(self, command_id: str, parsed: Parsed[T], allow_empty: bool = True) -> T | None:
        """Return the data in a parser's result like unwrap(), but mark the facts as incomplete and return None if it has none."""
        return self.optional(lambda: self.unwrap(command_id, parsed, allow_empty))

    def read(self, command_id: str, parse: Parser[T], round_number: int = 1, accept: ExitCodes = (0,), allow_empty: bool = True) -> T:
        """Parse a command's output and return the data.

        Args:
            accept: The exit codes that count as success; None accepts any.
            allow_empty: True if empty output means "there are no entries", False if it means that the data is unknown.

        Raises:
            Missing: The output is unavailable or cannot be parsed.
        """
        text = self.text(command_id, round_number, accept)
        return self.unwrap(command_id, parse(text), allow_empty)

    def read_optional(
        self, command_id: str, parse: Parser[T], round_number: int = 1, accept: ExitCodes = (0,), allow_empty: bool = True
    ) -> T | None:
        """Parse a command's output like read(), but mark the facts as incomplete and return None if that fails.

        Use this for commands that a subsystem can do without.
        """
        return self.optional(lambda: self.read(command_id, parse, round_number, accept, allow_empty))

    def read_if_present(self, command_id: str, parse: Parser[T]) -> T | None:
        """Parse a command's output whatever its exit code, or return None if there is no usable output.

        Unlike with read_optional(), the facts still count as complete if the command was not collected or printed nothing.
        """
        if not self.was_collected(command_id) or not self.stdout(command_id).strip():
            return None
        return self.read_optional(command_id, parse, accept=None)

    def read_second_sample(self, command_id: str, parse: Parser[T], accept: ExitCodes = (0,)) -> T | None:
        """Parse a command's round 2 output, the second sample of its counters, or return None if it is unavailable.

        The facts still count as complete if the sample was not collected, because modules and some records have only one round.
        """
        if (command_id, 2) not in self._outputs:
            return None
        # Entries missing from the second sample only lose their delta, so it never counts as truncated.
        incomplete_before = set(self.incomplete_commands)
        sample = self.read_optional(command_id, parse, round_number=2, accept=accept)
        self.incomplete_commands = incomplete_before
        return sample

    def parse_section(self, command_id: str, section: Section | None, parse: Parser[T], allow_empty: bool = True) -> T | None:
        """Parse one section of a command's output, and return the data.

        The result is None if the section is absent or cannot be parsed. Only the latter marks the facts as incomplete. An empty section
        counts as unparsable if `allow_empty` is False.
        """
        if section is None:
            return None
        return self.unwrap_optional(command_id, with_absolute_lines(parse(section.text), section), allow_empty)

    def parse_nonblank_section(self, command_id: str, section: Section | None, parse: Parser[T]) -> T | None:
        """Parse one section of a command's output like parse_section(), but treat a blank section as absent and return None."""
        if section is None or not section.text.strip():
            return None
        return self.parse_section(command_id, section, parse)

    # Gaps

    def optional(self, read: Callable[[], T]) -> T | None:
        """Call `read` and return its result; if it raises Missing, mark the facts as incomplete and return None."""
        try:
            return read()
        except Missing as missing:
            self.note_missing(missing)
            return None

    def untracked_copy(self) -> Evidence:
        """Return a fresh Evidence for the same output, for reads whose failure should not mark this subsystem as incomplete."""
        return Evidence(self._outputs, self.host)

    def note_gap(self, reason: str, command_id: str = "", kind: GapKind = "incomplete") -> None:
        """Note that the facts are incomplete, why, and which command is to blame, if any."""
        if all(gap["text"] != reason for gap in self.gaps):
            self.gaps.append(Gap(kind=kind, command_id=command_id, text=reason))

    def note_missing(self, missing: Missing) -> None:
        """Note that the facts are incomplete because a part of them could not be built."""
        for gap in missing.gaps:
            self.note_gap(gap["text"], gap["command_id"], gap["kind"])

    def note_error_line(self, command_id: str) -> None:
        """Mark the facts as incomplete if the command printed to standard error, with the first line as the reason."""
        error = self.error_line(command_id)
        if error:
            self.note_gap(f"{command_id}: {error}", command_id)

    def describe_gaps(self) -> str:
        """Return the reasons why the facts are incomplete in one line, or "" if there are none."""
        return describe(self.gaps)

    def require_any(self, facts: Mapping[str, object], default_reason: str, ignored_field: str = "") -> None:
        """Raise Missing if every field of a subsystem's facts, apart from `ignored_field`, is None.

        Args:
            default_reason: The exception's message if no reason for missing data has been noted.
        """
        if not has_any_value(facts, ignored_field):
            self.blank_facts = dict(facts)
            raise Missing.because_of(self.gaps, default_reason)


@dataclass
class Subsystem:
    """The declaration of one part of a host's facts, such as "agent" or "bgp".

    Attributes:
        build: The function that builds the facts. It may raise Missing or NotApplicable.
        commands: The IDs of the commands whose output the function reads.
        groups: The groups whose hosts have the subsystem; empty for all hosts.
    """

    build: Callable[[Evidence], Any]
    commands: Sequence[str]
    groups: Sequence[str]


DECLARED_SUBSYSTEMS: dict[str, Subsystem] = {}


def subsystem(name: str, commands: Sequence[str], groups: Sequence[str] = ()) -> Callable[[Builder], Builder]:
    """Return a decorator that registers a function as the builder of the host facts `facts.<name>`.

    Args:
        commands: The IDs of the commands whose output the builder reads.
        groups: The groups whose hosts have the subsystem; empty for all hosts.
    """

    def declare(build: Builder) -> Builder:
        DECLARED_SUBSYSTEMS[name] = Subsystem(build, commands, groups)
        return build

    return declare


def has_any_value(facts: Mapping[str, object], ignored_field: str = "") -> bool:
    """Return whether any field other than `ignored_field` is not None."""
    return any(value is not None for field, value in facts.items() if field != ignored_field)


def not_collected(command_id: str) -> str:
    """Return the standard message for a command that was not collected."""
    return f"{command_id} was not collected"


def with_detail(message: str, detail: str | None) -> str:
    """Return "message: detail", or the message alone if there is no detail."""
    return f"{message}: {detail}" if detail else message


def sections_by_name(text: str, is_name: Callable[[str], bool] | None = None) -> dict[str, Section]:
    """Split a text at its "### name" headers, and return the sections by name.

    Any text before the first header has the name "". If `is_name` is given, only the headers that it accepts start a section.
    """
    return {section.name: section for section in sections(text, is_name)}


_cached_sections = memoised(sections_by_name)


def is_path(header: str) -> bool:
    """Return whether a "### ..." section header names a file.

    When a command prints files, any other line of that form is a comment inside one of them.
    """
    return header.startswith("/")


def file_sections(text: str) -> list[Section]:
    """Split output that has a "### /path" header before each file into one section per file, named by its path."""
    return [section for section in sections(text, is_name=is_path) if section.name]


def complete_lines(text: str) -> str:
    """Return the text up to its last newline, dropping a last line that may be truncated."""
    return text[: text.rfind("\n") + 1]


def convert_each(convert: Callable[[T], U], values: Iterable[T] | None) -> list[U] | None:
    """Apply `convert` to each value, or return None if the values are unknown (None)."""
    if values is None:
        return None
    return [convert(value) for value in values]


def sum_of_known(values: Iterable[N | None]) -> N | None:
    """Return the sum of the values that are not None, or None if there are no such values."""
    known = [value for value in values if value is not None]
    return sum(known) if known else None


def counter_deltas(before: Mapping[str, Any], after: Mapping[str, Any], names: Iterable[str]) -> dict[str, int | None] | None:
    """Return how much each named counter increased between two samples.

    Returns:
        The delta by counter name, with None for a counter that either sample lacks. The whole result is None if any counter decreased,
        which means a reset (an agent restart or a recreated interface).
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
    """Return `part` as a fraction of `whole`, or None if either is unknown or `whole` is zero."""
    if part is None or not whole:
        return None
    return round(part / whole, 6)


def age_s(time_s: float | None, now_s: float | None) -> float | None:
    """Return the seconds from `time_s` to `now_s`: 0 for a time in the future, and None if either time is unknown."""
    if time_s is None or now_s is None:
        return None
    return max(0.0, round(now_s - time_s, 3))


def epoch_seconds(iso_time: str | None) -> float | None:
    """Convert an ISO time in UTC, such as "2026-11-22T03:14:07.25Z", to seconds since the epoch, or to None if it is invalid."""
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
    """Detect a host's MidoNet generation: "legacy" (up to 2015.06), "v5", or None if unknown.

    The package version is tried first, then the installed files that the collector has found, then the format of mm-dpctl's output.
    """
    version = _PACKAGE_VERSION.search(_stdout(outputs.get(("agent.packages", 1))))
    if version:
        major = int(version[1][:6])
        # MidoNet was numbered by year (2014.11 … 2015.06) before it was numbered 5.
        return "v5" if 5 <= major < 2000 else "legacy"
    collector_guess: Generation | None = host.get("generation")
    if collector_guess in ("legacy", "v5"):
        return collector_guess
    # The format of 5.x proves nothing, because our own reader of the datapath prints it on every host.
    is_legacy_format = _stdout(outputs.get(("overlay.datapath", 1))).lstrip().startswith("Datapath name")
    return "legacy" if is_legacy_format else None


def with_finished_samples_first(outputs: Outputs) -> Outputs:
    """Return a host's outputs, in which a command's second sample stands in for a first one that did not finish."""
    swapped = {}
    for command_id in _lost_samples(outputs):
        first, second = outputs[command_id, 1], outputs[command_id, 2]
        if first.state not in FINISHED:
            swapped[command_id, 1] = second
            swapped[command_id, 2] = replace(first, stdout="")  # counters must not be subtracted in the wrong order
    return {**outputs, **swapped} if swapped else outputs


def without_stdout(outputs: Outputs, command_ids: Iterable[str]) -> Outputs:
    """Return a host's outputs as they would be if these commands had printed nothing in round 1."""
    return {**outputs, **{(command_id, 1): replace(outputs[command_id, 1], stdout="") for command_id in command_ids}}


def _lost_samples(outputs: Outputs) -> list[str]:
    sampled_twice = [command_id for command_id, round_number in outputs if round_number == 2 and (command_id, 1) in outputs]
    return [
        command_id
        for command_id in sampled_twice
        if (outputs[command_id, 1].state in FINISHED) != (outputs[command_id, 2].state in FINISHED)
    ]


def _stopped_half_way(output: Output | None) -> bool:
    return output is not None and output.state in _UNFINISHED_STATES and bool(_stdout(output).strip())


def _stdout(output: Output | None) -> str:
    if output is None:
        return ""
    return output.stdout or ""


def _describe_failure(command_id: str, output: Output, accept: ExitCodes) -> str:
    """Return a message that explains why the command failed, or "" if it succeeded.

    `accept` lists the exit codes that count as success; None accepts any.
    """
    if output.state in _UNFINISHED_STATES:
        return with_detail(f"{command_id} {_UNFINISHED_STATES[output.state]}", output.reason)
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
    """Return whether a command was skipped, did not finish, or printed nothing because the shell could not start it."""
    if output.state in _UNFINISHED_STATES:
        return True
    return output.exit_code in (NOT_EXECUTABLE, COMMAND_NOT_FOUND) and not _stdout(output).strip()


def first_line(text: str | None, longest: int = _MAX_LINE_LENGTH) -> str:
    """Return the first non-blank line of a text, cleaned up for display, or "" if there is none.

    The line is cut to `longest` characters, ANSI codes are removed, and other control characters become "?". The shells' various errors for
    a missing program all become "command not found: NAME".
    """
    if not text:
        return ""
    for raw_line in text.splitlines():
        line = _replace_unprintable(strip_ansi(raw_line)).strip()[:longest]
        if line:
            not_found = _NOT_FOUND.fullmatch(line)
            return NOT_FOUND + not_found[1] if not_found else line
    return ""


def was_stopped_silently(output: Output) -> bool:
    """Return whether a refusal, a missing program or the kernel kept a command from printing anything but headings.

    The exit code of a script is only that of its last part, and its silence would pass for an empty list.
    """
    if not output.stderr or not _OBSTACLE.search(output.stderr):
        return False
    return all(line.startswith("### ") for line in _stdout(output).splitlines() if line)


def missing_program(output: Output) -> str:
    """Return the program that a command needed and did not find, or "". Probes print their errors to standard output."""
    lines = map(first_line, f"{output.stderr}\n{_stdout(output)[:_MAX_SEARCHED]}".splitlines())
    return next((match[1] for match in map(_MISSING_PROGRAM.fullmatch, lines) if match), "")


def _replace_unprintable(line: str) -> str:
    if line.isprintable():
        return line
    return "".join(char if char.isprintable() else "?" for char in line)


def _describe_first_unparsed(parsed: Parsed[Any]) -> str:
    """Return a message suffix that quotes the first unparsed line with its position, or "" if there is no such line."""
    if not parsed.unparsed:
        return ""
    first = parsed.unparsed[0]
    return f" at line {first.line}, column {first.column}: {first_line(first.text)[:60]!r}"
