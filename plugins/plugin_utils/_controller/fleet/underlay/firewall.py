# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The traffic that each host's roles need, the firewall's verdict on it, and the measured result."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Annotated, Literal, TypedDict

from .. import ip
from ..agent import agents
from ..entry import UNMEASURED, HostEntry, Measured
from ..hosts import Entry, Facts, Fleet, Host, Lists, about, host_of, is_address
from ..overlay import tunnels
from .observed_traffic import Traffic
from .packet_filter import Packet, Verdict, is_open, sender_class, source_networks, verdict_of


class FirewallPort(HostEntry):
    service: Annotated[str, "The service: tunnel, zookeeper, zookeeper_peers, zookeeper_election, cassandra or api."]
    key: Annotated[str, "Protocol and port, followed by 'out' for outgoing traffic."]
    outgoing: Annotated[bool, "Whether the host sends this traffic rather than receives it."]
    protocol: Annotated[str, "Protocol."]
    port: Annotated[int | None, "Destination port; null for a protocol without ports."]
    source: Annotated[str | None, "Address of a host that sends such packets; null for anywhere."]
    verdict: Annotated[Literal["accept", "drop", "reject", "undecidable"] | None, "The firewall's verdict."]
    rule: Annotated[str | None, "The rule or policy that decides."]
    packets: Annotated[int | None, "How many packets that rule or policy has decided about."]
    measured: Annotated[Measured, "The measured result for this traffic, which overrides the rules."]


class FirewallFacts(TypedDict):
    firewall_ports: Annotated[
        list[FirewallPort],
        "What each host's packet filter does with new packets that its roles must receive, and with those that it must send: of "
        "tunnels, and of its agent to ZooKeeper and Cassandra.",
    ]


# From the worst verdict to the best, by what the rules say and what was measured.
_RANKS = (("stops", "fails"), ("open", "fails"), ("stops", None), ("stops", "live"), ("open", None), ("open", "live"))


@dataclass(slots=True)
class Service:
    """Traffic that a host must receive or send, and its peers.

    packet      the packet of a typical client; without a source, from anywhere
    senders     address by client, where they are known
    unnamed     no clients are configured, so the senders are only candidates
    doubt       why the host may not need this traffic
    """

    name: str
    packet: Packet
    senders: Mapping[str, str] = field(default_factory=dict)
    unnamed: bool = False
    doubt: str = ""

    @property
    def key(self) -> str:
        ports = f"{self.packet.protocol}/{self.packet.port}" if self.packet.port else self.packet.protocol
        return f"{ports} out" if self.packet.outgoing else ports


def build(fleet: Fleet, endpoints: list[Entry], pairs: Mapping[str, list[str]], traffic: Traffic) -> Lists:
    ends = {entry["host"]: entry for entry in endpoints if entry["address"]}

    def entries() -> Iterator[Entry]:
        for host in fleet.hosts:
            unfiltered = [outgoing for outgoing in (False, True) if is_open(host.section("firewall"), outgoing)]
            yield from (_entry(host, service, traffic, unfiltered) for service in _received(fleet, host, ends, pairs, traffic))
            # Servers are not listed separately, because the rule names them.
            for services in _sent(host, alike=True in unfiltered):
                yield _worst([_entry(host, one, traffic, unfiltered) for one in services])

    return {"firewall_ports": (entries(), about("known", "", ("underlay.firewall",), fleet.shared("overlay.tunnel_zones")))}


def _worst(entries: list[Entry]) -> Entry:
    return min(entries, key=_rank) if len(entries) > 1 else entries[0]


def _rank(entry: Entry) -> int:
    """Sort key, worst first. Measurements outrank rules."""
    verdict = {"drop": "stops", "reject": "stops", "undecidable": "open"}.get(entry["verdict"])
    place = (verdict, entry["measured"]["outcome"])
    return _RANKS.index(place) if place in _RANKS else len(_RANKS) + (verdict is None)


# --- what is received and sent


