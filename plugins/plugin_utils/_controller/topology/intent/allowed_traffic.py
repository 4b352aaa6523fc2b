# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Neutron's security groups grant a port, as sets of IPv4 connections."""

from __future__ import annotations

from functools import cache
from typing import Literal

from msgspec import Struct

from ...network.ip import is_ipv4
from ...network.packet import ICMP
from ..explain import security_groups
from ..model import GroupRule, Topology
from ..running_vms import RunningVms
from ..simulation.value_sets import Prefix
from ..symbolic import Connections, Space
from ..symbolic.sets import AddressVariable

Direction = Literal["ingress", "egress"]


class AllowedTraffic(Struct, frozen=True):
    """required: what must pass. permitted: what may, such as stopped or deleted members of groups, and rules that are not understood."""

    required: Connections
    permitted: Connections


class SecurityGroupPolicy:
    """The far end of a grant is Space.client for ingress, and Space.server for egress. No method raises."""

    def __init__(self, topology: Topology, space: Space, vms: RunningVms) -> None:
        self.space = space
        self._neutron = topology.neutron
        self._leftovers = topology.leftover_addresses
        self._vms = vms
        self._everything = AllowedTraffic(space.everything, space.everything)
        self._not_understood = AllowedTraffic(space.nothing, space.everything)
        self._of_groups = cache(self._unite_groups)
        self._members = cache(self._unite_members)

    def is_known(self, port_id: str) -> bool:
        """Whether Neutron says what a port may send and receive. In releases without port security, no groups means "not reported"."""
        port = self._neutron.ports.get(port_id)
        if port is None or not self._neutron.knows_rules_of(*port.security_groups or ()):
            return False
        return port.port_security is False or bool(port.security_groups) or (port.port_security, port.security_groups) == (True, [])

    def is_filtered(self, port_id: str) -> bool:
        return self.is_known(port_id) and self._neutron.ports[port_id].port_security is not False

    def of_port(self, port_id: str, direction: Direction) -> AllowedTraffic:
        """The union of a port's rules; everything if its groups are unknown or Neutron does not filter it."""
        return self._of_groups(self._groups_of(port_id), direction) if self.is_filtered(port_id) else self._everything

    def rules(self, port_id: str, direction: Direction) -> list[GroupRule]:
        return self._rules_of(self._groups_of(port_id), direction) if self.is_filtered(port_id) else []

    def of_rule(self, rule: GroupRule) -> AllowedTraffic:
        services, remotes = self._services(rule), self.remotes(rule)
        return AllowedTraffic(services.required & remotes.required, services.permitted & remotes.permitted)

    def remotes(self, rule: GroupRule) -> AllowedTraffic:
        """The far ends of a rule, whatever the service."""
        far_end = self.space.client if rule.direction == "ingress" else self.space.server
        if rule.remote_group:
            return self._members(rule.remote_group, far_end)
        prefix = rule.remote or "0.0.0.0/0"
        return _exactly(far_end.within(Prefix(prefix))) if is_ipv4(prefix) else self._not_understood

    def _groups_of(self, port_id: str) -> tuple[str, ...]:
        return tuple(self._neutron.ports[port_id].security_groups or ())

    def _rules_of(self, groups: tuple[str, ...], direction: Direction) -> list[GroupRule]:
        rules = (rule for group in groups for rule in self._neutron.rules_by_group.get(group, ()))
        return [rule for rule in rules if rule.direction == direction and rule.ether_type != "ipv6"]

    def _unite_groups(self, groups: tuple[str, ...], direction: Direction) -> AllowedTraffic:
        if len(groups) == 1:
            parts = list(map(self.of_rule, self._rules_of(groups, direction)))
        else:
            parts = [self._of_groups((group,), direction) for group in groups]
        return AllowedTraffic(self.space.union(part.required for part in parts), self.space.union(part.permitted for part in parts))

    def _unite_members(self, group: str, far_end: AddressVariable) -> AllowedTraffic:
        ports = self._neutron.ports_by_group.get(group, ())
        running = far_end.within(frozenset(vm.address for port in ports for vm in self._vms.by_port.get(port.id, ())))
        if not self._neutron.ports.is_intact:
            return AllowedTraffic(running, self.space.everything)
        addresses = self._neutron.addresses_by_group.get(group, set()) | self._leftovers.get(group, set())
        return AllowedTraffic(running, far_end.within(frozenset(address for address in addresses if is_ipv4(address))))

    def _services(self, rule: GroupRule) -> AllowedTraffic:
        """The protocols and ports of a rule. Later fragments have no ports, so they pass with their protocol."""
        space = self.space
        if rule.protocol in (None, "0"):
            return self._everything
        if not security_groups.is_understood(rule):
            return self._not_understood
        protocol, bounds = security_groups.protocol_number(rule), security_groups.bounds_of(rule)
        headers = space.everything
        if protocol == ICMP:
            for field, value in zip((space.icmp_type, space.icmp_code), bounds, strict=False):
                headers &= field.equal_to(value)
        elif bounds:
            headers = space.server_port.within(range(bounds[0], bounds[-1] + 1))
        return _exactly(space.protocol.equal_to(protocol) & (headers | space.later_fragments))


def _exactly(connections: Connections) -> AllowedTraffic:
    return AllowedTraffic(connections, connections)
