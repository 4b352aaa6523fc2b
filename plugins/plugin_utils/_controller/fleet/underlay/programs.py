# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which of the cloud's programs a process belongs to, when the kernel reports only its name."""

from __future__ import annotations

from ..hosts import Host

# The kernel limits process names to 15 characters. "java" is attributed by the host's roles.
_PROCESS_NAMES = {
    "bgp": ("bgpd", "zebra", "vtysh", "watchquagga", "watchfrr", "staticd", "bgpd_io", "bgpd_ka"),
    "vm": ("qemu-kvm", "qemu-system-x86", "qemu-system-x8", "libvirtd", "virtqemud"),
    "agent": ("wdog", "midolman"),
}
_JAVA_OF_GROUP = {"compute": "agent", "gateway": "agent", "zookeeper": "zookeeper", "cassandra": "cassandra", "api": "api"}


def possible_programs(process_name: str, host: Host) -> list[str]:
    """The programs that a process of this name may be: agent, api, bgp, cassandra, vm or zookeeper."""
    if process_name == "java":
        return [_JAVA_OF_GROUP[group] for group in host.groups if group in _JAVA_OF_GROUP]
    return [program for program, names in _PROCESS_NAMES.items() if process_name in names]
