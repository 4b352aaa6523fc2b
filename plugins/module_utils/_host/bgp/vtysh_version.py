# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ``show version`` of Quagga and FRR.

FRRouting 8.4.4 (gw1) on Linux(6.1.0-13-amd64).
Copyright 1996-2005 Kunihiro Ishiguro, et al.
configured with:
    '--build=x86_64-linux-gnu' '--prefix=/usr'
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed, blank


class Version(TypedDict):
    """The routing suite that runs."""

    software: str | None  # quagga or frr
    version: str | None
    hostname: str | None  # FRR prints it


_HEAD = re.compile(r"(Quagga|FRRouting|FRR) ([0-9]\S{0,60})(?: \(([^()\s]{0,255})\))?(?: on .{1,200})?\.?")
_OTHER = re.compile(r"Copyright .*|This is (?:free|a git build).*|configured with:?.*|.*--[a-z]+.*|Built from.*|This software .*")


def parse(text: str) -> Parsed[Version]:
    """Read the version from the first line, and skip the other expected lines."""
    scan = Scan(text)
    data = blank(Version)
    for line, stripped in nonblank(text):
        head = _HEAD.fullmatch(stripped)
        if head is not None and line.terminated:
            product, version, hostname = head.groups()
            software = "quagga" if product == "Quagga" else "frr"
            data = Version(software=software, version=version, hostname=hostname or None)
        elif data["software"] is None or not _OTHER.fullmatch(stripped):
            scan.reject(line)
    return scan.result(data, understood=data["software"] is not None)
