# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the sample of datapath flows from local ports that roles/overlay/files/sample_flows.py prints."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed


class Ends(TypedDict):
    """A packet's source and destination."""

    source_mac: Annotated[str, "Source MAC address."]
    source: Annotated[str, "Source address."]
    source_port: Annotated[int, "Source port number, or ICMP type."]
    destination_mac: Annotated[str, "Destination MAC address."]
    destination: Annotated[str, "Destination address."]
    destination_port: Annotated[int, "Destination port number, or ICMP code."]


class Handshakes(TypedDict):
    """The recent TCP handshakes of the flow's conversation; null if it has none, and in older records."""

    completed: Annotated[int, "Handshakes after which the sender continued, so it got a reply (count)."]
    failed: Annotated[int, "Handshakes in which the sender only repeated its SYN (count)."]
    idle_s: Annotated[int | None, "Time since the last packet of a completed one, in seconds; null without one, and in older records."]


class SampledFlow(TypedDict):
    """The first packet of a flow, and what the agent decided for it."""

    in_port: Annotated[int, "Number of the ingress datapath port."]
    is_opening: Annotated[bool, "It cannot be a reply: a TCP SYN, or a request of ping or ARP."]
    protocol: Annotated[str, "tcp, udp, icmp or arp."]
    tos: Annotated[int, "The type of service, as a number."]
    ttl: Annotated[int, "Remaining hops (count)."]
    received: Annotated[Ends, "Its headers on ingress."]
    sent: Annotated[Ends | None, "Its headers on egress; null if it is dropped."]
    out_port: Annotated[int | None, "Number of the local datapath port that gets it."]
    tunnel_to: Annotated[str | None, "The tunnel address that gets it."]
    handshakes: Handshakes | None


class FlowSample(TypedDict):
    """A sample of the flows that enter at local ports."""

    installed: Annotated[int, "Total number of flows in the datapath (count)."]
    offset_s: Annotated[float | None, "The time from the host's first command until this sample, in seconds."]
    flows: Annotated[list[SampledFlow], "One flow for each sampled conversation."]


COMMAND = "overlay.flow_sample"

_ADDRESS = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
_ENDPOINT = rf"[0-9a-f:]{{17}} {_ADDRESS} [0-9]{{1,5}}"
_HEADING = re.compile(r"[0-9]{1,10} of ([0-9]{1,20}) flows")
_FLOW = re.compile(
    r"in (?P<in_port>[0-9]{1,10}) (?P<state>new|any) (?P<protocol>tcp|udp|icmp|arp) tos (?P<tos>[0-9]{1,3}) ttl (?P<ttl>[0-9]{1,3}) "
    rf"(?P<received>{_ENDPOINT} > {_ENDPOINT}) "
    rf"(?:drop|(?:out (?P<out_port>[0-9]{{1,10}})|tunnel (?P<peer>{_ADDRESS})) (?P<sent>{_ENDPOINT} > {_ENDPOINT}))"
    r"(?: completed (?P<completed>[0-9]{1,6}) failed (?P<failed>[0-9]{1,6})(?: idle (?P<idle>[0-9]{1,6}))?)?"
)


@subsystem("flow_sample", [COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> FlowSample:
    """Return the host's sample of the datapath flows that enter at local ports.

    Raises:
        Missing: The command's output is unusable.
    """
    evidence.require_command(COMMAND)
    sample = evidence.read(COMMAND, parse_flow_sample, allow_empty=False)
    return {**sample, "offset_s": evidence.seconds_before(COMMAND)}


def parse_flow_sample(text: str) -> Parsed[FlowSample]:
    """Parse the output of sample_flows.py: a heading with the number of installed flows, and a line for each sampled flow.

    Where this example has "drop", a forwarding flow has "out PORT" or "tunnel ADDRESS", followed by the packet's egress headers:

    1 of 41 flows
    in 11 new tcp tos 0 ttl 64 fa:16:3e:46:92:64 10.0.1.11 40952 > fa:16:3e:08:e3:4e 10.0.2.11 22 drop completed 0 failed 2
    """
    scan = Scan(text)
    installed = None
    flows = []
    for line, stripped in scan.complete_lines():
        if flow := _FLOW.fullmatch(stripped):
            flows.append(_parse_flow(flow))
        elif heading := _HEADING.fullmatch(stripped):
            installed = int(heading[1])
        else:
            scan.reject(line)
    return scan.result(FlowSample(installed=installed or 0, offset_s=None, flows=flows), understood=installed is not None)


def _parse_flow(match: re.Match[str]) -> SampledFlow:
    """Convert a line that _FLOW has matched to a SampledFlow; optional parts that the line lacks become None."""
    return SampledFlow(
        in_port=int(match["in_port"]),
        is_opening=match["state"] == "new",
        protocol=match["protocol"],
        tos=int(match["tos"]),
        ttl=int(match["ttl"]),
        received=_parse_ends(match["received"]),
        sent=_parse_ends(match["sent"]) if match["sent"] else None,
        out_port=int(match["out_port"]) if match["out_port"] else None,
        tunnel_to=match["peer"],
        handshakes=_parse_handshakes(match) if match["failed"] else None,
    )


def _parse_handshakes(match: re.Match[str]) -> Handshakes:
    return Handshakes(completed=int(match["completed"]), failed=int(match["failed"]), idle_s=optional_int(match["idle"]))


def _parse_ends(text: str) -> Ends:
    """Parse a packet's source and destination from "MAC ADDRESS PORT > MAC ADDRESS PORT"."""
    source_mac, source, source_port, _arrow, destination_mac, destination, destination_port = text.split()
    return Ends(
        source_mac=source_mac,
        source=source,
        source_port=int(source_port),
        destination_mac=destination_mac,
        destination=destination,
        destination_port=int(destination_port),
    )
