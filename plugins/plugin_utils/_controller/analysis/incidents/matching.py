# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match a run's causes with the open incidents, and update the incidents with the run's results."""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ...diagnosis.check_details import CheckDetails
from ...diagnosis.entries import FindingKey, broken_expectations, entry_key, impact_of, subject_of, symptoms_of
from ...diagnosis.intermittent import seconds_to_watch
from ...diagnosis.verdict import is_narrowed
from ...model import UUID, Subject
from ...record.diagnosis import CauseEntry, Diagnosis, FindingEntry, FixOutcome, NumberedCause
from ...record.incidents import Ending, Incident, IncidentLog, PastRun, Root
from ...texts import sentence

# For subjects of these kinds, the key and peer describe the fault, such as a duplicate ID, and change when it spreads or is fixed.
KINDS_IDENTIFIED_BY_NAME = ("host", "service", "address")

_KEPT = timedelta(days=30)  # how long ended incidents and past runs stay in the file
_MAX_ENDED = 500
_MAX_RUNS = 1000
_AGE = re.compile(r"(?:, last)? [0-9]+ (?:s|min|h|days) ago| (?:for|after) [0-9]+ (?:s|min|h|days)\b")
_FIGURE = re.compile(r"(?<!\S)[0-9][0-9,]*(?:\.[0-9]+)?%?(?!\S)")
_MAX_VM_NAMES = 20
_MAX_FINGERPRINTS = 1000
_ENDINGS: dict[str, Ending] = {"fixed": "fixed", "unseen": "unseen", "suppressed": "suppressed", "gone": "gone"}

FollowUpOutcome = FixOutcome | Literal["present"]
_Identity = tuple[str, frozenset[str], str]


class FollowUp(Struct, frozen=True):
    """What a run found when it checked an open incident again.

    Attributes:
        outcome: "present" if one of its roots is still a cause, or a symptom of one.
        reason: Why it was not checked again, or why it ends without a fix.
        cleared: The roots that need no further run: they are fixed, suppressed or gone.
        passed: For each root that the run could check, whether it has passed for the first of two times.
        counterparts: This run's findings about its roots. A fix or a spreading fault can change their subjects.
    """

    outcome: FollowUpOutcome
    reason: str = ""
    cleared: frozenset[FindingKey] = frozenset()
    passed: Mapping[FindingKey, bool] = {}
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
        """Return the incidents that share a root with a cause, oldest first, or else the oldest that it only describes differently."""
        positions = {position for finding in cause["findings"] for position in self._positions.get(_identity(entry_key(finding)), ())}
        if positions:
            return [self._incidents[position] for position in sorted(positions)]
        of_roots = _fingerprints(map(entry_key, cause["findings"])) | _fingerprint_of_host(cause)
        of_symptoms = _fingerprints(map(entry_key, symptoms_of(cause)))
        return [incident for incident in self._incidents if self._is_same_fault(incident, of_roots, of_symptoms)][:1]

    def _is_same_fault(self, incident: Incident, of_roots: set[str], of_symptoms: set[str]) -> bool:
        """Return whether a cause with these fingerprints is an incident's fault, seen by another check.

        Either the cause is what is left of the incident, or it explains the incident. A larger new fault explains older ones too, and must
        get its own alert. So the second counts only if the incident was a mere guess, or would otherwise end.
        """
        follow_up = self._follow_ups.get(incident.id)
        if follow_up is None:
            return False
        of_incident = _fingerprints(root.key for root in incident.roots)
        is_remainder = follow_up.outcome != "present" and not of_roots.isdisjoint(of_incident.union(incident.fingerprints))
        is_explanation = (incident.is_tentative or follow_up.outcome in _ENDINGS) and not of_symptoms.isdisjoint(of_incident)
        return is_remainder or is_explanation

    def is_stand_in(self, cause: CauseEntry, incident: Incident) -> bool:
        """Return whether a cause that continues an incident is only a symptom of roots that this run could not check."""
        follow_up = self._follow_ups.get(incident.id)
        if incident.is_tentative or follow_up is None or follow_up.outcome != "unchecked":
            return False
        return {root.check for root in incident.roots}.isdisjoint(finding["check"] for finding in cause["findings"])

    def stands_in_for_any(self, cause: CauseEntry, incidents: Iterable[Incident]) -> bool:
        """Return whether a cause is a stand-in for one of the incidents that it continues."""
        return any(self.is_stand_in(cause, incident) for incident in incidents)

    def is_weaker(self, cause: CauseEntry, incident: Incident) -> bool:
        """Return whether a cause says less about an incident than an earlier run has established."""
        follow_up = self._follow_ups.get(incident.id)
        is_established = not incident.is_tentative and follow_up is not None and follow_up.outcome not in _ENDINGS
        return (is_established and cause["certainty"] == "possible") or self.is_stand_in(cause, incident)

    def is_new_root(self, finding: FindingEntry) -> bool:
        """Return whether no incident has this finding as a root."""
        return _identity(entry_key(finding)) not in self._positions


