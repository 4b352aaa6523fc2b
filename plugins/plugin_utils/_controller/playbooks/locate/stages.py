# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last stage of locate. The earlier ones are those of trace."""

from __future__ import annotations

from collections.abc import Sequence

from ...analysis.analysis import Analysis
from ...analysis.command_line import command_line
from ...diagnosis.commands import with_login
from ...fleet.vm.guests import VmLookup
from ...run.state import RunState
from ...texts import sentence
from ...texts.plain import plain
from ...topology.endpoints.resolve import ResolvedEndpoint
from ..trace import topology_history
from ..trace.ending import hosts_not_undone, notes_of, set_outcome, statistics_of, terminal_page, write_report
from ..trace.observe.tool_results import read_tool_results
from ..trace.question import notes_on_history, port_ids, resolve_to_show
from .page import vm_page
from .screen import vm_screen
from .verdict import PortEvidence, evaluate_vm_status


def show_status(run: RunState) -> None:
    """Print where a VM is, whether it works and who has to act; write locate.html and set the run's outcome."""
    record, options = run.record, run.options
    topology, ports_with_hosts, window = resolve_to_show(run)
    if record.run.focus:  # the record of another VM's locate has not verified this one
        record.update_manifest({"focus": port_ids(port for port, _host in ports_with_hosts)})
    analysis = run.analysis
    diagnosis = analysis.save_diagnosis()
    evidence = _port_evidence(analysis, ports_with_hosts)
    vm_status = evaluate_vm_status(topology, diagnosis, evidence, options.service)
    ports = [{**port.vm, "stages": [stage.as_dict() for stage in stages]} for port, stages in zip(evidence, vm_status.stages, strict=True)]
    tool_results = {port.host: read_tool_results(record.outputs(port.host), [port.vm], {}) for port in evidence if port.host}
    not_undone = hosts_not_undone(tool_results)
    vm_verdict = vm_status.verdict.with_unconfirmed_undo(not_undone) if not_undone else vm_status.verdict
    verdict = vm_verdict.as_dict()
    for stage in verdict["deciding"]:
        stage["fix"] = with_login(stage["fix"], command_line(record))

    history_notes = (
        notes_on_history(window, topology_history.describe_vm_history(window, [port.vm for port in evidence], options.service))
        if window
        else []
    )
    notes = notes_of(record, tool_results, diagnosis) + history_notes
    run.say("\n" + vm_screen(terminal_page(run.invocation), ports, verdict, notes, statistics_of(diagnosis)))
    write_report(run, "locate.html", vm_page(topology, ports, verdict, str(record.run.started), history_notes))

    run.outcome.result = {"verdict": verdict, "ports": ports, "notes": notes}
    outcome = "faults" if vm_status.has_warning and options.fail_on == "warn" else vm_verdict.outcome
    outcome_text = plain(vm_verdict.action)
    last_line = sentence(t"{outcome_text}; undo not confirmed on {not_undone}", t"{outcome_text}")
    set_outcome(run, diagnosis, outcome, last_line, plain(vm_verdict.summary))


def _port_evidence(analysis: Analysis, ports: Sequence[tuple[ResolvedEndpoint, str | None]]) -> list[PortEvidence]:
    """Gather the evidence about each port of one VM: its host's facts, the VM's state there, and the results of probes.

    All three are left empty if the port's host is unknown or did not list its links.

    Args:
        ports: Each port with the inventory name of its host, or None if that is unknown.
    """
    record = analysis.record
    fleet = analysis.facts.build_fleet_index()
    vm_lookup = VmLookup(fleet)
    bindings = {binding.port: binding for binding in fleet.bindings if binding.host in fleet.by_name}
    gateways = record.hosts_in("gateway")
    evidence = []
    for vm, host in ports:
        if host is None or host not in fleet.by_name or fleet.by_name[host].links is None:
            evidence.append(PortEvidence(vm, host, gateways, None, None, ()))
            continue
        state = vm_lookup.vm_state(bindings[vm["port"]]) if vm["port"] in bindings else None
        results = read_tool_results(record.outputs(host), [vm], {})
        probes = [probe for probe in results.vm_probes if probe.tap == vm["interface"]]
        evidence.append(PortEvidence(vm, host, gateways, fleet.by_name[host].facts, state, probes))
    return evidence
