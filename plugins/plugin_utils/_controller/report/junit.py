# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render findings as JUnit XML: one suite per layer, one case per check and host role, and suites for the verdict and the functions.

Symptoms and unexplained log messages become skipped cases, so a pipeline only shows the causes, and what they break, as failures.
"""

from __future__ import annotations

import io
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping

from junitparser import Error, Failure, JUnitXml, Skipped, SystemOut, TestCase, TestSuite
from msgspec import Struct, field

from ..diagnosis.check_descriptions import perhaps_from, why
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import FindingKey, cause_titles, describe_function, entry_key, finding_key
from ..diagnosis.verdict import HEALTHY, INCOMPLETE, last_line
from ..model import EXPECTATIONS_CHECK, LAYERS, Finding, Subject, UnreportedCount
from ..record.diagnosis import Diagnosis, ExpectationEntry, FunctionStatus
from ..texts.plain import plain

# The JUnit element for each outcome, in order of precedence. "broke" is an internal error, and "explained" is a symptom of a cause.
_ELEMENT_BY_OUTCOME: dict[str, type[Failure | Error | Skipped | SystemOut] | None] = {
    "failed": Failure,
    "broke": Error,
    "explained": Skipped,
    "unexplained": Skipped,
    "not checked": Skipped,
    "waived": Skipped,
    "warned": SystemOut,
    "noted": SystemOut,
    "pass": None,
    "not applicable": Skipped,
}
_OUTCOME_OF_STATUS = {"unknown": "not checked", "warn": "warned"}  # outcomes that the status alone decides
_OUTCOME_OF_EXPECTATION = {"met": "noted", "broken": "failed", "waived": "waived", "unknown": "not checked", "left_out": "not checked"}
_MAX_LINES = 50  # per case


class _Case(Struct):
    """The outcomes of one check on the hosts of one role."""

    counts: Counter[str] = field(default_factory=Counter)
    lines: dict[str, list[str]] = field(default_factory=dict)
    cause_title: str = ""  # of the first root cause that includes one of this case's findings

    def add(self, outcome: str, line: str, number: int = 1) -> None:
        """Count `number` findings with this outcome, and keep their description unless it is a duplicate or over the limit."""
        self.counts[outcome] += number
        lines = self.lines.setdefault(outcome, [])
        if len(lines) < _MAX_LINES and line not in lines:
            lines.append(line)

    def is_full(self, outcome: str) -> bool:
        """Return whether the case already has the maximum number of lines for this outcome."""
        return len(self.lines.get(outcome, ())) == _MAX_LINES

    @property
    def outcome(self) -> str:
        """The outcome of the whole case: the one with the highest precedence among its findings."""
        return next(outcome for outcome in _ELEMENT_BY_OUTCOME if self.counts[outcome])


def junit(diagnosis: Diagnosis, findings: Iterable[Finding], roles: Mapping[str, str], unreported: Iterable[UnreportedCount] = ()) -> str:
    """Render a run's findings as a JUnit XML document.

    Args:
        diagnosis: Supplies the causes, the state of the cloud's functions, and internal errors.
        roles: The role of each host, such as "compute", by host name.
        unreported: Counts of the passed and skipped subjects that are not in `findings`.
    """
    report = JUnitXml("Diagnosis")
    report.add_testsuite(_verdict_suite(diagnosis))
    for layer, cases in _suites(diagnosis, findings, roles, unreported).items():
        if not cases:
            continue
        suite = _empty_suite(layer, diagnosis)
        suite.add_testcases([_test_case(check, f"midonet.{layer}.{role}", case) for (check, role), case in sorted(cases.items())])
        report.add_testsuite(suite)
    report.update_statistics()
    document = io.BytesIO()
    report.write(document, pretty=True)
    return document.getvalue().decode()


def _empty_suite(name: str, diagnosis: Diagnosis) -> TestSuite:
    """Return a suite without cases that has the time of the evidence."""
    suite = TestSuite(name)
    if collected := diagnosis["times"].get("collected"):
        suite.timestamp = plain(collected)[:19]  # JUnit's schema allows no time zone
    return suite


def _verdict_suite(diagnosis: Diagnosis) -> TestSuite:
    """Return the suite whose only case follows the exit code: an error for 4, a failure for 2, and a pass only for a healthy cloud."""
    verdict = diagnosis["verdict"]
    line = plain(last_line(diagnosis))
    case = TestCase("verdict", "midonet.verdict")
    if verdict["tool_failed"]:
        case.result = [Error(line)]
    elif verdict["exceeded"]:
        case.result = [Failure(line)]
    elif verdict["outcome"] != HEALTHY:
        case.result = [Skipped(line)]
    case.system_out = "\n".join([line, *(plain(gap["text"]) for gap in verdict["not_checked"][:_MAX_LINES])])
    suite = _empty_suite("verdict", diagnosis)
    suite.add_property("outcome", verdict["outcome"])
    suite.add_property("source", verdict["source"])
    suite.add_testcase(case)
    return suite


def _suites(
    diagnosis: Diagnosis, findings: Iterable[Finding], roles: Mapping[str, str], unreported: Iterable[UnreportedCount]
) -> dict[str, dict[tuple[str, str], _Case]]:
    """Group the findings into test cases, as {layer: {(check ID, host role): case}}.

    Extra suites hold the operator's "expectations", the state of the cloud's functions ("functions") and internal errors ("tool").

    Args:
        roles: The role of each host. Findings without a known host get the role "fleet".
        unreported: Counts of passed and skipped subjects. A placeholder finding is used to classify each count.
    """
    root_titles, symptom_titles = _root_and_symptom_titles(diagnosis)
    caveats = _caveats(diagnosis)
    unexplained = _unexplained_findings(diagnosis)
    accepted = _accepted_failures(diagnosis)
    suites: dict[str, dict[tuple[str, str], _Case]] = {name: defaultdict(_Case) for name in (*LAYERS, "expectations", "functions", "tool")}
    for counted in unreported:
        example = Finding(counted.check, Subject("fleet"), counted.status, counted.layer, "", reason=counted.reason)
        suites[counted.layer][counted.check, counted.role].add(*_outcome_and_description(example, symptom_titles, caveats), counted.number)
    for finding in (finding for finding in findings if finding.check != EXPECTATIONS_CHECK):
        role = roles.get(finding.subject.host, "fleet")
        case = suites[finding.layer][finding.check, role]
        case.cause_title = case.cause_title or root_titles.get(finding_key(finding), "")
        outcome = None if finding.waiver else _OUTCOME_OF_STATUS.get(finding.status)
        if finding.status == "fail" and finding_key(finding) in accepted:
            case.add("not checked", f"{finding.subject}: {finding.message}")
        elif outcome == "warned" and finding_key(finding) in unexplained:
            case.add("unexplained", f"{finding.subject.host}: {finding.message}")
        elif outcome and case.is_full(outcome):  # avoids formatting a line that would be dropped
            case.counts[outcome] += 1
        else:
            case.add(*_outcome_and_description(finding, symptom_titles, caveats))
    for suite, key, outcome, description in _results_of_the_run(diagnosis, symptom_titles):
        suites[suite][key].add(outcome, description)
    return suites


def _results_of_the_run(diagnosis: Diagnosis, symptom_titles: Mapping[FindingKey, str]) -> Iterator[tuple[str, tuple[str, str], str, str]]:
    """Yield (suite, case, outcome, description) for each expectation, cloud function and internal error."""
    for expectation in diagnosis.get("expectations", ()):
        yield "expectations", (expectation["name"], "fleet"), *_expectation_outcome(expectation, symptom_titles)
    for function in diagnosis["functions"]:
        yield "functions", (function["name"], "fleet"), _function_outcome(function), describe_function(function)
    for error in diagnosis["tool_errors"]:
        yield "tool", ("internal_errors", "tool"), "broke", error


def _unexplained_findings(diagnosis: Diagnosis) -> set[FindingKey]:
    return {entry_key(entry) for message in diagnosis["unexplained"] for entry in message["findings"]}


def _accepted_failures(diagnosis: Diagnosis) -> set[FindingKey]:
    """Return the failures that midonet_accept_incomplete has let pass, such as a host that merely did not respond."""
    verdict = diagnosis["verdict"]
    is_accepted = verdict["outcome"] == INCOMPLETE and not verdict["exceeded"] and verdict["threshold"] != "never"
    return set(map(entry_key, diagnosis["unconfirmed"])) if is_accepted else set()


def _function_outcome(function: FunctionStatus) -> str:
    """Return the test outcome for a network function, such as DHCP or metadata.

    A function that the user requires (midonet_require) fails unless it was seen working. "noted" is a pass that also prints its text.
    """
    if function["state"] == "seen_working":
        return "noted"
    if function["required"] or function["causes"]:
        return "failed"
    return {"not_tested": "noted", "degraded": "noted", "not_offered": "not applicable"}.get(function["state"], "not checked")


def _expectation_outcome(expectation: ExpectationEntry, symptom_titles: Mapping[FindingKey, str]) -> tuple[str, str]:
    """Return an expectation's test outcome and description. A broken one fails even as a symptom, because the operator asked about it."""
    cause = symptom_titles.get((EXPECTATIONS_CHECK, Subject("expectation", name=expectation["name"])))
    advice = f"follows from: {cause}" if cause else expectation["remedy"] and f"fix: {expectation['remedy']}"
    return _OUTCOME_OF_EXPECTATION[expectation["state"]], "; ".join(filter(None, (expectation["message"], advice)))


