# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the results of the path probes, which count what many UDP flows lose on their way to a few tunnel peers."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed

LISTEN = "underlay.path_listener"
SEND = "underlay.path_probes"


class ProbedPeer(TypedDict):
    """The first series of probes to one peer."""

    address: Annotated[str, "The peer's tunnel address."]
    flows: Annotated[int, "Flows that were sent, each from another source port (count)."]
    lossy_flows: Annotated[int, "Those that lost a packet (count)."]
    dead_flows: Annotated[int, "Those that lost all. Without a report from the peer, that is every flow (count)."]


class RepeatedFlow(TypedDict):
    """A flow that was repeated with more packets, and traced: one that had lost some, or else one to compare those with."""

    peer: Annotated[str, "The peer's tunnel address."]
    source_port: Annotated[int, "The flow's UDP source port."]
    link: Annotated[str | None, "The interface by which it leaves."]
    sent: Annotated[int, "Packets of each size in the repetition (count)."]
    small_received: Annotated[int, "Small ones that arrived (count)."]
    large_received: Annotated[int, "Full-size ones that arrived (count)."]
    hops: Annotated[list[str | None], "The address of the router at each hop; null where none replied."]


class PathProbes(TypedDict):
    """The path probes that the host sent in one tunnel zone."""

    address: Annotated[str, "Its tunnel address."]
    port: Annotated[int, "The UDP port that they were sent to."]
    size_bytes: Annotated[int, "Size of the full-size ones, IP header included, in bytes."]
    is_slow: Annotated[bool, "They confirm earlier ones, so the flows were repeated slowly, and the best ones too."]
    was_listening: Annotated[bool, "The host counted the probes of its peers."]
    peers: Annotated[list[ProbedPeer], "The first series, by peer."]
    flows: Annotated[list[RepeatedFlow], "The flows that were repeated."]


_ADDRESS = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
_NUMBER = r"([0-9]{1,6})"
_SUMMARY = re.compile(rf"from ({_ADDRESS}) port {_NUMBER} size {_NUMBER} listen (yes|no)( slow)?")
# Older records have TCP connections instead, which we ignore.
_NOT_SENT = re.compile(rf"not sent|from {_ADDRESS} port [0-9]+ tcp|[0-9]+ connect {_ADDRESS} [0-9]+ .+")
_PEER = re.compile(rf"peer ({_ADDRESS}) flows {_NUMBER} lost {_NUMBER} dead {_NUMBER}")
_FLOW = re.compile(
    rf"flow ({_ADDRESS}) port {_NUMBER} dev (\S{{1,40}}) sent {_NUMBER} small {_NUMBER} large {_NUMBER} via((?: (?:-|{_ADDRESS})){{1,9}})"
)


@subsystem("path_probes", [SEND])
def build(evidence: Evidence) -> list[PathProbes]:
    """Return the results of the host's path probes in each zone. The list is empty if the host lacks Python or root.

    Raises:
        NotApplicable: This host was not chosen to send any.
        Missing: The command gave no usable output.
    """
    if evidence.output(SEND) is None:
        raise NotApplicable("this host sent no path probes")
    zones = evidence.read(SEND, parse)
    if zones is None:
        raise Missing(f"{SEND}: its summary is missing", SEND)
    return zones


def parse(text: str) -> Parsed[list[PathProbes] | None]:
    """Parse the output of probe_paths.py, which has these lines for each zone. The data is None if the first line is missing.

    Example input:
        from 172.16.1.41 port 6677 size 1550 listen yes
        peer 172.16.2.43 flows 32 lost 7 dead 7
        flow 172.16.2.43 port 40112 dev eth1 sent 150 small 0 large 0 via 172.16.1.1 10.255.0.2 - - -
    """
    scan = Scan(text)
    zones: list[PathProbes] = []
    was_not_sent = False
    for line, stripped in scan.complete_lines():
        if _NOT_SENT.fullmatch(stripped):
            was_not_sent = True
        elif summary := _SUMMARY.fullmatch(stripped):
            zones.append(_without_results(summary))
        elif zones and (peer := _PEER.fullmatch(stripped)):
            zones[-1]["peers"].append(ProbedPeer(address=peer[1], flows=int(peer[2]), lossy_flows=int(peer[3]), dead_flows=int(peer[4])))
        elif zones and (flow := _FLOW.fullmatch(stripped)):
            zones[-1]["flows"].append(_repeated_flow(flow))
        else:
            scan.reject(line)
    is_understood = bool(zones) or was_not_sent
    return scan.result(zones if is_understood else None, understood=is_understood)


def _without_results(summary: re.Match[str]) -> PathProbes:
    return PathProbes(
        address=summary[1],
        port=int(summary[2]),
        size_bytes=int(summary[3]),
        is_slow=bool(summary[5]),
        was_listening=summary[4] == "yes",
        peers=[],
        flows=[],
    )


def _repeated_flow(match: re.Match[str]) -> RepeatedFlow:
    return RepeatedFlow(
        peer=match[1],
        source_port=int(match[2]),
        link=None if match[3] == "-" else match[3],
        sent=int(match[4]),
        small_received=int(match[5]),
        large_received=int(match[6]),
        hops=[None if hop == "-" else hop for hop in match[7].split()],
    )
