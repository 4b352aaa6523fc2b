# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interfaces with their flags, counters, and counter deltas between the two samples."""

from __future__ import annotations

from functools import partial
from typing import Any, Dict, List, Mapping, Optional, Tuple, TypedDict, cast

from ..annotated import Annotated
from ..parsers import ip_link
from ._context import Evidence, delta, ratio


class Growth(TypedDict):
    """Counter deltas between the two samples; null without a second sample or after a reset."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    rx_packets: Annotated[int | None, "Packets received between the samples (count)."]
    rx_errors: Annotated[int | None, "Receive errors between the samples (count)."]
    rx_dropped: Annotated[int | None, "Receive drops and misses between the samples (count)."]
    tx_packets: Annotated[int | None, "Packets sent between the samples (count)."]
    tx_errors: Annotated[int | None, "Transmit errors between the samples (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops between the samples (count)."]
    error_ratio: Annotated[float | None, "The share of packets with errors, in both directions (0 to 1)."]
    drop_ratio: Annotated[float | None, "The share of dropped packets, in both directions (0 to 1)."]


class Link(ip_link.Link):
    delta: Growth | None


ITEMS: Tuple[str, ...] = ("underlay.ip_link",)
GROUPS: Tuple[str, ...] = ()

GROWING = ("rx_packets", "rx_errors", "rx_dropped", "tx_packets", "tx_errors", "tx_dropped")


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per interface."""
    with_taps = "tap counters" not in evidence.host.get("skip", ())
    parse = partial(ip_link.parse, tap_counters=with_taps)
    first = evidence.read("underlay.ip_link", parse, empty_is_known=False)
    # A recreated interface has a new index.
    second = {(link["name"], link["index"]): link for link in evidence.read_second_sample("underlay.ip_link", parse) or []}
    seconds = evidence.seconds_between("underlay.ip_link")
    links = cast(List[Dict[str, Any]], first)
    for link in links:
        counted = with_taps or not link["name"].startswith("tap")
        link["delta"] = growth(link, second.get((link["name"], link["index"])), seconds) if counted else None
    return links


def growth(before: Mapping[str, Any], after: Optional[Mapping[str, Any]], seconds: Optional[float]) -> Optional[Dict[str, Any]]:
    """delta() of an interface's or a datapath port's counters, with the shares of bad and of dropped packets in both directions."""
    grown = delta(before, after, seconds, GROWING)
    if grown is None:
        return None
    if after and after.get("rx_missed") and before.get("rx_missed") is not None:
        # /proc/net/dev adds the two up as well.
        grown["rx_dropped"] = _sum(grown["rx_dropped"], max(0, after["rx_missed"] - before["rx_missed"]))
    packets = _sum(grown["rx_packets"], grown["tx_packets"])
    if packets is not None and grown["rx_errors"] == grown["tx_errors"] == grown["rx_dropped"] == grown["tx_dropped"] == 0:
        grown["error_ratio"] = grown["drop_ratio"] = 0.0
    else:
        grown["error_ratio"] = ratio(_sum(grown["rx_errors"], grown["tx_errors"]), packets)
        grown["drop_ratio"] = ratio(_sum(grown["rx_dropped"], grown["tx_dropped"]), packets)
    return grown


def _sum(one: Optional[int], other: Optional[int]) -> Optional[int]:
    return None if one is None or other is None else one + other
