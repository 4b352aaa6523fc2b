"""The analysis from a record to its reports: repeatability, damaged and edited records, and crashes in our own code."""

from __future__ import annotations

import datetime
import errno
import json
import re
import shutil
import sys
import xml.etree.ElementTree as ET  # only parses our own output
from collections import Counter
from pathlib import Path

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.facts import SUBSYSTEMS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import causes, fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import check_config, host_facts, reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import CheckError, Evaluator
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.types import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.cache import Cache
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

sys.path.insert(0, str(Path(__file__).parents[3] / "testbed"))
from simulator import generate, write

DERIVED = ("diagnosis.json", "report.html", "report.md", "affected.csv", "junit.xml", "screen.txt", "findings")
HEAD = "Filesystem 1024-blocks Used Available Capacity Mounted on\n"
HEALTHY = HEAD + "/dev/sda1 41152736 9152736 30152736 24% /\n"
FULL = HEAD + "/dev/sda1 41152736 41152736 0 100% /\n"
HOSTS = {
    "compute1": ["compute"],
    "compute2": ["compute"],
    "compute3": ["compute"],
    "zk1": ["zookeeper"],
}


def make(path: Path, **manifest) -> Record:
    started = {"started": "2026-11-22T03:14:07+00:00", "finished": "2026-11-22T03:14:55+00:00"}
    hosts = {name: {"groups": groups} for name, groups in HOSTS.items()}
    record = Record.create(path, {"kind": "troubleshoot", **started, "hosts": hosts, **manifest})
    for name, groups in HOSTS.items():
        if name == "compute3":
            record.write_host_output(name, groups, 1, "not_reached", "ssh: timed out", [])
        else:
            df = FULL if name == "zk1" else HEALTHY
            record.write_host_output(name, groups, 1, "complete", "", [Output("underlay.filesystems", exit_code=0, stdout=df)])
    return record


@pytest.fixture
def record(tmp_path: Path) -> Record:
    return make(tmp_path / "record")


def without_derived(record: Record, target: Path) -> Record:
    """Copy a record without the files that the analysis derived from it."""
    shutil.copytree(record.path, target)
    for name in DERIVED:
        path = target / name
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)
    return Record.open(target)


def roots(diagnosis: dict) -> list[tuple[str, str]]:
    return [(one["check"], one["subject"]["host"]) for cause in diagnosis["causes"] for one in cause["findings"]]


def junit_report(analysis: Analysis) -> str:
    analysis.write_reports()
    return analysis.record.read_text("junit.xml")


def test_stored_findings_keep_bytes_that_are_not_utf_8(record: Record) -> None:
    evaluated = Analysis(record).findings.by_role["underlay"]
    evaluated.findings["underlay.resource.disk"][0].values["device"] = "/dev/caf\udce9"
    Cache(record, "underlay", type(evaluated), "key").write(evaluated)
    assert Cache(record, "underlay", type(evaluated), "key").read() == evaluated
    assert Cache(record, "underlay", type(evaluated), "another key").read() is None


