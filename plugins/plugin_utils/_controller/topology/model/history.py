# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The history of a topology, as recorded in ZooKeeper's transaction log (docs/tasks/what-changed.md)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, datetime
from functools import cached_property
from typing import Any

from msgspec import Struct

from .chains import Rule
from .neutron import NeutronObjects

Node = dict[str, Any]  # the decoded fields of a ZooKeeper node


class Since(Struct, frozen=True):
    """The start of a period, in seconds before the snapshot (`ago_s`) or since 1970 (`since_s`, which wins unless it is 0)."""

    ago_s: int = 0
    since_s: float = 0


LAST_HOUR = Since(ago_s=3600)


class Write(Struct, frozen=True):
    """The effect of a transaction on one ZooKeeper node.

    Attributes:
        kind: The node's class in NSDB, such as Port.
        old: The node before the transaction, or None if the transaction created it.
        new: The node after the transaction, or None if the transaction deleted it.
        node: The same as `new`, or as `old` for a deletion.
    """

    kind: str
    old: Node | None
    new: Node | None
    node: Node


class Transaction(Struct, frozen=True):
    """A ZooKeeper transaction that changed the topology.

    Attributes:
        writer: The MidoNet component that made the change, with the same values as Change.writer.
        session_end: "expired" or "closed" if the nodes were deleted because their session ended, and otherwise empty.
    """

    zxid: int
    time_ms: int
    writer: str | None
    session_end: str
    writes: list[Write]


class History[T](Struct, eq=False, dict=True):
    """All transactions from `since_ms` to `until_ms`, oldest first. Times are in milliseconds since 1970."""

    since_ms: int
    until_ms: int
    reach_ms: int  # ZooKeeper's files go back at least this far
    is_reach_exact: bool
    transactions: Sequence[Transaction]
    topology_before: Callable[[int], T]  # builds the topology as it was before a zxid
    decode_rule: Callable[[Node], Rule | None]  # decodes a rule's node, or returns None if it is malformed
    decode_copy: Callable[[str, Node | None], NeutronObjects | None]  # by kind; None if that is no copy of Neutron's, or it is malformed

    @cached_property
    def by_object(self) -> dict[str | None, list[Transaction]]:
        """The transactions, indexed by every UUID that appears in the path of a node that they wrote."""
        index: dict[str | None, list[Transaction]] = {}
        for transaction in self.transactions:
            path_parts = {part for write in transaction.writes for part in write.node["at"]}
            for part in path_parts:
                index.setdefault(part, []).append(transaction)
        return index

    @cached_property
    def attachments(self) -> list[tuple[str, Transaction]]:
        """Each chain that was made a filter of an existing port or device, as (its UUID, the transaction)."""
        return [(chain, transaction) for transaction in self.transactions for write in transaction.writes for chain in _new_filters(write)]

    def binding_times_ms(self, port_id: str) -> list[int]:
        """Return the times at which a port was bound, unbound or moved, oldest first."""
        times_ms = []
        for transaction in self.by_object.get(port_id, ()):
            for write in transaction.writes:
                is_this_port = write.kind == "Port" and port_id in write.node["at"]
                if is_this_port and _binding_fields(write.old) != _binding_fields(write.new):
                    times_ms.append(transaction.time_ms)
        return times_ms

    def copies_replaced(self, uuid: str, since_ms: int) -> Iterator[NeutronObjects]:
        """Yield the versions of MidoNet's copy of a Neutron object that writes have replaced since a time. A creation gives empty lists."""
        for transaction in self.by_object.get(uuid, ()):
            writes = [write for write in transaction.writes if uuid in write.node["at"]] if transaction.time_ms >= since_ms else []
            yield from (copy for write in writes if (copy := self.decode_copy(write.kind, write.old)) is not None)

    def to_epoch_ms(self, since: Since) -> int:
        """Convert `since` to milliseconds since 1970. A relative time counts back from the end of the history."""
        absolute_ms = int(since.since_s * 1000)  # 0 if the time is relative
        return absolute_ms or self.until_ms - since.ago_s * 1000

    def format_time(self, time_ms: int) -> str:
        """Format a time as "03:12:40 UTC", preceded by the date if that differs from the snapshot's date."""
        moment = as_datetime(time_ms)
        return f"{moment:%T} UTC" if moment.date() == as_datetime(self.until_ms).date() else f"{moment:%F %T} UTC"


def _new_filters(write: Write) -> Iterator[str]:
    """Yield the UUIDs that an update has put into a node's filter fields, such as inbound_filter_id in 5.x or inboundFilter in 2015.06."""
    if write.old and write.new:
        changed = (value for field, value in write.new.items() if "filter" in field.lower() and value != write.old.get(field))
        yield from (value for value in changed if isinstance(value, str))


def _binding_fields(port: Node | None) -> list[object]:
    """Return the host and interface fields of a port's node, under both their 5.x and 2015.06 names. Missing fields are None."""
    return [(port or {}).get(field) for field in ("host_id", "interface_name", "hostId", "interfaceName")]


def as_datetime(time_ms: int) -> datetime:
    """Convert milliseconds since 1970 to a UTC datetime, rounded down to the second."""
    return datetime.fromtimestamp(time_ms // 1000, UTC)
