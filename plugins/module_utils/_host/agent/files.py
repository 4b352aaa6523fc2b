# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the configuration files and logs of MidoNet and its dependencies, with their sizes and ages."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Literal, NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, first_line, subsystem
from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed

Kind = Literal["config", "identity", "log", "heap_dump"]
UndoneBy = Literal["timer", "script", "nothing"]


class File(TypedDict):
    """A file that was found on the host."""

    path: Annotated[str, "Its path."]
    service: Annotated[str | None, "The service: agent, api, bgp, zookeeper or cassandra."]
    kind: Annotated[Kind, "The file type."]
    size_bytes: Annotated[int, "Its size, in bytes."]
    age_s: Annotated[int | None, "Time since the last modification, in seconds."]
    mode: Annotated[str, "Permissions, in octal."]
    owner: Annotated[str, "Its owner's name."]


class NeededFile(TypedDict):
    """A configuration file that one of the host's services requires."""

    service: Annotated[str, "The service that needs it."]
    name: Annotated[str, "The file name, or alternatives such as 'a or b'."]
    exists: Annotated[bool | None, "It exists; null if a directory is not readable."]


class OptInTool(TypedDict):
    """An opt-in tool whose changes to the host have not been undone yet."""

    directory: Annotated[str, "The tool's directory."]
    tool: Annotated[str, "The tool: debug, mm_trace, capture or probe."]
    undone_by: Annotated[UndoneBy, "What can undo it: its running timer, else the script in its directory, else nothing."]
    age_s: Annotated[int | None, "Time since the tool was started, in seconds."]


class Files(TypedDict):
    """Configuration and log files of MidoNet and its dependencies."""

    found: Annotated[list[File], "The files that exist."]
    needed: Annotated[list[NeededFile], "Configuration files required by this host's services."]
    tools: Annotated[list[OptInTool], "Opt-in tools of earlier runs that are not undone yet."]


class _Requirement(NamedTuple):
    """A file that a service needs to start correctly. Any one of its names is enough."""

    service: str
    names: tuple[str, ...]
    groups: tuple[str, ...]


_LIST_FILES = "agent.files"


_STAT_LINE = re.compile(r"(-?[0-9]{1,19}) ([0-9]{1,19}) ([0-7]{1,5}) (\S{1,256}) (/.{1,1000})")
# The locations of each service's files. The first match wins.
_LOCATIONS = {
    "bgp": r"/etc/(?:quagga|frr)/|/var/log/quagga/|/var/log/midolman/quagga\.",
    "agent": r"/etc/midolman/|/etc/midonet_host_id\.|/var/log/midolman/",
    "api": r"/etc/midonet-cluster/|/etc/midonet/|/usr/share/midonet-api/|/var/log/(?:tomcat|midonet-cluster)|/root/\.midonetrc",
    "zookeeper": r"/etc/zookeeper/|/opt/zookeeper/|/var/(?:log|lib)/zookeeper/",
    "cassandra": r"/etc/cassandra/|/var/(?:log|lib)/cassandra/",
}
# An opt-in tool's undo directory, /var/run/midonet-undo.RUN.TOOL, or a file in it. The debug tool's directory has no RUN part.
_UNDO_PATH = re.compile(r"(?P<directory>/var/run/midonet-undo(?:\.\w+)?\.(?P<tool>\w+))(?P<file>/timer|/undo)?")
_UNDONE_BY: dict[str, UndoneBy] = {"/timer": "timer", "/undo": "script", "": "nothing"}
_REQUIREMENTS = (
    _Requirement("agent", ("midolman.conf",), groups=("compute", "gateway")),
    _Requirement("agent", ("midolman-env.sh",), groups=("compute", "gateway")),
    _Requirement("agent", ("logback.xml",), groups=("compute", "gateway")),
    _Requirement("zookeeper", ("zoo.cfg",), groups=("zookeeper",)),
    _Requirement("cassandra", ("cassandra.yaml",), groups=("cassandra",)),
    _Requirement("api", ("web.xml", "midonet.conf"), groups=("api",)),  # web.xml up to 2015.06
)


