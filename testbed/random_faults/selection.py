"""Decide from the journal which draws count, and which come next."""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Callable, Iterable, Sequence

import msgspec

from random_faults.draws import Draw
from random_faults.families import HOST_FAMILIES, UNCOUNTED_FAMILIES
from random_faults.journal import Journal, Stacked

STACK_SIZE = 10


class Counts(msgspec.Struct, frozen=True):
    harmful: int = 24
    per_family: int = 8
    harmless: int = 40
    # Accepted draws of each uncounted family.
    uncounted: int = 12


def halve[T](items: Sequence[T], is_clean: Callable[[Sequence[T]], bool]) -> None:
    """Test a group, and the halves of every group that is not clean, down to single items."""
    if not items or is_clean(items) or len(items) == 1:
        return
    middle = len(items) // 2
    halve(items[:middle], is_clean)
    halve(items[middle:], is_clean)


def compatible(draws: Iterable[Draw], size: int) -> list[Draw]:
    """Return the first draws that can be applied together, `size` at most."""
    by_place: dict[tuple[str, str], Draw] = {}
    for draw in draws:
        by_place.setdefault(draw.place, draw)
        if len(by_place) == size:
            break
    return list(by_place.values())


def _distinct_harmful(journal: Journal) -> list[Draw]:
    by_kind: dict[tuple[str, str], Draw] = {}
    for draw in journal.with_verdict("harmful"):
        by_kind.setdefault(draw.kind, draw)
    return list(by_kind.values())


def counted_faults(journal: Journal, counts: Counts) -> list[Draw]:
    """Return the harmful faults of hosts that count: no two alike, and not too many of one family."""
    seen: Counter[str] = Counter()
    faults = []
    for draw in _distinct_harmful(journal):
        seen[draw.family] += 1
        if draw.family in HOST_FAMILIES and seen[draw.family] <= counts.per_family:
            faults.append(draw)
    return faults[: counts.harmful]


def uncounted_faults(journal: Journal) -> list[Draw]:
    return [draw for draw in _distinct_harmful(journal) if draw.family in UNCOUNTED_FAMILIES]


def undiagnosed_faults(journal: Journal, counts: Counts) -> list[Draw]:
    diagnosed = journal.diagnosed()
    return [draw for draw in [*counted_faults(journal, counts), *uncounted_faults(journal)] if draw.name not in diagnosed]


def harmless_sample(journal: Journal, counts: Counts) -> list[Draw]:
    """Take harmless draws from the families of hosts in turn, because most screened draws are sysctls."""
    harmless = journal.with_verdict("harmless")
    by_family = [[draw for draw in harmless if draw.family == family] for family in HOST_FAMILIES]
    in_turn = [draw for row in itertools.zip_longest(*by_family) for draw in row if draw]
    return in_turn[: counts.harmless]


def deciding_runs(journal: Journal) -> dict[str, Stacked]:
    """Return the run that decides each harmless draw: a green run of its stack, or its run alone."""
    runs = journal.entries(Stacked)
    return {name: entry for entry in runs for name in entry.names if entry.run.exit_code == 0 or len(entry.names) == 1}


def next_stack(journal: Journal, counts: Counts) -> list[Draw]:
    decided = deciding_runs(journal)
    return compatible((draw for draw in harmless_sample(journal, counts) if draw.name not in decided), STACK_SIZE)


def missing_uncounted(journal: Journal, counts: Counts, family: str) -> int:
    accepted = sum(entry.draw.family == family and entry.verdict != "refused" for entry in journal.screened().values())
    return counts.uncounted - accepted


def open_host_families(journal: Journal, counts: Counts) -> list[str]:
    """Return the families of hosts that need more draws."""
    faults = counted_faults(journal, counts)
    if len(faults) < counts.harmful:
        per_family = Counter(draw.family for draw in faults)
        return [family for family in HOST_FAMILIES if per_family[family] < counts.per_family]
    lacks_harmless = len(harmless_sample(journal, counts)) < counts.harmless
    return list(HOST_FAMILIES) if lacks_harmless else []


def is_finished(journal: Journal, counts: Counts) -> bool:
    lacks_uncounted = any(missing_uncounted(journal, counts, family) > 0 for family in UNCOUNTED_FAMILIES)
    lacks_draws = lacks_uncounted or open_host_families(journal, counts)
    return not (lacks_draws or undiagnosed_faults(journal, counts) or next_stack(journal, counts))
