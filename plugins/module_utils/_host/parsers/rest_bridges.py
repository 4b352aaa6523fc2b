# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual bridges of MidoNet's REST API with DHCP and their tables.

/bridges, Bridge-v3 (2015.06), Bridge-v4 (5.x):
[{"id": "b1f0…", "name": "net1", "adminStateUp": true, "tenantId": "…", …}]
/bridges/ID/dhcp, DhcpSubnet-v2:
[{"bridgeId": "b1f0…", "subnetPrefix": "10.1.0.0", "subnetLength": 24, "defaultGateway": "10.1.0.1", "serverAddr": "10.1.0.2",
  "dnsServerAddrs": ["8.8.8.8"], "interfaceMTU": 1450, "enabled": true, …}]
/bridges/ID/dhcp/SUBNET/hosts, DhcpHost-v2:
[{"macAddr": "fa:16:3e:…", "ipAddr": "10.1.0.5", "name": "vm1", …}]
/bridges/ID/mac_table, MacPort-v2, and /bridges/ID/arp_table, IP4Mac-v1:
[{"bridgeId": "b1f0…", "macAddr": "fa:16:3e:…", "portId": "0df2…", "vlanId": null, …}]
[{"bridgeId": "b1f0…", "ip": "10.1.0.5", "mac": "fa:16:3e:…", …}]
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from . import _rest
from ._json import get_bool, get_int, get_objects, get_str, get_strings
from ._parsed import Parsed


class Bridge(TypedDict):
    """A virtual switch (a Neutron network)."""

    id: Annotated[str, "UUID."]
    name: Annotated[str | None, "Name."]
    tenant: Annotated[str | None, "Tenant."]
    admin_up: Annotated[bool | None, "It is enabled."]
    in_filter: Annotated[str | None, "UUID of the inbound chain."]
    out_filter: Annotated[str | None, "UUID of the outbound chain."]


class HostRoute(TypedDict):
    """A route that is given to VMs, or that Neutron asks for."""

    destination: Annotated[str | None, "Destination, with prefix length."]
    gateway: Annotated[str | None, "Next hop."]


class DhcpOption(TypedDict):
    """A DHCP option that replaces the subnet's for one VM."""

    name: Annotated[str | None, "Its name or code."]
    value: Annotated[str | None, "Its value; *** unless it is a small number or made of addresses."]


class Subnet(TypedDict):
    """A bridge's DHCP subnet."""

    bridge: Annotated[str | None, "UUID of the bridge."]
    network: Annotated[str | None, "The network in CIDR notation."]
    gateway: Annotated[str | None, "Default gateway."]
    server: Annotated[str | None, "Address of the DHCP server."]
    dns_servers: Annotated[list[str], "Addresses of name servers."]
    mtu: Annotated[int | None, "Announced MTU, in bytes; null if the agent chooses it."]
    enabled: Annotated[bool | None, "It is enabled."]
    routes: Annotated[list[HostRoute], "Routes in option 121."]


class Lease(TypedDict):
    """A VM's DHCP assignment."""

    mac: Annotated[str, "The VM's MAC address."]
    address: Annotated[str | None, "Its address."]
    name: Annotated[str | None, "Its name."]
    options: Annotated[list[DhcpOption], "Its extra options."]


class Entry(TypedDict):
    """An entry in a bridge's MAC table (port) or ARP table (address)."""

    bridge: Annotated[str | None, "UUID of the bridge."]
    mac: Annotated[str | None, "MAC address."]
    port: Annotated[str | None, "UUID of the port that it is behind."]
    vlan: Annotated[int | None, "VLAN."]
    address: Annotated[str | None, "The IP address of an ARP entry."]


def parse(text: str) -> Parsed[list[Bridge]]:
    """/bridges, or one of them."""
    return _rest.read(text, _bridge)


def parse_subnets(text: str) -> Parsed[list[Subnet]]:
    """/bridges/ID/dhcp."""
    return _rest.read(text, _subnet)


def parse_leases(text: str) -> Parsed[list[Lease]]:
    """/bridges/ID/dhcp/SUBNET/hosts."""
    return _rest.read(text, _lease)


def parse_tables(text: str) -> Parsed[list[Entry]]:
    """/bridges/ID/mac_table and /bridges/ID/arp_table."""
    return _rest.read(text, _entry)


def _bridge(record: _rest.Record) -> Bridge | None:
    identity = get_str(record, "id")
    if identity is None or "adminStateUp" not in record:
        return None
    return Bridge(
        id=identity,
        name=get_str(record, "name"),
        tenant=get_str(record, "tenantId"),
        admin_up=get_bool(record, "adminStateUp"),
        in_filter=get_str(record, "inboundFilterId"),
        out_filter=get_str(record, "outboundFilterId"),
    )


def _subnet(record: _rest.Record) -> Subnet | None:
    if "subnetPrefix" not in record:
        return None
    return Subnet(
        bridge=get_str(record, "bridgeId"),
        network=_rest.prefix(record, "subnetPrefix", "subnetLength"),
        gateway=get_str(record, "defaultGateway"),
        server=get_str(record, "serverAddr"),
        dns_servers=get_strings(record, "dnsServerAddrs"),
        mtu=get_int(record, "interfaceMTU") or None,
        enabled=get_bool(record, "enabled"),
        routes=[_host_route(route) for route in get_objects(record, "opt121Routes")],
    )


def _host_route(record: _rest.Record) -> HostRoute:
    return HostRoute(destination=_rest.prefix(record, "destinationPrefix", "destinationLength"), gateway=get_str(record, "gatewayAddr"))


def _lease(record: _rest.Record) -> Lease | None:
    mac = get_str(record, "macAddr")
    if mac is None:
        return None
    extras = get_objects(record, "extraDhcpOpts")
    options = [DhcpOption(name=get_str(extra, "optName"), value=get_str(extra, "optValue")) for extra in extras]
    return Lease(mac=mac.lower(), address=get_str(record, "ipAddr"), name=get_str(record, "name"), options=options)


def _entry(record: _rest.Record) -> Entry | None:
    mac = get_str(record, "macAddr") or get_str(record, "mac")
    if mac is None:
        return None
    return Entry(
        bridge=get_str(record, "bridgeId"),
        mac=mac.lower(),
        port=get_str(record, "portId"),
        vlan=get_int(record, "vlanId"),
        address=get_str(record, "ip"),
    )
