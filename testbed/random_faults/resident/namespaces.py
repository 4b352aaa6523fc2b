"""Enter network namespaces, and clear their caches, without starting a program."""

from __future__ import annotations

import ctypes
import fcntl
import os
import socket
import struct
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

CLONE_NEWNET = 0x40000000
SIOCDARP = 0x8953
ATF_PERM = 0x04
LIBC = ctypes.CDLL(None, use_errno=True)


def _enter(path: str) -> None:
    with Path(path).open("rb", buffering=0) as handle:
        if LIBC.setns(handle.fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f"cannot enter {path}")


@contextmanager
def inside(namespace: str) -> Iterator[None]:
    """Move a worker thread into a named namespace; an empty name means the host's own. Sockets stay where they were created."""
    if not namespace:
        yield
        return
    _enter(f"/run/netns/{namespace}")
    try:
        yield
    finally:
        _enter(f"/proc/{os.getpid()}/ns/net")


def forget(namespace: str) -> None:
    """Delete learnt ARP entries and path MTUs, so that neither a fault nor its undo has to wait for them to expire."""
    with inside(namespace), socket.socket(type=socket.SOCK_DGRAM) as control:
        for line in Path("/proc/thread-self/net/arp").read_text().splitlines()[1:]:
            address, _, flags, *_, device = line.split()
            if int(flags, 16) & ATF_PERM:
                continue
            request = struct.pack("H2x4s8x16x4x16x16s", socket.AF_INET, socket.inet_aton(address), device.encode())
            # The entry may have expired meanwhile.
            with suppress(OSError):
                fcntl.ioctl(control, SIOCDARP, request)
        # Containers mount /proc/sys read-only.
        with suppress(OSError):
            Path("/proc/sys/net/ipv4/route/flush").write_text("1")
