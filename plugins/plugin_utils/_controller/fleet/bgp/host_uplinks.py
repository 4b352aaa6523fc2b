# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Uplinks that end on the gateway itself: a veth pair between a virtual router and the host, which routes for it without BGP."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.routes import Route
from ...linux.netfilter.matches import FirstPacket
from ...linux.netfilter.packet_filter import PacketFilter
from ...network import ip
from ...topology.model import Port
from ..agent.bindings import Binding
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host, is_host_internal_address
from ..index import Fleet
from ..underlay.routing import egress


class HostUplink(HostEntry, kw_only=True):
    """An uplink for which the gateway's own kernel does the routing."""

    interface: Annotated[str, "The interface that is bound to the router port."]
    key: Annotated[str, "UUID of the port."]
    address: Annotated[str, "The port's address."]
    networks: Annotated[list[str] | None, "The networks that the host routes to that address."] = None
    has_floating_ips: Annotated[bool, "A VM is known to have a floating IP in these networks."]
    forwards: Annotated[bool | None, "The kernel forwards IPv4 packets."] = None
    outbound_rule: Annotated[str | None, "The firewall rule that stops all new traffic from these networks; empty if there is none."] = None
    inbound_rule: Annotated[str | None, "The rule that stops all new traffic to them; empty if there is none."] = None
    unanswered: Annotated[
        str | None, "A floating IP or routed network in a subnet of the host, for which the host answers no ARP; empty if there is none."
    ] = None
    unanswered_on: Annotated[str, "The interface of that subnet."]
    unanswered_in_use: Annotated[bool, "It is the floating IP of a VM."]


class _ProxyArpGap(Struct, frozen=True):
    """An address or network for which the host should answer ARP on a link, and does not."""

    target: str | None  # empty if there is none, None if unknown
    link: str = ""
    is_floating_ip: bool = False


_NO_GAP = _ProxyArpGap(target="")
_UNKNOWN_GAP = _ProxyArpGap(target=None)
_EVIDENCE = ("underlay.ip_route", "underlay.resources", "underlay.firewall")
# A firewall counts as closed only if it blocks all of these. Blocking just some is taken to be deliberate.
_TRIAL_SERVICES = (("icmp", None), ("tcp", 22), ("tcp", 80), ("tcp", 443))


@fleet_fact("host_uplinks")
def build_host_uplinks(fleet: Fleet, router_bindings: list[Binding]) -> Built[list[HostUplink] | None]:
    """List the uplinks whose next hop is their own host; null if no topology was read."""
    shared = fleet.topology_evidence("topology.rest")
    if not fleet.topology.ports.was_read or not fleet.topology.bindings.was_read:
        return None, about("unknown", fleet.topology.origin.reason, _EVIDENCE, shared)
    return list(_host_uplinks(fleet, router_bindings)), about(evidence=_EVIDENCE, shared=shared)


def _host_uplinks(fleet: Fleet, bindings: list[Binding]) -> Iterator[HostUplink]:
    """Yield an entry for each router uplink that is bound to a veth pair leading to the host's own network stack."""
    ports = {port.id: port for port in fleet.topology.router_ports}
    for binding in bindings:
        port = ports.get(binding.key)
        if port is None or not port.address or binding.purpose != "uplink":
            continue
        host = fleet.by_name[binding.host]
        address = port.address.partition("/")[0]
        routes = [route for route in host.routes if route["gateway"] == address]
        if _ends_on_host(host, binding.interface, port, is_next_hop=bool(routes)):
            yield _host_uplink(host, binding, address, routes, _floating_ips(fleet))


def _floating_ips(fleet: Fleet) -> list[str]:
    """Return the floating IP addresses that are associated with a port."""
    return [floating_ip.address for floating_ip in fleet.topology.neutron.floating_ips.values() if floating_ip.port_id]


def _ends_on_host(host: Host, interface: str, port: Port, is_next_hop: bool) -> bool:
    """Return whether a router port's interface is a veth pair that leads to the host itself rather than to a NIC.

    It does if the host routes via the port, or has an address in the port's subnet on the far end or its bridge. An address on a bridge
    with further ports does not count, because that bridge may lead to a physical network.

    Args:
        is_next_hop: The host has a route via the port's address.
    """
    link = host.link(interface)
    far_end = host.link(link["parent"]) if link and link["kind"] == "veth" else None
    if far_end is None:
        return False
    if is_next_hop:
        return True
    bridge = far_end["master"]
    bridge_ports = [other for other in (host.links or {}).values() if other["master"] == bridge]
    if bridge and len(bridge_ports) > 1:
        return False
    host_side = bridge or far_end["name"]
    return any(source.link == host_side and ip.is_in_range(source.address, port.network or "") for source in host.source_addresses)


