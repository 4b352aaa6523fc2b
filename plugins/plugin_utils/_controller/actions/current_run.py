# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The outcome of the current run, and the cloud that its inventory names.

Both are in Ansible's private directory, because each task runs in a process of its own.
"""

from __future__ import annotations

import json
import os
from pathlib import Path

from ansible import constants

from ..run.errors import UserError
from ..run.outcome import Outcome


def save_outcome(outcome: Outcome) -> None:
    """Replace the outcome atomically."""
    draft = private_file(f"outcome-{os.getpid()}")
    draft.write_text(json.dumps(vars(outcome)), encoding="utf-8")
    draft.replace(private_file("outcome.json"))


def load_outcome() -> Outcome:
    """Return the outcome so far of the run that was begun last. Raises UserError if there is none."""
    try:
        return Outcome(**json.loads(private_file("outcome.json").read_text(encoding="utf-8")))
    except FileNotFoundError:
        raise UserError("no record was opened: a run cannot begin in the middle, or without the tag always") from None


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
