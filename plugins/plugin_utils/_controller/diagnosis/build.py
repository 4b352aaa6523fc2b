# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the Diagnosis (record/diagnosis.py) that every report is rendered from.

The output is deterministic: lists are sorted, and timestamps are kept under "times".
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import cast

from msgspec import Struct, field
from msgspec.structs import asdict, replace

from ..grouping import group_by
from ..host_access import access_problem
from ..model import (
    AFFECTED_PORTS,
    EVALUATED,
    EXPECTATIONS_CHECK,
    LAYERS,
    PROVISIONAL,
    RUN_CHECK_PREFIX,
    STATUSES,
    SUSPECTED,
    TRANSITIONAL_STATE,
    Cause,
    Finding,
    Message,
    Status,
    Subject,
    Symptom,
    Vm,
)
from ..record.diagnosis import (
    FORMAT,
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
from ..texts import sentence
from ..texts.plain import hosts as host_list
from ..texts.plain import natural, natural_order
from . import verdict
from .cloud_functions import Functions
from .commands import look_for, on_hosts, prove, rerun, trace, waiver_for
from .entries import absent_hosts, finding_key, fix_with_former_value
from .expectations import expectation_entries, expectation_gaps
from .impact import affected_ports, count_vms
from .inputs import DiagnosisInput, HostSummary
from .intermittent import minutes_to_watch, seconds_to_watch
from .title import title_and_details

_AddAge = Callable[[NumberedCause], NumberedCause]

_STATUSES_BELOW_FAIL: tuple[Status, ...] = ("warn", "unknown", "info")

_MAX_EVIDENCE = 20  # evidence references per finding
# Per check. Without a limit, evidence would make up half of the diagnosis when a fault affects the whole fleet.
_MAX_SYMPTOMS_WITH_EVIDENCE = 300
_NOTES_PER_CHECK = 3
_QUOTED_PREFIX_LENGTH = 80  # characters; findings shorten the messages that they quote


def diagnosis(inputs: DiagnosisInput, with_age: _AddAge = lambda cause: cause) -> Diagnosis:
    """Build the content of diagnosis.json, with the most important results first.

    Args:
        with_age: Returns a cause with `is_new` and `since` filled in from earlier runs. The default leaves it unchanged.
    """
    index = _index_findings(inputs.findings, inputs.counts, inputs.details.having("probes_peer"))
    _add_promoted_warnings(inputs.causes, index)
    _drop_shown_log_messages(inputs, index)
    failed_causes = _numbered_causes(_failed_causes(inputs, index), inputs, with_age)
    crashes = [f"{finding.check} on {finding.subject}: {finding.reason}" for finding in index.with_status("error")]
    tool_errors = sorted({*inputs.tool_errors, *crashes})
    unresponsive = inputs.unresponsive - absent_hosts(inputs.out_of_service)
    vms = _vms_by_state(inputs, index, failed_causes)
    functions = Functions(inputs, index.by_status, failed_causes, vms.get("unknown", [])).statuses()
    expectations = expectation_entries(inputs.run.expectations, inputs.findings, EXPECTATIONS_CHECK in inputs.assertion_by_check)
    result: Diagnosis = {
        "format": FORMAT,
        "tool": {"name": "midonet.diagnostics", "version": inputs.run.tool.version},
        "kind": inputs.run.kind,
        "times": inputs.times,
        "timeline": list(inputs.timeline),
        "changes": list(inputs.changes),
        "changes_source": inputs.changes_source,
        "coverage": {
            "scope": inputs.scope,
            "hosts": _host_coverage(inputs.hosts, index),
            "checks": _check_coverage(inputs.assertion_by_check, index),
            "unread": list(inputs.unread),
        },
        "counts": {
            "by_layer": {layer: _status_counts(index.by_layer.get(layer, Counter())) for layer in LAYERS},
            "by_check": {check: _status_counts(by_status) for check, by_status in sorted(index.by_check.items())},
        },
        "assertions": dict(sorted(inputs.assertion_by_check.items())),
        "causes": failed_causes,
        "unconfirmed": list(map(finding_dict, _sorted_findings(inputs.unconfirmed))),
        "warnings": _warning_groups(index, inputs),
        "unexplained": [
            {**_message_entry(message), "waiver": waiver_for(message[0], inputs.today)} for message in inputs.unexplained_messages
        ],
        "waived": list(map(finding_dict, index.waived)),
        "waived_causes": [_cause_entry(cause, inputs) for cause in inputs.waived_causes],
        "unknown": _unknown_groups(index.with_status("unknown"), _with_fleet_if_silent(unresponsive, inputs)),
        "notes": [*_note_on_stale_topology(inputs), *_notes(index.with_status("info"), inputs)],
        "vms": {state: len(vms[state]) for state in sorted(vms)},
        "affected_vm_count": count_vms(vms.get("affected", ())),
        "out_of_service": list(inputs.out_of_service),
        "ignored_waivers": [_note(info) for info in index.with_status("info") if info.subject.kind == "waiver"],
        "history": [],
        "tunnel_zones": list(inputs.zones),
        "provisional": _provisional_entries(index),
        "crashed": list(map(finding_dict, index.with_status("error"))),
        "tool_errors": [],
        "functions": functions,
        "verdict": _verdict(index, inputs, functions, unresponsive, expectation_gaps(expectations)),
        "next": _next_steps(bool(tool_errors), failed_causes, functions, unresponsive, inputs),
    }
    if inputs.run.options.checks:
        result["selection"] = {
            "checks": sorted(inputs.selected_checks),
            "without_result": sorted(inputs.selected_checks - _checks_with(EVALUATED, index)),
        }
    if expectations:
        result["expectations"] = expectations
    if inputs.details.custom_sections:
        result["own_checks"] = inputs.details.custom_sections
    return verdict.with_tool_errors(result, tool_errors)


def subject_entry(subject: Subject) -> SubjectEntry:
    """Convert a finding's subject to its entry in diagnosis.json."""
    return cast(SubjectEntry, {**asdict(subject), "text": str(subject)})


def finding_dict(finding: Finding, with_evidence: bool = True) -> FindingEntry:
    """Convert a finding to its entry in diagnosis.json."""
    evidence = finding.evidence[:_MAX_EVIDENCE] if with_evidence else ()
    return {
        "check": finding.check,
        "subject": subject_entry(finding.subject),
        "status": finding.status,
        "state": finding.state,
        "layer": finding.layer,
        "message": finding.message,
        "remedy": finding.remedy,
        "reason": finding.reason,
        "values": finding.values,
        "evidence": [{"host": source.host, "command_id": source.command_id} for source in evidence],
        "waiver": {"reason": finding.waiver.reason, "until": finding.waiver.until} if finding.waiver else None,
    }


def _notes(infos: Sequence[Finding], inputs: DiagnosisInput) -> list[Note]:
    """Select the info findings to show as notes.

    The notes cover changes during the run, hosts without an agent, fleet-wide findings, and the first few findings of each check that sets
    `note` or that midonet_checks selects.
    """
    notes = _provisional_notes(infos) + _note_on_thin_samples(infos)
    infos = [info for info in infos if info.state == "definite"]
    without_agent = {info.subject.host for info in infos if info.check == "meta.inventory.agent"}
    if without_agent:
        notes.append(
            {
                "check": "meta.inventory.agent",
                "message": f"No MidoNet agent is installed on {host_list(without_agent)}, so MidoNet was not checked there",
                "remedy": "",
            }
        )
    fleet_wide = [info for info in infos if info.subject.kind == "fleet"]
    notes += map(_note, fleet_wide)
    for check in dict.fromkeys([*inputs.details.having("note"), *sorted(inputs.selected_checks)]):
        host_infos = [info for info in infos if info.check == check and info.subject.kind not in ("fleet", "expectation")]
        notes += map(_note, host_infos[:_NOTES_PER_CHECK])
    return notes


def _note_on_thin_samples(infos: Sequence[Finding]) -> list[Note]:
    """Return one note for all the small losses that further samples did not show."""
    thin = [info for info in infos if info.state == "thin"]
    if not thin:
        return []
    first = thin[0]
    message = sentence(
        t"A small loss on {first.subject.host} did not go on when sampled again: {first.message}; and {len(thin) - 1} more",
        t"A small loss on {first.subject.host} did not go on when sampled again: {first.message}",
    )
    return [{"check": first.check, "message": message, "remedy": ""}]


def _note_on_stale_topology(inputs: DiagnosisInput) -> list[Note]:
    """Return a note if the VMs and changes come from a topology snapshot taken without a ZooKeeper quorum."""
    return [{"check": "", "message": inputs.stale_topology_note, "remedy": ""}] if inputs.stale_topology_note else []


def _provisional_entries(index: _FindingIndex) -> list[FindingEntry]:
    """List the findings that are about VMs in a transitional state, or that a confirmation round did not confirm."""
    return [finding_dict(finding) for status in STATUSES for finding in index.with_status(status) if finding.state in PROVISIONAL]


def _provisional_notes(infos: Sequence[Finding]) -> list[Note]:
    """Return at most one note about changes in the cloud during the run.

    The note names the VMs in a transitional state, migrating VMs first. If there are none, it counts the findings that did not persist in a
    confirmation round.
    """
    transitional = [info for info in infos if info.state == "transitional"]
    transitional.sort(key=lambda info: info.values[TRANSITIONAL_STATE] != "migrating")
    message_by_vm = {info.values.get("server_id") or info.subject.key: info.message for info in transitional}
    vm_messages = list(message_by_vm.values())
    if vm_messages:
        vms = "; ".join(vm_messages[:_NOTES_PER_CHECK])
        message = sentence(
            t"In a transitional state (not a fault): {vms}; and {len(vm_messages[_NOTES_PER_CHECK:])} more",
            t"In a transitional state (not a fault): {vms}",
        )
        return [{"check": transitional[0].check, "message": message, "remedy": ""}]
    vanished = [info for info in infos if info.state in ("gone", "overtaken")]
    if not vanished:
        return []
    return [
        {
            "check": vanished[0].check,
            "message": sentence(t"The cloud changed during the run: {len(vanished):difference} between sources did not last"),
            "remedy": "",
        }
    ]


def _note(finding: Finding) -> Note:
    return {"check": finding.check, "message": finding.message, "remedy": finding.remedy}


# ---- the index of findings


class _FindingIndex(Struct):
    """The findings of a run, counted and grouped in a single pass.

    Attributes:
        by_layer: The number of findings with each status, by layer.
        by_check: The same counts by check ID.
        by_status: The findings that are not passed, skipped or waived, by status.
        waived: The findings that a waiver covers.
        reached_by: For each probed host, the hosts that reached it.
        not_reached_by: For each probed host, the hosts that failed to reach it.
    """

    by_layer: dict[str, Counter[str]] = field(default_factory=dict)
    by_check: dict[str, Counter[str]] = field(default_factory=dict)
    by_status: dict[str, list[Finding]] = field(default_factory=dict)
    waived: list[Finding] = field(default_factory=list)
    reached_by: dict[str, set[str]] = field(default_factory=dict)
    not_reached_by: dict[str, set[str]] = field(default_factory=dict)

    def with_status(self, status: str) -> list[Finding]:
        """Return the findings with this status that are not waived. Passed and skipped findings are not stored."""
        return self.by_status.get(status, [])

    def add_probe(self, probe: Finding) -> None:
        """Record whether a host reached its peer, given the finding of a check that probes peers, such as a ping."""
        subject = probe.subject
        if probe.status in ("pass", "info", "warn"):
            self.reached_by.setdefault(subject.peer, set()).add(subject.host)
        elif probe.status == "fail":
            self.not_reached_by.setdefault(subject.peer, set()).add(subject.host)


def _index_findings(
    findings: Iterable[Finding], precomputed_counts: Mapping[tuple[str, str], Mapping[str, int]], probing_checks: Collection[str]
) -> _FindingIndex:
    """Count and group the findings of a run.

    Args:
        precomputed_counts: Status counts by (layer, check ID). If empty, `findings` are counted instead.
        probing_checks: The IDs of the checks that show whether a peer host is reachable.
    """
    index = _FindingIndex()
    for (layer, check), status_counts in precomputed_counts.items():
        index.by_layer.setdefault(layer, Counter()).update(status_counts)
        index.by_check.setdefault(check, Counter()).update(status_counts)
    for finding in findings:
        status = finding.status
        if not precomputed_counts:
            index.by_layer.setdefault(finding.layer, Counter())[status] += 1
            index.by_check.setdefault(finding.check, Counter())[status] += 1
        if finding.check in probing_checks and finding.subject.peer:
            index.add_probe(finding)
        if finding.waiver:
            index.waived.append(finding)
        elif status not in ("pass", "skipped"):
            index.by_status.setdefault(status, []).append(finding)
    index.waived = _sorted_findings(index.waived)
    index.by_status = {status: _sorted_findings(group) for status, group in index.by_status.items()}
    return index


def _add_promoted_warnings(causes: Iterable[Cause], index: _FindingIndex) -> None:
    """Add to the index the info findings that root cause analysis promoted to warnings because they explain other findings."""
    info_keys = set(map(finding_key, index.with_status("info")))
    warnings = index.by_status.setdefault("warn", [])
    warnings += [root for root in _roots_of(causes) if root.status == "warn" and finding_key(root) in info_keys]


def _drop_shown_log_messages(inputs: DiagnosisInput, index: _FindingIndex) -> None:
    """Remove from the index's warnings the log messages that are already shown under a cause or as unexplained."""
    messages = chain(inputs.unexplained_messages, *(cause.quotes for cause in inputs.causes))
    index.by_status["warn"] = _without(index.with_status("warn"), chain.from_iterable(messages))


def _roots_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    """Yield the findings that make up the causes, without their symptoms."""
    for cause in causes:
        yield from cause.findings


def _symptoms_of(causes: Iterable[Cause]) -> Iterator[Finding]:
    for cause in causes:
        for symptom in cause.symptoms:
            yield symptom.finding


def _host_names(findings: Iterable[Finding]) -> list[str]:
    """Return the findings' distinct hosts in natural order. Findings about the whole fleet have the host "", which is left out."""
    return natural_order({finding.subject.host for finding in findings} - {""})


def _sorted_findings(findings: Iterable[Finding]) -> list[Finding]:
    """Sort findings by layer (lowest first), check ID and subject."""
    # Sort one check at a time: the sort keys of all findings would take more memory than the findings themselves.
    by_check = group_by(findings, lambda finding: (LAYERS.index(finding.layer), finding.check))
    return [finding for check in sorted(by_check) for finding in sorted(by_check[check], key=_subject_order)]


def _subject_order(finding: Finding) -> tuple[str, ...]:
    subject = finding.subject
    return natural(subject.host), natural(subject.name), natural(subject.peer), subject.key, subject.kind


def _status_counts(counter: Counter[str]) -> dict[str, int]:
    return {status: counter.get(status, 0) for status in STATUSES}


# ---- coverage


def _host_coverage(hosts: Sequence[HostSummary], index: _FindingIndex) -> HostCoverage:
    """Count the hosts by collection status, and list those whose output is incomplete."""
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
    """Describe a host with incomplete output, including which peers can reach it if it did not respond to us."""
    return {
        "host": host.name,
        "groups": sorted(host.groups),
        "state": host.state,
        "reason": host.reason,
        "missing": sorted(host.missing),
        "reached_by": [] if host.responded else natural_order(index.reached_by.get(host.name, ())),
        "not_reached_by": [] if host.responded else natural_order(index.not_reached_by.get(host.name, ())),
    }


def _check_coverage(assertions: Mapping[str, str], index: _FindingIndex) -> CheckCoverage:
    """Count the checks that were evaluated, partly evaluated, not evaluated and not applicable.

    Args:
        assertions: The assertion of each check in the run, by check ID. It includes checks that produced no finding.
    """
    checks = {*assertions, *index.by_check}
    evaluated = _checks_with(EVALUATED, index)
    unknown = _checks_with(["unknown"], index)
    crashed = _checks_with(["error"], index)
    return {
        "total": len(checks),
        "checked": len(evaluated),
        "partly_checked": len(evaluated & unknown),
        "not_checked": len(unknown - evaluated),
        "not_applicable": len(checks - evaluated - unknown - crashed),
    }


def _checks_with(statuses: Sequence[str], index: _FindingIndex) -> set[str]:
    """Return the IDs of the checks that have a finding with one of these statuses."""
    return {check for check, counts in index.by_check.items() if any(counts[status] for status in statuses)}


# ---- causes


def _without(findings: Sequence[Finding], others: Iterable[Finding]) -> list[Finding]:
    """Return the findings whose check and subject do not occur in `others`, in their original order."""
    remaining = set(map(finding_key, findings))
    remaining.difference_update(map(finding_key, others))
    return [finding for finding in findings if finding_key(finding) in remaining]


def _failed_causes(inputs: DiagnosisInput, index: _FindingIndex) -> list[Cause]:
    """Return the causes that involve a failure, as opposed to only warnings.

    A failure that belongs to no cause and is not listed as unconfirmed becomes a cause of its own, so that it is still reported.
    """
    all_causes = inputs.causes
    failed = [cause for cause in all_causes if cause.fails]
    covered = chain(inputs.unconfirmed, _symptoms_of(all_causes), _roots_of(all_causes))
    uncovered = _without(index.with_status("fail"), covered)
    failed += [Cause(f"{finding.subject}: {finding.message}", (finding,), remedy=finding.remedy) for finding in uncovered]
    return failed


def _numbered_causes(causes: Iterable[Cause], inputs: DiagnosisInput, with_age: _AddAge) -> list[NumberedCause]:
    """Build each cause's entry with its impact, age and commands, and number the entries from 1, most urgent first.

    `with_age` fills in the age from earlier runs. Age only breaks ties between causes of equal impact.
    """
    host_by_group = _first_host_by_group(inputs.hosts)
    summaries = {host.name: host for host in inputs.hosts}

    def unnumbered_entry(cause: Cause) -> NumberedCause:
        """Build a cause's entry in diagnosis.json, with placeholders for its number and age."""
        entry = _cause_entry(cause, inputs)
        return {
            "number": 0,
            "is_new": False,
            "since": None,
            "impact": inputs.impact.entry(cause),
            "proof": prove(entry, inputs.connection_options, host_by_group, summaries, inputs.details),
            "look_for": look_for(entry, inputs.details),
            "confirm": [_command_after_fix([entry], inputs)],
            **entry,
            "remedy": fix_with_former_value(entry, inputs.changes),
        }

    causes_with_entries = [(cause, with_age(unnumbered_entry(cause))) for cause in causes]
    ranked = sorted(causes_with_entries, key=lambda pair: _urgency(*pair), reverse=True)
    return [{**entry, "number": number} for number, (_original, entry) in enumerate(ranked, start=1)]


def _command_after_fix(causes: Iterable[CauseEntry], inputs: DiagnosisInput) -> str:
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


def _vms_by_state(inputs: DiagnosisInput, index: _FindingIndex, causes: Sequence[NumberedCause]) -> dict[VmState, list[Vm]]:
    """Group the VMs by the state that the report shows for them.

    A run that is limited to some hosts omits the VMs on other hosts, unless a cause affects them.
    """
    affected = {port for cause in causes for port in affected_ports(cause)}
    changing = {info.subject.key for info in index.with_status("info") if _is_about_changing_subject(info)}
    unchecked = _unchecked_ports(inputs, index.with_status("unknown"))
    vms = inputs.impact.vms
    if inputs.impact.is_limited:
        vms = [vm for vm in vms if vm.attachment != "left_out" or vm.port in affected]
    return group_by(vms, lambda vm: _vm_state(vm, affected=affected, changing=changing, waived=inputs.waived_ports, unchecked=unchecked))


def _is_about_changing_subject(finding: Finding) -> bool:
    """Return whether a finding is about a VM in a transitional state, or the cloud changed before the finding could be confirmed."""
    return finding.state in ("transitional", "overtaken")


def _vm_state(vm: Vm, *, affected: set[str], changing: set[str], waived: Collection[str], unchecked: set[str]) -> VmState:
    """Return the state that the report shows for a VM's port.

    Args:
        affected: The UUIDs of the ports that a root cause affects.
        changing: The ports that were changing during the run, for example because their VM was booting or migrating.
        waived: The ports whose outage the operator has accepted.
        unchecked: The ports that cannot be called healthy because a check's result is unknown.
    """
    if vm.port in affected:
        return "affected"
    if vm.port in changing or vm.attachment == "in_transition":
        return "transitional"
    if vm.attachment == "stopped":
        return "not_running"
    if vm.port in waived:
        return "waived"
    if vm.attachment != "plugged" or vm.port in unchecked:
        return "unknown"
    return "fine" if vm.is_simulated else "not_tested"


def _unchecked_ports(inputs: DiagnosisInput, unknown: Iterable[Finding]) -> set[str]:
    """Return the UUIDs of the VM ports that cannot be called healthy because a check's result is unknown.

    These are the ports that would be affected if the unknown findings were failures. A finding counts only if it is a suspected fault,
    or if new connections depend on its check. A run with midonet_checks calls no port healthy.
    """
    if inputs.run.options.checks:
        return set(inputs.impact.by_port)

    def is_relevant(finding: Finding) -> bool:
        is_suspected = finding.state in SUSPECTED and finding_key(finding) not in inputs.covered_unknowns
        return is_suspected or "connections" in inputs.details[finding.check].needed_for

    losses = inputs.impact.losses(replace(finding, status="fail") for finding in filter(is_relevant, unknown))
    return {vm.port for loss in losses for vm in loss.vms}


def _first_host_by_group(hosts: Iterable[HostSummary]) -> dict[str, str]:
    """Map each inventory group to its first host that responded."""
    first: dict[str, str] = {}
    for host in hosts:
        if host.responded:
            for group in host.groups:
                first.setdefault(group, host.name)
    return first


def _cause_entry(cause: Cause, inputs: DiagnosisInput) -> CauseEntry:
    """Convert a root cause and its symptoms to their entry in diagnosis.json."""
    title, *details = title_and_details(cause, inputs.impact.by_port)
    symptoms = _symptom_groups(cause.symptoms)
    hosts = _host_names(_symptoms_of([cause]))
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
        "quotes": [_message_entry(message) for message in cause.quotes if not _is_already_quoted(message, cause)],
        "differences": [{"host": difference.host, "text": difference.text, "weight": "remark"} for difference in cause.differences],
        "grouped_by": cause.grouped_by,
        "group": cause.group,
    }


