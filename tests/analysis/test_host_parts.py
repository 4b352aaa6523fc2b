# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run that reads only the part of the topology around a host must find all that it finds for that host with the whole.

These are the records in which a part once hid a fault. NARROW_ALL=1 takes every scenario, which is slow.
"""

from __future__ import annotations

import os
import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import layers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.fleets.narrowed import GUARDS_WITH_A_PART, narrow_to, reader_of
from tests.support.scenarios.runner import write_record
from tests.support.scenarios.schema import load_all

ONCE_HIDDEN = [
    "recorded/gateways/ha2-black-hole",
    "recorded/mutations/drawn-unknown-match-on-lo",
    "recorded/ordinary-hosts/uplink-admits-one-range",
    "recorded/peering/peering-vtep-port-filtered",
    "recorded/services/services-four-faults",
    "recorded/whole-cloud/cloud2-uplink-unbound",
    "gateways/dead-member-of-an-upstream-bundle",
    "gateways/flow-state-behind-a-waiver",
]


def runs_for_faults(record):
    """Return (role, host) for a guard of each layer that has a fault, on its host and on a gateway's partners. The role "" is --limit."""
    analysis = Analysis(record)
    role_of = {check.id: check.role for check in analysis.config.checks}
    host_of = {vm.port: vm.host for vm in analysis.facts.overview.vms}
    agents = record.hosts_in("compute", "gateway")
    runs = {}
    for fault in (finding for finding in analysis.confirmation().first.findings if finding.status == "fail"):
        concerned = (fault.subject.host, fault.subject.peer, *map(host_of.get, fault.affected_ports))
        for host in [host for host in concerned if host in agents] or agents[:1]:
            if role_of.get(fault.check) in GUARDS_WITH_A_PART:
                runs.setdefault(role_of[fault.check], host)
            if host not in record.hosts_in("gateway"):
                runs.setdefault("", host)
    gateways = record.hosts_in("gateway")
    return sorted({*runs.items(), *((role, other) for role, host in runs.items() if host in gateways for other in gateways[:2])})


@pytest.mark.parametrize("name", sorted(load_all()) if os.environ.get("NARROW_ALL") else ONCE_HIDDEN)
def test_a_part_hides_no_fault(name, tmp_path):
    record = write_record(load_all()[name], tmp_path / "record")
    runs = runs_for_faults(record) if reader_of(record) else []
    assert runs or name not in ONCE_HIDDEN
    for role, host in runs:
        copy = Record.open(shutil.copytree(record.path, tmp_path / f"{role}-on-{host}"))
        whole, part = narrow_to(copy, host, [role] if role else list(layers.ROLES))
        assert part in (None, whole), (role, host)


@pytest.mark.parametrize("role", ["agent", "overlay", "underlay", ""])
def test_a_part_is_enough_for_a_real_host_with_traffic(role, tmp_path):
    record = write_record(load_all()["recorded/gateways/ha-healthy"], tmp_path / "record")
    whole, part = narrow_to(record, "compute1", [role] if role else list(layers.ROLES))
    assert part == whole
