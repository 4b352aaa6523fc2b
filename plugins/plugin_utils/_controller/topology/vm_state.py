# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of the guest behind a bound port, whose matter it is, and what to do."""

from __future__ import annotations

import shlex
from collections.abc import Container, Sequence
from typing import Literal

from msgspec import Struct

from ....module_utils._host.vm.libvirt import Domain, Interface, Libvirt
from .explain import names
from .model import Topology

ActionOwner = Literal["operator", "tenant", "guest"]
Outcome = Literal["pass", "info", "warn", "fail", "unknown"]


class PortOnHost(Struct, frozen=True):
    """A bound port, and what is known about it apart from its own host's libvirt."""

    host: str
    tap: str
    tap_exists: bool | None = None
    carrier: bool | None = None  # None too if the tap is administratively down
    vm_id: str | None = None  # Neutron's device_id
    mac: str | None = None  # in Neutron
    runs_on: Sequence[str] = ()  # other hosts that run its guest
    unseen: Sequence[str] = ()  # other hosts that could run it unnoticed


class VmState(Struct, frozen=True):
    condition: str  # a key of _CONDITIONS
    outcome: Outcome  # for the fleet, which a tenant's choice or a guest's insides never make faulty
    owner: ActionOwner | None  # None if nobody has to act, or it is not known who
    text: str  # follows the server's name: "is paused on compute1"
    remedy: str  # whole sentences; empty if there is nothing to do
    domain: Domain

    @property
    def explains_tap(self) -> bool:
        """Whether a missing or unattached tap is only a consequence of this state."""
        return has_ended(self.domain) or self.condition in ("cut_off", "not_attached", "busy")


class _Condition(Struct, frozen=True):
    outcome: Outcome
    owner: ActionOwner | None
    text: str
    remedy: str = ""


_FIRST_REFUSING_RELEASE = 9

_CONDITIONS = {
    "running": _Condition("pass", None, "is running on {host}"),
    "unknown": _Condition("unknown", None, "is in an unknown state on {host}: {reason}", "Run `virsh domstate --reason {name}` on {host}."),
    "busy": _Condition("info", None, "is paused on {host} while libvirt works on it ({reason})", "Check again in a few minutes."),
    "stopped": _Condition("info", "tenant", "is stopped on {host}", "If it should run: {start}"),
    "suspended": _Condition("info", "tenant", "is suspended on {host}", "If it should run: {start}"),
    "paused": _Condition(
        "info",
        "tenant",
        "is paused on {host}",
        "If it should run: `openstack server unpause {uuid}`. If Nova does not show it as paused, run `virsh resume {name}` on {host}.",
    ),
    "halted": _Condition(
        "info",
        "guest",
        "is halted on {host} because of its own operating system ({reason})",
        "Its owner should read its console: `openstack console log show {uuid}`.",
    ),
    "blocked": _Condition(
        "fail",
        "operator",
        "was paused by an error on {host} ({reason})",
        "Check its storage and {log} on {host}. Then run `virsh resume {name}` there.",
    ),
    "frozen": _Condition(
        "fail",
        "operator",
        "is frozen on {host}: its QEMU process was stopped by a signal",
        "Run `pkill -CONT -F {pid_file}` on {host}.",
    ),
    "link_down": _Condition(
        "fail",
        "operator",
        "is cut off on {host}: the link of {tap} is set down in libvirt",
        "Unless it was isolated on purpose, run `virsh domif-setlink {name} {tap} up` on {host}.",
    ),
    "cut_off": _Condition(
        "fail",
        "operator",
        "is cut off on {host}: {tap} was {loss} while the VM ran",
        "It must still run on {host}, and not be starting, stopping or migrating. "
        "A reboot inside the VM does not help. {restart} If the port stays inactive, the agent has missed the deletion: restart "
        "midolman, which interrupts all VMs on {host}, and then this VM again. {caution}",
    ),
    "not_attached": _Condition(
        "fail",
        "operator",
        "runs on {host} without the interface {tap}, although its port is bound",
        "Search nova-compute's log on {host} for {tap} to see why it is not attached. {caution}",
    ),
    "crashed": _Condition(
        "fail",
        "operator",
        "has crashed on {host}: its QEMU process died or was killed",
        "Look for the reason in {log} and the kernel log on {host}. Then start it: {start}",
    ),
    "stale": _Condition(
        "fail",
        "operator",
        "has crashed on {host}: its QEMU process is gone, and libvirt has not noticed",
        "Start or restart libvirt's daemon on {host}, and read {log}. Then start the VM: {start}",
    ),
    "interrupted": _Condition(
        "warn",
        "operator",
        "is not running on {host} and was never shut down: the host probably restarted",
        "If it should run: {start}",
    ),
    "failed": _Condition("fail", "operator", "failed to start on {host}", "Read {log} and nova-compute's log on {host}. {caution}"),
    "refused": _Condition(
        "fail",
        "operator",
        "failed to start on {host}, probably because libvirt {version} refuses the tap that Nova creates for MidoNet",
        "Confirm it in nova-compute's log on {host} (The {tap} interface already exists): a missing disk looks the same to us. "
        "For a lasting fix, Nova must set managed='no' on the interface's target. Until then: {start}",
    ),
    "elsewhere": _Condition(
        "fail",
        "operator",
        "runs on {runs_on}, but its port is bound to {host}",
        "Check first that it is not starting, stopping or migrating: `openstack server show {uuid}`. "
        "Then bind the port where Nova has it, or stop the leftover VM.",
    ),
}

