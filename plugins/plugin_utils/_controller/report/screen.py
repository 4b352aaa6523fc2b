# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Terminal report for the operator on call.

It shows the causes, the functions, and then warnings and gaps, and its length does not grow with the fleet. The verbose screen (-v) cuts
no list of causes or warnings, and adds symptoms, statistics, unrelated changes and next steps.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence, Sized
from operator import itemgetter

from msgspec import Struct
from rich.cells import cell_len

from ..diagnosis.check_descriptions import label, not_checked, perhaps_from, why
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.cloud_functions import WHY_IDLE
from ..diagnosis.entries import age_of, changes_touching, context_lines, impact_of, is_excluded, unresponsive_hosts
from ..diagnosis.verdict import HEALTHY, PARTIAL, can_be_accepted, coverage, has_output, headline, witnesses
from ..grouping import group_by
from ..host_access import FIXES, access_problem, describe_access_problem
from ..record.diagnosis import (
    Diagnosis,
    FindingEntry,
    FunctionStatus,
    IncompleteHost,
    NotChecked,
    Note,
    NumberedCause,
    RecentChange,
    SubjectEntry,
    UnexplainedMessage,
    UnknownGroup,
    WarningGroup,
)
from ..record.playbooks import playbook_named
from ..texts import sentence
from ..texts.clauses import split_details, without_names
from ..texts.plain import hosts, natural_order, plain, shorten, with_short_ids
from ..texts.terms import COLLECTION_STATE_NAMES, FUNCTION_NAMES, FUNCTION_STATE_NAMES
from .terminal_page import TerminalPage

_MAX_FULL_CAUSES = 3  # causes with all their lines
_MAX_LISTED_CAUSES = 6  # causes with title and advice; any further causes share one line
_MAX_FINDINGS = 3  # per cause
_MAX_PAIRS = 4  # with more pairs of hosts, only the senders are listed
_MAX_TITLE_LINES = 4  # on a narrow screen
_MAX_DETAIL_LINES = 4  # a quoted message ends with its exception, which is the most useful part
# Addresses are masked so that hosts with the same error are grouped.
_ADDRESS = re.compile(r"(?<= port )\d+|\b(?:\d{1,3}\.){3}\d{1,3}\b|\b[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){3,7}\b")
_MAX_SUSPECTS = 2  # unevaluated checks that could explain a cause
_MAX_UNRESPONSIVE_LINES = 2  # distinct reasons why hosts did not respond
_MAX_UNKNOWN_REASONS = 2
_MAX_WARNINGS = 3
_MAX_WARNING_LINES = 3  # without a cause, warnings are the only lead
_MAX_TOOL_ERRORS = 3
_MAX_GAPS = 3  # reasons why a run is incomplete
_MAX_NOTES = 2
_MAX_QUOTES = 2  # log messages per cause
_MAX_UNEXPLAINED = 3
_MAX_CHANGES = 2  # per cause
_MAX_RECENT_CHANGES = 10  # on the verbose screen
# In the order in which the states are listed.
_FUNCTION_STYLES = {
    "broken": "red",
    "unknown": "yellow",
    "degraded": "yellow",
    "seen_working": "green",
    "not_tested": "",
    "left_out": "dim",
    "not_offered": "dim",
}
_HEADLINES = {"fail": (" !! ", "red"), "unknown": (" ?  ", "yellow"), "warn": (" ~  ", "yellow"), "pass": (" ok ", "green")}


def screen(diagnosis: Diagnosis, width: int = 100, colour: bool = False, report: str = "", is_verbose: bool = False) -> str:
    """Render a diagnosis as newline-terminated text for a terminal of `width` columns.

    Args:
        report: The path of the full report, in a form that the reader can open; "" leaves it out.
    """
    return _Screen(width, colour, is_verbose, CheckDetails.of(diagnosis)).draw(diagnosis, report)


class _FindingLine(Struct, frozen=True):
    """One line under a cause's title: what was found where, and the ID of the check."""

    text: str
    check: str


