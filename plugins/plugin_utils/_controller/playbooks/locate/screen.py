# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the result of locate for a terminal."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...report.terminal_page import TerminalPage
from ...texts import sentence
from ...texts.plain import plain
from ..trace.endpoint_screen import Notes, add_endpoint, add_notes
from .vm_stage import OWNER_NAMES, STAGE_NAMES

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
_STATUS_NAMES = {
    "broken": "at fault",
    "suspect": "probably at fault",
    "in_flux": "changing",
    "unknown": "unknown",
    "limited": "restricted",
    "unconfirmed": "not confirmed",
    "warning": "warning",
}


def vm_screen(page: TerminalPage, ports: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any], notes: Notes, statistics: Notes) -> str:
    """Add a VM's status to the page, followed by who must act and why, and return the page's text.

    Args:
        ports: The VM's ports. Each has "stages", the prerequisites for connectivity, with a "name", "status" and "text".
        verdict: The "outcome", the "action" line that names who must act, and the "deciding" stages, each with its "fix".
        notes: (source, text) for each result of an opt-in tool.
        statistics: Further notes for a verbose page.
    """
    for port in ports:
        add_endpoint(page, port)
        page.blank()
        _add_stages(page, port["stages"], verdict)
        page.blank()
    add_notes(page, notes, statistics)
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
        text = f"{_STATUS_NAMES[stage['status']]}; see the reason below" if stage["text"] in reasons else stage["text"]
        page.put(f"{mark}{_stage_name(stage):<14}", plain(text), style)


def _stage_name(stage: Mapping[str, Any]) -> str:
    return STAGE_NAMES[stage["name"]]


def describe_deciding_stage(stage: Mapping[str, Any], is_first: bool) -> str:
    """Format a "stage", one prerequisite for a VM's connectivity, as a reason for the verdict.

    The stage's "owner" is who must act on it. The verdict already names the owner of the first reason, so only further reasons name theirs.
    """
    if is_first:
        return sentence(t"Reason: {stage['text']}")
    owner = stage["owner"]
    owner_label = OWNER_NAMES[owner] if owner else owner
    return sentence(t"Also ({owner_label}): {stage['text']}", t"Also: {stage['text']}")
