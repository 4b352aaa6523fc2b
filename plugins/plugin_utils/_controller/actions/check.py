# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the counts of one layer's findings. The checks of all layers were evaluated together, because they share the facts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .base import FleetAction
from .current_run import load_outcome


class ActionModule(FleetAction):
    """Runs once for all hosts of the layer."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if line := load_outcome().layers.get(arguments["role"]):
            self.say(line)
        return {}

    def on_error(self, result: dict[str, Any]) -> dict[str, Any]:
        """Leave it to the next task to end the playbook, because this one could only do so with exit code 2."""
        return {"changed": False, "problem": result["msg"]}
