# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up VMs in the API's data, and show where they are or where packets between them are lost."""

from __future__ import annotations

import contextlib
import secrets
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ....module_utils._host.collector.command import is_word
from ....module_utils._host.facts.topology import Topology
from .. import paths, pipeline
from ..fleet.underlay.packet_filter import host_rule, link_rule
from ..host_facts import facts_of
from ..record.record import Record, RecordError
from ..report.html import path_html
from ..report.path_screen import machine_screen, path_screen
from ..report.plain import plain
from ..texts import t
from . import common, display
from . import options as public
from .base import FleetAction
from .errors import UserError

_OPTIONS = ("midonet_vm", "midonet_from", "midonet_to", "midonet_service", "midonet_color", "midonet_fail_on", "midonet_accept_incomplete")
# The opt-in tools, each with the playbooks that run it.
_TOOLS = {"probe": ("trace",), "capture": ("trace",), "mm_trace": ("trace",), "debug_minutes": ("locate", "trace")}
# Mapping addresses to ports takes hundreds of requests, and the result rarely changes. Bindings and rules are always read again.
_DIRECTORY = ("topology.subnets", "topology.machines")
_FIREWALL, _SYNC = "underlay.firewall.ports", "topology.sync"
_REUSE_S = 180
_ANSWERED = ("complete", "partial")


