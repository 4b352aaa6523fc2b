# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Terminal report for the operator on call.

It shows coverage, causes and fixes, gaps, and next steps, and its length does not grow with the fleet.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from operator import attrgetter, itemgetter

from msgspec import Struct
from msgspec.structs import replace
from rich.cells import cell_len

from ..diagnosis.check_descriptions import label, not_checked, perhaps_from
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import age_of, changes_touching, context_lines, impact_of, unresponsive_hosts
from ..diagnosis.types import (
    Diagnosis,
    FindingEntry,
    FunctionStatus,
    IncompleteHost,
    MessageEntry,
    NumberedCause,
    RecentChange,
    SubjectEntry,
    UnexplainedMessage,
    WarningGroup,
)
from ..diagnosis.verdict import coverage, headline, witnesses
from ..host_access import access_problem
from ..record.playbooks import playbook_named
from ..texts import t
from ..texts.clauses import split_details, without_names
from ..texts.plain import hosts, plain, shorten, with_short_ids, wrap
from ..topology.model import group_by
from .terminal_page import TerminalPage

_MAX_FULL_CAUSES = 3  # causes with all their lines
_MAX_LISTED_CAUSES = 6  # causes with title and advice; any further causes share one line
_FINDING_LINES_BY_CAUSE_COUNT = {1: 6, 2: 4}  # how many finding lines each cause gets, by the number of causes
_MIN_FINDING_LINES = 2
_MAX_TITLE_LINES = 4  # on a narrow screen
_MAX_DETAIL_LINES = 4  # a quoted message ends with its exception, which is the most useful part
# Addresses are masked so that hosts with the same error are grouped.
_ADDRESS = re.compile(r"\b(?:\d{1,3}\.){3}\d{1,3}\b|\b[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){3,7}\b")
_MAX_KINDS = 4  # kinds of symptoms per cause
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
_MAX_CHANGES = 3
_MIN_TABLE_WIDTH = 72
_FUNCTION_STYLES = {"seen_working": "green", "configured": "", "broken": "red", "unknown": "yellow"}
_HEADLINES = {"fail": (" !! ", "red"), "unknown": (" ?  ", "yellow"), "warn": (" ~  ", "yellow"), "pass": (" ok ", "green")}


def screen(diagnosis: Diagnosis, width: int = 100, colour: bool = False, report: str = "") -> str:
    """Render a diagnosis as newline-terminated text for a terminal of `width` columns.

    Args:
        report: The path of the full report, in a form that the reader can open; "" leaves it out.
    """
    return _Screen(width, colour, CheckDetails.of(diagnosis)).draw(diagnosis, report)


class _FindingLine(Struct, frozen=True):
    """One line under a cause's title: the hosts or subject, the message and the check ID, any of which may be empty."""

    where: str
    message: str
    check: str


