# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up the `report` section of a check, which controls how it is reported (docs/reference/check-keys.md).

The sections of an operator's custom checks are stored in the diagnosis, so that every report can be rendered from the diagnosis alone.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any

from msgspec import to_builtins

from ..check_files import ByCheck, parse_check_file, role_files
from ..check_files.definition import Definition, Reporting
from ..schema import convert


class CheckDetails(ByCheck[Reporting]):
    """The `report` section of every built-in and custom check, by check ID. An unknown ID gets the defaults.

    Attributes:
        custom_sections: The sections of the operator's custom checks as plain data, by check ID. Checks without one are omitted.
    """

    def __init__(self, custom_sections: Mapping[str, Mapping[str, Any]] | None = None) -> None:
        self.custom_sections = {check: dict(details) for check, details in (custom_sections or {}).items()}
        built_in = {check: definition.report for check, definition in _collection_checks().items()}
        super().__init__(built_in | convert(self.custom_sections, dict[str, Reporting], "own_checks"), Reporting())

    @classmethod
    def with_custom_checks(cls, definitions: Iterable[Definition]) -> CheckDetails:
        """Create the lookup for the built-in checks plus these custom checks of the operator."""
        custom_sections = {definition.id: to_builtins(definition.report) for definition in definitions}
        return cls({check: details for check, details in custom_sections.items() if details})

    @classmethod
    def of(cls, result: Mapping[str, Any]) -> CheckDetails:
        """Create the lookup for a diagnosis or comparison, including the custom checks stored in it."""
        return cls(result.get("own_checks"))

    def label(self, check: str) -> str:
        """Return a short name for the check's failures, such as "full disks", or the check ID if it has no label."""
        return self[check].label or check


def assertion_of(check: str) -> str:
    """Return the sentence that a built-in check asserts, or "" for an operator's custom check."""
    definition = _collection_checks().get(check)
    return definition.asserts if definition else ""


@cache
def _collection_checks() -> dict[str, Definition]:
    """Load the built-in checks of all roles, by check ID."""
    return {definition.id: definition for file in role_files().items() for _place, definition in parse_check_file(*file).checks}
