# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cut a stream into regions of whole flows, in bounded memory."""

from __future__ import absolute_import, division, print_function

from .layouts import FLOW_LINES, layout_of

__metaclass__ = type

# Region types.
FLOWS = "flows"  # ends right before a "Flow" line
LINES = "lines"  # ends at any line end: no flow begins in it, or none that is spelled as mm-dpctl spells it
LONG = "long"  # the beginning of a line that is longer than any region
REST = "rest"  # the end of the dump, from the last "Flow" line on; maybe without a line end

# The maximum size of a region without a "Flow" line. A flow takes one or two kilobytes.
MAX_LINE_LENGTH = 1 << 20
# Stop expecting flows if there are none before this offset.
_UNDECIDED = 1 << 16


class Regions:
    """Iterates over (kind, data, start, end): a region is data[start:end]. `layout` is that of the dump as far as it was seen.

    Buffers are yielded without copying, except for the flow that spans two of them. Joining or trimming buffers would cost as much as
    reading them.
    """

    def __init__(self, stream, size, longest=MAX_LINE_LENGTH):
        self.stream = stream
        self.size = size
        self.longest = longest
        self.layout = None

    def __iter__(self):
        data = b""  # read but not yet yielded
        more = True
        while more and self.layout is None and len(data) < _UNDECIDED:
            piece = self.stream.read(self.size)
            more = bool(piece)
            data += piece
            self.layout = layout_of(data)
        while more:
            # The tool's log output may have delayed the first flow beyond that limit.
            self.layout = self.layout or layout_of(data)
            flow_line = FLOW_LINES.get(self.layout)
            kind, cut = self._cut(data, flow_line)
            if cut:
                yield kind, data, 0, cut
                data = data[cut:]
            elif len(data) > self.longest:
                yield LONG, data, 0, 1000
                data = self._after_line(data)
            piece = self.stream.read(self.size)
            more = bool(piece)
            first = 0 if flow_line is None else piece.find(flow_line) + 1
            # While each new piece has a "Flow" line: yield the flow that it completes, then its whole flows, and keep its last flow.
            while first:
                data += piece[:first]
                yield FLOWS, data, 0, len(data)
                last = piece.rfind(flow_line) + 1
                if last > first:
                    yield FLOWS, piece, first, last
                data = piece[last:]
                piece = self.stream.read(self.size)
                more = bool(piece)
                first = piece.find(flow_line) + 1
            data += piece
        # Split the last buffer again, so that the remainder holds only the last flow.
        kind, cut = self._cut(data, FLOW_LINES.get(self.layout))
        if cut:
            yield kind, data, 0, cut
        yield REST, data, cut, len(data)

    def _cut(self, data, flow_line):
        """The (kind, length) of the region that can be split off the start of the data. The length is 0 if more must be read first."""
        if flow_line is not None:
            cut = data.rfind(flow_line) + 1
            if cut:
                return FLOWS, cut
            if len(data) <= self.longest:
                return FLOWS, 0
        return LINES, data.rfind(b"\n") + 1

    def _after_line(self, data):
        """Drop the rest of a line that is too long to keep."""
        while data and b"\n" not in data:
            data = self.stream.read(self.size)
        return data[data.find(b"\n") + 1 :]
