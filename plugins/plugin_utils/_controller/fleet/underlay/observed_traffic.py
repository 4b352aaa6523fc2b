# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measured traffic between hosts, used to confirm or refute conclusions drawn from configuration.

An entry that is deduced from configuration carries `measured`, and the checks let it decide (checks/evaluate.py):

    works  new traffic of this kind gets through: the verdict is wrong, or concerns somebody else
    live   what was open before goes on, which says nothing about new connections
    fails  new traffic fails just as the configuration would make it fail
    null   nothing was measured
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from itertools import chain

from msgspec.structs import astuple

from .....module_utils._host.underlay.links import Delta as LinkDelta
from ...network.ip import host_of
from ..agent import agents
from ..builders import intermediate
from ..connectivity.paths import ProbedPath
from ..entry import UNMEASURED, Measured
from ..hosts import Host
from ..index import Fleet
from ..nsdb.clients import ServerConnection
from ..overlay import tunnels
from ..overlay.pings import TunnelPair
from ..overlay.tunnel_traffic import TunnelTraffic
from ..server_ports import ensemble_ports, zookeeper_port

# How an attempt fails when a packet filter is to blame.
_FAILURES = {"drop": ("timeout", "lost"), "reject": ("unreachable", "refused", "lost")}
_FAILURE_DESCRIPTIONS = {
    "timeout": "timed out",
    "unreachable": "found it unreachable",
    "refused": "got a refusal",
    "lost": "sent tunnel packets that never arrived",
}


@intermediate("traffic")
def observe_traffic(
    fleet: Fleet,
    pinged_pairs: Iterable[TunnelPair] | None,
    zookeeper_clients: Iterable[ServerConnection] | None,
    cassandra_clients: Iterable[ServerConnection] | None,
    tunnel_traffic: Iterable[TunnelTraffic] | None,
    probed_paths: Iterable[ProbedPath] | None,
) -> Traffic:
    connections = chain(zookeeper_clients or (), cassandra_clients or ())
    return Traffic(fleet, pinged_pairs or (), connections, chain(tunnel_traffic or (), probed_paths or ()))


