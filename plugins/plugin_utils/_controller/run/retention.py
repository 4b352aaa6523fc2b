# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delete and compress old records (docs/tasks/records.md#retention). Errors are ignored, because the next run tries again."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import shutil
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from fnmatch import fnmatchcase
from pathlib import Path

from .. import NAME
from ..record.compression import compress_output
from ..record.files import Directory
from ..record.incidents import BASELINE_FILE, FILE_PATTERN
from ..record.names import ORDER_FILE, records_in, run_directories_in
from ..record.original_reports import REPORTS, original_name
from ..record.record import CONFIRMATION_DIR, ERROR_LOG, Record, RecordError
from .incident_store import IncidentStore
from .record_dir import fallback_dirs, last_healthy, lock

MAX_INCIDENT_RECORDS = 20
_INCIDENT_RECORDS_KEPT = timedelta(days=7)  # after the end of the incident
_ABANDONED_S = 86400  # an unfinished record of this age is no longer worth analysing
_DELETING_PREFIX = ".deleting-"
_PARTS_OF_A_RECORD = (
    "hosts", "plan", "findings", CONFIRMATION_DIR, ERROR_LOG, BASELINE_FILE, FILE_PATTERN, "comparison.*", *REPORTS, original_name("*"),
    ".manifest.json.*",
)  # fmt: skip


def hold(record: Path) -> contextlib.AbstractContextManager[None]:
    """Keep other runs from deleting or compressing a record within a `with` block."""
    return lock(record, fcntl.LOCK_SH)


def prune(directory: Path, keep: int, latest: Path | None = None) -> None:
    """Delete all but the last `keep` records, counted up to and including `latest` if that is in the directory.

    Newer records, the last healthy one, the first records of recent incidents, and those that a run is using are kept too.
    """
    _finish_deletions(directory)
    with lock(directory):
        Directory(directory).remove_unfinished(FILE_PATTERN, ORDER_FILE)
    records = _records_up_to(directory, latest)
    surplus = records[: max(0, len(records) - keep)]
    remnants = _remnants_before(records[min(len(surplus), len(records) - 1)]) if records else []
    protected = {Path(last_healthy(directory)).name, *_first_records_of_incidents(directory, [*records, *remnants])}
    for path in remnants:
        if path.name not in protected:
            with contextlib.suppress(OSError), lock(path, fcntl.LOCK_EX | fcntl.LOCK_NB):
                _delete(path)
    for path in surplus:
        if path.name not in protected:
            with _if_idle(path) as record:
                if record and (record.run.finished or time.time() - path.stat().st_mtime > _ABANDONED_S):
                    _delete(path)


def prune_fallback(directory: Path) -> None:
    """Delete the records that were kept elsewhere while `directory` was full, except those that a run is using."""
    for fallback in fallback_dirs(directory):
        _finish_deletions(fallback)
        for path in records_in(fallback):
            with _if_idle(path) as record:
                if record:
                    _delete(path)


def compress(directory: Path, latest: Path) -> None:
    """Compress the hosts' output in the finished records before `latest`, and delete the temporary files that killed runs left there."""
    for path in _records_up_to(directory, latest):
        with _if_idle(path) as record:
            if record and record.run.finished and path != latest:
                record.files.remove_all_unfinished()
                compress_output(record)


def _delete(record: Path) -> None:
    """Delete a record under another name, so that a kill leaves nothing that passes for a record, or that the next run overlooks."""
    doomed = record.with_name(_DELETING_PREFIX + record.name)
    try:
        record.rename(doomed)
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT):
            raise
        shutil.rmtree(record / "hosts")  # even a new name needs space
        record.rename(doomed)
    shutil.rmtree(doomed, ignore_errors=True)


def _finish_deletions(directory: Path) -> None:
    for doomed in directory.glob(f"{_DELETING_PREFIX}*"):
        shutil.rmtree(doomed, ignore_errors=True)


def _remnants_before(record: Path) -> list[Path]:
    """Return the older directories that have a record's name and only parts of one, but no manifest. A kill leaves such ones."""
    directories = run_directories_in(record.parent)
    return list(filter(_is_remnant, directories[: directories.index(record)])) if record in directories else []


def _is_remnant(path: Path) -> bool:
    try:
        return all(any(fnmatchcase(entry.name, part) for part in _PARTS_OF_A_RECORD) for entry in path.iterdir())
    except OSError:
        return False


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
