# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which findings of an edge's two checks belong together, such as those on the same host or port.

Each join maps findings to keys, and a cause and an effect are linked if they share one. The work therefore grows with the number of
findings, not the number of pairs.

An attribute that one side may lack, such as a link or an object ID, adds two keys: one for each side that may lack it.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from itertools import product

from msgspec import Struct

from ..model import Finding
from .conditions import Match, values_to_match
from .finding_index import FindingIndex

Key = tuple[Hashable, ...]
Keys = Callable[[Finding, FindingIndex], "list[Key]"]

# The values of a finding that the functions below look at.
JOINED_VALUES = ("link", "tunnel_link", "port_id", "namespace", "zone")


class Join(Struct, frozen=True):
    """The functions that compute the keys of a cause and of an effect. Two findings are linked if they share a key."""

    cause_keys: Keys
    effect_keys: Keys


def links_of(finding: Finding) -> tuple[str, ...]:
    """Return the names of the network interfaces that a finding is about, if any.

    A route to a peer can have two: the interface that it uses ("link"), and the one that it should use ("tunnel_link").
    """
    if finding.subject.kind == "link":
        return (finding.subject.name,) if finding.subject.name else ()
    link_names = (finding.values.get("link"), finding.values.get("tunnel_link"))
    return tuple(dict.fromkeys(link for link in link_names if isinstance(link, str) and link))


def ports_of(finding: Finding) -> set[Hashable]:
    """Return the identifiers of the virtual port that a finding is about, if any.

    They have the form ("port", UUID), or ("namespace", host, name) for the namespace in which the port's BGP runs.
    """
    subject = finding.subject
    values = finding.values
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
    """Return {(gateway, BGP peer)} for a finding about one BGP peer. Any other finding, even about all peers, gives an empty set."""
    name = finding.subject.key or finding.subject.name
    return {(finding.subject.host, name)} if name and finding.subject.kind == "peer" else set()


def zones_of(finding: Finding) -> set[Hashable]:
    """Return the tunnel zone that a finding is about as a one-element set, or an empty set if it names none."""
    zone = finding.subject.key if finding.subject.kind == "zone" else finding.values.get("zone")
    if isinstance(zone, str) and zone:
        return {zone}
    return set()


def _same_host_cause_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return a cause's keys for the join `same`, which links findings on the same host.

    If both the cause and the effect name network interfaces, they must also have an interface in common.
    """
    return _append_suffixes(_host_keys(finding, index), _cause_suffixes(links_of(finding), or_missing=True))


def _same_host_effect_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return an effect's keys for the join `same`, which requires the same host and, if both findings name one, the same interface."""
    return _append_suffixes(_host_keys(finding, index), _effect_suffixes(links_of(finding), or_missing=True))


def _pair_cause_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return a cause's keys for the join `pair`. It explains the effects that share one of them.

    A cause between two hosts explains effects between the same two hosts ("between") and on either host alone ("end"). A cause on a host
    explains every effect that involves that host ("touches").
    """
    hosts = index.hosts_of(finding)
    peer = finding.subject.peer
    is_between_two_hosts = bool(peer) and hosts == (finding.subject.host,)
    if is_between_two_hosts:
        return [("between", *sorted((peer, *hosts))), ("end", peer), ("end", *hosts)]
    return [("touches", host) for host in hosts]


def _pair_effect_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return an effect's keys for the join `pair`. It is explained by the causes that share one of them.

    An effect between two hosts matches causes between the same hosts ("between") and on either host ("touches"). An effect on a host
    matches causes on that host ("touches"), and between it and any other host ("end").
    """
    hosts = index.hosts_of(finding)
    peer = finding.subject.peer
    is_between_two_hosts = bool(peer) and hosts == (finding.subject.host,)
    if is_between_two_hosts:
        return [("between", *sorted((peer, *hosts))), ("touches", peer), ("touches", *hosts)]
    keys: list[Key] = []
    for host in hosts:
        keys += [("touches", host), ("end", host)]
    return keys


def _host_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return one join key for each host that the finding is about."""
    return [(host,) for host in index.hosts_of(finding)]


def _server_effect_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return an effect's keys for the join `server`: the server that the client uses (its peer), or else the finding's own hosts."""
    if finding.subject.peer:
        return [(finding.subject.peer,)]
    return _host_keys(finding, index)


