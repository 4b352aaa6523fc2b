# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about Linux bridges and Open vSwitch, which may take interfaces away from MidoNet's datapath."""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, sections_by_name
from ..parsing.lines import Line, Scan, nonblank
from ..parsing.parsed import Parsed
from ..parsing.strings import unquote


class LinuxBridge(TypedDict):
    """A Linux bridge and its interfaces."""

    name: Annotated[str, "Its name."]
    ports: Annotated[list[str], "Names of its interfaces."]


class InterfaceError(TypedDict):
    """An error that Open vSwitch reports for an interface."""

    interface: Annotated[str, "The interface."]
    error: Annotated[str, "The error from Open vSwitch."]


class OpenVswitchBridge(TypedDict):
    """An Open vSwitch bridge and its ports."""

    name: Annotated[str, "Its name."]
    ports: Annotated[list[str], "Names of its ports."]
    errors: Annotated[list[InterfaceError], "Interfaces that could not be opened."]


class OpenVswitch(TypedDict):
    """Output of ovs-vsctl; null if it is missing or was not run."""

    version: Annotated[str | None, "Its release."]
    bridges: Annotated[list[OpenVswitchBridge] | None, "Bridges managed by ovs-vswitchd."]


class OtherSwitches(TypedDict):
    """The software switches on a host besides MidoNet's datapath."""

    linux_bridges: Annotated[list[LinuxBridge] | None, "Linux bridges; null if not requested, or if brctl or the bridge module is missing."]
    open_vswitch: OpenVswitch | None


OPEN_VSWITCH = "overlay.open_vswitch"


def read_other_switches(evidence: Evidence) -> OtherSwitches:
    """Return the host's Linux bridges (from brctl) and its Open vSwitch bridges (from ovs-vsctl).

    Each is None if its tool was not run or is not installed, which is not reported as missing data.
    """
    switches = OtherSwitches(linux_bridges=None, open_vswitch=None)
    if not evidence.was_collected(OPEN_VSWITCH):
        return switches
    listings = sections_by_name(evidence.text_optional(OPEN_VSWITCH, accept=None) or "")
    switches["linux_bridges"] = evidence.parse_nonblank_section(OPEN_VSWITCH, listings.get("linux_bridges"), parse_brctl)
    if "bridges" in listings:
        open_vswitch = evidence.parse_nonblank_section(OPEN_VSWITCH, listings["bridges"], parse_ovs_vsctl)
        switches["open_vswitch"] = open_vswitch or OpenVswitch(version=None, bridges=None)
    return switches


# --- brctl


_HEADING = re.compile(r"bridge name\s+bridge id\s+STP enabled\s+interfaces")
_BRIDGE = re.compile(r"(\S{1,64})\s+[0-9a-f]{4}\.[0-9a-f]{12}\s+(?:yes|no)(?:\s+(\S{1,64}))?")


def parse_brctl(text: str) -> Parsed[list[LinuxBridge]]:
    """Parse ``brctl show`` into the Linux bridges and their interfaces.

    bridge name     bridge id               STP enabled     interfaces
    br0             8000.08002731ddfd       no              eth1
                                                            tap14f2c21a-0b
    docker0         8000.0242d4cf2112       no

    The bridges keep their order. An unterminated last line is rejected.
    """
    scan = Scan(text)
    bridges: list[LinuxBridge] = []
    has_heading = False
    for line, stripped in scan.complete_lines():
        row = _BRIDGE.fullmatch(stripped)
        if _HEADING.fullmatch(stripped):
            has_heading = True
        elif row and has_heading:
            name, first_port = row.groups()
            ports = [first_port] if first_port else []
            bridges.append(LinuxBridge(name=name, ports=ports))
        elif bridges and _is_extra_port_line(line):
            bridges[-1]["ports"].append(stripped)
        else:
            scan.reject(line)
    return scan.table_result(bridges, has_heading)


def _is_extra_port_line(line: Line) -> bool:
    """Return whether a non-blank line is one indented word, which is how brctl lists a bridge's second and later interfaces."""
    word = line.text.strip()
    return line.text[0].isspace() and " " not in word and "\t" not in word


# --- ovs-vsctl


