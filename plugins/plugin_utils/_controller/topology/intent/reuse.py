# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which of Neutron's promises an earlier run has proved already. docs/decisions/large-clouds.md says why this is sound."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct

from ..guests import Guest
from ..symbolic import Connections, Engine
from .islands import COMMON, Islands
from .promises import Promise, within_any


class Proofs(Struct):
    """What one verification leaves for the next. It holds only successes: a violation is always computed anew."""

    islands: dict[str, list[str]] = {}  # by digest, the public addresses
    shared: set[str] = set()  # digests of the islands that carry others' packets, such as the edge's
    senders: set[tuple[str, str]] = set()  # port and address of each VM whose promises held, except towards `failed`
    failed: list[str] = []  # public addresses
    reused: int = 0  # VMs whose proof came from the run before
    total: int = 0


class Ledger(Struct):
    """A verification reads `earlier`, and sets `current` if it ends with something to hand on."""

    earlier: Proofs
    current: Proofs | None = None


class Reuse:
    """Narrows the promises of one topology, and collects their results. internet: where the server is beyond the uplinks.

    Raises ValueError as Islands does.
    """

    def __init__(self, engine: Engine, internet: Connections, earlier: Proofs) -> None:
        space = self._space = engine.space
        self._engine = engine
        # No island holds the BGP sessions of 2015.06, on which return paths depend.
        return_paths = [(path.uplink.id, path.prefixes) for paths in engine.flow_state.return_paths.values() for path in paths]
        self._islands = Islands(engine.topology, repr([list(space.server.partition(internet).values()), return_paths]))
        self._addresses = dict(self._islands.by_key.values())
        self._earlier = earlier if earlier.shared <= self._addresses.keys() else Proofs()

        of_both = self._earlier.islands | self._addresses
        changed = [address for digest in self._earlier.islands.keys() ^ self._addresses.keys() for address in of_both[digest]]
        self._to_changed = within_any(space, space.server, [*changed, *self._earlier.failed])
        self._public = [address for addresses in self._addresses.values() for address in addresses]
        self._to_public = within_any(space, space.server, self._public)
        self._lost = space.nothing
        self._senders: set[tuple[str, str]] = set()

    def unproven(self, guest: Guest, promise: Promise) -> Connections:
        """The connections that must be followed: all, or from an unchanged island only those to changed public addresses."""
        if not self._was_proven(guest):
            return promise.connections
        # A promise with one destination left is stricter than it was with two, because no other VM may answer.
        may_be_stricter = promise.only_destination and self._to_changed
        return promise.connections & (self._to_public if may_be_stricter else self._to_changed)

    def note(self, guest: Guest, missing: Connections) -> None:
        """Note a VM's result. Its proof survives losses at public addresses, or one broken floating IP would void everybody's."""
        if not missing - self._to_public:
            self._senders.add((guest.port_id, guest.address))
            self._lost |= missing

    def proofs(self, guests: list[Guest]) -> Proofs:
        return Proofs(
            islands=self._addresses,
            shared={self._digest(COMMON), *self._earlier.shared, *self._transit_islands()},
            senders=self._senders,
            failed=[address for address in self._public if self._space.server.given(self._lost, address)],
            reused=len({guest.port_id for guest in guests if self._was_proven(guest)}),
            total=len({guest.port_id for guest in guests}),
        )

    def _transit_islands(self) -> Iterable[str]:
        """The islands that a packet entered although they have neither its sender nor the address that was dialled."""
        for origin, port in self._engine.switched:
            if port.device_id in self._islands.hubs and self._digest(origin) != self._digest(port.id):
                yield self._digest(port.id)

    def _was_proven(self, guest: Guest) -> bool:
        return (guest.port_id, guest.address) in self._earlier.senders and self._digest(guest.port_id) in self._earlier.islands

    def _digest(self, key: str | None) -> str:
        island = self._islands.by_key.get(key or "")
        return island.digest if island else ""