def _message_entry(message: Message) -> MessageEntry:
    """Convert a log message, given as one finding for each host that logs it, to its entry in diagnosis.json."""
    first = message[0]
    hosts = _host_names(message)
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
        {"check": check, "hosts": _host_names(findings), "reason": reason, "because": because, "checked": evaluated}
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
    findings = _sorted_findings(by_subject.values())
    return {
        "check": check,
        "layer": symptoms[0].finding.layer,
        "count": len(findings),
        "hosts": _host_names(findings),
        "explained_by": sorted({symptom.explained_by for symptom in symptoms}),
        "because": sorted({symptom.because for symptom in symptoms}),
        "findings": [finding_dict(finding, with_evidence=number < _MAX_SYMPTOMS_WITH_EVIDENCE) for number, finding in enumerate(findings)],
    }


# ---- warnings, unknown findings and the verdict


def _warning_groups(index: _FindingIndex, inputs: DiagnosisInput) -> list[WarningGroup]:
    """Group the warnings by check, omitting those already shown as a symptom or as part of a failed cause."""
    all_causes = inputs.causes
    explained = chain(_symptoms_of(all_causes), _roots_of(cause for cause in all_causes if cause.fails))
    causes_by_check = group_by((cause for cause in all_causes if not cause.fails), lambda cause: cause.findings[0].check)
    by_check = group_by(_without(index.with_status("warn"), explained), lambda warning: warning.check)
    groups = (_warning_group(warnings, causes_by_check.get(check, ()), inputs) for check, warnings in by_check.items())
    return sorted(groups, key=_warning_rank)


