# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Listing the checks, and running some of them. In the replayed fleet, a full disk has stopped the ZooKeeper server zk2."""

from __future__ import annotations

import json
import shlex

import pytest

from tests.support import ROOT
from tests.support.records import unpack
from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import BROKEN_FLEET, HEALTHY_FLEET
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK, VERDICT_CODES, read_json

SITE_CHECKS = ("-e", f"midonet_check_paths={ROOT}/docs/examples/rules/site-checks.yml")


def smoke_with_checks(runner, patterns, *arguments):
    """Run smoke on the ZooKeeper servers, and return its result and diagnosis."""
    ended = runner.playbook("smoke", *BROKEN_FLEET, "--limit", "zookeeper", "-e", f"midonet_checks={patterns}", *arguments)
    assert ended.code in VERDICT_CODES, ended.output
    return ended, runner.last_diagnosis()


@pytest.mark.representative
def test_list_checks_needs_no_inventory_and_lists_the_matching_site_checks(ansible):
    ended = ansible.playbook("list_checks", *SITE_CHECKS, "-e", "midonet_checks=*mtu*")
    assert (ended.code, ansible.records()) == (EXIT_OK, [])
    assert "site.mtu fail The tunnel interface supports jumbo frames." in ended.text
    assert "underlay.mtu.path" in ended.output and "site.backup" not in ended.output


def test_one_check_is_shown_with_the_thresholds_in_effect(in_process):
    output = in_process.read_record("list_checks", {"midonet_checks": "zookeeper.disk", "zookeeper_disk_fail_ratio": 0.9}).output
    for expected in ("zookeeper_disk_fail_ratio = 0.9\n", "df -h {name}", "Free space on {mount}"):
        assert expected in output


@pytest.mark.parametrize(
    ("playbook", "variables", "message"),
    [
        ("troubleshoot", {"midonet_checks": "bgp.*,zookeeper.dsk"}, "no check matches zookeeper.dsk (did you mean zookeeper.disk"),
        ("list_checks", {"midonet_checks": "bgp"}, "did you mean bgp.*?"),
        ("smoke", {"midonet_checks": "bgp.*", "midonet_layers": "agent"}, "not among the layers"),
        ("connectivity", {"midonet_checks": "bgp.*"}, "add connectivity.*"),
        ("repair", {"midonet_checks": "bgp.*"}, "midonet_checks only works with"),
        ("compare", {"midonet_checks": "bgp.*"}, "midonet_checks only works with"),
    ],
)
def test_an_unusable_selection_is_refused(in_process, playbook, variables, message):
    assert message in in_process.refusal(playbook, variables)


def test_a_role_without_a_selected_check_is_refused(in_process):
    assert "belongs to bgp" in in_process.refusal("role", {"midonet_checks": "bgp.*"}, role="zookeeper")


def test_a_selection_that_passes_is_partial_and_shows_no_function_working(in_process):
    ended = in_process.playbook("troubleshoot", *HEALTHY_FLEET, *SITE_CHECKS, "-e", "midonet_checks=overlay.*")
    diagnosis = in_process.last_diagnosis()
    assert ended.code == EXIT_OK and ended.lines[-1].startswith("partial: no fault found"), ended.output
    assert "only overlay.*" in (in_process.records()[-1] / "report.html").read_text()
    assert [check for check in diagnosis["assertions"] if not check.startswith("meta.")] == diagnosis["selection"]["checks"]
    assert {function["state"] for function in diagnosis["functions"]} - {"not_offered"} == {"left_out"}
    assert "fine" not in diagnosis["vms"]


@pytest.mark.parametrize("check", ["bgp.neigh", "underlay.resource.disk"], ids=["no gateway", "evidence skipped"])
def test_a_check_that_applies_nowhere_or_cannot_run_does_not_pass(in_process, check):
    ended, diagnosis = smoke_with_checks(in_process, f"zookeeper.process,{check}", "-e", "midonet_skip_evidence=underlay.filesystems")
    assert (ended.code, diagnosis["verdict"]["outcome"]) == (EXIT_FAILED, "incomplete")
    assert diagnosis["selection"]["without_result"] == [check]


