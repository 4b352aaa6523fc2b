# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip -s -s -d link show`: interfaces with their flags and counters, as iproute2 3.x to 6.x and busybox print them.

2: eth0@if348: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP mode DEFAULT group default qlen 1000
    link/ether 02:99:00:00:00:0f brd ff:ff:ff:ff:ff:ff link-netnsid 0 promiscuity 0  minmtu 68 maxmtu 65535
    veth addrgenmode eui64 numtxqueues 2 numrxqueues 2
    RX:  bytes packets errors dropped  missed   mcast
          8552     112      0       0       0       0
    RX errors:  length    crc   frame    fifo overrun
                     0      0       0       0       0
    TX:  bytes packets errors dropped carrier collsns
          1006      13      0       0       0       0

`ip addr` describes an interface with the same lines, so ip_addr.py shares their readers.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.memo import memoised
from ..parsing.numbers import maybe_integer, maybe_integers
from ..parsing.parsed import Parsed, blank


class Link(TypedDict):
    """One interface. Missing fields are None."""

    name: Annotated[str, "The interface's name."]
    index: Annotated[int | None, "The interface index."]
    flags: Annotated[list[str], "The interface's flags as iproute2 prints them: UP, LOWER_UP, NO-CARRIER, …"]
    admin_up: Annotated[bool, "It is administratively up."]
    carrier: Annotated[bool | None, "It has a carrier; null while it is administratively down."]
    oper_state: Annotated[
        str | None,
        "The kernel's operational state in upper case: UP, DOWN, UNKNOWN (loopback, tunnels), LOWERLAYERDOWN, DORMANT, …",
    ]
    mtu: Annotated[int | None, "The MTU, in bytes."]
    mac: Annotated[str | None, "The MAC address in lower case."]
    kind: Annotated[str | None, "The interface type: ether, loopback, veth, tun, bridge, bond, vxlan, vlan, openvswitch, …"]
    qdisc: Annotated[str | None, "Its root queueing discipline."]
    master: Annotated[str | None, "The bridge, bond or datapath that it belongs to, if any."]
    parent: Annotated[str | None, "The lower device, or the peer of a veth pair; null if that is in another namespace."]
    udp_port: Annotated[int | None, "The UDP port of a vxlan or geneve device; null for other devices or if ip does not show it."]
    rx_packets: Annotated[int | None, "Packets received since the interface was created (count)."]
    rx_bytes: Annotated[int | None, "Bytes received since the interface was created (bytes)."]
    rx_errors: Annotated[int | None, "Receive errors since the interface was created (count)."]
    rx_dropped: Annotated[int | None, "Receive drops since the interface was created (count), including unknown protocols."]
    rx_missed: Annotated[int | None, "Packets missed for lack of NIC buffers since the interface was created (count)."]
    rx_crc_errors: Annotated[int | None, "CRC errors since the interface was created (count)."]
    tx_packets: Annotated[int | None, "Packets sent since the interface was created (count)."]
    tx_bytes: Annotated[int | None, "Bytes sent since the interface was created (bytes)."]
    tx_errors: Annotated[int | None, "Transmit errors since the interface was created (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops since the interface was created (count)."]
    tx_carrier_errors: Annotated[int | None, "Carrier errors since the interface was created (count)."]


# Our name for each counter, by its table and column.
_COLUMN = {
    ("RX", "packets"): "rx_packets",
    ("RX", "bytes"): "rx_bytes",
    ("RX", "errors"): "rx_errors",
    ("RX", "dropped"): "rx_dropped",
    ("RX", "missed"): "rx_missed",
    ("RX errors", "missed"): "rx_missed",  # older iproute2
    ("RX errors", "crc"): "rx_crc_errors",
    ("TX", "packets"): "tx_packets",
    ("TX", "bytes"): "tx_bytes",
    ("TX", "errors"): "tx_errors",
    ("TX", "dropped"): "tx_dropped",
    ("TX", "carrier"): "tx_carrier_errors",
}
_TABLES = ("RX", "RX errors", "TX", "TX errors")
_TABLE_WORDS = frozenset(
    "bytes packets errors dropped missed overrun mcast bcast compressed otherhost length crc frame fifo nohandler carrier"
    " collsns aborted window heartbeat heartbt transns".split()
)

