# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The guest behind each bound port, from libvirt on its host and from what the other hosts run."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Annotated

from msgspec.structs import replace

from ...topology.explain import names
from ...topology.model import Owner, Port
from ...topology.vm_state import ActionOwner, Outcome, PortOnHost, VmState, find_vm_state, has_ended, is_live, uncollected_hosts
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from .transitional_states import PLUG_LIMIT_S, TransitionalStates, is_newly_bound, states_by_tap


class BoundVm(HostEntry, kw_only=True):
    interface: Annotated[str, "Name of the tap."]
    key: Annotated[str, "ID of the virtual port."]
    server: Annotated[str | None, "The VM and its project, in words."] = None
    server_id: Annotated[str | None, "The VM's UUID."] = None
    domain: Annotated[str | None, "Its name in libvirt."] = None
    condition: Annotated[str | None, "Its state in a word, such as running, stopped, paused, crashed, cut_off or link_down."] = None
    outcome: Annotated[Outcome | None, "What that means for the fleet: pass, info, warn or fail."] = None
    party: Annotated[ActionOwner | None, "Who has to act: operator, tenant or guest; null if nobody."] = None
    text: Annotated[str | None, "Its state as a clause that follows the VM's name."] = None
    fix: Annotated[str | None, "What to do."] = None


class VmCopy(HostEntry, kw_only=True):
    interface: Annotated[str, "Name of the tap."]
    key: Annotated[str, "ID of the virtual port."]
    server: Annotated[str, "The VM, in words."]
    bound_host: Annotated[str, "The host that the port is bound to, which also runs the VM."]
    is_migrating: Annotated[bool, "A migration accounts for the two copies."]


class VmLookup:
    """Looks up the guests of a fleet's bindings."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet

    def of(self, binding: NsdbBinding) -> VmState | None:
        """The guest of a binding on an inventory host; None if libvirt shows none."""
        host = self._fleet.by_name[binding.host]
        libvirt = host.facts["libvirt"]
        if libvirt is None:
            return None
        port = self._port(host, binding)
        state = find_vm_state(libvirt, port)
        if state is None or not has_ended(state.domain):
            return state
        runs_on = self.hosts_running(state.domain["uuid"], port.tap)
        topology = self._fleet.topology
        ruled_out = {names.host(topology, host_id) for host_id in topology.directory.absent.get(port.vm_id or "", ())}
        unseen = [other for other in self._unseen if other != host.name and other not in ruled_out]
        return find_vm_state(libvirt, replace(port, runs_on=sorted(runs_on - {host.name}), unseen=unseen))

    def hosts_running(self, vm_id: str | None, tap: str | None) -> set[str]:
        """Return the hosts on which a VM has a process."""
        return {host for key in (vm_id, tap) if key for host in self._running.get(key, ())}

    def _port(self, host: Host, binding: NsdbBinding) -> PortOnHost:
        port = PortOnHost(host.name, binding.interface)
        neutron_port = self._fleet.topology.neutron.ports.get(binding.port)
        if neutron_port is not None:
            port = replace(port, vm_id=neutron_port.device_id, mac=neutron_port.mac)
        link = host.link(port.tap)
        if link is None:
            return replace(port, tap_exists=False if host.lacks_link(port.tap) else None)
        return replace(port, tap_exists=True, carrier=link["carrier"] if link["admin_up"] else None)

    @cached_property
    def _running(self) -> dict[str | None, list[str]]:
        """The hosts that run a guest, by its UUID and by its tap. The tap shows it also where libvirt cannot be read."""
        hosts: dict[str | None, list[str]] = {}
        for host in self._fleet.agents:
            libvirt = host.facts["libvirt"]
            vm_ids = [domain["uuid"] for domain in libvirt["domains"] if is_live(domain)] if libvirt else []
            # Only a name from a port's ID is unique in the cloud: any host may have a tap0.
            taps = [name for name, tap in host.taps.items() if tap["carrier"] and "-" in name]
            for key in (*vm_ids, *taps):
                hosts.setdefault(key, []).append(host.name)
        return hosts

    @cached_property
    def _unseen(self) -> list[str]:
        """The compute hosts that did not show their guests, and the agents in use that the run did not ask."""
        unresponsive = [host.name for host in self._fleet.in_group("compute") if not shows_all_vms(host)]
        return sorted({*unresponsive, *uncollected_hosts(self._fleet.topology, self._fleet.by_id)})


def shows_all_vms(host: Host) -> bool:
    """Whether the host listed all its domains, or is known to have no such list."""
    return host.state("libvirt") in ("known", "not_applicable")


def condition_behind(host: Host, tap: str | None) -> str:
    """The condition of a tap's guest, as far as its own host shows it; "unknown" without one."""
    state = find_vm_state(host.facts["libvirt"], PortOnHost(host.name, tap)) if tap else None
    return state.condition if state else "unknown"


