# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate each host's firewall rules for the traffic that its roles need, and compare the verdicts with measured traffic."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from typing import Annotated, cast

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from ...topology.model import group_by
from ..builders import fleet_fact
from ..entry import UNMEASURED, Built, HostEntry, Measured, about
from ..hosts import Host
from ..index import Fleet
from .firewall_fixes import fix_for
from .mac_rules import with_resolved_macs
from .observed_traffic import Traffic
from .packet_filter import FilterResult, Outcome, is_aimed_at, is_unfiltered, lengths_to_try, peer_classes, peer_networks, verdict_of
from .packet_matches import FirstPacket
from .peer_routes import actual_macs
from .required_traffic import RequiredTraffic, networks_of


class FirewallPort(HostEntry, kw_only=True):
    """A host firewall's verdict on the traffic of one service, in one direction."""

    service: Annotated[
        str, "One of tunnel, vtep, zookeeper, zookeeper_peers, zookeeper_election, cassandra, cassandra_gossip, api, metadata and minion."
    ]
    key: Annotated[str, "Protocol and port, followed by 'out' for outgoing traffic."]
    outgoing: Annotated[bool, "Whether the host sends this traffic rather than receives it."]
    protocol: Annotated[str, "Protocol."]
    port: Annotated[int | None, "Destination port; null for a protocol without ports."] = None
    source: Annotated[str | None, "Address of a host that sends such packets; null for anywhere."] = None
    verdict: Annotated[Outcome | None, "The firewall's verdict."] = None
    vm_ports: Annotated[list[str], "If it would cut off only some VMs, the UUIDs of their ports."] = field(default_factory=list)
    is_reply: Annotated[bool, "The verdict is on the server's answers; the requests pass."] = False
    length: Annotated[int | None, "If packets of other lengths pass, a length that does not, in bytes."] = None
    rule: Annotated[str | None, "The rule or policy that decides, without its counters."] = None
    listed_rule: Annotated[str | None, "The same as the firewall's listing has it."] = None
    packets: Annotated[int | None, "The packet counter of that rule or policy."] = None
    is_aimed: Annotated[bool, "The verdict is undecidable, but the rule's counter is taken to include this service's packets."] = False
    new_packets: Annotated[
        int | None, "Packets that such a rule stopped between the two samples (count); null without a second sample."
    ] = None
    passed: Annotated[int | None, "For tunnels, the packets that their port carried in that direction and time (count)."] = None
    measured: Annotated[Measured, "The measured result for this traffic, which overrides the rules."]
    accept_command: Annotated[str | None, "A command that accepts this traffic from its peers; null if no safe one is known."] = None
    is_permanent: Annotated[bool, "The command also changes the stored configuration."] = False
    has_placeholder: Annotated[bool, "The command has the word ADDRESSES in place of the peers."] = False
    peers_gap: Annotated[str, "Why the command may not cover all peers; empty if it does."] = ""


class _PacketTest(Struct, frozen=True):
    """A simulated packet, and the firewall's verdict on it."""

    packet: FirstPacket
    verdict: FilterResult
    clients: list[str] | None = None  # the senders that the verdict applies to; None for all
    depends_on_length: bool = False  # packets of other lengths pass


# The rank of each (verdict of the rules, measured outcome), worst first. "live" means that only existing connections work.
_RANKS: dict[tuple[str | None, str | None], int] = {
    ("blocks", "fails"): 0,
    ("undecidable", "fails"): 1,
    ("blocks", None): 2,
    ("blocks", "live"): 3,
    ("undecidable", None): 4,
    ("undecidable", "live"): 5,
    ("blocks", "works"): 6,
    ("undecidable", "works"): 6,
}
_HARMLESS_RANK = 7
_RECENT_REFUSAL_S = 600  # an idle agent sends nothing


