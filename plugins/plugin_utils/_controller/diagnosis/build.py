# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the Diagnosis (types.py) that every report is rendered from.

The output is deterministic: lists are sorted, and timestamps are kept under "times".
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import cast

from msgspec import Struct, field
from msgspec.structs import asdict, replace

from ..model import CONFIRMATION, EVALUATED, LAYERS, STATUSES, TRANSITIONAL_STATE, Cause, Finding, Message, Status, Subject, Symptom, Vm
from ..texts import t
from ..texts.plain import hosts as host_list
from ..texts.plain import natural, natural_order
from ..topology.model import group_by
from . import verdict
from .check_details import CheckDetails
from .cloud_functions import Functions
from .commands import look_for, on_hosts, prove, rerun, trace, waiver_for
from .entries import absent_hosts, finding_key, fix_with_former_value
from .impact import affected_ports
from .inputs import DiagnosisInput, HostSummary
from .intermittent import minutes_to_watch, seconds_to_watch
from .title import title_and_details
from .types import (
    CauseEntry,
    CheckCoverage,
    Diagnosis,
    FindingEntry,
    FunctionStatus,
    HostCoverage,
    IncompleteHost,
    MessageEntry,
    NextStep,
    NotChecked,
    Note,
    NumberedCause,
    PossibleCause,
    SubjectEntry,
    SymptomGroup,
    UnknownGroup,
    Verdict,
    VmState,
    WarningGroup,
)

FORMAT = 2
Dating = Callable[[NumberedCause], NumberedCause]

_LESSER: tuple[Status, ...] = ("warn", "unknown", "info")

_MAX_EVIDENCE = 20  # places named per finding
_WITH_EVIDENCE = 300  # symptoms per check. When a fault affects the whole fleet, evidence would be half of the diagnosis.
_NOTES_PER_CHECK = 3
_QUOTED_START = 80  # characters; findings shorten the messages that they quote


def diagnosis(inputs: DiagnosisInput, with_age: Dating = lambda cause: cause) -> Diagnosis:
    """Build the diagnosis, with the most important results first. with_age: sets a cause's `is_new` and `since`."""
    index = _index_findings(inputs.findings, inputs.counts, inputs.details.having("probes_peer"))
    _adopt_warnings(inputs.causes, index)
    _drop_messages(inputs, index)
    failed_causes = _numbered(_causes(inputs, index), inputs, with_age)
    crashes = [f"{finding.check} on {finding.subject}: {finding.reason}" for finding in index.of("error")]
    tool_errors = sorted({*inputs.tool_errors, *crashes})
    unresponsive = inputs.unresponsive - absent_hosts(inputs.out_of_service)
    vms = _vms_by_state(inputs, index, failed_causes)
    functions = Functions(inputs, index.kept, failed_causes, vms.get("unknown", [])).statuses()
    result: Diagnosis = {
        "format": FORMAT,
        "tool": {"name": "midonet.diagnostics", "version": inputs.run.tool.version},
        "kind": inputs.run.kind,
        "times": inputs.times,
        "timeline": list(inputs.timeline),
        "changes": list(inputs.changes),
        "changes_source": inputs.changes_source,
        "coverage": {
            "hosts": _host_coverage(inputs.hosts, index),
            "checks": _check_coverage(inputs.asserts, index),
            "unread": list(inputs.unread),
        },
        "counts": {
            "by_layer": {layer: _counts(index.by_layer.get(layer, Counter())) for layer in LAYERS},
            "by_check": {check: _counts(by_status) for check, by_status in sorted(index.by_check.items())},
        },
        "asserts": dict(sorted(inputs.asserts.items())),
        "causes": failed_causes,
        "unconfirmed": list(map(finding_dict, _in_order(inputs.unconfirmed))),
        "warnings": _warnings(index, inputs),
        "unexplained": [{**_message(message), "waiver": waiver_for(message[0], inputs.today)} for message in inputs.unexplained],
        "waived": list(map(finding_dict, index.waived)),
        "waived_causes": [_cause(cause, inputs) for cause in inputs.waived],
        "unknown": _unknown(index.of("unknown"), unresponsive),
        "notes": [*_note_on_last_known(inputs), *_notes(index.of("info"), inputs.details)],
        "vms": {state: len(vms[state]) for state in sorted(vms)},
        "out_of_service": list(inputs.out_of_service),
        "ignored_waivers": [_note(info) for info in index.of("info") if info.subject.kind == "waiver"],
        "history": [],
        "zones": list(inputs.zones),
        "in_flux": _provisional(index),
        "broken": list(map(finding_dict, index.of("error"))),
        "tool_errors": tool_errors,
        "functions": functions,
        "verdict": _verdict(index, inputs, functions, unresponsive, bool(tool_errors)),
        "next": _next_steps(bool(tool_errors), failed_causes, functions, unresponsive, inputs),
    }
    if inputs.details.own:
        result["own_checks"] = inputs.details.own
    return result


