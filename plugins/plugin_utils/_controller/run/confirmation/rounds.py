# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The suspicions of a run, from the first findings to the final ones.

A suspicion is a group of findings that may only come from reading the hosts and the topology at different times.
A look asks some hosts again, and then reads the topology again. So their answers lie between two readings, and a disagreement with both
cannot come from a change in between. No clocks are compared.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from itertools import chain, product

from msgspec import Struct, field
from msgspec.structs import replace

from ...checks import Check
from ...diagnosis.entries import FindingKey, finding_key
from ...fleet.agent.bindings import tap_name
from ...fleet.agent.flows import FlowReplay, build_replays
from ...fleet.agent.packet_processing import FLOW_LIFETIME_S
from ...fleet.agent.transitional_states import PLUG_LIMIT_S, is_newly_bound
from ...fleet.index import index_hosts
from ...fleet.overlay.tunnels import is_in_datapath
from ...fleet.redundancy_groups import redundancy_groups
from ...fleet.topology.problems import coverage_of
from ...fleet.topology.vms import all_vms
from ...model import AFFECTED_PORTS, CONFIRMATION, TRANSITIONAL_STATE, UUID, Finding, Vm
from ...record.findings import CheckResults, LatestState
from ...record.record import CONFIRMATION_ROUNDS, Record
from ...texts import t
from ...topology.model import Topology, group_by
from .. import intent_verification
from ..check_config import CheckConfig
from ..facts import HostOverview, LoadedFacts
from ..host_facts import topology_of
from .concurrent_changes import ConcurrentChanges
from .resampling import Resampling
from .unconfirmed import (
    UnconfirmedProblem,
    compares_across_time,
    find_unconfirmed,
    is_consistent_snapshot,
    is_problem,
    is_sliced,
    needs_watch,
    problem_key_of,
    server_hosts,
    without_symptoms,
    worst,
)

MAX_HOSTS = 100  # in one look


class RoundPlan(Struct, frozen=True):
    """What the next look asks."""

    problem_count: int
    hosts: list[str]
    suspected_hosts: list[str]  # including those that must wait for a later look
    vm_ids: list[str | None]  # UUIDs, for Nova
    rounds: list[int]
    reads_topology: bool
    watched: list[str]  # hosts
    addresses: dict[str, list[str]]  # by host, those of the flows to sample first
    waits_for_flow_expiry: bool  # it must not see a flow that is older than the first reading
    part: list[str]  # the UUIDs of the ports and hosts to read, without asking Neutron; empty to read everything


class PortState(Struct, frozen=True):
    host_id: str | None
    is_active: bool


def _port_states(topology: Topology) -> dict[str, PortState]:
    return {port.id: PortState(port.host_id, port.is_active) for port in topology.ports.values()}


