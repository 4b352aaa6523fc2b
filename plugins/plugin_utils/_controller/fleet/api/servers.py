# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that each API server belongs to the same cloud as the agents."""

from __future__ import annotations

from typing import Annotated

from ...network.ip import host_of
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet


class ApiServer(HostEntry, kw_only=True):
    """An API server's view of the agents."""

    agents: Annotated[int | None, "Running agents of the inventory that reported their ID (count); null if none did."] = None
    known_agents: Annotated[int | None, "Those of them that this API lists (count)."] = None
    listed_hosts: Annotated[int | None, "All hosts that it lists (count)."] = None
    uses_our_zookeeper: Annotated[bool, "The host has a session with a ZooKeeper server of the inventory."] = False


@fleet_fact("api_servers")
def build_api_servers(fleet: Fleet) -> Built[list[ApiServer]]:
    """List every API host, with the number of agents that its database knows."""
    servers = []
    agent_ids = {host.host_id for host in fleet.agents if host.host_id and host.agent["running"]}
    for host in fleet.in_group("api"):
        server = ApiServer(host=host.name, agents=len(agent_ids) or None)
        listed_ids = host.api["host_ids"]  # the API's own list, since it may use another ZooKeeper ensemble
        if listed_ids is not None:
            server.known_agents = len(agent_ids.intersection(listed_ids))
            server.listed_hosts = len(listed_ids)
        else:
            server.reason = _why_no_hosts(fleet, host)
            server.uses_our_zookeeper = _uses_our_zookeeper(fleet, host)
        servers.append(server)
    return servers, about(evidence=["topology.rest"])


def _uses_our_zookeeper(fleet: Fleet, host: Host) -> bool:
    servers = {fleet.name_by_address(host_of(session["server"])) for session in host.nsdb["sessions"] or ()}
    return any(server.name in servers for server in fleet.in_group("zookeeper"))


def _why_no_hosts(fleet: Fleet, host: Host) -> str:
    """Return why an API server's list of hosts is missing.

    Normally the reason recorded for this host's topology read applies. If the host read NSDB directly, that read succeeded, and the reason
    has to come from the API's own state.
    """
    origin = fleet.topology.origin
    has_read_nsdb = fleet.has_read_nsdb and origin.host == host.name
    if not has_read_nsdb:
        return origin.reason_of(host.name)
    config = host.api["config"]
    has_client_config = bool(config and config["client_api_url"])
    if host.api["answers"] and not host.api["login"] and not has_client_config:
        return "the API host has no ~/.midonetrc to log in with"
    return "the API did not list its hosts"
