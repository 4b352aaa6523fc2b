# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare two records: new, remaining and fixed causes, and other changes.

The result is comparison.json. A failure that can no longer be checked is not reported as fixed.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, cast

from msgspec import Struct, field

from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import FindingKey, cause_titles, entry_key, finding_dict, finding_key
from ...diagnosis.gaps import unmet_requirements
from ...model import EVALUATED, Finding, Threshold, is_same_subject
from ...record.commands import with_labels
from ...record.diagnosis import ConnectionChanges, Diagnosis
from ...texts.plain import natural
from ...texts.terms import FUNCTION_NAMES, FUNCTION_STATE_NAMES

FORMAT = 3

# The statuses of new problems that fail the comparison, by threshold. With "never", problems are still reported.
_FAILING_STATUSES: dict[str, tuple[str, ...]] = {"fail": ("fail",), "warn": ("fail", "warn"), "never": ()}
_PROBLEMS = ("fail", "warn")
_MAX_HOSTS = 20  # hosts listed for each changed value
_SECRET = re.compile(r"\*\*\*REDACTED[^*]*\*\*\*")


class Side(Struct, frozen=True):
    """One of the two records being compared.

    Attributes:
        path: The record's path, as the user gave it.
        findings: Streams all findings afresh on each call, to save memory.
        hosts: The inventory names of all hosts.
        thresholds: The check thresholds of the run, by name.
    """

    path: str
    diagnosis: Diagnosis
    findings: Callable[[], Iterable[Finding]]
    hosts: Sequence[str]
    thresholds: Mapping[str, Any] = field(default_factory=dict)

    @classmethod
    def without_hosts(cls, path: str, time: datetime, version: str) -> Side:
        """Create a side with no hosts or findings, for a point in time of which only the virtual topology is known."""
        coverage = {"hosts": {"total": 0, "complete": 0, "incomplete": []}}
        empty = {"assertions": {}, "causes": [], "unconfirmed": [], "functions": [], "coverage": coverage}
        diagnosis = cast("Diagnosis", {**empty, "times": {"started": time.isoformat()}, "tool": {"version": version}})
        return cls(path, diagnosis, findings=lambda: (), hosts=())


class _FindingPair(Struct, frozen=True):
    """The same finding in both records, with None where it is absent."""

    before: Finding | None
    after: Finding | None
    newest_finding: Finding  # `after` if that exists, otherwise `before`


def comparison(
    before: Side, after: Side, threshold: Threshold = "fail", connections: ConnectionChanges | None = None, accept_incomplete: bool = False
) -> dict[str, Any]:
    """Compare two records and return the content of comparison.json.

    The comparison fails (verdict.exceeded) on new or worse problems, on lost or newly opened connections, and if it is incomplete.

    Args:
        threshold: The lowest status of a new problem that fails the comparison. With "never", nothing fails it.
        connections: The changes in simulated connectivity; None if there is no topology to compare.
        accept_incomplete: Tolerate gaps, except for a cloud function that midonet_require names.
    """
    connections = connections or without_topology(has_earlier=False, has_later=False, is_expected=False)
    details = CheckDetails(CheckDetails.of(before.diagnosis).custom_sections | CheckDetails.of(after.diagnosis).custom_sections)
    pairs = _pair_findings(before, after, details)
    findings = _finding_changes(before, after, pairs)
    regressions = findings["appeared"] + findings["worse"]
    exceeded = any(change["after"] in _FAILING_STATUSES[threshold] for change in regressions)
    gaps = [*_functions_no_longer_verified(before, after), *connections["gaps"]]
    unmet = [gap["text"] for gap in unmet_requirements(after.diagnosis["functions"])]
    is_incomplete = bool(unmet or (gaps and not accept_incomplete))
    has_unaccepted_connection_changes = connections["has_regression"]
    if threshold != "never" and (has_unaccepted_connection_changes or is_incomplete):
        exceeded = True
    return {
        "format": FORMAT,
        "before": _record_summary(before),
        "after": _record_summary(after),
        "hosts": _host_changes(before, after),
        "checks": _added_and_removed(before.diagnosis["assertions"], after.diagnosis["assertions"]),
        "thresholds": {
            name: {"before": before.thresholds.get(name), "after": after.thresholds.get(name)}
            for name in sorted({*before.thresholds, *after.thresholds})
            if before.thresholds.get(name) != after.thresholds.get(name)
        },
        "connections": connections,
        "causes": _cause_changes(before, after, pairs),
        "findings": findings,
        "values": _healthy_value_changes(pairs.values(), details),
        "verdict": {"threshold": threshold, "exceeded": exceeded, "gaps": unmet + gaps},
        **({"own_checks": details.custom_sections} if details.custom_sections else {}),
    }


