# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Combine the evidence of packet captures and of counters into one result."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from ..observe.measurements import Measurements
from ..observe.observation import ends_on_forward_path
from . import taps
from .by_captures import captures_are_reliable, localize_by_captures
from .by_counters import localize_by_counters
from .localization import Delivered, Localization, lost
from .loss_reason import SENDER_SILENT, LossReason
from .trace import Trace

# Losses that counters can prove where a capture was too short, or its packets too alike, to show them.
_PROVEN_BY_COUNTERS = (
    LossReason.SENDER_AGENT_DROPS,
    LossReason.NEW_CONNECTIONS_IGNORED,
    LossReason.SOME_LOST_IN_TUNNEL,
    LossReason.RECEIVER_TAP_DROPS,
    LossReason.SENDER_TAP_DROPS,
)
# Losses that occur before the receiver's tap, and so may hide a second fault there.
_BEFORE_RECEIVER_TAP = (
    *SENDER_SILENT,
    LossReason.SENDER_TAP_DROPS,
    LossReason.WRONG_SOURCE_IP,
    LossReason.SENDER_AGENT_DOWN,
    LossReason.NOT_ON_WIRE,
    LossReason.ALL_LOST_IN_TUNNEL,
    LossReason.SOME_LOST_IN_TUNNEL,
    LossReason.PATH_MTU_EXCEEDED,
    LossReason.UNLOCATED,
)


def localize_loss(forward_paths: Sequence[Measurements], return_paths: Sequence[Measurements]) -> Localization:
    """Find where requests or replies are lost, using all measurements of a trace.

    Args:
        forward_paths: The measurements from source to destination: one entry, or one per uplink if an endpoint is outside the cloud.
        return_paths: The same for the opposite direction.

    Returns:
        Lost with the place and the reason, Delivered if no loss was found, or Inconclusive.
    """
    forward = forward_paths[0]
    # If either VM is down, all other symptoms follow from that.
    vm_down = taps.find_vm_down(forward, forward.sender) or taps.find_vm_down(forward, forward.receiver)
    if vm_down and vm_down.loss:
        return lost(Trace(forward).extend(vm_down), vm_down.loss)
    located = _choose_captures_or_counters(forward_paths, return_paths)
    has_several_uplinks = len(forward_paths) > 1
    return located if has_several_uplinks else _add_receiver_fault(located, forward)


def _choose_captures_or_counters(forward_paths: Sequence[Measurements], return_paths: Sequence[Measurements]) -> Localization:
    """Locate the loss from the packet captures, falling back on flows and counters if the captures give no result.

    Counters are also consulted if the captures show a clean delivery but may have missed a loss. They then overrule the captures only with
    a loss that counters can prove.
    """
    by_captures = localize_by_captures(forward_paths, return_paths)
    shows_only_delivery = isinstance(by_captures, Delivered) and by_captures.is_proven
    if by_captures and (not shows_only_delivery or captures_are_reliable(forward_paths)):
        return by_captures
    by_counters = localize_by_counters(forward_paths, return_paths, forward_paths[0].service)
    if by_captures is None or by_counters.reason in _PROVEN_BY_COUNTERS:
        return by_counters
    return by_captures


def _add_receiver_fault(located: Localization, forward: Measurements) -> Localization:
    """Add a second fault to the result if the receiver's tap is broken too, but requests are lost before they get that far."""
    if located.reason not in _BEFORE_RECEIVER_TAP or not ends_on_forward_path(located.observations):
        return located
    tap = taps.find_receiver_fault(forward)
    if tap is None or tap.loss is None:
        return located
    tap_fault = lost(Trace(forward).extend(tap), tap.loss)
    return replace(located, further_faults=(*located.further_faults, tap_fault))