class _Screen(TerminalPage):
    """The terminal page for a diagnosis."""

    label_width = 7

    def __init__(self, width: int, colour: bool, is_verbose: bool, details: CheckDetails) -> None:
        super().__init__(width, colour, is_verbose)
        self._check_details = details

    def draw(self, diagnosis: Diagnosis, report: str) -> str:
        """Add every part of the screen and return its text; `report` is the path of the full report, or ""."""
        host_counts, check_counts, *duration = coverage(diagnosis)
        self.columns(["Diagnosis", host_counts, check_counts, *(duration if self.is_verbose else ())], "bold")
        changes = diagnosis["changes"]
        if diagnosis["causes"]:
            self._add_causes(diagnosis["causes"], changes)
        else:
            self._add_verdict_without_causes(diagnosis)
        if self.is_verbose:
            self._add_recent_changes(changes)
        has_sections = self.is_verbose or diagnosis["verdict"]["outcome"] not in (HEALTHY, PARTIAL)
        if has_sections:
            self.blank()
        if not playbook_named(diagnosis["kind"]).is_role:  # a single role checks hardly any of the functions
            self._add_functions(diagnosis["functions"], self._reasons_shown(diagnosis))
            if _lacks_traffic(diagnosis):
                self.put("    ", "To test with real packets, run midonet.diagnostics.connectivity.", "dim")
        if has_sections:
            self.blank()
        self._add_errors_gaps_and_notes(diagnosis)
        self._add_footer(diagnosis, report)
        return self.text()

    def _split[Entry](self, entries: Sequence[Entry], limit: int) -> tuple[Sequence[Entry], Sequence[Entry]]:
        """Return (the entries to show, the omitted ones). The verbose screen omits none."""
        return (entries, ()) if self.is_verbose else (entries[:limit], entries[limit:])

    @property
    def _indent(self) -> str:
        """The lead of a line that continues a labelled one."""
        return " " * cell_len(self.label("fix"))

    # ---- the parts, top to bottom

    def _add_causes(self, causes: Sequence[NumberedCause], changes: Sequence[RecentChange]) -> None:
        """Add the top causes in full, the next few in brief, and one line that counts the rest.

        The first few causes that are new since the previous run are shown whatever their rank. To make them stand out, causes that earlier
        runs already saw ("since") and that break no cloud function are then collapsed.
        """
        new_numbers = [cause["number"] for cause in causes if cause["is_new"]][:_MAX_FULL_CAUSES]
        collapsed_numbers = set()
        if new_numbers:
            collapsed_numbers = {cause["number"] for cause in causes if cause["since"] and not cause["impact"]["functions"]}
        omitted_symptom_counts = []
        for cause in causes:
            number = cause["number"]
            self.blank()
            if self.is_verbose:
                self._add_full_cause(cause, changes)
            elif number > _MAX_LISTED_CAUSES and number not in new_numbers:
                omitted_symptom_counts.append(cause["explains"]["findings"])
            elif number in collapsed_numbers:
                self._add_old_cause(cause)
            elif number <= _MAX_FULL_CAUSES:
                self._add_full_cause(cause, changes)
            else:
                self._add_short_cause(cause)
        if omitted_symptom_counts:
            self.blank()
            cause_count = len(omitted_symptom_counts)
            text = sentence(
                t"and {cause_count:more cause} in the report, explaining {sum(omitted_symptom_counts):failure}",
                t"and {cause_count:more cause} in the report",
            )
            self.put(" … ", text, "red")

    def _add_verdict_without_causes(self, diagnosis: Diagnosis) -> None:
        """Add the headline for a run that found no cause, followed by its scope, its coverage gaps and any unexplained log messages."""
        verdict = diagnosis["verdict"]
        status, sentence = headline(diagnosis)
        lead, style = _HEADLINES[status]
        if verdict["scope"]:
            sentence += f" {_as_sentence(plain(verdict['scope']))}"
        self.put(lead, sentence, style)
        gaps, omitted = self._split(verdict["not_checked"], _MAX_GAPS)
        for gap in gaps:
            self.put("    ", plain(gap["text"]), max_lines=_MAX_DETAIL_LINES)
            self.fix(gap["fix"])
        self._more_in_report("    ", omitted)
        if can_be_accepted(diagnosis):
            self.put("    ", "-e midonet_accept_incomplete=true makes this exit code 0.", "dim")
        self._add_unexplained_messages(diagnosis["unexplained"])

    def _add_full_cause(self, cause: NumberedCause, changes: Sequence[RecentChange]) -> None:
        """Add a cause with its evidence, impact, proof and fix."""
        start = len(self.lines)
        self._add_title(cause)
        are_findings_named = cause["grouped_by"] == "decision" and not self.is_verbose  # the details list these expectations
        named_checks = self._add_details(cause, [] if are_findings_named else self._finding_lines(cause))
        for quote in cause["quotes"][:_MAX_QUOTES]:
            self.put(self.label("log"), plain(quote["title"]))  # not shortened, because the exception comes last
        for change in _related_changes(cause, changes)[:_MAX_CHANGES]:
            self.put(self.label("change"), plain(change["text"]), max_lines=2)
        self._add_suspects(cause, _MAX_SUSPECTS)
        self._add_impact(cause)
        if self.is_verbose:
            self._add_symptoms(cause)
        self._add_check_ids(cause, start, named_checks)
        self._add_advice(cause)

    def _add_short_cause(self, cause: NumberedCause) -> None:
        """Add a lower-ranked cause without its single findings, log messages and changes."""
        start = len(self.lines)
        self._add_title(cause)
        self._add_details(cause, findings=())
        self._add_suspects(cause, 1)
        self._add_impact(cause)
        self._add_check_ids(cause, start)
        self._add_advice(cause)

    def _add_old_cause(self, cause: NumberedCause) -> None:
        """Add a cause that earlier runs already reported, collapsed to one line each for its title and impact."""
        start = len(self.lines)
        self._add_title(cause, max_lines=1)
        self._add_impact(cause, max_lines=1)
        self._add_check_ids(cause, start)

    def _add_recent_changes(self, changes: Sequence[RecentChange]) -> None:
        """Add a section with the latest changes to the topology, if there are any."""
        if not changes:
            return
        self.blank()
        self.put("    ", "Changed in the topology in the last hour", "bold")
        for change in changes[:_MAX_RECENT_CHANGES]:
            self.put("    - ", with_short_ids(plain(change["text"])), max_lines=2)
        self._more_in_report("    ", changes[_MAX_RECENT_CHANGES:])

    def _add_functions(self, functions: Sequence[FunctionStatus], reasons_shown: tuple[str, ...]) -> None:
        """Add the network functions, such as DHCP, the worst first. Those with the same state and detail share a line."""
        by_state = group_by(functions, itemgetter("state"))
        labels = {state: FUNCTION_STATE_NAMES[state] for state in _FUNCTION_STYLES if state in by_state}
        label_width = max([self.label_width - 1, *map(cell_len, labels.values())])
        for state, state_label in labels.items():
            for detail, alike in group_by(by_state[state], lambda function: self._function_detail(function, reasons_shown)).items():
                names = ", ".join(FUNCTION_NAMES[function["name"]] for function in alike)
                text = sentence(t"{names} — {detail}", t"{names}")
                self.put(f"    {state_label:<{label_width}}  ", text, _FUNCTION_STYLES[state], _MAX_DETAIL_LINES)

    def _function_detail(self, function: FunctionStatus, reasons_shown: tuple[str, ...]) -> str:
        """Return a function's detail, unless it only says that there was no traffic, or gives a reason that the screen has elsewhere."""
        detail = function["detail"]
        is_merely_idle = detail == WHY_IDLE[function["name"]]
        is_repeated = function["state"] == "unknown" and detail.endswith(reasons_shown)
        return "" if (is_merely_idle or is_repeated) and not self.is_verbose else plain(detail)

    def _reasons_shown(self, diagnosis: Diagnosis) -> tuple[str, ...]:
        """Return the reasons for unevaluated checks that the screen gives, under the headline or at the end."""
        if not has_output(diagnosis):  # each function would list its share of the hosts that the headline names
            return tuple(function["detail"] for function in diagnosis["functions"])
        shown, _omitted = self._split_unevaluated(diagnosis)
        under_headline = [group for group in diagnosis["unknown"] if _is_under_headline(group, diagnosis)]
        return tuple(why(group["reason"]) for group in (*under_headline, *shown))

    def _add_unexplained_messages(self, messages: Sequence[UnexplainedMessage]) -> None:
        """Add the first few recurring log messages that belong to no cause, and the waivers that would accept them."""
        if not messages:
            return
        shown, omitted = self._split(messages, _MAX_UNEXPLAINED)
        self.blank()
        for message in shown:
            self.put(self.label("log"), plain(message["title"]))
            self.fix(message["remedy"])
        self._more_in_report("    ", omitted)
        self.put("    ", "To accept a message, put its line into a file and run with -e midonet_waivers=FILE:", "dim")
        for message in shown:
            self.line("", plain(message["waiver"]))  # not indented, so that it can be pasted into a YAML list of waivers

    def _add_impact(self, cause: NumberedCause, max_lines: int = 3) -> None:
        """Add how long a cause has existed, if that is known, and what it affects."""
        self.put(self.label("impact"), "; ".join(filter(None, (age_of(cause), impact_of(cause)))), max_lines=max_lines)

    def _add_advice(self, cause: NumberedCause) -> None:
        """Add the command that demonstrates the cause and the fix, both unshortened however many causes there are."""
        if cause["proof"]:
            self.line(self.label("prove"), plain(cause["proof"][0]))
            if cause["look_for"]:
                self.put(self._indent, f"look for: {plain(cause['look_for'])}", "dim")
        self.fix(cause["remedy"])

    def _more_in_report(self, lead: str, omitted: Sized) -> None:
        if len(omitted):
            self.put(lead, f"… and {len(omitted):,} more in the report", "dim")

    def _add_title(self, cause: NumberedCause, max_lines: int = _MAX_TITLE_LINES) -> None:
        """Add a cause's number and title, with its certainty in front unless it was observed directly."""
        certainty = cause["certainty"]
        title = plain(cause["title"])
        if certainty != "direct evidence":
            title = f"{certainty} cause: {title}"
        self.put(f" {cause['number']:<2} ", title, "yellow" if certainty == "possible" else "red", max_lines)

    def _add_details(self, cause: NumberedCause, findings: Sequence[_FindingLine]) -> set[str]:
        """Add a cause's details, its first findings and how its hosts differ from others. Return the check IDs that were shown."""
        lead = self.label("detail")
        if cause["details"]:
            self.put(lead, plain("; ".join(cause["details"])), max_lines=_MAX_DETAIL_LINES * len(cause["details"]))
        named_checks = set()
        shown, omitted = self._split(findings, _MAX_FINDINGS)
        for finding in shown:
            start = len(self.lines)
            self.put(lead, finding.text, max_lines=2)
            if finding.check not in named_checks and self.annotate(start, finding.check):
                named_checks.add(finding.check)
        self._more_in_report(self._indent, omitted)
        for difference in cause["differences"]:
            self.put(lead, f"on {plain(difference['host'])}: {plain(difference['text'])}", max_lines=2)
        return named_checks

    def _add_suspects(self, cause: NumberedCause, limit: int) -> None:
        """Add the inconclusive checks that might explain a cause."""
        for suspect in cause["may_follow_from"][:limit]:
            self.put(self.label("caveat"), perhaps_from(suspect, self._check_details), "yellow", max_lines=3)

    def _add_check_ids(self, entry: NumberedCause | WarningGroup, start: int, named_checks: Collection[str] = ()) -> None:
        """Put the check IDs, which waivers need, beside the lines from index `start`. Only the verbose screen adds lines for them."""
        for check in dict.fromkeys(plain(finding["check"]) for finding in entry["findings"]):
            is_shown = check in named_checks or self.annotate(start, check)
            if self.is_verbose and not is_shown:
                self.line(self.label("check"), check)

    def _finding_lines(self, cause: NumberedCause) -> list[_FindingLine]:
        """Return the lines for those of a cause's findings that add something to its title.

        Findings that repeat the title's message, perhaps with other names in it, share a line that shows just where they were found.
        """
        patterns_in_title = _patterns_in_title(cause)
        repeating = [root for root in cause["findings"] if _message_pattern(root) in patterns_in_title]
        others = [root for root in cause["findings"] if _message_pattern(root) not in patterns_in_title]
        lines = []
        for check, roots in group_by(repeating, itemgetter("check")).items():
            subjects = [root["subject"] for root in roots]
            is_all_in_title = _names_hosts(cause["description"], subjects) and all(_has_message(cause, root["message"]) for root in roots)
            if not is_all_in_title:
                lines.append(_FindingLine(f"found on {_places(subjects)}", plain(check)))
        for (message, check), roots in group_by(others, itemgetter("message", "check")).items():
            subjects = [root["subject"] for root in roots]
            is_located = len(subjects) == 1 and _names_hosts(message, subjects)
            places = "" if is_located else _places(subjects)
            text = sentence(t"{places}: {plain(message)}", t"{plain(message)}")
            lines.append(_FindingLine(text, plain(check)))
        return lines

    def _add_symptoms(self, cause: NumberedCause) -> None:
        """Add how many symptoms a cause explains, and a line for those of each check."""
        explains = cause["explains"]
        if explains["findings"]:
            message = sentence(
                t"explains {explains['findings']:failure} on {len(explains['hosts']):host}", t"explains {explains['findings']:failure}"
            )
            self.put(self._indent, message)
        for group in cause["symptoms"]:
            check_label = label(group["check"], self._check_details)
            text = sentence(t"{check_label}: {group['count']} on {hosts(group['hosts'])}", t"{check_label}: {group['count']}")
            self.put(f"{self._indent}- ", text, "dim")

    def _add_errors_gaps_and_notes(self, diagnosis: Diagnosis) -> None:
        """Add everything besides the causes: internal errors, coverage gaps, warnings, notes and the number of waived findings.

        Warnings get more detail when there is no cause. Unexplained log messages appear here only when there is one, because otherwise they
        follow the headline.
        """
        for error in diagnosis["tool_errors"][:_MAX_TOOL_ERRORS]:
            self.put(" !! ", f"internal error: {plain(error)}", "magenta", max_lines=2)
        self.more(" !! ", diagnosis["tool_errors"][_MAX_TOOL_ERRORS:], "magenta")
        without_output = unresponsive_hosts(diagnosis)
        self._add_unresponsive_hosts([host for host in without_output if not is_excluded(host)], diagnosis)
        self._add_excluded_hosts([host["host"] for host in without_output if is_excluded(host)], diagnosis)
        self._add_unevaluated_checks(diagnosis)
        unread = diagnosis["coverage"]["unread"]  # the parts of the record that could not be read
        if unread:
            problem = plain(unread[0])
            text = sentence(
                t"the record could not be read completely: {problem} (and {len(unread) - 1} more)",
                t"the record could not be read completely: {problem}",
            )
            self.put(" ?  ", text, "yellow", max_lines=2)
        self._add_warnings(diagnosis["warnings"], with_details=self.is_verbose or not diagnosis["causes"])
        if diagnosis["causes"] and diagnosis["unexplained"]:
            first, *others = diagnosis["unexplained"]
            title = plain(first["title"])
            text = sentence(t"unexplained, with {len(others)} more in the report: {title}", t"unexplained: {title}")
            self.put(" ~  ", text, max_lines=_MAX_WARNING_LINES)
        for line in context_lines(diagnosis):
            self.put(" -  ", plain(line))
        self._add_notes(diagnosis["notes"], is_complete=self.is_verbose or bool(diagnosis.get("selection")))
        waived = diagnosis["waived"]
        if waived:
            until = min(finding["waiver"]["until"] for finding in waived if finding["waiver"])
            self.put(" -  ", sentence(t"{len(waived):finding} waived; the first waiver expires on {plain(until)}"), "dim", max_lines=1)

    def _add_notes(self, notes: Sequence[Note], is_complete: bool) -> None:
        """Add the first few notes. Their advice, and notes that are only statistics, need `is_complete`: -v or selected checks."""
        relevant = [note for note in notes if is_complete or not self._check_details[note["check"]].statistics]
        shown, omitted = self._split(relevant, _MAX_NOTES)
        for note in shown:
            advice = plain(note["remedy"]) if is_complete else ""
            self.put(" -  ", f"{plain(note['message'])}. {advice}", "dim", max_lines=_MAX_DETAIL_LINES)
        self._more_in_report(" -  ", omitted)

    def _add_unresponsive_hosts(self, unresponsive: Sequence[IncompleteHost], diagnosis: Diagnosis) -> None:
        """Add the hosts that did not respond, grouped by their error with host names and addresses masked.

        After the first few groups, a group is shown only if it has a new kind of access problem; the others share a summary line. Each
        kind's fix is shown once, unless the coverage gaps under the headline already gave it or the host is simply unreachable ("silent").
        """
        hosts_with_fix = {host for gap in _gaps_under_headline(diagnosis) for host in gap["hosts"]}
        by_reason: dict[tuple[str, str], list[IncompleteHost]] = {}
        for entry in unresponsive:
            masked_reason = _ADDRESS.sub("…", entry["reason"].replace(entry["host"], "…"))
            by_reason.setdefault((entry["state"], masked_reason), []).append(entry)
        omitted = []
        shown_problems: set[str | None] = set()
        for number, ((state, masked_reason), entries) in enumerate(by_reason.items()):
            problem = access_problem(state, entries[0]["reason"])
            if number < _MAX_UNRESPONSIVE_LINES or problem not in shown_problems:
                self.put(" !  ", _unresponsive_text(state, masked_reason, entries), "yellow", max_lines=2)
                is_fix_shown = entries[0]["host"] in hosts_with_fix or problem in shown_problems
                if problem and problem != "silent" and not is_fix_shown:
                    self.fix(FIXES[problem])
                shown_problems.add(problem)
            else:
                omitted += [entry["host"] for entry in entries]
        if omitted:
            text = sentence(t"… and {len(omitted):more host} did not respond for other reasons: {hosts(omitted, 3)}")
            self.put(" !  ", text, "yellow", max_lines=1)

    def _add_excluded_hosts(self, names: Sequence[str], diagnosis: Diagnosis) -> None:
        """Add the hosts for which midonet_skip_evidence leaves no command, unless a gap under the headline names them."""
        text = describe_access_problem("excluded", names)
        if names and all(gap["text"] != text for gap in _gaps_under_headline(diagnosis)):
            self.put(" ?  ", text, "yellow", max_lines=2)

    def _split_unevaluated(self, diagnosis: Diagnosis) -> tuple[Sequence[UnknownGroup], Sequence[UnknownGroup]]:
        """Return the groups of unevaluated checks as (those to list, those to count).

        Groups that only lack an unresponsive host's output ("unresponsive"), or that the headline covers, have their own lines.
        """
        groups = [group for group in diagnosis["unknown"] if not group["unresponsive"] and not _is_under_headline(group, diagnosis)]
        max_groups = _MAX_UNKNOWN_REASONS
        if len(groups) == max_groups + 1:  # one more reason takes little more space than its summary
            max_groups += 1
        return self._split(groups, max_groups)

    def _add_unevaluated_checks(self, diagnosis: Diagnosis) -> None:
        """Add the first few reasons why checks could not be evaluated, and a summary of the rest."""
        shown, omitted = self._split_unevaluated(diagnosis)
        for group in shown:
            self.put(" ?  ", not_checked(group["checks"], hosts(group["hosts"], 3), group["reason"]), "yellow", max_lines=3)
        if omitted:
            names = set().union(*(group["hosts"] for group in omitted))
            checks = set().union(*(group["checks"] for group in omitted))
            text = sentence(
                t"… and {len(checks):check} could not run on {len(names):host}, for {len(omitted):other reason}",
                t"… and {len(checks):check} could not run, for {len(omitted):other reason}",
            )
            self.put(" ?  ", text, "yellow", max_lines=1)

    def _add_warnings(self, warnings: Sequence[WarningGroup], with_details: bool) -> None:
        """Add the first few warnings, including their details if `with_details` is set or they cite a topology change."""
        shown, omitted = self._split(warnings, _MAX_WARNINGS)
        for warning in shown:
            start = len(self.lines)
            self.put(" ~  ", plain(warning["title"]), max_lines=_MAX_WARNING_LINES if with_details else 2)
            if warning["details"] and (with_details or _cites_a_change(warning)):
                self.put("      ", plain("; ".join(warning["details"])), max_lines=_MAX_WARNING_LINES)
            self._add_check_ids(warning, start)
            if self.is_verbose:
                self.fix(warning["remedy"])
        if omitted:
            self.put(" ~  ", sentence(t"… and {len(omitted):more warning} in the report"), "dim")

    def _add_footer(self, diagnosis: Diagnosis, report: str) -> None:
        """Add the next step if the run went wrong or is partial, or all steps on the verbose screen, and then any report's path."""
        lacks_hosts = not diagnosis["causes"] and not all(map(is_excluded, unresponsive_hosts(diagnosis)))
        needs_step = diagnosis["tool_errors"] or lacks_hosts or "selection" in diagnosis
        steps, _omitted = self._split(diagnosis["next"], 1 if needs_step else 0)
        for step in steps:
            self.line("next    ", f"{plain(step['why'])}: {plain(step['action'])}")
        if report:
            self.line("report  ", plain(report))


