# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ip -s -s -d link show`: interfaces with their flags and counters, as iproute2 3.x to 6.x and busybox print them, or with -j.

2: eth0@if348: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP mode DEFAULT group default qlen 1000
    link/ether 02:99:00:00:00:0f brd ff:ff:ff:ff:ff:ff link-netnsid 0 promiscuity 0  minmtu 68 maxmtu 65535
    veth addrgenmode eui64 numtxqueues 2 numrxqueues 2
    RX:  bytes packets errors dropped  missed   mcast
          8552     112      0       0       0       0
    RX errors:  length    crc   frame    fifo overrun
                     0      0       0       0       0
    TX:  bytes packets errors dropped carrier collsns
          1006      13      0       0       0       0
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Any, Dict, List, NamedTuple, Optional, Sequence, Tuple, TypedDict

from ..annotated import Annotated
from . import _json
from ._lines import lines, outcome, unread
from ._memo import memoised
from ._numbers import maybe_integer, maybe_integers
from ._parsed import OK, Parsed, blank


class Link(TypedDict):
    """One interface. Missing fields are None."""

    name: Annotated[str, "The interface's name."]
    index: Annotated[Optional[int], "The interface index."]
    flags: Annotated[List[str], "The interface's flags as iproute2 prints them: UP, LOWER_UP, NO-CARRIER, …"]
    admin_up: Annotated[bool, "It is administratively up."]
    carrier: Annotated[Optional[bool], "It has a carrier; null while it is administratively down."]
    oper_state: Annotated[
        Optional[str],
        "The kernel's operational state in upper case: UP, DOWN, UNKNOWN (loopback, tunnels), LOWERLAYERDOWN, DORMANT, …",
    ]
    mtu: Annotated[Optional[int], "The MTU, in bytes."]
    mac: Annotated[Optional[str], "The MAC address in lower case."]
    kind: Annotated[Optional[str], "The interface type: ether, loopback, veth, tun, bridge, bond, vxlan, vlan, openvswitch, …"]
    qdisc: Annotated[Optional[str], "Its root queueing discipline."]
    master: Annotated[Optional[str], "The bridge, bond or datapath that it belongs to, if any."]
    parent: Annotated[
        Optional[str],
        "The lower device, or the peer of a veth pair; null if that is in another namespace.",
    ]
    udp_port: Annotated[
        Optional[int],
        "The UDP port of a vxlan or geneve device; null for other devices or if ip does not show it.",
    ]
    rx_packets: Annotated[Optional[int], "Packets received since the interface was created (count)."]
    rx_bytes: Annotated[Optional[int], "Bytes received since the interface was created (bytes)."]
    rx_errors: Annotated[Optional[int], "Receive errors since the interface was created (count)."]
    rx_dropped: Annotated[
        Optional[int],
        "Receive drops since the interface was created (count), including unknown protocols.",
    ]
    rx_missed: Annotated[Optional[int], "Packets missed for lack of NIC buffers since the interface was created (count)."]
    rx_crc_errors: Annotated[Optional[int], "CRC errors since the interface was created (count)."]
    tx_packets: Annotated[Optional[int], "Packets sent since the interface was created (count)."]
    tx_bytes: Annotated[Optional[int], "Bytes sent since the interface was created (bytes)."]
    tx_errors: Annotated[Optional[int], "Transmit errors since the interface was created (count)."]
    tx_dropped: Annotated[Optional[int], "Transmit drops since the interface was created (count)."]
    tx_carrier_errors: Annotated[Optional[int], "Carrier errors since the interface was created (count)."]


# For each counter: our name, its table, its column and its JSON key.
_COUNTERS = (
    ("rx_packets", "RX", "packets", "rx", "packets"),
    ("rx_bytes", "RX", "bytes", "rx", "bytes"),
    ("rx_errors", "RX", "errors", "rx", "errors"),
    ("rx_dropped", "RX", "dropped", "rx", "dropped"),
    ("rx_missed", "RX", "missed", "rx", "missed_errors"),
    ("rx_crc_errors", "RX errors", "crc", "rx", "crc_errors"),
    ("tx_packets", "TX", "packets", "tx", "packets"),
    ("tx_bytes", "TX", "bytes", "tx", "bytes"),
    ("tx_errors", "TX", "errors", "tx", "errors"),
    ("tx_dropped", "TX", "dropped", "tx", "dropped"),
    ("tx_carrier_errors", "TX", "carrier", "tx", "carrier_errors"),
)
_COLUMN = {(table, column): name for name, table, column, _side, _key in _COUNTERS}
_COLUMN["RX errors", "missed"] = "rx_missed"  # older iproute2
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
_OVER_UDP = ("vxlan", "geneve")
_WORD = re.compile(r"[a-z][a-z0-9_-]*")
_ELSEWHERE = re.compile(r"if[0-9]+|NONE")
# The end of a line about a port of a bond, which iproute2 4.x prints on a line of its own, flush left.
_BROKEN_OFF = re.compile(r"ad_(?:actor|partner)_oper_port_state [0-9]{1,3} *")
_OPER_STATES = ("UNKNOWN", "NOTPRESENT", "DOWN", "LOWERLAYERDOWN", "TESTING", "DORMANT", "UP")

