# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the services and the kernel have logged lately, and what each message may be taken for.

Every warning and error counts, known or not. The roles' log_messages.yml list the harmless ones and explain the known ones.
docs/decisions/logs-explain.md gives the reasons.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Literal, cast

from msgspec import Struct
from msgspec.structs import replace

from ....module_utils._host.services.log_summary import Log
from ....module_utils._host.services.messages import MIN_SILENCE_S, MessageGroup
from ..model import duration
from ..texts import t
from .agent import metadata
from .agent.software import installed_release
from .builders import fleet_fact
from .entry import Built, Facts, HostEntry, about
from .hosts import Host
from .index import Fleet
from .known_messages import KnownMessage, is_refuted, lookup_signature, remedy_for
from .service_blockers import PROGRAMS, other_host
from .underlay.kernel_messages import concerns_network, without_own_check

Weight = Literal["lost", "unexplained", "context", "none"]


class LogMessage(HostEntry, kw_only=True):
    service: Annotated[str, "Whose log it is: agent, api, bgp, cassandra, zookeeper, datapath or kernel."]
    kept: Annotated[bool, "Whether the service keeps a log where it is looked for."] = True
    other_host: Annotated[str, "The other host that the message is about; empty if it names none."] = ""
    name: Annotated[str, "Identifies the message on all hosts."] = ""
    signature: Annotated[str | None, "The message's signature; other if it has none; empty in the entry for the rest of the log."] = None
    message: Annotated[str, "The last occurrence."] = ""
    exception: Annotated[str | None, "Its innermost exception."] = None
    age_s: Annotated[float | None, "Age of the last occurrence, in seconds."] = None
    weight: Annotated[
        Weight | None,
        "What the message is taken for. While it keeps coming: lost (a function does not work) or unexplained. "
        "Otherwise context, which only matters beside a failure of the host, or none.",
    ] = None
    account: Annotated[str, "Who logs it and how often, after what it means if that is known."] = ""
    remedy: Annotated[str | None, "The remedy, if one is known."] = None


class _Source(Struct, frozen=True):
    """A log: who writes it, and on the hosts of which groups."""

    writer: str
    groups: tuple[str, ...]


_SOURCES = {
    "agent": _Source("the agent", ("compute", "gateway")),
    "api": _Source("the API server", ("api",)),
    "bgp": _Source("bgpd", ("gateway",)),
    "cassandra": _Source("Cassandra", ("cassandra",)),
    "zookeeper": _Source("ZooKeeper", ("zookeeper",)),
    "datapath": _Source("the kernel", ("compute", "gateway")),
    "kernel": _Source("the kernel", ("compute", "gateway", "api", "cassandra", "zookeeper")),
}
_EVIDENCE = (*(f"{service}.log" for service in PROGRAMS), "underlay.kernel_log")
_MIN_COVERED_S = 300  # a shorter log may not cover the period being checked
_FRESH_S = 60
_NO_LOG_FILE = ".log: no log:"


@fleet_fact("log_messages")
def build_log_messages(fleet: Fleet) -> Built[Iterable[LogMessage]]:
    """Warnings and errors of the last hour by message; an entry for the rest of each log."""
    entries = list(_all_entries(fleet))
    _mark_lost_metadata(fleet, entries)
    return entries, about(evidence=_EVIDENCE)


def _mark_lost_metadata(fleet: Fleet, entries: list[LogMessage]) -> None:
    """Set the weight of fresh metadata failures to "lost", unless another host got metadata requests without such a failure.

    VMs ask for metadata only now and then, so these failures count even if they don't repeat.
    """
    refusals = [entry for entry in entries if _is_fresh_refusal(fleet, entry)]
    refusing = {refusal.host for refusal in refusals}
    works_elsewhere = any(metadata.new_packets(host) for host in fleet.agents if host.name not in refusing)
    if not works_elsewhere:
        for refusal in refusals:
            refusal.weight = "lost"
            refusal.remedy = t("message.until_stale", fix=refusal.remedy, seconds=_FRESH_S)


def _is_fresh_refusal(fleet: Fleet, entry: LogMessage) -> bool:
    if not entry.signature or entry.age_s is None or entry.age_s > _FRESH_S:
        return False
    known_message = lookup_signature(entry.signature)
    return known_message.metadata_request and not is_refuted(fleet, fleet.by_name[entry.host], known_message)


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
    """One entry for each message in a log, and one that says that it has no others, or why that is unknown."""
    groups, gap = _read(host, service)
    entries = [_entry(fleet, host, service, group) for group in groups if _is_of_running_process(host, service, group)]
    weights = {entry.weight for entry in entries}
    is_flooded = not weights.isdisjoint(("lost", "unexplained"))
    if gap and not is_flooded:
        entries.append(LogMessage(host=host.name, service=service, kept=_NO_LOG_FILE not in gap, reason=gap))
    # The run after a fix needs an entry that passes, to see that a message is gone.
    if not gap and weights.isdisjoint(("none", None)):
        entries.append(LogMessage(host=host.name, service=service, signature="", age_s=0.0, weight="none"))
    return entries


