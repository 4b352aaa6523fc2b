# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pack a record as a tar archive, and extract it.

Archives are untrusted: only a record's own files are extracted, only into the target directory, and only up to a size limit. PRIVATE to
the collection: may change without notice.
"""

from __future__ import annotations

import shutil
import tarfile
from pathlib import Path, PurePosixPath
from typing import Any

from msgspec import Struct

from .files import Directory
from .names import is_safe
from .record import CONFIRMATION_DIR, CONFIRMATION_ROUNDS, ERROR_LOG, EVIDENCE_CAP, EVIDENCE_SUFFIX, JSON_CAP, RecordError

# An archive may unpack to a multiple of its size, or to a fixed number of bytes if it is small.
_MAX_RATIO = 200
_ALWAYS_ALLOWED = 64 * 1024 * 1024
_COST_PER_HEADER = 4096


class _Location(Struct, frozen=True):
    """Where a file lies. record: the record's directory in the archive; path: the file's path in the record."""

    record: tuple[str, ...]
    path: tuple[str, ...]


class _Budget:
    """The bytes that may still be extracted."""

    def __init__(self, archive: Path, directory: Path) -> None:
        limit = max(_ALWAYS_ALLOWED, _MAX_RATIO * archive.stat().st_size)
        self._left = min(limit, shutil.disk_usage(directory).free // 2)
        self._refusal = f"{archive} unpacks to more than {limit} bytes, or more than half of the free space in {directory.parent}"

    def charge(self, size: int) -> None:
        self._left -= abs(size)
        if self._left < 0:
            raise RecordError(self._refusal)


def pack(record: Path, archive: Path) -> None:
    """Write a record's directory as a compressed archive. Raises RecordError."""
    try:
        with tarfile.open(archive, "w:gz", compresslevel=3) as stream:
            stream.add(record, arcname=record.name)
    except OSError as error:
        raise RecordError(f"{archive} cannot be written: {error.strerror or error}") from error


def unpack(archive: Path, directory: Path) -> None:
    """Extract the single record in an archive, which may be in a subdirectory. Raises RecordError."""
    budget = _Budget(archive, directory)

    class ChargedInfo(tarfile.TarInfo):
        """Each header is charged before its data is read: skipped files, empty ones and extended headers cost time and memory, too."""

        def _proc_member(self, tarfile: Any) -> Any:  # the hook that tarfile offers subclasses
            budget.charge(self.size + _COST_PER_HEADER)
            return super()._proc_member(tarfile)  # type: ignore[misc]

    try:
        with tarfile.open(archive, "r|*", tarinfo=ChargedInfo) as stream:
            _extract_record(archive, stream, Directory(directory), budget)
    except RecordError:
        raise
    except (tarfile.TarError, EOFError, OSError, ValueError, OverflowError, RecursionError) as error:
        raise RecordError(f"{archive} is neither a directory nor a readable archive: {error}") from error


def _extract_record(archive: Path, stream: tarfile.TarFile, target: Directory, budget: _Budget) -> None:
    records: set[tuple[str, ...]] = set()
    for member in stream:
        if member.issparse() or "size" in member.pax_headers:  # larger than its header said
            budget.charge(member.size)
        location = _locate(member.name)
        if location is None or not member.isreg():
            continue
        records.add(location.record)
        if len(records) > 1:
            raise RecordError(f"{archive} contains more than one record: unpack it and list them separately")
        cap = EVIDENCE_CAP if location.path[-1].endswith(EVIDENCE_SUFFIX) else JSON_CAP
        content = stream.extractfile(member)
        data = content.read(cap) if content else b""
        target.write(*location.path, data=data)
    if not records:
        raise RecordError(f"{archive} holds no record: it has neither manifest.json nor hosts/")


def _locate(name: str) -> _Location | None:
    """Split the path of an archive member into its record and its file; None if it is not a file to extract."""
    parts = tuple(part for part in PurePosixPath(name).parts if part not in ("/", "."))
    if ".." in parts:
        return None
    match parts:
        case [*_, file] if file in ("manifest.json", ERROR_LOG):
            return _split(parts, depth=1)
        case [*_, "hosts", host, file] if is_safe(host) and _is_safe_output_file(file):
            return _split(parts, depth=3)
    return None


def _split(parts: tuple[str, ...], depth: int) -> _Location:
    """Take the last `depth` parts as the file's path. looks/<number>/ before them is included, as it belongs to the outer record."""
    if parts[:-depth][-2:] in [(CONFIRMATION_DIR, number) for number in CONFIRMATION_ROUNDS]:
        depth += 2
    return _Location(parts[:-depth], parts[-depth:])


def _is_safe_output_file(file: str) -> bool:
    if file.endswith(EVIDENCE_SUFFIX):
        return is_safe(file.removesuffix(EVIDENCE_SUFFIX))
    return file == "host.json"
