# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a host's endpoints measured in a connectivity test."""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict, cast

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Endpoint(TypedDict):
    """A network namespace behind a virtual port. A time is null if what it measures did not happen."""

    address: Annotated[str, "Its IP address."]
    plugged_ms: Annotated[float | None, "Until its interface was in the datapath, in milliseconds."]
    arp_ms: Annotated[float | None, "Until its gateway answered ARP, in milliseconds."]
    dhcp_ms: Annotated[float | None, "Until DHCP made an offer, in milliseconds; only on the first bridge."]
    offered: Annotated[str | None, "The address in that offer."]
    mtu: Annotated[int | None, "The MTU in that offer, in bytes."]


class RoundTrips(TypedDict):
    """The round trip of each probe; null if no attempt was answered."""

    udp_ms: Annotated[float | None, "UDP across the bridge, in milliseconds."]
    ping_ms: Annotated[float | None, "A ping across the bridge, in milliseconds."]
    tcp_ms: Annotated[float | None, "A TCP connection across the bridge, in milliseconds."]
    routed_udp_ms: Annotated[float | None, "UDP through the router, in milliseconds."]
    routed_ping_ms: Annotated[float | None, "A ping through the router, in milliseconds."]
    routed_tcp_ms: Annotated[float | None, "A TCP connection through the router, in milliseconds."]
    full_size_ms: Annotated[float | None, "A datagram that fills the MTU, in milliseconds."]
    bulk_ms: Annotated[float | None, "A TCP connection with 20 kB of data, in milliseconds."]
    reply_ms: Annotated[float | None, "A datagram whose reply passes the filter only with flow state, in milliseconds."]


class Probe(TypedDict):
    address: Annotated[str, "The peer's first endpoint; the host's own for the probe that needs no tunnel."]
    flows: Annotated[int, "Flows in the last batch of numbered datagrams (count)."]
    times: RoundTrips
    established_ms: Annotated[float | None, "The shortest round trip of a last flow, which goes on while it is slow, in milliseconds."]


class Batch(TypedDict):
    """The numbered datagrams of one batch that arrived."""

    address: Annotated[str, "The sender's endpoint."]
    flows: Annotated[int, "Flows that were sent, which identifies the batch (count)."]
    flows_seen: Annotated[int, "Flows of which anything arrived (count)."]
    first_packets: Annotated[int, "Flows whose first datagram arrived (count)."]
    packets: Annotated[int, "Datagrams that arrived (count)."]


class Outside(TypedDict):
    target: Annotated[str | None, "What was probed; null if nothing was."]
    answer_ms: Annotated[float | None, "The round trip, in milliseconds; null without an answer."]
    error: Annotated[str | None, "Why the endpoint could not be set up."]
    answered: Annotated[list[int], "The connections that were answered, by source port or ping identifier."]
    lost: Annotated[list[int], "The connections that were not."]
    is_erratic: Annotated[bool, "When the connections were repeated after a loss, many of them had the opposite result."]


class ObservedUplink(TypedDict):
    interface: Annotated[str, "Its name."]
    requests: Annotated[list[int], "The test connections that left by it, by source port or ping identifier."]
    replies: Annotated[list[int], "The test connections whose reply came in by it."]


class Connectivity(TypedDict):
    """The results of the playbook connectivity."""

    endpoints: Annotated[list[Endpoint], "Those on the test's two bridges, then any on the external network."]
    probes: Annotated[list[Probe] | None, "What it sent; null if it did not finish."]
    batches: Annotated[list[Batch] | None, "What it received; null unless it listened to the end."]
    forbidden_from: Annotated[list[str], "The endpoints from which a datagram arrived that the filter must drop."]
    outside: Annotated[Outside | None, "The test of the gateways; null on hosts that had no part in it."]
    uplinks: Annotated[list[ObservedUplink], "What the host's uplinks carried of that test."]


START = "connectivity.start"
PROBE = "connectivity.probe"
STOP = "connectivity.stop"
DATAGRAMS_PER_FLOW = 3
FIRST_BATCH = 8  # flows; a second batch follows only a loss


# A side names an endpoint. Every host has one on each of the test's two bridges, and a host that tests the gateways has a third.
_BRIDGE_SIDES = ("a", "b")
_OUTSIDE_SIDE = "x"
_ERRATIC_RATIO = 0.25  # of the connections that were answered at least once

_FLOW_TAG = re.compile(r"flow\.([0-9]{1,2})\.([0-9]{1,2})\.([0-2])")


