"""The reference of playbooks, fleet facts and diagnosis.json, as blocks of Markdown."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import takewhile
from textwrap import dedent
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import schema as fleet_schema
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from generated import ROOT

from .markup import table

_COLUMNS = ("field", "type", "meaning")
_PLAYBOOKS = """\
# Playbooks

Playbooks that collect from hosts need `--become` or root. See also the [options](options.md)."""
_FLEET_FACTS = """\
# Fleet facts

These facts combine several hosts. [A check](check-keys.md) names one as its `subjects`, and reads each entry's fields. `[]` stands for each
entry of a list, and null for missing evidence."""
_DIAGNOSIS = """\
# diagnosis.json

Start with `verdict.outcome` and `causes`. Text may quote hosts, so treat it as untrusted. A pipeline can also get the diagnosis
[on standard output](outputs.md#json-on-standard-output).

The file has a [JSON Schema](diagnosis.schema.json). `format` increases when a field is renamed or removed, or changes its meaning, and when
there is a new outcome. A new field does not change it, so ignore those that you do not know. `[]` stands for each entry of a list.

`vms` counts every VM's port as `fine`, `not_tested`, `transitional`, `not_running`, `affected`, `waived` or `unknown`."""


def playbooks() -> Iterator[str]:
    """Yield a section for each public playbook, from its first comment. Indented lines become code blocks."""
    yield _PLAYBOOKS
    for path in sorted(ROOT.glob("playbooks/[a-z]*.yml")):
        lines = path.read_text("utf-8").removeprefix("---\n").splitlines()
        text = "".join(f"{line[2:]}\n" for line in takewhile(lambda line: line.startswith("#"), lines))
        if not text:
            raise SystemExit(f"{path.name} must begin with a comment that describes it")
        text = re.sub(r"(?m)(^  .*\n)+", lambda lines: f"```text\n{dedent(lines[0])}```\n", text)
        yield f"## {path.stem}"
        yield re.sub(r"docs/(\S+\.md)(#[\w-]+)?", r"[\1](../\1\2)", text)


def fleet_facts() -> Iterator[str]:
    """Yield a section for each fleet fact, with its fields."""
    yield _FLEET_FACTS
    for name, fact in sorted(fleet_schema()["properties"].items()):
        if name in ("about", "round_two"):  # bookkeeping, which no check reads
            continue
        yield f"## fleet.{name}"
        yield fact["description"]
        entry = fact.get("items", fact)
        if "properties" in entry:
            yield table(_COLUMNS, _field_rows(entry, "", {}))


def diagnosis() -> Iterator[str]:
    """Yield the table of the fields of diagnosis.json."""
    yield _DIAGNOSIS
    yield table(_COLUMNS, _field_rows(schema_of(Diagnosis), "", {}))


def _field_rows(schema: dict[str, Any], prefix: str, seen: dict[tuple[str, ...], str]) -> Iterator[tuple[str, str, str]]:
    """Yield the path, type and description of each field, recursively. A repeated structure refers to its first occurrence."""
    for name, field in schema["properties"].items():
        inner = field.get("items", field)
        place = f"{prefix}{name}{'[]' if 'items' in field else ''}"
        first = seen.setdefault(tuple(inner["properties"]), place) if "properties" in inner else place
        kind = _type(inner) if first == place else f"like `{first}`"
        yield f"`{place}`", kind, field["description"]
        if "properties" in inner and first == place:
            yield from _field_rows(inner, f"{place}.", seen)


def _type(schema: dict[str, Any]) -> str:
    if "enum" in schema:
        return ", ".join(f"`{word}`" for word in schema["enum"])
    return schema["type"] if isinstance(schema["type"], str) else ", ".join(schema["type"])
