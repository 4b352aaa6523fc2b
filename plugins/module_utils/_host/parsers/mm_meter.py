# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`mm-meter list` (2015.01 and newer): one key per line.

meters:port:tx:0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000
meters:tunnel:167772161:167772162
meters:user:NAME
"""

from __future__ import annotations

import ipaddress
import re
from typing import List, Optional, TypedDict

from ..annotated import Annotated
from . import _numbers as n
from ._lines import nonblank, outcome, unread
from ._parsed import Parsed, Unread


class Meter(TypedDict):
    """kind: device, port_tx, port_rx, tunnel or user. id: of the device or port, or the user's name; tunnels have addresses."""

    key: Annotated[str, "Its name in the agent."]
    kind: Annotated[str, "device, port_tx, port_rx, tunnel or user."]
    id: Annotated[Optional[str], "The device or port, or the user's name."]
    source: Annotated[Optional[str], "Tunnel source address; null for other meters."]
    destination: Annotated[Optional[str], "Tunnel destination address; null for other meters."]


_KEY = re.compile(r"meters:(?:(device|port:tx|port:rx):([0-9a-fA-F-]{36})|(tunnel):(-?[0-9]{1,10}):(-?[0-9]{1,10})|(user):(\S{1,200}))")
_ERROR = re.compile(r"\[mm-meter\] .*|ERROR: .*|.*command not found.*|.*No such file.*|.*Permission denied.*|.*: not found")


def parse(text: str) -> Parsed[List[Meter]]:
    """``mm-meter list``."""
    meters: List[Meter] = []
    not_read: List[Unread] = []
    error: Optional[str] = None
    cut = False
    for line, stripped in nonblank(text):
        if not line.terminated:
            cut = True
            continue
        meter = _meter(stripped)
        if meter is not None:
            meters.append(meter)
        elif _ERROR.fullmatch(stripped):
            error = error or stripped[:300]
        else:
            not_read.append(unread(line))
    return outcome(text, meters, bool(meters) or cut, not_read, error, cut)


def _meter(key: str) -> Optional[Meter]:
    match = _KEY.fullmatch(key)
    if match is None:
        return None
    if match.group(3):
        ends = [_address(group) for group in match.group(4, 5)]
        return None if None in ends else Meter(key=key, kind="tunnel", id=None, source=ends[0], destination=ends[1])
    return Meter(
        key=key,
        kind=(match.group(1) or match.group(6)).replace(":", "_"),
        id=match.group(7) or match.group(2).lower(),
        source=None,
        destination=None,
    )


def _address(number: str) -> Optional[str]:
    """Java prints an IPv4 address as a signed number."""
    try:
        return str(ipaddress.IPv4Address(n.signed32(number) & 0xFFFFFFFF))
    except ValueError:
        return None
