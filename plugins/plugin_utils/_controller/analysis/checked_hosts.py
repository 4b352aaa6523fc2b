# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts a layer has really checked. A host without a finding may be sound, or may never have been looked at."""

from __future__ import annotations

from ..model import EVALUATED, Status
from . import layers
from .analysis import Analysis
from .check_results import statuses_by_host


def checked_hosts(analysis: Analysis, role: str) -> set[str]:
    """Return the hosts of a role's groups that responded, and for which one of its checks has a result."""
    statuses = statuses_by_host(analysis.facts, analysis.config, role)
    has_selection = bool(analysis.record.run.options.checks)
    return {
        host.name
        for host in analysis.facts.hosts
        if host.name in analysis.facts.overview.responsive
        and any(map(host.is_in, layers.ROLES[role]))
        and _is_checked(statuses[host.name], statuses[""], has_selection)
    }


def _is_checked(of_host: set[Status], of_fleet: set[Status], has_selection: bool) -> bool:
    """Return whether a host counts as checked, given the statuses of its own subjects and of the fleet's.

    A host without subjects relies on the checks of the fleet, such as the quorum. If those have none either, there is nothing to check, as
    on a compute host without VMs. That does not count if midonet_checks has left out the other checks.
    """
    for statuses in (of_host, of_fleet):
        if statuses.intersection(EVALUATED):
            return True
        if statuses - {"skipped"}:
            return False
    return not has_selection
