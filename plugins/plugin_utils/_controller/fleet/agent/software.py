# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet's version, log levels and traces on each host."""

from __future__ import annotations

import re
from typing import Annotated, TypedDict

from .....module_utils._host.parsers.rest_traces import Trace
from ..entry import HostEntry
from ..hosts import Entry, Fleet, Host, Lists, about, most_common


class AgentVersion(HostEntry):
    installed: Annotated[bool | None, "Whether the agent's package is installed."]
    version: Annotated[str | None, "Its version, without the distribution's additions."]
    common_version: Annotated[str | None, "The version that most agents have."]
    server_version: Annotated[str | None, "The oldest version of the API's servers."]
    server: Annotated[str, "The host that has it; empty when none is known."]
    same_release: Annotated[bool | None, "Whether the first two numbers are those of most agents."]
    same_version: Annotated[bool | None, "Whether all three are."]
    newer_than_server: Annotated[bool | None, "Whether the agent is newer than the oldest of the API's servers."]


class LogLevel(HostEntry):
    program: Annotated[str, "The program: agent or API server."]
    level: Annotated[str | None, "Level of its root logger, in capitals."]
    source: Annotated[str, "The source: mn-conf or logback.xml."]
    told: Annotated[bool | None, "Whether a level is configured."]


class Tracer(TypedDict):
    host: Annotated[str, "Empty: tracers belong to no single host."]
    name: Annotated[str | None, "Name of the tracer, or its id."]
    key: Annotated[str, "Its id."]
    enabled: Annotated[bool | None, "Whether it is switched on."]
    age_s: Annotated[float | None, "How long ago it was made, in seconds."]
    device_kind: Annotated[str, "What it traces: port, bridge, router or device."]
    device: Annotated[str, "Id of what it traces."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class SoftwareFacts(TypedDict):
    agent_versions: Annotated[
        list[AgentVersion],
        "The release of each agent host's MidoNet, beside that of the others and of the API's servers.",
    ]
    log_levels: Annotated[list[LogLevel], "The log level of each agent and API server."]
    traces: Annotated[list[Tracer] | None, "Trace requests in the API (5.x); null if none were reported."]


# 2:5.2.2-1, 2015.06.1-1.0.el7, 5.2.2~rc0: the release, and its patch where it has one.
_VERSION = re.compile(r"(?:\d+:)?(\d{1,4})\.(\d{1,4})(?:\.(\d{1,4}))?(?!\d)")
_AGENT = ("midolman",)
_SERVER = ("midonet-cluster", "midonet-api")
_SETTINGS = "agent.settings"
_TALKATIVE = ("DEBUG", "TRACE", "ALL")

Version = tuple[int, int, int]


def build(fleet: Fleet) -> Lists:
    return {
        "agent_versions": (_versions(fleet), about("known", "", ("agent.packages",))),
        "traces": (_traces(fleet), _about_traces(fleet)),
        "log_levels": (_levels(fleet), about("known", "", ("agent.settings", "agent.config", "api.config"))),
    }


# --- releases


def _versions(fleet: Fleet) -> list[AgentVersion]:
    found = {host.name: _version(host, _AGENT) for host in fleet.agents}
    common = most_common(version for version in found.values() if version is not None)
    servers = {version: host.name for host in fleet.hosts if host.is_in("api") and (version := _version(host, _SERVER)) is not None}
    oldest = min(servers, key=_order, default=None)
    return [
        {
            "host": host.name,
            "installed": found[host.name] is not None or _is_installed(host),
            "version": _text(found[host.name]),
            "common_version": _text(common),
            "server_version": _text(oldest),
            "server": servers.get(oldest, "") if oldest else "",
            "same_release": _same(found[host.name], common, 2),
            "same_version": _same(found[host.name], common, 3),
            "newer_than_server": _is_newer(found[host.name], oldest),
            "reason": _why(host, found[host.name]),
        }
        for host in fleet.agents
    ]


def _version(host: Host, names: tuple[str, ...]) -> Version | None:
    packages = host.agent["packages"] or ()
    text = next((one["version"] or "" for name in names for one in packages if one["name"] == name), "")
    match = _VERSION.match(text)
    return (int(match.group(1)), int(match.group(2)), int(match.group(3) or 0)) if match else None


def _order(version: Version) -> tuple[int, Version]:
    """Sort key. Releases were numbered 1.x, then by year, then 5.x."""
    return (1 if version[0] > 2000 else 2 if version[0] >= 5 else 0, version)


def _is_newer(version: Version | None, other: Version | None) -> bool | None:
    return None if version is None or other is None else _order(version) > _order(other)


def _is_installed(host: Host) -> bool | None:
    packages = host.agent["packages"]
    if packages is None:
        return None
    found = any(one["name"] in _AGENT for one in packages)
    return found if found or host.is_complete("agent", "agent.packages") else None


def _text(version: Version | None) -> str | None:
    # 2015.06, and not 2015.6.
    return None if version is None else f"{version[0]}.{version[1]:0{2 if version[0] > 2000 else 1}d}.{version[2]}"


def _same(version: Version | None, common: Version | None, parts: int) -> bool | None:
    return None if version is None or common is None else version[:parts] == common[:parts]


def _why(host: Host, version: Version | None) -> str | None:
    if version is not None:
        return None
    return _told(host, "agent.packages") or "the version of the agent's package was not understood"


def _told(host: Host, item: str) -> str:
    """Why a command's data is missing from the agent's facts, or ""."""
    if host.state("agent") not in ("known", "partial"):
        return host.why("agent")
    return "; ".join(reason for reason in host.reason("agent").split("; ") if reason.startswith(item))


# --- what is logged


def _levels(fleet: Fleet) -> list[LogLevel]:
    """One entry for each program that logs: the agent, and the server of the API."""
    servers = (host for host in fleet.hosts if host.is_in("api"))
    return [*map(_of_agent, fleet.agents), *map(_of_server, servers)]


def _of_agent(host: Host) -> LogLevel:
    settings, file = host.facts["agent_settings"], host.facts["agent_config"]
    return _level(host, "agent", settings and settings["log_level"], file and file["log_level"], settings or file)


def _of_server(host: Host) -> LogLevel:
    settings, api = host.facts["agent_settings"], host.facts["api"]
    file = api and api["config"]
    # The API of the old generation is configured by its files alone.
    alone = file is not None and any(path.endswith("web.xml") for path in file["files"])
    in_force = settings and settings["cluster_log_level"]
    return _level(host, "API server", in_force, file and file["log_level"], settings or file, alone)


def _level(host: Host, program: str, in_force: str | None, written: str | None, read: object, alone: bool = False) -> LogLevel:
    """mn-conf overrides the file. If mn-conf is in use but was not read, only a verbose level in the file is conclusive."""
    silent = "" if in_force or alone else _told(host, _SETTINGS)
    level = in_force or (written if not silent or written in _TALKATIVE else None)
    return {
        "host": host.name,
        "program": program,
        "level": level,
        "source": "mn-conf" if in_force else "logback.xml",
        "told": True if level else None if silent or not read else False,
        "reason": None if level else silent or (None if read else host.why("agent")),
    }


# --- tracers that somebody left


def _about_traces(fleet: Fleet) -> Entry:
    if _has_no_traces(fleet):
        return about("not_applicable", "this API version does not support traces")
    state = "known" if fleet.topology["traces"] is not None else "unknown"
    return about(state, fleet.topology_reason or "the API was not asked for traces", (), fleet.shared("topology.rest"))


def _has_no_traces(fleet: Fleet) -> bool:
    """Whether the API lacks a trace list: it returned the ports, which are requested together with traces."""
    return fleet.topology["traces"] is None and fleet.topology["all_ports"] is not None and fleet.is_complete("topology.rest")


def _traces(fleet: Fleet) -> list[Tracer] | None:
    rows = fleet.topology["traces"]
    if rows is None:
        return None
    now = fleet.by_name[fleet.topology_host].clock["epoch_s"]
    return [_trace(row, None if now is None or row["created_s"] is None else max(0.0, now - row["created_s"])) for row in rows]


def _trace(row: Trace, age_s: float | None) -> Tracer:
    return {
        "host": "",
        "name": row["name"] or row["id"],
        "key": row["id"],
        "enabled": row["enabled"],
        "age_s": age_s,
        "device_kind": row["device_kind"] or "device",
        "device": row["device"] or "",
        "reason": "the trace's creation time or the API host's clock is unknown" if age_s is None else None,
    }
