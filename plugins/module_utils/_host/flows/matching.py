# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter the flows of a dump by address, port or tunnel key.

A flow matches if it shows the wanted values, or if its mask lets packets with these values through (masks.py).

The most selective value that a matching flow must show is searched for as bytes, and each flow that contains it is parsed and checked.
False hits in masks, tunnel endpoints or actions cost time but do not affect the result. Without such a value every flow is parsed.
"""

from __future__ import absolute_import, division, print_function

import re

from . import values
from .layouts import LAYOUT_5X
from .masks import Mask

__metaclass__ = type


def _parse_address(value):
    """Normalise a user's IPv4 or IPv6 address to the form used in parsed flows, or raise ValueError if it is invalid."""
    text = str(value).strip()
    try:
        if ":" not in text:
            return values.ipv4(".".join(str(int(part)) for part in text.split(".")))
        return values.any_ipv6(text)
    except ValueError:
        raise ValueError("not an IP address: " + text[:60])


def _parse_mac(value):
    """Normalise a user's MAC address to lower case, or raise ValueError if it is invalid."""
    try:
        return values.mac(str(value).strip())
    except ValueError:
        raise ValueError("not a MAC address: " + str(value)[:60])


def _integer_parser(low, high):
    """Return a function that parses an integer, and raises ValueError unless it is between `low` and `high` inclusive."""
    def parse_integer(value):
        """Parse an integer such as "80" or "0x50", or raise ValueError if it is malformed or out of range."""
        try:
            result = int(str(value).strip(), 0)
        except ValueError:
            raise ValueError("not a number: " + str(value)[:60])
        if not low <= result <= high:
            raise ValueError("out of range: " + str(value)[:60])
        return result

    return parse_integer


_SRC, _DST, _EITHER = ("src",), ("dst",), ("src", "dst")
# (option name, kind of value, sides on which the value may appear); see FlowEndpoints.printed_values.
# The first option given is the one searched for, so the most selective come first.
CRITERIA = (
    ("address", "address", _EITHER),
    ("src", "address", _SRC),
    ("dst", "address", _DST),
    ("mac", "mac", _EITHER),
    ("src_mac", "mac", _SRC),
    ("dst_mac", "mac", _DST),
    ("tunnel_key", "tunnel_key", _EITHER),
    ("src_port", "port", _SRC),
    ("dst_port", "port", _DST),
    ("port", "port", _EITHER),
    ("in_port", "in_port", _SRC),
    ("out_port", "out_port", _DST),
)

_PARSERS = {
    "address": _parse_address,
    "mac": _parse_mac,
    "tunnel_key": _integer_parser(-0x8000000000000000, 0xFFFFFFFFFFFFFFFF),
    "port": _integer_parser(0, 0xFFFF),
    "in_port": _integer_parser(-0x80000000, 0xFFFFFFFF),
    "out_port": _integer_parser(-0x80000000, 0xFFFFFFFF),
}

# The kinds of value that a mask can wildcard, and the method of Mask that tests each.
_MASK_TESTS = {"address": Mask.admits_address, "mac": Mask.admits_mac, "port": Mask.admits_port}

# What mm-dpctl prints before each kind of value: (literal prefix to search for, pattern that also checks the field name).
_VALUE_PREFIXES = {
    "address": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=[ {][st]ip)|(?<=NetworkSrc)|(?<=NetworkDst))="),
    "mac": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=EthSrc)|(?<=EthDst))="),
    "tunnel_key": (b"=", br"(?:(?<=tun_id)|(?<=TunnelKey))="),
    "port": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=SrcPort)|(?<=DstPort))="),
    "out_port": (b"Output{port=", br"Output\{port="),
    "in_port": (b"InPort{", br"InPort\{"),
}
_VALUE_PREFIXES_5X = dict(_VALUE_PREFIXES, in_port=(b"InputPortNumber=", br"InputPortNumber="))


def _as_printed(value):
    """Return a value as the bytes that mm-dpctl prints for it, which omit the leading zeros in the groups of an IPv6 address."""
    text = str(value)
    is_ipv6 = text.count(":") == 7
    if is_ipv6:
        text = ":".join(group.lstrip("0") or "0" for group in text.split(":"))
    return text.encode("ascii")


