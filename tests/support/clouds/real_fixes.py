# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Faults under real servers, and the fixes that were pasted into the real clients there (see neutron-fixes/NOTES.md)."""

from __future__ import annotations

import json
import lzma
import re
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.api_repairs import Request
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import RECORDED
from tests.support.clouds import real_neutron, recorded_cloud
from tests.support.clouds.real_neutron import Cloud

FOLDER = RECORDED / "neutron-fixes"
_TCP = 6


@cache
def _listings(recording: str) -> dict[str, Any]:
    return json.loads(lzma.decompress((FOLDER / f"{recording}.json.xz").read_bytes()))


def cloud(fault: str, recording: str = "listings") -> Cloud:
    """Return the listings that were recorded during the fault."""
    listings = _listings(recording)
    sides = ({**listings["healthy"][side], **listings[fault][side]} for side in Cloud._fields)
    return Cloud(*({path: body for path, body in side.items() if body is not None} for side in sides))


def advice(listings: Cloud, asked: Sequence[Any] | None, folder: Path) -> list[tuple[str, str]]:
    """Return (problem, fix) pairs for a query, or without one for each failure and then each warning.

    `asked` is the query, as (source, destination, TCP port).
    """
    if asked:
        topology = recorded_cloud.topology_of(listings.midonet)
        *ends, port = asked
        traffic = Traffic(Service(_TCP, port))
        answer = traceroute.ask(topology, build_question(topology, *(resolve_endpoint(topology, end) for end in ends), traffic))
        explanation = answer.round_trip.explanation if answer.round_trip else None
        return [] if answer.verdict is traceroute.Reachability.REACHES else [(answer.summary, explanation.fix if explanation else "")]
    findings = list(Analysis(real_neutron.write_record(listings, folder)).findings.by_role["topology"])
    return [(finding.message, finding.remedy) for status in ("fail", "warn") for finding in findings if finding.status == status]


def spelled(request: Request) -> str:
    """Format a request as in trials.json."""
    body = request.body and json.dumps(request.body, separators=(",", ":"))
    source = request.source and f"<{request.source}"
    words = (request.is_for_neutron and "Neutron:", request.method, request.path, request.media_type, source, body)
    return " ".join(filter(None, words))


def commands(fix: str) -> list[str]:
    """Extract the commands from a fix, except for the example trace, which repairs nothing."""
    return [command for command in re.findall(r"`([^`]+)`", fix) if "midonet.diagnostics.trace" not in command]
