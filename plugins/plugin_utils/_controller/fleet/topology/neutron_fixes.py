# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How to make MidoNet agree with Neutron again. Neutron is taken to be right, except where that would cut off a running VM."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, cast

from .....module_utils._host.facts.topology import NeutronObjects
from ...topology.explain import api_repairs, security_groups
from ...topology.explain.api_repairs import Request, Resource, rebuild, repair
from ...topology.explain.remedies import associate_again, remedy, resend
from ...topology.index import GroupRule, VirtualTopology
from .. import listed
from ..agent.bindings import tap_name
from ..index import Fleet

NeutronObject = Mapping[str, Any]  # of any kind

# Neutron's names for IP protocols that MidoNet 5.6.0 refuses, with the numbers that it accepts for them.
_REFUSED_PROTOCOLS = {"ipv6-encap": 41, "ipv6-route": 43, "ipv6-frag": 44, "ipv6-icmp": 58, "ipv6-nonxt": 59, "ipv6-opts": 60}
_NEUTRON_IS_BEHIND = "Neutron's database may have been restored from a backup."


class Fixes:
    """Remedies for the differences between Neutron and MidoNet's copy. vm_host: the host of a port's running VM, or else empty."""

    def __init__(self, fleet: Fleet, copy: NeutronObjects, vm_host: Callable[[str], str]) -> None:
        self._topology = fleet.topology
        self._copy = copy
        self._vm_host = vm_host
        self._hosts = {fleet.member(host["id"]): host for host in listed.hosts(fleet)}
        self._copied = {copied["id"] for copied in (*(copy["networks"] or ()), *(copy["security_groups"] or ()))}

    def missing(self, resource: Resource, wanted: NeutronObject) -> str:
        """For an object that only Neutron has. An update would not reach MidoNet, which ignores or refuses it."""
        if resource is api_repairs.PORTS:
            return self._missing_port(wanted)
        if resource is api_repairs.NETWORKS:
            return repair("Copy it and its subnets from Neutron. This does not cover its router.", _create_network(wanted["id"]))
        if wanted.get("protocol") in _REFUSED_PROTOCOLS:
            return _replace_refused_rule(cast(GroupRule, wanted))
        return repair("Copy it from Neutron.", [api_repairs.create(resource, wanted["id"])])

    def _missing_port(self, port: NeutronObject) -> str:
        groups = [group for group in port["security_groups"] or () if group not in self._copied]
        requests = [api_repairs.create(api_repairs.SECURITY_GROUPS, group) for group in groups]
        requests += [api_repairs.create(api_repairs.PORTS, port["id"]), *self._bind(port["id"])]
        if port["network"] is None or port["network"] in self._copied:
            return repair("Copy it from Neutron.", requests)
        purpose = "Copy it from Neutron, with its network and subnets, which MidoNet lacks too. This does not cover their router."
        return repair(purpose, [*_create_network(port["network"]), *requests])

    def _bind(self, port_id: str) -> list[Request]:
        """Nova binds a port only when it starts the VM."""
        host = self._hosts.get(self._vm_host(port_id)) if self._vm_host(port_id) else None
        return [api_repairs.bind(port_id, host["id"], tap_name(port_id))] if host else []

    def left_over(self, resource: Resource, copied: NeutronObject) -> str:
        """For an object that only MidoNet has."""
        uuid = copied["id"]
        if resource is api_repairs.PORTS and self._vm_host(uuid):
            return f"Do not delete it: a VM is running on it. {_NEUTRON_IS_BEHIND} Give the VM a new port, or delete the VM."
        if resource is api_repairs.NETWORKS and any(port["network"] == uuid for port in self._copy["ports"] or ()):
            return f"Do not delete it while it has ports. {_NEUTRON_IS_BEHIND}"
        purpose = "If it was deleted in Neutron on purpose, delete it in MidoNet too. This stops any traffic that still depends on it."
        return repair(purpose, [api_repairs.delete(resource, uuid)])

    def differing(self, resource: Resource, wanted: NeutronObject) -> str:
        """For a port or floating IP whose update MidoNet has missed."""
        if resource is api_repairs.PORTS:
            return resend("port", [wanted["id"]])
        if wanted["port"]:
            return associate_again(wanted["id"], wanted["port"], wanted["fixed_address"])
        return repair("Disassociate it in MidoNet too, which stops its traffic.", [api_repairs.update(resource, wanted["id"])])

    def without_virtual_port(self, port_id: str) -> str:
        floating_ips = [floating["id"] for floating in self._copy["floating_ips"] or () if floating["port"] == port_id]
        requests = [*api_repairs.recreate_port(port_id, floating_ips), *self._bind(port_id)]
        return rebuild(VirtualTopology(self._topology), "Delete what MidoNet has left of it, and copy it from Neutron.", requests)

    def bound_elsewhere(self, port_id: str) -> str:
        vm_host = self._vm_host(port_id)
        name = self._hosts[vm_host]["name"] if vm_host in self._hosts else None
        return remedy("If Nova has its VM on {} too, run `openstack port set --host {} {}`.", vm_host, name or vm_host, port_id)


def _create_network(network: str) -> list[Request]:
    return [api_repairs.create(api_repairs.NETWORKS, network), api_repairs.create_subnets_of(network)]


def _replace_refused_rule(rule: GroupRule) -> str:
    """The old rule goes first, because Neutron may take the new one for its duplicate."""
    by_number: GroupRule = {**rule, "protocol": str(_REFUSED_PROTOCOLS[str(rule["protocol"])])}
    return remedy(
        "MidoNet refuses the protocol name {}. Delete the rule, which has no effect, and create it with the protocol's number: "
        "`openstack security group rule delete {} && {}`.",
        rule["protocol"],
        rule["id"],
        security_groups.create_command(by_number),
    )
