# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare two records, or a record's topology with its own past."""

from __future__ import annotations

import contextlib
import gc
import json
from typing import Any

from ...analysis.analysis import Analysis
from ...analysis.gc_tuning import without_garbage_collection
from ...model import Threshold
from ...record.record import Record, RecordError
from ...topology.history_window import HistoryWindow
from ...topology.model.history import as_datetime
from .comparison import Side, comparison
from .connection_changes import connection_changes
from .page import comparison_html


@without_garbage_collection()
def compare_records(
    before: Record | HistoryWindow, after: Record, threshold: Threshold = "fail", accepts_neutron_changes: bool = False
) -> dict[str, Any]:
    """Compare two records, and save the comparison in the later one if it is writable.

    Each record is evaluated with its own checks, thresholds and waivers.

    Args:
        before: The earlier record, or a window of the later record's history. With a window, only the topology is compared.
        threshold: The lowest severity that makes the comparison fail.
        accepts_neutron_changes: Whether to accept changed connections that a change in Neutron explains.

    Returns:
        The content of comparison.json.

    Raises:
        RecordError: A record cannot be read.
        FileError: A file of checks, thresholds or waivers is invalid.
    """
    if isinstance(before, HistoryWindow):
        times_ms = before.time_ms, before.history.until_ms
        earlier, later = (Side.without_hosts(str(after.path), as_datetime(time_ms), after.run.tool.version) for time_ms in times_ms)
    else:
        earlier, later = _comparison_side(before), _comparison_side(after)
    connections = connection_changes(before, after, accepts_neutron_changes)
    changes = comparison(earlier, later, threshold, connections, after.run.accept_incomplete)
    result: dict[str, Any] = json.loads(json.dumps(changes))
    with contextlib.suppress(RecordError):
        after.write_json("comparison.json", result)
        after.write_text("comparison.html", comparison_html(result))
    return result


def _comparison_side(record: Record) -> Side:
    """Analyse a record as one side of a comparison, with all its findings, including those that passed.

    The analysis itself is not kept, so that the fleet facts of both records are never in memory together.
    """
    analysis = Analysis(record, keeps_passes=True)
    analysis.save_findings()
    findings = analysis.findings
    if record.confirmation_rounds():
        gc.collect()  # free the topologies of the confirmation rounds, which have reference cycles
    return Side(str(record.path), analysis.diagnosis, lambda: iter(findings), record.hosts(), analysis.config.thresholds)
