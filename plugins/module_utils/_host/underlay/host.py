# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the host's operating system and collection status.

Every host has these facts, because its name and groups are always known.
"""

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
    """The host's operating system, as the host reports it."""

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
# Pairs of a phrase in /etc/redhat-release and the matching ID in os-release.
_OS_ID_PHRASES = (("centos", "centos"), ("red hat", "rhel"), ("fedora", "fedora"), ("scientific", "scientific"), ("oracle", "ol"))


@memoised
def parse_system(text: str) -> Parsed[System]:
    """Parse the concatenated output of `uname -a`, `hostname`, /proc/uptime, os-release and redhat-release.

    Each part is recognised by its format, because any of the commands may fail.

    Example:
        Linux cmp1 3.13.0-24-generic #46-Ubuntu SMP Thu Apr 10 19:11:08 UTC 2014 x86_64 x86_64 x86_64 GNU/Linux
        cmp1
        350735.47 234388.90
        ID=ubuntu
        VERSION_ID="14.04"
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
    if scan.unparsed and not reader.has_more_than_hostname():
        # A lone word among unrecognised lines is too weak a sign to be taken for the hostname.
        system["hostname"] = None
        understood = False
    return scan.result(system, understood)


class _SystemReader:
    """A line-by-line parser for system information that recognises each command's output by its format."""

    def __init__(self) -> None:
        self._hostname: str | None = None
        self._uname_hostname: str | None = None
        self._kernel: str | None = None
        self._uptime_s: float | None = None
        self._variables: dict[str, str] = {}  # os-release, and the collector's uid=

    def read(self, line: str, terminated: bool) -> bool:
        """Parse a stripped line of uname, redhat-release, /proc/uptime, os-release or hostname, and return whether it was used.

        Args:
            terminated: The line ended with a newline. Otherwise it may be truncated, and is only accepted from uname or redhat-release.
        """
        if self._kernel is None and (uname := _UNAME.fullmatch(line)):
            self._uname_hostname, self._kernel = uname.groups()
        elif redhat := _RELEASE.fullmatch(line):
            name, version = redhat.groups()
            self._variables.setdefault("ID", _redhat_id(name))
            # On these systems, os-release has only the major version.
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
        """Return whether a line can be the output of `hostname`: a single name, printed once and before the os-release variables."""
        if self._hostname or self._variables:
            return False
        return _NAME.fullmatch(line) is not None and not error_message(line)

    def has_more_than_hostname(self) -> bool:
        """Return whether anything besides a hostname was parsed, which shows that the text really is system information."""
        return bool(self._kernel or self._uptime_s or self._variables)

    def system(self) -> System:
        """Return the system information parsed so far, with None for missing values."""
        uid = self._variables.get("uid", "")
        return System(
            hostname=self._hostname or self._uname_hostname,
            kernel=self._kernel,
            uptime_s=self._uptime_s,
            os_id=self._variables.get("ID"),
            os_version=self._variables.get("VERSION_ID"),
            uid=int(uid) if uid.isdecimal() else None,
        )


def _redhat_id(name: str) -> str:
    """Convert a name in /etc/redhat-release to an os-release ID, such as "Red Hat ..." to "rhel". The default is its first word."""
    name = name.lower()
    for phrase, os_id in _OS_ID_PHRASES:
        if phrase in name:
            return os_id
    return name.partition(" ")[0]


class BrokenObject(TypedDict):
    """A namespace, file or file system that exists but that not even root can use, as shown by a command's error message."""

    kind: Annotated[Literal["namespace", "log", "path"], "A network namespace, a log, or another file or mount point."]
    name: Annotated[str, "Its name or path."]
    service: Annotated[str, "The service that needs it: agent, api, bgp, zookeeper or cassandra."]
    error: Annotated[str, "The system's error message."]


