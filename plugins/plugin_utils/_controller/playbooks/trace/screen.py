# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the result of trace for a terminal."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Any

from ...report.terminal_page import TerminalPage
from ...texts import count, sentence
from ...texts.plain import hosts, plain
from .endpoint_screen import Notes, add_endpoint, add_notes, describe_endpoint

# The (line prefix, style) for a hop where packets were seen, were missing or could not be observed; then for outcomes and stages.
_SEEN_MARKS = {True: (" ok ", ""), False: (" !! ", "red"), None: (" ?  ", "yellow")}
_OUTCOME_MARKS = {"works": (" ok ", "green"), "broken": (" !! ", "red"), "unknown": (" ?  ", "yellow")}
_ARROWS = {"there": "→", "back": "←"}
_MAX_CAUSES = 2
# Where a hop was seen, by command.
SOURCE_NAMES = {
    "overlay.datapath": "port counters",
    "overlay.path": "flows",
    "underlay.ip_link": "link counters",
    "vm.undo": "capture",
    "topology.rest": "virtual topology",
    "bgp.routes": "BGP table",
}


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
        add_endpoint(page, endpoint)
    page.blank()
    if path["simulation"]:
        _add_simulation(page, path["simulation"], path["answer"])
    _add_hops(page, path["hops"])
    add_notes(page, notes, statistics)
    page.blank()
    lead, style = _OUTCOME_MARKS[path["outcome"]]
    page.put(lead, plain(path["answer"]), style)
    for cause in causes[:_MAX_CAUSES]:
        page.put("    because ", plain("; ".join([cause["title"], *cause["details"]])))
    fix = next((cause["remedy"] for cause in causes if cause["remedy"]), path["fix"])
    page.fix(fix)
    return page.text()


def _add_hops(page: TerminalPage, hops: Sequence[Mapping[str, Any]]) -> None:
    """Add a line for each hop where packets are missing and summarise the others, or list every hop on a verbose page.

    A hop's "seen" is None if it is unknown whether packets passed there.
    """
    if not page.is_verbose:
        for seen in (True, None):
            if names := [hop["host"] for hop in hops if hop["seen"] is seen]:
                lead, style = _SEEN_MARKS[seen]
                which = sentence(t"{len(names):hop} on {hosts(set(names))}")
                page.put(lead, f"no fault at {which}" if seen else f"{which} could not be checked", style)
    for hop in hops:
        if page.is_verbose or hop["seen"] is False:
            lead, style = _SEEN_MARKS[hop["seen"]]
            page.put(lead, _hop_text(hop), style, max_lines=2, right=SOURCE_NAMES.get(hop["evidence"], hop["evidence"]))


def _add_simulation(page: TerminalPage, simulation: Mapping[str, Any], conclusion: str) -> None:
    """Add the simulated path through the virtual devices and the conditions that it assumes.

    Unless the page is verbose, each direction gets a single line, which avoids repeating the trace's `conclusion`.
    """
    steps = simulation["steps"] if page.is_verbose else _one_step_per_direction(simulation["steps"], conclusion)
    for step in steps:
        lead, style = _SEEN_MARKS[packets_pass_step(simulation, step)]
        page.put(lead, plain(f"{_ARROWS[step['way']]} {step['device']}: {step['text']}"), style, right="simulated")
        if step["headers"]:
            page.put("        ", plain(step["headers"]), "dim")
    if simulation["conditions"]:
        page.put("    ", plain(f"provided that {' and '.join(simulation['conditions'])}"))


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
        text = "stopped; see the reason below" if repeats_conclusion else final_step["text"]
        yield {**final_step, "device": devices, "headers": "", "text": text}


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
