# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a record, read and written without ever leaving its directory.

Records are untrusted: a symlink, device or huge file must not escape the directory, hang the run or exhaust memory. Each path component
is therefore opened relative to its parent, without following links.
"""

from __future__ import annotations

import errno
import gzip
import io
import os
import re
import secrets
import stat
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from fnmatch import fnmatchcase
from pathlib import Path

_DIRECTORY_FLAGS = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC
_CHUNK_SIZE = 1024 * 1024
_TEMPORARY_NAME = re.compile(r"\.(.+)\.[0-9a-f]{12}")  # as in Directory.write()


class Directory:
    """The files in a local directory. Paths are given as components, and failures raise OSError."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self._open_directories: dict[tuple[str, ...], int] = {}

    def names(self, *directory: str) -> list[str]:
        """Return the sorted names in a subdirectory, except hidden ones, or an empty list if it cannot be read."""
        try:
            with self._descriptor(directory) as handle:
                return _visible_names(handle)
        except OSError:
            return []

    def read(self, *path: str, cap: int) -> tuple[bytes, bool]:
        """Read up to `cap` bytes of a regular file, and return (data, whether it was truncated)."""
        with self._descriptor(path[:-1]) as handle:
            return _read(handle, path[-1], cap)

    def read_gzip(self, *path: str, cap: int) -> tuple[bytes, bool]:
        """Read up to `cap` bytes of a gzip file's content, and return (data, whether it was truncated)."""
        # Data that does not compress grows a little.
        compressed, _truncated = self.read(*path, cap=cap + _CHUNK_SIZE)
        data = b"".join(gunzip(compressed, cap + 1))
        return data[:cap], len(data) > cap

    @contextmanager
    def keep_open(self, *directory: str) -> Iterator[None]:
        """Keep a directory open while several files below it are read, which saves most of the system calls."""
        handle = None
        if directory not in self._open_directories:
            with suppress(OSError):  # each read will report it
                handle = self._open(directory)
                self._open_directories[directory] = handle
        try:
            yield
        finally:
            if handle is not None:
                os.close(self._open_directories.pop(directory))

    def cache_keys(self, *directory: str) -> dict[str, str]:
        """Return "size-ctime" by name for the files in a subdirectory, so that changes can be detected without reading them.

        Archives and copies cannot set ctime, so findings that were shipped with a record are never trusted. The result is empty if the
        directory cannot be read.
        """
        return {name: key for name in self.names(*directory) if (key := self.cache_key(*directory, name))}

    def cache_key(self, *path: str) -> str | None:
        """Return "size-ctime" for one file, or None if it is missing."""
        try:
            with self._descriptor(path[:-1]) as handle:
                return _cache_key(handle, _checked_name(path[-1]))
        except OSError:
            return None

    def write(self, *path: str, data: bytes, mode: int | None = None, sync: bool = False) -> None:
        """Write a file atomically, creating any missing subdirectories. Without a `mode`, only its owner can read it.

        With `sync`, the data is on the disk before the file appears.
        """
        with self._descriptor(path[:-1], create=True) as handle:
            name = _checked_name(path[-1])
            temporary = f".{name[:100]}.{secrets.token_hex(6)}"
            file = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC, 0o600, dir_fd=handle)
            try:
                with os.fdopen(file, "wb") as stream:
                    stream.write(data)
                    if mode is not None:
                        os.fchmod(file, mode)
                    if sync:
                        stream.flush()
                        os.fsync(file)
                os.rename(temporary, name, src_dir_fd=handle, dst_dir_fd=handle)
            except BaseException:
                os.unlink(temporary, dir_fd=handle)
                raise

    def remove(self, *path: str) -> None:
        """Delete a file, or a link but not its target."""
        with self._descriptor(path[:-1]) as handle:
            os.unlink(_checked_name(path[-1]), dir_fd=handle)

    def remove_unfinished(self, *patterns: str) -> None:
        """Delete what killed calls of write() have left of the files at the top whose names match a pattern. Errors are ignored."""
        with suppress(OSError), self._descriptor(()) as handle:
            _remove_unfinished(handle, [path.name for path in self.root.iterdir()], patterns)

    def remove_all_unfinished(self) -> None:
        """Delete what killed calls of write() have left in any subdirectory, or at the top. Errors are ignored."""
        with suppress(OSError), self._descriptor(()) as root:
            for _path, _directories, files, handle in os.fwalk(dir_fd=root):
                _remove_unfinished(handle, files, ("*",))

    @contextmanager
    def _descriptor(self, directory: tuple[str, ...], create: bool = False) -> Iterator[int]:
        """Provide a subdirectory's file descriptor for a `with` block, reusing the one that keep_open() keeps open, if any."""
        if directory in self._open_directories:
            yield self._open_directories[directory]
            return
        handle = self._open(directory, create)
        try:
            yield handle
        finally:
            os.close(handle)

    def _open(self, directory: tuple[str, ...], create: bool = False) -> int:
        """Open a subdirectory one component at a time, without following symlinks, and return a descriptor for the caller to close.

        With `create`, missing directories are created with mode 0700.
        """
        if not directory:
            return os.open(self.root, _DIRECTORY_FLAGS)  # the record itself may be reached by a link: the user gave its path
        with self._descriptor(directory[:-1], create) as parent:
            name = _checked_name(directory[-1])
            if create:
                with suppress(FileExistsError):
                    os.mkdir(name, 0o700, dir_fd=parent)
            return os.open(name, _DIRECTORY_FLAGS | os.O_NOFOLLOW, dir_fd=parent)


