# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variables that a finished run sets on the hosts of its play (docs/reference/outputs.md#variables)."""

from __future__ import annotations

from typing import Any

from ansible.template import trust_as_template

from ..run.outcome import RunOutcome
from ..run.variables import verdict_of_error

# One task gives all hosts the same values. Each host evaluates this for itself, which saves a task, and so a fork, for each.
_OWN_VERDICT = (
    "{{ midonet_verdict.hosts[inventory_hostname] | default({'state': 'not_checked', 'causes': [], "
    "'reason': midonet_verdict.summary if midonet_verdict.outcome == 'error' else 'the run did not include it'}) }}"
)


def variables_of(outcome: RunOutcome) -> dict[str, Any]:
    """Return the variables of a run that has ended; none if it gives no diagnosis, as with a trace."""
    problems = [outcome.error["msg"]] if outcome.error else outcome.tool_errors
    verdict = verdict_of_error(problems[0], outcome.record) if problems else outcome.fleet_verdict
    if not verdict:
        return {}
    findings = {f"{role}_findings": outcome.guards.get(role, {}).get("findings", []) for role in outcome.guarded_layers}
    return {"midonet_verdict": verdict, "midonet_host_verdict": trust_as_template(_OWN_VERDICT), **findings}
