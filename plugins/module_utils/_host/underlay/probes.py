# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the round 2 probes (ping, arping, tracepath) of tunnel peers and of the ZooKeeper, Cassandra and API servers."""

from __future__ import annotations

import re
from typing import TypedDict, TypeVar

from ..annotated import Annotated
from ..collector.command import NOT_FOUND
from ..evidence import Evidence, Missing, NotApplicable, Parser, convert_each, missing_program, subsystem, sum_of_known
from ..parsing.errors import error_message
from ..parsing.lines import Scan, outcome
from ..parsing.parsed import Parsed
from ..parsing.sections import sections
from . import ping
from .ping import PingRun


class Ping(PingRun):
    """The result of small pings to one tunnel peer."""

    answered_again: Annotated[bool, "It got no reply, but another ping to the same peer did, perhaps over another path."]


class ArpingRun(TypedDict):
    """One run of arping."""

    link: Annotated[str | None, "The interface."]
    sent: Annotated[int | None, "Requests sent (count)."]
    received: Annotated[int | None, "ARP replies (count)."]
    macs: Annotated[list[str], "MAC addresses that replied. More than one indicates a duplicate address."]


class Arping(ArpingRun):
    """The result of ARP probes of one tunnel peer."""

    peer: Annotated[str, "The peer's address."]


class Trace(TypedDict):
    """One run of tracepath."""

    path_mtu_bytes: Annotated[int | None, "The path MTU reported by routers, in bytes."]
    reached: Annotated[bool, "The probe reached the peer."]
    hops: Annotated[list[str | None], "The address of each hop; null for hops that did not reply."]
    error: Annotated[str | None, "The last error reported by a hop: host_unreachable, network_unreachable, prohibited, …"]


class Path(Trace):
    """The traced path to one tunnel peer."""

    peer: Annotated[str, "The peer's address."]


class Probes(TypedDict):
    """Results of pinging the tunnel peers."""

    ping: Annotated[list[Ping] | None, "Small packets, by peer."]
    ping_full_size: Annotated[list[PingRun] | None, "Full-size packets with the don't-fragment bit, by peer."]
    arping: Annotated[list[Arping] | None, "ARP probes of on-link peers that did not answer pings; null without a second round."]
    paths: Annotated[list[Path] | None, "Traced paths to peers that did not answer full-size pings; null without a second round."]
    started_s: Annotated[float | None, "When the small pings began, in seconds since 1970 by the host's clock."]


