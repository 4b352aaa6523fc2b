# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up VMs in the virtual topology, and show where they are or where packets between them are lost."""

from __future__ import annotations

import secrets
from collections.abc import Generator, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import structs
from msgspec.structs import replace

from .....module_utils._host.collector.command import is_word
from ...diagnosis.commands import with_login
from ...diagnosis.types import Diagnosis
from ...diagnosis.verdict import exceeded
from ...fleet.agent.vms import VmLookup
from ...fleet.underlay.packet_filter import host_rule, link_rule
from ...inventory.nova_vms import NovaVm
from ...model import UUID
from ...network.service import Service
from ...record.manifest import Lookup, QueriedName
from ...record.record import COLLECTED, Record, RecordError, evidence_file_of
from ...report.html import path_html
from ...report.path_screen import path_screen, vm_screen
from ...report.terminal_page import TerminalPage
from ...report.vm_page import vm_page
from ...texts import t
from ...texts.plain import hosts as list_hosts
from ...texts.plain import plain
from ...topology.diff.history_window import HistoryWindow
from ...topology.model import Topology
from ...trace import diagnose, topology_history
from ...trace.conclude.causes import match_causes, add_provisional_caveat
from ...trace.conclude.conclusion import downgrade_silence_without_probes
from ...trace.conclude.firewall import add_firewall_rule
from ...trace.conclude.result import render_result
from ...trace.endpoints.pairs import choose_pair
from ...trace.endpoints.resolve import (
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
from ...trace.expected import Traffic
from ...trace.observe.attachment import Attachment, find_attachments
from ...trace.observe.probes import can_probe
from ...trace.observe.tool_plan import ToolTask, plan_tools, plan_vm_probes
from ...trace.observe.tool_results import ToolResults, read_tool_results
from ...trace.vm_status.faults import NEUTRON_SYNC_CHECK
from ...trace.vm_status.verdict import PortEvidence, evaluate_vm_status
from .. import loaders, nova_lookup, pipeline, topology_readers, vm_names
from ..diagnosis_input import command_line
from ..errors import UserError
from ..facts import LoadedFacts
from ..host_facts import facts_of, topology_of
from ..jobs import ListVms, Round, Step
from ..record_dir import short_path
from ..state import Invocation, RunState
from .collect import responsive_hosts

_TOPOLOGY_FILE = evidence_file_of(topology_readers.NSDB_COMMAND)
_ROUND_OF_TOOLS = 3
_FIREWALL_CHECK = "underlay.firewall.ports"
_REPLAY_CHECK = "agent.flows.replayed"
_OUTCOME_OF_PATH = {"works": "healthy", "broken": "faults", "unknown": "incomplete"}

_Ports = Sequence[ResolvedEndpoint]


def resolve_names(run: RunState) -> Iterator[Step]:
    """Turn the names of VMs into UUIDs, because NSDB has no such names. Only the VMs that fit enter the record."""
    record = run.record
    found = Lookup([QueriedName(name) for name in nova_lookup.free_names(_names(run))])
    if found.unknown and run.invocation.has_live_host:
        vms, found.gaps = nova_lookup.fetch_vms(found.unknown, run.invocation.cloud, run.note)
        in_inventory = {host_key(host): host for host in record.hosts()}
        vm_names.resolve_names(found, [{**vm, "host": in_inventory.get(host_key(vm["host"]))} for vm in vms])
    if found.unknown:
        vms, unresponsive = yield from _search_libvirt(record, found.unknown)
        vm_names.resolve_names(found, vms)
        if unresponsive:
            found.gaps.append(t("lookup.unlisted", n=len(unresponsive)))
            run.note(t("lookup.silent", hosts=list_hosts(unresponsive)))
        if record.run.left_out:
            found.gaps.append(t("lookup.limited"))
    record.update_manifest({"lookup": found})


def _search_libvirt(record: Record, names: list[str]) -> Generator[Step, None, tuple[list[NovaVm], list[str]]]:
    """Return the VMs on all compute hosts that may match these names, and the hosts that did not list all of theirs."""
    step = Step("Search the compute hosts for the VMs", dict.fromkeys(record.hosts_in("compute"), ListVms(names)))
    yield step
    vms = [vm for result in step.results.values() for vm in result.vms]
    return vms, [host for host, result in step.results.items() if not result.has_all_vms]


def choose_hosts(run: RunState) -> Iterator[Step]:
    """Find the VMs in the topology, and choose the hosts to collect from and the opt-in tools to run there."""
    record, options = run.record, run.options
    if not topology_readers.Progress.of(record).is_final:
        nova_lookup.fetch_vm_states(record, _named_vm_ids(_topology(record), _names(run)), run.invocation.cloud, run.note)
    endpoints, _choices, _history_window = _resolve(run)
    hosts_by_id = _hosts_by_id(record)
    is_unplugged = any(port["server"] and (port["active"] is False or not port["host_id"]) for port in endpoints)
    if options.vm and is_unplugged:
        yield from _search_unplugged(record, str(endpoints[0]["server"]), hosts_by_id)
    # Traffic is only followed between taps and uplinks.
    followed = list(filter(has_attachment, endpoints))
    attachments = [_attachments_in_inventory(_topology(record), endpoint, hosts_by_id) for endpoint in followed]
    plan = _plan_locate if options.vm else _plan_trace
    for task in plan(run, followed, attachments):
        _announce(run, task.host, task.description)
        if not run.invocation.is_check_mode:
            job = run.tools.setdefault(task.host, Round(_ROUND_OF_TOOLS, {"tool_run": f"r{secrets.token_hex(6)}"}))
            job.tools.append(task.command)
            job.params.update(task.params)


def _search_unplugged(record: Record, uuid: str, hosts_by_id: Mapping[str, str | None]) -> Iterator[Step]:
    """Save which hosts have a VM whose port is inactive or unbound, and which do not: it may be stopped, or run elsewhere."""
    candidates, unresponsive = yield from _search_libvirt(record, [uuid])
    copies = [vm for vm in candidates if vm["id"] == uuid]
    without_it = set(record.hosts_in("compute")).difference(unresponsive, (vm["host"] for vm in copies))
    found = record.run.lookup
    found.names = [*(queried for queried in found.names if queried.name != uuid), QueriedName(uuid, copies)]
    found.absent[uuid] = sorted(host_id for host_id, host in hosts_by_id.items() if host in without_it)
    record.update_manifest({"lookup": found})


def _plan_locate(run: RunState, ports: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    options = run.options
    everywhere = list(chain.from_iterable(attachments))
    # The far end of a VM is the outside. Its host and the gateways ping each other, as in troubleshoot.
    _narrow_run(run, [ports, []], everywhere, with_gateways=True)
    run.record.update_manifest({"probe": True})
    tasks = plan_tools([everywhere], options.service, structs.asdict(options))
    if options.probe:
        tasks += plan_vm_probes(topology_of(run.record), everywhere, options.service)
    return tasks


def _plan_trace(run: RunState, ends: _Ports, attachments: Sequence[Sequence[Attachment]]) -> list[ToolTask]:
    with_gateways = any(end["outside"] for end in ends)
    _narrow_run(run, [[end] for end in ends], list(chain.from_iterable(attachments)), with_gateways)
    if run.options.probe and len(ends) == 2:
        _announce(run, ", ".join(run.hosts), t("tool.ping"))
        run.record.update_manifest({"probe": not run.invocation.is_check_mode})
    try:
        return plan_tools(attachments, run.options.service, structs.asdict(run.options))
    except ValueError as error:
        raise UserError(str(error)) from None


def _announce(run: RunState, host: str, action: str) -> None:
    run.say(plain(t("tool.would" if run.invocation.is_check_mode else "tool.will", host=host, action=action)))


def start_tools(run: RunState) -> Iterator[Step]:
    """Start the opt-in tools. Each undoes itself after a while, even if the run does not get so far."""
    run.tools = {host: run.tools[host] for host in responsive_hosts(run) if host in run.tools}
    yield Step("Start the opt-in tools", dict(run.tools))


def undo_tools(run: RunState) -> Iterator[Step]:
    """Collect the results of the opt-in tools, and undo them."""
    yield Step("Undo the opt-in tools", {host: Round(job.number + 1, job.params, ["vm.undo"]) for host, job in run.tools.items()})


def show_status(run: RunState) -> None:
    """Show where a VM is, whether it works, and who has to act."""
    record, options = run.record, run.options
    topology, ports_with_hosts, window = _resolve_to_show(run)
    diagnosis = pipeline.diagnose(record)
    evidence = _port_evidence(record, ports_with_hosts)
    vm_status = evaluate_vm_status(topology, diagnosis, evidence, options.service)
    ports = [{**port.vm, "stages": [stage.as_dict() for stage in stages]} for port, stages in zip(evidence, vm_status.stages, strict=True)]
    verdict = vm_status.verdict.as_dict()
    for stage in verdict["deciding"]:
        stage["fix"] = with_login(stage["fix"], command_line(record))

    tool_results = {port.host: read_tool_results(record.outputs(port.host), [port.vm], {}) for port in evidence if port.host}
    of_past = _dated(window, topology_history.describe_vm_history(window, [port.vm for port in evidence], options.service)) if window else []
    notes = _notes(tool_results, diagnosis) + of_past
    run.say("\n" + vm_screen(_page(run.invocation), ports, verdict, notes))
    _write_report(run, "locate.html", vm_page(topology, ports, verdict, str(record.run.started), of_past))

    outcome = "faults" if vm_status.has_warning and options.fail_on == "warn" else vm_status.verdict.outcome
    _conclude(run, diagnosis, outcome, vm_status.verdict.summary)


def show_trace(run: RunState) -> None:
    """Show each hop, where packets end, and the causes on the hosts where they do."""
    record, options = run.record, run.options
    topology, endpoints_with_hosts, window = _resolve_to_show(run)
    facts = {host: facts_of(record, host) for host in record.hosts() if _has_host_evidence(record, host)}
    start, goal = endpoints_with_hosts
    endpoints = [endpoint for endpoint, _host in endpoints_with_hosts]
    source, destination = endpoints
    service = options.service
    names = labels_by_id(topology)
    tool_results = {host: read_tool_results(record.outputs(host), endpoints, names) for host in facts}

    verdict = diagnose.diagnose_trace(topology, facts, start, goal, service, tool_results, link_rule)
    if record.run.probe and not can_probe(source, destination, service):
        verdict = downgrade_silence_without_probes(verdict)
    diagnosis, underlay = pipeline.diagnose_for_trace(record)
    verdict = add_provisional_caveat(verdict, endpoints, diagnosis["in_flux"])
    verdict, causes = match_causes(verdict, endpoints, diagnosis["causes"])
    if not _blames_firewall(causes):
        attachments = [find_attachments(topology, facts, endpoint, host) for endpoint, host in endpoints_with_hosts]
        firewall_findings = underlay.reported(_FIREWALL_CHECK)
        verdict = add_firewall_rule(verdict, attachments, firewall_findings, host_rule)
    path = render_result(verdict)
    path["fix"] = with_login(path["fix"], command_line(record))
    if path["fix"] and len(path["hosts"]) == 1:
        path["fix"] = pipeline.fix_on(record, path["hosts"][0], path["fix"])
    traffic = verdict.expected.traffic if verdict.expected else Traffic(service)
    of_past = _dated(window, topology_history.describe_connection_history(window, endpoints, traffic)) if window else []
    notes = _notes(tool_results, diagnosis) + of_past

    run.say("\n" + path_screen(_page(run.invocation), endpoints, path, causes, notes))
    _write_report(run, "trace.html", path_html(endpoints, path, causes, notes))
    summary = t("trace_answer.summary", answer=path["answer"], cause=causes and causes[0]["title"])
    _conclude(run, diagnosis, _OUTCOME_OF_PATH[path["outcome"]], summary)


def _write_report(run: RunState, name: str, html: str) -> None:
    try:
        run.record.write_text(name, html)
        run.note(short_path(run.record.path / name), "report")
    except RecordError as error:
        run.note(f"there is no report: {error}")


def _names(run: RunState) -> Sequence[str]:
    return run.options.question(run.invocation.playbook)


def _hosts_by_id(record: Record) -> Mapping[str, str | None]:
    return inventory_names(_topology(record), {host: record.host(host).address for host in record.hosts()})


def _resolve_to_show(run: RunState) -> tuple[Topology, list[tuple[ResolvedEndpoint, str | None]], HistoryWindow | None]:
    """Return the topology, the endpoints with their hosts, and the past. Print how the endpoints were chosen."""
    endpoints, choices, window = _resolve(run)
    for choice in choices:
        run.note(plain(choice))
    hosts_by_id = _hosts_by_id(run.record)
    return _topology(run.record), [(endpoint, _host_of(endpoint, hosts_by_id)) for endpoint in endpoints], window


def _blames_firewall(causes: Iterable[Mapping[str, Any]]) -> bool:
    return any(finding["check"] == _FIREWALL_CHECK for cause in causes for finding in cause["findings"])


def _page(invocation: Invocation) -> TerminalPage:
    return TerminalPage(invocation.width, invocation.is_coloured, is_verbose=invocation.is_verbose)


def _port_evidence(record: Record, ports: Sequence[tuple[ResolvedEndpoint, str | None]]) -> list[PortEvidence]:
    """The evidence about each port of one server. ports: each with the inventory name of its host, if that is known."""
    fleet = LoadedFacts(record).indexed()
    vm_lookup = VmLookup(fleet)
    bindings = {binding.port: binding for binding in fleet.bindings if binding.host in fleet.by_name}
    gateways = record.hosts_in("gateway")
    evidence = []
    for vm, host in ports:
        if host is None or host not in fleet.by_name or fleet.by_name[host].links is None:
            evidence.append(PortEvidence(vm, host, gateways, None, None, ()))
            continue
        state = vm_lookup.of(bindings[vm["port"]]) if vm["port"] in bindings else None
        results = read_tool_results(record.outputs(host), [vm], {})
        probes = [probe for probe in results.vm_probes if probe.tap == vm["interface"]]
        evidence.append(PortEvidence(vm, host, gateways, fleet.by_name[host].facts, state, probes))
    return evidence


def _named_vm_ids(topology: Topology, names: Sequence[str]) -> Iterator[str | None]:
    """The UUIDs of the servers that these names refer to. A server without a port, such as one in ERROR, is known only to Nova."""
    for name in names:
        try:
            yield resolve_vm(topology, name)[0]["server"]
        except EndpointNotFound:
            text = name.strip().lower()
            yield from [text] if UUID.fullmatch(text) else topology.directory.vms_named(text)


def _resolve_endpoints(topology: Topology, names: Sequence[str]) -> tuple[list[ResolvedEndpoint], list[str]]:
    """All ports of one VM, or the two ends of a trace with notes on how they were chosen.

    Raises UserError if a VM is unknown, or if both ends are the same.
    """
    try:
        ports_by_vm = [resolve_vm(topology, name) for name in names]
    except EndpointNotFound as error:
        if isinstance(error, PortlessVm) and len(names) == 1:
            return [error.endpoint], []
        raise UserError(str(error)) from None
    if ports_by_vm[0][0]["kind"] in ("dhcp", "metadata"):
        raise UserError(f"{names[0]} can only be the far end of a trace: -e midonet_to={names[0]}")
    if len(ports_by_vm) == 1:
        return with_missing_ports(topology, ports_by_vm[0]), []
    pair = choose_pair(topology, *ports_by_vm)
    if pair.source["kind"] == "address":
        raise UserError(f"{names[0]} is {pair.source['role']}; a trace starts at a VM or outside the cloud")
    if pair.source["outside"] and pair.destination["kind"] in ("dhcp", "metadata"):
        raise UserError(f"only a VM can reach {names[1]}")
    targets_floating_ip = pair.destination["asked"] in pair.destination["floating"]
    if (pair.source["kind"], pair.source["port"]) == (pair.destination["kind"], pair.destination["port"]) and not targets_floating_ip:
        problem = "both outside the cloud" if pair.source["outside"] else "the same VM"
        raise UserError(f"{' and '.join(names)} are {problem}")
    return [pair.source, pair.destination], pair.notes


def _host_of(endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> str | None:
    return hosts_by_id.get(endpoint["host_id"] or "")


def _attachments_in_inventory(topology: Topology, endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> list[Attachment]:
    """The attachments of an endpoint, each with its host's name in the inventory."""
    attachments = find_attachments(topology, {}, endpoint, None)
    return [replace(attachment, host=_host_of(attachment.endpoint, hosts_by_id) or "") for attachment in attachments]


def _notes(tool_results: Mapping[str, ToolResults], diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """What the opt-in tools saw, how many flows were replayed, and why Neutron was not compared with MidoNet if it was not."""
    notes = [(f"{host} {tool}", text) for host, results in tool_results.items() for tool, text in results.lines]
    notes += [("flows", note["message"]) for note in diagnosis["notes"] if note["check"] == _REPLAY_CHECK]
    for unknown in diagnosis["unknown"]:
        if unknown["checks"] == [NEUTRON_SYNC_CHECK]:
            notes.append(("Neutron", t("trace.not_compared", why=unknown["reason"])))
            break
    return notes


def _resolve(run: RunState) -> tuple[list[ResolvedEndpoint], list[str], HistoryWindow | None]:
    """Return the endpoints, notes on their choice, and the past. The UserError for an unknown one tells what became of it."""
    names, options, topology = _names(run), run.options, _topology(run.record)
    window = loaders.history_window_of(run.record, options.since) if options.since else None
    try:
        return *_resolve_endpoints(topology, names), window
    except UserError as error:
        raise UserError("; ".join([str(error), *(_of_former_ends(window, names, options.service) if window else ())])) from None


def _of_former_ends(window: HistoryWindow, names: Sequence[str], service: Service) -> list[str]:
    """What became of a VM or a floating IP that is no longer found; nothing if it was not there then either."""
    try:
        ends, _choices = _resolve_endpoints(window.then, names)
    except UserError:
        return []
    clauses = (
        topology_history.describe_connection_history(window, ends, Traffic(service)) if len(names) == 2 else topology_history.describe_vm_history(window, ends, service)
    )
    return [plain(f"{label}: {text}") for label, text in _dated(window, clauses)]


def _dated(window: HistoryWindow, clauses: Iterable[str]) -> list[tuple[str, str]]:
    """Notes about the time of midonet_since."""
    return [*((t("past.at", when=window.when), clause) for clause in clauses), (t("word.log"), window.reach)]


def _has_host_evidence(record: Record, host: str) -> bool:
    """Whether a host has answered, and with more than the topology."""
    files = set(record.evidence_files(record.directory(host)))
    return record.host(host).state in COLLECTED and bool(files - {_TOPOLOGY_FILE})


def _topology(record: Record) -> Topology:
    """The virtual topology from the host that read most of it. Raises UserError if none has read the ports."""
    topology = topology_of(record)
    if topology.ports.was_read:
        return topology
    reasons = [f"{host}: {about['reason']}" for host, about in topology.origin.readers.items() if record.was_contacted(host)]
    why = "; ".join(reasons[:3]) or "no host that could read them is in the inventory and within --limit"
    raise UserError(f"neither NSDB nor the API returned the virtual ports ({why})")


def _narrow_run(run: RunState, ends: Sequence[_Ports], attachments: Sequence[Attachment], with_gateways: bool) -> None:
    """Choose the hosts to query next, and the flows to search them for."""
    record = run.record
    hosts_to_collect = {attachment.host for attachment in attachments if attachment.host} | nova_lookup.hosts_with_vms(record)
    if with_gateways:
        hosts_to_collect |= {host for host in record.hosts() if "gateway" in record.host(host).groups}
    kept = hosts_to_collect | {host for host in record.hosts() if record.was_contacted(host)}
    hosts = {name: host for name, host in record.run.hosts.items() if name in kept}
    left_out = record.run.left_out + len(record.hosts()) - len(kept)
    record.update_manifest({"hosts": hosts, "left_out": left_out})
    run.flow_search = _flow_search_params(ends, attachments)
    run.sample_addresses = dict.fromkeys(hosts_to_collect, _search_terms(list(chain.from_iterable(ends))))
    run.hosts = sorted(hosts_to_collect)


def _flow_search_params(ends: Sequence[_Ports], attachments: Sequence[Attachment]) -> dict[str, list[str]]:
    """The addresses that hosts search their flows for. There are none if an end cannot be followed."""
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
    addresses = chain.from_iterable((*port["addresses"], *port["floating"], port["mac"]) for port in ports)
    return [address for address in addresses if address and is_word(address)]


def _conclude(run: RunState, diagnosis: Diagnosis, verdict: str, message: str) -> None:
    outcome = run.outcome
    outcome.verdict = verdict
    outcome.fails = exceeded(verdict, run.options.fail_on, run.options.accept_incomplete, has_unexplained=False)
    outcome.summary = t("trace.last_line", outcome=t(f"trace.{verdict}"))
    outcome.message = message
    outcome.tool_errors += diagnosis["tool_errors"]
