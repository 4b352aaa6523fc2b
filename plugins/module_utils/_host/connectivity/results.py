# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts from the connectivity test: the probes that a host's test endpoints sent and received."""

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
    """The results of probing one peer."""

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
    """The results of probing an external target through the gateways."""

    target: Annotated[str | None, "What was probed; null if nothing was."]
    answer_ms: Annotated[float | None, "The round trip, in milliseconds; null without an answer."]
    error: Annotated[str | None, "Why the endpoint could not be set up."]
    answered: Annotated[list[int], "The connections that were answered, by source port or ping identifier."]
    lost: Annotated[list[int], "The connections that were not answered."]
    is_erratic: Annotated[bool, "Many connections had the opposite result when they were repeated after a loss."]


class ObservedUplink(TypedDict):
    """The test connections that were seen on one uplink."""

    interface: Annotated[str, "Its name."]
    requests: Annotated[list[int], "The test connections that left by it, by source port or ping identifier."]
    replies: Annotated[list[int], "The test connections whose reply came in by it."]


class Connectivity(TypedDict):
    """The results of the connectivity playbook."""

    endpoints: Annotated[list[Endpoint], "The endpoints on the test's two bridges, then any on the external network."]
    probes: Annotated[list[Probe] | None, "What it sent; null if it did not finish."]
    batches: Annotated[list[Batch] | None, "What it received; null unless it listened to the end."]
    forbidden_from: Annotated[list[str], "The endpoints from which a datagram arrived that the filter must drop."]
    outside: Annotated[Outside | None, "The test of the gateways; null on hosts that had no part in it."]
    uplinks: Annotated[list[ObservedUplink], "The connections of the gateway test that were seen on the host's uplinks."]


START = "connectivity.start"
PROBE = "connectivity.probe"
STOP = "connectivity.stop"
DATAGRAMS_PER_FLOW = 3
FIRST_BATCH = 8  # the number of flows in the first batch; a second batch is sent only after a loss


# An endpoint is identified by a letter, its "side". Every host has an endpoint on each of the test's two bridges, and a host that tests
# the gateways has a third on the external network.
_BRIDGE_SIDES = ("a", "b")
_OUTSIDE_SIDE = "x"
# Results are erratic if more than this share of the connections that were ever answered had the opposite result when repeated.
_ERRATIC_RATIO = 0.25

_FLOW_TAG = re.compile(r"flow\.([0-9]{1,2})\.([0-9]{1,2})\.([0-2])")


