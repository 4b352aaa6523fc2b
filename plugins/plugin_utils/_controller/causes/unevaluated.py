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
from .conditions import AnyOf, Condition, HostCondition, Match, all_hold, is_missing, value_of, values_to_match
from .edges import Edge, Edges
from .finding_index import PASSED, FindingIndex, by_check
from .joins import Key, cause_keys, effect_keys, links_of


def find_suspects(
    roots: Sequence[Finding], edges: Edges, doubtful: Iterable[Finding], failed: Iterable[Finding], index: FindingIndex
) -> dict[int, list[PossibleCause]]:
    """Find the suspects of each root: the findings that might explain it if missing data were available.

    Args:
        roots: The failures and warnings that nothing is known to explain.
        doubtful: The unevaluated and unconfirmed findings, in a fixed order.
        failed: The failures and warnings that may explain others. They are suspects if a root lacks the value that would link them.

    Returns:
        The suspects in a fixed order, by the id() of each root. An empty list means that the root is certain.
    """
    roots_by_check = by_check(roots)
    doubtful_by_check = by_check(doubtful)
    failed_by_check = by_check(failed)
    passing = _PassedFindings(index)
    by_root: dict[int, dict[int, PossibleCause]] = defaultdict(dict)  # by the id() of the root and of the suspect
    for edge in edges:
        effects = roots_by_check.get(edge.effect)
        if not effects:
            continue
        links = [
            *_links_to_incomplete_roots(edge, failed_by_check[edge.cause], effects, index),
            *_links_from_unevaluated(edge, doubtful_by_check[edge.cause], effects, index, passing),
        ]
        for cause, root in links:
            by_root[id(root)].setdefault(id(cause), PossibleCause(cause, edge.because))
    return {id(root): list(by_root[id(root)].values()) for root in roots}


def _links_from_unevaluated(
    edge: Edge, causes: Sequence[Finding], roots: Sequence[Finding], index: FindingIndex, passing: _PassedFindings
) -> Iterator[tuple[Finding, Finding]]:
    """Yield (cause, root) for each unevaluated finding in `causes` that would explain a root over this edge if it had failed.

    A cause is dropped if something passed that would have failed with it: a check in its `ruled_out_by`, or an effect of an `always` edge.
    """
    applicable = (cause for cause in causes if all(_may_hold(condition, cause, index) for condition in edge.on_cause))
    unrefuted = [cause for cause in applicable if not passing.refutes(cause)]
    if not unrefuted:
        return
    effects = (root for root in roots if all_hold(edge.on_effect, root, index))
    yield from _pairs_sharing_join_key(
        edge, unrefuted, effects, index, ruled_out=passing.keys_where_effect_passed(edge) if edge.always else ()
    )


def _links_to_incomplete_roots(
    edge: Edge, failures: Sequence[Finding], roots: Sequence[Finding], index: FindingIndex
) -> Iterator[tuple[Finding, Finding]]:
    """Yield (cause, root) for each failure that might explain a root over this edge, but for a value of the root that is unknown.

    A warning can only explain another warning.
    """
    if not failures:
        return
    incomplete_roots = [root for root in roots if _may_be_effect(edge, root, index)]
    if not incomplete_roots:
        return
    causes = (cause for cause in failures if all_hold(edge.on_cause, cause, index))
    for cause, root in _pairs_sharing_join_key(edge, causes, incomplete_roots, index):
        is_severe_enough = cause.status == "fail" or root.status == "warn"
        if is_severe_enough:
            yield cause, root


def _pairs_sharing_join_key(
    edge: Edge, causes: Iterable[Finding], roots: Iterable[Finding], index: FindingIndex, ruled_out: Container[Key] = ()
) -> Iterator[tuple[Finding, Finding]]:
    """Yield (cause, root) for the findings that share a join key of the edge, such as their host, and have no conflicting values.

    Args:
        ruled_out: The join keys to ignore, because an effect passed there.
    """
    causes_by_key: dict[Key, list[Finding]] = defaultdict(list)
    for cause in causes:
        for key in set(cause_keys(cause, edge.join, matches=(), index=index)):
            if key not in ruled_out:
                causes_by_key[key].append(cause)
    if not causes_by_key:
        return
    for root in roots:
        for key in effect_keys(root, edge.join, matches=(), index=index):
            for cause in causes_by_key.get(key, ()):
                if _may_match(edge, cause, root, index):
                    yield cause, root


