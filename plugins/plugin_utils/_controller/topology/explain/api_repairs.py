# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the requests to MidoNet's API and to Neutron for repairs that take more than a plain command.

Nothing is sent from here, and the text of a fix only names its repair. The repair playbook diagnoses the cloud again, and sends the
requests if that repair is still offered. tests/recorded/neutron-fixes/RESULTS.md has the results against real servers.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...texts.shell import Command, advice
from ..model import Rule, Subnet, Topology

Name = Literal["copy", "update", "rebuild", "delete", "dhcp", "arp", "nat", "addresses"]

_PLAYBOOK = Command("ansible-playbook midonet.diagnostics.repair -i INVENTORY")


class Resource(Struct, frozen=True):
    """A kind of Neutron object."""

    path: str  # below /neutron in MidoNet's API
    media_type: str

    @property
    def neutron_path(self) -> str:
        """The resource's path in Neutron's own API, which spells some names differently from MidoNet's."""
        return self.path.replace("floating_ips", "floatingips").replace("_", "-")


NETWORKS = Resource("networks", "Network")
SUBNETS = Resource("subnets", "Subnet")
PORTS = Resource("ports", "Port")
ROUTERS = Resource("routers", "Router")
FLOATING_IPS = Resource("floating_ips", "FloatingIp")
SECURITY_GROUPS = Resource("security_groups", "SecurityGroup")
SECURITY_GROUP_RULES = Resource("security_group_rules", "SecurityGroupRule")


class Request(Struct, frozen=True):
    """An HTTP request that is part of a repair.

    Attributes:
        source: A path in Neutron's API whose response becomes the body, merged with `body` if both are set.
        unless: A guard, as (path in Neutron's API, UUID). The request is only sent if Neutron's response does not contain the UUID.
        undo: The request to send if that response contains the UUID afterwards.
        is_for_neutron: Whether the request goes to Neutron instead of MidoNet's API.
        consent: What midonet_object must name for the request to be sent, because the operator may have created what it deletes.
    """

    method: str
    path: str
    media_type: str = ""
    source: str = ""
    body: Mapping[str, object] | None = None
    unless: tuple[str, str] | None = None
    undo: Request | None = None
    is_for_neutron: bool = False
    consent: str = ""


class RepairOffer(Struct, frozen=True):
    """A repair that the operator can run with `command`, which selects it by its name and one of its object IDs."""

    name: Name
    ids: Sequence[str]
    command: str
    requests: list[Request]


_OFFERS: ContextVar[list[RepairOffer]] = ContextVar("offers")


@contextmanager
def collecting_offers() -> Iterator[list[RepairOffer]]:
    """Yield a list that collects the RepairOffer of every fix that is written inside the `with` block."""
    token = _OFFERS.set([])
    try:
        yield _OFFERS.get()
    finally:
        _OFFERS.reset(token)


def repair(name: Name, ids: Sequence[str], purpose: str, requests: Iterable[Request]) -> str:
    """Write a fix that ends with the command for running the repair playbook.

    Inside a collecting_offers() block, the requests are also registered, so that the playbook can send them.

    Args:
        ids: The IDs of the objects to repair. Any one of them selects the repair, and the command has the first.
        purpose: What the repair does, in whole sentences.
    """
    requests = list(requests)
    command = Command.of(_PLAYBOOK, "-e", f"midonet_repair={name}", "-e", f"midonet_object={_safe_extra_var(ids[0])}")
    _OFFERS.get([]).append(RepairOffer(name, [*ids, *filter(None, (request.consent for request in requests))], command, requests))
    binds_port = any(request.path.startswith("hosts/") for request in requests)
    if binds_port:
        purpose += " This binds the port, so its VM must not be starting, stopping or migrating."
    return purpose + advice(t" Run `{command}`; add --check --diff to see the change first.")


def _safe_extra_var(uuid: str) -> str:
    """Return an ID if it is safe to pass to `ansible-playbook -e`, otherwise the placeholder "ID".

    Shell quoting is not enough: Ansible splits the value into further variables, and evaluates templates in it.
    """
    return uuid if re.fullmatch(r"[\w.,-]+", uuid) else "ID"


def rebuild(topology: Topology, uuid: str, purpose: str, requests: Iterable[Request]) -> str:
    """Write the fix that rebuilds a partly lost object with the repair playbook. `purpose` describes the repair in whole sentences.

    Before MidoNet 5.0 the fix only gives advice, because those versions refuse to delete a partly lost rule.
    """
    if topology.is_before_5:
        return "No safe command is known for MidoNet before 5.0. Replace the object with a new one in Neutron."
    return repair("rebuild", [uuid], purpose, requests)


def resend(kind: str, ids: Sequence[str]) -> str:
    """Write the fix that makes Neutron send objects to MidoNet again, by means of an empty update.

    This needs the repair playbook, because the openstack client does not send empty updates.

    Args:
        kind: The Neutron resource in the singular, such as "port".
    """
    updates = [Request("PUT", f"{kind}s/{uuid}", body={kind: {}}, is_for_neutron=True) for uuid in ids]
    return repair("update", ids, f"Have Neutron send the {kind} to MidoNet again.", updates)


def create(resource: Resource, uuid: str) -> Request:
    """Build the request that creates an object in MidoNet from Neutron's current version of it."""
    return Request(
        "POST", f"neutron/{resource.path}", media_type=f"neutron.{resource.media_type}-v1", source=f"{resource.neutron_path}/{uuid}"
    )


