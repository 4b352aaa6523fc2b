# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The SELinux mode, from `sestatus`, `getenforce` or /sys/fs/selinux/enforce (read with `grep .`).

SELinux status:                 enabled
Current mode:                   enforcing
"""

from __future__ import annotations

import re
from typing import Optional, TypedDict

from ._lines import nonblank, outcome, unread
from ._parsed import Parsed, blank


class Status(TypedDict):
    """Missing fields are None."""

    mode: Optional[str]  # enforcing, permissive, disabled


_MODES = ("enforcing", "permissive", "disabled")
_FIELD = re.compile(r"([A-Z][A-Za-z0-9_ /]{1,50}):\s+(\S.*)")
# With -b; none of them is about the programs that matter here.
_BOOLEAN = re.compile(r"Policy booleans:|[a-z0-9_]{1,80} +(?:on|off)")
_SYSFS = re.compile(r"(?:/\S*/enforce:)?([01])")


def parse(text: str) -> Parsed[Status]:
    """The status, from any of the three sources."""
    data = blank(Status)
    anything = False
    not_read = []
    for line, stripped in nonblank(text):
        if line.terminated and _BOOLEAN.fullmatch(stripped):
            continue
        field, sysfs = _FIELD.fullmatch(stripped), _SYSFS.fullmatch(stripped)
        if stripped.lower() in _MODES:
            data["mode"], anything = stripped.lower(), True
        elif sysfs and line.terminated:
            data["mode"], anything = ("enforcing" if sysfs.group(1) == "1" else "permissive"), True
        elif field and line.terminated:
            anything = anything or field.group(1) in ("SELinux status", "Current mode")
            _field(data, field.group(1), field.group(2).strip().lower())
        else:
            not_read.append(unread(line))
    return outcome(text, data, anything, not_read)


def _field(data: Status, name: str, value: str) -> None:
    if name == "SELinux status" and value == "disabled":
        data["mode"] = "disabled"
    elif name == "Current mode" and value in _MODES:
        data["mode"] = value
