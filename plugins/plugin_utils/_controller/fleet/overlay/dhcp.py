# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The MTU that DHCP gives VMs, compared with the room in their hosts' tunnels.

It is the subnet's MTU, or else the agent's setting minus the tunnel overhead. Since 5.0, the agent caps it to fit its tunnel interface.
"""

from __future__ import annotations

from typing import Annotated, TypedDict

from .....module_utils._host.parsers._parsed import blank
from ..entry import HostEntry
from ..hosts import Fleet, Host, Lists, about
from .tunnels import Endpoint


class AnnouncedMtu(HostEntry):
    told: Annotated[int | None, "The largest MTU given to its VMs, in bytes."]
    room: Annotated[int | None, "The largest VM packet that fits its tunnels, in bytes."]
    link: Annotated[str | None, "The tunnel interface."]
    mtu: Annotated[int | None, "Its MTU, in bytes."]


class DhcpFacts(TypedDict):
    announced_mtus: Annotated[
        list[AnnouncedMtu],
        "The DHCP MTU and the tunnel capacity of each compute host.",
    ]


_KEPT_FREE = 50  # bytes, whatever the type of tunnel
_ASKED = 500  # bridges at most, see topology.subnets
_ITEM = "topology.subnets"
_DETAILS = "topology.rest_details"
_NO_END = blank(Endpoint)


def build(fleet: Fleet, endpoints: list[Endpoint]) -> Lists:
    shared = [*fleet.shared(_ITEM), *fleet.shared("topology.rest")]
    return {"announced_mtus": (_announced(fleet, endpoints), about("known", "", ("agent.settings", "underlay.ip_link"), shared))}


def _announced(fleet: Fleet, endpoints: list[Endpoint]) -> list[AnnouncedMtu]:
    """One entry per compute host."""
    ends = {entry["host"]: entry for entry in endpoints}
    bridges = _bridges(fleet)
    of_subnets = _of_subnets(fleet)
    return [_of_host(fleet, host, ends.get(host.name) or _NO_END, bridges, of_subnets) for host in fleet.agents if host.is_in("compute")]


def _of_host(
    fleet: Fleet, host: Host, end: Endpoint, bridges: dict[str, set[str]] | None, of_subnets: dict[str, int] | None
) -> AnnouncedMtu:
    mtu, overhead = end["mtu"], end["overhead"]
    room = None if mtu is None or overhead is None else mtu - overhead
    default = _default(host, end)
    given: list[int | None] | None = None
    if bridges is not None and of_subnets is not None:
        mine = bridges.get(host.name) or {""}
        given = [of_subnets.get(one, default) for one in sorted(mine)]
    return {
        "host": host.name,
        "told": _told(host.info["generation"], mtu, room, given, _all_asked(fleet)),
        "room": room,
        "link": end["link"],
        "mtu": mtu,
        "reason": _why(fleet, host, end, given, default),
    }


def _told(generation: str | None, mtu: int | None, room: int | None, given: list[int | None] | None, all_asked: bool) -> int | None:
    """The largest MTU that VMs get. `given` has one value per bridge on the host, None if unknown."""
    most = max((one for one in given or () if one is not None), default=None)
    if generation == "v5":
        own = None if mtu is None else mtu - _KEPT_FREE
        return own if own is None or most is None else min(own, most)
    complete = generation == "legacy" and given is not None and all_asked and None not in given
    # One that is too large is enough.
    return most if complete or (generation == "legacy" and None not in (most, room) and (most or 0) > (room or 0)) else None


def _default(host: Host, end: Endpoint) -> int | None:
    """The MTU that the agent calculates for a subnet that sets none."""
    settings = host.facts["agent_settings"]
    found = (settings["dhcp_mtu_bytes"] if settings and settings["of_host"] else None) or host.agent_config["dhcp_mtu_bytes"]
    if found is None or end["address_on_host"] is None:
        return None
    return found - _KEPT_FREE if end["address_on_host"] else found


def _bridges(fleet: Fleet) -> dict[str, set[str]] | None:
    """The bridges with ports on each host."""
    ports = fleet.topology["all_ports"]
    if ports is None:
        return None
    found: dict[str, set[str]] = {}
    for port in ports:
        name = fleet.member(str(port["host_id"] or ""))
        if name and port["kind"] == "bridge":
            found.setdefault(name, set()).add(str(port["device"]))
    return found


def _of_subnets(fleet: Fleet) -> dict[str, int] | None:
    """By bridge, the largest MTU set on its subnets; None if they were not collected."""
    rows = fleet.topology["subnets"]
    if rows is None and fleet.topology["bridges"] != []:
        return None
    found: dict[str, int] = {}
    for row in rows or ():
        if row["mtu"] and row["enabled"] is not False:
            found[str(row["bridge"])] = max(row["mtu"], found.get(str(row["bridge"]), 0))
    return found


def _all_asked(fleet: Fleet) -> bool:
    bridges = fleet.topology["bridges"]
    return bridges is not None and len(bridges) <= _ASKED and fleet.is_complete("topology.rest", _ITEM, _DETAILS)


def _why(fleet: Fleet, host: Host, end: Endpoint, given: list[int | None] | None, default: int | None) -> str | None:
    """Why data about the host, its zone or the virtual network is missing."""
    if end["mtu"] is None:
        return end["reason"] or "the host is not in a known tunnel zone"
    if host.info["generation"] is None:
        return "the agent's version is unknown"
    if given is None:
        return fleet.topology_reason or f"{_ITEM} returned no subnets"
    if not _all_asked(fleet):
        return f"{_ITEM} covers only the first {_ASKED} bridges"
    return f"the agent's DHCP MTU is unknown: {host.reason('agent') or 'dhcp_mtu is not configured'}" if default is None else None
