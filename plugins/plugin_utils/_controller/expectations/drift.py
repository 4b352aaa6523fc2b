# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the objects that decide a simulated connection, and that Neutron has otherwise than MidoNet's copy."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from ..fleet.topology import neutron_kinds as kinds
from ..network.ip import is_in_network
from ..network.packet import Packet
from ..topology.explain import security_groups
from ..topology.model import GroupRule, NeutronPort, Topology
from ..topology.simulation import Step


class Crossing(Struct, frozen=True):
    """A packet at the filter of a VM's port.

    Attributes:
        direction: "ingress" or "egress", from the VM's point of view.
        far_port: The UUID of the port at the connection's other end, or None if that is no VM.
    """

    port: str
    direction: str
    packet: Packet
    far_port: str | None


def admitting_rules(topology: Topology, crossing: Crossing) -> list[GroupRule]:
    """Return the rules of a port's security groups that admit a packet, by Neutron's semantics."""
    rules = (rule for group in security_groups.groups_of(topology, crossing.port) for rule in security_groups.rules_of(topology, group))
    return [rule for rule in rules if rule.direction == crossing.direction and security_groups.admits(topology, rule, crossing.packet)]


class Drift:
    """The differences between Neutron's own lists and MidoNet's copy. All methods yield UUIDs, and none if Neutron was not read."""

    def __init__(self, topology: Topology) -> None:
        self._copy, self._neutron = topology.neutron, topology.neutron_api_objects
        self._views = topology, replace(topology, neutron=self._neutron)

    def at_filter(self, crossing: Crossing) -> Iterator[str]:
        """Yield the rules and ports by which Neutron admits a packet that the copy does not, or the reverse."""
        if not all(crossing.port in view.neutron.ports for view in self._views):
            return
        in_copy, in_neutron = (_is_admitted(view, crossing) for view in self._views)
        if in_copy == in_neutron:
            return
        rules = [rule for view in self._views for rule in admitting_rules(view, crossing)]
        for rule in rules:
            yield from self._differing(kinds.RULES, rule.id, *(field.name for field in kinds.RULES.fields))
        depends_on_far_port = any(rule.remote_group for rule in rules)
        for port in (crossing.port, crossing.far_port if depends_on_far_port else None):
            yield from self._differing(kinds.PORTS, port, "security_groups", "port_security", "address_pairs", "addresses")

    def in_switches(self, uuid: str | None, with_snat: bool) -> Iterator[str]:
        """Yield a port, network or router if it is enabled on only one side or, `with_snat`, if its SNAT is."""
        fields = ("admin_up", "snat") if with_snat else ("admin_up",)
        for kind in (kinds.PORTS, kinds.NETWORKS, kinds.ROUTERS):
            yield from self._differing(kind, uuid, *fields)

    def in_floating_ips(self, addresses: Iterable[str]) -> Iterator[str]:
        """Yield the floating IPs among some addresses that Neutron has released, or has at another port."""
        for floating in filter(None, map(self._copy.associated_floating_ips.get, dict.fromkeys(addresses))):
            yield from self._differing(kinds.FLOATING_IPS, floating.id, "port_id", "fixed_address")

    def on_path(self, steps: Sequence[Step]) -> Iterator[str]:
        """Yield the routers and ports on a path that Neutron lacks, and the routers to which it gives another extra route for it."""
        for step in steps:
            yield from self._differing(kinds.ROUTERS, step.device)
            yield from self._differing(kinds.PORTS, step.port)
            if step.route and self._has_other_routes(step.device, step.packet.destination):
                yield step.device

    def missing_from(self, steps: Sequence[Step], ends: Sequence[str]) -> Iterator[str]:
        """Yield the floating IPs and router ports that only Neutron has, and that would give packets a way.

        Args:
            ends: The UUIDs of the VMs' ports at the ends of the connection.
        """
        for floating in (floating for port in ends for floating in self._neutron.floating_ips_by_port.get(port, ())):
            yield from self._differing(kinds.FLOATING_IPS, floating.id, "port_id", "fixed_address")
        networks = {self._copy.ports[port].network_id for port in ends if port in self._copy.ports}
        routers = {step.device for step in steps}
        for port in self._ports_only_in_neutron:
            if (port.kind == kinds.INTERFACE and port.network_id in networks) or (port.kind == kinds.GATEWAY and port.device_id in routers):
                yield from (port.id, str(port.device_id))

    @cached_property
    def _ports_only_in_neutron(self) -> list[NeutronPort]:
        return [port for port in self._neutron.ports.values() if self._copy.ports.lacks(port.id)]

    def _has_other_routes(self, router: str, destination: str) -> bool:
        """Return whether only one side gives a router an extra route to an address."""
        in_copy, in_neutron = (getattr(side.routers.get(router), "routes", None) for side in (self._copy, self._neutron))
        if in_copy is None or in_neutron is None:
            return False
        one_sided = (route for route in (*in_copy, *in_neutron) if (route in in_copy) != (route in in_neutron))
        return any(is_in_network(route.destination, destination) for route in one_sided)

    def _differing(self, kind: kinds.Kind, uuid: str | None, *fields: str) -> Iterator[str]:
        """Yield a UUID if only one side lists that object, or if the two versions differ in one of these fields."""
        catalogs = [side.catalogs[kind.list_name] for side in (self._neutron, self._copy)]
        if uuid is None or not all(catalog.is_whole for catalog in catalogs):
            return
        match [catalog[uuid] for catalog in catalogs if uuid in catalog]:
            case [_on_one_side]:
                yield uuid
            case [in_neutron, in_copy] if any(field.name in fields for field in kinds.differing_fields(kind, in_neutron, in_copy)):
                yield uuid


def _is_admitted(topology: Topology, crossing: Crossing) -> bool:
    """Return whether a port's security groups, and for egress its anti-spoofing, admit a packet."""
    port = topology.neutron.ports[crossing.port]
    own_prefixes = (*(port.addresses or ()), *(port.address_pairs or ()))
    is_spoofed = crossing.direction == "egress" and not any(is_in_network(prefix, crossing.packet.source) for prefix in own_prefixes)
    return port.port_security is False or (not is_spoofed and bool(admitting_rules(topology, crossing)))
