# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the results of an *_info module as one table for all hosts.

The table is only a summary; the module's result has everything.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from msgspec import Struct
from rich.cells import cell_len, set_cell_size

from ..model import duration
from ..texts.plain import hosts, natural_order, plain, value_text
from . import info_rows
from .info_rows import Listing

Result = info_rows.Result


class Table(Struct, frozen=True):
    """The layout of a module's table.

    Attributes:
        rows: Space-separated dotted paths into the result, such as "bgp.routers.peers". Each entry found there becomes a row.
        columns: Space-separated dotted paths of the values to show, within such an entry or one that encloses it.
        prepare: Adds the values that the columns need to a result.
        listing: Returns a host's part of a second table, whose rows may be too many to show.
    """

    rows: str
    columns: str
    prepare: Callable[[Result], Result] = dict
    listing: Callable[[Result], Listing] | None = None


_EXPOSURE = Table("matrix", "service public restricted")  # its rows are computed from the matrix
_MAX_SERVICES = 10

# The layouts by module name. If a module has several, the keys in its result select one.
TABLES: Mapping[str, Sequence[Table]] = {
    "bgp_info": [
        Table(
            "bgp.routers.peers", "namespace address remote_as state uptime_s prefixes_received prefixes_sent", listing=info_rows.bgp_paths
        )
    ],
    "cassandra_info": [Table("cassandra.ring", "running native_answers address up state datacenter rack")],
    "datapath_info": [Table("datapath.ports", "flows lost number name rx_packets tx_packets rx_dropped tx_dropped")],
    "firewall_info": [
        Table(
            "firewall.chains firewall.rules firewall.nftables.chains firewall.nftables.rules",
            "name policy packets text",
            prepare=info_rows.with_note_on_no_rules,
        )
    ],
    "flows_info": [Table("dump", "flows complete packets never_used matched unknown_flows note", listing=info_rows.matching_flows)],
    "host_bindings_info": [Table("bindings", "interface port link_exists link_up in_datapath")],
    "nsdb_info": [Table("nsdb.zookeeper nsdb.cassandra", "zookeeper_sessions server result")],
    "ping_info": [
        Table(
            "probes.ping probes.ping_full_size",
            "peer payload_bytes sent received rtt_avg_ms path_mtu error",
            prepare=info_rows.with_peer_names,
        )
    ],
    "reachability_info": [
        Table("questions.answers", "source to service verdict summary"),
        _EXPOSURE,
    ],
    "topology_info": [Table("topology", "origin.source hosts zones routers bridges ports chains broken")],
    "tunnel_zone_info": [Table("tunnel_zones.members", "name type host address alive")],
    "zookeeper_info": [Table("zookeeper", "running serving mode version zxid outstanding connections followers_synced")],
}

# In any other column, null means that the value is not known.
_COLUMNS_WHERE_NULL_IS_EMPTY = ("error", "namespace", "note", "path_mtu", "policy")


def table_for(module: str, result: Result) -> Table | None:
    """Return the layout for a module's result, or None if the module has none, or if no_log or a loop has reshaped the result."""
    for table in TABLES.get(module, ()):
        top_level_key = table.rows.partition(".")[0]
        if top_level_key in result:
            return table
    return None


def render(table: Table, results: Mapping[str, Result]) -> str:
    """Render module results, keyed by host, as an aligned table followed by the reasons for any missing values.

    A host without entries still gets a row.
    """
    if table == _EXPOSURE:
        # All hosts of a cloud read the same topology, so equal summaries are printed once.
        summaries = dict.fromkeys("\n".join(_exposure_lines(results[host]["matrix"])) for host in natural_order(results))
        return "\n".join([*summaries, *_gaps(results)])
    columns = table.columns.split()
    rows = [["queried", *map(_heading, columns)]]
    notes = []
    for host in natural_order(results):
        result = table.prepare(results[host])
        if "instead_of_rows" in result:
            notes.append(f"{plain(host)}: {result['instead_of_rows']}")
            continue
        for entry in _entries_or_parent(result, table.rows.split(), unknown_cells=dict.fromkeys(columns)):
            cells = [_cell(_value(entry, column), column) for column in columns]
            rows.append([plain(host), *cells])
    listings = {host: table.listing(results[host]) for host in natural_order(results)} if table.listing else {}
    return "\n".join([*_aligned(rows if len(rows) > 1 else []), *notes, *_listing_lines(listings), *_gaps(results)])


