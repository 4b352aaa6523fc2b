# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run commands on a task's host, or replay them, and redact their output."""

from __future__ import annotations

import dataclasses
import multiprocessing
import os
import secrets
from collections.abc import Iterable, Mapping, Sequence
from operator import itemgetter
from typing import Any

from msgspec import Struct, structs
from msgspec.structs import asdict, replace

from ....module_utils._host.api.rest import RETIRED, RULES
from ....module_utils._host.collector import script
from ....module_utils._host.collector.command import DEADLINE_PASSED, Command, Output
from ....module_utils._host.collector.stream import CollectorOutput
from ....module_utils._host.evidence import FINISHED
from ....module_utils._host.redaction.outputs import TOO_MUCH, Pseudonymiser
from ..host_access import REFUSALS, TOO_SLOW, access_problem
from ..record.record import CollectionState, Record
from ..run import loaders, topology_readers
from ..run import options as public
from ..run.errors import one_line
from ..run.options import HostOptions
from ..texts import t
from . import auth_failures, display, neutron, nsdb_call
from .base import BaseAction
from .transport import HostSlow, NotReached, Transport

# Made in the parent process, so that all workers of a run give the same secret the same pseudonym.
_RUN_KEY = secrets.token_bytes(32)

_SECOND_DEADLINE_FACTOR = 3  # overloaded hosts have needed up to 100 s for the commands that get 30 s
_COMMANDS_NAMED = 3  # in the reason for a partial answer


class HostOutput(Struct, frozen=True):
    """One host's answer in one collection round."""

    state: CollectionState
    reason: str = ""
    outputs: tuple[Output, ...] = ()
    clock: Mapping[str, Any] | None = None
    generation: str | None = None  # as the collector saw it; "legacy" or "v5"
    skipped: tuple[str, ...] = ()  # IDs of the commands that the run's layers do not need

    def count_finished(self) -> int:
        """How many commands ran to their end."""
        return sum(output.state in FINISHED for output in self.outputs)


class TaskHost(Struct, frozen=True):
    """The host that a task runs on. groups: which of the five it is in."""

    action: BaseAction
    variables: Mapping[str, Any]
    options: HostOptions
    name: str
    groups: list[str]
    run_id: str = ""  # empty for a module that is used alone

    @classmethod
    def of(cls, action: BaseAction, task_vars: Mapping[str, Any], default_groups: Sequence[str] = ()) -> TaskHost:
        """Raises UserError for an invalid option."""
        options = public.read(HostOptions, task_vars, action.template)
        groups = [group for group, name in options.group_names.items() if name in task_vars.get("group_names", ())]
        # Before 2.19, a templated name is of a subclass that str() keeps, and that msgspec cannot encode.
        name = "".join(str(task_vars["inventory_hostname"]))
        return cls(action, task_vars, options, name, groups or list(default_groups))

    def with_options(self, **changes: Any) -> TaskHost:
        return replace(self, options=structs.replace(self.options, **changes))

    def as_reader(self) -> TaskHost:
        """With twice the deadline, because reading NSDB or Neutron is one call for the whole cloud."""
        return self.with_options(host_deadline=2 * self.options.host_deadline)

    def commands(self, *command_ids: str) -> list[Command]:
        """These commands with the host's limits, unless midonet_skip_evidence names them."""
        return [command for command in loaders.commands_of_run(self.options) if command.id in command_ids]

    def run(self, commands: list[Command], round_number: int = 1, params: Mapping[str, Any] | None = None) -> HostOutput:
        """The host's redacted answer. Without commands, it is not contacted."""
        if not commands:
            return HostOutput("complete")
        return redact(self._call(commands, round_number, params or {}), commands, self.options)

    def collect(self, commands: list[Command], round_number: int = 1, params: Mapping[str, Any] | None = None) -> HostOutput:
        """Run the commands like run(), and then once more, with a longer deadline, those that the host had no time for."""
        if not commands or self.options.replay:
            return self.run(commands, round_number, params)
        collected = self._call(commands, round_number, params or {})
        remaining = _commands_to_repeat(commands, collected)
        if remaining and not _has_outlived_ansible():
            deadline_s = self.options.host_deadline
            longer_s = _SECOND_DEADLINE_FACTOR * deadline_s
            self.action.say(
                display.erase_line()
                + t("progress.slow", host=self.name, deadline=round(deadline_s), seconds=round(longer_s), n=len(remaining))
            )
            second = self.with_options(host_deadline=longer_s)._call(remaining, round_number, params or {})
            collected = _merge(collected, second, remaining)
        return redact(collected, commands, self.options)

    def _call(self, commands: list[Command], round_number: int, params: Mapping[str, Any]) -> HostOutput:
        """Return the raw output. A host that has refused a login or become in this run is not contacted again."""
        if refusal := auth_failures.load(self.run_id, self.name):
            return HostOutput(*refusal)
        collected = collect_or_replay(self.action, self.variables, self.name, commands, round_number, params, self.options)
        if self.run_id and access_problem(collected.state, collected.reason) in REFUSALS:
            auth_failures.save(self.run_id, self.name, collected.state, redact(collected, commands, self.options).reason)
        return collected

    def save(self, record: Record, round_number: int, collected: HostOutput) -> None:
        """Write the host's answer of one round. Raises RecordError."""
        record.write_host_output(self.name, self.groups, round_number, **asdict(collected))

    def add_to_round_1(self, record: Record, collected: HostOutput) -> tuple[Output, ...]:
        """Save and return further outputs. A host that has answered before keeps its state, because another may stand in for it."""
        if record.host(self.name).rounds:
            record.forget_outputs(self.name, [output.command_id for output in collected.outputs])
            record.add_evidence(self.name, collected.outputs)
        else:
            self.save(record, 1, collected)
        return collected.outputs


