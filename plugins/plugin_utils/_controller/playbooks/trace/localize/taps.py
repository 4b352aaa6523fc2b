# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the state of a tap or uplink, and whether it drops packets."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ....network.packet import TCP
from ....network.service import PROTOCOL_NAMES
from ....texts.shell import advice
from ..observe.attachment import FROM_VM, TO_VM, Attachment
from ..observe.flows import MIN_COUNTED_PACKETS, MIN_LOSS_SHARE, MIN_PING_LOSS_SHARE, count_packets, largest_frame_size
from ..observe.measurements import Measurements
from ..observe.observation import API, DATAPATH, FLOWS, LIBVIRT, LINKS
from .loss_reason import Loss, LossReason
from .trace import NOT_APPLICABLE, HopResult, missed, passed, suspected, unchecked

_ETHERNET_OVERHEAD = 18  # bytes of a frame that the MTU does not count, with a VLAN tag


class _DropEvidence(Struct, frozen=True):
    """Evidence that a tap drops the traced packets. An empty `detail` means that there is no evidence."""

    detail: str = ""
    proven: bool = False

    @property
    def exists(self) -> bool:
        """Whether anything at all suggests that the tap drops the packets."""
        return bool(self.detail)


_NO_EVIDENCE = _DropEvidence()


def check_sender_tap(measured: Measurements) -> HopResult:
    """Check that the sender's tap or uplink is bound, up and in the datapath."""
    return check_tap(measured, measured.sender)


def check_receiver_tap(measured: Measurements) -> HopResult:
    """Check that the receiver's tap or uplink is bound, up and in the datapath."""
    return check_tap(measured, measured.receiver)


def find_receiver_fault(measured: Measurements) -> HopResult | None:
    """Return the failed hop if the receiving VM or its tap is down; None if no fault is found or the receiver is an uplink.

    Such a fault also explains drops on the sender's host, whose agent then has nowhere to send the packets.
    """
    hop = check_receiver_tap(measured)
    return hop if hop.loss and not measured.receiver.is_external else None


def find_vm_down(measured: Measurements, attachment: Attachment) -> HopResult | None:
    """Return a failed hop if libvirt shows that the attachment's VM can neither send nor receive, else None.

    A state in which nobody has to act (it has no `owner`) is ignored: a short pause, for example, may be over by now. That does not
    apply to a possible outage, or an unexplained stop. The VM counts as broken if the operator has to act, and otherwise as idle.
    """
    vm_state = attachment.vm_state
    if vm_state is None or (vm_state.owner is None and not vm_state.may_be_outage and vm_state.condition != "unexplained"):
        return None
    reason = LossReason.VM_BROKEN if vm_state.owner == "operator" else LossReason.VM_IDLE
    loss = Loss(reason, at_receiver=attachment is measured.receiver, detail=vm_state.text, fix=vm_state.remedy)
    return missed(measured, attachment, f"the VM on {attachment.interface}", LIBVIRT, loss)


def check_tap(measured: Measurements, attachment: Attachment) -> HopResult:
    """Check that a tap or uplink is bound, up and in the datapath, and that the VM behind a tap is not down.

    Args:
        attachment: The sender or the receiver of `measured`.

    Returns:
        The observations, with a loss if a check failed. Every fault of an uplink is reported as UPLINK_DOWN.
    """
    if vm_hop := find_vm_down(measured, attachment):
        return vm_hop
    hop = _check_bound_up_and_plugged(measured, attachment)
    if hop.loss is None:
        return hop
    reason = LossReason.UPLINK_DOWN if attachment.is_external else hop.loss.reason
    return replace(hop, loss=Loss(reason, at_receiver=attachment is measured.receiver))


