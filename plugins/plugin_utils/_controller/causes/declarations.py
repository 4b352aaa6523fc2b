# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the edges and traits that checks declare, and reject those that could never apply.

check_files has already validated their syntax. This module validates the checks and mechanisms that they refer to.
"""

from __future__ import annotations

import graphlib
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any, Protocol, get_args

from msgspec import structs, to_builtins
from msgspec.structs import replace

from ..check_files import ByCheck, mechanisms
from ..check_files.definition import Definition, EdgeEntry, Traits
from ..schema import FileError, did_you_mean
from .conditions import AnyOf, Condition, HostCondition, Match, Operator, Side, Test
from .edges import Edge, Edges

_SIDES: tuple[Side, ...] = get_args(Side)
_OPERATORS: tuple[Operator, ...] = get_args(Operator)


class EdgeError(FileError):
    """An invalid edge or trait. The message is one line with the file, the check, the key and the problem."""


class DeclaredCheck(Protocol):
    """The attributes of a compiled check that this package needs."""

    @property
    def id(self) -> str:
        """The check ID."""

    @property
    def place(self) -> str:
        """The location of the check's definition, as "file:line"."""

    @property
    def definition(self) -> Definition:
        """The check as written in its file."""


Checks = Mapping[str, DeclaredCheck]


def read_edges(checks: Sequence[DeclaredCheck]) -> Edges:
    """Collect which checks explain which others, from the `explains` and `explained_by` keys of their definitions.

    A check that is `explained_like` another also gets the edges that lead to that one. The edges of one cause keep their order, because it
    decides which reason the report shows.

    Returns:
        The edges, and each check's traits: the settings for root cause analysis under its key `causes`.

    Raises:
        EdgeError: An edge names an unknown check or shared list of effects, or closes a cycle.
    """
    by_id = {check.id: check for check in checks}
    traits = ByCheck({check.id: check.definition.causes for check in checks}, Traits())
    edges: list[Edge] = []
    for check in checks:
        with _errors_at(f"{check.place}: {check.id}"):
            edges += _edges_of(check.definition, by_id)
            _validate_traits(check, by_id)
    edges += _inherited_edges(edges, traits.having("explained_like"))
    _reject_cycle(edges, checks)
    lost_traffic = {check.id: check.definition.suspects.traffic for check in checks if check.definition.suspects}
    return Edges(tuple(edges), traits, lost_traffic)


@contextmanager
def _errors_at(place: str) -> Iterator[None]:
    """Prefix the message of any EdgeError raised in the block with "<place>: "."""
    try:
        yield
    except EdgeError as error:
        raise EdgeError(f"{place}: {error}") from None


def _edges_of(check: Definition, checks: Checks) -> Iterator[Edge]:
    """Yield the edges that a check declares under `explains` and `explained_by`. Raise EdgeError for an invalid entry."""
    for number, entry in enumerate(check.explains, 1):
        with _errors_at(f"explains[{number}]"):
            for expanded in _expand_mechanisms(entry):
                yield from _edges_of_entry(check.id, expanded, checks, is_cause=True)
    for number, entry in enumerate(check.explained_by, 1):
        with _errors_at(f"explained_by[{number}]"):
            if entry.through:
                raise EdgeError('"through" can only be used in "explains"')
            yield from _edges_of_entry(check.id, entry, checks, is_cause=False)


def _inherited_edges(edges: Sequence[Edge], explained_like: Mapping[str, Sequence[str]]) -> list[Edge]:
    """Return the extra edges for `explained_like`: whatever explains a model check also explains the check that names it.

    Edges with conditions or matches on their effect are specific to the model check, and are not copied. Nor are edges whose cause has
    `explained_like` itself.

    Args:
        explained_like: The IDs of the model checks, by the ID of the check that names them.
    """
    inheritable = [edge for edge in edges if not (edge.on_effect or edge.matches or edge.cause in explained_like)]
    inherited: list[Edge] = []
    for check, model_checks in explained_like.items():
        inherited += [replace(edge, effect=check) for edge in inheritable if edge.effect in model_checks]
    return inherited


def _expand_mechanisms(entry: EdgeEntry) -> list[EdgeEntry]:
    """Expand an `explains` entry with `through` into one entry for each part of the named mechanisms.

    A mechanism is a shared list of effects in mechanisms.yml. Its entries have `from_warning` on by default. An entry without `through` is
    returned unchanged.
    """
    if not entry.through:
        return [entry]
    if entry.checks or entry.join:
        raise EdgeError('"through" replaces "checks" and "join"; use one or the other')
    from_warning = entry.from_warning is not False  # None means that the key was omitted
    expanded = []
    for name in entry.through:
        if name not in mechanisms():
            raise EdgeError(f'there is no mechanism "{name}"{did_you_mean(name, mechanisms())}')
        for part in mechanisms()[name]:
            when = entry.when + part.when
            expanded.append(structs.replace(entry, checks=part.checks, join=part.join, when=when, from_warning=from_warning))
    return expanded


