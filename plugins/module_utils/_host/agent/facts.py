# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The MidoNet agent on a host: its process, identity, version, configuration and logs."""

from __future__ import annotations

import re
from itertools import zip_longest
from typing import (
    Literal,
    Mapping,
    NamedTuple,
    TypedDict,
    TypeVar,
    cast,
)

from ..annotated import Annotated
from ..evidence import COMMAND_NOT_FOUND, Evidence, Parser, age_s, complete_lines, file_sections, first_line, subsystem, sum_of_known
from ..parsing.numbers import maybe_integer
from ..parsing.sections import sections
from ..services import daemons, logs, shared, shell_variables
from ..services import log_summary as _log
from ..services.programs import identify_program
from ..services.rhythm import is_overdue
from . import host_id, metrics_log, mm_ctl, mm_meter, mm_trace, watchdog_log
from .presence import AGENT_GROUPS

EndedBy = Literal["exit", "signal", "watchdog", "request"]


class Config(TypedDict):
    """Settings from the host's configuration files; null if there are none."""

    zookeeper_servers: Annotated[
        list[str] | None,
        "Configured ZooKeeper servers as address:port. The startup environment overrides the file.",
    ]
    root_key: Annotated[str | None, "MidoNet's root path in ZooKeeper."]
    cassandra_servers: Annotated[
        list[str] | None,
        "Configured Cassandra servers as address:port; null when the file does not name them (5.x keeps them in ZooKeeper).",
    ]
    max_flow_count: Annotated[int | None, "Configured flow limit (count); null if not set."]
    vxlan_overlay_udp_port: Annotated[int | None, "Configured UDP port for tunnels; null if not set."]
    vxlan_vtep_udp_port: Annotated[int | None, "Configured UDP port for hardware VTEPs; null if not set."]
    dhcp_mtu_bytes: Annotated[int | None, "Configured maximum MTU for DHCP, in bytes; null if not set."]
    log_level: Annotated[
        str | None,
        "Root log level in logback.xml, in upper case; null if not set. Since 2015.03, mn-conf overrides it.",
    ]
    max_heap_bytes: Annotated[int | None, "Maximum heap size in the start script, in bytes; null if not set."]
    watchdog_disabled: Annotated[bool | None, "The start script disables the watchdog; null if it was not read."]


class Package(TypedDict):
    name: Annotated[str, "Its name."]
    version: Annotated[str | None, "Its version."]


class Settings(TypedDict):
    """Effective settings from mn-conf; null if it was not run or does not exist (before 2015.03)."""

    of_host: Annotated[
        bool,
        "True for the host's own settings; false for the default template, which only lists overrides.",
    ]
    log_level: Annotated[str | None, "Level of the agent's root logger, in upper case."]
    cluster_log_level: Annotated[str | None, "Level of the cluster's root logger, in upper case; null if not set."]
    max_flow_count: Annotated[int | None, "Flow limit (count)."]
    vxlan_overlay_udp_port: Annotated[int | None, "UDP port for tunnels between hosts."]
    vxlan_vtep_udp_port: Annotated[int | None, "UDP port for hardware VTEPs."]
    dhcp_mtu_bytes: Annotated[int | None, "Maximum MTU announced by DHCP, in bytes; null if not set."]
    max_bgp_peer_routes: Annotated[
        int | None,
        "Route limit per BGP peer (count); null if not set.",
    ]
    cassandra_servers: Annotated[list[str] | None, "Cassandra servers as address:port; empty: none are used."]
    metadata_enabled: Annotated[bool, "The agent serves Nova's metadata to its VMs (5.0 and newer)."]
    nova_metadata_url: Annotated[str | None, "Where it forwards their requests; null if not set or not recorded."]


class Throughput(TypedDict):
    """Packets between the agent's last two reports; null without two reports of the same process."""

    seconds: Annotated[float, "Time between the reports, in seconds."]
    received: Annotated[int | None, "Packets that the datapath passed up (count)."]
    processed: Annotated[int, "Packets that the workers finished, including flow state and those that a rule drops (count)."]
    abandoned: Annotated[int | None, "Packets that they gave up after an error or a timeout (count)."]


