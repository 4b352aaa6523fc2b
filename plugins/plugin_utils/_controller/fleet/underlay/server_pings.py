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
from ..entry import NO_SECOND_ROUND, Built, PairEntry, RoundTwo, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.pings import TunnelPair
from .observed_traffic import Traffic
from .packet_filter import Stopped, stopped_pings
from .routing import egress


class ServerPath(PairEntry, kw_only=True):
    address: Annotated[str, "Address of the server."]
    ping: ServerPing | None = None
    lost: Annotated[int | None, "Packets without a reply (count)."] = None
    loss_ratio: Annotated[float | None, "Their share, 0 to 1."] = None
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."] = None
    filtered: Annotated[Stopped, "Which pings the server's packet filter drops, where any were lost."] = "none"


CLIENTS_PER_SERVER = 8
_SERVERS_PER_CLIENT = 12
_MIN_MTU = 576
_USUAL_MTU = 1500
_COMMAND_ID = "underlay.ping_servers"


# --- who pings whom


def plan(fleet: Fleet, round_two: Mapping[str, RoundTwo], api_addresses: Sequence[str]) -> dict[str, RoundTwo]:
    """Probe parameters by host. Each server is pinged by a few hosts, spread evenly over its clients.

    round_two       by host its other parameters, which name the servers that it uses
    api_addresses   addresses of the API servers, to which agent hosts send packets, too
    """
    clients_by_server: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in _used_servers(fleet, host, round_two.get(host.name, {}), api_addresses):
            clients_by_server.setdefault(address, []).append(host.name)
    servers_by_client: dict[str, list[str]] = {}
    # Start with a different client for each server, to spread the load.
    for start, address in enumerate(sorted(clients_by_server)):
        for client in _sample(clients_by_server[address], start):
            addresses = servers_by_client.setdefault(client, [])
            if len(addresses) < _SERVERS_PER_CLIENT:
                addresses.append(address)
    return {
        client: RoundTwo(server_addresses=addresses, server_payload=str(_payload_bytes(fleet, client, addresses)))
        for client, addresses in servers_by_client.items()
    }


def _sample(clients: list[str], start: int) -> list[str]:
    """A few clients at equal distances."""
    count = min(CLIENTS_PER_SERVER, len(clients))
    step = len(clients) // count
    return [clients[(start + number * step) % len(clients)] for number in range(count)]


def _used_servers(fleet: Fleet, host: Host, parameters: RoundTwo, api_addresses: Sequence[str]) -> list[str]:
    """The addresses of the servers in a host's configuration that are not the host itself."""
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
    return [address for address in addresses if fleet.named(address) != host.name and not ip.is_loopback(address)]


def _payload_bytes(fleet: Fleet, client: str, addresses: list[str]) -> int:
    """The ping payload that fills the smallest MTU of the client and its servers."""
    mtus = [_USUAL_MTU]
    for name in (client, *map(fleet.named, addresses)):
        if name in fleet.by_name:
            mtus += _mtus(fleet.by_name[name])
    return max(_MIN_MTU, min(mtus)) - PING_HEADERS


def _mtus(host: Host) -> Iterator[int]:
    """MTUs of the interfaces that have IPv4 addresses."""
    for assigned in host.addresses:
        if assigned["family"] != "inet" or assigned["link"] == "lo":
            continue
        link = host.link(assigned["link"])
        if link and link["mtu"]:
            yield link["mtu"]


# --- the results


@fleet_fact("server_paths")
def build_server_paths(fleet: Fleet, round_two: Mapping[str, RoundTwo]) -> Built[Iterable[ServerPath] | None]:
    """Packets from hosts to the servers of ZooKeeper, Cassandra and the API that they use, from a few hosts to each server; null without a
    second round.
    """
    if not any(host.facts["server_pings"] for host in fleet.hosts):
        return None, about("not_applicable", NO_SECOND_ROUND, [_COMMAND_ID])
    paths: list[ServerPath] = []
    for host in fleet.hosts:
        paths += [_server_path(fleet, host, ping) for ping in host.facts["server_pings"] or ()]
        if host.state("server_pings") == "unknown":
            for address in round_two.get(host.name, {}).get("server_addresses", ()):
                paths.append(ServerPath(host=host.name, peer=fleet.named(address), address=address, reason=host.why("server_pings")))
    return paths, about(evidence=[_COMMAND_ID])


