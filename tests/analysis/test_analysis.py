"""The analysis from a record to its reports: repeatability, damaged and edited records, and crashes in our own code."""

from __future__ import annotations

import datetime
import errno
import os
import re
import shutil
import stat
import xml.etree.ElementTree as ET  # only parses our own output
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import mock

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.facts import SUBSYSTEMS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import causes, fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import check_config, host_facts, reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import CheckError, Evaluator
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write

DF_HEADER = "Filesystem 1024-blocks Used Available Capacity Mounted on\n"
DISK_KIB = 41152736
DISK_WITH_SPACE = f"/dev/sda1 {DISK_KIB} 9152736 30152736 24% /"
FULL_DISK = f"/dev/sda1 {DISK_KIB} {DISK_KIB} 0 100% /"
FULL_DISK_OF_ZK1 = ("underlay.resource.disk", "zk1")
DAY_OF_RUN = "2026-11-22"
# An operator's own check, which fails on every host that responded.
OWN_CHECK = {
    "id": "site.disk",
    "asserts": "No file system is more than a fifth full.",
    "subjects": "fleet.used_filesystems",
    "subject": {"kind": "disk"},
    "fails_when": "filesystem.used_ratio > 0.2",
    "message": "the disk is in use",
}


@pytest.fixture
def record(tmp_path: Path) -> Record:
    """Return a record with only the hosts' disk usage. The disk of zk1 is full, and compute3 was not reached."""
    groups = {"compute1": ["compute"], "compute2": ["compute"], "compute3": ["compute"], "zk1": ["zookeeper"]}
    manifest = {
        "kind": "troubleshoot",
        "started": f"{DAY_OF_RUN}T03:14:07+00:00",
        "finished": f"{DAY_OF_RUN}T03:14:55+00:00",
        "hosts": {host: {"groups": host_groups} for host, host_groups in groups.items()},
    }
    record = Record.create(tmp_path / "record", manifest)
    for host, disk in {"compute1": DISK_WITH_SPACE, "compute2": DISK_WITH_SPACE, "zk1": FULL_DISK}.items():
        df = Output("underlay.filesystems", exit_code=0, stdout=f"{DF_HEADER}{disk}\n")
        record.write_host_output(host, groups[host], 1, "complete", "", [df])
    record.write_host_output("compute3", groups["compute3"], 1, "not_reached", "ssh: timed out", [])
    return record


def root_findings(diagnosis: Diagnosis) -> list[tuple[str, str]]:
    """Return the check and the host of each cause's own findings."""
    return [(finding["check"], finding["subject"]["host"]) for cause in diagnosis["causes"] for finding in cause["findings"]]


def junit_report(analysis: Analysis) -> str:
    analysis.write_reports()
    return analysis.record.read_text("junit.xml")


def store_own_check(record: Record, check: dict[str, Any], file: str = "site.yml") -> None:
    record.update_manifest({"checks": [{"file": file, "checks": [check]}]})


def crash(*_arguments: object) -> None:
    raise ZeroDivisionError


# --- the same record gives the same result


def test_saved_findings_give_the_same_diagnosis_file_as_computed_ones(record: Record) -> None:
    Analysis.open(record.path).save_diagnosis()
    from_computed_findings = record.read_text("diagnosis.json")

    Analysis.open(record.path).save_diagnosis()
    assert record.read_text("diagnosis.json") == from_computed_findings


def test_a_copy_of_the_evidence_gives_the_same_diagnosis(record: Record, tmp_path: Path) -> None:
    copy = shutil.copytree(record.path, tmp_path / "elsewhere" / record.path.name)
    diagnosis = Analysis(record).diagnosis
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)
    assert Analysis.open(copy).diagnosis == diagnosis


def test_saved_findings_keep_bytes_that_are_not_utf_8(record: Record) -> None:
    device = b"/dev/caf\xe9".decode("utf-8", "surrogateescape")
    analysis = Analysis(record)
    next(analysis.findings.reported("underlay.resource.disk")).values["device"] = device
    analysis.save_findings()

    saved = next(Analysis.open(record.path).findings.reported("underlay.resource.disk"))
    assert saved.values["device"] == device


def test_the_topology_is_built_once_until_its_evidence_changes(tmp_path: Path) -> None:
    fleet_state, _expected = generate.fleet(100, "v5", seed=1, laid=())
    record = write.write(fleet_state, tmp_path / "record")
    topology = Analysis(record).topology
    assert len(topology.origin.readers) > 1, "the fleet needs a second source to fall back to"
    assert topology.origin.source == "nsdb"
    assert Analysis(record).topology is topology

    record.forget_outputs(topology.origin.host, ["topology.nsdb"])
    assert Analysis(record).topology.origin.source == "api"


