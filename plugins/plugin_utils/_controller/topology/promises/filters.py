# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a security group's rule allows passes a VM's filters, and what no rule allows does not."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Literal

from ...network.endpoint import outside
from ...network.packet import ARP, ARP_REQUEST, Packet, first_packet
from ...network.prefixes import MalformedAddress, free_address, is_ipv4, network
from ...network.services import EVERY_SERVICE, TRACKED, Services, union
from ..alike import ANYWHERE, Group, Population, Sweeper
from ..alike.mentions import Shape, shape
from ..audit import Kind, Problem
from ..audit.groups import correct_rule
from ..explain import drops, names, security_groups
from ..explain.remedies import delete_rules, midonet_cli, remedy, resend, rules_query
from ..model import NotSimulated, Port, Rule
from ..reachability import Undecided
from ..simulation import Disposition, Ending, deciding_rule, simulate
from . import grants

Direction = Literal["ingress", "egress"]
_DIRECTIONS: Sequence[Direction] = ("ingress", "egress")
_REMOTE_MAC = "02:00:00:00:00:01"


@dataclass(frozen=True)
class _Probe:
    """Connections between a group of VMs and one remote address."""

    group: Group
    port: Port
    direction: Direction
    remote: str

    @property
    def chain(self) -> str | None:
        return self.port.in_filter if self.direction == "egress" else self.port.out_filter

    def packet(self, services: Services) -> Packet:
        vm = self.group.first
        if self.direction == "egress":
            return first_packet(vm.mac, _REMOTE_MAC, vm.address, self.remote, services.first())
        return first_packet(_REMOTE_MAC, vm.mac, self.remote, vm.address, services.first())

    def traffic(self, services: Services) -> str:
        what = "everything" if services == EVERY_SERVICE else names.listing(services.words(), 4)
        return f"{what} in from {self.remote}" if self.direction == "ingress" else f"{what} out to {self.remote}"


