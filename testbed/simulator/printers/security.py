# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""SELinux and AppArmor status files, and denials in audit.log or the kernel log."""

from __future__ import annotations

from simulator.model import Denial, Host
from simulator.printers.system import date_line


def security(host: Host) -> str:
    """Render the host's time, then sections for SELinux, AppArmor and the audit log.

    SELinux hosts run auditd; AppArmor denials go to the kernel log.
    """
    told = host.security
    mode = {"enforcing": "1\n", "permissive": "0\n"}.get(told.selinux, "Disabled\n")
    profiles = "".join(f"{name} ({mode_})\n" for name, mode_ in told.profiles)
    audit = "".join(
        f"type=AVC msg={denial_line(host, one, number)}\n" for number, one in enumerate(told.denials) if one.system == "selinux"
    )
    return (
        f"{date_line(host.clock, '%Y-%m-%d %H:%M:%S %z')}### selinux\n{mode}### apparmor\n{'Y' if told.apparmor else 'N'}\n"
        f"{profiles if told.apparmor else ''}### audit\n{audit}"
    )


def denial_line(host: Host, denial: Denial, number: int) -> str:
    """Render a denial from "audit(" onwards, which is the same in the audit log and the kernel log."""
    epoch = host.clock.now_s + round(host.clock.skew_s) - denial.ago_s
    head = f"audit({epoch}.{denial.ago_s % 1000:03d}:{456 + number}):"
    pid = 1400 + denial.ago_s % 20000
    if denial.system == "selinux":
        return (
            f'{head} avc:  denied  {{ {denial.action} }} for  pid={pid} comm="{denial.command}" name="{denial.target}" dev="dm-0" ino={4000 + number} '
            f"scontext=system_u:system_r:{denial.subject}:s0 tcontext=system_u:object_r:var_t:s0 tclass=file"
            f"{f' permissive={0 if denial.enforced else 1}' if host.redhat_release else ''}"
        )
    return (
        f'{head} apparmor="{"DENIED" if denial.enforced else "ALLOWED"}" operation="{denial.action}" profile="{denial.subject}" name="{denial.target}" '
        f'pid={pid} comm="{denial.command}" requested_mask="r" denied_mask="r" fsuid=0 ouid=0'
    )
