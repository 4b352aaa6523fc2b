# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""AppArmor profiles and their modes, from `aa-status --json`, `aa-status` or /sys/kernel/security/apparmor/profiles.

/usr/sbin/ntpd (enforce)
"""

from __future__ import annotations

import re
from typing import Any, List, NamedTuple, Optional, TypedDict

from . import _json
from ._lines import MAX_ERROR_LENGTH, Line, Scan, outcome
from ._parsed import Parsed


class Profile(TypedDict):
    """One profile."""

    name: str
    mode: str  # enforce, complain, kill, unconfined, …


class Confined(TypedDict):
    """One process that has a profile."""

    pid: int
    command: Optional[str]
    profile: Optional[str]
    mode: Optional[str]


class Status(TypedDict):
    """`enabled` is None if unknown."""

    enabled: Optional[bool]
    profiles: List[Profile]
    processes: List[Confined]


_SYSFS = re.compile(r"(\S.{0,400}) \((enforce|complain|kill|unconfined|prompt|mixed)\)")
_MODULE = re.compile(r"apparmor (?:module is|filesystem is) (not )?(loaded|mounted)\.?")
_COUNT = re.compile(r"[0-9]+ (profiles|processes) (?:are|have) (?:in )?(\S+)( mode)?.*")
_NO_PRIVILEGE = "You do not have enough privilege"
_PROCESS = re.compile(r"(\S.{0,400}?) \(([0-9]{1,10})\)(?: (\S.*))?")


class _Listing(NamedTuple):
    """The list that aa-status prints below a line like "3 profiles are in enforce mode."."""

    kind: str  # profiles or processes
    mode: Optional[str]  # None for a total, which has no list


def parse(text: str) -> Parsed[Status]:
    """Any of the three forms; Y or N alone is /sys/module/apparmor/parameters/enabled."""
    return _parse_json(text) if _json.is_json(text) else _parse_text(text)


def _parse_text(text: str) -> Parsed[Status]:
    scan = Scan(text)
    status = Status(enabled=None, profiles=[], processes=[])
    listing: Optional[_Listing] = None
    for line, stripped in scan.complete_lines():
        if stripped.startswith(_NO_PRIVILEGE):
            scan.error = stripped[:MAX_ERROR_LENGTH]
        elif stripped in ("Y", "N"):
            status["enabled"] = stripped == "Y"
        elif module := _MODULE.fullmatch(stripped):
            status["enabled"] = module.group(1) is None
        elif count := _COUNT.fullmatch(stripped):
            status["enabled"] = True
            listing = _listing(count)
        elif not _add_entry(status, listing, line):
            scan.reject(line)
    return scan.result(status, understood=status["enabled"] is not None)


def _listing(count: re.Match[str]) -> _Listing:
    kind, word, mode_suffix = count.groups()
    names_mode = mode_suffix or word == "unconfined"
    return _Listing(kind, word if names_mode else None)


def _add_entry(status: Status, listing: Optional[_Listing], line: Line) -> bool:
    """Add the profile or process on a line. Returns False if there is none."""
    entry = line.text.strip()
    if listing is None:
        return _add_sysfs_profile(status, entry)
    if listing.mode is None or not line.text[0].isspace():
        return False
    if listing.kind == "profiles":
        status["profiles"].append(Profile(name=entry, mode=listing.mode))
        return True
    process = _PROCESS.fullmatch(entry)
    if process is None:
        return False
    command, pid, profile = process.groups()
    status["processes"].append(Confined(pid=int(pid), command=command, profile=profile or command, mode=listing.mode))
    return True


def _add_sysfs_profile(status: Status, entry: str) -> bool:
    profile = _SYSFS.fullmatch(entry)
    if profile is None:
        return False
    name, mode = profile.groups()
    status["enabled"] = True
    status["profiles"].append(Profile(name=name, mode=mode))
    return True


def _parse_json(text: str) -> Parsed[Status]:
    content = _json.read(text)
    modes = content.first_member("profiles")
    profiles = [Profile(name=name, mode=mode) for name, mode in _json.items(modes) if isinstance(mode, str)]
    processes = _json_processes(content.first_member("processes"))
    # In a truncated list, the profiles read so far are still valid.
    if profiles or isinstance(modes, dict):
        return outcome(text, Status(enabled=True, profiles=profiles, processes=processes), True, content.unread)
    not_read = content.unread or [_json.position(content.text, 0)]
    return outcome(text, Status(enabled=None, profiles=[], processes=processes), False, not_read)


def _json_processes(entries_by_command: Any) -> List[Confined]:
    processes = []
    for command, entries in _json.items(entries_by_command):
        for entry in _json.objects_in(entries):
            pid = str(entry.get("pid", ""))
            if re.fullmatch("[0-9]{1,10}", pid):
                profile = _json.get_str(entry, "profile")
                processes.append(Confined(pid=int(pid), command=command, profile=profile, mode=_json.get_str(entry, "status")))
    return processes
