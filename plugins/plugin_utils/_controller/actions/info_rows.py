# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The parts of the *_info modules' tables that do not stand in a result as they are shown. info_tables.py lays them out."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from msgspec import Struct

from ....module_utils._host.flows.flow_fields import FlowEndpoints
from ..texts import sentence

Result = Mapping[str, Any]

_MAX_PATHS = 20  # for each host
_ETHERTYPES = {0x0800: "ip", 0x0806: "arp", 0x86DD: "ipv6"}
_PROTOCOLS = {1: "icmp", 6: "tcp", 17: "udp", 58: "icmpv6", 132: "sctp"}
_ORIGINS = {"tunnel_zone": "tunnel address", "inventory": "inventory address"}


class Listing(Struct, frozen=True):
    """One host's part of a second table.

    Attributes:
        rows: The cells of each row, by column.
        note: What the rows leave out, if anything.
    """

    rows: list[dict[str, Any]]
    note: str = ""


def with_note_on_no_rules(result: Result) -> Result:
    """Replace the rows of firewall_info with "no rules" if the whole firewall was read, and has no rule or policy that stops a packet."""
    firewall = result["firewall"]
    if not firewall or firewall["unlisted"] or result["about"]["state"] != "known":
        return result
    for tables in filter(None, (firewall, firewall["nftables"])):
        if tables["rules"] or any((chain["policy"] or "accept").lower() != "accept" for chain in tables["chains"]):
            return result
    return {**result, "instead_of_rows": "no rules"}


def with_peer_names(result: Result) -> Result:
    """Show each peer of ping_info that was given by name as "compute3 (tunnel address 172.16.2.43)"."""
    if not result["probes"]:
        return result
    labels = {peer["address"]: f"{peer['name']} ({_ORIGINS[peer['origin']]} {peer['address']})" for peer in result["peers"] if peer["name"]}
    probes = {
        kind: result["probes"][kind] and [{**ping, "peer": labels.get(ping["peer"], ping["peer"])} for ping in result["probes"][kind]]
        for kind in ("ping", "ping_full_size")
    }
    return {**result, "probes": probes}


def bgp_paths(result: Result) -> Listing:
    """List the paths of bgp_info: those to its `prefix`, or else the start of each router's table."""
    rows = []
    total = 0
    routers = (result["bgp"] or {}).get("routers") or ()
    if routers and all(router.get("paths") == [] for router in routers):
        return Listing([], "no path to this prefix")
    for router in routers:
        if router.get("paths") is not None:
            paths = router["paths"]
            total += len(paths)
        else:
            routes = router.get("routes") or {"table": [], "paths": 0}
            paths = routes["table"]
            total += routes["paths"]
        columns = ("network", "next_hop", "best", "as_path")
        rows += [{"namespace": router["namespace"], **{column: path[column] for column in columns}} for path in paths]
    rows = rows[:_MAX_PATHS]
    more = total - len(rows)
    return Listing(rows, sentence(t"{more:path} not shown; prefix=NETWORK finds one") if more > 0 else "")


def matching_flows(result: Result) -> Listing:
    """List the flows that match the filter of flows_info."""
    dump = result["dump"]
    flows = dump["matches"]
    literal_count = (dump["matched"] or 0) - (dump["matched_by_wildcard"] or 0)  # these come first
    rows = [_flow_row(flow, is_literal=index < literal_count) for index, flow in enumerate(flows)]
    more = (dump["matched"] or 0) - len(flows)
    return Listing(rows, sentence(t"{more:flow} not shown; top={str(dump['matched'])} shows all") if more else "")


def _flow_row(flow: Result, is_literal: bool) -> dict[str, Any]:
    endpoints: Any = FlowEndpoints(flow)  # type: ignore[no-untyped-call]
    shown = {(kind, side): value for kind, side, value in endpoints.printed_values if value is not None}
    return {
        "in_port": _at_port([endpoints.in_port], "from", filter(None, [endpoints.tunnel_source])),
        "protocol": _PROTOCOLS.get(endpoints.protocol) or _ETHERTYPES.get(endpoints.ethertype, ""),
        "source": _end(shown, "src"),
        "destination": _end(shown, "dst"),
        "out_port": _outputs(flow, endpoints),
        "packets": flow["packets"],
        "matches": "exactly" if is_literal else "by its mask",
    }


def _outputs(flow: Result, endpoints: Any) -> str | None:
    """Describe where a flow sends its packets, or return None if a line of it, which may be an action, was not understood."""
    if endpoints.outputs:
        return _at_port(sorted(endpoints.outputs), "to", sorted(endpoints.peers))
    if flow["unknown"] or flow["actions"] is None:
        return None
    return "" if flow["actions"] else "drop"


def _at_port(numbers: list[int], direction: str, tunnel_peers: Any) -> str:
    """Describe datapath ports, as in "3" or "2 to 172.16.2.44"."""
    ports = ",".join(str(number) for number in numbers if number is not None)
    peers = ",".join(tunnel_peers)
    return f"{ports} {direction} {peers}" if peers else ports


def _end(shown: Mapping[tuple[str, str], Any], side: str) -> str:
    """Describe one end of a flow by its address and port, or else by its MAC address."""
    address = shown.get(("address", side)) or shown.get(("mac", side), "")
    port = shown.get(("port", side))
    if port is None:
        return str(address)
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"
