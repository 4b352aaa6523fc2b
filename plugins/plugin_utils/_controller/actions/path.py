# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up VMs in the virtual topology, and show where they are or where packets between them are lost."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from typing import Any

from ansible.utils.display import Display
from msgspec import structs

from ....module_utils._host.collector.command import is_word
from ..diagnosis.commands import with_login
from ..diagnosis.types import Diagnosis
from ..diagnosis.verdict import exceeded
from ..fleet.agent.guests import Guests
from ..fleet.underlay.packet_filter import host_rule, link_rule
from ..model import UUID
from ..network.service import Service
from ..record.playbooks import playbook_named
from ..record.record import ANSWERED, Record, RecordError, evidence_file_of
from ..report.html import path_html
from ..report.page import Page
from ..report.path_screen import path_screen, server_screen
from ..report.server_page import server_page
from ..run import pipeline
from ..run.diagnosis_input import command_line
from ..run.facts import LoadedFacts
from ..run.garbage import without_garbage_collection
from ..run.host_facts import facts_of, topology_of
from ..texts import t
from ..texts.plain import plain
from ..topology.access.past import Past
from ..topology.model import Topology
from ..trace import diagnose, earlier
from ..trace.conclude.causes import match_causes, unless_in_flux
from ..trace.conclude.conclusion import downgrade_silence_without_probes
from ..trace.conclude.firewall import add_firewall_rule
from ..trace.conclude.result import render_result
from ..trace.endpoints.pairs import choose_pair
from ..trace.endpoints.resolve import (
    EndpointNotFound,
    PortlessServer,
    ResolvedEndpoint,
    has_attachment,
    inventory_names,
    labels_by_id,
    resolve_server,
    with_missing_ports,
)
from ..trace.expected import Traffic
from ..trace.observe.attachment import Attachment, find_attachments
from ..trace.observe.probes import can_probe
from ..trace.observe.tool_plan import ToolTask, plan_guest_probes, plan_tools
from ..trace.observe.tool_results import ToolResults, read_tool_results
from ..trace.ticket.faults import NEUTRON_SYNC_CHECK
from ..trace.ticket.verdict import PortEvidence, answer_ticket
from . import common, display, lookup, readers
from . import options as public
from .base import FleetAction
from .errors import UserError
from .focus import Focus
from .options import Options

_TOPOLOGY_FILE = evidence_file_of(readers.NSDB_COMMAND)
_FIREWALL_CHECK = "underlay.firewall.ports"
_REPLAY_CHECK = "agent.flows.replayed"
_OUTCOME_OF_PATH = {"works": "healthy", "broken": "faults", "unknown": "incomplete"}

_Ports = Sequence[ResolvedEndpoint]


