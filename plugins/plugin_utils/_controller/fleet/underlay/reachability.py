# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan and evaluate pings from hosts to the servers they depend on."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Annotated, Any, TypedDict

from .....module_utils._host.facts.probes import PING_HEADERS
from .....module_utils._host.facts.server_pings import ServerPing
from .. import ip
from ..entry import PairEntry
from ..hosts import NO_SECOND_ROUND, Entry, Fleet, Host, Lists, about, host_of
from .firewall import way_out
from .observed_traffic import Traffic
from .packet_filter import Stopped, stopped_pings
from .routing import Networks


class ServerPath(PairEntry):
    address: Annotated[str, "Address of the server."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    lost: Annotated[int | None, "Packets without a reply (count)."]
    loss_ratio: Annotated[float | None, "Their share, 0 to 1."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."]
    full_size_received: Annotated[int | None, "Replies to full-size packets (count)."]
    filtered: Annotated[Stopped, "Which pings the server's packet filter drops, where any were lost."]


class ServerPathFacts(TypedDict):
    server_paths: Annotated[
        list[ServerPath] | None,
        "Packets from hosts to the servers of ZooKeeper, Cassandra and the API that they use, from a few hosts to each server; null "
        "without a second round.",
    ]


CLIENTS = 8  # that send packets to one server
_SERVERS = 12  # to which one host sends packets
_SMALLEST, _USUAL_MTU = 576, 1500
_ITEM = "underlay.ping_servers"
_NOTHING: ServerPing = {
    "peer": None, "full_size_bytes": None, "full_size_received": None, "sent": None, "received": None, "rtt_avg_ms": None
}  # fmt: skip


def plan(fleet: Fleet, asked: Mapping[str, Mapping[str, Any]], apis: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Probe parameters by host. Each server is pinged by a few hosts, spread evenly over its clients.

    asked  by host its other parameters, which name the servers that it uses
    apis   addresses of the API servers, to which agent hosts send packets, too
    """
    users: dict[str, list[str]] = {}
    for host in fleet.hosts:
        for address in _used(fleet, host, asked.get(host.name, {}), apis):
            users.setdefault(address, []).append(host.name)
    chosen: dict[str, list[str]] = {}
    for place, address in enumerate(sorted(users)):
        clients = users[address]
        step = max(1, len(clients) // CLIENTS)
        # Start with a different client for each server, to spread the load.
        for name in [clients[(place + number * step) % len(clients)] for number in range(min(CLIENTS, len(clients)))]:
            if len(chosen.setdefault(name, [])) < _SERVERS:
                chosen[name].append(address)
    return {name: {"server_addresses": addresses, "server_payload": _payload(fleet, name, addresses)} for name, addresses in chosen.items()}


def _used(fleet: Fleet, host: Host, asked: Mapping[str, Any], apis: Sequence[str]) -> Iterable[str]:
    """The servers of a host's configuration that are not the host itself."""
    told = [server for name in ("zookeeper_servers", "cassandra_servers", "zookeeper_peers") for server in asked.get(name, ())]
    told += (host.cassandra_config["seeds"] or ()) if host.is_in("cassandra") else ()
    told += apis if host.is_agent else ()
    addresses = dict.fromkeys(host_of(server) for server in told)
    return [address for address in addresses if fleet.named(address) != host.name and not ip.is_loopback(address)]


def _payload(fleet: Fleet, name: str, addresses: list[str]) -> str:
    """The ping payload, in bytes, that fills the smallest MTU of the endpoints."""
    ends = [name, *(fleet.named(address) for address in addresses)]
    mtus = [mtu for end in ends if (host := fleet.by_name.get(end)) for mtu in _mtus(host)]
    return str(max(_SMALLEST, min([_USUAL_MTU, *mtus])) - PING_HEADERS)


def _mtus(host: Host) -> list[int]:
    """MTUs of the interfaces that have addresses."""
    linked = {row["link"] for row in host.facts["addresses"] or () if row["family"] == "inet" and row["link"] != "lo"}
    return [link["mtu"] for name in linked if (link := host.link(name)) and link["mtu"]]


def build(fleet: Fleet, asked: Mapping[str, Mapping[str, Any]]) -> Lists:
    """asked: by host the parameters of the second round."""
    if not any(host.facts["server_pings"] for host in fleet.hosts):
        return {"server_paths": (None, about("not_applicable", NO_SECOND_ROUND, (_ITEM,)))}
    entries = [_entry(fleet, host, row) for host in fleet.hosts for row in _rows(host, asked.get(host.name, {}))]
    return {"server_paths": (entries, about("known", "", (_ITEM,)))}


def _rows(host: Host, asked: Mapping[str, Any]) -> list[ServerPing]:
    """The ping result for each server. If the host's results are unknown, the rows only name the servers."""
    if host.state("server_pings") == "unknown":
        return [{**_NOTHING, "peer": address} for address in asked.get("server_addresses", ())]
    return host.facts["server_pings"] or []


def _entry(fleet: Fleet, host: Host, row: ServerPing) -> ServerPath:
    address, sent, received = row["peer"] or "", row["sent"], row["received"]
    lost = None if sent is None or received is None else max(0, sent - received)
    peer = fleet.named(address)
    failed = host.why("server_pings") if host.facts["server_pings"] is None else f"{host.name}: ping could not run"
    return {
        "host": host.name,
        "peer": peer,
        "address": address,
        "sent": sent,
        "received": received,
        "lost": lost,
        "loss_ratio": lost / sent if sent and lost is not None else None,
        "rtt_avg_ms": row["rtt_avg_ms"],
        "full_size_bytes": row["full_size_bytes"],
        "full_size_received": row["full_size_received"],
        "filtered": stopped_pings(fleet.by_name.get(peer), way_out(host, address)[0], address) if lost else "none",
        "reason": failed if lost is None or row["full_size_received"] is None else None,
    }


def explain_unanswered(fleet: Fleet, pairs: Iterable[Entry], paths: list[ServerPath] | None, traffic: Traffic) -> Iterator[Entry]:
    """Add evidence from other traffic to the tunnel pairs whose pings went unanswered.

    Pings count as filtered between two networks if no server across them answers any, but one accepts connections. If no host answers
    any ping at all while servers accept connections, that holds for every pair.
    """
    known = Networks({ip.subnet(source[0], source[3]) for host in fleet.hosts for source in host.sources})

    def networks(row: Mapping[str, Any]) -> frozenset[str]:
        """The networks of both ends; fewer than two if they are equal or unknown."""
        address = row.get("to_address") or row["address"]
        own = row.get("from_address") or way_out(fleet.by_name[row["host"]], address)[0]
        return frozenset({known.of(own), known.of(address)} - {""})

    only_tcp = {
        networks(row)
        for row in paths or ()
        if row["received"] == 0 and row["filtered"] == "none" and traffic.reached(row["host"], row["address"])["outcome"]
    }
    probes: Iterable[Mapping[str, Any]] = chain(paths or (), pairs) if only_tcp else ()
    apart, any_answer = {ends for ends in only_tcp if len(ends) > 1}, False
    for row in probes:
        if row["received"]:
            any_answer = True
            apart.discard(networks(row))
            if not apart:
                break
    for pair in pairs:
        if pair["received"] == 0:
            filtered = "all" if only_tcp and (not any_answer or networks(pair) in apart) else pair["filtered"]
            yield {**pair, "filtered": filtered, "measured": traffic.tunnelled(pair["host"], pair["peer"])}
        else:
            yield pair
