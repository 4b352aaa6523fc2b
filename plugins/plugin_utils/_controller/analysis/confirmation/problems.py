# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Confirm or clear the disagreements that may only result from reading the hosts and the topology at different times."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from itertools import chain, product
from typing import Final, Literal

from msgspec.structs import replace

from ...checks import Check
from ...fleet.vm.transitional_states import is_newly_bound
from ...grouping import group_by
from ...model import UUID, Finding, FindingState, Vm
from ...record.record import CONFIRMATION_ROUNDS, Record
from ...topology.model import Topology
from .. import intent_verification
from ..check_config import CheckConfig
from .concurrent_changes import ConcurrentChanges
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .partial_read import ids_for_partial_read
from .rounds import ConfirmationRound, port_states_of
from .unconfirmed import UnconfirmedProblem, find_unconfirmed, is_problem, needs_watch, problem_key_of, server_hosts, worst_status_rank

MAX_HOSTS = 100  # per confirmation round
_EXPLAINED_BY_CHANGE: Final = "overtaken"  # a change during the run explains the finding
_WHY_UNCONFIRMED = {
    "changing": "it kept changing",
    "unread": "it could not be read again",
    "idle": "its traffic has stopped",
    "new": "it appeared at the end of the run",
    "unasked": "it involves too many hosts to collect again, or hosts outside this run",
    "unselected": "the record was collected for other checks",
}


