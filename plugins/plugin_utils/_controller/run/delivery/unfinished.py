# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the JUnit report of a run that has not ended well from being green, or from being that of an earlier run."""

from __future__ import annotations

import contextlib
from pathlib import Path

from junitparser import Error, JUnitXml, JUnitXmlError, TestCase, TestSuite

from ...record.files import Directory
from ...record.record import JSON_CAP
from ...texts.plain import plain
from ..outcome import RunOutcome
from ..record_dir import link_latest, unlink_latest

_SUITE = "verdict"  # as in report/junit.py


def with_advice(reason: str, outcome: RunOutcome) -> str:
    """Add the command that analyses what the run has collected, if there is one, to the reason why the run ended."""
    if not outcome.analyse_command:
        return reason
    return f"{reason.rstrip('.')}. To analyse what was collected, run: {outcome.analyse_command}"


def write_placeholder(outcome: RunOutcome) -> None:
    """Put a failing junit.xml into the record, for the real one to replace. A run that is killed gets no chance to write one."""
    if outcome.junit_file:
        return
    file = Path(outcome.record).absolute() / "junit.xml"
    outcome.junit_file = str(file)
    text = "the run is still going, was killed, or could not write its reports"
    _write(file, [_error_suite(with_advice(text, outcome))], may_be_green=True)


def mark_failed(outcome: RunOutcome, message: str) -> None:
    """Make an error the verdict of the run's JUnit report, and point the link "latest" at it. A run without a report removes that link."""
    if outcome.junit_file:
        file = Path(outcome.junit_file)
        finished = _finished_suites(file)
        _write(file, [_error_suite(message), *finished], may_be_green=bool(finished))
    if not outcome.latest_in:
        return
    if outcome.junit_file:
        link_latest(Path(outcome.latest_in), Path(outcome.record))
    else:
        unlink_latest(Path(outcome.latest_in))


def _finished_suites(file: Path) -> list[TestSuite]:
    """Return a report's suites except its verdict. The run may have written them before it failed."""
    try:
        content, _truncated = Directory(file.parent).read(file.name, cap=JSON_CAP)
        return [suite for suite in JUnitXml.fromstring(content) if suite.name != _SUITE]
    except OSError, SyntaxError, JUnitXmlError:  # XML parsers raise subclasses of SyntaxError
        return []


def _error_suite(message: str) -> TestSuite:
    case = TestCase(_SUITE, f"midonet.{_SUITE}")
    case.append(Error(plain(message)))
    suite = TestSuite(_SUITE)
    suite.add_property("outcome", "error")
    suite.add_testcase(case)
    return suite


def _write(file: Path, suites: list[TestSuite], may_be_green: bool) -> None:
    """Replace a report. If the disk is full, remove the old one instead, unless it is sure to fail."""
    report = JUnitXml("Diagnosis")
    for suite in suites:
        report.add_testsuite(suite)
    report.update_statistics()
    try:
        Directory(file.parent).write(file.name, data=report.tostring())
    except OSError:
        if may_be_green:
            with contextlib.suppress(OSError):
                file.unlink()
