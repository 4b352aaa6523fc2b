# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builders of fleet facts: how they are declared, and when they run.

A builder's parameters name what it needs: ``fleet``, a fleet fact, or an intermediate result. docs/internals/extending.md has an example.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import Annotated, Any, get_args, get_type_hints

from msgspec import Struct

from ..model import crash_text
from ..topology.model import Topology
from .entry import Built, about
from .hosts import Host
from .index import Fleet, index_hosts


class Builder(Struct, frozen=True, dict=True):
    """A registered function that builds a fleet fact, which checks can read, or an intermediate result, which they cannot."""

    name: str
    function: Callable[..., Any]
    is_fact: bool

    @cached_property
    def parameters(self) -> list[str]:
        """The function's parameter names, which are the names of the values that it depends on."""
        return list(inspect.signature(self.function).parameters)

    @property
    def declared_type(self) -> Any:
        """The fact's type (T in the return annotation Built[T]), annotated with the builder's docstring as its description."""
        [value_type] = get_args(get_type_hints(self.function, include_extras=True)["return"])
        description = " ".join((self.function.__doc__ or "").split())
        return Annotated[value_type, description]


BUILDERS: dict[str, Builder] = {}


def fleet_fact[FactFunction: Callable[..., Built[Any]]](name: str) -> Callable[[FactFunction], FactFunction]:
    """Return a decorator that registers a function as the builder of the fact ``fleet.<name>``.

    Checks are compiled against the function's return type, and its docstring becomes the fact's documentation.
    """
    return lambda function: _register(name, function, is_fact=True)


def intermediate[Function: Callable[..., Any]](name: str) -> Callable[[Function], Function]:
    """Return a decorator that registers the builder of a value that only other builders read.

    If the builder returns an iterator, it is stored as a list, so that it can be read more than once.
    """
    return lambda function: _register(name, function, is_fact=False)


def _register[Function: Callable[..., Any]](name: str, function: Function, is_fact: bool) -> Function:
    """Add a builder to BUILDERS and return its function unchanged, raising ValueError if the name is taken."""
    if name in BUILDERS:
        raise ValueError(f'"{name}" is built by both {BUILDERS[name].function.__module__} and {function.__module__}')
    BUILDERS[name] = Builder(name, function, is_fact)
    return function


class FleetFacts(dict[str, Any]):
    """The fleet facts by name, each built on first access. The key "about" holds the source of each fact built so far.

    The facts do not depend on the order of the hosts. Their size and build time grow linearly with the number of hosts, because host pairs
    are sampled (pings.ring_offsets).

    Args:
        errors: If given, a builder's crash is appended to this list and its fact becomes unknown. Otherwise the exception propagates.
        **overrides: Intermediate results to use instead of running their builders.
    """

    def __init__(self, hosts: Iterable[Host], topology: Topology, errors: list[str] | None = None, **overrides: Any) -> None:
        super().__init__(about={})
        self._hosts = list(hosts)
        self._topology = topology
        self._errors = errors
        self._built = overrides

    def get(self, name: str, _default: Any = None) -> Any:
        """Return a fact, building it if necessary, which dict.get() would not do; the default is ignored."""
        return self[name]

    def __missing__(self, name: str) -> Any:
        """Build and cache a fact on first access, and store its source under "about".

        If errors are being collected, a builder's crash is added to them and the fact becomes None. Otherwise the exception propagates.
        """
        try:
            self[name], self["about"][name] = self._build_fact(name)
        except Exception as error:  # the checks that do not read it can still be evaluated
            if self._errors is None:
                raise
            self._errors.append(f"facts of the fleet: {crash_text(error)}")
            self[name], self["about"][name] = None, about("unknown", "internal error")
        return self[name]

    @cached_property
    def _fleet(self) -> Fleet:
        return index_hosts(self._hosts, self._topology)

    def _build_fact(self, name: str) -> Built[Any]:
        """Build a fact and return (value, source).

        A fact that is unknown for lack of the virtual topology becomes "not_applicable" if no host runs MidoNet.
        """
        value = self._resolve(name)
        source = self["about"][name]
        has_midonet = self._fleet.agents or self._fleet.in_group("api")
        lacks_topology = source["state"] == "unknown" and source["reason"] == self._topology.origin.reason
        if lacks_topology and not has_midonet:
            return None, {**source, "state": "not_applicable", "reason": "no host in this fleet runs MidoNet"}
        return value, source

    def _resolve(self, name: str) -> Any:
        """Return the fleet, fact or intermediate result with this name, running its builder on first use.

        The builder's parameter names are resolved in the same way. A fact's builder also returns its source, which is stored under "about".
        """
        if name == "fleet":
            return self._fleet
        if name not in self._built:
            builder = BUILDERS[name]
            value = builder.function(*map(self._resolve, builder.parameters))
            if builder.is_fact:
                value, source = value
                self["about"][name] = source
            self._built[name] = list(value) if isinstance(value, Iterator) else value
        return self._built[name]
