# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide the condition of the VM on a bound port, such as "stopped" or "down". vm_state.py has the outcome and the wording of each."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from typing import Literal

from msgspec import Struct

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.underlay.links import Link
from ....module_utils._host.vm.libvirt import Domain, Interface, Libvirt
from ..inventory.nova_vms import NovaState
from .explain import names
from .model import Topology

TapTraffic = Literal["passing", "refused", "idle", "unmeasured"]

_BUSY_REASONS = ("migration", "post-copy", "save", "dump", "snapshot", "from snapshot", "starting up", "shutdown")
# Maps a domain's (state, reason) to a condition. A pause for any other reason is not understood.
_BY_REASON = {
    **{("paused", reason): "busy" for reason in _BUSY_REASONS},
    ("paused", "user"): "paused",
    ("paused", "unknown"): "paused",
    ("paused", "ioerror"): "blocked",
    ("paused", "api error"): "blocked",
    ("paused", "post-copy failed"): "blocked",
    ("paused", "panicked"): "halted",
    ("paused", "pmsuspended"): "halted",
    ("paused", "watchdog"): "halted",
    ("stopped", "saved"): "suspended",
    ("crashed", "stale"): "stale",
    ("crashed", "unrecorded"): "interrupted",
}
# The conditions that somebody may have wanted. Only Nova can tell.
_MAY_BE_WANTED = ("stopped", "suspended", "paused", "busy", "interrupted")
# The condition of a running VM whose QEMU is blocked in the kernel, if its tap proves neither that it hangs nor that it works.
_BLOCKED_BY_TRAFFIC: Mapping[TapTraffic | None, str] = {"idle": "maybe_hung", "unmeasured": "waiting"}
_ENDED_FROM_OUTSIDE = ("destroyed", "saved")  # libvirt's reasons
# A guest's own shutdown ends with one of these. Before libvirt 2.3, "terminated" is also what `virsh destroy` leaves.
_MAY_BE_ENDED_BY_GUEST = ("shutdown", "terminated")
_MISSED_WITHIN_S = 86400
_HOST_SHUTDOWN_S = 600  # libvirt-guests shuts a host's VMs down within about this time
_NOVA_NOTICES_S = 40  # a running nova-compute notices a shutdown within about 20 s, and a quick reboot took a minute
_FIRST_REFUSING_RELEASE = 9  # from this major release on, libvirt refuses a managed tap that already exists


class HostAges(Struct, frozen=True):
    """For how long a host and the oldest of its VMs have been running, in seconds. None means unknown."""

    uptime_s: float | None = None
    oldest_vm_s: float | None = None

    @classmethod
    def of(cls, facts: HostFacts) -> HostAges:
        """Read the ages from a host's facts."""
        system = facts["host"]
        qemu_ages_s = [process["age_s"] for process in facts["processes"] or () if process["program"] == "qemu"]
        return cls(system["uptime_s"] if system else None, max(filter(None, qemu_ages_s), default=None))


class PortOnHost(Struct, frozen=True):
    """A bound port, as described by sources other than libvirt on its host. None means unknown."""

    host: str
    tap: str
    tap_exists: bool | None = None
    carrier: bool | None = None  # None too if the tap is administratively down
    vm_id: str | None = None  # Neutron's device_id
    mac: str | None = None  # in Neutron
    runs_on: Sequence[str] = ()  # other hosts on which the port's VM is running
    unchecked_hosts: Sequence[str] = ()  # other hosts that were not checked, and might run the VM
    nova: NovaState = NovaState()
    host_ages: HostAges = HostAges()
    traffic: TapTraffic | None = None  # see traffic_of()
    nova_states: Mapping[str, NovaState] = {}  # of any VMs, by UUID
    unanswered: Mapping[str, str] = {}  # see NameDirectory


def is_live(domain: Domain) -> bool:
    """Return whether a libvirt domain is known to have a QEMU process."""
    return domain["state"] in ("running", "paused", "frozen")


