# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan which opt-in tools of a trace (roles/vm/commands.yml) run on which host, and with which parameters."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from typing import Any

from msgspec import Struct

from ......module_utils._host.collector.command import is_word
from ....network.packet import TCP
from ....network.service import Service
from ....texts import sentence
from ....topology.endpoints.resolve import ResolvedEndpoint, ipv4_addresses
from ....topology.endpoints.vm_prerequisites import simulate_prerequisites
from ....topology.model import Topology
from ....topology.traceroute import NullExplainer
from .attachment import Attachment
from .probes import PROBE_ID, build_probe_frame, build_vm_probes, can_probe

_MAX_PACKETS = 1000  # per capture


class ToolTask(Struct, frozen=True):
    """A request to run one tool on one host.

    Attributes:
        host: The inventory name.
        command: The command ID, such as "vm.capture".
        params: The values of the command's parameters, by name.
        description: The text that tells the user what the tool does.
    """

    host: str
    command: str
    params: dict[str, Any]
    description: str


def plan_tools(endpoints: Sequence[Sequence[Attachment]], service: Service, options: Mapping[str, Any]) -> list[ToolTask]:
    """Plan the tasks for the opt-in tools that the options enable, skipping hosts that are not in the inventory.

    Debug logging is enabled on the first VM's host. The other tools need two endpoints.

    Args:
        endpoints: One endpoint (locate) or two (trace), each as a list of attachments: the VM's taps, or all uplinks.
        options: The values of "debug_minutes", "mm_trace", "capture" and "probe".

    Raises:
        ValueError: An enabled tool needs IPv4, and a VM has no IPv4 address. The message is one line for the user.
    """
    vms = [attachment for attachment in chain.from_iterable(endpoints) if not attachment.is_external]
    tasks = []
    minutes = options["debug_minutes"]
    if minutes and vms:
        text = sentence(t"set the agent's log level to DEBUG for {minutes} min")
        tasks.append(ToolTask(vms[0].host, "vm.debug", {"debug_minutes": minutes}, text))
    is_trace = len(endpoints) == 2 and all(endpoints)
    for name, planner in (("mm_trace", _plan_mm_trace), ("capture", _plan_captures), ("probe", _plan_probe_injection)):
        if options[name] and is_trace:
            if not all(ipv4_addresses(attachment.endpoint) for attachment in vms):
                raise ValueError(f"midonet_{name} needs the IPv4 addresses of the VMs, and the topology has none")
            senders, receivers = endpoints
            tasks += planner(senders, receivers, service)
    return [task for task in tasks if task.host]


