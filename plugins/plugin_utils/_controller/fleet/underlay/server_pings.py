# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan and evaluate pings from hosts to the servers they depend on."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Annotated

from msgspec.structs import replace

from .....module_utils._host.underlay.probes import PING_HEADERS, ServerPing
from ...network import ip
from ..builders import fleet_fact
from ..connectivity.paths import ProbedPath
from ..entry import NO_SECOND_ROUND, UNMEASURED, Built, PairEntry, RoundTwo, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.pings import TunnelPair
from .fabric.ping_verdicts import PingVerdicts
from .firewall.stopped_pings import Stopped, stopped_pings
from .observed_traffic import Traffic
from .routing import egress


class ServerPath(PairEntry, kw_only=True):
    """The result of pinging a ZooKeeper, Cassandra or API server from one of its clients."""

    address: Annotated[str, "Address of the server."]
    ping: ServerPing | None = None
    lost: Annotated[int | None, "Packets without a reply (count)."] = None
    loss_ratio: Annotated[float | None, "Their share, 0 to 1."] = None
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."] = None
    is_overruled: Annotated[bool, "Between the same racks, the path probes get through where pings are lost."] = False
    may_have_bad_path: Annotated[bool, "Between the same racks, tunnel packets get through where most pings are lost."] = False
    filtered: Annotated[Stopped, "Which pings the server's packet filter drops, where any were lost."] = "none"


CLIENTS_PER_SERVER = 8
_SERVERS_PER_CLIENT = 12
_MIN_MTU = 576
_USUAL_MTU = 1500
_COMMAND_ID = "underlay.ping_servers"


# --- planning the pings


def plan(fleet: Fleet, round_two: Mapping[str, RoundTwo], api_addresses: Sequence[str]) -> dict[str, RoundTwo]:
    """Choose which hosts ping which servers in the second collection round.

    Each server is pinged by a few hosts, spread evenly over its clients.

    Args:
        round_two: Each host's other parameters for that round, which name the servers that it uses.
        api_addresses: The addresses of the API servers, which agent hosts also ping.

    Returns:
        The parameters `server_addresses` and `server_payload` (in bytes) for each chosen host, by name.
    """
    clients_by_server: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in _used_servers(fleet, host, round_two.get(host.name, {}), api_addresses):
            clients_by_server.setdefault(address, []).append(host.name)
    servers_by_client: dict[str, list[str]] = {}
    # Start with a different client for each server, to spread the load.
    for offset, address in enumerate(sorted(clients_by_server)):
        for client in _sample_clients(clients_by_server[address], offset):
            addresses = servers_by_client.setdefault(client, [])
            if len(addresses) < _SERVERS_PER_CLIENT:
                addresses.append(address)
    return {
        client: RoundTwo(server_addresses=addresses, server_payload=str(_payload_bytes(fleet, client, addresses)))
        for client, addresses in servers_by_client.items()
    }


def _sample_clients(clients: list[str], offset: int) -> list[str]:
    """Pick up to CLIENTS_PER_SERVER evenly spaced clients from a non-empty list, starting at `offset` and wrapping around."""
    count = min(CLIENTS_PER_SERVER, len(clients))
    step = len(clients) // count
    return [clients[(offset + number * step) % len(clients)] for number in range(count)]


def _used_servers(fleet: Fleet, host: Host, parameters: RoundTwo, api_addresses: Sequence[str]) -> list[str]:
    """Return the distinct addresses of the ZooKeeper, Cassandra and API servers that a host uses, other than itself.

    `parameters` are the host's parameters for the second collection round, which list its configured servers.
    """
    configured = [
        *parameters.get("zookeeper_servers", ()),
        *parameters.get("cassandra_servers", ()),
        *parameters.get("zookeeper_peers", ()),
    ]
    if host.is_in("cassandra"):
        configured += host.cassandra_config["seeds"] or ()
    if host.is_agent:
        configured += api_addresses
    addresses = dict.fromkeys(map(ip.host_of, configured))
    return [address for address in addresses if fleet.name_by_address(address) != host.name and not ip.is_loopback(address)]


def _payload_bytes(fleet: Fleet, client: str, addresses: list[str]) -> int:
    """Return the ping payload size that fills the smallest MTU of the client and the servers at these addresses.

    The MTU is clamped to between 576 and 1500 bytes.
    """
    mtus = [_USUAL_MTU]
    for name in (client, *map(fleet.name_by_address, addresses)):
        if name in fleet.by_name:
            mtus += _mtus(fleet.by_name[name])
    return max(_MIN_MTU, min(mtus)) - PING_HEADERS


def _mtus(host: Host) -> Iterator[int]:
    """Yield the MTUs of the host's interfaces that have an IPv4 address, except lo."""
    for assigned in host.addresses:
        if assigned["family"] != "inet" or assigned["link"] == "lo":
            continue
        link = host.link(assigned["link"])
        if link and link["mtu"]:
            yield link["mtu"]


