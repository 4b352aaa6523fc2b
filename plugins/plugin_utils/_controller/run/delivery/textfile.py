# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Publish a run's metrics in the directory of node_exporter's textfile collector (midonet_textfile_dir)."""

from __future__ import annotations

import contextlib
import errno
import os
import time
from pathlib import Path

from msgspec import structs

from ...analysis.scope import scope_of
from ...diagnosis.verdict import is_narrowed
from ...record import incidents
from ...record.diagnosis import Diagnosis, Scope
from ...record.files import Directory
from ...record.incidents import IncidentLog
from ...record.manifest import Run
from ...record.record import JSON_CAP
from ...report.metrics import evidence_time, evidence_time_in, incidents_in, metrics
from ..errors import UserError
from ..incident_store import PUBLISHED_COPY
from ..state import Invocation, RunState

FILE = "midonet.prom"
_WORLD_READABLE = 0o644  # node_exporter runs as another user
_RESERVED_BYTES = 192 * 1024  # enough for the texts of all series


def validate(invocation: Invocation) -> None:
    """Raise UserError if the run is asked to publish its metrics, and they could not be written or would not describe the live cloud."""
    directory = directory_of(invocation)
    if not directory:
        return
    if invocation.is_replay:
        raise UserError("midonet_textfile_dir does not work with midonet_replay: a recording would replace the alerts of the live cloud")
    if is_narrowed(_scope(invocation)):
        raise UserError(
            "midonet_textfile_dir needs a run of the whole cloud: with tags, midonet_layers, midonet_checks or --limit, "
            "its metrics would hide the state of all that it leaves out. To run without it, add -e midonet_textfile_dir="
        )
    if invocation.is_check_mode:
        raise UserError("midonet_textfile_dir does not work with --check, because it changes the alerts")
    if not (os.access(directory, os.W_OK | os.X_OK) and Path(directory).is_dir()):
        raise UserError(f"midonet_textfile_dir={directory} is not a directory that this user can write to")


def publish(run: RunState, diagnosis: Diagnosis, log: IncidentLog) -> None:
    """Replace the published metrics with this run's, unless they are a later run's. A failure leaves the old ones, which become overdue.

    Args:
        log: The incidents after this run. What an overlapping run has changed since is added.

    Raises:
        UserError: The published metrics are those of another cloud.
    """
    store = run.incidents
    if store is None or store.textfile_dir is None:
        return
    directory = store.textfile_dir
    with store.locked():
        contents = store.load()
        if contents.publishes_other_cloud(log):
            raise UserError(
                f"the metrics were not published, because those in {directory} belong to another cloud. "
                f"Give each cloud its own node_exporter, or delete {FILE} and {PUBLISHED_COPY} there if this cloud replaces the other"
            )
        if _has_later_evidence(directory, diagnosis):
            run.note(f"the metrics in {directory} are those of a later run, so they were left alone")
            return
        for saved in filter(log.is_same_cloud, contents.logs):
            log = log.merged(saved)
        Directory(directory).remove_unfinished(FILE, PUBLISHED_COPY)
        try:
            write(directory, metrics(diagnosis, log))
        except OSError as error:
            run.note(f"the metrics in {directory} were not updated: {error.strerror}")
        with contextlib.suppress(OSError):
            _replace(directory / PUBLISHED_COPY, incidents.encode(log))


def _has_later_evidence(directory: Path, diagnosis: Diagnosis) -> bool:
    """Return whether the published metrics rest on later evidence than a diagnosis. A time in the future only shows a clock set back."""
    try:
        return 0 < evidence_time(diagnosis) < evidence_time_in(_published(directory)) <= time.time()
    except OSError, ValueError, LookupError:
        return False


def _published(directory: Path) -> str:
    data, _truncated = Directory(directory).read(FILE, cap=JSON_CAP)
    return data.decode()


def write(directory: Path, text: str) -> None:
    """Replace the published metrics. prometheus-client's own function would leave the file's mode to the umask."""
    _replace(directory / FILE, text.encode() + b"#", _WORLD_READABLE)  # the padding becomes a comment


def _replace(file: Path, content: bytes, mode: int | None = None) -> None:
    """Replace a file atomically, or overwrite it if the disk is full. It is padded with blanks, so that it has the blocks to grow into."""
    data = content.ljust(_RESERVED_BYTES - 1) + b"\n"
    try:
        Directory(file.parent).write(file.name, data=data, mode=mode)
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT) or not file.is_file() or file.stat().st_size < len(data):
            raise
        with os.fdopen(os.open(file, os.O_WRONLY | os.O_NOFOLLOW), "wb") as stream:
            stream.write(data)
            stream.truncate()


def published_incidents(directory: Path) -> set[str]:
    """Return the IDs of the incidents in the published metrics; none if those cannot be read."""
    try:
        return incidents_in(_published(directory))
    except OSError, ValueError, LookupError:
        return set()


def directory_of(invocation: Invocation) -> str:
    """Return the textfile directory, or "" if there is none. Other playbooks ignore one that is set in the inventory."""
    return invocation.options.textfile_dir if "textfile_dir" in invocation.playbook.options else ""


def _scope(invocation: Invocation) -> Scope:
    """Return the part of the cloud that the run is asked to check, before it has a record."""
    left_out = len(invocation.left_out(invocation.hosts))
    return scope_of(Run(**structs.asdict(invocation.criteria), left_out=left_out, connectivity=invocation.tests_connectivity))
