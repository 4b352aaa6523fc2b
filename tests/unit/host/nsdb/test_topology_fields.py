# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No field of MidoNet's data model is ignored in silence: topology-fields.md puts each into one class, and the modelled ones are read."""

from __future__ import annotations

import itertools
import re

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program

from tests.support import RECORDED
from tests.support.clouds.recorded_nsdb import READER


def classes_by_object() -> dict[str, list[list[str]]]:
    """Return the lists of modelled fields, fields that are not simulated, and fields without effect."""
    _prose, table = (RECORDED / "topology-fields.md").read_text("utf-8").split("| object |")
    rows = [line.split("|")[1:-1] for line in table.splitlines()[2:]]
    return {name.strip(): [re.findall(r"`(\w+)`", cell) for cell in cells] for name, *cells in rows}


def test_the_table_lists_each_field_of_midonets_model_exactly_once() -> None:
    _heading, *lines = (RECORDED / "topology-fields.txt").read_text("utf-8").splitlines()
    in_midonet = {name: sorted(fields) for name, *fields in map(str.split, lines)}
    in_table = {name: sorted(itertools.chain(*classes)) for name, classes in classes_by_object().items()}
    assert in_table == in_midonet


def test_the_reader_reads_every_field_that_the_table_calls_modelled() -> None:
    reader: dict = {"__name__": "read_nsdb"}
    exec(read_program(READER), reader)
    for name, (modelled, *_other_classes) in classes_by_object().items():
        for field in modelled:
            assert field in reader["V5_BY_NAME"][name].fields, name
