# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Servers (VMs) that are starting, stopping or moving, so their taps and bindings need not agree yet (docs/internals/confirmation.md).

The facts about bindings leave these ports out. So no check offers a fix that would get in Nova's way.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec.structs import replace

from ...network.ip import short_name
from ...topology.explain import names
from ...topology.model import Port, Topology
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Activity = Literal["starting", "stopping", "moving", "waiting to migrate", "migrating"]


class TransitionalState(HostEntry, kw_only=True):
    interface: Annotated[str, "Name of the tap; empty, like the host, if the port is not bound."]
    key: Annotated[str, "UUID of the virtual port."]
    server: Annotated[str, "The VM, in words."]
    server_id: Annotated[str | None, "Its UUID."] = None
    transit: Annotated[Activity, "What it is doing: starting, stopping, moving (cold), waiting to migrate or migrating (live)."]
    is_presumed: Annotated[bool, "Only its taps show a migration, and one that failed early can leave the same behind."] = False
    seconds: Annotated[int | None, "For how long at least, in seconds."] = None
    is_stuck: Annotated[bool | None, "That is longer than Nova waits for a port to be plugged."] = None


TransitionalStates = Mapping[str, TransitionalState]  # by port
_DomainState = tuple[str | None, str | None]  # its state in libvirt, and the reason

PLUG_LIMIT_S = 300  # Nova's vif_plugging_timeout
# How Nova's task states begin. The others, such as a snapshot's, leave the port alone.
_TASKS: dict[Activity, str] = {
    "starting": "scheduling|block_device_mapping|networking|spawning|powering-on|reboot|rebuild|resuming|(un)?rescuing|unshelving",
    "stopping": "powering-off|suspending|shelving|(soft-)?deleting",
    "moving": "resize",
    "migrating": "migrating",
}


@intermediate("transitional_states")
def transitional_states(fleet: Fleet) -> TransitionalStates:
    """The ports whose VMs are starting, stopping or moving. Nova's task state overrides what the hosts show."""
    return {state.key: state for state in (*_shown_by_hosts(fleet), *_told_by_nova(fleet))}


@fleet_fact("transits")
def build_transitional_states(fleet: Fleet, transitional_states: TransitionalStates) -> Built[Iterable[TransitionalState]]:
    """The ports of the servers that are in a transitional state."""
    return list(transitional_states.values()), about(evidence=["underlay.ip_link"], shared=fleet.shared("topology.rest"))


def has_just_migrated(topology: Topology, port: Port, host: Host) -> bool:
    """Whether the port's guest has resumed on this host so recently that Nova may not have told Neutron yet."""
    return is_newly_bound(topology, port) and states_by_tap(host).get(port.interface) == ("running", "migrated")


def activity_of(task: str) -> Activity | None:
    """What one of Nova's task states does to a server's ports, if anything."""
    return next((activity for activity, pattern in _TASKS.items() if re.match(pattern, task)), None)


def _told_by_nova(fleet: Fleet) -> Iterator[TransitionalState]:
    topology = fleet.topology
    for port in topology.ports.values():
        state = topology.directory.states.get(port.server or "")
        activity = activity_of(state.task) if state else None
        if state is None or activity is None:
            continue
        has_left = bool(port.host_id and state.host) and short_name(names.host(topology, port.host_id)) != short_name(state.host)
        if activity != "migrating":
            yield _transitional_state(fleet, port, activity, state.unchanged_s)
        elif has_left:  # Nova keeps updating a server while its memory is copied. The outage began with the binding.
            yield _transitional_state(fleet, port, activity, _outage_s(fleet, port))
        else:
            yield _transitional_state(fleet, port, "waiting to migrate", state.unchanged_s)


