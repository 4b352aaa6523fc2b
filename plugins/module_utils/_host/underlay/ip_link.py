# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse interfaces, their flags and their counters from `ip -s -s -d link show` (iproute2 3.x to 6.x, and busybox).

Example input:
    2: eth0@if348: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP mode DEFAULT group default qlen 1000
        link/ether 02:99:00:00:00:0f brd ff:ff:ff:ff:ff:ff link-netnsid 0 promiscuity 0  minmtu 68 maxmtu 65535
        veth addrgenmode eui64 numtxqueues 2 numrxqueues 2
        RX:  bytes packets errors dropped  missed   mcast
              8552     112      0       0       0       0
        RX errors:  length    crc   frame    fifo overrun
                         0      0       0       0       0
        TX:  bytes packets errors dropped carrier collsns
              1006      13      0       0       0       0

`ip addr` describes an interface with the same lines, so ip_addr.py reuses the line parsers of this module.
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
    queue_length: Annotated[int | None, "Its txqueuelen, in packets; null if ip shows none, as it does for 0."]
    xdp: Annotated[str | None, "The name of its XDP program: empty if ip shows none, and null if it has no program."]
    master: Annotated[str | None, "The bridge, bond or datapath that it belongs to, if any."]
    parent: Annotated[str | None, "The lower device, or the peer of a veth pair; null if that is in another namespace."]
    is_passthru: Annotated[bool | None, "It is a macvlan or macvtap that takes all frames of its parent; null for other devices."]
    udp_port: Annotated[int | None, "The UDP port of a vxlan or geneve device; null for other devices or if ip does not show it."]
    rx_packets: Annotated[int | None, "Packets received since the interface was created (count)."]
    rx_bytes: Annotated[int | None, "Bytes received since the interface was created (bytes)."]
    rx_errors: Annotated[int | None, "Receive errors since the interface was created (count)."]
    rx_dropped: Annotated[int | None, "Receive drops since the interface was created (count), including unknown protocols."]
    rx_missed: Annotated[int | None, "Packets missed for lack of NIC buffers since the interface was created (count)."]
    rx_multicast: Annotated[int | None, "Multicast packets received since the interface was created (count); 0 with some drivers."]
    rx_crc_errors: Annotated[int | None, "CRC errors since the interface was created (count)."]
    tx_packets: Annotated[int | None, "Packets sent since the interface was created (count)."]
    tx_bytes: Annotated[int | None, "Bytes sent since the interface was created (bytes)."]
    tx_errors: Annotated[int | None, "Transmit errors since the interface was created (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops since the interface was created (count)."]
    tx_carrier_errors: Annotated[int | None, "Carrier errors since the interface was created (count)."]


# The field of Link for each counter, by the table and column in which ip prints it.
_FIELD_BY_COLUMN = {
    ("RX", "packets"): "rx_packets",
    ("RX", "bytes"): "rx_bytes",
    ("RX", "errors"): "rx_errors",
    ("RX", "dropped"): "rx_dropped",
    ("RX", "missed"): "rx_missed",
    ("RX", "mcast"): "rx_multicast",
    ("RX errors", "missed"): "rx_missed",  # older iproute2
    ("RX errors", "crc"): "rx_crc_errors",
    ("TX", "packets"): "tx_packets",
    ("TX", "bytes"): "tx_bytes",
    ("TX", "errors"): "tx_errors",
    ("TX", "dropped"): "tx_dropped",
    ("TX", "carrier"): "tx_carrier_errors",
}
_COUNTER_TABLES = ("RX", "RX errors", "TX", "TX errors")
_COUNTER_COLUMN_NAMES = frozenset(
    "bytes packets errors dropped missed overrun mcast bcast compressed otherhost length crc frame fifo nohandler carrier"
    " collsns aborted window heartbeat heartbt transns".split()
)

