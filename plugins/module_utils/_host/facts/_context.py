# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Access to one host's collected output, with helpers for missing data."""

from __future__ import annotations

import re
from datetime import datetime
from functools import lru_cache
from typing import Any, Callable, Collection, Dict, List, Mapping, Optional, Tuple, TypeVar

from ..parsers._memo import memoised
from ..parsers._parsed import EMPTY, NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed

T = TypeVar("T")

# A command's result (collector.command.Output). Duck-typed, because this code also runs on managed hosts: state, exit_code, stdout, stderr,
# truncated, reason, started.
Output = Any
Outputs = Mapping[Tuple[str, int], Output]

# Shell and kernel errors for a command that could not be started.
_COULD_NOT_START = {126: "could not be run (permission denied or not executable)", 127: "command not found"}

_STATES = {
    "timeout": "timed out",
    "killed": "was killed",
    "abandoned": "hung and was abandoned",
    "not_run": "was not run",
}

# Shells put their name and a line number of our script in front of this error.
_NOT_FOUND = re.compile(r"(?:\S*sh|main|environment)(?:\[\d+\])?: (?:.*: )?(\S+): (?:command |inaccessible or )?not found.*")
_ISO = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d{1,6})?")
_VERSION = re.compile(r"^(?:midolman|midonet-cluster|midonet-api)\s+(?:\d+:)?(\d+)\.(\d+)", re.MULTILINE)


class Missing(Exception):
    """Raised by a builder when the subsystem's facts are unavailable. The message is a short reason for the operator."""


class NotApplicable(Exception):
    """Raised by a builder if the host is known not to have the subsystem."""


