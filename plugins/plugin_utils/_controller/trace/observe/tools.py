# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the opt-in tools of a trace (roles/vm/commands.yml) and read their results. PRIVATE to the collection."""

from __future__ import annotations

import ipaddress
import re
import struct
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain
from typing import Any, NamedTuple

from .....module_utils._host.collector.command import Output, is_word
from ...network.packet import ICMP, TCP
from ...network.service import Service
from ...texts import t
from ..endpoints.attachment import Site
from ..endpoints.resolve import End
from . import mm_trace
from .capture import ARP, PROBE, Capture, Packet, parse_captures

# The rounds under which a record keeps the start of the tools and their undo. The start comes before round 2.
START, UNDO = 3, 4
_MOST_PACKETS = 1000  # of one capture
PROBE_REPLIES = {(1, 66), (6, 54), (6, 60)}  # (protocol, frame bytes) of the sender's replies to probes: echo replies, or resets


class Task(NamedTuple):
    """One tool on one host."""

    host: str
    command: str
    params: dict[str, Any]
    does: str


class _Leftover(NamedTuple):
    """A tool that was still in place at the end of the read-out."""

    directory: str
    has_timer: bool  # seen running, in a later call than the one that armed it


@dataclass
class Results:
    """What the tools saw on one host."""

    lines: list[tuple[str, str]] = field(default_factory=list)  # (tool, text for people)
    captures: dict[str, Capture] = field(default_factory=dict)  # by point, which is KIND:INTERFACE or tunnel:PEER
    dropped: str = ""  # why the simulation dropped the traced packets
    fix: str = ""  # what to do about that, if the tracer's log shows it
    captured: bool = False  # captures were asked for
    probed: bool = False  # probes were asked for

    @property
    def is_cut_short(self) -> bool:
        """Whether a capture stopped early."""
        return any(capture.full for capture in self.captures.values())


def plan(ends: Sequence[Sequence[Site]], service: Service, options: Mapping[str, Any]) -> list[Task]:
    """The tasks that the options ask for. Raises ValueError, with one line for the user, when they don't suit these ends.

    ends     one (locate) or two (trace), each as its sites: the VM's tap, or all uplinks
    options  debug_minutes, mm_trace, capture, probe
    """
    vms = [site for site in chain.from_iterable(ends) if not site.outside]
    tasks = []
    minutes = options["debug_minutes"]
    if minutes and vms:
        tasks.append(Task(vms[0].host, "vm.debug", {"debug_minutes": minutes}, t("tool.debug", n=minutes)))
    is_trace = len(ends) == 2 and all(ends)
    for name, planner in (("mm_trace", _tracers), ("capture", _captures), ("probe", _probes)):
        if options[name] and is_trace:
            if not all(_ipv4(site.end) for site in vms):
                raise ValueError(t("tool.needs_ipv4", tool=name))
            tasks += planner(ends[0], ends[1], service)
    return [task for task in tasks if task.host]


def _tracers(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Task]:
    """Packets are simulated once, on the host where they enter, and matched before any address translation."""
    sender, receiver = senders[0].end, receivers[0].end
    match = {
        "ip-src": next(iter(_ipv4(sender)), None),
        "ip-dst": next(iter(_destinations(sender, receiver)), None),
        # mm-trace takes a signed byte.
        "ip-protocol": service.protocol if service.protocol in range(128) else None,
        "dst-port": service.port,
    }
    words = []
    for name, value in match.items():
        if value:
            words += [name, str(value)]
    for host in dict.fromkeys(site.host for site in senders):
        yield Task(host, "vm.mm_trace", {"tracer_match": words}, t("tool.tracer", match=" ".join(words)))


def _destinations(sender: End, receiver: End) -> list[str]:
    """The addresses that the sender may send to, the most likely first."""
    if sender["outside"]:
        return [*receiver["floating"], *_ipv4(receiver)]
    return sorted(_ipv4(receiver), key=lambda address: address != receiver["asked"])


