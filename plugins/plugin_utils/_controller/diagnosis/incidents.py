# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match a run's causes with the open incidents, and update the incidents with the run's results."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ..model import Subject
from ..record.diagnosis import CauseEntry, Diagnosis, FindingEntry, FixOutcome, NumberedCause
from ..record.incidents import Ending, Incident, IncidentLog, PastRun, Root
from ..texts import t
from .check_details import CheckDetails
from .entries import FindingKey, entry_key, findings_of, impact_of, subject_of, symptoms_of
from .intermittent import seconds_to_watch
from .verdict import is_narrowed

# For subjects of these kinds, the key and peer describe the fault, such as a duplicate ID, and change when it spreads or is fixed.
KINDS_IDENTIFIED_BY_NAME = ("host", "service", "address")

_KEPT = timedelta(days=30)  # how long ended incidents and past runs stay in the file
_MAX_ENDED = 500
_MAX_RUNS = 1000
_MAX_VM_NAMES = 20
_MAX_SYMPTOMS = 1000
_ENDINGS: dict[str, Ending] = {"fixed": "fixed", "unseen": "unseen", "suppressed": "suppressed", "gone": "gone"}

Outcome = FixOutcome | Literal["present"]
_Identity = tuple[str, frozenset[str], str]


class FollowUp(Struct, frozen=True):
    """What a run found when it checked an open incident again.

    Attributes:
        outcome: "present" if one of its roots is still a cause, or a symptom of one.
        reason: Why it was not checked again, or why it ends without a fix.
        cleared: The roots that need no further run: they are fixed, suppressed or gone.
        passed: For each root that the run could check, whether it has passed for the first of two times.
        adoptable: The findings whose cause takes the incident over, unless it has one of its own.
        counterparts: This run's findings about its roots. A fix or a spreading fault can change their subjects.
    """

    outcome: Outcome
    reason: str = ""
    cleared: frozenset[FindingKey] = frozenset()
    passed: Mapping[FindingKey, bool] = {}
    adoptable: frozenset[FindingKey] = frozenset()
    counterparts: frozenset[FindingKey] = frozenset()


class IncidentIndex:
    """Finds the open incidents that a cause continues."""

    def __init__(self, incidents: Sequence[Incident], follow_ups: Mapping[str, FollowUp]) -> None:
        """Index incidents, which are given oldest first, by the identities of their roots."""
        self._incidents = incidents
        self._follow_ups = follow_ups
        self._positions: dict[_Identity, set[int]] = {}
        for position, incident in enumerate(incidents):
            follow_up = follow_ups.get(incident.id)
            keys = [*(root.key for root in incident.roots), *(follow_up.counterparts if follow_up else ())]
            for key in keys:
                self._positions.setdefault(_identity(key), set()).add(position)

    def continued_by(self, cause: CauseEntry) -> list[Incident]:
        """Return the incidents that share a root with a cause, oldest first, or else the oldest that it may take over."""
        positions = {position for finding in cause["findings"] for position in self._positions.get(_identity(entry_key(finding)), ())}
        return [self._incidents[position] for position in sorted(positions)] or self._adopted_by(cause)

    def _adopted_by(self, cause: CauseEntry) -> list[Incident]:
        """Return the oldest incident whose fault a cause only describes differently, or an empty list."""
        keys = set(map(entry_key, findings_of(cause)))
        roots = set(map(_digest, cause["findings"]))
        host = _host_of_paths(cause)
        for incident in self._incidents:
            follow_up = self._follow_ups.get(incident.id)
            if follow_up is None:
                continue
            has_same_host = bool(host) and incident.host_of_paths == host and bool(self._open_roots(incident))
            symptom_remains = follow_up.outcome not in ("present", "unchecked") and not roots.isdisjoint(incident.symptoms)
            if has_same_host or symptom_remains or not keys.isdisjoint(follow_up.adoptable):
                return [incident]
        return []

    def is_new_root(self, finding: FindingEntry) -> bool:
        """Return whether no incident has this finding as a root."""
        return _identity(entry_key(finding)) not in self._positions

    def suspected_of(self, cause: CauseEntry) -> Incident | None:
        """Return the oldest incident that the run could not check, and of which a cause was or may be a symptom."""
        suspects = {(suspect["check"], host) for suspect in cause["may_follow_from"] for host in suspect["hosts"] or [""]}
        roots = set(map(_digest, cause["findings"]))
        for incident in self._incidents:
            if self._outcome(incident) != "unchecked":
                continue
            could_explain = any((check, subject.host) in suspects for check, subject in self._open_roots(incident))
            if could_explain or roots.issubset(incident.symptoms):
                return incident
        return None

    def _outcome(self, incident: Incident) -> Outcome | None:
        follow_up = self._follow_ups.get(incident.id)
        return follow_up.outcome if follow_up else None

    def _open_roots(self, incident: Incident) -> list[FindingKey]:
        follow_up = self._follow_ups.get(incident.id)
        return [root.key for root in incident.roots if not follow_up or root.key not in follow_up.cleared]


