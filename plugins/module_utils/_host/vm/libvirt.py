# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse libvirt's domains from the output of roles/vm/files/libvirt.awk.

The script prints one line of JSON per domain, and a final line about libvirt itself:

    {"domain":"instance-0000002a","uuid":"6c0f…","defined":"yes","status":"running","reason":"booted","process":"S","ended":null,…}
    {"installed":true,"version":"9.0.0"}

A domain's state is derived from these keys:

- `status` and `reason` come from its status file, and are null without one. The status is "broken" if one of its files is incomplete.
- `process` is the state letter of its QEMU process: "none" without a process, and null if processes could not be listed.
- `ended` is the last shutdown reason in its log, or a reason that the script inferred (see Domain.reason).
- `ended_s` is the age of the last start or end in its log, in seconds.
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
    """One network interface of a VM."""

    mac: Annotated[str | None, "The VM's MAC address."]
    tap: Annotated[str | None, "Name of its interface on the host."]
    managed: Annotated[bool, "Whether it is a plain tap (type ethernet) that libvirt creates and deletes."]
    link_up: Annotated[bool, "False if its link was set down in libvirt."]
    held: Annotated[bool | None, "Whether QEMU holds the tap; null without a process, or if the kernel does not show it."]


class Domain(TypedDict):
    """One VM as libvirt knows it."""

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
        "another program), terminated (by a signal, without a logged reason), unrecorded (its log shows no end), failed early (before QEMU "
        "ran). For an unknown state, why.",
    ]
    ended_s: Annotated[int | None, "Time since its log showed its end, in seconds; null if it runs, or if its log shows none."]
    blocked: Annotated[bool, "Whether its QEMU process is waiting in the kernel (state D), which normally lasts only a moment."]
    interfaces: Annotated[list[Interface], "Its network interfaces."]


class Libvirt(TypedDict):
    """libvirt's VMs. Only root can read them."""

    version: Annotated[str | None, "The installed daemon's version; null if it is not on the host's path."]
    domains: Annotated[list[Domain], "The domains that run or are defined here."]


class Listing(Libvirt):
    """The parsed output of libvirt.awk."""

    installed: bool | None  # None if the last line is missing


_LIBVIRT = "vm.libvirt"
_STATE_BY_END_REASON: Mapping[str | None, State] = {
    "crashed": "crashed",
    "daemon": "crashed",
    "killed": "crashed",
    "unrecorded": "crashed",
    "failed": "failed",
    "failed early": "failed",
}
# Other libvirt states in which QEMU is alive but the VM does not run. They are reported as paused, with these reasons.
_PAUSE_REASON_BY_STATUS = {"crashed": "panicked", "pmsuspended": "pmsuspended", "shutdown": "shutdown"}


@subsystem("libvirt", [_LIBVIRT], groups=["compute"])
def build(evidence: Evidence) -> Libvirt:
    """Build the facts about libvirt's version and the VMs on this host.

    Raises:
        NotApplicable: libvirt is not installed, or the command was not run on this host.
        Missing: The command gave no usable output.
    """
    evidence.require_command(_LIBVIRT)
    listing = evidence.read(_LIBVIRT, parse, allow_empty=False)
    if listing["installed"] is False:
        raise NotApplicable("libvirt is not installed")
    return Libvirt(version=listing["version"], domains=listing["domains"])


def parse(text: str) -> Parsed[Listing]:
    """Parse the JSON lines of libvirt.awk: one per domain, then a final line that says whether libvirt is installed.

    The domains keep their order, and unprintable characters in names become spaces. Without the final line, the result is incomplete.
    """
    scan = Scan(text)
    listing = Listing(installed=None, version=None, domains=[])
    for line, stripped in scan.complete_lines():
        row = _json_object(stripped)
        if isinstance(row.get("installed"), bool):
            listing["installed"] = row["installed"]
            listing["version"] = _clean_string(row, "version")
        elif _clean_string(row, "domain") and isinstance(row.get("interfaces"), list):
            listing["domains"].append(_build_domain(row))
        else:
            scan.reject(line)
    has_final_line = listing["installed"] is not None
    return scan.result(listing, understood=has_final_line or bool(listing["domains"]), incomplete=not has_final_line)


