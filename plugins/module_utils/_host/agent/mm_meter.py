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
from typing import TypedDict

from ..annotated import Annotated
from ..parsing import numbers
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Meter(TypedDict):
    """kind: device, port_tx, port_rx, tunnel or user. id: of the device or port, or the user's name; tunnels have addresses."""

    key: Annotated[str, "Its name in the agent."]
    kind: Annotated[str, "device, port_tx, port_rx, tunnel or user."]
    id: Annotated[str | None, "The device or port, or the user's name."]
    source: Annotated[str | None, "Tunnel source address; null for other meters."]
    destination: Annotated[str | None, "Tunnel destination address; null for other meters."]


_DEVICE_KEY = re.compile(r"meters:(device|port:tx|port:rx):([0-9a-fA-F-]{36})")
_TUNNEL_KEY = re.compile(r"meters:tunnel:(-?[0-9]{1,10}):(-?[0-9]{1,10})")
_USER_KEY = re.compile(r"meters:user:(\S{1,200})")
_ERROR = re.compile(r"\[mm-meter\] .*|ERROR: .*|.*command not found.*|.*No such file.*|.*Permission denied.*|.*: not found")


def parse(text: str) -> Parsed[list[Meter]]:
    """``mm-meter list``."""
    scan = Scan(text)
    meters: list[Meter] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        meter = _meter(stripped)
        if meter is not None:
            meters.append(meter)
        elif _ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(meters, understood=bool(meters) or scan.truncated)


def _meter(key: str) -> Meter | None:
    if device := _DEVICE_KEY.fullmatch(key):
        kind, device_id = device.groups()
        return Meter(key=key, kind=kind.replace(":", "_"), id=device_id.lower(), source=None, destination=None)
    if user := _USER_KEY.fullmatch(key):
        return Meter(key=key, kind="user", id=user.group(1), source=None, destination=None)
    if tunnel := _TUNNEL_KEY.fullmatch(key):
        source, destination = map(_address, tunnel.groups())
        if source and destination:
            return Meter(key=key, kind="tunnel", id=None, source=source, destination=destination)
    return None


def _address(number: str) -> str | None:
    """Java prints an IPv4 address as a signed number."""
    try:
        return str(ipaddress.IPv4Address(numbers.signed32(number) & 0xFFFFFFFF))
    except ValueError:
        return None
