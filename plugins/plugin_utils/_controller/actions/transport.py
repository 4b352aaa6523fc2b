# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the collector over the connection of a task: one remote call, the script on standard input.

Standard input is used whenever the connection and become plugins support it, regardless of the pipelining setting. Otherwise (su, paramiko,
sudo with requiretty), commands are sent as arguments in calls of under 80,000 bytes, and the output is encoded to survive a terminal.
"""

from __future__ import annotations

import contextlib
import re
import secrets
import signal
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from types import FrameType
from typing import Any

from ansible.errors import AnsibleAuthenticationFailure, AnsibleConnectionFailure, AnsibleError
from msgspec import Struct

from ....module_utils._host.collector import script
from ....module_utils._host.collector.command import DEADLINE_PASSED, Command, Params
from ....module_utils._host.collector.stream import NOT_RUN, CollectorOutput, decode
from ..host_access import BECOME_TIMEOUT, NO_OUTPUT, REFUSALS, SUDO_RS_PROMPT, access_problem
from ..run.errors import printable
from . import interrupted_call

# Extra time after the host deadline for connecting, privilege escalation and transfer.
GRACE_S = 5.0

# The collector measures its own time in hundredths of a second, at both ends.
_CLOCK_RESOLUTION_S = 0.01

_NEEDS_TERMINAL = re.compile(r"must have a tty|no tty present|must be run from a terminal|you must have a terminal", re.IGNORECASE)
_SUDO_RS_PROMPT = "[sudo: [sudo via ansible"
_ANSIBLE_PREAMBLE = re.compile(r"^.*(?:reached over ssh|to the host via ssh): ?", re.DOTALL)
_SSH_NOISE = re.compile(
    r"^(debug\d:|OpenSSH_|Warning: Permanently added|Pseudo-terminal|Connection to \S+ closed|Shared connection|"
    r"Transferred: |Bytes per|Authenticated to|Disconnected from |#\d+ )"
)


class TransportError(Exception):
    """The host gave no answer. The message is one line for the user."""


class NotReached(TransportError):
    """The host was unreachable: DNS, network, SSH or login failed."""


class HostSlow(TransportError):
    """The host was reached but returned no usable output."""


class HostFailed(HostSlow):
    """The collector could not start: privilege escalation failed, or there is no shell."""


class _Alarm(BaseException):
    """Our own alarm. Not an Exception, because connection plugins catch those and try again."""


class _Reply(Struct, frozen=True):
    """A remote command's result, with the controller's send and receive times in seconds since 1970."""

    code: int
    stdout: str
    stderr: str
    sent: float
    received: float


class Transport:
    """Runs the collector over a task's connection.

    action     the running action plugin: its connection, become, delegate_to and environment are those of the task
    task_vars  its variables
    """

    def __init__(self, action: Any, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._task_vars = task_vars

    def run(
        self, commands: Sequence[Command], params: Params | None, deadline_s: float, round_number: int = 1, token_key: str = ""
    ) -> CollectorOutput:
        """Run these commands on the host.

        token_key   the pseudonym key; only ever sent on standard input
        The answer has `clock`: {skew_s, skew_error_s}, the host's clock minus the controller's, in seconds.
        A host that overruns the deadline, or whose connection breaks, keeps the output that has arrived.
        Raises NotReached, HostSlow (also HostFailed).
        """
        nonce = secrets.token_hex(16)
        replies: list[_Reply] = []
        sent = time.time()
        try:
            with self._connection_settings(), self._alarm(deadline_s):
                reply = None
                if self._supports_stdin():
                    reply = self._run_from_stdin(script.compile_script(commands, nonce, deadline_s, params, token_key=token_key), nonce)
                if reply is None:
                    is_in_time = self._run_as_arguments(commands, nonce, params, deadline_s, replies)
                else:
                    replies.append(reply)
                    is_in_time = True
        except (_Alarm, NotReached) as error:
            is_in_time = isinstance(error, NotReached)
            if received := interrupted_call.received_text(error.__cause__ or error, f"=={nonce} hello"):
                replies.append(_Reply(0, received, "", sent, time.time()))
            if not replies and is_in_time:
                raise
            if not replies:
                raise HostSlow(f"{NO_OUTPUT} {deadline_s + GRACE_S:.0f} s") from None
        collected = self._decode(replies, nonce, commands, round_number)
        return collected if is_in_time else _ended_by_deadline(collected)

    def _supports_stdin(self) -> bool:
        connection = self._action._connection
        become = connection.become
        # ansible-core before 2.19 has no such attribute and special-cases "su".
        become_passes_stdin = become is None or getattr(become, "pipelining", become.name.rpartition(".")[2] != "su")
        return bool(connection.has_pipelining and become_passes_stdin)

    def _run_from_stdin(self, text: str, nonce: str) -> _Reply | None:
        """Send the script on standard input. Returns None if privilege escalation insists on a terminal."""
        try:
            reply = self._call(script.invocation(nonce), text.encode("utf-8", "surrogateescape"))
        except HostFailed as failure:
            if _NEEDS_TERMINAL.search(str(failure)):
                return None
            raise
        never_started = reply.code != 0 and nonce not in reply.stdout
        if never_started and _NEEDS_TERMINAL.search(reply.stderr + reply.stdout):
            return None
        return reply

    def _run_as_arguments(
        self, commands: Sequence[Command], nonce: str, params: Params | None, deadline_s: float, replies: list[_Reply]
    ) -> bool:
        """Send the commands in several calls, and append to `replies`. Return False if the deadline left no time for some."""
        end = time.monotonic() + deadline_s
        for positions in script.split(commands, params):
            left_s = end - time.monotonic()
            if replies and left_s < 1:
                return False
            chosen = [commands[position] for position in positions]
            command_line = script.compile_argument(chosen, nonce, max(left_s, 1.0), params, numbers=positions)
            try:
                replies.append(self._call(command_line, None))
            except HostFailed:
                if not replies:
                    raise
                break
            if f"=={nonce} hello" not in replies[-1].stdout:  # the next call would be refused too
                break
        return True

    def _call(self, command_line: str, stdin: bytes | None) -> _Reply:
        """Run one remote command. Raises NotReached or HostFailed."""
        environment = self._action._compute_environment_string()
        sent = time.time()
        started = time.monotonic()
        try:
            result = self._action._low_level_execute_command(
                f"{environment} {command_line}".strip(), in_data=stdin, sudoable=True, encoding_errors="surrogateescape"
            )
        except AnsibleError as error:
            raise self._translate(error) from error
        received = sent + time.monotonic() - started
        return _Reply(result["rc"], result["stdout"], result["stderr"], sent, received)

    def _translate(self, error: AnsibleError) -> TransportError:
        """Our own exception for an error of the connection or of privilege escalation."""
        text = _message(error)
        if _SUDO_RS_PROMPT in text or interrupted_call.received_text(error, _SUDO_RS_PROMPT):
            return HostFailed(f"{self._become_name()}: {SUDO_RS_PROMPT}")
        about_become = "privilege escalation" in text or "become" in text
        if about_become or not isinstance(error, AnsibleConnectionFailure):
            return HostFailed(_become_reason(self._become_name(), text))
        if isinstance(error, AnsibleAuthenticationFailure):
            text = "ssh: the password is wrong"  # not tried twice: accounts get locked
        elif "censored" in text:
            text = interrupted_call.standard_error(error) or "ssh could not connect"
        return NotReached(_last_line(_ANSIBLE_PREAMBLE.sub("", text)))

    def _become_name(self) -> str:
        become = self._action._connection.become
        return str(become.name) if become is not None else "the connection"

    def _decode(self, replies: Sequence[_Reply], nonce: str, commands: Sequence[Command], round_number: int) -> CollectorOutput:
        stream = "\n".join(reply.stdout for reply in replies)
        collected = decode(stream, nonce, commands, round_number)
        never_started = collected.host_epoch_s is None and all(output.state == "not_run" for output in collected.outputs)
        if never_started:
            raise self._why_not_started(replies[0])
        return replace(collected, clock=_clock_skew(collected, replies[0]))

    def _why_not_started(self, reply: _Reply) -> TransportError:
        """The exception for a reply that has no output of the collector."""
        message = _last_line(reply.stderr) or _last_line(reply.stdout)
        if reply.code == 255:  # ssh's own failure
            return NotReached(message or "the connection ended with code 255 and no output")
        if self._action._connection.become is not None:
            become_failure = _become_failure(reply.stdout + reply.stderr)
            if become_failure:
                return HostFailed(f"{self._become_name()}: {become_failure}")
        message = message or f"exit code {reply.code} and no output"
        return HostFailed(f"{NOT_RUN}: {message}")

    @contextlib.contextmanager
    def _connection_settings(self) -> Iterator[None]:
        """Hide the stream from -vvv, keep standard input open during a password prompt, and turn off Ansible's retries.

        Ansible would also retry a refused login or become, which can lock the account.
        """
        connection = self._action._connection
        options: dict[str, object] = {"reconnection_retries": 0}
        if self._supports_stdin():
            options["pipelining"] = True
        with contextlib.ExitStack() as restore:
            for context in filter(None, (getattr(connection, "_play_context", None), self._action._play_context)):
                restore.callback(setattr, context, "no_log", context.no_log)
                context.no_log = True
            for name, value in options.items():
                with contextlib.suppress(KeyError, AnsibleError):  # not every plugin has the option
                    restore.callback(connection.set_option, name, connection.get_option(name))
                    connection.set_option(name, value)
            yield

    @contextlib.contextmanager
    def _alarm(self, deadline_s: float) -> Iterator[None]:
        """Time out hangs that the script's own deadline cannot catch. A task timeout takes precedence."""
        if getattr(self._action._task, "timeout", 0) or threading.current_thread() is not threading.main_thread():
            yield
            return

        def raise_alarm(_number: int, _frame: FrameType | None) -> None:
            raise _Alarm

        previous = signal.signal(signal.SIGALRM, raise_alarm)
        signal.setitimer(signal.ITIMER_REAL, deadline_s + GRACE_S)
        try:
            yield
        except _Alarm as alarm:
            interrupted_call.kill_subprocesses(alarm)
            with contextlib.suppress(Exception):
                self._action._connection.close()
            raise
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
            signal.signal(signal.SIGALRM, previous)


