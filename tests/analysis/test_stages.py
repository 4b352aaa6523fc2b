# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A large run shows its first causes before the slow verification of intents, and caches results. Every cloud here counts as large."""

from __future__ import annotations

import shutil
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import intent_verification
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.records import compare_records
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import copied
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.early_causes import EarlyCauses
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import intent, loading
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of
from simulator import generate, write

from tests.support.analyses import checks_of_causes, diagnose, outcome_of
from tests.support.edits import unresponsive
from tests.support.nova_edits import NOT_BOOTED_YET, OUT_OF_DATAPATH, TORN_SNAPSHOT, WRONG_NAT_RULE, nodes
from tests.support.records import record_with
from tests.support.scenarios import schema
from tests.support.scenarios.runner import write_record

# The events of a run: it collects a confirmation round, verifies the intents, shows a cause early, or corrects one that it has shown.
CONFIRMING, VERIFYING, FOUND, REVISED = "confirming", "verifying", "found", "revised"
DEAD_HOST, STOPPED_AGENT, STOPPED_ZOOKEEPER = "C14", "S25", "S34"  # in testbed/faults
WITH_ROUNDS = {name: scenario for name, scenario in schema.in_file("disagreements").items() if scenario.confirmation_rounds}


@pytest.fixture
def log(monkeypatch) -> list[str]:
    """Make every cloud large. Return a list for the lines that a run prints, which also gets VERIFYING for each verification."""
    lines: list[str] = []
    find_problems = intent.problems

    def verify(topology, focus):
        lines.append(VERIFYING)
        return find_problems(topology, focus)

    monkeypatch.setattr(intent_verification, "LARGE_CLOUD_PORTS", 0)
    monkeypatch.setattr(intent, "problems", verify)
    return lines


def events_in(log: list[str]) -> list[str]:
    return [line.split()[0] for line in log]


def run_live(record: Record, log: list[str]) -> Record:
    """Evaluate a record as a live run does. Its confirmation rounds appear only as the run plans them; the last one may repeat."""
    prepared = [reading.path.rename(record.path.with_name(f"round-{reading.path.name}")) for reading in record.confirmation_rounds()]
    run = state_of(record)
    run.say = log.append
    for number, _plan in enumerate(plan_rounds(run, record.hosts() if prepared else None), 1):
        assert number < 4, "the confirmation rounds do not end"
        log.append(CONFIRMING)
        shutil.copytree(prepared[:number][-1], record.path / "looks" / str(number))
    run.analysis.save_findings()
    return record


def generated(directory: Path, *faults: str) -> Record:
    """Write the record of a generated fleet with these faults."""
    fleet_state, _expected = generate.fleet(14, "v5", 1, faults, laid=())
    return write.write(fleet_state, directory / "record")


def result_of(record: Record) -> str:
    """Return the checks of the record's causes, or its outcome if it has none."""
    diagnosis = diagnose(record)
    return " ".join(sorted(set(checks_of_causes(diagnosis)))) or outcome_of(diagnosis)


# ---- the order of the stages


@pytest.mark.parametrize("name", WITH_ROUNDS)
def test_a_run_in_stages_shows_no_false_cause_and_ends_like_an_analysis_in_one_piece(name, tmp_path, log):
    record = run_live(write_record(WITH_ROUNDS[name], tmp_path / "record"), log)
    in_stages = Analysis(record).save_diagnosis()
    EarlyCauses(record, log.append).print_corrections(in_stages)
    assert REVISED not in events_in(log)

    shutil.rmtree(record.path / "findings")
    assert Analysis.open(record.path).diagnosis == in_stages


