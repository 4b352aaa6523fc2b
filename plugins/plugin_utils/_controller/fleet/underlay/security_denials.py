# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The SELinux and AppArmor denials that affected the cloud's services in the last hour."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Annotated, Literal

from .....module_utils._host.underlay.security import Denial, Security
from ...three_valued import certain
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..vm.guests import vm_condition_of_tap
from .kernel_messages import possible_programs

System = Literal["selinux", "apparmor"]


class SecurityDenials(HostEntry, kw_only=True):
    """The mode and recent denials of SELinux or AppArmor on one host."""

    system: Annotated[str, "selinux or apparmor."]
    mode: Annotated[str | None, "enforcing, permissive or disabled (SELinux); enabled or disabled (AppArmor)."] = None
    refused: Annotated[list[str] | None, "Enforced denials: program, action, object."] = None
    noted: Annotated[list[str] | None, "Denials that were logged but not enforced."] = None
    programs: Annotated[list[str], "The services that had an action denied: agent, bgp, vm, zookeeper, cassandra, api."]
    log_read: Annotated[bool, "The log was read, or a denial was found anyway."]


_SYSTEMS: tuple[System, ...] = ("selinux", "apparmor")
_RECENT_S = 3600
# AppArmor profiles and SELinux types of VMs.
_VM_LABELS = ("libvirt-", "svirt", "virt_")
_NETWORK_OBJECT = re.compile(r"\btun|\btap|\bnet\b|netif|net_(?:admin|raw|bind)|(?:tcp|udp|rawip|packet|netlink\w*)_socket|\binet")
# Profiles and types of containers, whose denials don't affect the host's services.
_CONTAINER_LABELS = re.compile(
    r"docker-default|containers-default|cri-containerd|crio-default|lxc-|lxd-|snap\.|container\w*_t$|spc_t$|svirt_lxc_net_t$"
)


@fleet_fact("access_control")
def build_access_control(fleet: Fleet) -> Built[Iterable[SecurityDenials]]:
    """List each host's SELinux and AppArmor denials for the cloud's services in the last hour."""
    entries = [_summarise_denials(host, system) for host in fleet.hosts for system in _SYSTEMS]
    return entries, about(evidence=["underlay.security", "underlay.kernel_log"])


def _summarise_denials(host: Host, system: System) -> SecurityDenials:
    """Summarise a host's recent SELinux or AppArmor denials, separating enforced ones from those that were only logged.

    If the evidence is incomplete, an empty list of denials becomes None (unknown).
    """
    security = host.facts["security"]
    if security is None:
        return SecurityDenials(host=host.name, system=system, programs=[], log_read=False, reason=host.why_missing("security"))
    mode = _mode(security, system)
    is_enforcing = mode in ("enforcing", "enabled")
    # Without logs the result is unknown, unless nothing is enforced.
    is_complete = security[system] is not None and (host.collection_state("security") == "known" or not is_enforcing)
    enforced = []
    only_logged = []
    programs: set[str] = set()
    for denial in security["denials"]:
        if not _is_relevant(denial, system, host):
            continue
        if _was_enforced(denial, is_enforcing):
            enforced.append(_describe(denial))
            programs.update(_affected_programs(denial, host))
        elif denial["enforced"] is False:
            only_logged.append(_describe(denial))
    return SecurityDenials(
        host=host.name,
        system=system,
        mode=mode,
        refused=certain(enforced, is_complete),
        noted=certain(only_logged, is_complete),
        programs=sorted(programs),
        log_read=bool(enforced) or is_complete,
        reason=None if is_complete else host.why_missing("security"),
    )


def _mode(security: Security, system: System) -> str | None:
    """Return SELinux's mode, or "enabled" or "disabled" for AppArmor; None if it is unknown."""
    if system == "selinux":
        selinux = security["selinux"]
        return selinux["mode"] if selinux else None
    apparmor = security["apparmor"]
    if apparmor is None:
        return None
    return "enabled" if apparmor["enabled"] else "disabled"


def _is_relevant(denial: Denial, system: System, host: Host) -> bool:
    """Return whether a denial is recent, comes from this security system, and affects one of the cloud's services.

    A denial that only affects a VM counts if it concerns networking, or if a VM on the host has lost its tap.
    """
    is_recent = denial["age_s"] is not None and denial["age_s"] <= _RECENT_S
    if not is_recent or denial["system"] != system:
        return False
    programs = set(_affected_programs(denial, host))
    if programs == {"vm"}:
        # Healthy VMs are denied all sorts of files, such as udev's data of USB devices.
        return _is_about_network(denial) or _has_detached_tap(host)
    return bool(programs)


def _is_about_network(denial: Denial) -> bool:
    """Return whether a denial concerns a network resource, such as a tap device, a socket or a network capability."""
    return any(_NETWORK_OBJECT.search(text or "") for text in (denial["object"], denial["object_class"], denial["action"]))


def _has_detached_tap(host: Host) -> bool:
    """Return whether the host has a tap that is up but has no carrier, and whose VM is not known to be stopped or suspended."""
    detached = (name for name, tap in host.taps.items() if tap["admin_up"] and tap["carrier"] is False)
    return any(vm_condition_of_tap(host, name) not in ("stopped", "suspended", "unexplained") for name in detached)


def _was_enforced(denial: Denial, system_is_enforcing: bool) -> bool:
    """Return whether a denial blocked the action, going by the system's mode if the log entry does not specify it."""
    if denial["enforced"] is None:
        return system_is_enforcing
    return denial["enforced"]


def _affected_programs(denial: Denial, host: Host) -> list[str]:
    """Return the cloud services, such as "agent", "bgp" or "vm", to which the denied process may belong.

    Processes in containers belong to none. On a gateway, `ip` counts as BGP, because the agent uses it to set up the BGP namespaces.
    """
    process_name = denial["command"] or ""
    labels = (denial["subject"] or "").split(":")
    if any(map(_CONTAINER_LABELS.match, labels)):
        return []
    programs = possible_programs(process_name, host)
    if process_name == "ip" and host.is_in("gateway"):
        programs.append("bgp")
    if host.is_in("compute") and any(label.startswith(_VM_LABELS) for label in labels):
        programs.append("vm")
    return programs


def _describe(denial: Denial) -> str:
    """Format a denial as "program action object", leaving out unknown parts."""
    parts = (denial["command"], denial["action"], denial["object"])
    return " ".join(filter(None, parts))
