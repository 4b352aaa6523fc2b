"""Test the record on disk: hostile names, damaged or malicious files, and concurrent access."""

from __future__ import annotations

import json
import multiprocessing
import os
import stat
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import record as module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record, RecordError
from hypothesis import given
from hypothesis import strategies as st

HOSTILE_NAMES = [
    "compute1",
    "Compute1",
    "COMPUTE1",
    "rack1.compute1.example",
    "../../etc/passwd",
    "..",
    ".",
    ".hidden",
    "dot.",
    "",
    "/",
    "a/b",
    "a\\b",
    "nul\x00byte",
    "new\nline",
    "%41",
    "A",
    "~",
    "ünïcode-主机",
    "e\u0301",
    "\u00e9",
    "\udcff",
    "x" * 300,
    "x" * 299 + "y",
    "[fe80::1%eth0]",
    "con",
    "-rf",
    "host.json",
]


def output(command_id: str = "underlay.ip_link", stdout: str = "1: lo\n", round: int = 1) -> Output:
    return Output(
        command_id=command_id,
        round=round,
        state="ok",
        exit_code=0,
        duration_ms=4,
        stdout=stdout,
        stderr="",
        truncated=False,
        reason="",
        started="2026-11-22T03:14:07Z",
    )


def manifest(*hosts: str) -> dict:
    return {
        "kind": "troubleshoot",
        "started": "2026-11-22T03:14:07+00:00",
        "hosts": {host: {"groups": ["compute"], "address": "192.0.2.1"} for host in hosts},
    }


@pytest.fixture
def record(tmp_path: Path) -> Record:
    """Return a record of two hosts. compute1 has answered two commands in round 1, and compute2 has no output.

    A host's `rounds` has the rounds that gave output, each with the reason why it is incomplete, or "".
    """
    created = Record.create(tmp_path / "records" / "one", manifest("compute1", "compute2"))
    clock = {"skew_s": 0.5, "skew_error_s": 0.1}
    created.write_host_output("compute1", ["compute"], 1, "complete", "", [output(), output("agent.config", "x")], clock)
    return created


def test_hostile_names_become_distinct_directories_even_if_the_file_system_ignores_case(tmp_path: Path) -> None:
    safe = [names.safe_name(name) for name in HOSTILE_NAMES]
    assert len({name.lower() for name in safe}) == len(HOSTILE_NAMES)
    for name in safe:
        assert names.is_safe(name)
        assert (tmp_path / name).parent == tmp_path
        (tmp_path / name).mkdir()


def test_an_ordinary_host_name_is_its_own_directory_name() -> None:
    assert names.safe_name("gateway-1.example") == "gateway-1.example"


@given(st.text(max_size=9))
def test_short_names_can_be_read_back(name: str) -> None:
    assert names.name_of(names.safe_name(name)) == name


@pytest.mark.parametrize("directory", ["", ".", "..", "a/b", "/etc", "a\x00", "A", "ü", ".a", "~a", "x" * 200])
def test_paths_hidden_names_capitals_and_long_names_are_no_safe_directory_names(directory: str) -> None:
    assert not names.is_safe(directory)


@pytest.mark.parametrize("damage", ["nothing", "manifest", "manifest and host.json"])
def test_hosts_with_hostile_names_are_read_back_even_without_the_files_that_list_them(tmp_path: Path, damage: str) -> None:
    written = Record.create(tmp_path / "record", manifest(*HOSTILE_NAMES))
    for name in HOSTILE_NAMES:
        written.write_host_output(name, ["compute"], 1, "complete", "", [output(stdout=name)])
    if "manifest" in damage:
        (written.path / "manifest.json").write_text('{"hosts": {"comp')
    if "host.json" in damage:
        for file in written.path.glob("hosts/*/host.json"):
            file.unlink()

    read = Record.open(written.path)
    assert read.hosts() == sorted(HOSTILE_NAMES)
    for name in HOSTILE_NAMES:
        assert read.outputs(name)["underlay.ip_link", 1].stdout == name
        assert read.host(name).state == ("partial" if "host.json" in damage else "complete")
    assert [path.name for path in tmp_path.iterdir()] == ["record"]


