# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find leftover ports: no host runs their VM, and Nova does not mean to run it (docs/reference/vm-states.md#leftover-ports).

The facts about taps, bindings and VMs leave these ports out, because nobody has lost a connection through them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from ...inventory.nova_vms import OUTAGE_S, START_COMMANDS, NovaState
from ...model import duration
from ...texts import sentence
from ...texts.shell import advice
from ...topology.explain import names
from ...topology.vm_condition import has_ended
from ...topology.vm_state import VmState, start_caution
from ..agent.bindings import tap_name
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from .guests import VmLookup, shows_all_vms
from .transitional_states import TransitionalStates, activity_of, has_recent_task

Kind = Literal["deleted", "stuck", "stopped", "failed"]


class NovaPort(HostEntry, kw_only=True):
    """A port whose VM was looked up in Nova."""

    interface: Annotated[str, "Name of the tap; empty, like the host, if the port is not bound."]
    key: Annotated[str, "UUID of the virtual port."]
    leftover: Annotated[str, "Why the port is a leftover, as a sentence; empty if it is not one."] = ""
    fix: Annotated[str, "How to clean it up."] = ""


Leftovers = Mapping[str, NovaPort]  # by port UUID


@intermediate("leftovers")
def find_leftovers(fleet: Fleet, vm_lookup: VmLookup) -> Leftovers:
    """Return the leftover ports by UUID. There are none unless Nova was queried."""
    entries = (_as_leftover(fleet, vm_lookup, binding) for binding in _bindings_known_to_nova(fleet))
    return {entry.key: entry for entry in entries if entry}


@intermediate("leftover_ports")
def leftover_ports(leftovers: Leftovers) -> set[str]:
    """Return just the UUIDs of the leftover ports, for the modules that this one imports."""
    return set(leftovers)


@intermediate("exempt_ports")
def exempt_ports(transitional_states: TransitionalStates, leftovers: Leftovers) -> set[str]:
    """Return the UUIDs of the ports that need no working tap: the leftovers, and those whose VM is starting, stopping or moving."""
    return {*leftovers, *(port for port, state in transitional_states.items() if state.explains_tap_on(state.host))}


@fleet_fact("nova_ports")
def build_nova_ports(fleet: Fleet, leftovers: Leftovers) -> Built[Iterable[NovaPort] | None]:
    """List the ports whose VMs were looked up in Nova, and mark the leftovers; null if no topology was read."""
    provenance = fleet.provenance_of(fleet.topology.bindings, "vm.libvirt", "underlay.ip_link")
    if not fleet.topology.bindings.was_read:
        return None, provenance
    return [leftovers.get(binding.port) or _entry(binding) for binding in _bindings_known_to_nova(fleet)], provenance


def _bindings_known_to_nova(fleet: Fleet) -> Iterator[NsdbBinding]:
    """Yield the bindings on inventory hosts whose VM has a state in Nova.

    An unbound port is included, without a host, only if Nova has a task for its VM. Otherwise it is normal, as after shelving.
    """
    topology = fleet.topology
    if not topology.directory.states:
        return
    yield from (binding for binding in fleet.bindings if binding.host and topology.nova_state(binding.port).status)
    for port in topology.ports.values():
        if not port.host_id and activity_of(topology.nova_state(port.id).task):
            yield NsdbBinding(host="", interface="", port=port.id, host_id="")


def _entry(binding: NsdbBinding, leftover: str = "", fix: str = "") -> NovaPort:
    return NovaPort(host=binding.host, interface=binding.interface, key=binding.port, leftover=leftover, fix=fix)


def _as_leftover(fleet: Fleet, vm_lookup: VmLookup, binding: NsdbBinding) -> NovaPort | None:
    """Return the entry for a port if it is a leftover, and otherwise None."""
    nova = fleet.topology.nova_state(binding.port)
    vm_id = fleet.topology.owner(binding.port).server or ""
    if not nova.is_down or not runs_nowhere(fleet, vm_lookup, binding):
        return None
    host = fleet.by_name.get(binding.host)
    state = vm_lookup.vm_state(binding) if host else None
    if nova.is_deleted and (state or not host or not _has_no_such_vm(host, vm_id)):
        return None
    kind = _classify(nova, state)
    if kind is None:
        return None
    text = _describe(fleet, binding, kind, state.text if state else "")
    return _entry(binding, text, _fix(fleet, binding, kind, state))


