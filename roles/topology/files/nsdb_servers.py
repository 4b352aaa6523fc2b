# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which ZooKeeper server to ask."""

import collections
import random
import re
import socket
import struct
import time

from zookeeper_client import ZooKeeper, connect

# The default limits of zookeeper.latency.
SLOW_MS = 100
OVERLOADED_MS = 500
TIMED_SESSIONS = 3
TIMING_S = 3
UNFIT_MODES = {
    "unreachable": "is unreachable",
    "silent": "does not respond: it hangs, or this port needs TLS (secureClientPort)",
    "read-only": "is read-only, so it has no quorum",
}

Server = collections.namedtuple("Server", "address mode latency_ms")


def time_session(address, is_local):
    """Return the milliseconds that opening a session takes, up to the timeout. Like any write, it needs a quorum and its disks.

    A local session needs neither, so a sync is timed with it. That waits for the leader, and for the writes under way.
    """
    began = time.time()
    try:
        zookeeper = ZooKeeper(address, 0)
        if is_local:
            zookeeper.sync()
    except socket.timeout:
        zookeeper = None
    elapsed_ms = int(1000 * (time.time() - began))
    if zookeeper:
        zookeeper.close()
    return elapsed_ms


def measure_latency(address, is_local=False):
    """Return the median time of a few sessions in milliseconds, so that one pause does not count; None if the server refuses them."""
    deadline = time.time() + TIMING_S
    times_ms = []
    try:
        while len(times_ms) < TIMED_SESSIONS and time.time() < deadline:
            times_ms.append(time_session(address, is_local))
    except (EnvironmentError, struct.error):
        return None
    return sorted(times_ms)[(len(times_ms) - 1) // 2]


def status_of(address):
    """Return the server's status. A high average may date from its start, so the latency is then measured."""
    server = reported_status(address)
    if server.latency_ms < SLOW_MS:
        return server
    return server._replace(latency_ms=measure_latency(address) or 0)


def reported_status(address):
    """Return the mode and the average latency from srvr.

    The mode is "unreachable" without a connection, "silent" without an answer, and "unknown" if the answer has none.
    """
    connection = None
    try:
        connection = connect(address, 1)
        connection.sendall(b"srvr")
        text = connection.makefile("rb").read(4096).decode("latin-1")
    except (EnvironmentError, OverflowError, ValueError):
        return Server(address, "silent" if connection else "unreachable", 0)
    mode = re.search(r"Mode: ([\w-]+)", text)
    latency = re.search(r"Latency min/avg/max: \d+/(\d+)", text)
    return Server(address, mode.group(1) if mode else "unknown", int(latency.group(1)) if latency else 0)


def by_preference(addresses):
    """Yield quick followers as soon as they are found. The leader, which does all writing, comes after them, and slow servers last."""
    others = []
    for address in sorted(addresses, key=lambda _address: random.random()):
        server = status_of(address)
        if server.mode in ("follower", "observer") and server.latency_ms < SLOW_MS:
            yield server
        else:
            others.append(server)
    others.sort(key=lambda server: (server.latency_ms >= SLOW_MS, server.mode not in ("leader", "standalone")))
    while others:
        yield others.pop(0)


def why_unfit(server):
    """Empty if the server may be asked."""
    if server.latency_ms >= OVERLOADED_MS:
        return "was not queried, because its requests take %d ms" % server.latency_ms
    return UNFIT_MODES.get(server.mode, "")
