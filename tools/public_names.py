#!/usr/bin/env python3
"""Add the names that users' files and scripts can depend on to the list of those that have been released.

The list has a line for each parent, as in "facts.links[]: mtu name". A test fails if one of its names goes without an upgrade step.
"""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import COLLECTION
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import Definition
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.schema import ValueShape
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import OPTIONS
from msgspec import inspect

RELEASED = Path(__file__).resolve().parents[1] / "tests/recorded/formats/public-names.txt"

_MAX_DEPTH = 7
_METRIC_ROW = re.compile(r"^\| `(midonet_diagnosis_\w+)` \|([^|]*)\|", re.MULTILINE)


def released_names() -> set[str]:
    """Return the listed names, each as a dotted path that begins with its kind."""
    lines = (line.split(": ") for line in RELEASED.read_text("utf-8").splitlines())
    return {f"{parent}.{name}" for parent, names in lines for name in names.split()}


def current_names() -> set[str]:
    """Return the names of the collection on PYTHONPATH, in the same form."""
    root = (COLLECTION / "plugins").resolve().parent
    checks = collection_checks()
    names = {f"option.{name}" for name in OPTIONS} | {f"threshold.{name}" for name in checks[-1].thresholds}
    names |= {f"check.{check.id}" for check in checks}
    names |= {f"playbook.{path.stem}" for path in root.glob("playbooks/[!_]*.yml")}
    names |= {f"filter.{path.stem}" for path in root.glob("plugins/filter/*.yml")}
    names |= {f"role.{path.name}" for path in root.glob("roles/[!_]*")}
    names |= {f"alert.{name}" for name in re.findall(r"alert: (\w+)", (root / "docs/examples/monitoring/midonet.rules.yml").read_text())}
    for metric, labels in _METRIC_ROW.findall((root / "docs/reference/outputs.md").read_text()):
        names |= {f"metric.{metric}", *(f"metric.{metric}.{label}" for label in re.findall(r"`(\w+)`(?=,| $)", labels))}
    for name, schema in known_schemas().items():
        names.update(_fields(ValueShape(schema), name))
    for file in root.glob("plugins/modules/*.py"):
        names.update(_module_names(file))
    return names.union(_keys(inspect.type_info(Definition), "key"))


def _fields(shape: ValueShape, path: str) -> Iterator[str]:
    for name in shape.fields() if path.count(".") < _MAX_DEPTH else ():
        field = shape.field(name)
        assert field is not None
        entry = field.items()
        child = f"{path}.{name}[]" if entry else f"{path}.{name}"
        yield child
        yield from _fields(entry or field, child)


def _keys(kind: inspect.Type, path: str) -> Iterator[str]:
    """Yield the keys of a check file below a type."""
    if isinstance(kind, inspect.StructType) and path.count(".") < _MAX_DEPTH:
        for field in kind.fields:
            yield f"{path}.{field.encode_name}"
            yield from _keys(field.type, f"{path}.{field.encode_name}")
    for inner in (*getattr(kind, "types", ()), *(getattr(kind, name, None) for name in ("type", "item_type", "value_type"))):
        if inner is not None:
            yield from _keys(inner, path)


def _module_names(file: Path) -> Iterator[str]:
    """Yield a module's name, options and return values. Those that midonet_facts returns are the facts."""
    path = f"module.{file.stem}"
    yield path
    for node in ast.parse(file.read_bytes()).body:
        match node:
            case ast.Assign([ast.Name("DOCUMENTATION")], ast.Constant(str(text))):
                yield from _documented(yaml.load(text, yaml.CSafeLoader).get("options"), path)
            case ast.Assign([ast.Name("RETURN")], ast.Constant(str(text))) if file.stem != "midonet_facts":
                yield from _documented(yaml.load(text, yaml.CSafeLoader), path)


def _documented(entries: Mapping[str, Any] | None, path: str) -> Iterator[str]:
    for name, entry in (entries or {}).items():
        yield f"{path}.{name}"
        yield from _documented(entry.get("contains") or entry.get("suboptions"), f"{path}.{name}")


def main() -> None:
    by_parent = defaultdict(list)
    for path in sorted(released_names() | current_names()):
        parent, _dot, name = path.rpartition(".")
        by_parent[parent].append(name)
    RELEASED.write_text("".join(f"{parent}: {' '.join(names)}\n" for parent, names in sorted(by_parent.items())), "utf-8")


if __name__ == "__main__":
    main()
