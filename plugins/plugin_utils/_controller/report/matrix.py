# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who can reach whom, as CSV. The input is a Matrix of topology/matrix."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import chain
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple

from ..texts import t
from .spreadsheet import as_csv

Entry = Mapping[str, Any]


class _Row(Struct, frozen=True):
    """The columns of the CSV file. source_kind: outside, vms, or the ID of a transit. Server and project are the destination's."""

    destination: str
    id: str
    address: str
    source_kind: str
    sources: str
    result: str
    services: str
    server_id: str = ""
    project_id: str = ""


def matrix_csv(matrix: Entry) -> str:
    """A row for each entry of each destination, then those of the transits, and then what was not simulated."""
    rows = chain(_to_destinations(matrix), _to_transits(matrix), _not_simulated(matrix))
    return as_csv(_Row.__struct_fields__, map(astuple, rows))


def _to_destinations(matrix: Entry) -> Iterator[_Row]:
    for destination in matrix["destinations"]:
        end = destination["name"], destination["id"], _addresses(destination)
        owner = destination["server"] or "", destination["project"] or ""
        for entry in destination["from_outside"]:
            yield _Row(*end, "outside", _addresses(entry), *_traffic(entry), *owner)
        for entry in destination["from_vms"]:
            yield _Row(*end, "vms", ", ".join(entry["vms"]), *_traffic(entry), *owner)
        for entry in destination["from_transits"]:
            yield _Row(*end, entry["transit"], _addresses(entry), *_traffic(entry), *owner)


def _to_transits(matrix: Entry) -> Iterator[_Row]:
    for transit in matrix["transits"]:
        name = t("matrix.transit", id=transit["id"])
        for entry in transit["senders"]:
            senders = ", ".join(f"{vm}={address}" for vm, address in zip(entry["vms"], entry["seen_as"], strict=True))
            yield _Row(name, transit["id"], _addresses(entry), "vms", senders, *_traffic(entry))


def _not_simulated(matrix: Entry) -> Iterator[_Row]:
    for entry in matrix["not_simulated"]:
        yield _Row("", "", "", "", ", ".join(entry["sources"]), "not_simulated", f"{'; '.join(entry['connections'])}: {entry['reason']}")
    if matrix["unaddressed"]:
        yield _Row("", "", "", "vms", ", ".join(matrix["unaddressed"]), "not_simulated", "all")
    for result in ("left_out", "assumed_up"):
        yield from (_Row("", "", "", "", "", result, phrase) for phrase in matrix[result])


def _addresses(entry: Entry) -> str:
    included = ", ".join(entry["addresses"])
    return f"{included} but {', '.join(entry['excepted'])}" if entry["excepted"] else included


def _traffic(entry: Entry) -> tuple[str, str]:
    return entry["result"], ", ".join(entry["services"])
