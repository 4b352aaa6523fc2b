"""The first phase: find out which draws do harm, without running the collection."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from random_faults.bench import Bench
from random_faults.draws import Draw
from random_faults.errors import HostLostError
from random_faults.families import FAMILIES, UNCOUNTED_FAMILIES, make_draw
from random_faults.journal import Journal, Screened, Verdict, say
from random_faults.selection import Counts, compatible, counted_faults, halve, missing_uncounted, open_host_families
from random_faults.space import Space

# A family ends here, so that the experiment also ends on a cloud where too little does harm.
LAST_NUMBER = 1500


class Screening:
    def __init__(self, bench: Bench, journal: Journal, counts: Counts, seed: int, spaces: Sequence[Space]) -> None:
        self._bench = bench
        self._journal = journal
        self._counts = counts
        self._seed = seed
        self._spaces = spaces

    def run(self) -> None:
        while pool := self._next_host_pool():
            halve(pool, self._is_harmless)
        for family in UNCOUNTED_FAMILIES:
            while pool := self._next_uncounted_pool(family):
                halve(pool, self._is_harmless)

    def _candidates(self, family: str) -> Iterator[Draw]:
        """Yield the draws that are not screened yet, and not like a harmful one."""
        screened = self._journal.screened()
        harmful_kinds = {draw.kind for draw in self._journal.with_verdict("harmful")}
        numbers = (number for number in range(1, LAST_NUMBER + 1) if f"{family}-{number}" not in screened)
        draws = (make_draw(self._seed, family, number, self._spaces) for number in numbers)
        return (draw for draw in draws if draw and draw.kind not in harmful_kinds)

    def _pools_screened(self, family: str) -> float:
        return sum(entry.draw.family == family for entry in self._journal.screened().values()) / FAMILIES[family].pool_size

    def _next_host_pool(self) -> list[Draw]:
        """Let the open families take turns."""
        for family in sorted(open_host_families(self._journal, self._counts), key=self._pools_screened):
            if pool := compatible(self._candidates(family), FAMILIES[family].pool_size):
                return pool
        return []

    def _next_uncounted_pool(self, family: str) -> list[Draw]:
        size = min(FAMILIES[family].pool_size, missing_uncounted(self._journal, self._counts, family))
        return compatible(self._candidates(family), size) if size > 0 else []

    def _is_harmless(self, pool: Sequence[Draw]) -> bool:
        """Apply a pool, and record the verdicts that follow from it."""
        screened = self._journal.screened()
        draws = [draw for draw in pool if draw.name not in screened]
        try:
            return not draws or self._try(draws)
        except HostLostError:
            if len(draws) == 1:
                self._record(draws, "lost")
            return False

    def _try(self, draws: list[Draw]) -> bool:
        # Verdicts are recorded before the undo, so that a draw that cannot be undone is not repeated after a new start.
        with self._bench.applied(draws) as accepted:
            self._record([draw for draw in draws if draw not in accepted], "refused")
            if not accepted:
                return True
            # One failure is reason enough to halve a pool.
            if len(accepted) > 1 and self._bench.oracle.failing():
                return False
            broken = self._bench.oracle.broken() if len(accepted) == 1 else ()
            self._record(accepted, "harmful" if broken else "harmless", broken)
            return not broken

    def _record(self, draws: list[Draw], verdict: Verdict, broken: tuple[str, ...] = ()) -> None:
        if not draws:
            return
        for draw in draws:
            self._journal.add(Screened(draw, verdict, broken))
        progress = f"{len(self._journal.screened())} screened, {len(counted_faults(self._journal, self._counts))} of {self._counts.harmful} harmful"
        say(f"[{progress}] {verdict}: {draws[0].family}-{','.join(str(draw.number) for draw in draws)}")