def _lacks_traffic(diagnosis: Diagnosis) -> bool:
    """Return whether a run is healthy although no traffic has shown any function working."""
    states = {function["state"] for function in diagnosis["functions"]}
    return diagnosis["verdict"]["outcome"] == HEALTHY and "not_tested" in states and "seen_working" not in states


def _gaps_under_headline(diagnosis: Diagnosis) -> Sequence[NotChecked]:
    return [] if diagnosis["causes"] else diagnosis["verdict"]["not_checked"][:_MAX_GAPS]


def _is_under_headline(group: UnknownGroup, diagnosis: Diagnosis) -> bool:
    """Return whether a gap under the headline has the reason and all hosts of a group of unevaluated checks."""
    gaps = _gaps_under_headline(diagnosis)
    return any(gap["text"].endswith(why(group["reason"])) and set(group["hosts"]) <= set(gap["hosts"]) for gap in gaps)


def _names_hosts(text: str, subjects: Sequence[SubjectEntry]) -> bool:
    """Return whether a text names every host and peer of these subjects, one by one or as a list with ranges."""
    names = {subject[part] for subject in subjects for part in ("host", "peer")} - {""}
    words = {word.rstrip(".") for word in re.findall(r"[\w.-]+", text)}
    return names <= words or (len(names) > 1 and hosts(names) in text)


