# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the Diagnosis (types.py) that every report is rendered from.

The output is deterministic: lists are sorted, and timestamps are kept under "times". PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain
from typing import Any

from ..model import LAYERS, STATUSES, Cause, Finding, Status, Subject, Symptom
from ..texts import t
from . import verdict
from .confirm import on_host, prove, rerun, trace
from .plain import hosts as host_list
from .plain import natural
from .types import (
    CauseEntry,
    CheckCoverage,
    Diagnosis,
    FindingEntry,
    HostCoverage,
    IncompleteHost,
    NextStep,
    Note,
    NumberedCause,
    PossibleCause,
    SymptomGroup,
    Threshold,
    Times,
    UnknownGroup,
    Verdict,
    WarningGroup,
)

FORMAT = 1

THRESHOLDS: tuple[Threshold, ...] = ("fail", "warn", "never")
_LESSER: tuple[Status, ...] = ("warn", "unknown", "info")

# Checks that show whether a peer is alive.
REACHABILITY = ("underlay.ping.peer", "overlay.tunnel.reachable")

_MOST_EVIDENCE = 20  # places named per finding
_WITH_EVIDENCE = 300  # symptoms per check. When a fault affects the whole fleet, evidence would be half of the diagnosis.
_VERDICTS = ("pass", "info", "warn", "fail")


@dataclass(frozen=True)
class HostSummary:
    """A host's collection status: complete, partial, not_reached or failed. `missing` lists command IDs."""

    name: str
    groups: tuple[str, ...] = ()
    state: str = "complete"
    reason: str = ""
    missing: tuple[str, ...] = ()


@dataclass(frozen=True)
class Material:
    """The input of a diagnosis.

    findings     at least those of every check that did not pass everywhere
    counts       status counts by layer and check; computed from `findings` if empty
    asserts      the assertion of each evaluated check, by ID
    waived       waived causes; their symptoms are waived too
    unconfirmed  failures that are not counted as causes
    tool_errors  internal errors, one line each
    unread       unreadable parts of the record
    essential    ids of the checks without which a run is incomplete
    uids         by host, the user that ran the commands there
    scope        what the run left out on purpose, in a few words
    interrupted  the run was stopped before everything was collected
    login        Ansible's connection options: inventory, user, privileges
    options      playbook options to repeat in a recheck
    record       name of the record
    """

    hosts: Sequence[HostSummary]
    findings: Iterable[Finding]
    counts: Mapping[tuple[str, str], Mapping[str, int]] = field(default_factory=dict)
    causes: Sequence[Cause] = ()
    waived: Sequence[Cause] = ()
    unconfirmed: Sequence[Finding] = ()
    asserts: Mapping[str, str] = field(default_factory=dict)
    tool_errors: Sequence[str] = ()
    unread: Sequence[str] = ()
    essential: Collection[str] = ()
    uids: Mapping[str, int] = field(default_factory=dict)
    threshold: Threshold = "fail"
    accept_incomplete: bool = False
    scope: str = ""
    interrupted: bool = False
    login: str = "-i INVENTORY"
    options: str = ""
    record: str = ""
    kind: str = ""
    version: str = ""
    times: Times = field(default_factory=Times)


