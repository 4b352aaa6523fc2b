# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A compressed record reads like the plain one, and compressing it loses nothing."""

from __future__ import annotations

import errno
import gzip
import os
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import archive, compression
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import record as record_module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.compression import compress_output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record, RecordError

FILE = "hosts/gw1/underlay.evidence"
TEXT = "==== underlay.routes\n" + "default via 10.0.0.1\n" * 1000


@pytest.fixture
def record(tmp_path: Path) -> Record:
    """Return a record with one host, two evidence files and a confirmation round."""
    for path in ("record", "record/looks/1"):
        part = Record.create(tmp_path / path, {"hosts": {"gw1": {}}})
        part.write_text(FILE, TEXT)
        part.write_text("hosts/gw1/bgp.evidence", "==== bgp.summary\n\udcff\n")
    return Record.open(tmp_path / "record")


def outputs(record: Record) -> list[dict[tuple[str, int], Output]]:
    return [part.outputs("gw1") for part in (record, *record.confirmation_rounds())]


def files(record: Record) -> dict[str, int]:
    """Return the time of the last change of each file."""
    return {str(path.relative_to(record.path)): path.stat().st_ctime_ns for path in record.path.rglob("*") if path.is_file()}


def test_all_rounds_are_compressed_once_and_read_as_before(record: Record) -> None:
    before = outputs(record)
    compress_output(record)
    assert not list(record.path.rglob("*.evidence"))
    assert gzip.decompress((record.path / f"looks/1/{FILE}.gz").read_bytes()).decode() == TEXT
    assert outputs(record) == before
    assert record.evidence_cache_key("gw1", "underlay.routes")
    assert record.problems == []

    compressed = files(record)
    compress_output(record)
    assert files(record) == compressed


def test_outdated_caches_are_deleted_and_the_names_from_nova_are_kept(record: Record) -> None:
    for name in ("checks", "promises", "names"):
        record.write_text(f"findings/{name}.json", "{}")
    compress_output(record)
    assert record.files.names("findings") == ["names.json"]


@pytest.mark.parametrize(("function", "error"), [("fsync", errno.ENOSPC), ("rename", errno.EROFS)])
def test_a_disk_that_cannot_be_written_changes_nothing(record: Record, function: str, error: int, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_arguments: object, **_options: object) -> None:
        raise OSError(error, os.strerror(error))

    record.write_text("report.html", f'<a href="./{FILE}">')
    before = files(record)
    monkeypatch.setattr(os, function, fail)
    compress_output(record)
    assert files(record) == before


def test_the_next_call_finishes_an_interrupted_one(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(_self: Directory, *path: str) -> None:
        if path[0] == "hosts":
            raise KeyboardInterrupt

    before = outputs(record)
    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(Directory, "remove", interrupt)
        compress_output(record)
    assert record.evidence_files("gw1") == ["bgp.evidence", "underlay.evidence"]
    assert outputs(record) == before
    compress_output(record)
    assert not list(record.path.rglob("*.evidence"))
    assert outputs(record) == before


def test_another_process_may_compress_the_record_at_the_same_time(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    def overtaken(data: bytes) -> bytes:
        monkeypatch.undo()
        compress_output(Record.open(record.path))
        return record_module.compress(data)

    before = outputs(record)
    monkeypatch.setattr(compression, "compress", overtaken)
    compress_output(record)
    assert outputs(record) == before


def test_links_are_not_followed(record: Record, tmp_path: Path) -> None:
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "api.evidence").write_text(TEXT)
    (record.path / "hosts/gw2").symlink_to(outside)
    (record.path / "hosts/gw1/api.evidence").symlink_to(outside / "api.evidence")
    compress_output(record)
    assert [path.name for path in outside.iterdir()] == ["api.evidence"]
    assert not (record.path / "hosts/gw1/api.evidence.gz").exists()


def test_writing_to_a_compressed_file_leaves_no_old_copy(record: Record) -> None:
    compress_output(record)
    record.forget_outputs("gw1", ["underlay.routes"])
    assert list(record.outputs("gw1")) == [("bgp.summary", 1)]
    assert b"default" not in gzip.decompress((record.path / f"{FILE}.gz").read_bytes())


@pytest.mark.parametrize("content", [b"", b"plain text", gzip.compress(TEXT.encode())[:-9]], ids=["empty", "not gzip", "cut off"])
def test_a_damaged_file_is_reported_by_readers_and_by_merge(record: Record, content: bytes, tmp_path: Path) -> None:
    compress_output(record)
    (record.path / f"{FILE}.gz").write_bytes(content)
    problem = f"{FILE}: the compressed file is damaged"
    assert list(record.outputs("gw1")) == [("bgp.summary", 1)]
    assert problem in record.problems
    assert f"old: {problem}" in merge({"old": Record.open(record.path)}, tmp_path / "merged")[1]


def test_the_size_cap_applies_to_the_content(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    compress_output(record)
    monkeypatch.setattr(record_module, "EVIDENCE_CAP", 1000)
    assert record.read_text(FILE) == TEXT[:1000]
    assert record.problems == [f"{FILE}: larger than 1000 bytes, the rest is not read"]


def test_a_file_above_the_size_cap_stays_plain(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(compression, "EVIDENCE_CAP", 1000)
    compress_output(record)
    assert (record.path / FILE).read_text() == TEXT


def test_the_size_limit_of_an_archive_counts_the_content(record: Record, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    compress_output(record)
    archive.pack(record.path, tmp_path / "record.tar.gz")
    assert outputs(archive.open_record(tmp_path / "record.tar.gz", tmp_path / "first")) == outputs(record)

    for name, value in {"_ALWAYS_ALLOWED": len(TEXT), "_MAX_RATIO": 1, "_COST_PER_HEADER": 0}.items():
        monkeypatch.setattr(archive, name, value)
    with pytest.raises(RecordError, match="unpacks to more than"):
        archive.open_record(tmp_path / "record.tar.gz", tmp_path / "second")


def test_an_older_record_gets_the_current_format_before_anything_is_compressed(record: Record, monkeypatch: pytest.MonkeyPatch) -> None:
    """Versions that know only format 1 would take the compressed files for missing, and replace the diagnosis."""
    record.write_json("manifest.json", {**record.manifest, "format": 1})
    with monkeypatch.context() as patch:
        patch.setattr(Record, "write_json", Mock(side_effect=RecordError("the disk is full")))
        compress_output(Record.open(record.path))
    assert not list(record.path.rglob("*.gz"))
    compress_output(Record.open(record.path))
    assert list(record.path.rglob("*.gz")) and Record.open(record.path).run.format == 2
