# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the failures that are over by the end of a run, such as those of an agent that was restarting."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from msgspec import Struct, field
from msgspec.structs import replace

from ...checks import Check
from ...diagnosis.entries import FindingKey, finding_key
from ...fleet.hosts import Host
from ...model import Finding
from ...texts import t

# These show only while there is traffic, so a pass may merely mean that it has paused.
_SEEN_IN_TRAFFIC = ("flow", "pair", "neighbour")
_RECENT_START_S = 300


def shows_recovery(check: Check) -> bool:
    """Return whether a pass of a check shows that its earlier failure is over. One good sample of a rate does not."""
    definition = check.definition
    return not definition.report.rate and definition.sample is None and definition.subject.kind not in _SEEN_IN_TRAFFIC


class Recovery(Struct):
    """The failures of hosts that have passed in every confirmation round since they last failed.

    Attributes:
        over: Those failures.
        unproven: The keys of the failures about which a later round had no evidence. They stand.
        restarted: The hosts whose agent started during the run, or shortly before it.
    """

    over: dict[FindingKey, Finding] = field(default_factory=dict)
    unproven: set[FindingKey] = field(default_factory=set)
    restarted: set[str] = field(default_factory=set)

    def add_round(self, failures: Iterable[Finding], failing: Collection[FindingKey], passed: Collection[FindingKey]) -> None:
        """Compare the failures from before a round with the keys of the findings that fail in it, and that pass on new evidence."""
        for failure in failures:
            key = finding_key(failure)
            self.over.pop(key, None)
            if key in failing:
                self.unproven.discard(key)
            elif key not in passed:
                self.unproven.add(key)
            elif key not in self.unproven:
                self.over[key] = failure

    def note_restarts(self, hosts: Iterable[Host]) -> None:
        """Remember the agents of these newly collected hosts that have just started."""
        uptimes_s = {host.name: host.agent["uptime_s"] for host in hosts}
        self.restarted |= {name for name, uptime_s in uptimes_s.items() if uptime_s is not None and uptime_s < _RECENT_START_S}

    def as_past(self, finding: Finding) -> Finding:
        """Return a failure that is over as a warning, and any other finding unchanged.

        A warning about a virtual object is over too, if it rests on a port that works again. A loss in the tunnels of an agent that was
        restarting shows no fault, but nothing has shown that it is over either, so it becomes unknown.
        """
        if host := self._restarting_end(finding):
            reason = t("confirmation.during_restart", host=host)
            remedy = t("confirmation.during_restart_fix")
            return replace(finding, status="unknown", message=reason, reason=reason, remedy=remedy, state="unsettled", sample=None)
        failure = self.over.get(finding_key(finding)) if finding.status == "fail" else self._failure_behind(finding)
        if failure is None:
            return finding
        host = failure.subject.host
        if host in self.restarted:
            message = t("confirmation.over_restart", host=host, message=finding.message)
            return replace(finding, status="warn", message=message, remedy=t("confirmation.over_restart_fix", host=host))
        message = t("confirmation.over", message=finding.message)
        return replace(finding, status="warn", message=message, remedy=t("confirmation.over_fix", host=host))

    def _restarting_end(self, finding: Finding) -> str:
        """Return the end of a failed tunnel whose agent failed and came back during the run, or ""."""
        subject = finding.subject
        if finding.status != "fail" or subject.kind != "pair" or finding.layer != "overlay":
            return ""
        recovered = self.restarted.intersection(failure.subject.host for failure in self.over.values())
        return min(recovered & {subject.host, subject.peer}, default="")

    def _failure_behind(self, finding: Finding) -> Finding | None:
        """Return the failure of a port that is over, and that a warning about a virtual object rests on; None if there is none."""
        if finding.status != "warn" or finding.subject.kind != "object":
            return None
        nodes = finding.values.get("nodes", "").split()
        return next((failure for failure in self.over.values() if failure.subject.key in nodes), None)
