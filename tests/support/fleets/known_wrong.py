# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fleets that the accuracy tests generate, and the known misdiagnoses among them."""

from __future__ import annotations

from functools import cache
from typing import Any

import yaml
from simulator.model import Generation

from tests.support import TESTS

GENERATIONS: tuple[Generation, ...] = ("legacy", "v5")
SIZES = ("smallest", "30", "300")
HEALTHY_SEEDS = 20  # for each generation
LOSSES = 1  # fleets with lost evidence, for each fault and generation


@cache
def _known() -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = yaml.safe_load((TESTS / "accuracy/known_wrong.yml").read_text("utf-8"))["known"]
    return found


def known_reason(fault: str, generation: str, size: str) -> str:
    """Return why such a fleet is known to be misdiagnosed, or "" if it is not.

    The size "lost" selects the fleets with lost evidence.
    """
    for one in _known():
        if fault in str(one["fault"]).split() and generation in str(one.get("generation", "legacy v5")).split():
            sizes = str(one.get("hosts", "smallest 30 300 lost" if size else "")).split()
            if not size or size in sizes:
                return f"{one['rule']}: {' '.join(str(one['reason']).split())}"
    return ""
