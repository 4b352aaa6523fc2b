# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate a VM's stages in the virtual topology: DHCP, gateway, egress, ingress, security groups and metadata."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from ...model import Function
from ...network.ip import is_ipv4
from ...network.service import ANY, Service
from ...texts import sentence
from ...texts.shell import advice
from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.endpoints.vm_prerequisites import VmPrerequisites, group_rules
from ...topology.explain import drops, names, security_groups
from ...topology.explain.drops import DropExplanation
from ...topology.model import NeutronSubnet, Topology
from ...topology.relations import external_network, subnet_of
from ...topology.traceroute import Answer, Reachability
from ...topology.vm_state import ActionOwner
from .drop_owners import drop_owner, is_disabled
from .faults import Faults
from .vm_stage import Stage, Status


class Network(Struct, frozen=True):
    """A VM's port together with the simulation of its traffic through the virtual topology.

    Attributes:
        prerequisites: The simulation results for DHCP, metadata, egress and ingress.
        service: The service that the user expects to be reachable on the VM, or ANY.
    """

    topology: Topology
    vm: ResolvedEndpoint
    faults: Faults
    prerequisites: VmPrerequisites
    service: Service

    def dhcp_stages(self) -> list[Stage]:
        """Return the "dhcp" stages, which show whether the VM can get a lease, or an empty list if DHCP does not apply to the port."""
        if self.prerequisites.dhcp is None:
            return []
        subnet = self._subnet()
        if subnet and subnet.dhcp is False:
            command = advice(t"`openstack subnet set --dhcp {subnet.id}`")
            fix = f"Configure the address inside the VM, or enable DHCP: {command}."
            return [Stage("dhcp", Status.LIMITED, f"DHCP is disabled on the subnet {subnet.prefix}", self._subnet_owner(subnet), fix)]
        failure = self._failure_stage("dhcp", self.prerequisites.dhcp)
        return self._with_host_faults("dhcp", failure or Stage("dhcp", Status.WORKS, "the topology offers the VM its address"))

    def gateway_stages(self) -> list[Stage]:
        """Return the "gateway" stage, which shows whether an enabled router has the VM's gateway address.

        The list is empty if the VM has no gateway. egress_stages() covers that case.
        """
        address = self.prerequisites.gateway
        if address is None:
            return []
        bridge = self.topology.bridges.resolve(self.vm["network"])
        router = next((port.device_id for port in bridge.router_ports.known if port.address == address), None)
        if router is None:
            return [self._no_router_stage(address)]
        if is_disabled(self.topology, router):
            return [self._drop_stage("gateway", drops.disabled_device(self.topology, router))]
        return [Stage("gateway", Status.WORKS, sentence(t"{address} is {names.device(self.topology, router)}"))]

    def egress_stages(self) -> list[Stage]:
        """Return the "egress" stages, which show whether the VM can reach the outside.

        Faults on hosts are irrelevant, and left out, if the tenant's own settings block egress and the VM has no public address.
        """
        simulated = self._outside_stage("egress", self.prerequisites.egress)
        has_public_address = bool(self.prerequisites.ingress)
        is_isolated_by_tenant = simulated.owner == "tenant" and not has_public_address
        return [simulated] if is_isolated_by_tenant else self._with_host_faults("outside", simulated)

    def ingress_stages(self) -> list[Stage]:
        """Return the "ingress" stages, which show whether each of the VM's public addresses can be reached from outside.

        A restriction that may be deliberate counts as broken if it blocks the service that the user asked about.
        """
        if not self.prerequisites.ingress:
            return [self._no_public_address_stage()]
        stages = []
        for address, answers in self.prerequisites.ingress.items():
            simulated = self._outside_stage("ingress", answers, address)
            if simulated.status is Status.LIMITED and self.service != ANY:
                simulated = replace(simulated, status=Status.BROKEN)
            stages += self._with_host_faults("outside", simulated)
        return stages

    def security_group_stages(self) -> list[Stage]:
        """Return the "groups" stage, which shows what the port's security groups let in, or an empty list for a port not in Neutron."""
        if self.vm["port"] not in self.topology.neutron.ports:
            return []
        rules = group_rules(self.topology, self.vm, "ingress")
        if rules is None:
            return [Stage("groups", Status.WORKS, "port security is off, so everything gets in")]
        allowed = sorted({security_groups.describe(self.topology, rule).removeprefix("ingress ") for rule in rules})
        text = sentence(t"its security groups let in {'; '.join(allowed)}", t"its security groups let nothing in")
        if self.service != ANY and not any(security_groups.covers(rule, self.service) for rule in rules):
            text = sentence(t"no rule allows {self.service}: {text}")
            return [Stage("groups", Status.BROKEN, text, owner="tenant", fix=self._fix_to_allow("ingress"))]
        if not rules:
            return [Stage("groups", Status.LIMITED, text, owner="tenant", fix=self._fix_to_allow("ingress"))]
        return [Stage("groups", Status.WORKS, text)]

    def metadata_stages(self) -> list[Stage]:
        """Return the "metadata" stages, which show whether the VM can reach the metadata service."""
        answer = self.prerequisites.metadata
        if answer is None or not self.faults.is_offered("metadata"):
            return [Stage("metadata", Status.SKIPPED, "not tested, because the MidoNet agents do not serve it")]
        # The topology does not show whether agents serve metadata themselves, so any simulated path will do. The host's checks cover that.
        can_reach = any(round_trip.verdict is Reachability.REACHES for round_trip in answer.round_trips)
        failure = None if can_reach else self._failure_stage("metadata", answer)
        return self._with_host_faults(
            "metadata", failure or Stage("metadata", Status.WORKS, "the topology lets it reach the metadata service")
        )

    def _with_host_faults(self, function: Function, simulated: Stage) -> list[Stage]:
        """Combine a simulated stage with the diagnosis of the hosts that provide the same cloud function.

        Root causes on the hosts replace the simulated stage, because the topology may merely reflect them, as when routes vanish with a BGP
        session. A stage that the tenant has to fix is kept as well. A working stage is replaced by any warnings or unevaluated checks.
        """
        causes = self.faults.broken_stages(simulated.name, function)
        if causes:
            return [*causes, simulated] if simulated.owner == "tenant" else causes
        if simulated.status is not Status.WORKS:
            return [simulated]
        return self.faults.doubts_or_working(simulated, function)

    def _outside_stage(self, name: str, answers: Mapping[Service, Answer], address: str = "") -> Stage:
        """Return the "egress" or "ingress" stage for the worst simulation result among the services.

        A filter that lets at least one service, or most addresses, through is assumed to be deliberate. If the security groups deny every
        service, the fix suggests a rule to add.

        Args:
            name: "egress" or "ingress".
            answers: The simulation result for each service.
            address: For ingress, the public address that was simulated.
        """
        passing_services = [str(service) for service, answer in answers.items() if answer.verdict is Reachability.REACHES]
        is_partial = bool(passing_services) or any(answer.question in self.prerequisites.partly_open for answer in answers.values())
        stages = [self._failure_stage(name, answer, is_partial) for answer in answers.values()]
        failures = [stage for stage in stages if stage is not None]
        if not failures:
            services = ", ".join(passing_services)
            if name == "egress":
                return Stage(name, Status.WORKS, f"the topology lets {services} out, and the replies back")
            return Stage(name, Status.WORKS, f"the topology lets {services} in through {address}, and the replies out")
        worst = min(failures, key=lambda stage: list(Status).index(stage.status))  # Status is ordered from worst to best
        if worst.owner == "tenant" and all(map(self._is_denied_by_groups, answers.values())):
            return replace(worst, text=self._describe_closed(name, address), fix=self._fix_to_allow(direction=name))
        return worst

    def _is_denied_by_groups(self, answer: Answer) -> bool:
        """Return whether the simulated request can end at the security groups' default deny rule."""
        request = answer.round_trip.request
        if request is None:
            return False
        return any(end.rule and drops.is_default_deny(self.topology, end.rule) for end in request.terminations)

    def _failure_stage(self, name: str, answer: Answer, is_partial: bool = False) -> Stage | None:
        """Return the stage for a packet that is dropped or could not be simulated, or None if the packet gets through.

        Args:
            name: The name of the stage.
            answer: The simulation result.
            is_partial: Whether other services get through.
        """
        explanation = answer.round_trip.explanation
        if explanation is None:
            return None
        if answer.verdict is Reachability.UNKNOWN:
            return Stage(
                name,
                Status.UNCONFIRMED,
                f"not simulated: {explanation.text}",
                fix="Run trace while traffic flows, which follows the real packets.",
            )
        stage = self._drop_stage(name, explanation, is_partial)
        return replace(stage, text=answer.summary) if answer.verdict is Reachability.DEPENDS else stage

    def _drop_stage(self, name: str, explanation: DropExplanation, is_partial: bool = False) -> Stage:
        """Return the stage called `name` for a dropped packet: BROKEN for an outage, or LIMITED if the drop may be deliberate.

        Faults and disabled objects are outages. So is a drop that the operator controls, unless other services get through (`is_partial`).
        """
        owner = drop_owner(self.topology, self.vm, explanation)
        is_outage = explanation.is_fault or is_disabled(self.topology, explanation.subject.id) or (owner == "operator" and not is_partial)
        return Stage(name, Status.BROKEN if is_outage else Status.LIMITED, explanation.text, owner, explanation.fix, explanation.subject.id)

    def _no_router_stage(self, address: str) -> Stage:
        """Return the "gateway" stage for a gateway address that no router has.

        If it is the subnet's gateway and no other port has the address either, the subnet lacks a router, and the stage is LIMITED.
        Otherwise the stage is skipped, and egress_stages() shows whether traffic gets out.
        """
        text = f"no router on its network has the gateway address {address}"
        subnet = self._subnet()
        neighbours = (port for port in self.topology.neutron.ports.values() if port.network_id == self.vm["network"])
        if subnet is None or subnet.gateway != address or any(address in (port.addresses or ()) for port in neighbours):
            return Stage("gateway", Status.SKIPPED, text)
        command = advice(t"`openstack router add subnet ROUTER {subnet.id}`")
        fix = f"Unless the network is meant to be isolated, attach it to a router: {command}."
        return Stage("gateway", Status.LIMITED, text, self._subnet_owner(subnet), fix)

    def _no_public_address_stage(self) -> Stage:
        """Return the "ingress" stage of a VM without a public address. For a Neutron port, its fix suggests a floating IP."""
        if self.vm["port"] not in self.topology.neutron.ports:
            return Stage("ingress", Status.SKIPPED, "the VM has no known public address")
        command = advice(t"`openstack floating ip create --port {self.vm['port']} {external_network(self.topology)}`")
        return Stage(
            "ingress",
            Status.LIMITED,
            "the VM has no floating IP, so it cannot be reached from outside",
            owner="tenant",
            fix=f"If it should be public, its tenant can give it one: {command}.",
        )

    def _describe_closed(self, direction: str, address: str) -> str:
        if direction == "egress":
            return "no egress rule of its security groups is open to the whole internet"
        service = "" if self.service == ANY else self.service
        return sentence(
            t"the VM has {address}, but no rule of its security groups lets {service} in from the whole internet",
            t"the VM has {address}, but its security groups let no TCP, UDP or ping in from the whole internet",
        )

    def _fix_to_allow(self, direction: str) -> str:
        """Return advice on allowing "ingress" or "egress" traffic: add a security group rule, or a group if the port has none."""
        groups = self.vm["security_groups"]
        if not groups:
            return advice(t"Its tenant can give it a security group: `openstack port set --security-group GROUP {self.vm['port']}`.")
        group = groups[0] if len(groups) == 1 else "GROUP"
        return advice(
            t"Its tenant can add a rule: "
            t"`openstack security group rule create --{direction} --protocol PROTOCOL --dst-port PORT --remote-ip NETWORK {group}`."
        )

    def _subnet(self) -> NeutronSubnet | None:
        """Return the Neutron subnet of the VM's first IPv4 address, or None if it is not known."""
        address = next(filter(is_ipv4, self.vm["addresses"]), None)
        return subnet_of(self.topology, self.vm["network"], address)

    def _subnet_owner(self, subnet: NeutronSubnet) -> ActionOwner:
        return "tenant" if subnet.project == self.vm["project"] else "operator"