def _edges_of_entry(declaring_check: str, entry: EdgeEntry, checks: Checks, is_cause: bool) -> Iterator[Edge]:
    """Yield an edge between the declaring check and each check that one of its entries lists.

    Args:
        is_cause: True for an entry of `explains`, where the declaring check is the cause, and False for `explained_by`.

    Raises:
        EdgeError: If the entry is invalid, or refers to a check that does not exist.
    """
    if not entry.checks:
        raise EdgeError('"checks" is missing')
    if not entry.join:
        raise EdgeError('"join" is missing')
    clauses = [_parse_clause(to_builtins(clause), checks) for clause in entry.when]
    matches = tuple(clause for clause in clauses if isinstance(clause, Match))
    conditions = [clause for clause in clauses if not isinstance(clause, Match)]
    on_cause = tuple(condition for condition in conditions if condition.side == "cause")
    on_effect = tuple(condition for condition in conditions if condition.side == "effect")
    for other_check in entry.checks:
        if other_check == declaring_check:
            raise EdgeError("a check cannot explain itself")
        _require_check(other_check, checks)
        cause, effect = (declaring_check, other_check) if is_cause else (other_check, declaring_check)
        yield Edge(
            cause=cause,
            effect=effect,
            join=entry.join,
            because=entry.because,
            on_cause=on_cause,
            on_effect=on_effect,
            matches=matches,
            always=entry.always,
            from_warning=bool(entry.from_warning),
        )


def _parse_clause(clause: Mapping[str, Any], checks: Checks) -> Condition | Match:
    """Parse one element of an edge's `when`, such as {match: port} or {failed: CHECK, where: cause.host}.

    The keys that are present determine the kind of condition. An invalid combination raises EdgeError.
    """
    keys = set(clause)
    if keys - {"or_missing"} == {"match"}:
        return Match(clause["match"], or_missing=clause.get("or_missing", False))
    if keys == {"any"}:
        tests = tuple(map(_parse_test, clause["any"]))
        if len({test.side for test in tests}) != 1:
            raise EdgeError('the tests of one "any" must look at one side, cause or effect')
        return AnyOf(tests[0].side, tests)
    if keys == {"unanimous"}:
        side, _dot, end = clause["unanimous"].partition(".")
        return HostCondition(side, end, "unanimous")
    for kind in ("failed", "member"):
        if kind in keys:
            if keys != {kind, "where"}:
                raise EdgeError(f'"{kind}" needs "where" and nothing else, as in {{{kind}: {clause[kind]}, where: cause.host}}')
            _require_check(clause[kind], checks)
            side, _dot, end = clause["where"].partition(".")
            return HostCondition(side, end, kind, clause[kind])
    return _parse_test(clause)


def _parse_test(clause: Mapping[str, Any]) -> Test:
    """Parse a comparison such as {cause: port, in: [2181]}. Raise EdgeError unless it has exactly one side and one operator."""
    sides = [side for side in _SIDES if side in clause]
    operators = [operator for operator in _OPERATORS if operator in clause]
    other_keys = set(clause) - {*sides, *operators, "or_missing"}
    if len(sides) != 1 or len(operators) != 1 or other_keys:
        raise EdgeError(f"a condition needs one of cause, effect and one of {', '.join(_OPERATORS)}; it has {', '.join(clause) or 'none'}")
    [side] = sides
    [operator] = operators
    operand = clause[operator]
    if isinstance(operand, list):
        operand = tuple(operand)
    return Test(side, clause[side], operator, operand, or_missing=clause.get("or_missing", False))


def _validate_traits(check: DeclaredCheck, checks: Checks) -> None:
    """Raise EdgeError if a trait names a check that does not exist."""
    traits = check.definition.causes
    checks_named = {
        "ruled_out_by": traits.ruled_out_by,
        "explained_like": traits.explained_like,
        "members_from": [traits.members_from],
        "served_by": [traits.served_by],
    }
    for key, others in checks_named.items():
        with _errors_at(f"causes.{key}"):
            for other_check in filter(None, others):
                _require_check(other_check, checks)

    if rule := traits.needs_confirmation:
        with _errors_at("causes.needs_confirmation"):
            _require_check(rule.confirmed_by, checks)
            for witness in rule.witnesses:
                _require_check(witness, checks)


def _require_check(check: str, checks: Checks) -> None:
    if check not in checks:
        raise EdgeError(f'there is no check "{check}"{did_you_mean(check, checks)}')


def _reject_cycle(edges: Iterable[Edge], checks: Sequence[DeclaredCheck]) -> None:
    """Raise EdgeError if checks explain each other in a cycle, which would leave their findings without a root cause."""
    causes_of: dict[str, list[str]] = defaultdict(list)
    for edge in edges:
        causes_of[edge.effect].append(edge.cause)
    try:
        graphlib.TopologicalSorter(causes_of).prepare()
    except graphlib.CycleError as error:
        _message, cycle = error.args
        # Blame the cycle's last check: custom checks are loaded last, and they are the ones that an operator can correct.
        last = next(check for check in reversed(checks) if check.id in cycle)
        raise EdgeError(f"{last.place}: {last.id}: checks explain each other in a cycle: {' -> '.join(cycle)}") from None
