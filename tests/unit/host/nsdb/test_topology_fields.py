# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No field of MidoNet's data model is ignored in silence: the manual puts each into one class, and the modelled ones are read."""

from __future__ import annotations

import re

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program

from tests.support import RECORDED, ROOT
from tests.support.clouds.recorded_nsdb import READER


def classes_by_object() -> dict[str, list[list[str]]]:
    """Return the manual's lists of modelled fields, fields that are not simulated, and fields without effect."""
    _prose, table = (ROOT / "docs/reference/topology-fields.md").read_text("utf-8").split("| object |")
    rows = [line.split("|")[1:-1] for line in table.splitlines()[2:]]
    return {name.strip(): [re.findall(r"`(\w+)`", cell) for cell in cells] for name, *cells in rows}


def test_each_field_is_in_exactly_one_class() -> None:
    lines = (RECORDED / "topology-fields.txt").read_text("utf-8").splitlines()[1:]
    fields = {name: sorted(names) for name, *names in map(str.split, lines)}
    assert {name: sorted(field for fields in classes for field in fields) for name, classes in classes_by_object().items()} == fields


def test_the_modelled_fields_are_read() -> None:
    reader: dict = {"__name__": "read_nsdb"}
    exec(read_program(READER), reader)
    modelled = {name: classes[0] for name, classes in classes_by_object().items() if classes[0]}
    unread = [f"{name}.{field}" for name, fields in modelled.items() for field in fields if field not in reader["V5_BY_NAME"][name].fields]
    assert unread == []
