# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a check that say how it is reported. docs/add-a-check.md describes them. PRIVATE to the collection.

Those of an operator's own checks travel in the diagnosis, so that every report is still made from the diagnosis alone.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any, NamedTuple

from ..check_files import Definition, role_files, with_defaults

_KEYS = (
    "label",
    "proof",
    "rate",
    "merges_healthy",
    "volatile",
    "impact",
    "note",
    "probes_peer",
    "needed_for",
    "breaks",
    "redundant",
    "shows",
    "tunnel_map",
    "picture",
)


class Proof(NamedTuple):
    """How to show that a check failed. Empty fields do not apply."""

    run: str = ""  # a read-only command for the host of the finding
    run_legacy: str = ""  # in its place up to 2015.06
    both_ends: bool = False  # run it on the finding's peer too
    look_for: str = ""  # what the output shows while the fault lasts
    module: str = "midonet_facts"  # the module that shows the data, where there is no command
    query: str = ""  # JMESPath, for the part of the module's result that concerns the finding
    group: str = "compute"  # where to prove a finding without a host; "api" always applies
    output: str = ""  # ID of the collected command whose output is quoted
    section: str = ""  # pattern for the "### section" of that output to quote
    line: str = ""  # pattern for the lines to mark


class CheckDetails:
    """The details of the collection's checks and of an operator's own. A check that is in neither has the defaults.

    own  by ID, the details of the operator's checks that have any
    """

    def __init__(self, own: Mapping[str, Definition] | None = None) -> None:
        self.own = {check: dict(details) for check, details in (own or {}).items()}
        self._by_id = {**_collection_checks(), **self.own}

    @classmethod
    def with_own(cls, definitions: Iterable[Definition]) -> CheckDetails:
        own = {definition["id"]: {key: definition[key] for key in _KEYS if key in definition} for definition in definitions}
        return cls({check: details for check, details in own.items() if details})

    @classmethod
    def of(cls, result: Mapping[str, Any]) -> CheckDetails:
        """The details that apply to a diagnosis or a comparison."""
        return cls(result.get("own_checks"))

    def get(self, check: str, key: str, default: Any = None) -> Any:
        return self._by_id.get(check, {}).get(key, default)

    def having(self, key: str) -> dict[str, Any]:
        """The checks that have this key, with its value."""
        return {check: details[key] for check, details in self._by_id.items() if details.get(key)}

    def label(self, check: str) -> str:
        """A short name for the check's failures, such as "full disks"."""
        return str(self.get(check, "label", check))

    def proof(self, check: str) -> Proof:
        return Proof(**self.get(check, "proof", {}))


def assertion_of(check: str) -> str:
    """The sentence that the check asserts; empty for an operator's own check."""
    return str(_collection_checks().get(check, {}).get("asserts", ""))


@cache
def _collection_checks() -> dict[str, Definition]:
    definitions = (with_defaults(check, file) for file in role_files().values() for check in file["checks"])
    return {definition["id"]: definition for definition in definitions}
