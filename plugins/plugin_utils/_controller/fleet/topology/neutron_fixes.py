# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How to make MidoNet agree with Neutron again. Neutron is taken to be right, except where that would cut off a running VM."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress

from msgspec.structs import replace

from ...network.ip import contains, is_ipv4
from ...topology.audit.groups import restore_rule
from ...topology.audit.networks import after_subnet_update
from ...topology.explain import api_repairs, security_groups
from ...topology.explain.admin_state import enable_in_neutron, keep_or_cut
from ...topology.explain.api_repairs import Request, create_network, rebuild, repair, resend
from ...topology.explain.remedies import Command, associate_again, remedy
from ...topology.model import GroupRule, NeutronObjects, NeutronPort, NotSimulated, Topology
from ..agent.bindings import tap_name
from ..index import Fleet
from . import neutron_kinds as kinds
from .neutron_drift_impact import Drift
from .neutron_kinds import NeutronObject

_NEUTRON_IS_BEHIND = "Neutron's database may have been restored from a backup."
_PROTOCOLS_OF_EVERY_RELEASE = ("tcp", "udp", "icmp", "icmpv6")


class Fixes:
    """Remedies for the differences between Neutron and MidoNet's copy. vm_host: the host of a port's running VM, or else empty."""

    def __init__(self, fleet: Fleet, neutron: NeutronObjects, topology: Topology, vm_host: Callable[[str], str]) -> None:
        self._topology = topology
        self._neutron = neutron
        self._copy = copy = topology.neutron
        self._vm_host = vm_host
        self._hosts = {fleet.member(host.id): host for host in fleet.topology.hosts.values()}
        self._copied = {*copy.networks, *copy.security_groups}
        self._gateways = {router.id: router.gateway_port_id for router in copy.routers.values()}
        self._missing_routers = {router.id for router in neutron.routers.values() if copy.routers} - self._gateways.keys()

    def of(self, together: Sequence[Drift]) -> str:
        """The fix for one object, or for several rules of one group that the same side lacks."""
        drift = together[0]
        ids = [drift.either.id for drift in together]
        if drift.in_neutron is None:
            return self._left_over(drift.kind, drift.in_midonet, ids)
        if drift.in_midonet is None:
            return self._missing(drift.kind, drift.in_neutron, ids)
        return self._differing(drift.kind, drift.in_neutron, drift.in_midonet)

    def _missing(self, kind: kinds.Kind, wanted: NeutronObject, ids: Sequence[str]) -> str:
        """The fix for an object that only Neutron has: create it. MidoNet would ignore or refuse an update."""
        if getattr(wanted, "kind", None) in (kinds.GATEWAY, kinds.INTERFACE):
            return repair("copy", ids, "Copy it from Neutron.", self._attach(wanted))
        if kind is kinds.PORTS:
            return self._missing_port(wanted)
        if kind is kinds.NETWORKS:
            return repair("copy", ids, "Copy it and its subnets from Neutron. This does not cover its router.", create_network(wanted.id))
        if kind is kinds.ROUTERS:
            return repair("copy", ids, "Once MidoNet has its networks, copy it with its ports.", self._create_router(wanted.id))
        if kind is kinds.FLOATING_IPS and wanted.router_id in self._missing_routers:
            purpose = "Once MidoNet has the networks, copy it from Neutron, with its router, which MidoNet lacks too."
            return repair("copy", ids, purpose, [*self._create_router(wanted.router_id), api_repairs.create(kind.resource, wanted.id)])
        if getattr(wanted, "protocol", None) in security_groups.REFUSED_PROTOCOLS:
            return _replace_refused_rule(wanted)
        return repair("copy", ids, "Copy it from Neutron.", [api_repairs.create(kind.resource, uuid) for uuid in ids])

    def _create_router(self, router: str) -> list[Request]:
        """Requests that create a router, attach its ports, then update it: extra routes need an update, and ports that exist."""
        interfaces, gateways = self._ports_of(router, kinds.INTERFACE), self._ports_of(router, kinds.GATEWAY)
        requests = [replace(api_repairs.create(api_repairs.ROUTERS, router), body={"routes": []})]
        requests += [request for port in (*interfaces, *gateways) for request in self._attach(port)]
        return requests if gateways else [*requests, api_repairs.update(api_repairs.ROUTERS, router)]

    def _ports_of(self, router: str, kind: str) -> list[NeutronPort]:
        return [port for port in self._neutron.ports.values() if (port.device_id, port.kind) == (router, kind)]

    def _attach(self, port: NeutronObject) -> list[Request]:
        """Give a router its gateway or an interface. MidoNet does not replace a gateway, so an update removes the old one first."""
        creation = api_repairs.create(api_repairs.PORTS, port.id)
        if port.kind == kinds.GATEWAY:
            removal = [api_repairs.update(api_repairs.ROUTERS, port.device_id)] if self._gateways.get(port.device_id) else []
            return [creation, *removal, api_repairs.set_gateway(port.device_id, port.id)]
        return [creation, api_repairs.add_interface(port.device_id, port.id, self._subnet_of(port))]

    def _subnet_of(self, port: NeutronObject) -> str:
        """The ID of the subnet that contains the port's IPv4 address, or a placeholder for the operator to fill in."""
        subnets = [
            subnet for side in (self._neutron, self._copy) for subnet in side.subnets.values() if subnet.network_id == port.network_id
        ]
        addresses = list(filter(is_ipv4, port.addresses or ()))
        holding = (subnet for subnet in subnets if is_ipv4(subnet.prefix) and any(contains(subnet.prefix, one) for one in addresses))
        return next((subnet.id for subnet in holding), "SUBNET")

    def _missing_port(self, port: NeutronObject) -> str:
        groups = [group for group in port.security_groups or () if group not in self._copied]
        requests = [api_repairs.create(api_repairs.SECURITY_GROUPS, group) for group in groups]
        requests += [api_repairs.create(api_repairs.PORTS, port.id), *self._bind(port.id)]
        if port.network_id is None or port.network_id in self._copied:
            return repair("copy", [port.id], "Copy it from Neutron.", requests)
        purpose = "Copy it from Neutron, with its network and subnets, which MidoNet lacks too. This does not cover their router."
        return repair("copy", [port.id], purpose, [*create_network(port.network_id), *requests])

    def _bind(self, port_id: str) -> list[Request]:
        """The request that binds the port where its VM is running, if it is. Nova binds a port only when it starts the VM."""
        host = self._hosts.get(self._vm_host(port_id)) if self._vm_host(port_id) else None
        return [api_repairs.bind(port_id, host.id, tap_name(port_id))] if host else []

    def _left_over(self, kind: kinds.Kind, copied: NeutronObject, ids: Sequence[str]) -> str:
        """The fix for an object that only MidoNet has: delete it, unless a VM or port still uses it."""
        uuid = copied.id
        port = self._topology.ports.get(uuid)
        is_active = port and port.host_id and port.active  # NSDB knows this even of a host that did not answer
        if kind is kinds.PORTS and (self._vm_host(uuid) or is_active):
            return f"Do not delete it: a VM is running on it. {_NEUTRON_IS_BEHIND} Give the VM a new port, or delete the VM."
        if kind is kinds.NETWORKS and any(port.network_id == uuid for port in self._copy.ports.values()):
            return f"Do not delete it while it has ports. {_NEUTRON_IS_BEHIND}"
        requests = self._empty_router(uuid) if kind is kinds.ROUTERS else []
        purpose = "If it was deleted in Neutron on purpose, delete it in MidoNet too. This stops any traffic that still depends on it."
        return repair("delete", ids, purpose, [*requests, *(api_repairs.delete_leftover(kind.resource, one) for one in ids)])

    def _empty_router(self, router: str) -> list[Request]:
        """Requests that delete a router's floating IPs and ports. MidoNet refuses to delete a floating IP once its router is gone."""
        floating_ips = [floating.id for floating in self._copy.floating_ips.values() if floating.router_id == router]
        ports = [port.id for port in self._copy.ports.values() if port.device_id == router]
        requests = [api_repairs.delete(api_repairs.FLOATING_IPS, floating) for floating in floating_ips]
        return requests + [api_repairs.delete(api_repairs.PORTS, port) for port in ports]

    def _differing(self, kind: kinds.Kind, wanted: NeutronObject, copied: NeutronObject) -> str:
        """The fix for an object whose fields differ: repeat the missed update. Rules are special, since Neutron never updates one."""
        if kind is kinds.RULES:
            return _delete_widened_rule(wanted) if _lost_its_protocol(wanted, copied) else restore_rule(self._topology, wanted.id)
        if kind is kinds.SUBNETS:
            with suppress(NotSimulated):
                return self._update(kind, wanted, copied) + after_subnet_update(self._topology, wanted.network_id)
        if kind is not kinds.FLOATING_IPS:
            return self._update(kind, wanted, copied)
        if wanted.port_id:
            return associate_again(wanted.id, wanted.port_id, wanted.fixed_address)
        purpose = "Disassociate it in MidoNet too, which stops its traffic."
        return repair("update", [wanted.id], purpose, [api_repairs.update(kind.resource, wanted.id)])

    def _update(self, kind: kinds.Kind, wanted: NeutronObject, copied: NeutronObject) -> str:
        """Repeat the update. If that would switch off something that works, first offer to switch it on in Neutron."""
        uuid = wanted.id
        repeat = resend(kind.label, [uuid])
        switched_off = {field.name for field in kinds.differing_fields(kind, wanted, copied) if getattr(wanted, field.name) is False}
        if "admin_up" in switched_off:
            return keep_or_cut(enable_in_neutron(kind.label, uuid), f"all traffic through the {kind.label}", repeat)
        if "dhcp" in switched_off:
            return keep_or_cut(Command.of("openstack", "subnet", "set", "--dhcp", uuid), "off its VMs when their leases end", repeat)
        if "snat" in switched_off:
            external = next((port.network_id for port in self._ports_of(uuid, kinds.GATEWAY)), None) or "NETWORK"
            enable = Command.of("openstack", "router", "set", "--external-gateway", external, "--enable-snat", uuid)
            return keep_or_cut(enable, "VMs without a floating IP off from the outside", repeat)
        return repeat

    def without_virtual_port(self, port_id: str) -> str:
        floating_ips = [floating.id for floating in self._copy.floating_ips.values() if floating.port_id == port_id]
        requests = [*api_repairs.recreate_port(port_id, floating_ips), *self._bind(port_id)]
        return rebuild(self._topology, port_id, "Delete what MidoNet has left of it, and copy it from Neutron.", requests)

    def bound_elsewhere(self, port_id: str) -> str:
        vm_host = self._vm_host(port_id)
        name = self._hosts[vm_host].name if vm_host in self._hosts else None
        text = "If Nova has its VM on {} too, and it is not migrating, run `openstack port set --host {} {}`."
        return remedy(text, vm_host, name or vm_host, port_id)


