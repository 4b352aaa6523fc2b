"""The addresses around the host under test, and the traffic that is sent to it and from it.

eth1 is the underlay, and leads to the world. eth0 is a wrong way: it has a carrier, but delivers nothing. eth2 has no carrier.
"""

from dataclasses import dataclass
from typing import Literal

HOST = "172.16.1.41"
GATEWAY = "172.16.1.1"
PEER = "172.16.1.42"
OTHER_PEER = "172.16.1.43"
ROUTED_PEER = "172.16.2.44"
STRANGER = "172.16.1.99"
PEERS = (PEER, OTHER_PEER, ROUTED_PEER)

ETH0_ADDRESS = "10.99.0.41"
ETH0_GATEWAY = "10.99.0.1"
ETH2_ADDRESS = "10.98.0.41"
ETH2_GATEWAY = "10.98.0.1"

HOST_MAC = "02:00:00:00:01:41"
WORLD_MAC = "02:00:00:00:01:01"

TUNNEL_PORT = 6677
SERVER_PORT = 2181


@dataclass(frozen=True)
class Traffic:
    """A flow between the host and a peer.

    Attributes:
        protocol: ICMP stands for an echo.
        port: The destination port. GRE and ICMP have none.
        peer: The other end, which is the host itself for a flow over lo.
        direction: Whether the first packet comes in to the host or goes out.
        source_port: By default, each probe takes a new one from the ephemeral range.
    """

    protocol: Literal["udp", "tcp", "gre", "icmp"]
    port: int | None
    peer: str
    direction: Literal["in", "out"]
    source_port: int | None = None

    @property
    def source(self) -> str:
        return self.peer if self.direction == "in" else HOST

    @property
    def destination(self) -> str:
        return HOST if self.direction == "in" else self.peer


def both_ways(peer: str) -> tuple[Traffic, ...]:
    """Return the tunnels and the TCP connections between the host and a peer."""
    services = (("udp", TUNNEL_PORT), ("gre", None), ("tcp", SERVER_PORT))
    return tuple(Traffic(protocol, port, peer, direction) for protocol, port in services for direction in ("in", "out"))


TO_ITSELF = Traffic("tcp", SERVER_PORT, HOST, "out")
ECHO = Traffic("icmp", None, PEER, "in")
CLOUD = (*(traffic for peer in PEERS for traffic in both_ways(peer)), TO_ITSELF, ECHO)

# What a fix for the cloud's traffic must not newly admit.
BYSTANDERS = (
    *both_ways(STRANGER),
    Traffic("tcp", 22, PEER, "in"),
    Traffic("udp", 53, PEER, "in"),
    Traffic("tcp", 22, PEER, "in", source_port=SERVER_PORT),
)
