# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the places that an example passes, and find the one at which it is decided."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import groupby

from msgspec import Struct

from ..network.endpoint import Endpoint
from ..topology.explain import names
from ..topology.explain.names import NamedObject
from ..topology.model import Topology
from ..topology.simulation import Step
from ..topology.traceroute import Question

_MAX_DEVICES = 8  # only a routing loop has more


class Path(Struct, frozen=True):
    """A source, the networks and routers that its request enters, and its destination. `decided_at` is an index into them."""

    places: list[NamedObject]
    decided_at: int


def path_of(topology: Topology, question: Question, steps: Sequence[Step], deciders: Iterable[str | None]) -> Path:
    """Return the path of a request.

    Args:
        deciders: The UUIDs of the ports and devices at which it may be decided, the most telling first. If the path has none of them, it
            is decided at the last device.
    """
    devices = [device for device, _steps in groupby(step.device for step in steps)][:_MAX_DEVICES]
    ids = [question.source.port, *devices, question.destination.port]
    decided_at = next((ids.index(uuid) for uuid in deciders if uuid and uuid in ids), len(devices))
    return Path([_place(question.source), *(names.device(topology, uuid) for uuid in devices), _place(question.destination)], decided_at)


def _place(end: Endpoint) -> NamedObject:
    return NamedObject(end.kind, end.port or "", end.label)