# Words that start a detail line but are not interface types.
_DETAIL_KEYWORDS = frozenset(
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
_XDP_PROGRAM = re.compile(r"prog/xdp\w* id [0-9]+ name ([\w.]{1,16}) ")
_NON_LOCAL_PARENT = re.compile(r"if[0-9]+|NONE")
# iproute2 4.x prints the end of a bond member's details on a separate, unindented line.
_BOND_PORT_CONTINUATION = re.compile(r"ad_(?:actor|partner)_oper_port_state [0-9]{1,3} *")
_OPER_STATES = ("UNKNOWN", "NOTPRESENT", "DOWN", "LOWERLAYERDOWN", "TESTING", "DORMANT", "UP")
_LINK_TYPES_WITH_MAC = ("ether", "loopback", "infiniband")
_BLANK_LINK = blank(Link)


def parse(text: str) -> Parsed[list[Link]]:
    """Parse `ip link show` into a list of interfaces, in the order printed."""
    scan = Scan(text)
    reader = _Reader()
    # A truncated line is rejected: "mtu 150" may have been 1500.
    for line, _stripped in scan.complete_lines():
        if not reader.read(line.text):
            scan.reject(line)
    return scan.result(reader.links, understood=bool(reader.links))


class _Reader:
    """A line-by-line parser that collects the interfaces in `links`."""

    def __init__(self) -> None:
        self.links: list[Link] = []
        self._current_link: Link | None = None  # the interface that indented lines belong to
        self._pending_counter_fields: list[str] | None = None  # the names of the counters on the next line
        self._in_virtual_functions = False

    def read(self, line: str) -> bool:
        """Parse one non-blank line, and return whether it was recognised.

        An unindented line starts an interface. An indented line is a counter heading ("RX: bytes packets …"), the row of numbers below such
        a heading, or a detail of the current interface. A "vf" line starts the interface's SR-IOV virtual functions.
        """
        if not line[0].isspace():
            return self._read_header(line)
        if self._current_link is None:
            return False
        if self._pending_counter_fields is not None:
            columns = self._pending_counter_fields
            self._pending_counter_fields = None
            return self._read_counters(self._current_link, columns, line)
        self._pending_counter_fields = _counter_columns(line)
        if self._pending_counter_fields is not None:
            return True
        if line.split(None, 1)[0] == "vf":
            self._in_virtual_functions = True
        return _read_detail(self._current_link, line)

    def _read_header(self, line: str) -> bool:
        """Start a new interface at an unindented line, and return whether the line was recognised."""
        if self._current_link is not None and is_unindented_continuation(line):
            return True
        self._current_link = parse_header(line)
        self._pending_counter_fields = None
        self._in_virtual_functions = False
        if self._current_link is None:
            return False
        self.links.append(self._current_link)
        return True

    def _read_counters(self, link: Link, columns: list[str], line: str) -> bool:
        """Store a row of counters in `link`, and return whether the row has one number per column.

        `columns` names the field for each number, with "" for a number to ignore. Counters of SR-IOV virtual functions are also ignored,
        because they would overwrite those of the interface.
        """
        values = maybe_integers(line)
        if values is None or len(values) != len(columns):
            return False
        if not self._in_virtual_functions:
            for name, value in zip(columns, values):
                if name:
                    link[name] = value  # type: ignore[literal-required]
        return True


def _new_link(name: str, index: int | None, flags: list[str]) -> Link:
    """Create an interface, deriving `admin_up` and `carrier` from its flags and leaving the remaining fields None."""
    return {**_BLANK_LINK, "name": name, "index": index, "flags": flags, "admin_up": "UP" in flags, "carrier": _has_carrier(flags)}


def _has_carrier(flags: list[str]) -> bool | None:
    """Return whether the flags show a carrier, or None if the interface is administratively down (the kernel does not check then)."""
    if "LOWER_UP" in flags:
        return True
    return False if "UP" in flags else None


def parse_header(line: str) -> Link | None:
    """Parse an interface's first line, such as "2: eth0@if348: <UP> mtu 1500 …", or return None for any other line.

    The name after "@" becomes `parent`, unless it is NONE or only an index (if348), as for a parent in another namespace.
    """
    identity, _bracket, rest = line.partition(": <")
    printed_index, _colon, full_name = identity.partition(": ")
    index = maybe_integer(printed_index)
    if index is None or index < 0 or not full_name or " " in full_name:
        return None
    unnamed_link = _parse_settings(rest)
    if unnamed_link is None:
        return None
    name, _at, parent = full_name.partition("@")
    has_local_parent = parent and not _NON_LOCAL_PARENT.fullmatch(parent)
    return {**unnamed_link, "index": index, "name": name, "parent": parent if has_local_parent else None}


@memoised
def _parse_settings(text: str) -> Link | None:
    """Parse the part of a header after "<", such as "UP> mtu 1500 …", into an unnamed interface, or return None without a ">".

    The result is cached because many interfaces have identical settings.
    """
    flags, bracket, rest = text.partition(">")
    if not bracket:
        return None
    words = rest.split()
    has_xdp = len(words) > 2 and words[2].startswith("xdp")  # follows the MTU, and has no value
    if has_xdp:
        del words[2]
    # Pair keywords and values by position. Searching for a keyword could find a value, such as a bridge named "state".
    settings = dict(zip(words[::2], words[1::2]))
    link = _new_link(name="", index=None, flags=list(filter(None, flags.split(","))))
    link["mtu"] = maybe_integer(settings.get("mtu", ""))
    link["qdisc"] = settings.get("qdisc")
    link["queue_length"] = maybe_integer(settings.get("qlen", ""))
    link["xdp"] = "" if has_xdp else None
    link["master"] = settings.get("master")
    if settings.get("state") in _OPER_STATES:
        link["oper_state"] = settings["state"]
    return link


def is_unindented_continuation(line: str) -> bool:
    """Return whether an unindented line continues the previous interface's details, as iproute2 4.x prints them for bond members."""
    return _BOND_PORT_CONTINUATION.fullmatch(line) is not None


def is_detail(line: str) -> bool:
    """Return whether a non-blank line describes an interface, as "link/ether …" and "veth addrgenmode …" do."""
    throwaway_link = _new_link(name="", index=None, flags=[])
    return _read_detail(throwaway_link, line)


def _read_detail(link: Link, line: str) -> bool:
    """Store the MAC address, type or UDP port from an indented line in `link`, and return whether the line was recognised."""
    first_word, *rest = line.split(None, 2)
    if first_word.startswith("link/"):
        if link["mac"] is None and link["kind"] is None:  # a later "link/" line must not overwrite them
            _read_link_layer(link, line)
        return True
    if link["xdp"] == "" and (program := _XDP_PROGRAM.search(line)):
        link["xdp"] = program[1]
    if first_word in _DETAIL_KEYWORDS or first_word.startswith("prog/"):
        return True
    # Recognise an unlisted type by the text that follows every type, or by being alone on its line (iproute2 3.x).
    looks_like_type = not rest or " addrgenmode " in line or " numtxqueues " in line
    if first_word in _KINDS or (looks_like_type and _WORD.fullmatch(first_word)):
        link["kind"] = first_word
        if first_word in _UDP_TUNNEL_KINDS:
            link["udp_port"] = _destination_port(line.split())
        elif first_word in ("macvlan", "macvtap"):
            link["is_passthru"] = " mode passthru" in line
        return True
    return False


def _read_link_layer(link: Link, line: str) -> None:
    """Store the MAC address and link type from a line such as "link/ether 02:99:00:00:00:0f brd …" in `link`."""
    first_word, *rest = line.split(None, 2)
    link_type = first_word[len("link/") :]
    if rest and link_type in _LINK_TYPES_WITH_MAC:
        link["mac"] = rest[0].lower()
    # Bridges, veths and the like also show "ether". Trust it only in the output of -d (recognised by "promiscuity"), where a later line
    # gives their real type.
    if link_type != "ether" or " promiscuity " in line:
        link["kind"] = link_type


def _destination_port(words: list[str]) -> int | None:
    """Return the number after "dstport" in the details of a VXLAN or Geneve device, or None if there is none."""
    word_after = dict(zip(words, words[1:]))
    return maybe_integer(word_after.get("dstport", ""))


@memoised
def _counter_columns(line: str) -> list[str] | None:
    """Translate a counter heading such as "RX: bytes packets …" into field names of Link.

    Returns:
        One name per column, with "" for a counter that is not kept, or None if the line is not a counter heading.
    """
    table, _colon, rest = line.strip().partition(":")
    columns = rest.split()
    if table not in _COUNTER_TABLES or not columns or not _COUNTER_COLUMN_NAMES.issuperset(columns):
        return None
    return [_FIELD_BY_COLUMN.get((table, column), "") for column in columns]
