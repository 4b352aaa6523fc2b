# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a hex dump of a ZooKeeper server's replies to getChildren requests.

The first line lists the requested paths, and the rest is ZooKeeper's binary protocol:

    asked / /midonet
     00 00 00 24 00 00 00 00 00 00 0f a0 …      the session: protocol version, time-out, session id, password
     00 00 00 28 00 00 00 01 …                  a reply: number of the request, transaction number, error, children

Each message is prefixed with its length (see ZooKeeper's zookeeper.jute: ConnectResponse, ReplyHeader, GetChildrenResponse).
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed


class Node(TypedDict):
    """A ZooKeeper node and the names of its children."""

    path: Annotated[str, "The node's path."]
    exists: Annotated[bool | None, "The node exists; null if the server refused the request."]
    children: Annotated[list[str] | None, "Names of its children; null when there is no such node."]
    error: Annotated[int | None, "The error code with which the server refused the request."]


_REQUESTED_PATHS = re.compile(r"asked((?: /[A-Za-z0-9_/.-]{0,200}){1,20})")
_BYTE = re.compile(r"[0-9a-f]{2}")
_BYTES = re.compile(r"(?: ?[0-9a-f]{2}){1,64}")
_OK = 0
_NO_NODE = -101
_INT_BYTES = 4
# A reply starts with the request's number (4 bytes), the transaction's number (8) and an error code (4).
_ERROR_OFFSET = 12
_HEADER_BYTES = 16


def parse(text: str) -> Parsed[list[Node]]:
    """Parse a hex dump of ZooKeeper's getChildren replies into one Node per answered path; empty if it granted no session."""
    scan = Scan(text)
    paths, stream = _read_dump(scan)
    messages, rest = _split_length_prefixed(stream)
    # The first message grants the session. Each later one starts with the number of its request, counted from 1.
    replies = {_int32_at(reply, 0): reply for reply in messages[1:]}
    nodes = [_decode_reply(path, replies[request]) for request, path in enumerate(paths, 1) if request in replies]
    if paths and not messages and not scan.unparsed:
        scan.note_error("the server granted no session")
    return scan.result(nodes, understood=bool(nodes), incomplete=bool(rest) or len(nodes) < len(paths))


def _read_dump(scan: Scan) -> tuple[list[str], bytes]:
    """Return the requested paths from the dump's first line, and the server's bytes from the hex lines after it."""
    paths: list[str] = []
    hex_bytes: list[str] = []
    for line, stripped in nonblank(scan.text):
        if not paths and (request := _REQUESTED_PATHS.fullmatch(stripped)):
            paths = request.group(1).split()
        elif paths and _BYTES.fullmatch(stripped):
            hex_bytes += _BYTE.findall(stripped)
            if not line.terminated:
                hex_bytes.pop()  # ignore the last byte of a truncated line
        else:
            scan.reject(line)
    return paths, bytes.fromhex("".join(hex_bytes))


def _split_length_prefixed(stream: bytes) -> tuple[list[bytes], bytes]:
    """Split a stream of messages or strings that each follow a 4-byte length, and return the complete ones and the leftover bytes."""
    messages: list[bytes] = []
    offset = 0
    while offset + _INT_BYTES <= len(stream):
        start = offset + _INT_BYTES
        end = start + _int32_at(stream, offset)
        if not start <= end <= len(stream):
            break
        messages.append(stream[start:end])
        offset = end
    return messages, stream[offset:]


def _decode_reply(path: str, reply: bytes) -> Node:
    """Decode the getChildren reply for a path. After any error but "no node", it is unknown whether the node exists."""
    error = _int32_at(reply, _ERROR_OFFSET) if len(reply) >= _HEADER_BYTES else None
    if error == _OK:
        return Node(path=path, exists=True, children=_decode_children(reply[_HEADER_BYTES:]), error=None)
    if error == _NO_NODE:
        return Node(path=path, exists=False, children=None, error=None)
    return Node(path=path, exists=None, children=None, error=error)


def _decode_children(vector: bytes) -> list[str] | None:
    """Decode a serialised vector of strings (a count, then the strings) into sorted names; None if it is truncated."""
    if len(vector) < _INT_BYTES:
        return None
    count = max(_int32_at(vector, offset=0), 0)  # a null vector has the count -1
    names, _rest = _split_length_prefixed(vector[_INT_BYTES:])
    if len(names) < count:
        return None
    return sorted(name.decode("utf-8", "replace") for name in names[:count])


def _int32_at(data: bytes, offset: int) -> int:
    return int.from_bytes(data[offset : offset + _INT_BYTES], "big", signed=True)
