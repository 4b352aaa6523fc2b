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
from typing import Any, Callable, Dict, NamedTuple

from . import _numbers
from ._lines import Scan, lines
from ._parsed import Parsed

_ERROR = re.compile(
    r"(?:Syntax error at|User error|Internal error|Error)\s*:|Invalid credential|Connection to MidoNet API server"
    r"|The API server failed to respond|Traceback \(most recent call last\)|.*\bcommand not found\b"
)
_PROMPT = re.compile(r"\s*(?:midonet> ?)+")
# What follows the prompt on a terminal: "list router", "host host0 list binding".
_COMMAND = re.compile(r"(?:[a-z-]+ \S+ )?(?:list|show|set|add|delete|clear|create|sleep|help|cleart?|quit|exit)(?: .*)?")
_MAX_ID_LENGTH = 64

Row = Dict[str, Any]
_Convert = Callable[[str], Any]


class _Field(NamedTuple):
    """A field of a listing: the label that is printed before its value, our key for it, and the conversion of the value."""

    label: str
    key: str
    convert: _Convert


class _Listing(NamedTuple):
    """The layout of one type of line: its first word, our key for the ID after it, and the fields in order."""

    type_word: str
    id_key: str
    fields: tuple[_Field, ...]


class _Reading(NamedTuple):
    """The row on a line, or None if the line is invalid, and the column of the first thing that was not understood."""

    row: Row | None
    problem_column: int | None = None


def _boolean(text: str) -> bool:
    if text in ("true", "yes", "up"):
        return True
    if text in ("false", "no", "down"):
        return False
    raise ValueError("neither yes nor no")


def _word(text: str) -> str:
    if not text or " " in text or "\t" in text:
        raise ValueError("not one word")
    return text


def _words(text: str) -> list[str]:
    return [_word(part.strip()) for part in text.split(",")]


def _addresses(text: str) -> list[str]:
    """Up to 2015.06 each has a slash before it."""
    return [word.lstrip("/") for word in _words(text)]


def _network(address: str) -> str | None:
    """The network of an address with the length of its prefix."""
    try:
        return str(ipaddress.ip_interface(address).network)
    except ValueError:
        return None


def _as_number(text: str) -> int | None:
    """0 and -1 mean that there is none."""
    number = _numbers.integer(text)
    return number if number > 0 else None


def _limit(text: str) -> int | None:
    return None if text == "no-limit" else _numbers.integer(text)


_HOST = _Listing(
    "host",
    "id",
    (
        _Field("name", "name", str),
        _Field("alive", "alive", _boolean),
        _Field("addresses", "addresses", _addresses),
        _Field("flooding-proxy-weight", "flooding_proxy_weight", _numbers.integer),
        _Field("container-weight", "container_weight", _numbers.integer),
        _Field("container-limit", "container_limit", _limit),
        _Field("enforce-container-limit", "enforce_container_limit", _boolean),
    ),
)
_ZONE = _Listing("tzone", "id", (_Field("name", "name", str), _Field("type", "type", _word)))
_MEMBER = _Listing("zone", "zone", (_Field("host", "host", _word), _Field("address", "address", _word)))
_ROUTER = _Listing(
    "router",
    "id",
    (
        _Field("name", "name", str),
        _Field("state", "admin_up", _boolean),
        _Field("infilter", "infilter", _word),
        _Field("outfilter", "outfilter", _word),
        _Field("local-redirect", "local_redirect", _word),
        _Field("load-balancer", "load_balancer", _word),
        _Field("asn", "asn", _as_number),
        _Field("in-mirrors", "in_mirrors", _words),
        _Field("out-mirrors", "out_mirrors", _words),
    ),
)
_PORT = _Listing(
    "port",
    "id",
    (
        _Field("device", "device", _word),
        _Field("state", "admin_up", _boolean),
        _Field("plugged", "plugged", _boolean),
        _Field("vlan", "vlan", _numbers.integer),
        _Field("mac", "mac", _numbers.mac),
        _Field("address", "address", _word),
        _Field("addresses", "addresses", _words),  # from 5.4 on: each with the length of its prefix
        _Field("net", "network", _word),
        _Field("peer", "peer", _word),
        _Field("infilter", "infilter", _word),
        _Field("outfilter", "outfilter", _word),
        _Field("in-mirrors", "in_mirrors", _words),
        _Field("out-mirrors", "out_mirrors", _words),
        _Field("insertions", "insertions", _words),
        _Field("vni", "vni", _numbers.integer),
        _Field("vxlan-off-ramp", "vxlan_off_ramp", _boolean),
    ),
)
_BINDING = _Listing("host", "host", (_Field("interface", "interface", str), _Field("port", "port", _word)))


def parse_hosts(text: str) -> Parsed[list[Row]]:
    """``list host``: id, name, alive, addresses (None when the line names none), and the weights and limits of 5.x."""
    return _parse(text, _HOST)


def parse_tunnel_zones(text: str) -> Parsed[list[Row]]:
    """``list tunnel-zone``: id, name, type (gre, vxlan, vtep)."""
    return _parse(text, _ZONE)


