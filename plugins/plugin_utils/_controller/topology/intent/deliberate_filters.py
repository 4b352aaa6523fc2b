# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a rule that drops promised connections is a deliberate filter. Every cloud closes something, but none means to close all."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

from msgspec.structs import replace

from ...network.packet import TCP, UDP
from ...network.service import Service
from ..audit import Kind
from ..model import Rule, Topology
from ..relations import shared_filters
from ..running_vms import RunningVms
from ..symbolic import Connections, Disposition, SenderReachability, Space
from .allowed_traffic import Direction, SecurityGroupPolicy
from .neutron_intents import Intent

_EPHEMERAL_PORTS = range(32768, 65536)


def _ordinary(space: Space) -> Connections:
    """Whole packets from ephemeral ports. A rule against a service also drops replies to clients on its port, which no real client uses."""
    return space.valid & space.unfragmented & (space.client_port.within(_EPHEMERAL_PORTS) | ~space.with_ports)


def allowed_per_rule(policy: SecurityGroupPolicy, port_id: str, direction: Direction) -> list[Connections]:
    """A port's essential sets: the connections that each security group rule allows. For all protocols, TCP and UDP are one set each."""
    space = policy.space
    ordinary = _ordinary(space)
    transports = [space.protocol.equal_to(TCP) & ordinary, space.protocol.equal_to(UDP) & ordinary]
    if not policy.is_filtered(port_id):
        return transports
    rules = policy.rules(port_id, direction)
    return [policy.of_rule(rule).required & part for rule in rules for part in (transports if rule.protocol in (None, "0") else [ordinary])]


class DeliberateFilters:
    """Grades the rules on the paths of one topology."""

    def __init__(self, topology: Topology, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        self._topology = topology
        self._space = policy.space
        self._policy = policy
        self._vms = vms
        self._ordinary = _ordinary(policy.space)

    def grade(self, intent: Intent, reach: SenderReachability, filtered: Connections) -> Iterator[tuple[Rule, Kind, Connections]]:
        """Yield (dropping rule, kind, dropped connections), except for tenants' rules. kind: CHOICE if deliberate, else the promise's."""
        for rule_id, dropped in reach.by_location(Disposition.FILTERED, filtered & self._ordinary).items():
            rule = self._topology.rules_by_id[rule_id]
            if self._may_be_firewall(rule):
                continue
            replies = reach.connections(Disposition.ARRIVED, dropped)
            requests = dropped - replies
            if requests and rule.chain_id not in self._chains_of_vms:  # filters.py compares these with Neutron
                yield rule, *self._grade(intent, reach, rule, requests)
            if replies:
                arriving = self._space.possibly(reach.connections(Disposition.ARRIVED, intent.connections))
                yield rule, *self._grade(replace(intent, connections=arriving), reach, rule, replies)

    def _grade(self, intent: Intent, reach: SenderReachability, rule: Rule, dropped: Connections) -> tuple[Kind, Connections]:
        """A rule is at fault if an essential set fails entirely, and this rule drops more than half of it. Otherwise it is a CHOICE."""
        space = self._space
        is_at_border = intent.is_with_outside and rule.chain_id in self._chains_of_edges
        # An implied promise does not show what the tenant needs. But a VM's own filters must pass the replies to requests that they passed.
        is_unasked = intent.is_with_outside and intent.is_implied and rule.chain_id not in self._chains_of_vms
        essential_sets = self._all_of_tcp(intent) if is_at_border or is_unasked else self._asked_for(intent, dropped)
        for essential in essential_sets:
            own_part = space.possibly(reach.at(Disposition.FILTERED, rule.id) & essential)
            if own_part.fraction > essential.fraction / 2 and not essential - self._not_passing(reach, essential):
                return intent.kind, (dropped & essential) or dropped
        return Kind.CHOICE, dropped

    def _not_passing(self, reach: SenderReachability, connections: Connections) -> Connections:
        return self._space.possibly(connections - reach.connections(Disposition.ANSWERED, connections))

    def _all_of_tcp(self, intent: Intent) -> list[Connections]:
        """The only essential set at the border. An operator may close any port or network, even if a tenant has opened nothing else."""
        space = self._space
        public = space.server.within(frozenset(intent.destinations)) if intent.destinations else space.everything
        return [space.of_service(Service(TCP)) & public]

    def _asked_for(self, intent: Intent, dropped: Connections) -> list[Connections]:
        """The essential sets between the endpoints of one dropped connection, by their security groups."""
        space, source = self._space, intent.source
        if source and not intent.destinations:
            return [one & intent.connections for one in allowed_per_rule(self._policy, source.port_id, "egress")]
        server = space.example(dropped).server
        asked = allowed_per_rule(self._policy, str(intent.destinations[server].port), "ingress")
        if source:
            asked = list(map(space.client.forget, asked))
        return [one & space.server.equal_to(server) & intent.connections for one in asked]

    def _may_be_firewall(self, rule: Rule) -> bool:
        """Whether the rule may belong to a tenant's firewall. Only its chain's name shows that, so an unread chain may."""
        return rule.chain_id not in self._topology.chains or self._topology.chain_owner(rule.chain_id)[0].startswith("OS_FW_")

    @cached_property
    def _chains_of_vms(self) -> set[str]:
        ports = map(self._topology.port, self._vms.by_port)
        return set(self._topology.reachable_chains(chain for port in ports for chain in port.filters))

    @cached_property
    def _chains_of_edges(self) -> set[str]:
        topology = self._topology
        return set(topology.reachable_chains(chain for edge in topology.uplinks for chain in shared_filters(topology, edge)))
