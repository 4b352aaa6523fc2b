# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the commands printed for a fault are those that fixed it on real servers (tests/recorded/neutron-fixes)."""

from __future__ import annotations

import re
from copy import deepcopy

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.repair import api_requests
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, intent
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.show_object import object_by_source
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Change
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import ROOT
from tests.support.clouds import real_fixes, real_neutron, recorded_cloud
from tests.support.clouds.known_clouds import real_analysis
from tests.support.clouds.real_fixes import TRIALS, advice, analyse

# The API shows these like the addresses of deleted ports, which have their own clean-up.
LIKE_LEFTOVERS = ("member-left", "member-left-port")
# Matches the description of a fault in which Neutron has disabled something that still works in MidoNet.
DISABLED_ONLY_IN_NEUTRON = re.compile("Neutron has disabled was set up|missed that (a network|a router|a port|DHCP|SNAT) was disabled")
ENABLE_IN_NEUTRON = re.compile(r"openstack \w+ set .*--(enable|dhcp|enable-snat) \S+")


def fix_for(trial: dict, analysis: Analysis) -> str:
    """Return the fix that the operator sees: that of the trial's trace if it has one, or else that of the first finding."""
    if not trial["question"]:
        return advice(analysis)[0].fix
    source, destination, port = trial["question"]
    return real_neutron.ask(analysis.topology, source, destination, f"tcp/{port}").round_trip.explanation.fix


def steps_of(command: str, analysis: Analysis) -> list[str]:
    """Return the requests that a command of the repair playbook would send. Any other command is its own single step."""
    arguments = re.search(r"midonet_repair=(\S+) -e midonet_object=(\S+)", command)
    if arguments is None:
        return [command]
    _fault, requests = api_requests.find(analysis.facts, *arguments.groups())
    return list(map(real_fixes.spelled, requests))


def is_destructive(step: str) -> bool:
    return any(word in step for word in (" delete ", " unset ", "DELETE "))


def warns_of_damage(fix: str) -> bool:
    """Return whether the text between a fix's commands says that it deletes or interrupts something."""
    prose = " ".join(fix.split("`")[::2]).lower()
    return "delete" in prose or "interrupts" in prose


@pytest.mark.parametrize("recording", ["listings", "drifts"])
def test_the_healthy_cloud_gets_no_advice(recording, tmp_path):
    assert advice(analyse(real_fixes.cloud("healthy", recording), tmp_path)) == []


@pytest.mark.parametrize("fault", [fault for fault in TRIALS if fault not in LIKE_LEFTOVERS])
def test_the_fix_is_the_one_that_was_run(fault, tmp_path):
    """A trial in trials.json has the commands that fixed the fault on real servers, or in `same_as` the equivalent requests."""
    trial = TRIALS[fault]
    analysis = analyse(real_fixes.cloud(fault, trial.get("recording", "listings")), tmp_path)
    fix = fix_for(trial, analysis)
    commands = real_fixes.commands(fix)

    # Following Neutron would cut working traffic, so such a fix first offers the opposite. The trial ran the second choice.
    offers_two_choices = fix.startswith("To keep traffic flowing")
    assert offers_two_choices == bool(DISABLED_ONLY_IN_NEUTRON.search(trial["fault"]))
    if offers_two_choices:
        assert ENABLE_IN_NEUTRON.fullmatch(commands.pop(0))

    steps = [step for command in commands for step in steps_of(command, analysis)]
    assert steps == trial.get("same_as", trial["commands"])
    if any(map(is_destructive, steps)):
        assert warns_of_damage(fix)


@pytest.mark.parametrize("fault", LIKE_LEFTOVERS)
def test_the_warning_about_a_former_member_names_the_address_that_the_real_fix_deleted(fault, tmp_path):
    deleted_address = TRIALS[fault]["commands"][0].split()[-1]
    [warning] = advice(analyse(real_fixes.cloud(fault, "drifts"), tmp_path))
    assert f"now has {deleted_address}" in warning.problem


def test_the_proof_of_each_real_fault_differs_from_that_of_the_healthy_cloud():
    """The proof command shows the subject of the fault's first problem."""
    healthy = recorded_cloud.parse(real_fixes.cloud("healthy").midonet)
    usual_problems = {problem.text for problem in audit.problems(healthy)}
    for fault in (name for name, trial in TRIALS.items() if "recording" not in trial):
        broken = recorded_cloud.parse(real_fixes.cloud(fault).midonet)
        subjects = [problem.subject.id for problem in audit.problems(broken) if problem.text not in usual_problems]
        if subjects:
            assert object_by_source(broken, subjects[0]) != object_by_source(healthy, subjects[0]), fault


def test_the_notes_have_the_result_of_each_trial():
    lines = (ROOT / "tests/recorded/neutron-fixes/RESULTS.md").read_text().splitlines()
    rows = [line.strip("| ").split(" | ") for line in lines if line.startswith("| ")]
    documented = {(row[0], row[-1]) for row in rows}
    assert {(trial["fault"], trial["result"]) for trial in TRIALS.values()} <= documented


# ---- fixes that would do harm


