# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last stage of trace, which shows where the packets between two endpoints are lost."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ...analysis.analysis import Analysis
from ...analysis.check_results import findings_of
from ...analysis.command_line import command_line
from ...analysis.host_facts import facts_of
from ...diagnosis.commands import with_login
from ...diagnosis.containers import remedy_for
from ...linux.netfilter.packet_filter import host_rule, link_rule
from ...model import Finding
from ...record.record import COLLECTED, Record, evidence_file_of
from ...run import topology_readers
from ...run.state import RunState
from ...texts import sentence
from ...topology.endpoints.expected import Traffic
from ...topology.endpoints.resolve import (
    labels_by_id,
)
from . import diagnose, topology_history
from .conclude.causes import add_neutron_difference, add_provisional_caveat, match_causes
from .conclude.conclusion import downgrade_silence_without_probes
from .conclude.firewall import add_firewall_rule
from .conclude.result import render_result
from .ending import hosts_not_undone, notes_of, set_outcome, statistics_of, terminal_page, write_report
from .observe.attachment import find_attachments
from .observe.probes import can_probe
from .observe.tool_results import read_tool_results
from .page import path_html
from .question import (
    notes_on_history,
    resolve_to_show,
)
from .screen import path_screen

_TOPOLOGY_FILE = evidence_file_of(topology_readers.NSDB_COMMAND)
_FIREWALL_CHECK = "underlay.firewall.ports"
_OUTCOME_OF_PATH = {"works": "healthy", "broken": "faults", "unknown": "incomplete"}
_LAST_LINES = {"healthy": "no fault found", "faults": "problem found", "incomplete": "not everything could be checked"}


def show_trace(run: RunState) -> None:
    """Print each hop of a trace, where its packets are lost and the causes found there; write trace.html and set the run's outcome."""
    record, options = run.record, run.options
    topology, endpoints_with_hosts, history_window = resolve_to_show(run)
    facts = {host: facts_of(record, host) for host in record.hosts() if _has_host_evidence(record, host)}
    source_with_host, destination_with_host = endpoints_with_hosts
    endpoints = [endpoint for endpoint, _host in endpoints_with_hosts]
    source, destination = endpoints
    service = options.service
    names = labels_by_id(topology)
    tool_results = {host: read_tool_results(record.outputs(host), endpoints, names) for host in facts}

    verdict = diagnose.diagnose_trace(topology, facts, source_with_host, destination_with_host, service, tool_results, link_rule)
    if record.run.probe and not can_probe(source, destination, service):
        verdict = downgrade_silence_without_probes(verdict)
    analysis = _analysis_for_trace(run)
    diagnosis = analysis.diagnosis
    verdict = add_provisional_caveat(verdict, endpoints, diagnosis["provisional"])
    verdict = add_neutron_difference(verdict, endpoints, diagnosis["causes"])
    verdict, causes = match_causes(verdict, endpoints, diagnosis["causes"])
    if not _blames_firewall(causes):
        attachments = [find_attachments(topology, facts, endpoint, host) for endpoint, host in endpoints_with_hosts]
        verdict = add_firewall_rule(verdict, attachments, _firewall_findings(analysis), host_rule)
    not_undone = hosts_not_undone(tool_results)
    trace_result = render_result(verdict.with_unconfirmed_undo(not_undone) if not_undone else verdict)
    trace_result["fix"] = with_login(trace_result["fix"], command_line(record))
    if trace_result["fix"] and len(trace_result["hosts"]) == 1:
        trace_result["fix"] = _adapt_fix_to_host(analysis, trace_result["hosts"][0], trace_result["fix"])
    traffic = verdict.expected.traffic if verdict.expected else Traffic(service)
    history_notes = (
        notes_on_history(history_window, topology_history.describe_connection_history(history_window, endpoints, traffic))
        if history_window
        else []
    )
    notes = notes_of(record, tool_results, diagnosis) + history_notes
    statistics = statistics_of(diagnosis)

    run.say("\n" + path_screen(terminal_page(run.invocation), endpoints, trace_result, causes, notes, statistics))
    write_report(run, "trace.html", path_html(endpoints, trace_result, causes, notes + statistics))
    run.outcome.result = {"verdict": trace_result, "endpoints": endpoints, "causes": causes, "notes": notes}
    summary = sentence(t"{trace_result['answer']} Because: {causes and causes[0]['title']}", t"{trace_result['answer']}")
    outcome = _OUTCOME_OF_PATH[trace_result["outcome"]]
    outcome_text = _LAST_LINES[outcome]
    set_outcome(run, diagnosis, outcome, sentence(t"{outcome_text}; undo not confirmed on {not_undone}", t"{outcome_text}"), summary)


def _analysis_for_trace(run: RunState) -> Analysis:
    """Return an analysis of the run's record that does not simulate the whole cloud.

    Its diagnosis is saved only if the record has none yet and its playbook does not simulate the cloud either. The record of an earlier run
    therefore keeps its own, fuller diagnosis.
    """
    record = run.record
    if record.run.playbook.simulates_cloud or (record.path / "diagnosis.json").exists():
        return Analysis(record, is_quick=True)
    analysis = run.analysis
    analysis.save_diagnosis()
    return analysis


def _firewall_findings(analysis: Analysis) -> list[Finding]:
    """Return the findings of the firewall check, which a trace needs even if the record was analysed without the underlay."""
    if "underlay" in analysis.findings.by_role:
        return list(analysis.findings.reported(_FIREWALL_CHECK))
    checks = [check for check in analysis.config.checks_of("underlay") if check.id == _FIREWALL_CHECK]
    return findings_of(checks, analysis.facts, analysis.config)


def _adapt_fix_to_host(analysis: Analysis, host: str, fix: str) -> str:
    """Adapt the text of a fix to a host, so that its commands also work if the host's services run in containers."""
    summary = analysis.findings.overview.hosts.get(host)
    return remedy_for(summary, fix) if summary else fix


def _blames_firewall(causes: Iterable[Mapping[str, Any]]) -> bool:
    return any(finding["check"] == _FIREWALL_CHECK for cause in causes for finding in cause["findings"])


def _has_host_evidence(record: Record, host: str) -> bool:
    """Return whether the record has output about the host itself, and not just a topology snapshot that the host read."""
    files = set(record.evidence_files(record.directory(host)))
    return record.host(host).state in COLLECTED and bool(files - {_TOPOLOGY_FILE})
