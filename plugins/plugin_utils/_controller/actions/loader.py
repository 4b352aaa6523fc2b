# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load the class of an action plugin, or one that says why that is impossible. Like requirements.py, this file runs on Python 3.9.

The strategy imports the class of an action in the parent process before it forks its workers, so everything that an action imports is
loaded once and shared by all of them.
"""

from __future__ import annotations

import importlib
from typing import Any

from ansible.plugins.action import ActionBase

from .internals.bytecode import cached_bytecode
from .requirements import missing_requirements, refusal

_PACKAGE = __name__.rpartition(".")[0]


class RefusingAction(ActionBase):  # type: ignore[misc]  # Ansible has no types
    """An action that says what the controller lacks."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Refuse the task."""
        return refusal()


def load_action(name: str, **attributes: Any) -> type:
    """Import actions/<name>.py, and return its ActionModule class for a plugin in plugins/action.

    If the import fails, the returned class raises that error when the task runs, so that the run exits with 4. Ansible itself would exit
    with 2, which means that faults were found.

    Args:
        attributes: Class attributes to set on the returned class.
    """
    if missing_requirements():
        return type("ActionModule", (RefusingAction,), {})
    with cached_bytecode():
        from ..analysis.gc_tuning import without_garbage_collection  # noqa: PLC0415 (needs the requirements)
        from .base import failing_action  # noqa: PLC0415

        try:
            with without_garbage_collection():
                action_class = importlib.import_module(f"{_PACKAGE}.{name}").ActionModule
        except (Exception, SystemExit) as error:
            action_class = failing_action(name, error)
    return type("ActionModule", (action_class,), attributes)