def _check_bound_up_and_plugged(measured: Measurements, attachment: Attachment) -> HopResult:
    """Check that a port is bound to a host, and that its interface exists, is up and is in the datapath.

    If the host's interfaces are unknown, the port's "active" flag in MidoNet is used instead, provided that the agent is alive.
    """
    if not attachment.endpoint["host_id"]:
        return missed(measured, attachment, f"binding of {attachment.name}", API, Loss(LossReason.PORT_UNBOUND))
    if attachment.links is None:
        if attachment.endpoint["alive"] and attachment.endpoint["active"] is False:
            return missed(measured, attachment, f"{attachment.interface} in the datapath", API, Loss(LossReason.PORT_INACTIVE))
        return unchecked(measured, attachment, attachment.interface, LINKS, attachment.why_unknown("links"))
    if attachment.link is None:
        return missed(measured, attachment, attachment.interface, LINKS, Loss(LossReason.TAP_MISSING))
    if False in (attachment.link["admin_up"], attachment.link["carrier"]):  # None means unknown
        return missed(measured, attachment, attachment.interface, LINKS, Loss(LossReason.TAP_DOWN))
    link_hop = passed(measured, attachment, attachment.interface, LINKS)
    datapath_hop = _check_datapath_port(measured, attachment)
    return HopResult(link_hop.observations + datapath_hop.observations, datapath_hop.loss)


def _check_datapath_port(measured: Measurements, attachment: Attachment) -> HopResult:
    """Check that the tap or uplink is a port of the kernel datapath; leave the hop unchecked if the ports are unknown."""
    component = f"{attachment.interface} in the datapath"
    datapath = attachment.facts["datapath"] if attachment.facts else None
    if not datapath or (datapath["exists"] and datapath["ports"] is None):
        return unchecked(measured, attachment, component, DATAPATH, attachment.why_unknown("datapath"))
    if attachment.datapath_port is None:  # also if the host has no datapath at all
        return missed(measured, attachment, component, DATAPATH, Loss(LossReason.TAP_NOT_IN_DATAPATH))
    return passed(measured, attachment, component, DATAPATH)


def missed_at_tap(measured: Measurements, attachment: Attachment, loss: Loss, packets: int | None = None) -> HopResult:
    """Build the failed hop for packets that do not get through a tap; `packets` is how many did, if that is known."""
    return missed(measured, attachment, f"through {attachment.interface}", FLOWS, loss, packets)


def check_ingress_filter(measured: Measurements, all_missing: bool) -> HopResult:
    """Check whether an nftables rule or a qdisc on the sender's tap drops the packets from the VM.

    Args:
        all_missing: None of the traced packets was seen beyond the tap.

    Returns:
        A hop with a loss if drops are proven, with a caveat if they are possible, and otherwise NOT_APPLICABLE.
    """
    attachment = measured.sender
    rule = _find_tap_rule(measured, attachment, "ingress")
    # A rule that drops every packet cannot be the reason while some get through.
    drops = _choose_drop_evidence(replace(rule, proven=rule.proven and all_missing), _ingress_drop_evidence(measured))
    return _loss_or_caveat(measured, attachment, drops, LossReason.SENDER_TAP_DROPS)


def check_egress_filter(measured: Measurements, all_missing: bool) -> HopResult:
    """Check whether an nftables rule or a queue on the receiver's tap drops the packets to the VM.

    Args:
        all_missing: None of the traced packets was seen beyond the tap.

    Returns:
        A hop with a loss if drops are proven, with a caveat if they are possible, and otherwise NOT_APPLICABLE.
    """
    attachment = measured.receiver
    drops = _choose_drop_evidence(_find_tap_rule(measured, attachment, "egress"), _egress_drop_evidence(measured, all_missing))
    return _loss_or_caveat(measured, attachment, drops, LossReason.RECEIVER_TAP_DROPS)


def _choose_drop_evidence(from_rule: _DropEvidence, from_counters: _DropEvidence) -> _DropEvidence:
    """Return the stronger evidence: a firewall rule that certainly drops, else the drop counters, else a rule that may drop."""
    return from_counters if from_counters.exists and not from_rule.proven else from_rule


def _loss_or_caveat(measured: Measurements, attachment: Attachment, drops: _DropEvidence, reason: LossReason) -> HopResult:
    """Turn evidence of drops on a tap into a hop result: a loss if proven, a caveat if possible, else NOT_APPLICABLE."""
    if drops.proven:
        return missed_at_tap(measured, attachment, Loss(reason, detail=drops.detail))
    return _possible_tap_drops(attachment, drops.detail) if drops.exists else NOT_APPLICABLE


def _possible_tap_drops(attachment: Attachment, detail: str) -> HopResult:
    """Build a hop result that only warns that the tap may drop packets, quoting `detail` as the evidence."""
    return suspected(f"{attachment.interface} on {attachment.host_label} may be dropping them: {detail}.")


