# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a verdict is about: the part of the cloud that its run was asked to check, and the time and source of the evidence."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..record.diagnosis import EvidenceSource, Scope
from ..record.manifest import Criteria, Run
from ..record.record import HostEntry, Record
from ..record.upgrade import commands_of_skipped_round
from ..topology.sources import neutron
from .layers import CONNECTIVITY, LAYERS

_ROLES_WITHOUT_TOPOLOGY = frozenset({"zookeeper", "cassandra", "report"})
_ROLES_WITH_NEUTRON = frozenset({"topology", "vm"})


def scope_of(run: Run, skipped_commands: Iterable[str] = ()) -> Scope:
    """Return the part of the cloud that a run was asked to check, whichever options narrowed it.

    Args:
        skipped_commands: The result of commands_left_out(), once the run has collected.
    """
    layers = evaluated_layers(run, run.connectivity)
    # A role neither probes the paths of a fabric nor compares the inventory with NSDB, so it never covers the whole cloud.
    has_all_layers = layers == evaluated_layers(Criteria(), run.connectivity) and not run.playbook.is_role
    return Scope(
        layers=[] if has_all_layers else layers or run.roles,
        checks=run.options.checks,
        skipped_commands=sorted(skipped_commands),
        hosts_left_out=run.left_out,
    )


def commands_left_out(record: Record, hosts: Sequence[HostEntry]) -> set[str]:
    """Return the IDs of the commands that the operator's options kept out of a record.

    Each host can have its own midonet_skip_evidence. And a later analysis can evaluate more layers than Neutron was listed for.
    """
    commands = {command for host in hosts for command in host.excluded}
    commands |= commands_of_skipped_round(record.run, {number for host in hosts for number in host.rounds})
    return (commands | commands_not_needed(record.original_run)) - commands_not_needed(record.run)


def commands_not_needed(run: Run) -> set[str]:
    """Return the IDs of the commands that a run's layers do not need, and that no host's entry lists as skipped."""
    return set() if wants_neutron(run) else {neutron.COMMAND}


def evaluated_layers(criteria: Criteria, tests_connectivity: bool) -> list[str]:
    """Return the selected layers, lowest first. Without its test, the layer connectivity has nothing to evaluate and is omitted."""
    selected = [layer for layer in LAYERS if layer in (criteria.roles or LAYERS)]
    return [layer for layer in selected if layer != CONNECTIVITY or tests_connectivity]


def wants_topology(criteria: Criteria) -> bool:
    """Return whether a run evaluates a role whose checks need the virtual topology."""
    runs_all_roles = not criteria.roles
    return runs_all_roles or not _ROLES_WITHOUT_TOPOLOGY.issuperset(criteria.roles)


def wants_neutron(run: Run) -> bool:
    """Return whether a run evaluates a role that compares MidoNet with Neutron, and so needs Neutron's objects."""
    runs_all_roles = not run.roles
    compares_with_neutron = runs_all_roles or not _ROLES_WITH_NEUTRON.isdisjoint(run.roles)
    return compares_with_neutron and not run.playbook.reads_only_topology


def evidence_source(run: Run) -> EvidenceSource:
    """Return whether all hosts were contacted, or the output of any was read from another record."""
    return "replay" if run.replayed else "live"


def collection_time(run: Run, hosts: Iterable[HostEntry]) -> str | None:
    """Return when collection of these hosts' oldest output began, in ISO 8601, or None if that is unknown."""
    if not run.replayed:
        return run.started or None
    recorded_times = [host.recorded_at for host in hosts if host.recorded_at is not None]
    return min(recorded_times, default=None) or None
