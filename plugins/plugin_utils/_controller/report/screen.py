# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Terminal report for the operator on call. PRIVATE to the collection: may change without notice.

It shows coverage, causes and fixes, gaps, and next steps, and fits on one screen for any fleet size.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..texts import count, t
from .page import Page
from .plain import hosts, label, perhaps_from, plain, shorten, width_of, wrap
from .verdict import coverage, headline, witnesses

_FULL_CAUSES = 3  # causes with all their lines
_SHORT_CAUSES = 6  # causes with title and remedy; those after them get one line for all
_FACTS = {1: 6, 2: 4}  # direct facts per cause, by the number of causes
_FEWEST_FACTS = 2
# Addresses are masked so that hosts with the same error are grouped.
_ADDRESS = re.compile(r"\b(?:\d{1,3}\.){3}\d{1,3}\b|\b[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){3,7}\b")
_KINDS = 4  # kinds of symptoms per cause
_SUSPECTS = 2  # unevaluated checks that could explain a cause
_SILENT = 2  # reasons for which hosts did not answer
_UNKNOWN = 2
_WARNINGS = 3
_BROKEN = 3
_GAPS = 3  # reasons why a run is incomplete
_NOTES = 2
_HEADLINES = {"fail": (" !! ", "red"), "unknown": (" ?  ", "yellow"), "pass": (" ok ", "green")}


def screen(diagnosis: Mapping[str, Any], width: int = 100, colour: bool = False, report: str = "") -> str:
    """The diagnosis as text for a terminal of `width` columns, with a newline at its end.

    report  the path of the full report as the reader can open it; left out when empty
    """
    return _Screen(width, colour).draw(diagnosis, report)