class Evidence:
    """One builder's view of a host's outputs. Tracks the commands it read and the lines that could not be parsed.

    Each subsystem gets its own instance, so that `about` can list the commands it used.
    """

    def __init__(self, outputs: Outputs, host: Mapping[str, Any]) -> None:
        self._outputs = outputs
        self.host = host
        self.items: List[str] = []
        self.unread = 0
        self.gaps: List[str] = []
        # Round 1 commands whose lists may be incomplete.
        self.cut: List[str] = []

    @property
    def name(self) -> str:
        return str(self.host.get("name", ""))

    @property
    def groups(self) -> Tuple[str, ...]:
        return tuple(self.host.get("groups") or ())

    def output(self, item: str, number: int = 1) -> Optional[Output]:
        """The raw output of an item in one round, or None when it was not collected."""
        if item not in self.items:
            self.items.append(item)
        return self._outputs.get((item, number))

    def text(self, item: str, number: int = 1, accept: Optional[Collection[int]] = (0,)) -> str:
        """The command's output, which may be empty.

        accept   expected exit codes; None to ignore the code (the last of several commands)

        Raises Missing if the command was not run or gave no usable output. Truncated output, or output with an unexpected exit code, is
        returned and noted as a gap.
        """
        output = self.output(item, number)
        if output is None:
            raise Missing(not_collected(item) if number == 1 else f"{item} was not collected in round {number}")
        text: str = output.stdout or ""
        if output.state == "ok" and output.exit_code == 0 and not output.truncated:
            return text
        problem = _problem(item, output, accept)
        if problem and not text.strip():
            raise Missing(problem)
        if problem:
            self.note_missing(problem)
        if output.truncated:
            self.note_missing(f"{item} was truncated at its size limit")
        if number == 1 and self.ended_early(item):
            self.mark_truncated(item)
        return text

    def take(self, item: str, parsed: Parsed[T], empty_is_known: bool = True) -> T:
        """Return the parsed data and record any unparsed lines. Raises Missing if nothing was parsed.

        empty_is_known   an empty answer means "there are none"; when it is False, an empty answer means unknown
        """
        if item not in self.items:
            self.items.append(item)
        self.unread += len(parsed.unread)
        if parsed.state == OK:
            return parsed.data
        if parsed.state == TOOL_ERROR:
            raise Missing(f"{item}: {parsed.error or 'the command printed an error'}")
        if parsed.state == NOT_UNDERSTOOD:
            raise Missing(f"{item} was not understood" + _where(parsed))
        if parsed.state == EMPTY and not empty_is_known:
            output = self._outputs.get((item, 1))
            said = first_line(output.stderr) if output is not None else ""
            raise Missing(f"{item} printed nothing" + (f": {said}" if said else ""))
        if parsed.state == PARTIAL:
            self.note_missing(f"{item} was only partly understood" + _where(parsed))
            self.mark_truncated(item)
        return parsed.data

    def read(
        self,
        item: str,
        parse: Callable[[str], Parsed[T]],
        number: int = 1,
        accept: Optional[Collection[int]] = (0,),
        empty_is_known: bool = True,
    ) -> T:
        """Read and parse a command's output: text() followed by take()."""
        parsed = parse(self.text(item, number, accept))
        return parsed.data if parsed.state == OK and not parsed.unread else self.take(item, parsed, empty_is_known)

    def read_optional(
        self,
        item: str,
        parse: Callable[[str], Parsed[T]],
        number: int = 1,
        accept: Optional[Collection[int]] = (0,),
        empty_is_known: bool = True,
    ) -> Optional[T]:
        """Like read(), but notes a gap and returns None instead of raising. Use it for commands that a subsystem can do without."""
        try:
            return self.read(item, parse, number, accept, empty_is_known)
        except Missing as missing:
            self.note_missing(str(missing))
            return None

    def try_take(self, item: str, parsed: Parsed[T], empty_is_known: bool = True) -> Optional[T]:
        """Like take(), but notes a gap and returns None instead of raising."""
        try:
            return self.take(item, parsed, empty_is_known)
        except Missing as missing:
            self.note_missing(str(missing))
            return None

    def read_second_sample(self, item: str, parse: Callable[[str], Parsed[T]], accept: Optional[Collection[int]] = (0,)) -> Optional[T]:
        """A command's second sample (round 2), or None. A missing one is not a gap, because smoke runs have only one round."""
        if (item, 2) not in self._outputs:
            return None
        # Entries missing from the second sample only lose their delta.
        before = list(self.cut)
        found = self.read_optional(item, parse, 2, accept)
        self.cut = before
        return found

    def seconds_between(self, item: str) -> Optional[float]:
        """Seconds from the first to the second sample of an item by the host's own clock; None when not known or not positive."""
        first, second = self._outputs.get((item, 1)), self._outputs.get((item, 2))
        if first is None or second is None:
            return None
        return _interval(getattr(first, "started", None), getattr(second, "started", None))

    def ended_early(self, item: str) -> bool:
        """Whether the command's first output is incomplete."""
        output = self._outputs.get((item, 1))
        return output is not None and bool(output.truncated or output.state in _STATES)

    def note_missing(self, reason: str) -> None:
        """Note that the facts are incomplete, and why."""
        if reason not in self.gaps:
            self.gaps.append(reason)

    def mark_truncated(self, item: str) -> None:
        """Note that the command's lists may be incomplete, so a missing entry proves nothing."""
        if item not in self.cut:
            self.cut.append(item)

    def not_obtained(self) -> List[str]:
        """Sorted IDs of the commands that were skipped, could not start or did not finish."""
        return sorted(
            {
                item
                for (item, _number), output in self._outputs.items()
                if (output.exit_code or output.state != "ok") and _not_obtained(output)
            }
        )

    @property
    def generation(self) -> Optional[str]:
        """The detected generation: "legacy" (up to 2015.06), "v5" or None."""
        return generation(self._outputs, self.host)


def not_collected(item: str) -> str:
    """The reason to give when a command was not run."""
    return f"{item} was not collected"


@lru_cache(maxsize=64)
def _interval(first: Optional[str], second: Optional[str]) -> Optional[float]:
    start, end = instant(first), instant(second)
    return None if start is None or end is None or end <= start else round(end - start, 6)


