# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the fixes that make MidoNet agree with Neutron again.

Neutron is taken to be right, except where that would cut off a running VM. A fix is a text for the operator; nothing is changed here.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress

from msgspec.structs import replace

from ...network.ip import contains, is_ipv4
from ...texts.shell import Command, advice
from ...topology.audit.groups import restore_rule
from ...topology.audit.networks import advice_after_subnet_update
from ...topology.explain import api_repairs, security_groups
from ...topology.explain.admin_state import enable_in_neutron, keep_or_cut
from ...topology.explain.api_repairs import Request, create_network, rebuild, repair, resend
from ...topology.explain.remedies import associate_again
from ...topology.model import GroupRule, NeutronObjects, NeutronPort, NotSimulated, Topology
from ..agent.bindings import tap_name
from ..index import Fleet
from . import neutron_kinds as kinds
from .neutron_drift_impact import Drift
from .neutron_kinds import NeutronObject

_NEUTRON_IS_BEHIND = "Neutron's database may have been restored from a backup."
_PROTOCOLS_OF_EVERY_RELEASE = ("tcp", "udp", "icmp", "icmpv6")


class Fixes:
    """A writer of fix texts for the differences between Neutron and MidoNet's copy of its objects.

    Args:
        neutron: The objects that Neutron itself listed.
        topology: The virtual topology, which includes MidoNet's copy.
        vm_host: A function from a port UUID to the inventory name of the host that runs its VM, or "" if none does.
    """

    def __init__(self, fleet: Fleet, neutron: NeutronObjects, topology: Topology, vm_host: Callable[[str], str]) -> None:
        """Index NSDB's hosts, and the networks, security groups and routers in MidoNet's copy of Neutron's objects."""
        self._topology = topology
        self._neutron = neutron
        self._midonet_copy = copy = topology.neutron
        self._vm_host = vm_host
        self._nsdb_host_by_name = {fleet.name_by_host_id(host.id): host for host in fleet.topology.hosts.values()}
        self._ids_in_midonet = {*copy.networks, *copy.security_groups}
        self._midonet_gateway_by_router = {router.id: router.gateway_port_id for router in copy.routers.values()}
        # If MidoNet's copy lists no routers at all, none is taken to be missing.
        self._routers_missing_in_midonet = {
            router.id for router in neutron.routers.values() if copy.routers
        } - self._midonet_gateway_by_router.keys()

    def for_drifts(self, drifts: Sequence[Drift]) -> str:
        """Return the fix for one differing object, or for several rules of one security group that the same side lacks."""
        drift = drifts[0]
        ids = [drift.existing_version.id for drift in drifts]
        if drift.in_neutron is None:
            return self._fix_leftover(drift.kind, drift.in_midonet, ids)
        if drift.in_midonet is None:
            return self._fix_missing(drift.kind, drift.in_neutron, ids)
        return self._fix_differing(drift.kind, drift.in_neutron, drift.in_midonet)

    def _fix_missing(self, kind: kinds.Kind, in_neutron: NeutronObject, ids: Sequence[str]) -> str:
        """Return the fix for an object that only Neutron has, which is normally to create it in MidoNet.

        Updating it in Neutron would not help: MidoNet would ignore or refuse the update.

        Args:
            ids: The UUIDs to create: the object's own, or several for the rules of one security group.
        """
        if getattr(in_neutron, "kind", None) in (kinds.GATEWAY, kinds.INTERFACE):
            return repair("copy", ids, "Copy it from Neutron.", self._attach_requests(in_neutron))
        if kind is kinds.PORTS:
            return self._fix_missing_port(in_neutron)
        if kind is kinds.NETWORKS:
            return repair(
                "copy", ids, "Copy it and its subnets from Neutron. This does not cover its router.", create_network(in_neutron.id)
            )
        if kind is kinds.ROUTERS:
            return repair(
                "copy", ids, "Once MidoNet has its networks, copy it with its ports.", self._create_router_requests(in_neutron.id)
            )
        if kind is kinds.FLOATING_IPS and in_neutron.router_id in self._routers_missing_in_midonet:
            purpose = "Once MidoNet has the networks, copy it from Neutron, with its router, which MidoNet lacks too."
            return repair(
                "copy",
                ids,
                purpose,
                [*self._create_router_requests(in_neutron.router_id), api_repairs.create(kind.resource, in_neutron.id)],
            )
        if getattr(in_neutron, "protocol", None) in security_groups.REFUSED_PROTOCOLS:
            return _replace_refused_rule(in_neutron)
        return repair("copy", ids, "Copy it from Neutron.", [api_repairs.create(kind.resource, uuid) for uuid in ids])

    def _create_router_requests(self, router_id: str) -> list[Request]:
        """Return the MidoNet API requests that copy a router from Neutron and attach its ports.

        The router is created without its extra routes, because they can only be set by an update, once the ports exist.
        """
        interfaces = self._router_ports(router_id, kinds.INTERFACE)
        gateways = self._router_ports(router_id, kinds.GATEWAY)
        requests = [replace(api_repairs.create(api_repairs.ROUTERS, router_id), body={"routes": []})]
        for port in interfaces + gateways:
            requests += self._attach_requests(port)
        if not gateways:  # attaching a gateway already updates the router
            requests.append(api_repairs.update(api_repairs.ROUTERS, router_id))
        return requests

    def _router_ports(self, router_id: str, device_owner: str) -> list[NeutronPort]:
        """Return a router's ports in Neutron that have this device_owner, such as "network:router_gateway"."""
        return [port for port in self._neutron.ports.values() if (port.device_id, port.kind) == (router_id, device_owner)]

    def _attach_requests(self, port: NeutronObject) -> list[Request]:
        """Return the MidoNet API requests that create a port and attach it to its router, as the gateway or as an interface.

        MidoNet does not replace an existing gateway, so an update removes the old one first.
        """
        creation = api_repairs.create(api_repairs.PORTS, port.id)
        if port.kind == kinds.GATEWAY:
            removal = (
                [api_repairs.update(api_repairs.ROUTERS, port.device_id)] if self._midonet_gateway_by_router.get(port.device_id) else []
            )
            return [creation, *removal, api_repairs.set_gateway(port.device_id, port.id)]
        return [creation, api_repairs.add_interface(port.device_id, port.id, self._subnet_of(port))]

    def _subnet_of(self, port: NeutronObject) -> str:
        """Return the UUID of the subnet that contains the port's IPv4 address, or the placeholder "SUBNET"."""
        addresses = list(filter(is_ipv4, port.addresses or ()))
        for subnet in (*self._neutron.subnets.values(), *self._midonet_copy.subnets.values()):
            if subnet.network_id != port.network_id or not is_ipv4(subnet.prefix):
                continue
            if any(contains(subnet.prefix, address) for address in addresses):
                return subnet.id
        return "SUBNET"

    def _fix_missing_port(self, port: NeutronObject) -> str:
        """Return the fix that copies a port from Neutron and binds it, after copying its network and groups if MidoNet lacks them."""
        groups = [group for group in port.security_groups or () if group not in self._ids_in_midonet]
        requests = [api_repairs.create(api_repairs.SECURITY_GROUPS, group) for group in groups]
        requests += [api_repairs.create(api_repairs.PORTS, port.id), *self._bind_requests(port.id)]
        if port.network_id is None or port.network_id in self._ids_in_midonet:
            return repair("copy", [port.id], "Copy it from Neutron.", requests)
        purpose = "Copy it from Neutron, with its network and subnets, which MidoNet lacks too. This does not cover their router."
        return repair("copy", [port.id], purpose, [*create_network(port.network_id), *requests])

    def _bind_requests(self, port_id: str) -> list[Request]:
        """Return a list with the request that binds a port on its running VM's host, or an empty list if there is no such host.

        Nova binds a port only when it starts the VM, so a recreated port would otherwise stay unbound.
        """
        vm_host = self._vm_host(port_id)
        host = self._nsdb_host_by_name.get(vm_host) if vm_host else None
        return [api_repairs.bind(port_id, host.id, tap_name(port_id))] if host else []

    def _fix_leftover(self, kind: kinds.Kind, in_midonet: NeutronObject, ids: Sequence[str]) -> str:
        """Return the fix for an object that only MidoNet has: delete it, unless a VM or a port still uses it.

        Args:
            ids: The UUIDs to delete: the object's own, or several for the rules of one security group.
        """
        uuid = in_midonet.id
        port = self._topology.ports.get(uuid)
        is_active = port and port.host_id and port.active  # NSDB knows this even of a host that did not respond
        if kind is kinds.PORTS and (self._vm_host(uuid) or is_active):
            return f"Do not delete it: a VM is running on it. {_NEUTRON_IS_BEHIND} Give the VM a new port, or delete the VM."
        if kind is kinds.NETWORKS and any(port.network_id == uuid for port in self._midonet_copy.ports.values()):
            return f"Do not delete it while it has ports. {_NEUTRON_IS_BEHIND}"
        requests = self._empty_router_requests(uuid) if kind is kinds.ROUTERS else []
        purpose = "If it was deleted in Neutron on purpose, delete it in MidoNet too. This stops any traffic that still depends on it."
        return repair("delete", ids, purpose, [*requests, *(api_repairs.delete_leftover(kind.resource, object_id) for object_id in ids)])

    def _empty_router_requests(self, router_id: str) -> list[Request]:
        """Return the requests that delete a router's floating IPs and ports, to be sent before the router is deleted.

        MidoNet refuses to delete a floating IP once its router is gone.
        """
        floating_ips = [floating.id for floating in self._midonet_copy.floating_ips.values() if floating.router_id == router_id]
        ports = [port.id for port in self._midonet_copy.ports.values() if port.device_id == router_id]
        requests = [api_repairs.delete(api_repairs.FLOATING_IPS, floating) for floating in floating_ips]
        return requests + [api_repairs.delete(api_repairs.PORTS, port) for port in ports]

    def _fix_differing(self, kind: kinds.Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> str:
        """Return the fix for an object whose fields differ, which is normally to repeat the update that MidoNet missed.

        Neutron never updates a security group rule, so a rule is restored or deleted instead. A floating IP is associated again, or
        disassociated. Updating a subnet deletes routes of its load balancers, so its fix also explains how to restore them.
        """
        if kind is kinds.RULES:
            return (
                _delete_widened_rule(in_neutron)
                if _lost_its_protocol(in_neutron, in_midonet)
                else restore_rule(self._topology, in_neutron.id)
            )
        if kind is kinds.SUBNETS:
            with suppress(NotSimulated):  # too little of the topology was read: fall back to the plain update below
                return self._fix_by_update(kind, in_neutron, in_midonet) + advice_after_subnet_update(self._topology, in_neutron.network_id)
        if kind is not kinds.FLOATING_IPS:
            return self._fix_by_update(kind, in_neutron, in_midonet)
        if in_neutron.port_id:
            return associate_again(in_neutron.id, in_neutron.port_id, in_neutron.fixed_address)
        purpose = "Disassociate it in MidoNet too, which stops its traffic."
        return repair("update", [in_neutron.id], purpose, [api_repairs.update(kind.resource, in_neutron.id)])

    def _fix_by_update(self, kind: kinds.Kind, in_neutron: NeutronObject, in_midonet: NeutronObject) -> str:
        """Return the fix that sends Neutron's version of an object to MidoNet again.

        If that would switch off the object, its DHCP or its SNAT, the fix first offers to enable the setting in Neutron instead.
        """
        uuid = in_neutron.id
        resend_fix = resend(kind.label, [uuid])
        switched_off = {
            field.name for field in kinds.differing_fields(kind, in_neutron, in_midonet) if getattr(in_neutron, field.name) is False
        }
        # The phrases below complete the sentence "Only if you want to cut ...".
        if "admin_up" in switched_off:
            return keep_or_cut(enable_in_neutron(kind.label, uuid), f"all traffic through the {kind.label}", resend_fix)
        if "dhcp" in switched_off:
            return keep_or_cut(Command.of("openstack", "subnet", "set", "--dhcp", uuid), "off its VMs when their leases end", resend_fix)
        if "snat" in switched_off:
            external_network = next((port.network_id for port in self._router_ports(uuid, kinds.GATEWAY)), None) or "NETWORK"
            enable = Command.of("openstack", "router", "set", "--external-gateway", external_network, "--enable-snat", uuid)
            return keep_or_cut(enable, "VMs without a floating IP off from external hosts", resend_fix)
        return resend_fix

    def for_missing_virtual_port(self, port_id: str) -> str:
        """Return the fix for a Neutron port that has no virtual port in NSDB: recreate it with its floating IPs, and bind it."""
        floating_ips = [floating.id for floating in self._midonet_copy.floating_ips.values() if floating.port_id == port_id]
        requests = [*api_repairs.recreate_port(port_id, floating_ips), *self._bind_requests(port_id)]
        return rebuild(self._topology, port_id, "Delete what MidoNet has left of it, and copy it from Neutron.", requests)

    def for_wrong_binding(self, port_id: str) -> str:
        """Return the fix for a port that Neutron binds to a different host than the one that runs its VM."""
        vm_host = self._vm_host(port_id)
        name = self._nsdb_host_by_name[vm_host].name if vm_host in self._nsdb_host_by_name else None
        command = Command.of("openstack", "port", "set", "--host", name or vm_host, port_id)
        if in_nova := self._topology.nova_state(port_id).summary:
            return advice(t"Nova shows its VM as {in_nova}. Only while it is on {vm_host} with no task, run `{command}`.")
        return advice(t"If Nova has its VM on {vm_host} too, and it is not migrating, run `{command}`.")


def _lost_its_protocol(in_neutron: NeutronObject, in_midonet: NeutronObject) -> bool:
    """Return whether MidoNet stored a security group rule without its protocol because it does not know that protocol.

    MidoNet 5.4 does this silently for an unknown name or number.
    """
    protocol = security_groups.protocol_name(in_neutron)
    is_known = protocol in _PROTOCOLS_OF_EVERY_RELEASE and in_neutron.protocol not in security_groups.REFUSED_PROTOCOLS
    return protocol is not None and not is_known and in_midonet.protocol is None


def _delete_widened_rule(rule: NeutronObject) -> str:
    """Return the fix for a security group rule that allows every protocol, because MidoNet discarded the one it names."""
    return advice(
        t"This MidoNet does not know the protocol {rule.protocol} and allows every protocol instead, "
        t"so sending the rule again changes nothing. Delete it, which also stops protocol {rule.protocol}: "
        t"`openstack security group rule delete {rule.id}`. If VMs need that protocol, add a rule without a protocol, "
        t"for trusted addresses only."
    )


def _replace_refused_rule(rule: GroupRule) -> str:
    """Return the fix for a rule whose protocol name MidoNet refuses: recreate the rule with the protocol's number.

    The old rule is deleted first, because Neutron may otherwise see the new one as a duplicate.
    """
    by_number = replace(rule, protocol=str(security_groups.REFUSED_PROTOCOLS[str(rule.protocol)]))
    return advice(
        t"MidoNet refuses the protocol name {rule.protocol}. Delete the rule, which has no effect, "
        t"and create it with the protocol's number: "
        t"`openstack security group rule delete {rule.id} && {security_groups.create_command(by_number)}`."
    )
