# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Repairs that take more than a plain command, as requests to MidoNet's API and to Neutron.

A fix only names its repair. The playbook repair diagnoses the cloud again, and sends the requests of that name if they are still offered.
docs/behaviour.md has the results against real servers.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ..model import Rule, Subnet, Topology
from .remedies import Command, remedy

Name = Literal["copy", "update", "rebuild", "delete", "dhcp", "arp", "nat", "addresses"]

_PLAYBOOK = Command("ansible-playbook midonet.diagnostics.repair -i INVENTORY")


class Resource(Struct, frozen=True):
    """A kind of Neutron object."""

    path: str  # below /neutron in MidoNet's API
    media_type: str

    @property
    def neutron_path(self) -> str:
        return self.path.replace("floating_ips", "floatingips").replace("_", "-")


NETWORKS = Resource("networks", "Network")
SUBNETS = Resource("subnets", "Subnet")
PORTS = Resource("ports", "Port")
ROUTERS = Resource("routers", "Router")
FLOATING_IPS = Resource("floating_ips", "FloatingIp")
SECURITY_GROUPS = Resource("security_groups", "SecurityGroup")
SECURITY_GROUP_RULES = Resource("security_group_rules", "SecurityGroupRule")


class Request(Struct, frozen=True):
    """A request to MidoNet's API. Its body is `body`, what Neutron returns for the path `source`, or both merged."""

    method: str
    path: str
    media_type: str = ""
    source: str = ""
    body: Mapping[str, object] | None = None
    unless: tuple[str, str] | None = None  # a path in Neutron, and a UUID that its answer must not contain
    undo: Request | None = None  # if it does afterwards
    is_for_neutron: bool = False


class RepairOffer(Struct, frozen=True):
    """A repair that a fix names by `command`."""

    name: Name
    ids: Sequence[str]
    command: str
    requests: list[Request]


_OFFERS: ContextVar[list[RepairOffer]] = ContextVar("offers")


@contextmanager
def collecting_offers() -> Iterator[list[RepairOffer]]:
    """Yields a list that gets the repair of each fix that is written meanwhile."""
    token = _OFFERS.set([])
    try:
        yield _OFFERS.get()
    finally:
        _OFFERS.reset(token)


def repair(name: Name, ids: Sequence[str], purpose: str, requests: Iterable[Request]) -> str:
    """A fix: `purpose`, which is whole sentences, and the command that sends the requests. Any of the IDs selects them all."""
    requests = list(requests)
    command = Command.of(_PLAYBOOK, "-e", f"midonet_repair={name}", "-e", f"midonet_object={_as_option(ids[0])}")
    _OFFERS.get([]).append(RepairOffer(name, ids, command, requests))
    if any(request.path.startswith("hosts/") for request in requests):
        purpose += " This binds the port, so its VM must not be starting, stopping or migrating."
    return purpose + remedy(" Run `{}`; add --check --diff to see the change first.", command)


def _as_option(uuid: str) -> str:
    """Quotes do not protect the value of -e: Ansible splits it into further variables, and evaluates templates in it."""
    return uuid if re.fullmatch(r"[\w.-]+", uuid) else "ID"


def rebuild(topology: Topology, uuid: str, purpose: str, requests: Iterable[Request]) -> str:
    """Like repair(), for a partly lost object. Before 5.0 it gives only advice, because MidoNet refuses to delete a partly lost rule."""
    if topology.is_before_5:
        return "No safe command is known for MidoNet before 5.0. Replace the object with a new one in Neutron."
    return repair("rebuild", [uuid], purpose, requests)


def resend(kind: str, ids: Sequence[str]) -> str:
    """The fix that has Neutron send objects to MidoNet again, by an empty update. The client openstack would not send one."""
    updates = [Request("PUT", f"{kind}s/{uuid}", body={kind: {}}, is_for_neutron=True) for uuid in ids]
    return repair("update", ids, f"Have Neutron send the {kind} to MidoNet again.", updates)


