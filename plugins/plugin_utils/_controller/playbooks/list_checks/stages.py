# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the checks that a run would evaluate."""

from __future__ import annotations

from ...run import selection
from ...run.state import RunState
from . import screen as check_list


def list_checks(run: RunState) -> None:
    """Print a line for each selected check, or all details if there is only one."""
    invocation = run.invocation
    checks = selection.selected_checks(invocation, invocation.criteria)
    if len(checks) == 1:
        run.say(check_list.details(checks[0], invocation.criteria.limits, invocation.width, invocation.is_coloured))
    else:
        run.say(check_list.table(checks, invocation.width, invocation.is_coloured))
    run.outcome.result = {"checks": check_list.entries(checks)}
    run.outcome.fails = False
