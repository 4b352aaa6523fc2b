# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out what it takes to meet a broken expectation: not only for its example, but for each of its broken connections."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import suppress

from msgspec import Struct, field
from msgspec.structs import replace
from netaddr import IPSet

from ..network.endpoint import Endpoint
from ..network.packet import ICMP
from ..network.service import Service
from ..topology import traceroute
from ..topology.explain import security_groups
from ..topology.explain.drops import DropExplanation, MissingRule
from ..topology.model import Condition, GroupRule, Rule
from ..topology.simulation.value_sets import Prefix
from ..topology.symbolic import Connections
from ..topology.symbolic.symbolic_cloud import SymbolicCloud
from ..topology.traceroute import Question, Reachability
from ..topology.witness import Witness
from .connections import ANYBODY, Demand
from .ends import End
from .examples import Example, Examples, assumptions_for
from .file import Term
from .undecided import Undecided

_MAX_CONNECTIONS = 100  # of one expectation; each is simulated packet by packet
_ALL_PORTS = range(1, 65536)
_MATCHES_NOTHING = Condition(fragments="any", inverted=["all"])


class Permission(Struct, frozen=True, order=True):
    """What a rule of a security group must allow, in Neutron's terms. It has either prefixes or a remote group."""

    direction: str
    protocol: str
    ports: str
    prefixes: tuple[str, ...] = ()
    remote_group: str = ""


class Need(Struct, frozen=True):
    """A permission that the VM on a port lacks. `is_at_source` tells which end of the expectation that VM is at."""

    port: str
    is_at_source: bool
    permission: Permission


class Repairs(Struct):
    """What it takes to meet one expectation.

    Attributes:
        needs: The rules that security groups lack.
        others: All other fixes, as advice; "" for an obstacle that has none.
        is_complete: Whether all broken connections were examined.
    """

    needs: list[Need] = field(default_factory=list)
    others: list[str] = field(default_factory=list)
    is_complete: bool = False


