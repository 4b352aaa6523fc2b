# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate checks against facts. Every subject of a check gets a verdict, even if its facts are missing or malformed."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import lru_cache, reduce
from itertools import chain
from operator import attrgetter
from typing import Any

from msgspec import Struct, field

from ..model import (
    AFFECTED_PORTS,
    BLOCKER,
    CONSEQUENCE,
    LAST_ERROR,
    MAY_BE_OUTAGE,
    SAMPLE_HOSTS,
    TRANSITIONAL_STATE,
    UNREPORTED,
    Evidence,
    Finding,
    FindingState,
    Status,
    Subject,
    ThinSample,
    duration,
)
from ..texts import sentence
from ..texts.plain import listed
from ..texts.shell import advice
from .check import Check
from .expression import Expression, Frame, field_of

NOTHING_TO_CHECK = "there is nothing to check"
_MAX_LIST_LENGTH = 20  # entries of a list that are kept among a finding's values
_MAX_SUSPECTS = 3
_SCALARS = (str, int, float, type(None))

Facts = Mapping[str, Any]

# Observed traffic overrules a status that was deduced from configuration (fleet/underlay/observed_traffic.py).
# Maps (deduced status, observed outcome) to (final status, suffix for the message).
_OVERRULED: dict[tuple[Status, Any], tuple[Status, str]] = {
    ("fail", "works"): ("info", "; however, {}"),
    ("warn", "works"): ("info", "; however, {}"),
    ("fail", "live"): ("warn", "; {}, but could not connect again"),
    ("fail", "fails"): ("fail", "; {}"),
    ("warn", "fails"): ("fail", "; {}"),
    ("info", "fails"): ("fail", "; {}"),
}


class Context(Struct):
    """The facts that a check is evaluated against: those of one host, or those of the fleet.

    Attributes:
        facts: The facts in which a check's `subjects` path is looked up.
        variables: The variables that expressions can use besides the subject's fields: "fleet" and, for a host, "facts" and "host".
        host: The host's name, groups and MidoNet generation. Empty for the fleet.
        evidence_cache: A cache of the commands that the facts came from, by (host, section).
    """

    facts: Facts
    variables: Mapping[str, Any]
    host: Facts
    evidence_cache: dict[tuple[str, str], tuple[Evidence, ...]] = field(default_factory=dict)

    def provenance_of(self, section: str) -> Facts:
        """Return the collection state and the source commands of a section of the facts, or {} if they are not recorded.

        A section is a top-level key: a subsystem of a host, or one of the fleet facts.
        """
        by_section = self.facts.get("about") or {}
        return by_section.get(section) or {}


class Verdict(Struct):
    """A check's result for one subject, before any text is rendered.

    99 of 100 subjects pass, and most of those are only counted, so a full Finding is built only on demand.

    Attributes:
        frame: The subject's entry in the facts, and the values that were read. It has no entry if the check found no subjects.
        reason: The explanation for the status skipped, unknown or error.
    """

    check: Check
    context: Context
    frame: Frame
    status: Status
    reason: str = ""

    @property
    def host(self) -> str:
        """The inventory name of the subject's host; empty for the whole fleet."""
        return self.frame.variables.get("host") or field_of(self.frame.entry, "host") or ""

    def subject(self) -> Subject:
        """Build the Subject from the check's name, peer and key expressions. Without an entry, only its kind and host are set."""
        fields = [self.check.definition.subject.kind, self.host]
        if self.frame.entry is None:
            return Subject(*fields)
        # Use a new frame, so that fields that are read only for naming do not end up in the finding's values.
        frame = Frame(self.frame.variables, self.frame.thresholds, self.frame.entry)
        for expression in self.check.subject_expressions:
            value = expression.run(frame) if expression else None
            fields.append("" if value is None else str(value))
        return Subject(*fields)

    def values(self, paths: Collection[str] | None = None) -> dict[str, Any]:
        """Return the scalars and flat lists that the check read, by path.

        Lists are truncated to _MAX_LIST_LENGTH, except for the affected ports and the hosts that causes are joined on.

        Args:
            paths: The paths to include, or None for all.
        """
        traits = self.check.definition.causes
        kept_whole = (AFFECTED_PORTS, traits.other_hosts, traits.except_hosts)
        values: dict[str, Any] = {}
        for path, value in self.frame.values_read.items():
            if paths is not None and path not in paths:
                continue
            if isinstance(value, _SCALARS):
                values[path] = value
            elif isinstance(value, (list, tuple)) and all(isinstance(element, _SCALARS) for element in value):
                values[path] = list(value if path in kept_whole else value[:_MAX_LIST_LENGTH])
        return values

    def count(self, expression: Expression | None) -> Any:
        """Evaluate an expression of the check's `sample` for this subject, without adding to the values that the check read."""
        frame = self.frame
        return expression.run(Frame(frame.variables, frame.thresholds, frame.entry)) if expression else None

    def finding(self) -> Finding:
        """Build the full finding, with message, remedy, values and evidence. If that crashes, return a finding with status error."""
        try:
            return _build_finding(self)
        except Exception as error:  # the other subjects are still reported
            return crash_finding(self.check, self.host, error)


