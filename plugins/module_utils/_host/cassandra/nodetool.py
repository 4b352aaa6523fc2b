# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the output of nodetool, for Cassandra 2.x to 6.0."""

from __future__ import annotations

import re
from typing import Any, Literal, TypedDict, cast

from ..annotated import Annotated
from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas

# Any subcommand may print these errors and warnings.
_ERROR = re.compile(
    r"nodetool: |error: |Error: |.*Connection refused|.*command not found|.*ConnectException|-- StackTrace --"
    r"|.*: not found$|Failed to connect to "
)
_NOISE = re.compile(
    r"(?:at |\.\.\. [0-9]+ more|Caused by: |java\.|javax\.|com\.|org\.)\S.*"
    r"|.*(?:WARNING|WARN|warning): .*|WARN .*|Picked up [_A-Z]+: .*|Xshare.*|-- StackTrace --"
)
_DECIMAL = re.compile(r"-?[0-9]{1,15}(?:[.,][0-9]{1,15})?")
_SIZE = re.compile(r"([0-9]{1,12}(?:[.,][0-9]{1,6})?) (bytes|[KMGTP]i?B)")
# Cassandra divides by 1024 whether it prints KB or KiB.
_UNITS = {"bytes": 1, "KB": 1024, "MB": 1024**2, "GB": 1024**3, "TB": 1024**4, "PB": 1024**5}


def _is_noise(text: str) -> bool:
    """Return whether a line is a JVM warning or part of a stack trace."""
    return _NOISE.fullmatch(text) is not None


def _size_bytes(text: str) -> int | None:
    """Convert a size such as "91.22 KiB", "866.58 KB" or "0 bytes" to bytes, or return None if it is malformed."""
    match = _SIZE.fullmatch(text.strip())
    if match is None:
        return None
    amount, unit = match.groups()
    return round(float(amount.replace(",", ".")) * _UNITS[unit.replace("iB", "B")])


def _parse_decimal(text: str) -> float | None:
    """Parse a number with a decimal point or comma, or return None for anything else, including "NaN"."""
    if not _DECIMAL.fullmatch(text.strip()):
        return None
    return float(text.replace(",", "."))


def _percent_to_ratio(percent: str) -> float | None:
    """Convert a percentage such as "40.00" to a ratio (0.4), or return None if it is not a number."""
    value = _parse_decimal(percent)
    return None if value is None else round(value / 100, 6)


# nodetool status

NodeState = Literal["normal", "joining", "leaving", "moving", "stopped"]


class RingMember(TypedDict):
    """A node of the ring, as listed by nodetool status."""

    address: Annotated[str, "The node's address."]
    datacenter: Annotated[str | None, "Its data centre."]
    rack: Annotated[str | None, "Its rack."]
    up: Annotated[bool | None, "This node sees it as up; null if unknown."]
    state: Annotated[NodeState | None, "Its state in the ring."]
    load_bytes: Annotated[int | None, "Size of its data, in bytes."]
    owns_ratio: Annotated[float | None, "Its share of the data (0 to 1); null if not reported."]
    host_id: Annotated[str | None, "Its UUID."]


_DATACENTER = re.compile(r"Datacenter: *(\S.*)")
_IGNORED_STATUS_LINE = re.compile(
    r"=+|Status=Up/Down|\|/ ?State=\S.*|-- +Address .*|Note: .*|Non-system keyspaces don't have the same replication.*"
    r"|.*effective ownership information is meaningless.*|.*(?:WARNING|WARN|warning): .*|WARN .*|Picked up [_A-Z]+: .*|Xshare.*"
)
_STACK_TRACE_LINE = re.compile(r"(?:at |\.\.\. [0-9]+ more|Caused by: |java\.|javax\.|com\.|org\.)\S*")
_NODE = re.compile(r"([UD?])([NLJMS?])\s+(\S+)\s+(.*)")
_LOAD = re.compile(r"([0-9]{1,12}(?:[.,][0-9]{1,6})? (?:bytes|[KMGTP]i?B))\s")
_OWNS = re.compile(r"([0-9]{1,3}(?:[.,][0-9]{1,4})?)%")
_TOKEN = re.compile(r"-?[0-9]{1,40}")
# The host ID is "null" for a node that joined while the reporting node was away.
_HOST_ID = re.compile(r"[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}|(?<=\s)null(?=\s)")