def _captures(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Task]:
    points: dict[str, set[str]] = {}
    for kind, sites, others in (("from", senders, receivers), ("to", receivers, senders)):
        for site in sites:
            points.setdefault(site.host, set()).update(_capture_points(kind, site, others))
    params = _capture_filter(senders[0].end, receivers[0].end, service)
    for host, on_host in points.items():
        does = t("tool.capture", points=", ".join(map(_point, sorted(on_host))), n=_MOST_PACKETS)
        yield Task(host, "vm.capture", {**params, "capture_points": sorted(filter(is_word, on_host))}, does)


def _capture_points(kind: str, site: Site, others: Sequence[Site]) -> Iterator[str]:
    """A site's tap or uplink, and the interface towards the other end's host."""
    if site.outside:
        yield f"uplink:{site.interface}"
        yield f"bgp:{site.interface}"
    else:
        yield f"{kind}:{site.interface}"
    for other in others:
        if other.host != site.host and other.tunnel_addresses:
            yield f"tunnel:{min(other.tunnel_addresses)}"
            return


def _capture_filter(sender: End, receiver: End, service: Service) -> dict[str, Any]:
    sources, destinations = _ipv4(sender), _ipv4(receiver)
    # Without a floating address, the sender's packets go on with the address of a router, unless they stay among fixed addresses.
    if not (sender["outside"] or sender["floating"]):
        if receiver["asked"] in receiver["addresses"] and not receiver["outside"]:
            destinations = _ipv4({**receiver, "floating": []})
        elif receiver["outside"] or receiver["floating"]:
            sources = []
    return {
        "capture_from": sources or "any",
        "capture_to": destinations or "any",
        "capture_service": [service.protocol or 0, service.port or 0],
    }


def can_probe(a: End, b: End, service: Service) -> bool:
    """Whether probes can stand in for this traffic: pings or one TCP port, between fixed addresses."""
    fixed = not any(end["kind"] != "vm" or end["asked"] in end["floating"] for end in (a, b))
    return fixed and (service.protocol in (None, ICMP) or (service.protocol == TCP and bool(service.port)))


def _probes(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Task]:
    """A host cannot send as one of its VMs, but it can make the VM reply to the other one."""
    a, b = senders[0], receivers[0]
    if not can_probe(a.end, b.end, service):
        return
    port = service.port if service.protocol == TCP else None
    frames: dict[str, list[str]] = {}
    for site, other, ports in ((a, b, (port, PROBE)), (b, a, (PROBE, port))):
        tap, mac = site.end["interface"] or "", (site.end["mac"] or "").replace(":", "")
        # Never a tunnel port, an uplink, or a trunk to a physical network.
        if re.fullmatch(r"tap[\w-]+", tap, re.ASCII) and re.fullmatch(r"[0-9a-f]{12}", mac):
            packet = _packet(_ipv4(other.end)[0], _ipv4(site.end)[0], ports if port else ())
            frames.setdefault(site.host, []).extend([tap, f"{mac}020000004d440800{packet.hex()}"])
    for host, words in frames.items():
        does = t("tool.probe", protocol="TCP" if port else "ICMP", taps=", ".join(words[::2]))
        yield Task(host, "vm.probe", {"probe_packets": words}, does)


def _packet(source: str, destination: str, ports: Sequence[int | None]) -> bytes:
    """An IPv4 packet with a TTL of 1: a TCP SYN between two ports (RFC 9293), or without ports an echo request (RFC 792)."""
    addresses = ipaddress.IPv4Address(source).packed + ipaddress.IPv4Address(destination).packed
    if ports:
        body = _checksummed(struct.pack("!HHIIBBH4x", *ports, 1, 0, 0x50, 0x02, 1024), 16, addresses + struct.pack("!HH", TCP, 20))
    else:
        body = _checksummed(struct.pack("!B3xHH24x", 8, PROBE, 1), 2)
    header = struct.pack("!BxHH2xBB2x", 0x45, 20 + len(body), PROBE, 1, TCP if ports else ICMP) + addresses
    return _checksummed(header, 10) + body


def _checksummed(data: bytes, offset: int, pseudo_header: bytes = b"") -> bytes:
    """The data with its Internet checksum (RFC 1071) at the offset."""
    return data[:offset] + (-int.from_bytes(pseudo_header + data) % 0xFFFF).to_bytes(2) + data[offset + 2 :]


def _ipv4(end: End) -> list[str]:
    return [address for address in (*end["addresses"], *end["floating"]) if re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,3}){3}", address)]


