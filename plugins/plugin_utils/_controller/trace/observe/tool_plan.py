# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which opt-in tools of a trace (roles/vm/commands.yml) run on which host, with which parameters."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import Struct

from .....module_utils._host.collector.command import is_word
from ...network.packet import TCP
from ...network.service import Service
from ...texts import t
from ...topology.model import Topology
from ...topology.traceroute import NullExplainer
from ..endpoints.resolve import ResolvedEndpoint, ipv4_addresses
from ..vm_prerequisites import simulate_prerequisites
from .attachment import Attachment
from .probes import PROBE_ID, build_probe_frame, build_vm_probes, can_probe

_MAX_PACKETS = 1000  # of one capture


class ToolTask(Struct, frozen=True):
    """One tool on one host."""

    host: str
    command: str
    params: dict[str, Any]
    description: str


def plan_tools(endpoints: Sequence[Sequence[Attachment]], service: Service, options: Mapping[str, Any]) -> list[ToolTask]:
    """The tasks that the options ask for. Raises ValueError, with one line for the user, if they do not suit these endpoints.

    endpoints  one (locate) or two (trace), each as its attachments: the VM's taps, or all uplinks
    options    debug_minutes, mm_trace, capture, probe
    """
    vms = [attachment for attachment in chain.from_iterable(endpoints) if not attachment.outside]
    tasks = []
    minutes = options["debug_minutes"]
    if minutes and vms:
        tasks.append(ToolTask(vms[0].host, "vm.debug", {"debug_minutes": minutes}, t("tool.debug", n=minutes)))
    is_trace = len(endpoints) == 2 and all(endpoints)
    for name, planner in (("mm_trace", _plan_mm_trace), ("capture", _plan_captures), ("probe", _plan_probe_injection)):
        if options[name] and is_trace:
            if not all(ipv4_addresses(attachment.endpoint) for attachment in vms):
                raise ValueError(t("tool.needs_ipv4", tool=name))
            tasks += planner(endpoints[0], endpoints[1], service)
    return [task for task in tasks if task.host]


