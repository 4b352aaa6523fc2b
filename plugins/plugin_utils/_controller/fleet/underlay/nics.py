# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The network cards below the interfaces in use, and netmasks, each compared with the rest of the fleet."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from typing import Annotated, TypedDict

from .. import ip
from ..entry import HostEntry
from ..hosts import Entry, Facts, Fleet, Host, Lists, about, most_common


class Card(HostEntry):
    name: Annotated[str | None, "Name of the interface."]
    used_for: Annotated[list[str] | None, "What it, or the bond or VLAN on top of it, carries."]
    is_member: Annotated[bool | None, "It belongs to a bond or bridge."]
    reports_speed: Annotated[bool | None, "It has a link and reports a speed, which virtual cards do not."]
    speed_mbps: Annotated[int | None, "Its speed, in megabits per second."]
    common_speed_mbps: Annotated[int | None, "The speed of most cards with the same use, in megabits per second."]
    half_duplex: Annotated[bool | None, "It runs at half duplex."]
    carrier_changes: Annotated[int | None, "How often it lost or regained its carrier between the two samples (count)."]
    logged_losses: Annotated[int | None, "Losses of its link in the kernel's log within the last hour (count)."]
    just_lost: Annotated[bool | None, "The last of them was within two minutes."]


class Netmask(HostEntry):
    link: Annotated[str | None, "Interface with the address."]
    address: Annotated[str | None, "The address."]
    prefix_length: Annotated[int | None, "Its prefix length, in bits."]
    common_prefix_length: Annotated[int | None, "Prefix length of the most used network that contains the address, in bits."]
    odd_routes: Annotated[list[str] | None, "Routes to the fleet's networks with a next hop or type that no other host uses."]


class CardFacts(TypedDict):
    cards: Annotated[list[Card], "The lowest interfaces below those in use."]
    netmasks: Annotated[list[Netmask], "The IPv4 addresses of interfaces in use, without /32 addresses."]


_RECENT_S = 120
_BITS = 32
# A card is compared with those that share the first of these uses.
_USES = ("uplink", "tunnel", "zookeeper", "cassandra", "default_route")
_NO_CARD, _NO_NETMASK = dict.fromkeys(Card.__annotations__), dict.fromkeys(Netmask.__annotations__)


def build(fleet: Fleet, used_links: Iterable[Entry]) -> Lists:
    used: dict[str, dict[str, list[str]]] = defaultdict(dict)
    for link in used_links:
        if link["name"]:
            used[link["host"]][link["name"]] = link["used_for"]
    return {
        "cards": (_cards(fleet, used), about("known", "", ("underlay.link_settings", "underlay.activity", "underlay.kernel_log"))),
        "netmasks": (_netmasks(fleet, used), about("known", "", ("underlay.ip_addr", "underlay.ip_route"))),
    }


def _cards(fleet: Fleet, used: dict[str, dict[str, list[str]]]) -> Iterator[Entry]:
    entries: list[Entry] = []
    by_use: dict[str, list[Entry]] = defaultdict(list)
    for host in fleet.hosts:
        if host.links is None:
            entries.append({**_NO_CARD, "host": host.name, "reason": host.why("links")})
        for name, uses in _lowest(host, used[host.name]).items():
            entries.append(_card(host, name, uses))
            by_use[min(uses, key=_USES.index)].append(entries[-1])
    for alike in by_use.values():
        common = most_common(card["speed_mbps"] for card in alike if card["speed_mbps"])
        for card in alike:
            card["common_speed_mbps"] = common
    yield from entries


def _lowest(host: Host, used: dict[str, list[str]]) -> dict[str, set[str]]:
    """The interfaces at the bottom of VLANs, bonds and bridges, with the uses of everything above them."""
    below: dict[str, list[str]] = defaultdict(list)
    for name, link in (host.links or {}).items():
        if link["kind"] not in ("tun", "veth") and not name.startswith("tap"):
            if link["master"]:
                below[link["master"]].append(name)
            if link["parent"]:
                below[name].append(link["parent"])
    found: dict[str, set[str]] = defaultdict(set)
    for top, uses in used.items():
        stack = [top]
        for name in stack:
            stack.extend(one for one in below[name] if one not in stack)
            if not below[name]:
                found[name].update(uses)
    return found


