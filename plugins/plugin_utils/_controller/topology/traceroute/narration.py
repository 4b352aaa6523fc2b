# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe a round trip in sentences, one for each step that matters to an operator."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from ...network.packet import DhcpAnswer
from ..explain import names
from ..explain.names import NamedObject
from ..model import Rule, Topology
from ..simulation import Disposition, SimulatedPath, Step, StepKind, Termination
from ..simulation.nat import TYPES as NAT_TYPES
from ..simulation.nat import is_static
from .round_trip import RoundTrip


class Line(Struct, frozen=True):
    """One step of a packet's path, as shown to the operator.

    Attributes:
        device: The network, router or load balancer where the step happens.
        headers: The packet's headers on entry, after a rewrite and on delivery; otherwise empty.
        stops: Whether the packet goes no further.
    """

    device: NamedObject
    text: str
    headers: str = ""
    stops: bool = False


class Narration(Struct, frozen=True):
    """The steps of a request and of its reply. The reply's list is empty if none was sent."""

    request: list[Line]
    reply: list[Line]


def narrate(topology: Topology, round_trip: RoundTrip) -> Narration:
    """Describe each step of a round trip. If it is blocked or unknown, the last line gives the reason and has `stops` set."""
    request = _describe_path(topology, round_trip.request, round_trip.arrival)
    reply = _describe_path(topology, round_trip.reply, arrival=None)
    if round_trip.explanation:
        failed_leg = reply if round_trip.reply else request
        device = failed_leg[-1].device if failed_leg else round_trip.explanation.subject
        failed_leg.append(Line(device, round_trip.explanation.text, stops=True))
    return Narration(request, reply)


def _describe_path(topology: Topology, outcome: SimulatedPath | None, arrival: Termination | None) -> list[Line]:
    """Describe one packet's path up to `arrival`, or up to its first termination. `outcome` is None if nothing was sent."""
    if outcome is None:
        return []
    termination = arrival or outcome.terminations[0]
    lines = [*_step_lines(topology, outcome, termination), *_termination_lines(topology, termination)]
    return list(dict.fromkeys(lines))  # a routing loop would repeat lines


def _step_lines(topology: Topology, outcome: SimulatedPath, termination: Termination) -> Iterator[Line]:
    """Yield the lines for a packet's steps. After a flood, follow only the copy that ends at `termination`."""
    was_flooded = False
    for position, step in enumerate(outcome.steps):
        device = names.device(topology, step.device)
        if position == 0 and step.kind is StepKind.INTO_PORT:
            yield Line(device, f"enters at {names.port(topology, str(step.port))}", names.headers(step.packet))
        elif not was_flooded or step.port == termination.port:
            yield from _step_line(topology, step, device)
        was_flooded |= step.kind is StepKind.FLOOD


def _step_line(topology: Topology, step: Step, device: NamedObject) -> Iterator[Line]:
    """Yield the line for one simulation step, or nothing if the step is of no interest to an operator."""
    if step.kind is StepKind.FLOOD:
        yield Line(device, "floods it to all bound ports")
    elif step.kind is StepKind.BALANCE:
        yield Line(device, "translates between its VIP and a pool member", names.headers(step.packet))
    elif step.kind is StepKind.INTO_PORT and device.kind == "network":
        yield Line(device, "carries it")
    elif step.route is not None:
        yield Line(device, f"takes the route to {names.route(step.route)}")
    elif step.rule is not None and step.rule.type in NAT_TYPES:
        yield Line(device, _describe_nat(topology, step, step.rule), names.headers(step.packet))
    elif step.rule is not None:
        text = describe_accepting_rule(topology, step.rule)
        if text:
            yield Line(device, text)


def _describe_nat(topology: Topology, step: Step, rule: Rule) -> str:
    """Describe what a NAT rule did to the packet, such as "floating IP 203.0.113.5 becomes 10.0.0.5"."""
    packet = step.packet
    floating = {ip.address for ip in topology.neutron.floating_ips.values()}
    target_address = (rule.condition.destination or "the destination").removesuffix("/32")
    if rule.type == "dnat":
        kind = "floating IP" if target_address in floating else "DNAT of"
        return f"{kind} {target_address} becomes {packet.destination}"
    if rule.type == "snat" and is_static(rule) and packet.source in floating:
        return f"the source becomes floating IP {packet.source}"
    if rule.type == "snat":
        return f"SNAT makes the source {packet.source}"
    return "undoes the NAT of the request"


def describe_accepting_rule(topology: Topology, rule: Rule) -> str:
    """Describe a rule that lets a packet pass.

    Return "" for a rule that only links Neutron's chains, and for a drop, which the round trip's explanation already covers.
    """
    role, _owner = topology.chain_owner(rule.chain_id)
    if rule.type not in ("accept", "return"):
        return ""
    owner = names.chain(topology, rule.chain_id)
    if rule.condition.return_flow:
        return "passes as the reply of a known connection"
    is_internal_neutron_chain = owner.kind == "chain" and bool(role)
    if is_internal_neutron_chain:
        return ""
    direction = {"OS_SG_INGRESS": "in", "OS_SG_EGRESS": "out"}.get(role, "pass")
    return f"{owner} lets it {direction}: {names.conditions(topology, rule)} (rule {rule.id})"


def _termination_lines(topology: Topology, termination: Termination) -> Iterator[Line]:
    """Yield the lines for the end of a packet's path: a DHCP offer, a delivery, or an answer from MidoNet itself."""
    device = names.device(topology, termination.device)
    if termination.packet.dhcp_answer:
        yield Line(device, _describe_dhcp_offer(termination.packet.dhcp_answer))
    if termination.disposition is Disposition.DELIVERED:
        port = names.port(topology, str(termination.port))
        host_id = topology.ports[port.id].host_id
        host = f" on {names.host(topology, host_id)}" if host_id and port.kind != "uplink" else ""
        yield Line(device, f"is delivered to {port}{host}", names.headers(termination.packet))
    elif termination.disposition is Disposition.ANSWERED:
        is_for_metadata_proxy = bool(termination.detail)
        yield Line(device, "the agent hands it to its metadata proxy" if is_for_metadata_proxy else "MidoNet answers it itself")


def _describe_dhcp_offer(settings: DhcpAnswer) -> str:
    parts = [f"offers {settings.address}/{settings.prefix_length}", f"gateway {settings.router or 'none'}"]
    parts += [f"DNS {server}" for server in settings.dns_servers]
    parts += [f"route {destination} via {hop}" for destination, hop in settings.routes if destination != "0.0.0.0/0"]
    return ", ".join(parts)
