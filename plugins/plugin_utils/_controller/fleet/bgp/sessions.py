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
from .daemons import bgp_hosts, daemons_of, namespace_label, peers_of, received_prefixes, session_details, why_daemons_are_unknown
from .route_stages import find_denying_filter


class BgpPeer(PairEntry, kw_only=True):
    key: Annotated[str, "Address of the peer."]
    namespace: Annotated[str | None, "Namespace or VRF of the session."] = None
    by_agent: Annotated[bool | None, "A MidoNet agent runs the daemon; else it is the host's own FRR or Quagga."] = None
    address: Annotated[str | None, "Address of the peer."] = None
    session: Annotated[Peer | None, "The session in the daemon's summary, with its address families merged."] = None
    inbound_filter: Annotated[str | None, "The filter that denies a default route from the peer; null if none is known to."] = None
    own_networks: Annotated[list[str] | None, "The addresses of the daemon's namespace, with their prefix lengths."] = None
    is_on_link: Annotated[bool | None, "The peer's address lies in one of these networks."] = None
    agent_uptime_s: Annotated[float | None, "Seconds since the host's agent started, or without one, its BGP daemon."] = None
    drops: Annotated[int | None, "Sessions with the peer that were lost since the daemon started (count)."] = None
    last_reset_reason: Annotated[str | None, "Why the last one was lost, in the daemon's words."] = None
    down_for: Annotated[str | None, "How long there has been no session, in words; null when there is one, or never was."] = None
    down_reason: Annotated[str | None, "Why the session is down, according to the daemon or its log."] = None
    down_remedy: Annotated[str | None, "The remedy for that reason."] = None


_EVIDENCE = ("bgp.summary", "bgp.neighbours", "bgp.sessions", "bgp.log")


@fleet_fact("bgp_peers")
def build_bgp_peers(fleet: Fleet) -> Built[list[BgpPeer]]:
    """Every BGP session."""
    return [entry for host in bgp_hosts(fleet) for entry in _sessions(fleet, host)], about(evidence=_EVIDENCE)


def _sessions(fleet: Fleet, host: Host) -> Iterator[BgpPeer]:
    """One entry for each session of a host, and one without data wherever its sessions are unknown."""
    unknown = BgpPeer(host=host.name, key="", peer="", by_agent=host.is_in("gateway"), agent_uptime_s=_service_uptime_s(host))
    daemons = daemons_of(host)
    if daemons is None:
        yield replace(unknown, reason=why_daemons_are_unknown(host))
        return
    for daemon in daemons:
        if daemon["peers"] is None:
            yield replace(unknown, namespace=namespace_label(daemon), reason=_why_no_summary(host))
        for peer in peers_of(daemon):
            yield _session(fleet, host, daemon, peer)


def _why_no_summary(host: Host) -> str:
    if host.state("bgp") != "known" and host.reason("bgp"):
        return host.reason("bgp")
    return "its daemon did not report its sessions"


def _session(fleet: Fleet, host: Host, daemon: Daemon, peer: Peer) -> BgpPeer:
    details = session_details(daemon, peer)
    own_networks = _uplink_networks(daemon)
    entry = BgpPeer(
        host=host.name,
        key=peer["address"],
        peer="",
        namespace=namespace_label(daemon),
        by_agent=host.is_in("gateway"),
        address=peer["address"],
        session={**peer, "prefixes_received": received_prefixes(peer), "neighbour_state": lower(_neighbour_state(host, peer))},
        inbound_filter=find_denying_filter(daemon, peer, "in"),
        own_networks=own_networks,
        is_on_link=any(ip.is_in_range(peer["address"], network) for network in own_networks) if own_networks else None,
        agent_uptime_s=_service_uptime_s(host),
        drops=details["connections_dropped"] if details else None,
        last_reset_reason=details["last_reset_reason"] if details else None,
        down_for=_downtime(peer),
    )
    if not host.is_in("gateway") and peer["address"]:
        entry.peer = fleet.named(peer["address"])
        entry.key = _plain_router_key(entry)
    end = down_reasons.of_session(host, daemon, peer)
    if end:
        entry.down_reason = end.reason
        entry.down_remedy = end.remedy
    return entry


def _uplink_networks(daemon: Daemon) -> list[str] | None:
    """The daemon's IPv4 addresses, without loopback."""
    if daemon["addresses"] is None:
        return None
    return [address for address in daemon["addresses"] if ":" not in address and not address.startswith("127.")]


def _plain_router_key(entry: BgpPeer) -> str:
    """The key of a session on a gateway without an agent. It is the same at both ends if both are in the inventory."""
    if entry.peer:
        return " and ".join(sorted((entry.host, entry.peer)))
    return f"{entry.address} in {entry.namespace}"


def _service_uptime_s(host: Host) -> int | None:
    """The uptime of the agent, or without one, of the BGP daemon."""
    return host.agent["uptime_s"] if host.is_in("gateway") else host.process_age_s("bgpd")


def _downtime(peer: Peer) -> str | None:
    if peer["state"] == "established" or peer["uptime_s"] is None:
        return None
    return duration(peer["uptime_s"])


def _neighbour_state(host: Host, peer: Peer) -> str | None:
    """A peer's state in the neighbour table that its daemon uses; None if it has no entry, as with multihop peers."""
    if host.is_in("gateway"):
        return peer["neighbour_state"]
    for neighbour in host.facts["neighbours"] or ():
        if neighbour["address"] == peer["address"]:
            return neighbour["state"]
    return None