class RepairFinder:
    """A finder of the repairs for one expectation."""

    def __init__(self, cloud: SymbolicCloud, examples: Examples, sources: End, destinations: End, services: Connections) -> None:
        self._topology = cloud.topology
        self._space = cloud.space
        self._examples = examples
        self._sources = sources
        self._destinations = destinations
        self._services = services
        self._repairs = Repairs()

    def find(self, example: Example, breaches: Sequence[Demand], must_reach: bool) -> Repairs:
        """Examine the example and then the other connections, taking turns among the senders. Skip those that the same repair covers."""
        sender = example.connection.sender
        covered = self._open(example.connection) if must_reach else self._close(example)
        pending = deque(rest for breach in breaches for rest in (_without(breach, covered) if breach.sender == sender else [breach]))
        with suppress(Undecided):
            for _number in range(_MAX_CONNECTIONS - 1):
                if not pending:
                    break
                covered = self._open(pending[0]) if must_reach else self._close(self._examples.of_open(pending[0]))
                pending.extend(_without(pending.popleft(), covered))
        self._repairs.is_complete = not pending
        return self._repairs

    def _pair_of(self, witness: Witness) -> Connections:
        """Return all connections to the destination of an example."""
        space = self._space
        received = space.receiver.equal_to(witness.receiver)
        return received & space.server.equal_to(witness.example.server) if witness.receiver == ANYBODY else received

    # What must work

    def _open(self, breach: Demand) -> Connections:
        """Note what one connection needs, and return the connections that need the same."""
        space = self._space
        question, witness = self._examples.pick(breach)
        service = question.service
        ports = self._ports_around(service) if witness.receiver != ANYBODY else None
        for explanation, is_reply in self._obstacles(question, witness):
            if missing := self._missing_rule(explanation, question):
                self._repairs.needs.append(self._need(missing, question, _ALL_PORTS if is_reply else ports))
            else:
                self._repairs.others.append(explanation.fix)
        alike = space.client_port.forget(space.of_service(service))
        return self._pair_of(witness) & (space.server_port.forget(alike) & space.server_port.within(ports) if ports else alike)

    def _obstacles(self, question: Question, witness: Witness) -> Iterator[tuple[DropExplanation, bool]]:
        """Yield what stops a connection, and whether it stops the reply. A port that lacks a rule is passed, to see what lies behind it."""
        passed: dict[Rule, Condition] = {}
        while True:
            assumptions = replace(assumptions_for(witness), condition_overrides=dict(passed))
            known = len(passed)
            for trip in traceroute.round_trips(self._topology, question, self._examples.explainer, assumptions):
                if trip.verdict is Reachability.BLOCKED and trip.explanation:
                    yield trip.explanation, trip.reply is not None
                    if missing := self._missing_rule(trip.explanation, question):
                        passed[missing.default_deny] = _MATCHES_NOTHING
            if len(passed) == known:
                return

    def _missing_rule(self, explanation: DropExplanation, question: Question) -> MissingRule | None:
        """Return the rule that one of a connection's own ports lacks, if that is the explanation and Neutron can add it."""
        missing = explanation.missing_rule
        if missing is None or missing.port not in self._topology.neutron.ports or question.service.fragment:
            return None
        is_on_the_way = missing.port in (question.source.port, question.destination.port) or question.destination.kind == "address"
        return missing if is_on_the_way else None

    def _ports_around(self, service: Service) -> range | None:
        """Return the range of the expectation's ports that a service is in, or None if it has no port."""
        if not service.port:
            return None
        space = self._space
        ports = space.fragment.forget(space.protocol.given(self._services, service.protocol))
        ranges = (values for of_part in space.server_port.partition(ports).values() for values in of_part)
        return next((values for values in ranges if service.port in values), None)

    def _need(self, missing: MissingRule, question: Question, ports: range | None) -> Need:
        """Widen the rule for one packet to the range of ports and the far end that the expectation names."""
        packet = missing.packet
        rule = security_groups.rule_for("", missing.direction, packet)
        bounds = rule.ports or ""
        if packet.protocol == ICMP:
            bounds = f"{packet.source_port}:{packet.destination_port}"  # its type and code
        elif ports == _ALL_PORTS:
            bounds = ""
        elif ports and packet.destination_port == question.service.port:
            bounds = f"{ports[0]}:{ports[-1]}"
        permission = Permission(missing.direction, str(rule.protocol), bounds, (str(rule.remote),))
        is_at_source = missing.port == question.source.port
        far, far_end = (question.destination, self._destinations) if is_at_source else (question.source, self._sources)
        is_translated = rule.remote != f"{far.address}/32"
        return Need(missing.port, is_at_source, permission if is_translated else self._widened(permission, missing.port, far, far_end))

    def _widened(self, permission: Permission, port: str, far: Endpoint, far_end: End) -> Permission:
        """Return a permission for all external hosts of an end, or for a security group that has only VMs of that end, or as it is."""
        if far.kind == "outside":
            prefixes = _addresses(far_end.external) - _addresses(far_end.except_external)
            return replace(permission, prefixes=tuple(map(str, prefixes.iter_cidrs())))
        neutron = self._topology.neutron
        groups = [group for group in security_groups.groups_of(self._topology, far.port) if self._stands_for(group, far_end)]
        visible = [group for group in groups if neutron.security_groups[group].project == neutron.ports[port].project]
        largest = max(visible, key=lambda group: len(neutron.ports_by_group[group]), default=None)
        return replace(permission, prefixes=(), remote_group=largest) if largest else permission

    def _stands_for(self, group: str, end: End) -> bool:
        """Return whether a group is better than an address, and admits nobody outside an end: by its members or by further addresses."""
        neutron = self._topology.neutron
        members = neutron.ports_by_group[group]
        if group not in neutron.security_groups or self._topology.leftover_addresses.get(group):
            return False
        return (len(members) > 1 or group in end.groups) and all(port.id in end.port_ids and not port.address_pairs for port in members)

    # What must not work

    def _close(self, example: Example) -> Connections:
        """Note how to stop one connection, and return the connections that this stops too."""
        self._repairs.others += example.fixes
        space, witness = self._space, example.witness
        admitted = space.union(map(self._admitted_by, example.admitting_rules)) if example.admitting_rules else space.everything
        return self._pair_of(witness) & (admitted | witness.connection)

    def _admitted_by(self, rule: GroupRule) -> Connections:
        """Return the services of a rule and, if it has a prefix, the far ends in it."""
        space = self._space
        far_address = space.client if rule.direction == "ingress" else space.server
        admitted = far_address.within(Prefix(rule.remote)) if rule.remote else space.everything
        if protocol := security_groups.protocol_number(rule):
            admitted &= space.protocol.equal_to(protocol)
        bounds = security_groups.bounds_of(rule)
        if bounds and protocol == ICMP:
            return admitted & space.icmp_type.equal_to(bounds[0])
        return admitted & space.server_port.within(range(bounds[0], bounds[-1] + 1)) if bounds else admitted


def _without(breach: Demand, covered: Connections) -> list[Demand]:
    remaining = breach.connections - covered
    return [Demand(breach.sender, remaining)] if remaining else []


def _addresses(terms: Sequence[Term]) -> IPSet:
    return IPSet(term.value if term.kind == "prefix" else "0.0.0.0/0" for term in terms)
