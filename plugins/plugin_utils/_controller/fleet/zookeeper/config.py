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
    """A ZooKeeper server's ID and server list, compared with those of the other servers."""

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
    """List each ZooKeeper server's ID and server list, compared with those of the other servers."""
    servers = fleet.in_group("zookeeper")
    majority_list = _common_server_list(fleet, servers)
    id_counts = Counter(host.zookeeper_config["my_id"] for host in servers)
    entries = [_ensemble_server(fleet, host, majority_list, id_counts) for host in servers]
    return entries, about(evidence=["zookeeper.config", "underlay.names"])


def configured_servers(host: Host) -> list[Server]:
    """Return the server.N lines of a host's zoo.cfg, or an empty list if the file was not read."""
    return host.zookeeper_config["servers"] or []


def own_line(host: Host) -> Server | None:
    """Return the server.N line of the host's zoo.cfg whose N is in its myid file, or None if there is no such line."""
    for server in configured_servers(host):
        if server["id"] == host.zookeeper_config["my_id"]:
            return server
    return None


def is_observer(fleet: Fleet, host: Host) -> bool:
    """Return whether a ZooKeeper server is an observer, which has no vote.

    The server's reported mode decides if it has joined the ensemble. Otherwise the server list that most servers have decides, and failing
    that, the server's line in its own zoo.cfg.
    """
    if host.zookeeper["mode"] in ("leader", "follower", "observer"):
        return host.zookeeper["mode"] == "observer"
    for line in _common_server_list(fleet, fleet.in_group("zookeeper")) or ():
        if line.host == host.name:
            return line.observer
    server = own_line(host)
    return server is not None and server["observer"]


def count_voters(fleet: Fleet, servers: list[Host]) -> int:
    """Count the voters in the server list that most servers have, or count `servers` if that list is unknown or empty."""
    majority_list = _common_server_list(fleet, servers)
    if majority_list:
        return _count_voting_lines(majority_list)
    return len(servers)


def _count_voting_lines(lines: _ServerList) -> int:
    return sum(not line.observer for line in lines)


def _server_list(fleet: Fleet, host: Host) -> _ServerList | None:
    """Return a host's server.N lines, normalised and sorted for comparison, or None if its zoo.cfg was not read."""
    servers = host.zookeeper_config["servers"]
    if servers is None:
        return None
    return tuple(sorted(_server_line(fleet, host, server) for server in servers))


def _server_line(fleet: Fleet, host: Host, server: Server) -> _ServerLine:
    """Normalise a server.N line of the host's zoo.cfg, replacing its name or address by the inventory name where possible."""
    return _ServerLine(
        id=str(server["id"]),
        host=fleet.resolve_host(server["host"], host.name) or server["host"],
        peer_port=str(server["peer_port"]),
        election_port=str(server["election_port"]),
        observer=server["observer"],
    )


def _common_server_list(fleet: Fleet, servers: list[Host]) -> _ServerList | None:
    """Return the list of server.N lines that most of the servers have, or None if no zoo.cfg was read."""
    server_lists = (_server_list(fleet, host) for host in servers)
    return most_common(lines for lines in server_lists if lines is not None)


def _ensemble_server(fleet: Fleet, host: Host, majority_list: _ServerList | None, id_counts: Counter[int | None]) -> EnsembleServer:
    """Build a ZooKeeper server's entry by comparing its ID and server list with those of the other servers.

    Args:
        majority_list: The server list that most servers have, or None if none was read.
        id_counts: How many servers have each ID in their myid file.
    """
    my_id = host.zookeeper_config["my_id"]
    lines = _server_list(fleet, host)
    entry = EnsembleServer(
        host=host.name,
        my_id=my_id,
        listed=_server_ids(lines),
        same_list=_is_same_list(fleet, lines, majority_list),
        common_ids=_server_ids(majority_list),
        loopback=_own_loopback_address(host),
    )
    if my_id is not None:
        # If two servers share an ID, the one listed under it is correct.
        entry.my_id_taken = id_counts[my_id] > 1 and not _is_listed_under_own_id(fleet, host)
    if lines is None:
        return replace(entry, reason=host.why_missing("zookeeper"))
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
    """Return the loopback address to which a ZooKeeper server's own name resolves, or "" if it does not or that is harmless.

    ZooKeeper listens for votes on the address of its own server.N line, so its peers cannot reach it on loopback.
    """
    server = own_line(host)
    if server is None or _is_loopback_harmless(host):
        return ""
    for lookup in host.facts["names"] or ():
        is_own_name = ip.short_name(lookup["name"]) == ip.short_name(server["host"])
        if is_own_name and lookup["addresses"] and ip.is_loopback(lookup["addresses"][0]):
            return lookup["addresses"][0]
    return ""


def _is_loopback_harmless(host: Host) -> bool:
    """Return whether a ZooKeeper server works even if its own name resolves to loopback.

    It does if it has no peers, or if it has joined the ensemble anyway, as with quorumListenOnAllIPs.
    """
    return len(configured_servers(host)) < 2 or host.zookeeper["mode"] in ("leader", "follower", "observer")


def _server_ids(lines: _ServerList | None) -> list[str] | None:
    if lines is None:
        return None
    return [line.id for line in lines]


def _is_listed_under_own_id(fleet: Fleet, host: Host) -> bool:
    """Return whether the host's zoo.cfg assigns the ID in its myid file to this host."""
    server = own_line(host)
    return server is not None and fleet.resolve_host(server["host"], host.name) == host.name


def _is_same_list(fleet: Fleet, lines: _ServerList | None, majority_list: _ServerList | None) -> bool | None:
    """Return whether two sorted server lists name the same servers.

    The result is None if a list is unknown, or if they only differ in unresolved names, which may refer to the same host.
    """
    if lines is None or majority_list is None:
        return None
    if lines == majority_list:
        return True
    if len(lines) != len(majority_list):
        return False
    for line, majority_line in zip(lines, majority_list, strict=True):
        if line != majority_line and not _differ_only_in_unresolved_name(fleet, line, majority_line):
            return False
    return None


def _differ_only_in_unresolved_name(fleet: Fleet, line: _ServerLine, other: _ServerLine) -> bool:
    """Return whether two server.N lines are equal apart from their hosts, at least one of which could not be resolved."""
    if replace(line, host=other.host) != other:
        return False
    return None in (fleet.resolve_host(line.host), fleet.resolve_host(other.host))
