# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that a fix goes through the object's owner, and does not repeat the request that caused the difference."""

from __future__ import annotations

from copy import deepcopy

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import admin_state
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Change
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from real_records import extract_recording

from tests.support.clouds import real_fixes, recorded_cloud
from tests.support.clouds.topology_sketch import built


def real_record(name, tmp_path) -> Record:
    extract_recording(real_fixes.FOLDER.parent / f"whole-cloud/records/cloud-{name}.tar.xz", tmp_path)
    return Record.open(next(tmp_path.rglob("hosts")).parent)


def test_a_real_gateway_fault_affects_the_six_vms_that_had_external_connectivity(tmp_path):
    [cause] = Analysis(real_record("default-route-withdrawn", tmp_path)).diagnosis["causes"]
    assert {vm["name"] for vm in cause["impact"]["vms"]} == {"web1", "web2", "app1", "app2", "db1", "pub1"}
    assert [project["vm_count"] for project in cause["impact"]["projects"]] == [3, 2, 1]


@pytest.mark.parametrize("name", ["edge-disabled-in-neutron", "edge-enabled-in-midonet-only"])
def test_a_real_edge_router_is_enabled_in_neutron(name, tmp_path):
    record = real_record(name, tmp_path)
    [fix] = [finding.remedy for finding in Analysis(record).findings.by_role["topology"] if finding.status == "fail"]
    assert real_fixes.commands(fix)[0].startswith("openstack router set --enable ")


@pytest.mark.parametrize("noun", ["port", "network", "router"])
@pytest.mark.parametrize(
    ("fix", "in_neutron", "in_copy", "words"),
    [
        (admin_state.enable, False, False, ["--enable"]),
        (admin_state.enable, None, False, ["--enable"]),
        (admin_state.enable, True, False, ["repair=update"]),
        (admin_state.enable, True, True, ["state up"]),
        (admin_state.enable, None, None, ["--enable", "state up"]),
        (admin_state.reconcile, False, False, ["--enable", "state down"]),
        (admin_state.reconcile, True, False, ["repair=update"]),
    ],
)
def test_the_side_that_disabled_an_object_enables_it(noun, fix, in_neutron, in_copy, words):
    def side(is_up):
        return {} if is_up is None else {"ports": [], f"{noun}s": [{"id": "a", "admin_up": is_up}]}

    topology = built({"neutron": side(in_neutron), "neutron_copy": side(in_copy), "ports": []})
    topology.neutron_copy_failed = in_copy is None
    commands = real_fixes.commands(fix(topology, noun, "a"))
    assert all(word in command for word, command in zip(words, commands, strict=True))


@pytest.mark.parametrize(
    ("protocol", "words"), [("vrrp", "group rule delete"), ("47", "group rule delete"), ("tcp", "midonet_repair=rebuild")]
)
def test_a_rule_whose_protocol_midonet_drops_is_not_sent_again(protocol, words, tmp_path):
    cloud = deepcopy(real_fixes.cloud("healthy", "drifts"))
    for rule in rules_in(cloud.neutron):
        rule["protocol"] = rule["protocol"] or protocol
    advice = real_fixes.advice(cloud, None, tmp_path)
    assert advice
    assert all(words in fix for _finding, fix in advice)


def rules_in(listing):
    if isinstance(listing, dict) and "direction" in listing:
        yield listing
    elif isinstance(listing, dict | list):
        for part in listing.values() if isinstance(listing, dict) else listing:
            yield from rules_in(part)


@pytest.mark.parametrize(("is_unedited", "words"), [(True, "group rule delete"), (False, "midonet_repair=rebuild")])
def test_a_rule_that_is_as_midonet_translated_it_is_not_sent_again(is_unedited, words):
    topology = recorded_cloud.topology_of(real_fixes.cloud("rule-wider", "drifts").midonet)
    topology.changes = [Change(rule.id, "Rule", 9, is_unedited, "neutron") for rule in topology.rules.known]
    [fix] = {problem.fix for problem in intent.problems(topology) if "is wider" in problem.text}
    assert words in fix
