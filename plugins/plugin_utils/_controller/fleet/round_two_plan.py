# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the second collection round: the peers that each host pings, and the servers that it tries to connect to."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any, cast

from ....module_utils._host.collector.command import is_word
from ....module_utils._host.underlay.probes import PING_HEADERS
from ..network.ip import host_of, is_host_local
from . import probe_failures
from .agent import metadata
from .builders import fleet_fact
from .entry import Built, RoundTwo, about
from .hosts import Host
from .index import Fleet
from .overlay import pings
from .overlay.tunnels import Endpoint
from .underlay import server_pings
from .underlay.routing import egress
from .zookeeper.ensemble import election_address, other_voters


@fleet_fact("round_two")
def build_round_two(
    fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint], largest_tunnel_packet: int | None
) -> Built[dict[str, RoundTwo]]:
    """List the parameters of the second collection round, by host."""
    return parameters_by_host(fleet, endpoint_by_host, largest_tunnel_packet), about()


def parameters_by_host(
    fleet: Fleet, endpoints: Mapping[str, Endpoint], largest_tunnel_packet: int | None, sliced: bool = False
) -> dict[str, RoundTwo]:
    """Return the second round's command parameters by inventory name, omitting hosts with nothing to probe.

    Args:
        endpoints: The tunnel endpoint of each host that has a tunnel address.
        largest_tunnel_packet: The size that the underlay must carry, in bytes; None if it is unknown.
        sliced: The run covers only a slice of the fleet. Each host then pings its share of the fleet-wide plan, which includes hosts
            outside this run.
    """
    peers = pings.plan_sliced_probes(fleet, endpoints) if sliced else _peer_addresses(endpoints)
    round_two: dict[str, RoundTwo] = {}
    zone_sizes = Counter(endpoint.zone for endpoint in endpoints.values())
    for host in fleet.hosts:
        endpoint = endpoints.get(host.name)
        parameters = _tunnel_probes(endpoint, peers.get(host.name, []), largest_tunnel_packet)
        if endpoint and parameters and (sliced or zone_sizes[endpoint.zone] > pings.FULL_MESH):
            parameters["tunnel_pings"] = str(pings.ONE_WAY_PINGS)
        parameters.update(_server_probes(fleet, host))
        parameters = _drop_invalid(parameters)
        if parameters:
            round_two[host.name] = parameters
    api_addresses = list(_api_addresses(fleet))
    for name, planned in server_pings.plan(fleet, round_two, api_addresses).items():
        round_two.setdefault(name, {}).update(_drop_invalid(planned))
    for name, targets in probe_failures.plan_remote_probes(fleet).items():
        round_two.setdefault(name, {}).update(_drop_invalid({"remote_probes": targets}))
    return round_two


def _drop_invalid(parameters: RoundTwo) -> RoundTwo:
    """Remove the values that the collector script would reject, and any parameters that are then empty.

    The addresses come from the hosts' configurations, and one misconfigured host must not abort the run.
    """
    valid: dict[str, object] = {}
    for name, value in cast(Mapping[str, Any], parameters).items():
        if isinstance(value, list):
            valid_values = list(filter(is_word, value))
            if valid_values:
                valid[name] = valid_values
        elif value and is_word(value):
            valid[name] = value
    return cast(RoundTwo, valid)


def _peer_addresses(endpoints: Mapping[str, Endpoint]) -> dict[str, list[str]]:
    """Map each host to the tunnel addresses that it should ping."""
    addresses = {name: str(endpoint.address) for name, endpoint in endpoints.items()}
    peers_by_host = pings.plan_probes(endpoints)
    return {name: [addresses[peer] for peer in peers] for name, peers in peers_by_host.items()}


def _tunnel_probes(endpoint: Endpoint | None, peers: list[str], largest_tunnel_packet: int | None) -> RoundTwo:
    """Return the parameters for pinging the peers' tunnel addresses from an endpoint; empty if it cannot ping or has no peers."""
    # ping cannot use a source address that the host does not have.
    if endpoint is None or endpoint.address_on_host is False or not peers:
        return {}
    parameters = RoundTwo(tunnel_address=str(endpoint.address), tunnel_peers=peers)
    if size := pings.full_size_bytes(endpoint, largest_tunnel_packet):
        parameters["tunnel_payload"] = str(size - PING_HEADERS)
    return parameters


def _server_probes(fleet: Fleet, host: Host) -> RoundTwo:
    """Return the parameters that list the servers a host should try to connect to, as a client and as a ZooKeeper voter."""
    parameters = RoundTwo()
    if host.is_agent or host.is_in("api"):
        parameters["zookeeper_servers"] = _zookeeper_servers(host)
    if host.is_agent:
        parameters["cassandra_servers"] = host.configured_servers("cassandra")
    if host.is_in("compute"):
        parameters["nova_server"] = metadata.nova_server(host) or ""
    parameters["zookeeper_peers"] = [election_address(voter) for voter in other_voters(fleet, host)]
    return parameters


def _zookeeper_servers(host: Host) -> list[str]:
    """Return the ZooKeeper servers in the host's configuration, or else the servers that it is connected to.

    Another host's list is never used as a fallback, because it may be wrong.
    """
    return host.configured_servers("zookeeper") or sorted({session["server"] for session in host.nsdb["sessions"] or ()})


def _api_addresses(fleet: Fleet) -> Iterator[str]:
    """Yield one address of each API server for the agents to ping.

    The source address towards ZooKeeper is preferred, because the agents must be able to reach that network too.
    """
    for host in fleet.in_group("api"):
        zookeeper_address = next(map(host_of, _zookeeper_servers(host)), "")
        address = egress(host, zookeeper_address).source or _first_address(host)
        if address:
            yield address


def _first_address(host: Host) -> str:
    """Return the host's first IPv4 address that other hosts can use, or "" if it has none."""
    for assigned in host.addresses:
        if assigned["family"] == "inet" and not is_host_local(assigned["address"], link=""):
            return assigned["address"]
    return ""