def without_topology(has_earlier: bool, has_later: bool, is_expected: bool) -> ConnectionChanges:
    """Return the "not compared" result for connections when one or both records lack the virtual topology.

    Args:
        has_earlier: Whether the earlier record has the topology.
        has_later: Whether the later record has it.
        is_expected: Whether the fleet runs MidoNet and the topology layer was included. If so, the comparison is incomplete.
    """
    if has_earlier:
        why = "the later run did not read"
    elif has_later:
        why = "the earlier run did not read"
    else:
        why = "neither run read"
    return not_compared(f"connections were not compared: {why} the rules of the virtual topology", is_gap=is_expected)


def not_compared(reason: str, is_gap: bool) -> ConnectionChanges:
    """Return an empty result that explains why connections were not compared.

    Args:
        is_gap: Whether this makes the comparison incomplete.
    """
    gaps = [reason] if is_gap else []
    return ConnectionChanges(
        not_compared=reason,
        gaps=gaps,
        changes=[],
        added_vms=[],
        removed_vms=[],
        is_bounded=False,
        not_simulated=0,
        unaddressed=0,
        has_regression=False,
        from_log="",
    )


def _functions_no_longer_verified(before: Side, after: Side) -> Iterator[str]:
    """Yield a line for each cloud function that worked in the earlier record and is no longer known to work.

    A function that is now broken is skipped, because it shows up as a new failure.
    """
    earlier = {function["name"]: function["state"] for function in before.diagnosis["functions"]}
    for function in after.diagnosis["functions"]:
        name, state = function["name"], function["state"]
        if earlier.get(name) in ("seen_working", "not_tested") and state in ("unknown", "left_out", "not_offered"):
            before_state = "working" if earlier[name] == "seen_working" else "no fault found"
            yield f"{FUNCTION_NAMES[name]}: {before_state} before, {FUNCTION_STATE_NAMES[state]} now; {function['detail']}"


# ---- matching the findings of both records


def _finding_changes(before: Side, after: Side, pairs: Mapping[FindingKey, _FindingPair]) -> dict[str, list[dict[str, Any]]]:
    """Group the changed problems by kind of change, adding the title of each one's cause.

    "not_checked" holds earlier problems that could not be checked again. These and the cleared problems have a cause only in the earlier
    record.
    """
    by_kind: dict[str, list[dict[str, Any]]] = {kind: [] for kind in ("appeared", "worse", "better", "cleared", "not_checked")}
    earlier_titles = cause_titles(before.diagnosis)
    later_titles = cause_titles(after.diagnosis)
    for key, pair in pairs.items():
        kind = _change_kind(pair)
        if kind:
            titles = earlier_titles if kind in ("cleared", "not_checked") else later_titles
            by_kind[kind].append({**_change_entry(pair), "cause": titles.get(key, "")})
    return {kind: sorted(changes, key=_subject_order) for kind, changes in by_kind.items()}


def _is_problem(finding: Finding | None) -> bool:
    """Return whether the finding is a failure or warning that is not waived."""
    return finding is not None and finding.status in _PROBLEMS and finding.waiver is None


