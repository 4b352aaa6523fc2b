# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the BGP table of Quagga and FRR, and the part of it that a neighbour is sent.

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
    """displayed_networks and displayed_paths are the daemon's own count below the table."""

    routes: list[Path]
    displayed_networks: int | None
    displayed_paths: int | None


# A locally originated network: weight 32768 and no next hop.
OWN_WEIGHT = 32768
# Some announce the default route in two halves.
_DEFAULTS = ("0.0.0.0/0", "0.0.0.0/1", "::/0")

_COLUMNS = re.compile(r" {2,12}Network +Next Hop +Metric +LocPrf +Weight +Path")
_OTHER = re.compile(
    r"(?:Status|Origin|Nexthop|RPKI validation) codes: .*|i internal, r RIB-failure, .*|h history, .*|.* = multipath,.*|BGP route .*"
    r"|Originating default network .*|Network .*Path|\s*r RIB-failure.*|(?:Route Distinguisher|Paths|Instance|For address family).*:?.*"
    r"|BGP table version is [0-9]+, local router ID is [0-9.]{7,15}(?:, .*)?|Default local pref [0-9]+, local AS [0-9.]{1,12}"
)
_FOOT = re.compile(
    r"(?:Displayed +([0-9]{1,12}) (?:out of [0-9]+ total prefixes?|routes and ([0-9]{1,12}) total paths).*"
    r"|Total number of prefixes ([0-9]{1,12}).*|Total number of prefixes \S+ advertised .*)"
)
# No such neighbour, no such table, an empty one.
_REFUSAL = re.compile(r"%? ?No (?:such neighbor|BGP process|BGP prefixes|neighbor)\b.*", re.IGNORECASE)
_EMPTY = re.compile(r"%? ?No BGP (?:prefixes|network)\b.*|No BGP prefixes displayed.*", re.IGNORECASE)

_ORIGINS = {"i": "igp", "e": "egp", "?": "incomplete"}
_STATUS_FIELD = re.compile(r"[ sdhurSRVIN*>=i]{2,12}")
_NETWORK = re.compile(r"([0-9]{1,3}(?:\.[0-9]{1,3}){3})(?:/([0-9]{1,2}))?|[0-9a-fA-F:.]{2,45}/[0-9]{1,3}")
_NEXT_HOP = re.compile(r"(?:[0-9a-fA-F:.]{2,45}|[A-Za-z0-9_.-]{1,64})(?:\([^()\s]{1,64}\))?(?:@[0-9]+)?<?")
_PATH = re.compile(r"(?:([0-9,{}() .]{1,2000}?) )?([ie?])")


def parse(text: str) -> Parsed[Table]:
    """``show ip bgp`` or ``show ip bgp neighbors A advertised-routes``. A table without its last lines is partial."""
    return _read_table(text, is_excerpt=False)


def parse_part(text: str) -> Parsed[Table]:
    """Parse an excerpt of ``show ip bgp``, whose footer counts more rows than it contains."""
    return _read_table(text, is_excerpt=True)


def parse_vtysh_rib_summary(text: str) -> Parsed[Routes]:
    """The default route, the locally originated networks and the size of ``show ip bgp``.

    A table with the whole Internet has 900,000 rows, so the collector keeps only the first ones, the router's own and the totals.
    The counts are the daemon's totals if it prints them, and otherwise those of the rows.
    """
    parsed = parse(text)
    paths = parsed.data["routes"]
    network_total = parsed.data["displayed_networks"]
    path_total = parsed.data["displayed_paths"]
    routes = Routes(
        networks=_count_networks(paths) if network_total is None else network_total,
        paths=len(paths) if path_total is None else path_total,
        complete=parsed.state == OK and path_total in (None, len(paths)),
        default=[path for path in paths if path["network"] in _DEFAULTS],
        own=[path for path in paths if path["weight"] == OWN_WEIGHT],
    )
    return Parsed(parsed.state, routes, parsed.unparsed, parsed.error)


def _network(text: str) -> str | None:
    """A network in CIDR notation, with the classful length if Quagga omits it. None if invalid."""
    if not _NETWORK.fullmatch(text):
        return None
    return text if "/" in text else f"{text}/{_classful_length(text)}"