def test_the_findings_of_a_selected_info_check_are_shown(in_process):
    check = {"id": "site.link", "asserts": "No link exists.", "subjects": "facts.links", "subject": {"kind": "link", "name": "name"}}
    (in_process.path / "site.yml").write_text(json.dumps({"checks": [{**check, "info_when": "mtu > 0", "message": "{name} is a link"}]}))
    ended, _diagnosis = smoke_with_checks(in_process, "site.link", "-e", "midonet_check_paths=site.yml")
    assert "is a link" in ended.output


def test_a_symptom_is_only_possible_and_the_next_command_finds_its_cause(in_process):
    ended, diagnosis = smoke_with_checks(in_process, "zookeeper.mod*")
    [cause] = diagnosis["causes"]
    assert cause["certainty"] == "possible" and "zookeeper.disk" in cause["may_follow_from"][-1]["because"]
    assert "may be a symptom" in ended.output and "only zookeeper.mod*" in ended.lines[-1]
    assert cause["confirm"][0].endswith(" -e 'midonet_checks=zookeeper.mod*'")
    assert diagnosis["next"][0]["action"] in ended.output
    in_process.run(*shlex.split(diagnosis["next"][0]["action"]))
    [cause] = in_process.last_diagnosis()["causes"]
    assert (cause["findings"][0]["check"], cause["is_new"]) == ("zookeeper.disk", False)


@pytest.mark.parametrize(
    ("layers", "check", "certainty"),
    [("bgp", "bgp.uplink.plugged", "possible"), ("underlay,bgp", "underlay.link.admin_up", "direct evidence")],
)
def test_a_cause_is_only_possible_if_a_layer_that_was_left_out_could_explain_it(in_process, layers, check, certainty):
    record = unpack("demo-broken", in_process.path)  # the uplink of gw1 is down
    ended = in_process.read_record("analyse", {"midonet_record": str(record), "midonet_layers": layers})
    cause = in_process.result["causes"][0]
    assert (ended.code, cause["findings"][0]["check"], cause["certainty"]) == (EXIT_FAILED, check, certainty)
    assert ("that could explain it (underlay" in ended.text) == (certainty == "possible")


@pytest.fixture
def full_and_partial(in_process, monkeypatch):
    """Return the records of a run with all checks, and of a later run whose only check passes."""
    count_replays_as_live(monkeypatch)
    smoke_with_checks(in_process, "")
    smoke_with_checks(in_process, "zookeeper.process")
    return in_process.records()


def test_a_fault_whose_check_was_not_selected_is_neither_fixed_nor_new(in_process, full_and_partial):
    full, partial = full_and_partial
    assert {cause["outcome"] for cause in read_json(partial / "diagnosis.json")["earlier_causes"]} == {"unchecked"}
    ended = in_process.read_record("compare", {"midonet_before": str(partial), "midonet_after": str(full), "midonet_rules": "record"})
    assert ended.code in VERDICT_CODES
    causes = read_json(full / "comparison.json")["causes"]
    assert causes["still"] and not causes["new"]


def test_analyse_uses_the_records_selection_only_on_request(in_process, full_and_partial):
    """Both records have the evidence of zk2's fault, but the check zookeeper.process does not report it."""
    full, partial = map(str, full_and_partial)
    assert in_process.read_record("analyse", {"midonet_record": partial}).code == EXIT_FAILED
    assert in_process.read_record("analyse", {"midonet_record": partial, "midonet_rules": "record"}).code == EXIT_OK
    assert in_process.read_record("analyse", {"midonet_record": full, "midonet_checks": "zookeeper.process"}).code == EXIT_OK


def test_a_role_checks_only_its_selection_and_fails_if_that_applies_to_nothing(ansible):
    """The first play ignores bgp.*, which belongs to another role. The second fails, because zookeeper.watch.* needs a watch."""

    def play_with_checks(patterns):
        role = {"role": "midonet.diagnostics.zookeeper", "zookeeper_fail_on": "fail", "vars": {"midonet_checks": patterns}}
        return {"hosts": "zookeeper", "roles": [role]}

    ended = ansible.own_playbook([play_with_checks("zookeeper.process,bgp.*"), play_with_checks("zookeeper.watch.*")], *BROKEN_FLEET)
    assert "only zookeeper.process\n" in ended.output
    assert ended.code == EXIT_FAILED and "zookeeper.watch.* applies to nothing" in ended.lines[-1], ended.output
