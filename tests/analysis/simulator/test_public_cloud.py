# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's public cloud is varied, and works."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, layout, tenants
from simulator.model import Fleet
from simulator.write import write


@pytest.fixture(scope="module")
def large_cloud() -> Fleet:
    """Return a small fleet with 10,000 Neutron ports."""
    fleet = layout.build(6, "v5", seed=1)
    tenants.populate(fleet, 10_000)
    return fleet


def test_a_large_cloud_has_the_proportions_that_the_benchmarks_assume(large_cloud: Fleet) -> None:
    neutron, vms = large_cloud.neutron, tenants.vm_ports(large_cloud)
    vms_by_tenant = Counter(vm["tenant_id"] for vm in vms)
    assert len(vms) == pytest.approx(5550, rel=0.1)
    assert len(vms_by_tenant) == pytest.approx(1485, rel=0.1)
    assert (min(vms_by_tenant.values()), max(vms_by_tenant.values())) == (1, 80)
    assert len(neutron["routers"]) == pytest.approx(1170, rel=0.1)
    assert len(neutron["security_groups"]) == pytest.approx(3750, rel=0.1)
    assert len(neutron["floating_ips"]) == pytest.approx(len(vms) / 3, rel=0.1)


def test_mac_addresses_and_the_names_and_ids_of_vms_are_unique(large_cloud: Fleet) -> None:
    ports, vms = large_cloud.neutron["ports"], tenants.vm_ports(large_cloud)
    assert len({port["mac_address"] for port in ports}) == len(ports)
    assert len({vm["name"] for vm in vms}) == len(vms)
    assert len({vm["device_id"] for vm in vms}) == len(vms)


def test_a_public_cloud_without_faults_gets_no_cause_and_no_warning(tmp_path: Path) -> None:
    fleet_state, _expected = generate.fleet(12, "v5", seed=1, ports=120)
    analysis = Analysis(write(fleet_state, tmp_path / "record"))
    assert analysis.diagnosis["causes"] == []
    assert analysis.diagnosis["warnings"] == []
    assert analysis.write_reports() == []
