# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A slice is asked later than the servers, so its hosts may differ from the topology only because the cloud has changed.

Such hosts are asked again, together with the servers and a new reading. All other hosts are then older than that reading: a comparison
fails on them only if it did with the first reading too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TypedDict

from ....module_utils._host.facts._agent_presence import AGENT_GROUPS
from ..checks import Check
from ..model import SERVERS, Finding, Quiet
from ..record.record import Record
from ..record.untrusted import as_dict, as_list, as_text
from ..texts import t

_PROBLEMS = ("fail", "warn")
# Without a limit, a broken rack would have one controller ask the whole fleet.
_MOST_PAIRED_HOSTS = 50


class SecondReading(TypedDict):
    """The entry "second_reading" of a manifest."""

    hosts: list[str]  # those that are asked again
    problems: list[str]  # the comparisons that failed or warned with the first reading
    undecided: list[str]  # the checks that could not be carried out with it
    uncompared: list[str]  # the ends of tunnels whose packets were not seen arriving, if they are too many to ask again


def plan(record: Record, checks: Sequence[Check], findings: Iterable[Finding]) -> SecondReading | None:
    """What to ask again, given the findings with the first reading; None if nothing needs to be confirmed."""
    servers = _members(record, SERVERS)
    agents = _members(record, AGENT_GROUPS)
    comparing = _comparing(checks)
    comparisons = [finding for finding in findings if finding.check in comparing]
    problems = [finding for finding in comparisons if finding.status in _PROBLEMS]
    asked = _hosts_to_ask(servers, agents, comparisons).intersection(record.hosts())
    tunnel_witnesses = {check.id for check in checks if "tunnels" in check.definition.get("shows", ())}
    deliveries = (finding for finding in comparisons if finding.check in tunnel_witnesses)
    uncompared = _ends_of_pairs(agents, deliveries, ("unknown",)) - asked
    if not asked and not uncompared:
        return None
    return SecondReading(
        hosts=sorted(asked),
        uncompared=sorted(uncompared),
        problems=sorted(map(_key, problems)),
        undecided=sorted({finding.check for finding in comparisons if finding.status == "unknown"}),
    )


def without_later_changes(record: Record, checks: Sequence[Check], outcomes: Iterable[Finding | Quiet]) -> Iterator[Finding | Quiet]:
    """The outcomes, with "not compared" for each problem that only a reading later than the host's answer shows."""
    reading = as_dict(record.manifest.get("second_reading"))
    if not reading:
        yield from outcomes
        return
    rechecked = _texts(as_dict(record.manifest.get("recheck")).get("hosts"))
    older_hosts = set(record.hosts()) - _texts(reading.get("hosts")) - rechecked
    earlier_problems = _texts(reading.get("problems"))
    undecided = _texts(reading.get("undecided"))
    comparing = _comparing(checks)

    def is_later_change(finding: Finding) -> bool:
        is_failed_comparison = finding.status in _PROBLEMS and finding.check in comparing
        return is_failed_comparison and finding.subject.host in older_hosts and _key(finding) not in earlier_problems

    for outcome in outcomes:
        if isinstance(outcome, Finding) and is_later_change(outcome):
            yield _not_compared(outcome, had_agreed=outcome.check not in undecided)
        else:
            yield outcome


def _not_compared(finding: Finding, had_agreed: bool) -> Finding:
    reason = t("gap.later_reading", host=finding.subject.host)
    return replace(finding, status="info" if had_agreed else "unknown", message=reason, reason=reason, remedy="")


def _comparing(checks: Iterable[Check]) -> set[str]:
    """The checks that read more than one host's own answer."""
    return {check.id for check in checks if check.of_fleet or check.lists}


def _members(record: Record, groups: Collection[str]) -> set[str]:
    return {host for host in record.hosts() if set(groups).intersection(record.planned_groups(host))}


def _hosts_to_ask(servers: set[str], agents: set[str], comparisons: Sequence[Finding]) -> set[str]:
    problems = (finding for finding in comparisons if finding.status in _PROBLEMS and not finding.waiver)
    doubtful = [finding for finding in problems if finding.subject.host not in servers]
    # A failure may be older than a repair at the other end, and only counters of one moment tell a silent tunnel from a dead one.
    paired = _ends_of_pairs(agents, comparisons, (*_PROBLEMS, "unknown"))
    if len(paired) > _MOST_PAIRED_HOSTS:  # all or none: asking only one end again would hide what its counters have shown
        paired = set()
    if not doubtful and not paired:
        return set()
    return servers | paired | _hosts_that_differ(servers, doubtful)


def _ends_of_pairs(agents: set[str], findings: Iterable[Finding], statuses: Collection[str]) -> set[str]:
    subjects = (finding.subject for finding in findings if finding.status in statuses and not finding.waiver)
    pairs = ({subject.host, subject.peer} for subject in subjects if subject.kind == "pair")
    return {host for pair in pairs if pair <= agents for host in pair}


def _hosts_that_differ(servers: Collection[str], problems: Sequence[Finding]) -> set[str]:
    """With the far ends of their failing tunnels, because a loss shows only in counters of the same moment."""
    differing = {finding.subject.host for finding in problems if _differs_from(servers, finding)}
    pairs = ({finding.subject.host, finding.subject.peer} for finding in problems if finding.subject.peer)
    return differing.union(*(pair for pair in pairs if pair & differing))


def _differs_from(servers: Collection[str], finding: Finding) -> bool:
    return finding.subject.kind != "pair" and any(evidence.host in servers for evidence in finding.evidence)


def _key(finding: Finding) -> str:
    return " ".join((finding.check, *finding.subject))


def _texts(value: object) -> set[str]:
    return set(map(as_text, as_list(value)))