@pytest.mark.parametrize(
    ("host_count", "generation", "faults"),
    [
        pytest.param(14, "v5", ("S01", "S40"), id="a pulled cable and a broken Cassandra node"),
        pytest.param(30, "legacy", ("S35",), id="a lost quorum"),
        pytest.param(60, "v5", ("S38b", "C01"), id="a backlog, a pulled cable and a stopped ZooKeeper"),
    ],
)
def test_counting_the_passes_gives_the_same_result_as_keeping_them(tmp_path: Path, host_count: int, generation: str, faults: tuple) -> None:
    fleet_state, _expected = generate.fleet(host_count, generation, 7, faults)
    record = write.write(fleet_state, tmp_path / "record", lose=0.02)
    counting, keeping = Analysis(record), Analysis(record, keeps_passes=True)
    assert not counting.findings.has_all_passes
    assert counting.diagnosis == keeping.diagnosis
    assert junit_report(counting) == junit_report(keeping)

    kept = Counter((finding.check, finding.status) for finding in keeping.findings)
    counts_by_check = {check: counts for results in counting.findings.by_role.values() for check, counts in results.counts.items()}
    assert kept == {(check, status): number for check, counts in counts_by_check.items() for status, number in counts.items()}


# --- the diagnosis and its reports


def test_the_saved_diagnosis_follows_its_schema(record: Record) -> None:
    Analysis(record).save_diagnosis()
    jsonschema.validate(record.read_json("diagnosis.json"), schema_of(Diagnosis))


def test_each_report_shows_the_fault(record: Record) -> None:
    assert Analysis(record).write_reports() == []
    assert "100% full" in record.read_text("screen.txt")
    assert FULL_DISK in record.read_text("report.html")
    assert ET.fromstring(record.read_text("junit.xml")).get("failures") != "0"


def test_the_report_describes_a_value_that_a_fleet_fact_takes_from_a_host(record: Record) -> None:
    """The check reads fleet.used_filesystems, but the description of used_ratio is among the facts of hosts."""
    Analysis(record).write_reports()
    assert "The fraction of non-reserved space in use" in record.read_text("report.html")


def test_only_the_owner_can_read_the_results(record: Record) -> None:
    analysis = Analysis(record)
    analysis.save_diagnosis()
    analysis.write_reports()
    group_or_others = stat.S_IRWXG | stat.S_IRWXO
    assert [path for path in record.path.rglob("*") if path.stat().st_mode & group_or_others] == []


def test_an_unresponsive_host_is_listed_with_the_reason(record: Record) -> None:
    coverage = Analysis(record).diagnosis["coverage"]
    [incomplete] = coverage["hosts"]["incomplete"]
    assert (incomplete["host"], incomplete["state"], incomplete["reason"]) == ("compute3", "not_reached", "ssh: timed out")
    assert coverage["unread"] == []


def test_a_host_whose_bindings_were_not_read_has_no_missing_binding(tmp_path: Path) -> None:
    """Above a thousand hosts, most lists of bindings are not read."""
    fleet_state, _expected = generate.fleet(8, "legacy", seed=3)
    record = write.write(fleet_state, tmp_path / "record", tries_nsdb=False)
    list_of_bindings = re.compile(r"### /hosts/[^/]+/ports\n[^#]*interfaceName[^#]*")
    for path in record.path.glob("hosts/*/topology.evidence"):
        text, removed = list_of_bindings.subn("", path.read_text(), count=1)
        assert removed
        path.write_text(text)
    assert root_findings(Analysis(record).diagnosis) == []


# --- the manifest


def test_an_interrupted_run_is_not_healthy(tmp_path: Path) -> None:
    fleet_state, _expected = generate.fleet(6, "v5", seed=3)
    record = write.write(fleet_state, tmp_path / "record")
    assert Analysis(record).save_diagnosis()["verdict"]["outcome"] == "healthy"

    record.update_manifest({"finished": None})
    assert Analysis(record).diagnosis["verdict"]["outcome"] == "incomplete"


