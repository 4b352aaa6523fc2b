# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""BGP on the gateways, and the virtual routers and ports behind it.

A MidoNet gateway runs each BGP daemon in its own namespace, and other daemons on the host are ignored. On a gateway without an agent,
the VRFs of its FRR or Quagga take the place of the namespaces.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from typing import Annotated, Any, Literal, TypedDict

from .....module_utils._host.facts.bgp import Configured, ConfiguredNeighbour, Peer, RouterLink, Routes, Session, SessionState
from .....module_utils._host.facts.bgp import Router as Daemon
from .....module_utils._host.facts.topology import Router
from .....module_utils._host.parsers._parsed import blank
from .....module_utils._host.parsers.rest_bgp import Peer as PeerInNsdb
from ...model import duration
from .. import ip
from ..entry import HostEntry, PairEntry
from ..hosts import TERMINAL_LINKS, TERMINALS, Entry, Fleet, Host, Lists, about, lower
from . import session_ends


class Gateway(HostEntry):
    bgp_uplinks: Annotated[int | None, "Ports of virtual routers with an AS number that are bound to this host."]
    namespaces: Annotated[int | None, "Namespaces for BGP."]
    established: Annotated[int | None, "Established sessions."]
    numbers_told: Annotated[bool | None, "Whether NSDB lists the AS numbers of routers (since 5.0)."]


