"""Follow a log message from the host to the reports and the exit code. Measurements decide the verdict, and logs explain it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import free_text
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services.messages import is_overdue
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.known_messages import MEASUREMENTS, known_messages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import waiting
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write

from tests.support.runs.in_process import InProcess

pytestmark = pytest.mark.newest_only

ONGOING = (65, 45, 25, 5)
EXTENT = " 5 functions not tested"
UNKNOWN = "Cannot update the table\njava.lang.RuntimeException: failed\nCaused by: java.lang.IllegalStateException: queue is closed"
PACKET = "Exception while processing packet\n"
NAT = PACKET + "org.midonet.midolman.state.NatLeaser$NoNatBindingException$: null"
NO_GROUP = PACKET + "org.midonet.cluster.data.storage.NotFoundException: There is no IPAddrGroup with ID 7."
NOT_IPV4 = PACKET + "java.lang.IllegalArgumentException: Not IP version 4"
DISABLED_PORT = "S77"


@dataclass(frozen=True)
class Logged:
    """An error in an agent's log. `host` is a host name, or FAULTY or HEALTHY for a compute host of that kind."""

    host: str
    text: str
    ages_s: Iterable[int] = ONGOING
    file: str = "midolman.log"

    def appended_to(self, output: Output) -> Output:
        now = datetime.fromisoformat(" ".join(output.stdout.split()[1:3]))
        times = [now - timedelta(seconds=age_s) for age_s in self.ages_s]
        records = "".join(f"{time:%Y.%m.%d %H:%M:%S}.000 ERROR [main] agent -  {self.text}\n" for time in times)
        return replace(output, stdout=f"{output.stdout}### /var/log/midolman/{self.file}\n{free_text.redact_log(records)}")


@cache
def generated(fault: str) -> tuple[Any, Any, dict[str, str]]:
    fleet_state, expected = generate.fleet(14, "v5", 1, (fault,) if fault else ())
    faulty = next((root.partition("@")[2] for root in expected.roots), "")
    healthy = next(host.name for host in fleet_state.fleet.hosts.values() if "compute" in host.groups and host.name != faulty)
    return fleet_state.fleet, list(write.host_outputs(fleet_state)), {"FAULTY": faulty, "HEALTHY": healthy}


def record_of(directory: Path, *logged: Logged, fault: str = "", release: str = "") -> Record:
    fleet, answers, aliases = generated(fault)

    def edited(host: str, output: Output) -> Output:
        if output.command_id == "agent.packages" and release:
            return replace(output, stdout=re.sub(r"5\.\d\.\d", release, output.stdout))
        for entry in logged:
            if output.command_id == "agent.log" and aliases.get(entry.host, entry.host) == host:
                output = entry.appended_to(output)
        return output

    record = Record.create(directory / "record", write.manifest(fleet))
    for name, rounds in answers:
        host = fleet.hosts[name]
        clock = {"skew_s": host.clock.skew_s, "skew_error_s": host.clock.skew_error_s}
        for number, outputs in enumerate(rounds, start=1):
            record.write_host_output(name, host.groups, number, "complete", "", [edited(name, output) for output in outputs], clock)
    return record


