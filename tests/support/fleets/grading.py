# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose a generated fleet, and compare the reported causes with the injected faults."""

from __future__ import annotations

import os
import re
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import printed_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Diagnosis
from simulated_runs import SimulatedRun
from simulator.inject import Expected
from simulator.simulate import FleetState

from tests.support.fleets.generated import GeneratedFleet, Grade, ReportedFault

# The prefix of the checks that report a run's own gaps, which are expected when evidence was removed on purpose.
ABOUT_THE_RUN = "meta."
# The outcomes of a run by severity. Those with exit code 0 differ only in their notes.
SEVERITY = {"healthy": 0, "unexplained": 0, "partial": 0, "incomplete": 1, "faults": 2}


@dataclass(frozen=True)
class Verdict:
    """The reported and the expected findings of one fleet, each as "check@host".

    Attributes:
        certain: The findings of causes that are certain, whether direct or inferred.
        possible: The findings of causes that may be symptoms of something that was not checked.
        warned: The warnings that were reported in addition to the causes.
        roots: The causes that the fault files expect.
        warns: The warnings that they expect.
        never: The checks that they forbid as causes.
        cards: The number of reported causes, after grouping.
    """

    case: GeneratedFleet
    certain: frozenset[str]
    possible: frozenset[str]
    warned: frozenset[str]
    roots: frozenset[str]
    warns: frozenset[str]
    never: frozenset[str]
    cards: int
    cards_wanted: int | None
    tool_errors: tuple[str, ...]
    outcome: str  # healthy, faults or incomplete
    waits: frozenset[str]  # causes that no check detects: the tests accept them, and the figures count them as missed
    right_host: bool | None  # the causes are on exactly the faulty hosts; None for a fault between hosts
    right_link: bool | None  # the causes name the faulty interfaces; None if the fault involves no interface
    seconds: float  # CPU time of the diagnosis

    @property
    def right(self) -> frozenset[str]:
        return self._right(self.certain)

    @property
    def wrong(self) -> frozenset[str]:
        return self.certain - self.right

    @property
    def noise(self) -> frozenset[str]:
        """The unexpected warnings."""
        return frozenset(name for name in self.warned if not _fits(name, self.warns))

    @property
    def missed(self) -> frozenset[str]:
        """The expected root causes and warnings that were not reported, not even as possible."""
        found = {**dict.fromkeys(self.roots, self.certain | self.possible), **dict.fromkeys(self.warns, self.warned)}
        return frozenset(root for root, names in found.items() if not any(_fits(name, {root}) for name in names))

    @property
    def forbidden(self) -> frozenset[str]:
        return frozenset(name for name in self.certain if name.partition("@")[0] in self.never)

    @property
    def exact(self) -> bool:
        cards = self.cards_wanted in (None, self.cards)
        return not self.wrong and not self.possible and not self.missed and not self.waits and cards and not self.tool_errors

    def problems(self) -> list[str]:
        """Describe each error in the diagnosis.

        If evidence was removed, only wrong or forbidden root causes and tool errors count.
        """
        problems = [f"wrong root {name}" for name in sorted(self.wrong)] + [f"forbidden root {name}" for name in sorted(self.forbidden)]
        problems += [f"the tool failed: {error}" for error in self.tool_errors]
        if self.case.lose:
            return problems
        problems += [f"only possible: {name}" for name in sorted(self.possible)]
        problems += [f"root not named: {name}" for name in sorted(self.missed)]
        if self.cards_wanted not in (None, self.cards):
            problems.append(f"{self.cards} causes at fail, not {self.cards_wanted}")
        if not self.case.faults:
            problems += [f"warning {name}" for name in sorted(self.noise)]
            problems += [f"the run is {self.outcome}"] if self.outcome != "healthy" else []
        return problems

    def _right(self, names: frozenset[str]) -> frozenset[str]:
        return frozenset(name for name in names if _fits(name, self.roots))


def _fits(found: str, wanted: set[str] | frozenset[str]) -> bool:
    """Return whether check@host is among the wanted findings, where check@* stands for any host."""
    return found in wanted or f"{found.partition('@')[0]}@*" in wanted


