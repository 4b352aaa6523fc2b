# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each log message goes that is no cause itself: into the cause of the hosts that log it, or among the unexplained ones."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from itertools import chain

from msgspec.structs import replace

from ..model import Cause, Finding, Message
from .finding_index import Fleet
from .graph import order
from .groups import group_by

_MOST_URGENT_FIRST = ("fail", "warn", "info")


def by_message(findings: Iterable[Finding]) -> list[Message]:
    """Group findings from logs by message, the most telling first. Those that passed are left out."""
    shown = (finding for finding in findings if finding.status in _MOST_URGENT_FIRST)
    grouped = group_by(sorted(shown, key=_rank), lambda finding: (finding.check, finding.subject.name))
    return list(map(tuple, grouped.values()))


def with_quotes(causes: Sequence[Cause], messages: Iterable[Message], fleet: Fleet) -> tuple[Cause, ...]:
    """The causes, each with the messages of its failing hosts that no healthy host logs too.

    A message goes to the cause that explains it, else to the first that lies on its host, else to the first that its host suffers from.
    """
    blamed = _first_position_by_host([cause.findings if cause.fails else () for cause in causes], fleet)
    position_of_host = _first_position_by_host(map(_failed_symptoms, causes), fleet) | blamed
    peculiar = chain.from_iterable(_unique_to(position_of_host, message) for message in messages)
    # Old errors (status info) are quoted only from blamed hosts, not from those that suffer from a fault elsewhere.
    unplaced = {id(finding): finding for finding in peculiar if finding.status != "info" or finding.subject.host in blamed}

    quoted = [_take_symptoms(cause, unplaced) for cause in causes]
    for finding in unplaced.values():
        quoted[position_of_host[finding.subject.host]].append(finding)
    return tuple(replace(cause, quotes=_quotes(findings, blamed)) for cause, findings in zip(causes, quoted, strict=True))


def _take_symptoms(cause: Cause, findings_by_id: dict[int, Finding]) -> list[Finding]:
    """Remove the findings that a failed cause consists of or explains, and return those that it explains."""
    if not cause.fails:
        return []
    for root in cause.findings:
        findings_by_id.pop(id(root), None)
    return [findings_by_id.pop(id(symptom.finding)) for symptom in cause.symptoms if id(symptom.finding) in findings_by_id]


def _quotes(findings: Iterable[Finding], blamed: Collection[str]) -> tuple[Message, ...]:
    """Group the findings by message. Messages that a blamed host logs come before those that only other hosts log (echoes)."""

    def is_echo(message: Message) -> bool:
        return not any(finding.subject.host in blamed for finding in message)

    return tuple(sorted(by_message(findings), key=is_echo))


def _unique_to(hosts: Collection[str], message: Message) -> list[Finding]:
    """The message's findings on these hosts. Empty if any other host also logs it with its worst status."""
    worst = message[0].status
    if any(finding.status == worst and finding.subject.host not in hosts for finding in message):
        return []
    return [finding for finding in message if finding.subject.host in hosts]


def _failed_symptoms(cause: Cause) -> list[Finding]:
    return [symptom.finding for symptom in cause.symptoms if symptom.finding.status == "fail"]


def _first_position_by_host(findings_by_cause: Iterable[Iterable[Finding]], fleet: Fleet) -> dict[str, int]:
    """For each failing host, the index of the first cause whose findings involve it."""
    positions: dict[str, int] = {}
    for position, findings in enumerate(findings_by_cause):
        for finding in findings:
            for host in failing_hosts(finding, fleet):
                positions.setdefault(host, position)
    return positions


def failing_hosts(finding: Finding, fleet: Fleet) -> tuple[str, ...]:
    """The hosts that a finding shows to be failing. Of a pair, that is the end that fails with more hosts, or both in a tie."""
    return fleet.centres(finding) if finding.subject.host else ()


def _rank(finding: Finding) -> tuple[object, ...]:
    """A sort key: the worst status first, and then messages with an exception before those without."""
    return _MOST_URGENT_FIRST.index(finding.status), not finding.values.get("exception"), order(finding)
