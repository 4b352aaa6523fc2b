# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the target of a matching firewall rule does to a packet. A target that is not listed here may do anything."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.listening import NamespaceSocket
from .....module_utils._host.underlay.packet_filter import Rule
from ...network import ip
from .matches import FirstPacket, value_and_mask

# "accept" ends a base chain, "continue" goes on with the rule, and "undecidable" is where the packet can no longer be followed.
Action = Literal["accept", "continue", "drop", "reject", "redirect", "undecidable"]
type Fates = Sequence[tuple[Action, FirstPacket]]

_HARMLESS_TARGETS = "LOG NFLOG ULOG TRACE AUDIT LED IDLETIMER RATEEST CHECKSUM CLASSIFY TCPMSS TCPOPTSTRIP ECN SECMARK CONNSECMARK".split()
_HARMLESS_CT_OPTIONS = re.compile(r"(?: ?--(?:helper|ctevents|expevents|timeout) \S+)*")
_NAT_TARGET = re.compile(r"(?P<address>[0-9]+(?:\.[0-9]+){3})?(?:/32)?:?(?P<port>[0-9]+)?")
_SERVER_PROGRAMS = ("java", "jsvc", "nova-api", "python", "uwsgi", "httpd", "apache2", "haproxy")
_ANY_ADDRESS = ("*", "0.0.0.0", "::")


class HostNetwork(Struct, frozen=True):
    """What a firewall's effect depends on, apart from its rules.

    Attributes:
        networks: ("address/length", interface) for each of the host's addresses.
        sockets: Its listening TCP sockets.
        bridge_ports: For each Linux bridge, its only port that leads out of the host, or "".
        has_queue_listener: Whether a program takes packets from a netfilter queue, or None if that is unknown.
    """

    networks: Sequence[tuple[str, str]] = ()
    sockets: Sequence[NamespaceSocket] = ()
    bridge_ports: dict[str, str] = {}
    has_queue_listener: bool | None = None

    def has_address(self, address: str) -> bool:
        return any(network.startswith(f"{address}/") for network, _link in self.networks)

    def first_address_of(self, link: str) -> str:
        return next((network.partition("/")[0] for network, name in self.networks if name == link), "")

    def link_towards(self, address: str) -> str:
        return next((link for network, link in self.networks if ip.is_in_range(address, network)), "")

    def listeners(self, packet: FirstPacket) -> list[NamespaceSocket]:
        """Return the sockets that would take an incoming TCP packet."""
        on_port = (socket for socket in self.sockets if socket["port"] == packet.port)
        return [socket for socket in on_port if not packet.destination or socket["address"] in (*_ANY_ADDRESS, packet.destination)]

    def runs_server(self, packet: FirstPacket) -> bool:
        """Return whether the server itself would take an incoming packet. For a container, a proxy may hold the port."""
        return any(str(owner["name"]).startswith(_SERVER_PROGRAMS) for socket in self.listeners(packet) for owner in socket["owners"])


