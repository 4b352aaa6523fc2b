# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the services and the kernel's datapath have logged lately, and whether they keep logging it.

Every warning and error counts, known or not. The roles' log_messages.yml list the harmless ones and explain the known ones.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Annotated, NamedTuple, cast

from ....module_utils._host.facts._log import Log
from ....module_utils._host.facts._messages import MessageGroup
from ..model import duration
from .builders import fleet_fact
from .entry import Built, Facts, HostEntry, about
from .hosts import Host
from .index import Fleet
from .last_errors import PROGRAMS, Service
from .log_meanings import Meaning, meaning_of, remedy_for


class LogMessage(HostEntry):
    service: Annotated[str, "Whose log it is: agent, api, bgp, cassandra, zookeeper or kernel_log."]
    kept: Annotated[bool | None, "Whether the service keeps a log where it is looked for."]
    peer: Annotated[str, "Inventory name of the server that the message is about; empty when it names none."]
    name: Annotated[str, "Identifies the message on all hosts."]
    signature: Annotated[str | None, "The message's signature; other if it has none; empty for a log without messages."]
    message: Annotated[str, "The last occurrence."]
    exception: Annotated[str | None, "Its innermost exception."]
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."]
    count: Annotated[int, "Occurrences in the ten minutes up to the last one."]
    is_error: Annotated[bool, "It is logged at ERROR or above."]
    notable: Annotated[bool, "It is known to indicate a problem, even if it is logged only once."]
    repeats: Annotated[bool, "It was logged several times, and has not stopped."]
    persists: Annotated[bool | None, "It repeats often enough to be a fault, and is not known to be tolerable."]
    account: Annotated[str, "Who logs it and how often, after what it means for VMs if that is known."]
    remedy: Annotated[str | None, "The remedy, if one is known."]


class _Source(NamedTuple):
    """A log: who writes it, and on the hosts of which groups."""

    writer: str
    groups: tuple[str, ...]


_KERNEL = "kernel_log"
# By the subsystem of a host's facts that has the log.
_SOURCES = {
    "agent": _Source("the agent", ("compute", "gateway")),
    "api": _Source("the API server", ("api",)),
    "bgp": _Source("bgpd", ("gateway",)),
    "cassandra": _Source("Cassandra", ("cassandra",)),
    "zookeeper": _Source("ZooKeeper", ("zookeeper",)),
    _KERNEL: _Source("the kernel", ("compute", "gateway")),
}
_EVIDENCE = (*(f"{service}.log" for service in PROGRAMS), "underlay.kernel_log")
_UNLISTED = Meaning(routine=True)
_TOLERABLE = Meaning(routine=True, tolerable=True)
_SERVERS = ("api", "cassandra", "zookeeper")
_CLIENT_HUNG_UP = re.compile(r"Broken pipe|Connection reset|ClosedChannelException|EofException|ClientAbortException")
# The threads of Jetty and Tomcat that answer requests.
_REQUEST_THREADS = ("rest-api-", "qtp", "http-")

_REPEATS = 3
_REPEATS_OF_A_WARNING = 5  # before a mere warning is a fault
# One event, such as a start, logs several lines within seconds. A flood pushes all but its last seconds out of what is collected.
_BURST_S = 10
_FLOOD = 30
# A message has stopped when it is three intervals overdue, within these bounds. Clients commonly retry once a minute.
_MISSED_INTERVALS = 3
_SHORTEST_SILENCE_S = 90
_LONGEST_SILENCE_S = 300

_MIN_COVERED_S = 300  # a shorter log may not cover the period being checked
_NO_LOG_FILE = ".log: no log:"
_ELECTION_FAILURE = re.compile(r"Cannot open channel to (\d{1,9}) at election address \S*?/?\[?([0-9a-fA-F.:]+?)\]?:\d+(?!\S)")


@fleet_fact("log_messages")
def build_log_messages(fleet: Fleet) -> Built[Iterable[LogMessage]]:
    """Warnings and errors of the last hour by message; one entry for a log that has none."""
    return _all_entries(fleet), about(evidence=_EVIDENCE)


def _all_entries(fleet: Fleet) -> Iterator[LogMessage]:
    for host in fleet.hosts:
        for service, source in _SOURCES.items():
            if host.is_in(*source.groups) and _has_service(host, service):
                yield from _entries(fleet, host, service)


def _has_service(host: Host, service: str) -> bool:
    """False for a gateway that is known to speak no BGP."""
    if service != "bgp":
        return True
    bgp = host.facts["bgp"]
    return bool(bgp["routers"]) if bgp else host.state("bgp") == "unknown"


def _entries(fleet: Fleet, host: Host, service: str) -> list[LogMessage]:
    """One entry for each message in a log, or a single one that says that it has none, or why that is unknown."""
    unknown = _blank(host, service)
    groups, gap = _read(host, service)
    entries = [_entry(fleet, host, service, group) for group in groups if _is_reported(fleet, host, service, group)]
    if gap and not any(entry["repeats"] for entry in entries):
        entries.append({**unknown, "kept": _NO_LOG_FILE not in gap, "reason": gap})
    return entries or [{**unknown, "signature": "", "age_s": 0.0, "persists": False}]