def _ended_by_deadline(collected: CollectorOutput) -> CollectorOutput:
    """Name the deadline as the reason for the output that has not arrived."""
    reason = f"{DEADLINE_PASSED} before the output had arrived"
    outputs = [replace(output, reason=reason) if output.state in ("killed", "not_run") else output for output in collected.outputs]
    return replace(collected, outputs=outputs, complete=False, reason=reason)


def _clock_skew(collected: CollectorOutput, reply: _Reply) -> dict[str, float] | None:
    """The host's clock minus the controller's, bounded by the send time and by the receive time less the script's duration."""
    if collected.host_epoch_s is None:
        return None
    script_duration_s = (collected.after_hello_ms or 0) / 1000
    latest_start = max(reply.sent, reply.received - script_duration_s)
    half_window_s = (latest_start - reply.sent) / 2
    return {
        "skew_s": round(collected.host_epoch_s - reply.sent - half_window_s, 3),
        "skew_error_s": round(half_window_s + collected.host_epoch_error_s + _CLOCK_RESOLUTION_S, 3),
    }


def _message(error: AnsibleError) -> str:
    """The error message without the origin that newer Ansible versions add."""
    return str(getattr(error, "message", None) or error)


def _last_line(text: str) -> str:
    """Return the last line that is not SSH's debug output. A refusal is preferred to what follows it, as behind a jump host."""
    lines = [line.strip() for line in text.splitlines()]
    useful = [line for line in lines if line and not _SSH_NOISE.match(line)]
    useful = [line for line in useful if access_problem("not_reached", line) in REFUSALS] or useful
    return printable(useful[-1])[:300] if useful else ""


def _become_failure(text: str) -> str:
    """The privilege escalation error in one line; empty if there is none."""
    lowered = text.lower()
    if re.search(r"incorrect|sorry, try again|authentication fail|duplicate become password", lowered):
        return "the password is wrong"
    if re.search(r"missing .*password|password is required|no password was provided", lowered):
        return "a password is needed and none was given"
    if _NEEDS_TERMINAL.search(text):
        return "must have a tty, which this connection does not provide"
    refusal = re.compile(r"(sudo|sudo-rs|su|doas|runuser):|.*not (in the sudoers|allowed to)|.*may not run")
    return _last_line("\n".join(line for line in text.splitlines() if refusal.match(line))).removeprefix("sudo: ")


def _become_reason(name: str, text: str) -> str:
    """The reason for a known privilege escalation failure."""
    why = _become_failure(text)
    if not why and re.search(r"timeout|timed out", text, re.IGNORECASE):
        why = BECOME_TIMEOUT
    return f"{name}: {why or _last_line(text)}"
