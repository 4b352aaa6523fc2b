# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse Cassandra's response to a CQL OPTIONS request.

The response is a binary frame (native_protocol_v4.spec, sections 2 and 4.2): version, flags, stream, opcode, length, body. It arrives as
text that was decoded with surrogateescape. The request uses protocol version 4. Cassandra 2.0 and 2.1 do not support that version and send
an ERROR frame in their own, which also proves that they serve clients.
"""

from __future__ import annotations

import re
import struct
from io import BytesIO
from typing import NamedTuple, TypedDict

from ..annotated import Annotated
from ..parsing.lines import MAX_ERROR_LENGTH, outcome
from ..parsing.parsed import EMPTY, OK, PARTIAL, Parsed, UnparsedLine
from ..parsing.strings import sent_bytes


class Handshake(TypedDict):
    """The result of a CQL handshake with the native port."""

    native_answers: Annotated[bool | None, "The native port responds to a CQL handshake correctly."]
    native_versions: Annotated[list[int] | None, "Supported native protocol versions; null if not reported."]


_OPCODES = {0x00: "error", 0x02: "ready", 0x03: "authenticate", 0x06: "supported"}
_RESPONSE_BIT = 0x80  # set in the version byte of every response
_NEWEST_VERSION = 6
_MAX_BODY_BYTES = 256 * 1024**2  # the protocol's limit
_VERSION = re.compile(r"([0-9]{1,2})/v[0-9]{1,2}")
_VERSION_RANGE = re.compile(r"lowest supported version is ([0-9]{1,2}) and the greatest is ([0-9]{1,2})")
_VERSION_LIST = re.compile(r"supported versions are \(([^)]{0,200})\)")


class _Header(NamedTuple):
    """A frame header: the opcode's name, and the lengths of the header and the body in bytes."""

    opcode: str
    length: int
    body_length: int


def parse_frame(text: str) -> Parsed[Handshake]:
    """Parse the response to an OPTIONS request to find whether the server speaks CQL, and which protocol versions.

    Any valid response header proves that it does, even that of an ERROR frame. If the body is truncated, the result is partial.
    """
    handshake = Handshake(native_answers=None, native_versions=None)
    if not text.strip():
        return Parsed(EMPTY, handshake)
    raw = sent_bytes(text, errors="replace")
    header = _parse_header(raw)
    if header is None:
        first_line = text[:80].split("\n", 1)[0]
        return outcome(text, handshake, understood=False, unparsed=[UnparsedLine(line=1, column=1, text=first_line)])
    body = raw[header.length : header.length + header.body_length]
    handshake["native_answers"] = True
    complete = len(body) == header.body_length
    try:
        if header.opcode == "supported":
            _read_supported(BytesIO(body), handshake)
        elif header.opcode == "error":
            _read_error(BytesIO(body), handshake)
    except (IndexError, struct.error):
        complete = False
    return Parsed(OK if complete else PARTIAL, handshake)


def _parse_header(raw: bytes) -> _Header | None:
    """Parse the frame header at the start of non-empty data, or return None if the data is not a CQL response."""
    version = raw[0] & ~_RESPONSE_BIT
    if not raw[0] & _RESPONSE_BIT or not 1 <= version <= _NEWEST_VERSION:
        return None
    # Versions 1 and 2 have a stream number of one byte instead of two.
    length = 8 if version <= 2 else 9
    if len(raw) < length:
        return None
    # In all versions, the header ends with the opcode (1 byte) and the length of the body (4 bytes).
    opcode, body_length = struct.unpack(">BI", raw[length - 5 : length])
    if opcode not in _OPCODES or body_length > _MAX_BODY_BYTES:
        return None
    return _Header(_OPCODES[opcode], length, body_length)


def _read_short(body: BytesIO) -> int:
    """Read a big-endian, unsigned 16-bit integer."""
    return int(struct.unpack(">H", body.read(2))[0])


def _read_string(body: BytesIO) -> str:
    """Read a UTF-8 string with a 16-bit length prefix, or raise IndexError if it is truncated."""
    length = _read_short(body)
    data = body.read(length)
    if len(data) < length:
        raise IndexError("the frame ends inside a string")
    return data.decode("utf-8", "replace")


def _read_string_list(body: BytesIO) -> list[str]:
    """Read a 16-bit count and then that many strings."""
    count = _read_short(body)
    return [_read_string(body) for _index in range(count)]


def _read_supported(body: BytesIO, handshake: Handshake) -> None:
    """Store the protocol versions from the body of a SUPPORTED frame in `handshake`.

    The body maps option names to lists of strings. Since Cassandra 2.2 it has PROTOCOL_VERSIONS, with values like "4/v4" and "5/v5-beta".
    """
    count = _read_short(body)
    for _index in range(count):
        name = _read_string(body)
        values = _read_string_list(body)
        if name == "PROTOCOL_VERSIONS":
            handshake["native_versions"] = [int(version.group(1)) for version in map(_VERSION.match, values) if version]


def _read_error(body: BytesIO, handshake: Handshake) -> None:
    """Store the supported protocol versions in `handshake` if the body of an ERROR frame names them.

    The body is a four-byte error code and a message, which may give the versions as a range or as a list.
    """
    body.seek(4)
    message = _read_string(body)[:MAX_ERROR_LENGTH]
    if version_range := _VERSION_RANGE.search(message):
        lowest, highest = map(int, version_range.groups())
        handshake["native_versions"] = list(range(lowest, highest + 1))
    elif version_list := _VERSION_LIST.search(message):
        handshake["native_versions"] = list(map(int, _VERSION.findall(version_list.group(1))))
