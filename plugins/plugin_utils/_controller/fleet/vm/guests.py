# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the state of the VM behind each bound port, from libvirt on its host and from the VMs that other hosts run."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from functools import cached_property
from typing import Annotated

from msgspec.structs import replace

from ...inventory.nova_vms import PLUG_LIMIT_S
from ...topology.explain import names
from ...topology.model import Owner, Port
from ...topology.vm_condition import (
    HostAges,
    PortOnHost,
    has_ended,
    is_live,
    may_have_been_stopped_from_outside,
    traffic_of,
    uncollected_hosts,
)
from ...topology.vm_state import ActionOwner, VmState, VmStatus, find_vm_state
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, InNova, about
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from .transitional_states import TransitionalStates, is_newly_bound, states_by_tap


class BoundVm(HostEntry, kw_only=True):
    """The state of the VM behind a bound port."""

    interface: Annotated[str, "Name of the tap."]
    key: Annotated[str, "ID of the virtual port."]
    server: Annotated[str | None, "The VM and its project, in words."] = None
    server_id: Annotated[str | None, "The VM's UUID."] = None
    domain: Annotated[str | None, "Its name in libvirt."] = None
    condition: Annotated[str | None, "Its state in a word, such as running, stopped, paused, down, crashed, cut_off or link_down."] = None
    outcome: Annotated[VmStatus | None, "What that means for the fleet: pass, info, warn or fail."] = None
    may_be_outage: Annotated[bool, "Whether its state fits an outage as well as its owner's wish."] = False
    needs_counters: Annotated[bool, "Whether its state depends on its tap's counters, which take two samples."] = False
    party: Annotated[ActionOwner | None, "Who has to act: operator, tenant or guest; null if nobody."] = None
    text: Annotated[str | None, "Its state as a clause that follows the VM's name."] = None
    fix: Annotated[str | None, "What to do."] = None


class VmCopy(HostEntry, kw_only=True):
    """An extra running copy of a VM, on a host that its port is not bound to."""

    interface: Annotated[str, "Name of the tap."]
    key: Annotated[str, "ID of the virtual port."]
    server: Annotated[str, "The VM, in words."]
    bound_host: Annotated[str, "The host that the port is bound to, which also runs the VM."]
    is_migrating: Annotated[bool, "A migration accounts for the two copies."]
    in_nova: InNova = None


class VmLookup:
    """An index for finding the VM behind a port binding, and the hosts that run it."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet

    def vm_state(self, binding: NsdbBinding) -> VmState | None:
        """Return the state of the VM behind a binding on an inventory host, or None if libvirt shows no such VM.

        A VM that no longer runs on this host may have moved. Its state then also depends on which other hosts run it, and on which hosts
        could not be searched.
        """
        host = self._fleet.by_name[binding.host]
        libvirt = host.facts["libvirt"]
        if libvirt is None:
            return None
        port = self._port_on_host(host, binding)
        state = find_vm_state(libvirt, port)
        if state is None or not has_ended(state.domain):
            return state
        runs_on = self.hosts_running(state.domain["uuid"], port.tap)
        topology = self._fleet.topology
        ruled_out = {names.host(topology, host_id) for host_id in topology.directory.absent.get(port.vm_id or "", ())}
        unseen = [other for other in self._unsearched_hosts if other != host.name and other not in ruled_out]
        return find_vm_state(libvirt, replace(port, runs_on=sorted(runs_on - {host.name}), unchecked_hosts=unseen))

    def hosts_running(self, vm_id: str | None, tap: str | None) -> set[str]:
        """Return the names of the hosts that run a VM, found by its UUID in libvirt or by a carrier on its tap."""
        hosts: set[str] = set()
        if vm_id:
            hosts.update(self._hosts_by_vm_id.get(vm_id, ()))
        if tap:
            hosts.update(self._hosts_by_attached_tap.get(tap, ()))
        return hosts

    def _port_on_host(self, host: Host, binding: NsdbBinding) -> PortOnHost:
        """Describe a bound port by its VM and MAC address in Neutron, and by the state of its tap on the host.

        The carrier is left unknown if the tap is administratively down.
        """
        topology = self._fleet.topology
        port = PortOnHost(
            host.name,
            binding.interface,
            nova=topology.nova_state(binding.port),
            host_ages=self._host_ages[host.name],
            nova_states=topology.directory.states,
            unanswered=topology.directory.unanswered,
        )
        neutron_port = topology.neutron.ports.get(binding.port)
        if neutron_port is not None:
            port = replace(port, vm_id=neutron_port.device_id, mac=neutron_port.mac)
        link = host.link(port.tap)
        if link is None:
            return replace(port, tap_exists=False if host.lacks_link(port.tap) else None)
        return replace(port, tap_exists=True, carrier=link["carrier"] if link["admin_up"] else None, traffic=traffic_of(link))

    @cached_property
    def _host_ages(self) -> dict[str, HostAges]:
        return {host.name: HostAges.of(host.facts) for host in self._fleet.hosts}

    @cached_property
    def _hosts_by_vm_id(self) -> dict[str | None, list[str]]:
        """The hosts on which libvirt has a live domain for each VM, by the VM's UUID."""
        hosts: dict[str | None, list[str]] = {}
        for host in self._fleet.agents:
            if libvirt := host.facts["libvirt"]:
                for domain in filter(is_live, libvirt["domains"]):
                    hosts.setdefault(domain["uuid"], []).append(host.name)
        return hosts

    @cached_property
    def _hosts_by_attached_tap(self) -> dict[str, list[str]]:
        """The hosts on which each tap has a carrier, by the tap's name. This reveals a running VM even if libvirt cannot be read."""
        hosts: dict[str, list[str]] = {}
        for host in self._fleet.agents:
            for name, tap in host.taps.items():
                # Only a name derived from a port's UUID, which has a hyphen, is unique in the cloud. Any host may have a tap0.
                if tap["carrier"] and "-" in name:
                    hosts.setdefault(name, []).append(host.name)
        return hosts

    @cached_property
    def _unsearched_hosts(self) -> list[str]:
        """The hosts that may run a VM unnoticed: compute hosts that did not list their VMs, and uncollected agents that are in use."""
        unresponsive = [host.name for host in self._fleet.in_group("compute") if not shows_all_vms(host)]
        return sorted({*unresponsive, *uncollected_hosts(self._fleet.topology, self._fleet.by_id)})