def _warning_group(warnings: Sequence[Finding], causes: Sequence[Cause], inputs: DiagnosisInput) -> WarningGroup:
    """Build the entry for the warnings of one check.

    Args:
        causes: The causes that root cause analysis built from these warnings; may be empty. If a cause lists firewall differences between a
            host and its peers, its remedy replaces the check's general one.
    """
    first = warnings[0]
    summary = Cause(_warning_summary(warnings, causes), causes[0].findings if causes else (first,))
    title, *details = title_and_details(summary, inputs.impact.by_port)
    specific_remedies = [cause.remedy for cause in causes if cause.differences]
    return {
        "check": first.check,
        "layer": first.layer,
        "title": title,
        "details": details,
        "count": len(warnings),
        "hosts": _host_names(warnings),
        "remedy": specific_remedies[-1] if specific_remedies else first.remedy,
        "findings": list(map(finding_dict, warnings)),
    }


def _warning_rank(group: WarningGroup) -> tuple[bool, bool, int, str]:
    """Return a sort key that puts warnings about virtual ports and objects first, then those that name VMs, and the rest by layer.

    The screen shows only a few warnings, and those about the virtual topology explain why VMs have no network.
    """
    is_about_virtual_port = group["findings"][0]["subject"]["kind"] in ("port", "object") and group["layer"] == "topology"
    names_vms = not is_about_virtual_port and bool(group["findings"][0]["values"].get(AFFECTED_PORTS))
    return not is_about_virtual_port, not names_vms, LAYERS.index(group["layer"]), group["check"]