def _was_checked(finding: Finding | None) -> bool:
    """Return whether the finding exists and has a definite result or a waiver."""
    if finding is None:
        return False
    return finding.status in EVALUATED or finding.waiver is not None


def _is_healthy(finding: Finding) -> bool:
    """Return whether the finding passed, is only an info, or is a waived failure or warning."""
    return finding.status in EVALUATED and not _is_problem(finding)


def _stable_values(finding: Finding) -> dict[str, Any]:
    """Return a finding's string and boolean values, with redacted secrets made uniform.

    Numbers and the IDs of redacted secrets are ignored because they differ in every run.
    """
    values: dict[str, Any] = {}
    for path, value in finding.values.items():
        if isinstance(value, str):
            values[path] = _SECRET.sub("a secret", value)
        elif isinstance(value, bool):
            values[path] = value
    return values


def _pair_findings(before: Side, after: Side, details: CheckDetails) -> dict[FindingKey, _FindingPair]:
    """Match the findings of both records by check and subject, keeping those that changed or are a problem in either.

    To save memory, the earlier findings are read twice: first to store only hashes, and then to fetch the few that matter. An earlier
    problem whose subject has disappeared is paired with the healthy finding that replaced it, if there is one.
    """
    unmatched_fingerprints = {hash(finding_key(finding)): _fingerprint(finding) for finding in before.findings()}
    later: dict[FindingKey, Finding] = {}
    successors = _Successors(before.diagnosis, details)
    for finding in after.findings():
        key = finding_key(finding)
        fingerprint = unmatched_fingerprints.pop(hash(key), None)
        is_new = fingerprint is None
        has_changed = not is_new and fingerprint != _fingerprint(finding)
        if has_changed or _is_problem(finding):
            later[key] = finding
        successors.add_if_candidate(finding, is_new=is_new)
    earlier: dict[FindingKey, Finding] = {}
    for finding in before.findings():
        key = finding_key(finding)
        is_vanished_problem = hash(key) in unmatched_fingerprints and _is_problem(finding)
        if key in later or is_vanished_problem:
            earlier[key] = finding
        if is_vanished_problem and (successor := successors.replacement_for(finding)):
            later[key] = successor
    return {key: _FindingPair(earlier.get(key), later.get(key), newest_finding) for key, newest_finding in (earlier | later).items()}


class _Successors:
    """An index of later, healthy findings that may have replaced an earlier problem.

    A fix can rename a finding's subject, for example when a port is bound to another interface.
    """

    def __init__(self, earlier_diagnosis: Mapping[str, Any], details: CheckDetails) -> None:
        self._checks_merging_healthy = details.having("merges_healthy")
        self._checks_of_earlier_causes = {root["check"] for cause in earlier_diagnosis["causes"] for root in cause["findings"]}
        self._candidates_by_check_and_host: dict[tuple[str, str], list[Finding]] = {}

    def add_if_candidate(self, later: Finding, is_new: bool) -> None:
        """Remember a finding of the later record if it could be the fixed version of an earlier cause's finding.

        It must be healthy, and either have a subject that the earlier record lacks (`is_new`) or represent all healthy subjects of its
        host.
        """
        if later.check in self._checks_of_earlier_causes and _is_healthy(later) and (is_new or later.check in self._checks_merging_healthy):
            self._candidates_by_check_and_host.setdefault((later.check, later.subject.host), []).append(later)

    def replacement_for(self, vanished: Finding) -> Finding | None:
        """Return the later run's healthy finding that replaced a problem whose subject has disappeared, or None.

        Some checks merge all healthy subjects of a host into one finding. For those, any healthy finding on the host matches.
        """
        for candidate in self._candidates_by_check_and_host.get((vanished.check, vanished.subject.host), ()):
            if vanished.check in self._checks_merging_healthy or is_same_subject(vanished.subject, candidate.subject):
                return candidate
        return None


