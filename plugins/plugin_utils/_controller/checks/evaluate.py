# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate checks on facts: one finding per check and subject, whatever the facts are like. PRIVATE to the collection."""

from __future__ import annotations

import datetime
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import chain
from operator import itemgetter
from typing import Any, NamedTuple

from ..model import CONSEQUENCE, HURT_PORTS, LAST_ERROR, OBSTACLE, Evidence, Finding, Status, Subject, duration
from ..texts import t
from .check import Check
from .escalation import with_escalation
from .expression import Frame
from .waivers import WaiverRule, with_waivers

NOTHING_TO_CHECK = "there is nothing to check"
_LONGEST_LIST = 20  # entries of a list that are kept among a finding's values

Facts = Mapping[str, Any]
# Where values were read, by host and section of the facts. It is the same for all checks.
EvidenceCache = dict[tuple[str, str], tuple[Evidence, ...]]

# Observed traffic overrules what an entry deduces from configuration (fleet/underlay/observed_traffic.py).
# By deduced status and observed outcome: the final status, and what is added to the message.
_OVERRULED: dict[tuple[Status, Any], tuple[Status, str]] = {
    ("fail", "works"): ("info", "; however, {}"),
    ("warn", "works"): ("info", "; however, {}"),
    ("fail", "live"): ("warn", "; {}, but could not connect again"),
    ("fail", "fails"): ("fail", "; {}"),
    ("warn", "fails"): ("fail", "; {}"),
    ("info", "fails"): ("fail", "; {}"),
}


class NoEntries(NamedTuple):
    """Why a check has no entries to look at."""

    status: Status
    reason: str


@dataclass(slots=True)
class Context:
    """A check and what it looks at: one host's facts, or None for a check of the fleet."""

    check: Check
    facts: Facts | None
    fleet: Facts
    limits: Mapping[str, Any]
    evidence: EvidenceCache

    @property
    def root(self) -> Facts:
        """Where the path of the check's subjects begins."""
        return self.fleet if self.facts is None else self.facts

    @property
    def host(self) -> Facts:
        if self.facts is None:
            return {}
        return self.facts.get("host") or {}

    @property
    def host_name(self) -> str:
        return str(self.host.get("name", ""))

    @property
    def around(self) -> dict[str, Any]:
        """The names that every entry knows besides its own fields."""
        if self.facts is None:
            return {"fleet": self.fleet}
        return {"fleet": self.fleet, "facts": self.facts, "host": self.host_name}

    def about(self, section: str) -> Facts:
        """Where a section of the facts came from. A section is a subsystem of a host, or a list of the fleet."""
        by_section = self.root.get("about") or {}
        return by_section.get(section) or {}


def evaluate(
    checks: Sequence[Check],
    hosts: Iterable[Facts],
    fleet: Facts,
    limits: Mapping[str, Any] | None = None,
    waivers: Sequence[WaiverRule] = (),
    *,
    today: datetime.date | None = None,
) -> list[Finding]:
    """Like evaluate_lazily(), in the order of the checks, then of the hosts."""
    position = {check.id: number for number, check in enumerate(checks)}
    findings = evaluate_lazily(checks, hosts, fleet, limits, waivers, today=today)
    return sorted(findings, key=lambda finding: position.get(finding.check, len(position)))


def evaluate_lazily(
    checks: Sequence[Check],
    hosts: Iterable[Facts],
    fleet: Facts,
    limits: Mapping[str, Any] | None = None,
    waivers: Sequence[WaiverRule] = (),
    *,
    today: datetime.date | None = None,
) -> Iterator[Finding]:
    """Evaluate every check on every subject.

    hosts   may be a stream: each host's facts are read once and not kept
    limits  the operator's thresholds; all others keep their defaults
    today   decides which waivers still hold (default: the real day)

    Findings come in the order of the hosts, then of the checks; those of the fleet come last. Facts never make this raise: a check that
    crashes on a subject gives a finding with the status error.
    """
    contexts = _contexts(checks, hosts, fleet, limits or {})
    findings = chain.from_iterable(map(_evaluate_safely, contexts))
    return with_waivers(with_escalation(findings, checks), waivers, today or datetime.date.today())


