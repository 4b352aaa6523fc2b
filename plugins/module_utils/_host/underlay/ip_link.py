# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip -s -s -d link show`: interfaces with their flags and counters, as iproute2 3.x to 6.x and busybox print them.

2: eth0@if348: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP mode DEFAULT group default qlen 1000
    link/ether 02:99:00:00:00:0f brd ff:ff:ff:ff:ff:ff link-netnsid 0 promiscuity 0  minmtu 68 maxmtu 65535
    veth addrgenmode eui64 numtxqueues 2 numrxqueues 2
    RX:  bytes packets errors dropped  missed   mcast
          8552     112      0       0       0       0
    RX errors:  length    crc   frame    fifo overrun
                     0      0       0       0       0
    TX:  bytes packets errors dropped carrier collsns
          1006      13      0       0       0       0
"""

from __future__ import annotations

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integers
from ..parsing.parsed import Parsed
from . import interface
from .interface import Link

__all__ = ["Link", "parse"]


def parse(text: str) -> Parsed[list[Link]]:
    """The interfaces in the tool's order."""
    scan = Scan(text)
    reader = _Reader()
    # A truncated line is rejected: "mtu 150" may have been 1500.
    for line, _stripped in scan.complete_lines():
        if not reader.read(line.text):
            scan.reject(line)
    return scan.result(reader.links, understood=bool(reader.links))


class _Reader:
    """Reads interfaces line by line."""

    def __init__(self) -> None:
        self.links: list[Link] = []
        self._link: Link | None = None  # the one that indented lines belong to
        self._columns: list[str] | None = None  # the names of the counters on the next line
        self._in_virtual_functions = False

    def read(self, line: str) -> bool:
        """Read a non-blank line. Returns False if it is not recognised."""
        if not line[0].isspace():
            return self._read_header(line)
        if self._link is None:
            return False
        if self._columns is not None:
            columns = self._columns
            self._columns = None
            return self._read_counters(self._link, columns, line)
        self._columns = interface.counter_columns(line)
        if self._columns is not None:
            return True
        if line.split(None, 1)[0] == "vf":
            self._in_virtual_functions = True
        return interface.read_detail(self._link, line)

    def _read_header(self, line: str) -> bool:
        if self._link is not None and interface.is_broken_off(line):
            return True
        self._link = interface.from_header(line)
        self._columns = None
        self._in_virtual_functions = False
        if self._link is None:
            return False
        self.links.append(self._link)
        return True

    def _read_counters(self, link: Link, columns: list[str], line: str) -> bool:
        values = maybe_integers(line)
        if values is None or len(values) != len(columns):
            return False
        if not self._in_virtual_functions:
            for name, value in zip(columns, values):
                if name:
                    link[name] = value  # type: ignore[literal-required]
        return True
