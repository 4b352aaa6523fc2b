# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell from a record's findings which hosts cannot be relied on to take over, and which paths between hosts are broken already."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ...analysis.check_config import CheckConfig
from ...analysis.findings import FindingIndex
from ...diagnosis.entries import finding_key
from ...diagnosis.impact import FORWARDING_FUNCTIONS, Impact, blamed_hosts
from ...model import SUSPECTED, Finding

type Paths = Mapping[frozenset[str], bool | None]


class Fitness(Struct, frozen=True):
    """What is wrong with hosts and paths. False means that one is known to forward badly, and None that this is in doubt.

    Attributes:
        reasons: Why each host is listed.
        unseen_gateways: Those that seem to work, but on which no connection was seen to get a reply.
    """

    hosts: Mapping[str, bool | None]
    reasons: Mapping[str, str]
    paths: Paths
    unseen_gateways: set[str]


def fitness_of(impact: Impact, results: FindingIndex, config: CheckConfig, in_maintenance: set[str]) -> Fitness:
    """Assess the hosts and paths. A fault counts even if the diagnosis finds it harmless because another host covers for it."""
    unseen, is_idle = _unseen_gateways(impact, results)
    # If only some are idle, the upstream routers may be refusing their announcements.
    entries: list[tuple[str, bool | None, str]] = [] if is_idle else [(host, None, "only other gateways carry traffic") for host in unseen]
    doubts = list(_doubts(impact, results, config))
    lossy = [doubt for doubt in doubts if doubt.subject.peer and doubt.state != "no_output"]
    entries += _doubtful_hosts(doubts, lossy)
    failures = [failure for failure in impact.failures if FORWARDING_FUNCTIONS.intersection(impact.functions_broken_by(failure))]
    between = [failure for failure in failures if failure.subject.peer]
    paths = {**dict.fromkeys(map(_ends_of, lossy)), **dict.fromkeys(map(_ends_of, between), False)}
    entries += _failing_hosts(impact, failures, between)
    entries += [(host, False, "it is in maintenance") for host in in_maintenance]
    return Fitness({host: state for host, state, _why in entries}, {host: why for host, _state, why in entries}, paths, unseen)


def _doubts(impact: Impact, results: FindingIndex, config: CheckConfig) -> Iterator[Finding]:
    """Yield the findings that leave forwarding in doubt: undecided checks, losses too small to decide, and faults of BGP."""
    covered = set(map(finding_key, results.covered_unknowns(config)))
    for finding in results.findings:
        details = impact.details[finding.check]
        if finding.status in ("unknown", "error") and finding_key(finding) not in covered:
            needed_for = () if finding.subject.peer else details.needed_for  # a large fleet always has pairs without evidence
            if FORWARDING_FUNCTIONS.intersection((*needed_for, *(details.broken_functions if finding.state in SUSPECTED else ()))):
                yield finding
        elif finding.status == "warn" and finding.state == "thin":
            if FORWARDING_FUNCTIONS.intersection(details.broken_functions):
                yield finding
        elif details.impact == "gateway" and (finding.status == "fail" or (finding.status == "warn" and details.redundant)):
            yield finding


def _unseen_gateways(impact: Impact, results: FindingIndex) -> tuple[set[str], bool]:
    """Return the serving gateways on which no connection was seen to get a reply, and whether that is all of them."""
    serving = {host for group in impact.redundancy_groups if group.kind == "gateway" for host in group.serving}
    observing = (check for check, shows in impact.details.having("shows").items() if "outside" in shows)
    unseen = serving.difference(*map(results.hosts_that_passed, observing))
    return unseen, unseen == serving


def _doubtful_hosts(doubts: list[Finding], lossy: list[Finding]) -> Iterator[tuple[str, None, str]]:
    yield from ((doubt.subject.host, None, doubt.reason or doubt.message) for doubt in doubts if not doubt.subject.peer)
    yield from ((host, None, "several of its tunnels may lose packets") for host in to_blame_for_several(lossy))


def _failing_hosts(impact: Impact, failures: list[Finding], between: list[Finding]) -> Iterator[tuple[str, bool, str]]:
    """Yield the hosts that fail as a whole, each with the reason."""
    for host in to_blame_for_several(between):
        yield host, False, "several of its tunnels fail"
    for failure in failures:
        if not failure.subject.peer and impact.vms_named_by(failure) is None:
            yield failure.subject.host, False, failure.message


def to_blame_for_several(between: Sequence[Finding]) -> set[str]:
    """Return the hosts that are to blame for more than one of these paths. Their other paths may just not have been tested."""
    counts = Counter(host for ends in set(map(_ends_of, between)) for host in ends)
    return {host for host in blamed_hosts(finding.subject for finding in between) if counts[host] > 1}


def _ends_of(finding: Finding) -> frozenset[str]:
    return frozenset((finding.subject.host, finding.subject.peer))
