# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read MidoNet's packages on a host, and detect compute and gateway hosts that have no agent installed."""

from __future__ import annotations

import re
from typing import Any, Mapping, TypedDict

from ..annotated import Annotated
from ..evidence import FINISHED, Evidence, Output, Outputs
from ..parsing.lines import each_line
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed


class Package(TypedDict):
    """A MidoNet package."""

    name: Annotated[str, "Its name."]
    version: Annotated[str | None, "Its version."]


class ListedPackage(Package):
    """A package that the package manager lists, whether or not it is installed."""

    installed: bool


PACKAGES = "agent.packages"
AGENT_GROUPS = ("compute", "gateway")

_VERSIONED_PACKAGES = ("midolman", "midonet-cluster", "midonet-api")
_PACKAGE = re.compile(r"([a-zA-Z0-9][a-zA-Z0-9+._-]{0,100})(?::[a-z0-9]{2,10})? (\S{0,100}) ?(installed|[uihrp][ncHUFWti]?R?)")
_AGENT_PROCESS = re.compile(r"midolman", re.IGNORECASE)
# Also matches errors such as "/etc/midolman: Permission denied".
_AGENT_FILE = re.compile(r"/midolman\b|/midonet_host_id\.")


def groups_without_agent(outputs: Outputs, host: Mapping[str, Any]) -> list[str]:
    """Return the host's groups that imply a MidoNet agent (compute, gateway), if the output proves that it has no agent.

    The list is empty if the host has an agent, or if that could not be checked.
    """
    host_groups = host.get("groups") or ()
    agent_groups = [group for group in AGENT_GROUPS if group in host_groups]
    if agent_groups and _agent_is_absent(outputs):
        return agent_groups
    return []


def _agent_is_absent(outputs: Outputs) -> bool:
    """Return whether the host's package, process and file listings prove that no MidoNet agent is installed.

    All three listings must be complete. Files only count if the package manager does not know midolman at all.
    """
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
    """Return a command's round 1 result, or None if it is missing, unfinished or truncated."""
    output = outputs.get((command_id, 1))
    if output is None or output.state not in FINISHED or output.truncated:
        return None
    return output


def _may_be_running(process_list: Output) -> bool:
    """Return whether the process list shows the agent, or could be hiding it because /proc is mounted with hidepid."""
    processes_are_hidden = "hidepid" in (process_list.stderr or "")
    return processes_are_hidden or _AGENT_PROCESS.search(process_list.stdout or "") is not None


def _may_have_files(file_list: Output) -> bool:
    """Return whether the file listing or its errors mention a file of the agent, or the listing is empty and so proves nothing."""
    listing = file_list.stdout or ""
    if not listing.strip():
        return True
    return bool(_AGENT_FILE.search(listing) or _AGENT_FILE.search(file_list.stderr or ""))


def read_packages(evidence: Evidence) -> list[Package] | None:
    """Return the installed MidoNet packages, or None if they could not be listed."""
    packages = evidence.read_optional(PACKAGES, parse_packages, accept=(0, 1))
    if packages is None:
        return None
    return [Package(name=package["name"], version=package["version"]) for package in packages if package["installed"]]


def midonet_version(packages: list[Package] | None) -> str | None:
    """Return the version of midolman, or else of midonet-cluster or midonet-api, or None if none of them is listed with one."""
    versions = {package["name"]: package["version"] for package in packages or []}
    for name in _VERSIONED_PACKAGES:
        if versions.get(name):
            return versions[name]
    return None


@memoised
def parse_packages(text: str) -> Parsed[list[ListedPackage]]:
    """Parse a package list from dpkg-query or rpm, with a name, version and status on each line.

    The format for `dpkg-query -W -f` is `${Package} ${Version} ${db:Status-Abbrev}`.

    Example:
        midolman 5.2.2 ii
        midonet-api 2015.06.1 rc           # removed, but its configuration remains
        midonet-tools  un                  # only known by name
    """
    return each_line(text, _parse_package)


def _parse_package(line: str) -> ListedPackage | None:
    """Parse a line such as "midolman 5.2.2 ii", or return None if it has another format."""
    match = _PACKAGE.fullmatch(line)
    if match is None:
        return None
    name, version, state = match.groups()
    # rpm's lines end in "installed". dpkg's first letter is the desired state, and its second the actual one.
    installed = state == "installed" or state[1:2] == "i"
    return ListedPackage(name=name, version=version or None, installed=installed)
