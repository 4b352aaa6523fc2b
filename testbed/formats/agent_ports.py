"""The datapath ports that a MidoNet agent creates for itself, and the MTUs that go with them.

tests/recorded/agent-5.6.0 shows them for 5.6.0. The release in which each port appeared is from MidoNet's sources.
"""

from __future__ import annotations

from typing import NamedTuple

DATAPATH = "midonet"
GRE_PORT = "tngre-overlay"
VXLAN_PORT = "tnvxlan-overlay"
RECIRCULATION_PORT = "midorecirc-dp"
RECIRCULATION_PEER = "midorecirc-host"
RECIRCULATION_ADDRESS = "169.254.123.1/24"
# Both generations set this on every interface that is bound to a bridge port.
TAP_MTU = 65000
# Releases were named after their year until 2015.06, which 5.0 followed.
_FIRST_YEAR = 2014


class Port(NamedTuple):
    """A built-in port. `type` is mm-dpctl's word for it; `mtu` is that of its link, on kernels that give it one."""

    name: str
    type: str
    mtu: int
    udp_port: int = 0
    since: tuple[int, int] = (0, 0)

    @property
    def is_tunnel(self) -> bool:
        return self.type in ("Gre", "VXLan")


_PORTS = (
    Port(DATAPATH, "Internal", 1500),
    Port(GRE_PORT, "Gre", 65497),
    Port(VXLAN_PORT, "VXLan", 65535, udp_port=6677),
    Port("tnvxlan-vtep", "VXLan", 65535, udp_port=4789),
    Port("tnvxlan-recirc", "VXLan", 65535, udp_port=8899, since=(5, 1)),
    Port(RECIRCULATION_PORT, "NetDev", 65535, since=(5, 1)),
    Port("tnvxlan-fip64", "VXLan", 65535, udp_port=5321, since=(5, 4)),
)


def release(version: str) -> tuple[int, int]:
    """Convert a version such as "5.2.2" to a sortable (major, minor). Releases up to 2015.06 are (0, 0)."""
    major, minor = (int(part) for part in version.split(".")[:2])
    if major >= _FIRST_YEAR:
        return 0, 0
    return major, minor


def built_in(version: str) -> list[Port]:
    """Return the built-in ports of this agent version. A port's index is its number in the datapath."""
    return [port for port in _PORTS if port.since <= release(version)]
