# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match the conditions of a firewall rule against a packet.

Results are three-valued: None means that the match cannot be decided from what is known about the rule and the packet.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.packet_filter import Match
from ...network import ip
from ...three_valued import all_of, any_of, negate

CONCATENATION = " . "  # joins the fields and the values of an nftables match on several fields at once
_ALL_BITS = 0xFFFFFFFF
_ESSENTIAL_FIELDS = ("source", "source_port", "destination", "port", "destination_mac", "checksum")
_FIRST_UNPRIVILEGED_PORT = 1024
# Bridge ports that lead to VMs and containers.
_VIRTUAL_PORT_PREFIXES = ("tap", "vnet", "veth", "vif", "qvb", "qvo", "cali", "lxc")
# Names of the cloud's ports in /etc/services, which nft prints before 0.9.1.
_PORTS_BY_NAME = {"eforward": 2181, "spcsdlobby": 2888, "ciphire-serv": 3888, "http-alt": 8080, "webcache": 8080, "intermapper": 8181}
# The ICMP types in rules that match a ping and its reply. No other ICMP packets are simulated.
_ECHO_REQUEST = ("any", "8", "8/0", "echo-request", "ping")
_ECHO_REPLY = ("any", "0", "0/0", "echo-reply", "pong")


class FirstPacket(Struct, frozen=True):
    """A packet to or from a host, unfragmented and initially unmarked. By default, it is the first of its connection.

    An empty source, destination or link means that the value is unknown.

    Attributes:
        port: The server's port, or None if the protocol has no ports or it may be any.
        link: The ingress interface, or the egress interface of an outgoing packet.
        mark: The firewall mark, or None after a rule has set it to an unknown value.
        state: The conntrack state.
        forward_link: The interface through which the packet leaves again after DNAT, or None if it is not forwarded.
        is_reply: Whether it goes from the server to the client, or is the reply to a ping.
        flags: The flags of a TCP packet, in lower case.
        is_tagged: Whether it has a VLAN tag, as it does on the parent of a VLAN interface.
        length: The length of the IP packet in bytes, or None if it may be any.
        kind: Whose packet it is: a service's, the outer one of a tunnel, the metadata proxy's, or a VM's on its way through the datapath.
        checked_fields: Further fields that the datapath needs unchanged at this hop, such as "tunnel" for the key and addresses of one.
        own_mac: For ARP, the MAC address of the host's interface.
    """

    protocol: str
    port: int | None = None
    source: str = ""
    destination: str = ""
    link: str = ""
    outgoing: bool = False
    mark: int | None = 0
    state: str = "NEW"
    forward_link: str | None = None
    is_reply: bool = False
    flags: frozenset[str] = frozenset({"syn"})
    is_tagged: bool = False
    length: int | None = None
    kind: Literal["service", "tunnel", "metadata", "vm"] = "service"
    checked_fields: tuple[str, ...] = ()
    own_mac: str | None = None

    @property
    def may_be_redirected(self) -> bool:
        """Whether its server may be behind NAT, as in a container."""
        return self.kind == "service"

    def survives_rewrite(self, field: str) -> bool | None:
        """Return whether its connection still works if a hop overwrites this field of its headers, or None if that is unknown."""
        if field in ("source", "source_port") and self.kind == "tunnel":
            return None  # nobody answers a tunnel packet
        if field == "destination_mac" and not self.outgoing and self.kind != "vm":
            return True  # the kernel has already accepted the frame
        return False if field in (*_ESSENTIAL_FIELDS, *self.checked_fields) else None

    def with_peer(self, address: str) -> FirstPacket:
        """Return the same packet from or to another host."""
        return replace(self, destination=address) if self.outgoing else replace(self, source=address)

    def reversed(self) -> FirstPacket:
        """Return the first packet of a connection to the same port in the opposite direction."""
        return replace(self, source=self.destination, destination=self.source, outgoing=not self.outgoing)

    def reply(self) -> FirstPacket:
        """Return the server's answer to this first packet of a TCP connection."""
        return replace(self.reversed(), is_reply=True, state="ESTABLISHED", flags=frozenset({"syn", "ack"}))

    def with_length(self, length: int) -> FirstPacket:
        """Return a packet of this length from the same connection. In TCP, only the packets after the handshake carry data."""
        if self.protocol != "tcp":
            return replace(self, length=length)
        return replace(self, length=length, state="ESTABLISHED", flags=frozenset({"ack"}))


_EPHEMERAL_PORTS = range(32768, 61000)


def meets_conditions(matches: Iterable[Match], packet: FirstPacket) -> bool | None:
    """Return whether the packet meets all conditions of a rule or filter, or None if that cannot be decided."""
    return all_of([_match_condition(match, packet) for match in matches])