def _json_object(line: str) -> Mapping[str, Any]:
    """Parse a line as a JSON object, or return an empty mapping if it is not one."""
    try:
        return json.loads(line) if line.startswith("{") else {}
    except (ValueError, RecursionError):
        return {}


def _clean_string(row: Mapping[str, Any], key: str) -> str | None:
    """Return the string under `key` with unprintable characters replaced by spaces, or None if it is missing, blank or "N/A"."""
    value = row.get(key)
    if not isinstance(value, str) or value == "N/A":  # Nova's placeholder for an unknown name
        return None
    if not value.isprintable():
        value = "".join(character if character.isprintable() else " " for character in value)
    return value.strip() or None


def _build_domain(row: Mapping[str, Any]) -> Domain:
    """Build a VM's facts from the JSON object that libvirt.awk printed for it."""
    state, reason = _domain_state(row)
    ended_s = (_clean_string(row, "ended_s") or "")[:12]
    return Domain(
        name=_clean_string(row, "domain") or "",
        uuid=_clean_string(row, "uuid"),
        server_name=_clean_string(row, "name"),
        project_id=_clean_string(row, "project_id"),
        project_name=_clean_string(row, "project"),
        defined=row.get("defined") == "yes",
        state=state,
        reason=reason,
        ended_s=int(ended_s) if ended_s.isdecimal() and reason != "unrecorded" else None,
        blocked=_clean_string(row, "process") == "D",
        interfaces=[_build_interface(interface) for interface in row["interfaces"] if isinstance(interface, dict)],
    )


def _domain_state(row: Mapping[str, Any]) -> tuple[State, str | None]:
    """Determine a VM's (state, reason) from libvirt's status file, its QEMU process and its log.

    In `row`, "status" comes from the status file, "process" is QEMU's process state ("none" without a process), and "ended" is the last
    shutdown reason in the log.

    The status file is only trusted where the process list agrees with it. A status file without a process means a crash, unless the VM is
    just starting or stopping. If both are absent, the log shows how the VM ended.
    """
    status = _clean_string(row, "status")
    process_state = _clean_string(row, "process")
    if status == "broken":
        return "unknown", "libvirt's file is broken"
    if process_state is None:
        return "unknown", "processes could not be listed"
    if process_state != "none":
        return _state_with_process(status, _clean_string(row, "reason"), process_state)
    if status is None:
        end_reason = _clean_string(row, "ended")
        return _STATE_BY_END_REASON.get(end_reason, "stopped"), end_reason
    if status in ("shutdown", "shutoff") or row.get("reason") == "starting up":
        return "unknown", "it is being started or stopped"
    return "crashed", "stale"


def _state_with_process(status: str | None, reason: str | None, process_state: str) -> tuple[State, str | None]:
    """Determine the (state, reason) of a VM whose QEMU process exists.

    `status` and `reason` come from libvirt's status file. `process_state` is the state letter as in ps, where T means stopped by a signal.
    """
    if process_state == "T":
        return "frozen", None
    if status == "running":
        return "running", reason
    if status == "paused":
        return "paused", reason
    if status in _PAUSE_REASON_BY_STATUS:
        # QEMU is alive, but the guest has panicked, is suspended or is shutting down.
        return "paused", _PAUSE_REASON_BY_STATUS[status]
    return "unknown", "its QEMU runs, but libvirt does not show it as running"


def _build_interface(row: Mapping[str, Any]) -> Interface:
    """Build a VM interface from its JSON object.

    `managed` means that libvirt creates and deletes the tap. `held` means that QEMU has the tap open, and is None if unknown.
    """
    held = _clean_string(row, "held")
    return Interface(
        mac=_clean_string(row, "mac"),
        tap=_clean_string(row, "tap"),
        managed=row.get("type") == "ethernet" and row.get("managed") != "no",
        link_up=row.get("link") != "down",
        held=None if held is None else held == "yes",
    )
