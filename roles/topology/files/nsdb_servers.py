# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which ZooKeeper server to ask."""

import collections
import random
import re

from zookeeper_client import connect

# The default limits of zookeeper.latency. Our many quick requests would lower a server's average, and hide it from the next run.
SLOW_MS = 100
OVERLOADED_MS = 500

Server = collections.namedtuple("Server", "address mode latency_ms")


def status_of(address):
    """The mode is leader, follower, observer, standalone or read-only; "unknown" if it does not tell, "silent" if it does not answer."""
    try:
        connection = connect(address, 1)
        connection.sendall(b"srvr")
        text = connection.makefile("rb").read(4096).decode("latin-1")
    except (EnvironmentError, OverflowError, ValueError):
        return Server(address, "silent", 0)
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
        return "was not asked, because its requests take %d ms on average" % server.latency_ms
    return {"silent": "is unreachable", "read-only": "is read-only, so it has no quorum"}.get(server.mode, "")
