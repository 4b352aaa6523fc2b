# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""locate.html: the stages of a server, whose move it is, and its project's network."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from msgspec import Struct

from ..diagnosis.check_details import CheckDetails
from ..texts import t
from ..topology.model import Topology
from .html import render
from .path_screen import Notes, described, reason
from .project_drawing import Drawings

_SIGN_OF_STATUS = {"broken": "fail", "suspect": "warn", "warning": "warn", "unknown": "unknown", "unconfirmed": "unknown", "works": "pass"}
_SIGN_OF_OUTCOME = {"healthy": "pass", "faults": "fail", "incomplete": "unknown"}


class Row(Struct, frozen=True):
    """A line of locate's page. status: pass, warn, fail or unknown; any other gets no sign."""

    label: str
    status: str
    text: str


def vm_page(topology: Topology, ports: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any], date: str, of_past: Notes = ()) -> str:
    """A complete HTML document. ports and verdict are as for server_screen(); date is in ISO 8601."""
    # A backtick in a tenant's name must not start a command.
    reasons = [reason(stage, index == 0).replace("`", "'") + f". {stage['fix']}" for index, stage in enumerate(verdict["deciding"])]
    answer = Row(verdict["action"], _SIGN_OF_OUTCOME[verdict["outcome"]], " ".join(reasons))
    sections = [(", ".join(port["addresses"]), _rows(port)) for port in ports]
    if of_past:
        sections.append((t("past.title"), [Row(when, "", text) for when, text in of_past]))
    first = ports[0]
    drawing = Drawings(topology, _broken(ports)).of(first["project"]) if first["kind"] == "vm" and first["port"] else None
    chosen = [port["port"] for port in ports]  # highlighted in the drawing
    return render(
        "locate", CheckDetails(), title=first["asked"], date=date, answer=answer, sections=sections, drawing=drawing, chosen=chosen
    )


def _rows(port: Mapping[str, Any]) -> list[Row]:
    stages = [Row(t(f"stage_name.{stage['name']}"), _SIGN_OF_STATUS.get(stage["status"], ""), stage["text"]) for stage in port["stages"]]
    return [*stages, *(Row(label, "", text) for label, text in described(port).items())]


def _broken(ports: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    """By the UUID of each port and of each object that stops it, its first broken stage."""
    marks: dict[str, str] = {}
    for port in ports:
        for stage in port["stages"]:
            if stage["status"] != "broken":
                continue
            for uuid in filter(None, (port["port"], stage["subject"])):
                marks.setdefault(uuid, t("stage_text.mark", stage=t(f"stage_name.{stage['name']}")))
    return marks
