# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which configuration files and logs of MidoNet and its dependencies exist, and when they were last modified."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Any, Dict, List, Literal, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import file_status
from ._context import Evidence, first_line


class File(TypedDict):
    path: Annotated[str, "Its path."]
    service: Annotated[str | None, "The service: agent, api, bgp, zookeeper or cassandra."]
    kind: Annotated[Literal["config", "identity", "log", "heap_dump"], "The file type."]
    size_bytes: Annotated[int, "Its size, in bytes."]
    age_s: Annotated[int | None, "Time since the last modification, in seconds."]
    mode: Annotated[str, "Permissions, in octal."]
    owner: Annotated[str, "Its owner's name."]


class NeededFile(TypedDict):
    service: Annotated[str, "The service that needs it."]
    name: Annotated[str, "The file name, or alternatives such as 'a or b'."]
    exists: Annotated[bool | None, "It exists; null if a directory is not readable."]


class Files(TypedDict):
    """Configuration and log files of MidoNet and its dependencies."""

    found: Annotated[list[File], "The files that exist."]
    needed: Annotated[list[NeededFile], "Configuration files required by this host's services."]


ITEMS: Tuple[str, ...] = ("agent.files",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "agent.files"
# The locations of each service's files. The first match wins.
_SERVICES: Tuple[Tuple[str, str], ...] = (
    ("bgp", r"/etc/(?:quagga|frr)/|/var/log/quagga/|/var/log/midolman/quagga\."),
    ("agent", r"/etc/midolman/|/etc/midonet_host_id\.|/var/log/midolman/"),
    ("api", r"/etc/midonet-cluster/|/etc/midonet/|/usr/share/midonet-api/|/var/log/(?:tomcat|midonet-cluster)|/root/\.midonetrc"),
    ("zookeeper", r"/etc/zookeeper/|/opt/zookeeper/|/var/log/zookeeper/"),
    ("cassandra", r"/etc/cassandra/|/var/(?:log|lib)/cassandra/"),
)
_KINDS: Tuple[Tuple[str, str], ...] = (
    ("heap_dump", r"\.hprof$"),
    ("log", r"^/var/log/"),
    ("identity", r"/midonet_host_id\.|/host_uuid\."),
    ("config", r""),
)
_DENIED = "Permission denied"
# Files that a service needs to start correctly.
_NEEDED: Tuple[Tuple[str, str, Tuple[str, ...]], ...] = (
    ("agent", "midolman.conf", ("compute", "gateway")),
    ("agent", "midolman-env.sh", ("compute", "gateway")),
    ("agent", "logback.xml", ("compute", "gateway")),
    ("zookeeper", "zoo.cfg", ("zookeeper",)),
    ("cassandra", "cassandra.yaml", ("cassandra",)),
)
# Either file is enough; the first is the legacy one.
_API = ("web.xml", "midonet.conf")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    found = evidence.read(_ITEM, file_status.parse, accept=(0, 1), empty_is_known=False)
    output = evidence.output(_ITEM)
    complaints = [line.strip() for line in (output.stderr or "").splitlines() if line.strip()] if output is not None else []
    for complaint in complaints:
        evidence.note_missing(f"{_ITEM}: {first_line(complaint)}")
    files = [_file(one, found["now_s"]) for one in found["files"]]
    # A file that is missing from a truncated list may still exist.
    unsure = any(_DENIED in one for one in complaints) or _ITEM in evidence.cut
    return {"found": files, "needed": _needed(files, evidence.groups, unsure)}


def _file(one: file_status.File, now: Optional[int]) -> Dict[str, Any]:
    return {
        "path": one["path"],
        "service": _first(_SERVICES, one["path"]),
        "kind": _first(_KINDS, one["path"]),
        "size_bytes": one["bytes"],
        "age_s": None if now is None else now - one["modified_s"],
        "mode": one["mode"],
        "owner": one["owner"],
    }


@lru_cache(maxsize=256)
def _first(table: Tuple[Tuple[str, str], ...], path: str) -> Optional[str]:
    return next((name for name, pattern in table if re.search(pattern, path)), None)


def _needed(files: List[Dict[str, Any]], groups: Tuple[str, ...], unsure: bool) -> List[Dict[str, Any]]:
    """The files that these groups require, and whether each exists. That is unknown inside an unreadable directory."""
    absent = None if unsure else False
    names = {(one["service"], one["path"].rsplit("/", 1)[-1]) for one in files if one["kind"] == "config"}
    wanted = [(service, name) for service, name, of in _NEEDED if set(of) & set(groups)]
    told = [{"service": service, "name": name, "exists": (service, name) in names or absent} for service, name in wanted]
    if "api" in groups:
        told.append({"service": "api", "name": " or ".join(_API), "exists": any(("api", name) in names for name in _API) or absent})
    return told
