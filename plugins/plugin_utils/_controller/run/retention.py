# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delete and compress old records (docs/tasks/keep-records.md). Errors are ignored, because the next run tries again."""

from __future__ import annotations

import contextlib
import fcntl
import shutil
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path

from ..record.compression import compress_output
from ..record.names import records_in
from ..record.record import Record, RecordError
from .errors import NAME
from .incident_store import IncidentStore
from .record_dir import fallback_dirs, last_healthy, lock

MAX_INCIDENT_RECORDS = 20
_INCIDENT_RECORDS_KEPT = timedelta(days=7)  # after the end of the incident
_ABANDONED_S = 86400  # an unfinished record of this age is no longer worth analysing


def hold(record: Path) -> contextlib.AbstractContextManager[None]:
    """Keep other runs from deleting or compressing a record within a `with` block."""
    return lock(record, fcntl.LOCK_SH)


def prune(directory: Path, keep: int, latest: Path | None = None) -> None:
    """Delete all but the last `keep` records, counted up to and including `latest` if that is in the directory.

    Newer records, the last healthy one, the first records of recent incidents, and those that a run is using are kept too.
    """
    records = _records_up_to(directory, latest)
    protected = {Path(last_healthy(directory)).name, *_first_records_of_incidents(directory, records)}
    for path in records[: max(0, len(records) - keep)]:
        if path.name not in protected:
            with _if_idle(path) as record:
                if record and (record.run.finished or time.time() - path.stat().st_mtime > _ABANDONED_S):
                    shutil.rmtree(path)


def prune_fallback(directory: Path) -> None:
    """Delete the records that were kept elsewhere while `directory` was full, except those that a run is using."""
    for fallback in fallback_dirs(directory):
        for path in records_in(fallback):
            with _if_idle(path) as record:
                if record:
                    shutil.rmtree(path)


def compress(directory: Path, latest: Path) -> None:
    """Compress the hosts' output in the finished records before `latest`."""
    for path in _records_up_to(directory, latest):
        with _if_idle(path) as record:
            if record and record.run.finished and path != latest:
                compress_output(record)


def _records_up_to(directory: Path, latest: Path | None) -> list[Path]:
    records = records_in(directory)
    return records[: records.index(latest) + 1] if latest in records else records


def _first_records_of_incidents(directory: Path, records: Sequence[Path]) -> list[str]:
    """Return the names of the first records of recent incidents: of the open ones first, and then of those that ended last."""
    now = datetime.now(UTC)
    incidents = [incident for log in IncidentStore(directory).load().logs for incident in log.incidents]
    recent = [incident for incident in incidents if now - (incident.ended or now) < _INCIDENT_RECORDS_KEPT]
    recent.sort(key=lambda incident: (not incident.ended, incident.ended or incident.first_seen), reverse=True)
    existing = {path.name for path in records}
    names = dict.fromkeys(Path(incident.first_record).name for incident in recent)
    return [name for name in names if name in existing][:MAX_INCIDENT_RECORDS]


@contextlib.contextmanager
def _if_idle(path: Path) -> Iterator[Record | None]:
    """Provide a record that this collection wrote and no run is using, or else None. Errors within the block are ignored."""
    with contextlib.ExitStack() as stack:
        record = None
        with contextlib.suppress(RecordError, OSError):
            stack.enter_context(lock(path, fcntl.LOCK_EX | fcntl.LOCK_NB))
            record = Record.open(path)
        with contextlib.suppress(RecordError, OSError):
            yield record if record and record.run.tool.name == NAME else None
