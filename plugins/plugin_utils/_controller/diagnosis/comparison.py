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

from ..model import EVALUATED, Finding, Subject, Threshold
from ..texts import t
from ..texts.plain import natural
from .build import finding_dict
from .check_details import CheckDetails
from .entries import FindingKey, cause_titles, entry_key, finding_key
from .types import ConnectionChanges, Diagnosis
from .verdict import unmet_requirements

FORMAT = 2

# The statuses that count as a problem at each threshold. With "never", they are still reported.
_COUNTING: dict[str, tuple[str, ...]] = {"fail": ("fail",), "warn": ("fail", "warn"), "never": ()}
_PROBLEMS = ("fail", "warn")
_MAX_HOSTS = 20  # named for a value that changed
_SECRET = re.compile(r"\*\*\*REDACTED[^*]*\*\*\*")


class Side(Struct, frozen=True):
    """One of the two records.

    path       as the user named it
    diagnosis  its diagnosis
    findings   streams all findings on each call, to save memory
    hosts      the names of all hosts
    limits     its thresholds
    """

    path: str
    diagnosis: Diagnosis
    findings: Callable[[], Iterable[Finding]]
    hosts: Sequence[str]
    thresholds: Mapping[str, Any] = field(default_factory=dict)

    @classmethod
    def without_hosts(cls, path: str, time: datetime, version: str) -> Side:
        """A moment of which only the topology is known."""
        nothing = {"asserts": {}, "causes": [], "functions": [], "coverage": {"hosts": {"total": 0, "complete": 0, "incomplete": []}}}
        return cls(path, cast("Diagnosis", {**nothing, "times": {"started": time.isoformat()}, "tool": {"version": version}}), tuple, ())


class _Pair(Struct, frozen=True):
    """A finding before and after; None if absent. `latest` is the latest one that exists."""

    before: Finding | None
    after: Finding | None
    latest: Finding


def comparison(
    before: Side, after: Side, threshold: Threshold = "fail", connections: ConnectionChanges | None = None, accept_incomplete: bool = False
) -> dict[str, Any]:
    """The changes from `before` to `after`. New problems, lost or opened connections, and what was not compared decide the verdict."""
    connections = connections or without_topology(has_earlier=False, has_later=False, is_expected=False)
    details = CheckDetails(CheckDetails.of(before.diagnosis).own | CheckDetails.of(after.diagnosis).own)
    pairs = _pairs(before, after, details)
    findings = _finding_changes(before, after, pairs)
    regressions = findings["appeared"] + findings["worse"]
    exceeded = any(change["after"] in _COUNTING[threshold] for change in regressions)
    gaps = [*_functions_out_of_sight(before, after), *connections["gaps"]]
    unmet = [gap["text"] for gap in unmet_requirements(after.diagnosis["functions"])]
    is_incomplete = bool(unmet or (gaps and not accept_incomplete))
    exceeded |= (connections["counts"] or is_incomplete) and threshold != "never"
    return {
        "format": FORMAT,
        "before": _side(before),
        "after": _side(after),
        "hosts": _hosts(before, after),
        "checks": _added_and_removed(before.diagnosis["asserts"], after.diagnosis["asserts"]),
        "limits": {
            name: {"before": before.thresholds.get(name), "after": after.thresholds.get(name)}
            for name in sorted({*before.thresholds, *after.thresholds})
            if before.thresholds.get(name) != after.thresholds.get(name)
        },
        "connections": connections,
        "causes": _cause_changes(before, after, pairs),
        "findings": findings,
        "values": _values(pairs.values(), details),
        "verdict": {"threshold": threshold, "exceeded": exceeded, "gaps": unmet + gaps},
        **({"own_checks": details.own} if details.own else {}),
    }


def without_topology(has_earlier: bool, has_later: bool, is_expected: bool) -> ConnectionChanges:
    """The result when a record lacks the topology. It is a gap if is_expected: the fleet has MidoNet, and the layer was not left out."""
    lacking = "after" if has_earlier else "before"
    return not_compared(t(f"connections.no_topology_{lacking if has_earlier or has_later else 'at_all'}"), is_gap=is_expected)


def not_compared(reason: str, is_gap: bool) -> ConnectionChanges:
    gaps = [reason] if is_gap else []
    return ConnectionChanges(
        not_compared=reason, gaps=gaps, changes=[], came=[], went=[], not_simulated=0, unaddressed=0, counts=False, from_log=""
    )


def _functions_out_of_sight(before: Side, after: Side) -> Iterator[str]:
    """A line for each function that worked, and is no longer known to. One that is broken now has a new failure instead."""
    earlier = {function["name"]: function["state"] for function in before.diagnosis["functions"]}
    for function in after.diagnosis["functions"]:
        name, state = function["name"], function["state"]
        if earlier.get(name) in ("seen_working", "configured") and state in ("unknown", "left_out", "not_offered"):
            states = {"before": t(f"function_state.{earlier[name]}"), "after": t(f"function_state.{state}")}
            yield t("compare.function", name=t(f"function.{name}"), detail=function["detail"], **states)


