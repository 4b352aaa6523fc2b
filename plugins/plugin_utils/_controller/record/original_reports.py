# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the first version of each report in a record, before a later analysis replaces it.

That analysis may have other expectations, waivers or checks than the live run, whose verdict could then never be had again. The copies lie
beside the reports, so that their links to the evidence still work.
"""

from __future__ import annotations

from .record import EVIDENCE_CAP, Record, RecordError

REPORTS = (
    "affected.csv", "diagnosis.json", "junit.xml", "locate.html", "metrics.prom", "report.html", "report.md", "screen.txt", "trace.html",
)  # fmt: skip


def original_name(report: str) -> str:
    """Return the name under which the first version of a report is kept."""
    return f"original-{report}"


def keep_original_reports(record: Record) -> bool:
    """Copy each report that has no such copy yet, and return whether there was any.

    Raises:
        RecordError: A copy cannot be written.
    """
    names = record.files.names()
    has_copied = False
    for report in REPORTS:
        if report not in names or original_name(report) in names:
            continue
        try:
            data, _truncated = record.files.read(report, cap=EVIDENCE_CAP)
        except OSError:  # such as a link, which no run has written
            continue
        try:
            record.files.write(original_name(report), data=data)
        except OSError as error:
            raise RecordError(f"{record.path} cannot be written: {error.strerror or error}") from error
        has_copied = True
    return has_copied
