# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interfaces, routes and neighbours that a host uses to reach its peers and servers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Annotated, Any, TypedDict

from .....module_utils._host.facts.links import Growth as LinkGrowth
from .. import ip
from ..entry import UNMEASURED, HostEntry, Measured, PairEntry
from ..hosts import TERMINAL_LINKS, Entry, Facts, Fleet, Host, Lists, about, host_of, lower, most_common
from .observed_traffic import Traffic
from .routing import RouteTable


class UsedLink(HostEntry):
    name: Annotated[str | None, "Name of the interface."]
    kind: Annotated[str | None, "Kind of the interface."]
    flags: Annotated[list[str] | None, "Flags as ip prints them."]
    admin_up: Annotated[bool | None, "Whether it is administratively up."]
    carrier: Annotated[bool | None, "Whether it has a carrier."]
    oper_state: Annotated[str | None, "Operational state as ip prints it, in small letters."]
    mtu: Annotated[int | None, "MTU in bytes."]
    mac: Annotated[str | None, "Hardware address."]
    qdisc: Annotated[str | None, "Its root queueing discipline."]
    master: Annotated[str | None, "Bond or bridge that it belongs to."]
    parent: Annotated[str | None, "Interface below it."]
    rx_errors: Annotated[int | None, "Receive errors since boot."]
    tx_errors: Annotated[int | None, "Send errors since boot."]
    used_for: Annotated[list[str] | None, "Why it matters: tunnel, default_route, zookeeper, cassandra, uplink."]
    delta: Annotated[LinkGrowth | None, "Growth of the counters between the two samples; null without a second sample or after a reset."]


class Uplink(HostEntry):
    name: Annotated[str | None, "Name of the interface."]
    mtu: Annotated[int | None, "Its MTU, in bytes."]
    common_mtu: Annotated[int | None, "The most frequent MTU of the gateways' uplinks, in bytes."]
    uplinks: Annotated[int | None, "Uplinks with a known MTU (count)."]
    merging_links: Annotated[
        list[str] | None,
        "The uplink and its lower interfaces, where LRO is enabled.",
    ]


class DefaultRoute(HostEntry):
    default_routes: Annotated[int | None, "Number of default routes in the main table."]
    default_links: Annotated[list[str] | None, "Interfaces of the default routes."]
    default_conflict: Annotated[bool | None, "Whether two default routes of the same metric leave by different interfaces."]
    default_down: Annotated[list[str] | None, "Interfaces of default routes that are down."]
    default_expected: Annotated[
        bool, "Whether most hosts have a default route, and this one does not speak BGP itself, which may give it all routes instead."
    ]


class RouteTo(PairEntry):
    address: Annotated[str, "Address to be reached."]
    purpose: Annotated[str, "The purpose: tunnel, zookeeper or cassandra."]
    found: Annotated[bool | None, "Whether a route matches."]
    type: Annotated[str | None, "Type of the route: unicast, blackhole, unreachable, prohibit, …"]
    link: Annotated[str | None, "Interface by which it leaves."]
    gateway: Annotated[str | None, "Next hop; null when the address is on link."]
    linkdown: Annotated[bool | None, "Whether the kernel marks the route's interface as down."]
    tunnel_link: Annotated[str | None, "Interface with the host's own tunnel address; null unless the purpose is tunnel."]
    measured: Annotated[Measured, "Whether anything answers at an address to which no usable route leads."]


class NextHop(PairEntry):
    address: Annotated[str, "Address of the next hop."]
    link: Annotated[str | None, "Interface of the route."]
    purpose: Annotated[str, "Its role: gateway, tunnel, zookeeper or cassandra."]
    listed: Annotated[bool | None, "Whether the neighbour table has an entry."]
    state: Annotated[str | None, "State of the entry as ip prints it, in small letters; null when there is none."]
    actual_mac: Annotated[str | None, "The real hardware address, where a permanent entry has another; else null."]