def diagnosis(material: Material) -> Diagnosis:
    """Build the diagnosis, with the most important results first."""
    sorted_out = _sort_out(material.findings, material.counts)
    clues = {identity(one) for one in sorted_out.of("info")}  # a clue that explains something has become a warning
    sorted_out.kept.setdefault("warn", []).extend(one for cause in material.causes for one in cause.findings if identity(one) in clues)
    _set_aside(material, sorted_out)
    failed_causes, warned_causes = _causes(material, sorted_out)
    broken = [finding_dict(one) for one in sorted_out.of("error")]
    tool_errors = sorted({*material.tool_errors, *(f"{one['check']} on {one['subject']['text']}: {one['reason']}" for one in broken)})
    hosts = _hosts(material.hosts, sorted_out)
    result: Diagnosis = {
        "format": FORMAT,
        "tool": {"name": "midonet.diagnostics", "version": material.version},
        "kind": material.kind,
        "times": material.times,
        "coverage": {
            "hosts": hosts,
            "checks": _check_coverage(material.asserts, sorted_out.by_check),
            "unread": list(material.unread),
        },
        "counts": {
            "by_layer": {layer: _counts(sorted_out.by_layer.get(layer, Counter())) for layer in LAYERS},
            "by_check": {check: _counts(by_status) for check, by_status in sorted(sorted_out.by_check.items())},
        },
        "asserts": dict(sorted(material.asserts.items())),
        "causes": failed_causes,
        "unconfirmed": [finding_dict(one) for one in _in_order(material.unconfirmed)],
        "warnings": _warnings(sorted_out, warned_causes, material.causes),
        "waived": [finding_dict(one) for one in sorted_out.waived],
        "waived_causes": [_cause(one) for one in material.waived],
        "unknown": _unknown(sorted_out.of("unknown"), {one["host"] for one in hosts["incomplete"] if one["state"] != "partial"}),
        "notes": _notes(_in_order(sorted_out.of("info"))),
        "broken": broken,
        "tool_errors": tool_errors,
        "verdict": _verdict(sorted_out, material, bool(tool_errors)),
        "next": _next(bool(tool_errors), bool(failed_causes), hosts["incomplete"], material),
    }
    return result


def identity(finding: Finding) -> tuple[str, Subject]:
    """The key that identifies a finding."""
    return finding.check, finding.subject


def finding_dict(finding: Finding, with_evidence: bool = True) -> FindingEntry:
    """Convert a finding to its entry in diagnosis.json."""
    subject = finding.subject
    return {
        "check": finding.check,
        "subject": {
            "kind": subject.kind,
            "host": subject.host,
            "name": subject.name,
            "peer": subject.peer,
            "key": subject.key,
            "text": str(subject),
        },
        "status": finding.status,
        "layer": finding.layer,
        "message": finding.message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": host, "item": item} for host, item in finding.evidence[:_MOST_EVIDENCE]] if with_evidence else [],
        "waiver": {"reason": finding.waiver.reason, "until": finding.waiver.until} if finding.waiver else None,
    }


def _notes(infos: Sequence[Finding]) -> list[Any]:
    """Notes on hosts without an agent, on the whole fleet, and on the first hosts that drop traffic."""
    drops = [one for one in infos if one.check == "overlay.flow.drops"]
    bare = {one.subject.host for one in infos if one.check == "meta.inventory.agent"}
    notes = [{"check": "meta.inventory.agent", "message": t("gap.no_agent", hosts=host_list(bare)), "remedy": ""}] if bare else []
    return notes + [_note(one) for one in (*(one for one in infos if one.subject.kind == "fleet"), *drops[:3])]


def _note(finding: Finding) -> Note:
    return {"check": finding.check, "message": finding.message, "remedy": finding.remedy}


# ---- the findings, looked at once


@dataclass
class _SortedOut:
    """Counts of all findings, and the findings that did not pass."""

    by_layer: dict[str, Counter[str]] = field(default_factory=dict)
    by_check: dict[str, Counter[str]] = field(default_factory=dict)
    kept: dict[str, list[Finding]] = field(default_factory=dict)
    waived: list[Finding] = field(default_factory=list)
    reached_by: dict[str, set[str]] = field(default_factory=dict)
    missed_by: dict[str, set[str]] = field(default_factory=dict)

    def of(self, status: str) -> list[Finding]:
        return self.kept.get(status, [])


def _sort_out(findings: Iterable[Finding], counts: Mapping[tuple[str, str], Mapping[str, int]]) -> _SortedOut:
    result = _SortedOut()
    for (layer, check), told in counts.items():
        result.by_layer.setdefault(layer, Counter()).update(told)
        result.by_check.setdefault(check, Counter()).update(told)
    for finding in findings:
        status = finding.status
        if not counts:
            result.by_layer.setdefault(finding.layer, Counter())[status] += 1
            result.by_check.setdefault(finding.check, Counter())[status] += 1
        if finding.check in REACHABILITY and finding.subject.peer:
            book = result.reached_by if status in ("pass", "info", "warn") else result.missed_by if status == "fail" else {}
            book.setdefault(finding.subject.peer, set()).add(finding.subject.host)
        if finding.waiver:
            result.waived.append(finding)
        elif status not in ("pass", "skipped"):
            result.kept.setdefault(status, []).append(finding)
    result.waived = _in_order(result.waived)
    result.kept = {status: _in_order(kept) for status, kept in result.kept.items()}
    return result