# One interface: the lines that describe it, then its tables of counters.
_USUAL = re.compile(r"([0-9].*\n(?:    (?!vf\b)[a-z].*\n)*)((?:    [RT]X.*\n [ 0-9]{1,200}\n){2,4})(?:    altname \S+\n)*")


class Header(NamedTuple):
    """The first line of an interface in `ip link` and `ip addr`."""

    number: int
    name: str
    parent: Optional[str]
    flags: List[str]
    words: Dict[str, str]


_BLANK = blank(Link)


def parse(text: str, tap_counters: bool = True) -> Parsed[List[Link]]:
    """The interfaces in the tool's order. With tap_counters=False, those of taps may be left null, which is faster."""
    return _parse_usual(text, tap_counters) or (_parse_json(text) if _json.is_json(text) else _parse_plain(text))


def _parse_usual(text: str, tap_counters: bool = True) -> Optional[Parsed[List[Link]]]:
    """Read the usual output of `ip -s link` three times as fast as _parse_plain(); None for anything else."""
    links: List[Any] = []
    at = 0
    while at < len(text):
        block = _USUAL.match(text, at)
        if block is None or "\x1b" in block[1]:
            return None
        at, link = block.end(), _described(block[1])
        counters = {} if link and not tap_counters and link["name"].startswith("tap") else _counters(block[2])
        if link is None or counters is None:
            return None
        links.append({**link, **counters})
    return Parsed(OK, links) if links else None


@memoised
def _described(text: str) -> Optional[Link]:
    """An interface from the lines above its counters, which are the same in both rounds."""
    first, *details = text[:-1].split("\n")
    link = _start(first)
    return link if link and all(_detail(link, line) for line in details) else None


@lru_cache(maxsize=32)  # idle interfaces all have the same
def _counters(tables: str) -> Optional[Dict[str, int]]:
    rows = tables.split("\n")
    columns, values = _counted("\n".join(rows[::2])), " | ".join(rows[1::2]).split()
    if columns is None or len(values) != columns.width or values[columns.first_end] != "|":
        return None
    found = {}
    for place, name in columns.names:
        value = values[place]
        if value == "0":
            found[name] = 0
        elif len(value) > 20 or value == "|":
            return None
        else:
            found[name] = int(value)
    return found


class _Columns(NamedTuple):
    """The rows of counters joined by "|": how many words that makes, where the first row ends, and where the counters that we keep are."""

    width: int
    first_end: int
    names: List[Tuple[int, str]]


@memoised
def _counted(headings: str) -> Optional[_Columns]:
    names: List[str] = []
    for table in map(_columns, headings[:-1].split("\n")):
        if table is None:
            return None
        names += [*table, "|"]
    return _Columns(len(names) - 1, names.index("|"), [(place, name) for place, name in enumerate(names) if name not in ("", "|")])


def header(line: str) -> Optional[Header]:
    """Read "2: eth0@if348: <UP> mtu 1500 …"; None for any other line."""
    start, _bracket, rest = line.partition(": <")
    named, attributes = _named(start), _attributes(rest)
    return Header(*named, *attributes) if named and attributes else None


@lru_cache(maxsize=512)
def _named(text: str) -> Optional[Tuple[int, str, Optional[str]]]:
    """Index, name and parent from "2: eth0@if348"."""
    index, _colon, name = text.partition(": ")
    number = maybe_integer(index)
    if number is None or number < 0 or not name or " " in name:
        return None
    name, _at, parent = name.partition("@")
    return number, name, None if not parent or _ELSEWHERE.fullmatch(parent) else parent


@memoised
def _attributes(text: str) -> Optional[Tuple[List[str], Dict[str, str]]]:
    """Flags and attributes from "UP> mtu 1500 …", which many interfaces have in common."""
    flags, closed, tail = text.partition(">")
    # Keywords and values alternate: a bridge may be named "state".
    words = tail.split()
    if words[2:3] and words[2].startswith("xdp"):  # follows the MTU, and has no value
        del words[2]
    return ([flag for flag in flags.split(",") if flag], dict(zip(words[::2], words[1::2]))) if closed else None


def is_broken_off(line: str) -> bool:
    """Whether a line goes on with the details of the interface above it, although it is not indented."""
    return _BROKEN_OFF.fullmatch(line) is not None


def admin_up(flags: Sequence[str]) -> bool:
    """Whether the interface is administratively up."""
    return "UP" in flags


def carrier(flags: Sequence[str]) -> Optional[bool]:
    """Whether the interface has a carrier; None while it is down, when the kernel does not look."""
    if "LOWER_UP" in flags:
        return True
    return False if "UP" in flags else None


def _link(name: str, index: Optional[int], flags: List[str]) -> Link:
    return {**_BLANK, "name": name, "index": index, "flags": flags, "admin_up": admin_up(flags), "carrier": carrier(flags)}