class LinkFacts(TypedDict):
    used_links: Annotated[
        list[UsedLink],
        "Interfaces that carry tunnels, control traffic, the default route or an uplink; one entry with null leaves for a host "
        "whose interfaces are not known.",
    ]
    uplinks: Annotated[
        list[Uplink],
        "The interfaces by which each gateway reaches the outside: bound to virtual ports, and no taps; one entry with null "
        "leaves for a gateway of which nobody tells them.",
    ]
    routing: Annotated[list[DefaultRoute], "The default route of each host."]
    routes_to: Annotated[list[RouteTo], "The way from each host to its tunnel peers and servers by longest prefix match in the main table."]
    neighbours: Annotated[list[NextHop], "Next hops towards those peers and servers, with their state in the neighbour table."]


_LINK_FIELDS = (
    "name", "kind", "flags", "admin_up", "carrier", "oper_state", "mtu", "mac", "master", "parent", "rx_errors", "tx_errors", "delta",
    "qdisc",
)  # fmt: skip


# Taps, the agent's tunnel and internal ports, and the ends of BGP namespaces.
_NO_UPLINKS = ("tap", "tn", "midonet", "midorecirc", "metadata", *TERMINAL_LINKS)


Target = tuple[str, str, str]  # an address that a host must reach, the purpose, and whose address it is


def build(fleet: Fleet, endpoints: list[Entry], plan: dict[str, list[str]], traffic: Traffic) -> Lists:
    ends: dict[str, Entry] = {entry["host"]: entry for entry in endpoints if entry["address"]}
    used, ways, neighbours, routing = (fleet.new_list() for _unused in range(4))
    uplinks = _uplinks(fleet)
    callers, macs = _callers(plan), cache(lambda: _actual_macs(fleet))
    for host in fleet.hosts:
        own = ends.get(host.name)
        targets = list(_targets(fleet, host, ends, plan))
        to, further = _ways(host, targets, _further_peers(fleet, host, ends, callers), own, traffic)
        ways.extend([*to, *(way for way in further if not _is_usual(way))])
        routing.extend([_routing(host)])
        neighbours.extend(_neighbours(host, to, macs))
        used.extend(_used_links(host, [*to, *further], own, uplinks.get(host.name, ())))
    without = sum(entry["default_routes"] == 0 for entry in routing)
    usual = 2 * without <= len(fleet.hosts)
    defaults = ({**entry, "default_expected": usual and not fleet.by_name[entry["host"]].is_plain_router} for entry in routing)
    shared = fleet.shared("overlay.tunnel_zones")
    return {
        "used_links": (used, about("known", "", ("underlay.ip_link", "underlay.ip_route"), shared)),
        "routing": (defaults, about("known", "", ("underlay.ip_route", "underlay.ip_link"))),
        "routes_to": (ways, about("known", "", ("underlay.ip_route",), shared)),
        "neighbours": (neighbours, about("known", "", ("underlay.ip_neigh", "underlay.ip_route"), shared)),
        "uplinks": (
            _ways_out(fleet, uplinks),
            about("known", "", ("underlay.ip_link", "overlay.datapath", "underlay.link_settings"), fleet.shared("overlay.bindings")),
        ),
    }


def _targets(fleet: Fleet, host: Host, ends: dict[str, Entry], plan: dict[str, list[str]]) -> Iterator[Target]:
    for peer in plan.get(host.name, ()):
        yield (ends[peer]["address"], "tunnel", peer)
    for purpose in ("zookeeper", "cassandra"):
        for server in host.servers(purpose):
            address = host_of(server)
            yield (address, purpose, fleet.named(address))


def _callers(plan: dict[str, list[str]]) -> dict[str, list[str]]:
    """By host, the hosts that probe it. It needs a route back to each of them."""
    found: dict[str, list[str]] = {}
    for name, peers in plan.items():
        for peer in peers:
            found.setdefault(peer, []).append(name)
    return found


