# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the causes of a diagnosis that explain the verdict of a trace. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ..endpoints.resolve import End
from ..localize.drop_reason import Place
from ..phrases import phrase
from .result import Verdict

Cause = Mapping[str, Any]


def explained(verdict: Verdict, ends: Iterable[End], causes: Iterable[Cause]) -> tuple[Verdict, list[Cause]]:
    """The verdict, and the causes that can explain it: of the right kind, and about these hosts, taps and this direction.

    If packets get through, a cause that is about both hosts means that not all of them do.
    """
    taps, hosts = {end["interface"] for end in ends}, set(verdict.hosts)
    if verdict.outcome == "works":
        fitting = [cause for cause in causes if hosts <= _hosts_of(cause, verdict, taps)]
        if not fitting or len(hosts) < 2:
            return verdict, []
        answer = phrase("trace_answer.impaired", x=verdict.hosts[0], y=verdict.hosts[1])
        return replace(verdict, outcome="broken", place=Place.IMPAIRED, answer=answer), fitting
    fitting = [cause for cause in causes if hosts & _hosts_of(cause, verdict, taps)]
    if fitting and verdict.place is None:
        verdict = replace(verdict, answer=phrase("trace_answer.likely_tunnel", x=verdict.hosts[0], y=verdict.hosts[1]))
    return verdict, fitting


def _hosts_of(cause: Cause, verdict: Verdict, taps: set[str | None]) -> set[str]:
    """The hosts that a cause is about, by those of its findings that can explain the verdict."""
    hosts = set()
    for finding in cause["findings"]:
        if _can_explain(finding, verdict, taps):
            hosts |= {finding["subject"]["host"], finding["subject"]["peer"]}
    return hosts


def _can_explain(finding: Mapping[str, Any], verdict: Verdict, taps: set[str | None]) -> bool:
    check, subject = finding["check"], finding["subject"]
    if not check.startswith(verdict.checks):
        return False
    if check.startswith("underlay.firewall") and not _stops_this_tunnel(subject, verdict):
        return False
    is_another_vm = subject["name"].startswith("tap") and subject["name"] not in taps
    on_path = {"", *verdict.hosts, *(hop.host for hop in verdict.hops)}
    is_another_peer = subject["kind"] in ("pair", "route") and not on_path >= {subject["host"], subject["peer"]}
    return not (is_another_vm or is_another_peer)


def _stops_this_tunnel(subject: Mapping[str, str], verdict: Verdict) -> bool:
    """Whether a firewall's finding is about tunnel packets, and in the direction in which they are lost if that is known."""
    if subject["name"] != "tunnel":
        return False
    if verdict.place is not Place.LOST_BETWEEN:
        return True
    is_outgoing = subject["key"].endswith(" out")
    return subject["host"] == (verdict.hosts[0] if is_outgoing else verdict.hosts[-1])