_UP = {"U": True, "D": False, "?": None}
_STATE: dict[str, NodeState | None] = {"N": "normal", "L": "leaving", "J": "joining", "M": "moving", "S": "stopped", "?": None}


def parse_nodetool_status(text: str) -> Parsed[list[RingMember]]:
    """Parse ``nodetool status`` into the members of the ring, as the local node sees them.

    A listing without any node is reported as incomplete. Example:

    Datacenter: datacenter1
    =======================
    Status=Up/Down
    |/ State=Normal/Leaving/Joining/Moving
    --  Address    Load       Tokens  Owns (effective)  Host ID                               Rack
    UN  127.0.0.1  103.36 KB  256     100.0%            12345678-1234-1234-1234-123456789abc  rack1
    """
    scan = Scan(text)
    nodes: list[RingMember] = []
    datacenter: str | None = None
    for line, stripped in scan.complete_lines(reject_truncated=False):
        in_stack_trace = bool(scan.error and _STACK_TRACE_LINE.match(stripped))
        if heading := _DATACENTER.fullmatch(stripped):
            datacenter = heading.group(1)
        elif row := _NODE.fullmatch(stripped):
            nodes.append(_parse_ring_member(row, datacenter))
        elif _ERROR.match(stripped):
            scan.note_error(stripped)
        elif not in_stack_trace and not _IGNORED_STATUS_LINE.fullmatch(stripped):
            scan.reject(line)
    if nodes:
        return scan.result(nodes, understood=True)
    return scan.result(nodes, understood=datacenter is not None and scan.error is None, incomplete=True)


def _parse_ring_member(row: re.Match[str], datacenter: str | None) -> RingMember:
    """Convert a row of ``nodetool status``, matched by _NODE, to a ring member.

    Example: "UN  127.0.0.1  103.36 KB  256  100.0%  <host ID>  rack1", where "UN" means up and normal.
    """
    up, state, address, rest = row.groups()
    load = _LOAD.match(rest)
    owns = _OWNS.search(rest)
    host_id, rack = _host_id_and_rack(rest)
    return {
        "address": address,
        "datacenter": datacenter,
        "rack": rack,
        "up": _UP[up],
        "state": _STATE[state],
        "load_bytes": _size_bytes(load.group(1)) if load else None,
        "owns_ratio": _percent_to_ratio(owns.group(1)) if owns else None,
        "host_id": host_id,
    }


def _host_id_and_rack(columns: str) -> tuple[str | None, str | None]:
    """Extract the host ID and the rack from the last columns of a ``nodetool status`` row; each is None if it is missing."""
    match = _HOST_ID.search(columns)
    if match is None:
        return None, None
    host_id = None if match.group() == "null" else match.group().lower()
    rack_words = columns[match.end() :].split()
    if len(rack_words) > 1 and _TOKEN.fullmatch(rack_words[0]):
        # Without virtual nodes, the token is printed between the host ID and the rack.
        del rack_words[0]
    return host_id, " ".join(rack_words) or None


# nodetool info


class Info(TypedDict):
    """The state of the local node, from nodetool info."""

    uptime_s: Annotated[int | None, "Uptime, in seconds."]
    native_transport: Annotated[bool | None, "The native transport is active."]
    gossip: Annotated[bool | None, "Gossip with the other nodes is active."]
    heap_used_bytes: Annotated[int | None, "Heap in use, in bytes."]
    heap_max_bytes: Annotated[int | None, "Maximum heap size, in bytes."]
    exceptions: Annotated[int | None, "Uncaught exceptions since startup (count)."]


_INFO_LINE = re.compile(r"([A-Z][A-Za-z0-9 ()]{0,40}?) *: ?(.*)")
_BOOLEANS = {"true": True, "false": False}
_MEGABYTE = 1024**2


