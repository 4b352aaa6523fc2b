"""The oracle: load a set-up into fresh namespaces, and ask the kernel which traffic works."""

import itertools
import os
import shutil
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest

from tests.support.netfilter import layout
from tests.support.netfilter.barrier import Barrier
from tests.support.netfilter.namespace import SEARCH_PATH, Namespace
from tests.support.netfilter.probes import Probe
from tests.support.netfilter.setup import Setup
from tests.support.netfilter.traffic import ECHO, HOST, Traffic

_TOOLS = ("ip", "nft", "ipset", "iptables-legacy-restore", "iptables-nft-restore", "ebtables-nft-restore", "unshare", "mount")
# Every run takes the same ports, so that an example can be repeated.
_SOURCE_PORTS = range(40001, 50000)
_LINK_TIMEOUT_S = 60

_NETLINK_NETFILTER = 12
# IPCTNL_MSG_CT_DELETE without a tuple, with NLM_F_REQUEST and NLM_F_ACK.
_FLUSH_CONNECTIONS = struct.pack("=IHHIIBBH", 20, 0x0102, 0x5, 0, 0, socket.AF_UNSPEC, 0, 0)

_ISOLATED = ["unshare", "--mount", "--pid", "--kill-child", "--mount-proc"]
_WITH_OWN_MOUNTS = 'mount -n -t sysfs sysfs /sys && mount -n -t tmpfs tmpfs /run && exec sh -c "$0"'


def _obstacle() -> str:
    if missing := [tool for tool in _TOOLS if not shutil.which(tool, path=SEARCH_PATH)]:
        return f"needs {', '.join(missing)}"
    try:
        Namespace().close()
    except PermissionError:
        return "needs root, with the right to create network namespaces"
    return ""


_OBSTACLE = _obstacle()
NEEDS_NETFILTER = pytest.mark.skipif(bool(_OBSTACLE), reason=f"NOT RUN: {_OBSTACLE}")


class RefusedError(Exception):
    """A tool or the kernel did not accept the set-up."""


class Kernel:
    """The host under test. `loaded()` makes one."""

    def __init__(self, host: Namespace, world: Namespace, barrier: Barrier) -> None:
        self._host = host
        self._world = world
        self._barrier = barrier
        self._source_ports = itertools.cycle(_SOURCE_PORTS)

    def works(self, traffic: Traffic) -> bool:
        """Try a new flow, with an empty connection table. Limits, quotas and dynamic sets do remember earlier flows."""
        self._flush_connections()
        other = self._host if traffic.peer == HOST else self._world
        sender, receiver = (other, self._host) if traffic.direction == "in" else (self._host, other)
        return Probe(traffic, traffic.source_port or next(self._source_ports), sender, receiver, self._barrier).works()

    def run(self, command: str, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        """Run a shell command on the host. It has its own processes, /proc, /sys and /run, but all other files are the machine's."""
        return self._host.run([*_ISOLATED, "sh", "-c", _WITH_OWN_MOUNTS, command], stdin)

    def _flush_connections(self) -> None:
        with self._host.socket(socket.SOCK_RAW, _NETLINK_NETFILTER, socket.AF_NETLINK) as netlink:
            netlink.send(_FLUSH_CONNECTIONS)
            (error,) = struct.unpack_from("=i", netlink.recv(256), 16)
        if error:
            raise OSError(-error, os.strerror(-error))


@contextmanager
def loaded(setup: Setup) -> Iterator[Kernel]:
    """Build the layout in new namespaces, and load a set-up.

    Raises:
        RefusedError: A script was not accepted.
    """
    with closing(Namespace()) as host, closing(Namespace()) as world:
        layout.build(host, world, setup)
        with closing(Barrier(world)) as barrier:
            kernel = Kernel(host, world, barrier)
            _wait_for_links(kernel)
            if not setup.static_neighbours:
                for namespace in (host, world):
                    namespace.run(["ip", "neighbour", "flush", "all"]).check_returncode()
            for command, text in setup.scripts():
                _load(host, command, text)
            # The wait has used an unknown number of source ports.
            yield Kernel(host, world, barrier)


def _wait_for_links(kernel: Kernel) -> None:
    """Wait for a background job of the kernel, before which a new link discards what it should send."""
    deadline = time.monotonic() + _LINK_TIMEOUT_S
    while not kernel.works(ECHO):
        if time.monotonic() > deadline:
            raise RuntimeError("the host does not answer, even without rules")
        time.sleep(0.001)


def _load(host: Namespace, command: str, text: str) -> None:
    result = host.run(command.split(), text.encode())
    if result.returncode > 0:
        raise RefusedError(f"{command}: {result.stderr.decode(errors='replace')}")
    # A tool that a signal has ended did not refuse anything.
    result.check_returncode()
