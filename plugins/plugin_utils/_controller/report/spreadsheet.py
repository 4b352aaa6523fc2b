# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render CSV that is safe to open in a spreadsheet."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable

from ..model import Vm
from ..record.diagnosis import NumberedCause
from ..texts.plain import plain

_AFFECTED_COLUMNS = (
    "project",
    "project_id",
    "server",
    "server_id",
    "port_id",
    "vm",
    "floating_ips",
    "network",
    "host",
    "cause",
    "title",
    "lost",
)
_FORMULA_STARTS = ("=", "+", "-", "@", "\t", "\r")


def affected_csv(causes: Iterable[NumberedCause], vms: Iterable[Vm]) -> str:
    """Render affected.csv, with a row for each cause and each port that it affects, sorted by project.

    `vms` must include every affected port.
    """
    by_port = {vm.port: vm for vm in vms}
    rows = []
    for cause in causes:
        lost_functions = {}
        for loss in cause["impact"]["losses"]:
            for port in loss["ports"]:
                lost_functions[port] = " ".join(loss["functions"])
        for port in lost_functions:
            vm = by_port[port]
            owner = (vm.project_name, vm.project, vm.server_name, vm.server)
            cells = (
                *owner,
                vm.port,
                vm.name,
                " ".join(vm.floating_ips),
                vm.network,
                vm.host,
                cause["number"],
                cause["title"],
                lost_functions[vm.port],
            )
            rows.append([plain(cell or "") for cell in cells])
    return as_csv(_AFFECTED_COLUMNS, sorted(rows))


def as_csv(columns: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    """Render a header and rows as CSV.

    Tenants choose the names in the cells, so any cell that a spreadsheet would run as a formula is prefixed with an apostrophe.
    """
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(columns)
    writer.writerows(map(_escape_formula, row) for row in rows)
    return text.getvalue()


def _escape_formula(cell: str) -> str:
    return f"'{cell}" if cell.startswith(_FORMULA_STARTS) else cell
