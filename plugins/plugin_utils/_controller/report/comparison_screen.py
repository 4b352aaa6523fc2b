# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What changed between two records, for a terminal. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from ..texts import count, t
from .page import Page
from .plain import hosts, label, listed, moment, plain, shorten, value_text

_CAUSES = 5  # of each kind
_FACTS = 3  # findings per cause
_OTHERS = 4  # kinds of findings, and of values
_ANSWERS = ("complete", "partial", "not_reached", "failed")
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


class _Comparison(Page):
    def draw(self, compared: Mapping[str, Any]) -> str:
        self._head(compared)
        causes = compared["causes"]
        self._causes(" +  ", "new", causes["new"], "red")
        self._causes(" =  ", "still", causes["still"], "yellow")
        self._causes(" -  ", "gone", [one for one in causes["gone"] if one["judged"]], "green")
        self._causes(" ?  ", "unsure", [one for one in causes["gone"] if not one["judged"]], "yellow")
        self._others(compared)
        self._coverage(compared)
        if not any(causes.values()) and not any(compared["findings"].values()):
            self.blank()
            self.put(" ok ", t("compare.same"), "green")
        return self.text()

    def _head(self, compared: Mapping[str, Any]) -> None:
        sides = []
        for name in ("before", "after"):
            side = compared[name]
            sides.append(t(f"compare.{name}", when=moment(side["started"]), hosts=side["hosts"], causes=side["causes"]))
        self.columns([t("compare.title"), *sides], "bold")

    def _causes(self, lead: str, what: str, causes: Sequence[Mapping[str, Any]], style: str) -> None:
        if not causes:
            return
        self.blank()
        for cause in causes[:_CAUSES]:
            self.put(lead, t(f"compare.{what}", title=plain(cause["title"])), style, most=2)
            if what != "new":
                continue
            for one in cause["findings"][:_FACTS]:
                self._was(one)
            if len(cause["findings"]) > _FACTS:
                self.put("      ", t("word.more", n=len(cause["findings"]) - _FACTS), "dim")
            if cause["explains"]:
                self.put("    ", t("cause.explains", n=cause["explains"], hosts=0), "dim")
            self.fix(cause["remedy"], most=3)
        if len(causes) > _CAUSES:
            self.put(lead, t("word.more", n=len(causes) - _CAUSES), style)

    def _was(self, one: Mapping[str, Any]) -> None:
        """Describe the previous state of a finding."""
        where = plain(one["subject"]["text"])
        changed = [_change(name, value) for name, value in one["values"].items()]
        status = one["before"] and t(f"status.{one['before']}")
        text = f"{where}: {', '.join(changed[:_FACTS])}" if changed else t("compare.was", where=where, status=status)
        self.put("      ", text, most=2, right=one["check"])

    def _others(self, compared: Mapping[str, Any]) -> None:
        """Problems other than the causes, by check."""
        self.blank()
        for name, (lead, style) in _CHANGES.items():
            kinds = Counter(one["check"] for one in compared["findings"][name] if not one["cause"])
            shown = sorted(kinds.items(), key=lambda kind: (-kind[1], kind[0]))
            if shown:
                named = [f"{label(check)} ({number:,})" for check, number in shown[:_OTHERS]]
                more = [count(len(shown) - _OTHERS, "other kind")] if len(shown) > _OTHERS else []
                self.put(lead, t(f"compare.{name}", kinds=listed([*named, *more])), style, most=2)

    def _coverage(self, compared: Mapping[str, Any]) -> None:
        found, names = compared["hosts"], compared["checks"]
        self.blank()
        values = sorted(compared["values"], key=lambda one: -one["count"])
        for one in values[:_OTHERS]:
            where = hosts(one["hosts"], 3) if one["count"] <= len(one["hosts"]) else count(one["count"], "host")
            self.put(" ~  ", t("compare.value", change=_change(one["value"], one), hosts=where), "dim", most=1, right=one["check"])
        if len(values) > _OTHERS:
            self.put(" ~  ", t("compare.more_values", n=len(values) - _OTHERS), "dim")
        for name in ("added", "removed"):
            if found[name]:
                self.put(" ~  ", t(f"compare.hosts_{name}", hosts=hosts(found[name])), "dim", most=1)
            if names[name]:
                self.put(" ~  ", t(f"compare.checks_{name}", n=len(names[name]), checks=listed(names[name])), "dim", most=1)
        for state in _ANSWERS:
            changed = [one for one in found["changed"] if one["after"] == state]
            if changed:
                reason = shorten(plain(changed[0]["reason"]), 80) if len(changed) == 1 else ""
                text = t("compare.answer", state=t(f"answer.{state}"), hosts=hosts(one["host"] for one in changed), reason=reason)
                self.put(" ~  ", text, "" if state == "complete" else "yellow", most=2)
        for name, limit in list(compared["limits"].items())[:_OTHERS]:
            self.put(" ~  ", t("compare.threshold", change=_change(name, limit)), "yellow", most=1)
        self.put(" ~  ", t("compare.secrets"), "dim")


def _change(name: str, change: Mapping[str, Any]) -> str:
    before, after = (shorten(value_text(change[side], name), 60) for side in ("before", "after"))
    return f"{plain(name)} {before} → {after}"