class ConfirmationRound:
    """What a look has shown. The absence of a finding counts only where it was able to see."""

    def __init__(
        self,
        facts: LoadedFacts,
        findings: Sequence[Finding],
        collected: set[str],
        passed: Collection[FindingKey],
        earlier_vms: dict[str, Vm],
    ) -> None:
        self.facts = facts
        self.fleet = facts.indexed()
        self.topology = facts.topology
        self.is_narrow = bool(self.topology.searched_hosts)  # it has read only RoundPlan.part
        self.findings = findings
        self.collected = collected
        self.passed = passed  # only of the checks with inconclusive findings
        self._earlier_vms = earlier_vms
        undecided = (finding for finding in findings if finding.status in ("unknown", "error") and not finding.subject.peer)
        # (check, host, key) without a result. A check of the topology has no host, and gets the key "", which covers all objects.
        self._blind_spots = {(finding.check, finding.subject.host, finding.subject.host and finding.subject.key) for finding in undecided}

    @cached_property
    def vms(self) -> dict[str, Vm]:
        vms = {vm.port: vm for vm in all_vms(self.fleet)}
        if not self.is_narrow:
            return vms
        # A part does not show whether a network is linked to the outside.
        earlier = self._earlier_vms
        read = {port: replace(vm, has_external_connectivity=earlier.get(port, vm).has_external_connectivity) for port, vm in vms.items()}
        return {port: vm for port, vm in earlier.items() if port not in self.topology.ports} | read

    @property
    def follows_a_move(self) -> bool:
        """Whether a port may have been bound, unbound or deleted in the last minutes."""
        return any(change.age_s <= PLUG_LIMIT_S and change.kind in ("Port", "Host") for change in self.topology.changes)

    def clears_flow(self, finding: Finding) -> bool:
        """Tell whether an outdated flow that is no longer seen was harmless. Its absence shows nothing: traffic may have paused."""
        has_lost_port = any(map(self.topology.ports.lacks, finding.values.get(AFFECTED_PORTS, ())))
        if has_lost_port or self._has_expired_in_time(finding):
            return True
        entries = self.facts.of_fleet["revalidated_flows"] or ()
        return any(entry.host == finding.subject.host and finding.values.get("traffic") in entry.agreeing for entry in entries)

    def has_caught_up_with(self, flow: Finding) -> bool:
        """Tell whether the flow was only newer than the earlier snapshot, and agrees with this one."""
        traffic = flow.values.get("traffic", "")
        same = (replay for replay in self._earlier_replays if replay.host.name == flow.subject.host and replay.carries(traffic))
        return {replay.verdict for replay in same} == {"agrees"}

    @cached_property
    def _earlier_replays(self) -> list[FlowReplay]:
        return build_replays(index_hosts(self.facts.replaced, self.topology))

    def _has_expired_in_time(self, flow: Finding) -> bool:
        """Tell whether a flow was still right when it was sampled, or this pass came within a minute of the change."""
        outdated_at, sampled_at = flow.values.get("outdated_at"), flow.values.get("sampled_at")
        now = next(host.collected_at for host in self.facts.hosts if host.name == flow.subject.host)
        if not (outdated_at and sampled_at and now):
            return False
        return bool(sampled_at <= outdated_at or now <= outdated_at + FLOW_LIFETIME_S)

    def is_changing(self, problem: UnconfirmedProblem, earlier: Mapping[str, PortState]) -> bool:
        """Tell whether a change in progress explains a disagreement. earlier: the ports in the snapshot before this pass."""
        if problem.kind == "flow":
            return self.clears_flow(problem.findings[0])
        vm = self.vms.get(problem.findings[0].subject.key)
        port = self.topology.ports.get(vm.port) if vm and problem.kind == "port" else None
        if vm is None or port is None:
            return not is_consistent_snapshot(self.topology)
        if vm.attachment in ("stopped", "in_transition"):
            return True
        before, now = earlier.get(port.id), PortState(port.host_id, port.is_active)
        if before is None or before.host_id != now.host_id:
            return True
        if before.is_active and not now.is_active:  # if its host still had it plugged in, that happened after the host's output
            host = self.fleet.by_name.get(vm.host)
            return bool(host and is_in_datapath(host, vm.interface))
        return before != now or is_newly_bound(self.topology, port)

    def has_failed(self, problem: UnconfirmedProblem) -> bool:
        lacks_topology = not self.topology.origin.host and not problem.needs_watch
        return lacks_topology or not problem.hosts <= self.facts.renewed

    def covers_its_hosts(self, earlier: Mapping[str, PortState]) -> bool:
        """Tell whether a part has the port of each tap on the collected hosts, and each port that was bound to them earlier."""
        ports = self.topology.ports
        were_bound = {port for port, state in earlier.items() if state.host_id in self.topology.searched_hosts}
        taps = {tap for host in self.facts.renewed for tap in self.fleet.by_name[host].taps if tap.startswith("tap")}
        known_taps = {name for port in ports.values() for name in (port.interface, tap_name(port.id))}
        return were_bound.issubset(ports) and taps <= known_taps and not ports.malformed

    def covers(self, problem: UnconfirmedProblem) -> bool:
        """Tell whether a part has all that the suspicion rests on."""
        return problem.fits_part and problem.findings[0].subject.key in self.topology.ports and not self.could_miss(problem)

    def could_miss(self, problem: UnconfirmedProblem) -> bool:
        """Whether this look could have overlooked the problem: its check gave no result, or the topology is incomplete."""
        for finding in filter(is_problem, problem.findings):
            places = product([finding.check], (finding.subject.host, ""), (finding.subject.key, ""))
            if not self._blind_spots.isdisjoint(places):
                return True
        if self.topology.is_part:
            return not self.topology.is_finished_part
        return not (self._has_every_object if problem.kind == "object" else self.topology.ports.is_intact)

    @cached_property
    def _has_every_object(self) -> bool:
        return coverage_of(self.topology).complete


