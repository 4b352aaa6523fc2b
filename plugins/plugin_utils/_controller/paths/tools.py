# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the opt-in tools of a trace (roles/vm/commands.yml) and read their results. PRIVATE to the collection."""

from __future__ import annotations

import ipaddress
import re
import struct
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ....module_utils._host.collector.command import Output, is_word
from ..texts import t
from . import packets, tracer
from .ends import ICMP, TCP, End, Service, Site
from .packets import PROBE, Capture

# The rounds under which a record keeps the start of the tools and their undo. The start comes before round 2.
START, UNDO = 3, 4
_MOST_PACKETS = 1000  # of one capture
PROBE_REPLIES = {(1, 66), (6, 54), (6, 60)}  # (protocol, frame bytes) of the sender's replies to probes: echo replies, or resets


class Step(NamedTuple):
    """One tool on one host."""

    host: str
    command: str
    params: dict[str, Any]
    does: str


@dataclass
class Results:
    """What the tools saw on one host."""

    lines: list[tuple[str, str]] = field(default_factory=list)  # (tool, text for people)
    captures: dict[str, Capture] = field(default_factory=dict)  # by point, which is KIND:INTERFACE or tunnel:PEER
    dropped: str = ""  # why the simulation dropped the traced packets
    fix: str = ""  # what to do about that, if the tracer's log shows it
    captured: bool = False  # captures were asked for
    probed: bool = False  # probes were asked for


def plan(ends: Sequence[Sequence[Site]], service: Service, options: Mapping[str, Any]) -> list[Step]:
    """The steps that the options ask for. Raises ValueError, with one line for the user, when they don't suit these ends.

    ends     one (locate) or two (trace), each as its sites: the VM's tap, or all uplinks
    options  debug_minutes, mm_trace, capture, probe
    """
    steps = []
    vms = [site for sites in ends for site in sites if not site.end["outside"]]
    if (minutes := options["debug_minutes"]) and vms:
        does = t("tool.debug", n=minutes)
        steps.append(Step(vms[0].host, "vm.debug", {"debug_minutes": minutes}, does))
    for name, planner in (("mm_trace", _tracers), ("capture", _captures), ("probe", _probes)):
        if options[name] and len(ends) == 2 and all(ends):
            if not all(_ipv4(site.end) for site in vms):
                raise ValueError(t("tool.needs_ipv4", tool=name))
            steps += planner(ends[0], ends[1], service)
    return [step for step in steps if step.host]


def _tracers(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Step]:
    """Packets are simulated once, on the host where they enter, and matched before any address translation."""
    a, b = senders[0].end, receivers[0].end
    target = [one for one in _ipv4(b) if one == b["asked"] and not a["outside"]] or (a["outside"] and b["floating"]) or _ipv4(b)
    match = {
        "ip-src": next(iter(_ipv4(a)), None),
        "ip-dst": next(iter(target), None),
        # mm-trace takes a signed byte.
        "ip-protocol": service.protocol if (service.protocol or 0) < 128 else None,
        "dst-port": service.port,
    }
    words = [str(word) for name, value in match.items() if value for word in (name, value)]
    for host in dict.fromkeys(site.host for site in senders):
        yield Step(host, "vm.mm_trace", {"tracer_match": words}, t("tool.tracer", match=" ".join(words)))


def _captures(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Step]:
    a, b = senders[0].end, receivers[0].end
    points: dict[str, set[str]] = {}
    for kind, sites, others in (("from", senders, receivers), ("to", receivers, senders)):
        for site in sites:
            here = points.setdefault(site.host, set())
            here |= {f"{one}:{site.end['interface']}" for one in (("uplink", "bgp") if site.end["outside"] else (kind,))}
            here.update([f"tunnel:{one}" for other in others if other.host != site.host for one in sorted(other.tunnel_addresses)][:1])
    # Without a floating address, the sender's packets go on with the address of a router.
    behind_nat, by_fixed = not (a["outside"] or a["floating"]), b["asked"] in b["addresses"] and not b["outside"]
    translated = behind_nat and bool(b["outside"] or b["floating"]) and not by_fixed
    params = {
        "capture_from": "any" if translated else _ipv4(a) or "any",
        "capture_to": _ipv4({**b, "floating": []} if behind_nat and by_fixed else b) or "any",
        "capture_service": [service.protocol or 0, service.port or 0],
    }
    for host, some in points.items():
        does = t("tool.capture", points=", ".join(map(_point, sorted(some))), n=_MOST_PACKETS)
        yield Step(host, "vm.capture", {**params, "capture_points": sorted(filter(is_word, some))}, does)


def can_probe(a: End, b: End, service: Service) -> bool:
    """Whether probes can stand in for this traffic: pings or one TCP port, between fixed addresses."""
    fixed = not any(end["outside"] or end["asked"] in end["floating"] for end in (a, b))
    return fixed and (service.protocol in (None, ICMP) or (service.protocol == TCP and bool(service.port)))


def _probes(senders: Sequence[Site], receivers: Sequence[Site], service: Service) -> Iterator[Step]:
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
        yield Step(host, "vm.probe", {"probe_packets": words}, does)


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
    return [one for one in (*end["addresses"], *end["floating"]) if re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,3}){3}", one)]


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
    for tool, output in started.items():
        if output.state != "ok":
            errors = (line for line in output.stderr.splitlines() if line and not line.startswith("log4j:"))
            lines = [t("tool.not_started", why=next(errors, output.reason or output.state))]
        elif tool == "debug":
            lines = [t("tool.debugging")]
        elif tool not in parts:
            lines = [t("tool.no_result")]
        elif tool == "capture":
            results.captures, lines = _captured(parts[tool])
        elif tool == "mm_trace":
            lines, results.dropped, results.fix = tracer.read(parts[tool], [_ipv4(end) for end in ends], names)
        else:
            lines = [t("tool.failed", why=parts[tool].strip()) if parts[tool].strip() else t("tool.sent")]
        results.lines += [(tool, line) for line in lines]
    if started.keys() - {"debug"}:
        results.lines.append(("undo", t("tool.undone") if "undone" in parts else t("tool.not_undone")))
    return results


def _captured(text: str) -> tuple[dict[str, Capture], list[str]]:
    """The captures that ran without an error, and a line about every capture."""
    captures, errors = packets.read(text)

    def summary(capture: Capture) -> str:
        pairs = Counter(
            (one.tunnel_from or one.source, one.tunnel_to or one.destination) for one in capture.packets if one.protocol != packets.ARP
        )
        counts = [t("tool.packets", n=n, a=a, b=b) for (a, b), n in pairs.most_common(4)] or [t("tool.no_packets")]
        return ", ".join([*counts, *([t("tool.full")] if capture.full else [])])

    shown = {point: summary(capture) for point, capture in captures.items()}
    return captures, [f"{_point(point)}: {said}" for point, said in {**shown, **errors}.items()]
