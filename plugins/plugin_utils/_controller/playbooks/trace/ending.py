# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the last stages of locate and trace share: notes, the report and the outcome."""

from __future__ import annotations

from collections.abc import Mapping

from ...diagnosis.check_descriptions import why
from ...diagnosis.verdict import HEALTHY, PARTIAL, describe_evidence, describe_scope, exceeded, is_partial
from ...record.diagnosis import Diagnosis
from ...record.record import Record, RecordError
from ...report.terminal_page import TerminalPage
from ...run.record_dir import short_path
from ...run.state import Invocation, RunState
from ...texts import sentence
from ...texts.plain import hosts as list_hosts
from .conclude.causes import NEUTRON_SYNC_CHECK
from .observe.tool_results import ToolResults

_REPLAY_CHECK = "agent.flows.replayed"


def hosts_not_undone(tool_results: Mapping[str, ToolResults]) -> str:
    """List the hosts on which an opt-in tool may still be in place, or return "" if there are none."""
    return list_hosts(host for host, results in tool_results.items() if results.may_be_left)


def write_report(run: RunState, name: str, html: str) -> None:
    """Write an HTML report into the record and print its path, or print why it could not be written."""
    try:
        run.record.write_text(name, html)
        run.note(short_path(run.record.path / name), "report")
    except RecordError as error:
        run.note(f"there is no report: {error}")


def terminal_page(invocation: Invocation) -> TerminalPage:
    return TerminalPage(invocation.width, invocation.is_coloured, is_verbose=invocation.is_verbose)


def notes_of(record: Record, tool_results: Mapping[str, ToolResults], diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """Return the notes for a locate or trace report, as (label, text).

    They give the results of each host's opt-in tools, the hosts that were not searched, and why Neutron was not compared with MidoNet.
    """
    notes = [(f"{host} {tool}", text) for host, results in tool_results.items() for tool, text in results.lines]
    if unsearched := record.run.lookup.unsearched:
        message = sentence(
            t"the VM runs on its port's host, so {unsearched:other host} were not searched for a second copy; troubleshoot does that"
        )
        notes.append(("libvirt", message))
    for unknown in diagnosis["unknown"]:
        if unknown["checks"] == [NEUTRON_SYNC_CHECK]:
            notes.append(("Neutron", f"not compared with MidoNet: {why(unknown['reason'])}"))
            break
    return notes


def statistics_of(diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """Return the number of replayed flows as a note, which a terminal shows only with -v."""
    return [("flows", note["message"]) for note in diagnosis["notes"] if note["check"] == _REPLAY_CHECK]


def set_outcome(run: RunState, diagnosis: Diagnosis, verdict: str, last_line: str, message: str) -> None:
    """Fill in the outcome of locate or trace from its verdict, such as "healthy", "faults" or "incomplete".

    These playbooks choose their own hosts, so only missing layers and skipped commands make them partial.
    """
    scope = diagnosis["coverage"]["scope"].copy()
    scope["hosts_left_out"] = 0
    if verdict == HEALTHY and is_partial(scope):
        verdict = PARTIAL
        last_line = f"partial: no fault found; {describe_scope(run.record.run, scope)}"
    outcome = run.outcome
    outcome.verdict = verdict
    outcome.fails = exceeded(verdict, run.options.fail_on, run.options.accept_incomplete, has_unexplained=False)
    outcome.summary = f"{last_line} (-v and the report have the details); {describe_evidence(diagnosis)}"
    outcome.message = message
    outcome.tool_errors += diagnosis["tool_errors"]