def gunzip(compressed: bytes, cap: int) -> Iterator[bytes]:
    """Decompress gzip data in chunks, and stop after `cap` bytes. Raises OSError if the data is damaged."""
    try:
        if not compressed:
            raise EOFError
        with gzip.GzipFile(fileobj=io.BytesIO(compressed)) as stream:
            while chunk := stream.read1(min(cap, _CHUNK_SIZE)):
                cap -= len(chunk)
                yield chunk
    except (OSError, EOFError, zlib.error) as error:
        raise OSError(errno.EBADMSG, "the compressed file is damaged") from error


def _remove_unfinished(directory_fd: int, names: list[str], patterns: tuple[str, ...]) -> None:
    for match in filter(None, map(_TEMPORARY_NAME.fullmatch, names)):
        if any(fnmatchcase(match[1], pattern) for pattern in patterns):
            with suppress(OSError):
                os.unlink(match[0], dir_fd=directory_fd)


def _visible_names(directory_fd: int) -> list[str]:
    return sorted([name for name in os.listdir(directory_fd) if not name.startswith(".")])


def _cache_key(directory_fd: int, name: str) -> str:
    """Return "size-ctime" for a file, which changes whenever the file is modified or copied."""
    status = os.lstat(name, dir_fd=directory_fd)
    return f"{status.st_size}-{status.st_ctime_ns}"


def _read(directory_fd: int, name: str, cap: int) -> tuple[bytes, bool]:
    """Read up to `cap` bytes of a file, and return (data, whether it was truncated).

    Raises:
        OSError: The file cannot be read, or is a symlink or other special file.
    """
    # O_NONBLOCK: opening a named pipe must not wait for a writer.
    file = os.open(_checked_name(name), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC, dir_fd=directory_fd)
    try:
        status = os.fstat(file)
        if not stat.S_ISREG(status.st_mode):
            raise OSError(f"{name} is not a regular file")
        size = min(status.st_size, cap)
        data = b""
        while len(data) < size:
            chunk = os.read(file, size - len(data))
            if not chunk:
                break
            data += chunk
        return data, status.st_size > cap
    finally:
        os.close(file)


def _checked_name(name: str) -> str:
    """Return the name unchanged, or raise OSError unless it is a single path component that stays inside its directory."""
    if name in ("", ".", "..") or "/" in name or "\0" in name:
        raise OSError(f"{name!r} is not a file name")
    return name
