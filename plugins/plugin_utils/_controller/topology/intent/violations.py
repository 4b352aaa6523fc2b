# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Represent intent violations, and match them by object UUID with the audit's differences between MidoNet and Neutron."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence, Set

from msgspec import Struct
from msgspec.structs import replace

from ...grouping import group_by
from ...model import Function
from ...network.ip import MalformedAddress
from ..audit import Kind, Problem
from ..audit.cloud import DEFAULT_FUNCTIONS
from ..explain.names import NamedObject
from ..model import NotSimulated
from ..traceroute import Question, trace_command

_SIMULATION = NamedObject("simulation", "simulation", "of the topology")
# All other kinds rank as _FAULT_SEVERITY. That includes DISABLED: an object may be disabled on purpose, so the resulting violations
# must not outrank it.
_SEVERITY = {Kind.NOT_SIMULATED: 0, Kind.CHOICE: 1, Kind.DRIFT: 2, Kind.DEAD_END: 2}
_FAULT_SEVERITY = 3


class Violation(Struct, frozen=True):
    """A violated intent.

    Attributes:
        problem: The problem to report, unless a difference from Neutron explains it.
        suspects: The UUIDs of objects besides the problem's subject whose difference from Neutron would explain it.
    """

    problem: Problem
    suspects: Sequence[str | None] = ()


def not_computed(why: str, fix: str = "") -> Violation:
    """Build an entry that says why intents could not be verified. Reporting it marks the run as incomplete."""
    return Violation(Problem(Kind.NOT_COMPUTED, _SIMULATION, why, fix, vms=[]))


def not_simulated(why: str | NotSimulated | MalformedAddress, vms: Sequence[str]) -> Violation:
    """Build a note that some paths of the VMs with these port UUIDs were not simulated. All such notes are later merged into one."""
    reason = f"{str(why)[:60]!r} is not an address" if isinstance(why, MalformedAddress) else why
    return Violation(
        Problem(Kind.NOT_SIMULATED, _SIMULATION, f"some paths were not simulated, for example because {reason}", fix="", vms=vms)
    )


class SimulatorMismatch(Exception):
    """A disagreement between the single-packet simulator and the set computation. It is a bug in this collection, not in the cloud.

    Attributes:
        violation: An entry that marks the run as incomplete and asks for a bug report.
    """

    def __init__(self, question: Question) -> None:
        super().__init__(f"internal error: the sets and the simulator disagree on {trace_command(question)}")
        self.violation = not_computed(str(self), "Please report this as a bug, with the record.")


def merge_with_differences(violations: Iterable[Violation], differences: Sequence[Problem], verified_ports: Set[str]) -> list[Problem]:
    """Merge intent violations with the audit's differences from Neutron, into one problem for each object and fix.

    A violation is dropped if an equally or more severe difference in a related object explains it, and that difference inherits its
    example and its lost function. An unexplained violation is kept, and replaces related differences that have the same fix.

    Args:
        verified_ports: The UUIDs of the ports whose filters were compared with their security groups. A difference that was only suspected
            of affecting these filters, and explains no violation, is downgraded to DRIFT.
    """
    indexes_by_object = defaultdict(list)
    for index, difference in enumerate(differences):
        indexes_by_object[difference.subject.id].append(index)
        if difference.suspect:
            indexes_by_object[difference.suspect].append(index)
    explained: dict[int, list[Problem]] = defaultdict(list)  # by index of a difference
    superseded: set[int] = set()  # indexes of the differences that an unexplained violation with the same fix replaces
    unexplained = []
    for violation in violations:
        object_ids = filter(None, (violation.problem.subject.id, *violation.suspects))
        related = [index for uuid in object_ids for index in indexes_by_object.get(uuid, ())]
        explaining = [index for index in related if _explains(differences[index], violation.problem)]
        for index in explaining:
            explained[index].append(violation.problem)
        if not explaining:
            unexplained.append(violation.problem)
            superseded.update(index for index in related if differences[index].fix == violation.problem.fix)
    kept = (
        _grade_difference(difference, explained[index], verified_ports)
        for index, difference in enumerate(differences)
        if index not in superseded
    )
    return _one_per_lost_object([*kept, *_merge_duplicates(unexplained)])


def _one_per_lost_object(problems: Sequence[Problem]) -> list[Problem]:
    """Merge the MISSING_CHAIN problems of each object into one, and keep all other problems.

    For example, a security group may have lost both of its chains and its address list.
    """
    losses = group_by((problem for problem in problems if problem.kind is Kind.MISSING_CHAIN), lambda problem: problem.subject.id)
    merged = []
    for first, *others in losses.values():
        vms = list(dict.fromkeys(vm for problem in (first, *others) for vm in problem.vms))
        fix = f"{first.fix} Then check again: {first.subject} has lost {len(others) + 1} parts in all."
        merged.append(replace(first, fix=fix, vms=vms) if others else first)
    return merged + [problem for problem in problems if problem.kind is not Kind.MISSING_CHAIN]


def _severity(problem: Problem) -> int:
    return _SEVERITY.get(problem.kind, _FAULT_SEVERITY)


def _explains(difference: Problem, violation: Problem) -> bool:
    """Return whether a difference from Neutron can be reported in place of a violation that concerns the same object.

    Both must err in the same direction (too open or not), and the difference must affect VMs and be at least as severe.
    """
    is_same_direction = (difference.kind is Kind.TOO_OPEN) == (violation.kind is Kind.TOO_OPEN)
    affects_vms = bool(difference.vms)
    return is_same_direction and affects_vms and _severity(difference) >= _severity(violation)


def _grade_difference(difference: Problem, violations: Sequence[Problem], verified_ports: Set[str]) -> Problem:
    """Update a difference from Neutron with the result of intent verification.

    If it explains `violations`, it gets the first one's trace command, and the functions of equally severe ones replace the audit's
    default. If it explains none and was only suspected of affecting port filters that have all been verified, it is downgraded to
    harmless DRIFT.
    """
    if violations:
        # The audit knows that a floating IP serves the outside, although other VMs lose their way to it too.
        is_known = difference.functions != DEFAULT_FUNCTIONS
        is_as_severe = max(map(_severity, violations)) == _severity(difference)
        functions = _functions_of_worst(violations) if is_as_severe and not is_known else difference.functions
        return replace(difference, example=violations[0].example, functions=functions)
    is_harmless = difference.suspect and difference.vms and set(difference.vms) <= verified_ports
    return replace(difference, kind=Kind.DRIFT) if is_harmless else difference


def _functions_of_worst(problems: Sequence[Problem]) -> frozenset[Function]:
    """Return the functions that the most severe of these problems cost. The others may be deliberate."""
    worst = max(map(_severity, problems))
    return frozenset(function for problem in problems if _severity(problem) == worst for function in problem.functions)


def _merge_duplicates(problems: Iterable[Problem]) -> list[Problem]:
    """Merge problems with the same subject and fix, keeping the text of the most severe and the VMs of all.

    A route or rule counts as a single fault, so its problems are merged even if their fixes differ.
    """
    by_repair = defaultdict(list)
    for problem in sorted(problems, key=_severity, reverse=True):
        has_one_fault = problem.subject.kind in ("route", "rule")
        by_repair[problem.subject.id, "" if has_one_fault else problem.fix].append(problem)
    merged = []
    for duplicates in by_repair.values():
        vms = list(dict.fromkeys(vm for problem in duplicates for vm in problem.vms))
        merged.append(replace(duplicates[0], vms=vms, functions=_functions_of_worst(duplicates)))
    return merged
