# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In any sequence of runs, an alert never resolves while its fault lasts, and resolves within two runs of a cure that they can see.

The runs are real records of one cloud with two gateways, edited at random. INCIDENT_SEQUENCES sets how many sequences are tried.
"""

from __future__ import annotations

import os
import random
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import metrics
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.state import RunState

from tests.support import records
from tests.support.edits import NotInInventory, replaced, unresponsive
from tests.support.reports.metric_values import alerts_in
from tests.support.runs.live_runs import begin, finish, log_in

SEQUENCES = int(os.environ.get("INCIDENT_SEQUENCES", "6"))
RUNS = 9
AGENTS = ("compute1", "gw1", "gw2")

# A fault is the check that finds it, and its host. The one that spreads is a full disk.
Fault = tuple[str, str]
TUNNEL, SESSION = ("overlay.tunnel.delivery", ""), ("bgp.session", "")
SPREADING = "underlay.resource.disk"


@dataclass
class Night:
    """The true state of the cloud, and the alerts that its faults have raised."""

    directory: Path
    chance: random.Random
    time: datetime = datetime(2027, 1, 1, tzinfo=UTC)
    faults: set[Fault] = field(default_factory=set)
    alerts: dict[Fault, set[tuple[str, ...]]] = field(default_factory=dict)
    overlapping: RunState | None = None

    def change(self) -> str:
        """Let faults come, spread, idle and go, and return the record that shows the cloud's tunnel and sessions."""
        name = self.chance.choice(["ha-tunnel-to-one-gateway", "ha-bgp-session-down", "ha-healthy"])
        if name == "ha-bgp-session-down":  # the tunnel carries no traffic, so it stays as it was
            self.faults.add(SESSION)
        else:
            self.faults -= {SESSION, TUNNEL}
            self.faults |= {TUNNEL} if name == "ha-tunnel-to-one-gateway" else set()
        self.faults ^= {(SPREADING, host) for host in AGENTS if self.chance.random() < 0.3}
        self.alerts = {fault: alerts for fault, alerts in self.alerts.items() if fault in self.faults}
        return name

    def collect(self, name: str) -> Record:
        """Write the record of a run of the whole cloud that begins now."""
        self.time += timedelta(minutes=15)
        record = records.copy(name, self.directory / f"{self.time:%Y-%m-%dT%H-%M-%S}")
        record.update_manifest({"started": self.time.isoformat(), "finished": (self.time + timedelta(minutes=1)).isoformat()})
        for check, host in self.faults:
            if check == SPREADING:
                replaced(host, "underlay.filesystems", r"(/dev/root +\d+) +\d+ +\d+ +\d+% /", r"\1 6102624 0 100% /")(record)
        return record

    def hinder(self, record: Record) -> None:
        """Make a run blind in one of several ways, or leave it as it is."""
        host = self.chance.choice(AGENTS)
        match self.chance.choice(["none", "none", "silent", "limit", "layers", "interrupted", "crashed", "damaged"]):
            case "silent":
                unresponsive(host)(record)
            case "limit":
                NotInInventory([host])(record)
                record.update_manifest({"left_out": 1})
            case "layers":
                record.update_manifest({"roles": [self.chance.choice(["underlay", "bgp", "zookeeper"]), "report"]})
            case "interrupted":
                record.update_manifest({"finished": None})
            case "damaged":
                for file in self.directory.glob("incidents-*.json"):
                    file.write_text("{")
                unresponsive(host)(record)
            case "crashed":
                record.forget_outputs(host, ["underlay.filesystems"])
                record.write_text("errors.log", "==== 2027-01-01T00:00:00Z collect: ValueError\n")

    def end(self, run: RunState) -> set[tuple[str, ...]]:
        """End a run, assert that no alert of a lasting fault is resolved, and return the alerts."""
        diagnosis = finish(run)
        log = log_in(self.directory)
        firing = alerts_in(metrics(diagnosis, log))
        for fault, alerts in self.alerts.items():
            assert alerts <= firing, f"{fault} was resolved by the run of {run.record.path.name}"
        return firing

    def note_alerts(self, run: RunState, firing: set[tuple[str, ...]]) -> None:
        """Remember the alerts of the faults that a run has found."""
        findings = [finding for cause in run.analysis.diagnosis["causes"] for finding in cause["findings"]]
        found = {(finding["check"], host) for finding in findings for host in (finding["subject"]["host"], "")}
        for incident in log_in(self.directory).open_incidents:
            roots = {(root.check, host) for root in incident.roots for host in (root.subject.host, "")}
            for fault in roots & found & self.faults:
                self.alerts[fault] = self.alerts.get(fault, set()) | {alert for alert in firing if alert[0] == incident.id}


@pytest.mark.parametrize("seed", range(SEQUENCES))
def test_an_alert_lasts_as_long_as_its_fault(seed: int, tmp_path: Path) -> None:
    night = Night(tmp_path, random.Random(seed))
    has_alerted = False
    for _number in range(RUNS):
        record = night.collect(night.change())
        night.hinder(record)
        run = begin(Record.open(record.path))
        if night.overlapping is None and night.chance.random() < 0.25:
            night.overlapping = run  # it ends after the next one, with older evidence
            continue
        night.note_alerts(run, night.end(run))
        has_alerted |= bool(night.alerts)
        if night.overlapping:
            night.end(night.overlapping)
            night.overlapping = None
    assert has_alerted

    night.faults.clear()
    night.alerts.clear()
    night.end(begin(night.collect("ha-healthy")))
    assert night.end(begin(night.collect("ha-healthy"))) == set()
