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

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_lower, get_str
from ._parsed import Parsed


class Host(TypedDict):
    """A host in NSDB. Only 5.x has the weights and the limit; a limit of -1 becomes None."""

    id: str
    name: str | None
    alive: bool | None
    addresses: list[str]
    flooding_proxy_weight: int | None
    container_weight: int | None
    container_limit: int | None


class Interface(TypedDict):
    """An interface as last reported by its host's agent."""

    host: Annotated[str | None, "UUID of the host."]
    name: Annotated[str, "Name."]
    mac: Annotated[str | None, "MAC address."]
    mtu: Annotated[int | None, "MTU, in bytes."]
    up: Annotated[bool | None, "It is up."]
    link: Annotated[bool | None, "It has a carrier."]
    type: Annotated[str | None, "Physical, Virtual, Tunnel or Unknown."]
    endpoint: Annotated[str | None, "DATAPATH, PHYSICAL, VM, GRE, CAPWAP, LOCALHOST, TUNTAP or UNKNOWN."]
    addresses: Annotated[list[str], "Its addresses."]


class Binding(TypedDict):
    """A virtual port bound to an interface."""

    host: str | None
    port: str
    interface: str | None


_STATUS_UP = 0x1
_STATUS_CARRIER = 0x2


def parse(text: str) -> Parsed[list[Host]]:
    """/hosts, or one of them."""
    return _rest.read(text, _host)


def parse_interfaces(text: str) -> Parsed[list[Interface]]:
    """/hosts/ID/interfaces."""
    return _rest.read(text, _interface)


def parse_bindings(text: str) -> Parsed[list[Binding]]:
    """/hosts/ID/ports."""
    return _rest.read(text, _binding)


def _host(record: _rest.Record) -> Host | None:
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


def _interface(record: _rest.Record) -> Interface | None:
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


def _binding(record: _rest.Record) -> Binding | None:
    port = get_str(record, "portId")
    if port is None:
        return None
    return Binding(host=get_str(record, "hostId"), port=port, interface=get_str(record, "interfaceName"))