class Confirmation(Struct):
    """The results of a record while its suspicions are settled."""

    results: dict[str, CheckResults]  # by role
    rests_on: dict[str, Sequence[str]]  # for each check that compares readings, the fields in question
    of_slices: bool
    open: dict[str, UnconfirmedProblem] = field(default_factory=dict)  # by topic
    settled: dict[str, list[Finding]] = field(default_factory=dict)
    vms: dict[str, Vm] = field(default_factory=dict)  # by port
    ports: dict[str, PortState] = field(default_factory=dict)  # in the last snapshot
    host_ids: dict[str, str] = field(default_factory=dict)  # by inventory name, of the agents in NSDB
    oldest_version: int = 0  # in the first snapshot, which dates only its newest objects
    unresponsive: set[str] = field(default_factory=set)  # hosts that have not answered from the start
    revised: dict[FindingKey, Finding] = field(default_factory=dict)  # later results of the checks that compare no readings
    resampling: Resampling = field(default_factory=Resampling)
    latest: LatestState = field(default_factory=LatestState)
    rounds_done: int = 0
    rounds_with_changes: int = 0
    tool_errors: list[str] = field(default_factory=list)  # of the looks
    is_preliminary: bool = False  # the slow checks are still to come
    has_broken_nodes: bool = False  # as far as that is known without them

    @classmethod
    def begin(cls, facts: LoadedFacts, check_config: CheckConfig, results: dict[str, CheckResults]) -> Confirmation:
        """Find the suspicions: problems that come from comparing readings of different moments, grouped by the object they are about."""
        record = facts.record
        comparing = [check for check in check_config.checks_of(*results) if compares_across_time(check, record)]
        confirmation = cls(results, {check.id: check.definition.rests_on or () for check in comparing}, is_sliced(record))
        unconfirmed = find_unconfirmed(record, check_config, results, confirmation._first_findings())
        topology = topology_of(record)
        confirmation.ports = _port_states(topology)
        confirmation.oldest_version = min(topology.versions.values(), default=0)
        confirmation.plan_resampling(check_config)
        if not unconfirmed and not confirmation.resampling.open:
            return confirmation
        overview = HostOverview.of(record, check_config)
        confirmation.vms = {vm.port: vm for vm in overview.vms}
        confirmation.host_ids = {host.name: host.host_id for host in facts.hosts if host.host_id and host.host_id in topology.hosts}
        confirmation.unresponsive = set(filter(record.failed_to_respond, record.hosts()))
        by_problem_key = group_by(confirmation._first_findings(), problem_key_of)
        for problem_key in dict.fromkeys(map(problem_key_of, unconfirmed)):
            confirmation.open[problem_key] = confirmation._build_problem(by_problem_key[problem_key], topology)
        return confirmation

    def plan_resampling(self, check_config: CheckConfig) -> None:
        """Note the inconclusive findings that no failure explains, and that no test has ruled out."""
        results = self.results_so_far()
        findings = (finding for of_role in results.values() for finding in of_role.reported() if finding.check not in self.rests_on)
        self.resampling.open = {}
        for finding in without_symptoms([finding for finding in findings if finding.is_inconclusive], results, check_config):
            tests = product(results.values(), check_config.edges.traits[finding.check].ruled_out_by)
            if any(_has_passed(of_role, test, finding) for of_role, test in tests):
                self.revised[finding_key(finding)] = _gone(finding, "refuted")
            else:
                self.resampling.open[finding_key(finding)] = finding

    @property
    def _is_busy(self) -> bool:
        return self.rounds_with_changes > 1

    def plan_next_round(self, record: Record, available: Collection[str]) -> RoundPlan | None:
        """What the next look must ask; None if no further look can settle anything."""
        chosen, hosts = self._choose_for_next_round(set(available))
        # Even a first look that can ask nobody is taken: a record without looks is treated as one from an older version.
        is_first = bool(self.open) and not self.rounds_done
        # In a busy cloud each pass meets new changes, so only the first that are met get a pass of their own.
        is_needed = is_first or any(problem.blocker != "overtaken" or not self._is_busy for problem in chosen)
        samples = self.resampling.addresses(set(available) - self.unresponsive)
        if not (is_needed or samples) or self.rounds_done == len(CONFIRMATION_ROUNDS):
            return None
        keys = [finding.subject.key for problem in chosen for finding in problem.findings]
        vm_ids = [self.vms[key].server for key in keys if key in self.vms]
        if self.of_slices:
            hosts |= server_hosts(record).intersection(available) - self.unresponsive
        return self._build_plan(chosen, sorted(hosts.union(samples)), vm_ids, samples, self._part(record, keys, hosts))

    def _build_plan(
        self,
        chosen: Sequence[UnconfirmedProblem],
        hosts: list[str],
        vm_ids: list[str | None],
        samples: Mapping[str, list[str]],
        part: list[str],
    ) -> RoundPlan:
        watched = [host for problem in chosen if problem.needs_watch for host in problem.hosts]
        needs_counters = self.of_slices or watched or samples or any(problem.kind == "pair" for problem in chosen)
        flows = [problem.findings[0] for problem in chosen if problem.kind == "flow"]
        return RoundPlan(
            problem_count=len(chosen) + len(self.resampling.open),
            hosts=hosts,
            suspected_hosts=sorted(set(hosts).union(*(problem.hosts for problem in self.open.values()))),
            vm_ids=vm_ids,
            rounds=[1, 2] if needs_counters else [1],
            reads_topology=bool(samples) or not watched or len(watched) < len(chosen),
            watched=watched,
            addresses=_addresses_to_sample(samples, flows),
            waits_for_flow_expiry=bool(flows and self.rounds_done),
            part=part,
        )

    def _may_read_part(self, record: Record) -> bool:
        """Tell whether the next pass should read only a part. What the first pass leaves open needs everything."""
        if self.rounds_done or self.of_slices or self.resampling.open or record.run.playbook.question:
            return False
        topology = topology_of(record)
        if self.is_preliminary and not is_consistent_snapshot(topology):  # each finding of the intents may need all passes
            return False
        has_parts = topology.origin.source == "nsdb" and not topology.origin.is_legacy_nsdb
        return has_parts and intent_verification.is_large_run(record, topology) and all(problem.fits_part for problem in self.open.values())

    def _part(self, record: Record, ports: Collection[str], hosts: set[str]) -> list[str]:
        """Return the UUIDs of these ports and hosts, or none if everything must be read."""
        if not (hosts and hosts.issubset(self.host_ids) and self._may_read_part(record)):
            return []
        return sorted({*ports, *(self.host_ids[host] for host in hosts)})

    def _choose_for_next_round(self, available: set[str]) -> tuple[list[UnconfirmedProblem], set[str]]:
        """The suspicions that the next look will check, worst first, and the hosts to ask for them (at most MAX_HOSTS).

        A suspicion is skipped if one of its hosts is not available, or if an earlier look could not read its evidence ("unread").
        """
        chosen = []
        hosts: set[str] = set()
        for problem in sorted(self.open.values(), key=lambda problem: worst(problem.findings)):
            can_be_read = problem.blocker != "unread" and problem.hosts <= available
            if can_be_read and len(hosts | problem.hosts) <= MAX_HOSTS:
                chosen.append(problem)
                hosts |= problem.hosts
        return chosen, hosts

    def checks_to_repeat(self, check_config: CheckConfig, topology: Topology) -> list[Check]:
        """Return all checks of the run. Those that simulate a large cloud are repeated only if its topology is in question."""
        doubts_topology = any(problem.kind in ("object", "fleet") for problem in self.open.values())
        if topology.searched_hosts or (len(topology.ports) >= intent_verification.LARGE_CLOUD_PORTS and not doubts_topology):
            check_config = check_config.without_slow_checks()
        evaluated = {check for results in self.results.values() for check in results.asserts}
        return [check for check in check_config.checks if check.id in evaluated]

    def apply_round(self, this_round: ConfirmationRound) -> None:
        """Settle what this look confirms or rules out."""
        self.rounds_done += 1
        had_gap = any(problem.is_gap for problem in self.open.values())
        by_problem_key = group_by((finding for finding in this_round.findings if finding.check in self.rests_on), problem_key_of)
        self._advance_all(by_problem_key, this_round)
        self._admit(by_problem_key, this_round, had_gap)
        self._add_new_failures(this_round)
        self._clear_resampled(this_round)
        self._update_vms(this_round)
        self.rounds_with_changes += any(problem.blocker == "overtaken" for problem in self.open.values())
        self.ports |= _port_states(this_round.topology)

    def _advance_all(self, by_problem_key: dict[str, list[Finding]], this_round: ConfirmationRound) -> None:
        """Advance each open suspicion, and take its findings out of by_topic."""
        # A finding about several objects is filed under the first, which may be gone by now.
        by_claim = {
            claim: problem_key
            for problem_key, findings in by_problem_key.items()
            for finding in findings
            for claim in self._claims(finding)
        }
        left_open = self._beyond_part(this_round)
        for problem_key, before in list(self.open.items()):
            problem_keys = dict.fromkeys([problem_key, *(by_claim[claim] for claim in before.claims if claim in by_claim)])
            now = self._build_problem(
                [finding for related in problem_keys for finding in by_problem_key.pop(related, ())], this_round.topology
            )
            if problem_key not in left_open:
                self._advance(problem_key, before, now, this_round)
            if before.kind == "port" and problem_key not in self.open:
                port = before.findings[0].subject.key
                self.latest.vms[port] = this_round.vms.get(port)

    def _beyond_part(self, this_round: ConfirmationRound) -> set[str]:
        """Return the topics that must wait for a whole snapshot. If anything else has changed, all do, so that another pass follows."""
        if not this_round.is_narrow:
            return set()
        if self._new_failures(this_round) or not this_round.covers_its_hosts(self.ports):
            return set(self.open)
        return {problem_key for problem_key, problem in self.open.items() if not this_round.covers(problem)}

    def _clear_resampled(self, this_round: ConfirmationRound) -> None:
        for finding in self.resampling.cleared_by(this_round.passed, this_round.facts.renewed):
            self.revised[finding_key(finding)] = _gone(finding, "refuted")

    def _admit(self, by_problem_key: dict[str, list[Finding]], this_round: ConfirmationRound, had_gap: bool) -> None:
        """Open a suspicion for each disagreement that fails only now. After a gap, an object's warning may be new as well."""
        known = group_by(self._first_findings(), problem_key_of) | self.settled
        ends_stable_run = self.rounds_done == len(CONFIRMATION_ROUNDS) and not self.rounds_with_changes
        for problem_key, findings in by_problem_key.items():
            problem = self._build_problem(findings, this_round.topology)
            may_be_old = had_gap and problem.kind == "object"
            counts = is_problem if may_be_old else _is_failure
            is_known = any(counts(finding) or TRANSITIONAL_STATE in finding.values for finding in known.get(problem_key, ()))
            if is_known or not any(map(counts, findings)):
                continue
            is_overtaken = this_round.is_changing(problem, self.ports) and not may_be_old and not ends_stable_run
            self.open[problem_key] = replace(problem, constant=set(), blocker="overtaken" if is_overtaken else "new")
            self.vms = this_round.vms

    def _update_vms(self, this_round: ConfirmationRound) -> None:
        """Note the VMs that this pass shows to work, and those that it leaves in doubt although no check fails."""
        decided = {finding.subject.key for finding in this_round.findings if _is_failure(finding) or TRANSITIONAL_STATE in finding.values}
        for vm in this_round.vms.values():
            port = this_round.topology.ports.get(vm.port)
            if port is None or vm.host not in this_round.facts.renewed or vm.port in decided:
                continue
            is_in_doubt = vm.attachment == "unproven" and not is_newly_bound(this_round.topology, port)
            if is_in_doubt or (vm.port in self.latest.vms and vm.attachment == "plugged"):
                self.latest.vms[vm.port] = vm

    def _new_failures(self, this_round: ConfirmationRound) -> dict[FindingKey, Finding]:
        """Return the failures that have begun since the first collection, and that need no confirmation."""
        known = {finding_key(finding) for results in self.results.values() for finding in filter(_is_failure, results.reported())}
        failures = (finding for finding in filter(_is_failure, this_round.findings) if finding.check not in self.rests_on)
        return {finding_key(failure): failure for failure in failures if finding_key(failure) not in known}

    def _add_new_failures(self, this_round: ConfirmationRound) -> None:
        """Keep the new failures. A part proves only those of the hosts that it was read for."""
        new = self._new_failures(this_round)
        if this_round.is_narrow:
            self.revised |= {key: failure for key, failure in new.items() if failure.subject.host in this_round.facts.renewed}
        elif new:
            self.revised |= new
            self.latest.groups = list(redundancy_groups(this_round.fleet))

    def _advance(self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound) -> None:
        """Settle one suspicion, or note why it stays open. before, now: as the last look and this one show it."""
        if not before.hosts.issubset(this_round.collected):
            return
        if this_round.has_failed(before):
            before.blocker = "unread"
        elif before.needs_watch:
            self._settle(problem_key, now.findings)
        else:
            self._compare(problem_key, before, now, this_round)

    def _compare(self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound) -> None:
        """Confirm what is unchanged, clear what is gone, and keep the rest open."""
        has_eased = not now.claims or worst(filter(is_problem, now.findings)) > worst(before.findings)
        if has_eased and this_round.could_miss(before):
            before.blocker = "changing" if this_round.topology.overlaps_writes else "unread"
            return
        was_overtaken = before.blocker == "overtaken"  # a sighting that a change explains confirms nothing
        confirmed = self._confirmed(before, now) if now.hosts.issubset(this_round.collected) and not was_overtaken else []
        if confirmed:
            self._settle(problem_key, confirmed)
        elif now.claims:
            is_overtaken = was_overtaken and now.claims != before.claims and this_round.is_changing(now, self.ports)
            self.open[problem_key] = replace(
                now, constant=before.constant & now.constant, blocker="overtaken" if is_overtaken else "changing"
            )
        else:
            self._clear(problem_key, before, now, this_round)

    def _clear(self, problem_key: str, before: UnconfirmedProblem, now: UnconfirmedProblem, this_round: ConfirmationRound) -> None:
        """Clear a disagreement that is no longer seen. One that only traffic shows needs evidence of health."""
        if (
            before.kind == "flow"
            and not this_round.clears_flow(before.findings[0])
            and not this_round.has_caught_up_with(before.findings[0])
        ):
            before.blocker = "idle"
        elif before.kind == "pair" and not self.of_slices and not this_round.follows_a_move:
            self._settle(problem_key, before.findings)  # no server has moved, so the misled traffic has only paused
        else:
            self._settle(problem_key, now.findings or [_gone(finding, "gone") for finding in before.findings])

    def _confirmed(self, before: UnconfirmedProblem, now: UnconfirmedProblem) -> list[Finding]:
        """The findings that are unchanged; none while a worse one is still changing."""
        if now.findings and now.is_gap:  # two readings may each have lacked another object
            return []
        if now.may_linger and self.rounds_done == 1:
            return []
        lasting = {claim for claim, versions in now.claims.items() if before.claims.get(claim) == versions}
        # An object with a new version may have been fixed and broken again, but hardly before every look: the last one ignores versions.
        if self.rounds_done == len(CONFIRMATION_ROUNDS):
            lasting |= before.constant & now.constant
        confirmed = [finding for finding in now.findings if not lasting.isdisjoint(self._claims(finding))]
        return confirmed if confirmed and worst(confirmed) == worst(filter(self._claims, now.findings)) else []

    def _settle(self, problem_key: str, findings: list[Finding]) -> None:
        self.settled[problem_key] = findings
        del self.open[problem_key]

    def concluded(self, record: Record, check_config: CheckConfig) -> Confirmation:
        """With nothing left open. Suspicions become unknown; if no look was taken, they stand unless a change may explain them."""
        settled = dict(self.settled)
        changes = ConcurrentChanges(record)
        for problem_key, problem in self.open.items():
            if problem.blocker == "overtaken":
                settled[problem_key] = [_gone(finding, "overtaken") for finding in problem.findings]
            elif self.rounds_done:
                settled[problem_key] = [_unconfirmed(finding, problem.blocker, check_config) for finding in problem.findings]
            elif changes.is_overtaken(list(filter(is_problem, problem.findings))):
                settled[problem_key] = [_gone(finding, "overtaken") for finding in problem.findings]
            elif changes.was_being_written(problem.findings[0]) or problem.kind in ("pair", "flow"):
                settled[problem_key] = [_unconfirmed(finding, "changing", check_config) for finding in problem.findings]
        return replace(self, open={}, settled=settled)

    def results_so_far(self) -> dict[str, CheckResults]:
        """Return the first results, with what the confirmation has settled or found."""
        later = group_by(chain(self.revised.values(), *self.settled.values()), lambda finding: finding.check)

        def is_current(finding: Finding) -> bool:
            return (
                problem_key_of(finding) not in self.settled if finding.check in self.rests_on else finding_key(finding) not in self.revised
            )

        def updated(results: CheckResults) -> CheckResults:
            findings = {check: [*filter(is_current, results.reported(check)), *later.get(check, ())] for check in results.asserts}
            return replace(results, findings=findings, latest=self.latest, tool_errors=[*results.tool_errors, *self.tool_errors])

        return {role: updated(results) for role, results in self.results.items()}

    def is_unconfirmed(self, finding: Finding) -> bool:
        return finding.check in self.rests_on and problem_key_of(finding) in self.open

    def completed_by(self, whole: Confirmation) -> Confirmation:
        """Go on with a new review of all checks. If it suspects anything else than this one, it must consider the looks again."""
        unconfirmed = (finding for problem in whole.open.values() for finding in problem.findings)
        has_same_problems = whole.open.keys() <= {*self.open, *self.settled}
        if self.of_slices or not has_same_problems or any(finding.check not in self.rests_on for finding in unconfirmed):
            return whole
        return replace(self, results=whole.results, rests_on=whole.rests_on, is_preliminary=False)

    def _first_findings(self) -> list[Finding]:
        return [finding for results in self.results.values() for check in self.rests_on for finding in results.reported(check)]

    def _build_problem(self, findings: list[Finding], topology: Topology) -> UnconfirmedProblem:
        def version(uuid: str) -> int:
            return max(topology.versions.get(uuid, 0), self.oldest_version)  # a part also dates older objects

        claims = {claim: list(map(version, UUID.findall(claim))) for finding in findings for claim in self._claims(finding)}
        subjects = [finding.subject for finding in findings]
        hosts = {host for subject in subjects for host in (subject.host, subject.peer)}
        hosts.update(self.vms[subject.key].host for subject in subjects if subject.host and subject.key in self.vms)
        return UnconfirmedProblem(findings, claims, set(claims), hosts - self.unresponsive - {""})

    def _claims(self, finding: Finding) -> list[str]:
        """Keys for recognising a problem in another look: its check, status, host and `rests_on` values, one key per list element."""
        if not is_problem(finding):
            return []
        values = [finding.values.get(name) for name in self.rests_on[finding.check]] or [finding.subject]
        choices = (value if value and isinstance(value, list) else [value] for value in values)
        return [repr((finding.check, finding.status, finding.subject.host, *choice)) for choice in product(*choices)]


