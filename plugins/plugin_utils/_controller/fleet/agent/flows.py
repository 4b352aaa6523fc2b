# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether each agent's flows follow the virtual topology (docs/internals/confirmation.md)."""

from __future__ import annotations

import sys
from collections import ChainMap, Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import Annotated, TypeVar

from msgspec import Struct, field

from .....module_utils._host.overlay.flow_sample import COMMAND, Ends, Handshakes, SampledFlow
from ...network.ip import MalformedAddress
from ...network.packet import ARP, ARP_REQUEST, ICMP, IPV4, TCP, UDP, Packet
from ...texts import t
from ...topology.diff.history_window import HistoryWindow
from ...topology.explain import drops, names
from ...topology.explain.events import Event
from ...topology.model import NotSimulated, Topology, group_by
from ...topology.model.history import Since
from ...topology.simulation import Disposition, Outcome
from ...topology.simulation.revalidation import InstalledFlow, Revalidator, Verdict, objects_on_path
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .packet_processing import FLOW_LIFETIME_S, has_stopped

T = TypeVar("T")

_PROTOCOLS = {"tcp": TCP, "udp": UDP, "icmp": ICMP, "arp": ARP_REQUEST}
_AGENTS_TO_OUTVOTE_US = 3
_RECENT_S = 300
_FLOWS_PER_RUN = 6000
_MIN_FLOWS = 10
MAX_FLOWS = 200  # in the sample of one host
_MAX_EXPLAINED = 3  # flows of one host; for each, earlier topologies are built


class RevalidatedFlows(HostEntry, kw_only=True):
    """The flows from one interface that disagree with one ending; or all flows of a host on which none does."""

    confirmed: Annotated[int | None, "Flows that forward IP packets as the topology says (count)."] = 0
    interface: Annotated[str, "Where they enter."] = ""
    ending: Annotated[str, "How and where the topology ends them. Their peers may come and go."] = ""
    source: Annotated[str, "The source address of one of them."] = ""
    destination: Annotated[str, "Its destination address."] = ""
    actual: Annotated[str, "What that one does, as a clause; empty if none disagrees."] = ""
    expected: Annotated[str, "What the topology says instead, as a clause."] = ""
    path: Annotated[str, "UUIDs of the objects that decide that, separated by spaces."] = ""
    vm_ports: Annotated[list[str], "UUIDs of the ports at which it enters and should end."] = field(default_factory=list)
    changed: Annotated[str | None, "The change until which it was right, as a clause."] = None
    may_linger: Annotated[bool, "It may be left from a change of the last minute."] = False
    sampled_at: Annotated[float | None, "When the host was sampled, in seconds since 1970."] = None
    outdated_at: Annotated[float | None, "When a change of the last minutes made it wrong, in seconds since 1970."] = None
    traffic: Annotated[str, "Its ingress port, destination, service and ending."] = ""
    agreeing: Annotated[list[str], "The same for each flow of the host that agrees; only in a confirmation."] = field(default_factory=list)
    outvotes_us: Annotated[bool, "Several agents do the same, and nothing supports the simulator."] = False


class FlowCounts(Struct, kw_only=True):
    installed: Annotated[int, "Flows on the hosts that gave a sample (count)."]
    replayed: Annotated[int, "Those that were simulated (count)."]
    agreeing: Annotated[int, "Those that do what the topology says (count)."]
    undecided: Annotated[int, "Those that depend on state that only the agent has (count)."]


class FlowReplay(Struct, frozen=True):
    host: Host
    revalidator: Revalidator
    flow: InstalledFlow
    verdict: Verdict
    outcome: Outcome
    handshakes: Handshakes | None

    @property
    def termination(self) -> str:
        termination = self.outcome.terminations[0]
        return f"{termination.disposition.value} at {termination.port or termination.device}"

    @property
    def decision(self) -> tuple[str, str]:
        """The ending and the service. Flows of other agents with the same one put the simulator to the same test."""
        return self.termination, names.service(self.outcome.terminations[0].packet)

    @property
    def traffic(self) -> str:
        """What a later flow must share with this one to show that the agent has caught up."""
        return " ".join([self.flow.port_id, self.flow.received.destination, *self.decision])

    def carries(self, traffic: str) -> bool:
        """Tell whether this flow has that traffic, however the topology ends it now."""
        _termination, service = self.decision
        return traffic.startswith(f"{self.flow.port_id} {self.flow.received.destination} ") and traffic.endswith(f" {service}")


def sample_size(host_count: int | None) -> int:
    """Return how many flows each host samples if so many hosts share the run's budget. A slice does not know that number."""
    share = _FLOWS_PER_RUN // host_count if host_count else 0
    return max(_MIN_FLOWS, min(MAX_FLOWS, share))


