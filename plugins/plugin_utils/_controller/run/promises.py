# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A reading's promises are verified once, with the proofs of the reading before. Records keep both results and proofs."""

from __future__ import annotations

import contextlib

from ..fleet.topology.problems import TopologyProblem, verify
from ..record.derived import Derived
from ..record.names import records_in
from ..record.record import Record, RecordError
from ..texts import t
from ..topology.intent.reuse import Ledger, Proofs
from ..topology.model import Topology
from . import stamps

LARGE_CLOUD_PORTS = 200  # the promises of a smaller one take under a second
_RECORDS_SEARCHED = 20


def is_large_run(record: Record, topology: Topology) -> bool:
    """Whether the run asks the hosts of a cloud whose promises are slow to verify."""
    return record.run.collects and len(topology.ports) >= LARGE_CLOUD_PORTS


def verified(reading: Record, run: Record, topology: Topology) -> list[TopologyProblem]:
    """reading: the run itself, or one of its looks. No threshold or waiver changes the result, but the run's names of servers do."""
    inputs = [(stamps.stamp_of_facts(record, same_run=False), record.run.lookup) for record in dict.fromkeys((reading, run))]
    kept = Derived(reading, "promises", list[TopologyProblem], stamps.stamp_of_findings(inputs))
    return kept.or_else(lambda: _verify(reading, run, topology))


def reuse_notes(record: Record) -> list[str]:
    """A line on how much the run took from an earlier one; none if it took nothing."""
    proofs = _proofs_in(record).read()
    return [t("history.reused", reused=f"{proofs.reused:,}", total=f"{proofs.total:,}")] if proofs and proofs.reused else []


def _verify(reading: Record, run: Record, topology: Topology) -> list[TopologyProblem]:
    ledger = Ledger(_latest_proofs(run)) if is_large_run(run, topology) else None
    problems = verify(topology, ledger)
    if ledger and ledger.current:
        _proofs_in(reading).write(ledger.current)
    return problems


def _latest_proofs(run: Record) -> Proofs:
    """The run's own, or else the newest beside it. Those of another cloud match no digest."""
    for path in (run.path, *reversed(records_in(run.path.parent)[-_RECORDS_SEARCHED:])):
        with contextlib.suppress(RecordError, OSError):
            if proofs := _proofs_in(Record.open(path)).read():
                return proofs
    return Proofs()


def _proofs_in(record: Record) -> Derived[Proofs]:
    """The stamp has the time at which this file system got the answers, so a copied or foreign record proves nothing."""
    origin = record.files.stamps().get("hosts") or record.path.stat().st_ctime_ns
    return Derived(record, "proofs", Proofs, stamps.stamp_of_findings(origin))
