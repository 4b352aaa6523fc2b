# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the conditions of a firewall rule hold for a packet. None means that this cannot be decided."""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct

from .....module_utils._host.underlay.packet_filter import Match, Rule
from ...network import ip
from ...three_valued import all_of, any_of, negate

CONCATENATION = " . "  # joins the fields and the values of an nftables match on several fields at once
_ALL_BITS = 0xFFFFFFFF
_FIRST_UNPRIVILEGED_PORT = 1024
# Bridge ports that lead to VMs and containers.
_VIRTUAL_PORT_PREFIXES = ("tap", "vnet", "veth", "vif", "qvb", "qvo", "cali", "lxc")
# Names of the cloud's ports in /etc/services, which nft prints before 0.9.1.
_PORTS_BY_NAME = {"eforward": 2181, "spcsdlobby": 2888, "ciphire-serv": 3888, "http-alt": 8080, "webcache": 8080, "intermapper": 8181}
# Other ICMP packets are not asked about.
_ECHO_REQUEST = ("any", "8", "8/0", "echo-request", "ping")
_ECHO_REPLY = ("any", "0", "0/0", "echo-reply", "pong")


class FirstPacket(Struct, frozen=True):
    """The first packet of a connection, whole and unmarked: from another host to this one, or the other way round.

    An empty source, destination or link is not known.
    """

    protocol: str
    port: int | None = None
    source: str = ""
    destination: str = ""
    link: str = ""  # ingress interface, or egress for an outgoing packet
    outgoing: bool = False
    mark: int | None = 0  # None if set to an unknown value
    state: str = "NEW"
    forwarded_by: str | None = None  # the interface by which it leaves again after DNAT

    def reversed(self) -> FirstPacket:
        """The corresponding packet in the other direction."""
        return FirstPacket(self.protocol, self.port, self.destination, self.source, self.link, not self.outgoing)


_EPHEMERAL_PORTS = range(32768, 61000)


def rule_matches(rule: Rule, packet: FirstPacket) -> bool | None:
    """Whether all conditions of a rule hold for a packet."""
    return all_of([_holds(match, packet) for match in rule["matches"]])


def fields_of(match: Match) -> list[str]:
    return (match["field"] or "").split(CONCATENATION)


def _holds(match: Match, packet: FirstPacket) -> bool | None:
    fields = fields_of(match)
    if not all(field in _MATCHERS for field in fields):
        return None
    if len(fields) == 1:
        matcher = _MATCHERS[fields[0]]
        holds = any_of([matcher(value, packet) for value in match["one_of"]])
    else:
        holds = any_of(_match_concatenation(fields, value, packet) for value in match["one_of"])
    return negate(holds) if match["negated"] else holds


def _match_concatenation(fields: list[str], value: str, packet: FirstPacket) -> bool | None:
    parts = value.split(CONCATENATION)
    return all_of(_MATCHERS[field](part, packet) for field, part in zip(fields, parts, strict=False))


# --- addresses


def _match_address(value: str, address: str) -> bool | None:
    if value in ("0.0.0.0/0", "anywhere"):
        return True
    if address:
        return ip.is_in_range(address, value)
    # A packet between two hosts has no loopback address.
    return False if value.startswith("127.") else None


def _match_source_type(value: str, packet: FirstPacket) -> bool:
    return _match_address_type(value, is_local=packet.outgoing)


def _match_destination_type(value: str, packet: FirstPacket) -> bool:
    return _match_address_type(value, is_local=not packet.outgoing and packet.forwarded_by is None)


def _match_address_type(value: str, is_local: bool) -> bool:
    address_type = "LOCAL" if is_local else "UNICAST"
    return value.upper() == address_type


# --- interfaces


def _match_in_link(value: str, packet: FirstPacket) -> bool | None:
    if packet.outgoing:
        return False
    return _match_link(value, packet.link)


def _match_out_link(value: str, packet: FirstPacket) -> bool | None:
    if packet.outgoing:
        return _match_link(value, packet.link)
    if packet.forwarded_by is None:
        return False
    return _match_link(value, packet.forwarded_by)


def _match_link(value: str, link: str) -> bool | None:
    """Whether an interface matches a name or a prefix such as "eth+". An empty link is an unknown interface other than lo."""
    if value == "+":
        return True
    if not link:
        return False if value == "lo" else None
    if value.endswith("+"):
        return link.startswith(value[:-1])
    return link == value


