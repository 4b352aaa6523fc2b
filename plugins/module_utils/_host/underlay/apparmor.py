# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""AppArmor's state: /sys/module/apparmor/parameters/enabled, followed by /sys/kernel/security/apparmor/profiles.

Y
/usr/sbin/ntpd (enforce)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Profile(TypedDict):
    """One profile."""

    name: str
    mode: str  # enforce, complain, kill, unconfined, …


class Status(TypedDict):
    """`enabled` is None if unknown."""

    enabled: bool | None
    profiles: list[Profile]


_PROFILE = re.compile(r"(\S.{0,400}) \((enforce|complain|kill|unconfined|prompt|mixed)\)")


def parse(text: str) -> Parsed[Status]:
    """Whether AppArmor is enabled, and its profiles in the kernel's order."""
    scan = Scan(text)
    status = Status(enabled=None, profiles=[])
    for line, stripped in scan.complete_lines():
        if stripped in ("Y", "N"):
            status["enabled"] = stripped == "Y"
        elif profile := _PROFILE.fullmatch(stripped):
            name, mode = profile.groups()
            status["enabled"] = True
            status["profiles"].append(Profile(name=name, mode=mode))
        else:
            scan.reject(line)
    return scan.result(status, understood=status["enabled"] is not None)