def _received(fleet: Fleet, host: Host, ends: Mapping[str, Entry], pairs: Mapping[str, list[str]], traffic: Traffic) -> Iterator[Service]:
    """The services that a host's roles listen on, with configured or default ports."""
    if host.is_agent:
        yield from _tunnels(fleet, host, ends, pairs)
    if host.is_in("zookeeper"):
        config = host.section("zookeeper").get("config") or {}
        yield _served(fleet, host, "zookeeper", config.get("client_port") or 2181, ("compute", "gateway", "api"), traffic)
        if len(config.get("servers") or ()) > 1:
            own: Facts = next((line for line in config["servers"] if line.get("id") == config.get("my_id")), {})
            way = _way_in(fleet, host, {str(server.get("host")) for server in config["servers"]}, ("zookeeper",))
            yield Service("zookeeper_peers", way._replace(port=own.get("peer_port") or 2888))
            yield Service("zookeeper_election", way._replace(port=own.get("election_port") or 3888))
    if host.is_in("cassandra"):
        config = host.section("cassandra").get("config") or {}
        yield _served(fleet, host, "cassandra", config.get("native_transport_port") or 9042, ("compute", "gateway"), traffic)
    if host.is_in("api"):
        port = 8080 if host.info.get("generation") == "legacy" else 8181
        senders = {address: address for address in _near(fleet, host, ("compute", "gateway", "zookeeper", "cassandra", "api"))}
        yield Service("api", Packet("tcp", port), senders, unnamed=True)


def _served(fleet: Fleet, host: Host, name: str, port: int, groups: tuple[str, ...], traffic: Traffic) -> Service:
    way = _way_in(fleet, host, _asked_at(fleet, name), groups)._replace(port=port)
    tried = traffic.clients(host.name, f"tcp/{port}")
    clients = [fleet.by_name[client] for client in tried if client in fleet.by_name and client != host.name]
    return Service(name, way, {client.name: address for client in clients if (address := way_out(client, way.destination)[0])})


def _sent(host: Host, alike: bool) -> Iterator[list[Service]]:
    """The agent's outgoing connections: by service and port, the first packet to each configured server."""
    for name, usual in (("zookeeper", 2181), ("cassandra", 9042)) if host.is_agent else ():
        by_port: dict[int, list[Service]] = {}
        for address, port in map(_split, host.servers(name)):
            number = usual if port is None else port
            if not (alike and number in by_port):
                source, link = way_out(host, address)
                packet = Packet("tcp", number, source, address if is_address(address) else "", link, outgoing=True)
                by_port.setdefault(number, []).append(Service(name, packet))
        yield from by_port.values()


@lru_cache(maxsize=256)
def _split(server: str) -> tuple[str, int | None]:
    port = server.rpartition(":")[2] if server.count(":") == 1 else ""
    return host_of(server), int(port) if port.isdecimal() else None


def way_out(host: Host, address: str) -> tuple[str, str]:
    """The source address and interface for a destination, from its connected network or else the default route."""
    wanted, far = ip.ipv4(address), ("", "")
    for own, link, number, length, is_default in host.sources:
        if wanted is not None and not (wanted ^ number) >> 32 - length:
            return own, link
        if is_default:
            far = own, link
    return far


