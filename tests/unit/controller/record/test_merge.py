"""Test merging several records into one, including untrusted archives."""

from __future__ import annotations

import io
import os
import re
import tarfile
import time
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.archive import open_record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record, RecordError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.secret_numbering import number_secrets
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import errors


def output(text: str) -> Output:
    return Output("underlay.date", 1, "ok", 0, 10, text)


def make_record(path: Path, by_host: dict[str, tuple[str, str]], **manifest) -> Record:
    """Create a record; `by_host` maps each host to its collection state and its output."""
    manifest = {"started": "2026-11-22T03:00:00+00:00", "finished": "2026-11-22T03:01:00+00:00", **manifest}
    hosts = {name: {"groups": ["compute"], "address": "192.0.2.1", "labels": {"rack": "r1"}} for name in by_host}
    record = Record.create(path, {"kind": "troubleshoot", "hosts": hosts, **manifest})
    for name, (state, text) in by_host.items():
        outputs = [output(text)] if text else []
        record.write_host_output(name, ["compute"], 1, state, "" if state == "complete" else "why", outputs)
    return record


def packed(record: Path, archive: Path, name: str = "records/it") -> Path:
    with tarfile.open(archive, "w:gz") as tar:
        tar.add(record, name)
    return archive


def outputs_of(record: Record, host: str) -> list[str]:
    return [one.stdout for one in record.outputs(host).values()]


def merged(target: Path, *paths: Path) -> tuple[Record, list[str]]:
    return merge({str(path): open_record(path, target.parent / "unpacked") for path in paths}, target)


def test_equal_secrets_have_equal_numbers(tmp_path) -> None:
    """Secrets are numbered across all slices, and neither their hashes nor their lengths remain.

    A number from a finished record means nothing in another record.
    """
    one, other = "***REDACTED(len=9,sha8=1f2e3d4c)***", "***REDACTED(len=9,sha8=00000007)***"
    make_record(tmp_path / "a", {"c1": ("complete", f"{one} {other} {one}"), "c2": ("complete", "***REDACTED(1)*** ***REDACTED***")})
    make_record(tmp_path / "b", {"c3": ("complete", f"{other} ***REDACTED(1)*** ***REDACTED(default)***")})
    result, _notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / "b")
    text = " ".join(text for host in result.hosts() for text in outputs_of(result, host))
    assert re.findall(r"\((\w+)\)", text) == ["1", "2", "1", "3", "2", "4", "default"] and text.count("***REDACTED***") == 1
    for kind, told in (("gather", one), ("smoke", "***REDACTED(1)***")):
        record = make_record(tmp_path / kind, {"c1": ("complete", one)}, kind=kind)
        number_secrets(record)
        assert outputs_of(record, "c1") == [told]


def test_slices(tmp_path) -> None:
    """Every host is preserved, whether its record is a directory or an archive."""
    first = make_record(tmp_path / "a", {"c1": ("complete", "one"), "C2/x": ("partial", "two")})
    second = make_record(tmp_path / "b", {"c3": ("complete", "three"), "c4": ("not_reached", "")}, finished="2026-11-22T03:05:00+00:00")
    result, notes = merged(tmp_path / "all", tmp_path / "a", packed(tmp_path / "b", tmp_path / "b.tgz"))
    assert ["did not probe the other slices" in note for note in notes] == [True]
    assert result.hosts() == ["C2/x", "c1", "c3", "c4"]
    for record in (first, second):
        for host in record.hosts():
            assert result.outputs(host) == record.outputs(host)
            assert result.host(host) == record.host(host)
    assert (result.manifest["started"], result.manifest["finished"]) == ("2026-11-22T03:00:00+00:00", "2026-11-22T03:05:00+00:00")
    assert Record.open(tmp_path / "all").problems == []


@pytest.mark.parametrize("order", [1, -1])
def test_the_most_complete_output_wins(tmp_path, order) -> None:
    early = {"c1": ("complete", "early"), "c2": ("complete", "early"), "c3": ("not_reached", "")}
    late = {"c1": ("complete", "late"), "c2": ("partial", "late"), "c3": ("partial", "late")}
    make_record(tmp_path / "a", early)
    make_record(tmp_path / "b", late, started="2026-11-22T04:00:00+00:00")
    result, notes = merged(tmp_path / "all", *[tmp_path / "a", tmp_path / "b"][::order])
    assert [outputs_of(result, host) for host in ("c1", "c2", "c3")] == [["late"], ["early"], ["late"]]
    assert [note.partition(" ")[0] for note in notes] == ["c1", "c2", "c3"]