# --- the results


@fleet_fact("server_paths")
def build_server_paths(fleet: Fleet, round_two: Mapping[str, RoundTwo], ping_verdicts: PingVerdicts) -> Built[Iterable[ServerPath] | None]:
    """List the results of pinging each ZooKeeper, Cassandra and API server from a few of the hosts that use it.

    Null without a second round.
    """
    if not any(host.facts["server_pings"] for host in fleet.hosts):
        return None, about("not_applicable", NO_SECOND_ROUND, [_COMMAND_ID])
    paths: list[ServerPath] = []
    for host in fleet.hosts:
        paths += [_server_path(fleet, host, ping) for ping in host.facts["server_pings"] or ()]
        if host.collection_state("server_pings") == "unknown":
            for address in round_two.get(host.name, {}).get("server_addresses", ()):
                paths.append(
                    ServerPath(
                        host=host.name, peer=fleet.name_by_address(address), address=address, reason=host.why_missing("server_pings")
                    )
                )
    for path in paths:
        path.is_overruled = bool(path.lost) and ping_verdicts.overrules(path.host, path.peer)
        path.may_have_bad_path = bool(path.lost) and ping_verdicts.doubts(path.host, path.peer)
    return paths, about(evidence=[_COMMAND_ID])


def _server_path(fleet: Fleet, host: Host, ping: ServerPing) -> ServerPath:
    """Build the entry for a host's pings to one server, with the packet loss and whether the server's firewall explains it."""
    address = ping["peer"] or ""
    path = ServerPath(
        host=host.name, peer=fleet.name_by_address(address), address=address, ping=ping, full_size_bytes=ping["full_size_bytes"]
    )
    sent = ping["sent"]
    if sent is not None and ping["received"] is not None:
        path.lost = max(0, sent - ping["received"])
        path.loss_ratio = path.lost / sent if sent else None
    if path.lost:
        path.filtered = stopped_pings(fleet.by_name.get(path.peer), egress(host, address).source, address, ping["started_s"])
    if path.lost is None or ping["full_size_received"] is None:
        path.reason = f"{host.name}: ping could not run"
    return path


# --- pings that the network filters


@fleet_fact("tunnel_pairs")
def build_tunnel_pairs(
    fleet: Fleet,
    pinged_pairs: Iterable[TunnelPair] | None,
    server_paths: Iterable[ServerPath] | None,
    probed_paths: Iterable[ProbedPath] | None,
    traffic: Traffic,
    ping_verdicts: PingVerdicts,
) -> Built[Iterable[TunnelPair] | None]:
    """List the pings between tunnel addresses that were planned or sent.

    Large fleets use a sample of the pairs. Null without a second round.
    """
    evidence = ("underlay.ping", "underlay.ping_full_size")
    if pinged_pairs is None:
        return None, about("not_applicable", NO_SECOND_ROUND, evidence)
    tested = {frozenset((path.host, path.peer)) for path in probed_paths or () if path.arrived is not None}

    def was_tested(pair: TunnelPair) -> bool:
        ends = frozenset((pair.host, pair.peer))
        return ends in tested or ends <= ping_verdicts.probed_hosts

    pairs = list(pinged_pairs)
    if traffic.unanswered_pings:
        pairs = list(_explain_unanswered(fleet, pairs, server_paths or (), traffic))
        pairs = list(_doubt_single_paths(fleet, pairs, was_tested))
    weighed = [_with_verdict(pair, ping_verdicts) for pair in pairs]
    return weighed, about(evidence=evidence, shared=fleet.topology_evidence("topology.rest"))


def _with_verdict(pair: TunnelPair, verdicts: PingVerdicts) -> TunnelPair:
    if frozenset((pair.host, pair.peer)) in verdicts.full_size_pairs:
        pair = replace(pair, full_size_probed=True)
    if verdicts.overrules(pair.host, pair.peer):
        return replace(pair, is_overruled=True)
    if verdicts.doubts(pair.host, pair.peer) and pair.filtered == "none":
        return replace(pair, measured=UNMEASURED, may_have_bad_path=True)
    return pair


def _explain_unanswered(fleet: Fleet, pairs: Iterable[TunnelPair], paths: Iterable[ServerPath], traffic: Traffic) -> Iterator[TunnelPair]:
    """Yield all tunnel pairs, adding evidence from other traffic to those that lost every ping.

    Such a pair records whether its pings are filtered (`filtered`), and whether its tunnel packets arrive anyway (`measured`).
    """
    is_filtered = _build_ping_filter_test(fleet, pairs, paths, traffic)
    for pair in pairs:
        # If a repeated ping was answered, no filter is to blame: it would have dropped that ping too.
        if pair.received != 0 or pair.answered_again:
            yield pair
            continue
        filtered: Stopped = "all" if is_filtered(pair) else pair.filtered
        yield replace(pair, filtered=filtered, measured=traffic.evidence_of_tunnel(pair.host, pair.peer))


