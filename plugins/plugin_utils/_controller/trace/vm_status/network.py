# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages in the virtual topology: DHCP, gateway, way out, floating IP, security groups and metadata."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from ...model import Function
from ...network.ip import is_ipv4
from ...network.service import ANY, Service
from ...texts import t
from ...topology.explain import drops, names, security_groups
from ...topology.explain.drops import DropExplanation
from ...topology.explain.remedies import remedy
from ...topology.model import NeutronSubnet, Topology
from ...topology.relations import external_network, subnet_of
from ...topology.traceroute import Answer, Reachability
from ...topology.vm_state import ActionOwner
from ..endpoints.resolve import ResolvedEndpoint
from ..vm_prerequisites import VmPrerequisites, group_rules
from .faults import Faults
from .owners import drop_owner, is_disabled
from .stage import Stage, Status


class Network(Struct, frozen=True):
    """A port with its simulated needs. service: what should get in, or ANY."""

    topology: Topology
    vm: ResolvedEndpoint
    faults: Faults
    needs: VmPrerequisites
    service: Service

    def dhcp(self) -> list[Stage]:
        if self.needs.dhcp is None:
            return []
        subnet = self._subnet()
        if subnet and subnet.dhcp is False:
            fix = t("stage_fix.no_dhcp", command=remedy("`openstack subnet set --dhcp {}`", subnet.id))
            return [Stage("dhcp", Status.LIMITED, t("stage_text.no_dhcp", subnet=subnet.prefix), self._subnet_owner(subnet), fix)]
        return self._with_host_faults("dhcp", self._unreached("dhcp", self.needs.dhcp) or Stage("dhcp", Status.WORKS, t("stage_text.dhcp")))

    def gateway(self) -> list[Stage]:
        """The stage "gateway": whether an enabled router has that address. Empty without a gateway, which egress() covers."""
        address = self.needs.gateway
        if address is None:
            return []
        bridge = self.topology.bridges.resolve(self.vm["network"])
        router = next((port.device_id for port in bridge.router_ports.known if port.address == address), None)
        if router is None:
            return [self._no_router(address)]
        if is_disabled(self.topology, router):
            return [self._stopped_by("gateway", drops.disabled_device(self.topology, router))]
        return [Stage("gateway", Status.WORKS, t("stage_text.gateway", address=address, router=names.device(self.topology, router)))]

    def egress(self) -> list[Stage]:
        simulated = self._outside_stage("egress", self.needs.egress, "egress")
        stays_inside = simulated.owner == "tenant" and not self.needs.ingress
        return [simulated] if stays_inside else self._with_host_faults("outside", simulated)

    def ingress(self) -> list[Stage]:
        if not self.needs.ingress:
            return [self._no_public_address()]
        stages = []
        for address, answers in self.needs.ingress.items():
            simulated = self._outside_stage("ingress", answers, "ingress", address)
            if simulated.status is Status.LIMITED and self.service != ANY:
                simulated = replace(simulated, status=Status.BROKEN)
            stages += self._with_host_faults("outside", simulated)
        return stages

    def groups(self) -> list[Stage]:
        if self.vm["port"] not in self.topology.neutron.ports:
            return []
        rules = group_rules(self.topology, self.vm, "ingress")
        if rules is None:
            return [Stage("groups", Status.WORKS, t("stage_text.no_port_security"))]
        allowed = sorted({security_groups.describe(self.topology, rule).removeprefix("ingress ") for rule in rules})
        text = t("stage_text.groups", allowed="; ".join(allowed))
        if self.service != ANY and not any(security_groups.covers(rule, self.service) for rule in rules):
            text = t("stage_text.not_allowed", groups=text, service=self.service)
            return [Stage("groups", Status.BROKEN, text, "tenant", self._fix_to_allow("ingress"))]
        if not rules:
            return [Stage("groups", Status.LIMITED, text, "tenant", self._fix_to_allow("ingress"))]
        return [Stage("groups", Status.WORKS, text)]

    def metadata(self) -> list[Stage]:
        answer = self.needs.metadata
        if answer is None or not self.faults.is_offered("metadata"):
            return [Stage("metadata", Status.SKIPPED, t("stage_text.no_metadata"))]
        # The topology does not tell whether agents serve metadata themselves. The checks of the host do.
        can_reach = any(round_trip.verdict is Reachability.REACHES for round_trip in answer.round_trips)
        unreached = None if can_reach else self._unreached("metadata", answer)
        return self._with_host_faults("metadata", unreached or Stage("metadata", Status.WORKS, t("stage_text.metadata")))

    def _with_host_faults(self, function: Function, simulated: Stage) -> list[Stage]:
        """The simulated stage, replaced by any causes on the hosts that break the function. A stage that is up to the tenant is kept.

        Causes win because the topology may only reflect them, as with the routes of a lost BGP session.
        """
        causes = self.faults.breaking(simulated.name, function)
        if causes:
            return [*causes, simulated] if simulated.owner == "tenant" else causes
        if simulated.status is not Status.WORKS:
            return [simulated]
        return self.faults.unless_doubted(simulated, function)

    def _outside_stage(self, name: str, answers: Mapping[Service, Answer], direction: str, address: str = "") -> Stage:
        """The stage "egress" or "ingress", from the worst answer. A filter that lets some service pass is taken to be deliberate."""
        passing = [str(service) for service, answer in answers.items() if answer.verdict is Reachability.REACHES]
        failures = list(filter(None, (self._unreached(name, answer, is_partial=bool(passing)) for answer in answers.values())))
        if not failures:
            return Stage(name, Status.WORKS, t(f"stage_text.{name}", address=address, services=", ".join(passing)))
        worst = min(failures, key=lambda stage: list(Status).index(stage.status))
        if worst.owner == "tenant" and all(map(self._is_denied_by_groups, answers.values())):
            service = "" if self.service == ANY else self.service
            return replace(worst, text=t(f"stage_text.{name}_closed", address=address, service=service), fix=self._fix_to_allow(direction))
        return worst

    def _is_denied_by_groups(self, answer: Answer) -> bool:
        request = answer.round_trip.request
        return request is not None and any(end.rule and drops.is_default_deny(self.topology, end.rule) for end in request.terminations)

    def _unreached(self, name: str, answer: Answer, is_partial: bool = False) -> Stage | None:
        """The stage for a packet that is stopped or not simulated; else None. is_partial: other services get through."""
        explanation = answer.round_trip.explanation
        if explanation is None:
            return None
        if answer.verdict is Reachability.UNKNOWN:
            return Stage(name, Status.UNCONFIRMED, t("stage_text.not_simulated", why=explanation.text), fix=t("stage_fix.trace"))
        stage = self._stopped_by(name, explanation, is_partial)
        return replace(stage, text=answer.summary) if answer.verdict is Reachability.DEPENDS else stage

    def _stopped_by(self, name: str, explanation: DropExplanation, is_partial: bool = False) -> Stage:
        owner = drop_owner(self.topology, self.vm, explanation)
        is_outage = explanation.is_fault or is_disabled(self.topology, explanation.subject.id) or (owner == "operator" and not is_partial)
        return Stage(name, Status.BROKEN if is_outage else Status.LIMITED, explanation.text, owner, explanation.fix, explanation.subject.id)

    def _no_router(self, address: str) -> Stage:
        """The stage when no router has the gateway address: LIMITED if it is the subnet's and no port has it, else left to egress()."""
        text = t("stage_text.no_router", address=address)
        subnet = self._subnet()
        neighbours = (port for port in self.topology.neutron.ports.values() if port.network_id == self.vm["network"])
        if subnet is None or subnet.gateway != address or any(address in (port.addresses or ()) for port in neighbours):
            return Stage("gateway", Status.SKIPPED, text)
        fix = t("stage_fix.no_router", command=remedy("`openstack router add subnet ROUTER {}`", subnet.id))
        return Stage("gateway", Status.LIMITED, text, self._subnet_owner(subnet), fix)

    def _no_public_address(self) -> Stage:
        if self.vm["port"] not in self.topology.neutron.ports:
            return Stage("ingress", Status.SKIPPED, t("stage_text.no_elastic_address"))
        command = remedy("`openstack floating ip create --port {} {}`", self.vm["port"], external_network(self.topology))
        return Stage("ingress", Status.LIMITED, t("stage_text.no_floating_ip"), "tenant", t("stage_fix.no_floating_ip", command=command))

    def _fix_to_allow(self, direction: str) -> str:
        groups = self.vm["security_groups"]
        if not groups:
            return t("stage_fix.no_group", command=remedy("`openstack port set --security-group GROUP {}`", self.vm["port"]))
        create = f"openstack security group rule create --{direction} --protocol PROTOCOL --dst-port PORT --remote-ip NETWORK"
        return t("stage_fix.allow", command=remedy(f"`{create} {{}}`", groups[0] if len(groups) == 1 else "GROUP"))

    def _subnet(self) -> NeutronSubnet | None:
        return subnet_of(self.topology, self.vm["network"], next(filter(is_ipv4, self.vm["addresses"]), None))

    def _subnet_owner(self, subnet: NeutronSubnet) -> ActionOwner:
        return "tenant" if subnet.project == self.vm["project"] else "operator"
