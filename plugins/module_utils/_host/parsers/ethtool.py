# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ethtool IF`, `ethtool -i IF`, `ethtool -S IF` and `ethtool -k IF`, alone or one after another for the same interface.

Settings for eth1:
        Speed: 10000Mb/s
        Link detected: yes
driver: ixgbe
NIC statistics:
     rx_crc_errors: 0
Features for eth1:
large-receive-offload: off [fixed]

Releases before 3.3 call the last heading "Offload parameters for eth1:". What follows another "Settings for" is another interface.
"""

from __future__ import annotations

import re
from typing import Dict, List, Optional, Tuple, TypedDict

from ._lines import Line, nonblank, outcome, unread
from ._memo import memoised
from ._numbers import maybe_integer
from ._parsed import Parsed, blank


class Feature(TypedDict):
    """One feature of -k."""

    on: bool
    fixed: bool  # the driver does not let it be changed
    requested: Optional[bool]  # the requested state, if it differs


class Device(TypedDict):
    """One interface. Missing and unknown values are None."""

    name: Optional[str]  # None with only -i or -S, which don't print it
    speed_mbps: Optional[int]  # megabits per second; a constant of the driver on virtual interfaces
    duplex: Optional[str]  # Full, Half
    auto_negotiation: Optional[bool]
    port: Optional[str]  # Twisted Pair, FIBRE, …
    link_detected: Optional[bool]
    driver: Optional[str]
    driver_version: Optional[str]
    firmware: Optional[str]
    bus: Optional[str]  # PCI address
    statistics: Dict[str, int]  # the driver's own counters, by the driver's own names
    features: Dict[str, Feature]


_HEADING = re.compile(r"(Settings|Features|Offload parameters) for ([^\s:][^:]{0,63}):")
_STATISTICS = ("NIC statistics:", "Per-queue statistics:")
_SETTING = re.compile(r"([A-Za-z][A-Za-z0-9 ()/_-]{0,60}): *(.*)")
# Link modes, FEC modes and message levels continue on indented lines.
_CONTINUED = re.compile(
    r"\s+(?:[0-9]{1,7}[Bb]ase\S{0,40}|drv|probe|link|timer|ifdown|ifup|rx_err|tx_err|tx_queued|intr|tx_done|rx_status|pktdata|hw|wol|unknown_\S{1,20}"
    r"|0x[0-9a-f]{1,16}|None|RS|BASER|LLRS|Off|Auto|Symmetric|Receive-only|Transmit-only|Not reported)(?:\s.*)?"
)
_COUNTER = re.compile(r"(\S(?:.{0,120}\S)?): +(-?[0-9]{1,20})")
_FEATURE = re.compile(r"([a-zA-Z0-9_-][a-zA-Z0-9_ -]{0,60}): (on|off)( \[.*\])?")
_REQUESTED = re.compile(r"\[requested (on|off)\]")
_SPEED = re.compile(r"([0-9]{1,7})Mb/s.*")
_DRIVER = {"driver": "driver", "version": "driver_version", "firmware-version": "firmware", "bus-info": "bus"}
_OTHER_DRIVER_LINES = ("expansion-rom-version", "supports-")
# ethtool prints this on stderr and continues.
_NOTES = re.compile(
    r"(?i)(?:netlink error: .*|no (?:stats|data) available|cannot get .*|cannot restore .*|actual changes:.*|standard stats for .*"
    r"|ethtool: bad command line argument.*|offset [0-9]+.*)"
)

_heading, _note = memoised(_HEADING.fullmatch), memoised(_NOTES.fullmatch)


def parse(text: str) -> Parsed[List[Device]]:
    """The interfaces in the order of the text."""
    found: List[Device] = []
    not_read = []
    part = ""  # settings, statistics, features
    complaint: Optional[str] = None
    anything = False
    for line, stripped in nonblank(text):
        heading = _heading(stripped)
        if heading:
            part = "settings" if heading.group(1) == "Settings" else "features"
            _device(found, heading.group(2), part == "settings")
            anything = True
        elif stripped in _STATISTICS:
            part, anything = "statistics", True
            _device(found, None, False)
        elif _note(stripped):
            complaint = complaint or stripped[:200]
        elif stripped.startswith("driver: ") and line.terminated and not line.text[0].isspace():
            part, anything = "driver", True
            _device(found, None, False)["driver"] = stripped[8:].strip() or None
        elif not (line.terminated and part and _read(found[-1], part, line, stripped)):
            not_read.append(unread(line))
    parsed = outcome(text, found, anything, not_read)
    if not anything and complaint and not not_read:
        return Parsed("tool_error", found, [], complaint)
    return parsed


def _device(found: List[Device], name: Optional[str], anew: bool) -> Device:
    """The interface named in a heading."""
    if not found or anew or (name is not None and found[-1]["name"] not in (None, name)):
        found.append(_nothing(name))
    if name is not None:
        found[-1]["name"] = name
    return found[-1]


def _nothing(name: Optional[str]) -> Device:
    return {**blank(Device), "name": name, "statistics": {}, "features": {}}


def _read(device: Device, part: str, line: Line, stripped: str) -> bool:
    """Parse a line in a section. Returns False if it is not recognised."""
    if part == "statistics":
        counter = _COUNTER.fullmatch(stripped)
        if counter:
            device["statistics"][counter.group(1)] = int(counter.group(2))
        return counter is not None
    if part == "features":
        feature = _feature(stripped)
        if feature:
            device["features"][feature[0]] = feature[1]
        return feature is not None
    if part == "driver":
        name, colon, value = stripped.partition(":")
        if name in _DRIVER:
            device[_DRIVER[name]] = value.strip() or None  # type: ignore[literal-required]
        return bool(colon) and (name in _DRIVER or name.startswith(_OTHER_DRIVER_LINES))
    setting = _SETTING.fullmatch(stripped)
    if setting is None:
        return _CONTINUED.fullmatch(line.text) is not None
    _setting(device, setting.group(1), setting.group(2).strip())
    return True


@memoised
def _feature(stripped: str) -> Optional[Tuple[str, Feature]]:
    match = _FEATURE.fullmatch(stripped)
    if match is None:
        return None
    name, state, remark = match.groups("")
    requested = _REQUESTED.search(remark)
    return name, Feature(on=state == "on", fixed="[fixed]" in remark, requested=requested.group(1) == "on" if requested else None)


def _setting(device: Device, name: str, value: str) -> None:
    if name == "Speed":
        speed = _SPEED.fullmatch(value)
        # Old drivers report 65535 for "unknown".
        device["speed_mbps"] = maybe_integer(speed.group(1)) if speed and speed.group(1) != "65535" else None
    elif name == "Duplex":
        device["duplex"] = value if value in ("Full", "Half") else None
    elif name == "Auto-negotiation":
        device["auto_negotiation"] = {"on": True, "off": False}.get(value)
    elif name == "Port":
        device["port"] = value or None
    elif name == "Link detected":
        device["link_detected"] = {"yes": True, "no": False}.get(value.split(" ", maxsplit=1)[0])