class _Screen(Page):
    def draw(self, diagnosis: Mapping[str, Any], report: str) -> str:
        self.columns([t("word.diagnosis"), *coverage(diagnosis)], "bold")
        causes = diagnosis["causes"]
        if not causes:
            self._no_cause(diagnosis)
        for number, cause in enumerate(causes[:_SHORT_CAUSES], start=1):
            self._cause(cause, number <= _FULL_CAUSES, _FACTS.get(len(causes), _FEWEST_FACTS))
        if len(causes) > _SHORT_CAUSES:
            rest = causes[_SHORT_CAUSES:]
            failures = sum(one["explains"]["findings"] for one in rest)
            self.blank()
            self.put(" … ", t("screen.more_causes", n=len(rest), failures=failures), "red")
        self.blank()
        self._marks(diagnosis)
        self._foot(diagnosis, report)
        return self.text()

    # ---- the parts, top to bottom

    def _no_cause(self, diagnosis: Mapping[str, Any]) -> None:
        verdict, (status, sentence) = diagnosis["verdict"], headline(diagnosis)
        lead, style = _HEADLINES[status]
        self.blank()
        self.put(lead, sentence, style)
        if verdict["scope"]:
            self.put("    ", plain(verdict["scope"]).capitalize() + ".", "dim")
        for gap in verdict["not_checked"][:_GAPS]:
            self.put("    ", plain(gap["text"]), most=2)
            self.fix(gap["fix"], most=2)

    def _cause(self, cause: Mapping[str, Any], in_full: bool, most_facts: int) -> None:
        self.blank()
        certainty = t(f"certainty.{cause['certainty']}")
        # Wrap the title early if needed, so that the certainty fits on the first line.
        room = self.width - 4
        title = wrap(plain(cause["title"]), room, most=2)
        if in_full and width_of(title[0]) > room - width_of(certainty) - 2:
            title = wrap(plain(cause["title"]), room - width_of(certainty) - 2, most=2)
        style = "yellow" if cause["certainty"] == "possible" else "red"
        self.line(f" {cause['number']:<2} ", title[0], style, right=certainty)
        for line in title[1:]:
            self.line("    ", line, style)
        facts = self._facts(cause)
        if in_full:
            for fact in facts[:most_facts]:
                self._fact(*fact)
            if len(facts) > most_facts:
                self.put("      ", t("screen.more_facts", n=len(facts) - most_facts), "dim")
        for one in cause["may_follow_from"][: _SUSPECTS if in_full else 1]:
            self.put("    ?   ", perhaps_from(one), "yellow", most=2 if in_full else 1)
        if cause["explains"]["findings"]:
            self._explains(cause, in_full)
        for one in cause["differences"] if in_full else ():
            self.put("      ", plain(t("cause.differs", host=one["host"], difference=one["text"])), "dim", most=1)
        roomy = most_facts > _FEWEST_FACTS
        for command in cause["prove"][:1] if roomy else ():
            self.line(f"    {t('word.prove')} ", plain(command))
        self.fix(cause["remedy"], most=5 if roomy else 2 if in_full else 1)

    def _facts(self, cause: Mapping[str, Any]) -> list[tuple[str, str, str]]:
        """(where, message, check) for the cause's findings. Identical messages share a line."""
        title = plain(cause["title"])
        same: dict[tuple[str, str], list[Mapping[str, Any]]] = {}
        for one in cause["findings"]:
            same.setdefault((plain(one["message"]), one["check"]), []).append(one["subject"])
        facts = [self._fact_line(what, check, subjects, what in title) for (what, check), subjects in same.items()]
        return [fact for fact in facts if fact[0] or fact[1]]  # a fact about the whole fleet may be all in the title

    def _fact_line(self, what: str, check: str, subjects: Sequence[Mapping[str, Any]], said: bool) -> tuple[str, str, str]:
        where = self._where(subjects[0])
        names = [subject["host"] or subject["name"] for subject in subjects]
        if len(set(names)) > 1:
            where = next(text for most in (4, 3, 2, 1) if width_of(text := hosts(names, most)) <= self.width // 2 or most == 1)
        elif len(subjects) > 1:
            where = t("screen.times", where=where, n=len(subjects))
        elif said:  # the title has the message, so name the subject
            where = f"{where} {plain(subjects[0]['name'])}".strip()
        return where, "" if said else what, check

    @staticmethod
    def _where(subject: Mapping[str, Any]) -> str:
        host, peer = plain(subject["host"]), plain(subject["peer"])
        return f"{host} → {peer}" if host and peer else host or plain(subject["name"])

    def _fact(self, where: str, what: str, check: str) -> None:
        lead = f"      {shorten(where, self.width // 2)}  " if where else "      "
        room = self.width - width_of(lead)
        if room < max(width_of(what), 1) + len(check) + 2 and room - len(check) - 2 < self.width // 4:
            check = ""
        lines = wrap(what, room - (len(check) + 2 if check else 0), most=2)
        self.line(lead, lines[0], right=check)
        for line in lines[1:]:
            self.line(" " * width_of(lead), line)

    def _explains(self, cause: Mapping[str, Any], in_full: bool) -> None:
        explains, groups = cause["explains"], cause["symptoms"]
        text = t("cause.explains", n=explains["findings"], hosts=len(explains["hosts"]))
        if not in_full:
            self.put("    ", text, "dim", most=1)
            return
        names = hosts(explains["hosts"])
        if len(groups) == 1:
            kind = label(groups[0]["check"])
            self.put("    ", f"{text}: {kind} ({names})" if names else f"{text}: {kind}", most=2)
            return
        fits = names and width_of(f"    {text}: {names}") <= self.width
        self.put("    ", f"{text}: {names}" if fits else text, most=1)
        kinds = [(label(group["check"]), group["count"]) for group in groups]
        self.put("      ", _enumerated(kinds, self.width - 6), "dim", most=1)

    def _marks(self, diagnosis: Mapping[str, Any]) -> None:
        for error in diagnosis["tool_errors"][:_BROKEN]:
            self.put(" !! ", t("screen.error", error=plain(error)), "magenta", most=2)
        if len(diagnosis["tool_errors"]) > _BROKEN:
            self.put(" !! ", t("word.more", n=len(diagnosis["tool_errors"]) - _BROKEN), "magenta")
        self._silent([one for one in diagnosis["coverage"]["hosts"]["incomplete"] if one["state"] != "partial"])
        self._unknown(diagnosis)
        unread = diagnosis["coverage"]["unread"]
        if unread:
            self.put(" ?  ", t("coverage.unread", problem=plain(unread[0]), more=len(unread) - 1), "yellow", most=2)
        self._warnings(diagnosis["warnings"])
        for one in diagnosis["notes"][:_NOTES]:
            self.put(" -  ", f"{plain(one['message'])}. {plain(one['remedy'])}", "dim", most=3)
        waived = diagnosis["waived"]
        if waived:
            until = min(one["waiver"]["until"] for one in waived)
            self.put(" -  ", t("screen.waived", n=len(waived), until=plain(until)), "dim", most=1)

    def _silent(self, silent: Sequence[Mapping[str, Any]]) -> None:
        by_reason: dict[tuple[str, str], list[Mapping[str, Any]]] = {}
        for one in silent:
            by_reason.setdefault((one["state"], _ADDRESS.sub("…", one["reason"].replace(one["host"], "…"))), []).append(one)
        entries = list(by_reason.items())
        for (state, shared), several in entries[:_SILENT]:
            what = t(f"answer.{state}")
            reason = several[0]["reason"] if len(several) == 1 else shared
            text = f"{what}: {hosts(one['host'] for one in several)}" + (f" ({shorten(plain(reason), 100)})" if reason else "")
            if len(several) == 1:
                text += f"; {witnesses(several[0])}"
            self.put(" !  ", text, "yellow", most=2)
        rest = [one["host"] for _unused, several in entries[_SILENT:] for one in several]
        if rest:
            text = t("screen.more_silent", n=len(rest), hosts=hosts(rest, 3))
            self.put(" !  ", text, "yellow", most=1)

    def _unknown(self, diagnosis: Mapping[str, Any]) -> None:
        shown = [one for one in diagnosis["unknown"] if not one["no_answer"]]
        most = _UNKNOWN + (len(shown) == _UNKNOWN + 1)  # one more reason takes no more room than its summary
        for number, one in enumerate(shown[:most]):
            what = one["checks"][0] if len(one["checks"]) == 1 else count(len(one["checks"]), "check")
            text = t("gap.not_checked", what=what, hosts=hosts(one["hosts"], 3), reason=plain(one["reason"]))
            self.put(" ?  ", text, "yellow", most=2 if number < _UNKNOWN else 1)
        rest = shown[most:]
        if rest:
            names = {host for one in rest for host in one["hosts"]}
            checks = {check for one in rest for check in one["checks"]}
            self.put(" ?  ", t("screen.more_unknown", checks=len(checks), hosts=len(names), n=len(rest)), "yellow", most=1)

    def _warnings(self, warnings: Sequence[Mapping[str, Any]]) -> None:
        for one in warnings[:_WARNINGS]:
            text = plain(one["title"])
            right = one["check"] if width_of(text) + len(one["check"]) + 6 <= self.width else ""
            self.put(" ~  ", text, most=1, right=right)
        if len(warnings) > _WARNINGS:
            self.put(" ~  ", t("screen.more_warnings", n=len(warnings) - _WARNINGS), "dim")

    def _foot(self, diagnosis: Mapping[str, Any], report: str) -> None:
        self.blank()
        if report:
            self.line(f"{t('word.report'):<7} ", plain(report))
        for step in diagnosis["next"][:1]:
            self.line(f"{t('word.next'):<7} ", f"{plain(step['why'])}: {plain(step['do'])}")


def _enumerated(kinds: Sequence[tuple[str, int]], width: int) -> str:
    """ "sessions 6 · agents 4 · others 3": as many kinds as fit on a line, four at most."""
    for shown in range(min(len(kinds), _KINDS), 0, -1):
        rest = sum(number for _unused, number in kinds[shown:])
        words = [f"{name} {number:,}" for name, number in kinds[:shown]] + ([t("screen.others", n=rest)] if rest else [])
        line = " · ".join(words)
        if width_of(line) <= width:
            break
    return line