@fleet_fact("firewall_ports")
def build_firewall_ports(
    fleet: Fleet, required_traffic: Mapping[str, list[list[RequiredTraffic]]], traffic: Traffic
) -> Built[Iterable[FirewallPort]]:
    """List each host firewall's verdict on the traffic that the host's roles need.

    This covers incoming traffic, outgoing tunnel packets, and the agent's connections to ZooKeeper, Cassandra and its minion.
    """
    ports: list[FirewallPort] = []
    get_actual_macs = cache(lambda: actual_macs(fleet))
    for host in fleet.hosts:
        firewall = _HostFirewall(host, traffic, get_actual_macs)
        # Keep only the worst result among the servers on a port. The quoted rule shows which of them it blocks.
        ports += (min(map(firewall.evaluate, servers), key=_severity_rank) for servers in required_traffic[host.name])
    return ports, about(evidence=["underlay.firewall"], shared=fleet.topology_evidence("topology.rest"))


def _severity_rank(port: FirewallPort) -> int:
    """Return a sort key that puts the most certainly blocked traffic first. Measured traffic weighs more than the rules' verdict."""
    verdict = "blocks" if port.verdict in ("drop", "reject", "redirect") else port.verdict
    return _RANKS.get((verdict, port.measured.outcome), _HARMLESS_RANK)


class _HostFirewall:
    """An evaluator for one host's firewall rules."""

    def __init__(self, host: Host, traffic: Traffic, get_actual_macs: Callable[[], dict[str, str]]) -> None:
        self._host = host
        self._traffic = traffic
        rules = host.facts["firewall"]
        self._rules = with_resolved_macs(rules, host, get_actual_macs) if rules else None
        self._why_rules_unknown = _why_rules_are_unknown(host, self._rules)
        self._filters_incoming = self._rules is not None and not is_unfiltered(self._rules, outgoing=False)
        self._filters_outgoing = self._rules is not None and not is_unfiltered(self._rules, outgoing=True)

    def evaluate(self, service: RequiredTraffic) -> FirewallPort:
        """Return the firewall's verdict on a service's traffic, with a command that admits it if it may be blocked.

        If the rules distinguish between senders, the worst verdict is returned. If the rules are unknown, or a blocking verdict cannot be
        trusted, the entry has a reason instead of a verdict.
        """
        blank_entry = _without_verdict(self._host, service)
        if self._rules is None or self._why_rules_unknown:
            return replace(blank_entry, reason=self._why_rules_unknown)
        packets = [service.packet, service.packet.reply()] if service.has_reply else [service.packet]
        filtered = [packet for packet in packets if (self._filters_outgoing if packet.outgoing else self._filters_incoming)]
        if not filtered:
            return replace(blank_entry, verdict="accept", rule="no rule can stop it")
        networks = list(networks_of(self._host))
        tests = [test for packet in filtered for test in _try_lengths(self._rules, replace(service, packet=packet), networks)]
        results = [(self._with_verdict(blank_entry, test), test.packet) for test in tests]
        worst, packet = min(results, key=lambda result: _severity_rank(result[0]))
        worst = replace(worst, vm_ports=_blocked_vms(service, tests))
        doubt = self._why_untrusted(service, worst)
        if doubt:
            return replace(blank_entry, reason=doubt)
        if worst.verdict == "accept" or packet.is_reply:
            return worst
        fix = fix_for(self._host, self._rules, replace(service, packet=packet))
        if fix is None:
            return worst
        return replace(
            worst, accept_command=fix.command, is_permanent=fix.is_permanent, has_placeholder=fix.has_placeholder, peers_gap=fix.peers_gap
        )

    def _with_verdict(self, port: FirewallPort, test: _PacketTest) -> FirewallPort:
        """Return a copy of an entry with a test packet's verdict and, unless that is "accept", the outcome measured for real traffic.

        Some rules, such as rate limits, are "undecidable" for a single packet. If such a rule targets this service, the entry also gets the
        number of packets that it stopped between the two samples.
        """
        verdict = test.verdict
        port = replace(port, rule=verdict.quoted_rule, listed_rule=verdict.rule, packets=verdict.packets)
        if _is_proved_by_log(self._host, port.service, verdict):
            return replace(port, verdict=cast(Outcome, verdict.blocking_action))
        measured = UNMEASURED
        if verdict.outcome != "accept":
            measured = self._traffic.observed_outcome(port.host, port.key, test.clients, stopped_by=verdict.blocking_action)
        # What got through may have had another length, or may have begun before a NAT rule was added.
        may_be_other_traffic = test.depends_on_length or verdict.outcome == "redirect"
        if may_be_other_traffic and measured.outcome != "fails":
            measured = UNMEASURED
        is_tunnel = port.service in ("tunnel", "vtep")
        if self._rules and verdict.outcome == "undecidable" and is_aimed_at(self._rules, verdict.rule, test.packet, is_tunnel):
            passed = self._traffic.tunnel_packets(port.host, port.key)
            port = replace(port, is_aimed=True, new_packets=_newly_stopped_packets(self._rules, verdict.rule), passed=passed)
            # A rate limit lets some packets through. So ignore working traffic, unless the rule is known to have stopped nothing.
            may_have_stopped_packets = port.new_packets != 0  # None means unknown
            if may_have_stopped_packets and measured.outcome != "fails":
                measured = UNMEASURED
        return replace(
            port,
            source=port.source if test.packet.is_reply else test.packet.source or None,
            verdict=verdict.outcome,
            is_reply=test.packet.is_reply,
            length=test.packet.length if test.depends_on_length else None,
            measured=measured,
        )

    def _why_untrusted(self, service: RequiredTraffic, port: FirewallPort) -> str:
        """Return the reason why a verdict other than "accept" should not be reported, or "" if it can be trusted.

        Either the host may not need the traffic at all, or its addresses are not fully known.
        """
        host = self._host
        if port.verdict == "accept":
            return ""
        if service.why_maybe_unneeded:
            return service.why_maybe_unneeded
        # The ingress address and interface are unknown if the host listed only some of them.
        if not host.is_complete("addresses"):
            return host.why_missing("addresses")
        # The verdict depends on the source and destination addresses.
        if port.verdict == "undecidable" and host.facts["addresses"] is None:
            return host.why_missing("addresses")
        return ""


