# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide the outcome of a trace from its Localization, which may be based on counters or on captures."""

from __future__ import annotations

from msgspec.structs import replace

from ..localize.localization import Delivered, Localization, Lost
from ..localize.loss_reason import MTU_CHECKS, SENDER_SILENT, TUNNEL_CHECKS, LossReason
from ..observe.observation import ends_on_forward_path, unchecked_observations
from .loss import describe_loss
from .result import TraceResult, unknown_result


def conclude(localization: Localization) -> TraceResult:
    """Build a trace's result from the measurements alone, before they are compared with the virtual topology."""
    if isinstance(localization, Lost):
        result = _conclude_loss(localization)
    elif isinstance(localization, Delivered):
        result = _conclude_delivery(localization)
    else:
        result = unknown_result(localization.why, localization.observations)
    if localization.only_service is not None:
        result = replace(result, answer=f"Other traffic gets through, but {localization.only_service} does not. {result.answer}")
    for further_fault in localization.further_faults:
        result = result.with_second_fault(conclude(further_fault))
    return result


def _conclude_loss(lost: Lost) -> TraceResult:
    """Build the result for lost packets: "broken", or "unknown" if only a reply is missing that the protocol does not require."""
    result = describe_loss(lost)
    if lost.only_new_connections:
        return replace(result, answer=f"Established connections work, but new ones do not. {result.answer}")
    if lost.may_be_one_way:
        return replace(result.with_sentence("That is normal if this traffic only goes one way."), outcome="unknown")
    return result


def _conclude_delivery(delivered: Delivered) -> TraceResult:
    """Build the result when no loss was seen: "works" if every hop was checked and there is no caveat, otherwise "unknown"."""
    if unchecked_observations(delivered.observations):
        return _conclude_partly_checked(delivered)
    sender, receiver = delivered.forward.measured.sender, delivered.forward.measured.receiver
    if delivered.caveats:
        answer = f"Some packets get from {sender.name} to {receiver.name} and back, but possibly not all."
        return unknown_result(" ".join([answer, *delivered.caveats]), delivered.observations)
    return TraceResult(
        outcome="works",
        answer=_describe_delivery(delivered),
        observations=delivered.observations,
        hosts=tuple(dict.fromkeys(observation.host for observation in delivered.observations)),
        # If the tunnel works and no ping between the hosts does, the network only filters pings.
        checks=tuple(check for check in TUNNEL_CHECKS + MTU_CHECKS if check != "underlay.ping.peer"),
    )


def _describe_delivery(delivered: Delivered) -> str:
    sender, receiver = delivered.forward.measured.sender, delivered.forward.measured.receiver
    last_seen_at = delivered.back.measured.receiver
    if sender.is_external:
        return (
            f"Packets from {sender.name} reach {receiver.name}, and the replies leave the cloud through {last_seen_at.interface} of "
            f"{last_seen_at.host_label}. If they don't arrive, they are lost outside the cloud; start at the upstream router."
        )
    match delivered.evidence:
        case "own_traffic":
            return (
                f"Packets get from {sender.name} to {receiver.name} and back. "
                f"If {sender.name} still sees no replies, check its own firewall."
            )
        case "busy_tap":
            return (
                f"Packets get from {sender.name} to {receiver.name} and back as far as {last_seen_at.interface} on "
                f"{last_seen_at.host_label}, which also carries other traffic. "
                f"If {sender.name} still sees no replies, check for a filter on that tap (-e midonet_capture=true), then its own firewall."
            )
        case "with_probes":
            return (
                f"Packets get from {sender.name} to {receiver.name} and back. This includes probes; "
                "if your own traffic still fails, check the firewalls inside the VMs, or trace it without probes."
            )
        case "only_probes":
            return (
                f"Packets get from {sender.name} to {receiver.name} and back, but only probes were seen. "
                f"If {sender.name} was sending traffic of its own, that never left the VM; check its firewall and routes."
            )


def _conclude_partly_checked(delivered: Delivered) -> TraceResult:
    """Build the "unknown" result for a path on which no loss was seen, but some hops could not be checked.

    If the tunnel is unchecked because a host's flows are missing, firewall findings on either host may still explain a fault.
    """
    measured, observations = delivered.forward.measured, delivered.observations
    unchecked = unchecked_observations(observations)
    answer = (
        f"Nothing is known to be broken, but {len(unchecked):,} of {len(observations):,} hops could not be checked: "
        f"{unchecked[0].why_unchecked}."
    )
    result = unknown_result(" ".join([answer, *delivered.caveats]), observations)
    tunnel_is_unchecked = not measured.is_same_host and None in (measured.sender.flows, measured.receiver.flows)
    if tunnel_is_unchecked:
        return replace(result, hosts=(measured.sender.host_label, measured.receiver.host_label), checks=("underlay.firewall",))
    return result


def downgrade_silence_without_probes(result: TraceResult) -> TraceResult:
    """Turn a result that blames a silent sender into "unknown", for use when the requested probes could not be sent.

    The user may have relied on the probes to generate traffic, so its absence proves nothing.
    """
    if result.reason in (*SENDER_SILENT, LossReason.NOTHING_FROM_OUTSIDE) and ends_on_forward_path(result.observations):
        answer = f"There is no traffic to follow, and probes can only be pings or TCP between fixed addresses. {result.answer}"
        return replace(result, answer=answer, outcome="unknown", checks=())
    return result
