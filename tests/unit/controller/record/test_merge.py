"""Test merging several records into one, including untrusted archives."""

from __future__ import annotations

import io
import os
import shutil
import tarfile
import time
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.archive import open_record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record, RecordError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.secret_numbering import number_secrets
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import errors


def output(text: str) -> Output:
    return Output("underlay.date", round=1, state="ok", exit_code=0, duration_ms=10, stdout=text)


def packed(record: Path, archive: Path, name: str = "records/it") -> Path:
    """Write a record into a gzipped tar file, and return that file."""
    with tarfile.open(archive, "w:gz") as tar:
        tar.add(record, name)
    return archive


def outputs_of(record: Record, host: str) -> list[str]:
    return [output.stdout for output in record.outputs(host).values()]


def merged(target: Path, *paths: Path) -> tuple[Record, list[str]]:
    """Merge records from directories or archives, and return the result with the notes for the user."""
    return merge({str(path): open_record(path, target.parent / "unpacked") for path in paths}, target)


def make_record(path: Path, by_host: dict[str, tuple[str, str]], **manifest) -> Record:
    """Create a record; `by_host` maps each host to its collection state and its output."""
    manifest = {"started": "2026-11-22T03:00:00+00:00", "finished": "2026-11-22T03:01:00+00:00", **manifest}
    hosts = {name: {"groups": ["compute"], "address": "192.0.2.1", "labels": {"rack": "r1"}} for name in by_host}
    record = Record.create(path, {"kind": "troubleshoot", "hosts": hosts, **manifest})
    for name, (state, text) in by_host.items():
        outputs = [output(text)] if text else []
        record.write_host_output(name, ["compute"], 1, state, "" if state == "complete" else "why", outputs)
    return record


SECRET, OTHER_SECRET = "***REDACTED(len=9,sha8=1f2e3d4c)***", "***REDACTED(len=9,sha8=00000007)***"


def test_merging_gives_equal_secrets_equal_numbers_in_place_of_their_hashes(tmp_path) -> None:
    """A number from a finished record means nothing in another record, so each record's gets a new one."""
    make_record(
        tmp_path / "a", {"c1": ("complete", f"{SECRET} {OTHER_SECRET} {SECRET}"), "c2": ("complete", "***REDACTED(1)*** ***REDACTED***")}
    )
    make_record(tmp_path / "b", {"c3": ("complete", f"{OTHER_SECRET} ***REDACTED(1)*** ***REDACTED(default)***")})
    result, _notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / "b")
    assert outputs_of(result, "c1") == ["***REDACTED(1)*** ***REDACTED(2)*** ***REDACTED(1)***"]
    assert outputs_of(result, "c2") == ["***REDACTED(3)*** ***REDACTED***"]
    assert outputs_of(result, "c3") == ["***REDACTED(2)*** ***REDACTED(4)*** ***REDACTED(default)***"]


@pytest.mark.parametrize(("kind", "expected"), [("gather", SECRET), ("smoke", "***REDACTED(1)***")])
def test_only_a_gathered_record_keeps_its_hashes_because_it_may_be_merged_later(tmp_path, kind, expected) -> None:
    record = make_record(tmp_path / kind, {"c1": ("complete", SECRET)}, kind=kind)
    number_secrets(record)
    assert outputs_of(record, "c1") == [expected]


def test_merging_a_directory_and_an_archive_keeps_every_host_and_spans_both_times(tmp_path) -> None:
    first = make_record(tmp_path / "a", {"c1": ("complete", "one"), "C2/x": ("partial", "two")})
    second = make_record(tmp_path / "b", {"c3": ("complete", "three"), "c4": ("not_reached", "")}, finished="2026-11-22T03:05:00+00:00")
    result, [note] = merged(tmp_path / "all", tmp_path / "a", packed(tmp_path / "b", tmp_path / "b.tgz"))
    assert "did not probe the other slices" in note
    assert result.hosts() == ["C2/x", "c1", "c3", "c4"]
    for record in (first, second):
        for host in record.hosts():
            assert result.outputs(host) == record.outputs(host)
            assert result.host(host) == record.host(host)
    assert (result.manifest["started"], result.manifest["finished"]) == (first.manifest["started"], second.manifest["finished"])
    assert Record.open(tmp_path / "all").problems == []


