# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the speed, driver and offloads of the physical interfaces from ethtool."""

from __future__ import annotations

import re
from typing import Callable, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.parsed import TOOL_ERROR, Parsed, blank


class LinkSettings(TypedDict):
    """The settings that ethtool reports for one physical interface."""

    name: Annotated[str | None, "The interface."]
    speed_mbps: Annotated[int | None, "Its speed, in megabits per second; null without a link."]
    duplex: Annotated[str | None, "Full or Half."]
    auto_negotiation: Annotated[bool | None, "Speed and duplex were negotiated."]
    link_detected: Annotated[bool | None, "A link is detected."]
    driver: Annotated[str | None, "Its driver."]
    driver_version: Annotated[str | None, "The driver's version."]
    firmware: Annotated[str | None, "The firmware's version."]
    bus: Annotated[str | None, "Its PCI address."]
    large_receive_offload: Annotated[bool | None, "Large receive offload is on, which breaks forwarded traffic."]
    large_receive_offload_fixed: Annotated[bool | None, "The driver prevents LRO from being changed."]
    offloads: Annotated[list[str], "Checksum, segmentation and tunnel offloads that are on."]


_COMMAND = "underlay.link_settings"


_OFFLOADS = (
    "rx-checksumming",
    "tx-checksumming",
    "tcp-segmentation-offload",
    "generic-segmentation-offload",
    "generic-receive-offload",
    "tx-gre-segmentation",
    "tx-udp_tnl-segmentation",
    "tx-udp_tnl-csum-segmentation",
)
_HEADING = re.compile(r"(Settings|Features|Offload parameters) for ([^\s:][^:]{0,63}):")
_STATISTICS_HEADINGS = ("NIC statistics:", "Per-queue statistics:")
_SETTING = re.compile(r"([A-Za-z][A-Za-z0-9 ()/_-]{0,60}): *(.*)")
# Link modes, FEC modes and message levels continue on indented lines.
_SETTING_CONTINUATION = re.compile(
    r"\s+(?:[0-9]{1,7}[Bb]ase\S{0,40}|drv|probe|link|timer|ifdown|ifup|rx_err|tx_err|tx_queued|intr|tx_done|rx_status|pktdata|hw|wol|unknown_\S{1,20}"
    r"|0x[0-9a-f]{1,16}|None|RS|BASER|LLRS|Off|Auto|Symmetric|Receive-only|Transmit-only|Not reported)(?:\s.*)?"
)
_COUNTER = re.compile(r"(\S(?:.{0,120}\S)?): +(-?[0-9]{1,20})")
_FEATURE = re.compile(r"([a-zA-Z0-9_-][a-zA-Z0-9_ -]{0,60}): (on|off)( \[.*\])?")
_SPEED = re.compile(r"([0-9]{1,7})Mb/s.*")
_DRIVER_FIELDS = {"driver": "driver", "version": "driver_version", "firmware-version": "firmware", "bus-info": "bus"}
_OTHER_DRIVER_LINES = ("expansion-rom-version", "supports-")
# ethtool prints these warnings on stderr and continues.
_WARNINGS = re.compile(
    r"(?i)(?:netlink error: .*|no (?:stats|data) available|cannot get .*|cannot restore .*|actual changes:.*|standard stats for .*"
    r"|ethtool: bad command line argument.*|offset [0-9]+.*)"
)

_match_heading = memoised(_HEADING.fullmatch)
_match_feature = memoised(_FEATURE.fullmatch)
_match_warning = memoised(_WARNINGS.fullmatch)


@memoised
def parse_ethtool(text: str) -> Parsed[list[LinkSettings]]:
    """Parse `ethtool IF`, `ethtool -i IF`, `ethtool -S IF` and `ethtool -k IF`, alone or concatenated.

    Example input:
        Settings for eth1:
                Speed: 10000Mb/s
                Link detected: yes
        driver: ixgbe
        NIC statistics:
             rx_crc_errors: 0
        Features for eth1:
        large-receive-offload: off [fixed]

    Releases before 3.3 print "Offload parameters for eth1:" as the last heading. Each "Settings for" starts a new interface.

    Returns:
        The interfaces in the order printed. The name is None for -i or -S alone, which do not print it. Output that has only warnings
        such as "Cannot get …" counts as a tool error.
    """
    scan = Scan(text)
    reader = _Reader()
    for line, stripped in nonblank(text):
        if not reader.read(line, stripped):
            scan.reject(line)
    if reader.warnings and not reader.devices and not scan.unparsed:
        return Parsed(TOOL_ERROR, data=[], unparsed=[], error=reader.warnings[0][:200])
    return scan.result(reader.devices, understood=bool(reader.devices))


