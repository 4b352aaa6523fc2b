# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The published JSON Schema describes the diagnoses of real clouds, and upgraded ones of older versions."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from jsonschema import Draft202012Validator

from tests.support import ROOT
from tests.support.records import unpack
from tests.support.runs.runner import read_json

SCHEMA = read_json(ROOT / "docs/reference/diagnosis.schema.json")
# The published schema allows further fields, which would hide one that it does not describe.
STRICT_SCHEMA = {**SCHEMA, "$defs": {name: {**entry, "additionalProperties": False} for name, entry in SCHEMA["$defs"].items()}}


def diagnosis_file_of(record: Path) -> dict[str, Any]:
    return json.loads((record / "diagnosis.json").read_text("utf-8"))


def violations(diagnosis: dict[str, Any], schema: dict[str, Any]) -> list[str]:
    return [f"{error.json_path}: {error.message:.200}" for error in Draft202012Validator(schema).iter_errors(diagnosis)]


def test_the_schema_is_valid() -> None:
    Draft202012Validator.check_schema(SCHEMA)


@pytest.mark.parametrize("name", ["demo-broken", "cloud-healthy", "neutron-quorum-lost", "nova-migration-failed"])
def test_the_schema_describes_a_diagnosis(name: str, in_process) -> None:
    record = unpack(name, in_process.path)
    in_process.read_record("analyse", {"midonet_record": str(record)})
    assert violations(diagnosis_file_of(record), STRICT_SCHEMA) == []


def test_the_schema_rejects_an_older_format(tmp_path: Path) -> None:
    stored = diagnosis_file_of(unpack("demo-broken", tmp_path))
    assert "$.format: 6 was expected" in violations(stored, SCHEMA)
