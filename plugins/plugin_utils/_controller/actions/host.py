# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run commands on a task's host, or replay them, and redact their output."""

from __future__ import annotations

import multiprocessing
import os
import secrets
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from operator import itemgetter
from pathlib import Path
from typing import Any

from msgspec import Struct, structs
from msgspec.structs import asdict, replace

from ....module_utils._host.collector import script
from ....module_utils._host.collector.command import DEADLINE_PASSED, Command, Output
from ....module_utils._host.collector.stream import CollectorOutput
from ....module_utils._host.evidence import FINISHED
from ....module_utils._host.redaction.outputs import REDACTION_TIMED_OUT, Pseudonymiser
from ..analysis.scope import collection_time, commands_not_needed
from ..host_access import REFUSALS, TOO_SLOW, access_problem
from ..record.archive import open_record
from ..record.record import CollectionState, Record
from ..record.upgrade import commands_of_skipped_round, upgrade_for_replay
from ..run import loaders
from ..run import options as run_options
from ..run.errors import one_line
from ..run.options import HostOptions
from ..texts import sentence
from . import auth_failures, neutron, nsdb_call
from .base import BaseAction
from .current_run import private_file
from .transport import NotReached, NoUsableOutput, Transport

# Made in the parent process, so that all workers of a run give the same secret the same pseudonym.
_RUN_KEY = secrets.token_bytes(32)

_RETRY_DEADLINE_FACTOR = 3  # overloaded hosts have needed up to 100 s for the commands that get 30 s
_MAX_CHANCE_TIMEOUTS = 2  # one stall of a host can hit a command in each of the collector's two lanes
_MIN_RETRY_S = 1  # less is not enough to connect and run a command
_COMMANDS_NAMED = 3  # how many unfinished commands a reason lists by ID


class HostOutput(Struct, frozen=True):
    """The output of one host's commands in one collection round.

    Attributes:
        reason: Why the output is incomplete; empty if it is complete.
        clock: The offset of the host's clock from the controller's (`skew_s`) and its margin (`skew_error_s`); None if not measured.
    """

    state: CollectionState
    reason: str = ""
    outputs: tuple[Output, ...] = ()
    clock: Mapping[str, Any] | None = None
    generation: str | None = None  # the MidoNet generation that the collector detected: "legacy" or "v5"
    skipped: tuple[str, ...] = ()  # IDs of the commands that the run's layers do not need
    excluded: tuple[str, ...] = ()  # IDs of the commands that midonet_skip_evidence excludes
    recorded_at: str | None = None  # for replayed output, when it was first collected; "" if that is unknown

    def count_finished(self) -> int:
        """Count the commands that ran to completion."""
        return sum(output.state in FINISHED for output in self.outputs)


