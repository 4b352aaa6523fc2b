# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a tap or uplink, and the packets that it drops."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ...network.packet import TCP
from ...network.service import PROTOCOL_NAMES
from ..observe.attachment import FROM_VM, TO_VM, Attachment
from ..observe.flows import MIN_COUNTED_PACKETS, MIN_LOSS_SHARE, MIN_PING_LOSS_SHARE, count_packets, largest_frame_size
from ..observe.measurements import Measurements
from ..observe.observation import API, DATAPATH, FLOWS, LIBVIRT, LINKS
from ..phrases import Text, phrase
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, missed, passed, suspected, unchecked

_ETHERNET_OVERHEAD = 18  # bytes of a frame that the MTU does not count, with a VLAN tag


class _DropEvidence(Struct, frozen=True):
    """Evidence that a tap drops the packets."""

    detail: Text = ""
    proven: bool = False


def check_sender_tap(measured: Measurements) -> HopResult:
    return check_tap(measured, measured.sender)


def check_receiver_tap(measured: Measurements) -> HopResult:
    return check_tap(measured, measured.receiver)


def find_receiver_fault(measured: Measurements) -> HopResult | None:
    """The hop at the receiving VM's tap, if that is broken; else None. The sender's agent then has nowhere to send the packets."""
    hop = check_receiver_tap(measured)
    return hop if hop.loss and not measured.receiver.outside else None


def find_vm_down(measured: Measurements, attachment: Attachment) -> HopResult | None:
    """The hop at a guest that, by libvirt, can neither send nor receive; else None. A short pause may be over by now."""
    vm_state = attachment.vm_state
    if vm_state is None or vm_state.owner is None:
        return None
    reason = LossReason.VM_BROKEN if vm_state.owner == "operator" else LossReason.VM_IDLE
    loss = Loss(reason, at_receiver=attachment is measured.receiver, detail=vm_state.text, fix=vm_state.remedy)
    return missed(measured, attachment, phrase("hop.vm", tap=attachment.interface), LIBVIRT, loss)


def check_tap(measured: Measurements, attachment: Attachment) -> HopResult:
    """Whether a tap or uplink is bound, up, and in the datapath."""
    if vm_hop := find_vm_down(measured, attachment):
        return vm_hop
    hop = _check_bound_up_and_plugged(measured, attachment)
    if hop.loss is None:
        return hop
    reason = LossReason.UPLINK_DOWN if attachment.outside else hop.loss.reason
    return replace(hop, loss=Loss(reason, at_receiver=attachment is measured.receiver))


def _check_bound_up_and_plugged(measured: Measurements, attachment: Attachment) -> HopResult:
    """Whether a port is bound, and its interface exists, is up and is in the datapath."""
    if not attachment.endpoint["host_id"]:
        return missed(measured, attachment, phrase("hop.binding", vm=attachment.name), API, Loss(LossReason.PORT_UNBOUND))
    if attachment.links is None:
        if attachment.endpoint["alive"] and attachment.endpoint["active"] is False:
            return missed(measured, attachment, phrase("hop.plugged", tap=attachment.interface), API, Loss(LossReason.PORT_INACTIVE))
        return unchecked(measured, attachment, attachment.interface, LINKS, attachment.why_unknown("links"))
    if attachment.link is None:
        return missed(measured, attachment, attachment.interface, LINKS, Loss(LossReason.TAP_MISSING))
    if False in (attachment.link["admin_up"], attachment.link["carrier"]):
        return missed(measured, attachment, attachment.interface, LINKS, Loss(LossReason.TAP_DOWN))
    is_up, plugged = passed(measured, attachment, attachment.interface, LINKS), _check_datapath_port(measured, attachment)
    return HopResult(is_up.observations + plugged.observations, plugged.loss)


def _check_datapath_port(measured: Measurements, attachment: Attachment) -> HopResult:
    """Whether an interface is a port of the datapath."""
    component = phrase("hop.plugged", tap=attachment.interface)
    datapath = attachment.facts and attachment.facts["datapath"]
    if not datapath or (datapath["exists"] and datapath["ports"] is None):
        return unchecked(measured, attachment, component, DATAPATH, attachment.why_unknown("datapath"))
    if attachment.port is None:
        return missed(measured, attachment, component, DATAPATH, Loss(LossReason.TAP_NOT_IN_DATAPATH))
    return passed(measured, attachment, component, DATAPATH)


