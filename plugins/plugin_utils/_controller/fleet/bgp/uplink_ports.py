# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each gateway's uplink router ports, and whether they are active."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from msgspec.structs import replace

from ...topology.model import Port
from ..agent.bindings import Binding
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .daemons import as_numbers_by_router, without_prefix_length


class UplinkPort(HostEntry, kw_only=True):
    """A router port that is, or should be, a gateway's uplink."""

    key: Annotated[str | None, "UUID of the virtual port; empty when it may be several."] = None
    interface: Annotated[str | None, "Interface that is bound to it."] = None
    router: Annotated[str | None, "Name of its router."] = None
    address: Annotated[str | None, "Its address."] = None
    namespace: Annotated[str | None, "Namespace of the BGP daemon that speaks from this address; null when there is none."] = None
    bound: Annotated[bool | None, "An interface of the gateway is bound to it."] = None
    admin_up: Annotated[bool | None, "That interface is administratively up."] = None
    carrier: Annotated[bool | None, "It has a carrier."] = None
    plugged: Annotated[bool | None, "NSDB shows it as plugged into the datapath."] = None
    alive: Annotated[bool | None, "NSDB shows the gateway's agent as alive."] = None
    free_ports: Annotated[
        list[str] | None,
        "Where no interface is bound: addresses of the ports of edge routers that are bound and linked to nothing.",
    ] = None


_COMMAND_IDS = ("topology.rest", "topology.rest_details")


@fleet_fact("uplink_ports")
def build_uplink_ports(fleet: Fleet, router_bindings: list[Binding]) -> Built[list[UplinkPort]]:
    """List the router ports bound to gateways, and the gateways that have none. Without a topology, the values are null."""
    provenance = about(evidence=["bgp.addresses"], shared=fleet.topology_evidence("topology.rest"))
    gateways = fleet.in_group("gateway")
    topology = fleet.topology
    if not (topology.ports.was_read and topology.routers.was_read):
        return [UplinkPort(host=host.name, reason=topology.origin.reason) for host in gateways], provenance
    router_ports = _RouterPorts(fleet, router_bindings)
    uplinks: list[UplinkPort] = []
    for host in gateways:
        host_bindings = [binding for binding in router_bindings if binding.host == host.name and binding.purpose == "uplink"]
        uplinks += router_ports.uplinks_of(host, host_bindings)
    return uplinks, provenance


class _RouterPorts:
    """The ports of virtual routers in NSDB, from which each gateway's uplinks are picked."""

    def __init__(self, fleet: Fleet, bindings: list[Binding]) -> None:
        self._fleet = fleet
        self._ports_by_id = {port.id: port for port in fleet.topology.router_ports}
        self._unbound_edge_ports = _free_ports(fleet, bindings)
        self._alive_by_host = {fleet.name_by_host_id(host.id): host.alive for host in fleet.topology.hosts.values()}

    def uplinks_of(self, host: Host, bindings: list[Binding]) -> Iterator[UplinkPort]:
        """Yield an entry for each of a gateway's bound uplinks, and one more if a binding is or may be missing.

        A binding is missing if the gateway has none at all, or if one of its BGP daemons uses the address of an unbound edge router port.
        If the known bindings may be incomplete, a gateway without any gets only a placeholder with the reason.

        Args:
            bindings: The uplink bindings of this host.
        """
        for binding in bindings:
            if binding.key in self._ports_by_id:
                yield self._bound_uplink(host, self._ports_by_id[binding.key], binding)
        why_incomplete = _why_bindings_may_be_missing(self._fleet, host)
        if why_incomplete is not None:
            if not bindings:
                yield UplinkPort(host=host.name, reason=why_incomplete)
            return
        used_by_daemon = [port for port in self._unbound_edge_ports if _daemon_namespace(host, port)]
        if used_by_daemon:
            yield self._unbound_uplink(host, used_by_daemon)
        elif not bindings:
            yield self._unbound_uplink(host, self._unbound_edge_ports)

    def _bound_uplink(self, host: Host, port: Port, binding: Binding) -> UplinkPort:
        """Build the entry for a bound uplink, with the state of its interface, its port and its agent."""
        return replace(
            self._describe_port(host, port),
            interface=binding.interface,
            admin_up=binding.admin_up,
            carrier=binding.carrier,
            bound=True,
            plugged=port.active,
            alive=self._alive_by_host.get(host.name),
            free_ports=[],
            reason="the listing does not show which ports are active" if port.active is None else None,
        )

    def _unbound_uplink(self, host: Host, candidates: list[Port]) -> UplinkPort:
        """Build the entry for a gateway that lacks an uplink binding.

        Args:
            candidates: The free router ports that may be meant for this gateway. If there is only one, the entry describes that port.
        """
        uplink = UplinkPort(host=host.name, key="")
        if len(candidates) == 1:
            uplink = self._describe_port(host, candidates[0])
        return replace(
            uplink,
            bound=False,
            plugged=False,
            alive=self._alive_by_host.get(host.name),
            free_ports=[port.address or port.id for port in candidates],
        )

    def _describe_port(self, host: Host, port: Port) -> UplinkPort:
        """Build an entry with only the fields that identify a router port and its BGP daemon."""
        return UplinkPort(
            host=host.name,
            key=port.id,
            router=port.device.name,
            address=port.address,
            namespace=_daemon_namespace(host, port),
        )


def _why_bindings_may_be_missing(fleet: Fleet, host: Host) -> str | None:
    """Return why the host may have uplink bindings that were not seen, or None if all are known."""
    has_unique_id = any(names == [host.name] for names in fleet.by_id.values())
    if not has_unique_id:
        return f"the ID of {host.name} in NSDB is unknown"
    if not fleet.knows_routers(*_COMMAND_IDS):
        return fleet.topology.origin.reason
    return None


def _daemon_namespace(host: Host, port: Port) -> str | None:
    """Return the namespace of the host's BGP daemon that uses a router port's address, or None."""
    address = without_prefix_length(port.address)
    bgp = host.facts["bgp"]
    if not address or bgp is None:
        return None
    for daemon in bgp["routers"]:
        if address in map(without_prefix_length, daemon["addresses"] or ()):
            return daemon["namespace"]
    return None


def _free_ports(fleet: Fleet, bindings: list[Binding]) -> list[Port]:
    """Return the edge router ports that are enabled but inactive, and neither bound to an interface nor linked to another port."""
    edge_routers = _edge_routers(fleet, bindings)
    bound_ports = {binding.port_id for binding in fleet.topology.bindings.known}
    free = []
    for port in fleet.topology.router_ports:
        is_unused = port.id not in bound_ports and not port.peer_id and port.active is False
        if is_unused and port.device_id in edge_routers and port.admin_up is not False:
            free.append(port)
    return free


def _edge_routers(fleet: Fleet, bindings: list[Binding]) -> set[str | None]:
    """Return the UUIDs of the routers that have an AS number, BGP peers, or an uplink on a gateway."""
    gateways = {host.name for host in fleet.in_group("gateway")}
    gateway_ports = {binding.key for binding in bindings if binding.host in gateways and binding.purpose == "uplink"}
    with_peers = {peer.router_id for peer in fleet.topology.bgp_peers.known}
    on_gateways = {port.device_id for port in fleet.topology.router_ports if port.id in gateway_ports}
    return set(as_numbers_by_router(fleet)) | with_peers | on_gateways
