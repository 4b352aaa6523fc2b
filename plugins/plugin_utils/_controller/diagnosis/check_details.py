# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a check that say how it is reported. docs/reference/check-keys.md describes them.

Those of an operator's own checks travel in the diagnosis, so that every report is still made from the diagnosis alone.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any

from msgspec import to_builtins

from ..check_files import ByCheck, read_check_file, role_files
from ..check_files.definition import Definition, Reporting
from ..schema import convert


class CheckDetails(ByCheck[Reporting]):
    """The section `report` of the collection's checks and of an operator's own. A check that is in neither has the defaults.

    own  by ID, that section as plain data, for the operator's checks that have one
    """

    def __init__(self, own: Mapping[str, Mapping[str, Any]] | None = None) -> None:
        self.own = {check: dict(details) for check, details in (own or {}).items()}
        of_collection = {check: definition.report for check, definition in _collection_checks().items()}
        super().__init__(of_collection | convert(self.own, dict[str, Reporting], "own_checks"), Reporting())

    @classmethod
    def with_own(cls, definitions: Iterable[Definition]) -> CheckDetails:
        own = {definition.id: to_builtins(definition.report) for definition in definitions}
        return cls({check: details for check, details in own.items() if details})

    @classmethod
    def of(cls, result: Mapping[str, Any]) -> CheckDetails:
        """The details that apply to a diagnosis or a comparison."""
        return cls(result.get("own_checks"))

    def label(self, check: str) -> str:
        """A short name for the check's failures, such as "full disks"."""
        return self[check].label or check


def assertion_of(check: str) -> str:
    """The sentence that the check asserts; empty for an operator's own check."""
    definition = _collection_checks().get(check)
    return definition.asserts if definition else ""


@cache
def _collection_checks() -> dict[str, Definition]:
    return {definition.id: definition for path in role_files() for _place, definition in read_check_file(path).checks}
