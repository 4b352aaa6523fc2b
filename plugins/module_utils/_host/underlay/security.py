# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""SELinux and AppArmor: their modes and recent denials."""

from __future__ import annotations

from operator import itemgetter
from typing import (
    Any,
    Literal,
    TypedDict,
    cast,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, age_s, subsystem
from ..parsing import logtime
from ..parsing.sections import Section
from . import access_denials, apparmor, selinux

SelinuxMode = Literal["enforcing", "permissive", "disabled"]


class Selinux(TypedDict):
    """SELinux status; null if unavailable."""

    mode: Annotated[SelinuxMode | None, "The enforcement mode."]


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


_STATUS = "underlay.security"
_KERNEL_LOG = "underlay.kernel_log"


# Denials that agree in these fields are occurrences of the same one.
_identity = itemgetter("system", "enforced", "command", "action", "subject", "object", "object_class")


@subsystem("security", [_STATUS, _KERNEL_LOG])
def build(evidence: Evidence) -> Security:
    """The status of both systems, with the denials from the audit log and the kernel log."""
    listings = evidence.sections(_STATUS)
    selinux_status = evidence.parse_section_if_any(_STATUS, listings.get("selinux"), selinux.parse)
    apparmor_status = evidence.parse_section_if_any(_STATUS, listings.get("apparmor"), apparmor.parse)
    if selinux_status is None and apparmor_status is None:
        raise Missing(f"{_STATUS} mentions neither SELinux nor AppArmor")
    # An unreadable log may contain denials.
    evidence.note_error_line(_STATUS)
    evidence.note_error_line(_KERNEL_LOG)
    audited = evidence.parse_section_if_any(_STATUS, listings.get("audit"), access_denials.parse) or []
    occurrences = audited + _denials_in_kernel_log(evidence)
    return Security(
        selinux=Selinux(mode=cast("SelinuxMode | None", selinux_status["mode"])) if selinux_status else None,
        apparmor=_apparmor(apparmor_status) if apparmor_status else None,
        denials=_group(occurrences, _host_time_s(listings.get(""))),
    )


def _host_time_s(preamble: Section | None) -> int | None:
    """The host's time, which the command prints in its first line."""
    if preamble is None:
        return None
    now = logtime.now(preamble.text.split("\n", 1)[0])
    return now.epoch_s if now else None


def _apparmor(status: apparmor.Status) -> Apparmor:
    return Apparmor(
        enabled=status["enabled"],
        enforced=sorted(profile["name"] for profile in status["profiles"] if profile["mode"] in ("enforce", "kill")),
        complaining=sorted(profile["name"] for profile in status["profiles"] if profile["mode"] == "complain"),
    )


def _denials_in_kernel_log(evidence: Evidence) -> list[access_denials.Denial]:
    """Denials go to the kernel log if auditd is not running."""
    text = evidence.text_optional(_KERNEL_LOG, accept=None)
    if text is None:
        return []
    lines = [f"{line}\n" for line in text.split("\n") if "apparmor=" in line or "avc:" in line]
    return access_denials.parse("".join(lines)).data


def _group(occurrences: list[access_denials.Denial], now: float | None) -> list[Denial]:
    """Group identical denials, most frequent first."""
    groups: dict[tuple[Any, ...], list[access_denials.Denial]] = {}
    for occurrence in occurrences:
        groups.setdefault(_identity(occurrence), []).append(occurrence)
    denials = [_denial(group, now) for group in groups.values()]
    return sorted(denials, key=lambda denial: (-denial["count"], str(denial)))


def _denial(occurrences: list[access_denials.Denial], now: float | None) -> Denial:
    first = occurrences[0]
    times = [occurrence["epoch_s"] for occurrence in occurrences if occurrence["epoch_s"] is not None]
    last_time = max(times, default=None)
    age = age_s(last_time, now)
    return Denial(
        system=first["system"],
        enforced=first["enforced"],
        command=first["command"],
        action=first["action"],
        subject=first["subject"],
        object=first["object"],
        object_class=first["object_class"],
        count=len(occurrences),
        last_epoch_s=last_time,
        age_s=None if age is None else max(0.0, age),
    )
