# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge records from the slices of a run, or from hosts that were queried again.

Records are untrusted directories or tar archives. Only record files are extracted, and only into the target directory. PRIVATE to the
collection: may change without notice.
"""

from __future__ import annotations

import json
import shutil
import tarfile
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from typing import Any

from ..model import SERVERS
from .anonymous import Aliases
from .files import Directory
from .names import is_safe, safe_name
from .numbers import Numbers
from .record import ANSWER_STATES, EVIDENCE_CAP, JSON_CAP, HostEntry, Record, RecordError

# Extraction limits: a multiple of the archive's size, or a fixed number of bytes for small archives.
_RATIO, _SMALL = 200, 64 * 1024 * 1024
_PER_FILE = 4096
# The internal error log; see actions/errors.py.
_ERRORS = "errors.log"
# Settings that must match for all slices to be checked consistently.
_RULES = ("kind", "limits", "waivers", "checks", "roles", "threshold", "accept_incomplete")

# Contains the author's local paths.
_OF_THIS_MACHINE = ("given", "last_healthy", "recheck")


@contextmanager
def opened(paths: Sequence[str | Path]) -> Iterator[dict[str, Record]]:
    """Open directories or tar archives as records, keyed by path. Raises RecordError for anything else."""
    with ExitStack() as stack:
        records: dict[str, Record] = {}
        for path in map(Path, paths):
            if path.is_file():
                directory = Path(stack.enter_context(TemporaryDirectory(prefix="midonet-record-")))
                _unpack(path, directory)
                record = Record.open(directory)
            else:
                record = Record.open(path)
            records[str(path)] = record
        yield records


def _unpack(archive: Path, directory: Path) -> None:
    """Extract the single record in an archive, which may be in a subdirectory."""
    files = Directory(directory)
    most = max(_SMALL, _RATIO * archive.stat().st_size)
    room = min(most, shutil.disk_usage(directory).free // 2)
    tops: set[tuple[str, ...]] = set()

    class Counted(tarfile.TarInfo):
        """Each header is charged before its data is read: skipped files, empty ones and extended headers cost time and memory, too."""

        def _proc_member(self, tarfile: Any) -> Any:  # the hook that tarfile offers subclasses
            charge(self.size + _PER_FILE)
            return super()._proc_member(tarfile)  # type: ignore[misc]

    def charge(size: int) -> None:
        nonlocal room
        room -= abs(size)
        if room < 0:
            raise RecordError(f"{archive} unpacks to more than {most} bytes, or more than half of the free space in {directory.parent}")

    try:
        with tarfile.open(archive, "r|*", tarinfo=Counted) as stream:
            for member in stream:
                if member.issparse() or "size" in member.pax_headers:  # larger than its header said
                    charge(member.size)
                top, inside = _place(member.name)
                if not inside or not member.isreg():
                    continue
                tops.add(top)
                if len(tops) > 1:
                    raise RecordError(f"{archive} contains more than one record: unpack it and list them separately")
                cap = EVIDENCE_CAP if inside[-1].endswith(".evidence") else JSON_CAP
                content = stream.extractfile(member)
                files.write(*inside, data=content.read(cap) if content else b"")
    except (tarfile.TarError, EOFError, OSError, ValueError, OverflowError, RecursionError) as error:
        if isinstance(error, RecordError):
            raise
        raise RecordError(f"{archive} is neither a directory nor a readable archive: {error}") from error
    if not tops:
        raise RecordError(f"{archive} holds no record: it has neither manifest.json nor hosts/")


def _place(name: str) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Split an archive path into the record's location and the file's path within it. Other files give nothing."""
    parts = tuple(part for part in PurePosixPath(name).parts if part not in ("/", "."))
    if ".." in parts or not parts:
        return (), ()
    if parts[-1] in ("manifest.json", _ERRORS):
        return parts[:-1], parts[-1:]
    if len(parts) >= 3 and parts[-3] == "hosts" and is_safe(parts[-2]):
        role, dot, suffix = parts[-1].rpartition(".")
        if parts[-1] == "host.json" or (dot and suffix == "evidence" and is_safe(role)):
            return parts[:-3], parts[-3:]
    return (), ()


