# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an error in an agent's log does to the diagnosis. Measurements decide the verdict, and logs explain it."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.known_messages import MEASUREMENTS, known_messages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.runs.live_runs import diagnose_live
from tests.support.runs.logged_errors import FAULTY_HOST, HEALTHY_HOST, NO_NAT_BINDING, ONGOING, UNKNOWN_ERROR, Logged, record_with_errors

PACKET_ERROR = "Exception while processing packet\n"
MISSING_GROUP = PACKET_ERROR + "org.midonet.cluster.data.storage.NotFoundException: There is no IPAddrGroup with ID 7."
NOT_IPV4 = PACKET_ERROR + "java.lang.IllegalArgumentException: Not IP version 4"
DISABLED_PORT = "S77"  # a fault of testbed/faults


def diagnose(directory: Path, *errors: Logged, **options: str) -> dict[str, Any]:
    """Return the diagnosis of a fleet that has logged these errors. The options are those of record_with_errors()."""
    diagnosis = Analysis(record_with_errors(directory, *errors, **options)).diagnosis
    assert diagnosis["tool_errors"] == []
    return diagnosis


@pytest.mark.parametrize(
    ("error", "outcome"),
    [
        pytest.param(Logged(HEALTHY_HOST, NO_NAT_BINDING), "faults", id="a known loss that goes on"),
        pytest.param(Logged(HEALTHY_HOST, NO_NAT_BINDING, (130, 110, 90, 70)), "healthy", id="a known loss that has stopped"),
        pytest.param(Logged(HEALTHY_HOST, NO_NAT_BINDING, (5,)), "unexplained", id="a known loss that may have just begun"),
        pytest.param(Logged(HEALTHY_HOST, NO_NAT_BINDING, (800, 281, 280)), "healthy", id="a known loss on two occasions"),
        pytest.param(Logged("gw1", "BGP daemon died, restarting"), "unexplained", id="a measurement refutes it"),
        pytest.param(Logged("gw1", "Failed\njava.io.IOException: No space left on device"), "unexplained", id="the disk has room again"),
        pytest.param(Logged("gw1", "the agentwill stop processing host updates", (900,)), "incomplete", id="with MidoNet's own typo"),
        pytest.param(Logged(HEALTHY_HOST, UNKNOWN_ERROR), "unexplained", id="unknown"),
        pytest.param(Logged(HEALTHY_HOST, UNKNOWN_ERROR, (662, 361, 60)), "unexplained", id="unknown, every five minutes"),
        pytest.param(Logged(HEALTHY_HOST, UNKNOWN_ERROR, (5,)), "healthy", id="unknown, once"),
        pytest.param(Logged(HEALTHY_HOST, "Minion failed to start", (900,), "minions.log"), "incomplete", id="once, with a lasting effect"),
        pytest.param(Logged(HEALTHY_HOST, "Port 7 is unplugged"), "healthy", id="routine"),
        pytest.param(Logged(HEALTHY_HOST, "Port 7 is unplugged\njava.lang.NullPointerException"), "unexplained", id="routine, but a crash"),
    ],
)
def test_in_a_healthy_fleet_only_a_known_loss_that_goes_on_is_a_fault(error: Logged, outcome: str, tmp_path: Path) -> None:
    """The numbers are the ages of the log lines in seconds; by default, the error goes on. It has stopped only after 45 s of silence."""
    diagnosis = diagnose(tmp_path, error)
    assert (diagnosis["verdict"]["outcome"], diagnosis["warnings"]) == (outcome, [])


def test_the_same_loss_on_several_hosts_is_one_cause(tmp_path: Path) -> None:
    text = "Connection to Cassandra key space midonet failed"
    [cause] = diagnose(tmp_path, Logged("gw1", text), Logged("gw2", text))["causes"]
    assert cause["description"].startswith("gw1 and gw2: flow state is not saved")


@pytest.mark.parametrize("ages_s", [ONGOING, (100,)], ids=["ongoing", "once"])
def test_an_error_that_only_the_faulty_host_logs_is_quoted_in_its_cause(ages_s: Iterable[int], tmp_path: Path) -> None:
    record = record_with_errors(tmp_path, Logged(FAULTY_HOST, UNKNOWN_ERROR, ages_s), fault=DISABLED_PORT)
    analysis = Analysis(record)
    diagnosis = analysis.save_diagnosis()
    assert (len(diagnosis["causes"]), diagnosis["warnings"], diagnosis["unexplained"]) == (1, [], [])
    assert analysis.write_reports() == []
    quote = "Cannot update the table; IllegalStateException: queue is closed"
    for report in ("screen.txt", "report.md", "report.html"):
        assert quote in " ".join(record.read_text(report).split()), report


def test_an_error_that_a_healthy_host_logs_too_is_unexplained_and_not_quoted(tmp_path: Path) -> None:
    diagnosis = diagnose(tmp_path, Logged(FAULTY_HOST, UNKNOWN_ERROR), Logged(HEALTHY_HOST, UNKNOWN_ERROR), fault=DISABLED_PORT)
    [cause], [unexplained] = diagnosis["causes"], diagnosis["unexplained"]
    assert cause["quotes"] == []
    assert len(unexplained["hosts"]) == 2


def test_a_logged_loss_is_a_second_cause_beside_an_unrelated_fault_of_its_host(tmp_path: Path) -> None:
    assert len(diagnose(tmp_path, Logged(FAULTY_HOST, NO_NAT_BINDING), fault=DISABLED_PORT)["causes"]) == 2


@pytest.mark.parametrize(
    ("text", "release", "has_defect"),
    [(MISSING_GROUP, "5.2.2", True), (NOT_IPV4, "5.4.6", True), (MISSING_GROUP, "5.8.0", False)],
    ids=["missing group in 5.2.2", "not IPv4 in 5.4.6", "missing group in 5.8.0"],
)
def test_a_known_defect_is_named_only_in_the_releases_that_have_it(text: str, release: str, has_defect: bool, tmp_path: Path) -> None:
    [cause] = diagnose(tmp_path, Logged(HEALTHY_HOST, text), release=release)["causes"]
    assert (f"a known defect of MidoNet {release}" in cause["description"]) == has_defect


@pytest.mark.parametrize(
    ("ages_s", "change"),
    [((130, 110, 90), "fixed"), ((), "fixed"), ((5,), "now only a warning")],
    ids=["silent for 90 s", "no longer in the log", "logged once, 5 s ago"],
)
def test_the_next_run_sees_that_a_loss_has_ended(ages_s: Iterable[int], change: str, tmp_path: Path) -> None:
    first = record_with_errors(tmp_path, Logged("gw1", NO_NAT_BINDING)).path.rename(tmp_path / "2026-12-10T03-00-00")
    diagnose_live(Record.open(first))
    second = record_with_errors(tmp_path, Logged("gw1", NO_NAT_BINDING, ages_s)).path.rename(tmp_path / "2026-12-11T03-00-00")
    diagnosis = diagnose_live(Record.open(second))
    assert diagnosis["causes"] == []
    [history] = diagnosis["history"]
    assert history.startswith(f"{change}:")


def test_the_table_of_known_messages_uses_exactly_the_measurements_that_exist() -> None:
    assert {row.refuted_by for row in known_messages() if row.refuted_by} == MEASUREMENTS.keys()
