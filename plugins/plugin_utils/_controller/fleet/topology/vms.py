# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the cloud's VMs, and how each is attached to the network. diagnosis/impact.py decides which of them a cause affects."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from msgspec.structs import asdict, replace

from ...inventory.nova_vms import STOPPED_STATUSES
from ...model import Attachment, Trunk, Vm
from ...topology.explain import names
from ...topology.features import users_by_feature
from ...topology.model import NotSimulated, Port, Topology
from ...topology.model.fields import feature_of
from ...topology.relations import distances_from, floating_ips, vlan_networks
from ...topology.vm_condition import has_ended, uncollected_hosts
from ..agent.bindings import carries_own_address, tap_name
from ..index import Fleet, NsdbBinding
from ..overlay.tunnels import is_in_datapath
from ..vm.guests import VmLookup, stopped_taps
from ..vm.leftovers import find_leftovers


def all_vms(fleet: Fleet, idle_hosts: Collection[str] = ()) -> list[Vm]:
    """Return an entry for each VM port, bound or not, with its host and attachment state.

    The state is "plugged" (the binding works), "stopped", "in_transition" (such as migrating), "unproven" (not shown to work), or
    "left_out" (the port is bound to no host of the run).

    Args:
        idle_hosts: The hosts on which Nova has no VM that should be running.
    """
    vm_lookup = VmLookup(fleet)
    attachments = {binding.port: _attachment(fleet, vm_lookup, binding, idle_hosts) for binding in fleet.bindings if binding.host}
    leftovers = find_leftovers(fleet, vm_lookup)
    running_host_by_port = _hosts_by_running_port(fleet)
    in_use = _vms_in_use(fleet, running_host_by_port)
    live_vm_ids = _live_vm_ids(fleet)
    stopped_vm_taps = {tap for host in fleet.agents for tap in stopped_taps(host)}

    def with_attachment(vm: Vm) -> Vm:
        """Return a copy of the VM that shows whether, and on which host, it is attached to the network.

        A binding that works or is in transition is trusted. Otherwise, a VM whose tap has a carrier is placed on that tap's host, with an
        "unproven" attachment. Any other VM is "stopped" if Nova or libvirt says so. "left_out" means bound to no host of the run.
        """
        if vm.port in leftovers:
            return replace(vm, attachment="stopped")
        attachment = attachments.get(vm.port, "left_out")
        if attachment in ("plugged", "in_transition"):
            return replace(vm, attachment=attachment)
        if vm.port in running_host_by_port:
            return replace(vm, host=running_host_by_port[vm.port], attachment="unproven")
        vm = replace(vm, attachment=attachment)
        return replace(vm, attachment="stopped") if _is_stopped(fleet.topology, vm, stopped_vm_taps, live_vm_ids) else vm

    unbound = list(_unbound_vms(fleet.topology, {vm.port for vm in in_use}))
    return [with_attachment(vm) for vm in in_use + unbound]


def _hosts_by_running_port(fleet: Fleet) -> dict[str, str]:
    """Map each virtual port's UUID to the host on which a VM is attached to its tap, wherever NSDB has the port bound."""
    host_by_tap = {name: host.name for host in fleet.hosts for name, tap in host.taps.items() if tap["carrier"]}
    host_by_port = {}
    for port in fleet.topology.ports.values():
        if port.peer_id:  # linked to another virtual device
            continue
        host_name = host_by_tap.get(tap_name(port.vif or port.id))
        if host_name:
            host_by_port[port.id] = host_name
    return host_by_port


def _is_stopped(topology: Topology, vm: Vm, stopped_vm_taps: Collection[str], live_vm_ids: Collection[str | None] | None) -> bool:
    """Return whether Nova, or failing that libvirt, shows that a VM without an attached tap is not running.

    Args:
        stopped_vm_taps: The tap names of the stopped VMs on all agent hosts.
        live_vm_ids: The UUIDs of all VMs that libvirt runs; None unless all hosts were collected.
    """
    in_nova = topology.directory.states.get(vm.server or "")
    if in_nova and not in_nova.is_deleted:  # that counts only if the hosts confirm it
        return in_nova.status in STOPPED_STATUSES
    if vm.attachment == "left_out" and vm.interface:
        # The port is bound to no host of the run, but that may be the former ID of a host that was collected.
        return vm.interface in stopped_vm_taps
    return live_vm_ids is not None and vm.server is not None and vm.server not in live_vm_ids


def _live_vm_ids(fleet: Fleet) -> set[str | None] | None:
    """Return the UUIDs of all VMs that libvirt runs, or None if a host that could run VMs has not listed them."""
    computes = fleet.in_group("compute")
    if uncollected_hosts(fleet.topology, fleet.by_id) or {host.collection_state("libvirt") for host in computes} != {"known"}:
        return None
    listings = filter(None, (host.facts["libvirt"] for host in computes))
    return {domain["uuid"] for libvirt in listings for domain in libvirt["domains"] if not has_ended(domain)}


def hosts_with_unknown_vms(fleet: Fleet) -> list[str]:
    """Return the names of the agent hosts whose VMs cannot be determined from NSDB.

    If the port list is incomplete, that is all of them. Otherwise, if some binding matches no inventory host, it could belong to any host
    whose NSDB ID is unknown, so those hosts are returned.
    """
    topology = fleet.topology
    if not (topology.ports.is_intact or topology.is_finished_partial_read):
        return [host.name for host in fleet.agents]
    if all(binding.host for binding in fleet.bindings):
        return []
    identified = set(map(fleet.name_by_host_id, fleet.by_id))
    return [host.name for host in fleet.agents if host.name not in identified]


