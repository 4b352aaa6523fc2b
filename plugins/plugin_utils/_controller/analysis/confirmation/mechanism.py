# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interface between the coordinator and the mechanisms of confirmation."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Collection, Mapping
from typing import Protocol

from msgspec import Struct, field

from ...diagnosis.entries import FindingKey, finding_key
from ...model import Finding
from .rounds import ConfirmationRound


class RoundPlan(Struct, frozen=True):
    """The data that the next confirmation round must collect, for one mechanism or for all. The defaults ask for nothing."""

    is_needed: bool = False  # it justifies a round; otherwise it only joins one that another mechanism needs
    problem_count: int = 0
    hosts: list[str] = field(default_factory=list)
    vm_ids: list[str | None] = field(default_factory=list)  # the UUIDs of the VMs whose state is fetched from Nova
    reads_counters: bool = False  # collection round 2 is repeated too, so that counters are read twice
    reads_topology: bool = False
    watched_hosts: list[str] = field(default_factory=list)  # the hosts whose agent may be hung, and is sampled repeatedly
    sampled_hosts: list[str] = field(default_factory=list)  # the hosts that repeat their probes
    repeats_path_probes: bool = False  # among `hosts`
    addresses: dict[str, list[str]] = field(default_factory=dict)  # by host, the addresses whose flows are sampled first
    waits_for_flow_expiry: bool = False  # flows that are older than the first snapshot must expire before the round starts
    # The UUIDs of the ports and hosts to read, without querying Neutron; empty to read everything.
    partial_read_ids: list[str] = field(default_factory=list)

    @classmethod
    def to_sample(cls, problem_count: int, hosts: Collection[str]) -> RoundPlan:
        """Plan to sample these hosts' counters and probes again. Without hosts, the plan only counts the problems that are waiting."""
        if not hosts:
            return cls(problem_count=problem_count)
        names = sorted(hosts)
        return cls(is_needed=True, problem_count=problem_count, hosts=names, reads_counters=True, reads_topology=True, sampled_hosts=names)

    def combined_with(self, other: RoundPlan) -> RoundPlan:
        """Return the plan that satisfies both. It reads a part of the topology only if that is enough for every problem."""
        addresses = {host: self.addresses.get(host, []) + other.addresses.get(host, []) for host in self.addresses | other.addresses}
        parts = [plan.partial_read_ids for plan in (self, other) if plan.problem_count]
        return RoundPlan(
            is_needed=self.is_needed or other.is_needed,
            problem_count=self.problem_count + other.problem_count,
            hosts=sorted({*self.hosts, *other.hosts}),
            vm_ids=self.vm_ids + other.vm_ids,
            reads_counters=self.reads_counters or other.reads_counters,
            reads_topology=self.reads_topology or other.reads_topology,
            watched_hosts=self.watched_hosts + other.watched_hosts,
            sampled_hosts=sorted({*self.sampled_hosts, *other.sampled_hosts}),
            repeats_path_probes=self.repeats_path_probes or other.repeats_path_probes,
            addresses=addresses,
            waits_for_flow_expiry=self.waits_for_flow_expiry or other.waits_for_flow_expiry,
            partial_read_ids=sorted(set[str]().union(*parts)) if all(parts) else [],
        )


class SoFar(Protocol):
    """The conclusions of all mechanisms together, which is all that one of them may know about the others."""

    def findings(self) -> list[Finding]:
        """Return the run's findings as the mechanisms have revised them up to this moment."""

    def is_unconfirmed(self, finding: Finding) -> bool:
        """Return whether a finding is still waiting for a round."""


class Mechanism(ABC):
    """One way in which confirmation rounds change a run's findings. It starts from the first collection, and owns its state."""

    @abstractmethod
    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Return what the next round must collect from the available hosts. This changes no state, because that round may never run."""

    @abstractmethod
    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Update the state with a finished round, which may have collected more or less than this mechanism asked for."""

    @abstractmethod
    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Return all of the run's findings, with this mechanism's conclusions applied.

        Args:
            is_final: No further round will run, so nothing may be left waiting for one.
        """


def with_replacements(findings: list[Finding], newer: Mapping[FindingKey, Finding]) -> list[Finding]:
    """Return the findings with newer ones added, each of which replaces any finding of the same check and subject."""
    if not newer:
        return findings
    return [*(finding for finding in findings if finding_key(finding) not in newer), *newer.values()]
