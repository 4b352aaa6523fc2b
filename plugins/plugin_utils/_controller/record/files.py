# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a record, read and written without ever leaving its directory.

Records are untrusted: a symlink, device or huge file must not escape the directory, hang the run or exhaust memory. Each path component
is therefore opened relative to its parent, without following links. PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import io
import os
import secrets
import stat
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import IO, Protocol


class Files(Protocol):
    """The interface for reading a record. Paths are given as components, and failures raise OSError."""

    def names(self, *directory: str) -> list[str]:
        """The names in a directory, sorted; [] when there is no such directory."""

    def read(self, *path: str, cap: int) -> tuple[bytes, bool]:
        """At most `cap` bytes from the start of a regular file, and whether there are more."""


class Directory:
    """The files in a local directory."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self._held: dict[tuple[str, ...], int] = {}

    def names(self, *directory: str) -> list[str]:
        try:
            with self._opened(directory) as handle:
                return sorted(name for name in os.listdir(handle) if not name.startswith("."))  # noqa: PTH208 (a descriptor)
        except OSError:
            return []

    def read(self, *path: str, cap: int) -> tuple[bytes, bool]:
        file, size = self._open(path)
        with io.FileIO(file) as stream:
            data = b""
            while len(data) < min(size, cap) and (more := stream.read(min(size, cap) - len(data))):
                data += more
        return data, size > cap

    def _open(self, path: tuple[str, ...]) -> tuple[int, int]:
        """The descriptor and size of a regular file."""
        with self._opened(path[:-1]) as handle:
            # O_NONBLOCK: opening a named pipe must not wait for a writer.
            file = os.open(_component(path[-1]), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC, dir_fd=handle)
        found = os.fstat(file)
        if not stat.S_ISREG(found.st_mode):
            os.close(file)
            raise OSError(f"{path[-1]} is not a regular file")
        return file, found.st_size

    @contextmanager
    def holding(self, *directory: str) -> Iterator[None]:
        """Keep a directory open while several of its files are read, which saves most of the system calls."""
        with ExitStack() as stack:
            with suppress(OSError):  # each read will report it
                self._held[directory] = stack.enter_context(self._walk(directory))
                stack.callback(self._held.pop, directory)
            yield

    def stamps(self, *directory: str) -> dict[str, str]:
        """The size and time of each file in a directory, for detecting changes without reading them.

        This uses ctime, which archives and copies cannot set, so findings shipped with a record are never trusted.
        """
        try:
            with self._opened(directory) as handle:
                found = {}
                for name in sorted(os.listdir(handle)):  # noqa: PTH208 (a descriptor)
                    if not name.startswith("."):
                        file = os.stat(name, dir_fd=handle, follow_symlinks=False)
                        found[name] = f"{file.st_size}-{file.st_ctime_ns}"
                return found
        except OSError:
            return {}

    def write(self, *path: str, data: bytes) -> None:
        """Atomically write a file with mode 0600."""
        with self.writing(*path) as stream:
            stream.write(data)

    @contextmanager
    def writing(self, *path: str) -> Iterator[IO[bytes]]:
        """Like write(), as a stream; if the block is left by an exception, nothing was written."""
        with self._opened(path[:-1], create=True) as handle:
            name = _component(path[-1])
            temporary = f".{name[:100]}.{secrets.token_hex(6)}"
            file = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC, 0o600, dir_fd=handle)
            try:
                with os.fdopen(file, "wb") as stream:
                    yield stream
                os.rename(temporary, name, src_dir_fd=handle, dst_dir_fd=handle)
            except BaseException:
                os.unlink(temporary, dir_fd=handle)
                raise

    def _opened(self, directory: tuple[str, ...], create: bool = False) -> AbstractContextManager[int]:
        return nullcontext(self._held[directory]) if directory in self._held else self._walk(directory, create)

    @contextmanager
    def _walk(self, directory: tuple[str, ...], create: bool = False) -> Iterator[int]:
        """A descriptor of a directory; with `create`, the missing steps are made with mode 0700."""
        flags = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC
        handle = os.open(self.root, flags)  # the record itself may be reached by a link: the user gave its path
        try:
            for name in directory:
                try:
                    inner = os.open(_component(name), flags | os.O_NOFOLLOW, dir_fd=handle)
                except FileNotFoundError:
                    if not create:
                        raise
                    _make(name, handle)
                    inner = os.open(name, flags | os.O_NOFOLLOW, dir_fd=handle)
                os.close(handle)
                handle = inner
            yield handle
        finally:
            os.close(handle)


def _make(name: str, parent: int) -> None:
    with suppress(FileExistsError):
        os.mkdir(name, 0o700, dir_fd=parent)


def _component(name: str) -> str:
    if name in ("", ".", "..") or "/" in name or "\0" in name:
        raise OSError(f"{name!r} is not a file name")
    return name
