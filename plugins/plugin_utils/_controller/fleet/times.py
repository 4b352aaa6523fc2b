# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When each host was queried. Comparisons between hosts need data from about the same time."""

from __future__ import annotations

import statistics
from typing import Annotated, TypedDict

from .entry import HostEntry
from .hosts import Entry, Fleet, Host, Lists, about


class EvidenceTime(HostEntry):
    after_others_s: Annotated[
        float | None,
        "Seconds from the middle of the moments when the hosts were asked, by the clock of the controller, to when this one was; "
        "negative when it came before.",
    ]


class TimeFacts(TypedDict):
    evidence_times: Annotated[list[EvidenceTime], "When each host was asked."]


def build(fleet: Fleet) -> Lists:
    return {"evidence_times": (_times(fleet), about("known", "", ("underlay.clock",)))}


def _times(fleet: Fleet) -> list[Entry]:
    asked = {host.name: host.asked_at for host in fleet.hosts}
    known = [moment for moment in asked.values() if moment is not None]
    middle = statistics.median_low(known) if known else None
    return [_entry(host, asked[host.name], middle) for host in fleet.hosts]


def _entry(host: Host, asked: float | None, middle: float | None) -> Entry:
    return {
        "host": host.name,
        "after_others_s": None if asked is None or middle is None else round(asked - middle, 3),
        "reason": None if asked is not None else host.why("clock") if host.facts["clock"] is None else "the host's clock was not measured",
    }
