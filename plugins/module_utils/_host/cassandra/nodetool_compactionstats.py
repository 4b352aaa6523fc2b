# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read nodetool compactionstats of Cassandra 2.x to 5.x.

    pending tasks: 2
    - midonet.flow_state: 2
       compaction type   keyspace        table   completed      total   unit   progress
            Compaction    midonet   flow_state    12000000   30000000   bytes    40.00%
    Active compaction remaining time :   0h00m01s

5.0 prints a table of labels and values instead: "pending tasks                    2".
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from .nodetool import ERROR, is_noise, ratio


class Compaction(TypedDict):
    """A running compaction."""

    type: Annotated[str, "The operation: Compaction, Cleanup, Validation, …"]
    keyspace: Annotated[str, "Keyspace."]
    table: Annotated[str, "Table."]
    progress_ratio: Annotated[float | None, "Progress, from 0 to 1."]


class Compactions(TypedDict):
    """pending: tasks that wait."""

    pending: Annotated[int | None, "Pending compactions (count)."]
    running: Annotated[list[Compaction], "Running compactions."]


_PENDING = re.compile(r"pending tasks(?:: *| +)([0-9]{1,12})")
_HEADING = re.compile(r"(?:id +)?compaction type +keyspace")
_PENDING_BY_TABLE = re.compile(r"- \S{1,200}: [0-9]{1,12}|\S{1,100} +\S{1,100} +[0-9]{1,12}")
_ROW = re.compile(
    r"(?:[0-9a-f-]{36} +)?([A-Z][A-Za-z ()]{0,40}?) {1,40}(\S{1,100}) +(\S{1,100}) +[0-9.,]{1,20}(?: \S?i?B)? +[0-9.,]{1,20}(?: \S?i?B)?"
    r" +\S{1,12} +(\S{1,12})(?: .*)?"
)
_LABELS = re.compile(
    r"(?:concurrent compactors|pending tasks|compactions? (?:completed|aborted|reduced)|data compacted|sstables dropped from compaction"
    r"|(?:15 )?minute rate|mean rate|(?:current )?compaction throughput.*?)\b.*"
)


def parse(text: str) -> Parsed[Compactions]:
    """Pending and active compactions."""
    scan = Scan(text)
    compactions = Compactions(pending=None, running=[])
    in_table = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if pending := _PENDING.fullmatch(stripped):
            compactions["pending"] = int(pending.group(1))
        elif _HEADING.match(stripped):
            in_table = True
        elif in_table and (row := _ROW.fullmatch(stripped)):
            operation, keyspace, table, progress = row.groups()
            progress_ratio = ratio(progress.rstrip("%"))
            compactions["running"].append(Compaction(type=operation, keyspace=keyspace, table=table, progress_ratio=progress_ratio))
        elif ERROR.match(stripped):
            scan.note_error(stripped)
        elif not _is_ignored(stripped):
            scan.reject(line)
    return scan.result(compactions, understood=compactions["pending"] is not None)


def _is_ignored(line: str) -> bool:
    """Lines to skip: pending tasks per table, the rates in 5.0, and the JVM's noise."""
    if line.startswith(("Active compaction remaining time", "active compaction remaining time", "keyspace ")):
        return True
    return bool(_PENDING_BY_TABLE.fullmatch(line) or _LABELS.fullmatch(line) or is_noise(line))
