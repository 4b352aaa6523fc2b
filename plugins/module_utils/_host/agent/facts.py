# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about a host's MidoNet agent (process, host ID, version, configuration, logs) and its metadata proxy."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, age_s, subsystem
from ..parsing.parsed import blank
from ..services import daemons, log_summary, logs
from ..underlay.kernel_files import RESOURCES, read_resources
from . import tools
from .config import CONFIG, SETTINGS, Config, Settings, parse_host_id, read_config, read_settings
from .installation import AGENT_GROUPS, PACKAGES, Package, midonet_version, read_packages
from .metrics_log import METRICS, Pipeline, read_pipeline
from .processes import AgentProcess, read_agent_process
from .watchdog_log import SAME_RESTART_S, WATCHDOG_LOG, History, read_history


class Agent(AgentProcess, History):
    """The MidoNet agent."""

    starting: Annotated[bool | None, "It began minutes ago, and its logs show that it has not finished starting."]
    stopping_s: Annotated[float | None, "Seconds since the running agent logged that it shuts down; null if it did not."]
    host_id: Annotated[str | None, "The host's UUID in NSDB."]
    version: Annotated[str | None, "Version of the first installed package among midolman, midonet-cluster and midonet-api."]
    config: Config | None
    session_lost: Annotated[
        bool | None,
        "The agent logged an exit after losing ZooKeeper in the last hour; null if the log does not cover that hour.",
    ]
    minions_errors: Annotated[
        list[log_summary.Message] | None,
        "The last errors of its second process (5.2 and later), then that one's exit; null unless this ended the last agent.",
    ]
    log: Annotated[log_summary.Log | None, "Summary of the end of midolman.log; null if it could not be read."]
    packages: Annotated[list[Package] | None, "Installed MidoNet packages; null when they were not read."]
    settings: Settings | None
    starts_last_hour: Annotated[int | None, "Starts in the event log in the last hour (count); null if it was not read to the end."]
    pipeline: Pipeline | None
    tracers: Annotated[list[tools.Tracer] | None, "Tracers in the agent; null if not requested."]
    meters: Annotated[list[tools.Meter] | None, "The agent's meters; null if not requested."]
    hosts: Annotated[list[tools.Host] | None, "All hosts in NSDB, from mm-ctl 2015.03 or earlier; null when it is not available."]


HOST_ID = "agent.host_id"
_LOG = "agent.log"


# An agent that has been running for longer no longer counts as starting.
_MAX_START_S = 300
# ZooKeeper's client logs this every few seconds until it has had its first session.
_NO_SESSION_YET_MESSAGE = "Session 0x0 for server"
_SHUTDOWN_MESSAGE = re.compile(r"Shutting down the agent|KeeperState is Expired|have been disconnected for .* so exiting")
_MAX_ZOOKEEPER_RETRY_INTERVAL_S = 30
_COLLECTION_LAG_S = 5  # the time allowed between collecting the process list and the log
# A failure of the minions, the agent's second process. Exit code 143 is excluded: it is the SIGTERM of an orderly stop.
_MINIONS_EXIT = re.compile(r"minions-start`* exited with error code (?!143$|0$)")
# The agent gives up after starting its minions this many times within this period (Midolman.java). It then exits with 6003, which
# becomes 115 because an exit code has only 8 bits.
_MAX_MINIONS_STARTS = 3
_MINIONS_PERIOD_S = 180
_MINIONS_DIED_EXIT_CODE = 115


# API hosts have no agent, but use the same configuration file to find NSDB.
@subsystem(
    "agent",
    [daemons.PROCESSES, PACKAGES, CONFIG, SETTINGS, HOST_ID, WATCHDOG_LOG, _LOG, METRICS, tools.TRACERS, tools.METERS, tools.HOSTS],
    groups=["compute", "gateway", "api"],
)
def build(evidence: Evidence) -> Agent:
    """Build the facts about the host's MidoNet agent.

    On a host that only serves the API, packages and settings are read, but the agent's process and logs are not. A host whose groups are
    unknown is assumed to have an agent.

    Raises:
        Missing: Nothing about the agent was collected.
    """
    has_agent = not evidence.groups or any(group in evidence.groups for group in AGENT_GROUPS)
    processes = read_agent_process(evidence) if has_agent else blank(AgentProcess)
    host_id = evidence.read_optional(HOST_ID, parse_host_id) if has_agent else None
    packages = read_packages(evidence)
    config = read_config(evidence)
    settings = read_settings(evidence)
    history = read_history(evidence, is_running=bool(processes["running"])) if has_agent else blank(History)
    log = log_summary.read(evidence, _LOG) if has_agent else None
    log_lacks_end = log_summary.lacks_end(evidence, _LOG)
    summary = None if log is None else log_summary.summarise(log, log_lacks_end, skip_event_logs=True)
    if _has_logged_since_exit(history, summary):  # another agent has run since
        history["ended_by"] = None
        history["ended_age_s"] = None

    agent = Agent(
        **processes,
        **history,
        starting=_is_starting(evidence, processes, log),
        stopping_s=_seconds_since_shutdown_began(processes, log),
        host_id=host_id,
        packages=packages,
        version=midonet_version(packages),
        config=config,
        settings=settings,
        minions_errors=_minions_errors(log, history, processes["running"]),
        log=summary,
        starts_last_hour=_starts_last_hour(log, log_lacks_end),
        session_lost=_session_lost(summary, log_lacks_end),
        pipeline=read_pipeline(evidence) if has_agent else None,
        tracers=tools.read_list(evidence, tools.TRACERS, tools.parse_mm_trace),
        meters=tools.read_list(evidence, tools.METERS, tools.parse_mm_meter),
        hosts=tools.read_hosts(evidence),
    )
    evidence.require_any(agent, "nothing was collected about the agent")
    return agent