def _server_path(fleet: Fleet, host: Host, ping: ServerPing) -> ServerPath:
    address = ping["peer"] or ""
    path = ServerPath(host=host.name, peer=fleet.named(address), address=address, ping=ping, full_size_bytes=ping["full_size_bytes"])
    sent = ping["sent"]
    if sent is not None and ping["received"] is not None:
        path.lost = max(0, sent - ping["received"])
        path.loss_ratio = path.lost / sent if sent else None
    if path.lost:
        path.filtered = stopped_pings(fleet.by_name.get(path.peer), egress(host, address).source, address)
    if path.lost is None or ping["full_size_received"] is None:
        path.reason = f"{host.name}: ping could not run"
    return path


# --- pings that the network filters


@fleet_fact("tunnel_pairs")
def build_tunnel_pairs(
    fleet: Fleet, pinged_pairs: Iterable[TunnelPair] | None, server_paths: Iterable[ServerPath] | None, traffic: Traffic
) -> Built[Iterable[TunnelPair] | None]:
    """Probes from one tunnel address to another; null when no second round was made: pairs that were planned (sampled in large fleets) or
    made.
    """
    evidence = ("underlay.ping", "underlay.ping_full_size")
    if pinged_pairs is None:
        return None, about("not_applicable", NO_SECOND_ROUND, evidence)
    pairs = _explain_unanswered(fleet, pinged_pairs, server_paths or (), traffic) if traffic.unanswered else pinged_pairs
    return list(pairs), about(evidence=evidence, shared=fleet.shared("topology.rest"))


def _explain_unanswered(fleet: Fleet, pairs: Iterable[TunnelPair], paths: Iterable[ServerPath], traffic: Traffic) -> Iterator[TunnelPair]:
    """Add evidence from other traffic to the tunnel pairs whose pings went unanswered."""
    is_filtered = _ping_filter(fleet, pairs, paths, traffic)
    for pair in pairs:
        # A filter would have dropped the same ping again.
        if pair.received != 0 or pair.answered_again:
            yield pair
            continue
        filtered: Stopped = "all" if is_filtered(pair) else pair.filtered
        yield replace(pair, filtered=filtered, measured=traffic.tunnelled(pair.host, pair.peer))


def _ping_filter(fleet: Fleet, pairs: Iterable[TunnelPair], paths: Iterable[ServerPath], traffic: Traffic) -> Callable[[TunnelPair], bool]:
    """A test of whether the network between two hosts drops pings.

    Pings count as filtered between two networks if no server across them answers any, but one accepts connections. If no host answers
    any ping at all while servers accept connections, that holds for every pair.
    """
    networks = ip.Networks({ip.subnet(own.address, own.prefix_length) for host in fleet.hosts for own in host.sources})

    def ends(probe: TunnelPair | ServerPath) -> frozenset[str]:
        """The networks of both ends; fewer than two if they are equal or unknown."""
        if isinstance(probe, TunnelPair):
            addresses = probe.from_address, probe.to_address
        else:
            addresses = egress(fleet.by_name[probe.host], probe.address).source, probe.address
        return frozenset(map(networks.of, addresses)) - {""}

    tcp_only = {ends(path) for path in paths if _answers_only_tcp(path, traffic)}
    if not tcp_only:
        return lambda _pair: False
    answered = {ends(path) for path in paths if path.ping and path.ping["received"]}
    answered |= {ends(pair) for pair in pairs if pair.received}
    filtered = {between for between in tcp_only - answered if len(between) == 2}
    return lambda pair: not answered or ends(pair) in filtered


def _answers_only_tcp(path: ServerPath, traffic: Traffic) -> bool:
    """Whether a server answers connections but no ping, although its own firewall lets pings in."""
    if path.ping is None or path.ping["received"] != 0 or path.filtered != "none":
        return False
    return traffic.reached(path.host, path.address).outcome is not None
