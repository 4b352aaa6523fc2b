# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Base classes of the action plugins."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Mapping
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..run import errors
from ..run.outcome import RunOutcome
from ..texts import sentence
from ..topology import progress
from . import display as terminal
from . import dry_run
from .current_run import forget_latest, is_lockstep, load_outcome, raise_if_unwritable, save_error
from .internals import context

_LOG_INTERVAL_S = 30.0  # between two progress lines of one activity in a log

display = Display()


class BaseAction(ActionBase):  # type: ignore[misc]  # Ansible has no types
    """An action that never raises: any error ends the run with exit code 4."""

    _templar: Any  # set by ActionBase
    _status = ""  # the text that this task has on the terminal's status line
    _logged_activity = ""
    _logged_at = 0.0

    TRANSFERS_FILES = False
    _supports_check_mode = True
    _supports_diff = False
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the task, and turn any exception into a task result.

        This is Ansible's entry point; subclasses implement act(). An uncaught exception would give exit code 2, which is reserved for
        faults in the cloud.
        """
        variables = task_vars or {}
        try:
            if C.DEFAULT_DEBUG:
                raise errors.UserError("ANSIBLE_DEBUG prints host output before secrets are removed: unset it and use -vvv")
            try:
                result: dict[str, Any] = super().run(tmp, task_vars)
            except AnsibleError as error:  # the task uses `async`, which is not supported
                raise errors.UserError(str(error)) from error
            result.update(changed=False)
            self.validate(variables)
            with progress.shown_by(self.show_progress):
                result.update(self.act(dict(self._task.args), variables))
            return result
        except errors.EarlyEnd as error:
            return self.on_early_end(errors.ended_early(error))
        except errors.NotBegun as error:
            forget_latest(variables, self.template)
            return self.on_error(errors.refused(error))
        except errors.UserError as error:
            display.vvv(errors.full_text(error))
            return self.on_error(errors.refused(error))
        except (Exception, SystemExit) as error:
            display.vvv(errors.full_text(error))
            return self.on_crash(error, variables)
        finally:
            if self._status:
                self.show_status("")

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Perform the action with the task's arguments, and return the task result. Subclasses must implement this."""
        raise NotImplementedError

    def validate(self, task_vars: Mapping[str, Any]) -> None:
        """Raise UserError if the action must not run. This hook is called before act(), and does nothing by default."""

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the task result for an unexpected exception in the collection's own code."""
        return self.on_error(errors.crashed(error))

    def on_early_end(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return the task result for a problem of the controller that ends the whole run, such as a full disk."""
        return self.on_error(result)

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return the task result for an error. Subclasses override this to report errors differently.

        Args:
            result: The default result, with `msg` and `unreachable`, which makes ansible-playbook exit with 4.
        """
        return result

    def refusal_of_strategy(self) -> dict[str, Any] | None:
        """Return the task result that stops a role if the hosts of its play do not wait for each other, and otherwise None."""
        strategy = context.play_strategy(self._task)
        if is_lockstep(strategy):
            return None
        return errors.refused(
            errors.UserError(
                sentence(
                    t"this role cannot run with the strategy {strategy}, because it checks all of its hosts together: "
                    t"set `strategy: linear` on its play"
                )
            )
        )

    def own_variables_of(self, role_name: str) -> set[str]:
        """Return the names in the `vars` with which the playbook uses this role, to which the task must belong."""
        return context.role_variable_names(self._task, role_name)

    def template(self, value: Any) -> Any:
        """Evaluate the Jinja expressions in a variable's value."""
        return self._templar.template(value)

    def switch_to_delegate(self, host: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Return the variables of the task's delegate_to host, and use them for all further templating.

        Raises:
            UserError: The task is not delegated to `host`.
        """
        delegates = task_vars.get("ansible_delegated_vars") or {}
        if host not in delegates:
            raise errors.UserError(f"host={host} needs delegate_to: {host}")
        variables: dict[str, Any] = delegates[host]
        self._templar = self._templar.copy_with_new_env(available_variables=variables)
        return variables

    def say(self, text: str, colour: str | None = None) -> None:
        """Print text, regardless of the callback in use."""
        display.display(text, color=colour)
        if self._status:
            self.show_status(self._status)

    def show_status(self, text: str) -> None:
        """Show text on the terminal's status line until the task ends. A log does not get it."""
        if terminal.has_status_line():
            self._status = text
            display.display(terminal.status_line(text), screen_only=True, newline=False)

    def show_progress(self, text: str) -> None:
        """Show progress on the status line, or else print it. A log rarely gets a line in which only the numbers have changed."""
        if terminal.has_status_line():
            self.show_status(text)
            return
        activity = re.sub(r"[\d,]+", "", text)
        now = time.monotonic()
        if activity != self._logged_activity or now - self._logged_at >= _LOG_INTERVAL_S:
            self._logged_activity = activity
            self._logged_at = now
            self.say(text)

    def note(self, text: str, label: str = "note") -> None:
        """Print a line with a label in front."""
        self.say(f"{label:<7} {text}")

    @property
    def loader(self) -> Any:
        """Ansible's file loader."""
        return self._loader


class PlanAction(BaseAction):
    """An action whose errors end the run.

    A run_once task cannot make Ansible exit with 4, so errors are also saved for the verdict task to report.
    """

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Save the error as the run's final outcome, and return the task result that ends the run."""
        save_error(result)
        outcome = RunOutcome(is_final=True, error=result)
        with contextlib.suppress(errors.UserError):  # the error could not be saved
            outcome.error = load_outcome().error or result  # an earlier error is the cause of this one
        return self.end_of_run(outcome)

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """End the run with an internal error, unless a full temporary disk explains the exception."""
        try:
            raise_if_unwritable()
        except errors.EarlyEnd as full_disk:
            return self.on_early_end(errors.ended_early(full_disk))
        return super().on_crash(error, task_vars)

    def end_of_run(self, outcome: RunOutcome) -> dict[str, Any]:
        """Return the task result for a run that has no further step.

        The result sets midonet_step to a step without hosts, so that the remaining plays do nothing. If the run ended in an error, that is
        returned instead, except in a run_once task: such a task cannot cause exit code 4, so the verdict task reports the error.

        "screen" is the path of the text report.
        """
        if outcome.error and not self._task.run_once:
            return outcome.error
        result = self.result_with_step()
        if outcome.artifacts:  # as set_stats does
            result["ansible_stats"] = {"data": outcome.artifacts, "per_host": False, "aggregate": False}
        return {**result, "is_final": True, "screen": outcome.screen_file}

    @staticmethod
    def result_with_step(**step: Any) -> dict[str, Any]:
        """Return a task result that sets the fact midonet_step, from which the next plays take their names, hosts and strategy.

        Omitted keys get defaults. Otherwise, with hash_behaviour=merge, they would keep their values from the previous step.
        """
        defaults = {"title": "", "hosts": [], "fleet": [], "has_own_jobs": False, "delegates": [], "strategy": "linear", "layers": {}}
        return {"changed": False, "ansible_facts": {"midonet_step": defaults | step}}


class FleetAction(BaseAction):
    """An action in the middle of a run. A crash is logged to the record and reported at the end, and the run continues."""

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Log the exception to the run's record, if it has one, and return a result that lets the playbook continue."""
        action_name = str(self._task.action).rpartition(".")[2]
        with contextlib.suppress(errors.UserError):  # no run has been started
            if record := load_outcome().record:
                errors.log_internal_error(record, f"{action_name} for {task_vars.get('inventory_hostname', '?')}", error)
        return {"changed": False, "state": "failed", "msg": errors.crashed(error)["msg"]}

    def on_early_end(self, result: dict[str, Any]) -> dict[str, Any]:
        """Save the error for the next `plan` task, which ends the run."""
        save_error(result)
        return {"changed": False, "state": "failed", "msg": result["msg"]}


class InfoAction(BaseAction):
    """An action that behaves like an ordinary module.

    Invalid arguments and crashes fail the task. Only connection errors mark the host as unreachable.
    """

    def validate(self, task_vars: Mapping[str, Any]) -> None:
        """Raise UserError if midonet_dry_run is set, because the info modules do not support it."""
        if dry_run.is_set(task_vars, self.template):
            raise errors.UserError(dry_run.UNSUPPORTED)

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Report the error as an ordinary failed task."""
        return errors.as_failure(result)

    def say(self, text: str, colour: str | None = None) -> None:
        """Print text on standard error, because a script may parse what the callback prints."""
        display.display(text, color=colour, stderr=True)


def failing_action(name: str, import_error: BaseException) -> type[BaseAction]:
    """Return a class that stands in for actions/<name>.py, and reports its failed import as that action reports a crash."""

    def act(_self: BaseAction, _arguments: dict[str, Any], _task_vars: Mapping[str, Any]) -> dict[str, Any]:
        raise import_error

    base = {"plan": PlanAction, "collect": FleetAction, "verdict": BaseAction}.get(name, InfoAction)
    return type("ActionModule", (base,), {"act": act})
