# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read an mm-dpctl dump line by line for a summary. Handles any layout, order or damage.

The patterns in layouts.py are a fast path for this reader. It only extracts each line's type and the summed values; flow_parser.py
parses everything.
"""

from __future__ import absolute_import, division, print_function

import re

from .layouts import LAYOUT_5X, LAYOUT_2014, LAYOUT_2015
from .totals import Row

__metaclass__ = type

_ANSI = re.compile(br"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\))")
_FLOW_COUNT_HEADER = re.compile(br"\s*([0-9]{1,12}) flows?:?\s*\Z", re.IGNORECASE)
_FLOW_HEADING = re.compile(br"\s*Flow\s*:?\s*\Z", re.IGNORECASE)
_LABEL = re.compile(br"\s*(match keys|match|mask|actions|stats|tcp ?flags|last ?used ?time)\s*:\s*(.*?)\s*\Z", re.IGNORECASE | re.DOTALL)

_TUNNEL = br"Tunnel\{tun_id=-?[0-9]{1,20}, ipv4_src=([0-9.]{7,15}), (?:ipv4_dst=(?P<destination>[0-9.]{7,15}), )?.*\}"
_KEYS = (
    ("other", re.compile(br"(?:Priority|Ethernet|VLAN|KeyIPv4|IPv6|KeyARP|TCP(?:Flags)?|UDP|SCTP|ICMP(?:v6|Echo|Error)?|ND)\{.*\}\Z")),
    ("in_port", re.compile(br"InPort\{(-?[0-9]{1,10})\}\Z")),
    ("ethertype", re.compile(br"EtherType\{0x([0-9a-fA-F]{1,16})\}\Z")),
    ("tunnel_source", re.compile(_TUNNEL + br"\Z")),
    ("inner_ethertype", re.compile(br"Encap\{keys=\[.*\]\}\Z")),
)
_INNER_ETHERTYPE = re.compile(br"EtherType\{0x([0-9a-fA-F]{1,16})\}")
_ANY_ETHERTYPE = b"EtherType{0x0}"
_OUTPUT = re.compile(br"Output\{port=(-?[0-9]{1,10})\}\Z")
_SET_TUNNEL = re.compile(br"SetKey\{" + _TUNNEL + br"\}\Z")
_ACTION = re.compile(br"(?:SetKey\{(?!Tunnel)|PushVLAN\{|PopVLAN\{|ToUserspace\{|Sample\{).*\}\Z")

_MATCH = re.compile(br"FlowMatch\[(.*)\]\Z", re.DOTALL)
_FIELD = re.compile(br"(?:(Eth(?:Src|Dst))=(.{17})|([A-Za-z]+)=(\[[^\]]*\]|[^,\]]*))(?:, |\Z)")
_SUMMED_FIELDS = {
    b"InputPortNumber": ("in_port", re.compile(br"-?[0-9]{1,10}\Z")),
    b"TunnelSrc": ("tunnel_source", re.compile(br"[0-9.]{7,15}\Z")),
    b"EtherType": ("ethertype", re.compile(br"[0-9A-Fa-f]{4}\Z")),
}
_OTHER_FIELDS = frozenset(
    b"TunnelKey TunnelDst TunnelTOS TunnelTTL EthSrc EthDst VlanId NetworkSrc NetworkDst NetworkProto ArpOp NetworkTTL NetworkTOS"
    b" FragmentType SrcPort DstPort IcmpId IcmpData UserspaceMark".split()
)
_STATS = re.compile(br"FlowStats\{packets=(-?[0-9]{1,20}), bytes=(-?[0-9]{1,20})\}\Z")
_TIME = re.compile(br"-?[0-9]{1,20}\Z")

# The most bytes of a flow's text that are kept for showing it in full. A longer flow is still counted.
_MAX_FLOW_TEXT_LENGTH = 65536
_MAX_EXAMPLES = 5
_MAX_EXAMPLE_LENGTH = 200


class UnknownLines:
    """Statistics on the lines of a dump that were not understood.

    Attributes:
        lines: The number of such lines.
        flows: The number of flows that contain any.
        examples: The first few lines, shortened.
    """

    def __init__(self):
        self.lines = 0
        self.flows = 0
        self.examples = []

    def add(self, line):
        """Count a line (bytes) that was not understood, and keep the first few as examples."""
        self.lines += 1
        if len(self.examples) < _MAX_EXAMPLES:
            self.examples.append(_ANSI.sub(b"", line[:_MAX_EXAMPLE_LENGTH]).strip().decode("utf-8", "replace"))


class Reader:
    """A line-by-line reader of a flow dump, which passes each complete flow to a callback.

    Attributes:
        on_flow: The callback. It gets a totals.Row and the flow's text as bytes, or None for a text that was too long to keep.
        unknown: The UnknownLines that counts the lines that are not understood.
        header_flow_count: The flow count in the dump's header, or None.
        flows: The number of flows passed to the callback.
        layout: The layout detected so far, or None.
        prints_last_used: This dump's flows are expected to end with a last-used time.
        current_flow: The flow being read, or None.
    """

    def __init__(self, on_flow, unknown):
        self.on_flow = on_flow
        self.unknown = unknown
        self.header_flow_count = None
        self.flows = 0
        self.layout = None
        self.prints_last_used = False
        self.current_flow = None

    def read(self, line):
        """Process one complete line (bytes) of the dump.

        A "Flow" line finishes the current flow and starts the next. Outside a flow, only the header with the flow count is expected.
        """
        text = _strip_codes(line)
        if not text.strip():
            return
        if _FLOW_HEADING.match(text):
            self.finish_flow()
            self.current_flow = _Flow()
            self.current_flow.keep_line(line)
            return
        if self.current_flow is not None:
            self.current_flow.keep_line(line)
            if self.current_flow.read(text):
                if self.current_flow.has_final_line:
                    self.prints_last_used = True
                # LAYOUT_2014 is provisional: a 2015 dump looks the same until its first mask.
                if self.layout in (None, LAYOUT_2014):
                    self.layout = self.current_flow.layout
            else:
                self.current_flow.has_unknown_lines = True
                self.unknown.add(text)
            return
        count = _FLOW_COUNT_HEADER.match(text) if self.header_flow_count is None else None
        if count:
            self.header_flow_count = int(count.group(1))
        else:
            self.unknown.add(text)

    def finish_flow(self):
        """Finish the current flow, if there is one, and pass its counters and text to the `on_flow` callback."""
        flow = self.current_flow
        self.current_flow = None
        if flow is not None:
            self.flows += 1
            if flow.has_unknown_lines:
                self.unknown.flows += 1
            text = b"".join(flow.lines) if flow.text_length <= _MAX_FLOW_TEXT_LENGTH else None
            self.on_flow(flow.row(), text)

    def finish_dump(self, partial_line, fast_path_flows):
        """Finish the dump, and return whether it ends between flows rather than inside one.

        A truncated flow is not counted. A flow normally ends with its last-used time. MidoNet 2014.11 may omit that line, and then only the
        count in the header shows whether the last flow is complete.

        Args:
            partial_line: The bytes after the dump's last newline.
            fast_path_flows: The number of flows that bypassed this reader.
        """
        if self.current_flow is None:
            if partial_line.strip() and self.header_flow_count is None:
                count = _FLOW_COUNT_HEADER.match(_strip_codes(partial_line))
                # A header such as "12 flows" is usable without its newline: the word proves that the number is not truncated.
                self.header_flow_count = int(count.group(1)) if count else None
            return not partial_line.strip()
        is_last_announced = self.header_flow_count == fast_path_flows + self.flows + 1
        reached_actions = self.current_flow.action_count is not None
        complete_by_count = not self.prints_last_used and is_last_announced and reached_actions
        complete = not partial_line.strip() and (self.current_flow.has_final_line or complete_by_count)
        if complete or self.current_flow.has_final_line:
            # Any partial line after a flow's final line belongs to the next flow, so this flow still counts.
            self.finish_flow()
        self.current_flow = None
        return complete


def _strip_codes(line):
    """Remove ANSI escape codes and the line ending from a line of bytes."""
    if b"\x1b" in line:
        line = _ANSI.sub(b"", line)
    return line.rstrip(b"\r\n")


def _wildcards_ethertype(mask):
    """Return whether the printed mask of a whole flow (MidoNet 5.x), or of one key (2015), matches any EtherType."""
    return mask == _ANY_ETHERTYPE or (mask.startswith(b"FlowMask") and _ANY_ETHERTYPE in mask)


class _Flow:
    """The flow that is currently being read."""

    def __init__(self):
        self.lines = []
        self.text_length = 0
        self.layout = None
        self.section = None
        self.raw_fields = {}  # raw bytes for "in_port", "tunnel_source", "ethertype" and "inner_ethertype"
        self.action_count = None  # includes unrecognised actions; None until a valid "actions" label is read
        self.peers = []
        self.outputs = []
        self.packets = 0
        self.size = 0
        self.last_used_ms = None
        self.matches_any_ethertype = False
        self.has_final_line = False  # its last-used time, which is its final line, has been read
        self.has_unknown_lines = False

    def keep_line(self, line):
        """Append a line to the flow's saved text, unless the text has exceeded its size limit."""
        self.text_length += len(line)
        if self.text_length <= _MAX_FLOW_TEXT_LENGTH:
            self.lines.append(line)

    def read(self, text):
        """Parse one line of the flow, and return whether it was understood.

        A line either has a label, such as "stats:", or is an item in the list of keys or actions that the last label opened.
        """
        label = _LABEL.match(text)
        if label:
            return self._read_labelled(label.group(1).lower().replace(b" ", b""), label.group(2))
        if self.section == b"keys":
            return self._read_key(text.strip())
        if self.section == b"actions":
            self.action_count += 1
            return self._read_action(text.strip())
        return False

    def _read_labelled(self, label, rest):
        """Parse a "label: rest" line of the flow, and return whether it was understood.

        The label is in lower case without spaces. It decides which section any unlabelled lines after it belong to, and reveals the layout:
        "match" is MidoNet 5.x, "matchkeys" is older, and a mask under a single key is 2015.
        """
        self.section = None
        if label == b"matchkeys":
            self.layout = LAYOUT_2014
            self.section = None if rest == b"empty" else b"keys"
            return rest in (b"", b"empty")
        if label == b"match":
            self.layout = LAYOUT_5X
            return self._read_match(rest)
        if label == b"mask":
            self.matches_any_ethertype = self.matches_any_ethertype or _wildcards_ethertype(rest)
            if not rest.startswith(b"FlowMask"):
                self.layout = LAYOUT_2015
                self.section = b"keys"
                return rest.endswith(b"}")
            return rest.endswith(b"]")
        if label == b"actions":
            if rest not in (b"", b"empty", b"[]"):
                self.action_count = None  # unknown; 0 would mean that the flow drops its packets
                return False
            self.action_count = 0
            self.section = b"actions" if rest == b"" else None
            return True
        if label == b"stats":
            stats = _STATS.match(rest)
            if stats:
                self.packets, self.size = int(stats.group(1)), int(stats.group(2))
            return stats is not None
        if label.startswith(b"tcp"):  # the summary does not use TCP flags
            return True
        if _TIME.match(rest):  # the only label left is "lastusedtime"
            self.last_used_ms = int(rest)
            self.has_final_line = True
            return True
        return False

    def _read_key(self, text):
        """Parse a flow key such as "InPort{3}", and return whether it was recognised.

        Only the values that flows are summed by are stored: the input port, the tunnel source, and the EtherTypes outside and inside a VLAN
        tag.
        """
        for name, pattern in _KEYS:
            key = pattern.match(text)
            if key:
                if name == "inner_ethertype":
                    inner_ethertype = _INNER_ETHERTYPE.search(text)
                    if inner_ethertype:
                        self.raw_fields[name] = inner_ethertype.group(1)
                elif name != "other":
                    self.raw_fields.setdefault(name, key.group(1))
                return True
        return False

    def _read_action(self, text):
        """Store an action's output port or tunnel destination, if it has one, and return whether the action was recognised."""
        output = _OUTPUT.match(text)
        if output:
            self.outputs.append(int(output.group(1)))
            return True
        tunnel = _SET_TUNNEL.match(text)
        if tunnel and tunnel.group("destination"):
            self.peers.append(tunnel.group("destination").decode("ascii"))
            return True
        return _ACTION.match(text) is not None

    def _read_match(self, rest):
        """Store the input port, tunnel source and EtherType of MidoNet 5.x's "FlowMatch[...]", and return whether it was understood.

        Nothing is stored if a field before the EtherType is unknown or one of these three values is malformed.
        """
        match = _MATCH.match(rest)
        if not match:
            return False
        fields = match.group(1)
        values = {}
        offset = 0
        while offset < len(fields):
            field = _FIELD.match(fields, offset)
            if not field:
                return False
            mac_field_name, _mac, other_field_name, value = field.groups()
            field_name = mac_field_name or other_field_name
            if field_name in _SUMMED_FIELDS:
                name, value_pattern = _SUMMED_FIELDS[field_name]
                if not value_pattern.match(value):
                    return False
                values.setdefault(name, value)
                if name == "ethertype":
                    break  # the fields have a fixed order, and the later ones are not needed
            elif field_name not in _OTHER_FIELDS:
                return False
            offset = field.end()
        self.raw_fields.update(values)
        return True

    def row(self):
        """Convert the values read from the flow to a totals.Row for summing."""
        source = self.raw_fields.get("tunnel_source")
        port = self.raw_fields.get("in_port")
        return Row(
            tunnel_source=None if source is None else source.decode("ascii"),
            in_port=None if port is None else int(port),
            ethertype=self._ethertype(),
            peers=sorted(set(self.peers)),
            outputs=sorted(set(self.outputs)),
            dropped=self.action_count == 0,
            packets=self.packets,
            size=self.size,
            never_used=self.last_used_ms == 0 or (self.last_used_ms is None and self.packets == 0),
        )

    def _ethertype(self):
        """Return the flow's EtherType, preferring the one inside a VLAN tag, or None if it is absent or wildcarded.

        Java prints the value sign-extended (0xffff86dd), so only the low 16 bits count.
        """
        digits = self.raw_fields.get("inner_ethertype") or self.raw_fields.get("ethertype")
        if digits is None or self.matches_any_ethertype:
            return None
        return (int(digits, 16) & 0xFFFF) or None
