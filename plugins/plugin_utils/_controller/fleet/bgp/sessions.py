# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each BGP session of the gateways: its state, and why it is down."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from msgspec.structs import replace

from .....module_utils._host.bgp.model import Peer
from .....module_utils._host.bgp.model import Router as Daemon
from ...model import duration
from ...network import ip
from ..builders import fleet_fact
from ..entry import Built, PairEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import lower
from . import down_reasons
from .daemons import bgp_hosts, namespace_label, peers_of, received_prefixes, session_details, why_daemons_are_unknown
from .route_stages import find_denying_filter
from .speakers import daemons_in_use, held_by_other_daemon


class BgpPeer(PairEntry, kw_only=True):
    """A gateway's session with one BGP peer."""

    key: Annotated[str, "Address of the peer."]
    namespace: Annotated[str | None, "Namespace or VRF of the session."] = None
    by_agent: Annotated[bool | None, "A MidoNet agent runs the daemon; else it is the host's own FRR or Quagga."] = None
    address: Annotated[str | None, "Address of the peer."] = None
    router_ids: Annotated[list[str] | None, "UUIDs of the virtual routers that have a BGP peer with this address."] = None
    session: Annotated[Peer | None, "The session in the daemon's summary, with its address families merged."] = None
    inbound_filter: Annotated[str | None, "The filter that denies a default route from the peer; null if none is known to."] = None
    own_networks: Annotated[list[str] | None, "The addresses of the daemon's namespace, with their prefix lengths."] = None
    is_on_link: Annotated[bool | None, "The peer's address lies in one of these networks."] = None
    may_be_outage: Annotated[bool | None, "The session is neither established nor shut down on purpose."] = None
    agent_uptime_s: Annotated[float | None, "Seconds since the host's agent started, or without one, its BGP daemon."] = None
    drops: Annotated[int | None, "Sessions with the peer that were lost since the daemon started (count)."] = None
    last_reset_reason: Annotated[str | None, "Why the last one was lost, in the daemon's words."] = None
    down_for: Annotated[str | None, "How long there has been no session, in words; null when there is one, or never was."] = None
    down_reason: Annotated[str | None, "Why the session is down, according to the daemon or its log."] = None
    down_remedy: Annotated[str | None, "The remedy for that reason."] = None


_EVIDENCE = ("bgp.summary", "bgp.neighbours", "bgp.sessions", "bgp.log")


@fleet_fact("bgp_peers")
def build_bgp_peers(fleet: Fleet) -> Built[list[BgpPeer]]:
    """List every BGP session."""
    return [entry for host in bgp_hosts(fleet) for entry in _session_entries(fleet, host)], about(evidence=_EVIDENCE)


def _session_entries(fleet: Fleet, host: Host) -> Iterator[BgpPeer]:
    """Yield an entry for each BGP session of a host, and a placeholder with a reason wherever the sessions are unknown."""
    placeholder = BgpPeer(host=host.name, key="", peer="", by_agent=host.is_agent, agent_uptime_s=_service_uptime_s(host))
    daemons = daemons_in_use(fleet, host)
    if daemons is None:
        yield replace(placeholder, reason=why_daemons_are_unknown(host))
        return
    for daemon in daemons:
        if daemon["peers"] is None:
            yield replace(placeholder, namespace=namespace_label(daemon), reason=_why_no_summary(host))
        held_elsewhere = held_by_other_daemon(fleet, host, daemon)
        for peer in peers_of(daemon):
            if peer["state"] == "established" or peer["address"] not in held_elsewhere:
                yield _session_entry(fleet, host, daemon, peer)


def _why_no_summary(host: Host) -> str:
    """Return why a daemon's BGP summary is missing: the host's collection error if it has one, or else a generic text."""
    if host.collection_state("bgp") != "known" and host.collection_error("bgp"):
        return host.collection_error("bgp")
    return "its daemon did not report its sessions"


def _session_entry(fleet: Fleet, host: Host, daemon: Daemon, peer: Peer) -> BgpPeer:
    """Build the entry for one BGP session, with the reason and the remedy if it is down.

    On a gateway without an agent, the peer may be an inventory host too. Both ends then get the same key.
    """
    details = session_details(daemon, peer)
    uplink_networks = _uplink_networks(daemon)
    entry = BgpPeer(
        host=host.name,
        key=peer["address"],
        peer="",
        namespace=namespace_label(daemon),
        by_agent=host.is_agent,
        address=peer["address"],
        router_ids=[known.router_id for known in fleet.topology.bgp_peers.known if known.router_id and known.address == peer["address"]],
        session={**peer, "prefixes_received": received_prefixes(peer), "neighbour_state": lower(_neighbour_state(host, peer))},
        inbound_filter=find_denying_filter(daemon, peer, "in"),
        own_networks=uplink_networks,
        is_on_link=any(ip.is_in_range(peer["address"], network) for network in uplink_networks) if uplink_networks else None,
        may_be_outage=peer["state"] not in ("established", "idle_admin") if peer["state"] else None,
        agent_uptime_s=_service_uptime_s(host),
        drops=details["connections_dropped"] if details else None,
        last_reset_reason=details["last_reset_reason"] if details else None,
        down_for=_downtime(peer),
    )
    if not host.is_agent and peer["address"]:
        entry.peer = fleet.name_by_address(peer["address"])
        entry.key = _plain_router_key(entry)
    down_reason = down_reasons.find_down_reason(host, daemon, peer)
    if down_reason:
        entry.down_reason = down_reason.reason
        entry.down_remedy = down_reason.remedy
    return entry


def _uplink_networks(daemon: Daemon) -> list[str] | None:
    """Return the daemon's non-loopback IPv4 addresses with their prefix lengths, or None if they are unknown."""
    if daemon["addresses"] is None:
        return None
    return [address for address in daemon["addresses"] if ":" not in address and not address.startswith("127.")]


def _plain_router_key(entry: BgpPeer) -> str:
    """Return the key that identifies a session on a gateway without an agent.

    If the peer is in the inventory, the key is the same at both ends: "gw1 and gw2". Otherwise it is like "192.0.2.1 in VRF red".
    """
    if entry.peer:
        return " and ".join(sorted((entry.host, entry.peer)))
    return f"{entry.address} in {entry.namespace}"


def _service_uptime_s(host: Host) -> int | None:
    """Return the uptime in seconds of the host's agent, or of bgpd on a gateway without an agent; None if unknown."""
    return host.agent["uptime_s"] if host.is_agent else host.process_age_s("bgpd")


def _downtime(peer: Peer) -> str | None:
    """Format how long the session has been down; None if it is established or has no time.

    While a session is down, the summary's uptime is its downtime.
    """
    if peer["state"] == "established" or peer["uptime_s"] is None:
        return None
    return duration(peer["uptime_s"])


def _neighbour_state(host: Host, peer: Peer) -> str | None:
    """Return a peer's state in the neighbour (ARP) table that its daemon uses; None if it has no entry, as with multihop peers.

    An agent's daemon uses the table of its namespace, which the peer's row already includes. Any other uses the host's table.
    """
    if host.is_agent:
        return peer["neighbour_state"]
    for neighbour in host.facts["neighbours"] or ():
        if neighbour["address"] == peer["address"]:
            return neighbour["state"]
    return None
