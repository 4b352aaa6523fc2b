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
from .internals import interrupted_call
from .internals.connection import execute, output_hidden

# Extra time after the host deadline for connecting, privilege escalation and transfer.
GRACE_S = 5.0

# The collector measures its start and end times in hundredths of a second.
_CLOCK_RESOLUTION_S = 0.01

_NEEDS_TERMINAL = re.compile(r"must have a tty|no tty present|must be run from a terminal|you must have a terminal", re.IGNORECASE)
_SUDO_RS_PROMPT = "[sudo: [sudo via ansible"
_ANSIBLE_PREAMBLE = re.compile(r"^.*(?:reached over ssh|to the host via ssh): ?", re.DOTALL)
_SSH_NOISE = re.compile(
    r"^(debug\d:|OpenSSH_|Warning: Permanently added|Pseudo-terminal|Connection to \S+ closed|Shared connection|"
    r"Transferred: |Bytes per|Authenticated to|Disconnected from |#\d+ )"
)


class TransportError(Exception):
    """No output could be collected from the host. The message is one line for the user."""


class NotReached(TransportError):
    """The host was unreachable: DNS, network, SSH or login failed."""


class NoUsableOutput(TransportError):
    """The host was reached but returned no usable output."""


class HostFailed(NoUsableOutput):
    """The collector could not start: privilege escalation failed, or there is no shell."""


class _Alarm(BaseException):
    """Raised by SIGALRM when the time is up. It is not an Exception, because connection plugins catch those and retry."""


class _Reply(Struct, frozen=True):
    """A remote command's result, with the controller's send and receive times in seconds since 1970."""

    exit_code: int
    stdout: str
    stderr: str
    sent_at: float
    received_at: float


