# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise a datapath's flow dump, which may hold a million flows.

Common flows take a fast path, in which one pattern from layouts.py matches a whole flow. All other text goes to line_reader.py. The dumps
of all mm-dpctl releases are supported, and memory use does not grow with the number of flows. Runs on managed hosts, on Python 2.7 and on
3.6 and newer.
"""

from __future__ import absolute_import, division, print_function

from collections import defaultdict

from . import chunks, flow_parser, layouts
from .flow_fields import FlowEndpoints, flow_to_row
from .line_reader import Reader, UnknownLines
from .totals import LargestFlows, Tally

__metaclass__ = type

# The read size in bytes. Larger buffers are slower: they fall out of the CPU cache, and any with a new top flow is scanned twice.
_READ_SIZE = 1 << 16
# The read size with a filter, when most data is only searched.
_FILTERED_READ_SIZE = 1 << 18
# The number of totals that the fast path caches before flushing them to the Tally.
_MAX_CACHED_SUMS = 4096
# The number of flows between flushes. Totals are floats, which parse twice as fast as integers. With the digits that layouts.py allows,
# this many stay below 2 ** 53 and are exact.
_FLOWS_PER_FLUSH = 1 << 16


def reduce(stream, top=10, match=None, keep=500, size=None):
    """Summarise an mm-dpctl flow dump as totals and a few fully parsed flows.

    Args:
        stream: The dump, as an object whose read(size) returns bytes.
        top: How many flows to return in full: those with the most bytes or, with a filter, the first that match.
        match: An optional matching.FlowFilter. Only the flows that it accepts are summed and returned.
        keep: How many entries of each table to return.
        size: How many bytes to read at once. The default depends on whether there is a filter.

    Returns:
        A dict of plain data with these keys.

        layout: "2014.11", "2015.01-2015.06" or "5.x"; None if there are no flows.
        announced: The flow count on the dump's first line; None if that line is missing.
        flows: The number of complete flows.
        complete: Whether all announced flows were read.
        note: A message if the dump is incomplete or has more flows than announced, otherwise "".
        packets, bytes: The sums of the flows' counters, which count from each flow's creation.
        never_used: The number of flows that never saw a packet.
        in_ports, out_ports, tunnel_peers, ethertypes, drops: Tables, with the largest entry first. An entry has "flows", "packets"
            and "bytes", and either "port", "address" and "direction", or "ethertype". A flow counts once for each port and peer that it
            sends to. The EtherType is the one inside any VLAN tags, or None for flows that match any. Drops are by input port.
        others: The sum of the omitted entries, by table.
        top: The flows with the most bytes, as flow_parser.flows() returns them.
        matched, matches: How many flows the filter accepts, and the first of them in full; None and [] without a filter.
        matched_by_wildcard: How many accepted flows show other values, and may or may not carry the wanted packets. They come last in
            "matches".
        unknown_lines, unknown_flows, unknown: The number of lines that were not understood, the number of flows with such lines,
            and the first few lines. With a filter, only lines outside flows are examined.

    Raises:
        ValueError: The dump is in the format of Open vSwitch.
    """
    summariser = _Summariser(top, match)
    regions = chunks.Regions(stream, size or (_FILTERED_READ_SIZE if match else _READ_SIZE))
    for kind, data, start, end in regions:
        if regions.layout == layouts.OVS:
            raise ValueError("this dump is in the format of Open vSwitch, which is not supported; use mm-dpctl to dump the flows")
        summariser.layout = regions.layout
        summariser.read_region(kind, data, start, end)
    return summariser.result(keep)


class _Sums:
    """The fast path's running totals for one group of flows. Packets and bytes (`size`) are floats, which parse faster."""

    __slots__ = ("flows", "never_used", "packets", "size")

    def __init__(self):
        self.flows = self.never_used = 0
        self.packets = self.size = 0.0

    def totals(self):
        """Return the counts of (flows, packets, bytes) as integers."""
        return self.flows, int(self.packets), int(self.size)


