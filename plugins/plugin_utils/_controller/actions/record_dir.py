# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory that holds the records: free space, names for new records, and the removal of old ones."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
from datetime import datetime
from pathlib import Path

from ..record.files import Directory
from ..record.record import JSON_CAP, Record, RecordError
from .errors import NAME, UserError

# A generous estimate of a record's size.
_BYTES_OF_RUN, _BYTES_OF_HOST = 2_000_000, 400_000

_LOOKED_AT = 20  # records searched for a healthy one

# Record names: a timestamp, plus a number if several runs started in the same second.
_NAME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)(?:-(\d+))?")
_ABANDONED_S = 86400  # after which an unfinished record no longer belongs to a running playbook


def has_room(directory: Path, hosts: int) -> bool:
    """Whether `directory`, which need not exist yet, has room for a record of this size. True if it is not on a disk."""
    existing = next(path for path in (directory, *directory.parents) if path.exists())
    disk = shutil.disk_usage(existing)
    return not disk.total or (os.access(existing, os.W_OK) and disk.free >= _BYTES_OF_RUN + hosts * _BYTES_OF_HOST)


def last_healthy(directory: Path) -> str:
    """The newest healthy record in `directory`; empty if there is none."""
    newest = sorted(directory.glob("*/diagnosis.json"), reverse=True)[:_LOOKED_AT]
    for file in newest:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            told = json.loads(Directory(file.parent).read(file.name, cap=JSON_CAP)[0])
            if told["verdict"]["outcome"] == "healthy" and told["verdict"]["scope"] == "":
                return str(file.parent)
    # After a long outage, an earlier run still knows it.
    with contextlib.suppress(RecordError, OSError, LookupError, TypeError):
        earlier = directory / Path(Record.open(newest[0].parent).manifest["last_healthy"]).name
        return str(earlier) if earlier in records_in(directory) else ""
    return ""


def free_path(directory: Path, now: datetime) -> Path:
    """An unused path for a record with this timestamp."""
    return unused_path(directory, now.astimezone().strftime("%Y-%m-%dT%H-%M-%S"))


def unused_path(directory: Path, name: str) -> Path:
    """Reserve a name, adding a number if it is taken. The directory is created immediately, because slices start concurrently."""
    for number in range(1, 100):
        path = directory / (name if number == 1 else f"{name}-{number}")
        try:
            path.mkdir(mode=0o700, parents=True)
        except FileExistsError:
            continue
        except OSError:
            pass  # Record.create explains it
        return path
    raise UserError(f"{directory} already has 99 records named {name}")


def records_in(directory: Path) -> list[Path]:
    """The records that runs have left in a directory, oldest first. Renamed ones and links don't count."""
    named = ((_NAME.fullmatch(file.parent.name), file.parent) for file in directory.glob("*/manifest.json"))
    return [path for *_order, path in sorted((name[1], int(name[2] or 1), path) for name, path in named if name and not path.is_symlink())]


def prune(latest: Path, keep: int | None) -> None:
    """Delete all but the last `keep` records up to `latest`, except the last healthy one and those still being written. Never raises."""
    records = records_in(latest.parent)
    if not keep or latest not in records:
        return
    for path in set(records[: records.index(latest) + 1][:-keep]) - {Path(last_healthy(latest.parent))}:
        with contextlib.suppress(RecordError, OSError, KeyError, TypeError):
            manifest = Record.open(path).manifest
            if manifest["tool"]["name"] == NAME and (manifest["finished"] or latest.stat().st_mtime - path.stat().st_mtime > _ABANDONED_S):
                shutil.rmtree(path)
