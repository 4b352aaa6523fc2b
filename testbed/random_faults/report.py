"""Write the journal as tables in Markdown."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import get_args

from random_faults.draws import Draw
from random_faults.families import FAMILIES
from random_faults.grading import Grade, Mode, Overrides, grade
from random_faults.journal import Journal, Run, Stacked, Verdict
from random_faults.selection import Counts, counted_faults, deciding_runs, harmless_sample, uncounted_faults

HEADINGS: dict[Grade, str] = {
    "exact": "exact",
    "wider": "true, but wider",
    "wrong": "false cause first",
    "incomplete": "incomplete",
    "green": "**green**",
}
TITLES: dict[Mode, str] = {"idle": "troubleshoot, idle", "traffic": "troubleshoot, with traffic", "connectivity": "connectivity, on the misses"}
CAVEAT = """\
Only "green" and "incomplete" are certain. The other grades are guesses from the first cause's host and words, and are marked with "?" below.
Read those runs, and put their grades into grades.yml, such as `link-58: {idle: wider, traffic: wrong}`.
"""


def _table(headings: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    lines = [headings, ["-"] * len(headings), *rows]
    return "".join(f"| {' | '.join(map(str, line))} |\n" for line in lines)


def _command(draw: Draw) -> str:
    # A value can crash or hang the agent, and reports get committed.
    if draw.family == "setting":
        return f"another value for `{draw.change.kind}`"
    return f"`{' && '.join(draw.change.commands)}`"


def _outcome(run: Run) -> str:
    return f"exit code {run.exit_code}; {run.first_cause or 'no cause'} ({run.directory})"


class Report:
    def __init__(self, journal: Journal, counts: Counts, overrides: Overrides) -> None:
        self._journal = journal
        self._counts = counts
        self._overrides = overrides
        self._diagnosed = journal.diagnosed()

    def text(self) -> str:
        return "\n".join(self._sections())

    def _sections(self) -> Iterator[str]:
        counted = [draw for draw in counted_faults(self._journal, self._counts) if draw.name in self._diagnosed]
        uncounted = [draw for draw in uncounted_faults(self._journal) if draw.name in self._diagnosed]
        yield "## Screening\n"
        yield self._screening_table()
        yield f"## {len(counted)} harmful faults of hosts\n"
        yield CAVEAT
        for mode, title in TITLES.items():
            yield f"### {title}\n"
            yield self._grade_table(counted, mode)
        yield "### Each fault\n"
        yield from map(self._fault, counted)
        yield f"## {len(uncounted)} harmful draws of processes and settings (not counted)\n"
        yield from map(self._fault, uncounted)
        yield from self._harmless()

    def _runs(self, draw: Draw) -> dict[Mode, Run]:
        entry = self._diagnosed[draw.name]
        runs: dict[Mode, Run | None] = {"idle": entry.idle, "traffic": entry.traffic, "connectivity": entry.connectivity}
        return {mode: run for mode, run in runs.items() if run}

    def _grades(self, draw: Draw) -> dict[Mode, Grade]:
        return {mode: grade(draw, run) for mode, run in self._runs(draw).items()} | self._overrides.get(draw.name, {})

    def _screening_table(self) -> str:
        tally = Counter((entry.draw.family, entry.verdict) for entry in self._journal.screened().values())
        verdicts = get_args(Verdict)
        return _table(["family", *verdicts], ([family, *(tally[family, verdict] for verdict in verdicts)] for family in FAMILIES))

    def _grade_table(self, faults: list[Draw], mode: Mode) -> str:
        def row(label: str, draws: list[Draw]) -> list[object]:
            tally = Counter(self._grades(draw).get(mode) for draw in draws)
            return [label, *(tally[name] for name in HEADINGS)]

        by_family = {family: [draw for draw in faults if draw.family == family] for family in FAMILIES}
        rows = [row(family, draws) for family, draws in by_family.items() if draws]
        return _table(["family", *HEADINGS.values()], [*rows, row("all", faults)])

    def _fault(self, draw: Draw) -> str:
        lines = [f"- **{draw.name}** on {draw.host}: {_command(draw)}", f"  - broke: {', '.join(self._journal.screened()[draw.name].broken)}"]
        for mode, run in self._runs(draw).items():
            given = self._grades(draw)[mode]
            is_certain = given in ("green", "incomplete") or mode in self._overrides.get(draw.name, {})
            lines.append(f"  - {mode}: **{given}{'' if is_certain else '?'}**, {_outcome(run)}")
        return "\n".join(lines) + "\n"

    def _harmless(self) -> Iterator[str]:
        decided = deciding_runs(self._journal)
        sample = [draw for draw in harmless_sample(self._journal, self._counts) if draw.name in decided]
        red = {draw.name for draw in sample if decided[draw.name].run.exit_code}
        yield f"## {len(red)} of {len(sample)} harmless draws are red\n"
        yield "".join(f"- **{draw.name}** on {draw.host}: {_command(draw)}: {_outcome(decided[draw.name].run)}\n" for draw in sample)
        for entry in self._journal.entries(Stacked):
            are_green_apart = all(name in decided and not decided[name].run.exit_code for name in entry.names)
            if entry.run.exit_code and are_green_apart:
                yield f"Red only together: {', '.join(entry.names)}: {_outcome(entry.run)}\n"