def test_the_manifest_and_host_json_have_exactly_these_keys(record: Record) -> None:
    planned = {name: {"groups": ["compute"], "address": "192.0.2.1", "directory": name} for name in ("compute1", "compute2")}
    assert record.read_json("manifest.json") == {**manifest(), "format": 2, "hosts": planned}
    assert record.read_json("hosts/compute1/host.json") == {
        "skipped": [],
        "excluded": [],
        "recorded_at": None,
        "format": 2,
        "name": "compute1",
        "groups": ["compute"],
        "state": "complete",
        "reason": "",
        "rounds": [{"round": 1, "state": "complete", "reason": ""}],
        "clock": {"skew_s": 0.5, "skew_error_s": 0.1},
        "generation": None,
    }


def test_an_invalid_field_of_a_host_is_reported_and_the_rest_is_read(record: Record) -> None:
    path = "hosts/compute1/host.json"
    record.write_json(path, {**record.read_json(path), "state": 1, "clock": {"skew_s": "x", "skew_error_s": 0.1}})
    entry = record.host("compute1")
    assert (entry.state, entry.rounds, entry.clock) == ("partial", {1: ""}, {"skew_error_s": 0.1})
    assert record.problems == [f"{path}: clock.skew_s: is text, not a number", f"{path}: state: is a number, not text"]


def test_only_the_owner_can_read_a_record(record: Record) -> None:
    assert stat.S_IMODE(record.path.stat().st_mode) == 0o700
    for path in record.path.rglob("*"):
        assert stat.S_IMODE(path.stat().st_mode) == (0o700 if path.is_dir() else 0o600), path


def test_a_host_is_read_back_with_its_groups_state_and_clock(record: Record) -> None:
    read = Record.open(record.path)
    host = read.host("compute1")
    assert (host.groups, host.state, host.rounds) == (("compute",), "complete", {1: ""})
    assert host.clock == {"skew_s": 0.5, "skew_error_s": 0.1}
    assert read.problems == []


def test_a_planned_host_without_output_was_not_reached(record: Record) -> None:
    read = Record.open(record.path)
    host = read.host("compute2")
    assert (host.groups, host.state) == (("compute",), "not_reached")
    assert "has no output from it" in host.reason
    assert read.outputs("compute2") == {}
    assert read.problems == []


def test_the_generation_that_the_collector_saw_is_kept(record: Record) -> None:
    assert record.host("compute1").generation is None
    record.write_host_output("compute1", ["compute"], 1, "complete", "", [], generation="v5")
    record.write_host_output("compute1", ["compute"], 2, "not_reached", "ssh: timed out", [])
    assert Record.open(record.path).host("compute1").generation == "v5"


def test_the_legacy_generation_is_read_back(record: Record) -> None:
    record.write_host_output("compute1", ["compute"], 1, "complete", "", [], generation="legacy")
    assert Record.open(record.path).host("compute1").generation == "legacy"


def test_a_host_that_misses_round_2_is_partial_and_keeps_what_round_1_gave(record: Record) -> None:
    record.write_host_output("compute1", ["compute"], 2, "not_reached", "ssh: timed out", [])
    host = record.host("compute1")
    assert (host.state, host.reason, host.rounds) == ("partial", "round 2: ssh: timed out", {1: ""})
    assert host.clock["skew_s"] == 0.5


def test_a_round_that_is_repeated_successfully_makes_the_host_complete(record: Record) -> None:
    record.write_host_output("compute1", ["compute"], 2, "not_reached", "ssh: timed out", [])
    assert record.host("compute1").state == "partial"
    record.write_host_output("compute1", ["compute"], 2, "complete", "", [output(round=2)])
    assert record.host("compute1").state == "complete"
    assert set(record.outputs("compute1")) == {("underlay.ip_link", 1), ("underlay.ip_link", 2), ("agent.config", 1)}


