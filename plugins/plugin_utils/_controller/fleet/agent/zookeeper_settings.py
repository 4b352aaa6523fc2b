# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each agent's ZooKeeper settings, compared with those of the other agents and with the ensemble."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct

from ...network.ip import host_of, is_local
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common
from ..zookeeper.config import count_voters


class ZookeeperSettings(Struct, kw_only=True):
    """An agent's ZooKeeper servers and root key."""

    zookeeper_servers: Annotated[list[str] | None, "ZooKeeper servers in the agent's configuration, sorted."] = None
    semicolons: Annotated[bool, "Whether semicolons separate them instead of commas."]
    common_zookeeper_servers: Annotated[list[str] | None, "The list that most agents have."] = None
    same_zookeeper_servers: Annotated[bool | None, "Whether the agent has that list."] = None
    root_key: Annotated[str | None, "Root of NSDB in the agent's configuration."] = None
    common_root_key: Annotated[str | None, "The root that most agents have."] = None
    same_root_key: Annotated[bool | None, "Whether the agent has that root."] = None
    foreign_servers: Annotated[list[str] | None, "Configured servers that are not of the ensemble."] = None
    one_server: Annotated[bool | None, "Whether its only server is one of the ensemble, and no balancer or common name."] = None
    ensemble_size: Annotated[int | None, "Servers in the configurations of the ensemble."] = None


class FleetSettings:
    """The baseline for comparing agents: the ZooKeeper settings that most of them have, and the members of the ensemble."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet
        self._ensemble = _ensemble_addresses(fleet)  # empty if it is unknown
        servers = fleet.in_group("zookeeper")
        self._members_outside_run = count_voters(fleet, servers) - len(servers)
        self._common_servers = self._most_common_servers()  # empty if no agent has any
        root_keys = (host.agent_config["root_key"] for host in fleet.agents)
        self._common_root_key = most_common(filter(None, root_keys))

    def compare(self, host: Host) -> ZookeeperSettings:
        """Compare an agent's ZooKeeper servers and root key with those of most agents, and its servers with the ensemble.

        A comparison is None in the result if either side is unknown.
        """
        servers = sorted(host.configured_servers("zookeeper"))
        root_key = host.agent_config["root_key"]
        settings = ZookeeperSettings(
            zookeeper_servers=servers or None,
            semicolons=";" in "".join(servers),
            common_zookeeper_servers=list(self._common_servers) or None,
            same_zookeeper_servers=self._uses_common_servers(host, servers),
            root_key=root_key,
            common_root_key=self._common_root_key,
            ensemble_size=len(self._ensemble) or None,
        )
        if None not in (root_key, self._common_root_key):
            settings.same_root_key = root_key == self._common_root_key
        if servers and self._ensemble:
            owners = {server: self._fleet.resolve_host(host_of(server), seen_from=host.name) for server in servers}
            settings.foreign_servers = self._foreign_servers(host, owners)
            settings.one_server = len(servers) == 1 and self._is_ensemble_member(owners[servers[0]])
        return settings

    def _most_common_servers(self) -> tuple[str, ...]:
        """Return the sorted server list that most agents have, or (). A tie goes to the list with the most ensemble members."""
        server_lists = (tuple(sorted(host.configured_servers("zookeeper"))) for host in self._fleet.agents)
        counts = Counter(filter(None, server_lists))
        return max(counts, key=lambda servers: (counts[servers], self._count_ensemble_members(servers), servers), default=())

    def _count_ensemble_members(self, servers: Iterable[str]) -> int:
        """Count the "address:port" entries that belong to the ZooKeeper ensemble."""
        return sum(self._is_ensemble_member(server.rsplit(":", 1)[0]) for server in servers)

    def _is_ensemble_member(self, address: str | None) -> bool:
        """Return whether an address or name belongs to an ensemble member, even if zoo.cfg lists that host under another one."""
        if address is None:
            return False
        if address in self._ensemble:
            return True
        owner = self._fleet.by_name.get(self._fleet.name_by_address(address))
        if owner is None:
            return False
        return owner.is_in("zookeeper") or owner.name in map(self._fleet.name_by_address, self._ensemble)

    def _uses_common_servers(self, host: Host, servers: list[str]) -> bool | None:
        """Return whether all the host's ZooKeeper servers are in the list that most agents use, under any name or address.

        Identical lists still have to be resolved if they contain a loopback address, which means a different server on each host. Return
        None if the host has no servers, or if the lists differ in a name that cannot be resolved.
        """
        if not servers:
            return None
        if tuple(servers) == self._common_servers and not any(map(_is_on_own_host, servers)):
            return True
        configured = self._resolve(servers, client=host.name)
        common = self._resolve(self._common_servers)
        if configured <= common:
            return True
        if any(self._fleet.resolve_host(name) is None for name, _port in configured ^ common):
            return None
        return False

    def _resolve(self, servers: Iterable[str], client: str = "") -> set[tuple[str, str]]:
        """Resolve "address:port" entries to (inventory name, port), keeping the address if no host is known to have it.

        Args:
            client: The inventory name that loopback addresses resolve to.
        """
        resolved = set()
        for server in servers:
            address = host_of(server)
            port = server.rpartition(":")[2]
            resolved.add((self._fleet.resolve_host(address, seen_from=client) or address, port))
        return resolved

    def _foreign_servers(self, host: Host, owners: dict[str, str | None]) -> list[str]:
        """Return the host's configured ZooKeeper servers that are known not to belong to the ensemble.

        Args:
            owners: For each "address:port", the inventory name of its host, or else its IP address; None for an unresolved name.
        """
        foreign = []
        for server, owner in owners.items():
            if not owner or self._is_ensemble_member(owner):
                continue
            # Assume a load balancer if most agents use the address, no host owns it, and it accepts connections.
            is_load_balancer = server in self._common_servers and owner not in self._fleet.by_name and _can_connect(host, server)
            if not is_load_balancer:
                foreign.append(server)
        # The members that the run lacks may have other addresses for their clients than those in zoo.cfg.
        outside_run = [server for server, owner in owners.items() if owner not in self._fleet.by_name]
        may_be_members = outside_run if len(outside_run) <= self._members_outside_run else []
        return [server for server in foreign if server not in may_be_members]


def _is_on_own_host(server: str) -> bool:
    """Return whether an "address:port" entry points to the local host."""
    address = host_of(server)
    return address == "localhost" or is_local(address)


def _can_connect(host: Host, server: str) -> bool:
    """Return whether the host's test connection to a ZooKeeper server succeeded, or the host has a session with it."""
    for attempt in host.nsdb["zookeeper"] or ():
        if attempt["server"] == server and attempt["result"] == "open":
            return True
    return any(session["server"] == server for session in host.nsdb["sessions"] or ())


def _ensemble_addresses(fleet: Fleet) -> set[str]:
    """Return the addresses or names in the server lists of all zoo.cfg files, or else the inventory names of standalone servers."""
    members: set[str] = set()
    standalone = set()
    for host in fleet.hosts:
        config = host.zookeeper["config"]
        if config is None:
            continue
        members.update(server["host"] for server in config["servers"] or () if server["host"])
        if host.zookeeper["mode"] == "standalone":
            standalone.add(host.name)
    return members or standalone
