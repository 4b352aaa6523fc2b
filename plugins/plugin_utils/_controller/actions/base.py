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

from ..texts import t
from ..topology import progress
from . import display as terminal
from . import dry_run, errors
from .bytecode import cached_bytecode
from .current_run import current_run
from .requirements import missing_packages

_HERE = __name__.rpartition(".")[0]
_RECORD_MODULE = f"{_HERE.rpartition('.')[0]}.record.record"

display = Display()

terminal.ignore_broken_pipes()


class BaseAction(ActionBase):  # type: ignore[misc]  # Ansible has no types
    """An action that never raises: any error ends the run with exit code 4."""

    _templar: Any  # Ansible's

    TRANSFERS_FILES = False
    _supports_check_mode = True
    _supports_diff = False
    _supports_async = False

    is_skipped_in_dry_run = False  # otherwise the action refuses midonet_dry_run

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Called by Ansible."""
        if missing_packages():
            return self._ending(errors.lacks_packages(missing_packages()))
        variables = task_vars or {}
        try:
            if C.DEFAULT_DEBUG:
                raise errors.UserError("ANSIBLE_DEBUG prints host output before secrets are removed: unset it and use -vvv")
            try:
                result: dict[str, Any] = super().run(tmp, task_vars)
            except AnsibleError as error:  # asynchronous use
                raise errors.UserError(str(error)) from error
            result.update(changed=False)
            is_dry_run = current_run().playbook.is_dry_run or dry_run.is_set(variables, self.template)
            act = self.act_in_dry_run if is_dry_run else self.act
            with progress.shown_by(self.say):
                result.update(act(dict(self._task.args), variables))
            return result
        except errors.UserError as error:
            display.vvv(errors.full_text(error))
            return self._ending(errors.refused(error))
        except (Exception, SystemExit) as error:
            display.vvv(errors.full_text(error))
            return self.on_crash(error, variables)

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Do the work and return the result of the task."""
        raise NotImplementedError

    def act_in_dry_run(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Skip the tasks that follow once a dry run has written its scripts, and refuse all others."""
        if self.is_skipped_in_dry_run and current_run().playbook.is_dry_run and not self.is_in_users_playbook():
            return {"msg": "skipped in a dry run"}
        raise errors.UserError(dry_run.UNSUPPORTED)

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Result of the task when our own code failed."""
        return self._ending(errors.crashed(error))

    def is_in_users_playbook(self) -> bool:
        """Whether the task is an ordinary module, or belongs to a role that is used alone."""
        return False

    def _ending(self, result: dict[str, Any]) -> dict[str, Any]:
        """Adapt an error's result to the task. In a user's playbook it fails normally, so that `rescue` works; ours exit with 4."""
        if self.is_in_users_playbook():
            return errors.as_failure(result)
        # A task that runs once for all hosts cannot end with 4: it passes its problem to the next task, which can.
        if self._task.run_once or self.BYPASS_HOST_LOOP:
            return {"changed": False, "record": "", "problem": result["msg"]}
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


class FleetAction(BaseAction):
    """An action in a fleet run. A crash is logged to the record and reported at the end, and the run continues."""

    def record_path(self) -> str:
        """The record that the task works on; empty if there is none."""
        return str(self._task.args.get("record") or "")

    def on_crash(self, error: BaseException, task_vars: Mapping[str, Any]) -> dict[str, Any]:
        record = self.record_path()
        if not record:
            return super().on_crash(error, task_vars)
        action = str(self._task.action).rpartition(".")[2]
        errors.log_internal_error(record, f"{action} for {task_vars.get('inventory_hostname', '?')}", error)
        reason = f"{errors.NAME} hit an internal error: {errors.reason_of(error)}"
        self.note_crash(record, reason, task_vars)
        return {"changed": False, "state": "failed", "reason": reason}

    def note_crash(self, record: str, reason: str, task_vars: Mapping[str, Any]) -> None:
        """Hook to record more details after a crash. Must not raise."""


class HostAction(FleetAction):
    """A fleet action for one host. A crash is recorded as the reason for its missing answer."""

    def record_path(self) -> str:
        return super().record_path() if "record" in self._task.args else current_run().record

    def note_crash(self, record: str, reason: str, task_vars: Mapping[str, Any]) -> None:
        if self._task.args.get("look"):  # the host's first answer holds
            return
        with contextlib.suppress(Exception):
            record_module = importlib.import_module(_RECORD_MODULE)
            host = self._task.args.get("host") or task_vars["inventory_hostname"]
            round_number = int(self._task.args.get("round") or 1)
            record_module.Record.for_writing(record).write_answer(host, (), round_number, "failed", reason, ())


class InfoAction(BaseAction):
    """Behaves like an ordinary module: invalid arguments and crashes fail the task, and only connection errors are unreachable."""

    def is_in_users_playbook(self) -> bool:
        return True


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
        with cached_bytecode():
            action_class: type[BaseAction] = importlib.import_module(f"{_HERE}.{name}").ActionModule
    except (Exception, SystemExit) as error:
        failure = error

        def act(_self: BaseAction, _arguments: dict[str, Any], _task_vars: Mapping[str, Any]) -> dict[str, Any]:
            raise failure

        action_class = type("ActionModule", (base,), {"act": act})
    return type("ActionModule", (action_class,), attributes)
