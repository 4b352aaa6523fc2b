# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builders run after what they need, values are freed after their last reader, and our own builders fit together."""

from __future__ import annotations

import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping
from graphlib import CycleError
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.builders import BUILDERS, Builder, fleet_fact, run
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.entry import about
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import Fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology


def facts_from(wanted: Iterable[str], **functions: Callable[..., Any]) -> Iterator[tuple[str, Any]]:
    """Run these builders. A name that ends in "_" is an intermediate result."""
    builders = {name: Builder(name, function, is_fact=not name.endswith("_")) for name, function in functions.items()}
    return ((name, list(value)) for name, value, _about in run(builders, Fleet([], Topology()), wanted))


def test_only_what_is_needed_is_built_and_only_facts_are_yielded() -> None:
    facts = facts_from(
        ["doubled"],
        doubled=lambda numbers: ([2 * number for number in numbers], about()),
        numbers=lambda fleet, limit_: (iter(range(len(fleet.hosts), limit_)), about()),
        limit_=lambda: 3,
        unwanted=lambda: 1 / 0,
    )
    # The iterator of numbers is read twice.
    assert list(facts) == [("numbers", [0, 1, 2]), ("doubled", [0, 2, 4])]


def test_one_chain_of_readers_is_finished_and_freed_before_the_next() -> None:
    class Large:
        def __init__(self) -> None:
            alive.add(self)

    alive: weakref.WeakSet[Large] = weakref.WeakSet()
    facts = facts_from(
        "abcde",
        x_=Large,
        y_=Large,
        a=lambda y_: ([len(alive)], about()),
        b=lambda x_: ([len(alive)], about()),
        c=lambda y_: ([len(alive)], about()),
        d=lambda x_: ([len(alive)], about()),
        e=lambda: ([len(alive)], about()),
    )
    assert dict(facts) == {"a": [1], "b": [1], "c": [1], "d": [1], "e": [0]}


def test_mistakes_in_declarations_are_errors() -> None:
    with pytest.raises(CycleError):
        list(facts_from("a", a=lambda b: b, b=lambda a: a))
    with pytest.raises(KeyError, match="misspelt"):
        list(facts_from("a", a=lambda misspelt: misspelt))
    with pytest.raises(ValueError, match=r'"cards" is built by both .*nics and'):
        fleet_fact("cards")(lambda: ([], about()))


def is_accepted(made: Any, expected: Any) -> bool:
    """Whether a value of the first type may be passed as the second."""
    if get_origin(made) in (Union, UnionType):
        return all(is_accepted(choice, expected) for choice in get_args(made))
    if get_origin(expected) in (Union, UnionType):
        return any(is_accepted(made, choice) for choice in get_args(expected))
    if made is NoneType or not get_origin(made) or not get_origin(expected):
        return bool(made == expected)
    return issubclass(get_origin(made), get_origin(expected)) and get_args(made) == get_args(expected)


def test_each_parameter_has_the_type_that_its_builder_returns() -> None:
    """mypy cannot see this, because builders are connected by name."""
    assert is_accepted(dict[str, int], Mapping[str, int] | None)
    assert not is_accepted(list[int] | None, list[int])
    assert not is_accepted(Iterable[int], list[int])
    for reader in BUILDERS.values():
        for need in reader.needs:
            returned = get_type_hints(BUILDERS[need].function)["return"]
            made = get_args(returned)[0] if BUILDERS[need].is_fact else returned
            assert is_accepted(made, get_type_hints(reader.function)[need]), f"{need}, as {reader.name} reads it"


def test_every_intermediate_result_has_a_reader() -> None:
    needed = {need for builder in BUILDERS.values() for need in builder.needs}
    assert [name for name, builder in BUILDERS.items() if not builder.is_fact and name not in needed] == []


def undescribed(schema: Mapping[str, Any], path: str) -> Iterator[str]:
    for name, field in schema.get("items", schema).get("properties", {}).items():
        if not field.get("description"):
            yield f"{path}.{name}"
        yield from undescribed(field, f"{path}.{name}")


def test_every_fact_and_field_is_described() -> None:
    assert list(undescribed(fleet.schema(), "fleet")) == []
