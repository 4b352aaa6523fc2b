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
from typing import List, Optional, TypedDict, cast

from ..annotated import Annotated
from ._lines import nonblank, outcome, unread
from ._nodetool import ERROR, is_noise
from ._parsed import Parsed, Unread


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

    pools: List[Pool]
    dropped: List[Dropped]


_POOL_HEADING = re.compile(r"Pool Name +(.*Active.*Pending.*)")
_COLUMN = re.compile(r"All time blocked|\S+")
_COLUMNS = {"active": "Active", "pending": "Pending", "completed": "Completed", "blocked": "Blocked", "blocked_ever": "All time blocked"}
_DROP_HEADING = re.compile(r"Message type +Dropped(?: .*)?")
_DROP = re.compile(r"(\S{1,100}) +([0-9]{1,18})(?:(?: +(?:-?[0-9.]{1,20}|N/A|NaN)){1,8})?")


def parse(text: str) -> Parsed[Pools]:
    """Pools, and messages dropped. Without the second table the answer is partial."""
    data = Pools(pools=[], dropped=[])
    not_read: List[Unread] = []
    error: Optional[str] = None
    table = ""
    columns: List[str] = []
    cut = False
    for line, stripped in nonblank(text):
        heading = _POOL_HEADING.fullmatch(stripped)
        pool = _pool(stripped, columns) if table == "pools" else None
        drop = _DROP.fullmatch(stripped) if table == "dropped" else None
        if not line.terminated:
            cut = True
        elif heading:
            table, columns = "pools", _COLUMN.findall(heading.group(1))
        elif _DROP_HEADING.fullmatch(stripped):
            table = "dropped"
        elif pool:
            data["pools"].append(pool)
        elif drop:
            data["dropped"].append(Dropped(type=drop.group(1), count=int(drop.group(2))))
        elif ERROR.match(stripped):
            error = error or stripped[:300]
        elif not stripped.startswith("Latencies waiting in queue") and not is_noise(stripped):
            not_read.append(unread(line))
    return outcome(text, data, bool(table), not_read, error, cut or (bool(table) and not data["dropped"]))


def _pool(text: str, columns: List[str]) -> Optional[Pool]:
    """A row by its heading; None when it does not fit."""
    name, values = text[: text.find(" ")], text.split()[1:]
    told = dict(zip(columns, values))
    numbers = {ours: told.get(theirs, "") for ours, theirs in _COLUMNS.items()}
    if len(values) != len(columns) or not all(re.fullmatch("[0-9]{1,18}", number) for number in numbers.values()):
        return None
    return cast(Pool, {"name": name, **{ours: int(number) for ours, number in numbers.items()}})