def parse_members(text: str) -> Parsed[list[Row]]:
    """``tunnel-zone ID list member``: zone, host, address. Several zones may follow one another; none prints nothing."""
    return _parse(text, _MEMBER)


def parse_routers(text: str) -> Parsed[list[Row]]:
    """``list router``: id, name, admin_up, asn (5.x)."""
    return _parse(text, _ROUTER)


def parse_ports(text: str) -> Parsed[list[Row]]:
    """``router ID list port``: id, device, admin_up, plugged, mac, address, network, peer, vni, vxlan_off_ramp."""
    parsed = _parse(text, _PORT)
    for row in parsed.data:
        addresses = row.pop("addresses")
        if addresses and row["address"] is None:
            row["address"] = addresses[0].partition("/")[0]
            row["network"] = row["network"] or _network(addresses[0])
    return parsed


def parse_bindings(text: str) -> Parsed[list[Row]]:
    """``host ID list binding``: host, interface, port."""
    return _parse(text, _BINDING)


def _parse(text: str, listing: _Listing) -> Parsed[list[Row]]:
    scan = Scan(text)
    rows: list[Row] = []
    for line in lines(text):
        prompt = _PROMPT.match(line.text)
        start = prompt.end() if prompt else 0
        stripped = line.text[start:].strip()
        if not stripped or (prompt and _COMMAND.fullmatch(stripped)):
            continue
        if _ERROR.match(stripped):
            scan.note_error(stripped)
        elif not line.terminated:
            # The last field may have been cut, and more may have followed.
            scan.truncated = True
        else:
            reading = _read_row(line.text.rstrip(), line.text.index(stripped, start), listing)
            if reading.problem_column is not None:
                scan.reject(line, reading.problem_column)
            if reading.row is not None:
                rows.append(reading.row)
    return scan.result(rows, understood=bool(rows) or scan.truncated)


def _read_row(text: str, start: int, listing: _Listing) -> _Reading:
    """Read the object that begins at offset `start` of a line."""
    type_word, _space, rest = text[start:].partition(" ")
    identity, *words = rest.split(" ")
    if type_word != listing.type_word or not 0 < len(identity) <= _MAX_ID_LENGTH:
        return _Reading(None, start + 1)
    values = _one_word_values(words, listing.fields)
    if values is not None:
        return _Reading({listing.id_key: identity, **values})
    reading = _read_fields(text, start + len(f"{type_word} {identity}"), listing.fields)
    if reading.row is None:
        return reading
    return _Reading({listing.id_key: identity, **reading.row}, reading.problem_column)


def _one_word_values(words: list[str], fields: tuple[_Field, ...]) -> Row | None:
    """Quickly read a line that has every field in order, with one word for each value. None for any other line."""
    if len(words) != 2 * len(fields) or not all(words) or words[::2] != [field.label for field in fields]:
        return None
    try:
        values = {field.key: field.convert(word) for field, word in zip(fields, words[1::2])}
    except ValueError:
        return None
    return None if None in values.values() else values


def _read_fields(text: str, offset: int, fields: tuple[_Field, ...]) -> _Reading:
    """Read the fields from the space at `offset` on. An unknown field is skipped. An invalid value rejects the row."""
    values: Row = {field.key: None for field in fields}
    remaining = {field.label: field for field in fields}
    unknown_column: int | None = None
    while offset < len(text):
        label_start = offset + 1
        label_end = _word_end(text, label_start)
        field = remaining.pop(text[label_start:label_end], None)
        if field is None:
            unknown_column = unknown_column or label_start + 1
            offset = _next_label(text, label_end, remaining)
            continue
        value_start = label_end + 1
        is_free_text = field.convert is str
        offset = _free_text_end(text, label_end, remaining) if is_free_text else _word_end(text, value_start)
        try:
            values[field.key] = field.convert(text[value_start:offset])
        except ValueError:
            return _Reading(None, min(value_start + 1, len(text)))
    if all(value is None for value in values.values()):
        return _Reading(None, unknown_column)
    return _Reading(values, unknown_column)


def _next_label(text: str, offset: int, remaining: dict[str, _Field]) -> int:
    """The offset of the next known field, or the end of the line."""
    starts = (text.find(f" {label} ", offset) for label in remaining)
    return min((start for start in starts if start >= 0), default=len(text))


def _word_end(text: str, offset: int) -> int:
    end = text.find(" ", offset)
    return len(text) if end < 0 else end


def _free_text_end(text: str, offset: int, remaining: dict[str, _Field]) -> int:
    """Find the end of a name.

    A router may be called "state of the art", so a name extends to the last position where a later field appears with a valid value.
    """
    for field in remaining.values():
        label = f" {field.label} "
        label_start = text.rfind(label, offset)
        while label_start >= 0:
            value_start = label_start + len(label)
            with suppress(ValueError):
                field.convert(text[value_start : _word_end(text, value_start)])
                return label_start
            label_start = text.rfind(label, offset, label_start + 1)
    return len(text)
