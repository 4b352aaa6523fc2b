# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Share the run's outcome, and the name of its OpenStack cloud, between tasks.

Each task runs in a separate process, so both are stored in files in Ansible's local temporary directory.
"""

from __future__ import annotations

import json
import os
from dataclasses import replace
from pathlib import Path

from ansible import constants

from ..run.errors import UserError
from ..run.outcome import Outcome

_KEEP_RESULT = "keep-result"


def keep_result() -> None:
    """Make the saved outcome include the result. It is left out by default, because a large fleet's takes megabytes."""
    private_file(_KEEP_RESULT).touch()


def save_outcome(outcome: Outcome) -> None:
    """Save the run's outcome for later tasks, replacing the previous file atomically."""
    if not private_file(_KEEP_RESULT).exists():
        outcome = replace(outcome, result=None)
    draft = private_file(f"outcome-{os.getpid()}")
    draft.write_text(json.dumps(vars(outcome)), encoding="utf-8")
    draft.replace(private_file("outcome.json"))


def load_outcome() -> Outcome:
    """Load the outcome so far of the most recently started run.

    Raises:
        UserError: No run has been started.
    """
    try:
        return Outcome(**json.loads(private_file("outcome.json").read_text(encoding="utf-8")))
    except FileNotFoundError:
        raise UserError("no record was opened: a run cannot begin in the middle, or without the tag always") from None


def is_lockstep(strategy: str) -> bool:
    """Return whether a play's strategy finishes each task on all hosts before it begins the next."""
    return not str(strategy).endswith(("free", "host_pinned"))  # also with the prefix of a collection, or of Mitogen


def choose_cloud(name: str) -> None:
    """Make the rest of the run log in with this entry of clouds.yaml."""
    private_file("cloud").write_text(name, encoding="utf-8")


def chosen_cloud() -> str:
    """Return the name of the clouds.yaml entry that the inventory selected, or else OS_CLOUD; empty if neither is set."""
    try:
        return private_file("cloud").read_text(encoding="utf-8")
    except FileNotFoundError:
        return os.environ.get("OS_CLOUD", "")


def private_file(name: str) -> Path:
    """Return the path of a temporary file that all processes of the run share, and that Ansible removes when it exits."""
    return Path(constants.DEFAULT_LOCAL_TMP) / f"midonet-{name}"
