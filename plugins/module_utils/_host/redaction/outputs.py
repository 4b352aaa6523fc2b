# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Redact a host's outputs, each by the filters of the kind that its command declares. docs/internals/redaction.md describes the layers.

The line count never changes.
"""

from __future__ import annotations

import contextlib
import re
import signal
import threading
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Callable

from ..collector.command import Command, Output, Redaction
from . import allowlists, api_text, free_text, pseudonyms

TOO_MUCH = "left out: its secrets could not be removed within the host's deadline"

_HUGE = 200_000  # characters; no log is this long
_PSEUDONYM = re.compile(re.escape(pseudonyms.MARK) + r"\(len=\d+,sha8=\w+\)\*\*\*")
_NAME = re.compile(r"\w[\w.-]*")

_LOGS: tuple[Redaction, ...] = ("log", "kernel_log")

# The last filter of each kind of output but "api". These kinds contain messages, which may keep names that the host shows elsewhere.
_MESSAGE_FILTERS: Mapping[Redaction, Callable[[str, free_text.Context], str]] = {
    "java_tool": free_text.tool,
    "kernel_log": free_text.kernel,
    "log": free_text.log,
}
# These have free text only in known places.
_TEXT_FILTERS: Mapping[Redaction, Callable[[str], str]] = {
    "bgp_sessions": free_text.sessions,
    "config": free_text.remarks,
    "denials": free_text.denials,
    "fields": str,  # unchanged: the host already selected the fields, and a name in them may look like a comment
    "firewall": free_text.firewall,
    "mounts": allowlists.without_logins,
    "processes": free_text.remarks,
    "programs": allowlists.programs,
    "routing": free_text.routing,
    "table": free_text.remarks,
}


@contextlib.contextmanager
def _time_limit(seconds: float) -> Iterator[None]:
    """Raise TimeoutError after this much processor time, even within a regular expression. Leaves SIGALRM to a task's own timeout."""

    def expire(*_arguments: object) -> None:
        raise TimeoutError

    if seconds <= 0:
        expire()
    if threading.current_thread() is not threading.main_thread():  # only the main thread gets signals
        yield
        return
    previous = signal.signal(signal.SIGPROF, expire)
    try:
        signal.setitimer(signal.ITIMER_PROF, seconds, 0.1)  # repeated: a finalizer may swallow the exception
        yield
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.signal(signal.SIGPROF, previous)


class Pseudonymiser(pseudonyms.Pseudonymiser):
    """Removes secrets from command outputs."""

    def scrub_all(self, outputs: Iterable[Output], commands: Iterable[Command], deadline_s: float) -> list[Output]:
        """Scrub the outputs within deadline_s of CPU time, keeping their order. Unfinished ones become empty and "not_run".

        The shortest go first, so that one huge output cannot starve the others. Logs and errors follow the ordinary outputs, whose
        names they may keep.
        """
        by_id = {command.id: command for command in commands}
        end = time.process_time() + deadline_s
        outputs = list(outputs)
        ranks = [_scrub_rank(output, by_id[output.command_id]) for output in outputs]
        clean = {}
        others: list[str] = []
        for position in sorted(range(len(outputs)), key=ranks.__getitem__):
            output = outputs[position]
            command = by_id[output.command_id]
            try:
                with _time_limit(end - time.process_time()):
                    clean[position] = self.scrub(output, command, others)
                    # Include secrets that the host found in settings that are now masked.
                    others += _PSEUDONYM.findall(output.stdout)
                    if command.redact not in _LOGS:
                        others.append(clean[position].stdout[:_HUGE])
            except TimeoutError:
                clean[position] = Output(output.command_id, output.round, "not_run", reason=TOO_MUCH)
        return [clean[position] for position in range(len(outputs))]

    def scrub(self, output: Output, command: Command, others: Sequence[str] = ()) -> Output:
        """Scrub one output. `others` are the host's outputs that are already clean."""
        stderr = self.scrub_text(output.stderr, prose=True)
        reason = self.scrub_text(output.reason, prose=True)
        context = self._context(others, stderr)
        if output.state == "failed":  # the reason quotes standard error
            reason = free_text.log(reason, context)
        stdout = self._scrub_stdout(output.stdout, command, others)
        return replace(output, stdout=stdout, stderr=free_text.log(stderr, context), reason=reason)

    def _scrub_stdout(self, text: str, command: Command, others: Sequence[str]) -> str:
        """Apply the allowlist of the command's kind, then search for secrets, then filter free text."""
        kind = command.redact
        if kind == "api":
            return api_text.responses(text, self)
        if kind == "config":
            text = allowlists.settings(text, command.settings or ())
        elif kind == "processes":
            text = allowlists.arguments(text, command.arguments or ())
        text = self.scrub_text(text, prose=bool(command.scrub) or kind in _LOGS)
        if kind in _MESSAGE_FILTERS:
            return _MESSAGE_FILTERS[kind](text, self._context(others, text))
        return _TEXT_FILTERS[kind](text)

    def _context(self, others: Sequence[str], text: str) -> free_text.Context:
        """What the host's other outputs reveal about the words of a text. They are only searched if a word needs it."""

        @lru_cache(maxsize=None)
        def secrets() -> set[str]:
            return {pseudonym for output in (*others, text) for pseudonym in _PSEUDONYM.findall(output)}

        @lru_cache(maxsize=None)
        def names() -> set[str]:
            whole_names = set(_NAME.findall("\n".join(others)))
            return whole_names | {part for name in whole_names for part in name.split(".")}

        def is_secret(word: str) -> bool:
            return self.pseudonym(word) in secrets()

        def is_name(word: str) -> bool:
            return word in names() and not is_secret(word)

        return free_text.Context(is_name, is_secret)


def _scrub_rank(output: Output, command: Command) -> int:
    """The sort key for scrubbing: ordinary outputs by length, then those with errors, then logs, then huge ones."""
    if command.redact in _LOGS:
        return _HUGE
    if output.stderr:
        return max(len(output.stdout), _HUGE - 1)
    return len(output.stdout)
