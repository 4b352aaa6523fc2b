# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a record, read and written without ever leaving its directory.

Records are untrusted: a symlink, device or huge file must not escape the directory, hang the run or exhaust memory. Each path component
is therefore opened relative to its parent, without following links. PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import os
import secrets
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")

_DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC


class Directory:
    """The files in a local directory. Paths are given as components, and failures raise OSError."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self._held: dict[tuple[str, ...], int] = {}

    def names(self, *directory: str) -> list[str]:
        """The names in a directory, sorted; [] when there is no such directory."""
        try:
            return self._inside(directory, _names)
        except OSError:
            return []

    def read(self, *path: str, cap: int) -> tuple[bytes, bool]:
        """At most `cap` bytes from the start of a regular file, and whether there are more."""
        return self._inside(path[:-1], _read, path[-1], cap)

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

    def stamps(self, *directory: str) -> dict[str, str]:
        """The size and time of each file in a directory, for detecting changes without reading them.

        This uses ctime, which archives and copies cannot set, so findings shipped with a record are never trusted.
        """
        try:
            return self._inside(directory, _stamps)
        except OSError:
            return {}

    def write(self, *path: str, data: bytes) -> None:
        """Atomically write a file with mode 0600."""
        handle = self._open(path[:-1], create=True)
        try:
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
        finally:
            os.close(handle)

    def _inside(self, directory: tuple[str, ...], work: Callable[..., T], *arguments: object) -> T:
        """Call `work` with a descriptor of the directory, and the arguments."""
        if directory in self._held:
            return work(self._held[directory], *arguments)
        handle = self._open(directory)
        try:
            return work(handle, *arguments)
        finally:
            os.close(handle)

    def _open(self, directory: tuple[str, ...], create: bool = False) -> int:
        """A new descriptor of a directory; with `create`, the missing steps are made with mode 0700."""
        if not directory:
            return os.open(self.root, _DIRECTORY)  # the record itself may be reached by a link: the user gave its path
        try:
            return self._inside(directory[:-1], _enter, directory[-1])
        except FileNotFoundError:
            if not create:
                raise
        for depth, name in enumerate(directory):
            self._inside(directory[:depth], _make_directory, name)
        return self._open(directory)


def _enter(parent: int, name: str) -> int:
    return os.open(_checked_name(name), _DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)


def _names(directory: int) -> list[str]:
    return sorted([name for name in os.listdir(directory) if not name.startswith(".")])


def _stamps(directory: int) -> dict[str, str]:
    stamps = {}
    for name in _names(directory):
        status = os.lstat(name, dir_fd=directory)
        stamps[name] = f"{status.st_size}-{status.st_ctime_ns}"
    return stamps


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


def _make_directory(parent: int, name: str) -> None:
    with suppress(FileExistsError):
        os.mkdir(_checked_name(name), 0o700, dir_fd=parent)


def _checked_name(name: str) -> str:
    if name in ("", ".", "..") or "/" in name or "\0" in name:
        raise OSError(f"{name!r} is not a file name")
    return name