class Traffic:
    """New connections, packets of tunnels and live sessions by receiving host and service key ("tcp/2181", "udp/6677 out").

    A result is "open", or one of the _FAILURE_DESCRIPTIONS.
    """

    def __init__(
        self,
        fleet: Fleet,
        pairs: Iterable[TunnelPair],
        connections: Iterable[ServerConnection],
        tunnel_traffic: Iterable[TunnelTraffic | ProbedPath],
    ) -> None:
        self._fleet = fleet

        self.unanswered: list[tuple[str, str]] = []  # (host, peer) of the pairs that lost every ping
        self._ping_replies: dict[str, list[str]] = defaultdict(list)  # by host, the addresses that answered it
        self._answers_pings: set[str] = set()
        for pair in pairs:
            self._add_pings(pair)

        self._tunnel_results: dict[str, dict[str, str]] = defaultdict(dict)  # by receiver, then by sender
        for flows in tunnel_traffic:
            self._add_tunnel_traffic(flows)
        self._filters_pings = {peer for host, peer in self.unanswered if self._tunnels_to(peer).get(host) == "open"}

        self._incoming: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)  # results by host and key, then by client
        self._outgoing: dict[str, dict[str, str]] = defaultdict(dict)  # results by client, then by server ("address:port")
        self._live_sessions: dict[tuple[str, str], str] = {}  # descriptions by host and key
        for connection in connections:
            if connection.result and connection.server:
                self._add_connection(connection.host, connection.peer, connection.server, connection.result)
        for host in fleet.hosts:
            self._add_zookeeper_server(host)

    def _add_pings(self, pair: TunnelPair) -> None:
        if pair.received:
            self._ping_replies[pair.host].append(pair.to_address)
            self._answers_pings.add(pair.peer)
        elif pair.received == 0:
            self.unanswered.append((pair.host, pair.peer))

    def _add_tunnel_traffic(self, flows: TunnelTraffic | ProbedPath) -> None:
        if flows.peer in self._fleet.by_name and flows.arrived is not None:
            self._tunnel_results[flows.peer][flows.host] = "open" if flows.arrived else "lost"

    def _add_connection(self, client: str, host: str, server: str, result: str) -> None:
        self._incoming[host, f"tcp/{_port_of(server)}"][client] = result
        self._outgoing[client][server] = result

    def _add_zookeeper_server(self, host: Host) -> None:
        """Add its connections to the other servers, and the sessions that it still has."""
        zookeeper = host.zookeeper
        for connection in zookeeper["peers"] or ():
            peer = self._fleet.named(host_of(connection["server"]))
            self._add_connection(host.name, peer, connection["server"], connection["result"])
        if zookeeper["clients"]:
            self._live_sessions[host.name, f"tcp/{zookeeper_port(host)}"] = f"{len(zookeeper['clients'])} clients are still connected"
        if zookeeper["mode"] in ("leader", "follower", "observer"):
            for port in astuple(ensemble_ports(host)):
                self._live_sessions[host.name, f"tcp/{port}"] = "the server still takes part in the ensemble"

    def clients(self, host: str, key: str) -> Collection[str]:
        """The hosts that tried to connect."""
        return self._incoming.get((host, key), {})

    def reached(self, host: str, address: str) -> Measured:
        """Whether anything came back from an address."""
        if address in self._ping_replies.get(host, ()):
            return _works(f"{address} answers pings")
        for server, result in self._outgoing.get(host, {}).items():
            if result in ("open", "refused") and host_of(server) == address:
                return _works(f"{address} answers on port {_port_of(server)}")
        return UNMEASURED

    def tunnelled(self, host: str, peer: str) -> Measured:
        """Whether tunnel packets reach a peer that does not answer pings, which means that only pings are filtered.

        For a pair without tunnel traffic, other pairs decide: either the peer ignores their pings but receives their tunnel packets, or
        no host answers pings and several receive tunnel packets.
        """
        results = self._tunnels_to(peer)
        if results.get(host) == "open":
            return _works("tunnel packets do arrive")
        if peer in self._answers_pings or "lost" in results.values():
            return UNMEASURED
        if peer in self._filters_pings:
            return _works(f"{peer} ignores all pings, but receives tunnel packets")
        if len(self._filters_pings) > 1 and not self._answers_pings:
            return _works("no host answers pings here, but tunnel packets arrive elsewhere")
        return UNMEASURED

    def measured(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured:
        """The measured result of a service's traffic, from the most direct evidence that there is.

        clients      the senders to consider; None for all
        stopped_by   the firewall's predicted action, drop or reject
        """
        measured = self._from_attempts(host, key, clients, stopped_by)
        if measured:
            return measured
        if key.endswith(" out"):
            if stopped_by:
                measured = _from_send_counters(self._tunnel_port_delta(host, key.removesuffix(" out")))
        elif clients is None:  # counters do not show who sent the packets
            measured = _from_receive_counters(self._tunnel_port_delta(host, key))
        if not measured and (host, key) in self._live_sessions:
            return Measured(outcome="live", seen=self._live_sessions[host, key])
        return measured or UNMEASURED

    def _from_attempts(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured | None:
        """Check the observed attempts: "fails" if any failed as the firewall predicts, else "works" if any got through, else None."""
        results = self._results(host, key)
        is_listening = "open" in results.values() or (host, key) in self._live_sessions
        failures = _firewall_failures(stopped_by, is_listening)
        failed = []
        succeeded = []
        for client, result in sorted(results.items()):
            if clients is not None and client not in clients:
                continue
            if result in failures:
                failed.append(client)
            elif result == "open" and client != host:
                succeeded.append(client)
        if failed:
            description = _FAILURE_DESCRIPTIONS[results[failed[0]]]
            return _fails(f"{_abbreviate(failed)} {description}")
        if succeeded:
            return _works(f"{_abbreviate(succeeded)} got through")
        return None

    def _results(self, host: str, key: str) -> Mapping[str, str]:
        """How traffic ended, by client; for outgoing traffic, by server."""
        if not key.startswith("tcp/"):
            is_tunnel = key in _tunnel_port_names(self._fleet.by_name[host])
            return self._tunnels_to(host) if is_tunnel else {}
        if not key.endswith(" out"):
            return self._incoming.get((host, key), {})
        port = key.removeprefix("tcp/").removesuffix(" out")
        return {server: result for server, result in self._outgoing.get(host, {}).items() if server.endswith(f":{port}")}

    def _tunnels_to(self, host: str) -> Mapping[str, str]:
        """By sender, whether tunnel packets reached a host."""
        return self._tunnel_results.get(host, {})

    def _tunnel_port_delta(self, name: str, key: str) -> LinkDelta | None:
        """Counter deltas of the host's tunnel port for a key; None if there is no such port."""
        host = self._fleet.by_name[name]
        port_name = _tunnel_port_names(host).get(key, "")
        port = host.tunnel_ports.get(port_name)
        return port["delta"] if port else None


def _firewall_failures(stopped_by: str, is_listening: bool) -> tuple[str, ...]:
    """The results that confirm that a firewall drops or rejects the traffic."""
    if stopped_by == "reject" and not is_listening:
        return ("unreachable", "lost")  # the service itself may be refusing
    return _FAILURES.get(stopped_by, ())


def _from_send_counters(delta: LinkDelta | None) -> Measured | None:
    if not delta:
        return None
    lost = (delta["tx_dropped"] or 0) + (delta["tx_errors"] or 0)
    if not lost:
        return None
    return _fails(f"{lost} tunnel packets could not be sent in {delta['seconds']:.0f} s")


def _from_receive_counters(delta: LinkDelta | None) -> Measured | None:
    if not delta or not delta["rx_packets"]:
        return None
    return _works(f"{delta['rx_packets']} tunnel packets arrived in {delta['seconds']:.0f} s")


def _works(seen: str) -> Measured:
    return Measured(outcome="works", seen=seen)


def _fails(seen: str) -> Measured:
    return Measured(outcome="fails", seen=seen)


def _tunnel_port_names(host: Host) -> dict[str, str]:
    """The datapath's tunnel ports by service key."""
    return {"gre": tunnels.PORT_OF_TYPE["gre"], f"udp/{agents.tunnel_udp_port(host)}": tunnels.PORT_OF_TYPE["vxlan"]}


def _port_of(server: str) -> str:
    _address, _colon, port = server.rpartition(":")
    return port


def _abbreviate(names: list[str]) -> str:
    if len(names) == 1:
        return names[0]
    return f"{names[0]} and {len(names) - 1} more"
