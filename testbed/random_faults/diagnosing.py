"""The second phase: run the collection on each harmful fault, and on stacks of harmless draws."""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path

from random_faults.bench import Bench, Listing
from random_faults.cloud import Playbooks
from random_faults.draws import Draw
from random_faults.errors import ExperimentError, HostLostError
from random_faults.grading import grade
from random_faults.journal import Diagnosed, Journal, Run, Screened, Stacked, Verdict, say
from random_faults.playbooks import run_playbook
from random_faults.selection import Counts, halve, next_stack, undiagnosed_faults

# The oracle's last packets and half-open connections are gone after this time.
QUIET_SECONDS = 5
# Longer than an agent's ZooKeeper session lasts without contact.
LATE_HARM_SECONDS = 120
# Time for traces that cannot be removed, such as cached flows and reconnecting sessions, to disappear.
FADING_SECONDS = 60


class Diagnosing:
    def __init__(self, bench: Bench, journal: Journal, counts: Counts, listing: Listing, playbooks: Playbooks, output: Path) -> None:
        self._bench = bench
        self._journal = journal
        self._counts = counts
        self._listing = listing
        self._playbooks = playbooks
        self._output = output

    def has_work(self) -> bool:
        return bool(undiagnosed_faults(self._journal, self._counts) or next_stack(self._journal, self._counts))

    def run(self) -> None:
        while faults := undiagnosed_faults(self._journal, self._counts):
            say(f"[{len(faults)} faults left] next: {faults[0].name}")
            try:
                self._diagnose(faults[0])
            except HostLostError:
                self._revise(faults[0], "lost")
        while stack := next_stack(self._journal, self._counts):
            halve(stack, self._is_green)

    def _play(self, playbook: str, label: str) -> Run:
        run = run_playbook(self._playbooks, playbook, self._output, label)
        say(f"{label}: exit code {run.exit_code}")
        return run

    def _troubleshoot_idle(self, label: str) -> Run:
        time.sleep(QUIET_SECONDS)
        return self._play("troubleshoot", label)

    def _revise(self, draw: Draw, verdict: Verdict) -> None:
        self._journal.add(Screened(draw, verdict))
        say(f"{draw.name} is left out: {verdict}")

    def _is_control_green(self) -> bool:
        self._bench.remove_traces(self._listing)
        return self._play("troubleshoot", "control").exit_code == 0

    def _require_green_control(self) -> None:
        """Make sure that troubleshoot is green without any draw. Otherwise a trace of an earlier draw would hide a miss."""
        if self._is_control_green():
            return
        time.sleep(FADING_SECONDS)
        if self._is_control_green():
            return
        problem = f"troubleshoot is red without any draw (see {self._output / 'runs/control'})"
        self._bench.reset([space.host for space in self._listing.spaces], problem)
        time.sleep(FADING_SECONDS)
        if not self._is_control_green():
            raise ExperimentError(f"even after a reset, {problem}")

    def _diagnose(self, draw: Draw) -> None:
        oracle = self._bench.oracle
        self._require_green_control()
        with self._bench.applied([draw]):
            if not oracle.broken():
                self._revise(draw, "unsteady")
                return
            idle = self._troubleshoot_idle(f"{draw.name}/idle")
            with oracle.traffic():
                traffic = self._play("troubleshoot", f"{draw.name}/traffic")
            if not oracle.broken():
                self._revise(draw, "unsteady")
                return
            is_missed = any(grade(draw, run) not in ("exact", "wider") for run in (idle, traffic))
            connectivity = self._play("connectivity", f"{draw.name}/connectivity") if is_missed else None
            self._journal.add(Diagnosed(draw.name, idle, traffic, connectivity))

    def _is_green(self, stack: Sequence[Draw]) -> bool:
        """Return whether a stack is harmless and leaves troubleshoot green. A result in the journal is used again."""
        names = tuple(draw.name for draw in stack)
        known = {entry.names: entry for entry in self._journal.entries(Stacked)}
        try:
            result = known.get(names) or self._run_stack(stack)
        except HostLostError:
            result = None
        if result is None and len(stack) == 1:
            self._revise(stack[0], "late")
        return result is not None and result.run.exit_code == 0

    def _run_stack(self, stack: Sequence[Draw]) -> Stacked | None:
        """Run troubleshoot on a stack, and return None if the stack does harm after all."""
        say(f"stacking {', '.join(draw.name for draw in stack)}")
        self._require_green_control()
        with self._bench.applied(stack) as accepted:
            late_harm_time = time.monotonic() + LATE_HARM_SECONDS
            if len(accepted) < len(stack) or self._bench.oracle.broken():
                return None
            run = self._troubleshoot_idle(f"stacks/{stack[0].name}-to-{stack[-1].name}")
            is_red_alone = run.exit_code != 0 and len(stack) == 1
            if is_red_alone:
                time.sleep(max(0, late_harm_time - time.monotonic()))
            if self._bench.oracle.broken():
                return None
            result = Stacked(tuple(draw.name for draw in stack), run)
            self._journal.add(result)
            return result
