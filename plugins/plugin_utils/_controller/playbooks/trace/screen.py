# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the results of the locate and trace playbooks for a terminal."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Any

from ...network.ip import is_ipv4_address
from ...report.terminal_page import TerminalPage
from ...texts import catalogue, count, t
from ...texts.plain import hosts, plain

# The (line prefix, style) for a hop where packets were seen, were missing or could not be observed; then for outcomes and stages.
_SEEN_MARKS = {True: (" ok ", ""), False: (" !! ", "red"), None: (" ?  ", "yellow")}
_OUTCOME_MARKS = {"works": (" ok ", "green"), "broken": (" !! ", "red"), "unknown": (" ?  ", "yellow")}
_STAGE_MARKS = {
    "broken": (" !! ", "red"),
    "suspect": (" !  ", "yellow"),
    "in_flux": (" ?  ", "yellow"),
    "unknown": (" ?  ", "yellow"),
    "limited": (" -  ", ""),
    "unconfirmed": (" ?  ", "yellow"),
    "warning": (" !  ", "yellow"),
    "works": (" ok ", ""),
    "skipped": ("    ", "dim"),
}
_VERDICT_STYLES = {"healthy": "green", "faults": "red", "incomplete": "yellow"}
_ARROWS = {"there": "→", "back": "←"}
_MAX_CAUSES = 2
_MAIN_ATTRIBUTES = ("owner", "address", "is", "host", "tap")

Notes = Sequence[tuple[str, str]]  # (source, text): results of the opt-in tools


def vm_screen(page: TerminalPage, ports: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any], notes: Notes, statistics: Notes) -> str:
    """Add a VM's status to the page, followed by who must act and why, and return the page's text.

    Args:
        ports: The VM's ports. Each has "stages", the prerequisites for connectivity, with a "name", "status" and "text".
        verdict: The "outcome", the "action" line that names who must act, and the "deciding" stages, each with its "fix".
        notes: (source, text) for each result of an opt-in tool.
        statistics: Further notes for a verbose page.
    """
    for port in ports:
        _add_endpoint(page, port)
        page.blank()
        _add_stages(page, port["stages"], verdict)
        page.blank()
    _add_notes(page, notes, statistics)
    page.put("", plain(verdict["action"]), _VERDICT_STYLES[verdict["outcome"]])
    for index, stage in enumerate(verdict["deciding"]):
        page.put("    ", plain(describe_deciding_stage(stage, is_first=index == 0)))
        page.fix(stage["fix"])
    return page.text()


def _add_stages(page: TerminalPage, stages: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any]) -> None:
    """Add a line for each stage of a port. A stage that the verdict gives as a reason shows only its status here.

    If a fault was found, the working stages share one line, unless the page is verbose.
    """
    working = [stage for stage in stages if stage["status"] == "works"]
    if working and verdict["outcome"] == "faults" and not page.is_verbose:
        mark, style = _STAGE_MARKS["works"]
        page.put(mark, ", ".join(dict.fromkeys(map(_stage_name, working))), style)
        stages = [stage for stage in stages if stage not in working]
    reasons = {stage["text"] for stage in verdict["deciding"]}
    for stage in stages:
        mark, style = _STAGE_MARKS[stage["status"]]
        text = t(f"stage_status.{stage['status']}") if stage["text"] in reasons else stage["text"]
        page.put(f"{mark}{_stage_name(stage):<14}", plain(text), style)


def _stage_name(stage: Mapping[str, Any]) -> str:
    return t(f"stage_name.{stage['name']}")


def describe_deciding_stage(stage: Mapping[str, Any], is_first: bool) -> str:
    """Format a "stage", one prerequisite for a VM's connectivity, as a reason for the verdict.

    The stage's "owner" is who must act on it. The verdict already names the owner of the first reason, so only further reasons name theirs.
    """
    if is_first:
        return t("action.because", text=stage["text"])
    owner = stage["owner"]
    owner_label = t(f"action_owner.{owner}") if owner else owner
    return t("action.also", text=stage["text"], owner=owner_label)