def has_ended(domain: Domain) -> bool:
    """Return whether a libvirt domain is known to have no QEMU process."""
    return domain["state"] in ("stopped", "crashed", "failed")


def traffic_of(tap: Link) -> TapTraffic:
    """Classify a tap's traffic between two samples. It is "refused" if the tap dropped packets for its VM and delivered none."""
    delta = tap["delta"]
    if delta is None or delta["tx_packets"] is None:
        return "unmeasured"
    if not delta["tx_packets"] and delta["tx_dropped"]:
        return "refused"
    return "passing" if delta["tx_packets"] or delta["rx_packets"] else "idle"


def may_have_been_stopped_from_outside(libvirt: Libvirt, domain: Domain, host_ages: HostAges) -> bool:
    """Return whether anything but the shutdown of its own guest may have stopped a domain, so that it matters what Nova was asked."""
    return domain["reason"] != "shutdown" or _no_vm_has_run_since_before(libvirt, domain, host_ages)


def uncollected_hosts(topology: Topology, collected_ids: Container[str | None]) -> list[str]:
    """Return the sorted names of the hosts in NSDB that may run VMs, but were not collected from.

    A host may run VMs if it has a bound tap, or if it is not a gateway and is not known to be dead.

    Args:
        collected_ids: The MidoNet host UUIDs of the hosts that were collected from.
    """
    with_taps = {binding.host_id for binding in topology.bindings.known if (binding.interface or "").startswith("tap")}
    gateways = {uplink.host_id for uplinks in topology.uplinks.values() for uplink in uplinks}
    alive = {host.id for host in topology.hosts.values() if host.alive is not False and host.id not in gateways}
    return sorted(names.host(topology, host_id) for host_id in with_taps | alive if host_id not in collected_ids)


def find_domain(libvirt: Libvirt, port: PortOnHost) -> tuple[Domain | None, Interface | None]:
    """Find the libvirt domain and interface that use a port's tap, preferring a domain with a QEMU process.

    Returns:
        (domain, interface) if a domain uses the tap; (domain, None) if the port's VM is on this host but lacks the interface; otherwise
        (None, None).
    """
    candidates = [
        (domain, interface) for domain in libvirt["domains"] for interface in domain["interfaces"] if interface["tap"] == port.tap
    ]
    # A port that has moved to another VM can remain in the old VM's definition.
    candidates = [(domain, interface) for domain, interface in candidates if is_live(domain) or port.vm_id in (None, "", domain["uuid"])]
    if candidates:
        return max(candidates, key=lambda candidate: is_live(candidate[0]))
    if not port.vm_id or not port.mac or port.carrier:  # a carrier means that some process does hold the tap
        return None, None
    for domain in libvirt["domains"]:
        # If the VM has this MAC address on another tap, the interface is attached and the binding is wrong.
        if domain["uuid"] == port.vm_id and all(interface["mac"] != port.mac for interface in domain["interfaces"]):
            return domain, None
    return None, None