def runs_nowhere(fleet: Fleet, vm_lookup: VmLookup, binding: NsdbBinding) -> bool:
    """Return whether a port has a VM that no host is seen to run. The port's own host must have listed its VMs and interfaces."""
    vm_id = fleet.topology.owner(binding.port).server
    tap = binding.interface or tap_name(binding.port)
    if not vm_id or vm_lookup.hosts_running(vm_id, tap):
        return False
    if not binding.host:
        return True
    host = fleet.by_name[binding.host]
    link = host.link(tap)
    is_unattached = link["carrier"] is False if link else host.lacks_link(tap)
    state = vm_lookup.vm_state(binding)
    return is_unattached and shows_all_vms(host) and (state is None or has_ended(state.domain))


def _has_no_such_vm(host: Host, vm_id: str) -> bool:
    """Return whether libvirt confirms that a VM is not defined on a host. A VM that it has may belong to another Nova."""
    libvirt = host.facts["libvirt"]
    return libvirt is not None and all(domain["uuid"] != vm_id for domain in libvirt["domains"])


def _classify(nova: NovaState, state: VmState | None) -> Kind | None:
    """Return the kind of leftover for a VM that runs nowhere and is down in Nova, or None if the other checks must report it.

    Args:
        state: The VM's state in libvirt; None if its host has no domain for it.
    """
    if nova.is_deleted:
        return "deleted"
    if has_recent_task(nova):
        return None
    has_task = activity_of(nova.task) is not None
    is_plainly_stopped = state is not None and state.outcome != "fail"
    if is_plainly_stopped and not has_task:
        return None
    has_failed = _has_failed(nova, state)
    # A VM can go on running in ERROR, so its end may be much later than Nova's last update.
    ended_s = state.domain["ended_s"] if state else None
    has_just_ended = ended_s is not None and ended_s < OUTAGE_S
    if has_failed and (nova.is_recent or has_just_ended):
        return None
    if has_task:
        return "stuck"
    return "failed" if has_failed else "stopped"


def _has_failed(nova: NovaState, state: VmState | None) -> bool:
    """Return whether a VM that its owner still wants has crashed or did not start."""
    if nova.status == "SOFT_DELETED" or nova.task.endswith("deleting"):
        return False
    has_crashed = state.outcome == "fail" if state else nova.was_found_stopped
    is_starting = activity_of(nova.task) is not None and not nova.is_stopping
    return has_crashed or is_starting or nova.status in ("ERROR", "BUILD")


def _describe(fleet: Fleet, binding: NsdbBinding, kind: str, in_libvirt: str) -> str:
    nova = fleet.topology.nova_state(binding.port)
    vm, time = names.port(fleet.topology, binding.port).name, duration(nova.unchanged_s or 0)
    match kind:
        case "deleted":
            return f"{vm} was deleted in Nova; its port is still bound to {binding.host}"
        case "stopped":
            return f"{vm} is {nova.status} in Nova; its port is still bound to {binding.host}"
        case "failed":
            return sentence(
                t"{vm} {in_libvirt}; Nova has shown it as {nova.status} for {time}",
                t"{vm} does not run on {binding.host}; Nova has shown it as {nova.status} for {time}",
            )
        case _:
            return f"{vm} does not run; it has been {activity_of(nova.task) or ''} in Nova for {time}"


def _fix(fleet: Fleet, binding: NsdbBinding, kind: Kind, state: VmState | None) -> str:
    """Write the advice for a leftover port. Only the port of a deleted VM may be removed, because any other VM needs it to start."""
    vm_id = fleet.topology.owner(binding.port).server
    if kind == "deleted":
        port = fleet.topology.ports.get(binding.port)
        delete = advice(t"`openstack port delete {port.vif if port and port.vif else binding.port}`")
        unbind = advice(t"`mm-ctl --unbind-port {binding.port}`")
        return f"Delete the port, which releases its addresses: {delete}. To keep it, unbind it instead with {unbind} on {binding.host}."
    if kind == "stuck":
        next_step = "Check that nova-compute is running on its host, and search that log for the VM."
    elif kind == "failed":
        next_step = (
            state.remedy if state else f"Nova's fault, if it has one, is in the output of {advice(t'`openstack server show {vm_id}`')}."
        )
    else:
        start = advice(t"`openstack server {START_COMMANDS[fleet.topology.nova_state(binding.port).status]} {vm_id}`")
        caution = start_caution(fleet.by_name[binding.host].facts["libvirt"])
        next_step = sentence(t"If it should run: {start}. {caution}", t"If it should run: {start}.")
    delete_text = advice(t"`openstack server delete {vm_id}`")
    return f"{next_step.strip()} If its owner no longer needs it, delete the VM and its local disks: {delete_text}."
