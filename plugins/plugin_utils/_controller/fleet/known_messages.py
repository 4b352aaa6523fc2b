# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up the consequences and remedies of known log messages in the roles' log_messages.yml.

Messages that are not listed there are still reported (log_messages.py).
"""

from __future__ import annotations

import re
from collections.abc import Callable
from fnmatch import fnmatchcase
from functools import cache, lru_cache
from typing import Annotated, Literal

from msgspec import Meta

from .. import COLLECTION
from ..network.ip import host_of
from ..schema import OneOrMore, Strict, Text, convert
from ..yaml_file import read_yaml
from .agent.software import writes_to_cassandra
from .hosts import Host
from .index import Fleet

# These roles are searched first, because the first match wins and a host's error explains more than a service's reaction to it.
_FIRST_ROLES = ("underlay", "zookeeper")
_FULL_RATIO = 0.95
_MINIONS_START_S = 180


class Defect(Strict, frozen=True):
    """A known bug in MidoNet.

    Attributes:
        releases: Patterns for the affected releases, such as "5.4.*".
        fixed_in: The release with the fix; empty if there is none.
    """

    name: Text
    releases: OneOrMore[Text]
    fixed_in: Text = ""

    def affects(self, release: str) -> bool:
        """Return whether this MidoNet release has the bug."""
        return any(fnmatchcase(release, pattern) for pattern in self.releases)


class MessagePattern(Strict, frozen=True):
    """The patterns by which hosts recognise a log message (docs/reference/check-keys.md)."""

    pattern: Text | OneOrMore[Text | OneOrMore[Text]] = ""
    exception: Text = ""


class KnownMessage(MessagePattern, frozen=True):
    """A row of log_messages.yml, which explains one log message. At most one of `lost`, `risk` and `routine` is set.

    Attributes:
        regex: The remedy applies to any error that matches this expression.
        lost: The function that does not work while the message is being logged, in words.
        risk: The function that may stop working, in words.
        routine: Whether healthy services also keep logging it, or a dedicated check covers it.
        lasting: Whether it is logged once although its effect may last as long as the process.
        refuted_by: The key in MEASUREMENTS of the test that can show the lost function working.
        refuses: Set if the server rejects the "peer" or "client" named in the message. The remedy is then for that host.
        defect: The MidoNet bug that the message indicates.
        metadata_request: Whether it is logged once for each failed metadata request.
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
    """The content of a role's log_messages.yml."""

    messages: list[KnownMessage]
    harmless: list[MessagePattern] = []


def lookup_signature(signature: str | None) -> KnownMessage:
    """Return the known log message with this ID, or an empty KnownMessage if there is none."""
    return _messages_by_id().get(signature or "", KnownMessage())


@lru_cache(maxsize=64)
def lookup_error(message: str) -> KnownMessage:
    """Return the first known message whose regex matches an error from any log, or an empty KnownMessage."""
    for row in known_messages():
        if row.regex and re.search(row.regex, message):
            return row
    return KnownMessage()


def remedy_for(message: str) -> str | None:
    """Return the remedy for an error from any log, or None if none is known."""
    return lookup_error(message).remedy or None


@cache
def known_messages() -> list[KnownMessage]:
    """Load the known messages from every role's log_messages.yml, in the order in which they are matched.

    tools/generate_log_signatures.py checks that the files are consistent with each other.
    """
    paths = {path.parent.name: path for path in sorted(COLLECTION.glob("roles/*/log_messages.yml"))}
    roles = dict.fromkeys([*_FIRST_ROLES, *paths])
    files = (convert(read_yaml(paths[role]), MessageFile, str(paths[role])) for role in roles)
    return [row for file in files for row in file.messages]


@cache
def _messages_by_id() -> dict[str, KnownMessage]:
    return {row.id: row for row in known_messages() if row.id}


def _reaches_nova(_fleet: Fleet, host: Host) -> bool:
    """Return whether the host could connect to Nova's metadata API."""
    metadata = host.facts["metadata"]
    return metadata is not None and metadata["nova_result"] == "open"


def _has_all_bgp_sessions(_fleet: Fleet, host: Host) -> bool:
    """Return whether the host has BGP routers, each of them has peers, and every session is established."""
    routers = host.facts["bgp"]["routers"] if host.facts["bgp"] else None
    states_per_router = [{peer["state"] for peer in router["peers"] or ()} for router in routers or ()]
    return bool(states_per_router) and all(peer_states == {"established"} for peer_states in states_per_router)


def _has_disk_space(_fleet: Fleet, host: Host) -> bool:
    """Return whether all file systems are known to have free space and inodes.

    Loop devices are ignored, because their images are always full.
    """
    disks = [disk for disk in host.facts["filesystems"] or () if not disk["device"].startswith("/dev/loop")]
    fullest = max((max(disk["used_ratio"] or 0, disk["inodes_used_ratio"] or 0) for disk in disks), default=1)
    return fullest < _FULL_RATIO


def _has_started_minions(_fleet: Fleet, host: Host) -> bool:
    """Return whether the agent's helper process (minions) has outlived its start-up, during which it exits on failure."""
    return (host.process_age_s("agent_minions") or 0) > _MINIONS_START_S


def _reaches_zookeeper(fleet: Fleet, host: Host) -> bool:
    """Return whether the host could connect to at least one ZooKeeper server that is serving."""
    reached = [fleet.name_by_address(host_of(attempt["server"])) for attempt in host.nsdb["zookeeper"] or () if attempt["result"] == "open"]
    return any(fleet.by_name[name].zookeeper["serving"] for name in reached if name in fleet.by_name)


# The values allowed in refuted_by. Each function returns whether this run has disproved the logged problem on a host.
MEASUREMENTS: dict[str, Callable[[Fleet, Host], bool]] = {
    "bgp_sessions": _has_all_bgp_sessions,
    "disk_space": _has_disk_space,
    "local_flow_state": lambda _fleet, host: writes_to_cassandra(host) is False,
    "minions_process": _has_started_minions,
    "nova_connection": _reaches_nova,
    "zookeeper_connection": _reaches_zookeeper,
}


def is_refuted(fleet: Fleet, host: Host, known_message: KnownMessage) -> bool:
    """Return whether a measurement in this run shows that the problem in a log message does not exist on the host now."""
    return bool(known_message.refuted_by) and MEASUREMENTS[known_message.refuted_by](fleet, host)
