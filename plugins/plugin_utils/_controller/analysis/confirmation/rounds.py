# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a run's confirmation rounds, and turn its unconfirmed findings into final ones.

An unconfirmed problem is a group of findings that may only result from reading the hosts and the topology at different times. A
confirmation round collects from some hosts again, and then takes a new snapshot of the topology. The hosts' output then lies between two
snapshots, so a disagreement with both cannot come from a change in between. No clocks are compared.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cached_property
from itertools import chain, product
from typing import Final, Literal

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
from ...model import AFFECTED_PORTS, UUID, Finding, FindingState, Vm
from ...record.findings import CheckResults, LatestState
from ...record.record import CONFIRMATION_ROUNDS, Record
from ...texts import t
from ...topology.model import Topology, group_by
from .. import intent_verification
from ..check_config import CheckConfig
from ..facts import Facts
from ..host_facts import topology_of
from .concurrent_changes import ConcurrentChanges
from .lost_output import LostSamples, with_new_evidence
from .recent_writes import RecentWrites
from .recovery import Recovery
from .resampling import Resampling
from .thin_samples import ThinSamples, hosts_to_sample
from .unconfirmed import (
    UnconfirmedProblem,
    compares_across_time,
    find_unconfirmed,
    is_consistent_snapshot,
    is_problem,
    is_sliced,
    needs_more_traffic,
    needs_watch,
    problem_key_of,
    server_hosts,
    without_symptoms,
    worst_status_rank,
)

MAX_HOSTS = 100  # per confirmation round
_PROPAGATION_S = 3  # a real agent took up to 2.2 s to act on a change
_ANY = ""  # as a subject's host or key: no particular one
_EXPLAINED_BY_CHANGE: Final = "overtaken"  # a change during the run explains the finding


class RoundPlan(Struct, frozen=True):
    """The data that the next confirmation round must collect."""

    problem_count: int
    hosts: list[str]
    suspected_hosts: list[str]  # `hosts`, plus the hosts of the problems that must wait for a later round
    vm_ids: list[str | None]  # the UUIDs of the VMs whose state is fetched from Nova
    collection_rounds: list[int]  # the collection rounds to repeat: [1] or [1, 2]
    reads_topology: bool
    watched_hosts: list[str]  # the hosts whose agent may be hung, and is sampled repeatedly
    sampled_hosts: list[str]  # the hosts that had a thin sample or lost one, and repeat their probes
    addresses: dict[str, list[str]]  # by host, the addresses whose flows are sampled first
    waits_for_flow_expiry: bool  # whether flows that are older than the first snapshot must expire before the round starts
    partial_read_ids: list[str]  # the UUIDs of the ports and hosts to read, without querying Neutron; empty to read everything


class PortState(Struct, frozen=True):
    """A virtual port's binding in one snapshot: the UUID of its host, or None if it is unbound, and whether it is active."""

    host_id: str | None
    is_active: bool


def _port_states(topology: Topology) -> dict[str, PortState]:
    return {port.id: PortState(port.host_id, port.is_active) for port in topology.ports.values()}