def _identity(key: FindingKey) -> _Identity:
    """Return what stays the same in a finding while its fault lasts. The direction of a path does not count."""
    check, subject = key
    if subject.kind in KINDS_IDENTIFIED_BY_NAME:
        return check, frozenset([subject.host]), subject.name
    name = "" if subject.kind == "pair" and subject.peer else subject.key or subject.name
    return check, frozenset([subject.host, subject.peer]), name


def _digest(finding: FindingEntry) -> str:
    """Return a short hash of a finding's identity, so that a thousand of them take little space."""
    check, hosts, name = _identity(entry_key(finding))
    return hashlib.sha256(ascii((check, sorted(hosts), name)).encode()).hexdigest()[:10]


def _host_of_paths(cause: CauseEntry) -> str:
    """Return the host that a cause blames for the failures of several paths, or "". Which paths show its fault differs from run to run."""
    is_about_paths = all(finding["subject"]["kind"] == "pair" for finding in cause["findings"])
    return cause["group"] if is_about_paths and cause["grouped_by"] == "host" else ""


def hosts_of(subject: Subject) -> set[str]:
    """Return a subject's host and peer, as far as it has them."""
    return {subject.host, subject.peer} - {""}


def with_age(cause: NumberedCause, index: IncidentIndex, has_earlier_run: bool) -> NumberedCause:
    """Return the cause with `is_new` set if it has appeared or spread, or else with `since` set to the start of its incident."""
    incidents = index.continued_by(cause)
    if not incidents:
        return {**cause, "is_new": has_earlier_run}
    affected_before = {host for incident in incidents for host in incident.affected_hosts}
    has_spread = any(map(index.is_new_root, cause["findings"])) or not affected_before.issuperset(cause["impact"]["hosts"])
    return {**cause, "is_new": True} if has_spread else {**cause, "since": incidents[0].first_seen.isoformat()}


class RunResults(Struct, frozen=True):
    """What a finished run adds to the incidents.

    Attributes:
        record: The path of its record.
        hosts: The hosts in that record.
        baseline: The incidents that were open when it looked them up.
        follow_ups: What it found of each of those, by ID.
    """

    diagnosis: Diagnosis
    started: datetime
    finished: datetime
    record: str
    hosts: Collection[str]
    has_watched: bool
    baseline: Sequence[Incident]
    follow_ups: Mapping[str, FollowUp]

    @property
    def is_narrowed(self) -> bool:
        """Whether the run left out layers, checks or hosts."""
        return is_narrowed(self.diagnosis["coverage"]["scope"])