def test_a_host_that_fails_in_every_round_has_that_reason_once(record: Record) -> None:
    record.write_host_output("compute2", ["compute"], 1, "failed", "garbage", [])
    record.write_host_output("compute2", ["compute"], 2, "failed", "garbage", [])
    assert (record.host("compute2").state, record.host("compute2").reason) == ("failed", "garbage")


def write_two_rounds(path: Path, number: int) -> None:
    writer = Record.for_writing(path)
    for round in (1, 2):
        writer.write_host_output(f"host{number}", ["compute"], round, "complete", "", [output(stdout=f"{number}\n" * 1000, round=round)])


def test_several_processes_can_write_their_hosts_at_once(tmp_path: Path) -> None:
    path = Record.create(tmp_path / "record", manifest()).path
    workers = [multiprocessing.get_context("fork").Process(target=write_two_rounds, args=(path, number)) for number in range(8)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    read = Record.open(path)
    assert len(read.hosts()) == 8
    assert all(len(read.outputs(host)) == 2 for host in read.hosts())
    assert not list(path.rglob(".*")), "temporary files are left"


@pytest.fixture
def other_files(tmp_path: Path) -> Path:
    """Return a directory with a plain file, and with a directory that is in use for something else."""
    (tmp_path / "in-use").mkdir()
    (tmp_path / "in-use/thesis.txt").write_text("mine")
    (tmp_path / "file").write_text("")
    return tmp_path


def refused_in_one_line(words: str):
    return pytest.raises(RecordError, match=rf"\A.*{words}.*\Z")


@pytest.mark.parametrize(
    ("name", "words"),
    [("in-use", "not empty and not a record"), ("file", "cannot be used for a record"), ("file/below", "cannot be used for a record")],
)
def test_a_record_is_not_created_over_other_files(other_files: Path, name: str, words: str) -> None:
    with refused_in_one_line(words):
        Record.create(other_files / name, manifest())


def test_a_record_is_not_created_over_another(record: Record) -> None:
    with refused_in_one_line("already holds a record"):
        Record.create(record.path, manifest())


@pytest.mark.parametrize(("name", "words"), [("in-use", "not a record"), ("file", "not a directory"), ("missing", "does not exist")])
def test_only_a_record_can_be_opened(other_files: Path, name: str, words: str) -> None:
    with refused_in_one_line(words):
        Record.open(other_files / name)


def test_a_record_of_a_newer_format_is_refused(record: Record) -> None:
    record.write_json("manifest.json", {"format": 99})
    with refused_in_one_line("format 99"):
        Record.open(record.path)


GARBAGE = [b"", b"\xff\xfe", b"[]", b"null", b"{", b'{"hosts": 3, "format": "x"}', b"[" * 100_000, b'{"hosts": {"a": 1}}']


@pytest.mark.parametrize("garbage", GARBAGE)
def test_a_hosts_output_is_read_even_if_the_manifest_and_host_json_are_garbage(record: Record, garbage: bytes) -> None:
    for name in ("manifest.json", "hosts/compute1/host.json"):
        (record.path / name).write_bytes(garbage)
    read = Record.open(record.path)
    assert "compute1" in read.hosts()
    entry = read.host("compute1")
    assert entry.state == "partial"
    assert read.outputs("compute1")["underlay.ip_link", 1].stdout == "1: lo\n"


def test_unreadable_evidence_is_reported_and_the_other_files_are_read(record: Record) -> None:
    (record.path / "hosts/compute1/agent.evidence").write_bytes(os.urandom(5000))
    (record.path / "hosts/compute1/bgp.evidence").mkdir()
    read = Record.open(record.path)
    assert "underlay.ip_link" in {command_id for command_id, _ in read.outputs("compute1")}
    assert any("bgp.evidence" in problem for problem in read.problems)


@pytest.fixture
def malicious_record(tmp_path: Path, record: Record) -> Record:
    """Return a record whose links and manifest lead to the directory `secret` beside it, and which has a FIFO for evidence."""
    secret = tmp_path / "secret"
    secret.mkdir()
    (secret / "host.json").write_text('{"name": "compute2", "state": "complete", "groups": ["api"]}')
    (secret / "agent.evidence").write_text("==== agent.config\npassword\n")
    (record.path / "hosts/compute2").symlink_to(secret)
    (record.path / "hosts/compute1/nsdb.evidence").symlink_to(secret / "agent.evidence")
    os.mkfifo(record.path / "hosts/compute1/api.evidence")
    (record.path / "hosts/compute1/bgp.evidence").mkdir()
    changed = json.loads((record.path / "manifest.json").read_text())
    changed["hosts"]["compute3"] = {"directory": "../../secret"}
    (record.path / "manifest.json").write_text(json.dumps(changed))
    return Record.open(record.path)


def test_a_malicious_record_cannot_make_us_read_outside_it(malicious_record: Record) -> None:
    assert {command_id for command_id, _round in malicious_record.outputs("compute1")} == {"underlay.ip_link", "agent.config"}
    for host in ("compute2", "compute3"):
        assert malicious_record.outputs(host) == {}
        assert malicious_record.host(host).state == "not_reached"


def test_a_malicious_record_cannot_make_us_write_outside_it(tmp_path: Path, malicious_record: Record) -> None:
    with pytest.raises(RecordError):
        malicious_record.write_text("../outside", "")
    with pytest.raises(RecordError):
        malicious_record.write_host_output("compute2", [], 1, "complete", "", [output()])
    assert sorted(path.name for path in (tmp_path / "secret").iterdir()) == ["agent.evidence", "host.json"]
    assert sorted(path.name for path in tmp_path.iterdir()) == ["records", "secret"]


def test_an_evidence_file_above_the_size_limit_is_cut_and_reported(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "EVIDENCE_CAP", 120)
    read = Record.open(record.path)
    (record.path / "hosts/compute1/agent.evidence").unlink()
    assert read.outputs("compute1") == {}
    assert any("left out: underlay.ip_link" in problem for problem in read.problems)
    assert any("larger than 120 bytes" in problem for problem in read.problems)


def test_a_copied_directory_becomes_a_host_of_its_own(record: Record) -> None:
    copy = record.path / "hosts" / "compute9"
    copy.mkdir()
    for file in (record.path / "hosts/compute1").iterdir():
        (copy / file.name).write_bytes(file.read_bytes())
    read = Record.open(record.path)
    assert read.hosts() == ["compute1", "compute2", "compute9"]
    assert read.outputs("compute9") == read.outputs("compute1")


def test_a_worker_knows_its_host_without_the_manifest(record: Record) -> None:
    """A worker must not read the manifest, which is long for a large fleet."""
    (record.path / "manifest.json").rename(record.path / "away.json")
    worker = Record.for_writing(record.path)
    worker.write_host_output("compute2", ["compute"], 1, "partial", "slow", [output()])
    assert (worker.host("compute2").groups, worker.host("compute2").state) == (("compute",), "partial")
    assert len(worker.outputs("compute2")) == 1


def test_json_is_written_sorted_and_escaped_and_a_missing_file_reads_as_none(record: Record) -> None:
    record.write_json("fleet.json", {"b": 1, "a": "\udcff"})
    assert (record.path / "fleet.json").read_text() == '{\n "a": "\\udcff",\n "b": 1\n}\n'
    assert record.read_json("fleet.json") == {"a": "\udcff", "b": 1}
    assert record.read_json("missing.json") is None
    assert record.problems == []


def test_a_record_has_one_evidence_file_for_each_role_of_a_host(record: Record) -> None:
    assert sorted(str(path.relative_to(record.path)) for path in record.path.rglob("*") if path.is_file()) == [
        "hosts/compute1/agent.evidence",
        "hosts/compute1/host.json",
        "hosts/compute1/underlay.evidence",
        "manifest.json",
    ]
