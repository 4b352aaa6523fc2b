# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate what every VM needs from the virtual topology: DHCP, a gateway, metadata, egress and ingress."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import OUTSIDE_SAMPLES, outside
from ...network.ip import MalformedAddress, is_ipv4
from ...network.packet import ICMP, TCP, UDP
from ...network.service import ANY, PING, Service
from ..explain import security_groups
from ..model import GroupRule, NotSimulated, Topology, is_neutron_service_port
from ..traceroute import Answer, DropExplainer, Question, Reachability, ask
from ..traceroute.next_hop import next_hop
from .expected import Traffic, build_question
from .resolve import ResolvedEndpoint, resolve_endpoint

# The samples with which to test a rule that allows every protocol.
_USUAL_SERVICES = (PING, Service(TCP, 22), Service(TCP, 80), Service(TCP, 443))


class VmPrerequisites(Struct, frozen=True):
    """The simulation results for one port of a VM. None or an empty value means that the prerequisite does not apply.

    Attributes:
        gateway: The next hop towards the outside. It is not pinged, because a tenant's rules may forbid that.
        egress: The results for sample packets of each egress rule that allows any remote address.
        ingress: The same for ingress rules, by the VM's public address.
        explicit_services: The services that the user or a rule names individually, rather than as part of a port range.
        partly_open: The questions in `egress` and `ingress` that fail, although most addresses outside would get through.
    """

    dhcp: Answer | None
    gateway: str | None
    metadata: Answer | None
    egress: dict[Service, Answer]
    ingress: dict[str, dict[Service, Answer]]
    explicit_services: set[Service]
    partly_open: set[Question]

    @property
    def published(self) -> list[tuple[str, Service]]:
        """(fixed IP, service) for each ping or individually named TCP port that reaches the VM from outside."""
        found = []
        for by_service in self.ingress.values():
            for service, answer in by_service.items():
                arrival = answer.round_trip.arrival
                if arrival and service in self.explicit_services and (service == PING or service.protocol == TCP):
                    found.append((arrival.packet.destination, service))
        return found

    @property
    def answers(self) -> list[Answer]:
        """All simulation results in one list: DHCP, metadata, egress and ingress."""
        inbound = (answer for by_service in self.ingress.values() for answer in by_service.values())
        return [*filter(None, (self.dhcp, self.metadata)), *self.egress.values(), *inbound]


def simulate_prerequisites(topology: Topology, vm: ResolvedEndpoint, service: Service, explainer: DropExplainer) -> VmPrerequisites:
    """Simulate DHCP, metadata, egress and ingress for one port of a VM, and find its gateway. Never raises.

    Args:
        service: The ingress traffic to test, or ANY for samples of what the port's security groups allow.
    """
    external = resolve_endpoint(topology, "external")
    partly_open: set[Question] = set()

    def question_to(name: str, sample: Service = PING) -> Question:
        return build_question(topology, vm, resolve_endpoint(topology, name), Traffic(sample))

    def from_outside(address: str, sample: Service) -> Question:
        return build_question(topology, external, vm, Traffic(sample, target_address=address))

    def simulate(question: Question) -> Answer:
        return ask(topology, question, explainer=explainer)

    def simulate_outside(question: Question) -> Answer:
        answer, is_partly_open = _typical_answer([simulate(_with_outside(question, address)) for address in OUTSIDE_SAMPLES])
        if is_partly_open:
            partly_open.add(answer.question)
        return answer

    is_shared_address = bool(vm["role"])
    has_no_lease = is_shared_address or is_neutron_service_port(topology.neutron.ports.get(vm["port"]))  # such as a DHCP agent's port
    outbound = _open_services(topology, vm, "egress")
    inbound = _open_services(topology, vm, "ingress") if service == ANY else [Traffic(service).simulated]
    return VmPrerequisites(
        dhcp=None if has_no_lease else simulate(question_to("dhcp")),
        gateway=_gateway(topology, question_to("external")),
        metadata=None if has_no_lease else simulate(question_to("metadata")),
        egress={sample: simulate_outside(question_to("external", sample)) for sample in outbound},
        ingress={
            address: {sample: simulate_outside(from_outside(address, sample)) for sample in inbound}
            for address in _public_addresses(topology, vm)
        },
        explicit_services=_explicit_services(group_rules(topology, vm, "ingress") or ()) if service == ANY else {service},
        partly_open=partly_open,
    )


