# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Port bindings across the cloud: duplicates, and which ports NSDB shows as active."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Annotated, TypedDict

from ..entry import HostEntry
from ..hosts import Fleet, Host, Lists, about


class PortChains(TypedDict):
    ports: Annotated[int | None, "Bound ports with chains (count)."]
    dangling: Annotated[list[str] | None, "The first of those that refer to a chain that does not exist: port and chain."]
    dangling_count: Annotated[int | None, "How many they are (count)."]
    reason: Annotated[str | None, "Why values are null; null when nothing is missing."]


class BoundPort(HostEntry):
    interface: Annotated[str, "Name of the interface."]
    key: Annotated[str, "Id of the virtual port."]
    also_on: Annotated[list[str] | None, "Other hosts to which NSDB has the same virtual port bound, and that are not known to be dead."]
    also_on_dead: Annotated[list[str] | None, "Other hosts to which it is bound and that NSDB has for dead."]
    more_ports: Annotated[list[str] | None, "Other virtual ports that are bound to the same interface of the same host."]
    is_shared_device: Annotated[bool, "Whether the interface is one that the agent's own services share."]
    interface_up: Annotated[bool | None, "Whether the host has the interface, switched on and with a carrier."]
    active: Annotated[bool | None, "Whether NSDB has the port for plugged by its agent."]
    told_to_host: Annotated[
        bool | None,
        "Whether the host has the binding in its own list, which its agent goes by up to 2015.06; true from 5.0 on.",
    ]
    stale_on: Annotated[list[str] | None, "Other hosts that still have the port in their own lists (up to 2015.06)."]
    active_told: Annotated[bool | None, "Whether this API release reports it for such ports."]


class BindingFacts(TypedDict):
    port_chains: Annotated[
        PortChains | None,
        "Whether the chains of rules that bound virtual ports refer to exist; null when the API returned nothing.",
    ]
    bound_ports: Annotated[
        list[BoundPort] | None,
        "Bindings of virtual ports to interfaces of hosts of the inventory, beside those of the whole cloud; null when the API "
        "told nothing.",
    ]


# An ID that lost a digit when it was copied is not a second port.
_ID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
# Devices that the agent's own services share.
_SHARED = re.compile(r".*_MN_dp|veth.*")
_BINDINGS = ("overlay.bindings", "topology.rest", "topology.rest_details")
_HOST_BINDINGS = ("topology.host_bindings", *_BINDINGS)


def build(fleet: Fleet) -> Lists:
    state = "known" if fleet.topology["bindings"] is not None else "unknown"
    shared = [one for item in ("overlay.bindings", "overlay.hosts", "topology.rest") for one in fleet.shared(item)]
    entries = _bound_ports(fleet) if state == "known" else None
    return {"bound_ports": (entries, about(state, fleet.topology_reason, ("underlay.ip_link",), shared))}


def _bound_ports(fleet: Fleet) -> Iterator[BoundPort]:
    holders = _repeated((port, identity) for _host, _interface, port, identity in fleet.bindings)
    holders = {port: hosts for port, hosts in holders.items() if _ID.fullmatch(port)}
    devices = _repeated((f"{identity} {interface}", port) for _host, interface, port, identity in fleet.bindings if _ID.fullmatch(port))
    hosts = {row["id"]: row["name"] for row in fleet.topology["hosts"] or ()}
    dead = {row["id"] for row in fleet.topology["hosts"] or () if row["alive"] is False}
    active, tells = _active(fleet)
    whole = fleet.is_complete(*_BINDINGS)
    sides, two = _by_host_side(fleet), _has_two_sides(fleet)
    every_host = not two if sides is None else fleet.is_complete(*_HOST_BINDINGS)
    listed = set(fleet.topology["listed_hosts"] or ())

    def name_of(identity: str) -> str:
        return fleet.member(identity) or hosts.get(identity) or identity

    for name, interface, port, identity in fleet.bindings:
        host = fleet.by_name.get(name)
        if host is None:
            continue
        others, more = holders.get(port, {identity}) - {identity}, devices.get(f"{identity} {interface}", set()) - {port}
        told = True if active.get(port) is not None else False if tells is False or not _ID.fullmatch(port) else None
        up = _is_up(host, interface)
        told_to = (set() if two else {identity}) if sides is None else sides.get(port, set())
        # Only the first thousand lists are read. If the agent has plugged the port in, it must have the binding.
        unread = sides is not None and identity not in listed
        plugged = unread and interface in (host.port_names or ())
        yield {
            "host": host.name,
            "interface": interface,
            "key": port,
            "also_on": _found(whole, map(name_of, others - dead)),
            "also_on_dead": _found(whole, map(name_of, others & dead)),
            "more_ports": _found(whole, more if more and _ID.fullmatch(port) else ()),
            "is_shared_device": _SHARED.fullmatch(interface) is not None,
            "interface_up": up,
            "active": active.get(port),
            "active_told": told,
            "told_to_host": identity in told_to or plugged or (False if every_host and not unread else None),
            "stale_on": _found(every_host, map(name_of, told_to - {identity})),
            "reason": _reason(fleet, host, up, told, whole, every_host and not unread),
        }


def _repeated(pairs: Iterable[tuple[str, str]]) -> dict[str, set[str]]:
    """The values of the keys that have more than one."""
    first: dict[str, str] = {}
    found: dict[str, set[str]] = {}
    for key, value in pairs:
        if first.setdefault(key, value) != value:
            found.setdefault(key, {first[key]}).add(value)
    return found


def _by_host_side(fleet: Fleet) -> dict[str, set[str]] | None:
    """By port, the hosts that list it among their bindings (up to 2015.06); None if not collected."""
    listed = fleet.topology["host_bindings"]
    if listed is None:
        return None
    found: dict[str, set[str]] = {}
    for row in listed:
        found.setdefault(str(row["port"]), set()).add(row["host_id"])
    return found


def _has_two_sides(fleet: Fleet) -> bool:
    api = fleet.by_name.get(fleet.topology_host)
    return api is not None and api.info["generation"] == "legacy"


def _found(whole: bool, names: Iterable[str]) -> list[str] | None:
    """The matches, or None if there are none and the list was truncated."""
    return sorted(names) or ([] if whole else None)


def _is_up(host: Host, interface: str) -> bool | None:
    """Whether the interface exists, is up and has a carrier, which the agent requires to plug it in."""
    link = host.link(interface)
    if link is None:
        return False if host.links is not None and host.is_complete("links") else None
    states = (link["admin_up"], link["carrier"])
    return False if False in states else None if None in states else True


def _active(fleet: Fleet) -> tuple[dict[str, bool], bool | None]:
    """Return each port's active state, and whether this API version reports it for every port (None if not queried)."""
    every = fleet.topology["all_ports"]
    found = {row["id"]: row["plugged"] for row in fleet.topology["ports"] or () if row["plugged"] is not None}
    found |= {row["id"]: row["active"] for row in every or () if row["active"] is not None}
    return found, None if not every else any(row["active"] is not None for row in every)


def _reason(fleet: Fleet, host: Host, up: bool | None, told: bool | None, whole: bool, every_host: bool) -> str | None:
    if up is None:
        return host.why("links")
    if told is None:
        return fleet.topology_reason or "the API does not list this port"
    if not whole:
        return "the list of bindings was truncated"
    return None if every_host else "the API did not list the bindings of every host"
