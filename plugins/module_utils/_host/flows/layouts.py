# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Flow dump layouts, with a pattern for each mm-dpctl layout that matches a common flow in one step.

A pattern matches either a whole flow or a single line. Unmatched flows go to line_reader.py line by line, so a pattern must never accept
a line that line_reader.py would reject. Every part ends at a newline and adjacent parts start differently, so a failed match takes
linear time.
"""

from __future__ import absolute_import, division, print_function

import re

__metaclass__ = type

LAYOUT_2014 = "2014.11"  # keys without masks
LAYOUT_2015 = "2015.01-2015.06"  # a mask under each key
LAYOUT_5X = "5.x"
OVS = "ovs"  # the format of Open vSwitch, which is only recognised so that it can be refused

# The line that starts each flow. A dump can safely be split before it.
FLOW_LINES = {LAYOUT_2014: b"\n  Flow:\n", LAYOUT_2015: b"\n  Flow:\n", LAYOUT_5X: b"\n  Flow\n"}
# That line and the start of the next. Flows are counted by this text, because a longer string is faster to search for.
FLOW_HEADS = {
    LAYOUT_2014: b"\n  Flow:\n    match keys:",
    LAYOUT_2015: b"\n  Flow:\n    match keys:",
    LAYOUT_5X: b"\n  Flow\n    Match: FlowMatch[",
}
# Only the 2015 releases print a mask under each key.
MASK_LINE = b"\n        mask: "
# 2014.11 prints the last-used time for some flows only.
USED_LINE = re.compile(br"\n    lastUsedTime: -?[0-9]{1,20}\n")
OVS_LINE = re.compile(br"packets:[0-9]{1,20}, bytes:[0-9]{1,20}, used:[^,\n]{1,40},[^\n]* actions:")

# Negative numbers don't occur here in real dumps, and are left to line_reader.py.
_NUMBER = br"[0-9]{1,20}"
_ADDRESS = br"[0-9.]{7,15}"
_PORT = br"([0-9]{1,10})"
# Floating-point sums of tens of thousands of such numbers are exact; see summary.py.
_COUNTER = br"([0-9]{1,11})"
_STATS = br"FlowStats\{packets=(?:0, bytes=0|" + _COUNTER + br", bytes=" + _COUNTER + br")\}\n"
_ZERO_STATS = br"FlowStats\{packets=0, bytes=0\}\n"
# Only the first digit of the last-used time is captured, which is enough to show that it is not 0.
_LAST_USED = br"(?:0|([1-9])[0-9]{0,19})\n"
_ANY_ETHERTYPE = br"EtherType\{0x0\}"
_ANY_LINE = br"|([^\n]*\n)"


def _actions_pattern(label, empty):
    """Return the regular expression for a common flow's actions: none, or optional header rewrites and then a single output.

    It captures the tunnel destination and the output port. `label` and `empty` are the patterns for this layout's heading ("actions") and
    for its way of printing an empty list.
    """
    return (
        br"    " + label + br": (?:\n      "
        br"(?:(?:(?:SetKey\{(?!Tunnel)|PushVLAN\{|PopVLAN\{)[^\n]*\}\n      )*?"
        br"(?:SetKey\{Tunnel\{tun_id=" + _NUMBER + br", ipv4_src=" + _ADDRESS + br", ipv4_dst=(" + _ADDRESS + br"), [^\n]*\}\}\n      |))"
        br"Output\{port=" + _PORT + br"\}\n|" + empty + br"\n)"
    )  # fmt: skip


def _keys_pattern(mask_pattern):
    """Return the regular expression for a common flow's "match keys" block, as printed up to MidoNet 2015.06.

    It captures the tunnel source, the input port, the EtherType (unless IPv4) and the EtherType inside a VLAN tag. `mask_pattern` matches
    the mask line under each key, and is empty for a layout without masks.
    """

    def key_line(content):
        """Return the pattern for an indented flow key and its mask line, given the key's pattern up to its closing brace."""
        return br"      " + content + br"\}\n" + mask_pattern

    transport = (
        br"(?:" + key_line(br"(?:TCP|UDP|ICMP|ICMPv6)\{[^\n]*")
        + br"(?:" + key_line(br"(?:TCPFlags|ND)\{[^\n]*") + br"|)|)"
    )  # fmt: skip
    return (
        br"    match keys:\n"
        + br"(?:" + key_line(br"Priority\{[^\n]*") + br"|)"
        + br"(?:" + key_line(br"Tunnel\{tun_id=" + _NUMBER + br", ipv4_src=(" + _ADDRESS + br"), [^\n]*") + br"|)"
        + key_line(br"InPort\{" + _PORT)
        + key_line(br"Ethernet\{[^\n]*")
        # Flows that match any EtherType are rare up to 2015.06, and are left to line_reader.py.
        + br"(?![^\n]*\n        mask: " + _ANY_ETHERTYPE + br")"
        + key_line(br"EtherType\{0x(?:800|([0-9a-f]{1,8}))")
        + br"(?:" + key_line(br"(?:KeyIPv4|IPv6|KeyARP)\{[^\n]*") + transport
        + br"|" + key_line(br"VLAN\{-?[0-9]{1,6}") + key_line(br"Encap\{keys=\[EtherType\{0x([0-9a-f]{1,8})\}, [^\n]*\]")
        + br"|)"
    )  # fmt: skip