class Transport:
    """A runner for the collector script, using a task's connection.

    Args:
        action: The running action plugin. Its task determines the connection, become, delegate_to and environment.
        task_vars: The variables of that task.
    """

    def __init__(self, action: Any, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._task_vars = task_vars

    def run(
        self, commands: Sequence[Command], params: Params | None, deadline_s: float, round_number: int = 1, token_key: str = ""
    ) -> CollectorOutput:
        """Run the commands on the host and return their decoded output.

        If the host overruns the deadline or the connection breaks, the output that has already arrived is returned.

        Args:
            params: The values for commands that take parameters.
            deadline_s: The time limit for all commands together. The call is interrupted GRACE_S seconds later.
            round_number: The collection round that the output belongs to.
            token_key: The pseudonym key. It is only ever sent on standard input.

        Returns:
            The output. Its `clock` has "skew_s" and "skew_error_s": the host's clock minus the controller's, and the margin of error.

        Raises:
            NotReached: If the connection failed before any output arrived.
            NoUsableOutput: If no output arrived in time, or (as HostFailed) if the collector could not start.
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
                    timed_out = not self._run_as_arguments(commands, nonce, params, deadline_s, replies)
                else:
                    replies.append(reply)
                    timed_out = False
        except (_Alarm, NotReached) as error:
            connection_failed = isinstance(error, NotReached)
            timed_out = not connection_failed
            # Salvage whatever the interrupted call had received. "hello" marks the start of the collector's output.
            if received := interrupted_call.received_text(error.__cause__ or error, f"=={nonce} hello"):
                replies.append(_Reply(exit_code=0, stdout=received, stderr="", sent_at=sent, received_at=time.time()))
            if not replies and connection_failed:
                raise
            if not replies:
                raise NoUsableOutput(f"{NO_OUTPUT} {deadline_s + GRACE_S:.0f} s") from None
        collected = self._decode(replies, nonce, commands, round_number)
        return _ended_by_deadline(collected) if timed_out else collected

    def _supports_stdin(self) -> bool:
        """Return whether both the connection plugin and the become plugin can pass standard input to a remote command."""
        connection = self._action._connection
        become = connection.become
        become_passes_stdin = become is None or become.pipelining
        return bool(connection.has_pipelining and become_passes_stdin)

    def _run_from_stdin(self, script_text: str, nonce: str) -> _Reply | None:
        """Run the collector script by sending it on standard input, or return None if privilege escalation requires a terminal.

        The collector marks its output with the random string `nonce`, so a failure without that string means that it never started.
        """
        try:
            reply = self._call(script.invocation(nonce), script_text.encode("utf-8", "surrogateescape"))
        except HostFailed as failure:
            if _NEEDS_TERMINAL.search(str(failure)):
                return None
            raise
        never_started = reply.exit_code != 0 and nonce not in reply.stdout
        if never_started and _NEEDS_TERMINAL.search(reply.stderr + reply.stdout):
            return None
        return reply

    def _run_as_arguments(
        self, commands: Sequence[Command], nonce: str, params: Params | None, deadline_s: float, replies: list[_Reply]
    ) -> bool:
        """Run the collector without standard input, in batches that are small enough for a command line.

        Args:
            nonce: The random string with which the collector marks its output.
            replies: Receives the reply to each batch, so that the caller keeps them even if a later batch raises.

        Returns:
            False if batches were skipped because the deadline had been reached.
        """
        end = time.monotonic() + deadline_s
        for positions in script.split(commands, params):
            remaining_s = end - time.monotonic()
            if replies and remaining_s < 1:
                return False
            batch = [commands[position] for position in positions]
            command_line = script.compile_argument(batch, nonce, max(remaining_s, 1.0), params, numbers=positions)
            try:
                replies.append(self._call(command_line, stdin=None))
            except HostFailed:
                if not replies:
                    raise
                break  # keep the output of the earlier batches
            if f"=={nonce} hello" not in replies[-1].stdout:  # the collector did not start, so the next call would fail too
                break
        return True

    def _call(self, command_line: str, stdin: bytes | None) -> _Reply:
        """Run one remote command with the task's environment and become settings. Raise NotReached or HostFailed if Ansible cannot."""
        sent = time.time()
        started = time.monotonic()
        try:
            result = execute(self._action, command_line, stdin)
        except AnsibleError as error:
            raise self._as_transport_error(error) from error
        received = sent + time.monotonic() - started
        return _Reply(result["rc"], result["stdout"], result["stderr"], sent, received)

    def _as_transport_error(self, error: AnsibleError) -> TransportError:
        """Convert an Ansible error to NotReached if the connection or login failed, and otherwise to HostFailed.

        sudo-rs is recognised by the way it wraps Ansible's password prompt in its own, and gets a specific message.
        """
        text = _error_message(error)
        if _SUDO_RS_PROMPT in text or interrupted_call.received_text(error, _SUDO_RS_PROMPT):
            return HostFailed(f"{self._become_name()}: {SUDO_RS_PROMPT}")
        is_become_error = "privilege escalation" in text or "become" in text
        if is_become_error or not isinstance(error, AnsibleConnectionFailure):
            return HostFailed(_become_reason(self._become_name(), text))
        if isinstance(error, AnsibleAuthenticationFailure):
            text = "ssh: the password is wrong"  # never retried, because that could lock the account
        elif "censored" in text:  # no_log has hidden ssh's message
            text = interrupted_call.standard_error(error) or "ssh could not connect"
        elif isinstance(error.__context__, BrokenPipeError):
            text = _last_line(interrupted_call.unread_standard_error(error)) or text
        return NotReached(_last_line(_ANSIBLE_PREAMBLE.sub("", text)))

    def _become_name(self) -> str:
        """Return the name of the become method for an error message, or "the connection" if become is off."""
        become = self._action._connection.become
        return str(become.name) if become is not None else "the connection"

    def _decode(self, replies: Sequence[_Reply], nonce: str, commands: Sequence[Command], round_number: int) -> CollectorOutput:
        """Decode the replies into one output per command, and add the clock skew. Raise TransportError if the collector never started."""
        stream = "\n".join(reply.stdout for reply in replies)
        collected = decode(stream, nonce, commands, round_number)
        never_started = collected.host_epoch_s is None and all(output.state == "not_run" for output in collected.outputs)
        if never_started:
            raise self._startup_error(replies[0])
        return replace(collected, clock=_clock_skew(collected, replies[0]))

    def _startup_error(self, reply: _Reply) -> TransportError:
        """Return the exception that explains why a reply contains no collector output: ssh, become or the shell failed."""
        message = _last_line(reply.stderr) or _last_line(reply.stdout)
        if reply.exit_code == 255:  # ssh's own failure
            return NotReached(message or "the connection ended with code 255 and no output")
        if self._action._connection.become is not None:
            become_failure = _become_failure(reply.stdout + reply.stderr)
            if become_failure:
                return HostFailed(f"{self._become_name()}: {become_failure}")
        message = message or f"exit code {reply.exit_code} and no output"
        return HostFailed(f"{NOT_RUN}: {message}")

    @contextlib.contextmanager
    def _connection_settings(self) -> Iterator[None]:
        """Hide the unredacted output from -vvv, keep standard input open during a password prompt, and turn off Ansible's retries.

        Ansible would also retry a refused login or become, which can lock the account.
        """
        connection = self._action._connection
        options: dict[str, object] = {"reconnection_retries": 0}
        if self._supports_stdin():
            options["pipelining"] = True
        with output_hidden(self._action), contextlib.ExitStack() as restore:
            for name, value in options.items():
                with contextlib.suppress(KeyError, AnsibleError):  # not every plugin has the option
                    restore.callback(connection.set_option, name, connection.get_option(name))
                    connection.set_option(name, value)
            yield

    @contextlib.contextmanager
    def _alarm(self, deadline_s: float) -> Iterator[None]:
        """Interrupt the block with _Alarm, and close the connection, if it overruns the deadline by GRACE_S.

        This catches hangs that the script's own deadline cannot. No alarm is set if the task has a `timeout`, which uses the same signal,
        or outside the main thread, where Python cannot set signal handlers.
        """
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
    """Return a copy of the output that is marked incomplete, with the deadline as the reason for each killed or unstarted command."""
    reason = f"{DEADLINE_PASSED} before the output had arrived"
    outputs = [replace(output, reason=reason) if output.state in ("killed", "not_run") else output for output in collected.outputs]
    return replace(collected, outputs=outputs, complete=False, reason=reason)


def _clock_skew(collected: CollectorOutput, reply: _Reply) -> dict[str, float] | None:
    """Estimate how far the host's clock is ahead of the controller's.

    The script reads the host's clock when it starts. That was after the call was sent, and no later than the time of the reply minus the
    script's duration. The estimate uses the middle of this window.

    Returns:
        "skew_s" and its margin of error "skew_error_s", or None if the host did not report its time.
    """
    if collected.host_epoch_s is None:
        return None
    script_duration_s = (collected.after_hello_ms or 0) / 1000
    latest_start = max(reply.sent_at, reply.received_at - script_duration_s)
    half_window_s = (latest_start - reply.sent_at) / 2
    return {
        "skew_s": round(collected.host_epoch_s - reply.sent_at - half_window_s, 3),
        "skew_error_s": round(half_window_s + collected.host_epoch_error_s + _CLOCK_RESOLUTION_S, 3),
    }


def _error_message(error: AnsibleError) -> str:
    """Return the error's message without the origin that newer Ansible versions add."""
    return str(getattr(error, "message", None) or error)


def _last_line(text: str) -> str:
    """Return the last line of an error text that is not SSH noise, cut to 300 characters, or "" if there is none.

    A line that reports refused access takes precedence, because less useful lines can follow it, as they do behind a jump host.
    """
    lines = [line.strip() for line in text.splitlines()]
    useful = [line for line in lines if line and not _SSH_NOISE.match(line)]
    if not useful:
        return ""
    refusals = [line for line in useful if access_problem("not_reached", line) in REFUSALS]
    candidates = refusals or useful
    return printable(candidates[-1])[:300]


def _become_failure(text: str) -> str:
    """Describe in one line the privilege escalation error in this output, or return "" if none is recognised."""
    lowered = text.lower()
    if re.search(r"incorrect|sorry, try again|authentication fail|duplicate become password", lowered):
        return "the password is wrong"
    if re.search(r"missing .*password|password is required|no password was provided", lowered):
        return "a password is needed and none was given"
    if _NEEDS_TERMINAL.search(text):
        return "must have a tty, which this connection does not provide"
    refusal = re.compile(r"(sudo|sudo-rs|su|doas|runuser):|.*not (in the sudoers|allowed to)|.*may not run")
    refusals = [line for line in text.splitlines() if refusal.match(line)]
    return _last_line("\n".join(refusals)).removeprefix("sudo: ")


def _become_reason(become_name: str, text: str) -> str:
    """Format a privilege escalation error, such as "sudo: the password is wrong". An unknown error is quoted by its last line."""
    reason = _become_failure(text)
    if not reason and re.search(r"timeout|timed out", text, re.IGNORECASE):
        reason = BECOME_TIMEOUT
    return f"{become_name}: {reason or _last_line(text)}"
