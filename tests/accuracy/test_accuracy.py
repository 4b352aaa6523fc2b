# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reported cause must be the injected fault, in generated fleets of several sizes and both generations.

`make accuracy` runs all of these tests; fleets of 300 hosts are marked slow. A small sample runs with the unit tests
(tests/unit/simulator/test_accuracy_sample.py). Nothing is written to the source tree.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from simulator import healthy_variants

from tests.support.fleets.generated import GENERATIONS, GeneratedFleet, faults_of, smallest
from tests.support.fleets.grading import examine
from tests.support.fleets.known_wrong import HEALTHY_SEEDS, LOSSES, SIZES, known_reason


def _cases() -> Iterator[object]:
    for generation in GENERATIONS:
        for fault in faults_of(generation):
            for size in SIZES:
                hosts = smallest((fault,), generation) if size == "smallest" else int(size)
                yield _param(GeneratedFleet((fault,), generation, hosts), known_reason(fault, generation, size), size)
            for seed in range(1, LOSSES + 1):
                yield _param(GeneratedFleet((fault,), generation, 30, seed, lose=0.1), known_reason(fault, generation, "lost"), "30")
        for seed in range(1, HEALTHY_SEEDS + 1):
            case = GeneratedFleet((), generation, 3 + seed * 2, seed)
            yield _param(case, known_reason(str(case), generation, ""), "")
        yield _param(GeneratedFleet((), generation, 300), "", "300")


def _variants() -> Iterator[object]:
    for generation in GENERATIONS:
        for name in healthy_variants.names(generation):
            for hosts in (14, 60):
                case = GeneratedFleet((), generation, hosts, variant=name)
                yield _param(case, known_reason(name, generation, ""), "" if hosts == 14 else "300")


def _param(case: GeneratedFleet, reason: str, size: str) -> object:
    marks = [pytest.mark.slow] if size == "300" else []
    marks += [pytest.mark.variant] if case.variant else []
    if reason:
        marks.append(pytest.mark.xfail(reason=reason, strict=True))
    return pytest.param(case, id=str(case), marks=marks)


@pytest.mark.parametrize("case", [*_cases(), *_variants()])
def test_the_cause_is_named(case: GeneratedFleet) -> None:
    assert examine(case, twice=True).problems() == []
