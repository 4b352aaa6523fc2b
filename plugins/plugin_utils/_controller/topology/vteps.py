# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find what a hardware VTEP needs of the cloud: a flooding proxy, and its networks' hosts in its zone (docs/reference/topology.md)."""

from __future__ import annotations

from ..texts.shell import advice
from .explain import names
from .explain.drops import DropExplanation
from .explain.names import NamedObject
from .explain.remedies import midonet_cli
from .model import Port, Topology, Vtep, Zone, ZoneMember

_NO_ELECTION = "Check that the cluster runs, and that its VXLAN gateway service is enabled (cluster.vxgw.enabled in mn-conf)."


def vtep_of(topology: Topology, port: Port) -> Vtep | None:
    """Return the VTEP that a port leads to, or None. Up to 2015.06 the port does not name it, so it is known only if there is just one."""
    if port.kind != "vxlan":
        return None
    if port.vtep_id is None and len(topology.vteps) == 1:
        return next(iter(topology.vteps.values()))
    return topology.vteps.get(port.vtep_id or "")


def ports_to(topology: Topology, vtep: Vtep) -> list[Port]:
    """Return the port of each network that is bound to a VTEP."""
    return [port for port in topology.ports.values() if vtep_of(topology, port) is vtep]


def ports_beside(topology: Topology, vtep: Vtep) -> list[Port]:
    """Return the ports on a VTEP's networks that are bound to a host."""
    return [other for port in ports_to(topology, vtep) for other in port.device.ports.known if other.host_id]


def zone_of(topology: Topology, vtep: Vtep) -> Zone | None:
    """Return a VTEP's tunnel zone, or None unless that was read with all its members."""
    zone = topology.zones.get(vtep.zone_id or "")
    return zone if zone and zone.members.is_whole else None


def member_of(zone: Zone, host_id: str | None) -> ZoneMember | None:
    """Return a host's membership in a zone, or None."""
    return next((member for member in zone.members.known if member.host_id == host_id), None)


def flooding_proxy_of(topology: Topology, port: Port) -> str | None:
    """Return the UUID of the host that takes the broadcasts from behind a port; empty if there is none, None if that was not read."""
    vtep = vtep_of(topology, port)
    zone = zone_of(topology, vtep) if vtep else None
    return zone.flooding_proxy if zone else None


def explain_stateless_proxy(topology: Topology, port: Port, proxy: str, server: str) -> DropExplanation:
    """Explain that a server's routed reply is lost, because the host with the UUID `proxy` takes it for a new connection."""
    text = f"the reply enters at the flooding proxy {names.host(topology, proxy)}, which has no flow state for the connection"
    fix = f"Let the sender's security group admit {server}, or put the sender on {names.device(topology, port.device_id)}."
    return DropExplanation(names.port(topology, port.id), text, fix)


def explain_missing_proxy(topology: Topology, vtep: Vtep) -> DropExplanation | None:
    """Explain that no live host takes a VTEP's broadcasts. Return None if one does, or if that was not read."""
    zone = zone_of(topology, vtep)
    if zone is None or zone.flooding_proxy is None:
        return None
    members = [topology.hosts.resolve(member.host_id) for member in zone.members.known]
    live = [host for host in members if host.alive is not False]
    if any(host.id == zone.flooding_proxy for host in live):
        return None
    text = f"{vtep} has no flooding proxy, so no host takes its servers' broadcasts and routed packets"
    if not live:
        why, fix = f"no member of tunnel zone {zone.name} is alive", "Start the agent on a member of that zone, or add a host to it."
    elif all(host.flooding_proxy_weight == 0 for host in live):
        why = f"each live member of tunnel zone {zone.name} has the flooding proxy weight 0"
        command = midonet_cli(("host", live[0].id, "set", "flooding-proxy-weight", 1))
        fix = f"Let {names.host(topology, live[0].id)} take that role: " + advice(t"`{command}` on an API host.")
        fix += " The midonet-cli of 5.0.0 cannot do that: set the host's floodingProxyWeight through the API."
    else:
        why, fix = f"the cluster has chosen no live member of tunnel zone {zone.name}", _NO_ELECTION
    return DropExplanation(_named(vtep), f"{text}; {why}", fix, is_fault=True, nodes=[zone.id, *(host.id for host in live)])


def explain_unreachable(topology: Topology, port: Port, host_id: str | None) -> DropExplanation | None:
    """Explain why a host cannot exchange packets with the servers behind a port, or return None if it can or the port is no VTEP's."""
    vtep = vtep_of(topology, port)
    zone = zone_of(topology, vtep) if vtep else None
    if vtep is None or zone is None:
        return None
    if host_id is None or member_of(zone, host_id):
        return explain_missing_proxy(topology, vtep)
    text = f"{names.host(topology, host_id)} is not in tunnel zone {zone.name} of {vtep}"
    command = midonet_cli(("tunnel-zone", zone.id, "add", "member", "host", host_id, "address", "ADDRESS"))
    fix = advice(t"Add it, with the ADDRESS that the switch reaches: `{command}` on an API host.")
    return DropExplanation(_named(vtep), text, fix, is_fault=True, nodes=[zone.id])


def describe_exit(topology: Topology, port: Port) -> str:
    """Say where a port leads, as in "behind hardware VTEP tor1 (VLAN 10 of swp1)"."""
    vtep = vtep_of(topology, port)
    if vtep is None:
        return "behind a hardware VTEP"
    bindings = (binding for binding in vtep.bindings if binding.network_id == port.device_id)
    places = [f"VLAN {binding.vlan} of {binding.port_name}" if binding.vlan else binding.port_name for binding in bindings]
    return f"behind {vtep} ({names.listing(places)})" if places else f"behind {vtep}"


def _named(vtep: Vtep) -> NamedObject:
    return NamedObject("hardware VTEP", vtep.id, vtep.name or vtep.address)
