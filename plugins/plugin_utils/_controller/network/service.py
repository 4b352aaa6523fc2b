# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A kind of traffic: all of it, one IP protocol, one port, or one packet's headers."""

from __future__ import annotations

import re
from typing import Literal, cast

from msgspec import Struct
from msgspec.structs import replace

from .packet import CLIENT_PORT, ECHO_REQUEST, ICMP, PROTOCOLS_WITH_PORTS, SCTP, TCP, UDP

Fragment = Literal["first", "later"]

PROTOCOL_NAMES: dict[int | None, str] = {ICMP: "icmp", TCP: "tcp", UDP: "udp", SCTP: "sctp"}
_PROTOCOL_NUMBERS = {name: number for number, name in PROTOCOL_NAMES.items()}
_ANSWERED_PORTS = (53, 123, 161)  # DNS, NTP and SNMP
_PING = (ECHO_REQUEST, 0)
_BYTES = range(256)
_PORTS = range(65536)
_SPELLING = re.compile(r"(\w+)(?:/(\d+))?(?:/(\d+))?(?:,sport=(\d+))?(?:,snat=(\d+))?(?:,fragment=(first|later))?", re.ASCII)


class Service(Struct, frozen=True):
    """All traffic, or one protocol (its number), or one port of the receiver.

    client_port  None: an ephemeral one, CLIENT_PORT
    icmp         type and code; None: a ping
    fragment     None: a whole packet. A later fragment has neither ports nor a type
    snat_port    the source port that SNAT picks; None: any
    """

    protocol: int | None = None
    port: int | None = None
    client_port: int | None = None
    icmp: tuple[int, int] | None = None
    fragment: Fragment | None = None
    snat_port: int | None = None

    def __str__(self) -> str:
        """As parse_service() reads it, without what is the default."""
        text = PROTOCOL_NAMES.get(self.protocol, str(self.protocol))
        if self.has_ports and self.port is not None:
            text += f"/{self.port}"
        if self.has_ports and self.client_port not in (None, CLIENT_PORT):
            text += f",sport={self.client_port}"
        if self.has_ports and self.snat_port:
            text += f",snat={self.snat_port}"
        if self.icmp and self.icmp != _PING and self.fragment != "later":
            text += "/{}/{}".format(*self.icmp)
        return f"{text},fragment={self.fragment}" if self.fragment else text

    @property
    def has_ports(self) -> bool:
        return self.protocol in PROTOCOLS_WITH_PORTS and self.fragment != "later"

    @property
    def is_narrower_than_port(self) -> bool:
        """Whether it names more than a protocol and the receiver's port."""
        return self.is_one_way or self.client_port is not None or self.snat_port is not None

    @property
    def is_one_way(self) -> bool:
        """Whether only delivery counts: nothing replies to a single fragment, or to ICMP other than a ping."""
        return self.fragment is not None or self.icmp not in (None, _PING)

    @property
    def may_be_one_way(self) -> bool:
        """Whether it is normal for the receiver to send nothing back."""
        return self.is_one_way or (self.protocol not in (None, ICMP, TCP) and self.port not in _ANSWERED_PORTS)


ANY = Service()
PING = Service(ICMP)


def parse_service(text: str) -> Service:
    """Read icmp, icmp/3/4 (type and code), udp, tcp/22, 47, tcp/22,sport=5,snat=1024 or udp,fragment=later. Raises ValueError."""
    match = _SPELLING.fullmatch(text)
    if match is None:
        raise ValueError(text)
    name, port_or_type, code, client_port, snat_port, fragment = match.groups()
    service = Service(_PROTOCOL_NUMBERS.get(name) or _number(name, _BYTES), fragment=cast("Fragment | None", fragment))
    names_source_port = bool(client_port or snat_port)
    if not port_or_type and not names_source_port:
        return service
    if service.has_ports and not code:
        return replace(service, port=_port(port_or_type), client_port=_port(client_port), snat_port=_port(snat_port))
    has_type = service.protocol == ICMP and fragment != "later"
    if has_type and not names_source_port:
        return replace(service, icmp=(_number(port_or_type, _BYTES), _number(code or "0", _BYTES)))
    raise ValueError(text)


def _port(text: str | None) -> int | None:
    return _number(text, _PORTS) if text else None


def _number(text: str, allowed: range) -> int:
    if int(text) not in allowed:
        raise ValueError(text)
    return int(text)
