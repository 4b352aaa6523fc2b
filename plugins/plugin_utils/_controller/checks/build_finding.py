# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a check's result for one subject into a finding, with its message, remedy, values and evidence."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from operator import attrgetter
from typing import Any

from ..model import (
    BLOCKER,
    CONSEQUENCE,
    LAST_ERROR,
    SAMPLE_HOSTS,
    TRANSITIONAL_STATE,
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
from .expression import Frame, field_of
from .subject_result import SubjectResult, crash_reason, evidence_of

_MAX_SUSPECTS = 3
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


def _mark_thin_sample(finding: Finding, result: SubjectResult) -> None:
    """Mark a failure that has lost fewer packets than the minimum of its check's `sample`, so that it is sampled again.

    Until then it is a warning, unless it has lost several packets and they are at least half of all.
    """
    sample = result.check.sample
    if sample is None or finding.status != "fail":
        return
    lost, minimum, total = map(result.count, (sample.lost, sample.minimum, sample.total))
    if lost is None or minimum is None or lost >= minimum:
        return
    finding.state = "thin"
    finding.sample = ThinSample(lost, minimum, is_running_count=sample.total is None)
    has_lost_most = total is not None and lost > 1 and 2 * lost >= total
    if not has_lost_most:
        finding.status = "warn"


def finding_of(result: SubjectResult) -> Finding:
    """Build the full finding, with message, remedy, values and evidence. If that crashes, return a finding with status error."""
    try:
        return _build_finding(result)
    except Exception as error:  # the other subjects are still reported
        return crash_finding(result.check, result.host, error)


def crash_finding(check: Check, host: str, error: Exception) -> Finding:
    """Return a finding with status error for a check that raised an exception. `host` is empty for the whole fleet."""
    return Finding(
        check.id, Subject(check.definition.subject.kind, host), "error", check.layer, check.assertion, reason=crash_reason(error)
    )


def _build_finding(result: SubjectResult) -> Finding:
    """Build the full finding for a result: its message, remedy, values and evidence.

    Expressions record every value that they read in the frame, and these become the finding's values.
    """
    check, frame = result.check, result.frame
    finding = Finding(check.id, result.subject(), result.status, check.layer, check.assertion, reason=result.reason)
    finding.failed_command, finding.has_no_subjects = result.failed_command, result.has_no_subjects
    # A skip, a crash or missing data comes with a reason.
    is_decided_by_condition = not result.reason and result.status in check.messages
    is_doubt = is_decided_by_condition and result.status == "unknown"
    if is_decided_by_condition:
        _add_message(finding, check, frame)
    if result.status in ("fail", "warn", "info") or is_doubt:
        _read_declared_fields(check, frame)
    _overrule_by_observed_traffic(finding, frame)
    _mark_for_escalation(finding, check, frame)
    finding.values = result.values()
    finding.state = _state_of(finding, is_doubt)
    _mark_thin_sample(finding, result)
    finding.evidence = evidence_of(result)
    if check.definition.log and finding.status == "fail":
        _add_last_error(finding, result)
        _add_blocker(finding, result)
    if finding.status in ("fail", "warn") or is_doubt:
        _add_suspects(finding, result)
    return finding


def _state_of(finding: Finding, is_doubt: bool) -> FindingState:
    """Return the state of a new finding. A doubt is a status that the check's `unknown_when` decided."""
    if is_doubt:
        is_about_traffic = SAMPLE_HOSTS in finding.values or finding.subject.kind == "flow"
        return "inconclusive" if is_about_traffic or finding.may_be_outage else "doubtful"
    if finding.status == "unknown":
        return "no_evidence"
    return "transitional" if TRANSITIONAL_STATE in finding.values else "definite"


def _add_message(finding: Finding, check: Check, frame: Frame) -> None:
    """Fill in a finding's message and remedy, after one of the check's conditions, such as `fails_when`, has decided its status.

    For `unknown_when`, the message also serves as the reason. The values that the texts read are recorded in the frame for the report to
    show, unless that would change what a reader of the finding sees.
    """
    status = finding.status
    wording = Frame(frame.variables, frame.thresholds, frame.entry)
    finding.message = check.messages[status].render(wording)
    if status in check.remedies:
        finding.remedy = check.remedies[status].render(wording)
    if status == "unknown":
        finding.reason = finding.message
    for path, value in wording.values_read.items():
        if path not in check.reserved_names:
            frame.values_read[path] = value


def _read_declared_fields(check: Check, frame: Frame) -> None:
    """Read the fields that the check keeps and those that readers need.

    Reading a field records it in the frame, from which the finding later gets its values.
    """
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


def _add_last_error(finding: Finding, result: SubjectResult) -> None:
    """Add the last error in the service's own log to a failure, and prefer that error's remedy."""
    error = _entry_of_service(result, "last_words")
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


def _add_blocker(finding: Finding, result: SubjectResult) -> None:
    """Add to a service's failure the first problem that keeps the service from starting or serving, if one is known.

    This blocker describes the present state, so its remedy replaces any remedy that came from the log.
    """
    blocked = _entry_of_service(result, "obstacles")
    if blocked is None:
        return
    blocker = blocked.obstacle
    if blocker.remedy:
        # Backticks mark commands to paste. The remedy may contain a process name, which must not be able to pose as one.
        finding.remedy = blocker.remedy.replace("`", "'")
    finding.message += f"; {blocker.reason}"
    finding.values[BLOCKER] = blocker.reason
    finding.evidence = tuple(dict.fromkeys([*finding.evidence, Evidence(blocker.host, blocker.item)]))


def _add_suspects(finding: Finding, result: SubjectResult) -> None:
    """Begin the remedy of a loss with the settings of its hosts that may drop that traffic."""
    wanted = result.check.definition.suspects
    if wanted is None or (wanted.unless and field_of(result.frame.entry, wanted.unless)):
        return
    hosts = dict.fromkeys(filter(None, (finding.subject.host, finding.subject.peer)))
    suspects = (suspect for host in hosts for suspect in _entries_of_host(result, "suspects", host) if suspect.traffic in wanted.traffic)
    settings = list(dict.fromkeys(f"{suspect.setting} of {suspect.host}" for suspect in suspects))
    if not settings:
        return
    named = listed(settings[:_MAX_SUSPECTS])
    if finding.status == "unknown":
        finding.remedy = advice(t"first rule out {named}, which may drop these packets, or {finding.remedy:remedy}")
    else:
        finding.remedy = advice(t"First rule out {named}, which may drop these packets. {finding.remedy:remedy}")


def _entries_of_host(result: SubjectResult, fact: str, host: str) -> Sequence[Any]:
    """Return a host's entries in a fleet fact that is sorted by host."""
    entries: Sequence[Any] = result.context.variables["fleet"].get(fact) or ()
    return entries[bisect_left(entries, host, key=attrgetter("host")) : bisect_right(entries, host, key=attrgetter("host"))]


def _entry_of_service(result: SubjectResult, fact: str) -> Any:
    """Look up the result's host and service in a fleet fact, or return None if there is no such entry.

    The service is the one in the check's `log` key. `fact` must name a list that is sorted by host.
    """
    for entry in _entries_of_host(result, fact, result.host):
        if entry.service == result.check.definition.log:
            return entry
    return None
