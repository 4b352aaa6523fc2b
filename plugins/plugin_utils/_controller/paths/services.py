# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kind of traffic that a trace follows. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ....module_utils._host.facts.path_flows import PathFlow

ICMP, TCP, UDP, SCTP = 1, 6, 17, 132
PROTOCOL_NAMES: dict[int | None, str] = {ICMP: "icmp", TCP: "tcp", UDP: "udp", SCTP: "sctp"}
_ANSWERED_PORTS = (53, 123, 161)  # DNS, NTP and SNMP

Way = Literal["there", "back"]


@dataclass(frozen=True)
class Service:
    """All traffic, or one protocol (its number), or one port of the receiver."""

    protocol: int | None = None
    port: int | None = None

    def __str__(self) -> str:
        """As users write it: icmp, tcp/22."""
        name = PROTOCOL_NAMES.get(self.protocol, str(self.protocol))
        return f"{name}/{self.port}" if self.port else name

    @property
    def may_be_one_way(self) -> bool:
        """Whether it is normal for the receiver to send nothing back."""
        return self.protocol not in (None, ICMP, TCP) and self.port not in _ANSWERED_PORTS

    def has(self, flow: PathFlow, way: Way) -> bool:
        """Whether a flow can carry it. ARP is part of every service."""
        if flow["arp"]:
            return True
        return _fits(self.protocol, flow["protocol"]) and _fits(self.port, _far_port(flow, way))

    def within(self, flow: PathFlow, way: Way = "there") -> Service:
        """The part of it that a flow carries."""
        return Service(flow["protocol"] or self.protocol, _far_port(flow, way) or self.port)


ANY = Service()
PINGS = Service(ICMP)


def _far_port(flow: PathFlow, way: Way) -> int | None:
    """The port at the trace's receiver."""
    return flow["to_port"] if way == "there" else flow["from_port"]


def _fits(wanted: int | None, matched: int | None) -> bool:
    return not wanted or matched in (None, wanted)
