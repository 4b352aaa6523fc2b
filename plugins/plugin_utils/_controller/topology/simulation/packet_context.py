# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One packet on its path: its headers, where it is, and what has happened to it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NoReturn, TypeVar

from msgspec import Struct, field
from msgspec.structs import replace

from ...network.ip import parse_network
from ...network.packet import BROADCAST_ADDRESS, ICMP, IPV4, IcmpError, Packet, is_multicast_mac
from ..model import Condition, Port, Route, Rule, Topology
from .outcome import Disposition, DropReason, State, Step, StepKind, Termination

T = TypeVar("T")


class Assumptions(Struct, frozen=True):
    """What decides a packet's outcome and is not in the API.

    arp_answers     port → IP address → MAC address of all who answer a router's ARP request. None: the holders of Neutron's ports and
                    the neighbours of uplinks are assumed to answer, and the outcome names that as a condition.
    agent_metadata  the agent serves metadata itself (agent.openstack.metadata.enabled); None: unknown
    snat_port       the port that dynamic SNAT picks if its rule allows that, and else it picks its first; None: any
    routed_upstream the upstream routers are assumed to have a route to every address, whatever BGP announces

    To ask what would happen after a change:
    ignored         a rule or route that is taken to be gone
    conditions      for some rules, what they are taken to match
    """

    arp_answers: Mapping[str, Mapping[str, str]] | None = None
    agent_metadata: bool | None = None
    snat_port: int | None = None
    routed_upstream: bool = False
    ignored: Rule | Route | None = None
    conditions: Mapping[Rule, Condition] = field(default_factory=dict)


class Stop(Exception):
    """The packet goes no further."""

    def __init__(self, termination: Termination) -> None:
        super().__init__(termination.disposition.value)
        self.termination = termination


class Choices:
    """Decides what MidoNet leaves to chance. Walking again with each of alternatives() gives every outcome once."""

    def __init__(self, given: Sequence[int]) -> None:
        self._given = given
        self._counts: list[int] = []

    def pick(self, count: int) -> int:
        """One of `count` options: the given one, or the first when all that were given are used up."""
        depth = len(self._counts)
        self._counts.append(count)
        return self._given[depth] if depth < len(self._given) else 0

    def alternatives(self) -> list[list[int]]:
        """The choices that differ from this walk's at a point where none was given."""
        taken = [*self._given, *[0] * len(self._counts)]
        open_depths = range(len(self._given), len(self._counts))
        return [[*taken[:depth], option] for depth in open_depths for option in range(1, self._counts[depth])]


class GeneratedPacket(Struct, frozen=True):
    """A packet that MidoNet makes itself. It leaves by `port`; without one, the router that made it routes it."""

    packet: Packet
    port: str | None


class PacketContext(Struct):
    """The only thing that changes during a simulation.

    first_port     where the packet came from a host; None for one that MidoNet made
    passing        the port whose filter it is in; None inside a device
    passed         the ports and devices so far
    chains         the chains so far
    before_router  its headers when it entered the current router
    any_ports      the range from which SNAT picked its source port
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
    passing: str | None = None
    devices_entered: int = 0
    destination_rewritten: bool = False
    is_return: bool = False
    direction_was_asked: bool = False
    before_router: Packet | None = None
    any_ports: range | None = None
    answer: GeneratedPacket | None = None
    passed: set[str] = field(default_factory=set)
    chains: set[str] = field(default_factory=set)
    steps: list[Step] = field(default_factory=list)
    conditions: list[str] = field(default_factory=list)

    def rewrite(self, **headers: Any) -> None:
        self.packet = replace(self.packet, **headers)

    def remember(self, **state: Any) -> None:
        self.state = replace(self.state, **state)

    def note(self, kind: StepKind, rule: Rule | None = None, route: Route | None = None) -> None:
        self.steps.append(Step(kind, self.device, self.packet, self.passing, rule, route))

    def assume(self, condition: str) -> None:
        if condition not in self.conditions:
            self.conditions.append(condition)

    def choose(self, options: Sequence[T], condition: Callable[[T], str]) -> T:
        """One of the options. Other walks take the others."""
        if len(options) == 1:
            return options[0]
        chosen = options[self.choices.pick(len(options))]
        self.assume(condition(chosen))
        return chosen

    def either(self, this: str, otherwise: str) -> bool:
        """Whether the first of two conditions holds. The decision stands for the rest of the walk."""
        if this in self.conditions or otherwise in self.conditions:
            return this in self.conditions
        return self.choose((this, otherwise), str) == this

    def termination(
        self, disposition: Disposition, reason: DropReason | None = None, rule: Rule | None = None, detail: str = ""
    ) -> Termination:
        return Termination(disposition, self.packet, self.device, self.passing, reason, rule, detail)

    def drop(self, reason: DropReason, rule: Rule | None = None, detail: str = "") -> NoReturn:
        """End the walk with a drop. Raises Stop."""
        raise Stop(self.termination(Disposition.DROPPED, reason, rule, detail))

    def answer_with(self, packet: Packet, port: str | None) -> NoReturn:
        """End the walk with a packet that MidoNet generates. Raises Stop."""
        self.answer = GeneratedPacket(packet, port)
        raise Stop(self.termination(Disposition.ANSWERED))

    def send_error(self, error: IcmpError, about: Packet | None) -> None:
        """Send an ICMP error back through the router port by which the packet entered, if such a packet may get one.

        Raises MalformedAddress.
        """
        port = self.in_port
        if about is None or port is None or not port.address or not _may_get_error(about, port):
            return
        packet = Packet(str(port.mac), about.source_mac, port.address, about.source, ICMP, error.type, error.code, quoted=about)
        self.answer = GeneratedPacket(packet, port.id)

    def load(self, device: str) -> None:
        """Drop the packet if the agent cannot load a device, which needs all its ports, chains and groups (case chain-deleted/2).

        An agent that has already loaded the device does not notice a deleted chain (seen with a real agent; docs/behaviour.md).

        Raises Stop.
        """
        missing = self.topology.missing_chains(device)
        if missing and self.either("the agent started after the chain was deleted", "the agent has run since before the chain was deleted"):
            raise Stop(Termination(Disposition.DROPPED, self.packet, device, reason=DropReason.MISSING_CHAIN, detail=missing[0]))
        missing = self.topology.missing_groups(device)
        if missing and self.either("the agent started after the group was deleted", "the agent has run since before the group was deleted"):
            raise Stop(Termination(Disposition.DROPPED, self.packet, device, reason=DropReason.MISSING_GROUP, detail=missing[0]))


def _may_get_error(packet: Packet, port: Port) -> bool:
    """No error is sent about an error, a later fragment, a broadcast or a multicast (Icmp.IPv4Icmp)."""
    if packet.ether_type != IPV4 or packet.is_icmp_error or packet.fragment == "later":
        return False
    if is_multicast_mac(packet.destination_mac) or parse_network(packet.destination).is_multicast():
        return False
    subnet_broadcast = str(parse_network(port.network or BROADCAST_ADDRESS)[-1])  # netaddr's `broadcast` is None for /31 and /32
    return packet.source != BROADCAST_ADDRESS and packet.destination not in (BROADCAST_ADDRESS, subnet_broadcast)
