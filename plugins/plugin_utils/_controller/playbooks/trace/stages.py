# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of locate and trace, which find VMs in the topology and show their status or where their packets are lost."""

from __future__ import annotations

import secrets
from collections.abc import Generator, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import structs
from msgspec.structs import replace

from .....module_utils._host.collector.command import is_word
from ...analysis import vm_names
from ...analysis.analysis import Analysis
from ...analysis.check_results import findings_of
from ...analysis.command_line import command_line
from ...analysis.host_facts import facts_of
from ...diagnosis.commands import with_login
from ...diagnosis.containers import remedy_for
from ...diagnosis.verdict import HEALTHY, PARTIAL, describe_evidence, describe_scope, exceeded, is_partial
from ...fleet.agent.vms import VmLookup
from ...inventory.nova_vms import NovaState
from ...linux.netfilter.packet_filter import host_rule, link_rule
from ...model import UUID, Finding
from ...network.service import Service
from ...record.commands import with_labels
from ...record.diagnosis import Diagnosis
from ...record.manifest import Lookup, QueriedName
from ...record.record import COLLECTED, Record, RecordError, evidence_file_of
from ...report.html import path_html
from ...report.terminal_page import TerminalPage
from ...run import loaders, nova_lookup, topology_readers
from ...run.errors import UserError
from ...run.jobs import ListVms, Result, Round, Step
from ...run.record_dir import short_path
from ...run.stages.collect import LARGE_FLEET_HOSTS, responsive_hosts
from ...run.state import Invocation, RunState
from ...texts import t
from ...texts.plain import hosts as list_hosts
from ...texts.plain import plain
from ...topology.endpoints.expected import Traffic
from ...topology.endpoints.pairs import choose_pair
from ...topology.endpoints.resolve import (
    EndpointNotFound,
    PortlessVm,
    ResolvedEndpoint,
    has_attachment,
    host_key,
    inventory_names,
    labels_by_id,
    resolve_vm,
    with_missing_ports,
)
from ...topology.history_window import HistoryWindow
from ...topology.model import Topology, group_by
from ..locate.page import vm_page
from ..locate.verdict import PortEvidence, evaluate_vm_status
from . import diagnose, topology_history
from .conclude.causes import NEUTRON_SYNC_CHECK, add_neutron_difference, add_provisional_caveat, match_causes
from .conclude.conclusion import downgrade_silence_without_probes
from .conclude.firewall import add_firewall_rule
from .conclude.result import render_result
from .observe.attachment import Attachment, find_attachments
from .observe.probes import can_probe
from .observe.tool_plan import ToolTask, plan_tools, plan_vm_probes
from .observe.tool_results import ToolResults, read_tool_results
from .screen import path_screen, vm_screen

_TOPOLOGY_FILE = evidence_file_of(topology_readers.NSDB_COMMAND)
_ROUND_OF_TOOLS = 3
_FIREWALL_CHECK = "underlay.firewall.ports"
_REPLAY_CHECK = "agent.flows.replayed"
_OUTCOME_OF_PATH = {"works": "healthy", "broken": "faults", "unknown": "incomplete"}

_Ports = Sequence[ResolvedEndpoint]


def resolve_names(run: RunState) -> Iterator[Step]:
    """Resolve the VM names that the user gave to UUIDs, because NSDB does not store VM names.

    Nova is queried first, and libvirt on all compute hosts for any name that remains. Only the matching VMs are saved in the manifest, with
    the reasons why the search may be incomplete.
    """
    record = run.record
    lookup = Lookup([QueriedName(name) for name in nova_lookup.extract_vm_names(_endpoint_names(run))])
    if lookup.unknown and run.invocation.has_live_host:
        vms, lookup.gaps = nova_lookup.fetch_vms(lookup.unknown, run.invocation.cloud, run.note)
        hosts_by_short_name = {host_key(host): host for host in record.hosts()}
        vm_names.resolve_names(lookup, [{**vm, "host": hosts_by_short_name.get(host_key(vm["host"]))} for vm in vms])
    if lookup.unknown:
        results = yield from _search_libvirt(record.hosts_in("compute"), lookup.unknown)
        unresponsive = [host for host, result in results.items() if not result.has_all_vms]
        vm_names.resolve_names(lookup, [vm for result in results.values() for vm in result.vms])
        if unresponsive:
            lookup.gaps.append(t("lookup.unlisted", n=len(unresponsive)))
            run.note(t("lookup.silent", hosts=list_hosts(unresponsive)))
        if record.run.left_out:
            lookup.gaps.append(t("lookup.limited"))
    record.update_manifest({"lookup": lookup})


