# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory that holds the records: free space, names for new records, the link to the latest, and the removal of old ones."""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
from datetime import datetime
from pathlib import Path

from ..record.files import Directory
from ..record.names import records_in
from ..record.record import JSON_CAP, Record, RecordError
from ..texts import t
from .errors import NAME, UserError

LATEST = "latest"  # the link to the record of the last run
UNPACKED = "unpacked"  # archives are kept apart, so that they are never taken for earlier runs

# A generous estimate of a record's size.
_BYTES_PER_RUN = 2_000_000
_BYTES_PER_HOST = 400_000

_RECORDS_SEARCHED = 20  # how many recent records are searched for a healthy one

_ABANDONED_S = 86400  # an unfinished record of this age is assumed to have no running playbook


def has_free_space(directory: Path, host_count: int) -> bool:
    """Return whether `directory`, which need not exist yet, is writable and has space for a record of that many hosts.

    A file system that reports no size, because it is not on a disk, always passes.
    """
    existing = next(path for path in (directory, *directory.parents) if path.exists())
    disk = shutil.disk_usage(existing)
    if not disk.total:
        return True
    needed = _BYTES_PER_RUN + host_count * _BYTES_PER_HOST
    return os.access(existing, os.W_OK) and disk.free >= needed


def last_healthy(directory: Path) -> str:
    """Return the path of the newest record in `directory` that covers the whole cloud without a fault or a gap, or "" if none does.

    Unexplained log messages do not count as a fault. An empty "scope" means that the run was not limited to some hosts or layers.
    """
    diagnoses = (file for file in directory.glob("*/diagnosis.json") if not file.parent.is_symlink())
    newest = sorted(diagnoses, reverse=True)[:_RECORDS_SEARCHED]
    for file in newest:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            # These two keys are the same in every format, so the diagnosis needs no upgrade, and a newer version's record is kept too.
            content, _truncated = Directory(file.parent).read(file.name, cap=JSON_CAP)
            verdict = json.loads(content)["verdict"]
            if verdict["outcome"] in ("healthy", "unexplained") and verdict["scope"] == "":
                return str(file.parent)
    # After a long outage, none of these is healthy, but the newest manifest still names the last record that was.
    with contextlib.suppress(RecordError, OSError, IndexError):
        remembered = directory / Path(Record.open(newest[0].parent).run.last_healthy).name
        if remembered in records_in(directory):
            return str(remembered)
    return ""


def link_latest(directory: Path, record: Path) -> None:
    """Atomically point the link "latest" in `directory` at a record, unless a file or directory has that name.

    If no link can be made, the old one is removed, so that its reports are not taken for this run's.
    """
    link = directory / LATEST
    if os.path.lexists(link) and not link.is_symlink():
        return
    draft = directory / f".{LATEST}.{secrets.token_hex(6)}"
    try:
        draft.symlink_to(os.path.relpath(record.resolve(), directory.resolve()))
        draft.replace(link)
    except OSError:
        for leftover in (draft, link):
            with contextlib.suppress(OSError):
                leftover.unlink()


def unlink_latest(directory: Path) -> None:
    """Remove the link "latest" from `directory`, so that an earlier run's reports are not taken for those of a run that has none."""
    link = directory / LATEST
    with contextlib.suppress(OSError):
        if link.is_symlink():
            link.unlink()


def latest_record(directory: Path) -> Path:
    """Return the record that the link "latest" points to, or the newest one if there is no such link.

    Raises:
        UserError: The directory holds no record.
    """
    link = directory / LATEST
    if link.is_symlink() and link.exists():
        return link.resolve()
    newest = newest_record(directory)
    if newest is None:
        raise UserError(t("records.none", directory=short_path(directory)))
    return newest.path


def newest_record(directory: Path) -> Record | None:
    """Return the most recently begun record that "latest" may point to, even if its run has not ended."""
    for path in reversed(records_in(directory)):
        with contextlib.suppress(RecordError):
            record = Record.open(path)
            if record.run.becomes_latest:
                return record
    return None


def reserve_record_path(directory: Path) -> Path:
    """Reserve a directory for a new record, named after the local time, and return its path."""
    return reserve_subdirectory(directory, datetime.now().astimezone().strftime("%Y-%m-%dT%H-%M-%S"))


def reserve_subdirectory(directory: Path, name: str) -> Path:
    """Reserve the subdirectory `name`, or "name-2" and so on if it is taken, and return its path.

    The directory is created immediately, because the jobs of a sliced run start concurrently.

    Raises:
        UserError: All 99 names are taken.
    """
    for number in range(1, 100):
        path = directory / (name if number == 1 else f"{name}-{number}")
        try:
            path.mkdir(mode=0o700, parents=True)
        except FileExistsError:
            continue
        except OSError:
            pass  # Record.create() will fail too, and report the reason
        return path
    raise UserError(f"{directory} already has 99 records named {name}")


def prune(latest: Path, keep: int | None) -> None:
    """Delete old records in the directory of `latest`, and keep the last `keep` up to and including `latest`.

    Newer records, the last healthy record and records that are still being written are kept too. Nothing is deleted if `keep` is None.
    Errors are ignored.
    """
    records = records_in(latest.parent)
    if not keep or latest not in records:
        return
    up_to_latest = records[: records.index(latest) + 1]
    healthy = Path(last_healthy(latest.parent))
    for path in up_to_latest[:-keep]:
        with contextlib.suppress(RecordError, OSError):
            if path != healthy and _may_delete(path, latest):
                shutil.rmtree(path)


def _may_delete(path: Path, latest: Path) -> bool:
    """Return whether this collection wrote the record, and its run has finished or was abandoned over a day before `latest`."""
    run = Record.open(path).run
    age_s = latest.stat().st_mtime - path.stat().st_mtime
    is_abandoned = run.finished is None and age_s > _ABANDONED_S
    return run.tool.name == NAME and (bool(run.finished) or is_abandoned)


def short_path(path: Path) -> str:
    """Return the path relative to the working directory if it is inside it, and otherwise unchanged."""
    with contextlib.suppress(ValueError):
        return str(path.relative_to(Path.cwd()))
    return str(path)
