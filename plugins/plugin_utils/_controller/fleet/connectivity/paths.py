# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the test packets that each host sent with the packets that its peer received.

Losses are counted at the receiver. That shows their direction, and keeps a slow agent from being mistaken for one that loses packets.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec import Struct

from .....module_utils._host.connectivity.results import DATAGRAMS_PER_FLOW, PROBE, STOP, Batch, Probe, RoundTrips
from ..builders import fleet_fact
from ..entry import Built, PairEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import Endpoint

Loss = Literal["none", "all", "first_packets", "whole_flows", "scattered"]


class ProbedPath(PairEntry, kw_only=True):
    """The connectivity test's results from one host to another."""

    from_address: Annotated[str | None, "Tunnel address of host."] = None
    to_address: Annotated[str | None, "Tunnel address of peer."] = None
    sent: Annotated[int | None, "Numbered datagrams sent (count)."] = None
    lost: Annotated[int | None, "Those that did not arrive (count)."] = None
    flows: Annotated[int | None, "The flows that they were sent on (count)."] = None
    flows_lost: Annotated[int | None, "Flows of which nothing arrived (count)."] = None
    arrived: Annotated[bool | None, "Any of them arrived."] = None
    loss: Annotated[Loss | None, "The pattern of the loss. A single lost datagram is none."] = None
    other_path_answered: Annotated[bool | None, "Some flows were lost and the others arrived, as when one of several paths is bad."] = None
    never_left: Annotated[bool | None, "The tunnel ports of host counted no packet at all during the test."] = None
    never_came: Annotated[bool | None, "The tunnel ports of peer received no packet at all."] = None
    works_both_ways: Annotated[bool | None, "Neither direction has a loss, so that an unanswered probe points at its kind."] = None
    unanswered: Annotated[list[str] | None, "The kinds of small probes that got no answer, such as routed TCP."] = None
    mtu: Annotated[int | None, "The size of the full-size datagram, in bytes; 0 if DHCP gave either end no MTU."] = None
    carries_full_size: Annotated[bool | None, "That datagram was answered."] = None
    carries_bulk: Annotated[bool | None, "A TCP transfer of several segments was completed."] = None
    passes_replies: Annotated[bool | None, "A reply passed the filter that refuses new connections."] = None
    filter_leaks: Annotated[bool | None, "A datagram arrived that the agent of host should have dropped."] = None
    fastest_ms: Annotated[float | None, "The shortest round trip of any probe, in milliseconds."] = None
    established_ms: Annotated[float | None, "The shortest round trip of a last flow, kept up while it is slow, in milliseconds."] = None
    times: RoundTrips | None = None


class _TestEndpoint(Struct, frozen=True):
    """One host's endpoint in the connectivity test, and its results.

    Attributes:
        address: The endpoint's address in the virtual test network.
        mtu: The MTU that DHCP gave the endpoint, in bytes; 0 if it gave none.
        sent_probes: The probes that it sent, keyed by the receiving endpoint's address.
        received_batches: The datagrams that it received, keyed by (sender's address, number of flows); None if it did not report them.
        forbidden_from: The addresses of the endpoints from which it received a datagram that should have been filtered.
    """

    host: Host
    address: str
    tunnel_address: str | None
    mtu: int
    sent_probes: Mapping[str, Probe]
    received_batches: Mapping[tuple[str, int], Batch] | None
    forbidden_from: list[str]


NOT_RUN = "needs the connectivity test, which did not run"
_SMALL_PROBES = {
    "udp_ms": "bridged UDP",
    "ping_ms": "bridged pings",
    "tcp_ms": "bridged TCP",
    "routed_udp_ms": "routed UDP",
    "routed_ping_ms": "routed pings",
    "routed_tcp_ms": "routed TCP",
}
_TOLERATED_LOSSES = 1  # datagrams per batch


@fleet_fact("probed_paths")
def build_probed_paths(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint]) -> Built[Iterable[ProbedPath] | None]:
    """List the connectivity test's results for each sending and receiving host; null without a test."""
    if not fleet.test_hosts:
        return None, about("not_applicable", NOT_RUN)
    ends = {end.address: end for end in _test_endpoints(fleet, endpoint_by_host)}
    paths = []
    for sender in ends.values():
        paths += [_path_entry(sender, ends[address]) for address in sender.sent_probes if address in ends]
    return paths, about(evidence=[PROBE, STOP])


