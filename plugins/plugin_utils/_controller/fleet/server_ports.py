# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ports that ZooKeeper, Cassandra and the API listen on: as configured, or else their defaults."""

from __future__ import annotations

from msgspec import Struct

from .hosts import Host
from .zookeeper.config import own_line

DEFAULT_CLIENT_PORTS = {"zookeeper": 2181, "cassandra": 9042}
_DEFAULT_PEER_PORT = 2888
_DEFAULT_ELECTION_PORT = 3888
_DEFAULT_GOSSIP_PORT = 7000
_LEGACY_API_PORT = 8080
_API_PORT = 8181


class EnsemblePorts(Struct, frozen=True):
    """Where a ZooKeeper server listens for the other servers."""

    peer: int
    election: int


def zookeeper_port(host: Host) -> int:
    return host.zookeeper_config["client_port"] or DEFAULT_CLIENT_PORTS["zookeeper"]


def cassandra_port(host: Host) -> int:
    return host.cassandra_config["native_transport_port"] or DEFAULT_CLIENT_PORTS["cassandra"]


def gossip_port(host: Host) -> int:
    return host.cassandra_config["storage_port"] or _DEFAULT_GOSSIP_PORT


def api_port(host: Host) -> int:
    return _LEGACY_API_PORT if host.info["generation"] == "legacy" else _API_PORT


def ensemble_ports(host: Host) -> EnsemblePorts:
    """The ports in the server's own line of zoo.cfg."""
    server = own_line(host)
    if server is None:
        return EnsemblePorts(_DEFAULT_PEER_PORT, _DEFAULT_ELECTION_PORT)
    return EnsemblePorts(server["peer_port"] or _DEFAULT_PEER_PORT, server["election_port"] or _DEFAULT_ELECTION_PORT)
