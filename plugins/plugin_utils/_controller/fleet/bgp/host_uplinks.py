# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Uplinks that end on the gateway itself: a veth pair between a virtual router and the host, which routes for it without BGP."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.routes import Route
from ...network import ip
from ...topology.model import Port
from ..agent.bindings import Binding
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host, is_shared
from ..index import Fleet
from ..underlay.packet_filter import verdict_of
from ..underlay.packet_matches import FirstPacket
from ..underlay.routing import egress


class HostUplink(HostEntry, kw_only=True):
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


class _Unanswered(Struct, frozen=True):
    """An address or network for which the host should answer ARP on a link, and does not."""

    target: str | None  # empty if there is none, None if unknown
    link: str = ""
    is_floating_ip: bool = False


_EVIDENCE = ("underlay.ip_route", "underlay.resources", "underlay.firewall")
# A firewall that lets none of these through is closed. One that lets some through is somebody's policy.
_TRIAL_SERVICES = (("icmp", None), ("tcp", 22), ("tcp", 80), ("tcp", 443))


@fleet_fact("host_uplinks")
def build_host_uplinks(fleet: Fleet, router_bindings: list[Binding]) -> Built[list[HostUplink] | None]:
    """Uplinks whose next hop is their own host; null when no topology was read."""
    shared = fleet.shared("topology.rest")
    if not fleet.topology.ports.was_read or not fleet.topology.bindings.was_read:
        return None, about("unknown", fleet.topology.origin.reason, _EVIDENCE, shared)
    return list(_host_uplinks(fleet, router_bindings)), about(evidence=_EVIDENCE, shared=shared)


def _host_uplinks(fleet: Fleet, bindings: list[Binding]) -> Iterator[HostUplink]:
    ports = {port.id: port for port in fleet.topology.router_ports}
    for binding in bindings:
        port = ports.get(binding.key)
        if port is None or not port.address or binding.purpose != "uplink":
            continue
        host = fleet.by_name[binding.host]
        address = port.address.partition("/")[0]
        routes = [route for route in host.routes if route["gateway"] == address]
        if _ends_on_host(host, binding.interface, port, bool(routes)):
            yield _host_uplink(host, binding, address, routes, _floating_ips(fleet))


def _floating_ips(fleet: Fleet) -> list[str]:
    """The floating IPs that are associated with a port."""
    return [floating_ip.address for floating_ip in fleet.topology.neutron.floating_ips.values() if floating_ip.port_id]


def _ends_on_host(host: Host, interface: str, port: Port, is_next_hop: bool) -> bool:
    """Whether the uplink is a veth pair that leads to the host itself, not to a NIC. is_next_hop: the host routes via the port."""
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
    return any(own.link == host_side and ip.is_in_range(own.address, port.network or "") for own in host.sources)


def _host_uplink(host: Host, binding: Binding, address: str, routes: list[Route], floating_ips: list[str]) -> HostUplink:
    unanswered = _first_unanswered(host, routes, floating_ips)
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
    if not routes and host.state("routes") != "known":
        return replace(uplink, networks=None, reason=host.why("routes"))
    if not host.lists_all("firewall"):
        return replace(uplink, reason=host.why("firewall"))
    uplink.outbound_rule, uplink.inbound_rule = _stopping_rules(host, routes)
    return uplink


def _first_unanswered(host: Host, routes: list[Route], floating_ips: list[str]) -> _Unanswered:
    """The first floating IP on these routes that lacks proxy ARP, or else the first network that does or may lack it."""
    candidates = [_unanswered(host, route, floating_ips) for route in routes]
    lacking = [candidate for candidate in candidates if candidate.target != ""]
    return max(lacking, key=lambda candidate: candidate.is_floating_ip, default=_Unanswered(""))


def _unanswered(host: Host, route: Route, floating_ips: list[str]) -> _Unanswered:
    """The floating IP or network of this route that needs proxy ARP on the host and lacks it.

    A range inside the host's subnet needs it: neighbours treat the range as local, and send ARP requests instead of routing.
    """
    network = route["destination"]
    links = _links_around(host, route)
    if not links:
        return _Unanswered("")
    proxy_arp = host.stack["proxy_arp"]
    if proxy_arp is None:
        return _Unanswered(None)
    if {"all", *links}.intersection(proxy_arp["links"]):
        return _Unanswered("")
    if proxy_arp["entries"] is None:
        return _Unanswered(None)
    proxied = {entry["address"] for entry in proxy_arp["entries"] if entry["link"] in (None, *links)}
    for floating_ip in floating_ips:
        if ip.is_in_network(network, floating_ip) and floating_ip not in proxied:
            return _Unanswered(floating_ip, links[0], is_floating_ip=True)
    if any(ip.is_in_network(network, address) for address in proxied):
        return _Unanswered("")
    return _Unanswered(network, links[0])


def _links_around(host: Host, route: Route) -> list[str]:
    """The host's interfaces towards other machines whose subnet contains the routed network."""
    network = ip.network_or_none(route["destination"])
    if network is None:
        return []
    wider = [own for own in host.sources if own.prefix_length < network.prefixlen and own.link != route["link"]]
    around = [own for own in wider if ip.is_in_network(f"{own.address}/{own.prefix_length}", str(network.network))]
    return [own.link for own in around if not is_shared(host, own.address, own.link)]


def _stopping_rules(host: Host, routes: list[Route]) -> tuple[str, str]:
    """The firewall rules that block the first routed network, as (outbound, inbound); "" where none does."""
    network = ip.network_or_none(routes[0]["destination"]) if routes else None
    if network is None:
        return "", ""
    vm_address = str(network[network.size // 2])
    inner_link = routes[0]["link"] or ""
    outer_link = egress(host, "").link
    outbound = FirstPacket("", source=vm_address, link=inner_link, forwarded_by=outer_link)
    inbound = FirstPacket("", destination=vm_address, link=outer_link, forwarded_by=inner_link)
    return _stopping_rule(host, outbound), _stopping_rule(host, inbound)


def _stopping_rule(host: Host, packet: FirstPacket) -> str:
    firewall = host.facts["firewall"]
    if firewall is None:
        return ""
    verdicts = [verdict_of(firewall, replace(packet, protocol=protocol, port=port)) for protocol, port in _TRIAL_SERVICES]
    is_closed = all(verdict.outcome in ("drop", "reject") for verdict in verdicts)
    return verdicts[0].rule if is_closed else ""
