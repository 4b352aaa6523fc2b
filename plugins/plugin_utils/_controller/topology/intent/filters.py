# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Verify that each VM's port filters pass the traffic that its security groups allow, and nothing else."""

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

_MAX_SERVICES = 4  # services that a message names before "and N more"


class _Mismatch(Struct, frozen=True):
    """Connections that one rule of a VM's port filter wrongly accepts or drops. `rule` is None if they pass without matching a rule."""

    vm: RunningVm
    port: Port
    direction: Direction
    rule: Rule | None
    connections: Connections

    @property
    def chain(self) -> str | None:
        """The UUID of the port's filter chain for this direction. The VM's egress is inbound from MidoNet's point of view."""
        return self.port.in_filter if self.direction == "egress" else self.port.out_filter

    def restricted_to(self, connections: Connections) -> _Mismatch:
        """Return a copy that is restricted to the given connections."""
        return replace(self, connections=self.connections & connections)


class _Witness(Struct, frozen=True):
    """One example connection that demonstrates a mismatch.

    Attributes:
        remote: The address of the VM's peer.
        traffic: All mismatched traffic with that peer, such as "tcp/22 in from 192.0.2.1".
        command: The command that traces the connection.
    """

    packet: Packet
    remote: str
    traffic: str
    command: str