class _Summariser:
    """The state of a summary while its dump is being read."""

    def __init__(self, limit, flow_filter):
        """Start an empty summary that keeps `limit` flows in full: the largest, or the first that the optional filter accepts."""
        self.layout = None
        self.flow_filter = flow_filter
        self.max_listed_flows = limit
        self.tally = Tally()
        self.largest_flows = LargestFlows(0 if flow_filter else limit)
        self.unknown = UnknownLines()
        self.line_reader = Reader(self._add_flow, self.unknown)
        self.fast_path_flows = 0  # flows that bypassed the line reader
        self.matches = []  # flows that show the wanted values
        self.wildcard_matches = []  # flows whose mask only lets them through
        self.wildcard_count = 0
        self.found_masks = False  # the dump looked like 2014.11 at first, but masks appeared later
        self.ends_between_flows = True  # the dump ends where a flow ends
        # The fast path's sums, keyed by the raw groups of its pattern until _flush_sums() moves them to the tally.
        self.by_match = defaultdict(_Sums)
        self.by_actions = defaultdict(_Sums)
        self.by_drop = defaultdict(_Sums)
        self.unflushed_count = 0  # flows and lines that the fast path has seen since the last flush

    def read_region(self, kind, data, start, end):
        """Add the region data[start:end] to the summary, using the fastest method that suits it.

        `kind` comes from chunks.Regions: whole flows (FLOWS), other lines (LINES), an overlong line (LONG) or the dump's end (REST).
        """
        # The patterns for whole flows do not allow for the escape codes of a terminal.
        has_escape_codes = data.find(b"\x1b", start, end) >= 0
        if kind == chunks.LONG:
            self.unknown.add(data[start:end])
        elif kind == chunks.REST:
            self._read_last_region(data, start, end)
        elif kind == chunks.LINES or has_escape_codes:
            self._read_lines(data[start:end])
        elif self.flow_filter:
            self._filter_region(data, start, end)
        else:
            self._sum_region(data, start, end)

    def _read_last_region(self, data, start, end):
        """Read the end of the dump line by line, and note whether it was cut off inside a flow."""
        after_last_newline = max(start, data.rfind(b"\n", start, end) + 1)
        self._read_lines(data[start:after_last_newline])
        unfinished_line = data[after_last_newline:end]
        self.ends_between_flows = self.line_reader.finish_dump(unfinished_line, self.fast_path_flows)

    def _read_lines(self, data):
        """Pass each newline-terminated line of `data` to the line reader."""
        start, end = 0, data.find(b"\n") + 1
        while end:
            self.line_reader.read(data[start:end])
            start, end = end, data.find(b"\n", end) + 1

    def _add_flow(self, row, text):
        """Add a flow from the line reader to the summary, unless the filter rejects it.

        `row` is the flow's totals.Row. `text` is its raw text, which the filter needs, or None if that was too long to keep.
        """
        if not self.flow_filter:
            self.tally.add(row)
            self.largest_flows.offer(row.size, text)
        elif text is not None:
            self._add_matching(text)

    def _add_matching(self, text):
        """Parse the flows in these bytes, add those that the filter accepts to the totals, and keep the first few in full.

        Flows that match only by a wildcard are kept separately, so that they cannot displace flows that show the wanted values.
        """
        for flow in _parse_flows(text):
            endpoints = FlowEndpoints(flow)
            if self.flow_filter.accepts(endpoints):
                self.tally.add(flow_to_row(flow, endpoints))
                is_literal_match = self.flow_filter.matches_literally(endpoints)
                if not is_literal_match:
                    self.wildcard_count += 1
                kept = self.matches if is_literal_match else self.wildcard_matches
                if len(kept) < self.max_listed_flows:
                    kept.append(flow)

    def _sum_region(self, data, start, end):
        """Sum the flows in data[start:end] on the fast path, where one regular expression matches each whole flow.

        A dump that was detected as MidoNet 2014.11 switches to the 2015 pattern once a mask appears. The sums are flushed regularly, to
        bound memory and to keep their floats exact.
        """
        if self.layout == layouts.LAYOUT_2014 and data.find(layouts.MASK_LINE, start, end) >= 0:
            self.found_masks = True
        layout = layouts.LAYOUT_2015 if self.layout == layouts.LAYOUT_2014 and self.found_masks else self.layout
        pattern = layouts.FLOW_PATTERNS[layout]
        flows_and_lines = pattern.findall(data, start, end)
        line_count, has_top_flow = self._sum_matches(flows_and_lines)
        flow_count = len(flows_and_lines) - line_count
        self.fast_path_flows += flow_count
        if flow_count:
            self._detect_last_used_lines(data, start, end)
        if has_top_flow:
            self._offer_top_flows(pattern.finditer(data, start, end))
        self.unflushed_count += len(flows_and_lines)
        if len(self.by_match) > _MAX_CACHED_SUMS or len(self.by_actions) > _MAX_CACHED_SUMS or self.unflushed_count > _FLOWS_PER_FLUSH:
            self._flush_sums()

    def _sum_matches(self, flows_and_lines):
        """Add the flows that the fast path's pattern matched to the running sums, and pass all other lines to the line reader.

        This is the hot loop, and is not split up because a function call would cost as much as all the work for one flow.

        Args:
            flows_and_lines: The result of findall() with a pattern from layouts.FLOW_PATTERNS. Each tuple holds either a flow's fields or,
                in its last member, one unmatched line. Absent values are empty; a flow without an output port drops its packets.

        Returns:
            (number of unmatched lines, whether any flow has enough bytes to be among the largest so far).
        """
        # Local names are faster to look up than attributes and built-ins.
        by_match, by_actions, by_drop = self.by_match, self.by_actions, self.by_drop
        reader = self.line_reader
        to_float = float
        top_threshold = to_float(self.largest_flows.threshold)
        has_top_flow = False
        reader_has_flow = reader.current_flow is not None
        line_count = 0
        # first and second are the input port and the tunnel source, in the layout's order.
        for first, second, ethertype, inner_ethertype, peer, out_port, packets, size, was_used, line in flows_and_lines:
            if line:
                line_count += 1
                reader.read(line)
                reader_has_flow = True
                continue
            if reader_has_flow:  # the start of this flow ends the one that the line reader was reading
                reader.finish_flow()
                reader_has_flow = False
            # Use a plain string as the key when the other members would be empty, because it is faster than a tuple.
            match_key = (first, second, inner_ethertype or ethertype) if second or inner_ethertype or ethertype else first
            match_sums = by_match[match_key]
            if out_port:
                action_key = (peer, out_port) if peer else out_port
                action_sums = by_actions[action_key]
            else:
                action_sums = by_drop[first, second]
            match_sums.flows += 1
            action_sums.flows += 1
            if not was_used:
                match_sums.never_used += 1
            if packets:
                packet_count = to_float(packets)
                byte_count = to_float(size)
                match_sums.packets += packet_count
                match_sums.size += byte_count
                action_sums.packets += packet_count
                action_sums.size += byte_count
                if byte_count > top_threshold:
                    has_top_flow = True
        return line_count, has_top_flow

    def _detect_last_used_lines(self, data, start, end):
        """Detect from data[start:end] whether this dump's flows end with a last-used time, which only MidoNet 2014.11 may omit.

        The line reader does not see the flows on the fast path, but needs to know this to recognise a truncated last flow.
        """
        if not self.line_reader.prints_last_used:
            self.line_reader.prints_last_used = self.layout != layouts.LAYOUT_2014 or layouts.USED_LINE.search(data, start, end) is not None

    def _offer_top_flows(self, flows):
        """Update the list of the flows with the most bytes, given a region's matches of a pattern from layouts.FLOW_PATTERNS.

        This second scan is rarely needed after the first few regions.
        """
        top = self.largest_flows
        for flow in flows:
            size = flow.group(layouts.BYTES_GROUP)
            if size and int(size) > top.threshold:
                top.offer(int(size), flow.group())

    def _flush_sums(self):
        """Decode the keys of the fast path's sums, add the sums to the tally, and reset them.

        The keys are raw regular expression groups. `first` and `second` are the input port and the tunnel source in MidoNet 5.x, and the
        reverse in older releases. For speed, a key with only its main group is plain bytes instead of a tuple.
        """
        tally = self.tally
        port_first = self.layout == layouts.LAYOUT_5X
        for key, sums in self.by_match.items():
            first, second, ethertype = key if isinstance(key, tuple) else (key, b"", b"")
            port, source = (first, second) if port_first else (second, first)
            tally.never_used += sums.never_used
            tally.add_ingress(source.decode("ascii") or None, int(port), _parse_ethertype(ethertype), *sums.totals())
        for key, sums in self.by_actions.items():
            peer, port = key if isinstance(key, tuple) else (b"", key)
            tally.add_egress([peer.decode("ascii")] if peer else [], [int(port)], *sums.totals())
        for (first, second), sums in self.by_drop.items():
            tally.drops.add(int(first if port_first else second), *sums.totals())
        for table in (self.by_match, self.by_actions, self.by_drop):
            table.clear()
        self.unflushed_count = 0

    def _filter_region(self, data, start, end):
        """Count all flows in data[start:end], but parse and filter only those whose text contains the filter's search value."""
        flow_line = layouts.FLOW_LINES[self.layout]
        # flow_line begins with the previous line's newline, which a flow at the very start of the region lacks.
        # Text before the first "Flow" line continues the line reader's current flow.
        if data.startswith(flow_line[1:], start):
            first_flow_start = start
        else:
            newline = data.find(flow_line, start, end)
            first_flow_start = end if newline < 0 else newline + 1
        if first_flow_start > start:
            self._read_lines(data[start:first_flow_start])
        if first_flow_start == end:
            return
        self.line_reader.finish_flow()
        flow_head = layouts.FLOW_HEADS[self.layout]
        self.fast_path_flows += data.count(flow_head, first_flow_start, end)
        if data.startswith(flow_head[1:], first_flow_start):  # the first flow's leading newline is outside the counted range
            self.fast_path_flows += 1
        self._detect_last_used_lines(data, first_flow_start, end)
        for begin, stop in self.flow_filter.candidates(data, flow_line, first_flow_start, end, self.layout):
            self._add_matching(data[begin:stop])

    def result(self, keep):
        """Return the finished summary, as documented in reduce(), with at most `keep` entries in each table."""
        self._flush_sums()
        flows_read = self.fast_path_flows + self.line_reader.flows
        announced = self.line_reader.header_flow_count
        layout = layouts.LAYOUT_2015 if self.found_masks else self.layout or self.line_reader.layout
        complete, note = _completeness(announced, flows_read, self.ends_between_flows)
        if self.flow_filter and not complete and self.ends_between_flows:
            # With a filter, flows are counted by their first two lines, so a damaged flow also looks like a missing one.
            note = note.replace("ends early", "ends early or is damaged")
        result = self.tally.result(keep)
        top_flows = []
        for text in self.largest_flows.flow_texts():
            if text:  # None if the flow was too long to keep
                top_flows += _parse_flows(text)[:1]
        result.update(
            layout=layout if flows_read else None,
            announced=announced,
            flows=flows_read,
            complete=complete,
            note=note,
            top=top_flows,
            matched=self.tally.flows if self.flow_filter else None,
            matched_by_wildcard=self.wildcard_count if self.flow_filter else None,
            matches=(self.matches + self.wildcard_matches)[: self.max_listed_flows],
            unknown_lines=self.unknown.lines,
            unknown_flows=self.unknown.flows,
            unknown=self.unknown.examples,
        )
        return result


