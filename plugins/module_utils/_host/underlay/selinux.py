# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The SELinux mode, from `sestatus`, `getenforce` or /sys/fs/selinux/enforce (read with `grep .`).

SELinux status:                 enabled
Current mode:                   enforcing
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed, blank


class Status(TypedDict):
    """Missing fields are None."""

    mode: str | None  # enforcing, permissive, disabled


_MODES = ("enforcing", "permissive", "disabled")
_FIELD = re.compile(r"([A-Z][A-Za-z0-9_ /]{1,50}):\s+(\S.*)")
# With -b; none of them is about the programs that matter here.
_BOOLEAN = re.compile(r"Policy booleans:|[a-z0-9_]{1,80} +(?:on|off)")
_SYSFS = re.compile(r"(?:/\S*/enforce:)?([01])")


def parse(text: str) -> Parsed[Status]:
    """The status, from any of the three sources."""
    scan = Scan(text)
    status = blank(Status)
    has_status_field = False
    for line, stripped in nonblank(text):
        if stripped.lower() in _MODES:
            status["mode"] = stripped.lower()
        elif not line.terminated:
            scan.reject(line)
        elif sysfs := _SYSFS.fullmatch(stripped):
            status["mode"] = "enforcing" if sysfs.group(1) == "1" else "permissive"
        elif field := _FIELD.fullmatch(stripped):
            name, value = field.groups()
            has_status_field = has_status_field or name in ("SELinux status", "Current mode")
            _update_mode(status, name, value.lower())
        elif not _BOOLEAN.fullmatch(stripped):
            scan.reject(line)
    return scan.result(status, understood=has_status_field or status["mode"] is not None)


def _update_mode(status: Status, name: str, value: str) -> None:
    if name == "SELinux status" and value == "disabled":
        status["mode"] = "disabled"
    elif name == "Current mode" and value in _MODES:
        status["mode"] = value
