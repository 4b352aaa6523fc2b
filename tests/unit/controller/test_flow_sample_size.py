# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How many of a host's flows a run samples, and which."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.collect import round_1_jobs
from run_states import state_of

from tests.support import RECORDED
from tests.support.hosts.dumped_flows import sample_of

DUMPS = RECORDED / "nova/flows"


def test_a_sample_of_three_flows_has_one_from_each_of_three_ports():
    """Most flows in the dump enter at datapath port 8, but the ports take turns."""
    _heading, *lines = sample_of((DUMPS / "healthy-with-flows.compute1.txt").read_text("utf-8"), 3).splitlines()
    input_ports = [int(line.split()[1]) for line in lines]
    assert sorted(input_ports) == [8, 9, 11]


def test_flows_that_have_been_idle_for_over_a_minute_are_not_sampled():
    assert " tcp " not in sample_of((DUMPS / "stale-rule.compute1.txt").read_text("utf-8"), age_s=61)


@pytest.mark.parametrize(
    ("playbook", "host_count", "sample_size"),
    [
        pytest.param("smoke", 3, 200, id="the most"),
        pytest.param("smoke", 300, 20, id="a share of the budget"),
        pytest.param("smoke", 3000, 10, id="the least"),
        pytest.param("gather", 3, 10, id="a slice of a fleet of unknown size"),
    ],
)
def test_the_hosts_share_a_budget_of_flows(playbook, host_count, sample_size, tmp_path):
    """A run has a budget of 6000 flows, and each host samples between 10 and 200."""
    run = state_of(Record.create(tmp_path / "record", {"kind": playbook}))
    jobs = round_1_jobs(run, [f"compute{number}" for number in range(host_count)], {})
    assert jobs["compute1"].params == {"sample_size": sample_size}