def parse_nodetool_info(text: str) -> Parsed[Info]:
    """Parse ``nodetool info`` into the state of the local node.

    Fields that this Cassandra version does not print are None. Output without an "Exceptions" line is reported as incomplete. Example:

    ID                     : ec039750-5126-4496-ab64-2023a8d43774
    Gossip active          : true
    Native Transport active: true
    Load                   : 91.22 KiB
    Uptime (seconds)       : 767
    Heap Memory (MB)       : 116.59 / 247.50
    """
    scan = Scan(text)
    fields: dict[str, str] = {}
    for line, stripped in nonblank(text):
        if _is_noise(stripped):
            continue
        if not line.terminated:
            scan.truncated = True
        elif _ERROR.match(stripped):
            scan.note_error(stripped)
        elif field := _INFO_LINE.fullmatch(stripped):
            name, value = field.groups()
            fields[name] = value.strip()
        else:
            scan.reject(line)
    understood = any(name in fields for name in ("ID", "Token", "Gossip active"))
    if scan.error and not understood:
        # nodetool failed: report its error, not the lines around it.
        scan.unparsed.clear()
    return scan.result(_build_info(fields), understood, incomplete="Exceptions" not in fields)


def _build_info(fields: dict[str, str]) -> Info:
    """Convert the values of ``nodetool info``, keyed by their printed labels, to typed facts."""
    heap_used_bytes, heap_max_bytes = _heap_bytes(fields.get("Heap Memory (MB)", ""))
    return Info(
        gossip=_BOOLEANS.get(fields.get("Gossip active", "")),
        native_transport=_BOOLEANS.get(fields.get("Native Transport active", "")),
        uptime_s=maybe_integer(fields.get("Uptime (seconds)", "")),
        heap_used_bytes=heap_used_bytes,
        heap_max_bytes=heap_max_bytes,
        exceptions=maybe_integer(fields.get("Exceptions", "")),
    )


def _heap_bytes(text: str) -> tuple[int | None, int | None]:
    """Convert heap usage in megabytes, such as "116.59 / 247.50", to (used, maximum) in bytes; a malformed value is None."""
    if text.count("/") != 1:
        return None, None
    used, maximum = text.split("/")
    return _megabytes_to_bytes(used), _megabytes_to_bytes(maximum)


def _megabytes_to_bytes(text: str) -> int | None:
    megabytes = _parse_decimal(text)
    return None if megabytes is None else round(megabytes * _MEGABYTE)


# nodetool tpstats


class Pool(TypedDict):
    """A thread pool's task counts. blocked_ever is the total since startup."""

    name: Annotated[str, "Name of the pool."]
    active: Annotated[int, "Active tasks (count)."]
    pending: Annotated[int, "Pending tasks (count)."]
    completed: Annotated[int, "Completed tasks (count)."]
    blocked: Annotated[int, "Currently blocked tasks (count)."]
    blocked_ever: Annotated[int, "Blocked tasks since startup (count)."]


class Dropped(TypedDict):
    """Messages of one type that were dropped since startup."""

    type: Annotated[str, "The message type."]
    count: Annotated[int, "Dropped messages (count)."]


class Pools(TypedDict):
    """Thread pools and dropped messages, from nodetool tpstats."""

    pools: Annotated[list[Pool] | None, "Thread pools; null if unavailable."]
    dropped: Annotated[list[Dropped] | None, "Messages dropped since startup, by type; null if unavailable."]


_POOL_HEADING = re.compile(r"Pool Name +(.*Active.*Pending.*)")
_COLUMN_TITLE = re.compile(r"All time blocked|\S+")
_POOL_COLUMN_BY_FIELD = {
    "active": "Active",
    "pending": "Pending",
    "completed": "Completed",
    "blocked": "Blocked",
    "blocked_ever": "All time blocked",
}
_DROP_HEADING = re.compile(r"Message type +Dropped(?: .*)?")
_DROPPED_ROW = re.compile(r"(\S{1,100}) +([0-9]{1,18})(?:(?: +(?:-?[0-9.]{1,20}|N/A|NaN)){1,8})?")