@pytest.fixture(scope="module")
def with_several_api_hosts(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return write.write(generate.fleet(100, "v5", 1, (), ())[0], tmp_path_factory.mktemp("fleet") / "record").path


def test_the_topology_is_built_once_until_its_evidence_changes(with_several_api_hosts: Path, tmp_path: Path) -> None:
    record = Record.open(Path(shutil.copytree(with_several_api_hosts, tmp_path / "record")))
    topology = host_facts.topology_of(record)
    assert len(topology.origin.readers) > 1 and host_facts.topology_of(record) is topology
    record.forget_outputs(topology.origin.host, ["topology.nsdb"])
    assert (topology.origin.source, host_facts.topology_of(record).origin.source) == ("nsdb", "api")


def test_computed_and_saved_findings_give_the_same_diagnosis_file(record: Record, tmp_path: Path) -> None:
    Analysis.open(record.path).save_diagnosis()
    live = (record.path / "diagnosis.json").read_bytes()
    Analysis.open(record.path).save_diagnosis()
    assert (record.path / "diagnosis.json").read_bytes() == live
    copy = without_derived(record, tmp_path / "copy")
    Analysis(copy).save_diagnosis()
    named = f"midonet_record={record.path.name}".encode()  # in the commands to paste
    assert (copy.path / "diagnosis.json").read_bytes().replace(b"midonet_record=copy", named) == live
    assert ("underlay.resource.disk", "zk1") in roots(json.loads(live))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("hosts", "generation", "faults"), [(14, "v5", ("S01", "S40")), (30, "legacy", ("S35",)), (60, "v5", ("S38b", "C01"))]
)
def test_counting_gives_the_diagnosis_of_every_finding(tmp_path: Path, hosts: int, generation: str, faults: tuple[str, ...]) -> None:
    """Causes and reports need no passed or skipped subjects, or their values, beyond those that are kept for them."""
    made, _expected = generate.fleet(hosts, generation, 7, faults)
    write.write(made, tmp_path / "record", lose=0.02)
    record = Record.open(tmp_path / "record")
    counting, listing = Analysis(record), Analysis(record, keeps_passes=True)
    assert not counting.findings.has_all_passes
    assert counting.diagnosis == listing.diagnosis
    assert junit_report(counting) == junit_report(listing)

    listed = Counter((finding.check, finding.status) for finding in listing.findings)
    counts_by_check = {check: counts for results in counting.findings.by_role.values() for check, counts in results.counts.items()}
    assert listed == {(check, status): number for check, counts in counts_by_check.items() for status, number in counts.items()}


def test_no_command_uses_an_inventory_from_inside_the_record(record: Record) -> None:
    record.update_manifest({"given": {"inventory": ["production", str(record.path / "theirs.yml")]}})
    command = Analysis(record).save_diagnosis()["next"][0]["action"]
    assert "-i production" in command and "theirs.yml" not in command


def test_a_binding_list_that_was_not_read_lacks_nothing(tmp_path: Path) -> None:
    """Above a thousand hosts, most binding lists are not read."""
    record = write.write(generate.fleet(8, "legacy", 3)[0], tmp_path / "record", tries_nsdb=False)
    for path in record.path.glob("hosts/*/topology.evidence"):
        text, removed = re.subn(r"### /hosts/[^/]+/ports\n[^#]*interfaceName[^#]*", "", path.read_text(), count=1)
        assert removed
        path.write_text(text)
    assert roots(Analysis(record).save_diagnosis()) == []


def test_an_interrupted_run_is_not_healthy(tmp_path: Path) -> None:
    record = write.write(generate.fleet(6, "v5", 3)[0], tmp_path / "record")
    assert Analysis(record).save_diagnosis()["verdict"]["outcome"] == "healthy"
    record.update_manifest({"finished": None})
    assert Analysis(record).save_diagnosis()["verdict"]["outcome"] == "incomplete"


def test_everything_follows_its_schema(record: Record) -> None:
    analysis = Analysis(record)
    analysis.save_diagnosis()
    assert analysis.write_reports() == []
    jsonschema.validate(json.loads((record.path / "diagnosis.json").read_text()), schema_of(Diagnosis))
    assert "100% full" in (record.path / "screen.txt").read_text()
    assert "41152736 41152736 0 100% /" in (record.path / "report.html").read_text()
    assert ET.parse(record.path / "junit.xml").getroot().get("failures") != "0"
    for path in record.path.rglob("*"):
        assert path.stat().st_mode & 0o077 == 0, path


def test_an_edit_is_noticed(record: Record) -> None:
    """Users test a hypothesis by editing the evidence."""
    before = Analysis(record).save_diagnosis()
    evidence = record.path / "hosts/zk1/underlay.evidence"
    evidence.write_text(evidence.read_text().replace("41152736 0 100%", "9152736 30152736 24%"))
    after = Analysis.open(record.path).save_diagnosis()
    assert ("underlay.resource.disk", "zk1") in roots(before)
    assert ("underlay.resource.disk", "zk1") not in roots(after)


def test_the_manifest_decides(record: Record) -> None:
    waiver = {"check": "underlay.resource.*", "host": "zk1", "reason": "known", "until": "2026-11-22"}
    record.update_manifest({"waivers": [waiver]})
    diagnosis = Analysis(record).save_diagnosis()
    assert [one["check"] for one in diagnosis["waived"]] == ["underlay.resource.disk", "zookeeper.disk"]
    assert roots(diagnosis) == []
    record.update_manifest({"started": "2026-11-23T00:00:00+00:00"})  # the waiver ended the day before
    assert ("underlay.resource.disk", "zk1") in roots(Analysis(record).save_diagnosis())


