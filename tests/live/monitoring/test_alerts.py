# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send alerts through a real node_exporter, Prometheus and Alertmanager on loopback, with the rules as they are shipped.

This needs Debian's packages prometheus, prometheus-node-exporter and prometheus-alertmanager. It starts its own servers on free ports.

A replay may not publish metrics, so each run is the analysis of a real cloud's record, dated now, and published by the same code.
"""

from __future__ import annotations

import json
import queue
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import count
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import ProxyHandler, build_opener

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.delivery import textfile
from real_records import ROOT

from tests.support.edits import Edit, unresponsive
from tests.support.records import unpack
from tests.support.runs.live_runs import begin, finish, log_in

pytestmark = pytest.mark.long

MONITORING = ROOT / "docs/examples/monitoring"
SILENT_S = 300  # until the rules report a controller that cannot be scraped
QUIET_S = 15  # many times the intervals of Prometheus and Alertmanager
DEADLINE_S = 120
# The causes in the record demo-broken.
FAULTS = ["acme/db2 runs on gw1, but its port is bound to compute1", "gw1: eth1 is administratively down"]


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + DEADLINE_S
    while time.monotonic() < deadline:
        with suppress(OSError):  # the server may still be starting
            if condition():
                return
        time.sleep(0.5)
    pytest.fail("timed out")


class Monitoring:
    """The three servers, and a webhook that receives the notifications. Only the intervals differ from what is shipped."""

    def __init__(self, directory: Path, stack: ExitStack) -> None:
        self._directory = directory
        self._stack = stack
        self._notifications: queue.Queue[dict[str, Any]] = queue.Queue()
        self._run_numbers = count(1)
        self._exporter, self._prometheus, alertmanager = free_address(), free_address(), free_address()
        for name in ("textfiles", "records"):
            (directory / name).mkdir()
        routing = yaml.safe_load((MONITORING / "midonet.alertmanager.yml").read_text())
        routing["route"] |= {"group_wait": "1s", "group_interval": "1s"}
        routing["receivers"][0]["webhook_configs"] = [{"url": self._start_webhook()}]
        scraping = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(MONITORING / "midonet.rules.yml")],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": [alertmanager]}]}]},
            "scrape_configs": [{"job_name": "node", "static_configs": [{"targets": [self._exporter]}]}],
        }
        (directory / "alertmanager.yml").write_text(json.dumps(routing))
        (directory / "prometheus.yml").write_text(json.dumps(scraping))
        self.start_exporter()
        self._start(
            "prometheus-alertmanager", alertmanager, "--config.file=alertmanager.yml", "--storage.path=alerts", "--cluster.listen-address="
        )
        self._start("prometheus", self._prometheus, "--config.file=prometheus.yml", "--storage.tsdb.path=series")

    def start_exporter(self) -> None:
        only_textfiles = ("--collector.disable-defaults", "--collector.textfile", "--collector.textfile.directory=textfiles")
        self.exporter_process = self._start("prometheus-node-exporter", self._exporter, *only_textfiles)

    def publish(self, name: str, *edits: Edit) -> None:
        """Diagnose a real record as if it had just been collected, and wait until Prometheus has its metrics."""
        records = self._directory / "records"
        record = Record.open(unpack(name, records).rename(records / f"2027-01-01T00-00-{next(self._run_numbers):02}"))
        now = datetime.now(UTC).replace(microsecond=0)
        record.update_manifest({"started": now.isoformat(), "finished": now.isoformat()})
        for edit in edits:
            edit(record)
        run = begin(Record.open(record.path), self._directory / "textfiles")
        textfile.publish(run, finish(run), log_in(records))
        metrics = (self._directory / "textfiles/midonet.prom").read_text()
        subprocess.run(["promtool", "check", "metrics"], input=metrics, text=True, check=True)
        wait_until(lambda: self.holds(f"midonet_diagnosis_evidence_timestamp_seconds == {now.timestamp()}"))
        assert self.holds("node_textfile_scrape_error == 0")

    def holds(self, query: str) -> bool:
        """Return whether a PromQL query has a result."""
        with build_opener(ProxyHandler({})).open(f"http://{self._prometheus}/api/v1/query?{urlencode({'query': query})}") as response:
            return bool(json.load(response)["data"]["result"])

    def notifications(self, wait_s: float) -> list[dict[str, Any]]:
        """Wait so long for a notification, and return the alerts in it and in those that follow soon."""
        alerts = []
        with suppress(queue.Empty):
            while True:
                alerts += self._notifications.get(timeout=QUIET_S if alerts else wait_s)["alerts"]
        return alerts

    def _start(self, program: str, address: str, *arguments: str) -> subprocess.Popen[bytes]:
        process = self._stack.enter_context(subprocess.Popen([program, f"--web.listen-address={address}", *arguments], cwd=self._directory))
        self._stack.callback(process.terminate)
        return process

    def _start_webhook(self) -> str:
        notifications = self._notifications

        class Webhook(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                notifications.put(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(200)
                self.end_headers()

        server = self._stack.enter_context(HTTPServer(("127.0.0.1", 0), Webhook))
        threading.Thread(target=server.serve_forever).start()
        self._stack.callback(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"


@pytest.fixture
def monitoring(tmp_path: Path) -> Iterator[Monitoring]:
    with ExitStack() as stack:
        yield Monitoring(tmp_path, stack)


def titles_in(alerts: list[dict[str, Any]], status: str) -> list[str]:
    """Assert that all alerts are critical incidents with this status, and return their summaries. Their warnings are inhibited."""
    kinds = {(alert["labels"]["alertname"], alert["labels"]["severity"], alert["status"]) for alert in alerts}
    assert kinds == {("MidoNetIncident", "critical", status)}
    return sorted(alert["annotations"]["summary"] for alert in alerts)


def test_a_fault_notifies_once_and_its_fix_resolves_it(monitoring: Monitoring) -> None:
    monitoring.publish("demo-healthy")
    assert monitoring.notifications(QUIET_S) == []

    monitoring.publish("demo-broken")
    alerts = monitoring.notifications(DEADLINE_S)
    assert titles_in(alerts, "firing") == FAULTS
    assert any("Fix: Run `ip link set eth1 up` on gw1" in alert["annotations"]["description"] for alert in alerts)

    # The same faults in the next run do not notify again.
    monitoring.publish("demo-broken")
    assert monitoring.notifications(QUIET_S) == []

    # Neither a controller that has gone silent nor a run that cannot check the faults resolves them.
    monitoring.exporter_process.terminate()
    [silence] = monitoring.notifications(SILENT_S + DEADLINE_S)
    assert (silence["labels"]["alertname"], silence["status"]) == ("MidoNetControllerSilent", "firing")
    monitoring.start_exporter()
    [silence] = monitoring.notifications(DEADLINE_S)
    assert (silence["labels"]["alertname"], silence["status"]) == ("MidoNetControllerSilent", "resolved")

    monitoring.publish("demo-healthy", *map(unresponsive, ("gw1", "compute1", "controller")))
    assert monitoring.holds('midonet_diagnosis_outcome{outcome="incomplete"} == 1')
    assert monitoring.holds(f"midonet_diagnosis_open_incidents == {len(FAULTS)}")
    assert monitoring.notifications(QUIET_S) == []

    monitoring.publish("demo-healthy")
    resolved = monitoring.notifications(DEADLINE_S)
    assert titles_in([alert for alert in resolved if alert["labels"]["severity"] == "critical"], "resolved") == FAULTS


def test_the_rules_pass_their_unit_tests() -> None:
    subprocess.run(["promtool", "test", "rules", "midonet.rules.test.yml"], cwd=MONITORING, check=True)


def test_systemd_accepts_the_units(tmp_path: Path) -> None:
    programs = str(Path(sys.executable).parent)  # it demands that the program exists
    for unit in MONITORING.glob("midonet-diagnostics.*"):
        (tmp_path / unit.name).write_text(unit.read_text().replace("/var/lib/midonet-diagnostics/.venvs/midonet/bin", programs))
    verified = subprocess.run(["systemd-analyze", "verify", *tmp_path.iterdir()], capture_output=True, text=True, check=False)
    assert (verified.returncode, verified.stderr) == (0, "")