def _has_logged_since_exit(history: History, log: log_summary.Log | None) -> bool:
    """Return whether the agent's log has a message from well after the last exit that the watchdog recorded.

    Such a message shows that another agent has run since. Messages within SAME_RESTART_S of the exit do not count.
    """
    ended_age_s = history["ended_age_s"]
    if log is None or ended_age_s is None:
        return False
    ages = [message["age_s"] for message in log["newest"] if message["age_s"] is not None]
    return any(age < ended_age_s - SAME_RESTART_S for age in ages)


def _minions_errors(log: logs.Log | None, history: History, is_running: bool | None) -> list[log_summary.Message] | None:
    """Return the last errors of the minions (the agent's second process) if their repeated failures made the agent exit.

    The agent's exit code in the watchdog's `history` identifies that case. If an agent is running again, it must have been restarted within
    the last hour. If none is running and the watchdog recorded no exit, the agent's own log decides.

    Returns:
        The error messages, or None if the agent did not exit for this reason or that is unknown.
    """
    if log is None or is_running is None:
        return None
    records = log_summary.main_process_records(log)
    minions_exits = [record for record in records if _MINIONS_EXIT.search(record["message"])]
    if not minions_exits:
        return None
    if is_running:
        gave_up = history["last_exit_code"] == _MINIONS_DIED_EXIT_CODE and bool(history["restarts_last_hour"])
    elif history["ended_by"]:
        gave_up = history["last_exit_code"] == _MINIONS_DIED_EXIT_CODE and history["ended_by"] == "exit"
    else:
        gave_up = _ends_with_failed_starts(records, minions_exits)
    return log_summary.minions_errors_before(log, minions_exits[-1]) if gave_up else None


def _ends_with_failed_starts(records: list[logs.Record], minions_exits: list[logs.Record]) -> bool:
    """Return whether the agent's log ends with enough failures of the minions (its second process) to make the agent give up.

    The failures have to be counted, because the agent logs the decision itself only at DEBUG.

    Args:
        records: The agent's log records, oldest first.
        minions_exits: The records that report a failure of the minions; at least one.
    """
    last_exit_s = minions_exits[-1]["time_s"] or 0
    failed_starts = sum(last_exit_s - (record["time_s"] or 0) <= _MINIONS_PERIOD_S for record in minions_exits)
    kept_running = (records[-1]["time_s"] or 0) - last_exit_s > SAME_RESTART_S
    return failed_starts >= _MAX_MINIONS_STARTS and not kept_running


def _starts_last_hour(log: logs.Log | None, end_is_missing: bool) -> int | None:
    """Count the agent's starts in the last hour, or return None if its event log, the log's end or the host's time is missing."""
    if log is None or end_is_missing:
        return None
    if log["now_s"] is None or not log_summary.has_event_log(log):
        return None
    starts = [record for record in log["records"] if _is_start_event(record)]
    return sum(log_summary.is_in_last_hour(start["time_s"], log["now_s"]) for start in starts)


