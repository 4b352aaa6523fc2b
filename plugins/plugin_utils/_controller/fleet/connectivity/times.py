# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How long the steps of a connectivity test took."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from itertools import chain
from statistics import median
from typing import Annotated, Any

from msgspec import Struct
from msgspec.structs import asdict

from .....module_utils._host.connectivity.results import PROBE, START
from ..builders import fleet_fact
from ..entry import Built, about
from .endpoints import NOT_RUN, ProbedAgent, WayOut
from .paths import ProbedPath

_STEPS = {
    "plugged_ms": "port",
    "arp_ms": "ARP",
    "dhcp_ms": "DHCP",
    "forward_ms": "on one host",
    "ping_ms": "ping",
    "tcp_ms": "TCP",
    "udp_ms": "UDP",
    "routed_ping_ms": "routed ping",
    "routed_tcp_ms": "routed TCP",
    "routed_udp_ms": "routed UDP",
    "full_size_ms": "full size",
    "bulk_ms": "20 kB",
    "reply_ms": "flow state",
    "answer_ms": "outside",
}


class StepTimes(Struct, kw_only=True):
    steps: Annotated[str | None, "Each step that succeeded anywhere, with its median and longest time in milliseconds: ARP 3/12, …"] = None
    reason: Annotated[str | None, "Why no host has results; else null."] = None


@fleet_fact("test_times")
def build_test_times(
    probed_agents: list[ProbedAgent] | None, probed_paths: Iterable[ProbedPath] | None, ways_out: list[WayOut] | None
) -> Built[list[StepTimes] | None]:
    """The times of the connectivity test: one entry. Null without a test."""
    if not probed_agents:
        return None, about("not_applicable", NOT_RUN)
    source = about(evidence=[START, PROBE])
    if probed_paths is None:
        return [StepTimes(reason=probed_agents[0].reason)], source
    round_trips = filter(None, (path.times for path in probed_paths))
    by_step = _times_by_step(chain(map(asdict, probed_agents), round_trips, map(asdict, ways_out or ())))
    steps = [f"{label} {median(by_step[key]):.0f}/{max(by_step[key]):.0f}" for key, label in _STEPS.items() if key in by_step]
    return [StepTimes(steps=", ".join(steps))], source


def _times_by_step(entries: Iterable[Mapping[str, Any]]) -> dict[str, list[float]]:
    by_step: dict[str, list[float]] = defaultdict(list)
    for entry in entries:
        for key in _STEPS:
            if entry.get(key) is not None:
                by_step[key].append(entry[key])
    return by_step