def updated(log: IncidentLog, run: RunResults) -> IncidentLog:
    """Return the log after a run. Other runs may have changed it since this one looked it up."""
    incidents = {incident.id: incident for incident in log.incidents}
    for incident in log.open_incidents:
        if incident.id in run.follow_ups and not _was_seen_meanwhile(incident, run):
            incidents[incident.id] = _followed_up(incident, run.follow_ups[incident.id], run)
    incidents |= _seen_by(run, log, incidents)
    for incident in list(incidents.values()):
        if not incident.ended and not incident.roots:
            follow_up = run.follow_ups[incident.id]
            incidents[incident.id] = incident.end(_ENDINGS[follow_up.outcome], run.started, follow_up.reason)

    runs = log.runs
    if not run.is_narrowed:
        verdict = run.diagnosis["verdict"]
        runs = sorted({*runs, PastRun(run.started, run.finished, is_complete=not verdict["not_checked"] and not verdict["tool_failed"])})
    return _without_old_entries(replace(log, incidents=list(incidents.values()), runs=runs), run.finished)


def _was_seen_meanwhile(incident: Incident, run: RunResults) -> bool:
    """Return whether an overlapping run has found the incident, perhaps with newer evidence than this run has."""
    was_known = any(known.id == incident.id and known.last_seen == incident.last_seen for known in run.baseline)
    return not was_known or incident.was_seen_between(run.started, run.finished)


def _followed_up(incident: Incident, follow_up: FollowUp, run: RunResults) -> Incident:
    """Return the incident without the roots that are cleared, and with the reason why it remains open."""
    open_roots = (root for root in incident.roots if root.key not in follow_up.cleared)
    roots = [replace(root, has_passed=follow_up.passed.get(root.key, root.has_passed)) for root in open_roots]
    incident = replace(incident, roots=roots, revision=incident.revision + 1)
    if follow_up.outcome == "present":
        return replace(incident, last_seen=run.finished, reason=t("unchecked.symptom"))  # unless a cause continues it
    # That a narrowed run has left it out says nothing about the incident.
    is_left_out = follow_up.outcome == "unchecked" and run.is_narrowed
    return incident if is_left_out else replace(incident, reason=follow_up.reason)


def _seen_by(run: RunResults, log: IncidentLog, followed_up: Mapping[str, Incident]) -> dict[str, Incident]:
    """Return the incidents that the run's causes open or continue, by ID, the most urgent first."""
    index = IncidentIndex(log.open_incidents, run.follow_ups)
    ended_ids = {incident.id for incident in log.incidents if incident.ended}
    ended_meanwhile = IncidentIndex([incident for incident in run.baseline if incident.id in ended_ids], run.follow_ups)
    seen: dict[str, Incident] = {}
    for cause in reversed(run.diagnosis["causes"]):  # of several causes of one incident, the most urgent has the last word
        if continued := index.continued_by(cause):
            latest = [seen.get(incident.id) or followed_up[incident.id] for incident in continued]
            seen |= {incident.id: incident for incident in _continued(latest, cause, run)}
        elif suspect := index.suspected_of(cause):
            if not run.is_narrowed:
                seen[suspect.id] = _escalated(seen.get(suspect.id) or followed_up[suspect.id], cause, run)
        elif not ended_meanwhile.continued_by(cause):  # otherwise, this run's evidence is older than the end
            incident = _escalated(_described(_opened(cause, run), cause, run), cause, run)
            seen[incident.id] = _with_roots(incident, cause["findings"], run)
    return dict(reversed(seen.items()))


def _continued(incidents: Sequence[Incident], cause: NumberedCause, run: RunResults) -> list[Incident]:
    """Return the incidents that one cause continues, with its roots. The oldest gets those that are new.

    Incidents that have grown together keep their own roots and titles, so that each ends with its own fix. A narrowed run sees too little
    to change a title or a severity.
    """
    oldest, *others = incidents
    others = [_with_roots(other, _shared_roots(other, cause), run) for other in others]
    taken = {root.key for other in others for root in other.roots}
    oldest = _with_roots(oldest, (finding for finding in cause["findings"] if entry_key(finding) not in taken), run)
    if run.is_narrowed:
        return [oldest, *others]
    described = oldest if others else _described(oldest, cause, run)
    return [_escalated(incident, cause, run) for incident in (described, *others)]


