"""Test that every fact is used, or that unread_facts.yml explains why not. An unused fact may mean that a fault goes unreported.

A fact counts as used if a check names it, or if the code behind checks, causes and reports uses its name as a key. Only the last
part of the name is compared, so a fact that shares it with another fact can slip through.
"""

from __future__ import annotations

import fnmatch
import re
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.schema import ValueShape

from tests.support import strict

CONTROLLER = COLLECTION / "plugins/plugin_utils/_controller"
READING_PACKAGES = ("run", "analysis", "causes", "fleet", "report", "topology", "linux", "playbooks")
REASONS = strict.load(Path(__file__).with_name("unread_facts.yml"), dict[str, list[str]])
EXEMPT = [pattern for patterns in REASONS.values() for pattern in patterns]


def fields_below(shape: ValueShape, path: str) -> Iterator[tuple[str, ValueShape]]:
    """Yield the path and shape of each direct field of an object, or of a list's entries."""
    record = shape.items() or shape
    for name in record.fields():
        yield f"{path}.{name}".lstrip("."), record.field(name)


def all_facts(shape: ValueShape, path: str = "") -> Iterator[str]:
    """Yield the paths of all fields, at any depth."""
    for inner_path, inner in fields_below(shape, path):
        yield inner_path
        yield from all_facts(inner, inner_path)


def unread_facts(shape: ValueShape, path: str, keys: set[str]) -> Iterator[str]:
    """Yield the paths of the outermost fields that nothing reads."""
    for inner_path, inner in fields_below(shape, path):
        if inner_path.split(".")[-1] in keys:
            yield from unread_facts(inner, inner_path, keys)
        else:
            yield inner_path


def test_every_fact_is_read_or_listed_in_unread_facts() -> None:
    code = "".join(file.read_text("utf-8") for package in READING_PACKAGES for file in (CONTROLLER / package).rglob("*.py"))
    names_in_use = set(re.findall(r"""["'](\w+)["']""", code))
    for check in collection_checks():
        names_in_use.update(check.subjects_path, *(path.split(".") for path in check.paths))
    unread = unread_facts(ValueShape(known_schemas()["facts"]), "", names_in_use)
    unexplained = [fact for fact in unread if not any(fnmatch.fnmatchcase(fact, pattern) for pattern in EXEMPT)]
    assert not unexplained, " ".join(unexplained)


def test_every_pattern_in_unread_facts_matches_a_fact() -> None:
    facts = list(all_facts(ValueShape(known_schemas()["facts"])))
    stale_patterns = [pattern for pattern in EXEMPT if not fnmatch.filter(facts, pattern)]
    assert stale_patterns == []