def _is_proved_by_log(host: Host, service: str, verdict: FilterResult) -> bool:
    """Return whether a rule may drop the agent's datagrams to its minion, and the agent has recently logged that they were refused."""
    if service != "minion" or not verdict.blocking_action:
        return False
    log = host.agent["log"]
    refusals = (group for group in (log["messages"] if log else ()) if group["signature"] == "send_refused")
    return any(group["age_s"] is not None and group["age_s"] <= _RECENT_REFUSAL_S for group in refusals)


def _blocked_vms(service: RequiredTraffic, tests: Iterable[_PacketTest]) -> list[str]:
    """Return the ports of the VMs that lose the service if it is blocked, or an empty list if that is all or none of the host's."""
    if service.name != "metadata":
        return list(service.vm_ports)
    blocked = [test for test in tests if test.verdict.blocking_action]
    if any(test.clients is None for test in blocked):
        return []
    return sorted({client for test in blocked for client in test.clients or ()})


def _newly_stopped_packets(firewall: Firewall, rule: str) -> int | None:
    """Return how many packets the rule with this text stopped between the two samples, or None without a second sample."""
    if firewall["new_drops"] is None:
        return None
    return sum(drops["packets"] for drops in firewall["new_drops"] if drops["rule"] == rule)


def _why_rules_are_unknown(host: Host, firewall: Firewall | None) -> str | None:
    """Return the reason why the host's firewall rules are missing or incomplete, or None if all of them are known."""
    if firewall is None:
        return host.why_missing("firewall")
    has_nftables = host.facts["kernel"] and host.facts["kernel"]["nftables_in_use"]
    are_listed_by_iptables = firewall["loaded"] and firewall["uses_nftables"]
    if has_nftables and not are_listed_by_iptables and firewall["nftables"] is None:
        return "underlay.firewall: the host has nftables rules, but nft is not installed or could not list them"
    # A truncated rule may decide what happens to packets that the others don't match.
    if not host.is_complete("firewall"):
        return host.why_missing("firewall")
    return None


def _without_verdict(host: Host, service: RequiredTraffic) -> FirewallPort:
    """Build the entry that describes a service's traffic on a host, before any firewall verdict is filled in."""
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


