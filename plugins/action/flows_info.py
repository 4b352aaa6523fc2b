# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the module flows_info, and apply `query` to its result. Documented in plugins/modules/flows_info.py."""

from __future__ import annotations

import re
from typing import Any

from ansible.plugins.action.normal import ActionModule as OrdinaryModule

from ..plugin_utils._controller.actions.requirements import missing_requirements, refusal

if not missing_requirements():
    from ..plugin_utils._controller.actions import dry_run
    from ..plugin_utils._controller.actions.query import Query, documented_schema
    from ..plugin_utils._controller.run.errors import UserError

# The error of a shell, sudo or busybox for a program that is missing or not executable.
_NO_PROGRAM = re.compile(
    r"(?:^|[\s'\"])(/?[^\s:'\"]*python[^\s:'\"]*)['\"]?: (?:No such file|not found|command not found|Permission denied)", re.MULTILINE
)
_NOT_STARTED = (126, 127)  # a shell's exit codes for a program that is not executable or is missing


class ActionModule(OrdinaryModule):  # type: ignore[misc]  # Ansible has no types
    """The controller side of flows_info, a module that needs Python on the host."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module on the host, and return its result or the value of the JMESPath expression in `query`.

        The task fails in a dry run, if the query is invalid, or if the controller lacks a required package. If the host has no usable
        Python, Ansible's error is replaced with advice on how to read the flows without it.
        """
        if missing_requirements():
            return refusal()
        arguments = dict(self._task.args)
        expression = arguments.pop("query", None)
        try:
            if dry_run.is_set(task_vars or {}, self._templar.template):
                raise UserError(dry_run.UNSUPPORTED)
            query = Query(str(expression), documented_schema("flows_info")) if expression else None
            self._task.args = arguments
            result: dict[str, Any] = super().run(tmp, task_vars)
            if query and not result.get("failed") and not result.get("unreachable"):
                return {"changed": False, **query.result(result)}
        except UserError as error:
            return {"failed": True, "changed": False, "msg": str(error)}
        program = missing_python(result)
        if program:
            result.pop("exception", None)
            result["msg"] = (
                f"flows_info needs Python on the host, and {program} cannot be run there. Instead, save the flows"
                " (ansible HOST -b -m ansible.builtin.raw -a 'mm-dpctl datapath --dump midonet' > flows.txt) and read them on a host with"
                " Python (flows_info with path=flows.txt); datapath_info works without Python."
            )
        return result


def missing_python(result: dict[str, Any]) -> str:
    """Return the Python interpreter that the host could not start, according to a module's result.

    Returns:
        The interpreter's path or name, or "its interpreter" if only the exit code shows the problem. Empty if the module succeeded or
        failed for another reason.
    """
    if not result.get("failed") or "module_stdout" not in result:
        return ""
    output = f"{result.get('module_stderr') or ''}\n{result['module_stdout'] or ''}"
    match = _NO_PROGRAM.search(output)
    if match:
        return match[1]
    return "its interpreter" if result.get("rc") in _NOT_STARTED else ""