def _match_bridge_port(value: str, _packet: FirstPacket) -> bool | None:
    if value == "+" or value.startswith(_VIRTUAL_PORT_PREFIXES):
        return False
    return None


# --- ports, flags and states


def _port_range(value: str) -> tuple[int, int]:
    """The first and last port of "22", "2000-3000" or "ssh"."""
    first, _dash, last = value.partition("-")
    last = last or first
    if first.isdecimal() and last.isdecimal():
        return int(first), int(last)
    port = _PORTS_BY_NAME.get(value, 0)
    return port, port


def _match_port(value: str, packet: FirstPacket) -> bool:
    first, last = _port_range(value)
    return packet.port is not None and first <= packet.port <= last


def _match_source_port(value: str, packet: FirstPacket) -> bool | None:
    """Whether the client's unknown, ephemeral source port is in the range; None if it may be."""
    first, last = _port_range(value)
    if packet.port is None or last < _FIRST_UNPRIVILEGED_PORT:
        return False
    if first <= _EPHEMERAL_PORTS[0] and last >= _EPHEMERAL_PORTS[-1]:
        return True
    return None


def _match_tcp_flags(value: str, packet: FirstPacket) -> bool | None:
    """Whether a packet with only SYN set matches a value such as "syn" or "SYN/FIN,SYN,RST,ACK" (flags/mask)."""
    if packet.protocol != "tcp":
        return False
    wanted, _slash, mask = value.lower().partition("/")
    if not mask:
        return wanted == "syn"
    if not mask.replace(",", "").isalpha():
        return None
    examines_syn = mask == "all" or "syn" in mask.split(",")
    flags_under_mask = {"syn"} if examines_syn else set()
    wanted_flags = set(wanted.split(",")) - {"none", "0x0", "0", ""}
    return flags_under_mask == wanted_flags


def _match_state(value: str, packet: FirstPacket) -> bool:
    state = value.upper()
    return state == packet.state or (state == "NEW" and packet.state == "DNAT")


def _match_icmp_type(value: str, packet: FirstPacket) -> bool:
    names = _ECHO_REQUEST if packet.state == "NEW" else _ECHO_REPLY
    return packet.protocol == "icmp" and value in names


# --- marks


def set_mark(mark: int | None, option: str) -> int | None:
    """A mark after --set-xmark VALUE/MASK."""
    value, mask = _value_and_mask(option)
    if value is None:
        return None
    if mark is None:
        return value if mask == _ALL_BITS else None
    return (mark & ~mask) ^ value


def _match_mark(value: str, packet: FirstPacket) -> bool | None:
    wanted, mask = _value_and_mask(value)
    if wanted is None or packet.mark is None:
        return None
    return packet.mark & mask == wanted


def _value_and_mask(text: str) -> tuple[int | None, int]:
    """The numbers in "VALUE/MASK" or "VALUE". The value is None if they cannot be read."""
    value, _slash, mask = text.partition("/")
    try:
        if mask:
            return int(value, 0), int(mask, 0)
        return int(value, 0), _ALL_BITS
    except ValueError:
        return None, _ALL_BITS


_MATCHERS: dict[str, Callable[[str, FirstPacket], bool | None]] = {
    "protocol": lambda value, packet: value == packet.protocol,
    "source": lambda value, packet: _match_address(value, packet.source),
    "destination": lambda value, packet: _match_address(value, packet.destination),
    "source_type": _match_source_type,
    "destination_type": _match_destination_type,
    "in_link": _match_in_link,
    "out_link": _match_out_link,
    "bridge_port": _match_bridge_port,
    "port": _match_port,
    "source_port": _match_source_port,
    "flags": _match_tcp_flags,
    "state": _match_state,
    "icmp_type": _match_icmp_type,
    "mark": _match_mark,
    "fragment": lambda value, _packet: value != "yes",  # "0/0x1fff": none
    "family": lambda value, _packet: value.lower() in ("ipv4", "ip"),
    "packet_type": lambda value, _packet: value.lower() in ("host", "unicast"),
    "reverse_path": lambda value, _packet: value not in ("missing", "0", "false"),
}
