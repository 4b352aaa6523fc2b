# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify a snapshot's intents, and cache the result in the record."""

from __future__ import annotations

from ..fleet.topology.problems import TopologyProblem, verify
from ..record.derived import Derived
from ..record.record import Record
from ..topology.model import Topology
from . import stamps

LARGE_CLOUD_PORTS = 200  # the promises of a smaller one take under a second


def is_large_run(record: Record, topology: Topology) -> bool:
    """Whether the run asks the hosts of a cloud whose promises are slow to verify."""
    return record.run.playbook.collects and len(topology.ports) >= LARGE_CLOUD_PORTS


def verified(reading: Record, run: Record, topology: Topology) -> list[TopologyProblem]:
    """reading: the run itself, or one of its looks. No threshold or waiver changes the result, but the run's names of servers do."""
    inputs = [(stamps.stamp_of_facts(record, same_run=False), record.run.lookup) for record in dict.fromkeys((reading, run))]
    kept = Derived(reading, "promises", list[TopologyProblem], stamps.stamp_of_findings(inputs))
    return kept.or_else(lambda: verify(topology))