def create(resource: Resource, uuid: str) -> Request:
    return Request("POST", f"neutron/{resource.path}", f"neutron.{resource.media_type}-v1", f"{resource.neutron_path}/{uuid}")


def update(resource: Resource, uuid: str) -> Request:
    return replace(create(resource, uuid), method="PUT", path=f"neutron/{resource.path}/{uuid}")


def delete(resource: Resource, uuid: str) -> Request:
    return Request("DELETE", f"neutron/{resource.path}/{uuid}")


def delete_leftover(resource: Resource, uuid: str) -> Request:
    """Neutron is asked once more, because the object may be newer than its lists."""
    return replace(delete(resource, uuid), unless=(f"{resource.neutron_path}/{uuid}", uuid))


def recreate(resource: Resource, uuid: str) -> list[Request]:
    return [delete(resource, uuid), create(resource, uuid)]


def create_network(network: str) -> list[Request]:
    return [create(NETWORKS, network), Request("POST", "neutron/subnets", "neutron.Subnets-v1", f"subnets?network_id={network}")]


def recreate_port(port: str, floating_ips: Iterable[str]) -> list[Request]:
    """The requests that recreate a port, and its floating IPs too, because deleting the port deletes their NAT rules."""
    floating_ips = list(floating_ips)
    deletions = [delete(FLOATING_IPS, floating) for floating in floating_ips]
    creations = [create(FLOATING_IPS, floating) for floating in floating_ips]
    return [*deletions, *recreate(PORTS, port), *creations]


def recreate_gateway(router: str, port: str) -> list[Request]:
    return [*recreate(PORTS, port), update(ROUTERS, router), set_gateway(router, port)]


def set_gateway(router: str, port: str) -> Request:
    """The update that makes MidoNet create the router's gateway port. It needs gw_port_id, which Neutron hides from clients."""
    return replace(update(ROUTERS, router), body={"gw_port_id": port})


def switch_snat_off_and_on(router: str, port: str) -> list[Request]:
    as_in_neutron = set_gateway(router, port)
    without_snat = replace(as_in_neutron, body={"gw_port_id": port, "external_gateway_info": {"enable_snat": False}})
    return [without_snat, as_in_neutron]


def bind(port: str, host: str, interface: str) -> Request:
    return Request("POST", f"hosts/{host}/ports", "HostInterfacePort-v1", body={"portId": port, "interfaceName": interface})


def add_interface(router: str, port: str, subnet: str) -> Request:
    body = {"id": router, "port_id": port, "subnet_id": subnet, "subnet_ids": [subnet]}
    return Request("PUT", f"neutron/routers/{router}/add_router_interface", "neutron.RouterInterface-v1", body=body)


def delete_arp_entry(bridge: object, address: object, mac: object) -> Request:
    return Request("DELETE", f"bridges/{bridge}/arp_table/{address}_{str(mac).replace(':', '-')}")


def delete_lease(subnet: Subnet, mac: str) -> Request:
    return Request("DELETE", f"bridges/{subnet.bridge_id}/dhcp/{subnet.network.replace('/', '_')}/hosts/{mac}")


def delete_rule(rule: Rule) -> Request:
    return Request("DELETE", f"rules/{rule.id}")


def add_address(group: str, address: str) -> Request:
    body = {"version": 4, "addr": address, "ipAddrGroupId": group}
    return Request("POST", f"ip_addr_groups/{group}/ip_addrs", "IpAddrGroupAddr-v1", body=body)


def delete_address(group: str, address: str) -> Request:
    """A new member of the group may get the address at any moment, and the deletion cannot be made conditional."""
    holders = f"ports?fields=security_groups&fixed_ips=ip_address%3D{address}"
    path = f"ip_addr_groups/{group}/versions/4/ip_addrs/{address}"
    return Request("DELETE", path, unless=(holders, group), undo=add_address(group, address))


def create_chain(chain: str, name: str) -> Request:
    """Create a chain with a given UUID, so that existing jumps to it work again. midonet-cli cannot set the UUID."""
    return Request("POST", "chains", "Chain-v1", body={"id": chain, "name": name})
