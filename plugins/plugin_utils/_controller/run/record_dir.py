# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory that holds the records: free space, names for new records, the link to the latest, and a fallback for a full disk."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import secrets
import shutil
import stat
import tempfile
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from ..record.files import Directory
from ..record.names import add_as_newest, records_in, start_of
from ..record.original_reports import original_name
from ..record.record import JSON_CAP, Record, RecordError
from .errors import UserError

LATEST = "latest"  # the link to the record of the last run
UNPACKED = "unpacked"  # archives are kept apart, so that they are never taken for earlier runs

# A generous estimate of a record's size.
_BYTES_PER_RUN = 2_000_000
_BYTES_PER_HOST = 400_000

_RECORDS_SEARCHED = 20  # how many recent records are searched for a healthy one

_MEMORY = Path("/dev/shm")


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


def fallback_dirs(directory: Path) -> list[Path]:
    """Return the existing directories that have taken records while `directory` was full or read-only."""
    return list(filter(_is_private, _fallback_paths(directory)))


def new_fallback_dir(directory: Path, host_count: int) -> Path | None:
    """Return a directory, in memory if possible, that has space for a record in place of `directory`; None if there is none."""
    for path in _fallback_paths(directory):
        if has_free_space(path.parent, host_count):
            with contextlib.suppress(OSError):
                path.mkdir(mode=0o700, exist_ok=True)
            if _is_private(path):
                return path
    return None


def is_in_memory(fallback: Path) -> bool:
    """Return whether a fallback directory takes memory instead of disk space."""
    return fallback.parent == _MEMORY


def _fallback_paths(directory: Path) -> list[Path]:
    """Return the places of a directory's fallback. They are the same in each run, so that the next one finds what this one leaves."""
    digest = hashlib.sha256(os.fsencode(os.path.realpath(directory))).hexdigest()[:12]
    return [parent / f"midonet-{os.geteuid()}-{digest}" for parent in dict.fromkeys((_MEMORY, Path(tempfile.gettempdir())))]


def _is_private(path: Path) -> bool:
    """Return whether a path is a directory that only this user can enter. Anybody could have created one of that name."""
    try:
        status = path.lstat()
    except OSError:
        return False
    return stat.S_ISDIR(status.st_mode) and status.st_uid == os.geteuid() and not status.st_mode & 0o077


@contextlib.contextmanager
def lock(directory: Path, operation: int = fcntl.LOCK_EX) -> Iterator[None]:
    """Lock a directory within a `with` block, which needs no space on its disk. Where the file system has no locks, the block runs anyway.

    Raises:
        BlockingIOError: `operation` includes LOCK_NB, and another process has the lock.
    """
    with contextlib.ExitStack() as stack:
        try:
            descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
            stack.callback(os.close, descriptor)
            fcntl.flock(descriptor, operation)
        except BlockingIOError:
            raise
        except OSError:
            pass
        yield


def last_healthy(directory: Path) -> str:
    """Return the path of the newest record in `directory` that covers the whole cloud without a fault or a gap, or "" if none does.

    Degraded services and unexplained log messages are no fault. An empty "scope" means that the run covered all hosts and layers.
    """
    diagnosed = {file.parent for file in directory.glob("[!.]*/diagnosis.json") if not file.parent.is_symlink()}
    records = records_in(directory)
    newest = [path for path in reversed(records) if path in diagnosed][:_RECORDS_SEARCHED]
    if healthy := next(filter(_was_healthy, newest), None):
        return str(healthy)
    # After a long outage, none of these is healthy, but the newest manifest still names the last record that was.
    with contextlib.suppress(RecordError, OSError, IndexError):
        remembered = directory / Path(Record.open(newest[0]).run.last_healthy).name
        if remembered in records:
            return str(remembered)
    renamed = sorted(diagnosed.difference(records), reverse=True)[:_RECORDS_SEARCHED]
    return str(next(filter(_was_healthy, renamed), ""))


def _was_healthy(record: Path) -> bool:
    """Return whether a record's own run was. A later analysis may have had other rules."""
    original = original_name("diagnosis.json")
    try:
        content, _truncated = Directory(record).read(original if (record / original).exists() else "diagnosis.json", cap=JSON_CAP)
        # These two keys are the same in every format, so the record of an older or newer version is kept too.
        verdict = json.loads(content)["verdict"]
        return verdict["outcome"] in ("healthy", "degraded", "unexplained") and verdict["scope"] == ""
    except OSError, ValueError, KeyError, TypeError:
        return False


def link_latest(directory: Path, record: Path) -> None:
    """Atomically point the link "latest" in `directory` at a record, unless it leads to a later one, or a file or directory has that name.

    If no link can be made, the old one is removed, so that its reports are not taken for this run's.
    """
    link = directory / LATEST
    if (os.path.lexists(link) and not link.is_symlink()) or _leads_to_later_record(link, record):
        return
    draft = directory / f".{LATEST}.{secrets.token_hex(6)}"
    try:
        draft.symlink_to(os.path.relpath(record.resolve(), directory.resolve()))
        draft.replace(link)
    except OSError:
        for leftover in (draft, link):
            with contextlib.suppress(OSError):
                leftover.unlink()


def _leads_to_later_record(link: Path, record: Path) -> bool:
    """Return whether a link leads to a record that was begun after this one."""
    linked, record = link.resolve(), record.resolve()
    if linked.parent == record.parent:
        records = records_in(record.parent)
        return record in records and linked in records[records.index(record) + 1 :]
    # One is in a fallback directory, so only the clock can tell. A time in the future shows that it was set back.
    return linked.exists() and start_of(record) < start_of(linked) <= time.time()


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
        raise UserError(f"there is no record in {short_path(directory)}: run troubleshoot first, or give the path of a record")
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
    path = reserve_subdirectory(directory, datetime.now().astimezone().strftime("%Y-%m-%dT%H-%M-%S"))
    add_as_newest(path)
    return path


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


def short_path(path: Path) -> str:
    """Return the path relative to the working directory if it is inside it, and otherwise unchanged."""
    with contextlib.suppress(ValueError):
        return str(path.relative_to(Path.cwd()))
    return str(path)
