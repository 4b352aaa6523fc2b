# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the recent log messages of the services and the kernel, and rate how serious each one is.

Every warning and error counts, known or not. The roles' log_messages.yml list the harmless ones and explain the known ones.
docs/internals/verdict.md#logs gives the reasons.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Literal, cast

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.services.log_summary import Log
from ....module_utils._host.services.messages import MIN_SILENCE_S, MessageGroup, is_recent
from ..model import duration
from ..texts import sentence
from .agent import metadata
from .agent.software import installed_release
from .builders import fleet_fact
from .entry import Built, Facts, HostEntry, about
from .hosts import Host
from .index import Fleet
from .known_messages import KnownMessage, is_refuted, lookup_signature, remedy_for
from .service_blockers import PROGRAMS, other_host
from .underlay.kernel_messages import concerns_network, without_own_check

Weight = Literal["lost", "lasting", "unexplained", "context", "none"]


class LogMessage(HostEntry, kw_only=True):
    """All recent occurrences of one message in one log of a host."""

    service: Annotated[str, "The source of the log: agent, api, bgp, cassandra, zookeeper, datapath or kernel."]
    kept: Annotated[bool, "Whether the service keeps a log where it is looked for."] = True
    other_host: Annotated[str, "The other host that the message is about; empty if it names none."] = ""
    name: Annotated[str, "Identifies the message on all hosts."] = ""
    signature: Annotated[str | None, "The message's signature; other if it has none; empty in the entry for the rest of the log."] = None
    message: Annotated[str, "The last occurrence."] = ""
    exception: Annotated[str | None, "Its innermost exception."] = None
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."] = None
    count: Annotated[int, "Occurrences in the eleven minutes up to the last one (count)."] = 0
    interval_s: Annotated[float, "The mean time between those occurrences, in seconds; 0 for a single one."] = 0.0
    failed_requests: Annotated[int | None, "If only failed metadata requests make it an outage, their number on all hosts (count)."] = None
    weight: Annotated[
        Weight | None,
        "The severity of the message. While it recurs: lost (a function does not work) or unexplained. "
        "It is lasting if a part of the running process has given up. "
        "Otherwise context, which only matters beside a failure of the host, or none.",
    ] = None
    may_be_outage: Annotated[bool, "Its effect may last, and no measurement has ruled that out."] = False
    awaits_success: Annotated[bool | None, "It reports earlier metadata requests that failed, and none has been seen to succeed."] = None
    account: Annotated[str, "Its consequence, if known, followed by which service logs it and how often."] = ""
    remedy: Annotated[str | None, "The remedy, if one is known."] = None
    failed_command: Annotated[str, "The command whose lost output is the reason, if any."] = ""


class _LogSource(Struct, frozen=True):
    """A log, with the display name of its writer and the inventory groups whose hosts have it."""

    writer: str
    groups: tuple[str, ...]


_SOURCES = {
    "agent": _LogSource("the agent", ("compute", "gateway")),
    "api": _LogSource("the API server", ("api",)),
    "bgp": _LogSource("bgpd", ("gateway",)),
    "cassandra": _LogSource("Cassandra", ("cassandra",)),
    "zookeeper": _LogSource("ZooKeeper", ("zookeeper",)),
    "datapath": _LogSource("the kernel", ("compute", "gateway")),
    "kernel": _LogSource("the kernel", ("compute", "gateway", "api", "cassandra", "zookeeper")),
}
_EVIDENCE = (*(f"{service}.log" for service in PROGRAMS), "underlay.kernel_log")
_MIN_COVERED_S = 300  # a shorter log may not cover the period being checked
_FRESH_S = 60
_NO_LOG_FILE = "no log:"  # what the command prints if a service has no log file


@fleet_fact("log_messages")
def build_log_messages(fleet: Fleet) -> Built[Iterable[LogMessage]]:
    """List the past hour's warnings and errors by message. An extra entry may say that a log has nothing else, or is incomplete."""
    entries = list(_all_entries(fleet))
    _escalate_metadata_service_failures(fleet, entries)
    _mark_unrefuted_metadata_failures(fleet, entries)
    return entries, about(evidence=_EVIDENCE)