def _point(point: str) -> str:
    kind, _colon, link = point.partition(":")
    return {"tunnel": t("tool.tunnel"), "bgp": f"{link} (BGP)"}.get(kind, link)


def read(outputs: Mapping[tuple[str, int], Output], ends: Sequence[End], names: Mapping[str, str]) -> Results:
    """The results in the evidence of one host; empty when no tool was started there. `names` replace UUIDs in the tracer's log."""
    undo = outputs.get(("vm.undo", UNDO))
    pieces = re.split(r"^### (\w+)\n", undo.stdout if undo else "", flags=re.MULTILINE)
    parts = dict(zip(pieces[1::2], pieces[2::2], strict=True))
    started = {item.removeprefix("vm."): output for (item, number), output in sorted(outputs.items()) if number == START}
    results = Results(captured="capture" in started, probed="probe" in started)
    left = _leftovers(parts, started)
    for tool, output in started.items():
        if output.state != "ok":
            lines = [t("tool.not_started", why=_first_error(output))]
        elif tool == "debug":
            lines = [_debugging(left)]
        elif tool not in parts:
            lines = [t("tool.no_result")]
        elif tool == "capture":
            results.captures, lines = _captured(parts[tool])
        elif tool == "mm_trace":
            lines, results.dropped, results.fix = mm_trace.read(parts[tool], list(map(_ipv4, ends)), names)
        else:
            lines = [_probed(parts[tool].strip())]
        results.lines += [(tool, line) for line in lines]
    results.lines += [("undo", line) for line in _undo_lines(left, started)]
    return results


def _leftovers(parts: Mapping[str, str], started: Collection[str]) -> dict[str, _Leftover] | None:
    """By tool, what the read-out found still in place. None if it did not get that far."""
    if "end" not in parts:
        # Older records only confirm that the other tools were undone.
        return {} if "undone" in parts and "debug" not in started else None
    lines = re.findall(r"^(timer|abandoned) (\S+\.(\w+))$", parts.get("left", ""), flags=re.MULTILINE)
    return {tool: _Leftover(directory, state == "timer") for state, directory, tool in lines if tool in started}


def _debugging(left: Mapping[str, _Leftover] | None) -> str:
    if left is None:
        return t("tool.debug_set")
    if "debug" not in left:
        return t("tool.debug_ended")
    return t("tool.debugging" if left["debug"].has_timer else "tool.debug_set")


def _undo_lines(left: Mapping[str, _Leftover] | None, started: Collection[str]) -> list[str]:
    """How the undo went. Debug logging is meant to outlast the run, so it only gets a line if its timer was not seen."""
    if left is None:
        return [t("tool.not_undone")] if started else []
    lines = []
    for tool, leftover in left.items():
        if not leftover.has_timer:
            lines.append(t("tool.abandoned", tool=tool, directory=leftover.directory))
        elif tool != "debug":
            lines.append(t("tool.undoing", tool=tool))
    if not lines and set(started) - {"debug"}:
        return [t("tool.undone")]
    return lines


def _first_error(output: Output) -> str:
    errors = (line for line in output.stderr.splitlines() if line and not line.startswith("log4j:"))
    return next(errors, output.reason or output.state)


def _probed(error: str) -> str:
    return t("tool.failed", why=error) if error else t("tool.sent")


def _captured(text: str) -> tuple[dict[str, Capture], list[str]]:
    """The captures that ran without an error, and a line about every capture."""
    captures, errors = parse_captures(text)
    summaries = {point: _summary(capture) for point, capture in captures.items()}
    return captures, [f"{_point(point)}: {text}" for point, text in {**summaries, **errors}.items()]


def _summary(capture: Capture) -> str:
    pairs = Counter(_outer_addresses(packet) for packet in capture.packets if packet.protocol != ARP)
    parts = [t("tool.packets", n=count, a=source, b=destination) for (source, destination), count in pairs.most_common(4)]
    if not parts:
        parts.append(t("tool.no_packets"))
    if capture.full:
        parts.append(t("tool.full"))
    return ", ".join(parts)


def _outer_addresses(packet: Packet) -> tuple[str, str]:
    return (packet.tunnel_from, packet.tunnel_to) if packet.tunnel_from else (packet.source, packet.destination)
