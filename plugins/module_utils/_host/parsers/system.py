# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""System information: `uname -a`, `hostname`, /proc/uptime, os-release and redhat-release, concatenated.

    Linux cmp1 3.13.0-24-generic #46-Ubuntu SMP Thu Apr 10 19:11:08 UTC 2014 x86_64 x86_64 x86_64 GNU/Linux
    cmp1
    350735.47 234388.90
    ID=ubuntu
    VERSION_ID="14.04"

Each part is recognised by its format, because any of the commands may fail.
"""

from __future__ import annotations

import re
from typing import Dict, Optional, TypedDict

from ._errors import complaint
from ._lines import lines, outcome, unread
from ._parsed import Parsed, blank


class System(TypedDict):
    """Missing fields are None."""

    hostname: Optional[str]
    kernel: Optional[str]  # the release: uname -r
    uptime_s: Optional[float]
    os_id: Optional[str]  # ubuntu, centos, rhel, debian, …
    os_version: Optional[str]
    uid: Optional[int]  # of the user that ran the collector


_UNAME = re.compile(r"Linux (\S+) (\S+) .*")
_UPTIME = re.compile(r"([0-9]{1,12}(?:\.[0-9]{1,4})?) [0-9]{1,15}(?:\.[0-9]{1,4})?")
_ASSIGNMENT = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)=(.*)")
_RELEASE = re.compile(r"([A-Za-z][A-Za-z ]{0,60}?) release ([0-9][0-9.]{0,20})\b.*")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
# What /etc/redhat-release calls the system, and its ID in os-release.
_REDHAT = (("centos", "centos"), ("red hat", "rhel"), ("fedora", "fedora"), ("scientific", "scientific"), ("oracle", "ol"))


def parse(text: str) -> Parsed[System]:
    """Parse whichever parts are present."""
    data = blank(System)
    node: Optional[str] = None
    release: Dict[str, str] = {}
    not_read = []
    anything = False
    for line in lines(text):
        said = line.text.strip()
        if not said or said.startswith("#"):
            continue
        if data["kernel"] is None and (uname := _UNAME.fullmatch(said)):
            node, data["kernel"] = uname.group(1), uname.group(2)
        elif data["uptime_s"] is None and line.terminated and (uptime := _UPTIME.fullmatch(said)):
            data["uptime_s"] = float(uptime.group(1))
        elif line.terminated and (assignment := _ASSIGNMENT.fullmatch(said)):
            release.setdefault(assignment.group(1), _unquoted(assignment.group(2)))
        elif redhat := _RELEASE.fullmatch(said):
            release.setdefault("ID", _redhat_id(redhat.group(1)))
            # os-release has only the major number there
            release["VERSION_ID"] = redhat.group(2)
        elif data["hostname"] is None and not release and line.terminated and _NAME.fullmatch(said) and not complaint(said):
            data["hostname"] = said
        else:
            not_read.append(unread(line))
            continue
        anything = True
    data["hostname"] = data["hostname"] or node
    data["os_id"] = release.get("ID")
    data["os_version"] = release.get("VERSION_ID")
    data["uid"] = int(release["uid"]) if release.get("uid", "").isdigit() else None
    if not_read and not (data["kernel"] or data["uptime_s"] or release):
        # Any word alone on a line could be a host's name.
        data["hostname"], anything = None, False
    return outcome(text, data, anything, not_read)


def _unquoted(value: str) -> str:
    value = value.strip()
    return value[1:-1] if len(value) > 1 and value[0] == value[-1] and value[0] in "\"'" else value


def _redhat_id(name: str) -> str:
    return next((short for words, short in _REDHAT if words in name.lower()), name.lower().partition(" ")[0])
