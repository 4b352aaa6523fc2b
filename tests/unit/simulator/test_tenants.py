# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's public cloud depends only on its seed. tests/analysis/simulator has the larger clouds."""

from __future__ import annotations

from simulator import layout, tenants
from simulator.model import Fleet


def populated(ports: int, seed: int = 1) -> Fleet:
    """Return a small fleet with a public cloud of so many Neutron ports."""
    fleet = layout.build(6, "v5", seed)
    tenants.populate(fleet, ports)
    return fleet


def vm_names(fleet: Fleet) -> list[str]:
    return [vm["name"] for vm in tenants.vm_ports(fleet)]


def test_the_same_seed_gives_the_same_cloud() -> None:
    assert populated(50).neutron == populated(50).neutron


def test_another_seed_gives_other_vms() -> None:
    assert vm_names(populated(50, seed=1)) != vm_names(populated(50, seed=2))


def test_a_larger_cloud_begins_with_the_vms_of_the_smaller_one() -> None:
    small, large = tenants.vm_ports(populated(50)), tenants.vm_ports(populated(200))
    assert len(large) > len(small)
    assert large[: len(small)] == small