def update(resource: Resource, uuid: str) -> Request:
    """Build the request that updates an object in MidoNet to Neutron's current version of it."""
    return replace(create(resource, uuid), method="PUT", path=f"neutron/{resource.path}/{uuid}")


def delete(resource: Resource, uuid: str) -> Request:
    """Build the request that deletes a Neutron object from MidoNet only."""
    return Request("DELETE", f"neutron/{resource.path}/{uuid}")


def delete_leftover(resource: Resource, uuid: str) -> Request:
    """Build the request that deletes an object from MidoNet unless Neutron has it.

    Neutron is queried again first, because the object may have been created after Neutron's lists were fetched.
    """
    return replace(delete(resource, uuid), unless=(f"{resource.neutron_path}/{uuid}", uuid))


def recreate(resource: Resource, uuid: str) -> list[Request]:
    """Build the requests that delete an object from MidoNet and copy it from Neutron again."""
    return [delete(resource, uuid), create(resource, uuid)]


def create_network(network: str) -> list[Request]:
    """Build the requests that copy a network and all its subnets from Neutron to MidoNet."""
    return [
        create(NETWORKS, network),
        Request("POST", "neutron/subnets", media_type="neutron.Subnets-v1", source=f"subnets?network_id={network}"),
    ]


def recreate_port(port: str, floating_ips: Iterable[str]) -> list[Request]:
    """Build the requests that recreate a port and its floating IPs in MidoNet, given their UUIDs.

    The floating IPs are included because deleting the port deletes their NAT rules.
    """
    floating_ips = list(floating_ips)
    deletions = [delete(FLOATING_IPS, floating) for floating in floating_ips]
    creations = [create(FLOATING_IPS, floating) for floating in floating_ips]
    return [*deletions, *recreate(PORTS, port), *creations]


def recreate_gateway(router: str, port: str) -> list[Request]:
    """Build the requests that recreate a router's gateway port in MidoNet, and attach it to the router again."""
    return [*recreate(PORTS, port), update(ROUTERS, router), set_gateway(router, port)]


def set_gateway(router: str, port: str) -> Request:
    """Build the router update that makes MidoNet create the gateway port.

    MidoNet needs gw_port_id, which has to be added here because Neutron hides it from clients.
    """
    return replace(update(ROUTERS, router), body={"gw_port_id": port})


def switch_snat_off_and_on(router: str, port: str) -> list[Request]:
    """Build the two router updates that make MidoNet recreate its SNAT rules. `port` is the UUID of Neutron's gateway port."""
    as_in_neutron = set_gateway(router, port)
    without_snat = replace(as_in_neutron, body={"gw_port_id": port, "external_gateway_info": {"enable_snat": False}})
    return [without_snat, as_in_neutron]


def bind(port: str, host: str, interface: str) -> Request:
    """Build the request that binds a port to a named interface on a host. `port` and `host` are UUIDs."""
    return Request("POST", f"hosts/{host}/ports", "HostInterfacePort-v1", body={"portId": port, "interfaceName": interface})


def add_interface(router: str, port: str, subnet: str) -> Request:
    """Build the request that attaches a Neutron port to a router in MidoNet, as its interface on a subnet."""
    body = {"id": router, "port_id": port, "subnet_id": subnet, "subnet_ids": [subnet]}
    return Request("PUT", f"neutron/routers/{router}/add_router_interface", "neutron.RouterInterface-v1", body=body)


def delete_arp_entry(bridge: object, address: object, mac: object) -> Request:
    """Build the request that deletes an entry from a bridge's ARP table."""
    return Request("DELETE", f"bridges/{bridge}/arp_table/{address}_{str(mac).replace(':', '-')}")


def delete_lease(subnet: Subnet, mac: str) -> Request:
    """Build the request that deletes the DHCP entry for a MAC address from a subnet."""
    return Request("DELETE", f"bridges/{subnet.bridge_id}/dhcp/{subnet.network.replace('/', '_')}/hosts/{mac}")


def delete_rule(rule: Rule) -> Request:
    """Build the request that deletes a MidoNet rule from its chain."""
    return Request("DELETE", f"rules/{rule.id}")


def add_address(group: str, address: str) -> Request:
    """Build the request that adds an IPv4 address to an address group."""
    body = {"version": 4, "addr": address, "ipAddrGroupId": group}
    return Request("POST", f"ip_addr_groups/{group}/ip_addrs", "IpAddrGroupAddr-v1", body=body)


def delete_address(group: str, address: str) -> Request:
    """Build the request that deletes an IPv4 address from a security group's address list, unless a member has the address.

    A new member may get the address at any moment, and MidoNet has no conditional deletion. Neutron is therefore checked again afterwards,
    and the address is added back if necessary. MidoNet does not record who added an address, so the operator has to name each.
    """
    holders_query = f"ports?fields=security_groups&fixed_ips=ip_address%3D{address}"
    path = f"ip_addr_groups/{group}/versions/4/ip_addrs/{address}"
    return Request("DELETE", path, unless=(holders_query, group), undo=add_address(group, address), consent=address)


def create_chain(chain: str, name: str) -> Request:
    """Build the request that creates a chain with a given UUID, so that existing jumps to it work again.

    midonet-cli cannot set the UUID.
    """
    return Request("POST", "chains", "Chain-v1", body={"id": chain, "name": name})