def test_a_deleted_rule_gets_no_command_before_5_0(tmp_path):
    cloud = deepcopy(real_fixes.cloud("cli-rule-deleted"))
    for port in cloud.midonet["/ports"]:
        port.pop("tunnelKey", None)  # the API shows this field since 5.0
    [finding] = advice(analyse(cloud, tmp_path))
    assert finding.fix.startswith("No safe command is known")


def test_a_port_that_neutron_lacks_is_not_deleted_while_it_is_active_on_an_unresponsive_host(tmp_path, monkeypatch):
    monkeypatch.setattr(real_neutron, "_host_outputs", lambda _listings, _host: [])
    findings = advice(analyse(real_fixes.cloud("neutron-restored"), tmp_path))
    assert any(finding.fix.startswith("Do not delete it: a VM is running") for finding in findings)


def test_a_repair_of_snat_keeps_a_hand_made_rule_for_the_gateways_address(tmp_path):
    cloud = real_fixes.cloud("snat-left", "drifts")
    for path, rules in cloud.midonet.items():
        if path.endswith("/rules"):
            by_hand = [{**rule, "id": "by-hand", "type": "accept", "position": 99} for rule in rules if rule["type"] == "rev_snat"]
            cloud.midonet[path] = [*rules, *by_hand]
    analysis = analyse(cloud, tmp_path)
    [fix] = (finding.fix for finding in advice(analysis) if "repair=nat" in finding.fix)
    requests_without_that_rule = TRIALS["snat-left"]["same_as"]
    assert steps_of(real_fixes.commands(fix)[0], analysis) == requests_without_that_rule


@pytest.mark.parametrize("record", ["cloud-edge-disabled-in-neutron", "cloud-edge-enabled-in-midonet-only"])
def test_a_real_edge_router_that_neutron_has_disabled_is_enabled_in_neutron(record):
    """Disabling it in MidoNet too would remove the difference, but leave the cloud without its way out."""
    [failure] = [finding for finding in real_analysis(record).findings.by_role["topology"] if finding.status == "fail"]
    assert real_fixes.commands(failure.remedy)[0].startswith("openstack router set --enable ")


def group_rules_in(listing):
    """Yield the security group rules anywhere in Neutron's responses."""
    if isinstance(listing, dict) and "direction" in listing:
        yield listing
    elif isinstance(listing, dict | list):
        for part in listing.values() if isinstance(listing, dict) else listing:
            yield from group_rules_in(part)


@pytest.mark.parametrize(
    ("protocol", "command"), [("vrrp", "group rule delete"), ("47", "group rule delete"), ("tcp", "midonet_repair=rebuild")]
)
def test_a_rule_whose_protocol_midonet_ignores_is_deleted_instead_of_being_sent_again(protocol, command, tmp_path):
    """Neutron's rules have a protocol, and MidoNet's have none. For VRRP and GRE, sending them again would give the same result."""
    cloud = deepcopy(real_fixes.cloud("healthy", "drifts"))
    for rule in group_rules_in(cloud.neutron):
        rule["protocol"] = rule["protocol"] or protocol
    findings = advice(analyse(cloud, tmp_path))
    assert findings
    assert all(command in finding.fix for finding in findings)


@pytest.mark.parametrize(("is_unedited", "command"), [(True, "group rule delete"), (False, "midonet_repair=rebuild")])
def test_a_rule_that_is_too_wide_is_sent_again_only_if_it_was_edited_after_its_translation(is_unedited, command):
    """If the translation itself made the rule too wide, sending it again would give the same result."""
    topology = recorded_cloud.parse(real_fixes.cloud("rule-wider", "drifts").midonet)
    topology.changes = [Change(rule.id, "Rule", age_s=9, created=is_unedited, writer="neutron") for rule in topology.rules.known]
    [fix] = {problem.fix for problem in intent.problems(topology) if "is wider" in problem.text}
    assert command in fix


# ---- what the repair playbook finds


def test_only_the_repair_that_the_fix_offers_is_found(tmp_path):
    [finding] = advice(analyse(real_fixes.cloud("cli-rule-deleted"), tmp_path))
    rule_id = real_fixes.commands(finding.fix)[0].rpartition("midonet_object=")[2]
    facts = Analysis.open(tmp_path).facts
    _fault, requests = api_requests.find(facts, "rebuild", rule_id)
    assert [request.method for request in requests] == ["DELETE", "POST"]
    with pytest.raises(ApiError, match="may still exist"):  # this recording lacks Neutron's subnets
        api_requests.find(facts, "delete", rule_id)


def test_no_repair_is_found_in_a_healthy_cloud(tmp_path):
    facts = analyse(real_fixes.cloud("healthy", "drifts"), tmp_path).facts
    assert api_requests.find(facts, "addresses", "all") == ("", [])


def test_nothing_is_repaired_if_neutron_was_not_queried(tmp_path):
    facts = analyse(real_fixes.cloud("cli-rule-deleted")._replace(neutron={}), tmp_path).facts
    with pytest.raises(ApiError, match="Neutron was not queried"):
        api_requests.find(facts, "addresses", "all")
