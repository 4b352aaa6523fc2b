# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interfaces with their flags and counters, and what they and their queues dropped between the two samples."""

from __future__ import annotations

import re
from typing import Any, Mapping, TypedDict

from ..annotated import Annotated
from ..connectivity.probe_resources import is_test_interface
from ..evidence import Evidence, counter_deltas, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from . import ip_link


class Delta(TypedDict):
    """Counter deltas between the two samples; null without a second sample or after a reset."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    rx_packets: Annotated[int | None, "Packets received between the samples (count)."]
    rx_bytes: Annotated[int | None, "Bytes received between the samples."]
    rx_errors: Annotated[int | None, "Receive errors between the samples (count)."]
    rx_dropped: Annotated[int | None, "Receive drops and misses between the samples (count)."]
    tx_packets: Annotated[int | None, "Packets sent between the samples (count)."]
    tx_bytes: Annotated[int | None, "Bytes sent between the samples."]
    tx_errors: Annotated[int | None, "Transmit errors between the samples (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops between the samples (count)."]
    error_ratio: Annotated[float | None, "The share of packets with errors, in both directions (0 to 1)."]
    drop_ratio: Annotated[float | None, "The share of dropped packets, in both directions (0 to 1)."]


class Link(ip_link.Link):
    delta: Delta | None


_LINKS = "underlay.ip_link"


_COUNTERS = ("rx_packets", "rx_errors", "rx_dropped", "tx_packets", "tx_errors", "tx_dropped")


@subsystem("links", [_LINKS])
def build_links(evidence: Evidence) -> list[Link]:
    """The interfaces of the first sample, each with its growth until the second."""
    first_sample = evidence.read(_LINKS, ip_link.parse, empty_is_known=False)
    second_sample = evidence.read_second_sample(_LINKS, ip_link.parse) or []
    seconds = evidence.seconds_between(_LINKS)
    # A recreated interface has a new index.
    later_links = {(link["name"], link["index"]): link for link in second_sample}
    links = []
    for link in first_sample:
        if is_test_interface(link["name"]):
            continue
        delta = counter_delta(link, later_links.get((link["name"], link["index"])), seconds)
        links.append(Link(**link, delta=delta))
    return links


def counter_delta(before: Mapping[str, Any], after: Mapping[str, Any] | None, seconds: float | None) -> Delta | None:
    """The growth of an interface's or a datapath port's counters; None without a second sample or after a reset."""
    if after is None or seconds is None:
        return None
    deltas = counter_deltas(before, after, _COUNTERS)
    if deltas is None:
        return None
    rx_dropped = deltas["rx_dropped"]
    if after.get("rx_missed") and before.get("rx_missed") is not None:
        # /proc/net/dev adds the two up as well.
        rx_missed = max(0, after["rx_missed"] - before["rx_missed"])
        rx_dropped = _add(rx_dropped, rx_missed)
    packets = _add(deltas["rx_packets"], deltas["tx_packets"])
    errors = _add(deltas["rx_errors"], deltas["tx_errors"])
    drops = _add(rx_dropped, deltas["tx_dropped"])
    return Delta(
        seconds=seconds,
        rx_packets=deltas["rx_packets"],
        # Where counters have 32 bits, these wrap long before the others.
        rx_bytes=(counter_deltas(before, after, ("rx_bytes",)) or {}).get("rx_bytes"),
        tx_bytes=(counter_deltas(before, after, ("tx_bytes",)) or {}).get("tx_bytes"),
        rx_errors=deltas["rx_errors"],
        rx_dropped=rx_dropped,
        tx_packets=deltas["tx_packets"],
        tx_errors=deltas["tx_errors"],
        tx_dropped=deltas["tx_dropped"],
        error_ratio=_bad_share(errors, packets),
        drop_ratio=_bad_share(drops, packets),
    )


def _add(first: int | None, second: int | None) -> int | None:
    if first is None or second is None:
        return None
    return first + second


def _bad_share(bad: int | None, good: int | None) -> float | None:
    """The fraction of all packets that is bad (0 to 1); 0 without any packets, and None if a number is unknown."""
    if bad is None or good is None:
        return None
    return round(bad / (bad + good), 6) if bad else 0.0


class Qdisc(TypedDict):
    """One queueing discipline. The counters are None if their line is missing."""

    kind: str
    link: str
    is_top: bool  # the root or the ingress discipline, whose counters include those of the ones below
    sent: int | None  # packets
    dropped: int | None


_QDISC = re.compile(r"qdisc (\S{1,32}) [0-9a-f]{0,4}: dev (\S{1,64}) (root|parent \S{1,12})(?: .*)?")
_QDISC_COUNTERS = re.compile(r"Sent [0-9]{1,20} bytes ([0-9]{1,20}) pkts? \(dropped ([0-9]{1,20}),.*")
_TOP_PLACES = ("root", "parent ffff:fff1")


def parse_tc_qdisc(text: str) -> Parsed[list[Qdisc]]:
    """`tc -s qdisc show`: the counters of each queueing discipline.

    qdisc fq_codel 0: dev eth1 root refcnt 2 limit 10240p flows 1024
     Sent 8552 bytes 112 pkt (dropped 3, overlimits 0 requeues 0)

    Returns the disciplines in the tool's order.
    """
    scan = Scan(text)
    qdiscs: list[Qdisc] = []
    for line, stripped in scan.complete_lines():
        if head := _QDISC.fullmatch(stripped):
            kind, link, place = head.groups()
            qdiscs.append(Qdisc(kind=kind, link=link, is_top=place in _TOP_PLACES, sent=None, dropped=None))
        elif qdiscs and (counters := _QDISC_COUNTERS.fullmatch(stripped)):
            qdiscs[-1]["sent"], qdiscs[-1]["dropped"] = map(int, counters.groups())
        else:
            scan.reject(line)
    return scan.result(qdiscs, understood=bool(qdiscs))


class DroppingQueue(TypedDict):
    link: Annotated[str, "The interface."]
    kind: Annotated[str, "The queueing discipline, such as fq_codel, netem or ingress."]
    dropped: Annotated[int, "Packets that it dropped between the samples (count)."]
    passed: Annotated[int, "Packets that it sent in that time (count)."]


_QUEUES = "underlay.queues"


@subsystem("queues", [_QUEUES], groups=["compute", "gateway"])
def build_queues(evidence: Evidence) -> list[DroppingQueue]:
    """The queueing disciplines that dropped packets between the two samples. Empty without a second sample, or without tc."""
    evidence.require_command(_QUEUES)
    first_sample = {(qdisc["link"], qdisc["kind"]): qdisc for qdisc in evidence.read(_QUEUES, parse_tc_qdisc) if qdisc["is_top"]}
    dropping = []
    for qdisc in evidence.read_second_sample(_QUEUES, parse_tc_qdisc) or ():
        before = first_sample.get((qdisc["link"], qdisc["kind"]))
        deltas = counter_deltas(before, qdisc, ("sent", "dropped")) if before and qdisc["is_top"] else None
        if deltas and deltas["dropped"]:
            dropping.append(DroppingQueue(link=qdisc["link"], kind=qdisc["kind"], dropped=deltas["dropped"], passed=deltas["sent"] or 0))
    return dropping