def test_a_waiver_applies_until_the_day_of_the_run(record: Record) -> None:
    """The full disk of zk1 fails two checks. The waiver of the cause also covers its symptom, zookeeper.disk."""
    record.update_manifest({"waivers": [{"check": "underlay.resource.*", "host": "zk1", "reason": "known", "until": DAY_OF_RUN}]})
    on_its_last_day = Analysis(record).save_diagnosis()
    assert [finding["check"] for finding in on_its_last_day["waived"]] == ["underlay.resource.disk", "zookeeper.disk"]
    assert root_findings(on_its_last_day) == []

    record.update_manifest({"started": "2026-11-23T00:00:00+00:00"})
    assert FULL_DISK_OF_ZK1 in root_findings(Analysis(record).diagnosis)


def test_waivers_expire_by_today_if_the_run_has_no_date(record: Record) -> None:
    record.update_manifest({"started": "yesterday"})
    today = datetime.datetime.now(datetime.UTC).date()
    assert abs(Analysis(record).config.today - today) <= datetime.timedelta(days=1)  # midnight may pass


def test_saved_findings_do_not_outlive_a_waiver_if_the_run_has_no_date(record: Record) -> None:
    waiver = {"check": "underlay.resource.*", "host": "zk1", "reason": "known", "until": DAY_OF_RUN}
    record.update_manifest({"started": None, "waivers": [waiver]})
    last_day = datetime.date.fromisoformat(DAY_OF_RUN)
    with mock.patch.object(check_config, "day_of", return_value=last_day):
        assert root_findings(Analysis(record).save_diagnosis()) == []

    with mock.patch.object(check_config, "day_of", return_value=last_day + datetime.timedelta(days=1)):
        assert FULL_DISK_OF_ZK1 in root_findings(Analysis(record).diagnosis)


def test_only_the_known_roles_of_the_manifest_are_evaluated(record: Record) -> None:
    record.update_manifest({"roles": ["underlay", "no such role", 3]})
    checks = Analysis(record).diagnosis["counts"]["by_check"]
    assert {check.partition(".")[0] for check in checks} == {"underlay"}


def test_no_suggested_command_uses_an_inventory_from_inside_the_record(record: Record) -> None:
    record.update_manifest({"given": {"inventory": ["production", str(record.path / "theirs.yml")]}})
    command = Analysis(record).diagnosis["next"][0]["action"]
    assert "-i production" in command
    assert "theirs.yml" not in command


def test_a_check_in_the_manifest_is_evaluated_even_if_its_file_name_leaves_the_directory(record: Record) -> None:
    store_own_check(record, OWN_CHECK, file="../../site.yml")
    assert ("site.disk", "compute1") in root_findings(Analysis(record).diagnosis)


def test_the_proof_of_a_check_in_the_manifest_is_filled_in_from_the_facts(record: Record) -> None:
    store_own_check(record, {**OWN_CHECK, "report": {"proof": {"run": "echo {filesystem.size_bytes}"}}})
    assert f"echo {DISK_KIB * 1024}" in str(Analysis(record).diagnosis["causes"])


@pytest.mark.parametrize(
    ("mistake", "named"),
    [
        ({"fails_when": "filesystem.used_ration > 0.2"}, "used_ration"),
        ({"explains": [{"checks": ["agent.gone"], "join": "same", "because": "It was removed."}]}, "agent.gone"),
        ({"report": {"proof": {"run": "echo {size_bytes}"}}}, 'did you mean "filesystem.size_bytes"'),
    ],
    ids=["a misspelt field", "an edge to an unknown check", "a proof with an unknown field"],
)
def test_a_wrong_check_in_the_manifest_is_refused_with_a_way_out(record: Record, mistake: dict[str, Any], named: str) -> None:
    """The message names the mistake, and midonet_rules=ours, which analyses the record without its own checks."""
    store_own_check(record, {**OWN_CHECK, **mistake})
    with pytest.raises(CheckError, match=f"midonet_rules=ours: site.yml.*{named}"):
        Analysis(record).save_diagnosis()


# --- edited and damaged records


def test_edited_evidence_outdates_the_saved_findings(record: Record) -> None:
    """Users test a hypothesis by editing the evidence."""
    assert FULL_DISK_OF_ZK1 in root_findings(Analysis(record).save_diagnosis())

    evidence = record.path / "hosts/zk1/underlay.evidence"
    evidence.write_text(evidence.read_text().replace(FULL_DISK, DISK_WITH_SPACE))
    assert FULL_DISK_OF_ZK1 not in root_findings(Analysis.open(record.path).diagnosis)


