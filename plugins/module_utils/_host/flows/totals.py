# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sums over flows in bounded memory."""

from __future__ import absolute_import, division, print_function

import heapq
from collections import namedtuple

__metaclass__ = type

# A host has a few hundred ports and peers. Keys beyond this limit go to "others", to bound memory on hostile input.
TRACKED = 4096

# One flow, as far as it is summed.
Row = namedtuple(
    "Row",
    [
        "tunnel_source",  # the peer that it came from, or None
        "in_port",  # or None
        "ethertype",  # None if it matches any
        "peers",  # that it is sent to
        "outputs",
        "dropped",
        "packets",
        "size",  # in bytes
        "never_used",
    ],
)


class _Total:
    """Flows, packets and bytes."""

    __slots__ = ("flows", "packets", "size")

    def __init__(self):
        self.flows = self.packets = self.size = 0

    def as_dict(self):
        return {"flows": self.flows, "packets": self.packets, "bytes": self.size}


class Sums:
    """Flows, packets and bytes for each of the first TRACKED keys, plus one total for the rest."""

    def __init__(self, tracked=TRACKED):
        self.entries = {}
        self.others = _Total()
        self.tracked = tracked

    def add(self, key, flows, packets, size):
        """Add flows, packets and bytes to a key."""
        total = self.entries.get(key)
        if total is None:
            total = self.entries.setdefault(key, _Total()) if len(self.entries) < self.tracked else self.others
        total.flows += flows
        total.packets += packets
        total.size += size

    def largest(self, keep, describe_key):
        """Return the entries with the most bytes as dictionaries, and the sum of the rest (None if there are no others)."""
        ranked = sorted(self.entries.items(), key=_rank)
        largest = [dict(describe_key(key), **total.as_dict()) for key, total in ranked[:keep]]
        rest = _Total()
        for total in [self.others] + [total for _key, total in ranked[keep:]]:
            rest.flows += total.flows
            rest.packets += total.packets
            rest.size += total.size
        return largest, (rest.as_dict() if rest.flows else None)


def _rank(entry):
    key, total = entry
    # Most bytes first, then most flows, then by key. The type comes before the key, because None, names and numbers cannot be compared.
    return -total.size, -total.flows, str(type(key)), key if key is not None else 0


class Top:
    """The k records with the most bytes. Earlier records win ties."""

    def __init__(self, limit):
        self.limit = limit
        self.heap = []
        self.seen = 0
        self.least = 0 if limit > 0 else float("inf")  # bytes that a record must exceed to get in

    def offer(self, size, record):
        """Keep the record when it is among the largest so far."""
        if size <= self.least:
            return
        self.seen += 1
        entry = (size, -self.seen, record)
        if len(self.heap) < self.limit:
            heapq.heappush(self.heap, entry)
        else:
            heapq.heapreplace(self.heap, entry)
        if len(self.heap) == self.limit:
            self.least, _order, _record = self.heap[0]

    def records(self):
        """The records, the largest first."""
        return [record for _size, _order, record in sorted(self.heap, reverse=True)]


class Tally:
    """Everything that is summed over the flows of a dump."""

    def __init__(self, tracked=TRACKED):
        self.flows = 0
        self.packets = 0
        self.size = 0
        self.never_used = 0
        self.in_ports = Sums(tracked)
        self.out_ports = Sums(tracked)
        self.peers = Sums(tracked)
        self.ethertypes = Sums(tracked)
        self.drops = Sums(tracked)

    def add(self, row):
        """Count one flow, given as a Row."""
        self.never_used += row.never_used
        self.matched(row.tunnel_source, row.in_port, row.ethertype, 1, row.packets, row.size)
        self.sent(row.peers, row.outputs, 1, row.packets, row.size)
        if row.dropped:
            self.drops.add(row.in_port, 1, row.packets, row.size)

    def matched(self, source, port, ethertype, flows, packets, size):
        """Count flows by what they match."""
        self.flows += flows
        self.packets += packets
        self.size += size
        self.in_ports.add(port, flows, packets, size)
        self.ethertypes.add(ethertype, flows, packets, size)
        if source is not None:
            self.peers.add((source, "from"), flows, packets, size)

    def sent(self, peers, outputs, flows, packets, size):
        """Count flows by where they go: once for each peer and each port."""
        for peer in peers:
            self.peers.add((peer, "to"), flows, packets, size)
        for port in outputs:
            self.out_ports.add(port, flows, packets, size)

    def result(self, keep):
        """The totals as plain data, with the `keep` largest entries of each table."""
        tables = {
            "in_ports": (self.in_ports, lambda port: {"port": port}),
            "out_ports": (self.out_ports, lambda port: {"port": port}),
            "tunnel_peers": (self.peers, lambda peer: dict(zip(("address", "direction"), peer))),
            "ethertypes": (self.ethertypes, lambda ethertype: {"ethertype": None if ethertype is None else "0x%04x" % ethertype}),
            "drops": (self.drops, lambda port: {"port": port}),
        }
        result = {"packets": self.packets, "bytes": self.size, "never_used": self.never_used, "others": {}}
        for table, (sums, describe_key) in tables.items():
            result[table], rest = sums.largest(keep, describe_key)
            if rest is not None:
                result["others"][table] = rest
        return result
