# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet's version, log levels and traces on each host."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...three_valued import certain
from ...topology.model import TraceRequest
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common

MINION_ADDRESS = "127.0.0.1"


class AgentVersion(HostEntry, kw_only=True):
    """An agent's version, compared with the rest of the cloud."""

    installed: Annotated[bool | None, "Whether the agent's package is installed."] = None
    version: Annotated[str | None, "Its version, without the distribution's additions."] = None
    common_version: Annotated[str | None, "The version that most agents have."] = None
    server_version: Annotated[str | None, "The oldest version of the API's servers."] = None
    server: Annotated[str, "The host that has it; empty when none is known."]
    same_release: Annotated[bool | None, "Whether the first two numbers are those of most agents."] = None
    same_version: Annotated[bool | None, "Whether all three are."] = None
    upgrading: Annotated[bool, "It and most agents have the release of the API's servers or the one before, as in a rolling upgrade."]
    newer_than_server: Annotated[bool | None, "Whether the agent is newer than the oldest of the API's servers."] = None


class LogLevel(HostEntry, kw_only=True):
    """The log level of one agent or API server."""

    program: Annotated[str, "The program: agent or API server."]
    level: Annotated[str | None, "Level of its root logger, in capitals."] = None
    source: Annotated[str, "The source: mn-conf or logback.xml."]
    told: Annotated[bool | None, "Whether a level is configured."] = None


class Tracer(Struct, kw_only=True):
    """A request to trace packets on a virtual device."""

    host: Annotated[str, "Empty: tracers belong to no single host."]
    name: Annotated[str | None, "Name of the tracer, or its id."] = None
    key: Annotated[str, "Its id."]
    enabled: Annotated[bool | None, "Whether it is switched on."] = None
    age_s: Annotated[float | None, "How long ago it was made, in seconds."] = None
    device_kind: Annotated[str, "What it traces: port, bridge, router or device."]
    device: Annotated[str, "Id of what it traces."]
    is_before_5: Annotated[bool, "MidoNet is 2015.06 or older, whose midonet-cli knows no traces."] = False
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."] = None


# Captures the major, minor and optional patch numbers of versions such as 2:5.2.2-1, 2015.06.1-1.0.el7 and 5.2.2~rc0.
_VERSION = re.compile(r"(?:\d+:)?(\d{1,4})\.(\d{1,4})(?:\.(\d{1,4}))?(?!\d)")
# A rolling upgrade goes from one release to the next, servers first. The step to 5.0 needs a migration of the data.
_PREVIOUS_RELEASE = {(2015, 3): (2015, 1), (2015, 6): (2015, 3), (5, 1): (5, 0), (5, 2): (5, 1), (5, 4): (5, 2), (5, 6): (5, 4)}
_DEFAULT_MINION_PORT = 6688
_AGENT_PACKAGE = "midolman"
_API_PACKAGES = ("midonet-cluster", "midonet-api")
_VERBOSE_LEVELS = ("DEBUG", "TRACE", "ALL")


@fleet_fact("agent_versions")
def build_agent_versions(fleet: Fleet) -> Built[Iterable[AgentVersion]]:
    """List each agent's MidoNet version, compared with those of the other agents and the API servers."""
    versions = {host.name: _package_version(host, _AGENT_PACKAGE) for host in fleet.agents}
    common = most_common(filter(None, versions.values()))
    api_host, api_version = _oldest_api_server(fleet)
    entries = []
    for host in fleet.agents:
        version = versions[host.name]
        entry = AgentVersion(
            host=host.name,
            installed=_is_agent_installed(host),
            version=_format_version(version),
            common_version=_format_version(common),
            server_version=_format_version(api_version),
            server=api_host,
            upgrading=_is_rolling_upgrade(api_version, version, common),
        )
        if version is None:
            entry.reason = _why_missing(host, "agent.packages") or "the version of the agent's package was not understood"
        if version and common:
            entry.same_release = version.release == common.release
            entry.same_version = version == common
        if version and api_version:
            entry.newer_than_server = version.chronological_key() > api_version.chronological_key()
        entries.append(entry)
    return entries, about(evidence=["agent.packages"])


@fleet_fact("log_levels")
def build_log_levels(fleet: Fleet) -> Built[Iterable[LogLevel]]:
    """List the log level of each agent and API server."""
    agents = [_log_level(host, "agent", _agent_levels(host)) for host in fleet.agents]
    api_servers = [_log_level(host, "API server", _api_levels(host)) for host in fleet.in_group("api")]
    return agents + api_servers, about(evidence=["agent.settings", "agent.config", "api.config"])


