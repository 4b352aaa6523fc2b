# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan each host's second round."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, TypedDict

from ....module_utils._host.collector.command import is_word
from .hosts import Fleet, Host, host_of, is_everywhere, most_common
from .nsdb import zookeeper
from .overlay import tunnels
from .underlay import reachability
from .underlay.firewall import way_out


class RoundTwo(TypedDict, total=False):
    """A host's parameters for the second round. Unknown ones are omitted, which skips the commands that need them."""

    tunnel_address: Annotated[str, "The host's own tunnel address."]
    tunnel_peers: Annotated[list[str], "Tunnel addresses to probe."]
    tunnel_payload: Annotated[str, "Bytes of a full-size echo request."]
    zookeeper_servers: Annotated[list[str], "Servers to connect to, address:port."]
    cassandra_servers: Annotated[list[str], "Servers to connect to, address:port."]
    zookeeper_peers: Annotated[list[str], "Other ZooKeeper servers to connect to, address:port for elections."]
    server_addresses: Annotated[list[str], "Servers to ping."]
    server_payload: Annotated[str, "Bytes of an echo request that fills a packet."]


def build(fleet: Fleet, endpoints: list[tunnels.Endpoint], sliced: bool = False) -> dict[str, dict[str, Any]]:
    """The RoundTwo of each host.

    sliced  the hosts are only a part of the fleet: each pings its share of the fleet-wide plan, not just hosts of this run
    """
    ends = {entry["host"]: entry for entry in endpoints if entry["address"]}
    if sliced:
        peers = tunnels.plan_fleet_probes(fleet)
    else:
        peers = {host: [str(ends[name]["address"]) for name in names] for host, names in tunnels.plan_probes(ends).items()}
    fallback = {
        "zookeeper": _usual(fleet, "zookeeper") or _own_addresses(fleet, "zookeeper"),
        "cassandra": _usual(fleet, "cassandra") or _own_addresses(fleet, "cassandra"),
    }
    asked = {}
    for host in fleet.hosts:
        params = _usable({**_probes(ends.get(host.name), peers.get(host.name, [])), **_servers_of(host, fallback), **_voters(fleet, host)})
        if params:
            asked[host.name] = params
    # Of an API server's networks, agents certainly share the one that leads to ZooKeeper.
    nsdb = next(map(host_of, fallback["zookeeper"]), "")
    apis = [address for host in fleet.hosts if host.is_in("api") and (address := way_out(host, nsdb)[0] or _first_address(host))]
    for name, more in reachability.plan(fleet, asked, apis).items():
        asked.setdefault(name, {}).update(_usable(more))
    return asked


def _usable(params: Mapping[str, Any]) -> dict[str, Any]:
    """Drop invalid addresses, so that one misconfigured host cannot end the run."""
    lists = {name: [word for word in value if is_word(word)] if isinstance(value, list) else value for name, value in params.items()}
    return {name: value for name, value in lists.items() if value and (isinstance(value, list) or is_word(value))}


def _probes(own: tunnels.Endpoint | None, peers: list[str]) -> dict[str, Any]:
    # ping cannot use a source address that the host does not have.
    if own is None or own["address_on_host"] is False or not peers:
        return {}
    size = tunnels.payload(own)
    params: dict[str, Any] = {"tunnel_address": own["address"], "tunnel_peers": peers}
    return {**params, "tunnel_payload": str(size)} if size else params


def _usual(fleet: Fleet, service: str) -> list[str]:
    """The list of servers that most agents have."""
    return list(most_common(tuple(servers) for host in fleet.hosts if (servers := host.servers(service))) or ())


def _own_addresses(fleet: Fleet, group: str) -> list[str]:
    """The addresses that the servers report for themselves."""
    found = []
    for host in fleet.hosts:
        if not host.is_in(group):
            continue
        if group == "zookeeper":
            address, port = "", host.zookeeper_config["client_port"] or 2181
        else:
            address, port = host.cassandra_config["rpc_address"] or "", host.cassandra_config["native_transport_port"] or 9042
        if not address or is_everywhere(address, ""):
            address = _first_address(host)
        if address:
            found.append(f"{address}:{port}")
    return found


def _first_address(host: Host) -> str:
    own = (row["address"] for row in host.facts["addresses"] or () if row["family"] == "inet")
    return next((one for one in own if not is_everywhere(one, "")), "")


def _servers_of(host: Host, fallback: Mapping[str, list[str]]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    if host.is_in("compute", "gateway", "api"):
        found["zookeeper_servers"] = host.servers("zookeeper") or fallback["zookeeper"]
    if host.is_in("compute", "gateway"):
        found["cassandra_servers"] = host.servers("cassandra") or fallback["cassandra"]
    return {name: servers for name, servers in found.items() if servers}


def _voters(fleet: Fleet, host: Host) -> dict[str, Any]:
    """The election addresses of the other voters in a server's list."""
    lines = zookeeper.other_voters(fleet, host)
    return {"zookeeper_peers": [zookeeper.election_address(line) for line in lines]} if lines else {}