# The edits to the first collection and to each confirmation round, the events, and the result.
# Only the verification finds a wrong rule, so that is never shown early. In a torn snapshot, it must be verified a second time.
ORDERS = {
    "a VM stays cut off": ([[OUT_OF_DATAPATH], [OUT_OF_DATAPATH]], [CONFIRMING, FOUND, VERIFYING], "overlay.datapath.bound_ports"),
    "no round is possible": ([[OUT_OF_DATAPATH]], [FOUND, VERIFYING], "overlay.datapath.bound_ports"),
    "a VM boots": ([NOT_BOOTED_YET, []], [CONFIRMING, VERIFYING], "healthy"),
    "a VM boots beside a wrong rule": (
        [[*NOT_BOOTED_YET, WRONG_NAT_RULE], [WRONG_NAT_RULE]],
        [CONFIRMING, VERIFYING],
        "topology.translation",
    ),
    "a wrong rule in a torn snapshot stays": (
        [[*NOT_BOOTED_YET, TORN_SNAPSHOT, WRONG_NAT_RULE], [WRONG_NAT_RULE]],
        [CONFIRMING, VERIFYING, VERIFYING],
        "topology.translation",
    ),
    "a wrong rule in a torn snapshot goes": (
        [[*NOT_BOOTED_YET, TORN_SNAPSHOT, WRONG_NAT_RULE], []],
        [CONFIRMING, VERIFYING, VERIFYING],
        "healthy",
    ),
}


@pytest.mark.parametrize(("readings", "events", "result"), ORDERS.values(), ids=ORDERS)
def test_a_vm_is_confirmed_before_the_intents_are_verified_and_the_verdict_waits_for_them(readings, events, result, tmp_path, log):
    record = run_live(record_with(tmp_path, *readings), log)
    assert result_of(record) == result
    assert events_in(log) == events


# ---- causes that are shown early


@pytest.mark.parametrize("fault", [DEAD_HOST, STOPPED_AGENT, STOPPED_ZOOKEEPER], ids=["dead host", "stopped agent", "stopped ZooKeeper"])
def test_a_cause_is_shown_once_and_before_the_intents_are_verified(fault, tmp_path, log):
    record = generated(tmp_path, fault)
    plan_probes(Analysis(record), say=log.append)  # the first chance to show it, after round 1
    run_live(record, log)
    [cause] = Analysis(record).diagnosis["causes"]
    assert log == [f"found   {cause['title']}", VERIFYING]


def shown_after_round_1(record: Record, log: list[str]) -> list[str]:
    """Return the lines that a run prints before it has pinged any host."""
    for host in record.hosts():
        record.forget_outputs(host, ["underlay.ping", "underlay.ping_full_size"])
    plan_probes(Analysis(record), say=log.append)
    return log


def test_a_dead_host_is_shown_after_round_1(tmp_path, log):
    [line] = shown_after_round_1(generated(tmp_path, DEAD_HOST), log)
    assert " is down" in line


def test_a_host_that_only_lacks_ssh_is_not_shown_after_round_1(tmp_path, log):
    record = generated(tmp_path)
    unresponsive(record.hosts_in("compute")[0])(record)
    assert shown_after_round_1(record, log) == []


def test_a_waived_host_is_not_shown_early(tmp_path, log):
    record = generated(tmp_path, DEAD_HOST)
    [dead] = filter(record.failed_to_respond, record.hosts())
    record.update_manifest({"waivers": [{"host": dead, "check": "*", "reason": "in repair", "until": "2999-01-01"}]})
    run_live(record, log)
    assert log == [VERIFYING]


def test_a_vm_is_not_shown_early_if_a_malformed_object_may_explain_it(tmp_path, log):
    malformed_rule = nodes({"kind": "Rule", "id": "019d0892", "set": {"malformed": True}})
    run_live(record_with(tmp_path, [OUT_OF_DATAPATH, malformed_rule]), log)
    assert log == [VERIFYING]


@pytest.mark.parametrize("correction", ["withdrawn", "follows from cause 1"])
def test_an_early_cause_that_the_diagnosis_lacks_is_corrected_exactly_once(correction, tmp_path, log):
    record = run_live(generated(tmp_path, STOPPED_AGENT), log)
    [shown] = Analysis(record).save_diagnosis()["causes"]
    final_causes = [] if correction == "withdrawn" else [{"number": 1, "findings": [], "symptoms": [shown]}]

    for _analysis in range(2):
        EarlyCauses(record, log.append).print_corrections({"causes": final_causes})
    assert events_in(log) == [FOUND, VERIFYING, REVISED]
    assert correction in log[-1]
    assert log[-1].endswith(shown["title"])


def test_the_analysis_of_a_copied_record_corrects_no_cause_that_another_run_showed(tmp_path, log):
    original = run_live(generated(tmp_path, STOPPED_AGENT), log)
    copy = Record.open(shutil.copytree(original.path, tmp_path / "copy"))
    EarlyCauses(copy, log.append).print_corrections({"causes": []})
    assert events_in(log) == [FOUND, VERIFYING]


