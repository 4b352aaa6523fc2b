# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When each host was queried. Comparisons between hosts need data from about the same time."""

from __future__ import annotations

import statistics
from collections.abc import Iterable
from typing import Annotated

from .builders import fleet_fact
from .entry import Built, HostEntry, about
from .hosts import Host
from .index import Fleet


class EvidenceTime(HostEntry, kw_only=True):
    after_others_s: Annotated[
        float | None,
        "Seconds from the middle of the moments when the hosts were asked, by the clock of the controller, to when this one was; "
        "negative when it came before.",
    ] = None


@fleet_fact("evidence_times")
def build_evidence_times(fleet: Fleet) -> Built[Iterable[EvidenceTime]]:
    """When each host was asked."""
    moments = [host.asked_at for host in fleet.hosts if host.asked_at is not None]
    median = statistics.median_low(moments) if moments else None
    times = [_evidence_time(host, median) for host in fleet.hosts]
    return times, about(evidence=["underlay.clock"])


def _evidence_time(host: Host, median: float | None) -> EvidenceTime:
    if host.asked_at is None or median is None:
        reason = host.why("clock") if host.facts["clock"] is None else "the host's clock was not measured"
        return EvidenceTime(host=host.name, reason=reason)
    return EvidenceTime(
        host=host.name,
        after_others_s=round(host.asked_at - median, 3),
    )