class Evaluation(Struct, frozen=True):
    """The results of one check.

    Attributes:
        findings: The findings for the subjects that neither passed nor were skipped.
        unreported: The verdicts for the subjects that passed or were skipped.
    """

    findings: list[Finding]
    unreported: list[Verdict]


class Evaluator:
    """An evaluator of checks against the facts of one run.

    Args:
        hosts: The facts of each host.
        fleet: The fleet facts, which combine several hosts.
        thresholds: The operator's thresholds by name. All others keep their defaults.
    """

    def __init__(self, hosts: Iterable[Facts], fleet: Facts, thresholds: Mapping[str, Any]) -> None:
        self._thresholds = thresholds
        self._fleet_context = Context(fleet, variables={"fleet": fleet}, host={})
        self._host_contexts = []
        self._lost_samples: dict[str, list[str]] = {}  # command IDs by host
        self._unfinished: dict[str, set[str]] = {}  # command IDs by host
        for facts in hosts:
            host = facts.get("host") or {}
            variables = {"fleet": fleet, "facts": facts, "host": host.get("name", "")}
            self._host_contexts.append(Context(facts, variables, host))
            if host.get("lost_samples"):
                self._lost_samples[host["name"]] = host["lost_samples"]
            if unfinished := {command_id for status in (facts.get("about") or {}).values() for command_id in status.get("unfinished", ())}:
                self._unfinished[host["name"]] = unfinished

    def evaluate(self, check: Check) -> Evaluation:
        """Evaluate one check for all of its subjects, in host order.

        Malformed facts do not raise: a subject on which the check crashes gets the status error.
        """
        findings = []
        unreported = []
        for context in self._contexts(check):
            for verdict in self._verdicts(check, context):
                if self._lost_samples:
                    self._mark_lost_sample(verdict)
                if self._unfinished:
                    self._doubt_pass(verdict)
                if verdict.status in UNREPORTED:
                    unreported.append(verdict)
                else:
                    findings.append(verdict.finding())
        if check.definition.fails_when_all:
            _escalate(findings, unreported)
        if check.sample:
            _accept_shared_loss(findings)
        return Evaluation(findings, unreported)

    def _mark_lost_sample(self, verdict: Verdict) -> None:
        """Make a skipped rate unknown if its host has lost one of the two samples. Only a run that takes no second sample may skip it."""
        if verdict.status != "skipped" or not verdict.check.definition.report.rate or verdict.host not in self._lost_samples:
            return
        lost = [source.command_id for source in _evidence(verdict) if source.command_id in self._lost_samples[verdict.host]]
        if lost:
            verdict.status, verdict.reason = "unknown", f"one of the two samples of {lost[0]} did not finish"

    def _doubt_pass(self, verdict: Verdict) -> None:
        """Make a pass unknown if it only found nothing in the output of a command that did not finish. The fault may be in the rest."""
        if verdict.status != "pass" or verdict.host not in self._unfinished or any(verdict.frame.values_read.values()):
            return
        if verdict.check.has_fleet_subjects:
            commands = [source.command_id for source in _evidence(verdict) if source.command_id in self._unfinished[verdict.host]]
        else:
            sections = _sections(verdict.check.subjects_path, *verdict.frame.values_read)
            commands = [command_id for section in sections for command_id in verdict.context.provenance_of(section).get("unfinished", ())]
        if commands:
            verdict.status, verdict.reason = "unknown", f"{commands[0]} did not run to its end"

    def _contexts(self, check: Check) -> list[Context]:
        """Return the facts to evaluate the check against: the fleet's, or those of each host in the check's groups."""
        if check.has_fleet_subjects:
            return [self._fleet_context]
        return [context for context in self._host_contexts if check.applies_to(context.host.get("groups") or ())]

    def _verdicts(self, check: Check, context: Context) -> list[Verdict]:
        """Return a verdict for each of the check's subjects on one host, or in the fleet.

        If there are no subjects, a single skipped or unknown verdict for the whole host or fleet gives the reason.
        """
        entries = _entries(check, context)
        if isinstance(entries, _NoEntries):
            return [Verdict(check, context, Frame(context.variables, self._thresholds), entries.status, entries.reason)]
        verdicts = []
        for entry in entries:
            frame = Frame(_variables_for(entry, context), self._thresholds, entry)
            try:
                outcome = _decide(check, context, frame)
            except Exception as error:  # the other subjects are still evaluated
                outcome = "error", _crash_reason(error)
            if outcome:  # None means that `where` filtered the entry out
                verdicts.append(Verdict(check, context, frame, *outcome))
        reason = check.definition.none_reason or NOTHING_TO_CHECK
        return verdicts or [Verdict(check, context, Frame(context.variables, self._thresholds), "skipped", reason)]


