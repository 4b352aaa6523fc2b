# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of incidents and the report's timeline tell open from fixed, and an outage from lost redundancy."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.incidents.period import History
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.incidents.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Cloud, Incident, IncidentLog
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support import records
from tests.support.runs.live_runs import begin, dated, finish, log_in

START = datetime(2026, 12, 10, 3, tzinfo=UTC)
END = START + timedelta(minutes=30)
OUTAGE = {"functions": ["dhcp"], "critical_since": START}
LOST_REDUNDANCY = {"impact": "no VM is affected; 1 of 2 gateways is left"}


def heading_of(colour: bool = False, **fields: Any) -> str:
    """Return the first line of an incident with these fields in the list of incidents."""
    incident = Incident(id="0" * 8, check="bgp.session", title="a fault", first_seen=START, last_seen=END, first_record="", **fields)
    log = IncidentLog(id="0" * 8, cloud=Cloud([], {}), incidents=[incident], runs=[])
    return screen(History(log, START, END), {}, "", 100, colour).splitlines()[2]


@pytest.mark.parametrize(
    ("fields", "heading"),
    [
        ({**OUTAGE, "vm_count": 3}, "open   since 03:00: outage, 3 VMs"),
        (OUTAGE, "open   since 03:00: outage, affected VMs unknown"),
        ({**OUTAGE, **LOST_REDUNDANCY, "vm_count": 3}, "open   since 03:00: outage, 3 VMs"),  # it has eased since
        ({"critical_since": START}, "open   since 03:00: broken expectation"),
        (LOST_REDUNDANCY, "open   since 03:00: lost redundancy, 1 of 2 gateways is left"),
        ({"impact": "no VM is affected"}, "open   since 03:00: no outage"),
        ({"impact": "no VM is known to be affected"}, "open   since 03:00: no known outage"),
        ({**OUTAGE, "vm_count": 1, "ended": END, "ending": "fixed"}, "fixed  03:00 to 03:30: outage, 1 VM"),
        ({**LOST_REDUNDANCY, "ended": END, "ending": "fixed"}, "fixed  03:00 to 03:30: lost redundancy"),
        ({**OUTAGE, "vm_count": 1, "ended": END, "ending": "closed"}, "ended  03:00 to 03:30: outage, 1 VM"),
    ],
)
def test_an_incident_begins_with_its_status_and_impact(fields: dict[str, Any], heading: str) -> None:
    assert heading_of(**fields) == heading


def test_only_an_open_outage_is_red() -> None:
    cases = (OUTAGE, LOST_REDUNDANCY, {**OUTAGE, "ended": END, "ending": "fixed"})
    assert [re.findall(r"^\x1b\[([\d;]+)m", heading_of(colour=True, **fields)) for fields in cases] == [["1;31"], ["33"], []]


@pytest.mark.parametrize(
    ("names", "severity", "status", "impact"),
    [
        (["ha-agent-stopped", "ha-agent-stopped"], "warn", "open", "lost redundancy"),
        (["ha-agent-stopped", "ha-healthy"], "warn", "fixed", "lost redundancy"),
        (["demo-broken", "demo-broken"], "fail", "open", "outage, 6 VMs"),
        (["demo-broken", "demo-healthy"], "fail", "fixed", "outage, 6 VMs"),
    ],
)
def test_the_report_marks_the_incidents_of_real_runs(names: list[str], severity: str, status: str, impact: str, tmp_path: Path) -> None:
    for number, name in enumerate(names):
        start = START + timedelta(minutes=15 * number)
        path = tmp_path / f"{start:%Y-%m-%dT%H-%M-%S}"
        records.copy(name, path)
        run = begin(dated(Record.open(path), start))
        finish(run)
    assert log_in(tmp_path).incidents
    assert run.analysis.write_reports() == []
    rows = re.findall(r'<div class="bars is-(\w+)">(.*?)</div>', run.record.read_text("report.html"), re.DOTALL)
    [(tone, row)] = [(tone, row) for tone, row in rows if impact in row]
    assert (tone, f">{status}</span>" in row, "fill-opacity" in row) == (severity, True, status == "fixed")
