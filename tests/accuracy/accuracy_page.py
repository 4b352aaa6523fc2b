# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measure accuracy on generated fleets and update the first table of docs/reference/accuracy.md: `make accuracy-page`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from typing import get_args

from simulator import healthy_variants, inject
from simulator.generate import fleet
from simulator.model import Generation

from tests.support import ROOT
from tests.support.fleets.generated import GeneratedFleet, Grade, reported
from tests.support.fleets.grading import Verdict, diagnosed, examine, grade

PAGE = ROOT / "docs/reference/accuracy.md"
# The first seed. Each fleet has its own, and no test uses any of them.
_SEED = 15000
# Fleet size → n, where every nth fault is tried. Up to 300 hosts, a lost route and an isolated rack are always included.
_STEPS = {14: 1, 60: 2, 300: 36, 3000: 1000}
_SAMPLED = ("S03", "C15")


def cases() -> Iterator[GeneratedFleet]:
    """Yield every fleet that the page reports on, the small ones first."""
    faults = inject.every()
    for hosts, step in _STEPS.items():
        for number, fault in enumerate(faults):
            if number % step == 0 or (fault.id in _SAMPLED and hosts <= 300):
                yield _with_room(fault.id, _generation(number // step, fault.generation), hosts, _SEED + number)
            if hosts == 14 and number % 3 == 0:
                yield _with_room(fault.id, _generation(number, fault.generation), hosts, _SEED + number, lose=0.1)
        if hosts == 14:
            for number, (name, one) in enumerate(healthy_variants.every().items()):
                yield GeneratedFleet((), _generation(number, one.get("generation", "")), hosts, _SEED + number, variant=name)
        else:
            yield from (GeneratedFleet((), _generation(number), hosts, _SEED + number) for number in range(max(1, 300 // hosts)))
        if hosts == 14:
            yield from (GeneratedFleet((name,), _generation(number), hosts, _SEED + number) for number, name in enumerate(reported()))


def _generation(number: int, only: str = "") -> Generation:
    return "legacy" if only == "legacy" or (not only and number % 2) else "v5"


def _with_room(fault: str, generation: Generation, hosts: int, seed: int, lose: float = 0.0) -> GeneratedFleet:
    try:
        if hosts < 60:
            fleet(hosts, generation, seed, (fault,))
    except inject.TooSmall:
        return _with_room(fault, generation, hosts + 1, seed, lose)
    return GeneratedFleet((fault,), generation, hosts, seed, lose)


def measure(case: GeneratedFleet) -> Verdict | str:
    """Return the verdict on a fleet, or the grade if its fault is from a public report."""
    if not case.reported_fault:
        return examine(case)
    fleet_state, expected = case.build()
    return grade(case.reported_fault, expected, diagnosed(fleet_state)[0])


def cells(results: Mapping[GeneratedFleet, Verdict | str]) -> dict[str, str]:
    """Return the result cell of each measured row, keyed by the row's first words."""
    verdicts = [one for one in results.values() if isinstance(one, Verdict)]
    faulty = [one for one in verdicts if one.case.faults and not one.case.lose]
    healthy = [one for one in verdicts if not one.case.faults]
    smallest, *larger = _STEPS
    alarms = [f"{_share(bool(one.problems()) for one in _of_size(healthy, size))} at {size:,} hosts" for size in _STEPS]
    return {
        "the faults from public reports": _grades(Counter(one for one in results.values() if isinstance(one, str))),
        f"the fault files at {smallest} hosts": _scores(_of_size(faulty, smallest)),
        **{f"a sample of them at {size:,} hosts": _scores(_of_size(faulty, size)) for size in larger},
        "a sample of them with a tenth of the evidence lost": _scores([one for one in verdicts if one.case.lose]),
        "the fleets that are not exact": _misses(verdicts),
        "healthy fleets": f"Alarms in {', '.join(alarms)}",
    }


def updated(page: str, results: Mapping[str, str]) -> str:
    """Return the page with the last cell of these rows replaced.

    Raises:
        ValueError: A key of `results` does not match the start of exactly one row.
    """
    lines = page.split("\n")
    for beginning, result in results.items():
        [number] = [number for number, line in enumerate(lines) if line.startswith(f"| {beginning}")]
        lines[number] = f"{lines[number].rpartition(' | ')[0]} | {result} |"
    return "\n".join(lines)


def _of_size(verdicts: Sequence[Verdict], size: int) -> list[Verdict]:
    return [one for one in verdicts if max(known for known in _STEPS if known <= one.case.hosts) == size]


def _grades(grades: Counter[str]) -> str:
    named, listed, host_only, missed = (grades[word] for word in get_args(Grade))
    return f"{named} of {grades.total()} named, {listed} listed, {host_only} host only, {missed} missed"


def _scores(verdicts: Sequence[Verdict]) -> str:
    return (
        f"{_share(one.exact for one in verdicts)} exact; right host in {_share(one.right_host for one in verdicts)}; "
        f"right interface in {_share(one.right_link for one in verdicts)}; a false cause in {_share(bool(one.wrong) for one in verdicts)}"
    )


def _misses(verdicts: Sequence[Verdict]) -> str:
    cases_by_problem: dict[str, list[str]] = {}
    for one in verdicts:
        if one.problems() or (one.waits and not one.case.lose):
            cases_by_problem.setdefault(", ".join(one.problems()[:3]) or "no check names it", []).append(str(one.case))
    return "; ".join(f"{', '.join(names)}: {problem}" for problem, names in cases_by_problem.items()) or "None"


def _share(outcomes: Iterable[bool | None]) -> str:
    counted = [one for one in outcomes if one is not None]
    return f"{sum(counted)} of {len(counted)}"


if __name__ == "__main__":
    wanted = list(cases())
    with ProcessPoolExecutor(2) as pool:
        measured = dict(zip(wanted, pool.map(measure, wanted), strict=True))
    PAGE.write_text(updated(PAGE.read_text("utf-8"), cells(measured)), "utf-8")
