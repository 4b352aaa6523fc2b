# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the uplink that external traffic takes, and add the state of BGP to its trace."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ......module_utils._host.bgp.model import Router
from ....network.ip import is_in_network
from ....texts.shell import advice
from ....three_valued import any_of
from ....topology.model import Route
from ..observe.attachment import Attachment
from ..observe.observation import BGP, FLOWS, TOOL_OUTPUT, unchecked_observations
from .loss_reason import Loss, LossReason
from .trace import Trace, missed, passed

_NOTHING_ARRIVES_REASONS = (LossReason.NOTHING_FROM_OUTSIDE, LossReason.UPLINK_DROPS_INCOMING, LossReason.ALL_LOST_IN_TUNNEL)
_LOST_ON_HOST_REASONS = (
    LossReason.SENDER_AGENT_DROPS,
    LossReason.LOST_IN_SENDER_HOST,
    LossReason.RECEIVER_AGENT_DROPS,
    LossReason.LOST_IN_RECEIVER_HOST,
    LossReason.RECEIVER_TAP_DROPS,
)


class _UplinkRank(Struct, frozen=True, order=True):
    """A sort key made of the indications that traffic takes an uplink, strongest first.

    Attributes:
        entered: A flow on the sending host picked up the packets.
        delivered: The packets were seen on the receiving host, and no hop lost them.
        not_idle: Nothing shows that the traffic bypasses this uplink.
        uplink_drops: The uplink counts dropped incoming packets.
        may_be_hidden: The packets were not seen on the receiving host, but some hops could not be checked.
        hops_seen: The number of hops that passed.
    """

    entered: bool
    delivered: bool
    not_idle: bool
    uplink_drops: bool
    may_be_hidden: bool
    hops_seen: int


def choose_uplink(traces: Sequence[Trace]) -> Trace:
    """Return the trace through the uplink that the traffic most likely takes, so that an idle gateway is never blamed.

    For inbound traffic, the BGP announcement and warnings about other uplinks are added to the trace.

    Args:
        traces: One trace per uplink, or a single trace for traffic between two VMs.
    """
    trace = max(traces, key=_rank_uplink)
    return _add_inbound_evidence(trace, traces) if trace.measured.sender.is_external else trace


def _rank_uplink(trace: Trace) -> _UplinkRank:
    """Return a sort key that is greatest for the trace whose uplink most likely carries the traffic.

    An uplink is idle if the packets are tunnelled to another host, or if it is down and no packets reached the receiving host.
    """
    reached_receiver_host = trace.was_seen_on_host(trace.measured.receiver, FLOWS, TOOL_OUTPUT)
    is_idle = trace.reason is LossReason.TUNNELLED_TO_WRONG_HOST or (trace.reason is LossReason.UPLINK_DOWN and not reached_receiver_host)
    return _UplinkRank(
        entered=bool(trace.measured.entering_flows),
        delivered=reached_receiver_host and not trace.loss,
        not_idle=not is_idle,
        uplink_drops=trace.reason is LossReason.UPLINK_DROPS_INCOMING,
        may_be_hidden=bool(unchecked_observations(trace.observations)) and not reached_receiver_host,
        hops_seen=sum(observation.seen is True for observation in trace.observations),
    )


def _add_inbound_evidence(trace: Trace, traces: Sequence[Trace]) -> Trace:
    """Extend a trace of inbound traffic with the evidence on whether packets can reach the cloud at all.

    If no packets enter, each other uplink that is down gets a caveat. If the VM has a floating IP, its BGP announcement is checked.

    Args:
        trace: The trace through the chosen uplink.
        traces: The traces through all uplinks, including `trace`.
    """
    measured = trace.measured
    gateways = [other.measured.sender for other in traces]
    nothing_enters = trace.loss is not None and not measured.entering_flows
    if nothing_enters:
        down_uplinks = [other.measured.sender for other in traces if other.reason is LossReason.UPLINK_DOWN and other is not trace]
        trace = trace.with_caveats(
            *(
                f"The uplink {uplink.interface} of {uplink.host_label} is down, and the upstream router may still be sending there."
                for uplink in down_uplinks
            )
        )
    return _check_announcement(trace, gateways, nothing_enters) if measured.receiver.endpoint["floating"] else trace


