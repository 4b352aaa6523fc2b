# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A topology as it was at an earlier time, and which transaction since then has changed a connection."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Callable, Sequence
from functools import cached_property, lru_cache

from msgspec.structs import replace

from ...texts import t
from ..explain.events import Event, TransactionDescriber, may_matter
from ..model import Topology, group_by
from ..model.history import Since, Transaction
from ..running_vms import RunningVm, RunningVms
from ..traceroute import NullExplainer, Question, Reachability, round_trips
from .edits import Edit

# Each version is built anew, in about a second for 100,000 nodes.
_MAX_NODES_BUILT = 6_000_000
_MAX_TRIED = 24  # transactions, for one connection
_MAX_NAMED = 3


class HistoryUnavailable(ValueError):
    """The topology of that time is not known. The message is one line, with the oldest time that is."""


class HistoryWindow:
    """The time from a moment until a topology was read. failure: why ZooKeeper's files were not used. Raises OutOfReach."""

    def __init__(self, now: Topology, since: Since, failure: str = "") -> None:
        if now.history is None:
            raise HistoryUnavailable(t("past.no_history", why=failure or now.origin.reason))
        self.now = now
        self.history = history = now.history
        self.time_ms = history.time_of(since)
        if not history.since_ms <= self.time_ms <= history.until_ms:
            key = "past.beyond_files" if history.since_ms == history.reach_ms else "past.beyond_snapshot"
            oldest = history.clock(history.since_ms + 999)
            raise HistoryUnavailable(t(key, when=self.when, oldest=oldest, newest=history.clock(history.until_ms), reach=self.reach))
        self._first_zxid = next((transaction.zxid for transaction in history.transactions if transaction.time_ms > self.time_ms), math.inf)
        self.transactions = [transaction for transaction in history.transactions if transaction.zxid >= self._first_zxid]
        self._before = lru_cache(2)(history.before)
        self._describer = TransactionDescriber(now, history)

    @cached_property
    def then(self) -> Topology:
        return self.history.before(self.transactions[0].zxid) if self.transactions else self.now

    @property
    def when(self) -> str:
        return self.history.clock(self.time_ms)

    @property
    def reach(self) -> str:
        key = "past.reach" if self.history.is_reach_exact else "past.reach_at_least"
        return t(key, oldest=self.history.clock(self.history.reach_ms + 999), host=self.now.origin.host)

    def unbound(self) -> list[RunningVm]:
        """The VMs that ran then, and whose port still exists but has lost its binding. One that is shut off keeps it."""
        by_port = {vm.port_id: vm for vm in RunningVms(self.then).running}
        return [vm for port, vm in by_port.items() if port in self.now.ports and not self.now.ports[port].host_id]

    def unbinding_of(self, port: str) -> list[Event]:
        """The last transaction that found the port bound, which is the one that unbound it."""
        bound = [
            transaction
            for transaction in self.history.by_object.get(port, ())
            for write in transaction.writes
            if write.kind == "Port" and write.node["at"] == [port] and {"host_id", "hostId"}.intersection(write.old or ())
        ]
        return list(map(self._describer.event, bound[-1:]))

    def last_event(self, uuid: str) -> Event:
        """The last transaction that wrote an object's own node. There must be one."""
        own = (step for step in reversed(self.history.by_object[uuid]) if any(write.node["at"] == [uuid] for write in step.writes))
        return self._describer.event(next(own))

    def events_behind(self, edit: Edit, question: Question | None) -> list[Event]:
        """The transaction that made an edit. If several touch its object, and the question cannot tell them apart, the last few."""
        candidates = self._touching(edit)
        if question and len(candidates) != 1:
            turning = self._last_turning(candidates, question) if candidates else self._any_turning(question)
            candidates = turning or candidates
        events = list(map(self._describer.event, candidates[-_MAX_NAMED:]))
        return [replace(event, text=t("past.perhaps", change=event.text, n=len(candidates))) for event in events] if events[1:] else events

    def last_ending(self, holds: Callable[[Topology], bool], uuids: Sequence[str]) -> Event | None:
        """The last change to these objects before which something held, and after which it did not."""
        for transaction in reversed(self._writing(*uuids)[-_MAX_TRIED:]):
            if self._may_build() and holds(self._before(transaction.zxid)):
                return None if holds(self._before(transaction.zxid + 1)) else self._describer.event(transaction)
        return None

    def _writing(self, *uuids: str) -> list[Transaction]:
        """The transactions that write these objects or a part of them, oldest first."""
        indexes = (self._by_owner, self.history.by_object)
        by_zxid = {transaction.zxid: transaction for index in indexes for uuid in uuids for transaction in index.get(uuid, ())}
        return [by_zxid[zxid] for zxid in sorted(by_zxid) if zxid >= self._first_zxid and may_matter(by_zxid[zxid])]

    def _touching(self, edit: Edit) -> list[Transaction]:
        """The transactions that write the edit's object or a part of it; only those with its addresses, if there are such."""
        if edit.object_id in self.now.hosts:  # its agent is gone
            return self._by_owner.get(edit.object_id, [])[-1:]
        touching = self._writing(edit.object_id)
        return [transaction for transaction in touching if any(map(str(transaction.writes).__contains__, edit.prefixes))] or touching

    @cached_property
    def _by_owner(self) -> dict[str, list[Transaction]]:
        return group_by(filter(may_matter, self.transactions), lambda transaction: self._describer.event(transaction).owner.id)

    def _last_turning(self, candidates: Sequence[Transaction], question: Question) -> list[Transaction]:
        """The last candidate that changed the answer. Failing that, because of another obstacle, the last that changed the path."""
        detours = []
        for transaction in reversed(candidates[-_MAX_TRIED:]):
            if not self._may_build():
                return []
            before, after = self._before(transaction.zxid), self._before(transaction.zxid + 1)
            if _answer(before, question) != _answer(after, question):
                return [transaction]
            if _path(before, question) != _path(after, question):
                detours.append(transaction)
        return detours[:1]

    def _any_turning(self, question: Question) -> list[Transaction]:
        """A transaction that turned another answer into today's, by bisection. If that happened several times, it may not be the last."""
        today = _answer(self.now, question)
        if not self._may_build() or _answer(self.then, question) == today:
            return []
        position = bisect_left(self.transactions, True, key=lambda step: _answer(self._before(step.zxid + 1), question) == today)
        return self.transactions[position : position + 1]

    def _may_build(self) -> bool:
        snapshot_info = self.now.origin.reading
        return snapshot_info is not None and self._before.cache_info().misses * snapshot_info.nodes < _MAX_NODES_BUILT


def _answer(topology: Topology, question: Question) -> set[object]:
    """The ports at which the connection succeeds, and "blocked" if it can fail."""
    trips = round_trips(topology, question, NullExplainer(topology))
    return {trip.arrival and trip.arrival.port if trip.verdict is Reachability.REACHES else "blocked" for trip in trips}


def _path(topology: Topology, question: Question) -> set[tuple[str, str | None]]:
    trips = round_trips(topology, question, NullExplainer(topology))
    return {(step.device, step.port) for trip in trips for outcome in trip.outcomes for step in outcome.steps}