def finding_dict(finding: Finding, with_evidence: bool = True) -> FindingEntry:
    """Convert a finding to its entry in diagnosis.json."""
    subject = finding.subject
    evidence = finding.evidence[:_MAX_EVIDENCE] if with_evidence else ()
    return {
        "check": finding.check,
        "subject": cast(SubjectEntry, {**asdict(subject), "text": str(subject)}),
        "status": finding.status,
        "layer": finding.layer,
        "message": finding.message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": source.host, "item": source.command_id} for source in evidence],
        "waiver": {"reason": finding.waiver.reason, "until": finding.waiver.until} if finding.waiver else None,
    }


def _notes(infos: Sequence[Finding], details: CheckDetails) -> list[Note]:
    """Notes on what changed, on hosts without an agent, on the whole fleet, and the first few of the checks that ask for one."""
    notes = _provisional_notes(infos)
    infos = [info for info in infos if not info.is_provisional]
    without_agent = {info.subject.host for info in infos if info.check == "meta.inventory.agent"}
    if without_agent:
        notes.append({"check": "meta.inventory.agent", "message": t("gap.no_agent", hosts=host_list(without_agent)), "remedy": ""})
    fleet_wide = [info for info in infos if info.subject.kind == "fleet"]
    notes += map(_note, fleet_wide)
    for check in details.having("note"):
        on_hosts = [info for info in infos if info.check == check and info.subject.kind != "fleet"]
        notes += map(_note, on_hosts[:_NOTES_PER_CHECK])
    return notes


def _note_on_last_known(inputs: DiagnosisInput) -> list[Note]:
    return [{"check": "", "message": inputs.last_known, "remedy": ""}] if inputs.last_known else []


def _provisional(index: _FindingIndex) -> list[FindingEntry]:
    return [finding_dict(finding) for status in STATUSES for finding in index.of(status) if finding.is_provisional]


def _provisional_notes(infos: Sequence[Finding]) -> list[Note]:
    """Return at most one note: on the VMs in transition (migrating ones first), or else on the findings that did not last."""
    transitional = sorted(
        (info for info in infos if TRANSITIONAL_STATE in info.values), key=lambda info: info.values[TRANSITIONAL_STATE] != "migrating"
    )
    vms = list({info.values.get("server_id") or info.subject.key: info.message for info in transitional}.values())
    if vms:
        message = t("confirmation.transitional", vms="; ".join(vms[:_NOTES_PER_CHECK]), more=len(vms[_NOTES_PER_CHECK:]))
        return [{"check": transitional[0].check, "message": message, "remedy": ""}]
    gone = [info for info in infos if CONFIRMATION in info.values]
    return [{"check": gone[0].check, "message": t("confirmation.changed", n=len(gone)), "remedy": ""}] if gone else []


def _note(finding: Finding) -> Note:
    return {"check": finding.check, "message": finding.message, "remedy": finding.remedy}


# ---- the findings, looked at once


