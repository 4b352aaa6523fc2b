"""Anonymous network namespaces, which vanish with their last descriptor."""

import os
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

SEARCH_PATH = os.pathsep.join([os.environ.get("PATH", os.defpath), "/usr/sbin", "/sbin"])
_CURRENT = "/proc/thread-self/ns/net"
_TIMEOUT_S = 120


@contextmanager
def _returning() -> Iterator[None]:
    home = os.open(_CURRENT, os.O_RDONLY)
    try:
        yield
    finally:
        os.setns(home, os.CLONE_NEWNET)
        os.close(home)


class Namespace:
    def __init__(self) -> None:
        with _returning():
            os.unshare(os.CLONE_NEWNET)
            self._descriptor = os.open(_CURRENT, os.O_RDONLY)

    def close(self) -> None:
        os.close(self._descriptor)
        # The number may soon belong to another namespace, even to the machine's own.
        self._descriptor = -1

    @property
    def path(self) -> str:
        """The name by which other processes can open the namespace."""
        return f"/proc/{os.getpid()}/fd/{self._descriptor}"

    @contextmanager
    def _entered(self) -> Iterator[None]:
        with _returning():
            os.setns(self._descriptor, os.CLONE_NEWNET)
            yield

    def socket(self, kind: int, protocol: int = 0, family: int = socket.AF_INET) -> socket.socket:
        """Open a socket that does not block."""
        with self._entered():
            return socket.socket(family, kind | socket.SOCK_NONBLOCK, protocol)

    def configure(self, settings: dict[str, int]) -> None:
        """Write those files under /proc/sys/net that this kernel has."""
        with self._entered():
            for name, value in settings.items():
                if (file := Path("/proc/sys/net", name)).exists():
                    file.write_text(str(value))

    def run(self, arguments: list[str], stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        # By default, all namespaces compete for one lock of iptables-legacy.
        environment = os.environ | {"PATH": SEARCH_PATH, "XTABLES_LOCKFILE": _CURRENT}
        with self._entered():
            return subprocess.run(arguments, input=stdin, capture_output=True, env=environment, timeout=_TIMEOUT_S, check=False)