@pytest.mark.parametrize("order", [("early", "late"), ("late", "early")])
def test_of_a_host_in_two_records_the_more_complete_output_wins_and_else_the_later(tmp_path, order) -> None:
    make_record(tmp_path / "early", {"c1": ("complete", "early"), "c2": ("complete", "early"), "c3": ("not_reached", "")})
    late = {"c1": ("complete", "late"), "c2": ("partial", "late"), "c3": ("partial", "late")}
    make_record(tmp_path / "late", late, started="2026-11-22T04:00:00+00:00")
    result, notes = merged(tmp_path / "all", *(tmp_path / name for name in order))
    assert {host: outputs_of(result, host) for host in result.hosts()} == {"c1": ["late"], "c2": ["early"], "c3": ["late"]}
    hosts_with_a_note = [note.partition(" ")[0] for note in notes]
    assert hosts_with_a_note == ["c1", "c2", "c3"]


@pytest.mark.parametrize("second", ["b", "b.tgz"])
def test_the_limits_of_the_first_record_win_with_a_note(tmp_path, second) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")}, limits={"x": 1})
    packed(make_record(tmp_path / "b", {"c2": ("complete", "x")}, limits={"x": 2}).path, tmp_path / "b.tgz")
    result, notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / second)
    assert result.manifest["limits"] == {"x": 1}
    assert notes[0] == f"{tmp_path / second} was collected with other limits than {tmp_path / 'a'}, which takes precedence"


def test_a_merged_record_is_unfinished_if_any_part_is(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")})
    make_record(tmp_path / "b", {"c2": ("complete", "x")}, finished=None)
    result, _notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / "b")
    assert result.manifest["finished"] is None


def test_novas_answers_survive_a_merge(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")}, lookup={"states": {"web": {"status": "ACTIVE"}}})
    make_record(tmp_path / "b", {"c2": ("complete", "x")}, lookup={"states": {"db": {"status": "SHUTOFF"}, "web": {"status": "UNKNOWN"}}})
    result, _notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / "b")
    assert {uuid: state.status for uuid, state in result.run.lookup.states.items()} == {"web": "ACTIVE", "db": "SHUTOFF"}


def test_the_log_of_internal_errors_survives_a_merge(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")})
    make_record(tmp_path / "b", {"c2": ("complete", "x")})
    (tmp_path / "b" / "errors.log").write_text("==== 2026 collect for c2: ValueError\n")
    result, _notes = merged(tmp_path / "all", tmp_path / "a", packed(tmp_path / "b", tmp_path / "b.tgz"))
    assert "ValueError" in result.read_text("errors.log")


def hostile_archive(archive: Path, record: Path) -> Path:
    """Write an archive that holds a record together with malicious entries."""
    with tarfile.open(archive, "w") as tar:
        tar.add(record, "r")
        outside = ("../escaped", "/absolute", "r/../../hosts/c9/host.json", "r/hosts/../host.json")
        for name in (*outside, "r/hosts/C9/host.json", "r/plan/x.sh"):
            entry = tarfile.TarInfo(name)
            entry.size = 1
            tar.addfile(entry, io.BytesIO(b"{"))
        for number, kind in enumerate((tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.CHRTYPE, tarfile.FIFOTYPE)):
            entry = tarfile.TarInfo(f"r/hosts/c{number + 5}/host.json")
            entry.type, entry.linkname = kind, "/etc/passwd"
            tar.addfile(entry)
    return archive


def test_only_the_regular_files_of_the_record_are_unpacked_from_a_hostile_archive(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")})
    unpacked = tmp_path / "unpacked"
    record = open_record(hostile_archive(tmp_path / "x.tar", tmp_path / "a"), unpacked)
    files = sorted(str(path.relative_to(record.path)) for path in record.path.rglob("*") if not path.is_dir())
    assert files == ["hosts/c1/host.json", "hosts/c1/underlay.evidence", "manifest.json"]
    assert {path.name for path in unpacked.iterdir()} == {".lock", record.path.name}


def test_an_archive_is_unpacked_again_only_after_it_has_changed(tmp_path) -> None:
    archive = packed(make_record(tmp_path / "a", {"c1": ("complete", "old")}).path, tmp_path / "a.tgz")
    assert open_record(archive, tmp_path).path == open_record(archive, tmp_path).path
    packed(make_record(tmp_path / "b", {"c1": ("complete", "new"), "c2": ("complete", "more")}).path, archive)
    assert outputs_of(open_record(archive, tmp_path), "c1") == ["new"]


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("truncated.tgz", "readable archive"),
        ("text", "neither a directory nor a readable archive"),
        ("empty", "neither a directory nor a readable archive"),
        ("text.tgz", "holds no record"),
        ("two-records.tar", "more than one record"),
        ("nowhere", "does not exist"),
    ],
)
def test_a_file_that_is_not_one_record_is_refused_in_one_line_and_leaves_nothing_unpacked(tmp_path, name, reason) -> None:
    record = make_record(tmp_path / "a", {"c1": ("complete", "x" * 100_000)}).path
    (tmp_path / "truncated.tgz").write_bytes(packed(record, tmp_path / "a.tgz").read_bytes()[:-200])
    (tmp_path / "text").write_text("nonsense")
    (tmp_path / "empty").write_bytes(b"")
    packed(tmp_path / "text", tmp_path / "text.tgz")
    with tarfile.open(tmp_path / "two-records.tar", "w") as tar:
        tar.add(record, "one")
        tar.add(record, "two")

    with pytest.raises(RecordError, match=reason) as refusal:
        open_record(tmp_path / name, tmp_path / "unpacked")
    assert "\n" not in str(refusal.value)
    assert {path.name for path in tmp_path.glob("unpacked/*")} <= {".lock"}