class _FindingIndex(Struct):
    """Counts of all findings, and the findings that did not pass."""

    by_layer: dict[str, Counter[str]] = field(default_factory=dict)
    by_check: dict[str, Counter[str]] = field(default_factory=dict)
    kept: dict[str, list[Finding]] = field(default_factory=dict)
    waived: list[Finding] = field(default_factory=list)
    reached_by: dict[str, set[str]] = field(default_factory=dict)
    missed_by: dict[str, set[str]] = field(default_factory=dict)

    def of(self, status: str) -> list[Finding]:
        return self.kept.get(status, [])

    def add_probe(self, probe: Finding) -> None:
        """Note whether the probe's host reached its peer."""
        subject = probe.subject
        if probe.status in ("pass", "info", "warn"):
            self.reached_by.setdefault(subject.peer, set()).add(subject.host)
        elif probe.status == "fail":
            self.missed_by.setdefault(subject.peer, set()).add(subject.host)


def _index_findings(
    findings: Iterable[Finding], counts: Mapping[tuple[str, str], Mapping[str, int]], probing_checks: Collection[str]
) -> _FindingIndex:
    index = _FindingIndex()
    for (layer, check), by_status in counts.items():
        index.by_layer.setdefault(layer, Counter()).update(by_status)
        index.by_check.setdefault(check, Counter()).update(by_status)
    for finding in findings:
        status = finding.status
        if not counts:
            index.by_layer.setdefault(finding.layer, Counter())[status] += 1
            index.by_check.setdefault(finding.check, Counter())[status] += 1
        if finding.check in probing_checks and finding.subject.peer:
            index.add_probe(finding)
        if finding.waiver:
            index.waived.append(finding)
        elif status not in ("pass", "skipped"):
            index.kept.setdefault(status, []).append(finding)
    index.waived = _in_order(index.waived)
    index.kept = {status: _in_order(kept) for status, kept in index.kept.items()}
    return index


def _adopt_warnings(causes: Iterable[Cause], index: _FindingIndex) -> None:
    """Add to the index's warnings the info findings (clues) that the analysis raised to warnings because they explain something."""
    clues = set(map(finding_key, index.of("info")))
    warnings = index.kept.setdefault("warn", [])
    warnings += [root for root in _roots_of(causes) if root.status == "warn" and finding_key(root) in clues]


def _drop_messages(inputs: DiagnosisInput, index: _FindingIndex) -> None:
    """Remove from the index's warnings the log messages that are already shown under a cause or as unexplained."""
    messages = chain(inputs.unexplained, *(cause.quotes for cause in inputs.causes))
    index.kept["warn"] = _without(index.of("warn"), chain.from_iterable(messages))


def _roots_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    for cause in causes:
        yield from cause.findings


def _symptoms_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    for cause in causes:
        for symptom in cause.symptoms:
            yield symptom.finding


def _host_names(findings: Iterable[Finding]) -> list[str]:
    return natural_order({finding.subject.host for finding in findings} - {""})


def _in_order(findings: Iterable[Finding]) -> list[Finding]:
    # Sorted check by check, because the keys of all would take more memory than the findings.
    by_check = group_by(findings, lambda finding: (LAYERS.index(finding.layer), finding.check))
    return [finding for check in sorted(by_check) for finding in sorted(by_check[check], key=_subject_order)]


def _subject_order(finding: Finding) -> tuple[str, ...]:
    subject = finding.subject
    return natural(subject.host), natural(subject.name), natural(subject.peer), subject.key, subject.kind


def _counts(counter: Counter[str]) -> dict[str, int]:
    return {status: counter.get(status, 0) for status in STATUSES}


# ---- coverage


def _host_coverage(hosts: Sequence[HostSummary], index: _FindingIndex) -> HostCoverage:
    states = Counter(host.state for host in hosts)
    incomplete = [host for host in hosts if host.state != "complete"]
    incomplete.sort(key=lambda host: natural(host.name))
    return {
        "total": len(hosts),
        "complete": states["complete"],
        "partial": states["partial"],
        "not_reached": states["not_reached"],
        "failed": states["failed"],
        "incomplete": [_incomplete_host(host, index) for host in incomplete],
    }


