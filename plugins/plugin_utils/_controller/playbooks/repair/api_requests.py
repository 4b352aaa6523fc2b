# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a repair in a fresh snapshot of the cloud, and send its API requests (docs/tasks/repair.md). Failures raise ApiError."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Sequence
from typing import Any

from ...analysis.facts import Facts
from ...fleet import FleetFacts
from ...inventory.client import ApiError, Client
from ...record.record import Record
from ...topology.explain.api_repairs import Request, collecting_offers

# Sends a request (method, path, body) to Neutron, and returns the decoded response; None if there is no such object.
Neutron = Callable[[str, str, object], Any]

# Parts of a path come from the hosts' output, so segments such as ".." that lead to another object are refused.
_PATH = re.compile(r"[a-z_-]+(/\w[\w.:-]*)*", re.ASCII)


def find(facts: Facts, name: str, uuid: str) -> tuple[str, list[Request]]:
    """Find the fault whose fix offers the repair `name` for the object `uuid`, or for one of several addresses with commas between.

    Repairs are offered as a side effect of building the fleet facts, so those facts are built here while the offers are collected.

    Returns:
        A description of the fault and the requests that repair it. Both are empty if there is no such fault.

    Raises:
        ApiError: Neutron could not be compared with MidoNet, the fault was not found and the data is incomplete, or the repair would
            only delete addresses that were not named.
    """
    fleet = FleetFacts(facts.hosts, facts.topology)
    with collecting_offers() as offers:
        differences = fleet["neutron_differences"]
        if differences is None:
            raise ApiError(f"Neutron could not be compared with MidoNet: {fleet['about']['neutron_differences']['reason']}")
        faults = [(f"{entry.name} {entry.difference}", entry.fix) for entry in differences]
        faults += [(entry.problem, entry.fix) for entry in fleet["topology_problems"] or ()]
    named = set(uuid.split(","))
    matching_offers = [offer for offer in offers if offer.name == name and not named.isdisjoint(offer.ids)]
    for offer in matching_offers:
        for fault, fix in faults:
            if offer.command in fix:
                return fault, consented(offer.requests, named)
    _require_complete_snapshot(facts.record, fleet)
    return "", []


def consented(requests: Sequence[Request], named: Collection[str]) -> list[Request]:
    """Leave out the requests that need the operator's consent and lack it. Raises ApiError if that leaves none."""
    allowed = [request for request in requests if not request.consent or request.consent in named]
    if requests and not allowed:
        addresses = ",".join(dict.fromkeys(request.consent for request in requests))
        raise ApiError(
            f"an address that you added looks like a deleted port's. Give midonet_object those of these that may go: {addresses}"
        )
    return allowed


def _require_complete_snapshot(record: Record, fleet: FleetFacts) -> None:
    """Raise ApiError if a gap in the topology or in Neutron's data, or an unresponsive compute host, could hide the fault."""
    gaps = [entry.reason for entry in (fleet["topology_coverage"], *fleet["neutron_differences"]) if entry and entry.reason]
    gaps += [f"{host} did not respond" for host in record.hosts_in("compute") if record.failed_to_respond(host)]
    if gaps:
        raise ApiError(f"the fault was not found, but may still exist: {gaps[0]}")


def prepare(requests: Sequence[Request], neutron: Neutron) -> list[tuple[Request, object]]:
    """Validate the requests of a repair, and return each with the body to send.

    This only reads. It runs before any request is sent, so that nothing is deleted that cannot be created again.

    Raises:
        ApiError: A path is malformed, Neutron still uses an object that would be deleted, or Neutron does not return a body.
    """
    for request in requests:
        if not _PATH.fullmatch(request.path):
            raise ApiError(f"{request.path!r} is not the path of an object")
        if _is_in_use(request, neutron):
            raise ApiError(f"Neutron uses {request.path}, so it must not be deleted")
    return [(request, _body_of(request, neutron)) for request in requests]


def send(request: Request, body: object, midonet: Client, neutron: Neutron) -> None:
    """Send one request of a repair to Neutron or to MidoNet's API.

    A request that has an `undo` is validated against Neutron again afterwards, in case Neutron changed meanwhile, and is undone if that
    fails.

    Raises:
        ApiError: The request failed or was undone.
    """
    if request.is_for_neutron:
        _unwrap(neutron(request.method, request.path, body), request.path)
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
    """Return whether Neutron still refers to the UUID in the request's guard (`unless`), so that the request must not be sent."""
    if request.unless is None:
        return False
    path, uuid = request.unless
    return uuid in str(neutron("GET", path, None))


def _body_of(request: Request, neutron: Neutron) -> object:
    """Return the body to send: the Neutron object at request.source, if there is one, overlaid with request.body."""
    if not request.source:
        return request.body
    original = _unwrap(neutron("GET", request.source, None), request.source)
    return {**original, **request.body} if request.body else original


def _unwrap(response: object, path: str) -> Any:
    """Extract the object from a Neutron response such as {"port": {…}}, because MidoNet's API takes it without the wrapper."""
    if not isinstance(response, dict) or len(response) != 1:
        raise ApiError(f"Neutron did not return {path}")
    return next(iter(response.values()))
