# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last line of a run, and its list of gaps, must neither overstate nor hide what was found in a real cloud."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.verdict import summary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack

pytestmark = pytest.mark.representative


@pytest.mark.parametrize(
    ("record_name", "beginning"),
    [
        ("cloud-migration-half-done", "faults: 1 VM affected; 1 cause"),  # one VM's port is bound to the wrong host
        ("2015.06-tomcat-stopped", "faults: impact on VMs unknown; 1 cause; 1 network service broken"),  # the API is down
    ],
)
def test_the_last_line_begins_with_the_affected_vms(record_name: str, beginning: str, tmp_path: Path) -> None:
    assert summary(Analysis.open(unpack(record_name, tmp_path)).diagnosis).startswith(beginning)


@pytest.fixture(scope="module")
def two_causes(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """Return the diagnosis of a cloud in which one cause affects all six VMs, and another affects one of them."""
    return Analysis.open(unpack("demo-broken", tmp_path_factory.mktemp("demo"))).diagnosis


def test_a_vm_with_two_causes_is_counted_once(two_causes: dict[str, Any]) -> None:
    assert summary(two_causes).startswith("faults: 6 VMs affected; 2 causes")
    assert "services broken" not in summary(two_causes)


def test_a_cause_of_unknown_impact_makes_the_count_a_lower_limit(two_causes: dict[str, Any]) -> None:
    first, second = two_causes["causes"]
    of_unknown_impact = {**second, "impact": {**second["impact"], "vm_count": 0}}
    assert summary({**two_causes, "causes": [first, of_unknown_impact]}).startswith("faults: at least 6 VMs affected; 2 causes")


def test_the_impact_is_unknown_if_only_the_gateway_was_collected(tmp_path: Path) -> None:
    record = unpack("demo-broken", tmp_path)
    for host in ("compute1", "controller"):
        shutil.rmtree(record / "hosts" / host)
    assert summary(Analysis.open(record).diagnosis).startswith("faults: impact on VMs unknown")


def test_a_host_that_an_interruption_cut_off_is_not_called_unresponsive(tmp_path: Path) -> None:
    record = Record.open(unpack("demo-healthy", tmp_path))
    record.update_manifest({"finished": None})
    shutil.rmtree(record.path / "hosts/compute1")
    record.write_host_output("gw2", ["gateway"], 1, "not_reached", "Connection refused", ())
    gaps = [gap["text"] for gap in Analysis.open(record.path).diagnosis["verdict"]["not_checked"]]
    assert "the run ended before it had the output of 1 host: compute1" in gaps
    assert "1 host did not respond: gw2" in gaps
