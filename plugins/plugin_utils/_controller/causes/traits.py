# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The traits of checks: what the search for root causes knows about each check besides its edges.

A field has the name of its key in a check file. docs/add-an-edge.md describes the keys. PRIVATE to the collection.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .conditions import ConfirmationRule

# Value name → the values that a finding may have there.
AllowedValues = Mapping[str, tuple[Any, ...]]


@dataclass(frozen=True)
class Outage:
    """The wording for a failure of a group of servers, such as a lost quorum."""

    title: str
    members: str
    member: str


@dataclass(frozen=True)
class FailureMode:
    """How a check's subject fails, in the terms of twins/factors.yml.

    over     the uses of the interfaces that its traffic takes
    reasons  the values of a finding that say why it fails, each with the contents that leave this open
    """

    modes: Sequence[str]
    over: Sequence[str] = ()
    reasons: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def has_reason(self, values: Mapping[str, Any]) -> bool:
        return any(values.get(name) and values[name] not in vague for name, vague in self.reasons.items())


@dataclass(frozen=True)
class Traits:
    """For each trait, the IDs of the checks that have it, with its value if it has one.

    shows_partition  the clearest evidence first
    """

    circumstantial: tuple[str, ...] = ()
    conclusive: tuple[str, ...] = ()
    from_log: tuple[str, ...] = ()
    lists_interfaces: tuple[str, ...] = ()
    needs_network: tuple[str, ...] = ()
    one_way: tuple[str, ...] = ()
    predicted: tuple[str, ...] = ()
    seen_directly: tuple[str, ...] = ()
    configured_in: Mapping[str, str] = field(default_factory=dict)
    explained_like: Mapping[str, list[str]] = field(default_factory=dict)
    failure: Mapping[str, FailureMode] = field(default_factory=dict)
    group_by: Mapping[str, str] = field(default_factory=dict)
    split_by: Mapping[str, str] = field(default_factory=dict)
    members_from: Mapping[str, str] = field(default_factory=dict)
    needs_confirmation: Mapping[str, ConfirmationRule] = field(default_factory=dict)
    other_hosts: Mapping[str, str] = field(default_factory=dict)
    outage: Mapping[str, Outage] = field(default_factory=dict)
    per_path: Mapping[str, AllowedValues] = field(default_factory=dict)
    ruled_out_by: Mapping[str, list[str]] = field(default_factory=dict)
    served_by: Mapping[str, str] = field(default_factory=dict)
    settings: Mapping[str, list[str]] = field(default_factory=dict)
    shows_partition: Mapping[str, AllowedValues] = field(default_factory=dict)


def read_traits(definitions: Iterable[Mapping[str, Any]]) -> Traits:
    """Index the traits of these checks, each given as it stands in its file and valid by the file's schema."""
    by_id = {definition["id"]: definition for definition in definitions}

    def table(trait: str) -> dict[str, Any]:
        return {check: definition[trait] for check, definition in by_id.items() if definition.get(trait)}

    probes = table("shows_partition")
    clearest_first = sorted(probes, key=lambda check: probes[check]["rank"])
    return Traits(
        circumstantial=tuple(table("circumstantial")),
        conclusive=tuple(table("conclusive")),
        from_log=tuple(table("from_log")),
        lists_interfaces=tuple(table("lists_interfaces")),
        needs_network=tuple(table("needs_network")),
        one_way=tuple(table("one_way")),
        predicted=tuple(table("predicted")),
        seen_directly=tuple(table("seen_directly")),
        configured_in=table("configured_in"),
        explained_like=table("explained_like"),
        failure={check: FailureMode(**mode) for check, mode in table("failure").items()},
        group_by=table("group_by"),
        split_by=table("split_by"),
        members_from=table("members_from"),
        needs_confirmation={check: _confirmation_rule(rule) for check, rule in table("needs_confirmation").items()},
        other_hosts=table("other_hosts"),
        outage={check: Outage(**wording) for check, wording in table("outage").items()},
        per_path={check: {} if values is True else _allowed(values) for check, values in table("per_path").items()},
        ruled_out_by=table("ruled_out_by"),
        served_by=table("served_by"),
        settings=table("settings"),
        shows_partition={check: _allowed(probes[check].get("values", {})) for check in clearest_first},
    )


def checks_named(traits: Traits, check: str) -> Iterator[tuple[str, str]]:
    """(trait, ID) for each other check that the traits of this one refer to."""
    for other in traits.ruled_out_by.get(check, ()):
        yield "ruled_out_by", other
    for other in traits.explained_like.get(check, ()):
        yield "explained_like", other
    if check in traits.members_from:
        yield "members_from", traits.members_from[check]
    if check in traits.served_by:
        yield "served_by", traits.served_by[check]
    if rule := traits.needs_confirmation.get(check):
        for other in (rule.confirmed_by, *rule.witnesses):
            yield "needs_confirmation", other


def values_named(traits: Traits, check: str) -> Iterator[tuple[str, str, str]]:
    """(trait, ID of a check, name) for each value of a finding that the traits of this check need."""
    if check in traits.other_hosts:
        yield "other_hosts", check, traits.other_hosts[check]
    for name in traits.settings.get(check, ()):
        yield "settings", check, name
    if mode := traits.failure.get(check):
        yield from (("failure", check, name) for name in mode.reasons)
    for name in traits.per_path.get(check, ()):
        yield "per_path", check, name
    for name in traits.shows_partition.get(check, ()):
        yield "shows_partition", check, name
    if rule := traits.needs_confirmation.get(check):
        for witness, values in rule.witnesses.items():
            yield from (("needs_confirmation", witness, name) for name in values)


def _confirmation_rule(rule: Mapping[str, Any]) -> ConfirmationRule:
    witnesses = {check: _allowed(values) for check, values in rule["witnesses"].items()}
    return ConfirmationRule(witnesses, rule["at_least"], rule["confirmed_by"], rule["title"])


def _allowed(values: Mapping[str, list[Any]]) -> AllowedValues:
    return {name: tuple(allowed) for name, allowed in values.items()}
