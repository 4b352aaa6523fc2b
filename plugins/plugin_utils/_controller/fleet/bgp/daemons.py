# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The BGP daemons of the gateways, and their sessions: what the other files in this folder read.

A MidoNet gateway runs each BGP daemon in its own namespace, and other daemons on the host are ignored. On a gateway without an agent,
the VRFs of its FRR or Quagga take the place of the namespaces.
"""

from __future__ import annotations

from .....module_utils._host.bgp.model import VRF_PREFIX, Peer, Session
from .....module_utils._host.bgp.model import Router as Daemon
from ...three_valued import certain
from ...topology.model import group_by
from ..hosts import Host
from ..index import Fleet

# While a peer restarts gracefully its routes stay in use.
WORKING_STATES = ("established", "restarting")


def bgp_hosts(fleet: Fleet) -> list[Host]:
    """All hosts in the gateway group, with or without an agent."""
    return [host for host in fleet.hosts if host.is_in("gateway") or host.is_plain_router]


def daemons_of(host: Host) -> list[Daemon] | None:
    """The BGP routers of one gateway; None when they are not known."""
    bgp = host.facts["bgp"]
    if bgp is None:
        return None
    daemons = [daemon for daemon in bgp["routers"] if _is_run_by_agent(daemon) == host.is_in("gateway")]
    return None if not daemons and _hides_namespaces(host, bgp["routers"]) else daemons


def why_daemons_are_unknown(host: Host) -> str:
    return "the agent's BGP namespaces cannot be seen, as in a container" if host.facts["bgp"] else host.why("bgp")


def _hides_namespaces(host: Host, visible: list[Daemon]) -> bool:
    """Whether the agent seems to run in a container that the collector did not find."""
    agents = [process for process in host.processes if process["program"] == "agent"]
    is_plain_host = host.agent["packages"] and not host.info["uid"]  # root would have found a container
    if is_plain_host or not agents or any(agent["entered_by"] for agent in agents):
        return False
    visible_pids = {pid for daemon in visible for pid in daemon["daemon_pids"] or ()}
    has_unseen_daemon = any(process["program"] == "bgpd" and process["pid"] not in visible_pids for process in host.processes)
    return has_unseen_daemon or host.agent["packages"] == []


def _is_run_by_agent(daemon: Daemon) -> bool:
    """Whether a BGP router belongs to an agent, and not to the host's own FRR or Quagga."""
    return not daemon["namespace"].startswith(VRF_PREFIX)


def namespace_label(daemon: Daemon) -> str:
    """The namespace of a BGP router, or its VRF."""
    if _is_run_by_agent(daemon):
        return daemon["namespace"]
    vrf = daemon["namespace"].removeprefix(VRF_PREFIX) or "default"
    return f"VRF {vrf}"


def peers_of(daemon: Daemon) -> list[Peer]:
    """The peers in a daemon's summary, one for each session; empty if there is no summary."""
    peers = daemon["peers"] or []
    if not _is_run_by_agent(daemon):
        by_address = group_by(peers, lambda peer: peer["address"])
        peers = [_merge_rows(families) for families in by_address.values()]
    detailed_states = {session["address"]: session["state"] for session in daemon["sessions"] or ()}
    corrected: list[Peer] = []
    for peer in peers:
        state = detailed_states.get(peer["address"])
        # The summary and the details are collected in sequence. A session counts as down if either shows it as down.
        prefer_details = state == "restarting" or (state is not None and peer["state"] == "established")
        corrected.append({**peer, "state": state} if prefer_details else peer)
    return corrected


def _merge_rows(families: list[Peer]) -> Peer:
    """One row for a session, which FRR lists once for each address family."""
    counts = [received_prefixes(family) or 0 for family in families if family["state"] == "established"]
    return {
        **families[0],
        "prefixes_received": sum(counts) if counts else None,
        "prefixes_sent": max((family["prefixes_sent"] for family in families), key=lambda sent: sent or 0),
        "policy_blocked": all(family["policy_blocked"] for family in families),
    }


def received_prefixes(peer: Peer) -> int | None:
    """How many prefixes were accepted from the peer. Without an inbound policy the summary shows no count, which means 0."""
    if peer["policy_blocked"]:
        return peer["prefixes_received"] or 0
    return peer["prefixes_received"]


def count_working_sessions(daemon: Daemon) -> int:
    return sum(peer["state"] in WORKING_STATES for peer in peers_of(daemon))


def are_sessions_known(daemon: Daemon) -> bool:
    """Whether the daemon listed its sessions, or is stopped and so has none."""
    return daemon["peers"] is not None or daemon["daemon_pids"] == []


def session_details(daemon: Daemon, peer: Peer) -> Session | None:
    return next((session for session in daemon["sessions"] or () if session["address"] == peer["address"]), None)


def nsdb_lists_as_numbers(fleet: Fleet) -> bool | None:
    """Whether the router listing includes AS numbers, which it lacks up to 2015.06. None without a listing."""
    routers = fleet.topology.routers
    if not routers.was_read:
        return None
    if any(router.asn for router in routers.values()):
        return True
    return any(host.info["generation"] == "v5" for host in fleet.hosts)


def as_numbers_by_router(fleet: Fleet) -> dict[str, int]:
    """The AS numbers of the virtual routers that speak BGP. The others have none, or 0."""
    return {router.id: router.asn for router in fleet.topology.routers.values() if router.asn}


def without_prefix_length(address: str | None) -> str:
    return (address or "").partition("/")[0]


def has_peers(fleet: Fleet, router_id: str) -> bool | None:
    """Whether a router of 5.x has a BGP peer; None if its list was not read. Without one, the agent starts no daemon."""
    peers = fleet.topology.routers.resolve(router_id).bgp_peers
    return certain(bool(peers.known), peers.is_whole)


def works_in_nsdb(fleet: Fleet, daemon: Daemon) -> bool | None:
    """Tell whether the agent has published a learned route or an established session of the daemon. Return None if that is unknown."""
    addresses = set(map(without_prefix_length, daemon["addresses"] or ()))
    ports = {port.id: port for port in fleet.topology.router_ports if without_prefix_length(port.address) in addresses}
    has_routes = any(route.learned and route.port_id in ports for route in fleet.topology.routes.known)
    has_session = any(session.state in WORKING_STATES for port in ports.values() for session in port.bgp_sessions or ())
    # Only 5.x keeps the state of sessions with the port.
    is_complete = bool(ports and nsdb_lists_as_numbers(fleet)) and fleet.has_read_nsdb and fleet.is_complete()
    return certain(has_routes or has_session, is_complete)
