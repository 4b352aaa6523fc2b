# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set the exit code of the run.

This is small and separate from the report, because it must work even if everything else failed.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..run import errors
from ..run.outcome import RunOutcome
from ..texts.plain import hosts as list_hosts
from ..texts.plain import plain
from . import early_end
from .base import BaseAction
from .current_run import defer, end_run, load_deferred, load_outcome
from .internals import main_process


class ActionModule(BaseAction):
    """The last task of a run, which fails or succeeds according to the run's outcome."""

    BYPASS_HOST_LOOP = main_process.BeforeEachTask(main_process.restore)

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the task, and note that the run is over, whatever its result."""
        result = super().run(tmp, task_vars)
        end_run()
        return result

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Convert the saved outcome of the run into a task result. An internal error takes precedence over the diagnosis.

        Args:
            arguments: A standalone role passes its name as "role", and then gets a separate verdict for each host. "planned" is false if
                its planning task did not run, and "skipped" is true if tags have skipped its tasks. With "deferred", the
                outcome is that of the run which has deferred its failure.

        Raises:
            UserError: If "planned" is false.
        """
        if arguments.get("deferred"):
            deferred = load_deferred()
            return self._run_verdict(deferred, task_vars) if deferred else {"msg": "no failure was deferred"}
        role = str(arguments.get("role", ""))
        if arguments.get("skipped"):
            return self._role_verdict(role, None, task_vars)
        if not arguments.get("planned", True):
            if refusal := self.refusal_of_strategy():
                return self.on_error(refusal)
            raise errors.UserError("the role did not run on the first host of its play: choose its hosts with `hosts`, and not with `when`")
        outcome = load_outcome()
        if outcome.error:
            return self.on_error(outcome.error)
        logged = errors.logged_internal_errors(outcome.record) if outcome.record else []
        crashes = list(dict.fromkeys([*logged, *outcome.tool_errors]))
        if not outcome.is_final:
            crashes.append("the run has not reached its end")
        if role and crashes:
            return self.on_error(errors.crash_result(crashes[0]))
        if role:
            return self._role_verdict(role, outcome, task_vars)
        has_diagnosis = outcome.fails is not None
        if crashes or not has_diagnosis:
            return self.on_error(_crash_verdict(outcome, crashes, is_logged=bool(logged)))
        return self._run_verdict(outcome, task_vars)

    def _run_verdict(self, outcome: RunOutcome, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the task result for a playbook that has come to its end. Ansible shows the message only of a failed task."""
        result = {"changed": outcome.changed, "verdict": outcome.verdict, "msg": outcome.message or outcome.summary}
        if outcome.summary not in ("", result["msg"]):
            result["summary"] = outcome.summary
        if outcome.fails and not outcome.defers_failure:
            own = outcome.fleet_verdict.get("hosts", {}).get(task_vars["inventory_hostname"])
            return {**result, "failed": True, **({"state": own["state"], "causes": own["causes"]} if own else {})}
        if outcome.fails:
            defer(outcome)
        is_first_host = task_vars["ansible_play_batch"][0] == task_vars["inventory_hostname"]
        if is_first_host and (outcome.verdict or outcome.fails):
            self.say(plain(" ".join(outcome.summary.split())), "green" if outcome.verdict == "healthy" else "yellow")
        return {**result, "failed": False}

    def _role_verdict(self, role: str, outcome: RunOutcome | None, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return a standalone role's task result for the task's host. `outcome` is None if tags have skipped the role."""
        from ..playbooks.roles import guard  # noqa: PLC0415 (imported late, so that a failing import can still be reported)

        policies = guard.read_policies(role, task_vars, self.template, self.own_variables_of(role))
        if not policies:
            return {"msg": f"the role {role} is not set to fail"}
        if outcome is None:
            return {
                "failed": True,
                "msg": (
                    f"The role {role} is set to fail, but tags have skipped its checks. Give it `tags: [always]`; "
                    "include_role also needs `apply: {tags: [always]}`."
                ),
            }
        host = str(task_vars["inventory_hostname"])
        if unchecked := sorted(policies.keys() - outcome.guards.keys()):
            raise errors.UserError(
                f"{host} has {', '.join(unchecked)} in midonet_layers, but the play's first host has not: set one list for the play"
            )
        if self._task.delegate_to not in (None, host):  # the evidence of another machine would be taken for this host's
            return {
                "failed": True,
                "msg": f"The role {role} cannot check a host through delegate_to. Put the host into the play's `hosts` instead.",
            }
        # With run_once, Ansible applies this result to the whole batch.
        hosts = task_vars["ansible_play_batch"] if self._task.run_once else [host]
        if refusal := guard.refusal(outcome.guards, policies, hosts):
            return {"failed": True, "msg": refusal}
        if reason := guard.overridden_refusal(outcome.guards, policies, hosts):
            message = f"{host} passes only because midonet_accept_incomplete is set. Without it: {reason}"
            self.note(message)
            return {"msg": message}
        return {"msg": f"{list_hosts(hosts)} passed the checks of the role {role}"}

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return the task result for an error. A standalone role reports an ordinary failure, so that the user's `rescue` works."""
        result = early_end.conclude(result)
        is_standalone_role = "role" in self._task.args
        return errors.as_failure(result) if is_standalone_role else result


def _crash_verdict(outcome: RunOutcome, crashes: list[str], is_logged: bool) -> dict[str, Any]:
    """Build the task result for a run that had internal errors or produced no diagnosis.

    Args:
        crashes: One line for each internal error.
        is_logged: Whether the record has an error log to refer the user to.
    """
    reason = crashes[0] if crashes else "the diagnosis is missing"
    report = "the report was still written" if outcome.message else "there is no report"
    see_log = f"; see {Path(outcome.record) / errors.ERRORS}" if is_logged else ""
    return errors.crash_result(f"{reason}{errors.and_more(crashes)}; {report}{see_log}")
