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
REQUEST_REPLY_PORTS = (53, 123, 161)  # DNS, NTP and SNMP
_PING = (ECHO_REQUEST, 0)
_BYTE_RANGE = range(256)
_PORT_RANGE = range(65536)
_SERVICE_SYNTAX = re.compile(
    r"(ip/\d+|\w+)(?:/(\d+))?(?:/(\d+))?(?:,sport=(\d+))?(?:,snat=(\d+))?(?:,fragment=(first|later))?", re.ASCII
)
_PORT_FIRST = re.compile(r"(?P<port>\d+(-\d+)?)(/(?P<protocol>tcp|udp|sctp))?", re.ASCII)
# The protocols that Neutron knows by name (IP_PROTOCOL_MAP in neutron-lib). Any other bare number is far more likely to mean a port.
_WELL_KNOWN_PROTOCOLS = frozenset({0, 1, 2, 4, 6, 8, 17, 33, 41, 43, 44, 46, 47, 50, 51, 58, 59, 60, 89, 112, 113, 132, 136})


class PortWithoutProtocol(ValueError):
    """A service begins with a number that is probably a port. The message is to follow the text in an error."""


class Service(Struct, frozen=True):
    """A kind of traffic: all traffic, one IP protocol, or one destination port, optionally narrowed by other headers.

    Attributes:
        protocol: The IP protocol number, or None for all traffic.
        port: The destination port, if one is specified.
        client_port: The source port, or None for an ephemeral one (CLIENT_PORT).
        icmp: The ICMP (type, code), or None for a ping.
        fragment: Which fragment, or None for a whole packet. A later fragment has neither ports nor an ICMP type.
        snat_port: The source port that SNAT picks, or None for any.
    """

    protocol: int | None = None
    port: int | None = None
    client_port: int | None = None
    icmp: tuple[int, int] | None = None
    fragment: Fragment | None = None
    snat_port: int | None = None

    def __str__(self) -> str:
        """Format the service in the syntax of parse_service(), such as "tcp/22,sport=5", leaving out default values."""
        text = protocol_word(self.protocol)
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
        """Whether the packets have a TCP, UDP or SCTP header, which fragments after the first lack."""
        return self.protocol in PROTOCOLS_WITH_PORTS and self.fragment != "later"

    @property
    def is_narrower_than_port(self) -> bool:
        """Whether the service specifies more than a protocol and destination port: a fragment, ICMP type or source port."""
        is_fragment_or_other_icmp = self.is_one_way
        return is_fragment_or_other_icmp or self.client_port is not None or self.snat_port is not None

    @property
    def is_one_way(self) -> bool:
        """Whether only delivery counts: nothing replies to a single fragment, or to ICMP other than a ping."""
        return self.fragment is not None or self.icmp not in (None, _PING)

    @property
    def may_be_one_way(self) -> bool:
        """Whether it is normal for the receiver to send nothing back, as with UDP other than DNS, NTP and SNMP."""
        expects_reply = self.protocol in (None, ICMP, TCP) or self.port in REQUEST_REPLY_PORTS
        return self.is_one_way or not expects_reply


ANY = Service()
PING = Service(ICMP)


def protocol_word(protocol: int | None) -> str:
    """Write a protocol as parse_service() reads it."""
    return PROTOCOL_NAMES.get(protocol) or (str(protocol) if protocol in _WELL_KNOWN_PROTOCOLS or protocol is None else f"ip/{protocol}")


def parse_service(text: str) -> Service:
    """Parse a service such as "tcp/22".

    Other forms are "udp", "ip/99" (a protocol number), "47" (a well-known one), "icmp", "icmp/3/4" (type and code),
    "tcp/22,sport=5,snat=1024" and "udp,fragment=later".

    Raises:
        ValueError: The text is malformed, a number is out of range, or an option does not apply to the protocol.
    """
    _refuse_port_first(text)
    match = _SERVICE_SYNTAX.fullmatch(text)
    if match is None:
        raise ValueError(text)
    name, port_or_type, code, client_port, snat_port, fragment = match.groups()
    protocol = _PROTOCOL_NUMBERS.get(name) or _parse_number(name.removeprefix("ip/"), _BYTE_RANGE)
    service = Service(protocol, fragment=cast("Fragment | None", fragment))
    has_source_port = bool(client_port or snat_port)
    if not port_or_type and not has_source_port:
        return service
    if service.has_ports and not code:
        return replace(service, port=_parse_port(port_or_type), client_port=_parse_port(client_port), snat_port=_parse_port(snat_port))
    has_icmp_type = service.protocol == ICMP and fragment != "later"
    if has_icmp_type and not has_source_port:
        return replace(service, icmp=(_parse_number(port_or_type, _BYTE_RANGE), _parse_number(code or "0", _BYTE_RANGE)))
    raise ValueError(text)


def _refuse_port_first(text: str) -> None:
    """Raise PortWithoutProtocol for a text such as "22", "80-90" or "22/tcp"."""
    match = _PORT_FIRST.fullmatch(text.partition(",")[0])
    if match is None:
        return
    number = int(match[0]) if match[0].isdigit() else -1
    if number not in _WELL_KNOWN_PROTOCOLS:
        as_protocol = f", or ip/{number} for the IP protocol" if number in _BYTE_RANGE else ""
        raise PortWithoutProtocol(f"must begin with a protocol: write {match['protocol'] or 'tcp'}/{match['port']}{as_protocol}")


def _parse_port(text: str | None) -> int | None:
    return _parse_number(text, _PORT_RANGE) if text else None


def _parse_number(text: str, allowed: range) -> int:
    """Parse an integer, raising ValueError if it is malformed or outside the allowed range."""
    if int(text) not in allowed:
        raise ValueError(text)
    return int(text)
