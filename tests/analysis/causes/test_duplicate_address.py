# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two hosts with one address take turns in getting the replies, so a series of large pings can be lost as a whole."""

from __future__ import annotations

import pytest
from simulated_runs import SimulatedRun
from simulator import generate
from simulator.model import Loss


@pytest.mark.parametrize(("is_owner", "more_causes"), [(True, set()), (False, {"underlay.mtu.server"})])
def test_lost_large_pings_are_a_symptom_only_on_the_owners_of_the_address(tmp_path, is_owner, more_causes):
    _state, expected = generate.fleet(12, "v5", 1, ("S12",), laid=())
    owners = set(expected.hosts.values())

    def lose_large_pings(model):
        sender = next(host for host in model.agents if (host.name in owners) == is_owner)
        model.path_loss[sender.name, model.of("zookeeper")[0].name] = Loss(1, 1400)

    state, _expected = generate.fleet(12, "v5", 1, ("S12",), laid=(), finish=lose_large_pings)
    analysis = SimulatedRun(state, tmp_path / "record").confirm()
    assert any(finding.check == "underlay.mtu.server" for finding in analysis.findings.by_role["underlay"].reported())
    assert {cause["findings"][0]["check"] for cause in analysis.diagnosis["causes"]} == {"underlay.addr.unique", *more_causes}
