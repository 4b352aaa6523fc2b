# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a security group's rule allows passes a VM's filters, and what no rule allows does not."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ...network.endpoint import Endpoint, address, outside
from ...network.ip import MalformedAddress, is_ipv4, parse_network
from ...network.packet import ARP, ARP_REQUEST, REMOTE_MAC, Packet, first_packet
from ..audit import Kind, Problem
from ..audit.groups import correct_rule
from ..explain import drops, names, security_groups
from ..explain.api_repairs import delete_address, repair, resend
from ..explain.drops import DropExplanation
from ..explain.remedies import delete_rule
from ..model import GroupRule, NotSimulated, Port, Rule
from ..progress import tracked
from ..running_vms import RunningVm, RunningVms
from ..simulation import Disposition, Termination, deciding_rule, dhcp
from ..symbolic import Connections, Engine
from ..symbolic.set_formatter import SetFormatter
from ..traceroute import Question, trace_command
from .allowed_traffic import Direction, SecurityGroupPolicy
from .deliberate_filters import allowed_per_rule
from .neutron_intents import within_any
from .violations import SimulatorMismatch, Violation, not_simulated

_MAX_SERVICES = 4


class _Part(Struct, frozen=True):
    """Connections that one rule of a VM's filter decides. rule: None if they pass without one."""

    vm: RunningVm
    port: Port
    direction: Direction
    rule: Rule | None
    connections: Connections

    @property
    def chain(self) -> str | None:
        return self.port.in_filter if self.direction == "egress" else self.port.out_filter

    def only(self, connections: Connections) -> _Part:
        return replace(self, connections=self.connections & connections)


class _Witness(Struct, frozen=True):
    """One connection of a part. traffic: all of the part with this far end, such as "tcp/22 in from 192.0.2.1"."""

    packet: Packet
    remote: str
    traffic: str
    command: str


