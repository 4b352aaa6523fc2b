# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What every server needs from the virtual topology, simulated: DHCP, its gateway, metadata, the way out and the way in."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from msgspec import Struct

from ..network.ip import MalformedAddress, is_ipv4
from ..network.packet import ICMP, TCP, UDP
from ..network.service import ANY, PING, Service
from ..topology.explain import security_groups
from ..topology.model import GroupRule, NotSimulated, Topology, is_neutrons_own
from ..topology.traceroute import Answer, DropExplainer, Question, ask
from ..topology.traceroute.next_hop import next_hop
from .endpoints.resolve import ResolvedEndpoint, resolve_endpoint
from .expected import Traffic, build_question

# These stand for a rule that allows every protocol.
_USUAL_SERVICES = (PING, Service(TCP, 22), Service(TCP, 80), Service(TCP, 443))


class VmPrerequisites(Struct, frozen=True):
    """The answers for one port. None or empty: the need does not apply.

    gateway  the next hop to the outside, which is not pinged: a tenant's rules may forbid that
    egress  for one packet of each egress rule that is open to everybody
    ingress   the same for ingress rules, by public address
    named    the services that the user or a rule names singly, and not as part of a range
    """

    dhcp: Answer | None
    gateway: str | None
    metadata: Answer | None
    egress: dict[Service, Answer]
    ingress: dict[str, dict[Service, Answer]]
    named: set[Service]

    @property
    def published(self) -> list[tuple[str, Service]]:
        """The named pings and TCP ports that get in from outside, each with the fixed address at which it arrives."""
        found = []
        for by_service in self.ingress.values():
            for service, answer in by_service.items():
                arrival = answer.round_trip.arrival
                if arrival and service in self.named and (service == PING or service.protocol == TCP):
                    found.append((arrival.packet.destination, service))
        return found

    @property
    def answers(self) -> list[Answer]:
        inbound = (answer for by_service in self.ingress.values() for answer in by_service.values())
        return [*filter(None, (self.dhcp, self.metadata)), *self.egress.values(), *inbound]


def simulate_prerequisites(topology: Topology, vm: ResolvedEndpoint, service: Service, explainer: DropExplainer) -> VmPrerequisites:
    """The needs of a VM's port. service: what should get in, or ANY for what its security groups allow. Never raises."""
    outside = resolve_endpoint(topology, "external")

    def to(name: str, sent: Service = PING) -> Question:
        return build_question(topology, vm, resolve_endpoint(topology, name), Traffic(sent))

    def from_outside(address: str, sent: Service) -> Question:
        return build_question(topology, outside, vm, Traffic(sent, target_address=address))

    def answer(question: Question) -> Answer:
        return ask(topology, question, explainer=explainer)

    has_no_lease = bool(vm["role"]) or is_neutrons_own(topology.neutron.ports.get(vm["port"]))  # a shared address, or a DHCP agent
    outbound = _open_services(topology, vm, "egress")
    inbound = _open_services(topology, vm, "ingress") if service == ANY else [Traffic(service).simulated]
    return VmPrerequisites(
        dhcp=None if has_no_lease else answer(to("dhcp")),
        gateway=_gateway(topology, to("external")),
        metadata=None if has_no_lease else answer(to("metadata")),
        egress={sent: answer(to("external", sent)) for sent in outbound},
        ingress={address: {sent: answer(from_outside(address, sent)) for sent in inbound} for address in _public_addresses(topology, vm)},
        named=_named_services(group_rules(topology, vm, "ingress") or ()) if service == ANY else {service},
    )


def group_rules(topology: Topology, vm: ResolvedEndpoint, direction: str) -> list[GroupRule] | None:
    """The IPv4 rules of a port's security groups; None if it is not Neutron's, or has no port security."""
    port = topology.neutron.ports.get(vm["port"])
    if port is None or port.port_security is False:
        return None
    rules = (rule for group in port.security_groups or () for rule in security_groups.rules_of(topology, group))
    return [rule for rule in rules if rule.direction == direction and rule.ether_type != "ipv6"]


def _open_services(topology: Topology, vm: ResolvedEndpoint, direction: str) -> list[Service]:
    """Examples of the services that are open to everybody. If none is, a ping, which still shows how far packets get."""
    rules = group_rules(topology, vm, direction)
    if rules is None:
        return list(_USUAL_SERVICES)
    for_everybody = (rule for rule in rules if not rule.remote_group and rule.remote in (None, "0.0.0.0/0"))
    services = {service for rule in for_everybody if security_groups.is_understood(rule) for service in _examples(rule)}
    return sorted(services, key=lambda service: (service.protocol, service.port or 0)) or [PING]


def _named_services(rules: Iterable[GroupRule]) -> set[Service]:
    """The services of the rules for a single port or for ICMP, as opposed to a range of ports."""
    single = (rule for rule in rules if len(set(security_groups.bounds_of(rule))) == 1 or security_groups.protocol_number(rule) == ICMP)
    return {service for rule in single if security_groups.is_understood(rule) for service in _examples(rule)}


def _examples(rule: GroupRule) -> list[Service]:
    """Services to test a rule with: the usual ones that it covers, else its first TCP or UDP port. Other traffic need not pass NAT."""
    usual = [service for service in _USUAL_SERVICES if security_groups.covers(rule, service)]
    service = Service(security_groups.protocol_number(rule), next(iter(security_groups.bounds_of(rule)), None))
    if usual or service.protocol not in (TCP, UDP):
        return usual
    return [Traffic(service).simulated]


def _public_addresses(topology: Topology, vm: ResolvedEndpoint) -> list[str]:
    is_on_external_network = vm["network"] in topology.neutron.external_networks
    return list(filter(is_ipv4, vm["addresses"] if is_on_external_network else vm["floating"]))


def _gateway(topology: Topology, question: Question) -> str | None:
    """The VM's next hop towards the outside; None if it has no gateway, or that cannot be simulated."""
    outside = str(question.destination.address)
    with suppress(NotSimulated, MalformedAddress):
        neighbour = next_hop(topology, question.source, outside)
        return None if neighbour == outside else neighbour
    return None