def _search_libvirt(hosts: Iterable[str], names: list[str]) -> Generator[Step, None, dict[str, Result]]:
    """Yield a step that searches compute hosts for the VMs that may match the names, and return each host's result."""
    step = Step("Search the compute hosts for the VMs", dict.fromkeys(hosts, ListVms(names)))
    yield step
    return step.results


def choose_hosts(run: RunState) -> Iterator[Step]:
    """Find the named VMs in the topology, and choose the hosts to collect from and the opt-in tools, such as tcpdump, to run there.

    If a port is inactive or unbound, the compute hosts are first searched for its VM. In check mode the tools are only announced.

    Raises:
        UserError: The topology was not read, or an endpoint is unknown or unsuitable.
    """
    _load_vm_states(run)
    record, options = run.record, run.options
    endpoints, _choices, _history_window = _resolve(run)
    hosts_by_id = _hosts_by_id(run.analysis)
    unplugged = [port for port in endpoints if port["server"] and (port["active"] is False or not port["host_id"])]
    for uuid, ports in sorted(group_by(unplugged, lambda port: port["server"]).items()):
        yield from _search_unplugged(record, uuid, {_host_of(port, hosts_by_id) for port in ports}, hosts_by_id)
    # Traffic is only followed between taps and uplinks.
    attached_endpoints = list(filter(has_attachment, endpoints))
    topology = _require_topology(run.analysis)
    attachments = [_attachments_in_inventory(topology, endpoint, hosts_by_id) for endpoint in attached_endpoints]
    plan = _plan_locate if options.vm else _plan_trace
    for task in plan(run, attached_endpoints, attachments):
        _announce(run, task.host, task.description)
        if not run.invocation.is_check_mode:
            job = run.tools.setdefault(task.host, Round(_ROUND_OF_TOOLS, {"tool_run": f"r{secrets.token_hex(6)}"}))
            job.tools.append(task.command)
            job.params.update(task.params)


def _load_vm_states(run: RunState) -> None:
    """Query Nova for the states of the named VMs. A replay uses the recorded states, because Nova knows only the present."""
    record = run.record
    if topology_readers.Progress.of(record).is_replayed:
        run.open(Record.open(record.path))  # the worker that replayed the topology has added them to the manifest
        return
    topology = _require_topology(run.analysis)
    nova_lookup.fetch_vm_states(record, _named_vm_ids(topology, _endpoint_names(run)), topology, run.invocation.cloud, run.note)


def _search_unplugged(record: Record, uuid: str, port_hosts: set[str | None], hosts_by_id: Mapping[str, str | None]) -> Iterator[Step]:
    """Search libvirt for a VM, and save in the manifest which hosts have it and which certainly do not.

    This is for a VM whose port is inactive or unbound: it may be stopped, or running on another host. In a large fleet, the other hosts
    are searched only if it does not run on its port's host, or Nova names another.

    Args:
        port_hosts: The hosts that those ports are bound to, with None for an unbound port or an unknown host.
        hosts_by_id: The inventory name for each host UUID in NSDB.
    """
    computes = record.hosts_in("compute")
    lookup = record.run.lookup
    own_host = _only_expected_host(computes, port_hosts, lookup.states.get(uuid)) if len(computes) >= LARGE_FLEET_HOSTS else None
    results = yield from _search_libvirt([own_host] if own_host else [], [uuid])
    if any(uuid in result.running for result in results.values()):
        lookup.unsearched = len(computes) - 1
    else:
        results |= yield from _search_libvirt([host for host in computes if host != own_host], [uuid])
    _add_search_results(lookup, uuid, results, hosts_by_id)
    record.update_manifest({"lookup": lookup})


