# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the host on which each virtual port's tap really is with the port's binding in NSDB."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated

from .....module_utils._host.underlay.links import Link
from ...grouping import group_by
from ...network.ip import short_name
from ...topology.explain import admin_state, names
from ...topology.explain.changes import last_write
from ...topology.model import NeutronPort, Port
from ..agent.bindings import tap_name
from ..builders import fleet_fact
from ..entry import Built, HostEntry, InNova, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from ..vm.transitional_states import TransitionalStates


class Tap(HostEntry, kw_only=True):
    """A virtual port's tap on a host, compared with the port's binding in NSDB."""

    interface: Annotated[str | None, "Name of the tap."] = None
    key: Annotated[str | None, "UUID of its virtual port."] = None
    carrier: Annotated[bool | None, "A VM is attached to it here."] = None
    bound: Annotated[bool | None, "NSDB has the port bound to some host."] = None
    bound_here: Annotated[bool | None, "NSDB has the port bound to this host."] = None
    bound_host: Annotated[str | None, "The host that the port is bound to, if any; its UUID if it is not in the inventory."] = None
    works_there: Annotated[bool | None, "That host also has the tap, with a VM attached, and its agent is not dead."] = None
    changed: Annotated[str, "When and by whom the port was last changed, as a clause; only if it is not bound here."] = ""
    in_nova: InNova = None
    nova_agrees: Annotated[bool, "Nova shows the VM as active on this host, with no task; only if the port is not bound here."] = False


class VmPort(HostEntry, kw_only=True):
    """A bound bridge port and its administrative state."""

    interface: Annotated[str, "Name of the interface that the port is bound to."]
    key: Annotated[str, "UUID of the virtual port."]
    admin_up: Annotated[bool | None, "The port is administratively up. One that is down stays active."] = None
    disabled_in_neutron: Annotated[bool, "Neutron has it down too, so that it must be enabled there; only for a port that is down."] = False
    fix: Annotated[str, "How to enable it; empty unless it is down."] = ""
    attached: Annotated[bool | None, "A VM is attached to the interface; only for a port that is down."] = None
    network: Annotated[str | None, "Name of its network, else the network's UUID."] = None
    vm: Annotated[str | None, "The VM's name or addresses, else the MAC address that its tap implies; only for a port that is down."] = None
    changed: Annotated[str, "When and by whom it was last changed, as a clause; only for a port that is down."]


@fleet_fact("taps")
def build_taps(fleet: Fleet, transitional_states: TransitionalStates) -> Built[Iterable[Tap] | None]:
    """List the taps of known virtual ports, each under the host that has it; null if no topology was read.

    An agent host that did not list its interfaces gets one entry with null values.
    """
    source = fleet.provenance_of(fleet.topology.bindings, "underlay.ip_link")
    if not fleet.topology.bindings.was_read:
        return None, source
    # While a VM is booting or migrating, its tap and its binding may disagree for a moment.
    stable_taps = (tap for tap in _tap_entries(fleet) if tap.key not in transitional_states)
    return stable_taps, source


@fleet_fact("vm_ports")
def build_vm_ports(fleet: Fleet) -> Built[Iterable[VmPort] | None]:
    """List the bridge ports that are bound to inventory hosts; null if the ports were not read."""
    ports = fleet.topology.ports
    shared = fleet.topology_evidence("topology.rest")
    if not ports.was_read:
        reason = fleet.topology.origin.reason or f"{fleet.topology.origin.source_name} did not list ports"
        return None, about("unknown", reason, shared=shared)
    return _vm_ports(fleet), about(evidence=["underlay.ip_link"], shared=shared)


# --- taps


def _tap_entries(fleet: Fleet) -> Iterator[Tap]:
    """Yield an entry for each tap of a known virtual port, and one with only a reason for each host whose interfaces are unknown.

    If several bindings name the same tap, the binding to the tap's own host is preferred.
    """
    # Only a tap that is named after its port identifies that port. Any other name may exist on several hosts.
    named_after_port = (binding for binding in fleet.bindings if binding.interface == tap_name(binding.port))
    bindings = group_by(named_after_port, lambda binding: binding.interface)
    unbound_ports = _unbound_ports_by_tap(fleet)
    for host in fleet.agents:
        taps = host.taps
        if not taps and host.links is None:
            yield Tap(host=host.name, reason=host.why_missing("links"))
        for name, link in sorted(taps.items()):
            if name in bindings:
                to_this_host = (binding for binding in bindings[name] if binding.host == host.name)
                yield _tap_entry(fleet, host, link, next(to_this_host, bindings[name][0]))
            elif name in unbound_ports:
                bound_nowhere = NsdbBinding(host="", interface=name, port=unbound_ports[name], host_id="")
                yield _tap_entry(fleet, host, link, bound_nowhere)


