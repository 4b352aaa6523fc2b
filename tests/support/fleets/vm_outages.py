# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ways in which the generator can cut off one running VM, and what a run must then report."""

from __future__ import annotations

import csv
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import layout, simulate, tenants, write
from simulator.model import Fleet, Host, StaleHost, Vm
from simulator.output_edits import NodeEdit, OutputEdit

_DEAD_ID = "3d5a90c7-61be-4f28-9c04-a7e2b81f6d53"
_FIELDS_OF_VM: dict[str, dict[str, Any]] = {
    "tap-is-gone": {"exists": False},
    "tap-is-down": {"admin_up": False},
    "tap-is-not-held": {"carrier": False},
    "not-in-datapath": {"in_datapath": False},
    "inactive": {"active": False},
    "unbound": {"bound": False},
}
WAYS = (*_FIELDS_OF_VM, "disabled-behind-neutron", "bound-to-neighbour", "bound-to-former-id", "bound-to-scrapped-host")


def cloud() -> Fleet:
    """Build a small healthy cloud with several tenants."""
    fleet = layout.build(9, "v5", 3)
    tenants.populate(fleet, 24)
    return fleet


def vms_of(fleet: Fleet) -> list[tuple[Host, Vm]]:
    """Return every VM with its host."""
    return [(host, vm) for host in fleet.agents for vm in host.vms]


def run(fleet: Fleet, path: Path) -> tuple[bool, set[str]]:
    """Diagnose the fleet, and return whether the run is green and which ports affected.csv lists."""
    record = write.write(simulate.fleet_state(fleet), path)
    analysis = Analysis(record)
    diagnosis = analysis.diagnosis
    errors = [*diagnosis["tool_errors"], *analysis.write_reports()]
    assert not errors, errors
    file = path / "affected.csv"
    lines = file.read_text("utf-8").splitlines() if file.exists() else []
    return not diagnosis["verdict"]["exceeded"], {row["port_id"] for row in csv.DictReader(lines)}


def assert_found_alone(way: str, number: int, path: Path) -> None:
    """Cut off the VM with this number. The run must not be green, and must list that VM alone."""
    fleet = cloud()
    host, vm = vms_of(fleet)[number]
    _cut(fleet, host, vm, way)
    is_green, ports = run(fleet, path)
    assert not is_green, f"the run is green, and {vm.port} on {host.name} has no network"
    assert ports == {vm.port}, f"affected.csv lists {sorted(ports)}, not {vm.port}"


def _cut(fleet: Fleet, host: Host, vm: Vm, way: str) -> None:
    """Cut a running VM off in one of the WAYS."""
    vm.guest = "running"
    vm.rx.more_packets = vm.tx.more_packets = 0
    if way in _FIELDS_OF_VM:
        for field, value in _FIELDS_OF_VM[way].items():
            setattr(vm, field, value)
        return
    if way == "disabled-behind-neutron":
        # Vm.port_admin_up would disable it in Neutron too, which is a tenant's choice.
        change = NodeEdit("Port", id=vm.port, set={"admin_state_up": False})
        fleet.of("api")[0].edits.append(OutputEdit(command="topology.nsdb", nodes=[change]))
        return
    vm.in_datapath = False
    if way == "bound-to-neighbour":
        vm.bound_to = next(other.agent.host_id for other in fleet.of("compute") if other.agent and other is not host)
    else:
        vm.bound_to = _DEAD_ID
        fleet.stale.append(StaleHost(_DEAD_ID, host.name if way == "bound-to-former-id" else "compute0", []))