@fleet_fact("traces")
def build_traces(fleet: Fleet) -> Built[Iterable[Tracer] | None]:
    """List the trace requests in the API (5.x); null if none were reported."""
    traces = fleet.topology.traces
    reason = fleet.topology.origin.reason or f"{fleet.topology.origin.source_name} was not queried for traces"
    shared = fleet.topology_evidence("topology.rest")
    if traces.was_read:
        now = fleet.topology_reader_time_s
        tracers = [_tracer(trace, now, fleet.topology.is_before_5) for trace in traces.values()]
        return tracers, about("known", reason, (), shared)
    # Traces are requested together with the ports, so an API that returned only the ports has no traces.
    if fleet.topology.ports.was_read and fleet.is_complete("topology.rest"):
        return None, about("not_applicable", "this version of MidoNet does not support traces")
    return None, about("unknown", reason, (), shared)


def _why_missing(host: Host, command_id: str) -> str:
    """Return why a command's data is missing from the host's agent facts, or "" if no reason was recorded."""
    if host.collection_state("agent") not in ("known", "partial"):
        return host.why_missing("agent")
    return host.command_error("agent", command_id)


# --- versions


class _Version(Struct, frozen=True, order=True):
    """A MidoNet version, such as 5.2.1 or 2015.06.0."""

    major: int
    minor: int
    patch: int

    @property
    def is_numbered_by_year(self) -> bool:
        """Whether this is a version like 2015.06, as MidoNet used between 1.x and 5.0."""
        return self.major > 2000

    @property
    def release(self) -> tuple[int, int]:
        return self.major, self.minor

    def chronological_key(self) -> tuple[int, _Version]:
        """Return a key that sorts versions oldest first. MidoNet's releases were numbered 1.x, then by year, then 5.x."""
        if self.is_numbered_by_year:
            return 1, self
        if self.major >= 5:
            return 2, self
        return 0, self


def _format_version(version: _Version | None) -> str | None:
    if version is None:
        return None
    if version.is_numbered_by_year:
        # 2015.06, and not 2015.6.
        return f"{version.major}.{version.minor:02d}.{version.patch}"
    return f"{version.major}.{version.minor}.{version.patch}"


def writes_to_cassandra(host: Host) -> bool | None:
    """Return whether the agent saves flow state in Cassandra, or None if its settings are unknown.

    Before 5.2.1 it always does, whatever a newer cluster has configured. Later agents follow the setting legacy_push_state.
    """
    version = _package_version(host, _AGENT_PACKAGE)
    if version and version.chronological_key() < _Version(5, 2, 1).chronological_key():
        return True
    settings = host.agent["settings"]
    return settings["legacy_push_state"] if settings else None


def is_at_least(host: Host, major: int, minor: int, patch: int = 0) -> bool:
    """Return whether the agent's package is known to be of this release or a later one."""
    version = _package_version(host, _AGENT_PACKAGE)
    return version is not None and version.chronological_key() >= _Version(major, minor, patch).chronological_key()


def sends_to_minion(host: Host) -> bool:
    """Return whether the agent is known to send the state of each new connection to its minion, over the loopback interface.

    5.2.0 always does, and later releases do unless local_push_state is off (FlowStateReplicator).
    """
    version = _package_version(host, _AGENT_PACKAGE)
    settings = host.agent["settings"]
    setting = settings["local_push_state"] if settings else None
    if version is None:
        return bool(setting)
    return version.chronological_key() >= _Version(5, 2, 0).chronological_key() and setting is not False


def minion_port(host: Host) -> int:
    """Return the port, for both UDP and TCP, of the minion that keeps the agent's flow state."""
    settings = host.agent["settings"]
    return (settings["flow_state_port"] if settings else None) or _DEFAULT_MINION_PORT


def installed_release(host: Host, service: str) -> str:
    """Return the installed version of the "agent" or "api" service, such as "2015.06.0", or "" if it is unknown."""
    packages = _API_PACKAGES if service == "api" else (_AGENT_PACKAGE,)
    return _format_version(_package_version(host, *packages)) or ""


def _is_rolling_upgrade(server: _Version | None, *agents: _Version | None) -> bool:
    """Return whether all these agents have the API server's release or the one before it. An unknown version gives False."""
    if server is None:
        return False
    supported = (server.release, _PREVIOUS_RELEASE.get(server.release))
    return all(agent is not None and agent.release in supported for agent in agents)