def _further_peers(fleet: Fleet, host: Host, ends: dict[str, Entry], callers: dict[str, list[str]]) -> Iterator[Target]:
    """Peers outside the host's own sample: hosts that probe it, and destinations of its flows, which are known without the API."""
    for peer in callers.get(host.name, ()):
        yield (ends[peer]["address"], "tunnel", peer)
    for row in host.facts["sent_to"] or ():
        if peer := fleet.named(row["address"]):
            yield (row["address"], "tunnel", peer)


def _is_usual(way: Entry) -> bool:
    """Whether the route exists and uses the tunnel interface. This is by far the most common case."""
    usable = way["found"] and way["type"] in (None, "unicast") and not way["linkdown"] and way["tunnel_link"] in (None, way["link"])
    return usable or way["found"] is None


def _ways(
    host: Host, targets: list[Target], more: Iterable[Target], own: Entry | None, traffic: Traffic
) -> tuple[list[Entry], list[Entry]]:
    """The routes to the targets, and those to `more` that are unusual or add a route."""
    table = RouteTable.of(host)
    mine = {source[0] for source in host.sources}
    # A route that was cut off may have been the better one.
    whole = host.facts["routes"] is not None and host.is_complete("routes")
    tunnel_end = (own["address"] or "", own["link"] or "") if own else ("", "")
    tunnel_link = own["link"] if own and _has_address(host, own) else None
    told = {target[0] for target in targets}
    to: list[Entry] = []
    further: list[Entry] = []
    usual: dict[tuple[int, str], Entry] = {}  # by route and purpose: most targets share one
    for address, purpose, peer in dict.fromkeys([*targets, *(one for one in more if one[0] not in told)]):
        if address in mine or ip.ipv4(address) is None:
            continue
        route, sure = table.decide(address, *tunnel_end) if purpose == "tunnel" else table.decide(address)
        if sure and (same := usual.get((id(route), purpose))):
            if address in told:
                to.append({**same, "peer": peer, "address": address})
            continue
        entries, known = to if address in told else further, whole and sure
        usable = route is not None and route.get("type") == "unicast" and not route.get("linkdown")
        found = route if route and known else {}
        entries.append(
            {
                "host": host.name,
                "peer": peer,
                "address": address,
                "purpose": purpose,
                "found": route is not None if known else None,
                "type": found.get("type"),
                "link": found.get("link"),
                "gateway": found.get("gateway"),
                "linkdown": found.get("linkdown", False) if known else None,
                "tunnel_link": tunnel_link if purpose == "tunnel" else None,
                "reason": None if known else _OTHER_TABLES if whole else host.why("routes"),
                "measured": UNMEASURED if usable else traffic.reached(host.name, address),
            }
        )
        if sure and usable and _is_usual(entries[-1]):
            usual[id(route), purpose] = entries[-1]
    return to, further


def _has_address(host: Host, own: Entry) -> bool:
    """Whether the tunnel address is on the interface that carries the tunnels. If it is on lo, any route will do."""
    return (own["address"], own["link"]) in [source[:2] for source in host.sources]


_OTHER_TABLES = "routing rules refer to unknown tables"


def _routing(host: Host) -> Entry:
    routes = host.get("routes")
    if routes is None:
        return {
            "host": host.name, "default_routes": None, "default_links": None, "default_conflict": None, "default_down": None,
            "reason": host.why("routes"),
        }  # fmt: skip
    # A rule that matches all local traffic consults another table before the main one.
    first = [
        rule for rule in host.rows("routing_rules") if not rule.get("usual") and rule.get("table") != "main" and not rule.get("source")
    ]
    defaults = [route for route in routes if route.get("destination") in ("default", "0.0.0.0/0")]
    others = [route for rule in first for route in rule.get("routes") or () if route.get("destination") == "default"]
    metrics: dict[Any, set[Any]] = {}
    for route in defaults:
        # The next hops of one route share its traffic.
        if not route.get("multipath"):
            metrics.setdefault(route.get("metric") or 0, set()).add(route.get("link"))
    links = sorted({str(route.get("link")) for route in defaults if route.get("link")})
    known = {name: link for name in links if (link := host.link(name))}
    down = [
        name for name in links if (name in known or (host.links is not None and host.is_complete("links"))) and _is_down(known.get(name))
    ]
    down += [str(route.get("link")) for route in defaults if route.get("linkdown") and route.get("link") not in down]
    whole = host.is_complete("routes") and all(rule.get("routes") is not None for rule in first)
    return {
        "host": host.name,
        "default_routes": len(defaults) + len(others) if defaults or others or whole else None,
        "default_links": links,
        "default_conflict": any(len(names) > 1 for names in metrics.values()) or (False if whole else None),
        "default_down": sorted(set(down)),
        "reason": None if whole else host.why("routes") if not host.is_complete("routes") else _OTHER_TABLES,
    }


