# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The queueing disciplines that dropped packets between the two samples."""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, counter_deltas, subsystem
from . import tc_qdisc


class DroppingQueue(TypedDict):
    link: Annotated[str, "The interface."]
    kind: Annotated[str, "The queueing discipline, such as fq_codel, netem or ingress."]
    dropped: Annotated[int, "Packets that it dropped between the samples (count)."]
    passed: Annotated[int, "Packets that it sent in that time (count)."]


_COMMAND = "underlay.queues"


@subsystem("queues", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> list[DroppingQueue]:
    """Empty without a second sample, or without tc."""
    evidence.require_command(_COMMAND)
    first_sample = {(qdisc["link"], qdisc["kind"]): qdisc for qdisc in evidence.read(_COMMAND, tc_qdisc.parse) if qdisc["is_top"]}
    dropping = []
    for qdisc in evidence.read_second_sample(_COMMAND, tc_qdisc.parse) or ():
        before = first_sample.get((qdisc["link"], qdisc["kind"]))
        deltas = counter_deltas(before, qdisc, ("sent", "dropped")) if before and qdisc["is_top"] else None
        if deltas and deltas["dropped"]:
            dropping.append(DroppingQueue(link=qdisc["link"], kind=qdisc["kind"], dropped=deltas["dropped"], passed=deltas["sent"] or 0))
    return dropping