class BgpSummary(TypedDict):
    gateways: Annotated[int, "Gateways."]
    working: Annotated[list[str] | None, "Gateways with an established session."]
    working_count: Annotated[int | None, "Their number; null when only silent gateways are left to have one."]
    without: Annotated[list[str] | None, "Gateways without an established session."]
    without_count: Annotated[int | None, "Their number; null when only silent gateways are left to lack one."]
    silent: Annotated[list[str] | None, "Gateways whose state is unknown."]
    silent_count: Annotated[int, "Their number."]
    uses_bgp: Annotated[bool | None, "Whether any gateway has a BGP namespace or uplink."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class VirtualRouter(TypedDict):
    key: Annotated[str | None, "Id of the router."]
    name: Annotated[str | None, "Name of the router."]
    admin_up: Annotated[bool | None, "Whether it is administratively up."]
    asn: Annotated[int | None, "AS number; null or 0 when it does not speak BGP."]
    hosts: Annotated[list[str] | None, "Hosts to which ports of it are bound."]
    is_edge: Annotated[bool, "Whether a port of it is bound to a host."]
    has_default: Annotated[bool | None, "It has a learned or static default route; null if not requested."]
    learnt_by: Annotated[list[str], "Gateways of its AS whose daemon has learned a default route by a session that has lasted."]
    routes_offered: Annotated[bool, "The API lists routes of routers, as far as is known."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class VirtualPort(TypedDict):
    host: Annotated[str | None, "Inventory name of the host the entry is about; empty when no inventory host is known for it."]
    key: Annotated[str | None, "Id of the port."]
    interface: Annotated[str | None, "Interface that it is bound to."]
    router: Annotated[str | None, "Name of its router."]
    address: Annotated[str | None, "Address of the port."]
    admin_up: Annotated[bool | None, "Whether it is administratively up."]
    plugged: Annotated[bool | None, "Whether something is plugged in."]
    bound: Annotated[bool, "Whether it is bound to an interface of a host of the inventory."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class BgpRouter(HostEntry):
    namespace: Annotated[str | None, 'Name of the namespace, or the VRF ("VRF red").']
    by_agent: Annotated[bool | None, "A MidoNet agent runs the daemon; else it is the host's own FRR or Quagga."]
    daemons: Annotated[int | None, "BGP daemons in it."]
    links: Annotated[int | None, "Interfaces that the agent made in it: one for the sessions, one for configuring the daemon."]
    links_down: Annotated[list[str] | None, "Those of them that are down."]
    cut_off: Annotated[bool | None, "The interface that carries its sessions is missing, down or without an address."]
    addresses: Annotated[list[str] | None, "Addresses in it."]
    router_id: Annotated[str | None, "Router id."]
    local_as: Annotated[int | None, "AS number that the daemon runs with."]
    configured_as: Annotated[int | None, "AS number in the daemon's configuration."]
    nsdb_as: Annotated[int | None, "AS number of the virtual router that has a port with one of the addresses; null when none has."]
    unknown_peers: Annotated[list[str] | None, "Configured neighbours without a session."]
    other_as_peers: Annotated[list[str] | None, "Neighbours whose AS number differs from the configuration."]
    listed_as_peers: Annotated[
        list[str] | None,
        "Neighbours whose AS number differs from NSDB; null if the API did not list BGP peers.",
    ]
    as_mismatches: Annotated[list[str] | None, "Both AS numbers for each of listed_as_peers, as a phrase."]
    refused_as_peers: Annotated[
        list[str] | None,
        "Neighbours with whom no session comes about because an AS number is not the expected one; null when sessions were not "
        "told in detail.",
    ]
    wanted_networks: Annotated[
        list[str] | None,
        "Networks to be announced: as NSDB says, else what all other daemons of the same AS announce; of the host's own daemon, "
        "as it is configured; null when neither is known.",
    ]
    wanted_from: Annotated[Literal["nsdb", "gateways", "configuration"] | None, "Who says so."]
    filters_all: Annotated[bool | None, "It has an outbound filter, and sends no prefix to any peer."]
    missing_networks: Annotated[list[str] | None, "Those of them that the daemon does not announce; null when that is not known."]
    numbers_told: Annotated[bool | None, "Whether NSDB lists the AS numbers of routers (since 5.0)."]
    listens: Annotated[bool | None, "Something listens on TCP port 179 in the namespace."]
    established: Annotated[int | None, "Its established sessions (count)."]
    has_default: Annotated[bool | None, "Its table has a default route that is in use."]
    has_router: Annotated[bool | None, "The daemon has a BGP router; without one it takes no session."]


class BgpPeer(PairEntry):
    key: Annotated[str, "Address of the peer."]
    namespace: Annotated[str | None, "Namespace or VRF of the session."]
    by_agent: Annotated[bool | None, "A MidoNet agent runs the daemon; else it is the host's own FRR or Quagga."]
    address: Annotated[str | None, "Address of the peer."]
    remote_as: Annotated[int | None, "AS number of the peer."]
    state: Annotated[SessionState | None, "State of the session."]
    policy_blocked: Annotated[bool | None, "Whether prefixes are refused for want of a policy."]
    prefixes_received: Annotated[int | None, "Prefixes received."]
    uptime_s: Annotated[float | None, "Seconds in this state."]
    neighbour_state: Annotated[str | None, "State of the peer in the neighbour table, in small letters."]
    shutdown_configured: Annotated[bool | None, "Whether the configuration shuts the session down."]
    agent_uptime_s: Annotated[float | None, "Seconds since the agent of this host started; without an agent, since its BGP daemon did."]
    drops: Annotated[int | None, "Sessions with the peer that were lost since the daemon started (count)."]
    last_reset_reason: Annotated[str | None, "Why the last one was lost, in the daemon's words."]
    down_for: Annotated[str | None, "How long there has been no session, in words; null when there is one, or never was."]
    down_reason: Annotated[str | None, "Why the session is down, according to the daemon or its log."]
    down_remedy: Annotated[str | None, "The remedy for that reason."]


class GatewayFacts(TypedDict):
    gateways: Annotated[list[Gateway], "Every gateway."]
    bgp: Annotated[BgpSummary | None, "BGP of all gateways; null when the inventory has none."]
    virtual_routers: Annotated[list[VirtualRouter] | None, "Virtual routers; null when the API returned nothing."]
    virtual_ports: Annotated[list[VirtualPort] | None, "Ports of virtual routers; null when the API returned nothing."]
    bgp_routers: Annotated[list[BgpRouter], "Every BGP router of the gateways: each in a namespace, or in a VRF of the host's own daemon."]
    bgp_peers: Annotated[list[BgpPeer], "Every BGP session."]


_LINKS = ("bgp.namespaces", "bgp.links", "bgp.addresses")
_SESSIONS = ("bgp.summary", "bgp.neighbours", "bgp.sessions", "bgp.log")
# While a peer restarts gracefully its routes stay in use.
_WORKING = ("established", "restarting")


def build(fleet: Fleet, bindings: list[Entry] | None) -> Lists:
    bound = {entry["key"]: entry for entry in bindings or ()}
    topology = fleet.shared("topology.routers")
    gateways, speakers, peers = _gateways(fleet, bound), _routers(fleet), _peers(fleet)
    summarised = gateways or [_gateway(fleet, host, 0) for host in _bgp_hosts(fleet)]
    summaries = [{"host": one["host"], "item": "bgp.summary"} for one in summarised]
    routes = [*topology, *fleet.shared("topology.rest")]
    state = "known" if fleet.topology["routers"] is not None else "unknown"
    return {
        "gateways": (gateways, about("known", "", ("bgp.namespaces", "bgp.summary"), topology)),
        "bgp": (_summary(summarised), about(*_about_bgp(summarised), (), summaries)),
        "bgp_routers": (speakers, about("known", "", (*_LINKS, "bgp.config", "bgp.routes", "underlay.sockets"), topology)),
        "bgp_peers": (peers, about("known", "", _SESSIONS)),
        "virtual_routers": (_virtual_routers(fleet, bound, speakers, peers), about(state, fleet.topology_reason, (), routes)),
        "virtual_ports": (_virtual_ports(fleet, bound), about(state, fleet.topology_reason, (), topology)),
        "port_chains": _port_chains(fleet),
    }


_VRF = "vrf:"


def _daemons(host: Host) -> list[Daemon] | None:
    """The BGP routers of one gateway; None when they are not known."""
    bgp = host.facts["bgp"]
    return bgp and [one for one in bgp["routers"] if _is_own(one) != host.is_in("gateway")]


def _is_own(daemon: Daemon) -> bool:
    """Whether a BGP router belongs to the host's own FRR or Quagga, and not to an agent."""
    return str(daemon["namespace"]).startswith(_VRF)


def _place(daemon: Daemon) -> str | None:
    """The namespace of a BGP router, or its VRF."""
    name = daemon["namespace"]
    return f"VRF {name[len(_VRF) :] or 'default'}" if name and _is_own(daemon) else name


def _bgp_hosts(fleet: Fleet) -> list[Host]:
    """All hosts in the gateway group, with or without an agent."""
    return [host for host in fleet.hosts if host.is_in("gateway") or host.is_plain_router]


def _asn(router: Router | None) -> int | None:
    """The AS number of a virtual router; none and 0 both mean that it does not speak BGP."""
    return (router and router["asn"]) or None


def _numbers_told(fleet: Fleet) -> bool | None:
    """Whether the router listing includes AS numbers, which it lacks up to 2015.06. None without a listing."""
    routers = fleet.topology["routers"]
    if routers is None:
        return None
    return any(_asn(router) for router in routers) or any(host.info["generation"] == "v5" for host in fleet.hosts)


def _gateways(fleet: Fleet, bound: dict[str, Entry]) -> list[Entry]:
    routers = {router["id"]: router for router in fleet.topology["routers"] or ()}
    uplinks: dict[str, int] = {}
    for port in fleet.topology["ports"] or ():
        entry = bound.get(port["id"])
        if entry and _asn(routers.get(port["device"] or "")):
            uplinks[entry["host"]] = uplinks.get(entry["host"], 0) + 1
    known = fleet.topology["ports"] is not None and fleet.topology["bindings"] is not None and _numbers_told(fleet)
    # Uplinks may have been cut off with their routers, ports or bindings.
    known = known and fleet.is_complete("topology.routers", "overlay.bindings", "topology.rest", "topology.rest_details")
    return [_gateway(fleet, host, uplinks.get(host.name, 0) if known else None) for host in fleet.hosts if host.is_in("gateway")]


def _gateway(fleet: Fleet, host: Host, uplinks: int | None) -> Entry:
    daemons = _daemons(host)
    peers = [peer for daemon in daemons or () for peer in _sessions(daemon) or ()]
    # A stopped daemon has no sessions, even though it could not be queried.
    silent = daemons is None or any(daemon["peers"] is None and daemon["daemon_pids"] != [] for daemon in daemons)
    silent = silent or not host.is_complete("bgp", "bgp.namespaces", "bgp.summary")
    established = sum(1 for peer in peers if peer["state"] in _WORKING)
    return {
        "host": host.name,
        "bgp_uplinks": uplinks,
        "numbers_told": _numbers_told(fleet),
        "namespaces": len(daemons) if daemons or (daemons == [] and host.is_complete("bgp", "bgp.namespaces")) else None,
        "established": None if silent and not established else established,
        "reason": host.why("bgp") if daemons is None else fleet.topology_reason if uplinks is None else None,
    }


def _about_bgp(gateways: list[Entry]) -> tuple[str, str]:
    return ("known", "") if gateways else ("not_applicable", "the fleet has no gateways")


def _summary(gateways: list[Entry]) -> Entry | None:
    if not gateways:
        return None
    working = [one["host"] for one in gateways if one["established"]]
    silent = [one["host"] for one in gateways if one["established"] is None]
    without = [one["host"] for one in gateways if one["established"] == 0]
    uses = any(one["namespaces"] or one["bgp_uplinks"] for one in gateways)
    return {
        "gateways": len(gateways),
        "working": working,
        # If a gateway did not answer, the result is unknown unless another one settles it.
        "working_count": None if silent and not working else len(working),
        "without": without,
        "without_count": None if silent and not without else len(without),
        "silent": silent,
        "silent_count": len(silent),
        "uses_bgp": True if uses else None if silent else False,
        "reason": _why_silent(gateways, silent),
    }


def _why_silent(gateways: list[Entry], silent: list[str]) -> str | None:
    reasons = [one["reason"] or "no session was found" for one in gateways if one["established"] is None]
    return f"{', '.join(silent)}: {reasons[0]}" if silent else None


def _routers(fleet: Fleet) -> list[Entry]:
    numbers = _numbers_by_address(fleet)
    listed = _by_address(fleet.topology["bgp_peers"])
    entries: list[Entry] = []
    for host in _bgp_hosts(fleet):
        daemons = _daemons(host)
        if daemons is None:
            entries.append({**_EMPTY_ROUTER, "host": host.name, "by_agent": host.is_in("gateway"), "reason": host.why("bgp")})
        entries += [_router(fleet, host, daemon, numbers, listed) for daemon in daemons or ()]
    _compare_announced(entries)
    return entries


_EMPTY_ROUTER: Entry = dict.fromkeys(
    ("namespace", "by_agent", "has_router", "daemons", "links", "links_down", "addresses", "router_id", "local_as", "configured_as",
     "numbers_told", "nsdb_as", "unknown_peers", "other_as_peers", "listed_as_peers", "refused_as_peers", "wanted_networks", "wanted_from",
     "as_mismatches", "filters_all", "missing_networks", "listens", "established", "has_default", "cut_off", "reason")
)  # fmt: skip


_PARTLY_TOLD = "the daemon's answer was incomplete, or it has too many routes to list"


def _router(fleet: Fleet, host: Host, daemon: Daemon, numbers: dict[str, int] | None, listed: dict[str, Any] | None) -> Entry:
    """numbers: of routers by the addresses of their ports; listed: of peers by their addresses, as NSDB has them."""
    links = None if daemon["links"] is None else [link for link in daemon["links"] if _is_in_use(link)]
    addresses = [_plain(address) for address in daemon["addresses"] or ()] if daemon["addresses"] is not None else None
    pids = daemon["daemon_pids"]
    sent = {one["prefixes_sent"] for one in daemon["peers"] or () if one["state"] == "established"}
    # With nothing to announce, the filter is not to blame.
    filters_all = daemon["filters_out"] and sent == {0} and bool(_announced(daemon["routes"]))
    configured = daemon["configured"]
    running, written = _by_address(daemon["peers"]), _by_address(configured and configured["neighbours"])
    both = running is not None and written is not None and host.is_complete("bgp", "bgp.summary")
    own = not host.is_in("gateway")
    listed = _numbers_of_peers(fleet, host, daemon) if own else listed
    wanted = _configured_networks(configured) if own else None if addresses is None else _wanted(fleet, addresses)
    return {
        "host": host.name,
        "namespace": _place(daemon),
        "by_agent": not own,
        "has_router": daemon["has_router"],
        "daemons": None if pids is None or not (pids or host.is_complete("bgp", "bgp.namespaces")) else len(pids),
        "links": None if links is None or not (links or host.is_complete("bgp", "bgp.links")) else len(links),
        "links_down": None if links is None else sorted(link["name"] for link in links if _is_down(link)),
        "cut_off": _is_cut_off(links) if host.is_complete("bgp", "bgp.links", "bgp.addresses") else None,
        "addresses": addresses if addresses or host.is_complete("bgp", "bgp.addresses") else None,
        "router_id": daemon["router_id"],
        "local_as": daemon["local_as"],
        "configured_as": configured and configured["local_as"],
        "numbers_told": not own and _numbers_told(fleet),
        "nsdb_as": next((numbers[one] for one in addresses or () if one in numbers), None) if numbers is not None else None,
        "unknown_peers": sorted(set(written or ()) - set(running or ())) if both else None,
        "other_as_peers": _differing(running, written) if both else None,
        "listed_as_peers": _differing(running, listed) if running is not None and listed is not None else None,
        "as_mismatches": [f"AS {running[one]} from BGP peer {one}, but NSDB has AS {listed[one]}" for one in _differing(running, listed)]
        if running and listed
        else None,
        "refused_as_peers": _refused(host, daemon),
        "wanted_networks": wanted,
        "wanted_from": None if wanted is None else "configuration" if own else "nsdb",
        "missing_networks": None,
        "listens": _listens(host, "" if own else str(daemon["namespace"])),
        "established": _established(host, daemon),
        "has_default": _in_table(host, daemon["routes"]),
        "filters_all": filters_all,
        "announced": set() if filters_all else _announced(daemon["routes"]),
        "all_seen": (daemon["routes"] and daemon["routes"]["complete"]) and host.is_complete("bgp", "bgp.routes"),
        "reason": _PARTLY_TOLD if own else None if numbers is not None else fleet.topology_reason,
    }


_BGP_PORT = 179


def _listens(host: Host, namespace: str) -> bool | None:
    """Whether the BGP port is open in a namespace; None if its ports are unknown, for example without root."""
    ports = host.facts["namespace_ports"].get(namespace)
    if not ports:
        return None
    return _BGP_PORT in ports or (False if host.is_complete("sockets") else None)


def _established(host: Host, daemon: Daemon) -> int | None:
    rows = _sessions(daemon)
    if rows is None:
        return None
    number = sum(1 for row in rows if row["state"] in _WORKING)
    return number if number or host.is_complete("bgp", "bgp.summary") else None


def _in_table(host: Host, routes: Routes | None) -> bool | None:
    """Whether a default route is in use. It comes first in the table, so truncation cannot hide it."""
    if routes is None:
        return None
    if any(path["best"] for path in routes["default"]):
        return True
    seen = routes["networks"] is not None and host.is_complete("bgp", "bgp.routes")
    return False if seen else None


def _wanted(fleet: Fleet, addresses: list[str]) -> list[str] | None:
    """The networks that NSDB configures for the daemon with these addresses; None if there are none or they are unknown.

    In 5.x they belong to the virtual router that has a port with the address, up to 2015.06 to a BGP peer of that port.
    """
    rows, ports = fleet.topology["bgp_networks"], fleet.topology["ports"]
    if rows is None or ports is None:
        return None
    own = [port for port in ports if port["address"] and _plain(port["address"]) in addresses]
    owners = {port["device"] for port in own}
    owners |= {peer["id"] for peer in fleet.topology["bgp_peers"] or () if peer["port"] in {port["id"] for port in own}}
    # None at all: perhaps the API was not asked about this router.
    return sorted({_network(row["network"]) for row in rows if row["network"] and (row["router"] or row["peer"]) in owners}) or None


def _configured_networks(configured: Configured | None) -> list[str]:
    """The IPv4 networks that a daemon is configured to advertise."""
    return sorted({_network(one) for one in (configured["networks"] if configured else ()) if ":" not in one})


def _announced(routes: Routes | None) -> set[str] | None:
    return None if routes is None else {_network(one["network"]) for one in routes["own"] if one["best"]}


def _network(text: Any) -> str:
    """Normalise a network. Invalid text is returned unchanged."""
    try:
        return str(ipaddress.ip_network(str(text), strict=False))
    except ValueError:
        return str(text)


def _compare_announced(entries: list[Entry]) -> None:
    """The networks that a daemon should advertise but does not. Without NSDB, compares it with the other daemons in its AS."""
    told = [(entry, entry.pop("announced", None), entry.pop("all_seen", None)) for entry in entries]
    for entry, announced, all_seen in told:
        if entry["by_agent"] and entry["wanted_networks"] is None and entry["local_as"] is not None:
            others = [
                one
                for other, one, _seen in told
                if other["by_agent"] and other["local_as"] == entry["local_as"] and other is not entry and one is not None
            ]
            if others:
                entry.update(wanted_networks=sorted(set.intersection(*others)), wanted_from="gateways")
        if announced is not None and entry["wanted_networks"] is not None:
            missing = sorted(set(entry["wanted_networks"]) - announced)
            # They may be in the truncated part of the table.
            entry["missing_networks"] = None if missing and not all_seen else missing


def _is_in_use(link: RouterLink) -> bool:
    """Whether the agent made this interface, or somebody gave it an address. Those that the kernel adds by itself have none."""
    return link["name"].startswith(TERMINAL_LINKS) or (link["name"] != "lo" and bool(link["addresses"]))


def _is_cut_off(links: list[RouterLink] | None) -> bool | None:
    """Whether no working interface can carry a session. The vty link only lets the agent configure the daemon."""
    if links is None:
        return None
    working = [link for link in links if not _is_down(link)]
    if any(link["addresses"] is None for link in working):
        return None
    addresses = [ip.address(_plain(address)) for link in working for address in link["addresses"] or ()]
    return not any(address and not address.is_link_local and address not in TERMINALS for address in addresses)


def _is_down(link: RouterLink) -> bool:
    return link["admin_up"] is False or link["carrier"] is False


def _plain(address: Any) -> str:
    value = address["address"] if isinstance(address, dict) else address
    return str(value or "").split("/", 1)[0]


def _by_address(rows: Iterable[Peer | ConfiguredNeighbour | PeerInNsdb] | None) -> dict[str, Any] | None:
    return None if rows is None else {row["address"] or "": row["remote_as"] for row in rows}


def _differing(running: dict[str, Any] | None, written: dict[str, Any] | None) -> list[str]:
    both = (running or {}).items()
    return sorted(address for address, number in both if number is not None and (written or {}).get(address) not in (None, number))


def _numbers_of_peers(fleet: Fleet, host: Host, daemon: Daemon) -> dict[str, Any]:
    """By address, the AS numbers that peers in the inventory use towards a host with which they have no session yet."""
    numbers = {}
    for row in daemon["peers"] or ():
        peer = fleet.by_name.get(fleet.named(row["address"]))
        if peer is not None and row["state"] not in _WORKING:
            sessions = [one for other in _daemons(peer) or () for one in other["sessions"] or ()]
            used = {one["local_as"] for one in sessions if fleet.named(one["address"]) == host.name}
            # Two VRFs may use two.
            if len(used) == 1:
                numbers[row["address"]] = used.pop()
    return numbers


def _refused(host: Host, daemon: Daemon) -> list[str] | None:
    """Peers whose session is refused because of an AS number mismatch."""
    if daemon["sessions"] is None:
        return None
    ends = {row["address"]: _why_down(host, daemon, row) for row in _sessions(daemon) or ()}
    return sorted(address for address, end in ends.items() if end and end.words == session_ends.BAD_AS)


def _why_down(host: Host, daemon: Daemon, row: Peer) -> session_ends.End | None:
    if row["state"] in (None, *_WORKING):
        return None
    shown = session_ends.TOO_MANY if row["state"] == "idle_max_prefixes" else _detail(daemon, row)["last_reset_reason"]
    bgp = host.facts["bgp"]
    return session_ends.why_down(row["address"], row["uptime_s"], shown, bgp and bgp["log"], host.facts["kernel_log"])


def _detail(daemon: Daemon, row: Peer) -> Session:
    """The daemon's details for one session."""
    return next((one for one in daemon["sessions"] or () if one["address"] == row["address"]), _NO_SESSION)


def _numbers_by_address(fleet: Fleet) -> dict[str, int] | None:
    """By port address, the AS number of its virtual router in NSDB."""
    routers, ports = fleet.topology["routers"], fleet.topology["ports"]
    if routers is None or ports is None:
        return None
    numbers = {router["id"]: number for router in routers if (number := _asn(router))}
    return {_plain(port["address"]): numbers[port["device"]] for port in ports if port["device"] in numbers and port["address"]}


_NO_DAEMON, _NO_PEER, _NO_SESSION = blank(Daemon), blank(Peer), blank(Session)


def _peers(fleet: Fleet) -> list[Entry]:
    entries: list[Entry] = []
    for host in _bgp_hosts(fleet):
        daemons = _daemons(host)
        if daemons is None:
            entries.append(_peer(fleet, host, _NO_DAEMON, _NO_PEER, host.why("bgp")))
        for daemon in daemons or ():
            rows = _sessions(daemon)
            if rows is None:
                reason = host.why("bgp") if _is_partial(host) else "its daemon did not report its sessions"
                entries.append(_peer(fleet, host, daemon, _NO_PEER, reason))
            entries += [_peer(fleet, host, daemon, row, None) for row in rows or ()]
    return entries


def _sessions(daemon: Daemon) -> list[Peer] | None:
    """The peers in a daemon's summary; None if there is no summary.

    The summary and the details are collected in sequence. A session counts as down if either shows it as down.
    """
    up = (None, "established")
    rows = daemon["peers"]
    details = {one["address"]: one["state"] for one in daemon["sessions"] or ()}
    if rows is None:
        return None
    return [
        {**row, "state": state}
        if (state := details.get(row["address"])) == "restarting" or (row["state"] == "established" and state not in up)
        else row
        for row in (_one_per_session(rows) if _is_own(daemon) else rows)
    ]


def _one_per_session(rows: list[Peer]) -> list[Peer]:
    """One row for each session, which FRR lists once for each address family."""
    sessions: dict[str, list[Peer]] = {}
    for row in rows:
        sessions.setdefault(row["address"], []).append(row)
    return [_merged(same) for same in sessions.values()]


def _merged(families: list[Peer]) -> Peer:
    """A session's received prefixes across all address families."""
    known = [_received(one) or 0 for one in families if one["state"] == "established"]
    blocked = all(one["policy_blocked"] for one in families)
    return {**families[0], "prefixes_received": sum(known) if known else None, "policy_blocked": blocked}


def _received(row: Peer) -> int | None:
    """Without a policy, no prefixes are accepted and the summary shows no count."""
    return 0 if row["policy_blocked"] else row["prefixes_received"]


def _is_partial(host: Host) -> bool:
    return host.state("bgp") != "known" and bool(host.reason("bgp"))


def _peer(fleet: Fleet, host: Host, daemon: Daemon, row: Peer, reason: str | None) -> Entry:
    written = daemon["configured"]["neighbours"] if daemon["configured"] else ()
    configured = next((one for one in written if one["address"] == row["address"]), None)
    own = not host.is_in("gateway")
    detail, end = _detail(daemon, row), _why_down(host, daemon, row)
    peer = fleet.named(row["address"] or "") if own else ""
    return {
        "host": host.name,
        "key": _session_key(host, daemon, row, peer) if own and row["address"] else row["address"] or "",
        "peer": peer,
        "namespace": _place(daemon),
        "by_agent": not own,
        "address": row["address"],
        "remote_as": row["remote_as"],
        "state": row["state"],
        "policy_blocked": row["policy_blocked"],
        "prefixes_received": _received(row),
        "uptime_s": row["uptime_s"],
        "neighbour_state": lower(_neighbour_state(host, row) if own else row["neighbour_state"]),
        "shutdown_configured": configured["shutdown"] if configured else None,
        "agent_uptime_s": host.bgpd_age_s if own else host.agent["uptime_s"],
        "drops": detail["connections_dropped"],
        "last_reset_reason": detail["last_reset_reason"],
        "down_for": None if row["state"] == "established" or row["uptime_s"] is None else duration(row["uptime_s"]),
        "down_reason": end and end.reason,
        "down_remedy": end and end.remedy,
        "reason": reason,
    }


def _session_key(host: Host, daemon: Daemon, row: Peer, peer: str) -> str:
    """The same at both ends of a session, where both are in the inventory."""
    return " and ".join(sorted((host.name, peer))) if peer else f"{row['address']} in {_place(daemon)}"


def _neighbour_state(host: Host, row: Peer) -> str | None:
    """A peer's state in the host's neighbour table; None if it has no entry, as with multihop peers."""
    return next((one["state"] for one in host.facts["neighbours"] or () if one["address"] == row["address"]), None)


# --- the virtual topology as far as gateways need it


_LASTING_S = 60  # by then, routes of a session are in NSDB


def _has_default(fleet: Fleet, router: Any) -> bool | None:
    """Whether NSDB has a default route for a router. Each router has routes to its own ports: without any, they were not asked for."""
    own = [route for route in fleet.topology["routes"] or () if route["router"] == router]
    if any(route["destination"] == "0.0.0.0/0" and route["type"] == "normal" for route in own):
        return True
    return False if own and fleet.is_complete("topology.rest", "topology.rest_details") else None


def _learnt_by(asn: int | None, speakers: list[Entry], peers: list[Entry]) -> list[str]:
    lasting = {
        (peer["host"], peer["namespace"]) for peer in peers if peer["state"] == "established" and (peer["uptime_s"] or 0) >= _LASTING_S
    }
    return sorted(
        {
            one["host"]
            for one in speakers
            if asn and one["local_as"] == asn and one["has_default"] and (one["host"], one["namespace"]) in lasting
        }
    )


def _virtual_routers(fleet: Fleet, bound: dict[str, Entry], speakers: list[Entry], peers: list[Entry]) -> list[Entry] | None:
    routers = fleet.topology["routers"]
    if routers is None:
        return None
    api = fleet.by_name.get(fleet.topology_host)
    # A list that the API does not support is not a gap.
    offered = fleet.topology["routes"] is not None or api is None or api.state("topology") != "known"
    hosts: dict[Any, set[str]] = {}
    for port in fleet.topology["ports"] or ():
        entry = bound.get(port["id"])
        if entry:
            hosts.setdefault(port["device"], set()).add(entry["host"])
    return [
        {
            "key": router["id"],
            "name": router["name"],
            "admin_up": router["admin_up"],
            "asn": router["asn"],
            "hosts": sorted(hosts.get(router["id"], ())),
            "is_edge": bool(hosts.get(router["id"])),
            "routes_offered": offered,
            "has_default": (default := _has_default(fleet, router["id"])),
            "learnt_by": _learnt_by(router["asn"], speakers, peers),
            "reason": None if default is not None else fleet.topology_reason or "its routes were not listed",
        }
        for router in routers
    ]


def _virtual_ports(fleet: Fleet, bound: dict[str, Entry]) -> list[Entry] | None:
    ports = fleet.topology["ports"]
    if ports is None:
        return None
    names = {router["id"]: router["name"] for router in fleet.topology["routers"] or ()}
    entries = []
    for port in ports:
        binding = bound.get(port["id"])
        entries.append(
            {
                "host": binding["host"] if binding else "",
                "key": port["id"],
                "interface": binding["interface"] if binding else None,
                "router": names.get(port["device"] or ""),
                "address": port["address"],
                "admin_up": port["admin_up"],
                "plugged": port["plugged"],
                "bound": bool(binding),
                "reason": None,
            }
        )
    return entries


_SHOWN = 3


def _port_chains(fleet: Fleet) -> tuple[Entry | None, Entry]:
    """Ports in use that refer to missing rule chains, which agents cannot evaluate."""
    ports, chains = fleet.topology["all_ports"], fleet.topology["chains"]
    shared = fleet.shared("topology.rest")
    if ports is None:
        return None, about("unknown", fleet.topology_reason or "the REST API did not list ports", (), shared)
    known = {chain["id"] for chain in chains or ()}
    # A VM that is being deleted loses its binding first.
    used = (port for port in ports if port["host_id"] and port["active"] is not False and (port["in_filter"] or port["out_filter"]))
    count, dangling = 0, list[str]()
    for port in used:
        count += 1
        dangling += [f"{chain} of port {port['id']}" for chain in (port["in_filter"], port["out_filter"]) if chain and chain not in known]
    sure = fleet.is_complete("topology.rest", "topology.rest_details") and (chains is not None or not count)
    return {
        "ports": count,
        "dangling": dangling[:_SHOWN] if sure else None,
        "dangling_count": len(dangling) if sure else None,
        "reason": None if sure else fleet.topology_reason or "the list of chains is missing or incomplete",
    }, about("known", "", (), shared)
