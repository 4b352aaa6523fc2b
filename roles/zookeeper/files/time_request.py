# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print how many milliseconds a request to ZooKeeper takes, or nothing if it grants no session. The argument is "ADDRESS PORT"."""

import sys

from nsdb_servers import measure_latency, reported_status
from zookeeper_config import own_config


def main():
    """Measure and print the server's latency, provided that the server reports a mode in which it serves clients."""
    address = "[%s]:%s" % tuple(sys.argv[1].split())
    if reported_status(address).mode in ("leader", "follower", "observer", "standalone"):
        latency_ms = measure_latency(address, is_local=own_config().has("localSessionsEnabled", "true"))
        if latency_ms is not None:
            sys.stdout.write("%d ms\n" % latency_ms)


if __name__ == "__main__":
    main()