def evaluate(
    checks: Sequence[Check],
    hosts: Iterable[Facts],
    fleet: Facts,
    thresholds: Mapping[str, Any] | None = None,
    *,
    with_unreported: bool = True,
) -> list[Finding]:
    """Evaluate the checks and return their findings, check by check.

    Args:
        hosts: The facts of each host.
        fleet: The fleet facts, which combine several hosts.
        thresholds: The operator's thresholds by name. All others keep their defaults.
        with_unreported: Whether to include passed and skipped findings. They follow the other findings of their check.
    """
    findings = []
    for evaluation in map(Evaluator(hosts, fleet, thresholds or {}).evaluate, checks):
        findings += evaluation.findings
        if with_unreported:
            findings += [verdict.finding() for verdict in evaluation.unreported]
    return findings


# --- deciding


class _NoEntries(Struct, frozen=True):
    """The status and reason to report when a check does not apply, or the facts with its subjects are missing."""

    status: Status
    reason: str


def _entries(check: Check, context: Context) -> list[Any] | _NoEntries:
    """Return the entries at the check's `subjects` path in the facts, such as one entry for each network link.

    Return _NoEntries instead if those facts are missing, or if the host is not known to run a MidoNet generation that the check supports.
    """
    if check.generations and not check.has_fleet_subjects:
        generation = context.host.get("generation")
        if generation is None:
            return _NoEntries("unknown", "the host's MidoNet version is unknown")
        if generation not in check.generations:
            return _NoEntries("skipped", f"does not apply to generation {generation}")
    path = check.subjects_path[1:]  # without the leading "facts" or "fleet"
    if not path:  # the subject is the whole host, which has no fields but "facts"
        return [{}]
    value: Any = reduce(field_of, path, context.facts)
    if value is not None:
        return value if isinstance(value, list) else [value]
    provenance = context.provenance_of(path[0])
    if provenance.get("state") == "not_applicable":
        return _NoEntries("skipped", str(provenance.get("reason") or "does not apply to this host"))
    return _NoEntries("unknown", str(provenance.get("reason") or "the necessary data was not collected"))


def _variables_for(entry: Any, context: Context) -> Mapping[str, Any]:
    """Return the variables that expressions can use besides the entry's fields.

    Variables normally hide fields of the same name, but an entry's own "host" field must override the host that it was collected from.
    """
    if context.host and isinstance(entry, dict) and "host" in entry:
        return {**context.variables, "host": entry["host"]}
    return context.variables


