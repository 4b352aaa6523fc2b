# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain why an agent drops packets, from the virtual topology, from mm-trace, or from state that the simulation cannot know."""

from __future__ import annotations

from msgspec.structs import replace

from ....network import ip
from ....texts.shell import Command, advice
from ....topology.explain.drops import fix_for_existing_pair
from ..observe.attachment import Attachment
from ..observe.measurements import Measurements
from ..observe.observation import Direction
from .loss_reason import Loss, LossReason


def explain_agent_drop(measured: Measurements) -> Loss:
    """Explain why the agent on the sender's host drops the traced packets.

    Returns:
        A SENDER_AGENT_DROPS loss. Its `detail` is the first explanation that applies, or empty if none does. It has a `fix` only if the
        explanation is certain.
    """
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


def _agent_drop(detail: str, fix: str = "") -> Loss:
    """Build a loss for packets that the sender's agent drops, with the specific cause (`detail`) and its remedy, if known."""
    return Loss(LossReason.SENDER_AGENT_DROPS, detail=detail, fix=fix)


def _attach_contradicting_simulation(measured: Measurements, loss: Loss) -> Loss:
    """Attach the simulation result to the loss if the virtual topology should deliver the dropped packets.

    The report then says that the agent disagrees with the topology. That is claimed only on the forward path, and only if the simulation
    did not have to assume a protocol or port. Otherwise the loss is returned unchanged.
    """
    simulation = measured.expected
    is_contradicted = simulation.reaches and not simulation.traffic.is_assumed and measured.is_forward
    return replace(loss, expected=simulation) if is_contradicted else loss


def _explain_by_topology(measured: Measurements) -> Loss | None:
    """Return a loss with the simulation's explanation if the virtual topology blocks the traffic in this direction, else None."""
    simulation = measured.expected
    stopped_direction = Direction.RETURN if simulation.loses_reply else Direction.FORWARD
    if simulation.explanation is None or stopped_direction is not measured.direction:
        return None
    return replace(_agent_drop(simulation.explanation.text, simulation.explanation.fix), expected=simulation)


def _explain_by_mm_trace(measured: Measurements) -> Loss | None:
    """Return a loss with the drop reason that the agent's tracer (mm-trace) logged, or None if it logged none."""
    results = measured.mm_trace_results
    if not results.drop_reason:
        return None
    return _attach_contradicting_simulation(measured, _agent_drop(results.drop_reason, results.fix))


def find_disabled_vm(measured: Measurements) -> Attachment | None:
    """Return the sender, or else the receiver, if it is a VM whose port is administratively down; None if neither is."""
    for attachment in (measured.sender, measured.receiver):
        if attachment.endpoint["admin_up"] is False and not attachment.is_external:
            return attachment
    return None


def _explain_by_disabled_port(measured: Measurements) -> Loss | None:
    """Return a loss if the port of either VM is administratively down, else None."""
    vm = find_disabled_vm(measured)
    if vm is None:
        return None
    port = Command.of(vm.endpoint["port"])
    fix = advice(
        t"Unless it was disabled on purpose, enable the port. If Neutron has it disabled, run `openstack port set --enable {port}`, "
        t"otherwise `midonet-cli -e port {port} set state up` on an API host."
    )
    return _agent_drop(f"the port of {vm.name} is administratively down", fix)


def _explain_by_missing_tunnel_zone(measured: Measurements) -> Loss | None:
    """Return a loss if the traffic needs a tunnel but one of the two hosts is in no tunnel zone, else None.

    The suggested command has the placeholders ZONE and ADDRESS where the right value is ambiguous.
    """
    members = measured.context.topology.zone_members.known
    if measured.is_same_host or not members:
        return None
    zones = {member.zone_id for member in members}
    zone = zones.pop() if len(zones) == 1 else "ZONE"
    for attachment in (measured.receiver, measured.sender):
        host = attachment.host_label
        host_id = attachment.endpoint["host_id"]
        if host_id and not attachment.tunnel_addresses:
            address = _guess_tunnel_address(attachment, {member.address for member in members}) or "ADDRESS"
            fix = advice(
                t"Add {host} to the tunnel zone, with the address that its peers reach: "
                t"`midonet-cli -e tunnel-zone {zone} add member host {host_id} address {address}` on "
                t"an API host."
            )
            return _agent_drop(f"{host} is in no tunnel zone", fix)
    return None


def _guess_tunnel_address(attachment: Attachment, peer_addresses: set[str | None]) -> str | None:
    """Return the host's address that shares a subnet with another host's tunnel address, or None unless there is exactly one."""
    host_addresses = attachment.facts.get("addresses") if attachment.facts else None
    networks = {entry["address"]: ip.subnet(entry["address"], entry["prefix_length"]) for entry in host_addresses or ()}
    candidates = [address for address, network in networks.items() if any(ip.is_in_network(network, peer) for peer in peer_addresses)]
    return candidates[0] if len(candidates) == 1 else None


def _explain_by_foreign_mac(measured: Measurements) -> Loss | None:
    """Return a loss if the sender uses a source MAC address other than its port's, else None.

    The fix, an allowed address pair, is offered only for a port with filters, since other ports have no anti-spoofing rules.
    """
    sender = measured.sender
    mac = measured.unexpected_mac("from_mac", sender)
    if not mac:
        return None
    address = next(iter(sender.endpoint["addresses"]), "ADDRESS")
    options = Command.of("--allowed-address", f"ip-address={address},mac-address={mac}", sender.endpoint["port"])
    add_pair = advice(t"Give {sender.name} the MAC address of its port, or allow the other one: `openstack port set {options}`.")
    fix = fix_for_existing_pair(measured.context.topology, sender.endpoint["port"], address) or add_pair
    text = f"probably because it sends from the MAC address {mac}, which does not belong to its port"
    return _agent_drop(text, fix if sender.endpoint["filtered"] else "")


def _explain_by_unknown_router_mac(measured: Measurements) -> Loss | None:
    """Return a loss if a VM sends routed packets to a MAC address that no router port has, else None."""
    if measured.is_bridged or measured.sender.is_external:
        return None
    destination_macs = set(filter(None, measured.macs_in_frames("to_mac")))
    if destination_macs <= {measured.receiver.endpoint["mac"]}:  # unknown, or addressed to the receiver rather than to a router
        return None
    if destination_macs.isdisjoint(port.mac for port in measured.context.topology.ports.values()):
        return _agent_drop(
            f"probably because {measured.sender.name} sends them to the MAC address {min(destination_macs)}, which no router port has; "
            "check its ARP entry for the gateway"
        )
    return None