def names_service(matches: Iterable[Match], packet: FirstPacket) -> bool:
    """Return whether conditions that the packet may meet select its service: by the port, or by a protocol that has none."""
    service_field = "port" if packet.protocol in ("tcp", "udp") else "protocol"
    is_known = packet.kind != "vm"
    return is_known and any(match["field"] == service_field and not match["negated"] for match in matches)


def fields_of(match: Match) -> list[str]:
    """Return the names of the packet fields that a condition tests: several for an nftables concatenation, otherwise one."""
    return (match["field"] or "").split(CONCATENATION)


def _match_condition(match: Match, packet: FirstPacket) -> bool | None:
    """Return whether the packet meets one condition of a rule, or None if that is undecidable or a field is unsupported.

    A condition lists alternative values, of which any one may match, and can be negated.
    """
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
    """Return whether each part of an nftables value such as "10.0.0.1 . 2181" matches its field, or None if undecidable."""
    parts = value.split(CONCATENATION)
    return all_of(_MATCHERS[field](part, packet) for field, part in zip(fields, parts, strict=False))


# --- addresses


def _match_address(value: str, address: str) -> bool | None:
    """Return whether a packet's address is in a rule's network or range (`value`), or None if that cannot be decided.

    An empty address means that it is unknown.
    """
    if value in ("0.0.0.0/0", "anywhere"):
        return True
    if address:
        return ip.is_in_range(address, value)
    # A packet between two hosts has no loopback address.
    return False if value.startswith("127.") else None


def _match_source_type(value: str, packet: FirstPacket) -> bool:
    """Return whether the source has the address type in a --src-type match; it is local for outgoing packets."""
    return _match_address_type(value, is_local=packet.outgoing)


def _match_destination_type(value: str, packet: FirstPacket) -> bool:
    """Return whether the destination has the address type in a --dst-type match; it is local if the packet is for this host."""
    is_delivered_here = not packet.outgoing and packet.forward_link is None
    return _match_address_type(value, is_local=is_delivered_here or packet.link == "lo")


def _match_address_type(value: str, is_local: bool) -> bool:
    """Return whether a rule's address type fits an address: LOCAL for the host's own, or UNICAST for any other."""
    address_type = "LOCAL" if is_local else "UNICAST"
    return value.upper() == address_type


# --- interfaces


