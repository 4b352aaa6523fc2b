# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about interfaces, including how their counters changed between two samples."""

from __future__ import annotations

from typing import Any, Mapping, TypedDict

from ..annotated import Annotated
from ..connectivity.probe_resources import is_test_interface
from ..evidence import Evidence, counter_deltas, subsystem
from . import ip_link


class Delta(TypedDict):
    """Counter deltas between the two samples; null without a second sample or after a reset."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    rx_packets: Annotated[int | None, "Packets received between the samples (count)."]
    rx_bytes: Annotated[int | None, "Bytes received between the samples."]
    rx_errors: Annotated[int | None, "Receive errors between the samples (count)."]
    rx_dropped: Annotated[int | None, "Receive drops and misses between the samples (count)."]
    rx_missed: Annotated[int | None, "Those of them that the card missed for lack of buffers (count); null if it does not count them."]
    rx_multicast: Annotated[int | None, "Multicast packets received between the samples (count); null for a datapath's port."]
    tx_packets: Annotated[int | None, "Packets sent between the samples (count)."]
    tx_bytes: Annotated[int | None, "Bytes sent between the samples."]
    tx_errors: Annotated[int | None, "Transmit errors between the samples (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops between the samples (count)."]
    error_ratio: Annotated[float | None, "The share of packets with errors, in both directions (0 to 1)."]
    drop_ratio: Annotated[float | None, "The share of dropped packets, in both directions (0 to 1)."]


class Link(ip_link.Link):
    """One interface, with the change in its counters between the two samples."""

    delta: Delta | None


_LINKS_COMMAND = "underlay.ip_link"


_COUNTERS = ("rx_packets", "rx_errors", "rx_dropped", "tx_packets", "tx_errors", "tx_dropped")


@subsystem("links", [_LINKS_COMMAND])
def build_links(evidence: Evidence) -> list[Link]:
    """List the host's interfaces, each with its counter deltas between the two samples.

    Temporary interfaces of the connectivity test are left out.

    Raises:
        Missing: The first `ip link` gave no usable output.
    """
    first_sample = evidence.read(_LINKS_COMMAND, ip_link.parse, allow_empty=False)
    second_sample = evidence.read_second_sample(_LINKS_COMMAND, ip_link.parse) or []
    seconds = evidence.seconds_between(_LINKS_COMMAND)
    # Match by index too: a recreated interface has a new index, and its counters cannot be compared with the old ones.
    later_links = {(link["name"], link["index"]): link for link in second_sample}
    links = []
    for link in first_sample:
        if is_test_interface(link["name"]):
            continue
        delta = counter_delta(link, later_links.get((link["name"], link["index"])), seconds)
        links.append(Link(**link, delta=delta))
    return links


def counter_delta(before: Mapping[str, Any], after: Mapping[str, Any] | None, seconds: float | None) -> Delta | None:
    """Compute the counter deltas and the error and drop ratios of an interface or a datapath port.

    Args:
        before: The first sample, with keys such as rx_packets and tx_dropped.
        after: The second sample, or None if there is none.
        seconds: The time between the samples, or None if unknown.

    Returns:
        The deltas, or None if `after` or `seconds` is None or the counters were reset.
    """
    if after is None or seconds is None:
        return None
    deltas = counter_deltas(before, after, _COUNTERS)
    if deltas is None:
        return None
    rx_missed = _separate_delta(before, after, "rx_missed")
    # Count missed packets as dropped, as /proc/net/dev does.
    rx_dropped = _add_if_known(deltas["rx_dropped"], rx_missed or 0)
    packets = _add_if_known(deltas["rx_packets"], deltas["tx_packets"])
    errors = _add_if_known(deltas["rx_errors"], deltas["tx_errors"])
    drops = _add_if_known(rx_dropped, deltas["tx_dropped"])
    return Delta(
        seconds=seconds,
        rx_packets=deltas["rx_packets"],
        rx_bytes=_separate_delta(before, after, "rx_bytes"),
        tx_bytes=_separate_delta(before, after, "tx_bytes"),
        rx_multicast=_separate_delta(before, after, "rx_multicast"),
        rx_errors=deltas["rx_errors"],
        rx_dropped=rx_dropped,
        rx_missed=rx_missed,
        tx_packets=deltas["tx_packets"],
        tx_errors=deltas["tx_errors"],
        tx_dropped=deltas["tx_dropped"],
        error_ratio=_bad_share(errors, packets),
        drop_ratio=_bad_share(drops, packets),
    )


def _separate_delta(before: Mapping[str, Any], after: Mapping[str, Any], counter: str) -> int | None:
    """Return the increase of one counter, or None if it is unknown or went backwards.

    A 32-bit byte counter wraps long before the packet counters do, so a decrease must not count as a reset of all counters.
    """
    deltas = counter_deltas(before, after, (counter,))
    return None if deltas is None else deltas[counter]


def _add_if_known(first: int | None, second: int | None) -> int | None:
    if first is None or second is None:
        return None
    return first + second


def _bad_share(bad: int | None, good: int | None) -> float | None:
    """Return the share of bad packets among all packets (0 to 1): 0 without any packets, and None if a count is unknown."""
    if bad is None or good is None:
        return None
    return round(bad / (bad + good), 6) if bad else 0.0