def _fingerprint(finding: Finding) -> int:
    """Hash the parts of a finding that count as a change between runs."""
    return hash((finding.status, bool(finding.waiver), json.dumps(_stable_values(finding), sort_keys=True)))


def _change_kind(pair: _FindingPair) -> str:
    """Classify how a problem changed between the records, or return "" if it did not.

    "not_checked" means that an earlier problem could not be checked again.
    """
    if pair.before is None or not _is_problem(pair.before):
        return "appeared" if _is_problem(pair.after) else ""
    if pair.after is None or not _is_problem(pair.after):
        return "cleared" if _was_checked(pair.after) else "not_checked"
    if pair.before.status == pair.after.status:
        return ""
    return "worse" if pair.after.status == "fail" else "better"


def _change_entry(pair: _FindingPair) -> dict[str, Any]:
    """Build a finding's entry in comparison.json, with its status before and after."""
    finding = pair.newest_finding
    return {
        "check": finding.check,
        "subject": finding_dict(finding)["subject"],
        "layer": finding.layer,
        "before": pair.before.status if pair.before else None,
        "after": pair.after.status if pair.after else None,
        "message": finding.message,
        "reason": with_labels(pair.after.reason) if pair.after else "",
        "values": _changed_values(pair),
    }


def _changed_values(pair: _FindingPair) -> dict[str, Any]:
    """Return {name: {"before": ..., "after": ...}} for each value that both findings have and that differs, numbers included."""
    if not pair.before or not pair.after:
        return {}
    old, new = pair.before.values, pair.after.values
    return {path: {"before": old[path], "after": new[path]} for path in sorted({*old} & {*new}) if old[path] != new[path]}


def _subject_order(change: Mapping[str, Any]) -> tuple[Any, ...]:
    subject = change["subject"]
    return change["check"], natural(subject["host"]), natural(subject["name"]), natural(subject["peer"]), subject["key"]


# ---- causes


def _cause_changes(before: Side, after: Side, pairs: Mapping[FindingKey, _FindingPair]) -> dict[str, list[dict[str, Any]]]:
    """Sort the causes of both records into "new", "still" (present in both) and "gone".

    In each entry, "known" means that the other record has the problem too, and "checked" that the other record checked all of its findings.
    A cause that is gone counts as fixed only if "checked" is true.
    """
    earlier = [_cause_change(cause, pairs, is_later=False) for cause in before.diagnosis["causes"]]
    later = [_cause_change(cause, pairs, is_later=True) for cause in after.diagnosis["causes"]]
    in_later_causes = cause_titles(after.diagnosis).keys()
    unconfirmed = set(map(entry_key, after.diagnosis["unconfirmed"]))
    for change, cause in zip(earlier, before.diagnosis["causes"], strict=True):
        roots = set(map(entry_key, cause["findings"]))
        if not roots.isdisjoint(in_later_causes):
            continue
        if _has_become_warning(change):
            change["known"] = False  # it only warns now and belongs to no cause, so it counts as gone
        elif roots & unconfirmed:
            # No longer a cause, but not fixed either: for example a dead host whose neighbours now do not respond to confirm it.
            change.update(known=False, checked=False)
    return {
        "new": [cause for cause in later if not cause["known"]],
        "still": [cause for cause in later if cause["known"]],
        "gone": [cause for cause in earlier if not cause["known"]],
    }


def _has_become_warning(change: Mapping[str, Any]) -> bool:
    """Return whether the worst later status among an earlier cause's findings is a warning."""
    statuses = {finding["after"] for finding in change["findings"]}
    return "warn" in statuses and "fail" not in statuses


