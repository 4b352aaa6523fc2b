# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The named cause is the injected fault in larger fleets too, and with lost evidence. tests/scenarios has the smallest fleets."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import healthy_variants, inject

from tests.support.fleets import grading
from tests.support.fleets.generated import GENERATIONS, GeneratedFleet, faults_of
from tests.support.fleets.rotation import in_turn
from tests.support.scenarios import properties, schema, truth
from tests.support.scenarios.runner import run_scenario

MEDIUM, LARGE = 30, 300
FAULTS = [(fault, generation) for generation in GENERATIONS for fault in faults_of(generation)]
VARIANTS = [(variant, generation) for generation in GENERATIONS for variant in healthy_variants.names(generation)]
# In a large fleet, each host probes only a sample of its peers, and causes are grouped by rack.
CHECKS_BETWEEN_HOSTS = ("underlay.ping.", "underlay.mtu.path", "underlay.route.", "overlay.tunnel.", "overlay.flow_state.")
KNOWN_WRONG_WITH_LOST_EVIDENCE = {
    ("S66", "v5"): "the full conntrack table is named from the kernel's log, without the fix that its own check gives",
}


def depends_on_size(fault: str) -> bool:
    """Return whether a fault lies between hosts, or on all hosts of a rack."""
    causes = inject.load(fault).expect.get("causes", ())
    return any(cause.startswith(CHECKS_BETWEEN_HOSTS) or ".rack" in cause for cause in causes)


def faulty_fleets() -> list[GeneratedFleet]:
    """Return every fault at 30 hosts. At 300, return those that depend on the size, and a share of the others."""
    always = [(fault, generation) for fault, generation in FAULTS if depends_on_size(fault)]
    large = always + in_turn((case for case in FAULTS if case not in always), one_in=15)
    return [
        GeneratedFleet((fault,), generation, hosts) for hosts, cases in ((LARGE, large), (MEDIUM, FAULTS)) for fault, generation in cases
    ]


def healthy_fleets() -> list[GeneratedFleet]:
    """Return fleets of 5 to 43 hosts with a seed each, large ones, and the unusual setups at 60 hosts."""
    small = [GeneratedFleet((), generation, hosts=3 + 2 * seed, seed=seed) for generation in GENERATIONS for seed in range(1, 21)]
    large = [GeneratedFleet((), generation, LARGE) for generation in GENERATIONS]
    return small + large + [GeneratedFleet((), generation, 60, variant=variant) for variant, generation in VARIANTS]


def assert_diagnosed_exactly(scenario: schema.Scenario, directory: Path) -> None:
    run = run_scenario(scenario, directory)
    assert truth.mistakes(run) == []
    properties.exactly_the_injected_faults_are_named(run)
    properties.texts_and_commands_follow_the_rules(run)
    with_all_passes = Analysis.open(run.analysis.record.path, keeps_passes=True)
    assert with_all_passes.diagnosis == run.diagnosis, "a cause needs a subject that passed and was only counted"


@pytest.mark.parametrize("fleet", faulty_fleets(), ids=str)
def test_exactly_the_injected_fault_is_named(fleet: GeneratedFleet, tmp_path: Path) -> None:
    assert_diagnosed_exactly(schema.of_fault(inject.load(fleet.faults[0]), fleet), tmp_path)


@pytest.mark.parametrize("fleet", healthy_fleets(), ids=str)
def test_a_healthy_fleet_gets_no_cause_and_no_warning(fleet: GeneratedFleet, tmp_path: Path) -> None:
    assert_diagnosed_exactly(schema.of_healthy(fleet), tmp_path)


@pytest.mark.parametrize(("fault", "generation"), FAULTS)
def test_losing_a_tenth_of_the_evidence_gives_no_false_cause(fault: str, generation: str, request: pytest.FixtureRequest) -> None:
    if reason := KNOWN_WRONG_WITH_LOST_EVIDENCE.get((fault, generation)):
        request.applymarker(pytest.mark.xfail(reason=reason, strict=True))
    verdict = grading.examine(GeneratedFleet((fault,), generation, MEDIUM, lose=0.1))
    assert verdict.problems() == []  # with lost evidence, a missed cause is no problem; only a wrong one or a crash is