def _warning_summary(warnings: Sequence[Finding], causes: Sequence[Cause]) -> str:
    """Summarise one check's warnings in a line.

    If they form a single cause, use its description. Otherwise use their common message with the hosts' names, or a count and an example if
    the messages differ.
    """
    if len(causes) == 1:
        return causes[0].description
    message = warnings[0].message
    if any(warning.message != message for warning in warnings):
        example = causes[0].description if causes else message
        return f"{len(warnings):,} similar warnings, such as: {example}"
    hosts = _host_names(warnings)
    if all(host in message for host in hosts):
        return message
    return f"{host_list(hosts)}: {message}"


def _without_hosts(findings: Iterable[Finding], hosts: Collection[str]) -> list[Finding]:
    return [finding for finding in findings if finding.subject.host not in hosts]


def _with_fleet_if_silent(unresponsive: set[str], inputs: DiagnosisInput) -> set[str]:
    """Add the host "", which stands for the whole fleet, if no host responded. That is then why no fleet-wide check could run."""
    return unresponsive | {""} if unresponsive and not inputs.has_output else unresponsive


def _unknown_groups(findings: Sequence[Finding], unresponsive: set[str]) -> list[UnknownGroup]:
    """Group unknown findings, merging the hosts on which the same checks could not be evaluated for the same reason.

    A group is marked "unresponsive" if all its hosts are `unresponsive`. Findings about the whole fleet have the host "".
    """
    checks_by_reason_and_host: dict[tuple[str, str], list[str]] = defaultdict(list)
    missing_fields: dict[tuple[str, str], set[str]] = defaultdict(set)  # by reason and check
    for finding in findings:
        missing_fields[finding.reason, finding.check].update(name for name, value in finding.values.items() if value is None)
        checks_by_reason_and_host[finding.reason, finding.subject.host].append(finding.check)
    groups: dict[tuple[str, frozenset[str]], set[str]] = defaultdict(set)
    for (reason, host), checks in checks_by_reason_and_host.items():
        groups[reason, frozenset(checks)].add(host)
    entries: list[UnknownGroup] = [
        {
            "reason": reason,
            "checks": sorted(checks),
            "hosts": natural_order(hosts - {""}),
            "count": sum(len(checks_by_reason_and_host[reason, host]) for host in hosts),
            "unresponsive": hosts <= unresponsive,
            "missing_fields": {check: sorted(missing_fields[reason, check]) for check in sorted(checks) if missing_fields[reason, check]},
        }
        for (reason, checks), hosts in groups.items()
    ]
    # The screen shows only a few groups, so cloud-wide ones (such as the comparison with Neutron) come first.
    return sorted(
        entries, key=lambda entry: (entry["unresponsive"], bool(entry["hosts"]), -entry["count"], entry["reason"], entry["checks"])
    )


