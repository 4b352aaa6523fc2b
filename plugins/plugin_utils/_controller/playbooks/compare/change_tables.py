# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Group the changed connections of a comparison by the change that caused them, as one table for each change."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, zip_longest
from typing import Any

from msgspec import Struct

from ...record.diagnosis import ConnectionChange
from ...texts import sentence

# Worst first. A connection that is waived or accepted has the status "suppressed", and any other has its kind.
_STATUSES = ("lost", "opened", "unknown", "gained", "suppressed")
EFFECTS = {"lost": "lost", "opened": "exposed", "unknown": "unknown", "gained": "gained", "suppressed": "accepted"}
_EFFECTS_ON_SOME_PATHS = {"lost": "lost on some paths", "opened": "exposed on all paths", "gained": "gained on all paths"}


class Row(Struct, frozen=True):
    """Connections on which a change had the same effect.

    Attributes:
        status: One of _STATUSES.
        effect: The effect in words, such as "lost on some paths".
    """

    status: str
    effect: str
    sources: Sequence[str]
    destinations: Sequence[str]
    services: Sequence[str]


class ChangeTable(Struct, frozen=True):
    """One change to the topology, with the connections that it affected.

    Attributes:
        events: The writes in ZooKeeper's log that made the change, in words.
        suppressions: Why some or all rows do not fail the comparison.
        rows: The affected connections, worst first.
        changes: The entries of comparison.json that the rows come from, worst first.
    """

    title: str
    events: Sequence[str]
    suppressions: Sequence[str]
    rows: Sequence[Row]
    changes: Sequence[ConnectionChange]

    @property
    def status(self) -> str:
        """The status of the worst row."""
        return self.rows[0].status

    @property
    def fails(self) -> bool:
        """Whether the change fails the comparison."""
        return self.status not in ("gained", "suppressed")


def change_tables(changes: Iterable[ConnectionChange]) -> list[ChangeTable]:
    """Build one table for each change to the topology, worst first."""
    groups = defaultdict(list)
    for change in sorted(changes, key=lambda change: _STATUSES.index(_status(change))):
        # Without a changed object, the reason only says where connections end. Different writes may have led to that.
        origin = change["object"] or tuple(event["text"] for event in change["events"])
        groups[origin, change["reason"]].append(change)
    return list(map(_table, groups.values()))


def count_by_status(tables: Iterable[ChangeTable]) -> dict[str, int]:
    """Count the changes that have a row of each status, worst first. A change with several effects counts for each."""
    counts = Counter(status for table in tables for status in {row.status for row in table.rows})
    return {status: counts[status] for status in _STATUSES if counts[status]}


def shown_and_omitted[Entry: (ChangeTable, Row)](entries: Sequence[Entry], most: int) -> tuple[list[Entry], list[Entry]]:
    """Split entries after the first `most`, but show at least one of each status, so that many losses cannot hide an exposure."""
    shown = list(entries[:most])
    omitted = []
    for entry in entries[most:]:
        if any(other.status == entry.status for other in shown):
            omitted.append(entry)
        else:
            shown.append(entry)
    return shown, omitted


def _table(changes: Sequence[ConnectionChange]) -> ChangeTable:
    first = changes[0]
    # Each entry covers one direction: inbound, outbound or internal. They take turns, so that the first rows show all directions.
    interleaved = chain.from_iterable(zip_longest(*map(_rows, changes)))
    return ChangeTable(
        title=first["reason"] if first["object"] else f"no changed object was found: {first['reason']}",
        events=list(dict.fromkeys(event["text"] for change in changes for event in change["events"])),
        suppressions=list(dict.fromkeys(filter(None, map(_suppression, changes)))),
        rows=sorted(filter(None, interleaved), key=_row_order),
        changes=changes,
    )


def _rows(change: ConnectionChange) -> Iterator[Row]:
    kind = change["kind"]
    for block in change["blocks"]:
        effect = (_EFFECTS_ON_SOME_PATHS if change["on_some_paths"] else EFFECTS)[kind]
        if not block["uniform"]:
            effect = f"partly {effect}"
        if _suppression(change):
            effect = f"{effect}, waived" if change["waiver"] else f"{effect}, accepted"
        yield Row(_status(change), effect, block["sources"], block["destinations"], block["services"])


def _row_order(row: Row) -> tuple[int, bool]:
    """Sort by status, and then put mere pings last: routers answer them, so they accompany most changes."""
    return _STATUSES.index(row.status), all(service.startswith("icmp") for service in row.services)


def _status(change: ConnectionChange) -> str:
    return "suppressed" if _suppression(change) else change["kind"]


def _suppression(change: ConnectionChange) -> str:
    """Return a note that a changed connection is waived or accepted, or "" if it is neither."""
    if change["waiver"]:
        return f"waived until {change['waiver']['until']}: {change['waiver']['reason']}"
    return "accepted: it was changed through Neutron" if change["accepted"] else ""


def unsimulated_lines(connections: Mapping[str, Any]) -> list[str]:
    """Return a line for the senders and one for the VMs that a comparison could not simulate, if there are any."""
    senders, vms = connections["not_simulated"], connections["unaddressed"]
    lines = []
    if senders and connections.get("is_bounded"):
        lines.append(
            sentence(t"not simulated: some connections of {senders:sender} that the changes can affect; reachability_info lists all")
        )
    elif senders:
        lines.append(sentence(t"not simulated: some connections of {senders:sender}; reachability_info lists them"))
    if vms:
        lines.append(sentence(t"not simulated: {vms:VM} without a known IPv4 address"))
    return lines