def find_condition(libvirt: Libvirt, domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """Return the condition of a port's VM, from libvirt and from what Nova was asked to do."""
    condition = _classify(libvirt, domain, interface, port)
    if condition in _MAY_BE_WANTED:
        return _disagreement_with_nova(libvirt, domain, port) or _doubt(libvirt, domain, port, condition) or condition
    return condition


def _classify(libvirt: Libvirt, domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """Return the condition of a VM without regard to Nova. Most libvirt states serve as conditions unchanged.

    The interface is only checked if QEMU is alive and libvirt is not busy with the VM, for example migrating it.

    Args:
        interface: The domain's interface for the port, or None if it has none.
    """
    state = domain["state"]
    condition = _BY_REASON.get((state, domain["reason"] or ""), "unknown" if state == "paused" else state)
    if has_ended(domain) and port.runs_on:
        return "elsewhere"
    if domain["reason"] == "failed early" and cannot_start_through_nova(libvirt, domain):
        return "refused"
    if not is_live(domain) or condition == "busy":
        return condition
    return _classify_live(condition, domain, interface, port)


def _classify_live(condition: str, domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """Return the condition of a VM with a QEMU process: a problem with its interface or its process, or else `condition`."""
    if interface is None:
        return "not_attached"
    if _has_lost_tap(interface, port):
        return "cut_off"
    if domain["blocked"] and port.traffic == "refused":
        return "hung"
    if not interface["link_up"]:
        return "link_down"
    return _BLOCKED_BY_TRAFFIC.get(port.traffic, condition) if domain["blocked"] and condition == "running" else condition


def _disagreement_with_nova(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> str | None:
    """Return the condition of a VM that nobody has asked Nova to stop or pause, or None if somebody may have."""
    nova, reason = port.nova, domain["reason"]
    if nova.is_deleted:  # libvirt still has the VM, so it may be another Nova's
        return "disowned" if reason == "unrecorded" else None
    if went_down_with_host(domain, port) or was_shut_down_with_all_others(libvirt, domain, port):
        return "down"
    if _may_have_gone_down_with_host(libvirt, domain, port):
        return "maybe_down"
    if nova.should_run:
        return "shut_down" if reason == "shutdown" else "down"
    return "down" if _is_unexplained_by(nova, domain) else None


def _doubt(libvirt: Libvirt, domain: Domain, port: PortOnHost, condition: str) -> str | None:
    """Return the condition of a VM that nothing shows to be stopped on purpose, or None if something does or nobody has missed it."""
    nova, reason = port.nova, domain["reason"]
    if condition in ("busy", "interrupted") or not may_have_been_stopped_from_outside(libvirt, domain, port.host_ages):
        return None
    if domain["uuid"] in port.unanswered and (domain["ended_s"] or 0) < _MISSED_WITHIN_S:
        return "unverified"
    if not nova.status or nova.is_deleted:  # Nova's own stops and pauses leave these reasons too
        return None if is_live(domain) or reason in ("shutdown", *_ENDED_FROM_OUTSIDE) else "unexplained"
    return None if reason == "shutdown" or _is_accounted_for_by(nova) else "unexplained"


def _is_accounted_for_by(nova: NovaState) -> bool:
    """Return whether Nova was asked to stop a VM, is working on it, or has had it at rest for too long to tell who stopped it."""
    is_at_rest = nova.status in ("SHUTOFF", "VERIFY_RESIZE") and not nova.is_recently_shut_off and not nova.task
    return nova.is_stopped_on_purpose or nova.is_busy or is_at_rest


def _is_unexplained_by(nova: NovaState, domain: Domain) -> bool:
    """Return whether a status other than ACTIVE fails to explain why a VM is stopped or paused."""
    match nova.status:
        case "SHUTOFF":
            return nova.was_found_stopped and has_ended(domain) and domain["reason"] not in _MAY_BE_ENDED_BY_GUEST
        case "ERROR":
            return has_ended(domain) or (nova.is_recent and not nova.task)
        case "MIGRATING":
            return domain["reason"] in ("user", *_ENDED_FROM_OUTSIDE)
        case "VERIFY_RESIZE":  # a VM that was resized while it was stopped has this status too, but no process
            return is_live(domain) and not nova.task
    return False


def went_down_with_host(domain: Domain, port: PortOnHost) -> bool:
    """Return whether a VM that was meant to run has ended with its host, by a crash or by an orderly shutdown."""
    nova, ended_before_boot_s = port.nova, _ended_before_boot_s(domain, port)
    if domain["reason"] == "unrecorded":
        # Its owner would have shut it down, so without Nova only time shows that nobody misses it.
        is_recent = port.host_ages.uptime_s is None or port.host_ages.uptime_s < _MISSED_WITHIN_S
        return not nova.is_stopped_on_purpose if nova.status else is_recent
    if not ended_before_boot_s:
        return False
    # An orderly shutdown of the host looks like the guest's own, except that the boot soon follows, or nova-compute is down and misses it.
    was_just_before_boot = ended_before_boot_s < _HOST_SHUTDOWN_S
    if nova.was_found_stopped:
        return was_just_before_boot or _was_noticed_late(domain, nova)
    return nova.should_run or (was_just_before_boot and nova.status == "VERIFY_RESIZE")


def _may_have_gone_down_with_host(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> bool:
    """Return whether a VM's shutdown before the last boot fits an earlier shutdown of the host as well as its owner's wish.

    That is so if it ended together with other VMs, or if Nova updated it much later and did not report who stopped it.
    """
    nova = port.nova
    if domain["reason"] not in _MAY_BE_ENDED_BY_GUEST or not _ended_before_boot_s(domain, port):
        return False
    if nova.was_found_stopped:
        return len(_shut_down_together(libvirt, domain, port)) > 1
    return nova.is_recently_shut_off and not nova.stopped_by and _was_noticed_late(domain, nova)


def _ended_before_boot_s(domain: Domain, port: PortOnHost) -> float:
    """Return how many seconds before its host's last boot a domain ended, or 0 if it is not known to have ended before it."""
    ended_s, uptime_s = domain["ended_s"], port.host_ages.uptime_s
    return 0 if ended_s is None or uptime_s is None else max(0, ended_s - uptime_s)


def _was_noticed_late(domain: Domain, nova: NovaState) -> bool:
    """Return whether Nova marked a VM as stopped so long after its end that nova-compute cannot have been working then."""
    return (domain["ended_s"] or 0) - (nova.unchanged_s or 0) > _NOVA_NOTICES_S


def was_shut_down_with_all_others(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> bool:
    """Return whether all VMs of a host, of several projects, were shut down at once without Nova. Their guests would not agree on that."""
    if not _no_vm_has_run_since_before(libvirt, domain, port.host_ages):
        return False
    return len({other["project_id"] for other in _shut_down_together(libvirt, domain, port)}) > 1


def _shut_down_together(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> list[Domain]:
    """Return the domains that were shut down without Nova at about the same time as this one, including it; none if it was not."""

    def was_shut_down_then(other: Domain) -> bool:
        nova = port.nova_states.get(other["uuid"] or "", NovaState())
        is_simultaneous = abs((other["ended_s"] or 0) - (domain["ended_s"] or 0)) < _HOST_SHUTDOWN_S
        return other["reason"] in _MAY_BE_ENDED_BY_GUEST and is_simultaneous and (nova.should_run or nova.was_found_stopped)

    return list(filter(was_shut_down_then, libvirt["domains"])) if was_shut_down_then(domain) else []


def _no_vm_has_run_since_before(libvirt: Libvirt, domain: Domain, host_ages: HostAges) -> bool:
    """Return whether every VM that runs on a host is known to have been started after this domain ended."""
    if host_ages.oldest_vm_s is not None and domain["ended_s"] is not None:
        return host_ages.oldest_vm_s < domain["ended_s"]
    return not any(map(is_live, libvirt["domains"]))


def _has_lost_tap(interface: Interface, port: PortOnHost) -> bool:
    """Return whether QEMU no longer holds the tap open. If the kernel does not show that, go by a missing tap or carrier."""
    if interface["held"] is not None:
        return not interface["held"]
    return port.tap_exists is False or port.carrier is False


def refuses_novas_tap(libvirt: Libvirt) -> bool | None:
    """Return whether this libvirt release refuses a tap that Nova has already created, or None if the release is unknown."""
    major = (libvirt["version"] or "").partition(".")[0][:4]
    return int(major) >= _FIRST_REFUSING_RELEASE if major.isdecimal() else None


def has_managed_tap(domain: Domain) -> bool:
    """Return whether libvirt creates and deletes one of a domain's taps."""
    return any(interface["managed"] for interface in domain["interfaces"])


def cannot_start_through_nova(libvirt: Libvirt, domain: Domain) -> bool:
    """Return whether libvirt manages one of a domain's taps, and would refuse the tap that Nova creates beforehand."""
    return has_managed_tap(domain) and bool(refuses_novas_tap(libvirt))