def test_a_small_archive_whose_files_together_exceed_64_mib_is_refused_before_any_is_written(tmp_path, monkeypatch) -> None:
    record = make_record(tmp_path / "big", {"c1": ("complete", "one")})
    for number in range(3):
        with (record.path / f"hosts/c1/role{number}.evidence").open("wb") as file:
            file.truncate(30_000_000)
    with tarfile.open(tmp_path / "big.tgz", "w:gz", compresslevel=4) as tar:
        tar.add(record.path, "record")
    monkeypatch.setattr(Directory, "write", Mock(side_effect=AssertionError))
    with pytest.raises(RecordError, match=r"unpacks to more than 64 MB, .* unpack it and name the directory"):
        merged(tmp_path / "all", tmp_path / "big.tgz")


@pytest.mark.parametrize(
    ("size", "reason"), [(600 * 2**20, "has a manifest.json of more than 512 MB"), (9 * 2**30, "unpacks to more than 8,192 MB")]
)
def test_an_archive_beyond_a_limit_is_refused_before_its_content_is_read(size, reason, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: Mock(free=2**40))
    header = tarfile.TarInfo("manifest.json")
    header.size = size
    with (tmp_path / "big.tar").open("wb") as file:
        file.write(header.tobuf())
        file.truncate(100 * 2**20)
    with pytest.raises(RecordError, match=reason):
        open_record(tmp_path / "big.tar", tmp_path / "unpacked")


def test_unpacking_removes_what_a_killed_run_had_unpacked(tmp_path) -> None:
    abandoned = tmp_path / "unpacked/.unpacking-abc/hosts"
    abandoned.mkdir(parents=True)
    open_record(packed(make_record(tmp_path / "a", {"c1": ("complete", "x")}).path, tmp_path / "a.tgz"), tmp_path / "unpacked")
    assert not abandoned.parent.exists()


def test_a_merge_that_runs_out_of_disk_space_leaves_no_partial_record(tmp_path, monkeypatch) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x"), "c2": ("complete", "x")})
    real_rename = os.rename

    def rename_on_full_disk(source, target, **options):
        if target == "underlay.evidence":
            raise OSError(28, "No space left on device")
        real_rename(source, target, **options)

    monkeypatch.setattr("os.rename", rename_on_full_disk)
    with pytest.raises(RecordError, match="No space left"):
        merged(tmp_path / "all", tmp_path / "a")
    assert not (tmp_path / "all").exists()


@pytest.mark.parametrize("kind", [tarfile.REGTYPE, tarfile.XHDTYPE, tarfile.GNUTYPE_LONGNAME])
def test_a_huge_entry_or_tar_header_is_refused_even_if_it_would_not_be_unpacked(tmp_path, kind) -> None:
    entry = tarfile.TarInfo("other")
    entry.type, entry.size = kind, 70_000_000
    (tmp_path / "a.tar").write_bytes(entry.tobuf())
    with pytest.raises(RecordError, match="unpacks to more than"):
        merged(tmp_path / "all", tmp_path / "a.tar")


def test_a_crash_log_that_is_a_link_is_not_read(tmp_path) -> None:
    (tmp_path / "private").write_text("==== now private\n")
    (tmp_path / errors.ERRORS).symlink_to("private")
    assert errors.logged_internal_errors(str(tmp_path)) == []


def test_notes_about_a_record_have_no_escape_codes() -> None:
    assert errors.one_line("c1\x1b[2J\nis twice") == "c1?[2J is twice"


def test_a_record_cannot_choose_the_cache_key_of_its_findings(tmp_path) -> None:
    """An archive can set the modification times of its files, but the key also has their change times, which the kernel sets."""
    record = make_record(tmp_path / "a", {"c1": ("complete", "one")})

    def key_after_setting_times_to_zero():
        time.sleep(0.02)  # longer than a tick of the file system's clock
        for file in (record.path / "hosts" / "c1").iterdir():
            os.utime(file, (0, 0))
        return record.cache_key("c1")

    first_key = key_after_setting_times_to_zero()
    assert key_after_setting_times_to_zero() != first_key