class Pipeline(TypedDict):
    """The agent's queue metrics (5.x); null if it logs none."""

    age_s: Annotated[float | None, "Age of the latest sample, in seconds."]
    packets_on_hold: Annotated[float | None, "Packets waiting for NSDB, across all workers (count)."]
    queue_overflows_per_s: Annotated[
        float | None,
        "Packets dropped by full worker queues in the last minute (per second).",
    ]
    htb_drops_per_s: Annotated[float | None, "Packets dropped by per-port rate limits in the last minute (per second)."]
    throughput: Throughput | None


class Agent(TypedDict):
    """The MidoNet agent."""

    running: Annotated[bool | None, "An agent process is running; null on hosts without an agent."]
    count: Annotated[int | None, "Agent processes (count)."]
    pid: Annotated[int | None, "PID of the newest agent."]
    uptime_s: Annotated[int | None, "Uptime of the newest agent, in seconds."]
    starting: Annotated[bool | None, "It began minutes ago, and its logs show that it has not finished starting."]
    stopping_s: Annotated[float | None, "Seconds since the running agent logged that it shuts down; null if it did not."]
    watchdog: Annotated[bool | None, "The watchdog is running."]
    host_id: Annotated[str | None, "The host's UUID in NSDB."]
    version: Annotated[str | None, "Version of the first installed package among midolman, midonet-cluster and midonet-api."]
    config: Config | None
    restarts_last_hour: Annotated[
        int | None,
        "Restarts by the watchdog in the last hour (count); null if the end of the log is missing.",
    ]
    restarts_stopped: Annotated[bool | None, "The agent has now been running for much longer than between its last restarts."]
    last_exit_code: Annotated[
        int | None,
        "The agent's last exit code; null if the log shows no exit. 29 means that ZooKeeper was lost.",
    ]
    ended_by: Annotated[
        EndedBy | None,
        "What ended the last agent: its own exit, a signal from outside, the watchdog, or a request to stop. Null if it has not ended.",
    ]
    ended_age_s: Annotated[float | None, "Time since it ended, in seconds."]
    jvm_error: Annotated[str | None, "The last fatal JVM error on the agent's stderr, if any."]
    last_output: Annotated[str | None, "The last lines on stderr of a start that failed; null while an agent is running."]
    session_lost: Annotated[
        bool | None,
        "The agent logged an exit after losing ZooKeeper in the last hour; null if the log does not cover that hour.",
    ]
    minions_errors: Annotated[
        list[_log.Message] | None,
        "The last errors of its second process (5.2 and later), then that one's exit; null unless this ended the last agent.",
    ]
    log: Annotated[_log.Log | None, "Summary of the end of midolman.log; null if it could not be read."]
    packages: Annotated[list[Package] | None, "Installed MidoNet packages; null when they were not read."]
    settings: Settings | None
    starts_last_hour: Annotated[
        int | None,
        "Starts in the event log in the last hour (count); null if it was not read to the end.",
    ]
    pipeline: Pipeline | None
    tracers: Annotated[list[mm_trace.Tracer] | None, "Tracers in the agent; null if not requested."]
    meters: Annotated[list[mm_meter.Meter] | None, "The agent's meters; null if not requested."]
    hosts: Annotated[
        list[mm_ctl.Host] | None,
        "All hosts in NSDB, from mm-ctl 2015.03 or earlier; null when it is not available.",
    ]


class _Processes(NamedTuple):
    """The fields of Agent that come from the list of processes."""

    running: bool | None = None
    agents: int | None = None
    pid: int | None = None
    uptime_s: int | None = None
    watchdog: bool | None = None


class _Ending(NamedTuple):
    """How the last agent ended, and how long ago."""

    cause: EndedBy
    age_s: float


class _History(NamedTuple):
    """The fields of Agent that come from the watchdog's log."""

    restarts_last_hour: int | None = None
    restarts_stopped: bool | None = None
    last_exit_code: int | None = None
    jvm_error: str | None = None
    last_output: str | None = None
    ending: _Ending | None = None


T = TypeVar("T")

