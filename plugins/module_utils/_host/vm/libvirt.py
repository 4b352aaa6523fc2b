# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""libvirt's domains as roles/vm/files/libvirt.awk prints them: a line of JSON for each, and a last one about libvirt.

{"domain":"instance-0000002a","uuid":"6c0f…","defined":"yes","status":"running","reason":"booted","process":"S","ended":null,…}
{"installed":true,"version":"9.0.0"}

status, reason  from the status file; null without one, and "broken" if a file of the domain is not whole
process         the state letter of its QEMU; "none" without one, and null if processes could not be listed
ended           the last reason in its log, or one of ours (see Domain)
"""

from __future__ import annotations

import json
from typing import Any, Literal, Mapping, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, NotApplicable, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed

State = Literal["running", "paused", "frozen", "stopped", "crashed", "failed", "unknown"]


class Interface(TypedDict):
    mac: Annotated[str | None, "The VM's MAC address."]
    tap: Annotated[str | None, "Name of its interface on the host."]
    managed: Annotated[bool, "Whether it is a plain tap (type ethernet) that libvirt creates and deletes."]
    link_up: Annotated[bool, "False if its link was set down in libvirt."]
    held: Annotated[bool | None, "Whether QEMU holds the tap; null without a process, or if the kernel does not show it."]


class Domain(TypedDict):
    name: Annotated[str, "libvirt's name, for virsh."]
    uuid: Annotated[str | None, "Its UUID, which is the VM's ID in Nova."]
    server_name: Annotated[str | None, "The VM's name in Nova: a tenant's free text, which may be out of date."]
    project_id: Annotated[str | None, "ID of its project."]
    project_name: Annotated[str | None, "The project's name when the VM was created."]
    defined: Annotated[bool, "Whether it has a definition, and so outlasts its process."]
    state: Annotated[State, "running, paused, frozen (QEMU is stopped by a signal), stopped, crashed, failed (to start) or unknown."]
    reason: Annotated[
        str | None,
        "libvirt's reason, such as user, ioerror, shutdown, destroyed or saved. Or: stale (a status file without a process), killed (by "
        "another program), unrecorded (its log shows no end), failed early (before QEMU ran). For an unknown state, why.",
    ]
    interfaces: Annotated[list[Interface], "Its network interfaces."]


class Libvirt(TypedDict):
    """libvirt's guests. Only root can read them."""

    version: Annotated[str | None, "The installed daemon's version; null if it is not on the host's path."]
    domains: Annotated[list[Domain], "The domains that run or are defined here."]


class Listing(Libvirt):
    installed: bool | None  # None if the last line is missing


_LIBVIRT = "vm.libvirt"
_STATES_BY_END: Mapping[str | None, State] = {
    "crashed": "crashed",
    "daemon": "crashed",
    "killed": "crashed",
    "unrecorded": "crashed",
    "failed": "failed",
    "failed early": "failed",
}
# Further states in which QEMU lives and the guest does not run, as reasons of a pause.
_PAUSES = {"crashed": "panicked", "pmsuspended": "pmsuspended", "shutdown": "shutdown"}


@subsystem("libvirt", [_LIBVIRT], groups=["compute"])
def build(evidence: Evidence) -> Libvirt:
    evidence.require_command(_LIBVIRT)
    listing = evidence.read(_LIBVIRT, parse, empty_is_known=False)
    if listing["installed"] is False:
        raise NotApplicable("libvirt is not installed")
    return Libvirt(version=listing["version"], domains=listing["domains"])


def parse(text: str) -> Parsed[Listing]:
    """The domains in the host's order. Names have only printable characters."""
    scan = Scan(text)
    listing = Listing(installed=None, version=None, domains=[])
    for line, stripped in scan.complete_lines():
        row = _json_object(stripped)
        if isinstance(row.get("installed"), bool):
            listing["installed"] = row["installed"]
            listing["version"] = _text(row, "version")
        elif _text(row, "domain") and isinstance(row.get("interfaces"), list):
            listing["domains"].append(_domain(row))
        else:
            scan.reject(line)
    has_end = listing["installed"] is not None
    return scan.result(listing, understood=has_end or bool(listing["domains"]), incomplete=not has_end)


def _json_object(line: str) -> Mapping[str, Any]:
    try:
        return json.loads(line) if line.startswith("{") else {}
    except (ValueError, RecursionError):
        return {}


def _text(row: Mapping[str, Any], key: str) -> str | None:
    value = row.get(key)
    if not isinstance(value, str) or value == "N/A":  # Nova's word for a name that it does not know
        return None
    if not value.isprintable():
        value = "".join(character if character.isprintable() else " " for character in value)
    return value.strip() or None


def _domain(row: Mapping[str, Any]) -> Domain:
    state, reason = _state(row)
    return Domain(
        name=_text(row, "domain") or "",
        uuid=_text(row, "uuid"),
        server_name=_text(row, "name"),
        project_id=_text(row, "project_id"),
        project_name=_text(row, "project"),
        defined=row.get("defined") == "yes",
        state=state,
        reason=reason,
        interfaces=[_interface(interface) for interface in row["interfaces"] if isinstance(interface, dict)],
    )


def _state(row: Mapping[str, Any]) -> tuple[State, str | None]:
    """A domain's state and the reason for it. libvirt's status file is only trusted where the process list agrees with it."""
    status = _text(row, "status")
    process = _text(row, "process")
    if status == "broken":
        return "unknown", "libvirt's file is broken"
    if process is None:
        return "unknown", "processes could not be listed"
    if process != "none":
        return _state_with_process(status, _text(row, "reason"), process)
    if status is None:
        end = _text(row, "ended")
        return _STATES_BY_END.get(end, "stopped"), end
    if status in ("shutdown", "shutoff") or row.get("reason") == "starting up":
        return "unknown", "it is being started or stopped"
    return "crashed", "stale"


def _state_with_process(status: str | None, reason: str | None, process: str) -> tuple[State, str | None]:
    if process == "T":
        return "frozen", None
    if status == "running":
        return "running", reason
    if status == "paused":
        return "paused", reason
    if status in _PAUSES:
        return "paused", _PAUSES[status]
    return "unknown", "its QEMU runs, but libvirt does not show it as running"


def _interface(row: Mapping[str, Any]) -> Interface:
    held = _text(row, "held")
    return Interface(
        mac=_text(row, "mac"),
        tap=_text(row, "tap"),
        managed=row.get("type") == "ethernet" and row.get("managed") != "no",
        link_up=row.get("link") != "down",
        held=None if held is None else held == "yes",
    )
