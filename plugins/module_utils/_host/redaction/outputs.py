# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Redact a host's command output, with the filters for the kind of output that each command declares.

The line count never changes. docs/internals/architecture.md#redaction describes the layers of filters.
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

REDACTION_TIMED_OUT = "left out: its secrets could not be removed within the host's deadline"

_HUGE_LENGTH = 200_000  # characters; no log is this long
_PSEUDONYM = re.compile(re.escape(pseudonyms.PSEUDONYM_PREFIX) + r"\(len=\d+,sha8=\w+\)\*\*\*")
_NAME = re.compile(r"\w[\w.-]*")

_LOG_KINDS: tuple[Redaction, ...] = ("log", "kernel_log")

# Each kind of output except "api" has its final filter in one of the next two tables.
# These kinds contain messages, which may keep names that the host's other output shows.
_MESSAGE_FILTERS: Mapping[Redaction, Callable[[str, free_text.Context], str]] = {
    "java_tool": free_text.redact_java_tool_output,
    "kernel_log": free_text.redact_kernel_log,
    "log": free_text.redact_log,
}
# These kinds have free text only in known places.
_TEXT_FILTERS: Mapping[Redaction, Callable[[str], str]] = {
    "bgp_sessions": free_text.redact_bgp_sessions,
    "config": free_text.redact_embedded_comments,
    "denials": free_text.redact_denied_paths,
    "fields": str,  # unchanged: the host already selected the fields, and a name in them may look like a comment
    "firewall": free_text.redact_firewall_rules,
    "mounts": allowlists.without_logins,
    "processes": free_text.redact_embedded_comments,
    "programs": allowlists.drop_arguments,
    "routing": free_text.redact_routing_config,
    "table": free_text.redact_embedded_comments,
}


@contextlib.contextmanager
def _cpu_time_limit(seconds: float) -> Iterator[None]:
    """Raise TimeoutError in the `with` block once it has used this much CPU time, even inside a regular expression.

    The timer uses SIGPROF, because Ansible's task timeout needs SIGALRM. Outside the main thread, no timer is set.
    """

    def expire(*_arguments: object) -> None:
        raise TimeoutError

    if seconds <= 0:
        expire()
    if threading.current_thread() is not threading.main_thread():  # only the main thread gets signals
        yield
        return
    previous_handler = signal.signal(signal.SIGPROF, expire)
    try:
        signal.setitimer(signal.ITIMER_PROF, seconds, 0.1)  # repeated: a finaliser may swallow the exception
        yield
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.signal(signal.SIGPROF, previous_handler)