class OpenProblems(Mechanism):
    """The problems that wait for a confirmation round, and those that a round has settled.

    A problem is the group of findings about one object, from the checks that compare data read at different times.

    Attributes:
        open: The waiting problems, by problem_key_of().
        settled: The final findings of the others, by the same key.
        vms: The VMs by port ID, as of the first collection or the last round that opened a problem.
        latest_vms: The newer state of VMs for the report, by port ID, with None for a VM that no longer exists.
    """

    def __init__(self, first: FirstCollection) -> None:
        """Open a problem for each object with a finding that a change during the run could have produced."""
        topology = first.facts.topology
        self._first = first
        self._port_states = port_states_of(topology)  # in the last snapshot
        self._oldest_version = min(topology.write_times_s.values(), default=0)
        self._rounds_done = 0
        self._rounds_with_changes = 0
        self.vms = {vm.port: vm for vm in first.facts.overview.vms}
        self.latest_vms: dict[str, Vm | None] = {}
        self.settled: dict[str, list[Finding]] = {}
        by_problem_key = self._comparisons_by_problem(first.findings)
        unconfirmed_keys = dict.fromkeys(map(problem_key_of, find_unconfirmed(first)))
        self.open = {key: self._build_problem(by_problem_key[key], topology) for key in unconfirmed_keys}

    def is_open(self, finding: Finding) -> bool:
        """Return whether the finding belongs to a problem that is still waiting for confirmation."""
        return self._first.is_comparison(finding) and problem_key_of(finding) in self.open

    def covers(self, others: OpenProblems) -> bool:
        """Return whether every open problem in `others` is known here, and comes from checks that were evaluated here."""
        checks = {finding.check for problem in others.open.values() for finding in problem.findings}
        return others.open.keys() <= {*self.open, *self.settled} and checks <= self._first.evaluated_checks

    # ---- what the next round must collect

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for the hosts and VMs of the worst problems, and for a new snapshot unless the round only watches agents that may be hung."""
        first = self._first
        chosen, hosts = _choose_for_next_round(self.open.values(), available)
        if first.is_sliced:  # the servers' output comes from an earlier job, and may be hours old
            hosts |= server_hosts(first.record) & available
        watched = [host for problem in chosen if problem.needs_watch for host in problem.hosts]
        only_watches_agents = bool(watched) and len(watched) >= len(chosen)
        by_kind = group_by(chosen, lambda problem: problem.kind)
        may_read_part = not self._rounds_done and len(chosen) == len(self.open)
        return RoundPlan(
            is_needed=self._is_worth_a_round(chosen),
            problem_count=len(chosen),
            hosts=sorted(hosts),
            vm_ids=self._vms_to_look_up(chosen),
            reads_counters=first.is_sliced or any(problem.needs_counters for problem in chosen),
            reads_topology=not only_watches_agents,
            watched_hosts=watched,
            addresses=_addresses_of_flows(by_kind.get("flow", ())),
            waits_for_flow_expiry="flow" in by_kind and self._rounds_done > 0,
            partial_read_ids=ids_for_partial_read(first, chosen, self.vms) if may_read_part else [],
        )

    def _is_worth_a_round(self, chosen: Sequence[UnconfirmedProblem]) -> bool:
        """Return whether these problems justify another round."""
        # The first round runs even if it has no hosts, because a record without rounds is treated as one from an older version.
        if not self._rounds_done:
            return bool(self.open)
        # In a busy cloud every round runs into new changes, so only the first problems that a change explains get an extra round.
        is_cloud_busy = self._rounds_with_changes > 1
        return any(problem.why_open != _EXPLAINED_BY_CHANGE or not is_cloud_busy for problem in chosen)

    def _vms_to_look_up(self, chosen: Sequence[UnconfirmedProblem]) -> list[str | None]:
        """Return the UUIDs of the VMs whose state the next round fetches from Nova, which may stop before the end of the list.

        Nova's answer alone settles a leftover, so the problems that are not `chosen` for this round are included. VMs that run nowhere come
        first, because the leftovers among them do not count towards the limit.
        """
        topology = self._first.facts.topology  # a partial snapshot has only MidoNet's copy of a port, which does not tell Nova from Kuryr
        ports = (finding.subject.key for problem in (*chosen, *self.open.values()) for finding in problem.findings)
        vms = [self.vms[port] for port in dict.fromkeys(ports) if port in self.vms and not topology.has_other_owner(port)]
        return [vm.server for vm in sorted(vms, key=lambda vm: vm.attachment != "stopped")]

    def checks_to_repeat(self, topology: Topology) -> list[Check]:
        """Return the run's checks to evaluate again for a confirmation round whose snapshot is `topology`.

        In a large cloud, and after a partial read, the slow checks are left out unless an open problem is about the topology itself.
        """
        check_config = self._first.check_config
        has_topology_problem = any(problem.is_about_topology for problem in self.open.values())
        is_large = bool(topology.searched_hosts) or len(topology.ports) >= intent_verification.LARGE_CLOUD_PORTS
        if is_large and not has_topology_problem:
            check_config = check_config.without_slow_checks()
        evaluated = self._first.evaluated_checks
        return [check for check in check_config.checks if check.id in evaluated]

    @property
    def ports_to_verify(self) -> set[str]:
        """The UUIDs of the ports whose intents the next round verifies again in a large cloud; empty if it must verify all."""
        ports = [problem.ports for problem in self.open.values() if problem.is_about_topology]
        is_large = len(self._port_states) >= intent_verification.LARGE_CLOUD_PORTS
        return set[str]().union(*ports) if is_large and all(ports) else set()

    # ---- reading a round

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Settle the open problems that a round confirms or rules out, and open those that are new in it."""
        self._rounds_done = this_round.number
        had_gap = any(problem.is_topology_gap for problem in self.open.values())
        by_problem_key = self._comparisons_by_problem(this_round.findings)
        self._update_open_problems(by_problem_key, this_round)
        self._open_new_problems(by_problem_key, this_round, had_gap)
        self._update_vms(this_round)
        if any(problem.why_open == _EXPLAINED_BY_CHANGE for problem in self.open.values()):
            self._rounds_with_changes += 1
        self._port_states |= port_states_of(this_round.topology)

    def _update_open_problems(self, by_problem_key: dict[str, list[Finding]], this_round: ConfirmationRound) -> None:
        """Compare each open problem with this round's findings, and settle it if possible.

        Args:
            by_problem_key: This round's findings, grouped by problem. Those that belong to an open problem are removed from it.
        """
        # A finding about several objects is filed under the first, which may be gone by now. So findings are also matched by their
        # claims: the keys, built from their values, by which they are recognised in another round.
        key_by_claim: dict[str, str] = {}
        for problem_key, findings in by_problem_key.items():
            for finding in findings:
                key_by_claim |= dict.fromkeys(self._claims(finding), problem_key)

        postponed = self._problems_needing_full_snapshot(this_round)
        for problem_key, before in list(self.open.items()):
            related_keys = [key_by_claim[claim] for claim in before.claims if claim in key_by_claim]
            current_findings = []
            for key in (problem_key, *related_keys):
                current_findings += by_problem_key.pop(key, [])
            now = self._build_problem(current_findings, this_round.topology)
            # A part may lack what shows a problem of the topology, so it can confirm one, but neither change nor clear it.
            needs_whole = this_round.has_partial_snapshot and before.is_about_topology and now.claims != before.claims
            if problem_key not in postponed and not needs_whole:
                self._update_problem(problem_key, before, now, this_round)
            if before.kind == "port" and problem_key not in self.open:  # settled, so keep its VM's newest state for the report
                port = before.findings[0].subject.key
                self.latest_vms[port] = this_round.vms.get(port)

    def _problems_needing_full_snapshot(self, this_round: ConfirmationRound) -> set[str]:
        """Return the keys of the open problems that this round cannot decide because it read only a part of the topology.

        If the round shows a new failure or lacks ports of its hosts, all keys are returned, so that a round with a full snapshot follows.
        """
        if not this_round.has_partial_snapshot:
            return set()
        if this_round.new_failures or not this_round.covers_its_hosts(self._port_states):
            return set(self.open)
        return {problem_key for problem_key, problem in self.open.items() if not this_round.can_decide(problem)}

    def _update_problem(self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound) -> None:
        """Settle one open problem, or record why it stays open. Only a leftover is settled if the round left out one of its hosts.

        `before` is the problem as last seen, and `now` as this round shows it. For a possibly hung agent, the result of watching it is
        final.
        """
        if now.is_leftover:
            self._settle(problem_key, now.findings)
            return
        if not before.hosts.issubset(this_round.requested_hosts):
            return
        if this_round.lacks_data_for(before):
            before.why_open = "unread"
        elif before.needs_watch:
            self._settle(problem_key, now.findings)
        else:
            self._compare_with_previous(problem_key, before, now, this_round)

    def _compare_with_previous(
        self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound
    ) -> None:
        """Confirm a problem if it is unchanged, clear it if it is gone, and keep it open if it has changed.

        `before` is the problem as last seen, and `now` as this round shows it. A problem that seems milder or gone stays open if the round
        could have missed it.
        """
        still_exists = bool(now.claims)
        # A higher rank is a milder status.
        has_improved = not still_exists or worst_status_rank(filter(is_problem, now.findings)) > worst_status_rank(before.findings)
        if has_improved and this_round.could_miss(before):
            before.why_open = "changing" if this_round.topology.overlaps_writes else "unread"
            return
        was_due_to_change = before.why_open == _EXPLAINED_BY_CHANGE  # such an observation confirms nothing
        can_confirm = now.hosts.issubset(this_round.requested_hosts) and not was_due_to_change
        confirmed = self._confirmed_findings(before, now) if can_confirm else []
        if confirmed:
            self._settle(problem_key, this_round.with_unchecked(confirmed, before))
        elif still_exists:
            is_due_to_change = (
                was_due_to_change and now.claims != before.claims and this_round.is_explained_by_change(now, self._port_states)
            )
            self.open[problem_key] = replace(
                now,
                persistent_claims=before.persistent_claims & now.persistent_claims,
                why_open=_EXPLAINED_BY_CHANGE if is_due_to_change else "changing",
            )
        else:
            self._clear(problem_key, before, now, this_round)

    def _clear(self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound) -> None:
        """Handle a problem that this round no longer shows, normally by settling it as gone.

        Problems with a flow or a pair of hosts are only visible while there is traffic, so their absence is not enough. A flow stays open
        until there is evidence that it was harmless. A pair's findings stand, unless a moved port or the time between slices explains them.
        """
        if (
            before.kind == "flow"
            and not this_round.proves_flow_harmless(before.findings[0])
            and not this_round.now_agrees_with_flow(before.findings[0])
        ):
            before.why_open = "idle"
        elif before.kind == "pair" and not self._first.is_sliced and not this_round.has_recent_port_change:
            self._settle(problem_key, before.findings)  # no VM has moved, so the misdirected traffic has only paused
        else:
            self._settle(problem_key, now.findings or [_downgrade_to_info(finding, "gone") for finding in before.findings])

    def _confirmed_findings(self, before: UnconfirmedProblem, now: UnconfirmedProblem) -> list[Finding]:
        """Return the findings in `now` that repeat a claim in `before` while the NSDB objects concerned have not been written.

        `before` and `now` are one problem in two successive collections. A claim is the key by which a finding is recognised in both.
        The result is empty while a more severe finding of the same problem is still changing.
        """
        if now.findings and now.is_topology_gap:  # two incomplete snapshots may each have lacked a different object
            return []
        if now.may_linger and self._rounds_done == 1:  # only later rounds wait for outdated flows to expire
            return []
        unchanged_claims = {claim for claim, versions in now.claims.items() if before.claims.get(claim) == versions}
        # An object with a new version may have been fixed and broken again. That is unlikely to happen before every round, so the last
        # round ignores versions for the claims that all rounds have shown.
        if self._rounds_done == len(CONFIRMATION_ROUNDS):
            unchanged_claims |= before.persistent_claims & now.persistent_claims
        confirmed = [finding for finding in now.findings if not unchanged_claims.isdisjoint(self._claims(finding))]
        if not confirmed:
            return []
        includes_worst = worst_status_rank(confirmed) == worst_status_rank(filter(self._claims, now.findings))
        return confirmed if includes_worst else []

    def _settle(self, problem_key: str, findings: list[Finding]) -> None:
        """Close an open problem, with `findings` as its final findings."""
        self.settled[problem_key] = findings
        del self.open[problem_key]

    def _open_new_problems(self, by_problem_key: dict[str, list[Finding]], this_round: ConfirmationRound, had_gap: bool) -> None:
        """Open a problem for each group of findings that fails for the first time in this round.

        The problem records whether a change in progress explains it, or it is simply "new". A change is not accepted as the explanation in
        the last round of a run that has seen no changes so far.

        Args:
            by_problem_key: This round's findings that belong to no open problem, grouped by problem.
            had_gap: Whether part of the previous snapshot could not be read or verified. A virtual object's problem may then have been
                there all along, so warnings count too and changes do not explain it.
        """
        known = self._comparisons_by_problem(self._first.findings) | self.settled
        is_last_round_of_stable_run = self._rounds_done == len(CONFIRMATION_ROUNDS) and not self._rounds_with_changes
        for problem_key, findings in by_problem_key.items():
            problem = self._build_problem(findings, this_round.topology)
            may_be_old = had_gap and problem.kind == "object"
            is_relevant = is_problem if may_be_old else _is_failure
            is_known = any(is_relevant(finding) or finding.state == "transitional" for finding in known.get(problem_key, ()))
            if is_known or not any(map(is_relevant, findings)):
                continue
            is_due_to_change = (
                this_round.is_explained_by_change(problem, self._port_states) and not may_be_old and not is_last_round_of_stable_run
            )
            self.open[problem_key] = replace(problem, persistent_claims=set(), why_open=_EXPLAINED_BY_CHANGE if is_due_to_change else "new")
            self.vms = this_round.vms

    def _update_vms(self, this_round: ConfirmationRound) -> None:
        """Store the newest state of the VMs on this round's hosts that have no failure and are not in a transitional state.

        The report uses this state instead of the first collection's. A VM is stored if it cannot be shown to be plugged in although its
        port is not newly bound, or if it was stored before and is now plugged in.
        """
        decided_ports = {finding.subject.key for finding in this_round.findings if _is_failure(finding) or finding.state == "transitional"}
        for vm in this_round.vms.values():
            port = this_round.topology.ports.get(vm.port)
            if port is None or vm.host not in this_round.facts.refreshed_hosts or vm.port in decided_ports:
                continue
            is_in_doubt = vm.attachment == "unproven" and not is_newly_bound(this_round.topology, port)
            if is_in_doubt or (vm.port in self.latest_vms and vm.attachment == "plugged"):
                self.latest_vms[vm.port] = vm

    # ---- the findings

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Replace each settled problem's findings as a group. An open problem keeps its first findings until the run is concluded."""
        settled = (self.settled | self._conclusions()) if is_final else self.settled
        if not settled:
            return findings

        def is_superseded(finding: Finding) -> bool:
            return self._first.is_comparison(finding) and problem_key_of(finding) in settled

        return [*(finding for finding in findings if not is_superseded(finding)), *chain.from_iterable(settled.values())]

    def _conclusions(self) -> dict[str, list[Finding]]:
        """Return the final findings of the problems that are still open, by problem.

        If a change during the run explains a problem, its findings become "info". Otherwise its failures and warnings become "unknown",
        except those about a pair of hosts, whose packet loss was measured.

        A record from an older version has no confirmation rounds. There, only findings about a datapath flow, or about an NSDB object that
        kept changing, become "unknown". Other failures that no change explains keep their status, and are left out here.
        """
        record, check_config = self._first.record, self._first.check_config
        settled = {}
        changes = ConcurrentChanges(record)
        for problem_key, problem in self.open.items():
            is_explained = problem.why_open == _EXPLAINED_BY_CHANGE
            if not is_explained and not self._rounds_done:
                is_explained = changes.are_based_on_outdated_taps(list(filter(is_problem, problem.findings)))
            if is_explained:
                settled[problem_key] = [_downgrade_to_info(finding, _EXPLAINED_BY_CHANGE) for finding in problem.findings]
            elif problem.why_open == "unasked" and _was_unselected(problem, record):
                settled[problem_key] = [_mark_unconfirmed(finding, "unselected", check_config) for finding in problem.findings]
            elif self._rounds_done:
                settled[problem_key] = [_mark_unconfirmed(finding, problem.why_open, check_config) for finding in problem.findings]
            elif changes.was_being_written(problem.findings[0]) or problem.kind in ("pair", "flow"):
                # A pair keeps its status here too, but a tunnel whose ends could not be compared makes the run incomplete.
                settled[problem_key] = [_mark_unconfirmed(finding, "changing", check_config) for finding in problem.findings]
        return settled

    # ---- recognising a problem in another round

    def _comparisons_by_problem(self, findings: Iterable[Finding]) -> dict[str, list[Finding]]:
        return group_by(filter(self._first.is_comparison, findings), problem_key_of)

    def _build_problem(self, findings: list[Finding], topology: Topology) -> UnconfirmedProblem:
        """Build the unconfirmed problem for a group of findings about one object.

        It records the NSDB version of each object that the findings name, so that a later round can detect writes. Its hosts are the
        findings' hosts and peers and the hosts of their VMs, except those that never responded.
        """

        def version(uuid: str) -> int:
            """Return an NSDB object's version, but no less than the oldest version in the first snapshot.

            The first snapshot has versions only for its newest objects. A partial one also has them for older objects, which must not look
            like a write.
            """
            return max(topology.write_times_s.get(uuid, 0), self._oldest_version)

        claims = {claim: list(map(version, UUID.findall(claim))) for finding in findings for claim in self._claims(finding)}
        subjects = [finding.subject for finding in findings]
        hosts = {host for subject in subjects for host in (subject.host, subject.peer)}
        hosts.update(self.vms[subject.key].host for subject in subjects if subject.host and subject.key in self.vms)
        return UnconfirmedProblem(findings, claims, persistent_claims=set(claims), hosts=hosts - self._first.unresponsive - {""})

    def _claims(self, finding: Finding) -> list[str]:
        """Return the keys ("claims") by which a finding is recognised in another round; none if it is not a problem.

        A key consists of the check, the status, the host and the values of the check's `rests_on` fields, or the subject if there are no
        such fields. A value that is a list gives one key per element.
        """
        if not is_problem(finding):
            return []
        values = [finding.values.get(name) for name in self._first.claim_fields[finding.check]] or [finding.subject]
        choices = (value if value and isinstance(value, list) else [value] for value in values)
        return [repr((finding.check, finding.status, finding.subject.host, *choice)) for choice in product(*choices)]


