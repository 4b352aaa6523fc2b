# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the comparison of two records for a terminal."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from ...diagnosis.check_descriptions import label
from ...diagnosis.check_details import CheckDetails
from ...report.terminal_page import TerminalPage
from ...texts import count, sentence
from ...texts.plain import hosts, listed, moment, plain, shorten, value_text
from ...texts.terms import COLLECTION_STATE_NAMES, STATUS_NAMES
from .change_tables import EFFECTS, ChangeTable, Row, change_tables, count_by_status, shown_and_omitted, unsimulated_lines

_MAX_TABLES = 3
_MAX_TITLES = 10  # of further changes
_MAX_ROWS = 4  # of a change
_MAX_NAMES = 2  # in a cell
_MAX_SERVICES = 4  # in a cell
_MAX_CAUSES = 5  # of each kind
_MAX_FINDINGS = 3  # findings per cause
_MAX_OTHERS = 4  # kinds of findings, and of values
_COLLECTION_STATES = ("complete", "partial", "not_reached", "failed")
# The (line prefix, style) for each kind of change, in display order.
_CONNECTION_MARKS = {
    "lost": (" !  ", "red"),
    "opened": (" !  ", "red"),
    "unknown": (" ?  ", "yellow"),
    "gained": (" ~  ", ""),
    "suppressed": (" ~  ", "dim"),
}
_FINDING_MARKS = {
    "appeared": (" +  ", "yellow"),
    "worse": (" +  ", "yellow"),
    "better": (" -  ", ""),
    "cleared": (" -  ", ""),
    "not_checked": (" ?  ", "yellow"),
}
_FINDING_LABELS = {
    "appeared": "also new",
    "worse": "worse than before",
    "better": "better than before",
    "cleared": "also fixed",
    "not_checked": "failed before and can no longer be checked",
}
_CAUSE_LABELS = {"new": "new", "still": "still", "gone": "gone", "unsure": "no longer seen, but not fully checked"}


def comparison_screen(comparison: Mapping[str, Any], width: int = 100, colour: bool = False) -> str:
    """Render the content of comparison.json as newline-terminated text for a terminal of `width` columns."""
    return _Comparison(width, colour).draw(comparison)


