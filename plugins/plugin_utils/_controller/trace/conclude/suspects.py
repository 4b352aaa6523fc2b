# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts to look at when the virtual topology only reflects their state."""

from __future__ import annotations

from typing import NamedTuple

from ...topology.explain.drops import Decision
from ..localize.loss_reason import AGENT_CHECKS, ROUTING_CHECKS
from ..observe.measurements import Measurements


class Suspects(NamedTuple):
    """Hosts, and the prefixes of the checks whose failures there can explain a loss."""

    hosts: tuple[str, ...]
    checks: tuple[str, ...]


def find_suspects(measured: Measurements, decision: Decision | None) -> Suspects | None:
    """The hosts behind what stops traffic in the topology: that of an inactive port, or the gateways of a router that learns routes."""
    if decision is None:
        return None
    for attachment in (measured.sender, measured.receiver):
        if attachment.is_unplugged and attachment.endpoint["port"] == decision.subject.id:
            return Suspects((attachment.host_label,), AGENT_CHECKS)
    gateways = measured.context.gateways_of(decision.subject.id)
    involves_outside = measured.sender.outside or measured.receiver.outside
    return Suspects(gateways, ROUTING_CHECKS) if gateways and involves_outside else None