def _is_down(link: Facts | None) -> bool:
    return link is None or link.get("admin_up") is False or link.get("carrier") is False


def _actual_macs(fleet: Fleet) -> dict[str, str]:
    """Hardware addresses by IP address: as the owner reports them, else as other hosts learnt them."""
    rows = (row for host in fleet.hosts for row in host.rows("neighbours"))
    found = {row["address"]: row["mac"] for row in rows if row["mac"] and row["state"] != "PERMANENT"}
    for host in fleet.hosts:
        found.update((row["address"], link["mac"]) for row in host.rows("addresses") if (link := host.link(row["link"])) and link["mac"])
    return found


def _neighbours(host: Host, ways: list[Entry], macs: Callable[[], dict[str, str]]) -> list[Entry]:
    table = host.get("neighbours")
    whole = table is not None and host.is_complete("neighbours")
    known = {row.get("address"): row for row in table or ()}
    static = {address for address, row in known.items() if row["state"] == "PERMANENT"}
    hops: dict[str, tuple[str, str, str]] = {}
    for way in ways:
        if not way["found"] or not way["link"]:
            continue
        hop = way["gateway"] or way["address"]
        hops.setdefault(hop, (way["link"], "gateway" if way["gateway"] else way["purpose"], "" if way["gateway"] else way["peer"]))
    return [
        {
            "host": host.name,
            "peer": peer,
            "address": hop,
            "link": link,
            "purpose": purpose,
            "listed": True if hop in known else False if whole else None,
            "state": lower(known[hop].get("state")) if hop in known else None,
            "actual_mac": macs().get(hop) if hop in static and known[hop]["mac"] != macs().get(hop) else None,
            "reason": None if whole else host.why("neighbours"),
        }
        for hop, (link, purpose, peer) in hops.items()
    ]


def _uplinks(fleet: Fleet) -> dict[str, list[str]]:
    """Bound interfaces other than taps, which connect the cloud to the outside."""
    if fleet.rows("bindings") is None:
        return {host.name: ports for host in fleet.hosts if (ports := _plugged(host))}
    found: dict[str, list[str]] = {}
    for host, name, _port, _id in fleet.bindings:
        if host and not name.startswith("tap"):
            found.setdefault(host, []).append(name)
    return found


def _plugged(host: Host) -> list[str]:
    """Uplinks according to the datapath, for when NSDB is unavailable: ports that are neither taps nor MidoNet's own."""
    return sorted(name for name in host.port_names or () if host.link(name) and not name.startswith(_NO_UPLINKS))


def _ways_out(fleet: Fleet, uplinks: dict[str, list[str]]) -> list[Entry]:
    """Every gateway's uplinks, with a null entry for a gateway whose uplinks are unknown."""
    entries = []
    for host in fleet.hosts:
        if not host.is_in("gateway"):
            continue
        told = fleet.rows("bindings") is not None or host.port_names is not None
        entries += [_way_out(host, name) for name in sorted(set(uplinks.get(host.name, ()))) if _may_exist(host, name)]
        if not told:
            entries.append({**_NO_WAY_OUT, "host": host.name, "reason": f"{fleet.topology_reason}; {host.why('datapath')}"})
    mtus = [entry["mtu"] for entry in entries if entry["mtu"] is not None]
    common = most_common(mtus)
    return [{**entry, "common_mtu": common, "uplinks": len(mtus)} for entry in entries]