def _places(subjects: Sequence[SubjectEntry]) -> str:
    """List where findings were made: "host → peer", the host, or the subject's name where that alone tells them apart."""
    host_names = {subject["host"] for subject in subjects}
    if all(subject["host"] and subject["peer"] for subject in subjects):
        pairs = natural_order({f"{subject['host']} → {subject['peer']}" for subject in subjects})
        return plain(", ".join(pairs)) if len(pairs) <= _MAX_PAIRS else hosts(host_names)
    if len(host_names) == 1 and len(subjects) > 1:
        return f"{hosts(host_names)} {hosts(subject['name'] for subject in subjects)}".strip()
    return hosts(subject["host"] or subject["name"] for subject in subjects)


def _patterns_in_title(cause: NumberedCause) -> set[str]:
    """Return the messages that a cause's title and details already give, without their names."""
    return {_message_pattern(root) for root in cause["findings"] if _has_message(cause, root["message"])}


def _has_message(cause: NumberedCause, message: str) -> bool:
    return all(clause in cause["description"] for clause in split_details(message))


def _message_pattern(finding: FindingEntry) -> str:
    """Return a finding's message without its host, peer and subject names, so that the same message on other hosts compares equal."""
    return without_names(finding["message"], (finding["subject"][part] for part in ("host", "peer", "name")))


