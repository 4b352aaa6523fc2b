# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three hosts have been dead for weeks. With waivers they fail no gate, and without waivers they hide no new fault."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import layout, simulate, write
from simulator.model import STARTED, Fleet, Host

from tests.support.runs.live_runs import begin, finish

pytestmark = pytest.mark.parametrize("size", [30, 300])

NOW = datetime.fromtimestamp(STARTED, UTC)
MAX_LINES = 60


def test_smoke_is_green_without_dead_hosts(size: int, tmp_path: Path) -> None:
    diagnosis = _diagnose(_smoke_record(layout.build(size, "v5", 1), tmp_path, waived=[]))
    assert not diagnosis["verdict"]["exceeded"]


def test_smoke_is_green_once_the_dead_hosts_are_waived(size: int, tmp_path: Path) -> None:
    fleet, dead = _fleet_with_dead_hosts(size)
    diagnosis = _diagnose(_smoke_record(fleet, tmp_path, waived=dead))
    assert [cause["title"] for cause in diagnosis["causes"]] == []
    assert [function["name"] for function in diagnosis["functions"] if function["state"] in ("broken", "unknown")] == []
    assert not diagnosis["verdict"]["exceeded"]


@pytest.mark.parametrize("has_vms", [True, False], ids=["with-vms", "empty"])
def test_a_fourth_dead_host_fails_smoke_despite_the_waivers(size: int, has_vms: bool, tmp_path: Path) -> None:
    fleet, dead = _fleet_with_dead_hosts(size)
    fourth = _live_compute(fleet)
    _switch_off(fleet, fourth, has_vms)
    diagnosis = _diagnose(_smoke_record(fleet, tmp_path, waived=dead))
    assert diagnosis["verdict"]["exceeded"]


def test_a_new_fault_of_one_vm_is_shown_after_the_larger_outage(size: int, tmp_path: Path) -> None:
    earlier, _dead = _fleet_with_dead_hosts(size)
    _diagnose(_troubleshoot_record(earlier, tmp_path, NOW - timedelta(weeks=2)))
    fleet, dead = _fleet_with_dead_hosts(size)
    victim = _live_compute(fleet).vms[0]
    victim.in_datapath = False
    record = _troubleshoot_record(fleet, tmp_path, NOW)
    diagnosis = _diagnose(record)
    assert not Analysis(record).write_reports()
    screen = (record.path / "screen.txt").read_text("utf-8")

    outage, new, *others = diagnosis["causes"]
    old = [outage, *others]
    assert diagnosis["verdict"]["exceeded"]
    assert [vm["port"] for vm in new["impact"]["vms"]] == [victim.port], screen
    assert {host.name for host in dead} <= {finding["subject"]["host"] for cause in old for finding in cause["findings"]}, screen
    before_the_third_cause = re.split(r"^ *3  ", screen, flags=re.MULTILINE)[0]
    assert victim.tap in before_the_third_cause, screen
    assert len(screen.splitlines()) <= MAX_LINES, screen


def _fleet_with_dead_hosts(size: int) -> tuple[Fleet, list[Host]]:
    """Return a fleet and its three dead hosts.

    The first still has several VMs, so its impact is greater than that of a fault on a single VM.
    """
    fleet = layout.build(size, "v5", 1)
    fleet.age_s = int(timedelta(weeks=3).total_seconds())
    dead = [host for host in fleet.of("compute") if len(host.vms) > 1][:3]
    for host in dead:
        _switch_off(fleet, host, has_vms=host is dead[0])
    return fleet, dead


def _switch_off(fleet: Fleet, host: Host, has_vms: bool) -> None:
    host.powered = False
    if not has_vms:
        host.vms = []
    for neighbour in fleet.agents:
        if neighbour.rack == host.rack and neighbour is not host:
            neighbour.neighbours[host.address] = (neighbour.underlay, host.links[host.underlay].mac, "FAILED")


def _live_compute(fleet: Fleet) -> Host:
    return [host for host in fleet.of("compute") if host.powered][-1]


def _troubleshoot_record(fleet: Fleet, directory: Path, started: datetime) -> Record:
    """Write the record of a run that began at this time."""
    record = write.write(simulate.fleet_state(fleet), directory / started.strftime("%Y-%m-%dT%H-%M-%S"))
    record.update_manifest({"started": started.isoformat(), "finished": (started + timedelta(minutes=1)).isoformat()})
    return record


def _smoke_record(fleet: Fleet, directory: Path, waived: list[Host]) -> Record:
    waivers = [{"check": "*", "host": host.name, "reason": "Waits for a new mainboard.", "until": "2999-01-01"} for host in waived]
    record = Record.create(directory / "smoke", {**write.manifest(fleet), "kind": "smoke", "waivers": waivers})
    for name, (first, second) in write.host_outputs(simulate.fleet_state(fleet)):
        write.write_host(record, fleet, name, first, second)
    return record


def _diagnose(record: Record) -> dict[str, Any]:
    diagnosis = finish(begin(record))
    assert not diagnosis["tool_errors"]
    return diagnosis
