# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render trace.html: each direction of a path, with its virtual devices above its hosts."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import groupby
from operator import itemgetter
from pathlib import Path
from typing import Any

from ...diagnosis.check_details import CheckDetails
from ...record.diagnosis import NumberedCause
from ...report.pages import render
from .endpoint_screen import Notes, describe_endpoint, endpoint_heading
from .screen import SOURCE_NAMES, packets_pass_step

_TEMPLATE = Path(__file__).with_name("page.html.j2")


def path_html(ends: Iterable[Mapping[str, Any]], path: Mapping[str, Any], causes: Iterable[NumberedCause], notes: Notes) -> str:
    """Render a trace as a complete HTML document, drawing each direction with its virtual devices above its hosts.

    Args:
        ends: The source and destination endpoints.
        path: The trace's result, with the "simulation" through the topology, if any, and the "hops" observed on hosts.
        causes: The root causes that explain the result.
        notes: (source, text) for each result of an opt-in tool, such as a capture.
    """
    simulation = path["simulation"]
    steps = [{**step, "state": packets_pass_step(simulation, step)} for step in simulation["steps"]] if simulation else []
    failed_directions = {step["way"] for step in steps if step["state"] is False}
    failed_directions |= {hop["way"] for hop in path["hops"] if hop["seen"] is False}
    # A green return path beside a request that fails would suggest that replies arrive.
    only_request_fails = path["outcome"] == "broken" and failed_directions == {"there"}
    directions = ("there",) if only_request_fails else ("there", "back")
    ways = {direction: (_boxes(steps, direction, "device"), _boxes(path["hops"], direction, "host")) for direction in directions}
    described_ends = [(endpoint_heading(end), describe_endpoint(end)) for end in ends]
    return render(
        _TEMPLATE, CheckDetails(), ends=described_ends, path=path, ways=ways, causes=list(causes), notes=notes, source_names=SOURCE_NAMES
    )


def _boxes(steps: Iterable[Mapping[str, Any]], direction: str, group_key: str) -> list[tuple[str, list[Mapping[str, Any]]]]:
    """Group the consecutive steps of a trace that share a device or host into (name, steps), one for each box in the drawing.

    Args:
        direction: "there" or "back". Steps in the other direction are ignored.
        group_key: "device" or "host".
    """
    in_direction = (step for step in steps if step["way"] == direction)
    return [(name, list(group)) for name, group in groupby(in_direction, key=itemgetter(group_key))]
