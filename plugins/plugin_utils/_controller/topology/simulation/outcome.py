# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a simulation returns."""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum

from msgspec import Struct, field

from ...network.packet import Flow, Packet
from ..model import Route, Rule


class StepKind(Enum):
    INTO_PORT = "into port"
    OUT_OF_PORT = "out of port"
    RULE = "rule"  # it matched and was applied
    ROUTE = "route"
    FLOOD = "flood"
    BALANCE = "balance"  # a load balancer picked a member, or undid that for a reply


class Step(Struct, frozen=True):
    """One decision on a packet's path.

    device  UUID of the bridge or router
    packet  the headers after the step
    port    UUID of the port that the packet is passing; None inside the device
    """

    kind: StepKind
    device: str
    packet: Packet
    port: str | None = None
    rule: Rule | None = None
    route: Route | None = None


class Disposition(Enum):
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
    """Where a packet, or one copy of a flooded packet, ends.

    port    UUID of the port that it was passing; None inside a device
    rule    the rule that dropped it
    detail  what the reason is about (the missing chain, the next hop), or why it was not simulated
    """

    disposition: Disposition
    packet: Packet
    device: str
    port: str | None = None
    reason: DropReason | None = None
    rule: Rule | None = None
    detail: str = ""


class Binding(Struct, frozen=True):
    """The address and port that a reply gets back."""

    address: str
    port: int


class NatKey(Struct, frozen=True):
    kind: str  # the rule type that undoes it: rev_snat or rev_dnat
    device: str
    reply: Flow


class State(Struct, frozen=True):
    """What agents remember of earlier packets.

    connections  (device at which the reply enters, the reply)
    macs         (bridge, MAC address) → port
    addresses    (bridge, IP address) → MAC address, from gratuitous ARP
    """

    connections: frozenset[tuple[str, Flow]] = frozenset()
    bindings: Mapping[NatKey, Binding] = field(default_factory=dict)
    macs: Mapping[tuple[str, str], str] = field(default_factory=dict)
    addresses: Mapping[tuple[str, str], str] = field(default_factory=dict)


class Outcome(Struct, frozen=True):
    """One path that a packet can take.

    endings     one, or one for each copy of a flooded packet
    answer      what became of the ARP, ping or DHCP reply or the ICMP error that MidoNet made
    conditions  what must be so for this outcome, each a clause such as "10.0.0.2 answers ARP"
    state       to simulate the reply with
    chains      UUIDs of the chains that it entered; no other rule has any say in this outcome
    """

    steps: tuple[Step, ...]
    terminations: tuple[Termination, ...]
    answer: Outcome | None
    conditions: tuple[str, ...]
    state: State
    chains: frozenset[str] = frozenset()

    @property
    def deliveries(self) -> list[Termination]:
        return [termination for termination in self.terminations if termination.disposition is Disposition.DELIVERED]

    @property
    def disposition(self) -> Disposition:
        """Of a flooded packet: delivered if any copy is, and dropped only if all are."""
        found = {termination.disposition for termination in self.terminations}
        precedence = (Disposition.DELIVERED, Disposition.ANSWERED, Disposition.NOT_SIMULATED, Disposition.DROPPED)
        return next(disposition for disposition in precedence if disposition in found)
