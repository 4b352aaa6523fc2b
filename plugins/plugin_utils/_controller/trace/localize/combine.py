# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose between what captures and counters say."""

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

# Losses that counters can prove where a capture was too short or too uniform to show them.
_PROVEN_BY_COUNTERS = (
    LossReason.SENDER_AGENT_DROPS,
    LossReason.NEW_CONNECTIONS_IGNORED,
    LossReason.SOME_LOST_IN_TUNNEL,
    LossReason.RECEIVER_TAP_DROPS,
    LossReason.SENDER_TAP_DROPS,
)
# Losses before the receiver's tap that say nothing about it.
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
    """Where requests or replies are lost, by all that was measured. Each sequence has one entry for every uplink."""
    forward = forward_paths[0]
    # Whatever else was measured follows from a guest that is down.
    vm_down = taps.find_vm_down(forward, forward.sender) or taps.find_vm_down(forward, forward.receiver)
    if vm_down and vm_down.loss:
        return lost(Trace(forward).extend(vm_down), vm_down.loss)
    located = _choose_captures_or_counters(forward_paths, return_paths)
    return _add_receiver_fault(located, forward) if len(forward_paths) == 1 else located


def _choose_captures_or_counters(forward_paths: Sequence[Measurements], return_paths: Sequence[Measurements]) -> Localization:
    """What the captures say. Counters decide if the captures cannot tell, or show only a delivery and may have missed a loss."""
    by_captures = localize_by_captures(forward_paths, return_paths)
    shows_only_delivery = isinstance(by_captures, Delivered) and by_captures.is_proven
    if by_captures and (not shows_only_delivery or captures_are_reliable(forward_paths)):
        return by_captures
    by_counters = localize_by_counters(forward_paths, return_paths, forward_paths[0].service)
    return by_counters if by_captures is None or by_counters.reason in _PROVEN_BY_COUNTERS else by_captures


def _add_receiver_fault(located: Localization, forward: Measurements) -> Localization:
    """Add a broken tap of the receiver as a further fault, if packets are lost before they get that far."""
    if located.reason not in _BEFORE_RECEIVER_TAP or not ends_on_forward_path(located.observations):
        return located
    tap = taps.find_receiver_fault(forward)
    if tap is None or tap.loss is None:
        return located
    return replace(located, further_faults=(*located.further_faults, lost(Trace(forward).extend(tap), tap.loss)))
