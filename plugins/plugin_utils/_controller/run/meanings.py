# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the values of a finding mean, in the words that document the facts. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from ..checks.check import Check
from ..checks.load import known_schemas

# A description goes on with special values after its first clause.
_FIRST_CLAUSE = re.compile(r"(.*?)(?: \(count\)|, 0 to 1|[;:]|\.$|\. |$)")
_LONGEST = 90


def meanings(checks: Iterable[Check]) -> dict[str, dict[str, str]]:
    """By check and by path within its subjects, a short description. Paths without one of their own are left out."""
    return {check.id: _describe_paths(check) for check in checks}


def _describe_paths(check: Check) -> dict[str, str]:
    clauses = {path: _first_clause(_description([*check.subjects, *path.split(".")])) for path in check.paths}
    # Two sources of one type, such as two pings, have the same descriptions.
    uses = Counter(clauses.values())
    return {path: clause for path, clause in clauses.items() if uses[clause] == 1 and " " in clause and len(clause) <= _LONGEST}


def _description(path: list[str]) -> str:
    """Of the fact at this path, which begins with "facts" or "fleet"; empty if it has none."""
    schema: Mapping[str, Any] = known_schemas()[path[0]]
    for name in path[1:]:
        record = schema.get("items", schema)
        schema = record.get("properties", {}).get(name, {})
    return str(schema.get("description", ""))


def _first_clause(description: str) -> str:
    match = _FIRST_CLAUSE.match(description)
    return match[1] if match else ""
