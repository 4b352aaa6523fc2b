# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the failures that are over by the end of a run, such as those of an agent that was restarting."""

from __future__ import annotations

from msgspec.structs import replace

from ...checks import Check
from ...diagnosis.entries import FindingKey, finding_key
from ...fleet.hosts import Host
from ...model import SAMPLE_HOSTS, Finding
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound

# These show only while there is traffic, so a pass may merely mean that it has paused.
_SEEN_IN_TRAFFIC = ("flow", "pair", "neighbour")
_RECENT_START_S = 300


class Recovery(Mechanism):
    """The failures of hosts that have passed in every confirmation round since they last failed.

    Attributes:
        over: Those failures.
        unproven: The keys of the failures about which a later round had no evidence. They stand.
        restarted: The hosts whose agent started during the run, or shortly before it.
    """

    def __init__(self) -> None:
        self.over: dict[FindingKey, Finding] = {}
        self.unproven: set[FindingKey] = set()
        self.restarted: set[str] = set()
        self._ended_doubts: set[FindingKey] = set()

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing. A definite failure gets no round of its own."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Compare the failures from before a round with the new evidence of their hosts, and note the agents that have just started."""
        refreshed = this_round.facts.refreshed_hosts
        failing = {finding_key(finding) for finding in this_round.findings if finding.status == "fail"}
        for failure in self._host_failures(so_far):
            key = finding_key(failure)
            has_new_evidence = failure.subject.host in refreshed
            self.over.pop(key, None)
            if has_new_evidence and key in failing:
                self.unproven.discard(key)
            elif not (has_new_evidence and _is_shown_to_be_over(failure, this_round)):
                self.unproven.add(key)
            elif key not in self.unproven:
                self.over[key] = failure
        self._ended_doubts = _ended_doubts(this_round, so_far, self._ended_doubts)
        self.restarted |= {host.name for host in this_round.fleet.agents if host.name in refreshed and _has_just_started(host)}

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Turn the failures that are over into warnings, and the possible outages that are over into notes."""
        if self._ended_doubts:
            findings = [_as_gone(finding) if finding_key(finding) in self._ended_doubts else finding for finding in findings]
        return list(map(self._as_past, findings)) if self.over else findings

    def _host_failures(self, so_far: SoFar) -> list[Finding]:
        """Return the failures of hosts that need no further confirmation, including those that seem to be over."""
        findings = (self.over.get(finding_key(finding), finding) for finding in so_far.findings())
        return [finding for finding in findings if finding.status == "fail" and finding.subject.host and not so_far.is_unconfirmed(finding)]

    def _as_past(self, finding: Finding) -> Finding:
        """Return a failure that is over as a warning, and any other finding unchanged.

        A warning about a virtual object is over too, if it rests on a port that works again. A loss in the tunnels of an agent that was
        restarting shows no fault, but nothing has shown that it is over either, so it becomes unknown.
        """
        if host := self._restarting_end(finding):
            reason = f"tunnel packets were lost while the agent on {host} was restarting, and were not counted again afterwards"
            remedy = "run again"
            return replace(finding, status="unknown", message=reason, reason=reason, remedy=remedy, state="unsettled", sample=None)
        failure = self.over.get(finding_key(finding)) if finding.status == "fail" else self._failure_behind(finding)
        if failure is None:
            return finding
        host = failure.subject.host
        if host in self.restarted:
            message = f"over by the end of the run, after a restart of the agent on {host}: {finding.message}"
            return replace(
                finding,
                status="warn",
                message=message,
                remedy=f"Nothing needs mending now. If nobody meant to restart the agent, read /var/log/midolman/midolman.log on {host}.",
            )
        message = f"over by the end of the run: {finding.message}"
        return replace(
            finding,
            status="warn",
            message=message,
            remedy=f"Nothing needs mending now. If nobody was restarting its services, search the logs of {host} for the reason.",
        )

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
        nodes = finding.nodes
        return next((failure for failure in self.over.values() if failure.subject.key in nodes), None)


def _ended_doubts(this_round: ConfirmationRound, so_far: SoFar, earlier: set[FindingKey]) -> set[FindingKey]:
    """Return the possible outages, such as a session that was not up yet, that the latest evidence of their hosts no longer shows."""
    open_checks = {(finding.check, finding.subject.host) for finding in this_round.findings if finding.status in ("fail", "unknown")}
    doubts = (finding for finding in so_far.findings() if finding.may_be_outage and not so_far.is_unconfirmed(finding))
    ended = set(earlier)
    for doubt in doubts:
        if doubt.check in this_round.checks and doubt.subject.host in this_round.facts.refreshed_hosts:
            ended.discard(finding_key(doubt))
            if (doubt.check, doubt.subject.host) not in open_checks:
                ended.add(finding_key(doubt))
    return ended


def _as_gone(doubt: Finding) -> Finding:
    if doubt.state != "inconclusive":
        return doubt
    return replace(doubt, status="info", state="gone", message=f"over by the end of the run: {doubt.message}", reason="")


def _is_shown_to_be_over(failure: Finding, this_round: ConfirmationRound) -> bool:
    """Return whether a failure passes in a round. One good sample of a rate or of traffic does not count."""
    check = this_round.checks.get(failure.check)
    return check is not None and not _samples_traffic(check) and this_round.has_passed(finding_key(failure))


def _samples_traffic(check: Check) -> bool:
    definition = check.definition
    is_rate = definition.report.rate or definition.sample is not None
    return is_rate or SAMPLE_HOSTS in definition.keeps or definition.subject.kind in _SEEN_IN_TRAFFIC


def _has_just_started(host: Host) -> bool:
    uptime_s = host.agent["uptime_s"]
    return uptime_s is not None and uptime_s < _RECENT_START_S
