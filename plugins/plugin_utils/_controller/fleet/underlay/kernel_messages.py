# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find OOM kills and other problems in each host's kernel log. A "signature" is the ID of a known kind of message."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Annotated, cast

from .....module_utils._host.services.messages import MessageGroup
from .....module_utils._host.underlay.kernel_log import Event
from ...model import duration
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..service_blockers import PROGRAMS, Service


class KernelProblems(HostEntry, kw_only=True):
    """The recent problems in one host's kernel log."""

    killed: Annotated[list[str] | None, "Programs that were killed because memory ran out, with how long ago (in words)."] = None
    programs: Annotated[list[str] | None, "The kinds of program that were killed: agent, bgp, vm, zookeeper, cassandra, api."] = None
    troubles: Annotated[list[str] | None, "Other problems, in words: what, where, how long ago."] = None
    signatures: Annotated[list[str] | None, "Ids of the kernel's messages behind those problems; also agent_crashed, bgp_crashed, …"] = None
    still_down: Annotated[bool | None, "One of those programs is not known to be running again."] = None
    serious: Annotated[bool | None, "One of the problems persists, or has hit the network several times."] = None
    losses: Annotated[list[str] | None, "Messages that keep coming and mean that packets are lost, with their rates."] = None
    log_read: Annotated[bool, "The kernel's log was read."]


_HOUR_S = 3600
_DAY_S = 86400
# Kernel log signatures that may explain a failure, with their descriptions.
_PROBLEM_TEXTS = {
    "netdev_watchdog": "the network card {} stopped sending",
    "card_failed": "the network card {} overheated or had a PCIe failure",
    "hung_task": "{} hung",
    "soft_lockup": "a CPU was stuck (soft lockup)",
    "kernel_oops": "a kernel oops occurred",
    "conntrack_full": "the conntrack table is full",
    "neighbour_table_full": "the neighbour table is full",
    "read_only_file_system": "a file system became read-only",
    "disk_error": "I/O errors on {}",
    "tcp_memory_full": "TCP is out of memory",
    "file_table_full": "the open file limit (fs.file-max) was reached",
    "segfault": "{} crashed (segfault)",
    "syn_flood": "the listen queue of port {} overflowed",
    "transceiver_rejected": "a driver rejected a transceiver (unsupported SFP module)",
    "allocation_failed": "the kernel could not allocate memory",
}
# Packets are lost each time, so these are a fault while they keep coming. The conntrack table is measured instead.
_LOSS_SIGNATURES = ("netdev_watchdog", "card_failed", "soft_lockup", "neighbour_table_full")
# The kernel logs these once, and stays in that state.
_LASTING_SIGNATURES = ("card_failed", "read_only_file_system")
_MIN_RECURRENCES = 3
_WITH_OWN_CHECK = ("link_down", "link_up", "bond_link_down", "bond_link_up", "openvswitch_loaded", "apparmor_denied", "selinux_denied")
# The kernel's names for the parts of its network stack, and for the limit that prevents new sockets. Underscores separate words too.
_NETWORK_TERM = re.compile(
    r"(?<![a-z])(?:net|netdev|netdevice|netlink|network|nic|eth|ipv[46]|tcp|udp|icmp|icmpv6|arp|neighbou?r|nf|conntrack|xfrm|ipsec|route|dst"
    r"|bond|bonding|team|vlan|8021q|vxlan|gre|tunnel|tun|tap|veth|vhost|skb|skbuff|gso|qdisc|htb|packets?|mtu|rx|tx|file-max)(?![a-z])",
    re.IGNORECASE,
)


def without_own_check(messages: Iterable[MessageGroup]) -> list[MessageGroup]:
    """Return the kernel messages except those about links, modules and access control, which other checks cover."""
    return [message for message in messages if message["signature"] not in _WITH_OWN_CHECK]


def concerns_network(host: Host, message: str) -> bool:
    """Return whether a kernel message mentions the network stack, one of the host's interfaces, or a NIC's driver or PCI address."""
    if _NETWORK_TERM.search(message):
        return True
    words = {word.strip(":,.()[]") for word in message.split()}
    names_card = any(card["driver"] in words or card["bus"] in words for card in host.facts["link_settings"] or ())
    return names_card or not words.isdisjoint(host.all_links)


@fleet_fact("kernel_troubles")
def build_kernel_troubles(fleet: Fleet) -> Built[Iterable[KernelProblems]]:
    """Summarise the problems that each host's kernel logged within the last hour."""
    return map(_kernel_problems, fleet.hosts), about(evidence=["underlay.kernel_log"])


def _kernel_problems(host: Host) -> KernelProblems:
    """Summarise the recent OOM kills, crashes, packet losses and other known problems in one host's kernel log."""
    log = host.facts["kernel_log"]
    if log is None:
        return KernelProblems(host=host.name, log_read=False, reason=host.why_missing("kernel_log"))
    # An event's signature is the ID of its kind of message, and its subject is the process or device that it names.
    events = _relevant_events(host, log["events"])
    kills = list(filter(_is_oom_kill, events))
    problems = [event for event in events if event["signature"] in _PROBLEM_TEXTS]
    signatures = {event["signature"] for event in problems}
    programs = sorted(_ended_programs(host, kills))
    return KernelProblems(
        host=host.name,
        killed=[f"{kill['subject']} {_ago(kill)}" for kill in kills],
        programs=programs,
        troubles=list(map(_describe_event, problems)),
        signatures=sorted(signatures | _crash_signatures(host, problems)),
        serious=any(map(_is_serious, problems)),
        losses=[_quote_with_rate(group) for group in log["messages"] if _goes_on(group) and group["signature"] in _LOSS_SIGNATURES],
        still_down=any(host.process_age_s(*_process_names(program)) is None for program in programs),
        log_read=True,
    )