def _doubt_single_paths(fleet: Fleet, pairs: list[TunnelPair], was_tested: Callable[[TunnelPair], bool]) -> Iterator[TunnelPair]:
    """Yield all tunnel pairs, taking back the excuse that tunnel packets arrive from those whose lost pings no filter explains.

    A filter treats all peers beyond it alike. But all pings between two addresses take one of a fabric's equal-cost paths, so a dead
    switch loses those of some pairs, and only a share of their tunnel packets. The path probes or a connectivity test decide.
    """
    networks = _networks(fleet)
    answered = [pair for pair in pairs if pair.received]
    answered_routes = {_route_of(pair, networks) for pair in answered} - {None}
    hosts_with_replies = {pair.host for pair in answered}
    replying_hosts = {pair.peer for pair in answered}
    for pair in pairs:
        is_excused = pair.measured.outcome == "works" and pair.filtered == "none"
        both_can_ping = pair.host in hosts_with_replies and pair.peer in replying_hosts
        if is_excused and both_can_ping and not was_tested(pair) and _route_of(pair, networks) in answered_routes:
            yield replace(pair, measured=UNMEASURED, may_have_bad_path=True)
        else:
            yield pair


def _route_of(pair: TunnelPair, networks: ip.Networks) -> tuple[str, str] | None:
    """Return the subnets from and to which a pair's pings are routed, or None if they are not routed.

    All hosts that have their address on lo count as one subnet, "", because nothing shows which of them share a switch.
    """
    subnets = map(networks.longest_match, (pair.from_address, pair.to_address))
    source, destination = ("" if subnet.endswith("/32") else subnet for subnet in subnets)
    return None if source and source == destination else (source, destination)


def _networks(fleet: Fleet) -> ip.Networks:
    return ip.Networks({ip.subnet(source.address, source.prefix_length) for host in fleet.hosts for source in host.source_addresses})


def _build_ping_filter_test(
    fleet: Fleet, pairs: Iterable[TunnelPair], paths: Iterable[ServerPath], traffic: Traffic
) -> Callable[[TunnelPair], bool]:
    """Return a function that tests whether the network between the two hosts of a tunnel pair filters pings.

    Pings count as filtered between two subnets if no ping between them was answered, although a server responds to TCP connections across
    them. Few subnets have a server, so if no ping crossed any router, and TCP crossed one between subnets of the tunnels, that counts for
    all of them. If servers respond to TCP but no ping at all was answered, pings count as filtered for every pair.
    """
    networks = _networks(fleet)

    def subnets_of(probe: TunnelPair | ServerPath) -> frozenset[str]:
        """Return the subnets of a ping's source and destination; fewer than two if they are the same or unknown."""
        if isinstance(probe, TunnelPair):
            addresses = probe.from_address, probe.to_address
        else:
            addresses = egress(fleet.by_name[probe.host], probe.address).source, probe.address
        return frozenset(map(networks.longest_match, addresses)) - {""}

    tcp_only = {subnets_of(path) for path in paths if _answers_only_tcp(path, traffic)}
    if not tcp_only:
        return lambda _pair: False
    answered = {subnets_of(path) for path in paths if path.ping and path.ping["received"]}
    answered |= {subnets_of(pair) for pair in pairs if pair.received}
    if not answered:
        return lambda _pair: True
    filtered = _across_routers(tcp_only - answered)
    routed = _across_routers(map(subnets_of, pairs))
    if _routers_drop_all_pings(filtered, routed, answered):
        filtered |= routed
    return lambda pair: subnets_of(pair) in filtered


def _across_routers(paths: Iterable[frozenset[str]]) -> set[frozenset[str]]:
    """Return the paths, each given by the subnets of its ends, that lead from one subnet to another."""
    return {subnets for subnets in paths if len(subnets) == 2}


def _routers_drop_all_pings(tcp_only: set[frozenset[str]], routed: set[frozenset[str]], answered: set[frozenset[str]]) -> bool:
    """Return whether the routers that carry the tunnels forward TCP, but no ping. Each argument is a set of pairs of subnets."""
    tunnel_subnets = frozenset().union(*routed)
    return routed.isdisjoint(answered) and any(subnets <= tunnel_subnets for subnets in tcp_only)


def _answers_only_tcp(path: ServerPath, traffic: Traffic) -> bool:
    """Return whether a server responds to connections but not to pings, although its own firewall lets pings in."""
    if path.ping is None or path.ping["received"] != 0 or path.filtered != "none":
        return False
    return traffic.evidence_of_reply(path.host, path.address).outcome is not None