def _cause_change(cause: Mapping[str, Any], pairs: Mapping[FindingKey, _FindingPair], is_later: bool) -> dict[str, Any]:
    """Build a cause's entry in comparison.json.

    "known" is true if one of its findings is also a problem in the other record, and "checked" if that record checked all of them.

    Args:
        is_later: Whether the cause comes from the later record.
    """
    roots = [pairs[key] for key in map(entry_key, cause["findings"]) if key in pairs]
    counterparts = [pair.before if is_later else pair.after for pair in roots]
    # A cause is only fixed if all of its findings were checked again.
    all_checked = len(roots) == len(cause["findings"]) and all(map(_was_checked, counterparts))
    return {
        "title": cause["title"],
        "details": cause["details"],
        "certainty": cause["certainty"],
        "remedy": cause["remedy"],
        "explains": cause["explains"]["findings"],
        "known": any(map(_is_problem, counterparts)),
        "checked": all_checked,
        "findings": list(map(_change_entry, roots)),
    }


# ---- records, hosts and values


def _record_summary(side: Side) -> dict[str, Any]:
    """Summarise one of the two records for comparison.json."""
    hosts = side.diagnosis["coverage"]["hosts"]
    return {
        "record": side.path,
        "started": side.diagnosis["times"].get("started"),
        "version": side.diagnosis["tool"]["version"],
        "hosts": hosts["total"],
        "complete": hosts["complete"],
        "causes": len(side.diagnosis["causes"]),
        "checks": len(side.diagnosis["assertions"]),
    }


def _added_and_removed(before: Iterable[str], after: Iterable[str]) -> dict[str, list[str]]:
    old, new = {*before}, {*after}
    return {"added": sorted(new - old, key=natural), "removed": sorted(old - new, key=natural)}


def _host_changes(before: Side, after: Side) -> dict[str, Any]:
    """List the hosts that were added or removed, or whose collection status changed."""
    earlier = _collection_states(before)
    later = _collection_states(after)
    changed = []
    for host in sorted(earlier.keys() & later.keys(), key=natural):
        old_state, _old_reason = earlier[host]
        state, reason = later[host]
        if state != old_state:
            changed.append({"host": host, "before": old_state, "after": state, "reason": reason})
    return {**_added_and_removed(earlier, later), "changed": changed}


def _collection_states(side: Side) -> dict[str, tuple[str, str]]:
    """Return (collection status, reason) for each host of a record, by name."""
    states = {entry["host"]: (entry["state"], with_labels(entry["reason"])) for entry in side.diagnosis["coverage"]["hosts"]["incomplete"]}
    return {host: states.get(host, ("complete", "")) for host in side.hosts}


def _healthy_value_changes(pairs: Iterable[_FindingPair], details: CheckDetails) -> list[dict[str, Any]]:
    """List the versions, states and settings that changed on subjects that are healthy in both records.

    Hosts with the same change share one entry. Values that a check declares `volatile` change in normal operation and are ignored.
    """
    hosts_by_change: dict[tuple[str, str, str, str], dict[str, None]] = {}  # the inner dicts are ordered sets
    for pair in pairs:
        if not pair.before or not pair.after:
            continue
        if not _is_healthy(pair.before) or not _is_healthy(pair.after):
            continue
        if details[pair.after.check].merges_healthy:  # the finding covers many subjects, and has the values of an arbitrary one
            continue
        old = _stable_values(pair.before)
        new = _stable_values(pair.after)
        for path in {*old} & {*new}:
            if old[path] != new[path] and path not in details[pair.after.check].volatile:
                key = pair.after.check, path, json.dumps(old[path]), json.dumps(new[path])
                hosts_by_change.setdefault(key, {})[pair.after.subject.host or pair.after.subject.name] = None
    return [
        {
            "check": check,
            "value": path,
            "before": json.loads(old),
            "after": json.loads(new),
            "hosts": sorted(hosts, key=natural)[:_MAX_HOSTS],
            "count": len(hosts),
        }
        for (check, path, old, new), hosts in sorted(hosts_by_change.items())
    ]
