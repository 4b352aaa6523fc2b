# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the status of SELinux and AppArmor, and their recent denials."""

from __future__ import annotations

import re
from operator import itemgetter
from typing import Any, Literal, TypedDict, get_args

from ..annotated import Annotated
from ..evidence import Evidence, Missing, age_s, subsystem
from ..parsing import logtime
from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed, blank
from ..parsing.sections import Section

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
    """An operation that SELinux or AppArmor denied, and how often."""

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


_STATUS_COMMAND = "underlay.security"
_KERNEL_LOG = "underlay.kernel_log"


# Denials that agree in these fields are occurrences of the same one.
_denial_key = itemgetter("system", "enforced", "command", "action", "subject", "object", "object_class")


@subsystem("security", [_STATUS_COMMAND, _KERNEL_LOG])
def build(evidence: Evidence) -> Security:
    """Build the status of SELinux and AppArmor, with the denials from the audit log and the kernel log.

    Raises:
        Missing: The status of both systems is unavailable.
    """
    listings = evidence.sections(_STATUS_COMMAND)
    selinux_status = evidence.parse_nonblank_section(_STATUS_COMMAND, listings.get("selinux"), parse_selinux)
    apparmor_status = evidence.parse_nonblank_section(_STATUS_COMMAND, listings.get("apparmor"), parse_apparmor)
    if selinux_status is None and apparmor_status is None:
        raise Missing(f"{_STATUS_COMMAND} mentions neither SELinux nor AppArmor", _STATUS_COMMAND)
    # An unreadable log may contain denials, so an error message marks the facts as incomplete.
    evidence.note_error_line(_STATUS_COMMAND)
    evidence.note_error_line(_KERNEL_LOG)
    audit_log_denials = evidence.parse_nonblank_section(_STATUS_COMMAND, listings.get("audit"), parse_access_denials) or []
    denials = _group_denials(audit_log_denials + _denials_in_kernel_log(evidence), now=_host_time_s(preamble=listings.get("")))
    if apparmor_status:
        apparmor_status["enforced"].sort()
        apparmor_status["complaining"].sort()
    return Security(selinux=selinux_status, apparmor=apparmor_status, denials=denials)


def _host_time_s(preamble: Section | None) -> int | None:
    """Return the host's time in epoch seconds from the first line of the command's output, or None if it is missing."""
    if preamble is None:
        return None
    now = logtime.parse_host_clock(preamble.text.split("\n", 1)[0])
    return now.epoch_s if now else None


def _denials_in_kernel_log(evidence: Evidence) -> list[Denial]:
    """List the denials in the kernel log, which receives them if auditd is not running."""
    text = evidence.text_optional(_KERNEL_LOG, accept=None)
    if text is None:
        return []
    lines = [f"{line}\n" for line in text.split("\n") if "apparmor=" in line or "avc:" in line]
    return parse_access_denials("".join(lines)).data


def _group_denials(occurrences: list[Denial], now: float | None) -> list[Denial]:
    """Merge identical denials and list them, most frequent first. `now` is the host's time in epoch seconds."""
    groups: dict[tuple[Any, ...], list[Denial]] = {}
    for occurrence in occurrences:
        groups.setdefault(_denial_key(occurrence), []).append(occurrence)
    denials = [_merge_occurrences(group, now) for group in groups.values()]
    return sorted(denials, key=lambda denial: (-denial["count"], str(denial)))


def _merge_occurrences(occurrences: list[Denial], now: float | None) -> Denial:
    """Merge the occurrences of one denial into an entry with their count, and the time and age of the latest."""
    times = [occurrence["last_epoch_s"] for occurrence in occurrences if occurrence["last_epoch_s"] is not None]
    last_time = max(times, default=None)
    return {**occurrences[0], "count": len(occurrences), "last_epoch_s": last_time, "age_s": age_s(last_time, now)}