class Pseudonymiser(pseudonyms.Pseudonymiser):
    """A pseudonymiser that applies all redaction filters to whole command results."""

    def scrub_all(self, outputs: Iterable[Output], commands: Iterable[Command], deadline_s: float) -> list[Output]:
        """Redact all of one host's command results, and return them in their original order.

        Short outputs are processed first, so that one huge output cannot starve the others. Logs and outputs with errors come after
        ordinary outputs, because their messages may keep names that those show.

        Args:
            commands: The definitions of the commands, which declare how each output is redacted.
            deadline_s: The CPU time allowed for all outputs together. An output that is not finished in time is replaced with an empty one
                in the state "not_run".
        """
        commands_by_id = {command.id: command for command in commands}
        cpu_deadline = time.process_time() + deadline_s
        outputs = list(outputs)
        ranks = [_scrub_rank(output, commands_by_id[output.command_id]) for output in outputs]
        scrubbed = {}
        other_outputs: list[str] = []
        for position in sorted(range(len(outputs)), key=ranks.__getitem__):
            output = outputs[position]
            command = commands_by_id[output.command_id]
            try:
                with _cpu_time_limit(cpu_deadline - time.process_time()):
                    scrubbed[position] = self.scrub(output, command, other_outputs)
                    # Remember the pseudonyms that the host inserted, even if they are now masked, to recognise those secrets in logs.
                    other_outputs += _PSEUDONYM.findall(output.stdout)
                    if command.redact not in _LOG_KINDS:
                        other_outputs.append(scrubbed[position].stdout[:_HUGE_LENGTH])
            except TimeoutError:
                scrubbed[position] = Output(output.command_id, output.round, "not_run", reason=REDACTION_TIMED_OUT)
        return [scrubbed[position] for position in range(len(outputs))]

    def scrub(self, output: Output, command: Command, other_outputs: Sequence[str] = ()) -> Output:
        """Return a copy of one command's result with its stdout, stderr and failure reason redacted.

        Args:
            other_outputs: The host's other output, already redacted. Messages may keep the names that it shows.
        """
        stderr = self.scrub_text(output.stderr, prose=True)
        reason = self.scrub_text(output.reason, prose=True)
        context = self._build_context(other_outputs, stderr)
        if output.state == "failed":  # the reason quotes standard error
            reason = free_text.redact_log(reason, context)
        stdout = self._scrub_stdout(output.stdout, command, other_outputs)
        return replace(output, stdout=stdout, stderr=free_text.redact_log(stderr, context), reason=reason)

    def _scrub_stdout(self, text: str, command: Command, other_outputs: Sequence[str]) -> str:
        """Redact a command's standard output according to the kind of output that the command declares.

        There are three steps: apply the kind's allowlist if it has one, replace recognisable secrets, and filter free text. API responses
        have a filter of their own.
        """
        kind = command.redact
        if kind == "api":
            return api_text.redact_responses(text, self)
        if kind == "config":
            text = allowlists.mask_settings(text, command.settings or ())
        elif kind == "processes":
            text = allowlists.filter_arguments(text, command.arguments or ())
        is_scrubbed_on_host = bool(command.scrub)  # such output is expected to hold secrets, so it gets the broader patterns, as logs do
        text = self.scrub_text(text, prose=is_scrubbed_on_host or kind in _LOG_KINDS)
        if kind in _MESSAGE_FILTERS:
            return _MESSAGE_FILTERS[kind](text, self._build_context(other_outputs, text))
        return _TEXT_FILTERS[kind](text)

    def _build_context(self, other_outputs: Sequence[str], text: str) -> free_text.Context:
        """Build the lookups for whether a word of `text` is a visible name or a known secret in the host's redacted output.

        A word is a known secret if its pseudonym occurs in `text` or in the other outputs. They are only indexed on the first lookup.
        """

        @lru_cache(maxsize=None)
        def used_pseudonyms() -> set[str]:
            return {pseudonym for output in (*other_outputs, text) for pseudonym in _PSEUDONYM.findall(output)}

        @lru_cache(maxsize=None)
        def visible_names() -> set[str]:
            """Return every word in the other outputs, plus the components of dotted names."""
            whole_names = set(_NAME.findall("\n".join(other_outputs)))
            return whole_names | {part for name in whole_names for part in name.split(".")}

        def is_secret(word: str) -> bool:
            """Return whether this word was replaced with a pseudonym anywhere in the host's output so far."""
            return self.pseudonym(word) in used_pseudonyms()

        def is_visible_elsewhere(word: str) -> bool:
            return word in visible_names() and not is_secret(word)

        return free_text.Context(is_visible_elsewhere, is_secret)


def _scrub_rank(output: Output, command: Command) -> int:
    """Return the sort key for the order of redaction: ordinary outputs by length, outputs with errors, logs, then huge outputs.

    The key is the output's length. Errors and logs rank as if they were nearly huge, because their redaction looks up words in the ordinary
    outputs, which must be finished first.
    """
    if command.redact in _LOG_KINDS:
        return _HUGE_LENGTH
    if output.stderr:
        return max(len(output.stdout), _HUGE_LENGTH - 1)
    return len(output.stdout)