def missed_at_tap(measured: Measurements, attachment: Attachment, loss: Loss, packets: int | None = None) -> HopResult:
    """The hop for packets that do not get through a tap."""
    return missed(measured, attachment, phrase("hop.through", tap=attachment.interface), FLOWS, loss, packets)


def check_ingress_filter(measured: Measurements, all_missing: bool) -> HopResult:
    """Whether a rule or queue of the sender's tap drops the packets. `all_missing`: none of them was seen beyond it."""
    attachment = measured.sender
    rule = _find_tap_rule(measured, attachment, "ingress")
    # A rule that drops them all cannot be the reason while some get through.
    drops = _choose_drop_evidence(replace(rule, proven=rule.proven and all_missing), _ingress_drop_evidence(measured))
    return _loss_or_caveat(measured, attachment, drops, LossReason.SENDER_TAP_DROPS)


def check_egress_filter(measured: Measurements, all_missing: bool) -> HopResult:
    """Whether a rule or queue of the receiver's tap drops the packets. `all_missing`: none of them was seen beyond it."""
    attachment = measured.receiver
    drops = _choose_drop_evidence(_find_tap_rule(measured, attachment, "egress"), _egress_drop_evidence(measured, all_missing))
    return _loss_or_caveat(measured, attachment, drops, LossReason.RECEIVER_TAP_DROPS)


def _choose_drop_evidence(rule: _DropEvidence, counted: _DropEvidence) -> _DropEvidence:
    """The better evidence: a rule that certainly drops, else the drop counters, else a rule that may drop."""
    return counted if counted.detail and not rule.proven else rule


def _loss_or_caveat(measured: Measurements, attachment: Attachment, drops: _DropEvidence, reason: LossReason) -> HopResult:
    """A loss if the drops are proven, a caveat if they are only possible."""
    if drops.proven:
        return missed_at_tap(measured, attachment, Loss(reason, detail=drops.detail))
    return _suspect_tap(attachment, drops.detail) if drops.detail else NOT_APPLICABLE


def _suspect_tap(attachment: Attachment, detail: Text) -> HopResult:
    return suspected(phrase("trace_answer.maybe_tap", tap=attachment.interface, x=attachment.host_label, reason=detail))


def _find_tap_rule(measured: Measurements, attachment: Attachment, hook: str) -> _DropEvidence:
    """The nftables rule at a hook of the tap that may drop the packets."""
    firewall = attachment.facts and attachment.facts["firewall"]
    link_rule = measured.context.link_rule
    if not firewall or link_rule is None:
        return _DropEvidence()
    packet = {
        "link": attachment.interface,
        "source": _address_at(measured, measured.sender, attachment),
        "destination": _address_at(measured, measured.receiver, attachment),
        "port": measured.service.port if measured.is_forward else None,
    }
    protocols = [name for number, name in PROTOCOL_NAMES.items() if measured.protocols & {number, None}]
    matches = [link_rule(firewall, hook, {**packet, "protocol": protocol}) for protocol in protocols]
    first_rule = next((rule for rule, _certain in matches if rule), None)
    if first_rule is None:
        return _DropEvidence()
    return _DropEvidence(phrase("drop.rule", rule=first_rule), proven=all(certain for _rule, certain in matches))


def _address_at(measured: Measurements, owner: Attachment, tap: Attachment) -> str:
    """The address that an endpoint (`owner`) has in the packets on a tap or uplink; empty if NAT or several addresses leave it open."""
    if owner is tap or owner.outside or measured.is_bridged:
        return _sole_address(owner.endpoint["addresses"])
    return _sole_address(owner.endpoint["floating"]) if tap.outside else ""


def _sole_address(addresses: list[str]) -> str:
    """The address if there is exactly one; else empty."""
    return addresses[0] if len(addresses) == 1 else ""


def _ingress_drop_evidence(measured: Measurements) -> _DropEvidence:
    """What the drop counters of the sender's tap say about packets from the VM."""
    attachment = measured.sender
    if attachment.counters is None:
        return _DropEvidence()
    # clsact counts both directions together. No more came in than is missing from the flows.
    not_in_flows = attachment.tap_count_minus_flows(FROM_VM)
    dropped = min(attachment.counters["dropped_in"] + attachment.counters["filtered"], not_in_flows)
    return _evidence_from_drop_count(measured, dropped, not_in_flows + measured.sent_packets)


