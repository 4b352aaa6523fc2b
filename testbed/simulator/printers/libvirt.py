# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the output of vm.libvirt for a host's VMs."""

from __future__ import annotations

import json

from simulator.model import Host, Vm

# By `Vm.guest`: the state and reason in the status file, QEMU's process state, and the shutdown reason in the log.
_INDICATORS = {
    "running": ("running", "booted", "S", None),
    "link_down": ("running", "booted", "S", None),
    "frozen": ("running", "booted", "T", None),
    "paused": ("paused", "user", "S", None),
    "starting": ("paused", "starting up", "S", None),
    "arriving": ("paused", "migration", "S", None),
    "leaving": ("paused", "migration", "S", None),
    "migrated": ("running", "migrated", "S", None),
    "destroyed": (None, None, "none", "destroyed"),
    "stopped": (None, None, "none", "shutdown"),
    "crashed": (None, None, "none", "crashed"),
    "failed": (None, None, "none", "failed early"),
}


def domains(host: Host) -> str:
    rows = [_domain(vm) for vm in host.vms if vm.guest or (vm.exists and vm.carrier)]
    rows.append({"installed": True, "version": host.libvirt_version})
    return "".join(json.dumps(row, separators=(",", ":"), ensure_ascii=False) + "\n" for row in rows)


def _domain(vm: Vm) -> dict[str, object]:
    status, reason, process, ended = _INDICATORS[vm.guest or "running"]
    held = "yes" if vm.exists and vm.carrier else "no"
    link = "down" if vm.guest == "link_down" else None
    defined = "no" if vm.guest == "arriving" else "yes"
    interface = {"mac": vm.mac, "tap": vm.tap, "type": "ethernet", "managed": None, "link": link, "held": held if status else None}
    return {
        "domain": f"instance-{vm.port[:8][::-1]}", "uuid": vm.server, "defined": defined,
        "status": status, "reason": reason, "process": process, "ended": ended,
        "name": vm.name, "project_id": vm.project, "project": vm.project_name, "interfaces": [interface],
    }  # fmt: skip
