# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Begin a run, or get its next step from the planner, and tell the next play which hosts it has."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping
from typing import Any

from ansible import constants
from msgspec.structs import asdict, replace

from ..record.playbooks import playbook_named
from ..record.untrusted import as_dict
from ..run.delivery import unfinished
from ..run.errors import EarlyEnd, as_failure, one_line
from ..run.jobs import Result, Step
from ..run.outcome import RunOutcome
from . import assignments, early_end, interruption, planner
from .assignments import Assignment, PlannerReply
from .base import PlanAction
from .current_run import begin_run, load_outcome, save_outcome
from .display import guard_output, guarded_output
from .host_patterns import is_plain, pattern_of
from .host_variables import variables_of
from .internals import context, delegation, main_process
from .settings import directory_of_latest, read_invocation


def _prepare_main_process() -> None:
    """Install what a run needs in Ansible's main process. The action `verdict` restores it."""
    if context.runs_our_playbook():
        guard_output()  # for good, because the recap must not change the exit code either
    main_process.install(guarded_output, interruption.handlers, delegation.own_variables_for_delegates)


class ActionModule(PlanAction):
    """The `plan` action, which sets the fact midonet_step for playbooks/_steps.yml."""

    BYPASS_HOST_LOOP = main_process.BeforeEachTask(_prepare_main_process)

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Send the last step's results to the planner process, and return a task result that sets up the next step or ends the run.

        If the argument `playbook` is set, a new run of that playbook and its planner are started first.
        """
        if self._task.run_once and (refusal := self.refusal_of_strategy()):
            return as_failure(refusal)  # such a strategy ignores run_once, so each host fails here
        if arguments.get("playbook"):
            self._begin(arguments, task_vars)
        if not load_outcome().is_final:
            self.show_status("analysing")
            finished = assignments.take_all()
            results = {assignment.host: assignment.result or _ansible_error(assignment, task_vars) for assignment in finished}
            reply = planner.next_step(results, self.say)
            if reply.step:
                return self._assign(reply.step, reply, task_vars)
        return self.end_of_run(load_outcome())

    def end_of_run(self, outcome: RunOutcome) -> dict[str, Any]:
        """Set the variables of a run that has no further step, and return the task result. An error ends the playbook here."""
        self.register_host_variables(variables_of(outcome))
        result = super().end_of_run(outcome)
        return early_end.conclude(result) if result.get("unreachable") else result

    def _begin(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> None:
        """Start a new run and its planner. Raises UserError if its options are invalid."""
        outcome = RunOutcome(
            latest_in=directory_of_latest(playbook_named(str(arguments["playbook"])), task_vars, self.template),
            planning_host=task_vars["inventory_hostname"],
        )
        try:
            begin_run(outcome)
        except EarlyEnd as error:  # no later task will know of this run
            unfinished.mark_failed(outcome, str(error))
            raise
        invocation = read_invocation(self, arguments, task_vars)
        outcome.guarded_layers = invocation.criteria.roles if invocation.playbook.is_role else []
        # Nothing can follow a playbook of ours that was named on the command line.
        outcome.defers_failure = invocation.options.defer_failure and not context.runs_our_playbook()
        save_outcome(outcome)
        planner.start(invocation, ansible_pid=os.getppid())

    def _assign(self, step: Step, reply: PlannerReply, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Write a file for each of a step's jobs, and return the task result that configures the next play.

        Hosts that can be members of that play run their jobs in parallel. All other jobs, and those in `step.then`, run afterwards through
        delegate_to. The result's `counter` configures the progress counter.
        """
        is_role = playbook_named(reply.run.playbook).is_role
        batch = set(task_vars["ansible_play_batch"])

        def is_in_play(host: str) -> bool:
            """Return whether a host can be in the play: a role is limited to its batch, and a playbook to pattern-safe names."""
            return host in batch if is_role else is_plain(host)

        parallel = list(filter(is_in_play, step.jobs))
        delegated = [(host, job) for host, job in step.jobs.items() if not is_in_play(host)] + step.then
        for host in parallel:
            Assignment(reply.run, step.confirmation, host, step.jobs[host]).save()
        for position, (host, job) in enumerate(delegated):
            Assignment(reply.run, step.confirmation, host, job, position).save()
        if not parallel and not delegated:
            return self.result_with_step(layers=load_outcome().layers)

        # This task's host is in every play, so that the next step is planned even if no other host can run a task.
        # Any extra host that its pattern matches has no job, and skips the task.
        planning_host = pattern_of(task_vars["inventory_hostname"])
        strategy = constants.DEFAULT_STRATEGY
        result = self.result_with_step(
            title=step.title,
            hosts=[planning_host, *parallel],
            fleet=[planning_host, *filter(is_plain, reply.fleet)],
            has_own_jobs=bool(parallel),
            delegates=[host for host, _job in delegated],
            strategy=strategy if strategy.endswith("linear") else "linear",  # Mitogen has a linear strategy of its own
        )
        if step.counter:
            counter = replace(step.counter, hosts=list(filter(is_in_play, step.counter.hosts)))
            run = reply.run
            result["counter"] = {**asdict(counter), "deadline_s": reply.deadline_s, "playbook": run.playbook, "record": run.record}
        return result


def _ansible_error(assignment: Assignment, task_vars: Mapping[str, Any]) -> Result:
    """Build an error result for a job that saved no result, using the message that Ansible registered for its task."""
    registered = {}
    with contextlib.suppress(Exception):  # the host's variables are invalid, or the task has not run
        if assignment.position is None:  # the host ran the job as a member of the play
            registered = as_dict(context.raw_variables(task_vars, assignment.host).get("_common_collected"))
        else:
            # Delegated jobs run in a loop. If it has no result for this job, the message of the whole task is used.
            registered = as_dict(task_vars["_common_delegated"])
            registered = as_dict(registered["results"][assignment.position])
    return Result(error=one_line(registered.get("msg") or "a condition skipped its task, or the host had failed earlier in the playbook"))