# Words that start a detail line but are not interface types.
_DETAIL = frozenset(
    "addrgenmode alias altname vf prog/xdp prog/xdpgeneric prog/xdpdrv promiscuity bridge_slave bond_slave"
    " openvswitch_slave macvlan_slave team_slave vrf_slave ingress-qos-map egress-qos-map numtxqueues parentbus parentdev"
    " permaddr gso_max_size portname switchid protodown valid_lft query_rss trust link/ether".split()
)
_KINDS = frozenset(
    "amt bareudp batadv bond bridge can caif dsa dummy erspan geneve gre gretap gtp hsr ifb ip6erspan ip6gre ip6gretap"
    " ip6tnl ipip ipoib ipvlan ipvtap lowpan macsec macvlan macvtap netdevsim netkit nlmon openvswitch ovs ovpn rmnet sit"
    " team tun vcan veth virt_wifi vlan vrf vti vti6 vxcan vxlan wireguard wwan xfrm".split()
)
_UDP_TUNNEL_KINDS = ("vxlan", "geneve")
_WORD = re.compile(r"[a-z][a-z0-9_-]*")
_ELSEWHERE = re.compile(r"if[0-9]+|NONE")
# The end of a line about a port of a bond, which iproute2 4.x prints on a line of its own, flush left.
_BROKEN_OFF = re.compile(r"ad_(?:actor|partner)_oper_port_state [0-9]{1,3} *")
_OPER_STATES = ("UNKNOWN", "NOTPRESENT", "DOWN", "LOWERLAYERDOWN", "TESTING", "DORMANT", "UP")
_WITH_MAC = ("ether", "loopback", "infiniband")
_BLANK = blank(Link)


def parse(text: str) -> Parsed[list[Link]]:
    """The interfaces in the tool's order."""
    scan = Scan(text)
    reader = _Reader()
    # A truncated line is rejected: "mtu 150" may have been 1500.
    for line, _stripped in scan.complete_lines():
        if not reader.read(line.text):
            scan.reject(line)
    return scan.result(reader.links, understood=bool(reader.links))


class _Reader:
    """Reads interfaces line by line."""

    def __init__(self) -> None:
        self.links: list[Link] = []
        self._link: Link | None = None  # the one that indented lines belong to
        self._columns: list[str] | None = None  # the names of the counters on the next line
        self._in_virtual_functions = False

    def read(self, line: str) -> bool:
        """Read a non-blank line. Returns False if it is not recognised."""
        if not line[0].isspace():
            return self._read_header(line)
        if self._link is None:
            return False
        if self._columns is not None:
            columns = self._columns
            self._columns = None
            return self._read_counters(self._link, columns, line)
        self._columns = _counter_columns(line)
        if self._columns is not None:
            return True
        if line.split(None, 1)[0] == "vf":
            self._in_virtual_functions = True
        return _read_detail(self._link, line)

    def _read_header(self, line: str) -> bool:
        if self._link is not None and is_broken_off(line):
            return True
        self._link = from_header(line)
        self._columns = None
        self._in_virtual_functions = False
        if self._link is None:
            return False
        self.links.append(self._link)
        return True

    def _read_counters(self, link: Link, columns: list[str], line: str) -> bool:
        values = maybe_integers(line)
        if values is None or len(values) != len(columns):
            return False
        if not self._in_virtual_functions:
            for name, value in zip(columns, values):
                if name:
                    link[name] = value  # type: ignore[literal-required]
        return True


def _new_link(name: str, index: int | None, flags: list[str]) -> Link:
    """An interface of which only the flags are known."""
    return {**_BLANK, "name": name, "index": index, "flags": flags, "admin_up": "UP" in flags, "carrier": _has_carrier(flags)}