def _goes_on(group: MessageGroup) -> bool:
    return group["ongoing"] or group["period_s"] is not None


def _relevant_events(host: Host, events: list[Event]) -> list[Event]:
    """Return the kernel events of the last hour and, while a service is down, those of the last day that may have stopped it."""
    recent = []
    older = []
    for event in events:
        if event["age_s"] is None:
            continue
        if event["age_s"] <= _HOUR_S:
            recent.append(event)
        elif event["age_s"] <= _DAY_S and _may_stop_a_service(event):
            older.append(event)
    if older and _has_stopped_service(host):
        return recent + older
    return recent


def _is_serious(event: Event) -> bool:
    """Return whether a kernel event has caused packet loss repeatedly in the last hour, or leaves the host in a lasting bad state."""
    has_recurred = event["signature"] in _LOSS_SIGNATURES and event["last_hour"] >= _MIN_RECURRENCES
    return has_recurred or event["signature"] in _LASTING_SIGNATURES


def _is_oom_kill(event: Event) -> bool:
    """Return whether a kernel event is an OOM kill that names the killed process."""
    return event["signature"] == "oom_kill" and bool(event["subject"])


def _may_stop_a_service(event: Event) -> bool:
    """Return whether a kernel event could have stopped the agent, the API, ZooKeeper or Cassandra, which all run on Java."""
    killed_java = _is_oom_kill(event) and event["subject"] == "java"
    return killed_java or event["signature"] == "read_only_file_system"


def _has_stopped_service(host: Host) -> bool:
    """Return whether a service that the host's inventory groups require is known not to be running."""
    running_by_group = {
        "compute": host.agent["running"],
        "gateway": host.agent["running"],
        "zookeeper": host.zookeeper["running"],
        "cassandra": host.cassandra["running"],
        "api": host.api["running"],
    }
    return any(running_by_group.get(group) is False for group in host.groups)


def _crash_signatures(host: Host, events: list[Event]) -> set[str]:
    """Return a signature such as "bgp_crashed" for each of the cloud's programs that a segfault among the events may have hit."""
    segfaults = [event for event in events if event["signature"] == "segfault"]
    return {f"{program}_crashed" for program in _ended_programs(host, segfaults)}


def _ended_programs(host: Host, events: list[Event]) -> set[str]:
    """Return the programs, such as "agent", that these OOM kills or crashes may have ended.

    The kernel logs only a process name such as "java", so programs that have been running since before the event are ruled out.
    """
    programs = set()
    for event in events:
        for program in possible_programs(str(event["subject"]), host):
            if not _has_survived(host, program, event):
                programs.add(program)
    return programs


def _has_survived(host: Host, program: str, event: Event) -> bool:
    """Return whether a program has a process that is older than a kill or crash, and so cannot have been its victim."""
    if program == "bgp":  # a gateway may run several BGP daemons, so one old process proves nothing
        return False
    ages = {process["program"]: process["age_s"] or 0 for process in host.processes}
    event_age_s = event["age_s"] or 0
    return any(ages.get(name, 0) > event_age_s for name in _process_names(program))


def _process_names(program: str) -> tuple[str, ...]:
    """Return a program's names in the collected process list; empty for "vm", because that list does not include VMs."""
    return PROGRAMS.get(cast(Service, program), ())


def _describe_event(event: Event) -> str:
    """Describe a kernel event and its age, such as "I/O errors on sda 5 min ago"."""
    device_or_process = event["subject"] or "one"  # a pronoun, if the kernel named neither
    description = _PROBLEM_TEXTS[event["signature"]].format(device_or_process)
    return f"{description} {_ago(event)}"


def _quote_with_rate(group: MessageGroup) -> str:
    """Quote a repeated kernel message, followed by how often it occurred and over what time."""
    if not group["ongoing"]:
        return f'"{group["message"]}" (about every {duration(group["period_s"] or 0)})'
    return f'"{group["message"]}" ({group["count"]} times in {duration(max(1, group["span_s"]))})'


def _ago(event: Event) -> str:
    """Format an event's age, such as "5 min ago"."""
    minutes = max(0.0, event["age_s"] or 0.0) / 60
    return f"{minutes:.0f} min ago"


# The kernel limits process names to 15 characters. "java" is attributed by the host's roles.
_PROCESS_NAMES = {
    "bgp": ("bgpd", "zebra", "vtysh", "watchquagga", "watchfrr", "staticd", "bgpd_io", "bgpd_ka"),
    "vm": ("qemu-kvm", "qemu-system-x86", "qemu-system-x8", "libvirtd", "virtqemud"),
    "agent": ("wdog", "midolman"),
}
_JAVA_PROGRAM_BY_GROUP = {"compute": "agent", "gateway": "agent", "zookeeper": "zookeeper", "cassandra": "cassandra", "api": "api"}


def possible_programs(process_name: str, host: Host) -> list[str]:
    """Return the programs that a process name in the kernel log may refer to: agent, api, bgp, cassandra, vm or zookeeper.

    "java" may be any Java service of the host's inventory groups. The list is empty for a process that is unrelated to the cloud.
    """
    if process_name == "java":
        return [_JAVA_PROGRAM_BY_GROUP[group] for group in host.groups if group in _JAVA_PROGRAM_BY_GROUP]
    return [program for program, names in _PROCESS_NAMES.items() if process_name in names]