class TaskHost(Struct, frozen=True):
    """The host that a task runs on, with methods to run commands there.

    Attributes:
        groups: Its MidoNet groups, out of compute, gateway, api, zookeeper and cassandra.
        run_id: The path of the run's record; empty for a module that is used outside a run.
    """

    action: BaseAction
    variables: Mapping[str, Any]
    options: HostOptions
    name: str
    groups: list[str]
    run_id: str = ""

    @classmethod
    def of(cls, action: BaseAction, task_vars: Mapping[str, Any], default_groups: Sequence[str] = ()) -> TaskHost:
        """Build the host from a task's variables.

        Args:
            default_groups: The groups to assume if the host is in none of the MidoNet inventory groups.

        Raises:
            UserError: A midonet_* variable is invalid.
        """
        options = run_options.read(HostOptions, task_vars, action.template)
        groups = [group for group, name in options.group_names.items() if name in task_vars.get("group_names", ())]
        # Before ansible-core 2.19, a templated name is a str subclass that msgspec cannot encode. str() keeps it; join() does not.
        name = "".join(str(task_vars["inventory_hostname"]))
        return cls(action, task_vars, options, name, groups or list(default_groups))

    def with_options(self, **changes: Any) -> TaskHost:
        """Return a copy of the host with the given HostOptions fields changed."""
        return replace(self, options=structs.replace(self.options, **changes))

    def with_double_deadline(self) -> TaskHost:
        """Return a copy of the host with twice the deadline, for reading the whole cloud from NSDB or Neutron in one call."""
        return self.with_options(host_deadline=2 * self.options.host_deadline)

    def commands(self, *command_ids: str) -> list[Command]:
        """Return the commands with these IDs, with the host's limits applied, except any that midonet_skip_evidence excludes."""
        return [command for command in loaders.commands_of_run(self.options) if command.id in command_ids]

    def run(self, commands: list[Command], round_number: int = 1, params: Mapping[str, Any] | None = None) -> HostOutput:
        """Run commands on the host, and return their redacted output.

        A connection failure is reported in the result's state, not raised. Without commands, the host is not contacted.

        Args:
            params: Values that the commands need, such as the peers to ping, by parameter name.
        """
        if not commands:
            return HostOutput("complete")
        return redact(self._call(commands, round_number, params or {}), commands, self.options)

    def run_with_retry(self, commands: list[Command], round_number: int = 1, params: Mapping[str, Any] | None = None) -> HostOutput:
        """Run commands like run(), and retry the read-only commands that ran out of time once.

        Commands that missed the host's deadline get a longer one. A command that reached its own timeout only gets what is left of the
        deadline. Nothing is retried in a replay, or after Ansible has been killed.
        """
        if not commands or self.options.replay:
            return self.run(commands, round_number, params)
        deadline_s = self.options.host_deadline
        began = time.monotonic()
        collected = self._call(commands, round_number, params or {})
        left_s = deadline_s - (time.monotonic() - began)
        if _has_outlived_ansible():
            return redact(collected, commands, self.options)

        if remaining := _commands_to_repeat(commands, collected, _missed_deadline):
            longer_s = _RETRY_DEADLINE_FACTOR * deadline_s
            self.action.say(
                sentence(
                    t"{self.name} overran midonet_host_deadline ({round(deadline_s)} s); "
                    t"it gets {round(longer_s)} s more for {len(remaining):command}"
                )
            )
            retry = self.with_options(host_deadline=longer_s)._call(remaining, round_number, params or {})
            collected = _merge_retry(collected, retry, remaining)
        elif left_s >= _MIN_RETRY_S and (timed_out := _timed_out_by_chance(commands, collected)):
            retry = self.with_options(host_deadline=left_s)._call(timed_out, round_number, params or {})
            # This attempt may have had less time than the first, so only a command that finished shows anything new.
            if finished := tuple(output for output in retry.outputs if output.state in FINISHED):
                collected = _merge_retry(collected, replace(retry, outputs=finished), repeated=[])
        return redact(collected, commands, self.options)

    def _call(self, commands: list[Command], round_number: int, params: Mapping[str, Any]) -> HostOutput:
        """Run commands on the host, and return their unredacted output.

        After login or privilege escalation has failed once in a run, that failure is returned without contacting the host again, because
        further attempts could lock the account.
        """
        if refusal := auth_failures.load(self.run_id, self.name):
            state, reason = refusal
            return HostOutput(state, reason)
        collected = collect_or_replay(self.action, self.variables, self.name, commands, round_number, params, self.options)
        is_part_of_run = bool(self.run_id)  # an info module runs on its own
        if is_part_of_run and access_problem(collected.state, collected.reason) in REFUSALS:
            auth_failures.save(self.run_id, self.name, collected.state, redact(collected, commands, self.options).reason)
        return collected

    def save(self, record: Record, round_number: int, collected: HostOutput) -> None:
        """Write the host's output and collection state for one round to the record.

        Raises:
            RecordError: The output could not be written.
        """
        excluded = (*collected.excluded, *loaders.excluded_commands(self.options, self.groups))
        record.write_host_output(self.name, self.groups, round_number, **asdict(replace(collected, excluded=excluded)))

    def add_to_round_1(self, record: Record, collected: HostOutput) -> tuple[Output, ...]:
        """Save extra command outputs with the host's first collection round, and return them.

        They replace earlier outputs of the same commands. A host that already has a round in the record keeps its collection state even if
        these commands failed, because another host may run them instead.
        """
        if record.host(self.name).rounds:
            record.forget_outputs(self.name, [output.command_id for output in collected.outputs])
            record.add_evidence(self.name, collected.outputs)
        else:
            self.save(record, round_number=1, collected=collected)
        return collected.outputs


