# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The advice for a paused VM follows its state in Nova."""

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import vm_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.vm_condition import PortOnHost


@pytest.mark.parametrize(
    ("status", "task", "advice"),
    [("PAUSED", "", "`openstack"), ("ACTIVE", "", "`virsh resume"), ("ACTIVE", "pausing", "wait"), ("MIGRATING", "migrating", "wait")],
)
def test_the_advice_for_a_paused_vm_follows_its_status_and_task_in_nova(status, task, advice):
    """Nova unpauses what it has paused, and virsh what Nova does not know about. While Nova has a task, the operator must wait."""
    port = PortOnHost("compute1", "tap1", nova=NovaState(status=status, task=task))
    assert vm_state._how_to_unpause({"uuid": "1", "name": "instance-1"}, port).startswith(advice)
