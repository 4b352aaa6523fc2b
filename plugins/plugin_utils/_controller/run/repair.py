# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a repair in a new reading of the cloud, and send its requests (docs/tasks/repair.md). Everything here raises ApiError."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any

from ..fleet import FleetFacts
from ..inventory.client import ApiError, Client
from ..record.record import Record
from ..topology.explain.api_repairs import Request, collecting_offers
from .facts import LoadedFacts

# Sends a request (method, path, body) to Neutron, and returns the decoded answer; None if there is no such object.
Neutron = Callable[[str, str, object], Any]

# Parts of a path come from hosts, and must not lead to another object.
_PATH = re.compile(r"[a-z_-]+(/\w[\w.:-]*)*", re.ASCII)


def find(facts: LoadedFacts, name: str, uuid: str) -> tuple[str, list[Request]]:
    """The fault whose fix names this repair, and its requests. Both are empty if there is no such fault."""
    fleet = FleetFacts(facts.hosts, facts.topology)
    with collecting_offers() as offers:
        differences = fleet["neutron_differences"]
        if differences is None:
            raise ApiError(f"Neutron could not be compared with MidoNet: {fleet['about']['neutron_differences']['reason']}")
        faults = [(f"{one.name} {one.difference}", one.fix) for one in differences]
        faults += [(one.problem, one.fix) for one in fleet["topology_problems"] or ()]
    named = [offer for offer in offers if offer.name == name and uuid in offer.ids]
    for offer in named:
        for fault, fix in faults:
            if offer.command in fix:
                return fault, offer.requests
    _require_complete_snapshot(facts.record, fleet)
    return "", []


def _require_complete_snapshot(record: Record, fleet: FleetFacts) -> None:
    gaps = [one.reason for one in (fleet["topology_coverage"], *fleet["neutron_differences"]) if one and one.reason]
    gaps += [f"{host} did not respond" for host in record.hosts_in("compute") if record.failed_to_respond(host)]
    if gaps:
        raise ApiError(f"the fault was not found, but may still exist: {gaps[0]}")


def prepare(requests: Sequence[Request], neutron: Neutron) -> list[tuple[Request, object]]:
    """Each request with its body. This only reads, and comes first, so that nothing is deleted that cannot be created again."""
    for request in requests:
        if not _PATH.fullmatch(request.path):
            raise ApiError(f"{request.path!r} is not the path of an object")
        if _is_in_use(request, neutron):
            raise ApiError(f"Neutron uses {request.path}, so it must not be deleted")
    return [(request, _body_of(request, neutron)) for request in requests]


def send(request: Request, body: object, midonet: Client, neutron: Neutron) -> None:
    """Send one request. One that can be undone is, unless Neutron confirms it afterwards."""
    if request.is_for_neutron:
        _unwrapped(neutron(request.method, request.path, body), request.path)
        return
    midonet.write(request.method, f"/{request.path}", request.media_type, body)
    if request.undo is None:
        return
    try:
        prepare([request], neutron)
    except ApiError as error:
        send(request.undo, request.undo.body, midonet, neutron)
        raise ApiError(f"{error}; the last request was undone") from None


def _is_in_use(request: Request, neutron: Neutron) -> bool:
    if request.unless is None:
        return False
    path, uuid = request.unless
    return uuid in str(neutron("GET", path, None))


def _body_of(request: Request, neutron: Neutron) -> object:
    if not request.source:
        return request.body
    original = _unwrapped(neutron("GET", request.source, None), request.source)
    return {**original, **request.body} if request.body else original


def _unwrapped(response: object, path: str) -> Any:
    """Neutron wraps an object as {"port": {…}}, and MidoNet takes it bare."""
    if not isinstance(response, dict) or len(response) != 1:
        raise ApiError(f"Neutron did not return {path}")
    return next(iter(response.values()))