@subsystem("connectivity", [START, PROBE, STOP], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Connectivity:
    """Build this host's results of the connectivity test from the output of its start, probe and stop commands.

    The start command sets up the test's endpoints, each named by a letter (its side). The probe command reports what the host sent, and the
    stop command what it received: one "seen" line per sender, with the word "forbidden" if a datagram arrived that a filter must drop.

    Raises:
        NotApplicable: No connectivity test was run.
        Missing: The endpoints on the test's two bridges were not both set up.
    """
    if not evidence.was_collected(START):
        raise NotApplicable("no connectivity test was run")
    setup_lines = evidence.read(START, parse_connectivity, allow_empty=False)
    if evidence.ended_early(START):
        raise Missing("the test endpoints were not set up in time")
    errors_by_side = {line.name: " ".join(line.words) for line in _lines_of_kind(setup_lines, "error")}
    endpoints = _read_endpoints(setup_lines, errors_by_side)
    probe_lines = _read_if_complete(evidence, PROBE)
    listener_lines = _read_if_complete(evidence, STOP)
    senders = _lines_of_kind(listener_lines, "seen")
    batches: list[Batch] | None = None
    if _lines_of_kind(listener_lines, "listened"):  # printed only if the host listened until the end
        batches = []
        for line in senders:
            batches += _count_batches(line)
    tests_gateways = _OUTSIDE_SIDE in endpoints or _OUTSIDE_SIDE in errors_by_side
    return Connectivity(
        endpoints=list(endpoints.values()),
        probes=[_parse_probe(line) for line in _lines_of_kind(probe_lines, "probe")] or None,
        batches=batches,
        forbidden_from=[line.name for line in senders if "forbidden" in line.words],
        outside=_read_gateway_test(probe_lines, errors_by_side.get(_OUTSIDE_SIDE)) if tests_gateways else None,
        uplinks=list(map(_parse_uplink, _lines_of_kind(listener_lines, "uplink"))),
    )


def is_answered(test: Connectivity) -> bool:
    """Return whether the agent answered ARP for the host's endpoints on both test bridges, so that they can send probes."""
    bridge_endpoints = test["endpoints"][: len(_BRIDGE_SIDES)]  # any endpoint on the external network comes after them
    return all(endpoint["arp_ms"] is not None for endpoint in bridge_endpoints)


def _read_if_complete(evidence: Evidence, command_id: str) -> list[Line]:
    """Return a test command's parsed lines, or an empty list unless it succeeded and its whole output was understood.

    Partial output is discarded because a missing line would look like lost packets.
    """
    lines = evidence.read_optional(command_id, parse_connectivity, allow_empty=False) or []
    return [] if command_id in evidence.incomplete_commands or evidence.failed(command_id) else lines


def _lines_of_kind(lines: list[Line], kind: str) -> list[Line]:
    """Return the lines of the test's output whose first word is `kind`, such as "probe" or "error"."""
    return [line for line in lines if line.kind == kind]


def _read_endpoints(setup_lines: list[Line], errors_by_side: dict[str, str]) -> dict[str, Endpoint]:
    """Return the host's test endpoints by side: "a" and "b" on the two test bridges, and "x", if any, on the external network.

    Raises:
        Missing: An endpoint on a test bridge was not set up.
    """
    lines = {line.name: line for line in _lines_of_kind(setup_lines, "endpoint") if line.words}
    for side in _BRIDGE_SIDES:
        if side not in lines:
            raise Missing(f"a test endpoint could not be set up: {errors_by_side.get(side) or 'it did not finish in time'}")
    return {side: _parse_endpoint(lines[side]) for side in (*_BRIDGE_SIDES, _OUTSIDE_SIDE) if side in lines}


def _parse_endpoint(line: Line) -> Endpoint:
    """Convert a line such as "endpoint a 198.18.0.10 arp_ms=3 mtu=1450" to an Endpoint; absent values are None."""
    return Endpoint(
        address=line.words[0],
        plugged_ms=line.number("plugged_ms"),
        arp_ms=line.number("arp_ms"),
        dhcp_ms=line.number("dhcp_ms"),
        offered=line.value("offered"),
        mtu=int(line.number("mtu") or 0) or None,
    )


def _parse_probe(line: Line) -> Probe:
    """Convert a line such as "probe 198.18.0.11 flows=8 ping_ms=1.2" to a Probe; a probe without a reply has no time."""
    times = cast(RoundTrips, {key: line.number(key) for key in RoundTrips.__annotations__})
    return Probe(address=line.name, flows=int(line.number("flows") or 0), times=times, established_ms=line.number("established_ms"))


def _count_batches(line: Line) -> list[Batch]:
    """Count the test datagrams that arrived from one sender, for each batch of flows that it sent.

    The line looks like "seen 198.18.0.11 flow.8.0.0 flow.8.1.0". Each datagram is a word flow.BATCH_SIZE.FLOW.NUMBER_IN_FLOW, and the size
    identifies the batch. Flows and datagrams are numbered from 0, and duplicates count once.
    """
    datagrams_by_batch: dict[int, set[tuple[int, int]]] = {}
    for match in filter(None, map(_FLOW_TAG.fullmatch, line.words)):
        batch_size, flow, number = map(int, match.groups())
        if flow < batch_size:
            datagrams_by_batch.setdefault(batch_size, set()).add((flow, number))
    return [
        Batch(
            address=line.name,
            flows=batch_size,
            flows_seen=len({flow for flow, _number in datagrams}),
            first_packets=sum(number == 0 for _flow, number in datagrams),
            packets=len(datagrams),
        )
        for batch_size, datagrams in datagrams_by_batch.items()
    ]


def _read_gateway_test(probe_lines: list[Line], setup_error: str | None) -> Outside:
    """Return the result of probing an external target through the gateways.

    The result is on a line such as "outside 203.0.113.9:443 answered.20001 lost.20002 answer_ms=18.5". Without that line nothing was
    probed, and the result holds only the error, if any, from setting up the external endpoint.

    After a loss the connections are repeated. The result is erratic if too many of them then had the opposite outcome ("changed=N").
    """
    lines = _lines_of_kind(probe_lines, "outside")
    if not lines:
        return Outside(target=None, answer_ms=None, error=setup_error, answered=[], lost=[], is_erratic=False)
    line = lines[0]
    answered = line.ports("answered")
    changed_on_retry = line.number("changed") or 0
    return Outside(
        target=line.name,
        answer_ms=line.number("answer_ms"),
        error=None,
        answered=answered,
        lost=line.ports("lost"),
        is_erratic=changed_on_retry > _ERRATIC_RATIO * len(answered),
    )


def _parse_uplink(line: Line) -> ObservedUplink:
    """Convert a line such as "uplink eth1 out.20001 in.20001" to the test connections that left and returned by that uplink."""
    return ObservedUplink(interface=line.name, requests=line.ports("out"), replies=line.ports("in"))


# --- the output of the test programs


_LINE = re.compile(r"(endpoint|error|probe|outside|seen|uplink) (\S+)(.*)|(listened)")
_NUMBER = re.compile(r"[0-9]{1,9}(?:\.[0-9]{1,9})?")


class Line(NamedTuple):
    """A line of the test programs' output, such as "probe 198.18.0.11 flows=8 ping_ms=1.2".

    Attributes:
        kind: The first word.
        name: The second word: an endpoint's side, an address or an interface.
        words: The remaining words.
    """

    kind: str
    name: str
    words: list[str]

    def value(self, key: str) -> str | None:
        """Return the value of the line's first word of the form KEY=VALUE with this key, or None if there is none."""
        for word in self.words:
            if word.startswith(f"{key}="):
                return word.partition("=")[2]
        return None

    def number(self, key: str) -> float | None:
        """Return the number in a word such as "ping_ms=1.2", or None if the key is absent or its value is not a number."""
        text = self.value(key) or ""
        return float(text) if _NUMBER.fullmatch(text) else None

    def ports(self, tag: str) -> list[int]:
        """Return the port numbers in the words of the form TAG.PORT, such as 20002 from "lost.20002"."""
        return [int(match[1]) for word in self.words if (match := re.fullmatch(tag + r"\.([0-9]{1,5})", word))]


def parse_connectivity(text: str) -> Parsed[list[Line]]:
    """Parse the output of the connectivity test's programs (roles/connectivity/files) into lines of words.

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
