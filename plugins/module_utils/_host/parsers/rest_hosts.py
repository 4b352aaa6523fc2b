# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts of MidoNet's REST API with their interfaces and the ports bound to them.

/hosts, Host-v2 (2015.06), Host-v3 (5.x):
[{"id": "2ff0…", "name": "gateway1", "alive": true, "addresses": ["10.0.0.1"], "containerLimit": -1, …}]
/hosts/ID/interfaces, Interface-v1:
[{"hostId": "2ff0…", "name": "eth0", "mac": "52:54:…", "mtu": 1500, "status": 3, "type": "Physical", "endpoint": "PHYSICAL", …}]
/hosts/ID/ports, HostInterfacePort-v1:
[{"hostId": "2ff0…", "portId": "0df2…", "interfaceName": "eth1", …}]
"""

from __future__ import annotations

from typing import List, Optional, TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_str
from ._parsed import Parsed


class Host(TypedDict):
    """A host in NSDB. Only 5.x has the weights and the limit; a limit of -1 becomes None."""

    id: str
    name: Optional[str]
    alive: Optional[bool]
    addresses: List[str]
    flooding_proxy_weight: Optional[int]
    container_weight: Optional[int]
    container_limit: Optional[int]


class Interface(TypedDict):
    """An interface as last reported by its host's agent."""

    host: Annotated[Optional[str], "UUID of the host."]
    name: Annotated[str, "Name."]
    mac: Annotated[Optional[str], "MAC address."]
    mtu: Annotated[Optional[int], "MTU, in bytes."]
    up: Annotated[Optional[bool], "It is up."]
    link: Annotated[Optional[bool], "It has a carrier."]
    type: Annotated[Optional[str], "Physical, Virtual, Tunnel or Unknown."]
    endpoint: Annotated[Optional[str], "DATAPATH, PHYSICAL, VM, GRE, CAPWAP, LOCALHOST, TUNTAP or UNKNOWN."]
    addresses: Annotated[List[str], "Its addresses."]


class Binding(TypedDict):
    """A virtual port bound to an interface."""

    host: Optional[str]
    port: str
    interface: Optional[str]


_STATUS_UP = 0x1
_STATUS_CARRIER = 0x2


def parse(text: str) -> Parsed[List[Host]]:
    """/hosts, or one of them."""
    return _rest.read(text, _host)


def parse_interfaces(text: str) -> Parsed[List[Interface]]:
    """/hosts/ID/interfaces."""
    return _rest.read(text, _interface)


def parse_bindings(text: str) -> Parsed[List[Binding]]:
    """/hosts/ID/ports."""
    return _rest.read(text, _binding)


def _host(record: _rest.Record) -> Optional[Host]:
    identity = get_str(record, "id")
    if identity is None or "alive" not in record:
        return None
    limit = get_int(record, "containerLimit")
    return Host(
        id=identity,
        name=get_str(record, "name"),
        alive=get_bool(record, "alive"),
        addresses=_rest.addresses(record, "addresses"),
        flooding_proxy_weight=get_int(record, "floodingProxyWeight"),
        container_weight=get_int(record, "containerWeight"),
        container_limit=None if limit == -1 else limit,
    )


def _interface(record: _rest.Record) -> Optional[Interface]:
    name = get_str(record, "name")
    if name is None or "status" not in record:
        return None
    status = get_int(record, "status")
    return Interface(
        host=get_str(record, "hostId"),
        name=name,
        mac=get_lower(record, "mac"),
        mtu=get_int(record, "mtu"),
        up=None if status is None else bool(status & _STATUS_UP),
        link=None if status is None else bool(status & _STATUS_CARRIER),
        type=get_str(record, "type"),
        endpoint=get_str(record, "endpoint"),
        addresses=_rest.addresses(record, "addresses"),
    )


def _binding(record: _rest.Record) -> Optional[Binding]:
    port = get_str(record, "portId")
    if port is None:
        return None
    return Binding(host=get_str(record, "hostId"), port=port, interface=get_str(record, "interfaceName"))
