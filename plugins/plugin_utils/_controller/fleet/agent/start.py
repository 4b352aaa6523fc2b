# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How far each agent has come in its start. It logs the end of its start, if at all, seconds before it has added its ports."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Literal

from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

Stage = Literal["connecting", "setting_up", "started"]


class AgentStart(HostEntry, kw_only=True):
    running: Annotated[bool | None, "An agent process is running."] = None
    uptime_s: Annotated[int | None, "Its age, in seconds."] = None
    stage: Annotated[Stage | None, "connecting: it waits for ZooKeeper; setting_up: its datapath and ports are not ready."] = None
    zookeeper_servers: Annotated[list[str] | None, "The servers that it waits for."] = None


_START_S = 60  # the watchdog allows a start this long


@fleet_fact("agent_starts")
def build_agent_starts(fleet: Fleet) -> Built[Iterable[AgentStart]]:
    """The stage of each agent's start."""
    return map(_start, fleet.agents), about(evidence=["agent.processes", "agent.log", "nsdb.sessions", "overlay.datapath"])


def _start(host: Host) -> AgentStart:
    agent = host.agent
    stage = _stage(host)
    return AgentStart(
        host=host.name,
        running=agent["running"],
        uptime_s=agent["uptime_s"],
        stage=stage,
        zookeeper_servers=host.agent_config["zookeeper_servers"] if stage == "connecting" else None,
        reason=None if stage else host.reason("agent") or None,
    )


def _stage(host: Host) -> Stage | None:
    agent = host.agent
    if agent["starting"]:
        return "connecting" if host.nsdb["zookeeper_sessions"] == 0 else "setting_up"
    is_young = agent["uptime_s"] is not None and agent["uptime_s"] < _START_S
    if is_young and _has_ports_to_add(host):
        return "setting_up"
    return None if agent["starting"] is None else "started"


def _has_ports_to_add(host: Host) -> bool:
    """Whether the datapath lacks all tunnel ports or all taps. One missing port among others is no sign of a start."""
    if host.port_names is None:
        return False
    taps = host.taps
    return not host.tunnel_ports or (bool(taps) and host.port_names.isdisjoint(taps))