def _lost_its_protocol(wanted: NeutronObject, copied: NeutronObject) -> bool:
    """Whether MidoNet stored the rule without its protocol, as 5.4 silently does with a name or number that it does not know."""
    protocol = security_groups.protocol_name(wanted)
    is_known = protocol in _PROTOCOLS_OF_EVERY_RELEASE and wanted.protocol not in security_groups.REFUSED_PROTOCOLS
    return protocol is not None and not is_known and copied.protocol is None


def _delete_widened_rule(rule: NeutronObject) -> str:
    return remedy(
        "This MidoNet does not know the protocol {0} and allows every protocol instead, so sending the rule again changes nothing. "
        "Delete it, which also stops protocol {0}: `openstack security group rule delete {1}`. "
        "If VMs need that protocol, add a rule without a protocol, for trusted addresses only.",
        rule.protocol,
        rule.id,
    )


def _replace_refused_rule(rule: GroupRule) -> str:
    """The fix that recreates a rule with its protocol as a number. It deletes first, or Neutron may see a duplicate."""
    by_number = replace(rule, protocol=str(security_groups.REFUSED_PROTOCOLS[str(rule.protocol)]))
    return remedy(
        "MidoNet refuses the protocol name {}. Delete the rule, which has no effect, and create it with the protocol's number: "
        "`openstack security group rule delete {} && {}`.",
        rule.protocol,
        rule.id,
        security_groups.create_command(by_number),
    )