def _contexts(checks: Sequence[Check], hosts: Iterable[Facts], fleet: Facts, limits: Mapping[str, Any]) -> Iterator[Context]:
    """Each check of hosts with each host, then each check of the fleet."""
    host_checks = [(check, {**check.limits, **limits}) for check in checks if not check.of_fleet]
    if host_checks:
        for facts in hosts:
            host_evidence: EvidenceCache = {}
            for check, check_limits in host_checks:
                yield Context(check, facts, fleet, check_limits, host_evidence)

    fleet_evidence: EvidenceCache = {}
    for check in checks:
        if check.of_fleet:
            yield Context(check, None, fleet, {**check.limits, **limits}, fleet_evidence)


def _evaluate_safely(context: Context) -> Iterator[Finding]:
    """A crash on the way to the subjects is a finding too."""
    try:
        yield from _evaluate_check(context)
    except Exception as error:  # one broken check must not take the others along
        yield _crash_finding(context.check, Subject(context.check.naming.kind, context.host_name), error)


def _crash_finding(check: Check, subject: Subject, error: Exception) -> Finding:
    reason = f"the check crashed: {type(error).__name__}: {error}"
    return Finding(check.id, subject, "error", check.layer, check.asserts, reason=reason)


def _evaluate_check(context: Context) -> Iterator[Finding]:
    """The findings of one check on one host, or on the fleet."""
    entries = entries_of(context)
    if entries is None:
        return
    if isinstance(entries, NoEntries):
        yield overall_finding(context, entries.status, entries.reason)
        return

    had_subjects = False
    for entry in entries:
        finding = evaluate_entry(context, entry)
        if finding is not None:
            had_subjects = True
            yield finding
    if not had_subjects:
        yield overall_finding(context, "skipped", context.check.none_reason or NOTHING_TO_CHECK)


def entries_of(context: Context) -> list[Facts] | NoEntries | None:
    """The entries that a check looks at, or why there can be none. None on a host outside the check's groups."""
    check = context.check
    if context.facts is not None:
        if check.groups and not check.applies_to(context.host.get("groups") or ()):
            return None
        if check.generations:
            generation = context.host.get("generation")
            if generation is None:
                return NoEntries("unknown", "the host's MidoNet version is unknown")
            if generation not in check.generations:
                return NoEntries("skipped", f"does not apply to generation {generation}")

    value: Any = context.root
    for name in check.subjects[1:]:
        value = value.get(name)
        if value is None:
            return _why_no_entries(context)
    return value if isinstance(value, list) else [value]


def _why_no_entries(context: Context) -> NoEntries:
    path = context.check.subjects
    about = context.about(path[1])
    if about.get("state") == "not_applicable":
        return NoEntries("skipped", str(about.get("reason") or "does not apply to this host"))
    return NoEntries("unknown", str(about.get("reason") or f"nothing is known about {path[-1]}"))


def overall_finding(context: Context, status: Status, reason: str) -> Finding:
    """The finding for the whole host or fleet when a check has no subjects."""
    check = context.check
    subject = Subject(check.naming.kind, context.host_name)
    evidence = _evidence(context, reads={}, entry={})
    return Finding(check.id, subject, status, check.layer, check.asserts, reason=reason, evidence=evidence)


def evaluate_entry(context: Context, entry: Facts, brief: bool = False) -> Finding | None:
    """The finding on one entry; None when the entry is no subject of the check. brief: list no evidence if the result is unknown."""
    check = context.check
    subject = None
    try:
        frame = Frame(_names(context, entry), context.limits)
        subject = _name_subject(check, frame)
        frame.reads.clear()
        is_subject = check.where.run(frame) if check.where else True
        if is_subject is False:
            return None
        status: Status
        if is_subject is None:
            status = "unknown"
            reason = _why_unknown(context, entry, frame)
        else:
            status, reason = _verdict(context, entry, frame)
        finding = Finding(check.id, subject, status, check.layer, check.asserts, "", reason)
        _add_message(finding, check, frame)
        _read_kept_fields(finding, check, frame)
        _overrule_by_observed_traffic(finding, entry, frame)
        _note_consequence(finding, check, frame)
        if finding.status == "fail" or CONSEQUENCE in frame.reads:  # such a warning may become a cause
            frame.reads.update({name: entry[name] for name in check.proof_fields if name in entry})
    except Exception as error:  # the other subjects are still evaluated
        if subject is None:
            subject = Subject(check.naming.kind, str(entry.get("host") or context.host_name))
        return _crash_finding(check, subject, error)

    finding.values = _values(frame)
    if not (brief and finding.status == "unknown"):
        finding.evidence = _evidence(context, frame.reads, entry)
    if check.log and finding.status == "fail":
        return _with_obstacle(context, _with_last_error(context, finding))
    return finding