def cut_in_half(path: Path) -> None:
    content = path.read_bytes()
    path.write_bytes(content[: len(content) // 2])


@pytest.mark.parametrize(
    ("file", "damage"),
    [
        ("manifest.json", cut_in_half),
        ("manifest.json", Path.unlink),
        ("hosts/zk1/host.json", cut_in_half),
        ("hosts/compute1/underlay.evidence", cut_in_half),
    ],
)
def test_a_damaged_record_still_shows_its_fault_and_reports_the_damage(record: Record, file: str, damage: Callable[[Path], None]) -> None:
    Analysis(record).save_diagnosis()
    damage(record.path / file)

    diagnosis = Analysis.open(record.path).save_diagnosis()
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)
    assert diagnosis["coverage"]["unread"]
    assert Analysis.open(record.path).diagnosis == diagnosis, "the saved findings must remember the damage"


def test_damaged_saved_findings_are_silently_computed_again(record: Record) -> None:
    diagnosis = Analysis(record).save_diagnosis()
    cut_in_half(record.path / "findings/checks.json")
    assert Analysis.open(record.path).diagnosis == diagnosis


def test_a_host_with_a_directory_in_place_of_its_evidence_is_still_listed(record: Record) -> None:
    (record.path / "hosts/stray/a.evidence").mkdir(parents=True)
    assert "stray" in Record.open(record.path).hosts()


@pytest.mark.parametrize("error_number", [errno.ENOSPC, errno.EACCES], ids=["full disk", "read-only"])
def test_a_record_that_cannot_be_written_is_still_diagnosed(record: Record, error_number: int) -> None:
    with mock.patch.object(record.files, "write", side_effect=OSError(error_number, os.strerror(error_number))):
        diagnosis = Analysis(record).save_diagnosis()
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)


# --- crashes of our own code


def test_a_crash_in_one_hosts_facts_spares_the_other_hosts(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    real = host_facts.facts.groups_without_agent

    def crash_on_compute1(outputs, host):
        return crash() if host["name"] == "compute1" else real(outputs, host)

    monkeypatch.setattr(host_facts.facts, "groups_without_agent", crash_on_compute1)
    diagnosis = Analysis(record).diagnosis
    [error] = diagnosis["tool_errors"]
    assert error.startswith("facts of compute1: ZeroDivisionError")
    assert diagnosis["verdict"]["tool_failed"]
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)


def test_a_crash_in_one_subsystem_is_an_internal_error(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(SUBSYSTEMS["links"], "build", crash)
    diagnosis = Analysis(record).diagnosis
    assert any(error.startswith("facts of compute1, links: ZeroDivisionError") for error in diagnosis["tool_errors"])
    assert diagnosis["verdict"]["tool_failed"]


def assert_crash_is_reported_and_checks_went_on(diagnosis: Diagnosis) -> None:
    assert any("ZeroDivisionError" in error for error in diagnosis["tool_errors"])
    assert diagnosis["verdict"]["tool_failed"]
    assert len(diagnosis["counts"]["by_check"]) > 40  # many checks still have results


def test_a_crash_in_the_fleet_facts_spares_the_checks_of_hosts(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fleet.builders, "index_hosts", crash)
    assert_crash_is_reported_and_checks_went_on(Analysis(record).diagnosis)


def test_a_crash_in_one_check_spares_the_others(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    real = Evaluator.evaluate
    monkeypatch.setattr(Evaluator, "evaluate", lambda self, check: crash() if check.id == "underlay.link.carrier" else real(self, check))
    diagnosis = Analysis(record).diagnosis
    assert_crash_is_reported_and_checks_went_on(diagnosis)
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)


def test_after_a_crash_in_finding_causes_each_failure_is_a_cause(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(causes, "find", crash)
    diagnosis = Analysis(record).diagnosis
    assert_crash_is_reported_and_checks_went_on(diagnosis)
    assert FULL_DISK_OF_ZK1 in root_findings(diagnosis)


def test_a_crash_in_one_report_spares_the_others_and_is_saved_in_the_diagnosis(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", crash)
    [error] = Analysis(record).write_reports()
    assert error.startswith("report.html: ZeroDivisionError")
    assert (record.path / "junit.xml").exists()

    saved = record.read_json("diagnosis.json")
    assert saved["tool_errors"] == [error]
    assert saved["verdict"]["tool_failed"]


def test_a_crash_during_collection_is_taken_from_the_error_log(record: Record) -> None:
    summary = "collect for compute1: KeyError: 'x' (a.py line 3)"
    record.write_text("errors.log", f"==== {DAY_OF_RUN}T03:14:09Z {summary}\nTraceback …\n")
    assert Analysis(record).diagnosis["tool_errors"] == [summary]
