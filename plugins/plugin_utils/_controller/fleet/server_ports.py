# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up the TCP ports that ZooKeeper, Cassandra and the MidoNet API listen on."""

from __future__ import annotations

from msgspec import Struct

from ..network.ip import host_of
from .hosts import Host
from .zookeeper.config import own_line

DEFAULT_CLIENT_PORTS = {"zookeeper": 2181, "cassandra": 9042}
_DEFAULT_PEER_PORT = 2888
_DEFAULT_ELECTION_PORT = 3888
_DEFAULT_GOSSIP_PORT = 7000
_LEGACY_API_PORT = 8080
_API_PORT = 8181


class EnsemblePorts(Struct, frozen=True):
    """The TCP ports on which a ZooKeeper server listens for its peers: for replication, and for leader election."""

    peer: int
    election: int


def zookeeper_port(host: Host) -> int:
    """Return ZooKeeper's client port on this host, as configured or else 2181."""
    return host.zookeeper_config["client_port"] or DEFAULT_CLIENT_PORTS["zookeeper"]


def cassandra_port(host: Host) -> int:
    """Return Cassandra's native transport (CQL) port on this host, as configured or else 9042."""
    return host.cassandra_config["native_transport_port"] or DEFAULT_CLIENT_PORTS["cassandra"]


def gossip_port(host: Host) -> int:
    """Return the port on which Cassandra listens for other nodes: its storage_port, or else 7000."""
    return host.cassandra_config["storage_port"] or _DEFAULT_GOSSIP_PORT


def api_port(host: Host) -> int:
    """Return the default API port of the host's MidoNet generation: 8080 before 5.0, otherwise 8181."""
    return _LEGACY_API_PORT if host.info["generation"] == "legacy" else _API_PORT


def ensemble_ports(host: Host) -> EnsemblePorts:
    """Return the peer and election ports in the host's own server.N line of zoo.cfg, or else 2888 and 3888."""
    server = own_line(host)
    if server is None:
        return EnsemblePorts(_DEFAULT_PEER_PORT, _DEFAULT_ELECTION_PORT)
    return EnsemblePorts(server["peer_port"] or _DEFAULT_PEER_PORT, server["election_port"] or _DEFAULT_ELECTION_PORT)


def split_server(server: str, default_port: int) -> tuple[str, int]:
    """Split "host:port" or a bare host into (host, port)."""
    port = server.rpartition(":")[2]
    has_port = host_of(server) != server and port.isdecimal()
    return host_of(server), (int(port) if has_port else default_port)