def _classful_length(address: str) -> int:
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
    """Reads the rows below one heading."""

    def __init__(self, heading: str) -> None:
        self._network_start = heading.index("Network")
        self._metric_end = heading.index("Metric") + len("Metric")
        self._preference_end = heading.index("LocPrf") + len("LocPrf")
        self._weight_end = heading.index("Weight") + len("Weight")
        self._network = ""
        self._wrapped: _WrappedRow | None = None

    @property
    def is_inside_row(self) -> bool:
        """Whether the latest row continues on the next line."""
        return self._wrapped is not None

    def read(self, line: str) -> Path | None:
        """Return a route, or None if the row continues on the next line. Raises ValueError if it is not a row."""
        status = line[: self._network_start]
        if self._wrapped is not None:
            wrapped = self._wrapped
            self._wrapped = None
            if status.strip():
                raise ValueError("the rest of a row begins at its next hop")
            if wrapped.next_hop is None:
                return self._read_from_next_hop(wrapped.status, line, 0)
            return self._read_attributes(wrapped.status, wrapped.next_hop, line, 0)
        if not _STATUS_FIELD.fullmatch(status):
            raise ValueError("not a row")
        rest = line[self._network_start :]
        if rest.startswith(" "):
            if not self._network:
                raise ValueError("a path without a network")
            return self._read_from_next_hop(status, line, self._network_start)
        printed_network = rest.partition(" ")[0]
        network = _network(printed_network)
        if network is None:
            raise ValueError("not a network")
        self._network = network
        if printed_network == rest:
            self._wrapped = _WrappedRow(status)
            return None
        return self._read_from_next_hop(status, line, self._network_start + len(printed_network))

    def _read_from_next_hop(self, status: str, line: str, offset: int) -> Path | None:
        next_hop, *attributes = line[offset:].split(None, 1)
        if not _NEXT_HOP.fullmatch(next_hop):
            raise ValueError("not a next hop")
        if not attributes:
            self._wrapped = _WrappedRow(status, next_hop)
            return None
        return self._read_attributes(status, next_hop, line, line.index(next_hop, offset) + len(next_hop))

    def _read_attributes(self, status: str, next_hop: str, line: str, offset: int) -> Path:
        """Read the columns after the next hop."""
        # Each number ends below the end of its heading. Only a preference can be too long for its column (%10u, %7u, %7u): it follows
        # the metric without a blank then, and moves the weight.
        metric_end = max(offset, self._metric_end)
        preference_end = _end_of_number(line, max(metric_end, self._preference_end))
        weight_end = self._weight_end + preference_end - self._preference_end
        path = _PATH.fullmatch(line[weight_end:].strip())
        if path is None:
            raise ValueError("not a path")
        as_path, origin = path.groups("")
        return Path(
            network=self._network,
            valid="*" in status,
            best=">" in status,
            multipath="=" in status,
            # RPKI's I (invalid) comes before the other flags, and i comes last.
            internal=status.rstrip().endswith("i"),
            dampened="d" in status or "h" in status,  # damped, or withdrawn and kept as history
            next_hop=next_hop.partition("(")[0].partition("@")[0].rstrip("<"),
            metric=_number(line[offset:metric_end]),
            local_preference=_number(line[metric_end:preference_end]),
            weight=_number(line[preference_end:weight_end]),
            as_path=as_path.strip(),
            origin=_ORIGINS[origin],
        )


def _end_of_number(line: str, offset: int) -> int:
    """Move an offset that lies inside a number to its end."""
    while offset < len(line) and line[offset - 1 : offset + 1].isdigit():
        offset += 1
    return offset


def _number(column: str) -> int | None:
    """The number in a column; None if it is empty. Raises ValueError for anything else."""
    column = column.strip()
    return numbers.integer(column) if column else None


class _TableReader:
    """Reads a table line by line."""

    def __init__(self, scan: Scan) -> None:
        self._scan = scan
        self.table = Table(routes=[], displayed_networks=None, displayed_paths=None)
        self.understood = False
        self.has_footer = False
        self.rows: _RowReader | None = None

    def read(self, line: Line) -> None:
        """Read one complete line that is not blank."""
        text = line.text.rstrip()
        if self.rows is not None and (self.rows.is_inside_row or text[0] in " *sdhurSRVIN=>"):
            if not self._read_row(self.rows, text) and not self._read_frame(text):
                self._scan.reject(line)
        elif not self._read_frame(text):
            self._read_error(line)

    def _read_row(self, rows: _RowReader, line: str) -> bool:
        try:
            route = rows.read(line)
        except ValueError:
            return False
        if route is not None:
            self.table["routes"].append(route)
        return True

    def _read_frame(self, line: str) -> bool:
        """Read a line above or below the rows. Returns False if it is not recognised."""
        stripped = line.strip()
        if _COLUMNS.fullmatch(line):
            self.rows = _RowReader(line)
        elif footer := _FOOT.fullmatch(stripped):
            displayed_networks, paths, total_networks = footer.groups()
            self._set_totals(optional_int(displayed_networks or total_networks), optional_int(paths))
        elif _EMPTY.fullmatch(stripped):
            self._set_totals(0, 0)
        elif not _OTHER.fullmatch(stripped):
            return False
        self.understood = True
        return True

    def _set_totals(self, networks: int | None, paths: int | None) -> None:
        self.has_footer = True
        self.table["displayed_networks"] = networks
        self.table["displayed_paths"] = paths

    def _read_error(self, line: Line) -> None:
        stripped = line.text.strip()
        if _REFUSAL.fullmatch(stripped) or ERROR.match(stripped):
            self._scan.note_error(stripped)
        else:
            self._scan.reject(line)


def _read_table(text: str, is_excerpt: bool) -> Parsed[Table]:
    scan = Scan(text)
    reader = _TableReader(scan)
    for line in lines(text):
        if not line.terminated:  # even if it is blank, because the heading and many rows start with spaces
            scan.truncated = True
        elif line.text.strip():
            reader.read(line)
    lacks_footer = reader.rows is not None and not reader.has_footer
    lacks_rows = not is_excerpt and _lacks_rows(reader.table)
    return scan.result(reader.table, reader.understood, incomplete=lacks_footer or lacks_rows)


def _lacks_rows(table: Table) -> bool:
    """Whether the daemon counted more than the text holds."""
    if table["displayed_paths"] in (None, len(table["routes"])):
        return False
    # For a filtered table (cidr-only, a neighbour's routes), FRR 8.4 counts all paths but only the networks shown, so compare those.
    return table["displayed_networks"] != _count_networks(table["routes"])


def _count_networks(routes: list[Path]) -> int:
    """The number of different networks."""
    return len({route["network"] for route in routes})
