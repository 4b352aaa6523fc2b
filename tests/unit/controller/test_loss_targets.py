# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the targets of docs/internals/verdict.md#rates from the rule for thin samples: few false alarms, and few missed losses."""

from __future__ import annotations

import math

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.thin_samples import ThinSamples
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.overlay.pings import ONE_WAY_PINGS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject, ThinSample
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_ROUNDS

from tests.support import ROOT
from tests.support.confirmation import first_collection_with, round_with, so_far

PATHS_IN_LARGE_FLEET = 2610  # 290 agents ping 9 peers each
THRESHOLDS = checks.load_thresholds([ROOT / "roles/underlay/defaults/main.yml"])
CERTAIN_LOSS = THRESHOLDS["underlay_ping_loss_least"]  # so many lost pings in one sample are a fault at once
PATH = Subject("pair", "a", "10.0.0.2", "b")


def state_after(sent: int, losses: tuple[int, ...]) -> tuple[str, bool]:
    """Return a path's status after samples with these numbers of lost pings, and whether it would be sampled again."""

    def findings(lost: int) -> list[Finding]:
        sample = ThinSample(lost, CERTAIN_LOSS, is_running_count=False)
        is_lossy = lost / sent >= THRESHOLDS["underlay_ping_quality_loss_ratio"]
        return [Finding("ping", PATH, "warn", "underlay", "lost", state="thin", sample=sample)] if is_lossy else []

    samples = ThinSamples(first_collection_with(findings(losses[0])))
    for lost in losses[1:]:
        samples.read(round_with(findings(lost), passed=[] if findings(lost) else [("ping", PATH)], host="a"), so_far([]))
    status = next((finding.status for finding in samples.revise([], is_final=True)), "pass")
    return status, samples.needs({"a"}, so_far([])).is_needed


def chance_of_fault(sent: int, loss_rate: float, earlier_losses: tuple[int, ...] = ()) -> float:
    """Return the chance that a path with this loss rate becomes a fault, given the pings that its earlier samples have lost."""
    if earlier_losses:
        status, is_sampled_again = state_after(sent, earlier_losses)
        if not is_sampled_again or len(earlier_losses) > len(CONFIRMATION_ROUNDS):
            return float(status == "fail")
    chance_by_small_loss = {
        lost: math.comb(sent, lost) * loss_rate**lost * (1 - loss_rate) ** (sent - lost) for lost in range(CERTAIN_LOSS)
    }
    at_once = 1 - sum(chance_by_small_loss.values())
    later = sum(chance * chance_of_fault(sent, loss_rate, (*earlier_losses, lost)) for lost, chance in chance_by_small_loss.items())
    return at_once + later


@pytest.mark.parametrize("sent", [20, 40, ONE_WAY_PINGS])
def test_losing_one_ping_in_a_thousand_fails_less_than_one_run_in_a_hundred(sent):
    assert PATHS_IN_LARGE_FLEET * chance_of_fault(sent, loss_rate=0.001) < 0.01


@pytest.mark.parametrize(("sent", "least_chance"), [(20, 0.84), (40, 0.91), (ONE_WAY_PINGS, 0.94)])
def test_a_path_that_loses_a_tenth_is_usually_named(sent, least_chance):
    """`sent` is the number of pings in one sample. The more there are, the likelier it is that the first sample shows the loss."""
    assert chance_of_fault(sent, loss_rate=0.1) > least_chance
