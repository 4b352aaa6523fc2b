# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise a datapath's flow dump, which may hold a million flows.

Reads mm-dpctl's dumps of all releases. Memory does not grow with the number of flows.
Runs on managed hosts, on Python 2.7 and 3.6 and newer.
"""

from __future__ import absolute_import, division, print_function

from collections import defaultdict

from . import chunks, flow_parser, layouts
from .flow_fields import FlowEndpoints
from .flow_fields import row as typed_row
from .line_reader import Reader, Unknown
from .totals import Tally, Top

__metaclass__ = type

# The read size in bytes. Larger buffers are slower: they fall out of the CPU cache, and any with a new top flow is scanned twice.
CHUNK = 1 << 16
# The read size with a filter, when most data is only searched.
SEARCHED = 1 << 18
# The number of totals that the fast path caches before flushing them to the Tally.
_MAX_CACHED_SUMS = 4096
# The number of flows between flushes. Totals are floats, which parse twice as fast as integers. With the digits that layouts.py allows,
# this many stay below 2 ** 53 and are exact.
_SUMMED = 1 << 16


def reduce(stream, top=10, match=None, keep=500, size=None):
    """Read a dump from a binary stream.

    top    how many flows to return in full: those with most bytes, or the first ones that match
    match  None, or a flows.matching.Matching: only flows that it accepts are summed and returned
    keep   how many entries of each table to return
    size   how many bytes to read at once; None leaves it to what is done with them

    Raises ValueError for a dump in the format of Open vSwitch. Returns a dictionary of plain data:

    layout            "2014.11", "2015.01-2015.06", "5.x"; None when no flow was seen
    announced         how many flows the dump's first line announces; None if that line is missing
    flows             how many whole flows there are
    complete          whether all announced flows were read
    note              why not, in words; empty when complete
    packets, bytes    sums over the flows; numbers since each was made
    never_used        flows that never saw a packet
    in_ports, out_ports, tunnel_peers, ethertypes, drops
                      tables of {port | address, direction | ethertype, flows, packets, bytes}, the largest first. A flow counts once
                      for each port and peer that it goes to. EtherType is the one inside the VLAN tags, and None
                      for flows that match any. Drops are by input port.
    others            by table, the sum of the entries that are left out
    top               the flows with most bytes, in full (see flows/flow_parser.py)
    matched, matches  with match: how many flows it accepts, and the first of them in full; None and [] without
    matched_by_wildcard
                      how many of them show other values, and only may carry the wanted packets; these come last in matches
    unknown_lines, unknown_flows, unknown
                      lines that were not understood, flows that have such lines, and the first few of the lines;
                      with match only lines outside of flows are looked at
    """
    run = _Run(top, match)
    source = chunks.Regions(stream, size or (SEARCHED if match else CHUNK))
    for kind, data, start, end in source:
        if source.layout == layouts.OVS:
            raise ValueError("this dump is in the format of Open vSwitch, which is not supported; use mm-dpctl to dump the flows")
        run.layout = source.layout
        run.read_region(kind, data, start, end)
    return run.result(keep)


class _Sums:
    """Sums over some flows of the fast path."""

    __slots__ = ("flows", "packets", "size", "unused")

    def __init__(self):
        self.flows = self.unused = 0
        self.packets = self.size = 0.0

    def totals(self):
        """Flows, packets, bytes."""
        return self.flows, int(self.packets), int(self.size)


class _Run:
    """One dump being read."""

    def __init__(self, top, match):
        self.layout = None
        self.match = match
        self.limit = top
        self.tally = Tally()
        self.top = Top(0 if match else top)
        self.unknown = Unknown()
        self.reader = Reader(self._add_flow, self.unknown)
        self.fast_flows = 0  # flows that bypassed the line reader
        self.matches = []  # flows that show the wanted values
        self.wildcard_matches = []  # flows whose mask only lets them through
        self.by_wildcard = 0
        self.masked = False  # masks came after flows without any
        self.ends_between_flows = True  # the dump ends where a flow ends
        self.by_match = defaultdict(_Sums)
        self.by_actions = defaultdict(_Sums)
        self.by_drop = defaultdict(_Sums)
        self.summed = 0  # flows in these three

    def read_region(self, kind, data, start, end):
        """Read data[start:end]. `kind` is one of those in chunks.py."""
        # The patterns for whole flows do not allow for the escape codes of a terminal.
        has_escape_codes = data.find(b"\x1b", start, end) >= 0
        if kind == chunks.LONG:
            self.unknown.add(data[start:end])
        elif kind == chunks.REST:
            self._read_last_region(data, start, end)
        elif kind == chunks.LINES or has_escape_codes:
            self._read_lines(data[start:end])
        elif self.match:
            self._search(data, start, end)
        else:
            self._count(data, start, end)

    def _read_last_region(self, data, start, end):
        """Read the end of the dump line by line, and note whether it was cut off inside a flow."""
        after_last_newline = data.rfind(b"\n", start, end) + 1 or start
        self._read_lines(data[start:after_last_newline])
        unfinished_line = data[after_last_newline:end]
        self.ends_between_flows = self.reader.end(unfinished_line, self.fast_flows)

    def _read_lines(self, data):
        start, end = 0, data.find(b"\n") + 1
        while end:
            self.reader.read(data[start:end])
            start, end = end, data.find(b"\n", end) + 1

    def _add_flow(self, row, text):
        """Count a flow from the line reader, subject to any filter. `text` is None if the flow was too long to keep."""
        if not self.match:
            self.tally.add(row)
            self.top.offer(row.size, text)
        elif text is not None:
            self._add_matching(text)

    def _add_matching(self, text):
        for flow in _parse(text):
            view = FlowEndpoints(flow)
            if self.match.accepts(view):
                self.tally.add(typed_row(flow, view))
                is_shown = self.match.is_shown_by(view)
                self.by_wildcard += not is_shown
                kept = self.matches if is_shown else self.wildcard_matches
                if len(kept) < self.limit:
                    kept.append(flow)

    def _count(self, data, start, end):
        """Sum the flows in a region."""
        if self.layout == layouts.OLD and data.find(layouts.MASK_LINE, start, end) >= 0:
            self.masked = True
        pattern = layouts.FLOWS[layouts.MASKED if self.layout == layouts.OLD and self.masked else self.layout]
        flows_and_lines = pattern.findall(data, start, end)
        line_count, has_top_flow = self._sum(flows_and_lines)
        flow_count = len(flows_and_lines) - line_count
        self.fast_flows += flow_count
        if flow_count:
            self._note_last_used_lines(data, start, end)
        if has_top_flow:
            self._offer_top_flows(pattern.finditer(data, start, end))
        self.summed += len(flows_and_lines)
        if len(self.by_match) > _MAX_CACHED_SUMS or len(self.by_actions) > _MAX_CACHED_SUMS or self.summed > _SUMMED:
            self._flush()

    def _sum(self, flows_and_lines):
        """Sum the matches of a pattern of layouts.FLOWS, and pass the lines between them to the line reader.

        Returns the number of such lines, and whether a flow is large enough to be a top flow. This is the hot loop: a function call
        would cost as much as all that is done here for a flow.
        """
        by_match, by_actions, by_drop, reader, number = self.by_match, self.by_actions, self.by_drop, self.reader, float
        top_threshold = number(self.top.least)
        has_top_flow = False
        reader_has_flow = reader.flow is not None
        line_count = 0
        # first and second are the input port and the tunnel source, in the layout's order.
        for first, second, ethertype, inner_ethertype, peer, out_port, packets, size, used, line in flows_and_lines:
            if line:
                line_count += 1
                reader.read(line)
                reader_has_flow = True
                continue
            if reader_has_flow:
                reader.close()
                reader_has_flow = False
            # One string is a faster key than a tuple.
            match_key = (first, second, inner_ethertype or ethertype) if second or inner_ethertype or ethertype else first
            match_sums = by_match[match_key]
            if out_port:
                action_key = (peer, out_port) if peer else out_port
                action_sums = by_actions[action_key]
            else:
                action_sums = by_drop[first, second]
            match_sums.flows += 1
            action_sums.flows += 1
            if not used:
                match_sums.unused += 1
            if packets:
                packet_count = number(packets)
                byte_count = number(size)
                match_sums.packets += packet_count
                match_sums.size += byte_count
                action_sums.packets += packet_count
                action_sums.size += byte_count
                if byte_count > top_threshold:
                    has_top_flow = True
        return line_count, has_top_flow

    def _note_last_used_lines(self, data, start, end):
        """Tell the line reader whether this dump's flows end with a last-used time. It needs that to recognise a truncated last flow."""
        if not self.reader.always_ends:
            self.reader.always_ends = self.layout != layouts.OLD or layouts.USED_LINE.search(data, start, end) is not None

    def _offer_top_flows(self, flows):
        """Look for new top flows in a region. This is rarely needed after the first few regions."""
        top = self.top
        for flow in flows:
            size = flow.group(layouts.BYTES_GROUP)
            if size and int(size) > top.least:
                top.offer(int(size), flow.group())

    def _flush(self):
        """Move the totals that were summed without parsing each flow into the tally.

        Their keys are the groups that a layout's patterns matched, in the order of the text. A lone group is no tuple.
        """
        tally = self.tally
        port_first = self.layout == layouts.NEW
        for key, sums in self.by_match.items():
            first, second, ethertype = key if isinstance(key, tuple) else (key, b"", b"")
            port, source = (first, second) if port_first else (second, first)
            tally.never_used += sums.unused
            tally.matched(source.decode("ascii") or None, int(port), _ethertype(ethertype), *sums.totals())
        for key, sums in self.by_actions.items():
            peer, port = key if isinstance(key, tuple) else (b"", key)
            tally.sent([peer.decode("ascii")] if peer else [], [int(port)], *sums.totals())
        for (first, second), sums in self.by_drop.items():
            tally.drops.add(int(first if port_first else second), *sums.totals())
        for table in (self.by_match, self.by_actions, self.by_drop):
            table.clear()
        self.summed = 0

    def _search(self, data, start, end):
        """Fully parse only the flows in a chunk that contain the search text."""
        line = layouts.FLOW_LINES[self.layout]
        # Text before the first "Flow" line continues the line reader's current flow.
        first = start if data.startswith(line[1:], start) else (data.find(line, start, end) + 1 or end)
        if first > start:
            self._read_lines(data[start:first])
        if first == end:
            return
        self.reader.close()
        heads = layouts.FLOW_HEADS[self.layout]
        self.fast_flows += data.count(heads, first, end) + data.startswith(heads[1:], first)
        self._note_last_used_lines(data, first, end)
        for begin, stop in self.match.candidates(data, line, first, end, self.layout):
            self._add_matching(data[begin:stop])

    def result(self, keep):
        """The result of reduce()."""
        self._flush()
        seen = self.fast_flows + self.reader.flows
        announced = self.reader.announced
        layout = layouts.MASKED if self.masked else self.layout or self.reader.layout
        complete, note = _completeness(announced, seen, self.ends_between_flows)
        if self.match and not complete and self.ends_between_flows:
            # With a filter, flows are counted by their first two lines, so a damaged flow also looks like a missing one.
            note = note.replace("ends early", "ends early or is damaged")
        result = self.tally.result(keep)
        result.update(
            layout=layout if seen else None,
            announced=announced,
            flows=seen,
            complete=complete,
            note=note,
            top=[flow for text in self.top.records() if text for flow in _parse(text)[:1]],
            matched=self.tally.flows if self.match else None,
            matched_by_wildcard=self.by_wildcard if self.match else None,
            matches=(self.matches + self.wildcard_matches)[: self.limit],
            unknown_lines=self.unknown.lines,
            unknown_flows=self.unknown.flows,
            unknown=self.unknown.quotes,
        )
        return result


def _parse(data):
    """The whole flows in these bytes, in full."""
    return flow_parser.flows(data.decode("utf-8", "replace"))


def _ethertype(digits):
    """The EtherType in a group of the patterns in layouts.py; None for a flow that matches any."""
    return (int(digits or b"800", 16) & 0xFFFF) or None


def _completeness(announced, seen, ends_between_flows):
    """Return whether the dump is complete, and an explanatory note."""
    if not ends_between_flows and announced is not None and seen >= announced:
        return False, "something follows the last flow: %d flows, %d were announced" % (seen, announced)
    if not ends_between_flows:
        return False, "the dump ends inside a flow: %d whole flows%s" % (seen, " of %d" % announced if announced is not None else "")
    if announced is None:
        return False, "the dump does not begin with the number of flows"
    if seen < announced:
        return False, "the dump ends early: %d of %d flows" % (seen, announced)
    if seen > announced:
        return True, "the dump grew: %d flows, %d were announced" % (seen, announced)
    return True, ""
