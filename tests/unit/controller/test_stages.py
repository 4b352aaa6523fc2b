# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which causes a run shows early and which results it caches, on edits of a real record that counts as a large cloud."""

from __future__ import annotations

import shutil
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.comparison import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import copied
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.early_causes import EarlyCauses
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, loading
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of
from simulator import generate, write

from tests.support import edits, nova_edits
from tests.support.records import record_with
from tests.unit.controller.test_confirmation import CASES, NOT_YET, RULE, TORN, WRONG_NAT, result_of

VERIFYING = "verifying"


@pytest.fixture(name="screen")
def screen_with_verifications(monkeypatch) -> list[str]:
    lines: list[str] = []
    problems = intent.problems
    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    monkeypatch.setattr(intent, "problems", lambda topology, focus: lines.append(VERIFYING) or problems(topology, focus))
    return lines


def run_live(record: Record, screen: list[str]) -> Record:
    """Evaluate the record, supplying its prepared confirmation rounds as the run requests them; repeat the last if needed."""
    prepared = [
        round_record.path.rename(record.path.with_name(f"round-{round_record.path.name}")) for round_record in record.confirmation_rounds()
    ]
    available = record.hosts() if prepared else None
    run = state_of(record)
    run.say = screen.append
    for number, _plan in enumerate(plan_rounds(run, available), 1):
        assert number < 4, "the confirmation rounds do not end"
        screen.append("confirming")
        shutil.copytree(prepared[:number][-1], record.path / "looks" / str(number))
    run.analysis.save_findings()
    return record


def generated(tmp_path, *faults: str) -> Record:
    return write.write(generate.fleet(14, "v5", 1, faults, laid=())[0], tmp_path / "record")


def first_words(screen: list[str]) -> str:
    return " ".join(line.split()[0] for line in screen)


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name, case in CASES.items() if len(case) > 2])
def test_the_order_changes_no_result_and_shows_no_false_cause(name, tmp_path, screen):
    record = run_live(record_with(tmp_path, *CASES[name][:-1]), screen)
    staged = Analysis(record).save_diagnosis()
    EarlyCauses(record, screen.append).print_corrections(staged)
    assert "revised" not in first_words(screen)
    shutil.rmtree(record.path / "findings")
    assert Analysis.open(record.path).save_diagnosis() == staged


@pytest.mark.parametrize(
    ("snapshots", "order", "result"),
    [
        ([[nova_edits.OUT_OF_DATAPATH]] * 2, "confirming found verifying", "overlay.datapath.bound_ports"),
        ([[nova_edits.OUT_OF_DATAPATH]], "found verifying", "overlay.datapath.bound_ports"),
        ([NOT_YET, []], "confirming verifying", "healthy"),
        ([[*NOT_YET, WRONG_NAT], [WRONG_NAT]], "confirming verifying", "topology.translation"),
        ([[*NOT_YET, TORN, WRONG_NAT], [WRONG_NAT]], "confirming verifying verifying", "topology.translation"),
        ([[*NOT_YET, TORN, WRONG_NAT], []], "confirming verifying verifying", "healthy"),
    ],
)
def test_a_vm_is_confirmed_before_the_intents_and_the_verdict_waits_for_them(snapshots, order, result, tmp_path, screen):
    assert result_of(run_live(record_with(tmp_path, *snapshots), screen)) == result
    assert first_words(screen) == order


@pytest.mark.parametrize("fault", ["C14", "S25", "S34"], ids=["dead host", "stopped agent", "stopped ZooKeeper"])
def test_a_cause_is_shown_once_and_before_the_intents(fault, tmp_path, screen):
    record = generated(tmp_path, fault)
    plan_probes(Analysis(record), say=screen.append)
    (cause,) = Analysis(run_live(record, screen)).save_diagnosis()["causes"]
    assert screen == [f"found   {cause['title']}", VERIFYING]


def test_a_waived_host_is_not_shown(tmp_path, screen):
    record = generated(tmp_path, "C14")
    (dead,) = filter(record.failed_to_respond, record.hosts())
    record.update_manifest({"waivers": [{"host": dead, "check": "*", "reason": "in repair", "until": "2999-01-01"}]})
    run_live(record, screen)
    assert screen == [VERIFYING]


@pytest.mark.parametrize("outcome", ["withdrawn", "follows from cause 1"])
def test_an_early_cause_is_revised_on_the_screen_exactly_once(outcome, tmp_path, screen):
    record = run_live(generated(tmp_path, "S25"), screen)
    (cause,) = Analysis(record).save_diagnosis()["causes"]
    later = [] if outcome == "withdrawn" else [{"number": 1, "findings": [], "symptoms": [cause]}]
    for _analysis in range(2):
        EarlyCauses(record, screen.append).print_corrections({"causes": later})
    assert first_words(screen) == "found verifying revised"
    assert outcome in screen[-1] and screen[-1].endswith(cause["title"])


