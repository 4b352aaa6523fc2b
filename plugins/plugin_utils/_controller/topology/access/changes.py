# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connections that two matrices of one cloud differ in, each with its reason."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Literal, NamedTuple

from ...network.endpoint import Endpoint
from ...network.prefixes import is_within, network
from ...network.services import NO_SERVICE, Services
from ..alike import Group, Member, Part, Sweeper
from ..alike.outside import label
from ..explain import drops, names
from ..model import Rule, Topology
from ..reachability import Decider, Question, ask
from .matrix import NO_ACCESS, Access, Matrix, Strangers, Target, access_from, narrowest

Kind = Literal["lost", "gained", "unknown"]


class End(NamedTuple):
    """A VM or a load balancer, by its Member.key, or a network outside. floating: the floating IP that is sent to."""

    key: str
    name: str
    floating: str = ""
    is_outside: bool = False

    def __str__(self) -> str:
        return f"{self.name} at {self.floating}" if self.floating else self.name


@dataclass(frozen=True)
class Change:
    """Each source has lost or gained these services to each destination but itself.

    kind      unknown: they can no longer be simulated
    excepted  the parts of its network outside for which it does not hold, or not in the same way
    """

    kind: Kind
    sources: frozenset[End]
    destinations: frozenset[End]
    services: Services
    reason: str
    excepted: tuple[str, ...] = ()

    @property
    def is_from_outside(self) -> bool:
        return next(iter(self.sources)).is_outside


class Changes(NamedTuple):
    """All that differs between two matrices.

    came, went     VMs that run on one side only
    stranded       by the name of a host whose agent has died since, its VMs
    not_simulated  pairs of groups with services that are unknown on either side
    """

    changes: list[Change]
    came: list[str]
    went: list[str]
    stranded: dict[str, set[End]]
    not_simulated: int


@dataclass(frozen=True, eq=False)
class _Cohort:
    """Members that are treated alike both before and after. Each pair has the earlier and the later side."""

    groups: tuple[Group, Group]
    members: list[tuple[Member, Member]]
    floating: tuple[tuple[int | None, int | None], ...]  # each floating IP's index; None on a side that lacks it

    def ends(self, indexes: tuple[int | None, int | None] | None = None) -> frozenset[End]:
        return frozenset(End(pair[1].key, pair[1].name, _floating_ip(pair, indexes)) for pair in self.members)


def _floating_ip(pair: tuple[Member, Member], indexes: tuple[int | None, int | None] | None) -> str:
    return next((member.floating[index] for member, index in zip(pair, indexes or (), strict=False) if index is not None), "")


class _Difference(NamedTuple):
    lost: Services = NO_SERVICE
    gained: Services = NO_SERVICE
    unknown: Services = NO_SERVICE

    @classmethod
    def of(cls, before: Access, after: Access) -> _Difference:
        return cls(_only_in(before, after), _only_in(after, before), after.unknown - before.unknown)


class _Cell(NamedTuple):
    """Sources and destinations whose access is the same for each pair, with the two ends of one such pair. All for both sides."""

    sources: frozenset[End]
    destinations: frozenset[End]
    accesses: Sequence[Access]
    senders: Sequence[Endpoint]
    receivers: Sequence[Endpoint]
    excepted: tuple[str, ...] = ()


def changes(before: Matrix, after: Matrix) -> Changes:
    """VMs that came or went are no change. Never raises."""
    members = [{member.key: (group, member) for group in matrix.groups for member in group.members} for matrix in (before, after)]
    comparison = _Comparison(before, after, _cohorts(*members))
    came = sorted({members[1][key][1].name for key in members[1].keys() - members[0].keys()})
    went = set()
    stranded: dict[str, set[End]] = defaultdict(set)
    for key in members[0].keys() - members[1].keys():
        _group, member = members[0][key]
        if host := _failed_host(after.topology, member.port):
            stranded[host].add(End(key, member.name))
        elif member.port not in after.population.unaddressed and member.port not in after.topology.ports.malformed:
            went.add(member.name)
    found = comparison.changes()
    return Changes(_merged(found), came, sorted(went), dict(sorted(stranded.items())), comparison.not_simulated)


def _failed_host(topology: Topology, port_id: str) -> str:
    """The name of the host that a port is bound to, if its agent is dead; else empty."""
    port = topology.ports.get(port_id)
    dead = {host.id for host in topology.hosts.values() if host.alive is False}
    return names.host(topology, port.host_id) if port and port.host_id in dead else ""


