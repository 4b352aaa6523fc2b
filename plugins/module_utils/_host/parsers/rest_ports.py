# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual ports of MidoNet's REST API (Port-v2 of 2015.06, Port-v3 and v4 of 5.x).

/ports, /routers/ID/ports, /bridges/ID/ports
[{"id": "0df2…", "type": "Router", "deviceId": "5a7d…", "hostId": "2ff0…", "interfaceName": "eth1", "peerId": null, "adminStateUp": true,
  "active": true, "portMac": "02:bb:…", "portAddress": "192.168.1.1", "networkAddress": "192.168.1.0", "networkLength": 24,
  "bgpStatus": "BGP neighbor is 192.168.1.254, …", "inboundFilterId": null, "outboundFilterId": null, "vifId": null, …}]
"""

from __future__ import annotations

from typing import List, Optional, TypedDict

from . import _rest
from ._json import get_bool, get_lower, get_str
from ._parsed import Parsed


class Port(TypedDict):
    """A port of a router or bridge. kind: router, bridge, vxlan or the API's own word in lower case."""

    id: str
    kind: Optional[str]
    device: Optional[str]
    host: Optional[str]  # where it is bound
    interface: Optional[str]
    peer: Optional[str]  # the virtual port at the other end
    vif: Optional[str]  # Neutron's port
    admin_up: Optional[bool]
    active: Optional[bool]  # plugged in by its agent; None if not reported
    mac: Optional[str]
    address: Optional[str]
    network: Optional[str]  # with the length of its prefix
    vlan: Optional[int]
    in_filter: Optional[str]  # the chain that packets from the port go through
    out_filter: Optional[str]
    tunnel_key: Optional[int]
    bgp_status: Optional[str]  # what the BGP daemon said, 5.x
    container: Optional[str]  # the service container behind it, 5.x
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


def parse(text: str) -> Parsed[List[Port]]:
    """A list of ports, or one of them."""
    return _rest.read(text, _port)


def _port(record: _rest.Record) -> Optional[Port]:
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