def shows_all_vms(host: Host) -> bool:
    """Return whether the host listed all its libvirt domains, or is known to have no such list."""
    return host.collection_state("libvirt") in ("known", "not_applicable")


def vms_not_running(fleet: Fleet) -> dict[str, bool]:
    """Return the UUIDs of the bound ports' VMs that their host's libvirt does not run, each with whether more than its guest may be why."""
    listings = {host.name: libvirt for host in fleet.agents if (libvirt := host.facts["libvirt"])}
    domains = {(host, domain["uuid"]): domain for host, libvirt in listings.items() for domain in libvirt["domains"]}
    vms = {}
    for binding in fleet.bindings:
        vm_id = fleet.topology.owner(binding.port).server
        if not vm_id or binding.host not in listings or fleet.topology.has_other_owner(binding.port):
            continue
        domain = domains.get((binding.host, vm_id))
        if domain is None:
            vms[vm_id] = True
        elif domain["state"] != "running":
            host_ages = HostAges.of(fleet.by_name[binding.host].facts)
            vms[vm_id] = may_have_been_stopped_from_outside(listings[binding.host], domain, host_ages)
    return vms


def vm_condition_of_tap(host: Host, tap: str | None) -> str:
    """Return the condition of a tap's VM, such as "running" or "stopped", from this host's libvirt alone; "unknown" without a VM."""
    state = find_vm_state(host.facts["libvirt"], PortOnHost(host.name, tap)) if tap else None
    return state.condition if state else "unknown"


def stopped_taps(host: Host) -> set[str]:
    """Return the names of the taps that belong to stopped VMs and are not in the host's datapath."""
    libvirt = host.facts["libvirt"]
    stopped = [domain for domain in libvirt["domains"] if domain["state"] == "stopped"] if libvirt else []
    taps = {interface["tap"] for domain in stopped for interface in domain["interfaces"] if interface["tap"]}
    return taps.difference(host.datapath_port_names or ())


@intermediate("vm_lookup")
def build_vm_lookup(fleet: Fleet) -> VmLookup:
    """Create the VmLookup that all builders share, so that the fleet is indexed only once."""
    return VmLookup(fleet)


