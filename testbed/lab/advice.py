"""Run the proofs and fixes that a diagnosis prints, as printed, while the fault is in the lab.

By docs/reference/check-keys.md, a fix is a command in backticks right after the word "run". It belongs on the host
that follows it ("on HOST"), or else on the host of the finding. Each fix is complete, and a later one is the fallback for an earlier one.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from lab.commands import LabError, run
from lab.controller import on_controller
from lab.fault_file import Step
from lab.faults import take
from lab.fleet import Fleet
from lab.processes import enter

_FIX = re.compile(r"\b[Rr]un `(?P<command>[^`]+)`(?: on (?P<host>[\w-]+(?:\.[\w-]+)*))?")
# Commands that the lab must not run, or whose result would prove nothing there.
_NOT_HERE = {
    re.compile(r"\b(midonet-cli|openstack|neutron) "): "needs the real API or Neutron",
    re.compile(r"\b(makestep|modprobe|nf_conntrack_max=|gc_thresh\d=)"): "changes the clock or the kernel, which all hosts share",
}
# A service that was started needs time to join its peers, so a run that finds the cause again is repeated.
_WAITS_BEFORE_RUN_S = (10, 20, 40)


class Fix(NamedTuple):
    """A command that a remedy tells the operator to run."""

    command: str
    host: str


@dataclass
class AdviceResult:
    """The proof and remedy printed for one cause, and the results of running them.

    Attributes:
        proved: "shows", "DOES NOT SHOW", or "not run: …".
        fixed: "cured", "cured by the fallback", "NOT CURED: …", "not run: …", or "prose" if the remedy has no command.
    """

    check: str
    proof: str
    remedy: str
    proved: str = ""
    fixed: str = ""
    output: dict[str, str] = field(default_factory=dict)  # of the proof, on the "faulty" and the "healthy" lab

    @property
    def is_wrong(self) -> bool:
        return self.proved == "DOES NOT SHOW" or self.fixed.startswith("NOT CURED")

    def __str__(self) -> str:
        return f"{self.check}: proof {self.proved}; fix {self.fixed}"


def fixes_in(remedy: str, host: str = "") -> list[Fix]:
    """Extract a remedy's fixes, in order. `host` is the finding's host, for fixes that name none."""
    return [Fix(match["command"], match["host"] or host) for match in _FIX.finditer(remedy)]


def why_not_here(command: str) -> str:
    """Return why the lab cannot run a command, or "" if it can."""
    return next((f"not run: {why}" for pattern, why in _NOT_HERE.items() if pattern.search(command)), "")


def printed_for(cause: Mapping[str, Any]) -> AdviceResult:
    """Return the proof and the remedy that the screen shows for a cause of diagnosis.json."""
    return AdviceResult(cause["findings"][0]["check"], next(iter(cause["proof"]), ""), cause["remedy"])


def run_proof(advice: AdviceResult, state: str) -> None:
    """Run the proof, and store its output under the lab's current state: "faulty" or "healthy"."""
    advice.proved = why_not_here(advice.proof) if advice.proof else "not run: none is printed"
    if not advice.proved:
        ran = on_controller(advice.proof)
        advice.output[state] = ran.stdout.replace("\r", "")


def check_proof(advice: AdviceResult, patterns: tuple[str, ...]) -> None:
    """Record whether the proof shows the fault: a pattern must match its output on the faulty lab, but not on the healthy one."""
    if advice.proved:
        return
    faulty, healthy = advice.output["faulty"], advice.output["healthy"]
    shows = any(re.search(pattern, faulty, re.MULTILINE) and not re.search(pattern, healthy, re.MULTILINE) for pattern in patterns)
    advice.proved = "shows" if shows else "DOES NOT SHOW"


def attempts_for(cause: Mapping[str, Any]) -> list[list[Fix]]:
    """Group a cause's fixes into attempts: every finding's first fix, then every finding's fallback, and so on."""
    printed = fixes_in(cause["remedy"])
    of_findings = [fixes_in(finding["remedy"], finding["subject"]["host"]) for finding in cause["findings"]]
    return [list(dict.fromkeys(fixes[number] for fixes in of_findings if number < len(fixes))) for number in range(len(printed))]


def try_fixes(fleet: Fleet, cause: Mapping[str, Any], records: Path) -> str:
    """Run a cause's fixes until its `confirm` command reports it as fixed or not seen, and return a value for AdviceResult.fixed.

    `records` is the record directory of the run that named the cause.
    """
    attempts = [fixes for fixes in attempts_for(cause) if fixes]
    if not attempts:
        return "prose"
    for number, fixes in enumerate(attempts):
        if why := why_not_here(fixes[0].command):
            return why if number == 0 else f"NOT CURED: and the fallback was {why}"
        try:
            for fix in fixes:
                take(fleet, Step(fix.host, fix.command))
        except LabError as error:
            return f"NOT CURED: {error}"
        if _is_gone(cause, records):
            return "cured by the fallback" if number else "cured"
    return "NOT CURED: troubleshoot does not report it as fixed"


def confirm_cures(advice: Sequence[AdviceResult], whole_run: Callable[[], str]) -> None:
    """Mark the fixes as NOT CURED unless a full run is clean, because a fix may break something else.

    `whole_run` runs troubleshoot and returns what is still wrong, or "".
    """
    cured = [one for one in advice if one.fixed.startswith("cured")]
    if not cured:
        return
    for seconds in (0, *_WAITS_BEFORE_RUN_S[1:]):
        time.sleep(seconds)
        objection = whole_run()
        if not objection:
            return
    for one in cured:
        one.fixed = f"NOT CURED: the next whole run {objection}"


def _is_gone(cause: Mapping[str, Any], records: Path) -> bool:
    for seconds in _WAITS_BEFORE_RUN_S:
        time.sleep(seconds)
        if _outcomes_of(cause["confirm"][0], records).get(cause["title"]) in ("fixed", "unseen"):
            return True
    return False


def _outcomes_of(command: str, records: Path) -> dict[str, str]:
    """Run the command, and return what became of each earlier cause, by title."""
    known = set(records.glob("2*/diagnosis.json"))
    incidents = {file: file.read_bytes() for file in records.glob("incidents-*.json")}
    on_controller(command)
    for file, content in incidents.items():  # so that the next try, or that of another cause, also follows the faulty run
        file.write_bytes(content)
    outcomes = {}
    for file in set(records.glob("2*/diagnosis.json")) - known:
        outcomes = {cause["title"]: cause["outcome"] for cause in json.loads(file.read_text("utf-8")).get("earlier_causes", ())}
        file.parent.rename(f"{file.parent}-after-fix")
    return outcomes


@contextmanager
def firewalls_restored(fleet: Fleet, hosts: set[str]) -> Iterator[None]:
    """Remove the rules that fixes add. A fault's undo knows nothing of them, and they would hide the next fault."""
    saved = {host: run(*enter(fleet.hosts[host]), "iptables-save").stdout for host in hosts & set(fleet.hosts)}
    try:
        yield
    finally:
        for host, rules in saved.items():
            if rules:
                run(*enter(fleet.hosts[host]), "iptables-restore", input=rules)
