# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count how often ZooKeeper's log shows each bound port going inactive."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Annotated

from ...topology.explain import names
from ...topology.model import Topology
from ...topology.model.history import LAST_HOUR, History
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..index import Fleet


class PortFlaps(HostEntry, kw_only=True):
    """A bound port that recently went inactive."""

    interface: Annotated[str, "Name of the interface."]
    key: Annotated[str, "UUID of the virtual port."]
    port: Annotated[str, "The port or its VM, in words."]
    flaps: Annotated[int, "Times that it went inactive in the last hour while its binding and its agent stayed (count)."]
    age_s: Annotated[int, "Seconds since it last went inactive."]


_SAME_EVENT_MS = 20_000  # a binding change or agent exit this close to a deactivation explains it


@fleet_fact("port_flaps")
def build_port_flaps(fleet: Fleet) -> Built[Iterable[PortFlaps] | None]:
    """List the bound ports that went inactive in the last hour; null without ZooKeeper's transaction log."""
    topology = fleet.topology
    if topology.history is None and topology.bindings.was_read:
        return None, about("not_applicable", "ZooKeeper's transaction log was not read")
    flaps = _port_flaps(fleet, topology.history) if topology.history else None
    return flaps, fleet.provenance_of(topology.bindings)


def _port_flaps(fleet: Fleet, history: History[Topology]) -> Iterator[PortFlaps]:
    """Yield an entry for each port on an inventory host that went inactive in the last hour.

    A deactivation counts as a flap only if the port's binding did not change, and its agent did not exit, at about the same time.
    """
    deactivations = _deletion_times_ms(history, "PortActive")
    agent_exits = _deletion_times_ms(history, "HostAlive")
    for binding in fleet.bindings:
        if not binding.host or binding.port not in deactivations:
            continue
        explained_times = [*history.binding_times_ms(binding.port), *agent_exits.get(binding.host_id, ())]
        flaps = [time for time in deactivations[binding.port] if all(abs(time - other) > _SAME_EVENT_MS for other in explained_times)]
        age_s = max(0, history.until_ms - max(flaps or deactivations[binding.port])) // 1000
        name = names.port(fleet.topology, binding.port).name
        yield PortFlaps(host=binding.host, interface=binding.interface, key=binding.port, port=name, flaps=len(flaps), age_s=age_s)


def _deletion_times_ms(history: History[Topology], kind: str) -> dict[str, list[int]]:
    """Return the times at which znodes of one kind were deleted in the last hour, keyed by each UUID in their paths.

    Args:
        kind: "PortActive" or "HostAlive". PortActive nodes that disappeared because a ZooKeeper session ended are skipped.
    """
    times = defaultdict(list)
    for transaction in history.transactions:
        ends_session = bool(transaction.session_end)
        if (ends_session and kind == "PortActive") or transaction.time_ms < history.to_epoch_ms(LAST_HOUR):
            continue
        deleted_paths = [write.node["at"] for write in transaction.writes if write.kind == kind and write.new is None]
        for uuid in {component for path in deleted_paths for component in path}:
            times[uuid].append(transaction.time_ms)
    return times
