# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Repairs that no client has a command for, as requests to MidoNet's API.

Neutron sends an object's creation or deletion only once. If MidoNet missed it, these requests repeat it, and leave Neutron as it is.
docs/behaviour.md has the results against real servers.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import NamedTuple

from ..model import Subnet, Topology
from .remedies import Command, remedy

_RUN = " On an API host, as OpenStack's administrator, run `{}`."
# Any user can read a program's arguments, so curl gets the token on standard input, from a built-in of the shell.
_LOG_IN = 'token=$(openstack token issue -f value -c id); call() { echo "header = X-Auth-Token:$token" | curl -fsS -K - "$@"; }'
_DEFINE_SEND = (
    "api=${MIDO_API_URL:-$(sed -n 's/^api_url *= *//p' ~/.midonetrc 2>/dev/null)}; "
    'send() { call -o /dev/null -X "$1" -H "Content-Type: application/vnd.org.midonet.$3+json" -d "$4" '
    '"${api:-http://localhost:8181/midonet-api}/$2"; }'
)
# Neutron wraps an object as {"port": {…}}, and MidoNet takes it bare.
_DEFINE_GET = (
    "neutron=$(openstack endpoint list --service network --interface public -f value -c URL | head -n 1); "
    "get() { call \"$neutron/v2.0/$1\" | sed -n 's/^[^:]*:\\(.*\\)}$/\\1/p' | grep .; }"
)
# An entry without a port may still be a member's, if it was added by hand. So Neutron is asked, and again after the deletion, which
# cannot be made conditional. A second answer that is missing also puts the address back.
_CLEAN_ADDRESS_LISTS = (
    'unused() { ports=$(get "ports?fields=security_groups&fixed_ips=ip_address%3D$ip") && ! echo "$ports" | grep -q "$group"; }; '
    "for group in $(openstack security group list -f value -c ID); do list=ip_addr_groups/$group; "
    'for ip in $(call "${api:-http://localhost:8181/midonet-api}/$list" | grep -o \'"[0-9.]*","portIds":\\[]\' | cut -d\'"\' -f2); do '
    'case " $keep " in *" $group/$ip "*) continue;; esac; '
    'unused && send DELETE "$list/versions/4/ip_addrs/$ip" || continue; '
    'if unused; then echo "deleted $ip from $group"; '
    'else send POST "$list/ip_addrs" IpAddrGroupAddr-v1 \'{"version":4,"addr":"\'$ip\'","ipAddrGroupId":"\'$group\'"}\'; fi; done; done'
)


class Resource(NamedTuple):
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


class Request(NamedTuple):
    """A request to MidoNet's API. Its body is the JSON object `body`, what Neutron returns for the path `source`, or both merged."""

    method: str
    path: str
    media_type: str = ""
    source: str = ""
    body: str = ""


def create(resource: Resource, uuid: str) -> Request:
    return Request("POST", f"neutron/{resource.path}", f"neutron.{resource.media_type}-v1", f"{resource.neutron_path}/{uuid}")


def update(resource: Resource, uuid: str) -> Request:
    return create(resource, uuid)._replace(method="PUT", path=f"neutron/{resource.path}/{uuid}")


def delete(resource: Resource, uuid: str) -> Request:
    return Request("DELETE", f"neutron/{resource.path}/{uuid}")


def recreate(resource: Resource, uuid: str) -> list[Request]:
    return [delete(resource, uuid), create(resource, uuid)]


def create_subnets_of(network: str) -> Request:
    return Request("POST", "neutron/subnets", "neutron.Subnets-v1", f"subnets?network_id={network}")


def recreate_port(port: str, floating_ips: Iterable[str]) -> list[Request]:
    """The requests that recreate a port, and its floating IPs too, because deleting the port deletes their NAT rules."""
    floating_ips = list(floating_ips)
    deletions = [delete(FLOATING_IPS, floating) for floating in floating_ips]
    creations = [create(FLOATING_IPS, floating) for floating in floating_ips]
    return [*deletions, *recreate(PORTS, port), *creations]


def create_bare_router(router: str) -> Request:
    """Create a router without its extra routes. The appended empty list wins, because MidoNet takes the last of two equal keys."""
    return create(ROUTERS, router)._replace(body=_json(routes=[]))