_NOT_FOUND = "No such file or directory"
# Errors about the object itself, which root gets too. Others, such as a refusal or a lack of memory, are about the calling process.
_DAMAGE_ERRORS = (
    "Invalid argument|Input/output error|Structure needs cleaning|Bad message|Stale file handle|Transport endpoint is not connected"
    "|Too many levels of symbolic links"
)
_ERROR = re.compile(rf"""(?:namespace "(?P<namespace>[\w.-]+)|[ '"`](?P<path>/[\w./-]+))[^:/]*: (?P<error>{_DAMAGE_ERRORS}|{_NOT_FOUND})""")


def _find_broken_object(evidence: Evidence) -> BrokenObject | None:
    """Search the stderr of all commands for a damaged namespace, file or file system that a service needs.

    Damage shows in errors such as "Input/output error". The commands that reported it are added to the sources of the facts.

    Returns:
        The first damaged object by name, a log only if nothing else is damaged, or None. An object that disappeared during the run does not
        count.
    """
    errors_by_name: dict[str, dict[str, re.Match[str]]] = {}
    for command_id, line in evidence.error_lines():
        if error := _ERROR.search(first_line(line, longest=300)):
            name = error["namespace"] or error["path"]
            errors_by_name.setdefault(name, {})[command_id] = error
    broken_objects = []
    for name, errors_by_command in sorted(errors_by_name.items()):
        if broken := _classify_errors(name, list(errors_by_command.values())):
            broken_objects.append(broken)
            evidence.command_ids.update(errors_by_command)
    return min(broken_objects, key=lambda broken: broken["kind"] == "log", default=None)


def _classify_errors(name: str, errors: list[re.Match[str]]) -> BrokenObject | None:
    """Decide from the errors about one network namespace or path whether it is damaged, and which service needs it.

    A namespace is attributed to BGP, because MidoNet runs bgpd in namespaces.

    Args:
        errors: The matched error messages about the object, one for each command.

    Returns:
        The damaged object, or None if it has disappeared, the error may be transient, or the path belongs to no service.
    """
    messages = [error["error"] for error in errors]
    if _NOT_FOUND in messages:
        return None
    if errors[0]["namespace"]:
        # A namespace is briefly unusable while it is being created or deleted, so two commands must have failed on it.
        if len(errors) < 2:
            return None
        return BrokenObject(kind="namespace", name=name, service="bgp", error=messages[0])
    service = service_of(f"{name}/")  # the path may be the service's directory itself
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
    lost_samples: Annotated[list[str], "IDs of commands that ran twice and finished only once, so that their counters show no rate."]
    broken: Annotated[BrokenObject | None, "A damaged namespace, file or file system that a service needs; null if none was found."]


_COMMAND = "underlay.system"


# Roles whose commands have nothing to find on a host without an agent.
_AGENT_COMMAND_PREFIXES = ("agent.", "nsdb.", "overlay.")


@subsystem("host", [_COMMAND])
def build(evidence: Evidence) -> Host:
    """Build the host's facts from its inventory data, its collection status and its system information.

    On a host without a MidoNet agent, commands that need an agent are not reported as missing.
    """
    groups_lacking_agent = list(evidence.host.get("without_agent") or ())
    missing_commands = evidence.not_obtained()
    if groups_lacking_agent:
        missing_commands = [command_id for command_id in missing_commands if not command_id.startswith(_AGENT_COMMAND_PREFIXES)]
    return Host(
        name=evidence.name,
        groups=sorted(evidence.groups),
        without_agent=groups_lacking_agent,
        address=evidence.host.get("address") or None,
        generation=evidence.generation,
        answer=evidence.host.get("state"),
        answer_reason=evidence.host.get("reason") or "",
        missing=missing_commands,
        lost_samples=evidence.lost_samples(),
        broken=_find_broken_object(evidence),
        **read_system(evidence),
    )


def read_system(evidence: Evidence) -> System:
    """Return the host's system information. If it is unavailable, every field is None and the facts are marked as incomplete."""
    # The command reads two files, and hosts only have one of them, so ignore the exit code.
    return evidence.read_optional(_COMMAND, parse_system, accept=None, allow_empty=False) or blank(System)
