# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the uplink that traffic with the outside takes, and add BGP."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.bgp.model import Router
from ...network.ip import is_in_network
from ...three_valued import any_of
from ..observe.attachment import Attachment
from ..observe.observation import BGP, FLOWS, TOOL_OUTPUT, unchecked_observations
from ..phrases import Phrase, phrase
from .loss_reason import Loss, LossReason
from .trace import Trace, missed, passed

_NO_PACKETS = (LossReason.NOTHING_FROM_OUTSIDE, LossReason.UPLINK_DROPS_INCOMING, LossReason.ALL_LOST_IN_TUNNEL)
_ON_A_HOST = (
    LossReason.SENDER_AGENT_DROPS,
    LossReason.LOST_IN_SENDER_HOST,
    LossReason.RECEIVER_AGENT_DROPS,
    LossReason.LOST_IN_RECEIVER_HOST,
    LossReason.RECEIVER_TAP_DROPS,
)


class _UplinkRank(Struct, frozen=True, order=True):
    """The signs that packets take an uplink, strongest first."""

    entered: bool
    delivered: bool
    not_idle: bool
    uplink_drops: bool
    may_be_hidden: bool
    hops_seen: int


def choose_uplink(traces: Sequence[Trace]) -> Trace:
    """Of the traces through each uplink, the one that packets take, with what BGP announces. An idle gateway is never blamed."""
    trace = max(traces, key=_rank_uplink)
    return _add_inbound_evidence(trace, traces) if trace.measured.sender.outside else trace


def _rank_uplink(trace: Trace) -> _UplinkRank:
    """A sort key: the uplink with the strongest signs of carrying the traffic is greatest."""
    carried = trace.was_seen_on_host(trace.measured.receiver, FLOWS, TOOL_OUTPUT)
    is_idle = trace.reason is LossReason.TUNNELLED_TO_WRONG_HOST or (trace.reason is LossReason.UPLINK_DOWN and not carried)
    return _UplinkRank(
        entered=bool(trace.measured.entering_flows),
        delivered=carried and not trace.loss,
        not_idle=not is_idle,
        uplink_drops=trace.reason is LossReason.UPLINK_DROPS_INCOMING,
        may_be_hidden=bool(unchecked_observations(trace.observations)) and not carried,
        hops_seen=sum(observation.seen is True for observation in trace.observations),
    )


def _add_inbound_evidence(trace: Trace, traces: Sequence[Trace]) -> Trace:
    """The trace from the outside, with what decides whether packets are sent to the cloud at all: dead uplinks, and BGP."""
    measured = trace.measured
    gateways = [other.measured.sender for other in traces]
    nothing_enters = trace.loss is not None and not measured.entering_flows
    if nothing_enters:
        dead = [other.measured.sender for other in traces if other.reason is LossReason.UPLINK_DOWN and other is not trace]
        trace = trace.with_caveats(*(phrase("trace_answer.other_uplink", tap=uplink.interface, x=uplink.host_label) for uplink in dead))
    return _check_announcement(trace, gateways, nothing_enters) if measured.receiver.endpoint["floating"] else trace


def _check_announcement(trace: Trace, gateways: Sequence[Attachment], nothing_enters: bool) -> Trace:
    """The trace with the BGP announcement of the receiver's floating address as its first hop. If no gateway makes it, that is the loss."""
    measured = trace.measured
    address = measured.receiver.endpoint["floating"][0]
    component = phrase("hop.announced", address=address)
    announced = {_gateway_announces(gateway, address) for gateway in gateways}
    if nothing_enters and True not in announced:
        trace = trace.with_caveats(*_describe_bgp_blockers(gateways))
    if nothing_enters and announced == {False} and trace.reason in _NO_PACKETS:
        return trace.truncate(0).extend(missed(measured, measured.sender, component, BGP, Loss(LossReason.NOT_ANNOUNCED, address=address)))
    if _gateway_announces(measured.sender, address):
        return replace(trace, observations=passed(measured, measured.sender, component, BGP).observations + trace.observations)
    return trace


def refine_reason_at_uplink(loss: Loss, receiver: Attachment) -> LossReason:
    """The reason of a loss, made more exact if packets to the outside are lost on a host. Any other is returned as it is."""
    if not receiver.outside or loss.reason not in _ON_A_HOST:
        return loss.reason
    at_uplink = loss.reason is LossReason.RECEIVER_TAP_DROPS
    if loss.detail:
        return LossReason.UPLINK_DROPS_OUTGOING if at_uplink else loss.reason
    if receiver.bgp_routers and all(map(_has_learnt_no_prefixes, receiver.bgp_routers)):
        return LossReason.NO_BGP_ROUTES
    return LossReason.NOT_SENT_BY_UPLINK if at_uplink else loss.reason


def _has_learnt_no_prefixes(router: Router) -> bool:
    peers = router["peers"]
    return bool(peers and not any(peer["prefixes_received"] for peer in peers))


def _gateway_announces(gateway: Attachment, address: str) -> bool | None:
    """Whether a gateway originates a route for the address and sends it to a peer; None: not known, or it has no BGP."""
    if not gateway.bgp_routers:
        return None
    return any_of(_router_announces(router, address) for router in gateway.bgp_routers)


def _router_announces(router: Router, address: str) -> bool | None:
    """Whether one BGP daemon announces a route for the address; None if its state is unknown, or a filter may stop it."""
    routes, peers = router["routes"], router["peers"]
    if routes is None or peers is None or not routes["complete"]:
        return None
    sends = any(peer["state"] == "established" and peer["prefixes_sent"] != 0 for peer in peers)
    originates = any(route["best"] and is_in_network(route["network"], address) for route in routes["own"])
    if not (sends and originates):
        return False
    return None if router["filters_out"] else True


def _describe_bgp_blockers(gateways: Sequence[Attachment]) -> Iterator[Phrase]:
    """Sentences about what the gateways' configuration does to hold announcements back."""
    # A gateway with several uplinks is in the list once for each.
    for host, gateway in sorted({gateway.host_label: gateway for gateway in gateways}.items()):
        for router in gateway.bgp_routers:
            for peer in router["peers"] or ():
                if peer["state"] == "idle_admin":
                    yield phrase("trace_answer.bgp_shutdown", x=host, peer=peer["address"])
                elif peer["state"] == "established" and router["filters_out"]:
                    yield phrase("trace_answer.bgp_filter", x=host, peer=peer["address"])