def _verdict(
    index: _FindingIndex, inputs: DiagnosisInput, functions: Sequence[FunctionStatus], unresponsive: set[str], unverified: list[NotChecked]
) -> Verdict:
    """Decide the overall result of the run, and whether it ends with exit code 2.

    Accepting incomplete runs does not cover a run that checked nothing, nor a cloud function that midonet_require names and that was not
    seen working. Unexplained log messages count as a warning.

    Args:
        unverified: A gap for each expectation that was not verified.
    """
    worst = _worst_status(index, inputs.unconfirmed)
    unmet = verdict.unmet_requirements(functions)
    gaps = _gaps(index, inputs, functions, unresponsive) + unmet
    gaps += [gap for gap in unverified if gap not in gaps]
    has_output = any(host.name not in unresponsive for host in inputs.hosts)
    checked_anything = has_output and bool(_evaluated_checks(index))
    accept_incomplete = inputs.run.accept_incomplete and checked_anything and not unmet
    outcome = verdict.outcome(worst, inputs.run.threshold, gaps, functions, inputs.scope, has_unexplained=bool(inputs.unexplained_messages))
    if inputs.unexplained_messages and worst != "fail":
        worst = "warn"
    return {
        "outcome": outcome,
        "tested_pairs": inputs.tested_pairs,
        "source": inputs.source,
        "scope": verdict.describe_scope(inputs.run, inputs.scope),
        "not_checked": gaps,
        "worst": worst,
        "threshold": inputs.run.threshold,
        "exceeded": verdict.exceeded(outcome, inputs.run.threshold, accept_incomplete, has_unexplained=bool(inputs.unexplained_messages)),
        "tool_failed": False,
    }