def path_screen(
    page: TerminalPage,
    ends: Iterable[Mapping[str, Any]],
    path: Mapping[str, Any],
    causes: Sequence[Mapping[str, Any]],
    notes: Notes = (),
    statistics: Notes = (),
) -> str:
    """Add a trace's path, conclusion, causes and fix to the page, and return the page's text.

    A verbose page shows every simulated step, and every hop in both directions. A cause's remedy takes precedence over the trace's own fix.

    Args:
        ends: The source and destination. An endpoint with no known details is not shown.
        path: The trace's result: "simulation", observed "hops", "outcome", "answer" (the conclusion in words) and "fix".
        causes: The root causes that explain the result, most important first.
        notes: (source, text) for each result of an opt-in tool.
        statistics: Further notes for a verbose page.
    """
    for endpoint in filter(describe_endpoint, ends):
        _add_endpoint(page, endpoint)
    page.blank()
    if path["simulation"]:
        _add_simulation(page, path["simulation"], path["answer"])
    _add_hops(page, path["hops"])
    _add_notes(page, notes, statistics)
    page.blank()
    lead, style = _OUTCOME_MARKS[path["outcome"]]
    page.put(lead, plain(path["answer"]), style)
    for cause in causes[:_MAX_CAUSES]:
        page.put(f"    {t('trace.because')} ", plain("; ".join([cause["title"], *cause["details"]])))
    fix = next((cause["remedy"] for cause in causes if cause["remedy"]), path["fix"])
    page.fix(fix)
    return page.text()


def _add_hops(page: TerminalPage, hops: Sequence[Mapping[str, Any]]) -> None:
    """Add a line for each hop where packets are missing and summarise the others, or list every hop on a verbose page.

    A hop's "seen" is None if it is unknown whether packets passed there.
    """
    if not page.is_verbose:
        for seen, key in ((True, "trace.hops_seen"), (None, "trace.hops_unknown")):
            if names := [hop["host"] for hop in hops if hop["seen"] is seen]:
                lead, style = _SEEN_MARKS[seen]
                page.put(lead, t(key, n=len(names), hosts=hosts(set(names))), style)
    for hop in hops:
        if page.is_verbose or hop["seen"] is False:
            lead, style = _SEEN_MARKS[hop["seen"]]
            page.put(lead, _hop_text(hop), style, max_lines=2, right=catalogue()["source"].get(hop["evidence"], hop["evidence"]))


def _add_simulation(page: TerminalPage, simulation: Mapping[str, Any], conclusion: str) -> None:
    """Add the simulated path through the virtual devices and the conditions that it assumes.

    Unless the page is verbose, each direction gets a single line, which avoids repeating the trace's `conclusion`.
    """
    steps = simulation["steps"] if page.is_verbose else _one_step_per_direction(simulation["steps"], conclusion)
    for step in steps:
        lead, style = _SEEN_MARKS[packets_pass_step(simulation, step)]
        page.put(lead, plain(f"{_ARROWS[step['way']]} {step['device']}: {step['text']}"), style, right=t("trace.simulated"))
        if step["headers"]:
            page.put("        ", plain(step["headers"]), "dim")
    if simulation["conditions"]:
        page.put("    ", plain(t("trace.provided", conditions=" and ".join(simulation["conditions"]))))


def _one_step_per_direction(steps: Sequence[Mapping[str, Any]], conclusion: str) -> Iterator[Mapping[str, Any]]:
    """Condense the simulated steps into one per direction, which names all the devices on the path.

    Its text comes from the step that stops the packet, or else from the last step. A reason for stopping that the trace's `conclusion`
    already gives is not repeated.
    """
    for _direction, grouped in groupby(steps, itemgetter("way")):
        in_direction = list(grouped)
        devices = ", ".join(device for device, _steps in groupby(in_direction, itemgetter("device")))
        final_step = next((step for step in in_direction if step["stops"]), in_direction[-1])
        repeats_conclusion = final_step["stops"] and final_step["text"] in conclusion
        yield {**final_step, "device": devices, "headers": "", "text": t("trace.stops") if repeats_conclusion else final_step["text"]}


