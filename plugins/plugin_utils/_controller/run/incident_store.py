# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load and save the incidents of the clouds that share a directory of records (docs/internals/verdict.md#incidents)."""

from __future__ import annotations

import contextlib
import os
import secrets
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from ..record import incidents
from ..record.files import Directory
from ..record.incidents import Baseline, Cloud, Damage, IncidentLog
from ..record.names import records_in
from .record_dir import fallback_dirs, lock, new_fallback_dir, short_path

# Beside the published metrics. It says whose they are, and keeps their alerts if the whole directory of records is lost.
PUBLISHED_COPY = ".midonet-incidents.json"

_TIMER_PRESUMED = timedelta(days=1)  # for so long after the last publication, a timer is taken to be running


class Contents(Struct, frozen=True):
    """All incidents that could be read.

    Attributes:
        logs: One for each cloud. If its file had to be restored from a copy, `damage` says so.
        unreadable: The files that are damaged, and that no copy could replace.
        published: The copy beside the published metrics, if there is one.
    """

    logs: list[IncidentLog]
    unreadable: list[Path]
    published: IncidentLog | None

    def log_of(self, cloud: Cloud) -> IncidentLog:
        """Return the log of the cloud that is most like this one, or a new log if none is."""
        best = max(self.logs, key=lambda log: cloud.match(log.cloud), default=None)
        if best is None or not cloud.match(best.cloud):
            return IncidentLog(id=secrets.token_hex(4), cloud=cloud, incidents=[], runs=[])
        return replace(best, cloud=best.cloud.updated(cloud))

    def publishes_other_cloud(self, log: IncidentLog) -> bool:
        """Return whether the published metrics are those of another cloud."""
        return self.published is not None and not log.is_same_cloud(self.published)


class IncidentStore(Struct, frozen=True):
    """The files of incidents in a directory of records. `textfile_dir` is where the run publishes its metrics, if it does."""

    record_dir: Path
    textfile_dir: Path | None = None

    def locked(self) -> contextlib.AbstractContextManager[None]:
        """Keep other runs from changing or publishing the incidents within a `with` block."""
        return lock(next(path for path in (self.record_dir, *self.record_dir.parents) if path.exists()))

    def baseline(self, cloud: Cloud) -> Baseline:
        """Return what a run of this cloud has to know of earlier runs."""
        contents = self.load()
        log = contents.log_of(cloud)
        publishes = self.textfile_dir is not None and not contents.publishes_other_cloud(log)
        has_timer = log.published is not None and datetime.now(UTC) - log.published < _TIMER_PRESUMED
        agent_ids = {name: host.agent_id for name, host in log.cloud.hosts.items() if host.agent_id}
        needed = {host for incident in log.open_incidents for root in incident.roots for host in root.hosts}
        return Baseline(
            incidents=log.open_incidents,
            has_earlier_run=bool(log.runs),
            may_suppress=publishes or not has_timer,
            agent_ids={name: agent_ids[name] for name in sorted(needed.intersection(agent_ids))},
        )

    def open_ports(self) -> set[str]:
        """Return the UUIDs of the virtual ports that the open incidents of any cloud are about."""
        roots = (root for log in self.load().logs for incident in log.open_incidents for root in incident.roots)
        return {root.subject.key for root in roots if root.subject.kind == "port"}

    def load(self) -> Contents:
        """Read the incidents of all clouds. A file that is missing or damaged is replaced by its newest copy."""
        files = {file: _read(file) for file in self._files()}
        logs: list[IncidentLog] = []
        for log in filter(None, files.values()):
            _merge_into(logs, log)
        intact = list(logs)

        published = _read(self.textfile_dir / PUBLISHED_COPY) if self.textfile_dir else None
        for copy in filter(None, (*self._copies_in_records({log.file_name for log in intact}), published)):
            _merge_into(logs, copy)
        logs[len(intact) :] = map(self._marked_as_restored, logs[len(intact) :])
        restored_names = {log.file_name for log in logs}
        return Contents(logs, [file for file, log in files.items() if log is None and file.name not in restored_names], published)

    def save(self, log: IncidentLog) -> None:
        """Write a cloud's file. If the directory of records is full or read-only, it goes where the records go.

        Raises:
            OSError: It could not be written anywhere.
        """
        try:
            written = _write(self.record_dir, log)
        except OSError:
            fallback = new_fallback_dir(self.record_dir, host_count=0)
            if fallback is None:
                raise
            _write(fallback, log)
            return
        for file in self._files():
            other = _read(file) if file != written else None
            if other and log.is_same_cloud(other):  # load() has merged it
                with contextlib.suppress(OSError):
                    file.unlink()

    def _files(self) -> list[Path]:
        directories = (self.record_dir, *fallback_dirs(self.record_dir))
        return [directory / name for directory in directories for name in incidents.log_files(Directory(directory))]

    def _copies_in_records(self, known_names: set[str]) -> Iterator[IncidentLog]:
        """Yield the newest readable copy in each directory's records of every file that has none of these names."""
        for directory in (self.record_dir, *fallback_dirs(self.record_dir)):
            found = set(known_names)
            for record in reversed(records_in(directory)):
                for name in set(incidents.log_files(Directory(record))) - found:
                    if copy := _read(record / name):
                        found.add(name)
                        yield copy

    def _marked_as_restored(self, log: IncidentLog) -> IncidentLog:
        file = self.record_dir / log.file_name
        shown_path = short_path(file)
        text = (
            f"{shown_path} was damaged, so the incidents were restored from the last copy"
            if os.path.lexists(file)
            else f"{shown_path} was missing, so the incidents were restored from the last copy"
        )
        return replace(log, damage=Damage(datetime.now(UTC).replace(microsecond=0), text))


def set_aside(file: Path) -> None:
    """Rename a damaged file, so that it is neither lost nor reported again."""
    with contextlib.suppress(OSError):
        file.rename(file.with_suffix(f".{secrets.token_hex(2)}.damaged"))


def _merge_into(logs: list[IncidentLog], log: IncidentLog) -> None:
    """Merge a log with that of the same cloud in a list, or append it."""
    for position, known in enumerate(logs):
        if known.is_same_cloud(log):
            logs[position] = known.merged(log)
            return
    logs.append(log)


def _read(file: Path) -> IncidentLog | None:
    """Read a file of incidents, or return None if it is missing, unreadable or damaged."""
    try:
        return incidents.read(Directory(file.parent), file.name, IncidentLog)
    except OSError, ValueError:
        return None


def _write(directory: Path, log: IncidentLog) -> Path:
    """Write a cloud's file into a directory, and return its path."""
    file = directory / log.file_name
    directory.mkdir(parents=True, exist_ok=True)
    if _read(file) is None:
        set_aside(file)
    incidents.write(Directory(directory), file.name, log)
    if os.geteuid() == 0:  # the timer's account must still be able to read it after root has run a playbook by hand
        owner = directory.stat()
        with contextlib.suppress(OSError):
            os.chown(file, owner.st_uid, owner.st_gid, follow_symlinks=False)
    return file
