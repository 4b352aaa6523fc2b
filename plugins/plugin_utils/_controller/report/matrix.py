# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who can reach whom, as CSV and as a page. The input is a Description of topology/access. PRIVATE to the collection."""

from __future__ import annotations

import csv
import io
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ..texts import t
from .check_details import CheckDetails
from .html import render
from .plain import natural

_ANYWHERE = "0.0.0.0/0"
_WIDEST_GRID = 16  # groups; a realm with more is shown as a list
_LONGEST_LIST = 500
_SERVICES = ("services", "on_some_paths", "not_simulated")
_COLUMNS = ("kind", "source", "source_vms", "destination", "destination_vms", *_SERVICES, "reason")
# A spreadsheet runs a cell that begins so, and names come from tenants.
_FORMULA_STARTS = ("=", "+", "-", "@", "\t", "\r")

Entry = Mapping[str, Any]
# By source and destination; the latter with the index of its floating IP.
_Cells = dict[tuple[str, tuple[str, int | None]], Entry]


class _Opening(NamedTuple):
    """One service that one network outside reaches, with each VM and its public address."""

    source: str
    service: str
    vms: list[tuple[str, str]]


class _Realm(NamedTuple):
    """rows: the label of each source, with its connection to each of `columns` or None."""

    name: str
    groups: list[Entry]
    columns: list[str]
    rows: list[tuple[str, list[Entry | None]]]

    def alike(self, column: int) -> list[tuple[Entry, list[str]]]:
        """Each different connection to one destination, with the sources that have it."""
        sources: dict[str, tuple[Entry, list[str]]] = {}
        for source, cells in self.rows:
            if cell := cells[column]:
                sources.setdefault(repr([cell[field] for field in _SERVICES]), (cell, []))[1].append(source)
        return list(sources.values())


def matrix_csv(matrix: Entry) -> str:
    """One row for each connection. A destination's VMs have the addresses that are sent to; a source's are in the JSON if it is `s…`."""
    groups = {group["id"]: group for group in matrix["groups"]}
    labels = _labels(matrix)
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(_COLUMNS)
    for connection in matrix["connections"]:
        source, destination = connection["source"], connection["destination"]
        senders = " ".join(member["name"] for member in groups[source]["members"]) if source in groups else labels.get(source, "")
        receivers = " ".join(f"{name}={address}" for name, address in _receivers(groups, connection))
        services = (", ".join(connection[column]) for column in _SERVICES)
        writer.writerow(map(_inert, (connection["kind"], source, senders, destination, receivers, *services, connection["reason"])))
    return text.getvalue()


def matrix_html(matrix: Entry) -> str:
    """A complete HTML document: what is open to the outside, and then a grid for each realm."""
    vms = len({member["port"] for group in matrix["groups"] for member in group["members"]} - {""})
    values = {"openings": _openings(matrix), "realms": list(_realms(matrix)), "vms": vms, "widest": _WIDEST_GRID, "longest": _LONGEST_LIST}
    return render("matrix", CheckDetails(), d=matrix, **values)


def _inert(cell: str) -> str:
    return f"'{cell}" if cell.startswith(_FORMULA_STARTS) else cell


def _labels(matrix: Entry) -> dict[str, str]:
    return {party["id"]: party["label"] for party in (*matrix["groups"], *matrix["strangers"])}


def _strangers_label(groups: list[Entry], realm: str) -> str:
    """Those in the realm have rows of their own."""
    others = [group for group in groups if group["realm"] != realm]
    return t("matrix.strangers", n=sum(len(group["members"]) for group in others), first=others[0]["members"][0]["name"] if others else "")


def _receivers(groups: Mapping[str, Entry], connection: Entry) -> list[tuple[str, str]]:
    """The name of each, with the address that is sent to."""
    members = groups[connection["destination"]]["members"] if connection["destination"] in groups else []
    index = connection["floating_ip"]
    return [(member["name"], member["address"] if index is None else member["floating_ips"][index]) for member in members]


def _openings(matrix: Entry) -> list[_Opening]:
    """What is open to everybody comes first, and of that the service with the fewest VMs, which is the likeliest mistake."""
    groups = {group["id"]: group for group in matrix["groups"]}
    vms: dict[tuple[str, str], list[tuple[str, str]]] = defaultdict(list)
    for connection in matrix["connections"]:
        for service in (*connection["services"], *connection["on_some_paths"]) if connection["kind"] == "inward" else ():
            vms[connection["source"], service] += _receivers(groups, connection)
    for (source, service), reached in vms.items():
        if source != _ANYWHERE:
            open_to_all = set(vms.get((_ANYWHERE, service), ()))
            reached[:] = [vm for vm in reached if vm not in open_to_all]
    openings = [
        _Opening(source, service, sorted(reached, key=lambda vm: natural(vm[0]))) for (source, service), reached in vms.items() if reached
    ]
    return sorted(openings, key=lambda one: (one.source != _ANYWHERE, one.service != "all", len(one.vms), one.source, natural(one.service)))


def _realms(matrix: Entry) -> Iterator[_Realm]:
    """Each has the connections to its groups, and from them to the outside."""
    labels = _labels(matrix)
    realm_of = {group["id"]: group["realm"] for group in matrix["groups"]}
    groups: dict[str, list[Entry]] = defaultdict(list)
    for group in matrix["groups"]:
        groups[group["realm"]].append(group)
    cells: dict[str, _Cells] = defaultdict(dict)
    for connection in matrix["connections"]:
        realm = realm_of[connection["source" if connection["kind"] == "outward" else "destination"]]
        cells[realm][connection["source"], (connection["destination"], connection["floating_ip"])] = connection
    by_id = {group["id"]: group for group in matrix["groups"]}
    strangers = {party["id"]: [by_id[group] for group in party["groups"]] for party in matrix["strangers"]}
    for realm in sorted(groups, key=natural):
        from_afar = {source for source, _destination in cells[realm]} & strangers.keys()
        labels.update((source, _strangers_label(strangers[source], realm)) for source in from_afar)
        yield _grid(realm, groups[realm], cells[realm], labels)


def _grid(realm: str, groups: list[Entry], cells: _Cells, labels: Mapping[str, str]) -> _Realm:
    sources = dict.fromkeys(source for source, _destination in cells)
    destinations = dict.fromkeys(destination for _source, destination in cells)
    columns = [_label(labels, destination, index is not None) for destination, index in destinations]
    rows = [(_label(labels, source), [cells.get((source, destination)) for destination in destinations]) for source in sources]
    return _Realm(realm, groups, columns, rows)


def _label(labels: Mapping[str, str], end: str, is_floating: bool = False) -> str:
    if end in labels:
        return t("matrix.floating", vms=labels[end]) if is_floating else labels[end]
    return t("matrix.anywhere") if end == _ANYWHERE else t("matrix.outside", network=end)
