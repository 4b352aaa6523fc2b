# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The label and the proof of each check, from the roles' checks.yml. PRIVATE to the collection: may change without notice.

docs/add-a-check.md describes both. Checks of an operator's own are shown by ID, with the proof of the role that their ID begins with.
"""

from __future__ import annotations

from functools import cache
from typing import Any, NamedTuple

import yaml

from .. import COLLECTION


class Proof(NamedTuple):
    """How to show that a check failed. Empty fields do not apply."""

    run: str = ""  # a read-only command for the host of the finding
    run_legacy: str = ""  # in its place up to 2015.06
    both_ends: bool = False  # run it on the finding's peer too
    look_for: str = ""  # what the output shows while the fault lasts
    module: str = "midonet_facts"  # the module that shows the data, where there is no command
    group: str = "compute"  # where to prove a finding without a host; "api" always applies
    output: str = ""  # ID of the collected command whose output is quoted
    section: str = ""  # pattern for the "### section" of that output to quote
    line: str = ""  # pattern for the lines to mark


def label_of(check_id: str) -> str:
    """A short name for the check's failures, such as "full disks"."""
    return str(_checks().get(check_id, {}).get("label", check_id))


def assertion_of(check_id: str) -> str:
    """The sentence that the check asserts; empty for an operator's own check."""
    return str(_checks().get(check_id, {}).get("asserts", ""))


def is_rate(check_id: str) -> bool:
    """Whether the check measures a rate or a loss, so that one clean sample does not show that its fault is gone."""
    return bool(_checks().get(check_id, {}).get("rate"))


def merges_healthy(check_id: str) -> bool:
    """Whether one finding stands for all healthy subjects of a host, so that a subject has none of its own once it is fixed."""
    return bool(_checks().get(check_id, {}).get("merges_healthy"))


def proof_of(check_id: str) -> Proof:
    """The check's own proof, completed by that of its role."""
    of_role = _role_files().get(check_id.partition(".")[0], {}).get("proof", {})
    own = _checks().get(check_id, {}).get("proof", {})
    return Proof(**{**of_role, **own})


@cache
def _role_files() -> dict[str, dict[str, Any]]:
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return {path.parent.name: yaml.load(path.read_bytes(), loader) for path in COLLECTION.glob("roles/*/checks.yml")}


@cache
def _checks() -> dict[str, dict[str, Any]]:
    return {check["id"]: check for role_file in _role_files().values() for check in role_file["checks"]}
