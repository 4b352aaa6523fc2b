# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Namespaces, files and file systems that exist, but that not even root can use, from the errors of any command."""

from __future__ import annotations

import re
from typing import Literal, TypedDict

from ..agent.files import service_of
from ..annotated import Annotated
from ..evidence import Evidence, first_line


class BrokenObject(TypedDict):
    kind: Annotated[Literal["namespace", "log", "path"], "A network namespace, a log, or another file or mount point."]
    name: Annotated[str, "Its name or path."]
    service: Annotated[str, "The service that needs it: agent, api, bgp, zookeeper or cassandra."]
    error: Annotated[str, "The system's error message."]


_GONE = "No such file or directory"
# Errors about the object itself, which root gets too. Others, such as a refusal or a lack of memory, are about the one who asks.
_DAMAGE = (
    "Invalid argument|Input/output error|Structure needs cleaning|Bad message|Stale file handle|Transport endpoint is not connected"
    "|Too many levels of symbolic links"
)
_ERROR = re.compile(rf"""(?:namespace "(?P<namespace>[\w.-]+)|[ '"`](?P<path>/[\w./-]+))[^:/]*: (?P<error>{_DAMAGE}|{_GONE})""")


def find(evidence: Evidence) -> BrokenObject | None:
    """The first broken object that a service needs, logs last. One that went away during the run does not count."""
    errors_by_name: dict[str, dict[str, re.Match[str]]] = {}
    for command_id, line in evidence.error_lines():
        if error := _ERROR.search(first_line(line, longest=300)):
            errors_by_name.setdefault(error["namespace"] or error["path"], {})[command_id] = error
    objects = []
    for name, errors in sorted(errors_by_name.items()):
        if broken := _broken_object(name, list(errors.values())):
            objects.append(broken)
            evidence.command_ids.update(errors)
    return min(objects, key=lambda broken: broken["kind"] == "log", default=None)


def _broken_object(name: str, errors: list[re.Match[str]]) -> BrokenObject | None:
    messages = [error["error"] for error in errors]
    if _GONE in messages:
        return None
    if errors[0]["namespace"]:
        # A namespace is only a file for a moment while it is being created or deleted.
        return BrokenObject(kind="namespace", name=name, service="bgp", error=messages[0]) if len(errors) > 1 else None
    service = service_of(f"{name}/")
    if service is None:
        return None
    return BrokenObject(kind="log" if "/var/log/" in name else "path", name=name, service=service, error=messages[0])
