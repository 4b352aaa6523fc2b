# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up the gateways' BGP daemons and their sessions, for the other modules of this package.

A MidoNet gateway runs each BGP daemon in its own namespace, and other daemons on the host are ignored. On a gateway without an agent, the
VRFs of its FRR or Quagga take the place of the namespaces.
"""

from __future__ import annotations

from .....module_utils._host.bgp.model import VRF_PREFIX, Peer, Session
from .....module_utils._host.bgp.model import Router as Daemon
from ...grouping import group_by
from ...three_valued import certain
from ...topology.model import Port
from ..hosts import Host
from ..index import Fleet

# While a peer restarts gracefully its routes stay in use.
WORKING_STATES = ("established", "restarting")


def bgp_hosts(fleet: Fleet) -> list[Host]:
    """Return all gateways, with or without a MidoNet agent, and the other hosts on which the daemon of a BGP speaker was looked at."""
    speakers = {fleet.name_by_host_id(port.host_id or "") for port in fleet.topology.speaker_ports.values()}
    return [host for host in fleet.hosts if host.is_in("gateway") or host.is_plain_router or (host.name in speakers and daemons_of(host))]


def daemons_of(host: Host) -> list[Daemon] | None:
    """Return a gateway's BGP daemons, or None if they were not collected or seem to be hidden in a container.

    On a MidoNet gateway, only the daemons that the agent runs count. On any other host, only its own FRR or Quagga does, once per VRF.
    """
    bgp = host.facts["bgp"]
    if bgp is None:
        return None
    daemons = [daemon for daemon in bgp["routers"] if _is_run_by_agent(daemon) == host.is_agent]
    if not daemons and _hides_namespaces(host, bgp["routers"]):
        return None
    return daemons


def why_daemons_are_unknown(host: Host) -> str:
    """Return the reason to report for a host for which daemons_of() returns None."""
    return "the agent's BGP namespaces cannot be seen, as in a container" if host.facts["bgp"] else host.why_missing("bgp")


def _hides_namespaces(host: Host, visible_daemons: list[Daemon]) -> bool:
    """Return whether the agent seems to run in a container that the collector did not find, which hides its BGP namespaces.

    The signs are a bgpd process outside all visible namespaces, or a running agent on a host without MidoNet packages.
    """
    agents = [process for process in host.processes if process["program"] == "agent"]
    # If MidoNet is installed on the host and the collector ran as root, it would have found any container.
    ran_as_root = not host.info["uid"]
    is_native_install = bool(host.agent["packages"]) and ran_as_root
    was_container_found = any(agent["entered_by"] for agent in agents)
    if is_native_install or not agents or was_container_found:
        return False
    visible_pids = {pid for daemon in visible_daemons for pid in daemon["daemon_pids"] or ()}
    has_unseen_daemon = any(process["program"] == "bgpd" and process["pid"] not in visible_pids for process in host.processes)
    return has_unseen_daemon or host.agent["packages"] == []


def _is_run_by_agent(daemon: Daemon) -> bool:
    """Return whether a BGP daemon belongs to a MidoNet agent rather than to the host's own FRR or Quagga."""
    return not daemon["namespace"].startswith(VRF_PREFIX)


def namespace_label(daemon: Daemon) -> str:
    """Return the name of the daemon's network namespace, or a label such as "VRF default" if no agent runs it."""
    if _is_run_by_agent(daemon):
        return daemon["namespace"]
    vrf = daemon["namespace"].removeprefix(VRF_PREFIX) or "default"
    return f"VRF {vrf}"


def peers_of(daemon: Daemon) -> list[Peer]:
    """Return one row of the daemon's BGP summary for each session; empty if there is no summary.

    The state in the neighbour details replaces the summary's if it shows a graceful restart, or that the session has gone down.
    """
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
    """Merge the summary rows of one BGP session, which FRR lists once for each address family."""
    counts = [received_prefixes(family) or 0 for family in families if family["state"] == "established"]
    return {
        **families[0],
        "prefixes_received": sum(counts) if counts else None,
        "prefixes_sent": max((family["prefixes_sent"] for family in families), key=lambda sent: sent or 0),
        "policy_blocked": all(family["policy_blocked"] for family in families),
    }