def _cites_a_change(cause_or_warning: NumberedCause | WarningGroup) -> bool:
    """Return whether the first finding of a cause or warning already cites the topology change behind it."""
    return bool(cause_or_warning["findings"][0]["values"].get("changed"))


def _related_changes(cause: NumberedCause, changes: Sequence[RecentChange]) -> list[RecentChange]:
    """Return the recent topology changes to the objects of a cause, unless it already cites a change.

    ZooKeeper's transaction log has many events, so these count only if they removed or replaced a value or are about agents.
    """
    if _cites_a_change(cause):
        return []
    relevant = []
    for change in changes_touching([cause], changes):
        is_from_log = bool(change.get("time"))
        if not is_from_log or change["previous_value"] or change["kind"] == "host":  # NSDB's "host" objects represent agents
            relevant.append(change)
    return relevant


def _unresponsive_text(state: str, masked_reason: str, entries: Sequence[IncompleteHost]) -> str:
    """Describe a group of hosts that did not respond for the same reason.

    A single host is shown with its exact error, and whether other hosts can reach it. Several hosts share `masked_reason`, the error
    without host names and addresses.
    """
    is_single = len(entries) == 1
    text = f"{COLLECTION_STATE_NAMES[state]}: {hosts(entry['host'] for entry in entries)}"
    reason = entries[0]["reason"] if is_single else masked_reason
    if reason:
        text += f": {shorten(plain(reason), 100)}"
    if is_single:
        text += f"; {witnesses(entries[0])}"
    return text


def _as_sentence(clause: str) -> str:
    return f"{clause[:1].upper()}{clause[1:]}."
