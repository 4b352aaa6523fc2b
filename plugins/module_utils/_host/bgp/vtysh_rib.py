# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the BGP table of Quagga and FRR, and the routes that are advertised to a neighbour.

    BGP table version is 2, local router ID is 203.0.113.10, vrf id 0
       Network          Next Hop            Metric LocPrf Weight Path
    *> 0.0.0.0/0        203.0.113.1              0             0 64512 i
    *= 192.0.2.0/24     203.0.113.31             0             0 64513 i
    *>                  203.0.113.32             0             0 64513 i
    *> 198.51.100.128/25
                        0.0.0.0                  0         32768 i

    Displayed  3 routes and 4 total paths

A network is only printed in the row of its first path, and a long one wraps the row. Quagga omits classful prefix lengths (0.0.0.0,
10.0.0.0, 192.0.2.0), so they are added here.
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing import numbers
from ..parsing.lines import Line, Scan, lines
from ..parsing.numbers import optional_int
from ..parsing.parsed import OK, Parsed
from .model import Path, Routes
from .vtysh import ERROR


class Table(TypedDict):
    """A parsed BGP table. displayed_networks and displayed_paths are the totals in its footer, or None if not printed."""

    routes: list[Path]
    displayed_networks: int | None
    displayed_paths: int | None


# A locally originated network: weight 32768 and no next hop.
LOCAL_ORIGIN_WEIGHT = 32768
# Some peers announce the default route in two halves, so the first half counts as well.
_DEFAULT_ROUTES = ("0.0.0.0/0", "0.0.0.0/1", "::/0")

_COLUMN_HEADINGS = re.compile(r" {2,12}Network +Next Hop +Metric +LocPrf +Weight +Path")
_IGNORED_LINE = re.compile(
    r"(?:Status|Origin|Nexthop|RPKI validation) codes: .*|i internal, r RIB-failure, .*|h history, .*|.* = multipath,.*|BGP route .*"
    r"|Originating default network .*|Network .*Path|\s*r RIB-failure.*|(?:Route Distinguisher|Paths|Instance|For address family).*:?.*"
    r"|BGP table version is [0-9]+, local router ID is [0-9.]{7,15}(?:, .*)?|Default local pref [0-9]+, local AS [0-9.]{1,12}"
)
_FOOTER = re.compile(
    r"(?:Displayed +([0-9]{1,12}) (?:out of [0-9]+ total prefixes?|routes and ([0-9]{1,12}) total paths).*"
    r"|Total number of prefixes ([0-9]{1,12}).*|Total number of prefixes \S+ advertised .*)"
)
# The daemon's messages for an unknown neighbour, a missing table and an empty table.
_REFUSAL = re.compile(r"%? ?No (?:such neighbor|BGP process|BGP prefixes|neighbor)\b.*", re.IGNORECASE)
_EMPTY_TABLE = re.compile(r"%? ?No BGP (?:prefixes|network)\b.*|No BGP prefixes displayed.*", re.IGNORECASE)

_ORIGINS = {"i": "igp", "e": "egp", "?": "incomplete"}
_ROW_START_CHARACTERS = " *sdhurSRVIN=>"  # a space or a status code
_STATUS_FIELD = re.compile(r"[ sdhurSRVIN*>=i]{2,12}")
_NETWORK = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){3})(?:/([0-9]{1,2}))?|[0-9a-fA-F:.]{2,45}/[0-9]{1,3}")
_NEXT_HOP = re.compile(r"(?:[0-9a-fA-F:.]{2,45}|[A-Za-z0-9_.-]{1,64})(?:\([^()\s]{1,64}\))?(?:@[0-9]+)?<?")
_PATH = re.compile(r"(?:([0-9,{}() .]{1,2000}?) )?([ie?])")


def parse(text: str) -> Parsed[Table]:
    """Parse the output of ``show ip bgp`` or ``show ip bgp neighbors ADDRESS advertised-routes``.

    The result is partial if the footer is missing, or its totals show that rows are missing.
    """
    return _read_table(text, is_excerpt=False)


def parse_part(text: str) -> Parsed[Table]:
    """Parse an excerpt of ``show ip bgp``, whose footer counts more rows than it contains."""
    return _read_table(text, is_excerpt=True)


def parse_vtysh_rib_summary(text: str) -> Parsed[Routes]:
    """Summarise ``show ip bgp`` as its paths, its default routes, its locally originated networks and the size of the table.

    A table with the whole Internet has 900,000 rows, so the collector keeps only the first ones, the router's own and the totals.
    The counts are the daemon's totals if it prints them, and otherwise the rows are counted.
    """
    parsed = parse(text)
    paths = parsed.data["routes"]
    network_total = parsed.data["displayed_networks"]
    path_total = parsed.data["displayed_paths"]
    routes = Routes(
        networks=_count_networks(paths) if network_total is None else network_total,
        paths=len(paths) if path_total is None else path_total,
        complete=parsed.state == OK and path_total in (None, len(paths)),
        default=[path for path in paths if path["network"] in _DEFAULT_ROUTES],
        own=[path for path in paths if path["weight"] == LOCAL_ORIGIN_WEIGHT],
        table=paths,
    )
    return Parsed(parsed.state, routes, parsed.unparsed, parsed.error)