def _incomplete_host(host: HostSummary, index: _FindingIndex) -> IncompleteHost:
    return {
        "host": host.name,
        "groups": sorted(host.groups),
        "state": host.state,
        "reason": host.reason,
        "missing": sorted(host.missing),
        "reached_by": [] if host.responded else natural_order(index.reached_by.get(host.name, ())),
        "missed_by": [] if host.responded else natural_order(index.missed_by.get(host.name, ())),
    }


def _check_coverage(asserts: Mapping[str, str], index: _FindingIndex) -> CheckCoverage:
    checks = {*asserts, *index.by_check}
    evaluated = _checks_with(EVALUATED, index)
    unknown = _checks_with(["unknown"], index)
    crashed = _checks_with(["error"], index)
    return {
        "total": len(checks),
        "judged": len(evaluated),
        "partly_judged": len(evaluated & unknown),
        "not_judged": len(unknown - evaluated),
        "not_applicable": len(checks - evaluated - unknown - crashed),
    }


def _checks_with(statuses: Sequence[str], index: _FindingIndex) -> set[str]:
    """The checks that have a finding with one of these statuses."""
    return {check for check, counts in index.by_check.items() if any(counts[status] for status in statuses)}


# ---- causes


def _without(findings: Sequence[Finding], others: Iterable[Finding]) -> list[Finding]:
    remaining = set(map(finding_key, findings))
    remaining.difference_update(map(finding_key, others))
    return [finding for finding in findings if finding_key(finding) in remaining]


def _causes(inputs: DiagnosisInput, index: _FindingIndex) -> list[Cause]:
    """The causes that failed. A failure that no cause covers becomes a cause of its own."""
    shown = inputs.causes
    failed = [cause for cause in shown if cause.fails]
    covered = chain(inputs.unconfirmed, _symptoms_of(shown), _roots_of(shown))
    uncovered = _without(index.of("fail"), covered)
    failed += [Cause(f"{finding.subject}: {finding.message}", (finding,), remedy=finding.remedy) for finding in uncovered]
    return failed


def _numbered(causes: Iterable[Cause], inputs: DiagnosisInput, with_age: Dating) -> list[NumberedCause]:
    """Add each cause's impact, age and commands, and number them by impact. Age only breaks a tie."""
    members = _first_host_by_group(inputs.hosts)
    summaries = {host.name: host for host in inputs.hosts}

    def described(cause: Cause) -> NumberedCause:
        entry = _cause(cause, inputs)
        return {
            "number": 0,
            "is_new": False,
            "since": None,
            "impact": inputs.impact.entry(cause),
            "prove": prove(entry, inputs.login, members, summaries, inputs.details),
            "look_for": look_for(entry, inputs.details),
            "confirm": [_command_after_fix([entry], inputs)],
            **entry,
            "remedy": fix_with_former_value(entry, inputs.changes),
        }

    ranked = sorted(((cause, with_age(described(cause))) for cause in causes), key=lambda pair: _urgency(*pair), reverse=True)
    return [{**entry, "number": number} for number, (_original, entry) in enumerate(ranked, start=1)]


def _command_after_fix(causes: Iterable[CauseEntry], inputs: DiagnosisInput) -> str:
    """Return the command that can show that all of these causes are gone."""
    seconds = max(seconds_to_watch(cause, inputs.timeline, inputs.details) for cause in causes)
    return rerun(inputs.login, inputs.options, minutes_to_watch(seconds, inputs.run.turns))


def _urgency(cause: Cause, entry: NumberedCause) -> tuple[object, ...]:
    """Return a key that is highest for the cause to show first."""
    impact = entry["impact"]
    is_outage = bool(impact["functions"])
    credibility = not cause.unproven, not impact["only_capacity"], cause.certainty != "possible"
    recency = entry["since"] is None, entry["since"]
    return is_outage, credibility, impact["vm_count"], recency


