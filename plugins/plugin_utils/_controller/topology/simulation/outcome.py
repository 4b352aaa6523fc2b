# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The result types of a simulation."""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum

from msgspec import Struct, field

from ...network.packet import Flow, Packet
from ..model import Route, Rule


class StepKind(Enum):
    """The kinds of event on a packet's path."""

    INTO_PORT = "into port"
    OUT_OF_PORT = "out of port"
    RULE = "rule"  # a rule matched and was applied
    ROUTE = "route"
    FLOOD = "flood"
    BALANCE = "balance"  # a load balancer picked a member, or undid that for a reply


class Step(Struct, frozen=True):
    """One event on a packet's path.

    Attributes:
        device: The UUID of the bridge or router.
        packet: The headers after the step.
        port: The UUID of the port that the packet is passing through, or None inside the device.
    """

    kind: StepKind
    device: str
    packet: Packet
    port: str | None = None
    rule: Rule | None = None
    route: Route | None = None


class Disposition(Enum):
    """The final fate of a packet."""

    DELIVERED = "delivered"  # to the host of a bound port
    ANSWERED = "answered"  # by MidoNet itself
    DROPPED = "dropped"
    NOT_SIMULATED = "not simulated"


class DropReason(Enum):
    """Why a packet is dropped."""

    RULE = "rule"
    PORT_DOWN = "port down"
    PORT_UNPLUGGED = "port unplugged"
    BRIDGE_DOWN = "bridge down"
    ROUTER_DOWN = "router down"
    MISSING_CHAIN = "missing chain"
    MISSING_GROUP = "missing group"
    TOO_MANY_DEVICES = "too many devices"
    MULTICAST_SOURCE = "multicast source"
    SAME_PORT = "same port"
    NO_OTHER_PORT = "no other port"
    NOT_IPV4 = "not ipv4"
    WRONG_MAC = "wrong mac"
    ARP_IGNORED = "arp ignored"
    NO_ROUTE = "no route"
    BLACKHOLE_ROUTE = "blackhole route"
    REJECT_ROUTE = "reject route"
    FOR_ROUTER = "for router"
    TTL = "ttl"
    NEXT_HOP_OFF_LINK = "next hop off link"
    NO_ARP_ANSWER = "no arp answer"
    NO_POOL_MEMBER = "no pool member"
    DHCP_BESIDE_IPV6 = "dhcp beside ipv6"


class Termination(Struct, frozen=True):
    """The end of the path of a packet, or of one copy of a flooded packet.

    Attributes:
        port: The UUID of the port that the packet was passing through, or None inside a device.
        rule: The rule that dropped the packet, if any.
        detail: The object that `reason` refers to, such as the missing chain or the next hop, or why the packet was not simulated.
    """

    disposition: Disposition
    packet: Packet
    device: str
    port: str | None = None
    reason: DropReason | None = None
    rule: Rule | None = None
    detail: str = ""


class Binding(Struct, frozen=True):
    """The address and port from before NAT, which are restored in replies."""

    address: str
    port: int


class NatKey(Struct, frozen=True):
    """The lookup key of a NAT binding, made of the reverse rule's type, the owning device and the expected reply."""

    kind: str  # the rule type that reverses the translation: rev_snat or rev_dnat
    device: str
    reply: Flow


class State(Struct, frozen=True):
    """The state that agents keep from earlier packets.

    Attributes:
        connections: The tracked connections, as (UUID of the device at which the reply enters, the reply's flow).
        bindings: The bindings of dynamic NAT.
        learned_macs: The port UUID learned for each (bridge UUID, MAC address).
        learned_arp: The MAC address learned from gratuitous ARP for each (bridge UUID, IP address).
    """

    connections: frozenset[tuple[str, Flow]] = frozenset()
    bindings: Mapping[NatKey, Binding] = field(default_factory=dict)
    learned_macs: Mapping[tuple[str, str], str] = field(default_factory=dict)
    learned_arp: Mapping[tuple[str, str], str] = field(default_factory=dict)


class SimulatedPath(Struct, frozen=True):
    """One possible path of a packet.

    Attributes:
        terminations: Where the path ends. A flooded packet has one entry for each copy.
        answer: The outcome of the ARP, ping or DHCP reply or ICMP error that MidoNet generated, if any.
        conditions: The assumptions under which this outcome applies, as clauses such as "10.0.0.2 answers ARP".
        state: The agents' state afterwards. Pass it to simulate() for the reply.
        chains: The UUIDs of the chains that the packet entered. Rules in other chains do not affect this outcome.
    """

    steps: tuple[Step, ...]
    terminations: tuple[Termination, ...]
    answer: SimulatedPath | None
    conditions: tuple[str, ...]
    state: State
    chains: frozenset[str] = frozenset()

    @property
    def deliveries(self) -> list[Termination]:
        """The ends of the path at which the packet, or a flooded copy, is delivered to a host."""
        return [termination for termination in self.terminations if termination.disposition is Disposition.DELIVERED]

    @property
    def disposition(self) -> Disposition:
        """The packet's overall fate. A flooded packet counts as delivered if any copy is, and as dropped only if all copies are."""
        dispositions = {termination.disposition for termination in self.terminations}
        precedence = (Disposition.DELIVERED, Disposition.ANSWERED, Disposition.NOT_SIMULATED, Disposition.DROPPED)
        return next(disposition for disposition in precedence if disposition in dispositions)
