"""Listing the checks, and running some of them. In the replayed fleet, a full disk has stopped the ZooKeeper server zk2."""

import json
import shlex

import pytest

from tests.support.records import unpack
from tests.support.runs.runner import ROOT

DEMO = ("-i", str(ROOT / "tests/inventories/demo"))
SITE = ("-e", f"midonet_check_paths={ROOT}/docs/examples/rules/site-checks.yml")


def last_diagnosis(runner):
    return json.loads((runner.records()[-1] / "diagnosis.json").read_text())


def select(runner, patterns, *arguments):
    """Run smoke on the ZooKeeper servers, and return its result and diagnosis."""
    ended = runner.run("ansible-playbook", "smoke", *DEMO, "--limit", "zookeeper", "-e", f"midonet_checks={patterns}", *arguments)
    assert ended.code in (0, 2), ended.output
    return ended, last_diagnosis(runner)


@pytest.mark.representative
def test_the_list_needs_no_inventory_and_has_site_checks(ansible):
    ended = ansible.run("ansible-playbook", "midonet.diagnostics.list_checks", *SITE, "-e", "midonet_checks=*mtu*")
    assert (ended.code, ansible.records()) == (0, [])
    assert "site.mtu fail The tunnel interface supports jumbo frames." in " ".join(ended.output.split())
    assert "underlay.mtu.path" in ended.output and "site.backup" not in ended.output


def test_one_check_is_shown_with_the_thresholds_in_effect(in_process):
    output = in_process.read_record("list_checks", {"midonet_checks": "zookeeper.disk", "zookeeper_disk_fail_ratio": 0.9}).output
    for expected in ("zookeeper_disk_fail_ratio = 0.9\n", "df -h {name}", "Free space on {mount}"):
        assert expected in output


@pytest.mark.parametrize(
    ("playbook", "variables", "said"),
    [
        ("troubleshoot", {"midonet_checks": "bgp.*,zookeeper.dsk"}, "no check matches zookeeper.dsk (did you mean zookeeper.disk"),
        ("list_checks", {"midonet_checks": "bgp"}, "did you mean bgp.*?"),
        ("smoke", {"midonet_checks": "bgp.*", "midonet_layers": "agent"}, "not among the layers"),
        ("connectivity", {"midonet_checks": "bgp.*"}, "add connectivity.*"),
        ("repair", {"midonet_checks": "bgp.*"}, "midonet_checks only works with"),
        ("compare", {"midonet_checks": "bgp.*"}, "midonet_checks only works with"),
    ],
)
def test_an_unusable_selection_is_refused(in_process, playbook, variables, said):
    assert said in in_process.refusal(playbook, variables)


def test_a_role_without_a_selected_check_is_refused(in_process):
    assert "belongs to bgp" in in_process.refusal("role", {"midonet_checks": "bgp.*"}, role="zookeeper")


@pytest.mark.newest_only
def test_a_pass_is_partial_and_shows_no_function_working(in_process):
    healthy = (*DEMO, "-e", f"midonet_replay={ROOT}/tests/inventories/demo-healthy")
    ended = in_process.run("ansible-playbook", "troubleshoot", *healthy, *SITE, "-e", "midonet_checks=overlay.*")
    diagnosis = last_diagnosis(in_process)
    assert ended.code == 0 and ended.lines[-1].startswith("partial: no fault found"), ended.output
    assert "only overlay.*" in (in_process.records()[-1] / "report.html").read_text()
    assert [check for check in diagnosis["assertions"] if not check.startswith("meta.")] == diagnosis["selection"]["checks"]
    assert {function["state"] for function in diagnosis["functions"]} - {"not_offered"} == {"left_out"}
    assert "fine" not in diagnosis["vms"]


@pytest.mark.parametrize("check", ["bgp.neigh", "underlay.resource.disk"])
@pytest.mark.newest_only
def test_a_check_that_applies_nowhere_or_cannot_run_does_not_pass(in_process, check):
    ended, diagnosis = select(in_process, f"zookeeper.process,{check}", "-e", "midonet_skip_evidence=underlay.filesystems")
    assert (ended.code, diagnosis["verdict"]["outcome"]) == (2, "incomplete")
    assert diagnosis["selection"]["without_result"] == [check]


