# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A compressed record, and an archive of one, give the diagnosis of the plain record."""

from __future__ import annotations

import gc
import re
import tempfile
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.archive import pack
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.compression import compress_output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, RecordError

from tests.support.records import unpack


def evidence_links(record: Path) -> list[str]:
    return re.findall(r'href="\./(hosts/[^"]*\.evidence[^"]*)"', (record / "report.html").read_text("utf-8"))


def test_the_diagnosis_is_the_same_and_the_report_links_to_the_compressed_files(tmp_path: Path) -> None:
    path = unpack("demo-broken", tmp_path)
    plain = Analysis.open(path)
    plain.write_reports()
    links = [f"{link}.gz" for link in evidence_links(path)]

    compress_output(plain.record)

    assert links and all((path / link).exists() for link in links)
    assert evidence_links(path) == links
    compressed = Analysis.open(path)
    assert compressed.diagnosis == plain.diagnosis
    compressed.write_reports()
    assert evidence_links(path) == links


def test_an_archive_stays_unpacked_as_long_as_its_record_is_in_use(tmp_path: Path) -> None:
    original = Analysis.open(unpack("demo-broken", tmp_path))
    causes = original.diagnosis["causes"]
    compress_output(original.record)
    pack(original.record.path, tmp_path / "case.tar.gz")

    record = Analysis.open(tmp_path / "case.tar.gz").record
    gc.collect()
    assert [cause["title"] for cause in Analysis(record).diagnosis["causes"]] == [cause["title"] for cause in causes]

    directory = record.path.parent
    del record
    gc.collect()
    assert not directory.exists()


def test_a_file_that_is_no_archive_leaves_no_temporary_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    (tmp_path / "notes.txt").write_text("not a record")
    with pytest.raises(RecordError, match="neither a directory nor a readable archive"):
        Analysis.open(tmp_path / "notes.txt")
    assert [path.name for path in tmp_path.iterdir()] == ["notes.txt"]