@subsystem("files", [_LIST_FILES])
def build(evidence: Evidence) -> Files:
    """Build the facts about the host's files: which exist, which its services require, and which opt-in tools left behind.

    An opt-in tool, such as debug logging or a capture, keeps a directory /var/run/midonet-undo.* until its changes are undone.

    Raises:
        Missing: The file listing is unavailable.
    """
    listed_files = evidence.read(_LIST_FILES, parse_file_status, accept=(0, 1), allow_empty=False)
    errors = evidence.stderr(_LIST_FILES)
    for line in errors.splitlines():
        if line.strip():
            evidence.note_gap(f"{_LIST_FILES}: {first_line(line.strip())}", _LIST_FILES)
    files = [file for file in listed_files if not _UNDO_PATH.fullmatch(file["path"])]
    # A file may still exist in an unreadable directory, or in the truncated part of the list.
    list_is_complete = "Permission denied" not in errors and _LIST_FILES not in evidence.incomplete_commands
    return Files(found=files, needed=_needed_files(files, set(evidence.groups), list_is_complete), tools=_find_opt_in_tools(listed_files))


def _find_opt_in_tools(files: list[File]) -> list[OptInTool]:
    """Find the opt-in tools, such as debug logging or a capture, whose changes to the host have not been undone.

    Each tool has a directory /var/run/midonet-undo.*. The listed path shows what can still undo the changes: it is the timer, the undo
    script, or only the directory if there is neither.
    """
    tools = []
    for file in files:
        match = _UNDO_PATH.fullmatch(file["path"])
        if match:
            undone_by = _UNDONE_BY[match["file"] or ""]
            tools.append(OptInTool(directory=match["directory"], tool=match["tool"], undone_by=undone_by, age_s=file["age_s"]))
    return tools


def log_ages(evidence: Evidence) -> dict[str, int]:
    """Return the seconds since each of the host's listed log files was modified, by path."""
    files = parse_file_status(evidence.untracked_copy().stdout(_LIST_FILES)).data
    return {file["path"]: file["age_s"] for file in files if file["kind"] == "log" and file["age_s"] is not None}


@memoised
def parse_file_status(text: str) -> Parsed[list[File]]:
    """Parse a line with the host's time, followed by the output of `stat -c '%Y %s %a %U %n'` (GNU or busybox).

    The files keep their order. A truncated last line is left out.

    Example:
        1795353042 2026-11-22 22:10:42 +0900
        1795349000 1534 644 root /etc/midolman/midolman.conf
        1795353041 87213345 644 root /var/log/midolman/midolman.log
    """
    scan = Scan(text)
    clock, body = logtime.split_clock(text)
    files: list[File] = []
    for line in body:
        if not line.text.strip():
            continue
        match = _STAT_LINE.fullmatch(line.text)
        if match is None:
            scan.reject(line)
        elif not line.terminated:
            scan.truncated = True
        else:
            files.append(_build_file(match, clock))
    return scan.result(files, understood=bool(clock or files or scan.truncated))


def _build_file(match: re.Match[str], clock: logtime.HostTime | None) -> File:
    """Build a File from a matched line of `stat` output, using the host's clock, if known, to calculate its age."""
    modified_s, size, mode, owner, path = match.groups()
    age_s = max(0, clock.epoch_s - int(modified_s)) if clock else None
    return File(path=path, service=service_of(path), kind=_file_kind(path), size_bytes=int(size), age_s=age_s, mode=mode, owner=owner)


@lru_cache(maxsize=256)
def service_of(path: str) -> str | None:
    """Return the service that a file belongs to, such as "agent" or "zookeeper", or None if the path is not recognised."""
    for service, locations in _LOCATIONS.items():
        if re.search(locations, path):
            return service
    return None


def _file_kind(path: str) -> Kind:
    if path.endswith(".hprof"):
        return "heap_dump"
    if path.startswith("/var/log/"):
        return "log"
    if "/midonet_host_id." in path or "/host_uuid." in path:
        return "identity"
    return "config"


def _needed_files(files: list[File], groups: set[str], list_is_complete: bool) -> list[NeededFile]:
    """Return the configuration files that a host in these groups requires, and whether each is among `files`.

    If the listing is incomplete, the existence of an unlisted file is unknown (None) rather than False.
    """
    config_files = {(file["service"], file["path"].rsplit("/", 1)[-1]) for file in files if file["kind"] == "config"}
    needed = []
    for requirement in _REQUIREMENTS:
        if groups.isdisjoint(requirement.groups):
            continue
        is_listed = any((requirement.service, name) in config_files for name in requirement.names)
        exists = is_listed if is_listed or list_is_complete else None
        needed.append(NeededFile(service=requirement.service, name=" or ".join(requirement.names), exists=exists))
    return needed