def _attachment(fleet: Fleet, vm_lookup: VmLookup, binding: NsdbBinding, idle_hosts: Collection[str]) -> Attachment:
    """Classify the attachment of the VM on a port that is bound to an inventory host.

    Args:
        idle_hosts: The hosts on which Nova has no VM that should be running.

    Returns:
        "plugged" if the tap has a carrier and is in the datapath, and the port is active. "stopped" if the VM is not meant to run.
        "in_transition" if the VM is busy or has only just stopped. Otherwise "unproven".
    """
    host = fleet.by_name[binding.host]
    if host.links is None:
        return "stopped" if host.name in idle_hosts else "unproven"
    link = host.link(binding.interface)
    if link and link["carrier"]:
        port = fleet.topology.ports.get(binding.port)
        is_active = port is not None and port.active is not False and not fleet.is_agent_dead(binding.host_id)
        if is_active and is_in_datapath(host, binding.interface):
            return "plugged"
    state = vm_lookup.vm_state(binding)
    if state is None or state.outcome == "fail":  # the VM's state is unknown, or is itself a fault
        return "unproven"
    if has_ended(state.domain):
        # If the tap still had a carrier, the VM stopped after the interfaces were listed.
        return "in_transition" if link and link["carrier"] else "stopped"
    return "in_transition" if state.condition == "busy" else "unproven"


def _unbound_vms(topology: Topology, ports_in_use: Collection[str]) -> Iterator[Vm]:
    """Yield a VM without a host for each Neutron port that a VM owns and whose UUID is not in `ports_in_use`.

    Such a port is unbound or missing in MidoNet, which may be the very fault that is being diagnosed.
    """
    for port in {**topology.neutron.ports, **topology.neutron_api_objects.ports}.values():
        owner = topology.owner(port.id)
        if owner.server and port.id not in ports_in_use:
            network = names.device(topology, port.network_id or "")
            addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
            yield Vm(
                port=port.id,
                name=names.port(topology, port.id).name,
                host="",
                interface="",
                network_id=network.id,
                network=network.name,
                floating_ips=addresses,
                **asdict(owner),
            )


def _vms_in_use(fleet: Fleet, running_ports: Collection[str]) -> list[Vm]:
    """Return a VM for each bridge port that is bound or has a running VM, except the ports of Neutron's own services.

    Inactive ports count too, because a fault on their host makes them inactive.

    Args:
        running_ports: The UUIDs of the ports whose tap has a VM attached.
    """
    topology = fleet.topology
    externally_linked = _linked_to_outside(topology)
    trunks = _trunks_by_network(fleet)
    feature_users = users_by_feature(topology)
    vms = []
    for port in topology.ports.values():
        is_in_use = port.host_id or port.id in running_ports
        if not is_in_use or not _is_for_vm(fleet, port):
            continue
        addresses = [floating_ip.address for floating_ip in floating_ips(topology, port.id)]
        is_public = bool(addresses) or port.device_id in topology.neutron.external_networks
        vm = Vm(
            port=port.id,
            name=names.port(topology, port.id).name,
            host=fleet.name_by_host_id(port.host_id or ""),
            interface=port.interface or "",
            network_id=port.device_id,
            network=port.device.name or port.device_id,
            floating_ips=addresses,
            has_external_connectivity=is_public or (port.device_id in externally_linked and _may_send_out(topology, port)),
            trunks=trunks.get(port.device_id, ()),
            features=tuple(feature for feature, users in feature_users.items() if port.id in users or port.device_id in users),
            is_simulated=feature_of(port) is None,
            **asdict(topology.owner(port.id)),
        )
        vms.append(vm)
    return vms


def _is_for_vm(fleet: Fleet, port: Port) -> bool:
    """Return whether a port is a VM's. One that is bound to an interface of the host itself is not, unless a VM owns it."""
    if port.role != "vm":
        return False
    host = fleet.by_name.get(fleet.name_by_host_id(port.host_id or ""))
    return host is None or not carries_own_address(host, port.interface or "") or bool(fleet.topology.owner(port.id).server)


def _trunks_by_network(fleet: Fleet) -> dict[str, list[Trunk]]:
    """Map the UUID of each network that a VLAN extends to its bound trunks."""
    trunks: dict[str, list[Trunk]] = {}
    for port in (port for port in fleet.topology.ports.values() if port.role == "trunk" and port.is_bound):
        for network in vlan_networks(port.device).values():
            trunks.setdefault(network, []).append(Trunk(port.id, fleet.name_by_host_id(str(port.host_id)), str(port.interface)))
    return trunks


def _linked_to_outside(topology: Topology) -> Collection[str]:
    """Return the IDs of the bridges and routers that are linked, directly or not, to an uplink or an external network.

    If the links are unknown, every device with a port is returned. Simulating a packet would not do here, because it finds no egress while
    the fault lasts.
    """
    try:
        return distances_from(topology, [*topology.uplinks, *filter(None, topology.neutron.external_networks)])
    except NotSimulated:
        return {port.device_id for port in topology.ports.values()}


def _may_send_out(topology: Topology, port: Port) -> bool:
    """Return whether a port's security groups may allow traffic to external addresses.

    The result is False only if all their rules are known, and every egress rule is limited to a remote group.
    """
    neutron = topology.neutron
    groups = neutron.ports[port.id].security_groups if port.id in neutron.ports else None
    if not groups or not neutron.knows_rules_of(*groups):
        return True
    rules = (rule for group in groups for rule in neutron.rules_by_group.get(group, ()))
    return any(rule.direction != "ingress" and not rule.remote_group for rule in rules)