def test_rules_are_those_of_the_first(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")}, limits={"x": 1})
    make_record(tmp_path / "b", {"c2": ("complete", "x")}, limits={"x": 2}, finished=None)
    result, notes = merged(tmp_path / "all", tmp_path / "a", tmp_path / "b")
    assert result.manifest["limits"] == {"x": 1}
    assert result.manifest["finished"] is None
    assert notes[0] == f"{tmp_path / 'b'} was collected with other limits than {tmp_path / 'a'}, which takes precedence"
    archive = packed(tmp_path / "b", tmp_path / "b.tgz")
    _result, notes = merged(tmp_path / "again", tmp_path / "a", archive)
    assert notes[0] == f"{archive} was collected with other limits than {tmp_path / 'a'}, which takes precedence"


def test_our_own_failures_are_not_forgotten(tmp_path) -> None:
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


def test_nothing_leaves_the_record(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x")})
    room = tmp_path / "room"
    record = open_record(hostile_archive(tmp_path / "x.tar", tmp_path / "a"), room)
    files = sorted(str(path.relative_to(record.path)) for path in record.path.rglob("*") if not path.is_dir())
    assert files == ["hosts/c1/host.json", "hosts/c1/underlay.evidence", "manifest.json"]
    assert {path.name for path in room.iterdir()} == {".lock", record.path.name}


def test_an_archive_is_unpacked_again_only_after_it_has_changed(tmp_path) -> None:
    archive = packed(make_record(tmp_path / "a", {"c1": ("complete", "old")}).path, tmp_path / "a.tgz")
    assert open_record(archive, tmp_path).path == open_record(archive, tmp_path).path
    packed(make_record(tmp_path / "b", {"c1": ("complete", "new"), "c2": ("complete", "more")}).path, archive)
    assert outputs_of(open_record(archive, tmp_path), "c1") == ["new"]


def test_what_is_no_record_is_refused_in_one_line(tmp_path) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x" * 100_000)})
    whole = packed(tmp_path / "a", tmp_path / "a.tgz")
    (tmp_path / "cut.tgz").write_bytes(whole.read_bytes()[:-200])
    (tmp_path / "text").write_text("nonsense")
    (tmp_path / "empty").write_bytes(b"")
    packed(tmp_path / "text", tmp_path / "other.tgz")
    with tarfile.open(tmp_path / "two.tar", "w") as tar:
        tar.add(tmp_path / "a", "one")
        tar.add(tmp_path / "a", "two")
    for name, reason in (
        ("cut.tgz", "readable archive"),
        ("text", "neither a directory nor a readable archive"),
        ("empty", "neither a directory nor a readable archive"),
        ("other.tgz", "holds no record"),
        ("two.tar", "more than one record"),
        ("nowhere", "does not exist"),
    ):
        with pytest.raises(RecordError, match=reason) as told:
            open_record(tmp_path / name, tmp_path / "room")
        assert [path.name for path in (tmp_path / "room").iterdir()] == [".lock"]
        assert "\n" not in str(told.value)


def test_an_archive_that_unpacks_to_far_more_than_it_is(tmp_path) -> None:
    record = make_record(tmp_path / "big", {"c1": ("complete", "one")})
    for number in range(3):
        record.write_text(f"hosts/c1/role{number}.evidence", " " * 30_000_000)
    with pytest.raises(RecordError, match="unpacks to more than 67108864 bytes"):
        merged(tmp_path / "all", packed(record.path, tmp_path / "big.tgz"))


def test_a_record_that_cannot_be_written_whole_is_not_left(tmp_path, monkeypatch) -> None:
    make_record(tmp_path / "a", {"c1": ("complete", "x"), "c2": ("complete", "x")})
    rename = os.rename

    def full(source, target, **more):
        if target == "underlay.evidence":
            raise OSError(28, "No space left on device")
        rename(source, target, **more)

    monkeypatch.setattr("os.rename", full)
    with pytest.raises(RecordError, match="No space left"):
        merged(tmp_path / "all", tmp_path / "a")
    assert not (tmp_path / "all").exists()


@pytest.mark.parametrize("kind", [tarfile.REGTYPE, tarfile.XHDTYPE, tarfile.GNUTYPE_LONGNAME])
def test_what_is_not_unpacked_counts_too(tmp_path, kind) -> None:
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
    keys = set()
    record = make_record(tmp_path / "a", {"c1": ("complete", "one")})
    for _time in range(2):
        time.sleep(0.02)
        for file in (record.path / "hosts" / "c1").iterdir():
            os.utime(file, (0, 0))
        keys.add(record.cache_key("c1"))
    assert len(keys) == 2
