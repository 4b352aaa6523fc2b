# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read an HTTP response as it came over the wire."""

from __future__ import annotations

import re
from itertools import dropwhile, takewhile
from typing import TypedDict

from ..parsing import json_text
from ..parsing.lines import Line, Scan, lines
from ..parsing.parsed import Parsed, UnparsedLine


class Response(TypedDict):
    status: int | None  # None: this is no HTTP response
    server: str | None
    body: str | None  # json, html, text or none; None: the headers are incomplete


_STATUS = re.compile(r"HTTP/[0-9](?:\.[0-9])? ([0-9]{3})(?: (.*))?")
_HEADER = re.compile(r"([!#$%&'*+.^_`|~0-9A-Za-z\-]{1,100})[ \t]*:[ \t]*(.*)")
_EMPTY_LINE = re.compile(r"\n\r*\n")
_CHUNK = re.compile(r"[0-9a-fA-F]{1,8}(?:;.*)?")


def parse(text: str) -> Parsed[Response]:
    """A body counts as JSON if it begins like JSON, and either its header says so or one of its members can be read."""
    scan = Scan(text)
    response = Response(status=None, server=None, body=None)
    message = _skip_blank_lines(lines(text))
    status = _STATUS.fullmatch(message[0].text.rstrip()) if message else None
    if status is None:
        return scan.result(response, understood=False)
    header_lines = list(takewhile(_is_in_header, message[1:]))
    headers = _read_headers(header_lines, scan)
    response["status"] = int(status.group(1))
    response["server"] = headers.get("server")
    rest = message[1 + len(header_lines) :]
    # An empty line ends the headers.
    if not rest or rest[0].text:
        return scan.result(response, understood=True, incomplete=True)
    response["body"] = _read_body(rest[1:], headers, scan)
    return scan.result(response, understood=True)


def split(text: str) -> tuple[int | None, str, int]:
    """Split a response into (status, raw body, the body's first line number). Returns (None, text, 1) if it is not HTTP."""
    status = _STATUS.match(text[:300])
    if status is None:
        return None, text, 1
    empty_line = _EMPTY_LINE.search(text)
    body_start = empty_line.end() if empty_line else len(text)
    head_lines = text.count("\n", 0, body_start - 1) + 1
    return int(status.group(1)), text[body_start:], head_lines + 1


def _skip_blank_lines(message: list[Line]) -> list[Line]:
    return list(dropwhile(lambda line: not line.text.strip(), message))


def _is_in_header(line: Line) -> bool:
    return bool(line.text) and line.terminated


def _read_headers(header_lines: list[Line], scan: Scan) -> dict[str, str]:
    """The first value of each header, by its name in lower case. Indented lines continue a value and are skipped."""
    headers: dict[str, str] = {}
    for line in header_lines:
        header = _HEADER.fullmatch(line.text)
        if header:
            name, value = header.groups()
            headers.setdefault(name.lower(), value.strip())
        elif not headers or line.text[0] not in " \t":
            scan.reject(line)
    return headers


def _body_text(body_lines: list[Line], headers: dict[str, str]) -> str:
    """The body without the size of its first chunk."""
    is_chunked = headers.get("transfer-encoding", "").lower() == "chunked"
    if is_chunked and body_lines and _CHUNK.fullmatch(body_lines[0].text.strip()):
        body_lines = body_lines[1:]
    return "\n".join(line.text for line in body_lines).strip()


def _read_body(body_lines: list[Line], headers: dict[str, str], scan: Scan) -> str:
    """Return the body's type. The parts of a JSON body that do not parse are counted as unread."""
    body = _body_text(body_lines, headers)
    if not body:
        return "none"
    content_type = headers.get("content-type", "").lower()
    if body[0] in "{[" and ("json" in content_type or json_text.is_json(body)):
        unparsed = json_text.unreadable(body)
        lines_before = _skip_blank_lines(body_lines)[0].number - 1
        scan.unparsed += [UnparsedLine(lines_before + position.line, position.column, position.text) for position in unparsed]
        return "json"
    return "html" if "html" in content_type or body.startswith("<") else "text"
