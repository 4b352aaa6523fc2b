# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check each agent's datapath flows against the virtual topology (docs/internals/verdict.md#confirmation).

Each sampled flow is replayed: its packet is run through the simulator. An agent whose flows disagree may have missed a topology change.
"""

from __future__ import annotations

import sys
from collections import ChainMap, Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import Annotated

from msgspec import Struct, field

from .....module_utils._host.overlay.flow_sample import COMMAND, Ends, Handshakes, SampledFlow
from ...grouping import group_by
from ...network.ip import MalformedAddress
from ...network.packet import ARP, ARP_REQUEST, ICMP, IPV4, TCP, UDP, Packet, is_multicast_mac
from ...texts import sentence
from ...topology.explain import drops, names
from ...topology.explain.events import Event
from ...topology.history_window import HistoryWindow
from ...topology.model import NotSimulated, Topology
from ...topology.model.history import Since
from ...topology.simulation import Disposition, SimulatedPath
from ...topology.simulation.outcome import StepKind
from ...topology.simulation.revalidation import Agreement, InstalledFlow, Revalidator, objects_on_path
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .packet_processing import FLOW_LIFETIME_S, has_stopped

_PROTOCOLS = {"tcp": TCP, "udp": UDP, "icmp": ICMP, "arp": ARP_REQUEST}
_MIN_AGENTS_TO_OUTVOTE = 3  # if this many agents contradict the simulator in the same way, it may be wrong itself
_RECENT_S = 300
_FLOWS_PER_RUN = 6000
_MIN_FLOWS = 10
MAX_FLOWS = 200  # in the sample of one host
_MAX_EXPLAINED = 3  # flows per host whose missed change is looked up, which means rebuilding earlier topologies


class RevalidatedFlows(HostEntry, kw_only=True):
    """The flows from one interface that contradict the same simulated outcome, or all flows of a host on which none does."""

    confirmed: Annotated[int | None, "Flows that forward IP packets as the topology says (count)."] = 0
    interface: Annotated[str, "Where they enter."] = ""
    ending: Annotated[str, "Their simulated outcome and its location, which stay the same when their peers change."] = ""
    source: Annotated[str, "The source address of one of them."] = ""
    destination: Annotated[str, "Its destination address."] = ""
    actual: Annotated[str, "What that one does, as a clause; empty if none disagrees."] = ""
    expected: Annotated[str, "What the topology says instead, as a clause."] = ""
    path: Annotated[str, "UUIDs of the objects that decide that, separated by spaces."] = ""
    vm_ports: Annotated[list[str], "UUIDs of the ports at which it enters and should end."] = field(default_factory=list)
    changed: Annotated[str | None, "The topology change that made the flow wrong, as a clause."] = None
    may_linger: Annotated[bool, "It may be left from a change of the last minute."] = False
    sampled_at: Annotated[float | None, "When the host was sampled, in seconds since 1970."] = None
    outdated_at: Annotated[float | None, "When a change of the last minutes made it wrong, in seconds since 1970."] = None
    traffic: Annotated[str, "Its ingress port, destination, service and ending."] = ""
    agreeing: Annotated[list[str], "The same for each flow of the host that agrees; only in a confirmation."] = field(default_factory=list)
    outvotes_us: Annotated[bool, "Several agents do the same, or its connections are answered, and nothing supports the simulator."] = False
    is_answered: Annotated[bool, "The topology drops its packets, but its new connections are answered."] = False


class FlowCounts(Struct, kw_only=True):
    """The totals of the flow replay."""

    installed: Annotated[int, "Flows on the hosts that gave a sample (count)."]
    replayed: Annotated[int, "Those that were simulated (count)."]
    agreeing: Annotated[int, "Those that do what the topology says (count)."]
    undecided: Annotated[int, "Those that depend on state that only the agent has (count)."]


class FlowReplay(Struct, frozen=True):
    """A sampled datapath flow, and the result of simulating its packet in the virtual topology.

    Attributes:
        verdict: Whether the flow "agrees" or "disagrees" with the simulation, or that is "undecided".
        outcome: What the topology does with the packet, treated as a request.
        handshakes: The TCP handshake counts of the flow's conversation; None if the sample has none.
    """

    host: Host
    revalidator: Revalidator
    flow: InstalledFlow
    verdict: Agreement
    outcome: SimulatedPath
    handshakes: Handshakes | None

    @property
    def termination(self) -> str:
        """How and where the simulation ends, as "<disposition> at <UUID of the port or device>"."""
        termination = self.outcome.terminations[0]
        return f"{termination.disposition.value} at {termination.port or termination.device}"

    @property
    def decision(self) -> tuple[str, str]:
        """The simulated (termination, service). Flows on any host that share this pair test the same decision of the simulator."""
        return self.termination, names.service(self.outcome.terminations[0].packet)

    @property
    def traffic_key(self) -> str:
        """The key "<ingress port> <destination> <termination> <service>".

        If a later flow with the same key agrees with the topology, the agent has caught up.
        """
        return " ".join([self.flow.port_id, self.flow.received.destination, *self.decision])

    @property
    def may_miss_unknown_port(self) -> bool:
        """Whether the flow drops or readdresses a unicast packet that the topology floods to some VMs, one of which may be its receiver."""
        floods = (step for step in self.outcome.steps if step.kind is StepKind.FLOOD)
        is_flooded = any(not is_multicast_mac(step.packet.destination_mac) for step in floods)
        sent = self.flow.sent
        addresses = {(delivery.packet.source, delivery.packet.destination) for delivery in self.outcome.deliveries}
        return is_flooded and bool(addresses) and (sent is None or (sent.source, sent.destination) not in addresses)

    @property
    def has_failed(self) -> bool:
        """Whether a new connection of this flow was dropped, or got no reply."""
        return self.flow.is_opening and (self.flow.sent is None or bool(self.handshakes and self.handshakes["failed"]))

    def was_answered_since_change(self, uuids: Iterable[str] = ()) -> bool:
        """Return whether a new connection got its reply when no flow from before the last change could be left.

        Args:
            uuids: The objects whose changes count, besides those on the flow's path. Only NSDB shows when they were written.
        """
        topology = self.revalidator.topology
        if not (self.handshakes and self.handshakes["completed"] and self.host.collected_at) or topology.origin.source != "nsdb":
            return False
        idle_s = FLOW_LIFETIME_S if self.handshakes["idle_s"] is None else self.handshakes["idle_s"]  # an older record lacks it
        written_at = max((topology.write_times_s.get(uuid, 0) for uuid in (*uuids, *objects_on_path(topology, self.outcome))), default=0)
        return self.host.collected_at - idle_s - written_at > FLOW_LIFETIME_S

    def matches_traffic_key(self, traffic: str) -> bool:
        """Return whether this flow has the ingress port, destination and service in another flow's `traffic` key.

        The termination in the middle of the key is ignored, because the topology may have changed since.
        """
        _termination, service = self.decision
        return traffic.startswith(f"{self.flow.port_id} {self.flow.received.destination} ") and traffic.endswith(f" {service}")


def sample_size(host_count: int | None) -> int:
    """Return how many flows each host should sample, dividing the run's budget among the hosts.

    Args:
        host_count: None if it is unknown, as when the fleet is collected in slices. Each host then samples the minimum.
    """
    share = _FLOWS_PER_RUN // host_count if host_count else 0
    return max(_MIN_FLOWS, min(MAX_FLOWS, share))


@intermediate("replays")
def build_replays(fleet: Fleet) -> list[FlowReplay]:
    """Simulate each sampled flow that enters at a bound port, and compare the result with what the flow does.

    Hosts whose agent is down or hung are skipped.
    """
    topology = fleet.topology
    ports = {(binding.host_id, binding.interface): binding.port for binding in fleet.bindings}
    zones = {zone.id: {member.address: member.host_id for member in zone.members.known} for zone in topology.zones.values()}
    memberships = group_by(topology.zone_members.known, lambda member: member.host_id)
    replays = []
    for host in fleet.agents:
        sample = host.facts["flow_sample"]
        host_id = host.host_id or ""
        if not sample or _has_no_working_agent(fleet, host):
            continue
        interfaces: dict[int | None, str] = {port["number"]: port["name"] for port in host.datapath["ports"] or ()}
        tunnel_hosts = ChainMap(*(zones.get(member.zone_id, {}) for member in memberships.get(host_id, ())))
        revalidator = Revalidator(topology, host_id, frozenset(interfaces.values()), tunnel_hosts)
        for sampled in sample["flows"]:
            port_id = ports.get((host_id, interfaces.get(sampled["in_port"], "")))
            if port_id:
                flow = _to_installed_flow(sampled, port_id, sampled["tunnel_to"] or interfaces.get(sampled["out_port"]))
                verdict, outcome = revalidator.replay(flow)
                replays.append(FlowReplay(host, revalidator, flow, verdict, outcome, sampled["handshakes"]))
    return replays


def _has_no_working_agent(fleet: Fleet, host: Host) -> bool:
    """Return whether the host's agent is stopped, dead in NSDB, or hung.

    Such an agent leaves stale flows behind, but its failure is reported as a cause of its own.
    """
    return host.agent["running"] is False or fleet.is_agent_dead(host.host_id or "") or has_stopped(host)


def _to_installed_flow(sampled: SampledFlow, port_id: str, output: str | None) -> InstalledFlow:
    """Convert a sampled datapath flow to the form that the simulator checks.

    Args:
        port_id: The UUID of the virtual port at which the flow enters.
        output: The tunnel address or local interface that the flow sends to, if any.
    """

    def packet(ends: Ends) -> Packet:
        ether_type = ARP if sampled["protocol"] == "arp" else IPV4
        return Packet(**ends, protocol=_PROTOCOLS[sampled["protocol"]], ether_type=ether_type, ttl=sampled["ttl"], tos=sampled["tos"])

    sent = packet(sampled["sent"]) if sampled["sent"] else None
    return InstalledFlow(port_id, packet(sampled["received"]), sampled["is_opening"], sent, output)


def with_sample_provenance[T](fleet: Fleet, fact: T) -> Built[T | None]:
    """Return (fact, provenance) for a fleet fact derived from flow samples. The fact becomes None if no agent's sample was read."""
    if fleet.agents and all(host.collection_state("flow_sample") == "unknown" for host in fleet.agents):
        return None, about("unknown", fleet.agents[0].why_missing("flow_sample"))
    return fact, about(evidence=[COMMAND])