def _find_tap_rule(measured: Measurements, attachment: Attachment, hook: str) -> _DropEvidence:
    """Find an nftables rule on a tap that may drop the traced packets.

    Args:
        hook: "ingress" or "egress".

    Returns:
        Evidence that names the first such rule, or _NO_EVIDENCE. It is proven only if every protocol that the traffic may use is certain
        to be dropped.
    """
    firewall = attachment.facts["firewall"] if attachment.facts else None
    find_dropping_rule = measured.context.link_rule
    if not firewall or find_dropping_rule is None:
        return _NO_EVIDENCE
    packet = {
        "link": attachment.interface,
        "source": _address_seen_on_tap(measured, measured.sender, attachment),
        "destination": _address_seen_on_tap(measured, measured.receiver, attachment),
        "port": measured.service.port if measured.is_forward else None,
    }
    # None among the measured protocols means that the traffic may use any.
    protocols = [name for number, name in PROTOCOL_NAMES.items() if measured.protocols & {number, None}]
    matches = [find_dropping_rule(firewall, hook, {**packet, "protocol": protocol}) for protocol in protocols]
    first_rule = next((rule for rule, _certain in matches if rule), None)
    if first_rule is None:
        return _NO_EVIDENCE
    return _DropEvidence(advice(t"nftables has `{first_rule:verbatim}`"), proven=all(certain for _rule, certain in matches))


def _address_seen_on_tap(measured: Measurements, address_owner: Attachment, tap: Attachment) -> str:
    """Return the IP address that `address_owner` (the sender or the receiver) has in the packets that pass `tap`, which may be an uplink.

    On an uplink, a VM appears with its floating IP. The result is empty if NAT or multiple addresses make the address uncertain.
    """
    is_untranslated = address_owner is tap or address_owner.is_external or measured.is_bridged
    if is_untranslated:
        return _sole_address(address_owner.endpoint["addresses"])
    return _sole_address(address_owner.endpoint["floating"]) if tap.is_external else ""


def _sole_address(addresses: list[str]) -> str:
    """Return the address if there is exactly one, else an empty string."""
    return addresses[0] if len(addresses) == 1 else ""


def _ingress_drop_evidence(measured: Measurements) -> _DropEvidence:
    """Return the evidence in the qdisc counters of the sender's tap that packets from the VM are dropped."""
    attachment = measured.sender
    if attachment.counters is None:
        return _NO_EVIDENCE
    # The clsact qdisc ("filtered") counts drops in both directions, so cap the sum at the number of packets missing from the flows.
    not_in_flows = attachment.tap_count_minus_flows(FROM_VM)
    dropped = min(attachment.counters["dropped_in"] + attachment.counters["filtered"], not_in_flows)
    return _evidence_from_drop_count(measured, dropped, not_in_flows + measured.sent_packets)


def _egress_drop_evidence(measured: Measurements, all_missing: bool) -> _DropEvidence:
    """Return the evidence in the drop counter of the receiver's tap that packets to the VM are dropped.

    Args:
        all_missing: None of the traced packets was seen beyond the tap. Drops that are numerous enough to cover all of them then count as
            proof, even on a busy tap.
    """
    counters = measured.receiver.counters
    if counters is None:
        return _NO_EVIDENCE
    dropped = counters["dropped_out"]
    drops = _evidence_from_drop_count(measured, dropped, dropped + counters[TO_VM])
    covers_all_traced_packets = all_missing and 0 < measured.arrived_packets <= dropped
    return replace(drops, proven=True) if drops.exists and covers_all_traced_packets else drops


def _evidence_from_drop_count(measured: Measurements, dropped: int, offered: int) -> _DropEvidence:
    """Rate how strongly a tap's drop counter suggests that the traced packets are dropped.

    A count that is tiny compared with the traced traffic is no evidence. A large share of the `offered` packets, which were handed to the
    tap, is proof. Anything in between is unproven evidence.
    """
    if dropped < max(MIN_COUNTED_PACKETS, MIN_PING_LOSS_SHARE * measured.sent_packets):
        return _NO_EVIDENCE
    return _DropEvidence(f"it dropped {dropped:,} of {offered:,} packets", proven=dropped >= MIN_LOSS_SHARE * offered)


