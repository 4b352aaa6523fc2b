# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that faults which testbed/faults does not cover give exactly the right causes, in otherwise healthy fleets of two sizes."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_edges
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.causes import find
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding
from msgspec.structs import replace

from tests.support.checks.broken_fleet import healthy, selected, with_statuses

FAULTS: dict[str, dict[str, Any]] = yaml.safe_load(Path(__file__).with_name("faults.yml").read_text(encoding="utf-8"))
STATUSES = ("fail", "warn", "info", "unknown")
EDGES = collection_edges()


def broken(fault: dict[str, Any], base: list[Finding] | None = None) -> list[Finding]:
    findings = base or healthy()
    for selector in fault.get("drop", ()):
        findings = [one for one in findings if not selected(one, selector)]
    findings = with_statuses(findings, **{status: fault[status] for status in STATUSES if status in fault})
    keys, peers = fault.get("key", {}), fault.get("peer", {})
    findings = [with_key(one, keys[one.check]) if one.check in keys and one.status == "fail" else one for one in findings]
    return [replace(one, subject=replace(one.subject, peer=peers.get(one.check, one.subject.peer))) for one in findings]


def with_key(one: Finding, key: str) -> Finding:
    return replace(one, subject=replace(one.subject, key=key))


def wanted(entry: str | list[str], findings: list[Finding]) -> frozenset[tuple[str, str]]:
    selectors = [entry] if isinstance(entry, str) else entry
    bad = [one for one in findings if one.status in ("fail", "warn")]
    return frozenset((one.check, str(one.subject)) for one in bad if any(selected(one, each) for each in selectors))


def cards(causes: Any, status: str) -> list[frozenset[tuple[str, str]]]:
    return sorted(
        (
            frozenset((one.check, str(one.subject)) for one in cause.findings)
            for cause in causes
            if any(one.status == status for one in cause.findings)
        ),
        key=sorted,
    )


@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_is_named_and_nothing_else(name: str) -> None:
    fault = FAULTS[name]
    findings = broken(fault)
    naming = find(findings, EDGES, fault.get("labels"), effect_checks=EDGES.traits.having("effect"))
    assert cards(naming.causes, "fail") == sorted((wanted(entry, findings) for entry in fault["causes"]), key=sorted)
    assert cards(naming.causes, "warn") == sorted((wanted(entry, findings) for entry in fault.get("warnings", ())), key=sorted)
    assert naming.unconfirmed == ()
    unexplained = [f"{one.check}@{one.subject.host}" for message in naming.unexplained for one in message]
    assert unexplained == fault.get("unexplained", [])
    if "title" in fault:
        assert fault["title"] in naming.causes[0].description


@pytest.mark.sweep
@pytest.mark.parametrize("name", [name for name in FAULTS if "labels" not in FAULTS[name]])
def test_the_same_card_in_a_larger_fleet(name: str) -> None:
    fault = FAULTS[name]
    findings = broken(fault, healthy(computes=24, zookeepers=5))
    naming = find(findings, EDGES)
    expected = sorted((wanted(entry, findings) for entry in fault["causes"]), key=sorted)
    assert cards(naming.causes, "fail") == expected


def test_a_healthy_fleet_has_no_cause() -> None:
    naming = find(healthy(), EDGES)
    assert naming.causes == naming.unconfirmed == ()


@pytest.mark.parametrize("name", FAULTS)
def test_with_a_tenth_of_the_evidence_missing_no_healthy_thing_is_named(name: str) -> None:
    fault = FAULTS[name]
    findings = broken(fault)
    thinned = [replace(one, status="unknown") if number % 10 == 3 else one for number, one in enumerate(findings)]
    failed = {(one.check, str(one.subject)) for one in thinned if one.status in ("fail", "warn")}
    for cause in find(thinned, EDGES, fault.get("labels")).causes:
        assert {(one.check, str(one.subject)) for one in cause.findings} <= failed
