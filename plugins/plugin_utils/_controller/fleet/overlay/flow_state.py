# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that flow state reaches the hosts at which replies enter the overlay.

Flow state is the connection tracking and NAT state that one agent sends to others. See docs/internals/verdict.md#replies.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Annotated

from msgspec.structs import replace

from ...grouping import group_by
from ...topology.explain import names
from ...topology.flow_state import FlowState
from ...topology.model import Topology
from ...topology.simulation import Disposition, simulate
from ..agent.conversations import Conversation, addresses_of, has_conclusive_sample
from ..agent.flows import FlowReplay, with_sample_provenance
from ..agent.packet_processing import current_metrics
from ..builders import fleet_fact
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet
from .tunnel_traffic import TunnelTraffic

_UNKNOWN_HOST = ""


class FlowStateDelivery(HostEntry, kw_only=True):
    """Evidence of whether one host's flow state reaches a peer."""

    peer: Annotated[str, "Inventory name of the host at which the replies to its requests enter."]
    accepted: Annotated[int, "Connections whose replies need flow state, and that the peer forwards (count)."]
    dropped: Annotated[int, "Those whose replies it drops (count)."]
    example: Annotated[str, "The headers of a dropped reply."]
    at_uplink: Annotated[bool, "One of the dropped connections uses an uplink."]
    gets_no_state: Annotated[bool, "The peer's last metrics count no flow state from any host."]
    may_hide_drops: Annotated[bool, "Requests go unanswered, and the peer's sample is too small to show what became of the replies."]
    is_isolated_drop: Annotated[
        bool, "One connection is dropped and others are forwarded, and this is a second sample or nothing shows that the connection is new."
    ]
    vm_ports: Annotated[list[str], "UUIDs of the ports on the host, and of those whose replies are dropped."]
    sample_hosts: Annotated[list[str], "The hosts whose flows can tell more."]
    sample_addresses: Annotated[list[str], "The addresses of those flows."]
    tunnel_works: Annotated[bool, "Other packets of the host were seen to reach the peer."] = False


@fleet_fact("flow_state")
def build_flow_state(
    fleet: Fleet, conversations: list[Conversation], tunnel_traffic: Iterable[TunnelTraffic] | None
) -> Built[Iterable[FlowStateDelivery] | None]:
    """Count, for each pair of hosts, the replies to one host's requests that the other host forwards or drops."""
    requests = [conversation for conversation in conversations if conversation.is_request]
    bindings = group_by(fleet.bindings, lambda binding: binding.host)
    # These gateways drop replies because nobody sends them the state, which intent verification already reports.
    gateways_without_state = {fleet.name_by_host_id(host_id or "") for host_id in FlowState(fleet.topology).gateways_lacking_state}
    entries = []
    for host, host_requests in group_by(requests, lambda request: request.host).items():
        requests_by_peer = defaultdict(list)
        for request in host_requests:
            reply_hosts = {request.egress_host, *(reply.host.name for reply in request.replies)}
            for peer in reply_hosts - {host, _UNKNOWN_HOST, *gateways_without_state}:
                requests_by_peer[peer].append(request)
        remote_requests = [request for request in host_requests if request.egress_host != host]
        gets_no_replies = _gets_no_replies(remote_requests)
        sender_ports = [binding.port for binding in bindings[host]]
        entries += [
            _delivery_entry(fleet, fleet.by_name[peer], requests_by_peer[peer], gets_no_replies, sender_ports)
            for peer in sorted(requests_by_peer)
        ]
    _mark_working_tunnels(entries, tunnel_traffic or ())
    return with_sample_provenance(fleet, entries)


def _mark_working_tunnels(entries: Iterable[FlowStateDelivery], tunnels: Iterable[TunnelTraffic]) -> None:
    """Set tunnel_works on each entry whose peer was seen to receive tunnel packets from the entry's host."""
    working = {(tunnel.host, tunnel.peer) for tunnel in tunnels if tunnel.arrived}
    for entry in entries:
        entry.tunnel_works = (entry.host, entry.peer) in working


def _gets_no_replies(requests: Sequence[Conversation]) -> bool:
    """Return whether connection attempts failed on several virtual ports, and none succeeded on any."""
    failing_ports = {request.port_id for request in requests if request.failed}
    return len(failing_ports) > 1 and not any(request.completed for request in requests)