def _try_lengths(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> list[_PacketTest]:
    """Evaluate the firewall for a service's packet from all its senders, in every length that the rules tell apart."""
    lengths = lengths_to_try(firewall, service.lengths)
    if not lengths:
        return _try_senders(firewall, service, networks)
    packets = map(service.packet.with_length, lengths)
    tests = [test for packet in packets for test in _try_senders(firewall, replace(service, packet=packet), networks)]
    some_pass = any(test.verdict.outcome == "accept" for test in tests)
    tests = [replace(test, depends_on_length=some_pass) for test in tests]
    if service.packet.protocol != "tcp":
        return tests
    handshake = replace(service.packet, length=service.lengths.start)
    return [*_try_senders(firewall, replace(service, packet=handshake), networks), *tests]


def _try_senders(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> list[_PacketTest]:
    if service.senders_guessed:
        return [_try_guessed_senders(firewall, service, networks)]
    return _try_known_senders(firewall, service, networks)


def _try_known_senders(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> list[_PacketTest]:
    """Evaluate one packet for each group of a service's senders that the firewall rules treat alike.

    Each result names the clients that it applies to, or has None (all clients) if every group gets the same outcome. A service that lists
    no senders is tested with its typical packet.

    Args:
        networks: ("address/length", interface) for each of the host's addresses.
    """
    if not service.senders and not service.unmeasured_senders:
        return [_PacketTest(service.packet, verdict_of(firewall, service.packet, networks))]
    address_by_client = service.senders
    clients_by_address = group_by(address_by_client, lambda client: address_by_client[client])
    # Senders whose traffic was not measured form separate groups, so that other senders' measurements do not vouch for them.
    tests = []
    for peers in (tuple(clients_by_address), service.unmeasured_senders):
        for addresses in peer_classes(firewall, peers, service.packet.outgoing):
            packet = service.packet.with_peer(min(addresses))
            clients = [client for address in addresses for client in clients_by_address.get(address, ())]
            tests.append(_PacketTest(packet, verdict_of(firewall, packet, networks), clients))
    if len({test.verdict.outcome for test in tests}) == 1:
        return [replace(test, clients=None) for test in tests]
    return tests


def _try_guessed_senders(firewall: Firewall, service: RequiredTraffic, networks: list[tuple[str, str]]) -> _PacketTest:
    """Evaluate the firewall for a service whose real clients are unknown, using the hosts that might be its clients.

    Rules that block networks outside the fleet are ignored. If a candidate is blocked but some specific network or interface is allowed,
    the restriction is taken to be deliberate, and the verdict is "accept". Otherwise all candidates must get the same verdict, or it is
    "undecidable".

    Args:
        networks: ("address/length", interface) for each of the host's addresses.
    """
    packets = [replace(service.packet, source=address) for address in service.senders.values()] or [service.packet]
    tests = [_PacketTest(packet, verdict_of(firewall, packet, networks)) for packet in packets]
    first_blocked = next((test for test in tests if test.verdict.outcome != "accept"), None)
    if first_blocked is None:
        return tests[0]
    for packet in dict.fromkeys(_packets_that_may_be_allowed(firewall, service.packet, networks)):
        verdict = verdict_of(firewall, packet, networks)
        if verdict.outcome == "accept":
            return _PacketTest(packet, verdict)
    if any(test.verdict.outcome != first_blocked.verdict.outcome for test in tests):
        return _PacketTest(first_blocked.packet, replace(first_blocked.verdict, outcome="undecidable"))
    return first_blocked


def _packets_that_may_be_allowed(firewall: Firewall, packet: FirstPacket, networks: list[tuple[str, str]]) -> Iterator[FirstPacket]:
    """Yield variants of a packet: one from each source network that a rule names, and one through each of the host's interfaces.

    Args:
        networks: ("address/length", interface) for each of the host's addresses.
    """
    for network in peer_networks(firewall):
        first_address = re.split("[/-]", network)[0]
        yield replace(packet, source=first_address)
    for _network, link in networks:
        yield replace(packet, link=link)
