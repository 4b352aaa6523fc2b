# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why a service stopped or is failing, from the newest error and exception in its log."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Annotated, Literal, NamedTuple, TypedDict

from ....module_utils._host.facts._log import Log, Message
from ....module_utils._host.facts.agent import Agent
from .entry import Lists, about
from .hosts import Host
from .index import Fleet

Service = Literal["agent", "api", "bgp", "cassandra", "zookeeper"]


class LastError(TypedDict):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    service: Annotated[Service, "Whose log it is."]
    item: Annotated[str, "Where it was read."]
    age_s: Annotated[float | None, "How long ago, in seconds."]
    message: Annotated[str, "The error, its exception first."]
    remedy: Annotated[str | None, "The remedy, if one is known."]


class LastErrorFacts(TypedDict):
    last_words: Annotated[list[LastError], "The last error in the log of each service, of the last day."]


class _LoggedError(NamedTuple):
    message: str
    age_s: float | None = None
    exception: str = ""


_PROGRAMS: dict[Service, tuple[str, ...]] = {
    "agent": ("agent",),
    "api": ("cluster", "tomcat"),
    "bgp": ("bgpd",),
    "cassandra": ("cassandra",),
    "zookeeper": ("zookeeper",),
}
_DAY_S = 86400
_HOUR_S = 3600
_START_UP_S = 600
_MOMENT_S = 300
_EXCEPTION = re.compile(r"(?:Caused by: )?(?:[\w$]+\.)*([A-Z][\w$]*(?:Exception|Error|Throwable)\b.*)")
_ERROR_LEVELS = ("error", "fatal")
# Messages with which a service shuts itself down, and the noise that it logs during shutdown.
_SHUTDOWN = re.compile(r"shutting down|so exiting")
_SHUTDOWN_NOISE = ("Failed to stop minion", "Failed to shutdown executor")
_SHUTDOWN_S = 60
_LONGEST_MESSAGE = 300

# Remedies by error pattern. The first match wins.
_REFILL = "Check that the other servers have a quorum. Move dataDir/version-2 away, and the server will resync from them"
_SEGMENT = "Move the broken segment out of the commit log directory, and repair the node once it is up"
_REMEDIES = (
    ("No space left on device", "Free space on the disk"),
    ("Read-only file system", "Repair the file system, which the kernel made read-only after a disk error"),
    ("Too many open files", "Raise the service's open file limit"),
    ("unable to create (?:new )?native thread", "Raise the service's process limit (ulimit -u, TasksMax)"),
    ("Could not reserve enough space|There is insufficient memory", "Free memory on the host, or give the service a smaller heap"),
    (
        "Unrecognized (?:VM )?option|UnsupportedClassVersionError|AbstractMethodError|NoSuchMethodError",
        "Use a Java version that supports the service and its options (java -version)",
    ),
    ("OutOfMemoryError", "Give the service a larger heap, or find out what filled it"),
    ("Address already in use|is in use by another process", "Stop the other program that is using the port (ss -tlnp)"),
    (
        "Cannot assign requested address|Unable to bind to address",
        "The host does not have the configured listen address. Correct the configuration or the DNS entry",
    ),
    ("UnknownHostException|Unresolved address", "Make the name resolve, or use the address instead"),
    (
        "Permission denied|AccessDenied|Cannot write to (?:data|snap|log) directory",
        "Give the service's user ownership of its files again: it was probably started as another user",
    ),
    # ZooKeeper
    (
        r"Backend connection is lost|timed out for connection string|Session 0x\w+ for server",
        "Make sure ZooKeeper has a quorum and is reachable from this host",
    ),
    (
        "No snapshot found",
        "Copy the newest snapshot from another server into dataDir/version-2, or empty that directory if the others have a quorum: "
        "the server will resync. After an upgrade from 3.4, set snapshot.trust.empty=true for the first start",
    ),
    ("Unable to load database|CRC check failed|is older than the last zxid|is less than (?:the current|accepted|our) epoch", _REFILL),
    ("myid file is missing", "Write the server's ID to the myid file in its dataDir"),
    (
        "seen zxid",
        "ZooKeeper's data is older than what its clients have seen, as after a restore: restart all agents and API servers in turn",
    ),
    ("out of range", "Raise jute.maxbuffer for both this service and the ZooKeeper servers: a reply exceeds the limit"),
    # Cassandra
    (
        "already exists, cancelling join",
        "Start the node with -Dcassandra.replace_address=ITS_ADDRESS, or remove its predecessor from the ring first (nodetool removenode)",
    ),
    ("Saved cluster name", "Set cluster_name back to the name that the data was written under"),
    ("Cannot change the number of tokens", "Set num_tokens back to the number that the node joined the ring with"),
    ("Unable to gossip with any", "Start a seed node and make sure its port 7000 is reachable"),
    ("CommitLogRe(?:play|ad)Exception", _SEGMENT),
    ("CorruptSSTableException", "Run sstablescrub on the table, or remove the broken file and repair the node"),
    ("Unable to lock JVM memory", "Raise the memlock limit for the service's user"),
)


def build(fleet: Fleet) -> Lists:
    errors = [error for host in fleet.hosts for error in _last_errors(host)]
    return {"last_words": (errors, about(evidence=[f"{service}.log" for service in _PROGRAMS]))}