def _check_announcement(trace: Trace, gateways: Sequence[Attachment], nothing_enters: bool) -> Trace:
    """Check that the receiver's floating IP is announced by BGP, and return the updated trace.

    If the trace's own gateway announces the address, that becomes the first hop. If no packets arrive and it is certain that no gateway
    announces it, that becomes the only hop, with the loss NOT_ANNOUNCED.

    Args:
        nothing_enters: The trace has a loss, and no flow shows packets entering through its uplink.
    """
    measured = trace.measured
    address = measured.receiver.endpoint["floating"][0]
    component = f"{address} announced by BGP"
    announced = {_gateway_announces(gateway, address) for gateway in gateways}  # None: unknown
    some_gateway_announces = True in announced
    certainly_unannounced = announced == {False}
    if nothing_enters and not some_gateway_announces:
        trace = trace.with_caveats(*_describe_bgp_blockers(gateways))
    if nothing_enters and certainly_unannounced and trace.reason in _NOTHING_ARRIVES_REASONS:
        hop = missed(measured, measured.sender, component, BGP, Loss(LossReason.NOT_ANNOUNCED, address=address))
        return trace.truncate(length=0).extend(hop)
    if _gateway_announces(measured.sender, address):
        return replace(trace, observations=passed(measured, measured.sender, component, BGP).observations + trace.observations)
    return trace


def refine_reason_at_uplink(loss: Loss, receiver: Attachment, routes: Iterable[Route] = ()) -> LossReason:
    """Return a more specific reason if outbound packets are lost on a host, and otherwise the loss's own reason.

    The hop checks treat an uplink as the receiver's tap, so drops at that "tap" are relabelled. A loss without a known cause (`detail`) is
    attributed to BGP if the gateway has learnt no routes, and the virtual `routes` include no static default route through the uplink.
    """
    if not receiver.is_external or loss.reason not in _LOST_ON_HOST_REASONS:
        return loss.reason
    at_uplink = loss.reason is LossReason.RECEIVER_TAP_DROPS
    if loss.detail:
        return LossReason.UPLINK_DROPS_OUTGOING if at_uplink else loss.reason
    static_destinations = {route.destination for route in routes if route.port_id == receiver.endpoint["port"] and not route.learned}
    if "0.0.0.0/0" not in static_destinations and receiver.bgp_routers and all(map(_has_learnt_no_prefixes, receiver.bgp_routers)):
        return LossReason.NO_BGP_ROUTES
    return LossReason.NOT_SENT_BY_UPLINK if at_uplink else loss.reason


def _has_learnt_no_prefixes(router: Router) -> bool:
    """Return whether a BGP daemon has peers, but has received no prefixes from any of them."""
    peers = router["peers"]
    if not peers:
        return False
    return not any(peer["prefixes_received"] for peer in peers)


def _gateway_announces(gateway: Attachment, address: str) -> bool | None:
    """Return whether any BGP daemon on the gateway announces a route for the address; None if unknown or if it has no BGP."""
    if not gateway.bgp_routers:
        return None
    return any_of(_router_announces(router, address) for router in gateway.bgp_routers)


def _router_announces(router: Router, address: str) -> bool | None:
    """Return whether a BGP daemon originates a route for the address and sends prefixes to an established peer.

    The result is None if the daemon's state is not fully known, or if an outbound filter may block the route.
    """
    routes, peers = router["routes"], router["peers"]
    if routes is None or peers is None or not routes["complete"]:
        return None
    # An unknown prefix count (None) is taken to mean that prefixes are sent.
    sends_prefixes = any(peer["state"] == "established" and peer["prefixes_sent"] != 0 for peer in peers)
    originates_route = any(route["best"] and is_in_network(route["network"], address) for route in routes["own"])
    if not (sends_prefixes and originates_route):
        return False
    return None if router["filters_out"] else True


def _describe_bgp_blockers(gateways: Sequence[Attachment]) -> Iterator[str]:
    """Yield a caveat for each BGP session that may hold back announcements, because it is shut down or has an outbound filter."""
    # A gateway with several uplinks is in the list once for each.
    gateways_by_host = {gateway.host_label: gateway for gateway in gateways}
    for host, gateway in sorted(gateways_by_host.items()):
        for router in gateway.bgp_routers:
            for peer in router["peers"] or ():
                if peer["state"] == "idle_admin":
                    yield f"The BGP session of {host} with {peer['address']} is administratively shut down."
                elif peer["state"] == "established" and router["filters_out"]:
                    yield advice(
                        t"{host} filters its announcements; `show ip bgp neighbors {peer['address']} advertised-routes` shows what is left."
                    )
