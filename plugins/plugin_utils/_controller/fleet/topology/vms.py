# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The VMs of the cloud, and how each is attached. diagnosis/impact.py decides which of them a cause affects."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from msgspec.structs import asdict, replace

from ...model import Attachment, Vm
from ...topology.explain import names
from ...topology.model import NotSimulated, Port, Topology, is_neutrons_own
from ...topology.relations import distances_from, floating_ips
from ...topology.vm_state import has_ended, uncollected_hosts
from ..agent.bindings import tap_name
from ..agent.vms import VmLookup, stopped_taps
from ..index import Fleet, NsdbBinding
from ..overlay.tunnels import is_in_datapath

_STOPPED_IN_NOVA = ("SHUTOFF", "SUSPENDED", "SHELVED", "SHELVED_OFFLOADED", "SOFT_DELETED")


def all_vms(fleet: Fleet, idle_hosts: Collection[str] = ()) -> list[Vm]:
    """An entry for each port of a VM. idle_hosts: those on which Nova has no server that should run."""
    vm_lookup = VmLookup(fleet)
    attachments = {binding.port: _attachment(fleet, vm_lookup, binding, idle_hosts) for binding in fleet.bindings if binding.host}
    attached = {name: host.name for host in fleet.hosts for name, tap in host.taps.items() if tap["carrier"]}
    unlinked = (port for port in fleet.topology.ports.values() if not port.peer_id)
    running_on = {port.id: host for port in unlinked if (host := attached.get(tap_name(port.vif or port.id)))}
    in_use = _vms_in_use(fleet, running_on)
    live_vm_ids = _live_vm_ids(fleet)
    of_stopped_vms = {tap for host in fleet.agents for tap in stopped_taps(host)}

    def located(vm: Vm) -> Vm:
        attachment = attachments.get(vm.port, "left_out")
        if attachment in ("plugged", "in_transition"):
            return replace(vm, attachment=attachment)
        if vm.port in running_on:
            return replace(vm, host=running_on[vm.port], attachment="unproven")
        vm = replace(vm, attachment=attachment)
        return replace(vm, attachment="stopped") if _is_stopped(fleet.topology, vm, of_stopped_vms, live_vm_ids) else vm

    return list(map(located, [*in_use, *_unbound_vms(fleet.topology, {vm.port for vm in in_use})]))


def _is_stopped(topology: Topology, vm: Vm, idle_taps: Collection[str], live_vm_ids: Collection[str | None] | None) -> bool:
    """Tell whether Nova, or else libvirt, shows that a VM without an attached tap does not run."""
    if in_nova := topology.directory.states.get(vm.server or ""):
        return in_nova.status in _STOPPED_IN_NOVA
    if vm.attachment == "left_out" and vm.interface:  # it may be bound to the former ID of a host of the run
        return vm.interface in idle_taps
    return live_vm_ids is not None and vm.server is not None and vm.server not in live_vm_ids


def _live_vm_ids(fleet: Fleet) -> set[str | None] | None:
    """Return the UUIDs of all VMs that libvirt runs, or None if a host could run one unnoticed."""
    computes = fleet.in_group("compute")
    if uncollected_hosts(fleet.topology, fleet.by_id) or {host.state("libvirt") for host in computes} != {"known"}:
        return None
    listings = filter(None, (host.facts["libvirt"] for host in computes))
    return {domain["uuid"] for libvirt in listings for domain in libvirt["domains"] if not has_ended(domain)}


def hosts_with_unknown_vms(fleet: Fleet) -> list[str]:
    """The agents' hosts for which NSDB does not tell which VMs belong there."""
    topology = fleet.topology
    if not (topology.ports.is_intact or topology.is_finished_part):
        return [host.name for host in fleet.agents]
    if all(binding.host for binding in fleet.bindings):
        return []
    identified = set(map(fleet.member, fleet.by_id))
    return [host.name for host in fleet.agents if host.name not in identified]


def _attachment(fleet: Fleet, vm_lookup: VmLookup, binding: NsdbBinding, idle_hosts: Collection[str]) -> Attachment:
    """The VM's state: "plugged" if its port is shown to work, "stopped" if it is not meant to run, else "unproven"."""
    host = fleet.by_name[binding.host]
    if host.links is None:
        return "stopped" if host.name in idle_hosts else "unproven"
    link = host.link(binding.interface)
    if link and link["carrier"]:
        port = fleet.topology.ports.get(binding.port)
        is_active = port is not None and port.active is not False and not fleet.is_dead(binding.host_id)
        if is_active and is_in_datapath(host, binding.interface):
            return "plugged"
    state = vm_lookup.of(binding)
    if state is None or state.outcome == "fail":
        return "unproven"
    if has_ended(state.domain):
        return "in_transition" if link and link["carrier"] else "stopped"  # it ended after the links were listed
    return "in_transition" if state.condition == "busy" else "unproven"


def _unbound_vms(topology: Topology, bound: Collection[str]) -> Iterator[Vm]:
    """Servers whose port has no binding or is missing in MidoNet, which may be the very fault."""
    for port in {**topology.neutron.ports, **topology.neutrons_own.ports}.values():
        owner = topology.owner(port.id)
        if owner.server and port.id not in bound:
            network = names.device(topology, port.network_id or "")
            addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
            yield Vm(port.id, names.port(topology, port.id).name, "", "", network.id, network.name, addresses, **asdict(owner))


def _vms_in_use(fleet: Fleet, running: Collection[str]) -> list[Vm]:
    """The ports that are bound, or have a running guest. Inactive ones count too: a fault of their host makes them so."""
    topology = fleet.topology
    linked = _linked_to_outside(topology)
    vms = []
    for port in topology.ports.values():
        is_in_use = port.host_id or port.id in running
        if port.kind != "bridge" or not is_in_use or is_neutrons_own(topology.neutron.ports.get(port.id)):
            continue
        addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
        is_public = bool(addresses) or port.device_id in topology.neutron.external_networks
        vm = Vm(
            port=port.id,
            name=names.port(topology, port.id).name,
            host=fleet.member(port.host_id or ""),
            interface=port.interface or "",
            network_id=port.device_id,
            network=port.device.name or port.device_id,
            floating_ips=addresses,
            has_external_connectivity=is_public or (port.device_id in linked and _may_send_out(topology, port)),
            **asdict(topology.owner(port.id)),
        )
        vms.append(vm)
    return vms


def _linked_to_outside(topology: Topology) -> Collection[str]:
    """The devices from which links lead to an uplink or an external network; all networks if that is unknown.

    A simulation would not do, because it finds no way out while the fault lasts.
    """
    try:
        return distances_from(topology, [*topology.uplinks, *filter(None, topology.neutron.external_networks)])
    except NotSimulated:
        return {port.device_id for port in topology.ports.values()}


def _may_send_out(topology: Topology, port: Port) -> bool:
    """False only if its security groups are known to let it send to nothing but other groups."""
    neutron = topology.neutron
    groups = neutron.ports[port.id].security_groups if port.id in neutron.ports else None
    if not groups or not neutron.knows_rules_of(*groups):
        return True
    rules = (rule for group in groups for rule in neutron.rules_by_group.get(group, ()))
    return any(rule.direction != "ingress" and not rule.remote_group for rule in rules)
