# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why a service stopped or is failing, from the newest error and exception in its log."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Annotated, Any, Literal, TypedDict

from ....module_utils._host.facts.agent import Agent
from .hosts import Entry, Facts, Fleet, Host, Lists, about


class LastWords(TypedDict):
    host: Annotated[str, "Inventory name of the host the entry is about."]
    service: Annotated[Literal["agent", "api", "bgp", "cassandra", "zookeeper"], "Whose log it is."]
    item: Annotated[str, "Where it was read."]
    age_s: Annotated[float | None, "How long ago, in seconds."]
    message: Annotated[str, "The error, its exception first."]
    remedy: Annotated[str | None, "The remedy, if one is known."]


class LastWordsFacts(TypedDict):
    last_words: Annotated[list[LastWords], "The last error in the log of each service, of the last day."]


SERVICES = ("agent", "api", "bgp", "cassandra", "zookeeper")
_DAY_S = 86400
_HOUR_S, _NOW_S = 3600, 300
_PROGRAMS = {
    "agent": ("agent",),
    "api": ("cluster", "tomcat"),
    "bgp": ("bgpd",),
    "cassandra": ("cassandra",),
    "zookeeper": ("zookeeper",),
}
_EXCEPTION = re.compile(r"(?:Caused by: )?(?:[\w$]+\.)*([A-Z][\w$]*(?:Exception|Error|Throwable)\b.*)")
_ERRORS = ("error", "fatal")
# Messages with which a service shuts itself down, and the noise that it logs during shutdown.
_GAVE_UP = re.compile(r"shutting down|so exiting")
_ENDING = ("Failed to stop minion", "Failed to shutdown executor")
_ENDING_S = 60
_LONGEST = 300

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
    found = [entry for host in fleet.hosts for service in SERVICES if (entry := _of(host, service)) is not None]
    return {"last_words": (found, about("known", "", tuple(f"{service}.log" for service in SERVICES)))}


def _of(host: Host, service: str) -> Entry | None:
    """The last error in a log; None if there was none in the last day."""
    log: Facts = host.section(service).get("log") or {}
    if not (log.get("newest") or log.get("signatures") or (service == "agent" and host.agent["jvm_error"])):
        return None
    up = max((one["age_s"] or 0 for one in host.facts["processes"] or () if one["program"] in _PROGRAMS[service]), default=None)
    newest = [one for one in log.get("newest") or () if not str(one.get("message")).startswith(_ENDING)]
    records = [one for one in newest if one.get("age_s") is None or _may_explain(one["age_s"], up)]
    # Healthy servers also log exceptions as warnings, especially at startup, so ignore old ones.
    errors = [one for one in records if one.get("level") in _ERRORS or (_exception(one) and (one.get("age_s") or 0) <= _NOW_S)]
    end = next((one for one in log.get("signatures") or () if _ended_by(one, up)), None)
    if end is not None and (not errors or end["age_s"] - (errors[-1].get("age_s") or 0) <= _ENDING_S):
        errors = [{**end, "stack": []}]
    if service == "agent":
        errors = [error for error in errors if not _was_survived(error, host.agent)]
    item = f"{service}.log"
    # Java may exit before it opens the log. That output has no timestamp, and is obsolete once the agent stays up.
    if not errors and service == "agent" and host.agent["jvm_error"] and (up or 0) <= _HOUR_S:
        errors, item = [{"message": host.agent["jvm_error"]}], "agent.watchdog_log"
    if not errors:
        return None
    last = errors[-1]
    # A service logs the reason just before it shuts down.
    reason = next((one for one in reversed(errors) if _exception(one)), last)
    words = [_exception(reason), str(reason.get("message") or ""), *([str(last.get("message") or "")] if last is not reason else [])]
    message = "; ".join(dict.fromkeys(word.rstrip(".") for word in words if word))[:_LONGEST]
    return {
        "host": host.name,
        "service": service,
        "item": item,
        "age_s": last.get("age_s"),
        "message": message,
        "remedy": remedy_for(message),
    }


def _was_survived(error: Facts, agent: Agent) -> bool:
    """Whether the agent went on after this error, and later ended for another reason."""
    if agent["ended_age_s"] is None or error.get("age_s") is None:
        return False
    if error["age_s"] > agent["ended_age_s"] + _NOW_S:
        return True
    # MidoNet starts its JVM with an option that sends SIGKILL when the heap is exhausted.
    killed_itself = "OutOfMemoryError" in f"{error.get('message')} {_exception(error)}"
    return agent["ended_by"] in ("signal", "request") and not killed_itself


def _ended_by(told: Any, up: float | None) -> bool:
    """Whether the service shut down with this message and has not restarted since."""
    age = told.get("age_s")
    return age is not None and age <= _DAY_S and (up is None or up > age) and _GAVE_UP.search(str(told.get("message"))) is not None


def _may_explain(age: float, up: float | None) -> bool:
    """Whether an error of this age can explain a failure. For a running service, it must be recent or from start-up."""
    return age <= (_DAY_S if up is None else _HOUR_S) or (up is not None and up - _HOUR_S / 6 <= age <= up + _NOW_S)


@lru_cache(maxsize=64)
def remedy_for(message: str) -> str | None:
    """The remedy for an error, or None if there is no known one."""
    return next((remedy for words, remedy in _REMEDIES if re.search(words, message)), None)


def _exception(record: Any) -> str:
    """The exception at the bottom of a record's stack, without its package; empty without one."""
    found = [match.group(1) for line in record.get("stack") or () if (match := _EXCEPTION.fullmatch(line))]
    return found[-1] if found else ""
