# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Model classes for agent hosts and tunnel zones."""

from __future__ import annotations

from typing import Annotated, Any

from msgspec import Struct, field

from .fields import NAME, Keys, ip_address, lower, named
from .partial_collections import PartialListing, unread

_STATUS_UP = 0x1
_STATUS_CARRIER = 0x2
_INTERFACE_TYPES = ("Physical", "Virtual", "Tunnel")


def _without_slashes(addresses: Any) -> Any:
    """Strip the leading slash that MidoNet up to 2015.06 puts on each address. Anything but a list is left for validation to reject."""
    return [str.lstrip(address, "/") for address in addresses] if isinstance(addresses, list) else addresses


def _is_up(status: int | bool) -> bool:
    """Return whether an interface is up. `status` is a boolean in NSDB 5.x, and a bit mask in the other sources."""
    return status is True or bool(status & _STATUS_UP)


def _has_carrier(status: int | bool) -> bool:
    """Return whether an interface has a carrier. `status` is a boolean in NSDB 5.x, and a bit mask in the other sources."""
    return status is True or bool(status & _STATUS_CARRIER)


def _interface_type(name: str) -> str:
    """Normalise an interface type to "Physical", "Virtual", "Tunnel" or "Unknown"."""
    return name.capitalize() if str.capitalize(name) in _INTERFACE_TYPES else "Unknown"


def _endpoint(name: str) -> str:
    """Normalise an interface's endpoint type, so that "DATAPATH_EP" becomes "DATAPATH"."""
    return str.removesuffix(name, "_EP")


class Interface(Struct):
    """An interface as last reported by its host's agent."""

    name: Annotated[str, "Name.", NAME]
    mac: Annotated[str | None, "MAC address.", named("mac", lower)] = None
    mtu: Annotated[int | None, "MTU, in bytes.", named("mtu")] = None
    up: Annotated[bool, "It is up.", Keys("up", "status", "status", _is_up)] = False
    link: Annotated[bool, "It has a carrier.", Keys("has_link", "status", "status", _has_carrier)] = False
    type: Annotated[str, "Physical, Virtual, Tunnel or Unknown.", named("type", _interface_type, is_text=True)] = "Unknown"
    endpoint: Annotated[str, "What it leads to, such as DATAPATH, PHYSICAL or TUNTAP.", named("endpoint", _endpoint, is_text=True)] = (
        "UNKNOWN"
    )
    addresses: Annotated[list[str], "Its addresses.", named("addresses", _without_slashes)] = field(default_factory=list)


class Binding(Struct):
    """The binding of a virtual port to a host's interface."""

    host_id: Annotated[str, "UUID of the host."]
    port_id: Annotated[str, "UUID of the virtual port.", Keys(api="portId")]
    interface: Annotated[str | None, "Name of the interface.", Keys("", "localDeviceName", "interfaceName", is_text=True)] = None


class Host(Struct, eq=False):
    """A host whose agent has registered in NSDB."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Host name.", NAME] = None
    alive: Annotated[bool | None, "Its agent has a session with NSDB.", Keys(api="alive")] = None
    addresses: Annotated[list[str], "Its addresses.", named("addresses", _without_slashes)] = field(default_factory=list)
    flooding_proxy_weight: Annotated[
        int | None, "Its chance to flood for hardware VTEPs; 0: never.", Keys("flooding_proxy_weight", "", "floodingProxyWeight")
    ] = None
    container_weight: Annotated[
        int | None, "Its chance to get a service container; 0: never.", Keys("container_weight", "", "containerWeight")
    ] = None
    container_limit: Annotated[
        int | None, "The most service containers that it takes; -1: any number.", Keys("container_limit", "", "containerLimit")
    ] = None
    interfaces: Annotated[PartialListing[Interface], "Its interfaces."] = unread("a host's interfaces")
    bindings: Annotated[PartialListing[Binding], "Its own list of bindings: 2015.06 stores each one twice."] = unread("a host's bindings")


class ZoneMember(Struct):
    """A host in a tunnel zone."""

    zone_id: str
    host_id: Annotated[str, "UUID of the host.", Keys("host_id", "", "hostId")]
    address: Annotated[str | None, "Its tunnel address.", Keys("ip", "ip", "ipAddress", ip_address)] = None


class Zone(Struct, eq=False):
    """A tunnel zone."""

    id: Annotated[str, "UUID.", named("id")]
    name: Annotated[str | None, "Name.", NAME] = None
    type: Annotated[str | None, "gre, vxlan or vtep.", Keys("type", "@type", "type", lower, is_text=True)] = None
    flooding_proxy: Annotated[
        str | None, "UUID of the host that takes the broadcasts of its VTEPs; empty if there is none, null if that was not read."
    ] = None
    members: Annotated[PartialListing[ZoneMember], "Its hosts."] = unread("a tunnel zone's members")