def _names(context: Context, entry: Facts) -> dict[str, Any]:
    """What the names in a check mean on one entry: its fields, and around them the host's and the fleet's facts."""
    entry_is_whole_host = len(context.check.subjects) == 1
    if entry_is_whole_host:
        return context.around
    return {**context.around, **entry}


def _name_subject(check: Check, frame: Frame) -> Subject:
    naming = check.naming
    fields = [naming.kind, str(frame.names.get("host") or "")]
    for expression in (naming.name, naming.peer, naming.key):
        value = expression.run(frame) if expression else None
        fields.append("" if value is None else str(value))
    return Subject._make(fields)


def _verdict(context: Context, entry: Facts, frame: Frame) -> tuple[Status, str]:
    """The status, with a reason if it is skipped or unknown. A worse condition that cannot be decided hides no decided one."""
    check = context.check
    if check.skip_when:
        skip = check.skip_when.run(frame)
        if skip:
            return "skipped", check.skip_reason
        if skip is None:
            return "unknown", _why_unknown(context, entry, frame)

    undecided = False
    for status, condition in check.verdicts:
        holds = condition.run(frame)
        if holds:
            return status, ""
        if holds is None:
            undecided = True
    if undecided:
        return "unknown", _why_unknown(context, entry, frame)
    return "pass", ""


def _why_unknown(context: Context, entry: Facts, frame: Frame) -> str:
    """The best available reason: from the entry, from its source, or the names of the missing fields."""
    check = context.check
    own_reason = entry.get("reason")
    if len(check.subjects) > 1 and isinstance(own_reason, str) and own_reason:
        return own_reason

    missing = frame.missing()
    for section in _sections(check.subjects, *missing):
        about = context.about(section)
        if about.get("reason") and about.get("state") != "known":
            return str(about["reason"])

    if check.unknown_reason:
        return check.unknown_reason
    missing_fields = ", ".join(missing[:3]) or "enough data"
    return f"the evidence does not show {missing_fields}"


def _add_message(finding: Finding, check: Check, frame: Frame) -> None:
    """Fill in the message and the remedy, if one of the check's own conditions decided the status."""
    status = finding.status
    if finding.reason or status not in check.messages:
        return
    finding.message = check.messages[status].render(frame)
    if status in check.remedies:
        finding.remedy = check.remedies[status].render(frame)
    if status == "unknown":
        finding.reason = finding.message


def _read_kept_fields(finding: Finding, check: Check, frame: Frame) -> None:
    if finding.status in ("fail", "warn", "info") or finding.is_doubt:
        for kept in check.keeps:
            kept.run(frame)


def _overrule_by_observed_traffic(finding: Finding, entry: Facts, frame: Frame) -> None:
    observed = entry.get("measured")
    if not isinstance(observed, dict):
        return
    overruled = _OVERRULED.get((finding.status, observed.get("outcome")))
    if overruled:
        finding.status, addition = overruled
        finding.message += addition.format(observed["seen"])
        frame.reads["measured.seen"] = observed["seen"]


def _note_consequence(finding: Finding, check: Check, frame: Frame) -> None:
    """Mark a finding that is part of one failure if it is true of all subjects (escalation.py)."""
    escalation = check.escalation
    if escalation is None or finding.status not in ("warn", "fail"):
        return
    if escalation.condition is None or escalation.condition.run(frame):
        frame.reads[CONSEQUENCE] = escalation.consequence