class ServerPing(TypedDict):
    """The result of pinging one server."""

    peer: Annotated[str | None, "The server's address."]
    full_size_bytes: Annotated[int | None, "Size of the full-size packets, IP header included, in bytes."]
    full_size_received: Annotated[int | None, "Replies to full-size packets (count); null when none could be sent."]
    sent: Annotated[int | None, "Pings sent (count): full-size ones, or small ones if those all failed."]
    received: Annotated[int | None, "Replies received (count)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]
    started_s: Annotated[float | None, "When the pings began, in seconds since 1970 by the host's clock."]


T = TypeVar("T")

_SMALL_PING = "underlay.ping"
_FULL_SIZE_PING = "underlay.ping_full_size"


_SERVER_PING = "underlay.ping_servers"
PING_HEADERS = 28  # bytes of an IPv4 echo request that are not payload
# The trailer that the collector appends to a program's output.
_EXIT_CODE_LINE = re.compile(r"^rc=[0-9]{1,3}\n?\Z", re.MULTILINE)


@subsystem("probes", [_SMALL_PING, _FULL_SIZE_PING], groups=["compute", "gateway"])
def build_probes(evidence: Evidence) -> Probes:
    """Build the results of the small and full-size pings to the tunnel peers, and of the follow-up probes.

    If small pings get no reply, the host pings the peer again and probes it with ARP if it is on-link. If full-size pings get no reply,
    the host runs tracepath.

    Raises:
        Missing: Neither ping command gave usable output.
    """
    output = evidence.output(_SMALL_PING, round_number=2)
    if output is not None and missing_program(output) == "ping":
        raise Missing(f"{_SMALL_PING}: {NOT_FOUND}ping", _SMALL_PING)
    small = evidence.read_optional(_SMALL_PING, ping.parse, round_number=2, accept=None)
    full_size = evidence.read_optional(_FULL_SIZE_PING, ping.parse, round_number=2, accept=None)
    if small is None and full_size is None:
        raise Missing.because_of(evidence.gaps)
    retries = _parse_follow_ups(evidence, _SMALL_PING, program="again", parse=ping.parse_one)
    answered_again = {peer for peer, retry in retries if retry["received"]}
    return Probes(
        ping=convert_each(lambda probe: Ping(**probe, answered_again=probe["peer"] in answered_again), small),
        ping_full_size=full_size,
        arping=None if small is None else _arpings(evidence),
        paths=None if full_size is None else _traced_paths(evidence),
        started_s=evidence.started_s(_SMALL_PING, round_number=2),
    )


def _parse_follow_ups(evidence: Evidence, command_id: str, program: str, parse: Parser[T]) -> list[tuple[str, T]]:
    """Parse the follow-up probes that a ping command ran for peers that did not reply.

    Each probe prints a section named "PEER PROGRAM". `program` selects the kind: "again" (another ping), "arping" or "tracepath".

    Returns:
        (peer address, result of `parse`) for each section that could be parsed.
    """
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
    """List the ARP probes of the peers that did not answer small pings."""
    return [_merge_arping_runs(peer, probes) for peer, probes in _parse_follow_ups(evidence, _SMALL_PING, "arping", parse_arping)]


def _merge_arping_runs(peer: str, probes: list[ArpingRun]) -> Arping:
    """Merge one peer's arping runs: take the first interface named, add up the counts, and list the distinct MAC addresses."""
    return Arping(
        peer=peer,
        link=next((probe["link"] for probe in probes if probe["link"]), None),
        sent=sum_of_known(probe["sent"] for probe in probes),
        received=sum_of_known(probe["received"] for probe in probes),
        macs=sorted({mac for probe in probes for mac in probe["macs"]}),
    )


def _traced_paths(evidence: Evidence) -> list[Path]:
    """List the tracepath results for the peers that did not answer full-size pings."""
    return [Path(peer=peer, **trace) for peer, trace in _parse_follow_ups(evidence, _FULL_SIZE_PING, "tracepath", parse_tracepath)]


@subsystem("server_pings", [_SERVER_PING])
def build_server_pings(evidence: Evidence) -> list[ServerPing]:
    """List the results of pinging the ZooKeeper, Cassandra and API servers.

    Full-size pings are sent first. If they all fail, small pings follow, in a section named "ADDRESS small".

    Raises:
        NotApplicable: This host pinged no servers.
        Missing: The command gave no usable output.
    """
    if evidence.output(_SERVER_PING, round_number=2) is None:
        raise NotApplicable("this host did not ping any servers")
    full_size_pings = {probe["peer"]: probe for probe in evidence.read(_SERVER_PING, ping.parse, round_number=2, accept=None)}
    small_pings = {}
    for section in sections(evidence.stdout(_SERVER_PING, round_number=2)):
        if section.name.endswith(" small"):
            address = section.name.partition(" ")[0]
            small_pings[address] = ping.parse_one(section.text).data
    started_s = evidence.started_s(_SERVER_PING, round_number=2)
    return [_server_ping(full_size, small_pings.get(str(peer)), started_s) for peer, full_size in full_size_pings.items()]


def _server_ping(full_size: PingRun, small: PingRun | None, started_s: float | None) -> ServerPing:
    """Combine the full-size pings to a server with the small ones, which are only sent if no full-size ping is answered.

    The error "failed" means that ping could not run, so the number of full-size replies is then unknown.
    """
    payload = full_size["payload_bytes"]
    last_attempt = small or full_size
    return ServerPing(
        peer=full_size["peer"],
        full_size_bytes=None if payload is None else payload + PING_HEADERS,
        full_size_received=None if full_size["error"] == "failed" else full_size["received"],
        sent=last_attempt["sent"],
        received=last_attempt["received"],
        rtt_avg_ms=last_attempt["rtt_avg_ms"],
        started_s=started_s,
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
_IGNORED_LINE_HABETS = re.compile(r"Timeout|---.*---|rtt min/avg/max.*|")


def parse_arping(text: str) -> Parsed[list[ArpingRun]]:
    """Parse `arping -c N -I IF ADDRESS` into a list of runs, in the order printed.

    The iputils, busybox and Habets versions are supported, also with -D for duplicate address detection:

        ARPING 10.20.0.12 from 10.20.0.17 eth1
        Unicast reply from 10.20.0.12 [02:21:00:00:00:0D]  0.620ms
        Sent 2 probes (1 broadcast(s))
        Received 3 response(s)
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
        return outcome(text, probes, understood=False, unparsed=[], error=error)
    return scan.result(probes, understood=bool(probes))


def _read_arping_line(probe: ArpingRun, line: str) -> bool:
    """Store a reply's MAC address or the packet totals in `probe`, and return whether the line was recognised.

    The HABETS patterns are for Thomas Habets' arping, whose output differs from that of iputils and busybox.
    """
    if reply := _REPLY.fullmatch(line) or _REPLY_HABETS.fullmatch(line):
        probe["macs"].append(reply["mac"].lower())
    elif sent := _SENT.fullmatch(line):
        probe["sent"] = int(sent.group(1))
    elif received := _RECEIVED.fullmatch(line):
        probe["received"] = int(received.group(1))
    elif summary := _SUMMARY_HABETS.fullmatch(line):
        probe["sent"], probe["received"] = map(int, summary.groups())
    else:
        return _IGNORED_LINE_HABETS.fullmatch(line) is not None
    return True


_HOP = re.compile(r"[0-9]{1,3}\??: {1,2}(\S{1,255}(?: \([0-9a-fA-F.:]{1,45}\))?)((?:\s+\S+)*)")
_HOP_MEASUREMENT = re.compile(r"\s(?:[0-9]{1,7}\.[0-9]{1,6}ms|(?:pmtu|asymm)\s+[0-9]{1,6})(?!\S)")
_PATH_MTU = re.compile(r"(?:Resume|Too many hops): pmtu ([0-9]{1,6})(?: hops [0-9]{1,3})?(?: back [0-9]{1,3})?")
_HOP_ERRORS = {"!H": "host_unreachable", "!N": "network_unreachable", "!A": "prohibited", "!P": "protocol_unreachable"}
# The words of "(This broken router returned corrupted payload)" after the first.
_BROKEN_ROUTER_REMARK = ("broken", "router", "returned", "corrupted", "payload)", "!")
_KNOWN_HOP_REMARKS = frozenset(("reached", *_HOP_ERRORS, *_BROKEN_ROUTER_REMARK))


def parse_tracepath(text: str) -> Parsed[Trace]:
    """Parse `tracepath -n ADDRESS` into the hops and the path MTU.

    Example input:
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
    """Add one numbered line of tracepath to `trace`, and return whether all its words were recognised.

    `responder` is the first word after the hop number, normally an address. `details` is the rest of the line, such as "0.937ms reached" or
    "3.1ms !H". The messages "no reply" and "send failed" are therefore split across both arguments.
    """
    words = _HOP_MEASUREMENT.sub("", details).split()
    if [responder, *words] == ["no", "reply"]:
        trace["hops"].append(None)
    elif [responder, *words] == ["send", "failed"]:
        trace["hops"].append(None)
        trace["error"] = "send_failed"
    elif all(word in _KNOWN_HOP_REMARKS or word.startswith("(") for word in words):
        trace["hops"].append(None if responder == "[LOCALHOST]" else responder)  # the host itself is listed without an address
        trace["reached"] |= "reached" in words
        for word in words:
            trace["error"] = _HOP_ERRORS.get(word, trace["error"])
    else:
        return False
    return True
