# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remember the hosts that have refused a login or become, so that a run does not lock an account by trying again."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

from ..record.record import CollectionState
from .current_run import private_file, write_private


def save(run_id: str, host: str, state: CollectionState, reason: str) -> None:
    """Record that login or privilege escalation failed on a host, so that later tasks of this run do not retry it."""
    write_private(_failure_file(run_id, host), json.dumps([state, reason]).encode())


def load(run_id: str, host: str) -> tuple[CollectionState, str] | None:
    """Return the collection state and error message of a host's earlier authentication failure in this run, or None."""
    try:
        state, reason = json.loads(_failure_file(run_id, host).read_text(encoding="utf-8"))
    except FileNotFoundError:
        return None
    return state, reason


def _failure_file(run_id: str, host: str) -> Path:
    """Return the path of the file that records a host's authentication failure in this run."""
    return private_file("refusal-" + hashlib.sha256(json.dumps([run_id, host]).encode()).hexdigest())
