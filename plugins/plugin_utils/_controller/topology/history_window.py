# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rebuild an earlier topology from ZooKeeper's transaction log, and find the transaction that changed a connection."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable, Sequence
from functools import cached_property, lru_cache

from msgspec.structs import replace

from ..grouping import group_by
from ..texts import sentence
from .edits import Edit
from .explain.events import Event, TransactionDescriber, may_matter
from .model import Topology
from .model.history import Since, Transaction
from .running_vms import RunningVm, RunningVms
from .traceroute import NullExplainer, Question, Reachability, round_trips

# Each past topology is rebuilt from scratch, which takes about a second for 100,000 nodes.
_MAX_NODES_BUILT = 6_000_000
_MAX_SIMULATED_TRANSACTIONS = 24  # transactions to simulate for one connection
_MAX_SHOWN_CANDIDATES = 3  # candidate transactions to show for one edit


class HistoryUnavailable(ValueError):
    """The topology at the requested time cannot be rebuilt. The one-line message gives the reason or the oldest available time."""


class HistoryWindow:
    """The history of a topology from a given time until its snapshot was taken.

    Attributes:
        now: The topology at the end of the window.
        time_ms: The start of the window, in milliseconds since the epoch.
        transactions: The ZooKeeper transactions in the window, oldest first.
    """

    def __init__(self, now: Topology, since: Since, failure: str = "") -> None:
        """Select the transactions after `since` from the history of the topology `now`.

        Args:
            failure: Why ZooKeeper's files were not used, for the error message.

        Raises:
            HistoryUnavailable: The topology has no history, or its history does not cover `since`.
        """
        if now.history is None:
            raise HistoryUnavailable(
                sentence(
                    t"the past is not known: {failure or now.origin.reason}",
                    (
                        t"the past is not known, because no ZooKeeper server's files were read. "
                        t"That needs such a host in the run, and usually --become"
                    ),
                )
            )
        self.now = now
        self.history = history = now.history
        self.time_ms = history.to_epoch_ms(since)
        if not history.since_ms <= self.time_ms <= history.until_ms:
            oldest = history.format_time(history.since_ms + 999)  # rounded up to a whole second
            newest = history.format_time(history.until_ms)
            if history.since_ms == history.reach_ms:
                raise HistoryUnavailable(
                    f"the topology at {self.start_text} is not known. The oldest possible time is {oldest}, and the newest {newest}"
                )
            raise HistoryUnavailable(
                f"the topology at {self.start_text} is not known. "
                f"{self.coverage_note}, but this topology snapshot holds only the changes from {oldest} to {newest}"
            )
        self._first_zxid = next((transaction.zxid for transaction in history.transactions if transaction.time_ms > self.time_ms), math.inf)
        self.transactions = [transaction for transaction in history.transactions if transaction.zxid >= self._first_zxid]
        self._topology_before = lru_cache(2)(history.topology_before)
        self._describer = TransactionDescriber(now, history)

    @cached_property
    def at_start(self) -> Topology:
        """The topology at the start of the window."""
        return self.history.topology_before(self.transactions[0].zxid) if self.transactions else self.now

    @property
    def start_text(self) -> str:
        """The start of the window, formatted for display."""
        return self.history.format_time(self.time_ms)

    @property
    def coverage_note(self) -> str:
        """A message that states how far back ZooKeeper's files go."""
        oldest = self.history.format_time(self.history.reach_ms + 999)  # rounded up to a whole second
        if self.history.is_reach_exact:
            return f"ZooKeeper's files on {self.now.origin.host} reach back to {oldest}"
        return f"ZooKeeper's files on {self.now.origin.host} reach back at least to {oldest}"

    def unbound_vms(self) -> list[RunningVm]:
        """Return the VMs that ran at the start of the window, and whose port still exists but has lost its binding.

        A VM that is merely shut off keeps its binding, and is not included.
        """
        by_port = {vm.port_id: vm for vm in RunningVms(self.at_start).running}
        return [vm for port, vm in by_port.items() if port in self.now.ports and not self.now.ports[port].host_id]

    def unbinding_of(self, port: str) -> list[Event]:
        """Return the event that unbound a port, as a list of one, or [] if the log does not have it.

        The port must be unbound now. The last transaction that overwrote a bound version of it is then the one that unbound it.
        """
        while_bound = []
        for transaction in self.history.by_object.get(port, ()):
            for write in transaction.writes:
                writes_port = write.kind == "Port" and write.node["at"] == [port]
                was_bound = bool({"host_id", "hostId"}.intersection(write.old or ()))
                if writes_port and was_bound:
                    while_bound.append(transaction)
        return [self._describer.event(while_bound[-1])] if while_bound else []

    def last_event(self, uuid: str) -> Event:
        """Describe the last transaction that wrote an object's own ZooKeeper node. The history must contain such a transaction."""
        newest_first = (
            transaction
            for transaction in reversed(self.history.by_object[uuid])
            if any(write.node["at"] == [uuid] for write in transaction.writes)  # "at" lists the IDs in the node's path
        )
        return self._describer.event(next(newest_first))

    def events_behind(self, edit: Edit, question: Question | None) -> list[Event]:
        """Find the ZooKeeper transaction that made an edit.

        Args:
            question: A connection that the edit changed, if known. Unless exactly one transaction wrote the edited object, this connection
                is simulated in past topologies to identify the transaction.

        Returns:
            One event if the transaction was identified, the last few candidates worded as uncertain if several remain, or [] if none.
        """
        candidates = self._candidates_for(edit)
        if question and len(candidates) != 1:
            decisive = self._last_decisive_transaction(candidates, question) if candidates else self._bisect_transactions(question)
            candidates = decisive or candidates
        events = list(map(self._describer.event, candidates[-_MAX_SHOWN_CANDIDATES:]))
        if len(events) <= 1:
            return events
        return [replace(event, text=f"perhaps (one of {len(candidates):,} writes to that object): {event.text}") for event in events]

    def last_event_invalidating(self, holds: Callable[[Topology], bool], uuids: Sequence[str]) -> Event | None:
        """Find the last transaction on the objects in `uuids` that turned the predicate `holds` from true to false.

        Returns:
            The transaction's event. None if the predicate still held afterwards, or never held within the limits of the search.
        """
        for transaction in reversed(self._transactions_writing(*uuids)[-_MAX_SIMULATED_TRANSACTIONS:]):
            if self._has_rebuild_budget() and holds(self._topology_before(transaction.zxid)):
                return None if holds(self._topology_before(transaction.zxid + 1)) else self._describer.event(transaction)
        return None

    def _transactions_writing(self, *uuids: str) -> list[Transaction]:
        """Return the transactions in the window that wrote these objects or their parts and may affect traffic, oldest first."""
        indexes = (self._transactions_by_owner, self.history.by_object)
        by_zxid = {transaction.zxid: transaction for index in indexes for uuid in uuids for transaction in index.get(uuid, ())}
        return [by_zxid[zxid] for zxid in sorted(by_zxid) if zxid >= self._first_zxid and may_matter(by_zxid[zxid])]

    def _candidates_for(self, edit: Edit) -> list[Transaction]:
        """Return the transactions that wrote an edited object or its parts, narrowed to any that mention the edit's addresses.

        An edit of a host means that its agent has died, so only the host's last transaction is returned.
        """
        if edit.object_id in self.now.hosts:
            return self._transactions_by_owner.get(edit.object_id, [])[-1:]
        candidates = self._transactions_writing(edit.object_id)
        with_address = []
        for transaction in candidates:
            written_text = str(transaction.writes)
            if any(prefix in written_text for prefix in edit.prefixes):
                with_address.append(transaction)
        return with_address or candidates

    @cached_property
    def _transactions_by_owner(self) -> dict[str, list[Transaction]]:
        """The relevant transactions in the window, by the UUID of the object that owns the written nodes, such as a route's router."""
        return group_by(filter(may_matter, self.transactions), lambda transaction: self._describer.event(transaction).owner.id)

    def _last_decisive_transaction(self, candidates: Sequence[Transaction], question: Question) -> list[Transaction]:
        """Find the last candidate that changed the result of the connection in `question`, by simulating before and after each.

        A second blocker can hide the effect, so the fallback is the last candidate that changed the connection's path.

        Returns:
            A list of one transaction, or [] if none qualifies or the budget for rebuilding topologies is used up.
        """
        path_changes = []
        for transaction in reversed(candidates[-_MAX_SIMULATED_TRANSACTIONS:]):
            if not self._has_rebuild_budget():
                return []
            before, after = self._topology_before(transaction.zxid), self._topology_before(transaction.zxid + 1)
            if _connection_results(before, question) != _connection_results(after, question):
                return [transaction]
            if _visited_ports(before, question) != _visited_ports(after, question):
                path_changes.append(transaction)
        return path_changes[:1]

    def _bisect_transactions(self, question: Question) -> list[Transaction]:
        """Bisect the window for a transaction that gave the connection in `question` its current result.

        If the result changed several times, this may not find the last change.

        Returns:
            A list of one transaction, or [] if the result was the same at the start or the budget for rebuilding topologies is used up.
        """
        current_results = _connection_results(self.now, question)
        if not self._has_rebuild_budget() or _connection_results(self.at_start, question) == current_results:
            return []
        position = bisect_left(
            self.transactions,
            True,
            key=lambda transaction: _connection_results(self._topology_before(transaction.zxid + 1), question) == current_results,
        )
        return self.transactions[position : position + 1]

    def _has_rebuild_budget(self) -> bool:
        """Return whether another past topology may be rebuilt. Each cache miss so far has rebuilt about one snapshot's nodes."""
        snapshot_info = self.now.origin.reading
        return snapshot_info is not None and self._topology_before.cache_info().misses * snapshot_info.nodes < _MAX_NODES_BUILT


def _connection_results(topology: Topology, question: Question) -> set[object]:
    """Simulate a connection, and return the distinct results of its possible paths.

    A result is the receiving port's UUID, None for a success without such a port, or "blocked".
    """
    trips = round_trips(topology, question, NullExplainer(topology))
    results: set[object] = set()
    for trip in trips:
        if trip.verdict is Reachability.REACHES:
            results.add(trip.arrival.port if trip.arrival else None)
        else:
            results.add("blocked")
    return results


def _visited_ports(topology: Topology, question: Question) -> set[tuple[str, str | None]]:
    """Simulate a connection, and return each (device UUID, port UUID or None) that its requests and replies can cross."""
    trips = round_trips(topology, question, NullExplainer(topology))
    return {(step.device, step.port) for trip in trips for outcome in trip.outcomes for step in outcome.steps}
