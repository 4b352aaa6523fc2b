# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""In a large fleet, locate searches the other hosts only if a VM may not run where its port is bound."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.nova_vms import NovaState, NovaVm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.trace.vm_search import search_unplugged
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import Result

VM = "93a69c96-95e1-4694-b2df-8776033e6f4e"
HOSTS = [f"c{number}" for number in range(40)]


def result_of(host: str, runs_on: str) -> Result:
    """Return a host's answer. c1 always has the VM's domain, as the source of an evacuation does."""
    vms = [NovaVm(id=VM, name=None, project_id=None, project=None, host=host)] if host in ("c1", runs_on) else []
    return Result(vms=vms, running=[VM] if host == runs_on else [], has_all_vms=True)


@pytest.mark.parametrize(
    ("bound_to", "runs_on", "in_nova", "searched"),
    [
        pytest.param("c1", "c1", NovaState(), 1, id="it runs on its port's host"),
        pytest.param("c1", "c1", NovaState("ACTIVE", host="C1.example.org"), 1, id="and Nova agrees"),
        pytest.param("c1", "c1", NovaState("ACTIVE", host="c2"), 40, id="Nova names another"),
        pytest.param("c1", "c1", NovaState("MIGRATING", task="migrating", host="c1"), 40, id="Nova is moving it"),
        pytest.param("c1", "c2", NovaState(), 40, id="it is stopped there"),
        pytest.param(None, "c2", NovaState(), 40, id="its port is unbound"),
    ],
)
def test_all_40_hosts_are_searched_only_if_the_ports_own_host_does_not_settle_it(
    bound_to: str | None, runs_on: str, in_nova: NovaState, searched: int, tmp_path: Path
) -> None:
    manifest = {"kind": "locate", "hosts": {host: {"groups": ["compute"]} for host in HOSTS}, "lookup": {"states": {VM: in_nova}}}
    record = Record.create(tmp_path / "record", manifest)
    asked = []
    for step in search_unplugged(record, VM, {bound_to}, {}):
        asked += step.jobs
        step.results.update({host: result_of(host, runs_on) for host in step.jobs})
    lookup = record.run.lookup
    assert (len(asked), lookup.unsearched) == (searched, len(HOSTS) - searched)
    assert {vm["host"] for vm in lookup.vms} == {"c1", runs_on}
