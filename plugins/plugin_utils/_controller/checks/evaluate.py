# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate checks on facts: one verdict per check and subject, whatever the facts are like."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import lru_cache, reduce
from itertools import chain
from operator import attrgetter
from typing import Any

from msgspec import Struct, field

from ..model import AFFECTED_PORTS, BLOCKER, CONSEQUENCE, LAST_ERROR, UNREPORTED, Evidence, Finding, Status, Subject, duration
from ..texts import t
from .check import Check
from .expression import Frame, field_of

NOTHING_TO_CHECK = "there is nothing to check"
_MAX_LIST_LENGTH = 20  # entries of a list that are kept among a finding's values
_SCALARS = (str, int, float, type(None))

Facts = Mapping[str, Any]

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


class Context(Struct):
    """What checks look at: the facts of one host, or those of the fleet.

    root      where the path of a check's subjects begins
    names     what expressions can name besides the fields of an entry
    host      what the host says about itself; empty for the fleet
    evidence  where values were read, by host and section of the facts, as far as it has been looked up
    """

    root: Facts
    names: Mapping[str, Any]
    host: Facts
    evidence: dict[tuple[str, str], tuple[Evidence, ...]] = field(default_factory=dict)

    def about(self, section: str) -> Facts:
        """Where a section of the facts came from. A section is a subsystem of a host, or a list of the fleet."""
        by_section = self.root.get("about") or {}
        return by_section.get(section) or {}


class Verdict(Struct):
    """The status of one subject, before it is put into words. Of 100 subjects 99 pass, and most of those are only counted.

    frame   the subject's entry, and the values that were read. It has no entry if the check found no subjects
    reason  why it is skipped, unknown or an error
    """

    check: Check
    context: Context
    frame: Frame
    status: Status
    reason: str = ""

    @property
    def host(self) -> str:
        """The inventory name of the subject's host; empty for the whole fleet."""
        return self.frame.names.get("host") or field_of(self.frame.entry, "host") or ""

    def subject(self) -> Subject:
        fields = [self.check.definition.subject.kind, self.host]
        if self.frame.entry is None:
            return Subject(*fields)
        # What only names the subject does not belong among its values.
        frame = Frame(self.frame.names, self.frame.thresholds, self.frame.entry)
        for expression in self.check.naming:
            value = expression.run(frame) if expression else None
            fields.append("" if value is None else str(value))
        return Subject(*fields)

    def values(self, paths: Collection[str] | None = None) -> dict[str, Any]:
        """The values that were read, without records and nested lists. paths: only these."""
        values: dict[str, Any] = {}
        for path, value in self.frame.reads.items():
            if paths is not None and path not in paths:
                continue
            if isinstance(value, _SCALARS):
                values[path] = value
            elif isinstance(value, (list, tuple)) and all(isinstance(element, _SCALARS) for element in value):
                values[path] = list(value if path == AFFECTED_PORTS else value[:_MAX_LIST_LENGTH])
        return values

    def finding(self) -> Finding:
        """The verdict with its message, remedy, values and evidence."""
        try:
            return _finding(self)
        except Exception as error:  # the other subjects are still reported
            return crash_finding(self.check, self.host, error)


class Evaluation(Struct, frozen=True):
    """The outcome of one check. quiet: the subjects that passed or were skipped; findings: all others."""

    findings: list[Finding]
    unreported: list[Verdict]


class Evaluator:
    """Evaluates checks on the facts of one run. limits: the operator's thresholds; all others keep their defaults."""

    def __init__(self, hosts: Iterable[Facts], fleet: Facts, thresholds: Mapping[str, Any]) -> None:
        self._thresholds = thresholds
        self._fleet = Context(fleet, {"fleet": fleet}, {})
        self._hosts = []
        for facts in hosts:
            host = facts.get("host") or {}
            self._hosts.append(Context(facts, {"fleet": fleet, "facts": facts, "host": host.get("name", "")}, host))

    def evaluate(self, check: Check) -> Evaluation:
        """Evaluate one check, in the order of the hosts. Bad facts never raise: a subject on which it crashes gets the status error."""
        findings = []
        unreported = []
        for context in self._contexts(check):
            for verdict in self._verdicts(check, context):
                if verdict.status in UNREPORTED:
                    unreported.append(verdict)
                else:
                    findings.append(verdict.finding())
        if check.definition.fails_when_all:
            _escalate(findings, unreported)
        return Evaluation(findings, unreported)

    def _contexts(self, check: Check) -> list[Context]:
        if check.of_fleet:
            return [self._fleet]
        return [context for context in self._hosts if check.applies_to(context.host.get("groups") or ())]

    def _verdicts(self, check: Check, context: Context) -> list[Verdict]:
        """One for each subject; without any, one for the whole host or fleet."""
        entries = _entries(check, context)
        if isinstance(entries, _NoEntries):
            return [Verdict(check, context, Frame(context.names, self._thresholds), entries.status, entries.reason)]
        verdicts = []
        for entry in entries:
            frame = Frame(_names_beside(entry, context), self._thresholds, entry)
            try:
                outcome = _decide(check, context, frame)
            except Exception as error:  # the other subjects are still evaluated
                outcome = "error", _crashed(error)
            if outcome:
                verdicts.append(Verdict(check, context, frame, *outcome))
        reason = check.definition.none_reason or NOTHING_TO_CHECK
        return verdicts or [Verdict(check, context, Frame(context.names, self._thresholds), "skipped", reason)]


