# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The firewall's verdict on the traffic that each host's roles need, and the measured result."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Annotated, Literal, NamedTuple

from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from ...network import ip
from ...topology.model import group_by
from ..builders import fleet_fact
from ..entry import UNMEASURED, Built, HostEntry, Measured, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import Endpoint
from .observed_traffic import Traffic
from .packet_filter import FilterResult, chain_of, is_aimed_at, is_unfiltered, source_networks, verdict_of
from .packet_matches import FirstPacket
from .required_traffic import RequiredTraffic, client_services, networks_of, server_services, tunnel_services


class FirewallPort(HostEntry, kw_only=True):
    service: Annotated[
        str, "The service: tunnel, zookeeper, zookeeper_peers, zookeeper_election, cassandra, cassandra_gossip, api or metadata."
    ]
    key: Annotated[str, "Protocol and port, followed by 'out' for outgoing traffic."]
    outgoing: Annotated[bool, "Whether the host sends this traffic rather than receives it."]
    protocol: Annotated[str, "Protocol."]
    port: Annotated[int | None, "Destination port; null for a protocol without ports."] = None
    source: Annotated[str | None, "Address of a host that sends such packets; null for anywhere."] = None
    verdict: Annotated[Literal["accept", "drop", "reject", "undecidable"] | None, "The firewall's verdict."] = None
    rule: Annotated[str | None, "The rule or policy that decides."] = None
    packets: Annotated[int | None, "How many packets that rule or policy has decided about."] = None
    is_aimed: Annotated[bool, "The verdict is undecidable, but the rule's counter is taken to include this service's packets."] = False
    new_packets: Annotated[
        int | None, "Packets that such a rule stopped between the two samples (count); null without a second sample."
    ] = None
    measured: Annotated[Measured, "The measured result for this traffic, which overrides the rules."]
    accept_command: Annotated[
        str | None, "A command that accepts this traffic from its senders' networks; null if no safe one is known."
    ] = None


class _Trial(NamedTuple):
    """A packet that was tried on the rules."""

    packet: FirstPacket
    verdict: FilterResult
    clients: list[str] | None = None  # the senders that it stands for; None for all


# From the worst to the best, by what the rules say and what was measured.
_RANKS: dict[tuple[str | None, str | None], int] = {
    ("drop", "fails"): 0,
    ("reject", "fails"): 0,
    ("undecidable", "fails"): 1,
    ("drop", None): 2,
    ("reject", None): 2,
    ("drop", "live"): 3,
    ("reject", "live"): 3,
    ("undecidable", None): 4,
    ("undecidable", "live"): 5,
    ("drop", "works"): 6,
    ("reject", "works"): 6,
    ("undecidable", "works"): 6,
}
_HARMLESS_RANK = 7


@fleet_fact("firewall_ports")
def build_firewall_ports(
    fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], probed_peers: Mapping[str, list[str]], traffic: Traffic
) -> Built[Iterable[FirewallPort]]:
    """What each host's packet filter does with new packets that its roles must receive, and with those that it must send: of tunnels, and
    of its agent to ZooKeeper and Cassandra.
    """
    ports: list[FirewallPort] = []
    # A host probes only some of its peers, but all of them send to it.
    tunnel_networks = _networks_with(fleet, (endpoint.address or "" for endpoint in endpoint_by_host.values()))
    for host in fleet.hosts:
        firewall = _HostFirewall(fleet, host, traffic, tunnel_networks)
        if host.is_agent:
            ports += map(firewall.evaluate, tunnel_services(fleet, host, endpoint_by_host, probed_peers.get(host.name, ())))
        ports += map(firewall.evaluate, server_services(fleet, host, traffic))
        if host.is_agent:
            # Servers are not listed separately, because the rule names them.
            for servers in client_services(host, one_per_port=not firewall.filters_outgoing):
                ports.append(min(map(firewall.evaluate, servers), key=_rank))
    return ports, about(evidence=["underlay.firewall"], shared=fleet.shared("topology.rest"))


def _rank(port: FirewallPort) -> int:
    """Sort key, worst first. Measurements outrank rules."""
    return _RANKS.get((port.verdict, port.measured.outcome), _HARMLESS_RANK)