class FlowFilter:
    """A filter that accepts the flows that meet all of its criteria. It is false if it has none."""

    def __init__(self, wildcards=False, **options):
        """Validate and normalise the criteria.

        Args:
            wildcards: Also accept flows that show other values, but whose mask lets the wanted values through.
            **options: The wanted values by their names in CRITERIA, such as dst_port=22. None is ignored.

        Raises:
            ValueError: A name is unknown or a value is invalid. The message is one line.
        """
        self.criteria = []  # for each criterion, a list of (kind, side, value) alternatives, of which one must match
        for name, kind, sides in CRITERIA:
            value = options.pop(name, None)
            if value is not None:
                try:
                    self.criteria.append([(kind, side, _PARSERS[kind](value)) for side in sides])
                except ValueError as error:
                    raise ValueError("%s: %s" % (name, error))
        if options:
            raise ValueError("no such criterion: " + ", ".join(sorted(options)))
        self._wildcard_kinds = set(_MASK_TESTS) if wildcards else set()  # the kinds that a flow need not show
        self._literal_values = []  # the (kind, value) pairs that must appear in a matching flow's text, the most selective first
        for alternatives in self.criteria:
            self._literal_values += [(kind, value) for kind, _side, value in alternatives if kind not in self._wildcard_kinds]
        self._search_terms_by_layout = {}

    def __bool__(self):
        return bool(self.criteria)

    __nonzero__ = __bool__  # Python 2

    def accepts(self, endpoints):
        """Return whether a flow, given as FlowEndpoints, has every address, port and tunnel key that the filter asks for.

        Each criterion lists alternatives, such as one address as source or as destination. One of them must be printed in the flow or, if
        wildcards are enabled, be covered by the flow's mask.
        """
        return all(
            endpoints.printed_values.intersection(alternatives) or self._matches_by_wildcard(endpoints.mask, alternatives)
            for alternatives in self.criteria
        )

    def _matches_by_wildcard(self, mask, alternatives):
        """Return whether a flow's mask lets any of a criterion's (kind, side, value) alternatives through; False if wildcards are off."""
        return any(_MASK_TESTS[kind](mask, side, value) for kind, side, value in alternatives if kind in self._wildcard_kinds)

    def matches_literally(self, endpoints):
        """Return whether a flow, given as FlowEndpoints, shows all the wanted values itself rather than matching by a wildcard."""
        return all(endpoints.printed_values.intersection(alternatives) for alternatives in self.criteria)

    def _search_terms(self, layout):
        """Return (bytes, pattern) for finding the filter's most selective value in a dump with this layout.

        The bytes allow a fast literal search. The pattern then confirms that a hit is the whole value of a suitable field.
        """
        if layout not in self._search_terms_by_layout:
            kind, value = self._literal_values[0]
            prefixes = _VALUE_PREFIXES_5X if layout == LAYOUT_5X else _VALUE_PREFIXES
            prefix, pattern = prefixes[kind]
            text = _as_printed(value)
            self._search_terms_by_layout[layout] = (prefix + text, re.compile(pattern + re.escape(text) + br"(?=[,}\]])", re.IGNORECASE))
        return self._search_terms_by_layout[layout]

    def candidates(self, data, flow_line, start, end, layout):
        """Yield the (start, end) offsets of the flows in data[start:end] that may match and are worth parsing.

        These are the flows whose text contains the filter's most selective value. If there is no value to search for, the whole range is
        yielded. `flow_line` is the line that starts each flow in this layout, with the newline before it.
        """
        if not self._literal_values:
            yield start, end
            return
        text, pattern = self._search_terms(layout)
        offset = data.find(text, start, end)
        while offset >= 0:
            if pattern.match(data, offset):
                flow_start = max(start, data.rfind(flow_line, start, offset) + 1)
                next_flow = data.find(flow_line, offset, end)
                flow_end = end if next_flow < 0 else next_flow + 1
                yield flow_start, flow_end
                offset = data.find(text, flow_end, end)
            else:
                offset = data.find(text, offset + 1, end)
