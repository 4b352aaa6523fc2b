# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Processes of MidoNet, its dependencies and conflicting services."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Optional, Pattern, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers._memo import memoised
from . import _daemons
from ._context import Evidence, Missing


class Process(TypedDict):
    program: Annotated[
        str,
        "Its type: agent, agent_minions, watchdog, cluster, tomcat, zookeeper, cassandra, bgpd, ovs_vswitchd, neutron_ovs_agent or qemu.",
    ]
    pid: Annotated[int, "PID."]
    parent_pid: Annotated[int | None, "The parent's PID; null if not shown."]
    age_s: Annotated[int | None, "How long it has been running, in seconds."]


ITEMS: Tuple[str, ...] = (_daemons.PROCESSES,)
GROUPS: Tuple[str, ...] = ()

# The first match wins. Programs are identified only by executable name or Java main class.
_CLASSES: Tuple[Tuple[str, Pattern[str]], ...] = tuple(
    (name, re.compile(rf"(?:^|\s)(?:[a-z0-9_]{{1,40}}\.)+{re.escape(word)}(?:\s|$)"))
    for name, word in (
        ("agent", "Midolman"),
        ("agent_minions", "AgentServicesNode"),
        ("cluster", "ClusterNode"),
        ("tomcat", "Bootstrap"),
        ("zookeeper", "QuorumPeerMain"),
        ("zookeeper", "ZooKeeperServerMain"),
        ("cassandra", "CassandraDaemon"),
    )
)
_FILES: Tuple[Tuple[str, Pattern[str]], ...] = tuple(
    (name, re.compile(pattern))
    for name, pattern in (
        ("watchdog", r"wdog"),
        ("bgpd", r"bgpd"),
        ("ovs_vswitchd", r"ovs-vswitchd"),
        ("neutron_ovs_agent", r"neutron-openvswitch-agent"),
        ("qemu", r"qemu(?:-system-\S+|-kvm)?|kvm"),
    )
)
_INTERPRETERS = re.compile(r"(?:python[0-9.]*|sh|bash|dash|env)")


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per process."""
    found = _daemons.processes(evidence)
    if found is None:
        raise Missing("; ".join(evidence.gaps))
    named = ((program(one["command"]), one) for one in found)
    return [{"program": name, "pid": one["pid"], "parent_pid": one["parent_pid"], "age_s": one["age_s"]} for name, one in named if name]


@memoised
def program(command: str) -> Optional[str]:
    """Identify the program from its command line."""
    words = command.split(None, 3)[:3]
    files = [word.rsplit("/", 1)[-1] for word in words]
    # A script runs as its interpreter's first argument; qemu's guests may be called anything.
    first = files[1:2] if files and _INTERPRETERS.fullmatch(files[0]) else files[:1]
    for name, pattern in _FILES:
        if any(pattern.fullmatch(file) for file in first):
            return name
    if files[:1] and files[0] not in ("java", "jsvc"):
        return None
    return next((name for name, pattern in _CLASSES if pattern.search(command)), None)
