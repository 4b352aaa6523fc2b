# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ends between which connections are simulated."""

from __future__ import annotations

import recorded_cloud
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.alike.vms import Population


def test_a_vip_that_is_not_ipv4_is_left_out() -> None:
    bodies = recorded_cloud.listings()
    [vip] = bodies["/vips"]
    bodies["/vips"].append({**vip, "id": "5b0c7d1e-2f3a-4b4c-8d5e-6f708192a3b4", "address": "2001:db8::50"})
    balancers = Population(recorded_cloud.topology_of(bodies)).balancers
    assert [group.first.address for group in balancers] == [vip["address"]]
