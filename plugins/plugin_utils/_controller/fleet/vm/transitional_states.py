# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the VMs that are starting, stopping or moving, whose taps and bindings need not agree yet (docs/internals/verdict.md#confirmation).

The facts about bindings leave out what such a state explains, so that no check suggests a fix that would interfere with Nova.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec.structs import replace

from ...inventory.nova_vms import PLUG_LIMIT_S, STOPPING_TASKS, NovaState
from ...network.ip import short_name
from ...topology.explain import names
from ...topology.model import Port, Topology
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Activity = Literal["starting", "stopping", "moving", "waiting to migrate", "migrating"]


class TransitionalState(HostEntry, kw_only=True):
    """A port whose VM is starting, stopping or moving."""

    interface: Annotated[str, "Name of the tap; empty, like the host, if the port is not bound."]
    key: Annotated[str, "UUID of the virtual port."]
    server: Annotated[str, "The VM, in words."]
    server_id: Annotated[str | None, "Its UUID."] = None
    transit: Annotated[Activity, "What it is doing: starting, stopping, moving (cold), waiting to migrate or migrating (live)."]
    is_presumed: Annotated[bool, "Only its taps show a migration, and one that failed early can leave the same behind."] = False
    seconds: Annotated[int | None, "For how long at least, in seconds."] = None
    is_stuck: Annotated[bool | None, "That is longer than Nova waits for a port to be plugged."] = None

    def explains_tap_on(self, host: str) -> bool:
        """Return whether the port's tap on this host need not work. Until its port moves, a migrating VM uses its tap as usual."""
        return self.transit != "waiting to migrate" or host != self.host


TransitionalStates = Mapping[str, TransitionalState]  # by port UUID
_DomainState = tuple[str | None, str | None]  # libvirt's (state, reason), such as ("paused", "migration")

# Patterns for the prefixes of Nova's task states. Other tasks, such as taking a snapshot, do not touch the VM's ports.
_TASKS: dict[Activity, str] = {
    "starting": "scheduling|block_device_mapping|networking|spawning|powering-on|reboot|rebuild|resuming|rescuing|un(paus|rescu|shelv)ing",
    "stopping": "|".join(STOPPING_TASKS),
    "moving": "resize",
    "migrating": "migrating",
}


@intermediate("transitional_states")
def transitional_states(fleet: Fleet) -> TransitionalStates:
    """Return the ports whose VMs are starting, stopping or moving, by UUID.

    Nova's task state overrides what the hosts show, unless they show a migration for which Nova seems to be still waiting.
    """
    states = {state.key: state for state in _states_from_hosts(fleet)}
    for state in _states_from_nova(fleet):
        if state.transit != "waiting to migrate" or state.key not in states:
            states[state.key] = state
    return states


@fleet_fact("transits")
def build_transitional_states(
    fleet: Fleet, transitional_states: TransitionalStates, leftover_ports: Container[str]
) -> Built[Iterable[TransitionalState]]:
    """List the ports of the VMs that are in a transitional state, except leftovers."""
    states = [state for state in transitional_states.values() if state.key not in leftover_ports]
    return states, about(evidence=["underlay.ip_link"], shared=fleet.topology_evidence("topology.rest"))


def has_just_migrated(topology: Topology, port: Port, host: Host) -> bool:
    """Return whether the port's VM migrated to this host so recently that Nova may not have updated Neutron yet."""
    return is_newly_bound(topology, port) and states_by_tap(host).get(port.interface) == ("running", "migrated")


def activity_of(task: str) -> Activity | None:
    """Map a Nova task state to an activity, such as "spawning" to "starting"; None if the task does not affect the VM's ports."""
    for activity, pattern in _TASKS.items():
        if re.match(pattern, task):
            return activity
    return None


def has_recent_task(nova_state: NovaState) -> bool:
    """Return whether Nova is starting, stopping or moving a VM, and is not known to be stuck at it."""
    return activity_of(nova_state.task) is not None and (nova_state.unchanged_s or 0) <= PLUG_LIMIT_S


def _states_from_nova(fleet: Fleet) -> Iterator[TransitionalState]:
    """Yield a transitional state for each port whose VM is starting, stopping or moving according to its Nova task state.

    A live migration counts as "waiting to migrate" for as long as the port is bound to the host that Nova has for the VM.
    """
    topology = fleet.topology
    for port in topology.ports.values():
        nova_state = topology.directory.states.get(port.server or "")
        activity = activity_of(nova_state.task) if nova_state else None
        if nova_state is None or activity is None:
            continue
        if activity != "migrating":
            yield _transitional_state(fleet, port, activity, nova_state.unchanged_s)
        elif _has_left_its_host(topology, port, nova_state):
            # Nova keeps updating the VM's timestamp while it copies the memory, so measure the outage from the new binding instead.
            yield _transitional_state(fleet, port, activity, _outage_s(fleet, port))
        else:
            yield _transitional_state(fleet, port, "waiting to migrate", nova_state.unchanged_s)


def _has_left_its_host(topology: Topology, port: Port, nova_state: NovaState) -> bool:
    """Return whether a port is unbound, or known to be bound to another host than the one that Nova has for its VM."""
    if not port.host_id:
        return True
    return bool(nova_state.host) and short_name(names.host(topology, port.host_id)) != short_name(nova_state.host)


