# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Cassandra ring as its nodes see it, and their configurations compared with each other."""

from __future__ import annotations

from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.cassandra.cassandra_yaml import Config
from .....module_utils._host.cassandra.nodetool import RingMember
from ...grouping import group_by
from ...network import ip
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common


class RingNode(HostEntry, kw_only=True):
    """A Cassandra node, as `nodetool status` shows it on all nodes."""

    address: Annotated[str | None, "Address of the node."] = None
    key: Annotated[str, "The same, as key."]
    running: Annotated[bool | None, "Whether Cassandra runs on its host; null if no host that responded has this address."] = None
    gossip: Annotated[bool | None, "Whether it says that its gossip is active."] = None
    same_seeds: Annotated[bool | None, "Whether all nodes that responded list the same seeds."] = None
    viewers: Annotated[int | None, "Nodes that reported their view."] = None
    up_views: Annotated[int | None, "Views in which it is up."] = None
    down_views: Annotated[int | None, "Views in which it is down."] = None
    down_for: Annotated[list[str] | None, "Hosts that see it down."] = None
    missing_views: Annotated[int | None, "Views that lack it."] = None
    states: Annotated[list[str] | None, "States that the views name."] = None
    normal: Annotated[bool | None, "Whether all views say normal."] = None
    down_nodes: Annotated[int | None, "Nodes of the ring that some view has down."] = None
    rejects_tables: Annotated[bool, "Whether its schema differs and it recently rejected requests for tables that it does not know."]
    other_schema: Annotated[bool | None, "Whether its schema differs from most nodes; null if not reported."] = None


class CassandraConfig(HostEntry, kw_only=True):
    """One Cassandra server's configuration."""

    config: Config | None = None
    common_cluster_name: Annotated[str | None, "The cluster name that most servers have."] = None
    same_cluster: Annotated[bool | None, "Whether it has that name."] = None
    listens_on_own: Annotated[bool | None, "Whether the host has its listen_address."] = None
    only_for_itself: Annotated[bool | None, "Whether rpc_address is a loopback address, although there are remote clients."] = None
    seeds_known: Annotated[int | None, "Seeds that may be servers of the inventory (count)."] = None


_STATUS_COMMAND_ID = "cassandra.nodetool_status"
_RECENT_REJECTION_S = 600


@fleet_fact("ring")
def build_ring(fleet: Fleet) -> Built[list[RingNode]]:
    """List every node of the Cassandra ring, as seen by all nodes that responded."""
    nodes = fleet.in_group("cassandra")
    viewers = [host for host in nodes if host.cassandra["ring"] is not None]
    ring = _combine_views(fleet, viewers) if viewers else [_placeholder_node(host) for host in nodes]
    return ring, about(shared=[{"host": host.name, "item": _STATUS_COMMAND_ID} for host in viewers or nodes])


# --- the ring


class _StatusRow(Struct, frozen=True):
    """A node's line in the output of `nodetool status` on one host."""

    viewer: str
    member: RingMember


class _DownReports(Struct, frozen=True):
    """The hosts that see a node as down, and those that do not list it."""

    down_for: list[str]
    not_listed_by: list[str]

    def without(self, hosts: set[str]) -> _DownReports:
        """Return a copy without the reports made by these hosts."""
        down_for = [host for host in self.down_for if host not in hosts]
        not_listed_by = [host for host in self.not_listed_by if host not in hosts]
        return _DownReports(down_for, not_listed_by)


def _combine_views(fleet: Fleet, viewers: list[Host]) -> list[RingNode]:
    """Return one entry for each address in the ring, counting the hosts that see the node as up, as down, or not at all.

    Args:
        viewers: The hosts on which `nodetool status` listed the ring.
    """
    rows_by_address = _rows_by_address(viewers)
    # A node that is absent from a partial view may still be in the ring.
    complete_viewers = {host.name for host in viewers if host.is_complete("cassandra", _STATUS_COMMAND_ID)}
    down_reports = _credible_down_reports(fleet, rows_by_address, complete_viewers, len(viewers))
    down_nodes = sum(bool(report.down_for) for report in down_reports.values())
    has_other_schema = _compare_schemas(fleet)
    seed_lists = {frozenset(host.cassandra_config["seeds"] or ()) for host in viewers}
    ring: list[RingNode] = []
    for address, rows in sorted(rows_by_address.items()):
        name = fleet.name_by_address(address)
        server = fleet.by_name.get(name)
        states = sorted({str(row.member["state"]) for row in rows if row.member["state"]})
        other_schema = has_other_schema.get(address)
        ring.append(
            RingNode(
                host=name,
                address=address,
                key=address,
                running=server.cassandra["running"] if server else None,
                gossip=server.cassandra["gossip"] if server else None,
                same_seeds=len(seed_lists) == 1,
                viewers=len(viewers),
                up_views=sum(row.member["up"] is True for row in rows),
                down_views=len(down_reports[address].down_for),
                down_for=down_reports[address].down_for,
                missing_views=len(down_reports[address].not_listed_by),
                states=states,
                normal=states == ["normal"] if states else None,
                down_nodes=down_nodes,
                other_schema=other_schema,
                rejects_tables=bool(other_schema) and _rejects_tables(server),
            )
        )
    return ring


def _rows_by_address(viewers: list[Host]) -> dict[str, list[_StatusRow]]:
    """Group the `nodetool status` rows from all these hosts by the address of the node that each row describes."""
    rows = (_StatusRow(host.name, member) for host in viewers for member in host.cassandra["ring"] or ())
    return group_by(rows, lambda row: row.member["address"])


