# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a generated fleet to the causes that are named, and what is right and wrong about them."""

from __future__ import annotations

import os
import re
import sys
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import printed_commands
import yaml

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [path for path in (str(ROOT / ".build"), str(ROOT / "testbed")) if path not in sys.path]

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_DIR, Record  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import pipeline  # noqa: E402
from simulator import inject, layout  # noqa: E402
from simulator.generate import fleet  # noqa: E402
from simulator.model import Generation  # noqa: E402
from simulator.simulate import FleetState  # noqa: E402
from simulator.write import write  # noqa: E402

# What is said of a run's own gaps when evidence was taken away on purpose.
ABOUT_THE_RUN = "meta."
GRADES = ("named", "listed", "host", "missed")


@dataclass(frozen=True)
class Case:
    """One fleet. faults: ids, none for a healthy fleet; lose: the share of evidence that is lost; variant: a name of healthy_variants.yml."""

    faults: tuple[str, ...]
    generation: Generation
    hosts: int
    seed: int = 1
    lose: float = 0.0
    variant: str = ""

    def __str__(self) -> str:
        lost = f"-lose{self.lose:g}" if self.lose else ""
        return f"{'+'.join(self.faults) or self.variant or 'healthy'}-{self.generation}-{self.hosts}-{self.seed}{lost}"


@dataclass(frozen=True)
class Verdict:
    """What was named and what was expected, as "check@host".

    certain   findings of causes that are certain, direct or inferred
    possible  findings of causes that may follow from what was not judged
    warned    the warnings beside the causes
    """

    case: Case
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
    waits: frozenset[str]  # causes that no check names: no problem for the tests, and missed in the figures
    right_host: bool | None  # the causes are on exactly the faulty hosts; None for a fault between hosts
    right_link: bool | None  # they name the faulty interfaces; None for a fault of no interface
    seconds: float  # CPU time of the diagnosis

    @property
    def right(self) -> frozenset[str]:
        return self._right(self.certain)

    @property
    def wrong(self) -> frozenset[str]:
        return self.certain - self.right

    @property
    def noise(self) -> frozenset[str]:
        """Warnings that nobody expects."""
        return frozenset(one for one in self.warned if not _fits(one, self.warns))

    @property
    def missed(self) -> frozenset[str]:
        """Roots that are named neither as certain nor as possible."""
        found = {**dict.fromkeys(self.roots, self.certain | self.possible), **dict.fromkeys(self.warns, self.warned)}
        return frozenset(root for root, names in found.items() if not any(_fits(one, {root}) for one in names))

    @property
    def forbidden(self) -> frozenset[str]:
        return frozenset(one for one in self.certain if one.partition("@")[0] in self.never)

    @property
    def exact(self) -> bool:
        cards = self.cards_wanted in (None, self.cards)
        return not self.wrong and not self.possible and not self.missed and not self.waits and cards and not self.tool_errors

    def problems(self) -> list[str]:
        """What is wrong, in words; with evidence lost, only what is said for certain and not true."""
        told = [f"wrong root {one}" for one in sorted(self.wrong)] + [f"forbidden root {one}" for one in sorted(self.forbidden)]
        told += [f"the tool failed: {one}" for one in self.tool_errors]
        if self.case.lose:
            return told
        told += [f"only possible: {one}" for one in sorted(self.possible)]
        told += [f"root not named: {one}" for one in sorted(self.missed)]
        if self.cards_wanted not in (None, self.cards):
            told.append(f"{self.cards} causes at fail, not {self.cards_wanted}")
        if not self.case.faults:
            told += [f"warning {one}" for one in sorted(self.noise)]
            told += [f"the run is {self.outcome}"] if self.outcome != "healthy" else []
        return told

    def _right(self, names: frozenset[str]) -> frozenset[str]:
        return frozenset(one for one in names if _fits(one, self.roots))


def _fits(found: str, wanted: set[str] | frozenset[str]) -> bool:
    return found in wanted or f"{found.partition('@')[0]}@*" in wanted


@cache
def smallest(faults: tuple[str, ...], generation: Generation, seed: int = 1) -> int:
    """The smallest fleet that has hosts for all of the faults and in which the majority of hosts is well."""
    for hosts in range(layout.MIN_HOSTS, 60):
        try:
            fleet(hosts, generation, seed, faults)
        except inject.TooSmall:
            continue
        return hosts
    raise AssertionError(f"no fleet is large enough for {faults}")


def _needs_another_sample(made: FleetState, path: Path) -> bool:
    """Tell whether a live run would confirm what the simulated connections show."""
    has_connections = any(host.segments is not None for host in made.fleet.agents)
    return has_connections and pipeline.diagnose(Record.open(path))["verdict"]["outcome"] == "incomplete"


