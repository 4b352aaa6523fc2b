# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How locate turns the stages of a VM's way to the network into a verdict, and into who has to act."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.verdict import decide
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.locate.vm_stage import Stage, Status


def test_a_working_vm_is_not_healthy_after_an_undo_that_was_not_confirmed() -> None:
    verdict = decide([Stage("tap", Status.WORKS, "it is up")])
    assert verdict.outcome == "healthy"
    verdict = verdict.with_unconfirmed_undo("compute1")
    assert (verdict.outcome, verdict.owner) == ("incomplete", "operator")
    assert "in place on compute1" in verdict.summary


def test_a_tenants_mistake_does_not_hide_the_operators_outage() -> None:
    """The verdict keeps one deciding stage for each owner."""
    verdict = decide([Stage("gateway", Status.BROKEN, "", owner) for owner in ("tenant", "tenant", "operator")])
    assert [stage.owner for stage in verdict.deciding] == ["tenant", "operator"]


@pytest.mark.parametrize("status", Status)
def test_a_vm_is_healthy_only_if_its_stage_works_is_skipped_or_warns(status: Status) -> None:
    is_healthy = decide([Stage("ingress", status, "", "tenant")]).outcome == "healthy"
    assert is_healthy == (status in (Status.WORKS, Status.SKIPPED, Status.WARNING))


def test_nobody_has_to_act_if_one_of_a_vms_ports_can_be_reached_from_outside() -> None:
    private_port, public_port = Stage("ingress", Status.LIMITED, "", "tenant"), Stage("ingress", Status.WORKS, "")
    assert decide([private_port]).owner == "tenant"
    assert decide([private_port, public_port]).owner is None
