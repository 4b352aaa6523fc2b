# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The host's operating system and collection status. Always present, because its name and groups are always known."""

from __future__ import annotations

import re
from typing import Literal, TypedDict

from ..agent.files import service_of
from ..annotated import Annotated
from ..evidence import Evidence, first_line, subsystem
from ..parsing.errors import error_message
from ..parsing.lines import Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed, blank
from ..parsing.strings import unquote


class System(TypedDict):
    """What the host reports about itself."""

    hostname: Annotated[str | None, "The host's own hostname."]
    os_id: Annotated[str | None, "The operating system, as os-release's ID: ubuntu, centos, debian, …"]
    os_version: Annotated[str | None, "The operating system's version."]
    kernel: Annotated[str | None, "The running kernel's release (uname -r)."]
    uptime_s: Annotated[float | None, "Time since boot, in seconds."]
    uid: Annotated[int | None, "UID of the user that ran the commands; null if unknown."]


_UNAME = re.compile(r"Linux (\S+) (\S+) .*")
_UPTIME = re.compile(r"([0-9]{1,12}(?:\.[0-9]{1,4})?) [0-9]{1,15}(?:\.[0-9]{1,4})?")
_ASSIGNMENT = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)=(.*)")
_RELEASE = re.compile(r"([A-Za-z][A-Za-z ]{0,60}?) release ([0-9][0-9.]{0,20})\b.*")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
# What /etc/redhat-release calls the system, and its ID in os-release.
_REDHAT = (("centos", "centos"), ("red hat", "rhel"), ("fedora", "fedora"), ("scientific", "scientific"), ("oracle", "ol"))


@memoised
def parse_system(text: str) -> Parsed[System]:
    """System information: `uname -a`, `hostname`, /proc/uptime, os-release and redhat-release, concatenated.

        Linux cmp1 3.13.0-24-generic #46-Ubuntu SMP Thu Apr 10 19:11:08 UTC 2014 x86_64 x86_64 x86_64 GNU/Linux
        cmp1
        350735.47 234388.90
        ID=ubuntu
        VERSION_ID="14.04"

    Each part is recognised by its format, because any of the commands may fail.
    """
    scan = Scan(text)
    reader = _SystemReader()
    understood = False
    for line, stripped in nonblank(text):
        if stripped.startswith("#"):
            continue
        if reader.read(stripped, line.terminated):
            understood = True
        else:
            scan.reject(line)
    system = reader.system()
    if scan.unparsed and not reader.has_distinctive_part():
        # Any word alone on a line could be a host's name.
        system["hostname"] = None
        understood = False
    return scan.result(system, understood)


class _SystemReader:
    """Recognises each command's output by its format."""

    def __init__(self) -> None:
        self._hostname: str | None = None
        self._node_name: str | None = None  # from uname
        self._kernel: str | None = None
        self._uptime_s: float | None = None
        self._variables: dict[str, str] = {}  # os-release, and the collector's uid=

    def read(self, line: str, terminated: bool) -> bool:
        """Read a stripped line. Returns False if it is not recognised, or if its value may be truncated."""
        if self._kernel is None and (uname := _UNAME.fullmatch(line)):
            self._node_name, self._kernel = uname.groups()
        elif redhat := _RELEASE.fullmatch(line):
            name, version = redhat.groups()
            self._variables.setdefault("ID", _redhat_id(name))
            # os-release has only the major number there
            self._variables["VERSION_ID"] = version
        elif not terminated:
            return False
        elif self._uptime_s is None and (uptime := _UPTIME.fullmatch(line)):
            self._uptime_s = float(uptime.group(1))
        elif assignment := _ASSIGNMENT.fullmatch(line):
            name, value = assignment.groups()
            self._variables.setdefault(name, unquote(value.strip()))
        elif self._is_hostname(line):
            self._hostname = line
        else:
            return False
        return True

    def _is_hostname(self, line: str) -> bool:
        if self._hostname or self._variables:
            return False
        return _NAME.fullmatch(line) is not None and not error_message(line)

    def has_distinctive_part(self) -> bool:
        """Whether anything but the host's name was read."""
        return bool(self._kernel or self._uptime_s or self._variables)

    def system(self) -> System:
        """What has been read."""
        uid = self._variables.get("uid", "")
        return System(
            hostname=self._hostname or self._node_name,
            kernel=self._kernel,
            uptime_s=self._uptime_s,
            os_id=self._variables.get("ID"),
            os_version=self._variables.get("VERSION_ID"),
            uid=int(uid) if uid.isdecimal() else None,
        )