class _Comparison(TerminalPage):
    """The terminal page for a comparison of two records."""

    def draw(self, comparison: Mapping[str, Any]) -> str:
        """Return the whole screen: changed connections, causes, other changes, and whatever could not be compared.

        A cause counts as gone only if it was checked again ("checked"). If the earlier state was rebuilt from ZooKeeper's log ("from_log"),
        only the topology was compared, so the lines about hosts and the overall all-clear are left out.
        """
        self._add_heading(comparison)
        connections = comparison["connections"]
        self._add_changes(change_tables(connections["changes"]))
        causes = comparison["causes"]
        self._add_causes(" +  ", "new", causes["new"], "red")
        self._add_causes(" =  ", "still", causes["still"], "yellow")
        confirmed_gone = [cause for cause in causes["gone"] if cause["checked"]]
        not_rechecked = [cause for cause in causes["gone"] if not cause["checked"]]
        self._add_causes(" -  ", "gone", confirmed_gone, "green")
        self._add_causes(" ?  ", "unsure", not_rechecked, "yellow")
        self._add_other_problems(comparison)
        if not connections["from_log"]:
            self._add_context(comparison)
        self.blank()
        gaps = comparison["verdict"]["gaps"]
        for gap in gaps:
            self.put(" ?  ", plain(gap), "yellow", max_lines=3)
        self._add_connection_coverage(connections, is_otherwise_healthy=not gaps and not comparison["verdict"]["exceeded"])
        if connections["from_log"]:
            self.put(" ~  ", plain(connections["from_log"]), "dim")
            return self.text()
        has_anything_to_report = any(causes.values()) or any(comparison["findings"].values()) or connections["changes"] or gaps
        if not has_anything_to_report:
            self.put(" ok ", "Nothing new, nothing fixed.", "green")
        return self.text()

    def _add_changes(self, tables: Sequence[ChangeTable]) -> None:
        """Add tables for the worst changes to the topology, a line for each of the next few, and the number of the others."""
        # Trace commands are long, so only one is shown. The HTML page has them all.
        traced = next((table for table in tables if table.fails and table.changes[0]["command"]), None)
        for table in tables[:_MAX_TABLES]:
            self._add_change(table)
            if table is traced:
                self.line(self.label("prove"), table.changes[0]["command"], "dim")
        self.blank()
        shown, omitted = shown_and_omitted(tables[_MAX_TABLES:], _MAX_TITLES)
        if shown:
            self.put("    ", sentence(t"The report shows who is affected by {len(shown) + len(omitted):more change}:"))
        for table in shown:
            prefix, style = _CONNECTION_MARKS[table.status]
            effects = ", ".join(EFFECTS[status] for status in count_by_status([table]))
            self.put(prefix, f"{effects}: {plain(table.title)}", style, max_lines=2)
        if omitted:
            prefix, style = _CONNECTION_MARKS[omitted[0].status]
            self.put(prefix, f"… and {len(omitted):,} more: {_format_counts(count_by_status(omitted))}", style)
        if any(table.fails for table in tables):
            self.fix(
                "Undo the changes that were not intended. "
                "To accept all that were made through Neutron, add `-e midonet_accept_neutron_changes=true`."
            )

    def _add_change(self, table: ChangeTable) -> None:
        """Add one change to the topology, the NSDB writes behind it, and who lost or gained what."""
        prefix, style = _CONNECTION_MARKS[table.status]
        self.blank()
        self.put(prefix, plain(table.title), style, max_lines=4)
        for note in (*table.events, *table.suppressions):
            self.put("    ", plain(note), max_lines=4)
        shown, omitted = shown_and_omitted(table.rows, _MAX_ROWS)
        headings = ["effect", "from", "to", "services"]
        self.table("    ", headings, list(map(_cells, shown)))
        if omitted:
            statuses = _format_counts(Counter(row.status for row in omitted))
            self.put("    ", sentence(t"… and {len(omitted):more row} in the report: {statuses}"), "dim")

    def _add_connection_coverage(self, connections: Mapping[str, Any], is_otherwise_healthy: bool) -> None:
        """Add lines about the VMs and connections that could not be compared, and a line if no connection changed.

        That line is green only if nothing else is wrong, because an unchanged virtual topology does not prove that VMs work.
        """
        if connections["not_compared"]:
            if not connections["gaps"]:
                self.put(" ?  ", connections["not_compared"], "yellow")
            return
        for side, happened in (("added_vms", "has become active"), ("removed_vms", "is gone or no longer active")):
            if connections[side]:
                self.put(" ~  ", f"VMs whose port {happened}: {hosts(connections[side])}", "dim", max_lines=1)
        gaps = unsimulated_lines(connections)
        for gap in gaps:
            self.put(" ?  ", gap, "yellow")
        if connections["changes"]:
            return
        if is_otherwise_healthy and not gaps:
            self.put(" ok ", "No VM has lost or gained a connection.", "green")
        else:
            self.put(" -  ", "In the virtual topology, none of the connections that were compared has changed.")

    def _add_heading(self, comparison: Mapping[str, Any]) -> None:
        """Add the title and a summary of both sides, worded differently if the earlier side was rebuilt from ZooKeeper's log."""
        before, after = comparison["before"], comparison["after"]
        if comparison["connections"]["from_log"]:
            sides = [f"from {moment(before['started'])}", f"to {moment(after['started'])}"]
        else:
            sides = [f"before {_describe_side(before)}", f"after {_describe_side(after)}"]
        self.columns(["What changed", *sides], "bold")

    def _add_causes(self, prefix: str, kind: str, causes: Sequence[Mapping[str, Any]], style: str) -> None:
        """Add the titles of the first few causes of one kind ("new", "still", "gone" or "unsure"), with details for new causes."""
        if not causes:
            return
        self.blank()
        for cause in causes[:_MAX_CAUSES]:
            self.put(prefix, f"{_CAUSE_LABELS[kind]}: {plain(cause['title'])}", style, max_lines=2)
            if kind == "new":
                self._add_cause_details(cause)
        self.more(prefix, causes[_MAX_CAUSES:], style)

    def _add_cause_details(self, cause: Mapping[str, Any]) -> None:
        """Add a new cause's details, the earlier state of its first findings, its number of symptoms, and its fix."""
        for detail in cause["details"]:
            self.put("      ", plain(detail), max_lines=4)
        for finding in cause["findings"][:_MAX_FINDINGS]:
            self._add_previous_state(finding)
        self.more("      ", cause["findings"][_MAX_FINDINGS:])
        if cause["explains"]:
            self.put("    ", sentence(t"explains {cause['explains']:failure} on {0:host}", t"explains {cause['explains']:failure}"), "dim")
        self.fix(cause["remedy"])

    def _add_previous_state(self, finding: Mapping[str, Any]) -> None:
        """Add a line with the values of a finding that changed between the records, or with its earlier status if none did."""
        where = plain(finding["subject"]["text"])
        changed = [_format_change(name, value) for name, value in finding["values"].items()]
        earlier_status = finding["before"]
        status_text = STATUS_NAMES[earlier_status] if earlier_status else earlier_status
        text = (
            f"{where}: {', '.join(changed[:_MAX_FINDINGS])}"
            if changed
            else sentence(t"{where}: previously {status_text}", t"{where}: not seen before")
        )
        self.put("      ", text, max_lines=2, right=finding["check"])

    def _add_other_problems(self, comparison: Mapping[str, Any]) -> None:
        """Summarise the changed findings that belong to no cause: a line per kind of change, naming the most frequent checks."""
        details = CheckDetails.of(comparison)
        self.blank()
        for kind, (prefix, style) in _FINDING_MARKS.items():
            counts = Counter(change["check"] for change in comparison["findings"][kind] if not change["cause"])
            checks = [check for check, _count in sorted(counts.items(), key=lambda item: (-item[1], item[0]))]
            names = [f"{label(check, details)} ({counts[check]:,})" for check in checks[:_MAX_OTHERS]]
            if len(checks) > _MAX_OTHERS:
                names.append(count(len(checks) - _MAX_OTHERS, "other kind"))
            if names:
                self.put(prefix, f"{_FINDING_LABELS[kind]}: {listed(names)}", style, max_lines=2)

    def _add_context(self, comparison: Mapping[str, Any]) -> None:
        """Add the changes that are not problems in themselves: values, hosts, checks and thresholds."""
        self.blank()
        self._add_changed_values(comparison["values"])
        for kind, side in (("added", "later"), ("removed", "earlier")):
            host_names = comparison["hosts"][kind]
            if host_names:
                self.put(" ~  ", f"only in the {side} run: {hosts(host_names)}", "dim", max_lines=1)
            checks = comparison["checks"][kind]
            if checks:
                self.put(" ~  ", sentence(t"{len(checks):check} only in the {side} run: {listed(checks)}"), "dim", max_lines=1)
        for state in _COLLECTION_STATES:
            self._add_hosts_now_in(state, comparison["hosts"]["changed"])
        for name, limit in list(comparison["thresholds"].items())[:_MAX_OTHERS]:
            self.put(" ~  ", f"threshold changed: {_format_change(name, limit)}", "yellow", max_lines=1)
        self.put(" ~  ", "passwords and other secrets cannot be compared", "dim")

    def _add_changed_values(self, changes: Sequence[Mapping[str, Any]]) -> None:
        """Add the values that changed on the most hosts, naming the hosts if their list is complete and counting them otherwise."""
        for change in sorted(changes, key=lambda change: -change["count"])[:_MAX_OTHERS]:
            all_are_named = change["count"] <= len(change["hosts"])
            where = hosts(change["hosts"], 3) if all_are_named else count(change["count"], "host")
            change_text = _format_change(change["value"], change)
            text = sentence(t"changed: {change_text} on {where}", t"changed: {change_text}")
            self.put(" ~  ", text, "dim", max_lines=1, right=change["check"])
        if omitted := len(changes[_MAX_OTHERS:]):
            self.put(" ~  ", sentence(t"… and {omitted:more value} in comparison.json"), "dim")

    def _add_hosts_now_in(self, state: str, changed_hosts: Sequence[Mapping[str, Any]]) -> None:
        """Add a line for the hosts whose collection state changed to `state`, with the reason if there is only one such host."""
        changes = [change for change in changed_hosts if change["after"] == state]
        if not changes:
            return
        reason = shorten(plain(changes[0]["reason"]), 80) if len(changes) == 1 else ""
        names = hosts(change["host"] for change in changes)
        style = "" if state == "complete" else "yellow"
        state_text = COLLECTION_STATE_NAMES[state]
        self.put(" ~  ", sentence(t"{state_text} this time: {names}: {reason}", t"{state_text} this time: {names}"), style, max_lines=2)


def _format_counts(counts: Mapping[str, int]) -> str:
    return ", ".join(f"{number:,} {EFFECTS[status]}" for status, number in counts.items())


def _cells(row: Row) -> list[str]:
    return [row.effect, _first(row.sources, _MAX_NAMES), _first(row.destinations, _MAX_NAMES), _first(row.services, _MAX_SERVICES)]


def _first(names: Sequence[str], most: int) -> str:
    """Join the first `most` names, and count the others."""
    some = plain(", ".join(names[:most]))
    return sentence(t"{some} and {len(names[most:])} more", t"{some}")


def _format_change(name: str, change: Mapping[str, Any]) -> str:
    """Format a value's {"before", "after"} pair as "name before → after"."""
    before, after = (shorten(value_text(change[side], name), 60) for side in ("before", "after"))
    return f"{plain(name)} {before} → {after}"


def _describe_side(side: Mapping[str, Any]) -> str:
    return sentence(t"{moment(side['started'])}: {side['hosts']:host}, {side['causes']:cause}")