def _with_outside(question: Question, address: str) -> Question:
    """Return the question with another address for its end outside the cloud. The first sample is the one that it has."""
    if address == OUTSIDE_SAMPLES[0]:
        return question
    if question.source.kind == "outside":
        return replace(question, source=outside(address))
    return replace(question, destination=outside(address))


def _typical_answer(answers: Sequence[Answer]) -> tuple[Answer, bool]:
    """Choose the answer that stands for the outside, among those for several of its addresses.

    One address that fails is taken to be on a blocklist.

    Returns:
        (the answer, whether it is a failure although most addresses get through).
    """
    passing = [answer for answer in answers if answer.verdict is Reachability.REACHES]
    failing = [answer for answer in answers if answer.verdict is not Reachability.REACHES]
    if len(failing) <= 1:
        return passing[0], False
    return failing[0], len(passing) > len(failing)


def group_rules(topology: Topology, vm: ResolvedEndpoint, direction: str) -> list[GroupRule] | None:
    """Return a port's IPv4 security group rules for "ingress" or "egress"; None without a Neutron port or port security."""
    port = topology.neutron.ports.get(vm["port"])
    if port is None or port.port_security is False:
        return None
    rules = (rule for group in port.security_groups or () for rule in security_groups.rules_of(topology, group))
    return [rule for rule in rules if rule.direction == direction and rule.ether_type != "ipv6"]


def _open_services(topology: Topology, vm: ResolvedEndpoint, direction: str) -> list[Service]:
    """Return sample services that the port's security groups allow for any remote address, in "ingress" or "egress".

    If they allow none, return a ping, which still shows how far packets get. If no security groups apply, return common services.
    """
    rules = group_rules(topology, vm, direction)
    if rules is None:
        return list(_USUAL_SERVICES)
    services: set[Service] = set()
    for rule in rules:
        allows_any_address = not rule.remote_group and rule.remote in (None, "0.0.0.0/0")
        if allows_any_address and security_groups.is_understood(rule):
            services.update(_sample_services(rule))
    return sorted(services, key=lambda service: (service.protocol, service.port or 0)) or [PING]


def _explicit_services(rules: Iterable[GroupRule]) -> set[Service]:
    """Return sample services for the rules that allow a single port or ICMP, as opposed to a range of ports."""
    services: set[Service] = set()
    for rule in rules:
        is_specific = len(set(security_groups.bounds_of(rule))) == 1 or security_groups.protocol_number(rule) == ICMP
        if is_specific and security_groups.is_understood(rule):
            services.update(_sample_services(rule))
    return services


def _sample_services(rule: GroupRule) -> list[Service]:
    """Return services with which to test a rule: the common ones that it allows, or else its first TCP or UDP port.

    Other traffic gets no sample, because it is not expected to pass NAT.
    """
    usual = [service for service in _USUAL_SERVICES if security_groups.covers(rule, service)]
    first_port = next(iter(security_groups.bounds_of(rule)), None)
    service = Service(security_groups.protocol_number(rule), first_port)
    if usual or service.protocol not in (TCP, UDP):
        return usual
    return [Traffic(service).simulated]


def _public_addresses(topology: Topology, vm: ResolvedEndpoint) -> list[str]:
    """Return the IPv4 addresses at which the outside reaches a VM: fixed IPs on an external network, otherwise floating IPs."""
    is_on_external_network = vm["network"] in topology.neutron.external_networks
    return list(filter(is_ipv4, vm["addresses"] if is_on_external_network else vm["floating"]))


def _gateway(topology: Topology, question: Question) -> str | None:
    """Return the source VM's next hop to an external destination; None if it has no gateway or that cannot be simulated."""
    address = str(question.destination.address)
    with suppress(NotSimulated, MalformedAddress):
        neighbour = next_hop(topology, question.source, address)
        return None if neighbour == address else neighbour
    return None
