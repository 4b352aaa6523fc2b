# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Packages as `dpkg-query -W -f '${Package} ${Version} ${db:Status-Abbrev}\\n'` or the like of rpm prints them.

midolman 5.2.2 ii
midonet-api 2015.06.1 rc           # removed, its configuration is left
midonet-tools  un                  # only known by name
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import each_line
from ..parsing.parsed import Parsed


class Package(TypedDict):
    """One package."""

    name: str
    version: str | None
    installed: bool


_PACKAGE = re.compile(r"([a-zA-Z0-9][a-zA-Z0-9+._-]{0,100})(?::[a-z0-9]{2,10})? (\S{0,100}) ?(installed|[uihrp][ncHUFWti]?R?)")


def parse(text: str) -> Parsed[list[Package]]:
    """The packages in the tool's order."""
    return each_line(text, _package)


def _package(line: str) -> Package | None:
    match = _PACKAGE.fullmatch(line)
    if match is None:
        return None
    name, version, state = match.groups()
    # dpkg's first letter is the desired state, and its second the actual one.
    installed = state == "installed" or state[1:2] == "i"
    return Package(name=name, version=version or None, installed=installed)
