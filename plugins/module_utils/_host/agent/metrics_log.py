# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The agent's midolman.metrics.log (5.x), as the Metrics library writes it, preceded by the host's clock.

    1795353042 2026-11-22 22:10:42 +0900
    2026.11.22 22:10:00.123 compute1 - type=COUNTER, name=org.midonet.…PacketPipelineCounter.worker-0.packetsOnHold, count=0
    2026.11.22 22:10:00.124 compute1 - type=METER, name=org.midonet.netlink.NetlinkMeter.htbDrops, count=12, mean_rate=0.01, m1=0.2, …

The agent writes metrics periodically if configured to. Otherwise the file is empty.
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing import logtime
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Measure(TypedDict):
    """One measurement."""

    time_s: float | None  # seconds since the epoch
    kind: str  # counter, gauge, meter, histogram or timer
    name: str
    values: dict[str, float | None]  # by the word of the library: count, mean_rate, m1 (per second, over a minute), value, …


class Metrics(TypedDict):
    """now_s: the host's clock when the log was read."""

    now_s: int | None
    measures: list[Measure]


_LINE = re.compile(
    r"(?P<time>[0-9]{4}[-./][0-9]{2}[-./][0-9]{2}[ T][0-9]{2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]{1,6})?) (?P<host>\S{1,255}) - "
    r"type=(?P<kind>[A-Z]{1,20}), name=(?P<name>[^,\s]{1,300})(?P<values>(?:, [a-z0-9_]{1,30}=[^,\n]{0,100}){0,40})\s{0,10}"
)
_NUMBER = re.compile(r"-?[0-9]{1,19}(?:\.[0-9]{1,19})?(?:[eE][+-]?[0-9]{1,2})?")


def parse(text: str) -> Parsed[Metrics]:
    """The measurements in their order. A truncated last line is left out."""
    scan = Scan(text)
    clock, body = logtime.split_clock(text)
    measures: list[Measure] = []
    for line in body:
        if not line.text.strip():
            continue
        match = _LINE.fullmatch(line.text)
        if not line.terminated:
            scan.truncated = True
        elif match is None:
            scan.reject(line)
        else:
            time_s = logtime.local(match["time"], clock)
            measures.append(Measure(time_s=time_s, kind=match["kind"].lower(), name=match["name"], values=_values(match["values"])))
    data = Metrics(now_s=clock.epoch_s if clock else None, measures=measures)
    return scan.result(data, understood=bool(clock or measures or scan.truncated))


def _values(text: str) -> dict[str, float | None]:
    """Read ", count=12, m1=0.2, rate_unit=events/second", without the units."""
    values = {}
    for pair in text.split(", ")[1:]:
        name, _equals, value = pair.partition("=")
        if not name.endswith("_unit"):
            values[name] = _number(value)
    return values


def _number(text: str) -> float | None:
    return float(text) if _NUMBER.fullmatch(text) else None