def _is_starting(evidence: Evidence, processes: AgentProcess, log: logs.Log | None) -> bool | None:
    """Return whether a recently launched agent is still starting up, or None if that is unknown.

    Up to 2015.06, the agent writes START to its event log when it is ready. 5.x does not, so there the only sign is that the agent is still
    trying to get its first ZooKeeper session.
    """
    if processes["running"] is None:
        return None
    uptime_s = processes["uptime_s"]
    if not processes["running"] or (uptime_s or 0) > _MAX_START_S:
        return False
    if log is None or log["now_s"] is None or uptime_s is None or log_summary.lacks_end(evidence, _LOG):
        return None
    now_s = log["now_s"]

    def logged_within(seconds: float) -> list[logs.Record]:
        """Return the log records of the last `seconds` seconds."""
        return [record for record in log["records"] if record["time_s"] is not None and now_s - record["time_s"] <= seconds]

    if evidence.generation == "legacy" and log_summary.has_event_log(log):
        records_since_launch = logged_within(uptime_s + _COLLECTION_LAG_S)
        return not any(map(_is_start_event, records_since_launch))
    recent_records = logged_within(min(uptime_s, _MAX_ZOOKEEPER_RETRY_INTERVAL_S))
    return any(_NO_SESSION_YET_MESSAGE in record["message"] for record in recent_records)


def _seconds_since_shutdown_began(processes: AgentProcess, log: logs.Log | None) -> float | None:
    """Return the seconds since the running agent logged that it is shutting down, or None if no such message is found.

    Messages in the log of the minions, the agent's second process, do not count.
    """
    if log is None or log["now_s"] is None or processes["uptime_s"] is None:
        return None
    started_s = log["now_s"] - processes["uptime_s"]
    for record in reversed(log["records"]):
        time_s = record["time_s"] or 0
        # A shutdown that is logged this soon after the start belongs to the previous agent.
        is_from_running_agent = time_s > started_s + _COLLECTION_LAG_S and "minions" not in (record["file"] or "")
        if is_from_running_agent and _SHUTDOWN_MESSAGE.search(record["message"]):
            return age_s(time_s, log["now_s"])
    return None


def _is_start_event(record: logs.Record) -> bool:
    """Return whether a log record is the START entry that the agent writes to its event log once it is ready."""
    file = record["file"] or ""
    return file.endswith(log_summary.EVENT_LOG) and record["message"].startswith("START")


def _session_lost(log: log_summary.Log | None, end_is_missing: bool) -> bool | None:
    """Return whether the agent logged an exit within the last hour because it lost ZooKeeper.

    A message without a readable time counts as recent. The result is None if no such message was found but the collected log does not cover
    the whole hour.
    """
    if log is None:
        return None
    ages = [signature["age_s"] for signature in log["signatures"] if _is_session_loss(signature)]
    if any(age is None or age <= log_summary.HOUR_S for age in ages):
        return True
    reaches_back_s = log["reaches_back_s"]
    begins_too_late = reaches_back_s is not None and reaches_back_s < log_summary.HOUR_S
    return None if end_is_missing or begins_too_late else False


def _is_session_loss(signature: log_summary.Signature) -> bool:
    """Return whether a recognised log message reports an expired ZooKeeper session, or an exit after losing ZooKeeper."""
    return signature["signature"] == "zookeeper_exit" or "KeeperState is Expired" in signature["message"]


# --- the metadata proxy


class Metadata(TypedDict):
    """The agent's metadata proxy. Its settings are among the agent's."""

    address_was_set: Annotated[
        bool | None,
        "A program, such as udev, replaced the MAC address of the interface `metadata`; null without that interface.",
    ]
    nova_result: Annotated[str | None, "The result of connecting to Nova, such as open, refused or timeout; null if not tried."]


_NOVA_CONNECT = "agent.nova_connect"


_MAC_ASSIGN_TYPE_FILE = "/sys/class/net/metadata/addr_assign_type"
_NET_ADDR_SET = "3"  # the kernel's addr_assign_type for a MAC address that a program has set


@subsystem("metadata", [RESOURCES, _NOVA_CONNECT], groups=["compute", "gateway"])
def build_metadata(evidence: Evidence) -> Metadata:
    """Build the facts about the agent's metadata proxy: its interface towards the VMs, and its connection to Nova.

    The interface's addr_assign_type in sysfs shows whether a program, such as udev, has replaced its MAC address.
    """
    assign_type = read_resources(evidence).get(_MAC_ASSIGN_TYPE_FILE)
    return Metadata(
        address_was_set=None if assign_type is None else assign_type.strip() == _NET_ADDR_SET,
        nova_result=_nova_result(evidence),
    )


def _nova_result(evidence: Evidence) -> str | None:
    """Return the result of a test connection to Nova's metadata service, such as "open" or "refused".

    The result is None if the test was not run, its output is unusable, or the host has no tool to connect with.
    """
    if not evidence.was_collected(_NOVA_CONNECT, round_number=2):
        return None
    attempts = evidence.read_optional(_NOVA_CONNECT, daemons.parse_connect, round_number=2, accept=None)
    if not attempts or attempts[0]["result"] == "no_tool":
        return None
    return attempts[0]["result"]