def _choose_for_next_round(problems: Iterable[UnconfirmedProblem], available: set[str]) -> tuple[list[UnconfirmedProblem], set[str]]:
    """Return the problems for the next round, worst first, and the hosts to collect from for them (at most MAX_HOSTS).

    A problem is skipped if one of its hosts is not available, or if an earlier round could not read its evidence ("unread").
    """
    chosen = []
    hosts: set[str] = set()
    for problem in sorted(problems, key=lambda problem: worst_status_rank(problem.findings)):
        can_be_read = problem.why_open != "unread" and problem.hosts <= available
        if can_be_read and len(hosts | problem.hosts) <= MAX_HOSTS:
            chosen.append(problem)
            hosts |= problem.hosts
    return chosen, hosts


def _addresses_of_flows(problems: Iterable[UnconfirmedProblem]) -> dict[str, list[str]]:
    """Return the source and destination of each suspect flow, by host."""
    addresses: dict[str, list[str]] = {}
    for problem in problems:
        flow = problem.findings[0]
        addresses.setdefault(flow.subject.host, []).extend(flow.values.get(end, "") for end in ("source", "destination"))
    return addresses


def _was_unselected(problem: UnconfirmedProblem, record: Record) -> bool:
    """Return whether midonet_checks left one of a problem's checks out when the record was collected, so that it got no round."""
    patterns = record.original_run.options.checks or ["*"]
    return not all(any(fnmatchcase(finding.check, pattern) for pattern in patterns) for finding in problem.findings)


