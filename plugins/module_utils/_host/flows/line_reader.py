# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read an mm-dpctl dump line by line for a summary. Handles any layout, order or damage.

The patterns in layouts.py are a fast path for this reader. It only extracts each line's class and the summed values; flow_parser.py
parses everything.
"""

from __future__ import absolute_import, division, print_function

import re

from .layouts import MASKED, NEW, OLD
from .totals import Row

__metaclass__ = type

_ANSI = re.compile(br"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_COUNT = re.compile(br"\s*([0-9]{1,12}) flows?:?\s*\Z", re.IGNORECASE)
_FLOW = re.compile(br"\s*Flow\s*:?\s*\Z", re.IGNORECASE)
_LABEL = re.compile(br"\s*(match keys|match|mask|actions|stats|tcp ?flags|last ?used ?time)\s*:\s*(.*?)\s*\Z", re.IGNORECASE | re.DOTALL)

_TUNNEL = br"Tunnel\{tun_id=-?[0-9]{1,20}, ipv4_src=([0-9.]{7,15}), (?:ipv4_dst=([0-9.]{7,15}), )?.*\}"
_KEYS = (
    ("other", re.compile(br"(?:Priority|Ethernet|VLAN|KeyIPv4|IPv6|KeyARP|TCP(?:Flags)?|UDP|SCTP|ICMP(?:v6|Echo|Error)?|ND)\{.*\}\Z")),
    ("in_port", re.compile(br"InPort\{(-?[0-9]{1,10})\}\Z")),
    ("ethertype", re.compile(br"EtherType\{0x([0-9a-fA-F]{1,16})\}\Z")),
    ("source", re.compile(_TUNNEL + br"\Z")),
    ("inside", re.compile(br"Encap\{keys=\[.*\]\}\Z")),
)
_INSIDE = re.compile(br"EtherType\{0x([0-9a-fA-F]{1,16})\}")
_ANY_ETHERTYPE = b"EtherType{0x0}"
_OUTPUT = re.compile(br"Output\{port=(-?[0-9]{1,10})\}\Z")
_SET_TUNNEL = re.compile(br"SetKey\{" + _TUNNEL + br"\}\Z")
_ACTION = re.compile(br"(?:SetKey\{(?!Tunnel)|PushVLAN\{|PopVLAN\{|ToUserspace\{|Sample\{).*\}\Z")

_MATCH = re.compile(br"FlowMatch\[(.*)\]\Z", re.DOTALL)
_FIELD = re.compile(br"(?:(Eth(?:Src|Dst))=(.{17})|([A-Za-z]+)=(\[[^\]]*\]|[^,\]]*))(?:, |\Z)")
_FIELDS = {
    b"InputPortNumber": ("in_port", re.compile(br"-?[0-9]{1,10}\Z")),
    b"TunnelSrc": ("source", re.compile(br"[0-9.]{7,15}\Z")),
    b"EtherType": ("ethertype", re.compile(br"[0-9A-Fa-f]{4}\Z")),
}
_OTHER_FIELDS = frozenset(
    b"TunnelKey TunnelDst TunnelTOS TunnelTTL EthSrc EthDst VlanId NetworkSrc NetworkDst NetworkProto ArpOp NetworkTTL NetworkTOS"
    b" FragmentType SrcPort DstPort IcmpId IcmpData UserspaceMark".split()
)
_STATS = re.compile(br"FlowStats\{packets=(-?[0-9]{1,20}), bytes=(-?[0-9]{1,20})\}\Z")
_TIME = re.compile(br"-?[0-9]{1,20}\Z")

# Enough to show a flow in full; one that is longer is still counted.
_MAX_RECORD_LENGTH = 65536
_MAX_QUOTES = 5
_MAX_QUOTE_LENGTH = 200


class Unknown:
    """The lines that were not understood: how many, and the first few."""

    def __init__(self):
        self.lines = 0
        self.flows = 0
        self.quotes = []

    def add(self, line):
        """Count a line."""
        self.lines += 1
        if len(self.quotes) < _MAX_QUOTES:
            self.quotes.append(_ANSI.sub(b"", line[:_MAX_QUOTE_LENGTH]).strip().decode("utf-8", "replace"))


class Reader:
    """Reads lines and passes each complete flow to `sink(row, text)`. The row is a totals.Row."""

    def __init__(self, sink, unknown):
        self.sink = sink
        self.unknown = unknown
        self.announced = None
        self.flows = 0  # how many were passed to the sink
        self.layout = None  # as detected from the lines so far
        self.always_ends = False  # this layout prints a last-used time for every flow
        self.flow = None

    def read(self, line):
        """Read one complete line."""
        text = _strip_codes(line)
        if not text.strip():
            return
        if _FLOW.match(text):
            self.close()
            self.flow = _Flow()
            self.flow.keep(line)
            return
        if self.flow is not None:
            self.flow.keep(line)
            if self.flow.read(text):
                self.always_ends = self.always_ends or self.flow.ended
                self.layout = self.flow.layout if self.layout in (None, OLD) else self.layout
            else:
                self.flow.unknown = True
                self.unknown.add(text)
            return
        count = _COUNT.match(text) if self.announced is None else None
        if count:
            self.announced = int(count.group(1))
        else:
            self.unknown.add(text)

    def close(self):
        """Finish the current flow."""
        flow, self.flow = self.flow, None
        if flow is not None:
            self.flows += 1
            self.unknown.flows += flow.unknown
            self.sink(flow.row(), b"".join(flow.lines) if flow.length <= _MAX_RECORD_LENGTH else None)

    def end(self, rest, before):
        """Finish the dump. `rest` is the text after its last newline, and `before` the number of flows that other readers handled.

        Returns True if the dump ends between flows. A truncated flow is not counted. 2014.11 omits lines, so only the count in its
        header shows whether the last flow is complete.
        """
        if self.flow is None:
            if rest.strip() and self.announced is None:
                count = _COUNT.match(_strip_codes(rest))
                # The word after the number shows that the number is whole.
                self.announced = int(count.group(1)) if count else None
            return not rest.strip()
        is_last_announced = not self.always_ends and self.announced == before + self.flows + 1 and self.flow.actions is not None
        complete = not rest.strip() and (self.flow.ended or is_last_announced)
        if complete or self.flow.ended:
            # What follows the last line of a flow is the beginning of the next one.
            self.close()
        self.flow = None
        return complete


def _strip_codes(line):
    if b"\x1b" in line:
        line = _ANSI.sub(b"", line)
    return line.rstrip(b"\r\n")


def _masks_out_ethertype(mask):
    """Whether the mask of a whole flow (5.x), or of one key (2015), lets any EtherType through."""
    return mask == _ANY_ETHERTYPE or (mask.startswith(b"FlowMask") and _ANY_ETHERTYPE in mask)


class _Flow:
    """The flow that is currently being read."""

    def __init__(self):
        self.lines = []
        self.length = 0
        self.layout = None
        self.section = b""
        self.values = {}
        self.actions = None  # the number of actions, known or not
        self.peers = []
        self.outputs = []
        self.packets = 0
        self.size = 0
        self.used = None
        self.any_ethertype = False
        self.ended = False  # its last-used time, which is its final line, has been read
        self.unknown = False

    def keep(self, line):
        """Remember the text."""
        self.length += len(line)
        if self.length <= _MAX_RECORD_LENGTH:
            self.lines.append(line)

    def read(self, text):
        """Read one line. Returns False if it is not understood."""
        label = _LABEL.match(text)
        if label:
            return self._read_labelled(label.group(1).lower().replace(b" ", b""), label.group(2))
        if self.section == b"keys":
            return self._read_key(text.strip())
        if self.section == b"actions":
            self.actions += 1
            return self._read_action(text.strip())
        return False

    def _read_labelled(self, label, rest):
        self.section = b""
        if label == b"matchkeys":
            self.layout = OLD
            self.section = b"" if rest == b"empty" else b"keys"
            return rest in (b"", b"empty")
        if label == b"match":
            self.layout = NEW
            return self._read_match(rest)
        if label == b"mask":
            self.any_ethertype = self.any_ethertype or _masks_out_ethertype(rest)
            if not rest.startswith(b"FlowMask"):
                self.layout = MASKED
                self.section = b"keys"
                return rest.endswith(b"}")
            return rest.endswith(b"]")
        if label == b"actions":
            self.actions = 0
            self.section = b"actions" if rest == b"" else b""
            if rest not in (b"", b"empty", b"[]"):
                self.actions = None
                return False
            return True
        if label == b"stats":
            stats = _STATS.match(rest)
            if stats:
                self.packets, self.size = int(stats.group(1)), int(stats.group(2))
            return stats is not None
        if label.startswith(b"tcp"):
            return True
        if _TIME.match(rest):  # the only label left is "lastusedtime"
            self.used = int(rest)
            self.ended = True
            return True
        return False

    def _read_key(self, text):
        for name, pattern in _KEYS:
            key = pattern.match(text)
            if key:
                if name == "inside":
                    inside = _INSIDE.search(text)
                    if inside:
                        self.values[name] = inside.group(1)
                elif name != "other":
                    self.values.setdefault(name, key.group(1))
                return True
        return False

    def _read_action(self, text):
        output = _OUTPUT.match(text)
        if output:
            self.outputs.append(int(output.group(1)))
            return True
        tunnel = _SET_TUNNEL.match(text)
        if tunnel and tunnel.group(2):
            self.peers.append(tunnel.group(2).decode("ascii"))
            return True
        return _ACTION.match(text) is not None

    def _read_match(self, rest):
        """Store the input port, tunnel source and EtherType of a 5.x "FlowMatch[...]". Returns False if it is not understood."""
        match = _MATCH.match(rest)
        if not match:
            return False
        # The fields have a fixed order, and none after the EtherType is summed, so stop there.
        values, offset, fields = {}, 0, match.group(1)
        while offset < len(fields):
            field = _FIELD.match(fields, offset)
            if not field:
                return False
            printed = field.group(1) or field.group(3)
            name, form = _FIELDS.get(printed, (None, None))
            if form is not None and form.match(field.group(4)):
                values.setdefault(name, field.group(4))
            elif form is not None or printed not in _OTHER_FIELDS:
                return False
            offset = len(fields) if name == "ethertype" else field.end()
        self.values.update(values)
        return True

    def row(self):
        """The flow as a row for totals.Tally."""
        source = self.values.get("source")
        port = self.values.get("in_port")
        return Row(
            tunnel_source=None if source is None else source.decode("ascii"),
            in_port=None if port is None else int(port),
            ethertype=self._ethertype(),
            peers=sorted(set(self.peers)),
            outputs=sorted(set(self.outputs)),
            dropped=self.actions == 0,
            packets=self.packets,
            size=self.size,
            never_used=self.used == 0 or (self.used is None and self.packets == 0),
        )

    def _ethertype(self):
        """The EtherType inside any VLAN tag; None if the flow matches any."""
        digits = self.values.get("inside") or self.values.get("ethertype")
        if digits is None or self.any_ethertype:
            return None
        return (int(digits, 16) & 0xFFFF) or None