def _states_from_hosts(fleet: Fleet) -> Iterator[TransitionalState]:
    """Yield a transitional state for each bound port whose tap and libvirt domain show a start or a migration.

    A VM runs elsewhere if another host has a tap of the same name with a carrier. If the local tap has none, the migration is only
    presumed.
    """
    topology = fleet.topology
    ports = {(fleet.name_by_host_id(port.host_id), port.interface): port for port in topology.ports.values() if port.host_id}
    attached_taps = Counter(name for host in fleet.agents for name, tap in host.taps.items() if tap["carrier"])
    for host in fleet.agents:
        domain_states = states_by_tap(host)
        for name, tap in host.taps.items():
            port = ports.get((host.name, name))
            if port is None or not tap["admin_up"]:
                continue
            attached_here = 1 if tap["carrier"] else 0
            runs_elsewhere = attached_taps[name] > attached_here
            domain_state = domain_states.get(name, (None, None))
            if activity := _activity_on_host(topology, port, domain_state, tap["carrier"], runs_elsewhere):
                state = _transitional_state(fleet, port, activity, _outage_s(fleet, port))
                yield replace(state, is_presumed=runs_elsewhere and not tap["carrier"])


def _activity_on_host(
    topology: Topology, port: Port, domain_state: _DomainState, has_carrier: bool | None, runs_elsewhere: bool
) -> Activity | None:
    """Return "starting" or "migrating" if the port's tap and libvirt domain show that of its VM, and otherwise None.

    Nova creates the tap, binds the port, defines the domain and starts it, in this order. A newly bound port without a running VM is
    therefore normal.

    Args:
        domain_state: libvirt's (state, reason); (None, None) if no domain is known for the tap.
        runs_elsewhere: A tap of the same name has a carrier on another host.
    """
    state, reason = domain_state
    if reason == "migration":
        return "migrating"
    has_never_run = state in (None, "stopped") and reason is None
    awaits_vm = reason == "starting up" or (has_never_run and not has_carrier)
    if not awaits_vm or not is_newly_bound(topology, port):
        return None
    is_known_to_nova = bool(topology.nova_state(port.id).status)
    if reason is None and is_known_to_nova:  # Nova's state outweighs a guess from the tap alone
        return None
    return "migrating" if runs_elsewhere else "starting"


def states_by_tap(host: Host) -> dict[str | None, _DomainState]:
    """Map each tap's name to the libvirt (state, reason) of its VM, such as ("running", "migrated"); empty without libvirt."""
    libvirt = host.facts["libvirt"]
    domains = libvirt["domains"] if libvirt else []
    return {interface["tap"]: (domain["state"], domain["reason"]) for domain in domains for interface in domain["interfaces"]}


def is_newly_bound(topology: Topology, port: Port) -> bool:
    """Return whether the port may have been bound within Nova's vif_plugging_timeout (300 s)."""
    is_among_latest_writes = port.id in topology.last_changes
    return is_among_latest_writes and (_binding_age_s(topology, port) or 0) <= PLUG_LIMIT_S


def _binding_age_s(topology: Topology, port: Port, at_least_s: int = 0) -> int | None:
    """Return a lower bound for the age of a port's binding in seconds, or None if no modification times were collected.

    NSDB records only an object's last write, and only the most recent writes are collected. A port that is not among them is at least as
    old as the oldest. Unless the last write was the binding itself, the highest of several lower bounds is used.

    Args:
        at_least_s: A lower bound that the caller has from other evidence.
    """
    if not topology.changes:
        return None
    oldest = topology.changes[-1]
    last_write = topology.last_changes.get(port.id, oldest)
    if last_write.id == port.id and last_write.writer == "binding":
        return last_write.age_s
    ages_s = [at_least_s, last_write.age_s]
    if not topology.origin.is_legacy_nsdb:  # since 5.0, binding a port also writes to its host
        ages_s.append(topology.last_changes.get(port.host_id, last_write).age_s)
    history = topology.history
    # ZooKeeper's transaction log helps only if it reaches the port's last write.
    if history and topology.write_times_s.get(port.id, 0) * 1000 <= history.until_ms:
        bound_ms = max(history.binding_times_ms(port.id), default=history.since_ms)
        ages_s.append((history.until_ms - bound_ms) // 1000)
    return max(ages_s)


def _outage_s(fleet: Fleet, port: Port) -> int | None:
    """Return a lower bound for how many seconds a bound port has been waiting for its VM; None if unknown.

    During an incoming migration, the VM's QEMU process is at least as old as the youngest one on the host, which gives a further bound.
    """
    host = fleet.by_name.get(fleet.name_by_host_id(port.host_id or ""))
    qemu_ages_s = []
    if host and states_by_tap(host).get(port.interface) == ("paused", "migration"):
        qemu_ages_s = [process["age_s"] or 0 for process in host.facts["processes"] or () if process["program"] == "qemu"]
    return _binding_age_s(fleet.topology, port, at_least_s=min(qemu_ages_s, default=0))


def _transitional_state(fleet: Fleet, port: Port, activity: Activity, seconds: int | None) -> TransitionalState:
    """Build the entry for a port whose VM has been in this activity for at least `seconds` (None if unknown)."""
    return TransitionalState(
        host=fleet.name_by_host_id(port.host_id or ""),
        interface=port.interface or "",
        key=port.id,
        server=names.port(fleet.topology, port.id).name,
        server_id=port.server,
        transit=activity,
        seconds=seconds,
        is_stuck=None if seconds is None else seconds > PLUG_LIMIT_S,
        reason=f"a VM is {activity}, and nothing tells since when" if seconds is None else None,
    )
