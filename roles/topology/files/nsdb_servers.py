# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose which ZooKeeper server to query, based on each server's mode and latency."""

import collections
import random
import re
import socket
import struct
import time

from zookeeper_client import ZooKeeper, connect

# The same as the default thresholds of the check on ZooKeeper's latency.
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
    """Return the milliseconds that it takes to open a session, or to time out.

    Like any write, opening a session needs a quorum of servers and their disks. A local session (`is_local`, for localSessionsEnabled)
    needs neither, so the time then includes a sync, which waits for the leader and for the writes in progress.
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
    """Return the median time to open a session in milliseconds, or None if the server refuses sessions.

    Several sessions are timed, so that a single pause does not count. `is_local` means that the server has localSessionsEnabled.
    """
    deadline = time.time() + TIMING_S
    times_ms = []
    try:
        while len(times_ms) < TIMED_SESSIONS and time.time() < deadline:
            times_ms.append(time_session(address, is_local))
    except (EnvironmentError, struct.error):
        return None
    return sorted(times_ms)[(len(times_ms) - 1) // 2]


def status_of(address):
    """Return a Server with the mode and latency of the server at this address.

    A high reported average may date from the server's start, so it is replaced by a measurement, or by 0 if measuring fails.
    """
    server = reported_status(address)
    if server.latency_ms < SLOW_MS:
        return server
    return server._replace(latency_ms=measure_latency(address) or 0)


def reported_status(address):
    """Return a Server with the mode and the average latency that the `srvr` command reports.

    The mode is "unreachable" if connecting fails, "silent" if there is no response, and "unknown" if the response has no mode. A missing
    latency is 0.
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
    """Yield a Server for each address, starting with the best one to read from.

    Fast followers and observers are yielded as soon as they are found. The leader, which handles all writes, comes after them, and slow
    servers come last.
    """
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
    """Return the reason not to query a Server, as a phrase such as "is unreachable", or "" if it may be queried."""
    if server.latency_ms >= OVERLOADED_MS:
        return "was not queried, because its requests take %d ms" % server.latency_ms
    return UNFIT_MODES.get(server.mode, "")
