# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""OOM kills and other problems in each host's kernel log."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated

from .....module_utils._host.facts._messages import MessageGroup
from .....module_utils._host.facts.kernel_log import Event
from ...model import duration
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..log_messages import is_repeating
from .programs import possible_programs


class KernelTroubles(HostEntry):
    killed: Annotated[list[str] | None, "Programs that were killed because memory ran out, with how long ago (in words)."]
    programs: Annotated[list[str] | None, "Whose programs they were: agent, bgp, vm, zookeeper, cassandra, api."]
    troubles: Annotated[list[str] | None, "Other trouble, in words: what, where, how long ago."]
    signatures: Annotated[list[str] | None, "Ids of the kernel's messages behind that trouble; also agent_crashed, bgp_crashed, …"]
    serious: Annotated[bool | None, "Some of it does not happen on healthy hosts."]
    losses: Annotated[list[str] | None, "Messages that keep coming and mean that packets are lost, with their rates."]
    repeated: Annotated[list[str] | None, "Messages that keep coming and may or may not matter, with their rates."]
    log_read: Annotated[bool, "The kernel's log was read."]


_HOUR_S = 3600
_DAY_S = 86400
# Kernel log signatures that indicate a current problem, with their descriptions.
_TROUBLES = {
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
}
# Healthy hosts also log these, so they only count if they explain a failure.
_CLUES = {
    "segfault": "{} crashed (segfault)",
    "syn_flood": "the listen queue of port {} overflowed",
    "transceiver_rejected": "a driver rejected a transceiver (unsupported SFP module)",
    "allocation_failed": "the kernel could not allocate memory",
}
_DESCRIPTIONS = {**_TROUBLES, **_CLUES}
# Packets are lost each time, so these are a fault while they keep coming.
_LOSSES = ("netdev_watchdog", "card_failed", "soft_lockup", "conntrack_full", "neighbour_table_full")
# A clue that keeps coming is worth a warning, like a message without a signature.
_NOTABLE_IF_REPEATED = (None, "allocation_failed")
# The names that the process list has for each Java program.
_JAVA_PROCESSES = {"agent": ("agent",), "zookeeper": ("zookeeper",), "cassandra": ("cassandra",), "api": ("cluster", "tomcat")}


@fleet_fact("kernel_troubles")
def build_kernel_troubles(fleet: Fleet) -> Built[Iterable[KernelTroubles]]:
    """What the kernel of every host reported within the last hour."""
    return map(_kernel_troubles, fleet.hosts), about(evidence=["underlay.kernel_log"])


def _kernel_troubles(host: Host) -> KernelTroubles:
    log = host.facts["kernel_log"]
    if log is None:
        return KernelTroubles(
            host=host.name,
            killed=None,
            programs=None,
            troubles=None,
            signatures=None,
            serious=None,
            losses=None,
            repeated=None,
            log_read=False,
            reason=host.why("kernel_log"),
        )
    events = _relevant_events(host, log["events"])
    kills = list(filter(_is_oom_kill, events))
    troubles = [event for event in events if event["signature"] in _DESCRIPTIONS]
    signatures = {event["signature"] for event in troubles}
    repeating = list(filter(is_repeating, log["messages"]))
    return KernelTroubles(
        host=host.name,
        killed=[f"{kill['subject']} {_ago(kill)}" for kill in kills],
        programs=sorted(_ended_programs(host, kills)),
        troubles=list(map(_describe, troubles)),
        signatures=sorted(signatures | _crash_signatures(host, troubles)),
        serious=not signatures.isdisjoint(_TROUBLES),
        losses=[_quote(group) for group in repeating if group["signature"] in _LOSSES],
        repeated=[_quote(group) for group in repeating if group["signature"] in _NOTABLE_IF_REPEATED],
        log_read=True,
        reason=None,
    )


def _relevant_events(host: Host, events: list[Event]) -> list[Event]:
    """The events of the last hour. While a service is down, also those of the last day that may have stopped it."""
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


def _is_oom_kill(event: Event) -> bool:
    return event["signature"] == "oom_kill" and bool(event["subject"])


def _may_stop_a_service(event: Event) -> bool:
    killed_java = _is_oom_kill(event) and event["subject"] == "java"
    return killed_java or event["signature"] == "read_only_file_system"


def _has_stopped_service(host: Host) -> bool:
    running_by_group = {
        "compute": host.agent["running"],
        "gateway": host.agent["running"],
        "zookeeper": host.zookeeper["running"],
        "cassandra": host.cassandra["running"],
        "api": host.api["running"],
    }
    return any(running_by_group.get(group) is False for group in host.groups)


def _crash_signatures(host: Host, events: list[Event]) -> set[str]:
    """A signature such as "bgp_crashed" for each of the cloud's programs that had a segfault."""
    segfaults = [event for event in events if event["signature"] == "segfault"]
    return {f"{program}_crashed" for program in _ended_programs(host, segfaults)}


def _ended_programs(host: Host, events: list[Event]) -> set[str]:
    """The programs that the killed or crashed processes may have been, excluding any that have been running since before."""
    programs = set()
    for event in events:
        for program in possible_programs(str(event["subject"]), host):
            if not _has_survived(host, program, event):
                programs.add(program)
    return programs


def _has_survived(host: Host, program: str, event: Event) -> bool:
    ages = {process["program"]: process["age_s"] or 0 for process in host.processes}
    event_age_s = event["age_s"] or 0
    return any(ages.get(name, 0) > event_age_s for name in _JAVA_PROCESSES.get(program, ()))


def _describe(event: Event) -> str:
    description = _DESCRIPTIONS[event["signature"]].format(event["subject"] or "one")
    return f"{description} {_ago(event)}"


def _quote(group: MessageGroup) -> str:
    return f'"{group["message"]}" ({group["count"]} times in {duration(max(1, group["span_s"]))})'


def _ago(event: Event) -> str:
    minutes = max(0.0, event["age_s"] or 0.0) / 60
    return f"{minutes:.0f} min ago"