def _has_carrier(flags: list[str]) -> bool | None:
    """Whether the interface has a carrier; None while it is administratively down, because the kernel then does not check."""
    if "LOWER_UP" in flags:
        return True
    return False if "UP" in flags else None


def from_header(line: str) -> Link | None:
    """Read "2: eth0@if348: <UP> mtu 1500 …"; None for any other line."""
    identity, _bracket, rest = line.partition(": <")
    printed_index, _colon, full_name = identity.partition(": ")
    index = maybe_integer(printed_index)
    if index is None or index < 0 or not full_name or " " in full_name:
        return None
    unnamed = _from_settings(rest)
    if unnamed is None:
        return None
    name, _at, parent = full_name.partition("@")
    has_local_parent = parent and not _ELSEWHERE.fullmatch(parent)
    return {**unnamed, "index": index, "name": name, "parent": parent if has_local_parent else None}


@memoised
def _from_settings(text: str) -> Link | None:
    """An interface without a name, from "UP> mtu 1500 …", which many interfaces have in common."""
    flags, bracket, rest = text.partition(">")
    if not bracket:
        return None
    words = rest.split()
    if len(words) > 2 and words[2].startswith("xdp"):  # follows the MTU, and has no value
        del words[2]
    # Keywords and values alternate: a bridge may be named "state".
    settings = dict(zip(words[::2], words[1::2]))
    link = _new_link("", None, list(filter(None, flags.split(","))))
    link["mtu"] = maybe_integer(settings.get("mtu", ""))
    link["qdisc"] = settings.get("qdisc")
    link["master"] = settings.get("master")
    if settings.get("state") in _OPER_STATES:
        link["oper_state"] = settings["state"]
    return link


def is_broken_off(line: str) -> bool:
    """Whether a line continues the details of the interface above it, although it is not indented."""
    return _BROKEN_OFF.fullmatch(line) is not None


def is_detail(line: str) -> bool:
    """Whether a non-blank line is a detail of an interface."""
    return _read_detail(_new_link("", None, []), line)


def _read_detail(link: Link, line: str) -> bool:
    """Read a non-blank line below the header. Returns False if it is not a detail."""
    first_word, *rest = line.split(None, 2)
    if first_word.startswith("link/"):
        if link["mac"] is None and link["kind"] is None:
            _read_link_layer(link, line)
        return True
    if first_word in _DETAIL or first_word.startswith("prog/"):
        return True
    # Recognise an unlisted type by the text that follows every type, or by being alone on its line (3.x).
    looks_like_type = not rest or " addrgenmode " in line or " numtxqueues " in line
    if first_word in _KINDS or (looks_like_type and _WORD.fullmatch(first_word)):
        link["kind"] = first_word
        if first_word in _UDP_TUNNEL_KINDS:
            link["udp_port"] = _destination_port(line.split())
        return True
    return False


def _read_link_layer(link: Link, line: str) -> None:
    """Read "link/ether 02:99:00:00:00:0f brd …"."""
    first_word, *rest = line.split(None, 2)
    link_type = first_word[len("link/") :]
    if rest and link_type in _WITH_MAC:
        link["mac"] = rest[0].lower()
    # "promiscuity" is only printed with -d, as is the line with the type.
    if link_type != "ether" or " promiscuity " in line:
        link["kind"] = link_type


def _destination_port(words: list[str]) -> int | None:
    word_after = dict(zip(words, words[1:]))
    return maybe_integer(word_after.get("dstport", ""))


@memoised
def _counter_columns(line: str) -> list[str] | None:
    """Our names for the columns of "    RX: bytes  packets …", with "" for those we don't keep; None for any other line."""
    table, _colon, rest = line.strip().partition(":")
    columns = rest.split()
    if table not in _TABLES or not columns or not _TABLE_WORDS.issuperset(columns):
        return None
    return [_COLUMN.get((table, column), "") for column in columns]