class Filters:
    """Compares the filters of VMs with their security groups, for whole packets. The promises of paths cover fragments."""

    def __init__(self, engine: Engine, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        space = self._space = engine.space
        self._topology = engine.topology
        self._engine = engine
        self._policy = policy
        self._vms = vms
        self._formatter = SetFormatter(space)
        self._compared = space.valid & space.unfragmented
        # Anti-spoofing exempts DHCP's ports in every protocol, and ICMP's type and code count as ports.
        self._spoofable = self._compared & (space.pings | ~(space.icmp | (space.with_ports & space.server_port.equal_to(dhcp.SERVER_PORT))))

    def verify(self) -> tuple[list[Violation], set[str]]:
        """The violations, and the UUIDs of the ports that were compared in full. Never raises for a broken topology."""
        violations: list[Violation] = []
        verified = set()
        known = [vm for vm in self._vms.running if self._policy.is_known(vm.port_id) and self._topology.chains.is_whole]
        for vm in tracked(known, "checking the filters of VMs"):
            self._space.collect_garbage()
            port = self._topology.ports[vm.port_id]
            try:
                violations += self._check(vm, port, "ingress")
                violations += self._check(vm, port, "egress")
                violations += self._check_own_addresses(vm, port)
                violations += self._check_spoofing(vm, port)
                verified.add(port.id)
            except SimulatorMismatch as error:
                violations.append(error.violation)
            except (NotSimulated, MalformedAddress) as error:
                violations.append(not_simulated(error, [port.id]))
        return violations, verified

    def _check(self, vm: RunningVm, port: Port, direction: Direction) -> Iterator[Violation]:
        allowance = self._policy.of_port(port.id, direction)
        made = self._engine.port_filter(port, direction == "egress", vm.address, vm.mac)
        passed = self._space.union(flow.connections for flow in made.passed)
        differs = ((passed - allowance.permitted) | (allowance.required - passed)) & self._compared
        for rule, connections in made.by_deciding_rule().items() if differs else ():
            if rule is None or rule.type == "accept":
                wrong, explain = connections - allowance.permitted, self._too_open
            else:
                wrong, explain = connections & allowance.required, self._too_closed
            if wrong & self._compared:
                yield from explain(_Part(vm, port, direction, rule, wrong & self._compared))
        if made.unknown:
            raise NotSimulated(min(made.unknown))

    def _witness(self, part: _Part) -> _Witness:
        """An example of a part. Raises Disagreement unless the simulator finds that the same rule decides it."""
        space, vm = self._space, part.vm
        example = space.example(part.connections)
        if part.direction == "egress":
            remote, way = example.server, "out to"
            packet = first_packet(vm.mac, REMOTE_MAC, vm.address, example.server, example.service)
            question = Question(vm.endpoint(), address(example.server), example.service)
        else:
            remote, way = example.client, "in from"
            packet = first_packet(REMOTE_MAC, vm.mac, example.client, vm.address, example.service)
            question = Question(self._sender(part.port, example.client), replace(vm.endpoint(), target_address=None), example.service)
        if deciding_rule(self._topology, part.port, packet, is_inbound=part.direction == "egress") is not part.rule:
            raise SimulatorMismatch(question)
        services = self._formatter.services(space.server.given(space.client.given(part.connections, example.client), example.server))
        return _Witness(packet, remote, f"{names.listing(services, _MAX_SERVICES)} {way} {remote}", trace_command(question))

    def _sender(self, receiver: Port, client: str) -> Endpoint:
        vm = self._by_project_and_address.get((receiver.project, client))
        return vm.endpoint() if vm else outside(client)

    @cached_property
    def _by_project_and_address(self) -> dict[tuple[str | None, str], RunningVm]:
        return {(self._topology.ports[vm.port_id].project, vm.address): vm for vm in self._vms.running}

    # Too closed

    def _too_closed(self, part: _Part) -> Iterator[Violation]:
        topology, port_id = self._topology, part.port.id
        if part.rule and not drops.is_default_deny(topology, part.rule):
            yield self._dropped(part)
            return
        if not self._policy.is_filtered(port_id):
            subject = names.port(topology, port_id)
            text = f"{subject} has no port security in Neutron, but MidoNet filters its traffic"
            explanation = DropExplanation(subject, text, resend("port", [port_id]), nodes=[part.chain])
            yield _violation(explanation, Kind.NOT_MADE, part, self._witness(part))
        for rule in self._policy.rules(port_id, part.direction):
            lost = part.only(self._policy.of_rule(rule).required)
            if lost.connections:
                witness = self._witness(lost)
                explanation = self._differs(rule, f"narrower in MidoNet than in Neutron: it does not let {witness.traffic}")
                yield _violation(explanation, Kind.NOT_MADE, part, witness, [rule.remote_group, port_id])

    def _differs(self, rule: GroupRule, how: str) -> DropExplanation:
        topology = self._topology
        text = f"rule {rule.id} of {names.group(topology, str(rule.group))} ({security_groups.describe(topology, rule)}) is {how}"
        return DropExplanation(
            names.NamedObject("security group rule", rule.id, rule.id), text, correct_rule(topology, rule.id), nodes=[rule.id]
        )

    def _dropped(self, part: _Part) -> Violation:
        """Report an explicit drop. It is a fault if it blocks all that one group rule allows; operators close single ports on purpose."""
        witness = self._witness(part)
        termination = Termination(Disposition.DROPPED, witness.packet, part.port.device_id, part.port.id, rule=part.rule)
        explanation = drops.explain(self._topology, termination, ())
        wanted = self._topology.neutron.security_group_rules.get(explanation.subject.id)
        if wanted:
            return _violation(self._differs(wanted, "a drop in MidoNet"), Kind.NOT_MADE, part, witness)
        takes_all = any(asked and not asked - part.connections for asked in allowed_per_rule(self._policy, part.port.id, part.direction))
        return _violation(explanation, Kind.BROKEN if takes_all else Kind.CHOICE, part, witness)

    # Too open

    def _too_open(self, part: _Part) -> Iterator[Violation]:
        rule = part.rule
        if rule and rule.chain_id == part.chain and self._is_operators_own(rule):
            return
        witness = self._witness(part)
        if rule is None:
            vm = names.port(self._topology, part.port.id)
            text = f"the {part.direction} filter of {vm} lets {witness.traffic}, which no security group allows"
            explanation = DropExplanation(vm, text, resend("port", [vm.id]), nodes=[part.chain])
        else:
            why = self._why_accepted(part, rule, witness.remote)
            explanation = replace(why, text=f"{why.text}, which lets {witness.traffic}")
        yield _violation(explanation, Kind.TOO_OPEN, part, witness)

    def _why_accepted(self, part: _Part, accepting: Rule, remote: str) -> DropExplanation:
        topology = self._topology
        vm = names.port(topology, part.port.id)
        role, owner = topology.chain_owner(accepting.chain_id)
        if role.startswith("OS_SG_") and owner not in security_groups.groups_of(topology, vm.id):
            text = f"{vm} is not in {names.group(topology, owner)}, but MidoNet still applies that group to it"
            return DropExplanation(vm, text, resend("port", [vm.id]), nodes=[part.chain])
        wanted = next((rule for rule in self._policy.rules(vm.id, part.direction) if rule.id == accepting.id), None)
        if wanted is None:
            text = f"{vm} has a rule that Neutron does not know, in {names.chain(topology, accepting.chain_id)} (rule {accepting.id})"
            fix = delete_rule(accepting, "Unless it was added on purpose, delete it")
            return DropExplanation(names.NamedObject("rule", accepting.id, accepting.id), text, fix, nodes=[accepting.id])
        listed = accepting.condition.source_group if part.direction == "ingress" else accepting.condition.destination_group
        if listed and listed == wanted.remote_group and not security_groups.admits_remote(topology, wanted, remote):
            return self._former_members(listed)
        return self._differs(wanted, "wider in MidoNet than in Neutron")

    def _former_members(self, group: str) -> DropExplanation:
        topology = self._topology
        extra = sorted(topology.extra_addresses(group) - topology.leftover_addresses.get(group, set()))
        subject = names.group(topology, group)
        text = f"MidoNet's list of {subject} has addresses that none of its ports has ({names.listing(extra)})"
        deletions = [delete_address(group, address) for address in extra]
        return DropExplanation(subject, text, repair("delete", [group], "Delete what is left over in the list.", deletions), nodes=[group])

    def _is_operators_own(self, rule: Rule) -> bool:
        """Whether the operator's build of MidoNet adds this accepting rule to the filters of ports, whatever their security groups.

        MidoNet writes a port's filters only when the port changes, so older ports may lack it. That excuses only a rule for some addresses.
        """
        with_rule = self._groups_by_rule.get((rule.type, names.conditions(self._topology, rule)), set())
        in_use = {groups for of_rule in self._groups_by_rule.values() for groups in of_rule if groups}
        is_for_some_addresses = not {rule.condition.source, rule.condition.destination} <= {None, "0.0.0.0/0"}
        return len(with_rule) > 1 and (is_for_some_addresses or in_use <= with_rule)

    @cached_property
    def _groups_by_rule(self) -> dict[tuple[str, str], set[frozenset[str]]]:
        """By (type, conditions in words) of a rule in the VMs' filters, the combinations of security groups of the ports that have it."""
        topology = self._topology
        groups = defaultdict(set)
        for port in map(topology.port, self._vms.by_port):
            for rule in (rule for chain in port.filters for rule in topology.rules_of(chain).known):
                groups[rule.type, names.conditions(topology, rule)].add(frozenset(security_groups.groups_of(topology, port.id)))
        return groups

    # Anti-spoofing

    def _check_own_addresses(self, vm: RunningVm, port: Port) -> Iterator[Violation]:
        """Report a filter that drops a VM's ARP packets from its own address or one of its allowed pairs."""
        topology = self._topology
        pairs = [str(parse_network(prefix).network) for prefix in topology.neutron.ports[port.id].address_pairs or () if is_ipv4(prefix)]
        for own in (vm.address, *pairs):
            packet = Packet(vm.mac, vm.mac, own, own, ARP_REQUEST, ether_type=ARP)
            rule = deciding_rule(topology, port, packet, is_inbound=True)
            if rule and rule.type != "accept":
                termination = Termination(Disposition.DROPPED, packet, port.device_id, port.id, rule=rule)
                yield Violation(Problem.of(drops.explain(topology, termination, ()), [port.id], Kind.BROKEN))

    def _check_spoofing(self, vm: RunningVm, port: Port) -> Iterator[Violation]:
        """Report a filter that lets a VM send from an address that is neither its own nor in its allowed pairs."""
        topology, space = self._topology, self._space
        chain = topology.chain_for("OS_PORT_ANTI_SPOOF", port.id)
        if chain is None or not self._policy.is_filtered(port.id):
            return
        wanted = topology.neutron.ports[port.id]
        own = within_any(space, space.client, [*(wanted.addresses or ()), *(wanted.address_pairs or ())])
        made = self._engine.port_filter(port, True, space.client, vm.mac)
        lets_others_pass = any((flow.connections - own) & self._spoofable for flow in made.passed)
        for rule, connections in made.by_deciding_rule().items() if lets_others_pass else ():
            is_accepted_by_group = rule is not None and rule.type == "accept" and rule.chain_id != port.in_filter
            spoofed = (connections - own) & self._spoofable if is_accepted_by_group else None
            if spoofed:
                source = space.example(spoofed).client
                # Called only to have the simulator confirm the example.
                self._witness(_Part(replace(vm, address=source), port, "egress", rule, space.client.given(spoofed, source)))
                subject = names.port(topology, port.id)
                text = f"anti-spoofing of {subject} lets it send from {source}, which Neutron does not allow it"
                fix = resend("port", [port.id])
                yield Violation(Problem(Kind.TOO_OPEN, subject, text, fix, [port.id], nodes=[chain]))


def _violation(explanation: DropExplanation, kind: Kind, part: _Part, witness: _Witness, suspects: Sequence[str | None] = ()) -> Violation:
    return Violation(replace(Problem.of(explanation, [part.port.id], kind), example=witness.command), suspects)
