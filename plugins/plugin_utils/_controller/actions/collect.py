# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run one round of commands on one host.

Host problems are recorded and never fail the task. The output goes to the record, and only the status is returned to Ansible.
"""

from __future__ import annotations

import contextlib
import fnmatch
import gc
import math
import secrets
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal, get_args

from msgspec import convert, structs

from ....module_utils._host.agent.metrics_log import METRICS
from ....module_utils._host.api.rest import RETIRED, RULES
from ....module_utils._host.collector import nsdb_journal, script, sources
from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.collector.stream import Answer
from ....module_utils._host.evidence import FINISHED
from ....module_utils._host.redaction.outputs import TOO_MUCH, Pseudonymiser
from ....module_utils._host.underlay.watch import COMMAND as WATCH_COMMAND
from ....module_utils._host.underlay.watch import TUNNEL_COMMAND
from ..fleet.agent.processing import WATCH_LIMIT_S
from ..record.commands import select
from ..record.names import safe_name
from ..record.playbooks import Playbook
from ..record.record import ANSWERED, LOOKS, AnswerState, HostFile, Record, RecordError
from ..run import pipeline
from ..run.host_facts import topology_of
from ..run.server_names import LIBVIRT_COMMAND, directory_of_lookup
from ..texts import t
from ..texts.plain import plain
from ..trace.inquiry import Inquiry, needs_whole
from . import common, display, lookup, neutron, nsdb_call, nsdb_part, readers, watch
from . import options as public
from .base import BaseAction, HostAction
from .current_run import current_run
from .errors import UserError, one_line
from .focus import WATCH_STEP_S, Focus
from .nsdb_files import Accepts, preceded_by
from .options import HostOptions
from .transport import HostSlow, NotReached, Transport

# Made in the parent process, so that all workers of a run give the same secret the same pseudonym.
_RUN_KEY = secrets.token_bytes(32)

# Also loaded in the parent process. Errors surface when the record is opened.
with contextlib.suppress(UserError):
    for _command in common.commands():
        for _pattern in (*(_command.settings or ()), *(_command.arguments or ())):
            fnmatch.fnmatchcase("", _pattern)  # compiled here once, not in every worker
sources.sections()
convert([{}, {}], tuple[Focus, HostFile])  # msgspec evaluates the annotations of a Struct at its first use

gc.freeze()  # or a collection in a worker would copy the pages that it shares with its parent

# With the second that our pings take, a VM's ping sends the three packets that test a tunnel.
_SAMPLE_GAP_S = 2

# Ansible's strings are of subclasses that msgspec cannot encode.
_SOURCES = {source: source for source in get_args(readers.Source)}

_COMMANDS_NAMED = 3  # in the reason for a partial answer


@dataclass(frozen=True)
class HostAnswer:
    """One host's answer in one collection round."""

    state: AnswerState
    reason: str = ""
    outputs: tuple[Output, ...] = ()
    clock: Mapping[str, Any] | None = None
    generation: str | None = None  # as the collector saw it; "legacy" or "v5"

    def count_finished(self) -> int:
        """How many commands ran to their end."""
        return sum(output.state in FINISHED for output in self.outputs)


@dataclass(frozen=True)
class TaskHost:
    """The host that a task runs on. groups: which of the five it is in."""

    action: BaseAction
    variables: Mapping[str, Any]
    options: HostOptions
    name: str
    groups: list[str]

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
        return [command for command in common.commands_of_run(self.options) if command.id in command_ids]

    def run(self, commands: list[Command], round_number: int = 1, params: Mapping[str, Any] | None = None) -> HostAnswer:
        """The host's redacted answer. Without commands, it is not contacted."""
        if not commands:
            return HostAnswer("complete")
        answer = ask(self.action, self.variables, self.name, commands, round_number, params or {}, self.options)
        return redact(answer, commands, self.options)