def _parse_plain(text: str) -> Parsed[List[Link]]:
    links: List[Link] = []
    not_read = []
    link: Optional[Link] = None
    table: Optional[List[str]] = None  # the counters' names in the columns of the next line
    functions = False  # the following lines describe virtual functions
    for line in lines(text):
        said = line.text
        if not said or said.isspace():
            continue
        if not line.terminated:
            understood = False  # truncated: "mtu 150" may have been 1500
        elif not said[0].isspace():
            if link is not None and is_broken_off(said):
                continue
            start = _start(said)
            link, table, functions, understood = start, None, False, start is not None
            links += [link] if link else []
        elif link is None:
            understood = False
        elif table is not None:
            values = maybe_integers(said) or ()
            understood = len(values) == len(table)
            if understood and not functions:
                for name, value in zip(table, values):
                    if name:
                        link[name] = value  # type: ignore[literal-required]
            table = None
        else:
            table = _columns(said)
            understood = table is not None or _detail(link, said)
            functions = functions or (table is None and said.split(None, 1)[0] == "vf")
        if not understood:
            not_read.append(unread(line))
    return outcome(text, links, bool(links), not_read)


def _start(line: str) -> Optional[Link]:
    start, _bracket, rest = line.partition(": <")
    named, settings = _named(start), _settings(rest)
    return {**settings, "index": named[0], "name": named[1], "parent": named[2]} if named and settings else None


@memoised
def _settings(text: str) -> Optional[Link]:
    """An interface without a name, from "UP> mtu 1500 …"."""
    found = _attributes(text)
    if found is None:
        return None
    flags, words = found
    link = _link("", None, flags)
    link["mtu"] = maybe_integer(words.get("mtu", ""))
    link["qdisc"] = words.get("qdisc")
    link["master"] = words.get("master")
    link["oper_state"] = words["state"] if words.get("state") in _OPER_STATES else None
    return link


@memoised
def _columns(line: str) -> Optional[List[str]]:
    """The columns of "    RX: bytes  packets …" as "RX bytes", …; None for any other line."""
    name, colon, columns = line.strip().partition(":")
    if not colon or name not in _TABLES:
        return None
    found = columns.split()
    if not found or not all(column in _TABLE_WORDS for column in found):
        return None
    return [_COLUMN.get((name, column), "") for column in found]


def _detail(link: Link, line: str) -> bool:
    """Parse a detail line. Returns False if it is not one."""
    found = line.split(None, 2)
    first = found[0]
    if first.startswith("link/"):
        if link["mac"] is None and link["kind"] is None:
            _hardware(link, first[len("link/") :], found, " promiscuity " in line)
        return True
    if first in _DETAIL or first.startswith("prog/"):
        return True
    # Recognise an unlisted type by the text that follows every type, or by being alone on its line (3.x).
    if first in _KINDS or (_WORD.fullmatch(first) and (len(found) == 1 or " addrgenmode " in line or " numtxqueues " in line)):
        link["kind"] = first
        if first in _OVER_UDP:
            found = line.split()
            link["udp_port"] = maybe_integer(dict(zip(found, found[1:])).get("dstport", ""))
        return True
    return False


def is_detail(line: str) -> bool:
    """Whether this is an interface detail line from `ip link` or `ip -d addr`."""
    return bool(line.split()) and _detail(_link("", None, []), line)


def _hardware(link: Link, kind: str, found: List[str], detailed: bool) -> None:
    if len(found) > 1 and kind in ("ether", "loopback", "infiniband"):
        link["mac"] = found[1].lower()
    # "promiscuity" is only printed with -d, as is the line with the type.
    if kind != "ether" or detailed:
        link["kind"] = kind


def _parse_json(text: str) -> Parsed[List[Link]]:
    found, not_read = _json.records(text)
    links = [_from_json(record) for record in found if _json.word(record, "ifname")]
    return outcome(text, links, bool(links) or not not_read, not_read)


def _from_json(record: Dict[str, Any]) -> Link:
    link = _link(_json.word(record, "ifname") or "", _json.number(record, "ifindex"), _json.words(record, "flags"))
    link["oper_state"] = _json.word(record, "operstate")
    link["mtu"] = _json.number(record, "mtu")
    link["qdisc"] = _json.word(record, "qdisc")
    link["master"] = _json.word(record, "master")
    link["parent"] = _json.word(record, "link")
    link_type = _json.word(record, "link_type")
    if link_type in ("ether", "loopback", "infiniband"):
        link["mac"] = _json.word(record, "address")
    detailed = "promiscuity" in record
    info = _json.part(record, "linkinfo")
    link["kind"] = _json.word(info, "info_kind") or (link_type if detailed or link_type != "ether" else None)
    if link["kind"] in _OVER_UDP:
        link["udp_port"] = _json.number(_json.part(info, "info_data"), "port")
    counters = _json.part(record, "stats64") or _json.part(record, "stats")
    for name, _table, _column, side, key in _COUNTERS:
        link[name] = _json.number(_json.part(counters, side), key)  # type: ignore[literal-required]
    return link