class _Screen(TerminalPage):
    """The terminal page for a diagnosis."""

    def __init__(self, width: int, colour: bool, details: CheckDetails) -> None:
        super().__init__(width, colour)
        self._check_details = details

    def draw(self, diagnosis: Diagnosis, report: str) -> str:
        """Add every part of the screen and return its text; `report` is the path of the full report, or ""."""
        self.columns([t("word.diagnosis"), *coverage(diagnosis)], "bold")
        causes = diagnosis["causes"]
        if not causes:
            self._add_verdict_without_causes(diagnosis)
        self._add_causes(causes)
        self._add_changes(_related_changes(causes[:_MAX_LISTED_CAUSES], diagnosis.get("changes", ())))
        if not playbook_named(diagnosis["kind"]).is_role:  # a single role checks hardly any of the functions
            self._add_functions(diagnosis["functions"], max_lines=1 if causes else 2)
        self.blank()
        self._add_errors_gaps_and_notes(diagnosis)
        self._add_footer(diagnosis, report)
        return self.text()

    # ---- the parts, top to bottom

    def _add_causes(self, causes: Sequence[NumberedCause]) -> None:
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
            if number > _MAX_LISTED_CAUSES and number not in new_numbers:
                omitted_symptom_counts.append(cause["explains"]["findings"])
            elif number in collapsed_numbers:
                self._add_old_cause(cause)
            elif number <= _MAX_FULL_CAUSES:
                self._add_full_cause(cause, _FINDING_LINES_BY_CAUSE_COUNT.get(len(causes) - len(collapsed_numbers), _MIN_FINDING_LINES))
            else:
                self._add_short_cause(cause)
        if omitted_symptom_counts:
            self.blank()
            self.put(" … ", t("screen.more_causes", n=len(omitted_symptom_counts), failures=sum(omitted_symptom_counts)), "red")

    def _add_verdict_without_causes(self, diagnosis: Diagnosis) -> None:
        """Add the headline for a run that found no cause, followed by its scope, its coverage gaps and any unexplained log messages."""
        verdict = diagnosis["verdict"]
        status, sentence = headline(diagnosis)
        lead, style = _HEADLINES[status]
        self.blank()
        self.put(lead, sentence, style)
        if verdict["scope"]:
            self.put("    ", _as_sentence(plain(verdict["scope"])), "dim")
        for gap in verdict["not_checked"][:_MAX_GAPS]:
            self.put("    ", plain(gap["text"]), max_lines=2)
            self.fix(gap["fix"])
        self._add_unexplained_messages(diagnosis["unexplained"])

    def _add_full_cause(self, cause: NumberedCause, max_findings: int) -> None:
        """Add a cause with its findings, log messages, impact, symptoms and fix.

        Each check's ID is shown only beside its first finding.

        Args:
            max_findings: How many finding lines to show. The minimum means that the screen is crowded, so log messages and symptoms are
                abbreviated too.
        """
        self._add_title(cause, keep_certainty=True)
        findings = self._finding_lines(cause)
        for first, *others in group_by(findings[:max_findings], attrgetter("check")).values():
            self._add_finding_line(first)
            for finding in others:
                self._add_finding_line(replace(finding, check=""))
        self.more("      ", findings[max_findings:], text_key="screen.more_facts")
        for suspect in cause["may_follow_from"][:_MAX_SUSPECTS]:
            self.put("    ?   ", perhaps_from(suspect, self._check_details), "yellow", max_lines=2)
        has_space = max_findings > _MIN_FINDING_LINES
        self._add_log_messages(cause["quotes"][: _MAX_QUOTES if has_space else 1])
        self._add_impact(cause)
        if cause["explains"]["findings"] and has_space:
            self._add_symptoms(cause)
        elif cause["explains"]["findings"]:
            self.put("    ", _symptom_count(cause), "dim", max_lines=1)
        for difference in cause["differences"]:
            self.put("      ", t("cause.remark", host=plain(difference["host"]), difference=plain(difference["text"])), "dim", max_lines=2)
        self._add_advice(cause)

    def _add_short_cause(self, cause: NumberedCause) -> None:
        """Add a lower-ranked cause in brief: its title, one inconclusive check that might explain it, its impact and its fix."""
        self._add_title(cause, keep_certainty=False)
        if cause["may_follow_from"]:
            self.put("    ?   ", perhaps_from(cause["may_follow_from"][0], self._check_details), "yellow", max_lines=1)
        if age_of(cause) or cause["impact"]["vm_count"] or cause["impact"]["only_capacity"]:  # omit an unknown impact
            self._add_impact(cause)
        self._add_advice(cause)

    def _add_old_cause(self, cause: NumberedCause) -> None:
        """Add a cause that earlier runs already reported, collapsed to one line each for its title and impact."""
        self.blank()
        self.put(f" {cause['number']:<2} ", plain(cause["title"]), "red", max_lines=1)
        self._add_impact(cause, max_lines=1)

    def _add_changes(self, changes: Sequence[RecentChange]) -> None:
        """Add a section with the first few recent changes to the topology, if there are any."""
        if not changes:
            return
        self.blank()
        self.put("    ", t("page.changes"), "bold")
        for change in changes[:_MAX_CHANGES]:
            self.put("      ", plain(change["text"]), max_lines=2)
        self.more("      ", changes[_MAX_CHANGES:], text_key="screen.more_facts")

    def _add_functions(self, functions: Sequence[FunctionStatus], max_lines: int) -> None:
        """Add the state of each network function, such as DHCP, in at most `max_lines` lines each, as a table if the width allows."""
        self.blank()
        for function in functions:
            name = t(f"function.{function['name']}")
            state = t(f"function_state.{function['state']}")
            detail = plain(function["detail"])
            style = _FUNCTION_STYLES.get(function["state"], "dim")
            if self.width < _MIN_TABLE_WIDTH:
                self.put("    ", f"{name}: {state}, {detail}", style, max_lines)
            else:
                self.put(f"    {name:<23}{state:<14}", detail, style, max_lines)

    def _add_log_messages(self, quotes: Sequence[MessageEntry]) -> None:
        """Add log messages without shortening them, because the exception comes last."""
        for quote in quotes:
            self.put(f"    {t('word.log')} ", plain(quote["title"]))

    def _add_unexplained_messages(self, messages: Sequence[UnexplainedMessage]) -> None:
        """Add the first few recurring log messages that belong to no cause, and the waivers that would accept them."""
        if not messages:
            return
        shown = messages[:_MAX_UNEXPLAINED]
        self.blank()
        for message in shown:
            self.put(f"    {t('word.log')} ", plain(message["title"]))
            self.fix(message["remedy"])
        self.more("    ", messages[len(shown) :], text_key="screen.more_facts")
        self.put("    ", t("message.accept"), "dim")
        for message in shown:
            self.line("", plain(message["waiver"]))  # not indented, so that it can be pasted into a YAML list of waivers

    def _add_impact(self, cause: NumberedCause, max_lines: int = 3) -> None:
        """Add how long a cause has existed, if that is known, and what it affects."""
        self.put("    ", "; ".join(filter(None, (age_of(cause), impact_of(cause)))), max_lines=max_lines)

    def _add_advice(self, cause: NumberedCause) -> None:
        """Add the command that demonstrates the cause and the fix, both unshortened however many causes there are."""
        if cause["prove"]:
            self.line(f"    {t('word.prove')} ", plain(cause["prove"][0]))
            if cause["look_for"]:
                self.put("          ", t("cause.look_for", what=plain(cause["look_for"])), "dim")
        self.fix(cause["remedy"])

    def _add_title(self, cause: NumberedCause, keep_certainty: bool) -> None:
        """Add a cause's number, title and details, with its certainty at the right edge.

        If the certainty does not fit beside the title, `keep_certainty` wraps the title more narrowly; otherwise the certainty is dropped.
        """
        self.blank()
        certainty = t(f"certainty.{cause['certainty']}")
        text_width = self.width - 4  # the cause's number takes 4 columns
        width_beside_certainty = text_width - cell_len(certainty) - 2
        title = plain(cause["title"])
        lines = wrap(title, text_width, most=_MAX_TITLE_LINES)
        if keep_certainty and cell_len(lines[0]) > width_beside_certainty:
            lines = wrap(title, width_beside_certainty, most=_MAX_TITLE_LINES)
        style = "yellow" if cause["certainty"] == "possible" else "red"
        self.line(f" {cause['number']:<2} ", lines[0], style, right=certainty)
        for line in lines[1:]:
            self.line("    ", line, style)
        for detail in cause["details"]:
            self.put("      ", plain(detail), max_lines=_MAX_DETAIL_LINES)

    def _finding_lines(self, cause: NumberedCause) -> list[_FindingLine]:
        """Return the lines that list a cause's findings, one for each distinct message and check.

        If a message only repeats the cause's title, perhaps with other names in it, its line shows just where it was found.
        """
        patterns_in_title = set()
        for root in cause["findings"]:
            if all(clause in cause["description"] for clause in split_details(root["message"])):
                patterns_in_title.add(_message_pattern(root))
        findings = []
        for (message, check), roots in group_by(cause["findings"], itemgetter("message", "check")).items():
            is_in_title = _message_pattern(roots[0]) in patterns_in_title
            where = self._subjects_text([root["subject"] for root in roots], is_in_title)
            if where or not is_in_title:  # a fleet-wide finding that repeats the title adds nothing
                findings.append(_FindingLine(where, "" if is_in_title else plain(message), check))
        return findings

    def _subjects_text(self, subjects: Sequence[SubjectEntry], is_in_title: bool) -> str:
        """Describe where findings with the same message occurred.

        Several hosts are listed as far as they fit in half the screen. Several findings on one host are counted.

        Args:
            is_in_title: The cause's title already has the message, so the line will not show it.
        """
        names = {subject["host"] or subject["name"] for subject in subjects}
        if len(names) > 1:
            for max_names in (4, 3, 2):
                text = hosts(names, max_names)
                if cell_len(text) <= self.width // 2:
                    return text
            return hosts(names, 1)
        where = self._location(subjects[0])
        if len(subjects) > 1:
            return t("screen.times", where=where, n=len(subjects))
        if is_in_title and subjects[0]["host"]:  # the title has the message, so name the subject
            return f"{where} {plain(subjects[0]['name'])}".strip()
        return where

    @staticmethod
    def _location(subject: SubjectEntry) -> str:
        """Return a finding's location: "host → peer", the host, or the subject's name if it has no host."""
        host = plain(subject["host"])
        peer = plain(subject["peer"])
        if host and peer:
            return f"{host} → {peer}"
        return host or plain(subject["name"])

    def _add_finding_line(self, finding: _FindingLine) -> None:
        """Add a finding's location and message on at most two lines, with the check ID at the right edge if there is space."""
        lead = "      "
        if finding.where:
            lead += f"{shorten(with_short_ids(finding.where), self.width // 2)}  "
        text_width = self.width - cell_len(lead)
        width_beside_check = text_width - len(finding.check) - 2
        fits_on_one_line = width_beside_check >= max(cell_len(finding.message), 1)
        has_space_to_wrap = width_beside_check >= self.width // 4
        check = finding.check if fits_on_one_line or has_space_to_wrap else ""
        lines = wrap(with_short_ids(finding.message), width_beside_check if check else text_width, most=2)
        self.line(lead, lines[0], right=check)
        for line in lines[1:]:
            self.line(" " * cell_len(lead), line)

    def _add_symptoms(self, cause: NumberedCause) -> None:
        """Add how many symptoms a cause explains and on which hosts, with a breakdown by check if they come from several."""
        text = _symptom_count(cause)
        names = hosts(cause["explains"]["hosts"])
        groups = cause["symptoms"]
        if len(groups) == 1:
            text += f": {label(groups[0]['check'], self._check_details)}"
            if names:
                text += f" ({names})"
            self.put("    ", text, max_lines=2)
            return
        if names and cell_len(f"    {text}: {names}") <= self.width:
            text += f": {names}"
        self.put("    ", text, max_lines=1)
        kinds = [(label(group["check"], self._check_details), group["count"]) for group in groups]
        self.put("      ", _format_counts(kinds, self.width - 6), "dim", max_lines=1)

    def _add_errors_gaps_and_notes(self, diagnosis: Diagnosis) -> None:
        """Add everything besides the causes: internal errors, coverage gaps, warnings, notes and the number of waived findings.

        Warnings get more detail when there is no cause. Unexplained log messages appear here only when there is one, because otherwise they
        follow the headline.
        """
        for error in diagnosis["tool_errors"][:_MAX_TOOL_ERRORS]:
            self.put(" !! ", t("screen.error", error=plain(error)), "magenta", max_lines=2)
        self.more(" !! ", diagnosis["tool_errors"][_MAX_TOOL_ERRORS:], "magenta")
        self._add_unresponsive_hosts(unresponsive_hosts(diagnosis), diagnosis)
        self._add_unevaluated_checks(diagnosis)
        unread = diagnosis["coverage"]["unread"]  # the parts of the record that could not be read
        if unread:
            self.put(" ?  ", t("coverage.unread", problem=plain(unread[0]), more=len(unread) - 1), "yellow", max_lines=2)
        self._add_warnings(diagnosis["warnings"], with_details=not diagnosis["causes"])
        if diagnosis["causes"] and diagnosis["unexplained"]:
            first, *others = diagnosis["unexplained"]
            self.put(" ~  ", t("screen.unexplained", title=plain(first["title"]), more=len(others)), max_lines=_MAX_WARNING_LINES)
        for line in context_lines(diagnosis):
            self.put(" -  ", plain(line))
        for note in diagnosis["notes"][:_MAX_NOTES]:
            self.put(" -  ", f"{plain(note['message'])}. {plain(note['remedy'])}", "dim", max_lines=3)
        waived = diagnosis["waived"]
        if waived:
            until = min(finding["waiver"]["until"] for finding in waived if finding["waiver"])
            self.put(" -  ", t("screen.waived", n=len(waived), until=plain(until)), "dim", max_lines=1)

    def _add_unresponsive_hosts(self, unresponsive: Sequence[IncompleteHost], diagnosis: Diagnosis) -> None:
        """Add the hosts that did not respond, grouped by their error with host names and addresses masked.

        After the first few groups, a group is shown only if it has a new kind of access problem; the others share a summary line. Each
        kind's fix is shown once, unless the coverage gaps under the headline already gave it or the host is simply unreachable ("silent").
        """
        shown_gaps = [] if diagnosis["causes"] else diagnosis["verdict"]["not_checked"][:_MAX_GAPS]
        hosts_with_fix = {host for gap in shown_gaps for host in gap["hosts"]}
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
                if not is_fix_shown and problem != "silent":
                    self.fix(t(f"gap.{problem}_fix"))
                shown_problems.add(problem)
            else:
                omitted += [entry["host"] for entry in entries]
        if omitted:
            self.put(" !  ", t("screen.more_unresponsive", n=len(omitted), hosts=hosts(omitted, 3)), "yellow", max_lines=1)

    def _add_unevaluated_checks(self, diagnosis: Diagnosis) -> None:
        """Add the first few reasons why checks could not be evaluated, and a summary of the rest.

        Checks that only lack an unresponsive host's output ("no_answer") are skipped, because those hosts are listed separately.
        """
        groups = [group for group in diagnosis["unknown"] if not group["no_answer"]]
        max_groups = _MAX_UNKNOWN_REASONS
        if len(groups) == max_groups + 1:  # one more reason takes no more space than its summary
            max_groups += 1
        for number, group in enumerate(groups[:max_groups]):
            text = not_checked(group["checks"], hosts(group["hosts"], 3), group["reason"])
            max_lines = 2 if number < _MAX_UNKNOWN_REASONS else 1
            if len(group["checks"]) == 1:  # the text includes the check's assertion
                max_lines += 1
            self.put(" ?  ", text, "yellow", max_lines=max_lines)
        omitted = groups[max_groups:]
        if omitted:
            names = set().union(*(group["hosts"] for group in omitted))
            checks = set().union(*(group["checks"] for group in omitted))
            self.put(" ?  ", t("screen.more_unknown", checks=len(checks), hosts=len(names), n=len(omitted)), "yellow", max_lines=1)

    def _add_warnings(self, warnings: Sequence[WarningGroup], with_details: bool) -> None:
        """Add the first few warnings, including their details if `with_details` is set or they cite a topology change."""
        for warning in warnings[:_MAX_WARNINGS]:
            text = plain(warning["title"])
            check_id_fits = cell_len(text) + len(warning["check"]) + 6 <= self.width  # 4 columns for the mark, and a gap of 2
            right = warning["check"] if check_id_fits else ""
            self.put(" ~  ", text, max_lines=_MAX_WARNING_LINES if with_details else 2, right=right)
            if warning["details"] and (with_details or _cites_a_change(warning)):
                self.put("      ", plain("; ".join(warning["details"])), max_lines=_MAX_WARNING_LINES)
        self.more(" ~  ", warnings[_MAX_WARNINGS:], text_key="screen.more_warnings")

    def _add_footer(self, diagnosis: Diagnosis, report: str) -> None:
        """Add the path of the full report, unless it is empty, and the first suggested next step."""
        self.blank()
        if report:
            self.line(f"{t('word.report'):<7} ", plain(report))
        for step in diagnosis["next"][:1]:
            self.line(f"{t('word.next'):<7} ", f"{plain(step['why'])}: {plain(step['do'])}")


