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
from typing import TypedDict

from ..parsing.errors import error_message
from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed
from ..parsing.strings import unquote


class System(TypedDict):
    """Missing fields are None."""

    hostname: str | None
    kernel: str | None  # the release: uname -r
    uptime_s: float | None
    os_id: str | None  # ubuntu, centos, rhel, debian, …
    os_version: str | None
    uid: int | None  # of the user that ran the collector


_UNAME = re.compile(r"Linux (\S+) (\S+) .*")
_UPTIME = re.compile(r"([0-9]{1,12}(?:\.[0-9]{1,4})?) [0-9]{1,15}(?:\.[0-9]{1,4})?")
_ASSIGNMENT = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)=(.*)")
_RELEASE = re.compile(r"([A-Za-z][A-Za-z ]{0,60}?) release ([0-9][0-9.]{0,20})\b.*")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
# What /etc/redhat-release calls the system, and its ID in os-release.
_REDHAT = (("centos", "centos"), ("red hat", "rhel"), ("fedora", "fedora"), ("scientific", "scientific"), ("oracle", "ol"))


def parse(text: str) -> Parsed[System]:
    """Parse whichever parts are present."""
    scan = Scan(text)
    reader = _Reader()
    understood = False
    for line, stripped in nonblank(text):
        if stripped.startswith("#"):
            continue
        if reader.read(stripped, line.terminated):
            understood = True
        else:
            scan.reject(line)
    system = reader.system()
    if scan.unread and not reader.has_distinctive_part():
        # Any word alone on a line could be a host's name.
        system["hostname"] = None
        understood = False
    return scan.result(system, understood)


class _Reader:
    """Recognises each command's output by its format."""

    def __init__(self) -> None:
        self._hostname: str | None = None
        self._node_name: str | None = None  # from uname
        self._kernel: str | None = None
        self._uptime_s: float | None = None
        self._variables: dict[str, str] = {}  # os-release, and the collector's uid=

    def read(self, line: str, terminated: bool) -> bool:
        """Read a stripped line. Returns False if it is not recognised, or if its value may be truncated."""
        if self._kernel is None and (uname := _UNAME.fullmatch(line)):
            self._node_name, self._kernel = uname.groups()
        elif redhat := _RELEASE.fullmatch(line):
            name, version = redhat.groups()
            self._variables.setdefault("ID", _redhat_id(name))
            # os-release has only the major number there
            self._variables["VERSION_ID"] = version
        elif not terminated:
            return False
        elif self._uptime_s is None and (uptime := _UPTIME.fullmatch(line)):
            self._uptime_s = float(uptime.group(1))
        elif assignment := _ASSIGNMENT.fullmatch(line):
            name, value = assignment.groups()
            self._variables.setdefault(name, unquote(value.strip()))
        elif self._is_hostname(line):
            self._hostname = line
        else:
            return False
        return True

    def _is_hostname(self, line: str) -> bool:
        if self._hostname or self._variables:
            return False
        return _NAME.fullmatch(line) is not None and not error_message(line)

    def has_distinctive_part(self) -> bool:
        """Whether anything but the host's name was read."""
        return bool(self._kernel or self._uptime_s or self._variables)

    def system(self) -> System:
        """What has been read."""
        uid = self._variables.get("uid", "")
        return System(
            hostname=self._hostname or self._node_name,
            kernel=self._kernel,
            uptime_s=self._uptime_s,
            os_id=self._variables.get("ID"),
            os_version=self._variables.get("VERSION_ID"),
            uid=int(uid) if uid.isdecimal() else None,
        )


def _redhat_id(name: str) -> str:
    name = name.lower()
    for phrase, os_id in _REDHAT:
        if phrase in name:
            return os_id
    return name.partition(" ")[0]