def _is_failure(finding: Finding) -> bool:
    return finding.status == "fail"


def _downgrade_to_info(finding: Finding, state: Literal["gone", "overtaken"]) -> Finding:
    """Return a finding that no longer holds, with the status "info" and a message that says why."""
    why = "gone when checked again" if state == "gone" else "changed after collection from its host"
    message = f"{why}: {finding.reason or finding.message}"
    return replace(
        finding,
        status="info",
        state=state,
        message=message,
        reason="",
        remedy="Leave its port as it is, and check again in a few minutes.",
        values={},
    )


def _mark_unconfirmed(finding: Finding, why_open: str, check_config: CheckConfig) -> Finding:
    """Return the final form of a finding that no round could confirm: normally "unknown", with a message that says why.

    A former failure becomes "unsettled", which makes the run incomplete. So is a tunnel whose two ends could not be compared. A
    finding about a pair of hosts keeps its status, because its packet loss was measured, even if not recently. A purely
    informational finding is returned unchanged.

    Args:
        why_open: Why the finding was not confirmed, as in UnconfirmedProblem.why_open, or "unselected".
    """
    is_pair = finding.subject.kind == "pair"
    # `shows` lists the network functions that a pass of the check would have proved to work.
    is_uncompared_tunnel = is_pair and finding.status == "unknown" and bool(check_config.details[finding.check].shows)
    if is_uncompared_tunnel:
        return replace(finding, remedy="run midonet.diagnostics.connectivity with job slicing 1", values={}, state="unsettled")
    if is_pair or not (is_problem(finding) or needs_watch(finding)):
        return finding
    reason = f"not confirmed, because {_WHY_UNCONFIRMED[why_open]}: {finding.message}"
    remedy = (
        "run again while that traffic flows, or test the agent with midonet.diagnostics.connectivity"
        if why_open == "idle"
        else "run again; if many hosts are affected, check a few at a time with --limit"
    )
    return replace(finding, status="unknown", state=_unconfirmed_state(finding), message=reason, reason=reason, remedy=remedy, values={})


def _unconfirmed_state(finding: Finding) -> FindingState:
    if finding.status == "fail":
        return "unsettled"
    return "inconclusive" if finding.subject.kind == "flow" else "doubtful"