def _oldest_api_server(fleet: Fleet) -> tuple[str, _Version | None]:
    """Return (inventory name, version) of the API server with the oldest version, or ("", None) if no version is known."""
    host_by_version = {}
    for host in fleet.in_group("api"):
        version = _package_version(host, *_API_PACKAGES)
        if version:
            host_by_version[version] = host.name
    if not host_by_version:
        return "", None
    oldest = min(host_by_version, key=_Version.chronological_key)
    return host_by_version[oldest], oldest


def _package_version(host: Host, *names: str) -> _Version | None:
    """Return the version of the first of these packages that is installed; None if none is, or if its version cannot be parsed."""
    packages = host.agent["packages"] or ()
    for name in names:
        for package in packages:
            if package["name"] == name:
                return _parse_version(package["version"] or "")
    return None


def _parse_version(text: str) -> _Version | None:
    """Parse a package version such as "2:5.2.2-1", ignoring the epoch and the suffix. A missing patch number is 0."""
    match = _VERSION.match(text)
    if match is None:
        return None
    major, minor, patch = match.groups(default="0")
    return _Version(int(major), int(minor), int(patch))


def _is_agent_installed(host: Host) -> bool | None:
    """Return whether the midolman package is installed; None if the package list is missing, or lacks it and was truncated."""
    packages = host.agent["packages"]
    if packages is None:
        return None
    return certain(any(package["name"] == _AGENT_PACKAGE for package in packages), is_complete=host.is_complete("agent", "agent.packages"))


# --- log levels


class _ConfiguredLevels(Struct, frozen=True):
    """A program's log level in the two places that can set it. mn-conf overrides the file."""

    in_mn_conf: str | None
    in_file: str | None
    was_read: bool  # at least one of the two sources was read
    uses_mn_conf: bool = True


def _agent_levels(host: Host) -> _ConfiguredLevels:
    """Return the agent's log level as set in mn-conf and in logback.xml."""
    settings = host.agent["settings"]
    return _ConfiguredLevels(
        in_mn_conf=settings["log_level"] if settings else None,
        in_file=host.agent_config["log_level"],
        was_read=bool(settings or host.agent["config"]),
    )


def _api_levels(host: Host) -> _ConfiguredLevels:
    """Return the API server's log level as set in mn-conf and in logback.xml."""
    settings = host.agent["settings"]
    in_mn_conf = settings["cluster_log_level"] if settings else None
    api = host.facts["api"]
    if api is None or api["config"] is None:
        return _ConfiguredLevels(in_mn_conf, in_file=None, was_read=bool(settings))
    # The API of the old generation is configured by its files alone.
    is_legacy = any(path.endswith("web.xml") for path in api["config"]["files"])
    return _ConfiguredLevels(in_mn_conf, api["config"]["log_level"], was_read=True, uses_mn_conf=not is_legacy)


def _log_level(host: Host, program: str, levels: _ConfiguredLevels) -> LogLevel:
    """Build the entry with a program's effective log level, in which mn-conf overrides logback.xml.

    The field `told` is whether any level is configured, and None if the configuration could not be read.
    """
    entry = LogLevel(host=host.name, program=program, level=levels.in_file, source="logback.xml", told=True)
    if levels.in_mn_conf:
        return replace(entry, level=levels.in_mn_conf, source="mn-conf")
    mn_conf_error = _why_missing(host, "agent.settings") if levels.uses_mn_conf else ""
    # If mn-conf is in use but was not read, only a verbose level in the file is conclusive.
    if mn_conf_error and levels.in_file not in _VERBOSE_LEVELS:
        return replace(entry, level=None, told=None, reason=mn_conf_error)
    if not levels.was_read:
        return replace(entry, told=None, reason=host.why_missing("agent"))
    return replace(entry, told=bool(levels.in_file))


# --- traces that were left on


def _tracer(trace: TraceRequest, now: float | None, is_before_5: bool) -> Tracer:
    """Build the entry for a trace request. `now` is the Unix time on the host that read the topology, or None if unknown."""
    tracer = Tracer(
        host="",
        name=trace.name or trace.id,
        key=trace.id,
        enabled=trace.enabled,
        device_kind=trace.device_kind or "device",
        device=trace.device_id or "",
        is_before_5=is_before_5,
    )
    if now is None or trace.created_s is None:
        tracer.reason = "the trace's creation time or the clock of the host that read it is unknown"
    else:
        tracer.age_s = max(0.0, now - trace.created_s)
    return tracer