def parse_nodetool_tpstats(text: str) -> Parsed[Pools]:
    """Parse ``nodetool tpstats`` into thread pools and counts of dropped messages.

    The result is partial if the second table is missing. Example:

        Pool Name                      Active Pending Completed Blocked All time blocked
        ReadStage                      0      0       18        0       0

        Message type           Dropped
        MUTATION                     0

    4.0 and newer also print latencies per message type, and DSE has extra pool columns. Dropped messages are counted since startup.
    """
    scan = Scan(text)
    pools: list[Pool] = []
    dropped: list[Dropped] = []
    table = ""
    columns: list[str] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _POOL_HEADING.fullmatch(stripped):
            table = "pools"
            columns = _COLUMN_TITLE.findall(heading.group(1))
        elif _DROP_HEADING.fullmatch(stripped):
            table = "dropped"
        elif table == "pools" and (pool := _parse_pool(stripped, columns)):
            pools.append(pool)
        elif table == "dropped" and (drop := _DROPPED_ROW.fullmatch(stripped)):
            message_type, count = drop.groups()
            dropped.append(Dropped(type=message_type, count=int(count)))
        elif _ERROR.match(stripped):
            scan.note_error(stripped)
        elif not stripped.startswith("Latencies waiting in queue") and not _is_noise(stripped):
            scan.reject(line)
    return scan.result(Pools(pools=pools, dropped=dropped), understood=bool(table), incomplete=not dropped)


def _parse_pool(line: str, columns: list[str]) -> Pool | None:
    """Parse a thread pool's row of ``nodetool tpstats``, or return None if it does not match the table's columns.

    Args:
        line: A row such as "ReadStage  0  0  18  0  0".
        columns: The column titles after "Pool Name".
    """
    values = line.split()[1:]
    if len(values) != len(columns):
        return None
    row = dict(zip(columns, values))
    pool: dict[str, Any] = {"name": line[: line.find(" ")]}
    for field, column in _POOL_COLUMN_BY_FIELD.items():
        count = row.get(column, "")
        if not re.fullmatch("[0-9]{1,18}", count):
            return None
        pool[field] = int(count)
    return cast(Pool, pool)


# nodetool describecluster


class SchemaVersion(TypedDict):
    """The nodes that share a schema version. The version is None for unreachable nodes."""

    version: Annotated[str | None, "Its UUID; null for nodes that did not respond."]
    nodes: Annotated[list[str], "Addresses of the nodes that have it."]


_CLUSTER_HEADING = re.compile(r"(Cluster Information|Schema versions|Stats for all nodes|Data Centers|Database versions|Keyspaces) ?:")
_SCHEMA = re.compile(r"([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}|UNREACHABLE): \[([^\]]{0,100000})\]")
# Settings, versions of Cassandra, keyspaces and node counts.
_IGNORED_CLUSTER_LINE = re.compile(
    r"(?:Name|Snitch|DynamicEndPointSnitch|NodeProximity|LegacySnitchAdapter|Partitioner):.*"
    r"|[0-9][\w.+~-]{0,40}: \[[^\]]{0,100000}\]"
    r"|\S{1,100} -> Replication class: \w{1,200} \{[^}]{0,2000}\}"
    r"|(?:Live|Joining|Moving|Leaving|Unreachable): [0-9]+|\S+ #Nodes: [0-9]+ #Down: [0-9]+"
)


def parse_nodetool_describecluster(text: str) -> Parsed[list[SchemaVersion]]:
    """Parse ``nodetool describecluster`` into the schema versions and the nodes that have each.

    The result is partial if no version is listed. Example:

        Cluster Information:
                Name: midonet
                Snitch: org.apache.cassandra.locator.SimpleSnitch
                Partitioner: org.apache.cassandra.dht.Murmur3Partitioner
                Schema versions:
                        d03783d7-b468-3c1a-82f1-8e30b2edde8b: [172.16.1.16, 172.16.2.17]

                        UNREACHABLE: [172.16.2.18]

    4.0 and newer also print node counts, versions and keyspaces.
    """
    scan = Scan(text)
    versions: list[SchemaVersion] = []
    section = ""
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _CLUSTER_HEADING.fullmatch(stripped):
            section = heading.group(1)
        elif not section and _ERROR.match(stripped):
            scan.note_error(stripped)
        elif section == "Schema versions" and (schema := _SCHEMA.fullmatch(stripped)):
            versions.append(_schema_version(*schema.groups()))
        elif not _is_noise(stripped) and not _IGNORED_CLUSTER_LINE.fullmatch(stripped):
            scan.reject(line)
    return scan.result(versions, understood=bool(section), incomplete=not versions)