@fleet_fact("guests")
def build_bound_vms(fleet: Fleet, vm_lookup: VmLookup, exempt_ports: Container[str]) -> Built[Iterable[BoundVm] | None]:
    """List the libvirt VM behind each bound port that has one; null without libvirt or a topology."""
    evidence = ("vm.libvirt",)
    responsive = [host for host in fleet.agents if host.links is not None or host.facts["libvirt"]]
    if responsive and all(host.collection_state("libvirt") == "not_applicable" for host in responsive):
        return None, about("not_applicable", "no host showed libvirt")
    if not fleet.topology.bindings.was_read:
        return None, about("unknown", fleet.topology.origin.reason, evidence)
    return _bound_vms(fleet, vm_lookup, exempt_ports), about(evidence=evidence)


@fleet_fact("vm_copies")
def build_vm_copies(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Built[Iterable[VmCopy] | None]:
    """List the extra copies of VMs that also run where their ports are bound; null if no topology was read."""
    provenance = fleet.provenance_of(fleet.topology.bindings, "vm.libvirt", "underlay.ip_link")
    if not fleet.topology.bindings.was_read:
        return None, provenance
    return _find_copies(fleet, vm_lookup, transitional_states), provenance


def _find_copies(fleet: Fleet, vm_lookup: VmLookup, transitional_states: TransitionalStates) -> Iterator[VmCopy]:
    """Yield an entry for each further host that runs a VM which is already running where its port is bound.

    Only interfaces named after their port's UUID are considered, because other names are not unique across hosts.
    """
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
                host=host,
                interface=binding.interface,
                key=binding.port,
                server=name,
                bound_host=binding.host,
                is_migrating=is_migrating,
                in_nova=fleet.topology.nova_state(binding.port).summary,
            )


def _may_be_migrating(fleet: Fleet, port: Port, bound_host: str, other_host: str) -> bool:
    """Return whether a live migration may explain why a VM was seen running on two hosts.

    Either libvirt shows a migration, or the port is newly bound and one may have finished between the samples of the two hosts. Neither
    counts if Nova has had no task for the VM for longer than its plugging timeout.
    """
    _state, bound_host_reason = states_by_tap(fleet.by_name[bound_host]).get(port.interface, (None, None))
    _state, other_host_reason = states_by_tap(fleet.by_name[other_host]).get(port.interface, (None, None))
    libvirt_reasons = (bound_host_reason, other_host_reason)
    nova = fleet.topology.directory.states.get(port.server or "")
    if nova and not nova.task and (nova.unchanged_s or 0) > PLUG_LIMIT_S:
        return False
    if "migration" in libvirt_reasons or "post-copy" in libvirt_reasons:
        return True
    return bound_host_reason in ("migrated", None) and is_newly_bound(fleet.topology, port)


def _bound_vms(fleet: Fleet, vm_lookup: VmLookup, exempt_ports: Container[str]) -> Iterator[BoundVm]:
    """Yield an entry for the VM behind each binding on an inventory host, except leftovers and VMs in a transitional state.

    A tap without a known VM gets an entry without values if its host did not list all VMs.
    """
    for binding in fleet.bindings:
        host = fleet.by_name.get(binding.host)
        if host is None or binding.port in exempt_ports:
            continue
        state = vm_lookup.vm_state(binding)
        if state is not None:
            yield _bound_vm(fleet, binding, state)
        elif binding.interface.startswith("tap") and not shows_all_vms(host):
            yield BoundVm(host=host.name, interface=binding.interface, key=binding.port, reason=host.why_missing("libvirt"))


def _bound_vm(fleet: Fleet, binding: NsdbBinding, state: VmState) -> BoundVm:
    """Build the entry for a binding from the state of its VM. An unknown outcome becomes None, with a reason."""
    domain = state.domain
    owner = Owner(domain["uuid"], domain["server_name"], domain["project_id"], domain["project_name"])
    port_owner = fleet.topology.owner(binding.port)
    is_port_named = port_owner.server == owner.server and port_owner.server_name
    is_unknown = state.outcome == "unknown"
    return BoundVm(
        host=binding.host,
        interface=binding.interface,
        key=binding.port,
        server=names.port(fleet.topology, binding.port).name if is_port_named else names.vm(owner),
        server_id=domain["uuid"],
        domain=domain["name"],
        condition=state.condition,
        outcome=None if is_unknown else state.outcome,
        may_be_outage=state.may_be_outage,
        needs_counters=domain["blocked"],
        party=state.owner,
        text=state.text,
        fix=state.remedy,
        reason=f"a VM {state.text}" if is_unknown else None,
    )
