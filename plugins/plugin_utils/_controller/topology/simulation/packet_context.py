# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of one simulated packet: its current headers, its position and the path so far."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NoReturn

from msgspec import Struct, field
from msgspec.structs import replace

from ...network.ip import parse_network
from ...network.packet import BROADCAST_ADDRESS, ICMP, IPV4, IcmpError, Packet, is_multicast_mac
from ..model import Condition, Port, Route, Rule, Topology
from .outcome import Disposition, DropReason, State, Step, StepKind, Termination


class Assumptions(Struct, frozen=True):
    """Inputs that affect a packet's outcome but are not stored in the topology.

    Attributes:
        arp_answers: All neighbours that answer a router's ARP requests, as {port UUID: {IP address: MAC address}}. If None, the owners of
            Neutron ports and the neighbours of uplinks are assumed to answer, and the outcome lists that as a condition.
        agent_metadata: Whether the agent serves metadata itself (agent.openstack.metadata.enabled), or None if unknown.
        snat_port: The port that dynamic SNAT picks. A rule whose range excludes it uses its first port. None means any port.
        routed_upstream: Whether to assume that the upstream routers have a route to every address, whatever BGP announces.
        vtep_server: An address that is taken for a server behind a hardware VTEP, if no VM on the VTEP's network has it.
        followed_copy: The port whose copy of a flooded frame is the only one of interest.
        treated_as_deleted: For what-if simulations, a rule or route to treat as deleted.
        condition_overrides: For what-if simulations, replacement conditions by rule.
    """

    arp_answers: Mapping[str, Mapping[str, str]] | None = None
    agent_metadata: bool | None = None
    snat_port: int | None = None
    routed_upstream: bool = False
    vtep_server: str | None = None
    followed_copy: Port | None = None
    treated_as_deleted: Rule | Route | None = None
    condition_overrides: Mapping[Rule, Condition] = field(default_factory=dict)


class Stop(Exception):
    """The end of a packet's path, raised when the packet is dropped or MidoNet answers it."""

    def __init__(self, termination: Termination) -> None:
        super().__init__(termination.disposition.value)
        self.termination = termination


class Choices:
    """The options that one simulation run takes at its branch points, such as a random choice among equal routes.

    Repeating the simulation with each result of alternatives() produces every outcome exactly once.
    """

    def __init__(self, preset: Sequence[int]) -> None:
        """Start a run that takes the option indexes in `preset` at its first branch points, and option 0 at all later ones."""
        self._preset = preset
        self._option_counts: list[int] = []

    def pick(self, count: int) -> int:
        """Return which of `count` options to take at the simulation's next branch point: the preset index, or 0 if none is left."""
        depth = len(self._option_counts)
        self._option_counts.append(count)
        return self._preset[depth] if depth < len(self._preset) else 0

    def alternatives(self) -> list[list[int]]:
        """Return the presets (lists of option indexes) for the branches that this simulation run left unexplored.

        After using up its own preset, the run took option 0 at every branch point. Each result follows the run up to one of those points,
        and takes another option there. For example, the preset [1] followed by a three-way branch gives [[1, 1], [1, 2]].
        """
        alternatives = []
        taken = list(self._preset)
        for option_count in self._option_counts[len(self._preset) :]:
            alternatives += [[*taken, option] for option in range(1, option_count)]
            taken.append(0)
        return alternatives


class GeneratedPacket(Struct, frozen=True):
    """A packet that MidoNet generates. It leaves by the port with the UUID `port` or, if that is None, is routed by its router."""

    packet: Packet
    port: str | None