_MODES: dict[str, SelinuxMode] = {mode: mode for mode in get_args(SelinuxMode)}
_SESTATUS_FIELD = re.compile(r"([A-Z][A-Za-z0-9_ /]{1,50}):\s+(\S.*)")
# The booleans of `sestatus -b`. None of them concerns the programs that are checked.
_POLICY_BOOLEAN_LINE = re.compile(r"Policy booleans:|[a-z0-9_]{1,80} +(?:on|off)")
_SYSFS_ENFORCE_FLAG = re.compile(r"(?:/\S*/enforce:)?([01])")


def parse_selinux(text: str) -> Parsed[Selinux]:
    """Parse the SELinux mode from `getenforce` (one word), /sys/fs/selinux/enforce (0 or 1, read with `grep .`) or `sestatus`.

    Example input:
        SELinux status:                 enabled
        Current mode:                   enforcing
    """
    scan = Scan(text)
    status = blank(Selinux)
    has_status_field = False
    for line, stripped in nonblank(text):
        if stripped.lower() in _MODES:
            status["mode"] = _MODES[stripped.lower()]
        elif not line.terminated:
            scan.reject(line)
        elif sysfs := _SYSFS_ENFORCE_FLAG.fullmatch(stripped):
            status["mode"] = "enforcing" if sysfs.group(1) == "1" else "permissive"
        elif field := _SESTATUS_FIELD.fullmatch(stripped):
            name, value = field.groups()
            has_status_field = has_status_field or name in ("SELinux status", "Current mode")
            _update_mode(status, name, value.lower())
        elif not _POLICY_BOOLEAN_LINE.fullmatch(stripped):
            scan.reject(line)
    return scan.result(status, understood=has_status_field or status["mode"] is not None)


def _update_mode(status: Selinux, name: str, value: str) -> None:
    """Set the SELinux mode if this field of `sestatus` determines it. `value` must be in lower case."""
    if name == "SELinux status" and value == "disabled":
        status["mode"] = "disabled"
    elif name == "Current mode" and value in _MODES:
        status["mode"] = _MODES[value]


_PROFILE = re.compile(r"(\S.{0,400}) \((enforce|complain|kill|unconfined|prompt|mixed)\)")


def parse_apparmor(text: str) -> Parsed[Apparmor]:
    """Parse whether AppArmor is enabled, and its profiles in the kernel's order.

    The text is /sys/module/apparmor/parameters/enabled followed by /sys/kernel/security/apparmor/profiles:

        Y
        /usr/sbin/ntpd (enforce)
    """
    scan = Scan(text)
    status = Apparmor(enabled=None, enforced=[], complaining=[])
    for line, stripped in scan.complete_lines():
        if stripped in ("Y", "N"):
            status["enabled"] = stripped == "Y"
        elif profile := _PROFILE.fullmatch(stripped):
            name, mode = profile.groups()
            status["enabled"] = True
            if mode in ("enforce", "kill"):
                status["enforced"].append(name)
            elif mode == "complain":
                status["complaining"].append(name)
        else:
            scan.reject(line)
    return scan.result(status, understood=status["enabled"] is not None)


_AUDIT_EVENT_ID = re.compile(r"audit\(([0-9]{1,12}(?:\.[0-9]{1,6})?):[0-9]{1,12}\)")
_AVC = re.compile(r"avc: {1,2}denied {1,2}\{ ([^{}]{1,300}) \} for ")
_APPARMOR = re.compile(r'apparmor="(DENIED|ALLOWED|AUDIT|STATUS|ERROR|HINT|KILLED)"')
_AUDIT_FIELD = re.compile(r'\b([a-z_]{1,20})=("[^"]{0,4096}"|[^\s"]{1,4096})')
_HEX = re.compile(r"(?:[0-9A-F]{2}){2,128}")
# Other audit records, and the separators and notices that ausearch adds.
_OTHER_RECORD = re.compile(r"type=[A-Z0-9_]+(?:\[[0-9]+\])? msg=.*|node=\S+ type=.*|----|time->.*|<no matches>")
_MAX_RECORD_LENGTH = 8192