@intermediate("replays")
def build_replays(fleet: Fleet) -> list[FlowReplay]:
    """The sampled flows that enter at a bound port."""
    topology = fleet.topology
    ports = {(binding.host_id, binding.interface): binding.port for binding in fleet.bindings}
    zones = {zone.id: {member.address: member.host_id for member in zone.members.known} for zone in topology.zones.values()}
    memberships = group_by(topology.zone_members.known, lambda member: member.host_id)
    replays = []
    for host in fleet.agents:
        sample, host_id = host.facts["flow_sample"], host.host_id or ""
        if not sample or _has_no_working_agent(fleet, host):
            continue
        interfaces: dict[int | None, str] = {port["number"]: port["name"] for port in host.datapath["ports"] or ()}
        tunnel_hosts = ChainMap(*(zones.get(member.zone_id, {}) for member in memberships.get(host_id, ())))
        revalidator = Revalidator(topology, host_id, frozenset(interfaces.values()), tunnel_hosts)
        for sampled in sample["flows"]:
            port_id = ports.get((host_id, interfaces.get(sampled["in_port"], "")))
            if port_id:
                flow = _installed(sampled, port_id, sampled["tunnel_to"] or interfaces.get(sampled["out_port"]))
                replays.append(FlowReplay(host, revalidator, flow, *revalidator.replay(flow), sampled["handshakes"]))
    return replays


def _has_no_working_agent(fleet: Fleet, host: Host) -> bool:
    """An agent that is gone or hangs leaves old flows behind, and has a cause of its own."""
    return host.agent["running"] is False or fleet.is_dead(host.host_id or "") or has_stopped(host)


def _installed(sampled: SampledFlow, port_id: str, output: str | None) -> InstalledFlow:
    def packet(ends: Ends) -> Packet:
        ether_type = ARP if sampled["protocol"] == "arp" else IPV4
        return Packet(**ends, protocol=_PROTOCOLS[sampled["protocol"]], ether_type=ether_type, ttl=sampled["ttl"], tos=sampled["tos"])

    sent = packet(sampled["sent"]) if sampled["sent"] else None
    return InstalledFlow(port_id, packet(sampled["received"]), sampled["is_opening"], sent, output)


def from_samples(fleet: Fleet, fact: T) -> Built[T | None]:
    """Return a fact that rests on the samples of flows. It is unknown if none could be read."""
    if fleet.agents and all(host.state("flow_sample") == "unknown" for host in fleet.agents):
        return None, about("unknown", fleet.agents[0].why("flow_sample"))
    return fact, about(evidence=[COMMAND])


@fleet_fact("flow_counts")
def build_flow_counts(fleet: Fleet, replays: list[FlowReplay]) -> Built[FlowCounts | None]:
    """How many flows were replayed."""
    verdicts = Counter(replay.verdict for replay in replays)
    installed = sum(sample["installed"] for host in fleet.agents if (sample := host.facts["flow_sample"]))
    counts = FlowCounts(installed=installed, replayed=len(replays), agreeing=verdicts["agrees"], undecided=verdicts["undecided"])
    return from_samples(fleet, counts)


@fleet_fact("revalidated_flows")
def build_revalidated_flows(fleet: Fleet, replays: list[FlowReplay]) -> Built[Iterable[RevalidatedFlows]]:
    """What the replay of each agent's flows has shown."""
    by_host = group_by(replays, lambda replay: replay.host.name)
    outvoted = _outvoted_decisions(replays)
    window = _history_window(fleet.topology)
    recent = _history_window(fleet.topology, _RECENT_S)
    entries = []
    for host in fleet.agents:
        own = by_host.get(host.name, [])
        entries += _disagreements(own, outvoted, window, recent) or [_without_disagreement(host, own)]
        if host.is_collected_again:
            entries[-1].agreeing = sorted({replay.traffic for replay in own if replay.verdict == "agrees"})
    explained = {entry.ending for entry in entries if entry.changed}
    for entry in entries:
        entry.outvotes_us &= entry.ending not in explained
    return entries, about(evidence=[COMMAND])


def _without_disagreement(host: Host, replays: Sequence[FlowReplay]) -> RevalidatedFlows:
    for subsystem in ("flow_sample", "datapath"):
        if host.state("flow_sample") != "not_applicable" and (host.state(subsystem) == "unknown" or not host.is_complete(subsystem)):
            return RevalidatedFlows(host=host.name, confirmed=None, reason=host.why(subsystem))
    forwarding = (replay for replay in replays if replay.flow.sent and replay.flow.sent.ether_type == IPV4)
    return RevalidatedFlows(host=host.name, confirmed=sum(replay.verdict == "agrees" for replay in forwarding))


def _outvoted_decisions(replays: Sequence[FlowReplay]) -> set[tuple[str, str]]:
    """The simulator's decisions that no agent shares, and that several contradict in the same way."""
    shared = {replay.decision for replay in replays if replay.verdict == "agrees"}
    unsupported = (replay for replay in replays if replay.verdict == "disagrees" and replay.decision not in shared)
    by_kind = group_by(unsupported, lambda replay: (replay.outcome.terminations[0].reason, replay.flow.sent is None))
    widespread = (group for group in by_kind.values() if len({replay.host for replay in group}) >= _AGENTS_TO_OUTVOTE_US)
    return {replay.decision for group in widespread for replay in group}