def _test_endpoints(fleet: Fleet, endpoint_by_host: Mapping[str, Endpoint]) -> Iterator[_TestEndpoint]:
    """Yield the test endpoint of each agent host that has results from the connectivity test."""
    for host in fleet.agents:
        test = host.facts["connectivity"]
        if test is None:
            continue
        endpoint = test["endpoints"][0]  # the port that other hosts probe
        batches = {(batch["address"], batch["flows"]): batch for batch in test["batches"] or ()}
        yield _TestEndpoint(
            host=host,
            address=endpoint["address"],
            tunnel_address=endpoint_by_host[host.name].address if host.name in endpoint_by_host else None,
            mtu=endpoint["mtu"] or 0,
            sent_probes={probe["address"]: probe for probe in test["probes"] or () if probe["flows"]},
            received_batches=None if test["batches"] is None else batches,
            forbidden_from=test["forbidden_from"],
        )


def _path_entry(sender: _TestEndpoint, receiver: _TestEndpoint) -> ProbedPath:
    """Summarise the losses and round-trip times of the probes that one test endpoint sent to another.

    If the receiver did not report the datagrams that it got, the entry has only a reason.
    """
    batch = _received_batch(sender, receiver)
    if batch is None:
        return ProbedPath(host=sender.host.name, peer=receiver.host.name, reason=why_unfinished(receiver.host))
    reverse_batch = _received_batch(sender=receiver, receiver=sender)
    probe = sender.sent_probes[receiver.address]
    times = probe["times"]
    sent = batch["flows"] * DATAGRAMS_PER_FLOW
    loss = pattern_of_loss(batch)
    return ProbedPath(
        host=sender.host.name,
        peer=receiver.host.name,
        from_address=sender.tunnel_address,
        to_address=receiver.tunnel_address,
        sent=sent,
        lost=sent - batch["packets"],
        flows=batch["flows"],
        flows_lost=batch["flows"] - batch["flows_seen"],
        arrived=loss != "all",
        loss=loss,
        other_path_answered=loss == "whole_flows",  # typical when one of several underlay paths is bad
        never_left=sender.host.tunnels_are_idle("tx_packets"),
        never_came=receiver.host.tunnels_are_idle("rx_packets"),
        works_both_ways=loss == "none" and reverse_batch is not None and pattern_of_loss(reverse_batch) == "none",
        unanswered=[label for key, label in _SMALL_PROBES.items() if times.get(key) is None],
        mtu=sender.mtu if receiver.mtu else 0,  # 0 if DHCP gave either end no MTU
        carries_full_size=times["full_size_ms"] is not None,
        carries_bulk=times["bulk_ms"] is not None,
        passes_replies=times["reply_ms"] is not None,
        filter_leaks=sender.address in receiver.forbidden_from,
        fastest_ms=min((ms for ms in times.values() if isinstance(ms, float)), default=None),
        established_ms=probe["established_ms"],
        times=times,
    )


def _received_batch(sender: _TestEndpoint, receiver: _TestEndpoint) -> Batch | None:
    """Return the receiver's counts for the sender's last batch of datagrams, or None if either end did not report.

    A receiver lists only the batches that it saw, so a batch that is absent from its list was lost completely.
    """
    probe = sender.sent_probes.get(receiver.address)
    if probe is None or receiver.received_batches is None:
        return None
    empty_batch = Batch(address=sender.address, flows=probe["flows"], flows_seen=0, first_packets=0, packets=0)
    return receiver.received_batches.get((sender.address, probe["flows"]), empty_batch)


def pattern_of_loss(batch: Batch) -> Loss:
    """Classify the losses in a batch of test datagrams.

    Returns:
        "none" if at most one datagram was lost, and "all" if none arrived. "whole_flows" if each flow arrived fully or not at all.
        "first_packets" if only the first datagrams of flows were lost, in at least half of the flows. Otherwise "scattered".
    """
    lost = batch["flows"] * DATAGRAMS_PER_FLOW - batch["packets"]
    if lost <= _TOLERATED_LOSSES:
        return "none"
    if not batch["packets"]:
        return "all"
    if batch["packets"] == batch["flows_seen"] * DATAGRAMS_PER_FLOW:
        return "whole_flows"
    first_packets_lost = batch["flows"] - batch["first_packets"]
    if lost == first_packets_lost and 2 * lost >= batch["flows"]:
        return "first_packets"
    return "scattered"


def why_unfinished(host: Host) -> str:
    """Return the reason why a host's results from the connectivity test are missing or incomplete."""
    return host.collection_error("connectivity") or "a test endpoint ended before the test did"
