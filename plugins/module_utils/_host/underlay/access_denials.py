# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""SELinux and AppArmor denials from audit.log, the kernel log or ausearch.

type=AVC msg=audit(1437613933.123:456): avc:  denied  { read } for  pid=1440 comm="java" name="x" scontext=… tclass=file permissive=0
audit: type=1400 audit(1437613933.123:456): apparmor="DENIED" operation="open" profile="libvirt-…" name="/x" pid=9 comm="qemu"
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Denial(TypedDict):
    """One event. Missing fields are None."""

    system: str  # selinux or apparmor
    enforced: bool | None  # False in permissive or complain mode; None on old kernels
    epoch_s: float | None
    pid: int | None
    command: str | None  # the process's name, cut to 15 characters by the kernel
    action: str  # permissions, or AppArmor's operation
    subject: str | None  # SELinux context of the process, or the AppArmor profile
    object: str | None  # the target: a name, path or capability
    object_class: str | None  # SELinux: file, tcp_socket, …


_EVENT = re.compile(r"audit\(([0-9]{1,12}(?:\.[0-9]{1,6})?):[0-9]{1,12}\)")
_AVC = re.compile(r"avc: {1,2}denied {1,2}\{ ([^{}]{1,300}) \} for ")
_APPARMOR = re.compile(r'apparmor="(DENIED|ALLOWED|AUDIT|STATUS|ERROR|HINT|KILLED)"')
_FIELD = re.compile(r'\b([a-z_]{1,20})=("[^"]{0,4096}"|[^\s"]{1,4096})')
_HEX = re.compile(r"(?:[0-9A-F]{2}){2,128}")
# Other records of the same log, and the frame of ausearch.
_OTHER = re.compile(r"type=[A-Z0-9_]+(?:\[[0-9]+\])? msg=.*|node=\S+ type=.*|----|time->.*|<no matches>")
_MAX_LENGTH = 8192


def parse(text: str) -> Parsed[list[Denial]]:
    """The denials in log order. Other lines are skipped."""
    scan = Scan(text)
    denials: list[Denial] = []
    has_other_records = False
    for line, stripped in scan.complete_lines():
        denial = _denial(stripped)
        if denial is not None:
            denials.append(denial)
        elif _is_other_record(stripped):
            has_other_records = True
        else:
            scan.reject(line)
    return scan.result(denials, understood=bool(denials) or has_other_records)


def _is_other_record(record: str) -> bool:
    if _OTHER.fullmatch(record) or _APPARMOR.search(record):
        return True
    return _EVENT.search(record) is not None and "avc:" not in record


def _denial(record: str) -> Denial | None:
    if len(record) > _MAX_LENGTH:
        return None
    return _selinux_denial(record) or _apparmor_denial(record)


def _selinux_denial(record: str) -> Denial | None:
    avc = _AVC.search(record)
    if avc is None:
        return None
    fields = _fields(record[avc.end() :])
    permissive = fields.get("permissive")
    return Denial(
        system="selinux",
        enforced=None if permissive is None else permissive == "0",
        epoch_s=_epoch_s(record),
        pid=maybe_integer(fields.get("pid", "")),
        command=fields.get("comm"),
        action=avc.group(1),
        subject=fields.get("scontext"),
        object=fields.get("path") or fields.get("name") or fields.get("capability") or fields.get("dest"),
        object_class=fields.get("tclass"),
    )


def _apparmor_denial(record: str) -> Denial | None:
    verdict = _APPARMOR.search(record)
    if verdict is None or verdict.group(1) not in ("DENIED", "ALLOWED", "KILLED"):
        return None
    fields = _fields(record[verdict.end() :])
    return Denial(
        system="apparmor",
        enforced=verdict.group(1) != "ALLOWED",
        epoch_s=_epoch_s(record),
        pid=maybe_integer(fields.get("pid", "")),
        command=fields.get("comm"),
        action=fields.get("operation", ""),
        subject=fields.get("profile"),
        object=fields.get("name") or fields.get("capname"),
        object_class=None,
    )


def _epoch_s(record: str) -> float | None:
    event = _EVENT.search(record)
    return float(event.group(1)) if event else None


def _fields(text: str) -> dict[str, str]:
    """name=value and name="value"; the kernel writes a value with blanks or quotes in it as hexadecimal digits."""
    fields: dict[str, str] = {}
    for name, value in _FIELD.findall(text):
        if value.startswith('"'):
            fields.setdefault(name, value[1:-1])
        elif name in ("comm", "name", "path", "profile") and _HEX.fullmatch(value):
            fields.setdefault(name, bytes.fromhex(value).decode("utf-8", "replace").replace("\x00", " "))
        else:
            fields.setdefault(name, value)
    return fields