def _listing_lines(listings: Mapping[str, Listing]) -> Iterator[str]:
    """Yield a blank line and the table of all hosts' listings, and say how many rows each has left out. Yield nothing without rows."""
    shown = [{"queried": host, **row} for host, listing in listings.items() for row in listing.rows]
    if shown:
        yield ""
        yield from _aligned([list(map(_heading, shown[0])), *([_cell(value, column) for column, value in row.items()] for row in shown)])
    for host, listing in listings.items():
        if listing.note:
            yield f"{plain(host)}: {listing.note}"


def _exposure_lines(matrix: Result) -> Iterator[str]:
    """Yield how many VMs the internet reaches, and a table of the first few services."""
    # The callback imports this module in every run, and should not load the simulator each time.
    from ..reachability.exposure import exposure_of, vm_list  # noqa: PLC0415

    exposure = exposure_of(matrix)
    yield exposure.headline
    empty = "-" if exposure.is_complete else "?"
    rows = [[row.label, vm_list(row.public) or empty, vm_list(row.restricted) or empty] for row in exposure.services[:_MAX_SERVICES]]
    if rows:
        yield from _aligned([["service", "open to anyone", "restricted"], *rows])
    if exposure.service_count > len(rows):
        yield f"… and {exposure.service_count - len(rows):,} more"


def _entries_or_parent(result: Result, paths: Sequence[str], unknown_cells: Result) -> list[Result]:
    """Return the entries at these dotted paths of a module's result, falling back to the parents of the first path.

    For example, if there are no "bgp.routers.peers", each of "bgp.routers" gets a row, so that the host does not vanish from the table.

    Args:
        unknown_cells: None for each column. It fills a parent's missing columns if the list was unreadable (None) rather than empty.
    """
    entries = [entry for path in paths for entry in _entries(result, path.split("."))]
    if entries:
        return entries
    parent_path, _dot, list_name = paths[0].rpartition(".")
    parents = _entries_or_parent(result, [parent_path], unknown_cells) if parent_path else [{list_name: result.get(list_name)}]
    rows: list[Result] = []
    for parent in parents:
        is_list_unreadable = _value(parent, list_name) is None
        rows.append({**unknown_cells, **parent} if is_list_unreadable else parent)
    return rows


def _entries(parent: Result, path: Sequence[str]) -> Iterator[Result]:
    """Yield the dicts found by following the keys in `path` through nested dicts and lists, each with its ancestors' scalar fields."""
    if not path:
        yield parent
        return
    value = parent.get(path[0])
    inherited = {name: field for name, field in parent.items() if not isinstance(field, (list, Mapping))}
    children = value if isinstance(value, list) else [value]
    for child in children:
        if isinstance(child, Mapping):
            yield from _entries({**inherited, **child}, path[1:])


def _value(entry: Result, column: str) -> Any:
    """Look up a column's dotted path in an entry, returning "" if the last key is absent, or None if its parent is not a mapping."""
    value: Any = entry
    for name in column.split("."):
        value = value.get(name, "") if isinstance(value, Mapping) else None
    return value


def _heading(column: str) -> str:
    """Turn a column's path into its heading: "origin.source" gives "source", and "uptime_s" gives "uptime"."""
    return column.rpartition(".")[2].removesuffix("_s").replace("_", " ")


def _cell(value: Any, column: str) -> str:
    """Format a value for a table cell: "?" if unknown, "-" if empty, a list as its length, and seconds ("_s") as a duration."""
    if value is None and column not in _COLUMNS_WHERE_NULL_IS_EMPTY:
        return "?"
    if value is None or value == "":
        return "-"
    if isinstance(value, bool):
        return value_text(value)
    if isinstance(value, list):
        return str(len(value))
    return duration(value) if column.endswith("_s") else plain(value)


def _aligned(rows: Sequence[Sequence[str]]) -> Iterator[str]:
    """Yield the rows as lines with aligned columns.

    rich's Table is too slow: it takes over 1 ms per row, and a fleet has tens of thousands of ports.
    """
    widths = [max(map(cell_len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        yield "  ".join(map(set_cell_size, row, widths, strict=False)).rstrip()


def _gaps(results: Mapping[str, Result]) -> Iterator[str]:
    """Yield "? hosts: reason" for each reason why values are missing, according to the collection status ("about") in the results."""
    hosts_by_reason: dict[str, set[str]] = defaultdict(set)
    for host, result in results.items():
        about = result.get("about") or {}
        statuses = [about] if "state" in about else about.values()  # one for the whole result, or one for each part
        for status in statuses:
            if status["state"] != "known":
                hosts_by_reason[status["reason"] or status["state"]].add(host)
    for reason, names in sorted(hosts_by_reason.items()):
        yield f"? {hosts(names)}: {plain(reason)}"
