# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate one confirmation round, and tell what it proves.

A round collects from some hosts again, and then takes a new snapshot of the topology. The hosts' output then lies between two snapshots, so
a disagreement with both cannot come from a change in between. No clocks are compared.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cached_property
from itertools import product

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.facts import SUBSYSTEMS
from ...checks import Check
from ...diagnosis.entries import FindingKey, finding_key
from ...fleet.agent.bindings import tap_name
from ...fleet.agent.flows import FlowReplay, build_replays
from ...fleet.agent.packet_processing import FLOW_LIFETIME_S
from ...fleet.index import index_hosts
from ...fleet.overlay.tunnels import is_in_datapath
from ...fleet.topology.problems import coverage_of
from ...fleet.topology.vms import all_vms
from ...fleet.vm.transitional_states import has_recent_task, is_newly_bound
from ...inventory.nova_vms import PLUG_LIMIT_S, merge_states
from ...model import Finding, Vm
from ...record.record import Record
from ...topology.model import Topology
from ..check_results import findings_of, passing_keys
from ..facts import Facts
from .first_collection import FirstCollection
from .unconfirmed import UnconfirmedProblem, is_consistent_snapshot, is_problem

_PROPAGATION_S = 3  # a real agent took up to 2.2 s to act on a change
_ANY = ""  # as a subject's host or key: no particular one


class PortState(Struct, frozen=True):
    """A virtual port's binding in one snapshot: the UUID of its host, or None if it is unbound, and whether it is active."""

    host_id: str | None
    is_active: bool


def port_states_of(topology: Topology) -> dict[str, PortState]:
    return {port.id: PortState(port.host_id, port.is_active) for port in topology.ports.values()}


class ConfirmationRound:
    """The results of one confirmation round. The absence of a finding only counts where the round could have detected it.

    Attributes:
        number: Its place among the run's rounds, starting at 1.
        facts: The run's facts, updated with this round's output.
        has_partial_snapshot: Whether the round read only the part of the topology in RoundPlan.partial_read_ids.
        checks: The checks that the round repeated, by ID.
        findings: Their findings.
        requested_hosts: The hosts that the round tried to collect from.
    """

    def __init__(
        self, first: FirstCollection, records: Sequence[Record], facts: Facts, checks: Sequence[Check], earlier_vms: dict[str, Vm]
    ) -> None:
        """Evaluate the checks on a round's facts.

        Args:
            records: The records of the rounds so far, of which this is the last.
            earlier_vms: The VMs before this round, by port ID.
        """
        _add_known_vms(facts.topology, first, records)
        self.number = len(records)
        self.facts = facts
        self.topology = facts.topology
        # With focus_hosts, it has read the same part as the run began with, so the two compare like whole snapshots.
        self.has_partial_snapshot = bool(self.topology.searched_hosts) and not records[-1].run.focus_hosts
        self.checks = {check.id: check for check in checks}
        self.findings = findings_of(checks, facts, first.check_config)
        self.fleet = facts.build_fleet_index()
        self.requested_hosts = _requested_hosts(records[-1])
        self._first = first
        self._earlier_vms = earlier_vms
        self._passed_by_check: dict[str, set[FindingKey]] = {}
        undecided = (finding for finding in self.findings if finding.status in ("unknown", "error") and not finding.subject.peer)
        # (check ID, host, subject key) without a result. A check of the topology has no host, so its gap covers all objects.
        self._blind_spots = {
            (finding.check, finding.subject.host, finding.subject.key if finding.subject.host else _ANY) for finding in undecided
        }

    def has_passed(self, key: FindingKey) -> bool:
        """Return whether a check passed for a subject in this round. Evidence from traffic needs new packets for that."""
        check_id, _subject = key
        if check_id not in self._passed_by_check:
            self._passed_by_check[check_id] = passing_keys(check_id, self.facts, self._first.check_config)
        return key in self._passed_by_check[check_id]

    @cached_property
    def new_failures(self) -> dict[FindingKey, Finding]:
        """The failures that the first collection did not show, and that need no confirmation."""
        known = {finding_key(finding) for finding in self._first.findings if finding.status == "fail"}
        failures = (finding for finding in self.findings if finding.status == "fail" and finding.state != "thin")
        definite = (failure for failure in failures if not self._first.is_comparison(failure))
        return {finding_key(failure): failure for failure in definite if finding_key(failure) not in known}

    @property
    def proven_new_failures(self) -> dict[FindingKey, Finding]:
        """The new failures that count. A partial snapshot only proves failures on the hosts that it was read for."""
        if not self.has_partial_snapshot:
            return self.new_failures
        return {key: failure for key, failure in self.new_failures.items() if failure.subject.host in self.facts.refreshed_hosts}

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
        has_lost_port = any(map(self.topology.ports.lacks, finding.affected_ports))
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


def _add_known_vms(topology: Topology, first: FirstCollection, records: Sequence[Record]) -> None:
    """Give the snapshot of the last of these rounds the VMs' names from the first collection, and their states in Nova.

    A round asks only about some VMs, and may get no answer. Without an earlier one, a leftover would look like a new fault, and a VM that
    should run like one that its owner has stopped. So an earlier state still counts, unless a task was in progress that may change it.
    """
    states = merge_states(*(record.run.lookup.states for record in (first.record, *records)))
    lasting = {uuid: state for uuid, state in states.items() if not has_recent_task(state)}
    topology.directory.add(first.facts.topology.directory.vms.values())
    topology.directory.set_states(merge_states(lasting, records[-1].run.lookup.states))


def _requested_hosts(record: Record) -> set[str]:
    """Return the hosts whose own state a round tried to collect. Output counts only if it includes the network links."""
    links_commands = SUBSYSTEMS["links"].commands
    return {host for host in record.hosts() if record.failed_to_respond(host) or record.has_output(host, *links_commands)}


def _was_sampled_soon_after_change(flow: Finding, within_s: float) -> bool:
    """Return whether a wrong flow was sampled no later than `within_s` after the change that outdated it; False if a time is unknown."""
    outdated_at = flow.values.get("outdated_at")
    sampled_at = flow.values.get("sampled_at")
    return bool(outdated_at and sampled_at and sampled_at <= outdated_at + within_s)
