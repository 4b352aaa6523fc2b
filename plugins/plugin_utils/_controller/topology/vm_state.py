# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the state of the VM on a bound port, with who has to act and how. Start with find_vm_state()."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from msgspec import Struct

from ....module_utils._host.vm.libvirt import Domain, Interface, Libvirt
from ..texts.shell import Command, advice, quoted
from .vm_condition import (
    PortOnHost,
    cannot_start_through_nova,
    find_condition,
    find_domain,
    has_ended,
    has_managed_tap,
    is_live,
    refuses_novas_tap,
    was_shut_down_with_all_others,
    went_down_with_host,
)

ActionOwner = Literal["operator", "tenant", "guest"]
VmStatus = Literal["pass", "info", "warn", "fail", "unknown"]


class VmState(Struct, frozen=True):
    """The state of a VM, with a description and a remedy for the report."""

    condition: str  # a key of _CONDITIONS
    outcome: VmStatus  # for the fleet's health: a tenant's choice or a problem inside the VM never fails
    owner: ActionOwner | None  # None if nobody has to act, or it is not known who
    text: str  # follows the VM's name: "is paused on compute1"
    remedy: str  # whole sentences; empty if there is nothing to do
    domain: Domain

    @property
    def explains_tap(self) -> bool:
        """Whether a missing or unattached tap is only a consequence of this state."""
        return has_ended(self.domain) or self.condition in ("cut_off", "not_attached", "busy")

    @property
    def may_be_outage(self) -> bool:
        """Whether the VM does not run, and that fits an outage as well as its owner's wish."""
        is_oddly_paused = self.condition == "unknown" and self.domain["state"] == "paused"
        return is_oddly_paused or self.condition in ("maybe_down", "unverified", "disowned")


class _Condition(Struct, frozen=True):
    """The template of a VmState. _template_values() supplies the placeholders in `text` and `remedy`."""

    outcome: VmStatus
    owner: ActionOwner | None
    text: str
    remedy: str = ""