# ---- findings of both sides, put together


def _finding_changes(before: Side, after: Side, pairs: Mapping[FindingKey, _Pair]) -> dict[str, list[dict[str, Any]]]:
    """The problems that changed, by kind of change, each with the title of its cause."""
    by_kind: dict[str, list[dict[str, Any]]] = {kind: [] for kind in ("appeared", "worse", "better", "cleared", "untold")}
    earlier_titles = cause_titles(before.diagnosis)
    later_titles = cause_titles(after.diagnosis)
    for key, pair in pairs.items():
        kind = _kind(pair)
        if kind:
            titles = earlier_titles if kind in ("cleared", "untold") else later_titles
            by_kind[kind].append({**_change(pair), "cause": titles.get(key, "")})
    return {kind: sorted(changes, key=_subject_order) for kind, changes in by_kind.items()}


def _is_problem(finding: Finding | None) -> bool:
    return finding is not None and finding.status in _PROBLEMS and finding.waiver is None


def _was_checked(finding: Finding | None) -> bool:
    if finding is None:
        return False
    return finding.status in EVALUATED or finding.waiver is not None


def _is_healthy(finding: Finding) -> bool:
    return finding.status in EVALUATED and not _is_problem(finding)


def _stable_values(finding: Finding) -> dict[str, Any]:
    """The string and boolean values. Numbers and secret IDs are ignored because they differ in every run."""
    values: dict[str, Any] = {}
    for path, value in finding.values.items():
        if isinstance(value, str):
            values[path] = _SECRET.sub("a secret", value)
        elif isinstance(value, bool):
            values[path] = value
    return values


def _pairs(before: Side, after: Side, details: CheckDetails) -> dict[FindingKey, _Pair]:
    """Findings that changed or are a problem on either side. Only a hash is kept of the others."""
    unmatched = {hash(finding_key(finding)): _fingerprint(finding) for finding in before.findings()}
    later: dict[FindingKey, Finding] = {}
    successors = _Successors(before.diagnosis, details)
    for finding in after.findings():
        key = finding_key(finding)
        fingerprint = unmatched.pop(hash(key), None)
        has_changed = fingerprint is not None and fingerprint != _fingerprint(finding)
        if has_changed or _is_problem(finding):
            later[key] = finding
        successors.offer(finding, is_new=fingerprint is None)
    earlier: dict[FindingKey, Finding] = {}
    for finding in before.findings():
        key = finding_key(finding)
        is_vanished_problem = hash(key) in unmatched and _is_problem(finding)
        if key in later or is_vanished_problem:
            earlier[key] = finding
        if is_vanished_problem and (successor := successors.of(finding)):
            later[key] = successor
    return {key: _Pair(earlier.get(key), later.get(key), latest) for key, latest in (earlier | later).items()}


class _Successors:
    """Finds the healthy finding that a fixed one has become. A fix can rename its subject, as when a port is bound to another interface."""

    def __init__(self, earlier_diagnosis: Mapping[str, Any], details: CheckDetails) -> None:
        self._merging_healthy = details.having("merges_healthy")
        self._checks = {root["check"] for cause in earlier_diagnosis["causes"] for root in cause["findings"]}
        self._candidates: dict[tuple[str, str], list[Finding]] = {}

    def offer(self, later: Finding, is_new: bool) -> None:
        """Keep a healthy later finding as a candidate if its subject is new, or if it stands for all healthy subjects of its host."""
        if later.check in self._checks and _is_healthy(later) and (is_new or later.check in self._merging_healthy):
            self._candidates.setdefault((later.check, later.subject.host), []).append(later)

    def of(self, vanished: Finding) -> Finding | None:
        for candidate in self._candidates.get((vanished.check, vanished.subject.host), ()):
            if vanished.check in self._merging_healthy or is_same_thing(vanished.subject, candidate.subject):
                return candidate
        return None


def is_same_thing(earlier: Subject, later: Subject) -> bool:
    """Whether two subjects on one host are the same: by key, else by name. Without either, the earlier one was the host's only one."""
    if earlier.peer != later.peer:
        return False
    if earlier.key:
        return earlier.key == later.key
    return earlier.name in ("", later.name)


def _fingerprint(finding: Finding) -> int:
    return hash((finding.status, bool(finding.waiver), json.dumps(_stable_values(finding), sort_keys=True)))


def _kind(pair: _Pair) -> str:
    """The kind of change; empty if there is none. "untold" is an earlier problem that could not be checked again."""
    if pair.before is None or not _is_problem(pair.before):
        return "appeared" if _is_problem(pair.after) else ""
    if pair.after is None or not _is_problem(pair.after):
        return "cleared" if _was_checked(pair.after) else "untold"
    if pair.before.status == pair.after.status:
        return ""
    return "worse" if pair.after.status == "fail" else "better"