def _has_outlived_ansible() -> bool:
    """Tell whether Ansible was killed. Its workers can have process groups of their own, and then keep running."""
    parent = multiprocessing.parent_process()
    return parent is not None and parent.pid != os.getppid()


def _missed_deadline(output: Output) -> bool:
    return output.reason.startswith(DEADLINE_PASSED)


def _commands_to_repeat(commands: list[Command], collected: HostOutput) -> list[Command]:
    """Return the commands that missed the deadline, change nothing, and do not depend on one that has failed."""
    missed = {output.command_id for output in collected.outputs if _missed_deadline(output)}
    failed = {output.command_id for output in collected.outputs if output.state != "ok"} - missed
    # The collector leaves out a command whose prerequisite did not finish.
    missed |= {command.id for command in commands if command.after in missed}
    return [command for command in commands if command.id in missed and command.effect == "reads" and command.after not in failed]


def _merge(first: HostOutput, second: HostOutput, repeated: list[Command]) -> HostOutput:
    """Combine two calls. If a command has finished in neither, its longer output is kept."""
    if not second.outputs:
        return replace(first, reason=f"{first.reason}; then {second.reason}")
    left_out = {command.id for command in repeated} - {output.command_id for output in second.outputs}
    outputs = {output.command_id: output for output in first.outputs if output.command_id not in left_out}
    for output in second.outputs:
        earlier = outputs.get(output.command_id)
        if earlier is None or output.state in FINISHED or len(output.stdout) >= len(earlier.stdout):
            outputs[output.command_id] = output
    reason = describe_unfinished(outputs.values())
    clock = min(filter(None, (first.clock, second.clock)), key=itemgetter("skew_error_s"), default=None)
    return HostOutput("partial" if reason else "complete", reason, tuple(outputs.values()), clock, first.generation or second.generation)


def list_neutron_on_controller(command: Command, options: HostOptions) -> Output:
    """The redacted output of the command that lists Neutron, with the controller's login."""
    output = neutron.list_on_controller(command)
    if not output.stdout:  # the reason is our own text, and redaction would garble what it says about a login
        return output
    return redact(HostOutput("complete", outputs=(output,)), [command], options).outputs[0]