def fates_of(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    """Return everything that a rule's target may do to a packet, unless that is a jump or a return."""
    effect = _EFFECTS.get(rule["target"] or "")
    return effect(rule, packet, network) if effect else [("undecidable", packet)]


type _Effect = Callable[[Rule, FirstPacket, HostNetwork], Fates]


def _always(action: Action) -> _Effect:
    return lambda _rule, packet, _network: [(action, packet)]


def _queue(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    """Hand the packet to a program. Without one, only a bypass saves it."""
    if network.has_queue_listener is False and "xt" not in rule["text"].split():
        return [("accept" if re.search(r"[ ,-]bypass\b", rule["text"]) else "drop", packet)]
    return [("accept", packet), ("drop", packet)]


# --- marks and connection tracking


def _masked(old: int | None, cleared: int, flipped: int | None) -> int | None:
    """Clear some bits of a mark and then flip others, as the kernel does. None is an unknown value."""
    if flipped is None or (old is None and ~cleared & 0xFFFFFFFF):
        return None
    return ((old or 0) & ~cleared) ^ flipped


def _mark(rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    value, mask = value_and_mask(rule["option"] or "")
    return [("continue", replace(packet, mark=_masked(packet.mark, mask, value)))]


def _connection_mark(rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    """Set the connection's mark, or copy between it and the packet's. Without a connection, nothing happens."""
    if packet.has_connection is False:
        return [("continue", packet)]
    operation, _space, numbers = (rule["option"] or "").rpartition(" ")
    first, second = value_and_mask(numbers)
    mark, stored = packet.mark, packet.connection_mark
    if first is None:
        mark = None if "ct mark set" not in rule["text"] else mark
        stored = None
    elif operation == "save":
        stored = _masked(stored, second, None if mark is None else mark & first)
    elif operation == "restore":
        mark = _masked(mark, first, None if stored is None else stored & second)
    else:
        stored = _masked(stored, second, first)
    changed = replace(packet, mark=mark, connection_mark=stored)
    return [("continue", changed)] if packet.has_connection else [("continue", changed), ("continue", packet)]


def _no_tracking(_rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    """Exempt the packet from connection tracking, unless that has given it a connection already."""
    if packet.has_connection is None:
        return [("undecidable", packet)]
    return [("continue", packet if packet.has_connection else replace(packet, state="UNTRACKED", is_tracked=True))]


def _tracking_options(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    if rule["option"] == "--notrack":
        return _no_tracking(rule, packet, network)
    is_harmless = rule["option"] is not None and _HARMLESS_CT_OPTIONS.fullmatch(rule["option"])
    return [("continue", replace(packet, is_tracked=packet.is_tracked or None))] if is_harmless else [("undecidable", packet)]


def _type_of_service(_rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    return [("continue", replace(packet, has_tos=True))]


# --- NAT and other changes to headers


def _destination_nat(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    """Apply DNAT (to "172.17.0.2:2181") or REDIRECT (to ":8080" or "8080"), whose address is the first of the packet's interface."""
    target = _NAT_TARGET.fullmatch(rule["option"]) if rule["option"] is not None else None
    if target is None:
        return [("undecidable", packet)]
    address = target["address"]
    if rule["target"] == "REDIRECT":
        address = "127.0.0.1" if packet.outgoing else packet.destination and network.first_address_of(packet.link)
    port = int(target["port"]) if target["port"] else packet.port
    packet = replace(packet, translated_at=packet.hook)
    translated = replace(packet, destination=address or packet.destination, port=port)
    if translated == packet:
        return [("accept", packet)]
    translated = replace(translated, translations=packet.translations | {"DNAT"})
    if translated.destination != packet.destination and not network.has_address(translated.destination):
        translated = replace(translated, forward_link=network.link_towards(translated.destination))
    action = _action_after_dnat(packet, translated, network)
    return [(action, translated if action == "accept" else packet)]


def _action_after_dnat(packet: FirstPacket, translated: FirstPacket, network: HostNetwork) -> Action:
    """Return whether a packet still reaches what it was sent to. A service may be in a container, or behind a proxy."""
    stays_here = translated.forward_link is None
    if not packet.may_be_redirected:
        return "undecidable" if stays_here and translated.port == packet.port and not packet.outgoing else "redirect"
    if packet.outgoing or packet.protocol != "tcp" or ip.is_loopback(translated.destination):
        return "undecidable"
    if not network.runs_server(packet):
        return "accept"
    if not stays_here or not network.listeners(translated):
        return "redirect"
    return "accept" if translated.port == packet.port else "undecidable"


def _source_nat(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    """Apply SNAT or MASQUERADE. With another address or port, the way of the answers is unknown, unless the host forwards them."""
    if packet.forward_link is not None:
        return [("accept", replace(packet, translated_at=packet.hook))]
    address = rule["option"] or (network.first_address_of(packet.link) if rule["target"] == "MASQUERADE" else None)
    is_own = packet.outgoing and not packet.source and (not rule["option"] or network.has_address(rule["option"]))
    if address != packet.source and not is_own:
        return [("undecidable", packet)]
    packet = replace(packet, translated_at=packet.hook)
    with_other_port = replace(packet, translations=packet.translations | {"SNAT"})
    return [("accept", packet), ("accept", with_other_port)] if "random" in rule["text"] else [("accept", packet)]


def _transparent_proxy(_rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    return [("undecidable" if packet.may_be_redirected else "redirect", packet)]


def _overwrite(rule: Rule, packet: FirstPacket, network: HostNetwork) -> Fates:
    """Apply nft's assignment to a field, given as "FIELD VALUE". The SET of iptables, which fills an ipset, has no option."""
    field, _space, value = (rule["option"] or "").partition(" ")
    current = {"source": packet.source, "destination": packet.destination, "source_port" if packet.is_reply else "port": str(packet.port)}
    survives = not field or value == current.get(field) or packet.survives_rewrite(field)
    # For a service, it may be stateless NAT. An address does not matter once the packet is on its way to a socket.
    is_doubtful = packet.may_be_redirected or (field == "destination" and (packet.hook == "input" or network.has_address(value)))
    may_be_next_hop = field == "destination_mac" and packet.kind != "vm"
    if survives:
        return [("continue", packet)]
    return [("undecidable" if survives is None or is_doubtful or may_be_next_hop else "redirect", packet)]


def _overwrite_arp(rule: Rule, packet: FirstPacket, _network: HostNetwork) -> Fates:
    """Overwrite an address in ARP. Writing one that the packet already has does no harm.

    Newer versions of nft do not show the address that arptables writes.
    """
    if not packet.source or rule["option"] is None:
        return [("accept", packet), ("redirect", packet)]
    return [("accept" if rule["option"] in (packet.source, packet.destination, packet.own_mac) else "redirect", packet)]


_EFFECTS: dict[str, _Effect] = {
    **dict.fromkeys(["", *_HARMLESS_TARGETS], _always("continue")),
    "ACCEPT": _always("accept"),
    "DROP": _always("drop"),
    "REJECT": _always("reject"),
    "QUEUE": _queue,
    "NFQUEUE": _queue,
    "MARK": _mark,
    "CONNMARK": _connection_mark,
    "NOTRACK": _no_tracking,
    "CT": _tracking_options,
    "DSCP": _type_of_service,
    "TOS": _type_of_service,
    "DNAT": _destination_nat,
    "REDIRECT": _destination_nat,
    "SNAT": _source_nat,
    "MASQUERADE": _source_nat,
    "TPROXY": _transparent_proxy,
    "SET": _overwrite,
    "SET_ARP": _overwrite_arp,
}
# The targets after which an nftables rule goes on with its next statement.
STATEMENTS = frozenset(["MARK", "CONNMARK", "NOTRACK", "DSCP", "SET"])
