# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that fleet fact builders run after their dependencies, fit together, and affect only their dependants if they crash."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from graphlib import TopologicalSorter
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.builders import (
    BUILDERS,
    Builder,
    FleetFacts,
    fleet_fact,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.entry import about
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology


def declare(monkeypatch: pytest.MonkeyPatch, **functions: Callable[..., Any]) -> None:
    """Register the functions as builders; a name that ends in "_" marks an intermediate result."""
    for name, function in functions.items():
        monkeypatch.setitem(BUILDERS, name, Builder(name, function, is_fact=not name.endswith("_")))


def test_a_fact_is_built_only_when_it_is_read_and_only_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Building `unwanted` would crash, and so would building `limit_` twice, because it empties its list."""
    declare(
        monkeypatch,
        doubled=lambda numbers: ([2 * number for number in numbers], about()),
        numbers=lambda fleet, limit_: (iter(range(len(fleet.hosts), limit_)), about()),
        limit_=lambda limits: limits.pop(),
        limits=lambda: ([3], about()),
        unwanted=lambda: 1 / 0,
    )
    facts = FleetFacts([], Topology())
    assert (facts["doubled"], facts["numbers"]) == ([0, 2, 4], [0, 1, 2])


def test_a_builder_that_crashes_leaves_only_its_dependants_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    declare(monkeypatch, broken_=lambda: 1 / 0, dependant=lambda broken_: ([], about()), independent=lambda: ([1], about()))
    errors: list[str] = []
    facts = FleetFacts([], Topology(), errors)
    assert facts.get("dependant") is None
    assert facts["about"]["dependant"]["state"] == "unknown"
    assert facts.get("independent") == [1]
    assert "ZeroDivisionError" in errors[0]


def test_the_dependencies_of_builders_have_no_cycle() -> None:
    """The sorter raises CycleError if they do."""
    TopologicalSorter({name: builder.parameters for name, builder in BUILDERS.items()}).prepare()


def test_a_second_builder_for_the_same_fact_is_refused() -> None:
    with pytest.raises(ValueError, match=r'"cards" is built by both .*nics and'):
        fleet_fact("cards")(lambda: ([], about()))


def is_accepted(returned_type: Any, expected: Any) -> bool:
    """Return whether a value of the first type may be passed where the second is expected."""
    if get_origin(returned_type) in (Union, UnionType):
        return all(is_accepted(choice, expected) for choice in get_args(returned_type))
    if get_origin(expected) in (Union, UnionType):
        return any(is_accepted(returned_type, choice) for choice in get_args(expected))
    if returned_type is NoneType or not get_origin(returned_type) or not get_origin(expected):
        return bool(returned_type == expected)
    return issubclass(get_origin(returned_type), get_origin(expected)) and get_args(returned_type) == get_args(expected)


def test_is_accepted_allows_a_wider_type_but_not_a_narrower_one() -> None:
    assert is_accepted(dict[str, int], Mapping[str, int] | None)
    assert not is_accepted(list[int] | None, list[int])
    assert not is_accepted(Iterable[int], list[int])


def test_each_parameter_has_the_type_that_its_builder_returns() -> None:
    """Builders are connected by name, so mypy cannot check this."""
    for reader in BUILDERS.values():
        for need in set(reader.parameters) - {"fleet"}:
            returned = get_type_hints(BUILDERS[need].function)["return"]
            returned_type = get_args(returned)[0] if BUILDERS[need].is_fact else returned
            assert is_accepted(returned_type, get_type_hints(reader.function)[need]), f"{need}, as {reader.name} reads it"


def test_every_intermediate_result_has_a_reader() -> None:
    intermediate = {name for name, builder in BUILDERS.items() if not builder.is_fact}
    read = {parameter for builder in BUILDERS.values() for parameter in builder.parameters}
    assert intermediate - read == set()


def undescribed(schema: Mapping[str, Any], path: str) -> Iterator[str]:
    """Yield the path of each field without a description."""
    for name, field in schema.get("items", schema).get("properties", {}).items():
        if not field.get("description"):
            yield f"{path}.{name}"
        yield from undescribed(field, f"{path}.{name}")


def test_every_fact_and_field_is_described() -> None:
    assert list(undescribed(fleet.schema(), "fleet")) == []
    assert list(undescribed(known_schemas()["fleet"], "fleet")) == []  # as checks see them
