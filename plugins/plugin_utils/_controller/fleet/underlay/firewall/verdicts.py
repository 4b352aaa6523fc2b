# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate each host's firewall rules for the traffic that its roles need, and compare the verdicts with measured traffic."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import Annotated, cast

from msgspec import field
from msgspec.structs import replace

from ......module_utils._host.underlay.firewall import Firewall
from ....linux.netfilter.packet_filter import FilterResult, FilterVerdict
from ....linux.netfilter.rule_conditions import is_aimed_at
from ...builders import fleet_fact
from ...entry import UNMEASURED, Built, HostEntry, Measured, about
from ...hosts import Host
from ...index import Fleet
from ..observed_traffic import Traffic
from ..peer_routes import actual_macs
from ..required_traffic import RequiredTraffic
from .fixes import fix_for
from .host_filter import packet_filter_of
from .mac_rules import with_resolved_macs
from .trials import Trial, Trials


class FirewallPort(HostEntry, kw_only=True):
    """A host firewall's verdict on the traffic of one service, in one direction."""

    service: Annotated[
        str, "tunnel, vtep, zookeeper, zookeeper_peers, zookeeper_election, cassandra, cassandra_gossip, api, metadata, nova or minion."
    ]
    key: Annotated[str, "Protocol and port, followed by 'out' for outgoing traffic."]
    outgoing: Annotated[bool, "Whether the host sends this traffic rather than receives it."]
    protocol: Annotated[str, "Protocol."]
    port: Annotated[int | None, "Destination port; null for a protocol without ports."] = None
    source: Annotated[str | None, "Address of a host that sends such packets; null for anywhere."] = None
    verdict: Annotated[FilterVerdict | None, "The firewall's verdict."] = None
    vm_ports: Annotated[list[str], "If it would cut off only some VMs, the UUIDs of their ports."] = field(default_factory=list)
    is_reply: Annotated[bool, "The verdict is on the server's answers; the requests pass."] = False
    length: Annotated[int | None, "If packets of other lengths pass, a length that does not, in bytes."] = None
    rule: Annotated[str | None, "The rule or policy that decides, without its counters."] = None
    listed_rule: Annotated[str | None, "The same as the firewall's listing has it."] = None
    packets: Annotated[int | None, "The packet counter of that rule or policy."] = None
    is_aimed: Annotated[bool, "The verdict is undecidable, but the rule's counter is taken to include this service's packets."] = False
    is_uncleared: Annotated[bool, "It is undecidable and unmeasured, and no counter shows that the rule is stopping nothing."] = False
    new_packets: Annotated[
        int | None, "Packets that such a rule stopped between the two samples (count); null without a second sample."
    ] = None
    passed: Annotated[int | None, "For tunnels, the packets that their port carried in that direction and time (count)."] = None
    measured: Annotated[Measured, "The measured result for this traffic, which overrides the rules."]
    accept_command: Annotated[str | None, "A command that accepts this traffic from its peers; null if no safe one is known."] = None
    is_permanent: Annotated[bool, "The command also changes the stored configuration."] = False
    has_placeholder: Annotated[bool, "The command has the word ADDRESSES in place of the peers."] = False
    peers_gap: Annotated[str, "Why the command may not cover all peers; empty if it does."] = ""
    failed_command: Annotated[str, "The command whose lost output is the reason, if any."] = ""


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
        ports += map(firewall.evaluate_worst, required_traffic[host.name])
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
        self._failed_command = "underlay.firewall" if self._rules and _has_unlisted_nftables(host, self._rules) else ""
        self._trials = Trials(packet_filter_of(host, self._rules)) if self._rules else None

    def evaluate_worst(self, servers: Sequence[RequiredTraffic]) -> FirewallPort:
        """Return the worst verdict on the traffic with the servers on one port, with a command that admits all that may be blocked."""
        worst = min(map(self._evaluate, servers), key=_severity_rank)
        fix = fix_for(self._host, self._trials, servers) if self._trials and worst.verdict not in (None, "accept") else None
        if fix is None:
            return worst
        return replace(
            worst, accept_command=fix.command, is_permanent=fix.is_permanent, has_placeholder=fix.has_placeholder, peers_gap=fix.peers_gap
        )

    def _evaluate(self, service: RequiredTraffic) -> FirewallPort:
        """Return the firewall's verdict on a service's traffic.

        If the rules distinguish between senders, the worst verdict is returned. If the rules are unknown, or the verdict cannot be trusted,
        the entry has a reason instead of a verdict.
        """
        blank_entry = _without_verdict(self._host, service)
        if self._trials is None or self._why_rules_unknown:
            return replace(blank_entry, reason=self._why_rules_unknown, failed_command=self._failed_command)
        worst = replace(blank_entry, verdict="accept", rule="no rule can stop it")
        if self._trials.packet_filter.filters(service.packet):
            tests = self._trials.of(service)
            worst = min((self._with_verdict(blank_entry, test) for test in tests), key=_severity_rank)
            worst = replace(worst, vm_ports=_blocked_vms(service, tests))
        doubt = self._why_untrusted(service, worst)
        return replace(blank_entry, reason=doubt) if doubt else worst

    def _with_verdict(self, port: FirewallPort, test: Trial) -> FirewallPort:
        """Return a copy of an entry with a trial's verdict and, unless that is "accept", the outcome measured for real traffic."""
        verdict = test.verdict
        port = replace(port, rule=verdict.quoted_rule, listed_rule=verdict.rule, packets=verdict.packets)
        if _is_proved_by_log(self._host, port.service, verdict):
            return replace(port, verdict=cast(FilterVerdict, verdict.blocking_action))
        port = replace(
            port,
            source=test.packet.source or None,
            verdict=verdict.outcome,
            is_reply=verdict.is_reply,
            length=test.packet.length if test.depends_on_length else None,
            measured=UNMEASURED if verdict.outcome == "accept" else self._measured(port, test),
        )
        return self._with_counters(port, test, self._rules) if self._rules and verdict.outcome == "undecidable" else port

    def _measured(self, port: FirewallPort, test: Trial) -> Measured:
        verdict = test.verdict
        # A failure proves no rule whose effect is unknown. That stays a suspect.
        predicted = verdict.blocking_action if verdict.is_understood else ""
        measured = self._traffic.observed_outcome(port.host, port.key, test.clients, stopped_by=predicted)
        # What got through may have had another length, or may have begun before a NAT rule was added. The run's own connections are new.
        may_be_other_traffic = test.depends_on_length or (verdict.outcome == "redirect" and test.packet.kind != "service")
        return UNMEASURED if may_be_other_traffic and measured.outcome != "fails" else measured

    def _with_counters(self, port: FirewallPort, test: Trial, rules: Firewall) -> FirewallPort:
        """Add what the counter of an undecidable rule shows. If the rule targets this service, it counts the service's losses."""
        verdict = test.verdict
        new_packets = _newly_stopped_packets(rules, verdict.rule)
        may_be_stopping = verdict.packets is None or bool(new_packets) or not verdict.is_understood
        port = replace(port, is_uncleared=may_be_stopping and port.measured.outcome is None)
        if not verdict.is_understood or not is_aimed_at(rules, verdict.rule, test.packet, is_tunnel=port.service in ("tunnel", "vtep")):
            return port
        port = replace(port, is_aimed=True, new_packets=new_packets, passed=self._traffic.tunnel_packets(port.host, port.key))
        # A rate limit lets some packets through. So ignore working traffic, unless the rule is known to have stopped nothing.
        return replace(port, measured=UNMEASURED) if new_packets != 0 and port.measured.outcome != "fails" else port

    def _why_untrusted(self, service: RequiredTraffic, port: FirewallPort) -> str:
        """Return the reason why a verdict should not be reported, or "" if it can be trusted.

        Some tables may not be listed, the host may not need the traffic at all, or its addresses are not fully known.
        """
        host = self._host
        unlisted = self._rules["unlisted"] if self._rules else None
        if port.verdict == "accept" or (port.verdict == "undecidable" and unlisted):
            return unlisted or ""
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


def _blocked_vms(service: RequiredTraffic, tests: Iterable[Trial]) -> list[str]:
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
    if _has_unlisted_nftables(host, firewall):
        return "underlay.firewall: the host has nftables rules, but nft is not installed or could not list them"
    # A truncated rule may decide what happens to packets that the others don't match.
    if not host.is_complete("firewall"):
        return host.why_missing("firewall")
    return None


def _has_unlisted_nftables(host: Host, firewall: Firewall) -> bool:
    has_nftables = host.facts["kernel"] and host.facts["kernel"]["nftables_in_use"]
    are_listed_by_iptables = firewall["loaded"] and firewall["uses_nftables"]
    return bool(has_nftables) and not are_listed_by_iptables and firewall["nftables"] is None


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