def diagnosed(fleet_state: FleetState, lose: float = 0.0) -> tuple[dict[str, Any], float]:
    """Return the diagnosis of a run on the fleet, with its confirmation rounds, and the CPU time of the analysis in seconds."""
    with tempfile.TemporaryDirectory(prefix="accuracy-") as directory:
        path = Path(directory) / "record"
        run = SimulatedRun(fleet_state, path, lose)
        before = sum(os.times()[:4])
        diagnosis = run.confirm().diagnosis
        seconds = sum(os.times()[:4]) - before - run.seconds_in_rounds
        assert not printed_commands.flaws(diagnosis), printed_commands.flaws(diagnosis)
        return diagnosis, seconds


def affected_ports(diagnosis: Diagnosis) -> set[str]:
    """Return the UUIDs of the ports that the causes affect."""
    impacts = [cause["impact"] for cause in diagnosis["causes"]]
    return {port for impact in impacts for port in (*(vm["port"] for vm in impact["vms"]), *impact["more_ports"])}


def examine(case: GeneratedFleet) -> Verdict:
    """Generate and diagnose a fleet, and compare its causes with the expected ones."""
    fleet_state, expected = case.build()
    return compare(case, expected, *diagnosed(fleet_state, case.lose))


def compare(case: GeneratedFleet, expected: Expected, diagnosis: Diagnosis, seconds: float = 0.0) -> Verdict:
    """Compare the causes and warnings of a diagnosis with those that the fleet's fault files expect."""
    certain: set[str] = set()
    possible: set[str] = set()
    cards = 0
    for cause in diagnosis["causes"]:
        names = {f"{finding['check']}@{finding['subject']['host']}" for finding in cause["findings"]}
        # Do not count findings about evidence that was removed on purpose, or substitutes for a cause that no check detects.
        counted = {name for name in names if _fits(name, expected.roots) or not (case.lose and name.startswith(ABOUT_THE_RUN))}
        counted -= {name for name in counted if _fits(name, expected.meanwhile)}
        (possible if cause["certainty"] == "possible" else certain).update(counted)
        cards += bool(counted)
    warned = {f"{warning['check']}@{host}" for warning in diagnosis["warnings"] for host in warning["hosts"] or [""]}
    warned -= {name for name in warned if _fits(name, expected.meanwhile)}
    subjects = [finding["subject"] for cause in diagnosis["causes"] for finding in cause["findings"]]
    hosts = {root.partition("@")[2] for root in expected.roots | expected.waits}
    right_host = {subject["host"] for subject in subjects} == hosts if hosts and not hosts & {"*", ""} else None
    right_link = expected.links <= {f"{subject['host']}#{subject['name']}" for subject in subjects} if expected.links else None
    return Verdict(
        case, frozenset(certain), frozenset(possible - certain), frozenset(warned),
        frozenset(expected.roots), frozenset(expected.warns), frozenset(expected.never), cards, expected.cards,
        tuple(diagnosis["tool_errors"]),
        diagnosis["verdict"]["outcome"], frozenset(expected.waits), right_host, right_link, seconds,
    )  # fmt: skip


def grade(fault: ReportedFault, expected: Expected, diagnosis: Diagnosis) -> Grade:
    """Grade the diagnosis of a fault from a public report.

    Returns:
        "named" if the only cause is on the faulty host, and its title or details mention the true cause.
        "listed" if the first cause is on that host, and it or the lines that set the host apart mention the true cause.
        "host" if the first cause is on that host, and otherwise "missed".
    """
    host, causes = expected.hosts["A"], diagnosis["causes"]
    if not causes or not all(host in (finding["subject"]["host"], finding["subject"]["peer"]) for finding in causes[0]["findings"]):
        return "missed"
    lines = [causes[0]["description"], *(difference["text"] for difference in causes[0]["differences"])]
    mentions = [re.search(fault.says, line, re.IGNORECASE) for line in lines]
    if mentions[0] and len(causes) == 1:
        return "named"
    return "listed" if any(mentions) else "host"
