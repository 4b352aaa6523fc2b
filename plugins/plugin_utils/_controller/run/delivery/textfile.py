# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Publish a run's metrics in the directory of node_exporter's textfile collector (midonet_textfile_dir)."""

from __future__ import annotations

import os
from pathlib import Path

from msgspec import structs

from ...analysis.scope import scope_of
from ...record.diagnosis import Diagnosis, Scope
from ...record.files import Directory
from ...record.manifest import Run
from ...report.metrics import is_narrowed, metrics
from ...texts import t
from ..errors import UserError
from ..state import Invocation, RunState

FILE = "midonet.prom"
_WORLD_READABLE = 0o644  # node_exporter runs as another user


def validate(invocation: Invocation) -> None:
    """Raise UserError if the run is asked to publish its metrics, and they could not be written or would resolve alerts by mistake."""
    directory = _directory(invocation)
    if not directory:
        return
    if invocation.is_replay:
        raise UserError(t("textfile.replay"))
    if is_narrowed(_scope(invocation)):
        raise UserError(t("textfile.narrowed"))
    if invocation.is_check_mode:
        raise UserError(t("textfile.check_mode"))
    if not (os.access(directory, os.W_OK | os.X_OK) and Path(directory).is_dir()):
        raise UserError(t("textfile.not_writable", directory=directory))


def publish(run: RunState, diagnosis: Diagnosis) -> None:
    """Replace the published metrics with this run's, if it is asked to. A failure leaves the old ones, which then become overdue."""
    directory = _directory(run.invocation)
    if not directory:
        return
    try:
        write(Path(directory), metrics(diagnosis, run.analysis.previous_series))
    except OSError as error:
        run.note(t("textfile.not_written", directory=directory, reason=error.strerror))


def write(directory: Path, text: str) -> None:
    """Replace the file atomically. prometheus-client's own function would leave its mode to the umask."""
    Directory(directory).write(FILE, data=text.encode(), mode=_WORLD_READABLE)


def _directory(invocation: Invocation) -> str:
    """Return the textfile directory, or "" if there is none. Other playbooks ignore one that is set in the inventory."""
    return invocation.options.textfile_dir if "textfile_dir" in invocation.playbook.options else ""


def _scope(invocation: Invocation) -> Scope:
    """Return the part of the cloud that the run is asked to check, before it has a record."""
    left_out = len(invocation.left_out(invocation.hosts))
    return scope_of(Run(**structs.asdict(invocation.criteria), left_out=left_out, connectivity=invocation.tests_connectivity))
