# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Joins: which findings of the cause's check and of the effect's check belong together.

Each join maps findings to keys, and a cause and an effect are linked if they share one. The work therefore grows with the number of
findings, not the number of pairs.

An attribute that one side may lack, such as a link or an object ID, adds two keys: one for each side that may lack it.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from itertools import product

from msgspec import Struct

from ..model import Finding
from .conditions import Match, elements
from .finding_index import Fleet

Key = tuple[Hashable, ...]
Keys = Callable[[Finding, Fleet], "list[Key]"]

# The values of a finding that the functions below look at.
JOINED_VALUES = ("link", "tunnel_link", "port_id", "namespace", "zone")


class Join(Struct, frozen=True):
    """The keys under which a cause is published, and the keys that an effect looks up."""

    cause_keys: Keys
    effect_keys: Keys


def links_of(finding: Finding) -> tuple[str, ...]:
    """The links that a finding is about or is tied to; none when it names none.

    A route to a peer has two: the link it uses, and the one it should use (tunnel_link).
    """
    if finding.subject.kind == "link":
        return (finding.subject.name,) if finding.subject.name else ()
    named = (finding.values.get("link"), finding.values.get("tunnel_link"))
    return tuple(dict.fromkeys(link for link in named if isinstance(link, str) and link))


def ports_of(finding: Finding) -> set[Hashable]:
    """Ids of the virtual port that a finding is about: the port's own, and the namespace in which its BGP runs."""
    subject, values = finding.subject, finding.values
    ids: set[Hashable] = set()
    if subject.key and subject.kind == "port":
        ids.add(("port", subject.key))
    if isinstance(values.get("port_id"), str) and values["port_id"]:
        ids.add(("port", values["port_id"]))
    namespace = subject.name if subject.kind == "namespace" else values.get("namespace")
    if isinstance(namespace, str) and namespace:
        # All gateways number their namespaces the same way, so the name is not unique.
        ids.add(("namespace", subject.host, namespace))
    return ids


def peers_of(finding: Finding) -> set[Hashable]:
    """The BGP peer of a gateway; a finding about all peers of the gateway has none."""
    name = finding.subject.key or finding.subject.name
    return {(finding.subject.host, name)} if name and finding.subject.kind == "peer" else set()


def zones_of(finding: Finding) -> set[Hashable]:
    """The tunnel zone that a finding is about."""
    zone = finding.subject.key if finding.subject.kind == "zone" else finding.values.get("zone")
    if isinstance(zone, str) and zone:
        return {zone}
    return set()


def _same_cause(finding: Finding, fleet: Fleet) -> list[Key]:
    """A cause on a link explains effects on that link or on none. A cause without a link explains those on all links."""
    return _combine(_hosts(finding, fleet), _match_cause(links_of(finding), or_missing=True))


def _same_effect(finding: Finding, fleet: Fleet) -> list[Key]:
    return _combine(_hosts(finding, fleet), _match_effect(links_of(finding), or_missing=True))


def _pair_cause(finding: Finding, fleet: Fleet) -> list[Key]:
    """A pair explains the same pair and its two ends. A host explains everything that touches it."""
    hosts = fleet.hosts_of(finding)
    peer = finding.subject.peer
    if peer and hosts == (finding.subject.host,):
        return [("between", *sorted((peer, *hosts))), ("end", peer), ("end", *hosts)]
    return [("touches", host) for host in hosts]


def _pair_effect(finding: Finding, fleet: Fleet) -> list[Key]:
    hosts = fleet.hosts_of(finding)
    peer = finding.subject.peer
    if peer and hosts == (finding.subject.host,):
        return [("between", *sorted((peer, *hosts))), ("touches", peer), ("touches", *hosts)]
    return [(tag, host) for host in hosts for tag in ("touches", "end")]


def _hosts(finding: Finding, fleet: Fleet) -> list[Key]:
    return [(host,) for host in fleet.hosts_of(finding)]


def _server_effect(finding: Finding, fleet: Fleet) -> list[Key]:
    if finding.subject.peer:
        return [(finding.subject.peer,)]
    return _hosts(finding, fleet)


def _centre(finding: Finding, fleet: Fleet) -> list[Key]:
    return [(host,) for host in fleet.centres(finding)]


def _all(_finding: Finding, _fleet: Fleet) -> list[Key]:
    return [()]


def _by_object(ids_of: Callable[[Finding], set[Hashable]]) -> Join:
    """A join over an object's IDs. A finding without an ID belongs to all objects of its host."""

    def cause(finding: Finding, fleet: Fleet) -> list[Key]:
        ids = ids_of(finding)
        hosts = fleet.hosts_of(finding)
        keys = _tagged("id", ids) + _tagged("effect without id", hosts)
        if not ids:
            keys += _tagged("cause without id", hosts)
        return keys

    def effect(finding: Finding, fleet: Fleet) -> list[Key]:
        ids = ids_of(finding)
        hosts = fleet.hosts_of(finding)
        if not ids:
            return _tagged("effect without id", hosts)
        return _tagged("id", ids) + _tagged("cause without id", hosts)

    return Join(cause, effect)


def _tagged(tag: str, values: Iterable[Hashable]) -> list[Key]:
    return [(tag, value) for value in values]


JOINS = {
    "same": Join(_same_cause, _same_effect),
    "pair": Join(_pair_cause, _pair_effect),
    "centre": Join(_centre, _centre),
    "server": Join(_hosts, _server_effect),
    "all": Join(_all, _all),
    "port": _by_object(ports_of),
    "peer": _by_object(peers_of),
    "zone": _by_object(zones_of),
}


def cause_keys(finding: Finding, join: str, matches: Iterable[Match], fleet: Fleet) -> list[Key]:
    """The keys under which a cause is found."""
    keys = JOINS[join].cause_keys(finding, fleet)
    for match in matches:
        keys = _combine(keys, _match_cause(elements(finding, match.name, fleet), match.or_missing))
    return keys


def effect_keys(finding: Finding, join: str, matches: Iterable[Match], fleet: Fleet) -> list[Key]:
    """The keys under which an effect looks for its causes."""
    keys = JOINS[join].effect_keys(finding, fleet)
    for match in matches:
        keys = _combine(keys, _match_effect(elements(finding, match.name, fleet), match.or_missing))
    return keys


def _match_cause(values: tuple[Hashable, ...], or_missing: bool) -> list[Key]:
    """A cause's key suffixes. One equals a suffix of _match_effect() if they share a value or, with or_missing, if either has none."""
    if not or_missing:
        return _tagged("value", values)
    if not values:
        return [("cause without value",), ("effect without value",)]
    return [*_tagged("value", values), ("effect without value",)]


def _match_effect(values: tuple[Hashable, ...], or_missing: bool) -> list[Key]:
    if not or_missing:
        return _tagged("value", values)
    if not values:
        return [("effect without value",)]
    return [*_tagged("value", values), ("cause without value",)]


def _combine(keys: list[Key], suffixes: list[Key]) -> list[Key]:
    """Every key with every suffix."""
    return [key + suffix for key, suffix in product(keys, suffixes)]