def _identity(key: FindingKey) -> _Identity:
    """Return what stays the same in a finding while its fault lasts. The direction of a path does not count."""
    check, subject = key
    if subject.kind in KINDS_IDENTIFIED_BY_NAME:
        return check, frozenset([subject.host]), subject.name
    name = "" if subject.kind == "pair" and subject.peer else subject.key or subject.name
    return check, frozenset([subject.host, subject.peer]), name


def _fingerprints(keys: Iterable[FindingKey]) -> set[str]:
    """Return a hash of each finding's identity, and the UUID of each agent that one is about. The inventory may know it by no name."""
    keys = list(keys)
    return {*map(_digest, keys), *(subject.key for _check, subject in keys if _is_agent(subject))}


def _is_agent(subject: Subject) -> bool:
    return subject.kind in ("agent", "host") and bool(UUID.fullmatch(subject.key))


def _digest(key: FindingKey) -> str:
    """Return a short hash of a finding's identity, so that a thousand of them take little space."""
    check, hosts, name = _identity(key)
    return hashlib.sha256(ascii((check, sorted(hosts), name)).encode()).hexdigest()[:10]


def _fingerprint_of_host(cause: CauseEntry) -> set[str]:
    """Return one for the host that a cause blames for several paths, if it does. Which paths show its fault differs from run to run."""
    is_about_paths = all(finding["subject"]["kind"] == "pair" for finding in cause["findings"])
    return {f"paths of {cause['group']}"} if is_about_paths and cause["grouped_by"] == "host" else set()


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
    is_new = has_spread and not index.stands_in_for_any(cause, incidents)
    return {**cause, "is_new": True} if is_new else {**cause, "since": incidents[0].first_seen.isoformat()}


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


def is_overtaken(log: IncidentLog, started: datetime, now: datetime) -> bool:
    """Return whether a run of the whole cloud has begun after `started`, and has ended. One after `now` only shows a clock set back."""
    return any(started < other.started <= now for other in log.runs)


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
        return replace(incident, last_seen=run.finished, reason="it is now a symptom of another cause")  # unless a cause continues it
    # That a narrowed run has left it out says nothing about the incident.
    is_left_out = follow_up.outcome == "unchecked" and run.is_narrowed
    return incident if is_left_out else replace(incident, reason=follow_up.reason)


def _seen_by(run: RunResults, log: IncidentLog, followed_up: Mapping[str, Incident]) -> dict[str, Incident]:
    """Return the incidents that the run's causes open or continue, by ID, the most urgent first."""
    index = IncidentIndex(log.open_incidents, run.follow_ups)
    ended_meanwhile = IncidentIndex(_ended_meanwhile(run, log), run.follow_ups)
    seen: dict[str, Incident] = {}
    own_causes: dict[str, list[NumberedCause]] = defaultdict(list)  # those that belong to no other incident
    for cause in run.diagnosis["causes"]:
        continued = index.continued_by(cause)
        if not continued and ended_meanwhile.continued_by(cause):  # this run's evidence is older than that end
            continue
        incidents = [followed_up[incident.id] for incident in continued] or [_opened(cause, run)]
        incidents = [seen.get(incident.id, incident) for incident in incidents]
        if not index.stands_in_for_any(cause, continued):
            incidents = _with_roots_of(incidents, cause, run)
        # A narrowed run sees too little to change a title or a severity. Incidents that have grown together keep their titles too.
        may_describe = not (continued and run.is_narrowed)
        seen |= {incident.id: _escalated(incident, cause, run) if may_describe else incident for incident in incidents}
        if may_describe and len(incidents) == 1 and not index.is_weaker(cause, incidents[0]):
            own_causes[incidents[0].id].append(cause)
    return seen | {incident_id: _described(seen[incident_id], causes, run) for incident_id, causes in own_causes.items()}


def _ended_meanwhile(run: RunResults, log: IncidentLog) -> list[Incident]:
    """Return the incidents that were open when the run looked them up, and that another run or the operator has ended since."""
    ended_ids = {incident.id for incident in log.incidents if incident.ended}
    return [incident for incident in run.baseline if incident.id in ended_ids]


def _with_roots_of(incidents: Sequence[Incident], cause: NumberedCause, run: RunResults) -> list[Incident]:
    """Share a cause's roots among its incidents. Each keeps its own, so that it ends with its own fix, and the oldest gets the new ones."""
    oldest, *others = incidents
    others = [_with_roots(other, _shared_roots(other, cause), run) for other in others]
    taken = {root.key for other in others for root in other.roots}
    return [_with_roots(oldest, (finding for finding in cause["findings"] if entry_key(finding) not in taken), run), *others]


