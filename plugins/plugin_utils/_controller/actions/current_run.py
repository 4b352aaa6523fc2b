# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record that this playbook run has open.

Tasks could name it with a variable, but Ansible compiles a task's templates again for each host. It is therefore noted in Ansible's
private directory for the run.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import NamedTuple

from ansible import constants


class CurrentRun(NamedTuple):
    """Both fields are empty before a record is opened. kind: the playbook that opened it."""

    record: str = ""
    kind: str = ""


def begin(record: Path, kind: str) -> None:
    """Make this the current run."""
    _file().write_text(json.dumps([str(record), kind]), encoding="utf-8")


def current_run() -> CurrentRun:
    """The run that was begun last."""
    try:
        return CurrentRun(*json.loads(_file().read_text(encoding="utf-8")))
    except FileNotFoundError:
        return CurrentRun()


def _file() -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP) / "midonet-run.json"
