# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measured traffic between hosts, used to confirm or refute conclusions drawn from configuration.

A fact that is deduced from configuration has a field `measured`, whose outcome takes precedence in checks (checks/evaluate.py):

- works: new traffic of this kind gets through, so the deduction is wrong or only applies to other senders.
- live: existing connections still work, which proves nothing about new ones.
- fails: new traffic fails just as the configuration predicts.
- null: nothing was measured.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from itertools import chain

from msgspec.structs import astuple

from .....module_utils._host.underlay.links import Delta as LinkDelta
from ...network.ip import host_of
from ..agent import agents, metadata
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

_VTEP_PORT = "tnvxlan-vtep"
# The results that a client can get from each firewall action.
_FAILURES_BY_ACTION = {
    "drop": ("timeout", "lost"),
    "reject": ("unreachable", "refused", "lost"),
    "redirect": ("timeout", "unreachable", "refused", "lost"),
}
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
    """Combine the run's pings, connection attempts and tunnel observations into one index.

    An argument is None if the run did not take that kind of measurement.
    """
    connections = chain(zookeeper_clients or (), cassandra_clients or ())
    return Traffic(fleet, pinged_pairs or (), connections, chain(tunnel_traffic or (), probed_paths or ()))


class Traffic:
    """An index of the pings, connection attempts, tunnel packets and live sessions that a run observed.

    Hosts are identified by inventory name, and services by a key such as "tcp/2181", "gre" or, for outgoing traffic, "udp/6677 out". The
    result of an attempt is "open" or a failure: "timeout", "unreachable", "refused" or "lost".

    Attributes:
        unanswered_pings: (host, peer) for each tunnel pair that lost every ping.
    """

    def __init__(
        self,
        fleet: Fleet,
        pairs: Iterable[TunnelPair],
        connections: Iterable[ServerConnection],
        tunnel_traffic: Iterable[TunnelTraffic | ProbedPath],
    ) -> None:
        """Index the pings between tunnel pairs, the connection attempts to NSDB servers, and the tunnel traffic."""
        self._fleet = fleet

        self.unanswered_pings: list[tuple[str, str]] = []
        self._replying_addresses_by_host: dict[str, list[str]] = defaultdict(list)  # by host, the addresses that answered it
        self._hosts_answering_pings: set[str] = set()
        for pair in pairs:
            self._add_pings(pair)

        self._tunnel_results: dict[str, dict[str, str]] = defaultdict(dict)  # by receiver, then by sender
        for flows in tunnel_traffic:
            self._add_tunnel_traffic(flows)
        # Hosts that ignored the pings of a sender whose tunnel packets they received.
        self._hosts_filtering_pings = {
            peer for host, peer in self.unanswered_pings if self._tunnel_results_by_sender(peer).get(host) == "open"
        }

        self._incoming_results: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)  # results by host and key, then by client
        self._outgoing_results: dict[str, dict[str, str]] = defaultdict(dict)  # results by client, then by server ("address:port")
        self._live_sessions: dict[tuple[str, str], str] = {}  # descriptions by host and key
        for connection in connections:
            if connection.result and connection.server:
                self._add_connection(connection.host, connection.peer, connection.server, connection.result)
        for host in fleet.hosts:
            self._add_zookeeper_server(host)
            proxy, nova = host.facts["metadata"], metadata.nova_server(host)
            if proxy and nova and proxy["nova_result"]:
                self._add_connection(host.name, fleet.name_by_address(host_of(nova)), nova, proxy["nova_result"])

    def _add_pings(self, pair: TunnelPair) -> None:
        """Record whether a host's pings to its tunnel peer were answered, unless the number of replies is unknown (None)."""
        if pair.received:
            self._replying_addresses_by_host[pair.host].append(pair.to_address)
            self._hosts_answering_pings.add(pair.peer)
        elif pair.received == 0:
            self.unanswered_pings.append((pair.host, pair.peer))

    def _add_tunnel_traffic(self, flows: TunnelTraffic | ProbedPath) -> None:
        """Record whether a host's tunnel packets arrived at its peer, if that is known and the peer is in the run."""
        if flows.peer in self._fleet.by_name and flows.arrived is not None:
            self._tunnel_results[flows.peer][flows.host] = "open" if flows.arrived else "lost"

    def _add_connection(self, client: str, server_host: str, server: str, result: str) -> None:
        """Record the result of a client's TCP connection attempt to `server`, an "address:port" that belongs to `server_host`."""
        self._incoming_results[server_host, f"tcp/{_port_of(server)}"][client] = result
        self._outgoing_results[client][server] = result

    def _add_zookeeper_server(self, host: Host) -> None:
        """Record a ZooKeeper server's connection attempts to its peers, and which of its ports have live sessions."""
        zookeeper = host.zookeeper
        for connection in zookeeper["peers"] or ():
            peer = self._fleet.name_by_address(host_of(connection["server"]))
            self._add_connection(host.name, peer, connection["server"], connection["result"])
        if zookeeper["clients"]:
            self._live_sessions[host.name, f"tcp/{zookeeper_port(host)}"] = f"{len(zookeeper['clients'])} clients are still connected"
        if zookeeper["mode"] in ("leader", "follower", "observer"):
            for port in astuple(ensemble_ports(host)):
                self._live_sessions[host.name, f"tcp/{port}"] = "the server still takes part in the ensemble"

    def clients(self, host: str, key: str) -> Collection[str]:
        """Return the names of the hosts that tried to connect to a host's service, given as a key such as "tcp/2181"."""
        return self._incoming_results.get((host, key), {})

    def evidence_of_reply(self, host: str, address: str) -> Measured:
        """Return the outcome "works" if the host got any reply from the address, or else UNMEASURED.

        A refused connection counts as a reply.
        """
        if address in self._replying_addresses_by_host.get(host, ()):
            return _works(f"{address} answers pings")
        for server, result in self._outgoing_results.get(host, {}).items():
            if result in ("open", "refused") and host_of(server) == address:
                return _works(f"{address} responds on port {_port_of(server)}")
        return UNMEASURED

    def evidence_of_tunnel(self, host: str, peer: str) -> Measured:
        """Look for evidence that the host's tunnel packets reach a peer that does not answer its pings.

        If they do, only pings are filtered. For a pair without tunnel traffic, other pairs provide the evidence: either the peer ignores
        their pings but receives their tunnel packets, or no host answers pings although several receive tunnel packets.

        Returns:
            The outcome "works" with the evidence, or UNMEASURED.
        """
        results = self._tunnel_results_by_sender(peer)
        if results.get(host) == "open":
            return _works("tunnel packets do arrive")
        if peer in self._hosts_answering_pings or "lost" in results.values():
            return UNMEASURED
        if peer in self._hosts_filtering_pings:
            return _works(f"{peer} ignores all pings, but receives tunnel packets")
        if len(self._hosts_filtering_pings) > 1 and not self._hosts_answering_pings:
            return _works("no host answers pings here, but tunnel packets arrive elsewhere")
        return UNMEASURED

    def observed_outcome(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured:
        """Return what actually happened to traffic that a host's firewall is predicted to block.

        The most direct evidence wins: observed attempts, then the tunnel port's counters, then sessions that are still open.

        Args:
            key: The service, such as "tcp/2181" or, for outgoing traffic, "udp/6677 out".
            clients: The senders to consider, or None for all.
            stopped_by: The firewall's predicted action, "drop" or "reject". Empty if there is no prediction.

        Returns:
            The outcome "works", "fails" or "live" (only existing sessions are known to work) with its evidence, or UNMEASURED.
        """
        measured = self._from_attempts(host, key, clients, stopped_by)
        if measured:
            return measured
        if key.endswith(" out"):
            if stopped_by:  # transmit errors only point to the firewall if it is predicted to block
                measured = _from_send_counters(self._tunnel_port_delta(host, key.removesuffix(" out")))
        elif clients is None:  # counters do not show who sent the packets
            measured = _from_receive_counters(self._tunnel_port_delta(host, key))
        if not measured and (host, key) in self._live_sessions:
            return Measured(outcome="live", seen=self._live_sessions[host, key])
        return measured or UNMEASURED

    def _from_attempts(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured | None:
        """Compare the observed attempts to reach a service with the firewall's predicted action.

        Args:
            key: The service, such as "tcp/2181".
            clients: The senders to consider, or None for all.
            stopped_by: The predicted action, "drop" or "reject".

        Returns:
            The outcome "fails" if any attempt failed as predicted, else "works" if another host got through, else None.
        """
        results = self._attempt_results(host, key)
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

    def _attempt_results(self, host: str, key: str) -> Mapping[str, str]:
        """Return the results ("open", "timeout", ...) of the observed attempts to use a service.

        For the host's incoming traffic (a key such as "tcp/2181" or "gre"), the results are keyed by the sender's name. For its outgoing
        connections ("tcp/2181 out"), they are keyed by the server's "address:port". Apart from TCP, only incoming tunnels have results.
        """
        if not key.startswith("tcp/"):
            is_tunnel = key in _tunnel_port_names(self._fleet.by_name[host])
            return self._tunnel_results_by_sender(host) if is_tunnel else {}
        if not key.endswith(" out"):
            return self._incoming_results.get((host, key), {})
        port = key.removeprefix("tcp/").removesuffix(" out")
        return {server: result for server, result in self._outgoing_results.get(host, {}).items() if server.endswith(f":{port}")}

    def _tunnel_results_by_sender(self, host: str) -> Mapping[str, str]:
        """Return, by sender, whether its tunnel packets reached the host ("open") or not ("lost")."""
        return self._tunnel_results.get(host, {})

    def tunnel_packets(self, host: str, key: str) -> int | None:
        """Return the packets that a host's tunnel port carried between the samples, for a key such as "gre out"; None if unknown."""
        delta = self._tunnel_port_delta(host, key.removesuffix(" out"))
        if delta is None:
            return None
        return delta["tx_packets"] if key.endswith(" out") else delta["rx_packets"]

    def _tunnel_port_delta(self, host_name: str, key: str) -> LinkDelta | None:
        """Return the counter deltas of the host's tunnel port for a key such as "gre" or "udp/6677", or None if there are none."""
        host = self._fleet.by_name[host_name]
        port_name = {f"udp/{agents.vtep_udp_port(host)}": _VTEP_PORT, **_tunnel_port_names(host)}.get(key, "")
        port = host.tunnel_ports.get(port_name)
        return port["delta"] if port else None


def _firewall_failures(stopped_by: str, is_listening: bool) -> tuple[str, ...]:
    """Return the connection results that would confirm a firewall's predicted action, "drop" or "reject".

    A refused connection only points to the firewall if the service is known to be listening.
    """
    return tuple(result for result in _FAILURES_BY_ACTION.get(stopped_by, ()) if is_listening or result != "refused")


def _from_send_counters(delta: LinkDelta | None) -> Measured | None:
    """Return the outcome "fails" if a tunnel port's counter deltas show transmit drops or errors, or else None."""
    if not delta:
        return None
    lost = (delta["tx_dropped"] or 0) + (delta["tx_errors"] or 0)
    if not lost:
        return None
    return _fails(f"{lost} tunnel packets could not be sent in {delta['seconds']:.0f} s")


def _from_receive_counters(delta: LinkDelta | None) -> Measured | None:
    """Return the outcome "works" if a tunnel port's counter deltas show received packets, or else None."""
    if not delta or not delta["rx_packets"]:
        return None
    return _works(f"{delta['rx_packets']} tunnel packets arrived in {delta['seconds']:.0f} s")


def _works(observation: str) -> Measured:
    return Measured(outcome="works", seen=observation)


def _fails(observation: str) -> Measured:
    return Measured(outcome="fails", seen=observation)


def _tunnel_port_names(host: Host) -> dict[str, str]:
    """Map the service keys of GRE and VXLAN, such as "gre" and "udp/6677", to the names of their datapath ports."""
    return {"gre": tunnels.PORT_OF_TYPE["gre"], f"udp/{agents.tunnel_udp_port(host)}": tunnels.PORT_OF_TYPE["vxlan"]}


def _port_of(server: str) -> str:
    """Return the port in "address:port"."""
    _address, _colon, port = server.rpartition(":")
    return port


def _abbreviate(names: list[str]) -> str:
    """Shorten a non-empty list of names to "compute1" or "compute1 and 3 more"."""
    if len(names) == 1:
        return names[0]
    return f"{names[0]} and {len(names) - 1} more"