def _with_last_error(context: Context, finding: Finding) -> Finding:
    """A failure with the last error in the service's own log, and with the remedy for that."""
    host = finding.subject.host
    error = _entry_of_service(context, "last_words", host)
    if error is None:
        return finding

    if error["remedy"]:
        remedy = error["remedy"]
    elif finding.values.get("running") is False:
        remedy = f"Fix the error in the log first, if it is why the service stopped. {finding.remedy}"
    else:
        remedy = finding.remedy
    age = "" if error["age_s"] is None else duration(error["age_s"])
    return replace(
        finding,
        message=t("cause.logged", message=finding.message.rstrip("."), age=age, line=error["message"]),
        remedy=remedy,
        values={**finding.values, LAST_ERROR: error["message"]},
        evidence=tuple(dict.fromkeys([*finding.evidence, Evidence(host, error["item"])])),
    )


def _with_obstacle(context: Context, finding: Finding) -> Finding:
    """A failure with the first stage at which its service fails. That is the present state, so its remedy overrules the log's."""
    blocked = _entry_of_service(context, "obstacles", finding.subject.host)
    if blocked is None:
        return finding
    obstacle = blocked["obstacle"]
    return replace(
        finding,
        message=f"{finding.message}; {obstacle['reason']}",
        # It may name a process, and that name must not pass for a command.
        remedy=obstacle["remedy"].replace("`", "'") if obstacle["remedy"] else finding.remedy,
        values={**finding.values, OBSTACLE: obstacle["reason"]},
        evidence=tuple(dict.fromkeys([*finding.evidence, Evidence(obstacle["host"], obstacle["item"])])),
    )


def _entry_of_service(context: Context, fact: str, host: str) -> Facts | None:
    """The entry for the check's service on a host, from a list of the fleet that is sorted by host."""
    entries: Sequence[Facts] = context.fleet.get(fact) or ()
    start = bisect_left(entries, host, key=itemgetter("host"))
    end = bisect_right(entries, host, key=itemgetter("host"))
    return next((entry for entry in entries[start:end] if entry["service"] == context.check.log), None)


def _values(frame: Frame) -> dict[str, Any]:
    """The values that were read, without mappings and nested lists."""
    values: dict[str, Any] = {}
    for path, value in frame.reads.items():
        if value is None or isinstance(value, (str, int, float)):
            values[path] = value
        elif isinstance(value, (list, tuple)):
            is_nested = any(isinstance(element, (dict, list)) for element in value)
            if not is_nested:
                values[path] = list(value if path == HURT_PORTS else value[:_LONGEST_LIST])
        elif not isinstance(value, Mapping):
            values[path] = value
    return values


@lru_cache(maxsize=1024)
def _sections(subjects: tuple[str, ...], *paths: str) -> list[str]:
    """The sections of the facts in which the subjects and these paths lie, each once."""
    sections = list(subjects[1:2])
    for path in paths:
        root, *names = path.split(".")
        if root in ("facts", "fleet"):
            sections += names[:1]
    return list(dict.fromkeys(sections))


def _evidence(context: Context, reads: Mapping[str, Any], entry: Facts) -> tuple[Evidence, ...]:
    """Where the values of a finding can be looked up."""
    host = context.host_name or str(entry.get("host") or "")
    by_section = [_evidence_of_section(context, host, section) for section in _sections(context.check.subjects, *reads)]
    if len(by_section) == 1:
        return by_section[0]
    return tuple(dict.fromkeys(chain.from_iterable(by_section)))


def _evidence_of_section(context: Context, host: str, section: str) -> tuple[Evidence, ...]:
    """A section names the commands that were read on an entry's own host ("evidence"), and those of other hosts ("shared")."""
    if (host, section) not in context.evidence:
        about = context.about(section)
        evidence: list[Evidence] = []
        if host:
            evidence += [Evidence(host, command_id) for command_id in about.get("evidence") or ()]
        evidence += [Evidence(source["host"], source["item"]) for source in about.get("shared") or ()]
        context.evidence[host, section] = tuple(dict.fromkeys(evidence))
    return context.evidence[host, section]