class _HostFirewall:
    """One host's firewall."""

    def __init__(self, fleet: Fleet, host: Host, traffic: Traffic, tunnel_networks: set[str]) -> None:
        self._fleet = fleet
        self._host = host
        self._tunnel_networks = tunnel_networks
        self._traffic = traffic
        self._rules = host.facts["firewall"]
        self._why_unknown = _why_rules_are_unknown(host, self._rules)
        self.filters_incoming = self._rules is not None and not is_unfiltered(self._rules, outgoing=False)
        self.filters_outgoing = self._rules is not None and not is_unfiltered(self._rules, outgoing=True)

    def evaluate(self, service: RequiredTraffic) -> FirewallPort:
        """The verdict on a service's traffic: the worst one, if the rules distinguish between its senders."""
        unknown = _without_verdict(self._host, service)
        if self._rules is None or self._why_unknown:
            return replace(unknown, reason=self._why_unknown)
        is_filtered = self.filters_outgoing if service.packet.outgoing else self.filters_incoming
        if not is_filtered:
            return replace(unknown, verdict="accept", rule="no rule can stop it")
        networks = list(networks_of(self._host))
        if service.senders_guessed:
            trials = [_try_guessed_senders(self._rules, service, networks)]
        else:
            trials = _try_known_senders(self._rules, service, networks)
        worst = min((self._with_verdict(unknown, trial) for trial in trials), key=_rank)
        doubt = self._doubt(service, worst)
        if doubt:
            return replace(unknown, reason=doubt)
        if worst.verdict != "accept":
            chain = chain_of(self._rules, worst.rule or "")
            worst.accept_command = accept_command(chain, service.packet, self._client_networks(service))
        return worst

    def _client_networks(self, service: RequiredTraffic) -> set[str]:
        """Where a service's packets come from; empty if that is only a guess."""
        if service.senders_guessed:
            return set()
        if service.name == "tunnel":
            return self._tunnel_networks
        return _networks_with(self._fleet, service.clients or service.senders.values())

    def _with_verdict(self, port: FirewallPort, trial: _Trial) -> FirewallPort:
        verdict = trial.verdict
        measured = UNMEASURED
        if verdict.outcome != "accept":
            measured = self._traffic.measured(port.host, port.key, trial.clients, verdict.stops)
        is_tunnel = port.service == "tunnel"
        if self._rules and verdict.outcome == "undecidable" and is_aimed_at(self._rules, verdict.rule, trial.packet, is_tunnel):
            port = replace(port, is_aimed=True, new_packets=_new_packets(self._rules, verdict.rule))
            # That some packets get through does not refute a rule that is counting the others.
            if port.new_packets != 0 and measured.outcome != "fails":
                measured = UNMEASURED
        return replace(
            port,
            source=trial.packet.source or None,
            verdict=verdict.outcome,
            rule=verdict.rule,
            packets=verdict.packets,
            measured=measured,
        )

    def _doubt(self, service: RequiredTraffic, port: FirewallPort) -> str:
        """Why a verdict other than accept cannot be trusted; empty if it can."""
        host = self._host
        if port.verdict == "accept":
            return ""
        if service.doubt:
            return service.doubt
        # The ingress address and interface are unknown if the host listed only some of them.
        if not host.is_complete("addresses"):
            return host.why("addresses")
        # The verdict depends on the source and destination addresses.
        if port.verdict == "undecidable" and host.facts["addresses"] is None:
            return host.why("addresses")
        return ""


def _new_packets(firewall: Firewall, rule: str) -> int | None:
    if firewall["new_drops"] is None:
        return None
    return sum(drops["packets"] for drops in firewall["new_drops"] if drops["rule"] == rule)


def _why_rules_are_unknown(host: Host, firewall: Firewall | None) -> str | None:
    if firewall is None:
        return host.why("firewall")
    has_nftables = host.facts["kernel"] and host.facts["kernel"]["nftables_in_use"]
    if firewall["loaded"] is False and has_nftables and firewall["nftables"] is None:
        return "the host has nftables rules, but nft is not installed or could not list them"
    # A truncated rule may decide what happens to packets that the others don't match.
    if not host.is_complete("firewall"):
        return host.why("firewall")
    return None


def _without_verdict(host: Host, service: RequiredTraffic) -> FirewallPort:
    return FirewallPort(
        host=host.name,
        service=service.name,
        key=service.key,
        outgoing=service.packet.outgoing,
        protocol=service.packet.protocol,
        port=service.packet.port,
        source=service.packet.source or None,
        measured=UNMEASURED,
    )