@lru_cache(maxsize=64)
def instant(text: Optional[str]) -> Optional[float]:
    """Seconds since the epoch of an ISO time in UTC ("2026-11-22T03:14:07.25Z"); None for anything else."""
    match = _ISO.match(text or "")
    if match is None:
        return None
    try:
        moment = datetime.fromisoformat(f"{match.group(1)}T{match.group(2)}+00:00")
    except ValueError:
        return None
    return moment.timestamp() + float(match.group(3) or 0)


def delta(
    before: Optional[Mapping[str, Any]], after: Optional[Mapping[str, Any]], seconds: Optional[float], names: Collection[str]
) -> Optional[Dict[str, Any]]:
    """Counter deltas between two samples: {"seconds": …, name: delta or None, …}.

    None if there is no second sample, the interval is unknown, or a counter was reset (agent restart, recreated interface).
    """
    if before is None or after is None or seconds is None:
        return None
    grown: Dict[str, Any] = {"seconds": seconds}
    for name in names:
        old, new = before.get(name), after.get(name)
        if old is None or new is None:
            grown[name] = None
        elif new < old:
            return None
        else:
            grown[name] = new - old
    return grown


def ratio(bad: Optional[float], good: Optional[float]) -> Optional[float]:
    """The fraction that is bad (0 to 1); 0 if the total is zero, and None if a number is unknown."""
    if bad is None or good is None:
        return None
    return round(bad / (bad + good), 6) if bad else 0.0


def generation(outputs: Outputs, host: Mapping[str, Any]) -> Optional[str]:
    """ "legacy" (up to 2015.06), "v5" or None. Tries the packages, then mm-dpctl's output format, then the collector's guess."""
    versions = _VERSION.findall(_stdout(outputs, "agent.packages"))
    if versions:
        # MidoNet was numbered by year (2014.11 … 2015.06) before it was numbered 5.
        return "legacy" if int(versions[0][0][:6]) >= 2000 or int(versions[0][0][:6]) < 5 else "v5"
    shown = _stdout(outputs, "overlay.datapath").lstrip()
    if shown.startswith("Datapath name"):
        return "legacy"
    if shown.startswith("Name:"):
        return "v5"
    seen = host.get("generation")
    return seen if seen in ("legacy", "v5") else None


def _stdout(outputs: Outputs, item: str) -> str:
    output = outputs.get((item, 1))
    return (output.stdout or "") if output is not None else ""


def _problem(item: str, output: Output, accept: Optional[Collection[int]]) -> str:
    """Why the command failed; empty if it succeeded."""
    words = _STATES.get(output.state)
    if words:
        return f"{item} {words}: {output.reason}" if output.reason else f"{item} {words}"
    code = output.exit_code
    if accept is None or code is None or code in accept:
        return ""
    said = first_line(output.stderr)
    if code == 127:
        return f"{item}: {said or _COULD_NOT_START[code]}"
    problem = f"{item} {_COULD_NOT_START[code]}" if code == 126 else f"{item} failed with exit code {code}"
    return f"{problem}: {said}" if said else problem


def _not_obtained(output: Output) -> bool:
    return output.state in _STATES or (output.exit_code in _COULD_NOT_START and not (output.stdout or "").strip())


def first_line(text: Optional[str]) -> str:
    """The first non-blank line, shortened, without control characters or shell noise."""
    return _first_line(text) if text else ""


@memoised
def _first_line(text: str) -> str:
    for line in text.splitlines():
        printable = line if line.isprintable() else "".join(char if char.isprintable() else "?" for char in line)
        clean = printable.strip()
        if clean:
            missing = _NOT_FOUND.fullmatch(clean[:160])
            return f"command not found: {missing[1]}" if missing else clean[:160]
    return ""


def _where(parsed: Parsed[Any]) -> str:
    if not parsed.unread:
        return ""
    first = parsed.unread[0]
    return f" (line {first.line}, column {first.column}: {first_line(first.text)[:60]!r})"