_PACKAGES = "agent.packages"
_CONFIG = "agent.config"
_SETTINGS = "agent.settings"
_HOST_ID = "agent.host_id"
_WATCHDOG_LOG = "agent.watchdog_log"
_LOG = "agent.log"
_METRICS = "agent.metrics"
_TRACERS = "agent.tracers"
_METERS = "agent.meters"
_HOSTS = "agent.hosts"


_VERSIONED_PACKAGES = ("midolman", "midonet-cluster", "midonet-api")
_UNREADABLE_FILE = re.compile(r"(?i)no such file|cannot open|can't open|permission denied")
_ZOOKEEPER_PORT = 2181
_CASSANDRA_PORT = 9042
# The watchdog logs an unresponsive child, kills it, and then logs its death. That is one restart.
_SAME_RESTART_S = 60
_LONGEST_START_S = 300
# ZooKeeper's client logs this every few seconds until it has had its first session.
_NEVER_CONNECTED = "Session 0x0 for server"
_SHUTS_DOWN = re.compile(r"Shutting down the agent|KeeperState is Expired|have been disconnected for .* so exiting")
_LONGEST_RETRY_S = 30
_COLLECTION_LAG_S = 5  # between reading the list of processes and the log
# 143 is the SIGTERM of an orderly stop.
_MINIONS_EXIT = re.compile(r"minions-start`* exited with error code (?!143$|0$)")
# The agent gives up after this many starts of its minions in this time, and exits with 6003, of which 8 bits remain (Midolman.java).
_MINIONS_STARTS = 3
_MINIONS_PERIOD_S = 180
_MINIONS_DIED = 115


# API hosts have no agent, but use the same configuration file to find NSDB.
@subsystem(
    "agent",
    [daemons.PROCESSES, _PACKAGES, _CONFIG, _SETTINGS, _HOST_ID, _WATCHDOG_LOG, _LOG, _METRICS, _TRACERS, _METERS, _HOSTS],
    groups=["compute", "gateway", "api"],
)
def build(evidence: Evidence) -> Agent:
    """Everything that is known about the agent. A host that only serves the API has packages and settings, but no process or logs."""
    has_agent = not evidence.groups or any(group in evidence.groups for group in AGENT_GROUPS)
    processes = _processes(evidence) if has_agent else _Processes()
    uuid = evidence.read_optional(_HOST_ID, host_id.parse) if has_agent else None
    packages = _installed_packages(evidence)
    config = _config(evidence)
    settings = _settings(evidence)
    history = _history(evidence, bool(processes.running)) if has_agent else _History()
    log = _log.read(evidence, _LOG) if has_agent else None
    log_lacks_end = _log.lacks_end(evidence, _LOG)
    log_summary = None if log is None else _log.summarise(log, log_lacks_end, skip_event_logs=True)
    ending = history.ending
    if ending and (processes.running or _has_logged_since(ending, log_summary)):
        ending = None  # another agent has run since

    agent = Agent(
        running=processes.running,
        count=processes.agents,
        pid=processes.pid,
        uptime_s=processes.uptime_s,
        starting=_is_starting(evidence, processes, log),
        stopping_s=_stopping_s(processes, log),
        watchdog=processes.watchdog,
        host_id=uuid,
        packages=packages,
        version=_version(packages),
        config=config,
        settings=settings,
        restarts_last_hour=history.restarts_last_hour,
        restarts_stopped=history.restarts_stopped,
        last_exit_code=history.last_exit_code,
        jvm_error=history.jvm_error,
        last_output=None if processes.running else history.last_output,
        ended_by=ending.cause if ending else None,
        ended_age_s=ending.age_s if ending else None,
        minions_errors=_minions_errors(log, history._replace(ending=ending), processes.running),
        log=log_summary,
        starts_last_hour=_starts_last_hour(log, log_lacks_end),
        session_lost=_session_lost(log_summary, log_lacks_end),
        pipeline=_pipeline(evidence) if has_agent else None,
        tracers=_optional_list(evidence, _TRACERS, mm_trace.parse),
        meters=_optional_list(evidence, _METERS, mm_meter.parse),
        hosts=_hosts(evidence),
    )
    evidence.require_any(agent, "nothing was collected about the agent")
    return agent


