# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that were lost or gained between two records."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ..fleet.topology.problems import coverage_of
from ..model import Finding, Subject, Waiver
from ..network.services import EVERY_SERVICE
from ..record.record import Record
from ..report.comparison import not_compared
from ..report.plain import natural
from ..report.types import ConnectionChange, ConnectionChanges, ConnectionEnd
from ..texts import t
from ..topology import access
from ..topology.access.changes import End
from ..topology.alike import ANYWHERE
from ..topology.explain import names
from ..topology.model import Topology
from .facts import LoadedFacts
from .rules import Rules, roles_of

# What a waiver names in place of a check. opened: newly open to the outside.
WAIVABLE = {"lost": "compare.connection.lost", "opened": "compare.connection.opened", "unknown": "compare.connection.unknown"}
_MOST_NAMED = 4


class _Reading(NamedTuple):
    """A record's topology; None if it lacks the rules or is a part. cut: what else it lacks. is_expected: the run was meant to have one."""

    topology: Topology | None
    cut: str | None
    is_expected: bool


def connection_changes(before: Record, after: Record) -> ConnectionChanges:
    """By the waivers of the later record."""
    earlier, later = _reading_of(before), _reading_of(after)
    if earlier.topology is None or later.topology is None:
        return not_compared(earlier.topology is not None, later.topology is not None, earlier.is_expected or later.is_expected)
    matrices = access.Matrix(earlier.topology), access.Matrix(later.topology)
    found = access.changes(*matrices)
    rules = Rules.of(after)
    changes = [_stranded(host, vms, rules) for host, vms in found.stranded.items()]
    changes += [_entry(change, rules) for change in found.changes]
    return ConnectionChanges(
        not_compared="",
        gaps=list(_gaps(earlier, later, matrices)),
        changes=changes,
        came=found.came,
        went=found.went,
        not_simulated=found.not_simulated,
        unaddressed=len({port for matrix in matrices for port in matrix.population.unaddressed}),
        counts=any(change["kind"] in WAIVABLE and change["waiver"] is None for change in changes),
    )


def _reading_of(record: Record) -> _Reading:
    fleet = LoadedFacts(record).indexed()
    if fleet.topology.is_part or not fleet.topology.ports.was_read or not fleet.topology.rules.was_read:
        has_midonet = bool(fleet.agents or fleet.in_group("api"))
        return _Reading(None, None, is_expected=has_midonet and "topology" in roles_of(record))
    return _Reading(fleet.topology, _what_is_left_out(fleet.topology), is_expected=True)


def _what_is_left_out(topology: Topology) -> str | None:
    """The connections of a malformed object are in neither matrix, which must not pass for "no change"."""
    broken = names.listing(f"{entry.kind} {entry.id}" for entry in topology.all_broken())
    return coverage_of(topology)["reason"] or (f"{broken} could not be decoded" if broken else None)


def _gaps(earlier: _Reading, later: _Reading, matrices: Iterable[access.Matrix]) -> Iterator[str]:
    if earlier.cut:
        yield t("connections.cut_before", reason=earlier.cut)
    if later.cut:
        yield t("connections.cut_after", reason=later.cut)
    if left_out := max(matrix.left_out for matrix in matrices):
        yield t("connections.left_out", n=left_out)


def _stranded(host: str, vms: Iterable[End], rules: Rules) -> ConnectionChange:
    """The VMs of a failed host have not gone: they have lost everything."""
    anywhere = End(ANYWHERE, "anywhere", is_outside=True)
    reason = t("connections.host_failed", host=host)
    entry = _entry(access.Change("lost", frozenset(vms), frozenset([anywhere]), EVERY_SERVICE, reason), rules)
    return {**entry, "text": t("connections.all_lost", sources=_listed(end["name"] for end in entry["sources"]), reason=reason)}


def _entry(change: access.Change, rules: Rules) -> ConnectionChange:
    is_opened = change.kind == "gained" and change.is_from_outside
    kind = "opened" if is_opened else change.kind
    sources, destinations = (
        sorted(ends, key=lambda end: (not end.is_outside, natural(str(end)))) for ends in (change.sources, change.destinations)
    )
    waiver = _waiver(WAIVABLE[kind], change, rules) if kind in WAIVABLE else None
    words = {"sources": _listed(sources), "destinations": _listed(destinations), "services": _listed(change.services.words())}
    return ConnectionChange(
        kind=kind,
        text=t(f"connections.{kind}", **words, reason=change.reason),
        sources=list(map(_end, sources)),
        destinations=list(map(_end, destinations)),
        excepted=list(change.excepted),
        services=change.services.words(),
        reason=change.reason,
        waiver={"reason": waiver.reason, "until": waiver.until} if waiver else None,
    )


def _end(end: End) -> ConnectionEnd:
    return ConnectionEnd(name=end.name, key=end.key, floating_ip=end.floating)


def _listed(things: Iterable[object]) -> str:
    texts = list(dict.fromkeys(map(str, things)))
    more = len(texts) - _MOST_NAMED
    return t("connections.and_more", some=", ".join(texts[:_MOST_NAMED]), n=max(more, 0))


def _waiver(check: str, change: access.Change, rules: Rules) -> Waiver | None:
    """A change is waived if each of its VMs is, with each of its services."""
    valid = [rule for rule in rules.waivers if not rule.expired(rules.today)]
    covering = None
    for subject in _subjects(change):
        finding = Finding(check, Subject("connection", name=subject), "fail", "topology", "")
        covering = next((rule for rule in valid if rule.covers(finding)), None)
        if covering is None:
            return None
    return covering.waiver if covering else None


def _subjects(change: access.Change) -> Iterator[str]:
    """Such as "db1 tcp/5432": the VM that is connected to, or else the one that connects to the outside."""
    vms = {end.name for end in change.destinations if not end.is_outside}
    if any(end.is_outside for end in change.destinations):
        vms.update(end.name for end in change.sources)
    return (f"{vm} {service}" for vm in sorted(vms) for service in change.services.words())