def _vms_by_state(inputs: DiagnosisInput, index: _FindingIndex, causes: Sequence[NumberedCause]) -> dict[str, list[Vm]]:
    """Group the VMs by their VmState. A limited run leaves out those on other hosts, unless they are affected."""
    affected = {port for cause in causes for port in affected_ports(cause)}
    in_transition = {
        info.subject.key for info in index.of("info") if TRANSITIONAL_STATE in info.values or info.values.get(CONFIRMATION) == "overtaken"
    }
    unchecked = _unchecked_ports(inputs, index.of("unknown"))

    def state(vm: Vm) -> VmState:
        if vm.port in affected:
            return "hurt"
        if vm.port in in_transition or vm.attachment == "in_transition":
            return "on_its_way"
        if vm.attachment == "stopped":
            return "not_running"
        if vm.port in inputs.waived_ports:
            return "waived"
        return "fine" if vm.attachment == "plugged" and vm.port not in unchecked else "unknown"

    is_whole = not inputs.impact.is_limited
    return group_by((vm for vm in inputs.impact.vms if is_whole or vm.attachment != "left_out" or vm.port in affected), state)


def _unchecked_ports(inputs: DiagnosisInput, unknown: Iterable[Finding]) -> set[str]:
    """Return the ports that would be affected if the undecided checks that they depend on had failed."""
    needed = (finding for finding in unknown if finding.is_unsettled or "connections" in inputs.details[finding.check].needed_for)
    losses = inputs.impact.losses(replace(finding, status="fail") for finding in needed)
    return {vm.port for loss in losses for vm in loss.vms}


def _first_host_by_group(hosts: Iterable[HostSummary]) -> dict[str, str]:
    """For each inventory group, the first host that answered."""
    first: dict[str, str] = {}
    for host in hosts:
        if host.responded:
            for group in host.groups:
                first.setdefault(group, host.name)
    return first


def _cause(cause: Cause, inputs: DiagnosisInput) -> CauseEntry:
    title, *details = title_and_details(cause, inputs.impact.by_port)
    symptoms = _symptoms(cause.symptoms)
    hosts = _host_names(_symptoms_of([cause]))
    return {
        "title": title,
        "details": details,
        "description": cause.description,
        "certainty": cause.certainty,
        "may_follow_from": _suspects(cause),
        "layer": min((root.layer for root in cause.findings), key=LAYERS.index),
        "findings": [finding_dict(root) for root in cause.findings],
        "explains": {"findings": sum(group["count"] for group in symptoms), "hosts": hosts},
        "symptoms": symptoms,
        "remedy": cause.remedy,
        "quotes": [_message(message) for message in cause.quotes if not _is_in_findings(message, cause)],
        "differences": [{"host": difference.host, "text": difference.text, "weight": "remark"} for difference in cause.differences],
        "folded": cause.folded,
        "group": cause.group,
    }


def _message(message: Message) -> MessageEntry:
    first = message[0]
    hosts = _host_names(message)
    return {
        "check": first.check,
        "title": f"{host_list(hosts)}: {first.message}",
        "hosts": hosts,
        "remedy": first.values.get("remedy") or "",
        "findings": list(map(finding_dict, message)),
    }


def _is_in_findings(message: Message, cause: Cause) -> bool:
    """Whether a root already has the message's text, as the last error of a failed service."""
    text = message[0].values.get("message") or message[0].message
    return any(text[:_QUOTED_START] in root.message for root in cause.findings)


def _suspects(cause: Cause) -> list[PossibleCause]:
    """Unchecked findings that could explain the cause, grouped by check and reason."""
    grouped: dict[tuple[str, str, str, bool], list[Finding]] = defaultdict(list)
    for suspect in cause.suspects:
        finding = suspect.finding
        reason = finding.reason or finding.message
        grouped[finding.check, reason, suspect.because, finding.status in EVALUATED].append(finding)
    return [
        {"check": check, "hosts": _host_names(findings), "reason": reason, "because": because, "judged": evaluated}
        for (check, reason, because, evaluated), findings in grouped.items()
    ]