def evaluate(
    checks: Sequence[Check],
    hosts: Iterable[Facts],
    fleet: Facts,
    thresholds: Mapping[str, Any] | None = None,
    *,
    with_unreported: bool = True,
) -> list[Finding]:
    """The findings of these checks, in their order.

    with_quiet  the other findings of each check are followed by those that passed or were skipped
    """
    findings = []
    for evaluation in map(Evaluator(hosts, fleet, thresholds or {}).evaluate, checks):
        findings += evaluation.findings
        if with_unreported:
            findings += [verdict.finding() for verdict in evaluation.unreported]
    return findings


# --- deciding


class _NoEntries(Struct, frozen=True):
    """Why a check has no entries to look at."""

    status: Status
    reason: str


def _entries(check: Check, context: Context) -> list[Any] | _NoEntries:
    """The entries that a check looks at, or why there can be none."""
    if check.generations and not check.of_fleet:
        generation = context.host.get("generation")
        if generation is None:
            return _NoEntries("unknown", "the host's MidoNet version is unknown")
        if generation not in check.generations:
            return _NoEntries("skipped", f"does not apply to generation {generation}")
    path = check.subjects[1:]
    if not path:  # the subject is the whole host, which has no fields but "facts"
        return [{}]
    value: Any = reduce(field_of, path, context.root)
    if value is not None:
        return value if isinstance(value, list) else [value]
    about = context.about(path[0])
    if about.get("state") == "not_applicable":
        return _NoEntries("skipped", str(about.get("reason") or "does not apply to this host"))
    return _NoEntries("unknown", str(about.get("reason") or f"nothing is known about {path[-1]}"))


def _names_beside(entry: Any, context: Context) -> Mapping[str, Any]:
    """The names that expressions can use besides the entry's fields. An entry's own field "host" overrides the context's host."""
    if context.host and isinstance(entry, dict) and "host" in entry:
        return {**context.names, "host": entry["host"]}
    return context.names


def _decide(check: Check, context: Context, frame: Frame) -> tuple[Status, str] | None:
    """The status, with a reason if it is skipped or unknown; None if the entry is no subject of the check.

    The worst condition that holds decides, even if a worse one is null. If none holds and one is null, the status is unknown.
    """
    is_subject = check.where.run(frame) if check.where else True
    if is_subject is False:
        return None
    is_skipped = check.skip_when.run(frame) if check.skip_when and is_subject else False
    if is_skipped:
        return "skipped", check.definition.skip_reason
    if is_subject is None or is_skipped is None:
        return "unknown", _why_unknown(check, context, frame)
    undecided = False
    for status, condition in check.verdicts:
        holds = condition.run(frame)
        if holds:
            return status, ""
        if holds is None:
            undecided = True
    if undecided:
        return "unknown", _why_unknown(check, context, frame)
    return "pass", ""


def _why_unknown(check: Check, context: Context, frame: Frame) -> str:
    """The best available reason: from the entry, from its source, or the names of the missing fields."""
    own_reason = field_of(frame.entry, "reason")
    if isinstance(own_reason, str) and own_reason:
        return own_reason

    missing = frame.missing()
    for section in _sections(check.subjects, *missing):
        about = context.about(section)
        if about.get("reason") and about.get("state") != "known":
            return str(about["reason"])

    if check.definition.unknown_reason:
        return check.definition.unknown_reason
    missing_fields = ", ".join(missing[:3]) or "enough data"
    return f"the evidence does not show {missing_fields}"


def _crashed(error: Exception) -> str:
    return f"the check crashed: {type(error).__name__}: {error}"


def _escalate(findings: Sequence[Finding], unreported: Iterable[Verdict]) -> None:
    """Turn warnings with a CONSEQUENCE into failures if they are true of all subjects (fails_when_all).

    Otherwise their CONSEQUENCE is removed. That includes a run with an unchecked subject, which may be the one that still works.
    """
    candidates = [finding for finding in findings if CONSEQUENCE in finding.values]
    others = [finding for finding in findings if CONSEQUENCE not in finding.values]
    one_may_work = any(finding.status != "fail" for finding in others) or any(verdict.status == "pass" for verdict in unreported)
    for finding in candidates:
        if one_may_work:
            del finding.values[CONSEQUENCE]
        else:
            finding.status = "fail"


# --- wording


def crash_finding(check: Check, host: str, error: Exception) -> Finding:
    return Finding(check.id, Subject(check.definition.subject.kind, host), "error", check.layer, check.asserts, reason=_crashed(error))


