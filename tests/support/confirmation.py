# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stand-ins for the input of a mechanism of confirmation, for tests that give it findings instead of a record."""

from __future__ import annotations

from collections.abc import Collection
from types import SimpleNamespace
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    collection_checks,
    collection_edges,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import FindingKey
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding


def first_collection_with(findings: list[Finding]) -> Any:
    """Return a FirstCollection with these findings."""
    return SimpleNamespace(findings=findings, check_config=SimpleNamespace(edges=collection_edges()))


def round_with(findings: list[Finding], passed: Collection[FindingKey], host: str) -> Any:
    """Return a ConfirmationRound that has collected from one host, and has repeated every check."""
    return SimpleNamespace(
        findings=findings,
        has_passed=lambda key: key in passed,
        checks={check.id: check for check in collection_checks()},
        facts=SimpleNamespace(refreshed_hosts={host}),
        fleet=SimpleNamespace(agents=[]),
    )


def so_far(findings: list[Finding]) -> Any:
    """Return a SoFar with these findings, none of which waits for a round."""
    return SimpleNamespace(findings=lambda: findings, is_unconfirmed=lambda _finding: False)