def _card(host: Host, name: str, uses: set[str]) -> Entry:
    link, log = host.link(name), host.facts["kernel_log"]
    settings = next((one for one in host.rows("link_settings") if one["name"] == name), {})
    listed = bool(settings) or (host.facts["link_settings"] is not None and host.is_complete("link_settings"))
    changes = host.facts["carrier_changes"].get(name, 0 if host.state("stack") == "known" else None)
    losses = [one for one in (log["events"] if log else ()) if one["signature"] == "link_down" and one["subject"] == name]
    return {
        "host": host.name,
        "name": name,
        "used_for": sorted(uses),
        "is_member": link and bool(link["master"]),
        "reports_speed": bool(settings.get("speed_mbps") and settings["link_detected"] is not False) if listed else None,
        "speed_mbps": settings.get("speed_mbps"),
        "half_duplex": str(settings.get("duplex")).lower() == "half" if listed else None,
        "carrier_changes": changes,
        "logged_losses": sum(one["last_hour"] for one in losses),
        "just_lost": any(one["age_s"] is not None and one["age_s"] <= _RECENT_S for one in losses),
        "reason": host.why("stack") if changes is None else None if listed else host.why("link_settings"),
    }


def _netmasks(fleet: Fleet, used: dict[str, dict[str, list[str]]]) -> Iterator[Entry]:
    entries: list[Entry] = []
    numbered: list[tuple[int, int, Entry]] = []
    users: Counter[str] = Counter()
    for host in fleet.hosts:
        if not (host.sources and used[host.name]) and (host.facts["addresses"] is None or host.links is None):
            entries.append({**_NO_NETMASK, "host": host.name, "reason": host.why("links" if host.links is None else "addresses")})
        users.update({_way(route) for route in host.rows("routes")})
        for address, link, length, _mac in host.facts["own_addresses"]:
            if link in used[host.name] and length and 0 < length < _BITS and (number := ip.ipv4(address)) is not None:
                numbered.append(
                    (number, length, {"host": host.name, "link": link, "address": address, "prefix_length": length, "reason": None})
                )
    members = Counter((number >> (_BITS - length), length) for number, length, _entry in numbered)
    lengths = Counter(length for _number, length, _entry in numbered)
    addresses = sorted(number for number, _length, _entry in numbered)
    for number, own, entry in numbered:
        common = max((members[number >> (_BITS - length), length], times, length) for length, times in lengths.items())[-1]
        host = fleet.by_name[entry["host"]]
        # It takes two others in the subnet to show what is usual there.
        routes = host.rows("routes") if members[number >> (_BITS - own), own] > 2 else ()
        routes = [one for one in routes if one["gateway"] or one["link"] not in used[host.name]]
        odd = [f"{one['destination']} {_way(one)}" for one in routes if users[_way(one)] == 1 and _covers(one["destination"], addresses)]
        unread = {"odd_routes": None, "reason": host.why("routes")} if host.get("routes") is None else {}
        entry.update({"common_prefix_length": common, "odd_routes": odd, **unread})
        entries.append(entry)
    yield from entries


def _way(route: Facts) -> str:
    return f"via {route['gateway']}" if route["gateway"] else f"dev {route['link']}" if route["link"] else f"({route['type']})"


def _covers(destination: str, addresses: list[int]) -> bool:
    """Whether a route's destination contains one of these sorted addresses."""
    network = ip.network("0.0.0.0/0" if destination == "default" else destination)
    if network is None:
        return False
    return bisect_left(addresses, int(network.network_address)) < bisect_right(addresses, int(network.broadcast_address))