@pytest.mark.newest_only
def test_the_findings_of_a_selected_info_check_are_shown(in_process):
    check = {"id": "site.link", "asserts": "No link exists.", "subjects": "facts.links", "subject": {"kind": "link", "name": "name"}}
    (in_process.path / "site.yml").write_text(json.dumps({"checks": [{**check, "info_when": "mtu > 0", "message": "{name} is a link"}]}))
    ended, _diagnosis = select(in_process, "site.link", "-e", "midonet_check_paths=site.yml")
    assert "is a link" in ended.output


def test_a_symptom_is_only_possible_and_the_next_command_finds_its_cause(in_process):
    ended, diagnosis = select(in_process, "zookeeper.mod*")
    [cause] = diagnosis["causes"]
    assert cause["certainty"] == "possible" and "zookeeper.disk" in cause["may_follow_from"][-1]["because"]
    assert "may be a symptom" in ended.output and "only zookeeper.mod*" in ended.lines[-1]
    assert cause["confirm"][0].endswith(" -e 'midonet_checks=zookeeper.mod*'")
    assert diagnosis["next"][0]["action"] in ended.output
    in_process.run(*shlex.split(diagnosis["next"][0]["action"]))
    [cause] = last_diagnosis(in_process)["causes"]
    assert (cause["findings"][0]["check"], cause["is_new"]) == ("zookeeper.disk", False)


@pytest.mark.newest_only
@pytest.mark.parametrize(
    ("layers", "check", "certainty"),
    [("bgp", "bgp.uplink.plugged", "possible"), ("underlay,bgp", "underlay.link.admin_up", "direct evidence")],
)
def test_a_cause_is_only_possible_if_a_layer_that_was_left_out_could_explain_it(in_process, layers, check, certainty):
    record = unpack("demo-broken", in_process.path)  # the uplink of gw1 is down
    ended = in_process.read_record("analyse", {"midonet_record": str(record), "midonet_layers": layers})
    cause = in_process.result["causes"][0]
    assert (ended.code, cause["findings"][0]["check"], cause["certainty"]) == (2, check, certainty)
    assert ("that could explain it (underlay" in " ".join(ended.output.split())) == (certainty == "possible")


@pytest.mark.slow
@pytest.mark.newest_only
def test_an_unselected_fault_is_neither_fixed_nor_new(in_process):
    select(in_process, "")
    _ended, diagnosis = select(in_process, "zookeeper.process")
    assert {cause["outcome"] for cause in diagnosis["earlier_causes"]} == {"unchecked"}
    full, partial = map(str, in_process.records())
    assert in_process.read_record("compare", {"midonet_before": partial, "midonet_after": full, "midonet_rules": "record"}).code != 4
    causes = json.loads((in_process.records()[0] / "comparison.json").read_text())["causes"]
    assert causes["still"] and not causes["new"]
    assert in_process.read_record("analyse", {"midonet_record": partial}).code == 2
    assert in_process.read_record("analyse", {"midonet_record": partial, "midonet_rules": "record"}).code == 0
    assert in_process.read_record("analyse", {"midonet_record": full, "midonet_checks": "zookeeper.process"}).code == 0


def test_a_role_guards_with_its_selected_checks_only(ansible):
    def guard(patterns):
        role = {"role": "midonet.diagnostics.zookeeper", "zookeeper_fail_on": "fail", "vars": {"midonet_checks": patterns}}
        return {"hosts": "zookeeper", "gather_facts": False, "roles": [role]}

    (ansible.path / "guard.yml").write_text(json.dumps([guard("zookeeper.process,bgp.*"), guard("zookeeper.watch.*")]))
    ended = ansible.run("ansible-playbook", "guard.yml", *DEMO)
    assert "only zookeeper.process\n" in ended.output
    assert ended.code == 2 and "zookeeper.watch.* applies to nothing" in ended.lines[-1], ended.output