def _opened(cause: CauseEntry, run: RunResults) -> Incident:
    """Return a new incident, as yet without roots."""
    key = entry_key(cause["findings"][0])
    digest = hashlib.sha256(ascii((run.record, run.started, key)).encode()).hexdigest()
    return Incident(
        id=digest[:8], check=cause["findings"][0]["check"], first_seen=run.started, last_seen=run.finished, first_record=run.record
    )


def _described(incident: Incident, cause: NumberedCause, run: RunResults) -> Incident:
    """Return the incident with the title, impact and fix of its cause."""
    watch_s = seconds_to_watch(cause, run.diagnosis["timeline"], CheckDetails.of(run.diagnosis))
    return replace(
        incident,
        title=cause["title"],
        impact=impact_of(cause),
        fix=cause["remedy"],
        watch_s=watch_s,
        is_tentative=cause["certainty"] == "possible",
        host_of_paths=_host_of_paths(cause) or incident.host_of_paths,
    )


def _escalated(incident: Incident, cause: NumberedCause, run: RunResults) -> Incident:
    """Return the incident with the VMs, functions and symptoms of its cause. They are never taken back, and nor is its severity."""
    impact = cause["impact"]
    # A run that has left out hosts cannot tell whether they make up for the broken one.
    breaks_function = impact["functions"] and not run.diagnosis["coverage"]["scope"]["hosts_left_out"]
    symptoms = dict.fromkeys([*map(_digest, symptoms_of(cause)), *incident.symptoms])
    vms = dict.fromkeys([*incident.vms, *(vm["name"] for vm in impact["vms"])])
    return replace(
        incident,
        vm_count=max(incident.vm_count, impact["vm_count"]),
        vms=list(vms)[:_MAX_VM_NAMES],
        affected_hosts=sorted({*incident.affected_hosts, *impact["hosts"]}),
        functions=list(dict.fromkeys([*incident.functions, *impact["functions"]])),
        symptoms=list(symptoms)[:_MAX_SYMPTOMS],
        critical_since=incident.critical_since or (run.started if breaks_function else None),
        revision=incident.revision + 1,
    )


def _shared_roots(incident: Incident, cause: CauseEntry) -> list[FindingEntry]:
    """Return the findings of a cause that are roots of an incident."""
    identities = {_identity(root.key) for root in incident.roots}
    return [finding for finding in cause["findings"] if _identity(entry_key(finding)) in identities]


def _with_roots(incident: Incident, findings: Iterable[FindingEntry], run: RunResults) -> Incident:
    """Return the incident as seen by this run, with these findings among its roots. Roots that the run could not check stay."""
    roots = {root.key: root for root in (*incident.roots, *(_root(finding, run) for finding in findings))}
    return replace(incident, roots=list(roots.values()), last_seen=run.finished, reason="", revision=incident.revision + 1)


def _root(finding: FindingEntry, run: RunResults) -> Root:
    subject = subject_of(finding)
    hosts = hosts_of(subject).union(source["host"] for source in finding["evidence"])
    thresholds = {path.removeprefix("limit."): value for path, value in finding["values"].items() if path.startswith("limit.")}
    return Root(finding["check"], subject, tuple(sorted(host for host in hosts if host in run.hosts)), thresholds, run.has_watched)


def _without_old_entries(log: IncidentLog, now: datetime) -> IncidentLog:
    """Drop old runs and old ended incidents, so that the file stays small."""
    recent = sorted((incident.ended, incident.id) for incident in log.incidents if incident.ended and now - incident.ended < _KEPT)
    kept_ids = {incident_id for _ended, incident_id in recent[-_MAX_ENDED:]}
    incidents = [incident for incident in log.incidents if not incident.ended or incident.id in kept_ids]
    return replace(log, incidents=incidents, runs=[run for run in log.runs if now - run.finished < _KEPT][-_MAX_RUNS:])
