"""Manifests that are old, foreign or edited by hand."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.command_line import command_line
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.order import OFFLINE_STAGES, STAGES
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.manifest import PlannedHost, Run
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import PLAYBOOKS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

ODD_VALUES = [None, True, 10**30, 1.5, "x\ny", "\udcff", [], {}, [None, [1], {"\udcff": 1}], {"\udcff": {"\udcff": []}, "hosts": 1}]


def record_with_manifest(path: Path, /, **manifest: Any) -> Record:
    """Write a manifest with exactly these keys, and open the record."""
    (path / "manifest.json").write_text(json.dumps(manifest))
    return Record.open(path)


def test_an_invalid_value_is_reported_and_left_out_while_the_rest_is_read(tmp_path):
    record = record_with_manifest(
        tmp_path, threshold="wran", left_out=2, hosts={"gw1": {"groups": ["gateway", 3], "address": "gw"}, "gw2": 1}
    )
    assert record.run == Run(left_out=2, hosts={"gw1": PlannedHost(["gateway"], "gw")})
    assert record.problems == [
        'manifest.json: threshold: "wran" is not one of fail, warn, never (did you mean "warn"?)',
        "manifest.json: hosts.gw1.groups[2]: is a number, not text",
        "manifest.json: hosts.gw2: is a number, not a mapping",
    ]


@pytest.mark.parametrize("field", sorted(set(Run.__struct_fields__) - {"format"}))
def test_an_odd_value_harms_no_other_field_and_is_reported_in_one_line(tmp_path, field):
    for value in ODD_VALUES:
        record = record_with_manifest(tmp_path, **{"kind": "smoke", field: value})
        if field != "kind":
            assert record.run.kind == "smoke"
        for problem in record.problems:
            assert problem.startswith(f"manifest.json: {field}")
            assert "\n" not in problem


def test_rewriting_keeps_what_is_unknown_or_invalid(tmp_path):
    foreign = {"format": 2, "ticket": 7, "left_out": "two", "hosts": {"gw1": {"owner": "ops", "directory": "gw1"}, "gw2": 1}}
    record_with_manifest(tmp_path, **foreign).update_manifest({"secrets": "numbered"})
    assert Record.open(tmp_path).manifest == {**foreign, "secrets": "numbered"}


def test_an_invalid_value_is_read_in_the_way_that_makes_the_run_stricter(tmp_path):
    """The connectivity test counts as requested, the slice as missing, and the waiver as absent."""
    waiver_without_reason = {"check": "*"}
    record = record_with_manifest(
        tmp_path, connectivity="yes", slices={"missing": [7]}, waivers=[waiver_without_reason], judged_by={"waivers": "none"}
    )
    assert record.run.connectivity is True
    assert record.run.hosts_of_missing_slices == ["7"]
    assert record.run.waivers == []
    assert len(record.problems) == 3


def test_the_blanks_of_an_anonymised_record_are_no_problem(tmp_path):
    record = record_with_manifest(tmp_path, given={}, last_healthy={}, recheck={})
    assert (record.run, record.problems) == (Run(), [])


def test_retired_keys_are_no_problem(tmp_path):
    record = record_with_manifest(tmp_path, in_worker=True, recheck={"record": "/records/1", "hosts": ["gw1"]})
    assert (record.run, record.problems) == (Run(), [])


def test_the_diagnosis_lists_a_problem_until_it_is_fixed(tmp_path):
    assert Analysis(record_with_manifest(tmp_path, left_out="two")).diagnosis["coverage"]["unread"] == [
        "manifest.json: left_out: is text, not a number"
    ]
    assert Analysis(record_with_manifest(tmp_path, left_out=2)).diagnosis["coverage"]["unread"] == []


def test_the_table_of_playbooks_has_every_kind_of_run():
    assert {playbook.name for playbook in PLAYBOOKS} == {*STAGES, *OFFLINE_STAGES, "plan"}


def test_printed_commands_leave_out_the_options_that_troubleshoot_refuses(tmp_path):
    record = record_with_manifest(
        tmp_path, kind="trace", given={"midonet_probe": "true", "midonet_since": "1h", "midonet_host_deadline": "90"}
    )
    assert command_line(record) == {"midonet_host_deadline": "90", "inventory": []}