@pytest.mark.parametrize("run", [{"kind": "troubleshoot"}, {"kind": "smoke"}])
def test_a_run_that_is_interrupted_while_it_verifies_is_incomplete(run, tmp_path, screen):
    record = record_with(tmp_path, [])
    record.update_manifest({**run, "finished": None})
    with mock.patch.object(intent, "problems", side_effect=KeyboardInterrupt), pytest.raises(KeyboardInterrupt):
        run_live(record, screen)
    assert result_of(Record.open(record.path)) == "incomplete"
    assert screen == [VERIFYING]


def test_the_report_loads_no_topology_again_and_is_the_same(tmp_path, screen):
    record = run_live(record_with(tmp_path, [nova_edits.OUT_OF_DATAPATH]), screen)
    with mock.patch.object(loading, "load", side_effect=AssertionError):
        assert Analysis(record).write_reports() == []
    page = record.read_text("report.html")
    record = Record.open(record.path)
    Analysis(record).write_reports()
    assert record.read_text("report.html") == page


def test_compare_verifies_nothing_again(tmp_path, screen):
    before, after = record_with(tmp_path / "before", []), record_with(tmp_path / "after", [WRONG_NAT])
    assert [result_of(before), result_of(after)] == ["healthy", "topology.translation"]
    assert compare_records(Record.open(before.path), Record.open(after.path))["causes"]["new"]
    assert screen == [VERIFYING] * 2


@pytest.mark.parametrize("origin", ["its own past", "another record", "an editor"])
def test_a_cached_verification_hides_no_fault(origin, tmp_path):
    healthy = record_with(tmp_path / "healthy", [])
    assert result_of(healthy) == "healthy"
    record = healthy if origin == "its own past" else record_with(tmp_path / "other", [])
    WRONG_NAT(record)
    head, body = healthy.read_text("findings/promises.json").splitlines(keepends=True)
    if origin == "an editor":
        Analysis(record).save_diagnosis()
        head, _body = record.read_text("findings/promises.json").splitlines(keepends=True)
        (record.path / "findings/checks.json").unlink()
    record.write_text("findings/promises.json", head + body)
    assert result_of(Record.open(record.path)) == "topology.translation"


def test_a_vm_is_not_shown_if_a_broken_node_may_explain_it(tmp_path, screen):
    broken = nova_edits.nodes({"kind": "Rule", "id": RULE, "set": {"malformed": True}})
    run_live(record_with(tmp_path, [nova_edits.OUT_OF_DATAPATH, broken]), screen)
    assert screen == [VERIFYING]


def test_a_foreign_record_takes_nothing_back(tmp_path, screen):
    copy = shutil.copytree(run_live(generated(tmp_path, "S25"), screen).path, tmp_path / "copy")
    EarlyCauses(Record.open(copy), screen.append).print_corrections({"causes": []})
    assert first_words(screen) == "found verifying"


def test_an_interruption_blames_no_host_and_loses_no_earlier_cause(tmp_path):
    before = generated(tmp_path, "C14")
    after = copied(before, tmp_path / "after")
    for host in before.hosts_in("compute", "gateway", "api"):
        shutil.rmtree(after.path / "hosts" / host)
    after = Record.open(after.path)
    after.update_manifest({"finished": None})
    diagnosis = Analysis(after).save_diagnosis()
    assert "that SSH reaches" not in str(diagnosis["verdict"]) and "does not respond" not in str(diagnosis["next"])
    assert [cause["checked"] for cause in compare_records(before, after)["causes"]["gone"]] == [False]

    before.update_manifest({"finished": None})
    assert "does not respond" in str(Analysis(before).save_diagnosis()["next"])


@pytest.mark.parametrize("is_off", [True, False], ids=["switched off", "only without SSH"])
def test_an_unresponsive_host_is_shown_after_round_1_only_if_it_is_dead(is_off, tmp_path, screen):
    record = generated(tmp_path, *["C14"] * is_off)
    if not is_off:
        edits.unresponsive(record.hosts_in("compute")[0])(record)
    for host in record.hosts():
        record.forget_outputs(host, ["underlay.ping", "underlay.ping_full_size"])
    plan_probes(Analysis(record), say=screen.append)
    assert [" is down" in line for line in screen] == [True] * is_off
