# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the reachability matrix as CSV.

A "transit" is a place where many senders meet many destinations, such as a public network. Connections through it are listed in two halves:
from the senders to the transit, and from the transit to the destinations.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from itertools import chain
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple

from ..report.spreadsheet import as_csv
from ..texts import sentence

Entry = Mapping[str, Any]


class _Row(Struct, frozen=True):
    """One row of the CSV file. The field names are the column headings.

    Attributes:
        source_kind: "outside", "vms", or the ID of a transit.
        server_id: The UUID of the destination's VM.
        project_id: The ID of the destination's project.
    """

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
    """Render a reachability matrix as CSV: traffic to each destination, traffic into transits, and the gaps in the simulation."""
    rows = chain(_destination_rows(matrix), _transit_rows(matrix), _not_simulated_rows(matrix))
    return as_csv(_Row.__struct_fields__, map(astuple, rows))


def _destination_rows(matrix: Entry) -> Iterator[_Row]:
    """Yield a row for each destination and each group of its sources: external addresses, VMs, or a transit such as a public network."""
    for destination in matrix["destinations"]:
        target = destination["name"], destination["id"], _format_addresses(destination)
        owner = destination["server"] or "", destination["project"] or ""
        for entry in destination["from_outside"]:
            yield _Row(*target, "outside", _format_addresses(entry), *_result_and_services(entry), *owner)
        for entry in destination["from_vms"]:
            yield _Row(*target, "vms", ", ".join(entry["vms"]), *_result_and_services(entry), *owner)
        for entry in destination["from_transits"]:
            yield _Row(*target, entry["transit"], _format_addresses(entry), *_result_and_services(entry), *owner)


def _transit_rows(matrix: Entry) -> Iterator[_Row]:
    """Yield a row for each group of VMs that can send into a transit, such as a public network.

    Each sender is written as "vm=address", with the source address that it has in the transit.
    """
    for transit in matrix["transits"]:
        name = sentence(t"transit {transit['id']}")
        for entry in transit["senders"]:
            senders = ", ".join(f"{vm}={address}" for vm, address in zip(entry["vms"], entry["seen_as"], strict=True))
            yield _Row(name, transit["id"], _format_addresses(entry), "vms", senders, *_result_and_services(entry))


def _not_simulated_rows(matrix: Entry) -> Iterator[_Row]:
    """Yield rows for the matrix's gaps: connections that were not simulated, VMs without an address, omissions and assumptions.

    These rows have no destination, and any explanation goes into the "services" column.
    """
    gap_row = partial(_Row, destination="", id="", address="", source_kind="", sources="")
    for entry in matrix["not_simulated"]:
        explanation = f"{'; '.join(entry['connections'])}: {entry['reason']}"
        yield gap_row(sources=", ".join(entry["sources"]), result="not_simulated", services=explanation)
    if matrix["unaddressed"]:
        yield gap_row(source_kind="vms", sources=", ".join(matrix["unaddressed"]), result="not_simulated", services="all")
    for result in ("left_out", "assumed_up"):
        yield from (gap_row(result=result, services=explanation) for explanation in matrix[result])


def _format_addresses(entry: Entry) -> str:
    """Format a matrix entry's addresses and their exceptions, as in "10.0.0.0/8 but 10.1.0.0/16"."""
    included = ", ".join(entry["addresses"])
    return f"{included} but {', '.join(entry['excepted'])}" if entry["excepted"] else included


def _result_and_services(entry: Entry) -> tuple[str, str]:
    """Return the "result" and "services" cells for a matrix entry."""
    return entry["result"], ", ".join(entry["services"])
