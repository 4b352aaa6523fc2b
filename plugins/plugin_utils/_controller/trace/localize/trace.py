# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The observations of one direction, up to the point where packets are lost.

Packets are lost before the first point that provably did not see them. A point that could not be checked widens the answer, and is never
named as the place of a loss.
"""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ..observe.attachment import Attachment
from ..observe.measurements import Measurements
from ..observe.observation import Observation, Observations
from ..phrases import Text
from .loss_reason import Loss, LossReason


class HopResult(Struct, frozen=True):
    """The result of checking one hop."""

    observations: Observations = ()
    loss: Loss | None = None
    caveats: tuple[Text, ...] = ()  # sentences about losses that are possible, but not proven


NOT_APPLICABLE = HopResult()


def passed(measured: Measurements, attachment: Attachment, component: Text, evidence: str, packets: int | None = None) -> HopResult:
    """A hop on the attachment's host that saw the packets."""
    return HopResult((Observation(measured.direction, attachment.host_label, component, True, evidence, packets),))


def missed(
    measured: Measurements, attachment: Attachment, component: Text, evidence: str, loss: Loss, packets: int | None = None
) -> HopResult:
    """A hop on the attachment's host that provably did not see the packets."""
    return HopResult((Observation(measured.direction, attachment.host_label, component, False, evidence, packets),), loss)


def unchecked(measured: Measurements, attachment: Attachment, component: Text, evidence: str, why: Text) -> HopResult:
    """A hop on the attachment's host that could not be checked."""
    return HopResult((Observation(measured.direction, attachment.host_label, component, None, evidence, why_unchecked=why),))


def suspected(caveat: Text) -> HopResult:
    """A hop that may lose packets."""
    return HopResult(caveats=(caveat,))


class Trace(Struct, frozen=True):
    """The hops of one direction that were checked so far."""

    measured: Measurements
    observations: Observations = ()
    loss: Loss | None = None
    caveats: tuple[Text, ...] = ()

    @property
    def reason(self) -> LossReason | None:
        """Why packets are lost; None if they get through."""
        return self.loss.reason if self.loss else None

    def extend(self, hop: HopResult) -> Trace:
        return Trace(self.measured, self.observations + hop.observations, hop.loss or self.loss, self.caveats + hop.caveats)

    def with_loss(self, loss: Loss) -> Trace:
        return replace(self, loss=loss)

    def with_caveats(self, *caveats: Text) -> Trace:
        return replace(self, caveats=self.caveats + caveats)

    def truncate(self, length: int) -> Trace:
        """The trace with only its first observations, and without its loss."""
        return replace(self, observations=self.observations[:length], loss=None)

    def replace_last(self, hop: HopResult) -> Trace:
        """The trace with a more exact hop in place of its last observation."""
        return self.truncate(-1).extend(hop)

    def was_seen_on_host(self, attachment: Attachment, *evidence: str) -> bool:
        """Whether one of these commands saw the packets on the attachment's host."""
        on_host = (observation for observation in self.observations if observation.host == attachment.host_label)
        return any(observation.seen and observation.evidence in evidence for observation in on_host)
