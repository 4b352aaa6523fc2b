# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builders of fleet facts: how they are declared, and when they run.

A builder's parameters name what it needs: ``fleet``, a fleet fact, or an intermediate result. docs/internals/extending.md has an example.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import Annotated, Any, TypeVar, get_args, get_type_hints

from msgspec import Struct

from ..model import crash_text
from ..topology.model import Topology
from .entry import Built, about
from .hosts import Host
from .index import Fleet, index_hosts

_FactFunction = TypeVar("_FactFunction", bound=Callable[..., Built[Any]])
_Function = TypeVar("_Function", bound=Callable[..., Any])


class Builder(Struct, frozen=True, dict=True):
    """A function that makes one named value. Checks can read a fact, but not an intermediate result."""

    name: str
    function: Callable[..., Any]
    is_fact: bool

    @cached_property
    def parameters(self) -> list[str]:
        return list(inspect.signature(self.function).parameters)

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


class FleetFacts(dict[str, Any]):
    """The facts of the fleet by name. Each is built when it is first read, and "about" then says where it came from.

    They do not depend on the order of the hosts. Their size and the time that they take grow linearly with the number of hosts, because
    pairs are sampled (pings.offsets).

    errors  if given, a fact whose builder crashes is unknown, and the crash is noted here
    given   intermediate results that replace those of their builders
    """

    def __init__(self, hosts: Iterable[Host], topology: Topology, errors: list[str] | None = None, **given: Any) -> None:
        super().__init__(about={})
        self._hosts = list(hosts)
        self._topology = topology
        self._errors = errors
        self._built = given

    def get(self, name: str, _default: Any = None) -> Any:
        return self[name]

    def __missing__(self, name: str) -> Any:
        try:
            self[name], self["about"][name] = self._fact(name)
        except Exception as error:  # the checks that do not read it can still be evaluated
            if self._errors is None:
                raise
            self._errors.append(f"facts of the fleet: {crash_text(error)}")
            self[name], self["about"][name] = None, about("unknown", "internal error")
        return self[name]

    @cached_property
    def _fleet(self) -> Fleet:
        return index_hosts(self._hosts, self._topology)

    def _fact(self, name: str) -> Built[Any]:
        value = self._value(name)
        source = self["about"][name]
        has_midonet = self._fleet.agents or self._fleet.in_group("api")
        lacks_topology = source["state"] == "unknown" and source["reason"] == self._topology.origin.reason
        if lacks_topology and not has_midonet:
            return None, {**source, "state": "not_applicable", "reason": "no host in this fleet runs MidoNet"}
        return value, source

    def _value(self, name: str) -> Any:
        """The fleet, fact or intermediate result of this name. Runs its builder on first use, after the builders that it depends on."""
        if name == "fleet":
            return self._fleet
        if name not in self._built:
            builder = BUILDERS[name]
            value = builder.function(*map(self._value, builder.parameters))
            if builder.is_fact:
                value, self["about"][name] = value
            self._built[name] = list(value) if isinstance(value, Iterator) else value
        return self._built[name]
