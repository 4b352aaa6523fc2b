# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What counters and captures both report: the packets are lost, are delivered, or the evidence is inconclusive."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ...network.service import Service
from ..observe.observation import Observations, all_checked
from ..phrases import Text, phrase
from .loss_reason import Loss, LossReason
from .trace import Trace
from .uplinks import refine_reason_at_uplink


class _Located(Struct, frozen=True, kw_only=True):
    observations: Observations  # of both directions
    only_service: Service | None = None  # it is about this traffic alone, and other traffic gets through
    further_faults: tuple[Localization, ...] = ()  # later on the path

    @property
    def reason(self) -> LossReason | None:
        return None


class Lost(_Located, frozen=True, kw_only=True):
    """Packets are lost. `loss` says why, and `trace` how far they get."""

    trace: Trace  # of the direction that loses them
    loss: Loss
    forward_works: bool = False  # the requests are known to arrive, even if not every hop saw them
    only_new_connections: bool = False
    may_be_one_way: bool = False  # only a reply is missing, and the protocol does not require one

    @property
    def reason(self) -> LossReason:
        return self.loss.reason


class Delivered(_Located, frozen=True, kw_only=True):
    """No hop missed the requests or their replies."""

    forward: Trace
    back: Trace
    caveats: tuple[Text, ...]
    answer_key: str  # the entry of trace_answer in en.yml that says how far the evidence reaches

    @property
    def is_proven(self) -> bool:
        return not self.caveats and all_checked(self.observations)


class Inconclusive(_Located, frozen=True, kw_only=True):
    """The measurements show neither a loss nor a delivery."""

    why: Text


Localization = Lost | Delivered | Inconclusive


def lost(trace: Trace, loss: Loss, observations: Observations = (), forward_works: bool = False) -> Lost:
    """A loss at the end of a trace. If the receiver is outside, the reason is replaced by its counterpart for an uplink.

    observations   those of both directions, if they are more than the trace's own
    forward_works  the requests are known to arrive
    """
    refined = replace(loss, reason=refine_reason_at_uplink(loss, trace.measured.receiver))
    return Lost(trace=trace, loss=refined, observations=observations or trace.observations, forward_works=forward_works)


def delivered(forward: Trace, back: Trace, caveats: list[Text], answer_key: str) -> Delivered:
    """A delivery in both directions. On a host without an agent, only the flows that exist already carry the packets."""
    attachments = (forward.measured.sender, forward.measured.receiver)
    without_agent = [attachment for attachment in attachments if attachment.has_no_agent]
    if without_agent:
        caveats = [*caveats, phrase("trace_answer.old_flows", x=without_agent[0].host_label)]
    observations = forward.observations + back.observations
    return Delivered(forward=forward, back=back, caveats=tuple(caveats), answer_key=answer_key, observations=observations)
