# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match the conditions of a firewall rule against a packet.

Results are three-valued: None means that the match cannot be decided from what is known about the rule and the packet.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import lru_cache
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.nft_values import CONCATENATION
from .....module_utils._host.underlay.packet_filter import UNLISTED, Match
from ...network import ip
from ...three_valued import all_of, negate

ALL_BITS = 0xFFFFFFFF
IP_HEADER_BYTES = 20
_ESSENTIAL_FIELDS = ("source", "source_port", "destination", "port", "destination_mac", "checksum")
_FIRST_UNPRIVILEGED_PORT = 1024
# Bridge ports that lead to VMs and containers.
_VIRTUAL_PORT_PREFIXES = ("tap", "vnet", "veth", "vif", "qvb", "qvo", "cali", "lxc")
# Names of the cloud's ports in /etc/services, which nft prints before 0.9.1.
_PORTS_BY_NAME = {"eforward": 2181, "spcsdlobby": 2888, "ciphire-serv": 3888, "http-alt": 8080, "webcache": 8080, "intermapper": 8181}
# The ICMP types in rules that match a ping and its reply. No other ICMP packets are simulated.
_ECHO_REQUEST = ("any", "8", "8/0", "echo-request", "ping")
_ECHO_REPLY = ("any", "0", "0/0", "echo-reply", "pong")
_NAME_OR_NUMBER = re.compile(r"[A-Za-z][\w.-]*|[0-9]+(?:/[0-9]+)?")
_STATES = ("NEW", "ESTABLISHED", "RELATED", "INVALID", "UNTRACKED")
_TRANSLATIONS = ("DNAT", "SNAT")
_TCP_FLAGS = frozenset("fin syn rst psh ack urg ecn cwr".split())
_DONT_FRAGMENT = 0x4000
# A rule with one of these fields matches no packet without a connection, even if it is negated.
_CONNECTION_FIELDS = frozenset(["status", "connection_mark"])


class FirstPacket(Struct, frozen=True, cache_hash=True):
    """A packet to or from a host, unfragmented and initially unmarked. By default, it is the first of its connection.

    An empty source, destination or link means that the value is unknown.

    Attributes:
        port: The server's port, or None if the protocol has no ports or it may be any.
        link: The ingress interface, or the egress interface of an outgoing packet.
        mark: The firewall mark, or None after a rule has set it to an unknown value.
        state: The state that connection tracking gives it; empty if that is unknown.
        forward_link: The interface through which the packet leaves again after DNAT, or None if it is not forwarded.
        is_reply: Whether it goes from the server to the client, or is the reply to a ping.
        flags: The flags of a TCP packet, in lower case.
        is_tagged: Whether it has a VLAN tag, as it does on the parent of a VLAN interface.
        length: The length of the IP packet in bytes, or None if it may be any.
        kind: Whose packet it is: a service's, the outer one of a tunnel, the metadata proxy's, or a VM's on its way through the datapath.
        checked_fields: Further fields that the datapath needs unchanged at this hop, such as "tunnel" for the key and addresses of one.
        own_mac: For ARP, the MAC address of the host's interface.
        hook: The netfilter hook at which it is, if any. This and the further attributes change on its way.
        is_tracked: Whether it has passed connection tracking, or was exempted. Before that, rules see the state INVALID.
            None after the target CT, whose template they take for a connection.
        connection_mark: The mark of its connection, or None if that is unknown.
        translations: "DNAT" and "SNAT", if its connection has that kind of NAT.
        translated_at: The hook at which a NAT rule has last decided about it.
        has_reverse_path: Whether the route to its source uses its interface, or None if that is unknown.
        has_tos: Whether a rule has given it a type of service.
        rerouted_with: (mark, has_tos) for each time that a change of these made the kernel route it again.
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
    hook: str = ""
    is_tracked: bool | None = True
    connection_mark: int | None = 0
    translations: frozenset[str] = frozenset()
    translated_at: str = ""
    has_reverse_path: bool | None = True
    has_tos: bool = False
    rerouted_with: tuple[tuple[int | None, bool], ...] = ()

    @property
    def has_connection(self) -> bool | None:
        """Whether connection tracking has an entry for it at this point, or None if that is unknown."""
        state = _visible_state(self)
        return state in ("NEW", "ESTABLISHED") if state else None

    @property
    def may_be_redirected(self) -> bool:
        """Whether its server may be behind NAT, as in a container."""
        return self.kind == "service"

    def survives_rewrite(self, field: str) -> bool | None:
        """Return whether its connection still works if a hop overwrites this field of its headers, or None if that is unknown."""
        if field in ("source", "source_port") and self.kind == "tunnel":
            return None  # nobody answers a tunnel packet
        if field == "destination_mac" and not self.outgoing and self.kind != "vm" and not self.hook.startswith("bridge"):
            return True  # the kernel has already accepted the frame
        return False if field in (*_ESSENTIAL_FIELDS, *self.checked_fields) else None

    def with_peer(self, address: str) -> FirstPacket:
        """Return the same packet from or to another host."""
        return replace(self, destination=address) if self.outgoing else replace(self, source=address)

    def reversed(self) -> FirstPacket:
        """Return the first packet of a connection to the same port in the opposite direction."""
        return replace(self, source=self.destination, destination=self.source, outgoing=not self.outgoing)

    def reply(self) -> FirstPacket:
        """Return the answer to this ping, or to this first packet of a TCP connection."""
        return replace(self.reversed(), is_reply=True, state="ESTABLISHED", flags=frozenset({"syn", "ack"}))

    def with_later_packets(self) -> list[FirstPacket]:
        """Return this packet and, for TCP, the answer to it and a packet with data in each direction."""
        if self.protocol != "tcp":
            return [self]
        handshake = [self, self.reply()]
        return handshake + [replace(packet, state="ESTABLISHED", flags=frozenset({"ack"})) for packet in handshake]


_EPHEMERAL_PORTS = range(32768, 61000)
type _Matcher = Callable[[str, FirstPacket], bool | None]


def meets_conditions(matches: Iterable[Match], packet: FirstPacket) -> bool | None:
    """Return whether the packet meets all conditions of a rule or filter, or None if that cannot be decided."""
    result: bool | None = True
    for match in matches:
        holds = _match_condition(match, packet)
        if holds is False:
            return False
        result = result and holds
    return result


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
    matcher = _matcher_of(match["field"])
    if matcher is None:
        return None
    if match["field"] in _CONNECTION_FIELDS and not packet.has_connection:
        return packet.has_connection
    holds: bool | None = False
    for value in match["one_of"]:
        fits = None if value == UNLISTED else matcher(value, packet)
        if fits:
            return not match["negated"]
        if fits is None:
            holds = None
    return negate(holds) if match["negated"] else holds


@lru_cache(maxsize=256)
def _matcher_of(field: str | None) -> _Matcher | None:
    """Return the function that compares a value with a field or a concatenation of fields, or None if one is not supported."""
    fields = (field or "").split(CONCATENATION)
    if len(fields) == 1:
        return _MATCHERS.get(fields[0])
    if not all(name in _MATCHERS and name not in _CONNECTION_FIELDS for name in fields):
        return None
    matchers = [_MATCHERS[name] for name in fields]
    return lambda value, packet: all_of(match(part, packet) for match, part in zip(matchers, value.split(CONCATENATION), strict=False))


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


def _match_source_type(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the source has the address type in a --src-type match; it is local for outgoing packets."""
    return _match_address_type(value, is_local=packet.outgoing or packet.link == "lo")