@subsystem("connectivity", [START, PROBE, STOP], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Connectivity:
    """What this host sent and received in the test. Raises Missing unless the endpoints on both of the test's bridges were set up."""
    if not evidence.was_collected(START):
        raise NotApplicable("no connectivity test was run")
    started = evidence.read(START, parse_connectivity, empty_is_known=False)
    if evidence.ended_early(START):
        raise Missing("the test endpoints were not set up in time")
    errors = {line.name: " ".join(line.words) for line in _of_kind(started, "error")}
    endpoints = _endpoints(started, errors)
    sent = _read_whole(evidence, PROBE)
    received = _read_whole(evidence, STOP)
    senders = _of_kind(received, "seen")
    tests_outside = _OUTSIDE_SIDE in endpoints or _OUTSIDE_SIDE in errors
    return Connectivity(
        endpoints=list(endpoints.values()),
        probes=[_probe(line) for line in _of_kind(sent, "probe")] or None,
        batches=[batch for line in senders for batch in _batches(line)] if _of_kind(received, "listened") else None,
        forbidden_from=[line.name for line in senders if "forbidden" in line.words],
        outside=_outside(sent, errors.get(_OUTSIDE_SIDE)) if tests_outside else None,
        uplinks=list(map(_uplink, _of_kind(received, "uplink"))),
    )


def is_answered(test: Connectivity) -> bool:
    """Whether the agent answered the endpoints on both bridges, so that they can be used for probes."""
    return all(endpoint["arp_ms"] is not None for endpoint in test["endpoints"][:2])


def _read_whole(evidence: Evidence, command_id: str) -> list[Line]:
    """A command's lines; empty unless it succeeded and all were understood, because a missing line would look like lost packets."""
    lines = evidence.read_optional(command_id, parse_connectivity, empty_is_known=False) or []
    return [] if command_id in evidence.truncated or evidence.failed(command_id) else lines


def _of_kind(lines: list[Line], kind: str) -> list[Line]:
    return [line for line in lines if line.kind == kind]


def _endpoints(started: list[Line], errors: dict[str, str]) -> dict[str, Endpoint]:
    lines = {line.name: line for line in _of_kind(started, "endpoint") if line.words}
    for side in _BRIDGE_SIDES:
        if side not in lines:
            raise Missing(f"a test endpoint could not be set up: {errors.get(side) or 'it did not finish in time'}")
    return {side: _endpoint(lines[side]) for side in (*_BRIDGE_SIDES, _OUTSIDE_SIDE) if side in lines}


def _endpoint(line: Line) -> Endpoint:
    return Endpoint(
        address=line.words[0],
        plugged_ms=line.number("plugged_ms"),
        arp_ms=line.number("arp_ms"),
        dhcp_ms=line.number("dhcp_ms"),
        offered=line.value("offered"),
        mtu=int(line.number("mtu") or 0) or None,
    )


def _probe(line: Line) -> Probe:
    times = cast(RoundTrips, {key: line.number(key) for key in RoundTrips.__annotations__})
    return Probe(address=line.name, flows=int(line.number("flows") or 0), times=times, established_ms=line.number("established_ms"))


def _batches(line: Line) -> list[Batch]:
    """Count the datagrams of a "seen" line by batch. Each is a word flow.FLOWS_IN_BATCH.FLOW.NUMBER_IN_FLOW."""
    datagrams_by_batch: dict[int, set[tuple[int, int]]] = {}
    for match in filter(None, map(_FLOW_TAG.fullmatch, line.words)):
        flows, flow, number = map(int, match.groups())
        if flow < flows:
            datagrams_by_batch.setdefault(flows, set()).add((flow, number))
    return [
        Batch(
            address=line.name,
            flows=flows,
            flows_seen=len({flow for flow, _number in datagrams}),
            first_packets=sum(number == 0 for _flow, number in datagrams),
            packets=len(datagrams),
        )
        for flows, datagrams in datagrams_by_batch.items()
    ]


def _outside(sent: list[Line], error: str | None) -> Outside:
    for line in _of_kind(sent, "outside"):
        answered, lost = line.ports("answered"), line.ports("lost")
        is_erratic = (line.number("changed") or 0) > _ERRATIC_RATIO * len(answered)
        return Outside(
            target=line.name, answer_ms=line.number("answer_ms"), error=None, answered=answered, lost=lost, is_erratic=is_erratic
        )
    return Outside(target=None, answer_ms=None, error=error, answered=[], lost=[], is_erratic=False)


def _uplink(line: Line) -> ObservedUplink:
    return ObservedUplink(interface=line.name, requests=line.ports("out"), replies=line.ports("in"))


# --- the programs' output


_LINE = re.compile(r"(endpoint|error|probe|outside|seen|uplink) (\S+)(.*)|(listened)")
_NUMBER = re.compile(r"[0-9]{1,9}(?:\.[0-9]{1,9})?")


class Line(NamedTuple):
    """The first two words of a line, and the others."""

    kind: str
    name: str
    words: list[str]

    def value(self, key: str) -> str | None:
        """What follows "KEY="."""
        return next((word.partition("=")[2] for word in self.words if word.startswith(f"{key}=")), None)

    def number(self, key: str) -> float | None:
        text = self.value(key) or ""
        return float(text) if _NUMBER.fullmatch(text) else None

    def ports(self, tag: str) -> list[int]:
        """Return the numbers of the words TAG.PORT."""
        return [int(match[1]) for word in self.words if (match := re.fullmatch(tag + r"\.([0-9]{1,5})", word))]


def parse_connectivity(text: str) -> Parsed[list[Line]]:
    """Read what the programs of the connectivity test print (roles/connectivity/files).

    endpoint a 198.18.0.10 arp_ms=3 dhcp_ms=12 mtu=1450 offered=198.18.0.10 plugged_ms=240
    error b [Errno 1] Operation not permitted
    probe 198.18.0.11 flows=8 ping_ms=1.2 udp_ms=31.0
    outside 203.0.113.9:443 answered.20001 lost.20002 answer_ms=18.5
    uplink eth1 out.20001 in.20001 out.20002
    seen 198.18.0.11 flow.8.0.0 flow.8.1.0 forbidden
    listened

    A line that was cut off is left out, because a missing value means a lost packet.
    """
    scan = Scan(text)
    lines: list[Line] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if match := _LINE.fullmatch(stripped):
            kind, name, rest, single_word = match.groups("")
            lines.append(Line(kind or single_word, name, rest.split()))
        else:
            scan.reject(line)
    return scan.result(lines, understood=bool(lines))
