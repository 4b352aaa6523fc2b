# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the MTU that DHCP gives VMs with the largest packet that fits their host's tunnels.

DHCP offers the subnet's MTU, or else the agent's setting, from which 2015.06 subtracts the tunnel overhead. Since 5.0, the agent caps the
offer to fit the interface that has its tunnel address. If that is lo, the uplinks play no part.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct

from ..agent.agents import setting
from ..agent.bindings import Purposes
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .tunnels import Endpoint


class AnnouncedMtu(HostEntry, kw_only=True):
    """The DHCP MTU and the overlay MTU of one compute host."""

    told: Annotated[int | None, "The largest MTU given to its VMs, in bytes."] = None
    room: Annotated[int | None, "The largest VM packet that fits its tunnels, in bytes."] = None
    ignores_uplinks: Annotated[bool, "The agent limits the offer by another interface, such as lo, which has the tunnel address."] = False
    link: Annotated[str | None, "The tunnel interface."] = None
    mtu: Annotated[int | None, "Its MTU, in bytes."] = None


_TUNNEL_HEADROOM_BYTES = 50  # the agent subtracts this for the tunnel, whatever its type
_SHIPPED_DHCP_MTU = 1500
USUAL_VM_MTU = _SHIPPED_DHCP_MTU - _TUNNEL_HEADROOM_BYTES
_NO_BRIDGE = ""
_SUBNETS_COMMAND = "topology.subnets"

_Offers = list[int | None]  # the MTU that DHCP offers on each bridge of a host; None where it is unknown


@fleet_fact("announced_mtus")
def build_announced_mtus(fleet: Fleet, endpoints: list[Endpoint]) -> Built[Iterable[AnnouncedMtu]]:
    """List, for each compute host, the MTU that DHCP gives its VMs and the largest packet that fits its tunnels."""
    shared = [*fleet.topology_evidence(_SUBNETS_COMMAND), *fleet.topology_evidence("topology.rest")]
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
            bridges = bridges_by_host.get(host.name, {_NO_BRIDGE})
            offers = [mtu_by_bridge.get(bridge, default) for bridge in bridges]
        entry = AnnouncedMtu(
            host=host.name,
            told=_largest_vm_mtu(host, endpoint, offers, has_all_subnets),
            room=_overlay_mtu(endpoint),
            ignores_uplinks=host.info["generation"] == "v5" and endpoint.address_mtu != endpoint.mtu,
            link=endpoint.link,
            mtu=endpoint.mtu,
            reason=_why_unknown(fleet, host, endpoint, offers, has_all_subnets),
        )
        entries.append(entry)
    return entries, source


@intermediate("largest_tunnel_packet")
def largest_tunnel_packet(announced_mtus: Iterable[AnnouncedMtu]) -> int | None:
    """Return the size in bytes of the largest packet that DHCP lets any VM send, with the tunnel's headers; None if it is unknown.

    The taps show nothing, because the agent gives them an MTU of 65000.
    """
    offers = [entry.told for entry in announced_mtus if entry.told]
    return max(offers) + _TUNNEL_HEADROOM_BYTES if offers else None


class VmMtus(Struct, frozen=True):
    """The MTUs that VMs are known to be given, in bytes.

    Attributes:
        by_port: For each bound port of a VM, the MTU that DHCP offers and that of its network in Neutron, as far as they are known.
        largest: The largest MTU that any VM has for certain, or the usual one if none is known.
    """

    by_port: dict[str, list[int]]
    largest: int

    def in_tunnels_of(self, endpoint: Endpoint) -> int:
        """Return the largest VM packet that a host's tunnels must carry and have room for. Other checks report a lack of room."""
        return min(self.largest, _overlay_mtu(endpoint) or self.largest)

    def with_tunnel_headers(self, endpoint: Endpoint) -> int:
        """Return the size of that packet on the underlay."""
        return self.in_tunnels_of(endpoint) + (endpoint.overhead or _TUNNEL_HEADROOM_BYTES)


@intermediate("vm_mtus")
def find_vm_mtus(fleet: Fleet, endpoints: list[Endpoint], purposes: Purposes) -> VmMtus:
    """Look up the MTUs of all VMs on inventory hosts."""
    topology = fleet.topology
    endpoint_by_host = {endpoint.host: endpoint for endpoint in endpoints}
    subnet_mtus = _subnet_mtus(fleet) or {}
    bridges_with_dhcp = {subnet.bridge_id for subnet in topology.subnets.known if subnet.enabled is not False}
    neutron_mtus = {network.id: network.mtu for answer in topology.neutron_answers for network in answer.objects.networks.values()}
    by_port = {}
    for binding, purpose in purposes.items():
        port = topology.ports.get(binding.port)
        if purpose == "vm" and port is not None:
            endpoint = endpoint_by_host.get(binding.host) or Endpoint(host=binding.host)
            has_dhcp = port.device_id in bridges_with_dhcp
            offer = _offer(fleet.by_name[binding.host], endpoint, subnet_mtus.get(port.device_id)) if has_dhcp else None
            by_port[port.id] = list(filter(None, (offer, neutron_mtus.get(port.device_id))))
    return VmMtus(by_port, largest=max((min(mtus) for mtus in by_port.values() if mtus), default=USUAL_VM_MTU))