def stopped_taps(host: Host) -> set[str]:
    """The taps of stopped guests that are missing from the host's datapath."""
    libvirt = host.facts["libvirt"]
    stopped = [domain for domain in libvirt["domains"] if domain["state"] == "stopped"] if libvirt else []
    taps = {interface["tap"] for domain in stopped for interface in domain["interfaces"] if interface["tap"]}
    return taps.difference(host.port_names or ())


@intermediate("vm_lookup")
def build_vm_lookup(fleet: Fleet) -> VmLookup:
    """One Guests lookup for all builders, so that the fleet is indexed only once."""
    return VmLookup(fleet)


@fleet_fact("guests")
def build_bound_vms(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Built[Iterable[BoundVm] | None]:
    """The libvirt guest of each bound port that has one; null without libvirt or a topology."""
    evidence = ("vm.libvirt",)
    responsive = [host for host in fleet.agents if host.links is not None or host.facts["libvirt"]]
    if responsive and all(host.state("libvirt") == "not_applicable" for host in responsive):
        return None, about("not_applicable", "no host showed libvirt")
    if not fleet.topology.bindings.was_read:
        return None, about("unknown", fleet.topology.origin.reason, evidence)
    return _bound_vms(fleet, vm_lookup, transitional_states), about(evidence=evidence)


@fleet_fact("vm_copies")
def build_vm_copies(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Built[Iterable[VmCopy] | None]:
    """Further copies of VMs that run where their ports are bound; null when no topology was read."""
    source = fleet.about_list(fleet.topology.bindings, "vm.libvirt", "underlay.ip_link")
    if not fleet.topology.bindings.was_read:
        return None, source
    return _copies(fleet, vm_lookup, transitional_states), source


def _copies(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Iterator[VmCopy]:
    for binding in fleet.bindings:
        port = fleet.topology.ports.get(binding.port)
        if port is None or not binding.interface.endswith(binding.port[:11]):
            continue
        hosts = vm_lookup.hosts_running(port.server, binding.interface)
        if binding.host not in hosts:
            continue
        for host in sorted(hosts - {binding.host}):
            name = names.port(fleet.topology, binding.port).name
            is_migrating = binding.port in transitional_states or _may_be_migrating(fleet, port, binding.host, host)
            yield VmCopy(
                host=host, interface=binding.interface, key=binding.port, server=name, bound_host=binding.host, is_migrating=is_migrating
            )


def _may_be_migrating(fleet: Fleet, port: Port, *hosts: str) -> bool:
    """Tell whether libvirt shows a migration, or one may have ended between the samples of the hosts. The bound host comes first."""
    reasons = [states_by_tap(fleet.by_name[host]).get(port.interface, (None, None))[1] for host in hosts]
    nova = fleet.topology.directory.states.get(port.server or "")
    if nova and not nova.task and (nova.unchanged_s or 0) > PLUG_LIMIT_S:
        return False
    if "migration" in reasons or "post-copy" in reasons:
        return True
    return reasons[0] in ("migrated", None) and is_newly_bound(fleet.topology, port)


def _bound_vms(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Iterator[BoundVm]:
    for binding in fleet.bindings:
        host = fleet.by_name.get(binding.host)
        if host is None or binding.port in transitional_states:
            continue
        state = vm_lookup.of(binding)
        if state is not None:
            yield _bound_vm(binding, state)
        elif binding.interface.startswith("tap") and not shows_all_vms(host):
            yield BoundVm(host=host.name, interface=binding.interface, key=binding.port, reason=host.why("libvirt"))


def _bound_vm(binding: NsdbBinding, state: VmState) -> BoundVm:
    domain = state.domain
    owner = Owner(domain["uuid"], domain["server_name"], domain["project_id"], domain["project_name"])
    is_unknown = state.outcome == "unknown"
    return BoundVm(
        host=binding.host,
        interface=binding.interface,
        key=binding.port,
        server=names.owner(owner),
        server_id=domain["uuid"],
        domain=domain["name"],
        condition=state.condition,
        outcome=None if is_unknown else state.outcome,
        party=state.owner,
        text=state.text,
        fix=state.remedy,
        reason=f"a VM {state.text}" if is_unknown else None,
    )
