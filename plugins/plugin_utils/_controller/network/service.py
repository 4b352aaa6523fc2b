# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A kind of traffic: all of it, one IP protocol, or one port."""

from __future__ import annotations

from typing import NamedTuple

from .packet import ICMP, SCTP, TCP, UDP

PROTOCOL_NAMES: dict[int | None, str] = {ICMP: "icmp", TCP: "tcp", UDP: "udp", SCTP: "sctp"}
_ANSWERED_PORTS = (53, 123, 161)  # DNS, NTP and SNMP


class Service(NamedTuple):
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


ANY = Service()
PING = Service(ICMP)