def _has_outlived_ansible() -> bool:
    """Return whether this worker's parent, the main Ansible process, has died.

    Workers can have their own process groups, and then keep running when Ansible is killed.
    """
    parent = multiprocessing.parent_process()
    return parent is not None and parent.pid != os.getppid()


def _missed_deadline(output: Output) -> bool:
    return output.reason.startswith(DEADLINE_PASSED)


def _reached_own_timeout(output: Output) -> bool:
    """Return whether a command was stopped at its own timeout. One that could not be stopped has the state "abandoned" instead."""
    return output.state == "timeout" and not _missed_deadline(output)


def _commands_to_repeat(commands: list[Command], collected: HostOutput, needs_retry: Callable[[Output], bool]) -> list[Command]:
    """Return the read-only commands whose output needs a retry, except any whose prerequisite (`after`) has failed."""
    missed = {output.command_id for output in collected.outputs if needs_retry(output)}
    failed = {output.command_id for output in collected.outputs if output.state != "ok"} - missed
    # The collector leaves out a command whose prerequisite did not finish. A prerequisite is listed before the commands that need it.
    for command in commands:
        if command.after in missed:
            missed.add(command.id)
    return [command for command in commands if command.id in missed and command.effect == "reads" and command.after not in failed]


def _timed_out_by_chance(commands: list[Command], collected: HostOutput) -> list[Command]:
    """Return the commands to retry because they reached their own timeout; none if the host or one of its services seems to hang.

    The readers of the topology are not retried, because they load servers that are already slow, and other hosts can take over.
    """
    unfinished = [output for output in collected.outputs if output.state not in FINISHED]
    may_still_be_running = any(output.state in ("abandoned", "killed") for output in unfinished)
    if may_still_be_running or sum(map(_reached_own_timeout, unfinished)) > _MAX_CHANCE_TIMEOUTS:
        return []
    readers = {command.id for command in commands if command.role == "topology"}
    return _commands_to_repeat(commands, collected, lambda output: _reached_own_timeout(output) and output.command_id not in readers)


def _merge_retry(first: HostOutput, retry: HostOutput, repeated: list[Command]) -> HostOutput:
    """Merge the output of a first attempt with the output of a second, which retried the commands in `repeated`.

    The retry's output of a command wins, unless it is unfinished and shorter than before. A command that the collector left out of the
    retry is dropped. The more precise of the two clock measurements is kept.
    """
    if not retry.outputs:  # the retry failed as a whole, so only its error is added
        return replace(first, reason=f"{first.reason}; then {retry.reason}")
    left_out = {command.id for command in repeated} - {output.command_id for output in retry.outputs}
    outputs = {output.command_id: output for output in first.outputs if output.command_id not in left_out}
    for output in retry.outputs:
        earlier = outputs.get(output.command_id)
        if earlier is None or output.state in FINISHED or len(output.stdout) >= len(earlier.stdout):
            outputs[output.command_id] = output
    reason = describe_unfinished(outputs.values())
    clocks = [clock for clock in (first.clock, retry.clock) if clock]
    clock = min(clocks, key=itemgetter("skew_error_s"), default=None)
    return HostOutput("partial" if reason else "complete", reason, tuple(outputs.values()), clock, first.generation or retry.generation)


def list_neutron_on_controller(command: Command, options: HostOptions, names: Sequence[str] = ()) -> Output:
    """List Neutron's objects with the controller's credentials, and return the result as the redacted output of `command`."""
    output = neutron.list_on_controller(command, names)
    if not output.stdout:  # the listing failed; redaction would mistake parts of our own error message for credentials
        return output
    return redact(HostOutput("complete", outputs=(output,)), [command], options).outputs[0]


def redact(collected: HostOutput, commands: list[Command], options: HostOptions) -> HostOutput:
    """Return a host's output with its secrets replaced by pseudonyms.

    The state becomes "partial" if there was too much output to redact in time.
    """
    pseudonymiser = Pseudonymiser(pseudonym_key(options.pseudonym_key))
    reason = pseudonymiser.scrub_text(collected.reason)
    allowed_s = nsdb_call.time_to_redact_s(collected.outputs, options.host_deadline)
    outputs = tuple(pseudonymiser.scrub_all(collected.outputs, commands, allowed_s))
    if any(output.reason == REDACTION_TIMED_OUT for output in outputs):
        return replace(collected, state="partial", reason=describe_unfinished(outputs), outputs=outputs)
    return replace(collected, reason=reason, outputs=outputs)


