# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The confirmation round that a blocked QEMU process gets. The verdicts are in ../scenarios/stopped-vms.yml."""

import pytest

from tests.support.analyses import next_confirmation_round
from tests.support.edits import ChangeOutput
from tests.support.records import record_with


@pytest.mark.parametrize(("qemu", "reads_counters"), [('"process":"D"', True), ('"process":"T"', False)])
def test_a_round_reads_counters_for_a_blocked_qemu_but_not_for_a_frozen_one(qemu, reads_counters, tmp_path):
    state = ChangeOutput(hosts=["compute1"], command="vm.libvirt", replace=[('"name":"web1"', f'{qemu},"name":"web1"')])
    idle = ChangeOutput(
        hosts=["compute1"], command="underlay.ip_link", link_counters={"tapea60cddb-3f": {"rx_packets": 5, "tx_packets": 5}}
    )
    plan = next_confirmation_round(record_with(tmp_path, [state, idle]))
    assert (plan.hosts, plan.reads_counters) == (["compute1"], reads_counters)
