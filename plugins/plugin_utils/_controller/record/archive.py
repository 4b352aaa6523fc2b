# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pack a record as a tar archive, and open a record that may be one.

Archives are untrusted: only a record's own files are extracted, only into the target directory, and only up to a size limit.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import shutil
import tarfile
import tempfile
import weakref
from pathlib import Path, PurePosixPath
from typing import Any

from msgspec import Struct

from .files import Directory, gunzip
from .names import is_safe, safe_name
from .record import (
    CONFIRMATION_DIR,
    CONFIRMATION_ROUNDS,
    ERROR_LOG,
    EVIDENCE_CAP,
    EVIDENCE_SUFFIX,
    JSON_CAP,
    Record,
    RecordError,
    plain_name,
)

# An archive may unpack to a multiple of its size, or to a fixed number of bytes if it is small (docs/tasks/records.md).
_MAX_RATIO = 200
_MEGABYTE = 1024 * 1024
_ALWAYS_ALLOWED = 64 * _MEGABYTE
_NEVER_ALLOWED = 8192 * _MEGABYTE
_COST_PER_HEADER = 4096
_DRAFT_PREFIX = ".unpacking-"


class _Location(Struct, frozen=True):
    """An archive member's path, split into the record's directory (`record`) and the file's path within the record (`path`)."""

    record: tuple[str, ...]
    path: tuple[str, ...]


