# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the listings of midonet-cli.

One object a line, its fields in a fixed order, and nothing quoted::

    router 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001 name MidoNet Provider Router state up asn 64512

so a value ends where the next known field begins. A field without value is left out. Both generations print the same
order; 5.x has more fields at the end. On a terminal the ids are aliases (host0). Errors of commands come on standard
output, after whatever was printed before them. Commands that it reads from standard input are not echoed, its prompt is::

    midonet> router 5a7d6f1e-33c2-4d0e-90a2-17d1e0000001 name MidoNet Provider Router state up asn 64512
"""

from __future__ import annotations

import ipaddress
import re
from contextlib import suppress
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Tuple

from . import _numbers as n
from ._lines import lines, outcome, unread
from ._parsed import Parsed, Unread

_ERROR = re.compile(
    r"(?:Syntax error at|User error|Internal error|Error)\s*:|Invalid credential|Connection to MidoNet API server"
    r"|The API server failed to respond|Traceback \(most recent call last\)|.*\bcommand not found\b"
)
_PROMPT = re.compile(r"\s*(?:midonet> ?)+")
# What follows the prompt on a terminal: "list router", "host host0 list binding".
_COMMAND = re.compile(r"(?:[a-z-]+ \S+ )?(?:list|show|set|add|delete|clear|create|sleep|help|cleart?|quit|exit)(?: .*)?")
_LONGEST_ID = 64

Row = Dict[str, Any]
_Convert = Callable[[str], Any]


class _Listing(NamedTuple):
    """How the lines of one type read: the first word, the field for the word after it, and the fields in order."""

    word: str
    first: str
    fields: Tuple[Tuple[str, str, _Convert], ...]


def _yes(text: str) -> bool:
    if text in ("true", "yes", "up"):
        return True
    if text in ("false", "no", "down"):
        return False
    raise ValueError("neither yes nor no")


def _word(text: str) -> str:
    if not text or " " in text or "\t" in text:
        raise ValueError("not one word")
    return text


def _words(text: str) -> List[str]:
    return [_word(part.strip()) for part in text.split(",")]


def _addresses(text: str) -> List[str]:
    """Up to 2015.06 each has a slash before it."""
    return [word.lstrip("/") for word in _words(text)]


def _network(address: str) -> Optional[str]:
    """The network of an address with the length of its prefix."""
    try:
        return str(ipaddress.ip_interface(address).network)
    except ValueError:
        return None


def _as_number(text: str) -> Optional[int]:
    """0 and -1 mean that there is none."""
    number = n.integer(text)
    return number if number > 0 else None


def _limit(text: str) -> Optional[int]:
    return None if text == "no-limit" else n.integer(text)


_HOST = _Listing(
    "host",
    "id",
    (
        ("name", "name", str),
        ("alive", "alive", _yes),
        ("addresses", "addresses", _addresses),
        ("flooding-proxy-weight", "flooding_proxy_weight", n.integer),
        ("container-weight", "container_weight", n.integer),
        ("container-limit", "container_limit", _limit),
        ("enforce-container-limit", "enforce_container_limit", _yes),
    ),
)
_ZONE = _Listing("tzone", "id", (("name", "name", str), ("type", "type", _word)))
_MEMBER = _Listing("zone", "zone", (("host", "host", _word), ("address", "address", _word)))
_ROUTER = _Listing(
    "router",
    "id",
    (
        ("name", "name", str),
        ("state", "admin_up", _yes),
        ("infilter", "infilter", _word),
        ("outfilter", "outfilter", _word),
        ("local-redirect", "local_redirect", _word),
        ("load-balancer", "load_balancer", _word),
        ("asn", "asn", _as_number),
        ("in-mirrors", "in_mirrors", _words),
        ("out-mirrors", "out_mirrors", _words),
    ),
)
_PORT = _Listing(
    "port",
    "id",
    (
        ("device", "device", _word),
        ("state", "admin_up", _yes),
        ("plugged", "plugged", _yes),
        ("vlan", "vlan", n.integer),
        ("mac", "mac", n.mac),
        ("address", "address", _word),
        ("addresses", "addresses", _words),  # from 5.4 on: each with the length of its prefix
        ("net", "network", _word),
        ("peer", "peer", _word),
        ("infilter", "infilter", _word),
        ("outfilter", "outfilter", _word),
        ("in-mirrors", "in_mirrors", _words),
        ("out-mirrors", "out_mirrors", _words),
        ("insertions", "insertions", _words),
        ("vni", "vni", n.integer),
        ("vxlan-off-ramp", "vxlan_off_ramp", _yes),
    ),
)
_BINDING = _Listing("host", "host", (("interface", "interface", str), ("port", "port", _word)))


def parse_hosts(text: str) -> Parsed[List[Row]]:
    """``list host``: id, name, alive, addresses (None when the line names none), and the weights and limits of 5.x."""
    return _parse(text, _HOST)


def parse_tunnel_zones(text: str) -> Parsed[List[Row]]:
    """``list tunnel-zone``: id, name, type (gre, vxlan, vtep)."""
    return _parse(text, _ZONE)


def parse_members(text: str) -> Parsed[List[Row]]:
    """``tunnel-zone ID list member``: zone, host, address. Several zones may follow one another; none prints nothing."""
    return _parse(text, _MEMBER)


def parse_routers(text: str) -> Parsed[List[Row]]:
    """``list router``: id, name, admin_up, asn (5.x)."""
    return _parse(text, _ROUTER)


def parse_ports(text: str) -> Parsed[List[Row]]:
    """``router ID list port``: id, device, admin_up, plugged, mac, address, network, peer, vni, vxlan_off_ramp."""
    parsed = _parse(text, _PORT)
    for row in parsed.data:
        addresses = row.pop("addresses")
        if addresses and row["address"] is None:
            row["address"] = addresses[0].partition("/")[0]
            row["network"] = row["network"] or _network(addresses[0])
    return parsed


def parse_bindings(text: str) -> Parsed[List[Row]]:
    """``host ID list binding``: host, interface, port."""
    return _parse(text, _BINDING)


def _parse(text: str, listing: _Listing) -> Parsed[List[Row]]:
    rows: List[Row] = []
    not_read: List[Unread] = []
    error: Optional[str] = None
    cut = False
    for line in lines(text):
        prompt = _PROMPT.match(line.text)
        begin = prompt.end() if prompt is not None else 0
        stripped = line.text[begin:].strip()
        if not stripped or (prompt is not None and _COMMAND.fullmatch(stripped)):
            continue
        if _ERROR.match(stripped):
            error = error or stripped[:300]
            continue
        row, column = _row(line.text, begin, listing)
        if not line.terminated:
            # The last field may have been cut, and more may have followed.
            cut = True
            continue
        if column:
            not_read.append(unread(line, column))
        if row is not None:
            rows.append(row)
    return outcome(text, rows, bool(rows) or cut, not_read, error, cut)


def _row(text: str, start: int, listing: _Listing) -> Tuple[Optional[Row], int]:
    """The fields of one line from a place on, or None; and the column of the first thing that is not understood, else 0.

    An unknown field is skipped. A known field with an invalid value rejects the row.
    """
    text = text.rstrip()
    start += len(text[start:]) - len(text[start:].lstrip())
    head, _blank, rest = text[start:].partition(" ")
    name = rest.partition(" ")[0]
    if head != listing.word or not name or len(name) > _LONGEST_ID:
        return None, start + 1
    row: Row = {listing.first: name}
    words = rest.split(" ")
    if len(words) % 2 and words[1::2] == [field[0] for field in listing.fields] and all(words) and words[1:]:  # one word per value
        with suppress(ValueError):
            values = {field: convert(word) for (_label, field, convert), word in zip(listing.fields, words[2::2])}
            if None not in values.values():
                return {**row, **values}, 0
    row.update({field: None for _label, field, _convert in listing.fields})
    at, strange = start + len(head) + 1 + len(name), 0
    wanted = {label: (field, convert) for label, field, convert in listing.fields}
    while at < len(text):
        label_end = _word_end(text, at + 1)
        label = text[at + 1 : label_end]
        if label not in wanted:
            strange = strange or at + 2
            at = _next_label(text, label_end, wanted)
            continue
        field, convert = wanted.pop(label)
        end = _value_end(text, label_end, convert, wanted)
        try:
            row[field] = convert(text[label_end + 1 : end])
        except ValueError:
            return None, min(label_end + 2, len(text))
        at = end
    return (row if any(value is not None for field, value in row.items() if field != listing.first) else None), strange


def _next_label(text: str, at: int, wanted: Dict[str, Tuple[str, _Convert]]) -> int:
    """The offset of the next known field, or the end of the line."""
    places = (text.find(f" {label} ", at) for label in wanted)
    return min((place for place in places if place >= 0), default=len(text))


def _word_end(text: str, at: int) -> int:
    end = text.find(" ", at)
    return len(text) if end < 0 else end


def _value_end(text: str, at: int, convert: _Convert, later: Dict[str, Tuple[str, _Convert]]) -> int:
    """Find the end of the value that follows a label.

    Only names are free text. A router may be called "state of the art", so a name extends to the last position where a later field
    appears with a valid value.
    """
    if convert is not str:
        return _word_end(text, min(at + 1, len(text)))
    for label, (_field, fits) in later.items():
        place = text.rfind(" " + label + " ", at)
        while place >= 0:
            value = place + len(label) + 2
            try:
                fits(text[value : _word_end(text, value)])
                return place
            except ValueError:
                place = text.rfind(" " + label + " ", at, place + 1)
    return len(text)
