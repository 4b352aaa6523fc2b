#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the JSON Schemas of diagnosis.json and of a file of expectations. With --check, exit with 1 if one is stale."""

from __future__ import annotations

import json
import sys
from typing import Any

import msgspec
from generated import ROOT, update

REFERENCE = ROOT / "docs/reference"
_DRAFT = "https://json-schema.org/draft/2020-12/schema"

sys.path.insert(0, str(ROOT / ".build"))

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.expectations.file import ExpectationFile  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import diagnosis as types  # noqa: E402
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of  # noqa: E402


def diagnosis_schema() -> dict[str, Any]:
    """Return the schema, with a definition for each type. It allows unknown fields, because adding one does not change the format."""
    schema = msgspec.json.schema(types.Diagnosis)
    for name, definition in schema["$defs"].items():
        # msgspec sorts the fields by name, and ignores the descriptions in their annotations.
        described = schema_of(getattr(types, name))["properties"]
        fields = definition["properties"]
        definition["properties"] = {key: {"description": described[key]["description"], **fields[key]} for key in described}
    schema["$defs"]["Diagnosis"]["properties"]["format"]["const"] = types.FORMAT
    return {"$schema": _DRAFT, "title": "diagnosis.json", **schema}


def expectations_schema() -> dict[str, Any]:
    """Return the schema for editors. A run also validates the words in the lists, which it does not describe."""
    schema = msgspec.json.schema(ExpectationFile)
    expectation = schema["$defs"]["Expectation"]
    for definition in expectation["properties"].values():
        definition.pop("default", None)  # an absent list is empty, but an empty one is a mistake
    expectation |= {"if": {"properties": {"expect": {"const": "reaches"}}}, "then": {"required": ["service"]}}
    return {"$schema": _DRAFT, "title": "midonet_expectations", **schema}


if __name__ == "__main__":
    schemas = {"diagnosis": diagnosis_schema(), "expectations": expectations_schema()}
    texts = {REFERENCE / f"{name}.schema.json": json.dumps(schema, indent=2, ensure_ascii=False) + "\n" for name, schema in schemas.items()}
    sys.exit(update(texts))
