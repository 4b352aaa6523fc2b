# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run one host's job of a step.

Host problems are recorded and never fail the task. The output goes to the record, and only the status is returned to Ansible.
"""

from __future__ import annotations

import contextlib
import dataclasses
import math
import os
import re
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from msgspec import convert
from msgspec.structs import replace

from ....module_utils._host.agent.metrics_log import METRICS
from ....module_utils._host.collector.command import ALL_COMMANDS_EXCLUDED, Command, Output
from ....module_utils._host.collector.script import TooLong
from ....module_utils._host.underlay import path_probes
from ....module_utils._host.underlay.watch import COMMAND as WATCH_COMMAND
from ....module_utils._host.underlay.watch import TUNNEL_COMMAND
from ..analysis.host_facts import facts_of, subsystem_of
from ..analysis.vm_names import LIBVIRT_COMMAND, running_vm_ids, vms_on
from ..fleet import Host, watch
from ..fleet.agent.packet_processing import WATCH_LIMIT_S, needs_watch
from ..inventory.nova_vms import NovaVm
from ..record.commands import select
from ..record.playbooks import Playbook, playbook_named
from ..record.record import COLLECTED, CONFIRMATION_DIR, HostFile, Record, RecordError
from ..run import jobs, loaders, topology_readers
from ..run.errors import one_line
from ..texts.plain import plain
from . import before_fork
from .assignments import Assignment, RunInfo
from .base import FleetAction
from .host import HostOutput, TaskHost, open_for_reading
from .read_topology import TopologyReader
from .shared_directory import SharedDirectory

convert([None, {}], tuple[Assignment | None, HostFile])  # msgspec evaluates the annotations of a Struct at its first use
before_fork.fill_caches()

# The minimum time between the two datapath samples. Our own pings add another second, so a ping that runs in a VM sends the three
# packets that are needed to test a tunnel.
_SAMPLE_GAP_S = 2
_TRACE_COMMAND = "overlay.path"  # samples the flows of the traced traffic

_AGENT_WATCH_STEP_S = 10
# Ansible returns output only when a remote call ends. A watch uses short calls, so that Ctrl-C or a broken connection loses little data.
_WATCH_CALL_S = 20
_FIRST_WATCH_ROUND = 3  # each call is kept as a round of its own


class ActionModule(FleetAction):
    """The `collect` action, which runs one job that the `plan` action has assigned to a host."""

    _run_info: RunInfo
    _record: Record

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Run the job that is assigned to the task's host, and save its result for the planner.

        With the argument `position`, the delegated job with that index runs on its own host instead. The task is skipped if there is no
        such job, or if it has already run.
        """
        position = int(arguments["position"]) if "position" in arguments else None
        assignment = Assignment.load(str(task_vars["inventory_hostname"]), position)
        if assignment is None or assignment.result is not None:
            return {"skipped": True}
        if position is None:
            return self._run_job(assignment, task_vars)
        try:
            return self._run_job(assignment, self.switch_to_delegate(assignment.host, task_vars))
        finally:
            # Ansible would reuse an open connection for the next host with the same address, whatever its port and user.
            with contextlib.suppress(Exception):
                self._connection.close()

    def _run_job(self, assignment: Assignment, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Run a job, save its result for the planner, and return the task's result."""
        job = assignment.job
        task_result = {}
        if isinstance(job, jobs.Fetch | jobs.Store):
            assignment.result = self._transfer_files(job)
        elif isinstance(job, jobs.ListVms):
            assignment.result = _list_vms(self._prepare_job(assignment, task_vars), job)
        else:
            host = self._prepare_job(assignment, task_vars)
            task_result = self._collect(host, job)
            lists_neutron = isinstance(job, jobs.Round) and job.lists_neutron
            assignment.result = jobs.Result(has_listed_neutron=lists_neutron and self._topology_reader().list_neutron_ahead(host))
        assignment.save()
        return task_result

    def _prepare_job(self, assignment: Assignment, task_vars: Mapping[str, Any]) -> TaskHost:
        """Open the run's output directory (its record) as self._record, and return the host to run the job on.

        A confirmation round, which collects again to recheck findings, has a record of its own inside the run's record.
        """
        self._run_info = assignment.run
        self._record = Record.for_writing(self._run_info.record)
        host = replace(TaskHost.of(self, task_vars, self._run_info.default_groups), run_id=self._run_info.record)
        if not assignment.confirmation:
            return host
        self._record = Record.for_writing(self._record.path / CONFIRMATION_DIR / str(assignment.confirmation))
        return host.with_options(replay=_replayed_confirmation_round(host.options.replay, assignment.confirmation))

    def _collect(self, host: TaskHost, job: jobs.Job) -> dict[str, Any]:
        """Run a job whose output goes to the record, and return the task's result."""
        match job:
            case jobs.Round():
                return self._run_round(host, job)
            case jobs.AddToRound1():
                host.add_to_round_1(self._record, host.run_with_retry(host.commands(*job.commands)))
            case jobs.WatchAgent():
                return self._watch_agent(host, jobs.Round(number=2, params=job.params))
            case jobs.Watch():
                return self._watch(host, job)
            case jobs.RunTestCommand():
                return self._run_test_command(host, job)
            case jobs.ReadTopology():
                self._topology_reader().read(host, job.source)
        return {}

    def _topology_reader(self) -> TopologyReader:
        return TopologyReader(self._record, playbook_named(self._run_info.playbook))

    def _transfer_files(self, job: jobs.Fetch | jobs.Store) -> jobs.Result:
        """Copy files between the controller and the shared directory midonet_handover, and return any error in the result."""
        directory = SharedDirectory(self, job.place)
        try:
            if isinstance(job, jobs.Fetch):
                directory.fetch(re.compile(job.pattern), Path(job.directory))
            else:
                for file in job.files:
                    directory.store(Path(file))
        except (AnsibleError, OSError) as error:
            return jobs.Result(error=one_line(error))
        return jobs.Result()

    def _run_test_command(self, host: TaskHost, job: jobs.RunTestCommand) -> dict[str, Any]:
        """Run one command of the connectivity test or the path probes, save its output in the record, and return the task result.

        If the job has an expiry time, the command is given the remaining seconds, after which the resources that it creates must remove
        themselves. A command that could not start is saved as "not_run", with the reason.
        """
        commands = [dataclasses.replace(command, timeout_s=job.timeout_s) for command in loaders.commands() if command.id == job.command]
        params = dict(job.params)
        if job.expires_s:
            params["test_lifetime"] = max(1, int(job.expires_s - time.time()))
        try:
            collected = host.with_options(host_deadline=job.timeout_s + 5).run(commands, params=params)
            if collected.outputs:
                output = collected.outputs[0]
            else:
                output = Output(job.command, state="not_run", reason=collected.reason or "no response")
        except TooLong:  # the script does not fit into a command line
            output = Output(
                job.command,
                state="not_run",
                exit_code=os.EX_UNAVAILABLE,
                reason="the list of hosts is too long for a connection without standard input, such as su",
            )
        self._record.add_evidence(host.name, [output])
        return {"changed": output.state != "not_run" and commands[0].effect == "changes"}

    def _watch_agent(self, host: TaskHost, job: jobs.Round) -> dict[str, Any]:
        """Collect from a host repeatedly until it is clear whether its MidoNet agent is processing packets.

        Every ten seconds, round 2 is repeated and the agent's metrics are refreshed. This also ends when no command finishes, or after
        WATCH_LIMIT_S. A replay runs the round only once.

        Returns:
            The task result of the last repetition.
        """
        if host.options.replay:
            return self._run_round(host, job)
        began_s = self._record.collected_at(host.name)
        next_s = began_s + _AGENT_WATCH_STEP_S
        while True:
            time.sleep(max(0, next_s - time.time()))
            is_last = time.time() >= began_s + WATCH_LIMIT_S
            next_s = time.time() + _AGENT_WATCH_STEP_S
            result = self._run_round(host, job)
            host.add_to_round_1(self._record, host.run(host.commands(METRICS)))
            finished_commands = result["answered"]
            if is_last or not finished_commands or not _needs_watch(Record.open(self._record.path), host.name):
                return result

    def _run_round(self, host: TaskHost, job: jobs.Round) -> dict[str, Any]:
        """Run the commands of one collection round on a host, save their output in the record, and return the task result.

        Round 2 takes the second sample of the counters, so it may first wait for them to advance. The task reports a change only if an
        opt-in tool, such as a packet capture, has run.
        """
        commands = self._choose_commands(host, job)
        if not commands:
            if job.number == 1 and host.options.skip_evidence and not self._record.was_contacted(host.name):
                with contextlib.suppress(RecordError):  # a host without an entry counts as missing too
                    host.save(self._record, job.number, HostOutput("not_reached", ALL_COMMANDS_EXCLUDED))
            return _task_result("complete", "")
        skipped = [command.id for command in commands if command.id in self._run_info.skipped_commands]
        commands = [command for command in commands if command.id not in skipped]
        if job.number == 2 and not host.options.replay:
            time.sleep(sample_pause_s(commands, time.time() - self._record.collected_at(host.name)))
        run = host.run if job.tools else host.run_with_retry
        collected = run(commands, job.number, job.params)
        collected = replace(collected, skipped=(*collected.skipped, *skipped))
        try:
            if job.replaces_earlier:
                self._record.forget_host_output(host.name, keep=topology_readers.SNAPSHOT_COMMANDS)
            host.save(self._record, job.number, collected)
        except RecordError as error:
            return _task_result("failed", one_line(f"its output could not be saved: {error}"), requested=len(commands))
        result = _task_result(collected.state, collected.reason, requested=len(commands), finished=collected.count_finished())
        has_run_tool = bool(job.tools) and collected.count_finished() > 0
        return {**result, "changed": has_run_tool}

    def _watch(self, host: TaskHost, job: jobs.Watch) -> dict[str, Any]:
        """Sample the host's paths, links and sessions for job.seconds, and return the task result.

        The time is split into short remote calls. After each, its output is saved as a separate round and new outages are printed, so an
        interruption loses little data.
        """
        commands = host.commands(WATCH_COMMAND)
        if not commands:
            return _task_result("complete", "")
        commands += _tunnel_watch_commands(job.params)
        host = host.with_options(host_deadline=host.options.host_deadline + _WATCH_CALL_S)
        watch_end = time.monotonic() + job.seconds
        shown: set[str] = set()
        call_count = math.ceil(job.seconds / _WATCH_CALL_S)
        for round_number in range(_FIRST_WATCH_ROUND, _FIRST_WATCH_ROUND + call_count):
            started = time.monotonic()
            seconds = min(_WATCH_CALL_S, math.ceil(watch_end - started))
            if seconds < 1:
                break
            collected = host.run(commands, round_number, {**job.params, "watch_seconds": seconds})
            outputs = collected.outputs or (Output(WATCH_COMMAND, round_number, "not_run", reason=collected.reason or "no response"),)
            try:
                host.save(self._record, round_number, HostOutput(collected.state, collected.reason, outputs))
            except RecordError as error:
                return _task_result("failed", one_line(f"its output could not be saved: {error}"), requested=1)
            self._show_new_outages(host.name, shown)
            if not host.options.replay:  # after a call that failed at once, try again when it would have ended
                time.sleep(max(0, started + seconds - time.monotonic()))
        host_state = self._record.host(host.name)
        return _task_result(host_state.state, host_state.reason, requested=1, finished=int(host_state.state == "complete"))

    def _show_new_outages(self, host: str, shown: set[str]) -> None:
        """Print the host's outages that are not in `shown`, and add them to it."""
        with contextlib.suppress(Exception):  # the diagnosis will meet the same error and report it; the watch must go on
            for outage in outages_so_far(self._record, host):
                if outage not in shown:
                    shown.add(outage)
                    self.note(plain(outage), "watch")

    def _choose_commands(self, host: TaskHost, job: jobs.Round) -> list[Command]:
        """Return the commands to run on a host: the job's opt-in tools if it has any, or else the regular commands of its round."""
        playbook = playbook_named(self._run_info.playbook)
        commands = loaders.commands_of_run(host.options, playbook.changed_commands)
        if job.tools:
            return [command for command in commands if command.id in job.tools and loaders.runs_on(command, host.groups)]
        commands = select(commands, host.groups, job.number, params=job.params)
        if host.options.replay and job.number == 1:  # a replay has no steps for the path probes
            commands += host.commands(path_probes.SEND)
        # The expensive API requests wait until NSDB has been tried. A replay keeps them, because it puts no load on the API, and older
        # records have their output on every API host.
        if not host.options.replay:
            commands = topology_readers.without_api_details(commands)
        return adapt_to_playbook(commands, playbook)


def _replayed_confirmation_round(replay_path: str, number: int) -> str:
    """Return the path of the record from which to replay confirmation round `number`, counted from 1.

    If the replayed record has fewer rounds, its last round is used, and if it has none, the record itself.

    Args:
        replay_path: The path in midonet_replay. In a live run it is empty, and so is the result.
    """
    if not replay_path:
        return replay_path
    round_records = open_for_reading(replay_path).confirmation_rounds()[:number]
    return str(round_records[-1].path) if round_records else replay_path


def _tunnel_watch_commands(params: Mapping[str, Any]) -> list[Command]:
    """Return a list with the command that watches tunnels, or an empty list if no connectivity test gave the host peers to watch."""
    peers_to_watch = params.get("test_watched")
    return [command for command in loaders.commands() if command.id == TUNNEL_COMMAND and peers_to_watch]


def sample_pause_s(commands: Iterable[Command], first_sample_age_s: float) -> float:
    """Return the seconds to wait before running these commands, so that the two datapath samples are far enough apart.

    In a large fleet this is 0, because collecting from the other hosts has already taken long enough.
    """
    command_ids = {command.id for command in commands}
    samples_datapath = "overlay.datapath" in command_ids
    # A trace waits between two samples of its own, which all hosts take at the same time.
    is_trace = _TRACE_COMMAND in command_ids
    if not samples_datapath or is_trace:
        return 0
    return min(_SAMPLE_GAP_S, max(0, _SAMPLE_GAP_S - first_sample_age_s))


def _task_result(state: str, reason: str, requested: int = 0, finished: int = 0) -> dict[str, Any]:
    """Build the task result from a host's collection state and the numbers of requested and finished commands."""
    return {"state": state, "reason": reason, "asked": requested, "answered": finished}


def _list_vms(host: TaskHost, job: jobs.ListVms) -> jobs.Result:
    """List the host's libvirt VMs whose UUID, name or project occurs in the names that the user is looking for.

    Nothing is saved in the record, because most hosts have no such VM. `has_all_vms` is set only if libvirt's list was complete.
    """
    commands = host.commands(LIBVIRT_COMMAND)
    collected = host.run_with_retry(commands)
    outputs = {(output.command_id, output.round): output for output in collected.outputs}
    vms, is_complete = vms_on(host.name, outputs)
    queried = " ".join(job.names)

    def may_match(vm: NovaVm) -> bool:
        return any(word.lower() in queried for word in (vm["id"], vm["name"], vm["project"]) if word)

    matches = list(filter(may_match, vms))
    running = [uuid for uuid in running_vm_ids(outputs) if uuid in queried] if matches else []
    return jobs.Result(vms=matches, running=running, has_all_vms=is_complete and bool(commands) and collected.state in COLLECTED)


def adapt_to_playbook(commands: list[Command], playbook: Playbook) -> list[Command]:
    """Drop the commands that a playbook skips.

    The command that samples a trace's flows is moved to the front, so that all hosts run it at the same time.
    """
    kept = [command for command in commands if not command.id.startswith(playbook.skipped_commands)]
    if playbook.vm_options:  # it is about particular VMs, as locate and trace are
        kept.sort(key=lambda command: command.id != _TRACE_COMMAND)
    return kept


def outages_so_far(record: Record, host: str) -> list[str]:
    """Return a line for each outage that a host has seen so far in a running watch."""
    return watch.outages(host, subsystem_of(record, host, "watch") or ())


def _needs_watch(round_record: Record, host: str) -> bool:
    """Return whether a confirmation round needs more samples to show if the host's agent is processing packets."""
    return needs_watch(Host(facts_of(round_record, host), is_collected_again=True))
