# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edges as data: which failed check explains which other one, read from edges.yml.

The tests validate the shipped file against edges.schema.json. At run time, that only happens if jsonschema is installed, but the loader
always rejects unknown keys. PRIVATE to the collection.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from typing import Any, get_args

import yaml

from .conditions import DERIVED_VALUES, AnyOf, Condition, ConfirmationRule, HostCondition, Match, Operator, Side, Test
from .joins import JOINED_VALUES, JOINS

SHIPPED = Path(__file__).with_name("edges.yml")
SCHEMA = Path(__file__).with_name("edges.schema.json")

OPERATORS: tuple[Operator, ...] = get_args(Operator)


class EdgeError(ValueError):
    """The file of edges cannot be used. The message is one line for its author."""


@dataclass(frozen=True)
class Edge:
    """A failed `cause` explains a failed `effect`.

    join           which two findings belong together (joins.py)
    because        the reason, one sentence
    on_cause       what must hold for the cause's finding, and on_effect for the effect's (conditions.py)
    matches        values that the two must have in common
    always         whether none of the effects can pass while the cause lasts
    from_warning   whether a warning can explain a failure that no other failure explains
    stands_in_for  checks between the two that are not built yet
    """

    cause: str
    effect: str
    join: str
    because: str
    on_cause: tuple[Condition, ...] = ()
    on_effect: tuple[Condition, ...] = ()
    matches: tuple[Match, ...] = ()
    always: bool = False
    from_warning: bool = False
    stands_in_for: tuple[str, ...] = ()
    source: str = ""

    @property
    def host_conditions(self) -> list[HostCondition]:
        """The conditions of either side that test another check's result."""
        return [condition for condition in (*self.on_cause, *self.on_effect) if isinstance(condition, HostCondition)]


@dataclass(frozen=True)
class SetWording:
    """The wording for a failure of a group of servers, such as a lost quorum."""

    title: str
    members: str
    member: str


@dataclass(frozen=True)
class Rules:
    """How roots become causes (edges.yml, rules)."""

    gates: Mapping[str, ConfirmationRule] = field(default_factory=dict)
    candidates: Mapping[str, str] = field(default_factory=dict)
    refuted_by: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    sets: Mapping[str, SetWording] = field(default_factory=dict)
    members: Mapping[str, str] = field(default_factory=dict)
    hosts: Mapping[str, str] = field(default_factory=dict)
    objects: Mapping[str, str] = field(default_factory=dict)
    shared_values: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    labels: tuple[str, ...] = ()
    places: tuple[str, ...] = ()
    across: Mapping[str, Mapping[str, tuple[Any, ...]]] = field(default_factory=dict)
    served_by: Mapping[str, str] = field(default_factory=dict)
    one_way: tuple[str, ...] = ()
    conclusive: tuple[str, ...] = ()
    circumstantial: tuple[str, ...] = ()
    logs: tuple[str, ...] = ()
    logged_faults: tuple[str, ...] = ()
    data: Mapping[str, str] = field(default_factory=dict)
    seen_directly: tuple[str, ...] = ()
    need_network: tuple[str, ...] = ()
    per_path: Mapping[str, Mapping[str, tuple[Any, ...]]] = field(default_factory=dict)


class Edges(Sequence[Edge]):
    """All edges in the order of the file, and the rules that come with them."""

    def __init__(self, edges: Iterable[Edge], rules: Rules | None = None) -> None:
        self._edges = tuple(edges)
        self.rules = rules or Rules()

    def __getitem__(self, index: Any) -> Any:
        return self._edges[index]

    def __len__(self) -> int:
        return len(self._edges)

    def __iter__(self) -> Iterator[Edge]:
        return iter(self._edges)


