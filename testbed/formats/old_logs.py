"""Warnings and errors that healthy programs logged long ago and survived.

The texts of 5.x are from the recording of 5.6.0. Those of 2015.06 are the same messages as its sources word them.
"""

from __future__ import annotations

from typing import NamedTuple


class Entry(NamedTuple):
    level: str
    logger: str
    message: str


_AGENT = {
    "legacy": (
        Entry("WARN", "host-proxy", "Failed to fetch state"),
        Entry("ERROR", "bgp", "Unknown message."),
    ),
    "v5": (
        Entry("WARN", "transfer", "[FlowStateClient] Error requesting local flow state"),
        Entry("ERROR", "bgp", "Unknown message"),
    ),
}
# The agent connects to bgpd's terminal before bgpd listens.
_SLOW_BGPD = Entry("ERROR", "bgp-vty", "Could not open VTY connection")

CLUSTER = (Entry("WARN", "state-proxy-client", "[connecting] No state proxy server available, retrying 30 times"),)
ZOOKEEPER = (
    Entry(
        "WARN",
        "SyncThread:0:FileTxnLog@334",
        "fsync-ing the write ahead log in SyncThread:0 took 1687ms which will adversely effect operation latency."
        " See the ZooKeeper troubleshooting guide",
    ),
    Entry("WARN", "NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxn@357", "caught end of stream exception"),
)


def of_agent(generation: str, is_gateway: bool) -> tuple[Entry, ...]:
    """Return the old entries of midolman.log, oldest first."""
    if is_gateway:
        return (*_AGENT[generation], _SLOW_BGPD)
    return _AGENT[generation]