# Processes and packages


def _processes(evidence: Evidence) -> _Processes:
    processes = daemons.read_processes(evidence)
    if processes is None:
        return _Processes()
    jvms = {process["pid"]: process for process in processes if identify_program(process["command"]) == "agent"}
    # A child of the agent has the same command line until it has started its own program.
    agents = [process for process in jvms.values() if process["parent_pid"] not in jvms]
    newest = min(agents, key=lambda process: process["age_s"] or 0, default=None)
    has_watchdog = any(identify_program(process["command"]) == "watchdog" for process in processes)
    status = _Processes(running=bool(agents), agents=len(agents), watchdog=has_watchdog)
    if daemons.PROCESSES in evidence.truncated:
        # What was not found may be in the truncated part of the list.
        status = _Processes(running=bool(agents) or None, watchdog=has_watchdog or None)
    if newest is None:
        return status
    return status._replace(pid=newest["pid"], uptime_s=newest["age_s"])


def _installed_packages(evidence: Evidence) -> list[Package] | None:
    packages = evidence.read_optional(_PACKAGES, shared.parse_packages, accept=(0, 1))
    if packages is None:
        return None
    return [Package(name=package["name"], version=package["version"]) for package in packages if package["installed"]]


def _version(packages: list[Package] | None) -> str | None:
    versions = {package["name"]: package["version"] for package in packages or []}
    return next((versions[name] for name in _VERSIONED_PACKAGES if versions.get(name)), None)


# Configuration


def _config(evidence: Evidence) -> Config | None:
    """The settings in midolman.conf or midonet.conf, the start script's environment, and logback.xml."""
    text = evidence.text_optional(_CONFIG)
    if text is None:
        return None
    if evidence.ended_early(_CONFIG):
        text = complete_lines(text)  # "10.0.0.18:218" may have been 10.0.0.18:2181
    files = file_sections(text)
    values: dict[str, str] = {}
    environment = None
    log_level = None
    has_main_file = False
    for file in files:
        if file.name.endswith("-env.sh"):
            environment = evidence.parse_section(_CONFIG, file, shell_variables.parse)
        elif file.name.endswith(".xml"):
            logback = evidence.parse_section(_CONFIG, file, shared.parse_logback_xml)
            log_level = logback["root_level"] if logback else None
        else:
            has_main_file = True
            file_values = evidence.parse_section(_CONFIG, file, shared.parse_midolman_conf) or {}
            values = {**file_values, **values}  # midolman.conf comes first and takes precedence
    if not has_main_file:
        evidence.note_gap(f"{_CONFIG}: midolman.conf and midonet.conf are both missing")
    if not files:
        return None
    return _config_from(values, environment, log_level)


def _config_from(values: Mapping[str, str], environment: Mapping[str, str] | None, log_level: str | None) -> Config:
    variables = environment or {}
    zookeeper_servers = variables.get("MIDO_ZOOKEEPER_HOSTS") or values.get("zookeeper.zookeeper_hosts")
    return Config(
        zookeeper_servers=daemons.server_list(zookeeper_servers, _ZOOKEEPER_PORT),
        root_key=values.get("zookeeper.root_key") or values.get("zookeeper.midolman_root_key"),
        cassandra_servers=daemons.server_list(values.get("cassandra.servers"), _CASSANDRA_PORT),
        max_flow_count=_integer(values.get("datapath.max_flow_count")),
        vxlan_overlay_udp_port=_integer(values.get("datapath.vxlan_overlay_udp_port")),
        vxlan_vtep_udp_port=_integer(values.get("datapath.vxlan_vtep_udp_port")),
        dhcp_mtu_bytes=_integer(values.get("midolman.dhcp_mtu")),
        log_level=log_level,
        max_heap_bytes=daemons.max_heap_bytes(variables),
        watchdog_disabled=None if environment is None else "WATCHDOG_DISABLE" in environment,
    )


