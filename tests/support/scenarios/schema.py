# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a scenario, and the list of all scenarios. tests/README.md has an example."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any, Literal

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Function
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import (
    DiagnosisOutcome,
    FunctionState,
    VmState,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from msgspec import UNSET, UnsetType
from simulator import healthy_variants, inject

from tests.support import TESTS, edits, strict
from tests.support.clouds.edited_cloud import EditedCloud
from tests.support.fleets.generated import GENERATIONS, GeneratedFleet, faults_of, reported

FOLDER = TESTS / "scenarios"
VERDICTS = FOLDER / "verdicts"

# All the findings, each as check@host, where * is a wildcard. A list in place of one finding stands for any of its entries.
Findings = list[str | list[str]]


class Truth(Strict, frozen=True, kw_only=True):
    """What must come out. Only the outcome is required; a key that is left out asserts nothing."""

    outcome: DiagnosisOutcome
    exit_code: Literal[0, 2] | UnsetType = UNSET  # by default 2 for faults and incomplete, and otherwise 0
    causes: Findings | UnsetType = UNSET
    first_cause: str = ""  # one of its findings
    most_causes: int | UnsetType = UNSET
    warnings: Findings | UnsetType = UNSET
    unexplained: Findings | UnsetType = UNSET  # recurring log messages; if `warnings` is given, there are none by default
    not_checked: list[str] = []  # checks that must have lacked evidence
    functions: dict[Function, FunctionState | list[FunctionState]] = {}  # a list stands for any of these states
    broken: list[Function] | UnsetType = UNSET  # all the broken functions
    affected_vms: list[str] | UnsetType = UNSET  # the names of all affected VMs
    affected_ports: list[str] | int | UnsetType = UNSET  # all affected ports by their first eight characters, or their number
    vms: dict[VmState, int] | UnsetType = UNSET  # the number of ports in each state
    says: list[str] = []  # phrases that a cause, warning or unexplained message must have
    says_any: list[str] = []  # one of these is enough, in upper or lower case
    never_says: list[str] = []
    no_fix_says: list[str] = []
    screen_says: list[str] = []  # phrases on the screen, or among the statistics that -v adds
    screen_never_says: list[str] = []  # not even in the details that -v adds


class Scenario(Strict, frozen=True, kw_only=True):
    """A cloud, a change to it, and the verdict that it must get."""

    about: str  # the state of the cloud
    why: str = ""  # the right answer, in words
    guards_against: str = ""  # the kind of wrong verdict that it would catch
    source: str = ""  # the public report that it follows
    base: Any  # the name of a real record, `lab`, the keys of a GeneratedFleet, or those of an EditedCloud
    confirmation_rounds: int = 0  # how many to add; each repeats the base, and is then edited
    edits: list[Any] = []  # see tests/support/edits.py
    earlier_edits: list[Any] | UnsetType = UNSET  # those of an earlier run on the same base, which is diagnosed first
    playbook: Literal["analyse", "locate", "trace"] | UnsetType = UNSET  # reads the record; by default, `Analysis` does
    vars: dict[str, Any] = {}  # the playbook's variables
    truth: Truth
    known_wrong: str = ""  # why the truth does not hold yet. Once it does, the test fails until this is removed


def parse(entry: Mapping[str, Any], name: str) -> Scenario:
    """Convert one entry of a scenario file, or raise ValueError with its name and the mistake."""
    try:
        parts = {key: list(map(edits.parse, entry[key])) for key in ("edits", "earlier_edits") if key in entry}
        if isinstance(entry.get("base"), dict):
            parts["base"] = strict.convert(entry["base"], EditedCloud if "cloud" in entry["base"] else GeneratedFleet, "base")
    except ValueError as error:
        raise ValueError(f"{name}: {error}") from None
    scenario = strict.convert({**entry, **parts}, Scenario, name)
    if scenario.vars and not scenario.playbook:
        raise ValueError(f"{name}: vars need a playbook")
    return scenario


@cache
def in_file(subject: str) -> dict[str, Scenario]:
    """Return the scenarios of tests/scenarios/SUBJECT.yml by name."""
    return {name: parse(entry, f"{subject}/{name}") for name, entry in strict.read(FOLDER / f"{subject}.yml").items()}


def of_real_records() -> dict[str, Scenario]:
    """Return the scenario of each real record, by the record's name."""
    return {name: scenario for subject in _subjects(FOLDER / "recorded") for name, scenario in in_file(subject).items()}


@cache
def load_all() -> dict[str, Scenario]:
    """Return all scenarios by ID, such as firewalls/conntrack-full: those in the files, and those of the generator's tables."""
    subjects = [*_subjects(FOLDER), *_subjects(FOLDER / "recorded")]
    written = {f"{subject}/{name}": scenario for subject in subjects for name, scenario in in_file(subject).items()}
    return written | dict(_generated())


def _subjects(folder: Path) -> list[str]:
    return [str(file.relative_to(FOLDER).with_suffix("")) for file in sorted(folder.glob("*.yml"))]


def of_fault(fault: inject.Fault, fleet: GeneratedFleet) -> Scenario:
    """Return the scenario of a fault file in this fleet. The causes that the file expects are asserted by a property."""
    return Scenario(about=fault.title, base=fleet, truth=Truth(outcome=fault.expect["outcome"]))


def of_healthy(fleet: GeneratedFleet) -> Scenario:
    """Return the scenario of a fleet without faults."""
    return Scenario(about="a healthy fleet", base=fleet, truth=Truth(outcome="healthy", causes=[]))


def _generated() -> Iterator[tuple[str, Scenario]]:
    """Yield a scenario for each fault file and healthy variant in each generation, and one for each fault from a public report."""
    for generation in GENERATIONS:
        for name in faults_of(generation):
            yield f"faults/{name}-{generation}", of_fault(inject.load(name), GeneratedFleet((name,), generation))
        for name in healthy_variants.names(generation):
            yield f"variants/{name}-{generation}", of_healthy(GeneratedFleet((), generation, 14, variant=name))
    for name, entry in reported().items():
        yield f"reported/{name}", Scenario(about=entry.title, base=GeneratedFleet((name,), "v5", 14), truth=Truth(outcome=entry.outcome))