class ActionModule(FleetAction):
    """Three steps: reuse before the API is asked, find after it, and show after the hosts of the VMs were asked."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        options = public.read(task_vars, self.template, (*_OPTIONS, *(public.PREFIX + name for name in _TOOLS)))
        record = common.open_record(arguments.get("record"))
        asked = named("locate" if options["vm"] else "trace", options)
        if arguments.get("state") == "reuse":
            return _run(record, reused=self._reuse(record, asked))
        topology = _topology(record)
        try:
            ends = [paths.find(topology, text) for text in asked]
        except paths.NotFound as error:
            raise UserError(str(error)) from None
        if len(ends) == 2 and ends[0]["port"] == ends[1]["port"]:
            raise UserError(f"{' and '.join(asked)} are {'both outside the cloud' if ends[0]['outside'] else 'the same VM'}")
        places = {name: record.host(name).address for name in record.hosts()}
        hosts = [paths.inventory_name(end, topology, places) for end in ends]
        if arguments.get("state", "find") == "find":
            sites = [
                [
                    replace(site, host=paths.inventory_name(site.end, topology, places) or "")
                    for site in paths.sites(topology, {}, end, None)
                ]
                for end in ends
            ]
            wanted = _find(record, ends, [site for some in sites for site in some])
            if options["probe"] and len(ends) == 2:
                self._announce(", ".join(wanted), t("tool.ping"))
                record.update_manifest({"probe": not self._task.check_mode})
            return _run(record, hosts=wanted, tools=self._tools(sites, options))
        if len(ends) == 1:
            return self._locate(record, ends[0], hosts[0], options)
        return self._trace(record, topology, list(zip(ends, hosts, strict=True)), options)

    def _reuse(self, record: Record, asked: Sequence[str]) -> list[str]:
        """Copy VM addresses from a recent record that has these VMs. Returns the commands that can then be skipped."""
        for path in sorted(record.path.parent.iterdir(), reverse=True)[:10]:
            with contextlib.suppress(OSError, RecordError, UserError, paths.NotFound):
                if path == record.path or time.time() - (path / "hosts").stat().st_mtime > _REUSE_S:
                    continue
                old = Record.open(path)
                if "path" not in old.manifest or old.manifest.get("reused") or _api_hosts(old) != _api_hosts(record):
                    continue
                topology = _topology(old)
                ends = [paths.find(topology, text) for text in asked]
                if any(end["troubles"] or not (end["outside"] or end["mac"]) for end in ends):
                    return []
                for host in _api_hosts(old):
                    outputs = [output for output in old.outputs(host).values() if output.item in _DIRECTORY]
                    record.write_answer(host, old.host(host).groups, 1, "complete", "", outputs)
                record.update_manifest({"reused": path.name})
                self.note(f"VM addresses are reused from {display.short_path(path)}")
                return list(_DIRECTORY)
        return []

    def _tools(self, sites: Sequence[Sequence[paths.Site]], options: Mapping[str, Any]) -> dict[str, Any]:
        """Announce the opt-in tools. Returns their commands and parameters by host; none in check mode."""
        try:
            steps = paths.tools.plan(sites, paths.Service(*(options["service"] or ())), options)
        except ValueError as error:
            raise UserError(str(error)) from None
        by_host: dict[str, Any] = {}
        for step in steps:
            self._announce(step.host, step.does)
            planned = by_host.setdefault(step.host, {"commands": [], "params": {"tool_run": f"r{secrets.token_hex(6)}"}})
            planned["commands"].append(step.command)
            planned["params"].update(step.params)
        return {} if self._task.check_mode else by_host

    def _announce(self, host: str, action: str) -> None:
        self.say(plain(t("tool.would" if self._task.check_mode else "tool.will", host=host, action=action)))

    def _locate(self, record: Record, end: paths.End, host: str | None, options: Mapping[str, Any]) -> dict[str, Any]:
        """Show where a VM is, with all findings about its port."""
        has_host = host in record.hosts() and record.host(str(host)).state in _ANSWERED
        diagnosis = common.as_user_error(lambda: pipeline.diagnose(record))
        found = _about(diagnosis, end, host)
        notes = _notes({str(host): paths.tools.read(record.outputs(str(host)), [end], {})} if has_host else {}, diagnosis)
        self.say("\n" + machine_screen(end, found, has_host, notes, display.width(), display.coloured(options["color"])))
        failures, warnings = ([one["message"] for one in found if one["status"] == status] for status in ("fail", "warn"))
        faulty = failures or end["troubles"] or (warnings and options["fail_on"] == "warn")
        outcome = "faults" if faulty else "healthy" if has_host or end["outside"] else "incomplete"
        said = [*failures, *end["troubles"], *warnings, t("locate.summary", vm=end["asked"], host=end["host"])]
        return _result(record, diagnosis, outcome, said[0], options, machine=end)

    def _trace(
        self, record: Record, topology: Topology, ends: Sequence[tuple[paths.End, str | None]], options: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Show each hop, where packets end, and the causes on the hosts where they do."""
        facts = {host: facts_of(record, host) for host in record.hosts() if record.host(host).state in _ANSWERED}
        diagnosis = common.as_user_error(lambda: pipeline.diagnose(record))
        start, goal = ends
        both, service = [start[0], goal[0]], paths.Service(*(options["service"] or ()))
        tools = {host: paths.tools.read(record.outputs(host), both, paths.names_by_id(topology)) for host in facts}
        path = paths.follow(topology, facts, start, goal, service, tools, link_rule)
        if record.manifest.get("probe") and not paths.tools.can_probe(start[0], goal[0], service):
            path = paths.without_probes(path)
        path, causes = paths.explained(path, both, diagnosis["causes"])
        notes = _notes(tools, diagnosis)
        if not any(one["check"] == _FIREWALL for cause in causes for one in cause["findings"]):
            sites = [paths.sites(topology, facts, *end) for end in ends]
            path = paths.with_tunnel_rule(path, sites, pipeline.evaluate(record, "underlay").not_quiet(_FIREWALL), host_rule)
        if service.protocol:
            notes.append((t("groups.title"), paths.security.verdict(topology, start[0], goal[0], service)[1]))
        self.say("\n" + path_screen(both, path, causes, notes, display.width(), display.coloured(options["color"])))
        try:
            record.write_text("trace.html", path_html(both, path, causes, notes))
            self.note(display.short_path(record.path / "trace.html"), "report")
        except RecordError as error:
            self.note(f"there is no report: {error}")
        outcome = {"works": "healthy", "broken": "faults", "unknown": "incomplete"}[path["outcome"]]
        summary = t("trace_answer.summary", answer=path["answer"], cause=causes and causes[0]["title"])
        return _result(record, diagnosis, outcome, summary, options, path=path)


def named(kind: str, options: Mapping[str, Any]) -> list[str]:
    """The VM names given by the user: one for locate, two for trace. Raises UserError if one is missing."""
    wanted = ["vm"] if kind == "locate" else ["from", "to"]
    missing = [f"-e midonet_{name}=…" for name in wanted if not options[name]]
    if missing:
        raise UserError(f"{' '.join(missing)} is missing: name a VM by address, port, MAC address, tap or name")
    if kind != "locate" and options["from"] == options["to"]:
        raise UserError(f"midonet_from and midonet_to are both {options['to']}")
    return [options[name] for name in wanted]


def refuse_unused_tools(kind: str, options: Mapping[str, Any], extra_vars: Collection[str]) -> None:
    """Raise UserError for an opt-in tool that was asked for with -e and that this kind of run would ignore."""
    for name, kinds in _TOOLS.items():
        if options[name] and public.PREFIX + name in extra_vars and kind not in kinds:
            raise UserError(f"{public.PREFIX}{name} works only with {' or '.join(kinds)}, and not on a record")