def _opened(cause: CauseEntry, run: RunResults) -> Incident:
    """Return a new incident, as yet without roots."""
    key = entry_key(cause["findings"][0])  # causes with the same check and subject cannot be followed up separately, so they share an ID
    digest = hashlib.sha256(ascii((run.record, run.started, key)).encode()).hexdigest()
    return Incident(
        id=digest[:8], check=cause["findings"][0]["check"], first_seen=run.started, last_seen=run.finished, first_record=run.record
    )


def _described(incident: Incident, causes: Sequence[NumberedCause], run: RunResults) -> Incident:
    """Return the incident with the title, impact and fix of its most urgent cause.

    If another check names it now, the title still begins with the first one, because that is what the operator was told and has worked on.
    """
    cause = causes[0]
    title = _lasting_title(causes, incident.first_title)
    has_changed = all(finding["check"] != incident.check for finding in cause["findings"])
    first_title = incident.first_title if has_changed else title
    if has_changed and _outlasts_its_fix(incident, cause, run):
        first_title += " (fixed)"
    details = CheckDetails.of(run.diagnosis)
    return replace(
        incident,
        title=f"{first_title}; later: {title}" if has_changed else title,
        first_title=first_title,
        impact=impact_of(cause),
        fix=cause["remedy"],
        watch_s=max(seconds_to_watch(each, run.diagnosis["timeline"], details) for each in causes),
        is_tentative=cause["certainty"] == "possible",
    )


def _outlasts_its_fix(incident: Incident, cause: CauseEntry, run: RunResults) -> bool:
    """Return whether this run found an incident's roots fixed, and the cause is one of its earlier symptoms."""
    follow_up = run.follow_ups.get(incident.id)
    was_symptom = not _fingerprints(map(entry_key, cause["findings"])).isdisjoint(incident.fingerprints)
    return follow_up is not None and follow_up.outcome == "fixed" and was_symptom and incident.title == incident.first_title


def _lasting_title(causes: Sequence[NumberedCause], earlier: str) -> str:
    """Return a title that stays the same while the fault does: without its age, and with the figures that were first measured."""
    ageless_title = _AGE.sub("", causes[0]["title"])
    title = sentence(t"{ageless_title}; and {len(causes) - 1:more cause}", t"{ageless_title}")
    subjects = [finding["subject"] for cause in causes for finding in cause["findings"]]
    places = {frozenset((subject["host"], subject["peer"])) if subject["peer"] else subject["text"] for subject in subjects}
    # With several places, a figure may count hosts or causes. Both directions between two hosts are one place.
    return earlier if len(places) == 1 and _FIGURE.sub("", title) == _FIGURE.sub("", earlier) else title


def _escalated(incident: Incident, cause: NumberedCause, run: RunResults) -> Incident:
    """Return the incident with the VMs, functions and symptoms of its cause. They are never taken back, and nor is its severity."""
    impact = cause["impact"]
    symptoms = (_digest(entry_key(symptom)) for symptom in symptoms_of(cause))
    fingerprints = dict.fromkeys([*_fingerprint_of_host(cause), *symptoms, *incident.fingerprints])
    vms = dict.fromkeys([*incident.vms, *(vm["name"] for vm in impact["vms"])])
    return replace(
        incident,
        vm_count=max(incident.vm_count, impact["vm_count"]),
        vms=list(vms)[:_MAX_VM_NAMES],
        affected_hosts=sorted({*incident.affected_hosts, *impact["hosts"]}),
        functions=list(dict.fromkeys([*incident.functions, *impact["functions"]])),
        fingerprints=list(fingerprints)[:_MAX_FINGERPRINTS],
        critical_since=incident.critical_since or (run.started if impact["functions"] or broken_expectations(cause) else None),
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
    known_hosts = tuple(sorted(host for host in hosts if host in run.hosts))
    return Root(finding["check"], subject, known_hosts, thresholds, run.has_watched, definition=finding["values"].get("definition", ""))


def _without_old_entries(log: IncidentLog, now: datetime) -> IncidentLog:
    """Drop old runs and old ended incidents, so that the file stays small."""
    recent = sorted((incident.ended, incident.id) for incident in log.incidents if incident.ended and now - incident.ended < _KEPT)
    kept_ids = {incident_id for _ended, incident_id in recent[-_MAX_ENDED:]}
    incidents = [incident for incident in log.incidents if not incident.ended or incident.id in kept_ids]
    return replace(log, incidents=incidents, runs=[run for run in log.runs if now - run.finished < _KEPT][-_MAX_RUNS:])
