# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet's packages on a host, and the compute and gateway hosts that have no agent."""

from __future__ import annotations

import re
from typing import Any, Mapping, TypedDict

from ..annotated import Annotated
from ..evidence import FINISHED, Evidence, Output, Outputs
from ..parsing.lines import each_line
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed


class Package(TypedDict):
    name: Annotated[str, "Its name."]
    version: Annotated[str | None, "Its version."]


class ListedPackage(Package):
    installed: bool


PACKAGES = "agent.packages"
AGENT_GROUPS = ("compute", "gateway")

_VERSIONED_PACKAGES = ("midolman", "midonet-cluster", "midonet-api")
_PACKAGE = re.compile(r"([a-zA-Z0-9][a-zA-Z0-9+._-]{0,100})(?::[a-z0-9]{2,10})? (\S{0,100}) ?(installed|[uihrp][ncHUFWti]?R?)")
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
    package_list = _complete_output(outputs, PACKAGES)
    process_list = _complete_output(outputs, "agent.processes")
    file_list = _complete_output(outputs, "agent.files")
    if package_list is None or process_list is None or file_list is None:
        return False
    if _may_be_running(process_list):
        return False
    is_installed = {package["name"]: package["installed"] for package in parse_packages(package_list.stdout or "").data}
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


def read_packages(evidence: Evidence) -> list[Package] | None:
    packages = evidence.read_optional(PACKAGES, parse_packages, accept=(0, 1))
    if packages is None:
        return None
    return [Package(name=package["name"], version=package["version"]) for package in packages if package["installed"]]


def midonet_version(packages: list[Package] | None) -> str | None:
    versions = {package["name"]: package["version"] for package in packages or []}
    return next((versions[name] for name in _VERSIONED_PACKAGES if versions.get(name)), None)


@memoised
def parse_packages(text: str) -> Parsed[list[ListedPackage]]:
    """Packages as `dpkg-query -W -f '${Package} ${Version} ${db:Status-Abbrev}\\n'` or the like of rpm prints them.

    midolman 5.2.2 ii
    midonet-api 2015.06.1 rc           # removed, its configuration is left
    midonet-tools  un                  # only known by name
    """
    return each_line(text, _package)


def _package(line: str) -> ListedPackage | None:
    match = _PACKAGE.fullmatch(line)
    if match is None:
        return None
    name, version, state = match.groups()
    # dpkg's first letter is the desired state, and its second the actual one.
    installed = state == "installed" or state[1:2] == "i"
    return ListedPackage(name=name, version=version or None, installed=installed)