def _delivery_entry(
    fleet: Fleet, peer: Host, requests: Sequence[Conversation], gets_no_replies: bool, sender_ports: Sequence[str]
) -> FlowStateDelivery:
    """Summarise whether a peer forwards or drops the replies to one host's requests, which shows whether it got their flow state.

    Args:
        requests: The sampled requests, all from one sending host, whose replies enter the overlay at the peer. Must not be empty.
        gets_no_replies: Whether the sender's connections through other hosts fail on several ports and succeed on none.
        sender_ports: The UUIDs of the virtual ports bound to the sender.
    """
    accepted, dropped = _stateful_replies(fleet.topology, peer, requests)
    involved_ports = {reply.flow.port_id for reply in dropped} | {request.port_id for request in requests}
    metrics = current_metrics(peer)
    gets_no_state = metrics is not None and metrics["flow_state"] == 0
    is_sample_partial = not has_conclusive_sample(fleet, peer)
    # A partial sample of the peer's datapath flows favours failures, so count the working connections at the sender too.
    completed = sum(request.completed for request in requests) if is_sample_partial and dropped else 0
    is_unanswered = all(request.is_unanswered for request in requests)
    least_successful_first = sorted(requests, key=lambda request: request.completed)
    accepted_count = max(completed, sum(map(_count_connections, accepted)))
    return FlowStateDelivery(
        host=requests[0].host,
        peer=peer.name,
        accepted=accepted_count,
        dropped=sum(map(_count_connections, dropped)),
        is_isolated_drop=_is_isolated_drop(peer, dropped, accepted_count),
        example=names.headers(dropped[0].flow.received) if dropped else "",
        at_uplink=any(fleet.topology.port(port_id).is_uplink for port_id in involved_ports),
        gets_no_state=gets_no_state,
        may_hide_drops=is_unanswered and (gets_no_state or gets_no_replies) and is_sample_partial,
        vm_ports=sorted(involved_ports.union(sender_ports)),
        sample_hosts=[requests[0].host, peer.name],
        sample_addresses=addresses_of(least_successful_first),
    )


def _is_isolated_drop(peer: Host, dropped: Sequence[FlowReplay], accepted_count: int) -> bool:
    """Return whether the peer drops the replies of only one connection, forwards others, and needs no further sample.

    A reply without a handshake may belong to an old connection that the agent has rightly forgotten.
    """
    if sum(map(_count_connections, dropped)) != 1 or not accepted_count:
        return False
    return peer.is_collected_again or not dropped[0].handshakes


def _stateful_replies(topology: Topology, peer: Host, requests: Iterable[Conversation]) -> tuple[list[FlowReplay], list[FlowReplay]]:
    """Return the peer's datapath flows for replies that need flow state (conntrack or NAT), as (forwarding, dropping).

    A reply needs flow state if simulating it without any (reply.outcome) drops it. The real datapath flow (reply.flow) shows what the agent
    did. A real drop counts only if a connection failed, and if the request's state would have let the reply pass.
    """
    accepted, dropped = {}, {}
    for request in requests:
        replies = [reply for reply in request.replies if reply.host is peer and reply.outcome.disposition is Disposition.DROPPED]
        # An agent forgets an idle connection, and then rightly drops its packets. So for TCP, only the replies to a SYN count.
        if request.replay.handshakes:
            replies = [reply for reply in replies if reply.handshakes]
            has_failed_connection = request.failed > 0
        else:
            has_failed_connection = not any(reply.flow.sent for reply in replies)
        for reply in replies:
            if reply.flow.sent:
                accepted[reply.flow] = reply
            elif has_failed_connection and _passes_with_state(topology, request.replay, reply):
                dropped[reply.flow] = reply
    return list(accepted.values()), list(dropped.values())


def _passes_with_state(topology: Topology, request: FlowReplay, reply: FlowReplay) -> bool:
    """Return whether the simulation delivers a reply when it is given the flow state that the request created.

    SNAT picks a different source port in the simulation than it did in reality, so the reply is readdressed to the simulated port.
    """
    simulated_port = request.outcome.deliveries[0].packet.source_port
    packet = replace(reply.flow.received, destination_port=simulated_port)
    outcomes = simulate(topology, reply.flow.port_id, packet, request.outcome.state)
    return all(outcome.disposition is Disposition.DELIVERED for outcome in outcomes)


def _count_connections(reply: FlowReplay) -> int:
    """Return the number of connections in a reply flow: its completed and failed TCP handshakes, but at least one."""
    if not reply.handshakes:
        return 1
    return max(1, reply.handshakes["completed"] + reply.handshakes["failed"])