def _tunnels(fleet: Fleet, host: Host, ends: Mapping[str, Entry], pairs: Mapping[str, list[str]]) -> Iterator[Service]:
    """The tunnels of an agent: to its address in the zone, by the zone's protocol.

    Without a zone, the datapath port with traffic shows the protocol. If both or neither have traffic, either may be needed.
    """
    own = ends.get(host.name)
    cut = "" if fleet.is_complete("overlay.tunnel_zones", "topology.rest", "topology.rest_details") else fleet.topology_reason
    if own:
        senders = {peer: str(ends[peer]["address"]) for peer in pairs.get(host.name, ()) if peer in ends}
        packet = _tunnel(host, own["zone_type"], next(iter(senders.values()), ""), str(own["link"] or ""), str(own["address"]))
        yield from _both_ways(Service("tunnel", packet, senders, doubt="" if senders else cut))
        return
    kinds = {str(zone["type"]).lower() for zone in tunnels.overlay_zones(fleet).values()}
    if len(kinds) != 1:
        kinds = {kind for kind, name in tunnels.PORT_OF_TYPE.items() if _counts(host.tunnel_ports.get(name) or {})}
    why = fleet.topology_reason or "it is not in a tunnel zone"
    doubt = cut if len(kinds) == 1 else f"its tunnel protocol is unknown: {why}"
    senders = {address: address for address in _near(fleet, host, ("compute", "gateway"))}
    for kind in sorted(kinds or tunnels.PORT_OF_TYPE):
        yield from _both_ways(Service("tunnel", _tunnel(host, kind), senders, unnamed=True, doubt=doubt))


def _both_ways(service: Service) -> Iterator[Service]:
    yield service
    yield Service(service.name, service.packet.turned(), doubt=service.doubt)


def _tunnel(host: Host, kind: str, source: str = "", link: str = "", destination: str = "") -> Packet:
    protocol, port = ("gre", None) if kind == "gre" else ("udp", agents.tunnel_udp_port(host))
    return Packet(protocol, port, source, destination, link)


def _counts(port: Facts) -> bool:
    return bool((port.get("rx_packets") or 0) + (port.get("tx_packets") or 0))