# By the domain's state and reason. Any other reason of a pause is libvirt's own work, such as a migration or a snapshot.
_BY_REASON = {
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


def is_live(domain: Domain) -> bool:
    """Whether the domain is known to have a QEMU process."""
    return domain["state"] in ("running", "paused", "frozen")


def has_ended(domain: Domain) -> bool:
    """Whether the domain is known to have no QEMU process."""
    return domain["state"] in ("stopped", "crashed", "failed")


def uncollected_hosts(topology: Topology, collected_ids: Container[str | None]) -> list[str]:
    """The sorted names of NSDB's other hosts that may run guests: those with bound taps, and living ones without an uplink."""
    with_taps = {binding.host_id for binding in topology.bindings.known if (binding.interface or "").startswith("tap")}
    gateways = {uplink.host_id for uplinks in topology.uplinks.values() for uplink in uplinks}
    alive = {host.id for host in topology.hosts.values() if host.alive is not False and host.id not in gateways}
    return sorted(names.host(topology, host_id) for host_id in with_taps | alive if host_id not in collected_ids)


def find_vm_state(libvirt: Libvirt | None, port: PortOnHost) -> VmState | None:
    """The state of a port's guest, from the facts of the host that it is bound to. None if libvirt knows no guest of this port.

    A guest that is stopped here has the outcome "unknown" while there are unseen hosts.
    """
    if libvirt is None:
        return None
    domain, interface = _find(libvirt, port)
    if domain is None:
        return None
    name = _condition(libvirt, domain, interface, port)
    condition = _CONDITIONS[name]
    outcome = condition.outcome
    text = condition.text
    if name in ("stopped", "suspended") and port.unseen:
        outcome = "unknown"
        text += "; whether it runs on {unseen} was not checked"
    words = _words(libvirt, domain, interface, port)
    remedy = condition.remedy.format_map(words).strip()
    if "`" in "".join(map(str, (domain["name"], domain["uuid"], domain["reason"], libvirt["version"], port))):
        remedy = remedy.replace("`", "'")  # a value from a host must not start a command
    return VmState(name, outcome, condition.owner, text.format_map(words), remedy, domain)


def _find(libvirt: Libvirt, port: PortOnHost) -> tuple[Domain | None, Interface | None]:
    """The port's domain, and its interface if it has one."""
    users = [(domain, interface) for domain in libvirt["domains"] for interface in domain["interfaces"] if interface["tap"] == port.tap]
    # A port that went to another server can be left in the old one's definition.
    users = [(domain, interface) for domain, interface in users if is_live(domain) or port.vm_id in (None, "", domain["uuid"])]
    if users:
        return max(users, key=lambda user: is_live(user[0]))
    if not port.vm_id or not port.mac or port.carrier:
        return None, None
    for domain in libvirt["domains"]:
        # With this MAC address on another tap, it is the binding that is wrong.
        if domain["uuid"] == port.vm_id and all(interface["mac"] != port.mac for interface in domain["interfaces"]):
            return domain, None
    return None, None


def _condition(libvirt: Libvirt, domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """The key of _CONDITIONS that describes the guest. Most of libvirt's states are keys as they are."""
    state = domain["state"]
    condition = _BY_REASON.get((state, domain["reason"] or ""), "busy" if state == "paused" else state)
    if has_ended(domain) and port.runs_on:
        return "elsewhere"
    has_managed_tap = any(each["managed"] for each in domain["interfaces"])
    if domain["reason"] == "failed early" and has_managed_tap and _refuses_novas_tap(libvirt):
        return "refused"
    if not is_live(domain) or condition == "busy":
        return condition
    if interface is None:
        return "not_attached"
    if _has_lost_tap(interface, port):
        return "cut_off"
    return condition if interface["link_up"] else "link_down"


def _has_lost_tap(interface: Interface, port: PortOnHost) -> bool:
    if interface["held"] is not None:
        return not interface["held"]
    return port.tap_exists is False or port.carrier is False


def _refuses_novas_tap(libvirt: Libvirt) -> bool | None:
    """Whether this release refuses a tap that exists already; None if the release is unknown."""
    major = (libvirt["version"] or "").partition(".")[0][:4]
    return int(major) >= _FIRST_REFUSING_RELEASE if major.isdecimal() else None


def _words(libvirt: Libvirt, domain: Domain, interface: Interface | None, port: PortOnHost) -> dict[str, str | None]:
    """The values for the texts. Those in commands are quoted for the shell."""
    return {
        "host": port.host,
        "tap": shlex.quote(port.tap),
        "name": shlex.quote(domain["name"]),
        "uuid": shlex.quote(domain["uuid"] or ""),
        "log": f"/var/log/libvirt/qemu/{domain['name']}.log",
        "pid_file": shlex.quote(f"/var/run/libvirt/qemu/{domain['name']}.pid"),
        "reason": domain["reason"],
        "version": libvirt["version"],
        "loss": "deleted and created again" if port.tap_exists else "deleted",
        "runs_on": _some(port.runs_on),
        "unseen": _some(port.unseen),
        "start": _how_to_start(libvirt, domain, port),
        "restart": _how_to_restart(domain, interface, port),
        "caution": _caution(libvirt),
    }


def _some(hosts: Sequence[str]) -> str:
    return " or ".join(hosts) if len(hosts) <= 2 else f"{hosts[0]} or {len(hosts) - 1} other hosts"


def _caution(libvirt: Libvirt) -> str:
    if _refuses_novas_tap(libvirt) is False:
        return ""
    return "With libvirt 9.0 or later, do not hard-reboot it or attach a port through Nova: libvirt refuses the tap that Nova creates."


def _how_to_start(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> str:
    has_managed_tap = any(interface["managed"] for interface in domain["interfaces"])
    if has_managed_tap and _refuses_novas_tap(libvirt):
        return (
            "this libvirt refuses a start through Nova, so the tenant cannot do that. "
            f"The operator can, with `virsh start {shlex.quote(domain['name'])}` on {port.host}. "
            "Nova stops it again unless it has the VM as active."
        )
    verb = "resume" if domain["reason"] == "saved" else "start"
    may_refuse = has_managed_tap and _refuses_novas_tap(libvirt) is None
    caution = "This fails with libvirt 9.0 or later, which refuses the tap that Nova creates." if may_refuse else ""
    return f"`openstack server {verb} {shlex.quote(domain['uuid'] or '')}`. {caution}"


def _how_to_restart(domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """Advice on restarting the guest. It uses virsh and not Nova, because that works with every release of libvirt."""
    if not domain["defined"]:
        return "Restart it with the program that created it: libvirt has no definition of it."
    name = shlex.quote(domain["name"])
    tap = shlex.quote(port.tap)
    command = f"virsh destroy {name} && virsh start {name}"
    if interface and not interface["managed"] and not port.tap_exists:
        command = f"ip tuntap add {tap} mode tap && ip link set {tap} up && {command}"
    return f"Run `{command}` on {port.host}. This is a power cut for the VM, so ask its owner first."
