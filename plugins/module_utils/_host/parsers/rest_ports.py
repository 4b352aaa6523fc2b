# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual ports of MidoNet's REST API (Port-v2 of 2015.06, Port-v3 and v4 of 5.x).

/ports, /routers/ID/ports, /bridges/ID/ports
[{"id": "0df2…", "type": "Router", "deviceId": "5a7d…", "hostId": "2ff0…", "interfaceName": "eth1", "peerId": null, "adminStateUp": true,
  "active": true, "portMac": "02:bb:…", "portAddress": "192.168.1.1", "networkAddress": "192.168.1.0", "networkLength": 24,
  "bgpStatus": "BGP neighbor is 192.168.1.254, …", "inboundFilterId": null, "outboundFilterId": null, "vifId": null, …}]
"""

from __future__ import annotations

from typing import TypedDict

from . import _rest
from ._json import get_bool, get_lower, get_str
from ._parsed import Parsed


class Port(TypedDict):
    """A port of a router or bridge. kind: router, bridge, vxlan or the API's own word in lower case."""

    id: str
    kind: str | None
    device: str | None
    host: str | None  # where it is bound
    interface: str | None
    peer: str | None  # the virtual port at the other end
    vif: str | None  # Neutron's port
    admin_up: bool | None
    active: bool | None  # plugged in by its agent; None if not reported
    mac: str | None
    address: str | None
    network: str | None  # with the length of its prefix
    vlan: int | None
    in_filter: str | None  # the chain that packets from the port go through
    out_filter: str | None
    tunnel_key: int | None
    bgp_status: str | None  # what the BGP daemon said, 5.x
    container: str | None  # the service container behind it, 5.x
    redirects: bool  # it has a service insertion, or puts frames into VXLAN for a peered router


# Before 2014.11, the type also distinguished interior and exterior ports.
_KINDS = {
    "Router": "router",
    "ExteriorRouter": "router",
    "InteriorRouter": "router",
    "Bridge": "bridge",
    "ExteriorBridge": "bridge",
    "InteriorBridge": "bridge",
    "Vxlan": "vxlan",
}


def parse(text: str) -> Parsed[list[Port]]:
    """A list of ports, or one of them."""
    return _rest.read(text, _port)


def _port(record: _rest.Record) -> Port | None:
    identity = get_str(record, "id")
    if identity is None or "adminStateUp" not in record or not ("deviceId" in record or "type" in record):
        return None
    kind = get_str(record, "type")
    return Port(
        id=identity,
        kind=_KINDS.get(kind, kind.lower()) if kind else None,
        device=get_str(record, "deviceId"),
        host=get_str(record, "hostId"),
        interface=get_str(record, "interfaceName"),
        peer=get_str(record, "peerId"),
        vif=get_str(record, "vifId"),
        admin_up=get_bool(record, "adminStateUp"),
        active=get_bool(record, "active"),
        mac=get_lower(record, "portMac"),
        address=get_str(record, "portAddress"),
        network=_rest.prefix(record, "networkAddress", "networkLength"),
        vlan=_rest.positive(record, "vlanId"),
        in_filter=get_str(record, "inboundFilterId"),
        out_filter=get_str(record, "outboundFilterId"),
        tunnel_key=_rest.positive(record, "tunnelKey"),
        bgp_status=get_str(record, "bgpStatus"),
        container=get_str(record, "serviceContainerId"),
        redirects=bool(record.get("insertionIds") or record.get("rtrPortVni")),
    )
