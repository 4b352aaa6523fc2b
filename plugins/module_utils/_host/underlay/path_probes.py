# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the results of the path probes, which count what many UDP flows lose on their way to a few tunnel peers."""

from __future__ import annotations

import re
from typing import Literal, TypedDict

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
    """A flow that lost a packet, and so was repeated with more, and traced."""

    peer: Annotated[str, "The peer's tunnel address."]
    source_port: Annotated[int, "The flow's UDP source port."]
    link: Annotated[str | None, "The interface by which it leaves."]
    sent: Annotated[int, "Packets of each size in the repetition (count)."]
    small_received: Annotated[int, "Small ones that arrived (count)."]
    large_received: Annotated[int, "Full-size ones that arrived (count)."]
    hops: Annotated[list[str | None], "The address of the router at each hop; null where none replied."]


class PathProbes(TypedDict):
    """The path probes that the host sent."""

    protocol: Annotated[Literal["udp", "tcp"], "tcp without Python or root: each flow is then one attempt to connect to a closed port."]
    port: Annotated[int, "The port that they were sent to."]
    size_bytes: Annotated[int | None, "Size of the full-size ones, IP header included, in bytes; null for TCP."]
    was_listening: Annotated[bool, "The host counted the probes of its peers."]
    peers: Annotated[list[ProbedPeer], "The first series, by peer."]
    flows: Annotated[list[RepeatedFlow], "The flows that were repeated."]


_ADDRESS = r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}"
_NUMBER = r"([0-9]{1,6})"
_SUMMARY = re.compile(rf"from {_ADDRESS} port {_NUMBER} size {_NUMBER} listen (yes|no)")
_TCP_SUMMARY = re.compile(rf"from {_ADDRESS} port {_NUMBER} tcp")
_CONNECTIONS = re.compile(rf"{_NUMBER} connect ({_ADDRESS}) [0-9]+ (open|refused|timeout|unreachable)(?: .*)?")
_PEER = re.compile(rf"peer ({_ADDRESS}) flows {_NUMBER} lost {_NUMBER} dead {_NUMBER}")
_FLOW = re.compile(
    rf"flow ({_ADDRESS}) port {_NUMBER} dev (\S{{1,40}}) sent {_NUMBER} small {_NUMBER} large {_NUMBER} via((?: (?:-|{_ADDRESS})){{1,9}})"
)


@subsystem("path_probes", [SEND])
def build(evidence: Evidence) -> PathProbes:
    """Return the results of the host's path probes.

    Raises:
        NotApplicable: This host sent none.
        Missing: The command gave no usable output.
    """
    if evidence.output(SEND) is None:
        raise NotApplicable("this host sent no path probes")
    probes = evidence.read(SEND, parse)
    if probes is None:
        raise Missing(f"{SEND}: its summary is missing")
    return probes


def parse(text: str) -> Parsed[PathProbes | None]:
    """Parse the output of probe_paths.py, or the counted TCP connections. The data is None if the first line is missing.

    Example input:
        from 172.16.1.41 port 6677 size 1550 listen yes
        peer 172.16.2.43 flows 32 lost 7 dead 7
        flow 172.16.2.43 port 40112 dev eth1 sent 150 small 0 large 0 via 172.16.1.1 10.255.0.2 - - -

        from 172.16.1.41 port 6699 tcp
             18 connect 172.16.2.43 6699 refused
             14 connect 172.16.2.43 6699 timeout
    """
    scan = Scan(text)
    probes = None
    for line, stripped in scan.complete_lines():
        if summary := _SUMMARY.fullmatch(stripped):
            port, size, listens = int(summary[1]), int(summary[2]), summary[3] == "yes"
            probes = PathProbes(protocol="udp", port=port, size_bytes=size, was_listening=listens, peers=[], flows=[])
        elif summary := _TCP_SUMMARY.fullmatch(stripped):
            probes = PathProbes(protocol="tcp", port=int(summary[1]), size_bytes=None, was_listening=False, peers=[], flows=[])
        elif probes and (connections := _CONNECTIONS.fullmatch(stripped)):
            _add_connections(probes["peers"], int(connections[1]), connections[2], connections[3])
        elif probes and (peer := _PEER.fullmatch(stripped)):
            probes["peers"].append(ProbedPeer(address=peer[1], flows=int(peer[2]), lossy_flows=int(peer[3]), dead_flows=int(peer[4])))
        elif probes and (flow := _FLOW.fullmatch(stripped)):
            probes["flows"].append(_repeated_flow(flow))
        else:
            scan.reject(line)
    return scan.result(probes, understood=probes is not None)


def _add_connections(peers: list[ProbedPeer], count: int, address: str, result: str) -> None:
    """Add connections with the same result to the totals of their peer, whose lines follow each other."""
    if not peers or peers[-1]["address"] != address:
        peers.append(ProbedPeer(address=address, flows=0, lossy_flows=0, dead_flows=0))
    lost = 0 if result in ("open", "refused") else count
    peers[-1]["flows"] += count
    peers[-1]["lossy_flows"] += lost
    peers[-1]["dead_flows"] += lost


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