def count_undelivered(measured: Measurements) -> int:
    """Count the packets that flows output to the receiver's tap but that the tap did not pass to the VM.

    Returns:
        The count over all traffic to the VM. It is 0 for an uplink, if no traced packets arrived, or if it is small compared with them.
    """
    if measured.receiver.is_external or not measured.arrived_flows:
        return 0
    undelivered = -measured.receiver.tap_count_minus_flows(TO_VM)
    return undelivered if undelivered >= max(MIN_COUNTED_PACKETS, MIN_LOSS_SHARE * measured.arrived_packets) else 0


def describe_undelivered(measured: Measurements) -> str:
    """Describe how many of the packets for the receiver's tap were not passed to the VM, as the `detail` of a loss."""
    total = measured.receiver.tap_packets_in_flows(TO_VM)
    return f"it dropped {count_undelivered(measured):,} of {total:,} packets"


def check_delivery(measured: Measurements, answered: bool) -> HopResult:
    """Check that the packets which flows output to the receiver's tap get through it, using its counter, filters and MTU.

    Args:
        answered: False if the packets are requests and no replies were seen, which makes drops more likely.

    Returns:
        A failed hop if the tap drops the packets. Otherwise a result with no observations, but possibly with caveats.
    """
    receiver = measured.receiver
    if receiver.datapath_port is None:
        return NOT_APPLICABLE
    offered = count_packets(receiver.flows_to_tap(measured.arrived_flows))
    by_counter, packets_passed = _compare_tap_counter(measured, offered, answered)
    packets_may_reach_tap = bool(offered) or measured.is_same_host
    by_filter = check_egress_filter(measured, all_missing=not answered) if packets_may_reach_tap else NOT_APPLICABLE
    caveats = by_counter.caveats + by_filter.caveats
    loss = by_filter.loss or by_counter.loss
    packets_seem_lost = by_counter.loss is not None or not answered
    if packets_seem_lost and _exceeds_tap_mtu(measured):  # the most specific explanation, so it overrides the others
        loss = Loss(LossReason.TAP_MTU_EXCEEDED, mtu=receiver.mtu_of(receiver.interface))
    if loss is None:
        return HopResult(caveats=caveats)
    return replace(missed_at_tap(measured, receiver, loss, packets_passed), caveats=caveats)


def _compare_tap_counter(measured: Measurements, offered: int, answered: bool) -> tuple[HopResult, int | None]:
    """Detect drops by comparing the packet counter of the receiver's tap with the flows that output to the tap.

    Args:
        offered: The number of traced packets that flows output to the tap.
        answered: False if the traced packets are requests and no replies were seen.

    Returns:
        The hop result, and how many traced packets can have passed the tap (None without counters). The number is not exact, because the
        tap also counts other traffic.
    """
    receiver = measured.receiver
    tap_drops = HopResult(loss=Loss(LossReason.RECEIVER_TAP_DROPS))
    if receiver.counters is None:
        return NOT_APPLICABLE, None
    counted = receiver.counters[TO_VM]
    # The network card of an uplink may update its counters only every two seconds.
    lowest_normal_share = 0.5 if receiver.is_external else 1 - MIN_LOSS_SHARE
    if counted <= min(offered - MIN_COUNTED_PACKETS, offered * lowest_normal_share):
        return tap_drops, counted
    undelivered = count_undelivered(measured)
    if not undelivered:
        return NOT_APPLICABLE, counted
    # A busy tap shows only that some packets are missing. They are taken to be the traced requests if those got no reply,
    # or the traced replies if hardly more packets are missing than replies were offered.
    packets_passed = max(0, offered - undelivered)
    if measured.is_forward:
        return (NOT_APPLICABLE if answered else tap_drops), packets_passed
    if undelivered <= offered + MIN_COUNTED_PACKETS:
        return tap_drops, packets_passed
    return _possible_tap_drops(receiver, describe_undelivered(measured)), packets_passed


def _exceeds_tap_mtu(measured: Measurements) -> bool:
    """Return whether the sender's frames are too large for the MTU of the receiver's tap; False if the MTU is unknown."""
    mtu = measured.receiver.mtu_of(measured.receiver.interface)
    # With segmentation offload, TCP packets may exceed the MTU.
    largest = largest_frame_size(flow for flow in measured.sent_flows if flow["protocol"] not in (None, TCP))
    return mtu > 0 and largest > mtu + _ETHERNET_OVERHEAD