@lru_cache(maxsize=64)
def remedy_for(message: str) -> str | None:
    """The remedy for an error, or None if there is no known one."""
    return next((remedy for pattern, remedy in _REMEDIES if re.search(pattern, message)), None)


def _last_errors(host: Host) -> Iterator[LastError]:
    """The last error of each service that had one in the last day."""
    for service in _PROGRAMS:
        errors = _logged_errors(host, service)
        if errors:
            yield _summarise(host, service, f"{service}.log", errors)
        elif service == "agent":
            # Java may exit before it opens the log. That output has no timestamp, and is obsolete once the agent stays up.
            jvm_error = host.agent["jvm_error"]
            if jvm_error and (host.process_age_s("agent") or 0) <= _HOUR_S:
                yield _summarise(host, service, "agent.watchdog_log", [_LoggedError(jvm_error)])


def _summarise(host: Host, service: Service, command_id: str, errors: list[_LoggedError]) -> LastError:
    """Join the last exception and the last error, because a service logs the reason just before it shuts down."""
    last = errors[-1]
    cause = next((error for error in reversed(errors) if error.exception), last)
    parts = [part.rstrip(".") for part in (cause.exception, cause.message, last.message) if part]
    message = "; ".join(dict.fromkeys(parts))[:_LONGEST_MESSAGE]
    return LastError(host=host.name, service=service, item=command_id, age_s=last.age_s, message=message, remedy=remedy_for(message))


def _logged_errors(host: Host, service: Service) -> list[_LoggedError]:
    """The errors in a service's log that may explain a failure, oldest first."""
    log = _log_of(host, service)
    if log is None:
        return []
    uptime_s = host.process_age_s(*_PROGRAMS[service])
    records = [record for record in log["newest"] if _may_explain_failure(record["age_s"], uptime_s)]
    errors = [_LoggedError(record["message"], record["age_s"], _root_exception(record)) for record in filter(_is_error, records)]
    shutdown = _find_shutdown(log, uptime_s)
    if shutdown and not _has_later_error(errors, shutdown):
        errors = [shutdown]
    if uptime_s is None:
        errors = [error for error in errors if not _logged_long_after(error, log)]
    if service == "agent":
        return [error for error in errors if not _was_survived(error, host.agent)]
    return errors


def _logged_long_after(error: _LoggedError, log: Log) -> bool:
    """Whether a service that is down went on logging for minutes after this error, which then is not why it ended."""
    if error.age_s is None or log["last_entry_age_s"] is None:
        return False
    return error.age_s - log["last_entry_age_s"] > _MOMENT_S


def _log_of(host: Host, service: Service) -> Log | None:
    subsystem = host.facts[service]
    return subsystem["log"] if subsystem else None


def _is_error(record: Message) -> bool:
    if record["message"].startswith(_SHUTDOWN_NOISE):
        return False
    if record["level"] in _ERROR_LEVELS:
        return True
    # Healthy servers also log exceptions as warnings, especially at startup, so ignore old ones.
    return (record["age_s"] or 0) <= _MOMENT_S and bool(_root_exception(record))


def _may_explain_failure(age_s: float | None, uptime_s: float | None) -> bool:
    """Whether an error of this age can explain a failure. For a running service, it must be recent or from start-up."""
    if age_s is None:
        return True
    if uptime_s is None:
        return age_s <= _DAY_S
    from_start_up = uptime_s - _START_UP_S <= age_s <= uptime_s + _MOMENT_S
    return age_s <= _HOUR_S or from_start_up


def _find_shutdown(log: Log, uptime_s: float | None) -> _LoggedError | None:
    """The message with which the service shut down in the last day, unless it has restarted since."""
    for signature in log["signatures"]:
        age_s = signature["age_s"]
        if age_s is None or age_s > _DAY_S:
            continue
        has_restarted = uptime_s is not None and uptime_s <= age_s
        if not has_restarted and _SHUTDOWN.search(signature["message"]):
            return _LoggedError(signature["message"], age_s)
    return None


def _has_later_error(errors: list[_LoggedError], shutdown: _LoggedError) -> bool:
    """Whether the last error came too long after the shutdown to be a part of it."""
    if not errors:
        return False
    return (shutdown.age_s or 0) - (errors[-1].age_s or 0) > _SHUTDOWN_S


def _was_survived(error: _LoggedError, agent: Agent) -> bool:
    """Whether the agent went on after this error, and later ended for another reason."""
    if agent["ended_age_s"] is None or error.age_s is None:
        return False
    if error.age_s > agent["ended_age_s"] + _MOMENT_S:
        return True
    # MidoNet starts its JVM with an option that sends SIGKILL when the heap is exhausted.
    killed_itself = "OutOfMemoryError" in f"{error.message} {error.exception}"
    return agent["ended_by"] in ("signal", "request") and not killed_itself


def _root_exception(record: Message) -> str:
    """The exception at the bottom of a record's stack, without its package; empty without one."""
    for line in reversed(record["stack"]):
        match = _EXCEPTION.fullmatch(line)
        if match:
            return match.group(1)
    return ""