def plan_vm_probes(topology: Topology, ports: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """One task for each host, which asks the guests on these ports for their addresses and services."""
    probes_by_host: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for port in ports:
        # An inactive port, such as a stopped server's, fails at an earlier stage and often has no tap.
        may_have_vm = not port.outside and port.endpoint["active"] is not False
        if port.host and may_have_vm and is_word(port.interface):
            needs = simulate_prerequisites(topology, port.endpoint, service, NullExplainer(topology))
            for frame in build_vm_probes(port.endpoint, needs):
                probes_by_host[port.host].append((port.interface, frame))
    for host, probes in probes_by_host.items():
        description = t("tool.ask", n=len(probes), taps=", ".join(dict(probes)))
        yield ToolTask(host, "vm.ask", {"probe_packets": list(chain.from_iterable(probes))}, description)


def _plan_mm_trace(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """One tracer on each host where the packets may enter. The agent handles a packet once, there, and matches it before any NAT."""
    sender, receiver = senders[0].endpoint, receivers[0].endpoint
    match = {
        "ip-src": next(iter(ipv4_addresses(sender)), None),
        "ip-dst": next(iter(_likely_destinations(sender, receiver)), None),
        # mm-trace takes a signed byte.
        "ip-protocol": service.protocol if service.protocol in range(128) else None,
        "dst-port": service.port,
    }
    words = []
    for name, value in match.items():
        if value:
            words += [name, str(value)]
    for host in dict.fromkeys(attachment.host for attachment in senders):
        yield ToolTask(host, "vm.mm_trace", {"tracer_match": words}, t("tool.tracer", match=" ".join(words)))


def _likely_destinations(sender: ResolvedEndpoint, receiver: ResolvedEndpoint) -> list[str]:
    """The addresses that the sender may send to, the most likely first."""
    if sender["outside"]:
        return [*receiver["floating"], *ipv4_addresses(receiver)]
    return sorted(ipv4_addresses(receiver), key=lambda address: address != receiver["asked"])


def _plan_captures(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """One task for each host, with all of its capture points."""
    points: dict[str, set[str]] = {}
    for role, attachments, others in (("from", senders, receivers), ("to", receivers, senders)):
        for attachment in attachments:
            points.setdefault(attachment.host, set()).update(_capture_points(role, attachment, others))
    params = _capture_filter(senders[0].endpoint, receivers[0].endpoint, service)
    for host, on_host in points.items():
        description = t("tool.capture", points=", ".join(map(label_capture_point, sorted(on_host))), n=_MAX_PACKETS)
        yield ToolTask(host, "vm.capture", {**params, "capture_points": sorted(filter(is_word, on_host))}, description)


def _capture_points(role: str, attachment: Attachment, others: Sequence[Attachment]) -> Iterator[str]:
    """The labels of the captures for one attachment, whose role is "from" or "to".

    A VM has ROLE:TAP, and an uplink has uplink:LINK and bgp:LINK. Both have tunnel:PEER if the other endpoint is on another host.
    """
    if attachment.outside:
        yield f"uplink:{attachment.interface}"
        yield f"bgp:{attachment.interface}"
    else:
        yield f"{role}:{attachment.interface}"
    for other in others:
        if other.host != attachment.host and other.tunnel_addresses:
            yield f"tunnel:{min(other.tunnel_addresses)}"
            return


def _capture_filter(sender: ResolvedEndpoint, receiver: ResolvedEndpoint, service: Service) -> dict[str, Any]:
    """The parameters of vm.capture that select the traced packets, both before and after NAT."""
    sources, destinations = ipv4_addresses(sender), ipv4_addresses(receiver)
    may_use_snat = not sender["outside"] and not sender["floating"]
    sends_to_fixed_address = not receiver["outside"] and receiver["asked"] in receiver["addresses"]
    if may_use_snat and sends_to_fixed_address:
        destinations = ipv4_addresses({**receiver, "floating": []})
    elif may_use_snat and (receiver["outside"] or receiver["floating"]):
        sources = []  # behind the router, the source is the router's address
    return {
        "capture_from": sources or "any",
        "capture_to": destinations or "any",
        "capture_service": [service.protocol or 0, service.port or 0],
    }


def label_capture_point(point: str) -> str:
    """What the screen calls a capture point."""
    kind, _colon, link = point.partition(":")
    return {"tunnel": t("tool.tunnel"), "bgp": f"{link} (BGP)"}.get(kind, link)


def _plan_probe_injection(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """One task for each host, which writes a probe into the tap of each VM so that it replies to the other."""
    sender, receiver = senders[0], receivers[0]
    if not can_probe(sender.endpoint, receiver.endpoint, service):
        return
    port = service.port if service.protocol == TCP else None
    # The ports are chosen so that the sender's reply goes to the traced port, and the receiver's comes from it.
    to_sender, to_receiver = ((port, PROBE_ID), (PROBE_ID, port)) if port else (None, None)
    probes_by_host: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for vm, peer, tcp_ports in ((sender, receiver, to_sender), (receiver, sender, to_receiver)):
        mac = (vm.endpoint["mac"] or "").replace(":", "")
        # Never a tunnel port, an uplink, or a trunk to a physical network.
        if re.fullmatch(r"tap[\w-]+", vm.interface, re.ASCII) and re.fullmatch(r"[0-9a-f]{12}", mac):
            frame = build_probe_frame(mac, ipv4_addresses(peer.endpoint)[0], ipv4_addresses(vm.endpoint)[0], tcp_ports)
            probes_by_host[vm.host].append((vm.interface, frame))
    for host, probes in probes_by_host.items():
        description = t("tool.probe", protocol="TCP" if port else "ICMP", taps=", ".join(tap for tap, _frame in probes))
        yield ToolTask(host, "vm.probe", {"probe_packets": list(chain.from_iterable(probes))}, description)
