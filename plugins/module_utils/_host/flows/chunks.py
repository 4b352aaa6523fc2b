# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split a flow dump into regions of whole flows while it is being read, in bounded memory."""

from __future__ import absolute_import, division, print_function

from .layouts import FLOW_LINES, layout_of

__metaclass__ = type

# Region types.
FLOWS = "flows"  # ends right before a "Flow" line
LINES = "lines"  # whole lines that contain no "Flow" line in mm-dpctl's exact format
LONG = "long"  # the beginning of a line that is longer than any region
REST = "rest"  # the end of the dump, from the last "Flow" line on; may lack a final newline

# The maximum size of a region without a "Flow" line. A flow takes one or two kilobytes.
MAX_LINE_LENGTH = 1 << 20
# Read ahead this far to detect the layout before yielding the first region.
_LAYOUT_DETECTION_BYTES = 1 << 16
_LONG_LINE_EXCERPT_BYTES = 1000


class Regions:
    """An iterable over the regions of a flow dump in a binary stream.

    Buffers are yielded without copying, except for a flow that spans two of them. Joining or trimming buffers would cost as much as reading
    them.

    Attributes:
        read_size: The number of bytes to read at once.
        max_length: The number of bytes to buffer while waiting for the next flow or the end of a line.
        layout: The dump's layout (see layouts.py), or None until it has been detected.
    """

    def __init__(self, stream, read_size, max_length=MAX_LINE_LENGTH):
        self.stream = stream
        self.read_size = read_size
        self.max_length = max_length
        self.layout = None

    def __iter__(self):
        """Read the dump and yield (kind, data, start, end) for each region, whose bytes are data[start:end].

        The dump's layout is detected first, because it determines the "Flow" line at which the dump can be split. The kind is FLOWS for
        whole flows, LINES for other whole lines, LONG for the start of an overlong line, and REST for the final region.
        """
        data = b""  # read but not yet yielded
        has_more = True
        while has_more and self.layout is None and len(data) < _LAYOUT_DETECTION_BYTES:
            piece = self.stream.read(self.read_size)
            has_more = bool(piece)
            data += piece
            self.layout = layout_of(data)
        while has_more:
            # The tool's log output may have delayed the first flow beyond the bytes that were read ahead above.
            self.layout = self.layout or layout_of(data)
            flow_line = FLOW_LINES.get(self.layout)
            kind, region_end = self._next_region(data, flow_line)
            if region_end:
                yield kind, data, 0, region_end
                data = data[region_end:]
            elif len(data) > self.max_length:
                yield LONG, data, 0, _LONG_LINE_EXCERPT_BYTES
                data = self._skip_long_line(data)
            piece = self.stream.read(self.read_size)
            has_more = bool(piece)
            # flow_line starts with a newline, so the flow starts one byte later. 0 means that the piece has no "Flow" line.
            first_flow_start = 0 if flow_line is None else piece.find(flow_line) + 1
            # While each new piece has a "Flow" line: yield the flow that it completes, then its whole flows, and keep its last flow.
            while first_flow_start:
                data += piece[:first_flow_start]
                yield FLOWS, data, 0, len(data)
                last_flow_start = piece.rfind(flow_line) + 1
                if last_flow_start > first_flow_start:
                    yield FLOWS, piece, first_flow_start, last_flow_start
                data = piece[last_flow_start:]
                piece = self.stream.read(self.read_size)
                has_more = bool(piece)
                first_flow_start = piece.find(flow_line) + 1
            data += piece
        # Split the last buffer again, so that the remainder holds only the last flow.
        kind, region_end = self._next_region(data, FLOW_LINES.get(self.layout))
        if region_end:
            yield kind, data, 0, region_end
        yield REST, data, region_end, len(data)

    def _next_region(self, data, flow_line):
        """Return (kind, length) for the region that can be split off the start of `data`; the length is 0 if more must be read.

        The region ends before the last `flow_line`, the line that starts each flow. If that line is unknown (None), or does not occur
        although the buffer is full, the region ends at the last newline instead.
        """
        if flow_line is not None:
            region_end = data.rfind(flow_line) + 1
            if region_end:
                return FLOWS, region_end
            if len(data) <= self.max_length:
                return FLOWS, 0
        return LINES, data.rfind(b"\n") + 1

    def _skip_long_line(self, data):
        """Discard input up to the next newline, reading more if necessary, and return the buffered bytes after it."""
        while data and b"\n" not in data:
            data = self.stream.read(self.read_size)
        return data[data.find(b"\n") + 1 :]
