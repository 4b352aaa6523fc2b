# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find unevaluated checks that could explain a root. Such a root is reported as a possible cause.

An unevaluated finding is assumed to have failed, and its missing values to meet every condition. It is ruled out if something passed
that would have failed with it: an effect of an `always` edge, or another check on the same host (rules.refuted_by in edges.yml).

A failed finding is also a suspect if only an unreadable value of the root prevents the link. PRIVATE to the collection.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence

from ..model import Finding, PossibleCause
from .conditions import AnyOf, Condition, HostCondition, Test, elements, value_of
from .edges import Edge, Edges
from .fleet import PASSED, Fleet
from .joins import Key, cause_keys, effect_keys, links_of


def suspects(
    roots: Sequence[Finding], edges: Edges, doubtful: Iterable[Finding], failed: Iterable[Finding], fleet: Fleet
) -> list[list[PossibleCause]]:
    """The unevaluated findings that could explain each root, in a fixed order. Empty for a certain root.

    doubtful  unknown or unconfirmed findings, in a fixed order
    failed    findings that may explain others
    """
    unjudged: dict[str, list[Finding]] = defaultdict(list)
    for finding in doubtful:
        unjudged[finding.check].append(finding)
    judged: dict[str, list[Finding]] = defaultdict(list)
    for finding in failed:
        judged[finding.check].append(finding)
    positions: dict[str, list[int]] = defaultdict(list)
    for position, root in enumerate(roots):
        positions[root.check].append(position)
    found: list[dict[int, PossibleCause]] = [{} for _unused in roots]
    passing = _Passing(edges, fleet)
    for edge in edges:
        mine = positions.get(edge.effect, ())
        if mine and edge.cause in judged:
            _unread_effects(edge, roots, mine, judged[edge.cause], fleet, found)
        if mine and edge.cause in unjudged:
            _unjudged_causes(edge, roots, mine, unjudged[edge.cause], passing, found)
    return [list(some.values()) for some in found]


def _unjudged_causes(
    edge: Edge,
    roots: Sequence[Finding],
    mine: Iterable[int],
    causes: Sequence[Finding],
    passing: _Passing,
    found: list[dict[int, PossibleCause]],
) -> None:
    """Add unevaluated findings that would explain a root if they had failed."""
    fleet = passing.fleet
    published: dict[Key, list[Finding]] = defaultdict(list)
    for one in causes:
        if all(_may_hold(condition, one, fleet) for condition in edge.on_cause) and not passing.refute(one):
            for key in set(cause_keys(one, edge.join, (), fleet)):
                if not (edge.always and key in passing.effects_of(edge)):
                    published[key].append(one)
    for position in mine if published else ():
        root = roots[position]
        if all(condition.holds(root, fleet) for condition in edge.on_effect):
            for key in effect_keys(root, edge.join, (), fleet):
                for one in published.get(key, ()):
                    if _may_match(edge, one, root, fleet):
                        found[position].setdefault(id(one), PossibleCause(one, edge.because))


def _unread_effects(
    edge: Edge,
    roots: Sequence[Finding],
    mine: Iterable[int],
    causes: Sequence[Finding],
    fleet: Fleet,
    found: list[dict[int, PossibleCause]],
) -> None:
    """Add failures that would explain a root if its missing values matched."""
    tests = [test for condition in edge.on_effect for test in (condition.tests if isinstance(condition, AnyOf) else (condition,))]
    names = {match.name for match in edge.matches} | {test.name for test in tests if isinstance(test, Test)}
    unread = [place for place in mine if any(name in roots[place].values and roots[place].values[name] is None for name in names)]
    able = [one for one in causes if all(condition.holds(one, fleet) for condition in edge.on_cause)] if unread else []
    keys = {id(one): set(cause_keys(one, edge.join, (), fleet)) for one in able}
    for position in unread:
        root = roots[position]
        if not all(condition.holds(root, fleet) or _is_unread(condition, root) for condition in edge.on_effect):
            continue
        wanted = set(effect_keys(root, edge.join, (), fleet))
        for one in able:
            if (one.status == "fail" or root.status == "warn") and wanted & keys[id(one)] and _may_match(edge, one, root, fleet):
                found[position].setdefault(id(one), PossibleCause(one, edge.because))


def _is_unread(condition: Condition, finding: Finding) -> bool:
    if isinstance(condition, AnyOf):
        return any(_is_unread(test, finding) for test in condition.tests)
    return isinstance(condition, Test) and condition.name in finding.values and finding.values[condition.name] is None


class _Passing:
    """Passing findings, loaded only when needed to rule out a suspect."""

    def __init__(self, edges: Edges, fleet: Fleet) -> None:
        self._refuted_by = edges.rules.refuted_by
        self.fleet = fleet
        self._effects: dict[tuple[str, str], set[Key]] = {}

    def refute(self, finding: Finding) -> bool:
        """Whether something passed that would have failed with it."""
        host, links = finding.subject.host, set(links_of(finding))
        return host != "" and any(
            other.status in PASSED and (not links or links & {*links_of(other)})
            for check in self._refuted_by.get(finding.check, ())
            for other in self.fleet.on_host(check, host)
        )

    def effects_of(self, edge: Edge) -> set[Key]:
        """The keys under which an effect of the edge passed."""
        known = self._effects.get((edge.effect, edge.join))
        if known is None:
            passed = (one for one in self.fleet.of_check(edge.effect) if one.status in PASSED)
            known = self._effects[edge.effect, edge.join] = {key for one in passed for key in effect_keys(one, edge.join, (), self.fleet)}
        return known


def _may_hold(condition: Condition, finding: Finding, fleet: Fleet) -> bool:
    """Whether a condition on a cause could hold if it had failed."""
    if isinstance(condition, AnyOf):
        return any(_may_hold(test, finding, fleet) for test in condition.tests)
    if isinstance(condition, HostCondition):
        host = finding.subject.host if condition.end == "host" else finding.subject.peer
        open_ = condition.asks == "unanimous" or (condition.asks == "failed" and not fleet.passed(condition.check, host))
        return open_ or condition.holds(finding, fleet)
    if condition.name in ("status", "share"):
        return True
    value = value_of(finding, condition.name, fleet)
    return value is None or value in ([], "") or condition.holds(finding, fleet)


def _may_match(edge: Edge, cause: Finding, effect: Finding, fleet: Fleet) -> bool:
    """Whether the values that must match could be equal."""
    for match in edge.matches:
        one, other = elements(cause, match.name, fleet), elements(effect, match.name, fleet)
        if one and other and not {*one} & {*other}:
            return False
    return True