def _near(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> tuple[str, ...]:
    """An address of some other host of the groups in each network of this one."""
    near = (_someone(fleet, host, groups, [network]) for network, _link in _networks(host))
    return tuple(dict.fromkeys(address for address in near if address))


def _asked_at(fleet: Fleet, service: str) -> set[str]:
    """The addresses or names at which the agents' configurations look for a service."""
    return {host_of(server) for server in {server for host in fleet.hosts for server in host.servers(service)}}


def _way_in(fleet: Fleet, host: Host, asked_at: set[str], groups: tuple[str, ...]) -> Packet:
    """A client's packet, sent to the address in its configuration if that is known.

    Otherwise, assume any client on one of the host's networks and an unknown interface.
    """
    here = next((row for row in host.rows("addresses") if row.get("address") in asked_at), None)
    if here is None:
        return Packet("tcp", source=_someone(fleet, host, groups, [network for network, _link in _networks(host)]))
    address = str(here["address"])
    near = _someone(fleet, host, groups, [network for network, _link in _networks(host) if network.startswith(f"{address}/")])
    return Packet("tcp", source=near or _far(fleet, host, groups), destination=address, link=str(here.get("link") or ""))


def _someone(fleet: Fleet, host: Host, groups: tuple[str, ...], networks: Sequence[str]) -> str:
    """An address of another host of the groups in one of the networks; empty when there is none."""
    others = (
        next(((number, address) for number, other, address in fleet.inside(network) if other is not host and other.is_in(*groups)), None)
        for network in networks
    )
    return min((found for found in others if found), default=(0, ""))[1]


def _far(fleet: Fleet, host: Host, groups: tuple[str, ...]) -> str:
    """A remote client's source address, taken from its default route's interface."""
    for other in fleet.hosts:
        if other is not host and other.is_in(*groups):
            address = way_out(other, "")[0]
            if address:
                return address
    return ""


def _networks(host: Host) -> Iterator[tuple[str, str]]:
    """The networks of a host with their interfaces."""
    for address, link, _number, length, _is_default in host.sources:
        if not address.startswith(("127.", "169.254.")):
            yield f"{address}/{length}", link


# --- what becomes of it


def _entry(host: Host, service: Service, traffic: Traffic, unfiltered: list[bool]) -> Entry:
    """unfiltered: the values of Packet.outgoing for which the host has no rules."""
    firewall = host.get("firewall")
    # A truncated rule may decide what happens to packets that the others don't match.
    reason = host.why("firewall") if firewall is None or not host.is_complete("firewall") else None
    if firewall and firewall.get("loaded") is False and host.facts["has_nftables"] and firewall.get("nftables") is None:
        reason = "the host has nftables rules, but nft is not installed or could not list them"
    blank = {
        "host": host.name,
        "service": service.name,
        "key": service.key,
        "outgoing": service.packet.outgoing,
        "protocol": service.packet.protocol,
        "port": service.packet.port,
        "source": service.packet.source or None,
        "verdict": None,
        "rule": None,
        "packets": None,
        "measured": UNMEASURED,
        "reason": reason,
    }
    if reason or firewall is None:
        return blank
    if service.packet.outgoing in unfiltered:
        return {**blank, "verdict": "accept", "rule": "no rule can stop it"}
    entries = []
    for packet, verdict, seen in _judged(host, firewall, service, traffic):
        told = {"verdict": verdict.outcome, "rule": verdict.rule, "packets": verdict.packets, "measured": seen}
        entries.append({**blank, **told, "source": packet.source or None})
    entry = _worst(entries)
    # The ingress address and interface are unknown if the host listed only some of them.
    doubt = service.doubt or ("" if host.is_complete("addresses") else host.why("addresses"))
    if entry["verdict"] == "undecidable" and host.get("addresses") is None:
        # The verdict depends on the source and destination addresses.
        doubt = doubt or host.why("addresses")
    return {**blank, "reason": doubt} if doubt and entry["verdict"] != "accept" else entry


def _judged(host: Host, firewall: Facts, service: Service, traffic: Traffic) -> Iterator[tuple[Packet, Verdict, Measured]]:
    """The verdict and the measured result for each class of sender that the rules distinguish."""
    networks = list(_networks(host))

    def judge(packet: Packet) -> Verdict:
        return verdict_of(firewall, packet, networks)

    def measured(verdict: Verdict, clients: list[str] | None) -> Measured:
        return UNMEASURED if verdict.outcome == "accept" else traffic.measured(host.name, service.key, clients, verdict.stops)

    if service.unnamed:
        packet, verdict = _for_anybody(firewall, service, [link for _network, link in networks], judge)
        yield packet, verdict, measured(verdict, None)
        return
    told_apart = list(dict.fromkeys(source_networks(firewall))) if service.senders else []
    groups: dict[object, dict[str, str]] = {}
    for client, address in service.senders.items():
        groups.setdefault(sender_class(address, told_apart) if told_apart else (), {})[client] = address
    found = [(service.packet._replace(source=min(group.values())), list(group)) for group in groups.values()]
    found = found or [(service.packet, [])]
    verdicts = [judge(packet) for packet, _unused in found]
    alike = len({verdict.outcome for verdict in verdicts}) == 1
    for (packet, clients), verdict in zip(found, verdicts, strict=True):
        yield packet, verdict, measured(verdict, None if alike else clients)


def _for_anybody(firewall: Facts, service: Service, links: Sequence[str], judge: Callable[[Packet], Verdict]) -> tuple[Packet, Verdict]:
    """The verdict for a service with no known clients.

    Rules that block networks outside the fleet are ignored. A rule that allows a specific network or interface is treated as deliberate.
    Otherwise the verdict must be the same for all hosts.
    """
    packets = [service.packet._replace(source=address) for address in service.senders.values()] or [service.packet]
    told = [judge(packet) for packet in packets]
    if {verdict.outcome for verdict in told} == {"accept"}:
        return packets[0], told[0]
    named = [service.packet._replace(source=network.partition("/")[0].partition("-")[0]) for network in source_networks(firewall)]
    for packet in dict.fromkeys([*named, *(service.packet._replace(link=link) for link in links)]):
        verdict = judge(packet)
        if verdict.outcome == "accept":
            return packet, verdict
    stopped = next(place for place, verdict in enumerate(told) if verdict.outcome != "accept")
    if len({verdict.outcome for verdict in told}) > 1:
        return packets[stopped], told[stopped]._replace(outcome="undecidable")
    return packets[stopped], told[stopped]