def parse_access_denials(text: str) -> Parsed[list[Denial]]:
    """Parse SELinux and AppArmor denials from audit.log, the kernel log or ausearch.

    type=AVC msg=audit(1437613933.123:456): avc:  denied  { read } for  pid=1440 comm="java" name="x" scontext=… tclass=file permissive=0
    audit: type=1400 audit(1437613933.123:456): apparmor="DENIED" operation="open" profile="libvirt-…" name="/x" pid=9 comm="qemu"

    Returns:
        One denial per occurrence, in log order and with `age_s` left None. Other audit records are skipped.
    """
    scan = Scan(text)
    denials: list[Denial] = []
    has_other_records = False
    for line, stripped in scan.complete_lines():
        denial = _parse_denial(stripped)
        if denial is not None:
            denials.append(denial)
        elif _is_other_audit_line(stripped):
            has_other_records = True
        else:
            scan.reject(line)
    return scan.result(denials, understood=bool(denials) or has_other_records)


def _is_other_audit_line(line: str) -> bool:
    """Return whether a line that was not parsed as a denial is still valid audit output, and can be skipped silently."""
    if _OTHER_RECORD.fullmatch(line) or _APPARMOR.search(line):
        return True
    # An SELinux message ("avc:") in the kernel log may be a denial that could not be parsed, so it must be reported.
    return _AUDIT_EVENT_ID.search(line) is not None and "avc:" not in line


def _parse_denial(line: str) -> Denial | None:
    """Parse an audit line as an SELinux or AppArmor denial, or return None if it is neither or is too long."""
    if len(line) > _MAX_RECORD_LENGTH:
        return None
    return _selinux_denial(line) or _apparmor_denial(line)


def _selinux_denial(line: str) -> Denial | None:
    """Parse an audit line with "avc: denied { read } for …", or return None for any other line."""
    avc = _AVC.search(line)
    if avc is None:
        return None
    fields = _parse_audit_fields(line[avc.end() :])
    permissive = fields.get("permissive")
    return Denial(
        system="selinux",
        enforced=None if permissive is None else permissive == "0",
        command=fields.get("comm"),
        action=avc.group(1),  # the permissions in braces
        subject=fields.get("scontext"),
        object=fields.get("path") or fields.get("name") or fields.get("capability") or fields.get("dest"),
        object_class=fields.get("tclass"),
        count=1,
        last_epoch_s=_epoch_s(line),
        age_s=None,
    )


def _apparmor_denial(line: str) -> Denial | None:
    """Parse an audit line about a violation of an AppArmor profile, or return None for any other line.

    ALLOWED marks a violation that was only logged, because the profile is in complain mode.
    """
    verdict = _APPARMOR.search(line)
    if verdict is None or verdict.group(1) not in ("DENIED", "ALLOWED", "KILLED"):
        return None
    fields = _parse_audit_fields(line[verdict.end() :])
    return Denial(
        system="apparmor",
        enforced=verdict.group(1) != "ALLOWED",
        command=fields.get("comm"),
        action=fields.get("operation", ""),
        subject=fields.get("profile"),
        object=fields.get("name") or fields.get("capname"),
        object_class=None,
        count=1,
        last_epoch_s=_epoch_s(line),
        age_s=None,
    )


def _epoch_s(line: str) -> float | None:
    """Return the epoch time in an audit line's "audit(1437613933.123:456)", or None if there is none."""
    event = _AUDIT_EVENT_ID.search(line)
    return float(event.group(1)) if event else None


def _parse_audit_fields(text: str) -> dict[str, str]:
    """Parse the name=value and name="value" pairs of an audit line, keeping the first value of each name.

    The kernel hex-encodes a string that contains spaces or quotes, so unquoted names and paths are decoded.
    """
    fields: dict[str, str] = {}
    for name, value in _AUDIT_FIELD.findall(text):
        if value.startswith('"'):
            fields.setdefault(name, value[1:-1])
        elif name in ("comm", "name", "path", "profile") and _HEX.fullmatch(value):
            fields.setdefault(name, bytes.fromhex(value).decode("utf-8", "replace").replace("\x00", " "))
        else:
            fields.setdefault(name, value)
    return fields
