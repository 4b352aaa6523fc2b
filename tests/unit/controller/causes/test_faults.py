# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the findings of each fault in faults.yml give exactly the right causes."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import Strict
from msgspec import field
from msgspec.structs import replace

from tests.support import strict
from tests.support.checks.broken_fleet import healthy, is_selected, with_statuses

EDGES = collection_edges()


class Fault(Strict, frozen=True, kw_only=True):
    """An entry of faults.yml, whose head describes the keys."""

    fail: list[str | dict[str, Any]] = field(default_factory=list)
    warn: list[str | dict[str, Any]] = field(default_factory=list)
    subject_keys: dict[str, str] = field(default_factory=dict)
    causes: list[str | list[str]]
    warnings: list[str | list[str]] = field(default_factory=list)
    unexplained: list[str] = field(default_factory=list)
    title_says: str = ""


FAULTS = strict.load(Path(__file__).with_name("faults.yml"), dict[str, Fault])
for_each_fault = pytest.mark.parametrize("fault", FAULTS.values(), ids=list(FAULTS))
healthy_findings = cache(healthy)


def findings_with(fault: Fault, **fleet_size: int) -> list[Finding]:
    """Return all findings of a fleet that has this fault and is otherwise healthy."""
    findings = with_statuses(healthy_findings(**fleet_size), fail=fault.fail, warn=fault.warn)
    for index, finding in enumerate(findings):
        if finding.status == "fail" and finding.check in fault.subject_keys:
            findings[index] = replace(finding, subject=replace(finding.subject, key=fault.subject_keys[finding.check]))
    return findings


def problems(findings: Iterable[Finding]) -> list[Finding]:
    return [finding for finding in findings if finding.status in ("fail", "warn")]


def names_of(findings: Iterable[Finding]) -> list[str]:
    return sorted({f"{finding.check} {finding.subject}" for finding in findings})


def found_roots(causes: Iterable[Cause], status: str) -> list[list[str]]:
    """Return the findings of each cause that has a finding with this status."""
    return sorted(names_of(cause.findings) for cause in causes if any(finding.status == status for finding in cause.findings))


def expected_roots(entries: list[str | list[str]], findings: list[Finding]) -> list[list[str]]:
    """Return the findings that each entry of `causes` or `warnings` selects."""
    roots = []
    for entry in entries:
        selectors = [entry] if isinstance(entry, str) else entry
        roots.append(names_of(finding for finding in problems(findings) for selector in selectors if is_selected(finding, selector)))
    return sorted(roots)


def test_a_healthy_fleet_has_no_cause() -> None:
    result = find(healthy_findings(), EDGES)
    assert result.causes == ()
    assert result.unconfirmed == ()


@for_each_fault
def test_a_fault_gives_exactly_its_causes_and_warnings(fault: Fault) -> None:
    findings = findings_with(fault)
    result = find(findings, EDGES, effect_checks=EDGES.traits.having("effect"))

    assert found_roots(result.causes, "fail") == expected_roots(fault.causes, findings)
    assert found_roots(result.causes, "warn") == expected_roots(fault.warnings, findings)
    assert result.unconfirmed == ()
    unexplained = [f"{finding.check}@{finding.subject.host}" for message in result.unexplained for finding in message]
    assert unexplained == fault.unexplained
    if fault.title_says:
        assert fault.title_says in result.causes[0].description


@for_each_fault
def test_a_fault_gives_the_same_causes_in_a_larger_fleet(fault: Fault) -> None:
    findings = findings_with(fault, computes=24, zookeepers=5)
    assert found_roots(find(findings, EDGES).causes, "fail") == expected_roots(fault.causes, findings)


@for_each_fault
def test_with_every_tenth_finding_unknown_only_failed_findings_become_causes(fault: Fault) -> None:
    findings = findings_with(fault)
    findings[3::10] = [replace(finding, status="unknown") for finding in findings[3::10]]
    roots = [finding for cause in find(findings, EDGES).causes for finding in cause.findings]
    assert set(names_of(roots)) <= set(names_of(problems(findings)))
