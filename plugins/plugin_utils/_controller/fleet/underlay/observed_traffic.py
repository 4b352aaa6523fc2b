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

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping
from itertools import chain
from sys import intern

from ..agent import agents
from ..entry import UNMEASURED, Measured
from ..hosts import Entry, Facts, Fleet, Host, Lists, host_of
from ..overlay import tunnels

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

    def __init__(self, fleet: Fleet, pairs: Iterable[Entry], lists: Lists) -> None:
        """pairs: the tunnel pairs; lists: zookeeper_clients, cassandra_clients and tunnel_traffic."""
        self._fleet = fleet
        self._tried: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)
        self._tunnelled: dict[str, dict[str, str]] = defaultdict(dict)
        self._live: dict[tuple[str, str], str] = {}
        self._pinged: dict[str, list[str]] = defaultdict(list)
        self._attempts: dict[str, dict[str, str]] = defaultdict(dict)  # by client, then by server
        self._answering: set[str] = set()
        self.unanswered: list[tuple[str, str]] = []  # (host, peer) of the pairs that lost every ping
        for row in pairs:
            if row["received"]:
                self._pinged[intern(row["host"])].append(intern(row["to_address"]))
                self._answering.add(intern(row["peer"]))
            elif row["received"] == 0:
                self.unanswered.append((row["host"], row["peer"]))
        for row in chain(lists["zookeeper_clients"][0] or (), lists["cassandra_clients"][0] or ()):
            if row["result"] and row["server"]:
                self._try(intern(row["host"]), row["peer"], intern(row["server"]), intern(row["result"]))
        for row in lists["tunnel_traffic"][0] or ():
            if row["peer"] in fleet.by_name and row["arrived"] is not None:
                self._tunnelled[intern(row["peer"])][intern(row["host"])] = "open" if row["arrived"] else "lost"
        for host in fleet.hosts:
            for row in host.section("zookeeper").get("peers") or ():
                self._try(host.name, fleet.named(host_of(str(row.get("server")))), str(row.get("server")), str(row.get("result")))
            self._sessions(host)
        alike: dict[object, dict[str, str]] = {}  # most clients have the same results, and can share them
        self._attempts = {client: alike.setdefault((*tried.items(),), tried) for client, tried in self._attempts.items()}
        self._filtered = {peer for host, peer in self.unanswered if self._tunnels_from(peer).get(host) == "open"}

    def _try(self, client: str, host: str, server: str, result: str) -> None:
        port = server.rpartition(":")[2]
        self._tried[host, f"tcp/{port}"][client] = result
        self._attempts[client][server] = result

    def _growth(self, name: str, key: str) -> Facts:
        """Counter deltas of the host's tunnel port for a key ("udp/6677"); empty if there is no such port."""
        host = self._fleet.by_name[name]
        ports = dict(zip(_tunnel_keys(host), tunnels.PORT_OF_TYPE.values(), strict=True))
        port = host.tunnel_ports.get(ports[key]) if key in ports else None
        return (port and port["delta"]) or {}

    def _sessions(self, host: Host) -> None:
        told = host.section("zookeeper")
        config = told.get("config") or {}
        if told.get("clients"):
            self._live[host.name, f"tcp/{config.get('client_port') or 2181}"] = f"{len(told['clients'])} clients are still connected"
        if told.get("mode") in ("leader", "follower", "observer"):
            own: Mapping[str, int] = next((line for line in config.get("servers") or () if line.get("id") == config.get("my_id")), {})
            for port in (own.get("peer_port") or 2888, own.get("election_port") or 3888):
                self._live[host.name, f"tcp/{port}"] = "the server still takes part in the ensemble"

    def missed(self) -> Counter[str]:
        """By host, how many others that can ping some peer cannot ping it."""
        return Counter(peer for host, peer in self.unanswered if host in self._pinged)

    def reached(self, host: str, address: str) -> Measured:
        """Whether anything came back from an address."""
        if address in self._pinged.get(host, ()):
            return {"outcome": "works", "seen": f"{address} answers pings"}
        answered = (server for server, result in self._attempts.get(host, {}).items() if result in ("open", "refused"))
        port = next((server.rpartition(":")[2] for server in answered if host_of(server) == address), None)
        return UNMEASURED if port is None else {"outcome": "works", "seen": f"{address} answers on port {port}"}

    def tunnelled(self, host: str, peer: str) -> Measured:
        """Whether tunnel packets reach a peer that does not answer pings, which means that only pings are filtered.

        For a pair without tunnel traffic, other pairs decide: either the peer ignores their pings but receives their tunnel packets, or
        no host answers pings and several receive tunnel packets.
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
        return self._tunnelled.get(peer, {})

    def _results(self, host: str, key: str) -> Mapping[str, str]:
        """How traffic ended, by client; for outgoing traffic, by server."""
        if not key.startswith("tcp/"):
            return self._tunnels_from(host) if key in _tunnel_keys(self._fleet.by_name[host]) else {}
        if not key.endswith(" out"):
            return self._tried.get((host, key), {})
        port = key.removesuffix(" out").replace("tcp/", ":")
        return {server: result for server, result in self._attempts.get(host, {}).items() if server.endswith(port)}

    def clients(self, host: str, key: str) -> Collection[str]:
        """The hosts that tried to connect."""
        return self._tried.get((host, key), {})

    def measured(self, host: str, key: str, clients: Collection[str] | None, stopped_by: str) -> Measured:
        """The measured result of traffic to a service from these clients (None for all). `stopped_by` is the firewall's predicted
        action.
        """
        tried = self._results(host, key)
        mine = {client: result for client, result in tried.items() if clients is None or client in clients}
        failures = _FAILURES.get(stopped_by, ())
        if "open" not in tried.values() and stopped_by == "reject":
            failures = ("unreachable", "lost")  # no client connects, so the service itself may be refusing
        failed = sorted(client for client, result in mine.items() if result in failures)
        worked = sorted(client for client, result in mine.items() if result == "open" and client != host)
        if failed:
            return {"outcome": "fails", "seen": f"{_some(failed)} {_WORDS[mine[failed[0]]]}"}
        if worked:
            return {"outcome": "works", "seen": f"{_some(worked)} got through"}
        outgoing = key.endswith(" out")
        grown = self._growth(host, key.removesuffix(" out")) if (stopped_by if outgoing else clients is None) else {}
        if outgoing and (lost := (grown.get("tx_dropped") or 0) + (grown.get("tx_errors") or 0)):
            return {"outcome": "fails", "seen": f"{lost} tunnel packets could not be sent in {grown.get('seconds') or 0:.0f} s"}
        if not outgoing and grown.get("rx_packets"):
            return {"outcome": "works", "seen": f"{grown['rx_packets']} tunnel packets arrived in {grown['seconds']:.0f} s"}
        if (host, key) in self._live:
            return {"outcome": "live", "seen": self._live[host, key]}
        return UNMEASURED


def _tunnel_keys(host: Host) -> list[str]:
    return ["gre" if kind == "gre" else f"udp/{agents.tunnel_udp_port(host)}" for kind in tunnels.PORT_OF_TYPE]


def _some(names: list[str]) -> str:
    return names[0] if len(names) == 1 else f"{names[0]} and {len(names) - 1} more"