_NO_WAY_OUT: Entry = dict.fromkeys(("name", "mtu", "common_mtu", "uplinks", "merging_links", "reason"))


def _may_exist(host: Host, name: str) -> bool:
    """Exclude interfaces that are known not to exist, which is a different fault."""
    return host.links is None or host.link(name) is not None or not host.is_complete("links")


def _way_out(host: Host, name: str) -> Entry:
    settings = host.get("link_settings")
    merging = [str(row.get("name")) for row in settings or () if row.get("large_receive_offload")]
    link = host.link(name)
    silent = "links" if link is None else "link_settings" if settings is None else ""
    return {
        **_NO_WAY_OUT,
        "host": host.name,
        "name": name,
        "mtu": link and link["mtu"],
        "merging_links": None if silent or not host.is_complete("link_settings") else sorted(set(merging) & _below(host, name)),
        "reason": host.why(silent) if silent else None,
    }


def _below(host: Host, name: str) -> set[str]:
    """A link and its lower devices: a VLAN's parent or a bond's members."""
    found, pending = {name}, [name]
    while pending:
        upper = pending.pop()
        link = host.link(upper)
        lower = [one["name"] for one in (host.links or {}).values() if one["master"] == upper]
        for one in [*lower, *([link["parent"]] if link and link["parent"] else [])]:
            if one not in found:
                found.add(one)
                pending.append(one)
    return found


def _used_links(host: Host, ways: list[Entry], own: Entry | None, uplinks: Iterable[str]) -> list[Entry]:
    if host.links is None:
        empty: Entry = dict.fromkeys(_LINK_FIELDS)
        return [{**empty, "host": host.name, "used_for": None, "reason": host.why("links")}]
    uses: dict[str, set[str]] = {}
    for way in ways:
        if way["link"]:
            uses.setdefault(way["link"], set()).add(way["purpose"])
    for route in host.rows("routes"):
        if route.get("destination") in ("default", "0.0.0.0/0") and route.get("link"):
            uses.setdefault(str(route["link"]), set()).add("default_route")
    if own and own["link"]:
        uses.setdefault(own["link"], set()).add("tunnel")
    for name in uplinks:
        uses.setdefault(name, set()).add("uplink")
    for purpose, addresses in _served(host) if host.facts["zookeeper"] or host.facts["cassandra"] else ():
        for row in host.rows("addresses"):
            if row.get("address") in addresses and row.get("link"):
                uses.setdefault(str(row["link"]), set()).add(purpose)
    _add_lower_links(host, uses)
    return [_used_link(host, name, sorted(uses[name])) for name in sorted(uses) if host.link(name) and name != "lo"]


def _served(host: Host) -> Iterator[tuple[str, set[str]]]:
    """The configured addresses of this host's servers."""
    ensemble = (host.section("zookeeper").get("config") or {}).get("servers") or ()
    yield "zookeeper", {str(server.get("host")) for server in ensemble}
    config = host.section("cassandra").get("config") or {}
    yield "cassandra", {str(config.get(name)) for name in ("listen_address", "rpc_address")}


def _add_lower_links(host: Host, uses: dict[str, set[str]]) -> None:
    """A VLAN works only when the interface below it does; members of a bond may fail singly and are left out."""
    pending = list(uses)
    while pending:
        name = pending.pop()
        link = host.link(name)
        parent = link and link["parent"]
        if link and link["kind"] in ("vlan", "macvlan", "ipvlan") and parent and not uses[name] <= uses.get(parent, set()):
            uses.setdefault(parent, set()).update(uses[name])
            pending.append(parent)


def _used_link(host: Host, name: str, used_for: list[str]) -> Entry:
    link: Facts = {**(host.link(name) or {}), **host.facts["link_counters"].get(name, {})}
    return {
        **{key: link.get(key) for key in _LINK_FIELDS},
        "oper_state": lower(link.get("oper_state")),
        "host": host.name,
        "used_for": used_for,
        "reason": None,
    }