_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_BLOCK_HEADING = re.compile(r"( *)(Manager|Bridge|Controller|Port|Interface) (\"(?:[^\"\\]|\\.)*\"|\S+)")
_SETTING = re.compile(r"( *)([a-z_]{1,40}): (\S.*)")
_INDENT = 4
_INDENTATION = {"Manager": 4, "Bridge": 4, "Controller": 8, "Port": 8, "Interface": 12}
_PARENT_KIND = {"Controller": "Bridge", "Port": "Bridge", "Interface": "Port"}


class _Block(NamedTuple):
    """The heading of an indented block in ``ovs-vsctl show``, such as "Port vxlan0"."""

    kind: str
    name: str


def parse_ovs_vsctl(text: str) -> Parsed[OpenVswitch]:
    """Parse ``ovs-vsctl show`` into the version of Open vSwitch and its bridges, with their ports and interface errors.

    8606af85-dde2-49f0-8d41-11f1ee4c1956
        Manager "ptcp:6640:127.0.0.1"
        Bridge br-int
            Controller "tcp:127.0.0.1:6633"
                is_connected: true
            fail_mode: secure
            Port vxlan0
                tag: 3
                Interface vxlan0
                    type: vxlan
                    options: {key="100", remote_ip="10.21.0.16"}
                    error: "could not open network device eth9 (No such device)"
        ovs_version: "3.1.0"

    The result is partial if the text ends inside a bridge. An unterminated last line is dropped.
    """
    scan = Scan(text)
    reader = _BlockReader()
    understood = False
    for line, _stripped in nonblank(text):
        if not line.terminated and not _is_final_line(line.text):
            scan.truncated = True
        elif reader.read(line.text):
            understood = True
        else:
            scan.reject(line)
    return scan.result(OpenVswitch(version=reader.version, bridges=reader.bridges), understood)


def _is_final_line(line: str) -> bool:
    """Return whether this is the version line that ends ``ovs-vsctl show``, complete with its closing quote."""
    return line.startswith("    ovs_version: ") and line.endswith('"')


class _BlockReader:
    """A line-by-line parser for the indented blocks of ``ovs-vsctl show``, which collects `version` and `bridges`."""

    def __init__(self) -> None:
        self.version: str | None = None
        self.bridges: list[OpenVswitchBridge] = []
        self._open_blocks: dict[int, _Block] = {}  # by the indentation of their headings

    def read(self, line: str) -> bool:
        """Parse one line of ``ovs-vsctl show`` (a block heading, a setting or the leading UUID), and return whether it was recognised."""
        if heading := _BLOCK_HEADING.fullmatch(line):
            spaces, kind, name = heading.groups()
            return len(spaces) == _INDENTATION[kind] and self._start_block(kind, _unquote(name))
        if setting := _SETTING.fullmatch(line):
            spaces, name, value = setting.groups()
            return self._read_setting(len(spaces), name, value)
        return _UUID.fullmatch(line) is not None

    def _start_block(self, kind: str, name: str) -> bool:
        """Open a block such as "Port vxlan0", after closing all blocks at the same or a deeper level, and store a new bridge or port.

        Returns:
            False if the block is not inside the right parent, such as a Port outside a Bridge.
        """
        indentation = _INDENTATION[kind]
        self._open_blocks = {
            block_indentation: block for block_indentation, block in self._open_blocks.items() if block_indentation < indentation
        }
        parent = self._open_blocks.get(indentation - _INDENT)
        parent_kind = parent.kind if parent else None
        if parent_kind != _PARENT_KIND.get(kind):  # both are None for a top-level block
            return False
        self._open_blocks[indentation] = _Block(kind, name)
        if kind == "Bridge":
            self.bridges.append(OpenVswitchBridge(name=name, ports=[], errors=[]))
        elif kind == "Port":
            self.bridges[-1]["ports"].append(name)
        return True

    def _read_setting(self, indentation: int, name: str, value: str) -> bool:
        """Process a "name: value" line, keeping only the Open vSwitch version and the errors of interfaces.

        Returns:
            Whether the setting is expected here: it is a known top-level setting, or is directly inside an open block.
        """
        is_top_level = indentation == _INDENT
        if is_top_level:
            if name == "ovs_version":
                self.version = _unquote(value)
            return name in ("ovs_version", "system_type", "system_version")
        block = self._open_blocks.get(indentation - _INDENT)
        if block and (block.kind, name) == ("Interface", "error") and _unquote(value):
            self.bridges[-1]["errors"].append(InterfaceError(interface=block.name, error=_unquote(value)))
        return block is not None


def _unquote(value: str) -> str:
    return unquote(value, quotes='"')