def _set_aside(material: Material, sorted_out: _SortedOut) -> None:
    """Drop the findings that only a waived cause explains."""
    by_waived = {identity(one.finding) for cause in material.waived for one in cause.symptoms}
    if not by_waived:
        return
    by_shown = {identity(one.finding) for cause in material.causes for one in cause.symptoms}
    by_shown |= {identity(one) for cause in material.causes for one in cause.findings}
    by_waived -= by_shown
    for status in ("fail", "warn"):
        sorted_out.kept[status] = [one for one in sorted_out.of(status) if identity(one) not in by_waived]


def _in_order(findings: Iterable[Finding]) -> list[Finding]:
    by_check = defaultdict(list)  # sorted one by one, because the keys of all would take more memory than the findings
    for one in findings:
        by_check[LAYERS.index(one.layer), one.check].append(one)
    return [one for check in sorted(by_check) for one in sorted(by_check[check], key=_place)]


def _place(finding: Finding) -> tuple[str, ...]:
    kind, host, name, peer, key = finding.subject
    return natural(host), natural(name), natural(peer), key, kind


def _counts(counter: Counter[str]) -> dict[str, int]:
    return {status: counter.get(status, 0) for status in STATUSES}


# ---- coverage


def _hosts(summaries: Sequence[HostSummary], sorted_out: _SortedOut) -> HostCoverage:
    states = Counter(one.state for one in summaries)
    incomplete: list[IncompleteHost] = []
    for one in sorted(summaries, key=lambda host: natural(host.name)):
        if one.state == "complete":
            continue
        others = one.state != "partial"
        incomplete.append(
            {
                "host": one.name,
                "groups": sorted(one.groups),
                "state": one.state,
                "reason": one.reason,
                "missing": sorted(one.missing),
                "reached_by": sorted(sorted_out.reached_by.get(one.name, ()), key=natural) if others else [],
                "missed_by": sorted(sorted_out.missed_by.get(one.name, ()), key=natural) if others else [],
            }
        )
    return {
        "total": len(summaries),
        "complete": states["complete"],
        "partial": states["partial"],
        "not_reached": states["not_reached"],
        "failed": states["failed"],
        "incomplete": incomplete,
    }


def _check_coverage(asserts: Mapping[str, str], by_check: Mapping[str, Counter[str]]) -> CheckCoverage:
    ids = {*asserts, *by_check}
    judged = {check for check in ids if any(by_check.get(check, Counter())[status] for status in _VERDICTS)}
    unknown = {check for check in ids if by_check.get(check, Counter())["unknown"]}
    return {
        "total": len(ids),
        "judged": len(judged),
        "partly_judged": len(judged & unknown),
        "not_judged": len(unknown - judged),
        "not_applicable": len(ids - judged - unknown - {check for check in ids if by_check.get(check, Counter())["error"]}),
    }


# ---- causes


def _without(findings: Sequence[Finding], others: Iterable[Finding]) -> list[Finding]:
    left = set(map(identity, findings))
    left.difference_update(map(identity, others))
    return [one for one in findings if identity(one) in left]


def _causes(material: Material, sorted_out: _SortedOut) -> tuple[list[NumberedCause], list[CauseEntry]]:
    """Causes that failed, and those that only warn; a failure that no cause covers becomes a cause of its own."""
    failed: list[CauseEntry] = []
    warned: list[CauseEntry] = []
    shown = [cause for cause in material.causes if not all(one.waiver for one in cause.findings)]
    symptoms = (one.finding for cause in shown for one in cause.symptoms)
    alone = _without(sorted_out.of("fail"), chain(material.unconfirmed, symptoms, *(cause.findings for cause in shown)))
    for cause in shown:
        (failed if cause.fails else warned).append(_cause(cause))
    failed += [_cause(Cause(title=f"{one.subject}: {one.message}", findings=(one,), remedy=one.remedy)) for one in alone]
    again = rerun(material.login, material.options, material.record)
    members = {group: host.name for host in reversed(material.hosts) if host.state in ("complete", "partial") for group in host.groups}
    return [
        {"number": number, "prove": prove(cause, material.login, members), "confirm": [again], **cause}
        for number, cause in enumerate(failed, start=1)
    ], warned


