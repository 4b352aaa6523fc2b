# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts to recheck after a fix, and summarise the result. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ..texts import t
from ..texts.plain import plain
from .check_details import CheckDetails
from .entries import findings_of
from .types import Diagnosis, FindingEntry

# How long to watch a rate or loss of which a single sample is known, and at least any other.
_UNKNOWN_RHYTHM_S = 120
_SHORTEST_WATCH_S = 60
_INTERVALS_TO_WATCH = 3


class Changes(NamedTuple):
    """What became of the causes of the rechecked record."""

    lines: list[str]  # one for each cause that is gone
    summary: str
    has_unchecked: bool  # a cause is no longer named, but only because its check could not run


def failures(diagnosis: Diagnosis) -> list[FindingEntry]:
    """The findings of the causes and their symptoms, and the failures that nothing confirms."""
    findings = list(diagnosis["unconfirmed"])
    for cause in diagnosis["causes"]:
        findings += findings_of(cause)
    return findings


def hosts_to_ask(diagnosis: Diagnosis) -> set[str]:
    """Hosts with causes, symptoms or their evidence, plus hosts that make the run incomplete."""
    details = CheckDetails.of(diagnosis)
    hosts = set()
    for finding in failures(diagnosis):
        hosts.add(finding["subject"]["host"])
        if details[finding["check"]].rate:  # the far end's counters may hold the reason
            hosts.add(finding["subject"]["peer"])
        hosts.update(source["host"] for source in finding["evidence"])
    for gap in diagnosis["verdict"]["not_checked"]:
        hosts.update(gap["hosts"])
    return hosts - {""}


def seconds_to_watch(diagnosis: Diagnosis) -> int:
    """How long a recheck must watch to show that the causes are gone; 0 unless one of them is a rate or a loss."""
    details = CheckDetails.of(diagnosis)
    return max((_seconds_for(cause, diagnosis["timeline"]) for cause in diagnosis["causes"] if _is_rate(cause, details)), default=0)


def _is_rate(cause: Mapping[str, Any], details: CheckDetails) -> bool:
    return any(details[finding["check"]].rate for finding in cause["findings"])


def _seconds_for(cause: Mapping[str, Any], timeline: Iterable[Mapping[str, Any]]) -> int:
    """Three times the interval at which a watch saw outages on the cause's hosts, but no longer than that watch took."""
    hosts = {finding["subject"]["host"] for finding in cause["findings"]}
    rows = [row for row in timeline if row["host"] in hosts]
    # A stray lost ping says nothing about the rhythm of a cause that is not a path.
    rows = [row for row in rows if row["kind"] != "path"] or rows
    needed = [min(row["watched_s"], _INTERVALS_TO_WATCH * (row["period_s"] or row["watched_s"] // len(row["bad"]))) for row in rows]
    return int(max(_SHORTEST_WATCH_S, *needed)) if needed else _UNKNOWN_RHYTHM_S


def changes(compared: Mapping[str, Any], watched_s: int) -> Changes:
    """Summarise a comparison with the earlier record.

    watched_s  how long all rechecked hosts were watched. A rate or loss is only ever "not seen" for that long, never "fixed".
    """
    causes = _by_outcome(compared["causes"], watched_s, CheckDetails.of(compared))
    cleared_with_cause = sum(change["cause"] != "" for change in compared["findings"]["cleared"])
    cleared_roots = sum(len(cause["findings"]) for cause in (*causes["fixed"], *causes["unseen"]))
    values = {"gone": max(cleared_with_cause - cleared_roots, 0), "seconds": watched_s}
    parts = [t(f"recheck.{outcome}", n=len(found), **values) for outcome, found in causes.items() if found]
    lines = [f"{t('word.fixed'):<7} {plain(cause['title'])}" for cause in causes["fixed"]]
    lines += [t("recheck.unseen_cause", seconds=watched_s, title=plain(cause["title"])) for cause in causes["unseen"]]
    return Changes(lines, "; ".join(parts) or t("recheck.same"), bool(causes["unsure"]))


def _by_outcome(causes: Mapping[str, Any], watched_s: int, details: CheckDetails) -> dict[str, list[Mapping[str, Any]]]:
    """The causes by outcome. A loss that comes back under another check, such as a watch's outages, counts as "still", not "new"."""
    outcomes: dict[str, list[Mapping[str, Any]]] = {name: [] for name in ("fixed", "unseen", "improved", "still", "new", "unsure")}
    outcomes["still"] += causes["still"]
    for cause in causes["new"]:
        has_returned = any(_is_same_rate(earlier, cause, details) for earlier in causes["gone"])
        outcomes["still" if has_returned else "new"].append(cause)
    for cause in causes["gone"]:
        if not any(_is_same_rate(cause, later, details) for later in causes["new"]):
            outcomes[_outcome_of_gone(cause, watched_s, details)].append(cause)
    return outcomes


def _outcome_of_gone(cause: Mapping[str, Any], watched_s: int, details: CheckDetails) -> str:
    """One of "fixed", "improved" (now a warning), "unseen" (a rate or loss that the watch did not see) and "unsure" (not checked)."""
    if cause["judged"] and any(finding["after"] == "warn" for finding in cause["findings"]):
        return "improved"
    if not _is_rate(cause, details):
        return "fixed" if cause["judged"] else "unsure"
    # A counter that no longer moves may have no finding at all.
    was_measured = all(finding["after"] in (None, "pass", "info") for finding in cause["findings"])
    return "unseen" if watched_s and was_measured else "unsure"


def _is_same_rate(earlier: Mapping[str, Any], later: Mapping[str, Any], details: CheckDetails) -> bool:
    """Whether the later cause is a rate or loss on a host that the earlier one was about."""
    return _is_rate(later, details) and not _hosts_of(earlier).isdisjoint(_hosts_of(later))


def _hosts_of(cause: Mapping[str, Any]) -> set[str]:
    return {finding["subject"][end] for finding in cause["findings"] for end in ("host", "peer")} - {""}