def _history_window(topology: Topology, most_s: int = sys.maxsize) -> HistoryWindow | None:
    history = topology.history
    if history is None or history.until_ms < history.since_ms:
        return None
    return HistoryWindow(topology, Since(ago_s=min(most_s, (history.until_ms - history.since_ms) // 1000)))


def _disagreements(
    replays: Sequence[FlowReplay], outvoted: set[tuple[str, str]], window: HistoryWindow | None, recent: HistoryWindow | None
) -> list[RevalidatedFlows]:
    """The entries of one host. One missed change shows that its agent is at fault, and an old one that waiting will not help."""
    disagreeing = [replay for replay in replays if replay.verdict == "disagrees"]
    by_ends = group_by(disagreeing, lambda replay: (replay.flow.port_id, replay.termination))
    examples = [min(group, key=lambda replay: (not replay.flow.is_opening, replay.decision)) for _ends, group in sorted(by_ends.items())]
    entries = list(map(_entry, examples))
    ages_s = []
    for entry, replay in zip(entries, examples[:_MAX_EXPLAINED], strict=False):
        # Most first disagreements are gone at the second look, and not worth an earlier topology.
        is_worth_it = replay.host.is_collected_again or replay.decision in outvoted
        if window and is_worth_it and (event := _missed_change(window, replay, entry.path.split())):
            entry.changed = event.text
            ages_s.append(event.age_s)
    for entry, replay in zip(entries, examples, strict=True):
        entry.may_linger = max(ages_s, default=0) <= FLOW_LIFETIME_S
        entry.outdated_at = _outdated_at(recent, replay, entry.path.split())
        entry.outvotes_us = replay.decision in outvoted and not ages_s
    return entries


def _outdated_at(recent: HistoryWindow | None, replay: FlowReplay, path: Sequence[str]) -> float | None:
    """Return when the flow became wrong. Where ZooKeeper's log does not reach, the last write to an object on its path must do."""
    written_at = max(filter(None, map(replay.revalidator.topology.versions.get, path)), default=0)
    if recent is None or written_at * 1000 > recent.history.until_ms:
        return written_at or None
    event = _missed_change(recent, replay, path)
    return event.time_ms / 1000 if event and event.time_ms else None


def _missed_change(window: HistoryWindow, replay: FlowReplay, path: Sequence[str]) -> Event | None:
    """The change until which the flow was right. One from before the agent started is a coincidence."""
    event = window.last_ending(partial(replay.revalidator.agrees_with, replay.flow), path)
    uptime_s = replay.host.agent["uptime_s"]
    return None if event and uptime_s and event.age_s > uptime_s else event


def _entry(replay: FlowReplay) -> RevalidatedFlows:
    topology, flow = replay.revalidator.topology, replay.flow
    return RevalidatedFlows(
        host=replay.host.name,
        interface=str(topology.port(flow.port_id).interface),
        ending=replay.termination,
        sampled_at=replay.host.collected_at,
        traffic=replay.traffic,
        source=flow.received.source,
        destination=flow.received.destination,
        actual=_actual(replay.revalidator, flow),
        expected=_expected(topology, flow, replay.outcome),
        path=" ".join(objects_on_path(topology, replay.outcome)),
        vm_ports=sorted({flow.port_id, replay.outcome.terminations[0].port or flow.port_id}),
    )


def _actual(revalidator: Revalidator, flow: InstalledFlow) -> str:
    if flow.sent is None:
        return t("flows.drops", packet=names.headers(flow.received))
    peer = revalidator.tunnel_hosts.get(flow.output)
    place = names.host(revalidator.topology, peer) if peer else flow.output
    return t("flows.sends", packet=names.headers(flow.received), place=place or t("flows.nowhere"), nat=_nat(flow.received, flow.sent))


def _expected(topology: Topology, flow: InstalledFlow, outcome: Outcome) -> str:
    termination = outcome.terminations[0]
    if termination.disposition is Disposition.DELIVERED:
        port = topology.port(termination.port)
        host = names.host(topology, port.host_id)
        return t("flows.delivered", port=names.port(topology, port.id), host=host, nat=_nat(flow.received, termination.packet))
    if termination.disposition is Disposition.DROPPED:
        with suppress(NotSimulated, MalformedAddress):
            return drops.explain(topology, termination, outcome.steps).text
    return t("flows.ended", how=termination.disposition.value, device=names.device(topology, termination.device))


def _nat(received: Packet, sent: Packet) -> str:
    """The translated addresses; empty if they are unchanged."""
    is_unchanged = (received.source, received.destination) == (sent.source, sent.destination)
    return "" if is_unchanged else f"{sent.source} > {sent.destination}"