def _parse_flows(data):
    """Decode a part of a dump that holds whole flows, and parse each flow into a dict."""
    return flow_parser.flows(data.decode("utf-8", "replace"))


def _parse_ethertype(digits):
    """Convert the hexadecimal EtherType that a pattern in layouts.py captured to a number, or to None if it is 0 (any).

    The patterns do not capture the most common value, so empty digits mean IPv4.
    """
    return (int(digits or b"800", 16) & 0xFFFF) or None


def _completeness(announced, flows_read, ends_between_flows):
    """Return (whether a flow dump is complete, a note on any discrepancy or "").

    Args:
        announced: The flow count in the dump's header, or None if the header is missing.
        flows_read: The number of complete flows that were read.
        ends_between_flows: False if the dump stops in the middle of a flow or a line.
    """
    if not ends_between_flows and announced is not None and flows_read >= announced:
        return False, "something follows the last flow: %d flows, %d were announced" % (flows_read, announced)
    if not ends_between_flows:
        total_suffix = "" if announced is None else " of %d" % announced
        return False, "the dump ends inside a flow: %d whole flows%s" % (flows_read, total_suffix)
    if announced is None:
        return False, "the dump does not begin with the number of flows"
    if flows_read < announced:
        return False, "the dump ends early: %d of %d flows" % (flows_read, announced)
    if flows_read > announced:
        return True, "the dump grew: %d flows, %d were announced" % (flows_read, announced)
    return True, ""