def _offer(host: Host, endpoint: Endpoint, subnet_mtu: int | None) -> int | None:
    """Return the MTU that a host's agent offers on a subnet, which may set its own; None if it is unknown."""
    uncapped = subnet_mtu or _default_mtu(host, endpoint)
    return _largest_vm_mtu(host, endpoint, [uncapped], has_all_subnets=True) if uncapped else None


def _overlay_mtu(endpoint: Endpoint) -> int | None:
    """Return the size in bytes of the largest VM packet that fits the host's tunnels, or None if it is unknown."""
    if endpoint.mtu is None or endpoint.overhead is None:
        return None
    return endpoint.mtu - endpoint.overhead


def _largest_vm_mtu(host: Host, endpoint: Endpoint, offers: _Offers | None, has_all_subnets: bool) -> int | None:
    """Return the largest MTU that DHCP gives any VM on the host, or None if it is unknown.

    A 5.x agent caps the MTU. If an offer is unknown, that cap stands for it, provided that it fits the uplinks. A legacy agent has no cap,
    so its maximum is only certain if all offers are known.

    Args:
        offers: The uncapped MTU for each bridge on the host, with None where it is unknown. None if ports or subnets were not read.
        has_all_subnets: Whether the DHCP subnets of every bridge were read.
    """
    generation = host.info["generation"]
    known_offers = [mtu for mtu in offers or () if mtu is not None]
    if generation == "v5" and endpoint.address_mtu is not None:
        cap = endpoint.address_mtu - _TUNNEL_HEADROOM_BYTES
        if known_offers and known_offers == offers:
            return min(cap, max(known_offers))
        return cap if endpoint.address_mtu == endpoint.mtu else None
    if generation != "legacy" or not known_offers:
        return None
    largest = max(known_offers)
    are_all_offers_known = known_offers == offers
    if are_all_offers_known and has_all_subnets:
        return largest
    # One offer that is too large is a fault, whatever the unknown ones are.
    overlay_mtu = _overlay_mtu(endpoint)
    if overlay_mtu is not None and largest > overlay_mtu:
        return largest
    return None


def _default_mtu(host: Host, endpoint: Endpoint) -> int | None:
    """Return the MTU that the agent offers on a subnet that sets none, or None if it is unknown.

    Before 5.0, the agent subtracts the tunnel overhead from its dhcp_mtu setting if the host has its tunnel address on an interface.
    """
    settings = host.agent["settings"]
    has_all_settings = settings is not None and settings["of_host"]
    mtu = setting(host, "dhcp_mtu_bytes") or (_SHIPPED_DHCP_MTU if has_all_settings else None)
    if mtu is None or endpoint.address_on_host is None:
        return None
    if endpoint.address_on_host and host.info["generation"] != "v5":
        return mtu - _TUNNEL_HEADROOM_BYTES
    return mtu


def _bridges_by_host(fleet: Fleet) -> dict[str, set[str]] | None:
    """Map each inventory host to the IDs of the virtual bridges with a port bound to it, or return None if ports were not read."""
    ports = fleet.topology.ports
    if not ports.was_read:
        return None
    bridges: dict[str, set[str]] = {}
    for port in ports.values():
        name = fleet.name_by_host_id(port.host_id or "")
        if name and port.kind == "bridge":
            bridges.setdefault(name, set()).add(port.device_id)
    return bridges


def _subnet_mtus(fleet: Fleet) -> dict[str, int] | None:
    """Map each bridge ID to the largest MTU set on its enabled DHCP subnets, or return None if the subnets are unknown."""
    subnets = fleet.topology.subnets
    if not subnets.was_read:
        has_no_bridges = fleet.topology.bridges.was_read and not fleet.topology.bridges
        return {} if has_no_bridges else None
    mtus: dict[str, int] = {}
    for subnet in subnets.known:
        if subnet.mtu and subnet.enabled is not False:
            bridge = subnet.bridge_id
            mtus[bridge] = max(subnet.mtu, mtus.get(bridge, 0))
    return mtus


def _has_all_subnets(fleet: Fleet) -> bool:
    """Return whether all virtual bridges and all of their DHCP subnets were read."""
    bridges = fleet.topology.bridges
    return bridges.was_read and fleet.is_complete("topology.rest") and all(bridge.subnets.is_whole for bridge in bridges.values())


def _why_unknown(fleet: Fleet, host: Host, endpoint: Endpoint, offers: _Offers | None, has_all_subnets: bool) -> str | None:
    """Describe the first missing input for comparing a host's DHCP MTU with its tunnels, or return None if none is missing.

    Args:
        offers: The MTU that DHCP offers on each of the host's virtual bridges; None if ports or subnets were not read.
        has_all_subnets: Whether the DHCP subnets of every bridge were read.
    """
    if endpoint.mtu is None:
        return endpoint.reason or "the host is not in a known tunnel zone"
    if host.info["generation"] is None:
        return "the agent's version is unknown"
    if offers is None:
        return fleet.topology.origin.reason or f"{_SUBNETS_COMMAND} returned no subnets"
    if not has_all_subnets:
        return "the DHCP settings of some bridges were not read"
    if _default_mtu(host, endpoint) is None:
        cause = host.collection_error("agent") or "dhcp_mtu is not configured"
        return f"the agent's DHCP MTU is unknown: {cause}"
    return None