def _cohorts(before: dict[str, tuple[Group, Member]], after: dict[str, tuple[Group, Member]]) -> list[_Cohort]:
    cohorts: dict[Hashable, _Cohort] = {}
    for key in filter(after.__contains__, before):
        groups = before[key][0], after[key][0]
        pair = before[key][1], after[key][1]
        addresses = sorted({*pair[0].floating, *pair[1].floating})
        floating = tuple((_index(pair[0], address), _index(pair[1], address)) for address in addresses)
        cohorts.setdefault((groups, floating), _Cohort(groups, [], floating)).members.append(pair)
    return list(cohorts.values())


def _index(member: Member, floating_ip: str) -> int | None:
    return member.floating.index(floating_ip) if floating_ip in member.floating else None


class _Comparison:
    def __init__(self, before: Matrix, after: Matrix, cohorts: list[_Cohort]) -> None:
        self._matrices = (before, after)
        self._deciders = [Decider(matrix.topology) for matrix in self._matrices]
        self._sweepers = [Sweeper(matrix.topology, decider) for matrix, decider in zip(self._matrices, self._deciders, strict=True)]
        self._cohorts = cohorts
        self._by_group: dict[Group, list[_Cohort]] = defaultdict(list)
        for cohort in cohorts:
            for group in cohort.groups:
                self._by_group[group].append(cohort)
        self.not_simulated = 0

    def changes(self) -> list[Change]:
        return [change for cell in self._differing_cells() for change in self._changes_in(cell)]

    def _difference(self, before: Access, after: Access) -> _Difference:
        self.not_simulated += bool(before.unknown or after.unknown)
        return _Difference() if before == after else _Difference.of(before, after)

    def _differing_cells(self) -> Iterator[_Cell]:
        for cohort in self._cohorts:
            yield from self._outward(cohort)
            for indexes in (None, *cohort.floating):
                targets = _targets(cohort, indexes)
                yield from self._inward(cohort, indexes, targets)
                yield from self._between(cohort, indexes, targets)

    def _outward(self, cohort: _Cohort) -> Iterator[_Cell]:
        rows = [matrix.outward.get(group, {}) for matrix, group in zip(self._matrices, cohort.groups, strict=True)]
        for part in self._outside(cohort, rows, "destination"):
            yield part._replace(sources=cohort.ends(), senders=[member.endpoint() for member in cohort.members[0]])

    def _inward(self, cohort: _Cohort, indexes: tuple[int | None, int | None] | None, targets: list[Target | None]) -> Iterator[_Cell]:
        rows = [matrix.inward.get(target, {}) if target else {} for matrix, target in zip(self._matrices, targets, strict=True)]
        for part in self._outside(cohort, rows, "source"):
            yield part._replace(destinations=cohort.ends(indexes), receivers=_receivers(cohort.members[0], indexes))

    def _outside(self, cohort: _Cohort, rows: list[dict[str, Access]], side: Literal["source", "destination"]) -> Iterator[_Cell]:
        """A cell for each network outside whose access differs, with that network at both ends."""
        accesses = {prefix: [access_from(row, prefix) for row in rows] for prefix in sorted({*rows[0], *rows[1]}, key=network)}
        distinct: dict[str, _Difference] = {}  # the networks that do not change like the one around them
        for prefix, (before, after) in accesses.items():
            around = narrowest(distinct, prefix)
            difference = self._difference(before, after)
            if difference != (distinct[around] if around else _Difference()):
                distinct[prefix] = difference
        for prefix in distinct:
            named = 0 if prefix in rows[0] else 1
            host = self._matrices[named].outside.parts(cohort.groups[named], side)[prefix]
            ends = frozenset([End(prefix, label(prefix), is_outside=True)])
            parts = tuple(other for other in distinct if other != prefix and is_within(other, [prefix]))
            yield _Cell(ends, ends, accesses[prefix], [host, host], [host, host], parts)

    def _between(self, cohort: _Cohort, indexes: tuple[int | None, int | None] | None, targets: list[Target | None]) -> Iterator[_Cell]:
        alike: dict[Hashable, list[_Cohort]] = defaultdict(list)
        for source in self._sources_of(targets):
            if _on_other_port(cohort, source):
                parties = (target and matrix.party(group, target) for matrix, group, target in self._sides(source, targets))
                alike[tuple(parties)].append(source)
        for sources in alike.values():
            first = sources[0]
            accesses = [matrix.access(group, target) if target else NO_ACCESS for matrix, group, target in self._sides(first, targets)]
            receiver = _on_other_port(cohort, first)
            if any(self._difference(*accesses)) and receiver:
                ends = frozenset().union(*(source.ends() for source in sources))
                yield _Cell(
                    ends, cohort.ends(indexes), accesses, [member.endpoint() for member in first.members[0]], _receivers(receiver, indexes)
                )

    def _sides(self, source: _Cohort, targets: list[Target | None]) -> Iterator[tuple[Matrix, Group, Target | None]]:
        return zip(self._matrices, source.groups, targets, strict=True)

    def _sources_of(self, targets: list[Target | None]) -> dict[_Cohort, None]:
        """The cohorts that were simulated towards the target on either side."""
        parties = (party for matrix, target in zip(self._matrices, targets, strict=True) if target for party in matrix.between[target])
        groups = (group for party in parties for group in (party.groups if isinstance(party, Strangers) else [party]))
        return dict.fromkeys(cohort for group in groups for cohort in self._by_group[group])

    def _changes_in(self, cell: _Cell) -> Iterator[Change]:
        before, after = cell.accesses
        lost, gained, unknown = _Difference.of(before, after)
        if unknown:
            yield Change("unknown", cell.sources, cell.destinations, unknown, after.why_unknown, cell.excepted)
        kinds: Sequence[tuple[Kind, Services, int]] = (("lost", lost, 0), ("gained", gained, 1))
        for kind, services, better in kinds:
            for part in self._sweepers[better].sweep(cell.senders[better], cell.receivers[better], services):
                yield Change(kind, cell.sources, cell.destinations, part.services, self._reason(cell, part, better), cell.excepted)

    def _reason(self, cell: _Cell, working: Part, better: int) -> str:
        """better: the side on which it works, 0 or 1."""
        worse = 1 - better
        topology = self._matrices[worse].topology
        if cell.accesses[worse] is NO_ACCESS and any(end.floating for end in cell.destinations):
            return "the floating IP is new there" if better else "the floating IP no longer leads there"
        question = Question(cell.senders[worse], cell.receivers[worse], working.services.first())
        blocked = ask(topology, question, decider=self._deciders[worse]).round_trip
        rules = [ending.rule for outcome in blocked.outcomes for ending in outcome.endings if ending.rule]
        if any(drops.is_default_deny(topology, rule) for rule in rules):
            for rule in _group_rules(self._matrices[better].topology, working):
                if rule.id not in topology.rules_by_id:
                    group = names.chain(self._matrices[better].topology, rule.chain_id)
                    return f"rule {rule.id} of {group} is {'new' if better else 'gone'}"
        text = blocked.decision.text if blocked.decision else "its address is translated on the way"
        return f"until now, {text}" if better else text