def redact(collected: HostOutput, commands: list[Command], options: HostOptions) -> HostOutput:
    """The answer without secrets. It becomes partial if there was too much output to redact."""
    pseudonymiser = Pseudonymiser(key_of(options.pseudonym_key))
    reason = pseudonymiser.scrub_text(collected.reason)
    allowed_s = nsdb_call.time_to_redact_s(collected.outputs, options.host_deadline)
    outputs = tuple(pseudonymiser.scrub_all(collected.outputs, commands, allowed_s))
    if any(output.reason == TOO_MUCH for output in outputs):
        return replace(collected, state="partial", reason=describe_unfinished(outputs), outputs=outputs)
    return replace(collected, reason=reason, outputs=outputs)


def key_of(user_key: str) -> bytes:
    """The pseudonym key: the user's, or a random one for this run."""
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
    """The host's answer, over its connection or from the record that midonet_replay names."""
    if options.replay:
        return replay(options.replay, host, commands, round_number)
    optional_params = {name: getattr(options, name) for name in script.OPTIONAL if getattr(options, name, None) is not None}
    token_key = Pseudonymiser(key_of(options.pseudonym_key)).host_key
    transport = Transport(action, task_vars)

    def call(chosen: Sequence[Command], deadline_s: float) -> CollectorOutput:
        return transport.run(chosen, {**params, **optional_params}, deadline_s, round_number, token_key)

    try:
        collected = nsdb_call.run(call, commands, options.host_deadline, action.say)
    except NotReached as error:
        return HostOutput("not_reached", one_line(error))
    except HostSlow as error:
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
    unfinished.sort(key=lambda output: (output.state == "not_run", output.command_id))  # those that started come first
    names = ", ".join(output.command_id for output in unfinished[:_COMMANDS_NAMED])
    if len(unfinished) > _COMMANDS_NAMED:
        names += f" and {len(unfinished) - _COMMANDS_NAMED} more"
    reason = f"{len(unfinished)} of {len(outputs)} commands timed out or were not run: {names}"
    return f"{reason} ({TOO_SLOW})" if any(map(_missed_deadline, unfinished)) else reason


def replay(source: str, host: str, commands: Iterable[Command], round_number: int) -> HostOutput:
    """Read the host's answer from an earlier record, with its original status and clock."""
    record = loaders.open_record(source)
    if host not in record.hosts():
        return HostOutput("not_reached", f"{source} does not contain this host")
    entry = record.host(host)
    recorded = _with_neutron_in_round_1(_with_retired_listings(record.outputs(host)))
    outputs = tuple(recorded[command.id, round_number] for command in commands if (command.id, round_number) in recorded)
    state: CollectionState = entry.state
    reason = entry.rounds.get(round_number, entry.reason)
    round_was_complete = round_number in entry.rounds and not reason
    if state == "partial" and round_was_complete:
        state = "complete"
    return HostOutput(state, reason, outputs, dict(entry.clock) or None, entry.generation, entry.skipped)


def _with_neutron_in_round_1(recorded: Mapping[tuple[str, int], Output]) -> Mapping[tuple[str, int], Output]:
    """An older record has Neutron's lists in round 2."""
    late = recorded.get((topology_readers.NEUTRON_COMMAND, 2))
    return {(late.command_id, 1): dataclasses.replace(late, round=1), **recorded} if late else recorded


def _with_retired_listings(recorded: Mapping[tuple[str, int], Output]) -> Mapping[tuple[str, int], Output]:
    """An older record of locate or trace has the rules under commands that no longer exist. Replay them as today's."""
    retired = [output for output in recorded.values() if output.command_id in RETIRED]
    if not retired or (RULES, 1) in recorded:
        return recorded
    rules = dataclasses.replace(retired[0], command_id=RULES, round=1, stdout="\n".join(output.stdout for output in retired))
    return {**recorded, (RULES, 1): rules}
