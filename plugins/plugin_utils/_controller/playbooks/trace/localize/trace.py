# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The observations of one direction, up to the point where packets are lost.

Packets are lost before the first point that provably did not see them. A point that could not be checked makes the location less precise,
and is never named as the place of a loss.
"""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ..observe.attachment import Attachment
from ..observe.measurements import Measurements
from ..observe.observation import Observation, Observations
from .loss_reason import Loss, LossReason


class HopResult(Struct, frozen=True):
    """The result of checking one hop."""

    observations: Observations = ()
    loss: Loss | None = None
    caveats: tuple[str, ...] = ()  # sentences about losses that are possible, but not proven


NOT_APPLICABLE = HopResult()


def passed(measured: Measurements, attachment: Attachment, component: str, evidence: str, packets: int | None = None) -> HopResult:
    """Build the result for a hop on the attachment's host that saw the packets.

    Args:
        component: The label of the hop in the report.
        evidence: The ID of the command whose output shows this.
        packets: The number of packets, or None if the hop does not count them.
    """
    return HopResult((Observation(measured.direction, attachment.host_label, component, seen=True, evidence=evidence, packets=packets),))


def missed(
    measured: Measurements, attachment: Attachment, component: str, evidence: str, loss: Loss, packets: int | None = None
) -> HopResult:
    """Build the result for a hop on the attachment's host that provably missed the packets.

    Args:
        component: The label of the hop in the report.
        evidence: The ID of the command whose output shows this.
        packets: The number of packets that did get through, or None if that is unknown.
    """
    return HopResult(
        (Observation(measured.direction, attachment.host_label, component, seen=False, evidence=evidence, packets=packets),), loss
    )


def unchecked(measured: Measurements, attachment: Attachment, component: str, evidence: str, why: str) -> HopResult:
    """Build the result for a hop on the attachment's host that could not be checked.

    Args:
        component: The label of the hop in the report.
        evidence: The ID of the command whose output is missing or insufficient.
        why: The explanation for the user.
    """
    return HopResult((Observation(measured.direction, attachment.host_label, component, seen=None, evidence=evidence, why_unchecked=why),))


def suspected(caveat: str) -> HopResult:
    """Build the result for a hop that may lose packets: it has a warning for the user, but no observation and no loss."""
    return HopResult(caveats=(caveat,))


class Trace(Struct, frozen=True):
    """The hops of one direction that were checked so far."""

    measured: Measurements
    observations: Observations = ()
    loss: Loss | None = None
    caveats: tuple[str, ...] = ()

    @property
    def reason(self) -> LossReason | None:
        """The reason why packets are lost; None if no loss has been found."""
        return self.loss.reason if self.loss else None

    def extend(self, hop: HopResult) -> Trace:
        """Return a copy with the hop's observations and caveats appended. The hop's loss, if any, replaces the trace's."""
        return Trace(self.measured, self.observations + hop.observations, hop.loss or self.loss, self.caveats + hop.caveats)

    def with_loss(self, loss: Loss) -> Trace:
        """Return a copy with the loss set or replaced."""
        return replace(self, loss=loss)

    def with_caveats(self, *caveats: str) -> Trace:
        """Return a copy with additional caveats, which warn the user of losses that are possible but not proven."""
        return replace(self, caveats=self.caveats + caveats)

    def truncate(self, length: int) -> Trace:
        """Return a copy with no loss and only the first `length` observations. A negative length counts from the end."""
        return replace(self, observations=self.observations[:length], loss=None)

    def replace_last(self, hop: HopResult) -> Trace:
        """Return a copy in which a more specific hop replaces the last observation and the loss."""
        return self.truncate(-1).extend(hop)

    def was_seen_on_host(self, attachment: Attachment, *evidence: str) -> bool:
        """Return whether the packets were seen on the attachment's host by one of the commands whose IDs are in `evidence`."""
        on_host = (observation for observation in self.observations if observation.host == attachment.host_label)
        return any(observation.seen and observation.evidence in evidence for observation in on_host)
