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

_FULL_CAUSES = 3  # causes with all their lines
_SHORT_CAUSES = 6  # causes with title and advice; those after them get one line for all
_FACTS = {1: 6, 2: 4}  # direct facts per cause, by the number of causes
_MIN_FACTS = 2
_TITLE_LINES = 4  # on a narrow screen
_DETAIL_LINES = 4  # a quoted message ends with its exception, which says the most
# Addresses are masked so that hosts with the same error are grouped.
_ADDRESS = re.compile(r"\b(?:\d{1,3}\.){3}\d{1,3}\b|\b[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){3,7}\b")
_KINDS = 4  # kinds of symptoms per cause
_SUSPECTS = 2  # unevaluated checks that could explain a cause
_MAX_UNRESPONSIVE_LINES = 2  # reasons for which hosts did not answer
_UNKNOWN = 2
_WARNINGS = 3
_WARNING_LINES = 3  # without a cause, warnings are the only lead
_BROKEN = 3
_GAPS = 3  # reasons why a run is incomplete
_NOTES = 2
_QUOTES = 2  # log messages per cause
_UNEXPLAINED = 3
_CHANGES = 3
_NARROWEST_TABLE = 72
_FUNCTION_STYLES = {"seen_working": "green", "configured": "", "broken": "red", "unknown": "yellow"}
_HEADLINES = {"fail": (" !! ", "red"), "unknown": (" ?  ", "yellow"), "warn": (" ~  ", "yellow"), "pass": (" ok ", "green")}


def screen(diagnosis: Diagnosis, width: int = 100, colour: bool = False, report: str = "") -> str:
    """The diagnosis as text for a terminal of `width` columns, with a newline at its end.

    report  the path of the full report as the reader can open it; left out when empty
    """
    return _Screen(width, colour, CheckDetails.of(diagnosis)).draw(diagnosis, report)


class _Fact(Struct, frozen=True):
    """One line under a cause's title."""

    where: str
    message: str
    check: str


