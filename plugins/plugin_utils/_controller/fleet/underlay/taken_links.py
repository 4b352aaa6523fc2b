# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the devices that take the packets for a host's own addresses: its datapath, a bridge, a bond, a VRF or a macvlan."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated

from msgspec.structs import replace

from .....module_utils._host.underlay.links import Link
from ..agent.bindings import DATAPATH, links_below
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from ..overlay.tunnels import Endpoint
from .links import UsedLink

_BOUND_USES = ("uplink", "trunk")


class TakenLink(HostEntry, kw_only=True):
    """An interface in use, and whatever takes the packets for its address."""

    name: Annotated[str | None, "Name of the interface."] = None
    used_for: Annotated[list[str] | None, "The host's own traffic on it: tunnel, default_route, zookeeper or cassandra."] = None
    taken_by: Annotated[str | None, "The bridge, bond, VRF or passthru macvlan that takes its packets; empty if none does."] = None
    is_member: Annotated[bool, "That device is its master."] = False
    bound_link: Annotated[str | None, "It or an interface below it, if that is bound or in the datapath; else empty."] = None
    key: Annotated[str | None, "UUID of the virtual port to which that is bound; null if NSDB shows none."] = None
    host_id: Annotated[str | None, "UUID of the host in that binding."] = None
    is_plugged: Annotated[bool, "The bound interface is in the datapath."] = False
    is_tagged: Annotated[bool, "A VLAN lies between the two, and the kernel gives it its frames before the datapath sees them."] = False
    is_uplink: Annotated[bool, "The port is a router's or a trunk, so the binding may be right and the address wrong."] = False


@fleet_fact("taken_links")
def build_taken_links(
    fleet: Fleet, used_links: Iterable[UsedLink], endpoint_by_host: Mapping[str, Endpoint]
) -> Built[Iterable[TakenLink]]:
    """List the interfaces in use, each with the device or virtual port that takes the packets for its address.

    A host whose interfaces are unknown has one entry with null values.
    """
    bindings = {(binding.host, binding.interface): binding for binding in fleet.bindings}
    entries = [_entry(fleet, used, endpoint_by_host.get(used.host), bindings) for used in used_links]
    evidence = ["underlay.ip_link", "underlay.ip_route", "underlay.ip_addr", "overlay.datapath"]
    return entries, about(evidence=evidence, shared=fleet.topology_evidence("topology.rest"))


def _entry(fleet: Fleet, used: UsedLink, endpoint: Endpoint | None, bindings: Mapping[tuple[str, str], NsdbBinding]) -> TakenLink:
    link = used.interface
    if link is None:
        return TakenLink(host=used.host, reason=used.reason)
    host = fleet.by_name[used.host]
    entry = TakenLink(host=host.name, name=link["name"], used_for=used.used_for, taken_by="", bound_link="")
    # The addresses of the datapath's internal ports work.
    if link["kind"] == "openvswitch" or not any(source.link == link["name"] for source in host.source_addresses):
        return entry
    own_uses = _own_uses(used, endpoint)
    for lower, is_tagged in links_below(host, link) if own_uses else ():
        binding = bindings.get((host.name, lower["name"]))
        if binding or _is_plugged(host, lower):
            entry = replace(entry, used_for=own_uses, bound_link=lower["name"], is_plugged=_is_plugged(host, lower), is_tagged=is_tagged)
            return _with_binding(fleet, entry, binding) if binding else entry
    if _is_plugged(host, link):
        return entry
    return replace(entry, taken_by=link["master"] or _passthru_device(host, link), is_member=bool(link["master"]))


def _own_uses(used: UsedLink, endpoint: Endpoint | None) -> list[str]:
    """Return what the host itself needs an interface for. If only a route leads tunnels there, that route is the fault."""
    is_tunnel_link = endpoint is None or used.name in (endpoint.link, *endpoint.uplinks)
    return [use for use in used.used_for or () if use not in _BOUND_USES and (use != "tunnel" or is_tunnel_link)]


def _is_plugged(host: Host, link: Link) -> bool:
    return link["master"] == DATAPATH or link["name"] in (host.datapath_port_names or ())


def _with_binding(fleet: Fleet, entry: TakenLink, binding: NsdbBinding) -> TakenLink:
    port = fleet.topology.ports.get(binding.port)
    is_uplink = port is not None and (port.kind == "router" or port.role == "trunk")
    return replace(entry, key=binding.port, host_id=binding.host_id, is_uplink=is_uplink)


def _passthru_device(host: Host, link: Link) -> str:
    return next((other["name"] for other in host.all_links.values() if other["is_passthru"] and other["parent"] == link["name"]), "")