def diagnose(directory: Path, *logged: Logged, **options: str) -> dict[str, Any]:
    diagnosis = Analysis(record_of(directory, *logged, **options)).save_diagnosis()
    assert diagnosis["tool_errors"] == []
    return diagnosis


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("logged", "outcome"),
    [
        pytest.param(Logged("HEALTHY", NAT), "faults", id="a known loss"),
        pytest.param(Logged("HEALTHY", NAT, (130, 110, 90, 70)), "healthy", id="it has stopped"),
        pytest.param(Logged("HEALTHY", NAT, (5,)), "unexplained", id="it may have just begun"),
        pytest.param(Logged("gw1", "BGP daemon died, restarting"), "unexplained", id="a measurement refutes it"),
        pytest.param(Logged("gw1", "Failed\njava.io.IOException: No space left on device"), "unexplained", id="the disk has room again"),
        pytest.param(Logged("gw1", "the agentwill stop processing host updates", (900,)), "unexplained", id="as MidoNet spells it"),
        pytest.param(Logged("HEALTHY", UNKNOWN), "unexplained", id="unknown"),
        pytest.param(Logged("HEALTHY", UNKNOWN, (662, 361, 60)), "unexplained", id="a five-minute timer"),
        pytest.param(Logged("HEALTHY", NAT, (800, 281, 280)), "healthy", id="two occasions"),
        pytest.param(Logged("HEALTHY", UNKNOWN, (5,)), "healthy", id="unknown, once"),
        pytest.param(Logged("HEALTHY", "Minion failed to start", (900,), "minions.log"), "unexplained", id="once, but it lasts"),
        pytest.param(Logged("HEALTHY", "Port 7 is unplugged"), "healthy", id="routine"),
        pytest.param(Logged("HEALTHY", "Port 7 is unplugged\njava.lang.NullPointerException"), "unexplained", id="routine words"),
    ],
)
def test_a_message_alone(logged: Logged, outcome: str, tmp_path: Path) -> None:
    diagnosis = diagnose(tmp_path, logged)
    assert (diagnosis["verdict"]["outcome"], diagnosis["warnings"]) == (outcome, [])


def test_a_loss_on_several_hosts_is_one_cause(tmp_path: Path) -> None:
    text = "Connection to Cassandra key space midonet failed"
    [cause] = diagnose(tmp_path, Logged("gw1", text), Logged("gw2", text))["causes"]
    assert cause["description"].startswith("gw1 and gw2: flow state is not saved")


@pytest.mark.slow
@pytest.mark.parametrize("ages_s", [ONGOING, (100,)])
def test_what_only_the_failing_host_logs_is_quoted_in_its_cause(ages_s: Iterable[int], tmp_path: Path) -> None:
    record = record_of(tmp_path, Logged("FAULTY", UNKNOWN, ages_s), fault=DISABLED_PORT)
    analysis = Analysis(record)
    diagnosis = analysis.save_diagnosis()
    assert (len(diagnosis["causes"]), diagnosis["warnings"], diagnosis["unexplained"]) == (1, [], [])
    assert analysis.write_reports() == []
    quote = "Cannot update the table; IllegalStateException: queue is closed"
    for report in ("screen.txt", "report.md", "report.html"):
        assert quote in " ".join(record.read_text(report).split()), report


def test_what_a_healthy_host_logs_too_is_not_quoted(tmp_path: Path) -> None:
    diagnosis = diagnose(tmp_path, Logged("FAULTY", UNKNOWN), Logged("HEALTHY", UNKNOWN), fault=DISABLED_PORT)
    assert [cause["quotes"] for cause in diagnosis["causes"]] == [[]]
    assert [len(message["hosts"]) for message in diagnosis["unexplained"]] == [2]


def test_an_unrelated_fault_of_the_host_does_not_hide_a_loss(tmp_path: Path) -> None:
    assert len(diagnose(tmp_path, Logged("FAULTY", NAT), fault=DISABLED_PORT)["causes"]) == 2


@pytest.mark.parametrize(
    ("text", "release", "is_defect"), [(NO_GROUP, "5.2.2", True), (NOT_IPV4, "5.4.6", True), (NO_GROUP, "5.8.0", False)]
)
def test_a_defect_is_named_in_the_releases_that_have_it(text: str, release: str, is_defect: bool, tmp_path: Path) -> None:
    [cause] = diagnose(tmp_path, Logged("HEALTHY", text), release=release)["causes"]
    assert (f"a known defect of MidoNet {release}" in cause["description"]) == is_defect


def test_unexplained_shows_everywhere_and_fails_only_on_request(in_process: InProcess) -> None:
    record = record_of(in_process.path, Logged("HEALTHY", UNKNOWN))
    for threshold, code in (("warn", 2), ("fail", 0)):
        ended = in_process.read_record("analyse", {"midonet_record": str(record.path), "midonet_fail_on": threshold})
        assert ended.code == code
        assert ended.lines[-1].startswith("nothing measured has failed; 1 message is unexplained;" + EXTENT)
        assert waiting.hosts_to_collect(record, json.loads(record.read_text("diagnosis.json"))) == []
    for report in ("screen.txt", "report.md", "report.html", "junit.xml"):
        text = " ".join(record.read_text(report).split())
        assert "unexplained" in text and "queue is closed" in text, report
    assert '{outcome="unexplained"} 1' in record.read_text("metrics.prom")


