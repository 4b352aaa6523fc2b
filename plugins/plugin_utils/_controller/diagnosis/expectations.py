# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report what has become of each of the operator's expectations."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, get_args

from ..model import EXPECTATIONS_CHECK, Finding
from ..record.diagnosis import ExpectationEntry, ExpectationState
from ..texts import sentence

STATE_NAMES = {
    "met": "met",
    "broken": "broken",
    "waived": "broken but waived",
    "unknown": "not verified",
    "left_out": "not checked",
}


def expectation_entries(written: Sequence[Mapping[str, Any]], findings: Iterable[Finding], is_selected: bool) -> list[ExpectationEntry]:
    """Return an entry for every expectation in the file, including one for which the run has no finding.

    Args:
        is_selected: Whether the run's layers and checks include the check of expectations.
    """
    if not written:
        return []
    by_name = {finding.subject.name: finding for finding in findings if finding.check == EXPECTATIONS_CHECK}
    return [_entry(expectation["name"], by_name.get(expectation["name"]), is_selected) for expectation in written]


def _entry(name: str, finding: Finding | None, is_selected: bool) -> ExpectationEntry:
    """Build the entry of one expectation from its finding."""
    if finding is None:
        state: ExpectationState = "unknown" if is_selected else "left_out"
        message = f'expectation "{name}" was not verified' if is_selected else "this run's layers or checks leave out topology.expectations"
        return ExpectationEntry(name=name, state=state, message=message, remedy="", ipv4_only=False)
    has_ipv6 = bool(finding.values.get("scope"))
    return ExpectationEntry(name=name, state=_state_of(finding), message=finding.message, remedy=finding.remedy, ipv4_only=has_ipv6)


def _state_of(finding: Finding) -> ExpectationState:
    """Return an expectation's state. A failure that a change during the run has overtaken is an info too, but nothing was seen to hold."""
    if finding.status == "fail":
        return "waived" if finding.waiver else "broken"
    return "met" if finding.status == "info" and finding.state == "definite" else "unknown"


def summarise_expectations(entries: Sequence[ExpectationEntry]) -> str:
    """Count the expectations by state in one line, or return "" if there are none."""
    if not entries:
        return ""
    counts = Counter(entry["state"] for entry in entries)
    states = ", ".join(f"{counts[state]} {STATE_NAMES[state]}" for state in get_args(ExpectationState) if counts[state])
    with_ipv6 = sum(entry["ipv4_only"] for entry in entries)
    return sentence(
        t"expectations, simulated without sending packets: {states}; IPv4 only for the {with_ipv6} with an end that has IPv6",
        t"expectations, simulated without sending packets: {states}",
    )