_CONDITIONS = {
    "running": _Condition("pass", None, "is running on {host}"),
    "unknown": _Condition("unknown", None, "is in an unknown state on {host}: {reason}", "Run `virsh domstate --reason {name}` on {host}."),
    "busy": _Condition("info", None, "is paused on {host} while libvirt works on it ({reason})", "Check again in a few minutes."),
    "stopped": _Condition("info", "tenant", "is stopped on {host}", "If it should run: {start}"),
    "shut_down": _Condition(
        "warn",
        "guest",
        "was shut down on {host}, probably by its own operating system, and Nova has not noticed",
        "If Nova goes on showing it as running, check nova-compute on {host}. Its owner can then start it again.",
    ),
    "suspended": _Condition("info", "tenant", "is suspended on {host}", "If it should run: {start}"),
    "paused": _Condition("info", "tenant", "is paused on {host}", "If it should run: {unpause}"),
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
    "hung": _Condition(
        "fail",
        "operator",
        "hangs on {host}: its QEMU process is blocked in the kernel, and its tap drops all packets for it",
        "Check the storage of its disks, and the kernel log on {host}. The VM goes on by itself once the storage responds.",
    ),
    "maybe_hung": _Condition(
        "warn",
        None,
        "may hang on {host}: its QEMU process is blocked in the kernel, and its tap is idle",
        "Check whether the VM responds. If it does not, check the storage of its disks, and the kernel log on {host}.",
    ),
    "waiting": _Condition(
        "unknown",
        None,
        "may hang on {host}: its QEMU process is blocked in the kernel, and its traffic was not measured",
        "Check whether the VM responds, or run again.",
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
    "down": _Condition("fail", "operator", "{went_down}", "{restore} {find_out_why}"),
    "maybe_down": _Condition(
        "unknown",
        None,
        "was shut down before the last boot of {host}, either by its owner or with the host",
        "Compare `last -x shutdown` on {host} with `openstack server event list {uuid}`. If it should run: {start}",
    ),
    "unexplained": _Condition(
        "warn",
        None,
        "does not run on {host}, and nothing shows that its owner has stopped it",
        "Read {log} on {host}, and `openstack server event list {uuid}`. If it should run: {revive}",
    ),
    "unverified": _Condition(
        "unknown",
        None,
        "does not run on {host}, and Nova could not tell whether it should",
        "Check it in Nova: `openstack server show {uuid}`. If it should run: {revive}",
    ),
    "disowned": _Condition(
        "unknown",
        None,
        "was never shut down on {host} and does not run, and Nova does not know it: it was deleted, or belongs to another Nova",
        "Look for it in every region with `openstack server show {uuid}`. If it should run: {start}",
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
        "{in_nova} Unless it is starting, stopping or migrating, bind the port where Nova has it, or stop the leftover VM.",
    ),
}


def find_vm_state(libvirt: Libvirt | None, port: PortOnHost) -> VmState | None:
    """Determine the state of a port's VM from the libvirt facts of the host that the port is bound to.

    A stopped or suspended VM gets the outcome "unknown" if it could be running on a host that was not checked.

    Returns:
        The state, or None if there are no libvirt facts or no domain belongs to the port.
    """
    if libvirt is None:
        return None
    domain, interface = find_domain(libvirt, port)
    if domain is None:
        return None
    name = find_condition(libvirt, domain, interface, port)
    condition = _CONDITIONS[name]
    outcome = condition.outcome
    text = condition.text
    if name in ("stopped", "suspended", "unexplained") and port.unchecked_hosts:
        outcome = "unknown"
        text += "; whether it runs on {unchecked_hosts} was not checked"
    values = _template_values(libvirt, domain, interface, port)
    remedy = condition.remedy.format_map(values).strip()
    about_port = (port.host, port.tap, port.nova.summary, port.runs_on, port.unchecked_hosts)
    if "`" in "".join(map(str, (domain["name"], domain["uuid"], domain["reason"], libvirt["version"], *about_port))):
        remedy = remedy.replace("`", "'")  # backticks mark commands, which a value from a host must not be able to forge
    return VmState(name, outcome, condition.owner, text.format_map(values), remedy, domain)


def _template_values(libvirt: Libvirt, domain: Domain, interface: Interface | None, port: PortOnHost) -> dict[str, str | None]:
    """Return the values for the placeholders in _CONDITIONS. Values that appear in commands are quoted for the shell."""
    return {
        "host": port.host,
        "tap": quoted(port.tap),
        "name": quoted(domain["name"]),
        "uuid": quoted(domain["uuid"] or ""),
        "log": f"/var/log/libvirt/qemu/{domain['name']}.log",
        "pid_file": quoted(f"/var/run/libvirt/qemu/{domain['name']}.pid"),
        "reason": domain["reason"],
        "version": libvirt["version"],
        "loss": "deleted and created again" if port.tap_exists else "deleted",
        "runs_on": _format_possible_hosts(port.runs_on),
        "unchecked_hosts": _format_possible_hosts(port.unchecked_hosts),
        "start": _how_to_start(libvirt, domain, port),
        "unpause": _how_to_unpause(domain, port),
        "revive": _how_to_unpause(domain, port) if is_live(domain) else _how_to_start(libvirt, domain, port),
        "went_down": _how_it_went_down(libvirt, domain, port),
        "restore": _how_to_restore(libvirt, domain, port),
        "find_out_why": _how_to_find_out_why(domain, port),
        "in_nova": _state_in_nova(domain, port),
        "restart": _how_to_restart(domain, interface, port),
        "caution": _nova_tap_warning(libvirt),
    }


def _format_possible_hosts(hosts: Sequence[str]) -> str:
    """Format host names as alternatives: "a", "a or b", "a or 2 other hosts"."""
    return " or ".join(hosts) if len(hosts) <= 2 else f"{hosts[0]} or {len(hosts) - 1} other hosts"


def _nova_tap_warning(libvirt: Libvirt) -> str:
    """Return a warning against Nova operations that fail with libvirt 9.0 or later, or "" if libvirt is known to be older."""
    if refuses_novas_tap(libvirt) is False:
        return ""
    return "With libvirt 9.0 or later, do not hard-reboot it or attach a port through Nova: libvirt refuses the tap that Nova creates."


def start_caution(libvirt: Libvirt | None) -> str:
    """Return the warning that follows a command to start a VM through Nova, or "" if libvirt is known to be older than 9.0."""
    if libvirt and refuses_novas_tap(libvirt) is False:
        return ""
    return "This fails with libvirt 9.0 or later, which refuses the tap that Nova creates."


def _state_in_nova(domain: Domain, port: PortOnHost) -> str:
    """Write a sentence with the VM's state in Nova, or with the command that shows it if Nova did not report it."""
    if port.nova.summary:
        return f"Nova shows it as {port.nova.summary}."
    return advice(t"Check it in Nova first: `openstack server show {domain['uuid'] or ''}`.")


def _how_it_went_down(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> str:
    """Describe a VM that should run and does not, as a clause that follows its name."""
    is_contradicted = port.nova.status not in ("", "SHUTOFF", "ERROR")
    contradiction = f", although Nova shows it as {port.nova.status}" if is_contradicted else ""
    if went_down_with_host(domain, port):
        return f"went down with its host {port.host} and was not started again{contradiction}"
    if was_shut_down_with_all_others(libvirt, domain, port):
        return f"was shut down like all VMs on {port.host}, and not through Nova{contradiction}"
    if port.nova.status == "ERROR":
        return f"has not run on {port.host} since an error in Nova"
    if not domain["reason"] and has_ended(domain):
        return f"has ended on {port.host} without a logged reason{contradiction or ', and its owner has not stopped it'}"
    verb = "paused" if is_live(domain) else "stopped"
    reason = f" (reason: {domain['reason']})" if domain["reason"] else ""
    return f"was {verb} through libvirt on {port.host}{reason}{contradiction or ', and not by its owner'}"


def _how_to_restore(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> str:
    """Write the advice for a VM that should run and does not. Nova starts only a VM that it knows to be stopped."""
    name, uuid = domain["name"], domain["uuid"] or ""
    if is_live(domain):
        return advice(t"Run `virsh resume {name}` on {port.host}, unless a backup or another job is still working on it.")
    if cannot_start_through_nova(libvirt, domain):
        return advice(
            t"Run `virsh start {name}` on {port.host}: this libvirt refuses a start through Nova. Nova stops it again if it is SHUTOFF."
        )
    if not port.nova.status:
        return f"Start it, unless its owner has stopped it since: {_how_to_start(libvirt, domain, port)}".strip()
    # Nova refuses a reboot in the other states, and would discard the memory of a saved VM.
    can_reboot = (port.nova.is_active_and_idle or port.nova.status == "ERROR") and domain["reason"] != "saved"
    if port.nova.status != "SHUTOFF" and not can_reboot:
        return advice(t"Run `virsh start {name}` on {port.host}.")
    caution = start_caution(libvirt) if has_managed_tap(domain) else ""
    action = Command("reboot --hard" if can_reboot else "start")
    return advice(t"Run `openstack server {action} {uuid}`, which needs nova-compute on {port.host}. {caution}").strip()


def _how_to_find_out_why(domain: Domain, port: PortOnHost) -> str:
    """Write a sentence on where to find the reason for the outage of a VM, or on how to prevent the next."""
    if went_down_with_host(domain, port):
        return "To have VMs start with their host, set resume_guests_state_on_host_boot in nova.conf."
    if port.nova.status == "ERROR":
        return advice(t"Nova's fault is in the output of `openstack server show {domain['uuid'] or ''}`.")
    if port.nova.task:
        return f"Search nova-compute's log on {port.host} for what its task is waiting for."
    if not domain["reason"] and has_ended(domain):
        return f"Then look for a crash of QEMU in the kernel log on {port.host}."
    return f"Then find out what uses libvirt on {port.host} besides Nova."


def _how_to_unpause(domain: Domain, port: PortOnHost) -> str:
    """Write the advice for a paused VM. Nova unpauses only a VM that it knows to be paused."""
    through_nova = advice(t"`openstack server unpause {domain['uuid'] or ''}`")
    through_libvirt = advice(t"`virsh resume {domain['name']}` on {port.host}")
    if port.nova.task:
        return "wait until Nova has finished working on it, and check again."
    if port.nova.status == "PAUSED":
        return f"{through_nova}."
    if port.nova.status:
        return f"{through_libvirt}, because Nova does not show it as paused."
    return f"{through_nova}. If Nova does not show it as paused, run {through_libvirt}."


def _how_to_start(libvirt: Libvirt, domain: Domain, port: PortOnHost) -> str:
    """Write the advice for starting or resuming a VM: through Nova if possible, otherwise with virsh.

    If libvirt manages the tap, release 9.0 and later refuse the tap that Nova creates beforehand.
    """
    if cannot_start_through_nova(libvirt, domain):
        return advice(
            t"this libvirt refuses a start through Nova, so the tenant cannot do that. "
            t"The operator can, with `virsh start {domain['name']}` on {port.host}. Nova stops it again unless it has the VM as active."
        )
    verb = "resume" if domain["reason"] == "saved" else "start"
    caution = start_caution(libvirt) if has_managed_tap(domain) else ""
    return advice(t"`openstack server {verb} {domain['uuid'] or ''}`. {caution}")


def _how_to_restart(domain: Domain, interface: Interface | None, port: PortOnHost) -> str:
    """Write the advice for restarting a VM that has lost its tap.

    The command uses virsh and not Nova, because that works with every libvirt release. If the tap is missing and libvirt does not manage
    it, the command creates the tap first.
    """
    if not domain["defined"]:
        return "Restart it with the program that created it: libvirt has no definition of it."
    name = quoted(domain["name"])
    tap = quoted(port.tap)
    command = f"virsh destroy {name} && virsh start {name}"
    if interface and not interface["managed"] and not port.tap_exists:
        command = f"ip tuntap add {tap} mode tap && ip link set {tap} up && {command}"
    return advice(t"Run `{Command(command)}` on {port.host}. This is a power cut for the VM, so ask its owner first.")
