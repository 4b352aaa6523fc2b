# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What known log messages mean for VMs, and their remedies, from the roles' log_messages.yml. Unknown messages are reported too."""

from __future__ import annotations

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase
from functools import cache, lru_cache
from typing import Any, NamedTuple

from .. import COLLECTION
from ..check_files import read_yaml

# The first remedy that matches wins, and an error of the host is more telling than the service's reaction to it.
_FIRST_ROLES = ("underlay", "zookeeper")


class Defect(NamedTuple):
    """A bug in MidoNet. releases: patterns such as 5.4.*; fixed_in: empty if no release has the fix."""

    name: str
    releases: Sequence[str]
    fixed_in: str = ""

    def affects(self, release: str) -> bool:
        return any(fnmatchcase(release, pattern) for pattern in self.releases)


class Meaning(NamedTuple):
    """What is known about a message. At most one of the first three is set.

    lost        what does not work while it is logged
    risk        what may stop working
    routine     working services keep logging it, or it has a check of its own
    lasting     it is logged once, and its effect may last as long as the process
    refuted_by  the measurement that shows that the lost function works
    defect      the bug of which it is the sign
    metadata_request  it is logged once for each metadata request that fails
    """

    lost: str = ""
    risk: str = ""
    routine: bool = False
    lasting: bool = False
    refuted_by: str = ""
    remedy: str = ""
    defect: Defect | None = None
    metadata_request: bool = False


def meaning_of(signature: str | None) -> Meaning:
    """The meaning of the message with this ID; an empty one if there is none."""
    return _meanings().get(signature or "", Meaning())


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
        lost=row.get("lost", ""),
        risk=row.get("risk", ""),
        routine=row.get("routine", False),
        lasting=row.get("lasting", False),
        refuted_by=row.get("refuted_by", ""),
        remedy=row.get("remedy", ""),
        defect=Defect(**row["defect"]) if "defect" in row else None,
        metadata_request=row.get("metadata_request", False),
    )