def _symptoms(symptoms: Sequence[Symptom]) -> list[SymptomGroup]:
    by_check = group_by(symptoms, lambda symptom: symptom.finding.check)
    groups = [_symptom_group(check, of_check) for check, of_check in by_check.items()]
    return sorted(groups, key=lambda group: (-group["count"], group["check"]))


def _symptom_group(check: str, symptoms: Sequence[Symptom]) -> SymptomGroup:
    by_subject: dict[Subject, Finding] = {}
    for symptom in symptoms:
        by_subject.setdefault(symptom.finding.subject, symptom.finding)
    findings = _in_order(by_subject.values())
    return {
        "check": check,
        "layer": symptoms[0].finding.layer,
        "count": len(findings),
        "hosts": _host_names(findings),
        "explained_by": sorted({symptom.explained_by for symptom in symptoms}),
        "because": sorted({symptom.because for symptom in symptoms}),
        "findings": [finding_dict(finding, number < _WITH_EVIDENCE) for number, finding in enumerate(findings)],
    }


# ---- warnings, what is not known, the verdict


def _warnings(index: _FindingIndex, inputs: DiagnosisInput) -> list[WarningGroup]:
    """One entry per check that warned, without the warnings that a cause explains."""
    shown = inputs.causes
    explained = chain(_symptoms_of(shown), _roots_of(cause for cause in shown if cause.fails))
    warned = group_by((cause for cause in shown if not cause.fails), lambda cause: cause.findings[0].check)
    by_check = group_by(_without(index.of("warn"), explained), lambda warning: warning.check)
    groups = (_warning_group(warnings, warned.get(check, ()), inputs) for check, warnings in by_check.items())
    return sorted(groups, key=_warning_rank)


def _warning_group(warnings: Sequence[Finding], causes: Sequence[Cause], inputs: DiagnosisInput) -> WarningGroup:
    """warnings: of one check. causes: those that the analysis made of them."""
    first = warnings[0]
    summary = Cause(_warning_summary(warnings, causes), causes[0].findings if causes else (first,))
    title, *details = title_and_details(summary, inputs.impact.by_port)
    return {
        "check": first.check,
        "layer": first.layer,
        "title": title,
        "details": details,
        "count": len(warnings),
        "hosts": _host_names(warnings),
        "remedy": next((cause.remedy for cause in reversed(causes) if cause.differences), first.remedy),
        "findings": list(map(finding_dict, warnings)),
    }


def _warning_rank(group: WarningGroup) -> tuple[bool, int, str]:
    """The screen has room for few warnings. Those about the virtual topology come first: they say why VMs have no network."""
    is_about_virtual_port = group["findings"][0]["subject"]["kind"] in ("port", "object") and group["layer"] == "topology"
    return not is_about_virtual_port, LAYERS.index(group["layer"]), group["check"]


def _warning_summary(warnings: Sequence[Finding], causes: Sequence[Cause]) -> str:
    """Summarise a check's warnings: their shared message, or a count and an example."""
    if len(causes) == 1:
        return causes[0].description
    message = warnings[0].message
    if any(warning.message != message for warning in warnings):
        return t("cause.similar", n=len(warnings), example=causes[0].description if causes else message)
    hosts = _host_names(warnings)
    if all(host in message for host in hosts):
        return message
    return f"{host_list(hosts)}: {message}"


def _unknown(findings: Sequence[Finding], unresponsive: set[str]) -> list[UnknownGroup]:
    """Unknown findings, grouped by reason and hosts."""
    by_reason: dict[tuple[str, str], list[str]] = defaultdict(list)
    for finding in findings:
        by_reason[finding.reason, finding.subject.host].append(finding.check)
    groups: dict[tuple[str, frozenset[str]], set[str]] = defaultdict(set)
    for (reason, host), checks in by_reason.items():
        groups[reason, frozenset(checks)].add(host)
    entries: list[UnknownGroup] = [
        {
            "reason": reason,
            "checks": sorted(checks),
            "hosts": natural_order(hosts - {""}),
            "count": sum(len(by_reason[reason, host]) for host in hosts),
            "no_answer": hosts <= unresponsive,
        }
        for (reason, checks), hosts in groups.items()
    ]
    # The screen has room for few. What is unknown of the whole cloud, such as whether Neutron agrees, comes first.
    return sorted(entries, key=lambda entry: (entry["no_answer"], bool(entry["hosts"]), -entry["count"], entry["reason"], entry["checks"]))


