# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a rule that drops intended connections is a deliberate filter or a fault.

Every cloud blocks some traffic on purpose, but none means to block all of it. A rule is therefore a fault only if it cuts off a whole
"essential set", such as everything that one security group rule allows.
"""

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


def _ordinary_traffic(space: Space) -> Connections:
    """Return the connections that real clients open: unfragmented, and from an ephemeral port if the protocol has ports.

    A rule that blocks a service's port also drops replies to clients with that source port. No real client uses it, so this must not count.
    """
    return space.valid & space.unfragmented & (space.client_port.within(_EPHEMERAL_PORTS) | ~space.with_ports)


def allowed_per_rule(policy: SecurityGroupPolicy, port_id: str, direction: Direction) -> list[Connections]:
    """Return one set of connections for each of a port's security group rules. Blocking all of one set is a fault.

    A rule for any protocol gives two sets, TCP and UDP, and so does an unfiltered port. The sets hold only unfragmented traffic from
    ephemeral ports.
    """
    space = policy.space
    ordinary = _ordinary_traffic(space)
    transports = [space.protocol.equal_to(TCP) & ordinary, space.protocol.equal_to(UDP) & ordinary]
    if not policy.is_filtered(port_id):
        return transports
    essential_sets = []
    for rule in policy.rules(port_id, direction):
        required = policy.of_rule(rule).required
        if rule.protocol in (None, "0"):
            essential_sets += [required & transport for transport in transports]
        else:
            essential_sets.append(required & ordinary)
    return essential_sets


class DeliberateFilters:
    """A classifier of the drop rules in one topology, as either deliberate or faulty."""

    def __init__(self, topology: Topology, policy: SecurityGroupPolicy, vms: RunningVms) -> None:
        self._topology = topology
        self._space = policy.space
        self._policy = policy
        self._vms = vms
        self._ordinary_connections = _ordinary_traffic(policy.space)

    def grade(self, intent: Intent, reach: SenderReachability, filtered: Connections) -> Iterator[tuple[Rule, Kind, Connections]]:
        """Classify each rule that drops some of an intent's connections. Tenants' firewall rules are skipped.

        Args:
            reach: The reachability of the intent's sender.
            filtered: The intent's connections that rules drop.

        Yields:
            (rule, kind, dropped connections), separately for dropped requests and dropped replies. The kind is CHOICE for a deliberate
            filter, and intent.kind for a fault.
        """
        for rule_id, dropped in reach.by_location(Disposition.FILTERED, filtered & self._ordinary_connections).items():
            rule = self._topology.rules_by_id[rule_id]
            if self._may_be_firewall(rule):
                continue
            # If the request arrived, the rule must have dropped the reply.
            replies = reach.connections(Disposition.ARRIVED, dropped)
            requests = dropped - replies
            if requests and rule.chain_id not in self._vm_chains:  # filters.py checks the VMs' own chains against Neutron
                yield rule, *self._grade_rule(intent, reach, rule, requests)
            if replies:
                arriving = self._space.possibly(reach.connections(Disposition.ARRIVED, intent.connections))
                yield rule, *self._grade_rule(replace(intent, connections=arriving), reach, rule, replies)

    def _grade_rule(self, intent: Intent, reach: SenderReachability, rule: Rule, dropped: Connections) -> tuple[Kind, Connections]:
        """Decide whether a drop rule is a fault, and return (problem kind, the dropped connections that show it).

        The rule is a fault if an essential set of connections fails entirely, and this rule drops more than half of that set. Otherwise it
        is taken to be deliberate (CHOICE). An essential set is all that one security group rule allows, or all of TCP at the cloud's
        border.
        """
        space = self._space
        is_at_border = intent.involves_outside and rule.chain_id in self._edge_chains
        # An intent inferred from MidoNet's objects does not show which services the tenant needs. A VM's own filters are the
        # exception: they must pass the replies to all requests that they passed.
        are_needs_unknown = intent.involves_outside and intent.is_implied and rule.chain_id not in self._vm_chains
        essential_sets = self._all_of_tcp(intent) if is_at_border or are_needs_unknown else self._intended_per_rule(intent, dropped)
        for essential in essential_sets:
            dropped_by_rule = space.possibly(reach.at(Disposition.FILTERED, rule.id) & essential)
            drops_most = dropped_by_rule.fraction > essential.fraction / 2
            if drops_most and self._all_can_fail(reach, essential):
                return intent.kind, (dropped & essential) or dropped
        return Kind.CHOICE, dropped

    def _all_can_fail(self, reach: SenderReachability, connections: Connections) -> bool:
        """Return whether every one of `connections` goes unanswered on at least one possible path."""
        unanswered = self._space.possibly(connections - reach.connections(Disposition.ANSWERED, connections))
        return not connections - unanswered

    def _all_of_tcp(self, intent: Intent) -> list[Connections]:
        """Return a list with a single set: all TCP connections to the intent's destinations.

        At the cloud's border, only blocking this whole set is a fault. An operator may block any port or network there, even if it is the
        only one that a tenant has opened.
        """
        space = self._space
        public = space.server.within(frozenset(intent.destinations)) if intent.destinations else space.everything
        return [space.of_service(Service(TCP)) & public]

    def _intended_per_rule(self, intent: Intent, dropped: Connections) -> list[Connections]:
        """Split an intent's connections into one set for each security group rule that allows them.

        Traffic to the outside is split by the sender's egress rules. Otherwise one destination is picked from `dropped`, and the traffic to
        it is split by its ingress rules.
        """
        space = self._space
        source = intent.source
        if source and intent.is_to_outside:
            return [allowed & intent.connections for allowed in allowed_per_rule(self._policy, source.port_id, "egress")]
        server = space.example(dropped).server
        allowed_sets = allowed_per_rule(self._policy, str(intent.destinations[server].port), "ingress")
        if source:
            # A VM's intent does not constrain the source address, and has already taken the rules' remotes into account.
            allowed_sets = list(map(space.client.forget, allowed_sets))
        return [allowed & space.server.equal_to(server) & intent.connections for allowed in allowed_sets]

    def _may_be_firewall(self, rule: Rule) -> bool:
        """Return whether a rule may belong to a tenant's firewall.

        Only the chain's name shows this, so the answer is also True if the chain was not read.
        """
        if rule.chain_id not in self._topology.chains:
            return True
        role, _owner = self._topology.chain_owner(rule.chain_id)
        return role.startswith("OS_FW_")

    @cached_property
    def _vm_chains(self) -> set[str]:
        """The UUIDs of the chains that filter the ports of running VMs, including the chains that they jump to."""
        ports = map(self._topology.port, self._vms.by_port)
        return set(self._topology.reachable_chains(chain for port in ports for chain in port.filters))

    @cached_property
    def _edge_chains(self) -> set[str]:
        """The UUIDs of the chains that filter traffic at the edge routers, including the chains that they jump to."""
        topology = self._topology
        return set(topology.reachable_chains(chain for edge in topology.uplinks for chain in shared_filters(topology, edge)))