def _root_and_symptom_titles(diagnosis: Diagnosis) -> tuple[dict[FindingKey, str], dict[FindingKey, str]]:
    """Return two mappings from a finding to the title of its cause: one for root findings, and one for symptoms."""
    roots = {entry_key(root): cause["title"] for cause in diagnosis["causes"] for root in cause["findings"]}
    return roots, {key: title for key, title in cause_titles(diagnosis).items() if key not in roots}


def _caveats(diagnosis: Diagnosis) -> dict[FindingKey, str]:
    """Map the root findings of each uncertain cause to a phrase naming the first inconclusive check that might explain it."""
    caveats: dict[FindingKey, str] = {}
    for cause in diagnosis["causes"]:
        if cause["may_follow_from"]:
            roots = map(entry_key, cause["findings"])
            caveats.update(dict.fromkeys(roots, perhaps_from(cause["may_follow_from"][0], CheckDetails.of(diagnosis))))
    return caveats


def _outcome_and_description(
    finding: Finding, symptom_titles: Mapping[FindingKey, str], caveats: Mapping[FindingKey, str]
) -> tuple[str, str]:
    """Return a finding's test outcome (a key of _ELEMENT_BY_OUTCOME) and a one-line description.

    Args:
        symptom_titles: The title of each symptom's cause. Symptoms count as "explained", so that only causes fail a pipeline.
        caveats: For the findings of uncertain causes, a phrase naming a check that might explain them.
    """
    if finding.status == "pass":
        return "pass", ""
    where = str(finding.subject)
    if finding.status == "error":
        return "broke", f"{where}: {finding.reason}"
    if finding.status == "unknown":
        return "not checked", f"{where}: {why(finding.reason)}"
    if finding.status == "skipped":
        return "not applicable", finding.reason
    if finding.waiver:
        return "waived", f"{where}: until {finding.waiver.until}: {finding.waiver.reason}"
    if finding.status == "info":
        return "pass", ""
    description = f"{where}: {finding.message}"
    if finding.status == "warn":
        return "warned", description
    key = finding_key(finding)
    if key in symptom_titles:
        return "explained", f"follows from: {symptom_titles[key]}"
    if finding.remedy:
        description += f"; fix: {finding.remedy}"
    if key in caveats:
        description += f"; {caveats[key]}"
    return "failed", description


def _test_case(check: str, class_name: str, case: _Case) -> TestCase:
    """Build the JUnit element for a case, listing only the findings whose outcome has the highest precedence.

    Texts go through plain(), because junitparser does not escape the characters that XML forbids.
    """
    test_case = TestCase(plain(check), plain(class_name))
    outcome = case.outcome
    element = _ELEMENT_BY_OUTCOME[outcome]
    if element is None:
        return test_case
    number = case.counts[outcome]
    count_prefix = _count_prefix(outcome, number, case.counts.total())
    lines = list(map(plain, case.lines[outcome]))
    if case.is_full(outcome) and number > len(lines):
        lines.append(f"… and {number - len(lines):,} more")
    if element is SystemOut:
        test_case.system_out = "\n".join([count_prefix, *lines])
        return test_case
    summary = plain(case.cause_title) if outcome == "failed" and case.cause_title else lines[0]
    result = element(count_prefix + summary)
    result.text = "\n".join(lines)
    test_case.append(result)
    return test_case


def _count_prefix(outcome: str, number: int, total: int) -> str:
    if outcome == "noted":
        return "passed: "
    if outcome == "not applicable":
        return "not applicable: "
    return f"{number:,} of {total:,} {'crashed' if outcome == 'broke' else outcome}: "