# ---- interruptions


@pytest.mark.parametrize("playbook", ["troubleshoot", "smoke"])
def test_a_run_that_is_interrupted_while_it_verifies_is_incomplete(playbook, tmp_path, log):
    record = record_with(tmp_path, [])
    record.update_manifest({"kind": playbook, "finished": None})
    with mock.patch.object(intent, "problems", side_effect=KeyboardInterrupt), pytest.raises(KeyboardInterrupt):
        run_live(record, log)

    assert result_of(Record.open(record.path)) == "incomplete"
    assert log == [VERIFYING], "the later analysis must verify the intents itself"


def test_an_interrupted_run_blames_no_host_that_it_did_not_try_and_clears_no_earlier_cause(tmp_path):
    complete = generated(tmp_path, DEAD_HOST)
    path = copied(complete, tmp_path / "interrupted").path
    for host in complete.hosts_in("compute", "gateway", "api"):
        shutil.rmtree(path / "hosts" / host)
    interrupted = Record.open(path)
    interrupted.update_manifest({"finished": None})

    diagnosis = Analysis(interrupted).save_diagnosis()
    assert "that SSH reaches" not in str(diagnosis["verdict"])
    assert "does not respond" not in str(diagnosis["next"])
    [dead_host] = compare_records(complete, interrupted)["causes"]["gone"]
    assert not dead_host["checked"]


def test_an_interrupted_run_still_names_a_host_that_it_tried_in_vain(tmp_path):
    record = generated(tmp_path, DEAD_HOST)
    record.update_manifest({"finished": None})
    assert "does not respond" in str(diagnose(record)["next"])


# ---- cached results


def test_the_report_of_a_live_run_does_not_load_the_topology_again_and_equals_a_later_one(tmp_path, log):
    record = run_live(record_with(tmp_path, [OUT_OF_DATAPATH]), log)
    with mock.patch.object(loading, "load", side_effect=AssertionError):
        assert Analysis(record).write_reports() == []
    page = record.read_text("report.html")

    Analysis(Record.open(record.path)).write_reports()
    assert record.read_text("report.html") == page


def test_compare_does_not_verify_analysed_records_again(tmp_path, log):
    before, after = record_with(tmp_path / "before", []), record_with(tmp_path / "after", [WRONG_NAT_RULE])
    assert result_of(before) == "healthy"
    assert result_of(after) == "topology.translation"

    assert compare_records(Record.open(before.path), Record.open(after.path))["causes"]["new"]
    assert log == [VERIFYING] * 2  # once for each record, before the comparison


VERIFICATION_CACHE = "findings/promises.json"  # a line with its key and checksum, and a line with the violations


@pytest.fixture
def verified_healthy(tmp_path) -> Record:
    """Return a healthy record that has cached its verification."""
    record = record_with(tmp_path / "healthy", [])
    assert result_of(record) == "healthy"
    return record


def test_a_cached_verification_does_not_outlive_its_evidence(verified_healthy):
    assert verified_healthy.read_text(VERIFICATION_CACHE)
    WRONG_NAT_RULE(verified_healthy)
    assert result_of(Record.open(verified_healthy.path)) == "topology.translation"


def test_the_cached_verification_of_another_record_is_ignored(verified_healthy, tmp_path):
    broken = record_with(tmp_path / "broken", [WRONG_NAT_RULE])
    broken.write_text(VERIFICATION_CACHE, verified_healthy.read_text(VERIFICATION_CACHE))
    assert result_of(Record.open(broken.path)) == "topology.translation"


def test_a_cached_verification_that_was_edited_is_ignored(verified_healthy, tmp_path):
    broken = record_with(tmp_path / "broken", [WRONG_NAT_RULE])
    assert result_of(broken) == "topology.translation"
    key, _violations = broken.read_text(VERIFICATION_CACHE).splitlines(keepends=True)
    _key, no_violations = verified_healthy.read_text(VERIFICATION_CACHE).splitlines(keepends=True)

    broken.write_text(VERIFICATION_CACHE, key + no_violations)
    assert result_of(Record.open(broken.path)) == "topology.translation"
