# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ``ovs-vsctl show``: the bridges of Open vSwitch with their ports.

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
"""

from __future__ import annotations

import re
from typing import Any, NamedTuple, TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from ..parsing.strings import unquote


class Interface(TypedDict):
    """One interface of a port; a bond has several."""

    name: str
    type: str | None  # None: a device of the system
    options: dict[str, str]
    error: str | None


class Port(TypedDict):
    """One port of a bridge."""

    name: str
    tag: str | None
    trunks: str | None
    interfaces: list[Interface]


class Bridge(TypedDict):
    """A bridge. controllers_connected is the number of connected controllers."""

    name: str
    datapath_type: str | None
    fail_mode: str | None
    controllers: list[str]
    controllers_connected: int
    ports: list[Port]


class Show(TypedDict):
    """The complete output."""

    version: str | None
    managers: list[str]
    bridges: list[Bridge]


_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_HEAD = re.compile(r"( *)(Manager|Bridge|Controller|Port|Interface) (\"(?:[^\"\\]|\\.)*\"|\S+)")
_VALUE = re.compile(r"( *)([a-z_]{1,40}): (\S.*)")
_PAIR = re.compile(r"([\w.-]{1,100})=(\"(?:[^\"\\]|\\.)*\"|[^,{}\"]*)(?:, |$)")
_INDENT = 4
_INDENTATION = {"Manager": 4, "Bridge": 4, "Controller": 8, "Port": 8, "Interface": 12}
_PARENT_KIND = {"Controller": "Bridge", "Port": "Bridge", "Interface": "Port"}
_KEPT_SETTINGS = {"Bridge": ("datapath_type", "fail_mode"), "Port": ("tag", "trunks"), "Interface": ("type", "error")}


class _Block(NamedTuple):
    """A heading, and the record that the lines below it fill in. A controller's record is its bridge."""

    kind: str
    record: Any


def parse(text: str) -> Parsed[Show]:
    """The result is partial if the text ends inside a bridge. An unterminated last line is dropped."""
    scan = Scan(text)
    reader = _Reader()
    understood = False
    for line, _stripped in nonblank(text):
        if not line.terminated and not _is_final_line(line.text):
            scan.truncated = True
        elif reader.read(line.text):
            understood = True
        else:
            scan.reject(line)
    return scan.result(reader.show, understood)


def _is_final_line(line: str) -> bool:
    """Whether this is the version line, complete with its closing quote."""
    return line.startswith("    ovs_version: ") and line.endswith('"')


class _Reader:
    """Reads the indented blocks line by line."""

    def __init__(self) -> None:
        self.show = Show(version=None, managers=[], bridges=[])
        self._open_blocks: dict[int, _Block] = {}  # by the indentation of their headings

    def read(self, line: str) -> bool:
        """Read a line. Returns False if it is not recognised."""
        if heading := _HEAD.fullmatch(line):
            spaces, kind, name = heading.groups()
            return len(spaces) == _INDENTATION[kind] and self._start_block(kind, _unquote(name))
        if setting := _VALUE.fullmatch(line):
            spaces, name, value = setting.groups()
            return self._read_setting(len(spaces), name, value)
        return _UUID.fullmatch(line) is not None

    def _start_block(self, kind: str, name: str) -> bool:
        indentation = _INDENTATION[kind]
        self._open_blocks = {outer: block for outer, block in self._open_blocks.items() if outer < indentation}
        parent = self._open_blocks.get(indentation - _INDENT, _Block("", self.show))
        if parent.kind != _PARENT_KIND.get(kind, ""):
            return False
        self._open_blocks[indentation] = _Block(kind, _add_child(parent.record, kind, name))
        return True

    def _read_setting(self, indentation: int, name: str, value: str) -> bool:
        if indentation == _INDENT:
            if name == "ovs_version":
                self.show["version"] = _unquote(value)
            return name in ("ovs_version", "system_type", "system_version")
        block = self._open_blocks.get(indentation - _INDENT)
        if block is None:
            return False
        if (block.kind, name) == ("Interface", "options"):
            block.record["options"] = {key: _unquote(option) for key, option in _PAIR.findall(value.strip("{}"))}
        elif (block.kind, name, value) == ("Controller", "is_connected", "true"):
            block.record["controllers_connected"] += 1
        elif name in _KEPT_SETTINGS.get(block.kind, ()):
            block.record[name] = _unquote(value)
        return True


def _add_child(parent: Any, kind: str, name: str) -> Any:
    """Add what a heading names to its parent, and return the record that its settings go to."""
    if kind == "Bridge":
        parent["bridges"].append(Bridge(name=name, datapath_type=None, fail_mode=None, controllers=[], controllers_connected=0, ports=[]))
        return parent["bridges"][-1]
    if kind == "Port":
        parent["ports"].append(Port(name=name, tag=None, trunks=None, interfaces=[]))
        return parent["ports"][-1]
    if kind == "Interface":
        parent["interfaces"].append(Interface(name=name, type=None, options={}, error=None))
        return parent["interfaces"][-1]
    parent["managers" if kind == "Manager" else "controllers"].append(name)
    return parent


def _unquote(value: str) -> str:
    return unquote(value, quotes='"')
