# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builders of fleet facts: how they are declared, and the order in which they run.

A builder's parameters name what it needs: ``fleet``, a fleet fact, or an intermediate result. docs/add-a-parser.md has an example.
"""

from __future__ import annotations

import inspect
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from graphlib import TopologicalSorter
from typing import Annotated, Any, TypeVar, get_args, get_type_hints

from .entry import Built, Entry
from .index import Fleet

_FactFunction = TypeVar("_FactFunction", bound=Callable[..., Built[Any]])
_Function = TypeVar("_Function", bound=Callable[..., Any])


@dataclass(frozen=True)
class Builder:
    """A function that makes one named value. Checks can read a fact, but not an intermediate result."""

    name: str
    function: Callable[..., Any]
    is_fact: bool

    @cached_property
    def parameters(self) -> list[str]:
        return list(inspect.signature(self.function).parameters)

    @property
    def needs(self) -> list[str]:
        """The names of the builders that must run first."""
        return [name for name in self.parameters if name != "fleet"]

    @property
    def declared_type(self) -> Any:
        """The type of a fact, annotated with its description."""
        value_type, _about_type = get_args(get_type_hints(self.function, include_extras=True)["return"])
        description = " ".join((self.function.__doc__ or "").split())
        return Annotated[value_type, description]


BUILDERS: dict[str, Builder] = {}


def fleet_fact(name: str) -> Callable[[_FactFunction], _FactFunction]:
    """Declare the builder of ``fleet.<name>``. Checks are compiled against its return type, and its docstring is the documentation."""
    return lambda function: _register(name, function, is_fact=True)


def intermediate(name: str) -> Callable[[_Function], _Function]:
    """Declare the builder of a value that only other builders read. They may iterate over it more than once."""
    return lambda function: _register(name, function, is_fact=False)


def _register(name: str, function: _Function, is_fact: bool) -> _Function:
    if name in BUILDERS:
        raise ValueError(f'"{name}" is built by both {BUILDERS[name].function.__module__} and {function.__module__}')
    BUILDERS[name] = Builder(name, function, is_fact)
    return function


def run(builders: Mapping[str, Builder], fleet: Fleet, wanted: Iterable[str]) -> Iterator[tuple[str, Any, Entry]]:
    """Build the wanted facts and those that they need, and yield each as (name, value, about). A value is dropped after its last reader.

    Raises KeyError if no builder has a name that is wanted or needed, and graphlib.CycleError if builders need each other.
    """
    needs = _needs_of(builders, wanted)
    readers_left = Counter(need for needed in needs.values() for need in needed)
    kept: dict[str, Any] = {"fleet": fleet}
    for name in _order(needs):
        builder = builders[name]
        result = builder.function(*(kept[parameter] for parameter in builder.parameters))
        value, source = result if builder.is_fact else (result, None)
        if readers_left[name]:
            # An iterator would be empty after its first reader.
            value = kept[name] = fleet.new_list(value) if isinstance(value, Iterator) else value
        for need in needs[name]:
            readers_left[need] -= 1
            if not readers_left[need]:
                del kept[need]
        if source is not None:
            yield name, value, source
        del result, value  # before the next one is built


def _needs_of(builders: Mapping[str, Builder], wanted: Iterable[str]) -> dict[str, list[str]]:
    """By name, what each of the wanted builders needs, and what those need in turn."""
    needs: dict[str, list[str]] = {}
    pending = list(wanted)
    while pending:
        name = pending.pop()
        if name not in needs:
            needs[name] = builders[name].needs
            pending += needs[name]
    return needs


def _order(needs: Mapping[str, list[str]]) -> Iterator[str]:
    """Each name after those that it needs, in an order that keeps few values in memory at a time.

    Of the builders that are ready, those without readers go first, because they only free memory. Of the others, the one that became
    ready last goes first, so that one chain of readers is finished before the next is started.
    """
    has_readers = {need for needed in needs.values() for need in needed}
    sorter = TopologicalSorter(needs)
    sorter.prepare()
    ready: list[str] = []
    while sorter.is_active():
        ready = sorted(sorter.get_ready()) + ready
        name = next((name for name in ready if name not in has_readers), ready[0])
        ready.remove(name)
        yield name
        sorter.done(name)