def _decide(check: Check, context: Context, frame: Frame) -> tuple[Status, str] | None:
    """Evaluate the check's conditions for the entry in the frame.

    A condition evaluates to None if its data is missing. The worst status whose condition is true wins, even if the condition of a worse
    status is None. If no condition is true and one is None, the status is unknown.

    Returns:
        (status, reason), or None if `where` filters the entry out. The reason is empty unless the entry is skipped or data is missing.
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
    for status, condition in check.status_conditions:
        holds = condition.run(frame)
        if holds:
            return status, ""
        if holds is None:
            undecided = True
    if undecided:
        return "unknown", _why_unknown(check, context, frame)
    return "pass", ""


def _why_unknown(check: Check, context: Context, frame: Frame) -> str:
    """Explain why a subject could not be checked.

    In order of preference, use the entry's own "reason", the reason why its facts were not collected, the check's `unknown_reason`, the
    "reason" of another fact that it reads, or the command that should have supplied the value. The fields are not named, because they
    mean nothing to an operator. They are null in the finding's values.
    """
    entry_reason = field_of(frame.entry, "reason")
    if isinstance(entry_reason, str) and entry_reason:
        return entry_reason

    missing = frame.missing_paths()
    sections = _sections(check.subjects_path, *missing)
    for section in sections:
        provenance = context.provenance_of(section)
        if provenance.get("reason") and provenance.get("state") != "known":
            return str(provenance["reason"])

    if check.definition.unknown_reason:
        return check.definition.unknown_reason
    for section in sections:
        if fact_reason := field_of(context.facts.get(section), "reason"):
            return str(fact_reason)
    return sentence(t"{_only_source(context, sections)} did not give a necessary value", t"the collected data lacks a necessary value")


def _only_source(context: Context, sections: Iterable[str]) -> str:
    """Return the ID of the command that these sections of the facts were built from, or "" unless there is exactly one."""
    command_ids: set[str] = set()
    for provenance in map(context.provenance_of, sections):
        command_ids.update(provenance.get("evidence") or ())
        command_ids.update(source["item"] for source in provenance.get("shared") or ())
    return command_ids.pop() if len(command_ids) == 1 else ""


def _crash_reason(error: Exception) -> str:
    return f"the check crashed: {type(error).__name__}: {error}"


def _escalate(findings: Sequence[Finding], unreported: Iterable[Verdict]) -> None:
    """Apply a check's `fails_when_all` rule in place: turn its warnings into failures if no subject can still be working.

    Findings that meet the rule are marked with the value CONSEQUENCE. The mark is removed if any subject may still work, which includes a
    subject that could not be checked.

    Args:
        unreported: The check's passed and skipped verdicts.
    """
    candidates = [finding for finding in findings if CONSEQUENCE in finding.values]
    others = [finding for finding in findings if CONSEQUENCE not in finding.values]
    some_subject_may_work = any(finding.status != "fail" for finding in others) or any(verdict.status == "pass" for verdict in unreported)
    for finding in candidates:
        if some_subject_may_work:
            del finding.values[CONSEQUENCE]
        else:
            finding.status = "fail"


def _mark_thin_sample(finding: Finding, verdict: Verdict) -> None:
    """Mark a failure that has lost fewer packets than the minimum of its check's `sample`, so that it is sampled again.

    Until then it is a warning, unless it has lost several packets and they are at least half of all.
    """
    sample = verdict.check.sample
    if sample is None or finding.status != "fail":
        return
    lost, minimum, total = map(verdict.count, (sample.lost, sample.minimum, sample.total))
    if lost is None or minimum is None or lost >= minimum:
        return
    finding.state = "thin"
    finding.sample = ThinSample(lost, minimum, is_running_count=sample.total is None)
    has_lost_most = total is not None and lost > 1 and 2 * lost >= total
    if not has_lost_most:
        finding.status = "warn"


def _accept_shared_loss(findings: Sequence[Finding]) -> None:
    """Make one check's thin failures definite if it has several failures, because they confirm each other."""
    failures = [finding for finding in findings if finding.status == "fail"]
    if len(failures) > 1:
        for failure in failures:
            if failure.state == "thin":
                failure.state, failure.sample = "definite", None


# --- wording


def crash_finding(check: Check, host: str, error: Exception) -> Finding:
    """Return a finding with status error for a check that raised an exception. `host` is empty for the whole fleet."""
    return Finding(
        check.id, Subject(check.definition.subject.kind, host), "error", check.layer, check.assertion, reason=_crash_reason(error)
    )