def _match_destination_type(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the destination has the address type in a --dst-type match; it is local if the packet is for this host."""
    is_delivered_here = not packet.outgoing and packet.forward_link is None
    return _match_address_type(value, is_local=is_delivered_here or packet.link == "lo")


def _match_address_type(value: str, is_local: bool) -> bool | None:
    """Return whether a rule's address type fits an address: LOCAL for the host's own, or UNICAST for any other."""
    address_type = "LOCAL" if is_local else "UNICAST"
    return value.upper() == address_type if value.isalpha() else None


def _match_reverse_path(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the route back to the packet's source "exists" or is "missing". A mark may select another route."""
    if packet.outgoing or packet.mark != 0 or value not in ("exists", "true", "missing", "false", "0"):
        return None
    return packet.has_reverse_path if value in ("exists", "true") else negate(packet.has_reverse_path)


# --- interfaces


def _match_in_link(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet arrives on the interface that a rule names, or None if its interface is unknown."""
    if packet.outgoing:
        return value == "+"
    return match_link(value, packet.link)


def _match_out_link(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet leaves through the interface that a rule names, or None if its interface is unknown.

    An incoming packet only has an egress interface if it is forwarded after DNAT.
    """
    if packet.outgoing:
        return match_link(value, packet.link)
    if packet.forward_link is None or packet.hook in ("ingress", "prerouting"):
        return value == "+"
    return match_link(value, packet.forward_link)


def match_link(value: str, link: str) -> bool | None:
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

    Traffic between hosts does not arrive through a VM's or container's bridge port. The value "+" comes from --physdev-is-bridged,
    which does not match the host's own traffic either.
    """
    if value == "+" or value.startswith(_VIRTUAL_PORT_PREFIXES):
        return False
    return None


# --- ports, flags and states


@lru_cache(maxsize=4096)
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
        return False if packet.protocol == "arp" else None  # a rule that names no protocol reads any header as ports
    if (first, last) == (0, 0) and not _NAME_OR_NUMBER.fullmatch(value.replace("/", " ")):
        return None
    if of_server:
        return first <= packet.port <= last
    if "SNAT" in packet.translations:
        return None
    if last < (_EPHEMERAL_PORTS[0] if packet.protocol == "tcp" else _FIRST_UNPRIVILEGED_PORT):
        return False
    if first <= _EPHEMERAL_PORTS[0] and last >= _EPHEMERAL_PORTS[-1]:
        return True
    return None


def _match_length(value: str, packet: FirstPacket, offset: int = 0) -> bool | None:
    """Return whether the packet's length from an offset on is in a rule's range, or None if it may have any length."""
    first, last = number_range(value)
    is_known = packet.length is not None and last > 0 and packet.hook not in ("egress", "bridge output", "bridge postrouting")
    return first <= (packet.length or 0) - offset <= last if is_known else None


def _match_family(value: str, packet: FirstPacket) -> bool | None:
    """Return whether a rule's name for the protocol above Ethernet, such as "ipv4", fits the packet."""
    if value.startswith("0x"):
        return None
    if packet.is_tagged:
        return value.lower() in ("802.1q", "8021q", "vlan")
    return value.lower() in (("arp",) if packet.protocol == "arp" else ("ipv4", "ip"))


def _match_protocol(value: str, packet: FirstPacket) -> bool | None:
    return value == packet.protocol if _NAME_OR_NUMBER.fullmatch(value) else None


def _match_packet_type(value: str, packet: FirstPacket) -> bool | None:
    """Return whether a rule's link-layer type is that of a frame for this host. A bridge decides this after its first hook."""
    is_unicast = value.lower() in ("host", "unicast")
    is_undecided = packet.hook == "bridge prerouting" and (is_unicast or value.startswith("other"))
    return is_unicast if value.isalpha() and not is_undecided else None


def _match_fragment(value: str, _packet: FirstPacket) -> bool | None:
    """Evaluate iptables' -f ("yes"), or nft's "VALUE/MASK" for the fragment field. The packet is whole, and may have the flag DF."""
    if value == "yes":
        return False
    wanted, mask = value_and_mask(value)
    results = {field & mask == wanted for field in (0, _DONT_FRAGMENT)}
    return results.pop() if len(results) == 1 and wanted is not None else None


def _match_tcp_flags(value: str, packet: FirstPacket) -> bool | None:
    """Return whether a packet has a flag such as "syn", or just some under a mask, as in "SYN/FIN,SYN,RST,ACK".

    The result is None (undecidable) if these are not the names of flags, or if it depends on PSH, which only some data packets have.
    """
    if packet.protocol != "tcp":
        return False
    wanted, _slash, mask = value.lower().partition("/")
    wanted_flags, tested = _flags(wanted), _flags(mask or wanted)
    if not wanted_flags | tested <= _TCP_FLAGS:
        return None
    variants = [packet.flags] if "syn" in packet.flags else [packet.flags, packet.flags | {"psh"}]
    results = {flags & tested == wanted_flags for flags in variants}
    return results.pop() if len(results) == 1 else None


def _flags(names: str) -> frozenset[str]:
    return _TCP_FLAGS if names == "all" else frozenset(names.split(",")) - {"none", "0x0", "0", ""}


def _visible_state(packet: FirstPacket) -> str:
    """Return the conntrack state that a rule sees at the packet's place, or "" if that is unknown."""
    if packet.hook.startswith("bridge") or packet.is_tracked is None:
        return ""
    return packet.state if packet.is_tracked else "INVALID"


def _match_state(value: str, packet: FirstPacket) -> bool | None:
    """Return whether the packet has the conntrack state that a rule names. For iptables, a kind of NAT is one too."""
    state = value.upper()
    if state in _TRANSLATIONS:
        return packet.has_connection and _match_status(state, packet)
    visible = _visible_state(packet)
    return state == visible if visible and state in _STATES else None


def _match_status(value: str, packet: FirstPacket) -> bool | None:
    return value.upper() in packet.translations if value.upper() in _TRANSLATIONS else None


def _match_icmp_type(value: str, packet: FirstPacket) -> bool | None:
    """Return whether a ping or its reply has the ICMP type that a rule names."""
    names = _ECHO_REPLY if packet.is_reply else _ECHO_REQUEST
    return packet.protocol == "icmp" and (value in names if _NAME_OR_NUMBER.fullmatch(value) else None)


# --- marks


def _match_mark(value: str, mark: int | None) -> bool | None:
    """Return whether a mark matches "VALUE/MASK", or None if the mark is unknown or the value is malformed."""
    wanted, mask = value_and_mask(value)
    if wanted is None or (mark is None and mask):
        return None
    return (mark or 0) & mask == wanted


def value_and_mask(text: str) -> tuple[int | None, int]:
    """Parse a firewall mark such as "0x1/0xff" or "1" into (value, mask); the value is None if the text is malformed."""
    value, _slash, mask = text.partition("/")
    try:
        if mask:
            return int(value, 0), int(mask, 0)
        return int(value, 0), ALL_BITS
    except ValueError:
        return None, ALL_BITS


_MATCHERS: dict[str, _Matcher] = {
    "protocol": _match_protocol,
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
    "udp_length": lambda value, packet: _match_length(value, packet, IP_HEADER_BYTES),
    "flags": _match_tcp_flags,
    "state": _match_state,
    "status": _match_status,
    "direction": lambda value, packet: value == ("reply" if packet.is_reply else "original"),
    "icmp_type": _match_icmp_type,
    "mark": lambda value, packet: _match_mark(value, packet.mark),
    "connection_mark": lambda value, packet: _match_mark(value, packet.connection_mark),
    "fragment": _match_fragment,
    "family": _match_family,
    "packet_type": _match_packet_type,
    "reverse_path": _match_reverse_path,
}