def _parse_network(text: str) -> str | None:
    """Return a network in CIDR notation, adding the classful prefix length that Quagga omits, or None if the text is invalid."""
    if not _NETWORK.fullmatch(text):
        return None
    return text if "/" in text else f"{text}/{_classful_length(text)}"


def _classful_length(address: str) -> int:
    """Return the prefix length of an IPv4 address's class (A, B or C), or 0 for the default route."""
    if address == "0.0.0.0":
        return 0
    first_octet = int(address.partition(".")[0])
    if first_octet < 128:
        return 8
    return 16 if first_octet < 192 else 24


class _WrappedRow(NamedTuple):
    """The start of a row that continues on the next line."""

    status: str
    next_hop: str | None = None


class _RowReader:
    """A parser for the rows of a BGP table."""

    def __init__(self, heading: str) -> None:
        """Take the positions of the columns from the table's heading line."""
        self._network_start = heading.index("Network")
        self._metric_end = heading.index("Metric") + len("Metric")
        self._preference_end = heading.index("LocPrf") + len("LocPrf")
        self._weight_end = heading.index("Weight") + len("Weight")
        self._current_network = ""
        self._unfinished_row: _WrappedRow | None = None

    @property
    def is_inside_row(self) -> bool:
        """Whether the latest row continues on the next line."""
        return self._unfinished_row is not None

    def read(self, line: str) -> Path | None:
        """Parse one line of the BGP table into a path, or return None if the row continues on the next line.

        A row wraps after a long network or next hop. A row with an empty Network column is another path to the previous network.

        Raises:
            ValueError: The line is not a row, or not the expected continuation of one.
        """
        status = line[: self._network_start]
        if self._unfinished_row is not None:
            wrapped = self._unfinished_row
            self._unfinished_row = None
            if status.strip():
                raise ValueError("the rest of a row begins at its next hop")
            if wrapped.next_hop is None:
                return self._read_from_next_hop(wrapped.status, line, offset=0)
            return self._read_attributes(wrapped.status, wrapped.next_hop, line, offset=0)
        if not _STATUS_FIELD.fullmatch(status):
            raise ValueError("not a row")
        rest = line[self._network_start :]
        if rest.startswith(" "):
            if not self._current_network:
                raise ValueError("a path without a network")
            return self._read_from_next_hop(status, line, self._network_start)
        printed_network = rest.partition(" ")[0]
        network = _parse_network(printed_network)
        if network is None:
            raise ValueError("not a network")
        self._current_network = network
        if printed_network == rest:
            self._unfinished_row = _WrappedRow(status)
            return None
        return self._read_from_next_hop(status, line, self._network_start + len(printed_network))

    def _read_from_next_hop(self, status: str, line: str, offset: int) -> Path | None:
        """Parse a BGP table row from its next hop onwards, or return None if the row wraps after the next hop.

        Args:
            status: The row's status codes, such as "*>".
            offset: The position in the line from which to look for the next hop.

        Raises:
            ValueError: The rest of the line is malformed.
        """
        next_hop, *attributes = line[offset:].split(None, 1)
        if not _NEXT_HOP.fullmatch(next_hop):
            raise ValueError("not a next hop")
        if not attributes:
            self._unfinished_row = _WrappedRow(status, next_hop)
            return None
        return self._read_attributes(status, next_hop, line, line.index(next_hop, offset) + len(next_hop))

    def _read_attributes(self, status: str, next_hop: str, line: str, offset: int) -> Path:
        """Parse the metric, local preference, weight, AS path and origin of a BGP table row, and return the complete path.

        Args:
            status: The row's status codes, such as "*>".
            next_hop: The next hop as printed. Suffixes that start with "(", "@" or "<" are removed.
            offset: The position in the line just after the next hop; 0 if the next hop was on the previous line.

        Raises:
            ValueError: A column is malformed.
        """
        # The numbers are right-aligned below their headings (%10u, %7u, %7u). Only the local preference can overflow its column. It then
        # follows the metric without a space, and pushes the weight to the right.
        metric_end = max(offset, self._metric_end)
        preference_end = _end_of_number(line, max(metric_end, self._preference_end))
        weight_end = self._weight_end + preference_end - self._preference_end
        path = _PATH.fullmatch(line[weight_end:].strip())
        if path is None:
            raise ValueError("not a path")
        as_path, origin = path.groups("")
        return Path(
            network=self._current_network,
            valid="*" in status,
            best=">" in status,
            multipath="=" in status,
            # "i" (learned by iBGP) is always the last status code. An upper-case "I" is RPKI's "invalid".
            internal=status.rstrip().endswith("i"),
            dampened="d" in status or "h" in status,  # damped, or withdrawn and kept as history
            next_hop=next_hop.partition("(")[0].partition("@")[0].rstrip("<"),
            metric=_parse_number(line[offset:metric_end]),
            local_preference=_parse_number(line[metric_end:preference_end]),
            weight=_parse_number(line[preference_end:weight_end]),
            as_path=as_path.strip(),
            origin=_ORIGINS[origin],
        )