def test_an_operators_own_checks(record: Record) -> None:
    own = {
        "id": "site.disk.any",
        "asserts": "No file system is more than a fifth full.",
        "layer": "underlay",
        "subjects": "facts.filesystems",
        "subject": {"kind": "filesystem", "name": "mount"},
        "fails_when": "used_ratio > 0.2",
        "message": "{mount} is used",
    }
    record.update_manifest({"checks": [{"file": "../../site.yml", "checks": [own]}]})
    assert ("site.disk.any", "compute1") in roots(Analysis(record).save_diagnosis())
    record.update_manifest({"checks": [{"file": "site.yml", "checks": [{**own, "fails_when": "used_ration > 0.2"}]}]})
    with pytest.raises(CheckError, match="used_ration"):
        Analysis(record).save_diagnosis()


def test_hosts_that_are_unresponsive_are_told(record: Record) -> None:
    diagnosis = Analysis(record).save_diagnosis()
    assert [(one["host"], one["state"], one["reason"]) for one in diagnosis["coverage"]["hosts"]["incomplete"]] == [
        ("compute3", "not_reached", "ssh: timed out")
    ]
    assert diagnosis["coverage"]["unread"] == []


@pytest.mark.parametrize("damage", ["manifest", "host", "evidence", "everything derived", "no manifest"])
def test_a_damaged_record_is_still_evaluated(record: Record, damage: str) -> None:
    Analysis(record).save_diagnosis()
    files = {
        "manifest": ["manifest.json"],
        "host": ["hosts/zk1/host.json"],
        "evidence": ["hosts/compute1/underlay.evidence"],
        "everything derived": ["findings/checks.json"],
    }
    for name in files.get(damage, []):
        path = record.path / name
        path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])
    if damage == "no manifest":
        (record.path / "manifest.json").unlink()
    first = Analysis.open(record.path).save_diagnosis()
    assert ("underlay.resource.disk", "zk1") in roots(first)
    assert bool(first["coverage"]["unread"]) == (damage != "everything derived")
    assert Analysis.open(record.path).save_diagnosis() == first


