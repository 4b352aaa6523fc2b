# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify a snapshot's intents, and cache the result in the record."""

from __future__ import annotations

from collections.abc import Collection

from ..fleet.topology.problems import TopologyProblem, verify
from ..record.cache import Cache
from ..record.record import Record
from ..topology.model import Topology
from . import cache_keys

LARGE_CLOUD_PORTS = 200  # the intents of a smaller cloud are verified in under a second


def is_large_run(record: Record, topology: Topology) -> bool:
    """Return whether the playbook collects from the whole fleet, and the cloud is large enough to be slow to simulate."""
    return record.run.playbook.collects and len(topology.ports) >= LARGE_CLOUD_PORTS


def find_violations(snapshot: Record, run: Record, topology: Topology, focus: Collection[str]) -> list[TopologyProblem]:
    """Return the intent violations in a topology snapshot, from the record's cache if possible.

    Args:
        snapshot: The record that `topology` comes from: either `run` or one of its confirmation rounds.
        run: The main record of the run.
        focus: The UUIDs of the ports whose violations are wanted; empty for all.
    """
    return violations_cache(snapshot, run, focus).get_or_compute(lambda: verify(topology, focus))


def is_verified(record: Record) -> bool:
    """Return whether the record has an up-to-date cached result of intent verification."""
    return violations_cache(record, record).read() is not None


def violations_cache(snapshot: Record, run: Record, focus: Collection[str] = ()) -> Cache[list[TopologyProblem]]:
    """Return the cache of intent violations in `snapshot`, which is either the record `run` or one of its confirmation rounds."""
    # No threshold or waiver changes the result, but the run's names of VMs do.
    inputs = [(cache_keys.facts_key(record), record.run.lookup) for record in dict.fromkeys((snapshot, run))]
    return Cache(snapshot, "promises", list[TopologyProblem], cache_keys.findings_key([inputs, sorted(focus)]))