def _read(host: Host, service: str) -> tuple[list[MessageGroup], str]:
    """A log's messages, and why recent ones may be missing."""
    if service not in PROGRAMS:
        kernel_log = host.facts["kernel_log"]
        if kernel_log is None:
            return [], host.why("kernel_log")
        messages = kernel_log["datapath"] if service == "datapath" else without_own_check(kernel_log["messages"])
        return messages, ""
    subsystem: Facts | None = cast(Facts, host.facts)[service]
    if subsystem is None:
        return [], host.why(service)
    if subsystem["log"] is None:
        return [], host.why_command(service, f"{service}.log") or f"{service}.log was not collected"
    return subsystem["log"]["messages"], _why_incomplete(subsystem["log"])


def _entry(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> LogMessage:
    if group["age_s"] is None:
        return LogMessage(host=host.name, service=service, name=group["name"], reason="the log has no usable timestamps")
    known_message = _known_message_on(fleet, host, service, group)
    return LogMessage(
        host=host.name,
        service=service,
        other_host=other_host(fleet, host, group) if group["ongoing"] else "",
        name=group["name"],
        signature=group["signature"] or "other",
        message=group["message"].rstrip(".:"),
        exception=group["exception"],
        age_s=group["age_s"],
        weight=_weight(group, known_message),
        account=_summarize(host, service, group, known_message),
        remedy=None if is_refuted(fleet, host, known_message) else _remedy(group, known_message),
    )


def _is_of_running_process(host: Host, service: str, group: MessageGroup) -> bool:
    """Whether the message may come from the process that is running now. last_errors.py handles those of ended processes."""
    if service not in PROGRAMS:
        return True
    if cast(Facts, host.facts)[service].get("running") is False:
        return False
    uptime_s = host.process_age_s(*PROGRAMS[service])
    return uptime_s is None or uptime_s >= (group["age_s"] or 0)


def _known_message_on(fleet: Fleet, host: Host, service: str, group: MessageGroup) -> KnownMessage:
    """What a message means on this host, given its release and what was measured there."""
    if service == "kernel":
        return KnownMessage(routine=not concerns_network(host, group["message"]))
    known_message = lookup_signature(group["signature"])
    if group["of_minions"] and _have_minions_restarted(host, group):
        known_message = replace(known_message, lasting=False)
    if known_message.lost and is_refuted(fleet, host, known_message):
        return replace(known_message, lost="", lasting=False, risk=t("message.refuted"))
    if known_message.defect and not known_message.defect.affects(installed_release(host, service)):
        return replace(known_message, defect=None)
    return known_message


def _have_minions_restarted(host: Host, group: MessageGroup) -> bool:
    """Tell whether the agent's second process began after the message, and has stayed up."""
    return _FRESH_S < (host.process_age_s("agent_minions") or 0) < (group["age_s"] or 0)


def _weight(group: MessageGroup, known_message: KnownMessage) -> Weight:
    """How seriously to take a message; LogMessage.weight explains the values."""
    if group["ongoing"] and known_message.routine:
        return "context"
    if group["ongoing"]:
        return "lost" if known_message.lost else "unexplained"
    is_harmful = bool(known_message.lost or known_message.risk)
    may_have_just_begun = is_harmful and (group["age_s"] or 0) <= MIN_SILENCE_S
    if known_message.lasting or may_have_just_begun:
        return "unexplained"
    is_remark = group["level"] in ("info", "warn") and not (group["exception"] or is_harmful)
    return "none" if is_remark else "context"


def _summarize(host: Host, service: str, group: MessageGroup, known_message: KnownMessage) -> str:
    values = {"writer": _SOURCES[service].writer, "n": group["count"], "age": duration(group["age_s"] or 0)}
    consequence = known_message.lost or known_message.risk
    if defect := known_message.defect:
        release = installed_release(host, service)
        consequence = t("message.defect", consequence=consequence, defect=defect.name, release=release, fixed_in=defect.fixed_in)
    if not group["ongoing"]:
        return t("message.stopped", consequence=consequence, **values)
    return t("message.ongoing", consequence=consequence, span=duration(max(1, group["span_s"])), **values)


def _remedy(group: MessageGroup, known_message: KnownMessage) -> str | None:
    if known_message.defect and known_message.defect.fixed_in:
        return t("message.upgrade", release=known_message.defect.fixed_in)
    remedy = remedy_for(f"{group['message']} {group['exception']}") or known_message.remedy
    return f"{remedy}." if remedy else None


def _why_incomplete(log: Log) -> str:
    """Why recent messages may be missing from the log; empty if it is complete."""
    covered_s = log["reaches_back_s"]
    if covered_s is not None and covered_s < _MIN_COVERED_S:
        return f"the log covers only the last {covered_s:.0f} s"
    if log["errors_last_hour"] is None:
        return "the end of the log is missing"
    return ""
