# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read nodetool tpstats of Cassandra 2.x to 5.x.

    Pool Name                      Active Pending Completed Blocked All time blocked
    ReadStage                      0      0       18        0       0

    Message type           Dropped
    MUTATION                     0

4.0 and newer also print latencies per message type, and DSE has extra pool columns. Dropped messages are counted since startup.
"""

from __future__ import annotations

import re
from typing import Any, TypedDict, cast

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from .nodetool import ERROR, is_noise


class Pool(TypedDict):
    """A thread pool's task counts. blocked_ever is the total since startup."""

    name: Annotated[str, "Name of the pool."]
    active: Annotated[int, "Active tasks (count)."]
    pending: Annotated[int, "Pending tasks (count)."]
    completed: Annotated[int, "Completed tasks (count)."]
    blocked: Annotated[int, "Currently blocked tasks (count)."]
    blocked_ever: Annotated[int, "Blocked tasks since startup (count)."]


class Dropped(TypedDict):
    """Messages of a type that were dropped since the start."""

    type: Annotated[str, "The message type."]
    count: Annotated[int, "Dropped messages (count)."]


class Pools(TypedDict):
    """Both in the order of the tool."""

    pools: list[Pool]
    dropped: list[Dropped]


_POOL_HEADING = re.compile(r"Pool Name +(.*Active.*Pending.*)")
_COLUMN = re.compile(r"All time blocked|\S+")
_COLUMNS = {"active": "Active", "pending": "Pending", "completed": "Completed", "blocked": "Blocked", "blocked_ever": "All time blocked"}
_DROP_HEADING = re.compile(r"Message type +Dropped(?: .*)?")
_DROP = re.compile(r"(\S{1,100}) +([0-9]{1,18})(?:(?: +(?:-?[0-9.]{1,20}|N/A|NaN)){1,8})?")


def parse(text: str) -> Parsed[Pools]:
    """Pools, and messages dropped. Without the second table the answer is partial."""
    scan = Scan(text)
    data = Pools(pools=[], dropped=[])
    table = ""
    columns: list[str] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _POOL_HEADING.fullmatch(stripped):
            table = "pools"
            columns = _COLUMN.findall(heading.group(1))
        elif _DROP_HEADING.fullmatch(stripped):
            table = "dropped"
        elif table == "pools" and (pool := _pool(stripped, columns)):
            data["pools"].append(pool)
        elif table == "dropped" and (drop := _DROP.fullmatch(stripped)):
            message_type, count = drop.groups()
            data["dropped"].append(Dropped(type=message_type, count=int(count)))
        elif ERROR.match(stripped):
            scan.note_error(stripped)
        elif not stripped.startswith("Latencies waiting in queue") and not is_noise(stripped):
            scan.reject(line)
    return scan.result(data, understood=bool(table), incomplete=not data["dropped"])


def _pool(line: str, columns: list[str]) -> Pool | None:
    """Read a row by the columns of its heading; None if it does not fit them."""
    values = line.split()[1:]
    if len(values) != len(columns):
        return None
    row = dict(zip(columns, values))
    pool: dict[str, Any] = {"name": line[: line.find(" ")]}
    for field, column in _COLUMNS.items():
        count = row.get(column, "")
        if not re.fullmatch("[0-9]{1,18}", count):
            return None
        pool[field] = int(count)
    return cast(Pool, pool)