class ActionModule(FleetAction):
    """Two steps: find after the topology was read, and show after the hosts of the VMs were asked."""

    @without_garbage_collection()
    @common.as_user_error()
    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        options = public.read(Options, task_vars, self.template)
        record = common.open_record(arguments.get("record"))
        names = options.question(playbook_named("locate" if options.vm else "trace"))
        topology = _topology(record)
        is_find = arguments.get("state", "find") == "find"
        # If locate finds an unused port, the compute hosts list their guests, and find runs again with `searched`.
        is_first_step = is_find and not arguments.get("searched")
        if is_first_step and not readers.Progress.of(record).is_final:
            lookup.ask_for_states(record, _servers_meant(topology, names), self.note)
            topology = _topology(record)
        past = common.past_of(record, options.since) if options.since else None
        endpoints, choices = _resolve_or_tell_past(topology, names, past, options.service)
        hosts_by_id = inventory_names(topology, {host: record.host(host).address for host in record.hosts()})
        if is_find:
            if arguments.get("searched"):
                lookup.finish_unplugged(record, hosts_by_id, str(endpoints[0]["server"]), task_vars)
            elif options.vm and (searched := lookup.seek_unplugged(record, endpoints)):
                return _pass_on(record, searched=searched)
            # Traffic is only followed between taps and uplinks.
            followed = list(filter(has_attachment, endpoints))
            attachments = [_attachments_in_inventory(topology, endpoint, hosts_by_id) for endpoint in followed]
            return _pass_on(record, **self._plan(record, followed, attachments, options))
        with_hosts = [(endpoint, _host_of(endpoint, hosts_by_id)) for endpoint in endpoints]
        for choice in choices:
            self.note(plain(choice))
        if options.vm:
            return self._locate(record, topology, with_hosts, options, past)
        return self._trace(record, topology, with_hosts, options, past)

    def _plan(
        self,
        record: Record,
        endpoints: Sequence[ResolvedEndpoint],
        attachments: Sequence[Sequence[Attachment]],
        options: Options,
    ) -> dict[str, Any]:
        """Choose the hosts to query next and the opt-in tools to run on them. `attachments` has a list for each endpoint."""
        everywhere = list(chain.from_iterable(attachments))
        if options.vm:
            # The far end of a server is the outside. Its host and the gateways ping each other, as in troubleshoot.
            hosts = _narrow_run(record, [endpoints, []], everywhere, with_gateways=True)
            record.update_manifest({"probe": True})
            steps = plan_tools([everywhere], options.service, structs.asdict(options))
            if options.probe:
                steps += plan_guest_probes(topology_of(record), everywhere, options.service)
            return {"hosts": hosts, "tools": self._announce_tools(steps)}

        with_gateways = any(endpoint["outside"] for endpoint in endpoints)
        hosts = _narrow_run(record, [[endpoint] for endpoint in endpoints], everywhere, with_gateways)
        if options.probe and len(endpoints) == 2:
            self._announce(", ".join(hosts), t("tool.ping"))
            record.update_manifest({"probe": not self._task.check_mode})
        try:
            steps = plan_tools(attachments, options.service, structs.asdict(options))
        except ValueError as error:
            raise UserError(str(error)) from None
        return {"hosts": hosts, "tools": self._announce_tools(steps)}

    def _announce_tools(self, steps: Iterable[ToolTask]) -> dict[str, Any]:
        """Announce the opt-in tools. Returns their commands and parameters by host; none in check mode."""
        by_host: dict[str, Any] = {}
        for step in steps:
            self._announce(step.host, step.description)
            planned = by_host.setdefault(step.host, {"commands": [], "params": {"tool_run": f"r{secrets.token_hex(6)}"}})
            planned["commands"].append(step.command)
            planned["params"].update(step.params)
        return {} if self._task.check_mode else by_host

    def _announce(self, host: str, action: str) -> None:
        self.say(plain(t("tool.would" if self._task.check_mode else "tool.will", host=host, action=action)))

    def _locate(
        self,
        record: Record,
        topology: Topology,
        ports_with_hosts: Sequence[tuple[ResolvedEndpoint, str | None]],
        options: Options,
        past: Past | None,
    ) -> dict[str, Any]:
        """Show where a VM is, whether it works, and who has to act."""
        diagnosis = pipeline.diagnose(record)
        evidence = _port_evidence(record, ports_with_hosts)
        ticket = answer_ticket(topology, diagnosis, evidence, options.service)
        ports = [{**port.vm, "stages": [stage.as_dict() for stage in stages]} for port, stages in zip(evidence, ticket.stages, strict=True)]
        verdict = ticket.verdict.as_dict()
        for stage in verdict["deciding"]:
            stage["fix"] = with_login(stage["fix"], command_line(record))

        tool_results = {port.host: read_tool_results(record.outputs(port.host), [port.vm], {}) for port in evidence if port.host}
        of_past = _dated(past, earlier.of_server(past, [port.vm for port in evidence], options.service)) if past else []
        notes = _notes(tool_results, diagnosis) + of_past
        self.say("\n" + server_screen(_page(options), ports, verdict, notes))
        self._write_report(record, "locate.html", server_page(topology, ports, verdict, str(record.run.started), of_past))

        outcome = "faults" if ticket.has_warning and options.fail_on == "warn" else ticket.verdict.outcome
        return _result(record, diagnosis, outcome, ticket.verdict.summary, options, ports=ports, answer=verdict)

    def _write_report(self, record: Record, name: str, html: str) -> None:
        try:
            record.write_text(name, html)
            self.note(display.short_path(record.path / name), "report")
        except RecordError as error:
            self.note(f"there is no report: {error}")

    def _trace(
        self,
        record: Record,
        topology: Topology,
        endpoints_with_hosts: Sequence[tuple[ResolvedEndpoint, str | None]],
        options: Options,
        past: Past | None,
    ) -> dict[str, Any]:
        """Show each hop, where packets end, and the causes on the hosts where they do."""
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
        verdict = unless_in_flux(verdict, endpoints, diagnosis["in_flux"])
        verdict, causes = match_causes(verdict, endpoints, diagnosis["causes"])
        if not _blames_firewall(causes):
            attachments = [find_attachments(topology, facts, endpoint, host) for endpoint, host in endpoints_with_hosts]
            firewall_findings = underlay.not_quiet(_FIREWALL_CHECK)
            verdict = add_firewall_rule(verdict, attachments, firewall_findings, host_rule)
        path = render_result(verdict)
        path["fix"] = with_login(path["fix"], command_line(record))
        if path["fix"] and len(path["hosts"]) == 1:
            path["fix"] = pipeline.fix_on(record, path["hosts"][0], path["fix"])
        traffic = verdict.expected.traffic if verdict.expected else Traffic(service)
        of_past = _dated(past, earlier.of_trace(past, endpoints, traffic)) if past else []
        notes = _notes(tool_results, diagnosis) + of_past

        self.say("\n" + path_screen(_page(options), endpoints, path, causes, notes))
        self._write_report(record, "trace.html", path_html(endpoints, path, causes, notes))
        summary = t("trace_answer.summary", answer=path["answer"], cause=causes and causes[0]["title"])
        return _result(record, diagnosis, _OUTCOME_OF_PATH[path["outcome"]], summary, options, path=path)