def _shown_by_hosts(fleet: Fleet) -> Iterator[TransitionalState]:
    """The starts and migrations that taps and libvirt show."""
    topology = fleet.topology
    ports = {(fleet.member(port.host_id), port.interface): port for port in topology.ports.values() if port.host_id}
    attached = Counter(name for host in fleet.agents for name, tap in host.taps.items() if tap["carrier"])
    for host in fleet.agents:
        domain_states = states_by_tap(host)
        for name, tap in host.taps.items():
            port = ports.get((host.name, name))
            if port is None or not tap["admin_up"]:
                continue
            runs_elsewhere = attached[name] > bool(tap["carrier"])  # more taps of this name have a carrier than just this one
            if activity := _activity_on_host(topology, port, domain_states.get(name, (None, None)), tap["carrier"], runs_elsewhere):
                state = _transitional_state(fleet, port, activity, _outage_s(fleet, port))
                yield replace(state, is_presumed=runs_elsewhere and not tap["carrier"])


def _activity_on_host(
    topology: Topology, port: Port, domain_state: _DomainState, has_carrier: bool | None, runs_elsewhere: bool
) -> Activity | None:
    """Whether the port's VM is "starting" or "migrating", going by its tap and its libvirt state; None if neither.

    Nova makes the tap, binds the port, defines the domain and starts it, in this order.
    """
    state, reason = domain_state
    if reason == "migration":
        return "migrating"
    has_never_run = state in (None, "stopped") and reason is None
    awaits_vm = reason == "starting up" or (has_never_run and not has_carrier)
    if not awaits_vm or not is_newly_bound(topology, port):
        return None
    if reason is None and port.server in topology.directory.states:  # only the tap suggests it, and Nova knows better
        return None
    return "migrating" if runs_elsewhere else "starting"


def states_by_tap(host: Host) -> dict[str | None, _DomainState]:
    """Return libvirt's state of each tap's VM, with the reason."""
    libvirt = host.facts["libvirt"]
    domains = libvirt["domains"] if libvirt else []
    return {interface["tap"]: (domain["state"], domain["reason"]) for domain in domains for interface in domain["interfaces"]}


def is_newly_bound(topology: Topology, port: Port) -> bool:
    """Tell whether the port may have been bound within the time that Nova waits for it."""
    return port.id in topology.last_changes and (_binding_age_s(topology, port) or 0) <= PLUG_LIMIT_S


def _binding_age_s(topology: Topology, port: Port, at_least_s: int = 0) -> int | None:
    """Return the minimum age of a port's binding. NSDB dates only the last write, and only the newest objects' dates are collected."""
    if not topology.changes:
        return None
    oldest = topology.changes[-1]
    last_write = topology.last_changes.get(port.id, oldest)
    if last_write.id == port.id and last_write.writer == "binding":
        return last_write.age_s
    ages_s = [at_least_s, last_write.age_s]
    if not topology.origin.is_legacy_nsdb:  # a host is written with each of its bindings
        ages_s.append(topology.last_changes.get(port.host_id, last_write).age_s)
    history = topology.history
    if history and topology.versions.get(port.id, 0) * 1000 <= history.until_ms:
        bound_ms = max(history.binding_times_ms(port.id), default=history.since_ms)
        ages_s.append((history.until_ms - bound_ms) // 1000)
    return max(ages_s)


def _outage_s(fleet: Fleet, port: Port) -> int | None:
    """Return how long a bound port has at least waited for its VM. An incoming VM's QEMU is no younger than the host's youngest."""
    host = fleet.by_name.get(fleet.member(port.host_id or ""))
    qemu_ages_s = []
    if host and states_by_tap(host).get(port.interface) == ("paused", "migration"):
        qemu_ages_s = [process["age_s"] or 0 for process in host.facts["processes"] or () if process["program"] == "qemu"]
    return _binding_age_s(fleet.topology, port, min(qemu_ages_s, default=0))


def _transitional_state(fleet: Fleet, port: Port, activity: Activity, seconds: int | None) -> TransitionalState:
    return TransitionalState(
        host=fleet.member(port.host_id or ""),
        interface=port.interface or "",
        key=port.id,
        server=names.port(fleet.topology, port.id).name,
        server_id=port.server,
        transit=activity,
        seconds=seconds,
        is_stuck=None if seconds is None else seconds > PLUG_LIMIT_S,
        reason=f"a VM is {activity}, and nothing tells since when" if seconds is None else None,
    )