def merge(
    named: Mapping[str, Record], target: Path, rewrite: Callable[[str], str] = str, without: Collection[str] = ()
) -> tuple[Record, list[str]]:
    """Merge the records, keyed by display name, into a new one at `target`. Also returns notes about any conflicts.

    If a host is in several records, the most complete answer wins, then the latest. The first record's rules apply. Raises RecordError
    if the new record cannot be created.

    rewrite  transforms each text, including host names
    without  hosts whose answers are left out
    """
    records = list(named.values())
    notes = _differences(named)
    chosen: dict[str, tuple[Record, HostEntry]] = {}
    for record in sorted(records, key=lambda one: str(one.manifest.get("started") or "")):
        for name in record.hosts():
            entry = record.host(name)
            if name in chosen and not SERVERS.intersection(entry.groups):
                notes.append(f"{name} is in more than one record: the most complete answer is used, or the latest if they are equal")
            if name not in chosen or _rank(entry) <= _rank(chosen[name][1]):
                chosen[name] = (record, entry)
    agents = {name for name, (_record, entry) in chosen.items() if {"compute", "gateway"}.intersection(entry.groups)}
    if not any(agents.issubset(record.hosts()) for record in records):
        alone = [name for name, one in named.items() if agents.intersection(one.hosts()) and not one.manifest.get("fleet_probes")]
        if alone:
            notes.append(f"hosts of {', '.join(alone)} did not probe the other slices: use gather with midonet_slice or midonet_plan")
    numbers = Numbers()
    merged = Record.create(target, json.loads(rewrite(json.dumps(_manifest(records, chosen)))))
    try:
        for name, (record, entry) in sorted(chosen.items()):
            if name not in without:
                _copy(record, entry, merged, rewrite(name), lambda text: rewrite(numbers.put(text, str(record.path))))  # noqa: B023
        errors = "".join(record.read_text(_ERRORS) for record in records if _ERRORS in record.files.names())
        if errors:
            merged.write_text(_ERRORS, rewrite(errors))
    except BaseException:
        # A partial record would look as if hosts had not answered.
        shutil.rmtree(target, ignore_errors=True)
        raise
    notes += [f"{name}: {problem}" for name, record in named.items() for problem in record.problems]
    return merged, list(dict.fromkeys(notes))


def anonymised(record: Record, target: Path) -> tuple[Record, Aliases]:
    """Write an anonymised copy to `target`, and return it with its aliases. Raises RecordError on failure."""
    hosts = [record.host(name) for name in record.hosts()]
    aliases = Aliases((host.name for host in hosts), (place for host in hosts for place in (host.address, *host.labels.values())))
    aliases.look(json.dumps(record.manifest))
    for host in hosts:
        for file in record.files.names("hosts", host.directory):
            if file.endswith(".evidence"):
                aliases.look(record.read_text(f"hosts/{host.directory}/{file}"))
    made, _notes = merge({str(record.path): record}, target, aliases.rewrite)
    made.update_manifest({**json.loads(aliases.rewrite(json.dumps(record.manifest))), **{name: {} for name in _OF_THIS_MACHINE}})
    return made, aliases


def _rank(entry: HostEntry) -> tuple[int, int]:
    return ANSWER_STATES.index(entry.state), -len(entry.rounds)


def _manifest(records: Sequence[Record], chosen: Mapping[str, tuple[Record, HostEntry]]) -> dict[str, Any]:
    first = records[0].manifest
    started = [str(one) for one in (record.manifest.get("started") for record in records) if one]
    finished = [record.manifest.get("finished") for record in records]
    hosts = {
        name: {"groups": list(entry.groups), "address": entry.address or None, "labels": dict(entry.labels)}
        for name, (_record, entry) in chosen.items()
    }
    return {
        **{name: first[name] for name in ("tool", "options", "given", *_RULES) if name in first},
        "started": min(started) if started else None,
        # If any slice was interrupted, so is the merged run.
        "finished": max(map(str, finished)) if all(finished) else None,
        "hosts": hosts,
    }


def _differences(named: Mapping[str, Record]) -> list[str]:
    (first, its), *others = named.items()
    return [
        f"{name} was collected with other {rule} than {first}, which takes precedence"
        for name, record in others
        for rule in _RULES
        if record.manifest.get(rule) != its.manifest.get(rule)
    ]


def _copy(record: Record, entry: HostEntry, merged: Record, name: str, rewrite: Callable[[str], str]) -> None:
    """The files of one host."""
    for file in record.files.names("hosts", entry.directory):
        if file == "host.json" or file.endswith(".evidence"):
            cap = JSON_CAP if file == "host.json" else EVIDENCE_CAP
            try:
                data, _more = record.files.read("hosts", entry.directory, file, cap=cap)
            except OSError:
                continue  # a link or directory, which the record's reader reports
            text = rewrite(data.decode("utf-8", "surrogateescape"))
            try:
                merged.files.write("hosts", safe_name(name), file, data=text.encode("utf-8", "surrogateescape"))
            except OSError as error:
                raise RecordError(f"{merged.path} cannot be written: {error.strerror or error}") from error