def packets_pass_step(simulation: Mapping[str, Any], step: Mapping[str, Any]) -> bool | None:
    """Return whether packets get past a simulated step, or None if the simulation stops there without finding them blocked."""
    if not step["stops"]:
        return True
    return False if simulation["verdict"] == "blocked" else None


def _hop_text(hop: Mapping[str, Any]) -> str:
    """Format a hop as "→ host: place", adding the packet count if known, and the reason if the hop could not be observed."""
    text = f"{_ARROWS[hop['way']]} {hop['host']}: {hop['place']}"
    if hop["packets"] is not None:
        text += f", {count(hop['packets'], 'packet')}"
    if hop["why"] and hop["seen"] is None:
        text += f": {hop['why']}"
    return plain(text)


def _add_notes(page: TerminalPage, notes: Notes, statistics: Notes) -> None:
    """Add a "source: text" line for each extra result, such as that of a packet capture, and a blank line if there are any."""
    if page.is_verbose:
        notes = [*notes, *statistics]
    for source, text in notes:
        page.put("    ", plain(f"{source}: {text}"))
    if notes:
        page.blank()


def _add_endpoint(page: TerminalPage, endpoint: Mapping[str, Any]) -> None:
    """Add an endpoint's name as the user gave it, and a line of its main attributes; a verbose page lists every attribute."""
    page.line("", plain(endpoint["asked"] or endpoint["port"]), "bold")
    attributes = describe_endpoint(endpoint)
    if not page.is_verbose:
        summary = " · ".join(text for name, text in attributes.items() if name in _MAIN_ATTRIBUTES)
        if summary != endpoint["asked"]:
            page.put("    ", plain(summary))
        return
    for name, text in attributes.items():
        page.put(f"    {name:<8} ", plain(text))


def endpoint_heading(endpoint: Mapping[str, Any]) -> str:
    """Name an endpoint as PROJECT/NAME if that is known, keeping the address if the user asked about a particular one."""
    label: str = endpoint["label"]
    asked: str = endpoint["asked"]
    if label and is_ipv4_address(asked):
        return t("trace.at_address", vm=label, address=asked)
    return label or asked


def describe_endpoint(endpoint: Mapping[str, Any]) -> dict[str, str]:
    """Return the known details of a VM port or other endpoint as {display label: text}, leaving out empty ones."""
    floating = [t("trace.floating", address=address) for address in endpoint["floating"]]
    attributes = {
        "owner": [endpoint["owner"]],
        "address": [*endpoint["addresses"], *floating],
        "role": [endpoint["role"]],
        "MAC": [endpoint["mac"]],
        "name": endpoint["names"],
        "host": _host_details(endpoint),
        "tap": [endpoint["interface"]],
        "port": [endpoint["port"], _port_state(endpoint)],
        "network": [endpoint["network_name"] or endpoint["network"]],
        "router": endpoint["routers"],
        "groups": endpoint["security_group_names"],
    }
    details = {}
    for name, values in attributes.items():
        if any(values):
            details[t(f"vm.{name}")] = ", ".join(str(value) for value in values if value)
    return details


def _host_details(endpoint: Mapping[str, Any]) -> list[str]:
    """Return phrases for an endpoint's host: its name and a note if its agent is down, or a note that a VM's port is unbound."""
    host = endpoint["host"] or endpoint["host_id"]
    if not host:
        return [t("trace.unbound")] if endpoint["kind"] == "vm" else []
    if endpoint["alive"] is False:
        return [host, t("trace.dead")]
    return [host]


def _port_state(endpoint: Mapping[str, Any]) -> str:
    """Return a note that the endpoint's port is disabled or inactive, or "" if it is up or its state is unknown."""
    if endpoint["admin_up"] is False:
        return t("trace.disabled")
    if endpoint["active"] is False:
        return t("trace.inactive")
    return ""