class _Budget:
    """The number of bytes that may still be extracted, as protection against decompression bombs."""

    def __init__(self, archive: Path, directory: Path) -> None:
        """Derive the limit from the archive's size, allowing at most half of the free space in the target directory.

        Raises:
            RecordError: The archive itself is larger than any may unpack to.
        """
        size = archive.stat().st_size
        limit = min(max(_ALWAYS_ALLOWED, _MAX_RATIO * size), _NEVER_ALLOWED)
        self._error_message = (
            f"{archive} unpacks to more than {limit // _MEGABYTE:,} MB, the limit for its size: "
            "if you trust it, unpack it and name the directory"
        )
        if size > _NEVER_ALLOWED:
            raise RecordError(self._error_message)
        self._bytes_left = min(limit, shutil.disk_usage(directory).free // 2)
        if self._bytes_left < limit:
            self._error_message = (
                f"{archive} needs more than half of the free space in {directory.parent}: "
                "free some, or unpack it elsewhere and name the directory"
            )

    def charge(self, size: int) -> None:
        """Deduct `size` bytes from the extraction budget, and raise RecordError once it is exceeded."""
        self._bytes_left -= abs(size)  # a forged tar header with a negative size must not increase the budget
        if self._bytes_left < 0:
            raise RecordError(self._error_message)


def pack(record: Path, archive: Path) -> None:
    """Write a record's directory to a gzipped tar archive.

    Raises:
        RecordError: The archive cannot be written.
    """
    try:
        with tarfile.open(archive, "w:gz", compresslevel=3) as stream:
            stream.add(record, arcname=record.name)
    except OSError as error:
        raise RecordError(f"{archive} cannot be written: {error.strerror or error}") from error


def open_record(path: Path, unpack_into: Path) -> Record:
    """Open a record's directory, or a tar archive of one.

    A symbolic link to a directory is resolved once, because another run may move it.

    Args:
        unpack_into: The directory in which an archive gets a subdirectory. That is used again for as long as the archive is unchanged.

    Raises:
        RecordError: The path is neither a record nor an archive of one, or the archive cannot be unpacked.
    """
    try:
        if path.is_file():
            return Record.open(_unpack_once(path, unpack_into))
        is_link = path.is_symlink() and path.exists()
        return Record.open(path.resolve() if is_link else path)
    except OSError as error:
        raise RecordError(f"{path} cannot be opened: {error}") from error


def open_temporarily(path: Path) -> Record:
    """Open a record's directory, or unpack an archive into a temporary directory that lasts as long as the returned object.

    Raises:
        RecordError: The path is neither a record nor an archive of one, or the archive cannot be unpacked.
    """
    if not path.is_file():
        return Record.open(path)
    try:
        directory = Path(tempfile.mkdtemp(prefix="midonet-record-"))
    except OSError as error:
        raise RecordError(f"{path} cannot be unpacked: {error.strerror or error}") from error
    try:
        record = open_record(path, directory)
    except BaseException:
        shutil.rmtree(directory, ignore_errors=True)
        raise
    weakref.finalize(record, _remove_temporary, directory, os.getpid())
    return record


def _remove_temporary(directory: Path, owner_pid: int) -> None:
    if os.getpid() == owner_pid:  # a forked worker must not delete its parent's record
        shutil.rmtree(directory, ignore_errors=True)


def _unpack_once(archive: Path, parent: Path) -> Path:
    """Return the subdirectory of `parent` with the archive's record. It appears only when it is complete."""
    status = archive.stat()
    identity = (archive.resolve(), status.st_size, status.st_ctime_ns)
    digest = hashlib.sha256(ascii(identity).encode()).hexdigest()[:8]
    name = safe_name(archive.stem.lower().removesuffix(".tar"))
    target = parent / f"{name}.{digest}"
    parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with (parent / ".lock").open("ab") as lock:
        with contextlib.suppress(OSError):  # not every file system has locks
            fcntl.flock(lock, fcntl.LOCK_EX)  # in a replay, all of Ansible's workers get here at once
            for abandoned in parent.glob(f"{_DRAFT_PREFIX}*"):  # under the lock, only a killed run can have left one
                shutil.rmtree(abandoned)
        if not target.exists():
            with tempfile.TemporaryDirectory(prefix=_DRAFT_PREFIX, dir=parent) as draft:
                _unpack(archive, Path(draft))
                Path(draft).rename(target)
    return target


def _unpack(archive: Path, directory: Path) -> None:
    """Extract the record in a tar archive into a directory; within the archive, the record may be in a subdirectory.

    Raises:
        RecordError: The archive is unreadable, unpacks to too many bytes, or does not contain exactly one record.
    """
    # The first pass writes nothing. Creating thousands of files before a refusal could take a minute.
    _read_archive(archive, _Budget(archive, directory), target=None)
    _read_archive(archive, _Budget(archive, directory), Directory(directory))


def _read_archive(archive: Path, budget: _Budget, target: Directory | None) -> None:
    class ChargedInfo(tarfile.TarInfo):
        """A tar header that is charged to the size budget before its data is read.

        Skipped files, empty files and extended headers also cost time and memory.
        """

        def _proc_member(self, tarfile: Any) -> Any:  # the hook that tarfile offers subclasses
            budget.charge(self.size + _COST_PER_HEADER)
            return super()._proc_member(tarfile)  # type: ignore[misc]

    try:
        with tarfile.open(archive, "r|*", tarinfo=ChargedInfo) as stream:
            _extract_record(archive, stream, target, budget)
    except RecordError:
        raise
    except (tarfile.TarError, EOFError, OSError, ValueError, OverflowError, RecursionError) as error:
        raise RecordError(f"{archive} is neither a directory nor a readable archive: {error}") from error


def _extract_record(archive: Path, stream: tarfile.TarFile, target: Directory | None, budget: _Budget) -> None:
    """Copy a record's regular files from the tar stream to the target, skipping all else. Without a target, only check them.

    Raises:
        RecordError: The archive exceeds the size budget, has a file that is too large to be read, or does not contain exactly one record.
    """
    records: set[tuple[str, ...]] = set()
    for member in stream:
        if member.issparse() or "size" in member.pax_headers:  # it may be larger than the size charged for its header
            budget.charge(member.size)
        location = _locate(member.name)
        if location is None or not member.isreg():
            continue
        records.add(location.record)
        if len(records) > 1:
            raise RecordError(f"{archive} contains more than one record: unpack it and list them separately")
        file = plain_name(location.path[-1])
        cap = EVIDENCE_CAP if file.endswith(EVIDENCE_SUFFIX) else JSON_CAP
        if member.size > cap:
            raise RecordError(
                f"{archive} has a {file} of more than {cap // _MEGABYTE:,} MB, which no run writes: ask for a new archive of the record"
            )
        if target:
            target.write(*location.path, data=_content_of(member, stream))
        elif file != location.path[-1]:
            _charge_content(_content_of(member, stream), budget)
    if not records:
        raise RecordError(f"{archive} holds no record: it has neither manifest.json nor hosts/")


def _content_of(member: tarfile.TarInfo, stream: tarfile.TarFile) -> bytes:
    content = stream.extractfile(member)
    return content.read() if content else b""


def _charge_content(compressed: bytes, budget: _Budget) -> None:
    """Charge the content of a compressed evidence file to the budget, because the readers of the record will decompress it."""
    with contextlib.suppress(OSError):  # they report a damaged file
        for chunk in gunzip(compressed, EVIDENCE_CAP):
            budget.charge(len(chunk))


def _locate(name: str) -> _Location | None:
    """Split an archive member's path into the record's directory and the file's path, or return None to skip the member.

    Only the manifest, the error log and the hosts' output are extracted, and only if their paths are safe.
    """
    parts = tuple(part for part in PurePosixPath(name).parts if part not in ("/", "."))
    if ".." in parts:
        return None
    match parts:
        case [*_, file] if file in ("manifest.json", ERROR_LOG):
            return _split_path(parts, depth=1)
        case [*_, "hosts", host, file] if is_safe(host) and _is_safe_output_file(plain_name(file)):
            return _split_path(parts, depth=3)
    return None


def _split_path(parts: tuple[str, ...], depth: int) -> _Location:
    """Split path components into the record's directory and the file's path, which is the last `depth` components.

    A confirmation round is stored like a nested record in looks/<number>/. It belongs to the outer record, so these two components become
    part of the file's path.
    """
    directory = parts[:-depth]
    round_directories = [(CONFIRMATION_DIR, number) for number in CONFIRMATION_ROUNDS]
    if directory[-2:] in round_directories:
        depth += 2
    return _Location(parts[:-depth], parts[-depth:])


def _is_safe_output_file(file: str) -> bool:
    """Return whether a file in a host's directory is host.json or an evidence file with a safe name."""
    if file.endswith(EVIDENCE_SUFFIX):
        return is_safe(file.removesuffix(EVIDENCE_SUFFIX))
    return file == "host.json"