class ConfirmationRound:
    """The results of one confirmation round. The absence of a finding only counts where the round could have detected it.

    Attributes:
        facts: The run's facts, updated with this round's output.
        has_partial_snapshot: Whether the round read only the part of the topology in RoundPlan.partial_read_ids.
        checks: The IDs of the checks that the round repeated.
        findings: Their findings.
        requested_hosts: The hosts that the round tried to collect from.
        passed: The keys of the findings that passed, only for the checks that were inconclusive, had thin samples or failed.
    """

    def __init__(
        self,
        facts: Facts,
        checks: Collection[str],
        findings: Sequence[Finding],
        requested_hosts: set[str],
        passed: Collection[FindingKey],
        earlier_vms: dict[str, Vm],
    ) -> None:
        self.facts = facts
        self.fleet = facts.build_fleet_index()
        self.topology = facts.topology
        self.has_partial_snapshot = bool(self.topology.searched_hosts)
        self.checks = checks
        self.findings = findings
        self.requested_hosts = requested_hosts
        self.passed = passed
        self._earlier_vms = earlier_vms
        undecided = (finding for finding in findings if finding.status in ("unknown", "error") and not finding.subject.peer)
        # (check ID, host, subject key) without a result. A check of the topology has no host, so its gap covers all objects.
        self._blind_spots = {
            (finding.check, finding.subject.host, finding.subject.key if finding.subject.host else _ANY) for finding in undecided
        }

    @cached_property
    def vms(self) -> dict[str, Vm]:
        """The VMs by port ID. After a partial read, the VMs outside that part keep their earlier state."""
        vms = {vm.port: vm for vm in all_vms(self.fleet)}
        if not self.has_partial_snapshot:
            return vms
        # A partial snapshot does not show whether a network has external connectivity, so the earlier value is kept.
        earlier = self._earlier_vms
        updated_vms = {
            port: replace(vm, has_external_connectivity=earlier.get(port, vm).has_external_connectivity) for port, vm in vms.items()
        }
        return {port: vm for port, vm in earlier.items() if port not in self.topology.ports} | updated_vms

    @property
    def has_recent_port_change(self) -> bool:
        """Whether a port may have been bound, unbound or deleted in the last minutes."""
        return any(change.age_s <= PLUG_LIMIT_S and change.kind in ("Port", "Host") for change in self.topology.changes)

    def proves_flow_harmless(self, finding: Finding) -> bool:
        """Return whether there is evidence that a datapath flow which disagreed with the topology was harmless.

        That is so if one of its ports has been deleted, it was sampled before the change could reach the agent, or the same traffic now has
        a correct flow. The flow's absence proves nothing, because a stale agent's flows also expire when their clients give up.
        """
        has_lost_port = any(map(self.topology.ports.lacks, finding.values.get(AFFECTED_PORTS, ())))
        if has_lost_port or _was_sampled_soon_after_change(finding, _PROPAGATION_S):
            return True
        entries = self.facts.fleet_facts["revalidated_flows"] or ()
        return any(entry.host == finding.subject.host and finding.values.get("traffic") in entry.agreeing for entry in entries)

    def now_agrees_with_flow(self, flow: Finding) -> bool:
        """Return whether a flow that seemed wrong agrees with this round's snapshot, and so was merely newer than the previous one."""
        traffic = flow.values.get("traffic", "")
        matching_replays = (
            replay for replay in self._earlier_replays if replay.host.name == flow.subject.host and replay.matches_traffic_key(traffic)
        )
        return {replay.verdict for replay in matching_replays} == {"agrees"}

    @cached_property
    def _earlier_replays(self) -> list[FlowReplay]:
        """The results of simulating the previously sampled flows against this round's topology."""
        return build_replays(index_hosts(self.facts.hosts_before_refresh, self.topology))

    def is_explained_by_change(self, problem: UnconfirmedProblem, earlier: Mapping[str, PortState]) -> bool:
        """Return whether a change in progress explains a problem that this round shows.

        For a VM's port, that means the VM is stopped or in a transitional state, or the port has just been created, moved, bound, activated
        or deactivated. A wrong flow must be harmless, or still have time to expire. For other problems, any recent write to NSDB is enough.

        Args:
            earlier: The state of the ports before this round, by port ID.
        """
        if problem.kind == "flow":
            flow = problem.findings[0]
            return self.proves_flow_harmless(flow) or _was_sampled_soon_after_change(flow, FLOW_LIFETIME_S)
        vm = self.vms.get(problem.findings[0].subject.key)
        port = self.topology.ports.get(vm.port) if vm and problem.kind == "port" else None
        if vm is None or port is None:
            return not is_consistent_snapshot(self.topology)
        if vm.attachment in ("stopped", "in_transition"):
            return True
        before = earlier.get(port.id)
        now = PortState(port.host_id, port.is_active)
        if before is None or before.host_id != now.host_id:
            return True
        if before.is_active and not now.is_active:
            # If the tap was still in the datapath, the port was deactivated after the host's output was collected.
            host = self.fleet.by_name.get(vm.host)
            return bool(host and is_in_datapath(host, vm.interface))
        return before != now or is_newly_bound(self.topology, port)

    def lacks_data_for(self, problem: UnconfirmedProblem) -> bool:
        """Return whether this round lacks data that the problem needs: new output from one of its hosts, or the topology.

        A possibly hung agent is checked by watching its host, which needs no topology.
        """
        lacks_topology = not self.topology.origin.host and not problem.needs_watch
        return lacks_topology or not problem.hosts <= self.facts.refreshed_hosts

    def covers_its_hosts(self, earlier: Mapping[str, PortState]) -> bool:
        """Return whether this round's partial snapshot has all the ports of the hosts that it collected from.

        It must have a port for each tap on those hosts, every port that was bound to them in `earlier`, and no malformed port.
        """
        ports = self.topology.ports
        were_bound = {port for port, state in earlier.items() if state.host_id in self.topology.searched_hosts}
        taps = {tap for host in self.facts.refreshed_hosts for tap in self.fleet.by_name[host].taps if tap.startswith("tap")}
        known_taps = {name for port in ports.values() for name in (port.interface, tap_name(port.id))}
        return were_bound.issubset(ports) and taps <= known_taps and not ports.malformed

    def can_decide(self, problem: UnconfirmedProblem) -> bool:
        """Return whether this round's partial snapshot can decide a problem: it has the problem's ports, and the checks gave a result."""
        return problem.can_use_partial_snapshot and problem.ports <= self.topology.ports.keys() and not self.could_miss(problem)

    def could_miss(self, problem: UnconfirmedProblem) -> bool:
        """Return whether this round could have overlooked the problem, because a check gave no result or the snapshot is incomplete."""
        if any(map(self._could_not_check, problem.findings)):
            return True
        if self.topology.is_partial_read:
            return not self.topology.is_finished_partial_read
        if problem.kind == "object":
            return not self._has_every_object
        return not self.topology.ports.is_intact

    def with_unchecked(self, confirmed: list[Finding], before: UnconfirmedProblem) -> list[Finding]:
        """Add a problem's earlier findings that this round could not check, because a symptom would otherwise pass for the cause."""
        checks = {finding.check for finding in confirmed}
        return [*confirmed, *(finding for finding in before.findings if finding.check not in checks and self._could_not_check(finding))]

    def _could_not_check(self, finding: Finding) -> bool:
        """Return whether an earlier finding is a problem for which its check gave no result in this round."""
        result_keys = product([finding.check], (finding.subject.host, _ANY), (finding.subject.key, _ANY))
        return is_problem(finding) and not self._blind_spots.isdisjoint(result_keys)

    @cached_property
    def _has_every_object(self) -> bool:
        return coverage_of(self.topology).complete