def _try_known_senders(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> list[_Trial]:
    """One trial for each class of sender that the rules distinguish."""
    if not service.senders:
        return [_Trial(service.packet, verdict_of(firewall, service.packet, networks))]
    trials = []
    for clients in _sender_classes(firewall, service.senders):
        packet = service.packet._replace(source=min(service.senders[client] for client in clients))
        trials.append(_Trial(packet, verdict_of(firewall, packet, networks), clients))
    if len({trial.verdict.outcome for trial in trials}) == 1:
        return [trial._replace(clients=None) for trial in trials]
    return trials


def _sender_classes(firewall: Firewall, senders: Mapping[str, str]) -> list[list[str]]:
    """The clients, grouped so that no rule distinguishes the addresses within a group."""
    networks = dict.fromkeys(source_networks(firewall))
    classes = group_by(senders, lambda client: tuple(ip.is_in_range(senders[client], network) for network in networks))
    return list(classes.values())


def _try_guessed_senders(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> _Trial:
    """The verdict for a service with no known clients.

    Rules that block networks outside the fleet are ignored. A rule that allows a specific network or interface is treated as deliberate.
    Otherwise the verdict must be the same for all hosts.
    """
    packets = [service.packet._replace(source=address) for address in service.senders.values()] or [service.packet]
    trials = [_Trial(packet, verdict_of(firewall, packet, networks)) for packet in packets]
    stopped = next((trial for trial in trials if trial.verdict.outcome != "accept"), None)
    if stopped is None:
        return trials[0]
    for packet in dict.fromkeys(_packets_that_may_be_allowed(firewall, service.packet, networks)):
        verdict = verdict_of(firewall, packet, networks)
        if verdict.outcome == "accept":
            return _Trial(packet, verdict)
    if any(trial.verdict.outcome != stopped.verdict.outcome for trial in trials):
        return _Trial(stopped.packet, stopped.verdict._replace(outcome="undecidable"))
    return stopped


def _packets_that_may_be_allowed(firewall: Firewall, packet: FirstPacket, networks: list[tuple[str, str]]) -> Iterator[FirstPacket]:
    """The packet from each network that a rule names, and by each of the host's interfaces."""
    for network in source_networks(firewall):
        first_address = re.split("[/-]", network)[0]
        yield packet._replace(source=first_address)
    for _network, link in networks:
        yield packet._replace(link=link)


# --- the command that lets a service's packets pass ahead of the rule that stops them

_MOST_NETWORKS = 6  # more do not make a command that anybody reads before pasting it
# "CHAIN" or "TABLE CHAIN" of iptables, "FAMILY TABLE CHAIN" of nftables. The names come from a host and go into a shell.
_CHAIN = re.compile(r"\w[\w.-]*(?: \w[\w.-]*){0,2}", re.ASCII)
# Newer releases of firewalld lock their table.
_FIREWALLD_TABLE = "inet firewalld "


def _networks_with(fleet: Fleet, addresses: Iterable[str]) -> set[str]:
    """The networks in which the hosts of the inventory have these addresses. Any other IPv4 address stands for itself."""
    networks = set()
    for address in addresses:
        owner = fleet.by_name.get(fleet.named(address))
        lengths = [own.prefix_length for own in owner.sources if own.address == address] if owner else []
        if ip.ipv4(address) is not None:
            networks.add(ip.subnet(address, max(lengths, default=ip.IPV4_BITS)))
    return networks


def accept_command(chain: str, packet: FirstPacket, networks: Collection[str]) -> str | None:
    """An iptables or nft command that puts an accept rule first in the chain; None if no safe one is known.

    networks  where incoming packets may come from. A port is never opened to everybody.
    """
    if not _CHAIN.fullmatch(chain) or chain.startswith(_FIREWALLD_TABLE):
        return None
    sources = [] if packet.outgoing else sorted(networks)
    if not packet.outgoing and not 0 < len(sources) <= _MOST_NETWORKS:
        return None
    *table, name = chain.split()
    if len(table) > 1:
        return _nft_command(chain, packet, sources)
    return _iptables_command(table, name, packet, sources)


def _iptables_command(table: list[str], chain: str, packet: FirstPacket, sources: list[str]) -> str:
    words = ["iptables"]
    if table:
        words += ["-t", *table]
    words += ["-I", chain]
    if sources:
        words += ["-s", ",".join(sources)]
    words += ["-p", packet.protocol]
    if packet.port:
        words += ["--dport", str(packet.port)]
    return " ".join([*words, "-j", "ACCEPT"])


def _nft_command(chain: str, packet: FirstPacket, sources: list[str]) -> str:
    words = ["insert", "rule", chain]
    if sources:
        words.append(f"ip saddr {{ {', '.join(sources)} }}")
    words.append(f"{packet.protocol} dport {packet.port}" if packet.port else f"ip protocol {packet.protocol}")
    return f"nft '{' '.join(words)} accept'"