def _unbound_ports_by_tap(fleet: Fleet) -> dict[str, str]:
    """Return the UUIDs of the bridge ports that are neither bound nor linked to a device, keyed by the name their tap would have."""
    if not fleet.knows_bindings:
        # A binding may be in the truncated part of the list.
        return {}
    ports = {}
    for port in fleet.topology.ports.values():
        is_connected = port.host_id or port.peer_id
        if port.kind == "bridge" and not is_connected:
            ports[tap_name(_neutron_id(port))] = port.id
    return ports


def _neutron_id(port: Port) -> str:
    """Return a virtual port's UUID in Neutron: its VIF ID if it has one, or else its own ID."""
    return port.vif or port.id


def _tap_entry(fleet: Fleet, host: Host, link: Link, binding: NsdbBinding) -> Tap:
    """Compare a tap on a host with its port's binding, and if the port is bound elsewhere, check whether a VM uses it there.

    Args:
        binding: The port's binding in NSDB. Its host_id is empty if the port is unbound, and its host if no inventory host matches.
    """
    tap = Tap(host=host.name, interface=link["name"], key=binding.port, carrier=link["carrier"])
    nova = fleet.topology.nova_state(binding.port)
    tap.in_nova = nova.summary
    tap.bound = bool(binding.host_id)
    tap.bound_here = binding.host == host.name
    tap.bound_host = binding.host or binding.host_id or None
    if tap.bound_here:
        tap.works_there = True
        return tap

    tap.nova_agrees = nova.is_active_and_idle and _inventory_names(fleet, nova.host) == {host.name}
    tap.changed = last_write(fleet.topology, binding.port, "port")
    bound_host = fleet.by_name.get(binding.host)
    if not tap.bound or fleet.is_agent_dead(binding.host_id):
        tap.works_there = False
    elif bound_host is None:
        tap.reason = f"the port is bound to {binding.host_id}, which was not collected"
    else:
        tap.works_there = _has_vm_attached(bound_host, link["name"])
        tap.reason = bound_host.why_missing("links") if tap.works_there is None else None
    return tap


def _inventory_names(fleet: Fleet, nova_host: str) -> set[str]:
    """Return the inventory names of the hosts that have this name in NSDB, ignoring the domain."""
    namesakes = (host for host in fleet.topology.hosts.values() if host.name and short_name(host.name) == short_name(nova_host))
    return {fleet.name_by_host_id(host.id) for host in namesakes}


def _has_vm_attached(host: Host, interface: str) -> bool | None:
    """Return whether the host has this tap with a VM attached, which gives it a carrier; None if that is unknown."""
    link = host.link(interface)
    if link is None:
        return False if host.lists_all("links") else None
    return link["carrier"]


# --- ports of VMs

_UNKNOWN_NEUTRON_PORT = NeutronPort(id="")


def _vm_ports(fleet: Fleet) -> Iterator[VmPort]:
    """Yield an entry for each bridge port that is bound to an inventory host.

    For a port that is administratively down, the entry also identifies the VM and explains how to enable the port.
    """
    neutron_ports = fleet.topology.neutron_api_objects.ports or fleet.topology.neutron.ports
    for port in fleet.topology.ports.values():
        host = fleet.by_name.get(fleet.name_by_host_id(port.host_id or ""))
        interface = port.interface
        if port.kind != "bridge" or host is None or not interface:
            continue
        entry = VmPort(
            host=host.name,
            interface=interface,
            key=port.id,
            admin_up=port.admin_up,
            changed="" if port.admin_up else last_write(fleet.topology, port.id, "port"),
            network=port.device.name or port.device_id,
        )
        if port.admin_up is False:
            entry.attached = _has_vm_attached(host, interface)
            neutron_port = neutron_ports.get(_neutron_id(port)) or _UNKNOWN_NEUTRON_PORT
            entry.disabled_in_neutron = neutron_port.admin_up is False
            id_to_enable = _neutron_id(port) if entry.disabled_in_neutron else port.id
            entry.fix = admin_state.enable(fleet.topology, "port", id_to_enable)
            vm_id = fleet.topology.owner(port.id).server
            entry.vm = (
                names.port(fleet.topology, port.id).name if vm_id else _fallback_vm_name(neutron_port.addresses, host.link(interface))
            )
            if entry.attached is None:
                entry.reason = host.why_missing("links")
        yield entry


def _fallback_vm_name(addresses: list[str] | None, tap: Link | None) -> str | None:
    """Identify an unnamed VM by its IP addresses, or else by the MAC address that its tap implies; None if neither is known."""
    if addresses:
        return ", ".join(addresses)
    # libvirt gives a tap the VM's MAC address, with fe in place of the first byte. Only OpenStack's prefix can be restored.
    if tap and tap["mac"] and tap["mac"].startswith("fe:16:3e:"):
        return "fa" + tap["mac"][2:]
    return None
