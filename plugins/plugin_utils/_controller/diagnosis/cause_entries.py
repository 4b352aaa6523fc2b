# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the root causes into their entries in the diagnosis, most urgent first."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from itertools import chain

from ..grouping import group_by
from ..model import EVALUATED, LAYERS, Cause, Finding, Message, Subject, Symptom
from ..record.diagnosis import CauseEntry, MessageEntry, NumberedCause, PossibleCause, SymptomGroup
from ..texts.plain import hosts as host_list
from .commands import look_for, prove, rerun
from .entries import finding_dict, fix_with_former_value
from .finding_index import FindingIndex, host_names, roots_of, sorted_findings, symptoms_of, without
from .inputs import DiagnosisInput, HostSummary
from .intermittent import minutes_to_watch, seconds_to_watch
from .title import title_and_details

AddAge = Callable[[NumberedCause], NumberedCause]
# Per check. Without a limit, evidence would make up half of the diagnosis when a fault affects the whole fleet.
_MAX_SYMPTOMS_WITH_EVIDENCE = 300
_QUOTED_PREFIX_LENGTH = 80  # characters; findings shorten the messages that they quote


def failed_causes(inputs: DiagnosisInput, index: FindingIndex) -> list[Cause]:
    """Return the causes that involve a failure, as opposed to only warnings.

    A failure that belongs to no cause and is not listed as unconfirmed becomes a cause of its own, so that it is still reported.
    """
    all_causes = inputs.causes
    failed = [cause for cause in all_causes if cause.fails]
    covered = chain(inputs.unconfirmed, symptoms_of(all_causes), roots_of(all_causes))
    uncovered = without(index.with_status("fail"), covered)
    failed += [Cause(f"{finding.subject}: {finding.message}", (finding,), remedy=finding.remedy) for finding in uncovered]
    return failed


def numbered_causes(causes: Iterable[Cause], inputs: DiagnosisInput, with_age: AddAge) -> list[NumberedCause]:
    """Build each cause's entry with its impact, age and commands, and number the entries from 1, most urgent first.

    `with_age` fills in the age from earlier runs. Age only breaks ties between causes of equal impact.
    """
    host_by_group = _first_host_by_group(inputs.hosts)
    summaries = {host.name: host for host in inputs.hosts}

    def unnumbered_entry(cause: Cause) -> NumberedCause:
        """Build a cause's entry in diagnosis.json, with placeholders for its number and age."""
        entry = cause_entry(cause, inputs)
        return {
            "number": 0,
            "is_new": False,
            "since": None,
            "impact": inputs.impact.entry(cause),
            "proof": prove(entry, inputs.connection_options, host_by_group, summaries, inputs.details),
            "look_for": look_for(entry, inputs.details),
            "confirm": [command_after_fix([entry], inputs)],
            **entry,
            "remedy": fix_with_former_value(entry, inputs.changes),
        }

    causes_with_entries = [(cause, with_age(unnumbered_entry(cause))) for cause in causes]
    ranked = sorted(causes_with_entries, key=lambda pair: _urgency(*pair), reverse=True)
    return [{**entry, "number": number} for number, (_original, entry) in enumerate(ranked, start=1)]


def command_after_fix(causes: Iterable[CauseEntry], inputs: DiagnosisInput) -> str:
    """Return the playbook command that verifies a fix, watching long enough for any intermittent cause to recur."""
    seconds = max(seconds_to_watch(cause, inputs.timeline, inputs.details) for cause in causes)
    selection = "" if seconds else inputs.selection_option  # only a watch with all checks can rule out an intermittent fault
    options = f"{inputs.playbook_options} {selection}".strip()
    return rerun(inputs.connection_options, options, minutes_to_watch(seconds, inputs.run.turns))


def _urgency(cause: Cause, entry: NumberedCause) -> tuple[object, ...]:
    """Return a sort key that is highest for the cause to show first.

    Causes that break a cloud function rank highest. Ties go to a cause that is proven, that may cost more than spare capacity, and that is
    more than just possible, in that order. After that, more affected VMs win, and then the newer cause.
    """
    impact = entry["impact"]
    is_outage = bool(impact["functions"])
    significance = not cause.unproven, not impact["only_capacity"], cause.certainty != "possible"
    is_seen_for_first_time = entry["since"] is None
    recency = is_seen_for_first_time, entry["since"]
    return is_outage, significance, impact["vm_count"], recency