def _escalate_metadata_service_failures(fleet: Fleet, entries: list[LogMessage]) -> None:
    """Rate recent metadata failures as an outage ("lost"), unless another host handled metadata requests without one.

    VMs request metadata only occasionally, so the failures of all hosts are added up, and need not recur on any one of them. The entries
    are changed in place.
    """
    failures = [entry for entry in entries if _is_fresh_metadata_failure(fleet, entry)]
    failing_hosts = {failure.host for failure in failures}
    works_elsewhere = any(metadata.new_packets(host) for host in fleet.agents if host.name not in failing_hosts)
    if not works_elsewhere:
        failed_requests = sum(failure.count for failure in failures)
        for failure in failures:
            failure.failed_requests = None if failure.weight == "lost" else failed_requests
            failure.weight = "lost"
            failure.remedy = f"{failure.remedy} Agents log no successes, so wait {_fresh_for_s(failure):,} s before you check again."


def _mark_unrefuted_metadata_failures(fleet: Fleet, entries: list[LogMessage]) -> None:
    """Mark the earlier metadata failures, unless a proxy has since handled requests without one. Silence may only mean that no VM asked."""
    failing_hosts = {entry.host for entry in entries if _is_fresh_metadata_failure(fleet, entry)}
    has_succeeded = any(metadata.new_packets(host) for host in fleet.agents if host.name not in failing_hosts)
    for entry in entries:
        if entry.weight is not None:
            entry.awaits_success = not has_succeeded and entry.weight == "context" and _is_metadata_failure(fleet, entry)


def _fresh_for_s(failure: LogMessage) -> int:
    """Return for how long a failed request counts: a minute, or until the next is due. A shorter silence shows nothing."""
    return max(_FRESH_S, round(failure.interval_s))


def _is_fresh_metadata_failure(fleet: Fleet, entry: LogMessage) -> bool:
    """Return whether the entry reports a metadata request that has just failed, and no measurement refutes it."""
    return entry.age_s is not None and entry.age_s <= _fresh_for_s(entry) and _is_metadata_failure(fleet, entry)


def _is_metadata_failure(fleet: Fleet, entry: LogMessage) -> bool:
    known_message = lookup_signature(entry.signature)
    return known_message.metadata_request and not is_refuted(fleet, fleet.by_name[entry.host], known_message)


def _all_entries(fleet: Fleet) -> Iterator[LogMessage]:
    """Yield the entries of every log that each host should have, given its inventory groups."""
    for host in fleet.hosts:
        for service, source in _SOURCES.items():
            if host.is_in(*source.groups) and _has_service(host, service):
                yield from _log_entries(fleet, host, service)


def _has_service(host: Host, service: str) -> bool:
    """Return whether to expect the service's log on a host of its group: always, except on a gateway known not to run BGP."""
    if service != "bgp":
        return True
    bgp = host.facts["bgp"]
    return bool(bgp["routers"]) if bgp else host.collection_state("bgp") == "unknown"


def _log_entries(fleet: Fleet, host: Host, service: str) -> list[LogMessage]:
    """Return an entry for each message that a service's current process has logged on the host.

    One more entry may represent the rest of the log. For an incomplete log it gives the reason, unless a serious message was found anyway.
    For a complete log it is a harmless placeholder.
    """
    groups, why_incomplete = _read_log(host, service)
    current = (group for group in groups if _may_be_from_running_process(host, service, group))
    entries = [_message_entry(fleet, host, service, group) for group in current if _still_matters(fleet, host, service, group)]
    weights = {entry.weight for entry in entries}
    has_serious_message = not weights.isdisjoint(("lost", "lasting", "unexplained"))
    if why_incomplete and not has_serious_message:
        has_log_file = _NO_LOG_FILE not in why_incomplete
        why_incomplete = why_incomplete if has_log_file else f"{service}.log was not found"
        failed_command = "" if has_log_file else f"{service}.log"
        entries.append(LogMessage(host=host.name, service=service, kept=has_log_file, reason=why_incomplete, failed_command=failed_command))
    # The run after a fix needs an entry that passes, to see that a message is gone.
    has_harmless_or_unrated_entry = "none" in weights or None in weights
    if not why_incomplete and not has_harmless_or_unrated_entry:
        entries.append(LogMessage(host=host.name, service=service, signature="", age_s=0.0, weight="none"))
    return entries


