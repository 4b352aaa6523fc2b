# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise a BGP table of any size: the default route, locally originated networks, and counts.

A gateway with the whole Internet in its table has 900,000 rows. `parse` reads small tables row by row (vtysh_rib), and
counts the rows of large ones without looking at them: only those of interest are read. `summarise` does so over the
pieces of a stream, in bounded memory.
"""

from __future__ import annotations

import re
from typing import Iterable, TypedDict

from ..parsing.lines import Line, strip_ansi
from ..parsing.parsed import NOT_UNDERSTOOD, OK, PARTIAL, TOOL_ERROR, Parsed
from . import vtysh_rib
from .vtysh_rib import OWN_WEIGHT, Reader, Route, Table


class Summary(TypedDict):
    """`networks` and `paths` are the daemon's own totals if it prints them, otherwise our counts."""

    software: str | None
    router_id: str | None
    local_as: int | None
    networks: int | None
    paths: int | None
    best: int  # paths in use that were seen
    default: list[Route]  # paths to 0.0.0.0/0 or ::/0, or to the first half of it
    own: list[Route]  # networks that this router itself originates
    complete: bool  # the table came to its end, and no row is missing


# Some announce the default route in two halves.
_DEFAULTS = ("0.0.0.0/0", "0.0.0.0/1", "::/0")
# Above this size rows are counted and not read.
_MAX_PARSED_LENGTH = 200_000
# Rows that are read at the beginning: the default route is the first of a table, and hardly has more paths.
_PARSED_ROWS = 500
# The rest of a row whose network was too long for its column; without its line end it is the row of a path that is not valid.
_CONTINUATION = "\n" + " " * 20
_OWN_MARK = f" {OWN_WEIGHT} "
_ROW_WITH_NETWORK = re.compile(r"[ *>=sdhurSRVINi]{2,12}[0-9a-fA-F]")
_TAIL_LENGTH = 4096
_FOOT = re.compile(r"\n[ \r]*\n *(?:Displayed|Total number) [^\n]*\n[\s]*\Z")


def parse(text: str) -> Parsed[Summary]:
    """``show ip bgp`` and similar tables."""
    if len(text) > _MAX_PARSED_LENGTH and not text.lstrip().startswith("{"):
        return summarise([text])
    parsed = vtysh_rib.parse(text)
    table = parsed.data
    summary = _summary(table, table["routes"], path_count=len(table["routes"]), has_end=parsed.state == OK)
    if parsed.state in (NOT_UNDERSTOOD, TOOL_ERROR):
        summary["networks"] = summary["paths"] = None
    elif summary["networks"] is None:
        summary["networks"] = vtysh_rib.count_networks(table["routes"])
    return Parsed(parsed.state, summary, parsed.unread, parsed.error)


def _summary(table: Table, leading_routes: list[Route], path_count: int, has_end: bool) -> Summary:
    """Summarise a table of `path_count` rows, of which at least the leading ones and the locally originated ones were parsed."""
    displayed_paths = table["displayed_paths"]
    return Summary(
        software=table["software"],
        router_id=table["router_id"],
        local_as=table["local_as"],
        networks=table["displayed_networks"],
        paths=path_count if displayed_paths is None else displayed_paths,
        best=sum(route["best"] for route in leading_routes),
        default=[route for route in leading_routes if route["network"] in _DEFAULTS],
        own=[route for route in table["routes"] if route["weight"] == OWN_WEIGHT],
        complete=has_end and displayed_paths in (None, path_count),
    )


class _Counter:
    """Counts the rows in blocks of complete lines, and keeps those of locally originated networks."""

    def __init__(self) -> None:
        self.rows = 0
        self.best = 0
        self.own_lines: list[str] = []
        self._last_network_row = ""  # of the previous blocks

    def count(self, block: str) -> None:
        """Count a block of complete lines."""
        text = "\n" + block
        self.rows += block.count("\n") - text.count(_CONTINUATION)
        self.best += block.count("*>")
        mark = text.find(_OWN_MARK)
        while mark >= 0:
            row_start = text.rfind("\n", 0, mark) + 1
            row_end = text.find("\n", mark)
            row = text[row_start:row_end]
            if not _ROW_WITH_NETWORK.match(row):
                self.own_lines.append(self._network_row_before(text, row_start))
            self.own_lines.append(row)
            mark = text.find(_OWN_MARK, row_end)
        self._remember_last_network_row(text)

    def _network_row_before(self, text: str, row_start: int) -> str:
        while row_start > 0:
            row_end = row_start - 1
            row_start = text.rfind("\n", 0, row_end) + 1
            if _ROW_WITH_NETWORK.match(text, row_start, row_end):
                return text[row_start:row_end]
        return self._last_network_row

    def _remember_last_network_row(self, text: str) -> None:
        for line in reversed(text[-_TAIL_LENGTH:].split("\n")[1:]):
            if _ROW_WITH_NETWORK.match(line):
                self._last_network_row = line
                return


def summarise(pieces: Iterable[str]) -> Parsed[Summary]:
    """Summarise a table in one pass and bounded memory. Chunks may split lines, and must not contain ANSI codes."""
    reader = Reader()
    counter = _Counter()
    partial_line = ""
    tail = ""
    line_number = 0
    for piece in pieces:
        text = partial_line + piece
        block_end = text.rfind("\n") + 1
        block = text[:block_end]
        partial_line = text[block_end:]
        offset = 0
        while offset < len(block) and _wants_more_rows(reader):
            line_end = block.find("\n", offset)
            line_number += 1
            reader.read(Line(line_number, strip_ansi(block[offset:line_end]).rstrip("\r"), True))
            offset = line_end + 1
        if offset < len(block):
            counter.count(block[offset:])
        tail = (tail + block[-_TAIL_LENGTH:])[-_TAIL_LENGTH:]
    return _combine(reader, counter, tail, truncated=bool(partial_line.strip()))


def _wants_more_rows(reader: Reader) -> bool:
    return reader.rows is None or reader.rows.is_inside_row or len(reader.table["routes"]) < _PARSED_ROWS


def _combine(reader: Reader, counter: _Counter, tail: str, truncated: bool) -> Parsed[Summary]:
    """Parse the footer and the rows that the counter kept, and add its counts to the rows that were parsed."""
    leading_routes = list(reader.table["routes"])
    path_count = len(leading_routes) + counter.rows
    footer = _FOOT.search(tail)
    if footer and not reader.has_footer:
        # Its lines were counted as rows.
        path_count -= footer.group().count("\n") - 1
        reader.read(Line(0, footer.group().strip(), True))
    for line in counter.own_lines:
        reader.read(Line(0, line, True))
    summary = _summary(reader.table, leading_routes, path_count, has_end=reader.has_footer and not truncated)
    summary["best"] += counter.best
    return Parsed(_state(reader, summary), summary, reader.unread[:100], reader.error)


def _state(reader: Reader, summary: Summary) -> str:
    if summary["complete"] and not reader.unread:
        return OK
    if reader.rows is not None:
        return PARTIAL
    return TOOL_ERROR if reader.error else NOT_UNDERSTOOD