def pseudonym_key(user_key: str) -> bytes:
    """Return the key from which pseudonyms for secrets are derived: the user's key if set, or else a random one for this run."""
    return user_key.encode() if user_key else _RUN_KEY


def collect_or_replay(
    action: BaseAction,
    task_vars: Mapping[str, Any],
    host: str,
    commands: list[Command],
    round_number: int,
    params: Mapping[str, Any],
    options: HostOptions,
) -> HostOutput:
    """Run commands over the task's connection, or read their output from the record that midonet_replay names.

    Returns:
        The output, not yet redacted. Its state is "not_reached" if the connection failed, "failed" if the host returned nothing usable,
        "partial" if the output was cut off or some commands did not finish, and otherwise "complete".
    """
    if options.replay:
        return replay(options.replay, host, commands, round_number)
    # Some midonet_* options are also parameters of the collector script, under the same name.
    optional_params = {name: getattr(options, name) for name in script.OPTIONAL if getattr(options, name, None) is not None}
    token_key = Pseudonymiser(pseudonym_key(options.pseudonym_key)).host_key
    transport = Transport(action, task_vars)

    def call(chosen: Sequence[Command], deadline_s: float) -> CollectorOutput:
        """Run the chosen commands on the host within the deadline."""
        return transport.run(chosen, {**params, **optional_params}, deadline_s, round_number, token_key)

    try:
        collected = nsdb_call.run(call, commands, options.host_deadline, action.show_progress)
    except NotReached as error:
        return HostOutput("not_reached", one_line(error))
    except NoUsableOutput as error:
        return HostOutput("failed", one_line(error))
    was_cut_off = not collected.complete and not collected.reason.startswith(DEADLINE_PASSED)
    reason = one_line(collected.reason) if was_cut_off else describe_unfinished(collected.outputs)
    state: CollectionState = "partial" if was_cut_off or reason else "complete"
    return HostOutput(state, reason, tuple(collected.outputs), collected.clock, collected.generation)


def describe_unfinished(outputs: Iterable[Output]) -> str:
    """List the unfinished commands in one line; empty if all finished."""
    outputs = list(outputs)
    unfinished = [output for output in outputs if output.state not in FINISHED]
    if not unfinished:
        return ""
    unfinished.sort(key=lambda output: (output.state == "not_run", output.command_id))  # commands that started come first
    names = ", ".join(output.command_id for output in unfinished[:_COMMANDS_NAMED])
    if len(unfinished) > _COMMANDS_NAMED:
        names += f" and {len(unfinished) - _COMMANDS_NAMED} more"
    reason = f"{len(unfinished)} of {len(outputs)} commands timed out or were not run: {names}"
    return f"{reason} ({TOO_SLOW})" if any(map(_missed_deadline, unfinished)) else reason


@loaders.as_user_error()
def open_for_reading(path: str) -> Record:
    """Open a record that gets no reports. An archive stays unpacked until Ansible exits. Raises UserError if it holds no record."""
    return open_record(Path(path), unpack_into=private_file("archives"))


def replay(source: str, host: str, commands: Iterable[Command], round_number: int) -> HostOutput:
    """Read a host's output for one round from the record at the path `source`, with its original state and clock offset.

    The record has one state for all of a host's rounds, so "partial" becomes "complete" if this round had no problem.
    """
    record = open_for_reading(source)
    if host not in record.hosts():
        return HostOutput("not_reached", f"{source} does not contain this host")
    entry = record.host(host)
    recorded = upgrade_for_replay(record.outputs(host))
    outputs = tuple(recorded[command.id, round_number] for command in commands if (command.id, round_number) in recorded)
    state: CollectionState = entry.state
    problem_by_round = entry.rounds  # the text is empty for a round without a problem
    reason = problem_by_round.get(round_number, entry.reason)
    round_was_complete = round_number in problem_by_round and not reason
    if state == "partial" and round_was_complete:
        state = "complete"
    recorded_at = collection_time(record.run, [entry]) or ""
    excluded = (*entry.excluded, *commands_not_needed(record.original_run), *commands_of_skipped_round(record.run, entry.rounds))
    return HostOutput(state, reason, outputs, dict(entry.clock) or None, entry.generation, entry.skipped, excluded, recorded_at)
