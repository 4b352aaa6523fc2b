# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What changed between two records, for a terminal."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from ..diagnosis.check_descriptions import label
from ..diagnosis.check_details import CheckDetails
from ..texts import count, t
from ..texts.plain import hosts, listed, moment, plain, shorten, value_text
from .terminal_page import TerminalPage

_CAUSES = 5  # of each kind
_FACTS = 3  # findings per cause
_OTHERS = 4  # kinds of findings, and of values
_COLLECTION_STATES = ("complete", "partial", "not_reached", "failed")
_CONNECTIONS = {"lost": (" !  ", "red"), "opened": (" !  ", "red"), "unknown": (" ?  ", "yellow"), "gained": (" ~  ", "")}
_CHANGES = {
    "appeared": (" +  ", "yellow"),
    "worse": (" +  ", "yellow"),
    "better": (" -  ", ""),
    "cleared": (" -  ", ""),
    "untold": (" ?  ", "yellow"),
}


def comparison_screen(compared: Mapping[str, Any], width: int = 100, colour: bool = False) -> str:
    """The comparison as text for a terminal of `width` columns, with a newline at its end."""
    return _Comparison(width, colour).draw(compared)


class _Comparison(TerminalPage):
    def draw(self, compared: Mapping[str, Any]) -> str:
        self._head(compared)
        connections = compared["connections"]
        self._connections(connections["changes"])
        if connections["counts"]:
            self.fix(t("connections.fix"))
        causes = compared["causes"]
        self._causes(" +  ", "new", causes["new"], "red")
        self._causes(" =  ", "still", causes["still"], "yellow")
        self._causes(" -  ", "gone", [cause for cause in causes["gone"] if cause["judged"]], "green")
        self._causes(" ?  ", "unsure", [cause for cause in causes["gone"] if not cause["judged"]], "yellow")
        self._others(compared)
        if not connections["from_log"]:
            self._context(compared)
        self.blank()
        gaps = compared["verdict"]["gaps"]
        for gap in gaps:
            self.put(" ?  ", plain(gap), "yellow", most=3)
        self._connection_coverage(connections, is_green=not gaps and not compared["verdict"]["exceeded"])
        if connections["from_log"]:
            self.put(" ~  ", plain(connections["from_log"]), "dim")
            return self.text()
        has_news = any(causes.values()) or any(compared["findings"].values()) or connections["changes"] or gaps
        if not has_news:
            self.put(" ok ", t("compare.same"), "green")
        return self.text()

    def _connections(self, changes: Sequence[Mapping[str, Any]]) -> None:
        for kind, (lead, style) in _CONNECTIONS.items():
            of_kind = _each_reason_first([change for change in changes if change["kind"] == kind])
            of_kind.sort(key=lambda change: bool(_suppression_reason(change)))  # waived and accepted ones last
            if of_kind:
                self.blank()
            for change in of_kind[:_CAUSES]:
                self._connection(lead, change, style, is_first=change is of_kind[0])
            self.more(lead, of_kind[_CAUSES:], style)

    def _connection(self, lead: str, change: Mapping[str, Any], style: str, is_first: bool) -> None:
        """Add one changed connection. Trace commands are long, so at most the first change gets one; the HTML page has them all."""
        suppression = _suppression_reason(change)
        self.put(lead, plain(change["text"]), "dim" if suppression else style, most=6)
        for event in change["events"]:
            self.put("      ", plain(event["text"]), most=4)
        if suppression:
            self.put("    ", plain(suppression), "dim", most=1)
        elif is_first and change["command"] and change["kind"] != "gained":
            self.line("    ", change["command"], "dim")

    def _connection_coverage(self, connections: Mapping[str, Any], is_green: bool) -> None:
        """Add what the comparison of connections left out, and a line if none changed.

        That line is green only if nothing else is wrong (is_green): an unchanged virtual topology does not prove that VMs work.
        """
        if connections["not_compared"]:
            if not connections["gaps"]:
                self.put(" ?  ", connections["not_compared"], "yellow")
            return
        for side in ("came", "went"):
            if connections[side]:
                self.put(" ~  ", t(f"connections.{side}", vms=hosts(connections[side])), "dim", most=1)
        gaps = [gap for gap in ("not_simulated", "unaddressed") if connections[gap]]
        for gap in gaps:
            self.put(" ?  ", t(f"connections.{gap}", n=connections[gap]), "yellow")
        if connections["changes"]:
            return
        if is_green and not gaps:
            self.put(" ok ", t("connections.same"), "green")
        else:
            self.put(" -  ", t("connections.same_as_far"))

    def _head(self, compared: Mapping[str, Any]) -> None:
        sides = []
        section = "past" if compared["connections"]["from_log"] else "compare"
        for name in ("before", "after"):
            side = compared[name]
            sides.append(t(f"{section}.{name}", when=moment(side["started"]), hosts=side["hosts"], causes=side["causes"]))
        self.columns([t("compare.title"), *sides], "bold")

    def _causes(self, lead: str, kind: str, causes: Sequence[Mapping[str, Any]], style: str) -> None:
        if not causes:
            return
        self.blank()
        for cause in causes[:_CAUSES]:
            self.put(lead, t(f"compare.{kind}", title=plain(cause["title"])), style, most=2)
            if kind == "new":
                self._details(cause)
        self.more(lead, causes[_CAUSES:], style)

    def _details(self, cause: Mapping[str, Any]) -> None:
        for detail in cause["details"]:
            self.put("      ", plain(detail), most=4)
        for finding in cause["findings"][:_FACTS]:
            self._previous_state(finding)
        self.more("      ", cause["findings"][_FACTS:])
        if cause["explains"]:
            self.put("    ", t("cause.explains", n=cause["explains"], hosts=0), "dim")
        self.fix(cause["remedy"])

    def _previous_state(self, finding: Mapping[str, Any]) -> None:
        """Describe the previous state of a finding."""
        where = plain(finding["subject"]["text"])
        changed = [_change(name, value) for name, value in finding["values"].items()]
        status = finding["before"] and t(f"status.{finding['before']}")
        text = f"{where}: {', '.join(changed[:_FACTS])}" if changed else t("compare.was", where=where, status=status)
        self.put("      ", text, most=2, right=finding["check"])

    def _others(self, compared: Mapping[str, Any]) -> None:
        """Problems other than the causes, by check."""
        details = CheckDetails.of(compared)
        self.blank()
        for kind, (lead, style) in _CHANGES.items():
            counts = Counter(change["check"] for change in compared["findings"][kind] if not change["cause"])
            checks = sorted(sorted(counts), key=counts.__getitem__, reverse=True)
            names = [f"{label(check, details)} ({counts[check]:,})" for check in checks[:_OTHERS]]
            if len(checks) > _OTHERS:
                names.append(count(len(checks) - _OTHERS, "other kind"))
            if names:
                self.put(lead, t(f"compare.{kind}", kinds=listed(names)), style, most=2)

    def _context(self, compared: Mapping[str, Any]) -> None:
        """Changes that are not problems: values, hosts, checks and thresholds."""
        self.blank()
        self._values(compared["values"])
        for kind in ("added", "removed"):
            host_names = compared["hosts"][kind]
            if host_names:
                self.put(" ~  ", t(f"compare.hosts_{kind}", hosts=hosts(host_names)), "dim", most=1)
            checks = compared["checks"][kind]
            if checks:
                self.put(" ~  ", t(f"compare.checks_{kind}", n=len(checks), checks=listed(checks)), "dim", most=1)
        for state in _COLLECTION_STATES:
            self._hosts_now_in(state, compared["hosts"]["changed"])
        for name, limit in list(compared["limits"].items())[:_OTHERS]:
            self.put(" ~  ", t("compare.threshold", change=_change(name, limit)), "yellow", most=1)
        self.put(" ~  ", t("compare.secrets"), "dim")

    def _values(self, changes: Sequence[Mapping[str, Any]]) -> None:
        for change in sorted(changes, key=lambda change: -change["count"])[:_OTHERS]:
            all_are_named = change["count"] <= len(change["hosts"])
            where = hosts(change["hosts"], 3) if all_are_named else count(change["count"], "host")
            text = t("compare.value", change=_change(change["value"], change), hosts=where)
            self.put(" ~  ", text, "dim", most=1, right=change["check"])
        self.more(" ~  ", changes[_OTHERS:], text_key="compare.more_values")

    def _hosts_now_in(self, state: str, changed_hosts: Sequence[Mapping[str, Any]]) -> None:
        changes = [change for change in changed_hosts if change["after"] == state]
        if not changes:
            return
        reason = shorten(plain(changes[0]["reason"]), 80) if len(changes) == 1 else ""
        names = hosts(change["host"] for change in changes)
        style = "" if state == "complete" else "yellow"
        self.put(" ~  ", t("compare.collection_state", state=t(f"collection_state.{state}"), hosts=names, reason=reason), style, most=2)


def _each_reason_first(changes: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Move the first change of each reason to the front, so that the up to three changes of one edit don't push another off the screen."""
    firsts = {change["reason"]: change for change in reversed(changes)}
    return sorted(changes, key=lambda change: change is not firsts[change["reason"]])


def _suppression_reason(change: Mapping[str, Any]) -> str:
    """Why a changed connection does not count; empty if nothing excuses it."""
    if change["waiver"]:
        return t("connections.waived", **change["waiver"])
    return t("connections.accepted") if change["accepted"] else ""


def _change(name: str, change: Mapping[str, Any]) -> str:
    before, after = (shorten(value_text(change[side], name), 60) for side in ("before", "after"))
    return f"{plain(name)} {before} → {after}"
