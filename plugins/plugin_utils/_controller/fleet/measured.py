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
from collections.abc import Collection, Mapping

from . import agents, tunnels
from .entry import UNMEASURED, Measured
from .hosts import Fleet, Host, Lists, host_of

# How an attempt fails when a packet filter is to blame.
_FAILURES = {"drop": ("timeout", "lost"), "reject": ("unreachable", "refused", "lost")}
_WORDS = {
    "timeout": "timed out",
    "unreachable": "found it unreachable",
    "refused": "was refused",
    "lost": "sent tunnel packets that never arrived",
}


class Traffic:
    """New connections, packets of tunnels and live sessions by receiving host and service ("tcp/2181")."""

    def __init__(self, fleet: Fleet, lists: Lists) -> None:
        """`lists` holds the fleet's probe results: zookeeper_clients, cassandra_clients and tunnel_pairs."""
        self._fleet = fleet
        self._tried: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)
        self._arrived: dict[tuple[str, str], tuple[int, float]] = {}
        self._unsent: dict[tuple[str, str], str] = {}
        self._live: dict[tuple[str, str], str] = {}
        self._reached: dict[tuple[str, str], str] = {}
        self._answering: set[str] = set()
        for row in lists["tunnel_pairs"][0] or ():
            if row.get("received"):
                self._reached[row["host"], str(row["to_address"])] = f"{row['to_address']} answers pings"
                self._answering.add(row["peer"])
        for row in (*(lists["zookeeper_clients"][0] or ()), *(lists["cassandra_clients"][0] or ())):
            if row.get("result") and row.get("server"):
                self._try(row["host"], row["peer"], str(row["server"]), row["result"])
        for row in lists["tunnel_traffic"][0] or ():
            there = fleet.by_name.get(row["peer"])
            if there is not None and row["arrived"] is not None:
                for key in _tunnel_keys(there):
                    self._tried[row["peer"], key][row["host"]] = "open" if row["arrived"] else "lost"
        for host in fleet.hosts:
            for row in host.section("zookeeper").get("peers") or ():
                self._try(host.name, fleet.named(host_of(str(row.get("server")))), str(row.get("server")), str(row.get("result")))
            self._tunnels(host)
            self._sessions(host)
        unanswered = [row for row in lists["tunnel_pairs"][0] or () if row["received"] == 0]
        self._filtered = {row["peer"] for row in unanswered if self._tunnels_from(row["peer"]).get(row["host"]) == "open"}

    def _try(self, client: str, host: str, server: str, result: str) -> None:
        port = server.rpartition(":")[2]
        if result in ("open", "refused"):
            self._reached.setdefault((client, host_of(server)), f"{host_of(server)} answers on port {port}")
        self._tried[host, f"tcp/{port}"][client] = result
        self._tried[client, f"tcp/{port} out"][server] = result

    def _tunnels(self, host: Host) -> None:
        for key, name in zip(_tunnel_keys(host), tunnels.PORT_OF_TYPE.values(), strict=True):
            port = host.tunnel_ports.get(name)
            delta = port and port["delta"]
            if delta is None:
                continue
            if delta["rx_packets"]:
                self._arrived[host.name, key] = delta["rx_packets"], delta["seconds"]
            if lost := (delta["tx_dropped"] or 0) + (delta["tx_errors"] or 0):
                self._unsent[host.name, f"{key} out"] = f"{lost} tunnel packets could not be sent in {delta.get('seconds') or 0:.0f} s"

    def _sessions(self, host: Host) -> None:
        told = host.section("zookeeper")
        config = told.get("config") or {}
        if told.get("clients"):
            self._live[host.name, f"tcp/{config.get('client_port') or 2181}"] = f"{len(told['clients'])} clients are still connected"
        if told.get("mode") in ("leader", "follower", "observer"):
            own: Mapping[str, int] = next((line for line in config.get("servers") or () if line.get("id") == config.get("my_id")), {})
            for port in (own.get("peer_port") or 2888, own.get("election_port") or 3888):
                self._live[host.name, f"tcp/{port}"] = "the server still takes part in the ensemble"

    def reached(self, host: str, address: str) -> Measured:
        """Whether anything came back from an address."""
        seen = self._reached.get((host, address))
        return {"outcome": "works", "seen": seen} if seen else UNMEASURED

    def tunnelled(self, host: str, peer: str) -> Measured:
        """Whether tunnel packets reach a peer that does not answer pings, which means that only pings are filtered.

        Of a pair without tunnel packets, others tell: those whose pings the peer does not answer, and whose tunnel packets it receives;
        or that no host answers any ping, and several receive tunnel packets.
        """
        if self._tunnels_from(peer).get(host) == "open":
            return {"outcome": "works", "seen": "tunnel packets do arrive"}
        if peer in self._answering or "lost" in self._tunnels_from(peer).values():
            return UNMEASURED
        if peer in self._filtered:
            return {"outcome": "works", "seen": f"{peer} ignores all pings, but receives tunnel packets"}
        if len(self._filtered) > 1 and not self._answering:
            return {"outcome": "works", "seen": "no host answers pings here, but tunnel packets arrive elsewhere"}
        return UNMEASURED

    def _tunnels_from(self, peer: str) -> Mapping[str, str]:
        """By sender, whether tunnel packets reached a host."""
        return {client: result for key in self._keys(peer) for client, result in self._tried.get((peer, key), {}).items()}

    def _keys(self, peer: str) -> list[str]:
        there = self._fleet.by_name.get(peer)
        return _tunnel_keys(there) if there else []

    def clients(self, host: str, key: str) -> Collection[str]:
        """Who tried to open a connection."""
        return self._tried.get((host, key), {})

    def measured(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured:
        """The measured result of traffic to a service from these clients (None for all). `stopped_by` is the firewall's predicted
        action.
        """
        tried = self._tried.get((host, key), {})
        mine = {client: result for client, result in tried.items() if clients is None or client in clients}
        failures = _FAILURES.get(stopped_by, ())
        if "open" not in tried.values() and stopped_by == "reject":
            failures = ("unreachable", "lost")  # nobody gets in: the service itself may refuse
        failed = sorted(client for client, result in mine.items() if result in failures)
        worked = sorted(client for client, result in mine.items() if result == "open" and client != host)
        if failed:
            return {"outcome": "fails", "seen": f"{_some(failed)} {_WORDS[mine[failed[0]]]}"}
        if worked:
            return {"outcome": "works", "seen": f"{_some(worked)} got through"}
        if stopped_by and (host, key) in self._unsent:
            return {"outcome": "fails", "seen": self._unsent[host, key]}
        if clients is None and (host, key) in self._arrived:
            packets, seconds = self._arrived[host, key]
            return {"outcome": "works", "seen": f"{packets} tunnel packets arrived in {seconds:.0f} s"}
        if (host, key) in self._live:
            return {"outcome": "live", "seen": self._live[host, key]}
        return UNMEASURED


def _tunnel_keys(host: Host) -> list[str]:
    return ["gre" if kind == "gre" else f"udp/{agents.tunnel_udp_port(host)}" for kind in tunnels.PORT_OF_TYPE]


def _some(names: list[str]) -> str:
    return names[0] if len(names) == 1 else f"{names[0]} and {len(names) - 1} more"