def _settings(evidence: Evidence) -> Settings | None:
    """The effective settings from mn-conf. None, without a gap, if it was not run or does not exist (before 2015.03)."""
    if not evidence.was_collected(_SETTINGS):
        return None
    if evidence.exit_code(_SETTINGS) == COMMAND_NOT_FOUND and not evidence.stdout(_SETTINGS).strip():
        return None
    # The exit code comes from grep.
    text = evidence.text_optional(_SETTINGS, accept=(0, 1))
    if text is None:
        return None
    dumps = sections(text, is_name=lambda name: name in ("local", "default"))
    dump = next((section for section in dumps if section.name), None)
    values = evidence.parse_section_if_any(_SETTINGS, dump, shared.parse_mn_conf)
    if dump is None or values is None:
        if not evidence.ended_early(_SETTINGS):
            reason = evidence.error_line(_SETTINGS) or "the tool printed nothing"
            evidence.note_gap(f"{_SETTINGS}: {reason}")
        return None
    return Settings(
        of_host=dump.name == "local",
        log_level=_log_level(values.get("agent.loggers.root")),
        cluster_log_level=_log_level(values.get("cluster.loggers.root")),
        max_flow_count=_integer(values.get("agent.datapath.max_flow_count")),
        vxlan_overlay_udp_port=_integer(values.get("agent.datapath.vxlan_overlay_udp_port")),
        vxlan_vtep_udp_port=_integer(values.get("agent.datapath.vxlan_vtep_udp_port")),
        dhcp_mtu_bytes=_integer(values.get("agent.midolman.dhcp_mtu")),
        max_bgp_peer_routes=_integer(values.get("agent.router.max_bgp_peer_routes")),
        cassandra_servers=daemons.server_list(values.get("cassandra.servers"), _CASSANDRA_PORT),
        metadata_enabled=values.get("agent.openstack.metadata.enabled") in (True, "true"),
        nova_metadata_url=_url(values.get("agent.openstack.metadata.nova_metadata_url")),
    )


def _url(value: object) -> str | None:
    """None for a value that was masked as a whole, as older records have it."""
    return value if isinstance(value, str) and "://" in value else None


def _log_level(value: object) -> str | None:
    return value.upper() if isinstance(value, str) else None


def _integer(value: object) -> int | None:
    """A setting as an integer, whether it is written as a number or as a string; None for anything else."""
    if isinstance(value, str):
        return maybe_integer(value)
    if isinstance(value, int) and not isinstance(value, bool):
        return value
    return None


# The watchdog's log


def _history(evidence: Evidence, is_running: bool) -> _History:
    log = evidence.read_optional(_WATCHDOG_LOG, watchdog_log.parse)
    if log is None:
        return _History()
    if not log["events"] and _UNREADABLE_FILE.search(evidence.error_line(_WATCHDOG_LOG)):
        evidence.note_error_line(_WATCHDOG_LOG)
        return _History()
    exit_codes = [event["status"] for event in log["events"] if event["event"] == "died"]
    return _History(
        restarts_last_hour=_restarts_last_hour(evidence, log),
        restarts_stopped=is_running and is_overdue(_recent_death_ages_s(log)),
        last_exit_code=exit_codes[-1] if exit_codes else None,
        jvm_error=first_line(log["jvm_error"]) or None,
        last_output="; ".join(map(first_line, log["last_output"])) or None,
        ending=_ending(log),
    )


def _restarts_last_hour(evidence: Evidence, log: watchdog_log.WatchdogLog) -> int | None:
    events = log["events"]
    if log["now_s"] is None or any(event["time_s"] is None for event in events):
        evidence.note_gap(f"{_WATCHDOG_LOG}: restart times could not be read")
        return None
    if _log.lacks_end(evidence, _WATCHDOG_LOG):
        return None
    restarts = [event for event, following in zip_longest(events, events[1:]) if not _is_same_restart(event, following)]
    return sum(_log.is_in_last_hour(restart["time_s"], log["now_s"]) for restart in restarts)


def _recent_death_ages_s(log: watchdog_log.WatchdogLog) -> list[float]:
    now_s = log["now_s"]
    if now_s is None:
        return []
    times_s = [event["time_s"] for event in log["events"] if event["event"] == "died"]
    return [now_s - time_s for time_s in times_s if time_s is not None and _log.is_in_last_hour(time_s, now_s)]


