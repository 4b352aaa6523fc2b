# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""SELinux and AppArmor: their modes and recent denials."""

from __future__ import annotations

from typing import Any, Dict, List, Literal, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import _logtime, access_denials, apparmor
from . import _parts, _shared
from ._context import Evidence, Missing, first_line


class Selinux(TypedDict):
    """SELinux status; null if unavailable."""

    mode: Annotated[Literal["enforcing", "permissive", "disabled"] | None, "The enforcement mode."]


class Apparmor(TypedDict):
    """AppArmor status; null if unavailable."""

    enabled: Annotated[bool | None, "It is enabled."]
    enforced: Annotated[list[str], "Profiles that are enforced."]
    complaining: Annotated[list[str], "Profiles in complain mode."]


class Denial(TypedDict):
    system: Annotated[str, "selinux or apparmor."]
    enforced: Annotated[bool | None, "False if it was only logged; null on old kernels."]
    command: Annotated[str | None, "The process's name, limited to 15 characters by the kernel."]
    action: Annotated[str, "The denied operation: permissions, or AppArmor's operation."]
    subject: Annotated[str | None, "SELinux context of the process, or the AppArmor profile."]
    object: Annotated[str | None, "The target: a name, path or capability."]
    object_class: Annotated[str | None, "SELinux: file, tcp_socket, …"]
    count: Annotated[int, "Occurrences (count)."]
    last_epoch_s: Annotated[float | None, "Time of the last occurrence, in seconds since 1970-01-01 UTC."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]


class Security(TypedDict):
    """SELinux and AppArmor."""

    selinux: Selinux | None
    apparmor: Apparmor | None
    denials: Annotated[list[Denial], "Denials in the logs that were read, most frequent first."]


ITEMS: Tuple[str, ...] = ("underlay.security", "underlay.kernel_log")
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.security"
_LOG = "underlay.kernel_log"


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    parts = _parts.parts(evidence, _ITEM)
    status = _parts.read(evidence, _ITEM, parts.get("selinux"), _shared.parse_selinux)
    profiles = _parts.read(evidence, _ITEM, parts.get("apparmor"), _shared.parse_apparmor)
    if status is None and profiles is None:
        raise Missing(f"{_ITEM} mentions neither SELinux nor AppArmor")
    _note_complaints(evidence)
    clock = _logtime.now((parts[""].text if "" in parts else "").split("\n", 1)[0])
    audited = _parts.read(evidence, _ITEM, parts.get("audit"), access_denials.parse) or []
    return {
        "selinux": {"mode": status["mode"]} if status else None,
        "apparmor": _apparmor(profiles) if profiles else None,
        "denials": _together([*audited, *_logged(evidence)], clock.epoch_s if clock else None),
    }


def _note_complaints(evidence: Evidence) -> None:
    """Note unreadable logs, because they may contain denials."""
    for item in ITEMS:
        output = evidence.output(item)
        complaint = first_line(output.stderr) if output is not None else ""
        if complaint:
            evidence.note_missing(f"{item}: {complaint}")


def _apparmor(status: apparmor.Status) -> Dict[str, Any]:
    return {
        "enabled": status["enabled"],
        "enforced": sorted(profile["name"] for profile in status["profiles"] if profile["mode"] in ("enforce", "kill")),
        "complaining": sorted(profile["name"] for profile in status["profiles"] if profile["mode"] == "complain"),
    }


def _logged(evidence: Evidence) -> List[access_denials.Denial]:
    """Denials in the kernel log, where they go if auditd is not running."""
    try:
        text = evidence.text(_LOG, accept=None)
    except Missing as missing:
        evidence.note_missing(str(missing))
        return []
    lines = [line for line in text.split("\n") if "apparmor=" in line or "avc:" in line]
    return access_denials.parse("\n".join([*lines, ""])).data


def _together(denials: List[access_denials.Denial], now: Optional[float]) -> List[Dict[str, Any]]:
    """Group identical denials, most frequent first."""
    counted: Dict[Tuple[Any, ...], Dict[str, Any]] = {}
    for denial in denials:
        key = tuple(denial[name] for name in _SAME)  # type: ignore[literal-required]
        entry = counted.setdefault(key, {**dict(zip(_SAME, key)), "count": 0, "last_epoch_s": None, "age_s": None})
        entry["count"] += 1
        last = denial["epoch_s"]
        if last is not None and (entry["last_epoch_s"] is None or last > entry["last_epoch_s"]):
            entry["last_epoch_s"] = last
            entry["age_s"] = None if now is None else round(max(0.0, now - last), 3)
    return sorted(counted.values(), key=lambda entry: (-entry["count"], str(entry)))


_SAME = ("system", "enforced", "command", "action", "subject", "object", "object_class")