def _credible_down_reports(
    fleet: Fleet, rows_by_address: dict[str, list[_StatusRow]], complete_viewers: set[str], viewer_count: int
) -> dict[str, _DownReports]:
    """Return, by node address, the hosts that see the node as down or do not list it.

    A node that most hosts see as down or missing is isolated. From its own side, the healthy nodes look down, so its reports count only
    against other isolated nodes.

    Args:
        complete_viewers: The hosts whose `nodetool status` was not truncated. Only they can show that a node is missing.
        viewer_count: The number of hosts that listed the ring at all.
    """
    down_reports = {}
    isolated_hosts = set()
    for address, rows in rows_by_address.items():
        down_for = [row.viewer for row in rows if row.member["up"] is False]
        not_listed_by = sorted(complete_viewers - {row.viewer for row in rows})
        down_reports[address] = _DownReports(down_for, not_listed_by)
        if 2 * len(down_for + not_listed_by) > viewer_count:
            isolated_hosts.add(fleet.name_by_address(address))
    for address, report in down_reports.items():
        if fleet.name_by_address(address) not in isolated_hosts:
            down_reports[address] = report.without(isolated_hosts)
    return down_reports


def _compare_schemas(fleet: Fleet) -> dict[str, bool]:
    """Map each node's address to whether its schema version differs from the most common one."""
    versions: dict[str, str] = {}
    for host in fleet.hosts:
        for schema in host.cassandra["schema_versions"] or ():
            if schema["version"]:
                versions.update(dict.fromkeys(schema["nodes"], schema["version"]))
    common = most_common(versions.values())
    return {address: version != common for address, version in versions.items()}


def _rejects_tables(host: Host | None) -> bool:
    """Return whether a node logged a request for an unknown table in the last ten minutes."""
    if host is None or host.cassandra["log"] is None:
        return False
    for entry in host.cassandra["log"]["newest"]:
        is_recent = (entry["age_s"] or 0) < _RECENT_REJECTION_S
        is_rejection = "UnknownColumnFamily" in entry["message"] or "UnknownTable" in entry["message"]
        if is_recent and is_rejection:
            return True
    return False


def _placeholder_node(host: Host) -> RingNode:
    """Build a placeholder entry for a Cassandra host, for when no node listed the ring."""
    reason = "no node reported the state of the ring"
    if host.facts["cassandra"] is None:
        reason = host.why_missing("cassandra")
    return RingNode(host=host.name, key="", rejects_tables=False, reason=reason)


# --- configurations


@fleet_fact("cassandra_configs")
def build_cassandra_configs(fleet: Fleet) -> Built[list[CassandraConfig]]:
    """List each server's cassandra.yaml settings, compared with those of the others."""
    nodes = fleet.in_group("cassandra")
    names = (host.cassandra_config["cluster_name"] for host in nodes)
    # In a tie, prefer the agents' default name.
    common_name = most_common(filter(None, names), preferred="midonet")
    configs = [_config_entry(fleet, host, common_name, is_only_node=len(nodes) == 1) for host in nodes]
    return configs, about(evidence=["cassandra.config", "underlay.ip_addr"])


def _config_entry(fleet: Fleet, host: Host, common_name: str | None, is_only_node: bool) -> CassandraConfig:
    """Build the entry that checks the cluster name, seeds, rpc_address and listen_address in a node's cassandra.yaml.

    Args:
        common_name: The cluster name that most nodes have.
    """
    config = host.cassandra["config"]
    entry = CassandraConfig(host=host.name, config=config, common_cluster_name=common_name)
    if config is None:
        return replace(entry, reason=host.why_missing("cassandra"))
    if config["cluster_name"] is not None:
        entry.same_cluster = config["cluster_name"] == common_name
    if config["seeds"] is not None:
        entry.seeds_known = sum(_may_be_in_inventory(fleet, seed, is_only_node) for seed in config["seeds"])
    entry.only_for_itself = ip.is_loopback(config["rpc_address"] or "") and _has_remote_clients(fleet, host)
    entry.listens_on_own = _has_address(fleet, host, config["listen_address"])
    if entry.listens_on_own is None:
        entry.reason = "the owner of listen_address is unknown"
    return entry


def _may_be_in_inventory(fleet: Fleet, seed: str, is_only_node: bool) -> bool:
    """Return whether a Cassandra seed may be an inventory host.

    Any host name may be, since it could be an alias. A loopback address is accepted on a single node.
    """
    if is_only_node and ip.is_loopback(seed):
        return True
    return bool(fleet.name_by_address(seed)) or not ip.is_address(seed)


def _has_address(fleet: Fleet, host: Host, listen_address: str | None) -> bool | None:
    """Return whether Cassandra's listen_address belongs to the host; None if unknown. An empty value means the host's own name."""
    if not listen_address or listen_address == "localhost":
        return True
    if not ip.is_address(listen_address):
        return True if fleet.name_by_address(listen_address) == host.name else None
    addresses = {assigned["address"] for assigned in host.facts["addresses"] or ()}
    return certain(listen_address in addresses, is_complete=host.lists_all("addresses"))


def _has_remote_clients(fleet: Fleet, node: Host) -> bool:
    """Return whether an agent on another host is configured to use Cassandra."""
    return any(host.configured_servers("cassandra") for host in fleet.agents if host is not node)