def _change(pair: _Pair) -> dict[str, Any]:
    """A finding with its previous state."""
    latest = pair.latest
    return {
        "check": latest.check,
        "subject": finding_dict(latest)["subject"],
        "layer": latest.layer,
        "before": pair.before.status if pair.before else None,
        "after": pair.after.status if pair.after else None,
        "message": latest.message,
        "reason": pair.after.reason if pair.after else "",
        "values": _changed_values(pair),
    }


def _changed_values(pair: _Pair) -> dict[str, Any]:
    """The changed values, including numbers; empty if one side has none."""
    if not pair.before or not pair.after:
        return {}
    old, new = pair.before.values, pair.after.values
    return {path: {"before": old[path], "after": new[path]} for path in sorted({*old} & {*new}) if old[path] != new[path]}


def _subject_order(change: Mapping[str, Any]) -> tuple[Any, ...]:
    subject = change["subject"]
    return change["check"], natural(subject["host"]), natural(subject["name"]), natural(subject["peer"]), subject["key"]


# ---- causes


def _cause_changes(before: Side, after: Side, pairs: Mapping[FindingKey, _Pair]) -> dict[str, list[dict[str, Any]]]:
    earlier = [_cause_change(cause, pairs, is_later=False) for cause in before.diagnosis["causes"]]
    later = [_cause_change(cause, pairs, is_later=True) for cause in after.diagnosis["causes"]]
    still_named = cause_titles(after.diagnosis)
    unconfirmed = set(map(entry_key, after.diagnosis.get("unconfirmed", ())))
    for change, cause in zip(earlier, before.diagnosis["causes"], strict=True):
        roots = set(map(entry_key, cause["findings"]))
        if _has_become_warning(change) and roots.isdisjoint(still_named):
            change["known"] = False  # it only warns now and belongs to no cause, so it counts as gone
        elif roots & unconfirmed and roots.isdisjoint(still_named):
            change.update(known=False, judged=False)  # such as a dead host whose neighbours have not answered either
    return {
        "new": [cause for cause in later if not cause["known"]],
        "still": [cause for cause in later if cause["known"]],
        "gone": [cause for cause in earlier if not cause["known"]],
    }


def _has_become_warning(change: Mapping[str, Any]) -> bool:
    statuses = {finding["after"] for finding in change["findings"]}
    return "warn" in statuses and "fail" not in statuses


def _cause_change(cause: Mapping[str, Any], pairs: Mapping[FindingKey, _Pair], is_later: bool) -> dict[str, Any]:
    """A cause's entry. known: one of its findings is a problem in the other record too. judged: that record checked them all."""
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
        "judged": all_checked,
        "findings": list(map(_change, roots)),
    }


# ---- the rest


def _side(side: Side) -> dict[str, Any]:
    hosts = side.diagnosis["coverage"]["hosts"]
    return {
        "record": side.path,
        "started": side.diagnosis["times"].get("started"),
        "version": side.diagnosis["tool"]["version"],
        "hosts": hosts["total"],
        "complete": hosts["complete"],
        "causes": len(side.diagnosis["causes"]),
        "checks": len(side.diagnosis["asserts"]),
    }


def _added_and_removed(before: Iterable[str], after: Iterable[str]) -> dict[str, list[str]]:
    old, new = {*before}, {*after}
    return {"added": sorted(new - old, key=natural), "removed": sorted(old - new, key=natural)}


def _hosts(before: Side, after: Side) -> dict[str, Any]:
    """Hosts that were added or removed, or whose collection status changed."""
    earlier = _states(before)
    later = _states(after)
    changed = []
    for host in sorted(earlier.keys() & later.keys(), key=natural):
        old_state, _old_reason = earlier[host]
        state, reason = later[host]
        if state != old_state:
            changed.append({"host": host, "before": old_state, "after": state, "reason": reason})
    return {**_added_and_removed(earlier, later), "changed": changed}


def _states(side: Side) -> dict[str, tuple[str, str]]:
    """The collection status and reason of each host."""
    states = {entry["host"]: (entry["state"], entry["reason"]) for entry in side.diagnosis["coverage"]["hosts"]["incomplete"]}
    return {host: states.get(host, ("complete", "")) for host in side.hosts}


def _values(pairs: Iterable[_Pair], details: CheckDetails) -> list[dict[str, Any]]:
    """Changed versions, states and settings of healthy subjects, grouped across hosts."""
    hosts_by_change: dict[tuple[str, str, str, str], dict[str, None]] = {}
    for pair in pairs:
        if not pair.before or not pair.after:
            continue
        if not _is_healthy(pair.before) or not _is_healthy(pair.after):
            continue
        if details[pair.after.check].merges_healthy:  # its values are those of any one of many subjects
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