def _end_of_number(line: str, offset: int) -> int:
    """Return the offset just after the number that `offset` would split, or `offset` itself if it splits no number."""
    while offset < len(line) and line[offset - 1 : offset + 1].isdigit():
        offset += 1
    return offset


def _parse_number(column: str) -> int | None:
    """Return the integer in a table cell or None if the cell is blank, and raise ValueError for anything else."""
    column = column.strip()
    return numbers.integer(column) if column else None


class _TableReader:
    """The parser's state, which builds a BGP table line by line."""

    def __init__(self, scan: Scan) -> None:
        self._scan = scan
        self.table = Table(routes=[], displayed_networks=None, displayed_paths=None)
        self.understood = False
        self.has_footer = False
        self.row_reader: _RowReader | None = None

    def read(self, line: Line) -> None:
        """Read one complete, non-blank line of a BGP table as a row, a header or footer line, or an error.

        Rows are only expected after the column headings. A legend can start like a row, so a line that cannot be parsed as a row is then
        tried as a header or footer line.
        """
        text = line.text.rstrip()
        if self.row_reader is not None and (self.row_reader.is_inside_row or text[0] in _ROW_START_CHARACTERS):
            if not self._read_row(self.row_reader, text) and not self._read_header_or_footer(text):
                self._scan.reject(line)
        elif not self._read_header_or_footer(text):
            self._read_error(line)

    def _read_row(self, row_reader: _RowReader, line: str) -> bool:
        """Return whether the line is a row or part of one, and add its path to the table once the row is complete."""
        try:
            route = row_reader.read(line)
        except ValueError:
            return False
        if route is not None:
            self.table["routes"].append(route)
        return True

    def _read_header_or_footer(self, line: str) -> bool:
        """Read the column headings, the totals, the notice of an empty table or a legend, and return whether the line is one of these."""
        stripped = line.strip()
        if _COLUMN_HEADINGS.fullmatch(line):
            self.row_reader = _RowReader(line)
        elif footer := _FOOTER.fullmatch(stripped):
            displayed_networks, paths, total_networks = footer.groups()
            self._set_totals(optional_int(displayed_networks or total_networks), optional_int(paths))
        elif _EMPTY_TABLE.fullmatch(stripped):
            self._set_totals(networks=0, paths=0)
        elif not _IGNORED_LINE.fullmatch(stripped):
            return False
        self.understood = True
        return True

    def _set_totals(self, networks: int | None, paths: int | None) -> None:
        """Store the numbers of networks and paths that the table's footer reports."""
        self.has_footer = True
        self.table["displayed_networks"] = networks
        self.table["displayed_paths"] = paths

    def _read_error(self, line: Line) -> None:
        """Record the line as an error message of vtysh or bgpd if it is one, and otherwise as unparsed."""
        stripped = line.text.strip()
        if _REFUSAL.fullmatch(stripped) or ERROR.match(stripped):
            self._scan.note_error(stripped)
        else:
            self._scan.reject(line)


def _read_table(text: str, is_excerpt: bool) -> Parsed[Table]:
    """Parse a BGP table, and mark the result as partial if its footer or some of its rows are missing.

    Args:
        is_excerpt: True if rows were left out on purpose, so that they need not add up to the footer's totals.
    """
    scan = Scan(text)
    reader = _TableReader(scan)
    for line in lines(text):
        if not line.terminated:  # even if it is blank, because the heading and many rows start with spaces
            scan.truncated = True
        elif line.text.strip():
            reader.read(line)
    has_column_headings = reader.row_reader is not None
    lacks_footer = has_column_headings and not reader.has_footer
    lacks_rows = not is_excerpt and _lacks_rows(reader.table)
    return scan.result(reader.table, reader.understood, incomplete=lacks_footer or lacks_rows)


def _lacks_rows(table: Table) -> bool:
    """Return whether the totals in the table's footer show that rows are missing."""
    if table["displayed_paths"] in (None, len(table["routes"])):
        return False
    # For a filtered table (cidr-only, a neighbour's routes), FRR 8.4 counts all paths but only the networks shown, so compare those.
    return table["displayed_networks"] != _count_networks(table["routes"])


def _count_networks(routes: list[Path]) -> int:
    """Count the distinct networks that the paths lead to."""
    return len({route["network"] for route in routes})