def _may_be_effect(edge: Edge, root: Finding, index: FindingIndex) -> bool:
    """Return whether only an unreadable value keeps an unexplained finding (`root`) from being the effect of a cause-effect edge.

    The edge must depend on such a value, and the finding must meet the edge's other conditions.
    """
    if not any(_needs_unknown_value(condition, root) for condition in (*edge.matches, *edge.on_effect)):
        return False
    return all(condition.holds(root, index) or _needs_unknown_value(condition, root) for condition in edge.on_effect)


def _needs_unknown_value(condition: Condition | Match, finding: Finding) -> bool:
    """Return whether the condition tests a value that the finding's check tried to read, but found to be None."""
    if isinstance(condition, AnyOf):
        return any(_needs_unknown_value(test, finding) for test in condition.tests)
    if isinstance(condition, HostCondition):
        return False
    return condition.name in finding.values and finding.values[condition.name] is None


class _PassedFindings:
    """Passing findings, loaded only when needed to rule out a suspect."""

    def __init__(self, index: FindingIndex) -> None:
        self._index = index
        self._passed_keys_cache: dict[tuple[str, str], set[Key]] = {}

    def refutes(self, finding: Finding) -> bool:
        """Return whether an unevaluated finding cannot have failed, because a check in its `ruled_out_by` passed on the same host.

        If the finding is about network interfaces, the check must have passed for one of them.
        """
        host = finding.subject.host
        if not host:
            return False
        links = set(links_of(finding))
        for check in self._index.traits[finding.check].ruled_out_by:
            for other in self._index.on_host(check, host):
                is_same_link = not links or links.intersection(links_of(other))
                if other.status in PASSED and is_same_link:
                    return True
        return False

    def keys_where_effect_passed(self, edge: Edge) -> set[Key]:
        """Return the join keys, such as hosts or host pairs, for which the edge's effect check passed."""
        if (edge.effect, edge.join) not in self._passed_keys_cache:
            keys: set[Key] = set()
            for finding in self._index.of_check(edge.effect):
                if finding.status in PASSED:
                    keys.update(effect_keys(finding, edge.join, matches=(), index=self._index))
            self._passed_keys_cache[edge.effect, edge.join] = keys
        return self._passed_keys_cache[edge.effect, edge.join]


def _may_hold(condition: Condition, finding: Finding, index: FindingIndex) -> bool:
    """Return whether an edge's condition could hold for an unevaluated finding, assuming that the finding had failed.

    Whatever is unknown counts as met: conditions on the check's own results ("unanimous", "status", "share"), tests of missing values, and
    the required failure of another check unless that check passed.
    """
    if isinstance(condition, AnyOf):
        return any(_may_hold(test, finding, index) for test in condition.tests)
    if isinstance(condition, HostCondition):
        if condition.kind == "unanimous":
            return True
        if condition.kind == "failed" and not index.passed(condition.check, condition.host_of(finding)):
            return True
        return condition.holds(finding, index)
    if condition.name in ("status", "share"):
        return True
    return is_missing(value_of(finding, condition.name, index)) or condition.holds(finding, index)


def _may_match(edge: Edge, cause: Finding, effect: Finding, index: FindingIndex) -> bool:
    """Return whether cause and effect could agree on every value that the edge requires them to share. A missing value matches any."""
    for match in edge.matches:
        cause_values = set(values_to_match(cause, match.name, index))
        effect_values = set(values_to_match(effect, match.name, index))
        if cause_values and effect_values and cause_values.isdisjoint(effect_values):
            return False
    return True
