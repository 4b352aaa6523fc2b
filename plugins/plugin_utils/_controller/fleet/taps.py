# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where each virtual port's tap really is, compared with its binding in NSDB."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Annotated, TypedDict

from ....module_utils._host.facts.links import Link
from .entry import HostEntry
from .hosts import Entry, Fleet, Host, Lists, about


class Tap(HostEntry):
    interface: Annotated[str | None, "Name of the tap."]
    key: Annotated[str | None, "UUID of its virtual port."]
    carrier: Annotated[bool | None, "A VM is attached to it here."]
    bound: Annotated[bool | None, "NSDB has the port bound to some host."]
    bound_here: Annotated[bool | None, "NSDB has the port bound to this host."]
    bound_host: Annotated[str | None, "The host that NSDB has the port bound to; its UUID when it is none of the inventory; null: to none."]
    works_there: Annotated[bool | None, "That host also has the tap, with a VM attached."]


class TapFacts(TypedDict):
    taps: Annotated[
        list[Tap] | None,
        "The taps of known virtual ports, each on the host where it is; one entry with null leaves for an agent host that did not"
        " tell its interfaces; null when the API returned nothing.",
    ]


_NAME_LENGTH = 11  # of a port's id, in the name that Nova gives its tap
_Bound = dict[str, list[tuple[str, str]]]


def build(fleet: Fleet) -> Lists:
    state = "known" if fleet.topology["bindings"] is not None else "unknown"
    shared = [*fleet.shared("overlay.bindings"), *fleet.shared("topology.rest")]
    return {"taps": (_taps(fleet) if state == "known" else None, about(state, fleet.topology_reason, ("underlay.ip_link",), shared))}


def _taps(fleet: Fleet) -> Iterator[Entry]:
    """One entry per tap of a known virtual port, and a null entry for each host whose interfaces are unknown."""
    bound: _Bound = {}
    for _host, name, port, identity in fleet.bindings:
        # A tap of any other name may exist on several hosts.
        if name == _tap_of(port):
            bound.setdefault(name, []).append((port, identity))
    # The binding may be in the truncated part of the list.
    free = _free(fleet, bound) if fleet.is_complete("overlay.bindings", "topology.rest", "topology.rest_details") else {}
    for host in fleet.agents:
        if not host.facts["taps"] and host.links is None:
            yield {**_EMPTY, "host": host.name, "reason": host.why("links")}
        for name, link in sorted(host.facts["taps"].items()):
            if name in bound:
                yield _bound_tap(fleet, host, link, bound[name])
            elif name in free:
                yield {**_tap(host, link, free[name]), "bound": False, "bound_here": False, "works_there": False}


_EMPTY: Entry = dict.fromkeys(("interface", "key", "carrier", "bound", "bound_here", "bound_host", "works_there", "reason"))


def _free(fleet: Fleet, bound: Mapping[str, object]) -> dict[str, str]:
    """Unbound bridge ports that belong to a Neutron port, by expected tap name."""
    ports = (port for port in fleet.topology["all_ports"] or () if port["kind"] == "bridge" and port["vif"] and not port["host_id"])
    return {name: str(port["id"]) for port in ports if (name := _tap_of(port["vif"])) not in bound}


def _tap_of(port: object) -> str:
    return f"tap{str(port or '')[:_NAME_LENGTH]}"


def _tap(host: Host, link: Link, port: str) -> Entry:
    return {**_EMPTY, "host": host.name, "interface": link["name"], "key": port, "carrier": link["carrier"]}


def _bound_tap(fleet: Fleet, host: Host, link: Link, rows: list[tuple[str, str]]) -> Entry:
    here = next((port for port, identity in rows if fleet.member(identity) == host.name), None)
    port, identity = rows[0]
    if here is not None:
        return {**_tap(host, link, here), "bound": True, "bound_here": True, "bound_host": host.name, "works_there": True}
    there = fleet.by_name.get(fleet.member(identity))
    works = None if there is None else _works(there, link["name"])
    unknown = there.why("links") if there else f"the port is bound to {identity}, which is not in the inventory"
    return {
        **_tap(host, link, port),
        "bound": True,
        "bound_here": False,
        "bound_host": there.name if there else identity,
        "works_there": works,
        "reason": unknown if works is None else None,
    }


def _works(host: Host, name: str) -> bool | None:
    """Whether the host has the tap, with a VM attached."""
    link = host.link(name)
    if link is None:
        return False if host.links is not None and host.is_complete("links") else None
    carrier: bool | None = link["carrier"]
    return carrier
