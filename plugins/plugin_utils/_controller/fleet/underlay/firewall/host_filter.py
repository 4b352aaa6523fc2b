# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Set up the simulation of a host's firewall from its facts."""

from __future__ import annotations

from collections.abc import Iterator

from ......module_utils._host.underlay.firewall import Firewall
from ....linux.netfilter.packet_filter import PacketFilter
from ....linux.netfilter.targets import HostNetwork
from ...hosts import Host
from ..routing import route_table_of

_VIRTUAL_PORT_KINDS = ("veth", "tun")


def networks_of(host: Host) -> Iterator[tuple[str, str]]:
    """Yield ("address/length", interface) for each of the host's IPv4 addresses, except loopback and link-local ones."""
    for source in host.source_addresses:
        if not source.address.startswith(("127.", "169.254.")):
            yield f"{source.address}/{source.prefix_length}", source.link


def packet_filter_of(host: Host, firewall: Firewall) -> PacketFilter:
    """Build the simulation of a firewall, with what is known about its host's addresses, routes and servers."""
    network = HostNetwork(list(networks_of(host)), host.sockets("tcp"), _bridge_ports(host))
    return PacketFilter(firewall, network, route_table_of(host) if host.lists_all("routes") else None)


def _bridge_ports(host: Host) -> dict[str, str]:
    links = host.all_links.values()
    bridges = (link["name"] for link in links if link["kind"] == "bridge")
    by_bridge = {bridge: [link for link in links if link["master"] == bridge] for bridge in bridges}
    outer = {bridge: [port for port in ports if port["kind"] not in _VIRTUAL_PORT_KINDS] or ports for bridge, ports in by_bridge.items()}
    return {bridge: ports[0]["name"] if len(ports) == 1 else "" for bridge, ports in outer.items()}