class Confirmation(Struct):
    """The state of a run's confirmation: the first check results, and the problems that are still open or have been settled.

    Create it with begin(), alternate plan_next_round() and apply_round(), and finish with concluded(). A "comparing check" is one that
    compares data read at different times, so that its findings may need confirmation.
    """

    results: dict[str, CheckResults]  # by role
    claim_fields_by_check: dict[str, Sequence[str]]  # for each comparing check, the fields that must be the same in the next round
    is_sliced_run: bool  # the record was merged from slices
    open_problems: dict[str, UnconfirmedProblem] = field(default_factory=dict)  # by problem_key_of()
    settled_problems: dict[str, list[Finding]] = field(default_factory=dict)  # the final findings of each closed problem
    vms: dict[str, Vm] = field(default_factory=dict)  # by port
    port_states: dict[str, PortState] = field(default_factory=dict)  # in the last snapshot
    host_ids: dict[str, str] = field(default_factory=dict)  # the UUIDs of the agents in NSDB, by inventory name
    oldest_version: int = 0  # the lowest in the first snapshot, which has versions only for its newest objects
    unresponsive: set[str] = field(default_factory=set)  # hosts that did not respond to the first collection
    revised_findings: dict[FindingKey, Finding] = field(default_factory=dict)  # later results of checks that need no confirmation
    resampling: Resampling = field(default_factory=Resampling)
    thin_samples: ThinSamples = field(default_factory=ThinSamples)
    to_sample_again: list[Finding] = field(default_factory=list)  # the undecided thin samples that no definite failure explains
    lost_samples: LostSamples = field(default_factory=LostSamples)
    recovery: Recovery = field(default_factory=Recovery)
    latest_state: LatestState = field(default_factory=LatestState)
    rounds_done: int = 0
    rounds_with_changes: int = 0
    tool_errors: list[str] = field(default_factory=list)  # crashes of our own code in the confirmation rounds
    is_preliminary: bool = False  # the slow checks are still to come
    has_broken_nodes: bool = False  # NSDB has broken nodes, as far as is known without the slow checks

    @classmethod
    def begin(cls, facts: Facts, check_config: CheckConfig, results: dict[str, CheckResults]) -> Confirmation:
        """Start the confirmation of a run's first check results, which are given by role.

        Findings that may only result from reading their sources at different moments are grouped by the object they are about. Each group
        becomes an open problem.
        """
        record = facts.record
        comparing_checks = [check for check in check_config.checks_of(*results) if compares_across_time(check, record)]
        claim_fields: dict[str, Sequence[str]] = {check.id: check.definition.rests_on or () for check in comparing_checks}
        thin_samples = ThinSamples.among(finding for role_results in results.values() for finding in role_results.reported())
        confirmation = cls(results, claim_fields, is_sliced(record), thin_samples=thin_samples, lost_samples=LostSamples.of(facts))
        unconfirmed = find_unconfirmed(record, check_config, results, confirmation._initial_comparison_findings())
        topology = topology_of(record)
        confirmation.port_states = _port_states(topology)
        confirmation.oldest_version = min(topology.write_times_s.values(), default=0)
        confirmation.plan_resampling(check_config)
        if not (unconfirmed or confirmation.takes_samples):
            return confirmation
        confirmation.vms = {vm.port: vm for vm in facts.overview.vms}
        confirmation.host_ids = {host.name: host.host_id for host in facts.hosts if host.host_id and host.host_id in topology.hosts}
        confirmation.unresponsive = set(filter(record.failed_to_respond, record.hosts()))
        by_problem_key = group_by(confirmation._initial_comparison_findings(), problem_key_of)
        for problem_key in dict.fromkeys(map(problem_key_of, unconfirmed)):
            confirmation.open_problems[problem_key] = confirmation._build_problem(by_problem_key[problem_key], topology)
        return confirmation

    def plan_resampling(self, check_config: CheckConfig) -> None:
        """Choose the thin samples and the inconclusive findings of packet loss for which the next round should sample more traffic.

        A finding is skipped if a definite failure explains it. It is marked as refuted if a check that rules it out has passed for the same
        hosts.
        """
        results = self.results_so_far()
        findings = (
            finding
            for role_results in results.values()
            for finding in role_results.reported()
            if not self._is_subject_to_confirmation(finding)
        )
        self.to_sample_again = without_symptoms(self.thin_samples.pending(), results, check_config)
        self.resampling.inconclusive = {}
        for finding in without_symptoms([finding for finding in findings if needs_more_traffic(finding)], results, check_config):
            refuting_checks = product(results.values(), check_config.edges.traits[finding.check].ruled_out_by)
            host_pair = finding.subject.host, finding.subject.peer
            if any(host_pair in role_results.fully_passed_pairs(check_id) for role_results, check_id in refuting_checks):
                self.revised_findings[finding_key(finding)] = _downgrade_to_info(finding, "refuted")
            else:
                self.resampling.inconclusive[finding_key(finding)] = finding

    def _clear_unchecked(self, this_round: ConfirmationRound) -> None:
        """Withdraw the first collection's findings that lacked evidence, if this round has that evidence and finds nothing."""
        if this_round.has_partial_snapshot:
            return
        first_findings = (finding for results in self.results.values() for finding in results.reported())
        unchecked = [finding for finding in first_findings if finding.state == "no_evidence" and finding.check in this_round.checks]
        not_passed = (finding for finding in this_round.findings if finding.status != "info" or needs_watch(finding))
        found = {(finding.check, finding.subject.host) for finding in not_passed}
        for finding in with_new_evidence(unchecked, self.lost_samples, this_round.facts):
            if (finding.check, finding.subject.host) not in found:
                withdrawn = replace(finding, status="skipped", state="definite", reason=t("confirmation.passed"))
                self.revised_findings.setdefault(finding_key(finding), withdrawn)

    @property
    def takes_samples(self) -> bool:
        """Whether the next round must sample counters or traffic again."""
        return bool(self.resampling.inconclusive or self.to_sample_again or self._hosts_with_lost_samples)

    @property
    def _hosts_with_lost_samples(self) -> list[str]:
        """The hosts whose lost samples the next round should make up for. Only the first round does."""
        return [] if self.rounds_done else self.lost_samples.by_chance

    @property
    def _is_cloud_busy(self) -> bool:
        """Whether more than one round has run into changes in progress."""
        return self.rounds_with_changes > 1

    def plan_next_round(self, record: Record, available: Collection[str]) -> RoundPlan | None:
        """Plan the next confirmation round, or return None if no round is left or another could not settle anything.

        Args:
            available: The hosts that the run may contact.
        """
        chosen, hosts = self._choose_for_next_round(set(available))
        # The first round runs even if it has no hosts, because a record without rounds is treated as one from an older version.
        is_first = bool(self.open_problems) and not self.rounds_done
        # In a busy cloud every round runs into new changes, so only the first problems that a change explains get an extra round.
        is_needed = is_first or any(problem.why_open != _EXPLAINED_BY_CHANGE or not self._is_cloud_busy for problem in chosen)
        responsive = set(available) - self.unresponsive
        addresses_by_host = self.resampling.addresses(responsive)
        sampled_hosts = hosts_to_sample(self.to_sample_again, responsive)
        if self._hosts_with_lost_samples:
            sampled_hosts |= self.lost_samples.hosts_to_sample(responsive)
        if not (is_needed or addresses_by_host or sampled_hosts) or self.rounds_done == len(CONFIRMATION_ROUNDS):
            return None
        ports = set[str]().union(*(problem.ports for problem in chosen))
        if self.is_sliced_run:  # the servers' output comes from an earlier job, and may be hours old
            hosts |= server_hosts(record).intersection(available) - self.unresponsive
        return self._build_plan(
            chosen,
            sorted(hosts.union(addresses_by_host, sampled_hosts)),
            self._vms_to_look_up(chosen, topology_of(record)),
            addresses_by_host,
            sorted(sampled_hosts),
            self._ids_for_partial_read(record, ports, hosts) if len(chosen) == len(self.open_problems) else [],
        )

    def _vms_to_look_up(self, chosen: Sequence[UnconfirmedProblem], topology: Topology) -> list[str | None]:
        """Return the UUIDs of the VMs whose state the next round fetches from Nova, which may stop before the end of the list.

        Nova's answer alone settles a leftover, so the problems that are not `chosen` for this round are included. VMs that run nowhere come
        first, because the leftovers among them do not count towards the limit.

        Args:
            topology: The first snapshot. A partial one has only MidoNet's copy of a port, which does not tell Nova from Kuryr.
        """
        ports = (finding.subject.key for problem in (*chosen, *self.open_problems.values()) for finding in problem.findings)
        vms = [self.vms[port] for port in dict.fromkeys(ports) if port in self.vms and not topology.has_other_owner(port)]
        return [vm.server for vm in sorted(vms, key=lambda vm: vm.attachment != "stopped")]

    def _build_plan(
        self,
        chosen: Sequence[UnconfirmedProblem],
        hosts: list[str],
        vm_ids: list[str | None],
        samples: Mapping[str, list[str]],
        sampled_hosts: list[str],
        partial_read_ids: list[str],
    ) -> RoundPlan:
        """Assemble the plan of a confirmation round for the chosen problems.

        Collection round 2 is included only if counters must be read twice. The topology is read unless the round does nothing but watch
        agents that may be hung.

        Args:
            samples: The addresses whose flows must be sampled again, by host.
            sampled_hosts: The hosts that had a thin sample or lost one.
            partial_read_ids: The UUIDs of the ports and hosts for a partial read of NSDB; empty to read everything.
        """
        watched = [host for problem in chosen if problem.needs_watch for host in problem.hosts]
        takes_samples = any((samples, sampled_hosts))
        only_watches_agents = bool(watched) and not takes_samples and len(watched) >= len(chosen)
        needs_counters = self.is_sliced_run or watched or takes_samples or any(problem.kind == "pair" for problem in chosen)
        flows = [problem.findings[0] for problem in chosen if problem.kind == "flow"]
        return RoundPlan(
            problem_count=len(chosen) + len(self.resampling.inconclusive) + len(self.to_sample_again) + len(self._hosts_with_lost_samples),
            hosts=hosts,
            suspected_hosts=sorted(set(hosts).union(*(problem.hosts for problem in self.open_problems.values()))),
            vm_ids=vm_ids,
            collection_rounds=[1, 2] if needs_counters else [1],
            reads_topology=not only_watches_agents,
            watched_hosts=watched,
            sampled_hosts=sampled_hosts,
            addresses=_addresses_to_sample(samples, flows),
            waits_for_flow_expiry=bool(flows and self.rounds_done),
            partial_read_ids=partial_read_ids,
        )

    def _may_read_part(self, record: Record) -> bool:
        """Return whether the next round may read only a part of the topology, to save time in a large cloud.

        Only the first round may, and only if all open problems are about some ports and no traffic must be sampled again. Sliced runs
        are excluded, and the API and the legacy NSDB layout do not support partial reads. A run that began with a part reads that again.
        """
        topology = topology_of(record)
        if self.rounds_done or self.is_sliced_run or self.takes_samples or topology.is_partial_read:
            return False
        may_doubt_all_intents = not is_consistent_snapshot(topology) and RecentWrites.before(topology) is None
        if self.is_preliminary and may_doubt_all_intents:  # their violations may then need all rounds in full
            return False
        supports_partial_read = topology.origin.source == "nsdb" and not topology.origin.is_legacy_nsdb
        return (
            supports_partial_read
            and (intent_verification.is_large_run(record, topology) or bool(record.run.playbook.vm_options))
            and all(problem.can_use_partial_snapshot for problem in self.open_problems.values())
        )

    def _ids_for_partial_read(self, record: Record, ports: Collection[str], hosts: set[str]) -> list[str]:
        """Return the UUIDs of these ports and hosts for a partial read of NSDB, or an empty list if everything must be read."""
        # A round's part is recognised by the hosts that it names.
        hosts = hosts or set(sorted(self.vms[port].host for port in ports if port in self.vms)[-1:])
        if not (hosts and hosts.issubset(self.host_ids) and self._may_read_part(record)):
            return []
        return sorted({*ports, *(self.host_ids[host] for host in hosts)})

    def _choose_for_next_round(self, available: set[str]) -> tuple[list[UnconfirmedProblem], set[str]]:
        """Return the problems for the next round, worst first, and the hosts to collect from for them (at most MAX_HOSTS).

        A problem is skipped if one of its hosts is not available, or if an earlier round could not read its evidence ("unread").
        """
        chosen = []
        hosts: set[str] = set()
        for problem in sorted(self.open_problems.values(), key=lambda problem: worst_status_rank(problem.findings)):
            can_be_read = problem.why_open != "unread" and problem.hosts <= available
            if can_be_read and len(hosts | problem.hosts) <= MAX_HOSTS:
                chosen.append(problem)
                hosts |= problem.hosts
        return chosen, hosts

    def checks_to_repeat(self, check_config: CheckConfig, topology: Topology) -> list[Check]:
        """Return the run's checks to evaluate again for a confirmation round whose snapshot is `topology`.

        In a large cloud, and after a partial read, the slow checks are left out unless an open problem is about the topology itself.
        """
        has_topology_problem = any(problem.is_about_topology for problem in self.open_problems.values())
        is_large = bool(topology.searched_hosts) or len(topology.ports) >= intent_verification.LARGE_CLOUD_PORTS
        if is_large and not has_topology_problem:
            check_config = check_config.without_slow_checks()
        evaluated = {check for results in self.results.values() for check in results.asserts}
        return [check for check in check_config.checks if check.id in evaluated]

    @property
    def ports_to_verify(self) -> set[str]:
        """The UUIDs of the ports whose intents the next round verifies again in a large cloud; empty if it must verify all."""
        ports = [problem.ports for problem in self.open_problems.values() if problem.is_about_topology]
        is_large = len(self.port_states) >= intent_verification.LARGE_CLOUD_PORTS
        return set[str]().union(*ports) if is_large and all(ports) else set()

    def apply_round(self, this_round: ConfirmationRound) -> None:
        """Settle the open problems that a round confirms or rules out, and add the problems and failures that are new in it."""
        self.rounds_done += 1
        self._note_recoveries(this_round)
        had_gap = any(problem.is_topology_gap for problem in self.open_problems.values())
        by_problem_key = group_by((finding for finding in this_round.findings if self._is_subject_to_confirmation(finding)), problem_key_of)
        self._update_open_problems(by_problem_key, this_round)
        self._open_new_problems(by_problem_key, this_round, had_gap)
        self._add_new_failures(this_round)
        self._clear_resampled(this_round)
        self._add_thin_samples(this_round)
        self._clear_unchecked(this_round)
        self._update_vms(this_round)
        if any(problem.why_open == _EXPLAINED_BY_CHANGE for problem in self.open_problems.values()):
            self.rounds_with_changes += 1
        self.port_states |= _port_states(this_round.topology)

    def host_failures(self) -> list[Finding]:
        """Return the failures of hosts that need no further confirmation, including those that seem to be over."""
        so_far = (finding for results in self._latest_results().values() for finding in results.reported())
        return [finding for finding in so_far if _is_failure(finding) and finding.subject.host and not self.is_unconfirmed(finding)]

    def _note_recoveries(self, this_round: ConfirmationRound) -> None:
        refreshed = this_round.facts.refreshed_hosts
        failures = self.host_failures()
        resampled = self.thin_samples.checks | {check for check, _subject in self.resampling.inconclusive}  # rates, which never recover
        candidates = (failure for failure in failures if failure.subject.host in refreshed and failure.check not in resampled)
        passed = set(map(finding_key, candidates)).intersection(this_round.passed)
        failing = {finding_key(finding) for finding in this_round.findings if _is_failure(finding) and finding.subject.host in refreshed}
        self.recovery.add_round(failures, failing, passed)
        self.recovery.note_restarts(host for host in this_round.fleet.agents if host.name in refreshed)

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
        for problem_key, before in list(self.open_problems.items()):
            related_keys = [key_by_claim[claim] for claim in before.claims if claim in key_by_claim]
            current_findings = []
            for key in (problem_key, *related_keys):
                current_findings += by_problem_key.pop(key, [])
            now = self._build_problem(current_findings, this_round.topology)
            # A part may lack what shows a problem of the topology, so it can confirm one, but neither change nor clear it.
            needs_whole = this_round.has_partial_snapshot and before.is_about_topology and now.claims != before.claims
            if problem_key not in postponed and not needs_whole:
                self._update_problem(problem_key, before, now, this_round)
            if before.kind == "port" and problem_key not in self.open_problems:  # settled, so keep its VM's newest state for the report
                port = before.findings[0].subject.key
                self.latest_state.vms[port] = this_round.vms.get(port)

    def _problems_needing_full_snapshot(self, this_round: ConfirmationRound) -> set[str]:
        """Return the keys of the open problems that this round cannot decide because it read only a part of the topology.

        If the round shows a new failure or lacks ports of its hosts, all keys are returned, so that a round with a full snapshot follows.
        """
        if not this_round.has_partial_snapshot:
            return set()
        if self._new_failures(this_round) or not this_round.covers_its_hosts(self.port_states):
            return set(self.open_problems)
        return {problem_key for problem_key, problem in self.open_problems.items() if not this_round.can_decide(problem)}

    def _clear_resampled(self, this_round: ConfirmationRound) -> None:
        """Mark as refuted the inconclusive findings of packet loss that passed with this round's new traffic samples."""
        for finding in self.resampling.cleared_by(this_round.passed, this_round.facts.refreshed_hosts):
            self.revised_findings[finding_key(finding)] = _downgrade_to_info(finding, "refuted")

    def _add_thin_samples(self, this_round: ConfirmationRound) -> None:
        """Add this round's samples to those of the earlier collections. A thin one never replaces a failure of the same subject."""
        so_far = (finding for results in self.results_so_far().values() for finding in results.reported())
        failed = {finding_key(finding) for finding in so_far if _is_failure(finding) and finding.state != "thin"}
        findings = [finding for finding in this_round.findings if not (finding.state == "thin" and finding_key(finding) in failed)]
        self.thin_samples.add_round(findings, this_round.passed, this_round.facts.refreshed_hosts)

    def _open_new_problems(self, by_problem_key: dict[str, list[Finding]], this_round: ConfirmationRound, had_gap: bool) -> None:
        """Open a problem for each group of findings that fails for the first time in this round.

        The problem records whether a change in progress explains it, or it is simply "new". A change is not accepted as the explanation in
        the last round of a run that has seen no changes so far.

        Args:
            by_problem_key: This round's findings that belong to no open problem, grouped by problem.
            had_gap: Whether part of the previous snapshot could not be read or verified. A virtual object's problem may then have been
                there all along, so warnings count too and changes do not explain it.
        """
        known = group_by(self._initial_comparison_findings(), problem_key_of) | self.settled_problems
        is_last_round_of_stable_run = self.rounds_done == len(CONFIRMATION_ROUNDS) and not self.rounds_with_changes
        for problem_key, findings in by_problem_key.items():
            problem = self._build_problem(findings, this_round.topology)
            may_be_old = had_gap and problem.kind == "object"
            is_relevant = is_problem if may_be_old else _is_failure
            is_known = any(is_relevant(finding) or finding.state == "transitional" for finding in known.get(problem_key, ()))
            if is_known or not any(map(is_relevant, findings)):
                continue
            is_due_to_change = (
                this_round.is_explained_by_change(problem, self.port_states) and not may_be_old and not is_last_round_of_stable_run
            )
            self.open_problems[problem_key] = replace(
                problem, persistent_claims=set(), why_open=_EXPLAINED_BY_CHANGE if is_due_to_change else "new"
            )
            self.vms = this_round.vms

    def _update_vms(self, this_round: ConfirmationRound) -> None:
        """Store the newest state of the VMs on this round's hosts that have no failure and are not in a transitional state.

        The report uses this state instead of the first collection's. A VM is stored if it cannot be shown to be plugged in although its
        port is not newly bound, or if it was stored before and is now plugged in.
        """
        decided_ports = {
            finding.subject.key for finding in this_round.findings if _is_failure(finding) or finding.state == "transitional"
        }
        for vm in this_round.vms.values():
            port = this_round.topology.ports.get(vm.port)
            if port is None or vm.host not in this_round.facts.refreshed_hosts or vm.port in decided_ports:
                continue
            is_in_doubt = vm.attachment == "unproven" and not is_newly_bound(this_round.topology, port)
            if is_in_doubt or (vm.port in self.latest_state.vms and vm.attachment == "plugged"):
                self.latest_state.vms[vm.port] = vm

    def _new_failures(self, this_round: ConfirmationRound) -> dict[FindingKey, Finding]:
        """Return this round's failures that the first collection did not show, from the checks that need no confirmation."""
        known = {finding_key(finding) for results in self.results.values() for finding in filter(_is_failure, results.reported())}
        definite = (finding for finding in filter(_is_failure, this_round.findings) if finding.state != "thin")
        failures = (finding for finding in definite if not self._is_subject_to_confirmation(finding))
        return {finding_key(failure): failure for failure in failures if finding_key(failure) not in known}

    def _add_new_failures(self, this_round: ConfirmationRound) -> None:
        """Add the failures that are new in this round and need no confirmation to the results.

        A partial snapshot only proves failures on the hosts that it was read for. With a full snapshot, the state of the redundant server
        and gateway groups is updated too.
        """
        new_failures = self._new_failures(this_round)
        if this_round.has_partial_snapshot:
            self.revised_findings |= {
                key: failure for key, failure in new_failures.items() if failure.subject.host in this_round.facts.refreshed_hosts
            }
        elif new_failures:
            self.revised_findings |= new_failures
            self.latest_state.groups = list(redundancy_groups(this_round.fleet))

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
                was_due_to_change and now.claims != before.claims and this_round.is_explained_by_change(now, self.port_states)
            )
            self.open_problems[problem_key] = replace(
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
        elif before.kind == "pair" and not self.is_sliced_run and not this_round.has_recent_port_change:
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
        if now.may_linger and self.rounds_done == 1:  # only later rounds wait for outdated flows to expire
            return []
        unchanged_claims = {claim for claim, versions in now.claims.items() if before.claims.get(claim) == versions}
        # An object with a new version may have been fixed and broken again. That is unlikely to happen before every round, so the last
        # round ignores versions for the claims that all rounds have shown.
        if self.rounds_done == len(CONFIRMATION_ROUNDS):
            unchanged_claims |= before.persistent_claims & now.persistent_claims
        confirmed = [finding for finding in now.findings if not unchanged_claims.isdisjoint(self._claims(finding))]
        if not confirmed:
            return []
        includes_worst = worst_status_rank(confirmed) == worst_status_rank(filter(self._claims, now.findings))
        return confirmed if includes_worst else []

    def _settle(self, problem_key: str, findings: list[Finding]) -> None:
        """Close an open problem, with `findings` as its final findings."""
        self.settled_problems[problem_key] = findings
        del self.open_problems[problem_key]

    def concluded(self, record: Record, check_config: CheckConfig) -> Confirmation:
        """Return a copy with no open problems, for use when no further confirmation round will run.

        If a change during the run explains an open problem, its findings become "info". Otherwise its failures and warnings become
        "unknown", except those about a pair of hosts, whose packet loss was measured.

        A record from an older version has no confirmation rounds. There, only findings about a datapath flow, or about an NSDB object that
        kept changing, become "unknown". Other failures that no change explains keep their status.
        """
        settled = dict(self.settled_problems)
        changes = ConcurrentChanges(record)
        for problem_key, problem in self.open_problems.items():
            is_explained = problem.why_open == _EXPLAINED_BY_CHANGE
            if not is_explained and not self.rounds_done:
                is_explained = changes.are_based_on_outdated_taps(list(filter(is_problem, problem.findings)))
            if is_explained:
                settled[problem_key] = [_downgrade_to_info(finding, _EXPLAINED_BY_CHANGE) for finding in problem.findings]
            elif problem.why_open == "unasked" and _was_unselected(problem, record):
                settled[problem_key] = [_mark_unconfirmed(finding, "unselected", check_config) for finding in problem.findings]
            elif self.rounds_done:
                settled[problem_key] = [_mark_unconfirmed(finding, problem.why_open, check_config) for finding in problem.findings]
            elif changes.was_being_written(problem.findings[0]) or problem.kind in ("pair", "flow"):
                # A pair keeps its status here too, but a tunnel whose ends could not be compared makes the run incomplete.
                settled[problem_key] = [_mark_unconfirmed(finding, "changing", check_config) for finding in problem.findings]
        return replace(self, open_problems={}, settled_problems=settled)

    def results_so_far(self) -> dict[str, CheckResults]:
        """Return each role's check results as confirmation has left them so far. A failure that is over has become a warning."""
        results = self._latest_results()
        if not self.recovery.over:
            return results
        return {
            role: replace(latest, findings={check: list(map(self.recovery.as_past, latest.reported(check))) for check in latest.asserts})
            for role, latest in results.items()
        }

    def _latest_results(self) -> dict[str, CheckResults]:
        """Return each role's check results from the first collection, updated with what confirmation has found since.

        The newer findings are the final ones of each settled problem, plus single findings that were refuted, sampled again or failed
        later. They replace the corresponding first findings. A problem that is still open keeps its first findings.
        """
        single_findings = dict(self.thin_samples.results()) | self.revised_findings
        settled = (finding for finding in chain(*self.settled_problems.values()) if finding_key(finding) not in single_findings)
        newer_findings = chain(single_findings.values(), settled)
        newer_by_check = group_by(newer_findings, lambda finding: finding.check)
        updated_results = {}
        for role, results in self.results.items():
            evaluated_checks = results.asserts.keys()
            findings_by_check = {}
            for check_id in evaluated_checks:
                still_valid = [finding for finding in results.reported(check_id) if not self._is_superseded(finding, single_findings)]
                findings_by_check[check_id] = [*still_valid, *newer_by_check.get(check_id, ())]
            tool_errors = [*results.tool_errors, *self.tool_errors]
            updated_results[role] = replace(results, findings=findings_by_check, latest=self.latest_state, tool_errors=tool_errors)
        return updated_results

    def _is_superseded(self, finding: Finding, single_findings: Collection[FindingKey]) -> bool:
        """Return whether confirmation has replaced a finding of the first collection.

        Findings that are subject to confirmation are replaced as a group, when their problem is settled. Others are replaced one by one.
        """
        is_settled = self._is_subject_to_confirmation(finding) and problem_key_of(finding) in self.settled_problems
        return is_settled or finding_key(finding) in single_findings

    def _is_subject_to_confirmation(self, finding: Finding) -> bool:
        """Return whether the finding's check compares data read at different times. Only such checks have claim fields.

        A thin sample has its own rule, even in a sliced run.
        """
        return finding.check in self.claim_fields_by_check and finding.state != "thin"

    def is_unconfirmed(self, finding: Finding) -> bool:
        """Return whether the finding is a thin sample, or belongs to a problem that is still waiting for confirmation."""
        if finding.state == "thin":
            return True
        return self._is_subject_to_confirmation(finding) and problem_key_of(finding) in self.open_problems

    def completed_by(self, full: Confirmation) -> Confirmation:
        """Combine this preliminary confirmation, which lacks the slow checks, with a newly begun confirmation of all checks.

        The progress so far is kept if the slow checks add nothing to confirm. Otherwise, and in a sliced run, `full` is returned as it is,
        and the rounds must be applied to it again.
        """
        unconfirmed = (finding for problem in full.open_problems.values() for finding in problem.findings)
        has_same_problems = full.open_problems.keys() <= {*self.open_problems, *self.settled_problems}
        if self.is_sliced_run or not has_same_problems or any(not self._is_subject_to_confirmation(finding) for finding in unconfirmed):
            return full
        return replace(self, results=full.results, claim_fields_by_check=full.claim_fields_by_check, is_preliminary=False)

    def _initial_comparison_findings(self) -> list[Finding]:
        """Return the first collection's reported findings of the checks that compare data read at different times."""
        findings: list[Finding] = []
        for results in self.results.values():
            for check in self.claim_fields_by_check:
                findings += filter(self._is_subject_to_confirmation, results.reported(check))
        return findings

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
            return max(topology.write_times_s.get(uuid, 0), self.oldest_version)

        claims = {claim: list(map(version, UUID.findall(claim))) for finding in findings for claim in self._claims(finding)}
        subjects = [finding.subject for finding in findings]
        hosts = {host for subject in subjects for host in (subject.host, subject.peer)}
        hosts.update(self.vms[subject.key].host for subject in subjects if subject.host and subject.key in self.vms)
        return UnconfirmedProblem(findings, claims, persistent_claims=set(claims), hosts=hosts - self.unresponsive - {""})

    def _claims(self, finding: Finding) -> list[str]:
        """Return the keys ("claims") by which a finding is recognised in another round; none if it is not a problem.

        A key consists of the check, the status, the host and the values of the check's `rests_on` fields, or the subject if there are no
        such fields. A value that is a list gives one key per element.
        """
        if not is_problem(finding):
            return []
        values = [finding.values.get(name) for name in self.claim_fields_by_check[finding.check]] or [finding.subject]
        choices = (value if value and isinstance(value, list) else [value] for value in values)
        return [repr((finding.check, finding.status, finding.subject.host, *choice)) for choice in product(*choices)]


def _was_sampled_soon_after_change(flow: Finding, within_s: float) -> bool:
    """Return whether a wrong flow was sampled no later than `within_s` after the change that outdated it; False if a time is unknown."""
    outdated_at = flow.values.get("outdated_at")
    sampled_at = flow.values.get("sampled_at")
    return bool(outdated_at and sampled_at and sampled_at <= outdated_at + within_s)


def _was_unselected(problem: UnconfirmedProblem, record: Record) -> bool:
    """Return whether midonet_checks left one of a problem's checks out when the record was collected, so that it got no round."""
    patterns = record.original_run.options.checks or ["*"]
    return not all(any(fnmatchcase(finding.check, pattern) for pattern in patterns) for finding in problem.findings)


def _is_failure(finding: Finding) -> bool:
    return finding.status == "fail"


def _addresses_to_sample(samples: Mapping[str, list[str]], flows: Sequence[Finding]) -> dict[str, list[str]]:
    """Return a copy of `samples` (addresses by host), with the source and destination of each suspect flow added for its host."""
    addresses = {host: list(wanted) for host, wanted in samples.items()}
    for flow in flows:
        addresses.setdefault(flow.subject.host, []).extend(flow.values.get(end, "") for end in ("source", "destination"))
    return addresses


def _downgrade_to_info(finding: Finding, outcome: Literal["gone", "refuted", "overtaken"]) -> Finding:
    """Return a finding that no longer holds, with the status "info" and a message that says why.

    Args:
        outcome: "gone" if it was not seen again, "refuted" if further traffic ruled it out, or _EXPLAINED_BY_CHANGE.
    """
    message = t(f"confirmation.{outcome}", message=finding.reason or finding.message)
    if outcome == "refuted":  # nothing has changed, so there is no need to check again
        return replace(finding, status="info", message=message, reason="", remedy="", values={}, state="definite")
    return replace(finding, status="info", message=message, reason="", remedy=t("confirmation.again"), values={}, state=outcome)


def _mark_unconfirmed(finding: Finding, why_open: str, check_config: CheckConfig) -> Finding:
    """Return the final form of a finding that no round could confirm: normally "unknown", with a message that says why.

    A former failure is flagged as "unsettled", which makes the run incomplete. So is a tunnel whose two ends could not be compared. A
    finding about a pair of hosts keeps its status, because its packet loss was measured, even if not recently. A purely
    informational finding is returned unchanged.

    Args:
        why_open: Why the finding was not confirmed, as in UnconfirmedProblem.why_open, or "unselected".
    """
    is_pair = finding.subject.kind == "pair"
    # `shows` lists the network functions that a pass of the check would have proved to work.
    is_uncompared_tunnel = is_pair and finding.status == "unknown" and bool(check_config.details[finding.check].shows)
    if is_uncompared_tunnel:
        return replace(finding, remedy=t("confirmation.tunnel_fix"), values={}, state="unsettled")
    if is_pair or not (is_problem(finding) or needs_watch(finding)):
        return finding
    reason = t(f"confirmation.{why_open}", message=finding.message)
    state: FindingState = "inconclusive" if finding.subject.kind == "flow" else "doubtful"
    return replace(
        finding,
        status="unknown",
        message=reason,
        reason=reason,
        remedy=t("confirmation.idle_fix" if why_open == "idle" else "confirmation.fix"),
        values={},
        state="unsettled" if finding.status == "fail" else state,
    )