def _is_same_restart(event: watchdog_log.Event, following: watchdog_log.Event | None) -> bool:
    """Whether the event is an unresponsive child whose death follows soon afterwards."""
    if following is None or event["event"] == "died" or following["event"] != "died":
        return False
    seconds_apart = (following["time_s"] or 0.0) - (event["time_s"] or 0.0)
    return seconds_apart <= _SAME_RESTART_S


def _ending(log: watchdog_log.WatchdogLog) -> _Ending | None:
    ending = log["ending"]
    if ending is None or ending["time_s"] is None or log["now_s"] is None:
        return None
    return _Ending(cast(EndedBy, ending["cause"]), age_s=max(0.0, log["now_s"] - ending["time_s"]))


# The agent's own logs


def _has_logged_since(ending: _Ending, log: _log.Log | None) -> bool:
    if log is None:
        return False
    ages = [message["age_s"] for message in log["newest"] if message["age_s"] is not None]
    return any(age < ending.age_s - _SAME_RESTART_S for age in ages)


def _minions_errors(log: logs.Log | None, history: _History, is_running: bool | None) -> list[_log.Message] | None:
    if log is None or is_running is None:
        return None
    records = _log.own_records(log)
    exits = [record for record in records if _MINIONS_EXIT.search(record["message"])]
    if not exits:
        return None
    if is_running:
        gave_up = history.last_exit_code == _MINIONS_DIED and bool(history.restarts_last_hour)
    elif history.ending:
        gave_up = history.last_exit_code == _MINIONS_DIED and history.ending.cause == "exit"
    else:
        gave_up = _ends_with_failed_starts(records, exits)
    return _log.minions_errors_before(log, exits[-1]) if gave_up else None


def _ends_with_failed_starts(records: list[logs.Record], exits: list[logs.Record]) -> bool:
    """Without the watchdog's log, this is the only sign: the agent logs that it gives up only at DEBUG."""
    last_exit_s = exits[-1]["time_s"] or 0
    failed_starts = sum(last_exit_s - (record["time_s"] or 0) <= _MINIONS_PERIOD_S for record in exits)
    went_on = (records[-1]["time_s"] or 0) - last_exit_s > _SAME_RESTART_S
    return failed_starts >= _MINIONS_STARTS and not went_on


def _starts_last_hour(log: logs.Log | None, end_is_missing: bool) -> int | None:
    """Count the starts in the event log."""
    if log is None or end_is_missing:
        return None
    if log["now_s"] is None or not _log.has_event_log(log):
        return None
    return sum(_log.is_in_last_hour(record["time_s"], log["now_s"]) for record in log["records"] if _is_start(record))


def _is_starting(evidence: Evidence, processes: _Processes, log: logs.Log | None) -> bool | None:
    """Only up to 2015.06 does the event log tell the end of a start. Of 5.x, only the wait for ZooKeeper can be seen."""
    if processes.running is None:
        return None
    if not processes.running or (processes.uptime_s or 0) > _LONGEST_START_S:
        return False
    if log is None or log["now_s"] is None or processes.uptime_s is None or _log.lacks_end(evidence, _LOG):
        return None
    now_s = log["now_s"]

    def logged_within(seconds: float) -> list[logs.Record]:
        return [record for record in log["records"] if record["time_s"] is not None and now_s - record["time_s"] <= seconds]

    if evidence.generation == "legacy" and _log.has_event_log(log):
        return not any(map(_is_start, logged_within(processes.uptime_s + _COLLECTION_LAG_S)))
    return any(_NEVER_CONNECTED in record["message"] for record in logged_within(min(processes.uptime_s, _LONGEST_RETRY_S)))


def _stopping_s(processes: _Processes, log: logs.Log | None) -> float | None:
    if log is None or log["now_s"] is None or processes.uptime_s is None:
        return None
    started_s = log["now_s"] - processes.uptime_s
    for record in reversed(log["records"]):
        time_s = record["time_s"] or 0
        # No agent gives up so soon after its start: such a record is its predecessor's.
        is_of_this_agent = time_s > started_s + _LONGEST_RETRY_S and "minions" not in (record["file"] or "")
        if is_of_this_agent and _SHUTS_DOWN.search(record["message"]):
            return age_s(time_s, log["now_s"])
    return None