@lru_cache(maxsize=1)
def load_edges(path: Path | None = None) -> Edges:
    """The shipped edges, or those of another file of the same form. Raises EdgeError."""
    source = path or SHIPPED
    try:
        document = yaml.load(source.read_text(encoding="utf-8"), Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except (OSError, UnicodeDecodeError, yaml.YAMLError) as error:
        raise EdgeError(f"{source}: {' '.join(str(error).split())}") from error
    if path is not None:
        problems = validate(document)
        if problems:
            raise EdgeError(f"{source}: {problems[0]}")
    return read(document, str(source))


def validate(document: Any) -> list[str]:
    """Errors according to edges.schema.json, one line each. Empty if jsonschema is not installed."""
    try:
        from jsonschema import Draft202012Validator  # noqa: PLC0415 (optional, and slow to import)
    except ImportError:
        return []
    validator = Draft202012Validator(json.loads(SCHEMA.read_text(encoding="utf-8")))
    errors = sorted(validator.iter_errors(document), key=lambda error: list(map(str, error.absolute_path)))
    lines = []
    for error in errors:
        place = "/".join(map(str, error.absolute_path)) or "file"
        message = " ".join(error.message.split())
        lines.append(f"{place}: {message}")
    return lines


def read(document: Any, where: str) -> Edges:
    """Edges from a document; `where` names it in the EdgeError."""
    try:
        rules = _rules(document["rules"])
        edges = list(_edges(document))
    except (KeyError, TypeError, AttributeError) as error:
        raise EdgeError(f"{where}: not a valid edge file: {type(error).__name__} {error}") from error
    except EdgeError as error:
        raise EdgeError(f"{where}: {error}") from error
    return Edges(edges, rules)


def checks_named(edges: Edges) -> set[str]:
    """Every check that an edge or a rule refers to, except those marked as not yet implemented."""
    rules = edges.rules
    checks: set[str] = set()
    for edge in edges:
        checks.update((edge.cause, edge.effect))
        checks.update(condition.check for condition in edge.host_conditions if condition.check)
    for gate in rules.gates.values():
        checks.update((gate.confirms, *gate.witnesses))
    return checks.union(
        rules.gates,
        rules.candidates,
        rules.sets,
        rules.hosts,
        rules.objects,
        rules.shared_values,
        rules.one_way,
        rules.members,
        rules.members.values(),
        rules.refuted_by,
        *rules.refuted_by.values(),
        rules.across,
        rules.served_by,
        rules.served_by.values(),
        rules.conclusive,
        rules.circumstantial,
        rules.logs,
        rules.data,
        rules.seen_directly,
        rules.need_network,
        rules.per_path,
    )


def checks_to_know(edges: Edges, unevaluated: Collection[str]) -> set[str]:
    """The checks whose passing findings are needed even if they never failed.

    They identify voters and agents, and rule out failures of checks that could not be evaluated.
    """
    rules = edges.rules
    needed = set(rules.members.values())
    consulted = set(rules.across)
    for edge in edges:
        for condition in edge.host_conditions:
            consulted.add(condition.check)
            if condition.asks == "member":
                needed.add(condition.check)
    for gate in rules.gates.values():
        needed.add(gate.confirms)
        consulted.update(gate.witnesses)
    for check in unevaluated:
        needed.update(rules.refuted_by.get(check, ()))
    return needed | consulted.intersection(unevaluated)


def values_to_know(edges: Edges, check: str) -> frozenset[str]:
    """The values to keep from passing findings."""
    return frozenset((*JOINED_VALUES, edges.rules.hosts.get(check, ""), *edges.rules.shared_values.get(check, ())))


def values_read(edges: Edges) -> set[tuple[str, str]]:
    """The (check, value name) pairs that edges and gates require."""
    required: set[tuple[str, str]] = set()
    for edge in edges:
        required.update((edge.cause, name) for name in _required_values((*edge.on_cause, *edge.matches)))
        required.update((edge.effect, name) for name in _required_values((*edge.on_effect, *edge.matches)))
    for gate in edges.rules.gates.values():
        for check, names in gate.witnesses.items():
            required.update((check, name) for name in names)
    return {(check, name) for check, name in required if name not in DERIVED_VALUES}


def _required_values(conditions: Iterable[Condition | Match]) -> Iterator[str]:
    for condition in conditions:
        if isinstance(condition, Test | Match) and not condition.or_missing:
            yield condition.name


def _edges(document: Mapping[str, Any]) -> Iterator[Edge]:
    for cause, entries in document["edges"].items():
        for number, entry in enumerate(entries, 1):
            for expanded in _expand_mechanisms(entry, document.get("mechanisms", {})):
                yield from _edges_of_entry(cause, expanded, f"{cause}, entry {number}")


def _expand_mechanisms(entry: Mapping[str, Any], mechanisms: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """The entry itself, or one for each part of the mechanisms that it names."""
    own = {key: value for key, value in entry.items() if key != "through"}
    expanded: list[Mapping[str, Any]] = []
    for name in entry.get("through", ()):
        for part in mechanisms[name]:
            conditions = [*own.get("when", ()), *part.get("when", ())]
            expanded.append({"from_warning": True, "source": name, **own, **part, "when": conditions})
    return expanded or [entry]


def _edges_of_entry(cause: str, entry: Mapping[str, Any], where: str) -> Iterator[Edge]:
    """The edges of one entry of the file: one for each effect."""
    unknown = set(entry) - {"explains", "join", "because", "when", "always", "from_warning", "stands_in_for", "source"}
    if unknown:
        raise EdgeError(f"{where}: unknown word {min(unknown)!r}")
    if entry["join"] not in JOINS:
        raise EdgeError(f"{where}: join {entry['join']!r} is none of {', '.join(JOINS)}")
    if cause in entry["explains"]:
        raise EdgeError(f"{where}: a check cannot explain itself")
    matches = []
    by_side: dict[str, list[Condition]] = defaultdict(list)
    for clause in entry.get("when", ()):
        if "match" in clause:
            matches.append(Match(clause["match"], clause.get("or_missing", False)))
        else:
            condition = _condition(clause, where)
            by_side[condition.side].append(condition)
    for effect in entry["explains"]:
        yield Edge(
            cause=cause,
            effect=effect,
            join=entry["join"],
            because=entry["because"],
            on_cause=tuple(by_side["cause"]),
            on_effect=tuple(by_side["effect"]),
            matches=tuple(matches),
            always=entry.get("always", False),
            from_warning=entry.get("from_warning", False),
            stands_in_for=tuple(entry.get("stands_in_for", ())),
            source=entry.get("source", ""),
        )


def _condition(clause: Mapping[str, Any], where: str) -> Condition:
    if "any" in clause:
        tests = tuple(_test(alternative, where) for alternative in clause["any"])
        if len({test.side for test in tests}) != 1:
            raise EdgeError(f"{where}: the tests of one 'any' must look at one side, cause or effect")
        return AnyOf(tests[0].side, tests)
    for asks in ("failed", "member"):
        if asks in clause:
            side, _dot, end = clause["where"].partition(".")
            return HostCondition(side, end, asks, clause[asks])
    if "unanimous" in clause:
        side, _dot, end = clause["unanimous"].partition(".")
        return HostCondition(side, end, "unanimous")
    return _test(clause, where)


def _test(clause: Mapping[str, Any], where: str) -> Test:
    sides: list[Side] = [side for side in get_args(Side) if side in clause]
    operators = [operator for operator in OPERATORS if operator in clause]
    unknown = set(clause) - {*sides, *operators, "or_missing"}
    if len(sides) != 1 or len(operators) != 1 or unknown:
        raise EdgeError(f"{where}: a condition names one of cause, effect and one of {', '.join(OPERATORS)}: {dict(clause)}")
    [side] = sides
    [operator] = operators
    operand = clause[operator]
    if isinstance(operand, list):
        operand = tuple(operand)
    return Test(side, clause[side], operator, operand, clause.get("or_missing", False))


def _rules(entry: Mapping[str, Any]) -> Rules:
    return Rules(
        gates={
            check: ConfirmationRule(
                witnesses=_allowed(gate["witnesses"]),
                at_least=gate["at_least"],
                confirms=gate["confirms"],
                title=gate["title"],
            )
            for check, gate in entry["gates"].items()
        },
        candidates=entry["candidates"],
        refuted_by={check: tuple(others) for check, others in entry["refuted_by"].items()},
        sets={check: SetWording(**words) for check, words in entry["sets"].items()},
        members=entry["members"],
        hosts=entry["hosts"],
        objects=entry["objects"],
        circumstantial=tuple(entry["circumstantial"]),
        logs=tuple(entry.get("logs", ())),
        logged_faults=tuple(entry.get("logged_faults", ())),
        one_way=tuple(entry["one_way"]),
        conclusive=tuple(entry.get("conclusive", ())),
        shared_values={check: tuple(names) for check, names in entry["shared_values"].items()},
        labels=tuple(entry["labels"]),
        places=tuple(entry["places"]),
        across=_allowed(entry["across"]),
        served_by=entry["served_by"],
        data=entry["data"],
        seen_directly=tuple(entry["seen_directly"]),
        need_network=tuple(entry["need_network"]),
        per_path=_allowed(entry["per_path"]),
    )


def _allowed(entry: Mapping[str, Mapping[str, Any]]) -> dict[str, dict[str, tuple[Any, ...]]]:
    """Allowed values, by check and value name."""
    return {check: {name: tuple(allowed) for name, allowed in values.items()} for check, values in entry.items()}
