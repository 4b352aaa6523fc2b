# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What known log messages mean for VMs, and their remedies, from the roles' log_messages.yml. Unknown messages are reported too."""

from __future__ import annotations

import re
from collections.abc import Callable
from fnmatch import fnmatchcase
from functools import cache, lru_cache
from typing import Annotated, Literal

from msgspec import Meta

from .. import COLLECTION
from ..check_files import read_yaml
from ..network.ip import host_of
from ..schema import OneOrMore, Strict, Text, convert
from .agent.software import writes_to_cassandra
from .hosts import Host
from .index import Fleet

# The first remedy that matches wins, and an error of the host is more telling than the service's reaction to it.
_FIRST_ROLES = ("underlay", "zookeeper")
_FULL_RATIO = 0.95
_MINIONS_START_S = 180


class Defect(Strict, frozen=True):
    """A bug in MidoNet. releases: patterns such as 5.4.*; fixed_in: empty if no release has the fix."""

    name: Text
    releases: OneOrMore[Text]
    fixed_in: Text = ""

    def affects(self, release: str) -> bool:
        return any(fnmatchcase(release, pattern) for pattern in self.releases)


class MessagePattern(Strict, frozen=True):
    """How hosts recognise a message (docs/reference/check-keys.md)."""

    pattern: Text | OneOrMore[Text | OneOrMore[Text]] = ""
    exception: Text = ""


class KnownMessage(MessagePattern, frozen=True):
    """What is known about a message: a row of log_messages.yml. At most one of lost, risk and routine is set.

    regex       the remedy applies to any error that matches this
    lost        what does not work while it is logged
    risk        what may stop working
    routine     working services keep logging it, or it has a check of its own
    lasting     it is logged once, and its effect may last as long as the process
    refuted_by  the measurement that shows that the lost function works
    refuses     the server turns away the "peer" or "client" that it names, and the remedy is for that host
    defect      the bug of which it is the sign
    metadata_request  it is logged once for each metadata request that fails
    """

    id: Annotated[str, Meta(pattern="^[a-z][a-z0-9_]*$", description="small letters, digits and _")] = ""
    regex: Text = ""
    lost: Text = ""
    risk: Text = ""
    routine: bool = False
    lasting: bool = False
    refuted_by: Text = ""
    refuses: Literal["peer", "client"] | None = None
    remedy: Text = ""
    defect: Defect | None = None
    metadata_request: bool = False


class MessageFile(Strict, frozen=True):
    messages: list[KnownMessage]
    harmless: list[MessagePattern] = []


def lookup_signature(signature: str | None) -> KnownMessage:
    """The meaning of the message with this ID; an empty one if there is none."""
    return _messages_by_id().get(signature or "", KnownMessage())


@lru_cache(maxsize=64)
def lookup_error(message: str) -> KnownMessage:
    """The meaning of an error in any log, by its text; an empty one if there is none."""
    return next((row for row in known_messages() if row.regex and re.search(row.regex, message)), KnownMessage())


def remedy_for(message: str) -> str | None:
    """The remedy for an error in any log, or None if there is no known one."""
    return lookup_error(message).remedy or None


@cache
def known_messages() -> list[KnownMessage]:
    """The rows of all roles. tools/generate_log_signatures.py checks that they agree with each other."""
    paths = {path.parent.name: path for path in sorted(COLLECTION.glob("roles/*/log_messages.yml"))}
    roles = dict.fromkeys([*_FIRST_ROLES, *paths])
    files = (convert(read_yaml(paths[role]), MessageFile, str(paths[role])) for role in roles)
    return [row for file in files for row in file.messages]


@cache
def _messages_by_id() -> dict[str, KnownMessage]:
    return {row.id: row for row in known_messages() if row.id}


def _reaches_nova(_fleet: Fleet, host: Host) -> bool:
    metadata = host.facts["metadata"]
    return metadata is not None and metadata["nova_result"] == "open"


def _has_all_bgp_sessions(_fleet: Fleet, host: Host) -> bool:
    routers = host.facts["bgp"]["routers"] if host.facts["bgp"] else None
    states = [{peer["state"] for peer in router["peers"] or ()} for router in routers or ()]
    return bool(states) and all(of_router == {"established"} for of_router in states)


def _has_disk_space(_fleet: Fleet, host: Host) -> bool:
    """Whether all file systems are known to have free space and inodes. Loop devices are ignored: their images are always full."""
    disks = [disk for disk in host.facts["filesystems"] or () if not disk["device"].startswith("/dev/loop")]
    fullest = max((max(disk["used_ratio"] or 0, disk["inodes_used_ratio"] or 0) for disk in disks), default=1)
    return fullest < _FULL_RATIO


def _has_started_minions(_fleet: Fleet, host: Host) -> bool:
    """Tell whether the agent's second process has survived its start. It exits if that fails."""
    return (host.process_age_s("agent_minions") or 0) > _MINIONS_START_S


def _reaches_zookeeper(fleet: Fleet, host: Host) -> bool:
    reached = [fleet.named(host_of(attempt["server"])) for attempt in host.nsdb["zookeeper"] or () if attempt["result"] == "open"]
    return any(fleet.by_name[name].zookeeper["serving"] for name in reached if name in fleet.by_name)


# By the name that a row gives under refuted_by: whether this run has seen the function work on a host.
MEASUREMENTS: dict[str, Callable[[Fleet, Host], bool]] = {
    "bgp_sessions": _has_all_bgp_sessions,
    "disk_space": _has_disk_space,
    "local_flow_state": lambda _fleet, host: writes_to_cassandra(host) is False,
    "minions_process": _has_started_minions,
    "nova_connection": _reaches_nova,
    "zookeeper_connection": _reaches_zookeeper,
}


def is_refuted(fleet: Fleet, host: Host, known_message: KnownMessage) -> bool:
    """Whether this run has seen that what the message complains of works on the host."""
    return bool(known_message.refuted_by) and MEASUREMENTS[known_message.refuted_by](fleet, host)
