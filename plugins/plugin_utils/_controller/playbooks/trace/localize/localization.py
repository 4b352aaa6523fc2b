# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The possible results of locating a loss: packets are lost, packets are delivered, or the evidence is inconclusive."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ....network.service import Service
from ..observe.observation import Observations, all_checked
from .loss_reason import Loss, LossReason
from .trace import Trace
from .uplinks import refine_reason_at_uplink

# What the delivered packets were. On a busy tap, other traffic hides whether the replies passed it.
DeliveryEvidence = Literal["own_traffic", "busy_tap", "with_probes", "only_probes"]


class _Located(Struct, frozen=True, kw_only=True):
    """The fields that all three kinds of result share."""

    observations: Observations  # of both directions
    only_service: Service | None = None  # set if only this service is affected, and other traffic gets through
    further_faults: tuple[Localization, ...] = ()  # additional faults later on the path

    @property
    def reason(self) -> LossReason | None:
        """The reason why packets are lost; None unless the result is Lost."""
        return None


class Lost(_Located, frozen=True, kw_only=True):
    """The result when packets are lost: `loss` gives the reason, and `trace` shows how far they get."""

    trace: Trace  # the direction in which packets are lost
    loss: Loss
    forward_works: bool = False  # the requests are known to arrive, even if not every hop saw them
    only_new_connections: bool = False
    may_be_one_way: bool = False  # only a reply is missing, and the protocol does not require one

    @property
    def reason(self) -> LossReason:
        return self.loss.reason


class Delivered(_Located, frozen=True, kw_only=True):
    """The result when no hop missed the requests or their replies."""

    forward: Trace
    back: Trace
    caveats: tuple[str, ...]
    evidence: DeliveryEvidence

    @property
    def is_proven(self) -> bool:
        """Whether every hop could be checked, and no caveat warns of a possible loss."""
        return not self.caveats and all_checked(self.observations)


class Inconclusive(_Located, frozen=True, kw_only=True):
    """The result when the measurements show neither a loss nor a delivery; `why` explains this to the user."""

    why: str


Localization = Lost | Delivered | Inconclusive


def lost(trace: Trace, loss: Loss, observations: Observations = (), forward_works: bool = False) -> Lost:
    """Build the result for packets that are lost at the end of a trace.

    If the receiver is outside the cloud, the loss reason is replaced by its counterpart for an uplink, where there is one.

    Args:
        observations: The observations to report, for example of both directions. Defaults to the trace's own.
        forward_works: The requests are known to arrive, even if not every hop saw them.
    """
    routes = trace.measured.context.topology.routes_by_id.values()
    refined = replace(loss, reason=refine_reason_at_uplink(loss, trace.measured.receiver, routes))
    return Lost(trace=trace, loss=refined, observations=observations or trace.observations, forward_works=forward_works)


def delivered(forward: Trace, back: Trace, caveats: list[str], evidence: DeliveryEvidence) -> Delivered:
    """Build the result for packets that are delivered in both directions.

    A caveat is added if either host has no agent, because only the existing flows then carry traffic.

    Args:
        caveats: Warnings about losses that could not be ruled out.
    """
    attachments = (forward.measured.sender, forward.measured.receiver)
    without_agent = [attachment for attachment in attachments if attachment.has_no_agent]
    if without_agent:
        caveats = [*caveats, f"The agent on {without_agent[0].host_label} has no session with NSDB, so new connections may fail."]
    observations = forward.observations + back.observations
    return Delivered(forward=forward, back=back, caveats=tuple(caveats), evidence=evidence, observations=observations)
