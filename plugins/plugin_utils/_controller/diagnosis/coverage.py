# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count the hosts and checks that a run has covered, and group what it could not check."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence

from ..model import EVALUATED, Finding
from ..record.diagnosis import CheckCoverage, HostCoverage, IncompleteHost, UnknownGroup
from ..texts.plain import natural, natural_order
from .finding_index import FindingIndex, checks_with
from .inputs import HostSummary


def host_coverage(hosts: Sequence[HostSummary], index: FindingIndex) -> HostCoverage:
    """Count the hosts by collection status, and list those whose output is incomplete."""
    states = Counter(host.state for host in hosts)
    incomplete = [host for host in hosts if host.state != "complete"]
    incomplete.sort(key=lambda host: natural(host.name))
    return {
        "total": len(hosts),
        "complete": states["complete"],
        "partial": states["partial"],
        "not_reached": states["not_reached"],
        "failed": states["failed"],
        "incomplete": [_incomplete_host(host, index) for host in incomplete],
    }


def _incomplete_host(host: HostSummary, index: FindingIndex) -> IncompleteHost:
    """Describe a host with incomplete output, including which peers can reach it if it did not respond to us."""
    return {
        "host": host.name,
        "groups": sorted(host.groups),
        "state": host.state,
        "reason": host.reason,
        "missing": sorted(host.missing),
        "reached_by": [] if host.responded else natural_order(index.reached_by.get(host.name, ())),
        "not_reached_by": [] if host.responded else natural_order(index.not_reached_by.get(host.name, ())),
    }


def check_coverage(assertions: Mapping[str, str], index: FindingIndex) -> CheckCoverage:
    """Count the checks that were evaluated, partly evaluated, not evaluated and not applicable.

    Args:
        assertions: The assertion of each check in the run, by check ID. It includes checks that produced no finding.
    """
    checks = {*assertions, *index.by_check}
    evaluated = checks_with(EVALUATED, index)
    unknown = checks_with(["unknown"], index)
    crashed = checks_with(["error"], index)
    return {
        "total": len(checks),
        "checked": len(evaluated),
        "partly_checked": len(evaluated & unknown),
        "not_checked": len(unknown - evaluated),
        "not_applicable": len(checks - evaluated - unknown - crashed),
    }


def unknown_groups(findings: Sequence[Finding], unresponsive: set[str]) -> list[UnknownGroup]:
    """Group unknown findings, merging the hosts on which the same checks could not be evaluated for the same reason.

    A group is marked "unresponsive" if all its hosts are `unresponsive`. Findings about the whole fleet have the host "".
    """
    checks_by_reason_and_host: dict[tuple[str, str], list[str]] = defaultdict(list)
    missing_fields: dict[tuple[str, str], set[str]] = defaultdict(set)  # by reason and check
    for finding in findings:
        missing_fields[finding.reason, finding.check].update(name for name, value in finding.values.items() if value is None)
        checks_by_reason_and_host[finding.reason, finding.subject.host].append(finding.check)
    groups: dict[tuple[str, frozenset[str]], set[str]] = defaultdict(set)
    for (reason, host), checks in checks_by_reason_and_host.items():
        groups[reason, frozenset(checks)].add(host)
    entries: list[UnknownGroup] = [
        {
            "reason": reason,
            "checks": sorted(checks),
            "hosts": natural_order(hosts - {""}),
            "count": sum(len(checks_by_reason_and_host[reason, host]) for host in hosts),
            "unresponsive": hosts <= unresponsive,
            "missing_fields": {check: sorted(missing_fields[reason, check]) for check in sorted(checks) if missing_fields[reason, check]},
        }
        for (reason, checks), hosts in groups.items()
    ]
    # The screen shows only a few groups, so cloud-wide ones (such as the comparison with Neutron) come first.
    return sorted(
        entries, key=lambda entry: (entry["unresponsive"], bool(entry["hosts"]), -entry["count"], entry["reason"], entry["checks"])
    )