class Filters:
    """A comparison of the VMs' port filters in MidoNet with their security groups in Neutron.

    Only unfragmented packets are compared. paths.py covers fragments.
    """

    def __init__(self, engine: Engine, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        space = self._space = engine.space
        self._topology = engine.topology
        self._engine = engine
        self._policy = policy
        self._vms = vms
        self._formatter = SetFormatter(space)
        self._unfragmented_traffic = space.valid & space.unfragmented
        # Anti-spoofing exempts DHCP's ports in every protocol, and ICMP's type and code count as ports.
        to_dhcp_port = space.with_ports & space.server_port.equal_to(dhcp.SERVER_PORT)
        self._subject_to_anti_spoofing = self._unfragmented_traffic & (space.pings | ~(space.icmp | to_dhcp_port))

    def verify(self, vms: Sequence[RunningVm]) -> tuple[list[Violation], set[str]]:
        """Check the filters and anti-spoofing of each of these VMs whose security groups are known.

        Nothing is checked unless all chains were read, or all that a partial read asked for. A broken topology never makes this raise.

        Returns:
            The violations, and the UUIDs of the ports that were compared in full.
        """
        violations: list[Violation] = []
        verified = set()
        has_chains = self._topology.chains.is_whole or self._topology.is_finished_partial_read
        checkable_vms = [vm for vm in vms if self._policy.is_known(vm.port_id) and has_chains]
        for vm in tracked(checkable_vms, "checking the filters of VMs"):
            self._space.collect_garbage()
            port = self._topology.ports[vm.port_id]
            try:
                violations += self._check_direction(vm, port, "ingress")
                violations += self._check_direction(vm, port, "egress")
                violations += self._check_own_addresses(vm, port)
                violations += self._check_spoofing(vm, port)
                verified.add(port.id)
            except SimulatorMismatch as error:
                violations.append(error.violation)
            except (NotSimulated, MalformedAddress) as error:
                violations.append(not_simulated(error, [port.id]))
        return violations, verified

    def _check_direction(self, vm: RunningVm, port: Port, direction: Direction) -> Iterator[Violation]:
        """Yield the violations where a port's filter passes traffic that its security groups forbid, or drops traffic that they allow.

        Raises:
            NotSimulated: The filter could not be evaluated for some traffic. The violations in the rest are yielded first.
        """
        allowed = self._policy.of_port(port.id, direction)
        filter_result = self._engine.port_filter(port, is_inbound=direction == "egress", local=vm.address, mac=vm.mac)
        passed = self._space.union(flow.connections for flow in filter_result.passed)
        differs = ((passed - allowed.permitted) | (allowed.required - passed)) & self._unfragmented_traffic
        if differs:
            for rule, connections in filter_result.by_deciding_rule().items():
                if rule is None or rule.type == "accept":
                    wrongly_passed = (connections - allowed.permitted) & self._unfragmented_traffic
                    if wrongly_passed:
                        yield from self._explain_too_open(_Mismatch(vm, port, direction, rule, wrongly_passed))
                else:
                    wrongly_dropped = connections & allowed.required & self._unfragmented_traffic
                    if wrongly_dropped:
                        yield from self._explain_too_closed(_Mismatch(vm, port, direction, rule, wrongly_dropped))
        if filter_result.unknown:
            raise NotSimulated(min(filter_result.unknown))

    def _confirmed_witness(self, mismatch: _Mismatch) -> _Witness:
        """Pick an example from the wrongly filtered connections, and confirm it with the single-packet simulator.

        Raises:
            SimulatorMismatch: In the simulator, a different rule accepts or drops the example.
        """
        space = self._space
        vm = mismatch.vm
        example = space.example(mismatch.connections)
        if mismatch.direction == "egress":
            remote, preposition = example.server, "out to"
            packet = first_packet(vm.mac, REMOTE_MAC, vm.address, example.server, example.service)
            question = Question(vm.endpoint(), address(example.server), example.service)
        else:
            remote, preposition = example.client, "in from"
            packet = first_packet(REMOTE_MAC, vm.mac, example.client, vm.address, example.service)
            question = Question(self._sender(mismatch.port, example.client), replace(vm.endpoint(), target_address=None), example.service)
        if deciding_rule(self._topology, mismatch.port, packet, is_inbound=mismatch.direction == "egress") is not mismatch.rule:
            raise SimulatorMismatch(question)
        between_endpoints = space.server.given(space.client.given(mismatch.connections, example.client), example.server)
        services = self._formatter.services(between_endpoints)
        return _Witness(packet, remote, f"{names.listing(services, _MAX_SERVICES)} {preposition} {remote}", trace_command(question))

    def _sender(self, receiver: Port, client: str) -> Endpoint:
        """Return the endpoint for the source address `client`: a VM in the receiver's project if one has it, or else an external host."""
        vm = self._vm_by_project_and_address.get((receiver.project, client))
        return vm.endpoint() if vm else outside(client)

    @cached_property
    def _vm_by_project_and_address(self) -> dict[tuple[str | None, str], RunningVm]:
        return {(self._topology.ports[vm.port_id].project, vm.address): vm for vm in self._vms.running}

    # Filters that block too much

    def _explain_too_closed(self, mismatch: _Mismatch) -> Iterator[Violation]:
        """Yield the violations for connections that Neutron allows but a VM's filter drops.

        An explicit drop rule is reported itself. If the connections fall through to the default deny rule, the blame goes to each security
        group rule that should have accepted them, or to the port if it should not be filtered at all.
        """
        topology = self._topology
        port_id = mismatch.port.id
        if mismatch.rule and not drops.is_default_deny(topology, mismatch.rule):
            yield self._explain_explicit_drop(mismatch)
            return
        if not self._policy.is_filtered(port_id):
            subject = names.port(topology, port_id)
            text = f"{subject} has no port security in Neutron, but MidoNet filters its traffic"
            explanation = DropExplanation(subject, text, resend("port", [port_id]), nodes=[mismatch.chain])
            yield _violation(explanation, Kind.NOT_MADE, mismatch, self._confirmed_witness(mismatch))
        for rule in self._policy.rules(port_id, mismatch.direction):
            lost = mismatch.restricted_to(self._policy.of_rule(rule).required)
            if lost.connections:
                witness = self._confirmed_witness(lost)
                explanation = self._explain_rule_difference(rule, f"narrower in MidoNet than in Neutron: it does not let {witness.traffic}")
                yield _violation(explanation, Kind.NOT_MADE, mismatch, witness, suspects=[rule.remote_group, port_id])

    def _explain_rule_difference(self, rule: GroupRule, difference: str) -> DropExplanation:
        """Explain that MidoNet's version of a security group rule differs from Neutron's. `difference` completes "rule … is"."""
        topology = self._topology
        text = f"rule {rule.id} of {names.group(topology, str(rule.group))} ({security_groups.describe(topology, rule)}) is {difference}"
        return DropExplanation(
            names.NamedObject("security group rule", rule.id, rule.id), text, correct_rule(topology, rule.id), nodes=[rule.id]
        )

    def _explain_explicit_drop(self, mismatch: _Mismatch) -> Violation:
        """Build the violation for an explicit drop rule that blocks traffic which the VM's security groups allow.

        A drop rule with the UUID of a Neutron rule is a wrong translation (NOT_MADE). Any other is a fault (BROKEN) only if it blocks
        everything that one security group rule allows, because operators close single ports on purpose (CHOICE).
        """
        witness = self._confirmed_witness(mismatch)
        termination = Termination(Disposition.DROPPED, witness.packet, mismatch.port.device_id, mismatch.port.id, rule=mismatch.rule)
        explanation = drops.explain(self._topology, termination, steps=())
        neutron_rule = self._topology.neutron.security_group_rules.get(explanation.subject.id)
        if neutron_rule:
            return _violation(self._explain_rule_difference(neutron_rule, "a drop in MidoNet"), Kind.NOT_MADE, mismatch, witness)
        allowed_sets = allowed_per_rule(self._policy, mismatch.port.id, mismatch.direction)
        blocks_whole_rule = any(allowed and not allowed - mismatch.connections for allowed in allowed_sets)
        return _violation(explanation, Kind.BROKEN if blocks_whole_rule else Kind.CHOICE, mismatch, witness)

    # Filters that allow too much

    def _explain_too_open(self, mismatch: _Mismatch) -> Iterator[Violation]:
        """Yield a violation for connections that a VM's filter passes although no security group allows them.

        Accept rules that the operator's build of MidoNet adds to port filters are not reported.
        """
        rule = mismatch.rule
        if rule and rule.chain_id == mismatch.chain and self._is_site_wide_rule(rule):
            return
        witness = self._confirmed_witness(mismatch)
        if rule is None:
            vm = names.port(self._topology, mismatch.port.id)
            text = f"the {mismatch.direction} filter of {vm} lets {witness.traffic}, which no security group allows"
            explanation = DropExplanation(vm, text, resend("port", [vm.id]), nodes=[mismatch.chain])
        else:
            cause = self._why_accepted(mismatch, rule, witness.remote)
            explanation = replace(cause, text=f"{cause.text}, which lets {witness.traffic}")
        yield _violation(explanation, Kind.TOO_OPEN, mismatch, witness)

    def _why_accepted(self, mismatch: _Mismatch, accept_rule: Rule, remote: str) -> DropExplanation:
        """Explain why a MidoNet rule accepts traffic between a VM and the address `remote` that Neutron does not allow.

        The causes are tried in order: the port is not in the rule's security group, Neutron does not have the rule, the remote group's
        address list has stale entries, or the rule is wider than Neutron's.
        """
        topology = self._topology
        vm = names.port(topology, mismatch.port.id)
        role, owner = topology.chain_owner(accept_rule.chain_id)
        if role.startswith("OS_SG_") and owner not in security_groups.groups_of(topology, vm.id):
            text = f"{vm} is not in {names.group(topology, owner)}, but MidoNet still applies that group to it"
            return DropExplanation(vm, text, resend("port", [vm.id]), nodes=[mismatch.chain])
        neutron_rule = next((rule for rule in self._policy.rules(vm.id, mismatch.direction) if rule.id == accept_rule.id), None)
        if neutron_rule is None:
            text = f"{vm} has a rule that Neutron does not know, in {names.chain(topology, accept_rule.chain_id)} (rule {accept_rule.id})"
            fix = delete_rule(accept_rule, "Unless it was added on purpose, delete it")
            return DropExplanation(names.NamedObject("rule", accept_rule.id, accept_rule.id), text, fix, nodes=[accept_rule.id])
        address_group = accept_rule.condition.source_group if mismatch.direction == "ingress" else accept_rule.condition.destination_group
        is_same_group = address_group == neutron_rule.remote_group
        if address_group and is_same_group and not security_groups.admits_remote(topology, neutron_rule, remote):
            return self._explain_extra_addresses(address_group)
        return self._explain_rule_difference(neutron_rule, "wider in MidoNet than in Neutron")

    def _explain_extra_addresses(self, group: str) -> DropExplanation:
        """Explain that MidoNet's address list for a security group has addresses of non-members.

        Addresses left by deleted ports are omitted, because deleted_ports.py reports them.
        """
        topology = self._topology
        extra = sorted(topology.extra_addresses(group) - topology.leftover_addresses.get(group, set()))
        subject = names.group(topology, group)
        text = f"MidoNet's list of {subject} has addresses that none of its ports has ({names.listing(extra)})"
        deletions = [delete_address(group, address) for address in extra]
        fix = repair("delete", [",".join(extra), group], "Delete them, but leave out any that you added on purpose.", deletions)
        return DropExplanation(subject, text, fix, nodes=[group])

    def _is_site_wide_rule(self, rule: Rule) -> bool:
        """Return whether the operator's build of MidoNet appears to add this accept rule to ports, whatever their security groups.

        The rule must occur with at least two combinations of security groups. Unless it is limited to specific addresses, it must also
        occur with every combination in use. The exception allows for older ports that lack the rule, because MidoNet rewrites a port's
        filters only when the port changes.
        """
        combinations_with_rule = self._group_combinations_by_rule.get((rule.type, names.conditions(self._topology, rule)), set())
        all_combinations = {groups for combinations in self._group_combinations_by_rule.values() for groups in combinations if groups}
        is_for_some_addresses = not {rule.condition.source, rule.condition.destination} <= {None, "0.0.0.0/0"}
        return len(combinations_with_rule) > 1 and (is_for_some_addresses or all_combinations <= combinations_with_rule)

    @cached_property
    def _group_combinations_by_rule(self) -> dict[tuple[str, str], set[frozenset[str]]]:
        """For each rule in the VMs' port filters, the combinations of security groups on the ports that have the rule.

        The key is (rule type, formatted conditions), so that equivalent rules of different ports share an entry.
        """
        topology = self._topology
        groups = defaultdict(set)
        for port in map(topology.port, self._vms.by_port):
            for rule in (rule for chain in port.filters for rule in topology.rules_of(chain).known):
                groups[rule.type, names.conditions(topology, rule)].add(frozenset(security_groups.groups_of(topology, port.id)))
        return groups

    # Anti-spoofing

    def _check_own_addresses(self, vm: RunningVm, port: Port) -> Iterator[Violation]:
        """Yield a violation for each legitimate address of a VM (its fixed IP or an allowed pair) from which its filter drops ARP."""
        topology = self._topology
        pairs = [str(parse_network(prefix).network) for prefix in topology.neutron.ports[port.id].address_pairs or () if is_ipv4(prefix)]
        for source in (vm.address, *pairs):
            packet = Packet(vm.mac, vm.mac, source, source, ARP_REQUEST, ether_type=ARP)
            rule = deciding_rule(topology, port, packet, is_inbound=True)
            if rule and rule.type != "accept":
                termination = Termination(Disposition.DROPPED, packet, port.device_id, port.id, rule=rule)
                yield Violation(Problem.of(drops.explain(topology, termination, steps=()), [port.id], Kind.BROKEN))

    def _check_spoofing(self, vm: RunningVm, port: Port) -> Iterator[Violation]:
        """Yield a violation if a VM can send from an address that is neither one of its fixed IPs nor in its allowed address pairs.

        Only traffic accepted in a chain that the port's filter jumps to, such as a security group's, counts. Rules directly in the filter
        are ignored.

        Raises:
            NotSimulated: It can, but a partial read does not show whether the port is meant to have anti-spoofing.
        """
        topology = self._topology
        space = self._space
        chain = topology.chain_for("OS_PORT_ANTI_SPOOF", port.id)
        has_no_chain = chain is None and not topology.is_partial_read
        if has_no_chain or not self._policy.is_filtered(port.id):
            return
        neutron_port = topology.neutron.ports[port.id]
        allowed_sources = within_any(space, space.client, [*(neutron_port.addresses or ()), *(neutron_port.address_pairs or ())])
        filter_result = self._engine.port_filter(port, is_inbound=True, local=space.client, mac=vm.mac)
        passes_spoofed = any((flow.connections - allowed_sources) & self._subject_to_anti_spoofing for flow in filter_result.passed)
        if not passes_spoofed:
            return
        if chain is None:  # a partial read finds chains only by the rules that jump to them
            raise NotSimulated("it is unknown whether a port has an anti-spoofing chain")
        for rule, connections in filter_result.by_deciding_rule().items():
            is_accepted_by_group = rule is not None and rule.type == "accept" and rule.chain_id != port.in_filter
            if not is_accepted_by_group:
                continue
            spoofed = (connections - allowed_sources) & self._subject_to_anti_spoofing
            if spoofed:
                source = space.example(spoofed).client
                # Called only to have the simulator confirm the example.
                self._confirmed_witness(_Mismatch(replace(vm, address=source), port, "egress", rule, space.client.given(spoofed, source)))
                subject = names.port(topology, port.id)
                text = f"anti-spoofing of {subject} lets it send from {source}, which Neutron does not allow it"
                fix = resend("port", [port.id])
                yield Violation(Problem(Kind.TOO_OPEN, subject, text, fix, [port.id], nodes=[chain]))


def _violation(
    explanation: DropExplanation, kind: Kind, mismatch: _Mismatch, witness: _Witness, suspects: Sequence[str | None] = ()
) -> Violation:
    """Build the violation for a port's filter mismatch, with the witness's trace command as its example.

    `suspects` has the UUIDs of further objects whose difference from Neutron would explain the violation.
    """
    return Violation(replace(Problem.of(explanation, [mismatch.port.id], kind), example=witness.command), suspects)
