# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the interfaces that the cloud's packets pass inside each host (docs/internals/verdict.md#hops).

A VM's packet passes its tap, the tunnel port and the underlay's interface, or an uplink or trunk. A metadata request passes the interface
`metadata`, and the agent's own connections pass the interfaces of its routes.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping
from itertools import chain
from typing import Literal

from msgspec import Struct

from ....grouping import group_by
from ...agent import metadata
from ...agent.bindings import Purposes
from ...builders import intermediate
from ...index import Fleet
from ...overlay.dhcp import USUAL_VM_MTU, VmMtus
from ...overlay.tunnels import PORT_OF_TYPE, Endpoint
from ..links import LinkUses

# A link is an interface in use of the host itself, and a member is the only one of such a bond or bridge.
Role = Literal["tap", "tunnel_port", "metadata", "link", "member"]

_BOUND_USES = ("uplink", "trunk")


class PathInterface(Struct, frozen=True):
    """What is known about a hop before its settings are read. Hop describes the fields; `port` is the UUID of a tap's port."""

    host: str
    name: str
    role: Role
    used_for: list[str]
    in_datapath: bool = False
    packet_bytes: int | None = None
    largest_vm_mtu: int | None = None
    port: str = ""


@intermediate("path_interfaces")
def find_path_interfaces(
    fleet: Fleet,
    link_uses: Mapping[str, LinkUses],
    endpoints: list[Endpoint],
    purposes: Purposes,
    exempt_ports: Container[str],
    vm_mtus: VmMtus,
) -> dict[str, list[PathInterface]]:
    """Return the interfaces on the packets' way through each host, by host name. Some of them may not exist."""
    path_interfaces = chain(
        _tunnel_ports(endpoints, vm_mtus),
        _links(link_uses, endpoints, vm_mtus),
        _metadata_interfaces(fleet),
        _taps(purposes, exempt_ports, vm_mtus),
    )
    return group_by(path_interfaces, lambda hop: hop.host)


def _tunnel_ports(endpoints: Iterable[Endpoint], vm_mtus: VmMtus) -> Iterator[PathInterface]:
    by_port = {(endpoint.host, PORT_OF_TYPE[endpoint.zone_type]): endpoint for endpoint in endpoints if endpoint.zone_type}
    for (host, name), endpoint in by_port.items():
        yield PathInterface(host, name, "tunnel_port", ["tunnel"], in_datapath=True, packet_bytes=vm_mtus.in_tunnels_of(endpoint))


def _links(link_uses: Mapping[str, LinkUses], endpoints: Iterable[Endpoint], vm_mtus: VmMtus) -> Iterator[PathInterface]:
    tunnel_bytes = {endpoint.host: vm_mtus.with_tunnel_headers(endpoint) for endpoint in endpoints if endpoint.zone_type}
    for host, uses in link_uses.items():
        for name, used_for in uses.items():
            is_bound = any(use in _BOUND_USES for use in used_for)
            packet_bytes = tunnel_bytes.get(host) if "tunnel" in used_for else USUAL_VM_MTU
            yield PathInterface(host, name, "link", used_for, in_datapath=is_bound, packet_bytes=packet_bytes)


def _metadata_interfaces(fleet: Fleet) -> Iterator[PathInterface]:
    for agent in fleet.in_group("compute"):
        if metadata.is_enabled(agent):
            yield PathInterface(agent.name, metadata.INTERFACE, "metadata", ["metadata"], packet_bytes=USUAL_VM_MTU)


def _taps(purposes: Purposes, exempt_ports: Container[str], vm_mtus: VmMtus) -> Iterator[PathInterface]:
    for binding, purpose in purposes.items():
        if purpose != "vm" or binding.port in exempt_ports:
            continue
        mtus = vm_mtus.by_port.get(binding.port, ())
        yield PathInterface(
            binding.host,
            binding.interface,
            "tap",
            ["vm"],
            in_datapath=True,
            packet_bytes=min(mtus, default=None),
            largest_vm_mtu=max(mtus, default=USUAL_VM_MTU),
            port=binding.port,
        )