def _cause(cause: Cause) -> CauseEntry:
    symptoms = _symptoms(cause.symptoms)
    hosts = sorted({host for one in symptoms for host in one["hosts"]}, key=natural)
    return {
        "title": cause.title,
        "certainty": cause.certainty,
        "may_follow_from": _suspects(cause),
        "layer": min((one.layer for one in cause.findings), key=LAYERS.index),
        "findings": [finding_dict(one) for one in cause.findings],
        "explains": {"findings": sum(one["count"] for one in symptoms), "hosts": hosts},
        "symptoms": symptoms,
        "remedy": cause.remedy,
        "differences": [{"host": one.host, "text": one.text} for one in cause.differences],
        "folded": cause.folded,
        "group": cause.group,
    }


def _suspects(cause: Cause) -> list[PossibleCause]:
    """Unchecked findings that could explain the cause, grouped by check and reason."""
    found: dict[tuple[str, str, str, bool], set[str]] = {}
    for one in cause.suspects:
        suspect = one.finding
        key = (suspect.check, suspect.reason or suspect.message, one.because, suspect.status in _VERDICTS)
        found.setdefault(key, set()).add(suspect.subject.host)
    return [
        {"check": check, "hosts": sorted(hosts - {""}, key=natural), "reason": reason, "because": because, "judged": judged}
        for (check, reason, because, judged), hosts in found.items()
    ]


def _symptoms(symptoms: Sequence[Symptom]) -> list[SymptomGroup]:
    by_check: dict[str, list[Symptom]] = {}
    for one in symptoms:
        by_check.setdefault(one.finding.check, []).append(one)
    groups: list[SymptomGroup] = []
    for check, ways in by_check.items():
        found: dict[Subject, Finding] = {}
        for way in ways:
            found.setdefault(way.finding.subject, way.finding)
        findings = _in_order(found.values())
        groups.append(
            {
                "check": check,
                "layer": ways[0].finding.layer,
                "count": len(found),
                "hosts": sorted({way.finding.subject.host for way in ways if way.finding.subject.host}, key=natural),
                "explained_by": sorted({way.explained_by for way in ways}),
                "because": sorted({way.because for way in ways}),
                "findings": [finding_dict(one, number < _WITH_EVIDENCE) for number, one in enumerate(findings)],
            }
        )
    return sorted(groups, key=lambda group: (-group["count"], group["check"]))


# ---- warnings, what is not known, the verdict


def _warnings(sorted_out: _SortedOut, warned: Sequence[CauseEntry], causes: Sequence[Cause]) -> list[WarningGroup]:
    """One entry per check that warned, without the warnings that a cause explains."""
    shown = [cause for cause in causes if not all(one.waiver for one in cause.findings)]
    symptoms = (one.finding for cause in shown for one in cause.symptoms)
    explained = chain(symptoms, *(cause.findings for cause in shown if cause.fails))
    titles: dict[str, list[str]] = {}
    for cause in warned:
        titles.setdefault(cause["findings"][0]["check"], []).append(cause["title"])
    by_check: dict[str, list[FindingEntry]] = {}
    for finding in _without(sorted_out.of("warn"), explained):
        by_check.setdefault(finding.check, []).append(finding_dict(finding))
    return [
        {
            "check": check,
            "layer": found[0]["layer"],
            "title": _warning_title(found, titles.get(check, [])),
            "count": len(found),
            "hosts": sorted({one["subject"]["host"] for one in found if one["subject"]["host"]}, key=natural),
            "remedy": found[0]["remedy"],
            "findings": found,
        }
        for check, found in sorted(by_check.items(), key=lambda item: _warning_rank(item[1][0]))
    ]


