# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Attach log messages that are not causes themselves to the causes that affect the hosts that logged them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from itertools import chain

from msgspec.structs import replace

from ..grouping import group_by
from ..model import Cause, Finding, Message
from .edges import Edge
from .finding_index import FindingIndex
from .graph import Graph, finding_sort_key

_MOST_URGENT_FIRST = ("fail", "warn", "info")


def by_message(findings: Iterable[Finding]) -> list[Message]:
    """Group findings from logs into one tuple per log message, the most severe first. Only fail, warn and info findings are kept."""
    shown = (finding for finding in findings if finding.status in _MOST_URGENT_FIRST)
    grouped = group_by(sorted(shown, key=_severity_sort_key), lambda finding: (finding.check, finding.subject.name))
    return list(map(tuple, grouped.values()))


def with_quotes(causes: Sequence[Cause], messages: Iterable[Message], edges: Iterable[Edge], index: FindingIndex) -> tuple[Cause, ...]:
    """Return copies of the causes, with the log messages of their failing hosts in `quotes`.

    A message is left out if a healthy host logs it too. Otherwise it goes to the cause that explains it, or else to the first cause that
    blames its host, or else to the first cause with a failed symptom on its host.

    Args:
        causes: The causes, the most urgent first.
        messages: The findings from logs, grouped by by_message().
        edges: The edges of the cause graph.
    """
    cause_position_by_blamed_host = _first_position_by_host([cause.findings if cause.fails else () for cause in causes], index)
    cause_position_by_host = _first_position_by_host(map(_failed_symptoms, causes), index) | cause_position_by_blamed_host
    blamed_hosts = set(cause_position_by_blamed_host)
    only_on_failing_hosts = chain.from_iterable(_unique_to(cause_position_by_host, message) for message in messages)
    # Old errors (status info) are quoted only from blamed hosts, not from those that suffer from a fault elsewhere.
    unassigned = {
        id(finding): finding for finding in only_on_failing_hosts if finding.status != "info" or finding.subject.host in blamed_hosts
    }

    quotes_by_cause = [_take_symptoms(cause, unassigned) for cause in causes]
    explaining_position = _explaining_positions(causes, list(unassigned.values()), edges, index)
    for key, finding in unassigned.items():
        quotes_by_cause[explaining_position.get(key, cause_position_by_host[finding.subject.host])].append(finding)
    return tuple(replace(cause, quotes=_quotes(findings, blamed_hosts)) for cause, findings in zip(causes, quotes_by_cause, strict=True))


def _take_symptoms(cause: Cause, findings_by_id: dict[int, Finding]) -> list[Finding]:
    """Remove a cause's roots and symptoms from `findings_by_id`, and return the symptoms that were removed.

    The dict holds the log findings that no cause has claimed yet, by id(). A cause that only warns claims none.
    """
    if not cause.fails:
        return []
    for root in cause.findings:
        findings_by_id.pop(id(root), None)
    explained = []
    for symptom in cause.symptoms:
        finding = findings_by_id.pop(id(symptom.finding), None)
        if finding is not None:
            explained.append(finding)
    return explained


def _explaining_positions(causes: Sequence[Cause], logged: list[Finding], edges: Iterable[Edge], index: FindingIndex) -> dict[int, int]:
    """Return the position of the first cause that explains each log finding directly, by the finding's id().

    A message that has stopped is not in the cause graph. It may have stopped only because the traffic did.
    """
    roots = [(position, finding) for position, cause in enumerate(causes) if cause.fails for finding in cause.findings]
    log_checks = {finding.check for finding in logged}
    edges_to_logs = [edge for edge in edges if edge.effect in log_checks and edge.cause not in log_checks]
    graph = Graph([*(finding for _position, finding in roots), *logged], edges_to_logs, index, explains=lambda _finding: True)
    positions: dict[int, int] = {}
    for node, (position, _finding) in enumerate(roots):
        for symptom in graph.symptoms_of([node]):
            positions.setdefault(id(graph.nodes[symptom.node]), position)
    return positions


def _quotes(findings: Iterable[Finding], blamed_hosts: Collection[str]) -> tuple[Message, ...]:
    """Group log findings by message. Messages from a blamed host come before those that only other hosts logged."""

    def is_only_from_other_hosts(message: Message) -> bool:
        """Return whether the message was logged only by hosts that no cause blames."""
        return not any(finding.subject.host in blamed_hosts for finding in message)

    return tuple(sorted(by_message(findings), key=is_only_from_other_hosts))


def _unique_to(hosts: Collection[str], message: Message) -> list[Finding]:
    """Return a log message's findings on these hosts, or an empty list if another host logs it with the worst status too.

    `message` has one finding for each host that logged it, the worst status first.
    """
    worst_status = message[0].status
    if any(finding.status == worst_status and finding.subject.host not in hosts for finding in message):
        return []
    return [finding for finding in message if finding.subject.host in hosts]


def _failed_symptoms(cause: Cause) -> list[Finding]:
    return [symptom.finding for symptom in cause.symptoms if symptom.finding.status == "fail"]


def _first_position_by_host(findings_by_cause: Iterable[Iterable[Finding]], index: FindingIndex) -> dict[str, int]:
    """Map each failing host to the list position of the first cause whose findings show it to be failing."""
    positions: dict[str, int] = {}
    for position, findings in enumerate(findings_by_cause):
        for finding in findings:
            for host in failing_hosts(finding, index):
                positions.setdefault(host, position)
    return positions


def failing_hosts(finding: Finding, index: FindingIndex) -> tuple[str, ...]:
    """Return the hosts that a finding shows to be failing, or none for a finding without a host.

    For a pair of hosts, that is the end that fails with more partners, or both ends in a tie.
    """
    return index.blamed_hosts(finding) if finding.subject.host else ()


def _severity_sort_key(finding: Finding) -> tuple[object, ...]:
    """Return a sort key for log findings: the worst status first, and within a status, messages with an exception first."""
    return _MOST_URGENT_FIRST.index(finding.status), not finding.values.get("exception"), finding_sort_key(finding)