@fleet_fact("flow_counts")
def build_flow_counts(fleet: Fleet, replays: list[FlowReplay]) -> Built[FlowCounts | None]:
    """Count the flows that are installed, were replayed, and agree with the topology."""
    verdicts = Counter(replay.verdict for replay in replays)
    installed = sum(sample["installed"] for host in fleet.agents if (sample := host.facts["flow_sample"]))
    counts = FlowCounts(installed=installed, replayed=len(replays), agreeing=verdicts["agrees"], undecided=verdicts["undecided"])
    return with_sample_provenance(fleet, counts)


@fleet_fact("revalidated_flows")
def build_revalidated_flows(fleet: Fleet, replays: list[FlowReplay]) -> Built[Iterable[RevalidatedFlows]]:
    """List each agent's flows that contradict the topology, or one summary entry for an agent that has none."""
    by_host = group_by(replays, lambda replay: replay.host.name)
    outvoted = _outvoted_decisions(replays)
    window = _history_window(fleet.topology)
    recent_window = _history_window(fleet.topology, _RECENT_S)
    entries = []
    for host in fleet.agents:
        host_replays = by_host.get(host.name, [])
        entries += _disagreements(host_replays, outvoted, window, recent_window) or [_agreement_entry(host, host_replays)]
        if host.is_collected_again:
            # A confirmation round needs the correct flows too, to see whether the agent has caught up. One entry per host holds them.
            entries[-1].agreeing = sorted({replay.traffic_key for replay in host_replays if replay.verdict == "agrees"})
    # If a missed topology change explains a disagreement on any host, the simulator is right about that termination.
    explained_terminations = {entry.ending for entry in entries if entry.changed}
    for entry in entries:
        if entry.ending in explained_terminations:
            entry.outvotes_us = False  # the agents' majority no longer casts doubt on the simulator
    return entries, about(evidence=[COMMAND])