def _worst_status(index: _FindingIndex, unconfirmed: Iterable[Finding]) -> Status:
    """Return the most severe status among the findings, ignoring crashed checks and waived or unconfirmed failures."""
    if _without(index.with_status("fail"), unconfirmed):
        return "fail"
    for status in _STATUSES_BELOW_FAIL:
        if index.with_status(status):
            return status
    return "pass"


def _gaps(index: _FindingIndex, inputs: DiagnosisInput, functions: Sequence[FunctionStatus], unresponsive: set[str]) -> list[NotChecked]:
    """List the reasons why the run is incomplete, starting with problems of the run as a whole.

    At most one unconfirmed failure is listed, and none that involves an unresponsive host, because that host is listed already. Cloud
    functions in an unknown state are listed only if there is no other reason.
    """
    needed = inputs.selected_checks.union(inputs.role_by_needed_check)
    unknown = _without_hosts(index.with_status("unknown"), _with_fleet_if_silent(unresponsive, inputs))
    unknown = [finding for finding in unknown if finding_key(finding) not in inputs.covered_unknowns]
    gaps = verdict.gaps(unknown, needed, unresponsive, inputs.hosts, inputs.hosts_not_awaited)
    gaps += _selection_gaps(index, inputs)
    if inputs.hosts_lacking_commands:
        gaps.insert(0, verdict.gap("other_layers", inputs.hosts_lacking_commands))
    if inputs.run.hosts_of_missing_slices:
        gaps.insert(0, verdict.gap("no_slice", inputs.run.hosts_of_missing_slices))
    if inputs.run.is_interrupted:
        gaps.insert(0, verdict.gap("interrupted"))
    for finding in _sorted_findings(inputs.unconfirmed):
        involves_unresponsive_host = finding.subject.host in unresponsive or finding.subject.peer in unresponsive
        if finding.status == "fail" and not finding.waiver and not involves_unresponsive_host:
            gaps.append(verdict.unconfirmed(finding))
            break
    gaps = gaps or verdict.unknown_functions(functions)
    return gaps or _gaps_without_results(index, inputs)


