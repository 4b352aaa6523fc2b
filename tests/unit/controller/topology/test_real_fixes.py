# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the commands printed for a fault are those that fixed it on real servers (tests/recorded/neutron-fixes)."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import repair
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support.clouds import real_fixes, real_neutron

TRIALS = json.loads((real_fixes.FOLDER / "trials.json").read_text())
BEHAVIOUR = Path(__file__).resolve().parents[4] / "docs/behaviour.md"
# The API shows these like the addresses of deleted ports, which have their own clean-up.
LIKE_LEFTOVERS = ("member-left", "member-left-port")
SWITCHED_OFF_IN_NEUTRON = re.compile("Neutron has disabled was set up|missed that (a network|a router|a port|DHCP|SNAT) was disabled")


def steps_of(command: str, record: Path) -> list[str]:
    """Return the requests that a repair playbook command would send. Any other command is its own single step."""
    named = re.search(r"midonet_repair=(\S+) -e midonet_object=(\S+)", command)
    if named is None:
        return [command]
    _fault, requests = repair.find(Analysis.open(record).facts, *named.groups())
    return list(map(real_fixes.spelled, requests))


@pytest.mark.parametrize("recording", ["listings", "drifts"])
def test_the_healthy_cloud_gets_no_advice(recording, tmp_path):
    assert real_fixes.advice(real_fixes.cloud("healthy", recording), None, tmp_path) == []


@pytest.mark.sweep
@pytest.mark.parametrize("fault", [fault for fault in TRIALS if fault not in LIKE_LEFTOVERS])
def test_the_fix_is_the_one_that_was_run(fault, tmp_path):
    cloud = real_fixes.cloud(fault, TRIALS[fault].get("recording", "listings"))
    [(_finding, fix), *_others] = real_fixes.advice(cloud, TRIALS[fault]["question"], tmp_path)
    commands = real_fixes.commands(fix)
    if fault_is_two_sided := fix.startswith("To keep traffic flowing"):
        assert re.fullmatch(r"openstack \w+ set .*--(enable|dhcp|enable-snat) \S+", commands.pop(0))
    assert fault_is_two_sided == bool(SWITCHED_OFF_IN_NEUTRON.search(TRIALS[fault]["fault"]))
    if TRIALS[fault]["question"]:
        real_neutron.write_record(cloud, tmp_path)
    steps = [step for command in commands for step in steps_of(command, tmp_path)]
    assert steps == TRIALS[fault].get("same_as", TRIALS[fault]["commands"])
    is_destructive = any(word in step for step in steps for word in (" delete ", " unset ", "DELETE "))
    prose = " ".join(fix.split("`")[::2]).lower()
    assert not is_destructive or "delete" in prose or "interrupts" in prose


@pytest.mark.parametrize("fault", LIKE_LEFTOVERS)
def test_the_address_that_was_deleted_is_named(fault, tmp_path):
    [(finding, _fix)] = real_fixes.advice(real_fixes.cloud(fault, "drifts"), None, tmp_path)
    assert f"now has {TRIALS[fault]['commands'][0].split()[-1]}" in finding


def test_a_partly_lost_object_gets_no_command_before_5_0(tmp_path):
    cloud = real_fixes.cloud("cli-rule-deleted")
    ports = [{field: value for field, value in port.items() if field != "tunnelKey"} for port in cloud.midonet["/ports"]]
    [(_finding, fix)] = real_fixes.advice(cloud._replace(midonet={**cloud.midonet, "/ports": ports}), None, tmp_path)
    assert fix.startswith("No safe command is known")


def test_the_document_has_the_result_of_each_trial():
    rows = [line.strip("| ").split(" | ") for line in BEHAVIOUR.read_text().splitlines() if line.startswith("| ")]
    assert {(trial["fault"], trial["result"]) for trial in TRIALS.values()} <= {(row[0], row[-1]) for row in rows}


def test_a_port_that_is_active_on_an_unresponsive_host_is_not_deleted(tmp_path, monkeypatch):
    monkeypatch.setattr(real_neutron, "_host_outputs", lambda _listings, _host: [])
    fixes = [fix for _finding, fix in real_fixes.advice(real_fixes.cloud("neutron-restored"), None, tmp_path)]
    assert any(fix.startswith("Do not delete it: a VM is running") for fix in fixes)


def test_a_repair_of_snat_keeps_other_rules_for_the_gateways_address(tmp_path):
    cloud = real_fixes.cloud("snat-left", "drifts")
    for path, rules in cloud.midonet.items():
        if path.endswith("/rules"):
            by_hand = [{**rule, "id": "by-hand", "type": "accept", "position": 99} for rule in rules if rule["type"] == "rev_snat"]
            cloud.midonet[path] = [*rules, *by_hand]
    [fix] = (fix for _finding, fix in real_fixes.advice(cloud, None, tmp_path) if "repair=nat" in fix)
    assert steps_of(real_fixes.commands(fix)[0], tmp_path) == TRIALS["snat-left"]["same_as"]
