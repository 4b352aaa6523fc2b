# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdict of a run: faults, incomplete or healthy. PRIVATE to the collection: may change without notice.

A run is incomplete if a host did not answer or an essential check could not run. Other gaps are reported but do not change the verdict.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Final

from ..model import Finding
from ..texts import catalogue, count, t
from .plain import hosts, listed, natural, plain
from .types import NotChecked, Outcome

FAULTS: Final = "faults"
INCOMPLETE: Final = "incomplete"
HEALTHY: Final = "healthy"

_ROOT = 0


def outcome(worst: str, threshold: str, gaps: Sequence[NotChecked]) -> Outcome:
    """The verdict from the worst finding and from what was not checked."""
    if worst == "fail" or (worst == "warn" and threshold == "warn"):
        return FAULTS
    return INCOMPLETE if gaps else HEALTHY


def exceeded(verdict: str, threshold: str, accept_incomplete: bool) -> bool:
    """Whether the run ends with exit code 2."""
    return threshold != "never" and (verdict == FAULTS or (verdict == INCOMPLETE and not accept_incomplete))


def gaps(unknown: Iterable[Finding], essential: Collection[str], silent: Collection[str], uids: Mapping[str, int]) -> list[NotChecked]:
    """The gaps that make a run incomplete, largest first: {"text", "hosts", "fix"}.

    unknown    findings of checks that could not be carried out
    essential  ids of the checks without which a run is incomplete
    silent     hosts that gave no usable answer
    uids       by host, the user that ran the commands there
    """
    found = [_silent(silent)] if silent else []
    open_checks = [one for one in unknown if one.subject.host not in silent]
    missing = [one for one in open_checks if one.check in essential]
    unprivileged = {one.subject.host for one in missing if uids.get(one.subject.host, _ROOT) != _ROOT}
    if unprivileged:
        found.append(_needs_root(open_checks, unprivileged))
    by_reason: dict[tuple[str, str], list[Finding]] = {}
    for one in missing:
        if one.subject.host not in unprivileged:
            by_reason.setdefault((one.reason, one.remedy), []).append(one)
    for (reason, fix), several in sorted(by_reason.items(), key=lambda item: (-len(item[1]), item[0])):
        names = {one.subject.host for one in several} - {""}
        checks = {one.check for one in open_checks if one.reason == reason}
        what = several[0].check if len(checks) == 1 else count(len(checks), "check")
        text = reason if several[0].message == reason else t("gap.not_checked", what=what, hosts=hosts(names), reason=reason)
        found.append({"text": text, "hosts": sorted(names, key=natural), "fix": fix})
    return found


def _silent(names: Collection[str]) -> NotChecked:
    return {"text": t("gap.silent", n=len(names), hosts=hosts(names)), "hosts": sorted(names, key=natural), "fix": t("gap.silent_fix")}


def _needs_root(findings: Iterable[Finding], names: Collection[str]) -> NotChecked:
    checks = {one.check for one in findings if one.subject.host in names}
    text = t("gap.root", n=len(checks), hosts=hosts(names))
    return {"text": text, "hosts": sorted(names, key=natural), "fix": t("gap.root_fix")}


def unconfirmed(finding: Finding) -> NotChecked:
    """The gap for a failure that other findings neither confirm nor refute."""
    host = finding.subject.host
    return {"text": t("gap.unconfirmed", message=finding.message), "hosts": [host] if host else [], "fix": t("gap.unconfirmed_fix")}


def interrupted() -> NotChecked:
    """The gap for an interrupted run."""
    return {"text": t("gap.interrupted"), "hosts": [], "fix": t("gap.interrupted_fix")}


def scope(kind: str, layers: Sequence[str], hosts_left_out: int) -> str:
    """Describe what the run skipped on purpose; empty for a full run."""
    parts = [t("gap.smoke")] if kind == "smoke" else []
    parts += [t("gap.layers", layers=", ".join(catalogue()["layer"].get(one, one) for one in layers))] if layers else []
    parts += [t("gap.path" if kind in ("locate", "trace") else "gap.limit", n=hosts_left_out)] if hosts_left_out else []
    return "; ".join(parts)


def headline(diagnosis: Mapping[str, Any]) -> tuple[str, str]:
    """(status, sentence) of a run that found no cause."""
    layers, result = diagnosis["counts"]["by_layer"].values(), diagnosis["verdict"]["outcome"]
    passed = sum(layer["pass"] for layer in layers)
    if diagnosis["tool_errors"]:
        return "fail", t("verdict.tool_failed")
    if result == FAULTS:
        return "fail", t("verdict.warnings", n=len(diagnosis["warnings"]))
    if not passed or result == INCOMPLETE:
        return "unknown", t("verdict.incomplete" if passed else "verdict.nothing")
    return "pass", t("verdict.healthy")


def coverage(diagnosis: Mapping[str, Any]) -> list[str]:
    """How many hosts answered, how many checks were done, and how long the run took."""

    def states(numbers: Mapping[str, int]) -> str:
        return ", ".join(t(f"coverage.{state}", n=number) for state, number in numbers.items() if number)

    seen, checks, seconds = diagnosis["coverage"]["hosts"], diagnosis["coverage"]["checks"], diagnosis["times"].get("seconds")
    answers = {state: seen[state] for state in ("complete", "partial", "not_reached", "failed")}
    done = {"complete": checks["judged"] - checks["partly_judged"], "partial": checks["partly_judged"]}
    done |= {"not_done": checks["not_judged"], "not_applicable": checks["not_applicable"]}
    return [
        t("coverage.hosts", n=seen["total"], states=states(answers)),
        t("coverage.checks", n=checks["total"], states=states(done)),
        *([t("word.seconds", n=round(seconds))] if isinstance(seconds, (int, float)) else []),
    ]


def witnesses(silent: Mapping[str, Any]) -> str:
    """Whether other hosts can reach a host that did not answer (an IncompleteHost)."""
    missed = silent["missed_by"]
    if silent["reached_by"]:
        return t("coverage.up", hosts=hosts(silent["reached_by"], 2))
    names = listed([plain(name) for name in missed]) if len(missed) <= 3 else count(len(missed), "host")
    return t("coverage.down" if len(missed) > 1 else "coverage.missed" if missed else "coverage.no_witness", hosts=names)
