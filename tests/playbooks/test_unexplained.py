# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A recurring log message that no measurement explains: its exit code, its place in the reports, and the waiver that is printed for it."""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.smoke import stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.runs.in_process import InProcess
from tests.support.runs.logged_errors import HEALTHY_HOST, NO_NAT_BINDING, UNKNOWN_ERROR, Logged, record_with_errors
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, RunResult, read_json

ONE_UNEXPLAINED = "no check failed; 1 unexplained log message; 5 network services not tested"


def analyse(in_process: InProcess, record: Record, **variables: str) -> RunResult:
    return in_process.read_record("analyse", {"midonet_record": str(record.path), **variables})


@pytest.mark.parametrize(("fail_on", "exit_code"), [("warn", EXIT_FAILED), ("fail", EXIT_OK)])
def test_an_unexplained_message_is_in_every_report_and_fails_only_like_a_warning(
    in_process: InProcess, fail_on: str, exit_code: int
) -> None:
    record = record_with_errors(in_process.path, Logged(HEALTHY_HOST, UNKNOWN_ERROR))
    ended = analyse(in_process, record, midonet_fail_on=fail_on)
    assert ended.code == exit_code
    assert ended.lines[-1].startswith(ONE_UNEXPLAINED)
    assert stages.hosts_to_collect(record, read_json(record.path / "diagnosis.json")) == [], "smoke would not wait for it to end"
    for report in ("screen.txt", "report.md", "report.html", "junit.xml"):
        text = " ".join(record.read_text(report).split())
        assert "unexplained" in text and "queue is closed" in text, report
    assert '{outcome="unexplained"} 1' in record.read_text("metrics.prom")


@pytest.mark.parametrize("text", [UNKNOWN_ERROR, 'Bad "table" [a-z] {{ x }} \\ in: queue, # ?'], ids=["an exception", "special characters"])
def test_the_printed_waiver_accepts_its_message_on_all_hosts_and_no_other_message(in_process: InProcess, text: str) -> None:
    """Two waivers are printed: the first for `text`, which two hosts have logged, and the second for "Wrong state"."""
    record = record_with_errors(in_process.path, Logged(HEALTHY_HOST, text), Logged("gw1", text), Logged("gw1", "Wrong state"))
    first_waiver, second_waiver = re.findall(r"(?m)^- \{.*\n", analyse(in_process, record).output)

    in_process.write("waivers.yml", first_waiver)
    assert (
        "1 unexplained log message; 5 network services not tested" in analyse(in_process, record, midonet_waivers="waivers.yml").lines[-1]
    )

    in_process.write("waivers.yml", first_waiver + second_waiver)
    assert "healthy: no fault found; 5 network services not tested" in analyse(in_process, record, midonet_waivers="waivers.yml").lines[-1]


def test_the_waiver_of_a_single_message_does_not_hide_it_once_it_is_a_fault(in_process: InProcess) -> None:
    logged_once = record_with_errors(in_process.path / "first", Logged("gw1", NO_NAT_BINDING, ages_s=(5,)))
    [message] = Analysis(logged_once).diagnosis["unexplained"]
    in_process.write("waivers.yml", message["waiver"])
    ongoing = record_with_errors(in_process.path, Logged("gw1", NO_NAT_BINDING))
    assert analyse(in_process, ongoing, midonet_waivers="waivers.yml").code == EXIT_FAILED