def _is_failure(finding: Finding) -> bool:
    return finding.status == "fail"


def _has_passed(results: CheckResults, test: str, finding: Finding) -> bool:
    """Tell whether a test has passed on all paths of the finding's host or pair of hosts."""
    ends = finding.subject.host, finding.subject.peer
    untested = {(other.subject.host, other.subject.peer) for other in results.reported() if other.check == test}
    return ends in results.passed_pairs(test) and ends not in untested


def _addresses_to_sample(samples: Mapping[str, list[str]], flows: Sequence[Finding]) -> dict[str, list[str]]:
    """Add both ends of each suspected flow to the addresses of its host."""
    addresses = {host: list(wanted) for host, wanted in samples.items()}
    for flow in flows:
        addresses.setdefault(flow.subject.host, []).extend(flow.values.get(end, "") for end in ("source", "destination"))
    return addresses


def _gone(finding: Finding, how: str) -> Finding:
    """Downgrade a finding that no longer holds to "info". how: "gone", "refuted" or "overtaken", which selects the message."""
    message = t(f"confirmation.{how}", message=finding.reason or finding.message)
    if how == "refuted":  # nothing has changed, so there is no need to check again
        return replace(finding, status="info", message=message, reason="", remedy="", values={})
    return replace(finding, status="info", message=message, reason="", remedy=t("confirmation.again"), values={CONFIRMATION: how})


def _unconfirmed(finding: Finding, blocker: str, check_config: CheckConfig) -> Finding:
    """Turn a problem that no look could confirm into "unknown". obstacle: the reason, as in UnconfirmedProblem.

    A finding about a pair of hosts keeps its status: its packet loss was measured, even if not recently.
    """
    is_pair = finding.subject.kind == "pair"
    is_uncompared = is_pair and finding.status == "unknown" and bool(check_config.details[finding.check].shows)
    if is_uncompared:
        return replace(finding, remedy=t("confirmation.tunnel_fix"), values={CONFIRMATION: "unsettled"})
    if is_pair or not (is_problem(finding) or needs_watch(finding)):
        return finding
    reason = t(f"confirmation.{blocker}", message=finding.message)
    values = {CONFIRMATION: "unsettled"} if finding.status == "fail" else {}
    return replace(
        finding,
        status="unknown",
        message=reason,
        reason=reason,
        remedy=t("confirmation.idle_fix" if blocker == "idle" else "confirmation.fix"),
        values=values,
    )
