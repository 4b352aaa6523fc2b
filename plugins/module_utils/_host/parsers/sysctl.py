# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`sysctl -a` or `sysctl NAME …`, and the same read from /proc/sys with `grep . FILE …`.

net.ipv4.conf.all.rp_filter = 1
/proc/sys/net/ipv4/conf/eth0.100/rp_filter:1
"""

from __future__ import annotations

import re
from typing import Dict, Optional, Tuple

from ._lines import Scan, nonblank
from ._parsed import Parsed

_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_./@:*-]{0,200}")
_PROC = "/proc/sys/"
_NOTE = re.compile(r"(?:sysctl|error|grep): .*|error: .*")


def parse(text: str) -> Parsed[Dict[str, str]]:
    """Values by name. A dot in an interface's name is a slash here, as sysctl itself writes it (net.ipv4.conf.eth0/100.rp_filter)."""
    scan = Scan(text)
    settings: Dict[str, str] = {}
    for line, stripped in nonblank(text):
        setting = _from_proc(stripped) if stripped.startswith(_PROC) else _from_sysctl(stripped)
        if setting and line.terminated:
            name, value = setting
            settings[name] = value
        elif settings and _NOTE.fullmatch(stripped):
            continue  # errors for unreadable or unknown keys are mixed in with the values
        else:
            scan.reject(line)
    return scan.result(settings, understood=bool(settings))


def _from_proc(line: str) -> Optional[Tuple[str, str]]:
    path, colon, value = line[len(_PROC) :].partition(":")
    if not colon or not _NAME.fullmatch(path):
        return None
    name = ".".join(part.replace(".", "/") for part in path.split("/"))
    return name, value.strip()


def _from_sysctl(line: str) -> Optional[Tuple[str, str]]:
    name, equals, value = line.partition("=")
    name = name.rstrip()
    if not equals or not _NAME.fullmatch(name) or "." not in name:
        return None
    return name, value.strip()