class ActionModule(HostAction):
    """Runs the commands of one round and records what they print."""

    is_skipped_in_dry_run = True

    _record: Record

    def is_in_users_playbook(self) -> bool:
        return bool(self._task.args.get("role"))

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Run one round, unless `topology`, `guests` or `watch` selects another job. With `look`, save to that second look's record."""
        if arguments.get("problem"):
            raise UserError(str(arguments["problem"]))
        if arguments.get("host"):
            task_vars = self.switch_to_delegate(str(arguments["host"]), task_vars)
        round_number = int(arguments.get("round") or 1)
        if not self.record_path():
            raise UserError("collect: record is empty: open one with midonet.diagnostics.record first")
        host = TaskHost.of(self, task_vars, common.groups_without_inventory(arguments))
        self._record = Record.for_writing(self.record_path())
        if arguments.get("look"):
            self._record = Record.for_writing(self._record.path / LOOKS / str(arguments["look"]))
            host = host.with_options(replay=_replayed_look(host.options.replay, int(arguments["look"])))

        if arguments.get("topology"):
            return self._read_topology(host, _SOURCES[arguments["topology"]])
        if arguments.get("guests"):
            return self._list_guests(host)
        is_watch = arguments.get("watch")
        if round_number > 1 or is_watch:
            earlier = self._record.host(host.name)
            if not earlier.rounds:
                # It did not answer in round 1: don't wait for its deadline a second time.
                return _task_result(earlier.state, earlier.reason)
        if is_watch:
            return self._watch(host)
        if round_number == 2 and not host.options.replay and host.name in Focus.of(self._record).watched:
            return self._watch_agent(host, arguments)
        return self._run_round(host, round_number, arguments)

    def _watch_agent(self, host: TaskHost, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Repeat round 2, with the latest metrics, until the agent shows a result or a failure, or the time is up."""
        began_s = self._record.answered_at(host.name)
        next_s = began_s + WATCH_STEP_S
        while True:
            time.sleep(max(0, next_s - time.time()))
            is_last = time.time() >= began_s + WATCH_LIMIT_S
            next_s = time.time() + WATCH_STEP_S
            result = self._run_round(host, 2, arguments)
            self._add_to_round_1(host, host.commands(METRICS))
            if is_last or not result["answered"] or not pipeline.needs_watch(Record.open(self._record.path), host.name):
                return result

    def _run_round(self, host: TaskHost, round_number: int, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Run the commands of one round, and save their output."""
        params = arguments.get("params") or _planned_params(self._record, host, round_number)
        commands = self._choose_commands(host, round_number, arguments, params)
        if round_number == 2 and not host.options.replay:
            time.sleep(sample_pause_s(commands, time.time() - self._record.answered_at(host.name)))

        answer = host.run(commands, round_number, params)
        if commands:
            try:
                if arguments.get("again"):
                    self._record.forget_answer(host.name, keep=readers.READING)
                self._save(host, round_number, answer)
            except RecordError as error:
                return _task_result("failed", one_line(f"its output could not be saved: {error}"), asked=len(commands))
        return _task_result(answer.state, answer.reason, asked=len(commands), answered=answer.count_finished())

    def _save(self, host: TaskHost, round_number: int, answer: HostAnswer) -> None:
        self._record.write_answer(host.name, host.groups, round_number, **vars(answer))

    def _list_guests(self, host: TaskHost) -> dict[str, Any]:
        """Return the host's VMs that may match the names given to locate or trace. Nothing is saved: most hosts are not involved."""
        commands = host.commands(LIBVIRT_COMMAND)
        answer = host.run(commands)
        found = lookup.answer_of(self._record, host.name, answer.outputs)
        return {**found, "listed": found["listed"] and bool(commands) and answer.state in ANSWERED}

    def _read_topology(self, host: TaskHost, source: readers.Source) -> dict[str, Any]:
        """Make this host's attempt to read the topology, unless it is no longer needed. The first attempt asks Neutron."""
        record = self._record
        replayed = host.options.replay
        progress = readers.Progress.of(record)
        listing = neutron.Listing(record)
        if progress.wants_neutron and not replayed:
            progress.wants_neutron = False
            self._list_neutron(host.as_reader())

        if progress.wants(host.name, source) and not record.failed_to_answer(host.name):
            match source:
                case "part" | "nsdb":
                    self._read_as_client(host.as_reader(), source, progress, with_copies=listing.has_succeeded())
                case "api":
                    self._read_api(host, progress)
                case _:
                    self._read_files(host, source, progress)
            if replayed:
                self._replay_beside_reading(host, progress)

        if progress.reader and (lists := listing.take()):
            record.add_evidence(progress.reader, [lists])
            progress.reading_s += lists.duration_ms / 1000
        progress.save(record)
        return {"done": bool(progress.source)}

    def _replay_beside_reading(self, host: TaskHost, progress: readers.Progress) -> None:
        """Take over Neutron's lists, which are kept with the reader, and a reading without a quorum."""
        record = self._record
        progress.is_replayed = True
        progress.is_final = not common.open_record(host.options.replay).looks()
        wanted = [item for item in (readers.NEUTRON_COMMAND, readers.FILES_COMMAND) if not record.has_output(host.name, item)]
        record.add_evidence(host.name, host.run(host.commands(*wanted)).outputs)

    def _list_neutron(self, host: TaskHost) -> None:
        commands = host.commands(readers.NEUTRON_COMMAND)
        if not commands:
            return
        output = list_neutron_on_controller(commands[0], host.options)
        if not neutron.has_lists(output) and "api" in host.groups:
            answer = host.run(commands)
            if answer.state not in ANSWERED and not self._record.host(host.name).rounds:  # so that nothing waits for it again
                self._save(host, 1, answer)
            of_host = next(iter(answer.outputs), Output(readers.NEUTRON_COMMAND, state="not_run", reason=f"{host.name}: {answer.reason}"))
            output = of_host if neutron.has_lists(of_host) else neutron.failure_of_both(output, of_host)
        neutron.Listing(self._record).keep(output)

    def _read_api(self, host: TaskHost, progress: readers.Progress) -> None:
        """Fetch and save the API lists that round 1 skipped. An API that failed in round 1 is not asked again."""
        earlier = {} if host.name in progress.outdated else self._record.outputs(host.name)
        brief_listing = earlier.pop((readers.LISTING_COMMAND, 1), None)
        if brief_listing and brief_listing.state != "ok":
            return
        missing = [command_id for command_id in (*readers.API_LISTS, *readers.API_DETAILS) if (command_id, 1) not in earlier]
        outputs = self._add_to_round_1(host, host.commands(*missing))
        has_listed = any(output.item == readers.LISTING_COMMAND and output.state == "ok" for output in outputs)
        progress.add(host.name, "api", outputs, succeeded=has_listed)
        if has_listed and progress.nsdb_failure:
            self.note(plain(t("progress.api_stands_in", why=progress.nsdb_failure)))

    def _read_as_client(self, host: TaskHost, source: readers.Source, progress: readers.Progress, with_copies: bool) -> None:
        """Read and save NSDB, or the part of it around the VMs of locate and trace."""
        inquiries = self._inquiries(host) if source == "part" else []
        if source == "part" and not inquiries:
            return
        commands = [nsdb_part.narrowed(command, inquiries, with_copies) for command in host.commands(readers.NSDB_COMMAND)]
        outputs = self._add_to_round_1(host, commands)
        if inquiries and nsdb_part.has_part(outputs) and needs_whole(topology_of(Record.open(self._record.path)), inquiries):
            progress.needs_whole = True
            return
        progress.add(host.name, "nsdb", outputs, succeeded=readers.has_read_nsdb(outputs))
        if progress.source and progress.ensemble.failure:
            self.note(plain(t("progress.client_stands_in", why=progress.ensemble.failure)))

    def _inquiries(self, host: TaskHost) -> list[Inquiry]:
        """The run's question, unless it is about the past too, which no part has."""
        options = public.read(public.Options, host.variables, self.template)
        names = options.question(current_run().playbook)
        if not names or options.since:
            return []
        return [Inquiry(names, options.service).with_servers(directory_of_lookup(self._record.run.lookup))]

    def _read_files(self, host: TaskHost, source: Literal["root"] | Accepts, progress: readers.Progress) -> None:
        """Make one of the attempts at ZooKeeper's files. Skipping either of the two commands turns them off."""
        as_client, from_files = host.commands(readers.NSDB_COMMAND), host.commands(readers.FILES_COMMAND)
        if not as_client or not from_files:
            return
        if host.options.replay:
            answer = host.run(as_client)
            if any("history" in nsdb_journal.header_of(output) for output in answer.outputs):
                self._keep_reading(host, source, answer, progress)
        elif source == "root":
            for output in host.run([preceded_by("nsdb_question=+root", as_client[0])]).outputs:
                progress.ensemble.add_root(output)
        else:
            self._ask_member(host.as_reader(), source, progress)

    def _ask_member(self, host: TaskHost, accepts: Accepts, progress: readers.Progress) -> None:
        """Let a ZooKeeper server read its files. Of a reading that fails, no node is kept."""
        ensemble = progress.ensemble
        since = public.read_one("midonet_since", host.variables, self.template)
        began = time.monotonic()
        answer = host.run([ensemble.requested(command, host.name, accepts, since) for command in host.commands(readers.FILES_COMMAND)])
        output = next(iter(answer.outputs), Output(readers.FILES_COMMAND, state="not_run", reason=answer.reason))
        if output.state != "ok" or output.truncated:
            ensemble.add_failure(host.name, accepts, output, time.monotonic() - began)
        elif accepts == "unconfirmed":
            self._keep(host, answer)
        else:
            self._keep_reading(host, accepts, replace(answer, outputs=(replace(output, item=readers.NSDB_COMMAND),)), progress)

    def _keep_reading(self, host: TaskHost, source: readers.Source, answer: HostAnswer, progress: readers.Progress) -> None:
        progress.add(host.name, "nsdb", self._keep(host, answer), succeeded=True)
        progress.of_files = readers.Attempt(host=host.name, source=source)

    def _add_to_round_1(self, host: TaskHost, commands: list[Command]) -> tuple[Output, ...]:
        return self._keep(host, host.run(commands)) if commands else ()

    def _keep(self, host: TaskHost, answer: HostAnswer) -> tuple[Output, ...]:
        """Save outputs under round 1. A host that has answered before keeps its state, because another may stand in for it."""
        if self._record.host(host.name).rounds:
            self._record.forget_outputs(host.name, [output.item for output in answer.outputs])
            self._record.add_evidence(host.name, answer.outputs)
        else:
            self._save(host, 1, answer)
        return answer.outputs

    def _watch(self, host: TaskHost) -> dict[str, Any]:
        """Watch the host for the planned time, and save each call's answer as soon as it is in."""
        plan = self._record.read_json(watch.PLAN_FILE) or {}
        params = plan.get("hosts", {}).get(host.name)
        commands = host.commands(WATCH_COMMAND)
        if not params or not commands:
            return _task_result("complete", "")
        params = {**params, **(self._record.read_json(watch.test_params_file(host.name)) or {})}
        commands += _tunnel_watch(params)
        host = host.with_options(host_deadline=host.options.host_deadline + watch.CALL_S)
        end = time.monotonic() + plan["seconds"]
        shown: set[str] = set()
        for round_number in range(watch.FIRST_ROUND, watch.FIRST_ROUND + math.ceil(plan["seconds"] / watch.CALL_S)):
            started = time.monotonic()
            seconds = min(watch.CALL_S, math.ceil(end - started))
            if seconds < 1:
                break
            answer = host.run(commands, round_number, {**params, "watch_seconds": seconds})
            outputs = answer.outputs or (Output(WATCH_COMMAND, round_number, "not_run", reason=answer.reason or "no answer"),)
            try:
                self._save(host, round_number, HostAnswer(answer.state, answer.reason, outputs))
            except RecordError as error:
                return _task_result("failed", one_line(f"its output could not be saved: {error}"), asked=1)
            self._show_new_outages(host.name, shown)
            if not host.options.replay:  # after a call that failed at once, try again when it would have ended
                time.sleep(max(0, started + seconds - time.monotonic()))
        entry = self._record.host(host.name)
        return _task_result(entry.state, entry.reason, asked=1, answered=int(entry.state == "complete"))

    def _show_new_outages(self, host: str, shown: set[str]) -> None:
        """Print the host's outages that are not in `shown`, and add them to it."""
        with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; the watch must go on
            for outage in pipeline.outages_so_far(self._record, host):
                if outage not in shown:
                    shown.add(outage)
                    self.say(f"{display.erase_line()}{t('word.watch'):<7} {plain(outage)}")

    def _choose_commands(self, host: TaskHost, round_number: int, arguments: Mapping[str, Any], params: Mapping[str, Any]) -> list[Command]:
        """The commands that the task names, or else those of the round. In check mode, only commands that read."""
        commands = common.commands_of_run(host.options)
        if self._task.check_mode:
            commands = [command for command in commands if command.effect == "reads"]
        named_ids = arguments.get("commands")
        if named_ids:
            return [command for command in commands if command.id in named_ids and common.runs_on(command, host.groups)]
        commands = select(commands, host.groups, round_number, params=params)
        if not host.options.replay:  # a replay keeps the details: they cost the API nothing, and older records have them on each API host
            commands = readers.without_api_details(commands)
        is_of_current_run = "record" not in arguments or arguments.get("look")
        return adapt_to_playbook(commands, current_run().playbook) if is_of_current_run else commands


def list_neutron_on_controller(command: Command, options: HostOptions) -> Output:
    """The redacted output of the command that lists Neutron, with the controller's login."""
    output = neutron.list_on_controller(command)
    if not output.stdout:  # the reason is our own text, and redaction would garble what it says about a login
        return output
    return redact(HostAnswer("complete", outputs=(output,)), [command], options).outputs[0]


def _replayed_look(source: str, number: int) -> str:
    """The path to replay look `number` from: that look of the record `source`, else its last look, else `source` itself."""
    looks = common.open_record(source).looks()[:number] if source else []
    return str(looks[-1].path) if looks else source


def _tunnel_watch(params: Mapping[str, Any]) -> list[Command]:
    """The command that watches tunnels, if a connectivity test has given the host peers."""
    return [command for command in common.commands() if command.id == TUNNEL_COMMAND and params.get("test_watched")]


def sample_pause_s(commands: Iterable[Command], first_sample_age_s: float) -> float:
    """How long to wait before the datapath's second sample. In a large fleet, the other hosts' turns have taken longer already."""
    command_ids = {command.id for command in commands}
    # A trace waits between two samples of its own, which all hosts take at the same time.
    if "overlay.datapath" not in command_ids or "overlay.path" in command_ids:
        return 0
    return min(_SAMPLE_GAP_S, max(0, _SAMPLE_GAP_S - first_sample_age_s))


def _task_result(state: str, reason: str, asked: int = 0, answered: int = 0) -> dict[str, Any]:
    return {"state": state, "reason": reason, "asked": asked, "answered": answered}


def _planned_params(record: Record, host: TaskHost, round_number: int) -> Mapping[str, Any]:
    if round_number <= 1:
        host_count = len(host.variables.get("ansible_play_hosts_all", ())) if current_run().playbook.diagnoses else None
        return Focus.of(record).sample_params(host.name, host_count)
    return record.read_json(f"plan/params/{safe_name(host.name)}.json") or {}


def redact(answer: HostAnswer, commands: list[Command], options: HostOptions) -> HostAnswer:
    """The answer without secrets. It becomes partial if there was too much output to redact."""
    pseudonymiser = Pseudonymiser(key_of(options.pseudonym_key))
    reason = pseudonymiser.scrub_text(answer.reason)
    allowed_s = nsdb_call.time_to_redact_s(answer.outputs, options.host_deadline)
    outputs = tuple(pseudonymiser.scrub_all(answer.outputs, commands, allowed_s))
    if any(output.reason == TOO_MUCH for output in outputs):
        return replace(answer, state="partial", reason=unanswered(outputs), outputs=outputs)
    return replace(answer, reason=reason, outputs=outputs)


def adapt_to_playbook(commands: list[Command], playbook: Playbook) -> list[Command]:
    """The commands as this kind of run needs them. A trace's flows come first, so that all hosts sample them at the same time."""
    kept = [command for command in commands if not command.id.startswith(playbook.skipped_commands)]
    changes = playbook.changed_commands
    adapted = [replace(command, **changes[command.id]) if command.id in changes else command for command in kept]
    if playbook.question:
        adapted.sort(key=lambda command: command.id != "overlay.path")
    return adapted


def key_of(user_key: str) -> bytes:
    """The pseudonym key: the user's, or a random one for this run."""
    return user_key.encode() if user_key else _RUN_KEY


def ask(
    action: BaseAction,
    task_vars: Mapping[str, Any],
    host: str,
    commands: list[Command],
    round_number: int,
    params: Mapping[str, Any],
    options: HostOptions,
) -> HostAnswer:
    """The host's answer, over its connection or from the record that midonet_replay names."""
    if options.replay:
        return replay(options.replay, host, commands, round_number)
    optional_params = {name: getattr(options, name) for name in script.OPTIONAL if getattr(options, name, None) is not None}
    token_key = Pseudonymiser(key_of(options.pseudonym_key)).host_key
    transport = Transport(action, task_vars)

    def call(chosen: Sequence[Command], deadline_s: float) -> Answer:
        return transport.run(chosen, {**params, **optional_params}, deadline_s, round_number, token_key)

    try:
        answer = nsdb_call.run(call, commands, options.host_deadline, action.say)
    except NotReached as error:
        return HostAnswer("not_reached", one_line(error))
    except HostSlow as error:
        return HostAnswer("failed", one_line(error))
    reason = unanswered(answer.outputs) if answer.complete else one_line(answer.reason)
    state: AnswerState = "complete" if answer.complete and not reason else "partial"
    return HostAnswer(state, reason, tuple(answer.outputs), answer.clock, answer.generation)


def unanswered(outputs: Iterable[Output]) -> str:
    """List the unfinished commands in one line; empty if all finished."""
    outputs = list(outputs)
    unfinished = [output for output in outputs if output.state not in FINISHED]
    if not unfinished:
        return ""
    unfinished.sort(key=lambda output: (output.state == "not_run", output.item))  # those that started come first
    names = ", ".join(output.item for output in unfinished[:_COMMANDS_NAMED])
    if len(unfinished) > _COMMANDS_NAMED:
        names += f" and {len(unfinished) - _COMMANDS_NAMED} more"
    return f"{len(unfinished)} of {len(outputs)} commands timed out or were not run: {names}"


def replay(source: str, host: str, commands: Iterable[Command], round_number: int) -> HostAnswer:
    """Read the host's answer from an earlier record, with its original status and clock."""
    record = common.open_record(source)
    if host not in record.hosts():
        return HostAnswer("not_reached", f"{source} does not contain this host")
    entry = record.host(host)
    recorded = _with_neutron_in_round_1(_with_retired_listings(record.outputs(host)))
    outputs = tuple(recorded[command.id, round_number] for command in commands if (command.id, round_number) in recorded)
    state: AnswerState = entry.state
    reason = entry.rounds.get(round_number, entry.reason)
    round_was_complete = round_number in entry.rounds and not reason
    if state == "partial" and round_was_complete:
        state = "complete"
    return HostAnswer(state, reason, outputs, dict(entry.clock) or None, entry.generation)


def _with_neutron_in_round_1(recorded: Mapping[tuple[str, int], Output]) -> Mapping[tuple[str, int], Output]:
    """An older record has Neutron's lists in round 2."""
    late = recorded.get((readers.NEUTRON_COMMAND, 2))
    return {(late.item, 1): replace(late, round=1), **recorded} if late else recorded


def _with_retired_listings(recorded: Mapping[tuple[str, int], Output]) -> Mapping[tuple[str, int], Output]:
    """An older record of locate or trace has the rules under commands that no longer exist. Replay them as today's."""
    retired = [output for output in recorded.values() if output.item in RETIRED]
    if not retired or (RULES, 1) in recorded:
        return recorded
    rules = replace(retired[0], item=RULES, round=1, stdout="\n".join(output.stdout for output in retired))
    return {**recorded, (RULES, 1): rules}