class _Reader:
    """A line-by-line parser that collects the interfaces in `devices`, and ethtool's non-fatal errors in `warnings`."""

    def __init__(self) -> None:
        self.devices: list[LinkSettings] = []
        self.warnings: list[str] = []
        self._section_parser: Callable[[LinkSettings, str], bool] | None = None

    def read(self, line: Line, stripped: str) -> bool:
        """Parse one non-blank line, and return whether it was recognised.

        A heading selects the function that parses the lines below it. A value without a final newline may be truncated, and is rejected.
        """
        if heading := _match_heading(stripped):
            self._start_named_section(*heading.groups())
        elif stripped in _STATISTICS_HEADINGS:
            self._start_section(_skip_counter)
        elif _match_warning(stripped):
            self.warnings.append(stripped)
        elif not line.terminated:
            return False
        else:
            # The driver's section has no heading.
            if line.text.rstrip().startswith("driver: "):
                self._start_section(_read_driver_field)
            return self._section_parser is not None and self._section_parser(self.devices[-1], line.text)
        return True

    def _start_named_section(self, title: str, name: str) -> None:
        """Start the section under a heading "TITLE for NAME:", such as "Features for eth1:".

        "Settings" always starts a new interface. Other sections continue the current interface, unless it has a different name.
        """
        is_same_device = self.devices and title != "Settings" and self.devices[-1]["name"] in (None, name)
        if not is_same_device:
            self.devices.append(_new_device())
        self.devices[-1]["name"] = name
        self._section_parser = _read_setting if title == "Settings" else _read_feature

    def _start_section(self, read_line: Callable[[LinkSettings, str], bool]) -> None:
        """Start a section that names no interface (-i or -S), whose lines `read_line` will parse into the current interface."""
        if not self.devices:
            self.devices.append(_new_device())
        self._section_parser = read_line


def _new_device() -> LinkSettings:
    return {**blank(LinkSettings), "offloads": []}


def _skip_counter(_device: LinkSettings, line: str) -> bool:
    """Return whether a line is a counter of `ethtool -S`. The value is not stored."""
    return _COUNTER.fullmatch(line.strip()) is not None


def _read_driver_field(device: LinkSettings, line: str) -> bool:
    """Store a line of `ethtool -i`, such as "driver: ixgbe", in `device`, and return whether it was recognised."""
    name, colon, value = line.strip().partition(":")
    if name in _DRIVER_FIELDS:
        device[_DRIVER_FIELDS[name]] = value.strip() or None  # type: ignore[literal-required]
    return bool(colon) and (name in _DRIVER_FIELDS or name.startswith(_OTHER_DRIVER_LINES))


def _read_feature(device: LinkSettings, line: str) -> bool:
    """Store an offload of interest in `device`, and return whether the line is a feature such as "rx-checksumming: on [fixed]"."""
    feature = _match_feature(line.strip())
    if feature is None:
        return False
    name, state, remark = feature.groups("")
    if name == "large-receive-offload":
        device["large_receive_offload"] = state == "on"
        device["large_receive_offload_fixed"] = "[fixed]" in remark
    elif name in _OFFLOADS and state == "on":
        device["offloads"] = sorted({*device["offloads"], name}, key=_OFFLOADS.index)
    return True


def _read_setting(device: LinkSettings, line: str) -> bool:
    """Store a line of plain `ethtool`, such as "Duplex: Full", in `device`, and return whether it was recognised."""
    setting = _SETTING.fullmatch(line.strip())
    if setting is None:
        return _SETTING_CONTINUATION.fullmatch(line) is not None
    name = setting.group(1)
    value = setting.group(2).strip()
    if name == "Speed":
        device["speed_mbps"] = _speed_mbps(value)
    elif name == "Duplex":
        device["duplex"] = value if value in ("Full", "Half") else None
    elif name == "Auto-negotiation":
        device["auto_negotiation"] = {"on": True, "off": False}.get(value)
    elif name == "Link detected":
        device["link_detected"] = {"yes": True, "no": False}.get(value.partition(" ")[0])
    return True


def _speed_mbps(text: str) -> int | None:
    """Parse a speed such as "10000Mb/s", or return None if the speed is unknown."""
    speed = _SPEED.fullmatch(text)
    # Old drivers report 65535 for "unknown".
    if speed is None or speed.group(1) == "65535":
        return None
    return int(speed.group(1))


@subsystem("link_settings", [_COMMAND])
def build(evidence: Evidence) -> list[LinkSettings]:
    """List the settings of each physical interface. Containers and some clouds have none.

    ethtool fails if a driver does not support a query, so several non-zero exit codes are accepted.

    Raises:
        Missing: ethtool gave no usable output.
    """
    devices = evidence.read(_COMMAND, parse_ethtool, accept=(0, 1, 75, 80, 81, 82))
    return [device for device in devices if device["name"] is not None]
