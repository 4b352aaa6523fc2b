# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's public cloud is varied, comes from its seed, and works."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, layout, tenants
from simulator.model import Fleet
from simulator.write import write


def populated(ports: int, seed: int = 1) -> Fleet:
    fleet = layout.build(6, "v5", seed)
    tenants.populate(fleet, ports)
    return fleet


def test_the_seed_decides_the_cloud() -> None:
    assert populated(50).neutron == populated(50).neutron
    assert [vm["name"] for vm in tenants.vm_ports(populated(50))] != [vm["name"] for vm in tenants.vm_ports(populated(50, seed=2))]


def test_a_larger_cloud_begins_with_the_smaller_one() -> None:
    small, large = (tenants.vm_ports(populated(ports)) for ports in (50, 200))
    assert large[: len(small)] == small != large


def test_a_large_cloud_has_the_assumed_shape() -> None:
    fleet = populated(10_000)
    neutron, vms = fleet.neutron, tenants.vm_ports(fleet)
    sizes = Counter(vm["tenant_id"] for vm in vms)
    assert (min(sizes.values()), max(sizes.values())) == (1, 80)
    counts = (len(vms), len(sizes), len(neutron["routers"]), len(neutron["security_groups"]))
    assert counts == pytest.approx((5550, 1485, 1170, 3750), rel=0.1)
    assert len(neutron["floating_ips"]) == pytest.approx(len(vms) / 3, rel=0.1)
    assert len({port["mac_address"] for port in neutron["ports"]}) == len(neutron["ports"])
    assert len({vm["name"] for vm in vms}) == len({vm["device_id"] for vm in vms}) == len(vms)


def test_the_cloud_is_healthy(tmp_path: Path) -> None:
    record = write(generate.fleet(12, "v5", 1, ports=120)[0], tmp_path / "record")
    analysis = Analysis(record)
    assert analysis.diagnosis["causes"] == analysis.diagnosis["warnings"] == []
    assert analysis.write_reports() == []
