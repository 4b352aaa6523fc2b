# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The MTU that DHCP gives VMs, compared with the room in their hosts' tunnels.

It is the subnet's MTU, or else the agent's setting minus the tunnel overhead. Since 5.0, the agent caps it to fit its tunnel interface.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from ..agent.agents import setting
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .tunnels import Endpoint


class AnnouncedMtu(HostEntry, kw_only=True):
    told: Annotated[int | None, "The largest MTU given to its VMs, in bytes."] = None
    room: Annotated[int | None, "The largest VM packet that fits its tunnels, in bytes."] = None
    link: Annotated[str | None, "The tunnel interface."] = None
    mtu: Annotated[int | None, "Its MTU, in bytes."] = None


_RESERVED_BYTES = 50  # the agent subtracts this for the tunnel, whatever its type
_SUBNETS = "topology.subnets"

_Offers = list[int | None]  # the MTU that DHCP offers on each bridge of a host; None where it is unknown


@fleet_fact("announced_mtus")
def build_announced_mtus(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[AnnouncedMtu]]:
    """The DHCP MTU and the tunnel capacity of each compute host."""
    shared = [*fleet.shared(_SUBNETS), *fleet.shared("topology.rest")]
    source = about(evidence=["agent.settings", "underlay.ip_link"], shared=shared)
    endpoint_by_host = {endpoint.host: endpoint for endpoint in endpoints}
    bridges_by_host = _bridges_by_host(fleet)
    mtu_by_bridge = _subnet_mtus(fleet)
    has_all_subnets = _has_all_subnets(fleet)
    entries = []
    for host in fleet.in_group("compute"):
        endpoint = endpoint_by_host.get(host.name) or Endpoint(host=host.name)
        offers = None
        if bridges_by_host is not None and mtu_by_bridge is not None:
            default = _default_mtu(host, endpoint)
            # A host without bridges is checked with the default MTU.
            bridges = bridges_by_host.get(host.name, {""})
            offers = [mtu_by_bridge.get(bridge, default) for bridge in bridges]
        entry = AnnouncedMtu(
            host=host.name,
            told=_largest_vm_mtu(host, endpoint, offers, has_all_subnets),
            room=_overlay_mtu(endpoint),
            link=endpoint.link,
            mtu=endpoint.mtu,
            reason=_why_unknown(fleet, host, endpoint, offers, has_all_subnets),
        )
        entries.append(entry)
    return entries, source


def _overlay_mtu(endpoint: Endpoint) -> int | None:
    """The largest VM packet that fits into the host's tunnels."""
    if endpoint.mtu is None or endpoint.overhead is None:
        return None
    return endpoint.mtu - endpoint.overhead


def _largest_vm_mtu(host: Host, endpoint: Endpoint, offers: _Offers | None, has_all_subnets: bool) -> int | None:
    """The largest MTU that the host's VMs get; None if it is unknown."""
    generation = host.info["generation"]
    known_offers = [mtu for mtu in offers or () if mtu is not None]
    if generation == "v5" and endpoint.mtu is not None:
        cap = endpoint.mtu - _RESERVED_BYTES
        return min(cap, max(known_offers, default=cap))
    if generation != "legacy" or not known_offers:
        return None
    largest = max(known_offers)
    if known_offers == offers and has_all_subnets:
        return largest
    # One offer that is too large is a fault, whatever the unknown ones are.
    overlay_mtu = _overlay_mtu(endpoint)
    if overlay_mtu is not None and largest > overlay_mtu:
        return largest
    return None


def _default_mtu(host: Host, endpoint: Endpoint) -> int | None:
    """The MTU that the agent calculates for a subnet that sets none."""
    mtu = setting(host, "dhcp_mtu_bytes") or host.agent_config["dhcp_mtu_bytes"]
    if mtu is None or endpoint.address_on_host is None:
        return None
    if endpoint.address_on_host:
        return mtu - _RESERVED_BYTES
    return mtu


def _bridges_by_host(fleet: Fleet) -> dict[str, set[str]] | None:
    """The bridges with ports on each host."""
    ports = fleet.topology.ports
    if not ports.was_read:
        return None
    bridges: dict[str, set[str]] = {}
    for port in ports.values():
        name = fleet.member(port.host_id or "")
        if name and port.kind == "bridge":
            bridges.setdefault(name, set()).add(port.device_id)
    return bridges


def _subnet_mtus(fleet: Fleet) -> dict[str, int] | None:
    """By bridge, the largest MTU set on its subnets; None if they were not collected."""
    subnets = fleet.topology.subnets
    if not subnets.was_read:
        return {} if fleet.topology.bridges.was_read and not fleet.topology.bridges else None
    mtus: dict[str, int] = {}
    for subnet in subnets.known:
        if subnet.mtu and subnet.enabled is not False:
            bridge = subnet.bridge_id
            mtus[bridge] = max(subnet.mtu, mtus.get(bridge, 0))
    return mtus


def _has_all_subnets(fleet: Fleet) -> bool:
    bridges = fleet.topology.bridges
    return bridges.was_read and fleet.is_complete("topology.rest") and all(bridge.subnets.is_whole for bridge in bridges.values())


def _why_unknown(fleet: Fleet, host: Host, endpoint: Endpoint, offers: _Offers | None, has_all_subnets: bool) -> str | None:
    """Why data about the host, its zone or the virtual network is missing."""
    if endpoint.mtu is None:
        return endpoint.reason or "the host is not in a known tunnel zone"
    if host.info["generation"] is None:
        return "the agent's version is unknown"
    if offers is None:
        return fleet.topology.origin.reason or f"{_SUBNETS} returned no subnets"
    if not has_all_subnets:
        return "the DHCP settings of some bridges were not read"
    if _default_mtu(host, endpoint) is None:
        cause = host.reason("agent") or "dhcp_mtu is not configured"
        return f"the agent's DHCP MTU is unknown: {cause}"
    return None