def _diagnosed(made: FleetState, lose: float, twice: bool = False) -> tuple[dict[str, Any], float]:
    with tempfile.TemporaryDirectory(prefix="accuracy-") as directory:
        path = Path(directory) / "record"
        write(made, path, lose)
        if _needs_another_sample(made, path):
            write(made, path / CONFIRMATION_DIR / "1", lose)
        before = sum(os.times()[:4])
        told, seconds = pipeline.diagnose(Record.open(path)), sum(os.times()[:4]) - before
        assert not printed_commands.flaws(told), printed_commands.flaws(told)
        if twice:
            pipeline.every_finding(Record.open(path))
            assert pipeline.diagnose(Record.open(path)) == told, "a cause needs an unreported subject that was only counted"
        return told, seconds


def examine(case: Case, twice: bool = False) -> Verdict:
    """Generate the fleet, write its record, judge it as a run would, take the causes. twice: also with every quiet subject kept."""
    made, expected = fleet(case.hosts, case.generation, case.seed, case.faults, variant=case.variant)
    told, seconds = _diagnosed(made, case.lose, twice)
    named: dict[bool, set[str]] = {True: set(), False: set()}
    cards = 0
    for cause in told["causes"]:
        names = {f"{one['check']}@{one['subject']['host']}" for one in cause["findings"]}
        # With evidence lost, what is said of the gaps themselves is right; what stands in for a root that waits is in no figure.
        counted = {name for name in names if _fits(name, expected.roots) or not (case.lose and name.startswith(ABOUT_THE_RUN))}
        counted -= {name for name in counted if _fits(name, expected.meanwhile)}
        named[cause["certainty"] == "possible"] |= counted
        cards += bool(counted)
    warned = {f"{one['check']}@{host}" for one in told["warnings"] for host in one["hosts"] or [""]}
    warned -= {name for name in warned if _fits(name, expected.meanwhile)}
    subjects = [one["subject"] for cause in told["causes"] for one in cause["findings"]]
    hosts = {root.partition("@")[2] for root in expected.roots | expected.waits}
    right_host = {one["host"] for one in subjects} == hosts if hosts and not hosts & {"*", ""} else None
    right_link = expected.links <= {f"{one['host']}#{one['name']}" for one in subjects} if expected.links else None
    return Verdict(
        case, frozenset(named[False]), frozenset(named[True] - named[False]), frozenset(warned),
        frozenset(expected.roots), frozenset(expected.warns), frozenset(expected.never), cards, expected.cards, tuple(told["tool_errors"]),
        told["verdict"]["outcome"], frozenset(expected.waits), right_host, right_link, seconds,
    )  # fmt: skip


def faults_of(generation: Generation) -> list[str]:
    """The ids of all faults that can be put into a fleet of this generation."""
    return [fault.id for fault in inject.every() if fault.generation in ("", generation)]


@cache
def reported() -> dict[str, dict[str, Any]]:
    """The faults of reported.yml, by name."""
    return dict(yaml.safe_load(Path(__file__).with_name("reported.yml").read_text("utf-8")))


def grade(case: Case) -> str:
    """How well one fault of reported.yml is diagnosed.

    named   the only cause is on the faulty host, and its title or details have the true cause
    listed  the first cause is on that host, and it or the lines that set the host apart have the true cause
    host    the first cause is on that host
    """
    [name] = case.faults
    entry = reported()[name]
    fault = inject.Fault(name, entry["title"], entry["hosts"], tuple(entry["simulator"]), {}, "")
    made, expected = fleet(case.hosts, case.generation, case.seed, (fault,))
    host = made.fleet.hosts[expected.hosts["A"]]
    host.machine.kernel_log = [one for one in host.machine.kernel_log if _kernel_filter().search(one[1])]
    causes = _diagnosed(made, 0.0)[0]["causes"]
    if not causes or not all(host.name in (one["subject"]["host"], one["subject"]["peer"]) for one in causes[0]["findings"]):
        return "missed"
    lines = [causes[0]["description"], *(one["text"] for one in causes[0]["differences"])]
    found = [re.search(entry["says"], line, re.IGNORECASE) for line in lines]
    return "named" if found[0] and len(causes) == 1 else "listed" if any(found) else "host"


@cache
def _kernel_filter() -> re.Pattern[str]:
    """What the collector keeps of the kernel's log: a message that is never collected must not count."""
    commands = yaml.safe_load((ROOT / "roles/underlay/commands.yml").read_text("utf-8"))["commands"]
    [command] = [one["command"] for one in commands if one["id"] == "underlay.kernel_log"]
    return re.compile("|".join(re.findall(r"-e '(.*)'", command)), re.IGNORECASE)