def _blames_firewall(causes: Iterable[Mapping[str, Any]]) -> bool:
    return any(finding["check"] == _FIREWALL_CHECK for cause in causes for finding in cause["findings"])


def _page(options: Options) -> Page:
    return Page(display.width(), display.coloured(options.color), is_verbose=Display().verbosity > 0)


def _port_evidence(record: Record, ports: Sequence[tuple[ResolvedEndpoint, str | None]]) -> list[PortEvidence]:
    """The evidence about each port of one server. ports: each with the inventory name of its host, if that is known."""
    fleet = LoadedFacts(record).indexed()
    guests = Guests(fleet)
    bindings = {binding.port: binding for binding in fleet.bindings if binding.host in fleet.by_name}
    gateways = record.hosts_in("gateway")
    evidence = []
    for vm, host in ports:
        if host is None or host not in fleet.by_name or fleet.by_name[host].links is None:
            evidence.append(PortEvidence(vm, host, gateways, None, None, ()))
            continue
        state = guests.of(bindings[vm["port"]]) if vm["port"] in bindings else None
        results = read_tool_results(record.outputs(host), [vm], {})
        probes = [probe for probe in results.guest_probes if probe.tap == vm["interface"]]
        evidence.append(PortEvidence(vm, host, gateways, fleet.by_name[host].facts, state, probes))
    return evidence


def _servers_meant(topology: Topology, names: Sequence[str]) -> Iterator[str | None]:
    """The UUIDs of the servers that these names refer to. A server without a port, such as one in ERROR, is known only to Nova."""
    for name in names:
        try:
            yield resolve_server(topology, name)[0]["server"]
        except EndpointNotFound:
            text = name.strip().lower()
            yield from [text] if UUID.fullmatch(text) else topology.directory.servers_named(text)


def _resolve_endpoints(topology: Topology, names: Sequence[str]) -> tuple[list[ResolvedEndpoint], list[str]]:
    """All ports of one VM, or the two ends of a trace with notes on how they were chosen.

    Raises UserError if a VM is unknown, or if both ends are the same.
    """
    try:
        servers = [resolve_server(topology, name) for name in names]
    except EndpointNotFound as error:
        if isinstance(error, PortlessServer) and len(names) == 1:
            return [error.endpoint], []
        raise UserError(str(error)) from None
    if servers[0][0]["kind"] in ("dhcp", "metadata"):
        raise UserError(f"{names[0]} can only be the far end of a trace: -e midonet_to={names[0]}")
    if len(servers) == 1:
        return with_missing_ports(topology, servers[0]), []
    source, destination, choices = choose_pair(topology, *servers)
    if source["kind"] == "address":
        raise UserError(f"{names[0]} is {source['role']}; a trace starts at a VM or outside the cloud")
    if source["outside"] and destination["kind"] in ("dhcp", "metadata"):
        raise UserError(f"only a VM can reach {names[1]}")
    dials_floating_ip = destination["asked"] in destination["floating"]
    if (source["kind"], source["port"]) == (destination["kind"], destination["port"]) and not dials_floating_ip:
        problem = "both outside the cloud" if source["outside"] else "the same VM"
        raise UserError(f"{' and '.join(names)} are {problem}")
    return [source, destination], choices


