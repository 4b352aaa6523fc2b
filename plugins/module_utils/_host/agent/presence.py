# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect compute and gateway hosts that have no MidoNet agent."""

from __future__ import annotations

import re
from typing import Any, Mapping

from ..evidence import FINISHED, Output, Outputs
from ..services import packages

AGENT_GROUPS = ("compute", "gateway")

_AGENT_PROCESS = re.compile(r"midolman", re.IGNORECASE)
# Also in "/etc/midolman: Permission denied".
_AGENT_FILE = re.compile(r"/midolman\b|/midonet_host_id\.")


def groups_without_agent(outputs: Outputs, host: Mapping[str, Any]) -> list[str]:
    """The host's agent groups, if it has no agent package, process, file or log.

    Empty if any of these exists or could not be checked.
    """
    host_groups = host.get("groups") or ()
    agent_groups = [group for group in AGENT_GROUPS if group in host_groups]
    if agent_groups and _agent_is_absent(outputs):
        return agent_groups
    return []


def _agent_is_absent(outputs: Outputs) -> bool:
    package_list = _complete_output(outputs, "agent.packages")
    process_list = _complete_output(outputs, "agent.processes")
    file_list = _complete_output(outputs, "agent.files")
    if package_list is None or process_list is None or file_list is None:
        return False
    if _may_be_running(process_list):
        return False
    is_installed = {package["name"]: package["installed"] for package in packages.parse(package_list.stdout or "").data}
    if "midolman" in is_installed:
        return not is_installed["midolman"]  # a removed package may leave its configuration behind
    return not _may_have_files(file_list)


def _complete_output(outputs: Outputs, command_id: str) -> Output | None:
    output = outputs.get((command_id, 1))
    if output is None or output.state not in FINISHED or output.truncated:
        return None
    return output


def _may_be_running(process_list: Output) -> bool:
    processes_are_hidden = "hidepid" in (process_list.stderr or "")
    return processes_are_hidden or _AGENT_PROCESS.search(process_list.stdout or "") is not None


def _may_have_files(file_list: Output) -> bool:
    listing = file_list.stdout or ""
    if not listing.strip():
        return True
    return bool(_AGENT_FILE.search(listing) or _AGENT_FILE.search(file_list.stderr or ""))