def received_prefixes(peer: Peer) -> int | None:
    """Return how many prefixes were accepted from the peer, or None if unknown.

    If a required inbound policy is missing, the summary shows no count, which means 0.
    """
    if peer["policy_blocked"]:
        return peer["prefixes_received"] or 0
    return peer["prefixes_received"]


def count_working_sessions(daemon: Daemon) -> int:
    """Count the daemon's sessions that are established or in a graceful restart."""
    return sum(peer["state"] in WORKING_STATES for peer in peers_of(daemon))


def are_sessions_known(daemon: Daemon) -> bool:
    """Return whether the daemon listed its sessions, or is stopped and therefore has none."""
    return daemon["peers"] is not None or daemon["daemon_pids"] == []


def session_details(daemon: Daemon, peer: Peer) -> Session | None:
    """Return the neighbour details for a peer in the daemon's summary, or None if they were not collected."""
    for session in daemon["sessions"] or ():
        if session["address"] == peer["address"]:
            return session
    return None


def nsdb_lists_as_numbers(fleet: Fleet) -> bool | None:
    """Return whether NSDB stores AS numbers on routers, which it does not up to 2015.06; None if the routers were not read."""
    routers = fleet.topology.routers
    if not routers.was_read:
        return None
    if any(router.asn for router in routers.values()):
        return True
    return any(host.info["generation"] == "v5" for host in fleet.hosts)


def as_numbers_by_router(fleet: Fleet) -> dict[str, int]:
    """Map the UUID of each virtual router that speaks BGP to its AS number. Other routers have no number, or 0, and are omitted."""
    return {router.id: router.asn for router in fleet.topology.routers.values() if router.asn}


def without_prefix_length(address: str | None) -> str:
    """Strip the prefix length from an address such as "192.0.2.1/24". None becomes ""."""
    return (address or "").partition("/")[0]


def has_peers(fleet: Fleet, router_id: str) -> bool | None:
    """Return whether a 5.x router has a BGP peer in NSDB; None if none was found and its list was not read in full.

    The agent starts no BGP daemon for a router without peers.
    """
    peers = fleet.topology.routers.resolve(router_id).bgp_peers
    return certain(bool(peers.known), peers.is_whole)


def speaker_port_of(fleet: Fleet, daemon: Daemon) -> Port | None:
    """Return the port of the container in which a daemon runs as Neutron's BGP speaker, or None for any other daemon."""
    return next((port for port in fleet.topology.speaker_ports.values() if port.interface == daemon["namespace"]), None)


def ports_of(fleet: Fleet, host: Host, daemon: Daemon) -> dict[str, Port]:
    """Return the router ports that have one of the daemon's addresses, by UUID.

    Several routers can use the same address, so ports that are bound to the daemon's host take precedence. If that still leaves
    ports of several routers, the daemon's router is unknown and the result is empty. A speaker's namespace names its router.
    """
    addresses = set(map(without_prefix_length, daemon["addresses"] or ()))
    ports = [port for port in fleet.topology.router_ports if without_prefix_length(port.address) in addresses]
    if speaker := speaker_port_of(fleet, daemon):
        return {port.id: port for port in (speaker, *ports) if port.device_id == speaker.device_id}
    bound_here = [port for port in ports if fleet.name_by_host_id(port.host_id or "") == host.name]
    candidates = bound_here or ports
    if len({port.device_id for port in candidates}) > 1:
        return {}
    return {port.id: port for port in candidates}


def works_in_nsdb(fleet: Fleet, host: Host, daemon: Daemon) -> bool | None:
    """Return whether NSDB shows a learned route or a working session on a router port with one of the daemon's addresses.

    Finding neither is conclusive only if the port is known and a 5.x NSDB was read directly and in full. Otherwise the result is None.
    """
    ports = ports_of(fleet, host, daemon)
    has_routes = any(route.learned and route.port_id in ports for route in fleet.topology.routes.known)
    has_session = any(session.state in WORKING_STATES for port in ports.values() for session in port.bgp_sessions or ())
    # Only 5.x keeps the state of sessions with the port.
    has_v5_ports = bool(ports and nsdb_lists_as_numbers(fleet))
    is_complete = has_v5_ports and fleet.has_read_nsdb and fleet.is_complete()
    return certain(has_routes or has_session, is_complete)
