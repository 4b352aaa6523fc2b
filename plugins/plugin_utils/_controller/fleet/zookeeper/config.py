# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ZooKeeper servers' configurations, compared with each other: server lists and IDs."""

from __future__ import annotations

from collections import Counter
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.zookeeper.zoo_cfg import Server
from ...network import ip
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common


class EnsembleServer(HostEntry, kw_only=True):
    my_id: Annotated[int | None, "Number in its file myid."] = None
    my_id_listed: Annotated[bool | None, "Whether its own server list has that number."] = None
    listed: Annotated[list[str] | None, "Numbers in its server list."] = None
    voters: Annotated[int | None, "Voting servers in its list."] = None
    same_list: Annotated[bool | None, "Whether its list is the one that most servers have."] = None
    common_ids: Annotated[list[str] | None, "Numbers in the list that most servers have."] = None
    my_id_taken: Annotated[
        bool | None,
        "Whether another server has the same number and this one is not the server that the configuration gives it to.",
    ] = None
    loopback: Annotated[str, "The loopback address that its own server line resolves to on this host; empty if it does not."]


class _ServerLine(Struct, frozen=True, order=True):
    """A server.N line of zoo.cfg. Numbers are text, so that lines with missing values can be sorted."""

    id: str
    host: str  # the inventory name if it is known, so that names and addresses compare equal
    peer_port: str
    election_port: str
    observer: bool


_ServerList = tuple[_ServerLine, ...]


@fleet_fact("ensemble_servers")
def build_ensemble_servers(fleet: Fleet) -> Built[list[EnsembleServer]]:
    """The configuration of each ZooKeeper server."""
    servers = fleet.in_group("zookeeper")
    common = _common_server_list(fleet, servers)
    id_counts = Counter(host.zookeeper_config["my_id"] for host in servers)
    entries = [_ensemble_server(fleet, host, common, id_counts) for host in servers]
    return entries, about(evidence=["zookeeper.config", "underlay.names"])


def configured_servers(host: Host) -> list[Server]:
    """The server.N lines of a host's zoo.cfg; empty if it was not read."""
    return host.zookeeper_config["servers"] or []


def own_line(host: Host) -> Server | None:
    """The server line with the number in the host's myid file."""
    return next((server for server in configured_servers(host) if server["id"] == host.zookeeper_config["my_id"]), None)


def is_observer(fleet: Fleet, host: Host) -> bool:
    """Tell whether a server has no vote. Without a mode, go by the list that most servers have, or else by its own line."""
    if host.zookeeper["mode"] in ("leader", "follower", "observer"):
        return host.zookeeper["mode"] == "observer"
    for line in _common_server_list(fleet, fleet.in_group("zookeeper")) or ():
        if line.host == host.name:
            return line.observer
    server = own_line(host)
    return server is not None and server["observer"]


def count_voters(fleet: Fleet, servers: list[Host]) -> int:
    """How many servers vote: by the configuration that most have, or by the inventory when none was read."""
    common = _common_server_list(fleet, servers)
    if common:
        return _count_voting_lines(common)
    return len(servers)


def _count_voting_lines(lines: _ServerList) -> int:
    return sum(not line.observer for line in lines)


def _server_list(fleet: Fleet, host: Host) -> _ServerList | None:
    """A host's server lines in a form that can be compared; None if they were not read."""
    servers = host.zookeeper_config["servers"]
    if servers is None:
        return None
    return tuple(sorted(_server_line(fleet, host, server) for server in servers))


def _server_line(fleet: Fleet, host: Host, server: Server) -> _ServerLine:
    return _ServerLine(
        id=str(server["id"]),
        host=fleet.whose(server["host"], host.name) or server["host"],
        peer_port=str(server["peer_port"]),
        election_port=str(server["election_port"]),
        observer=server["observer"],
    )


def _common_server_list(fleet: Fleet, servers: list[Host]) -> _ServerList | None:
    server_lists = (_server_list(fleet, host) for host in servers)
    return most_common(lines for lines in server_lists if lines is not None)


def _ensemble_server(fleet: Fleet, host: Host, common: _ServerList | None, id_counts: Counter[int | None]) -> EnsembleServer:
    my_id = host.zookeeper_config["my_id"]
    lines = _server_list(fleet, host)
    entry = EnsembleServer(
        host=host.name,
        my_id=my_id,
        listed=_ids(lines),
        same_list=_is_same_list(fleet, lines, common),
        common_ids=_ids(common),
        loopback=_own_loopback_address(host),
    )
    if my_id is not None:
        # If two servers share an ID, the one listed under it is correct.
        entry.my_id_taken = id_counts[my_id] > 1 and not _is_listed_under_own_id(fleet, host)
    if lines is None:
        return replace(entry, reason=host.why("zookeeper"))
    if not lines:
        # A standalone server needs no ID.
        return replace(entry, voters=1, my_id_listed=True, my_id_taken=False)
    entry.voters = _count_voting_lines(lines)
    if my_id is None:
        entry.reason = "the myid file was not read"
    else:
        entry.my_id_listed = any(line.id == str(my_id) for line in lines)
    return entry


def _own_loopback_address(host: Host) -> str:
    """The loopback address on which the server takes votes, because its own name resolves to it. Empty if it does not."""
    server = own_line(host)
    if server is None or _listens_for_others(host):
        return ""
    for lookup in host.facts["names"] or ():
        is_own_line = lookup["name"].partition(".")[0] == server["host"].partition(".")[0]
        if is_own_line and lookup["addresses"] and ip.is_loopback(lookup["addresses"][0]):
            return lookup["addresses"][0]
    return ""


def _listens_for_others(host: Host) -> bool:
    """Whether a name that resolves to loopback is harmless: the server is alone, or has joined anyway (quorumListenOnAllIPs)."""
    return len(configured_servers(host)) < 2 or host.zookeeper["mode"] in ("leader", "follower", "observer")


def _ids(lines: _ServerList | None) -> list[str] | None:
    if lines is None:
        return None
    return [line.id for line in lines]


def _is_listed_under_own_id(fleet: Fleet, host: Host) -> bool:
    """Whether the server's own list gives the ID in its myid file to this host."""
    server = own_line(host)
    return server is not None and fleet.whose(server["host"], host.name) == host.name


def _is_same_list(fleet: Fleet, lines: _ServerList | None, common: _ServerList | None) -> bool | None:
    """Whether two lists name the same servers; None if they differ only in unresolved names."""
    if lines is None or common is None:
        return None
    if lines == common:
        return True
    if len(lines) != len(common):
        return False
    for line, common_line in zip(lines, common, strict=True):
        if line != common_line and not _differ_only_in_unresolved_name(fleet, line, common_line):
            return False
    return None


def _differ_only_in_unresolved_name(fleet: Fleet, line: _ServerLine, other: _ServerLine) -> bool:
    if replace(line, host=other.host) != other:
        return False
    return None in (fleet.whose(line.host), fleet.whose(other.host))
