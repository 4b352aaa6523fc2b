"""Truncated output never makes a check fail in a healthy fleet."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from simulator import healthy

from tests.support.checks.collected_hosts import CollectedHost, fleet_views

HERE = Path(__file__).resolve().parent

ROLES = HERE.parents[3] / "roles"
CHECKS = checks.load_checks(sorted(ROLES.glob("*/checks.yml")))
THRESHOLDS = checks.load_thresholds(sorted(ROLES.glob("*/defaults/main.yml")))
# Each command once on an agent host and once on a server.
CASES = [
    (name, command_id)
    for names in (("c1", "g1"), ("a1", "k1", "z1"))
    for command_id, name in {command_id: name for name in names for command_id, number in healthy.evidence(name) if number == 1}.items()
]


@pytest.fixture(scope="module")
def built() -> dict[str, dict[str, Any]]:
    return {name: CollectedHost(evidence, healthy.host(name)) for name, evidence in healthy.fleet().items()}


def _bad(every: dict[str, dict[str, Any]]) -> set[tuple[str, str, str]]:
    found = checks.evaluate(CHECKS, list(every.values()), fleet_views(list(every.values())), THRESHOLDS, with_unreported=False)
    return {(one.check, one.status, one.message) for one in found if one.status in ("fail", "warn", "error")}


@pytest.mark.sweep
@pytest.mark.parametrize(("name", "command_id"), CASES)
def test_nothing_fails_because_a_text_was_cut(built: dict[str, dict[str, Any]], name: str, command_id: str) -> None:
    evidence = healthy.evidence(name)
    output = evidence[command_id, 1]
    ends = [at + 1 for at, sign in enumerate(output.stdout) if sign == "\n"]
    seen = []
    for at in {ends[0], ends[len(ends) // 2] - 2, ends[len(ends) * 2 // 3], ends[-1] - 2} if ends else ():
        evidence[command_id, 1] = replace(output, stdout=output.stdout[: max(at, 0)], truncated=True)
        changed = CollectedHost(evidence, healthy.host(name))
        if changed not in seen or command_id.startswith("topology."):
            seen.append(changed)
            assert _bad({**built, name: changed}) == set(), f"cut at {at} of {len(output.stdout)}"