_UNMASKED_END = (
    br"(?:    stats: " + _STATS + br"(?:    tcpFlags: [^\n]*\n|)    lastUsedTime: " + _LAST_USED
    + br"|(?:    stats: " + _ZERO_STATS + br"|)(?:    tcpFlags: [^\n]*\n|)(?=  Flow:\n|\Z))(?=  Flow:\n|\Z)"
)  # fmt: skip
_MASKED_END = br"    stats: " + _STATS + br"    tcpFlags: [^\n]*\n    lastUsedTime: " + _LAST_USED + br"(?=  Flow:\n|\Z)"

# Each pattern captures these groups:
#    1, 2  the tunnel source and the input port; LAYOUT_5X has them in the opposite order
#    3     the EtherType; empty for IPv4
#    4     the EtherType inside a VLAN tag; in LAYOUT_5X, "0" if the flow matches any EtherType
#    5, 6  the tunnel destination and the output port; the port is empty if there are no actions
#    7, 8  packets and bytes; empty if there were none
#    9     the first digit of the last-used time; empty if the flow was never used
#    10    a single line, if no whole flow matched
# The most common values are not captured, because creating a string costs as much as matching it.
FLOW_PATTERNS = {
    LAYOUT_2014: re.compile(br"  Flow:\n" + _keys_pattern(b"") + _actions_pattern(br"actions", br"empty") + _UNMASKED_END + _ANY_LINE),
    LAYOUT_2015: re.compile(
        br"  Flow:\n" + _keys_pattern(br"        mask: [^\n]*\}\n")
        + _actions_pattern(br"actions", br"empty") + _MASKED_END + _ANY_LINE
    ),
    LAYOUT_5X: re.compile(
        br"  Flow\n    Match: FlowMatch\[InputPortNumber=" + _PORT
        + br"(?:, TunnelKey=" + _NUMBER + br", TunnelSrc=(" + _ADDRESS + br"), TunnelDst=" + _ADDRESS
        + br"(?:, TunnelTOS=-?[0-9]{1,3}, TunnelTTL=-?[0-9]{1,3}|)|)"
        + br", EthSrc=.{17}, EthDst=.{17}, EtherType=(?:0800|([0-9A-F]{4}))(?:, [^\n]*|)\]\n"
        + br"    Mask:  FlowMask\[(?:[^\n]*EtherType\{0x(0)\}|)[^\n]*\]\n"
        + _actions_pattern(br"Actions", br"\[\]")
        + br"    Stats: " + _STATS + br"    TCP flags: [^\n]*\n    Last used time: " + _LAST_USED + br"(?=  Flow\n|\Z)" + _ANY_LINE
    ),
}  # fmt: skip
BYTES_GROUP = 8


def layout_of(region):
    """Detect a flow dump's layout from some of its bytes.

    Returns:
        LAYOUT_2014 (MidoNet 2014.11), LAYOUT_2015 (2015), LAYOUT_5X (5.x) or OVS (Open vSwitch); None if the bytes contain no flow.
    """
    if b"  Flow:\n" in region:
        return LAYOUT_2015 if MASK_LINE in region else LAYOUT_2014
    if b"  Flow\n" in region:
        return LAYOUT_5X
    return OVS if OVS_LINE.search(region) else None