class _Screen(TerminalPage):
    def __init__(self, width: int, colour: bool, details: CheckDetails) -> None:
        super().__init__(width, colour)
        self._details = details

    def draw(self, diagnosis: Diagnosis, report: str) -> str:
        self.columns([t("word.diagnosis"), *coverage(diagnosis)], "bold")
        causes = diagnosis["causes"]
        if not causes:
            self._no_cause(diagnosis)
        self._causes(causes)
        self._changes(_untold_changes(causes[:_SHORT_CAUSES], diagnosis.get("changes", ())))
        if not playbook_named(diagnosis["kind"]).is_role:  # a single role checks hardly any of the functions
            self._functions(diagnosis["functions"], most_lines=1 if causes else 2)
        self.blank()
        self._errors_gaps_and_notes(diagnosis)
        self._foot(diagnosis, report)
        return self.text()

    # ---- the parts, top to bottom

    def _causes(self, causes: Sequence[NumberedCause]) -> None:
        """Add the first causes, and the first new ones wherever they rank. Beside a new one, old ones that break nothing are folded."""
        new = [cause["number"] for cause in causes if cause["is_new"]][:_FULL_CAUSES]
        folded = {cause["number"] for cause in causes if new and cause["since"] and not cause["impact"]["functions"]}
        rest = []
        for cause in causes:
            number = cause["number"]
            if number > _SHORT_CAUSES and number not in new:
                rest.append(cause["explains"]["findings"])
            elif number in folded:
                self._old_cause(cause)
            elif number <= _FULL_CAUSES:
                self._full_cause(cause, _FACTS.get(len(causes) - len(folded), _MIN_FACTS))
            else:
                self._short_cause(cause)
        if rest:
            self.blank()
            self.put(" … ", t("screen.more_causes", n=len(rest), failures=sum(rest)), "red")

    def _no_cause(self, diagnosis: Diagnosis) -> None:
        verdict = diagnosis["verdict"]
        status, sentence = headline(diagnosis)
        lead, style = _HEADLINES[status]
        self.blank()
        self.put(lead, sentence, style)
        if verdict["scope"]:
            self.put("    ", _sentence(plain(verdict["scope"])), "dim")
        for gap in verdict["not_checked"][:_GAPS]:
            self.put("    ", plain(gap["text"]), most=2)
            self.fix(gap["fix"])
        self._unexplained(diagnosis["unexplained"])

    def _full_cause(self, cause: NumberedCause, most_facts: int) -> None:
        self._title(cause, keep_certainty=True)
        facts = self._facts(cause)
        for first, *others in group_by(facts[:most_facts], attrgetter("check")).values():
            self._fact(first)
            for fact in others:
                self._fact(replace(fact, check=""))
        self.more("      ", facts[most_facts:], text_key="screen.more_facts")
        for suspect in cause["may_follow_from"][:_SUSPECTS]:
            self.put("    ?   ", perhaps_from(suspect, self._details), "yellow", most=2)
        has_room = most_facts > _MIN_FACTS
        self._quotes(cause["quotes"][: _QUOTES if has_room else 1])
        self._impact(cause)
        if cause["explains"]["findings"] and has_room:
            self._explains(cause)
        elif cause["explains"]["findings"]:
            self.put("    ", _symptom_count(cause), "dim", most=1)
        for difference in cause["differences"]:
            self.put("      ", t("cause.remark", host=plain(difference["host"]), difference=plain(difference["text"])), "dim", most=2)
        self._advice(cause)

    def _short_cause(self, cause: NumberedCause) -> None:
        self._title(cause, keep_certainty=False)
        if cause["may_follow_from"]:
            self.put("    ?   ", perhaps_from(cause["may_follow_from"][0], self._details), "yellow", most=1)
        if age_of(cause) or cause["impact"]["vm_count"] or cause["impact"]["only_capacity"]:  # there is no room for "not known"
            self._impact(cause)
        self._advice(cause)

    def _old_cause(self, cause: NumberedCause) -> None:
        self.blank()
        self.put(f" {cause['number']:<2} ", plain(cause["title"]), "red", most=1)
        self._impact(cause, most_lines=1)

    def _changes(self, changes: Sequence[RecentChange]) -> None:
        if not changes:
            return
        self.blank()
        self.put("    ", t("page.changes"), "bold")
        for change in changes[:_CHANGES]:
            self.put("      ", plain(change["text"]), most=2)
        self.more("      ", changes[_CHANGES:], text_key="screen.more_facts")

    def _functions(self, functions: Sequence[FunctionStatus], most_lines: int) -> None:
        self.blank()
        for function in functions:
            name = t(f"function.{function['name']}")
            state = t(f"function_state.{function['state']}")
            detail = plain(function["detail"])
            style = _FUNCTION_STYLES.get(function["state"], "dim")
            if self.width < _NARROWEST_TABLE:
                self.put("    ", f"{name}: {state}, {detail}", style, most_lines)
            else:
                self.put(f"    {name:<23}{state:<14}", detail, style, most_lines)

    def _quotes(self, quotes: Sequence[MessageEntry]) -> None:
        """Add log messages. They are never shortened, because the exception comes last."""
        for quote in quotes:
            self.put(f"    {t('word.log')} ", plain(quote["title"]))

    def _unexplained(self, messages: Sequence[UnexplainedMessage]) -> None:
        if not messages:
            return
        shown = messages[:_UNEXPLAINED]
        self.blank()
        for message in shown:
            self.put(f"    {t('word.log')} ", plain(message["title"]))
            self.fix(message["remedy"])
        self.more("    ", messages[len(shown) :], text_key="screen.more_facts")
        self.put("    ", t("message.accept"), "dim")
        for message in shown:
            self.line("", plain(message["waiver"]))  # not indented, so that it fits into an existing list

    def _impact(self, cause: NumberedCause, most_lines: int = 3) -> None:
        self.put("    ", "; ".join(filter(None, (age_of(cause), impact_of(cause)))), most=most_lines)

    def _advice(self, cause: NumberedCause) -> None:
        """Add the command that proves the cause, and the fix. They are never shortened, however many causes there are."""
        if cause["prove"]:
            self.line(f"    {t('word.prove')} ", plain(cause["prove"][0]))
            if cause["look_for"]:
                self.put("          ", t("cause.look_for", what=plain(cause["look_for"])), "dim")
        self.fix(cause["remedy"])

    def _title(self, cause: NumberedCause, keep_certainty: bool) -> None:
        """Add a cause's number, title, certainty and details. Without keep_certainty, the certainty is dropped if it does not fit."""
        self.blank()
        certainty = t(f"certainty.{cause['certainty']}")
        text_width = self.width - 4
        width_beside_certainty = text_width - cell_len(certainty) - 2
        title = plain(cause["title"])
        lines = wrap(title, text_width, most=_TITLE_LINES)
        if keep_certainty and cell_len(lines[0]) > width_beside_certainty:
            lines = wrap(title, width_beside_certainty, most=_TITLE_LINES)
        style = "yellow" if cause["certainty"] == "possible" else "red"
        self.line(f" {cause['number']:<2} ", lines[0], style, right=certainty)
        for line in lines[1:]:
            self.line("    ", line, style)
        for detail in cause["details"]:
            self.put("      ", plain(detail), most=_DETAIL_LINES)

    def _facts(self, cause: NumberedCause) -> list[_Fact]:
        """The cause's findings. Identical messages share a line, and one that repeats the title with other names is left out."""
        quoted = (root for root in cause["findings"] if all(clause in cause["description"] for clause in split_details(root["message"])))
        patterns_in_title = set(map(_message_pattern, quoted))
        facts = []
        for (message, check), roots in group_by(cause["findings"], itemgetter("message", "check")).items():
            is_in_title = _message_pattern(roots[0]) in patterns_in_title
            where = self._subjects_text([root["subject"] for root in roots], is_in_title)
            if where or not is_in_title:  # a fact about the whole fleet may be all in the title
                facts.append(_Fact(where, "" if is_in_title else plain(message), check))
        return facts

    def _subjects_text(self, subjects: Sequence[SubjectEntry], is_in_title: bool) -> str:
        names = {subject["host"] or subject["name"] for subject in subjects}
        if len(names) > 1:
            for most in (4, 3, 2):
                text = hosts(names, most)
                if cell_len(text) <= self.width // 2:
                    return text
            return hosts(names, 1)
        where = self._where(subjects[0])
        if len(subjects) > 1:
            return t("screen.times", where=where, n=len(subjects))
        if is_in_title and subjects[0]["host"]:  # the title has the message, so name the subject
            return f"{where} {plain(subjects[0]['name'])}".strip()
        return where

    @staticmethod
    def _where(subject: SubjectEntry) -> str:
        host = plain(subject["host"])
        peer = plain(subject["peer"])
        if host and peer:
            return f"{host} → {peer}"
        return host or plain(subject["name"])

    def _fact(self, fact: _Fact) -> None:
        lead = "      "
        if fact.where:
            lead += f"{shorten(with_short_ids(fact.where), self.width // 2)}  "
        text_width = self.width - cell_len(lead)
        width_beside_check = text_width - len(fact.check) - 2
        # The check's ID is shown if the message still fits on one line, or keeps a quarter of the width.
        shows_check = width_beside_check >= min(max(cell_len(fact.message), 1), self.width // 4)
        check = fact.check if shows_check else ""
        lines = wrap(with_short_ids(fact.message), width_beside_check if check else text_width, most=2)
        self.line(lead, lines[0], right=check)
        for line in lines[1:]:
            self.line(" " * cell_len(lead), line)

    def _explains(self, cause: NumberedCause) -> None:
        text = _symptom_count(cause)
        names = hosts(cause["explains"]["hosts"])
        groups = cause["symptoms"]
        if len(groups) == 1:
            text += f": {label(groups[0]['check'], self._details)}"
            if names:
                text += f" ({names})"
            self.put("    ", text, most=2)
            return
        if names and cell_len(f"    {text}: {names}") <= self.width:
            text += f": {names}"
        self.put("    ", text, most=1)
        kinds = [(label(group["check"], self._details), group["count"]) for group in groups]
        self.put("      ", _enumerated(kinds, self.width - 6), "dim", most=1)

    def _errors_gaps_and_notes(self, diagnosis: Diagnosis) -> None:
        for error in diagnosis["tool_errors"][:_BROKEN]:
            self.put(" !! ", t("screen.error", error=plain(error)), "magenta", most=2)
        self.more(" !! ", diagnosis["tool_errors"][_BROKEN:], "magenta")
        self._unresponsive(unresponsive_hosts(diagnosis), diagnosis)
        self._unknown(diagnosis)
        unread = diagnosis["coverage"]["unread"]
        if unread:
            self.put(" ?  ", t("coverage.unread", problem=plain(unread[0]), more=len(unread) - 1), "yellow", most=2)
        self._warnings(diagnosis["warnings"], with_details=not diagnosis["causes"])
        if diagnosis["causes"] and diagnosis["unexplained"]:
            first, *others = diagnosis["unexplained"]
            self.put(" ~  ", t("screen.unexplained", title=plain(first["title"]), more=len(others)), most=_WARNING_LINES)
        for line in context_lines(diagnosis):
            self.put(" -  ", plain(line))
        for note in diagnosis["notes"][:_NOTES]:
            self.put(" -  ", f"{plain(note['message'])}. {plain(note['remedy'])}", "dim", most=3)
        waived = diagnosis["waived"]
        if waived:
            until = min(finding["waiver"]["until"] for finding in waived if finding["waiver"])
            self.put(" -  ", t("screen.waived", n=len(waived), until=plain(until)), "dim", most=1)

    def _unresponsive(self, unresponsive: Sequence[IncompleteHost], diagnosis: Diagnosis) -> None:
        shown_gaps = [] if diagnosis["causes"] else diagnosis["verdict"]["not_checked"][:_GAPS]
        advised = {host for gap in shown_gaps for host in gap["hosts"]}
        by_reason: dict[tuple[str, str], list[IncompleteHost]] = {}
        for entry in unresponsive:
            masked_reason = _ADDRESS.sub("…", entry["reason"].replace(entry["host"], "…"))
            by_reason.setdefault((entry["state"], masked_reason), []).append(entry)
        omitted = []
        shown_problems: set[str | None] = set()
        for number, ((state, masked_reason), entries) in enumerate(by_reason.items()):
            problem = access_problem(state, entries[0]["reason"])
            if number < _MAX_UNRESPONSIVE_LINES or problem not in shown_problems:
                self.put(" !  ", _unresponsive_text(state, masked_reason, entries), "yellow", most=2)
                if entries[0]["host"] not in advised and problem not in ("silent", *shown_problems):
                    self.fix(t(f"gap.{problem}_fix"))
                shown_problems.add(problem)
            else:
                omitted += [entry["host"] for entry in entries]
        if omitted:
            self.put(" !  ", t("screen.more_unresponsive", n=len(omitted), hosts=hosts(omitted, 3)), "yellow", most=1)

    def _unknown(self, diagnosis: Diagnosis) -> None:
        groups = [group for group in diagnosis["unknown"] if not group["no_answer"]]
        most = _UNKNOWN
        if len(groups) == most + 1:  # one more reason takes no more room than its summary
            most += 1
        for number, group in enumerate(groups[:most]):
            text = not_checked(group["checks"], hosts(group["hosts"], 3), group["reason"])
            assertion_lines = int(len(group["checks"]) == 1)
            self.put(" ?  ", text, "yellow", most=assertion_lines + (2 if number < _UNKNOWN else 1))
        omitted = groups[most:]
        if omitted:
            names = set().union(*(group["hosts"] for group in omitted))
            checks = set().union(*(group["checks"] for group in omitted))
            self.put(" ?  ", t("screen.more_unknown", checks=len(checks), hosts=len(names), n=len(omitted)), "yellow", most=1)

    def _warnings(self, warnings: Sequence[WarningGroup], with_details: bool) -> None:
        for warning in warnings[:_WARNINGS]:
            text = plain(warning["title"])
            right = warning["check"] if cell_len(text) + len(warning["check"]) + 6 <= self.width else ""
            self.put(" ~  ", text, most=_WARNING_LINES if with_details else 2, right=right)
            if warning["details"] and (with_details or _names_its_change(warning)):
                self.put("      ", plain("; ".join(warning["details"])), most=_WARNING_LINES)
        self.more(" ~  ", warnings[_WARNINGS:], text_key="screen.more_warnings")

    def _foot(self, diagnosis: Diagnosis, report: str) -> None:
        self.blank()
        if report:
            self.line(f"{t('word.report'):<7} ", plain(report))
        for step in diagnosis["next"][:1]:
            self.line(f"{t('word.next'):<7} ", f"{plain(step['why'])}: {plain(step['do'])}")


def _message_pattern(finding: FindingEntry) -> str:
    return without_names(finding["message"], (finding["subject"][part] for part in ("host", "peer", "name")))


def _names_its_change(cause_or_warning: NumberedCause | WarningGroup) -> bool:
    return bool(cause_or_warning["findings"][0]["values"].get("changed"))


def _untold_changes(causes: Sequence[NumberedCause], changes: Sequence[RecentChange]) -> list[RecentChange]:
    """The changes around the causes that do not name their own. Of the log's many events, only losses and those about agents count."""
    without_change = (cause for cause in causes if not _names_its_change(cause))
    touching = changes_touching(without_change, changes)
    return [change for change in touching if not change.get("time") or change["former"] or change["kind"] == "host"]


def _symptom_count(cause: NumberedCause) -> str:
    explains = cause["explains"]
    return t("cause.explains", n=explains["findings"], hosts=len(explains["hosts"]))


def _unresponsive_text(state: str, masked_reason: str, entries: Sequence[IncompleteHost]) -> str:
    """Hosts that did not answer for one reason. A single host is shown with its exact reason, and whether others reach it."""
    is_single = len(entries) == 1
    text = f"{t(f'collection_state.{state}')}: {hosts(entry['host'] for entry in entries)}"
    reason = entries[0]["reason"] if is_single else masked_reason
    if reason:
        text += f" ({shorten(plain(reason), 100)})"
    if is_single:
        text += f"; {witnesses(entries[0])}"
    return text


def _enumerated(kinds: Sequence[tuple[str, int]], width: int) -> str:
    """ "sessions 6 · agents 4 · others 3": as many kinds as fit on a line, four at most."""
    for shown in range(min(len(kinds), _KINDS), 0, -1):
        rest = sum(number for _unused, number in kinds[shown:])
        words = [f"{name} {number:,}" for name, number in kinds[:shown]]
        if rest:
            words.append(t("screen.others", n=rest))
        line = " · ".join(words)
        if cell_len(line) <= width:
            break
    return line


def _sentence(clause: str) -> str:
    return f"{clause[:1].upper()}{clause[1:]}."
