"""Test that a run limited to some layers skips commands (`only_for` in commands.yml) without changing its findings."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import (
    roles,
    unneeded_commands,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import commands, merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.records import unpack

LAYERS = [role for role in roles() if role not in ("underlay", "report")]
CUSTOM_CHECK = {
    "id": "site.clock",
    "asserts": "The clock is synchronised.",
    "layer": "underlay",
    "subjects": "facts.clock",
    "subject": {"kind": "host"},
    "fails_when": "not synced",
    "message": "{host} is not synchronised",
    "remedy": "Start the time daemon.",
}


def skip_unneeded(record: Record) -> None:
    unneeded = unneeded_commands(record)
    for part in (record, *record.confirmation_rounds()):
        for host in part.hosts():
            part.forget_outputs(host, unneeded)


def results(record: Record) -> dict[str, Any]:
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
@pytest.mark.parametrize("name", ["demo-broken", pytest.param("demo-healthy", marks=pytest.mark.slow)])
def test_a_layer_finds_the_same_without_the_unneeded_commands(name: str, layer: str, tmp_path: Path) -> None:
    record = Record.open(unpack(name, tmp_path))
    record.override_manifest({"roles": [layer, "report"], "judged_by": {}})
    expected = results(record)
    skip_unneeded(record)
    assert results(record) == expected


def test_only_for_names_layers_and_breaks_no_sequence() -> None:
    entries = commands._builtin_entries()
    assert {layer for entry in entries for layer in entry.only_for} <= set(roles())
    assert commands.only_for_other_layers([]).isdisjoint(entry.after for entry in entries)


@pytest.mark.parametrize(
    ("manifest", "skips"),
    [
        ({}, True),
        ({"kind": "role", "roles": ["bgp"]}, True),
        ({"roles": []}, False),
        ({"roles": ["underlay", "report"]}, False),
        ({"kind": "trace"}, False),
        ({"kind": "gather"}, False),
        ({"watch_s": 60}, False),
        ({"connectivity": True}, False),
        ({"checks": [{"checks": [CUSTOM_CHECK]}]}, False),
    ],
)
def test_which_runs_skip_commands(manifest: dict[str, Any], skips: bool, tmp_path: Path) -> None:
    record = Record.create(tmp_path, {"kind": "troubleshoot", "roles": ["bgp", "report"], **manifest})
    assert bool(unneeded_commands(record)) == skips


def test_a_skipped_command_makes_an_analysis_of_all_layers_incomplete(tmp_path: Path) -> None:
    record = Record.open(unpack("demo-healthy", tmp_path))
    assert Analysis(record).diagnosis["verdict"]["outcome"] == "healthy"
    host = record.host(record.hosts()[0])
    record.write_host_output(host.name, host.groups, 1, "complete", "", [], skipped=["underlay.ipsec"])
    record.write_host_output(host.name, host.groups, 2, "complete", "", [])
    anonymised, _aliases = merge.anonymised(record, tmp_path / "copy")
    for analysed in (record, anonymised):
        assert Analysis(analysed).diagnosis["verdict"]["outcome"] == "incomplete"
        analysed.override_manifest({"judged_by": {"roles": ["zookeeper", "report"]}})
        assert Analysis(analysed).diagnosis["verdict"]["outcome"] == "partial"