def _finding(verdict: Verdict) -> Finding:
    """Running an expression notes in the frame what it reads, and all of that becomes the finding's values."""
    check, frame = verdict.check, verdict.frame
    finding = Finding(check.id, verdict.subject(), verdict.status, check.layer, check.asserts, reason=verdict.reason)
    _add_message(finding, check, frame)
    _read_kept_fields(finding, check, frame)
    _overrule_by_observed_traffic(finding, frame)
    _note_consequence(finding, check, frame)
    if finding.status == "fail" or CONSEQUENCE in frame.reads:  # such a warning may become a cause
        for proof_field in check.proof_fields:
            proof_field.run(frame)
    finding.values = verdict.values()
    finding.evidence = _evidence(verdict)
    if check.definition.log and finding.status == "fail":
        _add_last_error(finding, verdict)
        _add_blocker(finding, verdict)
    return finding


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
    """Read the fields under `keeps`. Reading records them in the frame, from which the finding gets its values."""
    if finding.status in ("fail", "warn", "info") or finding.is_doubt:
        for kept in check.keeps:
            kept.run(frame)


def _overrule_by_observed_traffic(finding: Finding, frame: Frame) -> None:
    observed = field_of(frame.entry, "measured")
    overruled = _OVERRULED.get((finding.status, field_of(observed, "outcome")))
    if overruled:
        finding.status, addition = overruled
        frame.reads["measured.seen"] = field_of(observed, "seen")
        finding.message += addition.format(frame.reads["measured.seen"])


def _note_consequence(finding: Finding, check: Check, frame: Frame) -> None:
    """Record CONSEQUENCE for a warning or failure that meets the check's fails_when_all. _escalate() looks for that value."""
    rule = check.definition.fails_when_all
    if rule is None or finding.status not in ("warn", "fail"):
        return
    if check.escalates_when is None or check.escalates_when.run(frame):
        frame.reads[CONSEQUENCE] = rule.means


def _add_last_error(finding: Finding, verdict: Verdict) -> None:
    """Add the last error in the service's own log to a failure, and prefer that error's remedy."""
    error = _entry_of_service(verdict, "last_words")
    if error is None:
        return

    if error.remedy:
        finding.remedy = error.remedy
    elif finding.values.get("running") is False:
        finding.remedy = f"Fix the error in the log first, if it is why the service stopped. {finding.remedy}"
    age = "" if error.age_s is None else duration(error.age_s)
    finding.message = t("cause.logged", message=finding.message.rstrip("."), age=age, line=error.message)
    finding.values[LAST_ERROR] = error.message
    finding.evidence = tuple(dict.fromkeys([*finding.evidence, Evidence(finding.subject.host, error.item)]))


def _add_blocker(finding: Finding, verdict: Verdict) -> None:
    """Add to a failure the first stage at which its service fails. That is the present state, so its remedy overrules the log's."""
    blocked = _entry_of_service(verdict, "obstacles")
    if blocked is None:
        return
    blocker = blocked.obstacle
    if blocker.remedy:
        # It may name a process, and that name must not pass for a command.
        finding.remedy = blocker.remedy.replace("`", "'")
    finding.message += f"; {blocker.reason}"
    finding.values[BLOCKER] = blocker.reason
    finding.evidence = tuple(dict.fromkeys([*finding.evidence, Evidence(blocker.host, blocker.item)]))


def _entry_of_service(verdict: Verdict, fact: str) -> Any:
    """The entry for the check's service on the subject's host, from a list of the fleet that is sorted by host; None if it has none."""
    entries = verdict.context.names["fleet"].get(fact) or ()
    start = bisect_left(entries, verdict.host, key=attrgetter("host"))
    end = bisect_right(entries, verdict.host, key=attrgetter("host"))
    return next((entry for entry in entries[start:end] if entry.service == verdict.check.definition.log), None)


@lru_cache(maxsize=1024)
def _sections(subjects: tuple[str, ...], *paths: str) -> list[str]:
    """The sections of the facts in which the subjects and these paths lie, each once."""
    sections = list(subjects[1:2])
    for path in paths:
        root, *names = path.split(".")
        if root in ("facts", "fleet"):
            sections += names[:1]
    return list(dict.fromkeys(sections))


def _evidence(verdict: Verdict) -> tuple[Evidence, ...]:
    """Where the values of a finding can be looked up."""
    host = verdict.context.host.get("name") or verdict.host
    sections = _sections(verdict.check.subjects, *verdict.frame.reads)
    by_section = [_evidence_of_section(verdict.context, host, section) for section in sections]
    if len(by_section) == 1:
        return by_section[0]
    return tuple(dict.fromkeys(chain.from_iterable(by_section)))


def _evidence_of_section(context: Context, host: str, section: str) -> tuple[Evidence, ...]:
    """The commands that a section of the facts came from: those on the entry's own host ("evidence") and on other hosts ("shared")."""
    if (host, section) not in context.evidence:
        about = context.about(section)
        evidence: list[Evidence] = []
        if host:
            evidence += [Evidence(host, command_id) for command_id in about.get("evidence") or ()]
        evidence += [Evidence(source["host"], source["item"]) for source in about.get("shared") or ()]
        context.evidence[host, section] = tuple(dict.fromkeys(evidence))
    return context.evidence[host, section]
