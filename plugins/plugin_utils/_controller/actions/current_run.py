# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record that this playbook run has open, and the cloud that its inventory names.

Tasks could name it with a variable, but Ansible compiles a task's templates again for each host. It is therefore noted in Ansible's
private directory for the run.
"""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import NamedTuple

from ansible import constants

from ..record.playbooks import Playbook, playbook_named


class CurrentRun(NamedTuple):
    """The record's path, which is empty before one is opened, and the playbook that opened it."""

    record: str
    playbook: Playbook


def begin(record: Path, playbook: Playbook) -> None:
    """Make this the current run."""
    private_file("run.json").write_text(json.dumps([str(record), playbook.name]), encoding="utf-8")


def current_run() -> CurrentRun:
    """The run that was begun last."""
    try:
        record, kind = json.loads(private_file("run.json").read_text(encoding="utf-8"))
    except FileNotFoundError:
        record = kind = ""
    return CurrentRun(record, playbook_named(kind))


def choose_cloud(name: str) -> None:
    """Make the rest of the run log in with this entry of clouds.yaml."""
    private_file("cloud").write_text(name, encoding="utf-8")


def chosen_cloud() -> str:
    """The inventory's entry of clouds.yaml, or else OS_CLOUD; empty if there is neither."""
    try:
        return private_file("cloud").read_text(encoding="utf-8")
    except FileNotFoundError:
        return os.environ.get("OS_CLOUD", "")


def private_file(name: str) -> Path:
    """A file that all processes of the run share, and that Ansible removes when it ends."""
    return Path(constants.DEFAULT_LOCAL_TMP) / f"midonet-{name}"
