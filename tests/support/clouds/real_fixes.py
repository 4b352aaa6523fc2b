# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Faults under real servers, and the fixes that were pasted into the real clients there (see neutron-fixes/NOTES.md)."""

from __future__ import annotations

import json
import lzma
import re
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.api_repairs import Request
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import RECORDED
from tests.support.clouds import real_neutron
from tests.support.clouds.real_neutron import Cloud

FOLDER = RECORDED / "neutron-fixes"
TRIALS = json.loads((FOLDER / "trials.json").read_text())


class Advice(NamedTuple):
    problem: str
    fix: str


@cache
def _listings(recording: str) -> dict[str, Any]:
    return json.loads(lzma.decompress((FOLDER / f"{recording}.json.xz").read_bytes()))


def cloud(fault: str, recording: str = "listings") -> Cloud:
    """Return the listings that were recorded during the fault. They are shared: change only a deep copy."""
    listings = _listings(recording)
    sides = ({**listings["healthy"][side], **listings[fault][side]} for side in Cloud._fields)
    return Cloud(*({path: body for path, body in side.items() if body is not None} for side in sides))


def advice(analysis: Analysis) -> list[Advice]:
    """Return the advice of the topology's checks: for each failure, and then for each warning."""
    findings = list(analysis.findings.by_role["topology"])
    return [Advice(finding.message, finding.remedy) for status in ("fail", "warn") for finding in findings if finding.status == status]


def analyse(listings: Cloud, path: Path) -> Analysis:
    """Write a record of the listings, and return its analysis."""
    return Analysis(real_neutron.write_record(listings, path))


def spelled(request: Request) -> str:
    """Format a request as in trials.json."""
    body = request.body and json.dumps(request.body, separators=(",", ":"))
    source = request.source and f"<{request.source}"
    words = (request.is_for_neutron and "Neutron:", request.method, request.path, request.media_type, source, body)
    return " ".join(filter(None, words))


def commands(fix: str) -> list[str]:
    """Extract the commands from a fix, except for the example trace, which repairs nothing."""
    return [command for command in re.findall(r"`([^`]+)`", fix) if "midonet.diagnostics.trace" not in command]