@pytest.mark.slow
@pytest.mark.parametrize("text", [UNKNOWN, 'Bad "table" [a-z] {{ x }} \\ in: queue, # ?'])
def test_the_printed_waiver_accepts_that_message_and_no_other(text: str, in_process: InProcess) -> None:
    record = record_of(in_process.path, Logged("HEALTHY", text), Logged("gw1", text), Logged("gw1", "Wrong state"))
    variables = {"midonet_record": str(record.path)}
    waivers = re.findall(r"(?m)^- \{.*\n", in_process.read_record("analyse", variables).output)
    file = in_process.path / "waivers.yml"
    for accepted, last_line in ((waivers[:1], "1 message is unexplained;"), (waivers, "healthy: no fault found;")):
        file.write_text("".join(accepted))
        assert last_line + EXTENT in in_process.read_record("analyse", {**variables, "midonet_waivers": str(file)}).lines[-1]


def test_the_printed_waiver_does_not_hide_a_later_fault(in_process: InProcess) -> None:
    [message] = diagnose(in_process.path / "first", Logged("gw1", NAT, (5,)))["unexplained"]
    file = in_process.path / "waivers.yml"
    file.write_text(message["waiver"])
    later = record_of(in_process.path, Logged("gw1", NAT))
    assert in_process.read_record("analyse", {"midonet_record": str(later.path), "midonet_waivers": str(file)}).code == 2


@pytest.mark.slow
@pytest.mark.parametrize(("ages_s", "summary"), [((130, 110, 90), "fixed"), ((), "fixed"), ((5,), "now only a warning")])
def test_the_next_run_sees_that_a_loss_has_ended(ages_s: Iterable[int], summary: str, tmp_path: Path) -> None:
    before = record_of(tmp_path / "before", Logged("gw1", NAT))
    after = record_of(tmp_path / "after", Logged("gw1", NAT, ages_s))
    for day, record in enumerate((before, after), start=10):
        diagnosis = Analysis.open(record.path.rename(tmp_path / f"2026-12-{day}T03-00-00")).save_diagnosis()
    assert not diagnosis["causes"]
    assert [line.partition(":")[0] for line in diagnosis["history"]] == [summary]


@pytest.mark.parametrize(
    ("text", "signature", "is_benign"),
    [
        ("Close of session 0x0\njava.io.IOException: Len error 1195725856", None, True),
        ("Close of session 0x1a\njava.io.IOException: Len error 1200055", "zookeeper_frame_too_long", False),
        ("Exception causing close of session 0x1a due to java.io.IOException: Len error 1200055", "zookeeper_frame_too_long", False),
        ("Close of session 0x1a\njava.net.SocketException: Connection reset", None, True),
        ("Close of session 0x0\njava.lang.IllegalStateException: odd", None, False),
        ("Send worker leaving thread\njava.lang.RuntimeException: java.io.IOException: Too many open files", "out_of_files", False),
        ("Exception causing close of session 0x0: Too many open files", None, False),
        ("Bad path\njava.lang.IllegalArgumentException: no node is called java.lang.OutOfMemoryError", None, False),
    ],
)
def test_the_innermost_exception_decides(text: str, signature: str | None, is_benign: bool) -> None:
    [record] = logs.parse(f"### /var/log/zookeeper/zookeeper.log\n2026-11-25 09:14:08,732 - WARN  [main:A@1] - {text}\n").data["records"]
    assert (record["signature"], record["benign"]) == (signature, is_benign)


@pytest.mark.parametrize(
    ("ages_s", "expected"),
    [((42, 41, 40), False), ((52, 51, 50), True), ((200, 140, 80), False), ((220, 160, 100), True), ((220, 105, 100), False), ((), False)],
)
def test_regular_events_are_overdue_sooner_than_irregular_ones(ages_s: Iterable[int], expected: bool) -> None:
    assert is_overdue(ages_s) == expected


def test_rows_name_only_measurements_that_exist() -> None:
    assert {row.refuted_by for row in known_messages() if row.refuted_by} == MEASUREMENTS.keys()