def _message_pattern(finding: FindingEntry) -> str:
    """Return a finding's message without its host, peer and subject names, so that the same message on other hosts compares equal."""
    return without_names(finding["message"], (finding["subject"][part] for part in ("host", "peer", "name")))


def _cites_a_change(cause_or_warning: NumberedCause | WarningGroup) -> bool:
    """Return whether the first finding of a cause or warning already cites the topology change behind it."""
    return bool(cause_or_warning["findings"][0]["values"].get("changed"))


def _related_changes(causes: Sequence[NumberedCause], changes: Sequence[RecentChange]) -> list[RecentChange]:
    """Return the recent topology changes that concern the causes which do not already cite a change.

    ZooKeeper's transaction log has many events, so these count only if they removed or replaced a value ("former") or are about agents.
    """
    without_change = (cause for cause in causes if not _cites_a_change(cause))
    relevant = []
    for change in changes_touching(without_change, changes):
        is_from_log = bool(change.get("time"))
        if not is_from_log or change["former"] or change["kind"] == "host":  # NSDB's "host" objects represent agents
            relevant.append(change)
    return relevant


def _symptom_count(cause: NumberedCause) -> str:
    """Return a phrase with the number of findings that a cause explains and the number of their hosts."""
    explains = cause["explains"]
    return t("cause.explains", n=explains["findings"], hosts=len(explains["hosts"]))