def _agreement_entry(host: Host, replays: Sequence[FlowReplay]) -> RevalidatedFlows:
    """Build the entry for a host on which no flow contradicts the topology.

    `confirmed` counts the flows that forward IPv4 packets as simulated. It is None if the sample or the datapath was not read in
    full, or if a flow cannot be judged because a bridge has forgotten where the receiver is.
    """
    for subsystem in ("flow_sample", "datapath"):
        lacks_data = host.collection_state(subsystem) == "unknown" or not host.is_complete(subsystem)
        if lacks_data and host.collection_state("flow_sample") != "not_applicable":
            return RevalidatedFlows(host=host.name, confirmed=None, reason=host.why_missing(subsystem))
    if doubtful := next((replay.flow for replay in replays if replay.may_miss_unknown_port), None):
        return RevalidatedFlows(
            host=host.name,
            confirmed=None,
            reason=(
                f"a flow drops or translates packets for {doubtful.received.destination}, and no MAC table says which port has that address"
            ),
        )
    forwarding = (replay for replay in replays if replay.flow.sent and replay.flow.sent.ether_type == IPV4)
    return RevalidatedFlows(host=host.name, confirmed=sum(replay.verdict == "agrees" for replay in forwarding))


def _outvoted_decisions(replays: Sequence[FlowReplay]) -> set[tuple[str, str]]:
    """Return the simulator's decisions, as (termination, service), that are in doubt because the agents outvote them.

    No flow agrees with such a decision. Either at least three agents disagree in the same way: the simulated reason is the same, and
    their flows all drop or all forward. Or the decision is a drop, but new connections were answered and none failed.
    """
    supported = {replay.decision for replay in replays if replay.verdict == "agrees"}
    unsupported = [replay for replay in replays if replay.verdict == "disagrees" and replay.decision not in supported]
    answered = {replay.decision for replay in unsupported if _is_answered_although_dropped(replay)}
    answered -= {replay.decision for replay in replays if replay.has_failed}
    by_kind = group_by(unsupported, lambda replay: (replay.outcome.terminations[0].reason, replay.flow.sent is None))
    widespread = (group for group in by_kind.values() if len({replay.host for replay in group}) >= _MIN_AGENTS_TO_OUTVOTE)
    return answered.union(replay.decision for group in widespread for replay in group)