def _warning_rank(finding: FindingEntry) -> tuple[bool, int, str]:
    """The screen has room for few warnings. Those about a virtual port come first: they say why one VM has no network."""
    is_about_virtual_port = finding["subject"]["kind"] == "port" and finding["layer"] == "topology"
    return not is_about_virtual_port, LAYERS.index(finding["layer"]), finding["check"]


def _warning_title(found: Sequence[FindingEntry], titles: Sequence[str]) -> str:
    """Summarise a check's warnings: their shared message, or a count and an example."""
    if len(titles) == 1:
        return titles[0]
    messages = {one["message"] for one in found}
    if len(messages) == 1:
        (message,) = messages
        hosts = {one["subject"]["host"] for one in found if one["subject"]["host"]}
        return f"{host_list(hosts)}: {message}" if any(host not in message for host in hosts) else message
    return t("cause.similar", n=len(found), example=titles[0] if titles else found[0]["message"])


def _unknown(findings: Sequence[Finding], silent: set[str]) -> list[UnknownGroup]:
    """Unknown findings, grouped by reason and hosts."""
    by_reason: dict[tuple[str, str], list[str]] = defaultdict(list)
    for finding in findings:
        by_reason[finding.reason, finding.subject.host].append(finding.check)
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for (reason, host), checks in by_reason.items():
        groups.setdefault((reason, tuple(sorted(set(checks)))), []).append(host)
    entries: list[UnknownGroup] = [
        {
            "reason": reason,
            "checks": list(checks),
            "hosts": sorted((host for host in hosts if host), key=natural),
            "count": sum(len(by_reason[reason, host]) for host in hosts),
            "no_answer": all(host in silent for host in hosts),
        }
        for (reason, checks), hosts in groups.items()
    ]
    return sorted(entries, key=lambda one: (one["no_answer"], -one["count"], one["reason"], one["checks"]))


def _verdict(sorted_out: _SortedOut, material: Material, tool_failed: bool) -> Verdict:
    unconfirmed = {identity(one) for one in material.unconfirmed}
    failed = [one for one in sorted_out.of("fail") if identity(one) not in unconfirmed]
    worst: Status = "fail" if failed else next((status for status in _LESSER if sorted_out.of(status)), "pass")
    silent = {one.name for one in material.hosts if one.state not in ("complete", "partial")}
    gaps = verdict.gaps(sorted_out.of("unknown"), material.essential, silent, material.uids)
    aside = [one for one in _in_order(material.unconfirmed) if one.status == "fail" and not {one.subject.host, one.subject.peer} & silent]
    gaps += [verdict.unconfirmed(one) for one in aside[:1]]
    gaps = [verdict.interrupted(), *gaps] if material.interrupted else gaps
    if not gaps and not any(counts[status] for counts in sorted_out.by_check.values() for status in _VERDICTS):
        gaps = [{"text": t("gap.nothing"), "hosts": [], "fix": t("gap.nothing_fix")}]
    outcome = verdict.outcome(worst, material.threshold, gaps)
    return {
        "outcome": outcome,
        "scope": material.scope,
        "not_checked": gaps,
        "worst": worst,
        "threshold": material.threshold,
        "exceeded": verdict.exceeded(outcome, material.threshold, material.accept_incomplete),
        "tool_failed": tool_failed,
    }


def _next(tool_failed: bool, has_causes: bool, incomplete: Sequence[IncompleteHost], material: Material) -> list[NextStep]:
    """Suggested next steps, most useful first."""
    steps: list[NextStep] = []
    if tool_failed:
        steps.append({"why": t("next.bug"), "do": t("next.bug_do")})
    if has_causes and material.kind != "role":
        steps.append({"why": t("next.recheck"), "do": rerun(material.login, material.options, material.record)})
    silent = [one["host"] for one in incomplete if one["state"] != "partial" and on_host("uptime", one["host"], material.login)]
    if silent:
        steps.append({"why": t("next.silent", host=silent[0]), "do": f"{on_host('uptime', silent[0], material.login)} -vvv"})
    if not has_causes and {"api", "compute"} <= {group for host in material.hosts for group in host.groups}:
        steps.append({"why": t("next.trace"), "do": trace(material.login)})
    return steps