def _read(host: Host, service: str) -> tuple[list[MessageGroup], str]:
    """A log's messages, and why recent ones may be missing."""
    if service == _KERNEL:
        kernel_log = host.facts["kernel_log"]
        return (kernel_log["datapath"], "") if kernel_log else ([], host.why(_KERNEL))
    subsystem: Facts | None = cast(Facts, host.facts)[service]
    if subsystem is None:
        return [], host.why(service)
    if subsystem["log"] is None:
        return [], _why_no_log(host, service)
    return subsystem["log"]["messages"], _why_incomplete(subsystem["log"])


def _blank(host: Host, service: str) -> LogMessage:
    return LogMessage(
        host=host.name,
        service=service,
        kept=True,
        peer="",
        name="",
        signature=None,
        message="",
        exception=None,
        age_s=None,
        count=0,
        is_error=False,
        notable=False,
        repeats=False,
        persists=None,
        account="",
        remedy=None,
        reason=None,
    )


def _entry(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> LogMessage:
    if group["age_s"] is None:
        return {**_blank(host, service), "name": group["name"], "reason": "the log has no usable timestamps"}
    signature = group["signature"]
    meaning = meaning_of(signature) if signature else _meaning_of_unlisted(service, group)
    is_error = group["level"] in ("error", "fatal")
    repeats = is_repeating(group)
    is_frequent = is_error or not meaning.routine or group["count"] >= _REPEATS_OF_A_WARNING
    remedy = remedy_for(f"{group['message']} {group['exception']}") or meaning.remedy
    return {
        **_blank(host, service),
        "peer": _unreachable_voter(fleet, group),
        "name": group["name"],
        "signature": signature or "other",
        "message": group["message"].rstrip("."),
        "exception": group["exception"],
        "age_s": group["age_s"],
        "count": group["count"],
        "is_error": is_error,
        "notable": not meaning.routine,
        "repeats": repeats,
        "persists": repeats and is_frequent and not meaning.tolerable,
        "account": _account(_SOURCES[service].writer, group, meaning, repeats),
        "remedy": f"{remedy}." if remedy else None,
    }


def _meaning_of_unlisted(service: str, group: MessageGroup) -> Meaning:
    """Servers log what their clients do wrong, and Cassandra gives much advice. Neither is a fault of the server."""
    if service not in _SERVERS:
        return _UNLISTED
    if group["exception"]:
        return _TOLERABLE if _CLIENT_HUNG_UP.search(group["exception"]) else _UNLISTED
    is_about_request = (group["thread"] or "").startswith(_REQUEST_THREADS)
    is_remark = group["level"] == "warn" and (service == "cassandra" or is_about_request)
    return _TOLERABLE if is_remark else _UNLISTED


def is_repeating(group: MessageGroup) -> bool:
    """Whether a message was logged on several occasions, and has not stopped since."""
    is_one_event = group["span_s"] < _BURST_S and group["count"] < _FLOOD
    if group["count"] < _REPEATS or is_one_event:
        return False
    overdue_s = max(_SHORTEST_SILENCE_S, _MISSED_INTERVALS * group["interval_s"])
    return (group["age_s"] or 0) <= min(overdue_s, _LONGEST_SILENCE_S)


def _account(writer: str, group: MessageGroup, meaning: Meaning, repeats: bool) -> str:
    age = duration(group["age_s"] or 0)
    if not repeats:
        return f"{writer} logged a problem {age} ago ({group['count']} in total)"
    rate = f"{writer} keeps logging ({group['count']} times in {duration(max(1, group['span_s']))}, last {age} ago)"
    return f"{meaning.consequence}; {rate}" if meaning.consequence else rate


def _is_reported(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> bool:
    if meaning_of(group["signature"]).ignored or _is_resolved(fleet, host, group):
        return False
    uptime_s = host.process_age_s(*PROGRAMS.get(cast(Service, service), ()))
    is_from_earlier_process = uptime_s is not None and uptime_s < (group["age_s"] or 0)
    return not is_from_earlier_process


def _is_resolved(fleet: Fleet, host: Host, message: MessageGroup) -> bool:
    """Whether a connection error between voters, which is normal at startup, is resolved because both are in the ensemble."""
    peer = fleet.by_name.get(_unreachable_voter(fleet, message))
    if peer is None:
        return False
    return _is_in_ensemble(host) and _is_in_ensemble(peer)


def _is_in_ensemble(host: Host) -> bool:
    return host.zookeeper["mode"] in ("leader", "follower", "observer")


def _unreachable_voter(fleet: Fleet, message: MessageGroup) -> str:
    """The voter that a server could not connect to, found by address or else by server ID; empty for other messages."""
    match = _ELECTION_FAILURE.search(message["message"])
    if match is None:
        return ""
    server_id, address = match.groups()
    return fleet.named(address) or _server_with_id(fleet, int(server_id))


def _server_with_id(fleet: Fleet, server_id: int) -> str:
    names = [host.name for host in fleet.hosts if host.zookeeper_config["my_id"] == server_id]
    return names[0] if len(names) == 1 else ""


def _why_incomplete(log: Log) -> str:
    """Why recent messages may be missing from the log; empty if it is complete."""
    covered_s = log["reaches_back_s"]
    if covered_s is not None and covered_s < _MIN_COVERED_S:
        return f"the log covers only the last {covered_s:.0f} s"
    if log["errors_last_hour"] is None:
        return "the end of the log is missing"
    return ""


def _why_no_log(host: Host, service: str) -> str:
    command_id = f"{service}.log"
    reasons = [reason for reason in host.reason(service).split("; ") if reason.startswith(command_id)]
    return "; ".join(reasons) or f"{command_id} was not collected"
