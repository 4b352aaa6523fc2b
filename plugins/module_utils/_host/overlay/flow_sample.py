# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A sample of the flows that enter at local ports, as roles/overlay/files/sample_flows.py prints it."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Ends(TypedDict):
    source_mac: Annotated[str, "Source MAC address."]
    source: Annotated[str, "Source address."]
    source_port: Annotated[int, "Source port number, or ICMP type."]
    destination_mac: Annotated[str, "Destination MAC address."]
    destination: Annotated[str, "Destination address."]
    destination_port: Annotated[int, "Destination port number, or ICMP code."]


class Handshakes(TypedDict):
    """The recent TCP handshakes of the flow's conversation; null if it has none, and in older records."""

    completed: Annotated[int, "Those after which the sender went on, so it got an answer (count)."]
    failed: Annotated[int, "Those in which it only repeated its SYN (count)."]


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

    installed: Annotated[int, "All flows of the datapath (count)."]
    flows: Annotated[list[SampledFlow], "One flow for each sampled conversation."]


COMMAND = "overlay.flow_sample"

_ADDRESS = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
_END = rf"[0-9a-f:]{{17}} {_ADDRESS} [0-9]{{1,5}}"
_HEAD = re.compile(r"[0-9]{1,10} of ([0-9]{1,20}) flows")
_FLOW = re.compile(
    r"in (?P<in_port>[0-9]{1,10}) (?P<state>new|any) (?P<protocol>tcp|udp|icmp|arp) tos (?P<tos>[0-9]{1,3}) ttl (?P<ttl>[0-9]{1,3}) "
    rf"(?P<received>{_END} > {_END}) (?:drop|(?:out (?P<out_port>[0-9]{{1,10}})|tunnel (?P<peer>{_ADDRESS})) (?P<sent>{_END} > {_END}))"
    r"(?: completed (?P<completed>[0-9]{1,6}) failed (?P<failed>[0-9]{1,6}))?"
)


@subsystem("flow_sample", [COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> FlowSample:
    evidence.require_command(COMMAND)
    return evidence.read(COMMAND, parse_flow_sample, empty_is_known=False)


def parse_flow_sample(text: str) -> Parsed[FlowSample]:
    """A heading, and a line for each flow. In place of "drop", one may have "out PORT" or "tunnel ADDRESS" and its new headers.

    1 of 41 flows
    in 11 new tcp tos 0 ttl 64 fa:16:3e:46:92:64 10.0.1.11 40952 > fa:16:3e:08:e3:4e 10.0.2.11 22 drop completed 0 failed 2
    """
    scan = Scan(text)
    installed = None
    flows = []
    for line, stripped in scan.complete_lines():
        if flow := _FLOW.fullmatch(stripped):
            flows.append(_flow(flow))
        elif head := _HEAD.fullmatch(stripped):
            installed = int(head[1])
        else:
            scan.reject(line)
    return scan.result(FlowSample(installed=installed or 0, flows=flows), understood=installed is not None)


def _flow(match: re.Match[str]) -> SampledFlow:
    return SampledFlow(
        in_port=int(match["in_port"]),
        is_opening=match["state"] == "new",
        protocol=match["protocol"],
        tos=int(match["tos"]),
        ttl=int(match["ttl"]),
        received=_ends(match["received"]),
        sent=_ends(match["sent"]) if match["sent"] else None,
        out_port=int(match["out_port"]) if match["out_port"] else None,
        tunnel_to=match["peer"],
        handshakes=Handshakes(completed=int(match["completed"]), failed=int(match["failed"])) if match["failed"] else None,
    )


def _ends(text: str) -> Ends:
    source_mac, source, source_port, _arrow, destination_mac, destination, destination_port = text.split()
    return Ends(
        source_mac=source_mac,
        source=source,
        source_port=int(source_port),
        destination_mac=destination_mac,
        destination=destination,
        destination_port=int(destination_port),
    )
