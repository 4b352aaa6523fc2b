# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Results of probing the tunnel peers, and the ZooKeeper, Cassandra and API servers, in round 2."""

from __future__ import annotations

import re
from typing import TypedDict, TypeVar

from ..annotated import Annotated
from ..evidence import Evidence, Missing, NotApplicable, Parser, convert_each, subsystem, sum_of_known
from ..parsing.errors import error_message
from ..parsing.lines import Scan, outcome
from ..parsing.parsed import Parsed
from ..parsing.sections import sections
from . import ping
from .ping import PingRun


class Ping(PingRun):
    answered_again: Annotated[bool, "It got no reply, but another ping to the same peer did, perhaps over another path."]


class ArpingRun(TypedDict):
    link: Annotated[str | None, "The interface."]
    sent: Annotated[int | None, "Requests sent (count)."]
    received: Annotated[int | None, "Answers (count)."]
    macs: Annotated[list[str], "MAC addresses that replied. More than one indicates a duplicate address."]


class Arping(ArpingRun):
    peer: Annotated[str, "The peer's address."]


class Trace(TypedDict):
    path_mtu_bytes: Annotated[int | None, "The path MTU reported by routers, in bytes."]
    reached: Annotated[bool, "The probe reached the peer."]
    hops: Annotated[list[str | None], "The address of each hop; null for hops that did not reply."]
    error: Annotated[str | None, "The last error reported by a hop: host_unreachable, network_unreachable, prohibited, …"]


class Path(Trace):
    peer: Annotated[str, "The peer's address."]


class Probes(TypedDict):
    """Results of pinging the tunnel peers."""

    ping: Annotated[list[Ping] | None, "Small packets, by peer."]
    ping_full_size: Annotated[list[PingRun] | None, "Full-size packets with the don't-fragment bit, by peer."]
    arping: Annotated[list[Arping] | None, "ARP probes of on-link peers that did not answer pings; null without a second round."]
    paths: Annotated[list[Path] | None, "Traced paths to peers that did not answer full-size pings; null without a second round."]


