# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The output of roles/overlay/files/datapath_features.py: one line for each kernel datapath, or the reason why there is none.

datapath midonet features 9 masks_cache yes
no datapath
no module
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import each_line
from ..parsing.parsed import Parsed


class Entry(TypedDict):
    """A datapath, or only `missing` ("module" or "datapath") if the kernel has none."""

    missing: str | None
    name: str | None
    features: int | None
    has_masks_cache: bool | None


_DATAPATH = re.compile(r"datapath (\S{1,64}) features ([0-9]{1,10}) masks_cache (yes|no)")
_MISSING = re.compile(r"no (module|datapath)")


def parse(text: str) -> Parsed[list[Entry]]:
    """The entries in the kernel's order."""
    return each_line(text, _entry)


def _entry(line: str) -> Entry | None:
    missing = _MISSING.fullmatch(line)
    if missing:
        return Entry(missing=missing[1], name=None, features=None, has_masks_cache=None)
    datapath = _DATAPATH.fullmatch(line)
    if datapath is None:
        return None
    name, features, masks_cache = datapath.groups()
    return Entry(missing=None, name=name, features=int(features), has_masks_cache=masks_cache == "yes")
