#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the JSON Schema of diagnosis.json from its types. With --check, exit with 1 if the file is stale."""

from __future__ import annotations

import json
import sys
from typing import Any

import msgspec
from generated import ROOT, update

SCHEMA_FILE = ROOT / "docs/reference/diagnosis.schema.json"

sys.path.insert(0, str(ROOT / ".build"))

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
    return {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "diagnosis.json", **schema}


if __name__ == "__main__":
    sys.exit(update({SCHEMA_FILE: json.dumps(diagnosis_schema(), indent=2, ensure_ascii=False) + "\n"}))