def _verdict(
    index: _FindingIndex, inputs: DiagnosisInput, functions: Sequence[FunctionStatus], unresponsive: set[str], tool_failed: bool
) -> Verdict:
    worst = _worst_status(index, inputs.unconfirmed)
    unmet = verdict.unmet_requirements(functions)
    gaps = _gaps(index, inputs, functions, unresponsive) + unmet
    accept_incomplete = inputs.run.accept_incomplete and not unmet
    outcome = verdict.outcome(worst, inputs.run.threshold, gaps, bool(inputs.unexplained))
    if inputs.unexplained and worst != "fail":
        worst = "warn"
    return {
        "outcome": outcome,
        "tested_pairs": inputs.tested_pairs,
        "scope": inputs.scope,
        "not_checked": gaps,
        "worst": worst,
        "threshold": inputs.run.threshold,
        "exceeded": verdict.exceeded(outcome, inputs.run.threshold, accept_incomplete, bool(inputs.unexplained)),
        "tool_failed": tool_failed,
    }


def _worst_status(index: _FindingIndex, unconfirmed: Iterable[Finding]) -> Status:
    if _without(index.of("fail"), unconfirmed):
        return "fail"
    return next(filter(index.of, _LESSER), "pass")


def _gaps(index: _FindingIndex, inputs: DiagnosisInput, functions: Sequence[FunctionStatus], unresponsive: set[str]) -> list[NotChecked]:
    """The reasons why the run is incomplete."""
    gaps = verdict.gaps(index.of("unknown"), inputs.needed, unresponsive, inputs.hosts)
    if inputs.lacks_layers:
        gaps.insert(0, verdict.gap("other_layers", inputs.lacks_layers))
    if inputs.run.not_handed_over:
        gaps.insert(0, verdict.gap("no_slice", inputs.run.not_handed_over))
    if inputs.run.is_interrupted:
        interruption = verdict.gap("interrupted")
        for gap in gaps:
            if gap["hosts"] and inputs.cut_off.issuperset(gap["hosts"]):
                gap["fix"] = interruption["fix"]
        gaps.insert(0, interruption)
    for finding in _in_order(inputs.unconfirmed):
        if finding.status == "fail" and not finding.waiver and unresponsive.isdisjoint((finding.subject.host, finding.subject.peer)):
            gaps.append(verdict.unconfirmed(finding))
            break
    gaps = gaps or verdict.unknown_functions(functions)
    if not gaps and not _checks_with(EVALUATED, index):
        gaps.append(verdict.gap("nothing"))
    return gaps


def _next_steps(
    tool_failed: bool, causes: Sequence[CauseEntry], functions: Sequence[FunctionStatus], unresponsive: set[str], inputs: DiagnosisInput
) -> list[NextStep]:
    """Suggested next steps, most useful first."""
    steps: list[NextStep] = []
    if tool_failed:
        steps.append({"why": t("next.bug"), "do": t("next.bug_do")})
    if causes and not inputs.run.playbook.is_role:
        steps.append({"why": t("next.after_fix"), "do": _command_after_fix(causes, inputs)})
    for name in natural_order(unresponsive - inputs.cut_off):
        command = on_hosts("uptime", [name], inputs.login)
        if command:
            steps.append({"why": t("next.silent", host=name), "do": f"{command} -vvv"})
            break
    has_idle_tunnels = any(function["name"] == "tunnels" and function["state"] == "configured" for function in functions)
    if not causes and has_idle_tunnels:
        steps.append({"why": t("next.connectivity"), "do": f"ansible-playbook midonet.diagnostics.connectivity {inputs.login}"})
    if not causes and {"api", "compute"} <= inputs.groups:
        steps.append({"why": t("next.trace"), "do": trace(inputs.login)})
    return steps
