# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe each hardware VTEP, and the hosts that exchange packets with it (docs/reference/topology.md#services)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Annotated

from msgspec import Struct

from ...grouping import group_by
from ...three_valued import certain
from ...topology import vteps
from ...topology.explain import changes, names
from ...topology.model import Port, Topology, Vtep
from ...topology.running_vms import has_running_vm
from ..agent.conversations import Conversation
from ..builders import fleet_fact
from ..entry import Built, Entry, HostEntry, about
from ..index import Fleet
from ..log_messages import LogMessage
from ..underlay.routing import source_towards

_MAX_NAMED_VMS = 5
_SYNC_FAILED = "vtep_sync_failed"


class HardwareVtep(Struct, kw_only=True):
    """A switch that connects physical servers to virtual networks."""

    key: Annotated[str, "Its UUID."]
    vtep: Annotated[str, "Its kind and name."]
    address: Annotated[str, "Its management address."]
    port: Annotated[int | None, "The TCP port of its OVSDB server."]
    state: Annotated[str | None, "MidoNet's connection to it: connected, disconnected or error."]
    is_bound: Annotated[bool | None, "A network is bound to it."]
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs on those networks."]
    vms: Annotated[str, "The first of them, as a phrase."]
    proxy_problem: Annotated[str | None, "Why it has no flooding proxy; empty if it has one, null if that was not read."]
    proxy_fix: Annotated[str, "How to give it one."] = ""
    host_id: Annotated[str | None, "Without one, UUID of a member of its zone that could be one if its agent were alive."] = None
    changed: Annotated[str, "The last change to its zone or the members, as a clause; only if it has no flooding proxy."] = ""


class VtepSync(Struct, kw_only=True):
    """The cluster's last failure to write the bindings of a VTEP, and whether the VTEP has worked all the same."""

    key: Annotated[str, "Its UUID."]
    vtep: Annotated[str, "Its kind and name."]
    error: Annotated[str, "The cluster's message; empty if its log of the past hour has none about this VTEP."] = ""
    age_s: Annotated[float | None, "Age of that message, in seconds."] = None
    api_host: Annotated[str, "Inventory name of the host that logged it."] = ""
    answered: Annotated[int, "Sampled connections to its servers that got a reply (count)."]
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs on its networks."]
    vms: Annotated[str, "The first of them, as a phrase."]


class VtepPeer(HostEntry, kw_only=True):
    """A host that has a port on a network of a hardware VTEP, or is its flooding proxy."""

    key: Annotated[str, "UUID of the VTEP."]
    vtep: Annotated[str, "Its kind and name."]
    vtep_address: Annotated[str | None, "Its tunnel address."] = None
    host_id: Annotated[str, "UUID of the host."]
    zone: Annotated[str | None, "UUID of the VTEP's tunnel zone."] = None
    zone_name: Annotated[str | None, "Its name."] = None
    is_member: Annotated[bool | None, "The host is in that zone."] = None
    address: Annotated[str | None, "The host's address in that zone."] = None
    has_address: Annotated[bool | None, "The host has that address."] = None
    likely_address: Annotated[str | None, "The address from which the host reaches the VTEP."] = None
    vm_ports: Annotated[list[str], "UUIDs of the ports of its running VMs on those networks; for the flooding proxy, of all VMs there."]
    vms: Annotated[str, "The first of them, as a phrase."]
    changed: Annotated[str, "The last change to the zone, as a clause; only if the membership is wrong."] = ""


@fleet_fact("vteps")
def build_vteps(fleet: Fleet) -> Built[Iterable[HardwareVtep] | None]:
    """List the hardware VTEPs; null if the cloud may have some but they were not read."""
    return _if_read(fleet, [_vtep_entry(fleet.topology, vtep) for vtep in fleet.topology.vteps.values()])


@fleet_fact("vtep_peers")
def build_vtep_peers(fleet: Fleet) -> Built[Iterable[VtepPeer] | None]:
    """List the hosts of the run that exchange packets with each hardware VTEP; null if the VTEPs were not read."""
    return _if_read(fleet, [peer for vtep in fleet.topology.vteps.values() for peer in _peers_of(fleet, vtep)])


@fleet_fact("vtep_syncs")
def build_vtep_syncs(
    fleet: Fleet, log_messages: Iterable[LogMessage], conversations: Sequence[Conversation]
) -> Built[Iterable[VtepSync] | None]:
    """List what the cluster has logged about the bindings of each hardware VTEP; null if the VTEPs were not read."""
    topology = fleet.topology
    failures = [message for message in log_messages if message.signature == _SYNC_FAILED]
    return _if_read(fleet, [_sync_entry(topology, vtep, failures, conversations) for vtep in topology.vteps.values()])