def _still_matters(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> bool:
    """Return whether a message is from the last hour, or is from the running process and never expires.

    An effect may last as long as the process, and failed metadata requests are over only once one succeeds.
    """
    if is_recent(group):
        return True
    known_message = _lookup_for_host(fleet, host, service, group)
    return (known_message.lasting or known_message.metadata_request) and _uptime_s(host, service) is not None


def _uptime_s(host: Host, service: str) -> float | None:
    return host.process_age_s(*PROGRAMS[service]) if service in PROGRAMS else None


def _read_log(host: Host, service: str) -> tuple[list[MessageGroup], str]:
    """Return a log's messages, and the reason why recent ones may be missing ("" if the log is complete).

    The sources "datapath" and "kernel" are not programs. Both come from the kernel log.
    """
    if service not in PROGRAMS:  # the source is the kernel log
        kernel_log = host.facts["kernel_log"]
        if kernel_log is None:
            return [], host.why_missing("kernel_log")
        messages = kernel_log["datapath"] if service == "datapath" else without_own_check(kernel_log["messages"])
        return messages, ""
    subsystem: Facts | None = cast(Facts, host.facts)[service]
    if subsystem is None:
        return [], host.why_missing(service)
    if subsystem["log"] is None:
        return [], host.command_error(service, f"{service}.log") or f"{service}.log was not collected"
    return subsystem["log"]["messages"], _why_incomplete(subsystem["log"])


def _message_entry(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> LogMessage:
    """Build the entry for all occurrences (`group`) of one log message, with its severity, summary and remedy.

    The remedy is omitted if this run's measurements show that the problem does not exist now.
    """
    if group["age_s"] is None:
        return LogMessage(host=host.name, service=service, name=group["name"], reason="the log has no usable timestamps")
    known_message = _lookup_for_host(fleet, host, service, group)
    is_periodic = _is_periodic_loss(group, known_message, _uptime_s(host, service))
    weight = "lost" if is_periodic else _weight(group, known_message)
    return LogMessage(
        host=host.name,
        service=service,
        other_host=other_host(fleet, host, group) if group["ongoing"] or is_periodic else "",
        name=group["name"],
        signature=group["signature"] or "other",
        message=group["message"].rstrip(".:"),
        exception=group["exception"],
        age_s=group["age_s"],
        count=group["count"],
        interval_s=group["span_s"] / max(1, group["count"] - 1),
        weight=weight,
        may_be_outage=weight == "lasting",
        account=_summarise(host, service, group, known_message, is_periodic),
        remedy=None if is_refuted(fleet, host, known_message) else _remedy(group, known_message),
    )


def _may_be_from_running_process(host: Host, service: str, group: MessageGroup) -> bool:
    """Return whether a log message may come from the service's current process, as kernel messages always do.

    last_errors.py handles the messages of processes that have ended.
    """
    if service not in PROGRAMS:  # the source is the kernel log
        return True
    if cast(Facts, host.facts)[service].get("running") is False:
        return False
    uptime_s = _uptime_s(host, service)
    return uptime_s is None or uptime_s >= (group["age_s"] or 0)


def _lookup_for_host(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> KnownMessage:
    """Look up a log message in log_messages.yml, and adjust the result to this host.

    A kernel message is routine unless it concerns the network. A lasting effect ends when the agent's helper process (minions) that logged
    it restarts. A lost function becomes a mere risk if a measurement shows it working. Otherwise, a known bug is dropped if the installed
    release does not have it.
    """
    if service == "kernel":
        return KnownMessage(routine=not concerns_network(host, group["message"]))
    known_message = lookup_signature(group["signature"])
    if group["of_minions"] and _have_minions_restarted(host, group):
        known_message = replace(known_message, lasting=False)
    if known_message.lost and is_refuted(fleet, host, known_message):
        return replace(known_message, lost="", lasting=False, risk="something failed that works in this run")
    if known_message.defect and not known_message.defect.affects(installed_release(host, service)):
        return replace(known_message, defect=None)
    return known_message


def _have_minions_restarted(host: Host, group: MessageGroup) -> bool:
    """Return whether the agent's helper process (minions) started after the message and has been up for over a minute."""
    return _FRESH_S < (host.process_age_s("agent_minions") or 0) < (group["age_s"] or 0)


def _is_periodic_loss(group: MessageGroup, known_message: KnownMessage, uptime_s: float | None) -> bool:
    """Return whether a known loss is only pausing. The running process must have repeated it, because a start may log it once."""
    period_s = group["period_s"]
    if not known_message.lost or group["ongoing"] or period_s is None or not is_recent(group):
        return False
    return uptime_s is None or uptime_s >= (group["age_s"] or 0) + 2 * period_s


def _weight(group: MessageGroup, known_message: KnownMessage) -> Weight:
    """Rate how serious a log message is, from whether it still recurs and what log_messages.yml records about it.

    Returns:
        "lost" if it recurs and means that a function is broken. "lasting" if its effect may last as long as the process. "unexplained"
        if it recurs and is not routine, or is harmful and too recent to be considered over. "none" for a harmless remark that has stopped.
        Otherwise "context", which matters only alongside a failure on the host.
    """
    if group["ongoing"] and known_message.routine:
        return "context"
    if group["ongoing"] and known_message.lost:
        return "lost"
    if known_message.lasting:
        return "lasting"
    is_harmful = bool(known_message.lost or known_message.risk)
    may_have_just_begun = is_harmful and (group["age_s"] or 0) <= MIN_SILENCE_S
    if group["ongoing"] or may_have_just_begun:
        return "unexplained"
    is_remark = group["level"] in ("info", "warn") and not (group["exception"] or is_harmful)
    return "none" if is_remark else "context"


def _summarise(host: Host, service: str, group: MessageGroup, known_message: KnownMessage, is_periodic: bool) -> str:
    """Describe a log message's known consequence and MidoNet bug, if any, and which service logged it how often."""
    writer, times, age = _SOURCES[service].writer, group["count"], duration(group["age_s"] or 0)
    consequence = known_message.lost or known_message.risk
    if defect := known_message.defect:
        release = installed_release(host, service)
        consequence = sentence(
            t"{consequence} (a known defect of MidoNet {release}, fixed in {defect.fixed_in}: {defect.name})",
            t"{consequence} (a known defect of MidoNet {release} that no release fixes: {defect.name})",
        )
    if is_periodic:
        period = duration(group["period_s"] or 0)
        return f"{consequence}; {writer} logs this about every {period}, last {age} ago"
    if not group["ongoing"]:
        return sentence(
            t"a log suggests that {consequence}; {writer} logged ({times:time}, last {age} ago)",
            t"{writer} logged ({times:time}, last {age} ago)",
        )
    span = duration(max(1, group["span_s"]))
    return sentence(
        t"{consequence}; {writer} keeps logging ({times:time} in {span}, last {age} ago)",
        t"{writer} keeps logging ({times:time} in {span}, last {age} ago)",
    )


def _remedy(group: MessageGroup, known_message: KnownMessage) -> str | None:
    """Return the advice for a log message, or None if there is none.

    Prefer an upgrade that fixes the bug, then a remedy that matches the error's text, then the known message's own remedy.
    """
    if known_message.defect and known_message.defect.fixed_in:
        return f"Upgrade MidoNet to {known_message.defect.fixed_in} or later. Restarting an agent interrupts VM traffic."
    remedy = remedy_for(f"{group['message']} {group['exception']}") or known_message.remedy
    return f"{remedy}." if remedy else None


def _why_incomplete(log: Log) -> str:
    """Return why recent messages may be missing from the log, or "" if it is complete."""
    if log["unread_files"]:
        return f"{log['unread_files'][0]} has an unknown format"
    covered_s = log["reaches_back_s"]
    if covered_s is not None and covered_s < _MIN_COVERED_S:
        return f"the log covers only the last {covered_s:.0f} s"
    if log["errors_last_hour"] is None:  # errors are not counted if the newest entries are missing
        return "the end of the log is missing"
    return ""
