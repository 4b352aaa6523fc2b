# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compress the hosts' output of a finished record in place: each <role>.evidence becomes <role>.evidence.gz.

Record reads both forms, file by file, so a record is valid at any point on the way.
"""

from __future__ import annotations

import re
from contextlib import suppress
from urllib.parse import unquote

from .manifest import FORMAT
from .original_reports import original_name
from .record import EVIDENCE_CAP, EVIDENCE_SUFFIX, GZIP_SUFFIX, JSON_CAP, Record, RecordError, compress

# The files in findings/ whose cache keys depend on the evidence files. The names that came from Nova cannot be computed again.
_OUTDATED_CACHES = ("checks.json", "promises.json")
_REPORT = "report.html"
_EVIDENCE_LINK = re.compile(rf'(?<=<a href="\./)hosts/[^"/]+/[^"/]+{re.escape(EVIDENCE_SUFFIX)}(?=")')


def compress_output(record: Record) -> None:
    """Compress the evidence of a finished record and of its confirmation rounds, and delete the caches that this outdates.

    Other processes may read or compress the record meanwhile, but must not add evidence. A file that cannot be compressed, as on a full or
    read-only disk, stays as it is until the next call. No such error is raised.
    """
    plain_files = [(part, path) for part in (record, *record.confirmation_rounds()) for path in _plain_evidence(part)]
    if plain_files:
        _remove_caches(record)  # first, because this makes room on a full disk
    if record.manifest and record.manifest.get("format") != FORMAT:
        try:
            record.update_manifest({})  # a version that cannot read compressed files must refuse the record
        except RecordError:
            return
    for part, path in plain_files:
        with suppress(OSError):
            _compress_file(part, path)
    for report in (_REPORT, original_name(_REPORT)):
        with suppress(OSError, RecordError):
            _update_links(record, report)


def _plain_evidence(record: Record) -> list[tuple[str, ...]]:
    """Return the path components of each evidence file that is not compressed yet."""
    files = record.files
    with files.keep_open("hosts"):
        paths = [("hosts", directory, file) for directory in files.names("hosts") for file in files.names("hosts", directory)]
    return [path for path in paths if path[-1].endswith(EVIDENCE_SUFFIX)]


def _remove_caches(record: Record) -> None:
    for part in (record, *record.confirmation_rounds()):
        for file in _OUTDATED_CACHES:
            with suppress(OSError):
                part.files.remove("findings", file)


def _compress_file(record: Record, path: tuple[str, ...]) -> None:
    """Write a file's compressed form, and delete the plain one once that is on the disk. Raises OSError."""
    version = record.files.cache_key(*path)
    data, is_truncated = record.files.read(*path, cap=EVIDENCE_CAP)
    if is_truncated:
        return
    record.files.write(*path[:-1], path[-1] + GZIP_SUFFIX, data=compress(data), sync=True)
    if record.files.cache_key(*path) == version:  # an analysis may have numbered its secrets meanwhile
        record.files.remove(*path)


def _update_links(record: Record, report: str) -> None:
    """Point a report's links to evidence at the files that are compressed by now. Raises OSError or RecordError."""

    def current_link(match: re.Match[str]) -> str:
        is_compressed = record.stored_name(unquote(match[0])).endswith(GZIP_SUFFIX)
        return match[0] + GZIP_SUFFIX if is_compressed else match[0]

    version = record.files.cache_key(report)
    data, is_truncated = record.files.read(report, cap=JSON_CAP)
    page = data.decode("utf-8", "surrogateescape")
    updated = _EVIDENCE_LINK.sub(current_link, page)
    if updated != page and not is_truncated and record.files.cache_key(report) == version:
        record.write_text(report, updated)
