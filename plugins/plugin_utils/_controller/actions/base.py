# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Base classes and loader of the action plugins.

The strategy imports the class of an action in the parent process before it forks its workers, so everything that an action imports is
loaded once and shared by all of them.
"""

from __future__ import annotations

import contextlib
import importlib
from collections.abc import Mapping
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..run import errors
from ..run.gc_tuning import without_garbage_collection
from ..run.outcome import Outcome
from ..texts import t
from ..topology import progress
from . import display as terminal
from . import dry_run
from .bytecode import cached_bytecode
from .current_run import load_outcome, save_outcome
from .requirements import missing_packages

_HERE = __name__.rpartition(".")[0]

display = Display()

terminal.ignore_broken_pipes()


class BaseAction(ActionBase):  # type: ignore[misc]  # Ansible has no types
    """An action that never raises: any error ends the run with exit code 4."""

    _templar: Any  # Ansible's

    TRANSFERS_FILES = False
    _supports_check_mode = True
    _supports_diff = False
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Called by Ansible."""
        if missing_packages():
            return self.on_error(errors.lacks_packages(missing_packages()))
        variables = task_vars or {}
        try:
            if C.DEFAULT_DEBUG:
                raise errors.UserError("ANSIBLE_DEBUG prints host output before secrets are removed: unset it and use -vvv")
            try:
                result: dict[str, Any] = super().run(tmp, task_vars)
            except AnsibleError as error:  # asynchronous use
                raise errors.UserError(str(error)) from error
            result.update(changed=False)
            self.validate(variables)
            with progress.shown_by(self.say):
                result.update(self.act(dict(self._task.args), variables))
            return result
        except errors.UserError as error:
            display.vvv(errors.full_text(error))
            return self.on_error(errors.refused(error))
        except (Exception, SystemExit) as error:
            display.vvv(errors.full_text(error))
            return self.on_crash(error, variables)

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Do the work and return the result of the task."""
        raise NotImplementedError

    def validate(self, task_vars: Mapping[str, Any]) -> None:
        """Raise UserError if the action must not run."""

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Result of the task when our own code failed."""
        return self.on_error(errors.crashed(error))

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Adapt the result of an error, which gives exit code 4, to the task."""
        return result

    def template(self, value: Any) -> Any:
        """Evaluate the expressions in a variable's value."""
        return self._templar.template(value)

    def switch_to_delegate(self, host: str, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """The variables of the host that the task is delegated to. Templates are evaluated with them from now on."""
        delegates = task_vars.get("ansible_delegated_vars") or {}
        if host not in delegates:
            raise errors.UserError(f"host={host} needs delegate_to: {host}")
        variables = {**delegates[host], "inventory_hostname": host}
        self._templar = self._templar.copy_with_new_env(available_variables=variables)
        return variables

    def say(self, text: str) -> None:
        """Print text, regardless of the callback in use."""
        display.display(text)

    def note(self, text: str, label: str = "note") -> None:
        """Print one labelled line."""
        self.say(f"{t(f'word.{label}'):<7} {text}")

    @property
    def loader(self) -> Any:
        """Ansible's file loader."""
        return self._loader


class PlanAction(BaseAction):
    """An action whose errors end the run. A task that runs once for all hosts cannot exit with 4, so it leaves that to the verdict."""

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        outcome = Outcome(is_final=True, error=result)
        with contextlib.suppress(OSError):  # the verdict then finds no final outcome
            save_outcome(outcome)
        return self.end_of_run(outcome)

    def end_of_run(self, outcome: Outcome) -> dict[str, Any]:
        """Return the task's result when there is no further step."""
        if outcome.error and not self._task.run_once:
            return outcome.error
        result = self.with_step(affected_host=outcome.affected_host)
        if outcome.artifacts:  # as set_stats does
            result["ansible_stats"] = {"data": outcome.artifacts, "per_host": False, "aggregate": False}
        return {**result, "is_final": True, "screen": outcome.screen_file, "findings": outcome.guard.get("findings", [])}

    @staticmethod
    def with_step(**step: Any) -> dict[str, Any]:
        """Return a result that sets the fact midonet_step. It has all keys, because Ansible may be set to merge dictionaries."""
        nothing = {"title": "", "hosts": [], "fleet": [], "delegates": [], "strategy": "linear", "affected_host": ""}
        return {"changed": False, "ansible_facts": {"midonet_step": nothing | step}}


class FleetAction(BaseAction):
    """An action in the middle of a run. A crash is logged to the record and reported at the end, and the run continues."""

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        action = str(self._task.action).rpartition(".")[2]
        with contextlib.suppress(errors.UserError):
            if record := load_outcome().record:
                errors.log_internal_error(record, f"{action} for {task_vars.get('inventory_hostname', '?')}", error)
        return {"changed": False, "state": "failed", "msg": errors.crashed(error)["msg"]}


class InfoAction(BaseAction):
    """Behaves like an ordinary module: invalid arguments and crashes fail the task, and only connection errors are unreachable."""

    def validate(self, task_vars: Mapping[str, Any]) -> None:
        if dry_run.is_set(task_vars, self.template):
            raise errors.UserError(dry_run.UNSUPPORTED)

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        return errors.as_failure(result)


def load_action(name: str, base: type[BaseAction] = FleetAction, **attributes: Any) -> type[BaseAction]:
    """The class ActionModule of actions/NAME.py.

    If the import fails, returns a class that raises that error when the task runs, so that the run exits with 4. Ansible itself would
    exit with 2, which means that faults were found.

    base        the base class that handles the import error
    attributes  set on the class
    """
    if missing_packages():
        return type("ActionModule", (BaseAction,), attributes)  # its run() names them
    try:
        with cached_bytecode(), without_garbage_collection():
            action_class: type[BaseAction] = importlib.import_module(f"{_HERE}.{name}").ActionModule
    except (Exception, SystemExit) as error:
        failure = error

        def act(_self: BaseAction, _arguments: dict[str, Any], _task_vars: Mapping[str, Any]) -> dict[str, Any]:
            raise failure

        action_class = type("ActionModule", (base,), {"act": act})
    return type("ActionModule", (action_class,), attributes)
