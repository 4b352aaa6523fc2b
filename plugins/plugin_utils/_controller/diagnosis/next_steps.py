# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Suggest what the operator should do next."""

from __future__ import annotations

from collections.abc import Sequence

from ..host_access import access_problem
from ..record.diagnosis import CauseEntry, FunctionStatus, NextStep
from ..texts.plain import natural_order
from .cause_entries import command_after_fix
from .commands import on_hosts, rerun, trace
from .inputs import DiagnosisInput


def _needs_all_checks(causes: Sequence[CauseEntry], inputs: DiagnosisInput) -> bool:
    """Return whether a playbook ran only selected checks, and found no cause or an uncertain one."""
    if not inputs.run.options.checks or inputs.run.playbook.is_role:
        return False
    return not causes or any(cause["certainty"] == "possible" for cause in causes)


def next_steps(
    tool_failed: bool, causes: Sequence[CauseEntry], functions: Sequence[FunctionStatus], unresponsive: set[str], inputs: DiagnosisInput
) -> list[NextStep]:
    """Suggest the operator's next steps, most useful first.

    They are: report an internal error, rerun after a fix, and debug the connection to one unresponsive host. If no cause was found, they
    include testing tunnels that showed no traffic, and tracing a connection.
    """
    steps: list[NextStep] = []
    if tool_failed:
        steps.append({"why": "an internal error occurred", "action": "please report the lines under tool_errors"})
    if _needs_all_checks(causes, inputs):
        steps.append({"why": "to run all checks", "action": rerun(inputs.connection_options, inputs.playbook_options, minutes=0)})
    if causes and not inputs.run.playbook.is_role:
        steps.append({"why": "after each fix", "action": command_after_fix(causes, inputs)})
    excluded = {host.name for host in inputs.hosts if access_problem(host.state, host.reason) == "excluded"}
    for name in natural_order(unresponsive - inputs.hosts_not_awaited - excluded):
        command = on_hosts("uptime", [name], inputs.connection_options)
        if command:
            steps.append({"why": f"to see why {name} does not respond", "action": f"{command} -vvv"})
            break
    has_idle_tunnels = any(function["name"] == "tunnels" and function["state"] == "not_tested" for function in functions)
    if not causes and has_idle_tunnels:
        steps.append(
            {
                "why": "to test the tunnels with real packets",
                "action": f"ansible-playbook midonet.diagnostics.connectivity {inputs.connection_options}",
            }
        )
    if not causes and {"api", "compute"} <= inputs.groups:
        steps.append({"why": "if one VM can't reach another", "action": trace(inputs.connection_options)})
    return steps
