# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Flow filters.

A flow matches if it shows the wanted values, or if its mask lets packets with these values through (masks.py).

The most selective value that a matching flow must show is searched for as bytes, and each flow that contains it is parsed and checked.
False hits in masks, tunnel endpoints or actions cost time but do not affect the result. Without such a value every flow is parsed.
"""

from __future__ import absolute_import, division, print_function

import re

from . import values
from .layouts import NEW
from .masks import Mask

__metaclass__ = type


def _address(value):
    """Normalise an IPv4 or IPv6 address to the form used in parsed flows."""
    text = str(value).strip()
    try:
        if ":" not in text:
            return values.ipv4(".".join(str(int(part)) for part in text.split(".")))
        return values.any_ipv6(text)
    except ValueError:
        raise ValueError("not an IP address: " + text[:60])


def _mac(value):
    try:
        return values.mac(str(value).strip())
    except ValueError:
        raise ValueError("not a MAC address: " + str(value)[:60])


def _number_between(low, high):
    def number(value):
        try:
            result = int(str(value).strip(), 0)
        except ValueError:
            raise ValueError("not a number: " + str(value)[:60])
        if not low <= result <= high:
            raise ValueError("out of range: " + str(value)[:60])
        return result

    return number


_SRC, _DST, _EITHER = ("src",), ("dst",), ("src", "dst")
# By option: its kind of value, and the sides that this may be on (see View).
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
    "address": _address,
    "mac": _mac,
    "tunnel_key": _number_between(-0x8000000000000000, 0xFFFFFFFFFFFFFFFF),
    "port": _number_between(0, 0xFFFF),
    "in_port": _number_between(-0x80000000, 0xFFFFFFFF),
    "out_port": _number_between(-0x80000000, 0xFFFFFFFF),
}

# The kinds that a mask can leave open, and the method of Mask that tests each.
_MASKED = {"address": Mask.admits_address, "mac": Mask.admits_mac, "port": Mask.admits_port}

# The context in which a value can appear, by kind. mm-dpctl prints it after "=" or "{".
_CONTEXTS = {
    "address": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=[ {][st]ip)|(?<=NetworkSrc)|(?<=NetworkDst))="),
    "mac": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=EthSrc)|(?<=EthDst))="),
    "tunnel_key": (b"=", br"(?:(?<=tun_id)|(?<=TunnelKey))="),
    "port": (b"=", br"(?:(?<=\{src)|(?<=[ {]dst)|(?<=SrcPort)|(?<=DstPort))="),
    "out_port": (b"Output{port=", br"Output\{port="),
    "in_port": (b"InPort{", br"InPort\{"),
    "in_port " + NEW: (b"InputPortNumber=", br"InputPortNumber="),
}


def _as_printed(value):
    """The value in mm-dpctl's text: IPv6 groups have no leading zeros."""
    text = str(value)
    if text.count(":") == 7:
        text = ":".join(group.lstrip("0") or "0" for group in text.split(":"))
    return text.encode("ascii")


class FlowFilter:
    """Matches flows that meet all criteria. Raises ValueError, with a one-line message, for an invalid value.

    wildcards  also match flows that show other values, but whose mask lets the wanted ones through
    """

    def __init__(self, wildcards=False, **wanted):
        self.wanted = []  # for each option, its (kind, side, value) on each side that would do
        for name, kind, sides in CRITERIA:
            value = wanted.pop(name, None)
            if value is not None:
                try:
                    self.wanted.append([(kind, side, _PARSERS[kind](value)) for side in sides])
                except ValueError as problem:
                    raise ValueError("%s: %s" % (name, problem))
        if wanted:
            raise ValueError("no such criterion: " + ", ".join(sorted(wanted)))
        self._maskable = set(_MASKED) if wildcards else set()  # the kinds that a flow need not show
        self._shown = [(kind, value) for option in self.wanted for kind, _side, value in option if kind not in self._maskable]
        self._patterns = {}

    def __bool__(self):
        return bool(self.wanted)

    __nonzero__ = __bool__  # Python 2

    def accepts(self, view):
        """Whether this View's flow meets the criteria."""
        return all(view.shown.intersection(option) or self._is_admitted(view.mask, option) for option in self.wanted)

    def _is_admitted(self, mask, option):
        return any(_MASKED[kind](mask, side, value) for kind, side, value in option if kind in self._maskable)

    def is_shown_by(self, view):
        """Whether the dump shows the wanted values for this flow, as opposed to a mask that merely lets them through."""
        return all(view.shown.intersection(option) for option in self.wanted)

    def _search_terms(self, layout):
        """The bytes to look for, and the pattern that their surroundings must match."""
        if layout not in self._patterns:
            kind, value = self._shown[0]
            before, pattern = _CONTEXTS.get(kind + " " + layout) or _CONTEXTS[kind]
            text = _as_printed(value)
            self._patterns[layout] = (before + text, re.compile(pattern + re.escape(text) + br"(?=[,}\]])", re.IGNORECASE))
        return self._patterns[layout]

    def candidates(self, data, line, start, end, layout):
        """The (start, end) offsets of runs of candidate flows in data[start:end]. Each flow begins with `line`."""
        if not self._shown:
            yield start, end
            return
        text, pattern = self._search_terms(layout)
        offset = data.find(text, start, end)
        while offset >= 0:
            if pattern.match(data, offset):
                first = max(start, data.rfind(line, start, offset) + 1)
                following = data.find(line, offset, end) + 1 or end
                yield first, following
                offset = data.find(text, following, end)
            else:
                offset = data.find(text, offset + 1, end)