def _add_search_results(lookup: Lookup, uuid: str, results: Mapping[str, Result], hosts_by_id: Mapping[str, str | None]) -> None:
    matches = [vm for result in results.values() for vm in result.vms if vm["id"] == uuid]
    hosts_without_vm = {host for host, result in results.items() if result.has_all_vms} - {vm["host"] for vm in matches}
    lookup.names = [*(queried for queried in lookup.names if queried.name != uuid), QueriedName(uuid, matches)]
    lookup.absent[uuid] = sorted(host_id for host_id, host in hosts_by_id.items() if host in hosts_without_vm)


def _only_expected_host(computes: Sequence[str], port_hosts: set[str | None], in_nova: NovaState | None) -> str | None:
    """Return the compute host that all of a VM's ports are bound to, unless Nova names another or is moving the VM."""
    host, *others = port_hosts
    if others or host not in computes:
        return None
    is_doubted = in_nova is not None and (bool(in_nova.task) or host_key(in_nova.host) not in ("", host_key(host)))
    return None if is_doubted else host


def _plan_locate(run: RunState, ports: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    """Restrict a locate run to the VM's hosts and the gateways, and return the tasks of the opt-in tools that the user enabled.

    `attachments` lists, for each of the VM's ports, the host interfaces that it is attached to.
    """
    options = run.options
    all_attachments = list(chain.from_iterable(attachments))
    # locate treats the outside as the destination. The VM's host and the gateways ping each other, as in troubleshoot.
    _narrow_run(run, [ports, []], all_attachments, with_gateways=True)
    run.record.update_manifest({"probe": True, "focus": _port_ids(ports)})
    tasks = plan_tools([all_attachments], options.service, structs.asdict(options))
    if options.probe:
        tasks += plan_vm_probes(run.analysis.topology, all_attachments, options.service)
    return tasks


def _plan_trace(run: RunState, ends: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    """Restrict a trace to the hosts of its endpoints, and return the tasks of the opt-in tools that the user enabled.

    `attachments` lists the taps or uplinks of each endpoint. The gateways are included if an endpoint is outside the cloud. Raises
    UserError if the tools cannot be used for these endpoints.
    """
    with_gateways = any(end["outside"] for end in ends)
    _narrow_run(run, [[end] for end in ends], list(chain.from_iterable(attachments)), with_gateways)
    are_both_ends_attached = len(ends) == 2  # `ends` lacks an endpoint that has no tap or uplink
    if run.options.probe and are_both_ends_attached:
        _announce(run, ", ".join(run.hosts), t("tool.ping"))
        run.record.update_manifest({"probe": not run.invocation.is_check_mode})
    try:
        return plan_tools(attachments, run.options.service, structs.asdict(run.options))
    except ValueError as error:
        raise UserError(str(error)) from None


def _announce(run: RunState, host: str, action: str) -> None:
    """Print what an opt-in tool will do on a host, or would do in check mode."""
    run.say(plain(t("tool.would" if run.invocation.is_check_mode else "tool.will", host=host, action=action)))


def start_tools(run: RunState) -> Iterator[Step]:
    """Start the opt-in tools, such as tcpdump, on the hosts that responded.

    Each tool undoes its changes after a while, even if the run never reaches undo_tools().
    """
    run.tools = {host: run.tools[host] for host in responsive_hosts(run) if host in run.tools}
    yield Step("Start the opt-in tools", dict(run.tools))


def undo_tools(run: RunState) -> Iterator[Step]:
    """Collect the results of the opt-in tools, such as tcpdump, and undo their changes on the hosts."""
    yield Step("Undo the opt-in tools", {host: Round(job.number + 1, job.params, ["vm.undo"]) for host, job in run.tools.items()})


def show_status(run: RunState) -> None:
    """Print where a VM is, whether it works and who has to act; write locate.html and set the run's outcome."""
    record, options = run.record, run.options
    topology, ports_with_hosts, window = _resolve_to_show(run)
    if record.run.focus:  # the record of another VM's locate has not verified this one
        record.update_manifest({"focus": _port_ids(port for port, _host in ports_with_hosts)})
    analysis = run.analysis
    diagnosis = analysis.save_diagnosis()
    evidence = _port_evidence(analysis, ports_with_hosts)
    vm_status = evaluate_vm_status(topology, diagnosis, evidence, options.service)
    ports = [{**port.vm, "stages": [stage.as_dict() for stage in stages]} for port, stages in zip(evidence, vm_status.stages, strict=True)]
    tool_results = {port.host: read_tool_results(record.outputs(port.host), [port.vm], {}) for port in evidence if port.host}
    not_undone = _hosts_not_undone(tool_results)
    vm_verdict = vm_status.verdict.with_unconfirmed_undo(not_undone) if not_undone else vm_status.verdict
    verdict = vm_verdict.as_dict()
    for stage in verdict["deciding"]:
        stage["fix"] = with_login(stage["fix"], command_line(record))

    history_notes = (
        _history_notes(window, topology_history.describe_vm_history(window, [port.vm for port in evidence], options.service))
        if window
        else []
    )
    notes = _notes(record, tool_results, diagnosis) + history_notes
    run.say("\n" + vm_screen(_terminal_page(run.invocation), ports, verdict, notes, _statistics(diagnosis)))
    _write_report(run, "locate.html", vm_page(topology, ports, verdict, str(record.run.started), history_notes))

    run.outcome.result = {"verdict": verdict, "ports": ports, "notes": notes}
    outcome = "faults" if vm_status.has_warning and options.fail_on == "warn" else vm_verdict.outcome
    last_line = t("trace.with_undo", outcome=plain(vm_verdict.action), hosts=not_undone)
    _set_outcome(run, diagnosis, outcome, last_line, plain(vm_verdict.summary))


def show_trace(run: RunState) -> None:
    """Print each hop of a trace, where its packets are lost and the causes found there; write trace.html and set the run's outcome."""
    record, options = run.record, run.options
    topology, endpoints_with_hosts, history_window = _resolve_to_show(run)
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
    not_undone = _hosts_not_undone(tool_results)
    trace_result = render_result(verdict.with_unconfirmed_undo(not_undone) if not_undone else verdict)
    trace_result["fix"] = with_login(trace_result["fix"], command_line(record))
    if trace_result["fix"] and len(trace_result["hosts"]) == 1:
        trace_result["fix"] = _adapt_fix_to_host(analysis, trace_result["hosts"][0], trace_result["fix"])
    traffic = verdict.expected.traffic if verdict.expected else Traffic(service)
    history_notes = (
        _history_notes(history_window, topology_history.describe_connection_history(history_window, endpoints, traffic))
        if history_window
        else []
    )
    notes = _notes(record, tool_results, diagnosis) + history_notes
    statistics = _statistics(diagnosis)

    run.say("\n" + path_screen(_terminal_page(run.invocation), endpoints, trace_result, causes, notes, statistics))
    _write_report(run, "trace.html", path_html(endpoints, trace_result, causes, notes + statistics))
    run.outcome.result = {"verdict": trace_result, "endpoints": endpoints, "causes": causes, "notes": notes}
    summary = t("trace_answer.summary", answer=trace_result["answer"], cause=causes and causes[0]["title"])
    outcome = _OUTCOME_OF_PATH[trace_result["outcome"]]
    _set_outcome(run, diagnosis, outcome, t("trace.with_undo", outcome=t(f"trace.{outcome}"), hosts=not_undone), summary)


def _hosts_not_undone(tool_results: Mapping[str, ToolResults]) -> str:
    """List the hosts on which an opt-in tool may still be in place, or return "" if there are none."""
    return list_hosts(host for host, results in tool_results.items() if results.may_be_left)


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


def _write_report(run: RunState, name: str, html: str) -> None:
    """Write an HTML report into the record and print its path, or print why it could not be written."""
    try:
        run.record.write_text(name, html)
        run.note(short_path(run.record.path / name), "report")
    except RecordError as error:
        run.note(f"there is no report: {error}")


def _endpoint_names(run: RunState) -> Sequence[str]:
    """Return the endpoints as the user wrote them: midonet_vm for locate, or midonet_from and midonet_to for trace."""
    return run.options.question(run.invocation.playbook)


def _hosts_by_id(analysis: Analysis) -> Mapping[str, str | None]:
    """Return the inventory name for each host UUID in NSDB, or None where no host of the inventory matches."""
    record = analysis.record
    return inventory_names(_require_topology(analysis), {host: record.host(host).address for host in record.hosts()})


def _resolve_to_show(run: RunState) -> tuple[Topology, list[tuple[ResolvedEndpoint, str | None]], HistoryWindow | None]:
    """Resolve the user's endpoints for the final report, and print how they were chosen.

    Returns:
        The topology, each endpoint with its host's inventory name or None, and the history since midonet_since if that is set.
    """
    endpoints, choices, window = _resolve(run)
    for choice in choices:
        run.note(plain(choice))
    analysis = run.analysis
    hosts_by_id = _hosts_by_id(analysis)
    return _require_topology(analysis), [(endpoint, _host_of(endpoint, hosts_by_id)) for endpoint in endpoints], window


def _blames_firewall(causes: Iterable[Mapping[str, Any]]) -> bool:
    return any(finding["check"] == _FIREWALL_CHECK for cause in causes for finding in cause["findings"])


def _terminal_page(invocation: Invocation) -> TerminalPage:
    return TerminalPage(invocation.width, invocation.is_coloured, is_verbose=invocation.is_verbose)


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


def _named_vm_ids(topology: Topology, names: Sequence[str]) -> Iterator[str | None]:
    """Yield the UUIDs of the VMs that these endpoint names refer to, and None for an endpoint that is not a VM.

    A VM without a port, such as one in the ERROR state, is not in the topology. Its UUID is the name itself, or comes from the name lookup.
    """
    for name in names:
        try:
            yield resolve_vm(topology, name)[0]["server"]
        except EndpointNotFound:
            text = name.strip().lower()
            if UUID.fullmatch(text):
                yield text
            else:
                yield from topology.directory.vms_named(text)


def _resolve_endpoints(topology: Topology, names: Sequence[str]) -> tuple[list[ResolvedEndpoint], list[str]]:
    """Resolve one name to all ports of that VM, or two names to the source and destination of a trace.

    Returns:
        The endpoints, and notes on how the ports of a trace were chosen.

    Raises:
        UserError: A VM is unknown, the source cannot start such a trace, or both endpoints are the same. A VM may be traced to its own
            floating IP.
    """
    try:
        ports_by_vm = [resolve_vm(topology, name) for name in names]
    except EndpointNotFound as error:
        if isinstance(error, PortlessVm) and len(names) == 1:
            return [error.endpoint], []
        raise UserError(str(error)) from None
    source_ports = ports_by_vm[0]
    if source_ports[0]["kind"] in ("dhcp", "metadata"):
        raise UserError(f"{names[0]} can only be the far end of a trace: -e midonet_to={names[0]}")
    if len(ports_by_vm) == 1:
        return with_missing_ports(topology, source_ports), []
    pair = choose_pair(topology, *ports_by_vm)
    if pair.source["kind"] == "address":
        raise UserError(f"{names[0]} is {pair.source['role']}; a trace starts at a VM or outside the cloud")
    if pair.source["outside"] and pair.destination["kind"] in ("dhcp", "metadata"):
        raise UserError(f"only a VM can reach {names[1]}")
    targets_floating_ip = pair.destination["asked"] in pair.destination["floating"]
    is_same_endpoint = (pair.source["kind"], pair.source["port"]) == (pair.destination["kind"], pair.destination["port"])
    if is_same_endpoint and not targets_floating_ip:
        problem = "both outside the cloud" if pair.source["outside"] else "the same VM"
        raise UserError(f"{' and '.join(names)} are {problem}")
    return [pair.source, pair.destination], pair.notes


def _port_ids(ports: Iterable[ResolvedEndpoint]) -> list[str]:
    return sorted(filter(None, (port["port"] for port in ports)))


def _host_of(endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> str | None:
    """Return the inventory name of the host that an endpoint's port is bound to, or None if it is unbound or the host is unknown."""
    return hosts_by_id.get(endpoint["host_id"] or "")


def _attachments_in_inventory(topology: Topology, endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> list[Attachment]:
    """Return the taps or uplinks of an endpoint, each with its host's inventory name, or "" if the host is not in the inventory."""
    attachments = find_attachments(topology, {}, endpoint, None)
    return [replace(attachment, host=_host_of(attachment.endpoint, hosts_by_id) or "") for attachment in attachments]


def _notes(record: Record, tool_results: Mapping[str, ToolResults], diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """Return the notes for a locate or trace report, as (label, text).

    They give the results of each host's opt-in tools, the hosts that were not searched, and why Neutron was not compared with MidoNet.
    """
    notes = [(f"{host} {tool}", text) for host, results in tool_results.items() for tool, text in results.lines]
    if unsearched := record.run.lookup.unsearched:
        notes.append(("libvirt", t("lookup.unsearched", n=unsearched)))
    for unknown in diagnosis["unknown"]:
        if unknown["checks"] == [NEUTRON_SYNC_CHECK]:
            notes.append(("Neutron", t("trace.not_compared", why=with_labels(unknown["reason"]))))
            break
    return notes


def _statistics(diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """Return the number of replayed flows as a note, which a terminal shows only with -v."""
    return [("flows", note["message"]) for note in diagnosis["notes"] if note["check"] == _REPLAY_CHECK]


def _resolve(run: RunState) -> tuple[list[ResolvedEndpoint], list[str], HistoryWindow | None]:
    """Resolve the endpoints that the user named in the run's topology.

    Returns:
        The endpoints, notes on how they were chosen, and the history since midonet_since, or None if that is not set.

    Raises:
        UserError: An endpoint cannot be resolved. If it existed at midonet_since, the message says what happened to it.
    """
    names = _endpoint_names(run)
    options, analysis = run.options, run.analysis
    topology = _require_topology(analysis)
    window = loaders.history_window_of(analysis, options.since) if options.since else None
    try:
        return *_resolve_endpoints(topology, names), window
    except UserError as error:
        history_lines = _describe_former_endpoints(window, names, options.service) if window else []
        raise UserError("; ".join([str(error), *history_lines])) from None


def _describe_former_endpoints(window: HistoryWindow, names: Sequence[str], service: Service) -> list[str]:
    """Describe what happened to a VM or floating IP that is no longer found; return no lines if it was missing at midonet_since too."""
    try:
        ends, _choices = _resolve_endpoints(window.at_start, names)
    except UserError:
        return []
    is_trace = len(names) == 2  # locate takes a single name
    if is_trace:
        clauses = topology_history.describe_connection_history(window, ends, Traffic(service))
    else:
        clauses = topology_history.describe_vm_history(window, ends, service)
    return [plain(f"{label}: {text}") for label, text in _history_notes(window, clauses)]


def _history_notes(window: HistoryWindow, clauses: Iterable[str]) -> list[tuple[str, str]]:
    """Label statements about the past with the time of midonet_since, and add a note on how far back ZooKeeper's log reaches."""
    notes = [(t("past.at", when=window.start_text), clause) for clause in clauses]
    return [*notes, (t("word.log"), window.coverage_note)]


def _has_host_evidence(record: Record, host: str) -> bool:
    """Return whether the record has output about the host itself, and not just a topology snapshot that the host read."""
    files = set(record.evidence_files(record.directory(host)))
    return record.host(host).state in COLLECTED and bool(files - {_TOPOLOGY_FILE})


def _require_topology(analysis: Analysis) -> Topology:
    """Return the virtual topology from the host that read most of it. Raises UserError if no host could read the ports."""
    record, topology = analysis.record, analysis.topology
    if topology.ports.was_read:
        return topology
    reasons = [
        f"{host}: {record.host(host).reason if record.failed_to_respond(host) else status['reason']}"
        for host, status in topology.origin.readers.items()
        if record.was_contacted(host)
    ]
    why = "; ".join(reasons[:3]) or "no host that could read them is in the inventory and within --limit"
    raise UserError(f"neither NSDB nor the API returned the virtual ports: {with_labels(why)}")


def _narrow_run(run: RunState, ends: Sequence[_Ports], attachments: Sequence[Attachment], with_gateways: bool) -> None:
    """Restrict the run to the hosts of its endpoints, and set the addresses that those hosts search their flows for.

    Other hosts are removed from the manifest and counted as left out, unless they have already been contacted.

    Args:
        ends: The ports of the source and the ports of the destination.
        attachments: The taps or uplinks of those ports.
    """
    record = run.record
    hosts_to_collect = {attachment.host for attachment in attachments if attachment.host} | nova_lookup.hosts_with_vms(record)
    if with_gateways:
        hosts_to_collect |= {host for host in record.hosts() if "gateway" in record.host(host).groups}
    kept_hosts = hosts_to_collect | {host for host in record.hosts() if record.was_contacted(host)}
    hosts = {name: host for name, host in record.run.hosts.items() if name in kept_hosts}
    left_out = record.run.left_out + len(record.hosts()) - len(kept_hosts)
    record.update_manifest({"hosts": hosts, "left_out": left_out})
    run.flow_search = _flow_search_params(ends, attachments)
    run.sample_addresses = dict.fromkeys(hosts_to_collect, _search_terms(list(chain.from_iterable(ends))))
    run.hosts = sorted(hosts_to_collect)


def _flow_search_params(ends: Sequence[_Ports], attachments: Sequence[Attachment]) -> dict[str, list[str]]:
    """Return the source, destination and tunnel addresses that hosts search their datapath flows for, as command parameters.

    `ends` holds the ports of the source and those of the destination. It lacks an endpoint that has no tap or uplink, and the result is
    then empty.
    """
    if len(ends) != 2:
        return {}
    source_terms, destination_terms = map(_search_terms, ends)
    tunnel_addresses = chain.from_iterable(attachment.tunnel_addresses for attachment in attachments)
    peers = sorted({address for address in tunnel_addresses if is_word(address)})
    return {
        # An end outside the cloud may have any address, so all flows of the VM are wanted.
        "path_from": source_terms or destination_terms,
        "path_to": destination_terms or source_terms,
        "path_peers": peers or ["none"],
    }


def _search_terms(ports: _Ports) -> list[str]:
    """Return the fixed, floating and MAC addresses of these ports, except any that are unsafe in a shell command."""
    addresses = chain.from_iterable((*port["addresses"], *port["floating"], port["mac"]) for port in ports)
    return [address for address in addresses if address and is_word(address)]


def _set_outcome(run: RunState, diagnosis: Diagnosis, verdict: str, last_line: str, message: str) -> None:
    """Fill in the outcome of locate or trace from its verdict, such as "healthy", "faults" or "incomplete".

    These playbooks choose their own hosts, so only missing layers and skipped commands make them partial.
    """
    scope = diagnosis["coverage"]["scope"].copy()
    scope["hosts_left_out"] = 0
    if verdict == HEALTHY and is_partial(scope):
        verdict = PARTIAL
        last_line = f"{t('verdict.line_partial', n=0)}; {describe_scope(run.record.run, scope)}"
    outcome = run.outcome
    outcome.verdict = verdict
    outcome.fails = exceeded(verdict, run.options.fail_on, run.options.accept_incomplete, has_unexplained=False)
    outcome.summary = t("trace.last_line", outcome=last_line, evidence=describe_evidence(diagnosis))
    outcome.message = message
    outcome.tool_errors += diagnosis["tool_errors"]