def _is_start(record: logs.Record) -> bool:
    file = record["file"] or ""
    return file.endswith(_log.EVENT_LOG) and record["message"].startswith("START")


def _session_lost(log: _log.Log | None, end_is_missing: bool) -> bool | None:
    """Whether the agent ended within the last hour because ZooKeeper was lost."""
    if log is None:
        return None
    ages = [signature["age_s"] for signature in log["signatures"] if _is_session_loss(signature)]
    if any(age is None or age <= _log.HOUR_S for age in ages):
        return True
    reaches_back_s = log["reaches_back_s"]
    begins_too_late = reaches_back_s is not None and reaches_back_s < _log.HOUR_S
    return None if end_is_missing or begins_too_late else False


def _is_session_loss(signature: _log.Signature) -> bool:
    return signature["signature"] == "zookeeper_exit" or "KeeperState is Expired" in signature["message"]


def _pipeline(evidence: Evidence) -> Pipeline | None:
    """The latest queue metrics. None, without a gap, if the agent logs none."""
    metrics = evidence.read_if_answered(_METRICS, metrics_log.parse)
    if not metrics or not metrics["measures"]:
        return None
    latest = {measure["name"]: measure["values"] for measure in metrics["measures"]}

    def total(name_suffix: str, field: str) -> float | None:
        return sum_of_known(values.get(field) for name, values in latest.items() if name.endswith(name_suffix))

    return Pipeline(
        age_s=age_s(metrics["measures"][-1]["time_s"], metrics["now_s"]),
        packets_on_hold=total(".packetsOnHold", "count"),
        queue_overflows_per_s=total(".packetQueue.overflow", "m1"),
        htb_drops_per_s=total(".htbDrops", "m1"),
        throughput=_throughput(metrics["measures"]),
    )


def _throughput(measures: list[metrics_log.Measure]) -> Throughput | None:
    history: dict[str, list[metrics_log.Measure]] = {}
    for measure in measures:
        history.setdefault(measure["name"], []).append(measure)

    def growth(*name_suffixes: str) -> int | None:
        """Summed over all workers."""
        growths = [_last_growth(series) for name, series in history.items() if name.endswith(name_suffixes)]
        return sum(filter(None, growths)) if growths and None not in growths else None

    reports = next((series for name, series in history.items() if name.endswith(".packetsProcessed")), None)
    processed = growth(".packetsProcessed", ".statePacketsProcessed")
    if reports is None or processed is None:
        return None
    earlier_s, later_s = (report["time_s"] for report in reports[-2:])
    if earlier_s is None or later_s is None:
        return None
    received = growth("NetlinkMeter.notifications")
    return Throughput(seconds=round(later_s - earlier_s), received=received, processed=processed, abandoned=growth(".packetsDropped"))


def _last_growth(series: list[metrics_log.Measure]) -> int | None:
    """None without two counts, or if a restart has reset the counter."""
    if len(series) < 2:
        return None
    earlier, later = (measure["values"].get("count") for measure in series[-2:])
    if earlier is None or later is None or later < earlier:
        return None
    return int(later - earlier)


# The agent's tools


def _hosts(evidence: Evidence) -> list[mm_ctl.Host] | None:
    """The hosts that mm-ctl lists. None if it was not run or cannot list them (2015.06 and newer)."""
    if not evidence.was_collected(_HOSTS):
        return None
    if evidence.exit_code(_HOSTS) == 0 and not evidence.stdout(_HOSTS).strip():
        return None
    return evidence.read_optional(_HOSTS, mm_ctl.parse)


def _optional_list(evidence: Evidence, command_id: str, parse: Parser[list[T]]) -> list[T] | None:
    """Tracers or meters, which only modules collect. Empty output with an error message means unknown."""
    if not evidence.was_collected(command_id):
        return None
    entries = evidence.read_optional(command_id, parse)
    if entries == [] and evidence.error_line(command_id):
        evidence.note_error_line(command_id)
        return None
    return entries
