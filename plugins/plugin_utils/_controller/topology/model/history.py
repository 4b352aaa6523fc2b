# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What ZooKeeper's transaction log tells about the past of a topology (docs/tasks/what-changed.md)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime, timezone
from functools import cached_property
from typing import Generic, TypeVar

from msgspec import Struct

from .....module_utils._host.topology.nsdb_nodes import Node
from .chains import Rule

T = TypeVar("T")


class Since(Struct, frozen=True):
    """A moment: either seconds before the reading, or seconds since 1970."""

    ago_s: int = 0
    since_s: float = 0


LAST_HOUR = Since(ago_s=3600)


class Write(Struct, frozen=True):
    """A node before and after a transaction; None where it does not exist. node: the later of the two that exists."""

    kind: str
    old: Node | None
    new: Node | None
    node: Node


class Transaction(Struct, frozen=True):
    """writer: as in a Change. ending: "expired" or "closed" if the end of a session has deleted the nodes."""

    zxid: int
    time_ms: int
    writer: str | None
    ending: str
    writes: list[Write]


class History(Struct, Generic[T], eq=False, dict=True):
    """Every transaction from `since_ms` to `until_ms`, oldest first. Times count from 1970."""

    since_ms: int
    until_ms: int
    reach_ms: int  # the files go back at least this far
    is_reach_exact: bool
    transactions: Sequence[Transaction]
    before: Callable[[int], T]  # builds the topology as it was before a zxid
    rule_of: Callable[[Node], Rule | None]  # decodes a node; None if it is malformed

    @cached_property
    def by_object(self) -> dict[str | None, list[Transaction]]:
        """By each UUID in the paths of the nodes that they write."""
        index: dict[str | None, list[Transaction]] = {}
        for transaction in self.transactions:
            for step in {step for write in transaction.writes for step in write.node["at"]}:
                index.setdefault(step, []).append(transaction)
        return index

    def binding_times_ms(self, port_id: str) -> list[int]:
        """Return when a port was bound, unbound or moved, oldest first."""
        return [
            transaction.time_ms
            for transaction in self.by_object.get(port_id, ())
            for write in transaction.writes
            if write.kind == "Port" and port_id in write.node["at"] and _binding(write.old) != _binding(write.new)
        ]

    def time_of(self, since: Since) -> int:
        return int(since.since_s * 1000) or self.until_ms - since.ago_s * 1000

    def clock(self, time_ms: int) -> str:
        """Such as "03:12:40 UTC", and with the date if that is not the reading's."""
        moment = as_datetime(time_ms)
        return f"{moment:%T} UTC" if moment.date() == as_datetime(self.until_ms).date() else f"{moment:%F %T} UTC"


def _binding(port: Node | None) -> list[object]:
    return [(port or {}).get(field) for field in ("host_id", "interface_name", "hostId", "interfaceName")]


def as_datetime(time_ms: int) -> datetime:
    return datetime.fromtimestamp(time_ms // 1000, timezone.utc)
