# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a record, read and written without ever leaving its directory.

Records are untrusted: a symlink, device or huge file must not escape the directory, hang the run or exhaust memory. Each path component
is therefore opened relative to its parent, without following links.
"""

from __future__ import annotations

import os
import secrets
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC


class Directory:
    """The files in a local directory. Paths are given as components, and failures raise OSError."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self._held: dict[tuple[str, ...], int] = {}

    def names(self, *directory: str) -> list[str]:
        """The names in a directory, sorted; [] when there is no such directory."""
        try:
            with self._opened(directory) as handle:
                return _names(handle)
        except OSError:
            return []

    def read(self, *path: str, cap: int) -> tuple[bytes, bool]:
        """At most `cap` bytes from the start of a regular file, and whether there are more."""
        with self._opened(path[:-1]) as handle:
            return _read(handle, path[-1], cap)

    @contextmanager
    def holding(self, *directory: str) -> Iterator[None]:
        """Keep a directory open while several files below it are read, which saves most of the system calls."""
        handle = None
        if directory not in self._held:
            with suppress(OSError):  # each read will report it
                handle = self._open(directory)
                self._held[directory] = handle
        try:
            yield
        finally:
            if handle is not None:
                os.close(self._held.pop(directory))

    def cache_keys(self, *directory: str) -> dict[str, str]:
        """The size and time of each file in a directory, for detecting changes without reading them.

        This uses ctime, which archives and copies cannot set, so findings shipped with a record are never trusted.
        """
        try:
            with self._opened(directory) as handle:
                return {name: _cache_key(handle, name) for name in _names(handle)}
        except OSError:
            return {}

    def write(self, *path: str, data: bytes) -> None:
        """Atomically write a file with mode 0600."""
        with self._opened(path[:-1], create=True) as handle:
            name = _checked_name(path[-1])
            temporary = f".{name[:100]}.{secrets.token_hex(6)}"
            file = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC, 0o600, dir_fd=handle)
            try:
                with os.fdopen(file, "wb") as stream:
                    stream.write(data)
                os.rename(temporary, name, src_dir_fd=handle, dst_dir_fd=handle)
            except BaseException:
                os.unlink(temporary, dir_fd=handle)
                raise

    @contextmanager
    def _opened(self, directory: tuple[str, ...], create: bool = False) -> Iterator[int]:
        """A descriptor of a directory: the one that is held, or a new one."""
        if directory in self._held:
            yield self._held[directory]
            return
        handle = self._open(directory, create)
        try:
            yield handle
        finally:
            os.close(handle)

    def _open(self, directory: tuple[str, ...], create: bool = False) -> int:
        """A new descriptor of a directory; with `create`, the missing steps are made with mode 0700."""
        if not directory:
            return os.open(self.root, _DIRECTORY)  # the record itself may be reached by a link: the user gave its path
        with self._opened(directory[:-1], create) as parent:
            name = _checked_name(directory[-1])
            if create:
                with suppress(FileExistsError):
                    os.mkdir(name, 0o700, dir_fd=parent)
            return os.open(name, _DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)


def _names(directory: int) -> list[str]:
    return sorted([name for name in os.listdir(directory) if not name.startswith(".")])


def _cache_key(directory: int, name: str) -> str:
    status = os.lstat(name, dir_fd=directory)
    return f"{status.st_size}-{status.st_ctime_ns}"


def _read(directory: int, name: str, cap: int) -> tuple[bytes, bool]:
    # O_NONBLOCK: opening a named pipe must not wait for a writer.
    file = os.open(_checked_name(name), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC, dir_fd=directory)
    try:
        status = os.fstat(file)
        if not stat.S_ISREG(status.st_mode):
            raise OSError(f"{name} is not a regular file")
        size = min(status.st_size, cap)
        data = b""
        while len(data) < size:
            more = os.read(file, size - len(data))
            if not more:
                break
            data += more
        return data, status.st_size > cap
    finally:
        os.close(file)


def _checked_name(name: str) -> str:
    if name in ("", ".", "..") or "/" in name or "\0" in name:
        raise OSError(f"{name!r} is not a file name")
    return name
