# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a raw HTTP response."""

from __future__ import annotations

import re
from itertools import dropwhile, takewhile
from typing import TypedDict

from ..parsing import json_text
from ..parsing.lines import Line, Scan, lines
from ..parsing.parsed import Parsed, UnparsedLine


class Response(TypedDict):
    """A summary of an HTTP response."""

    status: int | None  # None if the text is not an HTTP response
    server: str | None  # the Server header
    body: str | None  # the body's type: json, html, text or none; None if the headers are incomplete


_STATUS = re.compile(r"HTTP/[0-9](?:\.[0-9])? ([0-9]{3})(?: (.*))?")
_HEADER = re.compile(r"([!#$%&'*+.^_`|~0-9A-Za-z\-]{1,100})[ \t]*:[ \t]*(.*)")
_EMPTY_LINE = re.compile(r"\n\r*\n")
_CHUNK = re.compile(r"[0-9a-fA-F]{1,8}(?:;.*)?")


def parse(text: str) -> Parsed[Response]:
    """Parse a raw HTTP response into its status code, Server header and body type.

    The result is partial if the text ends inside the headers.
    """
    scan = Scan(text)
    response = Response(status=None, server=None, body=None)
    message = _skip_leading_blank_lines(lines(text))
    status = _STATUS.fullmatch(message[0].text.rstrip()) if message else None
    if status is None:
        return scan.result(response, understood=False)
    header_lines = list(takewhile(_is_in_header, message[1:]))
    headers = _read_headers(header_lines, scan)
    response["status"] = int(status.group(1))
    response["server"] = headers.get("server")
    rest = message[1 + len(header_lines) :]
    headers_end_with_empty_line = bool(rest) and not rest[0].text
    if not headers_end_with_empty_line:
        return scan.result(response, understood=True, incomplete=True)
    response["body"] = _classify_body(rest[1:], headers, scan)
    return scan.result(response, understood=True)


def split(text: str) -> tuple[int | None, str, int]:
    """Split a raw HTTP response into (status code, raw body, number of the body's first line, counted from 1).

    A text that is not an HTTP response gives (None, text, 1).
    """
    status = _STATUS.match(text[:300])
    if status is None:
        return None, text, 1
    empty_line = _EMPTY_LINE.search(text)
    body_start = empty_line.end() if empty_line else len(text)
    head_lines = text.count("\n", 0, body_start - 1) + 1
    return int(status.group(1)), text[body_start:], head_lines + 1


def _skip_leading_blank_lines(message: list[Line]) -> list[Line]:
    return list(dropwhile(lambda line: not line.text.strip(), message))


def _is_in_header(line: Line) -> bool:
    """Return whether a line is neither truncated nor the empty line that ends the HTTP headers."""
    return bool(line.text) and line.terminated


def _read_headers(header_lines: list[Line], scan: Scan) -> dict[str, str]:
    """Return the first value of each HTTP header by lower-case name, and report malformed lines to `scan`.

    Indented lines continue the previous header's value, and are skipped.
    """
    headers: dict[str, str] = {}
    for line in header_lines:
        header = _HEADER.fullmatch(line.text)
        if header:
            name, value = header.groups()
            headers.setdefault(name.lower(), value.strip())
            continue
        continues_previous_header = bool(headers) and line.text[0] in " \t"
        if not continues_previous_header:
            scan.reject(line)
    return headers


def _body_text(body_lines: list[Line], headers: dict[str, str]) -> str:
    """Join the body's lines, leaving out the first chunk's size line if the transfer encoding is chunked."""
    is_chunked = headers.get("transfer-encoding", "").lower() == "chunked"
    if is_chunked and body_lines and _CHUNK.fullmatch(body_lines[0].text.strip()):
        body_lines = body_lines[1:]
    return "\n".join(line.text for line in body_lines).strip()


def _classify_body(body_lines: list[Line], headers: dict[str, str], scan: Scan) -> str:
    """Return the type of an HTTP body: "json", "html", "text" or "none".

    A body is JSON if it starts with "{" or "[", and either its Content-Type says so or one of its members can be parsed. Invalid parts of a
    JSON body are added to `scan` as unparsed lines, numbered from the start of the response.
    """
    body = _body_text(body_lines, headers)
    if not body:
        return "none"
    content_type = headers.get("content-type", "").lower()
    if body[0] in "{[" and ("json" in content_type or json_text.is_json(body)):
        unparsed = json_text.unreadable(body)
        lines_before = _skip_leading_blank_lines(body_lines)[0].number - 1
        scan.unparsed += [UnparsedLine(lines_before + position.line, position.column, position.text) for position in unparsed]
        return "json"
    return "html" if "html" in content_type or body.startswith("<") else "text"
