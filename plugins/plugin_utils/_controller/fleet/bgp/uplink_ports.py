# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each gateway's uplink router ports, and whether they are active."""

from __future__ import annotations

from typing import Annotated, TypedDict

from .....module_utils._host.facts.topology import RouterPort
from ..entry import HostEntry
from ..hosts import Entry, Fleet, Host, Lists, about


class UplinkPort(HostEntry):
    key: Annotated[str | None, "UUID of the virtual port; empty when it may be several."]
    interface: Annotated[str | None, "Interface that is bound to it."]
    router: Annotated[str | None, "Name of its router."]
    address: Annotated[str | None, "Its address."]
    namespace: Annotated[str | None, "Namespace of the BGP daemon that speaks from this address; null when there is none."]
    bound: Annotated[bool | None, "An interface of the gateway is bound to it."]
    plugged: Annotated[bool | None, "NSDB shows it as plugged into the datapath."]
    alive: Annotated[bool | None, "NSDB has the gateway's agent for alive."]
    free_ports: Annotated[
        list[str] | None,
        "Where no interface is bound: addresses of the ports of edge routers that are bound and linked to nothing.",
    ]


class UplinkPortFacts(TypedDict):
    uplink_ports: Annotated[
        list[UplinkPort],
        "Ports of virtual routers that the interfaces of gateways are bound to, and gateways with none; one entry with null "
        "leaves for each gateway when the API returned nothing.",
    ]


_LISTS = ("topology.routers", "overlay.bindings", "overlay.hosts", "topology.rest", "topology.rest_details")


def build(fleet: Fleet, bindings: list[Entry] | None) -> Lists:
    shared = [one for item in ("topology.routers", "overlay.bindings", "overlay.hosts") for one in fleet.shared(item)]
    return {"uplink_ports": (_uplink_ports(fleet, bindings), about("known", "", ("bgp.addresses",), shared))}


_EMPTY: Entry = dict.fromkeys(("key", "interface", "router", "address", "namespace", "bound", "plugged", "alive", "free_ports", "reason"))


def _uplink_ports(fleet: Fleet, bindings: list[Entry] | None) -> list[Entry]:
    gateways = [host for host in fleet.hosts if host.is_in("gateway")]
    ports, rows = fleet.topology["ports"], fleet.topology["bindings"]
    if ports is None or rows is None or fleet.topology["routers"] is None:
        return [{**_EMPTY, "host": host.name, "reason": fleet.topology_reason} for host in gateways]
    by_id = {port["id"]: port for port in ports}
    names = {router["id"]: router["name"] for router in fleet.topology["routers"]}
    alive = _alive(fleet)
    bound = {str(row["port"]) for row in rows}
    free = _free_ports(fleet, bound)
    entries: list[Entry] = []
    for host in gateways:
        mine = [one for one in bindings or () if one["host"] == host.name and not one["is_tap"]]
        uplinks = [one for one in mine if one["key"] in by_id]
        for one in uplinks:
            port = by_id[one["key"]]
            entries.append(
                {
                    **_of_port(host, port, names),
                    "interface": one["interface"],
                    "bound": True,
                    "plugged": port["plugged"],
                    "alive": alive.get(host.name),
                    "free_ports": [],
                    "reason": None if port["plugged"] is not None else "the listing does not show which ports are active",
                }
            )
        # Either its daemon uses an unbound port's address, or it has no uplink although ports are available.
        lost = [port for port in free if _namespace(host, port)]
        known = fleet.is_complete(*_LISTS) and _is_identified(fleet, host)
        if known and (lost or not mine):
            entries.append(_unbound(host, lost or free, names, alive.get(host.name)))
        elif not known and not mine:
            entries.append({**_EMPTY, "host": host.name, "reason": _why_unknown(fleet, host)})
    return entries


def _unbound(host: Host, ports: list[RouterPort], names: dict[str, str | None], alive: bool | None) -> Entry:
    """The entry for a gateway with an unbound uplink. `ports` are the candidates."""
    only = ports[0] if len(ports) == 1 else None
    return {
        **(_of_port(host, only, names) if only else {**_EMPTY, "host": host.name, "key": ""}),
        "bound": False,
        "plugged": False,
        "alive": alive,
        "free_ports": [port["address"] or port["id"] for port in ports],
        "reason": None,
    }


def _of_port(host: Host, port: RouterPort, names: dict[str, str | None]) -> Entry:
    return {
        **_EMPTY,
        "host": host.name,
        "key": port["id"],
        "router": names.get(port["device"] or ""),
        "address": port["address"],
        "namespace": _namespace(host, port),
    }


def _namespace(host: Host, port: RouterPort) -> str | None:
    """The namespace of the BGP daemon that uses a port's address."""
    address, bgp = (port["address"] or "").split("/", 1)[0], host.facts["bgp"]
    for daemon in bgp["routers"] if bgp else ():
        if address and address in {one.split("/", 1)[0] for one in daemon["addresses"] or ()}:
            return daemon["namespace"]
    return None


def _free_ports(fleet: Fleet, bound: set[str]) -> list[RouterPort]:
    """Edge router ports that are enabled but neither bound nor linked.

    An edge router has an AS number, BGP peers, or a port on a gateway.
    """
    edges: set[str | None] = {router["id"] for router in fleet.topology["routers"] or () if router["asn"]}
    edges |= {peer["router"] for peer in fleet.topology["bgp_peers"] or ()}
    on_gateways = {
        str(row["port"])
        for row in fleet.topology["bindings"] or ()
        if (host := fleet.by_name.get(fleet.member(row["host_id"]))) is not None and host.is_in("gateway")
    }
    edges |= {port["device"] for port in fleet.topology["ports"] or () if port["id"] in on_gateways}
    return [
        port
        for port in fleet.topology["ports"] or ()
        if port["device"] in edges
        and port["id"] not in bound
        and not port["peer"]
        and port["plugged"] is False
        and port["admin_up"] is not False
    ]


def _is_identified(fleet: Fleet, host: Host) -> bool:
    return any(holders == [host.name] for holders in fleet.by_id.values())


def _why_unknown(fleet: Fleet, host: Host) -> str:
    return fleet.topology_reason if _is_identified(fleet, host) else f"the ID of {host.name} in NSDB is unknown"


def _alive(fleet: Fleet) -> dict[str, bool | None]:
    """Whether NSDB shows each agent as alive, by inventory name."""
    return {name: row["alive"] for row in fleet.topology["hosts"] or () if (name := fleet.member(row["id"]))}