def plan_vm_probes(topology: Topology, ports: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """Yield one task per host that probes whether the VMs on these ports respond on their addresses and services.

    The task's "probe_packets" is a flat list in which tap names alternate with hexadecimal frames. A port is skipped if its host is not in
    the inventory, or if its tap's name is not safe as a command argument.
    """
    probes_by_host: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for port in ports:
        # An inactive port, such as a stopped VM's, is reported as a problem without any probe, and often has no tap.
        may_have_vm = not port.is_external and port.endpoint["active"] is not False
        if port.host and may_have_vm and is_word(port.interface):
            prerequisites = simulate_prerequisites(topology, port.endpoint, service, NullExplainer(topology))
            for frame in build_vm_probes(port.endpoint, prerequisites):
                probes_by_host[port.host].append((port.interface, frame))
    for host, probes in probes_by_host.items():
        distinct_taps = dict.fromkeys(tap for tap, _frame in probes)
        description = f"write {len(probes):,} requests (ARP, ping, TCP SYN) into {', '.join(distinct_taps)}, each at most six times"
        yield ToolTask(host, "vm.ask", {"probe_packets": list(chain.from_iterable(probes))}, description)


def _plan_mm_trace(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """Yield a task that starts mm-trace on each host where the packets may enter the cloud.

    The agent processes a packet only once, on that host, and the tracer matches the headers before any NAT.
    """
    sender, receiver = senders[0].endpoint, receivers[0].endpoint
    match = {
        "ip-src": next(iter(ipv4_addresses(sender)), None),
        "ip-dst": next(iter(_likely_destinations(sender, receiver)), None),
        # mm-trace takes a signed byte.
        "ip-protocol": service.protocol if service.protocol in range(128) else None,
        "dst-port": service.port,
    }
    match_arguments = []
    for name, value in match.items():
        if value:
            match_arguments += [name, str(value)]
    for host in dict.fromkeys(attachment.host for attachment in senders):
        text = f"add a tracer for 20 packets ({' '.join(match_arguments)}), then remove it"
        yield ToolTask(host, "vm.mm_trace", {"tracer_match": match_arguments}, text)


def _likely_destinations(sender: ResolvedEndpoint, receiver: ResolvedEndpoint) -> list[str]:
    """Return the receiver's addresses, starting with the one that the sender most likely uses.

    That is a floating IP for an external sender, and otherwise the address that the user specified.
    """
    if sender["outside"]:
        return [*receiver["floating"], *ipv4_addresses(receiver)]
    return sorted(ipv4_addresses(receiver), key=lambda address: address != receiver["asked"])


def _plan_captures(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """Yield one packet capture task for each host of the two endpoints, covering all capture points on that host."""
    points_by_host: dict[str, set[str]] = {}
    for role, attachments, peers in (("from", senders, receivers), ("to", receivers, senders)):
        for attachment in attachments:
            points_by_host.setdefault(attachment.host, set()).update(_capture_points(role, attachment, peers))
    params = _capture_filter(senders[0].endpoint, receivers[0].endpoint, service)
    for host, host_points in points_by_host.items():
        points = ", ".join(map(label_capture_point, sorted(host_points)))
        description = f"run tcpdump on {points} (at most {_MAX_PACKETS:,} packets and 60 s), then delete the output"
        yield ToolTask(host, "vm.capture", {**params, "capture_points": sorted(filter(is_word, host_points))}, description)


def _capture_points(role: str, attachment: Attachment, peers: Sequence[Attachment]) -> Iterator[str]:
    """Yield the labels of the points at which to capture for one tap or uplink.

    A VM has ROLE:TAP, and an uplink has uplink:LINK and bgp:LINK. Both also have one tunnel:PEER_ADDRESS if the other endpoint is on
    another host.

    Args:
        role: "from" for the source of the trace, or "to" for its destination.
        peers: The attachments of the other endpoint.
    """
    if attachment.is_external:
        yield f"uplink:{attachment.interface}"
        yield f"bgp:{attachment.interface}"
    else:
        yield f"{role}:{attachment.interface}"
    for peer in peers:
        if peer.host != attachment.host and peer.tunnel_addresses:
            yield f"tunnel:{min(peer.tunnel_addresses)}"
            return


def _capture_filter(sender: ResolvedEndpoint, receiver: ResolvedEndpoint, service: Service) -> dict[str, Any]:
    """Build the filter parameters of the command vm.capture so that they match the traced packets both before and after NAT.

    A VM without a floating IP may be behind SNAT, so any source must match if it may be sending to an external or floating address. If the
    user specified the receiver's fixed IP, the receiver's floating IPs are left out instead. A protocol or port of 0 matches any.
    """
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
    """Return the display name of a capture point: "from:tap0" gives "tap0", and "bgp:eth1" gives "eth1 (BGP)"."""
    kind, _colon, link = point.partition(":")
    if kind == "tunnel":
        return "the tunnel interface"
    return f"{link} (BGP)" if kind == "bgp" else link


def _plan_probe_injection(senders: Sequence[Attachment], receivers: Sequence[Attachment], service: Service) -> Iterator[ToolTask]:
    """Yield one task per host that injects probes into the two VMs' taps; nothing if the traffic cannot be probed.

    Each probe seems to come from the other VM, so the reply travels the real path and gives the trace packets to follow.
    """
    sender, receiver = senders[0], receivers[0]
    if not can_probe(sender.endpoint, receiver.endpoint, service):
        return
    port = service.port if service.protocol == TCP else None
    # The ports are chosen so that the sender's reply goes to the traced port, and the receiver's comes from it.
    to_sender = (port, PROBE_ID) if port else None
    to_receiver = (PROBE_ID, port) if port else None
    probes_by_host: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for vm, peer, tcp_ports in ((sender, receiver, to_sender), (receiver, sender, to_receiver)):
        mac = (vm.endpoint["mac"] or "").replace(":", "")
        # Inject only into a VM's tap, never into a tunnel port, an uplink, or a trunk to a physical network.
        if re.fullmatch(r"tap[\w-]+", vm.interface, re.ASCII) and re.fullmatch(r"[0-9a-f]{12}", mac):
            frame = build_probe_frame(mac, ipv4_addresses(peer.endpoint)[0], ipv4_addresses(vm.endpoint)[0], tcp_ports)
            probes_by_host[vm.host].append((vm.interface, frame))
    for host, probes in probes_by_host.items():
        protocol = "TCP" if port else "ICMP"
        taps = ", ".join(tap for tap, _frame in probes)
        description = f"send two {protocol} probes a second into {taps}, for at most 60 s"
        yield ToolTask(host, "vm.probe", {"probe_packets": list(chain.from_iterable(probes))}, description)
