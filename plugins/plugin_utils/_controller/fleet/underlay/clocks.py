# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare each host's clock and time zone with the rest of the fleet, and find the fleet's own time servers."""

from __future__ import annotations

from collections.abc import Iterable
from statistics import median_low
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.underlay.clock import Clock, is_local_clock_driver
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..majority import most_common


class ClockOffset(HostEntry, kw_only=True):
    """A host's clock and time zone, compared with the rest of the fleet."""

    clock: Clock | None = None
    apart_s: Annotated[float | None, "Seconds between it and the median of the fleet beyond the errors of both."] = None
    ahead: Annotated[bool | None, "Whether it is ahead of the median."] = None
    utc_offset_s: Annotated[int | None, "Offset of its time zone from UTC, in seconds."] = None
    common_utc_offset_s: Annotated[int | None, "The offset that most hosts have, in seconds."] = None
    timezone: Annotated[str | None, "Name or abbreviation of its time zone."] = None


class _MedianSkew(Struct, frozen=True):
    """The least and the greatest value that the fleet's median skew can have, given each host's margin of error."""

    least: float
    greatest: float


@fleet_fact("clocks")
def build_clocks(fleet: Fleet) -> Built[Iterable[ClockOffset]]:
    """Compare every host's clock with the fleet's median, and its time zone with the most common one."""
    clocks = [host.clock for host in fleet.hosts]
    median = _median_skew(clocks)
    common_utc_offset_s = most_common(clock["utc_offset_s"] for clock in clocks if clock["utc_offset_s"] is not None)
    return [_clock_offset(host, median, common_utc_offset_s) for host in fleet.hosts], about(evidence=["underlay.clock"])


@fleet_fact("time_servers")
def build_time_servers(fleet: Fleet) -> Built[Iterable[str]]:
    """List the hosts that serve time to the fleet with no source but their own clock, as in a network without outside access."""
    sources = {host.clock["source"] for host in fleet.hosts}
    source_hosts = {fleet.name_by_address(str(source)) for source in sources}
    servers = [host.name for host in fleet.hosts if host.name in source_hosts and _is_free_running(host.clock)]
    return servers, about(evidence=["underlay.time_daemon"])


def _median_skew(clocks: list[Clock]) -> _MedianSkew | None:
    """Return the bounds of the median clock skew, allowing for measurement errors; None if fewer than two clocks were measured."""
    least = []
    greatest = []
    for clock in clocks:
        if clock["skew_s"] is not None:
            error_s = clock["skew_error_s"] or 0.0
            least.append(clock["skew_s"] - error_s)
            greatest.append(clock["skew_s"] + error_s)
    if len(least) < 2:
        return None
    return _MedianSkew(median_low(least), median_low(greatest))


def _clock_offset(host: Host, median: _MedianSkew | None, common_utc_offset_s: int | None) -> ClockOffset:
    """Build the entry that shows how far a host's clock is from the fleet's median.

    The distance is a lower bound: it is measured to the nearer end of the median's range, less the host's own measurement error.
    """
    clock = host.facts["clock"]
    if clock is None:
        return ClockOffset(host=host.name, common_utc_offset_s=common_utc_offset_s, reason=host.why_missing("clock"))
    offset = ClockOffset(
        host=host.name, clock=clock, utc_offset_s=clock["utc_offset_s"], common_utc_offset_s=common_utc_offset_s, timezone=clock["timezone"]
    )
    skew_s = clock["skew_s"]
    if skew_s is not None and median is not None:
        distance_s = max(skew_s - median.greatest, median.least - skew_s)
        error_s = clock["skew_error_s"] or 0.0
        offset.apart_s = round(max(0.0, distance_s - error_s), 6)
        offset.ahead = skew_s > (median.least + median.greatest) / 2
    return offset


def _is_free_running(clock: Clock) -> bool:
    """Return whether the time daemon is known to be unsynchronised, with no source other than the local clock."""
    if clock["synced"] is not False or clock["sources"] is None:
        return False
    return all(is_local_clock_driver(source["name"]) for source in clock["sources"])