def _redhat_id(name: str) -> str:
    name = name.lower()
    for phrase, os_id in _REDHAT:
        if phrase in name:
            return os_id
    return name.partition(" ")[0]


class BrokenObject(TypedDict):
    """A namespace, file or file system that exists, but that not even root can use, from the errors of any command."""

    kind: Annotated[Literal["namespace", "log", "path"], "A network namespace, a log, or another file or mount point."]
    name: Annotated[str, "Its name or path."]
    service: Annotated[str, "The service that needs it: agent, api, bgp, zookeeper or cassandra."]
    error: Annotated[str, "The system's error message."]


_GONE = "No such file or directory"
# Errors about the object itself, which root gets too. Others, such as a refusal or a lack of memory, are about the calling process.
_DAMAGE = (
    "Invalid argument|Input/output error|Structure needs cleaning|Bad message|Stale file handle|Transport endpoint is not connected"
    "|Too many levels of symbolic links"
)
_ERROR = re.compile(rf"""(?:namespace "(?P<namespace>[\w.-]+)|[ '"`](?P<path>/[\w./-]+))[^:/]*: (?P<error>{_DAMAGE}|{_GONE})""")


def _find_broken_object(evidence: Evidence) -> BrokenObject | None:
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
    """The broken object behind these errors, one per command. None if it vanished, may be transient, or belongs to no service."""
    messages = [error["error"] for error in errors]
    if _GONE in messages:
        return None
    if errors[0]["namespace"]:
        # A namespace is briefly unusable while it is being created or deleted, so two commands must have failed on it.
        return BrokenObject(kind="namespace", name=name, service="bgp", error=messages[0]) if len(errors) > 1 else None
    service = service_of(f"{name}/")
    if service is None:
        return None
    return BrokenObject(kind="log" if "/var/log/" in name else "path", name=name, service=service, error=messages[0])


class Host(System):
    """The host and its collection status."""

    name: Annotated[str, "The host's name in the inventory."]
    groups: Annotated[list[str], "The inventory groups that it belongs to."]
    without_agent: Annotated[list[str], "Agent groups that the host is in although it has no MidoNet agent. They are omitted from groups."]
    address: Annotated[str | None, "Its address in the inventory; null if not set."]
    generation: Annotated[
        Literal["legacy", "v5"] | None,
        "MidoNet's generation: legacy is up to 2015.06, v5 is 5.x; null if it cannot be detected.",
    ]
    answer: Annotated[Literal["complete", "partial", "not_reached", "failed"] | None, "The collection status."]
    answer_reason: Annotated[str, "Why collection was incomplete; empty if it was complete."]
    missing: Annotated[list[str], "IDs of commands that were skipped, could not start or did not finish."]
    broken: Annotated[BrokenObject | None, "What a service needs and nobody can use; null if no command met any."]


_COMMAND = "underlay.system"


# Roles whose commands have nothing to find on a host without an agent.
_AGENT_ROLES = ("agent.", "nsdb.", "overlay.")


@subsystem("host", [_COMMAND])
def build(evidence: Evidence) -> Host:
    """The host's entry in the record, and what it reports about its operating system."""
    without_agent = list(evidence.host.get("without_agent") or ())
    missing = evidence.not_obtained()
    if without_agent:
        missing = [command_id for command_id in missing if not command_id.startswith(_AGENT_ROLES)]
    return Host(
        name=evidence.name,
        groups=sorted(evidence.groups),
        without_agent=without_agent,
        address=evidence.host.get("address") or None,
        generation=evidence.generation,
        answer=evidence.host.get("state"),
        answer_reason=evidence.host.get("reason") or "",
        missing=missing,
        broken=_find_broken_object(evidence),
        **read_system(evidence),
    )


def read_system(evidence: Evidence) -> System:
    """What the host reports about itself; all None, with a gap, if it could not be read."""
    # The command reads two files, and hosts only have one of them, so ignore the exit code.
    return evidence.read_optional(_COMMAND, parse_system, accept=None, empty_is_known=False) or blank(System)