def recreate_gateway(router: str, port: str) -> list[Request]:
    return [*recreate(PORTS, port), update(ROUTERS, router), set_gateway(router, port)]


def set_gateway(router: str, port: str) -> Request:
    """The update that makes MidoNet create the router's gateway port. It needs gw_port_id, which Neutron hides from clients."""
    return update(ROUTERS, router)._replace(body=_json(gw_port_id=port))


def bind(port: str, host: str, interface: str) -> Request:
    return Request("POST", f"hosts/{host}/ports", "HostInterfacePort-v1", body=_json(portId=port, interfaceName=interface))


def add_interface(router: str, port: str, subnet: str) -> Request:
    body = _json(id=router, port_id=port, subnet_id=subnet, subnet_ids=[subnet])
    return Request("PUT", f"neutron/routers/{router}/add_router_interface", "neutron.RouterInterface-v1", body=body)


def delete_arp_entry(bridge: object, address: object, mac: object) -> Request:
    return Request("DELETE", f"bridges/{bridge}/arp_table/{address}_{str(mac).replace(':', '-')}")


def delete_lease(subnet: Subnet, mac: str) -> Request:
    return Request("DELETE", f"bridges/{subnet.bridge_id}/dhcp/{subnet.network.replace('/', '_')}/hosts/{mac}")


def create_chain(chain: str, name: str) -> Request:
    """Create a chain with a given UUID, so that existing jumps to it work again. midonet-cli cannot set the UUID."""
    return Request("POST", "chains", "Chain-v1", body=_json(id=chain, name=name))


def _json(**fields: object) -> str:
    return json.dumps(fields, separators=(",", ":"))


def repair(purpose: str, requests: Iterable[Request]) -> str:
    """A remedy: `purpose`, which is a sentence, and one command that sends the requests until one fails.

    All that is needed from Neutron is read first, so that nothing is deleted that cannot be created again.
    """
    requests = list(requests)
    sources = dict.fromkeys(request.source for request in requests if request.source)
    variables = {source: f"body{number}" for number, source in enumerate(sources, 1)}
    reads = [f"{variable}=$({Command.of('get', source)})" for source, variable in variables.items()]
    sends = [_send(request, variables.get(request.source)) for request in requests]
    definitions = [_LOG_IN, _DEFINE_SEND, _DEFINE_GET] if reads else [_LOG_IN, _DEFINE_SEND]
    command = Command(f"({'; '.join(definitions)}; {' && '.join([*reads, *sends])})")
    if any(request.path.startswith("hosts/") for request in requests):
        purpose += " This binds the port, so its VM must not have moved, and not be starting, stopping or migrating."
    return purpose + remedy(_RUN, command)


def clean_address_lists(spared: Iterable[str]) -> str:
    """A fix that deletes unused addresses from all groups, except `spared` (GROUP/ADDRESS). It finds them itself, to stay short."""
    steps = (_LOG_IN, _DEFINE_SEND, _DEFINE_GET, f"keep={Command.of(' '.join(spared))}", _CLEAN_ADDRESS_LISTS)
    purpose = "Delete the addresses that no member has from the lists of all security groups, including any that were added by hand."
    return purpose + remedy(_RUN, Command(f"({'; '.join(steps)})"))


def rebuild(topology: Topology, purpose: str, requests: Iterable[Request]) -> str:
    """Like repair(), for a partly lost object. Before 5.0 it gives only advice, because MidoNet refuses to delete a partly lost rule."""
    if topology.is_before_5:
        return "No safe command is known for MidoNet before 5.0. Replace the object with a new one in Neutron."
    return repair(purpose, requests)


def _send(request: Request, variable: str | None) -> Command:
    """The shell call of `send` for one request. variable: the shell variable that holds the JSON from Neutron, if any."""
    body = request.body
    if variable and body:  # merge the two JSON objects: ${variable%?} drops the closing brace
        body = Command(f'"${{{variable}%?}}"' + Command.of("," + body.removeprefix("{")))
    elif variable:
        body = Command(f'"${variable}"')
    return Command.of("send", *filter(None, (request.method, request.path, request.media_type, body)))