def _is_answered_although_dropped(replay: FlowReplay) -> bool:
    return replay.outcome.disposition is Disposition.DROPPED and replay.was_answered_since_change()


def _history_window(topology: Topology, max_age_s: int = sys.maxsize) -> HistoryWindow | None:
    """Return the topology's history as far back as ZooKeeper's log reaches, up to max_age_s; None without a usable log."""
    history = topology.history
    if history is None or history.until_ms < history.since_ms:
        return None
    return HistoryWindow(topology, Since(ago_s=min(max_age_s, (history.until_ms - history.since_ms) // 1000)))


def _disagreements(
    replays: Sequence[FlowReplay], outvoted: set[tuple[str, str]], window: HistoryWindow | None, recent_window: HistoryWindow | None
) -> list[RevalidatedFlows]:
    """Build an entry for each group of one host's wrong flows that share an ingress port and a simulated termination.

    The first few are traced to a topology change that the agent missed. One such change shows that the agent is at fault rather than the
    simulator. If the change is older than a flow's lifetime, waiting for the flows to expire will not help.

    Args:
        outvoted: The simulator's decisions that several agents contradict and none supports.
        window: The topology's whole known history; None without ZooKeeper's log.
        recent_window: The last five minutes of that history.
    """
    disagreeing = [replay for replay in replays if replay.verdict == "disagrees"]
    by_ends = group_by(disagreeing, lambda replay: (replay.flow.port_id, replay.termination))

    def preference(replay: FlowReplay) -> tuple[object, ...]:
        """Prefer a flow that opens a connection as the example, because it cannot be a reply, and then one that was answered."""
        return not replay.flow.is_opening, not (replay.decision in outvoted and _is_answered_although_dropped(replay)), replay.decision

    examples = [min(group, key=preference) for _ends, group in sorted(by_ends.items())]
    entries = list(map(_disagreement_entry, examples))
    change_ages_s = []
    for entry, replay in zip(entries, examples[:_MAX_EXPLAINED], strict=False):
        # Rebuilding earlier topologies is expensive, and most disagreements are gone by the confirmation round.
        should_search_history = replay.host.is_collected_again or replay.decision in outvoted
        if window and should_search_history and (event := _missed_change(window, replay, entry.path.split())):
            entry.changed = event.text
            change_ages_s.append(event.age_s)
    for entry, replay in zip(entries, examples, strict=True):
        entry.may_linger = max(change_ages_s, default=0) <= FLOW_LIFETIME_S
        entry.outdated_at = _outdated_at(recent_window, replay, entry.path.split())
        entry.outvotes_us = replay.decision in outvoted and not change_ages_s
        entry.is_answered = _is_answered_although_dropped(replay)
    return entries


def _outdated_at(recent_window: HistoryWindow | None, replay: FlowReplay, path: Sequence[str]) -> float | None:
    """Return when a topology change made the flow wrong, in seconds since 1970; None if unknown.

    If ZooKeeper's log is missing or ends too early, the time of the last write to an object on the path is used instead.

    Args:
        path: The UUIDs of the topology objects that decide what happens to the flow's packet.
    """
    write_times_s = map(replay.revalidator.topology.write_times_s.get, path)
    written_at = max(filter(None, write_times_s), default=0)
    if recent_window is None or written_at * 1000 > recent_window.history.until_ms:
        return written_at or None
    event = _missed_change(recent_window, replay, path)
    return event.time_ms / 1000 if event and event.time_ms else None


def _missed_change(window: HistoryWindow, replay: FlowReplay, path: Sequence[str]) -> Event | None:
    """Find the change to one of the objects in `path` (UUIDs) that turned the flow from right to wrong, or return None.

    A change from before the agent started is a coincidence, because the agent cannot have missed it.
    """
    event = window.last_event_invalidating(partial(replay.revalidator.agrees_with, replay.flow), path)
    uptime_s = replay.host.agent["uptime_s"]
    if event and uptime_s and event.age_s > uptime_s:
        return None
    return event


def _disagreement_entry(replay: FlowReplay) -> RevalidatedFlows:
    """Build the entry that contrasts what a wrong flow does with what the topology requires."""
    topology = replay.revalidator.topology
    flow = replay.flow
    return RevalidatedFlows(
        host=replay.host.name,
        interface=str(topology.port(flow.port_id).interface),
        ending=replay.termination,
        sampled_at=replay.host.collected_at,
        traffic=replay.traffic_key,
        source=flow.received.source,
        destination=flow.received.destination,
        actual=_describe_actual(replay.revalidator, flow),
        expected=_describe_expected(topology, flow, replay.outcome),
        path=" ".join(objects_on_path(topology, replay.outcome)),
        vm_ports=sorted({flow.port_id, replay.outcome.terminations[0].port or flow.port_id}),
    )


def _describe_actual(revalidator: Revalidator, flow: InstalledFlow) -> str:
    """Describe what the installed flow does with its packet: drop it, or send it to another host or a local interface."""
    if flow.sent is None:
        return f"it drops {names.headers(flow.received)}"
    peer = revalidator.tunnel_hosts.get(flow.output)
    place = names.host(revalidator.topology, peer) if peer else flow.output
    packet = names.headers(flow.received)
    where = place or "a port that is gone"
    return sentence(t"it sends {packet} to {where} as {_describe_nat(flow.received, flow.sent)}", t"it sends {packet} to {where}")


def _describe_expected(topology: Topology, flow: InstalledFlow, outcome: SimulatedPath) -> str:
    """Describe what the topology does with the flow's packet: where it is delivered, why it is dropped, or how else it ends."""
    termination = outcome.terminations[0]
    if termination.disposition is Disposition.DELIVERED:
        port = topology.port(termination.port)
        host = names.host(topology, port.host_id)
        port_name = names.port(topology, port.id)
        nat = _describe_nat(flow.received, termination.packet)
        return sentence(t"that should go to {port_name} on {host} as {nat}", t"that should go to {port_name} on {host}")
    if termination.disposition is Disposition.DROPPED:
        with suppress(NotSimulated, MalformedAddress):
            return drops.explain(topology, termination, outcome.steps).text
    return sentence(t"that should be {termination.disposition.value} by {names.device(topology, termination.device)}")


def _describe_nat(received: Packet, sent: Packet) -> str:
    """Return the addresses after NAT as "source > destination", or "" if they are unchanged."""
    is_unchanged = (received.source, received.destination) == (sent.source, sent.destination)
    return "" if is_unchanged else f"{sent.source} > {sent.destination}"
