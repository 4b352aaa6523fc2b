# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect compute and gateway hosts that have no MidoNet agent."""

from __future__ import annotations

import re
from typing import Any, List, Mapping

from ..parsers import packages
from ._context import Outputs

AGENT_GROUPS = ("compute", "gateway")

_PACKAGES, _PROCESSES, _FILES = "agent.packages", "agent.processes", "agent.files"
_PROCESS = re.compile(r"midolman", re.IGNORECASE)
# Also in "/etc/midolman: Permission denied".
_FILE = re.compile(r"/midolman\b|/midonet_host_id\.")


def groups_without_agent(outputs: Outputs, host: Mapping[str, Any]) -> List[str]:
    """The host's agent groups, if it has no agent package, process, file or log.

    Empty if any of these exists or could not be checked.
    """
    groups = [group for group in AGENT_GROUPS if group in (host.get("groups") or ())]
    return groups if groups and _is_absent(outputs) else []


def _is_absent(outputs: Outputs) -> bool:
    found = {item: outputs[item, 1] for item in (_PACKAGES, _PROCESSES, _FILES) if (item, 1) in outputs}
    if len(found) < 3 or any(output.state not in ("ok", "failed") or output.truncated for output in found.values()):
        return False
    installed, processes, files = ((output.stdout or "", output.stderr or "") for output in found.values())
    if "hidepid" in processes[1] or _PROCESS.search(processes[0]):
        return False
    states = {one["name"]: one["installed"] for one in packages.parse(installed[0]).data}
    if "midolman" in states:
        return not states["midolman"]  # a removed package may leave its configuration behind
    return bool(files[0].strip()) and not any(_FILE.search(said) for said in files)