def _host_of(endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> str | None:
    return hosts_by_id.get(endpoint["host_id"] or "")


def _attachments_in_inventory(topology: Topology, endpoint: ResolvedEndpoint, hosts_by_id: Mapping[str, str | None]) -> list[Attachment]:
    """The attachments of an endpoint, each with its host's name in the inventory."""
    attachments = find_attachments(topology, {}, endpoint, None)
    return [replace(attachment, host=_host_of(attachment.endpoint, hosts_by_id) or "") for attachment in attachments]


def _pass_on(record: Record, **facts: Any) -> dict[str, Any]:
    """A result that passes facts on to the next plays."""
    return {"record": str(record.path), "ansible_facts": {"midonet_run": {"record": str(record.path), "searched": [], **facts}}}


def _notes(tool_results: Mapping[str, ToolResults], diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """What the opt-in tools saw, how many flows were replayed, and why Neutron was not compared with MidoNet if it was not."""
    notes = [(f"{host} {tool}", text) for host, results in tool_results.items() for tool, text in results.lines]
    notes += [("flows", note["message"]) for note in diagnosis["notes"] if note["check"] == _REPLAY_CHECK]
    for unknown in diagnosis["unknown"]:
        if unknown["checks"] == [NEUTRON_SYNC_CHECK]:
            notes.append(("Neutron", t("trace.not_compared", why=unknown["reason"])))
            break
    return notes


def _resolve_or_tell_past(
    topology: Topology, names: Sequence[str], past: Past | None, service: Service
) -> tuple[list[ResolvedEndpoint], list[str]]:
    try:
        return _resolve_endpoints(topology, names)
    except UserError as error:
        raise UserError("; ".join([str(error), *(_of_former_ends(past, names, service) if past else ())])) from None


def _of_former_ends(past: Past, names: Sequence[str], service: Service) -> list[str]:
    """What became of a VM or a floating IP that is no longer found; nothing if it was not there then either."""
    try:
        ends, _choices = _resolve_endpoints(past.then, names)
    except UserError:
        return []
    clauses = earlier.of_trace(past, ends, Traffic(service)) if len(names) == 2 else earlier.of_server(past, ends, service)
    return [plain(f"{label}: {text}") for label, text in _dated(past, clauses)]


def _dated(past: Past, clauses: Iterable[str]) -> list[tuple[str, str]]:
    """Notes about the time of midonet_since."""
    return [*((t("past.at", when=past.when), clause) for clause in clauses), (t("word.log"), past.reach)]


def _has_host_evidence(record: Record, host: str) -> bool:
    """Whether a host has answered, and with more than the topology."""
    files = set(record.evidence_files(record.directory(host)))
    return record.host(host).state in ANSWERED and bool(files - {_TOPOLOGY_FILE})


def _topology(record: Record) -> Topology:
    """The virtual topology from the host that read most of it. Raises UserError if none has read the ports."""
    topology = topology_of(record)
    if topology.ports.was_read:
        return topology
    reasons = [f"{host}: {about['reason']}" for host, about in topology.origin.readers.items() if record.was_asked(host)]
    why = "; ".join(reasons[:3]) or "no host that could read them is in the inventory and within --limit"
    raise UserError(f"neither NSDB nor the API returned the virtual ports ({why})")


def _narrow_run(record: Record, ends: Sequence[_Ports], attachments: Sequence[Attachment], with_gateways: bool) -> list[str]:
    """Choose the hosts to query next, and save them and their flow search terms in the manifest."""
    hosts_to_ask = {attachment.host for attachment in attachments if attachment.host} | lookup.hosts_with_servers(record)
    if with_gateways:
        hosts_to_ask |= {host for host in record.hosts() if "gateway" in record.host(host).groups}
    kept = hosts_to_ask | {host for host in record.hosts() if record.was_asked(host)}
    hosts = {name: host for name, host in record.run.hosts.items() if name in kept}
    left_out = record.run.left_out + len(record.hosts()) - len(kept)
    record.update_manifest({"hosts": hosts, "left_out": left_out, "path": _flow_search_params(ends, attachments)})
    Focus(dict.fromkeys(hosts_to_ask, _search_terms(list(chain.from_iterable(ends))))).save(record)
    return sorted(hosts_to_ask)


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


def _result(record: Record, diagnosis: Diagnosis, outcome: str, summary: str, options: Options, **more: Any) -> dict[str, Any]:
    """The task result, with the keys of the diagnose action's result that decide the exit code."""
    return {
        "record": str(record.path),
        "outcome": outcome,
        "exceeded": exceeded(outcome, options.fail_on, options.accept_incomplete, has_unexplained=False),
        "summary": summary,
        "last_line": t("trace.last_line", outcome=t(f"trace.{outcome}")),
        "tool_errors": diagnosis["tool_errors"],
        **more,
    }
