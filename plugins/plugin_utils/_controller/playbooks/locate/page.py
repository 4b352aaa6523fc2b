# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render locate.html: a VM's status stage by stage, who must act, and a drawing of its project's network."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from msgspec import Struct

from ...diagnosis.check_details import CheckDetails
from ...report.pages import render
from ...report.project_drawing import Drawings
from ...topology.model import Topology
from ..trace.endpoint_screen import Notes, describe_endpoint, endpoint_heading
from .screen import describe_deciding_stage
from .vm_stage import STAGE_NAMES

_TEMPLATE = Path(__file__).with_name("page.html.j2")

_ICON_BY_STATUS = {
    "broken": "fail",
    "suspect": "warn",
    "warning": "warn",
    "unknown": "unknown",
    "unconfirmed": "unknown",
    "in_flux": "unknown",
    "works": "pass",
}
_ICON_BY_OUTCOME = {"healthy": "pass", "faults": "fail", "incomplete": "unknown"}


class Row(Struct, frozen=True):
    """A line of the page. Its status gets an icon only if it is "pass", "warn", "fail" or "unknown"."""

    label: str
    status: str
    text: str


def vm_page(topology: Topology, ports: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any], date: str, history: Notes = ()) -> str:
    """Render a VM's status as a complete HTML document.

    Args:
        ports: The VM's ports, at least one, each with its "stages": the prerequisites for connectivity.
        verdict: The "outcome", the "action" line that names who must act, and the "deciding" stages, each with its "fix".
        date: The date to show, in ISO 8601.
        history: (time, description) for each past topology change to list.
    """
    reasons = [(describe_deciding_stage(stage, is_first=index == 0), stage["fix"]) for index, stage in enumerate(verdict["deciding"])]
    sections = [(", ".join(port["addresses"]), _rows(port)) for port in ports]
    if history:
        sections.append(("Earlier", [Row(label=when, status="", text=text) for when, text in history]))
    first = ports[0]
    chosen = [port["port"] for port in ports]  # highlighted in the drawing
    drawing = excerpt = None
    if first["kind"] == "vm" and first["port"]:
        faults = _fault_labels(ports)
        drawing = Drawings(topology, faults).draw_project(first["project"])
        excerpt = drawing.excerpt([*faults, *chosen])
    return render(
        _TEMPLATE,
        CheckDetails(),
        title=endpoint_heading(first),
        date=date,
        action=verdict["action"],
        status=_ICON_BY_OUTCOME[verdict["outcome"]],
        reasons=reasons,
        sections=sections,
        drawing=drawing,
        excerpt=excerpt,
        chosen=chosen,
    )


def _rows(port: Mapping[str, Any]) -> list[Row]:
    """Return a port's rows: the status of each stage of its connectivity, followed by details such as its addresses and host."""
    stages = [Row(STAGE_NAMES[stage["name"]], _ICON_BY_STATUS.get(stage["status"], ""), stage["text"]) for stage in port["stages"]]
    return [*stages, *(Row(label, status="", text=text) for label, text in describe_endpoint(port).items())]


def _fault_labels(ports: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    """Return the drawing's fault labels by UUID, naming the first broken stage for each port and each object that blocks a port.

    A stage is one prerequisite for a port's connectivity. Its "subject" is the UUID of the blocking object, if there is one.
    """
    marks: dict[str, str] = {}
    for port in ports:
        for stage in port["stages"]:
            if stage["status"] != "broken":
                continue
            for uuid in filter(None, (port["port"], stage["subject"])):
                marks.setdefault(uuid, f"fails at: {STAGE_NAMES[stage['name']]}")
    return marks
