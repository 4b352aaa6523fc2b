# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sum the counters of flows by port, tunnel peer and EtherType, in bounded memory."""

from __future__ import absolute_import, division, print_function

import heapq
from collections import namedtuple

__metaclass__ = type

# A host has a few hundred ports and peers. Keys beyond this limit go to "others", to bound memory on hostile input.
MAX_KEYS = 4096

# The fields of one flow that the totals need.
Row = namedtuple(
    "Row",
    [
        "tunnel_source",  # the peer that it came from, or None
        "in_port",  # the ingress datapath port, or None
        "ethertype",  # None if it matches any
        "peers",  # the tunnel addresses that it sends to
        "outputs",  # datapath port numbers
        "dropped",
        "packets",
        "size",  # in bytes
        "never_used",
    ],
)


class _Total:
    """Running counts of flows, packets and bytes (`size`)."""

    __slots__ = ("flows", "packets", "size")

    def __init__(self):
        self.flows = self.packets = self.size = 0

    def as_dict(self):
        return {"flows": self.flows, "packets": self.packets, "bytes": self.size}


class Sums:
    """A table of flow, packet and byte counts for the first `max_keys` keys, with one shared total for all further keys."""

    def __init__(self, max_keys=MAX_KEYS):
        self.entries = {}
        self.others = _Total()
        self.max_keys = max_keys

    def add(self, key, flows, packets, size):
        """Add counts of flows, packets and bytes (`size`) to a key's total, or to `others` if the key is new and the table is full."""
        total = self.entries.get(key)
        if total is None:
            if len(self.entries) < self.max_keys:
                total = _Total()
                self.entries[key] = total
            else:
                total = self.others
        total.flows += flows
        total.packets += packets
        total.size += size

    def largest(self, keep, describe_key):
        """Return the entries with the most bytes, and the sum of all other entries.

        Args:
            keep: The number of entries to return.
            describe_key: A function that turns a key into the fields that identify its entry, such as {"port": 3}.

        Returns:
            (list of entries, sum of the rest or None if there is no rest). Each is a dict with "flows", "packets" and "bytes".
        """
        ranked = sorted(self.entries.items(), key=_rank)
        largest = [dict(describe_key(key), **total.as_dict()) for key, total in ranked[:keep]]
        rest = _Total()
        for total in [self.others] + [total for _key, total in ranked[keep:]]:
            rest.flows += total.flows
            rest.packets += total.packets
            rest.size += total.size
        return largest, (rest.as_dict() if rest.flows else None)


def _rank(entry):
    """Return the sort key for a (key, total) entry: most bytes first, then most flows, then by key.

    The key's type is compared before the key, because None, names and numbers cannot be compared with each other.
    """
    key, total = entry
    return -total.size, -total.flows, str(type(key)), key if key is not None else 0


class LargestFlows:
    """The texts of the `limit` flows with the most bytes of traffic. Earlier flows win ties."""

    def __init__(self, limit):
        self.limit = limit
        self.heap = []
        self.sequence = 0
        self.threshold = 0 if limit > 0 else float("inf")  # bytes that a flow must exceed to be kept

    def offer(self, size, flow_text):
        """Keep a flow's text if its byte counter (`size`) is among the `limit` largest so far, evicting the smallest if necessary."""
        if size <= self.threshold:
            return
        self.sequence += 1
        # The heap evicts its smallest entry. Negating the sequence number makes that the later of two equal flows.
        entry = (size, -self.sequence, flow_text)
        if len(self.heap) < self.limit:
            heapq.heappush(self.heap, entry)
        else:
            heapq.heapreplace(self.heap, entry)
        if len(self.heap) == self.limit:
            self.threshold, _order, _flow_text = self.heap[0]

    def flow_texts(self):
        """Return the texts of the kept flows, the flow with the most bytes first."""
        return [flow_text for _size, _order, flow_text in sorted(self.heap, reverse=True)]


class Tally:
    """The totals of a flow dump: overall, and by input port, output port, tunnel peer and EtherType. Drops are by input port."""

    def __init__(self, max_keys=MAX_KEYS):
        self.flows = 0
        self.packets = 0
        self.size = 0
        self.never_used = 0
        self.in_ports = Sums(max_keys)
        self.out_ports = Sums(max_keys)
        self.peers = Sums(max_keys)
        self.ethertypes = Sums(max_keys)
        self.drops = Sums(max_keys)

    def add(self, row):
        """Add one flow, given as a Row, to all totals."""
        self.never_used += row.never_used
        self.add_ingress(row.tunnel_source, row.in_port, row.ethertype, flows=1, packets=row.packets, size=row.size)
        self.add_egress(row.peers, row.outputs, flows=1, packets=row.packets, size=row.size)
        if row.dropped:
            self.drops.add(row.in_port, flows=1, packets=row.packets, size=row.size)

    def add_ingress(self, tunnel_source, in_port, ethertype, flows, packets, size):
        """Add counts of flows, packets and bytes (`size`) to the overall totals and to those by input port, EtherType and source.

        `tunnel_source` is None for local traffic, and `ethertype` is None for flows that match any.
        """
        self.flows += flows
        self.packets += packets
        self.size += size
        self.in_ports.add(in_port, flows, packets, size)
        self.ethertypes.add(ethertype, flows, packets, size)
        if tunnel_source is not None:
            self.peers.add((tunnel_source, "from"), flows, packets, size)

    def add_egress(self, peers, outputs, flows, packets, size):
        """Add counts of flows, packets and bytes (`size`) to each tunnel peer and each output port that the flows send to."""
        for peer in peers:
            self.peers.add((peer, "to"), flows, packets, size)
        for port in outputs:
            self.out_ports.add(port, flows, packets, size)

    def result(self, keep):
        """Return the totals as a dict of plain data, with the `keep` largest entries of each table.

        "others" holds the sum of the omitted entries by table. summary.reduce() describes all keys.
        """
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