class PacketContext(Struct):
    """All mutable state of one simulation run.

    Attributes:
        first_port: The port at which the packet arrived from a host, or None if MidoNet generated it.
        device: The UUID of the current bridge or router.
        current_port_id: The UUID of the port that the packet is passing through, or None inside a device.
        may_be_marked: Whether the packet has entered a port whose QoS policy may have changed its TOS byte.
        is_return: Whether the packet counts as a reply for connection tracking.
        direction_was_asked: Whether a rule has tested for forward or return flow, which makes the agent track the connection.
        packet_at_router_entry: The packet as it entered the current router, for quoting in ICMP errors.
        possible_snat_ports: The source ports that SNAT may have picked, in ascending order, if the exact port is unknown.
        answer: The reply or ICMP error that MidoNet has generated, if any.
        traversed_ids: The UUIDs of the ports and devices traversed so far.
        chains: The UUIDs of the chains entered so far.
        assumed_clauses: The assumptions made so far, as clauses.
    """

    topology: Topology
    assumptions: Assumptions
    choices: Choices
    state: State
    packet: Packet
    first_port: Port | None = None
    device: str = ""
    in_port: Port | None = None
    out_port: Port | None = None
    current_port_id: str | None = None
    devices_entered: int = 0
    mirrors_passed: int = 0
    may_be_marked: bool = False
    destination_rewritten: bool = False
    is_return: bool = False
    direction_was_asked: bool = False
    packet_at_router_entry: Packet | None = None
    possible_snat_ports: Sequence[int] | None = None
    answer: GeneratedPacket | None = None
    traversed_ids: set[str] = field(default_factory=set)
    chains: set[str] = field(default_factory=set)
    steps: list[Step] = field(default_factory=list)
    assumed_clauses: list[str] = field(default_factory=list)

    def rewrite(self, **headers: Any) -> None:
        """Replace header fields of the current packet."""
        self.packet = replace(self.packet, **headers)

    def update_agent_state(self, **state: Any) -> None:
        """Replace fields of the State that agents keep for later packets, such as `bindings` or `learned_macs`."""
        self.state = replace(self.state, **state)

    def add_step(self, kind: StepKind, rule: Rule | None = None, route: Route | None = None) -> None:
        """Append a step to the packet's path, with the current device, port and headers."""
        self.steps.append(Step(kind, self.device, self.packet, self.current_port_id, rule, route))

    def assume(self, condition: str) -> None:
        """Record an assumption on which the outcome depends, as a clause such as "10.0.0.2 answers ARP"."""
        if condition not in self.assumed_clauses:
            self.assumed_clauses.append(condition)

    def choose[T](self, options: Sequence[T], describe: Callable[[T], str]) -> T:
        """Return the option that this simulation run takes. simulate() repeats the run for each of the other options.

        Args:
            describe: A function that phrases the chosen option as an assumption, such as "DNAT picks port 80".
        """
        if len(options) == 1:
            return options[0]
        chosen = options[self.choices.pick(len(options))]
        self.assume(describe(chosen))
        return chosen

    def branch_on(self, condition: str, opposite: str) -> bool:
        """Branch on a fact that is unknown, and return whether this simulation run assumes `condition` rather than `opposite`.

        Both arguments are clauses for the operator. The choice holds for the rest of the run, and another run covers the other case.
        """
        if condition in self.assumed_clauses or opposite in self.assumed_clauses:
            return condition in self.assumed_clauses
        return self.choose((condition, opposite), str) == condition

    def termination(
        self, disposition: Disposition, reason: DropReason | None = None, rule: Rule | None = None, detail: str = ""
    ) -> Termination:
        """Build a Termination that ends the path at the current device and port, with the current headers."""
        return Termination(disposition, self.packet, self.device, self.current_port_id, reason, rule, detail)

    def drop(self, reason: DropReason, rule: Rule | None = None, detail: str = "") -> NoReturn:
        """Drop the packet at its current position, by raising Stop."""
        raise Stop(self.termination(Disposition.DROPPED, reason, rule, detail))

    def answer_with(self, packet: Packet, port: str | None) -> NoReturn:
        """Queue a reply that MidoNet generates itself, and end the request's path by raising Stop.

        Args:
            port: The UUID of the port by which the reply leaves, or None if the current router routes it.
        """
        self.answer = GeneratedPacket(packet, port)
        raise Stop(self.termination(Disposition.ANSWERED))

    def send_error(self, error: IcmpError, original: Packet | None) -> None:
        """Queue an ICMP error, to be sent back through the router port by which the packet entered.

        Nothing is sent without an input port that has an address, or for packets that must not trigger errors, such as broadcasts.

        Args:
            original: The packet to quote in the error. If None, nothing is sent.

        Raises:
            MalformedAddress: An address cannot be parsed.
        """
        port = self.in_port
        if original is None or port is None or not port.address or not _may_trigger_icmp_error(original, port):
            return
        packet = Packet(str(port.mac), original.source_mac, port.address, original.source, ICMP, error.type, error.code, quoted=original)
        self.answer = GeneratedPacket(packet, port.id)

    def drop_if_unloadable(self, device: str) -> None:
        """Drop the packet if the agent cannot load the bridge or router with this UUID.

        Loading a device requires all its ports, chains and groups (case chain-deleted/2). However, an agent that has already loaded the
        device does not notice a deleted chain (seen with a real agent; tests/recorded/BEHAVIOUR.md), so both cases are simulated.

        Raises:
            Stop: A chain or group is missing, and this run assumes that the agent started after the deletion.
        """
        missing = self.topology.missing_chains(device)
        if missing and self.branch_on(
            "the agent started after the chain was deleted", "the agent has run since before the chain was deleted"
        ):
            raise Stop(Termination(Disposition.DROPPED, self.packet, device, reason=DropReason.MISSING_CHAIN, detail=missing[0]))
        missing = self.topology.missing_groups(device)
        if missing and self.branch_on(
            "the agent started after the group was deleted", "the agent has run since before the group was deleted"
        ):
            raise Stop(Termination(Disposition.DROPPED, self.packet, device, reason=DropReason.MISSING_GROUP, detail=missing[0]))


def _may_trigger_icmp_error(packet: Packet, port: Port) -> bool:
    """Return whether a router may send an ICMP error about a packet that entered at `port`.

    MidoNet sends errors only for IPv4, and never for ICMP errors, non-first fragments, broadcasts or multicasts (Icmp.IPv4Icmp).
    """
    if packet.ether_type != IPV4 or packet.is_icmp_error or packet.fragment == "later":
        return False
    if is_multicast_mac(packet.destination_mac) or parse_network(packet.destination).is_multicast():
        return False
    subnet_broadcast = str(parse_network(port.network or BROADCAST_ADDRESS)[-1])  # netaddr's `broadcast` is None for /31 and /32
    return packet.source != BROADCAST_ADDRESS and packet.destination not in (BROADCAST_ADDRESS, subnet_broadcast)
