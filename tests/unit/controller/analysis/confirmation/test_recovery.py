# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test when a failure of the first collection counts as over by the end of the run."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.recovery import Recovery
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.entries import finding_key
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Finding, Subject

from tests.support.confirmation import round_with, so_far


@pytest.mark.parametrize(
    ("later_rounds", "status"),
    [
        (["pass"], "warn"),
        (["fail", "pass", "pass"], "warn"),
        (["not checked", "fail", "pass"], "warn"),
        (["pass", "fail"], "fail"),
        (["pass", "not checked"], "fail"),
        (["not checked", "pass"], "fail"),
    ],
)
def test_a_failure_becomes_a_warning_only_if_every_round_since_it_last_failed_passes(later_rounds: list[str], status: str) -> None:
    failure = Finding("overlay.datapath.base_ports", Subject("port", "compute1", "tnvxlan-overlay"), "fail", "overlay", "it is missing")
    recovery = Recovery()
    for result in later_rounds:
        findings = [failure] if result == "fail" else []
        passed = [finding_key(failure)] if result == "pass" else []
        recovery.read(round_with(findings, passed, host="compute1"), so_far(recovery.revise([failure], is_final=False)))
    [revised] = recovery.revise([failure], is_final=True)
    assert revised.status == status


@pytest.mark.parametrize(
    ("check", "peer", "status", "state"),
    [
        pytest.param("overlay.tunnel.delivery", "compute1", "unknown", "unsettled", id="a tunnel to the restarting agent"),
        pytest.param("overlay.tunnel.delivery", "compute2", "fail", "definite", id="a tunnel to another host"),
        pytest.param("underlay.ping.peer", "compute1", "fail", "definite", id="a ping, which needs no agent"),
    ],
)
def test_an_agents_restart_excuses_only_losses_in_its_own_tunnels(check: str, peer: str, status: str, state: str) -> None:
    agent_was_dead = Finding("overlay.host.alive", Subject("host", "compute1"), "fail", "overlay", "it is dead")
    recovery = Recovery()
    recovery.over[finding_key(agent_was_dead)] = agent_was_dead
    recovery.restarted.add("compute1")
    role = check.partition(".")[0]
    [loss] = recovery.revise([Finding(check, Subject("pair", "gw1", peer=peer), "fail", role, "packets are lost")], is_final=True)
    assert loss.status == status
    assert loss.state == state
