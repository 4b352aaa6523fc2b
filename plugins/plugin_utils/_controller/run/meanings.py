# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the values of a finding mean, in the words that document the facts. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..checks.check import Check
from ..checks.load import known_schemas

# A description goes on with special values after its first clause.
_FIRST_CLAUSE = re.compile(r"(.*?)(?: \(count\)|, 0 to 1|[;:]|\.$|\. |$)")
_LONGEST = 90


def meanings(checks: Iterable[Check]) -> dict[str, dict[str, str]]:
    """By check and by field of its subjects, a short description. Fields without one are left out."""
    return {check.id: _describe_fields(_subject_schema(check)) for check in checks}


def _subject_schema(check: Check) -> Mapping[str, Any]:
    scope, *path = check.subjects
    schema: Mapping[str, Any] = known_schemas()[scope]
    for name in path:
        schema = schema.get("properties", {}).get(name, {})
        schema = schema.get("items", schema)
    return schema


def _describe_fields(schema: Mapping[str, Any]) -> dict[str, str]:
    clauses = {name: _first_clause(field.get("description", "")) for name, field in schema.get("properties", {}).items()}
    return {name: clause for name, clause in clauses.items() if " " in clause and len(clause) <= _LONGEST}


def _first_clause(description: str) -> str:
    match = _FIRST_CLAUSE.match(description)
    return match[1] if match else ""