def _unresponsive_text(state: str, masked_reason: str, entries: Sequence[IncompleteHost]) -> str:
    """Describe a group of hosts that did not respond for the same reason.

    A single host is shown with its exact error, and whether other hosts can reach it. Several hosts share `masked_reason`, the error
    without host names and addresses.
    """
    is_single = len(entries) == 1
    text = f"{t(f'collection_state.{state}')}: {hosts(entry['host'] for entry in entries)}"
    reason = entries[0]["reason"] if is_single else masked_reason
    if reason:
        text += f": {shorten(plain(reason), 100)}"
    if is_single:
        text += f"; {witnesses(entries[0])}"
    return text


def _format_counts(kinds: Sequence[tuple[str, int]], width: int) -> str:
    """Format (label, count) pairs as "sessions 6 · agents 4 · others 3", naming as many as fit in `width`, from one to four."""
    for shown in range(min(len(kinds), _MAX_KINDS), 0, -1):
        rest = sum(number for _unused, number in kinds[shown:])
        words = [f"{name} {number:,}" for name, number in kinds[:shown]]
        if rest:
            words.append(t("screen.others", n=rest))
        line = " · ".join(words)
        if cell_len(line) <= width:
            break
    return line


def _as_sentence(clause: str) -> str:
    return f"{clause[:1].upper()}{clause[1:]}."
