# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What known log messages mean for VMs, and their remedies, from the roles' log_messages.yml. Unknown messages are reported too."""

from __future__ import annotations

import re
from functools import cache, lru_cache
from typing import Any, NamedTuple

from .. import COLLECTION
from ..check_files import read_yaml

# The first remedy that matches wins, and an error of the host is more telling than the service's reaction to it.
_FIRST_ROLES = ("underlay", "zookeeper")


class Meaning(NamedTuple):
    """What is known about a message.

    consequence  what fails while the message is logged
    routine      healthy services log it now and then, so it only counts if it keeps coming
    tolerable    traffic still flows, or another check knows better whether it does, so it is never more than a warning
    ignored      it has a check of its own, or is advice that a server gives at every start
    own_fault    it names a fault that no other check finds
    """

    consequence: str = ""
    remedy: str = ""
    routine: bool = False
    tolerable: bool = False
    ignored: bool = False
    own_fault: bool = False


def meaning_of(signature: str | None) -> Meaning:
    """The meaning of the message with this ID; an empty one if there is none."""
    return _meanings().get(signature or "", Meaning())


def logged_faults() -> list[str]:
    """The IDs of the messages that name a fault of their own."""
    return [signature for signature, meaning in _meanings().items() if meaning.own_fault]


@lru_cache(maxsize=64)
def remedy_for(message: str) -> str | None:
    """The remedy for an error in any log, or None if there is no known one."""
    return next((row["remedy"] for row in known_messages() if "regex" in row and re.search(row["regex"], message)), None)


@cache
def known_messages() -> list[dict[str, Any]]:
    """The rows of all roles. tools/generate_log_signatures.py validates them."""
    paths = {path.parent.name: path for path in sorted(COLLECTION.glob("roles/*/log_messages.yml"))}
    roles = dict.fromkeys([*_FIRST_ROLES, *paths])
    return [row for role in roles for row in read_yaml(paths[role])["messages"]]


@cache
def _meanings() -> dict[str, Meaning]:
    return {row["id"]: _meaning(row) for row in known_messages() if "id" in row}


def _meaning(row: dict[str, Any]) -> Meaning:
    return Meaning(
        consequence=row.get("meaning", ""),
        remedy="" if "regex" in row else row.get("remedy", ""),
        routine=row.get("routine", False),
        tolerable=row.get("tolerable", False),
        ignored=row.get("ignored", False),
        own_fault=row.get("own_fault", False),
    )