def _match_in_link(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet arrives on the interface that a rule names, or None if its interface is unknown."""
    if packet.outgoing:
        return False
    return _match_link(value, packet.link)


def _match_out_link(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet leaves through the interface that a rule names, or None if its interface is unknown.

    An incoming packet only has an egress interface if it is forwarded after DNAT.
    """
    if packet.outgoing:
        return _match_link(value, packet.link)
    if packet.forward_link is None:
        return False
    return _match_link(value, packet.forward_link)


def _match_link(value: str, link: str) -> bool | None:
    """Return whether an interface matches a rule's name or wildcard, such as "eth+", or None if that cannot be decided.

    An empty `link` is an unknown interface other than lo.
    """
    if value == "+":
        return True
    if not link:
        return False if value == "lo" else None
    if value.endswith("+"):
        return link.startswith(value[:-1])
    return link == value


def _match_bridge_port(value: str, _packet: FirstPacket) -> bool | None:
    """Evaluate a physdev match: False if it is meant for VMs or containers, and otherwise None (undecidable).

    Traffic between hosts does not arrive through a VM's or container's bridge port. The value "+" comes from --physdev-is-bridged and
    --physdev-is-in, which are assumed not to match the host's own traffic either.
    """
    if value == "+" or value.startswith(_VIRTUAL_PORT_PREFIXES):
        return False
    return None


# --- ports, flags and states


def number_range(value: str) -> tuple[int, int]:
    """Parse "22", "2000-3000" or a service name into (first port, last port).

    Only the names of the cloud's own ports are known. Any other name, such as "ssh", gives (0, 0).
    """
    first, _dash, last = value.partition("-")
    last = last or first
    if first.isdecimal() and last.isdecimal():
        return int(first), int(last)
    port = _PORTS_BY_NAME.get(value, 0)
    return port, port


def match_port(value: str, packet: FirstPacket, of_server: bool) -> bool | None:
    """Return whether the server's or the client's port matches a rule's port, port range or service name, or None if it may.

    The client's port is ephemeral and unknown. A range with all the ephemeral ports of Linux always matches, and one below them does
    not. The kernel's tunnels may use any unprivileged port.
    """
    first, last = number_range(value)
    if packet.port is None:
        return None if packet.protocol in ("tcp", "udp") else False
    if of_server:
        return first <= packet.port <= last
    if last < (_EPHEMERAL_PORTS[0] if packet.protocol == "tcp" else _FIRST_UNPRIVILEGED_PORT):
        return False
    if first <= _EPHEMERAL_PORTS[0] and last >= _EPHEMERAL_PORTS[-1]:
        return True
    return None


def _match_length(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet's length is in a rule's range, or None if it may have any length."""
    first, last = number_range(value)
    return None if packet.length is None else first <= packet.length <= last


def _match_family(value: str, packet: FirstPacket) -> bool:
    """Return whether a rule's name for the protocol above Ethernet, such as "ipv4", fits the packet."""
    if packet.is_tagged:
        return value.lower() in ("802.1q", "8021q", "vlan")
    return value.lower() in (("arp",) if packet.protocol == "arp" else ("ipv4", "ip"))


def _match_tcp_flags(value: str, packet: FirstPacket) -> bool | None:
    """Return whether a packet matches a rule's TCP flags, such as "syn" or "SYN/FIN,SYN,RST,ACK" (flags/mask).

    The result is None (undecidable) if the mask is not a list of flag names.
    """
    if packet.protocol != "tcp":
        return False
    wanted, _slash, mask = value.lower().partition("/")
    if not mask:
        return wanted in packet.flags
    if not mask.replace(",", "").isalpha():
        return None
    flags_under_mask = packet.flags if mask == "all" else packet.flags.intersection(mask.split(","))
    wanted_flags = set(wanted.split(",")) - {"none", "0x0", "0", ""}
    return flags_under_mask == wanted_flags


def _match_state(value: str, packet: FirstPacket) -> bool:
    """Return whether the packet has the conntrack state that a rule names; a first packet is still NEW after DNAT."""
    state = value.upper()
    return state == packet.state or (state == "NEW" and packet.state == "DNAT")


def _match_icmp_type(value: str, packet: FirstPacket) -> bool:
    """Return whether a ping or its reply has the ICMP type that a rule names."""
    names = _ECHO_REPLY if packet.is_reply else _ECHO_REQUEST
    return packet.protocol == "icmp" and value in names


# --- marks


def set_mark(mark: int | None, option: str) -> int | None:
    """Return a packet's mark after --set-xmark, which clears the bits in MASK and then XORs in VALUE.

    Args:
        mark: The previous mark, or None if it is unknown.
        option: "VALUE/MASK" or "VALUE".

    Returns:
        The new mark, or None if the option is malformed or some bits of an unknown mark remain.
    """
    value, mask = _value_and_mask(option)
    if value is None:
        return None
    if mark is None:
        return value if mask == _ALL_BITS else None
    return (mark & ~mask) ^ value


def _match_mark(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet's mark matches "VALUE/MASK", or None if the mark is unknown or the value is malformed."""
    wanted, mask = _value_and_mask(value)
    if wanted is None or packet.mark is None:
        return None
    return packet.mark & mask == wanted


def _value_and_mask(text: str) -> tuple[int | None, int]:
    """Parse a firewall mark such as "0x1/0xff" or "1" into (value, mask); the value is None if the text is malformed."""
    value, _slash, mask = text.partition("/")
    try:
        if mask:
            return int(value, 0), int(mask, 0)
        return int(value, 0), _ALL_BITS
    except ValueError:
        return None, _ALL_BITS


_MATCHERS: dict[str, Callable[[str, FirstPacket], bool | None]] = {
    "protocol": lambda value, packet: value == packet.protocol,
    "source": lambda value, packet: _match_address(value, "" if packet.protocol == "arp" else packet.source),
    "destination": lambda value, packet: _match_address(value, "" if packet.protocol == "arp" else packet.destination),
    "arp_source": lambda value, packet: packet.protocol == "arp" and _match_address(value, packet.source),
    "arp_destination": lambda value, packet: packet.protocol == "arp" and _match_address(value, packet.destination),
    "arp_header": lambda _value, packet: packet.protocol == "arp",  # both requests and replies must pass
    "source_type": _match_source_type,
    "destination_type": _match_destination_type,
    "in_link": _match_in_link,
    "out_link": _match_out_link,
    "bridge_port": _match_bridge_port,
    "port": lambda value, packet: match_port(value, packet, of_server=not packet.is_reply),
    "source_port": lambda value, packet: match_port(value, packet, of_server=packet.is_reply),
    "length": _match_length,
    "flags": _match_tcp_flags,
    "state": _match_state,
    "icmp_type": _match_icmp_type,
    "mark": _match_mark,
    "fragment": lambda value, _packet: value != "yes",  # the packet is whole; "0/0x1fff" also means "not a fragment"
    "family": _match_family,
    "packet_type": lambda value, _packet: value.lower() in ("host", "unicast"),
    "reverse_path": lambda value, _packet: value not in ("missing", "0", "false"),
}
