# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find unevaluated checks that could explain a root. Such a root is reported as a possible cause.

An unevaluated finding is assumed to have failed, and its missing values to meet every condition. It is ruled out if something passed
that would have failed with it: an effect of an `always` edge, or another check on the same host (`ruled_out_by`).

A failed finding is also a suspect if only an unreadable value of the root prevents the link.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence

from ..model import Finding, PossibleCause
from .conditions import AnyOf, Condition, HostCondition, Match, all_hold, elements, is_missing, value_of
from .edges import Edge, Edges
from .finding_index import PASSED, Fleet, by_check
from .joins import Key, cause_keys, effect_keys, links_of


def suspects(
    roots: Sequence[Finding], edges: Edges, doubtful: Iterable[Finding], failed: Iterable[Finding], fleet: Fleet
) -> dict[int, list[PossibleCause]]:
    """By id() of each root, the unevaluated findings that could explain it, in a fixed order. Empty for a certain root.

    doubtful  unknown or unconfirmed findings, in a fixed order
    failed    findings that may explain others
    """
    roots_by_check = by_check(roots)
    doubtful_by_check = by_check(doubtful)
    failed_by_check = by_check(failed)
    passing = _Passing(fleet)
    by_root: dict[int, dict[int, PossibleCause]] = defaultdict(dict)  # by the id() of the root and of the suspect
    for edge in edges:
        effects = roots_by_check.get(edge.effect)
        if not effects:
            continue
        links = [
            *_links_to_unread_roots(edge, failed_by_check[edge.cause], effects, fleet),
            *_links_from_unevaluated(edge, doubtful_by_check[edge.cause], effects, fleet, passing),
        ]
        for cause, root in links:
            by_root[id(root)].setdefault(id(cause), PossibleCause(cause, edge.because))
    return {id(root): list(by_root[id(root)].values()) for root in roots}


def _links_from_unevaluated(
    edge: Edge, causes: Sequence[Finding], roots: Sequence[Finding], fleet: Fleet, passing: _Passing
) -> Iterator[tuple[Finding, Finding]]:
    """(cause, root) for each unevaluated finding that would explain a root if it had failed."""
    applicable = (cause for cause in causes if all(_may_hold(condition, cause, fleet) for condition in edge.on_cause))
    unrefuted = [cause for cause in applicable if not passing.refutes(cause)]
    if not unrefuted:
        return
    effects = (root for root in roots if all_hold(edge.on_effect, root, fleet))
    yield from _joined(edge, unrefuted, effects, fleet, ruled_out=passing.effects_of(edge) if edge.always else ())


def _links_to_unread_roots(
    edge: Edge, failures: Sequence[Finding], roots: Sequence[Finding], fleet: Fleet
) -> Iterator[tuple[Finding, Finding]]:
    """(cause, root) for each failure that would explain a root if the root's missing values matched."""
    if not failures:
        return
    unread_roots = [root for root in roots if _may_be_effect(edge, root, fleet)]
    if not unread_roots:
        return
    causes = (cause for cause in failures if all_hold(edge.on_cause, cause, fleet))
    for cause, root in _joined(edge, causes, unread_roots, fleet):
        is_severe_enough = cause.status == "fail" or root.status == "warn"
        if is_severe_enough:
            yield cause, root


def _joined(
    edge: Edge, causes: Iterable[Finding], roots: Iterable[Finding], fleet: Fleet, ruled_out: Container[Key] = ()
) -> Iterator[tuple[Finding, Finding]]:
    """(cause, root) wherever the two share a join key (joins.py) that is not ruled out, and their values may match."""
    published: dict[Key, list[Finding]] = defaultdict(list)
    for cause in causes:
        for key in set(cause_keys(cause, edge.join, (), fleet)):
            if key not in ruled_out:
                published[key].append(cause)
    if not published:
        return
    for root in roots:
        for key in effect_keys(root, edge.join, (), fleet):
            for cause in published.get(key, ()):
                if _may_match(edge, cause, root, fleet):
                    yield cause, root


def _may_be_effect(edge: Edge, root: Finding, fleet: Fleet) -> bool:
    """Whether the edge needs a value that could not be read, and the root meets its other conditions."""
    if not any(_is_unread(condition, root) for condition in (*edge.matches, *edge.on_effect)):
        return False
    return all(condition.holds(root, fleet) or _is_unread(condition, root) for condition in edge.on_effect)


def _is_unread(condition: Condition | Match, finding: Finding) -> bool:
    """Whether the condition needs a value that the finding has as null."""
    if isinstance(condition, AnyOf):
        return any(_is_unread(test, finding) for test in condition.tests)
    if isinstance(condition, HostCondition):
        return False
    return condition.name in finding.values and finding.values[condition.name] is None


class _Passing:
    """Passing findings, loaded only when needed to rule out a suspect."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet
        self._effects: dict[tuple[str, str], set[Key]] = {}

    def refutes(self, finding: Finding) -> bool:
        """Whether something passed that would have failed with it."""
        host = finding.subject.host
        if not host:
            return False
        links = set(links_of(finding))
        for check in self._fleet.traits[finding.check].ruled_out_by:
            for other in self._fleet.on_host(check, host):
                is_same_link = not links or links.intersection(links_of(other))
                if other.status in PASSED and is_same_link:
                    return True
        return False

    def effects_of(self, edge: Edge) -> set[Key]:
        """The keys under which an effect of the edge passed."""
        if (edge.effect, edge.join) not in self._effects:
            keys: set[Key] = set()
            for finding in self._fleet.of_check(edge.effect):
                if finding.status in PASSED:
                    keys.update(effect_keys(finding, edge.join, (), self._fleet))
            self._effects[edge.effect, edge.join] = keys
        return self._effects[edge.effect, edge.join]


def _may_hold(condition: Condition, finding: Finding, fleet: Fleet) -> bool:
    """Whether a condition on an unevaluated cause could hold if it had failed. Tests that depend on its result count as met."""
    if isinstance(condition, AnyOf):
        return any(_may_hold(test, finding, fleet) for test in condition.tests)
    if isinstance(condition, HostCondition):
        if condition.kind == "unanimous":
            return True
        if condition.kind == "failed" and not fleet.passed(condition.check, condition.host_of(finding)):
            return True
        return condition.holds(finding, fleet)
    if condition.name in ("status", "share"):
        return True
    return is_missing(value_of(finding, condition.name, fleet)) or condition.holds(finding, fleet)


def _may_match(edge: Edge, cause: Finding, effect: Finding, fleet: Fleet) -> bool:
    """Whether the values that must match could be equal."""
    for match in edge.matches:
        of_cause = set(elements(cause, match.name, fleet))
        of_effect = set(elements(effect, match.name, fleet))
        if of_cause and of_effect and of_cause.isdisjoint(of_effect):
            return False
    return True