def _schema_version(version: str, nodes: str) -> SchemaVersion:
    """Build a schema version from its UUID, or "UNREACHABLE", and the comma-separated addresses of its nodes."""
    return SchemaVersion(version=None if version == "UNREACHABLE" else version.lower(), nodes=split_commas(nodes))


# nodetool compactionstats


class Compaction(TypedDict):
    """A running compaction."""

    type: Annotated[str, "The operation: Compaction, Cleanup, Validation, …"]
    keyspace: Annotated[str, "Keyspace."]
    table: Annotated[str, "Table."]
    progress_ratio: Annotated[float | None, "Progress, from 0 to 1."]


class Compactions(TypedDict):
    """Pending and running compactions."""

    pending: Annotated[int | None, "Pending compactions (count)."]
    running: Annotated[list[Compaction], "Running compactions."]


_PENDING = re.compile(r"pending tasks(?:: *| +)([0-9]{1,12})")
_COMPACTION_HEADING = re.compile(r"(?:id +)?compaction type +keyspace")
_PENDING_BY_TABLE = re.compile(r"- \S{1,200}: [0-9]{1,12}|\S{1,100} +\S{1,100} +[0-9]{1,12}")
_COMPACTION = re.compile(
    r"(?:[0-9a-f-]{36} +)?([A-Z][A-Za-z ()]{0,40}?) {1,40}(\S{1,100}) +(\S{1,100}) +[0-9.,]{1,20}(?: \S?i?B)? +[0-9.,]{1,20}(?: \S?i?B)?"
    r" +\S{1,12} +(\S{1,12})(?: .*)?"
)
_COMPACTION_STATISTIC = re.compile(
    r"(?:concurrent compactors|pending tasks|compactions? (?:completed|aborted|reduced)|(?:compressed )?data compacted"
    r"|sstables dropped from compaction|(?:15 )?minute rate|mean rate|(?:current )?compaction throughput.*?)\b.*"
)


def parse_nodetool_compactionstats(text: str) -> Parsed[Compactions]:
    """Parse ``nodetool compactionstats`` into the number of pending compactions and a list of the running ones.

    The output looks like this:

        pending tasks: 2
        - midonet.flow_state: 2
           compaction type   keyspace        table   completed      total   unit   progress
                Compaction    midonet   flow_state    12000000   30000000   bytes    40.00%
        Active compaction remaining time :   0h00m01s

    5.0 prints a table of labels and values instead: "pending tasks                    2".
    """
    scan = Scan(text)
    compactions = Compactions(pending=None, running=[])
    in_table = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if pending := _PENDING.fullmatch(stripped):
            compactions["pending"] = int(pending.group(1))
        elif _COMPACTION_HEADING.match(stripped):
            in_table = True
        elif in_table and (row := _COMPACTION.fullmatch(stripped)):
            operation, keyspace, table, progress = row.groups()
            progress_ratio = _percent_to_ratio(progress.rstrip("%"))
            compactions["running"].append(Compaction(type=operation, keyspace=keyspace, table=table, progress_ratio=progress_ratio))
        elif _ERROR.match(stripped):
            scan.note_error(stripped)
        elif not _is_ignored_compaction_line(stripped):
            scan.reject(line)
    return scan.result(compactions, understood=compactions["pending"] is not None)


def _is_ignored_compaction_line(line: str) -> bool:
    """Return whether a line of ``nodetool compactionstats`` is expected but not needed.

    Such lines hold the remaining time, the pending tasks per table, the rates that Cassandra 5.0 prints, or JVM warnings.
    """
    if line.startswith(("Active compaction remaining time", "active compaction remaining time", "keyspace ")):
        return True
    return bool(_PENDING_BY_TABLE.fullmatch(line) or _COMPACTION_STATISTIC.fullmatch(line) or _is_noise(line))