def _gaps_without_results(index: _FindingIndex, inputs: DiagnosisInput) -> list[NotChecked]:
    """Return the gaps that no unknown finding shows: a missing topology, no result for the cloud, or none for a requested layer."""
    if inputs.topology_gap:  # in a narrowed run, no function that needs the topology is there to be unknown
        return [inputs.topology_gap]
    evaluated = _evaluated_checks(index)
    if not evaluated:
        return [verdict.gap("nothing")]
    selected_layers = {inputs.role_by_check.get(check) for check in inputs.assertion_by_check}
    evaluated_layers = {inputs.role_by_check.get(check) for check in evaluated}
    idle_layers = [layer for layer in inputs.run.options.layers if layer in selected_layers - evaluated_layers]
    return [verdict.gap("idle_layer", layer=layer) for layer in idle_layers]


def _evaluated_checks(index: _FindingIndex) -> set[str]:
    """Return the IDs of the checks of the cloud that have a result. Those of the run itself do not count."""
    return {check for check in _checks_with(EVALUATED, index) if not check.startswith(RUN_CHECK_PREFIX)}


def _selection_gaps(index: _FindingIndex, inputs: DiagnosisInput) -> Iterator[NotChecked]:
    """Yield a gap for each entry of midonet_checks whose checks applied nowhere. Unknown findings are gaps already."""
    accounted_for = _checks_with(EVALUATED, index).union(finding.check for finding in index.with_status("unknown"))
    for pattern, checks in inputs.checks_by_pattern.items():
        is_for_other_role = inputs.run.playbook.is_role and not checks
        if accounted_for.isdisjoint(checks) and not is_for_other_role:
            yield verdict.gap("not_applicable", pattern=pattern)