def test_a_crash_in_facts_spares_the_rest(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(outputs, host):
        if host["name"] == "compute1":
            raise ZeroDivisionError("division by zero")
        return real(outputs, host)

    real = host_facts.facts.groups_without_agent
    monkeypatch.setattr(host_facts.facts, "groups_without_agent", broken)
    diagnosis = Analysis(record).save_diagnosis()
    assert diagnosis["verdict"]["tool_failed"]
    (error,) = diagnosis["tool_errors"]
    assert error.startswith("facts of compute1: ZeroDivisionError")
    assert ("underlay.resource.disk", "zk1") in roots(diagnosis)


def test_a_crash_in_one_subsystem_is_the_tools(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(evidence):
        raise KeyError("mtu")

    monkeypatch.setattr(SUBSYSTEMS["links"], "build", broken)
    diagnosis = Analysis(record).save_diagnosis()
    assert diagnosis["verdict"]["tool_failed"]
    assert any(error.startswith("facts of compute1, links: KeyError") for error in diagnosis["tool_errors"])


@pytest.mark.parametrize("where", ["fleet.build", "causes.find", "evaluation"])
def test_a_crash_further_on_is_told(record: Record, monkeypatch: pytest.MonkeyPatch, where: str) -> None:
    if where == "fleet.build":
        monkeypatch.setattr(fleet.builders, "index_hosts", lambda *_: 1 / 0)
    elif where == "causes.find":
        monkeypatch.setattr(causes, "find", lambda *_: 1 / 0)
    else:
        real = Evaluator.evaluate
        monkeypatch.setattr(Evaluator, "evaluate", lambda self, check: 1 / 0 if check.id == "underlay.link.carrier" else real(self, check))
    diagnosis = Analysis(record).save_diagnosis()
    assert diagnosis["verdict"]["tool_failed"]
    assert any("ZeroDivisionError" in error for error in diagnosis["tool_errors"])
    if where != "fleet.build":  # that disk's check needs fleet facts
        assert ("underlay.resource.disk", "zk1") in roots(diagnosis)
    assert len(diagnosis["counts"]["by_check"]) > 40


def test_a_report_that_breaks_spares_the_others(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", lambda *_: 1 / 0)
    analysis = Analysis(record)
    (failed,) = analysis.write_reports()
    assert failed.startswith("report.html: ZeroDivisionError")
    assert (record.path / "junit.xml").exists()
    told = json.loads((record.path / "diagnosis.json").read_text())
    assert told["verdict"]["tool_failed"]
    assert told["tool_errors"] == [failed]


def test_a_full_disk_keeps_nothing_from_the_screen(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_path: str, data: bytes) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(record.files, "write", full)
    assert ("underlay.resource.disk", "zk1") in roots(Analysis(record).save_diagnosis())


def test_collection_errors_are_reported(record: Record) -> None:
    (record.path / "errors.log").write_text("==== 2026-11-22T03:14:09Z collect for compute1: KeyError: 'x' (a.py line 3)\nTraceback …\n")
    diagnosis = Analysis(record).save_diagnosis()
    assert diagnosis["tool_errors"] == ["collect for compute1: KeyError: 'x' (a.py line 3)"]


def test_a_record_that_cannot_be_written_can_be_evaluated(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*path, data):
        raise PermissionError(13, "Permission denied")

    read_only = Record.open(record.path)
    monkeypatch.setattr(read_only.files, "write", refuse)
    assert any(one.status == "fail" for one in Analysis(read_only).findings.by_role["underlay"])
    assert not (record.path / "findings").exists()


def test_without_a_date_the_day_is_today(tmp_path: Path) -> None:
    nameless = make(tmp_path / "nameless", started="yesterday")
    assert abs((check_config.day_of(nameless) - datetime.datetime.now(datetime.timezone.utc).date()).days) <= 1


def test_roles_of_the_manifest(record: Record) -> None:
    record.update_manifest({"roles": ["underlay", "no such role", 3]})
    diagnosis = Analysis(record).save_diagnosis()
    assert {check.split(".")[0] for check in diagnosis["counts"]["by_check"]} == {"underlay"}


def test_the_report_describes_the_values_of_a_views_source(record: Record) -> None:
    Analysis(record).write_reports()
    assert "The fraction of non-reserved space in use" in (record.path / "report.html").read_text()


def test_a_stale_edge_of_an_own_check_names_the_fix(record: Record) -> None:
    own = {"id": "site.disk", "asserts": "Disks are empty.", "subjects": "fleet.used_filesystems", "subject": {"kind": "disk"}}
    own |= {"fails_when": "filesystem.used_ratio > 0.2", "message": "it is used"}
    own |= {"explains": [{"checks": ["agent.gone"], "join": "same", "because": "It was removed."}]}
    record.update_manifest({"checks": [{"file": "site.yml", "checks": [own]}]})
    with pytest.raises(CheckError, match=r"midonet_rules=ours: 1-site.yml.*agent.gone"):
        Analysis(record).save_diagnosis()


def test_a_directory_in_place_of_evidence_is_no_crash(record: Record) -> None:
    (record.path / "hosts/stray/a.evidence").mkdir(parents=True)
    assert "stray" in Record.open(record.path).hosts()


def test_a_proof_names_the_field_of_a_views_source(record: Record) -> None:
    def diagnose_with(command: str) -> dict:
        own = {"id": "site.disk", "asserts": "Disks are empty.", "subjects": "fleet.used_filesystems", "subject": {"kind": "disk"}}
        own |= {"fails_when": "filesystem.used_ratio > 0.2", "message": "it is used", "report": {"proof": {"run": command}}}
        record.update_manifest({"checks": [{"file": "site.yml", "checks": [own]}]})
        return Analysis(record).save_diagnosis()

    assert f"echo {41152736 * 1024}" in str(diagnose_with("echo {filesystem.size_bytes}"))
    with pytest.raises(CheckError, match=r'midonet_rules=ours: 1-site.yml.*did you mean "filesystem.size_bytes"'):
        diagnose_with("echo {size_bytes}")
