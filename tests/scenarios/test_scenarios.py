# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose each scenario once, and assert its truth, its pinned verdict and every property. See ../README.md."""

from __future__ import annotations

import zlib
from pathlib import Path

import pytest

from tests.support.scenarios import pins, schema, truth
from tests.support.scenarios.properties import PROPERTIES
from tests.support.scenarios.runner import run_scenario

SCENARIOS = schema.load_all()
# make test runs one in so many. The choice depends on the name alone, so that a new scenario does not change it for the others.
_STEP_OF_REAL_RECORDS, _STEP_OF_OTHERS = 5, 20


def case(name: str) -> object:
    step = _STEP_OF_REAL_RECORDS if name.startswith("recorded/") else _STEP_OF_OTHERS
    is_in_sample = zlib.crc32(name.encode()) % step == 0
    return pytest.param(name, marks=[pytest.mark.representative] if is_in_sample else [])


@pytest.mark.parametrize("name", [case(name) for name in SCENARIOS])
def test_scenario(name: str, tmp_path: Path, subtests: pytest.Subtests, data_regression) -> None:
    scenario = SCENARIOS[name]
    run = run_scenario(scenario, tmp_path)
    print(run.screen)
    # A verdict that contradicts its truth ends the test here, so that it is never pinned.
    mistakes = truth.mistakes(run)
    if scenario.known_wrong:
        assert mistakes, "The truth holds now. Remove known_wrong."
    elif mistakes:
        pytest.fail("\n".join([scenario.about, *mistakes]), pytrace=False)
    with subtests.test("the verdict is as pinned (make pins rewrites it)"):
        pin = schema.VERDICTS / f"{name}.yml"
        pin.parent.mkdir(parents=True, exist_ok=True)
        data_regression.check(pins.verdict_of(run), fullpath=pin)
    for holds in PROPERTIES:
        with subtests.test(holds.__name__):
            holds(run)


@pytest.mark.representative
def test_every_pinned_verdict_has_its_scenario() -> None:
    pinned = {str(file.relative_to(schema.VERDICTS).with_suffix("")) for file in schema.VERDICTS.rglob("*.yml")}
    assert pinned - SCENARIOS.keys() == set(), "Delete these files from tests/scenarios/verdicts."