def _centre_keys(finding: Finding, index: FindingIndex) -> list[Key]:
    """Return the keys for the join `centre`, which links findings that point to the same host as most likely at fault."""
    return [(host,) for host in index.blamed_hosts(finding)]


def _constant_key(_finding: Finding, _index: FindingIndex) -> list[Key]:
    """Return the same key for every finding, so that the join `all` links every cause to every effect."""
    return [()]


def _join_by_object(ids_of: Callable[[Finding], set[Hashable]]) -> Join:
    """Build a join that links findings about the same object, such as a port. `ids_of` returns the IDs of a finding's object.

    A finding without an ID concerns all objects on its hosts, so if either side has no ID, the two are linked by host instead.
    """

    def cause(finding: Finding, index: FindingIndex) -> list[Key]:
        """Return the keys that match effects with the same ID, and effects on the same host if either side has no ID."""
        ids = ids_of(finding)
        hosts = index.hosts_of(finding)
        keys = _tagged("id", ids) + _tagged("effect without id", hosts)
        if not ids:
            keys += _tagged("cause without id", hosts)
        return keys

    def effect(finding: Finding, index: FindingIndex) -> list[Key]:
        """Return the keys that match causes with the same ID, and causes on the same host if either side has no ID."""
        ids = ids_of(finding)
        hosts = index.hosts_of(finding)
        if not ids:
            return _tagged("effect without id", hosts)
        return _tagged("id", ids) + _tagged("cause without id", hosts)

    return Join(cause, effect)


def _tagged(tag: str, values: Iterable[Hashable]) -> list[Key]:
    """Return a (tag, value) join key for each value. The tag keeps different kinds of keys from matching each other."""
    return [(tag, value) for value in values]


JOINS = {
    "same": Join(_same_host_cause_keys, _same_host_effect_keys),
    "pair": Join(_pair_cause_keys, _pair_effect_keys),
    "centre": Join(_centre_keys, _centre_keys),
    "server": Join(_host_keys, _server_effect_keys),
    "all": Join(_constant_key, _constant_key),
    "port": _join_by_object(ports_of),
    "peer": _join_by_object(peers_of),
    "zone": _join_by_object(zones_of),
}


def cause_keys(finding: Finding, join: str, matches: Iterable[Match], index: FindingIndex) -> list[Key]:
    """Return the join keys of a finding as a cause. It is linked to the effects for which effect_keys() gives one of these keys.

    Args:
        join: A name in JOINS.
        matches: The values that cause and effect must also share. They are appended to the keys.
    """
    keys = JOINS[join].cause_keys(finding, index)
    for match in matches:
        keys = _append_suffixes(keys, _cause_suffixes(values_to_match(finding, match.name, index), match.or_missing))
    return keys


def effect_keys(finding: Finding, join: str, matches: Iterable[Match], index: FindingIndex) -> list[Key]:
    """Return the join keys of a finding as an effect. It is linked to the causes for which cause_keys() gives one of these keys.

    Args:
        join: A name in JOINS.
        matches: The values that cause and effect must also share. They are appended to the keys.
    """
    keys = JOINS[join].effect_keys(finding, index)
    for match in matches:
        keys = _append_suffixes(keys, _effect_suffixes(values_to_match(finding, match.name, index), match.or_missing))
    return keys


def _cause_suffixes(values: tuple[Hashable, ...], or_missing: bool) -> list[Key]:
    """Return the suffixes for a cause's join keys that restrict it to effects with one of these values.

    With `or_missing`, the two also match if either has no value. For that, this function and _effect_suffixes() both emit a marker that
    names the side without a value.
    """
    if not or_missing:
        return _tagged("value", values)
    if not values:
        return [("cause without value",), ("effect without value",)]
    return [*_tagged("value", values), ("effect without value",)]


def _effect_suffixes(values: tuple[Hashable, ...], or_missing: bool) -> list[Key]:
    """Return the suffixes for an effect's join keys that restrict it to causes with one of these values.

    With `or_missing`, the two also match if either has no value. For that, this function and _cause_suffixes() both emit a marker that
    names the side without a value.
    """
    if not or_missing:
        return _tagged("value", values)
    if not values:
        return [("effect without value",)]
    return [*_tagged("value", values), ("cause without value",)]


def _append_suffixes(keys: list[Key], suffixes: list[Key]) -> list[Key]:
    """Return every key extended by every suffix."""
    return [key + suffix for key, suffix in product(keys, suffixes)]