def _build_finding(verdict: Verdict) -> Finding:
    """Build the full finding for a verdict: its message, remedy, values and evidence.

    Expressions record every value that they read in the frame, and these become the finding's values.
    """
    check, frame = verdict.check, verdict.frame
    finding = Finding(check.id, verdict.subject(), verdict.status, check.layer, check.assertion, reason=verdict.reason)
    _add_message(finding, check, frame)
    _read_declared_fields(finding, check, frame)
    _overrule_by_observed_traffic(finding, frame)
    _mark_for_escalation(finding, check, frame)
    finding.values = verdict.values()
    finding.state = _state_of(finding)
    _mark_thin_sample(finding, verdict)
    finding.evidence = _evidence(verdict)
    if check.definition.log and finding.status == "fail":
        _add_last_error(finding, verdict)
        _add_blocker(finding, verdict)
    if finding.status in ("fail", "warn") or _is_doubt(finding):
        _add_suspects(finding, verdict)
    return finding


def _is_doubt(finding: Finding) -> bool:
    """Return whether the check's `unknown_when` decided the status, in which case the message doubles as the reason."""
    return finding.status == "unknown" and finding.message == finding.reason


def _state_of(finding: Finding) -> FindingState:
    """Return the state that follows from a new finding's status, message and values."""
    if _is_doubt(finding):
        is_about_traffic = SAMPLE_HOSTS in finding.values or finding.subject.kind == "flow"
        return "inconclusive" if is_about_traffic or finding.values.get(MAY_BE_OUTAGE) else "doubtful"
    if finding.status == "unknown":
        return "no_evidence"
    return "transitional" if TRANSITIONAL_STATE in finding.values else "definite"


def _add_message(finding: Finding, check: Check, frame: Frame) -> None:
    """Fill in a finding's message and remedy, if one of the check's conditions, such as `fails_when`, decided its status.

    For `unknown_when`, the message also serves as the reason. The values that the texts read are recorded in the frame for the report to
    show, unless that would change what a reader of the finding sees.
    """
    status = finding.status
    is_decided_by_condition = not finding.reason and status in check.messages  # a skip, a crash or missing data comes with a reason
    if not is_decided_by_condition:
        return
    wording = Frame(frame.variables, frame.thresholds, frame.entry)
    finding.message = check.messages[status].render(wording)
    if status in check.remedies:
        finding.remedy = check.remedies[status].render(wording)
    if status == "unknown":
        finding.reason = finding.message
    for path, value in wording.values_read.items():
        if path not in check.reserved_names:
            frame.values_read[path] = value


def _read_declared_fields(finding: Finding, check: Check, frame: Frame) -> None:
    """Read the fields that the check keeps and those that readers need, if one of the check's conditions decided this finding's status.

    Reading a field records it in the frame, from which the finding later gets its values.
    """
    if finding.status not in ("fail", "warn", "info") and not _is_doubt(finding):
        return
    for kept_field in check.kept_fields:
        kept_field.run(frame)
    # A null among the values means that evidence is missing, which can make a cause uncertain. A needed field may just not apply.
    scratch = Frame(frame.variables, frame.thresholds, frame.entry)
    for path, needed_field in check.needed_fields.items():
        value = needed_field.run(scratch)
        if value is not None:
            frame.values_read[path] = value


def _overrule_by_observed_traffic(finding: Finding, frame: Frame) -> None:
    """Correct a finding that was deduced from configuration, if the entry's "measured" field shows how real traffic fared.

    For example, a failure becomes an info if the traffic works. The observation is appended to the message.
    """
    observed = field_of(frame.entry, "measured")
    overruled = _OVERRULED.get((finding.status, field_of(observed, "outcome")))
    if overruled:
        finding.status, addition = overruled
        frame.values_read["measured.seen"] = field_of(observed, "seen")
        finding.message += addition.format(frame.values_read["measured.seen"])


def _mark_for_escalation(finding: Finding, check: Check, frame: Frame) -> None:
    """Mark a warning or failure that meets the check's `fails_when_all` rule, so that _escalate() can find it.

    The mark is the value CONSEQUENCE, which says what the cloud loses if all subjects are affected.
    """
    rule = check.definition.fails_when_all
    if rule is None or finding.status not in ("warn", "fail"):
        return
    if check.escalates_when is None or check.escalates_when.run(frame):
        frame.values_read[CONSEQUENCE] = rule.means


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
    message = finding.message.rstrip(".")
    finding.message = sentence(t"{message}; its log says ({age} ago): {error.message}", t"{message}; its log says: {error.message}")
    finding.values[LAST_ERROR] = error.message
    finding.evidence = tuple(dict.fromkeys([*finding.evidence, Evidence(finding.subject.host, error.item)]))


