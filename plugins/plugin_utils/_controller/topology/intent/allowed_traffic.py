# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the traffic that Neutron's security groups allow for a port, as sets of IPv4 connections."""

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
    """The lower and upper bounds on the traffic that a port's filter should pass.

    Attributes:
        required: The connections that must pass.
        permitted: The connections that may pass. These also cover stopped or deleted members of remote groups, and rules that cannot be
            evaluated.
    """

    required: Connections
    permitted: Connections


class SecurityGroupPolicy:
    """The traffic that Neutron's security groups allow for each port.

    The sets constrain only the service and the remote address, which is Space.client for ingress and Space.server for egress. No method
    raises.
    """

    def __init__(self, topology: Topology, space: Space, vms: RunningVms) -> None:
        self.space = space
        self._neutron = topology.neutron
        self._deleted_port_addresses = topology.leftover_addresses
        self._vms = vms
        self._all_traffic = AllowedTraffic(space.everything, space.everything)
        self._may_pass_or_drop = AllowedTraffic(space.nothing, space.everything)
        self._allowed_by_groups = cache(self._compute_allowed_by_groups)
        self._member_traffic = cache(self._compute_member_traffic)

    def is_known(self, port_id: str) -> bool:
        """Return whether Neutron's data determines what a port may send and receive.

        An empty list of groups means "deny all" only if port security is on. In releases without port security, it means that the groups
        were not reported.
        """
        port = self._neutron.ports.get(port_id)
        if port is None or not self._neutron.knows_rules_of(*port.security_groups or ()):
            return False
        if port.port_security is False or port.security_groups:
            return True
        return bool(port.port_security) and port.security_groups == []

    def is_filtered(self, port_id: str) -> bool:
        """Return whether a port's security groups are known and apply, that is, its port security is not disabled."""
        return self.is_known(port_id) and self._neutron.ports[port_id].port_security is not False

    def of_port(self, port_id: str, direction: Direction) -> AllowedTraffic:
        """Return the traffic that a port's security groups allow in one direction, or all traffic if they are unknown or do not apply."""
        return self._allowed_by_groups(self._groups_of(port_id), direction) if self.is_filtered(port_id) else self._all_traffic

    def rules(self, port_id: str, direction: Direction) -> list[GroupRule]:
        """Return a port's IPv4 security group rules for one direction, or [] if its groups are unknown or do not apply."""
        return self._rules_of(self._groups_of(port_id), direction) if self.is_filtered(port_id) else []

    def of_rule(self, rule: GroupRule) -> AllowedTraffic:
        """Return the traffic that one security group rule allows."""
        services = self._service_traffic(rule)
        remotes = self.remotes(rule)
        return AllowedTraffic(services.required & remotes.required, services.permitted & remotes.permitted)

    def remotes(self, rule: GroupRule) -> AllowedTraffic:
        """Return the traffic that matches a rule's remote group or prefix, for any protocol and port."""
        remote_address = self.space.client if rule.direction == "ingress" else self.space.server
        if rule.remote_group:
            return self._member_traffic(rule.remote_group, remote_address)
        prefix = rule.remote or "0.0.0.0/0"
        return _exactly(remote_address.within(Prefix(prefix))) if is_ipv4(prefix) else self._may_pass_or_drop

    def _groups_of(self, port_id: str) -> tuple[str, ...]:
        return tuple(self._neutron.ports[port_id].security_groups or ())

    def _rules_of(self, groups: tuple[str, ...], direction: Direction) -> list[GroupRule]:
        """Return the IPv4 rules for one direction of the security groups with these UUIDs."""
        rules = (rule for group in groups for rule in self._neutron.rules_by_group.get(group, ()))
        return [rule for rule in rules if rule.direction == direction and rule.ether_type != "ipv6"]

    def _compute_allowed_by_groups(self, groups: tuple[str, ...], direction: Direction) -> AllowedTraffic:
        """Compute the traffic that at least one of these security groups allows.

        self._allowed_by_groups is the cached version of this method, so recursing through it computes each group only once.
        """
        if len(groups) == 1:
            parts = list(map(self.of_rule, self._rules_of(groups, direction)))
        else:
            parts = [self._allowed_by_groups((group,), direction) for group in groups]
        return AllowedTraffic(self.space.union(part.required for part in parts), self.space.union(part.permitted for part in parts))

    def _compute_member_traffic(self, group: str, remote_address: AddressVariable) -> AllowedTraffic:
        """Compute the traffic whose remote address belongs to a member of a security group.

        Only running members are required to pass. Other members and addresses left by deleted ports are permitted. If Neutron's port list
        is incomplete, any address might be a member's, so all are permitted.
        """
        ports = self._neutron.ports_by_group.get(group, ())
        running = remote_address.within(frozenset(vm.address for port in ports for vm in self._vms.by_port.get(port.id, ())))
        if not self._neutron.ports.is_intact:
            return AllowedTraffic(running, self.space.everything)
        addresses = self._neutron.addresses_by_group.get(group, set()) | self._deleted_port_addresses.get(group, set())
        return AllowedTraffic(running, remote_address.within(frozenset(address for address in addresses if is_ipv4(address))))

    def _service_traffic(self, rule: GroupRule) -> AllowedTraffic:
        """Return the traffic that matches a rule's protocol and ports, or ICMP type and code, for any address.

        Fragments after the first carry no ports, so they match on the protocol alone.
        """
        space = self.space
        if rule.protocol in (None, "0"):
            return self._all_traffic
        if not security_groups.is_understood(rule):
            return self._may_pass_or_drop
        protocol = security_groups.protocol_number(rule)
        bounds = security_groups.bounds_of(rule)
        headers = space.everything
        if protocol == ICMP:
            for field, value in zip((space.icmp_type, space.icmp_code), bounds, strict=False):
                headers &= field.equal_to(value)
        elif bounds:
            headers = space.server_port.within(range(bounds[0], bounds[-1] + 1))
        return _exactly(space.protocol.equal_to(protocol) & (headers | space.later_fragments))


def _exactly(connections: Connections) -> AllowedTraffic:
    """Return bounds under which these connections must pass and no others may."""
    return AllowedTraffic(connections, connections)