def _needs_all_checks(causes: Sequence[CauseEntry], inputs: DiagnosisInput) -> bool:
    """Return whether a playbook ran only selected checks, and found no cause or an uncertain one."""
    if not inputs.run.options.checks or inputs.run.playbook.is_role:
        return False
    return not causes or any(cause["certainty"] == "possible" for cause in causes)


def _next_steps(
    tool_failed: bool, causes: Sequence[CauseEntry], functions: Sequence[FunctionStatus], unresponsive: set[str], inputs: DiagnosisInput
) -> list[NextStep]:
    """Suggest the operator's next steps, most useful first.

    They are: report an internal error, rerun after a fix, and debug the connection to one unresponsive host. If no cause was found, they
    include testing tunnels that showed no traffic, and tracing a connection.
    """
    steps: list[NextStep] = []
    if tool_failed:
        steps.append({"why": "an internal error occurred", "action": "please report the lines under tool_errors"})
    if _needs_all_checks(causes, inputs):
        steps.append({"why": "to run all checks", "action": rerun(inputs.connection_options, inputs.playbook_options, minutes=0)})
    if causes and not inputs.run.playbook.is_role:
        steps.append({"why": "after each fix", "action": _command_after_fix(causes, inputs)})
    excluded = {host.name for host in inputs.hosts if access_problem(host.state, host.reason) == "excluded"}
    for name in natural_order(unresponsive - inputs.hosts_not_awaited - excluded):
        command = on_hosts("uptime", [name], inputs.connection_options)
        if command:
            steps.append({"why": f"to see why {name} does not respond", "action": f"{command} -vvv"})
            break
    has_idle_tunnels = any(function["name"] == "tunnels" and function["state"] == "not_tested" for function in functions)
    if not causes and has_idle_tunnels:
        steps.append(
            {
                "why": "to test the tunnels with real packets",
                "action": f"ansible-playbook midonet.diagnostics.connectivity {inputs.connection_options}",
            }
        )
    if not causes and {"api", "compute"} <= inputs.groups:
        steps.append({"why": "if one VM can't reach another", "action": trace(inputs.connection_options)})
    return steps