def _first_host_by_group(hosts: Iterable[HostSummary]) -> dict[str, str]:
    """Map each inventory group to its first host that responded."""
    first: dict[str, str] = {}
    for host in hosts:
        if host.responded:
            for group in host.groups:
                first.setdefault(group, host.name)
    return first


def cause_entry(cause: Cause, inputs: DiagnosisInput) -> CauseEntry:
    """Convert a root cause and its symptoms to their entry in diagnosis.json."""
    title, *details = title_and_details(cause, inputs.impact.by_port)
    symptoms = _symptom_groups(cause.symptoms)
    hosts = host_names(symptoms_of([cause]))
    return {
        "title": title,
        "details": details,
        "description": cause.description,
        "certainty": cause.certainty,
        "may_follow_from": _possible_causes(cause),
        "layer": min((root.layer for root in cause.findings), key=LAYERS.index),
        "findings": [finding_dict(root) for root in cause.findings],
        "explains": {"findings": sum(group["count"] for group in symptoms), "hosts": hosts},
        "symptoms": symptoms,
        "remedy": cause.remedy,
        "quotes": [message_entry(message) for message in cause.quotes if not _is_already_quoted(message, cause)],
        "differences": [{"host": difference.host, "text": difference.text, "weight": "remark"} for difference in cause.differences],
        "grouped_by": cause.grouped_by,
        "group": cause.group,
    }


def message_entry(message: Message) -> MessageEntry:
    """Convert a log message, given as one finding for each host that logs it, to its entry in diagnosis.json."""
    first = message[0]
    hosts = host_names(message)
    return {
        "check": first.check,
        "title": f"{host_list(hosts)}: {first.message}",
        "hosts": hosts,
        "remedy": first.values.get("remedy") or "",
        "findings": list(map(finding_dict, message)),
    }


def _is_already_quoted(message: Message, cause: Cause) -> bool:
    """Return whether one of the cause's own findings already quotes the log message, as the last error of a failed service."""
    text = message[0].values.get("message") or message[0].message
    return any(text[:_QUOTED_PREFIX_LENGTH] in root.message for root in cause.findings)


def _possible_causes(cause: Cause) -> list[PossibleCause]:
    """List the inconclusive findings that could explain this cause, grouped by check and reason."""
    grouped: dict[tuple[str, str, str, bool], list[Finding]] = defaultdict(list)
    for suspect in cause.suspects:
        finding = suspect.finding
        reason = finding.reason or finding.message
        grouped[finding.check, reason, suspect.because, finding.status in EVALUATED].append(finding)
    return [
        {"check": check, "hosts": host_names(findings), "reason": reason, "because": because, "checked": evaluated}
        for (check, reason, because, evaluated), findings in grouped.items()
    ]


def _symptom_groups(symptoms: Sequence[Symptom]) -> list[SymptomGroup]:
    """Group a cause's symptoms by check, largest group first."""
    by_check = group_by(symptoms, lambda symptom: symptom.finding.check)
    groups = [_symptom_group(check, check_symptoms) for check, check_symptoms in by_check.items()]
    return sorted(groups, key=lambda group: (-group["count"], group["check"]))


def _symptom_group(check: str, symptoms: Sequence[Symptom]) -> SymptomGroup:
    """Build the entry for a cause's symptoms from one check, counting each subject once."""
    by_subject: dict[Subject, Finding] = {}
    for symptom in symptoms:
        by_subject.setdefault(symptom.finding.subject, symptom.finding)
    findings = sorted_findings(by_subject.values())
    return {
        "check": check,
        "layer": symptoms[0].finding.layer,
        "count": len(findings),
        "hosts": host_names(findings),
        "explained_by": sorted({symptom.explained_by for symptom in symptoms}),
        "because": sorted({symptom.because for symptom in symptoms}),
        "findings": [finding_dict(finding, with_evidence=number < _MAX_SYMPTOMS_WITH_EVIDENCE) for number, finding in enumerate(findings)],
    }