def _add_blocker(finding: Finding, verdict: Verdict) -> None:
    """Add to a service's failure the first problem that keeps the service from starting or serving, if one is known.

    This blocker describes the present state, so its remedy replaces any remedy that came from the log.
    """
    blocked = _entry_of_service(verdict, "obstacles")
    if blocked is None:
        return
    blocker = blocked.obstacle
    if blocker.remedy:
        # Backticks mark commands to paste. The remedy may contain a process name, which must not be able to pose as one.
        finding.remedy = blocker.remedy.replace("`", "'")
    finding.message += f"; {blocker.reason}"
    finding.values[BLOCKER] = blocker.reason
    finding.evidence = tuple(dict.fromkeys([*finding.evidence, Evidence(blocker.host, blocker.item)]))


def _add_suspects(finding: Finding, verdict: Verdict) -> None:
    """Begin the remedy of a loss with the settings of its hosts that may drop that traffic."""
    wanted = verdict.check.definition.suspects
    if wanted is None or (wanted.unless and field_of(verdict.frame.entry, wanted.unless)):
        return
    hosts = dict.fromkeys(filter(None, (finding.subject.host, finding.subject.peer)))
    suspects = (suspect for host in hosts for suspect in _entries_of_host(verdict, "suspects", host) if suspect.traffic in wanted.traffic)
    settings = list(dict.fromkeys(f"{suspect.setting} of {suspect.host}" for suspect in suspects))
    if not settings:
        return
    named = listed(settings[:_MAX_SUSPECTS])
    if finding.status == "unknown":
        finding.remedy = advice(t"first rule out {named}, which may drop these packets, or {finding.remedy:remedy}")
    else:
        finding.remedy = advice(t"First rule out {named}, which may drop these packets. {finding.remedy:remedy}")


def _entries_of_host(verdict: Verdict, fact: str, host: str) -> Sequence[Any]:
    """Return a host's entries in a fleet fact that is sorted by host."""
    entries: Sequence[Any] = verdict.context.variables["fleet"].get(fact) or ()
    return entries[bisect_left(entries, host, key=attrgetter("host")) : bisect_right(entries, host, key=attrgetter("host"))]


def _entry_of_service(verdict: Verdict, fact: str) -> Any:
    """Look up the verdict's host and service in a fleet fact, or return None if there is no such entry.

    The service is the one in the check's `log` key. `fact` must name a list that is sorted by host.
    """
    for entry in _entries_of_host(verdict, fact, verdict.host):
        if entry.service == verdict.check.definition.log:
            return entry
    return None


@lru_cache(maxsize=1024)
def _sections(subjects: tuple[str, ...], *paths: str) -> list[str]:
    """Return the distinct top-level sections of the facts that contain a check's subjects and these dotted paths.

    For example, ("facts", "links") and "fleet.agents" give ["links", "agents"].
    """
    sections = list(subjects[1:2])
    for path in paths:
        root, *names = path.split(".")
        if root in ("facts", "fleet"):
            sections += names[:1]
    return list(dict.fromkeys(sections))


def _evidence(verdict: Verdict) -> tuple[Evidence, ...]:
    """Return references to the command outputs behind the verdict's subject and the values that the check read."""
    host = verdict.context.host.get("name") or verdict.host
    sections = _sections(verdict.check.subjects_path, *verdict.frame.values_read)
    by_section = [_evidence_of_section(verdict.context, host, section) for section in sections]
    if len(by_section) == 1:
        return by_section[0]
    return tuple(dict.fromkeys(chain.from_iterable(by_section)))


def _evidence_of_section(context: Context, host: str, section: str) -> tuple[Evidence, ...]:
    """Return references to the command outputs that one section of the facts was built from.

    The section lists commands on the subject's own host under "evidence", and commands on other hosts under "shared".
    """
    if (host, section) not in context.evidence_cache:
        provenance = context.provenance_of(section)
        evidence: list[Evidence] = []
        if host:
            evidence += [Evidence(host, command_id) for command_id in provenance.get("evidence") or ()]
        evidence += [Evidence(source["host"], source["item"]) for source in provenance.get("shared") or ()]
        context.evidence_cache[host, section] = tuple(dict.fromkeys(evidence))
    return context.evidence_cache[host, section]
