# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A broken promise, and its join with the differences from Neutron by the IDs of objects."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence, Set

from msgspec import Struct
from msgspec.structs import replace

from ...network.ip import MalformedAddress
from ..audit import Kind, Problem
from ..explain.names import NamedObject
from ..model import NotSimulated, group_by
from ..traceroute import Question, trace_command

_SIMULATION = NamedObject("simulation", "simulation", "of the topology")
# Somebody may have meant to disable an object, so the promises that this breaks do not make it worse.
_SEVERITY = {Kind.NOT_SIMULATED: 0, Kind.CHOICE: 1, Kind.DRIFT: 2, Kind.DEAD_END: 2}
_FAULT = 3


class Violation(Struct, frozen=True):
    """problem: as it is reported unless a difference explains it. suspects: UUIDs of further objects whose difference would."""

    problem: Problem
    suspects: Sequence[str | None] = ()


def not_computed(why: str, fix: str = "") -> Violation:
    """Makes the run incomplete."""
    return Violation(Problem(Kind.NOT_COMPUTED, _SIMULATION, why, fix, []))


def not_simulated(why: str | NotSimulated | MalformedAddress, vms: Sequence[str]) -> Violation:
    """A note that some paths of these VMs were not simulated. join() merges all such notes into one."""
    reason = f"{str(why)[:60]!r} is not an address" if isinstance(why, MalformedAddress) else why
    return Violation(Problem(Kind.NOT_SIMULATED, _SIMULATION, f"some paths were not simulated, for example because {reason}", "", vms))


class SimulatorMismatch(Exception):
    """The simulator does not confirm the example of a set. That is an error of this program, never a finding."""

    def __init__(self, question: Question) -> None:
        super().__init__(f"internal error: the sets and the simulator disagree on {trace_command(question)}")
        self.violation = not_computed(str(self), "Please report this as a bug, with the record.")


def join(violations: Iterable[Violation], differences: Sequence[Problem], verified: Set[str]) -> list[Problem]:
    """One problem for each object and repair. A violation is left out only for a difference of its object that is at least as severe.

    verified  UUIDs of the ports whose filters were compared. A suspected difference in these that explains nothing is only drift
    """
    by_object = defaultdict(list)
    for index, difference in enumerate(differences):
        by_object[difference.subject.id].append(index)
        by_object[difference.suspect or ""].append(index)
    examples: dict[int, str] = {}  # by index of a difference, the example of the first violation that it explains
    superseded: set[int] = set()  # indexes of the differences that an unexplained violation with the same fix replaces
    unexplained = []
    for violation in violations:
        related = [index for uuid in filter(None, (violation.problem.subject.id, *violation.suspects)) for index in by_object.get(uuid, ())]
        explaining = [index for index in related if _explains(differences[index], violation.problem)]
        for index in explaining:
            examples.setdefault(index, violation.problem.example)
        if not explaining:
            unexplained.append(violation.problem)
            superseded.update(index for index in related if differences[index].fix == violation.problem.fix)
    kept = (_graded(one, examples.get(index), verified) for index, one in enumerate(differences) if index not in superseded)
    return _one_per_lost_object([*kept, *_merged(unexplained)])


def _one_per_lost_object(problems: Sequence[Problem]) -> list[Problem]:
    """Merge the losses of one object's parts, such as both chains and the address list of a security group."""
    losses = group_by((problem for problem in problems if problem.kind is Kind.MISSING_CHAIN), lambda problem: problem.subject.id)
    merged = []
    for first, *others in losses.values():
        vms = list(dict.fromkeys(vm for problem in (first, *others) for vm in problem.vms))
        fix = f"{first.fix} Then check again: {first.subject} has lost {len(others) + 1} parts in all."
        merged.append(replace(first, fix=fix, vms=vms) if others else first)
    return merged + [problem for problem in problems if problem.kind is not Kind.MISSING_CHAIN]


def _severity(problem: Problem) -> int:
    return _SEVERITY.get(problem.kind, _FAULT)


def _explains(difference: Problem, violation: Problem) -> bool:
    is_same_direction = (difference.kind is Kind.TOO_OPEN) == (violation.kind is Kind.TOO_OPEN)
    is_shown = bool(difference.vms)
    return is_same_direction and is_shown and _severity(difference) >= _severity(violation)


def _graded(difference: Problem, example: str | None, verified: Set[str]) -> Problem:
    """Add the example of the violation that a difference explains. With none, a suspected difference in verified filters becomes DRIFT."""
    if example is not None:
        return replace(difference, example=example)
    is_harmless = difference.suspect and difference.vms and set(difference.vms) <= verified
    return replace(difference, kind=Kind.DRIFT) if is_harmless else difference


def _merged(problems: Iterable[Problem]) -> list[Problem]:
    """One problem for each object and repair, in the words of the most severe and with the VMs of all."""
    by_repair = defaultdict(list)
    for problem in sorted(problems, key=_severity, reverse=True):
        has_one_fault = problem.subject.kind in ("route", "rule")
        by_repair[problem.subject.id, "" if has_one_fault else problem.fix].append(problem)
    return [replace(same[0], vms=list(dict.fromkeys(vm for problem in same for vm in problem.vms))) for same in by_repair.values()]
