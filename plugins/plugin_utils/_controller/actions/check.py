# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the counts of one layer's findings. The checks of all layers were evaluated together, because they share the facts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .base import FleetAction, display
from .current_run import load_outcome


class ActionModule(FleetAction):
    """The `check` action, which runs once for all hosts of a layer."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """With -v, print the line that counts the findings of the role in arguments["role"], if the run has produced one."""
        line = load_outcome().layers.get(arguments["role"])
        if line and display.verbosity:
            self.say(line)
        return {}

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Return the error message without failing the task.

        This run_once task could only fail with exit code 2, which means that faults were found. The next task ends the playbook instead.
        """
        return {"changed": False, "problem": result["msg"]}