def _run(record: Record, **facts: Any) -> dict[str, Any]:
    """A result that passes facts on to the next plays."""
    return {"record": str(record.path), "ansible_facts": {"midonet_run": {"record": str(record.path), **facts}}}


def _notes(tools: Mapping[str, paths.tools.Results], diagnosis: Mapping[str, Any]) -> list[tuple[str, str]]:
    """What the opt-in tools saw, and why Neutron was not compared with MidoNet if it was not."""
    unchecked = [("Neutron", t("trace.not_compared", why=one["reason"])) for one in diagnosis["unknown"] if one["checks"] == [_SYNC]]
    return [*((f"{host} {tool}", text) for host, results in tools.items() for tool, text in results.lines), *unchecked[:1]]


def _api_hosts(record: Record) -> dict[str, str | None]:
    return {host: record.host(host).address for host in record.hosts() if "api" in record.host(host).groups}


def _topology(record: Record) -> Topology:
    """The virtual topology from the first API host that returned one. Raises UserError if none did."""
    reasons = []
    for host in record.hosts():
        if "api" in record.host(host).groups:
            facts = facts_of(record, host)
            if facts["topology"] and facts["topology"]["all_ports"] is not None:
                return facts["topology"]
            reasons.append(f"{host}: {facts['about']['topology']['reason']}")
    raise UserError(f"the API returned no virtual ports ({'; '.join(reasons[:3]) or 'no API host is in the inventory and within --limit'})")


def _find(record: Record, ends: Sequence[paths.End], sites: Sequence[paths.Site]) -> list[str]:
    """Choose the hosts to query next, and save them and their flow search terms in the manifest."""
    outside = any(end["outside"] for end in ends)
    known = {name: record.host(name) for name in record.hosts()}
    wanted = {site.host for site in sites if site.host} | {name for name, entry in known.items() if outside and "gateway" in entry.groups}
    kept = wanted | {name for name, entry in known.items() if "api" in entry.groups}
    planned = record.manifest.get("hosts", {})
    words = [[word for word in (*end["addresses"], *end["floating"], end["mac"]) if word and is_word(word)] for end in ends]
    # Any address outside: all flows of the VM.
    words = [some or words[1 - place] for place, some in enumerate(words)] if len(words) == 2 else words
    peers = sorted({address for site in sites for address in site.tunnel_addresses if is_word(address)}) or ["none"]
    record.update_manifest(
        {
            "hosts": {name: planned[name] for name in sorted(kept) if name in planned},
            "left_out": int(record.manifest.get("left_out") or 0) + len(known) - len(kept),
            "path": {"path_from": words[0], "path_to": words[1], "path_peers": peers} if len(words) == 2 else {},
        }
    )
    return sorted(wanted)


def _about(diagnosis: Mapping[str, Any], end: paths.End, host: str | None) -> list[dict[str, Any]]:
    """Findings about a VM's port, tap, floating addresses and security groups, and its host's agent, worst first."""
    groups = [*diagnosis["causes"], *diagnosis["warnings"], *(group for cause in diagnosis["causes"] for group in cause["symptoms"])]
    found = [one for group in groups for one in group["findings"]]
    names = {end["port"], end["interface"]} - {"", None}
    on_host = [
        one
        for cause in diagnosis["causes"]
        for one in cause["findings"]
        if one["subject"]["host"] == host and one["check"].startswith(paths.AGENT_CHECKS) and not _is_of_one_port(one)
    ]
    words = {*end["floating"], *(end["security_groups"] or ()), *end["security_group_names"]}
    on_port = [
        one
        for one in found
        if one["status"] in ("fail", "warn")
        and (
            names & {one["subject"]["key"], one["subject"]["name"]}
            or (one["check"] == _SYNC and one["subject"]["name"].split()[-1] in words)
        )
    ]
    return sorted([*on_host, *(one for one in on_port if one not in on_host)], key=lambda one: one["status"])


def _is_of_one_port(finding: Mapping[str, Any]) -> bool:
    """Whether a finding is about one virtual port. The datapath's tunnel ports serve all VMs, and have no key."""
    return finding["subject"]["kind"] == "port" and bool(finding["subject"]["key"])


def _result(
    record: Record, diagnosis: Mapping[str, Any], outcome: str, summary: str, options: Mapping[str, Any], **more: Any
) -> dict[str, Any]:
    """As diagnose returns it, for the task that sets the exit code."""
    counts = outcome == "faults" or (outcome == "incomplete" and not options["accept_incomplete"])
    return {
        "record": str(record.path),
        "outcome": outcome,
        "exceeded": counts and options["fail_on"] != "never",
        "summary": summary,
        "tool_errors": diagnosis["tool_errors"],
        **more,
    }