class Filters:
    """Checks the filters of groups of VMs, and remembers which of the audit's differences that has shown to matter."""

    def __init__(self, population: Population, audited: Sequence[Problem]) -> None:
        self._population = population
        self._topology = population.topology
        self._sweeper = Sweeper(self._topology, Undecided(self._topology))
        self._audited = {(problem.suspect, problem.kind is Kind.TOO_OPEN) for problem in audited if problem.suspect}
        self._shown: set[tuple[str | None, bool]] = set()  # suspect, and whether it lets too much pass
        self._simulated: set[str] = set()  # ports
        self._examples: dict[str, list[str]] = {}

    def check_all(self) -> list[Problem]:
        """What no difference of the audit explains. Never raises."""
        return [problem for group in self._population.vms for problem in self._check(group)]

    def _check(self, group: Group) -> list[Problem]:
        port = self._topology.ports[group.first.port]
        if not grants.is_known(self._topology, port.id) or not self._topology.chains.is_whole:
            return []
        try:
            probes = [_Probe(group, port, direction, remote) for direction in _DIRECTIONS for remote in self._remotes(port, direction)]
            found = [problem for probe in probes for problem in self._check_probe(probe)]
            found += self._check_addresses(group, port)
        except (NotSimulated, MalformedAddress):
            return []  # the paths meet it too, and count it
        self._simulated.update(group.ports)
        return found

    def graded(self, problem: Problem) -> Problem:
        """A difference in security groups is a fault only if it changes what passes the filter of a running VM."""
        is_harmless = problem.vms and not self.is_shown(problem) and self._simulated.issuperset(problem.vms)
        return replace(problem, kind=Kind.DRIFT) if is_harmless else problem

    def is_shown(self, problem: Problem) -> bool:
        """Whether a problem of the audit needs no proof, or check_all() has found one."""
        return not problem.suspect or (problem.suspect, problem.kind is Kind.TOO_OPEN) in self._shown

    # The remote addresses that either side tells apart

    def _remotes(self, port: Port, direction: Direction) -> list[str]:
        topology = self._topology
        wanted = grants.rules(topology, port.id, direction)
        if direction == "ingress":
            made = [(rule.condition.source, rule.condition.source_group) for rule in topology.rules_reached([port.out_filter])]
        else:
            made = [(rule.condition.destination, rule.condition.destination_group) for rule in topology.rules_reached([port.in_filter])]
        named = [*made, *((rule.remote, rule.remote_group) for rule in wanted)]
        prefixes = sorted({ANYWHERE, *(str(prefix) for prefix, _group in named if is_ipv4(prefix))}, key=network)
        groups = sorted({group for _prefix, group in named if group})
        members = [address for group in groups for address in self._examples_of(group)]
        strangers = (free_address(prefix, [*prefixes, *members], outside().address) for prefix in prefixes)
        return list(dict.fromkeys(filter(None, (*strangers, *members))))

    def _examples_of(self, group: str) -> list[str]:
        """A member on which both sides agree, a running one that MidoNet lacks, and one that only MidoNet has. Raises NotSimulated."""
        if group not in self._examples:
            topology = self._topology
            made = set(filter(is_ipv4, topology.addresses_in(group)))
            ports = topology.neutron.ports_by_group.get(group, [])
            running = [port for port in ports if self._population.cloud.among([port.id])]
            wanted = {address for port in running for address in port.addresses or () if is_ipv4(address)}
            extra = made - topology.neutron.addresses_by_group.get(group, set()) if topology.neutron.ports.is_intact else set()
            self._examples[group] = [min(kind) for kind in (wanted & made, wanted - made, extra) if kind]
        return self._examples[group]

    # Security groups

    def _check_probe(self, probe: _Probe) -> Iterator[Problem]:
        granted = grants.granted(self._topology, probe.port.id, probe.direction, probe.remote)
        wanted = union(granted)
        for rule, services in self._decided_by(probe):
            if rule is None or rule.type == "accept":
                yield from self._open(probe, services - wanted, rule) if services - wanted else ()
            elif services & wanted:
                yield from self._closed(probe, services & wanted, rule, granted)

    def _decided_by(self, probe: _Probe) -> list[tuple[Rule | None, Services]]:
        """Each rule that decides, with its services. None: they pass without a rule."""
        topology = self._topology
        tests = [*TRACKED, *self._sweeper.tests_in(topology.reachable_chains(filter(None, [probe.chain])))]
        rules: dict[int, Rule | None] = {}
        decided: dict[int, Services] = defaultdict(Services)
        remaining = EVERY_SERVICE
        while remaining:
            alike = remaining.alike(remaining.first(), tests)
            rule = deciding_rule(topology, probe.port, probe.packet(alike), is_inbound=probe.direction == "egress")
            rules[id(rule)] = rule
            decided[id(rule)] |= alike
            remaining -= alike
        return [(rule, decided[key]) for key, rule in rules.items()]

    def _is_explained(self, suspects: Sequence[str | None], is_open: bool) -> bool:
        explaining = {(suspect, is_open) for suspect in suspects} & self._audited
        self._shown |= explaining
        return bool(explaining)

    def _closed(self, probe: _Probe, services: Services, dropping: Rule, granted: Sequence[Services]) -> Iterator[Problem]:
        topology, ports = self._topology, probe.group.ports
        if not drops.is_default_deny(topology, dropping):
            if not self._is_explained([dropping.id], is_open=False):
                yield self._dropped_by(probe, services, dropping, granted)
            return
        if grants.is_unfiltered(topology, probe.port.id):
            subject = names.port(topology, probe.port.id)
            text = f"{subject} has no port security in Neutron, but MidoNet filters its traffic"
            yield Problem(Kind.NOT_MADE, subject, text, resend("port", ports), ports, nodes=[probe.chain])
        for rule in grants.rules(topology, probe.port.id, probe.direction):
            lost = services & security_groups.services_of(rule)
            if not lost or not security_groups.admits_remote(topology, rule, probe.remote):
                continue
            if not self._is_explained([rule.id, rule.remote_group, *ports], is_open=False):
                about = f"rule {rule.id} of {names.group(topology, str(rule.group))} ({security_groups.describe(topology, rule)})"
                subject = names.Named("security group rule", rule.id, rule.id)
                text = f"{about} is narrower in MidoNet than in Neutron: it does not let {probe.traffic(lost)}"
                yield Problem(Kind.NOT_MADE, subject, text, correct_rule(topology, rule.id), ports, nodes=[rule.id])

    def _dropped_by(self, probe: _Probe, services: Services, rule: Rule, granted: Sequence[Services]) -> Problem:
        ending = Ending(Disposition.DROPPED, probe.packet(services), probe.port.device_id, probe.port.id, rule=rule)
        decision = drops.explain(self._topology, ending, ())
        return Problem.of(decision, probe.group.ports, grants.kind_of_loss(services, granted))

    def _open(self, probe: _Probe, services: Services, accepting: Rule | None) -> Iterator[Problem]:
        topology, ports = self._topology, probe.group.ports
        if self._is_explained([accepting.id] if accepting else ports, is_open=True):
            return
        if accepting and accepting.chain_id == probe.chain and self._is_operators_own(accepting):
            return
        vm = names.port(topology, probe.port.id)
        if accepting is None:
            text = f"the {probe.direction} filter of {vm} lets {probe.traffic(services)}, which no security group allows"
            yield Problem(Kind.TOO_OPEN, vm, text, resend("port", ports), ports, cli_query=rules_query(probe.chain), nodes=[probe.chain])
            return
        subject, what, fix, nodes = self._why_accepted(probe, accepting)
        text = f"{what}, which lets {probe.traffic(services)}"
        yield Problem(Kind.TOO_OPEN, subject, text, fix, ports, cli_query=rules_query(accepting.chain_id), nodes=nodes)

    def _why_accepted(self, probe: _Probe, accepting: Rule) -> tuple[names.Named, str, str, list[str | None]]:
        """The subject, a clause, the fix, and the objects whose last change may tell more."""
        topology = self._topology
        vm = names.port(topology, probe.port.id)
        role, owner = topology.chain_owner(accepting.chain_id)
        if role.startswith("OS_SG_") and owner not in security_groups.groups_of(topology, vm.id):
            text = f"{vm} is not in {names.group(topology, owner)}, but MidoNet still applies that group to it"
            return vm, text, resend("port", probe.group.ports), [probe.chain]
        wanted = next((rule for rule in grants.rules(topology, vm.id, probe.direction) if rule.id == accepting.id), None)
        if wanted is None:
            text = f"{vm} has a rule that Neutron does not know, in {names.chain(topology, accepting.chain_id)} (rule {accepting.id})"
            fix = delete_rules([accepting], "Unless it was added on purpose, delete it")
            return names.Named("rule", accepting.id, accepting.id), text, fix, [accepting.id]
        listed = accepting.condition.source_group if probe.direction == "ingress" else accepting.condition.destination_group
        if listed and listed == wanted.remote_group and not security_groups.admits_remote(topology, wanted, probe.remote):
            return self._former_members(listed)
        about = f"rule {wanted.id} of {names.group(topology, owner)} ({security_groups.describe(topology, wanted)})"
        subject = names.Named("security group rule", wanted.id, wanted.id)
        return subject, f"{about} is wider in MidoNet than in Neutron", correct_rule(topology, wanted.id), [wanted.id]

    def _former_members(self, group: str) -> tuple[names.Named, str, str, list[str | None]]:
        topology = self._topology
        extra = sorted(
            set(topology.address_groups.resolve(group).known_ipv4_addresses) - topology.neutron.addresses_by_group.get(group, set())
        )
        subject = names.group(topology, group)
        text = f"MidoNet's address list of {subject} has {names.listing(extra)} although no port of the group does"
        deletions = [("ip-address-group", group, "delete", "ip", "address", address) for address in extra]
        return subject, text, remedy("Delete what is left over: `{}` on an API host.", midonet_cli(*deletions)), [group]

    def _is_operators_own(self, rule: Rule) -> bool:
        """Whether the operator's build of MidoNet adds this accepting rule to the filters of ports, whatever their security groups.

        MidoNet writes a port's filters only when the port changes, so older ports may lack it. That excuses only a rule for some addresses.
        """
        having = self._groups_by_rule.get(shape(rule, {}), set())
        in_use = {groups for of_rule in self._groups_by_rule.values() for groups in of_rule if groups}
        is_for_some_addresses = not {rule.condition.source, rule.condition.destination} <= {None, ANYWHERE}
        return len(having) > 1 and (is_for_some_addresses or in_use <= having)

    @cached_property
    def _groups_by_rule(self) -> dict[Shape, set[frozenset[str]]]:
        topology = self._topology
        groups = defaultdict(set)
        for port in (topology.ports[group.first.port] for group in self._population.vms):
            for rule in (rule for chain in port.filters for rule in topology.rules_of(chain).known):
                groups[shape(rule, {})].add(frozenset(security_groups.groups_of(topology, port.id)))
        return groups

    # Anti-spoofing

    def _check_addresses(self, group: Group, port: Port) -> Iterator[Problem]:
        """A VM may use its own address and its allowed pairs, and no other."""
        topology, vm = self._topology, group.first
        wanted = topology.neutron.ports[vm.port]
        pairs = [str(network(prefix).network_address) for prefix in wanted.address_pairs or () if is_ipv4(prefix)]
        for address in (vm.address, *pairs) if port.admin_up is not False else ():
            # Addressed to the VM itself, the probe ends right behind the inbound filters.
            ending = simulate(topology, vm.port, Packet(vm.mac, vm.mac, address, address, ARP_REQUEST, ether_type=ARP))[-1].endings[0]
            if ending.rule and ending.disposition is Disposition.DROPPED:
                yield Problem.of(drops.explain(topology, ending, ()), group.ports, Kind.BROKEN)
        chain = topology.chain_for("OS_PORT_ANTI_SPOOF", vm.port)
        allowed = self._allowed_to_send(vm.port)
        if chain and allowed and not grants.is_unfiltered(topology, vm.port):
            yield from self._spoofing(_Probe(group, port, "egress", str(outside().address)), chain, allowed)

    def _allowed_to_send(self, port_id: str) -> Services:
        return union(grants.granted(self._topology, port_id, "egress", str(outside().address)))

    def _spoofing(self, probe: _Probe, chain: str, allowed: Services) -> Iterator[Problem]:
        topology, ports = self._topology, probe.group.ports
        listed = [
            str(network(str(rule.condition.source)).network_address)
            for rule in topology.rules_of(chain).all()
            if is_ipv4(rule.condition.source)
        ]
        for address in dict.fromkeys((*listed, probe.remote)):
            if topology.neutron.ports[probe.port.id].may_use(address):
                continue
            rule = deciding_rule(topology, probe.port, replace(probe.packet(allowed), source=address), is_inbound=True)
            if rule and rule.type == "accept":
                subject = names.port(topology, probe.port.id)
                text = f"anti-spoofing of {subject} lets it send from {address}, which Neutron does not allow it"
                yield Problem(Kind.TOO_OPEN, subject, text, resend("port", ports), ports, cli_query=rules_query(chain), nodes=[chain])
                return