def _targets(cohort: _Cohort, indexes: tuple[int | None, int | None] | None) -> list[Target | None]:
    if indexes is None:
        return [Target(group) for group in cohort.groups]
    return [None if index is None else Target(group, index) for group, index in zip(cohort.groups, indexes, strict=True)]


def _receivers(pair: tuple[Member, Member], indexes: tuple[int | None, int | None] | None) -> list[Endpoint]:
    return [member.endpoint(index) for member, index in zip(pair, indexes or (None, None), strict=True)]


def _on_other_port(cohort: _Cohort, source: _Cohort) -> tuple[Member, Member] | None:
    """A member that the first of `source` can send to."""
    return next((pair for pair in cohort.members if pair[0].port != source.members[0][0].port), None)


def _only_in(better: Access, worse: Access) -> Services:
    """The services that pass on fewer paths in `worse`, as far as that is known."""
    return ((better.reaches | (better.partly - worse.partly)) - worse.reaches) - worse.unknown


def _group_rules(topology: Topology, working: Part) -> Iterator[Rule]:
    """The rules of security groups that let a connection pass."""
    for round_trip in working.round_trips:
        rules = (step.rule for outcome in round_trip.outcomes for step in outcome.steps if step.rule)
        yield from (rule for rule in rules if topology.chain_owner(rule.chain_id)[0].startswith("OS_SG_"))


def _merged(found: list[Change]) -> list[Change]:
    """As few changes as say the same: those with one reason that differ only in their services, or their sources, or their destinations."""
    for field in ("services", "sources", "destinations"):
        merged: dict[Hashable, Change] = {}
        for change in found:
            rest = change.is_from_outside, replace(change, **{field: None})  # type: ignore[arg-type]
            united = getattr(merged.get(rest, change), field) | getattr(change, field)
            merged[rest] = replace(change, **{field: united})
        found = list(merged.values())
    return sorted(found, key=_order)


def _order(change: Change) -> tuple[object, ...]:
    kind = ("lost", "gained", "unknown").index(change.kind)
    return (
        kind,
        not change.is_from_outside,
        -len(change.sources) * len(change.destinations),
        min(change.destinations),
        min(change.sources),
        change.reason,
    )