def _egress_drop_evidence(measured: Measurements, all_missing: bool) -> _DropEvidence:
    """What the drop counter of the receiver's tap says about packets to the VM."""
    counters = measured.receiver.counters
    if counters is None:
        return _DropEvidence()
    dropped = counters["dropped_out"]
    drops = _evidence_from_drop_count(measured, dropped, dropped + counters[TO_VM])
    could_be_all_of_ours = all_missing and 0 < measured.arrived_packets <= dropped
    return replace(drops, proven=True) if drops.detail and could_be_all_of_ours else drops


def _evidence_from_drop_count(measured: Measurements, dropped: int, offered: int) -> _DropEvidence:
    """Rate a tap's drop count: no evidence if tiny next to the traced packets, proof if a large share of `offered`, else a suspicion."""
    if dropped < max(MIN_COUNTED_PACKETS, MIN_PING_LOSS_SHARE * measured.sent_packets):
        return _DropEvidence()
    return _DropEvidence(phrase("drop.counted", n=dropped, total=offered), dropped >= MIN_LOSS_SHARE * offered)


def count_undelivered(measured: Measurements) -> int:
    """How many packets flows sent to the receiver's tap that the tap did not count; 0 if they are few beside the traced ones."""
    if measured.receiver.outside or not measured.arrived_flows:
        return 0
    undelivered = -measured.receiver.tap_count_minus_flows(TO_VM)
    return undelivered if undelivered >= max(MIN_COUNTED_PACKETS, MIN_LOSS_SHARE * measured.arrived_packets) else 0


def describe_undelivered(measured: Measurements) -> Text:
    """The words for count_undelivered(), as the detail of a loss."""
    return phrase("drop.counted", n=count_undelivered(measured), total=measured.receiver.tap_packets_in_flows(TO_VM))


def check_delivery(measured: Measurements, answered: bool) -> HopResult:
    """Whether the packets that flows send to the receiver's tap get through it. `answered`: replies to them were seen."""
    receiver = measured.receiver
    if receiver.port is None:
        return NOT_APPLICABLE
    offered = count_packets(receiver.flows_to_tap(measured.arrived_flows))
    by_counter, packets_passed = _compare_tap_counter(measured, offered, answered)
    by_filter = check_egress_filter(measured, all_missing=not answered) if offered or measured.is_same_host else NOT_APPLICABLE
    caveats = by_counter.caveats + by_filter.caveats
    loss = by_filter.loss or by_counter.loss
    if (by_counter.loss or not answered) and _exceeds_tap_mtu(measured):
        loss = Loss(LossReason.TAP_MTU_EXCEEDED, mtu=receiver.mtu_of(receiver.interface))
    if loss is None:
        return HopResult(caveats=caveats)
    return replace(missed_at_tap(measured, receiver, loss, packets_passed), caveats=caveats)


def _compare_tap_counter(measured: Measurements, offered: int, answered: bool) -> tuple[HopResult, int | None]:
    """Compare the counter of the receiver's tap with the traced packets that flows `offered` to it.

    Returns the result, and how many of these packets can have passed the tap. The tap also counts other traffic.
    """
    receiver, dropped = measured.receiver, HopResult(loss=Loss(LossReason.RECEIVER_TAP_DROPS))
    if receiver.counters is None:
        return NOT_APPLICABLE, None
    counted = receiver.counters[TO_VM]
    # The network card of an uplink may update its counters only every two seconds.
    lowest_normal_share = 0.5 if receiver.outside else 1 - MIN_LOSS_SHARE
    if counted <= min(offered - MIN_COUNTED_PACKETS, offered * lowest_normal_share):
        return dropped, counted
    undelivered = count_undelivered(measured)
    if not undelivered:
        return NOT_APPLICABLE, counted
    # A busy tap shows only that some packets are missing. They are ours if the replies are missing too, or if the number fits.
    packets_passed = max(0, offered - undelivered)
    if measured.is_forward:
        return (NOT_APPLICABLE if answered else dropped), packets_passed
    number_fits = undelivered <= offered + MIN_COUNTED_PACKETS
    return (dropped if number_fits else _suspect_tap(receiver, describe_undelivered(measured))), packets_passed


def _exceeds_tap_mtu(measured: Measurements) -> bool:
    """Whether the sender's frames are too large for the receiver's tap."""
    mtu = measured.receiver.mtu_of(measured.receiver.interface)
    # With segmentation offload, TCP packets may exceed the MTU.
    largest = largest_frame_size(flow for flow in measured.sent_flows if flow["protocol"] not in (None, TCP))
    return mtu > 0 and largest > mtu + _ETHERNET_OVERHEAD
