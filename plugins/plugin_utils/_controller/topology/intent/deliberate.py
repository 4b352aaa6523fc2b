# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a rule that drops promised connections is a deliberate filter. Every cloud closes something, but none means to close all."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import cached_property

from ...network.packet import TCP, UDP
from ...network.service import Service
from ..audit import Kind
from ..guests import Guests
from ..links import shared_filters
from ..model import Rule, Topology
from ..symbolic import Connections, Fate, Row, Space
from .grants import Direction, Grants
from .promises import Promise

_EPHEMERAL_PORTS = range(32768, 65536)


def _ordinary(space: Space) -> Connections:
    """A rule against a service also drops the replies to a client that calls from its port, which nobody does."""
    return space.valid & space.unfragmented & (space.client_port.within(_EPHEMERAL_PORTS) | ~space.with_ports)


def essentials(grants: Grants, port_id: str, direction: Direction) -> list[Connections]:
    """What a tenant asked for with each rule. Of a rule for all protocols, TCP and UDP count separately."""
    space = grants.space
    ordinary = _ordinary(space)
    transports = [space.protocol.equal_to(TCP) & ordinary, space.protocol.equal_to(UDP) & ordinary]
    if not grants.is_filtered(port_id):
        return transports
    rules = grants.rules(port_id, direction)
    return [grants.of_rule(rule).required & part for rule in rules for part in (transports if rule.protocol in (None, "0") else [ordinary])]


class DeliberateFilters:
    """Grades the rules on the paths of one topology."""

    def __init__(self, topology: Topology, grants: Grants, guests: Guests) -> None:
        self._topology = topology
        self._space = grants.space
        self._grants = grants
        self._guests = guests
        self._ordinary = _ordinary(grants.space)

    def grade(self, promise: Promise, row: Row, filtered: Connections) -> Iterator[tuple[Rule, Kind, Connections]]:
        """Each rule that is not a tenant's own, with CHOICE or the promise's kind, and the connections that show it."""
        for rule_id, dropped in row.by_end(Fate.FILTERED, filtered & self._ordinary).items():
            rule = self._topology.rules_by_id[rule_id]
            if self._may_be_firewall(rule):
                continue
            replies = row.connections(Fate.ARRIVED, dropped)
            requests = dropped - replies
            if requests and rule.chain_id not in self._in_filters_of_vms:  # filters.py compares these with Neutron
                yield rule, *self._grade(promise, row, rule, requests)
            if replies:
                arriving = self._space.possibly(row.connections(Fate.ARRIVED, promise.connections))
                yield rule, *self._grade(replace(promise, connections=arriving), row, rule, replies)

    def _grade(self, promise: Promise, row: Row, rule: Rule, dropped: Connections) -> tuple[Kind, Connections]:
        """Of several rules that drop something essential between them, the one with the greater part is at fault."""
        space = self._space
        is_at_border = promise.is_with_outside and rule.chain_id in self._in_filters_of_edges
        # No security group tells what its tenant needs. But a VM's own filters must pass the replies to what they have passed.
        is_unasked = promise.is_with_outside and promise.is_implied and rule.chain_id not in self._in_filters_of_vms
        for essential in self._all_of_tcp(promise) if is_at_border or is_unasked else self._asked_for(promise, dropped):
            own_part = space.possibly(row.to(Fate.FILTERED, rule.id) & essential)
            if own_part.share > essential.share / 2 and not essential - self._not_passing(row, essential):
                return promise.kind, (dropped & essential) or dropped
        return Kind.CHOICE, dropped

    def _not_passing(self, row: Row, connections: Connections) -> Connections:
        return self._space.possibly(connections - row.connections(Fate.ANSWERED, connections))

    def _all_of_tcp(self, promise: Promise) -> list[Connections]:
        """An operator may close any port or network, even if a tenant has opened nothing else."""
        space = self._space
        public = space.server.within(frozenset(promise.ends)) if promise.ends else space.everything
        return [space.of_service(Service(TCP)) & public]

    def _asked_for(self, promise: Promise, dropped: Connections) -> list[Connections]:
        """Between the two ends of one dropped connection."""
        space, source = self._space, promise.source
        if source and not promise.ends:
            return [one & promise.connections for one in essentials(self._grants, source.port_id, "egress")]
        server = space.example(dropped).server
        asked = essentials(self._grants, str(promise.ends[server].port), "ingress")
        if source:
            asked = list(map(space.client.forget, asked))
        return [one & space.server.equal_to(server) & promise.connections for one in asked]

    def _may_be_firewall(self, rule: Rule) -> bool:
        """Only its chain's name tells."""
        return rule.chain_id not in self._topology.chains or self._topology.chain_owner(rule.chain_id)[0].startswith("OS_FW_")

    @cached_property
    def _in_filters_of_vms(self) -> set[str]:
        ports = map(self._topology.port, self._guests.by_port)
        return set(self._topology.reachable_chains(chain for port in ports for chain in port.filters))

    @cached_property
    def _in_filters_of_edges(self) -> set[str]:
        topology = self._topology
        return set(topology.reachable_chains(chain for edge in topology.uplinks for chain in shared_filters(topology, edge)))
