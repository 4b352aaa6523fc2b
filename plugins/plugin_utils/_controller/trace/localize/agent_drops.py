# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Why an agent drops packets: the virtual topology, its own trace, or a state that the simulation cannot know."""

from __future__ import annotations

from msgspec.structs import replace

from ...network import ip
from ...topology.explain.remedies import Command
from ..observe.attachment import Attachment
from ..observe.measurements import Measurements
from ..observe.observation import Direction
from ..phrases import Text, phrase
from .loss_reason import Loss, LossReason


def explain_agent_drop(measured: Measurements) -> Loss:
    """The loss in the sender's agent, with the first explanation that applies. It has a fix only if the explanation is certain."""
    explanations = (
        _explain_by_topology,
        _explain_by_mm_trace,
        _explain_by_disabled_port,
        _explain_by_missing_tunnel_zone,
        _explain_by_foreign_mac,
        _explain_by_unknown_router_mac,
    )
    for explain in explanations:
        if loss := explain(measured):
            return loss
    return _attach_contradicting_simulation(measured, Loss(LossReason.SENDER_AGENT_DROPS))


def _agent_drop(detail: Text, fix: Text = "") -> Loss:
    return Loss(LossReason.SENDER_AGENT_DROPS, detail=detail, fix=fix)


def _attach_contradicting_simulation(measured: Measurements, loss: Loss) -> Loss:
    """The loss with the simulation attached, if that delivers these very packets. The answer then says that the agent disagrees."""
    expected = measured.expected
    is_contradicted = expected.reaches and not expected.traffic.is_assumed and measured.is_forward
    return replace(loss, expected=expected) if is_contradicted else loss


def _explain_by_topology(measured: Measurements) -> Loss | None:
    """The loss if the simulation stops the traffic too, and in the same direction."""
    expected = measured.expected
    stopped_direction = Direction.RETURN if expected.loses_reply else Direction.FORWARD
    if expected.explanation is None or stopped_direction is not measured.direction:
        return None
    return replace(_agent_drop(expected.explanation.text, expected.explanation.fix), expected=expected)


def _explain_by_mm_trace(measured: Measurements) -> Loss | None:
    traced = measured.mm_trace_results
    return _attach_contradicting_simulation(measured, _agent_drop(traced.drop_reason, traced.fix)) if traced.drop_reason else None


def find_disabled_vm(measured: Measurements) -> Attachment | None:
    """The sender or receiver, if it is a VM whose port is administratively down."""
    for attachment in (measured.sender, measured.receiver):
        if attachment.endpoint["admin_up"] is False and not attachment.outside:
            return attachment
    return None


def _explain_by_disabled_port(measured: Measurements) -> Loss | None:
    vm = find_disabled_vm(measured)
    if vm is None:
        return None
    return _agent_drop(phrase("drop.port_down", vm=vm.name), phrase("trace_fix.port_down", port=Command.of(vm.endpoint["port"])))


def _explain_by_missing_tunnel_zone(measured: Measurements) -> Loss | None:
    """The loss if one of the two hosts is in no tunnel zone."""
    members = measured.context.topology.zone_members.known
    if measured.is_same_host or not members:
        return None
    zones = {member.zone_id for member in members}
    zone = zones.pop() if len(zones) == 1 else "ZONE"
    for attachment in (measured.receiver, measured.sender):
        host, host_id = attachment.host_label, attachment.endpoint["host_id"]
        if host_id and not attachment.tunnel_addresses:
            address = _address_beside(attachment, {member.address for member in members}) or "ADDRESS"
            fix = phrase("trace_fix.no_zone", x=host, host_id=Command.of(host_id), zone=Command.of(zone), address=Command.of(address))
            return _agent_drop(phrase("drop.no_zone", host=host), fix)
    return None


def _address_beside(attachment: Attachment, others: set[str | None]) -> str | None:
    """Return the host's only address in a network of the others."""
    assigned = attachment.facts.get("addresses") if attachment.facts else None
    networks = {own["address"]: ip.subnet(own["address"], own["prefix_length"]) for own in assigned or ()}
    beside = [address for address, network in networks.items() if any(ip.is_in_network(network, other) for other in others)]
    return beside[0] if len(beside) == 1 else None


def _explain_by_foreign_mac(measured: Measurements) -> Loss | None:
    """The loss if the sender uses a source MAC address that is not its port's."""
    sender = measured.sender
    mac = measured.unexpected_mac("from_mac", sender)
    if not mac:
        return None
    # Only a port with filters has the anti-spoofing rules that make this certain.
    address = next(iter(sender.endpoint["addresses"]), "ADDRESS")
    options = Command.of("--allowed-address", f"ip-address={address},mac-address={mac}", sender.endpoint["port"])
    fix = phrase("trace_fix.foreign_mac", vm=sender.name, options=options)
    return _agent_drop(phrase("drop.foreign_mac", mac=mac), fix if sender.endpoint["filtered"] else "")


def _explain_by_unknown_router_mac(measured: Measurements) -> Loss | None:
    """The loss if the sender addresses routed packets to a MAC address that no router port has."""
    if measured.is_bridged or measured.sender.outside:
        return None
    macs = set(filter(None, measured.macs_in_frames("to_mac")))
    if macs - {measured.receiver.endpoint["mac"]} and macs.isdisjoint(port.mac for port in measured.context.topology.ports.values()):
        return _agent_drop(phrase("drop.no_router_mac", vm=measured.sender.name, mac=min(macs)))
    return None