def _if_read[T](fleet: Fleet, entries: list[T]) -> Built[list[T] | None]:
    """Return the entries with their source, or None if the cloud may have VTEPs that were not read. Without a zone for them it has none."""
    topology = fleet.topology
    api_host = topology.origin.vteps_host
    shared: list[Entry] = [{"host": api_host, "item": "topology.rest"}] if api_host else fleet.topology_evidence("topology.rest")
    if topology.vteps.was_read:
        return entries, about(shared=shared)
    if not topology.zones.was_read:
        return None, about("unknown", topology.origin.reason, shared=shared)
    if any(zone.type == "vtep" for zone in topology.zones.values()):
        return None, about("unknown", "the REST API did not list the hardware VTEPs", shared=shared)
    return [], about(shared=shared)


def _vtep_entry(topology: Topology, vtep: Vtep) -> HardwareVtep:
    zone = vteps.zone_of(topology, vtep)
    vm_ports = _running_vms(vteps.ports_beside(topology, vtep))
    entry = HardwareVtep(
        key=vtep.id,
        vtep=str(vtep),
        address=vtep.address,
        port=vtep.port,
        state=vtep.state,
        is_bound=certain(bool(vtep.bindings or vteps.ports_to(topology, vtep)), topology.ports.is_whole),
        vm_ports=vm_ports,
        vms=_listing(topology, vm_ports),
        proxy_problem=None if zone is None or zone.flooding_proxy is None else "",
    )
    if missing := vteps.explain_missing_proxy(topology, vtep):
        entry.proxy_problem = missing.text
        entry.proxy_fix = missing.fix
        entry.changed = changes.last_change(topology, missing.nodes)
        members = (topology.hosts.resolve(member.host_id) for member in topology.zones.resolve(str(vtep.zone_id)).members.known)
        entry.host_id = next((host.id for host in members if host.alive is False and host.flooding_proxy_weight != 0), None)
    return entry


def _sync_entry(topology: Topology, vtep: Vtep, failures: Iterable[LogMessage], conversations: Iterable[Conversation]) -> VtepSync:
    exits = {port.id for port in vteps.ports_to(topology, vtep)}
    through_vtep = (one for one in conversations if exits.issuperset(end.port for end in one.replay.outcome.terminations))
    vm_ports = _running_vms(vteps.ports_beside(topology, vtep))
    entry = VtepSync(
        key=vtep.id,
        vtep=str(vtep),
        answered=sum(conversation.completed for conversation in through_vtep),
        vm_ports=vm_ports,
        vms=_listing(topology, vm_ports),
    )
    if failure := next((message for message in failures if vtep.id in message.message), None):
        entry.error = failure.message.rpartition("] ")[2]
        entry.age_s = failure.age_s
        entry.api_host = failure.host
    return entry


def _peers_of(fleet: Fleet, vtep: Vtep) -> Iterator[VtepPeer]:
    topology = fleet.topology
    zone = vteps.zone_of(topology, vtep)
    ports = vteps.ports_beside(topology, vtep)
    ports_by_host = group_by(ports, lambda port: port.host_id)
    if ports and zone and zone.flooding_proxy and vteps.member_of(zone, zone.flooding_proxy):
        ports_by_host[zone.flooding_proxy] = ports  # the servers' broadcasts and routed packets enter there
    for host_id, host_ports in ports_by_host.items():
        if fleet.name_by_host_id(host_id):
            yield _peer_entry(fleet, vtep, host_id, _running_vms(host_ports))


def _peer_entry(fleet: Fleet, vtep: Vtep, host_id: str, vm_ports: list[str]) -> VtepPeer:
    topology = fleet.topology
    host = fleet.by_name[fleet.name_by_host_id(host_id)]
    entry = VtepPeer(host=host.name, key=vtep.id, vtep=str(vtep), host_id=host_id, vm_ports=vm_ports, vms=_listing(topology, vm_ports))
    if vtep.tunnel_addresses:
        entry.vtep_address = vtep.tunnel_addresses[0]  # the only one that agents use (VxLanPortMappingService)
        entry.likely_address = source_towards(host, entry.vtep_address) or None
    zone = vteps.zone_of(topology, vtep)
    if zone is None:
        entry.reason = f"the tunnel zone of {vtep} was not read"
        return entry
    member = vteps.member_of(zone, host_id)
    entry.zone, entry.zone_name, entry.is_member = zone.id, zone.name or zone.id, member is not None
    if member:
        entry.address = member.address
        entry.has_address = certain(any(own["address"] == member.address for own in host.addresses), host.lists_all("addresses"))
        entry.reason = host.why_missing("addresses") if entry.has_address is None else None
    if not member or entry.has_address is False:
        entry.changed = changes.last_change(topology, [zone.id])
    return entry


def _running_vms(ports: Iterable[Port]) -> list[str]:
    return [port.id for port in ports if has_running_vm(port)]


def _listing(topology: Topology, vm_ports: Iterable[str]) -> str:
    return names.listing((names.port(topology, port).name for port in vm_ports), _MAX_NAMED_VMS)
