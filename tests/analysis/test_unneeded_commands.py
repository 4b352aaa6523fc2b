# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run of some layers skips the commands that only other layers need, and finds the same."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import roles, unneeded_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import records
from tests.support.analyses import diagnose, outcome_of

LAYERS = [role for role in roles() if role not in ("underlay", "report")]


def forget_unneeded_commands(record: Record) -> None:
    unneeded = unneeded_commands(record)
    for reading in (record, *record.confirmation_rounds()):
        for host in reading.hosts():
            reading.forget_outputs(host, unneeded)


def results_of(record: Record) -> dict[str, Any]:
    """Return all that a run concludes and plans from a record."""
    analysis = Analysis(record)
    diagnosis, overview, findings = analysis.diagnosis, analysis.facts.overview, analysis.findings.reported()
    return {
        "findings": [(finding.check, finding.subject, finding.status, finding.remedy) for finding in findings],
        "counts": diagnosis["counts"]["by_layer"],
        "causes": [(cause["title"], cause["certainty"], cause["impact"]) for cause in diagnosis["causes"]],
        "verdict": diagnosis["verdict"]["outcome"],
        "functions": [function["state"] for function in diagnosis["functions"]],
        "impact": (overview.vms, overview.groups, overview.providers),
        "round 2": plan_probes(analysis).params,
    }


@pytest.mark.parametrize("layer", LAYERS)
@pytest.mark.parametrize("name", ["demo-broken", "demo-healthy"])
def test_a_layer_finds_the_same_without_the_unneeded_commands(name: str, layer: str, tmp_path: Path) -> None:
    record = records.copy(name, tmp_path / "record")
    record.override_manifest({"roles": [layer, "report"], "judged_by": {}})
    with_all_commands = results_of(record)

    forget_unneeded_commands(record)
    assert results_of(record) == with_all_commands


@pytest.mark.parametrize("is_anonymised", [False, True], ids=["original", "anonymised"])
def test_a_skipped_command_makes_a_later_analysis_incomplete_only_if_its_layers_need_it(is_anonymised: bool, tmp_path: Path) -> None:
    """An analysis of all layers needs underlay.ipsec. One of ZooKeeper alone does not, and is merely partial."""
    record = records.copy("demo-healthy", tmp_path / "record")
    host = record.host(record.hosts()[0])
    record.write_host_output(host.name, host.groups, 1, "complete", "", [], skipped=["underlay.ipsec"])
    record.write_host_output(host.name, host.groups, 2, "complete", "", [])  # round 2 must not erase that
    if is_anonymised:
        record, _aliases = merge.anonymised(record, tmp_path / "copy")
    assert outcome_of(diagnose(record)) == "incomplete"

    record.override_manifest({"judged_by": {"roles": ["zookeeper", "report"]}})
    assert outcome_of(diagnose(record)) == "partial"