def _host_uplink(host: Host, binding: Binding, address: str, routes: list[Route], floating_ips: list[str]) -> HostUplink:
    """Build the entry that shows whether a host can route for a virtual router: its routes, forwarding, proxy ARP and firewall.

    Args:
        address: The router port's IP address.
        routes: The host's routes via that address.
    """
    unanswered = _first_proxy_arp_gap(host, routes, floating_ips)
    uplink = HostUplink(
        host=host.name,
        interface=binding.interface,
        key=binding.key,
        address=address,
        networks=[route["destination"] for route in routes],
        has_floating_ips=any(ip.is_in_range(floating_ip, route["destination"]) for route in routes for floating_ip in floating_ips),
        forwards=host.stack["ip_forward"],
        unanswered=unanswered.target,
        unanswered_on=unanswered.link,
        unanswered_in_use=unanswered.is_floating_ip,
    )
    if not routes and host.collection_state("routes") != "known":
        return replace(uplink, networks=None, reason=host.why_missing("routes"))
    if not host.lists_all("firewall"):
        return replace(uplink, reason=host.why_missing("firewall"))
    uplink.outbound_rule, uplink.inbound_rule = _find_blocking_rules(host, routes)
    return uplink


def _first_proxy_arp_gap(host: Host, routes: list[Route], floating_ips: list[str]) -> _ProxyArpGap:
    """Return the first floating IP on these routes that lacks proxy ARP, or else the first network that does or may lack it.

    Return _NO_GAP if nothing lacks proxy ARP.
    """
    candidates = [_find_proxy_arp_gap(host, route, floating_ips) for route in routes]
    lacking = [candidate for candidate in candidates if candidate.target != _NO_GAP.target]
    return max(lacking, key=lambda candidate: candidate.is_floating_ip, default=_NO_GAP)


def _find_proxy_arp_gap(host: Host, route: Route, floating_ips: list[str]) -> _ProxyArpGap:
    """Find a floating IP in the route's network, or else the network itself, that needs proxy ARP on the host and lacks it.

    A range inside one of the host's subnets needs proxy ARP, because neighbours treat it as local and send ARP requests instead of routing.
    Either the proxy_arp sysctl or proxy entries for single addresses can provide it.

    Returns:
        The gap, _NO_GAP if nothing is missing, or _UNKNOWN_GAP if the host's proxy ARP settings are unknown.
    """
    network = route["destination"]
    links = _links_with_enclosing_subnet(host, route)
    if not links:
        return _NO_GAP
    proxy_arp = host.stack["proxy_arp"]
    if proxy_arp is None:
        return _UNKNOWN_GAP
    if {"all", *links}.intersection(proxy_arp["links"]):
        return _NO_GAP
    if proxy_arp["entries"] is None:
        return _UNKNOWN_GAP
    proxied = {entry["address"] for entry in proxy_arp["entries"] if entry["link"] in (None, *links)}
    for floating_ip in floating_ips:
        if ip.is_in_network(network, floating_ip) and floating_ip not in proxied:
            return _ProxyArpGap(floating_ip, links[0], is_floating_ip=True)
    if any(ip.is_in_network(network, address) for address in proxied):
        return _NO_GAP
    return _ProxyArpGap(network, links[0])


def _links_with_enclosing_subnet(host: Host, route: Route) -> list[str]:
    """Return the host's outward-facing interfaces, other than the route's own, with a larger subnet around the routed network."""
    network = ip.network_or_none(route["destination"])
    if network is None:
        return []
    links = []
    for source in host.source_addresses:
        if source.prefix_length >= network.prefixlen or source.link == route["link"]:
            continue
        subnet = f"{source.address}/{source.prefix_length}"
        if ip.is_in_network(subnet, str(network.network)) and not is_host_internal_address(host, source.address, source.link):
            links.append(source.link)
    return links


def _find_blocking_rules(host: Host, routes: list[Route]) -> tuple[str, str]:
    """Return the firewall rules that block forwarding for the first routed network, as (outbound, inbound); "" where none does.

    The address in the middle of the network represents a VM, and the default route's interface represents the outside.
    """
    network = ip.network_or_none(routes[0]["destination"]) if routes else None
    if network is None:
        return "", ""
    vm_address = str(network[network.size // 2])
    inner_link = routes[0]["link"] or ""
    outer_link = egress(host, destination="").link  # without a destination, the default route applies
    # _find_blocking_rule() fills in each protocol that it tries.
    outbound = FirstPacket(protocol="", source=vm_address, link=inner_link, forward_link=outer_link)
    inbound = FirstPacket(protocol="", destination=vm_address, link=outer_link, forward_link=inner_link)
    return _find_blocking_rule(host, outbound), _find_blocking_rule(host, inbound)


def _find_blocking_rule(host: Host, packet: FirstPacket) -> str:
    """Return the firewall rule that blocks this packet as a ping, if SSH, HTTP and HTTPS are blocked too; otherwise ""."""
    firewall = host.facts["firewall"]
    if firewall is None:
        return ""
    packet_filter = PacketFilter(firewall)
    verdicts = [packet_filter.packet_verdict(replace(packet, protocol=protocol, port=port)) for protocol, port in _TRIAL_SERVICES]
    is_closed = all(verdict.outcome in ("drop", "reject") for verdict in verdicts)
    ping_verdict = verdicts[0]
    return ping_verdict.rule if is_closed else ""