class ServerPing(TypedDict):
    """Packets to one server."""

    peer: Annotated[str | None, "The server's address."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."]
    full_size_received: Annotated[int | None, "Replies to full-size packets (count); null when none could be sent."]
    sent: Annotated[int | None, "Pings sent (count): full-size ones, or small ones if those all failed."]
    received: Annotated[int | None, "Replies received (count)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]


T = TypeVar("T")

_SMALL = "underlay.ping"
_FULL_SIZE = "underlay.ping_full_size"


_SERVERS = "underlay.ping_servers"
PING_HEADERS = 28  # bytes of an IPv4 echo request that are not payload
# The trailer that the collector appends to a program's output.
_EXIT_CODE_LINE = re.compile(r"^rc=[0-9]{1,3}\n?\Z", re.MULTILINE)


@subsystem("probes", [_SMALL, _FULL_SIZE], groups=["compute", "gateway"])
def build_probes(evidence: Evidence) -> Probes:
    """Pings of both sizes, and the probes that follow up on the peers that did not answer them."""
    small = evidence.read_optional(_SMALL, ping.parse, round_number=2, accept=None)
    full_size = evidence.read_optional(_FULL_SIZE, ping.parse, round_number=2, accept=None)
    if small is None and full_size is None:
        raise Missing(evidence.describe_gaps())
    retries = _follow_ups(evidence, _SMALL, "again", ping.parse_one)
    answered_again = {peer for peer, retry in retries if retry["received"]}
    return Probes(
        ping=convert_each(lambda probe: Ping(**probe, answered_again=probe["peer"] in answered_again), small),
        ping_full_size=full_size,
        arping=None if small is None else _arpings(evidence),
        paths=None if full_size is None else _paths(evidence),
    )


def _follow_ups(evidence: Evidence, command_id: str, program: str, parse: Parser[T]) -> list[tuple[str, T]]:
    """(peer, data) for each section "PEER PROGRAM" of a ping command."""
    text = evidence.stdout(command_id, round_number=2)
    if program not in text:
        return []
    results = []
    for section in sections(text):
        peer, _space, section_program = section.name.partition(" ")
        if section_program != program:
            continue
        without_trailer = section._replace(text=_EXIT_CODE_LINE.sub("", section.text))
        result = evidence.parse_section(command_id, without_trailer, parse)
        if result is not None:
            results.append((peer, result))
    return results


def _arpings(evidence: Evidence) -> list[Arping]:
    return [_arping(peer, probes) for peer, probes in _follow_ups(evidence, _SMALL, "arping", parse_arping)]


def _arping(peer: str, probes: list[ArpingRun]) -> Arping:
    return Arping(
        peer=peer,
        link=next((probe["link"] for probe in probes if probe["link"]), None),
        sent=sum_of_known(probe["sent"] for probe in probes),
        received=sum_of_known(probe["received"] for probe in probes),
        macs=sorted({mac for probe in probes for mac in probe["macs"]}),
    )


def _paths(evidence: Evidence) -> list[Path]:
    return [Path(peer=peer, **trace) for peer, trace in _follow_ups(evidence, _FULL_SIZE, "tracepath", parse_tracepath)]


@subsystem("server_pings", [_SERVERS])
def build_server_pings(evidence: Evidence) -> list[ServerPing]:
    """The full-size pings to each server, and the small ones that follow if those all fail."""
    if evidence.output(_SERVERS, round_number=2) is None:
        raise NotApplicable("this host did not ping any servers")
    full_size_pings = {probe["peer"]: probe for probe in evidence.read(_SERVERS, ping.parse, round_number=2, accept=None)}
    small_pings = {}
    for section in sections(evidence.stdout(_SERVERS, round_number=2)):
        if section.name.endswith(" small"):
            address = section.name.partition(" ")[0]
            small_pings[address] = ping.parse_one(section.text).data
    return [_server_ping(full_size, small_pings.get(str(peer))) for peer, full_size in full_size_pings.items()]


def _server_ping(full_size: PingRun, small: PingRun | None) -> ServerPing:
    payload = full_size["payload_bytes"]
    last_attempt = small or full_size
    return ServerPing(
        peer=full_size["peer"],
        full_size_bytes=None if payload is None else payload + PING_HEADERS,
        full_size_received=None if full_size["error"] == "failed" else full_size["received"],
        sent=last_attempt["sent"],
        received=last_attempt["received"],
        rtt_avg_ms=last_attempt["rtt_avg_ms"],
    )


_ARPING_START = re.compile(r"ARPING (?:to )?\S{1,64}(?: from \S{1,64}(?: via)? (?P<link>\S{1,16}))?")
_REPLY = re.compile(
    r"(?:Unicast|Broadcast) (?:reply|request) from \S{1,64} \[(?P<mac>[0-9A-Fa-f:]{17})\]"
    r"(?: for \S+ \[[0-9A-Fa-f:]{17}\])? *(?:[0-9.]{1,12}ms|UNSOLICITED\??)?"
)
_REPLY_HABETS = re.compile(r"[0-9]+ bytes from (?P<mac>[0-9A-Fa-f:]{17}) \(\S{1,64}\): index=[0-9]+ time=[0-9.]{1,12} [mu]?sec")
_SENT = re.compile(r"Sent ([0-9]{1,9}) probe(?:s|\(s\)) \([0-9]{1,9} broadcast\(s\)\)")
_RECEIVED = re.compile(r"Received ([0-9]{1,9}) (?:response|replies)(?:\(s\))?(?: \(.*\))?")
_SUMMARY_HABETS = re.compile(r"([0-9]{1,9}) packets transmitted, ([0-9]{1,9}) packets received, .*")
_NOTES_HABETS = re.compile(r"Timeout|---.*---|rtt min/avg/max.*|")


def parse_arping(text: str) -> Parsed[list[ArpingRun]]:
    """`arping -c N -I IF ADDRESS`, also with -D for duplicate detection. Supports the iputils, busybox and Habets versions.

    ARPING 10.20.0.12 from 10.20.0.17 eth1
    Unicast reply from 10.20.0.12 [02:21:00:00:00:0D]  0.620ms
    Sent 2 probes (1 broadcast(s))
    Received 3 response(s)

    Returns the runs in the order of the text.
    """
    scan = Scan(text)
    probes: list[ArpingRun] = []
    for line, stripped in scan.complete_lines():
        start = _ARPING_START.fullmatch(stripped)
        if start:
            probes.append(ArpingRun(link=start["link"], sent=None, received=None, macs=[]))
        elif not probes or not _read_arping_line(probes[-1], stripped):
            scan.reject(line)
    error = None if probes else error_message(text, ("arping: ", "Interface "))
    if error:
        return outcome(text, probes, False, [], error)
    return scan.result(probes, understood=bool(probes))


def _read_arping_line(probe: ArpingRun, line: str) -> bool:
    """Read a reply or a total. Returns False if the line is not recognised."""
    if reply := _REPLY.fullmatch(line) or _REPLY_HABETS.fullmatch(line):
        probe["macs"].append(reply["mac"].lower())
    elif sent := _SENT.fullmatch(line):
        probe["sent"] = int(sent.group(1))
    elif received := _RECEIVED.fullmatch(line):
        probe["received"] = int(received.group(1))
    elif summary := _SUMMARY_HABETS.fullmatch(line):
        probe["sent"], probe["received"] = map(int, summary.groups())
    else:
        return _NOTES_HABETS.fullmatch(line) is not None
    return True


_HOP = re.compile(r"[0-9]{1,3}\??: {1,2}(\S{1,255}(?: \([0-9a-fA-F.:]{1,45}\))?)((?:\s+\S+)*)")
_HOP_MEASUREMENT = re.compile(r"\s(?:[0-9]{1,7}\.[0-9]{1,6}ms|(?:pmtu|asymm)\s+[0-9]{1,6})(?!\S)")
_PATH_MTU = re.compile(r"(?:Resume|Too many hops): pmtu ([0-9]{1,6})(?: hops [0-9]{1,3})?(?: back [0-9]{1,3})?")
_HOP_ERRORS = {"!H": "host_unreachable", "!N": "network_unreachable", "!A": "prohibited", "!P": "protocol_unreachable"}
# The words of "(This broken router returned corrupted payload)" after the first.
_REMARK = ("broken", "router", "returned", "corrupted", "payload)", "!")
_HOP_WORDS = frozenset(("reached", *_HOP_ERRORS, *_REMARK))


def parse_tracepath(text: str) -> Parsed[Trace]:
    """`tracepath -n ADDRESS`: the hops to an address and the path MTU.

    1?: [LOCALHOST]                      pmtu 1500
    1:  10.20.0.18                                            5.494ms
    2:  10.21.0.16                                            0.937ms reached
        Resume: pmtu 1500 hops 2 back 2

    A hop that answered several probes is listed several times.
    """
    scan = Scan(text)
    trace = Trace(path_mtu_bytes=None, reached=False, hops=[], error=None)
    for line, stripped in scan.complete_lines():
        hop = _HOP.fullmatch(stripped)
        if summary := _PATH_MTU.fullmatch(stripped):
            trace["path_mtu_bytes"] = int(summary.group(1))
        elif hop is None or not _add_hop(trace, *hop.groups()):
            scan.reject(line)
    return scan.result(trace, understood=bool(trace["hops"]) or trace["path_mtu_bytes"] is not None)


def _add_hop(trace: Trace, responder: str, details: str) -> bool:
    """Add the answer to one probe, or the lack of one. Returns False if a word of its details is not known."""
    words = _HOP_MEASUREMENT.sub("", details).split()
    if [responder, *words] == ["no", "reply"]:
        trace["hops"].append(None)
    elif [responder, *words] == ["send", "failed"]:
        trace["hops"].append(None)
        trace["error"] = "send_failed"
    elif all(word in _HOP_WORDS or word.startswith("(") for word in words):
        trace["hops"].append(None if responder == "[LOCALHOST]" else responder)
        trace["reached"] |= "reached" in words
        for word in words:
            trace["error"] = _HOP_ERRORS.get(word, trace["error"])
    else:
        return False
    return True
